"""Keeps a thread that a function has left behind from withholding its result for ever."""

import os
import sys
import threading
import time

from ._runtime import say

_QUIET_SECONDS = 5
# Such a thread may still be saving a model.
_LONGEST_SECONDS = 300


def bound_wait(code: int) -> int:
    """Python waits for all threads before it exits. Returns the exit code."""
    if _left():
        threading.Thread(target=_exit_later, args=[code], daemon=True).start()
    return code


def _left() -> list[str]:
    return [one.name for one in threading.enumerate() if not one.daemon and one is not threading.main_thread()]


def _exit_later(code: int) -> None:
    time.sleep(_QUIET_SECONDS)
    if names := ", ".join(_left()):
        say(f"the function has ended, and the task waits up to {_LONGEST_SECONDS} s for these threads: {names}")
    time.sleep(_LONGEST_SECONDS)
    if names := ", ".join(_left()):
        say(f"the task ends without these threads: {names}. Join a thread whose work is needed.")
        sys.stdout.flush()
        os._exit(code)
