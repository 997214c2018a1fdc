#!/usr/bin/env python3
"""The planted faults of test/mutants: each must be caught by a test.

The sources are copied to build/mutants. Each patch is applied there, its tests are built and run until one fails, crashes or hangs,
and the patch is taken back. The long tests run their sample first, and whole if the patch survives that. At the end, each test that
caught a patch must pass without it. docs/testing.md says how to write a patch. It is a `git diff` below this header:

  one or two sentences: what is wrong, and which promise it breaks
  Try: FILTER        tests to run first (a GoogleTest filter); all others follow only if these pass
  Tests: NAME ...    the test binaries to build and run, mffs_test unless given

Usage: mutants.py [--only NAME]... [--jobs N] [--list]
Exit code 1 if a patch survives, does not apply or does not compile, or if the test that caught it also fails without it.
"""

import argparse
import dataclasses
import functools
import itertools
import os
import pathlib
import re
import select
import shutil
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor, wait

ROOT = pathlib.Path(__file__).resolve().parents[2]
PATCHES = ROOT / "test" / "mutants"
TREE = ROOT / "build" / "mutants"
# As deep in its tree as the build of `make build` is in the checkout: ccache finds what that one compiled.
BUILD = TREE / "build" / "release"
BINARIES = TREE / "build" / "binaries"
PATCH = ["patch", "-p1", "--force", "--fuzz=0", "--no-backup-if-mismatch", "--reject-file=-"]
TESTS = ["mffs_test"]
# By whether the long tests run whole. A test case that takes longer counts as hanging.
TEST_SECONDS_MAX = {False: 150, True: 1800}
# Compares every byte that is written with an earlier version's: it fails with most changes, harmful or not.
NOT_RUN = "*Golden.IsWhatTheSameWorkWrites/*"
HANGS = " (hangs)"
FAILED = re.compile(r"^\[  FAILED  \] ([^\s,]+)", re.MULTILINE)
RUNNING = re.compile(r"^\[ RUN      \] (\S+)", re.MULTILINE)


@dataclasses.dataclass
class Mutant:
    name: str
    path: pathlib.Path
    meaning: str
    first: str  # A GoogleTest filter, or nothing.
    tests: list
    files: list


@dataclasses.dataclass
class Failure:
    binary: str
    test: str
    whole: bool
    how: str = ""

    def __str__(self):
        return self.test + self.how


@dataclasses.dataclass
class Outcome:
    name: str
    caught_by: Failure | None
    what: str
    seconds: float = 0  # Of its tests.


class Trouble(Exception):
    """The mutant cannot be tried; says why."""


def read_mutant(path):
    header, _, diff = path.read_text().partition("diff --git ")
    fields, sentences = {}, []
    for line in header.splitlines():
        match = re.match(r"(Try|Tests): (.*)", line)
        if match:
            fields[match[1]] = match[2].strip()
        else:
            sentences.append(line.strip())
    files = re.findall(r"^\+\+\+ b/(.*)$", diff, re.MULTILINE)
    meaning = " ".join(filter(None, sentences))
    if not meaning or not files:
        sys.exit(f"{path.relative_to(ROOT)}: a mutant needs a sentence that says what is wrong, and a diff")
    return Mutant(path.stem, path, meaning, fields.get("Try", ""), fields.get("Tests", "").split() or TESTS, files)


def chosen_mutants(only):
    paths = {path.stem: path for path in sorted(PATCHES.glob("*.patch"))}
    for name in only:
        if name not in paths:
            sys.exit(f"there is no test/mutants/{name}.patch")
    return [read_mutant(paths[name]) for name in paths if not only or name in only]


# --- The tree ---


def copy_if_other(source, target):
    """Untouched files keep their time, so that ninja builds only what changed."""
    text = source.read_bytes()
    if target.exists() and target.read_bytes() == text:
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(text)
    shutil.copymode(source, target)


