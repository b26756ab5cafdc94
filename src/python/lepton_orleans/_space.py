"""The parameters of a sweep, as fields of a spec."""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ._errors import LeptonError
from ._http import Json
from ._ranking import goal_of


@dataclass(frozen=True)
class Distribution:
    kind: str
    low: float
    high: float


def uniform(low: float, high: float) -> Distribution:
    return Distribution("uniform", low, high)


def loguniform(low: float, high: float) -> Distribution:
    """Each power of ten is as likely as any other."""
    return Distribution("loguniform", low, high)


def randint(low: int, high: int) -> Distribution:
    """Whole numbers, with both ends."""
    return Distribution("randint", low, high)


@dataclass(frozen=True)
class Halving:
    """Successive halving: at `min_steps`, and each `reduction` times later, the best 1 / `reduction` go on."""

    min_steps: int = 1
    reduction: int = 3
    max_steps: int | None = None


@dataclass(frozen=True)
class Space:
    values: Mapping[str, object]
    parameters: Sequence[Mapping[str, object]] | None = None
    samples: int | None = None
    sample_seed: int | None = None
    parallel: int | None = None
    minimize: str | None = None
    maximize: str | None = None
    early_stopping: Halving | bool = False
    min_succeeded: int | None = None

    @staticmethod
    def of(values: Mapping[str, object], keywords: Mapping[str, Any]) -> "Space":
        """Parts the keywords of a sweep into its settings and its values."""
        settings = {name: value for name, value in keywords.items() if name in SETTINGS}
        return Space({**values, **{k: v for k, v in keywords.items() if k not in SETTINGS}}, **settings)

    @property
    def goal(self) -> dict[str, str] | None:
        return goal_of(self.minimize, self.maximize)

    @property
    def varied(self) -> dict[str, Any]:
        return {name: value for name, value in self.values.items() if isinstance(value, (list, range, Distribution))}

    @property
    def fixed(self) -> dict[str, object]:
        return {name: value for name, value in self.values.items() if name not in self.varied}

    @property
    def names(self) -> list[str]:
        return [*self.varied, *(self.parameters[0] if self.parameters else ())]

    @property
    def size(self) -> int:
        drawn = self.samples or math.prod(len(values) for values in self.varied.values())
        return drawn * len(self.parameters or [{}])

    def fields(self, text: Callable[[object], str]) -> Json:
        """`text` writes one value as the tasks read it."""
        self._check()
        axes = {
            name: {axis.kind: [axis.low, axis.high]} if isinstance(axis, Distribution) else [text(v) for v in axis]
            for name, axis in self.varied.items()
        }
        fields: Json = {}
        if self.samples is not None:
            fields["random"] = {"samples": self.samples, "seed": self.sample_seed or 0, "parameters": axes}
        elif axes:
            fields["grid"] = axes
        if self.parameters:
            fields["parameters"] = [{name: text(value) for name, value in one.items()} for one in self.parameters]
        if self.early_stopping:
            halving = Halving() if self.early_stopping is True else self.early_stopping
            fields["earlyStopping"] = {**(self.goal or {}), "minSteps": halving.min_steps}
            fields["earlyStopping"]["reduction"] = halving.reduction
            if halving.max_steps is not None:
                fields["earlyStopping"]["maxSteps"] = halving.max_steps
        if self.min_succeeded is not None:
            fields["minSucceeded"] = self.min_succeeded
        return fields

    def _check(self) -> None:
        drawn = [name for name, axis in self.varied.items() if isinstance(axis, Distribution)]
        if self.samples is None and (drawn or self.sample_seed is not None):
            raise LeptonError("The sweep draws at random, and does not say how often.", "Add samples=N.")
        if self.samples is not None and self.samples < 1:
            raise LeptonError(f"samples is {self.samples}.", "Draw at least one.")
        if not self.names or self.size == 0 or (self.parameters is not None and not self.parameters):
            raise LeptonError("The sweep has no runs.", "Give a list of values, a distribution, or parameters=[...].")
        if twice := self.values.keys() & (self.parameters[0] if self.parameters else {}):
            raise LeptonError(f"'{min(twice)}' is given both by itself and in parameters.", "Remove one.")
        if self.early_stopping and not self.goal:
            raise LeptonError("Early stopping needs a metric.", 'Add minimize="NAME" or maximize="NAME".')


SETTINGS = frozenset(Space.__dataclass_fields__) - {"values"}
