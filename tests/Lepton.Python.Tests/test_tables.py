"""A map over a table gets the rows that pyarrow reads."""

import datetime as dt
import decimal
import json
import math
import os
import random
import re
import sys
import unittest
import uuid
from importlib.util import find_spec
from typing import Any

from support import ROOT, FleetTest

import lepton_orleans as lp
from lepton_orleans import _cells

ID = 1234567890123456789
SEED = os.environ.get("LEPTON_TEST_SEED", "tables")


def all_types(rows: int) -> Any:
    import numpy
    import pyarrow as pa

    point = pa.struct([("x", pa.float64()), ("tags", pa.list_(pa.string()))])
    instants = [0, -1, 1_700_000_001]
    columns = [
        (pa.null(), []), (pa.bool_(), [True, False]), (pa.int8(), [-128, 5]), (pa.uint8(), [255]),
        (pa.uint32(), [2**32 - 1]), (pa.int64(), [ID, -(2**63), 2**63 - 1]), (pa.uint64(), [2**64 - 1]),
        (pa.float16(), [numpy.float16(0.1)]), (pa.float32(), [0.1, 3.0]),
        (pa.float64(), [1.0, -0.0, 1e300, math.nan, -math.inf]), (pa.string(), ["", 'größe "😀"\n\0', "$lepton"]),
        (pa.large_string(), ["a"]), (pa.binary(), [b"", b"\xff\0"]), (pa.binary(2), [b"ab", b"\0\0"]),
        (pa.dictionary(pa.int8(), pa.string()), ["a", "b"]), (pa.uuid(), [uuid.UUID(int=ID).bytes]),
        (pa.decimal128(38, 4), [decimal.Decimal("9" * 34 + ".0001"), decimal.Decimal("-0.0100")]),
        (pa.decimal128(5, 2), [decimal.Decimal("-1.50")]), (pa.date32(), [dt.date.min, dt.date.max]),
        (pa.time32("ms"), [1, 0]), (pa.time64("us"), [dt.time.max]), (pa.duration("s"), instants),
        (pa.duration("ms"), instants), (pa.duration("ns"), [-1, ID]), (pa.timestamp("s"), instants),
        (pa.timestamp("us", "Europe/Berlin"), instants), (pa.timestamp("ms", "+05:30"), instants),
        (pa.timestamp("ns", "UTC"), [ID, -1]), (pa.list_(pa.int32()), [[], [1, None, 3]]),
        (pa.list_(pa.list_(pa.binary())), [[[]], [None, [b"a", None], []]]),
        (point, [{"x": None, "tags": None}, {"x": 1.5, "tags": ["a", None]}]),
        (pa.list_(point), [[None, {"x": 1, "tags": []}, {"x": 2, "tags": ["b", "c"]}], []]),
        (pa.list_(pa.struct([("only", pa.duration("us"))])), [[{"only": 1}]]),
        (pa.map_(pa.string(), pa.list_(pa.date32())), [[], [("a", [1]), ("b", None)]]),
    ]
    arrays = {f"{kind}": pa.array(([*values, None] * rows)[:rows], kind) for kind, values in columns}
    arrays["a.vector"] = pa.array([[n, 0.5] for n in range(rows)], pa.list_(pa.float32(), 2))
    arrays["view"] = pa.array(["long " * (n % 5) for n in range(rows)], pa.string_view())
    arrays[""] = pa.array(["{}"] * rows, pa.json_())
    arrays["distinct"] = pa.array([f"text {n}" for n in range(rows)])
    return pa.table(arrays).append_column(pa.field("required", pa.int64(), nullable=False), [range(rows)])


