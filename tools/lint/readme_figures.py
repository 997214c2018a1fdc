"""Checks that the figures of the README's "Performance" table are those of docs/benchmarks.md. tools/lint/check_docs.py calls it.

Each row links to its section of that page. Every number in the row's result must stand in that section or its subsections, with
the same digits and the same unit. Nothing is converted or rounded: "0.09 s" is not "90 ms".

In "90 to 151 ms" and "44 and 45 ms" both numbers have the unit. A number with no known unit, such as a count, matches only another
one without a unit. The check does not know what a figure means, so it accepts one that the section gives for something else.
"""

import pathlib
import re
from typing import NamedTuple

README = "README.md"
BENCHMARKS = "docs/benchmarks.md"
TABLE_SECTION = "performance"
UNITS = ("ns", "µs", "ms", "s", "minutes", "%", "x", "KB", "MB", "GB", "TB", "KiB", "MiB", "GiB", "TiB", "MB/s")
UNIT_WORDS = {"times": "x"}

NUMBER = r"\d+(?:,\d{3})*(?:\.\d+)?"
UNIT = "|".join(re.escape(unit) for unit in (*UNITS, *UNIT_WORDS))
# Digits within a name, as in p99 or SHA-256, are no figure.
FIGURES = re.compile(rf"(?<![\w.-])({NUMBER}(?:\s+(?:to|and)\s+{NUMBER})*)(?:\s*({UNIT})(?![\w/]))?")


class Figure(NamedTuple):
    number: str
    unit: str

    def __str__(self) -> str:
        return f"{self.number} {self.unit}".rstrip()


class Line(NamedTuple):
    number: int
    text: str


def figures_of(text: str) -> list[Figure]:
    """The figures of a text, outside its code spans and link targets."""
    prose = re.sub(r"`[^`]*`|\]\([^)]*\)", "|", text)
    return [Figure(number, UNIT_WORDS.get(unit, unit)) for numbers, unit in FIGURES.findall(prose)
            for number in re.findall(NUMBER, numbers)]


def anchor_of(heading: str) -> str:
    """The anchor that GitHub makes of a heading."""
    return re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-")


def section_of(page: pathlib.Path, anchor: str) -> list[Line]:
    """The lines below a heading, with its subsections and without blocks of code. Empty if there is no such page or heading."""
    lines: list[Line] = []
    level = 0  # Of the heading, once it is found.
    is_code = False
    for number, text in enumerate(page.read_text().splitlines() if page.exists() else [], 1):
        is_code ^= text.startswith("```")
        if is_code or text.startswith("```"):
            continue
        heading = re.fullmatch(r"(#+) (.*)", text)
        if heading and len(heading[1]) <= level:
            break
        if level:
            lines.append(Line(number, text))
        elif heading and anchor_of(heading[2]) == anchor:
            level = len(heading[1])
    return lines


def check_row(root: pathlib.Path, row: str) -> list[str]:
    link = re.search(rf"\]\({re.escape(BENCHMARKS)}#([^)]+)\)", row)
    if link is None:
        return [f"the row links to no section of {BENCHMARKS}"]
    measured = figures_of("\n".join(line.text for line in section_of(root / BENCHMARKS, link[1])))
    _, _, result = row.strip("| ").partition("|")
    return [f"{BENCHMARKS}#{link[1]} has no figure '{figure}'" for figure in figures_of(result) if figure not in measured]


def check_figures(root: pathlib.Path) -> list[str]:
    """One sentence for each figure that its section lacks, and for each row without a section."""
    table = [line for line in section_of(root / README, TABLE_SECTION) if line.text.startswith("|")]
    rows = table[2:]  # Below the header and its rule.
    if not rows:
        return [f'{README} has no table under "Performance"']
    return [f"{README}:{row.number}: {fault}" for row in rows for fault in check_row(root, row.text)]
