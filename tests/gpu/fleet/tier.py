"""Runs the steps on one fleet: tier.py LEPTON [STEP...]. Each prints a line of JSON, and fleet.log gets the rest."""

import json
import os
import signal
import sys
import tempfile
import time
import traceback
from collections.abc import Callable
from pathlib import Path

import steps
from fleet import Fleet

IS_DRY = "FAKE_CUDA" in os.environ

STEP_SECONDS, CLEAR_SECONDS = 100, 20

# A dry run may share a few cores with other work.
TIER_SECONDS = 1500 if IS_DRY else 430


def attempt(fleet: Fleet, step: Callable[[Fleet], steps.Facts], end: float) -> steps.Facts:
    start = time.monotonic()
    if start >= end:
        return {"ok": False, "why": "The tier has no time left."}
    fleet.deadline = min(end, start + STEP_SECONDS)
    try:
        result = {"ok": True, **step(fleet)}
    except Exception as failure:
        fleet.transcript.append(traceback.format_exc())
        result = {"ok": False, "why": f"{type(failure).__name__}: {failure}"}
    result["seconds"] = round(time.monotonic() - start, 1)
    fleet.deadline = time.monotonic() + CLEAR_SECONDS
    try:
        fleet.clear()
    except Exception:
        fleet.transcript.append(traceback.format_exc())
    return result


def main(lepton: str, *names: str) -> int:
    known = {step.__name__: step for step in steps.ALL}
    if unknown := set(names) - known.keys():
        print(f"There is no step {min(unknown)}. The steps are: {', '.join(known)}.", file=sys.stderr)
        return 2
    end, failed = time.monotonic() + TIER_SECONDS, False
    with tempfile.TemporaryDirectory() as folder, open("fleet.log", "w", buffering=1) as log:
        fleet = Fleet(lepton, Path(folder))
        try:
            for name in dict.fromkeys(["up", *(names or known)]):
                result = attempt(fleet, known[name], end)
                print(json.dumps({"step": name, **result, **({"fake": True} if IS_DRY else {})}), flush=True)
                said, fleet.transcript = "\n".join(fleet.transcript), []
                print(f"#### {name}\n{said}", file=log)
                if not result["ok"]:
                    failed = True
                    print(said[-4000:], file=sys.stderr, flush=True)
                    if name == "up":
                        print(Path(folder, "up.log").read_text(), file=sys.stderr)
                        break
        finally:
            if fleet.process:
                fleet.process.terminate()
                fleet.process.wait()
            for file in [*Path(folder).glob("*.log"), *Path(folder).glob("home/regions/*/**/agent.log")]:
                print(f"#### {file.name}\n{file.read_text(errors='replace')}", file=log)
    return int(failed)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main(*sys.argv[1:]))
