# shellcheck shell=bash
# Decides whether the data on the volume can be used, and waits until the node is in its rings. An empty broker rejoins by itself.
# The notes on the volume:
#   placement    volume, generation and address that the data belong to. If any differs, the data are a stale copy
#   joining      the node began empty, and is not a voter of all rings yet
#   restored     the cluster begins with these data, and the stack's super user is not set yet
#   new-RING     the ring is new, and has not got the cluster's users yet

readonly SELF=$ADDRESS:10900 PROBLEMS=/run/ringmq-problems
readonly COPY_SECONDS=$((GIVE_UP_SECONDS / 3)) STILL_COPIES=75

settle_data() {
  local placement="$VOLUME $GENERATION $ADDRESS"
  mkdir -p "$NOTES"
  if [ "$VOLUME_SOURCE" != new ] && [ "$(cat "$NOTES/placement" 2>/dev/null)" != "$placement" ]; then
    rm -f "$NOTES"/*
    if [ "$RESTORES" = true ] && [ "$GENERATION" = 0 ] && ! is_any_led; then
      restore
    elif [ -n "$(stored_rings)" ]; then
      set_aside_stale_copy
    fi
  fi
  [ -n "$(stored_rings)" ] || touch "$NOTES/joining"
  note_new_rings
  echo "$placement" >"$NOTES/placement.new"
  sync
  mv "$NOTES/placement.new" "$NOTES/placement"
  sync
}

is_stored() {
  [ -d "$DATA/broker/${1/@/_}/raft" ]
}

stored_rings() {
  local ring
  for ring in $(ring_names); do
    ! is_stored "$ring" || echo "$ring"
  done
}

# A retired ring stays in the stack, but no nameserver knows it. The broker keeps this file.
is_retired() {
  [ -f "$DATA/broker/${1/@/_}/RETIRED" ]
}

rings_in_use() {
  local ring
  for ring in $(ring_names); do
    is_retired "$ring" || echo "$ring"
  done
}

# Marks rings as new: those of a joining stack, and those that a node with data did not have before.
note_new_rings() {
  local ring
  [ "$(setting accessControl)" = enforcing ] || [ "$(setting accessControl)" = permissive ] || return 0
  [ "$JOINS" = true ] || [ ! -f "$NOTES/joining" ] || return 0
  for ring in $(ring_names); do
    is_stored "$ring" || is_led "$ring" || touch "$NOTES/new-$ring"
  done
}

# status exits with 3 for a ring that lacks this node, so only its output is checked.
is_led() {
  { admin status --ring "$1" 2>/dev/null || true; } | grep -E '^  [^ ]+ +[^ ]+ +leader ' >/dev/null
}

# The first ring may have been retired since the snapshot was taken.
is_any_led() {
  local ring
  for ring in $(ring_names); do
    ! is_led "$ring" || return 0
  done
  return 1
}

# Makes this node the only voter of each ring. The other two nodes detect that and join.
restore() {
  local ring directory
  [ -n "$(stored_rings)" ] || die "the volume $VOLUME has no data of $(ring_names | paste -sd ' ') to restore; see whether snapshot and NamePrefix are right"
  for directory in "$DATA"/broker/*/raft; do
    ring=$(basename "${directory%/raft}")
    ring_names | tr @ _ | grep -xF "$ring" >/dev/null || die "the volume $VOLUME has the ring $ring, and this stack does not; give it the Rings of the stack that it restores"
  done
  for ring in $(stored_rings); do
    recover "$ring"
  done
  rm -f "$DATA/broker/MAINTENANCE"
  touch "$NOTES/restored"
}

# unsafe-recover raises the ring's incarnation. It refuses a ring whose only voter this node is already, as after a restore that was
# interrupted; the file RESTORED then has the broker raise the incarnation.
recover() {
  ! "$HOME_DIR/bin/ringmq" admin unsafe-recover --config "$PROPERTIES" --ring "$1" --confirm "$1" 2>$PROBLEMS || return 0
  if ! grep -q 'only voter already' $PROBLEMS; then
    cat $PROBLEMS
    die "$1 cannot be restored from the volume $VOLUME: $(tail -n 1 $PROBLEMS)"
  fi
  touch "$DATA/broker/RESTORED"
  chown --reference="$DATA/broker" "$DATA/broker/RESTORED"
}

# A stale copy lacks votes and acknowledgements, so it must not participate. It is set aside only when other nodes have the rings.
set_aside_stale_copy() {
  local ring aside=$DATA/set-aside deadline=$((SECONDS + GIVE_UP_SECONDS))
  for ring in $(stored_rings); do
    until is_led "$ring" || { is_retired "$ring" && is_any_led; }; do
      [ $SECONDS -lt $deadline ] ||
        die "the volume $VOLUME is an older copy, and no other node leads $ring; it was left as it is. Start the other nodes, or restore a new stack from it as docs/how-to/aws-failures.md says"
      sleep "$RETRY_SECONDS"
    done
  done
  if [ "$VOLUME_SOURCE" = given ] && [ "$(du -sm "$DATA/broker" | cut -f 1)" -gt "$(free_mib)" ]; then
    die "the volume $VOLUME has older data of this node, and not enough free space for a new copy of the rings; delete $DATA/broker on the node, or give it a new volume"
  fi
  mkdir -p "$aside"
  mv "$DATA/broker" "$aside/$(date -u +%Y%m%dT%H%M%S)"
  if [ "$VOLUME_SOURCE" = given ]; then
    echo "the data on $VOLUME is stale; it is kept in $aside until you delete it"
  else
    rm -rf "$aside"
  fi
}

