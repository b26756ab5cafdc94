"""Packs a function or class with its arguments, at the submit. `_loading` is the other side."""

import contextlib
import hashlib
import inspect
import linecache
import os
import sys
import types
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import _script
from ._archive import SDK_FOLDER
from ._errors import LeptonError, NotPicklable
from ._files import File, Folder, name_in
from ._loading import PACKAGES, outline
from ._pickling import CLOUDPICKLE_FOLDER
from ._project import Project
from ._runtime import scratch
from ._script import name_of
from ._state import CallPickler, Key
from ._tags import TAG, Blob, Link, Tagged, no_link
from ._unpickling import PYTHON
from ._values import NotPlain, plain

# A larger call is not packed a second time for other versions of Python.
_LARGEST_PORTABLE = 8 << 20


def pack_call(
    function: Callable[..., Any],
    args: Sequence[object],
    kwargs: Mapping[str, object],
    project: Project,
    link: Link = no_link,
    variables: Iterable[str] = (),
    copied_generators: Callable[[dict[int, str]], None] | None = None,
) -> dict[str, Any]:
    """Returns the call as JSON. Large pickles, cloudpickle and the files that it needs are added to `project`.

    `link` encodes the arguments that stand for results of earlier steps. `variables` names the step's own
    environment variables and secrets. `copied_generators` gets the names of the random generators that travel, by id.
    """

    def own_link(item: object) -> Tagged | None:
        if type(item) is Blob:
            return {TAG: "file", "name": save(project, item.data)}
        if isinstance(item, (File, Folder)):
            return {TAG: "file" if isinstance(item, File) else "folder", "name": project.name(item.path)}
        return link(item)

    _require_importable(function, project.folder)
    _add_cloudpickle(project)
    call: dict[str, Any] = {"function": name_of(function), "python": PYTHON}
    given: tuple[Sequence[object], Mapping[str, object]] | None = (args, kwargs)
    with contextlib.suppress(NotPlain):
        call["arguments"], given = plain([list(args), dict(kwargs)], own_link), None
    try:
        pickler = _pickle(function, given, project.folder, own_link, imports_script=False)
    except NotPicklable:
        # The top level of a script with a main guard runs on the node, and makes its lock or client again.
        file = _script.path()
        if not (file and project.folder and name_in(project.folder, file) and _script.is_guarded()):
            raise
        pickler = _pickle(function, given, project.folder, own_link, imports_script=True)
        call["importsScript"] = True
    call["pickle"] = pickler.tagged()
    if copied_generators and pickler.generators:
        copied_generators(pickler.generator_names())
    script = _script.path() if pickler.uses_script else None
    inside = name_in(project.folder, script) if script and project.folder else None
    if pickler.uses_script:
        package = sys.modules["__main__"].__package__
        call["script"] = {"file": inside or _script.name(), "package": package, "cells": _cells(pickler)}
    if script and inside and _script.is_guarded():
        project.name(script)
        call["script"]["runs"] = True
        if pickler.file.tell() <= _LARGEST_PORTABLE and not pickler.imports_script:
            with contextlib.suppress(NotPicklable):
                portable = _pickle(function, given, project.folder, own_link, imports_script=True)
                call.update({} if portable.has_code else {"portable": portable.tagged()})
    call["path"] = list(dict.fromkeys([*_roots(pickler.modules, project), *project.import_folders()]))
    call["variables"] = sorted(variables)
    call["argv"] = sys.argv
    call["folders"] = [str(project.folder or ""), str(scratch()) if _names_scratch(pickler) else ""]
    return call


def save(project: Project, data: bytes) -> str:
    """Lets the bytes travel with the folder, and returns their path on the node."""
    name = f"values/{hashlib.sha256(data).hexdigest()}"
    project.add(name, data)
    return f"{SDK_FOLDER}/{name}"


def _pickle(
    function: object,
    given: tuple[Sequence[object], Mapping[str, object]] | None,
    folder: Path | None,
    link: Link,
    imports_script: bool,
) -> CallPickler:
    """Writes the function with its arguments, then each variable, and then None. They share their objects."""
    resources: set[Key] = set()
    while True:
        pickler, variable = CallPickler(folder, link, imports_script), None
        try:
            pickler.dump((function, given))
            for variable in pickler.variables():
                is_sent = variable.key not in resources
                value = variable.value if is_sent else outline(variable.value)
                pickler.dump((variable.holder, variable.name, is_sent, value))
            pickler.dump(None)
        except LeptonError:
            raise
        except Exception as error:
            if variable is None:
                args, kwargs = given or ((), {})
                arguments = [(f"The argument {key!r}", one) for key, one in (*enumerate(args, 1), *kwargs.items())]
                raise pickler.refusal(error, [*arguments, (f"'{name_of(function)}'", function)]) from None
            if variable.key in resources or not pickler.can_be_made_again(variable.value):
                raise pickler.refusal(error, [(str(variable), variable.value)]) from None
            resources.add(variable.key)
        else:
            return pickler


def _require_importable(function: Any, folder: Path | None) -> None:
    module = sys.modules.get(getattr(function, "__module__", ""))
    file = getattr(module, "__file__", None)
    if not module or not file or module is sys.modules["__main__"] or _script.is_library(module):
        return
    is_named = inspect.unwrap(_script.find(module, getattr(function, "__qualname__", ""))) is inspect.unwrap(function)
    if is_named and not (folder and name_in(folder, file)):
        raise LeptonError(
            f"'{name_of(function)}' is defined in {file}, outside the folder that is sent ({folder}).",
            "Start Python in the folder of your project, or give lp.job(folder=...).",
        )


def _roots(modules: Mapping[types.ModuleType, str], project: Project) -> list[str]:
    """Makes the modules travel even if they are ignored, and returns the folders from which they are imported."""
    roots = []
    for module, file in modules.items():
        parts = file.split("/")
        depth = module.__name__.count(".") + 1 + (parts[-1] == "__init__.py")
        if depth > len(parts):
            message = f"{project.folder} lies inside the package of '{module.__name__}'."
            raise LeptonError(message, "Send the folder above the package.")
        if file.endswith(".py"):
            project.name(f"{project.folder}/{file}")
        roots.append("/".join(parts[:-depth]) or ".")
    return roots


def _cells(pickler: CallPickler) -> dict[str, str]:
    """The source of a notebook's cells, for tracebacks."""
    files = (item.__code__.co_filename for item in pickler.copied if isinstance(item, types.FunctionType))
    cells = {file: "".join(linecache.getlines(file)) for file in files if not os.path.isfile(file)}
    return {file: text for file, text in cells.items() if text}


def _names_scratch(pickler: CallPickler) -> bool:
    """Whether a global may hold `lp.output_dir()` or the like. The folder's name differs in each process."""
    return bool(scratch.cache_info().currsize) and scratch().name.encode() in pickler.file.getvalue()


def _add_cloudpickle(project: Project) -> None:
    """A pickle needs the version of cloudpickle that has written it."""
    for path in CLOUDPICKLE_FOLDER.glob("*.py"):
        if (name := f"{PACKAGES}/cloudpickle/{path.name}") not in project.added:
            project.add(name, path.read_bytes())
