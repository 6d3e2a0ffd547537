# shellcheck shell=bash
# Sourced by the scripts that need programs from conda-forge.

# conda_environment NAME PACKAGE...: installs packages from conda-forge with micromamba, once per user, and prints their directory.
conda_environment() {
  local name=$1 directory
  shift
  directory=${XDG_CACHE_HOME:-$HOME/.cache}/ringmq/$name-$(cksum <<<"$*" | cut -d ' ' -f 1)
  if [ ! -f "$directory/complete" ]; then
    if ! command -v micromamba >/dev/null 2>&1; then
      echo "micromamba is not installed" >&2
      return 1
    fi
    mkdir -p "${directory%/*}"
    (
      flock 9
      [ ! -f "$directory/complete" ] || exit 0
      echo "installing $*" >&2
      rm -rf "$directory"
      # Python files are compiled on first use, because most are never used.
      timeout 600 micromamba create -y -q --no-pyc -p "$directory" -c conda-forge "$@" >/dev/null && touch "$directory/complete"
    ) 9>"$directory.lock" || return 1
  fi
  echo "$directory"
}

# skip_without PROGRAMS TESTS: warns that programs could not be installed, or fails if RINGMQ_REQUIRE_CONDA is true.
skip_without() {
  if [ "${RINGMQ_REQUIRE_CONDA:-false}" = true ]; then
    echo "error: $2 need $1; install or repair micromamba, and try again" >&2
    return 1
  fi
  echo "no $1: $2 will be skipped" >&2
}
