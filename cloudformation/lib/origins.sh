# shellcheck shell=bash disable=SC2034,SC2154 # the parts of deploy share their variables
# Creates a stack that joins another stack or restores a snapshot.

declare -A other=() other_outputs=()

# inherit PARAMETER VALUE: sets a parameter unless the command line sets it.
inherit() {
  [ -n "${parameters[$1]+given}" ] || [ -z "$2" ] || parameters[$1]=$2
}

# For --join and --beside: the network, the keys and the mode are those of the other stack.
follow_other_stack() {
  local origin=$join$beside name
  [ -n "$origin" ] || return 0
  describe_stack "$origin" other other_outputs
  [ -n "$stack_status" ] || die "there is no stack $origin in $region"
  [ -n "${other_outputs[AdminKeySecret]:-}" ] || die "the stack $origin does not output its network and key; update it first: $0 --stack $origin --package FILE"
  template=existing-vpc.yaml
  bucket=${bucket:-$(cut -d / -f 3 <<<"${other[PackageUrl]}")}
  if [ -z "$package${parameters[PackageUrl]:-}" ]; then
    parameters[PackageUrl]=${other[PackageUrl]}
    inherit InstanceType "${other[InstanceType]}"
  fi
  for name in VpcId ClientCidr SubnetA SubnetB SubnetC AdminKeySecret; do
    inherit $name "${other_outputs[$name]:-${other[$name]:-}}"
  done
  for name in ClusterName Security SuperUserSecret KeyPair VolumeKey Settings ZoneNetworks AlarmEmail Backup; do
    inherit $name "${other[$name]:-}"
  done
  inherit Grpc "${other[Grpc]:-false}"
  choose_free_addresses
  if [ -n "$join" ]; then
    prepare_join
  else
    for name in NamePrefix Rings VolumeSize VolumeIops VolumeThroughput; do
      inherit $name "${other[$name]:-}"
    done
    inherit BastionSecurityGroup "${other_outputs[BastionSecurityGroup]:-${other[BastionSecurityGroup]:-}}"
  fi
}

# Chooses the next free addresses after those of the other stack's nodes.
choose_free_addresses() {
  local nodes slot address taken=" "
  IFS=, read -r -a nodes <<<"${other_outputs[Nodes]}"
  read_used_addresses
  for slot in 0 1 2; do
    address=${nodes[slot]#*=}
    while [[ $used_addresses$taken = *" $address "* || $address = "${nodes[slot]#*=}" ]]; do
      address=${address%.*}.$((${address##*.} + 1))
    done
    taken+="$address "
    inherit "Address${LETTERS[slot]}" "$address"
  done
}

prepare_join() {
  local name control
  [ -z "${other[JoinNameServers]:-}" ] || die "the stack $join has itself joined another one; give --join the first stack of the cluster" 2
  for name in ClusterName Security SuperUserSecret; do
    [ "${parameters[$name]:-}" = "${other[$name]:-}" ] || die "$name is '${other[$name]:-}' in the stack $join, and a stack that joins it must have the same value" 2
  done
  # This stack does not inherit the other stack's rings.
  if [ "$(value Settings)" = "${other[Settings]:-}" ]; then
    parameters[Settings]=$(tr , '\n' <<<"${other[Settings]:-}" | sed '/^rings=/d' | paste -sd , -)
  fi
  [ -z "$(setting value rings)" ] || die "a stack that joins names its rings by NamePrefix and Rings; leave rings out of Settings" 2
  for name in accessControl tlsMode tlsBetweenNodes; do
    control=$(tr , '\n' <<<"${other[Settings]:-}" | sed -n "s/^$name=//p")
    [ -z "$control" ] || [ -n "$(setting value $name)" ] || parameters[Settings]=${parameters[Settings]:+${parameters[Settings]},}$name=$control
  done
  inherit JoinNameServers "${other_outputs[NameServers]}"
  inherit JoinSecurityGroup "${other_outputs[SecurityGroup]}"
  inherit NamePrefix "$(tr '[:upper:]' '[:lower:]' <<<"${stack//-/}" | sed -E 's/.*(.{15})$/\1/; s/^[0-9]+//; s/^$/s/')-"
  check_name_prefix
}

# Two rings with the same name would displace each other in the routes. All nodes of a cluster are in the security group of its first stack;
# listing all stacks would need another permission.
check_name_prefix() {
  must "list the nodes of the cluster" ec2 describe-network-interfaces --filters "Name=group-id,Values=$(value JoinSecurityGroup)" \
    --query "NetworkInterfaces[].TagSet[?Key=='Name'][].[Value]"
  ! grep -qxF "$(value ClusterName) $(value NamePrefix)n0" <<<"$response" ||
    die "the nodes and rings of another stack of the cluster have the NamePrefix '$(value NamePrefix)' already; choose another one, such as NamePrefix=b-" 2
}

# Handles --restore. The snapshot has the tags of its volume, which identify the node whose data it holds.
choose_snapshot() {
  local state size label cluster node
  [ -n "$restore" ] || return 0
  must "describe the snapshot $restore" ec2 describe-snapshots --snapshot-ids "$restore" --query "Snapshots[0].[State,VolumeSize,Tags[?Key=='Name']|[0].Value]"
  IFS=$'\t' read -r state size label <<<"$response"
  [ "$state" = completed ] || die "the snapshot $restore is $state; a restore needs one that is completed"
  if [[ $label =~ ^([^ ]+)\ ([a-z0-9]+-)?n([012])$ ]]; then
    cluster=${BASH_REMATCH[1]} node=${LETTERS[BASH_REMATCH[3]]}
    inherit NamePrefix "${BASH_REMATCH[2]}"
    inherit ClusterName "$cluster"
    inherit RestoreFrom "$node"
    [ "$(value ClusterName) $(value NamePrefix)n$(slot_of_letter "$(value RestoreFrom)")" = "$label" ] ||
      die "the snapshot $restore is of '$label'; ClusterName, NamePrefix and RestoreFrom have to agree with that" 2
  fi
  [[ $(value RestoreFrom) = [ABC] ]] ||
    die "the snapshot $restore has no tags that identify its node; add ClusterName=NAME, and RestoreFrom=A, B or C for the node n0, n1 or n2" 2
  parameters[VolumeSnapshot$(value RestoreFrom)]=$restore
  inherit VolumeSize "$size"
  # It is unknown whether the China regions support this, and a failed volume would fail the restore.
  if [[ $region != cn-* ]]; then
    inherit VolumeInitializationRate 300
  elif [ -z "${parameters[VolumeInitializationRate]:-}" ]; then
    warn "the restored volume is slow until each block has been read once; if $region offers it, add VolumeInitializationRate=300"
  fi
  [[ ! $(value VolumeSize) =~ ^[0-9]+$ ]] || [ "$(value VolumeSize)" -ge "$size" ] || die "the snapshot $restore needs VolumeSize=$size or more" 2
  [ -n "$(value AdminKeySecret)" ] || say "without AdminKeySecret of the former stack, the secret of each restored user has to be set again"
}

# RestoreFrom is needed only for the first start. Clearing it changes a launch template, so it is cleared when all of them change anyway.
forget_restore() {
  if [ -n "$(former RestoreFrom)" ] && changes_all_nodes; then
    parameters[RestoreFrom]=""
  fi
}
