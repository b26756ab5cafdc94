"""Messages between the members of a gang, and between srun and the first member."""

from __future__ import annotations

import contextlib
import hmac
import json
import os
import socket
import threading
from collections.abc import Callable, Iterator
from typing import Any

Message = dict[str, Any]
LONGEST_LINE = 1 << 24
NONCE_BYTES = 32


class Signer:
    """Signs the parts of one direction of a connection. Each signature also covers all parts before it."""

    def __init__(self, key: bytes) -> None:
        self._key, self._last = key, bytes(32)

    def sign(self, part: bytes) -> bytes:
        self._last = hmac.digest(self._key, self._last + part, "sha256")
        return self._last


class Link:
    """A connection. Each message is a line of JSON, followed by as many bytes as its `size` says."""

    def __init__(self, connection: socket.socket) -> None:
        self.connection = connection
        self._reader = connection.makefile("rb")
        self._writing = threading.Lock()
        self._ours: Signer | None = None
        self._theirs: Signer | None = None

    def require_key(self, key: bytes, is_first: bool) -> None:
        """From now on both ends sign what they send, and a wrong signature ends the loop that reads."""
        # The nonce is a line, but no message, so a peer without a key stops instead of waiting.
        ours, theirs = os.urandom(NONCE_BYTES).hex().encode() + b"!\n", b""
        with contextlib.suppress(OSError):
            self.connection.sendall(ours)
            theirs = self._reader.readline(len(ours))
        self._ours = Signer(hmac.digest(key, bytes([is_first]) + ours + theirs, "sha256"))
        self._theirs = Signer(hmac.digest(key, bytes([not is_first]) + theirs + ours, "sha256"))

    def send(self, data: bytes = b"", **message: Any) -> None:
        """A lost connection raises nothing here, since it ends the loop that reads."""
        parts = json.dumps({**message, "size": len(data)}).encode() + b"\n", data
        with self._writing, contextlib.suppress(OSError):
            self.connection.sendall(b"".join(part + self._ours.sign(part) if self._ours else part for part in parts))

    def __iter__(self) -> Iterator[tuple[Message, bytes]]:
        return self.read(LONGEST_LINE)

    def read(self, longest_line: int) -> Iterator[tuple[Message, bytes]]:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            while True:
                message = json.loads(self._verified(self._reader.readline(longest_line)))
                data = self._verified(self._reader.read(message["size"]))
                if len(data) < message.pop("size"):
                    return
                yield message, data

    def _verified(self, part: bytes) -> bytes:
        if self._theirs:
            expected = self._theirs.sign(part)
            if not hmac.compare_digest(self._reader.read(len(expected)), expected):
                raise ValueError("The peer lacks the key.")
        return part

    def shut_down(self) -> None:
        """Ends the loop that reads, from any thread."""
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self.shut_down()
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
