"""Moving in loses and hides no mail: an old server that fails, reserved folder names, and what release fc27dab5 has left behind."""

import email
import imaplib
import json
import os
import re
import sys
import tarfile
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.golden_moved_in import ALICE, CAROL, HIDDEN, OLD_FOLDERS, PEOPLE, SCRIPT, TEAM, file_into, make_node
from fixtures.authority import Authority
from fixtures.monitoring import complete_status
from fixtures.posthorn_node import ROOT, await_log, wait_until
from fixtures.providers.hosted_imap import BYE, DROP, WITHHELD, HostedImap
from fixtures.run_tests import run_tests

BOB = "bob@example.test"
FAULTS = ("NO unreadable", "BAD what", WITHHELD, BYE, DROP)


class MovingInCase(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.authority = Authority(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.certificate = cls.authority.issue("localhost")

    def start(self, folders, faults, golden=None):
        self.old = self.enterContext(HostedImap(self.certificate, folders, faults))
        self.node = make_node(self.authority, self.old)
        if golden:
            with tarfile.open(os.path.join(ROOT, "test/golden", golden)) as archive:
                archive.extractall(self.node.folder)
        self.enterContext(self.node)

    def imap(self, account):
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"], 60)
        client.login(account, "posthorn")
        return client

    def mail_of(self, account):
        """The sorted subjects of each folder that has mail. Every listed folder must open."""
        found = {}
        with self.imap(account) as client:
            for name in [line.decode().partition(' "/" ')[2] for line in client.list()[1] if b"\\Noselect" not in line]:
                status, count = client.select(name, readonly=True)
                self.assertEqual(status, "OK", name)
                if count != [b"0"]:
                    parts = [part[1] for part in client.fetch("1:*", "BODY.PEEK[]")[1] if isinstance(part, tuple)]
                    found[name.strip('"')] = sorted(email.message_from_bytes(part)["Subject"] for part in parts)
        return found

    def assert_has(self, account, folders):
        self.assertEqual(self.mail_of(account), {name: sorted(f"{name} {uid}" for uid in uids) for name, uids in folders.items()})

    def migrate(self):
        self.node.run("migrate", "add", CAROL)
        self.imap(CAROL).logout()

    def migration(self):
        return json.loads(self.node.run("migrate", "status", "--json").stdout)

    def await_migration(self, state, mails, left_out=0):
        def has_got_there():
            row = self.migration()
            return (row["state"], row["mails"], row["left_out"]) == (state, mails, left_out)
        try:
            wait_until(has_got_there, f"{state}, {mails} mails, {left_out} left out", 60)
        except AssertionError as error:
            self.fail(f"{error}: {self.migration()}")

    def left_out(self):
        rows = map(json.loads, self.node.run("migrate", "left-out", CAROL, "--json").stdout.splitlines())
        return {row["folder"]: row["uids"] for row in rows}

    def assert_stuck(self, is_stuck):
        status = complete_status(self.node, "status", check=False)
        self.assertEqual((f"{CAROL} is stuck" in status, "Mail is safe" in status), (is_stuck, not is_stuck), status)

    def import_imap(self, exit_code):
        done = self.node.run("import", "imap", BOB, f"imaps://bob@localhost:{self.old.port}", "--ca-file", self.authority.file,
                             "--new-uids", "--password-stdin", stdin="any\n", check=False)
        self.assertEqual(done.returncode, exit_code, done.stderr)
        return done.stderr


class FailingServer(MovingInCase):
    def test_a_bad_message_is_named_stops_no_other_and_is_tried_again(self):
        faults = {(item, f"{item}{n}", 2): fault for item in ("SIZE", "BODY") for n, fault in enumerate(FAULTS)}
        folders = {name: [1, 2, 3, 4] for _, name, _ in faults}
        self.start(folders, faults)
        self.migrate()
        self.assertCountEqual(re.findall(r"(\w+), UID 2: ", self.import_imap(1)), folders)
        self.await_migration("following", 30, 10)
        for account in (BOB, CAROL):
            self.assert_has(account, dict.fromkeys(folders, [1, 3, 4]))
        self.assertEqual(self.left_out(), dict.fromkeys(folders, "2"))
        self.assert_stuck(True)

        self.node.kill()
        self.node.start()
        self.old.faults = {("BODY", "BODY0", 2): WITHHELD}
        folders["BODY1"].remove(2)  # An expunged message is not missing.
        self.node.run("migrate", "finish", CAROL)
        self.await_migration("done", 38, 1)
        self.assert_has(CAROL, folders | {"BODY0": [1, 3, 4]})
        self.assertEqual(self.left_out(), {"BODY0": "2"})
        self.assertIn("BODY0, UID 2", self.migration()["trouble"])
        self.assert_stuck(False)

    def test_a_bad_folder_stops_no_other_and_keeps_the_migration_open(self):
        faults = {(verb, f"{verb}{n}"): fault for verb in ("STATUS", "EXAMINE") for n, fault in enumerate(FAULTS)}
        faults |= {("SEARCH", "Short"): WITHHELD, ("SIZE", "Short", 1): WITHHELD}
        folders = {key[1]: [1, 2] for key in faults} | {"Sound": [1, 2]}
        self.start(folders, faults)
        said = self.import_imap(1)
        self.assertEqual([name for name in folders if f"{name}: " not in re.sub(r".*mails.*", "", said)], ["Sound"], said)
        self.migrate()
        self.await_migration("fetching", 3)
        for account in (BOB, CAROL):
            self.assert_has(account, {"Short": [2], "Sound": [1, 2]})
        self.assert_stuck(True)
        self.old.faults = {}
        self.node.run("migrate", "finish", CAROL)
        self.await_migration("done", 24)
        self.assert_has(CAROL, folders)

    def test_a_message_that_the_store_refuses_stops_no_other_and_outlasts_follow_days(self):
        self.start({"INBOX": range(1, 151)}, {})
        self.old.flags["INBOX", 60] = " ".join(f"k{n}" for n in range(2000))
        self.node.change_config("migration.server", "migration.follow_days = 0\nmigration.server")
        self.node.run("reload")
        self.migrate()
        self.await_migration("following", 149, 1)
        self.assertEqual(self.left_out(), {"INBOX": "60"})

    def test_temporary_replies_are_not_final(self):
        self.start({"INBOX": [1, 2]}, {("LOGIN", 2): "NO not now", ("BODY", "INBOX", 1): "NO [UNAVAILABLE] wait"})
        self.migrate()
        await_log(self.node, "migration_trouble.*not now")
        self.node.run("migrate", "finish", CAROL)
        self.await_migration("finishing", 1, 1)
        self.old.faults = {}
        self.await_migration("done", 2)
        self.assertEqual(self.migration()["trouble"], "")

    def test_a_throttled_import_stops_and_blames_no_message(self):
        self.start({"INBOX": [1, 2]}, {("BODY", "INBOX", 1): "BAD Request is throttled. Suggested Backoff Time: 9 milliseconds"})
        said = self.import_imap(1)
        self.assertIn("asks for a pause", said)
        self.assertNotIn(", UID", said)

    def test_a_failed_migration_is_stuck_until_it_is_removed(self):
        self.start({"INBOX": [1]}, {("LOGIN", 2): "NO [AUTHENTICATIONFAILED] changed"})
        self.migrate()
        self.await_migration("failed", 0)
        self.assert_stuck(True)
        self.node.run("migrate", "remove", CAROL)
        self.assert_stuck(False)
        self.assertEqual(self.mail_of(CAROL), {})


class ReservedNames(MovingInCase):
    def test_mail_for_a_reserved_name_is_visible_at_every_entrance(self):
        shared, personal = f"Shared/{TEAM}", f"Shared_{TEAM}"
        self.start({f"{shared}/Old": [1]}, {})
        self.migrate()
        self.node.run("team", "add", TEAM, ALICE, BOB, CAROL)
        self.assertIn(f'is called "{personal}/Old" here', self.import_imap(0))
        self.import_imap(0)
        self.await_migration("following", 1)
        for account in (BOB, CAROL):
            self.assertEqual(self.mail_of(account), {f"{personal}/Old": [f"{shared}/Old 1"]})

        self.node.run("sieve", "put", ALICE, "main", "-", "--activate", stdin=SCRIPT)
        file_into(self.node, f"{shared}/INBOX", "Shared/other@example.test/INBOX", "Gone", f"Tree/{TEAM}/Leaf")
        with self.imap(ALICE) as client:
            self.assertIn(b"reserved", client.rename("Tree", "Shared")[1][0])
            client.delete("Gone")
        self.node.run("undelete", "folder", ALICE, "Gone", "--into", f"{shared}/Back")
        self.node.run("user", "handover", BOB, ALICE, "--folder", f"{shared}/Bob")
        self.assertEqual(self.mail_of(ALICE), {f"{shared}/INBOX": [f"{shared}/INBOX"], f"{personal}/Back": ["Gone"],
                                               "Shared_other@example.test/INBOX": ["Shared/other@example.test/INBOX"],
                                               f"Tree/{TEAM}/Leaf": [f"Tree/{TEAM}/Leaf"],
                                               f"{personal}/Bob/{personal}/Old": [f"{shared}/Old 1"]})


class AfterTheRelease(MovingInCase):
    def setUp(self):
        self.start(OLD_FOLDERS, {}, golden="moved-in.tar.xz")
        wait_until(lambda: not any(f'"{name}"' in self.listed(ALICE) for name in HIDDEN), "the migration of the hidden folders", 60)

    def listed(self, account):
        with self.imap(account) as client:
            return str(client.list()[1])

    def test_hidden_folders_open_and_come_back_from_a_backup(self):
        backups = os.path.join(self.node.folder, "backups")
        self.node.run("backup", backups)
        visible = {name.replace("/", "_", 1): [name] for name in HIDDEN}
        self.assertEqual(self.mail_of(ALICE), visible)
        with self.imap(ALICE) as client:
            for name in visible:
                self.assertIn(name, str(client.lsub()[1]))
                self.assertEqual(client.delete(f'"{name}"')[0], "OK")
        self.node.run("restore", backups, "--account", ALICE)
        self.assertEqual(self.mail_of(ALICE), visible)

    def test_a_running_migration_fetches_what_it_had_skipped(self):
        self.node.run("migrate", "finish", CAROL)
        self.await_migration("done", 3)
        self.assert_has(CAROL, OLD_FOLDERS)

    def test_accounts_with_a_false_password_are_found(self):
        def found(*file):
            done = self.node.run("user", "check-passwords", *file, stdin=PEOPLE, check=False)
            return done.returncode, sorted(re.findall(r"(\w+)@", done.stdout))
        self.assertEqual(found(), (1, ["locked", "masked"]))
        self.assertEqual(found("-"), (1, ["hashed", "locked", "masked"]))
        for name in ("hashed", "locked", "masked"):
            self.node.run("user", "passwd", f"{name}@example.test", "--password-stdin", stdin="a new password\n")
        self.assertEqual(found("-"), (0, []))


if __name__ == "__main__":
    run_tests()
