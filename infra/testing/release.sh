#!/usr/bin/env bash
# Prints a folder with the programs of an earlier commit in app/, and .NET in dotnet/. The first call builds them from
# the git history into the user's cache.
#   bash infra/testing/release.sh COMMIT
set -u
cd "$(dirname "$0")/../.." || exit 2
source infra/testing/cache.sh

build_release() {
  local runtime options=(-c Release -v q -p:LeptonChecks=false -p:RunAnalyzers=false -p:NuGetAudit=false)
  # Earlier releases name an older .NET. They are built by today's SDK, and run on its runtime.
  options+=(-p:RollForward=Major -p:TreatWarningsAsErrors=false)
  runtime=$(dirname "$(realpath "$(command -v dotnet)")")
  mkdir -p "$1"/{source,dotnet} && git archive "$2" | tar -x -C "$1/source" --exclude=global.json &&
    dotnet publish "$1/source/src/Lepton.Cli" "${options[@]}" -nodeReuse:false -o "$1/app" 9>&- &&
    cp -RL "$runtime"/{dotnet,host,shared} "$1/dotnet" &&
    rm -rf "$1"/{source,app/local/sample}
}

cached_tools programs "the release of commit $1" "" build_release "$1" "$(dotnet --version)"
