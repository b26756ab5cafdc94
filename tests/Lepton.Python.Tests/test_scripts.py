"""A script's call gives the same on the fleet as in the script, or is refused at the submit."""

import os
import sys
import textwrap
import unittest
from importlib.util import find_spec

from support import FleetTest

HEAD = """\
import argparse, dataclasses, enum, functools, multiprocessing, os, pathlib, random, sys, threading, typing
import lepton_orleans as lp

def same(task, *args):
    there = task.submit(*args).result()
    assert there == (here := task(*args)), (there, here)
    print(there)

def refusal(task, *args):
    try:
        task.submit(*args)
    except lp.LeptonError as error:
        print(error)
"""
OPTIONS = """
parser = argparse.ArgumentParser()
parser.add_argument("--lr", type=float, required=True)
options = parser.parse_args()
"""


class ScriptTests(FleetTest):
    def driver(self, top: str, guarded: str = "", *options: str) -> str:
        guard = f"if __name__ == '__main__':\n{textwrap.indent(textwrap.dedent(guarded), '    ')}" if guarded else ""
        self.put("driver.py", f"{HEAD}\n{textwrap.dedent(top)}\n{guard}")
        return self.script("driver.py", *options)

    def module(self, name: str, text: str) -> None:
        self.put(name, textwrap.dedent(text))

    def test_the_options_and_later_changes_of_globals_arrive(self) -> None:
        os.environ["ONLY_HERE"] = "7"
        top = """
EPOCHS, SEED = 1, int(os.environ["ONLY_HERE"])
class Settings:
    width = 1
@lp.task
def train(seed=SEED): return options.lr, EPOCHS, Settings.width, seed
"""
        said = self.driver(OPTIONS + top, "EPOCHS = Settings.width = 9\nsame(train)", "--lr", "0.003")
        self.assertEqual("(0.003, 9, 9, 7)\n", said)

    def test_the_state_of_the_projects_modules_arrives(self) -> None:
        self.module("kit/config.py", "import argparse" + OPTIONS + "EPOCHS = DEPTH = LATE = 1\nHOOKS = {}")
        self.module("kit/late.py", "VALUE = 1")
        self.module("kit/work.py", """
            import functools, os, threading
            import lepton_orleans as lp
            from . import config
            from .config import options
            LOCK = threading.Lock()
            class Model:
                width = 1
                def size(self): return self.width * config.DEPTH
            @functools.cache
            def epochs(): return getattr(config, "epochs".upper())
            @lp.task
            def train(seed=os.environ.get("ONLY_HERE")):
                from .late import VALUE
                with LOCK:
                    return options.lr, epochs(), Model().size(), VALUE, seed, config.HOOKS["twice"](2)
        """)
        os.environ["ONLY_HERE"] = "7"
        self.put(".leptonignore", "late.py")
        guarded = """
            config.EPOCHS, config.DEPTH, work.Model.width, late.VALUE = 2, 3, 4, 5
            config.options.lr *= 2
            config.HOOKS["twice"] = lambda x: 2 * x
            same(work.train)
        """
        said = self.driver("from kit import config, late, work", guarded, "--lr", "0.003")
        self.assertEqual("(0.006, 2, 12, 5, '7', 4)\n", said)

    def test_classes_keep_their_meaning_with_and_without_a_guard(self) -> None:
        top = textwrap.dedent("""
            class Optimiser(str, enum.Enum):
                ADAM = "adam"
            class Size(enum.Enum):
                SMALL = (2, 3)
                def __init__(self, a, b): self.area = a * b
            class Pair(typing.NamedTuple):
                left: int
            @dataclasses.dataclass(slots=True)
            class Point:
                x: int
            @dataclasses.dataclass
            class Report:
                items: list = dataclasses.field(default_factory=list)
                def scaled(self): return SCALE
                @functools.cached_property
                def count(self): return len(self.items)
            @functools.lru_cache
            def fib(n): return n if n < 2 else fib(n - 1) + fib(n - 2)
            def square(x): return SCALE * x * x
            SCALE = 2
            @lp.task
            def work(optimiser, pair):
                with multiprocessing.get_context("fork").Pool(1) as pool:
                    squares = pool.map(square, [3])
                facts = optimiser is Optimiser.ADAM, Size.SMALL.area, dataclasses.asdict(Report()), Report().count
                return facts, optimiser, pair.left, fib(9), Point(1), Report(squares)
        """)
        calls = "same(work, Optimiser.ADAM, Pair(1))\nSCALE = 5\nprint(Report().scaled())\n"
        for said in (self.driver(top, calls), self.driver(top + calls)):
            self.assertIn("((True, 6, {'items': []}, 0), <Optimiser.ADAM: 'adam'>, 1, 34, Point(x=1), ", said)
            self.assertTrue(said.endswith("Report(items=[18]))\n5\n"), said)

    def test_the_top_level_prepares_the_libraries_and_describes_the_node(self) -> None:
        top = """
            from random import random as draw
            random.seed(4)
            HERE, OUT = pathlib.Path(__file__).parent, lp.output_dir()
            TASK = os.environ.get("LEPTON_TASK_ID", "none")
            MODE = os.environ.get("MODE")
            @lp.task(env={"MODE": "fast"})
            def work():
                own = HERE == pathlib.Path.cwd(), OUT == lp.output_dir(), TASK == os.environ["LEPTON_TASK_ID"]
                return own, MODE, draw() == random.Random(4).random()
        """
        said = self.driver(top, "draw()\nprint(work.submit().result())")
        self.assertEqual("((True, True, True), 'fast', True)\n", said)

    def test_what_cannot_be_pickled_is_refused_by_its_name(self) -> None:
        top = """
            LOCK, DATA = threading.Lock(), open(__file__)
            def helper(): return LOCK
            def closure(rows): return lambda: rows
            for one in (lambda: helper(), lambda: DATA, closure(x for x in "a")):
                refusal(lp.task(one))
        """
        names = [line.partition(" cannot be pickled")[0] for line in self.driver(top).splitlines()]
        expected = ["global 'LOCK' of 'helper'", "global 'DATA' of '<lambda>'"]
        expected += ["variable 'rows' of 'closure.<locals>.<lambda>'"]
        self.assertEqual([f"The {name}" for name in expected], names)

    def test_a_guarded_script_makes_its_lock_again_unless_the_data_beside_it_has_changed(self) -> None:
        top = """
            LOCK, STATE, LR = threading.Lock(), {"lock": threading.Lock(), "depth": 1}, 0.1
            @lp.task
            def train():
                with LOCK, STATE["lock"]:
                    return LR, STATE["depth"]
        """
        guarded = """
            LR = 0.003
            same(train)
            STATE["depth"] = 2
            print(str(train.submit().exception()).count("'__main__.STATE' cannot be pickled") > 0)
        """
        self.assertEqual("(0.003, 1)\nTrue\n", self.driver(top, guarded))

    def test_an_exception_is_caught_as_its_own_class_and_as_a_failed_task(self) -> None:
        top = """
            class Diverged(ValueError):
                def __init__(self, step, loss):
                    super().__init__(f"{loss} at {step}")
                    self.step = step
            @lp.task
            def train():
                raise Diverged(3, "nan")
            try:
                train.submit().result()
            except Diverged as error:
                print(error.step, error.args, isinstance(error, lp.TaskFailed), error.code, error.traceback)
        """
        self.assertRegex(self.driver(top), r"(?s)^3 \('nan at 3',\) True TaskFailed .*raise Diverged\(3")

    def test_a_cell_of_a_notebook_runs_and_its_class_reaches_another_process(self) -> None:
        cell = "@dataclasses.dataclass\nclass Report: lr: float\nLR = 3\nrun = lp.task(lambda: Report(LR)).submit()"
        job = self.script("-c", f"{HEAD}\n{cell}\nassert run.result() == Report(3)\nprint(run.id)").partition("/")[0]
        self.put("fetch.py", f"{HEAD}\nprint(dataclasses.asdict(lp.attach('{job}')['lambda'].result()))")
        self.assertEqual("{'lr': 3}\n", self.script("fetch.py"))

    def test_a_second_start_with_the_same_key_gives_the_first_job(self) -> None:
        top = "@dataclasses.dataclass\nclass Report: lr: float\n@lp.task\ndef train(): return Report(1)"
        guarded = f"""
            with lp.job("once", idempotency_key="{self.home.name}") as job:
                run = train.submit()
            print(job.id, run.result() == Report(1))
        """
        first = self.driver(top, guarded)
        self.assertEqual((first, "True"), (self.script("driver.py"), first.split()[1]))

    def test_another_version_of_python_imports_the_function_or_is_named_before_it_runs(self) -> None:
        # The driver claims a version that no node has.
        top = """
            @dataclasses.dataclass
            class Report: lr: float
            LR = 1
            @lp.task
            def train(): return Report(LR)
        """
        guarded = """
            from lepton_orleans import _unpickling
            LR, _unpickling.PYTHON = 2, "3.99"
            same(train)
            print(lp.task(lambda: print("has", "run")).submit().exception())
        """
        said = self.driver(top, guarded)
        self.assertTrue(said.startswith("Report(lr=2)\n"), said)
        self.assertIn("from Python 3.99, and this task has Python {}.{}".format(*sys.version_info), said)
        self.assertNotIn("has run", said)

    def test_a_pool_takes_a_decorated_function(self) -> None:
        guarded = """
            with multiprocessing.get_context("spawn").Pool(1) as pool:
                print(pool.map(twice, [1]), pool.map(twice.options(cpus=2), [2]))
        """
        self.assertEqual("[2] [4]\n", self.driver("@lp.task\ndef twice(x): return 2 * x", guarded))

    @unittest.skipUnless(find_spec("numpy"), "This test needs NumPy.")
    def test_arrays_travel_and_make_an_axis(self) -> None:
        top = """
            import numpy as np
            @lp.task
            def scale(rows, by): return rows * by, by
            with lp.job("arrays", python=sys.executable):
                rows = np.arange(300_000, dtype=np.float32).reshape(-1, 3)
                runs = scale.sweep(rows=rows, by=np.logspace(-1, 0, 2))
            for run in runs:
                scaled, by = run.result()
                print(np.array_equal(scaled, rows * by), type(by).__name__, run.info()["parameters"])
            try:
                scale.sweep(rows=rows[:, 0], by=[1])
            except lp.LeptonError as error:
                print(error)
        """
        self.assertRegex(self.driver(top), "^True float64 {'by': '0.1'}\nTrue float64 {'by': '1.0'}\n.*axis or data")
