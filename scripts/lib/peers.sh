# shellcheck shell=bash
# Sourced by scripts/bench and scripts/test, after toolchain.sh: fetches the servers of peer systems when they are first needed.

# ensure_peers ARGS...: fetches the missing peers that a command line names. compare-all without names means all peers.
ensure_peers() {
  local named=" ${*//[,=]/ } "
  case "$named" in
    *" --b "* | *" --help "*) ;;
    *" features "*" grpc "*) named+="rocketmq-proxy" ;;
    *" features "*) named+="rocketmq-controller" ;;
    *" compare-all "*) named+="kafka rocketmq-dledger nats" ;;
  esac
  local word
  for word in $named; do
    case "$word" in
      kafka | kafka-recommended) ensure_peer_libraries kafka ;;
      rocketmq-dledger | rocketmq-controller) ensure_peer_libraries rocketmq ;;
      rocketmq-proxy) ensure_peer_libraries rocketmq && ensure_peer_libraries rocketmq-proxy ;;
      nats) ensure_server nats-server nats-server ;;
      etcd) ensure_peer_libraries etcd-client && ensure_server etcd etcd-server ;;
    esac
  done
}

# Fetches libraries from Maven Central into tests/bench/peers/NAME/target/lib.
ensure_peer_libraries() {
  local module="tests/bench/peers/$1"
  local stamp="$module/target/resolved.stamp"
  [ "$stamp" -nt "$module/pom.xml" ] && [ -d "$module/target/lib" ] && return 0
  echo "getting the libraries of $1" >&2
  mvn -B -q -P peers -pl "$module" package >&2
  touch "$stamp"
}

# ensure_server PROGRAM PACKAGE: from Debian or Ubuntu.
ensure_server() {
  command -v "$1" >/dev/null 2>&1 && return 0
  if ! command -v apt-get >/dev/null 2>&1 || [ "$(id -u)" -ne 0 ]; then
    echo "error: this needs $2; install it, or run this once as root on Debian or Ubuntu" >&2
    return 1
  fi
  echo "installing $2" >&2
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$2" >/dev/null
}
