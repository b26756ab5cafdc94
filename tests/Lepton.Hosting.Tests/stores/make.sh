#!/usr/bin/env bash
# Has a release write the stores that the tests keep: us-east on SQLite, eu-west on PostgreSQL. ap-south only votes.
#   bash make.sh COMMIT VERSION      run as root, with ports 27300 to 27342 free
set -eu
root=$(realpath "$(dirname "$0")/../../..") out=$(realpath "$(dirname "$0")")/$2
app=$(bash "$root/infra/testing/release.sh" "$1")/app work=$(mktemp -d)
postgres=$(dirname "$(find /usr/lib/postgresql -name initdb | sort -V | tail -1)")
database=(--host 127.0.0.1 --port 27330 --username lepton)
regions=(us-east eu-west ap-south) silos=() agents=()
cd "$root" && source infra/testing/tools.sh
python=$(python_tools)/bin/python
use_bucket_tools
export XDG_CONFIG_HOME=$work/config XDG_STATE_HOME=$work/state AWS_EC2_METADATA_DISABLED=true
export MINIO_ROOT_USER=lepton MINIO_ROOT_PASSWORD=made-up-for-a-test MINIO_UPDATE=off MINIO_BROWSER=off
bucket="endpoint: 'http://127.0.0.1:27331', s3Region: us-east-1, accessKey: lepton"
bucket+=", secretKey: 'env:MINIO_ROOT_PASSWORD'"

as_postgres() { setpriv --reuid postgres --clear-groups -- "$postgres/$1" "${@:2}"; }
lepton() { dotnet "$app/lepton.dll" "$@"; }
soon() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 1; done; "$@"; }
finish() {
  kill "$minio" "${agents[@]}" "${silos[@]}" 2>/dev/null || true
  wait
  cat "$work"/machines/*/*/process 2>/dev/null | while read -r pid _; do
    if kill "$pid"; then tail --pid "$pid" -f /dev/null; fi
  done
  as_postgres pg_ctl stop -s -m fast -D "$work/postgres"
  rm -rf "$work"
}

# submit NAME KIND [OPTION...] reads the rest of the spec from its input.
submit() {
  { printf 'apiVersion: lepton.dev/v1\nkind: %s\nname: %s\n' "$2" "$1-$region"; cat; } >spec.yaml
  [ "$2" = Service ] || echo "durability: ${durability:-region}" >>spec.yaml
  lepton submit spec.yaml "${@:3}"
}

# map NAME ITEMS LAST [OPTION...] squares the indexes. Item 7 fails, and the worker hangs after the item LAST.
map() {
  submit "$1" Job "${@:4}" <<END
files: table
placement: {regions: [$region]}
tasks:
  - name: square
    map: {$2, workers: 1}
    resources: {cpus: 0.25, memory: 64MiB}
    run:
      interpreter: python3
      script: |
        import json, sys, time
        for line in sys.stdin:
            index = json.loads(line)["index"]
            time.sleep(1800 if index > $3 else 0)
            answer = {"error": "unlucky"} if index == 7 else {"result": index * index}
            print(json.dumps({"index": index, **answer}), flush=True)
END
}

cd "$work" && chmod 755 . && install -d -o postgres postgres
as_postgres initdb --no-sync -U lepton -A trust -E UTF8 --locale C -D postgres >/dev/null
as_postgres pg_ctl start -s -D postgres -o '-p 27330 -c listen_addresses=127.0.0.1 -c unix_socket_directories='
HOME=$work minio server --quiet --address 127.0.0.1:27331 minio &
minio=$!
trap finish EXIT

put() {
  curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 --user "lepton:$MINIO_ROOT_PASSWORD" -X PUT \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "http://127.0.0.1:27331/$1" "${@:2}"
}
soon put corpus
head -c 17000000 /dev/zero >part
for set in {us-east,eu-west}/{pinned,copied,later}; do put "corpus/$set/part" -T part; done

for i in 0 1 2; do
  region=${regions[i]}
  cat >"$region.yaml" <<END
region: $region
dataFolder: $region
siloPort: 2731$i
signIn: {required: true}
times: {nodeLease: 60s, delegationLease: 30m}
https: {listen: "127.0.0.1:2734$i"}
fleet:
  - region: $region
    gateway: "127.0.0.1:2732$i"
    http: "http://127.0.0.1:2730$i/"
    https: "https://127.0.0.1:2734$i/"
END
  [ "$i" = 2 ] || cat >>"$region.yaml" <<END
