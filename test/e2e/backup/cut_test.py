"""The cut of a backup: one instant of the whole site, which stays readable and gets in nobody's way."""

import collections
import contextlib
import functools
import itertools
import json
import os
import pathlib
import resource
import smtplib
import sys
import threading
import unittest
from collections.abc import Callable, Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import BackupCase
from backup.backup_stream import FIRST_QUEUE, HOLD, STATE, BackupStream, Partition, Refused
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.full_volume import fill_volume, heavy_mail, log_in
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import POSTHORN, await_log, message, wait_until
from storage.volume_text import damage, is_stored

# tools/ is on the path by posthorn_node.
from cluster_ledger import GONE, open_inbox
from cluster_nodes import ClusterNode, settle
from node_process import CommandFailed, NodeProcess

TEAMS = [f"team{number}@example.test" for number in range(4)]
OLD_MAILS = {f"old {team} {number}" for team in TEAMS for number in range(5)}
NOBODY = 65534


def open_stream(case: unittest.TestCase, node: NodeProcess) -> BackupStream:
    stream = BackupStream(node)
    case.addCleanup(stream.close)
    return stream


def first_used_mailboxes(cut: list[Partition]) -> Partition:
    return next(partition for partition in cut if partition.number < FIRST_QUEUE and partition.index > 0)


class SingleNodeCutTest(BackupCase):
    sizes = ("32MiB", "1MiB")

    def setUp(self) -> None:
        super().setUp()
        self.node.start()

    def test_a_cut_shows_its_instant_and_keeps_other_backups_out_until_an_erasure_ends_it(self) -> None:
        self.node.run("user", "add", "before@example.test", "--password-stdin", stdin="a long password\n")
        stream = open_stream(self, self.node)
        cut = stream.take()
        self.node.call("user.rename", address="before@example.test", to="after@example.test")
        self.assertIn("another backup of this site is running", self.posthorn("backup", self.backups, code=1))
        rows = stream.read_states(cut)
        self.assertIn(b"before@example.test", rows)
        self.assertNotIn(b"after@example.test", rows)

        cut = stream.take()
        self.node.call("user.erase", address="after@example.test")
        wait_until(lambda: not self.node.call("user.erasures")["erasures"], "the end of the erasure", PATIENCE)
        with self.assertRaisesRegex(Refused, "being erased"):
            stream.read_states(cut)
        self.assertIn(ALICE.encode(), stream.read_states(stream.take()))
        stream.close()
        self.posthorn("backup", self.backups)

    def test_tokens_are_bounded_and_go_only_into_the_history_of_their_cut(self) -> None:
        stream = open_stream(self, self.node)
        partition = first_used_mailboxes(stream.take())
        repositories = [b"repository%d" % number for number in range(9)]
        for repository in repositories:
            self.assertTrue(stream.write_token(repository, partition, b"of " + repository))
        self.assertEqual([first_used_mailboxes(stream.take(name)).token for name in repositories[:2]], [b"", b"of repository1"])
        with self.assertRaisesRegex(Refused, "too large"):
            stream.write_token(b"test", partition, b"x" * 129)
        # The volume may have been rolled back while the node was down.
        self.node.stop()
        self.node.start()
        self.assertFalse(open_stream(self, self.node).write_token(b"test", partition, b"late"))

    def test_calls_out_of_turn_are_refused(self) -> None:
        stream = open_stream(self, self.node)
        with self.assertRaises(Refused):
            stream.call(STATE, 0, 0)
        stream.take()
        for call in ((HOLD, 0, 2000), (STATE, 0), (STATE, 0, 1000), (STATE, 7, 0), (99, 0)):
            with self.subTest(call), self.assertRaises(Refused):
                stream.call(*call)
        stream.read_states(stream.take())

    @unittest.skipUnless(os.geteuid() == 0, "only root can become another user")
    def test_the_group_of_the_socket_gets_no_cut(self) -> None:
        os.chmod(self.node.folder, 0o755)
        os.chown(os.path.join(self.node.folder, "control.sock"), 0, NOBODY)
        if (child := os.fork()) == 0:
            try:
                os.chdir(self.node.folder)  # That user may not pass through the folders above it.
                os.setgid(NOBODY)
                os.setuid(NOBODY)
                self.node.folder = "."
                BackupStream(self.node)
            except Refused as refusal:
                os._exit(0 if "as root or as the node's user" in str(refusal) else 2)
            finally:
                os._exit(1)
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), 0)

    def test_a_full_volume_is_backed_up_also_while_users_delete(self) -> None:
        def outlasts_a_deletion() -> bool:
            cut = stream.take()
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()
            with contextlib.suppress(Refused):
                return bool(stream.read_states(cut))
            return False

        # Only mail that is not kept for undelete frees the space for which a cut gives way.
        self.node.change_config("dev = true", "dev = true\nundelete.keep_days = 0")
        self.node.run("reload")
        fill_volume(self.node, ALICE)
        with log_in(self.node, ALICE) as client:
            # The node's warnings may reach the INBOX at any time.
            before = int(client.select("INBOX")[1][0])
            saved = self.posthorn("backup", self.backups)["messages"]
            queued = len(self.node.call("queue.list")["mails"])
            self.assertIn(saved, range(before, int(client.select("INBOX")[1][0]) + queued + 1))
            stream = open_stream(self, self.node)
            self.assertFalse(outlasts_a_deletion())
            self.assertTrue(any(outlasts_a_deletion() for _ in range(4)))

    def test_a_read_only_volume_is_backed_up(self) -> None:
        self.node.stop()
        self.node.program = ["env", "--ignore-signal=XFSZ", POSTHORN]
        self.node.start()
        with log_in(self.node, ALICE) as client:
            self.assertEqual(client.append("INBOX", None, None, heavy_mail("kept", 20_000))[0], "OK")
            # The segments lie behind this offset, so each write to them fails from now on.
            resource.prlimit(self.node.pid, resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))
            client.append("INBOX", None, None, heavy_mail("refused", 20_000))
        await_log(self.node, "mffs_read_only")
        self.assertEqual(self.posthorn("backup", self.backups)["messages"], 1)
        self.node.kill()


