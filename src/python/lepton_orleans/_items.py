"""The items of a map, as the fields of a spec."""

from __future__ import annotations

import glob
import json
import os
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import IO, TYPE_CHECKING, Any

from ._errors import LeptonError, NotPicklable
from ._files import File, Folder, StrPath
from ._tables import library_of, rows_of
from ._tags import TAG, Link, Tagged
from ._values import NotPlain, plain

if TYPE_CHECKING:
    from ._project import Project

# A step whose result is mapped over also writes it into this output.
ITEMS_FILE = "lepton-items.jsonl"

COMPACT = json.JSONEncoder(allow_nan=False, separators=(",", ":"))


@dataclass(frozen=True)
class Source:
    """Items that workers read themselves. `field` is their field in the `map` of a spec."""

    field: str
    place: str
    columns: tuple[str, ...] | None = None
    separator: str | None = None
    keep_empty_rows: bool = False


@dataclass(frozen=True)
class StoredObject:
    """An object of a bucket, which lies at `path` while the function runs. `open()` takes it as it is."""

    key: str
    uri: str
    size: int
    path: Path

    def __fspath__(self) -> str:
        return str(self.path)


def lines(file: StrPath, *, json: bool = False) -> Source:
    """The lines of a local file or of an object such as `s3://corpus/rows.txt`, as text or parsed as JSON."""
    return Source("jsonLines" if json else "lines", os.fspath(file))


def csv(
    source: StrPath,
    *,
    columns: Iterable[str] | None = None,
    separator: str | None = None,
    keep_empty_rows: bool = False,
) -> Source:
    """The records of a CSV file, folder, object, prefix or pattern. The function gets a dict of strings for each.

    The separator is detected unless it is given. Rows of separators alone are skipped unless they are kept.
    """
    return replace(_table("csv", source, columns), separator=separator, keep_empty_rows=keep_empty_rows)


def parquet(source: StrPath, *, columns: Iterable[str] | None = None) -> Source:
    """The rows of a Parquet file, folder, object, prefix or pattern. The function gets a dict for each."""
    return _table("parquet", source, columns)


def objects(prefix: str) -> Source:
    """The objects below a prefix such as `s3://corpus/books/`. The function gets a `StoredObject` for each."""
    return Source("objects", prefix)


def line_of(value: object, link: Link) -> str:
    """JSON has no NaN or infinity, so a value that holds one is pickled."""
    try:
        return COMPACT.encode(plain(value, link))
    except (ValueError, NotPlain):
        from . import _pickling

        return COMPACT.encode(_pickling.dump_value(value, link, copies_views=True))


def write_items(items: object, file: IO[str], link: Link) -> None:
    for index, item in enumerate(rows_of(items)):
        try:
            file.write(line_of(item, link) + "\n")
        except NotPicklable as error:
            raise NotPicklable(f"Item {index}: {error}", code=error.code) from None


def no_files(item: object) -> None:
    if isinstance(item, (File, Folder)):
        raise LeptonError(f"{item!r} cannot pass between the steps of a map.", "Pass its content, or use a bucket.")


def fields_of(items: object, project: Project) -> tuple[dict[str, Any], str]:
    """Returns the source in a spec, and how a worker reads each item: plain, typed, encoded or as an object."""
    if type(items) is int:
        return {"count": items}, "plain"
    if isinstance(items, range) and (items.start, items.step) == (0, 1):
        return {"count": len(items)}, "plain"
    if isinstance(items, Source):
        is_remote = items.field == "objects" or re.match(r"[A-Za-z][A-Za-z0-9]+:|\$\{", items.place)
        fields: dict[str, Any] = {items.field: items.place if is_remote else _sent(items, project)}
        if items.columns is not None:
            fields["columns"] = list(items.columns)
        if items.separator is not None:
            fields["separator"] = "tab" if items.separator == "\t" else items.separator
        if items.keep_empty_rows:
            fields["keepEmptyRows"] = True
        if items.field == "parquet":
            return {**fields, "typed": True}, "typed"
        return fields, "object" if items.field == "objects" else "plain"
    if isinstance(items, (str, bytes, os.PathLike)) or not (isinstance(items, Iterable) or library_of(items)):
        sources = "lp.lines(FILE), lp.csv(FILE), lp.parquet(FILE) or lp.objects(PREFIX)"
        raise TypeError(f"map() takes an iterable, a count, {sources}, not {items!r}.")

    def link(item: object) -> Tagged | None:
        if isinstance(item, (File, Folder)):
            return {TAG: "file" if isinstance(item, File) else "folder", "name": project.name(item.path)}
        return None

    path = project.scratch_file()
    with path.open("w", encoding="ascii") as file:
        write_items(items, file, link)
    return {"jsonLines": project.add_file(path)}, "encoded"


def _table(field: str, source: StrPath, columns: Iterable[str] | None) -> Source:
    names = None if columns is None else (columns,) if isinstance(columns, str) else tuple(columns)
    return Source(field, os.fspath(source), names)


def _sent(source: Source, project: Project) -> str:
    path = Path(source.place)
    if source.field in ("csv", "parquet") and not path.is_file():
        if path.is_dir():
            return project.name(path)
        if "*" in source.place and (matches := glob.glob(source.place.replace("[", "[[]"), recursive=True)):
            folder = next(parent for parent in path.parents if "*" not in str(parent))
            for match in matches:
                project.name(match)
            return Path(project.name_of(folder), path.relative_to(folder)).as_posix()
    if not path.is_file():
        raise LeptonError(f"There is no file '{source.place}'.")
    return project.add_file(path.resolve())
