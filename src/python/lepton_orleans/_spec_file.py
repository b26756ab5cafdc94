"""Reads and changes single fields of a spec. YAML stays a text, since only the server reads all of YAML."""

import json
import re
from pathlib import Path
from typing import Any

from ._errors import LeptonError
from ._http import Json
from ._text import read_text
from ._yaml import read_maps

Spec = Json | str


def read(path: Path) -> Spec:
    try:
        text = read_text(path)
    except OSError as error:
        hint = "Give the path of a spec, or a dict."
        raise LeptonError(f"'{path}' cannot be read: {error.strerror}.", hint) from None
    try:
        spec = json.loads(text)
    except ValueError as error:
        if path.suffix.lower() == ".json":
            raise LeptonError(f"'{path}' is not JSON: {error}.", code="InvalidSpec") from None
        return text
    return spec if isinstance(spec, dict) else text


def field(spec: Spec, name: str) -> Any:
    """Returns a field of the top level. Of YAML it reads only texts and maps, and gives None for all else."""
    if not isinstance(spec, str):
        return spec.get(name)
    found = _entry(name).search(spec)
    try:
        return read_maps(found[0]).get(name) if found else None
    except ValueError:
        return None


def with_field(spec: Spec, name: str, value: Json | None) -> Spec:
    """Replaces a field that the spec has; None removes it. The other lines of YAML keep their numbers."""
    if not isinstance(spec, str):
        return {key: value if key == name else old for key, old in spec.items() if key != name or value is not None}
    line = "" if value is None else f"{name}: {json.dumps(value)}"
    return _entry(name).sub(lambda found: line + "\n" * found[0].count("\n"), spec, count=1)


def _entry(name: str) -> re.Pattern[str]:
    """An entry goes on over the lines that are indented, empty or comments."""
    return re.compile(rf"""^(["']?){name}\1[ \t]*:.*(?:\n(?:[ \t#].*|\r?$))*""", re.MULTILINE)
