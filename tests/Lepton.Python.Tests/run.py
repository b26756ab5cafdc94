"""Runs the tests of the Python SDK, and reports as the test projects in C# do.

python3 tests/Lepton.Python.Tests/run.py [--result-xml FILE] [PATTERN ...]
"""

import argparse
import sys
import time
import unittest
from pathlib import Path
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


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--result-xml", type=Path)
    parser.add_argument("patterns", nargs="*", help="only the tests with one of these words in their name")
    given = parser.parse_args()
    loader = unittest.TestLoader()
    loader.testNamePatterns = [f"*{word}*" for word in given.patterns] or None
    suite = loader.discover(str(HERE))
    total = suite.countTestCases()
    result = unittest.TextTestRunner(sys.stdout, buffer=True, resultclass=TimedResult).run(suite)
    for test, why in result.skipped:
        print(f"{test.id()} [SKIP]\n  {why}")
    if given.result_xml:
        rows = (f'<test name={quoteattr("Lepton.Python." + n)} time="{t:.3f}" />\n' for n, t in result.times.items())
        given.result_xml.write_text(f"<tests>\n{''.join(rows)}</tests>\n")
    failed = len({getattr(test, "test_case", test).id() for test, _ in result.failures + result.errors})
    not_run = total - result.testsRun
    print(f"{HERE.name}  Total: {total}, Errors: 0, Failed: {failed}, Skipped: {len(result.skipped)}, "
          f"Not Run: {not_run},")
    return 0 if result.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
