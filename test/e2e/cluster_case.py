"""What the tests of real clusters share: nodes on loopback addresses of their own, and clients with a ledger."""

import contextlib
import os
import pathlib
import random
import re
import shutil
import signal
import smtplib
import subprocess
import tempfile
import unittest
import urllib.request

from posthorn_node import POSTHORN, ROOT, free_port, message, wait_until
from run_tests import run_tests, skip

# tools/ is on the path by posthorn_node.
from cluster_ledger import GONE, Ledger, close, fetch, open_inbox
from cluster_nodes import ANY_PORTS, ClusterNode

ALICE, BOB = ACCOUNTS = "alice@example.test", "bob@example.test"
PATIENCE = 120
OLDER = os.environ.get("OLDER_POSTHORN")
ENGINE = os.path.join(os.path.dirname(POSTHORN), "posthorn-raft.so")


class ClusterCase(unittest.TestCase):
    node_kind = ClusterNode

    def setUp(self):
        base = os.path.join(ROOT, "build/e2e")
        os.makedirs(base, exist_ok=True)
        self.folder = tempfile.mkdtemp(dir=base)
        self.addCleanup(shutil.rmtree, self.folder)
        # Nobody else takes the ports of a node while it is down.
        self.network = f"127.{random.randrange(100, 250)}.{random.randrange(250)}"
        self.ports = ANY_PORTS | {"cluster": free_port()}

    def make_nodes(self, count, **keys):
        return [self.make_node(number, **keys) for number in range(1, count + 1)]

    def make_node(self, number, volume_size="512MiB", program=(POSTHORN,), **keys):
        folder = os.path.join(self.folder, str(number))
        shutil.rmtree(folder, ignore_errors=True)
        node = self.node_kind(number, folder, self.ports, volume_size=volume_size, network=self.network, **keys)
        self.addCleanup(self.end_and_check, node)
        node.program = program
        node.start()
        return node

    def end_and_check(self, node):
        """Whatever the node has been through, the tools for volumes find no harm in it."""
        if node.process is not None:
            node.kill()
        volume = os.path.join(node.folder, "volume.mffs")
        if not os.path.exists(volume):
            return
        repair = subprocess.run([POSTHORN, "mffs", "repair", volume], capture_output=True, text=True, check=False)
        self.assertEqual(repair.returncode, 0, f"node {node.number}: {repair.stdout[:2000]}{repair.stderr}")

    def start_clients(self, nodes, accounts=ACCOUNTS, pause=0.05):
        ledger = Ledger(nodes, accounts, pause)
        ledger.start()
        self.addCleanup(ledger.stop)
        ledger.await_progress()
        return ledger

    def assert_kept(self, ledger, node):
        ledger.await_progress()
        ledger.stop()
        self.assertEqual(ledger.faults(node), [])
        self.assertTrue(ledger.flagged)
        self.assertEqual([code for code in ledger.refusals if code >= 500], [])

    def refuses(self, node, why, *command):
        with self.assertRaises(subprocess.CalledProcessError) as refused:
            node.ask(*command)
        self.assertIn(why, refused.exception.stderr)

    @staticmethod
    def without(nodes, *gone):
        return [node for node in nodes if node not in gone]

    @staticmethod
    def send(node, recipient, subject):
        def is_taken():
            with contextlib.suppress(OSError), smtplib.SMTP(node.ip, node.ports["smtp"], "client.test") as client:
                client.sendmail("you@example.org", recipient, message(subject))
                return True
            return False
        wait_until(is_taken, f"that {subject} is taken", PATIENCE)

    @staticmethod
    def await_queue(node, account):
        """Mail for a partition that was held up for a moment takes that way. Mail that stays there is the test's affair."""
        with contextlib.suppress(AssertionError):
            wait_until(lambda: f'"{account}"' not in node.run("queue", "list", "--json", check=False).stdout, "the queue", 5)

    @staticmethod
    def subjects(node, account=ALICE, mailbox="INBOX"):
        client, _ = open_inbox(node, account)
        try:
            return [subject for subject, _ in fetch(client).values()] if client.select(mailbox)[0] == "OK" else []
        finally:
            close(client)

    def inbox(self, node, account=ALICE):
        """UIDs by subject."""
        self.await_queue(node, account)
        found = []

        def is_read():
            with contextlib.suppress(*GONE):
                client, _ = open_inbox(node, account)
                found.append({subject: uid for uid, (subject, _) in fetch(client).items()})
                close(client)
            return found
        wait_until(is_read, "the mailbox", PATIENCE)
        return found[0]

    @staticmethod
    def kill(victim, others):
        """Until they have noticed: a command that they pass on to it before that fails, since its outcome is unknown."""
        def is_missed(node):
            return not any(row["is_linked"] for row in node.ask("status")["nodes"] if row["node"] == victim.number)
        victim.kill()
        wait_until(lambda: all(is_missed(node) for node in others), f"that node {victim.number} is missed", PATIENCE)

    @staticmethod
    def append_and_expunge(node, mail, count):
        """As a mail program would, also when its session ends, or the volume has to be cleaned first."""
        left = count

        def is_done():
            nonlocal left
            with contextlib.suppress(*GONE), contextlib.ExitStack() as stack:
                client, _ = open_inbox(node, ALICE)
                stack.callback(close, client)
                client.create("Brief")
                client.select("Brief")
                client.expunge()
                while left > 0 and client.append("Brief", "(\\Deleted)", None, mail)[0] == "OK":
                    left -= 1
                    if left % 20 == 0:
                        client.expunge()
            return left == 0
        wait_until(is_done, "that all mails have come and gone", PATIENCE)

    @staticmethod
    def page(node, path):
        with urllib.request.urlopen(f"http://{node.ip}:{node.ports['http']}{path}") as answer:
            return answer.read().decode()

    def metric(self, node, row):
        return float(re.search(rf"^{re.escape(row)} (\S+)$", self.page(node, "/metrics"), re.MULTILINE)[1])

    @staticmethod
    def edit(node, old, new):
        """Of its configuration."""
        config = pathlib.Path(node.config)
        config.write_text(config.read_text().replace(old, new))

    @staticmethod
    @contextlib.contextmanager
    def frozen(node):
        node.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, node.pid, os.WSTOPPED)  # Its threads run on until one of them has taken the signal.
        try:
            yield
        finally:
            node.process.send_signal(signal.SIGCONT)


def run_cluster_tests():
    if not os.path.exists(ENGINE):
        skip("the Raft engine is not built; run scripts/install-dependencies.sh cluster, then build again")
    run_tests()
