"""`posthorn user erase`: nothing of an account is left on any node's disk or in a later backup, and others lose nothing."""

import base64
import hashlib
import os
import pathlib
import random
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import spam
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.full_volume import count_filling, fill_volume, heavy_mail, noise
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import message, wait_until
from fixtures.run_tests import long_test
from storage.packing import MULTIPART, await_packed, multipart_body

PLACES = ["received", "appended", "large", "deleted", "queued", "quarantined", "sent", "folder", "script", "correspondent"]
# Without digits, so that the search index stores them as they are.
SECRETS = {place: f"{place}ozuqave" for place in PLACES}


class EraseTest(OrganisationCase):
    def setUp(self):
        super().setUp()
        self.start(volume_size="256MiB", more="[search]\nmailbox_size_min = 0\n[filter]\nheld_at = 8")
        self.add(CAROL)

    def leave_traces(self):
        def private(place, filling=""):
            return message(SECRETS[place], f"{filling}My diagnosis is {SECRETS[place]}.\r\n")
        self.deliver("", CAROL, sender=f"{SECRETS['correspondent']}@example.org", text=private("received"))
        self.deliver("", CAROL, sender=ALICE, text=spam(SECRETS["quarantined"], "From: alice@example.test\r\n"))
        self.deliver("", CAROL, sender=CAROL, login=CAROL, text=private("sent"))
        self.submit("shared", ALICE, CAROL, BOB)
        self.posthorn("sieve", "put", CAROL, "main", "-", "--activate", stdin=f'if header :is "x" "{SECRETS["script"]}" {{ stop; }}')
        self.deliver("", CAROL, sender=ALICE, login=ALICE, text=private("queued"))
        with self.imap(CAROL) as client:
            client.create(SECRETS["folder"])
            client.append(SECRETS["folder"], None, None, private("appended").encode())
            client.append("INBOX", None, None, private("large", "".join(f"{random.random()}\r\n" for _ in range(150_000))).encode())
            client.append("INBOX", "(\\Deleted)", None, private("deleted").encode())
            client.select()
            client.expunge()
        wait_until(lambda: [row["class"] for row in self.rows("queue", "list")] == ["held"], "that only the spam is queued")
        for node in self.nodes:
            node.run("search", "rebuild")
        wait_until(lambda: self.files_with([SECRETS["received"]], *(f"{node.folder}/search" for node in self.nodes)), "the search index")
        for place, secret in SECRETS.items():
            self.assertTrue(self.files_with([secret]), place)

    def assert_erased(self, *folders):
        if self.files_with(list(SECRETS.values()), *folders):
            self.fail({place: files for place, secret in SECRETS.items() if (files := self.files_with([secret], *folders))})

    def test_nothing_is_left_but_what_others_have(self):
        self.leave_traces()
        self.posthorn("alias", "add", "sales@example.test", CAROL, BOB)
        self.posthorn("user", "rename", CAROL, "carol.new@example.test")
        backups = os.path.join(self.folder, "backups")
        self.posthorn("backup", backups)
        said = self.posthorn("user", "erase", "carol.new@example.test", "--yes")
        self.assertRegex(said, r"(?s)erased carol.new@example.test.*What stays.*another account.*older backups.*snapshots")
        self.assert_erased()
        self.assertEqual(self.rows("alias", "list"), [{"address": "sales@example.test", "targets": [BOB]}])
        self.assertEqual(self.rows("queue", "list") + self.rows("user", "erasures"), [])
        self.assertNotIn("carol", self.node.run("trace", "--since", "1h", "--json").stdout)
        self.assertEqual(self.deliver("too late", CAROL), 550)
        self.assertEqual([row["action"] for row in self.rows("audit", "user.erase")], ["user.erase.done", "user.erase"])
        self.assertTrue(self.files_with(list(SECRETS.values()), backups))
        self.posthorn("backup", backups)
        self.posthorn("backup", "prune", backups, "--keep", "1", "--compact")
        self.assert_erased(backups)
        self.node.kill()
        self.node.start()
        wait_until(lambda: "shared" in self.inbox(self.node, BOB), "his copy", PATIENCE)

    def test_it_goes_on_after_a_kill_and_waits_for_a_node_that_is_down(self):
        self.leave_traces()
        self.posthorn("user", "erase", CAROL, "--yes", "--no-wait")
        self.node.kill()
        if others := self.without(self.nodes, self.node):
            def waits_for():
                return others[0].call("user.erasures")["erasures"][0]["waits_for"]
            wait_until(lambda: waits_for() == [self.node.number], "that the others are done", PATIENCE)
        self.node.start()
        wait_until(lambda: self.node.run("user", "erasures", check=False).stdout == "there is none\n", "the end", PATIENCE)
        self.assert_erased()


class EraseInClusterTest(EraseTest):
    node_count = 3

    @long_test
    def test_nothing_is_left_but_what_others_have(self):
        super().test_nothing_is_left_but_what_others_have()


