"""Spam traps and campaigns, with the real program and real clients. All mail here is made up by a model."""

import email
import glob
import imaplib
import os
import re
import smtplib
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from filtering.filter_learning_test import BOB, LETTER, User, learned, letter, parcel
from filtering.filter_test import ALICE, mails, rows, spam
from filtering.known_senders_test import submit
from filtering.model_training import everyday_words
from fixtures.posthorn_node import Node, pretend_long_uptime, wait_until

CAROL, DAVE, ERIN = "carol@example.test", "dave@example.test", "erin@example.test"
TRAP = "old-sales@example.test"
TRAPS = "spam-traps@posthorn.invalid"
KEY = f'filter.spam_traps = ["{TRAP}"]'
NEWS = "news@orchard.test"
RECEIVED = "Received: from mx.provider.test (mx.provider.test [198.51.100.7]) by front.example.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
NEWSLETTER = ("This week in the orchard: the late apples are picked, the press runs on Saturday from nine,\r\n"
              "and our shop has quince jelly again. Members can book the pruning course for February now.\r\n"
              "Bring gloves, a sharp saw and warm boots; soup and cider are on the house.\r\n")
# The site's model counts only against mail in a language that the ham has.
COMMON_WORDS = " ".join(everyday_words("orchard", 72)) + "\r\n"


def newsletter(number):
    return (f"From: Orchard <{NEWS}>\r\nTo: reader@example.test\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\n"
            f"Message-ID: <{number}@orchard.test>\r\nSubject: orchard {number}.\r\n\r\n{NEWSLETTER}Your member number is {number}.\r\n")


def send(node, recipients, text, sender="p@parcels.test"):
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "client.remote.test") as client:
        assert client.sendmail(sender, recipients, text) == {}


def verdict(node, subject, account):
    """Waits for the mail. Returns its mailbox and its verdict."""
    found = []

    def has_come():
        for mailbox in ("INBOX", "Junk"):
            if message := mails(node, mailbox, account).get(subject):
                found.append((mailbox, " ".join(message.get("X-Posthorn-Verdict", "").split())))
        return found
    wait_until(has_come, f"{subject} for {account}")
    return found[0]


def with_users(*accounts, **sections):
    node = Node(**sections)
    with open(node.config, "a") as config:
        config.writelines(f'[[account]]\naddress = "{account}"\npassword = "posthorn"\n' for account in accounts)
    return node


def kept_by_traps(node):
    """Subjects, by the command that the manual names."""
    folder = os.path.join(node.folder, f"export-{time.monotonic_ns()}")
    node.run("export", "maildir", TRAPS, folder)
    subjects = []
    for path in glob.glob(f"{folder}/**/[cn][ue][rw]/*", recursive=True, include_hidden=True):
        with open(path, "rb") as file:
            subjects.append(email.message_from_binary_file(file)["Subject"])
    return sorted(subjects)


