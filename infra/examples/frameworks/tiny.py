"""What the examples share: their length, a pause that stands for a large model, and their last line."""

import hashlib
import os
import pathlib
import time
from collections.abc import Iterable

import numpy

STEPS, SAVE_EVERY = 400, 20


def compute() -> None:
    """Waits for the seconds that stand in the file PACE_FILE, or else for 0.3."""
    file = os.environ.get("PACE_FILE")
    time.sleep(float(pathlib.Path(file).read_text() or 0) if file else 0.3)


def say_start(step: int, ranks: int) -> None:
    print(f"\nstarts at step {step} with {ranks} ranks")


def say_weights(arrays: Iterable[numpy.ndarray]) -> None:
    print("\nweights", hashlib.sha256(b"".join(array.tobytes() for array in arrays)).hexdigest())
