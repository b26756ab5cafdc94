"""A map gives what the built-in map gives."""

import re
import textwrap
from unittest import mock

from support import ROOT, FleetTest

import lepton_orleans as lp
from lepton_orleans._bar import Bar

HEAD = "import dataclasses, math, os\nimport lepton_orleans as lp\n"


class MapTests(FleetTest):
    def driver(self, text: str) -> str:
        self.put("driver.py", HEAD + textwrap.dedent(text))
        return self.script("driver.py")

    def test_the_script_of_the_manual_prints_what_its_page_says(self) -> None:
        page = (ROOT / "infra/docs/guides/map-python.md").read_text()
        script, printed = re.search("```python\n(.*?)```.*?```text\n(.*?)```", page, re.DOTALL).groups()
        self.put("score.py", script)
        self.assertEqual(printed, self.script("score.py"))

    def test_values_travel_as_items_arguments_and_results(self) -> None:
        said = self.driver("""
            @dataclasses.dataclass(frozen=True)
            class Point:
                x: float
            @lp.task(cpus=0.25)
            def pair(item, tag, *, n):
                print("a print is no answer")
                return item, tag * n
            items = [Point(1), (1, b"\\xff"), {1: None}, {"$lepton": "x"}, math.inf, "a\\u2028\\n", {2}, 10**30]
            there = pair.map(iter(items), workers=1, args=["ab"], kwargs={"n": 2})
            print(list(there) == [(item, "abab") for item in items], there.progress)
            print(list(pair.map([], args=[""], kwargs={"n": 0})))
        """)
        self.assertEqual("True MapProgress(total=8, succeeded=8, failed=0, running=0)\n[]\n", said)

    def test_an_item_fails_alone_and_a_retry_completes_the_map_for_another_process(self) -> None:
        said = self.driver(f"""
            MENDED = {str(self.home / "mended")!r}
            @lp.task(cpus=0.25)
            def halves(batch):
                if not os.path.exists(MENDED):
                    if 5 in batch: raise KeyError(5)
                    if 17 in batch: os._exit(1)
                return [item / 2 for item in batch]
            first = halves.map(40, workers=2, batch=4)
            got = dict(first.as_completed(return_exceptions=True))
            print(len(got), sorted(i for i in got if got[i] != i / 2), "raise KeyError" in got[5].traceback)
            try:
                list(first)
            except KeyError as error:
                print(error.args, first.job.wait(), first.job.goodput.redone == 0)
            open(MENDED, "w").close()
            print(first.retry().job.id)
        """).splitlines()
        self.assertEqual(["40 [5, 17] True", "(5,) Failed True"], said[:2])
        self.assertEqual([i / 2 for i in range(40)], list(lp.attach(said[2]).map()))

    def test_a_pipeline_maps_over_a_result_a_file_and_a_map_and_reduces_them(self) -> None:
        (self.home / "rows.jsonl").write_text('{"n": 10}\r\n\r\n{"n": 20}', encoding="utf-16")
        said = self.driver("""
            task = lp.task(cpus=0.25)
            with lp.job("pipeline"):
                numbers = task(lambda: (n for n in (1, 2, 3))).submit()
                pairs = task(lambda n: (n, n)).map(numbers, workers=1)
                sums = task(sum).map(pairs, workers=1)
                rows = task(lambda row: row["n"]).map(lp.lines("../rows.jsonl", json=True), workers=1)
                total = task(lambda a, b: a + b).submit(sums, rows)
            print(total.result())
        """)
        self.assertEqual("[2, 4, 6, 10, 20]\n", said)

    def test_a_model_that_cannot_load_ends_the_map_with_its_traceback(self) -> None:
        said = self.driver("""
            class Model:
                def __init__(self): open("weights.bin")
                def __call__(self, item): return item
            try:
                list(lp.task(Model).map(1000, workers=1))
            except lp.TaskFailed as error:
                print(error)
        """)
        self.assertRegex(said, "(?s)ended as Failed with items left.*FileNotFoundError.*weights.bin")

    def test_a_marked_class_stays_a_class_and_an_item_that_breaks_it_fails_alone(self) -> None:
        said = self.driver("""
            @lp.task(cpus=0.25)
            class Net:
                def __init__(self):
                    super(Net, self).__init__()
                    self.options, self.is_broken = 2, False
                def __call__(self, batch):
                    self.is_broken |= 21 in batch
                    if self.is_broken: raise RuntimeError("CUDA error: device-side assert triggered")
                    return [self.options * n for n in batch]
            got = Net.options(name="other").map(100, workers=1, batch=4).results(return_exceptions=True)
            print(isinstance(Net(), Net), [(n, type(one.cause)) for n, one in enumerate(got) if one != 2 * n])
        """)
        self.assertEqual("True [(21, <class 'RuntimeError'>)]\n", said)

    def test_a_copied_generator_and_a_file_that_is_not_kept_are_named(self) -> None:
        said = self.driver("""
            import random, sys
            sys.stderr, dice = sys.stdout, random.Random()
            try:
                list(lp.task(lambda n: (lp.output_dir() / "a.png").write_text(str(dice.random()))).map(1))
            except lp.TaskFailed as error:
                print(error)
        """)
        self.assertRegex(said, "(?s)global 'dice' .* random generator.*has written a.png to its output folder")

    def test_what_cannot_be_mapped_is_refused_at_the_submit(self) -> None:
        with self.assertRaisesRegex(TypeError, "lp.lines"):
            lp.task(len).map("rows.txt")
        with self.assertRaisesRegex(TypeError, "needs a method __call__"):
            lp.task(dict).map([1])
        with self.refused("Item 1: "):
            lp.task(len).map([[], (x for x in "a")])

    def test_the_bar_shows_what_is_done_on_a_terminal_only(self) -> None:
        progress = {"total": 2000, "succeeded": 999, "failed": 1}
        Bar("score", is_quiet=False).draw(progress)
        self.assertEqual("", self.said.getvalue())
        with mock.patch("sys.stderr", mock.Mock(wraps=self.said, isatty=lambda: True)):
            Bar("score", is_quiet=False).draw(progress)
        self.assertIn(f"score [{'#' * 12:<24}] 1,000/2,000, 1 failed", self.said.getvalue())
