#!/usr/bin/env python3
"""Legal holds, and the search across mailboxes with its right and its export."""

import base64
import concurrent.futures
import csv
import imaplib
import os
import pathlib
import poplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import spam
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.full_volume import noise
from fixtures.organisation import ALICE, BOB, Json, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until

from cluster_nodes import PASSWORD, settle, settled_server

ANN, ART, OTTO, COUNSEL = "ann@a.test", "art@a.test", "otto@b.test", "counsel@b.test"
SETTINGS = "[undelete]\nkeep_days = {days}\n[filter]\nheld_at = 8\n[api]\nrequests_per_second = 10000\n"
SEARCH = f"/accounts/{COUNSEL}/compliance/search"
LINE = b"x" * 78 + b"\r\n"


class HoldCase(OrganisationCase):
    def start_site(self, days: int = 0, volume_size: str = "512MiB") -> None:
        self.start(more=SETTINGS.format(days=days), volume_size=volume_size)
        for domain in ("a.test", "b.test"):
            self.posthorn("domain", "add", domain)
        self.add(ANN, ART, OTTO, COUNSEL)

    def hold(self, name: str) -> None:
        self.posthorn("hold", "add", name, "--reason", "Case 17")

    def lift(self, name: str) -> None:
        self.posthorn("hold", "lift", name, "--reason", "Case closed")

    def put(self, account: str, subject: str, rest: bytes = b"\r\n", *, is_deleted: bool = False, date: str | None = None) -> None:
        """`rest` follows the subject: more fields, an empty line and the body."""
        with self.imap(account) as client:
            mail = f"Subject: {subject}\r\n".encode() + rest
            self.assertEqual(client.append("INBOX", "(\\Deleted)" if is_deleted else "", date or "", mail)[0], "OK")
            client.select()
            client.expunge()

    def found(self, *query: str) -> list[str]:
        return sorted(row["subject"] for row in self.rows("compliance", "search", *query))

    def expire_deleted_mail(self) -> None:
        """A reload that changes a key of retention starts a round at once."""
        self.edit(self.node, "keep_days = 14", "keep_days = 0")
        self.posthorn("reload")
        wait_until(lambda: self.node.call("storage.show", count=True)["nodes"][0]["deleted_bytes"] == 0, "the expiry")


