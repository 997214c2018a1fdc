#!/usr/bin/env python3
"""An administrator gives a list an owner, who runs it in Chromium."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until

TEAM = "team@example.test"


class ListsTest(ConsoleCase):
    def test_an_owner_runs_a_list(self) -> None:
        self.start_site()
        self.add(CAROL)
        self.posthorn("list", "add", TEAM, ALICE, "--list-fields")
        self.log_in(ALICE)
        self.open_page("lists", TEAM)
        self.do_dialog("Edit", {"Owners (optional)": BOB})
        self.see("Waiting posts", "main")
        self.judge_sizes("lists-admin")
        self.log_out()

        self.log_in(BOB)
        self.go("My lists")
        self.enter({"Posts that need approval": "Suspicious ones and those of non-members"})
        self.see("Saved")
        self.do_dialog("Add members", {"Members": CAROL})
        for subject in ("<b>Summer party</b>", "Cheap toner"):
            self.receive(subject, TEAM)
        wait_until(lambda: len(self.rows("list", "posts", TEAM)) == 2, "the posts")
        self.go("Allow and block")
        self.go("My lists")
        self.see("The author is not a member", "main")
        self.judge_sizes("lists-owner")
        self.do_dialog("Reject", {"Reason for the author (optional)": "No offers"}, "Reject", "Cheap toner")
        self.see_no_more("Cheap toner")
        self.press("Show")
        self.see("Please have a look", "dialog")
        self.press("Approve")
        self.see("No post is waiting", "main")
        self.await_subjects(CAROL, "<b>Summer party</b>")
        for subject in ("More toner", "Yet more toner"):
            self.receive(subject, TEAM)
        wait_until(lambda: len(self.rows("list", "posts", TEAM)) == 2, "further posts")
        self.go("Allow and block")
        self.go("My lists")
        self.do_dialog("Reject all on this page", {}, "Reject")
        self.see("No post is waiting", "main")

        [mail] = self.mails(CAROL).values()
        self.browser.open(mail["List-Unsubscribe"].strip("<>").replace("/api/", f":{self.https_port}/api/"))
        self.judge_sizes("lists-unsubscribe")
        self.press("Unsubscribe")
        self.see("gets no more posts")
        self.open_page("my_lists", "Unsubscribed")
        self.do_dialog("Subscribe again", {}, "Subscribe again")
        self.see_no_more("Unsubscribed")

    def test_the_posts_of_a_plain_members_only_list_can_be_opened(self) -> None:
        self.start_site()
        self.posthorn("list", "add", TEAM, ALICE, "--members-only")
        self.log_in(ALICE)
        self.open_page("lists", TEAM)
        self.press("Waiting posts")
        self.see("No post is waiting", "dialog")


if __name__ == "__main__":
    run_cluster_tests()
