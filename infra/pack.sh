#!/usr/bin/env bash
# Fills a folder with all packages: `lepton` with everything that it starts, the clients for .NET programs,
# and the wheel of the Python SDK.
#   bash infra/pack.sh FOLDER [-p:Version=0.1.1] [other options of dotnet pack]
set -eu
[ $# != 0 ] && [ "${1#-}" = "$1" ] || { echo "usage: bash infra/pack.sh FOLDER [-p:Version=0.1.1]" >&2; exit 2; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
command -v dotnet >/dev/null || { echo "dotnet is not on the PATH. Install the .NET 10 SDK." >&2; exit 2; }
dotnet pack infra/packages.slnf -c Release -v q -clp:NoSummary -o "$folder" "$@"
version=()
for option in "$@"; do
  if [[ $option =~ ^(--?p|--?property|/p):(.*\;)?Version=([^\;]+) ]]; then version=("${BASH_REMATCH[3]}"); fi
done
if python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then
  wheel=$(python3 src/python/packaging/wheel_backend.py "$folder" ${version[@]+"${version[@]}"})
  echo "To install the Python SDK: pip install '$folder/$wheel'"
else
  echo "The wheel of the Python SDK is not made: it needs python3, version 3.10 or later." >&2
fi
echo "The packages are in $folder. To install the command line: dotnet tool install --global lepton --source '$folder'"
