#!/usr/bin/env bash
# Checks Lepton on a machine with an NVIDIA GPU that nothing else uses.
#   tests/gpu/run.sh [dry] fleet LEPTON [STEP...]   runs tasks on a fleet of that program, in under eight minutes
#   tests/gpu/run.sh [dry] [--quick]                checks the device layer, in about two minutes or one
#   tests/gpu/run.sh publish                        builds the checks of the device layer for a machine without .NET
#
# `dry` takes the fake driver. README.md says what the checks need, and when they pass.
# Nothing is reset, no setting is changed, and no managed memory is used. Where nvidia-cuda-mps-control is installed,
# one check of the device layer starts an MPS daemon of its own.
# Each check prints a line of JSON, also into results.jsonl or dry.jsonl. All these files are in this folder.
# Exits with 0 if nothing failed, 1 if a check failed, 2 if it could not run, and 3 if the device layer found no GPU.
set -euo pipefail
refuse() { printf '%s\n' "$*" >&2; exit 2; }
results=results.jsonl
if [ "${1:-}" = dry ]; then results=dry.jsonl; shift; fi
case "${1:-}" in
    "" | publish | --quick) ;;
    fleet) lepton=$(realpath -e "$(command -v "${2:-}")" 2>/dev/null) || refuse "Name the program: fleet LEPTON." ;;
    *) refuse "$(sed -n '3,5s/^# *//p' "$0")" ;;
esac
cd "$(dirname "$0")"

publish() {
    command -v dotnet >/dev/null || refuse "Run 'run.sh publish' where the .NET SDK is, and copy tests/gpu here."
    # A lock file of its own: the runtime that goes along is in nobody else's.
    dotnet publish Lepton.GpuChecks -c Release -r linux-x64 --self-contained -o publish \
        -p:NuGetLockFilePath=obj/publish.lock.json -v q --nologo || exit 2
}

use_fake_driver() {
    fake=$(mktemp -d)
    trap 'rm -rf "$fake"' EXIT
    for library in nvml:libnvidia-ml.so.1 cuda:libcuda.so.1; do
        cc -std=c11 -O2 -shared -fPIC -fvisibility=hidden -pthread -o "$fake/${library#*:}" \
            "../fakes/nvml/fake_${library%%:*}.c" || refuse "A dry run needs a C compiler 'cc' and tests/fakes/nvml."
    done
    printf '[gpu0]\nuuid = GPU-fake-0\nnvlink = 1:12\n[gpu1]\nuuid = GPU-fake-1\nnvlink = 0:12\n' >"$fake/devices.ini"
    : >"$fake/control"
    printf '#!/bin/sh\ncat >/dev/null\n' >"$fake/nvidia-cuda-mps-control"
    chmod +x "$fake/nvidia-cuda-mps-control"
    export PATH="$fake:$PATH" LD_LIBRARY_PATH="$fake" FAKE_CUDA=dry
    export FAKE_NVML_CONFIG="$fake/devices.ini" FAKE_NVML_CONTROL="$fake/control"
}

if [ "${1:-}" = publish ]; then publish; exit; fi
[ "$results" != dry.jsonl ] || use_fake_driver
if [ "${1:-}" = fleet ]; then
    python3 -B fleet/tier.py "$lepton" "${@:3}" | tee "$results"
    exit
fi

[ -x publish/Lepton.GpuChecks ] || publish
[ "$results" != dry.jsonl ] || set -- --quick
code=0
timeout 600 publish/Lepton.GpuChecks "$@" | tee "$results" || code=$?
if [ "$code" = 124 ]; then
    echo "The checks have not ended within 10 minutes. The last line tells how far they came." >&2
    exit 1
fi
if grep -q '"ok":false' "$results"; then
    echo "Some checks failed: see above." >&2
    exit 1
fi
exit "$code"
