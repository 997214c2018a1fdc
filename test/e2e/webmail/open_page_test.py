"""A page that stays open in Chromium while its account changes: a restore, a rename, and the first snooze and label, a deleted folder."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.writing_case import WINDOW, WritingCase

ROBERT = "robert@example.test"
SPOIL_DELETION = """{
  const real = window.fetch;
  window.fetch = async (url, options) => {
    const response = await real(url, options);
    return options?.body?.includes('"onDestroyRemoveEmails"') ? new Response("{}", {status: 400}) : response;
  };
}; null"""


class OpenPageTest(WritingCase):
    def setUp(self) -> None:
        super().setUp()
        self.start_writing()
        self.store(bytes(letter(subject, "pat@partner.test", BOB)) for subject in ("First", "Second"))
        self.log_in(BOB)
        self.see("Second", ".mail-row")

    def save_as(self, subject: str) -> None:
        self.enter({"Subject": subject})
        self.await_drafts(subject)
        wait_until(lambda: self.browser.text(".write-foot").strip().endswith("Saved"), "the save", 60)

    def restore_site(self, backups: str) -> None:
        self.node.kill()
        self.node.run("restore", "--allow-newer-mail", backups, "--force")
        self.node.start()
        self.bob = self.jmap(BOB)

    def test_an_open_draft_survives_a_restore_of_the_site(self) -> None:
        backups = os.path.join(self.folder, "backups")
        self.compose(ALICE)
        self.save_as("In the backup")
        self.posthorn("backup", backups)
        self.save_as("With the page open")
        self.restore_site(backups)
        self.await_drafts("With the page open")

        self.save_as("With the page closed")
        self.browser.do("leave")
        self.restore_site(backups)
        self.browser.open(self.url)
        self.await_drafts("With the page closed")

    def test_a_rename_does_not_interrupt_typing(self) -> None:
        """Keys that missed the composer would be shortcuts."""
        self.compose()
        self.type(ALICE)
        self.keys("Tab")
        self.type("Before")
        self.posthorn("user", "rename", BOB, ROBERT)
        self.see(ROBERT, ".mail-top")
        self.type(" and after")
        self.bob = self.jmap(ROBERT)
        self.await_drafts("Before and after")
        self.see(ROBERT, WINDOW)
        self.send_now()

    def test_the_first_snooze_closes_its_conversation(self) -> None:
        self.read("First")
        self.keys("b")
        self.browser.do("click", selector="dialog .options button")
        self.see("Snoozed", ".mail-folders")
        wait_until(lambda: "First" not in self.browser.text("main"), "the conversation to go", 60)

    def test_a_conversation_that_another_client_has_moved(self) -> None:
        self.read("First")
        archive = next(one["id"] for one in self.bob.call("Mailbox/get")["list"] if one["role"] == "archive")
        self.bob.call("Email/set", update={self.email_with("First")["id"]: {"mailboxIds": {archive: True}}})
        self.see("No longer in this folder", ".mail-pane .toolbar")

    def test_labelling_without_a_folder(self) -> None:
        """The name that the user goes on to type must not be taken for shortcuts."""
        self.read("First")
        self.keys("l")
        self.see("New folder", "dialog")
        self.type("Boats")
        self.keys("Enter")
        self.see("Boats", ".mail-row .label")

    def test_saving_a_typed_label(self) -> None:
        self.read("First")
        self.keys("l")
        self.enter({"Find a folder": "Urgent"})
        self.press("Save")
        self.see("Urgent", ".mail-row .label")

    def test_a_rule_moves_the_mail_that_is_there(self) -> None:
        self.store([bytes(letter("Third", "stepat@partner.test", BOB))])
        self.read("First")
        self.press("More for this message")
        self.press("Make a rule from this", role="menuitem")
        self.enter({"Folder": "People/Pat"})
        self.press("Also move matching mail that is in the Inbox now", role="checkbox")
        self.press("Save")
        self.see("Moved to Pat. Messages: 2.", ".mail-toasts")
        self.await_mail(BOB, "Second", "People/Pat")
        self.keys("z")  # The button would go after some seconds.
        self.await_mail(BOB, "Second", "INBOX")

    def test_buttons_narrow_a_search_and_back_returns_to_the_one_before(self) -> None:
        for word in ("First", "Second"):
            self.keys("/")
            self.type(word)
            self.keys("Enter")
            self.see(word, ".mail-row mark")
        self.press("Last 30 days")
        self.see("Last 30 days", "[aria-pressed=true]:focus")
        self.see("Second", ".mail-row mark")
        self.browser.evaluate("history.go(-2)")
        self.see("First", ".mail-row mark")

    def test_a_deleted_folder_takes_its_scheduled_mail_along(self) -> None:
        """The deletion reaches the server, but the page is told that it has failed."""
        self.compose(ALICE, "Second thoughts")
        self.press("Send later")
        self.browser.do("click", selector="dialog button:has-text('Tomorrow')")
        self.see("Scheduled for")
        later = self.bob.call("Mailbox/set", create={"new": {"name": "Later"}})["created"]["new"]["id"]
        self.bob.call("Email/set", update={self.email_with("Second thoughts")["id"]: {"mailboxIds": {later: True}}})
        self.browser.do("click", selector=".mail-folders a:has-text('Later')")
        self.see("Second thoughts", ".mail-row")
        self.browser.evaluate(SPOIL_DELETION)
        self.press("Folder actions")
        self.press("Delete folder", role="menuitem")
        self.see("Delete Later?", "dialog")
        self.press("Delete folder")
        wait_until(lambda: "Later" not in self.bob.mailboxes(), "the deletion", 60)
        self.assertEqual(self.rows("scheduled", "list", BOB), [])


if __name__ == "__main__":
    run_tests()
