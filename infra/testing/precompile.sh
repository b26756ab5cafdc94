#!/usr/bin/env bash
# Copies `lepton` and the programs that it starts into a folder, and compiles them ahead of time (ReadyToRun).
# Tests start these programs hundreds of times, and most of the CPU time of a start goes to the JIT compiler.
#   bash infra/testing/precompile.sh FOLDER
set -euo pipefail
shopt -s nullglob extglob
cd "$(dirname "$0")/../.."
target=$1
# Compiled assemblies, by the hash of the original. Several programs and later runs share them.
cache=infra/testing/obj/compiled

tools=$(dotnet msbuild infra/testing/Crossgen.proj -restore -t:Locate -getProperty:CrossgenFolder)
frameworks=()
for name in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
  found=$(dotnet --list-runtimes | sed -n "s|^$name \(10\.[^ ]*\) \[\(.*\)\]|\2/\1|p" | tail -n 1)
  frameworks+=(-r "$found/*.dll")
done

mkdir -p "$cache" "$target"
cp -R src/Lepton.Cli/bin/Release/net10.0/. "$target"
cp -R silos/Lepton.Local/bin/Release/net10.0 "$target/local"

# Only what runs at each start is worth compiling.
wanted='[Ll]epton*|Orleans.@(Core*|Runtime|Serialization*|Streaming)|OpenTelemetry?(.Api)|YamlDotNet'
wanted+='|System.CommandLine|Microsoft.Data.Sqlite|Microsoft.ML.@(Core|Data|FastTree)'

compiled_of() { echo "$cache/$(sha256sum <"$1" | cut -c 1-32)"; }

compile() {
  local output=$2.$BASHPID
  "$tools/crossgen2" "$1" -o "$output" -O -r "${1%/*}/*.dll" "${frameworks[@]}" >/dev/null
  mv "$output" "$2"
}

declare -A begun compiled
running=0
for assembly in "$target"{/local/silo,/local/agent,/local/sample,/local,}/@($wanted).dll; do
  file=$(compiled_of "$assembly")
  compiled[$assembly]=$file
  if [ -f "$file" ] || [ -n "${begun[$file]:-}" ]; then continue; fi
  begun[$file]=yes
  if [ "$running" -lt "$(nproc)" ]; then running=$((running + 1)); else wait -n; fi
  compile "$assembly" "$file" &
done
wait

for assembly in "${!compiled[@]}"; do cp "${compiled[$assembly]}" "$assembly"; done
# What no program uses any more leaves the cache.
for file in "$cache"/*; do [[ " ${compiled[*]} " == *" $file "* ]] || rm "$file"; done
