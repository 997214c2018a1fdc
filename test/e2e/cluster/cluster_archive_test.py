"""A spread archive: its copies lie on all nodes, and every command treats it as one account."""

import collections
import csv
import json
import mailbox
import os
import pathlib
import smtplib
import sys
import unittest
from collections.abc import Iterable
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from cluster.spread_case import USERS, SpreadCase
from fixtures.cluster_case import ALICE, BOB, PATIENCE, run_cluster_tests
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import FAKETIME, await_log, wait_until, with_clock
from storage.volume_text import contains

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, form, settle
from node_process import CommandFailed

ARCHIVE, VAULT = "archive@example.test", "vault@example.test"


class ArchiveCase(SpreadCase):
    partitions = 16

    def start_site(self, count: int, **keys: str) -> list[ClusterNode]:
        """The archive has the mail "before" from the time before it was spread."""
        nodes: list[ClusterNode] = self.make_nodes(count, volume_size="128MiB", mail=f'archive = "{ARCHIVE}"', **keys)
        nodes[0].add_accounts([ARCHIVE, *USERS])
        self.deliver(nodes[0], [ALICE], "before")
        if count > 1:
            form(nodes)
        nodes[-1].run("user", "spread-archive", ARCHIVE, "--yes")
        return nodes

    def deliver(self, node: ClusterNode, recipients: list[str], subject: str) -> None:
        self.send(node, recipients, subject)
        self.await_empty_queue(node)

    @staticmethod
    def await_empty_queue(node: ClusterNode) -> None:
        """An attempt that has met a dying node would be repeated only after a minute."""
        wait_until(lambda: queue_is_empty(node) or not node.run("queue", "flush", check=False), "an empty queue", PATIENCE)

    @staticmethod
    def search(node: ClusterNode, archive: str = ARCHIVE) -> list[dict[str, Any]]:
        return list(node.rows("compliance.search", "mails", accounts=[archive]))

    def assert_archived(self, node: ClusterNode, subjects: Iterable[str], archive: str = ARCHIVE) -> None:
        self.assertCountEqual([(row["address"], row["subject"]) for row in self.search(node, archive)],
                              [(archive, subject) for subject in subjects])

    @staticmethod
    def shards(node: ClusterNode, archive: str = ARCHIVE) -> list[str]:
        shards: list[str] = node.call("user.archive_shards", address=archive)["shards"]
        return shards

    def assert_refused(self, node: ClusterNode, why: str, command: str, **arguments: object) -> None:
        with self.assertRaisesRegex(CommandFailed, why):
            node.call(command, **arguments)


class ClusterArchiveTest(ArchiveCase):
    def test_each_copy_is_kept_once_across_a_rename_a_killed_node_and_a_restore(self) -> None:
        nodes = self.start_site(4)
        ledger = self.start_users(nodes)
        nodes[1].run("user", "rename", ARCHIVE, VAULT)
        ledger.await_progress()
        self.kill(nodes[3], nodes[:3])
        self.assert_kept(ledger, nodes[0])
        nodes[3].start()
        home = settle(nodes)
        self.await_empty_queue(home)
        subjects = {"before", *(subject for user in USERS for subject in self.subjects(home, user) if "append" not in subject)}
        self.assertLessEqual({subject for _, subject in ledger.accepted if "append" not in subject}, subjects)
        self.assert_archived(nodes[3], subjects, VAULT)
        self.assertEqual(home.call("user.show", address=VAULT)["mails"], len(subjects))
        self.assert_spread(home)
        self.assert_exported(nodes[2], subjects)

        target = os.path.join(self.folder, "backup")
        home.run("backup", target)
        home.run("user", "remove", VAULT, "--purge", "--yes")
        for restored in (len(subjects), 0):
            self.assertEqual(json.loads(home.run("restore", target, "--account", VAULT, "--json").stdout)["imported"], restored)
            self.assert_archived(nodes[1], subjects, VAULT)

        for node in nodes:
            node.kill()
        home.run("restore", "--allow-newer-mail", target, "--standalone")
        home.start()
        self.deliver(home, [BOB], "after")
        self.assert_archived(home, {*subjects, "after"}, VAULT)
        await_log(home, f"restore_lock_carried_over account={VAULT}")  # It was purged after the backup.
        home.run("user", "unlock", VAULT)
        self.assertNotIn("after", self.subjects(home, VAULT), "the former address in mail.archive leads to the shards")

    def assert_spread(self, node: ClusterNode) -> None:
        """One account would lie on only three of the four nodes."""
        copies: collections.Counter[int] = collections.Counter()
        for shard in self.shards(node, VAULT):
            count = sum(row["mails"] for row in node.call("mailbox.list", address=shard)["mailboxes"])
            copies.update({number: count for number in node.copies_of(shard)})
        self.assertEqual([copies[number] > 0 for number in (1, 2, 3, 4)], [True] * 4, copies)

    def assert_exported(self, node: ClusterNode, subjects: set[str]) -> None:
        case, maildir = pathlib.Path(self.folder, "case"), pathlib.Path(self.folder, "maildir")
        node.run("compliance", "export", str(case), "--account", VAULT)
        rows = list(csv.DictReader((case / "manifest.csv").read_text(encoding="utf-8-sig").splitlines()))
        self.assertCountEqual([row["subject"] for row in rows], subjects)
        self.assertEqual({row["account_id"] for row in rows}, {node.call("user.show", address=VAULT)["id"]})
        for exported in (len(subjects), 0):
            self.assertEqual(json.loads(node.run("export", "maildir", VAULT, str(maildir), "--json").stdout)["exported"], exported)
        top = mailbox.Maildir(maildir)
        folders = [top, *map(top.get_folder, top.list_folders())]
        self.assertCountEqual([mail["Subject"] for folder in folders for mail in folder], subjects)


