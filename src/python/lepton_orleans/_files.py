"""Files and folders as arguments and results."""

from __future__ import annotations

import os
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
        return sorted(name[len(self._prefix):] for name in self._stored.files if name.startswith(self._prefix))

    def __getitem__(self, name: str) -> File:
        return File(self._prefix + name, self._stored) if self._stored else File(self.path / name)

    def download(self, target: StrPath) -> Path:
        """Saves its files in this folder, and returns the path."""
        places = _places(Path(target), self.names())
        Path(target).mkdir(parents=True, exist_ok=True)
        for name, place in places.items():
            self[name].download(place)
        return Path(target)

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
