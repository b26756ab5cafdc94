"""Arguments and results as JSON, so that the two sides may run different versions of Python."""

import base64
import json
from collections.abc import Callable, Mapping
from typing import Any

# A function's task writes its result, or its traceback, into this output.
RESULT_FILE = "lepton-result.json"
# A map with this key stands for a value that JSON has no form for.
TAG = "$lepton"

Tagged = dict[str, Any]


def encode(value: object, other: Callable[[object], Tagged | None]) -> Any:
    """`other` encodes files and results, and returns None for all else."""
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, list):
        return [encode(item, other) for item in value]
    if isinstance(value, tuple):
        return {TAG: "tuple", "of": encode(list(value), other)}
    if isinstance(value, bytes):
        return {TAG: "bytes", "of": base64.b64encode(value).decode()}
    if isinstance(value, Mapping):
        if all(isinstance(key, str) and key != TAG for key in value):
            return {key: encode(item, other) for key, item in value.items()}
        return {TAG: "dict", "of": [encode(list(pair), other) for pair in value.items()]}
    if tagged := other(value):
        return tagged
    if getattr(value, "shape", None) == () and callable(item := getattr(value, "item", None)):
        return encode(item(), other)
    raise TypeError(
        f"A {type(value).__name__} cannot be an argument or a result. Use None, numbers, text, bytes, lists, tuples "
        "and dicts, or save it to a file and pass lp.File(path)."
    )


def decode(value: Any, other: Callable[[Tagged], object]) -> Any:
    if isinstance(value, list):
        return [decode(item, other) for item in value]
    if not isinstance(value, dict):
        return value
    match value.get(TAG):
        case None:
            return {key: decode(item, other) for key, item in value.items()}
        case "tuple":
            return tuple(decode(value["of"], other))
        case "bytes":
            return base64.b64decode(value["of"])
        case "dict":
            return dict(decode(value["of"], other))
        case _:
            return other(value)


def parameter_text(value: object) -> str:
    """A server keeps parameters as text. Plain words stay plain, and all else is JSON."""
    is_plain = isinstance(value, str) and value.isprintable() and value == value.strip() and value != ""
    if is_plain and parameter_value(str(value)) == value:
        return str(value)
    try:
        return json.dumps(encode(value, lambda _: None), separators=(",", ":"))
    except TypeError:
        raise TypeError(
            f"A sweep cannot vary {value!r}. Vary None, numbers, text, bytes, lists, tuples and dicts, such as the "
            "names of files. To give all runs several files or results, write them as a tuple."
        ) from None


def parameter_value(text: str) -> Any:
    try:
        return decode(json.loads(text), lambda tagged: tagged)
    except ValueError:
        return text
