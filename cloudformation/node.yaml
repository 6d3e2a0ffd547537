AWSTemplateFormatVersion: '2010-09-09'
Description: >-
  One RingMQ node - a group of one instance, and an address and a volume that stay when the instance is replaced. Never change the zone or
  the subnet of a node that has data.

Parameters:
  Owner:
    Type: String
    Description: The cluster's stack; what carries its name in the tag ringmq:stack belongs to it
  ClusterName:
    Type: String
    Description: What clients and tools call the cluster
  NodeId:
    Type: String
    AllowedPattern: ^n[0-2]$
    Description: Which of the members this is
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
  SecurityGroupId:
    Type: AWS::EC2::SecurityGroup::Id
    Description: Who reaches the node
  InstanceProfile:
    Type: String
    Description: What the node may do in AWS
  InstanceType:
    Type: String
    Description: The machine
  ImageId:
    Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>
    Description: Amazon Linux 2023 of the machine's architecture
  KeyPair:
    Type: AWS::EC2::KeyPair::KeyName
    Description: Whose private key opens it, from the bastion
  VolumeSize:
    Type: Number
    Description: GiB for messages
  VolumeIops:
    Type: Number
    Description: Reads and writes a second
  VolumeThroughput:
    Type: Number
    Description: MiB a second
  Settings:
    Type: String
    Description: Further lines of broker.properties, separated by commas
  PackageUrl:
    Type: String
    Description: The release in S3
  PackageSha256:
    Type: String
    Description: Its digest
  AdminKey:
    Type: String
    Description: The secret that raft-admin signs with
  LogGroup:
    Type: String
    Description: Where logs go
  AlarmTopic:
    Type: String
    Description: Who hears of trouble
  Founded:
    Type: String
    Description: The address that waits for the first start of all nodes

Resources:
  Data:
    Type: AWS::EC2::Volume
    DeletionPolicy: Snapshot
    UpdateReplacePolicy: Snapshot
    Properties:
      AvailabilityZone: !Ref Zone
      VolumeType: gp3
      Size: !Ref VolumeSize
      Iops: !Ref VolumeIops
      Throughput: !Ref VolumeThroughput
      Encrypted: true
      Tags:
        - {Key: Name, Value: !Sub '${ClusterName} ${NodeId}'}
        - {Key: 'ringmq:stack', Value: !Ref Owner}
  Interface:
    Type: AWS::EC2::NetworkInterface
    Properties:
      Description: !Sub The address of ${ClusterName} ${NodeId}
      SubnetId: !Ref SubnetId
      PrivateIpAddress: !Ref Address
      GroupSet: [!Ref SecurityGroupId]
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
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 16, Encrypted: true, DeleteOnTermination: true}}
        UserData:
          Fn::Base64: !Sub |
            #!/bin/bash
            # Gets the package, checks its digest, and leaves the rest to the bootstrap in it. The last line printed is what the stack hears.
            set -uo pipefail
            export AWS_DEFAULT_REGION=${AWS::Region}
            metadata=http://169.254.169.254/latest
            token=$(curl -sS --retry 9 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 300' $metadata/api/token)
            instance=$(curl -sS --retry 9 -H "X-aws-ec2-metadata-token: $token" $metadata/meta-data/instance-id)
            mkdir -p /etc/ringmq
            cat >/etc/ringmq/aws.env <<END
            INSTANCE=$instance
            REGION=${AWS::Region}
            STACK='${Owner}'
            CLUSTER='${ClusterName}'
            NODE=${NodeId}
            ZONE=${Zone}
            ADDRESS=${Address}
            MEMBERS='${Members}'
            NAMESERVERS='${NameServers}'
            VOLUME=${Data}
            SETTINGS='${Settings}'
            ADMIN_KEY='${AdminKey}'
            LOG_GROUP='${LogGroup}'
            END
            start_node() {
              cd "$(mktemp -d)" || return
              if ! aws s3 cp --no-progress '${PackageUrl}' package.tar.gz; then
                echo 'cannot read ${PackageUrl}: is it there, and in this region?'
              elif ! echo '${PackageSha256}  package.tar.gz' | sha256sum --check --quiet; then
                echo 'the digest of ${PackageUrl} is not PackageSha256: upload the package again, or correct the parameter'
              else
                tar -xzf package.tar.gz && ./ringmq-*/install.sh && /opt/ringmq/aws/bootstrap
                return
              fi
              return 1
            }
            log=/var/log/ringmq-bootstrap.log
            if start_node 2>&1 | tee -a $log; then status=SUCCESS; else status=FAILURE; fi
            said="${NodeId}: $(tail -n 1 $log | tr -cd '[:print:]' | tr -d '"\\' | cut -c 1-900)"
            # At the first start the cluster waits for all nodes; when the stack is updated, it waits for this one before it goes to the next.
            curl -sS --retry 3 -X PUT -H 'Content-Type:' '${Founded}' \
              --data-binary "{\"Status\":\"$status\",\"UniqueId\":\"${NodeId}\",\"Reason\":\"$said\",\"Data\":\"$said\"}"
            aws logs create-log-stream --log-group-name '${LogGroup}' --log-stream-name "bootstrap/${NodeId}/$instance"
            aws logs put-log-events --log-group-name '${LogGroup}' --log-stream-name "bootstrap/${NodeId}/$instance" \
              --log-events "[{\"timestamp\":$(date +%s%3N),\"message\":\"$status $said\"}]"
            aws cloudformation signal-resource --stack-name '${AWS::StackId}' --logical-resource-id Group --unique-id "$instance" --status $status
            exit 0
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MinInstancesInService: 0
        MaxBatchSize: 1
        WaitOnResourceSignals: true
        PauseTime: PT40M
        SuspendProcesses: [HealthCheck, ReplaceUnhealthy, AZRebalance, AlarmNotification, ScheduledActions]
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

  NodeDown:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: !Sub ${ClusterName} ${NodeId} does not serve, or does not tell; see docs/aws.md, A node is lost
      Namespace: RingMQ
      MetricName: Serving
      Dimensions: [{Name: Stack, Value: !Ref Owner}, {Name: Node, Value: !Ref NodeId}]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 5
      Threshold: 1
      ComparisonOperator: LessThanThreshold
      TreatMissingData: breaching
      AlarmActions: [!Ref AlarmTopic]
      OKActions: [!Ref AlarmTopic]
  DiskFull:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: !Sub The volume of ${ClusterName} ${NodeId} is nearly full; see docs/aws.md, Grow the volumes
      Namespace: RingMQ
      MetricName: DiskUsedPercent
      Dimensions: [{Name: Stack, Value: !Ref Owner}, {Name: Node, Value: !Ref NodeId}]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 5
      Threshold: 87
      ComparisonOperator: GreaterThanThreshold
      AlarmActions: [!Ref AlarmTopic]
      OKActions: [!Ref AlarmTopic]

Outputs:
  VolumeId: {Value: !Ref Data, Description: The volume with the node's messages}
