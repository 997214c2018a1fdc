"""Who leads the partitions, how many there are, and what distance between nodes costs."""

import functools
import itertools
import os
import shutil
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import message, wait_until
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import DEFAULT_PARTITIONS, await_fronts, form, settle
from delayed_link import delayed_link

ROUND_TRIP = 0.2  # The far replica is then always behind.
USERS = [f"user{number}@example.test" for number in range(40)]


def leads(node):
    return [row.get("leads", 0) for row in node.call("cluster.status")["nodes"]]


class LayoutTest(ClusterCase):
    def test_three_nodes_lead_by_their_weights_and_get_their_share_back(self):
        self.partitions = DEFAULT_PARTITIONS
        nodes = self.make_nodes(3)
        home = form(nodes)
        # The coordinator also leads partition 0 and the four of the queue.
        wait_until(lambda: leads(home) == [85 + 5, 85, 85], "equal shares", PATIENCE)
        ledger = self.start_clients(nodes)
        home.ask("weight", "2", "300")
        wait_until(lambda: leads(home) == [51 + 5, 153, 51], "the new shares", PATIENCE)
        self.kill(nodes[1], self.without(nodes, nodes[1]))
        wait_until(lambda: sum(leads(home)) == 260, "new leaders", PATIENCE)
        nodes[1].start()
        wait_until(lambda: leads(home) == [51 + 5, 153, 51], "the shares as before", PATIENCE)
        self.assert_kept(ledger, home)

    def with_distant_node(self):
        far_address = self.enterContext(delayed_link(f"{self.network}.3", self.ports["cluster"], ROUND_TRIP))
        nodes = [self.make_node(1, more='zone = "near"'), self.make_node(2, more='zone = "near"'),
                 far := self.make_node(3, more=f'zone = "far"\naddresses = ["{far_address}"]')]
        home = form(nodes)
        wait_until(lambda: leads(home)[2] == 0 and sum(leads(home)) == self.partitions + 4, "leaders in the near zone", PATIENCE)
        await_fronts([far])
        return home, far

    def test_a_distant_node_leads_nothing_and_needs_few_round_trips(self):
        home, far = self.with_distant_node()
        large = message("large", body=("x" * 998 + "\r\n") * 10_000)
        with smtplib.SMTP(far.ip, far.ports["smtp"], "client.test", PATIENCE) as client:
            wait_until(lambda: self.rpcs_of(far, lambda: client.sendmail("you@example.org", BOB, large)) < 25, "few RPCs", PATIENCE)
        self.check_one_round_trip_a_command(home, far)
        self.check_that_a_follower_shows_the_latest(home, far)

    def rpcs_of(self, node, action):
        """An upper bound, because the node also renews its lease: callers repeat the action until one attempt proves their limit."""
        before = self.metric(node, "posthorn_cluster_rpcs_total")
        action()
        return self.metric(node, "posthorn_cluster_rpcs_total") - before

    def log_in(self, node, account):
        client, _ = open_inbox(node, account)
        self.addCleanup(close, client)
        return client

    def check_one_round_trip_a_command(self, home, far):
        near, reader, owner = self.log_in(home, ALICE), self.log_in(far, ALICE), self.log_in(home, BOB)
        near.close()
        near.create("Other")
        owner.setacl("INBOX", ALICE, "lrs")
        numbers = itertools.count()

        def check(*words):
            """Each try follows a new mail at once, of which the far replica has not been told that it is committed."""
            def attempt():
                near.append("INBOX", None, None, message(f"mail {next(numbers)}").encode())
                if words[0] == "DELETE":
                    reader.create(words[1])
                if words[0] == "CREATE":
                    near.delete(words[1])
                if words[0] in ("FETCH", "MOVE"):
                    reader.noop()
                    near.append("Other", None, None, message("aside").encode())
                send = {"APPEND": reader.append, "SELECT": reader.select}.get(words[0], functools.partial(reader.xatom, words[0]))
                return self.rpcs_of(far, lambda: self.assertEqual(send(*words[1:])[0], "OK"))
            wait_until(lambda: attempt() == 1, f"{words[:3]} with one RPC", PATIENCE)

        for command in (("NOOP",), ("SELECT", "INBOX"), ("FETCH", "*", "(FLAGS BODY.PEEK[])"), ("FETCH", "*", "BODY[]"),
                        ("SEARCH", "UNSEEN"), ("SEARCH", "TEXT", "mail"), ("STORE", "1", "+FLAGS", r"(\Deleted)"), ("EXPUNGE",),
                        ("COPY", "1", "Other"), ("MOVE", "1", "Other"), ("APPEND", "INBOX", None, None, message("appended").encode()),
                        ("STATUS", "Other", "(MESSAGES RECENT DELETED)"), ("LIST", '""', "IN*", "RETURN (STATUS (RECENT UNSEEN))"),
                        ("CREATE", "Other/Sub"), ("DELETE", "Brief"), ("GETQUOTAROOT", "INBOX")):
            check(*command)
        self.assertEqual(reader.select(f'"Other Users/{BOB}/INBOX"')[0], "OK")
        check("FETCH", "1", "(FLAGS BODY.PEEK[HEADER])")

    def check_that_a_follower_shows_the_latest(self, home, far):
        writer, reader = self.log_in(home, ALICE), self.log_in(far, ALICE)
        for number in range(3):
            writer.store("1", "FLAGS", f"(mark{number})")
            self.assertIn(f"mark{number}".encode(), reader.fetch("1", "FLAGS")[1][-1])

        # The far replica still has the name for the mailbox that has just been renamed.
        large = message("large", body=("x" * 998 + "\r\n") * 600).encode()
        changes = (lambda: reader.copy("1", "Box"), lambda: reader.append("Box", None, None, large), lambda: reader.delete("Box"))
        writer.create("Box")
        for number, change in enumerate(changes):
            reader.noop()
            reader.status("Box", "(MESSAGES)")
            writer.rename("Box", f"Old{number}")
            writer.create("Box")
            self.assertEqual(change()[0], "OK")
            self.assertIn(b"(MESSAGES %d)" % min(number, 1), writer.status(f"Old{number}", "(MESSAGES)")[1][0])
        self.assertIn(b"TRYCREATE", reader.copy("1", "Box")[1][0])

        # A message is recent for the first session that is told of it. A refused APPEND tells of none.
        for first, second in ((reader, writer), (writer, reader)):
            self.send(home, ALICE, "new")
            self.assertEqual(first.append("Nowhere", None, None, message("refused").encode())[0], "NO")
            wait_until(lambda: first.noop() and first.search(None, "RECENT", "UNSEEN", "SUBJECT", "new")[1] != [b""], "the mail", PATIENCE)
            second.noop()
            self.assertNotIn(b"Recent", second.fetch("*", "FLAGS")[1][0])
            first.store("*", "+FLAGS", r"(\Seen)")

    def check_partitions(self, count):
        self.partitions = DEFAULT_PARTITIONS
        nodes = self.make_nodes(3)
        first = nodes[0]
        first.add_accounts(USERS[:20])
        self.send(first, USERS[0], "before")
        first.ask("init", "--partitions", str(count))
        home = form(nodes, 600)
        wait_until(lambda: sum(leads(home)) == count + 4, "a leader for each partition", PATIENCE)
        home.add_accounts(USERS[20:])
        await_fronts(self.without(nodes, home))
        for account in USERS:
            self.send(nodes[1], account, "after")

        backup = os.path.join(self.folder, "backup")
        nodes[1].run("backup", backup)
        for account in (USERS[1], USERS[-1]):
            home.run("user", "remove", account, "--yes", "--purge")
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
        self.partitions = DEFAULT_PARTITIONS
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
