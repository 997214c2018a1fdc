#!/usr/bin/env python3
"""tools/lint/lint.py gives clang-tidy the files with new code, and reports the findings on new lines."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/lint"))

import lint
import tidy
from new_code import Repository

HEADER = "#pragma once\nstruct Desk {\n  int size;\n};\n"
SOURCE = """#include "desk.h"
// See docs/old.txt.
int old_name(Desk desk) {
  const char* text = "a text";
  return desk.size + text[0] + 1'000;
}
"""
TREE = {
    ".clang-tidy": (CHECKOUT / ".clang-tidy").read_text(),
    ".gitignore": "build/\n",
    "src/desk.h": HEADER,
    "src/desk.cc": SOURCE,
    "src/other.cc": "int Other() {\n  return 0;\n}\n",
}


class Checkout(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.folder / "checkout"
        self.write(TREE)
        self.git("init", "-q")
        self.baseline = self.commit()
        self.write({lint.BASELINE: self.baseline})

    def git(self, *arguments):
        return Repository(self.root).git("-c", "user.name=test", "-c", "user.email=test@example.test", *arguments).strip()

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-q", "--no-gpg-sign", "-m", "a change")
        return self.git("rev-parse", "HEAD")

    def scope(self):
        return lint.Scope(Repository(self.root), includes_old_code=False)


class NewLines(Checkout):
    def assert_new(self, files, lines):
        self.write(files)
        self.assertEqual(Repository(self.root).new_lines(self.baseline), lines)

    def test_added_and_changed_lines_and_untracked_files_are_new(self):
        self.assert_new({"src/desk.cc": SOURCE.replace("1'000", "2'000") + "\nint more;\n", "src/new.h": "// New.\nint added;\n"},
                        {"src/desk.cc": {5, 8}, "src/new.h": {2}})

    def test_includes_comments_strings_layout_and_removals_are_not_new(self):
        for old, new in (('"desk.h"', '"sub/desk.h"\n#include <map>'), ("old.txt", "new.txt"), ('"a text"', '"another"\n      " text"'),
                         (" + text", " +\n      text"), ('  const char* text = "a text";\n', "")):
            with self.subTest(new):
                self.assert_new({"src/desk.cc": SOURCE.replace(old, new)}, {})

    def test_a_nolint_comment_and_code_behind_slashes_in_a_string_are_new(self):
        self.assert_new({"src/desk.cc": SOURCE.replace("desk) {", "desk) {  // NOLINT")}, {"src/desk.cc": {3}})
        self.assert_new({"src/desk.cc": SOURCE.replace('"a text";', '"http://x"; int y;')}, {"src/desk.cc": {4}})

    def test_of_a_moved_file_only_the_changed_lines_are_new(self):
        self.git("mv", "src/desk.cc", "src/table.cc")
        self.assert_new({}, {})
        self.assert_new({"src/table.cc": SOURCE + "int more;\n"}, {"src/table.cc": {7}})

    def test_a_name_that_changed_in_several_files_is_not_new(self):
        self.assert_new({"src/desk.cc": SOURCE.replace("Desk", "Server")}, {"src/desk.cc": {3}})
        self.assert_new({"src/desk.h": HEADER.replace("Desk", "Server")}, {})


class ChosenFiles(Checkout):
    def setUp(self):
        super().setUp()
        self.write({"src/desk.cc": SOURCE + "int first;\n"})
        self.write({lint.RECORD: self.commit(), "src/other.cc": "int second;\n"})
        self.commit()

    def test_code_that_has_passed_is_left_out(self):
        self.assertEqual(self.scope().files, ["src/other.cc"])

    def test_other_rules_or_an_unknown_record_go_back_to_the_baseline(self):
        for files in ({".clang-tidy": "Checks: '*'\n"}, {".clang-tidy": TREE[".clang-tidy"], lint.RECORD: "0" * 40}):
            self.write(files)
            self.assertEqual(self.scope().files, ["src/desk.cc", "src/other.cc"])

    def test_a_clone_without_history_checks_what_is_not_committed_and_says_so(self):
        subprocess.run(["git", "clone", "-q", "--depth=1", self.root.as_uri(), self.folder / "shallow"], check=True)
        self.root = self.folder / "shallow"
        self.write({"src/desk.h": HEADER + "int third;\n"})
        self.assertEqual(self.scope().files, ["src/desk.h"])
        self.assertIn("--unshallow", self.scope().why)


class Pieces(Checkout):
    def setUp(self):
        super().setUp()
        rows = []
        for number, names in enumerate((("desk.cc", "other.cc"), ("apart.cc",))):
            unity = f"build/Unity/unity_{number}.cxx"
            self.write({unity: "".join(f'#include "{self.root}/src/{name}"\n' for name in names)})
            rows.append({"file": str(self.root / unity), "command": "clang++-19 -Wall -Werror -o x.o -c x"})
        self.write({"build/compile_commands.json": json.dumps(rows)})

    def plan(self):
        build = tidy.Build(self.root, self.root / "build")
        return build, build.pieces_for({self.root / name for name in self.scope().files})

    def reported(self):
        if not shutil.which(tidy.CLANG_TIDY):
            self.skipTest("clang-tidy is not installed; run 'make install-lint'")
        build, (piece,) = self.plan()
        findings = tidy.Tidy(build, self.root / "build/cache").check(piece)
        return [(finding.file.name, finding.line, finding.check) for finding in findings if self.scope().reports(finding)]

    def test_a_piece_has_only_the_files_that_show_new_code(self):
        self.assertEqual(self.plan()[1], [])
        self.write({"src/desk.h": HEADER + "int more;\n"})
        self.assertEqual([piece.files for piece in self.plan()[1]], [(self.root / "src/desk.cc",)])

    def test_a_finding_is_reported_on_a_new_line_and_not_on_an_old_one_also_from_the_cache(self):
        self.write({"src/desk.cc": SOURCE + "void new_name() {}\n"})
        for _ in range(2):
            self.assertEqual(self.reported(), [("desk.cc", 7, "readability-identifier-naming")])

    def test_the_analyzer_looks_into_the_files_of_a_piece(self):
        self.write({"src/other.cc": "int Other() {\n  int* none = nullptr;\n  return *none;\n}\n"})
        self.assertEqual(self.reported(), [("other.cc", 3, "clang-analyzer-core.NullDereference")])

    def test_a_file_that_needs_its_neighbours_include_is_checked_with_them(self):
        self.write({"src/other.cc": "Desk new_name();\n"})
        self.assertEqual(self.reported(), [("other.cc", 1, "readability-identifier-naming")])

    def test_pieces_of_the_build_are_joined_unless_their_names_collide(self):
        self.write({"src/other.cc": "static void one_name() {}\n", "src/apart.cc": "static void another_name() {}\n"})
        findings = [(name, 1, "readability-identifier-naming") for name in ("apart.cc", "other.cc")]
        self.assertCountEqual(self.reported(), findings)
        self.write({"src/apart.cc": "static void one_name() {}\n"})
        self.assertCountEqual(self.reported(), findings)

    def test_code_that_does_not_compile_does_not_pass(self):
        self.write({"src/other.cc": "Unknown Other();\n"})
        self.assertEqual(self.reported(), [("other.cc", 1, tidy.COMPILER_ERROR)])


if __name__ == "__main__":
    unittest.main(verbosity=2)
