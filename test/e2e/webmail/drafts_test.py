"""Drafts in Chromium: two tabs, a full mailbox, logouts, and accounts that are renamed or replaced."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.writing_case import CAROL, WINDOW, WritingCase

ROBERT = "robert@example.test"
QUESTION = "Not everything is saved yet"


class DraftsTest(WritingCase):
    def test_drafts(self) -> None:
        self.start_writing()
        self.log_in(BOB)
        self.set_undo_time(0)
        for check in (self.check_two_tabs, self.check_a_draft_that_another_client_has_taken, self.check_a_logout_in_the_console,
                      self.check_a_full_mailbox, self.check_other_users):
            check()

    def leave_unsaved(self, subject: str) -> None:
        self.compose()
        self.browser.do("offline", is_offline=True)
        self.enter({"Subject": subject})
        self.hand_over("drop", "notes.txt", "text/plain", "'Notes'")
        wait_until(lambda: "files" in self.kept(), "the file", 60)
        self.browser.do("leave")
        self.browser.do("offline", is_offline=False)

    def open_console(self) -> None:
        self.browser.open(self.url.replace("/mail/", "/console/"))
        self.see(BOB, "#menu")

    def await_nothing_kept(self) -> None:
        self.await_login_form()
        wait_until(lambda: self.kept() == [], "an empty storage", 60)

    def check_two_tabs(self) -> None:
        """The second sends what the first has open. Then it takes over a draft when the first closes."""
        self.compose(ALICE, "Twice")
        self.await_drafts("Twice")
        self.see("Saved", ".write-foot")
        self.browser.do("tab", number=1)
        self.browser.open(self.url)
        self.browser.do("click", selector=".mail-folders a:has-text('Drafts')")
        self.see("Twice", ".mail-row")
        self.assertEqual(self.browser.count(".write-window"), 0)
        self.browser.do("click", selector=".mail-row a:has-text('Twice')")
        self.send_now()
        self.browser.do("tab", number=0)
        self.see("This is an old version", WINDOW)
        self.press("Send")
        self.see("This draft has been sent, changed or deleted in another window", WINDOW)
        self.assertEqual(len(self.submissions()), 1)

        self.enter({"Subject": "Handed on"})
        self.browser.do("leave")
        self.browser.do("tab", number=1)
        self.open_bar("Handed on")
        self.await_drafts("Handed on")

    def check_a_draft_that_another_client_has_taken(self) -> None:
        self.see("Saved", ".write-foot")
        self.browser.do("leave")
        self.bob.call("Email/set", destroy=[self.email_with("Handed on")["id"]])
        self.browser.open(self.url)
        wait_until(lambda: "drafts" not in self.kept(), "the browser to forget the draft", 60)

    def check_a_logout_in_the_console(self) -> None:
        """With the webmail in another tab, and with a draft that a closed tab has left."""
        self.compose(ALICE, "Other tab")
        with self.reloading():
            self.browser.do("tab", number=0)
            self.open_console()
            self.press("Log out")
            self.browser.do("tab", number=1)
        self.await_nothing_kept()
        self.assertEqual(self.drafts(), ["Other tab"])

        self.log_in(BOB)
        self.leave_unsaved("Closed tab")
        self.open_console()
        with self.reloading():
            self.press("Log out")
        wait_until(lambda: "/console/" in self.browser.do("url"), "the console", 60)
        self.await_nothing_kept()
        self.assertEqual(self.drafts(), ["Closed tab", "Other tab"])
        self.bob.call("Email/set", destroy=[self.email_with(subject)["id"] for subject in self.drafts()])

    def check_a_full_mailbox(self) -> None:
        """Neither sending nor closing loses the draft, and a logout asks."""
        self.posthorn("user", "quota", BOB, "--bytes", "1")
        self.browser.open(self.url)
        self.log_in(BOB)
        self.compose(ALICE, "No room")
        self.press("Send")
        self.see("Sending has failed. The mailbox is full.", WINDOW)
        self.press("Save and close")
        self.see("The draft is not saved on the server. The mailbox is full.", WINDOW)
        self.see("Saved only in this browser", WINDOW)
        self.choose_logout()
        self.see(QUESTION, "dialog")
        self.press("Cancel")
        self.assertIn("drafts", self.kept())
        self.choose_logout()
        self.see(QUESTION, "dialog")
        with self.reloading():
            self.press("Log out anyway")
        self.await_nothing_kept()
        self.posthorn("user", "quota", BOB, "--bytes", "1GB")

        self.log_in(BOB)
        self.compose(ALICE, "Outage")
        self.browser.do("offline", is_offline=True)
        self.enter({"Subject": "After the outage"})
        self.choose_logout()
        self.see(QUESTION, "dialog")
        with self.reloading():
            self.browser.do("offline", is_offline=False)
        self.await_nothing_kept()
        self.assertEqual(self.drafts(), ["After the outage"])

    def check_other_users(self) -> None:
        """A draft waits through Carol's visit, and that of the next owner of the address, for Bob under his new one."""
        self.log_in(BOB)
        self.leave_unsaved("Private")
        self.change_user(CAROL)
        self.check_a_stranger(CAROL)

        self.log_in(BOB)
        self.open_bar("Private")
        self.await_drafts("After the outage", "Private")
        self.browser.do("offline", is_offline=True)
        self.enter({"Subject": "Still private"})
        self.posthorn("user", "rename", BOB, ROBERT)
        self.posthorn("alias", "remove", BOB)
        self.add(BOB)
        self.lose_session()
        self.browser.do("offline", is_offline=False)
        self.await_login_form()
        with self.reloading():
            self.give_password(BOB)
        self.check_a_stranger(BOB)

        self.bob = self.jmap(ROBERT)
        self.log_in(ROBERT)
        self.open_bar("Still private")
        self.see("notes.txt", WINDOW)
        self.await_drafts("After the outage", "Still private")

    def check_a_stranger(self, account: str) -> None:
        """That logout would also wait for a draft that the page had taken for this user's, and save it."""
        self.see("Your inbox is empty")
        self.assertEqual(self.browser.count(".write-window"), 0)
        with self.reloading():
            self.choose_logout(account)
        self.await_login_form()
        self.assertEqual((self.jmap(account).call("Email/query")["ids"], sorted(self.kept())), ([], ["drafts", "files"]))


if __name__ == "__main__":
    run_tests()
