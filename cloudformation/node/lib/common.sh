# shellcheck shell=bash disable=SC2034
# What all parts of the bootstrap need: which node this is, its settings, and ways to ask AWS and the cluster.

readonly HOME_DIR=/opt/ringmq DATA=/var/lib/ringmq LOGS=/var/log/ringmq SETTINGS_DIR=/etc/ringmq SERVICE=ringmq-broker
readonly PROPERTIES=$SETTINGS_DIR/broker.properties
# What the bootstrap has to remember longer than an instance lives.
readonly NOTES=$DATA/aws
readonly GIVE_UP_SECONDS=${RINGMQ_GIVE_UP_SECONDS:-1800} RETRY_SECONDS=${RINGMQ_RETRY_SECONDS:-3} TRIES=7

# The UserData of release 0.1.0 writes none of these.
ZONE="" VPC="" ZONE_NETWORKS=""
CERTIFICATE="" SUPER_USER="" PREFIX="" RINGS=1 GRPC=false RING_ADDRESS="" JOINS=false VOLUME_SOURCE=new GENERATION=0 RESTORES=false MOVED_FROM=""
# shellcheck source=/dev/null
. "$SETTINGS_DIR/aws.env"
export AWS_DEFAULT_REGION=$REGION AWS_PAGER=""

die() {
  printf '%s\n' "$1"
  exit "${2:-1}"
}

# patiently COMMAND...: AWS has errors that pass, and a new role takes some seconds to count. Prints the output of the try that succeeds.
patiently() {
  local try answer
  for ((try = 1; try < TRIES; try++)); do
    if answer=$("$@"); then
      [ -z "$answer" ] || printf '%s\n' "$answer"
      return
    fi
    sleep "$RETRY_SECONDS"
  done
  "$@"
}

# setting KEY: its value in the broker's file, in which the stack's parameter Settings has had its say.
setting() {
  sed -n "s/^$1=//p" $PROPERTIES | tail -n 1
}

# NAME:PORT of each ring of this node, one a line.
ring_list() {
  local rings
  rings=$(setting rings)
  tr -s '; ' '\n' <<<"${rings:-ring-0:10911}" | grep .
}

ring_names() {
  ring_list | cut -d : -f 1
}

# While a cluster moves to TLS, plain text is what all its nodes take.
speaks_tls() {
  [ "$(setting tlsMode)" = enforcing ] || [ "$(setting tlsBetweenNodes)" = true ]
}

# All that know every node come first: the nameserver of a node that has moved hears of the others only when those were replaced.
nameservers() {
  local own=$ADDRESS:9876 others
  others=$(tr ';' '\n' <<<"$NAMESERVERS" | grep -vxF "$own" | paste -sd ';')
  if [ "$JOINS" = true ] || [ -z "$others" ]; then
    echo "$NAMESERVERS"
  elif [ -n "$MOVED_FROM" ] && [ "$GENERATION" != 0 ]; then
    echo "$others;$own"
  else
    echo "$own;$others"
  fi
}

admin() {
  local tls=()
  ! speaks_tls || tls=(--tls-trusted "$(setting tlsTrusted)" --tls-certificate "$(setting tlsCertificate)" --tls-key "$(setting tlsKey)")
  RINGMQ_KEY_FILE=$SETTINGS_DIR/admin.key RINGMQ_NAMESRV=${RINGMQ_NAMESRV:-$(nameservers)} $HOME_DIR/bin/ringmq admin "$@" "${tls[@]}"
}

has_http_port() {
  [[ $(setting httpPort) =~ ^[0-9]+$ ]]
}

# What this node's /ready says, in JSON; nothing if it does not answer.
readiness() {
  local port
  port=$(setting httpPort)
  if speaks_tls; then
    curl -s -m 15 --noproxy '*' --cacert "$(setting tlsTrusted)" --cert "$(setting tlsCertificate)" --key "$(setting tlsKey)" "https://$ADDRESS:$port/ready" || true
  else
    curl -s -m 15 --noproxy '*' "http://$ADDRESS:$port/ready" || true
  fi
}

# listens HOST PORT
listens() {
  timeout 3 bash -c "exec 3<>/dev/tcp/$1/$2" 2>/dev/null
}
