"""Keeps the changed files of the working folder as the checkpoint of a notebook or a workspace."""

from __future__ import annotations

import contextlib
import fnmatch
import json
import os
import re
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
LEFT_OUT, LARGE = CHECKPOINT / "left-out.txt", 8 << 20
# The agent has the same rules in Remakable.cs. It cannot see a working folder inside an image, so they apply here too.
OF_TOOL = re.compile(
    r"""
    (^|/)( __pycache__ | node_modules | site-packages | \.(vscode|cursor)-server | \.nv/ComputeCache | \.triton
    | \.npm | \.local/share/jupyter/runtime
    | \.cache/(pip|uv|matplotlib|fontconfig|torch/(hub|kernels)|torch_extensions|huggingface/(hub|xet)) )\Z
    """,
    re.VERBOSE,
)
OF_HUB = re.compile(r"(^|/)(models|datasets)--[^/]+\Z")
OF_VENV = {"pyvenv.cfg", "bin", "lib", "lib64", "include", "share", "etc", "man", "CACHEDIR.TAG", ".gitignore", ".lock"}
REMAKABLE = "can be made again"
CREDENTIALS = "holds credentials (to keep it, name it after a '!' in .leptonignore)"


class Entry(NamedTuple):
    mode: int
    size: int = 0
    written: int = 0
    link: str = ""


def scan(left_out: dict[str, str]) -> dict[str, Entry]:
    """Lists the working folder, and notes what it leaves out, and why."""
    found: dict[str, Entry] = {}
    folders, device = [""], os.stat(".").st_dev
    own = {os.path.relpath(os.path.realpath(path)) for path in (CHECKPOINT, OUTPUTS)}
    while folders:
        folder, children = folders.pop(), []
        with noting(left_out, folder):
            children = os.listdir(folder or ".")
        if folder and is_remakable(folder[:-1], set(children)):
            del found[folder[:-1]]
            left_out[folder] = REMAKABLE
            continue
        parts = OF_VENV.intersection(children) if "pyvenv.cfg" in children else set()
        left_out.update((folder + part, REMAKABLE) for part in parts)
        for name in (folder + child for child in children if child not in parts and folder + child not in own):
            with noting(left_out, name):
                state = os.lstat(name)
                if stat.S_ISREG(state.st_mode):
                    found[name] = Entry(state.st_mode, state.st_size, state.st_mtime_ns)
                elif stat.S_ISLNK(state.st_mode):
                    found[name] = Entry(state.st_mode, link=relative(name, os.readlink(name)))
                elif stat.S_ISDIR(state.st_mode) and state.st_dev == device:
                    found[name] = Entry(stat.S_IFDIR | 0o755)
                    folders.append(name + "/")
                else:
                    left_out[name] = "another file system, a pipe, a socket or a device"
    return found


def is_remakable(folder: str, names: set[str]) -> bool:
    if OF_TOOL.search(folder) or "conda-meta" in names or (OF_HUB.search(folder) and {"blobs", "snapshots"} <= names):
        return True
    return names <= OF_VENV if "pyvenv.cfg" in names else "CACHEDIR.TAG" in names


def relative(link: str, target: str) -> str:
    """The next job has another path, so an absolute link within the folder would lead nowhere."""
    is_within = os.path.isabs(target) and Path.cwd() in Path(target).parents
    return os.path.relpath(target, os.path.dirname(os.path.abspath(link))) if is_within else target


@contextlib.contextmanager
def noting(left_out: dict[str, str], name: str) -> Iterator[None]:
    try:
        yield
    except FileNotFoundError:
        pass
    except OSError as error:
        left_out[name] = error.strerror or "cannot be read"


def sentences(left_out: dict[str, str]) -> list[str]:
    lines = []
    for why in sorted(set(left_out.values())):
        names = sorted(ascii(name) for name, reason in left_out.items() if reason == why)
        lines.append(f"{why}: {', '.join(names[:10])}" + (f" and {len(names) - 10} more" if len(names) > 10 else ""))
    return lines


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


def is_seen_by_agent() -> bool:
    """Whether the working folder is the task's own, and not one of its image or of a volume."""
    return OUTPUTS.resolve().with_name("work") in (Path.cwd(), *Path.cwd().parents)


def remove(path: Path) -> None:
    """Removes a file, a link or an empty folder."""
    with contextlib.suppress(OSError):
        path.rmdir() if stat.S_ISDIR(path.lstat().st_mode) else path.unlink()


