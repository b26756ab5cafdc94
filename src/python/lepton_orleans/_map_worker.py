"""Answers the items of a map: python -m lepton_orleans._map_worker CALL [NAME=VALUE ...]"""

import contextlib
import functools
import itertools
import json
import os
import sys
import traceback
import types
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ._errors import LeptonError
from ._items import COMPACT, StoredObject, line_of, no_files
from ._loading import load_call
from ._sigterm import unwinding_at_sigterm
from ._tables import library_of, rows_of
from ._tags import TAG, Follow
from ._values import decode
from ._worker import encode_error, follower, read_call, traceback_of

_SCALARS = {type(None), bool, int, float, str}


class _Handler:
    """A function gets the arguments with each item. A class gets them once, and its instance gets the items."""

    def __init__(self, call: Mapping[str, Any], follow: Follow) -> None:
        target, args, kwargs = load_call(call, follow)
        is_class = isinstance(target, type)
        self._call = target(*args, **kwargs) if is_class else lambda item: target(item, *args, **kwargs)
        readers: dict[str, Callable[[Any], Any]] = {
            "plain": lambda item: item,
            "typed": lambda item: item,
            "encoded": lambda item: decode(item, follow),
            "object": lambda item: StoredObject(**{**item, "path": Path(item["path"])}),
        }
        self._read = readers[call["items"]]
        self._loop: Any = None
        self._is_plain = call["items"] in ("plain", "typed")
        self._is_typed, self._is_published = call["items"] == "typed", call.get("isPublished", False)

    def answer(self, line: str) -> str:
        try:
            request = json.loads(line, object_hook=_cells().read if self._is_typed and TAG in line else None)
            if "item" in request:
                result = self._line(self._run(self._read(request["item"])))
                return f'{{"index":{request["index"]},"result":{result}}}\n'
            items = request["items"] if self._is_plain else [self._read(item) for item in request["items"]]
            return f'{{"index":{request["index"]},"results":{self._batch(items)}}}\n'
        except Exception as error:
            return _failure(json.loads(line)["index"], error)

    def _line(self, result: object) -> str:
        return COMPACT.encode(_cells().published(result)) if self._is_published else line_of(result, no_files)

    def _batch(self, items: list[Any]) -> str:
        results = self._run(items)
        library = library_of(results)
        if isinstance(results, (str, bytes, Mapping)) or not (library or hasattr(results, "__iter__")):
            raise LeptonError(f"A batch needs one result for each item, and this is a {type(results).__name__}.")
        rows = list(rows_of(results))
        names = results.index.tolist() if library == "pandas" and not self._is_published else None
        if _are_flat(rows) and _are_flat(names or []):
            with contextlib.suppress(ValueError):
                named = names and [{TAG: "row", "name": name, "of": row} for name, row in zip(names, rows, strict=True)]
                return COMPACT.encode(named or rows)
        lines = [self._line(row) for row in rows]
        for at, name in enumerate(names or []):
            lines[at] = f'{{"{TAG}":"row","name":{self._line(name)},"of":{lines[at]}}}'
        return f"[{','.join(lines)}]"

    def _run(self, argument: object) -> Any:
        value = self._call(argument)
        if not isinstance(value, types.CoroutineType):
            return value
        import asyncio  # Few workers need it, and it is slow to import.

        self._loop = self._loop or asyncio.new_event_loop()
        return self._loop.run_until_complete(value)


def _are_flat(rows: list[Any]) -> bool:
    """Whether JSON keeps all rows exactly. It runs no Python code for a row, as a batch may have many."""
    if (kinds := set(map(type, rows))) != {dict}:
        return kinds <= _SCALARS
    keys, values = set().union(*rows), itertools.chain.from_iterable(map(dict.values, rows))
    return TAG not in keys and set(map(type, keys)) <= {str} and set(map(type, values)) <= _SCALARS


@functools.cache
def _cells() -> types.ModuleType:
    from . import _cells as module  # Few workers need it, and it is slow to import.

    return module


def _failure(index: int, error: Exception) -> str:
    details = {"traceback": traceback_of(error), "error": encode_error(error)}
    text = traceback.format_exception_only(type(error), error)[-1].strip().encode(errors="replace").decode()
    with contextlib.suppress(ValueError):
        return json.dumps({"index": index, "error": text, "details": details}, allow_nan=False) + "\n"
    return json.dumps({"index": index, "error": text}) + "\n"


def main(text: str, *pairs: str) -> None:
    with unwinding_at_sigterm():
        handler = _Handler(read_call(text), follower(dict(pair.split("=", 1) for pair in pairs)))
        # The agent leases items once the pipes are open, so no item waits for a model that is loading.
        with (
            open(os.environ["LEPTON_MAP_REQUESTS"], encoding="utf-8", newline="\n") as requests,
            open(os.environ["LEPTON_MAP_ANSWERS"], "w", encoding="ascii") as answers,
        ):
            for line in requests:
                answers.write(handler.answer(line))
                answers.flush()


if __name__ == "__main__":
    main(*sys.argv[1:])
