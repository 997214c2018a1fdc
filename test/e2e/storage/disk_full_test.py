"""The disk under the index is full for a while, because of something else on it: mailboxes are not served then, /readyz says so, and all comes
back by itself. A volume does not grow into the space that the index needs. Needs root and loop devices, else it is skipped (exit code 77).
"""

import imaplib
import os
import select
import shutil
import subprocess
import sys
import unittest
import urllib.error
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from storage.disk_stall_test import ALICE, Delivery, enter_namespace, mounted
from storage.media_test import run
from storage.space_figures import await_space
from fixtures.monitoring import read_metric
from fixtures.posthorn_node import Node, await_log, wait_until
from fixtures.run_tests import run_tests

MAILS = 200
COPIES_MAX = 200
AGAIN_MAX_SECONDS = 30
DISK_BYTES = 64 << 20


class DiskFullTest(unittest.TestCase):
    def setUp(self):
        self.node = Node(top='[memory]\nindex = "4MiB"\n')
        self.addCleanup(shutil.rmtree, self.node.folder, True)
        self.node.start()
        self.node.stop()
        # The index is made anew, on a disk of its own.
        index = os.path.join(self.node.folder, "index")
        shutil.rmtree(index)
        disk = mounted(os.path.join(self.node.folder, "index.image"), DISK_BYTES, index)
        disk.__enter__()  # pylint: disable=unnecessary-dunder-call
        self.addCleanup(disk.__exit__, None, None, None)
        self.addCleanup(self.node.stop)
        self.ballast = os.path.join(index, "ballast")
        self.node.start()

    def login(self):
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        client.login(ALICE, "posthorn")
        return client

    def page(self, path):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}{path}") as page:
                return page.status, page.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    def mailbox_is_served(self):
        """A login needs no index once the password is known; a mailbox does."""
        try:
            client = self.login()
            answer = client.select("INBOX")[0]
            client.logout()
            return answer == "OK"
        except imaplib.IMAP4.error:
            return False

    def fill(self):
        """Another program takes all that is free."""
        subprocess.run(["dd", "if=/dev/zero", f"of={self.ballast}", "bs=64k"], capture_output=True, check=False)

    def copy_all(self, client):
        """Whether it has succeeded. Silence counts as waiting for the disk only if the node is not ready: the machine may be busy."""
        def has_answer(seconds):
            return bool(select.select([client.sock], [], [], seconds)[0])
        client.send(b"copy COPY 1:* Copies\r\n")
        wait_until(lambda: has_answer(3) or self.page("/readyz")[0] == 503, "the copy, or a full disk", 60)
        return has_answer(0) and next(line for line in iter(client.readline, b"") if line.startswith(b"copy ")).startswith(b"copy OK")

    def test_mailboxes_come_back_by_themselves(self):
        for number in range(MAILS):
            self.assertEqual(Delivery(self.node.ports["smtp"], f"mail {number}").result(30), 250)
        client = self.login()
        client.select("INBOX")
        client.create("Copies")
        self.fill()
        # A copy is a few bytes in the log and rows without end in the index. The last one waits for the disk.
        client.sock.settimeout(3)
        copies = 0
        try:
            while copies < COPIES_MAX and self.copy_all(client):
                copies += 1
        except OSError:
            pass
        wait_until(lambda: self.page("/readyz")[0] == 503, "/readyz tells it")
        self.assertIn("full", self.page("/readyz")[1])
        self.assertEqual(self.page("/readyz/read")[0], 503)
        self.assertIn("\nposthorn_index_failed 1\n", self.page("/metrics")[1])
        self.assertEqual(self.page("/healthz")[0], 200)
        self.assertFalse(self.mailbox_is_served())
        process = self.node.pid
        os.unlink(self.ballast)
        run("sync", "-f", os.path.dirname(self.ballast))
        wait_until(self.mailbox_is_served, "mailboxes are served again", AGAIN_MAX_SECONDS)
        self.assertEqual(self.page("/readyz")[0], 200)
        self.assertIn("\nposthorn_index_failed 0\n", self.page("/metrics")[1])
        self.assertIsNone(self.node.process.poll())
        self.assertEqual(self.node.pid, process)
        # Nothing is missing: neither what was copied before nor the copy that waited.
        client = self.login()
        self.assertEqual(int(client.select("INBOX")[1][0]), MAILS)
        self.assertIn(int(client.select("Copies")[1][0]), (copies * MAILS, (copies + 1) * MAILS))
        client.logout()


class NoRoomToGrowTest(unittest.TestCase):
    def test_the_volume_leaves_the_index_its_space_and_grows_when_there_is_more(self):
        node = Node(volume_size="64MiB", segment_size="1MiB")
        node.change_config("size_max = 0", 'size_max = "128MiB"')
        self.addCleanup(shutil.rmtree, node.folder, True)
        disk = self.enterContext(mounted(os.path.join(node.folder, "disk.image"), 2560 << 20, os.path.join(node.folder, "disk")))
        node.change_config("[volume]", f'[volume]\npath = "{disk}/volume.mffs"')
        ballast = os.path.join(disk, "ballast")
        run("fallocate", "--length", "1GiB", ballast)
        self.addCleanup(node.stop)
        node.start()
        await_log(node, r"volume_growth_blocked .*must stay free for the indexes")
        self.assertRegex(node.run("status").stdout, r"warning: volume.size_max: the volume cannot grow: its file system has 1\.\d GiB free")
        self.assertEqual(read_metric(node, "posthorn_volume_growth_blocked"), 1)
        await_space(node, capacity_bytes=62 << 20, limit_bytes=62 << 20)
        self.assertEqual(Delivery(node.ports["smtp"], "still welcome").result(30), 250)

        os.unlink(ballast)
        run("sync", "-f", disk)
        node.run("reload")  # Or it would look again only in five seconds.
        await_space(node, capacity_bytes=126 << 20)
        wait_until(lambda: "cannot grow" not in node.run("status").stdout, "the end of the warning")


if __name__ == "__main__":
    enter_namespace()
    run_tests()
