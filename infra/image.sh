#!/usr/bin/env bash
# Builds the one image that the Helm chart needs, for this machine's architecture. It needs Linux and gcc, no Docker.
#   bash infra/image.sh REGISTRY/NAME:TAG [--archive FILE] [--base IMAGE] [--no-build] [-c CONFIGURATION]
#   --archive FILE   writes the image to this file, and pushes nothing
#   --base IMAGE     another image of ASP.NET Core 11 than Microsoft's, with sh, coreutils, grep, getent and setpriv
#   --no-build       takes the programs of the last build, in Release unless -c names another configuration
set -eu
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
root=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=infra/release/platform.sh
source "$root/infra/release/platform.sh"

refuse() { printf '%s\n' "$*" >&2; exit 2; }
usage() { sed -n '3,6s/^# *//p' "$0" >&2; exit 2; }

[ "$(uname)" = Linux ] || refuse "The image has a native program, so it can be built on Linux only."
image="" archive="" configuration=Release build=() container=()
while [ $# != 0 ]; do
  case $1 in
    --archive) [ -n "${2:-}" ] || usage; archive=$(realpath -m "$2"); shift ;;
    --base) [ -n "${2:-}" ] || usage; container+=("-p:ContainerBaseImage=$2"); shift ;;
    --no-build) build=(--no-build) ;;
    -c) [ -n "${2:-}" ] || usage; configuration=$2; shift ;;
    -*) usage ;;
    *) [ -z "$image" ] || usage; image=$1 ;;
  esac
  shift
done
[ -n "$image" ] || usage
[[ $image =~ ^(localhost|[^/]*[.:][^/]*)/([a-z0-9._/-]+):([A-Za-z0-9._-]+)$ ]] ||
  refuse "'$image' lacks a registry, a name in lower case or a tag. Write it as in registry.example/lepton:0.7.0."
registry=${BASH_REMATCH[1]} name=${BASH_REMATCH[2]} tag=${BASH_REMATCH[3]}
command -v dotnet >/dev/null || refuse "dotnet is not on the PATH. Install the .NET 11 SDK."
command -v gcc >/dev/null || refuse "gcc is not on the PATH. It links the guard of pods."

if [ -n "$archive" ]; then
  container+=("-p:ContainerRepository=$registry/$name" "-p:ContainerArchiveOutputPath=$archive")
else
  container+=("-p:ContainerRepository=$name" "-p:ContainerRegistry=$registry")
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
quiet=(-v q --disable-build-servers)
dotnet publish "$root/src/Lepton.Cli" -c "$configuration" "${quiet[@]}" "${build[@]}" -o "$work/app"
# The native build has a folder of its own, which the tests share.
guard=$root/artifacts/pod-guard
mkdir -p "$guard"
flock "$guard" dotnet publish "$root/src/Lepton.PodGuard" -c Release "${quiet[@]}" \
  --artifacts-path "$guard" -o "$guard/out"
cp "$guard/out/lepton-pod-guard" "$work/app/local/agent"
cp "$guard/out/THIRD-PARTY-NOTICES.txt" "$work/app/local/agent/lepton-pod-guard.NOTICES.txt"

# A cluster has no use for the sample job, nor for the libraries of other systems.
rm -r "$work/app/local/sample"
own=$(own_platform)
keep_platform "$work/app" "linux*-${own#linux-}"
bash "$root/infra/release/compile.sh" "$work/app"

# The SDK leaves the layers in the temporary folder.
TMPDIR=$work dotnet msbuild "$root/infra/image/Image.proj" -t:PublishContainer -v:q -nodeReuse:false \
  "-p:PublishDir=$work/app/" "-p:ContainerImageTag=$tag" "${container[@]}"
echo "$image is ${archive:+in }${archive:-pushed}."
