"""Zones, `cluster check`, maintenance, and the membership commands that are refused. Their rules are tested in
src/cluster/member/placement_test.cc."""

import base64
import os
import random
import smtplib
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import POSTHORN, wait_until
from storage.packing import await_packed

# tools/ is on the path by posthorn_node.
from cluster_nodes import form, map_voters, partition_of, settle

USERS = [f"user{number}@example.test" for number in range(6)]


def row_of(node, number):
    return next(row for row in node.call("cluster.status")["nodes"] if row["node"] == number)


def fatal(node):
    """The zones and nodes whose loss the cluster would not survive."""
    return [loss.get("zone", loss["nodes"][0]) for loss in node.call("cluster.check")["losses"] if not loss["survives"]]


def site_voters(node):
    return node.call("cluster.map")["partitions"][0]["copies"]


class ZonesTest(ClusterCase):
    def make_site(self, zones, more="", **keys):
        """The first three nodes form a cluster before the others join."""
        nodes = [self.make_node(number, more=f'zone = "{zone}"\n{more}', **keys) for number, zone in enumerate(zones, 1)]
        nodes[0].add_accounts(USERS)
        form(nodes[:3])
        form(nodes)
        return nodes

    def store_files(self, node, size, is_shared):
        """Sends `size` bytes of attachments to one account of each partition but the first."""
        accounts = {partition_of(name, self.partitions): name for name in (f"owner{k}@example.test" for k in range(2000))}
        del accounts[0]
        node.add_accounts(accounts.values())
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            def is_taken(to, text):
                try:
                    return not client.sendmail("you@example.org", to, text)
                except (smtplib.SMTPResponseException, smtplib.SMTPRecipientsRefused):
                    return False
            for to in [list(accounts.values())] if is_shared else accounts.values():
                for k in range(size // 250_000):
                    file = base64.encodebytes(random.Random(f"{k}{to}").randbytes(250_000)).decode()
                    text = f"Subject: {k}\nMIME-Version: 1.0\nContent-Type: image/png\nContent-Transfer-Encoding: base64\n\n{file}"
                    wait_until(lambda: is_taken(to, text), "room", PATIENCE)

    def test_mail_goes_on_when_the_rack_that_joined_first_is_lost(self):
        nodes = self.make_site("aabbcc")
        last = nodes[-1]
        wait_until(lambda: not fatal(last) and len(map_voters(last.call("cluster.status"))) == 5, "spread voters", PATIENCE)
        self.assertEqual(len(site_voters(last)), 5)
        self.assertRegex(last.run("cluster", "check").stdout, r'zone "a" \(1, 2\) +mail goes on +0 of \d+ +yes')
        ledger = self.start_clients(nodes[2:], USERS, pause=0.2)
        for node in nodes[:2]:
            self.kill(node, nodes[2:])
        self.assert_kept(ledger, last)

        self.assertEqual(self.metric(last, 'posthorn_cluster_fatal_losses{kind="node"}'), 4)
        self.assertIn("would not survive the loss of node 3, 4, 5 or 6", last.run("status", check=False).stdout)
        for command in (["remove", "3", "--yes"], ["drain", "3"], ["maintenance", "3", "--for", "1h"]):
            self.refuses(last, "is down", *command)
        (learner,) = {3, 4, 5, 6} - set(site_voters(last))
        accounts = [*USERS, "alice@example.test", "bob@example.test"]
        # Partition 0 does without this node, so only the accounts with a replica there would stop.
        expected = sum(learner in last.copies_of(account) for account in accounts)

        def stopped():
            losses = last.call("cluster.check")["losses"]
            return losses[learner - 1]["accounts_stopped"], losses[-1]["accounts_stopped"]
        wait_until(lambda: stopped() == (expected, len(accounts)), "the numbers of accounts", PATIENCE)

    def test_of_two_sites_the_preferred_one_goes_on_alone(self):
        nodes = self.make_site(["north", "north", "south", "south"])
        south = nodes[3]
        self.assertIn("two zones cannot both be survivable", south.run("cluster", "status").stdout)
        self.refuses(south, '"north", "south"', "prefer", "west")
        self.assertIn("can lose the last acknowledged mail", south.run("cluster", "prefer", "south").stderr)
        wait_until(lambda: fatal(south) == ["south"], "all quorums in the south", PATIENCE)
        settle(nodes)
        self.assertTrue(all({1, 2} & set(row["copies"]) for row in south.call("cluster.map")["partitions"]))
        ledger = self.start_clients(nodes[2:], USERS, pause=0.2)
        for node in nodes[:2]:
            self.kill(node, nodes[2:])
        self.assert_kept(ledger, south)

    def test_a_node_in_maintenance_keeps_its_mail_until_the_time_is_over(self):
        first, *others = nodes = self.make_site([""] * 4, more="lost_after = 5")
        other = others[0]
        self.store_files(other, 1_500_000, is_shared=False)
        settle(nodes)
        # What the node packs after its restart would count as written.
        await_packed(first)
        placement = other.call("cluster.map")["partitions"]
        self.assertIn("Node 1 can be stopped", other.run("cluster", "maintenance", "1", "--for", "1h").stdout)
        self.assertEqual(row_of(other, 1)["leads"], 0)
        self.refuses(other, "node 1 is in maintenance", "maintenance", "2", "--for", "1h")
        first.stop()
        for user in USERS:
            self.send(other, user, "meanwhile")
        wait_until(lambda: row_of(other, 1)["silent_seconds"] >= 7, "more than cluster.lost_after", PATIENCE)
        first.start()
        wait_until(lambda: all(row_of(node, 1)["silent_seconds"] < 2 for node in others), "that all hear node 1", PATIENCE)
        other.ask("resume", "1")
        settle(nodes)
        wait_until(lambda: row_of(other, 1)["leads"] > 0, "its leaderships", PATIENCE)
        self.assertEqual(other.call("cluster.map")["partitions"], placement)
        volume = first.call("status")["volume"]
        self.assertLess(volume["bytes_written"], volume["live_bytes"] / 2, "it has got more than it had missed")
        self.assertEqual([list(self.inbox(first, user)) for user in USERS], [["meanwhile"]] * len(USERS))

        began = time.monotonic()
        other.call("cluster.maintenance", node=1, seconds=6)
        first.stop()
        wait_until(lambda: other.call("cluster.map")["partitions"] != placement, "new places for its replicas", PATIENCE)
        self.assertGreater(time.monotonic() - began, 9.5, "cluster.lost_after must count from the end of the maintenance")
        wait_until(lambda: row_of(other, 1).get("votes", 0) == 0, "that its replicas are rebuilt", PATIENCE)

    def test_a_removal_that_would_fill_the_others_is_refused(self):
        first, *_ = nodes = [*self.make_nodes(3, volume_size="256MiB"), self.make_node(4, volume_size="64MiB")]
        form(nodes)
        self.store_files(first, 6_000_000, is_shared=False)
        # The forecast can say "no_room" early, by the encoded size of some partitions, and take that back when their stored
        # size is known. Once all have a size, it is too much even if each leader has measured one of them half written.
        wait_until(lambda: sum(row["bytes"] > 6e6 for row in first.call("cluster.map")["loads"]) >= 15, "all sizes", PATIENCE)
        wait_until(lambda: first.call("cluster.check")["losses"][2]["rebuild"] == "no_room", "the forecast", PATIENCE)
        self.assertIn("no room to rebuild", first.run("cluster", "status").stdout)
        self.assertGreater(self.metric(first, 'posthorn_cluster_losses_without_room{kind="node"}'), 0)
        self.refuses(first, "no room", "remove", "3", "--yes")
        first.call("cluster.drain", node=3, force=True)
        wait_until(lambda: "has room" in "".join(first.call("cluster.status")["blocked"]), "blocked moves", PATIENCE)
        wait_until(lambda: "should move (a node is to leave)" in first.run("cluster", "plan").stdout, "the plan", PATIENCE)

    def test_shared_attachments_count_once(self):
        first, *_ = self.make_site([""] * 4, volume_size="64MiB")
        self.store_files(first, 15_000_000, is_shared=True)
        wait_until(lambda: sum(row["bytes"] for row in first.call("cluster.map")["loads"]) > 150e6, "the quotas", PATIENCE)
        wait_until(lambda: all(loss["rebuild"] == "fits" for loss in first.call("cluster.check")["losses"]), "the footprints", PATIENCE)

    def test_a_node_that_is_too_small_joins_only_by_force(self):
        first, small = self.make_node(1), self.make_node(2, volume_size="64MiB")
        form([first])
        self.store_files(first, 4_000_000, is_shared=False)
        command = ("join", first.cluster_address, "--token", first.call("cluster.token")["token"])
        self.refuses(small, "larger volume.size", *command)
        self.assertEqual(small.ask(*command, "--force")["node"], 2)

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_the_voters_stay_spread_while_the_nodes_are_upgraded(self):
        nodes = self.make_site("aabbc", program=(OLDER,))
        nodes.append(new := self.make_node(6, more='zone = "c"'))
        form(nodes)
        wait_until(lambda: not fatal(new) and len(site_voters(new)) == 5, "spread voters", PATIENCE)
        ledger = self.start_clients([new], USERS, pause=0.3)
        for node in reversed(nodes[:5]):
            node.stop()
            node.program = (POSTHORN,)
            node.start()
            settle(nodes)
        wait_until(lambda: not fatal(new) and len(site_voters(new)) == 5, "spread voters", PATIENCE)
        self.assert_kept(ledger, new)


if __name__ == "__main__":
    run_cluster_tests()
