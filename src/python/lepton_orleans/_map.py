"""The results of a map."""

from __future__ import annotations

import contextlib
import http.client
import json
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ._bar import Bar
from ._errors import LeptonError, TaskFailed, also_as
from ._http import Json, Response
from ._trust import require_trust
from ._values import decode

if TYPE_CHECKING:
    from ._job import Job

R = TypeVar("R")
T = TypeVar("T")


@dataclass(frozen=True)
class MapProgress:
    """`total` is None until a worker has counted the items."""

    total: int | None
    succeeded: int
    failed: int
    running: int


class Map(Generic[R]):
    """Iterating gives the results in the order of the items, and raises the exception of an item that has failed."""

    def __init__(self, job: Job, step: str | None) -> None:
        self.job = job
        self.step = step

    def __repr__(self) -> str:
        return f"<Map {self.step or ''} of {self.job!r}>"

    def __iter__(self) -> Iterator[R]:
        return self.results()

    @property
    def progress(self) -> MapProgress:
        known = self.job._connection.get(self._route, step=self.step, ordered=True, **{"from": 2**31 - 1})["progress"]
        return MapProgress(known.get("total"), known["succeeded"], known["failed"], known["running"])

    def results(self, *, return_exceptions: bool = False) -> Iterator[R]:
        """Yields the results in order. With `return_exceptions`, a failed item yields its `TaskFailed`."""
        return (result for _, result in self._read(True, return_exceptions))

    def as_completed(self, *, return_exceptions: bool = False) -> Iterator[tuple[int, R]]:
        """Yields the index and the result of each item, as the workers finish them."""
        return self._read(False, return_exceptions)

    def retry(self) -> Map[R]:
        """Waits for the job's end, and runs the failed and unfinished items again. The new map has all results."""
        self.job.wait()
        job = self.job.retry(failed=True)
        if self.job.id in job._connection.trusted_jobs:
            job._connection.trusted_jobs.add(job.id)
        return Map(job, self.step)

    @property
    def _route(self) -> str:
        return f"{self.job._route}/map"

    def _read(self, is_ordered: bool, return_exceptions: bool) -> Iterator[tuple[int, Any]]:
        bar, cursor, count = Bar(self.step or "map", self.job._connection._quiet), 0, 0
        try:
            while True:
                page = self._page(is_ordered, cursor)
                for part in page["ranges"]:
                    lines = self._lines(part)
                    bar.clear()
                    for line in lines:
                        yield self._outcome(json.loads(line), return_exceptions)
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
        query = {"step": self.step, "ordered": is_ordered, "from": cursor, "wait": True}
        connection = self.job._connection
        page: Json = self._patiently(lambda: connection.call("GET", self._route, json.load, query, held_seconds=2))
        return page

    def _lines(self, part: Json) -> list[bytes]:
        def read(response: Response) -> list[bytes]:
            lines = response.read().split(b"\n")[:-1]
            if len(lines) != part["count"]:
                raise http.client.HTTPException("the results arrived incomplete")
            return lines

        route = f"{self._route}/{part['first']}"
        return self._patiently(lambda: self.job._connection.call("GET", route, read, {"step": self.step}))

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
                    self.job._connection.say(f"still waiting for job {self.job.id}, but {error}")
                has_said = True
                time.sleep(1)

    def _outcome(self, line: Json, return_exceptions: bool) -> tuple[int, Any]:
        if "error" not in line:
            return line["index"], decode(line["result"], allow=self._require_trust)
        details = line["details"] if isinstance(line.get("details"), dict) else {}
        said = f"Item {line['index']} of job {self.job.id} failed: {line['error']}"
        failure = TaskFailed(said, state="Failed", traceback=str(details.get("traceback", "")))
        with contextlib.suppress(LeptonError):
            if isinstance(cause := decode(details.get("error"), allow=self._require_trust), Exception):
                failure = also_as(failure, cause)
        if return_exceptions:
            return line["index"], failure
        raise failure

    def _require_trust(self) -> None:
        require_trust(self.job._connection, self.job.id)

    def _unfinished(self, step: str) -> TaskFailed:
        """The log of a worker that has failed usually holds the cause."""
        state = self.job.wait()
        said = f"Job {self.job.id} ended as {state} with items left: {self.job.info().get('message') or ''}"
        failed = next((worker for worker in self.job[step] if worker.state == "Failed"), None)
        return TaskFailed(said.rstrip(": "), state=state, log=failed.log(tail=40) if failed else "")
