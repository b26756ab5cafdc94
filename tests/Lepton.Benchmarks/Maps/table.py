"""Maps a function over batches of Parquet rows for each line `TOOL ROWS` of its input, and answers with JSON."""

import json
import shutil
import sys
import time
from pathlib import Path
from typing import Any

import lepton_orleans as lp

ROW_GROUP, BATCH = 100_000, 1_000


def score(rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [{"id": row["id"], "score": row["weight"] * len(row["text"])} for row in rows]


def table(rows: int) -> Path:
    import pyarrow
    import pyarrow.parquet

    path = Path(f"rows-{rows}.parquet")
    if not path.exists():
        numbers = range(rows)
        columns = {"id": numbers, "weight": [n / 8 for n in numbers], "text": [f"text of row {n}" for n in numbers]}
        pyarrow.parquet.write_table(pyarrow.table(columns), path, row_group_size=max(ROW_GROUP, rows // 10))
    return path.resolve()


def with_lepton(path: Path) -> tuple[float, Any]:
    with lp.job("table", folder=None, python=sys.executable, client=lp.Client(quiet=True)) as job:
        results = lp.task(score).map(lp.parquet(path), workers=2, batch=BATCH)
    job.wait()
    return time.monotonic(), results


def with_dask(path: Path) -> tuple[float, Any]:
    import dask.dataframe
    import pandas

    parts = dask.dataframe.read_parquet(path, split_row_groups=True)
    meta = {"id": "int64", "score": "float64"}
    files = parts.map_partitions(lambda part: pandas.DataFrame(score(part.to_dict("records"))), meta=meta)
    files.to_json(str(Path("dask").resolve()))
    lines = (line for file in sorted(Path("dask").iterdir()) for line in file.read_text().splitlines())
    return time.monotonic(), map(json.loads, lines)


def main() -> None:
    from distributed import Client, LocalCluster

    cluster = LocalCluster(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None)
    with cluster, Client(cluster):
        print("{}", flush=True)
        for line in sys.stdin:
            tool, path = line.split()[0], table(int(line.split()[1]))
            shutil.rmtree("dask", ignore_errors=True)
            began = time.monotonic()
            ended, results = with_lepton(path) if tool == "lepton" else with_dask(path)
            right = sum(row == {"id": n, "score": n / 8 * len(f"text of row {n}")} for n, row in enumerate(results))
            print(json.dumps({"right": right, "seconds": ended - began}), flush=True)


if __name__ == "__main__":
    main()
