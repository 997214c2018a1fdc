"""What is proven about a message outweighs its friendly words, on a site that changes no setting."""

import base64
import gzip
import io
import lzma
import os
import smtplib
import sys
import tarfile
import unittest
import zipfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, BOB, PARTNER, STRANGER, TEXT, DefaultSite, message, with_files
from fixtures.filter_servers import GTUBE, Clamd, Opendkim, Rspamd, has
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests

BOARD = "board@example.org"
REPLY = "In-Reply-To: <1@example.org>\r\nReferences: <1@example.org>\r\n"


def with_program(subject, author=PARTNER, name="viewer.exe", content=b"MZ" + bytes(73)):
    encoded = base64.encodebytes(content).decode().replace("\n", "\r\n")
    body = (f"--b\r\n\r\n{TEXT}--b\r\nContent-Type: application/octet-stream; name={name}\r\n"
            f"Content-Transfer-Encoding: base64\r\n\r\n{encoded}--b--\r\n")
    return message(subject, author, fields="MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n", body=body)


def zip_of(files: dict[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return packed.getvalue()


def tar_of(files: dict[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def answer_to(site, text, **envelope):
    try:
        site.receive(text, **envelope)
    except smtplib.SMTPDataError as error:
        return error.smtp_code
    return 250


class Floors(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(DefaultSite())
        cls.site.add_domain("bank.test", dmarc="p=reject")
        cls.site.add_domain("alumni.test")

    def assert_in_junk_because(self, subject, fact):
        self.assertEqual(self.site.folder_of(subject), "Junk")
        self.assertRegex(self.site.run("trace", "--subject", subject).stdout, rf"floor \d+\.\d \({fact}")

    def test_a_colleagues_forged_address_is_marked(self):
        self.site.receive(message("Genuine", BOB), sender=BOB)
        self.site.receive(message("Forged", BOB))
        self.assertEqual([self.site.folder_of("Genuine"), self.site.folder_of("Forged")], ["INBOX", "INBOX"])
        mails = self.site.mails()
        self.assertIsNone(mails["Genuine"]["X-Posthorn-Warning"])
        self.assertRegex(mails["Forged"]["X-Posthorn-Warning"] or "", "^own_domain_unverified;")
        with self.site.imap() as client:
            client.select("INBOX")
            self.assertEqual(client.search(None, "KEYWORD $Impersonation"), client.search(None, "SUBJECT Forged"))

    def test_a_dmarc_failure_goes_to_junk_until_the_recipient_trusts_the_forwarder(self):
        def forward(subject):
            text = message(subject, "eva@bank.test", "ann@alumni.test", REPLY, "> Shall we meet on Monday?\r\n\r\n" + TEXT)
            self.site.receive(text, sender="forwarder@alumni.test")

        forward("Re: our meeting")
        self.assert_in_junk_because("Re: our meeting", "it fails DMARC, and bank.test asks to reject")
        self.site.run("filter", "good", "ann@alumni.test", "--user", ANN)
        forward("Re: our lunch")
        self.assertEqual(self.site.folder_of("Re: our lunch"), "INBOX")

    def test_a_program_goes_to_junk_until_the_recipient_has_written_to_its_sender(self):
        self.site.receive(with_program("Notes", "dev@far.test"), sender="dev@far.test")
        self.assert_in_junk_because("Notes", "a stranger has attached the program")
        self.site.submit(message("Please send the viewer", ANN, "dev@far.test"), "dev@far.test")
        self.site.receive(with_program("As promised", "dev@far.test"), sender="dev@far.test")
        self.assertEqual(self.site.folder_of("As promised"), "INBOX")

    def test_a_program_behind_a_large_file_in_a_zip_goes_to_junk(self):
        self.site.receive(with_program("Scans", name="scans.zip", content=zip_of({"scan.jpg": bytes(700_000), "invoice.exe": b"MZ"})))
        self.assert_in_junk_because("Scans", "a stranger has attached the program")

    def test_a_program_in_a_compressed_file_goes_to_junk_and_a_document_does_not(self):
        def tar_with(last):
            return gzip.compress(tar_of({"scan.jpg": os.urandom(200_000), last: b"MZ"}))
        for name, content in (("scans.tgz", tar_with("März.exe")), ("viewer.exe.xz", lzma.compress(b"MZ"))):
            self.site.receive(with_program(name, name=name, content=content))
            self.assert_in_junk_because(name, "a stranger has attached the program")
        self.site.receive(with_program("Harmless", name="scans.tgz", content=tar_with("März.pdf")))
        self.assertEqual(self.site.folder_of("Harmless"), "INBOX")

    def test_a_harmless_second_name_hides_no_compressed_program(self):
        named = io.BytesIO()
        with gzip.GzipFile("notes.txt", "wb", fileobj=named) as stream:
            stream.write(b"MZ")
        cases = {"Name inside": (named.getvalue(), ["viewer.exe.gz"]), "Twice": (lzma.compress(b"MZ"), ["notes.txt.xz", "viewer.exe.xz"])}
        for subject, (content, names) in cases.items():
            self.site.receive(with_files(subject, dict.fromkeys(names, content)))
            self.assertEqual(self.site.folder_of(subject), "Junk")
            self.assertIn('has "viewer.exe" in it', self.site.run("trace", "--subject", subject).stdout)

    def test_an_archive_with_encrypted_names_goes_to_junk_until_the_recipient_has_written_to_its_sender(self) -> None:
        # A RAR 4 archive whose main header has the flag for encrypted headers.
        rar = bytes.fromhex("526172211a0700ce997380000d00000000000000") + bytes(range(64))
        self.site.receive(with_program("Sealed", "tax@far.test", "tax.rar", rar), sender="tax@far.test")
        self.assert_in_junk_because("Sealed", 'a stranger has attached "tax.rar", which cannot be checked')
        self.site.submit(message("Please send the return", ANN, "tax@far.test"), "tax@far.test")
        self.site.receive(with_program("Your return", "tax@far.test", "tax.rar", rar), sender="tax@far.test")
        self.assertEqual(self.site.folder_of("Your return"), "INBOX")

    def test_compression_hides_no_archive_that_cannot_be_listed(self) -> None:
        self.site.receive(with_files("Old format", {"bill.arj.gz": gzip.compress(b"text")}))
        self.assert_in_junk_because("Old format", 'a stranger has attached "bill.arj.gz", which cannot be checked')

    def test_gtube_is_spam(self):
        self.site.receive(message("Test", body=GTUBE + "\r\n"))
        self.assert_in_junk_because("Test", "it has the test string GTUBE")


class LargeArchives(unittest.TestCase):
    def test_neither_size_nor_number_nor_depth_hides_a_program_or_costs_a_document_the_inbox(self) -> None:
        site = self.enterContext(DefaultSite())
        notes = [(f"notes/of/a/long/meeting/{number}.txt", b"") for number in range(9000)]
        for last in ("notes.txt", "viewer.exe"):
            cases = {
                "Large": {"scans.tar": tar_of({"scan.jpg": bytes(17 << 20), last: b"text"})},
                "Many": {f"{number}.gz": gzip.compress(b"%d" % number) for number in range(40)} | {"last.tar": tar_of({last: b"text"})},
                "Inner": {"outer.zip": zip_of({"scan.jpg": bytes(100_000), "old/inner.zip": zip_of({last: b"text"})})},
                "Long directory": {"all.zip": zip_of(dict([*notes[:300], (last, b"text"), *notes[300:]]))},
            }
            for case, files in cases.items():
                with self.subTest(subject := f"{case} with {last}"):
                    site.receive(with_files(subject, files))
                    expected = r'(?s)class suspect.*has "(old/)?viewer.exe" in it' if last == "viewer.exe" else "class (normal|known)"
                    self.assertRegex(site.run("trace", "--subject", subject).stdout, expected)

    def test_programs_are_found_in_saved_mail_and_by_their_bytes(self) -> None:
        site = self.enterContext(DefaultSite())
        program = b"MZ" + bytes(73)
        cases = {
            "About Node.js.eml": (message("Question").encode(), "class (normal|known)"),
            "zones.zip": (zip_of({"zones/example.com": b"text"}), "class (normal|known)"),
            "bill.eml": (with_program("Bill").encode(), 'class suspect.*has "viewer.exe" in it'),
            "scans.zip": (zip_of({"scan.jpg": bytes(100_000), "a/bill.pdf": program}), 'class suspect.*has "a/bill.pdf" in it'),
            "bill.xz": (lzma.compress(program), 'class suspect.*has "bill" in it'),
        }
        for name, (content, expected) in cases.items():
            with self.subTest(name):
                site.receive(with_files(name, {name: content}))
                self.assertRegex(site.run("trace", "--subject", name).stdout, "(?s)" + expected)


class ClosedLists(unittest.TestCase):
    def test_a_post_needs_a_verified_author_whenever_the_filter_runs(self):
        lawyer = "lawyer@far.test"
        for keys in ({}, {"filter.after_commit": "always"}):
            with self.subTest(keys), DefaultSite(keys) as site:
                site.run("list", "add", BOARD, ANN, lawyer, "--members-only")
                site.run("alias", "add", "directors@example.org", BOARD)
                for address in (BOARD, "directors@example.org"):
                    self.assertEqual(answer_to(site, message("Forged", lawyer), to=address, sender=lawyer, client=STRANGER), 550)
                self.assertEqual(answer_to(site, message("Posing", BOB), to=BOARD, sender=lawyer), 550)
                site.receive(message("Real", lawyer), BOARD, lawyer)
                site.submit(message("Ours", ANN), BOARD)
                wait_until(lambda: set(site.mails()) == {"Real", "Ours"} and site.far.accepted(lawyer) == 2, "the two true posts")

    def test_a_refused_post_costs_no_other_recipient_the_mail(self):
        lawyer = "lawyer@far.test"
        with DefaultSite() as site:
            site.run("list", "add", BOARD, ANN, lawyer, "--members-only")
            site.receive(message("Unverified", lawyer), [BOB, BOARD], lawyer, STRANGER)
            site.folder_of("Unverified", BOB)
            site.receive(message("Verified", lawyer), [BOARD, BOB], lawyer)
            site.submit(message("Ours", ANN), [BOARD, BOB])
            wait_until(lambda: set(site.mails()) == {"Verified", "Ours"}, "the list has the two true posts")
            self.assertEqual(site.folder_of("Ours", BOB), "INBOX")
            self.assertNotIn("Verified", site.mails(account=BOB), "he was deferred to another transaction")


class VirusScanner(unittest.TestCase):
    @unittest.skipUnless(has("clamd"), "no clamd; run scripts/peers/unpack-peers.sh")
    def test_mail_waits_and_status_warns_while_it_is_down(self):
        clamd = Clamd()
        self.check_outage(clamd, "filter.clamd", clamd.address, "ClamAV")

    @unittest.skipUnless(has("opendkim"), "no opendkim; run scripts/peers/unpack-peers.sh")
    def test_the_same_holds_for_a_milter(self):
        milter = Opendkim()
        self.check_outage(milter, "filter.milters", [milter.address], "the milter")

    @unittest.skipUnless(has("rspamd"), "no Rspamd; run scripts/peers/unpack-peers.sh")
    def test_the_same_holds_for_rspamd(self):
        rspamd = Rspamd()
        self.check_outage(rspamd, "filter.rspamd", rspamd.address, "Rspamd")

    def check_outage(self, server, key, value, name):
        def warnings():
            return [row["warning"] for row in site.call("status")["warnings"] if row["key"] == key]

        os.chmod(server.folder, 0o755)
        with DefaultSite({key: value}) as site:
            self.assertRegex(" ".join(warnings()), f"{name} at .* does not answer")
            report = message("Report")
            self.assertEqual(answer_to(site, report), 451)
            site.submit(message("From a colleague", BOB), ANN, login=BOB)
            with server:
                wait_until(lambda: not warnings(), "the warning ends")
                site.receive(report)
            wait_until(lambda: set(site.mails()) == {"Report", "From a colleague"}, "both are delivered")


if __name__ == "__main__":
    run_tests()
