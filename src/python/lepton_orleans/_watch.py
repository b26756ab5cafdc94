"""Completes the futures of a job from a thread that polls the server."""

import threading
import time
from collections.abc import Iterable
from typing import Any

from ._errors import LeptonError
from ._http import Connection, Json
from ._logs import ENDED
from ._run import Run

JOB_ENDED = frozenset({"Succeeded", "Failed", "Cancelled"})

_EXPLAIN_SECONDS = 10
_LONGEST_PAUSE_SECONDS = 2


class Watch(threading.Thread):
    """The thread never keeps Python from ending, and the job goes on without it."""

    def __init__(self, connection: Connection, job: str, runs: Iterable[Run[Any]]) -> None:
        super().__init__(name=f"lepton-{job}", daemon=True)
        self.state = "Active"
        self.failure: Exception | None = None
        self._connection, self._job = connection, job
        self._open = {run.id: run for run in runs}
        self._listed = 0
        self._explained: str | None = None
        self._explain_at = time.monotonic() + _EXPLAIN_SECONDS

    def run(self) -> None:
        pause, is_cut_off = 0.1, False
        while self._open or self.state not in JOB_ENDED:
            time.sleep(pause)
            pause = min(pause * 1.1, _LONGEST_PAUSE_SECONDS)
            try:
                self._look()
                is_cut_off = False
            except Exception as error:
                if not (isinstance(error, LeptonError) and error.is_transient):
                    self.failure = error
                    for run in self._open.values():
                        run._finish(error=error)
                    return
                if not is_cut_off:
                    self._connection.say(f"still waiting for job {self._job}, but {error}")
                is_cut_off = True

    def _look(self) -> None:
        progress = self._connection.get(f"/api/v1/jobs/{self._job}/progress")
        ended = sum(progress.get(kind, 0) for kind in ("succeeded", "failed", "cancelled", "superseded"))
        if ended > self._listed or progress["state"] in JOB_ENDED:
            tasks = [task for task in self._connection.items("/api/v1/tasks", job=self._job) if task["state"] in ENDED]
            for task in tasks:
                self._settle(task["id"])
            self._listed = len(tasks)
        self.state = progress["state"]
        self._explain(progress)

    def _settle(self, task: str) -> None:
        if run := self._open.get(task):
            try:
                run._settle()
            except Exception as error:
                if isinstance(error, LeptonError) and error.is_transient:
                    raise
                run._finish(error=error)
            del self._open[task]

    def _explain(self, progress: Json) -> None:
        now = time.monotonic()
        if progress["running"] or not self._open:
            self._explain_at = now + _EXPLAIN_SECONDS
        elif now > self._explain_at:
            self._explain_at = now + _EXPLAIN_SECONDS
            run = next(iter(self._open.values()))
            why = run.explain()
            if why.reason and why.reason != self._explained:
                self._connection.say(f"{run.step}/{run.index} waits. {why}")
                self._explained = why.reason
