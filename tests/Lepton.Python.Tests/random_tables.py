"""Draws tables of random types, and the ways in which pyarrow writes them."""

import decimal
import math
from collections.abc import Callable
from random import Random
from typing import Any

import numpy
import pyarrow as pa

Column = tuple[Any, Callable[[], Any]]


def scalar(dice: Random) -> Column:
    bits, digits, unit = dice.choice([8, 16, 32, 64]), dice.randint(1, 76), dice.choice(["s", "ms", "us", "ns"])
    scale = dice.randint(0, digits)
    decimals = [(9, pa.decimal32), (18, pa.decimal64), (38, pa.decimal128), (76, pa.decimal256)]

    def text() -> str:
        return "".join(dice.choices('a ö"\\\n\0😀', k=dice.randrange(20)))

    def number() -> float:
        return dice.choice([dice.gauss(0, 100), 1.0, -0.0, math.nan, math.inf])

    return dice.choice([
        (pa.null(), lambda: None),
        (pa.bool_(), lambda: dice.random() < 0.5),
        (pa.type_for_alias(f"int{bits}"), lambda: dice.getrandbits(bits) - 2 ** (bits - 1)),
        (pa.type_for_alias(f"uint{bits}"), lambda: dice.getrandbits(bits)),
        (pa.float16(), lambda: numpy.float16(number())),
        (dice.choice([pa.float32(), pa.float64()]), number),
        (dice.choice([pa.string(), pa.large_string(), pa.dictionary(pa.int32(), pa.string())]), text),
        (dice.choice([pa.binary(), pa.large_binary(), pa.binary(digits)]), lambda: dice.randbytes(digits)),
        (
            dice.choice([kind for most, kind in decimals if digits <= most])(digits, scale),
            lambda: decimal.Decimal(f"{dice.randrange(1 - 10**digits, 10**digits)}E-{scale}"),
        ),
        (pa.date32(), lambda: dice.randint(-719_162, 2_932_896)),
        (dice.choice([pa.time32("s"), pa.time32("ms"), pa.time64("us")]), lambda: dice.randrange(86_400)),
        (pa.timestamp(unit, dice.choice([None, "UTC", "Asia/Tokyo", "-03:30"])), lambda: dice.randint(-(10**9), 10**9)),
        (pa.duration(unit), lambda: dice.randint(-(10**9), 10**9)),
    ])


def column(dice: Random, depth: int = 0) -> Column:
    kind, draw = scalar(dice) if depth == 3 or dice.random() < 0.6 else nested(dice, depth + 1)
    nulls = dice.choice([0, 0.1, 0.9])
    return kind, lambda: None if dice.random() < nulls else draw()


def nested(dice: Random, depth: int) -> Column:
    (kind, draw), (other, draw_other) = column(dice, depth), column(dice, depth)
    return dice.choice([
        (dice.choice([pa.list_, pa.large_list])(kind), lambda: [draw() for _ in range(dice.randrange(4))]),
        (pa.struct([("a", kind), ("b.c", other)]), lambda: {"a": draw(), "b.c": draw_other()}),
        (pa.map_(pa.int16(), kind), lambda: [(key, draw()) for key in range(dice.randrange(3))]),
    ])


def table(dice: Random) -> Any:
    rows, columns = dice.choice([1, 30, 300, 2_500]), [column(dice) for _ in range(6)]
    return pa.table({f"c{n}": pa.array([draw() for _ in range(rows)], kind) for n, (kind, draw) in enumerate(columns)})


def options(dice: Random) -> dict[str, Any]:
    flags = ["use_dictionary", "write_page_checksum", "store_decimal_as_integer", "use_compliant_nested_type",
             "use_deprecated_int96_timestamps", "store_schema"]
    return {
        "compression": dice.choice(["none", "snappy", "zstd", "gzip", "brotli", "lz4"]),
        "data_page_version": dice.choice(["1.0", "2.0"]),
        "data_page_size": dice.choice([100, None]),
        "row_group_size": dice.choice([170, None]),
        **{flag: dice.random() < 0.5 for flag in flags},
    }