class HoldTest(HoldCase):
    def test_whatever_a_held_user_deletes_stays_and_the_user_sees_nothing_of_it(self) -> None:
        self.start_site()
        self.hold(ANN)
        for account in (ANN, ART):
            self.posthorn("sieve", "put", account, "main", self.file("script", 'if header :is "subject" "discarded" { discard; }'))
            self.posthorn("sieve", "activate", account, "main")
            self.deliver("discarded", account)
            self.put(account, "expunged", is_deleted=True)
            self.put(account, "downloaded")
            pop = poplib.POP3(self.node.ip, self.node.ports["pop3"], 60)
            pop.user(account)
            pop.pass_(PASSWORD)
            pop.dele(1)
            pop.quit()
            with self.imap(account) as client:
                client.create("Old")
                client.append("Old", "", "", b"Subject: in a folder\r\n\r\n")
                client.delete("Old")
        wait_until(lambda: queue_is_empty(self.node), "the scripts")
        self.assertEqual(self.found("--account", ANN), ["discarded", "downloaded", "expunged", "in a folder"])
        self.assertEqual(self.found("--account", ART), [])

        ann = client_with_role(self, "user", "--account", ANN)
        self.assertEqual(ann.call("GET", f"/accounts/{ANN}/deleted"), {"items": [], "mails": 0, "bytes": 0})
        ann.call("POST", f"/accounts/{ANN}/undelete", {"ids": [2]}, status=404)
        ann.call("GET", "/holds", status=403)
        deputy = client_with_role(self, "domain-admin", "--domain", "a.test")
        deputy.call("POST", f"/holds/{ANN}/lift", {"reason": "mine"}, status=403)
        self.assertEqual([row for row in deputy.call("GET", "/audit")["entries"] if row["action"].startswith(("hold.", "compliance."))], [])

        self.assertNotIn("hold", deputy.call("POST", f"/accounts/{ANN}/erase", {}, status=403)["detail"])
        self.fails("legal hold", "user", "erase", ANN, "--yes")
        self.fails("legal hold", "user", "remove", ANN, "--purge", "--yes")
        self.fails("under a hold already", "hold", "add", ANN, "--reason", "Another case")
        self.fails("give a reason", "hold", "lift", ANN, "--reason", " ")
        self.fails("no account", "hold", "add", "nobody@a.test", "--reason", "Case 17")
        self.fails("no domain", "hold", "add", "c.test", "--reason", "Case 17")

    def test_a_hold_outlasts_expiry_renames_and_removal(self) -> None:
        self.start_site(days=14)
        for account in (ANN, ART, OTTO):
            self.put(account, account, is_deleted=True)
        self.deliver("", ANN, sender=ALICE, text=spam("offer", "From: alice@example.test\r\n"))
        wait_until(lambda: self.rows("quarantine", "list"), "the quarantine")
        (quarantined,) = self.rows("quarantine", "list")
        self.posthorn("user", "remove", ART, "--yes")
        self.hold("a.test")
        own = client_with_role(self, "domain-admin", "--domain", "a.test")
        listings = own.call("GET", "/removed-accounts")["accounts"], self.rows("user", "removed")
        self.assertEqual(["expires" in rows[0] for rows in listings], [True, False], "a domain's administrator sees no hold")
        self.posthorn("user", "rename", ANN, "ann@b.test")
        self.assertEqual([row["name"] for row in self.rows("hold", "list", "ann@b.test")], ["a.test"])
        self.expire_deleted_mail()
        self.assertEqual([(row["address"], row["is_of_removed_account"]) for row in self.rows("compliance", "search")],
                         [("ann@b.test", False), (ART, True)])
        self.assertEqual(own.call("GET", "/removed-accounts")["accounts"], [])
        own.call("POST", f"/removed-accounts/{ART}/undelete", status=404)

        self.fails("legal hold", "queue", "remove", quarantined["id"], "--yes")
        self.posthorn("queue", "remove", "--all", "--yes")
        self.assertIn("legal hold is not removed", self.warnings)
        self.fails("legal hold", "user", "erase", "ann@b.test", "--yes")
        self.fails("legal hold", "user", "erase", ART, "--removed", "--yes")
        self.fails("legal hold", "user", "purge", ART, "--yes")
        self.posthorn("user", "undelete", ART, "--to", "art@b.test")
        self.fails("legal hold", "user", "erase", "art@b.test", "--yes")
        self.posthorn("domain", "add", "c.test")
        self.hold("c.test")
        self.fails("legal hold", "domain", "remove", "c.test")

        self.lift("a.test")
        self.posthorn("queue", "remove", quarantined["id"], "--yes")
        self.edit(self.node, "keep_days = 0", "keep_days = 14")
        self.posthorn("reload")
        self.expire_deleted_mail()
        self.assertEqual(self.found(), [])

    def test_a_hold_stays_with_its_account_and_not_with_the_address(self) -> None:
        self.start_site()
        self.put(ANN, "of the first")
        self.hold(ANN)
        self.posthorn("user", "remove", ANN, "--yes")
        self.add(ANN)
        self.put(ANN, "of the second", is_deleted=True)
        self.assertEqual([(row["name"], row["kind"]) for row in self.rows("hold", "list")], [(ANN, "removed_account")])
        self.assertEqual((self.rows("hold", "list", ANN), self.found("--account", ANN)), ([], ["of the first"]))
        self.hold(ANN)
        self.assertIn("a removed account had this address too", self.warnings)
        self.fails("give an id", "hold", "lift", ANN, "--reason", "Case closed")
        for row in self.rows("hold", "list"):
            self.lift(row["id"])
        self.assertEqual(self.rows("hold", "list"), [])
        self.check_a_refused_erasure_leaves_nothing_to_run()
        self.check_a_rescue_has_the_held_deleted_mail()

    def check_a_refused_erasure_leaves_nothing_to_run(self) -> None:
        accounts = [f"racer{number}@b.test" for number in range(8)]
        self.add(*accounts)
        for account in accounts:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                erasure = pool.submit(self.node.call, "user.erase", address=account)
                hold = pool.submit(self.node.call, "hold.add", name=account, reason="Case 17")
            if hold.exception() is None:
                self.assertIsNotNone(erasure.exception())
                self.assertNotIn(account, [row["address"] for row in self.node.call("user.erasures")["erasures"]])

    def check_a_rescue_has_the_held_deleted_mail(self) -> None:
        self.hold(OTTO)
        self.put(OTTO, "only the hold keeps this", is_deleted=True)
        self.node.stop()
        rescued = os.path.join(self.folder, "rescued")
        self.node.run("mffs", "rescue", os.path.join(self.node.folder, "volume.mffs"), rescued)
        self.assertTrue(self.files_with(["only the hold keeps this"], rescued))

    def test_held_mail_does_not_yield_to_a_full_volume_and_status_says_so(self) -> None:
        self.start_site(days=14, volume_size="64MiB")
        self.hold(ANN)
        self.put(ART, "not held", is_deleted=True)
        count = 0

        def is_reported() -> bool:
            return any(row["key"] == "hold" for row in self.node.call("status")["warnings"])
        with self.imap(ANN) as client:
            client.select()
            while not is_reported():
                try:
                    if client.append("INBOX", "(\\Deleted)", "", b"Subject: large\r\n\r\n" + noise(480_000))[0] != "OK":
                        break
                except imaplib.IMAP4.error:
                    break
                count += 1
                client.expunge()
        wait_until(is_reported, "the warning", 60)
        self.assertEqual(self.found("--domain", "a.test"), ["large"] * count + ["not held"])
        self.posthorn("undelete", "purge", "--older-than", "0", "--yes")
        wait_until(lambda: not self.found("--account", ART), "the purge", 60)
        self.assertEqual(self.found("--domain", "a.test"), ["large"] * count)
        self.lift(ANN)
        self.posthorn("undelete", "purge", "--older-than", "0", "--yes")
        wait_until(lambda: not is_reported() and not self.found("--domain", "a.test"), "room", 60)


