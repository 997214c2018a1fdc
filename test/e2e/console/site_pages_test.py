#!/usr/bin/env python3
"""The pages for legal holds, retention, backups, disk space, migration and settings, and the warnings shared with commands."""

import base64
import hashlib
import io
import os
import pathlib
import random
import re
import sys
import time
import unittest
import zipfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.migrate_commands_test import UNREADABLE, start_old_server
from console.console_case import ConsoleCase
from console.people_test import KEEP_DOWNLOAD
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import ROOT, message, wait_until
from storage.packing import MULTIPART, await_packed, multipart_body
from storage.space_figures import MIB, await_space, pretend_growth

SECRET = "password of the smarthost"
SETTINGS = f"""[retention]
trash_days = 30
folders = ["Lists=90"]
[migration]
server = "imaps://localhost:1"
[[next_hop]]
hop = "smtp:relay.example.org:587"
tls = "required"
username = "office"
password = "{SECRET}"
"""
READ_DOWNLOAD = "saved.arrayBuffer().then((bytes) => btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join('')))"


class SitePagesTest(ConsoleCase):
    def test_first_year_tasks(self) -> None:
        self.start_site(SETTINGS)
        self.edit(self.node, "routes = [", 'routes = ["* smtp:relay.example.org:587", ')
        self.posthorn("reload")
        self.add(CAROL)
        self.browser.window(width=1366, height=768)
        self.log_in(ALICE)
        for step in (self.see_whether_the_backup_worked, self.see_the_disk_space, self.see_the_configuration,
                     self.see_the_spf_advice, self.move_an_account_in, self.place_a_hold, self.see_a_warning_of_a_command,
                     self.search_and_export, self.move_all_accounts_in):
            step()

    def see_whether_the_backup_worked(self) -> None:
        self.see("There has never been a backup.")
        self.assertNotIn("Mail is safe", self.browser.text("main"))
        self.judge_sizes("overview-without-backup")
        self.node.stop()
        pathlib.Path(self.node.folder, "last-backup").touch()  # As a node notes a run while it is empty.
        self.node.start()
        self.go("Backups")
        self.see("The last backup worked")
        self.go("Overview")
        self.see("The last backup worked")

        self.node.stop()
        os.utime(next(pathlib.Path(self.node.folder).rglob("last-backup")), (time.time() - 2 * 86400,) * 2)
        self.node.start()
        self.go("Backups")
        self.see("Last night's backup is missing")
        self.judge_sizes("backups")

    def see_the_disk_space(self) -> None:
        mail = message("slides", "", MULTIPART).encode() + multipart_body("The slides.", random.Random(1).randbytes(3 * MIB))
        with self.imap(BOB) as client:
            client.create("Talks")
            for flags in (None, None, "(\\Deleted)"):
                client.append("Talks", flags, None, mail)
            client.select("Talks")
            client.expunge()
        await_packed(self.node)
        self.go("Disk space")
        for text in ("Not known yet", "A forecast needs three days", "Mailboxes 8.2", "Deleted 4.1", "Not started", "Documents read"):
            self.see(text, "main")
        self.judge_sizes("disk-space-at-first")
        self.do_dialog("Convert older mail", {}, "Convert")
        self.see("Converted", "tbody")

        used_bytes = await_space(self.node)["used_bytes"]
        self.node.stop()
        pretend_growth(self.node, used_bytes // 4, days=4)
        self.edit(self.node, "size_max = 0", 'size_max = "1GiB"')
        self.edit(self.node, "[retention]", "[search]\nattachments = false\n[retention]")
        self.node.start()
        self.open_page("space", "a day over the last 4 days")
        self.see("growing by itself up to 1,022")
        self.see("set search.attachments = true")
        self.assertRegex(self.browser.text(".figures"), r"(?s)Saved \(\d+%\).*MiB.*Volume full.*In [\d,]+ days")
        self.judge_sizes("disk-space")

    def see_the_configuration(self) -> None:
        self.go("Retention")
        for text in ("retention.trash_days", "30 days", "Lists: 90 days"):
            self.see(text)
        self.judge_sizes("retention")
        self.go("Settings")
        for text in ("deliver.routes", "through the smarthost smtp:relay.example.org:587", "Logs in as office"):
            self.see(text)
        self.assertEqual(self.browser.count("main input"), 0)
        self.assertNotIn(SECRET, str(client_with_role(self, "admin").call("GET", "/settings")))
        self.judge_sizes("settings")

    def see_the_spf_advice(self) -> None:
        advice = re.search(r"Mail leaves through .*?-all\.", " ".join(self.posthorn("dns").split()))
        assert advice
        self.go("Domains", "example.test")
        self.see(advice[0], ".records .warnings")
        self.judge_sizes("dns-with-smarthost")

    def move_an_account_in(self) -> None:
        self.go("Migration")
        self.do_dialog("Add accounts", {"Addresses": "dora@example.test, emil@example.test"}, "Add accounts")
        self.see("emil@example.test", "tbody")
        self.see("Waits for the first login")
        self.judge_sizes("migration")
        self.do_dialog("Finish", {}, "Finish", within="emil@example.test")
        self.see("Done", "tbody")
        self.assertEqual([row["state"] for row in self.rows("migrate", "status")], ["waiting", "done"])

    def move_all_accounts_in(self) -> None:
        old, table, master = start_old_server(self)
        old.faults, old.claimed_size = UNREADABLE, 3 * MIB
        self.edit(self.node, '[migration]\nserver = "imaps://localhost:1"\n', table + master)
        self.posthorn("reload")
        self.posthorn("user", "quota", BOB, "--bytes", "10MiB")
        self.log_out()
        self.log_in(ALICE)
        self.go("Migration")
        self.see("no user has to do anything")
        self.do_dialog("Add accounts", {"All accounts instead": True}, "Add accounts")
        self.await_migrations("checked")
        self.see("Too large for its quota", "tbody")
        self.judge_sizes("migration-dry-run")
        self.open_page(f"migration/{BOB}", "Messages that would be copied: 5")
        self.judge_sizes("migration-dry-run-of-one")
        self.go("Migration")
        self.do_dialog("Copy all now", {}, "Copy all now")
        self.await_migrations("following")
        self.see("1 left out", "tbody")
        self.judge_sizes("migration-progress")
        self.open_page(f"migration/{ALICE}", "Work, UID 2")
        self.judge_sizes("migration-report")

    def await_migrations(self, state: str) -> None:
        wait_until(lambda: list(self.node.call("migrate.summary")["states"]) == [state], f"the state {state}")
        self.go("Overview")
        self.go("Migration")

    def place_a_hold(self) -> None:
        self.go("Legal hold")
        self.see("You do not have the right to search")
        self.do_dialog("Place a hold", {"Account or domain": BOB, "Reason": "Case 17"}, "Place a hold")
        self.see("Case 17", "tbody")
        self.do_dialog("Grant the right", {"Address": CAROL, "Domains": "example.test"}, "Grant the right")
        self.see(CAROL, "tbody")
        self.judge_sizes("holds")
        self.browser.open(f"{self.url}#/accounts/{CAROL}")
        self.see("Can search", ".columns")
        self.browser.open(f"{self.url}#/accounts/{BOB}")
        self.see("Case 17")
        for subject in ("Offer for project heron", "Lunch", "<b>Contract</b> for project heron"):
            self.receive(subject, BOB)
            self.await_mail(BOB, subject)
        with self.imap(BOB) as client:
            client.select()
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()

    def see_a_warning_of_a_command(self) -> None:
        self.posthorn("user", "quota", "dora@example.test", "--mails", "1")
        self.posthorn("user", "handover", BOB, "dora@example.test")
        warning = self.warnings.splitlines()[-1].removeprefix("warning: ")
        self.assertIn("over quota", warning)
        self.do_dialog("Hand over", {"Colleague": "dora@example.test"}, "Hand over")
        self.see(warning, "#warnings")

    def search_and_export(self) -> None:
        self.log_out()
        self.log_in(CAROL)
        self.go("Legal hold")
        self.assertNotIn("Case 17", self.browser.text("main"))
        self.enter({"Accounts and domains": BOB, "Text anywhere": "heron", "Reason for the audit log": "Case 17"})
        self.press("Search")
        self.see("Messages found: 2. Accounts searched: 1.")
        self.see("<b>Contract</b>")
        self.see("Deleted from INBOX")
        self.judge_sizes("mail-search")
        self.browser.evaluate(KEEP_DOWNLOAD)
        self.press("Export all as ZIP")
        wait_until(lambda: self.browser.evaluate("'saved' in window"), "the download")
        with zipfile.ZipFile(io.BytesIO(base64.b64decode(self.browser.evaluate(READ_DOWNLOAD)))) as archive:
            downloaded = {name: archive.read(name) for name in archive.namelist()}
        folder = pathlib.Path(self.folder, "export")
        self.fails("see search.attachments", "compliance", "export", str(folder), "--account", BOB, "--text", "heron")
        self.assertIn("INCOMPLETE.txt", downloaded, "an earlier step has switched the search of documents off")
        self.assertEqual(downloaded, {path.name: path.read_bytes() for path in folder.iterdir()})
        self.assertIn(hashlib.sha256(downloaded["manifest.csv"]).hexdigest().encode(), downloaded["SHA256SUMS"])
        self.assertEqual([row["action"] for row in self.rows("audit") if row["actor"] == CAROL and "heron" in row["details"]],
                         ["compliance.export", "compliance.search"])


class WarningsTest(unittest.TestCase):
    def test_no_command_words_a_warning_of_its_own(self) -> None:
        """The console cannot show such a warning. Put it into the result, or into src/admin/operations/result_warnings.cc."""
        # The console reads no alias files, its dialog for finishing all migrations has the second one, and it leaves out no account.
        allowed = "warning: line {}", "warning: nothing is fetched for accounts that have no migration", "warning: the postmaster's"
        worded = [f"{path.name}: {line.strip()}" for path in pathlib.Path(ROOT, "src/app/cli").rglob("*.cc")
                  if path.parent.name != "setup" and not path.name.endswith("_test.cc")
                  for line in path.read_text().splitlines()
                  if re.search(r'"warning: [^"]', line) and not any(text in line for text in allowed)]
        self.assertEqual(worded, [])


if __name__ == "__main__":
    run_cluster_tests()
