#!/usr/bin/env python3
"""Teams, forwarding and send-as in Chromium, and dialogs that two people use at once."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until

TEAM, STAFF, HOME = "info@example.test", "staff@example.test", "bob@home.test"


class TeamsTest(ConsoleCase):
    def submit_dialog(self) -> None:
        self.press("Save")
        wait_until(lambda: not self.browser.count("dialog[open]"), "the end of the dialog", 60)

    def test_a_day_with_teams_and_forwarding(self) -> None:
        self.start_site()
        self.add(CAROL)
        self.log_in(ALICE)
        self.edit_a_list_beside_somebody_else()
        self.build_a_team()
        self.find_and_stop_forwarding()
        self.let_an_assistant_send()
        self.log_out()
        self.work_as_a_member()
        self.log_out()
        self.answer_for_a_sick_colleague()

    def edit_a_list_beside_somebody_else(self) -> None:
        self.posthorn("list", "add", STAFF, ALICE, BOB, "--owner", ALICE, "--sender", "@old.test")
        self.open_page("lists", STAFF)
        self.fill_dialog("Add a mailing list", {"Address": STAFF, "Members": CAROL})
        self.see("exists already", "dialog")
        self.press("Cancel")
        self.fill_dialog("Edit", {"Members": f"{ALICE}, {BOB}, {CAROL}"}, submit=None)
        self.posthorn("list", "remove", STAFF, BOB)
        self.posthorn("list", "add", STAFF, "--owner", CAROL, "--sender", "@new.test")
        self.submit_dialog()
        shown = self.node.call("list.show", address=STAFF)
        self.assertEqual((shown["members"], shown["owner"], shown["senders"]), ([ALICE, CAROL], CAROL, ["@new.test"]))

    def build_a_team(self) -> None:
        self.open_page("teams", "There are no teams yet")
        self.do_dialog("Add a team", {"Address": TEAM, "Members": BOB}, "Create")
        self.see(BOB, "main table")
        self.see(TEAM, "h1")
        self.do_dialog("Add a group", {"Mailing list or directory group": STAFF}, "Add")
        self.see(f"As a member of {STAFF}", "main")
        self.assertEqual(self.browser.count("main tr button"), 2)  # For the group and for Bob.
        self.judge_sizes("teams-team")
        self.open_page("teams", "Mailboxes that several people share")
        self.see(CAROL, "main table")
        self.judge_sizes("teams-list")
        self.open_page(f"accounts/{TEAM}/folders", "Shared with others")
        self.see(f"As a member of {STAFF}", "main")
        self.assertEqual(self.browser.count("button:text-is('Stop sharing')"), 1)
        self.judge_sizes("teams-sharing")

    def find_and_stop_forwarding(self) -> None:
        self.posthorn("forwarding", "set", CAROL, ALICE)
        self.posthorn("sieve", "put", BOB, "roundcube", "-", "--activate", stdin=f'redirect "{HOME}";')
        self.open_page(f"accounts/{BOB}/away", "has activated the Sieve script")
        self.see(HOME, "main table")
        self.judge_sizes("teams-away")
        self.open_page("forwarding", "Whose mail goes on")
        self.see(HOME, "main table")
        self.assertNotIn(CAROL, self.browser.text("main table"))
        self.enter({"Show": "All forwarding"})
        self.see(CAROL, "main table")
        self.judge_sizes("teams-forwarding")
        self.do_dialog("Stop forwarding", {}, "Stop forwarding", within=HOME)
        self.see_no_more(HOME)
        self.assertEqual(self.rows("forwarding", "list", "--outside"), [])

    def let_an_assistant_send(self) -> None:
        self.open_page(f"accounts/{CAROL}", "Mail is forwarded")
        self.do_dialog("Allow a colleague", {"Colleague": BOB}, "Allow")
        self.see("May send as", "main")
        self.assertEqual(self.deliver("For Carol", ALICE, sender=CAROL, login=BOB), 250)
        self.judge_sizes("teams-person")

    def work_as_a_member(self) -> None:
        self.receive("An order", TEAM)
        self.await_mail(BOB, "An order", f"Shared/{TEAM}/INBOX")
        self.log_in(BOB)
        self.open_page("mail", "My own")
        self.enter({"Mailbox": TEAM})
        self.see("An order", "main")
        self.judge_sizes("teams-search")
        self.open_page("away", "Keep a copy here")
        self.see("My own", "main")
        self.enter({"Mailbox": TEAM})
        self.see_no_more("Keep a copy here")
        self.set_reply(TEAM)

    def answer_for_a_sick_colleague(self) -> None:
        self.posthorn("role", "set", CAROL, "helpdesk")
        self.log_in(CAROL)
        self.open_page(f"accounts/{BOB}/away", "Your role may see this")
        self.set_reply(BOB)
        self.assertEqual(self.browser.count("button:text-is('Save forwarding')"), 0)

    def set_reply(self, address: str) -> None:
        self.see("Save reply", "main")
        self.enter({"Send an out-of-office reply": True, "Message": "Back on Monday."})
        self.press("Save reply")
        wait_until(lambda: self.node.call("vacation.show", address=address)["enabled"], "the reply")


if __name__ == "__main__":
    run_cluster_tests()
