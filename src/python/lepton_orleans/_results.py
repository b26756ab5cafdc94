"""What a step gets of the steps before it."""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ._errors import TaskFailed
from ._files import File, Folder
from ._ranking import Facts, best_of, goal_of
from ._values import RESULT_FILE, TAG, decode, parameter_value


def read_result(outputs: Path) -> Any:
    """Returns the value of a function, or the outputs of a command."""
    if not (outputs / RESULT_FILE).exists():
        return Folder(outputs)
    value = json.loads((outputs / RESULT_FILE).read_bytes()).get("value")
    return decode(value, lambda item: (File if item[TAG] == "file" else Folder)(outputs / item["name"]))


@dataclass(frozen=True)
class Result(Facts):
    """One run of a sweep that has ended. `outputs` is None unless it succeeded."""

    outputs: Folder | None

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
        return best_of(self, goal_of(minimize, maximize) or self._goal)

    def rows(self) -> list[dict[str, Any]]:
        return [run.row() for run in self]


def read_results(path: Path, goal: dict[str, str] | None) -> Results:
    runs = (
        Result(
            run["index"],
            run["state"],
            run.get("stoppedEarly", False),
            {name: parameter_value(text) for name, text in run["parameters"].items()},
            {name: float(value) for name, value in run["metrics"].items()},
            Folder(run["outputs"]) if run.get("outputs") else None,
        )
        for run in json.loads(path.read_bytes())
    )
    return Results(runs, goal)
