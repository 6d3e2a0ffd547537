# shellcheck shell=bash
# Sourced by the scripts that run Maven: condenses its output, which they keep in a log.

readonly ERROR_LINES_SHOWN=40

# Prints one line for each module, batch of downloads, system test that has run, and failed test class.
print_progress() {
  local line downloads=0
  { grep -a --line-buffered -E '^\[INFO\] Building .*/[0-9]+\]$|Downloaded from |^\[[A-Z]+\] Tests run: .* -- in ' || true; } | while IFS= read -r line; do
    case "$line" in
      "[INFO] Building "*)
        line=${line#"[INFO] Building "}
        echo "  ${line##*[} ${line%% [0-9]*}" | tr -d ']'
        ;;
      *"Downloaded from "*)
        downloads=$((downloads + 1))
        [ $((downloads % 50)) -ne 0 ] || echo "    $downloads files downloaded"
        ;;
      "[ERROR] "*) echo "    ${line##*.} FAILED" ;;
      *IT) [[ $line =~ run:\ ([0-9]+),.*Skipped:\ ([0-9]+), ]] && [ "${BASH_REMATCH[1]}" = "${BASH_REMATCH[2]}" ] || echo "    ${line##*.} passed" ;;
    esac
  done
}

# print_errors LOG: prints why Maven has failed. These are the failed tests with the first lines of their messages, or else the first errors.
print_errors() {
  local errors
  errors=$(awk '/^\[ERROR\] (Failures|Errors): *$/ { listed = 1; next } /^\[[A-Z]+\] Tests run: / { listed = 0 } /^\[ERROR\]/ { lines = 0 }
    listed && !/^\[INFO\] *$/ && lines++ < 4' "$1")
  [ -n "$errors" ] || errors=$(sed '/^\[ERROR\] To see the full stack trace/,$d' "$1" | grep -a '^\[ERROR\] .') || errors=$(tail -n 20 "$1")
  cut -c -1000 <<<"$errors" | sed -n "1,${ERROR_LINES_SHOWN}p"
}

# count_tests LOG: prints the sums of the modules' results.
count_tests() {
  awk -F '[:,]' '/^\[[A-Z]+\] Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$/ { all += $2; failed += $4 + $6; skipped += $8 }
    END { printf "%d tests passed, %d failed and %d were skipped.\n", all - failed - skipped, failed, skipped }' "$1"
}