class EraseSharedTest(OrganisationCase):
    """Each attachment fills one shared chunk, which is stored as it is because it cannot be compressed."""

    def setUp(self):
        super().setUp()
        self.start(volume_size="128MiB", more="[undelete]\nkeep_days = 0")
        self.add(CAROL)

    @staticmethod
    def attachment(name):
        return random.Random(name).randbytes(200_000)

    def mail_with(self, name, line_length=76):
        return message(name, "", MULTIPART).encode() + multipart_body("See the file.", self.attachment(name), line_length)

    def traces_of(self, name):
        """A piece of the chunk, the same in base64, and the end of the chunk's digest."""
        attachment = self.attachment(name)
        return [attachment[57_000:57_045], base64.b64encode(attachment[57_000:57_045]), hashlib.sha256(attachment).digest()[8:]]

    def append(self, account, mail):
        with self.imap(account) as client:
            self.assertEqual(client.append("INBOX", None, None, mail)[0], "OK")

    def test_her_own_chunks_go_and_those_of_others_stay(self):
        text = message("note", "Much of this text repeats itself.\r\n" * 100 + "It ends with textozuqave.\r\n").encode()
        for mail in (self.mail_with("own"), self.mail_with("own", 72), self.mail_with("forwarded"), text):
            self.append(CAROL, mail)
        self.append(BOB, self.mail_with("forwarded", 64))
        for name in ("for both", "deleted by him"):
            self.deliver("", CAROL, BOB, text=self.mail_with(name))
        self.await_subjects(BOB, "forwarded", "for both", "deleted by him")
        self.await_queue(self.node, CAROL)
        with self.imap(BOB) as client:
            for folder in ("INBOX", "Junk"):
                client.select(folder)
                for number in client.search(None, "SUBJECT", "deleted")[1][0].split():
                    client.store(number, "+FLAGS", "\\Deleted")
                client.expunge()
        for node in self.nodes:
            piece, _, digest = self.traces_of("own")
            wait_until(lambda folder=node.folder, piece=piece: self.files_with([piece], folder), "her chunk", PATIENCE)
            wait_until(lambda folder=node.folder, digest=digest: self.files_with([digest], f"{folder}/chunks"), "its row", PATIENCE)
            self.assertTrue(self.files_with([b"ends with textozuqave"], node.folder))
        await_packed(*self.nodes)
        self.append(CAROL, self.mail_with("not packed yet"))

        self.posthorn("user", "erase", CAROL, "--yes")
        await_packed(*self.nodes)
        gone = [trace for name in ("own", "deleted by him", "not packed yet") for trace in self.traces_of(name)]
        self.assertEqual(self.files_with([*gone, b"textozuqave"]), [])
        for node in self.nodes:
            for name in ("forwarded", "for both"):
                self.assertTrue(self.files_with(self.traces_of(name)[:1], node.folder), f"{name} at node {node.number}")
        self.node.kill()
        self.node.start()
        self.inbox(self.node, BOB)
        mails = [*self.mails(BOB).values(), *self.mails(BOB, "Junk").values()]
        self.assertEqual({mail["Subject"]: mail.get_payload(1).get_payload(decode=True) for mail in mails},
                         {name: self.attachment(name) for name in ("forwarded", "for both")})


@long_test
class EraseSharedInClusterTest(EraseSharedTest):
    node_count = 3


class EraseCostTest(OrganisationCase):
    def written_by_erasing(self, account):
        def written():
            return int(re.search(r"^write_bytes: (\d+)", pathlib.Path(f"/proc/{self.node.pid}/io").read_text(), re.MULTILINE)[1])
        before = written()
        self.posthorn("user", "erase", account, "--yes")
        return written() - before

    @long_test
    def test_it_rewrites_only_segments_with_something_deleted(self):
        self.start(volume_size="256MiB", more="[undelete]\nkeep_days = 0\n[search]\nindex = \"off\"")
        self.add(CAROL)
        with self.imap(ALICE) as client:
            for number in range(1200):
                client.append("INBOX", "(\\Deleted)" if number % 20 == 0 else None, None, heavy_mail(f"mail {number}", 65_000))
            client.select()
            client.expunge()
        for account in (BOB, CAROL):
            self.deliver("one mail", account)
        await_packed(self.node)
        wait_until(lambda: "zeroer" not in "".join(path.read_text() for path in pathlib.Path(f"/proc/{self.node.pid}/task").glob("*/comm")),
                   "that the new volume is zeroed", PATIENCE)
        first, second = self.written_by_erasing(BOB), self.written_by_erasing(CAROL)
        live = self.node.call("status")["volume"]["live_bytes"]
        print(f"{live >> 20} MiB are live; the first erasure wrote {first >> 20} MiB, the second {second >> 20} MiB", flush=True)
        self.assertLess(first, 4 * live)
        self.assertLess(second, live / 2)


class EraseOnFullVolumeTest(OrganisationCase):
    def test_it_ends_although_it_frees_next_to_nothing(self):
        self.start(volume_size="32MiB")
        self.add(CAROL)
        with self.imap(CAROL) as hers, self.imap(ALICE) as others:
            for _ in range(12):
                hers.append("INBOX", None, None, message("private", f"{SECRETS['appended']}\r\n").encode() + noise(3000))
                for _ in range(4):
                    others.append("INBOX", None, None, heavy_mail("large", 200_000))
        fill_volume(self.node, ALICE)
        count = count_filling(self.node, ALICE)
        # It can empty only one segment at a time, which may take longer than other commands are given.
        subprocess.run([*self.node.program, "--config", self.node.config, "user", "erase", CAROL, "--yes"], check=True, timeout=300)
        self.assertEqual(self.files_with([SECRETS["appended"]]), [])
        self.assertEqual(count_filling(self.node, ALICE), count)
        with self.imap(ALICE) as client:
            client.select()
            wait_until(lambda: client.store("1", "+FLAGS", "\\Flagged")[0] == "OK", "room for a flag", PATIENCE)


class EraseRemovedTest(OrganisationCase):
    def test_an_account_that_was_removed_before_is_overwritten_on_request(self):
        self.start(volume_size="256MiB")
        self.submit(SECRETS["sent"], BOB, BOB)
        self.posthorn("user", "remove", BOB, "--yes")
        self.fails("--removed", "user", "erase", BOB, "--yes")
        self.assertTrue(self.files_with([SECRETS["sent"]]))
        self.posthorn("user", "erase", BOB, "--yes", "--removed")
        self.assertEqual(self.files_with([SECRETS["sent"]]), [])


if __name__ == "__main__":
    run_cluster_tests()
