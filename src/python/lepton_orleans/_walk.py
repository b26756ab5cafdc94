"""Finds what of a folder travels with a job."""

import os
import stat
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

from ._credentials import has_credential_name, holds_credentials
from ._errors import LeptonError
from ._ignore import Ignoring
from ._regions import state_folder

MOST_BYTES = 1 << 30
MOST_ENTRIES = 100_000
_NAMES_SHOWN = 5
_CREDENTIALS_SHOWN = 20


@dataclass(frozen=True)
class Entry:
    name: str
    path: Path
    state: os.stat_result
    link: str | None = None


def _is_of_tools(path: Path) -> bool:
    is_cache = path.name in ("__pycache__", "node_modules") or path.suffix in (".pyc", ".egg-info")
    return is_cache or path.name[0] == "." or any(os.path.exists(path / sign) for sign in ("pyvenv.cfg", "conda-meta"))


def _is_shell_with_crlf(entry: Entry) -> bool:
    if entry.path.suffix not in (".sh", ".bash", ".sbatch") or not stat.S_ISREG(entry.state.st_mode):
        return False
    with entry.path.open("rb") as script:
        return b"\r\n" in script.read(1024)


def _downloads_below(root: Path) -> list[tuple[range, str]]:
    """When `lepton download` wrote files, in Unix milliseconds, and into which folder of the root."""
    found = []
    try:
        for line in (state_folder() / "downloads").read_text(encoding="utf-8").splitlines():
            first, last, path = line.split(" ", 2)
            folder, top = Path(os.path.realpath(path)), Path(os.path.realpath(root))
            if top in folder.parents:
                found.append((range(int(first), int(last) + 1), folder.relative_to(top).as_posix()))
    except (OSError, ValueError, RuntimeError):
        pass
    return found


