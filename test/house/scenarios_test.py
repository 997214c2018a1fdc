#!/usr/bin/env python3
"""scenarios.py with a small project and the real ctest: which scenarios start first, which are left out, and which fail the lint."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
COPIED = ("tools/test/scenarios.py", "tools/test/check_skips.py", "tools/lint/new_code.py",
          "scripts/test/run-ctest.sh", "scripts/test/start-in-time.sh",
          "test/expected-skips.txt")
MODULES = {"mail/imap": ["imap"], "mail/pop3": ["pop3"], "web/console": ["web/src"], "life/life": ["imap", "pop3", "store"],
           "storage/index": ["store/index"]}
# Each scenario notes that it has started, and fails if the file `fault` names it.
SCRIPT = """import pathlib, sys
root, name = pathlib.Path(sys.argv[1]), sys.argv[2]
with open(root / "build/started", "a") as file:
    print(name, file=file)
sys.exit((root / "fault").exists() and (root / "fault").read_text() == name)
"""


class Scenarios(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name in COPIED:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(CHECKOUT / name, self.root / name)
        for name in ("src/imap/a.cc", "src/pop3/a.cc", "src/store/index/a.cc", "src/store/a.cc", "web/src/a.ts", ".ci/run"):
            self.write(name, "old")
        self.write(".gitignore", "build/\nfault\n__pycache__/\n")
        self.declare(MODULES)
        self.git("init", "-q")
        self.commit()
        self.assertEqual(self.tool("record").returncode, 0)

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def declare(self, modules):
        lines = ["add_test(quick false)"]
        for path, of_path in modules.items():
            name, script = path.partition("/")[2], f"test/e2e/{path}_test.py"
            self.write(script, SCRIPT)
            labels = ";".join(["scenario", *(f"module:{module}" for module in of_path)])
            lines += [f"add_test({name} {self.root}/scripts/test/start-in-time.sh {sys.executable} "
                      f"{self.root}/{script} {self.root} {name})",
                      f'set_tests_properties({name} PROPERTIES LABELS "{labels}" SKIP_RETURN_CODE 77)']
        self.write("build/release/CTestTestfile.cmake", "\n".join(lines) + "\n")

    def git(self, *arguments):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.test"]
        dates = {"GIT_AUTHOR_DATE": "2027-01-01T00:00Z", "GIT_COMMITTER_DATE": "2027-01-01T00:00Z"}
        subprocess.run(["git", *identity, *arguments], cwd=self.root, env=os.environ | dates, check=True)

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-q", "--no-gpg-sign", "--allow-empty", "-m", "a change")

    def tool(self, *arguments, start_by=""):
        return subprocess.run([sys.executable, self.root / "tools/test/scenarios.py", *arguments], capture_output=True, text=True,
                              env=os.environ | {"POSTHORN_START_BY": str(start_by)})

    def affected(self):
        return self.tool("plan").stdout.splitlines()[1].split()

    def run_all(self, one_lane="imap pop3 console life index", **options):
        """Returns the result, and the scenarios in the order in which they have started."""
        self.write("build/started", "")
        # ctest orders tests by their cost only if it may run several. The resource lets just one run at a time.
        with open(self.root / "build/release/CTestTestfile.cmake", "a") as file:
            print(f"set_tests_properties({one_lane} PROPERTIES RESOURCE_LOCK one)", file=file)
        return self.tool("run", "fail", "-j", "2", **options), (self.root / "build/started").read_text().split()

    def test_a_change_affects_the_scenarios_of_its_module_its_script_and_its_helpers(self):
        for changed, affected in (("src/imap/a.cc", "imap life"), ("src/store/index/new.cc", "index life"), ("src/store/a.cc", "life"),
                                  ("web/src/a.ts", "console"), ("test/e2e/mail/pop3_test.py", "pop3"), ("test/e2e/web/page.py", "console"),
                                  ("src/imap4/a.cc", ""), ("README.md", "")):
            with self.subTest(changed):
                self.write(changed, "new")
                self.assertCountEqual(self.affected(), affected.split())
                self.commit()
                self.assertCountEqual(self.affected(), affected.split())
                self.assertEqual(self.tool("record").returncode, 0)

    def test_affected_scenarios_start_first_and_all_others_follow(self):
        self.write("src/store/index/a.cc", "new")
        result, started = self.run_all(start_by=int(time.time()) + 3600)
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertCountEqual(started[:2], ["index", "life"])
        self.assertCountEqual(started[2:], ["imap", "pop3", "console"])
        self.assertIn("none left out", result.stdout)

    def test_a_free_lane_starts_no_other_scenario_while_affected_ones_wait(self):
        self.write("src/store/index/a.cc", "new")
        self.assertCountEqual(self.run_all(one_lane="index life")[1][:2], ["index", "life"])

    def test_the_rotation_begins_elsewhere_for_other_commits(self):
        first = self.run_all()[1][0]
        for _ in range(20):
            self.commit()
            if self.run_all()[1][0] != first:
                return
        self.fail(f"{first} always starts first")

    def test_none_starts_when_the_time_is_over_and_all_are_named(self):
        result, started = self.run_all(start_by=int(time.time()))
        self.assertEqual((result.returncode, started), (0, []), result.stdout)
        named = result.stdout.partition("5 left out for lack of time:")[2].split()
        self.assertCountEqual(named, ["imap", "pop3", "console", "life", "index"])

    def test_a_scenario_that_fails_fails_the_run(self):
        self.write("fault", "pop3")
        self.assertNotEqual(self.run_all()[0].returncode, 0)

    def test_without_the_recorded_commit_all_are_affected(self):
        self.write(".ci/last-tested-commit", "1" * 40)
        self.assertEqual(len(self.affected()), 5)

    def test_uncommitted_changes_are_not_recorded(self):
        self.write("src/imap/a.cc", "new")
        self.assertEqual(self.tool("record").returncode, 1)

    def test_a_scenario_without_modules_or_with_an_unknown_one_fails_the_check(self):
        self.assertEqual(self.tool("check").returncode, 0)
        self.declare(MODULES | {"mail/imap": [], "mail/pop3": ["pop"]})
        result = self.tool("check")
        self.assertEqual(result.returncode, 1)
        self.assertIn("imap has no MODULES", result.stdout)
        self.assertIn("pop3 names the module pop, which does not exist", result.stdout)


if __name__ == "__main__":
    unittest.main()
