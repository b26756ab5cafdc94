"""The facts and the goal of a sweep's runs, for the driver and for a later step alike."""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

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


def goal_of(minimize: str | None, maximize: str | None) -> dict[str, str] | None:
    if minimize and maximize:
        raise LeptonError("A sweep has one goal.", "Give minimize or maximize, not both.")
    metric = minimize or maximize
    return {"metric": metric, "goal": "minimize" if minimize else "maximize"} if metric else None


def require_goal(goal: dict[str, str] | None) -> dict[str, str]:
    if not goal:
        raise LeptonError("The sweep names no metric.", 'Call best(minimize="NAME") or best(maximize="NAME").')
    return goal


def no_best(runs: Sequence[Facts], metric: str) -> LeptonError:
    if any(run.state == "Succeeded" and math.isfinite(run.metrics.get(metric, math.nan)) for run in runs):
        return LeptonError(f"Every run with '{metric}' has diverged: its loss is not finite.", "Look at rows().")
    names = ", ".join(sorted({name for run in runs for name in run.metrics})) or "none"
    return LeptonError(f"No run succeeded with a finite '{metric}'.", f"The reported metrics are: {names}.")
