"""The runs of one step."""

import concurrent.futures
from collections.abc import Iterator
from typing import Any, Generic, TypeVar, cast

from ._errors import LeptonError
from ._ranking import best_of, goal_of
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
        """Waits for all runs, and returns the one that succeeded with the best last value."""
        goal = goal_of(minimize, maximize)
        labels = {} if goal else self[0].info().get("labels") or {}
        if labels.keys() >= set(GOAL_LABELS.values()):
            goal = {key: labels[label] for key, label in GOAL_LABELS.items()}
        if goal:
            self.wait(timeout)
            if all(not run.cancelled() and run.exception() for run in self):
                self[0].result()
        return self[best_of((run._facts() for run in self), goal).index]

    def rows(self) -> list[dict[str, Any]]:
        """A row for each run as it is now: index, state, stopped_early, parameters and metrics."""
        job = self[0].id.rpartition("/")[0]
        tasks = {task["id"]: task for task in self[0]._connection.items("/api/v1/tasks", job=job)}
        return [run._facts(tasks.get(run.id)).row() for run in self]
