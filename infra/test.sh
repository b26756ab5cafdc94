#!/usr/bin/env bash
# Builds and tests the repository. The last line counts the tests.
#   bash infra/test.sh [--quick | --all | --long | --machines] [OPTION ...] [WORD ...]
# The default tier needs only the .NET SDK and Node, and no root.
#   --quick      leaves out the projects that start silos or servers
#   --all        adds linters, slow tests, servers, the browser, Python and Kubernetes
#   --long       runs only the integration tests that take too long for every change
#   --machines   runs only the tests of the release files, also in virtual machines
#   --install    installs the Debian packages that --all, --long or --machines needs
#   --new-seeds  draws new inputs for the property tests
#   --slowest    also lists the 20 slowest tests
#   WORD         only the projects with this word in their name; no linters
set -u
cd "$(dirname "$0")/.." || exit 2
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false MSBUILDDISABLENODEREUSE=1
# No SDK in a test may ask a metadata service for credentials.
export AWS_EC2_METADATA_DISABLED=true

say() { printf '%s\n' "$*" >&2; }
refuse() { say "$*"; exit 2; }

source infra/testing/tools.sh
source infra/testing/projects.sh
source infra/testing/report.sh

tier=default install=() slowest="" words=()
for argument in "$@"; do
  case "$argument" in
    --quick | --all | --long | --machines)
      [[ $tier == default || --$tier == "$argument" ]] || refuse "Choose one of --$tier and $argument."
      tier=${argument#--}
      ;;
    --install) install=(--install) ;;
    --new-seeds) export LEPTON_TEST_SEED=$((RANDOM * 32768 + RANDOM + 1)) ;;
    --slowest) slowest=yes ;;
    -h | --help) sed -n '2,12s/^# //p' infra/test.sh; exit ;;
    -*) refuse "There is no option $argument. See: bash infra/test.sh --help" ;;
    *) words+=("$argument") ;;
  esac
