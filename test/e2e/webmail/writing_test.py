"""Writing in the webmail, in Chromium: a new mail with undo, a draft that survives, and a logout that leaves nothing."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.other_sites import PNG
from webmail.writing_case import CAROL, EDITOR, TEAM, WINDOW, WritingCase, content_of, shape_of

PASTE_HTML = f"""{{
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", "Pasted");
  clipboardData.setData("text/html", `<p style="background: url(https://tracker.test/a)">Pasted<img src="https://tracker.test/b"></p>`);
  {EDITOR}.dispatchEvent(new ClipboardEvent("paste", {{ bubbles: true, cancelable: true, clipboardData }}));
}}"""


class WritingTest(WritingCase):
    def test_writing(self) -> None:
        self.start_writing()
        self.log_in(BOB)
        self.write_a_mail()
        self.check_undo_and_send()
        self.check_that_no_draft_is_lost()
        self.check_that_a_logout_leaves_nothing()

    def write_a_mail(self) -> None:
        """At default settings, a team is suggested, and an account that has nothing to do with Bob is not."""
        self.compose()
        self.enter({"To": "example"})
        self.see(TEAM, ".suggestions")
        self.assertNotIn(CAROL, self.browser.text(".suggestions"))
        self.enter({"To": ""})
        self.compose_by_input_method("東京")
        self.assertEqual(self.chips(), [])
        self.type(f" <{ALICE}>")
        self.press("Bcc")
        self.enter({"Bcc": f"{CAROL},", "Subject": "Trip to "})
        self.compose_by_input_method("東京")
        self.keys("Enter")
        self.compose_by_input_method("東京")
        self.keys("Enter", "Control+b")
        self.type("bold")
        self.keys("Control+b")
        self.hand_over("paste", "map.png", "image/png", f"new Uint8Array({list(PNG)})")
        self.until(f"{EDITOR}.querySelector('img')?.naturalWidth")
        self.keys("Enter")
        self.browser.evaluate(PASTE_HTML)
        self.hand_over("drop", "计划.pdf", "application/pdf", "'%PDF plan'")

    def check_undo_and_send(self) -> None:
        self.set_undo_time(30)
        self.keys("Control+Enter")
        self.press("Undo")
        self.until(f"{EDITOR}?.querySelector('img').naturalWidth")
        self.assertEqual((self.submissions(), self.drafts()), ([True], ["Trip to 東京"]))
        self.set_undo_time(0)
        self.send_now()
        mail = self.received(ALICE, "Trip to 東京")
        self.assertEqual(shape_of(mail), ["multipart/mixed", "multipart/alternative", "text/plain", "multipart/related", "text/html",
                                          "image/png", "application/pdf"])
        self.assertEqual(content_of(mail, "text/plain").split(), ["東京", "bold", "Pasted"])
        image, document = list(mail.walk())[-2:]
        self.assertRegex(content_of(mail, "text/html"), f'<b>bold</b>.*src="cid:{image["Content-ID"][1:-1]}"')
        self.assertEqual((image.get_content(), document.get_content(), document.get_filename()), (PNG, b"%PDF plan", "计划.pdf"))
        self.assertNotIn(CAROL, str(mail))
        self.assertIsNone(self.received(CAROL, "Trip to 東京")["Bcc"])
        self.assertEqual((self.submissions(), self.drafts(), len(self.mails(BOB, "Sent"))), ([False, True], [], 1))
        self.assertEqual([url for url in self.browser.do("requests") if "tracker" in url and not url.startswith("data:")], [])

    def check_that_no_draft_is_lost(self) -> None:
        """The tab is closed without a connection, and then the session expires."""
        self.compose(ALICE, "Offline")
        self.browser.do("offline", is_offline=True)
        self.keys("Enter")
        self.hand_over("drop", "notes.txt", "text/plain", "'Notes'")
        self.type("Last words")
        self.browser.do("leave")
        self.browser.do("offline", is_offline=False)
        self.browser.open(self.url)
        self.open_bar("Offline")
        self.see("Last words", WINDOW)
        self.see("notes.txt", ".write-attachments a")

        self.lose_session()
        self.browser.evaluate("""{
          const subject = document.querySelector("[name=subject]");
          subject.value = "Expired";
          subject.dispatchEvent(new Event("input"));
        }""")
        self.await_login_form()
        self.log_in(BOB)
        wait_until(lambda: self.drafts() == ["Expired"], "the draft, without a further key", 60)

    def check_that_a_logout_leaves_nothing(self) -> None:
        self.enter({"Subject": "At logout"})
        with self.reloading():
            self.choose_logout()
        self.await_login_form()
        self.assertEqual((self.drafts(), self.kept()), (["At logout"], []))


if __name__ == "__main__":
    run_tests()
