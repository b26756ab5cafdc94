"""Reads the log of a task."""

import codecs
import time
from collections.abc import Iterator

from ._errors import LeptonError
from ._http import Connection, Response

ENDED = frozenset({"Succeeded", "Failed", "Cancelled", "Preempted", "TimedOut", "Rejected", "Superseded"})


def read(connection: Connection, route: str, tail: int | None, attempt: int | None) -> str:
    try:
        data = connection.call("GET", f"{route}/logs", lambda r: r.read(), {"tail": tail, "attempt": attempt})
    except LeptonError as error:
        if attempt is None and error.status == 404 and not connection.get(route)["attempts"]:
            return ""
        raise
    return data.decode("utf-8", "replace")


def follow(connection: Connection, route: str) -> Iterator[str]:
    """Yields the lines of all attempts. It reads pages by offset, so a lost connection repeats and drops nothing."""
    attempt = 1
    while True:
        task = connection.get(route)
        if later := [one["number"] for one in task["attempts"] if one["number"] >= attempt]:
            yield from _lines(_chunks(connection, route, min(later)))
            attempt = min(later) + 1
        elif task["state"] in ENDED:
            return
        else:
            time.sleep(0.5)


def _chunks(connection: Connection, route: str, attempt: int) -> Iterator[bytes]:
    def page(response: Response) -> tuple[bytes, int, bool]:
        start = int(response.headers.get("Lepton-Log-Offset", offset))
        return response.read(), start, response.headers.get("Lepton-Log-Complete", "").lower() == "true"

    offset, last_looks = 0, 4
    while last_looks:
        query = {"attempt": attempt, "offset": offset, "limit": 1 << 18}
        try:
            data, start, is_complete = connection.call("GET", f"{route}/logs", page, query)
        except LeptonError as error:
            if error.status != 404:
                raise
            data, start, is_complete = b"", offset, False
        if start > offset:
            yield f"\n[{start - offset:,} bytes of the log are not kept]\n".encode()
        offset = start + len(data)
        if data:
            yield data
        elif is_complete:
            return
        else:
            # The log of an attempt whose node was lost is never completed.
            attempts = connection.get(route)["attempts"]
            last_looks -= not any(one["number"] == attempt and not one.get("endedAt") for one in attempts)
            time.sleep(0.5)


def _lines(chunks: Iterator[bytes]) -> Iterator[str]:
    rest = ""
    for text in codecs.iterdecode(chunks, "utf-8", "replace"):
        *lines, rest = (rest + text).split("\n")
        yield from (line.removesuffix("\r") for line in lines)
    if rest:
        yield rest
