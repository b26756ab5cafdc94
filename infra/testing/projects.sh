# shellcheck shell=bash
# Finds the test projects, tells their kinds apart, and runs one.
source infra/testing/machine.sh

# Long projects start first, so that none of them runs alone at the end.
longest=(Kubernetes Silo Agent Dashboard Python EndToEnd Hosting Grains Simulation Worlds Scheduling Cli Specs)

# is_python NAME...: is one of them in Python? Such a project has a run.py, and its tests start a fleet.
is_python() {
  local name
  for name in "$@"; do [ ! -f "tests/$name/run.py" ] || return 0; done
  return 1
}

# projects_named [WORD...]: prints the projects with one of the words in their name; without a word, all.
projects_named() {
  local short folder folders=() word seen=" "
  for short in "${longest[@]}"; do folders+=("tests/Lepton.$short.Tests"); done
  for folder in "${folders[@]}" tests/*.Tests; do
    [[ (-f $folder/${folder#tests/}.csproj || -f $folder/run.py) && $seen != *" $folder "* ]] || continue
    seen+="$folder "
    for word in "${@:-}"; do
      if [[ ${folder#tests/} == *"$word"* ]]; then echo "${folder#tests/}"; break; fi
    done
  done
}

# references PATTERN NAME...: does the file of one of these projects match? A line with Started="false" does not count.
references() {
  local name
  for name in "${@:2}"; do
    if ! is_python "$name" && grep -vF 'Started="false"' "tests/$name/$name.csproj" | grep -qE "$1"; then return; fi
  done
  return 1
}

# A project can start a server only with a host of silos, Orleans' test cluster, or the shared servers and images.
needs_servers() {
  is_python "$@" || references '/silos/|Orleans\.TestingHost|Shared/(\*|Servers|Kubernetes|PodmanImage)' "$@"
}

# starts_programs NAME...: does one of them start the programs that precompile.sh compiles?
starts_programs() { is_python "$@" || references '/silos/.*ReferenceOutputAssembly="false"' "$@"; }

# Does this tier run integration tests?
integrates() { [[ ${tier:?} == all || $tier == long ]]; }

# May the tests of this tier use root, and programs beyond the SDK and Node?
uses_machine() { integrates || [ "$tier" = machines ]; }

# is_in_tier NAME: has the project tests in this tier?
is_in_tier() {
  case $tier in
    all) ! references '<LeptonTier>Machines<' "$1" ;;
    long | machines) grep -rqE --include='*.cs' "^ *\[(.*, )?${tier^}Tier" "tests/$1" ;;
    default) ! is_python "$1" && ! references '<LeptonTier>' "$1" ;;
    quick) tier=default is_in_tier "$1" && ! needs_servers "$1" ;;
  esac
}

# without_clock NAME...: prints those that test the pure core. They pass however little CPU time they get.
without_clock() { printf '%s\n' "$@" | grep -E '^Lepton\.(Model|Scheduling|Optimising|Simulation|Worlds)\.Tests$'; }

# solution_filter FOLDER NAME...: writes a filter for these projects and what they use, and prints its path.
solution_filter() {
  local file=$1/some.slnf name list=""
  if integrates && starts_programs "${@:2}"; then list='"src/Lepton.Cli/Lepton.Cli.csproj"'; fi
  for name in "${@:2}"; do is_python "$name" || list+="${list:+, }\"tests/$name/$name.csproj\""; done
  printf '{"solution": {"path": "%s", "projects": [%s]}}\n' "$PWD/Lepton.Orleans.sln" "$list" >"$file"
  echo "$file"
}

# step RESULTS NAME COMMAND...: runs a command in a session of its own. Leaves NAME.log and NAME.time in RESULTS.
step() {
  local at=$1/$2 start=(setsid) TIMEFORMAT='%0R %0U %0S' code
  [ ! -e "$1/stopped" ] || exit 1
  shift 2
  # A background job ignores the interrupt key, and so would the fleets that tests stop with it.
  if env --default-signal=INT,QUIT true 2>/dev/null; then start=(env "--default-signal=INT,QUIT" setsid); fi
  {
    time {
      "${start[@]}" "$@" >"$at.log" 2>&1 </dev/null &
      echo $! >"$at.pid"
      wait $!
      code=$?
    } 2>/dev/null
  } 2>"$at.time"
  rm -f "$at.pid"
  return "$code"
}

# Ends the process group of each step. The file "stopped" keeps further steps from starting.
stop_steps() {
  local file
  : >"$1/stopped"
  for file in "$1"/*.pid; do [ ! -f "$file" ] || kill -TERM -- "-$(<"$file")" 2>/dev/null; done
  wait
}

# run_project SCRATCH NAME CLASSES: the variable niceness, if set, lowers its priority.
run_project() {
  local name=$2 python command=() options=(-noColor -noLogo -result-xml "$1/results/$2.xml" -maxThreads "$3")
  case $tier in
    long | machines) options+=(-trait "Tier=${tier^}") ;;
    all) options+=(-trait- Tier=Machines -trait- Tier=Long) ;;
    *)
      options+=(-trait- Tier=Machines -trait- Tier=Long -trait- Tier=Integration)
      # What these tests leave in the temporary folder is removed with the results.
      command+=(env "TMPDIR=$1")
      ;;
  esac
  if [ -n "${niceness:-}" ]; then
    # Linux may share the cores by session first, and each session has a niceness of its own.
    command+=(sh -c "echo $niceness 2>/dev/null >/proc/self/autogroup; exec nice -n $niceness \"\$@\"" sh)
  fi
  # A test that hangs is named in the log, and ends its project as a failure.
  options+=(-longRunning 300 -reporter verbose)
  # In the higher tiers, one test may build an image or the disks of virtual machines.
  command+=(bash infra/testing/watchdog.sh "$(uses_machine && echo 4200 || echo 900)" "$1/results/$name.log")
  # catatonit adopts the processes whose parent a test has killed, so their CPU time is counted too.
  if command -v catatonit >/dev/null; then command+=(catatonit -g --); fi
  if needs_servers "$name"; then command+=("${with_disks[@]}"); fi
  # The JIT compiler would remap each method that it writes, which takes a seventh of a short run.
  command+=(env DOTNET_EnableWriteXorExecute=0)
  if ! without_clock "$name" >/dev/null; then
    # Servers and agents are set up to run for weeks. In a test they live for seconds, so they optimise only hot code.
    # The threshold is hexadecimal.
    command+=(env DOTNET_TC_QuickJit=1 DOTNET_TC_CallCountThreshold=1000 DOTNET_gcServer=0 DOTNET_gcConcurrent=0)
  fi
  if ! is_python "$name"; then
    command+=("tests/$name/bin/Release/net11.0/$name" "${options[@]}")
  elif python=$(command -v "${LEPTON_TEST_PYTHON:-python3}"); then
    command+=("$python" -B "tests/$name/run.py" --result-xml "$1/results/$name.xml" --lanes $((${jobs:?} > 1 ? 2 : 1)))
  else
    command+=(bash -c 'printf "%s\n" "$@"' bash "[SKIP] There is no python3.")
    command+=("$name Total: 1, Errors: 0, Failed: 0, Skipped: 1, Not Run: 0,")
  fi
  step "$1/results" "$name" "${command[@]}"
}
