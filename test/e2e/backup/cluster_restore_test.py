"""Restores onto several machines that do not go as planned: other runs, other lists, damage, and old nodes that come back."""

import imaplib
import json
import os
import pathlib
import random
import shutil
import smtplib
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import wait_until
from storage.volume_text import flip

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import ClusterNode, await_fronts, settle

SIZE = "96MiB"


class ClusterRestoreTest(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.target = os.path.join(self.folder, "backup")

    def back_up(self, node: ClusterNode) -> dict[str, Any]:
        done = node.run("backup", self.target, "--json", check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        report: dict[str, Any] = json.loads(done.stdout)
        return report

    def restore(self, node: ClusterNode, *options: str, target: str = "", code: int = 0) -> None:
        if node.process is not None:
            node.kill()
        done = node.run("restore", "--allow-newer-mail", target or self.target, *options, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        for replaced in pathlib.Path(node.folder).glob("*.before-*"):
            replaced.unlink()
        node.start()

    def await_warning(self, node: ClusterNode, *texts: str) -> None:
        def is_told() -> bool:
            return any(all(text in warning for text in texts) for warning in node.call("cluster.status")["warnings"])
        wait_until(is_told, f"the warning {texts}", PATIENCE)
        self.assertEqual(node.ask("status")["serves_clients"], 0)

    @staticmethod
    def bodies(node: ClusterNode) -> list[bytes]:
        client, _ = open_inbox(node, ALICE)
        try:
            return [part[1] for part in client.fetch("1:*", "BODY.PEEK[]")[1] if isinstance(part, tuple)]
        finally:
            close(client)

    def test_a_single_node_becomes_a_cluster_once_all_machines_agree(self) -> None:
        nodes = self.make_nodes(4, volume_size=SIZE)
        self.send(nodes[0], ALICE, "first")
        older = self.back_up(nodes[0])["name"]
        self.send(nodes[0], ALICE, "second")
        newer = self.back_up(nodes[0])["name"]
        known = self.inbox(nodes[0])
        addresses = [node.cluster_address for node in nodes]
        nodes[0].kill()
        for options, advice in ((["--cluster"], "--nodes"), (["--cluster", "--nodes", "a b"], "not a node's address"),
                                (["--cluster", "--nodes", f"{addresses[0]},{addresses[0]}"], "twice"),
                                (["--cluster", "--nodes", addresses[0], "--node", "2"], "has no node 2")):
            self.assertIn(advice, nodes[0].run("restore", self.target, *options, check=False).stderr)

        agreed = ["--cluster", "--nodes", ",".join(addresses)]
        self.restore(nodes[0], *agreed)
        self.restore(nodes[1], "--cluster", "--nodes", ", ".join(addresses))
        self.restore(nodes[2], *agreed, "--run", older)
        self.restore(nodes[3], "--cluster", "--nodes", ",".join([*addresses, f"{self.network}.5"]))
        for node in nodes[2:]:
            self.await_warning(nodes[0], node.cluster_address, "not restored from the same backup", " ".join([*agreed, "--run", newer]))
        self.assertIn("cluster_restore_mismatch", nodes[0].log())

        for node in nodes[2:]:
            self.restore(node, *agreed)
        self.assertEqual(self.inbox(settle(nodes)), known)
        self.assertEqual([node.number for node in nodes if "cluster_copy_erased" in node.log()], [])
        self.assertLess(self.back_up(nodes[3])["bytes_read"], sum(map(len, self.bodies(nodes[3]))) * 2 / 3, "only the second is read again")

    def test_nodes_that_were_not_restored_alike_cannot_change_the_result(self) -> None:
        nodes = first, second, third = self.make_small_cluster(3, volume_size=SIZE)
        client, _ = open_inbox(first, ALICE)
        for _ in range(3):
            client.append("INBOX", "", "", b"Subject: large\r\n\r\n" + random.randbytes(200_000).hex("\n", 38).encode())
        close(client)
        known = self.bodies(first)
        self.back_up(first)
        self.send(first, ALICE, "of the old cluster")

        # The first machine, whose replicas would win a tie, reads a damaged copy. The third was forgotten, and runs on.
        damaged = shutil.copytree(self.target, os.path.join(self.folder, "damaged"))
        pack = max((path for path in pathlib.Path(damaged).rglob("*") if path.is_file()), key=lambda path: path.stat().st_size)
        pack.chmod(0o600)
        with pack.open("r+b") as file:
            file.seek(pack.stat().st_size // 2)
            file.write(bytes(16))
        self.restore(first, "--cluster", "--allow-damage", target=damaged, code=1)
        self.restore(second, "--cluster")
        self.await_warning(first, third.cluster_address, "not restored")
        wait_until(lambda: first.call("cluster.status")["nodes"][1]["is_linked"], "the link of the restored nodes", PATIENCE)
        first.ask("force", "--yes")
        settle([first, second])
        self.assertEqual([self.bodies(first), self.bodies(second)], [known, known])
        self.assertEqual(third.ask("status")["serves_clients"], 0)
        self.assertEqual([row["node"] for row in first.ask("status")["nodes"]], [1, 2])

        # The same restore again makes the same cluster. Its second node must not bring its later mail in.
        self.send(first, ALICE, "of the first restore")
        third.kill()
        second.kill()
        self.assertIn("join an empty node", second.run("restore", "--allow-newer-mail", self.target, check=False).stderr)
        for node in (first, second, third):
            self.restore(node, "--cluster")
        self.send(settle(nodes), ALICE, "of the second restore")
        for node in nodes:
            node.kill()
        second.start()
        for node in (first, third):
            self.restore(node, "--cluster")
        self.await_warning(first, second.cluster_address, "newer data")
        self.restore(second, "--cluster")
        self.assertEqual(self.bodies(settle(nodes)), known)

    def test_no_node_lets_in_a_user_whose_lock_only_another_node_carries_over(self) -> None:
        nodes = self.make_small_cluster(3, volume_size=SIZE)
        self.back_up(nodes[0])
        nodes[2].kill()
        settle(nodes[:2]).call("user.lock", address=ALICE)
        for node in nodes[:2]:
            node.kill()
        for node in nodes:
            self.restore(node, "--cluster")

        def is_refused() -> bool:
            try:
                close(open_inbox(nodes[2], ALICE)[0])
            except (imaplib.IMAP4.error, OSError) as error:
                return "AUTHENTICATIONFAILED" in str(error)
            self.fail("the locked user has logged in")
        wait_until(is_refused, "the refusal", PATIENCE)

    def test_restored_members_do_not_roll_a_survivor_back(self) -> None:
        nodes = self.make_small_cluster(3, volume_size=SIZE)
        survivor = settle(nodes)
        lost = self.without(nodes, survivor)
        self.send(survivor, ALICE, "before")
        self.back_up(survivor)
        survivor.call("cluster.weight", node=survivor.number, weight=150)

        # This one keeps its data_folder, and the cluster runs on.
        self.restore(lost[0])
        settle(nodes)
        # With two nodes left, the survivor has all that is acknowledged.
        self.kill(lost[0], [survivor, lost[1]])
        self.send(survivor, ALICE, "after")
        known = self.inbox(survivor)
        self.assertEqual(set(known), {"before", "after"})
        lost[1].kill()
        # A leader would invite them to the map's group, and they would give up the backup's map.
        wait_until(lambda: survivor.call("cluster.status")["map_leader"] == 0, "that the survivor steps down", PATIENCE)
        for node in lost:
            os.remove(os.path.join(node.folder, "cluster-memory"))
            self.restore(node)
        wait_until(lambda: all(row["is_linked"] and "version" in row for node in nodes for row in node.call("cluster.status")["nodes"]),
                   "that all nodes hear each other", PATIENCE)
        self.refuses(lost[0], f"node {survivor.number} has a newer one", "force", "--yes")
        survivor.ask("force", "--yes")
        settle(nodes)
        self.assertEqual(self.inbox(lost[0]), known)

    def test_every_node_defers_the_mail_of_accounts_that_the_backup_has_lost(self) -> None:
        nodes = self.make_small_cluster(4, volume_size=SIZE)
        for name in "abc":
            nodes[0].run("sieve", "put", ALICE, name, "-", stdin=f"# {random.randbytes(30_000).hex()}\nkeep;\n")
        self.back_up(nodes[0])
        files = (path for path in pathlib.Path(self.target).rglob("*") if path.is_file())
        for copy in sorted(files, key=lambda path: path.stat().st_size)[-2:]:
            flip(copy, copy.stat().st_size // 2)
        for node in nodes:
            node.kill()
        # One of the four gets no replica of that partition.
        for node in nodes:
            self.restore(node, "--cluster", "--allow-damage", code=1)
        settle(nodes)
        joined = self.make_node(5, volume_size=SIZE, is_empty=True)
        joined.join(nodes[0])
        settle([*nodes, joined])
        await_fronts([joined])

        def reply_at(node: ClusterNode) -> int:
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test") as client:
                client.ehlo()
                client.mail("you@example.org")
                return client.rcpt(ALICE)[0]
        self.assertEqual([reply_at(node) for node in (*nodes, joined)], [451] * 5)
        self.assertIn("left accounts of this cluster missing", joined.run("status", check=False).stdout)
        for node in nodes:
            next(pathlib.Path(node.folder).rglob("new-volume")).unlink()
        wait_until(lambda: reply_at(joined) == 550, "the node that has joined rejects unknown recipients", PATIENCE)


if __name__ == "__main__":
    run_cluster_tests()
