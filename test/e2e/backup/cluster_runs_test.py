"""Backups of a cluster whose partitions move, and of one that is being upgraded."""

import json
import os
import smtplib
import sys
import unittest
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import listed_runs
from fixtures.cluster_case import ALICE, OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.full_volume import noise
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import POSTHORN, message, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, form, settle

USERS = [f"user{number}@example.test" for number in range(8)]
MAIL_BYTES = 300_000


class ClusterRunsTest(ClusterCase):
    def back_up(self, node: ClusterNode, *options: str) -> dict[str, Any]:
        done = node.run("backup", os.path.join(self.folder, "backups"), "--json", *options, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        report: dict[str, Any] = json.loads(done.stdout)
        return report

    def test_no_mail_is_read_again_after_its_partition_has_moved_to_another_node(self) -> None:
        old, new = self.make_nodes(2, volume_size="256MiB")
        old.add_accounts(USERS)
        with smtplib.SMTP(old.ip, old.ports["smtp"], "client.test", PATIENCE) as client:
            for user in USERS:
                client.sendmail("you@example.org", user, message(user).encode() + noise(MAIL_BYTES))
        wait_until(lambda: queue_is_empty(old), "an empty queue", PATIENCE)
        alone = self.back_up(old)
        self.assertGreater(alone["bytes_read"], len(USERS) * MAIL_BYTES * 0.9)

        form([old, new])
        old.ask("drain", "1")
        wait_until(lambda: old.call("cluster.status")["nodes"][0].get("leads", 0) == 0, "that node 2 leads", PATIENCE)
        moved = self.back_up(new, "--keep", "1")
        self.assertEqual((moved["nodes"], moved["messages"], moved["bytes_read"]), ([1, 2], len(USERS), 0))
        self.assertLess(moved["bytes_copied"], MAIL_BYTES)
        # It is still the same site, so its run as a single node has expired.
        self.assertEqual(listed_runs(new, os.path.join(self.folder, "backups")), [moved["name"]])

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_old_and_new_nodes_back_up_into_one_folder_until_all_are_upgraded(self) -> None:
        folder = os.path.join(self.folder, "backups")
        nodes = self.make_nodes(3, volume_size="256MiB", program=[OLDER])
        form(nodes)
        subjects = {}

        def upgrade(node: ClusterNode) -> None:
            node.stop()
            node.program = [POSTHORN]
            node.start()
            settle(nodes)

        def back_up_with_mail(node: ClusterNode, *options: str) -> dict[str, Any]:
            subject = f"mail {len(subjects)}"
            self.send(node, ALICE, subject)
            self.await_queue(node, ALICE)
            report = self.back_up(node, *options)
            self.assertEqual(report["nodes"], [1, 2, 3])
            subjects[report["name"]] = subject
            return report

        for node in nodes:
            back_up_with_mail(node, "--keep", "100")
            upgrade(node)
            back_up_with_mail(node, "--keep", "100")
        self.assertEqual(listed_runs(nodes[0], folder), list(subjects))
        for count, run in enumerate(subjects, 1):
            listing = json.loads(nodes[0].run("restore", folder, "--list", "--account", ALICE, "--run", run, "--json").stdout)
            self.assertEqual(listing["contents"][0]["mails"], count)
        newest = self.back_up(nodes[0], "--keep", "1")["name"]
        self.assertEqual(listed_runs(nodes[0], folder), [newest])


if __name__ == "__main__":
    run_cluster_tests()
