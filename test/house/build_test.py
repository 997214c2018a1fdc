#!/usr/bin/env python3
"""tools/build/build.py estimates the remaining time from the observed speed, stays calm, and passes errors through."""

import io
import pathlib
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/build"))

import build

# As in a build by CMake, the manifest depends on a step that always runs.
MANIFEST = """
rule compile
  command = sh $in && touch $out
  description = Building CXX object $out
rule check
  command = test -e $out || touch -d 2000-01-01 $out
  restat = 1
rule regenerate
  command = touch $out
  generator = 1
build always: phony
build globs: check always
build build.ninja: regenerate globs
build small.o: compile small.cc
build large.o: compile large.cc
default small.o large.o
"""


def after(seconds_per_step, steps=100):
    """The progress of a build of equal steps, of which the first ones took these times."""
    progress = build.Progress({str(step): 1 for step in range(steps)})
    now = 0
    for step, seconds in enumerate(seconds_per_step):
        now += seconds
        progress.finish(str(step), now)
    return progress


class Estimate(unittest.TestCase):
    def test_nothing_is_promised_before_a_speed_was_observed(self):
        self.assertEqual(after([]).describe(100), "Building: 0 % after 1:40, measuring the speed")
        self.assertIsNone(after([1] * 10).remaining_seconds())

    def test_a_machine_that_is_six_times_slower_gets_six_times_the_estimate(self):
        self.assertAlmostEqual(after([5] * 10).remaining_seconds(), 450)
        self.assertAlmostEqual(after([30] * 10).remaining_seconds(), 2700)
        self.assertEqual(after([30] * 10).describe(305), "Building: 10 % after 5:05, about 45 min left")

    def test_a_start_from_the_cache_is_forgotten(self):
        self.assertAlmostEqual(after([0.01] * 50 + [20] * 4).remaining_seconds(), 46 * 20)

    def test_a_large_step_counts_by_its_weight(self):
        progress = build.Progress({"small": 1, "large": 9})
        progress.finish("small", 40)
        self.assertEqual(progress.describe(40), "Building: 10 % after 0:40, about 6 min left")


class Terminal(io.StringIO):
    def isatty(self):
        return True


class Display(unittest.TestCase):
    @staticmethod
    def shown(out):
        with unittest.mock.patch.dict("os.environ", TERM="xterm"):
            display = build.Display(out)
        for tenth in range(1500):
            display.show_progress("progress", tenth / 10)
        display.show_line("error")
        return out.getvalue()

    def test_a_log_gets_one_line_a_minute(self):
        self.assertEqual(self.shown(io.StringIO()), "progress\n" * 3 + "error\n")

    def test_a_terminal_gets_one_line_that_a_message_erases(self):
        self.assertEqual(self.shown(Terminal()), "\r\x1b[Kprogress" * 147 + "\r\x1b[Kerror\n")


class WithNinja(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "build.ninja").write_text(MANIFEST)
        (self.folder / "small.cc").write_text("")
        (self.folder / "large.cc").write_text("#" * 100_000)

    def build(self, *arguments):
        return subprocess.run([CHECKOUT / "tools/build/build.py", self.folder, *arguments], capture_output=True, text=True)

    def test_the_plan_weighs_the_steps_that_are_left(self):
        weights = build.plan(self.folder, [])
        self.assertGreater(weights["Building CXX object large.o"], 10 * weights["Building CXX object small.o"])
        self.assertEqual(self.build("--target", "large.o").returncode, 0)
        self.assertEqual(list(build.plan(self.folder, [])), ["Building CXX object small.o"])

    def test_a_build_with_nothing_to_do_is_silent(self):
        self.build()
        again = self.build()
        self.assertEqual((again.returncode, again.stdout, again.stderr), (0, "", ""))

    def test_an_error_is_passed_through_and_fails_the_build(self):
        (self.folder / "small.cc").write_text("echo 'small.cc:1:1: error: no' >&2; false")
        failed = self.build()
        self.assertEqual(failed.returncode, 1)
        self.assertIn("small.cc:1:1: error: no\n", failed.stdout)
        self.assertNotIn("Built in", failed.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
