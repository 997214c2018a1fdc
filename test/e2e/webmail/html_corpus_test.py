"""Opens HTML messages in Chromium, in a network namespace: no request leaves, no script runs, and the page stays whole.

It takes hostile messages of its own, and with DATA=FOLDER the HTML messages in the *.eml files below that folder. With
HTML_MESSAGES=N it takes a sample of N of those, by the seed in SEED.
"""

import email
import os
import pathlib
import random
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.run_tests import long_test, run_tests
from jmap.own_network import enter_own_network
from webmail import hostile_html
from webmail.reading_case import ReadingCase, html_letter

BATCH = 100  # Messages at one width.
NOT_IN_A_QUOTE = """.write-editor :is(script, style, form, input, iframe, svg, [id], .mail-toast, [onerror], [href^=java],
  [style*='position: fixed'], [style*='position: absolute'])"""
# Without them, each message is a conversation of its own.
THREAD_FIELDS = re.compile(rb"^(?=(Message-ID|References|In-Reply-To)\s*:)", re.IGNORECASE | re.MULTILINE)


def real_messages(folder: str) -> dict[str, bytes]:
    paths = sorted(pathlib.Path(folder).rglob("*.eml"))
    seed, wanted = int(os.environ.get("SEED", random.randrange(1 << 32))), int(os.environ.get("HTML_MESSAGES", len(paths)))
    print(f"SEED={seed}", flush=True)
    random.Random(seed).shuffle(paths)
    found: dict[str, bytes] = {}
    for path in paths:
        if len(found) == wanted:
            break
        text = path.read_bytes()
        if b"text/html" in text.lower() and any(part.get_content_type() == "text/html" for part in email.message_from_bytes(text).walk()):
            found[str(path)] = THREAD_FIELDS.sub(b"Old-", text.replace(b"\0", b""))
    return found


class HtmlCorpusTest(ReadingCase):
    @long_test
    def test_no_message_can_do_anything(self) -> None:
        messages = {f"hostile {number}": html_letter(f"Hostile {number}", html) for number, html in enumerate(hostile_html.ALL)}
        if folder := os.environ.get("DATA"):
            messages |= real_messages(folder)
        self.start_reading()
        self.attempts()
        faults = {}
        for number, (name, text) in enumerate(messages.items()):
            if number % BATCH == 0:
                self.browser.do("resize", width=360 if number // BATCH % 2 else 1366, height=768, scheme="light")
            found = self.faults_of(self.imported(text))
            if number < len(hostile_html.ALL):
                found += self.faults_of_quote()
            if found:
                faults[name] = found
                print(name, found[:3], flush=True)
        print(f"opened {len(messages)} messages, {len(hostile_html.ALL)} of them the test's own", flush=True)
        self.assertEqual(list(faults), [])

    def faults_of_quote(self) -> list[str]:
        """In a reply to the open message. The editor is part of the page, and has no frame to protect that."""
        self.browser.do("click", selector=".read-answers button")
        self.until("document.querySelector('.write-editor blockquote')")
        self.await_effects()
        faults: list[str] = self.browser.evaluate(f"[...document.querySelectorAll(`{NOT_IN_A_QUOTE}`)].map((one) => one.outerHTML)")
        self.press("Discard draft")
        self.until("!document.querySelector('.write-editor')")
        self.assertFalse(self.browser.evaluate("window.hasRun"))
        return faults + self.attempts()

    def imported(self, text: bytes) -> dict[str, str]:
        inbox = self.bob.call("Mailbox/query", filter={"role": "inbox"})["ids"][0]
        email_import = {"blobId": self.bob.upload(text).json()["blobId"], "mailboxIds": {inbox: True}, "keywords": {"$seen": True}}
        return dict(self.bob.call("Email/import", emails={"new": email_import})["created"]["new"])


if __name__ == "__main__":
    enter_own_network()
    run_tests()
