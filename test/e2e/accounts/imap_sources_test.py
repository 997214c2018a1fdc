"""`posthorn migrate` and `posthorn import imap` treat an old server alike: its logins, folders, views and limits.

Dovecot is real. Gmail and Microsoft 365 are imitated.
"""

import email
import imaplib
import itertools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import unittest.mock
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.authority import Authority
from fixtures.dovecot_server import OldDovecot, StoredMail, why_not
from fixtures.posthorn_node import Node, await_log, wait_until
from fixtures.providers.hosted_imap import GMAIL, MICROSOFT, WITHHELD, HostedImap, once
from fixtures.providers.token_server import TokenServer
from fixtures.run_tests import run_tests

PASSWORD = "a password here"
THROTTLED = "BAD Request is throttled. Suggested Backoff Time: {} milliseconds"
Row = dict[str, Any]


def subjects(label: str, numbers: Iterable[int]) -> list[str]:
    return sorted(f"{label} {number}" for number in numbers)


class Sources(unittest.TestCase):
    maxDiff = None
    numbers = itertools.count()
    authority: Authority
    certificate: str
    tokens: TokenServer
    node: Node
    keys: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.authority = Authority(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.certificate = cls.authority.issue("localhost")
        cls.tokens = cls.enterClassContext(TokenServer())
        cls.keys = "# The keys of the test."
        cls.node = cls.enterClassContext(Node("128MiB", "1MiB", top=cls.keys))

    def setUp(self) -> None:
        self.migrated, self.imported = self.new_account(), self.new_account()
        self.addCleanup(self.node.run, "migrate", "remove", self.migrated, check=False)

    def new_account(self) -> str:
        address = f"user{next(self.numbers)}@example.test"
        self.node.run("user", "add", address, "--password-stdin", stdin=PASSWORD + "\n")
        return address

    def configure(self, port: int, **keys: object) -> None:
        self.url = f"imaps://old@localhost:{port}"
        keys = {"server": f"imaps://localhost:{port}", "ca_file": self.authority.file, **keys}
        text = "".join(f"migration.{name} = {json.dumps(value)}\n" for name, value in keys.items())
        self.node.change_config(Sources.keys, text)
        Sources.keys = text
        self.node.run("reload")

    def master_keys(self) -> dict[str, str]:
        file = pathlib.Path(self.node.folder, "master")
        file.write_text(OldDovecot.MASTER_PASSWORD + "\n")
        file.chmod(0o600)
        return {"master_user": OldDovecot.MASTER, "master_password_file": str(file)}

    def host(self, capabilities: str, folders: Mapping[str, Sequence[int]], **keys: object) -> HostedImap:
        old = self.enterContext(HostedImap(self.certificate, folders, {}))
        old.capabilities, old.tokens = capabilities, self.tokens
        self.configure(old.port, **keys)
        return old

    def import_imap(self, *options: str, password: str | None = None, code: int = 0) -> subprocess.CompletedProcess[str]:
        login = ("--oauth",) if password is None else ("--password-stdin", "--ca-file", self.authority.file)
        done: subprocess.CompletedProcess[str] = self.node.run("import", "imap", self.imported, self.url, "--json", *login, *options,
                                                               stdin=f"{password}\n", check=False)
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return done

    def status(self) -> Row:
        return next(row for row in self.node.rows("migrate.status", "accounts") if row["address"] == self.migrated)

    def migrate(self, verb: str, *options: str, state: str = "following") -> Row:
        """The report when the account has reached the state."""
        self.node.run("migrate", verb, self.migrated, *(("--login", "old") if verb == "add" else ()), *options, check=False)
        try:
            wait_until(lambda: self.status()["state"] == state, state, 60)
        except AssertionError as error:
            self.fail(f"{error}: {self.status()}")
        report: Row = json.loads(self.node.run("migrate", "report", self.migrated, "--json", check=False).stdout)
        return report

    def imap(self, account: str) -> imaplib.IMAP4:
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"], 60)
        self.addCleanup(client.sock.close)
        self.addCleanup(client.file.close)
        client.login(account, PASSWORD)
        return client

    def mail_of(self, account: str, criterion: str = "ALL") -> dict[str, list[str]]:
        """The sorted subjects of each folder that has such mail."""
        found = {}
        with self.imap(account) as client:
            for name in [line.decode().partition(' "/" ')[2] for line in client.list()[1] if isinstance(line, bytes)]:
                client.select(name, readonly=True)
                if numbers := client.search(None, criterion)[1][0].decode().replace(" ", ","):
                    parts = [part[1] for part in client.fetch(numbers, "BODY.PEEK[]")[1] if isinstance(part, tuple)]
                    found[name.strip('"')] = sorted(email.message_from_bytes(part)["Subject"] for part in parts)
        return found

    def expect_both_have(self, folders: dict[str, list[str]], criterion: str = "ALL") -> None:
        self.assertEqual((self.mail_of(self.migrated, criterion), self.mail_of(self.imported, criterion)), (folders, folders))

    def expect_reports(self, migrated: Row, imported: subprocess.CompletedProcess[str], name: str, wanted: Row) -> None:
        """`wanted` has the value of that name for each folder that has one."""
        for report in (migrated, json.loads(imported.stdout)["report"]):
            self.assertEqual({row["folder"]: row[name] for row in report["folders"] if row.get(name)}, wanted)

    @unittest.skipIf(why_not(), why_not())
    def test_a_master_user_at_dovecot_copies_only_the_users_own_folders_again_and_again(self) -> None:
        def mails(label: str) -> list[StoredMail]:
            return [StoredMail(f"Subject: {label} {number}\r\n\r\nText.\r\n".encode(), frozenset(), 1_600_000_000) for number in (1, 2, 3)]
        dovecot = OldDovecot({"old": "unknown"}, self.certificate, master=True, shared=True)
        for user, folder in (("old", "INBOX"), ("old", "Work"), ("old", "Old"), ("old", "Old.2019"), ("colleague", "Plans")):
            dovecot.fill(user, folder, mails(folder))
        self.enterContext(dovecot)
        self.configure(dovecot.tls_port, exclude=["old"], **self.master_keys())
        options, password = ("--master-user", dovecot.MASTER, "--exclude", "old"), dovecot.MASTER_PASSWORD

        reports = self.migrate("add", "--dry-run", state="checked"), self.import_imap(*options, "--dry-run", password=password)
        self.expect_reports(*reports, "missing_mails", {"INBOX": 3, "Work": 3})
        self.expect_reports(*reports, "skipped", {"Old": "excluded", "Old/2019": "excluded", "Shared/*": "shared"})
        self.expect_both_have({})
        self.migrate("run")
        self.import_imap(*options, password=password)
        self.expect_both_have({name: subjects(name, (1, 2, 3)) for name in ("INBOX", "Work")})

        for account in (self.migrated, self.imported):
            with self.imap(account) as client:
                client.append("Work", "", "", b"Subject: filed here\r\n\r\n")
        with dovecot.imap_of("old") as client:
            client.select("INBOX")
            client.store("1", "+FLAGS", "(\\Flagged)")
            client.xatom("MOVE", "2", "Work")
        self.configure(dovecot.tls_port, exclude=["old"], master_separator="*", **self.master_keys())
        reports = self.migrate("finish", state="done"), self.import_imap(*options, "--master-separator", "*", password=password)
        self.expect_both_have({"INBOX": subjects("INBOX", (1, 2, 3)), "Work": ["INBOX 2", *subjects("Work", (1, 2, 3)), "filed here"]})
        self.expect_both_have({"INBOX": ["INBOX 1"]}, "FLAGGED")
        self.expect_reports(*reports, "copied_mails", {"INBOX": 2, "Work": 4})
        self.expect_reports(*reports, "mails_here", {"INBOX": 3, "Work": 5})

        self.import_imap("--master-user", dovecot.MASTER, "--mailbox", "Shared/Plans", password=password)
        self.assertIn("Shared/Plans", self.mail_of(self.imported))
        refused = self.import_imap("--master-user", dovecot.MASTER, password="wrong", code=1)
        self.assertIn("does not take the master user's login for old", refused.stderr + refused.stdout)

    def test_gmail_sends_each_message_once_and_its_views_add_only_what_they_alone_have(self) -> None:
        folders = {"INBOX": [1, 2, 3], "[Gmail]/All Mail": range(1, 10), "[Gmail]/Starred": [1, 7], "[Gmail]/Important": [2, 8],
                   "[Gmail]/Sent Mail": [4, 5], "Work": [3, 5, 6], "News": [9]}
        old = self.host(GMAIL, folders, exclude=["News"], **self.tokens.google())
        old.has_labels = True
        old.attributes = {"[Gmail]/All Mail": "\\All", "[Gmail]/Starred": "\\Flagged", "[Gmail]/Important": "\\Important",
                          "[Gmail]/Sent Mail": "\\Sent"}
        here = {"INBOX": [1, 2, 3], "Sent": [4, 5], "Work": [3, 5, 6], "Archive": [7, 8]}
        wanted = {name: subjects("Mail", uids) for name, uids in here.items()}
        reports = self.migrate("add"), self.import_imap("--exclude", "News")
        self.expect_both_have(wanted)
        self.expect_reports(*reports, "source_mails", {"INBOX": 3, "[Gmail]/Sent Mail": 2, "Work": 3, "[Gmail]/All Mail": 2})
        self.assertEqual(sorted(old.downloads), sorted(2 * [*range(1, 9)]))
        for account in (self.migrated, self.imported):
            with self.imap(account) as client:
                self.assertNotIn("[Gmail]", str(client.list()[1]))

        # Without Gmail's ids, as in a virtual folder of Dovecot, the headers tell.
        old.capabilities, self.imported = GMAIL.removesuffix(" X-GM-EXT-1"), self.new_account()
        self.import_imap("--exclude", "News")
        self.assertEqual(self.mail_of(self.imported), wanted)

        old.faults, self.imported = {("EXAMINE", "Work"): "NO locked"}, self.new_account()
        self.assertIn("compare it with Work", self.import_imap(code=1).stderr)
        self.assertNotIn("Archive", self.mail_of(self.imported))

    def test_microsoft_365_throttles_ends_a_token_and_withholds_a_message(self) -> None:
        folders = {"INBOX": range(1, 2101), "Gesendete Elemente": [1], "Junk Email": [1, 2], "Projekte": [1, 2]}
        old = self.host(MICROSOFT, folders, **self.tokens.microsoft())
        old.uid_validities = dict.fromkeys(folders, 14)

        def faults() -> dict[tuple[Any, ...], Any]:
            return {("BODY", "INBOX", 150): once(self.tokens.revoke_all), ("BODY", "INBOX", 2050): once(THROTTLED.format(20)),
                    ("BODY", "Projekte", 2): WITHHELD}
        old.faults = faults()
        migrated = self.migrate("add")
        old.faults = faults()
        imported = self.import_imap(code=1)
        self.assertIn("as the server asks", imported.stderr)
        self.expect_both_have({"INBOX": subjects("INBOX", folders["INBOX"]), "Sent": ["Gesendete Elemente 1"],
                               "Junk": subjects("Junk Email", (1, 2)), "Projekte": ["Projekte 1"]})
        self.expect_reports(migrated, imported, "left_out", {"Projekte": 1})
        for report in (migrated, json.loads(imported.stdout)["report"]):
            (mail,) = (mail for row in report["folders"] for mail in row["left_out_mails"])
            self.assertEqual((mail["uid"], mail["from"], mail["subject"]), (2, "ann@far.test", "Projekte 2"))
            self.assertIn("sends no data", mail["reason"])

        # A new folder cannot keep its UIDs either, and stops no repeated import.
        old.faults, folders["Neu"], old.uid_validities["Neu"] = {}, [1], 3
        self.assertEqual(json.loads(self.import_imap().stdout)["imported"], 2)
        with self.imap(self.imported) as client:
            self.assertIn("UIDVALIDITY 14)", str(client.status("INBOX", "(UIDVALIDITY)")))

    def test_exchanges_substitute_is_left_out_and_asked_for_again(self) -> None:
        old = self.host(MICROSOFT, {"INBOX": [1, 2, 3]}, **self.tokens.microsoft())
        old.texts["INBOX", 2] = ("From: Microsoft Exchange Server\r\nSubject: Retrieval using the IMAP4 protocol failed: 2\r\n\r\n"
                                 "It was this one:\r\n\r\nSubject: Budget\r\nFrom: Ann\r\n")
        migrated, imported = self.migrate("add"), self.import_imap(code=1)
        self.expect_both_have({"INBOX": subjects("INBOX", (1, 3))})
        for report in (migrated, json.loads(imported.stdout)["report"]):
            (mail,) = report["folders"][0]["left_out_mails"]
            self.assertEqual((report["outcome"], mail["uid"], mail["from"], mail["subject"]), ("left_out", 2, "Ann", "Budget"))
        old.texts = {}
        self.assertEqual(self.migrate("finish", state="done")["outcome"], "complete")
        self.import_imap()
        self.expect_both_have({"INBOX": subjects("INBOX", (1, 2, 3))})

    def test_each_way_in_recognises_what_another_has_brought(self) -> None:
        folders = {"INBOX": [1, 2, 3, 4], "Work": [1]}
        old = self.host(MICROSOFT, folders, **self.tokens.microsoft())
        old.texts = {("INBOX", 4): old.text_of("INBOX", 1), ("Work", 1): old.text_of("INBOX", 2)}
        wanted = {"INBOX": subjects("INBOX", (1, 1, 2, 3)), "Work": ["INBOX 2"]}
        mbox = pathlib.Path(self.node.folder, "some.mbox")
        mbox.write_text("".join("From a Tue Mar  3 09:00:00 2020\n" + old.text_of("INBOX", uid).replace("\r", "") + "\n" for uid in (2, 1)))

        def import_mbox(account: str, *options: str) -> tuple[int, int]:
            counts = json.loads(self.node.run("import", "mbox", account, str(mbox), "--json", *options).stdout)
            return counts["imported"], counts["were_there"]
        self.assertEqual(import_mbox(self.migrated), (2, 0))
        self.migrate("add")
        self.import_imap()
        self.assertEqual([import_mbox(self.imported), import_mbox(self.imported, "--deleted")], [(0, 2)] * 2)
        self.expect_both_have(wanted)

        old.uid_validities["INBOX"] = 7000
        self.migrate("run")
        self.assertEqual(json.loads(self.import_imap().stdout)["imported"], 0)
        self.expect_both_have(wanted)

        # A later round remembers what was recognised: it fetches only the new twin, and brings nothing back.
        with self.imap(self.migrated) as client:
            client.select("INBOX")
            client.store("1", "+FLAGS", "(\\Deleted)")
            client.expunge()
        old.texts["INBOX", 5], old.downloads = old.text_of("INBOX", 3), []
        folders["INBOX"].append(5)
        self.assertEqual(self.migrate("finish", state="done")["copied_mails"], 6)
        self.assertEqual((self.mail_of(self.migrated)["INBOX"], old.downloads), (subjects("INBOX", (1, 1, 3, 3)), [5]))

    def test_another_message_with_the_same_uid_and_date_is_no_copy(self) -> None:
        folders = {"INBOX": [1]}
        self.host(MICROSOFT, folders, **self.tokens.microsoft())
        self.import_imap()
        with self.imap(self.imported) as client:
            client.select("INBOX")
            date = str(client.fetch("1", "INTERNALDATE")[1][0]).split('"')[1]
            client.append("INBOX", "", f'"{date}"', b"Subject: Own\r\n\r\nText.\r\n")
        folders["INBOX"].append(2)
        self.import_imap("--new-uids")
        self.assertEqual(self.mail_of(self.imported), {"INBOX": [*subjects("INBOX", (1, 2)), "Own"]})

    def test_an_account_pauses_at_the_providers_limit_and_at_its_own(self) -> None:
        old = self.host(GMAIL, {"INBOX": range(1, 251)}, download_per_day="1KiB", **self.tokens.google())
        old.faults = {("EXAMINE", "INBOX"): "* BYE [OVERQUOTA] Account exceeded command or bandwidth limits."}
        self.assertIn("asks for a pause", self.import_imap(code=1).stderr)
        self.migrate("add", state="fetching")
        wait_until(lambda: "paused_until" in self.status(), "the provider's pause")
        self.assertEqual((self.status()["mails"], self.status()["left_out"]), (0, 0))
        old.faults = {}
        self.migrate("run", state="fetching")
        wait_until(lambda: "paused_until" in self.status(), "the pause for the day")
        self.assertEqual((self.status()["mails"], self.status()["trouble"]), (100, ""))

    def test_a_password_beyond_ascii_needs_no_sasl_ir(self) -> None:
        old = self.host("IMAP4rev1", {"INBOX": [1]})
        old.password = "Grüße 2026"
        for old.capabilities in ("IMAP4rev1", "IMAP4rev1 AUTH=PLAIN", "IMAP4rev1 AUTH=PLAIN LOGINDISABLED"):
            self.import_imap(password=old.password)
        self.import_imap(password="Grüße 2025", code=1)

    def test_the_reason_of_a_refused_login_is_told(self) -> None:
        old = self.host(MICROSOFT, {"INBOX": [1]})
        self.assertIn("takes no passwords (LOGINDISABLED)", self.node.run("config", "check").stdout)
        self.migrated = "waiting@example.test"
        self.addCleanup(self.node.run, "migrate", "remove", self.migrated)
        self.node.run("migrate", "add", self.migrated)
        self.assertRaisesRegex(imaplib.IMAP4.error, "UNAVAILABLE", self.imap, self.migrated)
        self.assertIn("LOGINDISABLED", self.status()["trouble"])
        await_log(self.node, "migration_login_failed.*LOGINDISABLED")

        self.enterContext(unittest.mock.patch.object(self.tokens, "client_secret", "another"))
        self.configure(old.port, **self.tokens.microsoft())
        self.assertIn("AADSTS7000215", self.node.run("config", "check").stdout)
        self.migrate("add", state="fetching")
        wait_until(lambda: "AADSTS7000215" in self.status()["trouble"], "the provider's reason")

        old.capabilities, old.tokens = GMAIL, None
        self.configure(old.port, **self.tokens.google())
        self.assertIn('"schemes":"Bearer"', self.import_imap(code=1).stderr)
        self.url = self.url.replace("localhost", "127.0.0.1")
        self.assertIn("--oauth needs", self.import_imap(code=1).stderr)

    def test_an_account_that_the_site_login_moves_takes_no_password_from_the_old_server(self) -> None:
        old = self.host("IMAP4rev1 AUTH=PLAIN", {"INBOX": [1]}, **self.master_keys())
        self.migrated = "no-password@example.test"
        self.addCleanup(self.node.run, "migrate", "remove", self.migrated)
        self.migrate("add")
        logins = old.logins
        self.assertRaisesRegex(imaplib.IMAP4.error, "AUTHENTICATIONFAILED", self.imap, self.migrated)
        self.assertEqual(old.logins, logins)


if __name__ == "__main__":
    run_tests()
