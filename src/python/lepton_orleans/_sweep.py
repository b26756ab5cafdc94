"""The runs of one step."""

import concurrent.futures
from collections.abc import Iterator
from typing import Any, Generic, TypeVar, cast

from ._errors import LeptonError, TaskFailed
from ._ranking import goal_of, no_best, require_goal
from ._run import Run

R = TypeVar("R")

# A sweep keeps its goal in labels of its tasks, so that any process that attaches knows it.
GOAL_LABELS = {"metric": "sweep/metric", "goal": "sweep/goal"}


class Sweep(Generic[R]):
    """The runs of a step, by index. A step of one task is a sweep of one."""

    def __init__(self, step: str, runs: list[Run[R]]) -> None:
        self.step = step
        self._runs = runs

    def __repr__(self) -> str:
        return f"<Sweep {self.step} of {len(self)}>"

    def __len__(self) -> int:
        return len(self._runs)

    def __iter__(self) -> Iterator[Run[R]]:
        return iter(self._runs)

    def __getitem__(self, index: int) -> Run[R]:
        return self._runs[index]

    def result(self, timeout: float | None = None) -> R:
        """The result of a step of one task."""
        if len(self) != 1:
            raise LeptonError(f"'{self.step}' has {len(self)} runs.", "Choose one by its index, or with best().")
        return self[0].result(timeout)

    def as_completed(self, timeout: float | None = None) -> Iterator[Run[R]]:
        _ = self[0].id
        return cast(Iterator[Run[R]], concurrent.futures.as_completed(self._runs, timeout))

    def wait(self, timeout: float | None = None) -> None:
        """Waits until all runs have ended, in whatever way."""
        for _ in self.as_completed(timeout):
            pass

    def best(
        self, *, minimize: str | None = None, maximize: str | None = None, timeout: float | None = None
    ) -> Run[R]:
        """Waits for all runs, and returns the one that succeeded and ranks first in `lepton compare`."""
        goal = goal_of(minimize, maximize)
        labels = {} if goal else self[0].info().get("labels") or {}
        if labels.keys() >= set(GOAL_LABELS.values()):
            goal = {key: labels[label] for key, label in GOAL_LABELS.items()}
        goal = require_goal(goal)
        self.wait(timeout)
        if all(not run.cancelled() and isinstance(run.exception(), TaskFailed) for run in self):
            self[0].result()
        if best := self._first(goal["metric"], goal["goal"] == "maximize"):
            return best
        raise no_best([run._facts() for run in self], goal["metric"])

    def _first(self, metric: str, is_highest_best: bool) -> Run[R] | None:
        """The first run of this step in the server's ranking, unless it has failed or diverged."""
        page = self[0]._connection.get(
            "/api/v1/compare",
            job=self[0].id.rpartition("/")[0],
            filter=f"group:{self.step} state:succeeded",
            sort=f"{'-' if is_highest_best else ''}metric.{metric}",
            limit=1,
        )
        for first in page["items"]:
            # The server calls no run the best that was stopped early. It comes first if no other has the metric.
            is_stopped = first.get("stoppedEarly") and metric in first["metrics"] and not first.get("nonFiniteMetrics")
            if is_stopped or first["id"] == page.get("ranking", {}).get("best"):
                return next(run for run in self if run.id == first["id"])
        return None

    def rows(self) -> list[dict[str, Any]]:
        """A row for each run as it is now: index, state, stopped_early, parameters and metrics."""
        job = self[0].id.rpartition("/")[0]
        tasks = {task["id"]: task for task in self[0]._connection.items("/api/v1/tasks", job=job)}
        return [run._facts(tasks.get(run.id)).row() for run in self]
