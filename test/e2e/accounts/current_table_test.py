"""No valid address gets a 5xx: not while its account is renamed, and not at a node that has missed a change."""

import collections
import concurrent.futures
import contextlib
import os
import smtplib
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, settle


def connect(node):
    client = smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE)
    client.ehlo()
    return client


def rcpt(client, address):
    code = client.mail("you@example.org")[0]
    if code == 250:
        code = client.rcpt(address)[0]
    client.rset()
    return code


class RenameTest(OrganisationCase):
    @contextlib.contextmanager
    def never_refused(self, nodes, addresses):
        """Senders ask those nodes for those addresses throughout, and until each has been accepted."""
        codes, is_done = collections.defaultdict(set), threading.Event()

        def probe(node):
            while not is_done.wait(0.01):
                with contextlib.suppress(OSError), connect(node) as client:
                    while not is_done.is_set():
                        for address in addresses:
                            codes[node.number, address].add(rcpt(client, address))
        with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
            senders = [pool.submit(probe, node) for node in nodes]
            try:
                yield
                wait_until(lambda: all(250 in codes[node.number, address] for node in nodes for address in addresses), "a 250", PATIENCE)
            finally:
                is_done.set()
            for sender in senders:
                sender.result()
        self.assertEqual({key: seen for key, seen in codes.items() if max(seen) >= 500}, {})

    def test_each_name_of_an_account_is_accepted_while_it_is_renamed(self):
        self.start()
        self.add(CAROL)
        self.posthorn("domain", "add", "brand.test")
        self.posthorn("alias", "add", "@brand.test", CAROL)
        self.posthorn("alias", "add", "sales@example.test", CAROL)
        names = [CAROL, "married@example.test"]
        self.posthorn("user", "rename", *names)
        with self.never_refused(self.nodes, [*names, "sales@example.test", "anybody@brand.test"]):
            for _ in range(10):
                names.reverse()
                self.node.call("user.rename", address=names[0], to=names[1])
        self.assertEqual(self.deliver("unknown", "nobody@example.test"), 550)

        # mail.postmaster still has the former address.
        self.posthorn("user", "rename", ALICE, "chief@example.test")
        self.assertEqual(self.deliver("complaint", "postmaster@example.test"), 250)
        self.await_subjects("chief@example.test", "complaint")

        self.posthorn("team", "add", "info@example.test", BOB)
        self.posthorn("user", "rename", "info@example.test", "office@example.test")
        self.assertEqual([self.deliver("reply", CAROL, sender="info@example.test", login=user) for user in (BOB, names[1])], [250, 550])
        wait_until(lambda: self.subjects_of(BOB, "Shared/office@example.test/Sent") == ["reply"], "the team's copy")


class ClusterTest(RenameTest):
    node_count = 3

    def test_a_node_that_has_missed_changes_decides_nothing_by_its_old_table(self):
        self.start()
        self.add(CAROL)
        late, others = self.node, self.without(self.nodes, self.node)
        self.node = others[0]

        # The RCPT is the first thing that the node sees when it goes on, and its last lease was a fresh one.
        with contextlib.closing(connect(late)) as client:
            self.assertEqual([client.mail("you@example.org")[0], client.rcpt(BOB)[0]], [250, 250])
            with self.frozen(late):
                self.posthorn("domain", "add", "other.test", "--alias-of", "example.test")
                client.putcmd("RCPT TO:<bob@other.test>")
            with contextlib.suppress(smtplib.SMTPServerDisconnected):
                self.assertLess(client.getreply()[0], 500)

        settle(self.nodes)
        late.stop()
        self.posthorn("user", "rename", CAROL, "married@example.test")
        self.posthorn("alias", "add", "sales@example.test", BOB)
        self.posthorn("domain", "add", "brand.test")
        self.add("dave@brand.test")
        late.start()
        with self.never_refused([late], [CAROL, "married@example.test", "sales@example.test", "dave@brand.test"]):
            await_fronts(self.without(self.nodes, settle(self.nodes)))


if __name__ == "__main__":
    run_cluster_tests()