class BusySite:
    """Users move old mail between accounts, new mail goes through the queue, and an account is renamed again and again."""

    def __init__(self, node: ClusterNode) -> None:
        self.node = node
        self.acknowledged: list[str] = []
        self.steps: collections.Counter[str] = collections.Counter()
        self.names = (f"renamed{number}@example.test" for number in itertools.count())
        self.name = BOB
        self.has_ended = threading.Event()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        work = {"send": self.send, "rename": self.rename}
        work |= {source: functools.partial(self.move, source, target) for source, target in itertools.pairwise(TEAMS + TEAMS[:1])}
        threads = [threading.Thread(target=self.repeat, args=item) for item in work.items()]
        for thread in threads:
            thread.start()
        try:
            wait_until(lambda: len(self.steps) == len(work), "that all are at work", PATIENCE)
            yield
        finally:
            self.has_ended.set()
            for thread in threads:
                thread.join()

    def repeat(self, name: str, step: Callable[[], None]) -> None:
        while not self.has_ended.wait(0.01):
            with contextlib.suppress(*GONE, CommandFailed):
                step()
                self.steps[name] += 1

    def send(self) -> None:
        subject = f"new {len(self.acknowledged)} {os.urandom(4).hex()}"
        with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", PATIENCE) as client:
            if not client.sendmail("you@example.org", [ALICE, BOB], message(subject)):
                self.acknowledged.append(subject)

    def rename(self) -> None:
        name = next(self.names)
        self.node.call("user.rename", address=self.name, to=name)
        self.name = name

    def move(self, source: str, target: str) -> None:
        client, _ = open_inbox(self.node, ALICE)
        with contextlib.closing(client.sock):
            for _ in range(20):
                if client.select(f"Shared/{source}/INBOX")[1] != [b"0"]:
                    client.xatom("MOVE", "1", f"Shared/{target}/INBOX")


