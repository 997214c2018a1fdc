#!/usr/bin/env python3
"""Orders and runs the scenarios, which are the end-to-end tests that `make test-all` adds to `make test`.

test/CMakeLists.txt names the modules of each. Scenarios come first if one of their modules, their script or a helper beside it
has changed since the commit in .ci/last-tested-commit, at which `make test-all` passed. Both they and the others that
follow are in a rotation that begins at another place for each commit. With POSTHORN_START_BY, none starts after that time
(scripts/test/start-in-time.sh).
"""

import argparse
import json
import os
import pathlib
import subprocess
import sys
from typing import NamedTuple
from xml.etree import ElementTree

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lint"))
from check_skips import reasons_of
from new_code import Repository

ROOT = pathlib.Path(__file__).resolve().parents[2]
RECORD = ".ci/last-tested-commit"
MODULE_LABEL = "module:"
NO_TIME = "CI has no time left for it"


class Scenario(NamedTuple):
    name: str
    script: pathlib.PurePath  # From the root of the checkout.
    modules: list[str]

    def is_affected_by(self, path: pathlib.PurePath) -> bool:
        is_helper = path.is_relative_to(self.script.parent) and not path.name.endswith("_test.py")
        return path == self.script or is_helper or any(path.is_relative_to(place) for name in self.modules for place in places_of(name))


def places_of(module: str) -> tuple[str, str]:
    return f"src/{module}", module


def read_scenarios(root: pathlib.Path, build: pathlib.Path) -> list[Scenario]:
    listed = subprocess.run(["ctest", "--test-dir", build, "-L", "^scenario$", "--show-only=json-v1"], stdout=subprocess.PIPE, check=True)
    scenarios = []
    for test in json.loads(listed.stdout)["tests"]:
        labels = next(row["value"] for row in test["properties"] if row["name"] == "LABELS")
        script = next(pathlib.Path(word) for word in test["command"] if word.endswith(".py"))
        modules = [label.removeprefix(MODULE_LABEL) for label in labels if label.startswith(MODULE_LABEL)]
        scenarios.append(Scenario(test["name"], script.resolve().relative_to(root), modules))
    return scenarios


def faults_of(scenarios: list[Scenario], root: pathlib.Path) -> list[str]:
    faults = [f"{scenario.name} has no MODULES" for scenario in scenarios if not scenario.modules]
    return faults + [f"{scenario.name} names the module {module}, which does not exist" for scenario in scenarios
                     for module in scenario.modules if not any((root / place).exists() for place in places_of(module))]


def plan(scenarios: list[Scenario], repository: Repository) -> tuple[list[Scenario], list[Scenario]]:
    """Returns the scenarios that a change affects and the others, each in the order in which they start."""
    start = int(repository.git("rev-parse", "HEAD"), 16) % len(scenarios)
    rotated = scenarios[start:] + scenarios[:start]
    tested = repository.commit_in(RECORD)
    if tested is None:
        print(f"scenarios: this clone lacks the commit in {RECORD}, so all count as affected")
        return rotated, []
    names = repository.git("diff", "--name-only", "--no-renames", "-z", tested)
    names += repository.git("ls-files", "--others", "--exclude-standard", "-z")
    changed = [pathlib.PurePath(name) for name in names.split("\0") if name]
    affected = [scenario for scenario in rotated if any(map(scenario.is_affected_by, changed))]
    print(f"scenarios: the changes since {tested[:10]} affect {len(affected)} of {len(scenarios)}")
    return affected, [scenario for scenario in rotated if scenario not in affected]


def run(groups: list[list[Scenario]], build: pathlib.Path, skips: str, ctest_options: list[str]) -> int:
    """Runs one group after the other. In one run of ctest, a lane that is free would start scenarios of a later group too early."""
    folder = build / "scenarios"
    folder.mkdir(exist_ok=True)
    has_failed, left_out = False, []
    for group in filter(None, groups):
        # ctest starts tests by falling cost, but the failures of its last run first.
        (folder / "Testing/Temporary/CTestCostData.txt").unlink(missing_ok=True)
        costs = [f"set_tests_properties({scenario.name} PROPERTIES COST {len(group) - index})\n" for index, scenario in enumerate(group)]
        (folder / "CTestTestfile.cmake").write_text('subdirs("..")\n' + "".join(costs))
        names = "|".join(scenario.name for scenario in group)
        command = [str(ROOT / "scripts/test/run-ctest.sh"), skips, str(folder), "-R", f"^({names})$", *ctest_options]
        has_failed |= subprocess.run(command).returncode != 0
        report = ElementTree.parse(folder / "report.xml")
        left_out += [test.attrib["name"] for test in report.iter("testcase") if NO_TIME in reasons_of(test)]
    print(f"scenarios: {len(left_out)} left out for lack of time: {' '.join(left_out)}" if left_out else "scenarios: none left out")
    return 1 if has_failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "release")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("plan", help="print the scenarios that the changes affect")
    commands.add_parser("check", help="fail if a scenario has no modules, or names one that does not exist")
    commands.add_parser("record", help=f"write HEAD into {RECORD}")
    running = commands.add_parser("run", help="run all scenarios, the affected ones first")
    running.add_argument("skips", choices=("fail", "list"), help="what an unexpected skip does")
    running.add_argument("ctest_options", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    repository = Repository(ROOT)
    if arguments.command == "record":
        return 0 if repository.record_head(RECORD, ".", ":!.ci/last-*-commit") else 1
    scenarios = read_scenarios(ROOT, arguments.build)
    if arguments.command == "check":
        faults = faults_of(scenarios, ROOT)
        print("\n".join(f"test/CMakeLists.txt: {fault}" for fault in faults) or f"scenarios: all {len(scenarios)} have modules")
        return 1 if faults else 0
    affected, others = plan(scenarios, repository)
    print(*(scenario.name for scenario in affected), flush=True)
    return run([affected, others], arguments.build, arguments.skips, arguments.ctest_options) if arguments.command == "run" else 0


if __name__ == "__main__":
    sys.exit(main())
