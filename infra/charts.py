"""Draws the manual's charts from the benchmarks' tables, so that each number is written once.

Run `python3 infra/charts.py` after a change to one of the tables. It writes SVG files into infra/docs/pictures.
"""

import math
import re
import sys
from html import escape
from pathlib import Path

DOCS = Path(__file__).resolve().parent / "docs"
BENCHMARKS = Path(__file__).resolve().parents[1] / "tests" / "Lepton.Benchmarks"
WIDTH = 760
PLOT_LEFT = 230
PLOT_RIGHT = 720
PLOT_TOP = 92
ROW_HEIGHT = 20

INK = "#1f2328"
MUTED = "#59636e"
GRID = "#d8dee4"
LEPTON = "#0b62c4"
PUBLISHED = "#c76a00"

Row = dict[str, str]


class TableError(Exception):
    """A page lacks the table, column or number that a chart needs."""


def read_table(page: str, columns: list[str]) -> list[Row]:
    """Returns the rows of the first table on a page that has all these columns."""
    text = (BENCHMARKS / page).read_text(encoding="utf-8")
    for table in re.findall(r"(?:^\|.*\n)+", text, re.MULTILINE):
        lines = [[cell.strip(" `*") for cell in line.strip("|").split("|")] for line in table.splitlines()]
        header, rows = lines[0], lines[2:]
        if rows and set(columns) <= set(header):
            if any(len(row) != len(header) for row in rows):
                raise TableError(f"A row of the table with '{columns[0]}' in {page} has too few or too many cells.")
            return [dict(zip(header, row, strict=True)) for row in rows]
    raise TableError(f"{page} has no table with the columns {', '.join(columns)}.")


def number(text: str) -> float:
    if not re.fullmatch(r"\d+(\.\d+)?", text):
        raise TableError(f"'{text}' is not a number.")
    return float(text)


def published_value(cell: str) -> float | None:
    """A cell of the packing table has the published mean in parentheses, if there is one."""
    match = re.search(r"\((.*)\)", cell)
    return number(match[1]) if match else None


class Chart:
    """Rows of marks over one horizontal axis. The white background keeps it readable on a dark page."""

    def __init__(self, title: str, subtitle: str, ticks: range, unit: str) -> None:
        self._title = title
        self._ticks = ticks
        self._unit = unit
        self._marks: list[str] = []
        self._legend_x = 16
        self.y = PLOT_TOP
        self.text(16, 22, title, size=16, weight="bold")
        self.text(16, 44, subtitle, colour=MUTED)

    def x(self, value: float) -> float:
        share = (value - self._ticks[0]) / (self._ticks[-1] - self._ticks[0])
        return round(PLOT_LEFT + share * (PLOT_RIGHT - PLOT_LEFT), 1)

    def text(
        self, x: float, y: float, words: str, *,
        colour: str = INK, anchor: str = "start", size: int = 13, weight: str = "normal",
    ) -> None:
        self._marks.append(
            f'<text x="{x:g}" y="{y + 4:g}" fill="{colour}" text-anchor="{anchor}" font-size="{size}"'
            f' font-weight="{weight}">{escape(words)}</text>'
        )

    def dot(self, x: float, y: float, colour: str, *, hollow: bool = False) -> None:
        fill = "white" if hollow else colour
        self._marks.append(f'<circle cx="{x:g}" cy="{y:g}" r="4" fill="{fill}" stroke="{colour}" stroke-width="1.5"/>')

    def legend(self, words: str, colour: str, *, hollow: bool = False) -> None:
        self.dot(self._legend_x + 5, 68, colour, hollow=hollow)
        self.text(self._legend_x + 16, 68, words)
        self._legend_x += 40 + 7 * len(words)

    def row(self, label: str) -> None:
        """Begins the next row. Marks are then drawn at `y`."""
        self.y += ROW_HEIGHT
        self.text(PLOT_LEFT - 10, self.y, label, anchor="end")

    def guide(self) -> None:
        self._marks.append(f'<path d="M{PLOT_LEFT} {self.y}H{PLOT_RIGHT}" stroke="{GRID}" stroke-dasharray="1 3"/>')

    def bar(self, value: str, colour: str) -> None:
        end = self.x(number(value))
        self._marks.append(
            f'<rect x="{PLOT_LEFT}" y="{self.y - 7}" width="{end - PLOT_LEFT:g}" height="14" fill="{colour}"/>'
        )
        self.text(end + 6, self.y, value)

    def svg(self, credits: list[str]) -> str:
        bottom = self.y + 14
        grid = [f'<path d="M{self.x(tick):g} {PLOT_TOP + 6}V{bottom}" stroke="{GRID}"/>' for tick in self._ticks]
        for tick in self._ticks:
            self.text(self.x(tick), bottom + 12, f"{tick} {self._unit}", colour=MUTED, anchor="middle")
        for line, credit in enumerate(credits):
            self.text(16, bottom + 40 + 16 * line, credit, colour=MUTED, size=11)
        height = bottom + 44 + 16 * len(credits)
        return "\n".join([
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}"'
            f' viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" role="img">',
            f"<title>{escape(self._title)}</title>",
            f'<rect width="{WIDTH}" height="{height}" fill="white"/>',
            *grid,
            *self._marks,
            "</svg>\n",
        ])


