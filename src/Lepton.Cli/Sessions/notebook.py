"""Runs JupyterLab as a task of `lepton notebook`, keeps its files, and ends it when nobody uses it."""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from typing import Any

from changes import OUTPUTS, Changes

IDLE = float(os.environ["NOTEBOOK_IDLE_SECONDS"])
ADDRESS = OUTPUTS / ".notebook"
TOKEN = secrets.token_hex(20)


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def ask(port: int, path: str) -> Any:
    url = f"http://127.0.0.1:{port}/api/{path}?no_track_activity=1"
    request = urllib.request.Request(url, headers={"Authorization": f"token {TOKEN}"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as answer:
        return json.load(answer)


def publish(port: int) -> None:
    """Leaves port and token where the command line reads them, through `lepton exec`."""
    draft = ADDRESS.with_name(".notebook-draft")
    draft.touch(mode=0o600)
    draft.write_text(f"{port} {TOKEN}")
    draft.replace(ADDRESS)


def watch(lab: subprocess.Popen[bytes], port: int) -> None:
    """Returns when JupyterLab has ended, or has been idle for too long."""
    activity, used_at = None, time.monotonic()
    while lab.poll() is None:
        try:
            status = ask(port, "status")
            is_busy = any(kernel["execution_state"] == "busy" for kernel in ask(port, "kernels"))
        except (OSError, ValueError):
            time.sleep(0.2)
            continue
        if activity is None:
            publish(port)
        if is_busy or status["connections"] > 0 or status["last_activity"] != activity:
            activity, used_at = status["last_activity"], time.monotonic()
        elif time.monotonic() - used_at >= IDLE:
            print(f"JupyterLab was idle for {IDLE:g} s, so the task ends.", flush=True)
            return
        with contextlib.suppress(subprocess.TimeoutExpired):
            lab.wait(min(10, IDLE / 4))


def main() -> int:
    changes = Changes()
    changes.restore()
    port = free_port()
    options = ["--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={port}", "--ServerApp.port_retries=0"]
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    lab = subprocess.Popen(
        ["jupyter-lab", *options], env={**os.environ, "JUPYTER_TOKEN": TOKEN}, stdin=subprocess.DEVNULL
    )
    try:
        threading.Thread(target=changes.save_often, daemon=True).start()
        watch(lab, port)
        return lab.poll() or 0
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        ADDRESS.unlink(missing_ok=True)
        lab.terminate()
        changes.save_last()
        with contextlib.suppress(subprocess.TimeoutExpired):
            lab.wait(10)
        # JupyterLab and its kernels may write while they stop.
        changes.save_last()
        changes.archive()


sys.exit(main())
