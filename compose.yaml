# A ring of three nodes on one machine, for development: docs/how-to/containers.md. Needs Docker Compose 2.23.1 or later.
#
#   ./scripts/image
#   (umask 077; printf 'RINGMQ_ADMIN_KEY=%s\nRINGMQ_SECRET_KEY=s%s\n' $(openssl rand -hex 32) $(openssl rand -hex 16) > .env)
#   docker compose up -d
#
# Nameservers: 127.0.0.1:9876;127.0.0.1:9877;127.0.0.1:9878. Console: http://127.0.0.1:5557/.
# Clients and the console log in as the user admin, with RINGMQ_SECRET_KEY.
# Endpoints of the 5.x clients: 127.0.0.1:8081;127.0.0.1:8082;127.0.0.1:8083.
# Clients connect to the address that a node advertises, so each node has the same client port inside and outside its container.
name: ringmq

x-node: &node
  image: ${RINGMQ_IMAGE:-ringmq:0.5.0}
  pull_policy: never
  # To read the keys, which belong to root: Docker 20.10 cannot give them to the user of the image.
  group_add: ["0"]
  environment:
    JDK_JAVA_OPTIONS: ${RINGMQ_JAVA_OPTS:--Xmx512m}
  restart: unless-stopped
  # A node that stops hands over leadership and waits for its clients to move.
  stop_grace_period: 60s

x-admin-key: &admin-key
  source: admin-key
  target: /etc/ringmq/admin.key
  mode: 0440

x-super-user: &super-user
  source: super-user
  target: /etc/ringmq/super-user.yml
  mode: 0440

services:
  n0:
    <<: *node
    configs: [{ source: n0, target: /etc/ringmq/broker.properties }, *admin-key, *super-user]
    volumes: [n0:/data]
    ports:
      - ${RINGMQ_HOST:-127.0.0.1}:9876:9876 # nameserver
      - ${RINGMQ_HOST:-127.0.0.1}:10911:10911 # clients
      - ${RINGMQ_HOST:-127.0.0.1}:10909:10909 # clients up to 4.4
      - ${RINGMQ_HOST:-127.0.0.1}:8081:8081 # gRPC
      - ${RINGMQ_HOST:-127.0.0.1}:5557:5557 # console, metrics
  n1:
    <<: *node
    configs: [{ source: n1, target: /etc/ringmq/broker.properties }, *admin-key, *super-user]
    volumes: [n1:/data]
    ports:
      - ${RINGMQ_HOST:-127.0.0.1}:9877:9876
      - ${RINGMQ_HOST:-127.0.0.1}:10921:10921
      - ${RINGMQ_HOST:-127.0.0.1}:10919:10919
      - ${RINGMQ_HOST:-127.0.0.1}:8082:8081
      - ${RINGMQ_HOST:-127.0.0.1}:5558:5557
  n2:
    <<: *node
    configs: [{ source: n2, target: /etc/ringmq/broker.properties }, *admin-key, *super-user]
    volumes: [n2:/data]
    ports:
      - ${RINGMQ_HOST:-127.0.0.1}:9878:9876
      - ${RINGMQ_HOST:-127.0.0.1}:10931:10931
      - ${RINGMQ_HOST:-127.0.0.1}:10929:10929
      - ${RINGMQ_HOST:-127.0.0.1}:8083:8081
      - ${RINGMQ_HOST:-127.0.0.1}:5559:5557

configs:
  admin-key:
    content: ${RINGMQ_ADMIN_KEY:?write a line RINGMQ_ADMIN_KEY=KEY to the file .env, with a key from openssl rand -hex 32}
  super-user:
    content: |
      accessKey: admin
      secretKey: ${RINGMQ_SECRET_KEY:?write a line RINGMQ_SECRET_KEY=SECRET to the file .env, with a secret from openssl rand -hex 16}
  n0:
    content: |
      nodeId=n0
      rings=ring-0:10911
      members=n0=n0:10900,n1=n1:10900,n2=n2:10900
      bindAddress=0.0.0.0
      advertisedAddress=${RINGMQ_HOST:-127.0.0.1}
      embeddedNamesrvPort=9876
      namesrvAddr=n0:9876;n1:9876;n2:9876
      grpcPort=8081
      httpPort=5557
      accessControl=enforcing
      adminKeyFile=/etc/ringmq/admin.key
      superUserFile=/etc/ringmq/super-user.yml
      dataDir=/data
      supervised=true
  n1:
    content: |
      nodeId=n1
      rings=ring-0:10921
      members=n0=n0:10900,n1=n1:10900,n2=n2:10900
      bindAddress=0.0.0.0
      advertisedAddress=${RINGMQ_HOST:-127.0.0.1}
      embeddedNamesrvPort=9876
      namesrvAddr=n0:9876;n1:9876;n2:9876
      grpcPort=8081
      httpPort=5557
      accessControl=enforcing
      adminKeyFile=/etc/ringmq/admin.key
      superUserFile=/etc/ringmq/super-user.yml
      dataDir=/data
      supervised=true
  n2:
    content: |
      nodeId=n2
      rings=ring-0:10931
      members=n0=n0:10900,n1=n1:10900,n2=n2:10900
      bindAddress=0.0.0.0
      advertisedAddress=${RINGMQ_HOST:-127.0.0.1}
      embeddedNamesrvPort=9876
      namesrvAddr=n0:9876;n1:9876;n2:9876
      grpcPort=8081
      httpPort=5557
      accessControl=enforcing
      adminKeyFile=/etc/ringmq/admin.key
      superUserFile=/etc/ringmq/super-user.yml
      dataDir=/data
      supervised=true

volumes:
  n0:
  n1:
  n2:
