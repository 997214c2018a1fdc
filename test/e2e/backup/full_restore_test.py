"""A full restore onto one node: from the target and the key alone, at other paths and sizes, from a cluster, and with damage."""

import base64
import json
import os
import pathlib
import random
import shutil
import smtplib
import subprocess
import sys
import tarfile
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase
from filtering.filter_test import rows
from fixtures.cluster_case import ClusterCase, run_cluster_tests
from fixtures.full_volume import noise
from fixtures.posthorn_node import POSTHORN, ROOT, free_port, message, wait_until
from storage import golden_cluster_backup as golden
from storage.packing import await_packed
from storage.reader_test import read
from storage.volume_text import flip

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, form

BOB = "bob@example.test"
FAR = "carol@far.test"


def files_below(folder: str) -> list[pathlib.Path]:
    return [path for path in pathlib.Path(folder).rglob("*") if path.is_file()]


def damage_bytes(folder: str, text: bytes) -> None:
    """They must be in one unencrypted file, and must not have been compressed."""
    ((path, offset),) = [(path, offset) for path in files_below(folder) if (offset := path.read_bytes().find(text)) >= 0]
    flip(path, offset)


def with_attachment(subject: str, attachment: bytes) -> bytes:
    header = message(subject, "", 'MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary="b"\r\n').encode()
    part = b"--b\r\nContent-Type: image/jpeg\r\nContent-Transfer-Encoding: base64\r\n\r\n"
    return header + part + base64.encodebytes(attachment).replace(b"\n", b"\r\n") + b"--b--\r\n"


