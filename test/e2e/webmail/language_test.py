"""A browser gets the webmail and the users' pages in its language, and the administrators' pages in English."""

import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.organisation import ALICE
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.webmail_case import WebmailCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD


class LanguageTest(WebmailCase):
    def log_in_in_german(self) -> None:
        self.start_site()
        self.receive("Mittagessen", ALICE)
        self.browser.window(locale="de-AT")
        self.browser.open(self.url)
        self.await_login_form()
        self.see("KI-übersetzt")
        self.enter({"E-Mail-Adresse": ALICE, "Passwort": PASSWORD})
        self.press("Anmelden")
        self.see("Posteingang", ".mail-folders")
        self.see("Mittagessen", ".mail-rows")

    def test_a_german_browser_gets_german_and_fetches_no_other_language(self) -> None:
        self.log_in_in_german()
        self.assertNotRegex(self.browser.text(".mail-rows"), r"\d\s[AP]M")
        self.assertEqual(set(re.findall(r"/(\w\w)\.json", " ".join(self.browser.do("requests")))), {"de"})

        for place, button, language in (("away", "Abmelden", "de"), ("queue", "Log out", "en")):
            self.browser.open(self.url.replace("/mail/", f"/console/#/{place}"))
            self.see(button, "#menu")
            self.assertEqual(self.browser.evaluate("document.documentElement.lang"), language)

    def test_a_translated_name_means_the_real_folder_and_its_deletion_names_the_rule(self) -> None:
        self.log_in_in_german()
        self.fill_dialog("Neuer Ordner", {"Name": "Papierkorb"}, "Erstellen")
        self.see("existiert bereits", "dialog")
        self.press("Abbrechen")
        self.browser.evaluate("location.hash = '#/settings/rules'")
        self.do_dialog("Regel hinzufügen", {"Name der Regel": "Rechnungen", "Text": "shop", "Ordner": "Archiv//Belege/"}, "Speichern")
        self.assertEqual([rule["target"] for rule in self.node.call("rules.show", address=ALICE)["rules"]], ["Archive/Belege"])
        alice = self.jmap(ALICE)
        wait_until(lambda: "Belege" in alice.mailboxes(), "the rule's folder")
        self.assertNotIn("Archiv", alice.mailboxes())
        self.browser.evaluate("location.hash = '#/inbox'")
        self.browser.do("click", selector=".mail-folders a:has-text('Belege')")
        self.see("Belege", "h1")
        self.press("Ordneraktionen")
        self.press("Ordner löschen", role="menuitem")
        self.see("Die Regel „Rechnungen“", "dialog")


if __name__ == "__main__":
    run_tests()
