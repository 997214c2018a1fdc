#!/usr/bin/env python3
"""History, quarantine and queued mail belong to an account, not to its address. An archive has what users get, and shows it to nobody."""

import json
import os
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import SiteCase, letter
from fixtures.api_client import ApiClient
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, Json
from fixtures.posthorn_node import wait_until

from cluster_nodes import PASSWORD

ANN, ART, ARCHIVE, OTTO = "ann@a.test", "art@a.test", "archive@a.test", "otto@b.test"
MARRIED = "ann.lee@a.test"
SETTINGS = "[api]\nrequests_per_second = 10000\n"


class HistoryCase(SiteCase):
    """A subject with "urgent" is quarantined, and mail for far.test stays in the queue."""

    def start_with(self, *accounts: str, more: str = "") -> None:
        self.start_site(SETTINGS + more)
        for domain in ("a.test", "b.test"):
            self.posthorn("domain", "add", domain)
        self.add(*accounts)

    def log_in(self, account: str) -> ApiClient:
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": PASSWORD})["token"])

    def queued(self, subject: str) -> Json:
        def rows() -> list[Json]:
            return [row for row in self.node.call("queue.list", subjects=True)["mails"] if row.get("subject") == subject]
        wait_until(rows, f"'{subject}' in the queue")
        return rows()[0]

    def await_traced(self, *subjects: str) -> None:
        for subject in subjects:
            wait_until(lambda: self.node.call("trace.find", subject=subject)["mails"], f"the trace of '{subject}'")

    def seen_by(self, account: str) -> dict[str, set[str]]:
        """The subjects on each page of that user."""
        client = self.log_in(account)
        return {route: subjects_in(client.call("GET", route.format(account))) for route in ("/trace", "/accounts/{}/mail", "/quarantine")}

    def give_ann_a_past(self) -> str:
        """Returns the id of her quarantined mail."""
        self.receive("Test results", ANN)
        self.receive("Urgent and private", ANN)
        self.send(letter("My claim", ANN, "lawyer@far.test"), login=ANN)
        self.await_traced("Test results", "Urgent and private", "My claim")
        return str(self.queued("Urgent and private")["id"])

    def assert_has_past(self, account: str) -> None:
        past = {"Test results", "Urgent and private", "My claim"}
        self.assertEqual(self.seen_by(account), {"/trace": past, "/accounts/{}/mail": past, "/quarantine": {"Urgent and private"}})

    def assert_has_no_past(self, mail: str) -> None:
        self.assertEqual(set().union(*self.seen_by(ANN).values()), set())
        newcomer = self.log_in(ANN)
        for method, route in (("GET", ""), ("POST", "/release"), ("DELETE", "")):
            newcomer.call(method, f"/quarantine/{mail}{route}", {"address": ANN}, 404)
        self.assertEqual(newcomer.call("GET", "/trace/queued")["mails"], [])


def subjects_in(answer: Any) -> set[str]:
    return {row.get("subject", "") for row in answer["mails"]}


class NextOwnerTest(HistoryCase):
    def test_the_next_owner_gets_nothing_and_an_undelete_brings_all_back(self) -> None:
        self.start_with(ANN)
        mail = self.give_ann_a_past()
        self.posthorn("user", "remove", ANN, "--yes")
        self.add(ANN)
        self.assert_has_no_past(mail)

        self.posthorn("queue", "release", mail)
        wait_until(lambda: "has been removed" in self.queued("Urgent and private").get("last_answer", ""), "the refusal")
        self.receive("Welcome", ANN)
        self.await_subjects(ANN, "Welcome")

        self.posthorn("user", "undelete", ANN, "--to", MARRIED)
        self.assertEqual(self.seen_by(MARRIED)["/trace"], {"Test results", "Urgent and private", "My claim"})
        self.posthorn("queue", "release", mail)
        self.await_subjects(MARRIED, "Test results", "Urgent and private")
        self.await_subjects(ANN, "Welcome")


class NextOwnerInClusterTest(NextOwnerTest):
    node_count = 3


