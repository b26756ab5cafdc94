"""Pickles by cloudpickle, and mends the cases in which its copy would behave otherwise than the original."""

import contextlib
import enum
import functools
import io
import pickle
import sys
import types
import typing
from collections.abc import Iterable, Iterator
from pathlib import Path, PosixPath, WindowsPath
from typing import Any

from . import _script, _unpickling
from ._errors import LeptonError, NotPicklable, builtin_parts, rebuilt
from ._names import names_of
from ._tags import Link, Tagged, no_link, tag_pickle

try:
    import cloudpickle
except ImportError:
    raise LeptonError(f"{sys.executable} lacks the package cloudpickle.", "Run: pip install cloudpickle") from None

CLOUDPICKLE_FOLDER = Path(cloudpickle.__file__).parent

_CACHED = type(functools.cache(int))
_ARRAY_LIBRARIES = ("numpy", "torch", "jax", "jaxlib", "tensorflow", "cupy")


class Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
    """With `imports_script`, the reader has run the script's top level, so what that defines travels by name."""

    replaces_classes = False
    copies_views = False

    def __init__(self, link: Link = no_link, imports_script: bool = False) -> None:
        self.file = io.BytesIO()
        super().__init__(self.file, protocol=5)
        self.imports_script = imports_script
        self.has_code = False
        # The functions and classes that travel with their code.
        self.copied: list[Any] = []
        self._link = link
        self._by_value = cloudpickle.list_registry_pickle_by_value()
        self._script = _script.name()
        self._singletons: dict[str, dict[int, str]] = {}

    def tagged(self) -> Tagged:
        return tag_pickle(self.file.getvalue(), _unpickling.PYTHON if self.has_code else None, self._link)

    def is_named(self, item: Any) -> bool:
        """Whether the reader finds this function or class by its module and name."""
        name, module = getattr(item, "__qualname__", ""), sys.modules.get(getattr(item, "__module__", ""))
        if module is sys.modules["__main__"] and not (self.imports_script and _script.defines(name)):
            return False
        if module is None or any(f"{module.__name__}.".startswith(f"{one}.") for one in self._by_value):
            return False
        return _script.find(module, name) is item

    def reducer_override(self, item: Any) -> Any:
        if tagged := self._link(item):
            return _unpickling.linked, (tagged,)
        if issubclass(type(item), type):
            return self._class(item)
        if type(item) is types.FunctionType:
            return self._function(item)
        if wrapped(item) is not None and self.is_named(item):
            return item.__qualname__
        return self._singleton(item) or self._instance(item) or super().reducer_override(item)

    def _function(self, function: Any) -> Any:
        if self.is_named(function):
            return NotImplemented
        outer = _script.find(sys.modules.get(function.__module__), function.__qualname__)
        if wrapped(outer) is not None and self.is_named(outer):
            while (inner := wrapped(outer)) is not None:
                if inner is function:
                    return getattr, (outer, "__wrapped__")
                outer = inner
        self.copied.append(function)
        return super().reducer_override(function)

    def _class(self, cls: Any) -> Any:
        reduced = NotImplemented if self.is_named(cls) else super().reducer_override(cls)
        if reduced is NotImplemented or len(reduced) < 6:
            return reduced
        self.copied.append(cls)
        _unpickling.complete.add(cls)
        make, arguments, state, _, _, fill = reduced
        members = {}
        if issubclass(cls, enum.Enum):
            members = {one.name: _own_attributes(one) for one in cls}
        else:
            # These must be known when the class is made, and cloudpickle sets them later.
            arguments[3]["__module__"] = cls.__module__
            arguments[3].pop("__slots__", None)
            if vars(cls).get("__slots__"):
                arguments[3]["__slots__"] = state[0].pop("__slots__", cls.__slots__)
        name = cls.__qualname__
        script = next((key[0] for key, known in _unpickling.arrived.items() if known is cls), None)
        if script is None and cls.__module__ == "__main__" and _script.find(sys.modules["__main__"], name) is cls:
            script = self._script
        if script is not None:
            # The name replaces cloudpickle's random id, so the same script gives the same pickle and the same class.
            make, arguments = _unpickling.script_class, (script, name, make, (*arguments[:-2], None, None))
        return make, arguments, (fill, state, name, members, self.replaces_classes), None, None, _unpickling.fill_class

    def _singleton(self, item: object) -> Any:
        """An object that a library holds under a name, such as `os.environ`, is the reader's own."""
        name = type(item).__module__
        if name not in self._singletons:
            module = sys.modules.get(name)
            is_library = name != "builtins" and module is not None and _script.is_library(module)
            names = dict(vars(module)) if is_library else {}
            self._singletons[name] = {id(one): key for key, one in names.items()}
        key = self._singletons[name].get(id(item))
        return key and (getattr, (sys.modules[name], key))

    def _instance(self, item: Any) -> Any:
        kind = type(item)
        if kind is types.CodeType:
            self.has_code = True
        elif kind in (PosixPath, WindowsPath):
            # The reader may run on another system, which cannot make this class.
            return Path, (item.as_posix(),)
        elif kind is io.TextIOWrapper and item not in (sys.stdout, sys.stderr):
            raise TypeError("it is an open file")
        elif kind is _CACHED:
            return _unpickling.cached, (item.__wrapped__, item.cache_parameters())
        elif kind is functools.cached_property:
            return kind, (item.func,), {"attrname": item.attrname}
        elif kind is typing.NewType and not self.is_named(item):
            return kind, (item.__name__, item.__supertype__)
        elif issubclass(kind, BaseException) and not isinstance(kind.__reduce__, types.FunctionType):
            # Plain pickle calls the class with `args`, which most constructors of exceptions do not take.
            base, arguments, attributes = builtin_parts(item)
            return (rebuilt, (kind, base, arguments, attributes)) if kind.__new__ is base.__new__ else None
        elif self.copies_views and _is_view(item) and item.shape == ():
            return self._instance(item.detach().clone())
        elif str(kind.__module__).partition(".")[0] in _ARRAY_LIBRARIES and getattr(item, "shape", None) == ():
            with contextlib.suppress(Exception):
                if type(value := item.item()) in (bool, int, float, str):
                    return _unpickling.number, (pickle.dumps(item, 5), value)
        elif self.copies_views and _is_view(item):
            return item.detach().clone().requires_grad_(item.requires_grad).__reduce_ex__(5)
        elif hasattr(kind, "_lepton_by_value"):
            return item._lepton_by_value()
        return None

    def refusal(self, error: Exception, values: Iterable[tuple[str, object]]) -> NotPicklable:
        """Names what has failed: a variable of the copied code, or else one of `values`."""
        whole = "The value"
        for name, value in (*self.copied_variables(), *values):
            whole = name
            try:
                Pickler(self._link).dump(value)
            except Exception as own:
                error = own
                break
        hint = "Create such an object inside the function, or save it and pass lp.File(path)."
        return NotPicklable(f"{whole} cannot be pickled: {str(error).rstrip('.')}.", hint, "NotPicklable")

    def copied_variables(self) -> Iterator[tuple[str, object]]:
        for item in reversed(self.copied):
            for kind, name, value in _variables(item):
                if not any(value is one or wrapped(value) is one for one in self.copied):
                    yield f"The {kind} '{name}' of '{item.__qualname__}'", value


