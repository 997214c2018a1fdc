"""What a real node knows of senders: whom users have written to, who is listed, and accounts that suddenly send spam."""

import os
import re
import smtplib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from filtering.filter_learning_test import User, learned, parcel
from filtering.filter_test import ALICE, GOOD, mails, rows, spam
from filtering.implicit_labels_test import implicit, minutes
from fixtures.posthorn_node import Node, avoid_midnight, free_port, wait_until

BOB = "bob@example.test"
ANN = "ann@remote.test"
OUTSIDE = "POSTHORN_TEST_OUTSIDE" in os.environ


def submit(node, recipients, text, sender=ALICE):
    with smtplib.SMTP("127.0.0.1", node.ports["submission"], "laptop") as smtp:
        smtp.login(sender, "posthorn")
        smtp.sendmail(sender, recipients, text)


def letter(subject):
    return GOOD.replace("Subject: good", f"Subject: {subject}").replace("<good@", f"<{subject}@")


class KnownSenders(unittest.TestCase):
    def test_an_account_that_suddenly_sends_spam_is_held_told_once_and_trusted_again_when_released(self):
        with Node(deliver=f'routes = ["far.test smtp:127.0.0.1:{free_port()}"]') as node:  # Nobody listens there.
            node.stop()
            node.change_config(f'postmaster = "{ALICE}"', f'postmaster = "{BOB}"')
            node.start()
            submit(node, [BOB], f"From: {ALICE}\r\nSubject: before\r\n\r\nhello\r\n")
            wait_until(lambda: "before" in mails(node, "INBOX", BOB), "mail of alice arrives")
            avoid_midnight()
            for number in range(8):  # Of a new account 300 are too many.
                victims = [f"victim{number}x{i}@far.test" for i in range(50)]
                submit(node, victims, f"From: {ALICE}\r\n" + spam(f"offer{number}"))
            held = rows(node, "queue", "list", "--class", "held")
            self.assertIn(len(held), (2, 3))
            self.assertEqual({mail["sender"] if "sender" in mail else mail["from"] for mail in held}, {ALICE})
            for user in (ALICE, BOB):
                wait_until(lambda user=user: "Your outgoing mail is quarantined" in mails(node, "INBOX", user), f"{user} is told")
            told = mails(node, "INBOX")["Your outgoing mail is quarantined"]
            self.assertIn(f"posthorn user passwd {ALICE}", told.get_payload())
            self.assertIn("account_sends_spam", node.run("trace", ALICE, "--json").stdout)

            # What makes the mail spam is not in it: only an operator lets it go.
            node.run("filter", "replay")
            self.assertEqual(len(rows(node, "queue", "list", "--class", "held")), len(held))

            # Others go on; she does not, also after a restart.
            submit(node, [ALICE], f"From: {BOB}\r\nSubject: from bob\r\n\r\nhello\r\n", sender=BOB)
            wait_until(lambda: "from bob" in mails(node, "INBOX"), "mail of bob arrives")
            node.stop()
            node.start()
            submit(node, [BOB], f"From: {ALICE}\r\nSubject: after\r\n\r\nhello\r\n")
            self.assertNotIn("after", mails(node, "INBOX", BOB))
            (good,) = [mail for mail in rows(node, "queue", "list", "--class", "held") if mail["id"] not in {old["id"] for old in held}]
            node.run("queue", "release", good["id"])
            wait_until(lambda: "after" in mails(node, "INBOX", BOB), "the released mail arrives")
            submit(node, [BOB], f"From: {ALICE}\r\nSubject: again\r\n\r\nhello\r\n")
            wait_until(lambda: "again" in mails(node, "INBOX", BOB), "alice is trusted again")
            self.assertEqual(len([subject for subject in mails(node, "INBOX") if subject.startswith("Your outgoing mail")]), 1)

    def test_senders_are_listed_for_all_or_for_one_user(self):
        with Node() as node:
            self.assertIn("ann@remote.test is bad for alice@example.test", node.run("filter", "bad", "Ann <ann@remote.test>", "--user", ALICE).stdout)
            node.run("filter", "good", "example.org")
            self.assertEqual(rows(node, "filter", "senders"), [{"sender": "example.org", "opinion": "good"},
                                                              {"sender": ANN, "opinion": "bad", "user": ALICE}])
            node.kill()
            node.start()
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "mx.remote.test") as smtp:
                smtp.sendmail(ANN, [ALICE], letter("alice"))
                smtp.sendmail(ANN, [BOB], letter("bob"))
            wait_until(lambda: "alice" in mails(node, "Junk"), "mail of a bad sender is in Junk")
            wait_until(lambda: "bob" in mails(node, "INBOX", BOB), "bob has not said so")
            node.run("filter", "forget", ANN, "--user", ALICE)
            self.assertEqual(len(rows(node, "filter", "senders")), 1)

    def test_a_file_with_a_bad_line_is_refused_and_the_old_list_stays(self):
        with tempfile.TemporaryDirectory() as folder, Node(top=f'filter.bad_senders = "{folder}/bad"') as node:
            path = os.path.join(folder, "bad")
            for text, problem in (("\ufeff# Windows\r\nremote.test\r\n", None), ("x.test\r\nnobody\r\n", "line 2: \"nobody\" is neither")):
                with open(path, "w", newline="") as file:
                    file.write(text)
                done = node.run("reload", check=False)
                self.assertEqual(done.returncode == 0, problem is None, done.stderr)
                if problem:
                    self.assertIn(problem, done.stderr)
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "mx.remote.test") as smtp:
                smtp.sendmail(ANN, [ALICE], letter("listed"))
            wait_until(lambda: "listed" in mails(node, "Junk"), "the old list is in force")

    def test_the_files_count_without_the_node_and_a_wildcard_is_named(self):
        with tempfile.TemporaryDirectory() as folder, Node(top=f'filter.bad_senders = "{folder}/bad"') as node:
            with open(f"{folder}/bad", "w") as file:
                file.write(f"{ANN}\na*@far.test\n")
            for command in (("config", "check"), ("reload",), ("filter", "bad", "a*@far.test")):
                done = node.run(*command, check=command[0] != "filter")
                self.assertIn('"a*@far.test" cannot match', done.stdout + done.stderr, command)
            self.assertEqual(done.returncode, 1)
            self.assertIn(f"also listed in {folder}/bad", node.run("filter", "senders").stdout)
            self.assertIn("bad_sender", node.run("filter", "check", "--alone", "-", stdin=letter("listed")).stdout)

    def test_clients_from_outside(self):
        """FromOutside, in a network of its own where this machine has addresses that the Internet could have."""
        if OUTSIDE:
            self.skipTest("runs already")
        prepare = "ip link set lo up && ip address add 192.0.2.66/32 dev lo && ip address add 198.51.100.7/32 dev lo"
        if subprocess.run(["unshare", "--net", "sh", "-c", prepare], capture_output=True, check=False).returncode != 0:
            self.skipTest("no network of its own: it takes root and iproute2")
        done = subprocess.run(["unshare", "--net", "sh", "-c", f'{prepare} && exec "$0" "$@"', sys.executable, __file__, "FromOutside"],
                              capture_output=True, text=True, env={**os.environ, "POSTHORN_TEST_OUTSIDE": "1"}, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


@unittest.skipUnless(OUTSIDE, "test_clients_from_outside runs them")
class FromOutside(unittest.TestCase):
    def setUp(self):
        self.dns = self.enterContext(DnsServer())
        self.dns.add("remote.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        self.dns.add_name("parcels.test")
        self.node = self.enterContext(Node(top=f'filter.dns_wait = 10\ndns.servers = ["{self.dns.server}"]'))

    def send(self, client, text, recipient=ALICE, sender=ANN):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "mx.remote.test", source_address=(client, 0)) as smtp:
            smtp.sendmail(sender, [recipient], text)

    def verdict(self, subject, account=ALICE):
        for mailbox in ("INBOX", "Junk"):
            if subject in mails(self.node, mailbox, account):
                return re.sub(r"\s+", " ", mails(self.node, mailbox, account)[subject]["X-Posthorn-Verdict"])
        return None

    def test_whom_alice_has_written_to_is_known_to_her_if_he_is_proven(self):
        self.send("198.51.100.7", letter("before"))
        self.assertRegex(self.verdict("before"), "^normal;")
        submit(self.node, [ANN], f"From: {ALICE}\r\nTo: {ANN}\r\nSubject: hello\r\n\r\nWhere are you?\r\n")
        self.send("198.51.100.7", letter("answer"))
        self.assertRegex(self.verdict("answer"), r"^known; .*correspondent -4\.0")
        self.send("198.51.100.7", letter("bob"), BOB)
        self.assertRegex(self.verdict("bob", BOB), "^normal;")
        self.send("192.0.2.66", letter("forged"))
        wait_until(lambda: self.verdict("forged"), "the forged mail arrives")
        self.assertNotIn("correspondent", self.verdict("forged"))
        wait_until(lambda: implicit(self.node, "correspondent") == 1, "the answer is learned as good, and no other mail")
        self.node.stop()
        self.node.start()
        self.send("198.51.100.7", letter("later"))
        self.assertRegex(self.verdict("later"), "^known;")

    def test_correspondents_and_reports_stay_with_the_account_and_not_with_its_address(self):
        first, second, third = (f"{name}@example.test" for name in ("first", "second", "third"))

        def add(address):
            self.node.run("user", "add", address, "--password-stdin", stdin="posthorn\n")

        def knows(account):
            subject = os.urandom(4).hex()
            self.send("198.51.100.7", letter(subject), account)
            self.send("192.0.2.66", parcel(int(subject, 16)), account, "p@parcels.test")
            subjects = (subject, f"parcel {int(subject, 16)}")
            wait_until(lambda: all(self.verdict(one, account) for one in subjects), "both arrive")
            return "correspondent" in self.verdict(subjects[0], account), "reported" in self.verdict(subjects[1], account)

        add(first)
        submit(self.node, [ANN], f"From: {first}\r\nTo: {ANN}\r\nSubject: hello\r\n\r\nWhere are you?\r\n", first)
        with User(self.node, first) as user:
            user.client.append("INBOX", None, None, parcel(1).encode())
            user.do("INBOX", "parcel 1", "MOVE", "Junk")  # The bounce of the mail to Ann may be there too.
        wait_until(lambda: learned(self.node, "spam") == 1, "the report is learned")
        self.assertEqual(knows(first), (True, True))
        self.node.run("user", "rename", first, second)
        self.node.run("alias", "remove", first)
        add(first)
        self.assertEqual((knows(second), knows(first)), ((True, True), (False, False)))
        self.node.run("user", "remove", second, "--yes")
        add(second)
        self.node.run("user", "undelete", second, "--to", third)
        self.node.stop()
        self.node.start()
        self.assertEqual((knows(third), knows(second)), ((True, True), (False, False)))
        self.node.run("user", "remove", third, "--yes", "--purge")
        add(third)
        self.assertEqual(knows(third), (False, False))

    def test_a_client_earns_a_good_reputation_by_mail_that_is_kept_and_not_by_mail_that_passes(self):
        self.node.change_config("filter.dns_wait = 10", "filter.dns_wait = 10\nfilter.kept_after = 1")
        self.node.run("reload")
        for number in range(5):
            self.send("198.51.100.7", minutes(number))
        self.send("198.51.100.7", letter("unread"))
        self.assertNotIn("reputation", self.verdict("unread"))
        with User(self.node) as alice:
            alice.client.select("INBOX")
            alice.client.fetch("1:3", "(BODY[])")
        wait_until(lambda: implicit(self.node, "kept") == 3, "they are learned")
        self.send("198.51.100.7", letter("kept"), BOB)
        self.assertIn("good_reputation", self.verdict("kept", BOB))

    def test_the_operator_names_good_senders_in_a_file(self):
        path = os.path.join(self.node.folder, "good")
        with open(path, "w") as file:
            file.write("remote.test\n")
        self.node.change_config("filter.dns_wait = 10", f'filter.dns_wait = 10\nfilter.good_senders = "{path}"')
        self.node.run("reload")
        self.send("198.51.100.7", letter("listed"))
        self.assertRegex(self.verdict("listed"), r"^known; .*good_sender -20\.0")

    def test_a_good_sender_counts_if_he_is_proven_and_a_bad_reputation_grows(self):
        self.node.run("filter", "good", "remote.test")
        self.send("198.51.100.7", spam("attachment", f"From: {ANN}\r\n"))
        self.assertRegex(self.verdict("attachment"), r"^known; .*good_sender -20\.0")
        for number in range(12):
            self.send("192.0.2.66", spam(f"spam{number}", f"From: {ANN}\r\n"))
        wait_until(lambda: self.verdict("spam11"), "the spam arrives")
        self.assertRegex(self.verdict("spam11"), r"^(suspect|held); .*bad_reputation")
        self.assertIn("good_sender_unproven", self.verdict("spam11"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