class OwnerTest(HistoryCase):
    def test_a_renamed_account_keeps_its_past_and_an_erasure_finds_it(self) -> None:
        self.start_with(ANN)
        self.posthorn("sieve", "put", ANN, "main", "-", "--activate", stdin=f'require "copy"; if header :contains "subject" "Urgent" '
                      f'{{ redirect :copy "{BOB}"; }}')
        mail = self.give_ann_a_past()
        self.posthorn("user", "rename", ANN, MARRIED)
        self.assert_has_past(MARRIED)
        self.posthorn("quarantine", "release", mail, MARRIED)
        self.await_subjects(MARRIED, "Test results", "Urgent and private")
        self.await_subjects(BOB, "Urgent and private")

        wait_until(lambda: self.node.run("alias", "remove", ANN, check=False).returncode == 0, "the end of the deliveries")
        self.add(ANN)
        self.assert_has_no_past(mail)
        self.assertIn("Test results", self.seen_by(MARRIED)["/trace"])
        self.receive("Urgent for the newcomer", ANN)
        self.await_traced("Urgent for the newcomer")
        self.posthorn("user", "erase", MARRIED, "--yes")
        self.assertEqual(self.node.call("trace.find", subject="Test results")["mails"], [])
        self.assertEqual(set(map(frozenset, self.seen_by(ANN).values())), {frozenset({"Urgent for the newcomer"})})

    def test_a_bounce_for_a_removed_sender_goes_to_the_postmaster(self) -> None:
        self.start_with(ANN)
        self.give_ann_a_past()
        self.posthorn("user", "remove", ANN, "--yes", "--purge")
        self.add(ANN)
        with open(self.node.config, "a") as config:
            config.write("[queue]\nlifetime = 1\n")
        self.posthorn("reload")
        wait_until(lambda: any("My claim" in mail.as_string() for mail in self.mails(ALICE).values()), "the bounce", 60)
        self.await_subjects(ANN)

    def test_the_author_of_a_post_does_not_see_the_archive_of_a_subscriber(self) -> None:
        self.start_with(ANN, ART, ARCHIVE, OTTO)
        self.posthorn("domain", "set", "b.test", "--archive", ARCHIVE)
        self.posthorn("list", "add", "news@a.test", "@b.test", "--list-fields")
        self.send(letter("News", ANN, "news@a.test"), login=ANN)
        wait_until(lambda: ARCHIVE in json.dumps(self.node.call("trace.find", subject="News")), "the trace of the copy")
        self.await_subjects(OTTO, "News")
        self.posthorn("list", "remove", "news@a.test")
        seen = self.log_in(ANN).call("GET", "/trace")
        self.assertEqual(subjects_in(seen), {"News"})
        self.assertNotIn(ARCHIVE, json.dumps(seen))
        self.posthorn("domain", "set", "a.test", "--archive", ART)
        self.send(letter("Direct", ANN, ARCHIVE), login=ANN)
        self.await_traced("Direct")
        self.assertEqual(subjects_in(self.log_in(ANN).call("GET", "/trace")), {"News", "Direct"})

    def test_a_help_desk_sees_only_the_accounts_that_it_may_manage(self) -> None:
        self.start_with(ANN, ART, ARCHIVE, OTTO)
        self.posthorn("domain", "set", "b.test", "--archive", ARCHIVE)
        self.posthorn("role", "set", ART, "admin")
        desk = ApiClient(self, self.posthorn("token", "add", "desk", "helpdesk", "--domain", "a.test").strip())
        for account in (ANN, ART, ARCHIVE):
            self.posthorn("app-password", "add", account, "phone")
        self.receive("Lunch", ANN)
        self.receive("Urgent lunch", ANN)
        for account in (OTTO, ART):
            self.receive("Secret", account, "board@partner.test")
            self.receive("Urgent secret", account, "board@partner.test")
            self.send(letter("Secret offer", account, "buyer@far.test"), login=account)
        wait_until(lambda: len(self.node.call("trace.find", subject="secret")["mails"]) == 6, "the traces")

        def check() -> None:
            for route, arguments in (("/trace", {"to": "@a.test"}), ("/trace", {"address": ARCHIVE}), ("/trace", {"address": ART}),
                                     ("/trace/queued", {"address": "@a.test"}), ("/quarantine", {})):
                self.assertNotRegex(json.dumps(desk.call("GET", route, arguments)), "(?i)secret|board|otto")
            self.assertEqual(subjects_in(desk.call("GET", "/trace", {"to": "@a.test", "limit": 2})), {"Lunch", "Urgent lunch"})
            self.assertEqual(desk.call("GET", "/trace", {"to": "@a.test", "subject": "secret", "limit": 1}), {"mails": [], "more": False})
            self.assertEqual(desk.call("GET", "/quarantine", {"text": "board", "limit": 1}), {"mails": []})
        check()
        desk.call("GET", f"/accounts/{ARCHIVE}/mail", status=403)
        self.posthorn("user", "rename", ARCHIVE, "vault@a.test")
        for account in (ART, ANN):
            self.posthorn("user", "remove", account, "--yes")
        check()
        owner = ApiClient(self, self.posthorn("token", "add", "owner", "domain-admin", "--domain", "a.test").strip())
        self.assertEqual([row["target"] for row in owner.call("GET", "/audit", {"text": "app_password"})["entries"]], [ANN])

    def test_the_archive_has_what_users_get(self) -> None:
        self.start_with(ANN, ART, ARCHIVE)
        self.posthorn("domain", "set", "a.test", "--archive", ARCHIVE)
        self.receive("Urgent order", f"{ANN}, {ART}")
        mail = self.queued("Urgent order")["id"]
        self.fails("no such mail in the quarantine", "quarantine", "delete", mail, ARCHIVE, "--yes")
        self.log_in(ART).call("DELETE", f"/quarantine/{mail}", {"address": ART})
        self.assertEqual([row["address"] for row in self.rows("quarantine", "list", "--text", "ORDER")], [ANN])
        self.log_in(ANN).call("POST", f"/quarantine/{mail}/release", {"address": ANN})
        self.await_mail(ARCHIVE, "Urgent order")

        def fates() -> dict[str, str]:
            return {row["address"]: row["now"] for row in self.node.call("trace.find", id=mail)["mails"][0]["recipients"]}
        wait_until(lambda: fates() == {ANN: "delivered", ART: "removed", ARCHIVE: "delivered"}, "the trace")

        self.node.call("senders.put", address=ANN, sender="pat@partner.test", opinion="bad")
        self.receive("From a blocked sender", ANN)
        self.await_mail(ANN, "From a blocked sender", "Junk")
        self.await_mail(ARCHIVE, "From a blocked sender")
        self.assertEqual(subjects_in(self.node.call("mail.find", address=ANN, state="junk")), {"From a blocked sender"})
        self.assertEqual(subjects_in(self.node.call("mail.find", address=ANN, state="delivered")), {"Urgent order"})

        self.receive("Urgent evidence", ANN)
        self.node.call("hold.add", name=ANN, reason="A dispute")
        refusal = self.log_in(ANN).send("DELETE", f"/quarantine/{self.queued('Urgent evidence')['id']}", {"address": ANN})
        self.assertEqual((refusal.status, "hold" in json.dumps(refusal.body)), (403, False))

    def test_the_queue_is_listed_by_age_and_the_audit_log_by_time(self) -> None:
        self.start_with(ANN)
        subjects = [f"Offer {number}" for number in range(7)]
        for subject in subjects:
            self.send(letter(subject, ANN, "buyer@far.test"), login=ANN)
        listed, after = [], ""
        while after is not None:
            page = self.node.call("queue.list", oldest_first=True, subjects=True, limit=3, after=after)
            listed, after = listed + [row["subject"] for row in page["mails"]], page.get("next")
        self.assertEqual(listed, subjects)

        newest = self.rows("audit", "--since", "1d", "--limit", "1")[0]
        self.assertEqual(newest["summary"], "Create up to 1000 accounts")
        second = newest["time_us"] // 1_000_000
        self.assertEqual(self.node.call("audit.list", since=second + 1)["entries"], [])
        self.assertIn(newest, self.node.call("audit.list", since=second, until=second + 1)["entries"])
        self.assertNotIn(newest, self.node.call("audit.list", until=second)["entries"])
        self.assertEqual(self.rows("audit", "--until", "1d"), [])


if __name__ == "__main__":
    run_cluster_tests()
