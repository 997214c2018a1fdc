"""Backups of several sites and servers in one target, a full target, and a full volume."""

import json
import os
import subprocess
import sys
import time
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase, damage_mail_in_backup, listed_runs, send
from backup.small_disk import small_disk
from fixtures.full_volume import count_filling, fill_volume
from fixtures.posthorn_node import Node, wait_until, with_clock
from fixtures.run_tests import run_tests


class SharedTargetTest(BackupCase):
    sizes = ("32MiB", "1MiB")

    def setUp(self) -> None:
        super().setUp()
        self.node.change_config("dev = true", f'dev = true\nbackup.target = "{self.backups}"')
        self.node.start()

    def another_node(self, hostname: str = "mx.example.test") -> Node:
        node = Node(*self.sizes, top=f'backup.target = "{self.backups}"')
        self.addCleanup(node.__exit__)
        node.change_config('hostname = "mx.example.test"', f'hostname = "{hostname}"')
        return node

    @staticmethod
    def answer(node: Node, *words: str) -> dict:
        return json.loads(node.run(*words, "--json").stdout)

    def test_a_replaced_server_says_so_and_leaves_the_backups_of_its_copy(self) -> None:
        first = self.posthorn("backup")["name"]
        moved = self.another_node()
        moved.run("restore")
        moved.start()
        second = self.answer(moved, "backup")["name"]
        self.assertIn("a restored copy has replaced this server", self.node.run("backup", "--keep", "1").stderr)
        last = self.posthorn("backup", "--keep", "1")["name"]
        self.assertEqual(listed_runs(moved, self.backups), [first, second, last])
        self.assertIn("has replaced this server", self.node.run("status", check=False).stdout)
        self.assertEqual(self.answer(moved, "backup", "drill")["run"], second)
        self.assertEqual(moved.call("backup.runs")["runs"], [last, first, second])

        self.assertEqual(moved.run("backup", "prune", "--keep", "9", "--compact", check=False).returncode, 1)

        moved.stop()
        for command in (["restore"], ["backup", "prune", "--keep", "1"]):
            refusal = moved.run(*command, check=False)
            self.assertEqual(refusal.returncode, 1)
            self.assertRegex(refusal.stderr, f"several servers.*{second}.*{last}")
        moved.run("backup", "prune", "--remove", last)
        self.assertEqual(self.answer(moved, "restore")["name"], second)

    def test_each_site_takes_its_own_backups(self) -> None:
        other = self.another_node("mx.other.test")
        other.start()
        send(other, ["of the other site"])
        older = self.answer(other, "backup")["name"]
        own = self.posthorn("backup", "--keep", "1")["name"]
        newest = self.answer(other, "backup")["name"]
        self.assertEqual(self.posthorn("backup", "prune", "--keep", "1")["removed"], [])
        self.assertEqual(self.posthorn("restore", "--list", "--accounts")["run"], own)
        details = self.posthorn("restore", "--list")["details"]
        self.assertEqual([row["hosts"] for row in details], [["mx.other.test"], ["mx.example.test"], ["mx.other.test"]])
        site = details[0]["site"][:8]
        self.assertEqual(self.posthorn("backup", "prune", "--keep", "1", "--site", site)["removed"], [older])

        unknown = self.another_node("new.test")
        self.assertRegex(unknown.run("restore", check=False).stderr, f"several sites.*{own}.*{newest}")
        self.assertEqual(self.answer(unknown, "restore", "--site", site)["name"], newest)

        damage_mail_in_backup(self.backups)
        self.assertIn("is of another site", str(self.posthorn("backup", "verify", code=3)))
        self.assertEqual(other.run("backup", "verify", check=False).returncode, 1)
        self.lose_the_machine()
        self.assertEqual(self.posthorn("restore")["name"], own)

    def test_a_stopped_node_without_a_backup_prunes_no_other_site(self) -> None:
        names = [self.posthorn("backup")["name"] for _ in range(3)]
        never_started, namesake = self.another_node("mx.other.test"), self.another_node()
        namesake.start()
        namesake.stop()
        for node in (never_started, namesake):
            refusal = node.run("backup", "prune", "--keep", "1", check=False)
            self.assertEqual(refusal.returncode, 1)
            self.assertRegex(refusal.stderr, f"{names[-1]}.*--site")
        site = self.posthorn("restore", "--list")["details"][0]["site"]
        self.assertEqual(self.answer(namesake, "backup", "prune", "--keep", "2", "--site", site)["removed"], names[:1])
        self.node.stop()
        self.assertEqual(self.posthorn("backup", "prune", "--keep", "1")["removed"], names[1:2])

    def test_the_listing_has_the_true_time_after_a_wrong_clock(self) -> None:
        with unittest.mock.patch.object(self.node, "program", with_clock("+3650d")):
            self.node.run("backup")
        days = [time.strftime("%Y-%m-%d", time.gmtime())]
        self.node.run("backup")
        days.append(time.strftime("%Y-%m-%d", time.gmtime()))
        screen, terminal = os.openpty()
        for descriptor in (screen, terminal):
            self.addCleanup(os.close, descriptor)
        subprocess.run([*self.node.program, "--config", self.node.config, "restore", "--list"], stdout=terminal, check=True)
        lines = b""
        while lines.count(b"\n") < 2:
            lines += os.read(screen, 4096)
        self.assertIn(lines.decode().splitlines()[-1].split()[1], days)
        line = self.node.run("restore", "--list").stdout.split()[-1]
        name, _, true_time = line.partition("@")
        self.assertIn(true_time[:10], days)
        self.assertEqual(self.posthorn("restore", "--list", "--accounts", "--run", line)["run"], name)

    def small_disk(self, size: str) -> str:
        """A folder on a file system of that size, which ends with the test."""
        if not (disk := self.enterContext(small_disk(self.folder, size))):
            self.skipTest("it needs a mount namespace")
        return f"{disk}/backups"

    def test_a_backup_that_meets_a_full_target_prunes_only_what_has_expired(self) -> None:
        self.node.stop()
        self.node.change_config("dev = true", "dev = true\nundelete.keep_days = 0")
        self.node.start()
        target = self.small_disk("2600k")

        def replace_mail(day: int) -> None:
            with self.imap() as client:
                if client.select("INBOX")[1] != [b"0"]:
                    client.store("1:*", "+FLAGS.SILENT", "\\Deleted")
                    client.expunge()
            send(self.node, [f"day {day}, mail {number}" for number in range(3)])
        names = []
        for day in range(2):
            replace_mail(day)
            names.append(self.posthorn("backup", target)["name"])
        replace_mail(2)
        self.assertIn("prune --keep", self.posthorn("backup", target, code=1))
        self.assertEqual(listed_runs(self.node, target), names)
        newest = self.posthorn("backup", target, "--keep", "1")["name"]
        self.assertEqual(listed_runs(self.node, target), [newest])
        self.assertEqual(self.posthorn("backup", "verify", target)["result"], "clean")

    def test_a_full_volume_is_restored_at_its_size_and_can_be_emptied(self) -> None:
        fill_volume(self.node, ALICE)
        count = count_filling(self.node, ALICE)
        self.assertGreater(count, 100)
        self.posthorn("backup")
        self.lose_the_machine()
        self.posthorn("restore")
        self.assertEqual(os.path.getsize(os.path.join(self.node.folder, "volume.mffs")), 32 << 20)
        self.node.change_config("dev = true", "dev = true\nundelete.keep_days = 0")
        self.node.start()
        self.assertEqual(count_filling(self.node, ALICE), count)
        with self.imap() as client:
            client.select("INBOX")
            client.store("1:*", "+FLAGS.SILENT", "\\Deleted")
            self.assertEqual(client.expunge()[0], "OK")
        wait_until(lambda: self.node.call("status")["volume"]["space_level"] == "all_welcome", "free space", 120)


if __name__ == "__main__":
    run_tests()
