"""The progress bar of a map."""

import sys
import time

from ._http import Json

_WIDTH = 24


class Bar:
    """It is drawn only for a terminal or a notebook."""

    def __init__(self, name: str, is_quiet: bool) -> None:
        self._name = name[:16]
        self._is_shown = not is_quiet and (sys.stderr.isatty() or "ipykernel" in sys.modules)
        self._first: tuple[float, int] | None = None
        self._length = 0

    def draw(self, progress: Json) -> None:
        total, done, now = progress.get("total"), progress["succeeded"] + progress["failed"], time.monotonic()
        if not self._is_shown or not total:
            return
        text = f"{self._name} [{'#' * (_WIDTH * done // total):<{_WIDTH}}] {done:,}/{total:,}"
        if progress["failed"]:
            text += f", {progress['failed']:,} failed"
        if self._first and done > self._first[1] and now > self._first[0]:
            text += f", {(done - self._first[1]) / (now - self._first[0]):,.0f}/s"
        self._first = self._first or ((now, done) if done else None)
        self._write(text[:79])

    def clear(self) -> None:
        if self._length:
            self._write("")

    def _write(self, text: str) -> None:
        print(f"\r{text:<{self._length}}\r{text}", end="", file=sys.stderr, flush=True)
        self._length = len(text)
