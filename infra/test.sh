#!/usr/bin/env bash
# Passes all tests: checks what the machine has, builds once, runs every test project, ends with a line of counts.
#   bash infra/test.sh [name ...]      only the test projects whose name contains one of the words
set -u
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

say() { printf '%s\n' "$*" >&2; }
command -v dotnet >/dev/null || { say "dotnet is not on the PATH. Maybe install the .NET 10 SDK."; exit 2; }
case "$(dotnet --version 2>/dev/null)" in 10.*) ;; *) say "The .NET 10 SDK is needed, 'dotnet --version' says: $(dotnet --version 2>&1 | head -1)"; exit 2;; esac

# What nothing works without, and what some tests are skipped without: shells that completions are tried in, Podman with what it runs, a browser, the
# servers of a region with several silos, Prometheus' tool that reads the alert rules, and the lab's network.
lacks() { local out="" tool; for tool in "$@"; do command -v "${tool%%:*}" >/dev/null || out="$out ${tool##*:}"; done; echo "$out"; }
needed=$(lacks setsid:util-linux sh:dash)
optional=(fish:fish zsh:zsh podman:"podman runc catatonit" busybox:busybox-static chromium:chromium
  redis-server:redis-server pg_ctlcluster:postgresql promtool:prometheus
  ip:iproute2 nft:nftables wirefilter:vde-wirefilter ping:iputils-ping)
wanted=$(lacks "${optional[@]}")
if [ -n "$needed$wanted" ]; then
  install="apt-get install -y --no-install-recommends$needed$wanted"
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    say "Installs what the tests use:$needed$wanted"
    log=$(mktemp)
    # Tests start servers for themselves: in run level 1 Debian's packages start none.
    { apt-get update -qq && DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 $install; } >"$log" 2>&1 || { tail -3 "$log" >&2; say "That failed. Maybe: $install"; }
    rm -f "$log"
  else
    say "Missing:$needed$wanted. Maybe: sudo $install"
  fi
  needed=$(lacks setsid:util-linux sh:dash)
  [ -z "$needed" ] || exit 2
  wanted=$(lacks "${optional[@]}")
  [ -z "$wanted" ] || say "Tests that use$wanted are skipped."
fi

# Azure's tables, by Microsoft's own emulator. Newer versions ask for Node 22, which Debian does not have.
if ! command -v azurite-table >/dev/null; then
  azurite="npm install --global azurite@3.35.0"
  if [ "$(id -u)" = 0 ] && command -v npm >/dev/null; then $azurite >/dev/null 2>&1 || say "That failed. Maybe: $azurite"
  else say "Tests that use azurite are skipped. Maybe: $azurite"; fi
fi

