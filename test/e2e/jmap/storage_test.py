"""What JMAP keeps in the store survives crashes, backups, repairs and upgrades, and goes with its account."""

import glob
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.full_restore_test import damage_bytes
from fixtures.cluster_case import OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.full_volume import noise
from fixtures.jmap_client import JmapClient, JmapNode, Json
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import POSTHORN, ROOT, free_port, message, wait_until
from fixtures.run_tests import long_test
from storage.volume_text import contains, lose_first_sector

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, form, settle

ALICE = "alice@example.test"
READER = os.path.join(ROOT, "tools/mffs_reader.py")


def emails_of(client: JmapClient) -> dict[str, Json]:
    """By subject."""
    found = client.call("Email/get", ids=client.call("Email/query")["ids"], properties=["subject", "threadId", "mailboxIds", "keywords"])
    return {email["subject"]: email for email in found["list"]}


def state_of(client: JmapClient) -> str:
    return str(client.call("Email/get", ids=[])["state"])


class StorageTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = JmapNode(volume_size="64MiB", segment_size="1MiB")
        self.addCleanup(self.node.__exit__)
        self.volume, self.index, self.backups = (os.path.join(self.node.folder, name) for name in ("volume.mffs", "index", "backups"))
        self.node.start()
        self.noise = noise(6_000)
        self.send(message("plan", headers="Message-ID: <plan@x.test>\r\n").encode() + self.noise)
        self.send(message("Re: plan", headers="References: <plan@x.test>\r\n").encode() + noise(6_000))
        self.read()
        with MailboxUser(self.node, ALICE) as alice:
            alice.do("CREATE Secret-Plans")
            alice.act("INBOX", "Re: plan", "MOVE", "Secret-Plans")
        self.emails, self.state = self.read()
        self.assertEqual(self.emails["plan"]["threadId"], self.emails["Re: plan"]["threadId"])

    def send(self, mail: bytes) -> None:
        """By IMAP: after SMTP the node would still write an entry when it stops."""
        with MailboxUser(self.node, ALICE) as alice:
            alice.append(mail)

    def read(self) -> tuple[dict[str, Json], str]:
        with self.node.client() as client:
            return emails_of(client), state_of(client)

    def expect_new_era(self, state: str) -> None:
        with self.node.client() as client:
            self.assertEqual(client.error("Email/changes", sinceState=state), "cannotCalculateChanges")

    def restore(self, code: int = 0) -> None:
        os.remove(self.volume)
        done = self.node.run("restore", "--allow-newer-mail", self.backups, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        self.node.start()

    def test_a_rebuilt_index_has_the_same_state_and_each_restore_starts_a_new_era(self) -> None:
        self.node.run("backup", self.backups)
        self.node.kill()
        self.node.run("mffs", "check", self.volume)
        subprocess.run([sys.executable, READER, self.volume], check=True, capture_output=True)
        shutil.rmtree(self.index)
        self.node.start()
        self.assertEqual(self.read(), (self.emails, self.state))

        self.node.kill()
        self.restore()
        emails, state = self.read()
        self.assertEqual(emails, self.emails)
        self.expect_new_era(self.state)
        # The restored volume has the rows in a snapshot.
        self.node.kill()
        self.assertNotIn("cannot be read", self.node.run("mffs", "check", self.volume).stdout)
        subprocess.run([sys.executable, READER, self.volume], check=True, capture_output=True)

        damage_bytes(self.backups, self.noise[2_000:2_020])
        self.restore(code=3)
        by_id = {email["id"]: email for email in self.read()[0].values()}
        self.assertEqual(by_id[self.emails["plan"]["id"]]["keywords"], {"$damaged": True})
        self.assertEqual(by_id[self.emails["Re: plan"]["id"]], self.emails["Re: plan"])
        self.expect_new_era(state)

    def test_an_account_is_exported_restored_alone_and_erased(self) -> None:
        self.node.run("backup", self.backups)
        exported = os.path.join(self.node.folder, "exported")
        self.node.run("export", "maildir", ALICE, exported)
        self.assertEqual(len(glob.glob(f"{exported}/**/cur/*", recursive=True, include_hidden=True)), 2)
        with MailboxUser(self.node, ALICE) as alice:
            alice.expunge("INBOX", "plan")
        self.node.run("restore", self.backups, "--account", ALICE)
        restored = self.read()[0]["plan"]
        self.assertEqual(restored["threadId"], self.emails["plan"]["threadId"])
        with self.node.client() as client:
            changes = client.call("Email/changes", sinceState=self.state)
        self.assertEqual((changes["created"], changes["destroyed"]), ([restored["id"]], [self.emails["plan"]["id"]]))

        carol = "carol@example.test"
        self.node.run("user", "add", carol, "--password-stdin", stdin="posthorn\n")
        with self.node.client(carol) as client:
            client.call("Mailbox/set", create={"new": {"name": "Erased-Folder"}})
            self.assertIn("Erased-Folder", client.mailboxes())
        self.node.run("user", "erase", carol, "--yes")
        self.node.stop()
        self.assertEqual([path for path in [self.volume, *glob.glob(f"{self.index}/*")] if contains(path, b"Erased-Folder")], [])

    def test_a_restored_account_has_the_order_and_roles_of_its_mailboxes(self) -> None:
        carol = "carol@example.test"

        def mailboxes() -> dict[str, tuple[int, str | None]]:
            with self.node.client(carol) as client:
                return {one["name"]: (one["sortOrder"], one["role"]) for one in client.call("Mailbox/get")["list"]}

        self.node.run("user", "add", carol, "--password-stdin", stdin="posthorn\n")
        with self.node.client(carol) as client:
            client.call("Identity/get")
            client.call("Mailbox/set", create={"a": {"name": "Later", "role": "snoozed"}, "b": {"name": "Work", "sortOrder": 7}},
                        update={client.mailboxes()[name]: {"sortOrder": order} for name, order in (("Inbox", 1), ("Sent", 2))})
        saved = mailboxes()
        self.node.run("backup", self.backups)
        self.node.run("user", "remove", carol, "--purge", "--yes")
        self.assertNotIn("not restored", self.node.run("restore", self.backups, "--account", carol).stderr)
        self.assertEqual(mailboxes(), saved)

        with self.node.client(carol) as client:
            client.call("Mailbox/set", update={client.mailboxes()["Sent"]: {"sortOrder": 9}}, destroy=[client.mailboxes()["Work"]])
        self.node.run("restore", self.backups, "--account", carol)
        self.assertEqual(mailboxes(), saved | {"Sent": (9, "sent")})

    def test_an_import_gives_a_mailbox_that_a_client_knows_another_id(self) -> None:
        carol = "carol@example.test"
        self.node.run("user", "add", carol, "--password-stdin", stdin="posthorn\n")
        maildir = pathlib.Path(self.node.folder, "Maildir")
        for name in ("cur", "new", "tmp"):
            (maildir / name).mkdir(parents=True)
        (maildir / "cur/1.a:2,S").write_text(message("imported"))
        (maildir / "dovecot-uidlist").write_text("3 V1234567 N2\n1 :1.a\n")
        with self.node.client(carol) as client:
            before = client.call("Mailbox/get")
            [old] = [mailbox["id"] for mailbox in before["list"] if mailbox["role"] == "inbox"]
            self.node.run("import", "maildir", carol, str(maildir))
            [new] = emails_of(client)["imported"]["mailboxIds"]
            changes = client.call("Mailbox/changes", sinceState=before["state"])
        self.assertEqual((changes["created"], changes["destroyed"]), ([new], [old]))

    def rescue_and_repair_a_gap(self) -> str:
        # As after a crash, the volume has no summary that tells what the lost sector held. Only a stop writes the index.
        crashed = shutil.copy(self.volume, self.volume + ".crashed")
        self.node.stop()
        os.replace(crashed, self.volume)
        saved = shutil.move(self.index, self.index + ".saved")
        lose_first_sector(self.volume, b"Subject: plan\r\n")
        rescued = pathlib.Path(self.node.folder, "rescued")
        self.node.run("mffs", "rescue", self.volume, str(rescued), check=False)
        self.assertTrue(any(b"Subject: Re: plan" in path.read_bytes() for path in rescued.rglob("*.eml")))
        return str(self.node.run("mffs", "repair", self.volume, "--index", saved, "--write", check=False).stdout)

    def test_a_log_with_a_gap_is_rescued_and_is_repaired_from_the_index(self) -> None:
        report = self.rescue_and_repair_a_gap()
        # A background write between the copy and the stop puts the index ahead of the log, where it rightly is no help.
        for _ in range(3):
            if "the index does not have what they did" in report:
                self.setUp()
                report = self.rescue_and_repair_a_gap()
        self.assertIn("the index has what they did", report)
        self.node.start()
        with self.node.client() as client:
            reply = self.emails["Re: plan"]
            self.assertEqual(client.call("Email/get", ids=[reply["id"]], properties=list(reply))["list"], [reply])
            (thread,) = client.call("Thread/get", ids=[reply["threadId"]])["list"]
            self.assertCountEqual(thread["emailIds"], [self.emails["plan"]["id"], reply["id"]])


class ClusterStorageTest(ClusterCase):
    def start(self, program: str) -> list[ClusterNode]:
        self.https_port = free_port()
        nodes = [self.make_node(number, "128MiB", program=[program], is_empty=True,
                                more=f'[public]\nlisten_tls = ["{self.network}.{number}:{self.https_port}"]\n') for number in (1, 2, 3)]
        form(nodes).add_accounts([ALICE])
        return nodes

    def client(self, node: ClusterNode) -> JmapClient:
        client = JmapClient(node.ip, self.https_port)
        self.addCleanup(client.close)
        return client

    def await_emails(self, node: ClusterNode, count: int) -> dict[str, Json]:
        found: dict[str, Json] = {}

        def has_all() -> bool:
            try:
                found.update(emails_of(self.client(node)))
            except (AssertionError, OSError):
                return False
            return len(found) == count
        wait_until(has_all, f"{count} Emails at node {node.number}", PATIENCE)
        return found

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_emails_keep_their_ids_while_the_nodes_are_upgraded(self) -> None:
        def restart(node: ClusterNode, program: str) -> None:
            node.stop()
            node.program = [program]
            node.start()
            settle(nodes)

        assert OLDER
        nodes = self.start(OLDER)
        self.send(nodes[0], ALICE, "before")
        before = self.await_emails(nodes[0], 1)["before"]["id"]
        for count, node in enumerate(nodes, 2):
            restart(node, POSTHORN)
            self.send(node, ALICE, f"at {node.number}")
            self.assertEqual([self.await_emails(one, count)["before"]["id"] for one in nodes], [before] * len(nodes))

    @long_test
    def test_the_next_leader_has_the_same_ids_and_goes_on_from_the_same_state(self) -> None:
        nodes = self.start(POSTHORN)
        leader = nodes[0]
        self.give_all_leaders_to(leader, nodes)
        self.send(nodes[0], ALICE, "first")
        before = self.await_emails(nodes[0], 1)
        state = state_of(self.client(nodes[0]))
        self.send(nodes[0], ALICE, "not indexed")
        others = self.without(nodes, leader)
        self.kill(leader, others)
        after = self.await_emails(others[0], 2)
        self.assertEqual(after["first"], before["first"])
        self.assertEqual(self.client(others[0]).call("Email/changes", sinceState=state)["created"], [after["not indexed"]["id"]])


if __name__ == "__main__":
    run_cluster_tests()
