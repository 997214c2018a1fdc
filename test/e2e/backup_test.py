"""`posthorn backup` beside a node under load, and `posthorn restore` on a machine that has nothing."""

import imaplib
import json
import os
import shutil
import smtplib
import subprocess
import tempfile
import threading

import unittest

from posthorn_node import POSTHORN, ROOT, Node, free_port, message, wait_until
from run_tests import run_tests

ALICE = "alice@example.test"


class Load(threading.Thread):
    """Sends mail until it is stopped; `sent` are the subjects that got their 250, in order."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.port, self.sent, self.ends = port, [], threading.Event()

    def run(self):
        with smtplib.SMTP("127.0.0.1", self.port) as client:
            while not self.ends.is_set():
                subject = f"mail {len(self.sent)}"
                client.sendmail("ann@x.test", [ALICE], message(subject, "x" * 70 + "\r\n"))
                self.sent.append(subject)

    def stop(self):
        self.ends.set()
        self.join()


class BackupTest(unittest.TestCase):
    def setUp(self):
        self.node = Node(queue="retry_min = 1\nretry_max = 1")
        self.addCleanup(self.node.__exit__)
        self.folder = tempfile.mkdtemp(dir=os.path.join(ROOT, "build/e2e"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.backups = os.path.join(self.folder, "backups")

    def posthorn(self, *arguments, code=0):
        run = subprocess.run([POSTHORN, "--config", self.node.config, "--json", *arguments], capture_output=True, text=True)
        self.assertEqual(run.returncode, code, run.stdout + run.stderr)
        return json.loads(run.stdout) if run.stdout else run.stderr

    def mails(self):
        """Subject -> (UIDVALIDITY, UID, flags) of alice's INBOX; each subject once."""
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(ALICE, "posthorn")
            client.select("INBOX")
            validity = int(client.response("UIDVALIDITY")[1][0])
            found = {}
            for part in client.uid("FETCH", "1:*", "(UID FLAGS BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1]:
                if isinstance(part, tuple):
                    subject = part[1].decode().strip().removeprefix("Subject: ")
                    self.assertNotIn(subject, found)
                    uid = int(part[0].split(b"UID ")[1].split()[0])
                    found[subject] = (validity, uid, b"\\Flagged" in part[0])
            return found

    def lose_the_machine(self):
        self.node.kill()
        data = os.path.join(self.node.folder)
        for name in os.listdir(data):
            path = os.path.join(data, name)
            if path != self.node.config and not name.endswith(".log"):
                shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)

    def test_what_was_acknowledged_before_a_backup_is_there_once_after_a_restore(self):
        self.node.change_config("[deliver]", f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        self.node.change_config("[mail]", '[mail]\nrelay_domains = ["far.test"]')
        self.node.start()
        load = Load(self.node.ports["smtp"])
        load.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", ["carol@far.test"], message("waits"))
        queued = self.posthorn("queue", "list")["id"]
        wait_until(lambda: len(load.sent) > 200, "200 mails")
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(ALICE, "posthorn")
            client.select("INBOX")
            client.store("1", "+FLAGS", "\\Flagged")
        first = self.posthorn("backup", self.backups)
        self.assertEqual(first["sectors_unreadable"], 0)
        wait_until(lambda: len(load.sent) > 400, "200 more mails")
        acknowledged = list(load.sent)
        second = self.posthorn("backup", self.backups)
        load.stop()
        self.assertLess(second["bytes_copied"], second["bytes"])
        before = self.mails()

        self.lose_the_machine()
        restored = self.posthorn("restore", self.backups)
        self.assertEqual(restored["name"], second["name"])
        self.node.start()
        after = self.mails()
        self.assertLessEqual(set(acknowledged), set(after))
        self.assertEqual({subject: after[subject] for subject in acknowledged},
                         {subject: before[subject] for subject in acknowledged})
        self.assertTrue(after["mail 0"][2])
        self.assertEqual(self.posthorn("queue", "list")["id"], queued)
        self.assertIn("Subject: waits", self.node.run("queue", "cat", queued).stdout)

        # What came after the backup is gone; its ids are not given again.
        gone = {before[subject][:2] for subject in set(before) - set(after)}
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", [ALICE], message("new"))
        self.assertNotIn(self.mails()["new"][:2], gone | {place[:2] for place in after.values()})

    def test_older_backups_stay_as_long_as_asked_for(self):
        self.node.start()
        names = []
        for subject in ("one", "two", "three"):
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail("ann@x.test", [ALICE], message(subject))
            # Runs are named by the second.
            wait_until(lambda: not names or self.next_name() != names[-1], "the next second")
            names.append(self.posthorn("backup", self.backups, "--keep", "2")["name"])
        self.assertEqual(self.posthorn("restore", self.backups, "--list")["runs"], names[1:])
        self.lose_the_machine()
        self.posthorn("restore", self.backups, "--run", names[1])
        self.node.start()
        self.assertEqual(set(self.mails()), {"one", "two"})

    def test_one_mail_or_one_account_comes_back_into_the_running_node(self):
        self.node.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            for name in ("one", "two", "three"):
                client.sendmail("ann@x.test", [ALICE], message(name, headers=f"Message-ID: <{name}@x.test>\r\n"))
        before = self.mails()
        self.posthorn("backup", self.backups)
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(ALICE, "posthorn")
            client.select("INBOX")
            client.store("1:2", "+FLAGS", "\\Deleted")
            client.expunge()
        one = self.posthorn("restore", self.backups, "--account", ALICE, "--mail", "one@x.test")
        self.assertEqual(one["imported"], 1)
        self.assertEqual(set(self.mails()), {"one", "three"})
        self.assertEqual(self.posthorn("restore", self.backups, "--account", ALICE)["imported"], 1)
        self.assertEqual(set(self.mails()), set(before))
        self.assertEqual(self.posthorn("restore", self.backups, "--account", ALICE)["imported"], 0)

        # With its password, when it was removed.
        self.posthorn("user", "remove", ALICE, "--yes")
        self.posthorn("restore", self.backups, "--account", ALICE)
        self.assertEqual(set(self.mails()), set(before))
        self.assertIn("no mail lost@x.test", self.posthorn("restore", self.backups, "--account", ALICE, "--mail", "lost@x.test", code=1))
        self.assertEqual(self.posthorn("restore", self.backups, "--account", f"Alice <{ALICE}>")["imported"], 0)
        self.assertIn("write it as", self.posthorn("restore", self.backups, "--account", "alice", code=2))

    @staticmethod
    def next_name():
        return subprocess.run(["date", "-u", "+%Y-%m-%dT%H%M%SZ"], capture_output=True, text=True, check=True).stdout.strip()

    def test_a_running_node_and_a_wrong_folder_are_told(self):
        self.node.start()
        self.posthorn("backup", self.backups)
        self.assertIn("the node runs; stop it first", self.posthorn("restore", self.backups, code=1))
        self.assertIn("holds something that is no backup", self.posthorn("backup", self.node.folder, code=1))
        os.mkdir(os.path.join(self.folder, "empty"))
        self.assertIn("holds no backup", self.posthorn("restore", os.path.join(self.folder, "empty"), "--list", code=1))


if __name__ == "__main__":
    run_tests()
