"""The tagged objects that stand in JSON for other values."""

import base64
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

# A map with this key stands for a value that JSON has no form for.
TAG = "$lepton"

LARGEST_INLINE = 12_000

Tagged = dict[str, Any]
# A link stands for a file, a run or a `Blob`. `Link` returns None for all else, and `Follow` gives what it stands for.
Link = Callable[[object], Tagged | None]
Follow = Callable[[Tagged], Any]


@dataclass(frozen=True)
class Blob:
    """A large pickle. A `Link` may save it, and return the link of that file."""

    data: bytes


def no_link(_: object) -> None:
    return None


def tag_pickle(data: bytes, python: str | None, link: Link) -> Tagged:
    """`python` is the version that the code in the pickle needs, if it holds any."""
    saved = link(Blob(data)) if len(data) > LARGEST_INLINE else None
    return {TAG: "pickle", "of": saved or base64.b64encode(data).decode(), **({"python": python} if python else {})}
