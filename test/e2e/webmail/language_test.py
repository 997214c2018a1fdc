"""A browser gets the webmail and the users' pages in its language, and the administrators' pages in English."""

import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.organisation import ALICE
from fixtures.run_tests import run_tests
from webmail.webmail_case import WebmailCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD


class LanguageTest(WebmailCase):
    def test_a_german_browser_gets_german_and_fetches_no_other_language(self) -> None:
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
        self.assertNotRegex(self.browser.text(".mail-rows"), r"\d\s[AP]M")
        self.assertEqual(set(re.findall(r"/(\w\w)\.json", " ".join(self.browser.do("requests")))), {"de"})

        for place, button, language in (("away", "Abmelden", "de"), ("queue", "Log out", "en")):
            self.browser.open(self.url.replace("/mail/", f"/console/#/{place}"))
            self.see(button, "#menu")
            self.assertEqual(self.browser.evaluate("document.documentElement.lang"), language)


if __name__ == "__main__":
    run_tests()
