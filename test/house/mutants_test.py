#!/usr/bin/env python3
"""Each planted fault of test/mutants fits the sources as they are, and tools/test/mutants.py counts only true catches."""

import fnmatch
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/test"))

import mutants


class Mutants(unittest.TestCase):
    def test_each_applies(self):
        planted = mutants.chosen_mutants([])
        self.assertTrue(planted)
        tries = {one.name: subprocess.run([*mutants.PATCH, "--dry-run", "-i", one.path], cwd=CHECKOUT, capture_output=True)
                 for one in planted}
        stale = [name for name, tried in tries.items() if tried.returncode != 0]
        self.assertEqual(stale, [], 'write these anew for the code as it is: docs/testing.md, "Mutants"')

    def test_each_filter_names_a_test(self):
        sources = [path.read_text() for folder in ("src", "test/sim") for path in (CHECKOUT / folder).rglob("*_test.cc")]
        names = [f"{suite}.{case}" for text in sources for suite, case in re.findall(r"\nTEST(?:_[FP])?\((\w+),\s+(\w+)", text)]
        stale = [(one.name, pattern) for one in mutants.chosen_mutants([]) for pattern in one.first.split(":")
                 if pattern and not fnmatch.filter(names, pattern)]
        self.assertEqual(stale, [])


class Verdicts(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.multiple(mutants, TREE=folder, BUILD=folder, TEST_SECONDS_MAX={False: 0.1, True: 60}))
        self.binary = folder / "src" / "some_test"
        self.binary.parent.mkdir()

    def failure_of(self, script, whole=True):
        self.binary.write_text(f"#!/bin/sh\necho '[ RUN      ] Suite.Case'\n{script}\n")
        self.binary.chmod(0o755)
        return mutants.first_failure(self.binary, "*", whole)

    def test_tells_how_a_test_ended(self):
        self.assertIsNone(self.failure_of("exit 0"))
        failed = self.failure_of("echo '[  FAILED  ] Suite.Case (1 ms)'; echo '[ RUN      ] Suite.Skipped'; exit 1")
        self.assertEqual(str(failed), "Suite.Case")
        self.assertEqual(str(self.failure_of("kill -9 $$")), "Suite.Case (crashes)")
        for script in ("sleep 100", "yes"):
            self.assertEqual(self.failure_of(script, whole=False).how, mutants.HANGS)

    def test_a_test_that_fails_without_the_mutant_catches_nothing(self):
        outcome = mutants.Outcome("some_mutant", self.failure_of("exit 1"), "")
        self.assertIsNotNone(outcome.caught_by)
        mutants.discount_broken_tests([outcome])
        self.assertIsNone(outcome.caught_by)


if __name__ == "__main__":
    unittest.main()