buddies: [${regions[1 - i]}]
prices: [{item: cpu, usdPerHour: 0.036}, {item: H100, usdPerHour: 3.6}, {item: L4, usdPerHour: 0.72}]
stores:
  - {prefix: "s3://corpus/us-east/", region: us-east, $bucket}
  - {prefix: "s3://corpus/eu-west/", region: eu-west, $bucket}
  - {prefix: "s3://corpus/cache-$region/", cache: true, size: 100MB, $bucket}
pools:
  - name: rented
    provider:
      command: $work/local.sh
      arguments: [$work/machines, $work/app/local/agent/Lepton.Agent, --team-isolation, none]
    max: 1
    idleFor: 1h
    avoidFor: 1h
    types: [{name: small, cpus: 0.5, memory: 1GiB, devices: "L4:1", usdPerHour: 0.8, zones: [a, b]}]
END
done
echo 'store: {postgres: "Host=127.0.0.1;Port=27330;Database=postgres;Username=lepton"}' >>eu-west.yaml
ln -s "$app" "$root/infra/examples/pools/local.sh" . && mkdir machines && touch machines/sold-out-a

silo() {
  dotnet "$app/local/silo/Lepton.Silo.dll" "${regions[$1]}.yaml" "${@:2}" &
  silos+=($!)
  soon curl -f "http://127.0.0.1:2730$1/healthz"
}

silo 0
export LEPTON_SERVER=http://127.0.0.1:27300 LEPTON_TOKEN
LEPTON_TOKEN=$(lepton key create --role admin --name admin --data us-east)
silo 1 --join "$(lepton region invite eu-west -o name)"
silo 2 --join "$(lepton region invite ap-south -o name)"
for i in 0 1; do
  soon lepton whoami --server "http://127.0.0.1:2730$i"
  dotnet "$app/local/agent/Lepton.Agent.dll" --name n01 --state "agent-$i" --cpus 8 --memory 16GiB \
    --join "$(lepton node invite --server "http://127.0.0.1:2730$i" -o name)" --devices emulated:2xH100 \
    --address 127.0.0.1 --label zone=a --team-isolation none 2>"agent-$i.log" &
  agents+=($!)
done

echo 'made up for a test' >secret.txt && mkdir code && echo 'print(1)' >code/train.py
mkdir table && printf '%s\n' id,text {0..9},a , , {10..99},b >table/rows.csv
"$python" - <<END
import pyarrow, pyarrow.parquet
for first in 0, 60:
    ids = range(first, min(first + 60, 100))
    rows = pyarrow.table({"id": ids, "text": [f"row {i}" for i in ids]})
    pyarrow.parquet.write_table(rows, f"table/part-{first}.parquet", row_group_size=20)
END
for i in 0 1; do soon lepton node resume "${regions[i]}/n01"; done

cat >settings.yaml <<END
queues: [{name: default}, {name: night, weight: 2}, {name: shared, quotas: [{kind: gpu, fleet: 3}]}]
END
soon lepton region apply settings.yaml --all-regions

for i in 0 1; do
  region=${regions[i]} other=${regions[1 - i]} LEPTON_SERVER=http://127.0.0.1:2730$i
  lepton secret set "token-$region" --from-file secret.txt
  # Each slow item is a range of its own, and 256 ranges make a segment.
  submit merged Job <<END
placement: {regions: [$region]}
tasks:
  - name: each
    map: {count: 320, workers: 8}
    resources: {cpus: 0.25, memory: 64MiB}
    run:
      script: |
        while IFS=':,' read -r _ index _; do sleep 2; printf '{"index": %d, "result": 1}\n' \$index; done
END
  # The region's equal share is one GPU, so a share must move.
  submit quota Task --wait <<END
queue: shared
run: {script: sleep 1}
resources: {accelerators: "H100:2"}
placement: {regions: [$region]}
END
  submit roles Gang <<END
gang:
  endsWith: trainer
  roles:
    - {name: trainer, resources: {cpus: 0.5}, run: {script: sleep 1800}}
    - {name: sampler, count: 2, restartAlone: true, resources: {cpus: 0.25}, run: {script: sleep 1900}}
placement: {regions: [$region]}
END
  submit sweep TaskArray --wait <<END
array: 2
files: code
resources: {accelerators: H100}
placement: {regions: [$region]}
run:
  script: echo "loss 0.5 1" >>"\$LEPTON_METRICS_FILE"; echo model | tee "\$LEPTON_OUTPUT_DIR/model.txt"
  secrets: {TOKEN: token-$region}
outputs: [model.txt]
END
  submit fails Task --wait <<<"run: {script: echo notes >notes.txt; exit 3}" || true
  submit guest Task --wait <<<"run: {script: echo there}"$'\n'"placement: {regions: [$other]}"
  submit resident Task --wait --idempotency-key "key-$i" <<END
