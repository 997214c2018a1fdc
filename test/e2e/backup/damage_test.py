"""Damage in the backups and in the volume: what the operator is told, and what brings the mail back."""

import imaplib
import json
import os
import pathlib
import random
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase, damage_mail_in_backup, send
from fixtures.full_volume import count_filling, fill_volume, noise
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.run_tests import long_test, run_tests
from storage.packing import await_packed
from storage.shared_chunks_test import BOB, logged_in, with_file
from storage.shared_chunks_test import send as send_to
from storage.volume_text import damage, flip, places_of

LOGO = b"the logo" + random.Random(1).randbytes(60_000)


class DamageCase(BackupCase):
    sizes = ("64MiB", "1MiB")

    def start(self, *keys: str) -> None:
        self.node.change_config("dev = true", "\n".join(("dev = true", *keys)))
        self.node.start()

    def target_key(self) -> str:
        return f'backup.target = "{self.backups}"'

    def expunge(self, which: str) -> None:
        with self.imap() as client:
            client.select()
            client.store(which, "+FLAGS", "\\Deleted")
            client.expunge()

    def deleted(self) -> list[dict[str, object]]:
        return [json.loads(line) for line in self.node.run("undelete", "list", ALICE, "--json").stdout.splitlines()]

    def packs(self) -> list[pathlib.Path]:
        return list(pathlib.Path(self.backups).glob("*/packs/*"))


class KeptBackupsTest(DamageCase):
    def found_damage(self) -> list[tuple[bool, str]]:
        return [(one["is_warning"], one["text"]) for one in self.node.call("backup.status")["problems"] if one["problem"] == "damaged"]

    def test_a_loss_that_only_an_older_backup_has_is_a_warning_until_that_is_removed(self) -> None:
        self.start(self.target_key(), "undelete.keep_days = 0")
        for harm in (os.remove, lambda pack: flip(pack, 100_000)):
            before = self.packs()
            send(self.node, [f"contract {len(before)}"])
            run = self.posthorn("backup")["name"]
            self.expunge("1")
            harm(max(set(self.packs()) - set(before), key=os.path.getsize))
            self.posthorn("backup")
            (is_warning, text), = self.found_damage()
            self.assertTrue(is_warning)
            self.assertIn(f"backup {run} has lost data; messages affected: 1, of {ALICE}", text)
            self.assertIn(run, self.node.run("status", check=False).stdout)

            self.posthorn("backup", "prune", "--remove", run)
            self.posthorn("backup")
            self.assertFalse(self.has_warning())

    def has_warning(self) -> bool:
        return any(is_warning for is_warning, _ in self.found_damage())

    def test_a_loss_that_a_verification_could_not_record_is_a_warning_until_it_is_healed(self) -> None:
        self.start(self.target_key(), "backup.verify_percent = 0")
        send(self.node, ["kept"])
        self.posthorn("backup")
        damage_mail_in_backup(self.backups)
        self.posthorn("backup", "verify", code=1)
        for record in pathlib.Path(self.backups).glob("*/retired/*"):  # With read-only credentials there would be none.
            record.unlink()
        self.posthorn("backup")
        self.assertTrue(self.has_warning())
        self.posthorn("backup")
        self.assertFalse(self.has_warning())
        self.assertIn(self.node.run("backup", "verify", check=False).returncode, (0, 3))

    def test_a_backup_that_has_vanished_is_a_warning_until_it_is_removed(self) -> None:
        def remove_runs() -> None:
            for copy in pathlib.Path(self.backups).glob("*/runs/*"):
                copy.unlink()

        self.start(self.target_key())
        for harm in (remove_runs, lambda: shutil.rmtree(self.backups)):
            run = self.posthorn("backup", "--keep", "1")["name"]
            self.assertEqual(self.found_damage(), [])
            harm()
            for _ in range(2):
                self.posthorn("backup")
                self.assertTrue(self.has_warning())
            self.assertIn(f"backup {run} has lost data", self.node.run("status", check=False).stdout)
            self.assertEqual([one["run"] for one in self.posthorn("backup", "verify", code=1)["damaged_runs"]], [run])
            self.assertEqual(self.posthorn("backup", "prune", "--remove", run)["removed"], [run])
            self.assertEqual(self.posthorn("backup", "verify")["runs"], 2)

    def test_a_run_that_was_restored_from_elsewhere_has_not_vanished_from_a_new_target(self) -> None:
        self.start(self.target_key())
        send(self.node, ["kept"])
        self.posthorn("backup", elsewhere := f"{self.backups}-elsewhere")
        self.lose_the_machine()
        self.posthorn("restore", elsewhere)
        self.node.start()
        self.node.run("backup", "start", "--resume", "--wait")
        self.assertEqual(self.found_damage(), [])

    def test_damage_that_a_backup_repairs_is_a_note(self) -> None:
        self.start(self.target_key())
        send(self.node, ["kept"])
        self.posthorn("backup")
        self.assertEqual(self.found_damage(), [])
        damage_mail_in_backup(self.backups)
        self.posthorn("backup")
        self.assertEqual([is_warning for is_warning, _ in self.found_damage()], [False])

    def test_the_next_backup_heals_all_mail_and_leaves_no_loss_of_history_as_a_failure(self) -> None:
        self.start(self.target_key())
        send(self.node, ["first"])
        self.posthorn("backup")
        os.remove(max(self.packs(), key=os.path.getsize))
        send(self.node, ["second"])
        self.posthorn("backup")
        self.assertIn(self.node.run("backup", "verify", check=False).returncode, (0, 3))

    def test_a_reload_refuses_a_target_whose_files_the_node_cannot_read(self) -> None:
        self.start()
        key_file = os.path.join(self.folder, "backup.key")
        self.node.change_config("dev = true", f'dev = true\n{self.target_key()}\nbackup.key_file = "{key_file}"')
        self.assertIn(f"must be able to read {key_file}", self.node.run("reload", check=False).stderr)
        self.posthorn("backup", "key", key_file)
        self.posthorn("reload")
        os.remove(key_file)
        self.posthorn("reload")


