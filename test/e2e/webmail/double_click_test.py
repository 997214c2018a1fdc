"""A double click or a double tap acts once, in the webmail and the console, and closing something closes nothing else."""

import os
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.organisation import ALICE, BOB
from fixtures.run_tests import run_tests
from webmail.reading_case import ReadingCase, html_letter

PAT = "Pat Lee <pat@partner.test>"
ARCHIVE = ".mail-pane .toolbar [aria-label=Archive]"
CLOSE_VIEWER = ".read-viewer [aria-label=Close]"


class DoubleClickTest(ReadingCase):
    def test_double_clicks(self) -> None:
        self.start_reading()
        for check in (self.check_archiving, self.check_scheduled_mail, self.check_the_viewer, self.check_text_and_focus,
                      self.check_a_link_beneath, self.check_a_phone, self.check_the_console):
            with self.subTest(check.__name__):
                check()

    def middle_of(self, selector: str) -> dict[str, float]:
        self.until(f"document.querySelector('{selector}')")
        box = self.browser.evaluate(f"document.querySelector('{selector}').getBoundingClientRect().toJSON()")
        return {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}

    def dispatch(self, method: str, **parameters: Any) -> None:
        self.browser.do("devtools", method=f"Input.{method}", parameters=parameters)

    def double_click(self, selector: str, between: str = "true") -> None:
        """The second click comes when the condition `between` holds, so that it meets what the first has brought."""
        point = self.middle_of(selector)
        for count in 1, 2:
            for kind in "mousePressed", "mouseReleased":
                self.dispatch("dispatchMouseEvent", type=kind, button="left", clickCount=count, **point)
            self.until(between if count == 1 else "true")
            self.await_effects()

    def double_tap(self, selector: str, between: str) -> None:
        """The taps carry their times, so a slow machine does not part them."""
        point, start = self.middle_of(selector), time.time()
        for at in start, start + 0.2:
            self.dispatch("dispatchTouchEvent", type="touchStart", touchPoints=[point], timestamp=at)
            self.dispatch("dispatchTouchEvent", type="touchEnd", touchPoints=[], timestamp=at + 0.05)
            self.until(between if at == start else "true")
            self.await_effects()

    def archive_one_of_two(self, name: str, twice: Callable[[str, str], None]) -> None:
        self.store(bytes(letter(f"{name} {which}", PAT, BOB)) for which in ("stays", "goes"))
        is_open = "document.querySelector('.read-subject')?.textContent.includes('{} {}')"
        self.browser.do("click", selector=f".mail-row a:has-text('{name} goes')")
        self.until(is_open.format(name, "goes"))
        self.await_writes()
        twice(ARCHIVE, is_open.format(name, "stays"))
        self.await_writes()
        self.await_mail(BOB, f"{name} goes", "Archive")
        self.assertEqual([one for one in self.subjects_of(BOB, "Archive") if name in one], [f"{name} goes"])

    def check_archiving(self) -> None:
        self.archive_one_of_two("Clicked", self.double_click)

    def check_scheduled_mail(self) -> None:
        identity = self.bob.call("Identity/get")["list"][0]["id"]
        for days in 1, 2:
            self.store([bytes(letter(f"Day {days}", BOB, ALICE))], "Sent")
            envelope = {"mailFrom": {"email": BOB, "parameters": {"HOLDFOR": str(days * 86400)}}, "rcptTo": [{"email": ALICE}]}
            new = {"emailId": self.email_with(f"Day {days}")["id"], "identityId": identity, "envelope": envelope}
            self.bob.call("EmailSubmission/set", create={"new": new})
        self.browser.evaluate("localStorage.setItem('mail.undo_seconds', '0'), location.hash = '#/scheduled'")
        rows = "[...document.querySelectorAll('.write-rows li')]"
        self.until(f"{rows}.filter((row) => row.innerText.includes('Send now')).length === 2")
        self.double_click(".write-rows .actions button", f"{rows}.length === 1 && {rows}[0].innerText.includes('Send now')")
        self.assertEqual(self.browser.count(".write-rows [aria-disabled=true]"), 0)
        self.await_mail(ALICE, "Day 1")
        self.assertIn("Day 2", self.browser.text(".write-rows"))

    def open_viewer(self) -> None:
        self.browser.do("click", selector=".read-file")
        self.see("File 1", ".read-view")

    def check_the_viewer(self) -> None:
        mail = letter("Three files", PAT, BOB)
        for number in 1, 2, 3:
            mail.add_attachment(f"File {number}", filename=f"{number}.txt")
        self.store([bytes(mail)])
        self.read("Three files")
        self.open_viewer()
        self.double_click('.read-viewer [aria-label="Next file"]')
        self.see("File 3", ".read-view")
        for is_held in False, True:
            self.dispatch("dispatchKeyEvent", type="rawKeyDown", key="Escape", windowsVirtualKeyCode=27, autoRepeat=is_held)
            self.await_effects()
            self.assertEqual((self.browser.count("dialog[open]"), self.browser.count(".read-subject")), (0, 1))
        self.open_viewer()
        self.double_click(CLOSE_VIEWER, "!document.querySelector('dialog[open]')")
        self.assertEqual((self.browser.count("[role=menu]"), self.browser.count(".read-subject")), (0, 1))

    def check_text_and_focus(self) -> None:
        self.store([bytes(letter("Word", PAT, BOB, "Wensleydale " * 100))])
        self.read("Word")
        self.double_click(".read-text p")
        self.assertNotEqual(self.browser.evaluate("getSelection().toString()"), "")
        is_writing = "document.activeElement.closest('.write-window')"
        self.double_click(".mail-side .compose", is_writing)
        self.assertEqual((self.browser.count(".write-window"), self.browser.evaluate(f"!!{is_writing}")), (1, True))
        self.press("Discard draft")

    def check_a_link_beneath(self) -> None:
        self.store([html_letter("Link", "<a href='mailto:kim@far.test' style='display: block; height: 600px'>Write to Kim</a>")])
        self.read("Link")
        self.press("More for this message")
        flag = "[role=menuitem]:nth-of-type(7)"
        self.assertEqual(self.browser.text(flag), "Flag this message")
        link = "document.querySelector('.read-frame').contentDocument.links[0]"
        self.browser.evaluate(f"{link}.addEventListener('click', () => (window.isFollowed = true))")
        self.double_click(flag, "!document.querySelector('[role=menu]')")
        self.assertIsNone(self.browser.evaluate("window.isFollowed"))

    def check_a_phone(self) -> None:
        self.browser.window(390, 800, phone=True)
        self.log_in(BOB)
        self.archive_one_of_two("Tapped", self.double_tap)

    def check_the_console(self) -> None:
        self.browser.open(self.url.replace("/mail/", "/console/"))
        self.settle()
        opener = "[aria-controls=menu]"
        self.double_click(opener)
        self.assertEqual(self.browser.count(f"{opener}[aria-expanded=true]"), 1)


if __name__ == "__main__":
    run_tests()