class Changes:
    """Mirrors what differs from the original working folder into the task's checkpoint."""

    def __init__(self) -> None:
        self.given: dict[str, str] = {}
        self.original = scan(self.given)
        self.left_out: list[str] = []
        self.is_ending = False
        self.committed_at = 0.0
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

    def save_last(self) -> None:
        """It interrupts the copy of a large file, because a stop leaves little time."""
        self.is_ending = True
        self.save(is_last=True)

    def save(self, *, is_last: bool = False) -> None:
        with self.lock, self.reporting("the checkpoint"):
            if self.is_ending and not is_last:
                return
            left_out: dict[str, str] = {}
            present = scan(left_out)
            names = [name for name, entry in present.items() if self.original.get(name) != entry]
            changed = {name: present[name] for name in self.without_credentials(names, present, left_out)}
            before = dict(self.kept), self.deleted, self.left_out
            self.deleted = sorted(self.original.keys() - present.keys())
            for name in sorted(self.kept, reverse=True):
                if name not in changed or stat.S_IFMT(changed[name].mode) != stat.S_IFMT(self.kept[name].mode):
                    del self.kept[name]
                    remove(COPIES / name)
            for name in sorted(changed, key=lambda name: changed[name].size):
                if self.is_ending and not is_last:
                    break
                if self.kept.get(name) != changed[name]:
                    with noting(left_out, name):
                        self.copy(name, changed[name], is_last=is_last)
            self.left_out = sentences({name: why for name, why in left_out.items() if name not in self.given})
            for line in self.left_out:
                self.tell(f"Not kept, {line}")
            if before != (self.kept, self.deleted, self.left_out):
                self.commit()

    def without_credentials(self, names: list[str], present: dict[str, Entry], left_out: dict[str, str]) -> list[str]:
        """The whole team can download a checkpoint."""
        patterns, others = included(), []
        for name in names:
            entry = present[name]
            if name not in self.judged or self.judged[name][0] != entry:
                self.judged[name] = entry, stat.S_ISREG(entry.mode) and holds_credentials(name, name, entry.size)
            if self.judged[name][1] and not is_included(name, patterns):
                left_out[name] = CREDENTIALS
            else:
                others.append(name)
        return others

    def copy(self, name: str, entry: Entry, *, is_last: bool) -> None:
        if stat.S_ISREG(entry.mode):
            remove(DRAFT)
            if entry.size > LARGE and is_seen_by_agent() and (is_last or shutil.disk_usage(".").free < 4 * entry.size):
                # The agent uploads what the link leads to, which takes neither time nor space here.
                DRAFT.symlink_to(os.path.abspath(name))
            elif entry.size <= LARGE:
                shutil.copyfile(name, DRAFT)
            elif not self.copy_large(name, is_last=is_last):
                return
            if name in self.kept and os.stat(name).st_mtime_ns != entry.written and name.endswith(".ipynb"):
                # Half a notebook cannot be opened, so the previous copy stays until the next save.
                return
            shutil.rmtree(COPIES / name, ignore_errors=True)
            (COPIES / name).parent.mkdir(parents=True, exist_ok=True)
            DRAFT.replace(COPIES / name)
        self.kept[name] = entry

    def copy_large(self, name: str, *, is_last: bool) -> bool:
        """Returns False if it was interrupted."""
        if time.monotonic() - self.committed_at > 5:
            # A kill during this copy must not lose the smaller files.
            self.commit()
        with open(name, "rb") as source, open(DRAFT, "wb") as target:
            while chunk := source.read(LARGE):
                if self.is_ending and not is_last:
                    return False
                target.write(chunk)
        return True

    def commit(self) -> None:
        self.committed_at = time.monotonic()
        remove(DRAFT)
        original = {name: self.original[name] for name in (*self.kept, *self.deleted) if name in self.original}
        COPIES.mkdir(exist_ok=True)
        DRAFT.write_text(json.dumps({"kept": self.kept, "deleted": self.deleted, "original": original}))
        DRAFT.replace(STATE)
        DRAFT.write_text("".join(f"{line}\n" for line in self.left_out))
        DRAFT.replace(LEFT_OUT)
        DRAFT.write_text(json.dumps({"files": [COPIES.name, STATE.name, LEFT_OUT.name]}))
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
