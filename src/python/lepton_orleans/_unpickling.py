"""Loads the pickles of `_pickling`, which name the public functions of this module."""

import base64
import functools
import importlib
import io
import pickle
import sys
import weakref
from collections.abc import Callable, Mapping
from typing import Any

from . import _script
from ._errors import LeptonError
from ._tags import Follow, Tagged

PYTHON = "{}.{}".format(*sys.version_info) + ("" if sys.implementation.name == "cpython" else " (not CPython)")

# The classes that this process has defined or loaded. A result must not replace their methods by copies.
complete: weakref.WeakSet[type] = weakref.WeakSet()
# The classes of scripts that arrived in a pickle, by script and name.
arrived: dict[tuple[str, str], type] = {}


class Unpickler(pickle.Unpickler):
    def __init__(self, tagged: Tagged, follow: Follow) -> None:
        if (python := tagged.get("python", PYTHON)) != PYTHON:
            raise LeptonError(
                f"The pickle holds code for Python {python}, and {sys.executable} is Python {PYTHON}.",
                f"Use Python {python} here, or define its functions and classes in a module.",
                "PythonMismatch",
            )
        content = tagged["of"]
        data = base64.b64decode(content) if isinstance(content, str) else follow(content).read_bytes()
        super().__init__(io.BytesIO(data))
        self._follow = follow

    def find_class(self, module: str, name: str) -> Any:
        return self._follow if (module, name) == (__name__, linked.__name__) else super().find_class(module, name)


def load(tagged: Tagged, follow: Follow) -> Any:
    try:
        return Unpickler(tagged, follow).load()
    except LeptonError:
        raise
    except Exception as error:
        message = f"The value cannot be unpickled here: {type(error).__name__}: {error}."
        raise LeptonError(message, "Both sides need the packages of its classes.", "NotUnpicklable") from error


def linked(link: Tagged) -> Any:
    """Stands in a pickle for the `follow` of its reader."""
    raise pickle.UnpicklingError(f"Only Lepton can read the {link!r} in this pickle.")


def namespace(module: str) -> dict[str, Any]:
    return vars(importlib.import_module(module))


def script_class(script: str, name: str, make: Callable[..., type], arguments: tuple[Any, ...]) -> type:
    """A process that runs the same script uses its own class of that name."""
    main, is_same = sys.modules["__main__"], script == _script.name()
    own = _script.find(main, name) if is_same else None
    if isinstance(own, type) and own.__module__ == "__main__":
        complete.add(own)
        return own
    if (script, name) not in arrived:
        arrived[script, name] = make(*arguments)
        if is_same and own is None and "." not in name:
            setattr(main, name, arrived[script, name])
    return arrived[script, name]


def fill_class(cls: Any, given: tuple[Callable[[type, Any], None], Any, str, Mapping[str, Any], bool]) -> None:
    """`replaces` lets the class of a call replace what the import of the script has made."""
    fill, state, name, members, replaces = given
    if cls not in complete or (replaces and not members):
        complete.add(cls)
        fill(cls, state)
        cls.__qualname__ = name
        for member, attributes in members.items():
            vars(cls[member]).update(attributes)


def number(pickled: bytes, value: object) -> object:
    """The number of an array library becomes a built-in one where that library, or its GPU, is missing."""
    try:
        return pickle.loads(pickled)
    except (ImportError, RuntimeError):
        return value


def cached(function: Callable[..., Any], parameters: Mapping[str, Any]) -> object:
    return functools.lru_cache(**parameters)(function)
