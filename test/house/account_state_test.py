#!/usr/bin/env python3
"""tools/lint/check_account_state.py finds a kind of record that lacks its row, and finds none in src/."""

import pathlib
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/lint"))

import check_account_state  # noqa: E402 (the path is set above)

RECORD = "struct X {{\n  static constexpr std::string_view kName = {};\n  static constexpr std::uint8_t kRecordVersion = 1;\n}};\n"


class AccountState(unittest.TestCase):
    def test_a_record_without_a_row_is_named(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            source = pathlib.Path(folder)
            (source / "accounts").mkdir()
            (source / check_account_state.TABLE).write_text('{.name = "notes", .records = {"notes/", "pinned"}}')
            (source / "known.h").write_text(RECORD.format('"notes/"') + RECORD.format("store::kPinned"))
            (source / "names.h").write_text('inline constexpr std::string_view kPinned = "pinned";')
            self.assertEqual(check_account_state.find_faults(source), [])
            (source / "new.h").write_text(RECORD.format('"pinned-too"'))
            self.assertRegex("".join(check_account_state.find_faults(source)), "^src/new.h: the record pinned-too has no row")

    def test_each_record_of_the_source_has_its_row(self) -> None:
        self.assertLessEqual({"acl", "profile", "role/"}, check_account_state.find_records(CHECKOUT / "src").keys())
        self.assertEqual(check_account_state.find_faults(CHECKOUT / "src"), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