class ClusterCutTest(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.backups = os.path.join(self.folder, "backups")
        self.nodes = self.make_small_cluster(3, volume_size="128MiB")

    def back_up(self, node: ClusterNode, code: int = 0) -> tuple[str, str]:
        """The run's name, and what the command has warned of."""
        run = node.run("backup", self.backups, "--json", check=False)
        self.assertEqual(run.returncode, code, run.stdout + run.stderr)
        return json.loads(run.stdout)["name"], run.stderr

    def take_from_all_nodes(self, stream: BackupStream) -> list[Partition]:
        """A cut in which each node has mailboxes. A node that has stalled leads none until they are spread again."""
        def is_spread() -> bool:
            cut[:] = stream.take()
            return {one.node for one in cut if one.number < FIRST_QUEUE} == {1, 2, 3}

        cut: list[Partition] = []
        wait_until(is_spread, "a cut from all nodes", PATIENCE)
        return cut

    @contextlib.contextmanager
    def restored(self, run: str) -> Iterator[ClusterNode]:
        """A single node with all of the run, and with an empty queue."""
        node = ClusterNode(9, os.path.join(self.folder, run), self.ports, volume_size="128MiB", network=self.network)
        with node:
            node.stop()
            node.run("restore", "--allow-newer-mail", self.backups, "--run", run, "--standalone", "--force")
            node.start()
            wait_until(lambda: queue_is_empty(node), "an empty queue", PATIENCE)
            yield node

    def check_run(self, run: str, acknowledged: list[str]) -> None:
        with self.restored(run) as node:
            old = {subject for team in TEAMS for subject in self.subjects(node, ALICE, f"Shared/{team}/INBOX")}
            self.assertEqual(old, OLD_MAILS)
            renamed, = {row["address"] for row in node.call("user.list")["accounts"]} - {ALICE, *TEAMS}
            for account in (ALICE, renamed):
                found = collections.Counter(self.subjects(node, account))
                self.assertEqual([subject for subject in acknowledged if found[subject] != 1], [], account)

    def test_each_run_of_a_busy_cluster_has_all_mail_also_when_nodes_are_lost(self) -> None:
        first, second, third = self.nodes
        for team in TEAMS:
            first.run("team", "add", team, ALICE)
        for subject in OLD_MAILS:
            self.send(first, subject.split()[1], subject)
        site = BusySite(first)
        runs = {}
        with site.running():
            acknowledged = list(site.acknowledged)
            runs[self.back_up(second)[0]] = acknowledged

            stream = open_stream(self, first)
            cut = self.take_from_all_nodes(stream)
            self.assertIn("another backup", second.run("backup", self.backups, check=False).stderr)
            self.kill(third, [first, second])
            with self.assertRaisesRegex(Refused, "node 3 was lost"):
                stream.read_states(cut)
            self.assertTrue(all(partition.is_confirmed and partition.node != 3 for partition in stream.take()))
            stream.close()

            acknowledged = list(site.acknowledged)
            run, warnings = self.back_up(first, code=1)
            self.assertIn("node 3: not in the backup", warnings)
            self.assertNotIn("quorum", warnings)
            runs[run] = acknowledged
        self.kill(second, [first])
        run, warnings = self.back_up(first, code=1)
        self.assertIn("quorum", warnings)
        with self.restored(run) as node:
            self.assertIn(site.acknowledged[0], self.subjects(node))
        for run, acknowledged in runs.items():
            self.check_run(run, acknowledged)

    def test_a_pin_outlasts_a_leader_transfer_and_damage_is_made_good_from_a_replica(self) -> None:
        first, second, _ = self.nodes
        stream = open_stream(self, first)
        cut = self.take_from_all_nodes(stream)
        first.ask("drain", "2")
        wait_until(lambda: not first.call("cluster.status")["nodes"][1].get("leads"), "that node 2 leads nothing", PATIENCE)
        self.assertIn(ALICE.encode(), stream.read_states(cut))
        transferred = next(one for one in cut if one.node == 2 and one.number < FIRST_QUEUE)
        self.assertFalse(stream.write_token(b"test", transferred, b"late"))

        mail = heavy_mail("it rots", 20_000)
        settle(self.nodes)
        # Over SMTP it might go through the queue, whose record would then be the one to be damaged.
        with log_in(first, ALICE) as client:
            self.assertEqual(client.append("INBOX", None, None, mail)[0], "OK")
        volumes = [pathlib.Path(node.folder, "volume.mffs") for node in self.nodes]
        wait_until(lambda: all(is_stored(volume, mail[-1000:-900]) for volume in volumes), "three replicas", PATIENCE)
        partition = int(first.call("user.show", address=ALICE)["id"], 16) >> 32
        leader = next(one.node for one in stream.take() if one.number == partition)
        stream.close()
        damage(volumes[leader - 1], mail[-1000:-900])
        run, _ = self.back_up(second)
        await_log(self.nodes[leader - 1], "mail_mended")
        self.nodes[leader - 1].stop()  # Its checkpoint records that the damaged record is released.
        with self.restored(run) as node:
            self.assertEqual(self.subjects(node), ["it rots"])


if __name__ == "__main__":
    run_cluster_tests()
