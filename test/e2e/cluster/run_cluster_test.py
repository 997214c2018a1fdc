"""`make cluster`, tried as a new user would. Its ports are fixed: run it by test/released/in_own_network.sh."""

import contextlib
import imaplib
import os
import re
import signal
import smtplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import ROOT, message, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, PORTS


class RunClusterTest(ClusterCase):
    @contextlib.contextmanager
    def running(self):
        """What it says."""
        with subprocess.Popen([sys.executable, os.path.join(ROOT, "tools/cluster/run_cluster.py"), self.folder], stdout=subprocess.PIPE,
                              text=True, start_new_session=True) as script:
            try:
                said = ""
                while "Ctrl-C" not in said:
                    said += script.stdout.readline() or self.fail(f"it has ended:\n{said}")
                yield said
            finally:
                os.killpg(script.pid, signal.SIGINT)  # As a terminal does.
                self.assertEqual(script.wait(PATIENCE), 0)
        with self.assertRaises(ProcessLookupError):
            os.killpg(script.pid, 0)

    @staticmethod
    def count_mails(ip):
        with contextlib.suppress(OSError, imaplib.IMAP4.error), imaplib.IMAP4(ip, PORTS["imap"], PATIENCE) as client:
            client.login(ALICE, PASSWORD)
            return client.select()[1][0]
        return None

    def test_its_words_kill_a_node_and_mail_outlives_that_and_the_next_run(self):
        with self.running() as said:
            ips = re.findall(r"node \d  (\S+), ports", said)
            self.assertEqual(len(ips), 3, said)
            with smtplib.SMTP(ips[0], PORTS["smtp"], "client.test", PATIENCE) as client:
                client.sendmail("you@example.org", ALICE, message("first"))
            subprocess.run(re.search(r"kill it: +(.*)", said)[1], shell=True, check=True)
            wait_until(lambda: self.count_mails(ips[1]) == b"1", "the mail at another node", PATIENCE)
            watch = re.search(r"Watch the others: (.*)", said)[1]
            wait_until(lambda: re.search("node [23] is the coordinator", subprocess.getoutput(watch)), "a successor", PATIENCE)
        with self.running():
            self.assertEqual(self.count_mails(ips[0]), b"1")


if __name__ == "__main__":
    run_cluster_tests()
