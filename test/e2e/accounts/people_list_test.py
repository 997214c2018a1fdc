#!/usr/bin/env python3
"""The list of people by command and API: the search by name, its filters, the export, suggestions, and changes of many accounts."""

import csv
import io
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, OrganisationCase
from fixtures.posthorn_node import wait_until

from cluster_nodes import CHEAP_HASH, settle

JURGEN, WEI, ANN, OTTO, TEAM = "jm@example.test", "zw@example.test", "ann@example.test", "otto@b.test", "info@example.test"
NAMES = {JURGEN: "Jürgen Müller", WEI: "张伟", ANN: "=HYPERLINK(\"x\"), Ann", OTTO: "Otto Müller"}
GIB = 1 << 30


class PeopleListCase(OrganisationCase):
    def start_with_people(self) -> None:
        self.start()
        self.posthorn("domain", "add", "b.test")
        self.import_people(NAMES)

    def import_people(self, names: dict[str, str]) -> None:
        text = io.StringIO()
        csv.writer(text).writerows([("address", "name", "password_hash"), *((*row, CHEAP_HASH) for row in names.items())])
        self.posthorn("user", "import", self.file("people.csv", text.getvalue()))

    def found(self, *options: str) -> list[str]:
        return [row["address"] for row in self.rows("user", "list", *options)]

    def check_follows_changes(self) -> None:
        self.assertEqual(self.found("--search", "MULLER"), [JURGEN, OTTO])
        self.posthorn("user", "set", OTTO, "--name", "Otto Braun")
        self.posthorn("user", "rename", JURGEN, "jurgen@b.test")
        self.assertEqual(self.found("--search", "müller"), ["jurgen@b.test"])
        self.posthorn("user", "remove", WEI, "--yes")
        self.assertEqual(self.found("--search", "伟"), [])
        self.posthorn("user", "undelete", WEI)
        self.assertEqual(self.found("--search", "伟"), [WEI])
        self.posthorn("user", "remove", WEI, "--yes")
        self.add(WEI)
        self.assertEqual([row["name"] for row in self.rows("user", "list", WEI, "--long")], [""])
        self.posthorn("user", "change-many", WEI, OTTO, "--lock")
        self.assertEqual(self.found("--locked"), [OTTO, WEI])


class PeopleListTest(PeopleListCase):
    def test_filters_export_and_changes_of_many(self) -> None:
        self.start_with_people()
        for step in (self.filter, self.export, self.hide_what_a_role_may_not_see, self.suggest, self.change_many,
                     self.check_follows_changes):
            step()

    def filter(self) -> None:
        self.posthorn("team", "add", TEAM)
        self.posthorn("role", "set", ALICE, "admin")
        self.assertEqual(self.found("--search", "müller", "--domain", "b.test"), [OTTO])
        self.assertEqual(self.found("--role", "admin", "--no-second-factor"), [ALICE])
        self.assertTrue(self.logs_in(JURGEN))
        wait_until(lambda: JURGEN not in self.found("--never-logged-in"), "the login to be recorded")
        self.assertEqual(self.found("--inactive-days", "1", "--sort", "address"), [ALICE, ANN, BOB, OTTO, WEI])
        self.assertEqual(self.found("--sort", "last-login", "--descending")[0], JURGEN)
        self.assertRegex(self.posthorn("user", "list", "--long"), r"jm@example.test +Jürgen Müller +user +no +\d")
        self.fails("sort must be one of", "user", "list", "--sort", "age")
        # Scripts rely on TEXT matching only addresses.
        self.assertEqual(self.found("ller"), [])

    def export(self) -> None:
        text = self.posthorn("user", "list", "--csv")
        self.assertTrue(text.startswith("\ufeffaddress,name,role,"), text)
        rows = {row["address"]: row for row in csv.DictReader(io.StringIO(text[1:]))}
        self.assertEqual((rows[WEI]["name"], rows[ANN]["name"], rows[TEAM]["team"]), ("张伟", "'" + NAMES[ANN], "yes"))

    def hide_what_a_role_may_not_see(self) -> None:
        desk = client_with_role(self, "helpdesk", "--domain", "example.test")
        rows = {row["address"]: row for row in desk.call("GET", "/people", {"viewer": "admin"})["accounts"]}
        self.assertEqual((OTTO in rows, "second_factor" in rows[ALICE], "second_factor" in rows[BOB]), (False, False, True))
        self.assertEqual(desk.call("GET", "/people", {"text": ALICE, "no_second_factor": "true"})["total"], 0)
        self.assertNotIn("admin", desk.call("GET", "/people", {"csv": "true"})["csv"])
        desk.call("POST", "/account-locks", {"accounts": [{"address": BOB}, {"address": ALICE}]}, status=403)
        self.assertEqual(self.found("--locked"), [])

    def suggest(self) -> None:
        user = client_with_role(self, "user", "--account", BOB)
        route = f"/accounts/{BOB}/colleagues"
        self.assertEqual(user.call("GET", route, {"search": "mul"})["colleagues"], [])
        with open(self.node.config, "a", encoding="utf-8") as config:
            config.write("\n[console]\nsuggest_colleagues = true\n")
        self.posthorn("reload")
        self.assertEqual(user.call("GET", route, {"search": "mul"})["colleagues"], [{"address": JURGEN, "name": NAMES[JURGEN]}])
        user.call("GET", f"/accounts/{OTTO}/colleagues", {"search": "mul"}, status=403)

    def change_many(self) -> None:
        staff = [f"staff{number:02}@b.test" for number in range(50)]
        self.add(*staff)
        self.posthorn("user", "change-many", *staff, "--bytes", "1GiB")
        self.posthorn("user", "quota", staff[0], "--bytes", "9GiB")
        selection = ("user", "change-many", "--search", "staff")
        self.assertEqual(self.posthorn(*selection, "--lock", "--dry-run").split(), staff)
        self.assertEqual(self.posthorn(*selection, "--bytes", "5GiB", "--only-raise", "--yes"), "changed: 49, skipped: 1, failed: 0\n")
        self.assertEqual([row["bytes_max"] for row in self.rows("user", "list", "staff")], [9 * GIB] + [5 * GIB] * 49)
        self.assertIn("user.quota", [row["action"] for row in self.rows("audit", staff[7])])
        self.fails("nobody@b.test: there is no account", "user", "change-many", "nobody@b.test", staff[1], "--bytes", "6GiB")
        self.assertEqual(self.rows("user", "list", staff[1])[0]["bytes_max"], 6 * GIB)
        self.fails("select the accounts", "user", "change-many", "--search", "", "--lock", "--yes")


class LargeSiteInClusterTest(PeopleListCase):
    """From 1,000 accounts on, a search no longer reads all of them."""

    node_count = 3

    def test_the_index_follows_changes_and_a_failover(self) -> None:
        self.start_with_people()
        self.assertEqual(self.found("--search", "张"), [WEI])
        self.add(*(f"user{number:04}@example.test" for number in range(1100)))
        self.assertEqual(len(set(self.found("--long"))), 1106)
        self.check_follows_changes()
        settle(self.nodes).kill()
        wait_until(lambda: "jurgen@b.test" in self.node.run("user", "list", "--search", "müller", check=False).stdout,
                   "the new coordinator", 120)


if __name__ == "__main__":
    run_cluster_tests()
