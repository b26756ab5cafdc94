# shellcheck shell=bash
# Prints what the steps left in the folder of results. NAME.counts holds the passed, failed and skipped tests of a step.

times_of() {
  local wall user system
  read -r wall user system <"$1/$2.time"
  printf '%4s s wall %4s s CPU' "$wall" $((user + system))
}

# report_step RESULTS NAME: for a step that is no test. Its CPU time would lack that of the compiler's server.
report_step() {
  local wall
  read -r wall _ <"$1/$2.time"
  printf '%-55s %4s s wall\n' "$2" "$wall"
}

# report_counts RESULTS NAME PASSED FAILED SKIPPED
report_counts() {
  [ ! -e "$1/stopped" ] || return 0
  echo "$3 $4 $5" >"$1/$2.counts"
  # The text is printed in one piece, as other lanes print too.
  {
    printf '%-19s %5s passed %3s failed %3s skipped %s\n' "${2#Lepton.}" "$3" "$4" "$5" "$(times_of "$1" "$2")"
    if [ "$4" = 0 ]; then
      grep -F -A 1 '[SKIP]' "$1/$2.log" | head -n 40
    else
      grep -avE '\[(STARTING|FINISHED)\]' "$1/$2.log"
    fi
  } >"$1/$2.text"
  cat "$1/$2.text"
}

# report_check RESULTS NAME EXIT-CODE: for a step that counts as one test. The exit code 77 means skipped.
report_check() { report_counts "$1" "$2" $(($3 == 0)) $(($3 != 0 && $3 != 77)) $(($3 == 77)); }

# report_project RESULTS NAME EXIT-CODE: a project that crashed or ran no test counts as a failure.
report_project() {
  local total=0 errors=0 failed=0 skipped=0 not_run=0 n='([0-9]+)'
  local summary="Total: $n, Errors: $n, Failed: $n, Skipped: $n, Not Run: $n,"
  if [[ $(grep -aE "^ *$2 +Total: " "$1/$2.log" | tail -n 1) =~ $summary ]]; then
    read -r total errors failed skipped not_run <<<"${BASH_REMATCH[*]:1}"
  fi
  local passed=$((total - failed - skipped - not_run))
  failed=$((failed + errors))
  if [ "$failed" = 0 ] && { [ "$3" != 0 ] || [ "$total" = 0 ]; }; then failed=1; fi
  report_counts "$1" "$2" "$passed" "$failed" "$skipped"
}

report_slowest() {
  echo "The slowest tests:"
  grep -aho '<test [^>]*' "$1"/*.xml |
    sed -nE 's/.* name="Lepton\.([^"]*)".* time="([0-9]+)[^"]*".*/\2 \1/p' | sort -rn | head -n 20 |
    while read -r seconds test; do printf '%5s s  %s\n' "$seconds" "${test//\\&quot;/\"}"; done
}

# report_total RESULTS allowed|forbidden: prints the last line. It fails if a test did, or if a skip is forbidden.
report_total() {
  local file passed=0 failed=0 skipped=0 p f s broken=""
  for file in "$1"/*.counts; do
    read -r p f s <"$file" || continue
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
    [[ $f == 0 && ($s == 0 || $2 == allowed) ]] || broken+=" $(basename "$file" .counts)"
  done
  printf '%-55s %4s s wall\n' total "$SECONDS"
  [[ $skipped == 0 || $2 == allowed ]] || say "A skipped test fails the run where CI is true."
  # The log of a failed project is long, so the first lines of its failures are repeated here.
  grep -ahs -A 5 '\[FAIL\]$' "$1"/*.log | cut -c 1-240 | head -n 42 >&2
  [ -z "$broken" ] || say "Failed:$broken"
  echo "$passed passed, $failed failed, $skipped skipped"
  [ -z "$broken" ] && [ "$passed" -gt 0 ]
}