done
uses_machine || [ ${#install[@]} = 0 ] || refuse "--install needs --all, --long or --machines."
# The analyzers and tsc make a build compile everything again, so the default tier leaves them out.
[ "$tier" != all ] || export LeptonChecks=true

computing=() waiting=()
for word in "${words[@]}"; do [ -n "$(projects_named "$word")" ] || refuse "No test project matches: $word"; done
for name in $(projects_named "${words[@]}"); do
  is_in_tier "$name" || continue
  if needs_servers "$name"; then waiting+=("$name"); else computing+=("$name"); fi
done
projects=("${waiting[@]}" "${computing[@]}")
[ ${#projects[@]} != 0 ] || refuse "The $tier tier has no tests of: ${words[*]}. Use --all."
# A fleet waits for a third of its time, so two cores carry three.
jobs=${LEPTON_TEST_JOBS:-$(($(nproc) * 3 / 2))}
[[ $jobs =~ ^[1-9][0-9]*$ ]] || refuse "LEPTON_TEST_JOBS must be a number above 0, not '$jobs'."
[ -z "${LEPTON_TEST_SEED:-}" ] || say "Property tests run with LEPTON_TEST_SEED=$LEPTON_TEST_SEED."

require_dotnet
command -v setsid >/dev/null || refuse "The test command needs Linux, with setsid from util-linux."
[ "$tier" != machines ] || install=(--machines "${install[@]}")
if uses_machine; then bash infra/testing/packages.sh "${install[@]}" || exit 2; fi
! integrates || install_tools "${projects[@]}"

scratch=$(mktemp -d) || refuse "No temporary folder can be made. Free some space in ${TMPDIR:-/tmp}."
results=$scratch/results
mkdir "$results"
trap 'chmod -R u+rwX "$scratch" 2>/dev/null; rm -rf --one-file-system "$scratch"' EXIT
trap 'stop_steps "$results"; exit 130' INT
trap 'stop_steps "$results"; exit 143' TERM

# The compiler lives for minutes only: to profile its own code costs it more than it gains.
build() {
  local solution=Lepton.Orleans.sln
  [[ $tier == all && ${#words[@]} == 0 ]] || solution=$(solution_filter "$scratch" "${projects[@]}")
  step "$results" build env DOTNET_TieredPGO=0 DOTNET_gcConcurrent=0 DOTNET_EnableWriteXorExecute=0 \
    dotnet build "$solution" -c Release -v q -nologo -clp:NoSummary
}

lint() {
  step "$results" lint bash infra/lint.sh
  report_check "$results" lint $?
}

# lane CLASSES NAME...: runs those of the projects that no other lane has taken, with so many classes at a time.
lane() {
  local name
  for name in "${@:2}"; do
    mkdir "$results/$name.taken" 2>/dev/null || continue
    run_project "$scratch" "$name" "$1"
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

# Tests of mixed versions would build the last release themselves, and starve the fleets beside them.
last_release() {
  local commit
  commit=$(sed -n 's/.* Commit = "\([0-9a-f]*\)".*/\1/p' tests/Shared/LastRelease.cs)
  step "$results" last-release env DOTNET_TieredPGO=0 bash infra/testing/release.sh "$commit" ||
    say "The last release could not be built. Its tests need a clone with the whole git history."
  report_step "$results" last-release
}

# give_up STEP MESSAGE
give_up() {
  wait
  cat "$results/$1.log"
  say "$2"
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
}

say "Building ${#projects[@]} of the test projects. A first build takes a few minutes."
[[ ${#words[@]} != 0 || $tier != all ]] || lint &
releasing=()
if uses_machine && references 'Shared/LastRelease\.cs' "${projects[@]}"; then
  last_release &
  releasing=($!)
fi
# Waiting for a job in the background lets the traps run at once.
build &
wait $! || give_up build "The build failed."
cat "$results/build.log"
report_step "$results" build
for job in "${releasing[@]}"; do wait "$job"; done

if [[ $tier == machines && -z ${LEPTON_TEST_RELEASE:-} ]]; then
  export LEPTON_TEST_RELEASE=$scratch/release
  platform=linux-x64
  [ "$HOSTTYPE" != aarch64 ] || platform=linux-arm64
  step "$results" pack bash infra/pack.sh "$LEPTON_TEST_RELEASE" --release "$platform" --client "$platform" \
    --client win-x64 &
  wait $! || give_up pack "The release could not be packed."
  report_step "$results" pack
fi

if uses_machine && [ ${#waiting[@]} != 0 ]; then
  prepare_disks "$scratch"
  prepare_podman "$scratch"
fi

# A class may start a fleet with real leases, so at most $jobs classes run at a time. Only projects without a clock run
# beside them, at a lower priority, and take the time in which the fleets wait.
(
  mapfile -t fillers < <(without_clock "${computing[@]}")
  [ "$jobs" = 1 ] || niceness=5 lane "$(nproc)" "${fillers[@]}" &
  if integrates; then
    ! starts_programs "${waiting[@]}" || precompile
    # The agent's tests run beside the fleets too. On two cores they would starve them.
    [[ $jobs -lt 4 || " ${projects[*]} " != *" Lepton.Agent.Tests "* ]] || lane 1 Lepton.Agent.Tests &
    [[ " ${waiting[*]} " != *" Lepton.EndToEnd.Tests "* ]] || lane "$jobs" Lepton.EndToEnd.Tests
  fi
  lanes=$((jobs < 4 ? jobs : 3))
  lanes=$((lanes < ${#projects[@]} ? lanes : ${#projects[@]}))
  # Virtual machines take all cores, so no other project runs beside them.
  [ "$tier" != machines ] || lanes=1
  for ((i = 0; i < lanes; i++)); do lane $((jobs / lanes)) "${projects[@]}" & done
  wait
) &
wait

[ -z "$slowest" ] || report_slowest "$results"
skips=allowed
if uses_machine && [ "${CI:-}" = true ]; then skips=forbidden; fi
report_total "$results" "$skips"
