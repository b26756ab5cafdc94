"""What a step gets of the steps before it."""

import contextlib
import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._errors import LeptonError, TaskFailed
from ._files import File, Folder
from ._ranking import Facts, goal_of, no_best, require_goal
from ._tags import TAG
from ._values import RESULT_FILE, decode, parameter_value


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
    ranks: dict[str, dict[str, float]] = field(default_factory=dict, repr=False)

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
        """The run that ranks first in `lepton compare`. A task has no key, so its node supplies the ranks."""
        goal = require_goal(goal_of(minimize, maximize) or self._goal)
        metric, direction = goal["metric"], goal["goal"]
        if not (ranked := [run for run in self if metric in run.ranks.get(direction, {})]):
            raise no_best(self, metric)
        return min(ranked, key=lambda run: run.ranks[direction][metric])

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
    return Result(run["index"], run["state"], run.get("stoppedEarly", False), params, metrics, outputs, run["ranks"])
