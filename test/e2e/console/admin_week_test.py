#!/usr/bin/env python3
"""An administrator's week in the console, in Chromium. What a step has changed is checked through SMTP and IMAP."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, letter
from console.report_mails import dmarc_mail, tls_mail
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import long_test

from cluster_nodes import CHEAP_HASH, PASSWORD

ANN, ART, EVE, ARCHIVE = (f"{name}@shop.test" for name in ("ann", "art", "eve", "archive"))
EVE_MARRIED, TEAM, STAFF = "eve.miller@shop.test", "info@shop.test", "staff@shop.test"


class AdminWeekTest(ConsoleCase):
    def test_week(self):
        self.start_site()
        self.log_in(ALICE)
        for step in (self.add_a_domain, self.import_accounts, self.make_team_list_and_alias, self.rename, self.let_somebody_leave,
                     self.undelete_a_folder, self.look_for_missing_mail, self.work_on_the_queue, self.read_reports, self.look_at_the_site,
                     self.hand_a_domain_to_its_own_administrator):
            step()

    def open_account(self, address, *tabs):
        self.go("Accounts")
        self.enter({"Name or address": address})
        wait_until(lambda: self.browser.count("tbody tr") == 1, "the search")
        self.go("Accounts", address, *tabs)

    def add_a_domain(self):
        self.go("Domains")
        self.do_dialog("Add a domain", {"Domain": "Shop.test"}, "Create")
        self.see("shop.test", "h1")
        self.see("_domainkey.shop.test")
        self.go("Overview")
        self.see("Fix the DNS records of shop.test: ")
        self.browser.do("click", selector="main a:has-text('shop.test')")
        self.see("_domainkey.shop.test")
        # What the page says is missing is entered, as at a DNS provider.
        rows = "[...document.querySelectorAll('.card > .records > li')].map((row) => row.innerText.split('\\n'))"
        for row in self.browser.evaluate(rows):
            name, kind = row[2].rstrip(")").split(" (")
            if kind in ("TXT", "MX"):
                self.dns.add(name, kind, (10, row[3].split()[1]) if kind == "MX" else row[3])
        self.press("Check again")
        for record in ("MX", "DMARC", "DKIM"):
            self.see("Correct", f".records li:has(strong:text-is('{record}'))")
        self.press("Look for its record now")
        self.see("Signs mail")

    def import_accounts(self):
        self.go("Accounts")
        rows = [f"{name}@shop.test;{PASSWORD};Jürgen {name}" for name in ("ann", "art", "eve", "archive")]

        def spreadsheet(name, lines):
            return self.file(name, "\r\n".join(["Address;Password;Name", *lines]).encode("utf-16"))
        self.fill_dialog("Import accounts", {"File": spreadsheet("wrong.csv", [*rows, "otto@unknown.test;posthorn;Otto"])}, "Import")
        self.see("Line 6: ")
        self.assertFalse(self.logs_in(ANN))
        self.enter({"File": spreadsheet("right.csv", rows)})
        self.press("Import")
        self.see("Accounts created: 4.")
        passwd = self.file("passwd", "".join(f"user{i:03}:{{SHA256-CRYPT}}{CHEAP_HASH}:1000:1000::/home\n" for i in range(200)))
        self.do_dialog("Import accounts", {"File": passwd, "Domain for names without one": "example.test"}, "Import")
        self.see("Accounts created: 200.")
        self.assertTrue(self.logs_in(ANN) and self.logs_in("user199@example.test"))
        self.do_dialog("Add an account", {"Email address": "new@shop.test", "New password": "first day", "The same again": "first day"},
                       "Create")
        self.see("new@shop.test", "h1")
        self.await_refresh()  # Sections that come late move the button.
        self.do_dialog("Edit", {"Full name": "New Colleague", "Quota in GiB": "1.5"})
        self.see("of 1.5\u00a0GiB")
        self.assertTrue(self.logs_in("new@shop.test", "first day"))

    def make_team_list_and_alias(self):
        self.go("Teams")
        self.do_dialog("Add a team", {"Address": TEAM, "Members": f"{ANN}\n{ART}"}, "Create")
        self.see(ART, "table")
        self.go("Mailing lists")
        self.do_dialog("Add a mailing list", {"Address": STAFF, "Members": f'"Lee, Ann" <{ANN}>; {EVE}'})
        self.go("Aliases")
        self.do_dialog("Add an alias", {"Address": "sales@shop.test", "Goes to": ANN})
        self.do_dialog("Edit", {"Goes to": ART}, within="sales@")
        self.go("Domains", "shop.test")
        self.do_dialog("Edit", {"Archive": ARCHIVE})
        self.assertEqual(self.receive("From outside", STAFF), 550)
        self.send(letter("To all", ANN, STAFF), login=ANN)
        self.receive("A question", TEAM)
        self.receive("An order", "sales@shop.test")
        self.await_subjects(EVE, "To all")
        self.await_subjects(ART, "An order")
        self.await_subjects(ARCHIVE, "To all", "A question", "An order")
        self.await_mail(ANN, "A question", f"Shared/{TEAM}/INBOX")

    def rename(self):
        self.open_account(EVE)
        self.do_dialog("Rename", {"New address": EVE_MARRIED}, "Rename")
        self.see(EVE_MARRIED, "h1")
        self.receive("To the old name", EVE)
        self.await_subjects(EVE_MARRIED, "To all", "To the old name")

    def let_somebody_leave(self):
        self.open_account(ART)
        self.do_dialog("Lock", {}, "Lock")
        self.see("Locked", "h1")
        self.assertFalse(self.logs_in(ART))
        self.do_dialog("Hand over", {"Colleague": ANN}, "Hand over")
        folder = self.browser.text(".toast p").split("folder ")[1].split(" of ")[0]
        self.assertEqual(self.subjects_of(ANN, f"{folder}/INBOX"), ["An order"])
        self.open_account(ART, "Out of office")
        self.enter({"Forward to": ANN, "Keep a copy here": False})
        self.press("Save forwarding")
        self.see("On", "section:has-text('Forwarding') .badge")
        self.receive("For the leaver", ART)
        self.await_mail(ANN, "For the leaver")

        def forwarded():
            self.open_account(ART, "Find mail")
            return "Forwarded" in self.browser.text(".mails li:has-text('For the leaver')")
        wait_until(forwarded, "the trace")
        self.open_account(ART)
        self.do_dialog("Remove", {"Type the address to confirm": ART, "Also overwrite its mail and its traces on all disks (erase)": True},
                       "Remove")
        wait_until(lambda: not self.node.call("user.erasures")["erasures"], "the erasure", 120)
        self.assertEqual(self.receive("Too late", ART), 550)

    def undelete_a_folder(self):
        with self.imap(ANN) as client:
            client.create("Projects")
            client.append("Projects", None, None, letter("The plan", ANN, ANN).as_bytes())
            client.delete("Projects")
        self.open_account(ANN, "Folders and sharing")
        self.press("Undelete", "Projects")
        self.see("The folder Projects is back")
        self.assertEqual(self.subjects_of(ANN, "Projects"), ["The plan"])
        self.see("None was deleted lately")

    def look_for_missing_mail(self):
        self.receive("Urgent: delivery date", ANN, "supplier@partner.test")
        self.receive("Urgent: for Bob", BOB)
        self.go("Trace")
        self.enter({"Sender": "supplier@partner.test"})
        self.see("+30 held_mail", ".timeline")
        self.go("Quarantine")
        self.press("Release", f"→ {ANN}")
        self.await_mail(ANN, "Urgent: delivery date")
        self.go("Spam filter")
        self.assertRegex(self.browser.text("tr:has-text('held_mail')"), r"held_mail\s+2\s+2 \(100%\)\s+1\s+0")

    def work_on_the_queue(self):
        for subject, sender in (("Offer of the shop", ANN), ("Offer of Bob", BOB), ("A mistake", BOB)):
            self.send(letter(subject, sender, "buyer@far.test"), login=sender)
        wait_until(lambda: any("refused" in row.get("last_answer", "") for row in self.rows("queue", "list")), "the first attempt")
        self.go("Queue")
        self.see("Connection refused")
        self.press("Hold", "Offer of Bob")
        self.see("On hold", "tr:has-text('Offer of Bob')")
        self.press("Release", "Offer of Bob")
        self.see_no_more("On hold", "table")
        self.press("Try now", "Connection refused")
        self.see("It is being tried now")
        self.do_dialog("Remove", {}, "Remove", within="A mistake")
        self.see_no_more("A mistake")
        self.press("Offer of Bob", role="link")
        for text in ("Accepted", "Put on hold", "Released by an administrator"):
            self.see(text, ".timeline")

    def read_reports(self):
        self.go("DMARC and TLS reports")
        self.see("No report has come in this period")
        sources = [("192.0.2.10", 90, "shop.test"), ("203.0.113.99", 10, "")]
        for mail in (dmarc_mail("shop.test", "1", sources), dmarc_mail("shop.test", "1", sources),
                     dmarc_mail("shop.test", "2", sources, "gzip"), dmarc_mail("shop.test", "3", sources, "xml", days_ago=10),
                     tls_mail("shop.test", 50, 3)):
            self.send(mail)
        wait_until(lambda: len(self.subjects_of(ALICE)) == 5, "the reports")
        self.enter({"Domain": "shop.test"})
        self.see("Who sends as shop.test")
        self.assertRegex(self.browser.text("main"),
                         r"(?s)192.0.2.10.*Passes.*\b270\s+0.*203.0.113.99.*Fails.*\b30\s+30.*certificate-expired")
        self.enter({"Period": "Last 7 days"})
        self.see("180", "tr:has-text('192.0.2.10')")

    def look_at_the_site(self):
        self.go("Overview")
        self.see("12 in, 4 out")
        self.go("Cluster")
        if self.node_count == 1:
            self.see("This server is a single node")
        else:
            self.assertNotIn("Coordinator", self.browser.text("tr:has-text('This node')"))
            self.do_dialog("Weight", {"Weight": "2"}, within="This node")
            wait_until(lambda: any(row["weight"] == 2 for row in self.node.ask("status")["nodes"]), "the weight")
            self.press("Add a node")
            self.see("posthorn cluster join 127.", "dialog")
            self.press("Close")
        self.go("Audit log")
        self.enter({"Search": "user.rename"})
        wait_until(lambda: self.browser.count("tbody tr") == 1, "the search")
        self.assertRegex(self.browser.text("tbody"), rf"(?s)Rename an account {EVE}.*{ALICE}")

    def hand_a_domain_to_its_own_administrator(self):
        self.open_account(ANN)
        self.do_dialog("Change role", {"Role": "Domain administrator", "Domains": "shop.test"})
        self.log_out()
        self.log_in(ANN)
        self.see("The last 24 hours of shop.test")
        self.assertRegex(self.browser.text("main"), r"\b6 in, 2 out")
        self.assertEqual(self.browser.count("#menu a[href='#/cluster']"), 0)
        for page, own in (("Overview", "shop.test"), ("Accounts", EVE_MARRIED), ("Domains", "shop.test"), ("Aliases", EVE),
                          ("Mailing lists", STAFF), ("Queue", "Offer of the shop"), ("Quarantine", "is empty"), ("Trace", "To all"),
                          ("Spam filter", "held_mail"), ("DMARC and TLS reports", "192.0.2.10"), ("Audit log", "Rename an account")):
            with self.subTest(page=page):
                self.go(page)
                self.see(own, "main")
                self.assertNotRegex(self.browser.text("main"), "bob@|Bob|user199")
                self.assertEqual(self.browser.text("[role=alert]"), "")
                self.browser.picture(f"console-domain-admin-{page.split()[0].lower()}-{self.node_count}")


@long_test
class AdminWeekInClusterTest(AdminWeekTest):
    node_count = 3


if __name__ == "__main__":
    run_cluster_tests()
