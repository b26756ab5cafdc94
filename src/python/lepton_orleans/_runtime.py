"""What a program uses inside a task. All of it works outside Lepton too."""

import atexit
import json
import operator
import os
import shutil
import sys
import tempfile
import threading
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import SupportsFloat, SupportsIndex

_writing = threading.Lock()


def log(metrics: Mapping[str, SupportsFloat], step: SupportsIndex | None = None) -> None:
    """Reports metrics. Values may be tensors or NumPy numbers. Outside a task it only checks them."""
    at = {} if step is None else {"step": operator.index(step)}
    lines = []
    for name, value in metrics.items():
        try:
            lines.append(json.dumps({"name": str(name), "value": float(value), **at}) + "\n")
        except (TypeError, ValueError):
            raise TypeError(f"The metric '{name}' must be one number, not a {type(value).__name__}.") from None
    if path := os.environ.get("LEPTON_METRICS_FILE"):
        with _writing, open(path, "ab", buffering=0) as file:
            file.write("".join(lines).encode())


def say(line: str) -> None:
    """Writes a line of the SDK into the task's log."""
    print(f"lepton: {line}", file=sys.stderr, flush=True)


def output_dir() -> Path:
    """The folder whose files are kept. Outside a task it is a temporary folder of this process."""
    return _folder("LEPTON_OUTPUT_DIR")


def checkpoint_dir() -> Path:
    """The folder to save progress in; it holds the last checkpoint when an attempt starts."""
    return _folder("LEPTON_CHECKPOINT_DIR")


def cache_dir() -> Path:
    """A folder on the node that outlives the task."""
    return _folder("LEPTON_CACHE_DIR")


def _folder(variable: str) -> Path:
    folder = Path(os.environ.get(variable) or scratch() / variable.lower())
    folder.mkdir(parents=True, exist_ok=True)
    return folder


@cache
def scratch() -> Path:
    """A temporary folder that is removed when this process ends."""
    folder, owner = tempfile.mkdtemp(prefix="lepton-"), os.getpid()
    atexit.register(lambda: shutil.rmtree(folder, ignore_errors=True) if os.getpid() == owner else None)
    return Path(folder)
