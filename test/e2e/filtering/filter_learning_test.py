"""The filter learns from what users do, with the real program and a real IMAP client: the next mail of a campaign is judged anew at once, what was
learned survives `kill -9`, and an operator can teach it too."""

import imaplib
import json
import os
import re
import sys
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import ALICE, mails, send
from fixtures.posthorn_node import Node, wait_until

BOB = "bob@example.test"
WORDS = ("Dear customer, the parcel with your new garden chairs waits at our depot since Monday because nobody has paid the small customs fee yet.\r\n"
         "Please confirm address and card within two days, otherwise we return everything to the sender.\r\n")
LETTER = ("Hello Alice, thank you for the photographs of the old lighthouse. My sister would like to print the third one for her kitchen.\r\n"
          "Shall we meet at the harbour on Friday afternoon, as last summer, and take the small boat to the island?\r\n")


def parcel(copy):
    """A copy of one campaign: name, number and link are others."""
    return (f"From: Parcels <p{copy}@parcels.test>\r\nTo: alice@example.test\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <{copy * 7919}@p.test>\r\n"
            f"Subject: parcel {copy}\r\n\r\n{WORDS}Your number is {copy * 104729}: http://p{copy}.test/{copy * 31}\r\n")


def letter(subject):
    return (f"From: Ann <ann@remote.test>\r\nTo: alice@example.test\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <{subject}@remote.test>\r\n"
            f"Subject: {subject}\r\n\r\n{LETTER}")


def learned(node, label):
    """How many mails the running node has learned so."""
    with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics", timeout=10) as page:
        return int(re.search(rf'posthorn_filter_learned_mails_total{{label="{label}"}} (\d+)', page.read().decode())[1])


class User:
    """One with a mail program."""

    def __init__(self, node, account=ALICE):
        self.client = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
        self.client.login(account, "posthorn")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.client.logout()

    def do(self, mailbox, subject, command, *arguments):
        """A command with the UID of the mail that has this subject."""
        self.client.select(mailbox)
        (uid,) = self.client.uid("SEARCH", "SUBJECT", f'"{subject}"')[1][0].split()
        status, answer = self.client.uid(command, uid, *arguments)
        assert status == "OK", answer


