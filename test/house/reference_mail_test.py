#!/usr/bin/env python3
"""The reference of good mail in the program is the one that the texts in bench/made_mail give."""

import pathlib
import subprocess
import sys
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "bench/lib"))

from made_mail_writer import reference_messages  # noqa: E402 (the path is set above)


class ReferenceMailTest(unittest.TestCase):
    def test_the_embedded_file_is_up_to_date(self) -> None:
        frame = (CHECKOUT / "src/filter/learn/reference_mail.zst").read_bytes()
        built_in = subprocess.run(["zstd", "-d"], input=frame, capture_output=True, check=True).stdout.split(b"\0")[:-1]
        made = reference_messages()
        self.assertEqual(len(built_in), len(made), "run tools/build/make_reference.py")
        changed = [name for name, message in zip(made, built_in, strict=True) if made[name] != message]
        self.assertEqual(changed, [], "run tools/build/make_reference.py")


if __name__ == "__main__":
    unittest.main(verbosity=2)
