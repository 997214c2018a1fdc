"""Nodes join a cluster of three. Mailboxes move to them with their UIDs and flags, and clients do not notice."""

import contextlib
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from cluster.spread_case import USERS, SpreadCase
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import form


class JoinTest(SpreadCase):
    def test_nodes_that_join_take_their_share_and_no_client_is_refused(self):
        nodes = self.make_cluster(5, formed=3)
        ledger = self.start_users(nodes[:3])
        for user in USERS[:6]:
            nodes[0].run("user", "values", user, "--set", "site/moves", stdin=user)
        with contextlib.ExitStack() as stack:
            idlers = [open_inbox(nodes[0], user)[0] for user in USERS]
            for client in idlers:
                stack.callback(close, client)
                client.send(b"wait IDLE\r\n")
            home = form(nodes)
            self.assertIs(home, nodes[0])
            self.assert_even(home, range(1, 6))
            self.await_trash(nodes)
            ledger.await_progress()
            ledger.stop()
            # Their sessions have lasted through all moves, and they hear of mail at once.
            self.send(home, USERS, "for those who wait")
            for client, user in zip(idlers, USERS):
                wait_until(lambda user=user: "for those who wait" in self.inbox(home, user), "the mail", PATIENCE)
                news = f"* {len(self.inbox(home, user))} EXISTS".encode()
                client.sock.settimeout(10)
                self.assertIn(news, (line.strip() for line in iter(client.readline, b"")))
        self.assertEqual(ledger.refusals, [])
        self.assertEqual(ledger.faults(home), [])
        for user in USERS[:6]:
            self.assertEqual(nodes[4].run("user", "values", user, "--get", "site/moves").stdout, user)
        self.assertEqual([line for node in nodes for line in node.log().splitlines() if " error " in line], [])
        # The last ones have calls that nobody is left to commit.
        ledger.start()
        ledger.await_progress(1)
        self.assertEqual([node.stop() for node in reversed(nodes)], [0] * len(nodes))


if __name__ == "__main__":
    run_cluster_tests()