def completion_chart() -> str:
    policies = ["fifo", "shortest", "elastic"]
    suites = read_table("docs/completion-times.md", ["suite", *policies, "published"])
    bars: dict[str, list[tuple[str, str, str]]] = {}
    for suite in suites:
        results = [result.rpartition(" ") for result in suite["published"].split(", ")]
        bars[suite["suite"]] = [
            *((f"Lepton, {policy}", suite[policy], LEPTON) for policy in policies),
            *((system, hours, PUBLISHED) for system, _, hours in results),
        ]

    longest = max(number(hours) for group in bars.values() for _, hours, _ in group)
    chart = Chart(
        "Mean job completion time", "Simulated on public traces of training jobs. Shorter is better.",
        range(math.ceil(longest) + 1), "h",
    )
    chart.legend("Lepton, in its own simulator", LEPTON)
    chart.legend("published, from the authors' simulators", PUBLISHED)
    for index, (name, group) in enumerate(bars.items()):
        chart.y += 14 if index else 0
        chart.text(16, chart.y + ROW_HEIGHT, name, weight="bold")
        for label, hours, colour in group:
            chart.row(label)
            chart.bar(hours, colour)
    return chart.svg([
        "The simulators differ: the published ones schedule in rounds, and Sia and Pollux also tune the batch size.",
        "Traces and published results: Sia (Jayaram Subramanya et al., SOSP 2023), Pollux (Qiao et al., OSDI 2021)",
        "and Shockwave (Zheng et al., NSDI 2023).",
    ])


def regions_chart() -> str:
    suites = ["sia-saturn", "sia-philly"]
    cases = read_table("docs/completion-times.md", ["case", *suites])
    highest = max(number(case[suite]) for case in cases for suite in suites)
    chart = Chart(
        "The price of three regions",
        "Mean job completion time, divided by that of the same GPUs and queue order in one region. Lower is better.",
        range(math.ceil(highest + 0.1) + 1), "x",
    )
    colours = [LEPTON, MUTED]
    chart.legend("Saturn trace", colours[0])
    chart.legend("Philly trace", colours[1])
    for case in cases:
        chart.y += 8
        for label, suite, colour in zip([case["case"], ""], suites, colours, strict=True):
            chart.row(label)
            chart.bar(case[suite], colour)
    return chart.svg([
        "Simulated, with the training data in every region. The queue order is fifo, unless the label names another.",
        "Traces: Sia (Jayaram Subramanya et al., SOSP 2023).",
    ])


def packing_chart() -> str:
    workloads = [
        (row["task list"], best_fit, fgd, number(row["Lepton"]))
        for row in read_table("README.md", ["task list", "best fit", "FGD", "Lepton"])
        if (best_fit := published_value(row["best fit"])) and (fgd := published_value(row["FGD"]))
    ]
    if not workloads:
        raise TableError("The packing table has no published results.")

    lowest = min(min(workload[1:]) for workload in workloads)
    first_tick = 5 * math.floor(lowest / 5)
    chart = Chart(
        "GPUs allocated when requests reach 100 % of the cluster",
        f"Task lists of the openb trace, mean of 10 seeds. Higher is better. The axis begins at {first_tick} %.",
        range(first_tick, 101, 5), "%",
    )
    chart.legend("Lepton", LEPTON)
    chart.legend("FGD, published", PUBLISHED)
    chart.legend("best fit, published", PUBLISHED, hollow=True)
    for name, best_fit, fgd, lepton in workloads:
        chart.row(name)
        chart.guide()
        chart.dot(chart.x(best_fit), chart.y, PUBLISHED, hollow=True)
        chart.dot(chart.x(fgd), chart.y, PUBLISHED)
        chart.dot(chart.x(lepton), chart.y, LEPTON)
    return chart.svg([
        "The three weights of Lepton's policy were chosen on these task lists.",
        'Trace: Alibaba, clusterdata, 2023. Published results: Weng et al., "Beware of Fragmentation", ATC 2023.',
    ])


def charts() -> dict[Path, str]:
    return {
        DOCS / "pictures/completion-times.svg": completion_chart(),
        DOCS / "pictures/price-of-regions.svg": regions_chart(),
        DOCS / "pictures/packing.svg": packing_chart(),
    }


if __name__ == "__main__":
    try:
        for path, picture in charts().items():
            path.write_text(picture, encoding="utf-8")
            print(f"Wrote {path}")
    except TableError as error:
        sys.exit(str(error))
