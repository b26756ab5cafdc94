"""Reads the results of a map."""

from __future__ import annotations

import contextlib
import http.client
import json
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any, TypeVar

from ._bar import Bar
from ._errors import LeptonError, TaskFailed, also_as
from ._http import Connection, Json, Response
from ._tags import TAG
from ._trust import require_trust
from ._values import decode

T = TypeVar("T")


@dataclass(frozen=True)
class MapProgress:
    """`total` is None until a worker has counted the items."""

    total: int | None
    succeeded: int
    failed: int
    running: int
    skipped_rows: int = field(default=0, repr=False, compare=False)


class MapReader:
    """`unfinished` gives the failure of a step that has ended with items left."""

    def __init__(
        self, connection: Connection, job: str, step: str | None, unfinished: Callable[[str], TaskFailed]
    ) -> None:
        self._connection, self._job, self._step, self._unfinished = connection, job, step, unfinished
        self._route = f"/api/v1/jobs/{job}/map"

    def progress(self) -> MapProgress:
        known = self._connection.get(self._route, step=self._step, ordered=True, **{"from": 2**31 - 1})["progress"]
        skipped = known.get("skippedRows", 0)
        return MapProgress(known.get("total"), known["succeeded"], known["failed"], known["running"], skipped)

    def read(self, is_ordered: bool, return_exceptions: bool, rows_as_dicts: bool = False) -> Iterator[tuple[int, Any]]:
        bar, cursor, count = Bar(self._step or "map", self._connection._quiet), 0, 0
        try:
            while True:
                page = self._page(is_ordered, cursor)
                if not count and (page["ranges"] or page["ended"]) and (rows := page["progress"].get("skippedRows")):
                    bar.clear()
                    self._connection.say(f"empty rows skipped: {rows:,}. To map them, give keep_empty_rows=True.")
                for part in page["ranges"]:
                    lines = self._lines(part)
                    bar.clear()
                    text = b"[%b]" % b",".join(lines)
                    is_plain = not part["failed"] and TAG.encode() not in text
                    for line in json.loads(text):
                        result = line.get("result")
                        if rows_as_dicts and type(result) is dict and result.get(TAG) == "row":
                            line["result"] = result["of"]
                        yield (line["index"], result) if is_plain else self._outcome(line, return_exceptions)
                    count += len(lines)
                    bar.draw(page["progress"])
                if page["ended"]:
                    break
                cursor = page["next"]
                bar.draw(page["progress"])
        finally:
            bar.clear()
        if count != page["progress"].get("total"):
            raise self._unfinished(page["step"])

    def _page(self, is_ordered: bool, cursor: int) -> Json:
        query = {"step": self._step, "ordered": is_ordered, "from": cursor, "wait": True}
        connection = self._connection
        page: Json = self._patiently(lambda: connection.call("GET", self._route, json.load, query, held_seconds=2))
        return page

    def _lines(self, part: Json) -> list[bytes]:
        def read(response: Response) -> list[bytes]:
            lines = response.read().split(b"\n")[:-1]
            if len(lines) != part["count"]:
                raise http.client.HTTPException("the results arrived incomplete")
            return lines

        route = f"{self._route}/{part['first']}"
        return self._patiently(lambda: self._connection.call("GET", route, read, {"step": self._step}))

    def _patiently(self, call: Callable[[], T]) -> T:
        """The map continues while its server is away, so the reader waits too."""
        has_said = False
        while True:
            try:
                return call()
            except LeptonError as error:
                if not error.is_transient:
                    raise
                if not has_said:
                    self._connection.say(f"still waiting for job {self._job}, but {error}")
                has_said = True
                time.sleep(1)

    def _outcome(self, line: Json, return_exceptions: bool) -> tuple[int, Any]:
        if "error" not in line:
            return line["index"], decode(line["result"], allow=self._require_trust)
        details = line["details"] if isinstance(line.get("details"), dict) else {}
        said = f"Item {line['index']} of job {self._job} failed: {line['error']}"
        failure = TaskFailed(said, state="Failed", traceback=str(details.get("traceback", "")))
        with contextlib.suppress(LeptonError):
            if isinstance(cause := decode(details.get("error"), allow=self._require_trust), Exception):
                failure = also_as(failure, cause)
        if return_exceptions:
            return line["index"], failure
        raise failure

    def _require_trust(self) -> None:
        require_trust(self._connection, self._job)
