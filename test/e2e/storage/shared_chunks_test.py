"""The tools of a volume with packed mail: check, info, dump, rescue, repair, scrub, backups and the second reader."""

import contextlib
import imaplib
import json
import os
import pathlib
import random
import re
import shutil
import smtplib
import subprocess
import sys
import unittest
from collections.abc import Iterator
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import Node, await_log, free_port, message, wait_until
from storage.packing import MULTIPART, await_packed, multipart_body
from storage.reader_test import SUPERBLOCKS, Comparison, read
from storage.salvage_test import mffs
from storage.volume_text import SECTOR, contains, damage, overwrite

# tools/ is on the path by posthorn_node.
from cluster_nodes import CHEAP_HASH, PASSWORD

ALICE, BOB = "alice@example.test", "bob@example.test"
STAFF = [f"staff{number:02}@example.test" for number in range(11)]
REPORT = b"the quarterly report" + random.Random(1).randbytes(300_000)
PICTURE = b"a holiday picture" + random.Random(2).randbytes(100_000)
TEXT = "".join(f"Line {number} of a long letter.\r\n" for number in range(12_000))
Place = tuple[str, str, int]  # Account, folder and UID.
HOLDERS = {(ALICE, "INBOX", 1), (ALICE, "Archive", 1), (ALICE, "Sent", 1), (BOB, "INBOX", 1)} | {(one, "INBOX", 1) for one in STAFF}


def with_file(subject: str, file: bytes, line_length: int = 76) -> bytes:
    return message(subject, "", MULTIPART).encode() + multipart_body(f"The text of {subject}.", file, line_length)


def new_node() -> Node:
    return Node(volume_size="64MiB", segment_size="1MiB", mail='relay_domains = ["far.test"]',
                deliver=f'routes = ["far.test smtp:127.0.0.1:{free_port()}"]')


@contextlib.contextmanager
def logged_in(node: Node, account: str) -> Iterator[imaplib.IMAP4]:
    with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
        client.login(account, PASSWORD if account in STAFF else "posthorn")
        yield client


def send(node: Node, recipients: list[str], mail: bytes) -> None:
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
        client.sendmail("you@example.org", recipients, mail)


def all_mail(node: Node) -> dict[Place, bytes]:
    found = {}
    for account in (ALICE, BOB, *STAFF):
        with logged_in(node, account) as client:
            for folder in ("INBOX", "Archive", "Sent"):
                if client.select(folder, readonly=True)[1] in ([b"0"], [None]) or client.state != "SELECTED":
                    continue
                parts = [part for part in client.uid("FETCH", "1:*", "(BODY.PEEK[])")[1] if isinstance(part, tuple)]
                found |= {(account, folder, int(head.split(b"UID ")[1].split()[0])): text for head, text in parts}
    return found


def named_in(output: str) -> set[Place]:
    return {(account, folder, int(uid)) for uid, folder, account in re.findall(r"mail with UID (\d+) in mailbox (\S+) of (\S+)", output)}


def write_mail(node: Node) -> None:
    """The report goes to alice, who keeps and forwards it, and then to all staff. That mail stays in the queue for one more recipient."""
    node.call("user.import", accounts=[{"address": one, "password_hash": CHEAP_HASH} for one in STAFF])
    send(node, [ALICE], with_file("report", REPORT))
    send(node, [BOB], with_file("forwarded", REPORT, 64))
    send(node, [*STAFF, "away@far.test"], with_file("for all", REPORT, 72))
    for mail in (with_file("picture", PICTURE), message("short", TEXT[:5_000]).encode(), message("long", TEXT).encode()):
        send(node, [ALICE], mail)
    with logged_in(node, ALICE) as client:
        client.append("Sent", "", "", with_file("forwarded", REPORT, 64))
        client.select()
        client.uid("COPY", "1", "Archive")
    wait_until(lambda: HOLDERS <= all_mail(node).keys(), "all mail")
    await_packed(node)


