"""The parameters of a sweep, as fields of a spec."""

from __future__ import annotations

import enum
import math
import re
import types
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Any

from ._errors import LeptonError
from ._ranking import goal_of
from ._values import NotPlain, parameter_text, simplified

if TYPE_CHECKING:
    from ._http import Json

# A longer array is more likely data than an axis.
_LONGEST_ARRAY_AXIS = 100
_LONGEST_LABEL = 200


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
    """Successive halving: at `min_steps`, and each `reduction` times later, the best 1 / `reduction` continue."""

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
    def of(values: Mapping[str, object], keywords: Mapping[str, Any]) -> Space:
        """Parts the keywords of a sweep into its settings and its values."""
        settings = {name: value for name, value in keywords.items() if name in SETTINGS}
        return Space({**values, **{k: v for k, v in keywords.items() if k not in SETTINGS}}, **settings)

    @property
    def goal(self) -> dict[str, str] | None:
        return goal_of(self.minimize, self.maximize)

    @cached_property
    def varied(self) -> dict[str, Any]:
        axes = {name: _axis(name, value) for name, value in self.values.items()}
        return {name: axis for name, axis in axes.items() if axis is not None}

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

    def labelled(self) -> dict[str, dict[str, object]]:
        """The values that no text holds exactly, by their parameter and a label that stands for them in the spec."""
        axes = {name: axis for name, axis in self.varied.items() if not isinstance(axis, Distribution)}
        for one in self.parameters or []:
            for name in one.keys() - self.varied.keys():
                axes.setdefault(name, []).append(one[name])
        return {name: labels for name in self.names if (labels := _labels(axes.get(name, [])))}

    def fields(self, text: Callable[[str, object], str]) -> Json:
        """`text` writes one value of a parameter as the tasks read it."""
        self._check()
        axes = {
            name: {axis.kind: [axis.low, axis.high]}
            if isinstance(axis, Distribution)
            else [text(name, value) for value in axis]
            for name, axis in self.varied.items()
        }
        fields: Json = {}
        if self.samples is not None:
            fields["random"] = {"samples": self.samples, "seed": self.sample_seed or 0, "parameters": axes}
        elif axes:
            fields["grid"] = axes
        if self.parameters:
            fields["parameters"] = [{name: text(name, v) for name, v in one.items()} for one in self.parameters]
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


def _axis(name: str, value: Any) -> Any:
    """Returns None for a value that is the same in all runs."""
    if isinstance(value, (list, range, Distribution)):
        return value
    if type(value).__module__ != "numpy" or getattr(value, "ndim", None) != 1:
        return None
    if len(value) > _LONGEST_ARRAY_AXIS:
        raise LeptonError(
            f"'{name}' is an array of {len(value):,} values, which may be an axis or data.",
            f"To vary it, give list({name}). To give it to all runs, use parameters=[{{'{name}': {name}}}].",
        )
    return list(value)


def _labels(values: Sequence[object]) -> dict[str, object]:
    taken, others = set(), {}
    for value in values:
        try:
            taken.add(parameter_text(value))
        except NotPlain:
            others[id(value)] = value
    labels: dict[str, object] = {}
    for value in others.values():
        label = _label(value)
        labels[f"{label} #{len(labels) + 1}" if label in taken or label in labels else label] = value
    return labels


def _label(value: object) -> str:
    """A number stays a number, so that lists and charts sort by it. An address would differ in each process."""
    if isinstance(value, enum.Enum):
        return f"{type(value).__name__}.{value.name}"
    if getattr(value, "shape", None) == ():
        value = simplified(value)
    text = value.__name__ if isinstance(value, (type, types.FunctionType)) else repr(value)
    words = re.sub(" at 0x[0-9a-f]+", "", text).encode(errors="replace").decode().split()
    return "".join(filter(str.isprintable, " ".join(words)[:_LONGEST_LABEL])).strip() or type(value).__name__


SETTINGS = frozenset(Space.__dataclass_fields__) - {"values"}
