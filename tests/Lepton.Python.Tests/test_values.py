import argparse
import collections
import dataclasses
import datetime
import decimal
import enum
import errno
import functools
import json
import os
import pickle
import random
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path, PurePosixPath
from typing import Any
from unittest import mock

import steps
from support import LIMIT, ROOT, FleetTest, FolderTest, eventually

import lepton_orleans as lp
from lepton_orleans._values import decode, encode, parameter_value

SEED = int(os.environ.get("LEPTON_TEST_SEED") or 1)


def drawer(draw: random.Random) -> Callable[[int], Any]:
    """The classes are local, so they travel with their code, as those of a notebook do."""

    class Kind(str, enum.Enum):
        A = "a"

    class Metres(float):
        pass

    class Rows(list):
        pass

    @dataclasses.dataclass(frozen=True)
    class Box:
        content: object

    pair = collections.namedtuple("pair", "left right")
    leaves = [None, True, 0, -(2**70), -0.0, float("nan"), "", "${index} ü\n\0\ud800", b"\xff", 2j, range(3), Kind.A]
    leaves += [Metres(2), PurePosixPath("a/b"), decimal.Decimal("0.10"), datetime.date(2020, 1, 2), bytearray(b"a")]
    leaves += [frozenset({1}), collections.Counter("aab"), KeyError("k"), {"$lepton": "pickle", "of": "x"}]
    keys = ["a", "$lepton", 1, None, (1, "a"), Kind.A]

    def mapping(items: list[object]) -> dict[object, object]:
        return {draw.choice(keys): item for item in items}

    holders: list[Callable[[list[Any]], object]] = [list, tuple, mapping, Rows, Box, collections.deque]
    holders += [lambda items: pair(items, 1), lambda items: argparse.Namespace(items=items)]
    holders += [lambda items: collections.OrderedDict(mapping(items))]

    def value(depth: int) -> object:
        if depth == 0 or draw.random() < 0.3:
            return draw.choice(leaves)
        return draw.choice(holders)([value(depth - 1) for _ in range(draw.randrange(4))])

    return value


def described(value: Any) -> object:
    """Two values are the same if their types, at every depth, and their texts are."""
    if dataclasses.is_dataclass(value):
        parts = [getattr(value, field.name) for field in dataclasses.fields(value)]
    elif isinstance(value, (dict, argparse.Namespace)):
        parts = list((value if isinstance(value, dict) else vars(value)).items())
    else:
        parts = list(value) if isinstance(value, (list, tuple, collections.deque)) else []
    return type(value), repr(value), [described(part) for part in parts]


class EncodingTests(FolderTest):
    def test_plain_values_are_plain_json(self) -> None:
        value = {"a": [None, True, 1, 0.5, "x"]}
        self.assertEqual(value, encode(value))

    def test_any_value_returns_from_one_line_of_json(self) -> None:
        value = drawer(random.Random(SEED))
        for one in (value(3) for _ in range(500)):
            self.assertEqual(described(one), described(decode(json.loads(json.dumps(encode(one))))), f"seed {SEED}")

    def test_a_list_may_hold_itself(self) -> None:
        ring: list[object] = []
        ring.append(ring)
        copy = decode(encode(ring))
        self.assertIs(copy, copy[0])

    def test_a_pickle_at_any_depth_needs_permission_and_a_parameter_has_none(self) -> None:
        class Writes:
            def __reduce__(self) -> tuple[Any, ...]:
                return os.mkdir, ("unpickled",)

        nested = [{"a": {"$lepton": "tuple", "of": [{"$lepton": "dict", "of": [[1, encode(Writes())]]}]}}]
        with self.assertRaises(PermissionError):
            decode(nested, allow=mock.Mock(side_effect=PermissionError))
        self.assertEqual((json.dumps(nested), []), (parameter_value(json.dumps(nested)), os.listdir()))
        decode(nested)
        self.assertEqual(["unpickled"], os.listdir())


