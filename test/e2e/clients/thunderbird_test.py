"""Debian's Thunderbird does a normal day at a node: syncs, reads, flags, makes a folder, moves, searches, sends, hears of news by IDLE, deletes, and finds
all that others changed while it was closed. Its side is asked over Marionette, the node's side by imaplib."""

import base64
import email
import imaplib
import os
import re
import smtplib
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.outgoing_mail import inbox
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.run_tests import sample_or_whole, skip
from clients.thunderbird import Thunderbird, why_not

ALICE, BOB, PASSWORD = "alice@example.test", "bob@example.test", "posthorn"
MAILS = 20


class ThunderbirdTest(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node())
        self.client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        self.addCleanup(self.client.shutdown)
        self.client.login(ALICE, PASSWORD)
        for number in range(MAILS):
            self.append(f"nr {number}", f"A needle of the kind {number}.\r\n")
        self.thunderbird = self.enterContext(Thunderbird(self.node, ALICE, PASSWORD))

    def append(self, subject, body="A mail.\r\n"):
        self.client.append("INBOX", None, None, message(subject, body).encode())

    def there(self, mailbox="INBOX"):
        """Subject -> flags as they stand on the node."""
        self.client.select(mailbox, readonly=True)
        found = {}
        for part in self.client.fetch("1:*", "(FLAGS BODY.PEEK[HEADER.FIELDS (SUBJECT)])")[1]:
            if isinstance(part, tuple):
                subject = email.message_from_bytes(part[1])["Subject"]
                self.assertNotIn(subject, found, "a mail was doubled")
                found[subject] = set(re.search(rb"FLAGS \((.*?)\)", part[0]).group(1).decode().split())
        return found

    def test_a_normal_day(self):
        day = (self.sync, self.read_and_flag, self.move_and_search, self.send, self.hear_of_news, self.delete, self.come_back)
        for step in sample_or_whole(day[:4], day):
            began = time.monotonic()
            step()
            print(f"{step.__name__}: {time.monotonic() - began:.1f} s", flush=True)

    def sync(self):
        listing = self.thunderbird.run('await sync(); await open("INBOX"); await until(() => mails("INBOX").length >= args[0], "the mails"); return listing("INBOX");', MAILS)
        self.assertEqual(set(listing), {f"nr {number}" for number in range(MAILS)})
        uses = self.thunderbird.run('return ["Archive", "Drafts", "Junk", "Sent", "Trash"].map((name) => folder(name).getFlag(flags[name == "Sent" ? "SentMail" : name]))')
        self.assertEqual(uses, [True] * 5, "SPECIAL-USE")

    def read_and_flag(self):
        text = self.thunderbird.run('return read("INBOX", "nr 3");')
        self.assertTrue(text.endswith(message("nr 3", "A needle of the kind 3.\r\n")), text)
        self.thunderbird.run("""
          folder("INBOX").markMessagesRead([mail("INBOX", "nr 3")], true);
          folder("INBOX").markMessagesFlagged([mail("INBOX", "nr 3"), mail("INBOX", "nr 4")], true);
          folder("INBOX").addKeywordsToMessages([mail("INBOX", "nr 5")], "$label1");""")
        wanted = {"nr 3": {r"\Seen", r"\Flagged"}, "nr 4": {r"\Flagged"}, "nr 5": {"$label1"}}
        wait_until(lambda: {subject: self.there()[subject] - {r"\Recent"} for subject in wanted} == wanted, "the flags are on the node", seconds=60)

    def move_and_search(self):
        self.thunderbird.run("""
          imapServer().rootFolder.createSubfolder("Köln", null);
          await until(() => imapServer().rootFolder.descendants.some((each) => each.name == "Köln"), "the new folder");
          await move("INBOX", ["nr 6", "nr 7", "nr 8"], "Köln");""")
        wait_until(lambda: set(self.there("K&APY-ln")) == {"nr 6", "nr 7", "nr 8"} and len(self.there()) == MAILS - 3, "the move is on the node", seconds=60)
        # One update of the folder may come before Thunderbird has finished its own part of the move.
        self.assertEqual(self.thunderbird.run("""
          await until(async () => await open("Köln") && mails("Köln").length == 3, "the moved mails");
          return search("Köln", "kind 7.");"""), ["nr 7"])
        self.assertEqual(self.thunderbird.run('return search("INBOX", "kind 9.");'), ["nr 9"])

    def send(self):
        attached = os.urandom(200_000)
        self.thunderbird.run("await send(...args);", f"Bob <{BOB}>", "Grüße", "Schöne Grüße\r\n.\r\n..\r\n", base64.b64encode(attached).decode())
        wait_until(lambda: inbox(self.node, BOB), "the mail at its recipient", seconds=60)
        [mail] = inbox(self.node, BOB)
        text, part = mail.get_payload()
        self.assertEqual(str(email.header.make_header(email.header.decode_header(mail["Subject"]))), "Grüße")
        self.assertIn("Schöne Grüße", text.get_payload(decode=True).decode())
        self.assertEqual(part.get_payload(decode=True), attached)
        self.assertIn("ESMTPSA", mail["Received"])
        self.assertEqual(len(self.there("Sent")), 1)

    def hear_of_news(self):
        """Only IDLE can tell: it looks for new mail by no clock."""
        self.thunderbird.run('await open("INBOX");')
        for number in range(3):
            wait_until(self.thunderbird.is_idle, "it waits in IDLE", seconds=60)
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail("you@example.org", [ALICE], message(f"news {number}"))
            self.thunderbird.run('await until(() => mail("INBOX", args[0]), "the news");', f"news {number}")
        wait_until(self.thunderbird.is_idle, "it waits in IDLE", seconds=60)
        self.client.select("INBOX")
        self.client.store(self.client.search(None, "SUBJECT", '"nr 10"')[1][0], "+FLAGS", r"(\Flagged)")
        self.thunderbird.run('await until(() => mail("INBOX", "nr 10").isFlagged, "the flag of another session");')
        wait_until(self.thunderbird.is_idle, "it waits in IDLE", seconds=60)
        self.client.store(self.client.search(None, "SUBJECT", '"nr 11"')[1][0], "+FLAGS", r"(\Deleted)")
        self.client.expunge()
        self.thunderbird.run('await until(() => !mail("INBOX", "nr 11"), "another session has expunged it");')

    def delete(self):
        self.thunderbird.run('folder("INBOX").deleteMessages([mail("INBOX", "nr 12"), mail("INBOX", "nr 13")], null, false, false, null, true);')
        wait_until(lambda: set(self.there("Trash")) == {"nr 12", "nr 13"} and not {"nr 12", "nr 13"} & set(self.there()), "they are in the trash", seconds=60)

    def come_back(self):
        """What others did while it was closed: flags, new mail, mail that went."""
        self.thunderbird.stop()
        self.client.select("INBOX")
        numbers = {subject: self.client.search(None, "SUBJECT", f'"{subject}"')[1][0] for subject in ("nr 14", "nr 15")}
        self.client.store(numbers["nr 14"], "+FLAGS", r"(\Seen \Flagged)")
        self.client.store(numbers["nr 15"], "+FLAGS", r"(\Deleted)")
        self.client.expunge()
        self.append("while you were away")
        self.thunderbird.start()
        there = self.there()
        listing = self.thunderbird.run("""
          await sync();
          await open("INBOX");
          await until(() => mail("INBOX", "while you were away") && !mail("INBOX", "nr 15") && mail("INBOX", "nr 14").isFlagged, "what has changed");
          return listing("INBOX");""")
        seen = {subject: {"read": r"\Seen" in flags, "flagged": r"\Flagged" in flags} for subject, flags in there.items()}
        self.assertEqual({subject: {"read": "read" in words, "flagged": "flagged" in words} for subject, words in listing.items()}, seen)


if __name__ == "__main__":
    if why_not():
        skip(why_not())
    unittest.main(verbosity=2)
