"""Starts a command on the members of a gang. The first argument is the folder that sbatch.py has made."""

from __future__ import annotations

import contextlib
import json
import os
import re
import resource
import socket
import sys
import threading
from collections.abc import Callable
from typing import Any

from layout import Layout, number
from link import Link, Message, in_thread, relay_address, say
from options import parse
from tasks import Tasks, hold_sigterm, release_signals, variables_of, write_all

# Each other option is named in the log.
HONOURED = {
    "chdir", "cpus-per-task", "error", "exact", "exclude", "exclusive", "export", "gpus", "gpus-per-node",
    "gpus-per-task", "gres", "jobid", "kill-on-bad-exit", "label", "nodelist", "nodes", "ntasks", "ntasks-per-node",
    "open-mode", "output", "overlap", "quiet", "relative", "unbuffered", "wait",
}
FILE_LETTERS = {
    "j": "SLURM_JOB_ID", "J": "SLURM_JOB_ID", "A": "SLURM_ARRAY_JOB_ID", "a": "SLURM_ARRAY_TASK_ID", "u": "USER",
    "x": "SLURM_JOB_NAME", "t": "SLURM_PROCID", "n": "SLURM_NODEID", "N": "SLURMD_NODENAME", "s": "SLURM_STEP_ID",
}


class Step:
    """Collects the output and the exit codes of all tasks."""

    def __init__(self, options: dict[str, str], tasks: dict[int, list[Message]]) -> None:
        self._options, self._tasks = options, tasks
        self._stops: list[Callable[[], None]] = []
        self._writing, self._is_ending = threading.Lock(), False
        self._code, self._first_failure = 0, 0
        self._files = self._open_files()

    def run(self, home: str, step: Message, stdin: bytes) -> int:
        hold_sigterm(self._on_sigterm)
        work: list[tuple[Any, ...]] = []
        for node, tasks in self._tasks.items():
            if node == 0:
                local = Tasks({**step, "tasks": tasks}, stdin, self._hear)
                self._stops.append(local.stop)
                work.append((local.run,))
                continue
            link = Link(socket.socket(socket.AF_UNIX))
            with relay_address(home) as address:
                link.connection.connect(address)
            link.send(stdin, **step, node=node, tasks=tasks)
            self._stops.append(link.send)
            work.append((self._follow, node, link))
        for thread in [in_thread(*each) for each in work]:
            thread.join()
        return self._first_failure or self._code

    def _follow(self, node: int, link: Link) -> None:
        for message, data in link:
            if "done" in message:
                return
            if "lost" in message:
                break
            with contextlib.suppress(BrokenPipeError):
                self._hear(data, **message)
        say(f"srun: Connection closed by peer: member {node} is gone.")
        self._code = max(self._code, 1)

    def _hear(self, data: bytes = b"", **message: Any) -> None:
        if "fd" in message:
            with self._writing:
                write_all(self._files.get((message["rank"], message["fd"]), message["fd"]), data)
            return
        code = message["code"]
        self._code = max(self._code, code)
        if code:
            say(f"srun: task {message['rank']} has exited with code {code}.")
        if self._is_ending:
            return
        if code and self._options.get("kill-on-bad-exit", "0") != "0":
            self._first_failure = code
            self._stop()
        elif seconds := number(self._options.get("wait")):
            timer = threading.Timer(seconds, self._stop_waiting)
            timer.daemon = True
            timer.start()

    def _on_sigterm(self, sender: int) -> None:
        """The agent signals the tasks itself. The batch script, which is of this process group, does not."""
        self._is_ending = True
        with contextlib.suppress(ProcessLookupError):
            if sender == 0 or os.getpgid(sender) != os.getpgrp():
                return
        self._stop()

    def _stop_waiting(self) -> None:
        if not self._is_ending:
            self._stop()

    def _stop(self) -> None:
        self._is_ending = True
        for stop in self._stops:
            stop()

    def _open_files(self) -> dict[tuple[int, int], int]:
        """Returns the descriptors that --output and --error name, by task and stream."""
        output = self._options.get("output")
        mode = os.O_APPEND if self._options.get("open-mode", "").startswith("a") else os.O_TRUNC
        opened: dict[str, int] = {}
        files = {}
        for task in (task for tasks in self._tasks.values() for task in tasks):
            for fd, pattern in ((1, output), (2, self._options.get("error", output))):
                if pattern:
                    path = file_name(pattern, {**os.environ, **task["variables"]})
                    if path not in opened:
                        opened[path] = os.open(path, os.O_CREAT | os.O_WRONLY | mode, 0o666)
                    files[task["rank"], fd] = opened[path]
        return files


def file_name(pattern: str, variables: dict[str, str]) -> str:
    def filled(found: re.Match[str]) -> str:
        name = FILE_LETTERS.get(found[2])
        return variables.get(name, "").zfill(int(found[1] or 0)) if name else found[2]

    return os.devnull if pattern == "none" else re.sub(r"%(\d?)(.)", filled, pattern)


def main(home: str, arguments: list[str]) -> int:
    options, command = parse(arguments)
    with open(os.path.join(home, "job.json")) as file:
        job = json.load(file)
    exports = options.get("export", "ALL").split(",")
    ignored = [name for name in options if name not in HONOURED and options[name] != "none"]
    ignored += [] if "ALL" in exports else ["export without ALL"]
    if ignored:
        say(f"srun: These options have no effect in Lepton: {', '.join('--' + name for name in ignored)}")
    os.environ.update(part.partition("=")[::2] for part in exports if "=" in part[1:])
    # A step holds a descriptor for each of its tasks.
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    layout = Layout(home, job["nodes"], options)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(limits[0] + 4 * layout.size, limits[1]), limits[1]))
    tasks = layout.place()
    if command[0] == "hostname" and command[1:] in (["-i"], ["-I"], ["--ip-address"]):
        # The members reach each other at this address, whatever a node's own name resolves to.
        command = ["sh", "-c", 'echo "$SLURMD_NODENAME"'] if len(job["nodes"]) > 1 else command
    folder = os.path.abspath(options.get("chdir", "."))
    has_files = bool(options.keys() & {"output", "error"})
    if layout.size == 1 and 0 in tasks and not has_files and "label" not in options:
        os.chdir(folder)
        release_signals()
        os.execve("/usr/bin/env", ["env", *command], variables_of(tasks[0][0], dict(os.environ)))

    # A stream that the script has not redirected goes to the log of each member.
    redirected = [fd for fd in (0, 1, 2) if list(os.fstat(fd)[1:3]) != job["streams"][fd]]
    step = {
        "command": command, "folder": folder, "variables": dict(os.environ), "label": "label" in options,
        "forward": [1, 2] if has_files else redirected,
    }
    return Step(options, tasks).run(home, step, sys.stdin.buffer.read() if 0 in redirected else b"")


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1], sys.argv[2:]))
    except OSError as failure:
        say(f"srun: {failure}")
        sys.exit(127)
