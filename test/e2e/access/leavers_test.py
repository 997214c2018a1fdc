#!/usr/bin/env python3
"""A leaver is a state that only a step which names the account ends. Securing also reviews what the account shares."""

import csv
import io
import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient
from fixtures.cluster_case import OLDER, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import POSTHORN, wait_until

from cluster_nodes import PASSWORD, await_fronts, form, settle

DAVE, EVE, BOARD, TEAM = (f"{name}@example.test" for name in ("dave", "eve", "board", "sales"))
OTTO, OTHER_LIST, OTHER_TEAM, OTHER_ALIAS = (f"{name}@other.test" for name in ("otto", "club", "desk", "both"))
THIEF = "thief@far.test"


class LeaverCase(OrganisationCase):
    def setUp(self):
        super().setUp()
        self.start()
        self.posthorn("domain", "add", "other.test")
        self.add(ALICE, BOB, CAROL, DAVE, OTTO)

    def log_in(self, account):
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": PASSWORD})["token"])

    def with_role(self, role):
        self.posthorn("role", "set", ALICE, role, "--domain", "example.test")
        return self.log_in(ALICE)

    def leavers(self):
        return [row["address"] for row in self.node.call("user.list")["accounts"] if row.get("offboarded")]

    def list_of(self, address):
        return self.node.call("list.show", address=address)

    def check_bulk_unlock_skips_leaver(self):
        self.posthorn("user", "offboard", BOB, "--yes")
        self.posthorn("user", "lock", CAROL)
        self.assertEqual(self.posthorn("user", "change-many", "--locked", "--unlock", "--dry-run").split(), [CAROL])
        self.assertIn(f"{BOB} was offboarded", self.warnings)
        self.assertIn("changed: 1, skipped: 1, failed: 0", self.posthorn("user", "change-many", "--locked", "--unlock", "--yes"))
        self.assertIn(f"{BOB} was offboarded", self.warnings)
        self.assertEqual([self.logs_in(BOB), self.logs_in(CAROL)], [False, True])

        self.posthorn("user", "lock", CAROL)
        accounts = [{"address": BOB.upper()}, {"address": CAROL}]
        answer = self.with_role("helpdesk").call("POST", "/account-locks", {"accounts": accounts, "unlock": True})
        self.assertEqual((answer["changed"], answer["offboarded"]), (1, [BOB]))
        self.assertEqual([self.logs_in(BOB), self.logs_in(CAROL)], [False, True])


