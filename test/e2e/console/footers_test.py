"""The editor for footers and managed signatures in Chromium."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB

HTML = ('<p style="color:#046;position:fixed"><b>{name}</b>, {title}<br>Phone: {phone}<br>M&uuml;ller &amp; Co</p>'
        '<img src="https://other.test/logo.png" alt="Logo"><script>document.title = "run"</script>')


class FootersTest(ConsoleCase):
    def test_a_footer_is_written_with_a_preview(self) -> None:
        self.start_site()
        self.log_in(ALICE)
        self.open_page(f"accounts/{BOB}", BOB)
        self.do_dialog("Edit", {"Full name": "Bob Baker", "Job title": "<i>Buyer</i>"})
        self.open_page("footers/example.test", "gets none")
        self.enter({"Preview for": BOB, "Which footer": "Written here"})
        self.enter({"Footer in HTML": "{fax}"})
        self.see("{fax} is no placeholder")
        self.enter({"Footer in HTML": HTML})
        self.see("Bob Baker, <i>Buyer</i>", ".html-preview")
        self.assertEqual(self.browser.text(".html-preview").split(), "Bob Baker, <i>Buyer</i> Müller & Co [Logo]".split())
        self.assertEqual(self.browser.evaluate("document.querySelector('.html-preview p').style.cssText"), "color: rgb(0, 68, 102);")
        self.judge_sizes("console-footers")
        self.press("Save")
        self.see("Saved")
        self.assertEqual(self.rows("policy", "preview", BOB)[0]["text"], "Bob Baker, <i>Buyer</i>\nMüller & Co")


if __name__ == "__main__":
    run_cluster_tests()
