# shellcheck shell=bash
# Sourced by the other scripts: makes sure that a JDK 17+ and Maven are there.

ensure_toolchain() {
  local missing=()
  command -v javac >/dev/null 2>&1 || missing+=(openjdk-17-jdk-headless)
  command -v mvn >/dev/null 2>&1 || missing+=(maven)
  [ ${#missing[@]} -eq 0 ] && return 0
  if ! command -v apt-get >/dev/null 2>&1 || [ "$(id -u)" -ne 0 ]; then
    echo "error: this needs ${missing[*]}; install them, or run this once as root on Debian or Ubuntu" >&2
    return 1
  fi
  echo "installing ${missing[*]}, which takes a minute or two" >&2
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "${missing[@]}" >/dev/null
}

# Removes the jars that a build of other versions has left behind, ours and those of libraries: class paths name directories, and would have both.
remove_other_versions() {
  local version jar lib
  for lib in {*,*/*,*/*/*,*/*/*/*}/target/lib; do
    if [ pom.xml -nt "$lib" ] || [ "${lib%/target/lib}/pom.xml" -nt "$lib" ]; then rm -rf "$lib"; fi
  done
  version=$(sed -n 's/^  <version>\(.*\)<\/version>/\1/p' pom.xml)
  for jar in {*,*/*,*/*/*}/target/{,lib/}ringmq-*.jar; do
    case "$jar" in *"-$version"[.-]*) ;; *) rm -f "$jar" ;; esac
  done
}
