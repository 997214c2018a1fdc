"""`posthorn backup repair` for every kind of mail, at a single node and in a cluster, and what an erasure has to do with it."""

import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import spam
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.full_volume import noise
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import free_port, message, wait_until
from fixtures.run_tests import long_test
from storage.packing import await_packed
from storage.volume_text import damage, is_stored, lose_first_sector

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, settle


def mark_of(name: str) -> bytes:
    return f"{name}ozuqave".encode()


def mail_named(name: str, header: str = "") -> bytes:
    return (header or message(name, "")).encode() + mark_of(name) + b"\r\n" + noise(30_000)


def volume_of(node: ClusterNode) -> str:
    return os.path.join(node.folder, "volume.mffs")


def lost_at(node: ClusterNode) -> int:
    lost: int = node.call("volume.damaged_mail")["lost_records"]
    return lost


class HealingCase(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.backups = os.path.join(self.folder, "backups")

    def tearDown(self) -> None:
        """The offline check that follows takes a replaced record for live until a checkpoint has released it."""
        for node in self.nodes:
            node.stop()

    def append(self, account: str, name: str) -> None:
        with self.imap(account) as client:
            self.assertEqual(client.append("INBOX", None, None, mail_named(name))[0], "OK")

    def texts(self, account: str) -> list[bytes]:
        with self.imap(account) as client:
            client.select(readonly=True)
            return [part[1] for part in client.fetch("1:*", "(BODY.PEEK[])")[1] if isinstance(part, tuple)]

    @staticmethod
    def await_stored(nodes: list[ClusterNode], *names: str) -> None:
        """Until the mail has its final place on each of them."""
        wait_until(lambda: all(is_stored(volume_of(node), mark_of(name)) for node in nodes for name in names),
                   "that every replica has the mail", PATIENCE)
        await_packed(*nodes)

    def damage_all(self, nodes: list[ClusterNode], *names: str) -> None:
        """While they are stopped, so that none can lend the mail from its memory."""
        for node in nodes:
            node.stop()
            for name in names:
                damage(volume_of(node), mark_of(name))
        for node in nodes:
            node.start()
        if self.node_count > 1:
            settle(self.nodes)

    @staticmethod
    def scrub(node: ClusterNode) -> int:
        """Returns the number of lost records. A read would not do, because the node may have the mail in memory."""
        node.run("mffs", "scrub", "--rate", "1GiB", check=False)
        return lost_at(node)

    def repair(self) -> dict[str, int]:
        report: dict[str, int] = json.loads(self.posthorn("backup", "repair", self.backups, "--json"))
        return report


class EveryKindOfMailTest(HealingCase):
    def test_one_command_repairs_mail_that_is_kept_held_quarantined_or_queued(self) -> None:
        self.start(mail='relay_domains = ["far.test"]', volume_size="128MiB",
                   more=f'[undelete]\nkeep_days = 0\n[filter]\nheld_at = 8\n[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        self.posthorn("hold", "add", BOB, "--reason", "Case 17")
        self.append(ALICE, "kept")
        self.append(BOB, "held")
        before = self.texts(ALICE), self.texts(BOB)
        with self.imap(BOB) as client:
            client.select()
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()
        self.deliver("", "ann@far.test", sender=ALICE, login=ALICE, text=mail_named("queued"))
        self.deliver("", ALICE, sender=ALICE, text=mail_named("quarantined", spam("quarantined", "From: alice@example.test\r\n")))
        queued = self.rows("queue", "list")
        self.assertEqual(sorted(row["class"] == "held" for row in queued), [False, True])
        names = ("kept", "held", "queued", "quarantined")
        self.await_stored(self.nodes, *names)
        self.posthorn("backup", self.backups)

        self.damage_all(self.nodes, *names)
        self.assertEqual([self.scrub(node) for node in self.nodes], [len(names)] * len(self.nodes))
        self.assertEqual(self.repair()["lost_records"], 0)
        self.assertEqual([lost_at(node) for node in self.nodes], [0] * len(self.nodes))
        self.assertEqual([self.scrub(node) for node in self.nodes], [0] * len(self.nodes))
        self.await_stored(self.nodes, *names)
        self.assertEqual([row["id"] for row in self.rows("queue", "list")], [row["id"] for row in queued])
        self.assertEqual(self.rows("restore", self.backups, "--account", BOB, "--deleted")[0]["imported"], 1)
        self.assertTrue((self.texts(ALICE), self.texts(BOB)) == before)


class EveryKindOfMailInClusterTest(EveryKindOfMailTest):
    """All replicas are damaged, and the command is given at a node that is not the coordinator."""

    node_count = 3


class SingleNodeTest(HealingCase):
    def setUp(self) -> None:
        super().setUp()
        self.start(volume_size="64MiB")
        self.add(CAROL)

    def test_a_record_that_has_lost_its_head_in_an_open_segment_is_repaired(self) -> None:
        self.append(ALICE, "first")
        self.await_stored(self.nodes, "first")
        before = self.texts(ALICE)
        self.posthorn("backup", self.backups)
        lose_first_sector(volume_of(self.node), mark_of("first"))
        self.assertEqual(self.scrub(self.node), 1)
        self.assertEqual(self.repair(), {"repaired": 1, "lost_records": 0})
        self.assertTrue(self.texts(ALICE) == before)

    def test_damage_stops_an_erasure_until_the_repair_which_revives_nothing(self) -> None:
        self.append(ALICE, "kept")
        self.append(CAROL, "erased")
        self.await_stored(self.nodes, "kept", "erased")
        before = self.texts(ALICE)
        self.posthorn("backup", self.backups)
        for name in ("kept", "erased"):
            damage(volume_of(self.node), mark_of(name))
        self.assertEqual(self.scrub(self.node), 2)

        self.fails("run `posthorn backup repair`", "user", "erase", CAROL, "--yes")
        self.assertEqual(self.repair(), {"repaired": 1, "lost_records": 0})
        self.node.stop()  # Its next attempt would come only after 30 seconds.
        self.node.start()
        wait_until(lambda: not self.rows("user", "erasures"), "the end of the erasure", PATIENCE)
        self.assertEqual(self.repair(), {"repaired": 0, "lost_records": 0})
        self.assertEqual(self.files_with([mark_of("erased")]), [])
        self.assertTrue(self.texts(ALICE) == before)


@long_test
class FolderOfAnotherNodeTest(HealingCase):
    node_count = 4

    def test_the_node_with_the_folder_repairs_by_itself_mail_of_which_it_has_no_replica(self) -> None:
        self.start(volume_size="128MiB", more=f'[backup]\ntarget = "{self.backups}"\nnode = 4')
        with_folder = self.nodes[3]
        account = next(one for one in (f"user{number}@example.test" for number in range(100)) if 4 not in self.node.copies_of(one))
        self.add(account)
        self.append(account, "far")
        replicas = self.without(self.nodes, with_folder)
        self.await_stored(replicas, "far")
        before = self.texts(account)
        with_folder.run("backup")
        self.damage_all(replicas, "far")
        with_folder.stop()
        self.assertEqual([self.scrub(node) for node in replicas], [1, 1, 1])
        with_folder.start()
        wait_until(lambda: not any(map(lost_at, replicas)), "the repair", PATIENCE)
        self.assertEqual([self.scrub(node) for node in replicas], [0, 0, 0])
        self.assertTrue(self.texts(account) == before)


if __name__ == "__main__":
    run_cluster_tests()