class Campaigns(unittest.TestCase):
    def test_a_trap_teaches_at_once_and_unread_copies_move_to_junk(self):
        with with_users(CAROL, DAVE, top=KEY) as node:
            send(node, [ALICE], parcel(1))
            send(node, [ALICE], letter("lighthouse"))
            send(node, [BOB, CAROL, DAVE], parcel(2))
            self.assertEqual({verdict(node, "parcel 2", account)[0] for account in (BOB, CAROL, DAVE)}, {"INBOX"})
            with User(node, BOB) as bob, User(node, DAVE) as dave:
                bob.do("INBOX", "parcel 2", "STORE", "+FLAGS", r"(\Seen)")
                self.assertEqual(dave.client.delete("Junk")[0], "OK")
            alice = User(node)
            self.addCleanup(alice.client.shutdown)
            alice.client.sock.settimeout(20)
            alice.client.select("INBOX")
            alice.client.send(b"w IDLE\r\n")
            self.assertTrue(alice.client.readline().startswith(b"+"))

            send(node, [TRAP], parcel(3))
            self.assertEqual(alice.client.readline(), b"* 1 EXPUNGE\r\n")
            self.assertEqual(set(mails(node, "Junk")), {"parcel 1"})
            wait_until(lambda: "parcel 2" in mails(node, "Junk", DAVE), "an account without Junk gets one")
            self.assertEqual(verdict(node, "parcel 2", CAROL)[0], "Junk")
            self.assertEqual(verdict(node, "parcel 2", BOB)[0], "INBOX", "he has read it")
            self.assertEqual(set(mails(node, "INBOX")), {"lighthouse"})
            self.assertEqual(learned(node, "spam"), 1, "the moves teach nothing")

            send(node, [BOB], parcel(4))
            self.assertRegex(" ".join(verdict(node, "parcel 4", BOB)),
                             r"^Junk suspect;.* reported \S+ \(mail like it was sent to a spam trap\)")
            self.assertEqual(kept_by_traps(node), ["parcel 3"])

            node.stop()
            node.start()
            self.assertRegex(node.run("trace", "--to", TRAP).stdout, rf"for {TRAP}; class suspect(.|\n)*spam_trap ")
            (traced,) = rows(node, "trace", "--to", CAROL)
            self.assertIn(f"{CAROL}, {DAVE}: moved to Junk, still unread: mail like it was sent to a spam trap",
                          node.run("trace", traced["queue_id"]).stdout)
            self.assertEqual([[event["event"] for event in mail["events"]] for mail in rows(node, "trace", "--to", ALICE)],
                             [[], ["moved_to_junk"]])

    def test_a_lesson_that_a_crash_has_lost_is_learned_again_from_the_trap(self):
        with Node(top=KEY + '\nfilter.after_commit = "always"') as node:
            send(node, [TRAP], parcel(1))
            wait_until(lambda: learned(node, "spam") == 1, "the lesson")
            node.kill()
            node.start()
            wait_until(lambda: learned(node, "spam") == 1, "the lesson again")
            send(node, [ALICE], parcel(2))
            self.assertEqual(verdict(node, "parcel 2", ALICE)[0], "Junk")

    def test_two_reports_make_a_campaign_and_a_key_stops_the_moves(self):
        with with_users(CAROL) as node, User(node) as alice, User(node, BOB) as bob, User(node, CAROL) as carol:
            for number, account in enumerate((ALICE, BOB, CAROL)):
                send(node, [account], parcel(number))
                send(node, [account], newsletter(number))
            alice.do("INBOX", "parcel 0", "MOVE", "Junk")
            wait_until(lambda: learned(node, "spam") == 1, "the first report")
            send(node, [CAROL], parcel(3))
            self.assertEqual(set(mails(node, "Junk", BOB)) | set(mails(node, "Junk", CAROL)), set())
            bob.do("INBOX", "parcel 1", "MOVE", "Junk")
            wait_until(lambda: set(mails(node, "Junk", CAROL)) == {"parcel 2", "parcel 3"}, "the second report moves her copies")
            send(node, [CAROL], parcel(4))
            self.assertIn("(several users have marked similar mail as spam)", verdict(node, "parcel 4", CAROL)[1])
            carol.do("Junk", "parcel 2", "MOVE", "INBOX")
            wait_until(lambda: learned(node, "good") == 1, "she wants it")
            send(node, [CAROL], parcel(5))
            self.assertEqual(verdict(node, "parcel 5", CAROL)[0], "INBOX")

            node.change_config("dev = true", "dev = true\nfilter.move_campaigns = false")
            node.run("reload")
            send(node, [CAROL], newsletter(3))
            alice.do("INBOX", "orchard 0.", "MOVE", "Junk")
            bob.do("INBOX", "orchard 1.", "MOVE", "Junk")
            wait_until(lambda: learned(node, "spam") == 4, "both reports")
            send(node, [CAROL], newsletter(4))
            self.assertEqual(verdict(node, "orchard 4.", CAROL)[0], "Junk")
            self.assertEqual(set(mails(node, "INBOX", CAROL)), {"parcel 2", "parcel 5", "orchard 2.", "orchard 3."})

    def test_a_trap_keeps_all_mail_and_learns_only_spam(self):
        with Node(top=KEY + "\nfilter.held_at = 7") as node:
            send(node, [TRAP], letter("bounce"), sender="")
            submit(node, [TRAP], newsletter(1).replace(NEWS, ALICE))
            send(node, [TRAP.replace("@", "+x@")], spam("program"))
            send(node, [ALICE, TRAP], parcel(1))
            self.assertRegex(" ".join(verdict(node, "parcel 1", ALICE)), "^Junk suspect;.* spam_trap ")
            self.assertNotIn(TRAP, mails(node, "Junk")["parcel 1"].as_string())
            wait_until(lambda: learned(node, "spam") == 2, "the two that are spam")
            self.assertEqual(kept_by_traps(node), ["bounce", "orchard 1.", "parcel 1", "program"])
            send(node, [BOB], letter("like the bounce"))
            send(node, [BOB], newsletter(2))
            submit(node, [BOB], parcel(2).replace("p2@parcels.test", ALICE))
            for subject in ("like the bounce", "orchard 2.", "parcel 2"):
                self.assertNotIn("reported", verdict(node, subject, BOB)[1])
            self.assertEqual(verdict(node, "parcel 2", BOB)[0], "INBOX")
            self.assertEqual(rows(node, "queue", "list", "--class", "held"), [])
            self.assertEqual(learned(node, "spam"), 2)
            self.assertNotIn("posthorn.invalid", node.run("status", check=False).stdout + node.run("config", "check").stdout)

    def test_the_mail_of_traps_expires_and_has_a_quota(self):
        with Node(top=KEY) as node:
            send(node, [TRAP], parcel(1))
            wait_until(lambda: learned(node, "spam") == 1, "the lesson")
            self.assertEqual(rows(node, "user", "quota", TRAPS)[0]["bytes_max"], 1 << 30)
            with self.assertRaises(imaplib.IMAP4.error):
                User(node, TRAPS)
            node.run("user", "passwd", TRAPS, "--password-stdin", stdin="posthorn\n")
            with User(node, TRAPS) as operator:
                for mailbox, days in (("Junk", 31), ("INBOX", 31), ("Junk", 29)):
                    operator.client.append(mailbox, None, time.time() - days * 86400, letter(f"{days} days").encode())
            node.stop()
            pretend_long_uptime(node)
            node.start()
            wait_until(lambda: kept_by_traps(node) == ["29 days", "parcel 1"], "that the old mail has expired")
            node.run("user", "quota", TRAPS, "--mails", "2")
            with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
                send(node, [TRAP], parcel(2))
            self.assertEqual(refused.exception.recipients[TRAP][0], 452)

    def test_traps_are_reloaded_and_checked(self):
        with Node() as node:
            with self.assertRaises(smtplib.SMTPRecipientsRefused):
                send(node, [TRAP], parcel(1))
            node.change_config("dev = true", f"dev = true\n{KEY}")
            node.run("reload")
            send(node, [TRAP], parcel(1))
            wait_until(lambda: learned(node, "spam") == 1, "the lesson")
            with self.assertRaises(smtplib.SMTPRecipientsRefused):
                send(node, [TRAPS], parcel(1))
            self.assertIn("is a spam trap", node.run("config", "resolve", TRAP).stdout)
            node.change_config(TRAP, BOB)
            self.assertIn(f"{BOB} is also an account", node.run("config", "check", check=False).stdout)


