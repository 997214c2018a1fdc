"""Disks of a cluster are slow: one of them, or all under a flood."""

import concurrent.futures
import itertools
import json
import os
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, ClusterCase, run_cluster_tests
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import await_log, message, wait_until
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_nodes import DEFAULT_PARTITIONS, await_fronts, form, settle

ACCOUNTS = [f"user{number}@example.test" for number in range(36)]
LARGE = ("x" * 998 + "\r\n") * 200
WRITTEN = "posthorn_volume_written_bytes_total"
KEYS = "[filter]\nenabled = false\n[limits]\nby_load = false"


class SlowTest(ClusterCase):
    partitions = DEFAULT_PARTITIONS  # The number of Raft groups is part of the load on a disk.

    @staticmethod
    def flood(home):
        """A large mail to each account, all at once. Raises what refuses one."""
        def send(account):
            with smtplib.SMTP(home.ip, home.ports["smtp"], "client.test", PATIENCE) as client:
                client.sendmail("you@example.org", account, message("large", body=LARGE))
        with concurrent.futures.ThreadPoolExecutor(len(ACCOUNTS)) as pool:
            list(pool.map(send, ACCOUNTS))

    def form_with(self, *speeds):
        """Bytes a second of each disk; 0: no limit. Nothing is packed: that would shrink the backlog of a slow disk."""
        nodes = [self.make_node(number, "256MiB", volume=f"bytes_per_second = {speed}\npack = false", more=KEYS)
                 for number, speed in enumerate(speeds, 1)]
        form(nodes).add_accounts(ACCOUNTS)
        return nodes

    def count(self, what, nodes):
        return [self.metric(node, f"posthorn_cluster_{what}_total") for node in nodes]

    def test_one_slow_disk_holds_up_no_mail_and_gets_all_later(self):
        speed = 256 << 10
        home, other, slow = nodes = self.form_with(0, 0, speed)
        ledger = self.start_clients([home, other])
        before = self.metric(slow, WRITTEN)
        self.flood(home)
        ledger.await_progress()
        self.assertLess(self.metric(slow, WRITTEN) - before, len(ACCOUNTS) * len(LARGE), "the mail waited for the slow disk")
        slow.kill()
        self.edit(slow, f"bytes_per_second = {speed}", "")
        slow.start()
        settle(nodes)
        self.kill(home, [other, slow])
        self.assert_kept(ledger, slow)
        self.assertEqual(list(self.inbox(slow, ACCOUNTS[-1])), ["large"])

    @long_test
    def test_one_slow_disk_does_not_slow_partitions_without_a_copy_there(self):
        speed = 128 << 10
        *quick, slow = nodes = self.form_with(0, 0, 0, 0)
        home = settle(nodes)

        def leads():
            return [row["leads"] for row in home.call("cluster.status")["nodes"]]
        partitions = sum(leads())
        slow.stop()
        self.edit(slow, "bytes_per_second = 0", f"bytes_per_second = {speed}")
        slow.start()
        await_fronts(self.without(nodes, home))
        # A partition that is just being handed to a flooded disk has no leader until that has written its vote.
        wait_until(lambda: sum(now := leads()) == partitions and max(now) - min(now) <= 8 or "cluster_disk_slow" in slow.log(),
                   "its share of the leaders", PATIENCE)
        apart = [account for account in ACCOUNTS if slow.number not in home.copies_of(account)]
        backlog = (len(ACCOUNTS) - len(apart)) * len(LARGE) / speed
        self.assertGreater(backlog, 20, "seconds")
        self.flood(quick[0])

        before = self.metric(slow, WRITTEN)
        for node, account in zip(itertools.cycle(quick), apart):
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
                client.sendmail("you@example.org", account, message("apart", body=LARGE))
        self.assertLess(self.metric(slow, WRITTEN) - before, len(apart) * len(LARGE), "the mail went at the pace of the slow disk")
        for account in apart:
            self.assertCountEqual(self.inbox(home, account), ["large", "apart"])
        await_log(slow, "cluster_disk_slow")

    @long_test
    def test_writes_that_wait_longer_than_an_election_cost_no_lead(self):
        home, *_ = nodes = self.form_with(1 << 20, 1 << 20, 1 << 20)
        ledger = self.start_clients([home])
        elections = self.count("elections", nodes)
        self.flood(home)
        self.assert_kept(ledger, home)
        self.assertEqual(ledger.refusals, [])
        self.assertEqual(self.count("elections", nodes), elections)

    @long_test
    def test_many_small_mails_at_all_nodes_are_stored_once_while_the_disks_are_behind(self):
        nodes = self.form_with(*[1 << 20] * 4)
        home = settle(nodes)
        accounts = [f"many{number}@example.test" for number in range(160)]
        home.add_accounts(accounts)

        def send(node, account):
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
                for number in range(4):
                    client.sendmail("you@example.org", account, message(str(number), body=LARGE[:4000]))

        with concurrent.futures.ThreadPoolExecutor(len(accounts)) as pool:
            list(pool.map(send, itertools.cycle(nodes), accounts))
        wait_until(lambda: queue_is_empty(home), "an empty queue", PATIENCE)
        rows = map(json.loads, home.run("user", "list", "--json").stdout.splitlines())
        self.assertEqual({row["address"]: row["mails"] for row in rows if row["mails"]}, dict.fromkeys(accounts, 4))


if __name__ == "__main__":
    run_cluster_tests()
