"""A function travels by name: this module finds the name, and on the node the function."""

from __future__ import annotations

import importlib
import importlib.util
import inspect
import os
import site
import sys
import sysconfig
from collections.abc import Callable
from functools import reduce
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ._errors import LeptonError
from ._files import name_in

if TYPE_CHECKING:
    from ._http import Json

_importing: list[str] = []


def locate(function: Callable[..., Any], folder: Path | None) -> Json:
    name = getattr(function, "__qualname__", "<no name>")
    module = sys.modules.get(function.__module__)
    file = getattr(module, "__file__", None)
    if "<" in name or inspect.ismethod(function) or module is None or not file or not os.path.isfile(file):
        raise LeptonError(
            f"'{name}' cannot be imported by a task.",
            "Define it at the top level of a .py file. From a notebook, import it from such a file.",
        )
    spec = module.__spec__
    libraries = (sysconfig.get_path("stdlib"), *site.getsitepackages(), site.getusersitepackages())
    if spec and any(name_in(Path(library).resolve(), file) for library in libraries):
        return {"function": name, "module": spec.name}
    inside = name_in(folder, file) if folder else None
    if not inside:
        raise LeptonError(
            f"'{name}' is defined in {file}, outside the folder that is sent ({folder}).",
            "Start Python in the folder of your project, or give lp.job(folder=...).",
        )
    if not spec:
        return {"function": name, "file": inside, "root": inside.rpartition("/")[0]}
    parts = inside.split("/")
    depth = spec.name.count(".") + 1 + (parts[-1] == "__init__.py")
    if depth > len(parts):
        raise LeptonError(f"{folder} lies inside the package of '{spec.name}'.", "Send the folder above the package.")
    return {"function": name, "file": inside, "root": "/".join(parts[:-depth]), "module": spec.name}


def load(source: Json) -> Any:
    if "root" in source:
        sys.path.insert(0, os.path.abspath(source["root"]))
    _importing.append(source.get("file") or source["module"])
    try:
        module = importlib.import_module(source["module"]) if "module" in source else _script(source["file"])
    finally:
        _importing.pop()
    return reduce(getattr, source["function"].split("."), module)


def refuse_while_importing() -> None:
    if _importing:
        raise LeptonError(
            f"{_importing[0]} submits a job when a task imports it.",
            'Put the lines that submit under: if __name__ == "__main__":',
        )


def _script(file: str) -> Any:
    name = Path(file).stem
    spec = importlib.util.spec_from_file_location(f"_{name}" if name in sys.modules else name, os.path.abspath(file))
    if spec is None or spec.loader is None:
        raise LeptonError(f"'{file}' cannot be imported.", "Give it the ending .py.")
    sys.modules[spec.name] = module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