class SearchTest(HoldCase):
    def log_in(self, account: str) -> ApiClient:
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": PASSWORD})["token"])

    def audited(self, action: str) -> list[Json]:
        return [row for row in self.rows("audit") if row["action"] == action]

    def test_each_criterion_finds_stored_and_deleted_mail_and_the_export_is_exact(self) -> None:
        self.start_site(days=14)
        large = b"From: Pat <pat@partner.test>\r\nCc: carol@far.test\r\n\r\n" + LINE * 8000 + b"project heron\r\n"
        encoded = b"Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n"
        encoded += base64.b64encode("Grüße".encode())
        for account, is_deleted in ((ANN, False), (OTTO, True)):
            self.put(account, "=large", large, is_deleted=is_deleted, date='"01-Mar-2020 23:59:00 +0000"')
            self.put(account, "encoded", encoded, is_deleted=is_deleted)
        for query, subject in ((("--from", "PAT@partner"), "=large"), (("--to", "carol@"), "=large"), (("--subject", "enc"), "encoded"),
                               (("--text", "heron"), "=large"), (("--text", "grüße"), "encoded"), (("--since", "2020-03-02"), "encoded"),
                               (("--since", "2020-03-01", "--until", "2020-03-01"), "=large")):
            self.assertEqual(self.found(*query), [subject] * 2, query)
        self.assertEqual(self.found("--from", "pat", "--subject", "enc"), [])
        self.assertEqual(len(self.found("--domain", "a.test", "--account", ANN)), 2)
        self.fails("not a day", "compliance", "search", "--since", "2020-02-30")
        self.fails("no account nobody@a.test", "compliance", "search", "--account", "nobody@a.test")

        with self.imap(ART) as client:
            client.append("INBOX", "", "", b"Subject: many\r\n\r\n")
            client.select()
            for _ in range(10):
                client.copy("1:*", "INBOX")
                client.noop()
            client.store("1:150", "+FLAGS.SILENT", "\\Deleted")
            client.expunge()
        self.assertEqual(len(self.found("--subject", "many")), 1024)

        folder = pathlib.Path(self.folder, "export")
        self.posthorn("compliance", "export", str(folder), "--text", "heron", "--reason", "Case 17")
        subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=folder, check=True)
        manifest = list(csv.DictReader((folder / "manifest.csv").read_text().splitlines()))
        self.assertEqual([(row["account"], row["deleted"], row["subject"], row["complete"]) for row in manifest],
                         [(ANN, "no", "'=large", "yes"), (OTTO, "yes", "'=large", "yes")])
        self.assertEqual({(folder / row["file"]).read_bytes() for row in manifest}, {b"Subject: =large\r\n" + large})
        self.assertEqual([row["details"] for row in self.audited("compliance.export")], ['{"text":"heron","reason":"Case 17"}'])
        self.fails("not empty", "compliance", "export", str(folder))

    def test_it_needs_a_right_of_its_own_which_ends_with_lock_demotion_and_removal(self) -> None:
        self.start_site(days=14)
        self.posthorn("role", "set", COUNSEL, "admin")
        self.posthorn("role", "set", BOB, "admin")
        with self.imap(ANN) as client:
            client.append("INBOX", "", "", b"Subject: many\r\n\r\n")
            client.select()
            for _ in range(7):
                client.copy("1:*", "INBOX")
                client.noop()
        self.put(OTTO, "other domain")
        counsel = self.log_in(COUNSEL)
        counsel.call("POST", SEARCH, {"text": "refused"}, status=403)
        self.assertIn("lacks the right", self.audited("compliance.search")[0]["error"])

        self.posthorn("compliance", "grant", COUNSEL, "--domain", "a.test")
        self.assertEqual([row["target"] for row in self.audited("compliance.grant")], [COUNSEL])
        for other in (client_with_role(self, "admin"), client_with_role(self, "user", "--account", COUNSEL), self.log_in(BOB)):
            other.call("POST", SEARCH, {}, status=403)
        for query in ({"domains": ["b.test"]}, {"accounts": [OTTO]}):
            counsel.call("POST", SEARCH, query, status=403)
        self.posthorn("domain", "rename", "a.test", "c.test", "--yes")
        first = counsel.call("POST", SEARCH, {"subject": "m"})
        self.assertEqual((first["accounts"], self.audited("compliance.search")[0]["details"]), (2, '{"subject":"m"}'))
        # Only the first page is audited, so a later one must not serve another query or an export.
        counsel.call("POST", SEARCH, {"subject": "other", "after": first["next"]}, status=400)
        counsel.call("POST", SEARCH.replace("search", "export"), {"subject": "m", "after": first["next"]}, status=400)
        counsel.call("POST", SEARCH, {"subject": "m", "after": first["next"]})
        self.posthorn("domain", "set", "b.test", "--archive", "ann@c.test")
        self.posthorn("user", "spread-archive", "ann@c.test", "--yes")
        self.deliver("in a shard", OTTO)
        wait_until(lambda: self.found("--account", "ann@c.test", "--subject", "in a shard"), "the archive's copy")
        of_archive = counsel.call("POST", SEARCH, {"accounts": ["ann@c.test"]})
        self.assertEqual((of_archive["mails"], of_archive.get("next")), ([], None))
        self.assertIn("is an archive", of_archive["warnings"][0])
        self.posthorn("role", "set", COUNSEL, "user")
        counsel.call("POST", SEARCH, {"subject": "m", "after": first["next"]}, status=403)

        self.posthorn("compliance", "grant", COUNSEL)
        self.log_in(COUNSEL).call("POST", SEARCH, {"accounts": [OTTO]})
        # Whoever may set this password could use the right.
        client_with_role(self, "helpdesk").call("PUT", f"/accounts/{COUNSEL}/password", {"password": "taken over"}, status=403)
        for end, undo in ((("lock",), "unlock"), (("remove", "--yes"), "undelete")):
            self.posthorn("compliance", "grant", COUNSEL)
            self.posthorn("user", *end, COUNSEL)
            self.posthorn("user", undo, COUNSEL)
            self.assertEqual(self.rows("compliance", "rights"), [], end)


