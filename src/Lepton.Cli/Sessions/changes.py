"""Keeps the changed files of the working folder as the checkpoint of a notebook or a workspace."""

from __future__ import annotations

import contextlib
import fnmatch
import json
import os
import shutil
import stat
import threading
import time
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from lepton_orleans._credentials import holds_credentials

OUTPUTS = Path(os.environ["LEPTON_OUTPUT_DIR"])
CHECKPOINT = Path(os.environ["CHECKPOINT_DIR"])
COPIES, STATE, DRAFT = CHECKPOINT / "files", CHECKPOINT / "changes.json", CHECKPOINT / "draft"
MOST_BYTES, MOST_FILES, LARGE = 4 << 30, 20_000, 8 << 20
# In a container the working folder may be HOME, whose .local then holds JupyterLab's token.
SKIPPED = {".cache", ".local", ".ipynb_checkpoints", "__pycache__", "node_modules", ".vscode-server", ".cursor-server"}


class Entry(NamedTuple):
    mode: int
    size: int = 0
    written: int = 0
    link: str = ""


def scan() -> dict[str, Entry]:
    """Lists the working folder, without caches, Python environments and other file systems."""
    found, folders, device = {}, [""], os.stat(".").st_dev
    own = {os.path.relpath(os.path.realpath(path)) for path in (CHECKPOINT, OUTPUTS)}
    while folders:
        folder, children = folders.pop(), []
        with contextlib.suppress(OSError):
            children = os.listdir(folder or ".")
        for name in (folder + child for child in children if child not in SKIPPED):
            with contextlib.suppress(OSError):
                state = os.lstat(name)
                if stat.S_ISREG(state.st_mode):
                    found[name] = Entry(state.st_mode, state.st_size, state.st_mtime_ns)
                elif stat.S_ISLNK(state.st_mode):
                    found[name] = Entry(state.st_mode, link=os.readlink(name))
                elif stat.S_ISDIR(state.st_mode) and state.st_dev == device and name not in own and not is_env(name):
                    found[name] = Entry(stat.S_IFDIR | 0o755)
                    folders.append(name + "/")
    return found


def is_env(folder: str) -> bool:
    return any(os.path.exists(f"{folder}/{mark}") for mark in ("pyvenv.cfg", "conda-meta"))


def included() -> list[str]:
    """Returns the patterns of the `!` rules in the working folder's .leptonignore."""
    with contextlib.suppress(OSError):
        lines = Path(".leptonignore").read_text(errors="replace").splitlines()
        return [line[1:].strip().strip("/") for line in lines if line.startswith("!")]
    return []


def is_included(name: str, patterns: list[str]) -> bool:
    """As in an upload, a rule must match the file itself, or the hidden folder that holds it."""
    folder = os.path.dirname(name)
    paths = [name, folder] if os.path.basename(folder).startswith(".") else [name]
    return any(
        fnmatch.fnmatchcase(path if "/" in pattern else os.path.basename(path), pattern)
        for pattern in patterns
        for path in paths
    )


def remove(path: Path) -> None:
    """Removes a file, a link or an empty folder."""
    with contextlib.suppress(OSError):
        path.rmdir() if stat.S_ISDIR(path.lstat().st_mode) else path.unlink()


