"""Commands that bring nodes into a cluster and take them out are cut short, given twice, or meet a damaged volume."""

import email
import imaplib
import json
import os
import pathlib
import poplib
import shutil
import signal
import smtplib
import subprocess
import sys
import urllib.error

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import POSTHORN, await_log, free_port, wait_until
from fixtures.run_tests import long_test
from storage.volume_text import lose_first_sector

# tools/ is on the path by posthorn_node.
from cluster_nodes import DEFAULT_PARTITIONS, form, settle


class CommandsTest(ClusterCase):
    partitions = DEFAULT_PARTITIONS  # The commands run as the manual gives them.

    def begin(self, node, *command, stderr=subprocess.DEVNULL):
        process = subprocess.Popen([POSTHORN, "--config", node.config, "cluster", *command], stdout=subprocess.DEVNULL,
                                   stderr=stderr)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    @staticmethod
    def queued(node):
        return [json.loads(row)["id"] for row in node.run("queue", "list", "--json").stdout.splitlines()]

    def lose_sector(self, node, text):
        """Returns the volume."""
        volume = os.path.join(node.folder, "volume.mffs")
        self.addCleanup(os.remove, volume)  # It has a bad sector for good.
        lose_first_sector(volume, text)
        return volume

    def test_the_only_copy_has_lost_an_entry_and_no_start_drops_the_mail_behind_it(self):
        node = form([self.make_node(1, "128MiB")])
        for subject in ("before", "rots", "behind", "last"):
            self.send(node, ALICE, subject)
        node.kill()
        volume = self.lose_sector(node, b"Subject: rots")
        # The first start ends with a checkpoint, behind which the volume shows no damage any more.
        for _ in range(2):
            with self.assertRaisesRegex(AssertionError, "no other voter.*`posthorn mffs repair`"):
                node.start()
            node.kill()
        rescued = pathlib.Path(self.folder, "rescued")
        node.run("mffs", "rescue", volume, str(rescued), check=False)
        subjects = {email.message_from_bytes(file.read_bytes())["Subject"] for file in rescued.rglob("*.eml")}
        self.assertEqual(subjects, {"before", "behind", "last"})

    @long_test
    def test_the_first_node_has_lost_an_entry_of_its_time_alone_and_gets_that_copy_anew(self):
        first, *others = nodes = self.make_nodes(3, volume_size="128MiB")
        form([first])
        for subject in ("rots", "behind"):
            self.send(first, ALICE, subject)
        form(nodes)
        # The volume counts the entry as live. After the kill neither a summary nor the index tells where it lies.
        first.call("volume.checkpoint")
        self.kill(first, others)
        volume = self.lose_sector(first, b"Subject: rots")
        shutil.rmtree(os.path.join(first.folder, "index"))
        first.start()
        settle(nodes)
        await_log(first, "replica_lost")
        self.assertEqual(set(self.inbox(first)), {"rots", "behind"})
        first.stop()
        check = first.run("mffs", "check", volume, check=False)
        self.assertIn(check.returncode, (0, 3), check.stdout)
        repair = first.run("mffs", "repair", volume, check=False)
        self.assertIn(repair.returncode, (0, 3), repair.stdout)

    @long_test
    def test_a_node_with_a_gap_in_its_queue_dies_during_init_and_keeps_all_mail(self):
        node = self.make_node(1, "128MiB", mail='relay_domains = ["remote.test"]',
                              more=f'[deliver]\nroutes = ["remote.test smtp:{self.network}.99:{free_port()}"]')
        self.send(node, ALICE, "kept")
        for number in range(12):
            self.send(node, "far@remote.test", f"queued {number:02}")
        node.kill()
        self.lose_sector(node, b"Subject: queued 01")
        node.start()
        await_log(node, "log_entries_damaged")
        before = self.queued(node)
        self.assertEqual(len(before), 11)

        self.begin(node, "init")
        wait_until(node.is_member, "the node's key", PATIENCE)
        for _ in range(2):
            node.kill()
            node.start()
            settle([node])
            self.assertEqual(self.queued(node), before)
        self.assertEqual(set(self.inbox(node)), {"kept"})

    def test_join_and_remove_fail_half_way_and_are_given_again(self):
        first, second = nodes = self.make_nodes(2, volume_size="128MiB")
        form([first])
        # Its token is spent, and it cannot note that it is in.
        obstacle = os.path.join(second.folder, "cluster-memory.new")
        os.mkdir(obstacle)
        self.refuses(second, "cluster-memory", "join", first.cluster_address, "--token", first.ask("token")["token"])
        os.rmdir(obstacle)
        with smtplib.SMTP(second.ip, second.ports["smtp"], "client.test", PATIENCE) as client:
            self.assertEqual(client.noop()[0], 250)

        join = ("join", first.cluster_address, "--token", first.ask("token")["token"])
        command = self.begin(second, *join)
        wait_until(second.is_member, "the node's key", PATIENCE)
        command.send_signal(signal.SIGINT)
        wait_until(lambda: "`posthorn cluster remove 2`" in first.run("cluster", "status").stdout, "advice", PATIENCE)
        for _ in range(2):
            self.assertIn("is removed", first.run("cluster", "remove", "2", "--yes").stdout)
        settle(nodes)
        self.refuses(second, "in a cluster already", *join)

    @staticmethod
    def answer_to(node, recipient):
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            client.ehlo()
            client.mail("you@example.org")
            return client.rcpt(recipient)[0]

    def assert_defers_all(self, node):
        self.assertEqual([self.answer_to(node, recipient) for recipient in (ALICE, "far@remote.test")], [451, 451])
        with smtplib.SMTP(node.ip, node.ports["submission"], "client.test", PATIENCE) as client:
            self.assertRaisesRegex(smtplib.SMTPAuthenticationError, r"^\(454", client.login, ALICE, "posthorn")
        with imaplib.IMAP4(node.ip, node.ports["imap"]) as client:
            self.assertRaisesRegex(client.error, "UNAVAILABLE", client.login, ALICE, "posthorn")
        client = poplib.POP3(node.ip, node.ports["pop3"])
        self.addCleanup(client.close)
        client.user(ALICE)
        self.assertRaisesRegex(poplib.error_proto, "SYS/TEMP", client.pass_, "posthorn")
        with self.assertRaises(urllib.error.HTTPError) as refused:
            self.page(node, "/readyz")
        with refused.exception as page:
            self.assertIn(b"posthorn cluster join", page.read())
        self.assertTrue(node.run("status").stdout.startswith("This node is empty"))
        for command in (f"alias add info@example.test {ALICE}", "domain add other.test", "dkim add example.test",
                        "filter bad spam@remote.test"):
            refused = node.run(*command.split(), check=False)
            self.assertEqual(refused.returncode, 1, command)
            self.assertRegex(refused.stderr, "nothing was changed.*cluster join")
        node.run("reload")

    def test_an_empty_node_defers_all_until_it_has_an_account(self):
        node = self.make_node(2, "128MiB")
        self.assert_defers_all(node)
        node.run("user", "add", ALICE, "--password-stdin", stdin="a-long-password\n")
        self.assertEqual([self.answer_to(node, recipient) for recipient in (ALICE, "nobody@example.test")], [250, 550])
        self.assertEqual(self.page(node, "/readyz"), "ready\n")

    def test_three_nodes_are_formed_by_the_manual_and_a_lost_disk_is_replaced(self):
        first, second, third = self.make_nodes(3, volume_size="128MiB")

        def join(node):
            return node.run("cluster", "join", first.cluster_address, "--token", first.ask("token")["token"]).stdout

        self.assertRegex(first.run("cluster", "init").stdout, r"^Mail is on this node only(?s:.*) node1\.example\.test .* 260 +260 +260 ")
        self.send(first, ALICE, "kept")
        join(second)
        self.assertRegex(join(third), "^Mail is safe on three nodes")
        self.assertRegex(first.run("cluster", "map").stdout, r"^MAIL.*\nmailboxes +0-255 +1, 2, 3\nqueue +0-3 +1, 2, 3\n$")

        self.kill(third, [first, second])
        # The summary reports an outage or a single copy until its partitions have new leaders that have heard from their followers.
        wait_until(lambda: (counts := second.call("cluster.status")["partitions"])["leaderless"] == 0 and counts["replicas_min"] >= 2,
                   "a leader and two replicas for each partition", PATIENCE)
        for command in (["status"], ["cluster", "status"]):
            self.assertRegex(second.run(*command).stdout, r"^Mail is safe on two nodes, but node 3 \(node3\.example\.test\) is unreachable")
        self.assertIn("has been unreachable", str(first.ask("status")["warnings"]))

        third = self.make_node(3, "128MiB")
        self.assertEqual(self.answer_to(third, ALICE), 451)
        self.assertRegex(join(third), "^Mail is safe on three nodes, .* run `posthorn cluster remove 3`")
        self.assertEqual({tuple(row["copies"]) for row in first.ask("map")["partitions"] if row["kind"] == "mailboxes"}, {(1, 2, 4)})
        self.assertEqual([row["node"] for row in second.ask("remove", "3", "--yes")["nodes"]], [1, 2, 4])
        self.assertEqual(set(self.inbox(third)), {"kept"})

    def test_a_drain_goes_on_when_its_command_is_stopped_and_can_be_undone(self):
        *others, drained = nodes = self.make_nodes(4, volume_size="128MiB")
        form(nodes)
        with self.begin(others[0], "drain", "4", stderr=subprocess.PIPE) as command:
            self.assertIn(b"continues in the cluster if you interrupt", command.stderr.readline())
            command.send_signal(signal.SIGINT)
        self.assertEqual(command.returncode, -signal.SIGINT)

        def votes_left():
            return next(row["votes"] for row in drained.call("cluster.status")["nodes"] if row["node"] == drained.number)
        wait_until(lambda: votes_left() == 0, "that it has given its votes away", PATIENCE)
        self.assertIn("Node 4 is active", others[0].run("cluster", "undrain", "4").stdout)
        self.assertIn("Node 4 has the weight 80", others[0].run("cluster", "weight", "4", "80").stdout)


if __name__ == "__main__":
    run_cluster_tests()
