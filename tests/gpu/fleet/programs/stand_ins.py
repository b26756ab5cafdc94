"""The functions of frameworks.py for a dry run. They need only the fake driver."""

import ctypes
import functools
import hashlib
import os
import time
from collections.abc import Callable
from pathlib import Path

from context import Context

_context = functools.cache(Context)


def _card_size() -> int:
    return int(int(os.environ["LEPTON_DEVICE_MEMORY_BYTES"]) / float(os.environ["LEPTON_DEVICE_SHARES"]))


def count_gpus() -> int:
    try:
        _context()
    except (OSError, RuntimeError):
        return 0
    return 1


def allocate(size: int) -> object:
    context, address = _context(), ctypes.c_void_p()
    if "LEPTON_DEVICES" in os.environ and size > _card_size():
        raise RuntimeError("CUDA out of memory.")
    context.call("cuMemAlloc_v2", ctypes.byref(address), ctypes.c_size_t(size))
    return address


def allocate_with_jax(size: int) -> object:
    preallocates = os.environ.get("XLA_PYTHON_CLIENT_PREALLOCATE") != "false"
    return allocate(_card_size() * 3 // 4 if preallocates else size)


def fault() -> None:
    _context().call("cuLaunchKernel", None, 1, 1, 1, 1, 1, 1, 0, None, None, None)
    _context().call("cuCtxSynchronize")


def load_model() -> Callable[[int], int]:
    _context()
    return lambda token: token + 1


def train(after_step: Callable[[int, Callable[[], object]], None]) -> str:
    _context()
    saved = Path("out/state")
    done, weights = saved.read_text().split() if saved.exists() else ("0", "")
    for step in range(int(done) + 1, 61):
        weights = hashlib.sha256(weights.encode()).hexdigest()
        if step % 20 == 0:
            saved.parent.mkdir(exist_ok=True)
            saved.write_text(f"{step} {weights}")
        after_step(step, lambda: time.sleep(0.1))
    return weights
