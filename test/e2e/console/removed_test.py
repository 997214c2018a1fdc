#!/usr/bin/env python3
"""Removing an account and bringing it back in Chromium."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL


class RemovedTest(ConsoleCase):
    def test_a_removal_is_undone_on_one_page(self) -> None:
        self.start_site()
        self.posthorn("user", "set", BOB, "--name", "Bob Baker")
        self.posthorn("role", "set", BOB, "helpdesk")
        self.posthorn("alias", "add", "sales@example.test", BOB)
        self.submit("An order", ALICE, BOB)
        self.await_mail(BOB, "An order")
        self.add(CAROL)
        self.posthorn("user", "remove", CAROL, "--yes")
        self.add(CAROL)
        self.log_in(ALICE)

        self.open_page(f"accounts/{ALICE}", "Lock")
        self.fill_dialog("Lock", {}, "Lock")
        self.see("last administrator", "dialog [role=alert]")

        self.open_page(f"accounts/{BOB}", "Bob Baker")
        self.do_dialog("Remove", {"Type the address to confirm": BOB}, "Remove")
        self.see("sales@example.test", "#warnings")
        self.press("Dismiss")
        self.open_page("removed", "Address in use")
        self.judge_sizes("removed-list")
        self.fill_dialog("Bring back", {}, None, within=CAROL)
        self.judge_sizes("removed-dialog")
        self.browser.do("key", name="Escape")
        self.do_dialog("Delete for good", {}, "Delete for good", within=CAROL)
        self.see_no_more(CAROL)

        self.do_dialog("Bring back", {}, "Bring back")
        self.see("Bob Baker", "h1")
        self.see("sales@example.test", "main")
        self.assertEqual((self.subjects_of(BOB), self.rows("user", "show", BOB)[0]["role"]), (["An order"], "helpdesk"))


if __name__ == "__main__":
    run_cluster_tests()