class LeaverTest(LeaverCase):
    def test_bulk_steps_skip_and_name_a_leaver_until_it_is_unlocked_by_name(self):
        self.check_bulk_unlock_skips_leaver()
        for step in (["--bytes", "1GiB"], ["--invite"], ["--lock"]):
            self.assertIn("skipped: 1, failed: 0", self.posthorn("user", "change-many", BOB, *step))
            self.assertIn(f"{BOB} was offboarded", self.warnings)
        self.posthorn("user", "import", self.file("people.csv", f"address,password\n{BOB},{PASSWORD}\n{EVE},{PASSWORD}\n"))
        self.assertIn(f"{BOB} was offboarded", self.warnings)
        self.assertEqual([self.logs_in(BOB), self.logs_in(EVE)], [False, True])

        self.posthorn("user", "unlock", BOB)
        self.assertTrue(self.logs_in(BOB))
        self.posthorn("user", "lock", BOB)
        self.assertEqual(self.leavers(), [])

    def test_lists_show_a_leaver_also_after_a_rename_and_an_undelete(self):
        self.posthorn("user", "offboard", BOB, "--yes")
        self.posthorn("user", "lock", CAROL)
        self.posthorn("user", "rename", BOB, EVE)
        self.posthorn("user", "remove", EVE, "--yes")
        self.posthorn("user", "undelete", EVE)
        for words in (["list"], ["list", "--long"]):
            self.assertRegex(self.posthorn("user", *words), rf"(?s){CAROL}[^\n]* locked\n.*{EVE}[^\n]* offboarded\n")
        for command in ("show", "overview"):
            self.assertRegex(self.posthorn("user", command, EVE), "offboarded +yes")
            self.assertNotIn("offboarded", self.posthorn("user", command, CAROL))
        self.assertEqual([row["address"] for row in self.rows("user", "list", "--offboarded")], [EVE])
        exported = csv.DictReader(io.StringIO(self.posthorn("user", "list", "--locked", "--csv")[1:]))
        self.assertEqual({row["address"]: row["offboarded"] for row in exported}, {CAROL: "no", EVE: "yes"})

    def test_a_full_restore_keeps_those_who_have_left_since_the_backup(self):
        backups = os.path.join(self.folder, "backups")
        self.posthorn("user", "offboard", ALICE, "--yes")
        self.posthorn("backup", backups)
        self.posthorn("user", "offboard", BOB, "--yes")
        self.posthorn("user", "offboard", CAROL, "--remove", "--yes")
        self.posthorn("user", "purge", CAROL, "--yes")
        self.posthorn("user", "lock", DAVE)
        self.node.stop()
        self.posthorn("restore", backups, "--allow-newer-mail")
        self.node.start()
        wait_until(lambda: not os.path.exists(os.path.join(self.node.folder, "carried-state")), "the carried state")
        self.assertEqual(self.leavers(), [ALICE, BOB, CAROL])
        self.assertIn("changed: 1, skipped: 3", self.posthorn("user", "change-many", "--locked", "--unlock", "--yes"))

    def test_a_leaver_loses_the_rights_in_another_domain_of_which_the_caller_learns_nothing(self):
        for address in (BOARD, OTHER_LIST):
            self.posthorn("list", "add", address, BOB, CAROL, "--run-by", BOB)
        self.posthorn("alias", "add", OTHER_ALIAS, BOB, OTTO)
        self.posthorn("team", "add", OTHER_TEAM)
        self.posthorn("acl", "grant", OTHER_TEAM, BOB, "--rights", "write")
        self.node.call("send_as.grant", address=OTTO, user=BOB)
        self.posthorn("calendar", "create", OTTO, "plans")
        self.posthorn("calendar", "share", OTTO, "plans", BOB, "read")

        def others():
            return [self.list_of(OTHER_LIST), self.node.call("alias.show", address=OTHER_ALIAS),
                    self.node.call("acl.list", address=OTHER_TEAM), self.node.call("user.overview", address=BOB)["send_as"],
                    self.posthorn("calendar", "list", OTTO, "--json")]
        before = others()
        report = self.with_role("domain-admin").call("POST", f"/accounts/{BOB}/offboard", {})
        self.assertNotRegex(str(report), "other.test|other domain")
        self.assertEqual([row["action"] for row in report["actions"]], ["lock", "lists"])
        for address in (BOARD, OTHER_LIST):
            self.assertEqual([self.list_of(address)[key] for key in ("members", "owners")], [[CAROL], []])
        for now, then in zip(others(), before):
            self.assertNotEqual(now, then)


