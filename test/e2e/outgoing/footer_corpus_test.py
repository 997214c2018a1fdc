"""A footer changes nothing else of a message, as Python's parser judges it.

It takes messages of its own, and with DATA=FOLDER each *.eml file below that folder. It prints what became of them.
"""

import collections
import email
import email.message
import html
import os
import pathlib
import re
import subprocess
import sys
import unittest
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.run_tests import run_tests

ROOT = pathlib.Path(__file__).resolve().parents[3]
TOOL = os.environ.get("FOOTER_TOOL", str(ROOT / "build/release/test/footer_tool"))
ENCODING_FIELDS = ("content-type", "content-transfer-encoding", "mime-version")
# Mail clients read these labels as the larger charset.
WIDER = {"iso-8859-1": "cp1252", "latin1": "cp1252", "gb2312": "gb18030", "gbk": "gb18030", "us-ascii": "utf-8",
         "windows-874": "cp874"}


def messages() -> Iterator[tuple[str, bytes]]:
    paths = sorted((ROOT / "test/corpus/footer").iterdir())
    if folder := os.environ.get("DATA"):
        paths += sorted(pathlib.Path(folder).rglob("*.eml"))
    for path in paths:
        message = re.sub(rb"\r\n|\r|\n", b"\r\n", path.read_bytes().rstrip(b"\r\n") + b"\n")
        # Servers have signed received mail on its way, which would keep the footer out.
        yield str(path), re.sub(rb"(?im)^DKIM-Signature:", b"X-Former-Signature:", message)


def text_of(part: email.message.Message) -> str:
    if "Content-Transfer-Encoding" in part:  # Python does not ignore white space after it.
        part.replace_header("Content-Transfer-Encoding", part["Content-Transfer-Encoding"].strip())
    charset, content = part.get_content_charset("us-ascii"), part.get_payload(decode=True)
    assert isinstance(content, bytes)
    try:
        text = content.decode(WIDER.get(charset, charset), "replace")
    except LookupError:
        text = content.decode("utf-8", "replace")
    # ICU reads a byte that a Windows charset lacks as a private character, and Python as an unknown one.
    return re.sub("[\uf8c0-\uf8ff]", "\ufffd", text)


def longest_line(message: bytes) -> int:
    return max(len(line) for line in message.split(b"\r\n"))


class FooterCorpusTest(unittest.TestCase):
    def test_an_ascii_footer(self) -> None:
        self.check_all("Acme Widgets Ltd\nRegistered in Exampleton")

    def test_a_footer_that_few_charsets_hold(self) -> None:
        self.check_all("Müller & Söhne, Łódź\n1.000 €")

    def check_all(self, footer: str) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        with subprocess.Popen([TOOL, footer], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as tool:
            assert tool.stdin and tool.stdout
            for name, before in messages():
                tool.stdin.write(b"%d\n%s" % (len(before), before))
                tool.stdin.flush()
                outcome, size = tool.stdout.readline().decode().split()
                after = tool.stdout.read(int(size))
                self.counts[outcome] += 1
                with self.subTest(name):
                    self.assertEqual(before != after, outcome in ("added", "restyled"))
                    if before != after:
                        self.check_message(before, after, footer)
        print(f"{footer!r}: {dict(self.counts.most_common())}")
        self.assertGreater(self.counts["added"], 0)

    def check_message(self, before: bytes, after: bytes, footer: str) -> None:
        self.assertLessEqual(longest_line(after), max(longest_line(before), 998))
        changed = 0
        for old, new in zip(email.message_from_bytes(before).walk(), email.message_from_bytes(after).walk(), strict=True):
            self.assertEqual((old.preamble, old.epilogue, old.get_content_type()), (new.preamble, new.epilogue, new.get_content_type()))
            old_fields, new_fields = list(old.raw_items()), list(new.raw_items())
            if not old.is_multipart() and old.get_payload() != new.get_payload():
                changed += 1
                self.check_text(old, new, footer)
                old_fields, new_fields = ([field for field in fields if field[0].lower() not in ENCODING_FIELDS]
                                          for fields in (old_fields, new_fields))
            self.assertEqual(old_fields, new_fields)
        self.assertGreater(changed, 0)

    def check_text(self, old: email.message.Message, new: email.message.Message, footer: str) -> None:
        self.assertIsNone(old.get_filename())
        self.assertIn(old.get_content_type(), ("text/plain", "text/html"))
        was, now = text_of(old), text_of(new)
        if old.get_content_subtype() == "html":
            lines = html.escape(footer).encode("ascii", "xmlcharrefreplace").decode().replace("\n", "<br>\r\n")
            addition = f'\r\n<div style="margin:1em 0">\r\n{lines}\r\n</div>\r\n'
            self.assertTrue(now.count(addition) == 1 and now.replace(addition, "") == was)
        else:
            if now.endswith(footer.rpartition("\n")[2]):  # Python drops the last line end of a multipart that is not closed.
                was, now = was + "\r\n", now + "\r\n"
            above, found, below = now.partition(footer.replace("\n", "\r\n") + "\r\n")
            # Empty lines are added around it.
            rests = {above[:len(above) - cut] + below.removeprefix("\r\n") for cut in (0, 2, 4) if not above[len(above) - cut:].strip()}
            self.assertTrue(found and was in rests)
            self.counts["plain parts with it above a quotation"] += bool(below)
        self.counts["parts"] += 1
        self.counts["parts with a new charset"] += old.get_content_charset() != new.get_content_charset()
        self.counts["parts with a new encoding"] += old["Content-Transfer-Encoding"] != new["Content-Transfer-Encoding"]


if __name__ == "__main__":
    run_tests()