def dump_value(value: object, link: Link, copies_views: bool = False) -> Tagged:
    """With `copies_views`, the row of a tensor travels without the rest of its storage."""
    pickler = Pickler(link, _script.is_shared())
    pickler.copies_views = copies_views
    try:
        pickler.dump(value)
    except LeptonError:
        raise
    except Exception as error:
        raise pickler.refusal(error, [(f"A {type(value).__name__}", value)]) from None
    return pickler.tagged()


def wrapped(item: object) -> Any:
    """The function that a decorator has wrapped. No `__getattr__` is asked, since some answer to every name."""
    try:
        return object.__getattribute__(item, "__dict__").get("__wrapped__") if callable(item) else None
    except (AttributeError, TypeError):
        return None


def _is_view(item: Any) -> bool:
    torch = sys.modules.get("torch")
    if torch is None or type(item) is not torch.Tensor or item.layout != torch.strided or item.is_nested:
        return False
    return bool(item.untyped_storage().nbytes() > item.numel() * item.element_size())


def _own_attributes(member: enum.Enum) -> dict[str, object]:
    return {name: value for name, value in vars(member).items() if not (name[0] == name[-1] == "_")}


def _variables(item: Any) -> Iterator[tuple[str, str, object]]:
    if isinstance(item, type):
        own = ((name, value) for name, value in vars(item).items() if not name.startswith(("__", "_abc")))
        yield from (("attribute", name, value) for name, value in own if not hasattr(value, "__get__"))
        return
    names = names_of(item.__code__).globals
    yield from (("global", name, item.__globals__[name]) for name in names if name in item.__globals__)
    for name, cell in zip(item.__code__.co_freevars, item.__closure__ or (), strict=True):
        with contextlib.suppress(ValueError):
            yield "variable", name, cell.cell_contents
    for value in (*(item.__defaults__ or ()), *(item.__kwdefaults__ or {}).values()):
        yield "default", repr(value), value