class RestoreCase(BackupCase):
    sizes = ("64MiB", "1MiB")

    def setUp(self) -> None:
        super().setUp()
        self.volume = pathlib.Path(self.node.folder, "volume.mffs")
        self.node.change_config("[mail]", '[mail]\nrelay_domains = ["far.test"]')
        self.node.change_config("[deliver]", f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')

    def send(self, mails: list[bytes], recipient: str = ALICE) -> None:
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            for mail in mails:
                client.sendmail("ann@x.test", [recipient], mail)
        await_packed(self.node)

    def inbox(self) -> dict[int, bytes]:
        with self.imap() as client:
            client.select("INBOX")
            fetched = client.uid("FETCH", "1:*", "(UID BODY.PEEK[])")[1]
            return {int(part[0].split(b"UID ")[1].split()[0]): part[1] for part in fetched if isinstance(part, tuple)}


class FullRestoreTest(RestoreCase):
    def test_the_target_and_the_key_are_enough_also_at_other_paths(self) -> None:
        key, aliases, included = (pathlib.Path(self.folder, name) for name in ("key", "etc/aliases", "etc/team"))
        key.write_text(self.node.run("backup", "key", "-").stdout)
        aliases.parent.mkdir()
        aliases.write_text(f"team: :include:{included}\n")
        aliases.chmod(0o755)
        included.write_text(f"{ALICE}\n")
        self.node.change_config("[mail]", f'[backup]\nkey_file = "{key}"\n[mail]\nalias_files = ["{aliases}"]')
        self.node.start()
        self.send([message("early").encode()])
        self.posthorn("backup", self.backups)
        self.send([message("late").encode()], "team@example.test")
        wait_until(lambda: len(self.mails()) == 2, "the mail to the alias")
        self.posthorn("backup", self.backups)
        plain = os.path.join(self.folder, "plain")
        self.posthorn("backup", plain, "--key-file", "none")
        before, traces = self.inbox(), self.node.run("trace", ALICE).stdout
        self.assertIn("late", traces)
        names = ("posthorn.toml", "scram.secret", "tls-cert.pem", "tls-key.pem")
        kept = {name: pathlib.Path(self.node.folder, name).read_bytes() for name in names}
        self.lose_the_machine()
        saved_key = shutil.move(key, os.path.join(self.folder, "saved"))

        for folder, options in ((plain, ()), (self.backups, ("--key-file", saved_key))):
            self.volume.unlink(missing_ok=True)
            os.remove(self.node.config)
            shutil.rmtree(aliases.parent)
            self.assertEqual(self.posthorn("restore", "--allow-newer-mail", folder, *options)["damage"]["count"], 0)
            self.assertEqual({name: pathlib.Path(self.node.folder, name).read_bytes() for name in names}, kept)
            self.assertEqual((aliases.stat().st_mode & 0o777, included.exists(), key.exists()), (0o644, True, bool(options)))

        # The configuration that is here stays, and says where everything goes.
        shutil.rmtree(aliases.parent)
        moved, data = pathlib.Path(self.folder, "elsewhere/aliases"), pathlib.Path(self.node.folder, "data")
        self.node.change_config(str(aliases), str(moved))
        self.node.change_config(f'data_folder = "{self.node.folder}"', f'data_folder = "{data}"')
        data.mkdir()
        (data / "scram.secret").write_text("of a node that started empty")
        self.posthorn("restore", "--allow-newer-mail", self.backups)
        self.assertEqual((moved.exists(), aliases.exists(), (data / "scram.secret").read_bytes()), (True, False, kept["scram.secret"]))
        self.assertEqual(len(list(data.glob("scram.secret.before-*"))), 1)
        self.node.start()
        self.assertEqual((self.inbox(), self.node.run("trace", ALICE).stdout), (before, traces))

    def test_the_volume_may_have_any_size_that_fits_and_attachments_stay_shared(self) -> None:
        self.node.start()
        attachment = random.randbytes(600_000)
        self.send([with_attachment(f"copy {number}", attachment) for number in range(3)] + [message("big").encode() + noise(12_000_000)])
        self.posthorn("mffs", "grow", "96MiB")
        before = self.inbox()
        self.posthorn("backup", self.backups)
        self.assertEqual(self.posthorn("mffs", "check", self.backups)["mails_in_mailboxes"], 4)
        subprocess.run([os.path.abspath(POSTHORN), "mffs", "check", "."], cwd=self.backups, capture_output=True, check=True)
        self.node.run("mffs", "info", self.backups)
        self.node.run("mffs", "dump", self.backups)
        self.lose_the_machine()

        refusal = self.posthorn("restore", self.backups, "--volume-size", "18MiB", code=1)
        self.assertTrue(refusal.startswith("posthorn: a volume of"), "it was not refused at once: " + refusal)
        self.posthorn("restore", "--allow-newer-mail", self.backups)
        self.assertEqual(self.volume.stat().st_size, 96 << 20)
        advised = refusal.split("--volume-size ")[1].strip()
        self.assertTrue(os.path.exists(self.posthorn("restore", "--allow-newer-mail", self.backups, "--volume-size", advised)["kept"]))
        self.assertLess(self.volume.stat().st_size, 64 << 20)
        check = self.posthorn("mffs", "check", str(self.volume))
        self.assertLess(check["live_bytes"], 12_000_000 + 2 * len(attachment))
        self.node.start()
        self.assertEqual(self.inbox(), before)
        self.send([message("new").encode()])


class OlderBackupTest(BackupCase):
    def setUp(self) -> None:
        super().setUp()
        self.node.change_config("[deliver]", f'[deliver]\nroutes = ["* smtp:127.0.0.1:{free_port()}"]')
        self.config = pathlib.Path(self.node.config)
        self.with_removed_key = self.config.read_text().replace("[http]\n", '[http]\nqueue_clients = "all"\n')

    def unpack_released(self) -> pathlib.Path:
        """Returns the folder of a backup in the segment format, which has no configuration."""
        subprocess.run(["tar", "--zstd", "-xf", os.path.join(ROOT, "test/released/fc27dab5/backup.tar.zst"), "-C", self.folder], check=True)
        return pathlib.Path(self.folder, "backup")

    def check_configuration_comes_back_without_the_key(self, folder: str) -> None:
        self.config.unlink()
        self.posthorn("restore", folder)
        self.assertEqual(self.config.read_text(), self.with_removed_key.replace("queue_clients", "# queue_clients"))
        self.node.start()

    def test_its_records_are_migrated_on_a_machine_that_had_finished_all_migrations(self) -> None:
        def await_rows(*names: str) -> None:
            def has_all() -> bool:
                _, found, _ = read(os.path.join(self.node.folder, "volume.mffs"))
                return found is not None and {value["name"] for value in found["values"]}.issuperset(names)
            wait_until(has_all, f"the rows {names}", 120)

        finished = [f"migrated/{name}" for name in ("tenures", "provider-locks", "reserved-folders", "console-rules")]
        self.node.start()
        await_rows(*finished)
        self.lose_the_machine()
        self.posthorn("restore", str(self.unpack_released()))
        self.node.start()
        # That release has noted the rename of this address only in its audit log.
        await_rows("tenure/erin@example.test", *finished)

    def test_a_removed_key_in_a_backup_of_segments_becomes_a_comment(self) -> None:
        folder = self.unpack_released()
        saved = folder / "configuration" / self.config.relative_to("/")
        saved.parent.mkdir(parents=True)
        saved.write_text(self.with_removed_key)
        (run,) = folder.glob("*.backup.json")
        run.write_text(json.dumps(json.loads(run.read_text()) | {"files": [self.node.config]}))
        self.check_configuration_comes_back_without_the_key(str(folder))

    def test_a_removed_key_in_a_repository_becomes_a_comment(self) -> None:
        self.node.start()
        # The node saves its file as it is now, and the command needs one that it accepts.
        accepted = shutil.copy(self.config, self.folder)
        self.config.write_text(self.with_removed_key)
        subprocess.run([POSTHORN, "--config", accepted, "backup", self.backups], capture_output=True, check=True)
        self.lose_the_machine()
        self.check_configuration_comes_back_without_the_key(self.backups)


class DamageTest(RestoreCase):
    def test_damage_costs_only_the_mail_that_it_touches(self) -> None:
        self.node.start()
        small, large, queued, attachment = noise(5_000), noise(700_000), noise(5_000), random.randbytes(100_000)
        self.send([message("whole").encode(), message("small").encode() + small, message("large").encode() + large,
                   with_attachment("one", attachment), with_attachment("two", attachment)])
        self.send([message("damaged").encode() + queued, message("waits").encode()], FAR)
        before = self.inbox()
        self.posthorn("backup", self.backups)
        self.node.stop()
        for text in (small[2_000:2_020], large[400_000:400_020], queued[2_000:2_020], attachment[50_000:50_020]):
            damage_bytes(self.backups, text)

        def expect_named(report: Any) -> None:
            named = report["damage"]["messages"]
            self.assertEqual([(one["account"], one["mailbox"], one["uid"]) for one in named if one["place"] == "mailbox"],
                             [(ALICE, "INBOX", uid) for uid in (2, 3, 4, 5)])
            self.assertEqual([one["recipients"] for one in named if one["place"] == "queue"], [[FAR]])
            self.assertEqual([one["subject"] for one in named if "subject" in one], ["large", "one", "two"])

        self.assertEqual(self.posthorn("mffs", "check", self.backups, code=1)["mails_damaged"], 5)
        rescued = self.posthorn("mffs", "rescue", self.backups, os.path.join(self.folder, "rescued"), code=1)
        self.assertEqual(rescued["damaged"], 4)
        inode = self.volume.stat().st_ino
        expect_named(self.posthorn("restore", "--allow-newer-mail", self.backups, code=1))
        self.assertEqual([path.stat().st_ino for path in self.volume.parent.glob("volume.mffs*")], [inode])
        self.assertIn(f"{ALICE}, INBOX, UID 3", self.node.run("restore", "--allow-newer-mail", self.backups, check=False).stderr)
        self.assertTrue(self.posthorn("restore", "--allow-newer-mail", self.backups, "--allow-damage", code=1)["kept"])
        self.volume.unlink()
        expect_named(self.posthorn("restore", "--allow-newer-mail", self.backups, code=3))

        self.posthorn("mffs", "check", str(self.volume))
        self.node.start()
        after = self.inbox()
        self.assertEqual({uid: len(mail) for uid, mail in after.items()}, {uid: len(mail) for uid, mail in before.items()})
        self.assertEqual((after[1], after[3][:200_000], after[3][-100_000:]), (before[1], before[3][:200_000], before[3][-100_000:]))
        self.assertIn(b"damaged in a backup", after[2])
        self.assertRegex(after[4], rb"(?s)Subject: one.*damaged in a backup.*--b--")
        with self.imap() as client:
            client.select("INBOX")
            self.assertEqual(client.uid("SEARCH", "KEYWORD", "$Damaged")[1], [b"2 3 4 5"])
        self.assertIn("Subject: waits", self.node.run("queue", "cat", self.posthorn("queue", "list")["id"]).stdout)

    def test_a_file_that_cannot_be_read_now_is_no_damage(self) -> None:
        self.node.start()
        self.send([message("one").encode() + noise(300_000)])
        self.posthorn("backup", self.backups)
        self.lose_the_machine()
        pack = max(files_below(self.backups), key=lambda path: path.stat().st_size)
        pack.unlink()
        pack.symlink_to(pack.name)
        self.assertNotIn("damaged", self.posthorn("restore", "--allow-newer-mail", self.backups, "--allow-damage", code=1))
        self.assertFalse(list(self.volume.parent.glob("volume*")))

    def test_accounts_whose_metadata_is_lost_twice_are_named_and_their_mail_is_deferred(self) -> None:
        self.node.start()
        self.send([message("kept").encode()])
        self.node.run("sieve", "put", BOB, "main", "-", stdin=f"# {random.randbytes(30_000).hex()}\nkeep;\n")
        self.posthorn("backup", self.backups)
        self.lose_the_machine()
        copies = sorted(files_below(self.backups), key=lambda path: path.stat().st_size)[-2:]
        flip(copies[0], copies[0].stat().st_size // 2)
        self.posthorn("mffs", "check", self.backups, code=3)
        flip(copies[1], copies[1].stat().st_size // 2)
        self.assertRegex(self.posthorn("restore", self.backups, code=3)["damage"]["others"][0], "mailbox partition .* --account")
        self.node.start()
        self.assertEqual(set(self.mails()), {"kept"})


class ClusterBackupOntoOneNodeTest(ClusterCase):
    def test_one_node_gets_all_mailboxes_and_the_queues_of_all_nodes(self) -> None:
        nodes = self.make_nodes(4, volume_size="128MiB", mail='relay_domains = ["far.test"]',
                                more=f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        home = form(nodes)
        await_fronts(self.without(nodes, home))
        users = [f"user{number}@example.test" for number in range(8)]
        home.add_accounts(users)
        for node, user in zip(nodes * 2, users):
            self.send(node, user, f"for {user}")
            self.await_queue(node, user)

        def has_node_queues() -> bool:
            for node in nodes:
                self.send(node, FAR, "waits")
            return len({int(row["id"][:8], 16) // 4 for row in rows(home, "queue", "list")}) > 2
        wait_until(has_node_queues, "mail in the queues of two nodes", 60)
        queued = {row["id"]: row["mail_id"] for row in rows(home, "queue", "list")}
        # The last node's own file lacks what the others share.
        config = pathlib.Path(nodes[0].config)
        config.write_text(config.read_text().replace('["far.test"]', '["far.test", "shared.test"]'))
        nodes[0].run("reload")
        folder = os.path.join(self.folder, "backup")
        home.run("backup", folder)
        home.run("mffs", "check", f"{folder}/nodes/4")
        for node in nodes:
            node.kill()

        node = nodes[3]
        os.remove(node.config)
        self.assertIn("in no cluster", node.run("restore", "--allow-newer-mail", folder, "--standalone", "--node", "4").stdout)
        self.assertIn("shared.test", pathlib.Path(node.config).read_text())
        node.start()
        self.assertFalse(node.is_member())
        self.assertEqual([list(self.subjects(node, user)) for user in users], [[f"for {user}"] for user in users])
        self.assertCountEqual([row["mail_id"] for row in rows(node, "queue", "list")], queued.values())
        for old_id, mail_id in queued.items():
            self.assertEqual(json.loads(node.run("queue", "show", old_id, "--json").stdout)["mail_id"], mail_id)
            self.assertEqual(len(rows(node, "trace", mail_id)), 1)
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test") as client:
            client.sendmail("you@example.org", users, message("through the queue"))
        wait_until(lambda: all("through the queue" in self.subjects(node, user) for user in users), "new mail for all")

    def test_a_bad_page_of_the_segment_format_costs_only_its_mail(self) -> None:
        with tarfile.open(os.path.join(ROOT, "test/golden/cluster-backup-1.tar.xz")) as archive:
            archive.extractall(self.folder)
        folder = os.path.join(self.folder, "backup")
        database = pathlib.Path(folder, "segments.sqlite")
        flip(database, database.read_bytes().index(f"A line for {golden.USERS[0]}".encode()))
        node = self.make_node(1, "128MiB")
        node.kill()
        volume = os.path.join(node.folder, "volume.mffs")
        found = []
        for number in range(1, 5):
            os.remove(volume)
            node.run("restore", "--allow-newer-mail", folder, "--cluster", "--node", str(number), "--allow-damage", check=False)
            check = json.loads(node.run("mffs", "check", volume, "--json", check=False).stdout)
            found.append((check["mails_in_mailboxes"], check["mails_damaged"]))
        os.remove(volume)
        self.assertEqual(sum(mails for mails, _ in found), 3 * 2 * len(golden.USERS))
        self.assertIn(max(damaged for _, damaged in found), (1, 2))


if __name__ == "__main__":
    run_cluster_tests()