class RepairTest(DamageCase):
    def texts(self, account: str) -> list[bytes | None]:
        """Of the INBOX, each with its UID and flags. None: it cannot be read."""
        def read(number: int) -> bytes | None:
            try:
                with logged_in(self.node, account) as client:
                    client.select(readonly=True)
                    status, parts = client.fetch(str(number), "(UID FLAGS BODY.PEEK[])")
                    return b"".join(parts[0]).replace(b"\\Recent", b"") if status == "OK" else None
            except (OSError, imaplib.IMAP4.error):
                return None
        with logged_in(self.node, account) as client:
            return [read(number + 1) for number in range(int(client.select(readonly=True)[1][0]))]

    def health(self) -> str:
        return self.node.call("status")["health"]

    def damage_volume(self, *texts: bytes) -> None:
        self.node.stop()
        for text in texts:
            damage(os.path.join(self.node.folder, "volume.mffs"), text)
        self.node.start()

    def test_one_command_repairs_in_place_what_a_client_could_not_read(self) -> None:
        self.start()
        for subject in ("deleted", "own"):
            send_to(self.node, [ALICE], message(subject, f"{subject}....\r\n").encode() + noise(20_000))
        for account in (ALICE, BOB):
            send_to(self.node, [account], with_file(f"for {account}", LOGO))
        await_packed(self.node)
        self.expunge("1")
        self.posthorn("backup", self.backups)
        send_to(self.node, [BOB], message("late", "late....\r\n").encode() + noise(20_000))
        await_packed(self.node)
        before = self.texts(ALICE), self.texts(BOB)
        self.damage_volume(b"deleted....", b"own....", LOGO[:100], b"late....")

        self.assertEqual(self.texts(ALICE), [None, None])
        self.assertRegex(self.node.call("status")["summary"], "^Act now: .*`posthorn backup repair`")
        self.node.run("mffs", "scrub", "--rate", "1GiB", check=False)
        self.assertEqual(self.posthorn("backup", "repair", self.backups, code=1), {"repaired": 3, "lost_records": 1})
        self.assertTrue((self.texts(ALICE), self.texts(BOB)) == (before[0], [before[1][0], None]))
        self.posthorn("undelete", "mail", ALICE, str(self.deleted()[0]["id"]))
        self.assertIn(b"deleted....", self.texts(ALICE)[2])

    def test_the_mail_of_another_site_is_no_copy_even_with_the_same_id_and_checksum(self) -> None:
        self.start()
        self.posthorn("backup", self.backups)
        other = Node(*self.sizes)
        self.addCleanup(other.__exit__)
        other.start()
        front, back = message("twins", "").encode() + noise(20_000), b"\r\n" + noise(20_000)
        # The two differ by the generator polynomial of CRC-32C.
        for node, middle in ((self.node, b"AAAAA"), (other, b"\xb07\xadD@")):
            with logged_in(node, ALICE) as client:
                client.append("INBOX", None, None, front + middle + back)
            await_packed(node)
        other.run("backup", self.backups)
        self.node.stop()
        volume = pathlib.Path(self.node.folder, "volume.mffs")
        flip(volume, volume.read_bytes().index(b"AAAAA\r\n", places_of(volume, b"AAAAA\r\n")[0].start))
        self.node.start()
        self.assertEqual(self.texts(ALICE), [None])
        self.assertEqual(self.posthorn("backup", "repair", self.backups, code=1), {"repaired": 0, "lost_records": 1})

    @long_test
    def test_with_a_target_the_node_repairs_by_itself(self) -> None:
        self.start(self.target_key())
        send_to(self.node, [ALICE], with_file("logo", LOGO))
        await_packed(self.node)
        self.posthorn("backup")
        before = self.texts(ALICE)
        self.damage_volume(LOGO[:100])
        self.assertEqual(self.texts(ALICE), [None])
        wait_until(lambda: self.health() != "critical", "the repair", 120)
        self.assertTrue(self.texts(ALICE) == before)


