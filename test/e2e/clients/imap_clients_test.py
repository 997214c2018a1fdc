"""IMAP clients that people work in all day, against a real node: mbsync in both directions, neomutt in a terminal, imapflow."""

import imaplib
import json
import os
import re
import shutil
import smtplib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures import mail_clients
from fixtures.outgoing_mail import inbox
from fixtures.posthorn_node import PEERS, Node, message, wait_until
from fixtures.terminal import Terminal

ALICE, BOB = "alice@example.test", "bob@example.test"
PASSWORD = "posthorn"
MAILBOXES = ["INBOX"] + [f"Box{number:02}" for number in range(1, 20)]
MAILS_PER_SIDE = 50     # Of each mailbox: 2,000 mails in all.
HERE = os.path.dirname(os.path.abspath(__file__))


def mail(side, box, number):
    return message(f"{side} {box} {number}", f"Mail {number}.\r\n" * (number % 20 + 1), f"Message-ID: <{side}.{box}.{number}@example.org>\r\n")


class ImapClientsTest(unittest.TestCase):
    def setUp(self):
        self.node = Node()
        self.addCleanup(shutil.rmtree, self.node.folder)
        self.node.start()
        self.addCleanup(self.stop)
        self.folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.folder)

    def stop(self):
        self.assertEqual(self.node.stop(), 0, "exit code after SIGTERM")

    def imap(self):
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        client.login(ALICE, PASSWORD)
        return client

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w", encoding="utf-8", newline="") as file:
            file.write(text)
        os.chmod(path, 0o600)
        return path

    # mbsync

    def mbsync(self):
        config = mail_clients.mbsync(self.folder, self.node.ports["imap"], ALICE, PASSWORD,
                                     channel="Patterns INBOX Box*\nCreate Both\nExpunge Both\nSync All\n")
        done = subprocess.run(["mbsync", "-c", config, "all"], capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def fill_far(self):
        client = self.imap()
        for box in MAILBOXES:
            client.create(box)
            for number in range(MAILS_PER_SIDE):
                status, _ = client.append(box, r"(\Seen)" if number % 3 == 0 else None, None, mail("far", box, number).encode())
                self.assertEqual(status, "OK")
        client.logout()

    def fill_near(self):
        for box in MAILBOXES:
            for sub in ("cur", "new", "tmp"):
                os.makedirs(os.path.join(self.folder, "near", box, sub), exist_ok=True)
            for number in range(MAILS_PER_SIDE):
                name = f"{1700000000 + number}.{box}{number}.near:2,{'FS' if number % 4 == 0 else ''}"
                with open(os.path.join(self.folder, "near", box, "cur", name), "w", encoding="utf-8") as file:
                    file.write(mail("near", box, number).replace("\r\n", "\n"))

    def near(self):
        """Mailbox -> subject -> flags, of the Maildir side."""
        result = {}
        for box in MAILBOXES:
            mails = result[box] = {}
            for sub in ("cur", "new"):
                folder = os.path.join(self.folder, "near", box, sub)
                for name in os.listdir(folder):
                    with open(os.path.join(folder, name), encoding="utf-8") as file:
                        subject = re.search(r"^Subject: (.*)$", file.read(), re.M).group(1)
                    self.assertNotIn(subject, mails, "a mail was doubled on the near side")
                    flags = name.partition(":2,")[2]
                    mails[subject] = {flag for flag in "FRST" if flag in flags}
        return result

    def far(self):
        """The same of the server's side, and its MODSEQs."""
        letters = {r"\Flagged": "F", r"\Answered": "R", r"\Seen": "S", r"\Deleted": "T"}
        result, modseqs = {}, {}
        client = self.imap()
        for box in MAILBOXES:
            mails = result[box] = {}
            client.select(box, readonly=True)
            _, data = client.fetch("1:*", "(FLAGS BODY.PEEK[HEADER.FIELDS (SUBJECT)])")
            for part in data:
                if not isinstance(part, tuple):
                    continue
                subject = part[1].decode().strip().removeprefix("Subject: ")
                self.assertNotIn(subject, mails, "a mail was doubled on the far side")
                named = re.search(r"FLAGS \((.*?)\)", part[0].decode()).group(1).split()
                mails[subject] = {letters[name] for name in named if name in letters}
            modseqs[box] = client.status(box, "(HIGHESTMODSEQ MESSAGES SIZE UIDNEXT)")[1][0]
        client.logout()
        return result, modseqs

    def change_both_sides(self):
        client = self.imap()
        for box in MAILBOXES:
            client.select(box)
            client.uid("STORE", "1:10", "+FLAGS.SILENT", r"(\Flagged \Answered)")
            client.uid("STORE", "11:15", "+FLAGS.SILENT", r"(\Deleted)")
            client.expunge()
            cur = os.path.join(self.folder, "near", box, "cur")
            for name in sorted(os.listdir(cur)):
                base, _, flags = name.partition(":2,")
                if ".near" not in base:
                    continue
                number = int(re.search(re.escape(box) + r"(\d+)\.near", base).group(1))
                if number % 5 == 1:
                    os.rename(os.path.join(cur, name), os.path.join(cur, base + ":2," + "".join(sorted(set(flags) | {"S"}))))
                elif number % 10 == 2:
                    os.remove(os.path.join(cur, name))
        client.logout()

    def test_mbsync_keeps_2000_mails_in_20_mailboxes_the_same_on_both_sides(self):
        self.fill_far()
        self.fill_near()
        self.mbsync()
        near, (far, _) = self.near(), self.far()
        self.assertEqual(sum(len(mails) for mails in far.values()), 2000)
        self.assertEqual(near, far)
        self.assertEqual(far["Box07"]["near Box07 8"], {"F", "S"})
        self.change_both_sides()
        self.mbsync()
        near, (far, modseqs) = self.near(), self.far()
        self.assertEqual(near, far)
        self.assertEqual(sum(len(mails) for mails in far.values()), 2000 - 20 * 10)
        self.assertEqual(far["Box03"]["near Box03 1"], {"S"})
        self.assertLessEqual({"F", "R"}, near["Box03"]["far Box03 0"])
        names = [sorted(os.listdir(os.path.join(self.folder, "near", box, sub))) for box in MAILBOXES for sub in ("cur", "new")]
        self.mbsync()
        self.assertEqual(names, [sorted(os.listdir(os.path.join(self.folder, "near", box, sub))) for box in MAILBOXES for sub in ("cur", "new")])
        self.assertEqual(self.far()[1], modseqs, "the last run was to change nothing")

    # neomutt

    def neomutt(self, settings):
        url = f"imap://127.0.0.1:{self.node.ports['imap']}/"
        config = self.write("neomuttrc", f"""
set folder = "{url}"
set spoolfile = "{url}INBOX"
set imap_user = "{ALICE}"
set imap_pass = "{PASSWORD}"
set imap_authenticators = "plain"
set ssl_starttls = no
set ssl_force_tls = no
set imap_condstore = yes
set quit = yes
set delete = yes
set confirmappend = no
set confirmcreate = no
set mark_old = no
set wait_key = no
set sort = mailbox-order
set header_cache = "{self.folder}/headers"
set record = ""
{settings}
""")
        return Terminal(["neomutt", "-n", "-F", config], self.folder)

    def run_neomutt(self, keys, settings=""):
        with self.neomutt(f'{settings}\npush "{keys}"') as terminal:
            self.assertEqual(terminal.wait_for_end(), 0, terminal.screen())

    def test_neomutt_flags_searches_moves_and_deletes(self):
        client = self.imap()
        for number in range(30):
            client.append("INBOX", None, None, message("needle" if number == 17 else f"hay {number}").encode())
        client.logout()
        keys = ("<first-entry><flag-message><search>~s needle<enter><save-message>=Archive<enter>"
                "<search>~s \\\"hay 20\\\"<enter><delete-message><search>~s \\\"hay 21\\\"<enter><display-message><exit>"
                "<sync-mailbox><quit>")
        self.run_neomutt(keys)
        client = self.imap()
        self.assertIn(b"MESSAGES 28", client.status("INBOX", "(MESSAGES)")[1][0])
        client.select("Archive", readonly=True)
        self.assertEqual(client.search(None, "SUBJECT", "needle")[1], [b"1"])
        client.select("INBOX", readonly=True)
        self.assertEqual(client.uid("SEARCH", "FLAGGED")[1], [b"1"])
        self.assertEqual(client.uid("SEARCH", "SEEN")[1], [b"22"])
        self.assertEqual(client.search(None, "SUBJECT", '"hay 20"')[1], [b""])
        client.logout()

    def test_neomutt_deletes_into_the_trash_of_a_full_mailbox(self):
        client = self.imap()
        for number in range(3):
            client.append("INBOX", None, None, message(f"mail {number}").encode())
        self.node.run("user", "quota", ALICE, "--mails", "3")
        self.run_neomutt("<first-entry><delete-message><sync-mailbox><quit>", "set trash = =Trash")
        self.assertIn(b"MESSAGES 2", client.status("INBOX", "(MESSAGES)")[1][0])
        self.assertIn(b"MESSAGES 1", client.status("Trash", "(MESSAGES)")[1][0])
        client.logout()

    def test_neomutt_works_a_day_in_one_session(self):
        other = self.imap()
        for number in range(1, 9):
            other.append("INBOX", None, None, message(f"nr {number}", f"A needle of the kind {number}.\r\n").encode())
        other.select("INBOX")
        with self.neomutt(f"""
set imap_idle = yes
set timeout = 1     # Seconds without a key until it looks what IDLE has told.
set trash = =Trash
set record = =Sent
set from = "{ALICE}"
set smtp_url = "smtp://{ALICE.replace('@', '%40')}:{PASSWORD}@127.0.0.1:{self.node.ports['submission']}/"
set smtp_authenticators = "plain"
set fast_reply = yes
set include = no
set editor = "echo Gladly. >>"
""") as terminal:
            terminal.wait_for("Msgs:8")
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail(BOB, [ALICE], message("Lunch?", "At noon?\r\n", f"Reply-To: {BOB}\r\n"))
            terminal.wait_for(r"^ +9 N .* Lunch\?$")
            other.store("2", "+FLAGS", r"(\Flagged)")
            terminal.wait_for(r"^ +2 N ! .* nr 2$")
            other.store("3", "+FLAGS", r"(\Deleted)")
            other.expunge()
            terminal.wait_for(r"^ +3 .* nr 4$")
            terminal.press("*", "Enter")    # The last one.
            terminal.wait_for("^At noon")
            terminal.press("r")
            terminal.wait_for("^Reply to bob")
            terminal.press("y")
            terminal.wait_for("^y:Send")
            terminal.press("y")
            terminal.wait_for("^Mail sent")
            terminal.press("i", 'l=b "kind 6"', "Enter")
            terminal.wait_for("Msgs:1/8")
            terminal.press("F", "s", "C-u", "=Archive", "Enter")
            terminal.wait_for("^ +5 ND! .* nr 6$")
            terminal.press("l", "~A", "Enter", "=", "d", "$")
            terminal.wait_for("Msgs:6")
            terminal.press("c", "C-u", "=Archive", "Enter")
            terminal.wait_for("Archive .Msgs:1(/1)? ")
            terminal.press("q")
            self.assertEqual(terminal.wait_for_end(), 0, terminal.screen())
        self.assertEqual(["Re: Lunch?"], [mail["Subject"] for mail in inbox(self.node, BOB)])
        for mailbox, subject, flags in (("Archive", b"nr 6", rb"\Flagged"), ("Trash", b"nr 1", b""), ("Sent", b"Re: Lunch?", rb"\Seen")):
            other.select(mailbox, readonly=True)
            (answer, text), *_ = other.fetch("1:*", "(FLAGS BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1]
            self.assertIn(flags, answer)
            self.assertEqual(b"Subject: " + subject, text.strip())
        other.logout()

    # imapflow

    def test_imapflow_does_a_day_of_work(self):
        modules = os.path.join(os.path.dirname(PEERS), "npm", "node_modules")
        done = subprocess.run(["node", os.path.join(HERE, "npm", "imapflow_day.js"), modules, str(self.node.ports["imap"]), ALICE, PASSWORD],
                              capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        print(f"imapflow: news reached IDLE within {json.loads(done.stdout)['idle_ms']:.0f} ms")


if __name__ == "__main__":
    unittest.main(verbosity=2)
