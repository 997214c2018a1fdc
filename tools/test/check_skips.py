#!/usr/bin/env python3
"""Lists the tests of a ctest run that were skipped for a reason that test/expected-skips.txt does not name.

It reads what GoogleTest, unittest and run_tests.skip() print, from the report of `ctest --output-junit`.
"""

import argparse
import pathlib
import re
import sys
from xml.etree import ElementTree

EXPECTED = pathlib.Path(__file__).resolve().parents[2] / "test/expected-skips.txt"


def reasons_of(test: ElementTree.Element) -> set[str]:
    """Why the test, or any of its cases, was skipped."""
    output = test.findtext("system-out", "")
    reasons = re.findall(r"""\bskipped ['"](.*)['"]$""", output, re.MULTILINE)
    if len(reasons) < sum(map(int, re.findall(r"^OK \(skipped=(\d+)", output, re.MULTILINE))):
        reasons.append("unittest has printed no reason; call run_tests()")
    reasons += re.findall(r"(?:: Skipped\n|^SKIPPED: )(.*)", output, re.MULTILINE)
    if not reasons and test.get("status") in ("notrun", "disabled"):
        reasons.append(output.strip().rpartition("\n")[2] or "it has printed no reason")
    return set(reasons)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=("fail", "list"), help="whether such a test makes the exit code 1")
    parser.add_argument("report", type=pathlib.Path)
    arguments = parser.parse_args()
    expected = tuple(line for line in EXPECTED.read_text().splitlines() if line and not line.startswith("#"))
    unexpected = [f"skips: {test.get('name')}: {reason}" for test in ElementTree.parse(arguments.report).iter("testcase")
                  for reason in sorted(reasons_of(test)) if not reason.startswith(expected)]
    print("\n".join(unexpected) or "skips: only expected ones")
    if unexpected and arguments.mode == "fail":
        print("skips: FAILED; if this machine cannot run these tests, give make the argument SKIPS=list")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
