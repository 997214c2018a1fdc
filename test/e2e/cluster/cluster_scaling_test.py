"""Of more than three real nodes each has a part of the mail. Clients notice neither where theirs lies nor that it moves."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import shutil
import smtplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from cluster.spread_case import QUEUE_PARTITIONS, USERS, SpreadCase
from fixtures.cluster_case import ALICE, PATIENCE, SITE_PARTITIONS, run_cluster_tests
from fixtures.full_volume import heavy_mail
from fixtures.posthorn_node import message, wait_until
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import await_fronts, form, map_voters, settle

LARGE = "A line of a mail.\r\n" * 60_000


class SpreadTest(SpreadCase):
    @long_test
    def test_nothing_is_lost_whichever_node_dies_hangs_or_stops(self):
        nodes = self.make_cluster(5)
        ledger = self.start_users(nodes)

        def go_on_without(victim, end):
            ledger.nodes = self.without(nodes, victim)
            ledger.await_progress(2)
            end()
            ledger.await_progress(2)
            victim.start()

        other = self.without(nodes, settle(nodes))[-1]
        go_on_without(other, other.stop)
        self.assertEqual(ledger.refusals, [])
        other = self.without(nodes, settle(nodes))[-2]
        go_on_without(other, other.kill)
        for end in ("kill", "stop"):
            home = settle(nodes)
            go_on_without(home, getattr(home, end))
        other = self.without(nodes, settle(nodes))[0]
        ledger.nodes = self.without(nodes, other)
        ledger.await_progress(2)
        with self.frozen(other):
            ledger.await_progress(2)
        ledger.nodes = [settle(nodes)]
        ledger.await_progress(2)
        for node in nodes:
            node.kill()
        for node in nodes:
            node.start()
        self.assert_kept(ledger, settle(nodes))

    def test_commands_quotas_and_large_mail_reach_each_mailbox(self):
        nodes = self.make_cluster(5)
        home = settle(nodes)
        anywhere = self.without(nodes, home)[-1]
        await_fronts([anywhere])
        maildir = os.path.join(self.folder, "Maildir")
        self.send(home, ALICE, "imported")
        self.await_queue(home, ALICE)
        anywhere.run("export", "maildir", ALICE, maildir)
        with smtplib.SMTP(anywhere.ip, anywhere.ports["smtp"], "client.test") as client:
            for user in USERS:
                anywhere.run("import", "maildir", user, maildir)
                client.sendmail("you@example.org", user, message("large", body=LARGE))
                self.await_queue(home, user)
                anywhere.run("user", "quota", user, "--mails", "2")
                self.await_refusal(anywhere, user)
                with self.assertRaises(smtplib.SMTPRecipientsRefused):
                    client.sendmail("you@example.org", user, message("too much"))
        listed = [json.loads(line) for line in anywhere.run("user", "list", "--json").stdout.splitlines()]
        self.assertEqual({row["address"]: row["mails"] for row in listed if row["address"] in USERS},
                         dict.fromkeys(USERS, 2))
        self.assertEqual([row["address"] for row in listed], sorted(row["address"] for row in listed))
        for user in USERS:
            client, _ = open_inbox(anywhere, user)
            self.addCleanup(close, client)
            self.assertTrue(client.fetch("2", "BODY[TEXT]")[1][0][1].decode().startswith(LARGE))
            (traced,) = anywhere.run("trace", "--to", user, "--json").stdout.splitlines()
            self.assertIn('"subject":', traced)
            anywhere.run("user", "remove", user, "--yes")
            self.await_refusal(anywhere, user, 550)

    @long_test
    def test_nodes_are_drained_removed_and_replaced(self):
        first, second, third, fourth = nodes = self.make_cluster(4)
        ledger = self.start_users([second, third])

        self.assertNotEqual(first.ask("drain", "1")["serves_clients"], 1)
        self.assertEqual({key: self.rows(second)[1][key] for key in ("copies", "votes", "leads")},
                         {"copies": SITE_PARTITIONS, "votes": 0, "leads": 0})
        # It gets copies of partitions whose old ones lie in its trash.
        self.assertIn("Node 1 is active", second.run("cluster", "undrain", "1").stdout)
        self.assert_even(settle(nodes), range(1, 5))

        self.refuses(first, "1000", "weight", "4", "0")
        self.refuses(first, "no node 9", "weight", "9", "50")
        self.assertIn("Node 4 has the weight 80", second.run("cluster", "weight", "4", "80").stdout)
        rows = self.rows(settle(nodes))
        self.assertAlmostEqual(rows[4]["copies"] / rows[2]["copies"], 0.8, delta=0.06)

        # One that runs.
        self.refuses(fourth, "on another node", "remove", "4", "--yes")
        self.assertEqual([row["node"] for row in first.ask("remove", "4", "--yes")["nodes"]], [1, 2, 3])
        wait_until(lambda: "was removed" in json.dumps(fourth.call("cluster.status")), "that it is turned away", PATIENCE)
        fourth.stop()

        # One whose disk is lost comes back empty, at its address and under a new number.
        ledger.nodes = [second]
        ledger.await_progress(2)
        third.kill()
        third = self.make_node(3)
        third.join(first)
        first.ask("remove", "3", "--yes")
        settle([first, second, third])
        wait_until(lambda: {number: row["votes"] - first.call("cluster.status")["partitions"]["all"]
                            for number, row in self.rows(first).items()} == {1: 0, 2: 0, 5: 0},
                   "that all three vote in all partitions", PATIENCE)

        # One that has lost its volume alone gets it anew.
        first.kill()
        os.remove(os.path.join(first.folder, "volume.mffs"))
        shutil.rmtree(os.path.join(first.folder, "index"))
        first.start()
        settle([first, second, third])

        # Only those two are left, which have got all from others.
        ledger.nodes = [first, third]
        ledger.await_progress(2)
        second.kill()
        self.assert_kept(ledger, first)

    def add_account_at(self, node, numbers):
        """A new one of which those nodes have copies."""
        names = (f"at{min(numbers)}.{number}@example.test" for number in itertools.count())
        account = next(name for name in names if numbers <= set(node.copies_of(name)))
        node.add_accounts([account])
        return account

    @long_test
    def test_a_large_mailbox_moves_off_a_small_node(self):
        nodes = [*self.make_nodes(3), self.make_node(4, volume_size="128MiB")]
        home = form(nodes)

        account = self.add_account_at(home, {4})
        # More than a quarter of the small volume.
        subjects = [f"large {number}" for number in range(36)]
        with smtplib.SMTP(home.ip, home.ports["smtp"], "client.test", PATIENCE) as client:
            for subject in subjects:
                client.sendmail("you@example.org", account, heavy_mail(subject, len(LARGE)))
        wait_until(lambda: home.copies_of(account) == [1, 2, 3], "that it moves", PATIENCE)
        settle(nodes)
        self.assertEqual(home.copies_of(account), [1, 2, 3])
        self.assertCountEqual(self.inbox(home, account), subjects)

    @long_test
    def test_the_copies_of_a_lost_node_are_made_elsewhere(self):
        nodes = self.make_cluster(4, more="lost_after = 2")
        home = settle(nodes)
        lost = self.without(nodes, home)[0]
        others = self.without(nodes, lost)
        ledger = self.start_users(self.without(others, home))
        lost.kill()
        every = self.partitions + 4 + QUEUE_PARTITIONS * len(nodes)
        wait_until(lambda: all(self.rows(home)[node.number]["votes"] == every for node in others), "its copies", PATIENCE)
        settle(others)
        # With two of the first three gone.
        home.kill()
        ledger.await_progress()
        lost.start()
        self.assert_kept(ledger, settle(self.without(nodes, home)))

    def assert_mail_needs_no_map(self, nodes):
        """Of five nodes two are left."""
        left, lost = nodes[:2], nodes[2:]
        left[0].ask("drain", "5")  # Partition 0 then has three voters, and the map still five.
        account = self.add_account_at(left[0], {1, 2})
        wait_until(lambda: len(map_voters(left[0].call("cluster.status"))) == 5, "five voters", PATIENCE)
        for node in lost:
            self.kill(node, left)
        wait_until(lambda: not left[0].call("cluster.status")["map_leader"], "a map without a leader", PATIENCE)
        self.send(left[1], account, "without the map")
        self.assertEqual(set(self.inbox(left[1], account)), {"without the map"})
        for node in lost:
            node.start()
        settle(nodes).ask("undrain", "5")

    @long_test
    def test_of_five_two_go_on_without_the_map_and_three_when_they_are_forced(self):
        nodes = self.make_cluster(5)
        self.assert_mail_needs_no_map(nodes)
        home = settle(nodes)
        stranded = self.add_account_at(home, {4, 5})
        for user in (*USERS, stranded):
            self.send(home, user, "kept")
        known = {user: self.inbox(home, user) for user in USERS}
        settle(nodes)
        self.refuses(home, "still has a quorum", "force", "--yes")
        left, lost = nodes[:3], nodes[3:]
        for node in lost:
            self.kill(node, left)
        wait_until(lambda: "no leader" in home.run("cluster", "status").stdout, "a warning", PATIENCE)
        # Who has lost nothing is served meanwhile. Of the other partitions nobody knows whether they have such an account.
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(len(USERS)))
        wait_until(lambda: set(pool.map(lambda user: self.answer_to(home, "no" + user), USERS)) == {550, 451}, "both answers", PATIENCE)
        # A node that still leads finds out by a mail. That one is in doubt, and gets 451 however often it comes.
        with contextlib.suppress(OSError), smtplib.SMTP(home.ip, home.ports["smtp"], "client.test", PATIENCE) as client:
            client.sendmail("you@example.org", stranded, message("in doubt"))
        # For those that this node has heard of the queue takes the mail.
        self.send(home, stranded, "meanwhile")
        taken = set()
        for user in USERS:
            with contextlib.suppress(OSError), smtplib.SMTP(home.ip, home.ports["smtp"], "client.test", timeout=2) as client:
                client.sendmail("you@example.org", user, message("meanwhile"))
                taken.add(user)
        self.assertNotEqual(home.run("queue", "list", "--json").stdout, "")

        self.assertEqual([row["node"] for row in left[2].ask("force", "--yes")["nodes"]], [1, 2, 3])
        home = settle(left)

        def is_empty():
            home.run("queue", "flush")
            return not home.run("queue", "list", "--json").stdout
        wait_until(is_empty, "an empty queue", PATIENCE)
        before, known = known, {user: self.inbox(home, user) for user in USERS}
        self.assertEqual({user: {"kept": known[user]["kept"]} for user in USERS}, before)
        self.assertLessEqual(taken, {user for user in USERS if "meanwhile" in known[user]})
        self.assertEqual(set(self.inbox(home, stranded)) - {"in doubt"}, {"kept", "meanwhile"})

        # Of the partitions that only the three had no copy is left.
        sixth = self.make_node(6)
        seventh = self.make_node(7)
        form([*left, sixth, seventh])
        self.await_trash([*left, sixth, seventh])
        for node in left:
            self.kill(node, [sixth, seventh])
        self.refuses(sixth, "--begin-empty", "force", "--yes")
        sixth.ask("force", "--yes", "--begin-empty")
        listed = settle([sixth, seventh]).run("user", "list").stdout
        still_there = [user for user in USERS if user + " " in listed]
        self.assertGreater(len(still_there), len(USERS) // 2)
        self.assertEqual({user: self.inbox(sixth, user) for user in still_there},
                         {user: known[user] for user in still_there})

    def restore_accounts(self, nodes, known):
        """Each node's backup has all accounts, also those of which that node has no replica."""
        def ask(node, user):
            return nodes[1].run("restore", node.folder + ".backup", "--account", user).stdout
        user = next(user for user in USERS[1:] if nodes[0].number not in nodes[0].copies_of(user))
        nodes[2].run("user", "remove", user, "--yes", "--purge")
        self.assertIn("restored 1 mail (", ask(nodes[0], user))
        self.assertEqual(self.inbox(nodes[2], user), {"before all backups": known[user]})
        self.assertIn("nothing to restore", ask(nodes[3], user))

    def test_nodes_come_back_from_their_backups_one_or_all(self):
        nodes = self.make_cluster(4)
        self.await_trash(nodes)

        def restore(node):
            for name in set(os.listdir(node.folder)) - {"posthorn.toml"}:
                subprocess.run(["rm", "-r", os.path.join(node.folder, name)], check=True)
            self.assertIn("cluster force", node.run("restore", "--allow-newer-mail", node.folder + ".backup").stdout)
            node.start()

        for user in USERS:
            self.send(nodes[0], user, "before all backups")
        known = {user: self.inbox(nodes[0], user)["before all backups"] for user in USERS}
        for node in nodes:
            node.run("backup", node.folder + ".backup")
            self.send(nodes[0], ALICE, f"after backup {node.number}")
        self.restore_accounts(nodes, known)
        self.send(nodes[0], USERS[0], "in no backup")
        lost_uid = self.inbox(nodes[0], USERS[0])["in no backup"]
        nodes[2].kill()
        restore(nodes[2])
        settle(nodes)
        self.assertIn("in no backup", self.inbox(nodes[2], USERS[0]))

        for node in nodes:
            node.kill()
        for node in nodes:
            restore(node)
        wait_until(lambda: all(row["is_linked"] for row in self.rows(nodes[1]).values()), "all links", PATIENCE)
        self.assertEqual(nodes[1].ask("status")["serves_clients"], 0)
        wait_until(lambda: nodes[1].call("cluster.status")["needs_force"], "the advice to force", PATIENCE)
        self.assertNotIn("able to reach each other", nodes[1].run("cluster", "status").stdout)
        nodes[1].ask("force", "--yes")
        home = settle(nodes)
        self.assertEqual({user: self.inbox(home, user) for user in USERS},
                         {user: {"before all backups": uid} for user, uid in known.items()})
        self.assertIn("after backup 2", self.inbox(home), "the newest copy of each partition counts")
        self.send(home, USERS[0], "new")
        self.assertGreater(self.inbox(home, USERS[0])["new"], lost_uid)


if __name__ == "__main__":
    run_cluster_tests()
