"""Runs the tasks that one call of srun has on one member."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import threading
from collections.abc import Callable
from typing import IO

from link import Message, in_thread

# Slurm's default time between SIGTERM and SIGKILL.
KILL_WAIT_SECONDS = 30
STOP_SIGNAL = signal.Signals["SIG" + os.environ.get("LEPTON_STOP_SIGNAL", "TERM")]


def hold_sigterm(on_signal: Callable[[int], None]) -> None:
    """Reports the sender of each SIGTERM. A handler would make the agent spare this process's children."""

    def listen() -> None:
        while True:
            on_signal(signal.sigwaitinfo([signal.SIGTERM]).si_pid)

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    # Linux still delivers a blocked signal. The agent sees that this process survives, and spares its readers.
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    # A script may pass the task's own stop signal to srun. Its tasks get that from the agent.
    signal.signal(STOP_SIGNAL, signal.SIG_IGN)
    in_thread(listen)


def release_signals() -> None:
    """Undoes for a new program what this one and Python have changed."""
    for number in (STOP_SIGNAL, signal.SIGTERM, signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])


def exit_code(status: int) -> int:
    return status if status >= 0 else 128 - status


def variables_of(task: Message, shared: dict[str, str]) -> dict[str, str]:
    variables = {**shared, **task["variables"]}
    count, devices = task["gpus"], shared.get("CUDA_VISIBLE_DEVICES", "").split(",")
    if 0 < count < len(devices):
        first = task["slot"] % (len(devices) // count) * count
        variables["CUDA_VISIBLE_DEVICES"] = ",".join(devices[first : first + count])
    return variables


class Tasks:
    """Reports the output that srun wants, and each exit code."""

    def __init__(self, step: Message, stdin: bytes, report: Callable[..., None]) -> None:
        self._step, self._stdin, self._report = step, stdin, report
        self._running: set[int] = set()
        self._is_stopped = False
        self.code = 0

    def run(self) -> None:
        for thread in [in_thread(self._run, task) for task in self._step["tasks"]]:
            thread.join()

    def stop(self) -> None:
        self._is_stopped = True
        self._signal(signal.SIGTERM)
        timer = threading.Timer(KILL_WAIT_SECONDS, self._signal, [signal.SIGKILL])
        timer.daemon = True
        timer.start()

    def _signal(self, number: int) -> None:
        for group in list(self._running):
            with contextlib.suppress(OSError):
                os.killpg(group, number)

    def _run(self, task: Message) -> None:
        step, rank = self._step, task["rank"]
        stdout, stderr = (subprocess.PIPE if step["label"] or fd in step["forward"] else None for fd in (1, 2))
        try:
            process = subprocess.Popen(
                step["command"], cwd=step["folder"], env=variables_of(task, step["variables"]),
                stdin=subprocess.PIPE, stdout=stdout, stderr=stderr, preexec_fn=self._prepare,
            )
        except OSError as failure:
            self._write(rank, 2, os.fsencode(f"srun: {failure.filename}: {failure.strerror}\n"))
            self._end(rank, 127)
            return
        self._running.add(process.pid)
        if self._is_stopped:
            self._signal(signal.SIGTERM)
        in_thread(self._feed, process.stdin)
        pipes = [(1, process.stdout), (2, process.stderr)]
        pumps = [in_thread(self._pump, rank, fd, pipe) for fd, pipe in pipes if pipe]
        code = exit_code(process.wait())
        # Slurm ends what a task leaves behind, but a program may still save after its shell has got SIGTERM.
        if code != 128 + signal.SIGTERM:
            with contextlib.suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
        for pump in pumps:
            pump.join()
        self._running.discard(process.pid)
        self._end(rank, code)

    @staticmethod
    def _prepare() -> None:
        os.setpgid(0, 0)
        release_signals()

    def _end(self, rank: int, code: int) -> None:
        self.code = max(self.code, code)
        self._report(rank=rank, code=code)

    def _feed(self, pipe: IO[bytes]) -> None:
        with contextlib.suppress(OSError), pipe:
            pipe.write(self._stdin)

    def _pump(self, rank: int, fd: int, pipe: IO[bytes]) -> None:
        with pipe, contextlib.suppress(BrokenPipeError):
            while line := pipe.readline(1 << 16):
                self._write(rank, fd, b"%d: %s" % (rank, line) if self._step["label"] else line)

    def _write(self, rank: int, fd: int, data: bytes) -> None:
        if fd in self._step["forward"]:
            self._report(data, rank=rank, fd=fd)
        else:
            write_all(fd, data)


def write_all(fd: int, data: bytes) -> None:
    while data:
        data = data[os.write(fd, data) :]
