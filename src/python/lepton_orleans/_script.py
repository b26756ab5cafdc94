"""The script of this process: where its guard is, what it defines, and how a task runs its top level."""

import ast
import os
import site
import sys
import sysconfig
import types
from functools import cache, reduce
from pathlib import Path
from typing import Any

from ._errors import LeptonError

# multiprocessing runs a script under this name too, so its guard stays closed.
_IMPORTED = "__mp_main__"

importing: list[str] = []
_shared: list[bool] = []


def path() -> str | None:
    """A notebook and a prompt have none."""
    file = getattr(sys.modules["__main__"], "__file__", None)
    return os.path.abspath(file) if file and os.path.isfile(file) else None


def name() -> str:
    return os.path.basename(getattr(sys.modules["__main__"], "__file__", None) or "")


def name_of(function: object) -> str:
    """A partial is named after its function, and another callable object after its class."""
    return str(getattr(function, "__name__", None) or name_of(getattr(function, "func", type(function))))


def find(module: object, qualified: str) -> Any:
    return reduce(lambda holder, part: getattr(holder, part, None), qualified.split("."), module)


def is_library(module: types.ModuleType) -> bool:
    file = vars(module).get("__file__")
    if module.__name__ == "__main__":
        return False
    if module.__name__.partition(".")[0] in (__package__, "cloudpickle"):
        return True
    return in_library(file) if file else "__path__" not in vars(module)


def in_library(place: str) -> bool:
    return (os.path.realpath(place) + os.sep).startswith(_libraries())


def is_guarded() -> bool:
    """Whether the script's top level can run again without reaching the line that now submits."""
    file, main = path(), vars(sys.modules["__main__"])
    guards = [node for node in statements(file) if _is_guard(node)] if file else []
    frame: types.FrameType | None = sys._getframe()
    while frame and not (frame.f_globals is main and frame.f_code.co_name == "<module>"):
        frame = frame.f_back
    return any(not frame or node.lineno <= frame.f_lineno <= (node.end_lineno or 0) for node in guards)


def defines(qualified: str) -> bool:
    """Whether the script's top level defines this function or class, whatever its options are."""
    file, kinds = path(), (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
    top = qualified.partition(".")[0]
    return bool(file and any(isinstance(node, kinds) and node.name == top for node in statements(file)))


def is_shared() -> bool:
    """Whether this task names the script's classes in its result, since their code would not fit the driver."""
    return bool(_shared)


def share() -> None:
    _shared.append(True)


def begin(file: str | None, package: str | None) -> dict[str, Any]:
    """Replaces `__main__` by an empty module for the driver's script, and returns its globals."""
    main = sys.modules["__main__"] = sys.modules[_IMPORTED] = types.ModuleType("__main__")
    main.__package__ = package
    if file:
        main.__file__ = os.path.abspath(file)
    return vars(main)


def run(main: dict[str, Any]) -> None:
    """Runs the top level for its effects on libraries, such as seeds and logging."""
    main["__name__"] = _IMPORTED
    try:
        exec(compile(Path(main["__file__"]).read_bytes(), main["__file__"], "exec", dont_inherit=True), main)
    finally:
        main["__name__"] = "__main__"
        _rename(main)


def refuse_while_importing() -> None:
    if importing:
        raise LeptonError(
            f"{importing[0]} submits a job when a task imports it.",
            'Put the lines that submit under: if __name__ == "__main__":',
        )


def statements(file: str) -> list[ast.stmt]:
    try:
        return _parsed(file, os.stat(file).st_mtime_ns)
    except (OSError, SyntaxError, ValueError):
        return []


@cache
def _parsed(file: str, _changed: int) -> list[ast.stmt]:
    return ast.parse(Path(file).read_bytes()).body


@cache
def _libraries() -> tuple[str, ...]:
    folders = (sysconfig.get_path("stdlib"), *site.getsitepackages(), site.getusersitepackages())
    return tuple(os.path.realpath(folder) + os.sep for folder in folders)


def _is_guard(node: ast.stmt) -> bool:
    tests = ("__name__ == '__main__'", "'__main__' == __name__")
    return isinstance(node, ast.If) and ast.unparse(node.test) in tests


def _rename(names: Any) -> None:
    for item in list(names.values()):
        own = vars(item) if issubclass(type(item), type) else {}
        if own.get("__module__") == _IMPORTED or (type(item) is types.FunctionType and item.__module__ == _IMPORTED):
            item.__module__ = "__main__"
            _rename(own)
