"""Messages between the members of a gang, and between srun and the first member."""

from __future__ import annotations

import contextlib
import json
import os
import socket
import threading
from collections.abc import Callable, Iterator
from typing import Any

Message = dict[str, Any]
LONGEST_LINE = 1 << 24


class Link:
    """A connection. Each message is a line of JSON, followed by as many bytes as its `size` says."""

    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection
        self._reader = connection.makefile("rb")
        self._writing = threading.Lock()

    def send(self, data: bytes = b"", **message: Any) -> None:
        """A lost connection raises nothing here, since it ends the loop that reads."""
        with self._writing, contextlib.suppress(OSError):
            self.connection.sendall(json.dumps({**message, "size": len(data)}).encode() + b"\n" + data)

    def __iter__(self) -> Iterator[tuple[Message, bytes]]:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            while True:
                message = json.loads(self._reader.readline(LONGEST_LINE))
                data = self._reader.read(message["size"])
                if len(data) < message.pop("size"):
                    return
                yield message, data

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)
        self._reader.close()
        self.connection.close()


@contextlib.contextmanager
def relay_address(home: str) -> Iterator[str]:
    """The path of a socket has at most 107 bytes, so it goes through a descriptor of its folder."""
    folder = os.open(home, os.O_RDONLY)
    try:
        yield f"/proc/self/fd/{folder}/relay"
    finally:
        os.close(folder)


def in_thread(work: Callable[..., object], *arguments: Any) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def say(text: str) -> None:
    with contextlib.suppress(OSError):
        os.write(2, os.fsencode(text + "\n"))