dotnet build Lepton.Orleans.sln -c Release -v q -nologo -clp:NoSummary || { say "The build failed."; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

# Tests of store and agent fill a small file system to its last byte and write to a read-only one: both are mounted in a mount namespace of their own,
# so that they go with the tests that use them, whatever ends those.
disks=$(mktemp -d) || { say "No temporary folder can be made. Maybe the disk of ${TMPDIR:-/tmp} is full."; exit 2; }
results="$disks/results"
# Each project is a session of its own: what ends this script ends all of its processes.
stop() { local group; for group in $(cat "$results"/*.pid 2>/dev/null); do kill -TERM -- "-$group" 2>/dev/null; done; exit "$1"; }
trap 'rm -rf --one-file-system "$disks"' EXIT
trap 'stop 130' INT
trap 'stop 143' TERM
mkdir "$disks/small" "$disks/readonly" "$results"
# What a script starts in the background ignores the interrupt key, and so would the fleets that tests stop by it.
signals="env --default-signal=INT,QUIT"
$signals true 2>/dev/null || signals=""
with_disks() {
  exec $signals setsid unshare "$namespace" sh -c '
    mount -t tmpfs -o size=8m tmpfs "$0/small" && mount -t tmpfs -o size=1m tmpfs "$0/readonly" || exit 125
    # What a silo leaves behind whose disk turns read-only: a lock that nobody holds, and the number of a process that is gone.
    mkdir "$0/readonly/left" && : >"$0/readonly/left/region.db.lock" && echo "22535 $(hostname)" >"$0/readonly/left/region.db.pid"
    mount -o remount,ro "$0/readonly" || exit 125
    export LEPTON_SMALL_DISK="$0/small" LEPTON_READONLY_DISK="$0/readonly"
    exec "$@"' "$disks" "$@"
}
mounting=""
for namespace in -m -rm; do (with_disks true) 2>/dev/null && { mounting=yes; break; }; done
[ -n "$mounting" ] || say "This user may not mount: the tests on a full and a read-only disk are skipped. Maybe run as root, or allow user namespaces."

# One project after the other leaves half of the machine idle: many tests wait for processes, timers and disks. So as many run side by side as there are
# cores, the longest first. Ports, folders and disks are each project's own. LEPTON_TEST_JOBS=1 runs them one by one.
atatime=${LEPTON_TEST_JOBS:-$(nproc)}
longest="EndToEnd Dashboard Scheduling Agent Optimising Simulation Grains Local Hosting Cli"
projects=$(for word in $longest; do echo "tests/Lepton.$word.Tests/Lepton.$word.Tests.csproj"; done; ls tests/*.Tests/*.csproj)

run_project() {
  local project=$1 name=$2 log="$results/$2.log" started=$SECONDS run="exec $signals setsid" code t e f s n p
  case "$name" in Lepton.Hosting.Tests | Lepton.Agent.Tests | Lepton.EndToEnd.Tests) [ -z "$mounting" ] || run=with_disks;; esac
  ($run dotnet run --project "$project" -c Release --no-build -- -noColor -noLogo) >"$log" 2>&1 &
  echo $! >"$results/$name.pid"
  wait $!
  code=$?
  rm "$results/$name.pid"
  read -r t e f s n <<EOF
$(sed -n 's/^ *Lepton[A-Za-z.]* *Total: \([0-9]*\), Errors: \([0-9]*\), Failed: \([0-9]*\), Skipped: \([0-9]*\), Not Run: \([0-9]*\),.*/\1 \2 \3 \4 \5/p' "$log" | tail -1)
EOF
  p=$((${t:-0} - ${e:-0} - ${f:-0} - ${s:-0} - ${n:-0})); f=$((${f:-0} + ${e:-0}))
  [ $code = 0 ] || [ "$f" != 0 ] || f=1
  {
    printf '%-28s %5s passed %3s failed %3s skipped  %4s s\n' "$name" "$p" "$f" "${s:-0}" "$((SECONDS - started))"
    grep -F '[SKIP]' -A1 "$log" | head -40
    [ $code = 0 ] || cat "$log"
  } >"$results/$name.text"
  cat "$results/$name.text"
  echo "$p $f ${s:-0} $name $code" >"$results/$name.counts"
}

running=0
begun=" "
for project in $projects; do
  name=$(basename "$project" .csproj)
  case "$begun" in *" $name "*) continue;; esac
  begun="$begun$name "
  if [ $# -gt 0 ]; then asked=0; for word in "$@"; do case "$name" in *"$word"*) asked=1;; esac; done; [ $asked = 1 ] || continue; fi
  [ "$running" -lt "$atatime" ] || { wait -n; running=$((running - 1)); }
  run_project "$project" "$name" &
  running=$((running + 1))
done
wait

passed=0 failed=0 skipped=0 broken=""
for counts in "$results"/*.counts; do
  [ -f "$counts" ] || continue
  read -r p f s name code <"$counts"
  passed=$((passed + p)); failed=$((failed + f)); skipped=$((skipped + s))
  [ "$code" = 0 ] || broken="$broken $name"
done
[ -z "$broken" ] || say "Failed:$broken"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" = 0 ] && [ "$passed" -gt 0 ]
