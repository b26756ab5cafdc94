"""Ranks the runs of a sweep, for the driver and for a later step alike."""

import math
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, TypeVar

from ._errors import LeptonError


@dataclass(frozen=True)
class Facts:
    index: int
    state: str
    stopped_early: bool
    params: dict[str, Any]
    metrics: dict[str, float]

    def row(self) -> dict[str, Any]:
        """A name that is taken gets `param.` or `metric.` before it."""
        row: dict[str, Any] = {"index": self.index, "state": self.state, "stopped_early": self.stopped_early}
        for prefix, values in (("param.", self.params), ("metric.", self.metrics)):
            row.update({prefix * (name in row) + name: value for name, value in values.items()})
        return row


F = TypeVar("F", bound=Facts)


def goal_of(minimize: str | None, maximize: str | None) -> dict[str, str] | None:
    if minimize and maximize:
        raise LeptonError("A sweep has one goal.", "Give minimize or maximize, not both.")
    metric = minimize or maximize
    return {"metric": metric, "goal": "minimize" if minimize else "maximize"} if metric else None


def best_of(runs: Iterable[F], goal: dict[str, str] | None) -> F:
    """Ranks by the last value. A run that was stopped early wins only if no other has that metric."""
    if not goal:
        raise LeptonError("The sweep names no metric.", 'Call best(minimize="NAME") or best(maximize="NAME").')
    metric, sign = goal["metric"], 1 if goal["goal"] == "minimize" else -1
    every = list(runs)
    ranked = [run for run in every if run.state == "Succeeded" and math.isfinite(run.metrics.get(metric, math.nan))]
    if not ranked:
        names = ", ".join(sorted({name for run in every for name in run.metrics})) or "none"
        raise LeptonError(f"No run succeeded with a finite '{metric}'.", f"The reported metrics are: {names}.")
    return min(ranked, key=lambda run: (run.stopped_early, sign * run.metrics[metric]))
