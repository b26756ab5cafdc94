"""Runs the tests of the Python SDK, and reports as the test projects in C# do.

python3 tests/Lepton.Python.Tests/run.py [--result-xml FILE] [--lanes N] [PATTERN ...]
"""

import argparse
import json
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from xml.sax.saxutils import quoteattr

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent / "src" / "python"))
sys.dont_write_bytecode = True


class TimedResult(unittest.TextTestResult):
    def startTestRun(self) -> None:
        self.times: dict[str, float] = {}

    def startTest(self, test: unittest.TestCase) -> None:
        self.times[test.id()] = time.monotonic()
        super().startTest(test)

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        self.times[test.id()] = time.monotonic() - self.times[test.id()]
        print(f"{test.id()} [FINISHED]", flush=True)  # The test command watches these lines.


class UnclaimedModules(unittest.TestSuite):
    """Runs each module that no other lane has claimed in the folder."""

    def __init__(self, modules: unittest.TestSuite, folder: Path) -> None:
        super().__init__(modules)
        self._folder, self._cleanup = folder, False

    def __iter__(self) -> Iterator[Any]:
        for number, module in enumerate(super().__iter__()):
            try:
                (self._folder / f"{number}.claimed").mkdir()
            except FileExistsError:
                continue
            yield module


def run_lane(patterns: list[str], report: Path) -> None:
    loader = unittest.TestLoader()
    loader.testNamePatterns = [f"*{word}*" for word in patterns] or None
    modules = loader.discover(str(HERE))
    total = modules.countTestCases()
    runner = unittest.TextTestRunner(sys.stdout, buffer=True, resultclass=TimedResult)
    result = runner.run(UnclaimedModules(modules, report.parent))
    for test, why in result.skipped:
        print(f"{test.id()} [SKIP]\n  {why}")
    failed = len({getattr(test, "test_case", test).id() for test, _ in result.failures + result.errors})
    counts = {"total": total, "ran": result.testsRun, "failed": failed, "skipped": len(result.skipped)}
    report.write_text(json.dumps({**counts, "times": result.times}))
    sys.exit(0 if result.wasSuccessful() else 1)


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--result-xml", type=Path)
    parser.add_argument("--lanes", type=int, default=1, help="how many processes run tests, each with its own fleet")
    parser.add_argument("--lane-report", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("patterns", nargs="*", help="only the tests with one of these words in their name")
    given = parser.parse_args()
    if given.lanes < 1:
        parser.error("--lanes must be 1 or more")
    if given.lane_report:
        run_lane(given.patterns, given.lane_report)
    with tempfile.TemporaryDirectory(prefix="lepton-python-lanes-") as folder:
        files = [Path(folder, f"{lane}.json") for lane in range(given.lanes)]
        lanes = [subprocess.Popen([sys.executable, "-B", __file__, "--lane-report", f, *given.patterns]) for f in files]
        codes = [lane.wait() for lane in lanes]
        reports = [json.loads(file.read_text()) for file in files if file.exists()]
    if given.result_xml:
        times = (pair for report in reports for pair in report["times"].items())
        rows = (f'<test name={quoteattr("Lepton.Python." + name)} time="{took:.3f}" />\n' for name, took in times)
        given.result_xml.write_text(f"<tests>\n{''.join(rows)}</tests>\n")
    total = max((report["total"] for report in reports), default=0)
    ran, failed, skipped = (sum(report[count] for report in reports) for count in ("ran", "failed", "skipped"))
    print(f"{HERE.name}  Total: {total}, Errors: {given.lanes - len(reports)}, Failed: {failed}, Skipped: {skipped}, "
          f"Not Run: {total - ran},")
    return 1 if any(codes) else 0


if __name__ == "__main__":
    sys.exit(main())