class ClusterTest(HoldCase):
    node_count = 3

    def test_a_large_mail_that_a_held_user_sends_through_any_node_is_kept_once(self) -> None:
        self.start_site()
        self.hold(ANN)
        for node in self.nodes:
            self.node = node
            text = f"From: {ANN}\r\nSubject: at {node.number}\r\n\r\n{LINE.decode() * 20_000}The end.\r\n"
            self.assertEqual(self.deliver("", OTTO, sender=ANN, login=ANN, text=text), 250)
        self.assertEqual(self.found("--account", ANN, "--to", OTTO, "--text", "The end."), ["at 1", "at 2", "at 3"])

    def test_a_hold_and_a_search_survive_the_coordinator(self) -> None:
        self.start_site()
        self.hold("a.test")
        self.put(ANN, "before", b"\r\n" + LINE * 5000, is_deleted=True)
        first = self.node.call("compliance.export", accounts=[ANN])
        coordinator = settled_server(self.nodes)
        others = self.without(self.nodes, coordinator)
        self.kill(coordinator, others)
        wait_until(lambda: self.node.run("hold", "add", OTTO, "--reason", "Case 18", check=False).returncode == 0, "the failover", 120)
        # An erasure waits for the node that is down, and then for the hold.
        self.posthorn("user", "erase", BOB, "--yes", "--no-wait")
        self.hold("example.test")
        coordinator.start()
        settle(self.nodes)
        wait_until(lambda: "legal hold" in coordinator.call("node.erasure")["trouble"], "the erasure to stop", 60)
        self.assertIn(coordinator.number, self.node.call("user.erasures")["erasures"][0]["waits_for"])

        pages = [first]
        while "next" in pages[-1]:
            pages.append(self.node.call("compliance.export", accounts=[ANN], after=pages[-1]["next"]))
        exported = b"".join(base64.b64decode(piece["base64"]) for page in pages for piece in page["pieces"])
        self.assertEqual(exported, b"Subject: before\r\n\r\n" + LINE * 5000)
        for account in (ANN, OTTO):
            self.put(account, account, is_deleted=True)
        self.assertEqual(self.found(), [ANN, "before", OTTO])
        # What a node without a replica of the account asks the others.
        otto = next(row["id"] for row in self.rows("hold", "list") if row["name"] == OTTO)
        self.assertEqual(base64.b64decode(self.node.call("node.read_deleted", account=otto, number=1, offset=9)["base64"]),
                         f"{OTTO}\r\n\r\n".encode())


if __name__ == "__main__":
    run_cluster_tests()