class SharedChunksTest(Comparison):
    """Each test has a copy of one stopped node."""
    original: Node
    mails: dict[Place, bytes]

    @classmethod
    def setUpClass(cls) -> None:
        cls.original = cls.enterClassContext(new_node())
        write_mail(cls.original)
        cls.mails = all_mail(cls.original)
        cls.original.stop()

    def setUp(self) -> None:
        super().setUp()
        self.node = new_node()
        self.addCleanup(self.node.__exit__)
        data = [os.path.join(self.original.folder, name) for name in ("volume.mffs", "index", "chunks", "epochs")]
        subprocess.run(["cp", "-a", "--sparse=always", *data, self.node.folder], check=True)
        self.volume = os.path.join(self.node.folder, "volume.mffs")

    def mffs_json(self, code: int, *arguments: str) -> Any:
        done = mffs(*arguments, "--json")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def test_the_offline_tools_need_only_the_volume(self) -> None:
        shutil.rmtree(os.path.join(self.node.folder, "chunks"))
        chunks = self.mffs_json(0, "check", self.volume)["chunks"]
        self.assertEqual((chunks["damaged"], chunks["missing"], chunks["unreferenced"]), (0, 0, 0))
        self.assertLess(chunks["bytes"], 2 * len(REPORT))
        self.assertEqual(self.mffs_json(0, "info", self.volume)["classes"]["shared"], {"chunks": chunks["live"], "bytes": chunks["bytes"]})

        self.assertEqual(self.compare(self.volume)[:2], (len(self.mails), 1))
        for mail in read(self.volume)[1]["mails"]:
            if "uid" in mail:
                rescued = pathlib.Path(self.folder, "rescued", mail["name"] + ".eml").read_bytes()
                self.assertTrue(rescued == self.mails[mail["account"], mail["mailbox"], mail["uid"]], mail["name"])
        self.assertTrue(contains(self.volume, b"Line 11999 of a long letter"))

        for place, has_chunks in (((ALICE, "INBOX", 3), False), ((BOB, "INBOX", 1), True), ((STAFF[0], "INBOX", 1), True)):
            mail_id = re.findall(rb"id ([0-9a-f]{16})", self.mails[place])[0].decode()
            meanings = [record["meaning"] for record in self.mffs_json(0, "dump", self.volume, "--mail", mail_id)["records"]]
            self.assertTrue(any("packed into" in meaning for meaning in meanings), meanings)
            self.assertEqual(any(meaning.startswith("shared chunk") for meaning in meanings), has_chunks, meanings)

    def test_offline_a_damaged_chunk_names_every_message_that_has_it(self) -> None:
        damage(self.volume, REPORT[:100])
        checked = mffs("check", self.volume)
        self.assertEqual((checked.returncode, named_in(checked.stdout)), (1, HOLDERS))
        self.assertRegex(checked.stdout, rf"shared chunk [0-9a-f]{{16}} is damaged; mails that have it: {len(HOLDERS)}\n")
        self.assertEqual(len(self.mffs_json(1, "check", self.volume, "--findings-max", "3")["findings"]["list"]), 3)
        listed = read(self.volume)[1]["mails"]
        self.assertEqual({(mail["account"], mail["mailbox"], mail["uid"]) for mail in listed if not mail["complete"]}, HOLDERS)

        target = pathlib.Path(self.folder, "rescued")
        self.mffs_json(1, "rescue", self.volume, str(target))
        descriptions = [json.loads(path.read_text()) for path in target.glob("mailbox/*/*.json")]
        self.assertEqual(len(descriptions), len(self.mails))
        self.assertLess(max(sum(gap["bytes"] for gap in one.get("missing", [])) for one in descriptions), 2 * SECTOR)

    def test_the_scrub_names_them_too_until_new_mail_heals_the_chunk(self) -> None:
        self.node.start()
        damage(self.volume, REPORT[:100])
        scrub = self.node.run("mffs", "scrub", "--rate", "1GiB", check=False)
        self.assertEqual((scrub.returncode, len(named_in(scrub.stdout) & HOLDERS)), (1, 10), scrub.stdout)
        self.assertRegex(scrub.stdout, rf"shared chunk [0-9a-f]{{16}} of .*\n(  mail with .*\n)+  and {len(HOLDERS) - 10} more; .*--list")
        self.assertEqual(named_in(self.node.run("mffs", "scrub", "--list").stdout), HOLDERS)
        await_log(self.node, "mffs_scrub kind=mail")
        self.assertEqual(len(re.findall(r"mffs_scrub kind=mail", self.node.log())), 1)
        self.assertIn("Act now: the scrub has found damaged mail", self.node.call("status")["summary"])

        page = self.node.call("scrub.holders", limit=2)
        holders = page.pop("holders")
        while page:
            page = self.node.call("scrub.holders", limit=2, **page)
            holders += page.pop("holders")
        self.assertCountEqual([(one["address"], one["mailbox"], one["uid"]) for one in holders], HOLDERS)

        with logged_in(self.node, BOB) as client:
            client.select()
            client.store("1", "+FLAGS", "(\\Deleted)")
            client.expunge()
        self.assertIn("  queued or deleted mail ", self.node.run("mffs", "scrub", "--status", check=False).stdout)

        send(self.node, [BOB], with_file("once more", REPORT))
        await_packed(self.node)
        self.assertEqual(self.node.run("mffs", "scrub", "--list").stdout, "")
        wait_until(lambda: self.node.call("status")["summary"].startswith("Mail is safe"), "the end of the warning")
        self.assertEqual([place for place, _ in self.mails.items() - all_mail(self.node).items()], [(BOB, "INBOX", 1)])

    def test_a_repair_and_its_undo_keep_all_chunks(self) -> None:
        for offset in SUPERBLOCKS:
            overwrite(self.volume, offset % os.path.getsize(self.volume), bytes(SECTOR))
        damaged, undo = pathlib.Path(self.volume).read_bytes(), os.path.join(self.folder, "undo")
        self.mffs_json(0, "repair", self.volume, "--write", "--keep", undo)
        self.assertEqual(mffs("repair", self.volume, "--undo", undo).returncode, 0)
        self.assertTrue(pathlib.Path(self.volume).read_bytes() == damaged)
        self.mffs_json(0, "repair", self.volume, "--write", "--keep", undo + "2")
        self.node.start()
        self.assertTrue(all_mail(self.node) == self.mails)

    def test_a_backup_comes_back_whole_and_by_account_whatever_chunk_index_is_there(self) -> None:
        backup, index = os.path.join(self.folder, "backup"), os.path.join(self.node.folder, "chunks")
        self.node.start()
        self.node.run("backup", backup)
        # The erasure frees the chunks that only alice had, so the chunk index knows them no more.
        self.node.run("user", "erase", ALICE, "--yes")
        self.node.stop()
        later_index = shutil.move(index, os.path.join(self.folder, "later"))
        shutil.copytree(later_index, index)
        os.remove(self.volume)  # Or the restore would carry the erasure over.
        self.node.run("restore", backup)
        self.assertFalse(os.path.exists(index))
        shutil.move(later_index, index)
        self.node.start()
        await_log(self.node, "chunk_index_rebuild")
        self.assertTrue(all_mail(self.node) == self.mails)

        self.node.run("user", "remove", STAFF[0], "--yes", "--purge")
        self.node.run("restore", backup, "--account", STAFF[0])
        self.assertTrue(all_mail(self.node) == self.mails)


if __name__ == "__main__":
    unittest.main(verbosity=2)
