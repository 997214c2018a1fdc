"""The filter learns good mail that nobody labels, and learns from an import. The real program, with a real IMAP client.

The mails here were made up by a model."""

import json
import os
import pathlib
import re
import smtplib
import sys
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_learning_test import User, learned, letter, parcel
from filtering.filter_test import ALICE, mails, send
from filtering.model_training import everyday_words
from fixtures.posthorn_node import Node, wait_until

BOB = "bob@example.test"


def metric(node, name):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics", timeout=10) as page:
        return int(re.search(rf"^posthorn_filter_implicit_{re.escape(name)} (\d+)", page.read().decode(), re.MULTILINE)[1])


def implicit(node, source):
    return metric(node, f'learned_mails_total{{source="{source}"}}')


def set_delay(node, old, new):
    node.change_config(f"filter.kept_after = {old}", f"filter.kept_after = {new}")
    node.run("reload")


def verdict(node, text):
    return json.loads(node.run("filter", "check", "--json", "--to", BOB, "-", stdin=text).stdout)


def note(topic, number, words):
    """Mails of one topic share their vocabulary, but no two are copies of each other."""
    chosen = [words[(number * 7 + step * (number + 1)) % len(words)] for step in range(9)] + everyday_words(f"{topic}{number}", 20)
    return (f"From: {topic}{number}@{topic}.test\r\nTo: {ALICE}\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\n"
            f"Message-ID: <{number}@{topic}.test>\r\nSubject: {chosen[0]} {number}\r\n\r\n{' '.join(chosen)}\r\n")


def pitch(number):
    return note("seminar", number, ("seminar webinar leadership coaching enrol certificate mindset keynote masterclass mentor bootcamp "
                                    "growth funnel synergy summit speaker register seats early bird tuition diploma networking").split())


def minutes(number):
    return note("boatyard", number, ("keel rudder varnish mast harbour mooring anchor sail rope tide winch hull deck cabin "
                                     "tiller buoy chart compass oar dinghy slipway bilge galley").split())


def write_maildir(path, folders):
    """`folders`: for each name its mails, as (Maildir flags, text)."""
    for name, contents in folders.items():
        folder = os.path.join(path, "" if name == "INBOX" else f".{name}")
        for part in ("cur", "new", "tmp"):
            os.makedirs(os.path.join(folder, part), exist_ok=True)
        for number, (flags, text) in enumerate(contents):
            file = pathlib.Path(folder, "cur", f"{1790000000 + number}.M{number}.old:2,{flags}")
            if not file.exists():
                file.write_bytes(text.encode())
    return path


class KeptMail(unittest.TestCase):
    def test_mail_is_learned_if_it_was_read_or_archived_and_is_still_there(self):
        with Node(top="filter.kept_after = 3600") as node, User(node) as alice:
            subjects = ("fetched", "marked", "archived", "unread", "deleted", "trashed", "folder gone")
            for subject in subjects:
                send(node, letter(subject))
            send(node, parcel(1))
            wait_until(lambda: len(mails(node, "INBOX")) == len(subjects) + 1, "all mails are there")
            alice.client.create("Project")
            for subject in ("fetched", "deleted", "trashed", "parcel 1"):
                alice.do("INBOX", subject, "FETCH", "(BODY[])")
            alice.do("INBOX", "marked", "STORE", "+FLAGS", r"(\Seen)")
            alice.do("INBOX", "archived", "MOVE", "Archive")
            alice.do("INBOX", "folder gone", "MOVE", "Project")
            wait_until(lambda: metric(node, "waiting_mails") == 7, "all but the unread one wait")
            alice.do("INBOX", "deleted", "STORE", "+FLAGS", r"(\Deleted)")
            alice.do("INBOX", "trashed", "MOVE", "Trash")
            alice.do("INBOX", "parcel 1", "MOVE", "Junk")
            self.assertEqual(alice.client.rename("Project", "Trash/Project")[0], "OK")
            self.assertEqual(implicit(node, "kept"), 0)
            set_delay(node, 3600, 1)
            wait_until(lambda: metric(node, "waiting_mails") == 0, "the delay is over")
            self.assertEqual((implicit(node, "kept"), metric(node, 'skipped_mails_total{why="not_kept"}')), (3, 4))
            self.assertEqual((learned(node, "spam"), learned(node, "good")), (1, 0))

    def test_mail_that_was_read_before_a_kill_is_learned_after_it(self):
        with Node(top="filter.kept_after = 3600") as node:
            send(node, letter("opened"))
            send(node, letter("unread"))
            wait_until(lambda: len(mails(node, "INBOX")) == 2, "both mails are there")
            with User(node) as alice:
                alice.do("INBOX", "opened", "FETCH", "(BODY[])")
            node.kill()
            node.start()
            wait_until(lambda: metric(node, "waiting_mails") == 1, "the read one waits again")
            set_delay(node, 3600, 1)
            wait_until(lambda: implicit(node, "kept") == 1, "it is learned")

    def test_spam_reports_alone_teach(self):
        with Node(top="filter.kept_after = 1") as node, User(node) as alice:
            self.assertEqual(verdict(node, pitch(99))["class"], "normal")
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "client.remote.test") as smtp:
                for number in range(40):
                    for text in (pitch(number), minutes(number)):
                        smtp.sendmail("ann@remote.test", [ALICE], text)
            wait_until(lambda: len(mails(node, "INBOX")) == 80, "all mails are there")
            alice.client.select("INBOX")
            alice.client.uid("MOVE", b",".join(alice.client.uid("SEARCH", "FROM", "seminar")[1][0].split()), "Junk")
            alice.client.uid("STORE", "1:*", "+FLAGS", r"(\Seen)")
            wait_until(lambda: learned(node, "spam") == 40 and implicit(node, "kept") == 40, "both kinds are learned")
            wait_until(lambda: verdict(node, pitch(99))["class"] == "suspect", "a model has taken over")
            self.assertEqual(verdict(node, minutes(99))["class"], "normal")


class Import(unittest.TestCase):
    def test_a_site_that_moves_in_starts_trained(self):
        with Node() as node:
            path = write_maildir(os.path.join(node.folder, "Maildir"), {
                "INBOX": [("S", minutes(number)) for number in range(30)]
                + [("", pitch(50)), ("ST", pitch(51)), ("S", "X-Spam-Flag: YES\r\n" + pitch(52))],
                "Boats": [("S", minutes(number)) for number in range(30, 40)],
                "Junk E-mail": [("", pitch(number)) for number in range(40)],
                **{name: [("S", pitch(60 + number))] for number, name in enumerate(("Papierkorb", "Sent", "Drafts"))}})
            untaught = verdict(node, pitch(99))
            self.assertEqual(untaught["class"], "normal")
            self.assertNotIn("learned", node.run("import", "maildir", BOB, path, "--no-learn").stdout)
            self.assertEqual(verdict(node, pitch(99)), untaught)

            self.assertIn("\nthe filter learned 40 mails as spam and 40 as good\n", node.run("import", "maildir", ALICE, path).stdout)
            self.assertEqual(learned(node, "spam"), 0, "imported spam is no report")
            node.kill()
            node.start()
            self.assertEqual([verdict(node, text)["class"] for text in (pitch(99), minutes(99))], ["suspect", "normal"])

            write_maildir(path, {"Junk E-mail": [("", pitch(number)) for number in range(41)]})
            again = json.loads(node.run("import", "maildir", ALICE, path, "--json").stdout)
            self.assertEqual([again[key] for key in ("imported", "learned_spam", "learned_good")], [1, 1, 0])


if __name__ == "__main__":
    unittest.main(verbosity=2)
