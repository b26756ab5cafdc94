"""Runs one function in a task: python -m lepton_orleans._worker CALL [NAME=VALUE ...]"""

import contextlib
import fnmatch
import json
import os
import sys
import traceback
import types
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ._errors import LeptonError
from ._files import File, Folder, name_in
from ._items import ITEMS_FILE, no_files, write_items
from ._loading import load_call
from ._results import read_result, read_results
from ._runtime import output_dir, say
from ._sigterm import unwinding_at_sigterm
from ._tables import library_of
from ._tags import TAG, Blob, Follow, Tagged
from ._threads import bound_wait
from ._values import RESULT_FILE, decode, encode, parameter_value

_LARGEST_PARAMETERS = 65_536


def follower(given: Mapping[str, str]) -> Follow:
    """`given` holds the path of each earlier step."""
    folder = os.getcwd()

    def follow(item: Tagged) -> object:
        match item[TAG]:
            case "result":
                return read_result(Path(given[item["step"]], "0"))
            case "results":
                return read_results(Path(given[item["step"]]), item["goal"])
            case "map":
                with open(given[item["step"]], "rb") as lines:
                    return [decode(json.loads(line)["result"]) for line in lines]
            case kind:
                return (File if kind == "file" else Folder)(os.path.abspath(os.path.join(folder, item["name"])))

    return follow


class _Outputs:
    """The output folder, with the report that the driver reads."""

    def __init__(self) -> None:
        self.folder = output_dir().resolve()
        self._report: dict[str, Any] = {}
        self._links: dict[Path, Tagged] = {}
        self._blobs = 0
        # A run that is stopped early never returns, and must have an output all the same.
        self.report()
        self._began = (self.folder / RESULT_FILE).stat().st_mtime_ns
        self._work = Path.cwd()

    def report(self, **fields: object) -> None:
        self._report.update(fields)
        self.folder.mkdir(exist_ok=True)
        partial = self.folder / f"{RESULT_FILE}.new"
        partial.write_text(json.dumps(self._report), encoding="utf-8")
        partial.replace(self.folder / RESULT_FILE)

    def link(self, item: object) -> Tagged | None:
        if type(item) is Blob:
            self._blobs += 1
            name = f"lepton-value-{self._blobs}.pickle"
            (self.folder / name).write_bytes(item.data)
            return {TAG: "file", "name": name}
        if not isinstance(item, (File, Folder)):
            return None
        kind, path = "file" if isinstance(item, File) else "folder", item.path.resolve()
        if not (path.is_file() if kind == "file" else path.is_dir()):
            raise LeptonError(f"The function returned {item!r}, and there is no such {kind}.")
        if path not in self._links:
            inside = name_in(self.folder, item.path)
            if inside is None:
                inside = f"returned/{len(self._links)}/{path.name}"
                item.download(self.folder / inside)
            self._links[path] = {TAG: kind, "name": inside}
        return self._links[path]

    def name_lost_files(self, patterns: list[str]) -> None:
        """The node also keeps the files of the working folder that `patterns` name."""
        lost = [
            name
            for name in self._written()
            if not any(fnmatch.fnmatch(name, form) for one in patterns for form in (one, one.replace("**/", "")))
        ]
        if lost:
            shown = ", ".join(lost[:5]) + (f" and {len(lost) - 5:,} more" if len(lost) > 5 else "")
            say(f"these files are deleted with the working folder: {shown}. To keep one, save it in lp.output_dir().")

    def _written(self) -> Iterator[str]:
        kept = {self.folder, *self._links}
        for parent, folders, files in os.walk(self._work):
            if Path(parent) in kept:
                folders.clear()
                continue
            folders[:] = sorted(name for name in folders if name != "__pycache__" and not name.startswith("."))
            for path in (Path(parent, name) for name in sorted(files)):
                with contextlib.suppress(OSError):
                    state = path.lstat()
                    if min(state.st_mtime_ns, state.st_ctime_ns) >= self._began and path not in kept:
                        yield path.relative_to(self._work).as_posix()


def _call(call: Mapping[str, Any], given: Mapping[str, str], outputs: _Outputs) -> Any:
    function, args, kwargs = load_call(call, follower(given))
    labelled = {}
    for name in call["swept"]:
        # The call holds the values that have no exact text, by their labels.
        text, values = given[f"grid.{name}"], kwargs.get(name, {})
        kwargs[name] = values[text] if text in values else parameter_value(text)
        labelled.update({name: values[text]} if text in values else {})
    if labelled:
        with contextlib.suppress(LeptonError):
            if len(json.dumps(params := encode(labelled))) <= _LARGEST_PARAMETERS:
                outputs.report(params=params)
    value = function(*args, **kwargs)
    if isinstance(value, types.CoroutineType):
        import asyncio  # Few tasks need it, and it is slow to import.

        return asyncio.run(value)
    return value


def traceback_of(error: BaseException) -> str:
    """Leaves out the frames of the SDK above the user's code."""
    frames = error.__traceback__
    while frames and os.path.dirname(frames.tb_frame.f_code.co_filename) == os.path.dirname(__file__):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames))


def encode_error(error: Exception) -> Any:
    """Returns None if the exception cannot travel. Its traceback still does, as text."""
    for attributes in (dict(vars(error)), {}):
        vars(error).clear()
        vars(error).update(attributes)
        with contextlib.suppress(Exception):
            return encode(error)
    return None


def read_call(text: str) -> Any:
    """A long call lies in a file, whose path follows an @."""
    return json.loads(Path(text[1:]).read_bytes() if text.startswith("@") else text)


def _keep_items(value: Any, outputs: _Outputs) -> Any:
    """Writes the items for a later map. Returns the value, or the items of an iterator as a list."""
    if isinstance(value, (str, bytes)) or not (isinstance(value, Iterable) or library_of(value)):
        raise LeptonError(f"A later step maps over this result, and a {type(value).__name__} has no items.")
    value = list(value) if isinstance(value, Iterator) else value
    with (outputs.folder / ITEMS_FILE).open("w", encoding="ascii") as file:
        write_items(value, file, no_files)
    return value


def main(text: str, *pairs: str) -> int:
    call, given = read_call(text), dict(pair.split("=", 1) for pair in pairs)
    outputs = _Outputs()
    try:
        with unwinding_at_sigterm():
            value = _call(call, given, outputs)
            value = _keep_items(value, outputs) if ITEMS_FILE in given else value
        outputs.report(value=encode(value, outputs.link))
    except Exception as error:
        trace = traceback_of(error)
        sys.stderr.write(trace)
        outputs.report(traceback=trace, error=encode_error(error))
        if call.get("noRetry"):
            say('an exception is retried only if retry.on names it: retry={"max": 2, "on": ["exitNonZero"]}')
        return 1
    finally:
        outputs.name_lost_files(call["outputs"])
    return 0


if __name__ == "__main__":
    sys.exit(bound_wait(main(*sys.argv[1:])))