# Copying has no time limit while it makes progress. The stack does not wait that long for a signal, so the bootstrap exits with
# STILL_COPIES every COPY_SECONDS and is restarted.
await_rings() {
  local ring turn=0 began=$SECONDS servers size before lags
  IFS=';' read -r -a servers <<<"$(nameservers)"
  for ring in $(ring_names); do
    size=$(log_kib "$ring")
    # A nameserver may know only some of the nodes, so the head of the list rotates.
    until RINGMQ_NAMESRV="${servers[turn]};$NAMESERVERS" reconcile_ring "$ring"; do
      check_service
      before=$size size=$(log_kib "$ring")
      if [ "$lags" = true ] && ((size > before && SECONDS - began >= COPY_SECONDS)); then
        die "copies $ring from its leader, and has $((size / 1024)) MiB" $STILL_COPIES
      fi
      ((SECONDS - began < GIVE_UP_SECONDS)) || handle_ring_timeout "$ring"
      turn=$(((turn + 1) % ${#servers[@]}))
      sleep "$RETRY_SECONDS"
    done
  done
  if [ -f "$NOTES/restored" ] && [ -n "$SUPER_USER" ]; then
    with_retries admin users set-super --file "$SETTINGS_DIR/super-user.yml"
  fi
  rm -f "$NOTES/joining" "$NOTES/restored"
}

# Prints the size of a ring's log plus its copy in progress. The leader's statistics do not change until a copy is installed.
log_kib() {
  { du -sck "$DATA/broker/${1/@/_}"/{raft,install} 2>/dev/null || true; } | tail -n 1 | cut -f 1
}

# Takes the next step for a ring, and succeeds when none is left. Sets lags to whether this node must copy from the leader. Each call of
# admin starts a JVM, so the node itself is queried first.
reconcile_ring() {
  local ring=$1 ready
  lags=false
  ! is_retired "$ring" || return 0
  ready=$(readiness)
  if [ -z "$ready" ] && has_http_port; then
    return 1
  fi
  case "$ready" in
    *"\"ring\":\"$ring\",\"code\":\"held_back\""*)
      touch "$NOTES/joining"
      rm -f "$NOTES/new-$ring"
      return 1
      ;;
    *"\"ring\":\"$ring\",\"code\":\"no_voter\""*)
      if [ -f "$NOTES/joining" ] && is_led "$ring"; then
        rm -f "$NOTES/new-$ring"
        lags=true
        replace_former_address "$ring"
      fi
      return 1
      ;;
    *"\"ring\":\"$ring\""*) return 1 ;;
    *)
      if [[ $(probe health) = *"\"ring\":\"$ring\",\"code\":\"not_founded\""* ]]; then
        waits_for_other_founders "$ring" || return 1
        rm -f "$NOTES/new-$ring"
        echo "$ring is founded when all nodes have it"
      else
        is_healthy "$ring" && copy_users "$ring"
      fi
      ;;
  esac
}

# A node that has moved to another zone is not in the settings of the others. With TLS they refuse its connections, so it cannot ask to rejoin.
replace_former_address() {
  if [ -n "$MOVED_FROM" ] && [[ $MEMBERS != *"=$MOVED_FROM:"* ]]; then
    admin remove "$MOVED_FROM:${SELF#*:}" --ring "$1" --yes --timeout 60 >/dev/null || return 0
    admin add "$SELF" --ring "$1" --timeout $COPY_SECONDS >/dev/null || true
  fi
}

handle_ring_timeout() {
  local problem
  problem="this node does not serve $1: $(readiness)"
  if ! is_healthy "$1" || ! copy_users "$1"; then
    problem=$(sed 's/^raft-admin: //' $PROBLEMS | paste -sd ' ')
  fi
  die "$(unreachable)$problem"
}

# When Rings is raised, the nodes get the new ring one at a time, so no node may wait for the later ones.
waits_for_other_founders() {
  local member host port
  [ "$1" != "$(ring_names | head -n 1)" ] || return 1
  port=$(ring_list | grep -F "$1:" | head -n 1 | cut -d : -f 2)
  for member in ${MEMBERS//,/ }; do
    host=${member#*=}
    if listens "${host%:*}" "${host#*:}" && ! listens "${host%:*}" "$port"; then
      return 0
    fi
  done
  return 1
}

# Succeeds if all voters respond, including this node, and none lags by a thousand entries, which is a short time under load. A learner
# reports its own copy.
is_healthy() {
  local status healthy=true lagging_voter='"voter":true,[^}]*"lagEntries":[0-9]{4,}'
  status=$(admin status --ring "$1" --json 2>$PROBLEMS) || healthy=false
  [[ ! $status =~ \"address\":\"$SELF\",$lagging_voter ]] || lags=true
  [ $healthy = true ] || return 1
  if [[ $status != *"\"self\":\"$SELF\""* ]]; then
    echo "$1 does not have this node among its voters; add it with: /opt/ringmq/aws/admin add $SELF --ring $1" >$PROBLEMS
    return 1
  fi
  echo "a node has not caught up with its leader; check whether InstanceType, VolumeThroughput and the network are enough" >$PROBLEMS
  [[ ! $status =~ $lagging_voter ]]
}

# Exit code 3 means that the ring has refused some users, whom the log names. Retrying does not help.
copy_users() {
  [ -f "$NOTES/new-$1" ] || return 0
  admin users copy --to "$1" 2>$PROBLEMS || [ $? -eq 3 ] || return 1
  rm "$NOTES/new-$1"
}

# Prints the members whose Raft port does not respond.
unreachable() {
  local member place silent=()
  for member in ${MEMBERS//,/ }; do
    place=${member#*=}
    listens "${place%:*}" "${place#*:}" || silent+=("$place")
  done
  [ ${#silent[@]} -eq 0 ] ||
    echo "cannot reach ${silent[*]} from here: check that these nodes are running, and that routes and security groups allow the traffic. "
}
