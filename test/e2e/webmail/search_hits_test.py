"""A search in the webmail leads to the message and the attachment that it has found."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.office_files import MAKERS, MEDIA_TYPES
from fixtures.organisation import BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.reading_case import ReadingCase

PAT = "Pat Lee <pat@partner.test>"
FIRST_OPEN = "document.querySelector('.read-open')"


class SearchHitsTest(ReadingCase):
    def test_search_hits(self) -> None:
        self.start_reading()
        first = letter("Harbour", PAT, BOB, "The quay is free on Monday.")
        for name, line in ("Plan.docx", "Two cranes"), ("Offer.docx", "Forty bollards"):
            first.add_attachment(MAKERS["docx"]([line]), *MEDIA_TYPES["docx"].split("/"), filename=name)
        texts = {3: "We need a dredger.", 5: "Agreed.\n\nPat wrote:\n> The quay is free on Monday."}
        answers = [letter("Re: Harbour", PAT, BOB, texts.get(number, "A long answer.\n" * 40)) for number in range(2, 9)]
        for answer in answers:
            answer["In-Reply-To"] = first["Message-ID"]
        self.store(bytes(one) for one in (first, *answers))
        for check in self.check_the_message, self.check_a_quotation, self.check_the_attachment:
            with self.subTest(check.__name__):
                check()

    def open_result(self, word: str) -> None:
        wait_until(lambda: self.bob.call("Email/query", filter={"text": word})["ids"], f"'{word}' to be found", 60)
        self.browser.evaluate(f"location.hash = '#/search/me/{word}'")
        self.browser.do("click", selector=f".mail-row a[href*='{word}']")
        self.await_texts()

    def await_texts(self) -> None:
        self.until(f"{FIRST_OPEN} && !document.querySelector('.read-open:not(:has(.read-text))')")

    def check_the_message(self) -> None:
        """The others are unread and long, and the hit is on the screen all the same."""
        def assert_shown() -> None:
            self.assertIn("dredger", self.browser.evaluate(f"{FIRST_OPEN}.innerText"))
            self.assertTrue(self.browser.evaluate(f"{FIRST_OPEN}.getBoundingClientRect().bottom < innerHeight"))
        self.open_result("dredger")
        assert_shown()
        self.browser.picture("search-hit-message", whole=False)
        self.await_writes()
        with self.reloading():
            self.browser.evaluate("setTimeout(() => location.reload())")
        self.await_texts()
        assert_shown()

    def check_a_quotation(self) -> None:
        self.open_result("quay")
        self.assertRegex(self.browser.evaluate(f"{FIRST_OPEN}.innerText"), r"(?s)Agreed.*The quay")

    def check_the_attachment(self) -> None:
        self.open_result("bollards")
        self.see("Matches the search", ".read-files")
        self.assertEqual(self.browser.evaluate("[...document.querySelectorAll('.read-file:has(mark)')].map((one) => one.title)"),
                         ["Offer.docx"])
        self.judge_sizes("search-hit-attachment")


if __name__ == "__main__":
    run_tests()
