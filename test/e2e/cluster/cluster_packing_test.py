"""Packed mail in a cluster: a node that returns or joins gets and keeps it once, and a damaged chunk is mended for all its messages.

With OLDER_POSTHORN=PROGRAM a cluster of that program is upgraded while mail for many is delivered (`make upgrade-test`).
"""

import base64
import email
import itertools
import os
import sys
import unittest
from collections.abc import Sequence

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import POSTHORN, await_log, wait_until
from storage.fanout_test import SEED, STAFF, check_copies, received_bytes, send, stored_bytes, with_attachment, written_bytes
from storage.packing import await_packed
from storage.volume_text import damage

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import DEFAULT_PARTITIONS, ClusterNode, form, settle

NO_FILTER = "[filter]\nenabled = false"


def attachment_of(mail: bytes) -> bytes:
    *_, last = email.message_from_bytes(mail).walk()
    return bytes(last.get_payload(decode=True))


def await_delivery(node: ClusterNode) -> None:
    def is_done() -> bool:
        listed = node.run("queue", "list", "--json", check=False)
        return listed.returncode == 0 and not listed.stdout
    wait_until(is_done, "the delivery", PATIENCE)


class ClusterPackingTest(ClusterCase):
    partitions = DEFAULT_PARTITIONS  # The limits on traffic allow for this number.

    def check_got_once(self, node: ClusterNode, mails: Sequence[bytes]) -> None:
        """Since its start. What it has written is also the most that its volume has held."""
        size = sum(map(len, mails))
        least = sum(len(attachment_of(mail)) for mail in mails)
        wait_until(lambda: stored_bytes(node) >= least, "the replicas", PATIENCE)
        figures = {"received": received_bytes(node, self.ports["cluster"]), "written": written_bytes(node), "stored": stored_bytes(node)}
        print(f"node {node.number}:", ", ".join(f"{name} {count / size:.2f} x" for name, count in figures.items()), flush=True)
        # The rest is for the heartbeats, votes and memberships of 260 groups.
        self.assertLess(figures["received"], 2 * size)
        self.assertLess(figures["written"], 4 * size)
        self.assertLess(figures["stored"], size)

    def test_a_node_that_returns_or_joins_gets_each_chunk_once_and_mends_it_for_all_messages(self) -> None:
        nodes = self.make_nodes(3, more=NO_FILTER)
        nodes[0].add_accounts(STAFF)
        home = form(nodes)
        stays, absent = self.without(nodes, home)
        self.kill(absent, [home, stays])
        for_all = with_attachment("for all", 8_000_000)
        send(home, STAFF, for_all)
        passed_on = with_attachment("passed on", 1_000_000)
        for account in STAFF[:12]:
            send(home, [account], passed_on.replace(b"From: ", f"To: {account}\r\nFrom: ".encode(), 1))
        await_delivery(home)
        await_packed(home, stays)

        absent.start()
        settle(nodes)
        self.check_got_once(absent, [for_all, passed_on])

        nodes.append(new := self.make_node(4, more=NO_FILTER))
        form(nodes)
        self.check_got_once(new, [for_all, passed_on])

        scrubbed, read = (attachment_of(for_all)[offset:offset + 57] for offset in (6_000_000, 3_000_000))

        def has_read_from_new(account: str) -> bool:
            client, _ = open_inbox(new, account)
            (number,) = client.search(None, "LARGER", str(len(for_all)))[1][0].decode().split()
            digits = client.fetch(number, "BODY.PEEK[]<4095000.20000>")[1][0][1].replace(b"\r\n", b"")
            close(client)
            self.assertIn(base64.b64encode(read), digits)
            return "chunk_replaced" in new.log()
        new.stop()  # It has read the mail for its search index, and its cache would hide the damage.
        damage(os.path.join(new.folder, "volume.mffs"), read)
        new.start()
        settle(nodes)
        accounts = itertools.cycle(account for account in STAFF if new.number in new.copies_of(account))
        wait_until(lambda: has_read_from_new(next(accounts)), "a read at a partition that the new node leads", PATIENCE)

        damage(os.path.join(absent.folder, "volume.mffs"), scrubbed)
        self.assertIn("0 records lost", absent.run("mffs", "scrub", "--rate", "1GiB", check=False).stdout)
        await_log(absent, "chunk_replaced")
        check_copies(for_all, new, STAFF[::20], "INBOX")
        check_copies(passed_on, new, STAFF[:12:4], "INBOX")
        for node in (absent, new):
            self.assertLess(stored_bytes(node), len(for_all) + len(passed_on))
            node.stop()  # With a checkpoint, after which the damaged record no longer counts for the offline check.

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_mail_for_many_is_kept_once_while_the_nodes_are_upgraded(self) -> None:
        nodes = self.make_nodes(3, program=[OLDER], more=NO_FILTER)
        staff = STAFF[:20]
        nodes[0].add_accounts(staff)
        form(nodes)
        ledger = self.start_clients(nodes)
        mails: list[bytes] = []

        def restart(node: ClusterNode, program: str) -> None:
            """While a message for many is on its way to the mailboxes."""
            ledger.nodes = self.without(nodes, node)
            mails.append(with_attachment(f"step {len(mails)}.", 400_000))
            send(ledger.nodes[0], staff, mails[-1])
            node.stop()
            node.program = [program]
            node.start()
            ledger.nodes = nodes
            settle(nodes)
            ledger.await_progress()

        home = settle(nodes)
        first, second = self.without(nodes, home)
        # The first one goes back after it has stored mail, so the release reads what this program has written.
        for node, program in ((first, POSTHORN), (second, POSTHORN), (first, OLDER), (first, POSTHORN), (home, POSTHORN)):
            restart(node, program)
        self.assert_kept(ledger, settle(nodes))
        await_delivery(home)

        def is_kept_once() -> bool:
            before = [stored_bytes(node) for node in nodes]
            mails.append(with_attachment(f"step {len(mails)}.", 400_000))
            send(home, staff, mails[-1])
            await_delivery(home)
            settle(nodes)
            return all(stored_bytes(node) - stored < 2 * len(mails[-1]) for node, stored in zip(nodes, before))
        wait_until(is_kept_once, "one copy of a mail for many", PATIENCE)
        home.call("volume.convert")
        await_packed(*nodes)
        for node in nodes:
            wait_until(lambda node=node: stored_bytes(node) < 2 * sum(map(len, mails)), "the room", PATIENCE)
        for mail in mails:
            check_copies(mail, first, staff, "INBOX")
        self.assertEqual([line for node in nodes for line in node.log().splitlines() if " error " in line], [])


if __name__ == "__main__":
    print(f"POSTHORN_SEED={SEED}", flush=True)
    run_cluster_tests()
