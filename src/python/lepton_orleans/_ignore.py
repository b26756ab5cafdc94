"""What stays out of an upload: what git ignores and does not track. A .leptonignore goes before git."""

from __future__ import annotations

import os
import re
import string
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

from ._text import read_text

Steps = tuple[str, ...]

_CLASSES = {
    "alnum": "a-zA-Z0-9", "alpha": "a-zA-Z", "blank": r" \t", "cntrl": r"\x00-\x1f\x7f", "digit": "0-9",
    "graph": "!-~", "lower": "a-z", "print": " -~", "punct": re.escape(string.punctuation), "space": r"\s",
    "upper": "A-Z", "xdigit": "0-9a-fA-F",
}
_PART = re.compile(r"\\.|\*+|\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]])*\]|.", re.DOTALL)
_MEMBER = re.compile(r"\[:(\w+):\]|\\?(.)(?:-\\?(.))?", re.DOTALL)
_NEVER = "(?!)"


def _members(text: str) -> str:
    negated = text[:1] in ("!", "^")
    members = "".join(
        _CLASSES.get(name, "") if name else re.escape(low) + (f"-{re.escape(high)}" if high > low else "")
        for name, low, high in _MEMBER.findall(text[negated:])
    )
    return f"[{'^' * negated}{members}]" if members else _NEVER


def _name_pattern(step: str, ignores_case: bool) -> re.Pattern[str]:
    def regex(part: str) -> str:
        if part[0] in "[\\":
            return _NEVER if len(part) == 1 else _members(part[1:-1]) if part[0] == "[" else re.escape(part[1])
        return ".*" if part[0] == "*" else "." if part == "?" else re.escape(part)

    flags = re.DOTALL | re.IGNORECASE | re.ASCII if ignores_case else re.DOTALL
    return re.compile("".join(map(regex, _PART.findall(step))), flags)


class _Rule:
    """One line of an ignore file."""

    def __init__(self, line: str, ignores_case: bool) -> None:
        self.takes_back = line.startswith("!")
        self._folders_only = line.endswith("/")
        pattern = line.removeprefix("!").removesuffix("/")
        self._anywhere = "/" not in pattern
        self._steps = [None if s == "**" else _name_pattern(s, ignores_case) for s in pattern.lstrip("/").split("/")]

    def matches(self, path: Steps, is_folder: bool) -> bool:
        return (is_folder or not self._folders_only) and self._from(0, path[-1:] if self._anywhere else path)

    def _from(self, at: int, path: Steps) -> bool:
        if at == len(self._steps) or not path:
            return at == len(self._steps) and not path
        if step := self._steps[at]:
            return bool(step.fullmatch(path[0])) and self._from(at + 1, path[1:])
        return at == len(self._steps) - 1 or any(self._from(at + 1, path[i:]) for i in range(len(path)))


@dataclass(frozen=True)
class _File:
    is_own: bool
    depth: int
    rules: list[_Rule]


def _read(path: Path, is_own: bool, depth: int, ignores_case: bool) -> tuple[_File, ...]:
    if not os.path.isfile(path):
        return ()
    lines = (re.sub(r"(?<!\\) +$", "", line.rstrip("\r")) for line in read_text(path).split("\n"))
    rules = [_Rule(line, ignores_case) for line in lines if line.strip("!/") and line[0] != "#"]
    return (_File(is_own, depth, rules),)


def _git(top: Path, *arguments: str) -> str | None:
    # A git hook sets these variables for its own repository, and a repository's settings may name a monitor program.
    env = {k: v for k, v in os.environ.items() if k not in ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")}
    env["GIT_CEILING_DIRECTORIES"] = str(top.parent)
    command = ["git", "-C", str(top), "-c", "core.fsmonitor=false", *arguments]
    try:
        done = subprocess.run(command, env=env, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    except (OSError, subprocess.CalledProcessError):
        return None
    return os.fsdecode(done.stdout).rstrip("\n")


@dataclass(frozen=True)
class Ignoring:
    """The rules that hold in one folder. `here` leads to it from the top of its repository."""

    here: Steps = ()
    files: tuple[_File, ...] = ()
    tracked: frozenset[Steps] = frozenset()
    is_in_ignored: bool = False
    lacks_git: bool = False
    ignores_case: bool = False

    @staticmethod
    def of(folder: Path) -> Ignoring:
        top = next((p for p in (folder, *folder.parents) if os.path.exists(p / ".git")), folder)
        repository = Ignoring()._with_repository(top)
        rules, steps = repository._with_files(top), folder.relative_to(top).parts
        for depth in range(1, len(steps) + 1):
            rules = rules.inside(top.joinpath(*steps[:depth]))
            if rules.is_in_ignored:
                # An ignored folder that is sent all the same follows its own ignore files.
                files = tuple(replace(file, depth=len(steps)) for file in repository.files)
                return replace(repository, here=steps, files=files)._with_files(folder)
        return rules

    def inside(self, folder: Path) -> Ignoring:
        here = (*self.here, folder.name)
        rules = replace(self, here=here, is_in_ignored=self._is_ignored(here, True))
        return rules._with_repository(folder)._with_files(folder)

    def leaves_out(self, name: str, is_folder: bool) -> bool:
        path = (*self.here, name)
        own = self._judged(True, path, is_folder)
        return own if own is not None else self._is_ignored(path, is_folder) and path not in self.tracked

    def has_own_rule(self, name: str, is_folder: bool) -> bool:
        return self._judged(True, (*self.here, name), is_folder) is not None

    def includes_credentials(self, name: str) -> bool:
        """A `!` rule must match the file itself, or the hidden folder that holds it, as `!.ssh/` does."""
        own = self._judged(True, (*self.here, name), False)
        if own is None and self.here and self.here[-1].startswith("."):
            own = self._judged(True, self.here, True)
        return own is False

    def _is_ignored(self, path: Steps, is_folder: bool) -> bool:
        if (own := self._judged(True, path, is_folder)) is not None:
            return own
        return self.is_in_ignored or path[-1] == ".git" or bool(self._judged(False, path, is_folder))

    def _judged(self, own: bool, path: Steps, is_folder: bool) -> bool | None:
        for file in reversed(self.files):
            for rule in reversed(file.rules if file.is_own == own and file.depth < len(path) else []):
                if rule.matches(path[file.depth:], is_folder):
                    return not rule.takes_back
        return None

    def _with_files(self, folder: Path) -> Ignoring:
        how = len(self.here), self.ignores_case
        found = _read(folder / ".gitignore", False, *how) + _read(folder / ".leptonignore", True, *how)
        return replace(self, files=self.files + found)

    def _with_repository(self, top: Path) -> Ignoring:
        if not os.path.exists(top / ".git"):
            return self
        config = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
        users = _git(top, "config", "--path", "--get", "core.excludesFile") or f"{config}/git/ignore"
        local = _git(top, "rev-parse", "--git-path", "info/exclude") or ".git/info/exclude"
        listed = _git(top, "ls-files", "-z", "--cached")
        paths = [tuple(path.split("/")) for path in (listed or "").split("\0") if path]
        tracked = frozenset(self.here + path[:n] for path in paths for n in range(1, len(path) + 1))
        folds = _git(top, "config", "--bool", "--get", "core.ignoreCase") == "true"
        found = _read(top / users, False, len(self.here), folds) + _read(top / local, False, len(self.here), folds)
        return replace(self, files=self.files + found, tracked=tracked, lacks_git=listed is None, ignores_case=folds)
