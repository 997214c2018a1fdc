"""What the tests of clusters with more than three nodes share: users at every node, and checks of how the partitions are spread."""

import smtplib

from fixtures.cluster_case import PATIENCE, SITE_PARTITIONS, ClusterCase
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import DEFAULT_PARTITIONS, form

# Enough that each node leads some of them.
USERS = [f"user{number}@example.test" for number in range(12)]
QUEUE_PARTITIONS = 4  # Of each node.


class SpreadCase(ClusterCase):
    partitions = DEFAULT_PARTITIONS  # With 16, USERS would share six partitions, too few for five nodes.

    def make_cluster(self, count, formed=None, **keys):
        nodes = self.make_nodes(count, **keys)
        nodes[0].add_accounts(USERS)
        form(nodes[:formed])
        return nodes

    def start_users(self, nodes):
        return self.start_clients(nodes, USERS, pause=0.3)

    @staticmethod
    def rows(node):
        return {row["node"]: row for row in node.call("cluster.status")["nodes"]}

    @staticmethod
    def answer_to(node, recipient):
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            client.ehlo()
            client.mail("you@example.org")
            return client.rcpt(recipient)[0]

    def await_refusal(self, node, recipient, code=452):
        """A front hears of a change a moment after the command's end, and sooner than it would ask again by itself."""
        wait_until(lambda: self.answer_to(node, recipient) == code, f"{code} for {recipient}", 3)

    @staticmethod
    def await_trash(nodes):
        """Until each has left what its group does without."""
        def has_left(node):
            status = node.call("cluster.status")
            own = next(row for row in status["nodes"] if row["is_this_node"])
            return status["partitions"]["here"] == own.get("should_have")
        wait_until(lambda: all(has_left(node) for node in nodes), "that copies are given up", PATIENCE)

    def assert_even(self, node, numbers):
        rows = self.rows(node)
        share = (255 + QUEUE_PARTITIONS * len(numbers)) * 3 / len(numbers)
        for number in numbers:
            self.assertAlmostEqual(rows[number]["copies"] - SITE_PARTITIONS, share, delta=0.06 * share)
            self.assertGreater(rows[number]["leads"], 5)
