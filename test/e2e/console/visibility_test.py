#!/usr/bin/env python3
"""What the API tells a role of one domain, and a user: no item, filter, count or cursor tells of what they may not see."""

import json
import os
import smtplib
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.history_test import HistoryCase, subjects_in
from console.console_case import letter
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.posthorn_node import wait_until

from cluster_nodes import PASSWORD

ANN, ART, COOK, BOSS, OTTO = "ann@a.test", "art@a.test", "cook@a.test", "boss@a.test", "otto@b.test"


class VisibilityTest(HistoryCase):
    def setUp(self) -> None:
        super().setUp()
        self.start_with(ANN, ART, COOK, BOSS, OTTO, more='[migration]\nserver = "imaps://localhost:1"\n')
        self.node.call("role.set", address=BOSS, role="admin")
        self.desk, self.deputy = (client_with_role(self, role, "--domain", "a.test") for role in ("helpdesk", "domain-admin"))
        self.ann = self.log_in(ANN)

    def write(self, subject: str, login: str, *recipients: str, sender: str = "") -> None:
        """The header names only the first recipient."""
        with smtplib.SMTP(self.node.ip, self.node.ports["submission"], "laptop.home.test", 60) as client:
            client.login(login, PASSWORD)
            client.send_message(letter(subject, sender or login, recipients[0]), to_addrs=recipients)
        self.await_traced(subject)

    def pages(self, client: ApiClient, route: str, rows: str, member: str, **arguments: Any) -> list[list[str]]:
        """One member of the rows of each page, with one row on a page."""
        pages = [client.call("GET", route, arguments | {"limit": 1})]
        while "next" in pages[-1]:
            pages.append(client.call("GET", route, arguments | {"limit": 1, "after": pages[-1]["next"]}))
        return [[row[member] for row in page[rows]] for page in pages]

    def test_a_trace_is_found_only_by_what_it_shows(self) -> None:
        def found(client: ApiClient, **filters: str) -> set[str]:
            return subjects_in(client.call("GET", "/trace", filters))
        self.node.call("list.add", address="board@b.test", members=[OTTO, "guest@far.test"], owner=OTTO)
        self.node.call("list.add", address="crew@b.test", members=[ANN])
        self.write("Contract", ART, ANN, COOK, BOSS, "lawyer@far.test")
        self.write("Question", ANN, "board@b.test")
        self.write("Roster", OTTO, "crew@b.test")
        for hidden in (COOK, "lawyer@far.test", "@far.test", OTTO, "guest@far.test"):
            self.assertEqual(self.ann.call("GET", "/trace", {"to": hidden, "limit": 1}), {"mails": [], "more": False}, hidden)
        self.assertEqual(found(self.ann, address=COOK, to=ANN), set())
        self.assertEqual(found(self.ann, **{"from": OTTO}), {"Roster"})
        self.assertEqual(found(self.ann, to=ANN), {"Contract", "Roster"})
        self.assertEqual(found(self.ann, to="@b.test"), {"Question", "Roster"})
        self.assertEqual(found(self.log_in(ART), to="lawyer@far.test"), {"Contract"})
        self.assertEqual(found(self.desk, address=ANN, to="@b.test"), {"Question"})
        self.assertNotIn("crew@", json.dumps(self.desk.call("GET", "/trace", {"address": ANN})))

        self.write("Salaries", OTTO, ANN, BOSS)
        self.assertEqual(found(self.desk, to=BOSS), {"Contract"})
        self.assertNotIn("laptop", json.dumps(self.ann.call("GET", "/trace", {"subject": "Salaries"})))
        self.assertIn("laptop", json.dumps(self.ann.call("GET", "/trace", {"subject": "Question"})))

        self.posthorn("sieve", "put", OTTO, "main", "-", "--activate", stdin=f'redirect "{ANN}";')
        self.receive("Passed on", OTTO)
        wait_until(lambda: found(self.desk, to=ANN, subject="Passed on"), "the redirect")
        self.assertNotIn(OTTO, json.dumps(self.desk.call("GET", "/trace", {"to": ANN, "subject": "Passed on"})))
        self.assertEqual(found(self.desk, address=OTTO, to=ANN, subject="Passed on"), set())
        self.assertIn(OTTO, [row.get("rule_of") for row in self.node.call("trace.find", to=ANN, subject="Passed on")["mails"]])

    def test_hidden_rows_fill_no_page_and_give_no_cursor(self) -> None:
        for subject, login in (("Secret 1", BOSS), ("First", ANN), ("Secret 2", BOSS), ("Second", ART), ("Secret 3", BOSS)):
            self.write(subject, login, "buyer@far.test")
        self.write("Secret 4", BOSS, ANN, "buyer@far.test")
        self.await_mail(ANN, "Secret 4")
        wait_until(lambda: "Secret 4" not in subjects_in(self.desk.call("GET", "/trace/queued", {"address": "@a.test"})), "its end for Ann")
        self.assertEqual(self.pages(self.desk, "/trace/queued", "mails", "subject", address="@a.test"), [["First"], ["Second"]])
        self.assertEqual(self.desk.call("GET", "/trace/queued", {"address": BOSS, "limit": 1}), {"mails": [], "more": False})

        self.receive("Salaries", BOSS)
        self.await_mail(BOSS, "Salaries")
        sizes = {row["address"]: row["bytes"] for row in self.desk.call("GET", "/accounts")["accounts"]}
        self.assertEqual((sizes[ANN] > 0, sizes[BOSS]), (True, 0))

        for account in (OTTO, ANN, BOSS, OTTO, ART, BOSS):
            self.node.call("user.kick", address=account)
        self.assertEqual(self.pages(self.deputy, "/audit", "entries", "target", text="user.kick"), [[ART], [ANN]])
        self.node.call("hold.add", name=ANN, reason="A dispute")
        self.deputy.call("DELETE", f"/accounts/{ANN}", {"purge": "true"}, 403)
        [refused] = self.deputy.call("GET", "/audit", {"text": "user.remove"})["entries"]
        self.assertEqual(("error" in refused, "hold" in json.dumps(refused)), (True, False))

        for account in ("al@a.test", "bea@a.test", "max@a.test"):
            self.node.call("migrate.add", address=account)
        self.node.call("role.set", address="bea@a.test", role="admin")
        self.assertEqual(self.pages(self.desk, "/migrations", "accounts", "address"), [["al@a.test"], ["max@a.test"]])
        self.assertEqual(self.desk.call("GET", "/migration-summary")["states"], {"waiting": 2})

        self.node.call("user.remove", address=OTTO)
        self.assertEqual(self.pages(self.deputy, "/removed-accounts", "accounts", "address"), [[]])

    def test_an_account_names_only_the_items_of_the_callers_domains(self) -> None:
        for name, domain in (("open", "a.test"), ("secret", "b.test")):
            self.node.call("alias.add", address=f"{name}.alias@{domain}", targets=[ANN, COOK])
            self.node.call("alias.add", address=f"{name}.own@{domain}", targets=[ANN])
            self.node.call("list.add", address=f"{name}.list@{domain}", members=[ANN, f"{name}.guest@far.test"], owners=[ANN])
            self.node.call("alias.add", address=f"{name}.early@{domain}", targets=["new@a.test"])
            team, person = f"{name}.team@{domain}", f"{name}.person@{domain}"
            self.node.call("team.add", address=team)
            self.node.call("acl.grant", address=team, user=ANN, rights="write")
            self.add(person)
            self.node.call("send_as.grant", address=person, user=ANN)
            self.node.call("collection.create", address=person, kind="calendar", name="plans")
            self.node.call("collection.share", address=person, kind="calendar", name="plans", user=ANN, level="read")
        self.node.call("mailbox.prepare", address=BOSS, mailbox="secret.folder")
        self.node.call("acl.grant", address=BOSS, user=ANN, folder="secret.folder", rights="read")

        def shows(answer: Any) -> tuple[bool, bool]:
            return "open." in json.dumps(answer), "secret." in json.dumps(answer)
        for route in (*(f"/accounts/{ANN}/{part}" for part in ("overview", "lists", "teams", "collections", "folders")),
                      f"/send-as?address={ANN}"):
            self.assertEqual(shows(self.desk.call("GET", route)), (True, False), route)
            self.assertEqual(shows(self.ann.call("GET", route)), (True, True), route)
        self.assertEqual(shows(self.desk.call("GET", "/send-as")), (True, False))
        self.node.call("team.add", address="secret.vault@a.test")
        self.node.call("domain.set", domain="b.test", archive="secret.vault@a.test")
        self.assertEqual(shows(self.desk.call("GET", "/teams")), (True, False))
        self.node.call("domain.set", domain="a.test", archive="secret.person@b.test")
        for route in ("/domains", "/domains/a.test", "/audit?text=domain.set", "/audit?text=secret.person"):
            self.assertNotIn("archive", json.dumps(self.deputy.call("GET", route)), route)
        own = self.ann.call("GET", f"/accounts/{ANN}/overview")
        self.assertEqual([own[kind] for kind in ("aliases", "shared_aliases", "lists")],
                         [["open.own@a.test"], ["open.alias@a.test"], ["open.list@a.test"]])
        self.assertIn("secret.own@b.test", self.log_in(BOSS).call("GET", f"/accounts/{ANN}/overview")["aliases"])

        self.node.call("alias.add", address="ring@b.test", targets=["secret.ring@b.test"])
        self.node.call("alias.add", address="secret.ring@b.test", targets=["ring@b.test"])
        added = self.deputy.call("POST", "/aliases", {"address": "open.ring@a.test", "targets": ["ring@b.test"]})
        self.assertEqual((shows(added), "deferred" in added["warnings"][0]), ((True, False), True))
        self.assertEqual(shows(self.desk.call("POST", f"/accounts/{ANN}/secure", {"dry_run": True})), (True, False))
        self.assertEqual(shows(self.deputy.call("POST", f"/accounts/{ANN}/offboard", {"dry_run": True, "remove": True})), (True, False))
        self.assertEqual(shows(self.deputy.call("POST", "/accounts", {"address": "new@a.test", "no_password": True})), (True, False))
        self.assertEqual(shows(self.deputy.call("DELETE", f"/accounts/{ANN}")), (True, False))


if __name__ == "__main__":
    run_cluster_tests()
