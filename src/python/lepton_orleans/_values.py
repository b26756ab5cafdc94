"""Arguments and results as JSON. A value that JSON would change is pickled into a tagged object."""

import base64
import json
from collections.abc import Callable, Mapping
from typing import Any

from . import _tables
from ._errors import LeptonError
from ._tags import LARGEST_INLINE, TAG, Follow, Link, Tagged, no_link

# A function's task writes its result, or its traceback, into this output.
RESULT_FILE = "lepton-result.json"

_LONGEST_PARAMETER = 1024
# Python refuses to write a whole number of more than 4,300 digits as text.
_MOST_BITS = 14_000


class NotPlain(Exception):
    """JSON would change the value."""


def _no_follow(link: Tagged) -> Any:
    raise LeptonError(f"The value holds a {link[TAG]}, which cannot be read here.")


def encode(value: object, link: Link = no_link) -> Any:
    """Returns a JSON value. Raises `NotPicklable` for what cannot travel."""
    try:
        return plain(value, link)
    except NotPlain:
        from . import _pickling  # Plain values need no cloudpickle, which is slow to import.

        return _pickling.dump_value(value, link)


def decode(value: Any, follow: Follow = _no_follow, allow: Callable[[], None] | None = None) -> Any:
    """Unpickling runs code, so `allow` is called before it and may raise."""

    def read(item: Any) -> Any:
        if isinstance(item, list):
            return [read(part) for part in item]
        if not isinstance(item, dict):
            return item
        match item.get(TAG):
            case None:
                return {key: read(part) for key, part in item.items()}
            case "tuple":
                return tuple(read(item["of"]))
            case "bytes":
                return base64.b64decode(item["of"])
            case "dict":
                return dict(read(item["of"]))
            case "row":
                return _tables.series(read(item["of"]), read(item["name"]))
            case "pickle":
                if allow:
                    allow()
                from . import _unpickling

                return _unpickling.load(item, follow)
            case _:
                return follow(item)

    return read(value)


def plain(value: object, link: Link = no_link) -> Any:
    """Encodes a value whose types JSON keeps exactly, or raises `NotPlain`."""

    def write(item: Any) -> Any:
        kind = type(item)
        if item is None or kind in (bool, float, str) or (kind is int and item.bit_length() < _MOST_BITS):
            return item
        if kind is list:
            return [write(part) for part in item]
        if kind is tuple:
            return {TAG: "tuple", "of": [write(part) for part in item]}
        if kind is bytes and len(item) <= LARGEST_INLINE:
            return {TAG: "bytes", "of": base64.b64encode(item).decode()}
        if kind is dict:
            if all(type(key) is str and key != TAG for key in item):
                return {key: write(part) for key, part in item.items()}
            return {TAG: "dict", "of": [[write(key), write(part)] for key, part in item.items()]}
        if tagged := link(item):
            return tagged
        raise NotPlain

    try:
        return write(value)
    except RecursionError:
        raise NotPlain from None


def parameter_text(value: object) -> str:
    """A server keeps parameters as text. Plain words stay plain, and all else is JSON. Raises `NotPlain`."""
    is_word = type(value) is str and value.isprintable() and value == value.strip() and value != ""
    is_word = is_word and parameter_value(str(value)) == value
    text = str(value) if is_word else json.dumps(plain(value), separators=(",", ":"))
    if len(text) > _LONGEST_PARAMETER:
        raise NotPlain
    return text


def command_text(value: object) -> str:
    """A parameter as a command reads it."""
    try:
        return value if isinstance(value, str) else json.dumps(plain(simplified(value)), separators=(",", ":"))
    except NotPlain:
        hint = "Vary None, numbers, text, bytes, lists, tuples and dicts, such as the names of files."
        raise TypeError(f"The sweep of a command cannot vary {value!r}. {hint}") from None


def simplified(value: Any) -> Any:
    """Turns subclasses of the built-in types, and the numbers of array libraries, into built-in values."""
    if getattr(value, "shape", None) == () and callable(getattr(value, "item", None)):
        return value.item()
    if isinstance(value, Mapping):
        return {simplified(key): simplified(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return (list if isinstance(value, list) else tuple)(map(simplified, value))
    return json.loads(json.dumps(value)) if isinstance(value, (int, float, str)) else value


def parameter_value(text: str) -> Any:
    """Anybody may have written the text, so it is never unpickled."""

    def refuse() -> None:
        raise ValueError

    try:
        return decode(json.loads(text), lambda tagged: tagged, refuse)
    except (ValueError, KeyError, TypeError):
        return text
