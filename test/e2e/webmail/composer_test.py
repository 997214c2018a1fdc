"""The composer in Chromium: links, identities, suggestions, replies and forwards in a team, and mail that waits."""

import email
import email.policy
import json
import os
import sys
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.other_sites import PNG
from webmail.writing_case import CAROL, EDITOR, TEAM, WINDOW, WritingCase, content_of, shape_of

UNFOLD = "Show the quoted message"
PLAN = """<style>td { color: #006600 } button, .toolbar { display: none }</style>
<center><table width=900><tr><td class=toolbar style="display: table-cell; position: fixed; inset: 0"><table><tr><td>Inner cell</table>
<img src="cid:logo" alt=Logo><img src="https://tracker.test/pixel.png?a=1&b=2"><img src="cid:figures"></table></center>"""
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
# Another device cancels the same mail just before the page does.
CANCEL_FIRST = """{
  const real = window.fetch;
  window.fetch = async (url, options) => {
    if (options?.body?.includes?.('"undoStatus":"canceled"')) {
      window.fetch = real;
      await real(url, options);
    }
    return real(url, options);
  };
}"""
SIGNED = (f"From: {BOB}\r\nTo: {CAROL}\r\nSubject: Sealed\r\nMIME-Version: 1.0\r\n"
          'Content-Type: multipart/signed; protocol="application/pgp-signature"; boundary=b\r\n\r\n--b\r\n\r\nYes\r\n'
          "--b\r\nContent-Type: application/pgp-signature\r\n\r\nSignature\r\n--b--\r\n").encode()
# Keeps the next upload from beginning until `window.goOn()`, and reports a quarter of it.
HOLD_UPLOAD = """{
  const real = XMLHttpRequest.prototype.send;
  XMLHttpRequest.prototype.send = function (file) {
    XMLHttpRequest.prototype.send = real;
    window.goOn = () => this.send(file);
    this.upload.dispatchEvent(new ProgressEvent("progress", { loaded: 1, total: 4 }));
  };
}; null"""
# Pastes a picture that is too large for a signature, in pixels and in bytes.
PASTE_PHOTO = """(async () => {
  const canvas = new OffscreenCanvas(900, 300);
  const pixels = new ImageData(Uint8ClampedArray.from({ length: 900 * 300 * 4 }, (_, at) => (at * at) % 251), 900);
  canvas.getContext("2d").putImageData(pixels, 0, 0);
  const clipboardData = new DataTransfer();
  clipboardData.items.add(new File([await canvas.convertToBlob(), new Uint8Array(100_000)], "logo.png", { type: "image/png" }));
  document.querySelector(".write-signature-field .write-editor")
    .dispatchEvent(new ClipboardEvent("paste", { bubbles: true, cancelable: true, clipboardData }));
})()"""


