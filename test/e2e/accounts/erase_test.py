"""`posthorn user erase`: nothing of an account is left on any node's disk or in a later backup, and others lose nothing."""

import os
import random
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import spam
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import message, wait_until
from fixtures.run_tests import long_test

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
        self.assertEqual({place: files for place, secret in SECRETS.items() if (files := self.files_with([secret], *folders))}, {})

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
        self.posthorn("backup", backups, "--keep", "1")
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
