"""Answers the items of a map: python -m lepton_orleans._map_worker CALL [NAME=VALUE ...]"""

import contextlib
import json
import os
import sys
import traceback
import types
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ._errors import LeptonError
from ._items import StoredObject, line_of, no_files
from ._loading import load_call
from ._sigterm import unwinding_at_sigterm
from ._values import Follow, decode
from ._worker import encode_error, follower, read_call, traceback_of


class _Handler:
    """A function gets the arguments with each item. A class gets them once, and its instance gets the items."""

    def __init__(self, call: Mapping[str, Any], follow: Follow) -> None:
        target, args, kwargs = load_call(call, follow)
        is_class = isinstance(target, type)
        self._call = target(*args, **kwargs) if is_class else lambda item: target(item, *args, **kwargs)
        readers: dict[str, Callable[[Any], Any]] = {
            "plain": lambda item: item,
            "encoded": lambda item: decode(item, follow),
            "object": lambda item: StoredObject(**{**item, "path": Path(item["path"])}),
        }
        self._read = readers[call["items"]]
        self._loop: Any = None

    def answer(self, request: Mapping[str, Any]) -> str:
        try:
            if "item" in request:
                result = line_of(self._run(self._read(request["item"])), no_files)
                return f'{{"index":{request["index"]},"result":{result}}}\n'
            results = self._batch([self._read(item) for item in request["items"]])
            return f'{{"index":{request["index"]},"results":[{",".join(results)}]}}\n'
        except Exception as error:
            return _failure(request["index"], error)

    def _batch(self, items: list[Any]) -> list[str]:
        results = self._run(items)
        if isinstance(results, (str, bytes, Mapping)) or not hasattr(results, "__iter__"):
            raise LeptonError(f"A batch needs one result for each item, and this is a {type(results).__name__}.")
        # Iterating over a data frame gives the names of its columns.
        rows = (row for _, row in results.iterrows()) if hasattr(results, "iterrows") else results
        return [line_of(row, no_files) for row in rows]

    def _run(self, argument: object) -> Any:
        value = self._call(argument)
        if not isinstance(value, types.CoroutineType):
            return value
        import asyncio  # Few workers need it, and it is slow to import.

        self._loop = self._loop or asyncio.new_event_loop()
        return self._loop.run_until_complete(value)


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
                answers.write(handler.answer(json.loads(line)))
                answers.flush()


if __name__ == "__main__":
    main(*sys.argv[1:])
