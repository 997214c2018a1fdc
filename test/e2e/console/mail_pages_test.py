#!/usr/bin/env python3
"""The quarantine, the search for a mail and the audit log, in Chromium."""

import datetime
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, letter
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until

LONG_SUBJECT = "Urgent: " + "you have been chosen, act now " * 15


class MailPagesTest(ConsoleCase):
    def await_rows(self, selector: str, count: int) -> None:
        wait_until(lambda: not self.browser.count(".loading") and self.browser.count(selector) == count, f"{count} of {selector}", 60)

    def fill_mailbox(self) -> None:
        for subject in ("Minutes of Monday", "You won the lottery", "Urgent: delivery date", LONG_SUBJECT):
            self.receive(subject, BOB)
        invoice = letter("Urgent: invoice", "Billing <billing@partner.test>", BOB)
        invoice.add_attachment(b"MZ" + bytes(200), maintype="application", subtype="octet-stream", filename="invoice.exe")
        self.send(invoice)
        self.send(letter("Our offer", BOB, "buyer@far.test"), login=BOB)

    def look_through_the_own_quarantine(self) -> None:
        self.go("Quarantined mail")
        self.await_rows("tbody tr", 3)
        self.see("May be dangerous", "tr:has-text('invoice')")
        self.assertEqual(self.browser.count("main .badge"), 1)
        self.assertEqual(self.browser.count("main .primary"), 0)
        self.assertLess(self.browser.evaluate("Math.max(...[...document.querySelectorAll('.subject')].map((s) => s.offsetHeight))"), 60)
        self.judge_sizes("mail-pages-quarantine")
        self.fill_dialog("Release", {}, "Cancel", within="invoice")
        self.do_dialog("Delete", {}, "Delete", within="invoice")
        self.await_rows("tbody tr", 2)
        self.enter({"Sender or subject": "delivery"})
        self.await_rows("tbody tr", 1)
        self.press("Release", "delivery date")
        self.await_mail(BOB, "Urgent: delivery date")

    def filter_by_state(self) -> None:
        self.go("Where is my mail?")
        self.judge_sizes("mail-pages-where")
        for state, subject in (("In Junk", "lottery"), ("Quarantined", "chosen"), ("Deleted", "invoice"), ("Sent", "Our offer")):
            self.enter({"State": state})
            self.await_rows(".mails > li", 1)
            self.see(subject, ".mails")

    def see_one_name_for_the_state(self) -> None:
        self.posthorn("queue", "hold", "--sender", BOB)
        self.posthorn("user", "quota", ALICE, "--bytes", "1")
        self.posthorn("domain", "set", ALICE.partition("@")[2], "--archive", ALICE)
        self.receive("For the record", BOB)
        wait_until(lambda: self.rows("queue", "list", "--hold", "failed_archive_copy"), "the failed copy")
        self.go("Queue")
        for state, subject in (("Quarantined", "chosen"), ("On hold", "Our offer"), ("Archive copy failed", "For the record")):
            self.see(state, f"tr:has-text('{subject}')")
        self.assertNotIn("Remove", self.browser.text("tr:has-text('For the record')"))
        self.judge_sizes("mail-pages-queue")
        self.enter({"State": "Quarantined"})
        self.see_no_more("For the record")
        self.browser.do("click", selector="tr:has-text('chosen') a")
        self.see("Quarantined", ".timeline")
        self.assertNotIn("On hold", self.browser.text("main"))

    def find_out_who_has_changed_what(self) -> None:
        self.posthorn("user", "quota", BOB, "--bytes", "2GiB")
        self.go("Audit log")
        self.see(BOB, "tr:has-text('Delete a quarantined mail')")
        self.browser.do("click", selector="summary:has-text('Change a quota')")
        self.see("Storage limit", "details[open]")
        self.assertNotIn("{", self.browser.text("tbody"))
        self.judge_sizes("mail-pages-audit")
        today = datetime.date.today()
        self.enter({"Last day": str(today - datetime.timedelta(days=3))})
        self.see("Nothing matches")
        self.enter({"First day": str(today - datetime.timedelta(days=2)), "Last day": str(today + datetime.timedelta(days=2))})
        self.see("Change a quota")

    def test_a_user_and_an_administrator_look_for_mail_and_changes(self) -> None:
        self.start_site()
        self.fill_mailbox()
        self.log_in(BOB)
        self.look_through_the_own_quarantine()
        self.filter_by_state()
        self.log_out()
        self.log_in(ALICE)
        self.see_one_name_for_the_state()
        self.find_out_who_has_changed_what()


if __name__ == "__main__":
    run_cluster_tests()