class TrustedSenders(unittest.TestCase):
    """The node takes this machine for a relay in front of it, so that SPF is checked for the client in a Received field."""

    def setUp(self):
        dns = self.enterContext(DnsServer())
        dns.add("orchard.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        dns.add("other-customer.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        dns.add("7.100.51.198.in-addr.arpa", "PTR", "mx.provider.test")
        dns.add("mx.provider.test", "A", "198.51.100.7")
        keys = f'{KEY}\nfilter.dns_wait = 10\nfilter.relays_in_front = ["127.0.0.1"]\ndns.servers = ["{dns.server}"]'
        self.node = self.enterContext(with_users(CAROL, DAVE, ERIN, top=keys))
        # The classifier is heard once it knows both kinds of mail.
        texts = (letter(f"letter{number}") + " ".join(everyday_words(str(number), 24)) for number in range(20))
        letters = "".join(f"From x@y.test Thu Dec 24 06:00:00 2026\n{text}\n\n" for text in texts)
        self.node.run("filter", "learn", "--ham", "-", stdin=letters.replace("\r\n", "\n"))

    def send(self, recipient, number, sender=NEWS, body=NEWSLETTER + COMMON_WORDS):
        """Through the servers of the newsletter's provider."""
        send(self.node, [recipient], RECEIVED + newsletter(number).replace(NEWS, sender).replace(NEWSLETTER, body), sender)

    def report(self, account, numbers, sender=NEWS):
        def reported():
            """Not by the metric, which also counts what is still being learned from the trap."""
            return sum(map(int, re.findall(rf" filter_learned account={account} label=spam mails=(\d+)", self.node.log())))
        before = reported()
        for number in numbers:
            self.send(account, number, sender)
        with User(self.node, account) as user:
            for mailbox in ("INBOX", "Junk"):
                user.client.select(mailbox)
                user.client.uid("STORE", "1:*", "+FLAGS", "($Junk)")
        wait_until(lambda: reported() == before + len(numbers), f"the reports of {account}")

    def attack(self):
        """A subscribed trap, copies sent to it through the same provider, and two colleagues."""
        for number in range(100, 120):
            self.send(TRAP, number)
            self.send(TRAP, number, "attacker@other-customer.test")
        wait_until(lambda: learned(self.node, "spam") > 0, "the trap's lesson")
        self.send(ERIN, 199, "attacker@other-customer.test")
        self.assertEqual(verdict(self.node, "orchard 199.", ERIN)[0], "Junk")
        self.report(ALICE, range(200, 220))
        self.report(BOB, range(300, 320))
        self.report(BOB, range(320, 330), "attacker@other-customer.test")
        self.node.run("filter", "promote")
        # All three ways harm a sender who is not trusted.
        self.send(ERIN, 399, "attacker@other-customer.test")
        for reason in ("reported", "looks_like_spam", "bad_reputation"):
            self.assertIn(reason, verdict(self.node, "orchard 399.", ERIN)[1])

    def assert_unharmed(self, account, number):
        self.send(account, number)
        mailbox, text = verdict(self.node, f"orchard {number}.", account)
        self.assertEqual(mailbox, "INBOX", text)
        self.assertNotRegex(text, "reported|bad_reputation|looks_like_spam")
        self.assertEqual(mails(self.node, "Junk", account), {})

    def test_a_domain_with_a_good_record_outlasts_a_trap_and_two_colleagues(self):
        self.send(CAROL, 1)  # Before the sender has a record.
        self.send(DAVE, 2, body=LETTER)
        with User(self.node, DAVE) as dave:
            dave.do("INBOX", "orchard 2.", "STORE", "+FLAGS", r"(\Answered)")
        wait_until(lambda: learned(self.node, "good") == 21, "the answer")
        self.send(CAROL, 3)
        self.attack()
        self.assert_unharmed(CAROL, 4)
        self.send(ALICE, 5)
        self.assertRegex(" ".join(verdict(self.node, "orchard 5.", ALICE)), "^Junk .*its recipient has marked similar mail as spam")
        # A third user ends the record.
        self.send(ERIN, 6)
        with User(self.node, ERIN) as erin:
            erin.do("INBOX", "orchard 6.", "MOVE", "Junk")
        wait_until(lambda: "orchard 1." in mails(self.node, "Junk", CAROL), "that the sender is trusted no more")

    def test_correspondents_and_allowlisted_senders_outlast_any_reports(self):
        self.send(CAROL, 1)
        self.send(DAVE, 2)
        submit(self.node, [NEWS], f"From: {CAROL}\r\nSubject: hello\r\n\r\nTwo jars, please.\r\n", sender=CAROL)
        self.node.run("filter", "good", NEWS, "--user", DAVE)
        self.attack()
        self.node.run("filter", "learn", "--spam", "-", stdin=newsletter(3))
        self.assert_unharmed(CAROL, 4)
        self.assert_unharmed(DAVE, 5)


if __name__ == "__main__":
    unittest.main(verbosity=2)
