"""Loads in a task the call that `_packing` has packed."""

import linecache
import os
import sys
import types
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from . import _script
from ._errors import LeptonError
from ._node_values import is_of_node
from ._runtime import say
from ._tags import Follow
from ._unpickling import PYTHON, Unpickler
from ._values import decode

# This folder beside the SDK's copy holds cloudpickle. Commands do not see it, and keep their own version.
PACKAGES = "packages"

_MISSING = object()


def load_call(call: Mapping[str, Any], follow: Follow) -> tuple[Callable[..., Any], list[Any], dict[str, Any]]:
    """Returns the function or class, and its arguments. It replaces `__main__`, so a process calls it once."""
    packed = _choose(call)
    sys.path[:0] = [*map(os.path.abspath, call["path"]), str(Path(__file__).parent.parent / PACKAGES)]
    sys.argv = call["argv"]
    # A program that the function starts in another folder must find the same packages.
    if path := os.environ.get("PYTHONPATH"):
        os.environ["PYTHONPATH"] = os.pathsep.join(map(os.path.abspath, path.split(os.pathsep)))
    _script.importing.append(f"The module of '{call['function']}'")
    try:
        main = _begin_script(call, is_needed=packed is not call["pickle"] or "importsScript" in call)
        imported = dict(main)
        unpickler = Unpickler(packed, follow)
        function, given = unpickler.load()
        while variable := unpickler.load():
            _restore(variable, call)
    finally:
        _script.importing.pop()
    for name, own in imported.items():
        if main[name] is not own and (name == "__file__" or is_of_node(main, name, own, main[name], call)):
            main[name] = own
    args, kwargs = given or decode(call["arguments"], follow)
    return function, list(args), dict(kwargs)


def _choose(call: Mapping[str, Any]) -> Any:
    """Code is pickled as bytecode, which only one version of Python can run."""
    if call["python"] == PYTHON:
        return call["pickle"]
    versions = f"'{call['function']}' was submitted from Python {call['python']}, and this task has Python {PYTHON}."
    if "python" in call["pickle"] and "portable" not in call:
        raise LeptonError(
            f"{versions} Its code travels as bytecode, so they must be the same.",
            f'Ask for it with lp.job(setup={{"file": "requirements.txt", "python": "{call["python"]}"}}) or '
            "lp.job(python=PATH), or import the function from a module.",
            "PythonMismatch",
        )
    say(f"{versions} The function is imported from its file.")
    return call.get("portable", call["pickle"])


def _begin_script(call: Mapping[str, Any], is_needed: bool) -> dict[str, Any]:
    script = call.get("script", {})
    main = _script.begin(script.get("file"), script.get("package"))
    sources = dict(script.get("cells", {}))
    if os.path.isfile(script.get("file", "")):
        # The code of the script names its file as it is on the driver.
        sources[os.path.join(call["folders"][0], script["file"])] = "".join(linecache.getlines(main["__file__"]))
    for file, text in sources.items():
        linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    if is_needed:
        _script.share()
    try:
        if script.get("runs"):
            _script.run(main)
    except (Exception, SystemExit) as error:
        if is_needed:
            raise
        say(f"the top level of {script['file']} has stopped with {error!r}. The function has its globals all the same.")
    return main


def outline(value: object, depth: int = 4) -> object:
    """The plain data in a value. An object of a library, such as a lock or a client, stands for its type alone."""
    if value is None or isinstance(value, (str, bytes, int, float)):
        return repr(value)
    module = sys.modules.get(type(value).__module__)
    is_own = module is not None and not _script.is_library(module)
    holds_data = is_own or type(value).__name__ in ("Namespace", "SimpleNamespace")
    parts = getattr(value, "__dict__", None) if holds_data and not isinstance(value, (Mapping, list, tuple)) else value
    if depth and isinstance(parts, Mapping):
        return [(outline(key, 0), outline(part, depth - 1)) for key, part in parts.items()]
    if depth and isinstance(parts, (list, tuple)):
        return [outline(part, depth - 1) for part in parts]
    return type(value).__name__


def _restore(variable: tuple[Any, str, bool, Any], call: Mapping[str, Any]) -> None:
    """Of an object that cannot be pickled, `value` is the outline, and the import must have made its like."""
    holder, name, is_sent, value = variable
    own = vars(holder).get(name, _MISSING)
    if not is_sent:
        if outline(own) != value:
            message = f"'{holder.__name__}.{name}' cannot be pickled, and its import makes another value than it had."
            raise LeptonError(message, "Create it when its module is imported, or in the function.", "NotPicklable")
    elif own is not value and not (
        isinstance(holder, types.ModuleType) and is_of_node(vars(holder), name, own, value, call)
    ):
        setattr(holder, name, value)
