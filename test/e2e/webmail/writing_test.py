"""Writing in the webmail, in Chromium: new mail, replies and forwards, drafts that survive, and mail that waits."""

import email
import email.message
import email.policy
import json
import os
import sys
import urllib.parse
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.other_sites import PNG
from webmail.reading_case import ReadingCase

CAROL, TEAM = "carol@example.test", "desk@example.test"
WINDOW = ".write-window.front"
EDITOR = f"document.querySelector('{WINDOW} .write-editor')"
PLAN = """<style>td { color: #006600 } button, .toolbar { display: none }</style>
<center><table width=400><tr><td class=toolbar style="display: table-cell; position: fixed; inset: 0"><table><tr><td>Inner cell</table>
<img src="cid:logo" alt=Logo><img src="https://tracker.test/pixel.png?a=1&b=2"></table></center>"""
# Makes the page lose the response to the next request that contains a text.
LOSE_RESPONSE = """(text) => {
  const real = window.fetch;
  window.fetch = async (url, options) => {
    const response = await real(url, options);
    if (!options?.body?.includes(text)) return response;
    window.fetch = real;
    throw new TypeError("lost");
  };
}"""
KEPT_DRAFTS = """new Promise((done) => (indexedDB.open("mail.drafts").onsuccess = ({ target }) => {
  target.result.transaction("drafts").objectStore("drafts").count().onsuccess = (counted) => done(counted.target.result);
}))"""


def shape_of(mail: email.message.Message) -> list[str]:
    return [part.get_content_type() for part in mail.walk()]


def content_of(mail: email.message.EmailMessage, media_type: str) -> Any:
    return next(part for part in mail.walk() if part.get_content_type() == media_type).get_content()


