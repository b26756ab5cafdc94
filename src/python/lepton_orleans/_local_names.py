"""Gives downloaded files names that this system allows and can tell apart, as the command line does."""

import posixpath
import re
import sys
from collections.abc import Iterable

# These are reserved characters, a last dot or space, and the first letter of a device's name.
_FORBIDDEN = re.compile(
    r'[<>:"\\|?*\x00-\x1f]|[. ]\Z|^(?=(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[0-9¹²³]) *(\.|\Z)).', re.IGNORECASE
)


def local_names(paths: Iterable[str], system: str = sys.platform) -> dict[str, str]:
    """What Windows forbids is percent-encoded. A name that is taken gets a number: `a~2.png`."""
    wanted = {path: "/".join(map(_allowed, path.split("/"))) if system == "win32" else path for path in sorted(paths)}
    key = str if system == "linux" else str.lower
    unchanged = {key(path): path for path in reversed(wanted) if wanted[path] == path}
    names, taken = {path: path for path in unchanged.values()}, set(unchanged)
    for path, name in wanted.items():
        number, (stem, extension) = 2, posixpath.splitext(name)
        while path not in names and key(name) in taken:
            name, number = f"{stem}~{number}{extension}", number + 1
        taken.add(key(names.setdefault(path, name)))
    return names


def _allowed(part: str) -> str:
    return part if part in (".", "..") else _FORBIDDEN.sub(lambda found: f"%{ord(found[0]):02X}", part)