class RestoreTest(DamageCase):
    def test_deleted_mail_comes_back_only_on_request(self) -> None:
        self.start(self.target_key())
        with self.imap() as client:
            client.create("Gone")
            for folder, subject in (("INBOX", "first"), ("INBOX", "kept"), ("INBOX", "offer"), ("Gone", "filed")):
                client.append(folder, "\\Flagged", None, f"Subject: {subject}\r\nMessage-ID: <{subject}@x.test>\r\n\r\nText\r\n".encode())
            client.delete("Gone")
        self.expunge("1,3")
        wait_until(lambda: len(self.deleted()) >= 3, "the mail of the deleted folder")
        self.posthorn("backup")

        account = ("restore", "--account", ALICE)
        self.assertEqual(self.posthorn(*account)["imported"], 0)
        listed = self.posthorn(*account, "--list", "--messages", "--mailbox", "INBOX", "--deleted")["messages"]
        self.assertEqual([one["subject"] for one in listed], ["offer", "kept", "first"])
        self.assertEqual([self.posthorn(*account, "--mail", "<offer@x.test>")["imported"] for _ in range(2)], [1, 0])
        self.assertEqual([self.posthorn(*account, "--deleted")["imported"] for _ in range(2)], [2, 0])
        self.expunge("1")  # It would also take a message that has come back with the flag \Deleted.
        self.assertEqual({subject: is_flagged for subject, (_, _, is_flagged) in self.mails().items()}, {"offer": True, "first": True})
        with self.imap() as client:
            self.assertEqual(client.select("Gone")[1], [b"1"])

    def test_a_full_restore_names_the_files_that_it_skips(self) -> None:
        same, changed = pathlib.Path(self.folder, "same"), pathlib.Path(self.folder, "changed")
        same.write_text("info: alice\n")
        changed.write_text("sales: alice\n")
        self.node.change_config("[mail]", f'[mail]\nalias_files = ["{same}", "{changed}"]')
        self.start(self.target_key())
        self.posthorn("backup")
        self.lose_the_machine()
        changed.write_text("# Nothing yet.\n")
        skipped = [text.split()[0] for text in self.posthorn("restore")["warnings"] if "was not restored" in text]
        self.assertEqual(skipped, [str(changed)])

    def test_the_notes_of_a_running_node_are_kept_without_a_warning(self) -> None:
        self.start(self.target_key())
        history = pathlib.Path(self.node.folder, "clock-history")
        wait_until(history.exists, "the history of the clock")
        self.posthorn("backup")
        self.lose_the_machine()
        history.write_text("newer")
        self.assertEqual([text for text in self.posthorn("restore")["warnings"] if "was not restored" in text], [])
        self.assertEqual(history.read_text(), "newer")


@long_test
class FullVolumeTest(DamageCase):
    """Whether a restore fits depends on where its last batches end, so one size is not enough."""

    sizes = ("96MiB", "1MiB")

    def test_it_is_restored_at_its_own_size(self) -> None:
        self.start(self.target_key())
        fill_volume(self.node, ALICE)
        volume = os.path.join(self.node.folder, "volume.mffs")
        size, count = os.path.getsize(volume), count_filling(self.node, ALICE)
        self.assertGreater(count, 50)
        self.posthorn("backup")
        self.lose_the_machine()
        self.posthorn("restore")
        self.assertEqual(os.path.getsize(volume), size)
        self.node.start()
        self.assertEqual(count_filling(self.node, ALICE), count)


class LargerFullVolumeTest(FullVolumeTest):
    sizes = ("128MiB", "1MiB")


if __name__ == "__main__":
    run_tests()