def shown(value: object) -> Any:
    """Equality would take 1.0 for 1, and no NaN for another."""
    if isinstance(value, dict):
        return {key: shown(part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return type(value)(map(shown, value))
    if isinstance(value, dt.timedelta):
        return value
    return value.isoformat() if isinstance(value, dt.datetime) else repr(value)


@unittest.skipUnless(find_spec("pyarrow") and find_spec("pandas"), "It needs pyarrow and pandas.")
class TableTests(FleetTest):
    def mapped(self, function: Any, items: object, **settings: Any) -> lp.Map:
        with lp.job("table", python=sys.executable):
            return lp.task(function, cpus=0.25, memory="1GiB").map(items, **{"workers": 1, **settings})

    def test_the_script_of_the_manual_prints_what_its_page_says(self) -> None:
        page = (ROOT / "infra/docs/guides/map-tables.md").read_text()
        script, printed = re.search("```python\n(.*?)```.*?```text\n(.*?)```", page, re.DOTALL).groups()
        self.put("lengths.py", script)
        self.assertEqual(printed, self.script("lengths.py"))

    def test_all_types_codecs_and_encodings(self) -> None:
        import pyarrow.parquet as pq

        delta = {"int64": "DELTA_BINARY_PACKED", "string": "DELTA_LENGTH_BYTE_ARRAY", "distinct": "DELTA_BYTE_ARRAY"}
        ways = [
            *({"compression": codec} for codec in ("none", "snappy", "zstd", "gzip", "brotli", "lz4")),
            {"use_dictionary": False, "store_decimal_as_integer": True, "use_compliant_nested_type": False},
            {"use_dictionary": False, "column_encoding": {**delta, "double": "BYTE_STREAM_SPLIT"}},
            {"data_page_size": 64, "dictionary_pagesize_limit": 64, "write_batch_size": 7, "write_page_index": True},
            {"use_deprecated_int96_timestamps": True, "store_schema": False},
            {"data_page_version": "2.0", "write_page_checksum": True},
        ]
        table, expected = all_types(400), []
        for number, way in enumerate(ways):
            pq.write_table(table, file := self.put(f"rows/{number:02}.parquet"), row_group_size=300, **way)
            expected += pq.ParquetFile(file).read().to_pylist()
        pq.write_table(table.slice(0, 0), self.put("rows/empty.parquet"))
        rows = self.mapped(lambda batch: batch, lp.parquet("rows"), batch=70, workers=2)
        for index, (row, read) in enumerate(zip(expected, rows, strict=True)):
            row, read = shown(row), shown(read)
            self.assertEqual(list(row), list(read))
            self.assertEqual({}, {k: (row[k], read[k]) for k in row if row[k] != read[k]}, ways[index // 400])

    def test_random_types_codecs_and_page_versions(self) -> None:
        import pyarrow.parquet as pq
        import random_tables

        dice, expected = random.Random(SEED), []
        for number in range(60):
            table, way = random_tables.table(dice), random_tables.options(dice)
            pq.write_table(table, file := self.put(f"rows/{number:02}.parquet"), **way)
            expected += [(row, (SEED, number, way)) for row in pq.read_table(file).to_pylist()]
        rows = self.mapped(lambda batch: batch, lp.parquet("rows"), batch=200, workers=2)
        for (row, origin), read in zip(expected, rows, strict=True):
            self.assertEqual(shown(row), shown(read), origin)

    def test_a_pattern_chooses_files_and_a_column_that_one_lacks_is_none(self) -> None:
        import pyarrow as pa
        import pyarrow.parquet as pq

        ends = [dt.datetime.min, dt.datetime.max]
        pq.write_table(pa.table({"id": [1], "ends": [ends]}), "a.parquet", use_deprecated_int96_timestamps=True)
        pq.write_table(pa.table({"id": [2]}), "b.parquet")
        rows = self.mapped(lambda row: row, lp.parquet("*.parquet"))
        self.assertEqual([{"id": 1, "ends": ends}, {"id": 2, "ends": None}], list(rows))

    def test_empty_rows_of_csv_are_counted_or_kept(self) -> None:
        self.put("rows/n=1/a.csv", "a b\n \n1 2\n")
        skipped, kept = (
            self.mapped(lambda row: row["b"] + row["n"], lp.csv("rows/*/*.csv", separator=" ", keep_empty_rows=keeps))
            for keeps in (False, True)
        )
        self.assertEqual((["21"], ["1", "21"]), (list(skipped), list(kept)))
        self.assertEqual(1, self.said.getvalue().count("empty rows skipped: 1."))

    def test_partitions_are_columns_and_a_column_that_cannot_be_read_is_named(self) -> None:
        import pyarrow as pa
        import pyarrow.parquet as pq

        far = pa.array([0, 2**62], pa.timestamp("us"))
        pq.write_to_dataset(pa.table({"far": far, "year": [1, 2], "city": ["a b", "7"]}), "rows", ["year", "city"])
        rows = self.mapped(lambda row: row, lp.parquet("rows", columns=["year", "city"]))
        self.assertEqual(pq.read_table("rows", columns=["year", "city"]).to_pylist(), list(rows))
        with self.assertRaisesRegex(lp.TaskFailed, "year=2.*column 'far' has a year outside"):
            list(self.mapped(lambda row: row, lp.parquet("rows")))

    def test_the_rows_of_frames_keep_their_ids(self) -> None:
        import pandas

        frame = pandas.DataFrame({"id": [ID, ID + 1, ID + 2], "score": [0.5, 1.0, math.nan]})
        rows = self.mapped(lambda batch: pandas.DataFrame(batch), frame, batch=2)
        self.assertEqual([ID, ID + 1, ID + 2], [row.id for row in rows])
        pandas.testing.assert_frame_equal(frame, rows.to_pandas())
        self.put("rows.csv", f"id;n\r\n{ID};1\r\nnone;2\r\n")
        some = self.mapped(lambda row: int(row["id"]), lp.csv("rows.csv")).to_pandas(return_exceptions=True)
        self.assertEqual(([ID, None], True), (list(some["result"]), isinstance(some["error"][1], ValueError)))

    def test_published_results_are_plain_json(self) -> None:
        import numpy

        result = {"vector": numpy.array([1, math.nan]), "id": numpy.int64(ID), "on": (dt.date.min, b"a")}
        expected = f'{{"vector": [1.0, null], "id": {ID}, "on": ["0001-01-01", "YQ=="]}}'
        self.assertEqual(expected, json.dumps(_cells.published(result)))