class FilterLearning(unittest.TestCase):
    def test_a_saved_mail_is_checked_by_what_the_node_has_learned(self):
        with Node() as node, User(node) as alice:
            send(node, parcel(1))
            wait_until(lambda: "parcel 1" in mails(node, "INBOX"), "it has come")
            alice.do("INBOX", "parcel 1", "MOVE", "Junk")
            wait_until(lambda: learned(node, "spam") == 1, "the click was learned")

            def reasons(*options):
                verdict = json.loads(node.run("filter", "check", "--json", *options, "-", stdin=parcel(2)).stdout)
                self.assertAlmostEqual(verdict["score"], sum(reason["weight"] for reason in verdict["reasons"]))
                return [reason["name"] for reason in verdict["reasons"]]
            self.assertIn("reported", reasons("--to", ALICE))
            self.assertIn("reported", reasons("--to", ALICE, "--dns"))
            self.assertNotIn("reported", reasons("--to", BOB))
            self.assertNotIn("reported", reasons("--to", ALICE, "--alone"))
            self.assertIn("--to is ignored", node.run("filter", "check", "--to", ALICE, "--alone", "-", stdin=parcel(2)).stderr)
            self.assertNotIn("not used: a running node", node.run("filter", "check", "-", stdin=parcel(2)).stdout)
            node.change_config("dev = true", "dev = true\nfilter.enabled = false")
            node.run("reload")
            self.assertIn("not used: a running node", node.run("filter", "check", "-", stdin=parcel(2)).stdout)

    def test_the_next_mail_of_a_campaign_goes_where_the_user_moved_the_first(self):
        with Node() as node, User(node) as alice:
            send(node, parcel(1))
            wait_until(lambda: "parcel 1" in mails(node, "INBOX"), "nobody has said anything of such mail")
            alice.do("INBOX", "parcel 1", "MOVE", "Junk")
            wait_until(lambda: learned(node, "spam") == 1, "the click was learned")
            send(node, parcel(2))
            wait_until(lambda: "parcel 2" in mails(node, "Junk"), "the next one is in Junk")
            self.assertIn("reported", mails(node, "Junk")["parcel 2"]["X-Posthorn-Verdict"])
            # Others are not concerned until one of them agrees, and other mail is not.
            send(node, parcel(3), recipients=[BOB])
            send(node, letter("lighthouse"))
            wait_until(lambda: "parcel 3" in mails(node, "INBOX", BOB), "bob has said nothing")
            wait_until(lambda: "lighthouse" in mails(node, "INBOX"), "a letter is no parcel")
            # She takes it back.
            alice.do("Junk", "parcel 2", "MOVE", "INBOX")
            wait_until(lambda: learned(node, "good") == 1, "that was learned too")
            send(node, parcel(4))
            wait_until(lambda: "parcel 4" in mails(node, "INBOX"), "the next one is in the INBOX again")

    def test_flags_and_answers_are_learned_once(self):
        with Node() as node, User(node) as alice:
            send(node, parcel(1))
            send(node, letter("lighthouse"))
            wait_until(lambda: len(mails(node, "INBOX")) == 2, "both mails are there")
            alice.do("INBOX", "lighthouse", "STORE", "+FLAGS", r"(\Answered)")
            # As Thunderbird does it.
            alice.do("INBOX", "parcel 1", "STORE", "+FLAGS", "(Junk)")
            alice.do("INBOX", "parcel 1", "STORE", "-FLAGS", "(NonJunk)")
            alice.do("INBOX", "parcel 1", "MOVE", "Junk")
            alice.do("Junk", "parcel 1", "STORE", "+FLAGS", "($NotJunk)")
            wait_until(lambda: learned(node, "good") == 2, "the answer, and the mark that takes the label back")
            self.assertEqual(learned(node, "spam"), 1)

    def test_an_operator_teaches_it_and_a_kill_loses_nothing_of_that(self):
        with Node() as node:
            files = {"spam.mbox": "".join(f"From x@y.test Thu Dec 24 06:00:00 2026\n{parcel(i)}\n".replace("\r\n", "\n") for i in range(1, 4)),
                     "good.eml": letter("lighthouse")}
            for name, text in files.items():
                with open(os.path.join(node.folder, name), "w", newline="") as file:
                    file.write(text)
            spam, good = (os.path.join(node.folder, name) for name in files)
            told = json.loads(node.run("filter", "learn", "--spam", spam, "--json").stdout)
            self.assertEqual((told["learned"], told["known"], told["spam"]), (3, 0, 3))
            told = json.loads(node.run("filter", "learn", "--ham", good, "--json").stdout)
            self.assertEqual((told["learned"], told["good"]), (1, 1))
            text = node.run("filter", "learn", "--spam", spam).stdout
            self.assertIn("Learned as spam: 0", text)
            self.assertIn("Known before: 3", text)
            refused = node.run("filter", "learn", "--spam", "-", stdin="%PDF-1.7\n", check=False)
            self.assertEqual(refused.returncode, 1)
            self.assertIn("is not a mail message: it is a PDF", refused.stderr)
            self.assertIn("Learned as spam: 0", refused.stdout)
            node.kill()
            node.start()
            send(node, parcel(9), recipients=[BOB])
            wait_until(lambda: "parcel 9" in mails(node, "Junk", BOB), "an operator speaks for all")

    def test_a_released_mail_was_good(self):
        with Node(top="filter.held_at = 7\nfilter.suspect_at = 6") as node:
            path = os.path.join(node.folder, "parcel.eml")
            with open(path, "w", newline="") as file:
                file.write(parcel(1))
            node.run("filter", "learn", "--spam", path)
            # What it looks like is never enough to hold it.
            node.run("filter", "bad", "p2@parcels.test")
            send(node, parcel(2))
            (held,) = [json.loads(line) for line in node.run("queue", "list", "--class", "held", "--json").stdout.splitlines()]
            node.run("queue", "release", held["id"])
            wait_until(lambda: learned(node, "good") == 1, "the release was learned")
            send(node, parcel(3))
            wait_until(lambda: "parcel 3" in mails(node, "INBOX"), "the next one is not held")


if __name__ == "__main__":
    unittest.main(verbosity=2)
