"""Reads text files as editors of all systems write them."""

import codecs
from pathlib import Path


def read_text(path: Path) -> str:
    """Takes UTF-8, or UTF-16 with a byte order mark. Other bytes stay as they are in file names."""
    data = path.read_bytes()
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return data.decode("utf-16", "replace")
    return data.decode("utf-8-sig", "surrogateescape")
