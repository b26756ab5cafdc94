"""Maps a tiny function for each line `TOOL ITEMS` of its input, and answers with one JSON line."""

import json
import sys
import time
from collections.abc import Iterable

import lepton_orleans as lp

DASK_BATCH = 1000


def square(x: int) -> int:
    return x * x


def squares(numbers: range) -> list[int]:
    return [square(x) for x in numbers]


def main() -> None:
    from distributed import Client, LocalCluster

    cluster = LocalCluster(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None)
    with cluster, Client(cluster) as dask:
        print("{}", flush=True)
        for line in sys.stdin:
            tool, count = line.split()[0], int(line.split()[1])
            began = time.monotonic()
            results: Iterable[int]
            if tool == "lepton":
                # A generator is uploaded item by item, as Dask sends each.
                with lp.job("map", folder=None, python=sys.executable, client=lp.Client(quiet=True)):
                    results = lp.task(square).map((x for x in range(count)), workers=2)
            elif tool == "dask":
                results = dask.gather(dask.map(square, range(count), pure=False))
            else:
                parts = [range(first, min(count, first + DASK_BATCH)) for first in range(0, count, DASK_BATCH)]
                results = (x for part in dask.gather(dask.map(squares, parts, pure=False)) for x in part)
            right = sum(result == x * x for x, result in enumerate(results))
            seconds = time.monotonic() - began
            print(json.dumps({"right": right, "seconds": seconds}), flush=True)


if __name__ == "__main__":
    main()
