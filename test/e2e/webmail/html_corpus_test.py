"""Opens HTML messages in Chromium, in a network namespace: no request leaves, no script runs, and the page stays whole.

It takes hostile messages of its own, and with DATA=FOLDER each *.eml file below that folder that mentions text/html. With
HTML_MESSAGES=N it takes a sample of N of those, by the seed in SEED. Attached messages are opened too.
"""

import itertools
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.run_tests import long_test, run_tests
from jmap.own_network import enter_own_network
from webmail import hostile_html
from webmail.reading_case import ReadingCase, html_letter, real_messages

BATCH = 100  # Messages that are imported at once, and shown at one width.
NOT_IN_A_QUOTE = """.write-editor :is(script, style, form, input, iframe, svg, [id], .mail-toast, [onerror], [href^=java],
  [style*='position: fixed'], [style*='position: absolute'])"""


class HtmlCorpusTest(ReadingCase):
    @long_test
    def test_no_message_can_do_anything(self) -> None:
        messages = {f"hostile {number}": html_letter(f"Hostile {number}", html) for number, html in enumerate(hostile_html.ALL)}
        if folder := os.environ.get("DATA"):
            messages |= real_messages(folder, int(os.environ.get("HTML_MESSAGES", sys.maxsize)), b"text/html")
        self.start_reading()
        self.attempts()
        faults, with_frames = {}, 0
        names = iter(messages)
        for width in itertools.cycle((1366, 360)):
            if not (batch := list(itertools.islice(names, BATCH))):
                break
            self.browser.do("resize", width=width, height=768, scheme="light")
            for name, email in zip(batch, self.imported([messages[name] for name in batch])):
                found = self.faults_of(email)
                with_frames += self.browser.evaluate("document.querySelector('.read-frame') !== null")
                if name.startswith("hostile"):
                    found += self.faults_of_quote()
                if found:
                    faults[name] = found
                    print(name, found[:3], flush=True)
        print(f"opened {len(messages)} messages, {len(hostile_html.ALL)} of them the test's own; {with_frames} showed HTML", flush=True)
        self.assertEqual(list(faults), [])

    def faults_of_quote(self) -> list[str]:
        """In a reply to the open message. The editor is part of the page, and has no frame to protect that."""
        self.browser.do("click", selector=".read-answers button")
        self.press("Show the quoted message")
        self.until("document.querySelector('.write-editor blockquote')")
        self.await_effects()
        faults: list[str] = self.browser.evaluate(f"[...document.querySelectorAll(`{NOT_IN_A_QUOTE}`)].map((one) => one.outerHTML)")
        self.press("Discard draft")
        self.until("!document.querySelector('.write-editor')")
        self.assertFalse(self.browser.evaluate("window.hasRun"))
        return faults + self.attempts()


if __name__ == "__main__":
    enter_own_network()
    run_tests()
