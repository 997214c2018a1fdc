"""Uploads and snoozed Emails across a failover, a restore, a rescue and an erasure."""

import os
import pathlib
import random
import shutil
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import OrganisationCase
from fixtures.posthorn_node import FAKETIME, free_port, with_clock
from jmap.writing_case import Writer
from storage.volume_text import contains

# tools/ is on the path by posthorn_node.
from cluster_nodes import CHEAP_HASH

LEAVER = "leaver@example.test"
SMALL, LARGE = (random.Random(size).randbytes(size) for size in (200, 600_000))


class OneNode(BackupCase):
    sizes = ("64MiB", "1MiB")

    def setUp(self) -> None:
        super().setUp()
        config = pathlib.Path(self.node.config)
        self.https_port = free_port()
        config.write_text(f'public.listen_tls = ["127.0.0.1:{self.https_port}"]\n' + config.read_text())
        self.volume = os.path.join(self.node.folder, "volume.mffs")

    def start(self, address: str = ALICE) -> Writer:
        self.node.start()
        return self.connect(address)

    def connect(self, address: str) -> Writer:
        return self.enterContext(Writer("127.0.0.1", (self.https_port, self.node.ports["imap"]), address))

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_restores(self) -> None:
        user = self.start()
        blob, email = user.upload(LARGE).json()["blobId"], user.add("snoozed", keywords={"$seen": True})
        user.snooze(email, 3600, moveToMailboxId=user.mailboxes()["Archive"], setKeywords={"$seen": False})
        self.node.run("user", "import", "-", stdin=f"{LEAVER}:{CHEAP_HASH}\n")
        leaver = self.connect(LEAVER)
        leaver.snooze(leaver.add("snoozed"), 3600, moveToMailboxId=leaver.mailboxes()["Archive"])
        self.posthorn("backup", self.backups)
        self.lose_the_machine()
        self.posthorn("restore", "--allow-newer-mail", self.backups)
        user = self.start()
        self.assertEqual(user.download(blob).body, LARGE)
        self.node.run("user", "remove", LEAVER, "--purge", "--yes")
        self.posthorn("restore", self.backups, "--account", LEAVER)
        with user.imap() as client:
            client.delete("Archive")
        self.node.stop()
        self.node.program = with_clock("+2h")
        user, leaver = self.start(), self.connect(LEAVER)
        user.await_in(email, "INBOX")
        leaver.await_in(leaver.call("Email/query")["ids"][0], "Archive")
        self.assertEqual((user.flags_in("INBOX"), leaver.flags_in("Archive")), ([set()], [set()]))

        # Now the snooze is overdue when it is restored.
        self.node.run("user", "remove", LEAVER, "--purge", "--yes")
        self.posthorn("restore", self.backups, "--account", LEAVER)
        leaver = self.connect(LEAVER)
        leaver.await_in(leaver.call("Email/query")["ids"][0], "Archive")

    def test_a_rescue_takes_no_upload_for_mail_and_an_erasure_leaves_none(self) -> None:
        self.node.start()
        self.node.run("user", "import", "-", stdin=f"{LEAVER}:{CHEAP_HASH}\n")
        user = self.connect(LEAVER)
        for content in (SMALL, LARGE):
            user.upload(content)
        self.node.stop()
        self.assertTrue(contains(self.volume, SMALL))
        self.node.run("mffs", "check", self.volume)
        target = pathlib.Path(self.folder, "rescued")
        self.node.run("mffs", "rescue", self.volume, str(target), "--deleted")
        self.assertEqual(list(target.rglob("*.eml")), [])
        shutil.rmtree(target)
        self.node.start()
        self.node.run("user", "erase", LEAVER, "--yes")
        self.assertEqual([contains(self.volume, content[-200:]) for content in (SMALL, LARGE)], [False, False])


class Failover(OrganisationCase):
    node_count = 3

    def test_the_leader_dies(self) -> None:
        self.start(volume_size="256MiB")
        leader, *others = self.nodes
        self.give_all_leaders_to(leader, self.nodes)
        first, second = (self.enterContext(Writer(node.ip, (self.https_port, node.ports["imap"]), ALICE)) for node in others)
        blob, email = first.upload(LARGE).json()["blobId"], first.add("snoozed", "INBOX", "Archive")
        self.assertEqual(second.download(blob).body, LARGE)
        self.assertIsNone(second.snooze(email, 2))
        self.kill(leader, others)
        first.await_in(email, "INBOX")
        self.assertEqual((second.flags_in("INBOX"), second.download(blob).body), ([set()], LARGE))


if __name__ == "__main__":
    run_cluster_tests()