run: {script: echo kept >"\$LEPTON_OUTPUT_DIR/kept.txt"}
outputs: [kept.txt]
placement: {residency: [$other]}
END
  submit copies Task --wait <<<"run: {script: echo twice}"$'\n'"redundancy: {copies: 2, spread: region}"
  durability=buddy submit mirrored Task --wait <<END
run: {script: echo safe >"\$LEPTON_OUTPUT_DIR/safe.txt"}
outputs: [safe.txt]
END
  submit rents Task --wait <<END
run: {script: sleep 1}
resources: {accelerators: L4, cpus: 0.5}
placement: {regions: [$region]}
END
  submit web Service --wait <<END
run: exec python3 -m http.server --bind 127.0.0.1 "\$PORT"
replicas: {min: 1, max: 3, target: 5}
placement: {regions: [$region]}
END
  submit trains Task --wait <<END
run:
  script: for step in \$(seq 20); do echo "loss 0.5 \$step" >>"\$LEPTON_METRICS_FILE"; sleep 0.5; done
resources: {accelerators: H100}
placement: {regions: [$region]}
END
  lepton wait "$(lepton data pin "s3://corpus/$other/pinned/" --in "$region" -o name)"
  lepton wait "$(lepton data copy "s3://corpus/$other/copied/" --to "$region" -o name)"
  map squares 'count: 100' 99 --wait || true
  submit nightly Task <<END
schedule: {cron: "30 2 * * *", timeZone: Europe/Berlin}
run: {script: echo night}
placement: {regions: [$region]}
END
  lepton schedule run "nightly-$region" && lepton wait last
  lepton schedule pause "nightly-$region"
  submit yearly Task <<<$'run: {script: echo year}\nschedule: {cron: "0 0 1 7 *"}'
  submit gang Gang <<<"run: {script: sleep 1800}"$'\n'"gang: 2"$'\n'"placement: {regions: [$region]}"
done

for region in us-east eu-west; do lepton wait "merged-$region"; done
running() { [ "$(lepton tasks --state Running -o name "${@:2}" | wc -l)" = "$1" ]; }
soon running 12

# A backlog in us-east uses two of the three shares, until urgent work in eu-west has one of them called back.
region=us-east LEPTON_SERVER=http://127.0.0.1:27300
submit backlog TaskArray <<END
array: 200
queue: shared
run: {script: sleep 10}
resources: {accelerators: H100, cpus: 0.25}
placement: {regions: [$region]}
END
soon running 2 --job "backlog-$region"
region=eu-west LEPTON_SERVER=http://127.0.0.1:27301
submit urgent Task <<END
queue: shared
priority: 100
run: {script: sleep 1800}
resources: {accelerators: "H100:2", cpus: 0.25}
placement: {regions: [$region]}
END
soon running 1 --job "urgent-$region"

# One guest builds an environment that never gets ready, and the others wait for it.
for i in 0 1; do
  region=${regions[i]} other=${regions[1 - i]} LEPTON_SERVER=http://127.0.0.1:2730$i
  map half 'csv: rows.csv' 49
  map parquet 'parquet: "part-*.parquet", columns: [id]' 49
  submit abroad TaskArray <<END
array: 3
setup: {script: sleep 1800}
run: {script: sleep 1}
placement: {regions: [$other]}
END
done

begun() {
  for name in half parquet; do
    lepton status "$name-$1" -o json | jq -e '.groups[0].map.succeeded == 49' || return
  done
  lepton tasks --job "abroad-$1" --state Running -o name | grep .
}
for region in us-east eu-west; do soon begun "$region"; done
for i in 0 1; do lepton node cordon "${regions[i]}/n01" --reason maintenance; done
for i in 0 1; do
  region=${regions[i]} LEPTON_SERVER=http://127.0.0.1:2730$i
  submit waits TaskArray <<<$'run: {script: sleep 1}\narray: 4\nqueue: night\nelastic: {min: 1, max: 4}'
  lepton data copy "s3://corpus/${regions[1 - i]}/later/" --to "$region"
  submit held Task <<<"run: echo held | cat"
  lepton update "held-$region" --priority 70
  lepton hold "held-$region" --reason review
done
lepton queue hold night

# Nodes and pools charge the ledger every 30 s.
sleep 65
kill "${silos[@]}" && wait "${silos[@]}" && silos=()
cp us-east/region.db "$out.db"
"$postgres/pg_dump" "${database[@]}" --schema lepton_eu_west --no-owner --inserts postgres |
  grep -v '^\\\|^--\|^$' | gzip -9n >"$out.sql.gz"
tar czf "$out.data.tar.gz" --owner 0 --group 0 -C us-east/data .
