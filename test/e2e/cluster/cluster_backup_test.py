"""One command backs up all nodes, with each mail once. An account, or the whole cluster, comes back from that."""

import base64
import json
import os
import pathlib
import random
import smtplib
import subprocess
import sys
import tarfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import listed_runs
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import ROOT, add_test_defaults, free_port, message, wait_until
from storage import golden_cluster_backup as golden
from storage.packing import await_packed

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import ANY_PORTS, ClusterNode, await_fronts, settle

USERS = [f"user{number}@example.test" for number in range(8)]
SIZES = [3_000] * 10 + [40_000] * 5 + [1_500_000]
UNSHARE = ["unshare", "--net", "sh", "-ec", 'ip link set lo up && exec "$@"', "sh"]


def bytes_below(folder):
    return sum(path.stat().st_size for path in pathlib.Path(folder).rglob("*") if path.is_file())


class ClusterBackupTest(ClusterCase):
    def send_to_all(self, node, sizes):
        """Returns their bytes."""
        sent = 0
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            for user in USERS:
                for size in sizes:
                    body = base64.encodebytes(random.randbytes(size)).decode().replace("\n", "\r\n")
                    client.sendmail("you@example.org", user, message(f"{size} bytes", body=body))
                    sent += len(body)
        wait_until(lambda: queue_is_empty(node), "an empty queue", PATIENCE)
        return sent

    @staticmethod
    def contents(node, user):
        client, _ = open_inbox(node, user)
        try:
            return [part for part in client.uid("FETCH", "1:*", "BODY.PEEK[]")[1] if isinstance(part, tuple)]
        finally:
            close(client)

    def assert_restored(self, node, known):
        self.assertEqual({user: self.contents(node, user) for user in USERS}, known)
        wait_until(lambda: len(node.run("queue", "list", "--json", check=False).stdout.splitlines()) == 4, "the queued mail", 30)

    def unpack_golden(self):
        with tarfile.open(os.path.join(ROOT, "test/golden/cluster-backup-1.tar.xz")) as archive:
            archive.extractall(self.folder)
        return os.path.join(self.folder, "backup")

    def assert_has_golden_mail(self, node):
        for user in golden.USERS:
            found = [part[1].decode() for part in self.contents(node, user)]
            self.assertEqual(len(found), 2)
            self.assertEqual([mail.endswith(sent) for mail, sent in zip(found, golden.mails_of(user).values())], [True, True])

    def test_the_golden_one_is_read(self):
        folder = self.unpack_golden()
        node = self.make_node(1)
        for number in range(1, 5):
            self.assertIn(node.run("mffs", "check", f"{folder}/nodes/{number}", check=False).returncode, (0, 3))
        for user in golden.USERS:
            node.run("restore", folder, "--account", user)
        self.assert_has_golden_mail(node)

    def test_the_golden_one_restores_as_a_whole_cluster(self):
        # Its nodes must have the addresses of `make cluster`, so the test runs again in a network of its own.
        if "IN_OWN_NETWORK" not in os.environ:
            if subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode != 0:
                self.skipTest("no network namespace can be made")
            done = subprocess.run([*UNSHARE, sys.executable, __file__, self.id().removeprefix("__main__.")], capture_output=True,
                                  text=True, check=False, env=os.environ | {"IN_OWN_NETWORK": "yes"})
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            return
        folder = self.unpack_golden()
        nodes = [ClusterNode(number, os.path.join(self.folder, str(number)), ANY_PORTS, volume_size="128MiB") for number in range(1, 5)]
        for node in nodes:
            add_test_defaults(node)
            self.addCleanup(self.end_and_check, node)
            self.assertIn(f"this is node {node.number}", node.run("restore", "--allow-newer-mail", folder, "--cluster").stdout)
        for node in nodes:
            node.start()
        home = settle(nodes)
        self.assert_has_golden_mail(home)
        self.send(self.without(nodes, home)[0], golden.USERS[0], "new")
        self.assertEqual(list(self.inbox(home, golden.USERS[0])), ["small", "large", "new"])

    def test_runs_stay_good_after_a_restore_and_after_the_cluster_was_founded_anew(self):
        folder = os.path.join(self.folder, "backup")

        def found():
            return self.make_small_cluster(1, volume_size="128MiB")[0]

        def back_up(subject, *options):
            self.send(node, ALICE, subject)
            return json.loads(node.run("backup", folder, "--json", *options).stdout)["name"]

        def restored(name):
            node.kill()
            os.remove(os.path.join(node.folder, "volume.mffs"))
            os.remove(os.path.join(node.folder, "cluster-memory"))
            node.run("restore", "--allow-newer-mail", folder, "--cluster", "--run", name)
            node.start()
            return set(self.inbox(settle([node])))

        node = found()
        self.assertRegex(node.run("cluster", "status").stdout, "warning: no backup .* backup.schedule")
        first = back_up("common")
        self.assertNotIn("no backup", str(node.ask("status")["warnings"]))
        names = {}
        for subject in ("one", "two"):
            self.assertEqual(restored(first), {"common"})
            names[subject] = back_up(subject)
        self.assertEqual(restored(names["one"]), {"common", "one"})
        node.kill()
        node = found()
        newest = back_up("elsewhere", "--keep", "1")
        self.assertEqual(listed_runs(node, folder), [first, names["one"], names["two"], newest])
        self.assertEqual(restored(names["two"]), {"common", "two"})

    def test_a_cluster_is_backed_up_with_each_mail_once_and_comes_back(self):
        nodes = self.make_small_cluster(4, volume_size="256MiB", mail='relay_domains = ["far.test"]',
                                        more=f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        home = settle(nodes)
        home.add_accounts(USERS)
        front = self.without(nodes, home)[0]
        await_fronts([front])
        folder = os.path.join(self.folder, "backup")
        sent = self.send_to_all(front, SIZES)
        await_packed(*nodes)
        first = json.loads(front.run("backup", folder, "--json").stdout)
        self.assertEqual((first["nodes"], first["faults"]), ([1, 2, 3, 4], []))
        # Each mail once, and without its base64, which makes 57 bytes of 78.
        self.assertGreater(first["bytes"], 0.73 * sent)
        self.assertLess(bytes_below(folder), 0.78 * sent)
        wait_until(lambda: all(self.metric(node, "posthorn_backup_last_success_time_seconds") > 0 for node in nodes),
                   "the metric", PATIENCE)

        self.send_to_all(front, [3_000])
        # Before the backup: the first login renews an imported hash, and a password that has changed is not restored.
        known = {user: self.contents(home, user) for user in USERS}
        for node in nodes:  # Nobody listens at its route, so it stays in that node's queue.
            self.send(node, "you@far.test", "queued")
        second = json.loads(home.run("backup", folder, "--json", "--keep", "1").stdout)
        self.assertLess(second["bytes_copied"], sent / 50)
        self.assertEqual(listed_runs(front, folder), [second["name"]])
        for node in nodes:
            self.assertIn(home.run("mffs", "check", f"{folder}/nodes/{node.number}", check=False).returncode, (0, 3))
        self.assertEqual(home.run("mffs", "check", folder, check=False).returncode, 0)
        for command, advice in ((("restore", folder), "stop it first"), (("restore", folder, "--node", "9"), front.cluster_address)):
            self.assertIn(advice, front.run(*command, check=False).stderr)

        for user in USERS[:4]:
            front.run("user", "remove", user, "--yes", "--purge")
            self.assertIn(f"restored {len(SIZES) + 1} mails", front.run("restore", folder, "--account", user).stdout)
            self.assertEqual(self.contents(front, user), known[user])
        self.assertIn("there is no account", front.run("restore", folder, "--account", "nobody@example.test", check=False).stderr)

        # A backup that lacks a node says so, and does not take the place of the complete one.
        self.kill(front, self.without(nodes, front))
        self.send(home, ALICE, "while a node is down")
        self.assertIn("while a node is down", self.inbox(home))
        fresh = os.path.join(self.folder, "fresh")
        for target in (folder, fresh):
            lacking = home.run("backup", target, "--keep", "1", check=False)
            self.assertEqual(lacking.returncode, 1)
            self.assertIn(f"node {front.number}: not in the backup", lacking.stderr)
        complete, incomplete = listed_runs(home, folder)
        self.assertEqual(complete, second["name"])

        for node in self.without(nodes, front):
            node.kill()
        self.assertIn("--node", self.make_node(5).run("restore", folder, "--cluster", "--run", second["name"], check=False).stderr)
        # The node that was down keeps its files of the run before.
        config = pathlib.Path(front.config)
        text = config.read_text()
        config.unlink()
        front.run("restore", "--allow-newer-mail", folder, "--cluster", "--run", incomplete, "--node", str(front.number))
        self.assertEqual(config.read_text(), text)
        # It restores whole all the same, also the node of which that folder has no files.
        for node in nodes:
            for name in set(os.listdir(node.folder)) - ({"posthorn.toml"} if node is front else set()):
                subprocess.run(["rm", "-r", os.path.join(node.folder, name)], check=True)
            self.assertIn(f"this is node {node.number}", node.run("restore", "--allow-newer-mail", fresh, "--cluster").stdout)
            node.start()
        home = settle(nodes)
        self.assert_restored(home, known)
        self.assertIn("while a node is down", self.inbox(front))
        (restored,) = listed_runs(home, fresh)

        def results() -> set[str]:
            return {row["result"] for row in home.call("backup.status")["history"] if row.get("run") == restored}
        wait_until(results, "the restored run in the history", PATIENCE)
        self.assertIn("incomplete", results())
        self.assertLess(json.loads(home.run("backup", fresh, "--json").stdout)["bytes_copied"], sent / 50)
        wait_until(lambda: not any(os.path.exists(os.path.join(node.folder, "cluster-restored")) for node in nodes), "no marks", PATIENCE)

        # A cluster that still has its disks goes back too, with the mail of queues that its map has dropped since.
        self.send(home, USERS[0], "later")
        home.run("queue", "remove", "--all", "--yes")
        # The backup may have come before the record that a client got its 250. That queue waits for the client to resend.
        for node in nodes:
            self.send(node, "you@far.test", "queued")
        wait_until(lambda: not any(row["is_closing"] for row in home.call("cluster.map")["partitions"]), "the old queues' end", PATIENCE)
        for node in nodes:
            node.kill()
        for node in nodes:
            node.run("restore", "--allow-newer-mail", folder, "--cluster", "--run", second["name"])
            node.start()
        home = settle(nodes)
        # The replaced volumes tell which accounts were removed after that run, and those come back locked.
        wait_until(lambda: not any(os.path.exists(os.path.join(node.folder, "carried-state")) for node in nodes), "the locks", PATIENCE)
        accounts = [json.loads(line) for line in home.run("user", "list", "--json").stdout.splitlines()]
        self.assertCountEqual([account["address"] for account in accounts if account.get("locked")], USERS[:4])
        for user in USERS[:4]:
            home.run("user", "unlock", user)
        self.assert_restored(home, known)


if __name__ == "__main__":
    run_cluster_tests()
