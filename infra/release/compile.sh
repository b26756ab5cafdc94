#!/usr/bin/env bash
# Compiles `lepton` and the programs in its folder local/ ahead of time (ReadyToRun). Tests, the tool package, the image
# and the archives all use this script, and share its cache.
#   bash infra/release/compile.sh FOLDER [--target linux-x64|linux-arm64] [--portable]
#   --target     the platform of the compiled code. Default: this machine's
#   --portable   keeps the original assemblies too, so that the folder still runs on other platforms
set -euo pipefail
shopt -s nullglob extglob
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=infra/release/platform.sh
source "$here/platform.sh"
app=$(cd "$1" && pwd) target=$(own_platform) portable=""
while shift && [ $# != 0 ]; do
  case $1 in
    --target) target=$2; shift ;;
    --portable) portable=yes ;;
    *) sed -n '4,6s/^# *//p' "$0" >&2; exit 2 ;;
  esac
done

# Compiled code is about three times as large, so libraries that few starts load stay as they are.
wanted='[Ll]epton*|Orleans.@(Core*|Runtime|Serialization*|Streaming)|OpenTelemetry*|YamlDotNet|Yarp.*|Npgsql|Polly.Core'
wanted+='|System.@(CommandLine|Diagnostics.DiagnosticSource|IO.Hashing)|Microsoft.Data.Sqlite|SQLitePCLRaw.*'
wanted+='|Microsoft.Extensions.DependencyModel|Spectre.*|Microsoft.ML.@(Core|Data|FastTree)|ParquetSharp|Apache.Arrow'

cache=$here/obj/compiled
mkdir -p "$cache"
exec 9<"$cache"
flock 9
crossgen=$(dotnet msbuild "$here/Toolchain.proj" -restore -t:Locate -getProperty:Crossgen -nodeReuse:false 9<&-) ||
  { echo "The ReadyToRun compiler could not be downloaded. $crossgen" >&2; exit 1; }
options=(-O --targetos linux --targetarch "${target#linux-}")
frameworks=()
for name in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
  found=("$app/runtime/shared/$name"/*)
  installed=$(dotnet --list-runtimes | sed -n "s|^$name \(11\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -n 1)
  frameworks+=(-r "${found[0]:-$installed}/*.dll")
done

# Compiled code stays valid when other assemblies change, so they are no part of its key.
key_of() { cat - "$1" <<<"$crossgen ${options[*]}" | sha256sum | cut -c 1-32; }

compile() {
  "$crossgen" "$1" -o "$2.part" "${options[@]}" -r "${1%/*}/*.dll" "${frameworks[@]}" >/dev/null
  mv "$2.part" "$2"
}

declare -A begun keys
running=0
for assembly in "$app"{/local/silo,/local/agent,/local/sample,/local,}/@($wanted).dll; do
  key=$(key_of "$assembly")
  keys[$assembly]=$key
  if [ -f "$cache/$key" ] || [ -n "${begun[$key]:-}" ]; then continue; fi
  begun[$key]=yes
  if [ "$running" -lt "$(nproc)" ]; then running=$((running + 1)); else wait -n; fi
  compile "$assembly" "$cache/$key" &
done
wait

pairs=()
for assembly in "${!keys[@]}"; do
  key=${keys[$assembly]} copy=$assembly
  [ -z "$portable" ] || copy=$app/compiled/${key:0:8}/${assembly##*/}
  install -D -m 644 "$cache/$key" "$copy"
  touch "$cache/$key"
  pairs+=("$assembly" "$copy")
done
[ -z "$portable" ] || node "$here/add-compiled.mjs" "$target" "${pairs[@]}"
find "$cache" -type f -mmin +240 -delete

# Silo and agent optimise every method at its first call. With compiled code, that would only slow their start.
sed -i 's/\("System.Runtime.TieredCompilation.QuickJit": \)false/\1true/' "$app"/local/*/*.runtimeconfig.json
