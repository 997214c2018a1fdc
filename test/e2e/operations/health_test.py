"""`status` calls mail safe only if it is, at whichever node it is asked, and a full volume shuts no reader out."""

import json
import os
import pathlib
import re
import smtplib
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import mails, send
from filtering.quarantine_test import WORST
from fixtures.cluster_case import ALICE, BOB, OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.full_volume import UNPACKED_SIZE, fill_volume, heavy_mail, log_in
from fixtures.monitoring import complete_status, get_page, read_metric
from fixtures.posthorn_node import FAKETIME, POSTHORN, Node, await_log, message, pretend_long_uptime, wait_until, with_clock
from fixtures.remote_server import RemoteServer

# tools/ is on the path by posthorn_node.
from cluster_nodes import form, settle

DROPPED = "posthorn_archive_dropped_copies_total"
FAILED_COPIES = 'posthorn_queue_held_recipients{hold="failed_archive_copy"}'
FIRST = heavy_mail("first", UNPACKED_SIZE)
DEFERRING = "posthorn_deferring_for_space"
LEADERLESS, UNDER_REPLICATED = "posthorn_cluster_partitions_leaderless", "posthorn_cluster_partitions_under_replicated"


def status(node, *group):
    return json.loads(complete_status(node, *group, "status", "--json"))


class HealthCase(unittest.TestCase):
    def assert_critical(self, answer, cause):
        self.assertRegex(answer["summary"], f"^Act now: .*{cause}")
        self.assertNotIn("safe", answer["summary"])
        self.assertEqual(answer["health"], "critical")

    def assert_serves_readers_only(self, node):
        wait_until(lambda: [get_page(node, path)[0] for path in ("/readyz", "/readyz/read")] == [503, 200], "the checks", PATIENCE)
        with log_in(node, ALICE) as client:
            self.assertEqual(client.append("INBOX", None, None, FIRST * 40)[0], "NO")
            client.select()
            self.assertEqual(client.fetch("1", "BODY.PEEK[]")[1][0][1], FIRST)

    def delete_all(self, node):
        with log_in(node, ALICE) as client:
            client.select()
            self.assertEqual(client.store("1:*", "+FLAGS.SILENT", r"(\Deleted)")[0], "OK")
            self.assertEqual(client.expunge()[0], "OK")
        node.run("undelete", "purge", "--older-than", "0", "--yes")


