"""The rows of data frames, and frames of results. The SDK imports pandas only when a frame is asked for."""

import importlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ._errors import LeptonError

_ROWS_AT_ONCE = 10_000


def library_of(value: object) -> str | None:
    """Names the library of a data frame or a table, over which a loop would give the columns."""
    for kind in type(value).__mro__:
        library = kind.__module__.partition(".")[0]
        if kind.__name__ in ("DataFrame", "Table", "RecordBatch") and library in ("pandas", "polars", "pyarrow"):
            return library
    if type(value).__name__ in ("DataFrame", "LazyFrame"):
        raise LeptonError(f"The rows of a {type(value)} cannot be read.", "Convert it to a frame of pandas.")
    return None


def rows_of(items: Any) -> Iterable[Any]:
    """Gives each row of a table as a dict, whose values keep the types of their columns. Other items stay."""
    library = library_of(items)
    if library is None:
        return (item for item in items)
    names = list(items.schema.names if library == "pyarrow" else items.columns)
    if len(set(names)) < len(names):
        raise LeptonError(f"Two columns have the same name: {names}.", "Rename one of them.")
    return _rows(items, library, names)


def series(row: Mapping[Any, Any], name: object) -> Any:
    """Among floats, pandas would make a float of a whole number too, and a long id would lose digits."""
    return pandas().Series(row, name=name, dtype=None if len(set(map(type, row.values()))) == 1 else object)


def frame(results: list[Any]) -> Any:
    """A result that is no dict lies in the column `result`."""
    library = pandas()
    rows = [
        row if type(row) is dict else dict(row) if isinstance(row, (Mapping, library.Series)) else {"result": row}
        for row in results
    ]
    columns = {}
    for name in dict.fromkeys(name for row in rows for name in row):
        values: list[Any] = [row.get(name) for row in rows]
        kinds = set(map(type, values))
        loses_digits = len(kinds) > 1 and any(hasattr(kind, "denominator") for kind in kinds)
        loses_digits = loses_digits and any(hasattr(one, "denominator") and abs(one) > 2**53 for one in values)
        columns[name] = library.Series(values, dtype=object if loses_digits else None)
    return library.DataFrame(columns, index=range(len(rows)))


def pandas() -> Any:
    try:
        return importlib.import_module("pandas")
    except ImportError:
        raise LeptonError("Data frames and nanoseconds need the package pandas.", "Run: pip install pandas") from None


def _rows(table: Any, library: str, names: list[Any]) -> Iterator[Any]:
    for first in range(0, len(table), _ROWS_AT_ONCE):
        if library == "pandas":
            part = table.iloc[first : first + _ROWS_AT_ONCE]
            columns = [column.tolist() for _, column in part.items()]
            rows = zip(*columns, strict=True) if names else [()] * len(part)
            yield from (dict(zip(names, row, strict=True)) for row in rows)
        else:
            part = table.slice(first, _ROWS_AT_ONCE)
            yield from part.to_pylist() if library == "pyarrow" else part.to_dicts()
