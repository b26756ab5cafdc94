"""Keeps the working folders of two members alike, in place of Slurm's shared file system."""

from __future__ import annotations

import contextlib
import os
import re
import stat
import threading
from collections.abc import Callable, Iterator

from link import Link, Message, say

Version = tuple[int, ...]
CHUNK = 1 << 20


def places(work: str) -> dict[str, str]:
    """The paths that differ from member to member."""
    own = {name: path for name, path in os.environ.items() if name.startswith("LEPTON_") and path.startswith("/")}
    return {**own, "programs": os.path.dirname(__file__), "real": os.path.realpath(work), "work": work}


def translator(theirs: dict[str, str], ours: dict[str, str]) -> Callable[[str], str]:
    """Replaces the paths of another member in a text."""
    paths = {path: ours[name] for name, path in theirs.items() if name in ours}
    pattern = re.compile("(?:" + "|".join(map(re.escape, sorted(paths, key=len, reverse=True))) + r")(?![\w.-])")
    return lambda text: pattern.sub(lambda found: paths[found[0]], text)


def version(path: str) -> Version | None:
    """None: there is no file, folder or link."""
    try:
        state = os.lstat(path)
    except OSError:
        return None
    if stat.S_ISDIR(state.st_mode):
        return (stat.S_IFDIR,)
    is_sent = stat.S_ISREG(state.st_mode) or stat.S_ISLNK(state.st_mode)
    return (state.st_mode, state.st_size, state.st_mtime_ns, state.st_ino) if is_sent else None


def listing(root: str) -> Iterator[tuple[str, Version]]:
    for parent, folders, files in os.walk(root):
        folders[:] = [name for name in folders if name != "__pycache__" and not name.startswith(".lepton-")]
        for name in folders + [name for name in files if not name.startswith(".lepton-")]:
            path = os.path.join(parent, name)
            if found := version(path):
                yield path[len(root) + 1 :], found


class Mirror:
    """One end of the copy. `seen` has the version of each local file when the other member last had the same."""

    def __init__(self, root: str, seen: dict[str, Version], link: Link, translate: Callable[[str], str]) -> None:
        self._root, self._seen, self._link, self._translate = root, seen, link, translate
        self._sending, self._changing = threading.Lock(), threading.Lock()

    def send_changes(self) -> None:
        with self._sending:
            with self._changing:
                now = dict(listing(self._root))
                gone = sorted(self._seen.keys() - now.keys(), reverse=True)
                changed = [name for name in now if now[name] != self._seen.get(name)]
                self._seen = dict(now)
            for name in gone:
                self._link.send(path=name, gone=True)
            for name in changed:
                try:
                    self._send(name, now[name])
                except FileNotFoundError:
                    continue
                except OSError as failure:
                    say(f"srun: {name} is not copied to another member: {failure.strerror}")

    def receive(self, message: Message, data: bytes, keeps_own: bool) -> None:
        """With `keeps_own`, a file that has changed here as well stays as it is."""
        name = message["path"]
        path, part = os.path.join(self._root, name), os.path.join(self._root, f".lepton-part-{id(self)}")
        if "offset" in message:
            with open(part, "ab" if message["offset"] else "wb") as file:
                file.write(data)
            if data:
                return
            os.chmod(part, message["mode"])
            os.utime(part, ns=(message["time"], message["time"]))
        elif "target" in message:
            os.symlink(self._translate(message["target"]), part)
        with self._changing:
            if "folder" not in message and keeps_own and version(path) not in (None, self._seen.get(name)):
                say(f"srun: several members have changed {name}. Only one version is kept.")
            else:
                self._replace(name, part, message)
        with contextlib.suppress(FileNotFoundError):
            os.remove(part)

    def _replace(self, name: str, part: str, message: Message) -> None:
        path = os.path.join(self._root, name)
        if "folder" in message or "gone" in message:
            with contextlib.suppress(OSError):
                os.remove(path)
        if "folder" in message:
            os.makedirs(path, exist_ok=True)
        else:
            # A folder that this member has filled meanwhile stays.
            with contextlib.suppress(OSError):
                os.rmdir(path)
        if os.path.lexists(part):
            os.makedirs(os.path.dirname(path), exist_ok=True)
            os.replace(part, path)
        self._seen.pop(name, None)
        if "gone" not in message and (found := version(path)):
            self._seen[name] = found

    def _send(self, name: str, found: Version) -> None:
        path = os.path.join(self._root, name)
        if stat.S_ISDIR(found[0]):
            self._link.send(path=name, folder=True)
        elif stat.S_ISLNK(found[0]):
            self._link.send(path=name, target=os.readlink(path))
        else:
            with open(path, "rb") as file:
                offset = 0
                while data := file.read(min(CHUNK, found[1] - offset)):
                    self._link.send(data, path=name, offset=offset)
                    offset += len(data)
                self._link.send(path=name, offset=offset, mode=stat.S_IMODE(found[0]), time=found[2])
