"""Runs one function in a task: python -m lepton_orleans._worker CALL [STEP=PATH ...]"""

from __future__ import annotations

import inspect
import itertools
import json
import os
import sys
import traceback
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ._files import File, Folder, name_in
from ._results import read_result, read_results
from ._runtime import output_dir
from ._source import load
from ._values import RESULT_FILE, TAG, Tagged, decode, encode, parameter_value

if TYPE_CHECKING:
    from ._http import Json


def _call(call: Json, earlier: dict[str, str]) -> Any:
    def argument(item: Tagged) -> object:
        match item[TAG]:
            case "result":
                return read_result(Path(earlier[item["step"]], "0"))
            case "results":
                return read_results(Path(earlier[item["step"]]), item["goal"])
            case kind:
                return (File if kind == "file" else Folder)(os.path.abspath(item["name"]))

    args, kwargs = decode(call["args"], argument), decode(call["kwargs"], argument)
    for name in call["swept"]:
        kwargs[name] = parameter_value(os.environ["LEPTON_GRID_" + name.upper().replace(".", "_").replace("-", "_")])
    sys.argv = [call.get("file") or call["module"]]
    value = load(call)(*args, **kwargs)
    if inspect.iscoroutine(value):
        import asyncio  # Few tasks need it, and it is slow to import.

        return asyncio.run(value)
    return value


def _returned(value: object, outputs: Path) -> Any:
    numbers = itertools.count()

    def keep(item: object) -> Tagged | None:
        if not isinstance(item, (File, Folder)):
            return None
        kind = "file" if isinstance(item, File) else "folder"
        if not (item.path.is_file() if kind == "file" else item.path.is_dir()):
            raise FileNotFoundError(f"The function returned {item!r}, and there is no such {kind}.")
        name = name_in(outputs, item.path)
        if name is None:
            name = f"returned/{next(numbers)}/{item.path.resolve().name}"
            item.download(outputs / name)
        return {TAG: kind, "name": name}

    return encode(value, keep)


def _report(outputs: Path, report: Json) -> None:
    outputs.mkdir(exist_ok=True)
    partial = outputs / f"{RESULT_FILE}.new"
    partial.write_text(json.dumps(report), encoding="utf-8")
    partial.replace(outputs / RESULT_FILE)


def _traceback(error: BaseException) -> str:
    frames = error.__traceback__
    while frames and os.path.dirname(frames.tb_frame.f_code.co_filename) == os.path.dirname(__file__):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames))


def main(call: str, *earlier: str) -> int:
    outputs = output_dir().resolve()
    # A program that the function starts in another folder must find the same packages.
    if path := os.environ.get("PYTHONPATH"):
        os.environ["PYTHONPATH"] = os.pathsep.join(map(os.path.abspath, path.split(os.pathsep)))
    # A run that is stopped early never returns, and must have an output all the same.
    _report(outputs, {})
    try:
        value = _call(json.loads(call), dict(pair.split("=", 1) for pair in earlier))
        _report(outputs, {"value": _returned(value, outputs)})
    except Exception as error:
        text = _traceback(error)
        sys.stderr.write(text)
        _report(outputs, {"traceback": text})
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
