"""The webmail's settings in Chromium: choices that follow the user, the console's pages, and a folder's import and export."""

import base64
import os
import sys
import zipfile
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.writing_case import WritingCase

KEEP_DOWNLOAD = """void (HTMLAnchorElement.prototype.click = function () {},
  URL.createObjectURL = (blob) => ((window.saved = blob), "blob:"))"""
DOWNLOAD = "window.saved.arrayBuffer().then((bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes))))"
SECTIONS = {"Signature": "No signature", "Out of office": "Save reply", "Language and look": "Density", "Reading and writing": "Keyboard",
            "Notifications and links": "Email links", "Filing rules": "Add a rule", "Forwarding": "Save forwarding",
            "Allow and block": "Allowed senders", "Folders and sharing": "Inbox", "Import and export": "Export messages",
            "Mail clients": "IMAP", "Security": "App passwords"}


def mail(subject: str, text: str = "Hello") -> bytes:
    return bytes(letter(subject, "Pat Lee <pat@partner.test>", BOB, text))


class SettingsTest(WritingCase):
    def test_settings(self) -> None:
        self.start_writing()
        self.log_in(BOB)
        for check in (self.check_choices_follow_the_user, self.check_choices_without_room_or_connection, self.check_sections,
                      self.check_out_of_office, self.check_import, self.check_export):
            check()

    def section(self, name: str) -> None:
        self.browser.do("click", selector=f'.settings > nav a:text-is("{name}")')
        self.see(SECTIONS[name], ".settings > div")

    def await_choices(self, values: dict[str, str]) -> None:
        wait_until(lambda: self.bob.call("Choices/update", changes={})["values"] == values, f"the choices {values}", 60)

    def check_choices_follow_the_user(self) -> None:
        """The browser has choices as an older release has left them, and another browser changes one meanwhile."""
        self.until("localStorage['mail.known']")
        self.browser.evaluate("""localStorage['mail.format'] = 'plain';
                                 localStorage[`mail.images.${localStorage['mail.user']}`] = '["news@partner.test"]'""")
        self.browser.open(self.url)
        self.press("Settings", role="link")
        self.section("Language and look")
        self.bob.call("Choices/update", changes={"shortcuts": "off"})
        self.enter({"Theme": "Dark"})
        self.await_choices({"format": "plain", "images/news@partner.test": "on", "shortcuts": "off", "theme": "dark"})
        with self.reloading():
            self.choose_logout()
        self.await_login_form()
        self.assertEqual(self.kept(), [])

        self.browser.window()
        self.log_in(BOB)
        self.until("document.documentElement.dataset.theme === 'dark'")
        self.press("Settings", role="link")
        self.section("Reading and writing")
        self.until("document.querySelector('[name=format]').value === 'plain' && !document.querySelector('.settings :checked[type]')")
        self.press("Remove", within="news@partner.test")
        self.await_choices({"format": "plain", "shortcuts": "off", "theme": "dark"})

    def check_choices_without_room_or_connection(self) -> None:
        self.bob.call("Choices/update", changes={"format": None, "shortcuts": None, "theme": None, "ballast": "x" * 99_980})
        self.enter({"Time to undo sending": "Off"})
        self.see("no room for more settings", ".mail-toasts")
        self.until("document.querySelector('[name=undo_seconds]').value === '10'")
        self.press("Close")
        self.bob.call("Choices/update", changes={"ballast": None})
        self.browser.do("offline", is_offline=True)
        self.enter({"Time to undo sending": "Off"})
        self.browser.do("offline", is_offline=False)
        self.await_choices({"undo_seconds": "0"})

    def check_sections(self) -> None:
        for name in SECTIONS:
            self.section(name)
        self.assertEqual(self.browser.do("audit"), [])
        self.section("Notifications and links")
        self.browser.evaluate("void (navigator.registerProtocolHandler = (...given) => (window.handler = given.join(' ')))")
        self.press("Open email links here")
        self.assertEqual(self.browser.evaluate("window.handler"), "mailto /mail/?mailto=%s")

    def check_out_of_office(self) -> None:
        self.section("Out of office")
        self.enter({"Message": "Back on Monday."})
        self.press("Save reply")
        self.see("Your out-of-office reply is on.")
        self.see("On", ".settings .badge")
        self.press("Turn off")
        self.until("!document.querySelector('.settings-away') && !document.querySelector('[name=enabled]').checked")
        vacation = self.node.call("vacation.show", address=BOB)
        self.assertEqual((vacation["enabled"], vacation["text"]), (False, "Back on Monday."))

    def choose_for_folder(self, item: str) -> None:
        self.press("Folder actions")
        self.press(item, role="menuitem")

    def import_files(self, paths: list[str], *expected: str) -> None:
        self.choose_for_folder("Import messages…")
        self.browser.do("enter", label="Files", value=paths, within="")
        self.press("Import")
        self.until("document.querySelector('dialog .notice')")
        for text in expected:
            self.assertIn(text, self.browser.text("dialog"))
        self.press("Close")

    def write(self, name: str, content: bytes) -> str:
        path = os.path.join(self.node.folder, name)
        with open(path, "wb") as file:
            file.write(content)
        return path

    def emails_of(self, account: str) -> list[Any]:
        client = self.jmap(account)
        ids = client.call("Email/query", filter={"inMailbox": client.mailboxes()["Work"]})["ids"]
        emails = client.call("Email/get", ids=ids, properties=["subject", "keywords", "receivedAt", "size"])["list"]
        return sorted([one["subject"], sorted(one["keywords"]), one["receivedAt"], one["size"]] for one in emails)

    def check_import(self) -> None:
        mbox = b"From pat Tue Nov 14 22:13:20 2023\nStatus: RO\nX-Status: F\n" + mail("Old", "Grüße\n>From here") + b"\n"
        archive = os.path.join(self.node.folder, "mail.zip")
        with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as packed:
            packed.writestr("Work/Packed.eml", mail("Packed"))
            packed.writestr("Work/notes.txt", "Buy milk")
        files = [self.write("Inbox", mbox), self.write("One.eml", mail("Single")), archive]
        self.bob.call("Mailbox/set", create={"new": {"name": "Work", "isSubscribed": True}})
        self.browser.do("click", selector='.mail-folders a:has(.name:text-is("Work"))')
        self.posthorn("user", "quota", BOB, "--mails", "1")
        self.import_files(files, "The mailbox is full.", "Messages imported: 1")
        self.posthorn("user", "quota", BOB, "--mails", "100")
        self.import_files(files, "Messages imported: 2", "Already in the folder: 1", "Work/notes.txt", "This is no mail")
        self.see("Packed", ".mail-list")
        self.assertEqual(self.emails_of(BOB)[0][:3], ["Old", ["$flagged", "$seen"], "2023-11-14T22:13:20Z"])

    def check_export(self) -> None:
        """The command reads the file as the same messages, and so does the webmail."""
        self.browser.evaluate(KEEP_DOWNLOAD)
        self.choose_for_folder("Export messages…")
        self.press("Export")
        self.see("In your downloads: Work.mbox", "dialog")
        self.assertEqual(self.browser.do("audit"), [])
        self.press("Close")
        path = self.write("Work.mbox", base64.b64decode(self.browser.evaluate(DOWNLOAD)))
        self.import_files([path], "Messages imported: 0", "Already in the folder: 3")
        self.posthorn("import", "mbox", ALICE, path, "--mailbox", "Work", "--no-learn")
        self.assertEqual(self.emails_of(ALICE), self.emails_of(BOB))


if __name__ == "__main__":
    run_tests()
