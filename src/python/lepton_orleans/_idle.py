"""The idle connections of this process. Single operations on a dict need no lock, so a fork can inherit none."""

import atexit
import os
import ssl
import time
from http.client import HTTPConnection

# Each submit may make a client of its own, so the limit is for all of them.
_MOST = 16
# A firewall may forget a connection that is idle for longer, and tell neither end.
_LONGEST_SECONDS = 30

_idle: dict[HTTPConnection, tuple[object, float]] = {}


def keep(route: object, link: HTTPConnection) -> None:
    _idle[link] = (route, time.monotonic())
    _close(list(_idle.copy())[:-_MOST])


def take(route: object) -> HTTPConnection | None:
    """Returns an open connection of this route, which no other thread gets."""
    for link, (kept_for, since) in reversed(_idle.copy().items()):
        if kept_for == route and _idle.pop(link, None) is not None:
            if time.monotonic() - since < _LONGEST_SECONDS and _is_quiet(link):
                return link
            link.close()
    return None


def _is_quiet(link: HTTPConnection) -> bool:
    """An idle connection has something to read only if the server has ended it."""
    try:
        link.sock.setblocking(False)
        link.sock.recv(1)
    except OSError as error:
        return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
    return False


def _close(links: list[HTTPConnection]) -> None:
    for link in links:
        if _idle.pop(link, None) is not None:
            link.close()


def _close_all() -> None:
    _close(list(_idle.copy()))


atexit.register(_close_all)
if hasattr(os, "register_at_fork"):
    # A child closes only its own descriptors and sends nothing, so the parent's connections stay whole.
    os.register_at_fork(after_in_child=_close_all)
