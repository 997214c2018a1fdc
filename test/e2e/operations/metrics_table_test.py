"""The table of docs/reference/metrics.md is that of a running node. With POSTHORN_WRITE_DOCS (`make docs`), it is written first."""

import os
import pathlib
import re
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.monitoring import get_page
from fixtures.posthorn_node import ROOT, Node
from fixtures.run_tests import run_tests

PAGE = pathlib.Path(ROOT, "docs/reference/metrics.md")
ROWS = re.compile(r"(?:^\| `posthorn_.*\n)+", re.MULTILINE)
# The node would take a variable with this prefix for a configuration key.
WRITES = os.environ.pop("POSTHORN_WRITE_DOCS", None) is not None


def labels_of(samples: str) -> str:
    values: dict[str, dict[str, None]] = {}
    for label, value in re.findall(r'(\w+)="(.*?)"', samples):
        if label != "le":
            values.setdefault(label, {})[f"`{value}`"] = None
    return "; ".join(f"`{label}`: {', '.join(of_label)}" for label, of_label in values.items())


def with_current_rows(page: str, exposition: str) -> str:
    """The page with a row for each family of the exposition. The last column is written by hand, and is kept."""
    notes = dict(re.findall(r"^\| `(posthorn_\w+)` .*\|(.*)\|$", page, re.MULTILINE))
    families = re.findall(r"^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n((?:\w.*\n)*)", exposition, re.MULTILINE)
    rows = "".join(f"| `{name}` | {kind} | {labels_of(samples)} | {meaning} |{notes.get(name, ' ')}|\n"
                   for name, meaning, kind, samples in sorted(families))
    return ROWS.sub(lambda _: rows.replace("|  |", "| |"), page)


class MetricsTableTest(unittest.TestCase):
    maxDiff = None

    def test_the_table_is_current(self) -> None:
        with Node() as node:
            wanted = with_current_rows(PAGE.read_text(), get_page(node, "/metrics")[1])
        if WRITES:
            PAGE.write_text(wanted)
        self.assertRegex(wanted, ROWS)
        self.assertEqual(PAGE.read_text(), wanted, "run `make docs`")


if __name__ == "__main__":
    run_tests()
