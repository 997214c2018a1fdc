"""Held mail with the real program and real clients: its users are told once, and have it released by mail, each for themselves; an operator
releases it, or lets the filter judge it anew."""

import datetime
import email.policy
import email.utils
import os
import re
import smtplib
import socketserver
import struct
import sys
import threading
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_learning_test import learned
from filtering.filter_test import ALICE, GOOD, mails, rows, send, spam
from fixtures.posthorn_node import Node, wait_until

BOB = "bob@example.test"
WORST = spam("worst", "From: alice@example.test\r\n")


def hold(node, text=WORST, recipients=(ALICE, BOB)):
    send(node, text, sender=ALICE, recipients=recipients)
    (held,) = rows(node, "queue", "list", "--class", "held")
    return held


def write(node, recipient, text="", sender="alice.private@remote.test"):
    """From an account elsewhere, over the port for strangers."""
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "phone.remote.test") as smtp:
        smtp.sendmail(sender, [recipient], text)


def part(digest, kind):
    return email.message_from_bytes(digest.as_bytes(), policy=email.policy.default).get_body((kind,)).get_content()


class MilterThatRemovesAlice(socketserver.StreamRequestHandler):
    def handle(self):
        answers = {b"O": [b"O" + struct.pack(">III", 6, 0x1FF, 0)], b"E": [f"-<{ALICE}>\0".encode(), b"c"], b"D": [], b"A": [], b"Q": []}
        while size := self.rfile.read(4):
            command = self.rfile.read(int.from_bytes(size, "big"))[:1]
            for answer in answers.get(command, [b"c"]):
                self.wfile.write(struct.pack(">I", len(answer)) + answer)