class WritingTest(ReadingCase):
    def test_writing(self) -> None:
        self.start_site("[console]\nsuggest_colleagues = true\n")
        self.add(CAROL)
        self.posthorn("user", "set", ALICE, "--name", "Alice Archer")
        self.posthorn("team", "add", TEAM, BOB)
        self.bob = self.jmap(BOB)
        for check in (self.check_a_mailto_link, self.check_a_signature, self.check_a_new_mail, self.open_a_mail_of_the_team,
                      self.check_a_forward_in_plain_text, self.check_a_reply_and_undo, self.check_that_no_draft_is_lost,
                      self.check_scheduled_and_held_mail, self.check_what_the_browser_forgets):
            check()

    def keys(self, *names: str) -> None:
        for name in names:
            self.browser.do("key", name=name)

    def type(self, text: str) -> None:
        self.browser.do("type", text=text)

    def compose(self, to: str = "", subject: str = "") -> None:
        self.browser.do("click", selector=".mail-side .compose")
        self.until("document.activeElement.name === 'to'")
        if to:
            self.enter({"To": to, "Subject": subject})

    def hand_over(self, event: str, name: str, media_type: str, content: str) -> None:
        """Pastes or drops a file into the editor. `content` is an expression."""
        self.browser.evaluate(f"""{{
          const files = new DataTransfer();
          files.items.add(new File([{content}], "{name}", {{ type: "{media_type}" }}));
          const options = {{ bubbles: true, cancelable: true, clipboardData: files, dataTransfer: files }};
          {EDITOR}.dispatchEvent(new {"ClipboardEvent" if event == "paste" else "DragEvent"}("{event}", options));
        }}""")

    def compose_by_input_method(self, text: str) -> None:
        """The Enter that chooses a candidate belongs to the input method, also with Ctrl."""
        self.browser.do("devtools", method="Input.imeSetComposition", parameters={"text": "とうきょう", "selectionStart": 5, "selectionEnd": 5})
        for key, modifiers in (("Enter", 0), ("Enter", 2), ("Escape", 0)):
            self.browser.do("devtools", method="Input.dispatchKeyEvent",
                            parameters={"type": "rawKeyDown", "key": key, "windowsVirtualKeyCode": 229, "modifiers": modifiers})
        self.browser.do("devtools", method="Input.insertText", parameters={"text": text})

    def lose_session(self) -> None:
        self.browser.do("devtools", method="Network.clearBrowserCookies", parameters={})

    def change_user(self, account: str) -> None:
        self.lose_session()
        self.browser.open(self.url)
        self.await_login_form()
        with self.reloading():
            self.give_password(account)

    def chips(self) -> list[str]:
        return list(self.browser.evaluate(f"[...document.querySelectorAll('{WINDOW} .write-chip [title]')].map((chip) => chip.title)"))

    def received(self, account: str, subject: str) -> email.message.EmailMessage:
        def found() -> list[email.message.EmailMessage]:
            mails = [email.message_from_bytes(bytes(mail), policy=email.policy.default) for mail in self.mails(account).values()]
            return [mail for mail in mails if mail["Subject"] == subject]
        wait_until(found, f"'{subject}' for {account}", 60)
        return found()[0]

    def drafts(self) -> list[str]:
        return self.subjects_of(BOB, "Drafts")

    def submissions(self) -> list[str]:
        return sorted(one["undoStatus"] for one in self.bob.call("EmailSubmission/get")["list"])

    def send_now(self) -> None:
        self.press("Send")
        self.until("!document.querySelector('.write-window')")

    def judge(self, name: str) -> None:
        self.assertEqual(self.browser.do("audit"), [], name)

    def check_a_mailto_link(self) -> None:
        self.browser.open(self.url + "?mailto=" + urllib.parse.quote(f"mailto:{ALICE}?subject=Hello&body=%20there"))
        self.await_login_form()
        self.log_in(BOB)
        self.until(f"document.activeElement === {EDITOR}")
        self.keys("Control+k")
        self.until("document.activeElement.inputMode === 'url'")
        self.type("web.test/a")
        self.keys("Enter")
        self.until(f"{EDITOR}.querySelector('a[href=\"https://web.test/a\"]') && {EDITOR}.textContent.endsWith('there')")
        self.browser.evaluate("""{
          const clipboardData = new DataTransfer();
          clipboardData.setData("text/plain", "Lee, Pat <pat@partner.test>; oops");
          document.querySelector("[name=to]").dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
          HTMLInputElement.prototype.click = function () {
            clipboardData.items.add(new File([], "empty.txt"));
            this.files = clipboardData.files;
            this.dispatchEvent(new Event("change"));
          };
        }""")
        self.press("Attach files")
        self.press("Send")
        self.see("“oops” is not an email address", WINDOW)
        self.assertEqual(self.chips()[:2], [ALICE, '"Lee, Pat" <pat@partner.test>'])
        self.see("empty.txt", ".write-attachments a")
        self.press("Discard draft")
        self.until("!document.querySelector('.write-window')")

    def check_a_signature(self) -> None:
        self.browser.evaluate("location.hash = '#/settings'")
        self.enter({"Time to undo sending": "Off"})
        for address, name in ((BOB, "Bob Baker"), (TEAM, "The Desk")):
            self.see(address, ".write-rows")
            self.fill_dialog("Edit", {"Name that recipients see": name}, submit=None, within=address)
            self.browser.do("fill", selector="dialog .write-editor", text=f"Yours, {name}")
            self.press("Save")
            self.see(f"Yours, {name}", ".write-rows")
        self.browser.evaluate("location.hash = '#/inbox'")

    def check_a_new_mail(self) -> None:
        self.compose()
        self.type("arch")
        self.see("Alice Archer", ".suggestions")
        self.keys("Enter")
        self.compose_by_input_method("東京")
        self.assertEqual(self.chips(), [f"Alice Archer <{ALICE}>"])
        self.type(" <nobody@example.test>")
        self.press("Bcc")
        self.type(f"{CAROL},")
        self.enter({"Subject": "Trip to "})
        self.compose_by_input_method("東京")
        self.keys("Enter")
        self.compose_by_input_method("東京")
        self.keys("Enter", "Control+b")
        self.type("bold")
        self.keys("Control+b", "Enter")
        self.type("oops")
        self.keys("Control+z")
        self.hand_over("paste", "map.png", "image/png", f"new Uint8Array({list(PNG)})")
        self.hand_over("drop", "huge.bin", "", "new Uint8Array(60_000_000)")
        self.see("huge.bin was not attached. The attachments of a message may have", WINDOW)
        self.hand_over("drop", "计划.pdf", "application/pdf", "'%PDF plan'")
        self.until("document.querySelector('.write-attachments a')")
        self.judge("a new mail")

        self.keys("Control+Enter")
        self.see("The server does not accept mail for nobody@example.test", WINDOW)
        self.press("Remove 東京 <nobody@example.test>")
        self.send_now()
        mail = self.received(ALICE, "Trip to 東京")
        self.assertEqual(shape_of(mail), ["multipart/mixed", "multipart/alternative", "text/plain", "multipart/related", "text/html",
                                          "image/png", "application/pdf"])
        self.assertEqual((mail["From"], mail["Bcc"]), (f"Bob Baker <{BOB}>", None))
        self.assertEqual(content_of(mail, "text/plain").splitlines(), ["東京", "bold[map.png]", "", "Yours, Bob Baker"])
        image, document = list(mail.walk())[-2:]
        self.assertRegex(content_of(mail, "text/html"), f'<b>bold</b>.*src="cid:{image["Content-ID"][1:-1]}"')
        self.assertEqual((image.get_content(), document.get_content(), document.get_filename()), (PNG, b"%PDF plan", "计划.pdf"))
        self.received(CAROL, "Trip to 東京")
        self.assertEqual((self.drafts(), len(self.mails(BOB, "Sent"))), ([], 1))

    def open_a_mail_of_the_team(self) -> None:
        """Its image and its file lie in another account than the drafts."""
        plan = letter("Plan", "Pat Lee <pat@partner.test>", TEAM, html=PLAN)
        plan["Reply-To"], plan["Cc"] = ALICE, f"{BOB}, {CAROL}"
        list(plan.iter_parts())[1].add_related(PNG, "image", "png", cid="<logo>")
        plan.add_attachment(b"1,2", "application", "zip", filename="figures.zip")
        self.plan_id = plan["Message-ID"]
        self.assertEqual(self.send(plan), 250)
        team = self.bob.account_of(TEAM)
        wait_until(lambda: self.bob.call("Email/query", accountId=team)["ids"], "the team's mail", 60)
        original = self.bob.call("Email/get", accountId=team)["list"][0]
        self.browser.evaluate(f"location.hash = '#/folder/{team}/{next(iter(original['mailboxIds']))}/{original['threadId']}'")
        self.until("document.querySelector('.read-recipients')")

    def check_a_forward_in_plain_text(self) -> None:
        """Its responses are lost."""
        self.browser.do("click", selector=".read-answers button:has-text('Forward')")
        self.see("figures.zip", WINDOW)
        self.enter({"From": f"Bob Baker <{BOB}>", "To": CAROL})
        self.press("Rich text")
        self.press("Continue")
        self.until("document.querySelector('.write-plain')")
        for text in ('"create":{"mail"', '"create":{"draft"'):
            self.browser.evaluate(f"({LOSE_RESPONSE})({json.dumps(text)})")
        self.send_now()
        mail = self.received(CAROL, "Fwd: Plan")
        self.assertEqual(shape_of(mail), ["multipart/mixed", "text/plain", "image/png", "application/zip"])
        self.assertRegex(content_of(mail, "text/plain"), r"(?s)^\s*Yours, Bob Baker\s+-+ Forwarded message.*From: Pat Lee.*Inner cell")
        self.assertEqual((self.submissions(), self.drafts()), (["final", "final"], []))

    def check_a_reply_and_undo(self) -> None:
        self.browser.evaluate("localStorage.setItem('mail.undo_seconds', '30')")
        self.browser.do("requests")
        self.browser.do("click", selector=".read-answers button:has-text('Reply all')")
        self.until(f"{EDITOR}?.querySelector('img[alt=Logo]').naturalWidth && document.activeElement === {EDITOR}")
        self.assertEqual(self.chips(), [ALICE, CAROL])
        self.assertEqual([url for url in self.browser.do("requests") if "tracker" in url and not url.startswith("data:")], [])
        cell = f"getComputedStyle({EDITOR}.querySelector('[align=center] table td:has(table)'))"
        self.assertEqual(self.browser.evaluate(f"[{cell}.color, {cell}.position]"), ["rgb(0, 102, 0)", "static"])
        self.type("Agreed")
        self.judge("a reply")
        self.send_now()
        self.press("Undo")
        self.until(f"{EDITOR}?.querySelector('img[alt=Logo]').naturalWidth")
        self.assertEqual((self.submissions(), self.drafts()), (["canceled", "final", "final"], ["Re: Plan"]))

        self.browser.evaluate("localStorage.setItem('mail.undo_seconds', '0')")
        self.send_now()
        mail = self.received(ALICE, "Re: Plan")
        self.assertEqual((mail["From"], mail["In-Reply-To"]), (f"The Desk <{TEAM}>", self.plan_id))
        self.assertRegex(content_of(mail, "text/plain"),
                         r"^Agreed\s+Yours, The Desk\s+On .*, Pat Lee <pat@partner.test> wrote:\s+> Inner cell")
        self.assertIn('src="https://tracker.test/pixel.png?a=1&amp;b=2"', content_of(mail, "text/html"))
        self.assertEqual((shape_of(mail)[-1], content_of(mail, "image/png")), ("image/png", PNG))
        emails = self.bob.call("Email/get", accountId=self.bob.account_of(TEAM), properties=["subject", "keywords"])["list"]
        self.assertLessEqual({"$answered", "$forwarded"}, set(next(one["keywords"] for one in emails if one["subject"] == "Plan")))

    def check_that_no_draft_is_lost(self) -> None:
        """The tab is closed without a connection, the session ends, and somebody else logs in."""
        self.compose(ALICE, "Offline")
        self.browser.do("offline", is_offline=True)
        self.keys("Enter")
        self.hand_over("drop", "notes.txt", "text/plain", "'Notes'")
        self.type("Last words")
        self.browser.do("leave")
        self.browser.do("offline", is_offline=False)
        self.change_user(CAROL)
        self.compose()
        self.assertEqual(self.browser.count(".write-window"), 1)
        self.browser.do("leave")
        self.change_user(BOB)
        self.browser.do("click", selector=".write-window .name:has-text('Offline')")
        self.see("Last words", WINDOW)
        self.until("document.querySelector('.write-attachments a')")

        self.browser.do("offline", is_offline=True)
        self.enter({"Subject": "Expired"})
        self.see("Saved only in this browser", WINDOW)
        self.lose_session()
        self.browser.do("offline", is_offline=False)
        self.await_login_form()
        self.log_in(BOB)
        wait_until(lambda: self.drafts() == ["Expired"], "the draft, without a further key", 60)
        self.press("Save and close")
        self.until("!document.querySelector('.write-window')")
        self.browser.do("click", selector=".mail-folders a:has-text('Drafts')")
        self.browser.do("click", selector=".mail-row a:has-text('Expired')")
        self.see("notes.txt", WINDOW)
        self.press("Discard draft")
        self.see("Draft moved to Trash", ".mail-toast")
        self.press("Undo")
        self.see("Last words", WINDOW)

    def check_scheduled_and_held_mail(self) -> None:
        self.press("Send later")
        self.browser.do("click", selector="dialog button:has-text('Tomorrow')")
        self.browser.do("click", selector=".mail-folders a:has-text('Scheduled')")
        self.see("Expired", ".write-rows")
        self.posthorn("scheduled", "hold", BOB)
        self.see("Held", ".write-rows")
        self.judge("held mail")
        self.press("Release")
        self.see_no_more("Held", ".write-rows")
        self.assertEqual([row["state"] for row in self.rows("scheduled", "list", BOB)], ["scheduled"])
        self.press("Cancel sending")
        wait_until(self.drafts, "the draft", 60)
        self.see("No message is waiting")
        self.assertEqual(self.drafts(), ["Expired"])
        draft = email.message_from_bytes(bytes(next(iter(self.mails(BOB, "Drafts").values()))), policy=email.policy.default)
        self.assertEqual([part.get_content() for part in draft.iter_attachments()], ["Notes"])

    def check_what_the_browser_forgets(self) -> None:
        """A draft that another client has taken, and at a logout those that the server has."""
        self.compose(ALICE, "Elsewhere")
        self.until("document.querySelector('.write-foot .status').textContent === 'Saved'")
        wait_until(lambda: self.drafts() == ["Expired", "Elsewhere"], "one version of it", 60)
        self.browser.do("leave")
        self.bob.call("Email/set", destroy=[self.email_with("Elsewhere")["id"]])
        self.browser.open(self.url)
        wait_until(lambda: self.browser.evaluate(KEPT_DRAFTS) == 0, "the browser to forget the draft", 60)
        self.compose(ALICE, "At logout")
        self.assertEqual(self.browser.count(".write-window"), 1)
        self.press(BOB)
        with self.reloading():
            self.press("Log out", role="menuitem")
        self.await_login_form()
        self.assertEqual((self.drafts(), self.browser.evaluate(KEPT_DRAFTS)), (["Expired", "At logout"], 0))


if __name__ == "__main__":
    run_tests()
