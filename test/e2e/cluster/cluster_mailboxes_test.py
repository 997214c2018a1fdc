"""Shared mailboxes and undelete at the nodes of a cluster, before and after a failover."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients.shared_mailboxes_test import TEAM, TEAM_INBOX, TEAM_SENT, flags_in, send_as_team
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import form, settle


class ClusterMailboxesTest(ClusterCase):
    def test_rights_flags_and_deleted_mail_survive_a_failover(self):
        nodes = self.make_nodes(3)
        coordinator = form(nodes)
        first, second = survivors = self.without(nodes, coordinator)
        first.run("team", "add", TEAM, ALICE, BOB)
        for subject in ("read", "taken", "deleted"):
            self.send(second, TEAM, subject)
        with MailboxUser(first, ALICE) as alice:
            wait_until(lambda: len(alice.messages(TEAM_INBOX)) == 3, "the team's mail", PATIENCE)
            alice.act(TEAM_INBOX, "read", "STORE", r"+FLAGS (\Seen)")
            alice.act(TEAM_INBOX, "taken", "MOVE", "Archive")
            alice.expunge(TEAM_INBOX, "deleted")
            send_as_team(second, BOB, "answer", ALICE)
            wait_until(lambda: alice.subjects(TEAM_SENT) == ["answer"], "the copy in Sent", PATIENCE)

        self.kill(coordinator, survivors)
        settle(survivors)
        second.run("undelete", "folder", TEAM, "INBOX", "--expunged", "--into", "Found")
        with MailboxUser(second, ALICE) as alice, MailboxUser(first, BOB) as bob:
            self.assertEqual([flags_in(user, TEAM_INBOX) for user in (alice, bob)], [{"read": ["\\Seen"]}, {"read": []}])
            self.assertEqual(alice.subjects("Archive"), ["taken"])
            self.assertEqual(bob.subjects(f"Shared/{TEAM}/Found"), ["deleted", "taken"])
            bob.do(f"SELECT {TEAM_INBOX}")
            bob.send(b"idle IDLE\r\n")
            bob.read_through(b"+")
            second.run("acl", "revoke", TEAM, BOB)
            bob.socket.settimeout(20)
            self.assertIn(b"no longer shared", bob.read_through(b"* BYE"))


if __name__ == "__main__":
    run_cluster_tests()
