"""The folder of a job, and the environment that its files describe."""

import os
import shutil
import sys
import tempfile
import weakref
from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

from ._archive import SDK_FOLDER, Archive, pack
from ._errors import LeptonError
from ._files import StrPath, name_in
from ._http import Json
from ._options import listed
from ._script import in_library

_SETUP_FILES = ("uv.lock", "requirements.txt", "environment.yml", "environment.yaml", "setup.sh")


class Project:
    def __init__(
        self, folder: StrPath | None, include: Iterable[StrPath], setup: str | Mapping[str, Any] | None
    ) -> None:
        self.folder = None if folder is None else Path(folder).resolve()
        if self.folder and not self.folder.is_dir():
            raise LeptonError(f"There is no folder '{self.folder}'.")
        self.excluded: set[str] = set()
        self.added: dict[str, bytes | Path] = {}
        self._scratch: str | None = None
        self.sent: Json | None = None
        self._named: set[str] = set()
        for path in [include] if isinstance(include, str) else include:
            self.name(Path(self.folder or "", path))
        self._is_found = setup == "auto"
        self.setup = self._found() if self._is_found else setup
        described = {"file": self.setup} if isinstance(self.setup, str) else self.setup or {}
        self._setup_files = [Path(file) for file in listed(described.get("file"))]
        for file in [*self._setup_files, *listed(described.get("key"))]:
            self.name(Path(self.folder or "", file))

    def name(self, path: StrPath) -> str:
        """Makes a path travel even if it is ignored, and returns its name on the node."""
        name = self.name_of(path)
        if name not in self._named:
            self._named.add(name)
            self.sent = None
        return name

    def name_of(self, path: StrPath) -> str:
        if not Path(path).exists():
            raise LeptonError(f"There is no '{path}'.")
        name = name_in(self.folder, path) if self.folder else None
        if name is None:
            raise LeptonError(
                f"'{path}' lies outside the folder that is sent ({self.folder}).",
                "Copy or link it there. If the nodes have it, pass its path as text.",
            )
        return name

    def add_file(self, path: Path) -> str:
        """Lets a file travel without reading it now, and returns its name on the node."""
        if self.folder and name_in(self.folder, path):
            return self.name(path)
        name = f"items/{len(self.added)}{path.suffix if path.suffix[1:].isalnum() else ''}"
        self.add(name, path)
        return f"{SDK_FOLDER}/{name}"

    def scratch_file(self) -> Path:
        """A new name in a folder that lasts as long as the project."""
        if self._scratch is None:
            self._scratch = tempfile.mkdtemp(prefix="lepton-")
            weakref.finalize(self, shutil.rmtree, self._scratch, ignore_errors=True)
        return Path(self._scratch, str(len(os.listdir(self._scratch))))

    def add(self, name: str, content: bytes | Path) -> None:
        """Adds a file to the folder of the SDK."""
        if name not in self.added:
            self.added[name] = content
            self.sent = None

    def import_folders(self) -> list[str]:
        """Pickles name modules, so a task imports from the same folders of the project as this process."""
        folders = (path for path in sys.path if os.path.isdir(path or ".") and not in_library(path))
        names = (name_in(self.folder, path) for path in folders if self.folder)
        return [name for name in names if name and "site-packages" not in name]

    def python_path(self, own: str | None) -> str:
        """A node adds `src` beside a uv.lock only if the spec sets no PYTHONPATH, so the SDK adds it itself."""
        sources = [file.with_name("src") for file in self._setup_files if file.name == "uv.lock"]
        found = [source.as_posix() for source in sources if Path(self.folder or "", source).is_dir()]
        return ":".join([SDK_FOLDER, *([own] if own else found)])

    def pack(self) -> AbstractContextManager[Archive]:
        return pack(self.folder, self._named, self.excluded, self.added)

    def announce(self, say: Callable[[str], None]) -> None:
        if self._is_found and self.setup:
            say(f"the environment is built from {self.setup} (setup=None turns that off)")

    def _found(self) -> str | None:
        return next((name for name in _SETUP_FILES if self.folder and (self.folder / name).is_file()), None)