class ValueTests(FleetTest):
    def test_remote_calls_give_what_local_calls_give(self) -> None:
        draw = random.Random(SEED)
        value = drawer(draw)

        def closure(kept: object) -> Callable[..., object]:
            return lambda *args, **kwargs: (kept, args, kwargs, [type(one).__name__ for one in args])

        def with_default(default: object) -> Callable[..., object]:
            def function(*args: object, key: object, other: object = default) -> object:
                return {"args": args, "text": repr(key), "other": other}

            return function

        makers = [closure, with_default, lambda first: functools.partial(closure(None), first)]
        with lp.job("property"):
            calls = []
            for make in makers * 2:
                task = lp.task(make(value(3)), cpus=0.1)
                args, key = [value(3) for _ in range(draw.randrange(40))], value(2)
                calls.append((task(*args, key=key), task.submit(*args, key=key)))
        for here, run in calls:
            self.assertEqual(described(here), described(run.result(LIMIT)), f"seed {SEED}")

    def test_large_values_travel_as_files(self) -> None:
        text, data = "x" * 2_000_000, bytearray(random.Random(0).randbytes(2_000_000))
        with lp.job("large") as job:
            last = steps.echo.submit(steps.echo.submit(text), steps.echo.submit(data))
        self.assertTrue(last.result(LIMIT) == ((((text,), {}), ((data,), {})), {}))
        self.assertLess(len(json.dumps(job.spec())), 10_000)
        self.assertLess(len(last.outputs["lepton-result.json"].read_bytes()), 1000)

    def test_files_and_runs_pass_inside_a_pickle(self) -> None:
        def copy(given: argparse.Namespace) -> argparse.Namespace:
            Path("copy").write_text(given.file.read_text() * given.times)
            return argparse.Namespace(file=lp.File("copy"))

        with lp.job("inside"):
            given = argparse.Namespace(file=lp.File(self.put("in", "ab")), times=steps.double.submit(1))
            run = lp.task(copy).submit(given)
        self.assertEqual(("abab", ""), (run.result(LIMIT).file.read_text(), run.log()))

    def test_an_exception_keeps_its_attributes_and_a_retry_gets_a_hint(self) -> None:
        error = lp.task(lambda: open("missing"), retry=2).submit().exception(LIMIT)  # noqa: SIM115
        for one in (error, pickle.loads(pickle.dumps(error))):
            self.assertIsInstance(one, FileNotFoundError)
            self.assertEqual((errno.ENOENT, "missing", "Failed"), (one.errno, one.filename, one.state))
            self.assertIn("retry.on", str(one))

    def test_an_exception_that_holds_a_lock_keeps_its_class(self) -> None:
        def fail() -> None:
            error = KeyError("k")
            error.lock = threading.Lock()
            raise error

        self.assertIsInstance(lp.task(fail).submit().exception(LIMIT), KeyError)

    def test_the_pickles_of_another_team_are_read_only_when_told(self) -> None:
        with lp.job("theirs") as job:
            steps.echo.options(name="pickled").submit([{"a": {1}}])
            steps.echo.options(name="plain").submit(1)
            steps.divide.submit(0)
        client = lp.Client()
        get = client._connection.get
        client._connection.get = lambda path, **query: {"team": "we"} if path.endswith("/me") else get(path, **query)
        theirs = client.attach(job.id)
        with self.refused("trust=True"):
            theirs["pickled"].result(LIMIT)
        self.assertEqual(((1,), {}), theirs["plain"].result(LIMIT))
        self.assertIs(lp.TaskFailed, type(theirs["divide"][0].exception(LIMIT)))
        self.assertEqual((([{"a": {1}}],), {}), client.attach(job.id, trust=True)["pickled"].result(LIMIT))

    def test_the_log_names_the_files_that_are_not_kept(self) -> None:
        def save() -> lp.File:
            for name in ("model.pt", "returned.pt", "declared.pt"):
                Path(name).write_text("weights")
            return lp.File("returned.pt")

        run = lp.task(save, outputs="declared.*").submit()
        run.result(LIMIT)
        self.assertIn("deleted with the working folder: model.pt. To keep", run.log())

    def test_a_stop_reaches_the_program_that_the_function_waits_for_and_then_its_finally(self) -> None:
        def launch() -> None:
            try:
                script = "trap 'echo saved; exit' TERM; echo begun; while :; do sleep 0.1; done"
                subprocess.run(["sh", "-c", script], check=False)
            finally:
                print("cleaned up")

        run = lp.task(launch, spec={"preemption": {"graceSeconds": 120}}).submit()
        eventually("the program", lambda: "begun" in run.log())
        run.cancel()
        self.assertRegex("\n".join(run.follow()), "(?s)saved.*cleaned up")


class ImportTests(FolderTest):
    def test_the_worker_and_a_decorator_import_no_client(self) -> None:
        code = "import sys, types; sys.modules['lepton_orleans'] = package = types.ModuleType('lepton_orleans');"
        code += f"package.__path__ = [{str(ROOT / 'src/python/lepton_orleans')!r}];"
        code += "from lepton_orleans import _worker, _steps; print('http.client' in sys.modules)"
        self.assertEqual("False\n", self.call(sys.executable, "-B", "-c", code))
