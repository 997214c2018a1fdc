"""`posthorn mffs grow`: the volume of a running node grows under load, and that of a stopped one after a kill -9. Each mail that got 250 is there
once, `mffs check` is content, and the second reader finds the same volume."""

import os
import random
import subprocess
import sys
import threading
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from storage import crash_test
from fixtures.posthorn_node import POSTHORN, ROOT, Node
from fixtures.run_tests import run_tests

MAILS_MAX = 2000
SIZES = ("96MiB", "160MiB", "448MiB", "512MiB")  # The load may fill the first two. The third has room for all of it.


class DiskGrowTest(unittest.TestCase):
    def setUp(self):
        self.node = Node(volume_size=SIZES[0], segment_size="4MiB")
        self.addCleanup(self.node.__exit__)
        self.node.start()
        crash_test.add_accounts(self.node)
        self.ledger = crash_test.Ledger(MAILS_MAX)
        seed = random.SystemRandom().randrange(1 << 32)
        print(f"seed {seed}", flush=True)
        self.choice = random.Random(seed)

    def grow(self, size):
        grown = self.node.run("mffs", "grow", size, check=False)
        self.assertEqual(grown.returncode, 0, grown.stderr)
        self.assertIn("the volume has grown from", grown.stdout)

    def under_load(self, act):
        stop = threading.Event()
        senders = crash_test.start_senders(self.node, self.ledger, stop, self.choice)
        time.sleep(self.choice.uniform(0.1, 0.5))  # The moment is the random input of this test.
        act()
        stop.set()
        for sender in senders:
            sender.join()

    def test_grows_in_place_while_mail_comes_and_after_a_kill(self):
        self.under_load(lambda: self.grow(SIZES[1]))
        self.under_load(self.node.kill)
        self.grow(SIZES[2])  # Without the node.
        self.node.start()
        # A kill while it grows leaves the old size or the new one.
        self.under_load(lambda: self.grow_and_kill(SIZES[3]))
        self.node.start()
        self.node.run("queue", "flush")  # What found no room would wait a minute for its next attempt.
        crash_test.drain(self.node)
        crash_test.check(self.ledger, crash_test.read_all(self.node.ports["imap"]), "after it grew")
        self.assertEqual(self.node.stop(), 0)
        self.assertFalse(crash_test.damage_told(self.node.log()), self.node.log())
        self.assertTrue(self.ledger.acknowledged)
        volume = os.path.join(self.node.folder, "volume.mffs")
        checked = subprocess.run([POSTHORN, "mffs", "check", volume], capture_output=True, text=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
        read = subprocess.run([sys.executable, os.path.join(ROOT, "tools/mffs_reader.py"), volume], capture_output=True, text=True, check=False)
        self.assertEqual(read.returncode, 0, read.stdout + read.stderr)

    def grow_and_kill(self, size):
        growing = subprocess.Popen([POSTHORN, "--config", self.node.config, "mffs", "grow", size], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        time.sleep(self.choice.uniform(0, 0.1))
        self.node.kill()
        growing.wait()


if __name__ == "__main__":
    run_tests()