class OneNodeTest(HealthCase):
    def start(self, **sections):
        self.node = self.enterContext(Node(volume_size="64MiB", segment_size="1MiB", **sections))
        return self.node

    def send(self, *recipients, options=()):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            self.assertEqual(client.sendmail("you@example.org", recipients, message("hello"), rcpt_options=options), {})

    def await_held(self, count):
        wait_until(lambda: self.node.call("status")["queue"]["recipients_held"] == count, f"{count} held recipients")

    def assert_safe(self):
        self.assertRegex(status(self.node)["summary"], "^Mail is safe")

    def test_a_full_volume(self):
        node = self.start()
        self.assert_safe()
        with log_in(node, ALICE) as client:
            client.append("INBOX", None, None, FIRST)
            # The cleaner may win space back between the two questions.
            while read_metric(node, DEFERRING) == 0 or (answer := status(node))["health"] != "critical":
                self.assertEqual(client.append("INBOX", None, None, heavy_mail("large", UNPACKED_SIZE))[0], "OK")
        self.assert_critical(answer, "bulk mail and suspected spam are deferred")
        fill_volume(node, ALICE)
        self.assert_critical(status(node), "new mail is deferred")
        self.assert_serves_readers_only(node)
        self.delete_all(node)
        wait_until(lambda: read_metric(node, DEFERRING) == 0, "space", PATIENCE)
        self.assert_safe()

    def test_an_archive_that_is_full_or_removed_but_not_one_that_is_renamed(self):
        node = self.start()
        node.run("domain", "set", "example.test", "--archive", BOB)
        node.run("user", "quota", BOB, "--mails", "1")
        self.assert_safe()
        self.send(ALICE)
        wait_until(lambda: status(node)["health"] == "critical", "a full archive")
        self.assert_critical(status(node), f"{BOB} .* over its quota")
        node.run("user", "quota", BOB, "--mails", "none")
        node.run("user", "rename", BOB, "vault@example.test")
        self.assert_safe()
        node.run("domain", "set", "example.test", "--archive", "vault@example.test")
        node.run("user", "remove", "vault@example.test", "--yes")
        self.assert_critical(status(node), "vault@example.test .* no such account")
        self.send(ALICE)
        self.await_held(1)
        self.assertEqual(read_metric(node, DROPPED), 1)
        # A site that ends its archiving gives the last copies to an account, which it may then erase.
        last = "last@example.test"
        node.call("user.add", address=last, password="a long passphrase")
        node.run("domain", "set", "example.test", "--archive", last)
        node.run("queue", "replace-archive", "vault@example.test", last)
        wait_until(lambda: node.call("status")["queue"]["mails"] == 0, "an empty queue")
        node.run("domain", "set", "example.test", "--archive", "none")
        node.run("user", "erase", last, "--yes")
        self.assert_safe()

    def test_a_failed_archive_copy_is_held_and_goes_only_to_an_archive(self):
        def set_archive(address):
            node.run("domain", "set", "example.test", "--archive", address)

        def stored():
            return node.call("user.show", address=vault)["mails"]
        node, vault = self.start(), "vault@example.test"
        node.call("user.add", address=vault, password="a long passphrase")
        set_archive(vault)
        node.run("user", "remove", vault, "--yes")
        node.run("alias", "add", "@example.test", BOB)
        self.assert_critical(status(node), f"{vault} .* no such account")
        self.send(ALICE)
        self.await_held(1)
        self.assertEqual(node.call("user.show", address=BOB)["mails"], 0, "the catch-all has the copy")
        set_archive("none")
        node.call("user.add", address=vault, password="a long passphrase")
        node.run("queue", "release", "--all")
        wait_until(lambda: "no longer an archive" in node.run("queue", "list", "--state", "held").stdout, "the refusal")
        self.assertEqual((stored(), read_metric(node, DROPPED)), (0, 1))
        self.assertIn("copies for an archive are held", str(status(node)["warnings"]))
        set_archive(vault)
        node.run("queue", "release", "--all")
        wait_until(lambda: stored() == 1 and "archive" not in str(status(node)["warnings"]), "the copy in the archive")

    def test_the_copy_of_a_post_for_the_archive_of_a_subscriber_is_held(self):
        node = self.start()
        node.run("domain", "add", "second.test")
        node.call("user.add", address="sam@second.test", password="a long passphrase")
        node.run("domain", "set", "second.test", "--archive", BOB)
        node.run("user", "quota", BOB, "--bytes", "1")
        node.run("list", "add", "news@example.test", "@second.test", "--anyone", "--list-fields")
        self.send("news@example.test")
        self.await_held(1)
        self.assertEqual(read_metric(node, DROPPED), 1)

    def test_a_failed_copy_outlasts_removals_and_its_archive_and_goes_only_to_the_archive_of_its_domain(self):
        node, vault, foreign = self.start(), "vault@example.test", "vault@second.test"
        node.run("domain", "add", "second.test")
        for address in (vault, foreign):
            node.call("user.add", address=address, password="a long passphrase")
        node.run("domain", "set", "second.test", "--archive", foreign)
        node.run("domain", "set", "example.test", "--archive", BOB)
        node.run("user", "quota", BOB, "--bytes", "1")
        self.send(ALICE)
        self.await_held(1)
        (mail,) = node.call("queue.list", hold="failed_archive_copy")["mails"]
        self.assertIn("not removed", node.run("queue", "remove", "--all", "--yes").stderr)
        self.assertIn("never removed", node.run("queue", "remove", mail["id"], "--yes", check=False).stderr)
        self.assertIn("is no archive", node.run("queue", "replace-archive", BOB, vault, check=False).stderr)
        self.assertIn("left 1 mail", node.run("queue", "replace-archive", BOB, foreign).stdout)
        node.run("domain", "set", "example.test", "--archive", vault)
        node.run("queue", "replace-archive", BOB, vault, "--dry-run")
        node.run("user", "erase", BOB, "--yes")
        self.assertIn("held (failed_archive_copy)", node.run("queue", "show", mail["id"]).stdout)

        self.assertIn("of 1 mail", node.run("queue", "replace-archive", BOB, vault).stdout)
        wait_until(lambda: node.call("status")["queue"]["mails"] == 0, "an empty queue")
        self.assertEqual([node.call("user.show", address=address)["mails"] for address in (vault, foreign)], [1, 0])
        self.assertIn(f"replaced by {vault}", node.run("trace", mail["id"]).stdout)
        self.assert_safe()

    def test_the_archive_gets_what_a_site_script_discards_and_what_is_removed_from_the_quarantine(self):
        script = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "before.sieve")
        script.write_text('if header :is "subject" "hello" { discard; }')
        node = self.start(top=f'filter.held_at = 8\nsieve.before = ["{script}"]')
        node.run("domain", "set", "example.test", "--archive", BOB)
        self.send(ALICE)
        send(node, WORST, sender=ALICE, recipients=[ALICE])
        self.await_held(3)
        node.run("queue", "remove", "--hold", "quarantine", "--yes")
        wait_until(lambda: node.call("user.show", address=BOB)["mails"] == 2, "both copies in the archive")
        self.assertEqual(list(mails(node, "Junk", BOB)), ["worst"])
        node.stop()
        node.start()
        self.assertIn("a site script discards is held", str(status(node)["warnings"]))

    def test_an_archive_on_another_server_that_rejects_copies(self):
        remote = self.enterContext(RemoteServer())
        node = self.start(mail='archive = "vault@far.test"\nrelay_domains = ["far.test"]',
                          deliver=f'routes = ["far.test smtp:127.0.0.1:{remote.port}"]')
        remote.behaviour = "refuse"
        self.send("other@far.test", options=["NOTIFY=NEVER"])
        await_log(node, " mail_dropped ")
        self.await_held(1)
        self.assertEqual(read_metric(node, DROPPED), 1)
        remote.behaviour = "ok"
        node.stop()
        node.start()
        self.assert_critical(status(node), r"could not be delivered, such as \S+ for vault@far.test \(5")
        self.assertEqual(read_metric(node, FAILED_COPIES), 1)
        node.run("queue", "release", "--hold", "failed_archive_copy")
        wait_until(lambda: node.call("status")["queue"]["mails"] == 0, "an empty queue")
        self.assertEqual(len(remote.mails), 1)
        self.assert_safe()

    @unittest.skipUnless(FAKETIME, "no libfaketime")
    def test_a_large_quarantine_that_does_not_expire(self):
        node = self.start(top='filter.held_days = 0\nfilter.digest = "07:00"\nfilter.held_at = 8',
                          deliver="workers = 0", smtp='path = "queue"')
        self.send(*(f"bob+{number}@example.test" for number in range(500)))
        node.run("queue", "hold", "--all")  # It does not count.

        def assert_warns(expected):
            self.assertEqual("the quarantine keeps growing" in str(status(node)["warnings"]), expected)
            self.assertEqual(read_metric(node, "posthorn_quarantine_growing"), expected)
            self.assert_safe()
        for expected in (False, True):
            send(node, WORST, sender=ALICE, recipients=[f"alice+{number}@example.test" for number in range(500)])
            assert_warns(expected)
        node.change_config("held_days = 0", "held_days = 30")
        node.run("reload")
        assert_warns(False)
        node.stop()
        pretend_long_uptime(node, 38)
        node.program = with_clock("+38d")
        node.start()
        assert_warns(True)