class Walk:
    """A link that stays in the folder is kept. Of one that leads out, the target is taken."""

    def __init__(self, root: Path, named: Collection[str], excluded: Collection[str]) -> None:
        """`named` travels even if an ignore file leaves it out; `excluded` never does."""
        self.entries: list[Entry] = []
        self.notes: list[str] = []
        self.size = 0
        self._root, self._named, self._excluded = root, named, excluded
        self._sizes: Counter[str] = Counter()
        self._ignored_by_git: list[str] = []
        self._credentials: list[str] = []
        self._downloads = _downloads_below(root)
        self._downloaded: set[str] = set()
        self._asked_for: set[str] = set(named)
        ignoring = Ignoring.of(root)
        if ignoring.lacks_git:
            self.notes.append("git does not say which files it tracks, so those that a pattern ignores stay here")
        self._folder(root, "", ignoring, (root,), None)
        if held := self._credentials:
            more = f" and {len(held) - _CREDENTIALS_SHOWN} more" if len(held) > _CREDENTIALS_SHOWN else ""
            self.notes.append(
                f"credentials are not uploaded: {', '.join(held[:_CREDENTIALS_SHOWN])}{more}. "
                "Use a secret, or name the file after a '!' in .leptonignore"
            )
        names = {".", *(entry.name for entry in self.entries)}
        for entry in self.entries:
            if entry.link and (target := self._inside(entry.path)) not in names:
                self.notes.append(f"'{entry.name}' is a link to '{target}', which is not uploaded")
        if scripts := [entry.name for entry in self.entries if _is_shell_with_crlf(entry)]:
            self.notes.append(
                "Linux misreads scripts whose lines end in CRLF, and may ignore `set -e` in them: "
                f"{', '.join(scripts[:_NAMES_SHOWN])}. Save them with LF"
            )
        if self._downloaded:
            self.notes.append(
                f"downloaded results are not uploaded again: {', '.join(sorted(self._downloaded)[:_NAMES_SHOWN])}. "
                "To upload one, name it after a '!' in .leptonignore"
            )
        if ignored := self._ignored_by_git:
            more = f" and {len(ignored) - _NAMES_SHOWN} more" if len(ignored) > _NAMES_SHOWN else ""
            self.notes.append(
                f"ignored by git, and not uploaded: {', '.join(ignored[:_NAMES_SHOWN])}{more}. "
                "To upload one, name it after a '!' in .leptonignore"
            )

    def _folder(
        self, folder: Path, prefix: str, ignoring: Ignoring, above: tuple[Path, ...], whole: bool | None
    ) -> None:
        """`whole` is True in an ignored folder that was named, and False in one that only holds something named."""
        for child in sorted(os.listdir(folder)):
            path, name = folder / child, prefix + child
            try:
                state = path.lstat()
                is_out = ignoring.leaves_out(child, stat.S_ISDIR(state.st_mode)) if whole is None else not whole
                is_named = name in self._named
                leads_to_named = any(named.startswith(name + "/") for named in self._named)
                if name in self._excluded or (is_out and not is_named and not leads_to_named):
                    is_meant = name in self._excluded or ignoring.has_own_rule(child, stat.S_ISDIR(state.st_mode))
                    if whole is not None or is_meant:
                        continue
                    if not stat.S_ISDIR(state.st_mode) and has_credential_name(name):
                        self._credentials.append(name)
                    elif not _is_of_tools(path):
                        self._ignored_by_git.append(name)
                    continue
                if self._downloads and ignoring.has_own_rule(child, stat.S_ISDIR(state.st_mode)):
                    self._asked_for.add(name)
                self._entry(Entry(name, path, state), ignoring, above, is_named if is_out else whole)
            except OSError as error:
                self._leave(name, f"cannot be read ({error.strerror})")

    def _entry(self, entry: Entry, ignoring: Ignoring, above: tuple[Path, ...], whole: bool | None) -> None:
        name, path = entry.name, entry.path
        if stat.S_ISLNK(entry.state.st_mode):
            target = Path(os.path.realpath(path))
            if len(above) == 1 and (inside := self._inside(path)):
                self._add(Entry(name, path, entry.state, "../" * name.count("/") + inside))
            elif any(place.is_relative_to(target) for place in above):
                self._leave(name, f"is a link to {target}, a folder that holds it")
            else:
                self._entry(Entry(name, path, path.stat()), ignoring, (*above, target), whole)
        elif stat.S_ISDIR(entry.state.st_mode):
            self._add(entry)
            self._folder(path, name + "/", ignoring.inside(path), above, whole)
        elif not stat.S_ISREG(entry.state.st_mode):
            self._leave(name, "is a pipe, socket or device")
        elif holds_credentials(name, str(path), entry.state.st_size) and not ignoring.includes_credentials(path.name):
            self._credentials.append(name)
        elif download := self._download_of(entry):
            self._downloaded.add(download)
        elif os.access(path, os.R_OK):
            self._add(entry)
        else:
            self._leave(name, "may not be read")

    def _download_of(self, file: Entry) -> str | None:
        """A downloaded file travels if it has changed since, or if the command or a .leptonignore names it."""
        for times, folder in self._downloads:
            if file.state.st_mtime_ns // 1_000_000 in times and file.name.startswith(folder + "/"):
                is_asked_for = any(f"{file.name}/".startswith(f"{name}/") for name in self._asked_for)
                return None if is_asked_for else folder
        return None

    def _inside(self, link: Path) -> str | None:
        target = Path(os.path.realpath(link))
        return target.relative_to(self._root).as_posix() if target.is_relative_to(self._root) else None

    def _leave(self, name: str, why: str) -> None:
        self.notes.append(f"'{name}' {why}, and is not uploaded")

    def _add(self, entry: Entry) -> None:
        self.entries.append(entry)
        size = entry.state.st_size if stat.S_ISREG(entry.state.st_mode) else 0
        self.size += size
        self._sizes[entry.name.split("/")[0]] += size
        if self.size > MOST_BYTES or len(self.entries) > MOST_ENTRIES:
            largest = ", ".join(f"{name} ({size / 2**20:,.1f} MiB)" for name, size in self._sizes.most_common(3))
            raise LeptonError(
                f"'{self._root}' holds more than can be uploaded with a job: 1 GiB or {MOST_ENTRIES:,} files. "
                f"The largest up to there: {largest}.",
                "List what the job does not need in a file .leptonignore there.",
                "TooLarge",
            )
