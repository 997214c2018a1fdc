#!/usr/bin/env python3
"""The lint: format, layers, documents, scripts, scenarios, the web console, and all checks of .clang-tidy on new code and its tests.

Code is new if it was added or changed after the commit in .ci/lint-baseline (tools/lint/new_code.py has the details).
Findings on older lines are not reported, except those of the coroutine checks, which all code passes.

To keep a run short, clang-tidy gets only the files with code that is newer than .ci/last-linted-commit, the last commit
that passed. A clone that lacks these commits goes by its oldest one.

The linters run side by side, and each prints its time. Exit code 1 if anything is found.
"""

import argparse
import os
import pathlib
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from new_code import Repository
from tidy import COMPILER_ERROR, Build, Finding, Piece, Tidy, rules_of

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASELINE = ".ci/lint-baseline"
RECORD = ".ci/last-linted-commit"
CLANG_FORMAT = "clang-format-19"

# These find uses of memory that is gone, which tests can miss. A new line can cause such a finding on an old one, as
# when a function with a reference parameter gets its first co_await.
COROUTINE_CHECKS = {"cppcoreguidelines-avoid-capturing-lambda-coroutines", "cppcoreguidelines-avoid-reference-coroutine-parameters",
                    "cppcoreguidelines-no-suspend-with-lock", "misc-coroutine-hostile-raii"}


class Scope:
    """Which files clang-tidy gets, and which of its findings are reported."""

    def __init__(self, repository: Repository, includes_old_code: bool) -> None:
        self.repository = repository
        self.new_lines: dict[str, set[int]] | None = None  # Since the baseline. Computed for the first finding.
        self.baseline: str | None = None  # None if old code counts too.
        if includes_old_code:
            self.files, self.why = repository.sources(), "all files"
            return
        self.baseline, passed = repository.commit_in(BASELINE), repository.commit_in(RECORD)
        rules = rules_of((repository.root / ".clang-tidy").read_text())
        if passed and rules_of(repository.git("show", f"{passed}:.clang-tidy")) == rules:
            since, which = passed, "the last commit that passed"
        elif self.baseline:
            since, which = self.baseline, "the baseline"
        else:
            since, which = repository.oldest_commit(), "the oldest commit of this clone; 'git fetch --unshallow' gets the others"
        self.baseline = self.baseline or since
        self.files, self.why = sorted(repository.new_lines(since)), f"new code since {since[:10]}, {which}"

    def reports(self, finding: Finding) -> bool:
        if finding.check == COMPILER_ERROR:
            return True
        if self.repository.root not in finding.file.parents:
            return False
        if self.baseline is None or finding.check in COROUTINE_CHECKS:
            return True
        if self.new_lines is None:
            self.new_lines = self.repository.new_lines(self.baseline)
        return finding.line in self.new_lines.get(finding.file.relative_to(self.repository.root).as_posix(), ())


def linters(sources: list[str], build: pathlib.Path) -> dict[str, list[str]]:
    """Returns the command of each linter but clang-tidy. The slowest come first, so that none runs alone at the end."""
    return {"web": ["scripts/test/lint-web.sh"],
            "format": [CLANG_FORMAT, "--dry-run", "-Werror", "--ferror-limit=1", *sources],
            "scripts": [sys.executable, "tools/lint/check_scripts.py"],
            "docs": [sys.executable, "tools/lint/check_docs.py"],
            "texts": [sys.executable, "tools/lint/check_texts.py"],
            "layers": [sys.executable, "tools/lint/check_layers.py"],
            "scenarios": [sys.executable, "tools/test/scenarios.py", "--build", str(build), "check"]}


def run_linter(name: str, command: list[str]) -> bool:
    """Prints the linter's output in one piece, so that it does not mix with that of the others."""
    started = time.monotonic()
    run = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    verdict = "passed" if run.returncode == 0 else "FAILED"
    advice = "; run 'make format'" if name == "format" and run.returncode != 0 else ""
    print(f"{run.stdout}{name}: {verdict} in {time.monotonic() - started:.0f} s{advice}\n", end="", flush=True)
    return run.returncode == 0


def plan_tidy(build: Build, scope: Scope) -> list[Piece]:
    for name in scope.files:
        if name.endswith(".cc") and ROOT / name not in build.compiled:
            print(f"clang-tidy: skipped {name}, which the build does not compile")
    pieces = build.pieces_for({ROOT / name for name in scope.files})
    print(f"clang-tidy: {len(scope.files)} files in {len(pieces)} pieces ({scope.why})", flush=True)
    return pieces


def names_of(files: tuple[pathlib.Path, ...]) -> str:
    return " ".join(path.relative_to(ROOT).as_posix() for path in files)


def check_tidy(tidy: Tidy, pieces: list[Piece], scope: Scope, jobs: int) -> bool:
    reported = set()  # A finding in a header comes from every piece that includes the header.
    for done, (piece, findings, seconds) in enumerate(tidy.check_all(pieces, jobs), 1):
        for finding in filter(scope.reports, findings):
            if (finding.file, finding.line, finding.check) not in reported:
                reported.add((finding.file, finding.line, finding.check))
                print(finding.text)
        more = f" and {len(piece.files) - 1} more" if len(piece.files) > 1 else ""
        print(f"  {done}/{len(pieces)} {names_of(piece.files[:1])}{more}: {seconds:.0f} s", flush=True)
    return not reported


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--all", action="store_true", help="run clang-tidy on old code too")
    parser.add_argument("--plan", action="store_true", help="print what clang-tidy would get, and check nothing")
    parser.add_argument("--record", action="store_true", help=f"write HEAD into {RECORD} if nothing is found")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "release")
    arguments = parser.parse_args()
    started = time.monotonic()
    if not (ROOT / ".git").exists():
        sys.exit("lint: this is no git checkout, so new code cannot be told from old; clone the repository")
    # CMake runs again if files were added, or they would be skipped.
    if not arguments.plan and subprocess.run([ROOT / "tools/build/build.py", arguments.build, "--target", "build.ninja"]).returncode != 0:
        sys.exit(f"lint: {arguments.build} is not configured; run 'make configure'")

    repository = Repository(ROOT)
    scope = Scope(repository, arguments.all)
    build = Build(ROOT, arguments.build.resolve())
    pieces = plan_tidy(build, scope)
    if arguments.plan:
        for piece in pieces:
            print(f"  {names_of(piece.files)}")
        return 0

    with ThreadPoolExecutor(arguments.jobs) as pool:
        running = {name: pool.submit(run_linter, name, command)
                   for name, command in linters(repository.sources(), arguments.build.resolve()).items()}
        results = {"clang-tidy": check_tidy(Tidy(build, ROOT / "build" / "tidy-cache"), pieces, scope, arguments.jobs)}
        results |= {name: linter.result() for name, linter in running.items()}
    took = time.monotonic() - started
    if failed := [name for name, has_passed in results.items() if not has_passed]:
        print(f"lint: FAILED in {took:.0f} s: {', '.join(failed)}")
        return 1
    print(f"lint: nothing found in {took:.0f} s")
    return 0 if not arguments.record or repository.record_head(RECORD, "*.cc", "*.h", ".clang-tidy") else 1


if __name__ == "__main__":
    sys.exit(main())
