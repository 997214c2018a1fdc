"""`posthorn backup` beside a node under load, and `posthorn restore` on a machine that has nothing."""

import imaplib
import json
import os
import pathlib
import shutil
import smtplib
import subprocess
import sys
import tarfile
import time
import unittest
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase, Load, damage_mail_in_backup, send
from fixtures.full_volume import noise
from fixtures.posthorn_node import POSTHORN, ROOT, free_port, message, wait_until, with_clock
from fixtures.run_tests import run_tests
from storage.golden_forked_backup import ABANDONED, COMMON, CURRENT
from storage.volume_text import damage


class BackupTest(BackupCase):
    def test_what_was_acknowledged_before_a_backup_is_there_once_after_a_restore(self):
        self.node.change_config("[deliver]", f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        self.node.change_config("[mail]", '[mail]\nrelay_domains = ["far.test"]')
        self.node.start()
        load = Load(self.node.ports["smtp"])
        load.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", ["carol@far.test"], message("waits"))
        queued = self.posthorn("queue", "list")["id"]
        wait_until(lambda: len(load.sent) > 200, "200 mails", 120)
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(ALICE, "posthorn")
            client.select("INBOX")
            client.store("1", "+FLAGS", "\\Flagged")
        first = self.posthorn("backup", self.backups)
        self.assertEqual(first["messages_damaged"], 0)
        wait_until(lambda: len(load.sent) > 400, "200 more mails", 120)
        acknowledged = list(load.sent)
        second = self.posthorn("backup", self.backups)
        load.stop()
        self.assertLess(second["bytes_copied"], second["bytes"])
        before = self.mails()

        self.lose_the_machine()
        restored = self.posthorn("restore", "--allow-newer-mail", self.backups)
        self.assertEqual(restored["name"], second["name"])
        self.node.start()
        after = self.mails()
        self.assertLessEqual(set(acknowledged), set(after))
        self.assertEqual({subject: after[subject] for subject in acknowledged},
                         {subject: before[subject] for subject in acknowledged})
        self.assertTrue(after["mail 0"][2])
        self.assertEqual(self.posthorn("queue", "list")["id"], queued)
        self.assertIn("Subject: waits", self.node.run("queue", "cat", queued).stdout)

        # What came after the backup is gone; its ids are not given again.
        gone = {before[subject][:2] for subject in set(before) - set(after)}
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", [ALICE], message("new"))
        self.assertNotIn(self.mails()["new"][:2], gone | {place[:2] for place in after.values()})

    def test_older_backups_stay_as_long_as_asked_for(self):
        self.node.start()
        names = []
        for subject in ("one", "two", "three"):
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail("ann@x.test", [ALICE], message(subject))
            names.append(self.posthorn("backup", self.backups, "--keep", "2")["name"])
        self.assertEqual(self.posthorn("restore", self.backups, "--list")["runs"], names[1:])
        self.lose_the_machine()
        self.posthorn("restore", "--allow-newer-mail", self.backups, "--run", names[1])
        self.node.start()
        self.assertEqual(set(self.mails()), {"one", "two"})

    def test_backups_are_named_in_utc_and_the_newest_sorts_last(self):
        self.node.start()
        before = time.strftime("%Y-%m-%dT%H%M%SZ", time.gmtime())
        with unittest.mock.patch.dict(os.environ, TZ="XXX+8"):
            first = self.posthorn("backup", self.backups)["name"]
        self.assertGreaterEqual(first, before)
        pathlib.Path(self.backups, "2099-01-01T000000Z.backup.json").write_text("{}")
        self.posthorn("backup", self.backups, "--keep", "1")
        runs = self.posthorn("restore", self.backups, "--list")["runs"]
        self.assertEqual(runs[-1], "2099-01-01T000001Z")
        self.assertNotIn(first, runs)

    def test_the_root_of_a_file_system_counts_as_an_empty_folder(self):
        def mount_point(name):
            os.makedirs(os.path.join(self.folder, name, "lost+found"))
            return os.path.join(self.folder, name)
        self.node.start()
        self.posthorn("backup", mount_point("backups"))
        self.assertEqual({path.stat().st_mode & 0o77 for path in pathlib.Path(self.backups).glob("repository-*/**/*")}, {0})
        self.node.run("export", "maildir", ALICE, mount_point("maildir"))
        self.node.run("mffs", "rescue", self.backups, mount_point("rescued"))

    def test_a_running_node_and_a_wrong_folder_are_told(self):
        self.node.start()
        self.posthorn("backup", self.backups)
        self.assertIn("the node is running; stop it first", self.posthorn("restore", self.backups, code=1))
        self.assertIn("holds something that is not a backup", self.posthorn("backup", self.node.folder, code=1))
        os.mkdir(os.path.join(self.folder, "empty"))
        self.assertIn("holds no backup", self.posthorn("restore", os.path.join(self.folder, "empty"), "--list", code=1))
        repository = os.path.join(self.backups, "repository-plain")
        self.assertIn(f"the folder above it, {self.backups}", self.posthorn("restore", repository, code=1))
        key = self.posthorn("backup", "key", "-")["key"]
        refusals = [self.posthorn("restore", self.backups, "--key-file", key, code=1)]
        config = pathlib.Path(self.folder, "pasted.toml")
        config.write_text(f'[backup]\nkey_file = "{key}"\n')
        for command in (["config", "check"], ["restore", self.backups, "--list"]):
            done = subprocess.run([POSTHORN, "--config", config, *command], capture_output=True, text=True)
            refusals.append(done.stdout + done.stderr)
        for refusal in refusals:
            self.assertIn("takes the name of a file", refusal)
            self.assertNotIn(key[15:32], refusal)


class VolumeHistoryTest(BackupCase):
    """A backup that exits with 0 restores, whatever has happened to the volume or the folder."""

    sizes = ("64MiB", "1MiB")

    def setUp(self):
        super().setUp()
        self.volume = pathlib.Path(self.node.folder, "volume.mffs")
        self.node.start()

    def back_up(self, new_mail=(), *options, code=0):
        send(self.node, new_mail)
        return self.posthorn("backup", self.backups, *options, code=code)

    def restored(self, *options):
        self.lose_the_machine()
        self.posthorn("restore", "--allow-newer-mail", self.backups, *options)
        self.node.start()
        return set(self.mails())

    def runs(self):
        return self.posthorn("restore", self.backups, "--list")["runs"]

    def test_runs_from_before_and_after_the_restore_of_an_older_run_are_good(self):
        first, second = self.back_up(COMMON), self.back_up(ABANDONED)
        self.assertEqual(self.restored("--run", first["name"]), COMMON)
        self.back_up(CURRENT)
        again = self.back_up()
        self.assertEqual(self.restored(), COMMON | CURRENT)
        self.assertLess(again["bytes_copied"], again["bytes"] / 10)
        self.assertEqual(self.restored("--run", second["name"]), COMMON | ABANDONED)
        self.back_up((), "--keep", "1")
        self.assertEqual(self.restored(), COMMON | ABANDONED)

    def test_a_rolled_back_snapshot_is_noticed_even_if_it_gets_mail_of_the_same_size(self):
        self.node.stop()
        snapshot = shutil.copytree(self.node.folder, os.path.join(self.folder, "snapshot"))
        names = {}
        for subject in ("one", "two"):
            self.node.stop()
            shutil.rmtree(self.node.folder)
            shutil.copytree(snapshot, self.node.folder)
            self.node.start()
            names[subject] = self.back_up([subject])["name"]
        for subject, name in names.items():
            self.assertEqual(self.restored("--run", name), {subject})

    def test_a_run_that_an_older_release_corrupted_is_refused_and_the_next_one_is_good(self):
        with tarfile.open(os.path.join(ROOT, "test/golden/backup-3.tar.xz")) as archive:
            archive.extractall(self.folder)
        _, good, corrupt, repaired = self.runs()
        self.assertEqual(self.node.run("restore", self.backups, "--run", corrupt, "--account", ALICE, check=False).returncode, 1)
        self.assertEqual(self.restored(), COMMON | CURRENT)
        os.remove(f"{self.backups}/{repaired}.backup.json")
        self.node.stop()
        self.assertIn(f"{corrupt} is damaged", self.posthorn("restore", "--allow-newer-mail", self.backups, code=1))
        self.node.start()
        self.back_up()
        self.assertEqual(self.restored(), COMMON | CURRENT)
        self.assertEqual(self.restored("--run", good), COMMON | ABANDONED)

        # What that release writes when two histories have the same layout: all checksums fit, but the mail is the other one's.
        shutil.copy(f"{self.backups}/{good}.backup.json", f"{self.backups}/{corrupt}.backup.json")
        self.node.stop()
        self.assertIn("is damaged", self.posthorn("restore", "--allow-newer-mail", self.backups, "--run", corrupt, code=1))

    def test_damage_in_the_folder_is_copied_again_and_heals_the_older_runs(self):
        damaged = self.back_up(["one"])["name"]
        damage_mail_in_backup(self.backups)
        self.assertEqual(len(self.back_up()["damage"]), 1)
        self.assertEqual(self.restored(), {"one"})
        self.assertEqual(self.restored("--run", damaged), {"one"})

    def test_damage_on_the_volume_replaces_no_good_copy(self):
        self.back_up(["one"])
        damage(self.volume, b"one....")
        good = self.back_up((), "--keep", "1")["name"]
        send(self.node, ["two"])
        self.node.stop()  # A running node may have a good copy of the chunk in its cache.
        damage(self.volume, b"two....")
        self.node.start()
        incomplete = self.node.run("backup", self.backups, "--keep", "1", check=False)
        self.assertEqual(incomplete.returncode, 1)
        self.assertRegex(incomplete.stderr, f"{ALICE}.*INBOX.* 2")
        self.assertEqual(self.restored("--run", good), {"one"})

    def test_mail_is_not_copied_again_after_conversion_cleaning_erasure_or_a_restore(self):
        def expect_no_mail_copied(bytes_read_max=0):
            report = self.back_up()
            self.assertLessEqual(report["bytes_read"], bytes_read_max)
            self.assertLess(report["bytes_copied"], first["bytes_copied"] / 10)

        def restart_with(old, new):
            self.node.stop()
            self.node.change_config(old, new)
            self.node.start()
        restart_with("[volume]", "[volume]\npack = false")
        self.node.run("user", "add", "leaver@example.test", "--password-stdin", stdin="the leaver's password\n")
        for subject in sorted(CURRENT):
            send(self.node, [subject])
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail("ann@x.test", ["leaver@example.test"], message("beside " + subject))
        first = self.back_up()

        restart_with("pack = false", "")
        self.posthorn("mffs", "convert")
        self.assertEqual(self.posthorn("mffs", "convert", "--watch")["nodes"][0]["state"], "done")
        expect_no_mail_copied()
        # An erasure cleans every segment that had the account's mail.
        self.posthorn("user", "erase", "leaver@example.test", "--yes")
        expect_no_mail_copied()
        self.restored()
        expect_no_mail_copied()
        # The state of the first run has no token, so its mail is read again.
        self.restored("--run", first["name"])
        expect_no_mail_copied(first["bytes_read"])

    def test_mail_that_leaves_the_queue_or_is_in_two_accounts_is_stored_once(self):
        self.node.stop()
        self.node.change_config("[mail]", '[mail]\nrelay_domains = ["far.test"]')
        self.node.change_config("[deliver]", f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        self.node.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", [ALICE, "bob@example.test", "you@far.test"], message("thrice").encode() + noise(1_000_000))
        wait_until(lambda: self.posthorn("user", "show", "bob@example.test")["mails"] == 1 and self.mails(), "the deliveries")
        first = self.back_up()
        self.assertEqual(first["messages"], 3)
        self.assertLess(first["bytes_copied"], 1_200_000)
        self.assertEqual(self.back_up()["bytes_read"], 0)

        # Nor is the history copied again, which has each subject. Bob's state is in another partition than Alice's.
        def growth_with_one_mail(subject):
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail(f"{subject}@x.test", [ALICE], message(subject))
            wait_until(lambda: self.node.run("trace", f"{subject}@x.test", "--json").stdout, "its trace")
            return self.back_up()["bytes_copied"]
        with_little_history = growth_with_one_mail("before")
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            for _ in range(100):  # 20,000 bytes that cannot be compressed.
                client.sendmail("ann@x.test", ["bob@example.test"], message(os.urandom(200).hex()))
        wait_until(lambda: self.posthorn("user", "show", "bob@example.test")["mails"] == 101, "the deliveries")
        growth_with_one_mail("between")
        self.assertLess(growth_with_one_mail("after"), with_little_history + 10_000)

    def test_each_restore_of_a_run_gives_new_uids_also_if_its_volume_was_restored_before(self):
        self.back_up(["one"])
        self.restored()
        self.back_up(["two"])
        uids = set()
        for offset in ("+1h", "+2h"):
            self.node.program = with_clock(offset)
            self.restored()
            send(self.node, [offset])
            uids.add(self.mails()[offset][1])
        self.assertEqual(len(uids), 2)

    def test_the_runs_of_another_site_are_never_pruned(self):
        first = self.back_up(["one"])["name"]
        last = self.back_up(["two"])["name"]
        self.lose_the_machine()
        self.node.start()
        names = [self.back_up((), "--keep", "1")["name"] for _ in range(2)]
        self.assertEqual(self.runs(), [first, last, names[-1]])
        self.assertEqual(self.restored("--run", last), {"one", "two"})

    def test_the_newest_run_is_the_one_made_last_whatever_the_clock_says(self):
        names = []
        for offset in ("+0d", "+400d", "-400d", "+1d"):
            send(self.node, [offset])
            with unittest.mock.patch.object(self.node, "program", with_clock(offset)):
                names.append(json.loads(self.node.run("backup", self.backups, "--keep", "2", "--json").stdout)["name"])
        self.assertEqual(self.runs(), names[2:])
        self.assertIn("+1d", self.restored())

    def test_status_warns_that_there_is_no_recent_backup(self):
        def warning():
            return "".join(row["warning"] for row in self.posthorn("status")["warnings"] if row["key"] == "backup")
        self.assertIn("no backup", warning())
        pathlib.Path(self.node.folder, "last-backup").touch()  # As a node notes a run while it is empty.
        for hours, expected in ((25, "^$"), (27, "27 hours old"), (-48, "in the future")):
            self.node.stop()
            os.utime(os.path.join(self.node.folder, "last-backup"), (0, time.time() - hours * 3600))
            self.node.start()
            self.assertRegex(warning(), expected)
        self.back_up()
        self.assertEqual(warning(), "")


if __name__ == "__main__":
    run_tests()
