"""Runs as the task of `lepton dev`: keeps its files, and ends it when nobody uses it."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import signal
import sys
import threading
import time
from pathlib import Path
from typing import NamedTuple

from changes import OUTPUTS, Changes

IDLE = float(os.environ["WORKSPACE_IDLE_SECONDS"])
# An ssh connection waits for this file, and touches it. So even a short one counts as use.
READY = OUTPUTS / ".workspace"
MARK = b"LEPTON_ATTEMPT_ID=" + os.environb[b"LEPTON_ATTEMPT_ID"]
# A program that sets its title erases its variables. So the agent also gives each session this limit of file locks.
LOCKS = int.from_bytes(hashlib.sha256(os.environb[b"LEPTON_ATTEMPT_ID"]).digest()[:4], "big") >> 2 | 1 << 30
BUSY_CORES = 0.05
BUSY_GPU_PERCENT = 5


class Process(NamedTuple):
    cpu_seconds: float
    is_of_session: bool


def processes() -> dict[int, Process]:
    """Lists the attempt's processes that were started after this one."""
    found, began, is_container = {}, int(status(os.getpid())[19]), MARK in variables_of(1)
    for pid in {int(name) for name in os.listdir("/proc") if name.isdigit()} - {1, os.getpid(), os.getppid()}:
        with contextlib.suppress(OSError, IndexError):
            if int((fields := status(pid))[19]) < began or fields[0] == b"Z":
                continue
            variables = variables_of(pid)
            if is_container or MARK in variables or has_limit(pid):
                seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
                found[pid] = Process(seconds, any(entry.startswith(b"LEPTON_SESSION_ID=") for entry in variables))
    return found


def variables_of(pid: int) -> list[bytes]:
    with contextlib.suppress(OSError):
        return Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")
    return []


def has_limit(pid: int) -> bool:
    return re.search(rf"^Max file locks +{LOCKS} ", Path(f"/proc/{pid}/limits").read_text(), re.MULTILINE) is not None


def is_gpu_busy() -> bool:
    """A program may leave the CPU idle while it waits for its kernels."""
    names = [name for name in os.environ.get("CUDA_VISIBLE_DEVICES", "").split(",") if name]
    names += os.environ.get("LEPTON_DEVICES", "").split(",")
    gpus = {name for name in names if name.startswith("GPU-")}
    with contextlib.suppress(OSError, ImportError):
        import ctypes  # The Python of a small image may lack it.

        if not gpus or (driver := ctypes.CDLL("libnvidia-ml.so.1")).nvmlInit_v2():
            return False
        try:
            gpu, rates = ctypes.c_void_p(), (ctypes.c_uint * 2)()
            return any(
                not driver.nvmlDeviceGetHandleByUUID(name.encode(), ctypes.byref(gpu))
                and not driver.nvmlDeviceGetUtilizationRates(gpu, rates)
                and rates[0] > BUSY_GPU_PERCENT
                for name in gpus
            )
        finally:
            driver.nvmlShutdown()
    return False


def status(pid: int) -> list[bytes]:
    """Returns the fields after the program's name: 11 to 14 are CPU times, and 19 is the start."""
    return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()


def wait_until_idle() -> None:
    """Counts intervals instead of reading a clock, so the time of a paused task is not idle time."""
    interval, idle, before, touched = min(10, IDLE / 4), 0.0, processes(), 0
    while idle < IDLE:
        time.sleep(interval)
        if not READY.exists():
            READY.touch()
        now, last = processes(), READY.stat().st_mtime_ns
        used = sum(one.cpu_seconds - (before[pid].cpu_seconds if pid in before else 0) for pid, one in now.items())
        is_used = last != touched or used > BUSY_CORES * interval or any(one.is_of_session for one in now.values())
        # Without a program of its own, the workspace is not what keeps a shared GPU busy.
        is_used = is_used or (bool(now) and is_gpu_busy())
        idle, before, touched = 0 if is_used else idle + interval, now, last
    print(f"The workspace was idle for {IDLE:g} s, so the task ends.", flush=True)


def signal_all(number: int, *, only_sessions: bool = False) -> list[int]:
    chosen = [pid for pid, one in processes().items() if one.is_of_session or not only_sessions]
    for pid in chosen:
        with contextlib.suppress(OSError):
            os.kill(pid, number)
    return chosen


def main() -> None:
    changes = Changes()
    changes.restore()
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        READY.touch()
        threading.Thread(target=changes.save_often, daemon=True).start()
        wait_until_idle()
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        READY.unlink(missing_ok=True)
        # Connections end before their logins do, so that ssh still waits for the reason.
        if signal_all(signal.SIGTERM, only_sessions=True):
            time.sleep(0.5)
        signal_all(signal.SIGTERM)
        changes.save_last()
        # Programs may write while they stop.
        limit = time.monotonic() + 10
        while processes() and time.monotonic() < limit:
            time.sleep(0.2)
        signal_all(signal.SIGKILL)
        changes.save_last()


main()