class ClusterTest(HealthCase, ClusterCase):
    def form_with(self, *sizes):
        nodes = [self.make_node(number, size, is_empty=True, more='[search]\nindex = "off"\nattachments = false')
                 for number, size in enumerate(sizes, 1)]
        form(nodes).add_accounts([ALICE, BOB])
        return nodes

    def assert_all_say(self, nodes, cause):
        for node in nodes:
            # The node's replicas may be a moment behind those that have made the change.
            wait_until(lambda: re.search(f"^Act now: .*{cause}", status(node, "cluster")["summary"]),
                       f"'{cause}' in the status of node {node.number}", PATIENCE)
            self.assert_critical(status(node), cause)
            self.assert_critical(status(node, "cluster"), cause)

    def test_a_copy_that_exceeds_the_whole_quota_is_held_though_another_node_leads_the_archive(self):
        first, second, _ = nodes = self.form_with("128MiB", "128MiB", "128MiB")
        first.run("user", "quota", BOB, "--bytes", "1")
        first.run("domain", "set", "example.test", "--archive", BOB)
        self.give_all_leaders_to(second, nodes)
        self.send(first, ALICE, "too large")

        def is_held():
            first.run("queue", "flush")  # The first attempt may meet a change of leader.
            return first.call("queue.list", state="held")["mails"]
        wait_until(is_held, "the held copy", PATIENCE)
        vault = "vault@example.test"
        first.call("user.add", address=vault, password="a long passphrase")
        first.run("domain", "set", "example.test", "--archive", vault)
        self.assert_all_say(nodes, "copies for an archive are held")
        self.assertIn("of 1 mail", nodes[2].run("queue", "replace-archive", BOB, vault).stdout)
        wait_until(lambda: first.call("user.show", address=vault)["mails"] == 1, "the copy in the new archive", PATIENCE)

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_a_copy_that_an_older_node_has_held_goes_to_a_replacement_once_all_are_upgraded(self):
        older, newer, _ = nodes = [self.make_node(1, program=[OLDER]), self.make_node(2), self.make_node(3)]
        form(nodes)
        vault = "vault@example.test"
        newer.call("user.add", address=vault, password="a long passphrase")
        newer.run("user", "quota", BOB, "--bytes", "1")
        newer.run("domain", "set", "example.test", "--archive", BOB)
        self.send(older, ALICE, "too large")

        def is_held():
            newer.run("queue", "flush")  # The first attempt may meet a change of leader.
            return "copies for an archive are held" in str(status(newer)["warnings"])
        wait_until(is_held, "the warning", PATIENCE)
        newer.run("domain", "set", "example.test", "--archive", vault)

        def replace(node):
            return node.run("queue", "replace-archive", BOB, vault, check=False)
        self.assertRegex(replace(newer).stderr, "a different version|upgrade all nodes")
        older.stop()
        wait_until(lambda: "upgrade all nodes" in replace(newer).stderr, "the refusal by a newer coordinator", PATIENCE)
        older.program = [POSTHORN]
        older.start()
        settle(nodes)
        wait_until(lambda: replace(older).returncode == 0, "the new cluster version", PATIENCE)
        wait_until(lambda: newer.call("user.show", address=vault)["mails"] == 1, "the copy in the new archive", PATIENCE)

    def test_each_node_reports_the_trouble_of_any(self):
        first, second, small = nodes = self.form_with("128MiB", "128MiB", "64MiB")
        wait_until(lambda: [read_metric(first, name) for name in ("posthorn_cluster_nodes", LEADERLESS)] == [3, 0], "all leaders", PATIENCE)
        wait_until(lambda: read_metric(first, UNDER_REPLICATED) == 0, "three replicas", PATIENCE)
        first.run("domain", "set", "example.test", "--archive", BOB)
        first.run("user", "remove", BOB, "--yes")
        self.assert_all_say(nodes, f"the archive {BOB}")
        first.run("domain", "set", "example.test", "--archive", "none")

        with log_in(first, ALICE) as client:
            while read_metric(small, 'posthorn_volume_refuses{mail="all"}') == 0:
                client.append("INBOX", None, None, heavy_mail("large", UNPACKED_SIZE))
        self.assert_all_say([first, second], "on node 3, the volume is")

        small.kill()
        wait_until(lambda: read_metric(first, UNDER_REPLICATED) == self.partitions + 4, "two replicas", PATIENCE)
        second.kill()
        wait_until(lambda: read_metric(first, LEADERLESS) > 0, "partitions without a leader", PATIENCE)
        wait_until(lambda: get_page(first, "/readyz/read")[0] == 503, "that readers are sent elsewhere", PATIENCE)

    def test_a_full_cluster_serves_readers_and_lets_them_delete(self):
        nodes = self.form_with("64MiB", "64MiB", "64MiB")
        with log_in(nodes[0], ALICE) as client:
            client.append("INBOX", None, None, FIRST)
        fill_volume(nodes[0], ALICE)
        self.assert_all_say(nodes, "deferred")
        for node in nodes:
            self.assert_serves_readers_only(node)
        self.delete_all(nodes[2])
        wait_until(lambda: status(nodes[1])["summary"].startswith("Mail is safe"), "space on all nodes", PATIENCE)


if __name__ == "__main__":
    run_cluster_tests()
