"""Each recipient's copy has a verdict of its own, and a user's decision holds for all her mail."""

import os
import pathlib
import re
import smtplib
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_learning_test import User
from filtering.filter_test import ALICE, mails, received_from, rows
from filtering.known_senders_test import submit
from fixtures.dns_server import DnsServer
from fixtures.posthorn_node import Node, await_log, import_accounts, wait_until
from fixtures.remote_server import RemoteServer

BOB, CY, FORWARDER, ELSEWHERE = "bob@example.test", "cy@example.test", "forwarder@example.test", "dana@other.test"
PROGRAM = 'Content-Type: application/octet-stream; name="tool.exe"\r\n'
RULES = "doubtful 12 Subject: ^doubtful\nawful 22 Subject: ^awful\n"


class CopyVerdicts(unittest.TestCase):
    """One node serves all cases, each with its own senders."""

    @classmethod
    def setUpClass(cls):
        dns, cls.far = cls.enterClassContext(DnsServer()), cls.enterClassContext(RemoteServer())
        dns.add("remote.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        dns.add("7.100.51.198.in-addr.arpa", "PTR", "mx.remote.test")
        dns.add("mx.remote.test", "A", "198.51.100.7")
        rules = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()), "rules")
        rules.write_text(RULES)
        top = f'filter.relays_in_front = ["127.0.0.1"]\nfilter.rules = "{rules}"\ndns.servers = ["{dns.server}"]'
        cls.node = cls.enterClassContext(Node(top=top, deliver=f'routes = ["* smtp:127.0.0.1:{cls.far.port}"]'))
        cls.node.run("domain", "add", "other.test")
        import_accounts(cls.node, [CY, FORWARDER, ELSEWHERE])

    def send(self, sender, recipients, subject, fields=""):
        """Each subject has other words, so that no report counts against the mail of another case."""
        text = (f"{received_from('198.51.100.7')}From: {sender}\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\n"
                f"Message-ID: <{subject.replace(' ', '.')}@remote.test>\r\nSubject: {subject}\r\n{fields}\r\n{subject}\r\n")
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "front.example.test") as smtp:
            smtp.sendmail(sender, recipients, text)

    def quarantined(self, account, subject):
        return [row for row in rows(self.node, "quarantine", "list") if row["address"] == account and row["subject"] == subject]

    def place(self, account, subject):
        def look():
            found = [folder for folder in ("INBOX", "Junk") if subject in mails(self.node, folder, account)]
            return found + ["quarantine"] * len(self.quarantined(account, subject))
        wait_until(look, f"{subject} reaches {account}")
        return " ".join(look())

    def verdict(self, account, subject):
        return re.sub(r"\s+", " ", mails(self.node, self.place(account, subject), account)[subject]["X-Posthorn-Verdict"])

    def decide(self, opinion, sender, account):
        return self.node.run("filter", opinion, sender, "--user", account).stdout

    def opinions(self, account):
        return {row["sender"]: row["opinion"] for row in rows(self.node, "filter", "senders", "--user", account)}

    def test_another_companys_allowlist_lets_no_program_in(self):
        self.decide("good", "tools@remote.test", ELSEWHERE)
        self.send("tools@remote.test", [ALICE, ELSEWHERE], "a tool", PROGRAM)
        self.assertEqual((self.place(ALICE, "a tool"), self.place(ELSEWHERE, "a tool")), ("Junk", "INBOX"))
        self.assertNotIn("good_sender", self.verdict(ALICE, "a tool"))

    def test_a_blocked_sender_gains_nothing_by_a_cc_or_a_list(self):
        self.decide("bad", "pest@remote.test", ALICE)
        self.node.run("list", "add", "plain@example.test", ALICE, BOB)
        self.node.run("list", "add", "talk@example.test", ALICE, BOB, "--list-fields")
        for subject, recipients in (("cc", [ALICE, BOB]), ("plain", ["plain@example.test"]), ("talk", ["talk@example.test"])):
            self.send("pest@remote.test", recipients, subject)
            self.assertEqual((self.place(ALICE, subject), self.place(BOB, subject)), ("Junk", "INBOX"), subject)

    def test_no_copy_trace_or_forward_tells_whom_another_account_knows(self):
        self.node.run("policy", "set", "--forwarding", "allowed")
        self.node.run("sieve", "put", FORWARDER, "main", "-", "--activate", stdin=f'keep; redirect "home@far.test"; redirect "{CY}";')
        submit(self.node, ["recruiter@remote.test"], f"From: {FORWARDER}\r\nSubject: application\r\n\r\nhello\r\n", sender=FORWARDER)
        submit(self.node, ["recruiter@remote.test"], f"From: {BOB}\r\nSubject: application\r\n\r\nhello\r\n", sender=BOB)
        self.send("recruiter@remote.test", [ALICE, BOB], "our services")
        self.assertIn("correspondent", self.verdict(BOB, "our services"))
        self.assertNotIn("correspondent", self.verdict(ALICE, "our services"))
        trace = self.node.run("trace", ALICE, "--json").stdout
        self.assertIn("recruiter@remote.test", trace)
        self.assertNotIn("correspondent", trace)

        self.send("recruiter@remote.test", [FORWARDER], "an offer")
        self.assertIn("correspondent", self.verdict(FORWARDER, "an offer"))
        self.assertNotIn("correspondent", self.verdict(CY, "an offer"))
        wait_until(lambda: any(b"an offer" in mail.text for mail in self.far.mails), "the forward leaves")
        (forward,) = [mail.text for mail in self.far.mails if b"an offer" in mail.text]
        self.assertNotRegex(forward, rb"correspondent|known;|X-Posthorn-Personal")

    def test_a_colleague_can_be_blocked_and_not_junk_ends_the_block(self):
        def write(subject):
            submit(self.node, [ALICE, BOB], f"From: {CY}\r\nSubject: {subject}\r\n\r\n{subject}\r\n", sender=CY)
            return self.place(ALICE, subject), self.place(BOB, subject)
        self.decide("bad", CY, ALICE)
        self.assertEqual(write("lunch"), ("Junk", "INBOX"))
        with User(self.node) as alice:
            alice.do("Junk", "lunch", "MOVE", "INBOX")
        wait_until(lambda: CY not in self.opinions(ALICE), "the block ends")
        self.assertEqual(write("dinner"), ("INBOX", "INBOX"))

    def test_only_a_block_of_the_own_domain_is_refused(self):
        done = self.node.run("filter", "bad", "example.test", "--user", BOB, check=False)
        self.assertIn("would block all colleagues", done.stderr)
        self.assertNotIn("example.test", self.opinions(BOB))
        import_accounts(self.node, ["mary.ann@example.test"])
        self.decide("bad", "ann@example.test", "mary.ann@example.test")
        self.assertEqual(self.opinions("mary.ann@example.test"), {"ann@example.test": "bad"})

    def test_a_block_follows_the_renames_of_a_colleague_and_of_the_domain(self):
        def expect_junk(sender, reader):
            submit(self.node, [reader], f"From: {sender}\r\nSubject: {sender}\r\n\r\nhello\r\n", sender=sender)
            self.assertEqual(self.place(reader, sender), "Junk")
        self.node.run("domain", "add", "old.test")
        import_accounts(self.node, ["kim@old.test", "lee@old.test", "max@old.test"])
        self.decide("bad", "lee@old.test", "kim@old.test")
        self.decide("bad", "max@old.test", "kim@old.test")
        self.node.call("user.rename", address="lee@old.test", to="leo@old.test")
        expect_junk("leo@old.test", "kim@old.test")
        self.node.run("domain", "rename", "old.test", "new.test", "--yes")
        await_log(self.node, "domain_renamed")
        expect_junk("leo@new.test", "kim@new.test")
        self.node.call("user.rename", address="max@new.test", to="maxi@new.test")
        expect_junk("maxi@new.test", "kim@new.test")

    def test_a_released_copy_goes_to_the_inbox_although_it_is_judged_anew(self):
        self.node.run("list", "add", "late@example.test", ALICE, BOB, "--list-fields")
        self.decide("bad", "dim@remote.test", ALICE)
        self.send("dim@remote.test", ["late@example.test"], "doubtful hint")
        self.assertEqual(self.place(ALICE, "doubtful hint"), "quarantine")
        self.node.run("filter", "forget", "dim@remote.test", "--user", ALICE)
        self.node.run("queue", "release", self.quarantined(ALICE, "doubtful hint")[0]["id"])
        wait_until(lambda: "doubtful hint" in mails(self.node, "INBOX"), "the released copy arrives")

    def test_a_block_of_a_lists_owner_does_not_hit_its_other_authors(self):
        self.decide("bad", FORWARDER, BOB)
        self.node.run("list", "add", "owned@example.test", ALICE, BOB, "--owner", FORWARDER, "--list-fields")
        submit(self.node, ["owned@example.test"], f"From: {ALICE}\r\nSubject: agenda\r\n\r\nagenda\r\n")
        self.assertEqual(self.place(BOB, "agenda"), "INBOX")

    def test_a_redirecting_accounts_allowlist_does_not_pass_spam_by_a_moderator(self):
        import_accounts(self.node, ["relay@example.test"])
        self.node.run("list", "add", "vetted@example.test", BOB, "--run-by", CY, "--moderation", "everybody")
        self.node.run("sieve", "put", "relay@example.test", "main", "-", "--activate", stdin='redirect "vetted@example.test";')
        self.decide("good", "pushy@remote.test", "relay@example.test")
        self.send("pushy@remote.test", ["relay@example.test"], "doubtful post")
        wait_until(lambda: self.node.call("list.posts", address="vetted@example.test")["posts"], "the post waits")
        self.assertEqual([post["reason"] for post in self.node.call("list.posts", address="vetted@example.test")["posts"]], ["spam"])

    def test_not_junk_makes_an_exception_of_a_blocked_domain(self):
        self.decide("bad", "remote.test", ELSEWHERE)
        self.addCleanup(self.node.run, "filter", "forget", "remote.test", "--user", ELSEWHERE)
        self.send("aunt@remote.test", [ELSEWHERE], "birthday")
        self.assertEqual(self.place(ELSEWHERE, "birthday"), "Junk")
        with User(self.node, ELSEWHERE) as dana:
            dana.do("Junk", "birthday", "MOVE", "INBOX")
        wait_until(lambda: self.opinions(ELSEWHERE).get("aunt@remote.test") == "good", "the address is an exception")
        self.assertEqual(self.opinions(ELSEWHERE)["remote.test"], "bad")

    def test_one_copy_is_quarantined_and_released_alone(self):
        self.decide("bad", "shady@remote.test", ALICE)
        self.decide("good", "shady@remote.test", CY)
        self.send("shady@remote.test", [ALICE, BOB, CY], "doubtful deal")
        self.assertEqual([self.place(one, "doubtful deal") for one in (ALICE, BOB, CY)], ["quarantine", "Junk", "INBOX"])
        (held,) = self.quarantined(ALICE, "doubtful deal")
        self.node.call("quarantine.release", id=held["id"], address=ALICE)
        wait_until(lambda: "doubtful deal" in mails(self.node, "INBOX"), "the released copy arrives")

    def test_a_copy_that_is_released_after_a_rename_reaches_the_inbox(self):
        before, after = "miller@example.test", "baker@example.test"
        import_accounts(self.node, [before])
        self.decide("bad", "sly@unproven.test", before)  # Without SPF, the release does not allowlist it.
        self.send("sly@unproven.test", [before, BOB], "doubtful bargain")
        self.assertEqual(self.place(before, "doubtful bargain"), "quarantine")
        self.node.run("user", "rename", before, after)
        (held,) = self.quarantined(after, "doubtful bargain")
        self.node.call("quarantine.release", id=held["id"], address=after)
        wait_until(lambda: self.place(after, "doubtful bargain") != "quarantine", "the copy leaves the quarantine")
        self.assertEqual(self.place(after, "doubtful bargain"), "INBOX")

    def test_the_author_of_a_post_finds_the_list_named_once(self):
        self.node.run("list", "add", "choir@example.test", BOB, CY, "far@far.test", "--list-fields")
        submit(self.node, ["choir@example.test"], f"From: {ALICE}\r\nSubject: rehearsal\r\n\r\nrehearsal\r\n")
        self.assertEqual((self.place(BOB, "rehearsal"), self.place(CY, "rehearsal")), ("INBOX", "INBOX"))
        self.assertEqual({row["to"] for row in self.node.call("mail.find", address=ALICE, text="rehearsal")["mails"]},
                         {"choir@example.test"})

    def test_a_refused_change_of_the_queue_gives_only_its_reason(self):
        refused = self.node.run("queue", "replace-archive", "old@far.test", "new@far.test", check=False)
        self.assertRegex(refused.stderr, "^posthorn: new@far.test is no archive")

    def test_a_replay_gives_each_quarantined_copy_its_new_verdict(self):
        self.decide("good", "odd@remote.test", CY)
        self.send("odd@remote.test", [ALICE, BOB, CY], "awful news")
        self.assertEqual([self.place(one, "awful news") for one in (ALICE, BOB, CY)], ["quarantine", "quarantine", "INBOX"])
        self.decide("good", "odd@remote.test", BOB)
        self.assertEqual(rows(self.node, "filter", "replay")[0]["to_inbox"], 1)
        wait_until(lambda: "awful news" in mails(self.node, "INBOX", BOB), "bob's copy arrives")
        self.assertRegex(self.verdict(BOB, "awful news"), "^known;")
        self.assertEqual(self.place(ALICE, "awful news"), "quarantine")

    def test_no_forward_leaves_the_quarantine_because_a_user_allows_the_sender(self):
        self.node.run("alias", "add", "away@example.test", "away@far.test")
        self.decide("good", "loud@remote.test", BOB)
        self.send("loud@remote.test", [BOB, "away@example.test"], "awful noise")
        self.assertEqual(self.place(BOB, "awful noise"), "INBOX")
        wait_until(lambda: "away@far.test" in self.node.run("queue", "list", "--hold", "quarantine", "--json").stdout, "it is held")
        self.assertFalse([mail for mail in self.far.mails if b"awful noise" in mail.text])


if __name__ == "__main__":
    unittest.main()
