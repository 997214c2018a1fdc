#!/usr/bin/env python3
"""tools/test/check_skips.py finds each kind of skipped test in the report of a real ctest."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
UNITTEST = """import unittest
class Cases(unittest.TestCase):
    def test_runs(self): pass
    def test_skips(self): self.skipTest("REASON")
"""
SCRIPTS = {
    "case": UNITTEST + "unittest.main(verbosity=2)",
    "class": UNITTEST + "    def setUpClass(): raise unittest.SkipTest('REASON')\n"
                        "class Other(unittest.TestCase):\n    def test_runs(self): pass\nunittest.main(verbosity=2)",
    "file": f"import sys\nsys.path.append('{CHECKOUT}/test/e2e')\nfrom fixtures.run_tests import skip\nskip('REASON')",
    "googletest": r"print('[ RUN      ] A.B\na_test.cc:7: Skipped\nREASON\n[  SKIPPED ] A.B (0 ms)')",
}


def check(scripts, reason="", mode="fail"):
    """The exit code and the output."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "CTestTestfile.cmake").write_text("".join(
            f"add_test({name} {sys.executable} -c [=[{script.replace('REASON', reason)}]=])\n"
            f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n" for name, script in scripts.items()))
        subprocess.run(["ctest", "--output-junit", "report.xml"], cwd=folder, capture_output=True, check=True)
        run = subprocess.run([sys.executable, CHECKOUT / "tools/test/check_skips.py", mode, f"{folder}/report.xml"],
                             capture_output=True, text=True)
    return run.returncode, run.stdout


class Skips(unittest.TestCase):
    def test_an_expected_reason_passes(self):
        self.assertEqual(check(SCRIPTS, "runs in `make test-long`"), (0, "skips: only expected ones\n"))

    def test_another_reason_is_listed_and_fails_on_request(self):
        for mode, expected in (("fail", 1), ("list", 0)):
            code, output = check(SCRIPTS, "Chromium cannot start", mode)
            self.assertEqual(code, expected)
            for name in SCRIPTS:
                self.assertIn(f"{name}: Chromium cannot start\n", output)

    def test_a_skip_without_a_reason_fails(self):
        code, output = check({"quiet": UNITTEST + "unittest.main()", "silent": "exit(77)"})
        self.assertEqual((code, output.count("printed no reason")), (1, 2), output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
