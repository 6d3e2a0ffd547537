# shellcheck shell=bash
# Sourced by scripts/test: runs named parts, and remembers which have passed on a commit. The caller defines
#
#   parts                 an array of the names, in their order
#   options               an array of the arguments that every part gets; a result counts only for the same arguments
#   prepare_part NAME     installs and builds what the part needs
#   run_part NAME         runs it, and returns 0, PART_INCOMPLETE or the status of a failure

readonly PART_INCOMPLETE=77
readonly PARTS_DIR=target/long
# One line for each run of a part: commit, part, result, seconds, arguments.
readonly PARTS_RESULTS=$PARTS_DIR/results.tsv

# Prints the commit that is checked out, or nothing if a file differs from it.
clean_commit() {
  local changes
  changes=$(git status --porcelain --untracked-files=normal 2>/dev/null) && [ -z "$changes" ] && git rev-parse HEAD || true
}

# last_run COMMIT NAME: prints the latest line of the part on that commit.
last_run() {
  [ ! -f "$PARTS_RESULTS" ] || awk -F '\t' -v commit="$1" -v part="$2" '$1 == commit "" && $2 == part { last = $0 } END { print last }' "$PARTS_RESULTS"
}

# has_passed COMMIT NAME
has_passed() {
  local result arguments
  IFS=$'\t' read -r _ _ result _ arguments <<<"$(last_run "$1" "$2")"
  [ "$result" = passed ] && [ "$arguments" = "${options[*]:-}" ]
}

# print_result NAME RESULT SECONDS [ARGUMENTS]
print_result() {
  printf '%-11s %-11s%s%s\n' "$1" "$2" "${3:+$(printf ' %3d min %2d s' $(($3 / 60)) $(($3 % 60)))}" "${4:+  with $4}" | sed 's/ *$//'
}

list_parts() {
  local commit part result seconds arguments
  commit=$(clean_commit)
  if [ -n "$commit" ]; then echo "Results on commit ${commit:0:10}:"; else echo "The files differ from their commit, so no result is kept."; fi
  for part in "${parts[@]}"; do
    IFS=$'\t' read -r _ _ result seconds arguments <<<"$(last_run "$commit" "$part")"
    print_result "$part" "${result:-not run}" "$seconds" "$arguments"
  done
}

# run_parts [NAME...]: runs these parts, or else all that have not passed. Goes on after a failure, and then exits with 1.
run_parts() {
  local commit part chosen=("$@") outcomes=() failed=false
  for part in "$@"; do
    if ! printf '%s\n' "${parts[@]}" | grep -Fx -e "$part" >/dev/null; then
      echo "error: there is no part $part; there are: ${parts[*]}" >&2
      exit 2
    fi
  done
  commit=$(clean_commit)
  if [ $# -eq 0 ]; then
    for part in "${parts[@]}"; do has_passed "$commit" "$part" || chosen+=("$part"); done
  fi
  mkdir -p "$PARTS_DIR"
  # Maven and Java handle the signal and exit normally, after which the shell would go on with the next part.
  trap 'exit 130' INT
  for part in ${chosen[@]+"${chosen[@]}"}; do
    prepare_part "$part"
    record_part "$part"
  done
  [ -n "$commit" ] || printf '%s\n' "${outcomes[@]}"
  [ -z "$commit" ] || list_parts
  [ "$failed" = false ] || exit 1
}

# record_part NAME: runs one part for run_parts, whose variables it updates.
record_part() {
  local started=$SECONDS status result
  echo "=== part $1; its output is also in $PARTS_DIR/$1.log"
  # Until the part ends, an earlier pass must not stand for it.
  record_result "$1" interrupted 0
  set +e
  (set -e; run_part "$1") 2>&1 | tee "$PARTS_DIR/$1.log"
  status=${PIPESTATUS[0]}
  set -e
  case "$status" in
    0) result=passed ;;
    "$PART_INCOMPLETE") result=incomplete failed=true ;;
    *) result=failed failed=true ;;
  esac
  # What is built no longer belongs to the commit, even if the change is undone later.
  if [ -n "$commit" ] && [ "$commit" != "$(clean_commit)" ]; then
    echo "The files have changed during the run, so no further result is kept."
    commit=""
  fi
  record_result "$1" "$result" $((SECONDS - started))
  outcomes+=("$(print_result "$1" "$result" $((SECONDS - started)))")
  echo "=== part ${outcomes[-1]}" | tr -s ' '
}

# record_result NAME RESULT SECONDS
record_result() {
  [ -z "$commit" ] || printf '%s\t%s\t%s\t%s\t%s\n' "$commit" "$1" "$2" "$3" "${options[*]:-}" >>"$PARTS_RESULTS"
}
