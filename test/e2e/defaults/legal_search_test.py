"""A legal search or export has every message, or fails and names the files that it could not read."""

import email.message
import email.policy
import os
import pathlib
import re
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, DefaultSite
from fixtures.office_files import MAKERS, MEDIA_TYPES, encrypted_pdf


def mail_with(subject, name, file, text="See the file."):
    mail = email.message.EmailMessage(email.policy.SMTP)
    mail["Subject"] = subject
    mail.set_content(text)
    mail.add_attachment(file, *MEDIA_TYPES.get(name.rpartition(".")[2], "application/octet-stream").split("/"), filename=name)
    return mail.as_bytes()


class LegalSearchTest(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(DefaultSite())
        self.case = pathlib.Path(self.site.folder, "case")

    def test_a_search_for_a_former_address_names_the_new_one(self):
        former, current = ANN, ANN.replace("@", ".new@")
        self.site.run("user", "rename", former, current)
        refusal = self.site.run("compliance", "search", "--account", former, "--reason", "a test", check=False).stderr
        self.assertIn(f"there is no account {former}; it has been renamed to {current}", refusal)

    def store(self, mails):
        with self.site.imap() as client:
            for mail in mails:
                self.assertEqual(client.append("INBOX", None, None, mail)[0], "OK")

    def test_an_export_has_the_documents_that_have_just_come(self):
        words = ["heron" if n % 5 else "egret" for n in range(50)]
        self.store(mail_with(f"Plan {n}", "plan.docx", MAKERS["docx"]([f"Project {word} {n}"])) for n, word in enumerate(words))
        self.site.run("compliance", "export", str(self.case), "--account", ANN, "--text", "heron")
        found = [email.message_from_bytes(file.read_bytes())["Subject"] for file in self.case.glob("*.eml")]
        self.assertCountEqual(found, [f"Plan {n}" for n, word in enumerate(words) if word == "heron"])
        self.assertFalse((self.case / "INCOMPLETE.txt").exists())

    def test_a_file_that_could_decide_a_match_and_cannot_be_read_is_named_and_fails_the_command(self):
        self.store([mail_with("Offer", "offer.pdf", encrypted_pdf()), mail_with("Terms", "terms.docx", b"damaged"),
                    mail_with("Known", "known.pdf", encrypted_pdf(), "About heron.")])
        for command in (["search"], ["export", str(self.case)]):
            result = self.site.run("compliance", *command, "--text", "heron", check=False)
            self.assertEqual(result.returncode, 1)
            self.assertRegex(result.stderr, f'^warning: mail of {ANN} in INBOX .*"offer.pdf".*"Offer".\n.*"terms.docx".*"Terms".\n$')
        self.assertEqual((self.case / "INCOMPLETE.txt").read_text(), result.stderr.replace("warning: ", ""))
        self.assertEqual(len(list(self.case.glob("*.eml"))), 1)
        self.assertIn("messages found: 1", self.site.run("compliance", "search", "--text", "heron", "--subject", "Known").stdout)

    def test_each_file_without_a_decoder_is_named_in_stored_and_deleted_mail(self):
        names = ["books.zip", *(f"file{n}.{'png' if n % 5 else 'docx'}" for n in range(250))]  # These need several pages.
        self.store([*(mail_with("Unread", name, b"bytes") for name in names), mail_with("Known", "known.zip", b"bytes", "A heron.")])
        with self.site.imap() as client:
            client.select("INBOX")
            client.store("2", "+FLAGS", "\\Deleted")
            client.expunge()
        result = self.site.run("compliance", "search", "--text", "heron", check=False)
        self.assertEqual(result.returncode, 1)
        self.assertCountEqual(re.findall('the file "(.*?)"', result.stderr), names)
        pages = [self.site.call("compliance.search", text="heron")]
        while "next" in pages[-1]:
            pages.append(self.site.call("compliance.search", text="heron", after=pages[-1]["next"]))
        self.assertEqual(sum(len(page.get("warnings", [])) for page in pages), len(names), "no page repeats a warning")
        for query in (["--text", "heron", "--subject", "Known"], ["--subject", "Unread"]):
            self.assertEqual(self.site.run("compliance", "search", *query).stderr, "")


if __name__ == "__main__":
    unittest.main()