def copy_sources():
    """All files of the checkout, new ones included, ignored ones not."""
    list_files = ["git", "-C", ROOT, "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(list_files, capture_output=True, check=True).stdout
    names = {name for name in os.fsdecode(listed).split("\0") if name and (ROOT / name).is_file()}
    for name in names:
        copy_if_other(ROOT / name, TREE / name)
    for path in TREE.rglob("*"):
        relative = path.relative_to(TREE)
        if relative.parts[0] != "build" and path.is_file() and str(relative) not in names:
            path.unlink()


def run(command, **options):
    return subprocess.run(command, cwd=TREE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)


def configure():
    """Each file that has a mutant is compiled alone, so that a mutant does not cost the compilation of a whole piece."""
    apart = sorted({str(TREE / name) for mutant in chosen_mutants([]) for name in mutant.files})
    compilers = ["-DCMAKE_C_COMPILER=clang-19", "-DCMAKE_CXX_COMPILER=clang++-19"]
    configured = run(["cmake", "-G", "Ninja", *compilers, "-DCMAKE_BUILD_TYPE=RelWithDebInfo", "-S", TREE, "-B", BUILD,
                      "-DPOSTHORN_FILES_APART=" + ";".join(apart)])
    if configured.returncode != 0:
        sys.exit(configured.stdout)


def build(tests, jobs):
    built = run(["cmake", "--build", BUILD, "-j", str(jobs), "--target", *tests])
    if built.returncode == 0:
        return
    errors = [line for line in built.stdout.splitlines() if "error:" in line]
    raise Trouble("does not compile: " + (errors[0] if errors else built.stdout[-500:]))


def apply_patch(mutant):
    # The tree lies inside the checkout's .gitignore, where `git apply` would skip every file: patch(1) does not care.
    applied = run([*PATCH, "-i", mutant.path])
    if applied.returncode != 0:
        raise Trouble("does not apply any more: write it anew for the code as it is now")


def take_back(mutant):
    for name in mutant.files:
        if (ROOT / name).exists():
            copy_if_other(ROOT / name, TREE / name)


# --- One mutant ---


def link_binaries(name, tests):
    """So that the next mutant can be built while they run: a linker makes a new file."""
    folder = BINARIES / name
    folder.mkdir(parents=True)
    for test in tests:
        os.link(BUILD / "src" / test, folder / test)
    return [folder / test for test in tests]


def build_mutant(mutant, jobs):
    try:
        apply_patch(mutant)
        build(mutant.tests, jobs)
        return link_binaries(mutant.name, mutant.tests)
    finally:
        take_back(mutant)


def first_failure(binary, test_filter, whole):
    """Returns None if all tests pass."""
    command = [binary, "--gtest_fail_fast", "--gtest_filter=" + test_filter]
    environment = os.environ | {"POSTHORN_LONG_TESTS": str(int(whole))}
    with subprocess.Popen(command, cwd=TREE, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          start_new_session=True) as process:
        test, has_ended = follow_tests(process, TEST_SECONDS_MAX[whole])
        if not has_ended:
            os.killpg(process.pid, signal.SIGKILL)
            return Failure(binary.name, test, whole, HANGS)
    if process.returncode == 0:
        return None
    return Failure(binary.name, test, whole, " (crashes)" if process.returncode < 0 else "")


def follow_tests(process, seconds_max):
    """Returns the test that failed, or else the last that began, and whether the output ended before a test had taken too long."""
    test, failed, partial_line = "*", [], ""
    deadline = time.monotonic() + seconds_max
    while (left := deadline - time.monotonic()) > 0 and select.select([process.stdout], [], [], left)[0]:
        output = process.stdout.read1().decode(errors="replace")
        if not output:
            return (failed or [test])[0], True
        lines, _, partial_line = (partial_line + output).rpartition("\n")
        failed += FAILED.findall(lines)
        if begun := RUNNING.findall(lines):
            test, deadline = begun[-1], time.monotonic() + seconds_max
    return test, False


def catcher(mutant, binaries, choice, whole):
    """The first failure that comes again when its test is run alone: a busy machine may break a test once."""
    passed_over = [NOT_RUN] if choice == mutant.first else [NOT_RUN, mutant.first]
    for binary in binaries:
        while failure := first_failure(binary, f"{choice}-{':'.join(passed_over)}", whole):
            if failure.how == HANGS or first_failure(binary, failure.test, whole):
                return failure
            print(f"{mutant.name}: {failure} failed only once and does not count", flush=True)
            passed_over.append(failure.test)
    return None


def try_mutant(mutant, binaries, room):
    began = time.monotonic()
    try:
        for whole, choice in itertools.product([False, True], filter(None, [mutant.first, "*"])):
            if caught_by := catcher(mutant, binaries, choice, whole):
                break
            print(f"{mutant.name}: passes the {'whole' if whole else 'sample'} of {choice}", flush=True)
        shutil.rmtree(BINARIES / mutant.name)
    finally:
        room.release()
    outcome = Outcome(mutant.name, caught_by, str(caught_by or "SURVIVES"), time.monotonic() - began)
    print(f"{mutant.name}: {outcome.what}", flush=True)
    return outcome


# --- All mutants ---


def outcomes_of(mutants, jobs):
    outcomes = []
    shutil.rmtree(BINARIES, ignore_errors=True)
    BINARIES.mkdir(parents=True)
    room = threading.Semaphore(2 * jobs)  # Built and not yet tried: each takes tens of megabytes.
    with ThreadPoolExecutor(max_workers=jobs) as pool:
        engine_is_mutated = False
        # In this order a file is restored only after its last mutant.
        for mutant in sorted(mutants, key=lambda mutant: mutant.files):
            # All tests open the same file of the Raft engine, so none may run while that is built anew.
            mutates_engine = any(name.endswith(".go") for name in mutant.files)
            if mutates_engine or engine_is_mutated:
                wait([outcome for outcome in outcomes if isinstance(outcome, Future)])
            engine_is_mutated = mutates_engine
            try:
                binaries = build_mutant(mutant, jobs)
            except Trouble as trouble:
                print(f"{mutant.name}: {trouble}", flush=True)
                outcomes.append(Outcome(mutant.name, None, str(trouble)))
                continue
            room.acquire()
            outcomes.append(pool.submit(try_mutant, mutant, binaries, room))
    return [outcome if isinstance(outcome, Outcome) else outcome.result() for outcome in outcomes]


def build_without_mutant(tests, jobs):
    print(f"building {', '.join(tests)} in {BUILD.relative_to(ROOT)}", flush=True)
    try:
        build(tests, jobs)
    except Trouble as trouble:
        sys.exit(f"without any mutant it {trouble}")


def has_test(binary, test_filter):
    listed = run([binary, "--gtest_list_tests", "--gtest_filter=" + test_filter]).stdout
    return any(line.startswith("  ") for line in listed.splitlines())


def discount_broken_tests(outcomes):
    """A test that fails anyway would catch every mutant. The tests must have been built without one."""
    fails = functools.cache(first_failure)
    for outcome in outcomes:
        failure = outcome.caught_by
        if failure and fails(BUILD / "src" / failure.binary, failure.test, failure.whole):
            outcome.caught_by, outcome.what = None, f"{failure.test} FAILS WITHOUT A MUTANT"


def print_table(outcomes):
    width = max(len(outcome.name) for outcome in outcomes)
    what_width = max(len(outcome.what) for outcome in outcomes)
    print(f"\n{'mutant':{width}}  {'caught by':{what_width}}  seconds")
    for outcome in outcomes:
        print(f"{outcome.name:{width}}  {outcome.what:{what_width}}  {outcome.seconds:7.0f}")
    survivors = sum(not outcome.caught_by for outcome in outcomes)
    print(f"{len(outcomes) - survivors} of {len(outcomes)} are caught" if survivors else f"all {len(outcomes)} are caught")


def main():
    parser = argparse.ArgumentParser(description="Builds the engine with planted faults; each must be caught by a test.")
    parser.add_argument("--only", action="append", default=[], metavar="NAME", help="this mutant (may be repeated)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="compilers at once, and tests beside them")
    parser.add_argument("--list", action="store_true", help="print the mutants and what is wrong with each")
    options = parser.parse_args()
    mutants = chosen_mutants(options.only)
    if options.list:
        for mutant in mutants:
            print(f"{mutant.name}\n    {mutant.meaning}")
        return 0
    copy_sources()
    configure()
    tests = sorted({test for mutant in mutants for test in mutant.tests})
    build_without_mutant(tests, options.jobs)
    if TESTS[0] in tests and not has_test(BUILD / "src" / TESTS[0], NOT_RUN):
        sys.exit(f"no test of {TESTS[0]} is called {NOT_RUN}")
    outcomes = outcomes_of(mutants, options.jobs)
    build_without_mutant(tests, options.jobs)
    discount_broken_tests(outcomes)
    print_table(outcomes)
    return 0 if all(outcome.caught_by for outcome in outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
