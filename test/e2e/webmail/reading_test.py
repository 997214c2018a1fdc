"""Reading in the webmail, in Chromium: conversations, HTML and its images, files, invitations, and what Posthorn explains.

It runs in a network namespace of its own, with a web server for the images and for unsubscribing.
"""

import base64
import email
import email.message
import email.policy
import io
import os
import subprocess
import sys
import zipfile
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from jmap.own_network import PUBLIC, enter_own_network
from webmail import hostile_html
from webmail.hostile_html import REMOTE
from webmail.made_pdf import made_pdf
from webmail.other_sites import PNG, WebServer, dkim_signature, serve_web
from webmail.reading_case import ReadingCase, html_letter
from webmail.webmail_case import give_name

PAT = "Pat Lee <pat@partner.test>"
FRAME = "document.querySelector('.read-frame').contentDocument"
ALIAS = "robert@example.test"
OTHER_SITE = "http://other.test"  # The only one that the browser can resolve.
MENU = "More for this message"
NEWSLETTER = f"""<style>h1 {{ background: url({REMOTE}/sheet.png) }}</style>
<table width=700><tr><td background={REMOTE}/cell.png><h1>News</h1>
<img srcset="{REMOTE}/photo.png 1x" alt=Photo><img src={REMOTE}/pixel.png width=1 height=1></table>\r\n"""
# What a script could do that has taken over the page with a PDF file. It asks only the test's own node.
ESCAPES = """(async () => {
  const loads = (name) => new Promise((onload, onerror) =>
    document.head.append(Object.assign(document.createElement(name), { onload, onerror, src: name === "img" ? "icon.svg" : "worker.js" })));
  const ways = { page: () => parent.document.title, cookie: () => document.cookie, storage: () => localStorage.length,
    database: () => indexedDB.open("mail"), request: () => fetch("/api/v1/session", { mode: "no-cors" }), image: () => loads("img"),
    script: () => loads("script"), window: () => open("about:blank").name, top: () => (top.location = "#gone") };
  const found = [];
  for (const [name, way] of Object.entries(ways)) await Promise.resolve().then(way).then(() => found.push(name), () => {});
  return [origin, found];
})()"""
INVITATION = f"""BEGIN:VCALENDAR
VERSION:2.0
METHOD:REQUEST
BEGIN:VEVENT
UID:planning@example.test
DTSTART;TZID=Asia/Tokyo:20300107T080000
DURATION:PT1H
RRULE:FREQ=MONTHLY;INTERVAL=2;BYDAY=1MO;COUNT=6
SUMMARY:Planning
LOCATION:Room 4
ORGANIZER;CN=Alice Archer:mailto:{ALICE}
SEQUENCE:2
ATTENDEE;CN=Kim;RSVP=TRUE:mailto:kim@far.test
ATTENDEE;CN=Bob Baker;RSVP=TRUE:mailto:{ALIAS}
END:VEVENT
END:VCALENDAR
"""


