"""The period for adding a second factor, and invitations for many users in Chromium."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB

from cluster_nodes import PASSWORD

REMINDER = "requires a second factor by"


class LoginPolicyTest(ConsoleCase):
    def test_an_administrator_invites_newcomers_and_meets_the_deadline(self) -> None:
        self.start_site()
        self.posthorn("policy", "set", "--second-factor", "everybody", "--enrolment-days", "14")
        self.log_in(ALICE)
        for task in (self.invite_after_an_import, self.invite_a_selection, self.meet_the_deadline):
            task()

    def invite_after_an_import(self) -> None:
        self.go("Accounts")
        people = f"address,recovery address\ndana@example.test,dana@far.test\nerik@example.test,\nfay@example.test,{BOB}\n"
        self.fill_dialog("Import accounts", {"File": self.file("people.csv", people)}, "Import")
        self.see("Accounts created: 3.", "dialog")
        self.judge_sizes("invite-imported")
        self.press("Invite")
        self.see("Mailed: 1. To hand over: 1. Skipped: 0. Failed: 1.", "dialog")
        self.judge_sizes("invite-results")
        self.press("Close")

    def invite_a_selection(self) -> None:
        self.see("fay@example.test", "tbody")
        self.see("Due by", "tbody")
        self.press("Select all")
        self.see("Selected accounts: 5")
        self.judge_sizes("people-with-deadlines")
        self.press("Invite users")
        self.see("Selected accounts: 4. Your own account is left out.", "dialog")
        self.press("Invite")
        self.see("Mailed: 0. To hand over: 1. Skipped: 3. Failed: 0.", "dialog")
        self.press("Close")

    def meet_the_deadline(self) -> None:
        self.browser.open(self.url.replace("/console/", "/mail/"))
        self.see(REMINDER)
        self.browser.picture("webmail-enrol-banner")
        self.press("Add a second factor", role="link")
        self.see("Due by", "main")
        self.settle()
        self.fill_dialog("Add an authenticator app", {"Your current password": PASSWORD}, "Continue")
        self.see("Scan this code", "dialog")
        self.enter({"Code from your authenticator app": totp(self.browser.text("dialog code"))})
        self.press("Verify")
        self.see_no_more(REMINDER)
        self.see("Keep these in a safe place", "dialog")


if __name__ == "__main__":
    run_cluster_tests()
