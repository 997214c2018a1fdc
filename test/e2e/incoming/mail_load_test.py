"""What the benchmarks of overload stand on: each mail of their load is accounted for, the oracle's verdict decides where it goes, and good mail is the
same whatever spam comes beside it."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import ROOT, Node, free_port
from fixtures.run_tests import run_tests

sys.path.insert(0, os.path.join(ROOT, "bench/lib"))
from load_run import command_of, load, read_ledger  # pylint: disable=wrong-import-position
from node import BenchNode  # pylint: disable=wrong-import-position
from servers import ORACLE, PosthornServer  # pylint: disable=wrong-import-position


class LoadedNode(Node):
    """As PosthornServer, on a small volume."""
    status, accounts, metric, count_mails = BenchNode.status, BenchNode.accounts, BenchNode.metric, BenchNode.count_mails
    left, written_bytes, placed = PosthornServer.left, PosthornServer.written_bytes, PosthornServer.placed

    @property
    def port(self):
        return self.ports["smtp"]


class MailLoad(unittest.TestCase):
    def test_each_mail_is_accounted_for_and_goes_where_the_oracle_says(self):
        with tempfile.NamedTemporaryFile("w", suffix=".rules") as rules:
            rules.write(ORACLE)
            rules.flush()
            with LoadedNode(domain="bench.test", mail='auto_create_accounts = ["bench.test"]', top=f'filter.rules = "{rules.name}"\nfilter.held_at = 100000') as node:
                run = load(node, 2, rate=50, spam=0.5, misjudged=0.2, accounts=20, seed=7)
        self.assertGreater(len(run.mails), 50)
        self.assertEqual((run.refusals(), run.lost(), run.untimed()), ({}, 0, 0))
        self.assertTrue(any(mail.is_spam != mail.looks_like_spam for mail in run.mails))
        for mail in run.mails:
            self.assertEqual(mail.in_junk, mail.recipients if mail.looks_like_spam else 0)
            self.assertGreater(mail.delay, -0.002)  # The log cuts off what is below a millisecond.

    def test_good_mail_is_the_same_whatever_spam_comes(self):
        port = free_port()  # Nobody listens there: the ledger has the plan all the same.
        runs = []
        for rate, spam in ((200, 0), (400, 0.5)):
            with tempfile.NamedTemporaryFile() as ledger:
                node = type("Nobody", (), {"port": port})
                subprocess.run(command_of(node, 1, ledger=ledger.name, rate=rate, spam=spam), stdout=subprocess.DEVNULL, check=True)
                mails = list(read_ledger(ledger.name).values())
            good = sorted((mail.due, mail.size) for mail in mails if not mail.is_spam)
            runs.append([size for _, size in good])
        self.assertGreater(len(runs[0]), 100)
        self.assertEqual(runs[0], runs[1])

    def test_hosts_send_their_own_mails_by_starttls_with_full_or_resumed_handshakes(self):
        with tempfile.TemporaryDirectory() as folder, LoadedNode(domain="bench.test", mail='auto_create_accounts = ["bench.test"]') as node:
            pathlib.Path(folder, "a.eml").write_text("Subject: a\n\n.a dot\n")
            pathlib.Path(folder, "hosts").write_text("".join(f"127.2.0.{n} mx{n}.a.test a.test a.eml\n" for n in range(1, 201)))
            command = command_of(node, 60, ledger=f"{folder}/ledger", hosts=f"{folder}/hosts", tls="ecdsa", sessions=1, mails_max=4,
                                 recipients=1, accounts=1)
            for options, expected in (([], {"full": 4}), (["--resume"], {"full": 1, "resumed": 3})):
                said = json.loads(subprocess.run([*command, "--in-turn", *options], capture_output=True, check=True).stdout)
                self.assertEqual({kind.split()[-1]: count for kind, count in said["handshakes"].items()}, expected)
            self.assertEqual(node.count_mails(), 8)
            node.stop()
            self.assertIn("client=127.2.0.4 helo=mx4.a.test", node.log())


if __name__ == "__main__":
    run_tests()