class ReadingTest(ReadingCase):
    def test_reading(self) -> None:
        serve_web(self)
        self.start_reading()
        self.browser.evaluate("localStorage.setItem('mail.undo_seconds', '0')")
        self.dns.add("public.web.test", "A", PUBLIC)
        give_name(self.node, ALICE, "Alice Archer", BOB)
        self.posthorn("alias", "add", ALIAS, BOB)
        for check in (self.check_hostile_html, self.check_a_conversation, self.check_printed_headers, self.check_files_and_dark_colours,
                      self.check_links, self.check_an_attached_message, self.check_a_newsletter, self.check_other_ways_to_unsubscribe,
                      self.check_an_invitation, self.check_explanations, self.check_confirming, self.check_delivery,
                      self.check_search_beyond_folders, self.check_folds, self.check_what_the_sanitiser_replaces, self.check_a_wide_table,
                      self.check_mail_without_text, self.check_the_viewer, self.check_names, self.check_receipts, self.check_encodings,
                      self.check_a_mail_to_oneself, self.check_answer_buttons, self.check_a_receipt_of_a_team,
                      self.check_mail_from_outside):
            with self.subTest(check.__name__):
                check()

    def choose(self, item: str) -> None:
        self.browser.do("click", selector=f'.read-message:last-of-type [aria-label="{MENU}"]')
        self.press(item, role="menuitem")

    def check_hostile_html(self) -> None:
        self.store(html_letter(f"Hostile {number}", html) for number, html in enumerate(hostile_html.FEW))
        self.foreign_requests()
        for number in range(len(hostile_html.FEW)):
            self.assertEqual(self.faults_of(self.email_with(f"Hostile {number}")), [], number)
            self.assertIn("Text", self.browser.evaluate(f"{FRAME}.body.innerText"))
        self.assertEqual(WebServer.seen, [])
        self.store([html_letter("Growing", hostile_html.GROWS)])
        self.read("Growing")
        heights = set()
        for _ in range(4):
            self.await_effects()
            heights.add(self.browser.evaluate("document.querySelector('.read-frame').offsetHeight"))
        self.assertLessEqual(len(heights), 2)  # A scroll bar may have come.

    def check_a_conversation(self) -> None:
        first = letter("Lunch", PAT, BOB, "Where? See https://partner.test/menu.")
        self.store([bytes(first)], flags="\\Seen")
        for number in range(1, 7):
            answer = letter("Re: Lunch", BOB if number == 5 else PAT, BOB, f"Idea {number}\n\nPat wrote:\n> Where, then?")
            answer["In-Reply-To"] = first["Message-ID"]
            self.store([bytes(answer)], "Sent" if number == 5 else "INBOX", "\\Seen")
        self.see("7", ".mail-row .count")  # What arrives after the conversation is opened is not folded.
        self.read("Lunch")
        self.see("4 more messages")
        self.see("Sent", ".read-when")
        self.see("pat@partner.test", ".read-open header")
        self.assertEqual(self.browser.text(".read-body").strip(), "Idea 6")
        self.browser.do("click", selector=".read-fold summary")
        self.see("Where, then?", ".read-body")
        self.choose("Show the original")
        self.see(f"In-Reply-To: {first['Message-ID']}", "dialog")
        self.press("Close")
        self.browser.do("key", name="p")
        self.see("Idea 5", ".read-text")
        self.press("Expand all")
        self.until("""document.querySelectorAll('.read-text').length === 7""")
        self.assertEqual(self.browser.count(".read-text a[href='https://partner.test/menu'][rel='noopener noreferrer']"), 1)
        printed = self.printed("page.body.innerText")
        self.assertEqual([printed.count(text) for text in ("Where, then?", PAT)], [6, 6])

    def check_folds(self) -> None:
        question = letter("Crates", BOB, PAT, html="<p>Can you ship in May?</p><p>Is the rate still 40?</p>")
        self.store([bytes(question)], flags="\\Seen")
        for number, (remark, is_open) in enumerate((("", False), ("<font color=red>No, 45.</font>", True))):
            header = f"<div id=divRplyFwdMsg><b>From:</b> {BOB}<br><b>Sent:</b> Monday<br><b>Subject:</b> Crates</div>"
            answer = letter("Re: Crates", PAT, BOB, html=f"<p>Answer {number}</p>{header}<p>Is the rate still 40? {remark}</p>")
            answer["In-Reply-To"] = question["Message-ID"]
            self.store([bytes(answer)])
            self.read("Crates")
            page = "document.querySelector('.read-message:last-of-type .read-frame')?.contentDocument"
            self.until(f"{page}?.body?.innerText.includes('Answer {number}')")
            self.await_effects()
            self.until(f"{page}.querySelector('[data-fold]').open === {str(is_open).lower()}")

    def check_what_the_sanitiser_replaces(self) -> None:
        html = f"""<video><a href={REMOTE}/watch>Watch</a></video> <audio src={REMOTE}/talk></audio> <input type=checkbox checked>Tea
        <input type=radio>Milk <input type=checkbox hidden><map><area href={REMOTE}/shop alt=Shop></map>
        <math><mfrac><mn>1</mn><mn>2</mn></mfrac></math> <a href="file://server/plan">Plan</a> <a href="javascript:0">End</a>"""
        self.store([bytes(letter("Replaced", PAT, BOB, "The plain one", html=html))])
        self.read("Replaced")
        self.assertEqual(" ".join(self.browser.evaluate(f"{FRAME}.body.innerText").split()),
                         f"Watch {REMOTE}/talk ☑Tea ☐Milk Shop 1/2 Plan <file://server/plan> End")
        self.assertEqual(self.browser.evaluate(f"[...{FRAME}.links].map((link) => link.href + link.target)"),
                         [f"{REMOTE}/{path}_blank" for path in ("watch", "talk", "shop")])
        self.choose("Show as plain text")
        self.see("The plain one", ".read-text")
        self.assertIn("The plain one", self.printed("page.body.innerText"))

    def check_a_wide_table(self) -> None:
        """It scrolls at its own size on the screen, and fits the paper."""
        for count in 12, 40:
            table = f"<table><tr>{'<td nowrap width=150>Sum: 1,234,567.89' * count}<td>Rightmost</table>"
            self.store([html_letter(f"Columns {count}", f"<div style='overflow: auto'>{table}</div>{table}")])
            self.read(f"Columns {count}")
            self.assertEqual(self.browser.evaluate(f"{FRAME}.body.style.zoom"), "")
            cells = "[...page.querySelector('.html > div').shadowRoot.querySelectorAll('td')]"
            self.assertTrue(self.printed(f"{cells}.every((cell) => cell.getBoundingClientRect().right <= page.body.clientWidth)"), count)
            # The browser's own Print takes the page as it is.
            pdf = base64.b64decode(self.browser.do("devtools", method="Page.printToPDF")["data"])
            self.assertIn(b"Rightmost", subprocess.run(["pdftotext", "-", "-"], input=pdf, capture_output=True, check=True).stdout)

    def check_mail_without_text(self) -> None:
        for subject, media_type, shown in (("Markup", "text/markdown", "Its only words"),
                                           ("Sealed", "application/pkcs7-mime; smime-type=enveloped-data", "encrypted with S/MIME")):
            self.store([f"From: {PAT}\r\nSubject: {subject}\r\nContent-Type: {media_type}\r\n\r\nIts only words\r\n".encode()])
            self.read(subject)
            self.see(shown, ".read-body")

    def in_pdf(self, expression: str) -> Any:
        return self.browser.do("evaluate_in", frame="/mail/pdf.html", expression=expression)

    def await_pdf_text(self, text: str) -> None:
        wait_until(lambda: text in (self.in_pdf("document.body?.innerText") or ""), f"'{text}' in the PDF file", 60)

    def check_the_viewer(self) -> None:
        files = {"Offer.pdf": made_pdf(9), "Größen.csv": "Größe;4".encode(), "photo.png": PNG,
                 "plan.docx": bytes(40_038), "torn.pdf": b"%PDF"}
        mail = letter("Five files", PAT, BOB)
        for name, content in files.items():
            mail.add_attachment(content, "application", "octet-stream", filename=name)
        self.store([bytes(mail)])
        self.read("Five files")
        self.see("39\u00a0KB", ".read-files:has(~ .read-text)")
        saved = self.browser.do("download", selector=".read-files button:has-text('Download all')")
        with zipfile.ZipFile(io.BytesIO(base64.b64decode(saved["content"]))) as archive:
            self.assertEqual((saved["name"], {name: archive.read(name) for name in archive.namelist()}), ("Five files.zip", files))
        self.assertEqual(self.browser.do("audit"), [])
        self.attempts()
        self.browser.do("click", selector=".read-file:has-text('Offer')")
        self.await_pdf_text("請求書")
        self.assertEqual(self.in_pdf("""[0.03, 0.09].map((y) => {
          const canvas = document.querySelector("canvas");
          return canvas.getContext("2d").getImageData(canvas.width * 0.9, canvas.height * y, 1, 1).data[0];
        })"""), [255, 0])
        self.in_pdf("scrollTo(0, document.body.scrollHeight)")
        self.await_pdf_text("Page 9")
        self.assertNotIn("Page 1", self.in_pdf("document.body.innerText"))
        self.assertEqual({one.rpartition("/")[2] for one in self.attempts()}, {"pdf.html", "pdf-cMapUrl.json", "pdf-wasmUrl.json"})
        self.assertEqual(self.in_pdf(ESCAPES), ["null", []])
        self.attempts()
        self.browser.do("click", selector=".read-view iframe")
        self.browser.do("key", name="ArrowRight")
        self.see("Größe;4", ".read-view")
        self.assertEqual(self.browser.do("audit"), [])
        self.browser.do("key", name="ArrowRight")
        self.until("document.querySelector('.read-view img')?.naturalWidth === 120")
        for shown in "no preview", "cannot be shown":
            self.press("Next file")
            self.see(shown, ".read-view")
        self.press("Close")
        wait_until(lambda: self.bob.call("Email/query", filter={"text": '"page 9"'})["ids"], "the text of the PDF file", 60)
        self.browser.evaluate("location.hash = '#/search/me/%22page%209%22'")
        wait_until(lambda: self.browser.text(".mail-row .subject").splitlines() == ["Five files"], "the mail with the PDF file", 60)
        self.attempts()

    def check_names(self) -> None:
        self.store([bytes(letter("Names", PAT, f'{BOB}, "Park, Kim" <kim@far.test>'))])
        self.read("Names")
        self.browser.do("devtools", method="Emulation.setFocusEmulationEnabled", parameters={"enabled": True})
        for permission in "clipboard-read", "clipboard-write":
            self.browser.do("grant", permission=permission)
        self.press("Pat Lee")
        self.press("Copy address", role="menuitem")
        self.see("is copied")
        self.assertEqual(self.browser.evaluate("navigator.clipboard.readText()"), "pat@partner.test")
        self.browser.evaluate("document.querySelector('.read-person[title^=kim]').dispatchEvent(new MouseEvent('contextmenu'))")
        self.press("Write to this address", role="menuitem")
        self.see("Park, Kim", ".write-chip")
        self.press("Discard draft")
        self.press("Pat Lee")
        self.press("Find mail from this address", role="menuitem")
        self.until("decodeURIComponent(location.hash).endsWith('from:pat@partner.test')")

    def check_receipts(self) -> None:
        for subject, author in ("Unwanted", PAT), ("Contract", ALICE):
            mail = letter(subject, author, ALIAS)
            mail["Disposition-Notification-To"], mail["Importance"] = ALICE, "High"
            self.store([bytes(mail)])
        self.read("Unwanted")
        self.see("Important", ".read-when")
        self.see(f"It would go to {ALICE}", ".read-note")
        self.press("Ignore")
        wait_until(lambda: "$mdnsent" in self.email_with("Unwanted")["keywords"], "the kept answer", 60)
        self.read("Contract")
        self.press("Send receipt")
        receipt = self.mail_of_alice("Read: Contract")
        self.assertEqual((receipt["Return-Path"], receipt["From"].addresses[0].addr_spec), ("<>", ALIAS))
        self.assertEqual((receipt.get_content_type(), receipt.get_param("report-type")), ("multipart/report", "disposition-notification"))
        report = list(receipt.iter_parts())[1]
        self.assertEqual((report.get_content_type(), report["Content-Transfer-Encoding"]), ("message/disposition-notification", None))
        self.assertEqual(dict(list(report.walk())[1]), {"Final-Recipient": f"rfc822;{ALIAS}", "Original-Message-ID": mail["Message-ID"],
                                                        "Disposition": "manual-action/MDN-sent-manually; displayed"})
        self.assertNotIn("Read: Unwanted", self.subjects_of(ALICE))
        self.assertEqual(self.browser.count(".read-note"), 0)

    def check_a_receipt_of_a_team(self) -> None:
        address = "orders@example.test"
        self.posthorn("team", "add", address, BOB)
        self.node.call("policy.set", from_check="on")
        team = self.bob.account_of(address)
        mail = letter("Order", ALICE, address)
        mail["Disposition-Notification-To"] = ALICE
        inbox = self.bob.call("Mailbox/query", accountId=team, filter={"role": "inbox"})["ids"][0]
        blob = self.bob.upload(bytes(mail), account=team).json()["blobId"]
        emails = {"m": {"blobId": blob, "mailboxIds": {inbox: True}}}
        order = self.bob.call("Email/import", accountId=team, emails=emails)["created"]["m"]
        with self.reloading():
            self.browser.evaluate("void setTimeout(() => location.reload())")
        self.browser.evaluate(f"location.hash = '#/folder/{team}/{inbox}/{order['threadId']}'")
        self.press("Send receipt")
        self.assertEqual(self.mail_of_alice("Read: Order")["From"].addresses[0].addr_spec, address)

    def check_encodings(self) -> None:
        header = f"From: {PAT}\r\nSubject: Garbled\r\nContent-Type: text/plain; charset=iso-8859-1\r\n\r\n"
        self.store([header.encode() + "Счёт на оплату\r\n".encode("koi8-r")])
        self.read("Garbled")
        self.choose("Repair text encoding")
        self.browser.do("click", selector="dialog button:has-text('Счёт на оплату')")
        self.see("Счёт на оплату", ".read-text")
        self.choose("Forward")
        self.press("Show the quoted message")
        self.see("Счёт на оплату", ".write-editor")
        self.press("Discard draft")

    def check_a_mail_to_oneself(self) -> None:
        mail = bytes(letter("Reminder", BOB, BOB))
        self.store([mail], "Sent")
        self.store([b"Return-Path: <>\r\n" + mail])
        copies = self.bob.call("Email/query", filter={"subject": "Reminder"})["ids"]
        self.read("Reminder")
        self.assertEqual((len(copies), self.browser.count(".read-message")), (2, 1))
        self.choose("Flag this message")
        wait_until(lambda: all("$flagged" in one["keywords"] for one in self.bob.call("Email/get", ids=copies)["list"]), "both flags", 60)

    def check_answer_buttons(self) -> None:
        """They keep their words in a narrow pane, and stay on a phone's screen."""
        self.store([bytes(letter("Long", PAT, BOB, "Line\n" * 200))])
        self.read("Long")
        for width in 1440, 1100:
            self.browser.do("resize", width=width, height=800, scheme="light")
            self.until("((bar) => bar.scrollWidth <= bar.clientWidth)(document.querySelector('.mail-pane > .toolbar'))")
            self.see("Reply\nReply all\nForward", ".mail-pane > .toolbar")
        self.browser.do("resize", width=390, height=800, scheme="light")
        self.until("Math.round(document.querySelector('.read-answers').getBoundingClientRect().bottom) === innerHeight")
        self.browser.do("resize", width=1280, height=900, scheme="light")

    def printed(self, expression: str) -> Any:
        """Its value for the `page` that the browser is asked to print."""
        self.browser.evaluate(f"""window.printed = undefined, document.addEventListener("load", ({{ target }}) => {{
          const page = target.contentDocument;
          if (target.matches?.(".read-print")) target.contentWindow.print = () => (window.printed = [{expression}]);
        }}, true)""")
        self.press("Print the conversation")
        self.until("window.printed")
        return self.browser.evaluate("window.printed[0]")

    def check_printed_headers(self) -> None:
        self.store([html_letter("On paper", hostile_html.MOVES_UP)])
        self.read("On paper")
        self.assertGreaterEqual(self.printed("page.querySelector('.html').getBoundingClientRect().top - "
                                             "page.querySelector('dl').getBoundingClientRect().bottom"), 0)

    def await_visit(self, path: str) -> None:
        """Of a tab that the webmail has opened."""
        wait_until(lambda: any(request[1] == path for request in WebServer.seen), f"a request for {path}", 60)
        self.assertNotIn("Referer", next(request[2] for request in WebServer.seen if request[1] == path))

    def check_links(self) -> None:
        self.store([html_letter("Links", f"<a href={OTHER_SITE}/offer>bank.test</a> <a href='mailto:kim@far.test?subject=Hi'>Kim</a>")])
        self.read("Links")
        self.assertEqual(self.browser.evaluate(f"{FRAME}.links[0].title"), f"{OTHER_SITE}/offer")
        self.browser.evaluate(f"{FRAME}.links[0].click()")
        self.await_visit("/offer")
        self.browser.evaluate(f"{FRAME}.links[1].click()")
        self.see("kim@far.test", ".write-dock")
        self.press("Discard draft")
        self.until("!document.querySelector('.write-dock')")

    def check_an_attached_message(self) -> None:
        html = f"<img id=logo src=cid:logo><img src={REMOTE}/inner.png>{hostile_html.RUNS}"
        inner = letter("Inner", "Kim <kim@far.test>", PAT, html=html)
        inner.get_body(("html",)).add_related(PNG, "image", "png", cid="<logo>")
        inner.add_attachment(bytes(letter("Innermost", PAT, BOB, "The core")), "application", "octet-stream", filename="saved.eml")
        outer = letter("Fwd: Inner", PAT, BOB)
        outer.add_attachment(inner)
        outer.add_attachment(b"\x00\x01", "application", "octet-stream", filename="broken.eml")
        self.store([bytes(outer)])
        self.read("Fwd: Inner")
        WebServer.seen.clear()
        self.attempts()
        self.browser.do("click", selector=".read-file:has-text('message.eml')")
        self.see("Kim <kim@far.test>", ".read-attached")
        self.until(f"document.querySelector('.read-frame') && {FRAME}.getElementById('logo')?.naturalWidth === 120")
        self.assertEqual((self.faults_of(self.email_with("Fwd: Inner")), WebServer.seen), ([], []))
        self.assertEqual(self.browser.text(".read-attached .read-note button"), "Show images")
        self.press("Show images")
        wait_until(lambda: [request[1] for request in WebServer.seen] == ["/inner.png"], "the image", 60)
        self.see("The core", ".read-attached .read-attached")
        self.see("This file cannot be shown as a message.")
        self.assertEqual(self.browser.count(".read-files a[download][href*=octet-stream]"), 3)

    def check_files_and_dark_colours(self) -> None:
        html = "<p style='color: black'>Here.</p><img src=cid:logo><blockquote type=cite>Old</blockquote>"
        svg = f"<svg xmlns='http://www.w3.org/2000/svg' onload='{hostile_html.RUN}'/>"
        mail = letter("Re: Plans", PAT, BOB, html=html)
        mail.get_body(("html",)).add_related(PNG, "image", "png", cid="<logo>")
        mail.add_attachment(PNG, "image", "png", filename="photo.png")
        mail.add_attachment(svg.encode(), "image", "svg+xml", filename="a.svg")
        self.store([bytes(mail)])
        self.read("Plans")
        self.until(f"{FRAME}.images[0].naturalWidth === 120 && document.querySelector('.read-picture img')?.naturalWidth")
        self.until(f"{FRAME}.querySelector('[data-fold]').open")  # The conversation does not have what it quotes.
        self.assertEqual((self.browser.count(".read-picture"), self.browser.count(".read-files [download][href*=octet-stream]")), (1, 2))
        self.browser.do("resize", width=1280, height=900, scheme="dark")
        self.until(f"getComputedStyle({FRAME}.querySelector('p')).color.startsWith('oklch(0.92')")
        self.browser.do("resize", width=1280, height=900, scheme="light")

    def receive_news(self, subject: str, is_signed: bool, leave: str = "<https://public.web.test/leave>") -> None:
        """One that is not signed has another envelope sender, so nothing proves its From."""
        header = (f"From: News <news@partner.test>\r\nTo: {ALIAS}\r\nSubject: {subject}\r\nContent-Type: text/html\r\n"
                  "List-Id: News <news.partner.test>\r\n"
                  f"List-Unsubscribe: {leave}\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n")
        body = NEWSLETTER.replace("\r", "").replace("\n", "\r\n")
        signature = dkim_signature(self, header, body, ("From", "List-Unsubscribe", "List-Unsubscribe-Post")) if is_signed else ""
        self.deliver(subject, BOB, sender="news@partner.test" if is_signed else "x@other.test", text=f"{signature}{header}\r\n{body}")
        self.read(subject)

    def check_a_newsletter(self) -> None:
        def await_images() -> None:
            self.until(f"{FRAME}.body.outerHTML.split('blob:').length === 3 && {FRAME}.head.textContent.includes('blob:')")
        WebServer.seen.clear()
        self.foreign_requests()
        self.receive_news("First news", is_signed=True)
        self.see("Images are hidden")
        self.assertEqual(WebServer.seen, [])
        self.press("Always for this sender")
        await_images()
        self.assertEqual(sorted(request[1] for request in WebServer.seen), ["/cell.png", "/photo.png", "/sheet.png"])
        self.assertEqual([url for url in self.foreign_requests() if "/jmap/image?" not in url], [])
        self.receive_news("Forged news", is_signed=False)
        self.see("Images are hidden")
        self.assertEqual((len(WebServer.seen), self.browser.count(".read-note button:text('Always')")), (3, 0))
        self.press("Show images")
        await_images()
        self.receive_news("Second news", is_signed=True)
        await_images()
        self.choose("Ask before showing images")
        self.see("Images are hidden")
        self.browser.do("resize", width=360, height=700, scheme="light")
        self.until(f"{FRAME}.querySelector('table').getBoundingClientRect().width < 360")
        self.press("Unsubscribe")
        self.see("public.web.test has confirmed it")
        self.assertEqual(WebServer.seen[-1][:2], ("POST", "/leave"))
        self.assertEqual(WebServer.seen[-1][3], b"List-Unsubscribe=One-Click")
        self.see("Unsubscribed", ".read-recipients")
        self.browser.do("resize", width=1280, height=900, scheme="light")

    def check_other_ways_to_unsubscribe(self) -> None:
        self.receive_news("News with a page", is_signed=False, leave=f"<javascript:alert(1)>, <{OTHER_SITE}/page>")
        self.press("Unsubscribe")
        self.await_visit("/page")
        self.receive_news("Stubborn news", is_signed=True, leave=f"<https://public.web.test/loop>, <mailto:{ALICE}?subject=leave%2042>")
        self.press("Unsubscribe")
        self.see("The sender has not confirmed")
        self.press("Try another way")
        self.see(ALICE, ".write-dock")
        self.press("Send")
        self.assertEqual(self.mail_of_alice("leave 42")["From"].addresses[0].addr_spec, ALIAS)
        self.choose("Make a rule from this")
        self.enter({"Folder": "News"})
        self.press("Save")
        self.see("The rule is saved")
        self.receive_news("Filed news", is_signed=False)
        self.await_mail(BOB, "Filed news", "News")

    def mail_of_alice(self, subject: str) -> email.message.EmailMessage:
        """She has exactly one."""
        self.await_mail(ALICE, subject)
        mails = (email.message_from_bytes(bytes(one), policy=email.policy.default) for one in self.mails(ALICE).values())
        (mail,) = (one for one in mails if one["Subject"] == subject)
        return mail

    def check_an_invitation(self) -> None:
        for subject, calendar in ("Called off", INVITATION.replace("REQUEST", "CANCEL")), ("Invitation", INVITATION):
            mail = letter(subject, ALICE, BOB)
            mail.add_alternative(calendar, subtype="calendar")
            self.store([bytes(mail)])
        self.read("Called off")
        self.see("Cancelled", ".read-event")
        self.assertEqual(self.browser.count(".read-event button"), 0)
        self.read("Invitation")
        self.see("Every 2 months on the first Monday, 6 times", ".read-event")
        self.assertRegex(self.browser.text(".read-event"), r"(?s)Sun.* 6 Jan 2030.*23:00.*Mon.* 0?8:00 for the organiser")
        self.assertEqual(self.browser.do("audit"), [])
        # The answer comes from the alias that Alice has invited.
        self.press("Accept")
        self.see("Accept", ".read-event [aria-pressed=true]")
        self.assertEqual(self.mail_of_alice("Accepted: Planning")["From"].addresses[0].addr_spec, ALIAS)

    def check_confirming(self) -> None:
        header, body = f"From: Alice Archer <home@partner.test>\r\nTo: {BOB}\r\nSubject: From home\r\n", "Hello\r\n"
        signature = dkim_signature(self, header, body, ("From",))
        self.deliver("From home", BOB, sender="home@partner.test", text=f"{signature}{header}\r\n{body}")
        self.read("From home")
        self.see("I know this sender", ".read-note.bad")
        self.browser.picture("webmail-warning")
        self.press("I know this sender")
        self.until("!document.querySelector('.read-note.bad')")
        self.assertIn("home@partner.test", self.posthorn("filter", "senders", "--user", BOB))
        self.browser.open(self.url.replace("/mail/", "/console/#/senders"))
        self.see("Allowed senders")
        self.see("home@partner.test", "table")
        self.browser.picture("webmail-allowed-senders")
        self.press("Remove")
        wait_until(lambda: "home@" not in self.posthorn("filter", "senders", "--user", BOB), "the removal", 60)
        self.browser.open(self.url)
        self.read("From home")
        self.see("I know this sender", ".read-note.bad")

    def check_explanations(self) -> None:
        self.receive("A favour", BOB, "Alice Archer <boss@partner.test>")
        self.read("A favour")
        self.see("It has a colleague's name, but comes from an outside address.", ".read-note.bad")
        self.assertNotIn("I know this sender", self.browser.text(".read-note.bad"), "nothing verifies it")
        self.choose("Block this sender")
        self.see("boss@partner.test is blocked")
        self.receive("Once more", BOB, "boss@partner.test")
        self.read("Once more")
        self.see("Its sender is blocked.", ".read-note")
        self.browser.do("key", name="z")
        wait_until(lambda: "boss@" not in self.posthorn("filter", "senders", "--user", BOB), "the block to be undone", 60)
        self.store([f"From: <@partner.test>\r\nTo: {BOB}\r\nSubject: A whole domain\r\n\r\nHello\r\n".encode()])
        self.read("A whole domain")
        self.press(MENU)
        self.see("Report as junk", "[role=menu]")
        self.assertNotIn("Block", self.browser.text("[role=menu]"))
        self.browser.do("key", name="Escape")
        self.receive("Minutes", BOB)
        self.read("Minutes")
        self.choose("Make a rule from this")
        self.enter({"Folder": "Pat"})
        self.press("Save")
        self.see("The rule is saved")
        self.choose("Report as junk")
        self.await_mail(BOB, "Minutes", "Junk")
        self.read("Minutes")
        self.see("The spam filter did not put it here", ".read-note")
        self.browser.do("click", selector=".read-note button")
        self.await_mail(BOB, "Minutes")
        self.receive("Agenda", BOB)
        self.await_mail(BOB, "Agenda", "Pat")

    def check_delivery(self) -> None:
        self.store([bytes(letter("Offer", BOB, f"{ALICE}, kim@far.test"))], "Sent")
        identity = next(one["id"] for one in self.bob.call("Identity/get")["list"] if one["email"] == BOB)
        self.bob.call("EmailSubmission/set", create={"new": {"emailId": self.email_with("Offer")["id"], "identityId": identity}})
        self.read("Offer")
        self.see(f"{ALICE} Delivered", ".read-delivery")
        self.assertRegex(self.browser.text(".read-delivery"), "kim@far.test (On its way|Delayed)")

    def check_mail_from_outside(self) -> None:
        self.assertEqual(self.browser.count(".mail-row .outside"), 0)
        self.posthorn("policy", "set", "--outside-mark", "subject")
        self.receive("New bank details", BOB)
        self.read("[EXTERNAL] New bank details")
        self.see("External", ".read-when")
        self.see("External", ".mail-row .outside")
        self.browser.picture("webmail-outside")

    def check_search_beyond_folders(self) -> None:
        self.receive("The urgent invoice", BOB, "kim@partner.test")
        with self.imap(BOB) as client:
            client.append("Trash", "\\Deleted", "", bytes(letter("The old invoice", PAT, BOB)))
            client.select("Trash")
            client.expunge()
        wait_until(lambda: "invoice" in self.posthorn("quarantine", "list", BOB), "the quarantine", 60)
        self.browser.evaluate("location.hash = '#/search/me/invoice'")
        for subject, button in ("The old invoice", "Undelete"), ("The urgent invoice", "Release"):
            self.see(subject, ".read-found")
            self.press(button, subject)
            self.await_mail(BOB, subject)


if __name__ == "__main__":
    enter_own_network()
    run_tests()
