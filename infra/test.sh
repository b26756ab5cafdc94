#!/usr/bin/env bash
# Builds, lints and tests the repository. The last line counts the tests.
#   bash infra/test.sh [--quick] [--slowest] [WORD ...]
#   --quick     only the test projects that need no server and no fleet
#   --slowest   also lists the 20 slowest tests
#   WORD        only the test projects with one of these words in their name, and no linters
set -u
cd "$(dirname "$0")/.." || exit 2
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

say() { printf '%s\n' "$*" >&2; }
refuse() { say "$*"; exit 2; }

source infra/testing/tools.sh
source infra/testing/projects.sh
source infra/testing/report.sh

quick="" slowest="" words=()
for argument in "$@"; do
  case "$argument" in
    --quick) quick=yes ;;
    --slowest) slowest=yes ;;
    -*) refuse "There is no option $argument. Use: bash infra/test.sh [--quick] [--slowest] [WORD ...]" ;;
    *) words+=("$argument") ;;
  esac
done

computing=() waiting=()
for name in $(projects_named "${words[@]}"); do
  if ! needs_servers "$name"; then computing+=("$name"); elif [ -z "$quick" ]; then waiting+=("$name"); fi
done
[ $((${#computing[@]} + ${#waiting[@]})) != 0 ] || refuse "No test project matches: $*"
jobs=${LEPTON_TEST_JOBS:-$(($(nproc) + 1))}
[[ $jobs =~ ^[1-9][0-9]*$ ]] || refuse "LEPTON_TEST_JOBS must be a number above 0, not '$jobs'."

require_dotnet
install_tools "$quick"

scratch=$(mktemp -d) || refuse "No temporary folder can be made. Free some space in ${TMPDIR:-/tmp}."
results=$scratch/results
mkdir "$results"
trap 'rm -rf --one-file-system "$scratch"' EXIT
trap 'stop_steps "$results"; exit 130' INT
trap 'stop_steps "$results"; exit 143' TERM

# The compiler lives for minutes only: to profile its own code costs it more than it gains.
build() {
  local solution=Lepton.Orleans.sln
  [ -z "$quick" ] || solution=$(solution_filter "$scratch" "${computing[@]}")
  step "$results" build env DOTNET_TieredPGO=0 DOTNET_gcConcurrent=0 \
    dotnet build "$solution" -c Release -v q -nologo -clp:NoSummary
}

lint() {
  step "$results" lint bash infra/lint.sh
  report_check "$results" lint $?
}

# lane NAME...: runs those of the projects that no other lane has taken, one after the other.
lane() {
  local name
  for name in "$@"; do
    mkdir "$results/$name.taken" 2>/dev/null || continue
    run_project "$scratch" "$name"
    report_project "$results" "$name" $?
  done
}

precompile() {
  if step "$results" precompile bash infra/testing/precompile.sh "$scratch/programs"; then
    export LEPTON_TEST_PROGRAMS=$scratch/programs
    report_step "$results" precompile
  else
    tail -n 5 "$results/precompile.log" >&2
    say "The programs could not be compiled ahead of time. Tests start them as they were built, which takes longer."
  fi
}

[ ${#words[@]} != 0 ] || lint &
# Waiting for a job in the background lets the traps run at once.
build &
if ! wait $!; then
  wait
  cat "$results/build.log"
  say "The build failed."
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
fi
cat "$results/build.log"
report_step "$results" build

if [ ${#waiting[@]} != 0 ]; then
  prepare_disks "$scratch"
  prepare_podman "$scratch"
fi

# The end-to-end tests run several fleets at once, with real leases. Only projects without a clock run beside them,
# at a lower priority, and take the time in which the fleets wait.
(
  if [[ " ${waiting[*]} " == *" $end_to_end "* && $jobs != 1 ]]; then
    mapfile -t fillers < <(without_clock "${computing[@]}")
    niceness=5 lane "${fillers[@]}" &
  fi
  ! starts_programs "${waiting[@]}" || precompile
  [[ " ${waiting[*]} " != *" $end_to_end "* ]] || lane "$end_to_end"
  for ((i = 0; i < jobs; i++)); do lane "${waiting[@]}" "${computing[@]}" & done
  wait
) &
wait

[ -z "$slowest" ] || report_slowest "$results"
report_total "$results"
