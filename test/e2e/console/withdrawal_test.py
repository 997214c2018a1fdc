#!/usr/bin/env python3
"""An administrator withdraws a message in the console, starting from its trace, and puts it back."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, letter
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL

SUBJECT = "Salary review 2027"


class WithdrawalTest(ConsoleCase):
    def test_from_the_trace_to_the_undo(self) -> None:
        self.start_site()
        self.add(CAROL, "dave@example.test")
        self.send(letter(SUBJECT, BOB, f"{CAROL}, dave@example.test, pat@far.test"), login=BOB)
        self.send(letter(SUBJECT, BOB, ALICE), login=BOB)
        for account in (CAROL, "dave@example.test", ALICE):
            self.await_mail(account, SUBJECT)
        self.log_in(ALICE)
        self.go("Trace")
        self.enter({"Recipient": CAROL})
        self.see("logged in as", ".timelines details[open]")
        self.press("Withdraw…")
        self.see("In the queue")
        self.assertNotIn(ALICE, self.browser.text("main"))
        self.enter({"Reason": "Sent to the wrong list"})
        self.browser.do("click", selector="main input[type=checkbox] >> nth=0")
        self.see(ALICE, "main")
        self.judge_sizes("withdrawal-preview")
        self.press("Withdraw")
        self.see("3 from folders, 1 from the queue")
        self.see(CAROL, "main table")
        self.judge_sizes("withdrawal")
        self.assertEqual(self.subjects_of(CAROL), [])

        self.go("Trace")
        self.see("Withdrawn", ".timelines")
        self.judge_sizes("withdrawal-trace")
        self.go("Withdrawn mail")
        self.judge_sizes("withdrawals")
        self.browser.do("click", selector=f'main a:has-text("{SUBJECT}")')
        self.see("Sent to the wrong list")
        self.do_dialog("Put back", {}, "Put back")
        self.see("Put back", ".facts")
        self.assertEqual(self.subjects_of(CAROL), [SUBJECT])


if __name__ == "__main__":
    run_cluster_tests()
