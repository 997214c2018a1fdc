#!/usr/bin/env python3
"""A user's day in the console, in Chromium. What a step has changed is checked through SMTP and IMAP."""

import datetime
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import HOST, ConsoleCase, letter
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import long_test

from cluster_nodes import PASSWORD

HAND_WRITTEN = 'require ["fileinto", "mailbox"];\n# Mine.\nif header :contains "subject" "invoice" { fileinto :create "Bills"; }\n'
NEW_PASSWORD = "grüne Wiese 42 "


class UserDayTest(ConsoleCase):
    def test_day(self):
        self.start_site()
        self.add(CAROL)
        self.posthorn("user", "quota", BOB, "--bytes", "200KiB")
        self.log_in(BOB)
        self.assertNotIn("Accounts", self.browser.text("#menu"))
        for step in (self.set_up_a_client, self.file_by_rules, self.look_for_mail, self.get_mail_back, self.block_a_sender,
                     self.share_a_folder, self.go_away, self.change_the_password, self.add_an_authenticator_app, self.add_a_passkey,
                     self.look_at_logins):
            step()

    def set_up_a_client(self):
        self.go("Mail clients")
        for text in (HOST, BOB, "993", "STARTTLS"):
            self.see(text, "main")
        self.assertIn(BOB, self.browser.evaluate("fetch(document.querySelector('a.primary').href).then((response) => response.text())"))
        self.go("Security")
        self.create_app_password()

    def create_app_password(self, password=PASSWORD):
        self.fill_dialog("Create an app password", {"Name of the device": "Phone", "Your current password": password}, "Create")
        self.see("shown only now")
        self.app_password = self.browser.text("dialog code")
        self.press("Close")
        self.assertTrue(self.logs_in(BOB, self.app_password))

    def file_by_rules(self):
        self.posthorn("sieve", "put", BOB, "mine", "-", "--activate", stdin=HAND_WRITTEN)
        self.go("Filing rules")
        self.see("neither changes the other")
        self.do_dialog("Add a rule", {"Name of the rule": "News", "Text": "news@", "Folder": "新闻/Shop"})
        self.see("News", "table")  # The dialog takes the rules that the page has when it opens.
        self.press("Add a rule")
        self.see("Name of the rule")
        self.enter({"Name of the rule": "Noise", "If": "Subject", "Text": 'say "hi"'})
        self.press("Add a condition")
        self.enter({"Text": "pat@", "Then": "Delete it"})
        self.press("Save")
        self.see('Subject contains “say "hi"”, and Sender contains “pat@”')
        self.press("Move up")
        wait_until(lambda: self.browser.text("tbody strong") == "Noise\nNews", "the new order")

        self.receive("Offers of the week", BOB, "Shop <news@partner.test>")
        self.receive('Just to say "hi"', BOB)
        self.receive("Your invoice", "bob+shop@example.test")
        self.await_mail(BOB, "Offers of the week", "&ZbCV+w-/Shop")
        self.await_mail(BOB, "Your invoice", "Bills")
        self.assertEqual(self.node.call("sieve.get", address=BOB, name="mine")["text"], HAND_WRITTEN)

    def found(self, text):
        """The rows that a search gives."""
        self.go("Allow and block")
        self.go("Where is my mail?")
        self.browser.do("requests")
        self.enter({"Sender or subject": text})
        self.browser.do("key", name="Enter")
        wait_until(lambda: any("text=" in url for url in self.browser.do("requests")), "the search")
        self.settle()
        return self.browser.text(".mails li")

    def look_for_mail(self):
        for subject in ("Minutes of Monday", "Old price list", "Lottery of the club", "Urgent: sign the contract"):
            self.receive(subject, BOB)
        self.receive("Secret of Carol", CAROL)
        self.assertEqual(self.receive("A miracle", BOB), 550)
        self.assertGreater(self.receive("Holiday film", BOB, "big@partner.test", text="film\n" * 60_000), 400)
        self.send(letter("My order", BOB, "orders@far.test"), login=BOB)
        self.posthorn("alias", "add", "sales@example.test", BOB)
        self.send(letter("Our catalogue", "sales@example.test", "buyer@far.test"), login=BOB)
        self.send(letter("Lunch?", BOB, CAROL), login=BOB)
        self.await_mail(BOB, "Old price list")
        with self.imap(BOB) as client:
            client.select()
            client.store(client.search(None, "SUBJECT", "price")[1][0].decode(), "+FLAGS", "\\Deleted")
            client.expunge()
        wait_until(lambda: "refused" in self.found("orders@far") and "Refused" in self.found("miracle"), "the attempt and the refusal")
        for text, expected in {"MINUTES": "Delivered\nIn the folder Inbox.",
                               "news@": "Filed by a rule\nThe rule “News” has put it into 新闻/Shop.",
                               "invoice": "Filed by a rule\nIn the folder Bills.", "say": "Deleted by a rule",
                               "price": "Deleted from Inbox",
                               "lottery": "In Junk\nIt matches the spam filter's rule “junk_mail”.", "urgent": "Quarantined",
                               "miracle": "by its rule not_wanted", "big@": "quota", "order": "On its way", "lunch": "Sent",
                               "catalogue": "On its way"}.items():
            with self.subTest(search=text):
                self.assertIn(expected, self.found(text))
                self.assertEqual(self.browser.count(".mails li"), 1)
        self.assertEqual(self.found("secret"), "")
        self.see("No such mail has reached this server for you")

    def get_mail_back(self):
        for subject, button in (("Old price list", "Undelete"), ("Lottery of the club", "Not spam"),
                                ("Urgent: sign the contract", "Release"), ('Just to say "hi"', "Undelete")):
            self.found(subject)
            self.press(button)
            self.await_mail(BOB, subject)
            wait_until(lambda: "Delivered" in self.found(subject), "the new state")
            self.assertEqual(self.browser.count(".mails li"), 1, subject)
        wait_until(lambda: self.node.call("statistics.reasons")["total"]["false_positives"] == 2, "the two corrections")

    def block_a_sender(self):
        self.go("Allow and block")
        self.do_dialog("Block a sender", {"Sender": " Pushy@Partner.test "})
        self.see("pushy@partner.test", "table")

        def goes_to_junk():  # Another node of a cluster learns of it a moment later.
            self.receive("Call me", BOB, "pushy@partner.test")
            return "Its sender is blocked." in self.found("pushy")
        wait_until(goes_to_junk, "the blocklist")

    def share_a_folder(self):
        self.go("Folders and sharing")
        self.see("of 200\u00a0KiB")
        self.assertRegex(self.browser.text("tr:has-text('Bills')"), r"Bills\s+1\s+\d+\sB")
        self.do_dialog("Share a folder", {"Folder": "Bills", "Colleague": CAROL}, "Share")
        self.see("mail client shows it as")
        shown_as = self.browser.text(".toast p").split(" as ")[1].rstrip(".")
        self.assertEqual(self.subjects_of(CAROL, shown_as), ["Your invoice"])
        self.press("Stop sharing")
        self.see("Nobody else can see these folders")
        self.assertRaises(AssertionError, self.subjects_of, CAROL, shown_as)

    def go_away(self):
        today = datetime.datetime.now(datetime.timezone.utc).date()
        self.go("Out of office")
        self.enter({"Send an out-of-office reply": True, "Last day (optional)": str(today + datetime.timedelta(9)),
                    "First day (optional)": str(today + datetime.timedelta(2)), "Subject (optional)": "Away",
                    "Message": "Zurück am Montag.\n.\nBob"})
        self.press("Save reply")
        self.see("Planned")
        self.send(letter("Too early", ALICE, BOB), login=ALICE)
        self.await_mail(BOB, "Too early")
        self.enter({"First day (optional)": str(today), "Forward to": f"Carol <{CAROL}>"})
        self.press("Save reply")
        self.see_no_more("Planned")
        self.press("Save forwarding")
        self.see("On", "section:has-text('Forwarding') .badge")
        self.receive("Spam is not forwarded", BOB, "pushy@partner.test")
        self.send(letter("While you are away", ALICE, BOB), login=ALICE)
        self.await_subjects(ALICE, "Away")
        self.assertIn("Zurück am Montag.\r\n.\r\nBob", next(iter(self.mails(ALICE).values())).get_payload(decode=True).decode())
        self.await_subjects(CAROL, "Secret of Carol", "Lunch?", "While you are away")
        self.await_mail(BOB, "While you are away")

    def change_the_password(self):
        self.go("Security")
        self.fill_dialog("Change password", {"Your current password": "wrong", "New password": NEW_PASSWORD, "The same again": "other one"})
        self.see("The two passwords differ")
        self.enter({"The same again": NEW_PASSWORD})
        self.press("Save")
        self.see("the password is wrong")
        self.enter({"Your current password": PASSWORD})
        self.press("Save")
        self.see("Your password has been changed")
        self.log_in(BOB, NEW_PASSWORD)
        self.assertFalse(self.logs_in(BOB, self.app_password))
        self.create_app_password(NEW_PASSWORD)

    def add_an_authenticator_app(self):
        self.fill_dialog("Add an authenticator app", {"Your current password": NEW_PASSWORD}, "Continue")
        self.see("Scan this code")
        self.browser.picture(f"console-totp-{self.node_count}", whole=False)
        self.assertEqual(self.browser.do("audit"), [])
        secret = self.browser.text("dialog code")
        self.enter({"Code from your authenticator app": totp(secret)})
        self.press("Verify")
        self.see("Keep these in a safe place")
        recovery_codes = self.browser.text("dialog code").split()
        self.press("Close")
        for code in (totp(secret, steps_ahead=1), recovery_codes[0]):
            self.log_out()
            self.give_password(BOB, NEW_PASSWORD)
            self.enter({"Code from your authenticator app": "12345"})
            self.press("Verify")
            self.see("That was not accepted")
            self.enter({"Code from your authenticator app": code})
            self.press("Verify")
            self.go("Security")
        self.see("Unused: 9")
        self.assertTrue(self.logs_in(BOB, NEW_PASSWORD))
        self.do_dialog("Change", {"Mail clients need an app password": True, "Your current password": NEW_PASSWORD})
        self.assertEqual((self.logs_in(BOB, NEW_PASSWORD), self.logs_in(BOB, self.app_password)), (False, True))

    def add_a_passkey(self):
        self.browser.do("plug_in_security_key")
        self.do_dialog("Add a passkey", {"Name of the device": "Laptop", "Your current password": NEW_PASSWORD}, "Continue")
        self.see(f"Passkey for {HOST}. Last used: never")
        self.log_out()
        self.give_password(BOB, NEW_PASSWORD)
        self.see("Use a passkey")
        self.browser.picture(f"console-second-step-{self.node_count}")
        self.press("Use a passkey")
        self.go("Security")
        self.assertNotIn("never", self.browser.text("tr:has-text('Laptop')"))
        self.browser.picture(f"console-second-factor-{self.node_count}")

    def look_at_logins(self):
        def protocols():
            self.go("Mail clients")
            self.go("Security")
            return {name for name in ("IMAP", "SMTP", "Browser") if name in self.browser.text("section:has-text('Recent logins')")}
        wait_until(lambda: len(protocols()) == 3, "the logins")
        self.fill_dialog("Log out everywhere", {}, "Log out everywhere")
        self.see("Your session has ended")


@long_test
class UserDayInClusterTest(UserDayTest):
    node_count = 3


if __name__ == "__main__":
    run_cluster_tests()
