"""Converts between Python's values and the JSON of tables and of published results."""

import base64
import dataclasses
import datetime
import decimal
import functools
import math
import uuid
import zoneinfo
from collections.abc import Callable, Mapping
from typing import Any

from . import _tables
from ._errors import LeptonError
from ._tags import TAG, Tagged

_MICROSECONDS = len("2026-01-01T00:00:00.000000")


def read(item: Tagged) -> Any:
    """Gives a tagged value of a Parquet row the type that pyarrow gives it."""
    if TAG not in item:
        return item
    return _timestamp(item["of"], item.get("zone")) if item[TAG] == "timestamp" else _READERS[item[TAG]](item["of"])


def published(value: Any) -> Any:
    """Returns JSON that any program can read. NaN and the infinities become null."""
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if value is None or isinstance(value, (str, int)):
        return value
    if type(value).__name__ in ("NAType", "NaTType"):
        return None
    if isinstance(value, Mapping) or (type(value).__name__ == "Series" and hasattr(value, "items")):
        return {published(key): published(part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [published(part) for part in value]
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, (decimal.Decimal, uuid.UUID)):
        return str(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return published(dataclasses.asdict(value))
    if hasattr(value, "tolist"):
        return published(value.tolist())
    raise LeptonError(f"A {type(value).__name__} cannot be published as JSON.", "Return dicts, lists, text or numbers.")


def _timestamp(text: str, zone: str | None) -> Any:
    local = text.removesuffix("Z")
    time = _tables.pandas().Timestamp(local) if len(local) > _MICROSECONDS else datetime.datetime.fromisoformat(local)
    return time if local == text else time.replace(tzinfo=datetime.timezone.utc).astimezone(_zone(zone or "UTC"))


@functools.cache
def _zone(name: str) -> datetime.tzinfo | None:
    if name == "UTC":
        return datetime.timezone.utc
    return datetime.datetime.strptime(name, "%z").tzinfo if name[0] in "+-" else zoneinfo.ZoneInfo(name)


def _duration(seconds: str) -> Any:
    nanos = int(seconds.replace(".", ""))
    return _tables.pandas().Timedelta(nanos) if nanos % 1000 else datetime.timedelta(microseconds=nanos // 1000)


_READERS: dict[str, Callable[[Any], Any]] = {
    "bytes": base64.b64decode,
    "date": datetime.date.fromisoformat,
    "decimal": decimal.Decimal,
    "duration": _duration,
    "float": float,
    "time": lambda text: datetime.time.fromisoformat(text[: len("00:00:00.000000")]),
    "tuple": tuple,
    "uuid": uuid.UUID,
}
