"""Runs as the task of `lepton dev`: keeps its files, and ends it when nobody uses it."""

from __future__ import annotations

import contextlib
import os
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
BUSY_CORES = 0.05


class Process(NamedTuple):
    cpu_seconds: float
    is_of_session: bool


def processes() -> dict[int, Process]:
    """Lists the attempt's processes that were started after this one."""
    found, began = {}, int(status(os.getpid())[19])
    for pid in {int(name) for name in os.listdir("/proc") if name.isdigit()} - {1, os.getpid(), os.getppid()}:
        with contextlib.suppress(OSError, IndexError):
            variables = Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")
            if MARK in variables and int((fields := status(pid))[19]) >= began:
                seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
                found[pid] = Process(seconds, any(entry.startswith(b"LEPTON_SESSION_ID=") for entry in variables))
    return found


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
        changes.save()
        # Programs may write while they stop.
        limit = time.monotonic() + 10
        while processes() and time.monotonic() < limit:
            time.sleep(0.2)
        signal_all(signal.SIGKILL)
        changes.save()


main()
