AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  One RingMQ node - a group of one instance, and an address and a volume that stay when the instance is replaced. An update changes only
  the launch template; cloudformation/deploy replaces the running instance.

Parameters:
  Owner:
    Type: String
    Description: The cluster's stack; its resources have this name in the tag ringmq:stack
  ClusterName:
    Type: String
    Description: The cluster name that clients and tools use
  NodeId:
    Type: String
    AllowedPattern: ^([a-z0-9]+-)?n[0-2]$
    Description: The id of this node among the members
  Members:
    Type: String
    Description: All nodes and their Raft addresses
  NameServers:
    Type: String
    Description: All nodes and their nameserver's port
  Address:
    Type: String
    Description: The node's own address
  Zone:
    Type: AWS::EC2::AvailabilityZone::Name
    Description: The zone of SubnetId
  SubnetId:
    Type: AWS::EC2::Subnet::Id
    Description: A private subnet
  SecurityGroupIds:
    Type: CommaDelimitedList
    Description: The security group of the node
  InstanceProfile:
    Type: String
    Description: The instance profile of the node
  InstanceType:
    Type: String
    Description: The instance type
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: Amazon Linux 2023 of the machine's architecture
  KeyPair:
    Type: AWS::EC2::KeyPair::KeyName
    Description: The key pair for ssh from the bastion
  VolumeSize:
    Type: Number
    Description: The size of the data volume in GiB
  VolumeIops:
    Type: Number
    Description: The IOPS of the volume
  VolumeThroughput:
    Type: Number
    Description: The throughput of the volume in MiB/s
  VolumeInitializationRate:
    Type: Number
    Description: The rate in MiB/s at which the snapshot of a restore is loaded; 0 for AWS's default
  VolumeKey:
    Type: String
    Description: The KMS key of the volume; empty for the account's default
  VolumeGeneration:
    Type: String
    Description: How often the volume was replaced
  VolumeSnapshot:
    Type: String
    Description: The snapshot from which the volume is created; empty for none
  VolumeId:
    Type: String
    Description: A volume to use instead of the stack's own; empty for none
  Restores:
    Type: String
    Description: Whether this node's volume has the data that the cluster begins with
  MovedFrom:
    Type: String
    Description: The former address of a node that has moved; empty for none
  NamePrefix:
    Type: String
    Description: The prefix of ring names
  Rings:
    Type: String
    Description: How many rings the node has
  Grpc:
    Type: String
    Description: Whether the node serves gRPC
  RingAddress:
    Type: String
    Description: The load balancer that routes advertise; empty for none
  Joins:
    Type: String
    Description: Whether the nameservers are another stack's
  Certificate:
    Type: String
    Description: The secret with the node's key and certificate; empty in an open cluster
  SuperUser:
    Type: String
    Description: The secret with the first super user; empty in an open cluster
  Settings:
    Type: String
    Description: Further lines of broker.properties, separated by commas
  BackupBucket:
    Type: String
    Description: The bucket for backups; empty for none
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC whose subnets determine the zones of consumers
  ZoneNetworks:
    Type: String
    Description: Further networks of consumers with their zones, separated by commas
  PackageUrl:
    Type: String
    Description: The release in S3
  PackageSha256:
    Type: String
    Description: The SHA-256 digest of the package
  AdminKey:
    Type: String
    Description: The secret with the admin key
  LogGroup:
    Type: String
    Description: The CloudWatch log group
  AlarmTopic:
    Type: String
    Description: The SNS topic for alarms
  Founded:
    Type: String
    Description: The URL of the wait condition for the first start of all nodes

Conditions:
  HasKey: !Not [!Equals [!Ref VolumeKey, '']]
  HasSnapshot: !Not [!Equals [!Ref VolumeSnapshot, '']]
  # A later volume from a snapshot is a stale copy, whose data the node does not read.
  HasRate: !And [!Condition HasSnapshot, !Equals [!Ref VolumeGeneration, '0'], !Not [!Equals [!Ref VolumeInitializationRate, '0']]]
  MakesVolume: !Equals [!Ref VolumeId, '']
  GenerationIsOdd: !Or
    - !Equals [!Ref VolumeGeneration, '1']
    - !Equals [!Ref VolumeGeneration, '3']
    - !Equals [!Ref VolumeGeneration, '5']
    - !Equals [!Ref VolumeGeneration, '7']
    - !Equals [!Ref VolumeGeneration, '9']
  MakesData: !And [!Condition MakesVolume, !Not [!Condition GenerationIsOdd]]
  MakesOtherData: !And [!Condition MakesVolume, !Condition GenerationIsOdd]

