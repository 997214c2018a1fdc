#!/usr/bin/env python3
"""tools/lint/check_scripts.py finds each planted fault, in a folder without git, and leaves alone what it is told to."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
UNTYPED = "def double(number):\n    return 2 * number\n"
UNQUOTED = "#!/bin/sh\nrm $1\n"


def check(files, unchecked=""):
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(CHECKOUT / "setup.cfg", folder)
        for name, text in {**files, ".ci/unchecked-scripts": unchecked}.items():
            path = pathlib.Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return subprocess.run([sys.executable, CHECKOUT / "tools/lint/check_scripts.py", folder], capture_output=True, text=True)


class Scripts(unittest.TestCase):
    def test_each_linter_finds_its_fault(self):
        run = check({"test/a.py": "import os\n", "tools/b.py": UNTYPED, "scripts/c.sh": UNQUOTED, "packaging/hook": UNQUOTED})
        self.assertEqual(run.returncode, 1)
        for said in ("test/a.py:1:1: F401", "tools/b.py:1: error", "scripts/c.sh line 2", "packaging/hook line 2"):
            self.assertIn(said, run.stdout)

    def test_tests_need_no_types_and_listed_scripts_are_left_out(self):
        run = check({"test/a.py": UNTYPED, "tools/b.py": UNTYPED, "scripts/c.sh": UNQUOTED}, "# Old.\ntools/b.py\nscripts/c.sh\n")
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def test_a_listed_script_must_exist(self):
        run = check({}, "tools/gone.py\n")
        self.assertEqual(run.returncode, 1)
        self.assertIn("there is no script tools/gone.py", run.stdout)


if __name__ == "__main__":
    if not all(map(shutil.which, ("flake8", "mypy", "shellcheck"))):
        print("skipped: the linters are not installed; 'make lint' installs them")
        sys.exit(77)
    unittest.main()
