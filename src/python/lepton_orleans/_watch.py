"""Completes the futures of a job from a thread that waits for the ends of its tasks."""

import base64
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from ._errors import LeptonError
from ._http import Connection, Json
from ._run import Run
from ._values import RESULT_FILE

JOB_ENDED = frozenset({"Succeeded", "Failed", "Cancelled"})

_EXPLAIN_SECONDS = 10
_LONGEST_PAUSE_SECONDS = 2
_GATHER_SECONDS_EACH = 0.005
_LONGEST_GATHER_SECONDS = 0.5
_PAGE = 500
# This output stands in for those that an answer has no room for.
# Each held call takes a file descriptor, and a program may wait for thousands of jobs.
_MOST_HELD = 64

_held: set[object] = set()


class Watch(threading.Thread):
    """The thread never keeps Python from ending, and the job goes on without it."""

    def __init__(self, connection: Connection, job: str, runs: Iterable[Run[Any]]) -> None:
        super().__init__(name=f"lepton-{job}", daemon=True)
        self.state = "Active"
        self.failure: Exception | None = None
        self._connection, self._job = connection, job
        self._open = {run.id: run for run in runs}
        self._route = f"/api/v1/jobs/{job}"
        self._cursor: str | None = None
        self._pause = 0.1
        self._explained: str | None = None
        self._explain_at = time.monotonic() + _EXPLAIN_SECONDS

    def run(self) -> None:
        is_cut_off = False
        while self._open or self.state not in JOB_ENDED:
            try:
                may_go_on = self._read_ends()
                is_cut_off = False
            except Exception as error:
                if not (isinstance(error, LeptonError) and error.is_transient):
                    self.failure = error
                    for run in self._open.values():
                        run._finish(error=error)
                    return
                if not is_cut_off:
                    self._connection.say(f"still waiting for job {self._job}, but {error}")
                may_go_on, is_cut_off = False, True
            if not may_go_on and (self._open or self.state not in JOB_ENDED):
                time.sleep(self._pause)
                self._pause = min(self._pause * 1.1, _LONGEST_PAUSE_SECONDS)

    def _read_ends(self) -> bool:
        """Returns whether the next call may follow at once."""
        with _long_poll() as seconds:
            query = {"cursor": self._cursor, "limit": _PAGE, "inline": RESULT_FILE}
            page = self._connection.wait_for(f"{self._route}/ends", seconds, **query)
        for task in page["items"]:
            self._settle(task["id"], *_given(task, page["contents"]))
        # The cursor moves only now, so a failure above loses no end.
        self._cursor, self.state = page["cursor"], page["state"]
        if not page["items"]:
            self._explain()
            return seconds > 0 and not page["complete"]
        self._explain_at = time.monotonic() + _EXPLAIN_SECONDS
        if len(page["items"]) < _PAGE:
            # The ends of many tasks gather for a moment, and the last few are seen at once.
            time.sleep(min(len(self._open) * _GATHER_SECONDS_EACH, _LONGEST_GATHER_SECONDS))
        return True

    def _settle(self, task: str, detail: Json | None, result_file: bytes | None) -> None:
        """An end that comes twice finds no open run."""
        if run := self._open.get(task):
            try:
                run._settle(detail, result_file)
            except Exception as error:
                if isinstance(error, LeptonError) and error.is_transient:
                    raise
                run._finish(error=error)
            del self._open[task]

    def _explain(self) -> None:
        if not self._open or time.monotonic() < self._explain_at:
            return
        self._explain_at = time.monotonic() + _EXPLAIN_SECONDS
        if not self._connection.get(f"{self._route}/progress")["running"]:
            run = next(iter(self._open.values()))
            why = run.explain()
            if why.reason and why.reason != self._explained:
                self._connection.say(f"{run.step}/{run.index} waits. {why}")
                self._explained = why.reason


@contextmanager
def _long_poll() -> Iterator[int]:
    """Yields how long the server may hold a call. Beyond a number of held calls, further ones only ask."""
    this = object()
    _held.add(this)
    try:
        yield max(1, _EXPLAIN_SECONDS) if len(_held) <= _MOST_HELD else 0
    finally:
        _held.discard(this)


def _given(task: Json, contents: dict[str, str]) -> tuple[Json | None, bytes | None]:
    """Returns the task and its result file, as far as an answer has them whole."""
    if any("lists" in file for file in task["artifacts"]):
        return None, None
    files = {file["name"]: file["sha256"] for file in task["artifacts"]}
    return task, base64.b64decode(contents.get(files.get(RESULT_FILE, ""), "")) or None
