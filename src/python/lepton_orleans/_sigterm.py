"""Lets a function run its `finally` blocks when its task is stopped."""

import contextlib
import os
import signal
import sys
import types
from collections.abc import Iterator


class _Stopped(SystemExit):
    """No `except Exception` catches it."""


@contextlib.contextmanager
def unwinding_at_sigterm() -> Iterator[None]:
    """The process still ends by the signal, so no thread can keep it alive. A function may set its own handler."""
    signal.signal(signal.SIGTERM, _stop)
    os.register_at_fork(after_in_child=_restore)
    try:
        yield
    except _Stopped:
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(OSError, ValueError):
                stream.flush()
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.raise_signal(signal.SIGTERM)
        # The first process of a container ignores a signal for which it has no handler.
        os._exit(128 + signal.SIGTERM)
    finally:
        _restore()


def _restore() -> None:
    if signal.getsignal(signal.SIGTERM) is _stop:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


def _stop(_: int, frame: types.FrameType | None) -> None:
    signal.signal(signal.SIGTERM, lambda *_: None)
    _stop_awaited_program(frame)
    raise _Stopped(128 + signal.SIGTERM)


def _stop_awaited_program(frame: types.FrameType | None) -> None:
    """A node spares the children of a process with a handler, and `subprocess.run` would kill one that is saving."""
    while frame:
        child = frame.f_locals.get("self") if frame.f_globals.get("__name__") == "subprocess" else None
        if (pid := getattr(child, "pid", None)) and getattr(child, "returncode", 0) is None:
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGTERM)
                os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
            return
        frame = frame.f_back
