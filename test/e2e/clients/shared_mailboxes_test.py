"""Team mailboxes and shared folders at a real node, with real clients."""

import glob
import imaplib
import os
import shutil
import smtplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import rows, send
from fixtures import mail_clients
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.run_tests import run_tests
from storage.reader_test import Comparison

ALICE, BOB, TEAM = "alice@example.test", "bob@example.test", "info@example.test"
TEAM_INBOX, TEAM_SENT = f"Shared/{TEAM}/INBOX", f"Shared/{TEAM}/Sent"


def send_as_team(node, account, subject, recipient):
    with smtplib.SMTP(getattr(node, "ip", "127.0.0.1"), node.ports["submission"]) as client:
        client.login(account, "posthorn")
        client.sendmail(TEAM, [recipient], f"From: Info <{TEAM}>\r\nTo: {recipient}\r\nSubject: {subject}\r\n\r\nA mail.\r\n")


def flags_in(user, folder):
    return {subject: flags for subject, flags, _ in user.messages(folder)}


class SharedMailboxesTest(Comparison):
    def setUp(self):
        super().setUp()
        self.node = self.enterContext(Node())
        self.alice, self.bob = (self.enterContext(MailboxUser(self.node, account)) for account in (ALICE, BOB))

    def refusal(self, *arguments):
        done = self.node.run(*arguments, check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def test_a_team_reads_and_answers_its_mail(self):
        self.node.run("team", "add", TEAM, ALICE, BOB)
        self.assertRegex(self.node.run("team", "list").stdout, rf"{TEAM} .* {ALICE}, {BOB}\n")
        for password in ("posthorn", "!", '""'):
            with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client, self.assertRaises(imaplib.IMAP4.error):
                client.login(TEAM, password)
        send(self.node, message("question"), recipients=(TEAM,))
        self.assertLessEqual({TEAM_INBOX, TEAM_SENT}, self.alice.folders() & self.alice.folders("LSUB"))
        self.alice.act(TEAM_INBOX, "question", "STORE", r"FLAGS (\Seen \Answered)")
        send_as_team(self.node, ALICE, "answer", BOB)
        wait_until(lambda: self.bob.subjects("INBOX") == self.bob.subjects(TEAM_SENT) == ["answer"], "the answer and its copy")
        self.assertEqual([flags_in(user, TEAM_INBOX) for user in (self.alice, self.bob)],
                         [{"question": ["\\Answered", "\\Seen"]}, {"question": ["\\Answered"]}])
        self.assertEqual([flags_in(user, TEAM_SENT) for user in (self.alice, self.bob)], [{"answer": ["\\Seen"]}, {"answer": []}])

        send_as_team(self.node, ALICE, "to all", TEAM)
        wait_until(lambda: "to all" in set(self.bob.subjects(TEAM_INBOX)) & set(self.bob.subjects(TEAM_SENT)), "both copies")

        self.node.run("acl", "grant", TEAM, BOB, "--rights", "read")
        with self.assertRaisesRegex(smtplib.SMTPSenderRefused, "may not send mail as"):
            send_as_team(self.node, BOB, "not allowed", ALICE)
        self.node.run("acl", "revoke", TEAM, BOB)
        self.assertEqual([name for name in self.bob.folders() | self.bob.folders("LSUB") if TEAM in name], [])
        self.alice.act(TEAM_INBOX, "question", "MOVE", "Archive")
        self.alice.act("Archive", "question", "COPY", TEAM_SENT)
        self.node.kill()
        self.assertEqual(self.compare(os.path.join(self.node.folder, "volume.mffs"))[:2], (6, 0))

    def test_mbsync_keeps_a_shared_folder_in_step(self):
        self.alice.do("CREATE Plans")
        self.alice.add("Plans", "plan")
        self.node.run("acl", "grant", ALICE, BOB, "--folder", "Plans")
        config = mail_clients.mbsync(self.folder, self.node.ports["imap"], BOB, "posthorn", channel="Patterns *\nCreate Near\n")
        subprocess.run(["mbsync", "-c", config, "all"], capture_output=True, timeout=120, check=True)
        (path,) = glob.glob(os.path.join(self.folder, "near", "Other Users", ALICE, "*", "new", "*"))
        os.rename(path, path.replace("/new/", "/cur/") + "FS")
        with open(os.path.join(os.path.dirname(path), "1.added"), "w") as file:
            file.write("Subject: added\n\nA mail.\n")
        subprocess.run(["mbsync", "-c", config, "all"], capture_output=True, timeout=120, check=True)
        self.assertEqual(flags_in(self.alice, "Plans"), {"plan": ["\\Flagged"], "added": []})
        self.assertEqual(flags_in(self.bob, f"Other Users/{ALICE}/Plans")["plan"], ["\\Flagged", "\\Seen"])

    def test_rights_are_in_backups_and_go_with_their_user(self):
        self.alice.add("Archive", "old")
        self.alice.do("SETACL Archive bob lrs")
        shared = f"Other Users/{ALICE}/Archive"
        self.bob.act(shared, "old", "STORE", r"+FLAGS (\Seen)")
        self.node.run("backup", os.path.join(self.folder, "backup"))
        self.node.kill()
        os.remove(os.path.join(self.node.folder, "volume.mffs"))
        shutil.rmtree(os.path.join(self.node.folder, "index"))
        self.node.run("restore", "--allow-newer-mail", os.path.join(self.folder, "backup"))
        self.node.start()
        with MailboxUser(self.node, BOB) as bob:
            self.assertEqual(flags_in(bob, shared), {"old": ["\\Seen"]})
        self.assertEqual(rows(self.node, "acl", "list", ALICE)[0]["grants"], [{"user": BOB, "rights": "lrs", "folder": "Archive"}])
        self.node.run("user", "remove", "--yes", BOB)
        self.assertIn("shares no folder", self.node.run("acl", "list", ALICE).stdout)

    def test_a_hidden_folder_stays_hidden_when_it_is_brought_back(self):
        self.alice.do("CREATE Diary/2026")
        self.alice.add("Diary/2026", "secret")
        self.node.run("acl", "grant", ALICE, BOB)
        self.node.run("acl", "revoke", ALICE, BOB, "--folder", "Diary")
        self.assertIn("keeps other rights on Diary, Diary/2026", self.node.run("acl", "grant", ALICE, BOB, "--rights", "read").stdout)
        backup, visible = os.path.join(self.folder, "backup"), self.bob.folders()
        self.node.run("backup", backup)
        for command in (("undelete", "folder", ALICE, "Diary"), ("restore", backup, "--account", ALICE, "--mailbox", "Diary/2026")):
            self.alice.do("DELETE Diary/2026")
            self.node.run(*command)
            self.assertEqual((self.alice.subjects("Diary/2026"), self.bob.folders()), (["secret"], visible))
        self.assertEqual([name for name in visible if "Diary" in name], [])
        self.node.run("user", "remove", "--yes", "--purge", ALICE)
        self.node.run("restore", backup, "--account", ALICE)
        self.assertEqual(self.bob.folders(), visible)

    def test_mistakes_are_named(self):
        for cause, *command in (("nobody@example.test", "team", "add", TEAM, "nobody@example.test"),
                                ("--convert", "team", "add", BOB, ALICE),
                                ("has no folder Nope", "acl", "grant", ALICE, BOB, "--folder", "Nope"),
                                ("read, write, admin", "acl", "grant", ALICE, BOB, "--rights", "full"),
                                ("always has all rights", "acl", "grant", ALICE, ALICE),
                                ("has no rights on", "acl", "revoke", ALICE, BOB)):
            self.assertIn(cause, self.refusal(*command))
        self.assertIn("there is no team", self.node.run("team", "list").stdout)
        self.bob.add("INBOX", "from before")
        self.node.run("team", "add", BOB.upper(), ALICE, "--convert")
        self.assertEqual(self.alice.subjects(f"Shared/{BOB}/INBOX"), ["from before"])
        self.assertIn(b"* BYE", self.bob.read_through(b"* BYE"))
        self.assertIn("is a team", self.node.run("user", "passwd", BOB, "--password-stdin", stdin="secret\n", check=False).stderr)


if __name__ == "__main__":
    run_tests()
