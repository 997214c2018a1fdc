#!/usr/bin/env python3
"""The console's guided steps, tokens and app passwords."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, letter
from fixtures.api_client import ApiClient
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until

from cluster_nodes import PASSWORD

DAVE = "dave@example.test"
ROOM_BELOW_CURRENT_PAGE = ("document.querySelector('.me').getBoundingClientRect().top"
                           " - document.querySelector('#menu [aria-current]').getBoundingClientRect().bottom")


class AccessPagesTest(ConsoleCase):
    def begin_step(self, account: str, step: str) -> None:
        self.browser.open(f"{self.url}#/accounts/{account}")
        self.see(account, "main")
        self.await_refresh()  # Sections that come late move the link.
        self.press(step, role="link")
        self.see("Show what will happen")

    def test_an_administrator_ends_access(self) -> None:
        self.start_site()
        self.add(CAROL, DAVE)
        self.log_in(ALICE)
        for part in (self.tokens, self.app_passwords, self.lost_second_factor, self.stolen_account, self.leaver,
                     self.kept_leaver):
            part()

    def tokens(self) -> None:
        self.posthorn("token", "add", "monitoring", "helpdesk", "--days", "90")
        self.go("Tokens")
        self.fill_dialog("Create a token", {"Name of the program": "provisioning", "Role": "Administrator"}, "Create")
        self.see("shown only now", "dialog")
        program = ApiClient(self, self.browser.text("dialog code"))
        self.press("Close")
        program.call("POST", "/tokens", {"name": "sync", "role": "domain-admin", "domains": ["example.test"]})
        self.go("Overview")
        self.go("Tokens")
        self.see("by the token provisioning")
        self.see(ALICE, "main table")
        self.judge_sizes("access-tokens")
        wait_until(lambda: self.browser.evaluate(ROOM_BELOW_CURRENT_PAGE) > 10, "the menu to show the current page")
        self.browser.do("click", selector="tr:has(td:first-child :text-is('provisioning')) button")
        self.see("Revoke provisioning?", "dialog")
        self.press("Revoke")
        self.see("still work: sync", "#warnings")
        self.press("Dismiss")
        program.call("GET", "/me", status=401)

    def app_passwords(self) -> None:
        self.assertFalse(self.logs_in(ALICE, "guess"))
        self.posthorn("token", "add", "script", "user", "--account", ALICE)
        self.browser.open(f"{self.url}#/security")
        self.see("Failed logins")
        fields = {"Name of the device": "Support", "Downloading mail (POP3)": False, "Logging in as other users, as an administrator": True}
        self.fill_dialog("Create an app password", fields | {"Your current password": "not it"}, "Create")
        self.see("wrong", "dialog [role=alert]")
        self.enter({"Your current password": PASSWORD})
        self.judge_sizes("access-app-password")
        self.press("Create")
        self.see("shown only now", "dialog")
        self.assertTrue(self.logs_in(f"{BOB}*{ALICE}", self.browser.text("dialog code")))
        self.press("Close")
        self.see("IMAP, SMTP, ManageSieve")
        self.see("Command line")
        self.judge_sizes("access-security")

    def log_in_by_api(self, account: str) -> ApiClient:
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": PASSWORD})["token"])

    def lost_second_factor(self) -> None:
        dave, route = self.log_in_by_api(DAVE), f"/accounts/{DAVE}/second-factor/totp"
        dave.call("PUT", route, {"code": totp(dave.call("POST", route, {"current_password": PASSWORD})["secret"])})
        ApiClient(self).call("POST", "/login", {"address": DAVE, "password": PASSWORD}, 401)
        self.browser.open(f"{self.url}#/accounts/{DAVE}/security")
        self.do_dialog("Reset second factor", {}, "Reset second factor")
        self.see_no_more("Reset second factor")
        self.log_in_by_api(DAVE).call("GET", "/me")

    def stolen_account(self) -> None:
        self.posthorn("app-password", "add", DAVE, "unknown device")
        self.node.call("rules.set", address=DAVE, forward={"to": ["thief@far.test"], "keep": True})
        self.posthorn("acl", "grant", DAVE, BOB, "--rights", "read")
        self.send(letter("offer", DAVE, "victim@far.test"), login=DAVE)
        self.begin_step(DAVE, "The account was stolen")
        self.judge_sizes("access-secure-choices")
        self.press("Show what will happen")
        self.see("thief@far.test", ".step-actions")
        self.see(f"{BOB} (Read)", ".step-actions")
        self.assertTrue(self.logs_in(DAVE))
        self.press("Secure the account")
        self.see("This has been done")
        self.judge_sizes("access-secure-report")
        self.assertEqual([self.logs_in(DAVE), self.logs_in(DAVE, self.browser.text("main code"))], [False, True])
        self.press("Review it in the queue", role="link")
        self.see("victim@far.test")

    def leaver(self) -> None:
        self.posthorn("list", "add", "staff@example.test", CAROL, BOB)
        self.posthorn("alias", "add", "c@example.test", CAROL)
        self.posthorn("role", "set", CAROL, "admin")
        program = ApiClient(self, self.log_in_by_api(CAROL).call("POST", "/tokens", {"name": "of-carol", "role": "admin"})["token"])
        self.receive("contract", CAROL)
        self.await_mail(CAROL, "contract")
        self.begin_step(CAROL, "Somebody leaves")
        self.judge_sizes("access-offboard-choices")
        self.enter({"The account": "Remove it at the end", "Copy all mail to": BOB, "Forward new mail to": BOB})
        wait_until(lambda: not self.browser.count("main textarea"), "the reply to go")
        self.enter({"Its meetings that have not ended": "Hand them over to a colleague"})
        self.see("Their new organiser")
        self.enter({"Their new organiser": BOB})
        self.press("Show what will happen")
        self.see("Make a colleague the organiser of its meetings (0)", ".step-actions")
        self.see("staff@example.test", ".step-actions")
        self.see("of-carol", ".step-actions")
        self.judge_sizes("access-offboard-preview")
        program.call("GET", "/me")
        self.press("End all access")
        self.see("This has been done")
        self.assertEqual(self.subjects_of(BOB, f"{CAROL}/INBOX"), ["contract"])
        program.call("GET", "/me", status=401)
        self.fails("no account", "user", "show", CAROL)

    def kept_leaver(self) -> None:
        self.posthorn("user", "offboard", BOB, "--yes")
        self.posthorn("user", "lock", DAVE)
        self.posthorn("list", "add", "board@example.test", ALICE, "--run-by", BOB)
        self.browser.open(f"{self.url}#/accounts")
        self.see("Has left", "main table")
        self.enter({"Show": "Locked"})
        wait_until(lambda: ALICE not in self.browser.text("main table"), "the list to be narrowed")
        self.press("Select all")
        self.do_dialog("Unlock", {}, "Unlock")
        self.see(f"Skipped, because they have left: {BOB}", "#warnings")
        self.judge_sizes("access-leaver-skipped")
        self.assertEqual([row["address"] for row in self.rows("user", "list", "--locked")], [BOB])
        self.press("Dismiss")
        self.browser.open(f"{self.url}#/accounts/{BOB}")
        self.see("Runs the lists")
        self.see("Has left")
        self.judge_sizes("access-leaver")
        self.do_dialog("Bring back", {}, "Bring back")
        self.see_no_more("Has left")
        self.assertTrue(self.logs_in(BOB))
        self.browser.open(f"{self.url}#/audit")
        self.see(f"(added {ALICE})")


if __name__ == "__main__":
    run_cluster_tests()
