"""Finds the state of the project's modules that a call can read.

A task imports these modules anew, so it lacks what the driver has changed in them. That travels beside the function.
"""

import contextlib
import enum
import functools
import sys
import types
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import _generators, _script, _unpickling
from ._files import name_in
from ._names import names_of
from ._pickling import Pickler, wrapped
from ._tags import Link

Key = tuple[int, str]


@dataclass(frozen=True)
class Variable:
    """An attribute of a module, a class or a function."""

    holder: Any
    name: str
    value: object

    @property
    def key(self) -> Key:
        return id(self.holder), self.name

    def __str__(self) -> str:
        kind = "global" if isinstance(self.holder, types.ModuleType) else "attribute"
        return f"The {kind} '{self.name}' of '{self.holder.__name__}'"


@dataclass(frozen=True)
class _Namespace:
    """Gives a copied function the globals of its module on the node, instead of a copy of them."""

    module: str

    def __reduce__(self) -> tuple[Any, ...]:
        return _unpickling.namespace, (self.module,)


class CallPickler(Pickler):
    """Notes the functions, classes and modules of the project that it meets."""

    replaces_classes = True

    def __init__(self, folder: Path | None, link: Link, imports_script: bool) -> None:
        super().__init__(link, imports_script)
        self.uses_script = False
        # The modules of the project that were met, each with its file in the folder.
        self.modules: dict[types.ModuleType, str] = {}
        # The random generators that were met, each of which becomes the same copy in every task.
        self.generators: list[object] = []
        self.sent: list[Variable] = []
        self._folder = folder
        self._files: dict[str, str | None] = {}
        self._met: dict[int, object] = {}
        self._due: deque[Variable] = deque()
        self._holders: list[Any] = []
        self._attributes: set[str] = set()
        self._computes_names = False

    def variables(self) -> Iterator[Variable]:
        """The caller pickles each variable before it asks for the next, since a value may lead to more."""
        given: set[Key] = set()
        while True:
            self._due += (one for holder in self._holders for one in self._read(holder) if one.key not in given)
            if not self._due:
                return
            while self._due:
                variable = self._due.popleft()
                if variable.key not in given:
                    given.add(variable.key)
                    self.sent.append(variable)
                    yield variable

    def generator_names(self) -> dict[int, str]:
        names = {id(value): name for name, value in self.copied_variables()}
        names.update({id(variable.value): str(variable) for variable in self.sent})
        return {id(one): names.get(id(one), _generators.UNNAMED) for one in self.generators}

    @staticmethod
    def can_be_made_again(value: object) -> bool:
        """Whether the import on a node may stand in for a value that cannot be pickled, such as a lock."""
        return not isinstance(value, (type, types.FunctionType, types.MethodType, functools.partial))

    def reducer_override(self, item: Any) -> Any:
        self._meet(item)
        if _generators.is_generator(item):
            self.generators += [] if self._singleton(item) else [item]
        return super().reducer_override(item)

    def _meet(self, item: Any) -> None:
        kind = type(item)
        is_code = kind is types.FunctionType or issubclass(kind, (type, types.ModuleType)) or wrapped(item) is not None
        if not is_code or id(item) in self._met:
            return
        self._met[id(item)] = item
        if issubclass(kind, types.ModuleType):
            if self._is_own(item.__name__):
                self._holders.append(item)
        elif issubclass(kind, type):
            self._meet_class(item)
        else:
            if kind is types.FunctionType:
                self._meet_function(item)
            self._meet(wrapped(item))

    def _meet_class(self, cls: type) -> None:
        if not self._is_own(cls.__module__) or not self.is_named(cls):
            return
        if not issubclass(cls, enum.Enum):
            self._holders.append(cls)
        for item in (*cls.__bases__, *vars(cls).values()):
            if isinstance(item, property):
                self._meet(item.fget)
                self._meet(item.fset)
            elif isinstance(item, functools.cached_property):
                self._meet(item.func)
            else:
                self._meet(item.__func__ if isinstance(item, (classmethod, staticmethod)) else item)

    def _meet_function(self, function: types.FunctionType) -> None:
        name = function.__globals__.get("__name__", "")
        module: Any = sys.modules.get(name)
        if module is None or vars(module) is not function.__globals__ or not self._is_own(name):
            return
        self.globals_ref[id(function.__globals__)] = _Namespace(name)
        names = names_of(function.__code__)
        self._attributes |= names.attributes
        self._computes_names |= names.are_computed
        for imported in names.imports:
            self._meet_import(imported, module.__package__ or "", names.attributes)
        if names.are_computed and not {"globals", "eval"}.isdisjoint(names.globals) and self._is_imported(module):
            self._meet(module)
        if not self._is_imported(module):
            # A copied function brings its globals. Plain pickle, as in a Pool, must find it by its name too.
            if vars(module).get(function.__qualname__) is function:
                self._due.append(Variable(module, function.__qualname__, function))
            return
        self._due += (Variable(module, key, vars(module)[key]) for key in names.globals if key in vars(module))
        for cell in function.__closure__ or ():
            with contextlib.suppress(ValueError):
                self._meet(cell.cell_contents)
        outer = _script.find(module, function.__qualname__)
        if (outer is function or wrapped(outer) is function) and self.is_named(outer):
            self._holders.append(function)
            defaults = {key: getattr(function, key) for key in ("__defaults__", "__kwdefaults__")}
            self._due += (Variable(function, key, value) for key, value in defaults.items() if value)

    def _meet_import(self, imported: str, package: str, attributes: frozenset[str]) -> None:
        """An import inside a function may be relative to any package above it."""
        parts = package.split(".") if package else []
        for depth in range(len(parts) + 1):
            name = ".".join(filter(None, [*parts[:depth], imported]))
            for candidate in (name, *(f"{name}.{attribute}" for attribute in sorted(attributes))):
                self._meet(sys.modules.get(candidate))

    def _read(self, holder: Any) -> Iterator[Variable]:
        is_module = isinstance(holder, types.ModuleType)
        for name, value in list(vars(holder).items()):
            is_read = name in self._attributes or (self._computes_names and not name.startswith("_"))
            is_replaced = isinstance(holder, type) and type(value) is types.FunctionType and value.__name__ != name
            is_data = is_module or is_replaced or not hasattr(type(value), "__get__")
            if is_read and is_data and not name.startswith("__"):
                yield Variable(holder, name, value)

    def _is_imported(self, module: types.ModuleType) -> bool:
        return self.imports_script or module is not sys.modules["__main__"]

    def _is_own(self, name: str) -> bool:
        if name == "__main__":
            self.uses_script = True
            return True
        if name not in self._files:
            self._files[name] = file = self._file(sys.modules.get(name))
            if file:
                self.modules[sys.modules[name]] = file
        return self._files[name] is not None

    def _file(self, module: types.ModuleType | None) -> str | None:
        """A package without `__init__.py` has only a folder."""
        if module is None or self._folder is None or _script.is_library(module):
            return None
        place = vars(module).get("__file__") or next(iter(module.__path__), None)
        return name_in(self._folder, place) if place and Path(place).exists() else None