class HeldMail(unittest.TestCase):
    def test_it_is_released_to_a_renamed_account_that_has_a_script(self):
        with Node(top="filter.held_at = 8") as node:
            held, renamed = hold(node, recipients=(BOB,)), "robert@example.test"
            node.run("sieve", "put", BOB, "main", "-", "--activate", stdin="keep;")
            node.run("user", "rename", BOB, renamed)
            for change in (("remove", BOB), ("add", BOB, ALICE)):
                self.assertIn(held["id"], node.run("alias", *change, check=False).stderr)
            node.run("quarantine", "release", held["id"], renamed)
            wait_until(lambda: not rows(node, "queue", "list"), "an empty queue")
            self.assertEqual(list(mails(node, "INBOX", renamed)), ["worst"])
            node.run("alias", "remove", BOB)

    def test_users_hear_of_it_once_and_release_it_for_themselves(self):
        with Node(top="filter.held_at = 8") as node:
            held = hold(node)
            soon = datetime.datetime.now() + datetime.timedelta(minutes=1)
            node.change_config('filter.digest = "off"', f'filter.digest = "{soon:%H:%M}"\nfilter.held_days = 30')
            node.run("reload")
            for user in (ALICE, BOB):
                wait_until(lambda user=user: mails(node, "INBOX", user), f"{user} has a digest", seconds=100)
            node.kill()
            node.start()
            digests = {user: mails(node, "INBOX", user) for user in (ALICE, BOB)}
            self.assertEqual([list(found) for found in digests.values()], [["A mail for you is in quarantine"]] * 2)
            address = {}
            for user, found in digests.items():
                (digest,) = found.values()
                text = part(digest, "plain")
                self.assertIn("1. worst", text)
                self.assertIn("A program is attached.", text)
                kept = email.utils.parsedate_to_datetime(re.search(r"Kept: +until (.*)", text)[1])
                self.assertAlmostEqual(kept.timestamp(), soon.timestamp() + 30 * 86400, delta=86400)
                self.assertLessEqual(max(map(len, text.splitlines())), 80)
                (address[user],) = set(re.findall(r"held-\S+@example\.test", text))
                self.assertIn(f"mailto:{address[user]}?", part(digest, "html"))
                self.assertEqual(digest["Reply-To"], f"<{address[user]}>")
            self.assertNotEqual(address[ALICE], address[BOB])

            # An automatic answer is no wish, and neither is a forged address.
            write(node, address[ALICE], "Auto-Submitted: auto-replied\r\nSubject: I am away\r\n\r\n")
            with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
                write(node, address[ALICE].replace("@", "x@"))
            with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
                write(node, re.sub("[a-z2-7]@", lambda end: "ab"[end[0][0] == "a"] + "@", address[ALICE]))
            self.assertIn(b"not a valid release address", refused.exception.recipients.popitem()[1][1])
            # A copy for somebody else comes in another transaction.
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "phone.remote.test") as smtp:
                refused = smtp.sendmail("alice.private@remote.test", [BOB, address[ALICE]], "Subject: copy\r\n\r\n")
            self.assertEqual({recipient: answer[0] for recipient, answer in refused.items()}, {address[ALICE]: 452})
            self.assertNotIn("worst", mails(node, "INBOX"))

            write(node, address[ALICE])
            wait_until(lambda: "worst" in mails(node, "INBOX"), "the mail is released by its user")
            wait_until(lambda: learned(node, "good") == 1, "the filter has learned from that")
            self.assertIsNone(mails(node, "INBOX")["worst"]["X-Spam-Flag"])
            self.assertNotIn("worst", mails(node, "INBOX", BOB))
            with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
                write(node, address[ALICE])
            self.assertIn(b"not in quarantine any more", refused.exception.recipients.popitem()[1][1])

            node.run("queue", "release", held["id"])
            wait_until(lambda: "worst" in mails(node, "INBOX", BOB), "the operator has released it for the other one")
            self.assertIn("released by its recipient", node.run("trace", held["mail_id"]).stdout)
            wait_until(lambda: not rows(node, "queue", "list"), "the queue is empty")

    def test_the_queue_says_who_why_and_the_score(self):
        with Node(top="filter.held_at = 8") as node:
            held = hold(node)
            self.assertGreaterEqual(held["verdict"]["score"], 8)
            self.assertIn("program_attached", [reason["name"] for reason in held["verdict"]["reasons"]])
            text = node.run("queue", "list", "--class", "held").stdout
            self.assertRegex(text, rf"(?s)<{ALICE}>.*held +{BOB}.*verdict +\d+\.\d, held: program_attached 5\.0")
            self.assertRegex(node.run("queue", "show", held["id"]).stdout, r"verdict +\d+\.\d, held: program_attached")
            self.assertIn('"letter.pdf"', node.run("queue", "show", held["id"]).stdout)

    def test_an_operator_releases_or_removes_all_that_is_held(self):
        with Node(top="filter.held_at = 8") as node:
            hold(node, recipients=(ALICE,))
            node.run("queue", "remove", "--class", "held", "--yes")
            hold(node, recipients=(BOB,))
            node.run("queue", "release", "--class", "held")
            wait_until(lambda: "worst" in mails(node, "INBOX", BOB), "the released mail")
            self.assertEqual((mails(node, "INBOX"), mails(node, "Junk")), ({}, {}))

    def test_a_replay_delivers_what_is_held_no_longer(self):
        with Node(top="filter.held_at = 8") as node:
            hold(node, recipients=(ALICE,))
            answer = {"dry_run": False, "examined": 1, "judged": 1, "to_inbox": 0, "to_junk": 0, "held": 1, "reclassed": 0}
            self.assertEqual(rows(node, "filter", "replay"), [answer])
            node.change_config("filter.held_at = 8", "filter.held_at = 100")
            node.run("reload")
            answer.update(to_junk=1, held=0)
            self.assertEqual(rows(node, "filter", "replay", "--dry-run"), [{**answer, "dry_run": True}])
            self.assertEqual(len(rows(node, "queue", "list")), 1)
            self.assertIn("1 released to Junk", node.run("filter", "replay").stdout)
            wait_until(lambda: "worst" in mails(node, "Junk"), "what is only suspect is in Junk")
            self.assertEqual(mails(node, "INBOX"), {})

    def test_a_replay_gives_waiting_mail_another_class(self):
        with Node(top="filter.suspect_at = 2", smtp='path = "queue"', deliver="workers = 0") as node:
            send(node, "Subject: no date and no author\r\n\r\nHello\r\n")
            send(node, spam("a program, which keeps its floor"))
            self.assertEqual([row["class"] for row in rows(node, "queue", "list")], ["suspect", "suspect"])
            node.change_config("filter.suspect_at = 2", "filter.suspect_at = 19")
            node.run("reload")
            self.assertEqual(rows(node, "filter", "replay")[0]["reclassed"], 1)
            self.assertCountEqual([row["class"] for row in rows(node, "queue", "list")], ["normal", "suspect"])

    def test_a_replay_judges_the_sender_and_not_the_owner_of_an_alias(self):
        node = Node()
        self.addCleanup(node.__exit__)
        aliases, rules = (os.path.join(node.folder, name) for name in ("aliases", "rules"))
        with open(aliases, "w") as file:
            file.write("team: alice\nowner-team: bob\n")
        with open(rules, "w") as file:
            file.write("not_ann 50 sender ^ann@\n")
        node.change_config("dev = true", f'dev = true\nfilter.rules = "{rules}"')
        node.change_config("[mail]", f'[mail]\nalias_files = ["{aliases}"]')
        node.start()
        send(node, GOOD, recipients=("team@example.test",))
        self.assertEqual([(answer["judged"], answer["held"]) for answer in rows(node, "filter", "replay")], [(1, 1)])

    def test_a_replay_leaves_what_a_milter_has_taken_all_recipients_from(self):
        milter = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), MilterThatRemovesAlice))
        threading.Thread(target=milter.serve_forever).start()
        self.addCleanup(milter.shutdown)
        with Node(top=f'filter.milters = ["127.0.0.1:{milter.server_address[1]}"]') as node:
            held = hold(node, GOOD, recipients=(ALICE,))
            self.assertEqual(rows(node, "filter", "replay")[0]["judged"], 0)
            self.assertEqual((held["verdict"]["class"], held["verdict"]["reasons"][0]["name"]), ("held", "milter"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
