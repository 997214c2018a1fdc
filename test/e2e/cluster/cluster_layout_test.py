"""Who leads the partitions, how many there are, and what distance between nodes costs."""

import itertools
import os
import shutil
import smtplib
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import message, wait_until
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import await_fronts, form, settle
from delayed_link import delayed_link

ROUND_TRIP = 0.2  # Long enough for the machine's own delays not to count.
USERS = [f"user{number}@example.test" for number in range(40)]


def leads(node):
    return [row.get("leads", 0) for row in node.call("cluster.status")["nodes"]]


def round_trips_of(action):
    began = time.monotonic()
    action()
    return (time.monotonic() - began) / ROUND_TRIP


class LayoutTest(ClusterCase):
    def test_three_nodes_lead_by_their_weights_and_get_their_share_back(self):
        nodes = self.make_nodes(3)
        home = form(nodes)
        # The coordinator also leads partition 0 and the four of the queue.
        self.assertEqual(leads(home), [85 + 5, 85, 85])
        ledger = self.start_clients(nodes)
        home.ask("weight", "2", "300")
        wait_until(lambda: leads(home) == [51 + 5, 153, 51], "the new shares", PATIENCE)
        self.kill(nodes[1], self.without(nodes, nodes[1]))
        wait_until(lambda: sum(leads(home)) == 260, "new leaders", PATIENCE)
        nodes[1].start()
        wait_until(lambda: leads(home) == [51 + 5, 153, 51], "the shares as before", PATIENCE)
        self.assert_kept(ledger, home)

    def test_a_distant_node_leads_nothing_and_needs_few_round_trips(self):
        far_address = self.enterContext(delayed_link(f"{self.network}.3", self.ports["cluster"], ROUND_TRIP))
        nodes = [self.make_node(1, more='zone = "near"'), self.make_node(2, more='zone = "near"'),
                 far := self.make_node(3, more=f'zone = "far"\naddresses = ["{far_address}"]')]
        home = form(nodes)
        wait_until(lambda: leads(home)[2] == 0 and sum(leads(home)) == 260, "leaders in the near zone", PATIENCE)
        await_fronts([far])

        # 25 round trips are 2 s at 80 ms.
        large = message("large", body=("x" * 998 + "\r\n") * 10_000)
        with smtplib.SMTP(far.ip, far.ports["smtp"], "client.test", PATIENCE) as client:
            self.assertLess(min(round_trips_of(lambda: client.sendmail("you@example.org", BOB, large)) for _ in range(2)), 25)
        self.send(home, ALICE, "small")
        reader, _ = open_inbox(far, ALICE)
        self.addCleanup(close, reader)
        wait_until(lambda: reader.noop() and reader.search(None, "ALL")[1] == [b"1"], "the mail", PATIENCE)
        for command in (lambda: reader.fetch("1", "(FLAGS BODY.PEEK[])"), lambda: reader.search(None, "UNSEEN")):
            wait_until(lambda: round_trips_of(command) < 1.9, "a command with one round trip", 20)
        flags = itertools.count()
        wait_until(lambda: round_trips_of(lambda: reader.store("1", "FLAGS", f"(own{next(flags)})")) < 1.9, "a STORE with one", 20)

        def expunge():
            reader.append("INBOX", r"(\Deleted)", None, message("brief").encode())
            return round_trips_of(lambda: self.assertEqual(len(reader.expunge()[1]), 1))
        wait_until(lambda: expunge() < 1.9, "an EXPUNGE with one", 20)

        # The own replica hears of a change later than a client can.
        writer, _ = open_inbox(home, ALICE)
        self.addCleanup(close, writer)
        for number in range(3):
            writer.store("1", "FLAGS", f"(mark{number})")
            self.assertIn(f"mark{number}".encode(), reader.fetch("1", "FLAGS")[1][-1])

    def check_partitions(self, count):
        nodes = self.make_nodes(3)
        first = nodes[0]
        first.add_accounts(USERS[:20])
        self.send(first, USERS[0], "before")
        first.ask("init", "--partitions", str(count))
        home = form(nodes, 600)
        self.assertEqual(sum(leads(home)), count + 4)
        home.add_accounts(USERS[20:])
        await_fronts(self.without(nodes, home))
        for account in USERS:
            self.send(nodes[1], account, "after")

        backup = os.path.join(self.folder, "backup")
        nodes[1].run("backup", backup)
        for account in (USERS[1], USERS[-1]):
            home.run("user", "remove", account, "--yes")
            nodes[2].run("restore", backup, "--account", account)

        # One node loses its volume, and all start again.
        for node in nodes:
            node.stop()
        os.remove(os.path.join(nodes[2].folder, "volume.mffs"))
        shutil.rmtree(os.path.join(nodes[2].folder, "index"))
        for node in nodes:
            node.start()
        settle(nodes, 600)
        self.assertEqual([list(self.inbox(nodes[2], account)) for account in USERS], [["before", "after"]] + [["after"]] * 39)

    def test_the_number_of_partitions_can_be_chosen_and_accounts_stay_where_they_are(self):
        self.check_partitions(500)

    @long_test
    def test_4096_partitions(self):
        self.check_partitions(4096)

    def test_only_an_unused_node_can_get_fewer_partitions(self):
        first, second, third = self.make_nodes(3, volume_size="128MiB")
        for count in ("15", "4097", "many"):
            self.refuses(first, "--partitions", "init", "--partitions", count)
        self.refuses(first, "it can only get more", "init", "--partitions", "16")
        second.ask("init", "--partitions", "16")
        home = form([second, third])
        self.assertEqual(leads(home), [16 + 4, 0])
        home.add_accounts(USERS[:1])
        self.send(third, USERS[0], "hello")
        self.assertEqual(list(self.inbox(third, USERS[0])), ["hello"])


if __name__ == "__main__":
    run_cluster_tests()