class ComposerTest(WritingCase):
    def test_composer(self) -> None:
        self.start_writing("[console]\nsuggest_colleagues = true\n")
        self.posthorn("user", "set", ALICE, "--name", "Alice Archer")
        for check in (self.check_a_mailto_link, self.check_identities, self.check_a_new_mail, self.open_a_mail_of_the_team,
                      self.check_a_forward_in_plain_text, self.check_a_reply, self.check_a_reply_of_a_deputy,
                      self.check_discarding, self.check_scheduled_and_held_mail, self.check_deleting_scheduled_mail,
                      self.check_changing_scheduled_mail, self.check_sending_now_beside_another_client,
                      self.check_a_forward_of_many_parts, self.check_a_reply_in_its_conversation, self.check_styles_and_marks,
                      self.check_a_copy_and_an_attached_forward, self.check_an_attached_forward_with_blind_copies,
                      self.check_a_large_logo, self.check_a_draft_of_another_client):
            check()

    def judge(self, name: str) -> None:
        self.assertEqual(self.browser.do("audit"), [], name)

    def test_a_managed_signature_and_a_footer(self) -> None:
        self.start_writing()
        self.posthorn("user", "set", BOB, "--title", "Buyer")
        self.posthorn("policy", "set", "--signature-html", "<b>{title}</b>", "--footer-text", "Acme Ltd")
        self.store([bytes(letter("Question", ALICE, BOB, "Well?"))])
        self.log_in(BOB)
        self.browser.do("click", selector="text=Question")
        self.browser.do("click", selector=".read-answers button:has-text('Reply')")
        self.until(f"document.activeElement === {EDITOR}")
        self.type("Agreed")
        self.press("Send")
        mail = self.received(ALICE, "Re: Question")
        self.assertRegex(content_of(mail, "text/plain"), r"^Agreed\s+Buyer\s+Acme Ltd\s+On .* wrote:\s+> Well")
        self.assertRegex(content_of(mail, "text/html"), r'(?s)<b>Buyer.*Acme Ltd\s+</div>\s+<div class="write-quote"')
        self.browser.evaluate("location.hash = '#/settings/signature'")
        self.see("Buyer", ".write-rows")
        self.fill_dialog("Edit", {"Name that recipients see": "Bobby"}, submit=None, within=BOB)
        self.see("Your organisation sets this signature", "dialog")
        self.press("Save")
        self.see("Bobby", ".write-rows")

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

    def check_identities(self) -> None:
        self.browser.evaluate("location.hash = '#/settings/habits'")
        self.enter({"Time to undo sending": "Off"})
        self.press("Signature", role="link")
        for address, name in ((BOB, "Bob Baker"), (TEAM, "The Desk")):
            self.see(address, ".write-rows")
            self.fill_dialog("Edit", {"Name that recipients see": name}, submit=None, within=address)
            self.browser.do("fill", selector="dialog .write-editor", text=f"Yours, {name}")
            self.press("Save")
            self.see(f"Yours, {name}", ".write-rows")
            self.until("!document.querySelector('dialog[open]')")
        self.fill_dialog("Add a sender", {"Email address": ALICE, "Name that recipients see": "Bob at home",
                                          "Replies go to": "bob@home.test", "Always send a blind copy to": CAROL})
        self.see("You may not send with this address", "dialog")
        self.judge("an identity")
        self.enter({"Email address": BOB})
        self.press("Save")
        self.see("Bob at home", ".write-rows")
        self.until("!document.querySelector('dialog[open]')")

        self.compose(ALICE, "From home")
        self.see("Yours, Bob Baker", WINDOW)
        self.enter({"From": f"Bob at home <{BOB}>"})
        self.see_no_more("Yours", WINDOW)
        self.assertEqual(self.chips(), [ALICE, CAROL])
        self.send_now()
        mail = self.received(CAROL, "From home")
        self.assertEqual((mail["From"], mail["Reply-To"], mail["Bcc"]), (f"Bob at home <{BOB}>", "bob@home.test", None))

        self.compose(ALICE, "Too late")
        self.enter({"From": f"Bob at home <{BOB}>"})
        self.press("Minimize")
        self.browser.do("click", selector=".write-rows button:text-is('Remove')")
        self.see("Its name and signature are deleted", "dialog")
        self.press("Remove")
        self.see_no_more("Bob at home", ".write-rows")
        self.assertEqual(len(self.bob.call("Identity/get")["list"]), 2)
        self.open_bar("Too late")
        self.press("Send")
        self.see("You may not send with this address", WINDOW)
        self.enter({"From": f"Bob Baker <{BOB}>"})
        self.send_now()
        self.browser.evaluate("location.hash = '#/inbox'")

    def check_a_new_mail(self) -> None:
        """To a colleague, and to somebody whom the server refuses. It waits for its attachment."""
        self.compose()
        self.enter({"To": "arch"})
        self.see("Alice Archer", ".suggestions")
        self.keys("Enter")
        self.type("nobody@example.test,")
        self.assertEqual(self.chips(), [f"Alice Archer <{ALICE}>", "nobody@example.test"])
        self.enter({"Subject": "Slides"})
        self.keys("Enter")
        self.type("oops")
        self.keys("Control+z")
        self.hand_over("drop", "huge.bin", "", "new Uint8Array(60_000_000)")
        self.see("huge.bin was not attached. The attachments of a message may have", WINDOW)
        self.browser.evaluate(HOLD_UPLOAD)
        self.hand_over("drop", "slides.pdf", "application/pdf", "'%PDF slides'")
        self.until("document.querySelector('.write-attachments progress')?.value === 0.25")
        self.judge("a new mail")
        self.press("Send")
        self.see("Sending…", ".write-title")
        self.browser.evaluate("goOn()")
        self.see("The server does not accept mail for nobody@example.test", WINDOW)
        self.press("Remove nobody@example.test")
        self.send_now()
        mail = self.received(ALICE, "Slides")
        self.assertEqual((mail["From"], content_of(mail, "text/plain").strip(), content_of(mail, "application/pdf")),
                         (f"Bob Baker <{BOB}>", "Yours, Bob Baker", b"%PDF slides"))

    def open_a_mail_of_the_team(self) -> None:
        """Its image and its file lie in another account than the drafts."""
        plan = letter("Plan", "Pat Lee <pat@partner.test>", TEAM, html=PLAN)
        plan["Reply-To"], plan["Cc"] = ALICE, f"{BOB}, {CAROL}"
        list(plan.iter_parts())[1].add_related(PNG, "image", "png", cid="<logo>")
        plan.add_attachment(b"1,2", "application", "zip", filename="figures.zip", cid="<figures>")
        self.plan_id = plan["Message-ID"]
        self.assertEqual(self.send(plan), 250)
        team = self.bob.account_of(TEAM)
        wait_until(lambda: self.bob.call("Email/query", accountId=team)["ids"], "the team's mail", 60)
        original = self.bob.call("Email/get", accountId=team)["list"][0]
        self.browser.evaluate(f"location.hash = '#/folder/{team}/{next(iter(original['mailboxIds']))}/{original['threadId']}'")
        # Both come late, and move the buttons below them.
        self.see("figures", ".read-files")
        self.see("Images are hidden")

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
        before = self.submissions()
        self.send_now()
        mail = self.received(CAROL, "Fwd: Plan")
        self.assertEqual(shape_of(mail), ["multipart/mixed", "text/plain", "image/png", "application/zip"])
        self.assertRegex(content_of(mail, "text/plain"), r"(?s)^\s*-- \nYours, Bob Baker\s+-+ Forwarded message.*From: Pat Lee.*Inner cell")
        self.assertEqual((self.submissions(), self.drafts()), ([*before, False], []))

    def check_a_reply(self) -> None:
        self.browser.do("requests")
        self.browser.do("click", selector=".read-answers button:has-text('Reply all')")
        self.press(UNFOLD)
        self.until(f"{EDITOR}?.querySelector('img[alt=Logo]').naturalWidth && document.activeElement === {EDITOR}")
        self.assertEqual(self.chips(), [ALICE, CAROL])
        self.assertEqual([url for url in self.browser.do("requests") if "tracker" in url and not url.startswith("data:")], [])
        cell = f"getComputedStyle({EDITOR}.querySelector('[align=center] table td:has(table)'))"
        self.assertEqual(self.browser.evaluate(f"[{cell}.color, {cell}.position]"), ["rgb(0, 102, 0)", "static"])
        self.until(f"getComputedStyle({EDITOR}.querySelector('blockquote')).zoom < 1")
        self.type("Agreed")
        self.judge("a reply")
        self.send_now()
        mail = self.received(ALICE, "Re: Plan")
        self.assertEqual((mail["From"], mail["In-Reply-To"]), (f"The Desk <{TEAM}>", self.plan_id))
        self.assertRegex(content_of(mail, "text/plain"),
                         r"^Agreed\s+Yours, The Desk\s+On .*, Pat Lee <pat@partner.test> wrote:\s+> Inner cell")
        self.assertNotIn("zoom", content_of(mail, "text/html"))
        self.assertIn('src="https://tracker.test/pixel.png?a=1&amp;b=2"', content_of(mail, "text/html"))
        self.assertEqual((shape_of(mail)[-1], content_of(mail, "image/png")), ("image/png", PNG))
        emails = self.bob.call("Email/get", accountId=self.bob.account_of(TEAM), properties=["subject", "keywords"])["list"]
        self.assertLessEqual({"$answered", "$forwarded"}, set(next(one["keywords"] for one in emails if one["subject"] == "Plan")))

    def check_a_reply_of_a_deputy(self) -> None:
        """Bob may send as Alice, and prefers plain text. Those who got the mail with him are suggested afterwards."""
        self.posthorn("send-as", "grant", ALICE, BOB)
        self.browser.evaluate("localStorage.setItem('mail.format', 'plain')")
        question = letter("Question", "Pat Lee <pat@partner.test>", ALICE, "> Earlier\n\n  Indented")
        question["Cc"] = f"{BOB}, Quinn Ray <quinn@partner.test>"
        self.store([bytes(question)])
        self.browser.do("leave")
        self.browser.open(self.url)
        self.read("Question")
        self.browser.do("click", selector=".read-answers button:has-text('Reply all')")
        self.until("document.querySelector('.write-plain')?.value.endsWith('Yours, Bob Baker')")
        self.press(UNFOLD)
        self.until("document.querySelector('.write-plain')?.value.endsWith('wrote:\\n>> Earlier\\n>\\n>   Indented')")
        self.assertEqual(self.chips(), ["Pat Lee <pat@partner.test>", ALICE, "Quinn Ray <quinn@partner.test>"])
        self.assertEqual(self.browser.text(f"{WINDOW} option:checked"), f"Bob Baker <{BOB}>")
        self.press("Save and close")
        self.compose()
        for typed, name in (("lee", "Pat Lee"), ("ray", "Quinn Ray")):
            self.enter({"To": typed})
            self.see(name, ".suggestions")

    def check_discarding(self) -> None:
        self.enter({"To": ALICE, "Subject": "Later"})
        self.hand_over("drop", "notes.txt", "text/plain", "'Notes'")
        self.press("Save and close")
        self.until("!document.querySelector('.write-window')")
        self.browser.do("click", selector=".mail-folders a:has-text('Drafts')")
        self.browser.do("click", selector=".mail-row a:has-text('Later')")
        self.see("notes.txt", WINDOW)
        self.press("Discard draft")
        self.until("!document.querySelector('.write-window')")
        self.assertIn("Later", self.subjects_of(BOB, "Trash"))
        self.keys("z")  # The button would go after some seconds.
        self.see("notes.txt", WINDOW)

    def check_scheduled_and_held_mail(self) -> None:
        self.press("Send later")
        self.browser.do("click", selector="dialog button:has-text('Tomorrow')")
        self.browser.do("click", selector=".mail-folders a:has-text('Scheduled')")
        self.see("Later", ".write-rows")
        self.posthorn("scheduled", "hold", BOB)
        self.see("Held", ".write-rows")
        self.judge("held mail")
        self.press("Release")
        self.see_no_more("Held", ".write-rows")
        self.assertEqual([row["state"] for row in self.rows("scheduled", "list", BOB)], ["scheduled"])
        self.press("Cancel sending")
        wait_until(self.drafts, "the draft", 60)
        self.see("No message is waiting")
        self.assertEqual(self.drafts(), ["Later"])
        draft = email.message_from_bytes(bytes(next(iter(self.mails(BOB, "Drafts").values()))), policy=email.policy.default)
        self.assertEqual([part.get_content() for part in draft.iter_attachments()], ["Notes"])

    def check_deleting_scheduled_mail(self) -> None:
        self.compose(ALICE, "Second thoughts")
        self.press("Send later")
        self.browser.do("click", selector="dialog button:has-text('Tomorrow')")
        self.see("Scheduled for")
        self.read("Second thoughts")
        self.see("Scheduled", ".mail-row .marks")
        self.press("Delete")
        self.see("will not be sent")
        self.assertEqual(self.rows("scheduled", "list", BOB), [])
        self.assertIn("Second thoughts", self.subjects_of(BOB, "Trash"))

    def schedule(self, subject: str) -> None:
        self.compose(CAROL, subject)
        self.hand_over("drop", "notes.txt", "text/plain", "'Notes'")
        self.press("Send later")
        self.browser.do("click", selector="dialog button:has-text('Tomorrow')")
        self.browser.do("click", selector=".mail-folders a:has-text('Scheduled')")
        self.see(subject, ".write-rows")

    def check_changing_scheduled_mail(self) -> None:
        self.schedule("Never")
        self.press("Never", role="link")
        self.see("notes", ".read-files")
        self.browser.do("click", selector=".mail-folders a:has-text('Scheduled')")
        self.see("Send now", ".write-rows")
        self.press("Delete")
        self.see("No message is waiting")
        self.await_mail(BOB, "Never", "Trash")

        self.schedule("Sooner")
        shown = self.browser.text(".write-rows .badge")
        self.press("Change time")
        self.until("document.querySelector('dialog [name=time]')")
        self.browser.evaluate("document.querySelector('dialog [name=time]').stepUp(7)")
        self.press("Schedule")
        self.until(f"![undefined, {json.dumps(shown)}].includes(document.querySelector('.write-rows .badge')?.innerText)")
        self.assertEqual(len(self.rows("scheduled", "list", BOB)), 1)
        self.press("Send now")
        self.assertEqual([part.get_content() for part in self.received(CAROL, "Sooner").iter_attachments()], ["Notes"])
        self.see("No message is waiting")
        self.until("!document.querySelector('.write-window')")
        self.assertEqual((self.subjects_of(BOB, "Sent").count("Sooner"), self.drafts()), (1, ["Later"]))

    def check_sending_now_beside_another_client(self) -> None:
        sent = self.submissions().count(False)
        self.schedule("Twice")
        self.browser.evaluate(CANCEL_FIRST)
        self.press("Send now")
        self.see("It has been canceled already")
        self.see("No message is waiting")
        self.assertEqual((self.submissions().count(False), self.drafts()), (sent, ["Later", "Twice"]))
        self.bob.call("Email/set", destroy=self.bob.call("Email/query", filter={"subject": "Twice"})["ids"])

        envelope = {"mailFrom": {"email": BOB, "parameters": {"HOLDFOR": "86400"}}, "rcptTo": [{"email": CAROL}]}
        identity = next(one["id"] for one in self.bob.call("Identity/get")["list"] if one["email"] == BOB)
        mail = {"emailId": self.imported([SIGNED])[0]["id"], "identityId": identity, "envelope": envelope}
        self.bob.call("EmailSubmission/set", create={"mail": mail})
        self.see("Sealed", ".write-rows")
        self.press("Send now")
        self.assertEqual(shape_of(self.received(CAROL, "Sealed")), ["multipart/signed", "text/plain", "application/pgp-signature"])

    def check_a_forward_of_many_parts(self) -> None:
        """It has what the reader saw, in that order, and its invitation stays one."""
        self.browser.evaluate("localStorage.removeItem('mail.format')")
        visit = letter("Visit", "Pat Lee <pat@partner.test>", BOB)
        visit.set_content("Fro \nnt", params={"format": "flowed", "delsp": "yes"})
        visit.add_attachment(PNG, "image", "png", disposition="inline")
        visit.add_attachment("Back", disposition="inline")
        visit.add_attachment("BEGIN:VCALENDAR\nEND:VCALENDAR\n", subtype="calendar", params={"method": "REQUEST"})
        self.store([bytes(visit)])
        self.read("Visit")
        self.until("document.querySelector('.read-text + .read-picture:has(+ .read-text) img')?.naturalWidth")
        self.browser.do("click", selector=".read-answers button:has-text('Forward')")
        self.enter({"To": CAROL})
        self.browser.do("click", selector=f"{WINDOW} .write-editor > div")
        self.type("תודה")
        self.press("Save and close")
        self.await_drafts("Later", "Fwd: Visit")
        self.resume("Visit")
        self.send_now()
        mail = self.received(CAROL, "Fwd: Visit")
        html = content_of(mail, "text/html")
        self.assertRegex(html, '<body><div dir="rtl"><div>תודה.*dir="ltr".*Front.*<img src="cid:.*Back')
        (calendar,) = mail.iter_attachments()
        self.assertEqual((calendar.get_param("method"), calendar.get_filename()), ("REQUEST", "invite.ics"))

    def choose(self, menu: str, item: str) -> None:
        self.press(menu)
        self.press(item, role="menuitem")

    def resume(self, subject: str) -> None:
        """In a new page, whose row cannot stand for an older version of the draft."""
        self.until("!document.querySelector('.write-window')")
        self.browser.do("leave")
        self.browser.open(self.url)
        self.browser.do("click", selector=".mail-folders a:has-text('Drafts')")
        self.until("document.title.includes('Drafts')")
        self.browser.do("click", selector=f".mail-row a:has-text('{subject}')")

    def check_a_reply_in_its_conversation(self) -> None:
        """No key reaches the folded quotation, whose words ask for no attachment. The caret outlasts a look at other mail."""
        self.store([bytes(letter("Offer", ALICE, BOB, "The offer is attached."))])
        self.read("Offer")
        self.keys("r")
        self.until(f"document.activeElement.closest('.read-message + .write-slot') && !{EDITOR}.textContent.includes('offer')")
        self.keys("Control+a")
        self.type("Thanks")
        self.await_drafts("Later", "Re: Offer")
        self.read("Visit")
        self.until(f"!document.querySelector('{WINDOW}')")
        self.open_bar("Re: Offer")
        self.until("document.activeElement.closest('.write-slot')")
        self.type(" a lot")
        self.assertEqual(self.browser.count(".read-message"), 1)
        self.press("Save and close")
        self.resume("Offer")
        self.until(f"document.activeElement.closest('.write-slot') && {EDITOR}.textContent.includes('Thanks a lot')")
        # This field is a line higher while it has the focus, and the click must still reach its button.
        self.enter({"To": CAROL})
        self.browser.evaluate("""{
          const sheet = new CSSStyleSheet();
          sheet.replaceSync(".write-recipients input:focus { flex-basis: 100% !important }");
          document.adoptedStyleSheets.push(sheet);
          document.querySelector(".write-recipients input").focus();
        }""")
        self.send_now()
        self.browser.evaluate("void document.adoptedStyleSheets.pop()")
        self.received(CAROL, "Re: Offer")
        self.assertRegex(content_of(self.received(ALICE, "Re: Offer"), "text/plain"), r"^Thanks a lot\s+On .*\s+> The offer is attached")

    def check_styles_and_marks(self) -> None:
        """They are kept in a draft, and can be changed there."""
        self.compose(ALICE, "Styled")
        self.keys("Enter")
        self.type("See the attachment")
        self.keys("Shift+Home")
        for menu, item in (("Text color", "Blue"), ("Highlight", "Yellow"), ("Font size", "Large"), ("Alignment", "Center"),
                           ("Options", "High importance"), ("Options", "Request a read receipt")):
            self.choose(menu, item)
        self.press("Text color")
        self.judge("the colours")
        self.keys("Escape")
        self.press("Save and close")
        self.resume("Styled")
        self.until(f"document.activeElement === {EDITOR}")
        self.keys("Shift+End")
        self.choose("Text color", "Red")
        self.press("Send")
        self.see("You wrote “attachment”", "dialog")
        self.press("Send anyway")
        self.until("!document.querySelector('.write-window')")
        mail = self.received(ALICE, "Styled")
        self.assertEqual((mail["Importance"], mail["X-Priority"], mail["Disposition-Notification-To"]),
                         ("high", "1 (Highest)", mail["From"]))
        html = content_of(mail, "text/html")
        for style in ("color: ?(#d32f2f|rgb.211)", r"background-color: rgb\(255, 241, 118", "font-size: 20px", "text-align: center"):
            self.assertRegex(html, style)
        self.assertNotIn("rgb(21, 101, 192)", html)

    def check_a_copy_and_an_attached_forward(self) -> None:
        self.read("Styled")
        self.choose("More for this message", "Edit as new")
        self.see("High importance", WINDOW)
        self.assertEqual((self.chips(), self.browser.text(".write-editor").count("Yours, Bob Baker")), ([ALICE], 1))
        self.press("Discard draft")
        self.until("!document.querySelector('.write-window')")
        self.choose("More for this message", "Forward as attachment")
        self.see("Styled.eml", WINDOW)
        self.enter({"To": CAROL})
        self.send_now()
        (attached,) = self.received(CAROL, "Fwd: Styled").iter_attachments()
        self.assertEqual(attached.get_content()["Message-ID"], self.received(ALICE, "Styled")["Message-ID"])
        self.assertIn("Styled", self.subjects_of(BOB, "Sent"))

    def check_an_attached_forward_with_blind_copies(self) -> None:
        for subject, field, value in (("Discreet", "Bcc", CAROL), ("Recorded", "X-Envelope-To", CAROL),
                                      ("Known", "X-Posthorn-Verdict", "known; score -4.0; correspondent -4.0")):
            self.store([f"{field}: {value}\r\n".encode() + bytes(letter(subject, BOB, ALICE))])
            self.read(subject)
            self.choose("More for this message", "Forward as attachment")
            self.see(f"{subject}.eml", WINDOW)
            self.enter({"To": ALICE})
            self.send_now()
            (attached,) = self.received(ALICE, f"Fwd: {subject}").iter_attachments()
            self.assertEqual((attached.get_content()["Subject"], attached.get_content()[field]), (subject, None))

    def check_a_large_logo(self) -> None:
        self.browser.evaluate("location.hash = '#/settings'")
        self.see(TEAM, ".write-rows")
        self.fill_dialog("Edit", {}, submit=None, within=TEAM)
        self.browser.evaluate(PASTE_PHOTO)
        self.until("document.querySelector('.write-signature-field img')?.naturalWidth <= 400")
        self.press("Save")
        wait_until(lambda: any("data:image/" in one["htmlSignature"] for one in self.bob.call("Identity/get")["list"]), "the logo", 60)
        self.until("!document.querySelector('dialog[open]')")

    def check_a_draft_of_another_client(self) -> None:
        """It lacks the keyword. On a phone, Back minimises its composer, and leaves the page behind that."""
        self.store([bytes(letter("Begun elsewhere", BOB, ALICE))], "Drafts")
        self.browser.do("click", selector=".mail-folders a:has-text('Drafts')")
        self.browser.do("resize", width=360, height=700, scheme="light")
        self.browser.do("click", selector=".mail-row a:has-text('Begun elsewhere')")
        self.until(f"document.querySelector('{WINDOW}') && history.state?.from === location.hash")
        place = self.browser.evaluate("location.hash")
        self.browser.evaluate("history.back()")
        self.until(f"!document.querySelector('{WINDOW}')")
        self.assertEqual(self.browser.evaluate("location.hash"), place)
        self.open_bar("Begun elsewhere")
        self.send_now()
        self.received(ALICE, "Begun elsewhere")
        self.await_drafts("Later")


if __name__ == "__main__":
    run_tests()
