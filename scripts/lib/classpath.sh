# shellcheck shell=bash
# Sourced by the launchers, from the root of the repository.

. scripts/lib/toolchain.sh
. scripts/lib/progress.sh

readonly RINGMQ_PRODUCT_MODULES="namesrv broker tools/cli tools/backup"
readonly RINGMQ_PACKAGING_MODULES="$RINGMQ_PRODUCT_MODULES packaging/training"
readonly RINGMQ_RUN_MODULES="$RINGMQ_PACKAGING_MODULES client/examples tests/cluster tests/bench tests/chaos tests/bench/jmh tests/bench/load tests/bench/client-ringmq tests/bench/client-kafka tests/bench/client-nats tests/system-tests/stock-programs tests/system-tests/stock-client-4.4 tests/system-tests/stock-client-4.9.3 tests/system-tests/stock-client-4.9 tests/system-tests/stock-client-5.0 tests/system-tests/stock-client-5.5 tests/system-tests/stock-client-grpc-5.2"
readonly RINGMQ_STAMP="target/built.stamp"
readonly RINGMQ_PRODUCT_STAMP="target/product.stamp"
readonly RINGMQ_BUILD_LOG="target/build.log"

# Java takes the encoding of file names from the locale, and supports only ASCII if the locale is POSIX or not installed.
case $(locale charmap 2>/dev/null) in
  UTF-8 | ANSI_X3.4-1968 | "") [ "$(uname -s)" != Linux ] || export LC_ALL=C.UTF-8 ;;
esac

# The user's working directory. The launchers have changed to the root of the repository.
readonly RINGMQ_CALLER_DIR=${OLDPWD:-$PWD}

# The options of all programs that take a path; tidy compares them with the programs.
readonly RINGMQ_PATH_OPTIONS=" --check --config --data-dir --dir --document --home --home-a --home-b --results "

# set_words ARGS...: sets the array words to the arguments, with paths in options resolved against the user's working directory.
set_words() {
  words=()
  local word option=""
  for word in "$@"; do
    # The broker's --check may come without a file, and its -c is --config.
    [ "${word#-}" = "$word" ] || option=""
    [ "$option" != -c ] || option=--config
    case "$RINGMQ_PATH_OPTIONS" in
      *" $option "*) word=$(from_caller "$word") ;;
      *" ${word%%=*} "*) [ "${word%%=*}" = "$word" ] || word="${word%%=*}=$(from_caller "${word#*=}")" ;;
    esac
    words+=("$word")
    option=$word
  done
}

