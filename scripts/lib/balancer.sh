# shellcheck shell=bash
# Sourced by scripts/cluster and scripts/test: makes sure that the load balancing daemons are on the PATH.

ensure_haproxy() {
  ensure_daemon haproxy
}

# ensure_daemon NAME [PACKAGE]: fetches a daemon on Debian or Ubuntu. The package is only unpacked, because installing it would leave a service
# running. Missing libraries are unpacked with it, so root is not needed. If it is unavailable, prints a warning and continues.
ensure_daemon() {
  local directory=${XDG_CACHE_HOME:-$HOME/.cache}/ringmq/$1
  PATH=$PATH:/usr/sbin:$directory/launcher
  hash "$1" 2>/dev/null && return 0
  if command -v apt-get >/dev/null 2>&1; then
    echo "fetching $1 into $directory" >&2
    [ "$(id -u)" -ne 0 ] || timeout 120 apt-get update -qq || true
    unpack_daemon "$1" "$directory" "${2:-$1}" || true
  fi
  hash "$1" 2>/dev/null || echo "no $1 on the PATH, and it could not be fetched" >&2
}

# unpack_daemon NAME DIRECTORY PACKAGE
unpack_daemon() {
  local libraries package
  libraries=$(apt-get install --simulate --no-install-recommends "$3" | awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }') || return 1
  rm -rf "$2" && mkdir -p "$2/launcher" || return 1
  # shellcheck disable=SC2086 # words
  (cd "$2" && timeout 600 apt-get download -qq -o APT::Sandbox::User="$(id -un)" "$3" $libraries) || return 1
  for package in "$2"/*.deb; do
    dpkg-deb -x "$package" "$2" && rm "$package" || return 1
  done
  libraries=$(find "$2" -name 'lib*.so*' -printf '%h\n' | sort -u | paste -sd :)
  printf '#!/usr/bin/env bash\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$libraries" "$2/usr/sbin/$1" >"$2/launcher/$1"
  chmod +x "$2/launcher/$1"
}
