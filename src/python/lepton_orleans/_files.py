"""Files and folders as arguments and results."""

from __future__ import annotations

import os
import posixpath
import shutil
import tempfile
from abc import ABC, abstractmethod
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import quote

from ._errors import LeptonError
from ._local_names import local_names
from ._runtime import say, scratch

if TYPE_CHECKING:
    from ._http import Connection, Json

StrPath = str | os.PathLike[str]


@dataclass(frozen=True)
class Stored:
    """The files that a region keeps under one route: the outputs of a task, or a checkpoint."""

    connection: Connection
    route: str
    files: Mapping[str, Json]
    # The task whose outputs these are; None for a checkpoint.
    task: str | None = None

    def fetch(self, name: str, target: Path) -> None:
        if name not in self.files:
            known = ", ".join(list(self.files)[:10]) or "none"
            raise LeptonError(f"There is no file '{name}'.", f"The first files are: {known}.", "NotFound")
        if link := self.files[name].get("link"):
            _link(target, link)
            return
        self.connection.download(f"{self.route}/{quote(name)}", target, self.files[name]["sha256"])
        if self.files[name].get("executable"):
            mode = target.stat().st_mode
            target.chmod(mode | (mode & 0o444) >> 2)


class _Item(ABC):
    def __init__(self, path: StrPath, stored: Stored | None = None) -> None:
        self._path = Path(path) if stored is None else None
        self._name = os.fspath(path)
        self._stored = stored

    @property
    def name(self) -> str:
        """The last part of its path."""
        return self._path.name if self._path else self._name.rpartition("/")[2]

    @property
    def path(self) -> Path:
        """Where it is on this machine. A result is first downloaded to a temporary folder."""
        if self._path is None:
            self._path = self.download(_below(Path(tempfile.mkdtemp(dir=scratch())), self.name or "outputs"))
        return self._path

    @abstractmethod
    def download(self, target: StrPath) -> Path: ...

    def __fspath__(self) -> str:
        return str(self.path)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._name!r})"


class File(_Item):
    """A file that a function takes or returns."""

    def download(self, target: StrPath = ".") -> Path:
        """Saves it under this name, or in this folder, and returns the path."""
        is_folder = os.path.isdir(target) or os.fspath(target).endswith(("/", os.sep))
        path = _below(Path(target), self.name) if is_folder else Path(target)
        if self._stored:
            self._stored.fetch(self._name, path)
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(self.path, path)
        return path

    def read_bytes(self) -> bytes:
        return self.path.read_bytes()

    def read_text(self, encoding: str = "utf-8") -> str:
        return self.path.read_text(encoding)


class Folder(_Item):
    """A folder that a function takes or returns."""

    def names(self) -> list[str]:
        """The paths of all files in it, with `/` between their parts."""
        if not self._stored:
            return sorted(p.relative_to(self.path).as_posix() for p in self.path.rglob("*") if p.is_file())
        return sorted(name for name, file in self._entries().items() if not (file.get("link") or file.get("folder")))

    def __getitem__(self, name: str) -> File:
        return File(self._prefix + name, self._stored) if self._stored else File(self.path / name)

    def download(self, target: StrPath) -> Path:
        """Saves its files, symbolic links and empty folders in this folder, and returns the path."""
        top, entries = Path(target), self._entries() if self._stored else {name: {} for name in self.names()}
        links = self._links(entries, top)
        plain = [name for name, file in entries.items() if not links.keys() & {name, self._own(file.get("via"))}]
        places = _places(top, [*plain, *links])
        top.mkdir(parents=True, exist_ok=True)
        # Links come last, and nothing is written through one.
        for name, place in places.items():
            if way := next((up for up in place.relative_to(top).parents[:-1] if (top / up).is_symlink()), None):
                raise LeptonError(f"'{name}' cannot be saved, as '{top / way}' is a link.", "Choose another folder.")
            if place.is_symlink():
                place.unlink()
            if name in links:
                _link(place, links[name])
            elif entries[name].get("folder"):
                place.mkdir(parents=True, exist_ok=True)
            else:
                self[name].download(place)
        return top

    def _entries(self) -> dict[str, Json]:
        files = self._stored.files if self._stored else {}
        return {own: file for name, file in files.items() if (own := self._own(name))}

    def _own(self, name: str | None) -> str:
        """Its path below this folder, or nothing if it lies elsewhere."""
        return name[len(self._prefix):] if name and name.startswith(self._prefix) else ""

    def _links(self, entries: dict[str, Json], top: Path) -> dict[str, str]:
        """A link that has content is made only if all that it leads to comes too. Otherwise its files are copies."""
        links, copied = {}, set()
        for name, file in entries.items():
            via, target = self._own(file.get("via")), self._own(file.get("viaTarget"))
            if not via or os.name == "nt":
                continue
            links[via] = posixpath.relpath(f"/{target}", posixpath.dirname(f"/{via}"))
            twin = entries.get(target + name[len(via):], {})
            if twin.get("sha256") != file["sha256"] or ((top / via).exists() and not (top / via).is_symlink()):
                copied.add(via)
        links = {name: target for name, target in links.items() if name not in copied}
        others = {name: file for name, file in entries.items() if self._own(file.get("via")) not in links}
        return links | {name: file["link"] for name, file in others.items() if file.get("link")}

    @property
    def _prefix(self) -> str:
        return "" if self._name == "." else self._name + "/"


def name_in(folder: Path, path: str | os.PathLike[str]) -> str | None:
    """Returns the name of a path in the archive of a folder, or None if it lies outside."""
    given = Path(os.path.abspath(path))
    for form in (given, given.parent.resolve() / given.name, given.resolve()):
        if form.is_relative_to(folder):
            return form.relative_to(folder).as_posix()
    return None


def _link(path: Path, target: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def _below(folder: Path, name: str) -> Path:
    return _places(folder, [name])[name]


def _places(folder: Path, names: list[str]) -> dict[str, Path]:
    """A task chooses the names of its files, so none may lead out of the folder."""
    for name in names:
        if {"", ".."} & set(name.split("/")):
            raise LeptonError(f"'{name}' cannot be the name of a file here.", "Download that file under another name.")
    local = local_names(names)
    if renamed := [f"'{name}' as '{local[name]}'" for name in names if local[name] != name]:
        more = f" and {len(renamed) - 3} more" if len(renamed) > 3 else ""
        say(f"renamed for this system: {', '.join(renamed[:3])}{more}")
    return {name: folder.joinpath(*local[name].split("/")) for name in names}
