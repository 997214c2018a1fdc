"""Of more than three real nodes each has a queue of its own. Operators see one queue, and other servers get each mail once."""

import json
import os
import smtplib
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.outgoing_mail import queued_mails
from fixtures.posthorn_node import POSTHORN, avoid_midnight, message, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, await_fronts, form, settle

LARGE = "A line of a mail.\r\n" * 60_000


def queue_of(mail):
    """0 is the site's."""
    return (int(mail["id"].split("-")[0], 16) - (1 << 31)) // 4


def logged(node, *words):
    return sum(all(word in line for word in words) for line in node.log().splitlines())


class QueueTest(ClusterCase):
    def setUp(self):
        super().setUp()
        self.remote = self.enterContext(RemoteServer())
        aliases = os.path.join(self.folder, "aliases")
        with open(aliases, "w") as file:
            file.write("away: bob@far.test\n")
        routes = [f"{domain} smtp:127.0.0.1:{self.remote.port}" for domain in ("remote.test", "far.test")]
        self.keys = {"mail": f'relay_domains = ["remote.test"]\nalias_files = ["{aliases}"]',
                     "more": f"[deliver]\nroutes = {json.dumps(routes)}"}

    def make_cluster(self, count, **keys):
        nodes = self.make_nodes(count, **self.keys, **keys)
        await_fronts(self.without(nodes, form(nodes)))
        return nodes

    def let_remote(self, behaviour):
        if behaviour != self.remote.behaviour:
            self.remote.behaviour = behaviour
            self.remote.hang_up()

    def await_empty(self, node):
        self.let_remote("ok")

        def is_empty():
            flushed = node.run("queue", "flush", check=False)
            listed = node.run("queue", "list", "--json", check=False)
            return flushed.returncode == listed.returncode == 0 and not listed.stdout and not listed.stderr
        wait_until(is_empty, "an empty queue", PATIENCE)

    @staticmethod
    def submit(node, recipients, body="A mail.\r\n"):
        with smtplib.SMTP(node.ip, node.ports["submission"], "client.test", PATIENCE) as client:
            client.login(ALICE, PASSWORD)
            client.sendmail(ALICE, recipients, f"From: {ALICE}\r\nSubject: for {recipients[0]}\r\n\r\n{body}")

    def leave_mail_with(self, node, name):
        """In its own queue, where a large mail stays however busy the node is. Returns the recipients."""
        recipients = []

        def is_there():
            recipients.append(recipient := f"{name}{len(recipients)}@remote.test")
            self.submit(node, [recipient], LARGE)
            wait_until(lambda: any(recipient in json.dumps(mail) and "last_answer" in mail for mail in queued_mails(node)),
                       "its attempt", PATIENCE)
            return logged(node, " delivery ", recipient) and any(queue_of(mail) and recipient in json.dumps(mail)
                                                                 for mail in queued_mails(node))
        wait_until(is_there, f"mail in the queue of node {node.number}", PATIENCE)
        return recipients

    def test_each_node_sends_as_the_site_does_and_any_shows_and_changes_all_that_waits(self):
        nodes = self.make_cluster(5)
        home = settle(nodes)
        home.run("dkim", "add", "example.test", "--now")

        def is_signed_by(node):
            self.submit(node, [recipient := f"signed{self.remote.ended}@remote.test"], LARGE)
            wait_until(lambda: any(logged(one, " delivery ", recipient) for one in nodes), "the mail", PATIENCE)
            return logged(node, " delivery ", recipient) and self.remote.mails[-1].text.startswith(b"DKIM-Signature:")
        for node in nodes:
            wait_until(lambda node=node: is_signed_by(node), f"a signature of node {node.number}", PATIENCE)
        # Whichever node forwards, any knows the sender that it has made.
        avoid_midnight()  # That address contains the day.
        for node in nodes:
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
                client.sendmail("you@example.org", "away@example.test", message(f"by node {node.number}", body=LARGE))
        wait_until(lambda: self.remote.taken("bob@far.test") == len(nodes), "the forwarded mails", PATIENCE)
        wait_until(lambda: sum(logged(node, "sender_rewritten") for node in nodes) >= len(nodes), "their logs", PATIENCE)
        self.assertEqual([logged(node, "sender_rewritten") for node in nodes], [1] * len(nodes))
        self.assertEqual(len({mail.sender for mail in self.remote.mails if "bob@far.test" in mail.recipients}), 1)

        # Mailboxes and notices are reached from each queue.
        for node in nodes:
            self.submit(node, [f"no-{node.number}@remote.test", ALICE])
        wait_until(lambda: len(self.subjects(home)) == 2 * len(nodes), "mails and notices", PATIENCE)
        self.await_empty(home)

        self.let_remote("tempfail")
        waiting = [recipient for node in nodes for recipient in self.leave_mail_with(node, f"at{node.number}-")]
        anywhere = self.without(nodes, home)[-1]
        mails = queued_mails(anywhere)
        self.assertCountEqual([mail["first_recipients"][0]["address"] for mail in mails], waiting)
        self.assertEqual(len({queue_of(mail) for mail in mails} - {0}), len(nodes))
        for node in (home, anywhere):
            self.assertEqual(json.loads(node.run("status", "--json").stdout)["queue"]["mails"], len(mails))
            self.assertEqual(node.call("queue.tally")["total"]["mails"], len(mails))
        for mail in mails:
            self.assertIn("Greylisted", anywhere.run("queue", "show", mail["id"]).stdout)
            self.assertIn("A line of a mail.", anywhere.run("queue", "cat", mail["id"]).stdout)
            traced = json.loads(anywhere.run("trace", mail["id"], "--json").stdout)
            self.assertEqual(traced["recipients"][0]["now"], "waiting")
            self.assertEqual(len(traced["events"]), traced["recipients"][0]["attempts"])
        self.assertIn(f"held {len(mails)} mails", anywhere.run("queue", "hold", "--all").stdout)
        self.assertEqual({mail["held"] for mail in queued_mails(home)}, {1})
        removed = next(mail for mail in mails if queue_of(mail))
        anywhere.run("queue", "remove", removed["id"], "--yes")
        self.assertIn("no mail", anywhere.run("queue", "show", removed["id"], check=False).stderr)
        self.assertIn(f"released {len(mails) - 1} mails", anywhere.run("queue", "release", "--all").stdout)
        self.await_empty(anywhere)
        self.assertEqual({recipient: self.remote.taken(recipient) for recipient in waiting},
                         {recipient: int(recipient not in json.dumps(removed)) for recipient in waiting})
        self.assertEqual([line for node in nodes for line in node.log().splitlines() if " error " in line], [])

    @long_test
    def test_mail_goes_out_once_whatever_becomes_of_the_node_that_took_it(self):
        nodes = self.make_cluster(4)
        killed = settle(nodes)

        # Nothing tells that the client has read the 250, and it sends its mail again.
        self.let_remote("tempfail")
        waiting = self.leave_mail_with(killed, "killed") + ["again@remote.test"]
        mail = message("sent again")
        client = smtplib.SMTP(killed.ip, killed.ports["smtp"], "client.test", PATIENCE)
        self.addCleanup(client.close)
        client.sendmail("you@example.org", waiting[-1], mail)
        self.kill(killed, others := self.without(nodes, killed))
        wait_until(lambda: others[0].call("cluster.status")["serves_clients"] not in (0, killed.number), "an heir", PATIENCE)
        home = settle(others)
        with smtplib.SMTP(home.ip, home.ports["smtp"], "client.test", PATIENCE) as again:
            again.sendmail("you@example.org", waiting[-1], mail)
        self.await_empty(home)
        killed.start()
        home = settle(nodes)
        one, other = self.without(nodes, home, killed)

        # The answer comes when the queue has gone to another node.
        self.let_remote("tempfail")
        waiting += self.leave_mail_with(one, "drained")
        self.let_remote("ok")
        self.remote.holds_answers = True
        ended = self.remote.ended
        wait_until(lambda: home.run("queue", "flush") and self.remote.ended > ended, "the whole mail", PATIENCE)
        home.ask("drain", str(one.number))
        wait_until(lambda: any(logged(node, "still sending") for node in nodes), "the heir's attempt", PATIENCE)
        # Its copies come back, in the place of the old ones.
        home.ask("undrain", str(one.number))
        settle(nodes)
        home.run("queue", "flush")
        self.remote.holds_answers = False
        self.await_empty(home)

        # The queue of a node that is removed lasts for as long as it has mail.
        def await_partitions(count):
            def has_them():
                partitions = home.call("cluster.status")["partitions"]
                return partitions["all"] == partitions["here"] == count
            wait_until(has_them, f"{count} partitions", PATIENCE)
        self.let_remote("tempfail")
        waiting += self.leave_mail_with(one, "removed")
        home.ask("remove", str(one.number), "--yes")
        await_partitions(self.partitions + 4 + 3 * 4 + 1)
        self.await_empty(home)
        await_partitions(self.partitions + 4 + 3 * 4)

        # Queues that are left in a small cluster are run by the node that serves.
        nodes = [home, other, killed, self.make_node(5, **self.keys)]
        await_fronts(self.without(nodes, form(nodes)))
        self.let_remote("tempfail")
        waiting += self.leave_mail_with(other, "forced")
        for node in nodes[2:]:
            self.kill(node, nodes[:2])
        home.ask("force", "--yes")
        self.await_empty(settle(nodes[:2]))
        self.assertEqual({recipient: self.remote.taken(recipient) for recipient in waiting}, dict.fromkeys(waiting, 1))

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_queued_mail_leaves_once_after_all_nodes_are_upgraded(self):
        nodes = self.make_cluster(4, program=[OLDER])
        self.let_remote("tempfail")
        waiting = []
        partitions = settle(nodes).ask("status")["partitions"]["all"]
        for node in nodes:
            self.assertEqual(settle(nodes).ask("status")["partitions"]["all"], partitions)
            waiting.append(f"before{node.number}@remote.test")
            self.send(node, waiting[-1], "during the upgrade")
            node.stop()
            node.program = [POSTHORN]
            node.start()
            settle(nodes)
        for node in nodes:
            waiting += self.leave_mail_with(node, f"at{node.number}-")
        self.await_empty(nodes[0])
        self.assertEqual({recipient: self.remote.taken(recipient) for recipient in waiting}, dict.fromkeys(waiting, 1))
        self.assertEqual([line for node in nodes for line in node.log().splitlines() if " error " in line], [])


if __name__ == "__main__":
    run_cluster_tests()