Resources:
  # CloudFormation never replaces a volume, and refuses to change its zone, key or snapshot. So these two resources alternate.
  Data:
    Type: AWS::EC2::Volume
    Condition: MakesData
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties:
      AvailabilityZone: !Ref Zone
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      KmsKeyId: !If [HasKey, !Ref VolumeKey, !Ref 'AWS::NoValue']
      SnapshotId: !If [HasSnapshot, !Ref VolumeSnapshot, !Ref 'AWS::NoValue']
      VolumeInitializationRate: !If [HasRate, !Ref VolumeInitializationRate, !Ref 'AWS::NoValue']
      Tags:
        - {Key: Name, Value: !Sub '${ClusterName} ${NodeId}'}
        - {Key: 'ringmq:stack', Value: !Ref Owner}
        - {Key: 'ringmq:node', Value: !Ref NodeId}
  OtherData:
    Type: AWS::EC2::Volume
    Condition: MakesOtherData
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties:
      AvailabilityZone: !Ref Zone
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      KmsKeyId: !If [HasKey, !Ref VolumeKey, !Ref 'AWS::NoValue']
      SnapshotId: !If [HasSnapshot, !Ref VolumeSnapshot, !Ref 'AWS::NoValue']
      Tags:
        - {Key: Name, Value: !Sub '${ClusterName} ${NodeId}'}
        - {Key: 'ringmq:stack', Value: !Ref Owner}
        - {Key: 'ringmq:node', Value: !Ref NodeId}
  Interface:
    Type: AWS::EC2::NetworkInterface
    Properties:
      Description: !Sub The address of ${ClusterName} ${NodeId}
      SubnetId: !Ref SubnetId
      PrivateIpAddress: !Ref Address
      GroupSet: !Ref SecurityGroupIds
      Tags: [{Key: Name, Value: !Sub '${ClusterName} ${NodeId}'}]

  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
        KeyName: !Ref KeyPair
        IamInstanceProfile: {Arn: !Ref InstanceProfile}
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        NetworkInterfaces: [{DeviceIndex: 0, NetworkInterfaceId: !Ref Interface}]
        # Auto Scaling may not use a key of the account's own, which may be its default.
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 16, Encrypted: true, KmsKeyId: alias/aws/ebs, DeleteOnTermination: true}}
        UserData:
          Fn::Base64: !Sub
            - |
              #!/bin/bash
              # Writes down which node this is, and starts a unit that makes it that node, for as long as it takes and after each boot.
              set -uo pipefail
              mkdir -p /etc/ringmq /usr/local/sbin
              cat >/etc/ringmq/aws.env <<'END'
              REGION=${AWS::Region}
              STACK='${Owner}'
              CLUSTER='${ClusterName}'
              NODE=${NodeId}
              ZONE=${Zone}
              VPC=${VpcId}
              ZONE_NETWORKS='${ZoneNetworks}'
              ADDRESS=${Address}
              MEMBERS='${Members}'
              NAMESERVERS='${NameServers}'
              VOLUME=${Volume}
              VOLUME_SOURCE=${Source}
              GENERATION=${VolumeGeneration}
              RESTORES=${Restores}
              MOVED_FROM='${MovedFrom}'
              PREFIX='${NamePrefix}'
              RINGS=${Rings}
              GRPC=${Grpc}
              RING_ADDRESS='${RingAddress}'
              JOINS=${Joins}
              SETTINGS='${Settings}'
              BACKUP_BUCKET='${BackupBucket}'
              ADMIN_KEY='${AdminKey}'
              CERTIFICATE='${Certificate}'
              SUPER_USER='${SuperUser}'
              LOG_GROUP='${LogGroup}'
              END
              cat >/usr/local/sbin/ringmq-start <<'END'
              #!/bin/bash
              # Gets the package, checks its digest, and leaves the rest to the bootstrap in it. The last line printed is what the stack hears.
              set -o pipefail
              . /etc/ringmq/aws.env
              export AWS_DEFAULT_REGION=$REGION
              if [ -z "$INSTANCE" ]; then
                metadata=http://169.254.169.254/latest
                token=$(curl -fsS --retry 9 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 300' $metadata/api/token) || exit
                INSTANCE=$(curl -fsS --retry 9 -H "X-aws-ec2-metadata-token: $token" $metadata/meta-data/instance-id) || exit
                echo "INSTANCE=$INSTANCE" >>/etc/ringmq/aws.env
              fi
              download() {
                for _ in 1 2 3 4 5 6 7; do
                  aws s3 cp --no-progress '${PackageUrl}' package.tar.gz && return
                  sleep "${!RINGMQ_RETRY_SECONDS:-3}"
                done
                return 1
              }
              fail() {
                echo "$1"
                exit 1
              }
              start_node() {
                if [ ! -f /etc/ringmq/installed ]; then
                  rm -rf /var/tmp/ringmq && mkdir -m 700 /var/tmp/ringmq && cd /var/tmp/ringmq || exit
                  download || fail 'cannot read ${PackageUrl}: is it there, and in this region?'
                  echo '${PackageSha256}  package.tar.gz' | sha256sum --check --quiet ||
                    fail 'the digest of ${PackageUrl} is not PackageSha256: upload the package again, or correct the parameter'
                  tar -xzf package.tar.gz && ./ringmq-*/install.sh && cd / && rm -rf /var/tmp/ringmq && sync && touch /etc/ringmq/installed || exit
                fi
                # The first bootstrap knows none of these, and would start an open node, or one with data that it must not use.
                if [ ! -d /opt/ringmq/aws/lib ] && [ "$CERTIFICATE$PREFIX$RING_ADDRESS $RINGS $VOLUME_SOURCE" != " 1 new" ]; then
                  fail 'the package ${PackageUrl} is too old for the parameters of this stack; deploy a newer one'
                fi
                /opt/ringmq/aws/bootstrap
              }
              log=/var/log/ringmq-bootstrap.log
              start_node 2>&1 | tee -a $log
              case $? in
                0) status=SUCCESS signal=SUCCESS ;;
                75) status=COPYING signal=SUCCESS ;;
                *) status=FAILURE signal=FAILURE ;;
              esac
              said="$NODE: $(tail -n 1 $log | tr -cd '[:print:]' | tr -d '"\\' | cut -c 1-900)"
              echo "$status $said" >/run/ringmq-start
              tell() {
                # The creation of the cluster waits for all nodes. Later nobody listens here.
                curl -sS -m 30 --retry 3 -X PUT -H 'Content-Type:' '${Founded}' \
                  --data-binary "{\"Status\":\"$signal\",\"UniqueId\":\"$NODE\",\"Reason\":\"$said\",\"Data\":\"$said\"}"
                for _ in 1 2 3 4 5 6 7; do
                  aws logs create-log-stream --log-group-name "$LOG_GROUP" --log-stream-name "bootstrap/$NODE/$INSTANCE"
                  aws logs put-log-events --log-group-name "$LOG_GROUP" --log-stream-name "bootstrap/$NODE/$INSTANCE" \
                    --log-events "[{\"timestamp\":$(date +%s%3N),\"message\":\"$status $said\"}]" && return
                  sleep "${!RINGMQ_RETRY_SECONDS:-3}"
                done
                return 1
              }
              cmp -s /run/ringmq-start /run/ringmq-told || { tell && cp /run/ringmq-start /run/ringmq-told; } && [ $status = SUCCESS ]
              END
              chmod 700 /usr/local/sbin/ringmq-start
              # A name that begins with ringmq- would put it into the broker's sandbox.
              cat >/etc/systemd/system/aws-ringmq-start.service <<'END'
              [Unit]
              Description=Make this instance a RingMQ node
              Wants=network-online.target
              After=network-online.target
              StartLimitIntervalSec=0
              [Service]
              EnvironmentFile=-/etc/ringmq/bootstrap.env
              ExecStart=/usr/local/sbin/ringmq-start
              Restart=on-failure
              RestartSec=15
              [Install]
              WantedBy=multi-user.target
              END
              systemctl daemon-reload
              systemctl enable --now --no-block aws-ringmq-start.service
            - Volume: !If [MakesData, !Ref Data, !If [MakesOtherData, !Ref OtherData, !Ref VolumeId]]
              Source: !If [MakesVolume, !If [HasSnapshot, snapshot, new], given]
  # It has no UpdatePolicy: CloudFormation would end the instance without checking the other nodes.
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      MinSize: '0'
      MaxSize: '1'
      DesiredCapacity: '1'
      AvailabilityZones: [!Ref Zone]
      HealthCheckGracePeriod: 300
      LaunchTemplate: {LaunchTemplateId: !Ref Launch, Version: !GetAtt Launch.LatestVersionNumber}
      Tags:
        - {Key: Name, Value: !Sub '${ClusterName} ${NodeId}', PropagateAtLaunch: true}
        - {Key: 'ringmq:stack', Value: !Ref Owner, PropagateAtLaunch: true}
        - {Key: 'ringmq:node', Value: !Ref NodeId, PropagateAtLaunch: true}

  DiskFull:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: !Sub The volume of ${ClusterName} ${NodeId} is nearly full; see docs/how-to/aws-updates.md, Grow the volumes
      Namespace: RingMQ
      MetricName: DiskUsedPercent
      Dimensions: [{Name: Stack, Value: !Ref Owner}, {Name: Node, Value: !Ref NodeId}]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 5
      # The broker keeps finished messages below 75 %, so more means a backlog. At 85 % expired groups lose theirs, and at 90 % sends are refused.
      Threshold: 80
      ComparisonOperator: GreaterThanThreshold
      AlarmActions: [!Ref AlarmTopic]
      OKActions: [!Ref AlarmTopic]

Outputs:
  VolumeId:
    Value: !If [MakesData, !Ref Data, !If [MakesOtherData, !Ref OtherData, !Ref VolumeId]]
    Description: The volume with the node's messages
  Group: {Value: !Ref Group, Description: The node's Auto Scaling group}
