# shellcheck shell=bash
# Sends the metrics for the stack's alarms to CloudWatch.

readonly DAY_SECONDS=86400

report() {
  local status serving=1 closed=0 days
  local of_stack="{Name=Stack,Value=$STACK}" of_node="{Name=Node,Value=$NODE}" figures=()
  if mountpoint -q "$DATA"; then
    grow_file_system
    figures+=("MetricName=DiskUsedPercent,Unit=Percent,Value=$(df --output=pcent "$DATA" | tail -n 1 | tr -dc 0-9),Dimensions=[$of_stack,$of_node]")
  fi
  status=$(admin status 2>&1) || true
  is_serving "$status" || serving=0
  takes_messages "$status" || closed=1
  figures+=("MetricName=Serving,Value=$serving,Dimensions=[$of_stack,$of_node]" "MetricName=TakesNoMessages,Value=$closed,Dimensions=[$of_stack]")
  if days=$(certificate_days "$status"); then
    figures+=("MetricName=CertificateDaysLeft,Value=$days,Dimensions=[$of_stack]")
  fi
  [ -z "$BACKUP_BUCKET" ] ||
    figures+=("MetricName=BackupFails,Value=$(grep -cE 'the backup fails|backup: no restore point' <<<"$status" || true),Dimensions=[$of_stack]")
  with_retries aws cloudwatch put-metric-data --namespace RingMQ --metric-data "${figures[@]}"
}

# has_ring STATUS RING
has_ring() {
  [[ $'\n'$1 = *$'\n'"$2"[$'\n':]* ]]
}

# A ring that is still to be founded, and that no nameserver knows, does not count.
is_serving() {
  local ready ring first
  systemctl is-active -q "$SERVICE" || return 1
  has_http_port || return 0
  ready=$(readiness)
  [[ $ready != *'"ok":true'* ]] || return 0
  [[ $ready = *'"ring":'* ]] || return 1
  first=$(rings_in_use | sed -n 1p)
  for ring in $(ring_names); do
    if [[ $ready = *"\"ring\":\"$ring\""* ]] && { [ "$ring" = "$first" ] || has_ring "$1" "$ring"; }; then
      return 1
    fi
  done
}

# The rings of other stacks in the cluster have their own alarms.
takes_messages() {
  local ring first
  first=$(rings_in_use | sed -n 1p)
  [ -z "$first" ] || has_ring "$1" "$first" || return 1
  for ring in $(ring_names); do
    ! grep -qE "^raft-admin: $ring: .*(takes no messages|refuses every message)" <<<"$1" || return 1
  done
}

# Prints the days left on the certificate that the broker uses. That differs from the file if the broker has rejected the file.
certificate_days() {
  local until
  until=$(sed -nE "s/^ *certificate valid until ([^ ]+) \((.*, )?${NODE}[,)].*/\1/p" <<<"$1")
  [ -n "$until" ] && echo $((($(date -d "$until" +%s) - $(date +%s)) / DAY_SECONDS))
}