from_caller() {
  case "$1" in
    "~/"*) echo "$HOME/${1#"~/"}" ;;
    "" | /*) echo "$1" ;;
    *) [ "$RINGMQ_CALLER_DIR" = "$PWD" ] && echo "$1" || echo "$RINGMQ_CALLER_DIR/$1" ;;
  esac
}

# is_built MODULES STAMP: succeeds if the modules have been built since the sources last changed.
is_built() {
  [ -f "$2" ] || return 1
  local module
  for module in $1; do
    [ -d "$module/target/lib" ] || return 1
  done
  local changed
  changed=$(find pom.xml remoting management store raft backup broker namesrv client tools packaging tests \( -name target -o -name node_modules \) -prune -o \
    -newer "$2" \( -name pom.xml -o -path '*/src/main/*' \) -type f -print -quit)
  [ -z "$changed" ] || return 1
  changed=$(find broker/console/web/{src,build,package-lock.json} -newer "$2" -type f -print -quit)
  [ -z "$changed" ]
}

# Builds the modules that the launchers start, if necessary.
ensure_built() {
  ensure_modules_built "$RINGMQ_RUN_MODULES" "$RINGMQ_STAMP"
}

# Builds only the modules that a package needs, without their tests, the benchmarks and the stock clients.
ensure_product_built() {
  is_built "$RINGMQ_RUN_MODULES" "$RINGMQ_STAMP" ||
    ensure_modules_built "$RINGMQ_PACKAGING_MODULES" "$RINGMQ_PRODUCT_STAMP" -Dmaven.test.skip=true
}

# ensure_modules_built MODULES STAMP [MAVEN_OPTION]: builds the modules if necessary. Concurrent builds wait for each other.
ensure_modules_built() {
  is_built "$@" && return 0
  mkdir -p target
  (
    if command -v flock >/dev/null 2>&1 && ! flock -n 9; then
      echo "waiting for another build" >&2
      flock 9
    fi
    is_built "$@" || build "$@"
  ) 9>target/build.lock
}

# build MODULES STAMP [MAVEN_OPTION]
build() {
  local stamp_time
  . scripts/lib/node.sh
  ensure_node
  remove_other_versions
  stamp_time=$(mktemp)
  echo "building; the first time this downloads libraries and takes a few minutes" >&2
  if ! mvn -B -T 2 -Dstyle.color=never package "${3:--DskipTests}" -Dringmq.lint=false -pl "${1// /,}" -am 2>&1 | tee "$RINGMQ_BUILD_LOG" | print_progress >&2; then
    print_errors "$RINGMQ_BUILD_LOG" >&2
    echo "error: the build has failed; its output is in $PWD/$RINGMQ_BUILD_LOG" >&2
    return 1
  fi
  grep 'the console is built without' "$RINGMQ_BUILD_LOG" >&2 || true
  echo "starting a broker once, to record which classes it loads" >&2
  archive_classes
  mv "$stamp_time" "$2"
}

# The garbage collector of the tools. The JVM does not start with two, so this turns off the one that the environment names for brokers.
readonly RINGMQ_TOOL_COLLECTOR="-XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC -XX:+UseSerialGC"

# Prints those options, unless _JAVA_OPTIONS, which overrides the command line, names a collector.
tool_collector() {
  [[ ${_JAVA_OPTIONS:-} =~ -XX:\+Use[A-Za-z0-9]+GC ]] || echo "$RINGMQ_TOOL_COLLECTOR"
}

# run_java MODULE MAIN_CLASS ARGS...: replaces this shell with a program of a built module; RINGMQ_TOOL_HEAP is its heap.
run_java() {
  local module=$1 main=$2 jar words
  shift 2
  set_words "$@"
  jar=$(find "$module/target" -maxdepth 1 -name 'ringmq-*[0-9].jar' | head -n 1)
  # shellcheck disable=SC2046,SC2086 # words
  exec java -Xms16m -Xmx"${RINGMQ_TOOL_HEAP:-512m}" $RINGMQ_LIBRARY_OPTIONS $(tool_collector) -Dringmq.home="$PWD" -Dringmq.callerDir="$RINGMQ_CALLER_DIR" \
    -cp "$jar:$module/target/lib/*" "$main" ${words[@]+"${words[@]}"}
}

# The JVM options of brokers, nameservers and operator tools. A server's heap size is in MODULE.flags beside this file, unless
# JDK_JAVA_OPTIONS sets it.
readonly RINGMQ_SERVER_OPTIONS="-XX:+ExitOnOutOfMemoryError -Dcom.google.protobuf.use_unsafe_pre22_gencode -Dio.netty.leakDetection.level=disabled -Djdk.serialFilter=!*"

# Most runs of the command line end before compiling pays, so its compilers wait for three to seven times the usual number of calls.
readonly RINGMQ_CLI_COMPILERS="-XX:Tier3InvocationThreshold=1500 -XX:Tier3MinInvocationThreshold=700 -XX:Tier3CompileThreshold=10000 -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=2500 -XX:Tier4CompileThreshold=50000 -XX:Tier4BackEdgeThreshold=120000 -XX:InlineSmallCode=1000"

# The JVM options of the command line. In a smaller young generation, the collector would copy the messages in flight many times.
readonly RINGMQ_CLI_OPTIONS="$RINGMQ_CLI_COMPILERS -Xms160m -Xmn128m -Xmx512m -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -XX:+DisplayVMOutputToStderr -Xlog:disable -Dio.netty.leakDetection.level=disabled"

command_line_path() {
  echo "$(echo "$1"/ringmq-*[0-9].jar):$1/lib/*"
}

# run_command_line ARGS...: replaces this shell with the command line, in the user's working directory.
run_command_line() {
  local target=$PWD/tools/cli/target streams="" options
  read -r -a options <<<"$RINGMQ_LIBRARY_OPTIONS $RINGMQ_CLI_OPTIONS $(tool_collector)"
  [ ! -f "$target/classes.jsa" ] || options+=("-XX:SharedArchiveFile=$target/classes.jsa")
  [ ! -t 0 ] || streams+=IN_TERMINAL,
  [ ! -t 1 ] || streams+=OUT_TERMINAL,
  [ ! -p /dev/stdout ] || streams+=OUT_PIPE,
  [ ! -t 2 ] || streams+=ERR_TERMINAL,
  cd "$RINGMQ_CALLER_DIR"
  exec java "${options[@]}" "-Dringmq.streams=$streams" -cp "$(command_line_path "$target")" io.ringmq.cli.main.RingmqMain "$@"
}

# run_backup_command ARGS...: replaces this shell with ringmq backup, in the user's working directory.
run_backup_command() {
  local root=$PWD options
  read -r -a options <<<"$RINGMQ_LIBRARY_OPTIONS -Xms16m -XX:MaxRAMPercentage=50 ${RINGMQ_TOOL_HEAP:+-Xmx$RINGMQ_TOOL_HEAP} -XX:+ExitOnOutOfMemoryError $(tool_collector)"
  [ ! -t 2 ] || options+=(-Dringmq.streams=ERR_TERMINAL)
  cd "$RINGMQ_CALLER_DIR"
  exec java "${options[@]}" "-Djava.library.path=$root/broker/target/native" -cp "$(command_line_path "$root/tools/backup/target")" \
    io.ringmq.backupcli.BackupMain "$@"
}

# set_server_command MODULE MAIN_CLASS: sets the array server_command to the command that starts a server of a built module. The class path
# is absolute and in java's expansion order, because a class archive is valid only for the path that it was created with.
set_server_command() {
  local module=$1 main=$2 jar
  jar=$(find "$module/target" -maxdepth 1 -name 'ringmq-*[0-9].jar' | head -n 1)
  read -r -a server_command <<<"java $RINGMQ_LIBRARY_OPTIONS $RINGMQ_SERVER_OPTIONS"
  server_command+=("-XX:Flags=$PWD/scripts/lib/$module.flags")
  [ ! -d "$module/target/native" ] || server_command+=("-Djava.library.path=$PWD/$module/target/native")
  server_command+=(-cp "$PWD/$jar:$PWD/$module/target/lib/*" "$main")
}

# run_server MODULE MAIN_CLASS ARGS...: replaces this shell with a server of a built module.
run_server() {
  local archive=$PWD/$1/target/classes.jsa server_command words
  set_server_command "$1" "$2"
  shift 2
  set_words "$@"
  # If the specified archive is missing, the JVM uses no archive at all, not even its default one.
  # With an archive and --enable-native-access it logs an error, although it loads the classes from the archive.
  [ ! -f "$archive" ] || server_command=(java "-XX:SharedArchiveFile=$archive" -Xlog:cds=off "${server_command[@]:1}")
  export RINGMQ_WORKING_DIR=$RINGMQ_CALLER_DIR
  exec "${server_command[@]}" ${words[@]+"${words[@]}"}
}

# lone_broker_settings RAFT_PORT CLIENT_PORT NAMESERVER DATA_DIR [LINE...]: prints the settings of a ring of one node on loopback.
lone_broker_settings() {
  printf '%s\n' nodeId=n0 "members=n0=127.0.0.1:$1" "rings=ring-0:$2" "namesrvAddr=$3" "dataDir=$4" \
    advertisedAddress=127.0.0.1 bindAddress=127.0.0.1 segmentBytes=16MiB "${@:5}"
}

# Starts and stops a broker once to archive the classes that it loads. The archive shortens a start by about a second.
archive_classes() {
  local archive=$PWD/broker/target/classes.jsa work port pid tries=0 server_command
  rm -f "$archive"
  work=$(mktemp -d)
  port=$((20000 + RANDOM % 10000))
  lone_broker_settings "$port" "$((port + 1))" "127.0.0.1:$((port + 2))" "$work/data" "embeddedNamesrvPort=$((port + 2))" stopDrainSec=0 >"$work/broker.properties"
  set_server_command broker io.ringmq.broker.main.BrokerMain
  java "-XX:ArchiveClassesAtExit=$archive" "${server_command[@]:1}" --config "$work/broker.properties" >"$work/log" 2>&1 &
  pid=$!
  until grep -qs ' leads ' "$work/log" || ! kill -0 "$pid" 2>/dev/null || [ $((tries += 1)) -gt 300 ]; do
    sleep 0.1
  done
  rm -f tools/cli/target/classes.{jsa,lst}
  # If the broker is not running, its ports may belong to another process.
  if grep -q ' leads ' "$work/log" && kill -0 "$pid" 2>/dev/null; then
    archive_command_line "127.0.0.1:$((port + 2))" "$work"
  fi
  kill "$pid" 2>/dev/null || true
  wait "$pid" || true
  if [ ! -f "$archive" ]; then
    echo "note: brokers will start without an archive of classes, which takes them a second longer:" >&2
    tail -n 3 "$work/log" >&2
  fi
  rm -rf "$work"
}

# archive_command_line NAMESERVER WORK_DIR: the same for the command line. Packages make an archive of their own from the list.
archive_command_line() {
  local target=$PWD/tools/cli/target
  # shellcheck disable=SC2086 # words
  if ! java $RINGMQ_LIBRARY_OPTIONS -XX:TieredStopAtLevel=1 -Xmx512m "-XX:ArchiveClassesAtExit=$target/classes.jsa" "-XX:DumpLoadedClassList=$target/classes.lst" \
    -cp "$(command_line_path "$target")" io.ringmq.cli.main.Rehearsal "$1" "$2" >"$2/rehearsal.log" 2>&1; then
    echo "note: the command line will be slower to start, because its training run failed:" >&2
    grep -v '^\[.*\[cds' "$2/rehearsal.log" | tail -n 3 >&2 || true
  fi
}
