"""Accepts the connections of a gang's members on a port that anybody may reach."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Callable

from link import Link, Message, in_thread

BACKLOG = 4096
HELLO_SECONDS = 30
LONGEST_HELLO = 1 << 18
# Beyond this many unverified peers, the oldest gives way to a new one once it has had its grace period.
MOST_STRANGERS = 64
GRACE_SECONDS = 2


class Listener:
    """Calls `admit` with each peer's first message, in its own thread. `members` may connect at once."""

    def __init__(self, key: bytes, is_first: bool, members: int, admit: Callable[[Message, Link], None]) -> None:
        self._key, self._is_first, self._most, self._admit = key, is_first, members + MOST_STRANGERS, admit
        self._unverified: dict[Link, float] = {}
        self._changed = threading.Condition()

    def serve(self, server: socket.socket, is_done: Callable[[], bool] = lambda: False) -> None:
        while not is_done():
            try:
                self._add(Link(server.accept()[0]))
            except (OSError, RuntimeError):
                # The process may lack files or threads for a while.
                time.sleep(0.01)

    def _add(self, link: Link) -> None:
        with self._changed:
            if not self._has_space():
                oldest, since = next(iter(self._unverified.items()))
                if not self._changed.wait_for(self._has_space, since + GRACE_SECONDS - time.monotonic()):
                    oldest.shut_down()
                    self._changed.wait_for(self._has_space)
            in_thread(self._greet, link)
            self._unverified[link] = time.monotonic()

    def _has_space(self) -> bool:
        return len(self._unverified) < self._most

    def _greet(self, link: Link) -> None:
        hello = None
        try:
            link.connection.settimeout(HELLO_SECONDS)
            link.require_key(self._key, self._is_first)
            hello = next(link.read(LONGEST_HELLO), None)
        finally:
            with self._changed:
                del self._unverified[link]
                if not hello:
                    link.close()
                self._changed.notify()
        if hello:
            link.connection.settimeout(None)
            self._admit(hello[0], link)