class SingleNodeArchiveTest(ArchiveCase):
    def test_a_login_sees_only_earlier_mail_and_what_is_addressed_to_the_archive(self) -> None:
        [node] = self.start_site(1)
        for subject, recipients in (("one", [ALICE]), ("many", USERS), ("addressed", [BOB, "archive+x@example.test"])):
            self.deliver(node, recipients, subject)
        self.assertCountEqual(self.subjects(node, ARCHIVE), ["before", "addressed"])
        self.assert_archived(node, ["before", "one", "many", "addressed"])
        self.assertEqual(node.call("compliance.search", domains=["example.test"], subject="none")["accounts"], len(USERS) + 3)
        self.assertEqual(len(node.call("user.list")["accounts"]), len(USERS) + 3)
        await_log(node, "mail_accepted .*recipients=2 .*path=direct")
        traces = node.run("trace", ARCHIVE, "--json").stdout
        self.assertEqual((len(traces.splitlines()), "shard" in traces, ".invalid" in traces), (4, False, False), traces)
        shard = self.shards(node)[0]
        self.assert_refused(node, "shard", "user.passwd", address=shard, password="a long new password")
        self.assert_refused(node, "no account", "hold.add", name=shard, reason="Case 17")
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            client.ehlo()
            client.mail("you@example.org")
            self.assertGreaterEqual(client.rcpt(shard)[0], 500)

    def test_an_export_and_a_restore_select_mail_in_the_shards(self) -> None:
        [node] = self.start_site(1)
        for number, user in enumerate(USERS[:3]):
            self.deliver(node, [user], f"mail {number}")
        mail_id = json.loads(node.run("trace", "--subject", "mail 1", "--json").stdout)["mail_id"]
        files, target = os.path.join(self.folder, "files"), os.path.join(self.folder, "backup")
        self.assertIn("one mbox file", node.run("export", "mbox", ARCHIVE, files, "--mailbox", "INBOX", check=False).stderr)
        self.assertIn("exported 4 mails", node.run("export", "mbox", ARCHIVE, files).stdout)
        self.assertIn("exported 4 mails", node.run("export", "maildir", ARCHIVE, files + "2", "--mailbox", "INBOX").stdout)
        node.run("backup", target)
        listing = json.loads(node.run("restore", target, "--list", "--account", ARCHIVE, "--json").stdout)
        self.assertEqual(listing["contents"][0]["mails"], 4)
        self.assertNotIn(".invalid", node.run("restore", target, "--list", "--accounts").stdout)
        node.run("backup", "drill", target)
        node.run("user", "remove", ARCHIVE, "--purge", "--yes")
        node.run("restore", target, "--account", ARCHIVE, "--mail", mail_id)
        self.assert_archived(node, ["mail 1"])
        node.run("restore", target, "--account", ARCHIVE)
        self.assert_archived(node, ["before", "mail 0", "mail 1", "mail 2"])

        node.run("user", "remove", ARCHIVE, "--purge", "--yes")
        node.add_accounts([ARCHIVE])
        for _ in range(2):
            node.run("restore", target, "--account", ARCHIVE, "--force")
        self.assertEqual(self.shards(node), [])
        self.assertCountEqual(self.subjects(node, ARCHIVE), ["before", "mail 0", "mail 1", "mail 2"])

    def test_an_export_keeps_a_shard_apart_from_an_imported_folder_of_its_name(self) -> None:
        [node] = self.start_site(1)
        self.deliver(node, [BOB], "in a shard")
        first, second = os.path.join(self.folder, "first"), os.path.join(self.folder, "second")
        node.run("export", "maildir", ARCHIVE, first)
        [name] = [name for name in mailbox.Maildir(first).list_folders() if "shard" in name]
        node.call("mailbox.prepare", address=ARCHIVE, mailbox=name.replace(".", "/"))
        node.run("export", "maildir", ARCHIVE, second)
        folders = mailbox.Maildir(second)
        self.assertEqual([len(folders.get_folder(folder)) for folder in (name, name + "-new")], [0, 1])

    def test_a_removal_keeps_the_shards_and_an_erasure_overwrites_them(self) -> None:
        [node] = self.start_site(1)
        self.deliver(node, [USERS[0]], "a secret")
        shard = self.shards(node)[0]
        node.run("user", "erase", USERS[0], "--yes")
        node.run("user", "remove", ARCHIVE, "--yes")
        self.assert_archived(node, ["before", "a secret"])
        node.add_accounts([ARCHIVE])
        self.deliver(node, [BOB], "for the successor")
        self.assertEqual(self.subjects(node, ARCHIVE), ["for the successor"])
        node.run("user", "undelete", ARCHIVE, "--to", VAULT)
        self.assert_archived(node, ["before", "a secret"], VAULT)
        volume = pathlib.Path(node.folder, "volume.mffs")
        self.assertTrue(contains(volume, b"Subject: a secret"))
        node.run("user", "erase", VAULT, "--yes")
        self.assertFalse(contains(volume, b"Subject: a secret"))
        self.assert_refused(node, "no account", "mailbox.list", address=shard)

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_a_retention_rule_reaches_the_shards_and_a_hold_keeps_their_mail(self) -> None:
        [node] = self.start_site(1, more='[retention]\nfolders = ["INBOX=30"]\n[undelete]\nkeep_days = 0')
        self.deliver(node, [BOB], "old news")
        node.run("hold", "add", ARCHIVE, "--reason", "Case 17")
        self.change_rule(node, "INBOX=30", "INBOX=20")
        # A round takes the accounts in the order of their addresses, and those of shards begin with a digit.
        wait_until(lambda: "retention/" in node.run("user", "values", BOB).stdout, "that the rule has seen the messages", PATIENCE)
        node.stop()
        node.program = with_clock("+3d")
        node.start()
        self.change_rule(node, "INBOX=20", "INBOX=2")
        await_log(node, f"retention_expunged account={ARCHIVE}", times=2)
        self.assertCountEqual([(row["subject"], row["is_deleted"]) for row in self.search(node)], [("before", True), ("old news", True)])
        self.change_rule(node, 'INBOX=2"]\n[undelete]\nkeep_days = 0', 'INBOX=0"]\n[undelete]\nkeep_days = 14')
        node.run("undelete", "account", ARCHIVE, "--at", "1d")
        self.assertCountEqual([(row["subject"], row["is_deleted"]) for row in self.search(node)], [("before", False), ("old news", False)])

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_no_retention_rule_reaches_the_shards_of_a_removed_archive(self) -> None:
        [node] = self.start_site(1, more='[retention]\nfolders = ["INBOX=30"]')
        self.deliver(node, [BOB], "old news")
        self.change_rule(node, "INBOX=30", "INBOX=20")
        wait_until(lambda: "retention/" in node.run("user", "values", BOB).stdout, "that the rule has seen the messages", PATIENCE)
        node.run("user", "remove", ARCHIVE, "--yes")
        node.stop()
        node.program = with_clock("+3d")
        node.start()
        self.change_rule(node, "INBOX=20", "INBOX=2")
        await_log(node, f"retention_expunged account={BOB}")
        self.assertEqual([row["is_deleted"] for row in self.search(node)], [False, False])

    def change_rule(self, node: ClusterNode, old: str, new: str) -> None:
        self.edit(node, old, new)
        node.run("reload")


if __name__ == "__main__":
    run_cluster_tests()
