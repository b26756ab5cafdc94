"""What a step gets of the steps before it."""

import contextlib
import json
import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._errors import LeptonError, TaskFailed
from ._files import File, Folder
from ._ranking import Facts, goal_of, no_best, require_goal
from ._values import RESULT_FILE, TAG, decode, parameter_value


def read_result(outputs: Path) -> Any:
    """Returns the value of a function, or the outputs of a command."""
    if not (outputs / RESULT_FILE).exists():
        return Folder(outputs)
    return _read(outputs, "value")


def _read(outputs: Path, key: str) -> Any:
    value = json.loads((outputs / RESULT_FILE).read_bytes()).get(key)
    return decode(value, lambda item: (File if item[TAG] == "file" else Folder)(outputs / item["name"]))


@dataclass(frozen=True)
class Result(Facts):
    """One run of a sweep that has ended. `outputs` is None unless it succeeded."""

    outputs: Folder | None
    diverged: bool = field(default=False, repr=False)

    def result(self) -> Any:
        """Returns what the function returned; None if it was stopped early."""
        if self.outputs is None:
            raise TaskFailed(f"Run {self.index} has no result: it ended as {self.state}.", state=self.state)
        return read_result(self.outputs.path)


class Results(list[Result]):
    """A sweep as the argument of a later step: all its runs, also those that failed."""

    def __init__(self, runs: Iterable[Result], goal: dict[str, str] | None = None) -> None:
        super().__init__(runs)
        self._goal = goal

    def succeeded(self) -> list[Result]:
        return [run for run in self if run.state == "Succeeded"]

    def best(self, *, minimize: str | None = None, maximize: str | None = None) -> Result:
        """A task has no key to ask the server, so its node says which runs have diverged."""
        goal = require_goal(goal_of(minimize, maximize) or self._goal)
        metric, sign = goal["metric"], 1 if goal["goal"] == "minimize" else -1
        sound = [run for run in self.succeeded() if not run.diverged]
        if not (sound := [run for run in sound if math.isfinite(run.metrics.get(metric, math.nan))]):
            raise no_best(self, metric)
        return min(sound, key=lambda run: (run.stopped_early, sign * run.metrics[metric]))

    def rows(self) -> list[dict[str, Any]]:
        return [run.row() for run in self]


def read_results(path: Path, goal: dict[str, str] | None) -> Results:
    return Results(map(_result, json.loads(path.read_bytes())), goal)


def _result(run: dict[str, Any]) -> Result:
    params = {name: parameter_value(text) for name, text in run["parameters"].items()}
    metrics = {name: float(value) for name, value in run["metrics"].items()}
    outputs = Folder(run["outputs"]) if run.get("outputs") else None
    if outputs:
        with contextlib.suppress(FileNotFoundError, LeptonError):
            params.update(_read(outputs.path, "params") or {})
    # An agent of 0.2.0 does not say which runs have diverged.
    diverged = run.get("diverged", any("loss" in k.lower() and not math.isfinite(v) for k, v in metrics.items()))
    return Result(run["index"], run["state"], run.get("stoppedEarly", False), params, metrics, outputs, diverged)
