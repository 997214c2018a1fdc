"""Folders below a hidden one while a cluster is upgraded from the last release, which `make upgrade-test` builds."""

import os
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import OLDER, PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, OrganisationCase
from fixtures.posthorn_node import POSTHORN, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, form, settle


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class MixedCluster(OrganisationCase):
    node_count = 3

    def upgrade(self, node):
        node.stop()
        node.program = [POSTHORN]
        node.start()
        await_fronts(self.without(self.nodes, settle(self.nodes)))

    def create(self, folder):
        with self.imap(ALICE) as alice:
            return alice.create(folder)[0]

    def hidden(self):
        return sorted(row["folder"] for row in self.node.call("acl.list", address=ALICE)["grants"] if not row["rights"])

    def is_new_folder_hidden(self):
        name = f"New{time.monotonic_ns()}"
        self.node.call("mailbox.prepare", address=ALICE, mailbox=name)
        return name in self.hidden()

    def test_open_folders_are_closed_when_the_last_node_is_upgraded(self):
        self.nodes = self.make_nodes(3, program=[OLDER])
        await_fronts(self.without(self.nodes, form(self.nodes)))
        self.node, second, last = self.nodes
        self.assertEqual(self.create("Private"), "OK")
        self.posthorn("acl", "grant", ALICE, BOB, "--rights", "read")
        self.posthorn("acl", "revoke", ALICE, BOB, "--folder", "Private")
        self.node.call("mailbox.prepare", address=ALICE, mailbox="Private/Early")

        self.upgrade(self.node)
        self.upgrade(second)
        self.give_all_leaders_to(self.node, self.nodes)
        self.assertEqual((self.create("Open/Meanwhile"), self.create("Private/Meanwhile")), ("OK", "NO"))
        self.assertEqual(self.hidden(), ["Private"])

        self.upgrade(last)
        wait_until(lambda: self.hidden() == ["Private", "Private/Early"], "the migration", PATIENCE)
        self.await_subjects(ALICE, "Some of your folders are no longer shared")
        wait_until(lambda: self.create("Private/Late") == "OK", "the new version", PATIENCE)
        self.give_all_leaders_to(last, self.nodes)
        self.assertEqual(self.hidden(), ["Private", "Private/Early", "Private/Late"])

        # The older program may have renamed the hidden folder, and a rule may use any name.
        wait_until(self.is_new_folder_hidden, "the migration of former names", PATIENCE)


if __name__ == "__main__":
    run_cluster_tests()
