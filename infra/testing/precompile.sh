#!/usr/bin/env bash
# Copies `lepton` and the programs that it starts into a folder, and compiles them ahead of time, as a release is.
# Tests start these programs hundreds of times, and most of the CPU time of a start goes to the JIT compiler.
#   bash infra/testing/precompile.sh FOLDER
set -euo pipefail
cd "$(dirname "$0")/../.."
mkdir -p "$1"
cp -R src/Lepton.Cli/bin/Release/net11.0/. "$1"
cp -R silos/Lepton.Local/bin/Release/net11.0/. "$1/local"
bash infra/release/compile.sh "$1"