class Changes:
    """Mirrors what differs from the original working folder into the task's checkpoint."""

    def __init__(self) -> None:
        self.original = scan()
        self.kept: dict[str, Entry] = {}
        self.deleted: list[str] = []
        self.told: set[str] = set()
        self.judged: dict[str, tuple[Entry, bool]] = {}
        self.lock = threading.Lock()

    def restore(self) -> None:
        """A --workdir may outlive the attempt, so what was written there since is left alone."""
        if not STATE.exists():
            return
        state, present = json.loads(STATE.read_text()), dict(self.original)
        self.kept, self.deleted = {name: Entry(*entry) for name, entry in state["kept"].items()}, state["deleted"]
        self.original = {name: entry for name, entry in present.items() if name not in self.kept}
        self.original.update((name, Entry(*entry)) for name, entry in state["original"].items())
        for name in sorted(present.keys() & {*self.deleted, *self.kept}, reverse=True):
            is_older = name in self.kept and present[name].written < self.kept[name].written
            if is_older or present[name][1:] == self.original.get(name, ())[1:]:
                remove(Path(name))
        for name, entry in sorted(self.kept.items()):
            if os.path.lexists(name):
                continue
            # A failure ends the attempt, which leaves the checkpoint as it is.
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            if entry.link:
                os.symlink(entry.link, name)
            elif stat.S_ISDIR(entry.mode):
                os.mkdir(name)
            elif (COPIES / name).is_file():
                shutil.copyfile(COPIES / name, name)
                os.chmod(name, stat.S_IMODE(entry.mode))
                os.utime(name, ns=(entry.written, entry.written))

    def save_often(self) -> None:
        while True:
            began = time.monotonic()
            self.save()
            time.sleep(min(60, max(5, 10 * (time.monotonic() - began))))

    def save(self) -> None:
        with self.lock, self.reporting("the checkpoint"):
            present = scan()
            changed, deleted = self.within_limits(present), sorted(self.original.keys() - present.keys())
            if (changed, deleted) == (self.kept, self.deleted):
                return
            self.deleted = deleted
            for name in sorted(self.kept, reverse=True):
                if name not in changed or stat.S_IFMT(changed[name].mode) != stat.S_IFMT(self.kept[name].mode):
                    del self.kept[name]
                    remove(COPIES / name)
            for name, entry in changed.items():
                if self.kept.get(name) != entry:
                    with self.reporting(ascii(name)):
                        self.copy(name, entry)
            self.commit()

    def within_limits(self, present: dict[str, Entry]) -> dict[str, Entry]:
        """Notebooks and code come first, and then the smallest files."""
        names = [name for name, entry in present.items() if self.original.get(name) != entry]
        names = self.without_credentials(names, present)
        names.sort(key=lambda name: (not name.endswith((".ipynb", ".py")), present[name].size, name))
        size = 0
        for count, name in enumerate(names):
            size += present[name].size
            if size > MOST_BYTES or count == MOST_FILES:
                self.tell(f"{name!a} and larger files are not kept: the limit is 4 GiB in {MOST_FILES:,} files.")
                del names[count:]
                break
        return {name: present[name] for name in names}

    def without_credentials(self, names: list[str], present: dict[str, Entry]) -> list[str]:
        """The whole team can download a checkpoint."""
        patterns, others = included(), []
        for name in names:
            entry = present[name]
            if name not in self.judged or self.judged[name][0] != entry:
                self.judged[name] = entry, stat.S_ISREG(entry.mode) and holds_credentials(name, name, entry.size)
            if self.judged[name][1] and not is_included(name, patterns):
                self.tell(f"{name!a} holds credentials, and is not kept. Name it after a '!' in .leptonignore.")
            else:
                others.append(name)
        return others

    def copy(self, name: str, entry: Entry) -> None:
        if entry.size > LARGE:
            # A kill during this copy must not lose the smaller files.
            self.commit()
        if stat.S_ISREG(entry.mode):
            shutil.copyfile(name, DRAFT)
            if name in self.kept and os.stat(name).st_mtime_ns != entry.written and name.endswith(".ipynb"):
                # Half a notebook cannot be opened, so the previous copy stays until the next save.
                return
            shutil.rmtree(COPIES / name, ignore_errors=True)
            (COPIES / name).parent.mkdir(parents=True, exist_ok=True)
            DRAFT.replace(COPIES / name)
        self.kept[name] = entry

    def commit(self) -> None:
        original = {name: self.original[name] for name in (*self.kept, *self.deleted) if name in self.original}
        COPIES.mkdir(exist_ok=True)
        DRAFT.write_text(json.dumps({"kept": self.kept, "deleted": self.deleted, "original": original}))
        DRAFT.replace(STATE)
        DRAFT.write_text(json.dumps({"files": [COPIES.name, STATE.name]}))
        DRAFT.replace(CHECKPOINT / "manifest.json")

    def archive(self) -> None:
        draft = OUTPUTS / ".notebooks-draft"
        with self.lock, zipfile.ZipFile(draft, "w", strict_timestamps=False) as archive:
            for name, entry in sorted(self.kept.items()):
                shown = os.fsencode(name).decode(errors="backslashreplace")
                with self.reporting(ascii(name)):
                    if entry.link:
                        link = zipfile.ZipInfo(shown)
                        link.external_attr = entry.mode << 16
                        archive.writestr(link, os.fsencode(entry.link))
                    else:
                        method = zipfile.ZIP_STORED if entry.size > LARGE else zipfile.ZIP_DEFLATED
                        archive.write(name, shown, method, compresslevel=1)
        draft.replace(OUTPUTS / "notebooks.zip")

    @contextlib.contextmanager
    def reporting(self, what: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            self.tell(f"{what} is not kept: {error.strerror}.")

    def tell(self, message: str) -> None:
        if message not in self.told:
            self.told.add(message)
            print(message, flush=True)
