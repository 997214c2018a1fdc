"""`posthorn backup verify` and `backup prune`, and the retention after each backup."""

import json
import os
import pathlib
import subprocess
import sys
import tarfile
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase, damage_mail_in_backup, send
from fixtures.posthorn_node import POSTHORN, ROOT, with_clock
from fixtures.run_tests import run_tests
from storage.volume_text import flip


class MaintenanceTest(BackupCase):
    sizes = ("64MiB", "1MiB")

    def setUp(self) -> None:
        super().setUp()
        self.node.start()

    def back_up(self, *options: str) -> str:
        return self.posthorn("backup", self.backups, *options)["name"]

    def runs(self, *options: str) -> list[str]:
        return self.posthorn("restore", self.backups, "--list", *options)["runs"]

    def files(self, pattern: str = "*/*/*") -> list[pathlib.Path]:
        return sorted(pathlib.Path(self.backups).glob(pattern))

    def elsewhere(self, *arguments: str) -> dict:
        """As on a machine that has no node."""
        config = pathlib.Path(self.folder, "empty.toml")
        config.write_text(f'data_folder = "{self.folder}/none"\n')
        run = subprocess.run([POSTHORN, "--config", str(config), "--json", *arguments], capture_output=True, text=True)
        self.assertEqual(run.returncode, 0, run.stderr)
        return json.loads(run.stdout)

    def test_verify_names_damaged_mail_and_the_next_backup_heals_the_older_ones(self) -> None:
        self.node.change_config("dev = true", "dev = true\nbackup.verify_percent = 0")
        send(self.node, ["one"])
        names = [self.back_up(), self.back_up()]
        self.assertEqual(self.elsewhere("backup", "verify", self.backups)["result"], "clean")
        flip(self.files("*/runs/*")[0], 20)
        self.assertEqual(self.posthorn("backup", "verify", self.backups, code=3)["result"], "warnings")

        damage_mail_in_backup(self.backups)
        found = self.posthorn("backup", "verify", self.backups, code=1)["damaged_runs"]
        self.assertEqual([(run["run"], run["count"], run["messages"][0]["mailbox"]) for run in found],
                         [(name, 1, "INBOX") for name in reversed(names)])
        self.assertEqual(self.node.run("backup", "verify", self.backups, check=False).stdout.count("INBOX"), 1)
        refused = self.posthorn("backup", "prune", self.backups, "--keep", "1")
        self.assertEqual((refused["removed"], refused["finished"]), ([], False))

        self.back_up()
        self.assertEqual(self.posthorn("backup", "verify", self.backups)["result"], "clean")
        self.assertEqual(self.files("*/retired/*"), [])
        self.lose_the_machine()
        self.posthorn("restore", "--allow-newer-mail", self.backups, "--run", names[0])
        self.node.start()
        self.assertEqual(set(self.mails()), {"one"})

        for pack in self.files("*/packs/*"):
            os.remove(pack)
        said = self.node.run("backup", "verify", self.backups, check=False).stdout
        self.assertEqual(said.count("cannot be restored"), 3, said)
        self.assertNotIn("messages affected", said)

    def test_the_configured_retention_keeps_days_and_months(self) -> None:
        self.node.change_config("dev = true", "dev = true\nbackup.keep_daily = 2\nbackup.keep_monthly = 2")
        names = []
        for day in ("2090-01-30", "2090-01-31", "2090-02-01", "2090-02-02", "2090-02-03"):
            self.node.stop()
            with unittest.mock.patch.object(self.node, "program", with_clock(f"@{day} 12:00:00")):
                self.node.start()
                names.append(json.loads(self.node.run("backup", self.backups, "--json").stdout)["name"])
        self.assertEqual(self.runs(), [names[1], *names[3:]])

    def test_another_machine_prunes_only_what_it_is_told_to(self) -> None:
        self.node.change_config("dev = true", "dev = true\nbackup.prune = false")
        names = [self.back_up() for _ in range(9)]
        self.assertEqual(self.elsewhere("backup", "prune", self.backups)["removed"], [])
        before = self.files()
        self.assertEqual(self.elsewhere("backup", "prune", self.backups, "--keep", "3", "--dry-run")["removed"], names[:6])
        self.assertEqual(self.files(), before)
        self.assertEqual(self.elsewhere("backup", "prune", self.backups, "--keep", "3")["removed"], names[:6])
        self.assertEqual(self.elsewhere("backup", "prune", self.backups, "--remove", names[7])["removed"], [names[7]])
        self.assertIn("there is no backup", self.posthorn("backup", "prune", self.backups, "--remove", names[7], code=1))
        self.assertEqual(self.runs(), [names[6], names[8]])
        self.assertEqual(self.elsewhere("backup", "verify", self.backups)["result"], "clean")

    def test_unencrypted_backups_expire_among_encrypted_ones_and_displace_none(self) -> None:
        key = ("--key-file", os.path.join(self.folder, "backup.key"))
        self.posthorn("backup", "key", key[1])
        send(self.node, ["one"])
        plain = self.back_up()
        encrypted = [self.back_up(*key, "--keep", "2")]
        self.assertEqual(self.runs(*key), [plain, *encrypted])
        encrypted.append(self.back_up(*key, "--keep", "2"))
        self.assertEqual(self.runs(*key), encrypted)
        self.assertEqual(self.files("repository-plain/packs/*"), [])
        for _ in range(4):
            self.back_up()
        self.posthorn("backup", "prune", self.backups, *key, "--keep", "2")
        self.assertLessEqual(set(encrypted), set(self.runs(*key)))

    def test_backups_in_the_segment_format_expire_and_leave_nothing_behind(self) -> None:
        with tarfile.open(os.path.join(ROOT, "test/golden/backup-3.tar.xz")) as archive:
            archive.extractall(self.folder)
        released = self.runs()
        self.assertFalse(self.posthorn("backup", "prune", self.backups, "--keep", "1")["finished"])
        self.lose_the_machine()
        self.posthorn("restore", "--allow-newer-mail", self.backups)
        self.node.start()
        first = self.back_up("--keep", "2")
        self.assertEqual(self.runs(), [released[-1], first])
        self.assertEqual(self.node.run("restore", self.backups, "--run", released[-1], "--account", ALICE).returncode, 0)
        self.back_up("--keep", "2")
        self.assertEqual(os.listdir(self.backups), ["repository-plain"])

    def test_the_last_backup_of_another_cluster_stays_until_it_is_removed(self) -> None:
        with tarfile.open(os.path.join(ROOT, "test/golden/cluster-backup-1.tar.xz")) as archive:
            archive.extractall(self.folder)
        self.backups = str(next(pathlib.Path(self.folder).rglob("segments.sqlite")).parent)
        released = self.runs()[-1]
        own = self.back_up("--keep", "1")
        self.assertEqual(self.runs(), [released, own])
        self.posthorn("backup", "prune", self.backups, "--remove", released)
        self.assertEqual(os.listdir(self.backups), ["repository-plain"])


if __name__ == "__main__":
    run_tests()
