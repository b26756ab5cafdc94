#!/usr/bin/env bash
# Fills a folder with all packages: `lepton` with everything that it starts, the clients for .NET programs,
# and the wheel of the Python SDK.
#   bash infra/pack.sh FOLDER [--release PLATFORM]... [--client PLATFORM]... [--glibc 2.28] [--no-compile] [dotnet options]
#   --release PLATFORM   also makes an archive and a .deb that need no .NET, for linux-x64 or linux-arm64
#   --client PLATFORM    also makes an archive of only the command line, for those, win-x64 or osx-arm64
#   --glibc 2.28         makes the release for linux-x64 run on RHEL 8; it needs micromamba
#   --no-compile         leaves the code that is compiled ahead of time out of the tool package
set -eu
refuse() { printf '%s\n' "$*" >&2; exit 2; }
[ $# != 0 ] && [ "${1#-}" = "$1" ] || refuse "usage: $(sed -n '4,8s/^# *//p' "$0")"
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift
platforms=() clients=() options=() configuration=Release compile=true glibc=
while [ $# != 0 ]; do
  case $1 in
    --release=*) set -- --release "${1#*=}" "${@:2}"; continue ;;
    --release)
      [[ ${2:-} =~ ^linux-(x64|arm64)$ ]] || refuse "--release takes linux-x64 or linux-arm64, not '${2:-}'."
      [ "$(uname)" = Linux ] || refuse "--release works on Linux only."
      platforms+=("$2"); shift ;;
    --client=*) set -- --client "${1#*=}" "${@:2}"; continue ;;
    --client)
      [[ ${2:-} =~ ^(linux-x64|linux-arm64|win-x64|osx-arm64)$ ]] ||
        refuse "--client takes linux-x64, linux-arm64, win-x64 or osx-arm64, not '${2:-}'."
      [ "$(uname)" = Linux ] || refuse "--client works on Linux only."
      [ "$2" != win-x64 ] || command -v python3 >/dev/null || refuse "--client win-x64 needs python3, to write a zip."
      clients+=("$2"); shift ;;
    --glibc=*) set -- --glibc "${1#*=}" "${@:2}"; continue ;;
    --glibc) [ "${2:-}" = 2.28 ] || refuse "--glibc takes 2.28, not '${2:-}'."; glibc=$2; shift ;;
    -c | --configuration) [ -n "${2:-}" ] || refuse "$1 needs a value."; configuration=$2; shift ;;
    --no-compile) compile=false ;;
    *) options+=("$1") ;;
  esac
  shift
done
if [ -n "$glibc" ]; then
  [ "${platforms[*]:-}" = linux-x64 ] || refuse "--glibc goes with --release linux-x64 alone."
  command -v micromamba >/dev/null || refuse "--glibc needs micromamba, to fetch a sysroot and SQLite from conda-forge."
fi
set -- ${options[@]+"${options[@]}"}
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
command -v dotnet >/dev/null || { echo "dotnet is not on the PATH. Install the .NET 11 SDK." >&2; exit 2; }
if $compile && ! { [ "$(uname)" = Linux ] && command -v node >/dev/null; }; then
  echo "The tool package is not compiled ahead of time: that needs Linux and Node." >&2
  compile=false
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
quiet=(-c "$configuration" -v q -clp:NoSummary)
dotnet pack infra/packages.slnf "${quiet[@]}" -o "$folder" "-p:PublishDir=$work/tool/" "-p:LeptonCompile=$compile" "$@"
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
if [ $((${#platforms[@]} + ${#clients[@]})) != 0 ]; then
  dotnet publish src/Lepton.Cli "${quiet[@]}" --no-build -o "$work/app" ${version[@]+"-p:Version=${version[0]}"}
  for platform in "${platforms[@]}"; do
    echo "Compiling the release for $platform. This takes a few minutes." >&2
    bash infra/release/bundle.sh "$work/app" "$platform" "$folder" "$glibc"
  done
  for platform in "${clients[@]}"; do
    echo "Compiling the command line for $platform." >&2
    bash infra/release/client.sh "$work/app" "$platform" "$folder"
  done
  (cd "$folder" && shopt -s nullglob && sha256sum -- [Ll]epton*.{tar.gz,zip,deb,nupkg,whl} >SHA256SUMS)
fi
echo "The packages are in $folder. To install the command line: dotnet tool install --global lepton --source '$folder'"
