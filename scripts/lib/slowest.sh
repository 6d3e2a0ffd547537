# shellcheck shell=bash
# Sourced by scripts/test and scripts/check.

readonly SLOWEST_SHOWN=10

# slowest_classes FILE: prints which test classes took longest, of those that ran since FILE was made. It never fails:
# the tests decide the status of its caller.
slowest_classes() {
  local lines
  lines=$(find . -path '*/target/*-reports/*.txt' -newer "$1" -exec grep -hs 'Time elapsed' {} + |
    sed -nE 's/^Tests run.*Time elapsed: ([0-9.,]+) s.* -- in (.*)$/\1 \2/p' | tr -d , | sort -rn | sed -n "1,${SLOWEST_SHOWN}p") || true
  [ -n "$lines" ] || return 0
  echo "The slowest test classes, in seconds:"
  printf '%8.1f  %s\n' $lines # unquoted: each line is two words
}
