#!/usr/bin/env python3
"""No test puts an upper limit on elapsed real time, and each C++ test asserts something.

Both checks read the text, so they find the usual forms only: a time that has passed through a list or a function is not followed.
"""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
ELAPSED = r"(?:[\w:]*[cC]lock::now|time\.(?:monotonic|perf_counter|time))\(\) - [a-z_]"
UPPER_LIMIT = r"(?:(?:EXPECT|ASSERT)_L[TE]|assertLess(?:Equal)?)\(\s*"
ASSERTION = r"EXPECT_|ASSERT_|FAIL|static_assert|Expect|\bCheck\w*\("
# Other helpers that assert for their caller.
ASSERTING_HELPERS = r"\b(?:Talk|Replay|TellStories|CutPowerWithTwoInFlight)\("


def stopwatches_in(text):
    variables = [rf"{name}\b" for name in re.findall(rf"\b(\w+) = {ELAPSED}", text)]
    return re.findall(rf"{UPPER_LIMIT}(?:{'|'.join([ELAPSED, *variables])}).*", text)


def tests_without_assertion_in(text):
    tests = re.findall(r"^(?:TYPED_)?TEST\w*\((.*?)\) \{\n(.*?)^\}$", text, re.MULTILINE | re.DOTALL)
    return [name for name, body in tests if not re.search(f"{ASSERTION}|{ASSERTING_HELPERS}", body)]


def findings(find, *patterns):
    return [f"{path.relative_to(ROOT)}: {found}" for pattern in patterns for path in ROOT.glob(pattern) for found in find(path.read_text())]


class AssertionsTest(unittest.TestCase):
    maxDiff = None

    def test_no_test_judges_by_a_stopwatch(self):
        self.assertEqual(findings(stopwatches_in, "src/**/*_test.cc", "test/**/*.cc", "test/e2e/**/*.py"), [])

    def test_each_cpp_test_asserts_something(self):
        self.assertEqual(findings(tests_without_assertion_in, "src/**/*_test.cc", "test/**/*_test.cc"), [],
                         "name a helper that asserts Expect... or Check...")

    def test_upper_limits_are_found_but_not_timeouts_lower_limits_or_simulated_time(self):
        for text, count in (("EXPECT_LT(std::chrono::steady_clock::now() - began, 2s);", 1),
                            ("took = time.monotonic() - began\nself.assertLess(took, 2)", 1),
                            ("ASSERT_LT(steady_clock::now(), end);", 0),
                            ("EXPECT_GE(steady_clock::now() - began, 2s);", 0),
                            ("EXPECT_LE(clock.SteadyNow() - began, 2s);", 0)):
            self.assertEqual(len(stopwatches_in(text)), count, text)

    def test_a_test_that_only_runs_code_is_found(self):
        self.assertEqual(tests_without_assertion_in("TEST(A, B) {\n  Run();\n}\nTEST(A, C) {\n  EXPECT_TRUE(Run());\n}\n"), ["A, B"])


if __name__ == "__main__":
    unittest.main()
