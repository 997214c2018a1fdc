"""IMAP's OBJECTID (RFC 8474), whose ids are those of JMAP."""

import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, ClusterCase
from fixtures.jmap_client import JmapNode
from fixtures.posthorn_node import message
from fixtures.raw_imap import RawImap
from fixtures.run_tests import run_tests
from jmap.push_clients import SharedNodeCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD

MAILS = (message("Plans", headers="Message-ID: <1@example.org>\r\n"),
         message("Re: Plans", headers="Message-ID: <2@example.org>\r\nReferences: <1@example.org>\r\n"),
         message("Other", headers="Message-ID: <3@example.org>\r\n"))


def ids(name: str, responses: bytes) -> list[str]:
    return re.findall(rf"\b{name} \(([\w-]+)\)", responses.decode())


class ObjectIdTest(SharedNodeCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(JmapNode(volume_size="256MiB", segment_size="4MiB"))

    def setUp(self) -> None:
        super().setUp()
        self.raw = self.enterContext(RawImap(self.node.ports["imap"], self.user, PASSWORD))
        for mail in MAILS:
            self.raw.append(mail.encode())

    def create(self, name: str) -> str:
        self.raw.send(f"tag CREATE {name}\r\n".encode())
        return ids("MAILBOXID", self.raw.read_through(b"tag OK [MAILBOXID ("))[0]

    def test_a_mailbox_keeps_its_id_until_it_is_deleted(self) -> None:
        self.assertIn(b" OBJECTID", self.raw.do("CAPABILITY"))
        created = self.create("Old")
        self.raw.do("RENAME Old New")
        for command in ("SELECT New", "EXAMINE New", "STATUS New (UIDNEXT mailboxid MESSAGES)", 'LIST "" New RETURN (STATUS (MAILBOXID))'):
            self.assertEqual(ids("MAILBOXID", self.raw.do(command)), [created], command)
        self.assertEqual(self.client.mailboxes()["New"], created)
        self.raw.do("DELETE New")
        self.assertNotEqual(self.create("New"), created)

        inbox = ids("MAILBOXID", self.raw.do("STATUS INBOX (MAILBOXID)"))
        self.raw.do("RENAME INBOX Former")
        self.assertEqual(ids("MAILBOXID", self.raw.do("STATUS INBOX (MAILBOXID)")), inbox)
        self.assertNotEqual(ids("MAILBOXID", self.raw.do("STATUS Former (MAILBOXID)")), inbox)

    def test_messages_keep_their_ids_through_copy_move_and_the_deleted_flag(self) -> None:
        self.raw.do("SELECT INBOX")
        emails = ids("EMAILID", self.raw.do("FETCH 1:* EMAILID"))
        fetched = self.raw.do("FETCH 1:* (THREADID EMAILID)")
        threads = ids("THREADID", fetched)
        self.assertEqual((ids("EMAILID", fetched), len(set(emails))), (emails, 3))
        self.assertEqual([thread == threads[0] for thread in threads], [True, True, False])
        self.assertEqual({one["id"]: one["threadId"] for one in self.client.call("Email/get", ids=emails, properties=["threadId"])["list"]},
                         dict(zip(emails, threads)))
        self.create("Kept")
        for command in ("COPY 1 Kept", "MOVE 2:3 Kept", "SELECT Kept", "STORE 1:2 +FLAGS (\\Deleted)"):
            self.raw.do(command)
        self.assertEqual(self.raw.do("FETCH 1:* (THREADID EMAILID)"), fetched)

    def test_search_finds_messages_and_threads(self) -> None:
        self.raw.do("SELECT INBOX")
        fetched = self.raw.do("FETCH 1:* (EMAILID THREADID)")
        emails, threads = ids("EMAILID", fetched), ids("THREADID", fetched)
        self.raw.append(message("Re: Plans", headers="References: <2@example.org>\r\n").encode())
        self.raw.do("NOOP")
        for keys, found in ((f"THREADID {threads[0]}", " 1 2 4"), (f"emailid {emails[1]}", " 2"), (f"NOT THREADID {threads[0]}", " 3"),
                            (f"OR EMAILID {emails[0]} EMAILID {emails[2]}", " 1 3"), (f"THREADID {threads[0]} SUBJECT Re:", " 2 4"),
                            (f"EMAILID {emails[0].swapcase()}", ""), (f"EMAILID {threads[0]}", ""), ("THREADID unknown", "")):
            self.assertEqual(self.raw.line(f"SEARCH {keys}"), f"* SEARCH{found}", keys)
        self.assertEqual(self.raw.line(f"SORT (REVERSE SIZE) UTF-8 EMAILID {emails[2]}"), "* SORT 3")
        for wrong in ('"quoted"', "a.b", "a" * 256, ""):
            self.raw.do(f"SEARCH EMAILID {wrong}", b"BAD")

    def test_a_colleague_sees_the_owners_ids_while_the_right_to_read_lasts(self) -> None:
        colleague = self.add_user()
        self.raw.do(f"SETACL INBOX {colleague} lr")
        with RawImap(self.node.ports["imap"], colleague, PASSWORD) as other:
            selected = other.do(f'SELECT "Other Users/{self.user}/INBOX"')
            fetched = other.do("FETCH 1:* (EMAILID THREADID)")
            self.assertEqual(ids("MAILBOXID", selected), ids("MAILBOXID", self.raw.do("SELECT INBOX")))
            self.assertEqual(fetched, self.raw.do("FETCH 1:* (EMAILID THREADID)"))
            self.raw.do(f"SETACL INBOX {colleague} l")
            other.send(f"tag SEARCH THREADID {ids('THREADID', fetched)[0]}\r\n".encode())
            self.assertNotIn(b"* SEARCH", other.read_through(b"tag "))


class UpgradeTest(ClusterCase):
    def test_only_threads_make_an_account_keep_a_change_log(self) -> None:
        node = self.make_node(1, "256MiB")

        def is_indexed_after(*commands: str) -> bool:
            with RawImap(node.ports["imap"], ALICE, PASSWORD, node.ip) as raw:
                for command in ("SELECT INBOX", *commands):
                    raw.do(command)
            node.kill()
            dump = ("mffs", "dump", os.path.join(node.folder, "volume.mffs"), "--limit", "10000", "--segment")
            return any("index emails" in node.run(*dump, str(number), check=False).stdout for number in range(8))

        self.send(node, ALICE, "one")
        self.await_queue(node, ALICE)
        self.assertFalse(is_indexed_after("CREATE New", "STATUS New (MAILBOXID)", "FETCH 1 EMAILID", f"SEARCH EMAILID M{'0' * 32}"))
        node.start()
        self.assertTrue(is_indexed_after("FETCH 1 THREADID"))


if __name__ == "__main__":
    run_tests()