class SharedChangesTest(LeaverCase):
    def test_securing_removes_the_thiefs_list_member_and_names_the_rest(self):
        self.posthorn("list", "add", BOARD, CAROL, "partner@far.test", "--run-by", BOB, "--moderation", "everybody")
        self.posthorn("list", "add", OTHER_LIST, OTTO, "--run-by", BOB)
        self.posthorn("team", "add", TEAM)
        self.posthorn("acl", "grant", TEAM, BOB, "--rights", "admin")
        overview = self.node.call("user.overview", address=BOB)
        self.assertEqual((overview["lists"], overview["owned_lists"]), ([], [BOARD, OTHER_LIST]))
        thief = self.log_in(BOB)
        thief.call("POST", f"/lists/{BOARD}/changes", {"add": [THIEF, DAVE], "remove": [CAROL], "moderation": "nobody"})
        thief.call("POST", f"/lists/{OTHER_LIST}/changes", {"add": [THIEF]})
        thief.call("PUT", f"/accounts/{TEAM}/vacation", {"text": "Please pay to our new account."})
        with self.imap(BOB) as client:
            self.assertEqual(client.setacl(f'"Shared/{TEAM}/INBOX"', DAVE, "lr")[0], "OK")
        self.assertIn(f"{BOARD} (added {THIEF}, {DAVE}; removed {CAROL}; moderation: nobody)", self.posthorn("audit"))
        self.posthorn("user", "rename", BOB, EVE)

        self.assertIn(f"{THIEF} ({BOARD})", self.posthorn("user", "secure", EVE, "--dry-run"))
        self.posthorn("user", "secure", EVE, "--keep-sharing", "--yes")
        self.assertIn(THIEF, self.list_of(BOARD)["members"])
        self.assertRegex(self.warnings, f"changed {BOARD}.*added {THIEF}, {DAVE}; removed {CAROL}; moderation: nobody")
        self.assertRegex(self.warnings, f"changed {TEAM}.*vacation.set")
        self.assertRegex(self.warnings, f"can share .* of {TEAM}.*{DAVE}")

        report = self.with_role("helpdesk").call("POST", f"/accounts/{EVE}/secure", {})
        self.assertNotIn("other.test", str(report))
        self.assertEqual(self.list_of(BOARD)["members"], ["partner@far.test", DAVE])
        self.assertEqual(self.list_of(OTHER_LIST)["members"], [OTTO])

    def test_securing_names_all_outside_members_after_a_change_that_is_too_long_for_the_audit_log(self):
        self.posthorn("list", "add", BOARD, CAROL, "--run-by", BOB)
        self.log_in(BOB).call("POST", f"/lists/{BOARD}/changes", {"add": [CAROL] * 200 + [THIEF]})
        self.posthorn("user", "secure", BOB, "--yes")
        self.assertIn(f"outside members of {BOARD}: {THIEF}\n", self.warnings)

    def test_securing_names_what_a_stolen_administrator_has_set_up_in_a_team(self):
        self.posthorn("team", "add", TEAM)
        self.posthorn("calendar", "create", TEAM, "plans")
        thief = self.with_role("domain-admin")
        thief.call("PATCH", f"/accounts/{TEAM}/rules", {"forward": {"to": [THIEF], "keep": True}})
        thief.call("PUT", f"/accounts/{TEAM}/acl/{DAVE}", {"rights": "read"})
        thief.call("POST", f"/accounts/{TEAM}/feeds", {"calendar": "plans"})
        self.posthorn("user", "secure", ALICE, "--yes")
        self.assertRegex(self.warnings, f"changed {TEAM}.*feed.add, acl.grant, rules.set")
        self.posthorn("user", "secure", BOB, "--yes")
        self.assertNotIn(TEAM, self.warnings)


class LeaverInClusterTest(LeaverCase):
    node_count = 2

    def test_a_node_that_is_not_the_coordinator_skips_a_leaver(self):
        self.check_bulk_unlock_skips_leaver()


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class MixedClusterTest(OrganisationCase):
    node_count = 2

    def test_an_upgraded_node_skips_the_leaver_of_an_older_coordinator(self):
        older, self.node = self.nodes = [self.make_node(1, program=[OLDER]), self.make_node(2)]
        await_fronts(self.without(self.nodes, form(self.nodes)))
        older.call("user.offboard", address=BOB)
        older.call("user.lock", address=ALICE)
        self.assertIn("changed: 1, skipped: 1", self.posthorn("user", "change-many", "--locked", "--unlock", "--yes"))
        self.assertEqual([self.logs_in(ALICE), self.logs_in(BOB)], [True, False])
        older.stop()
        older.program = [POSTHORN]
        older.start()
        await_fronts(self.without(self.nodes, settle(self.nodes)))
        self.assertEqual([row["address"] for row in self.rows("user", "list", "--offboarded")], [BOB])


if __name__ == "__main__":
    run_cluster_tests()
