#!/usr/bin/env python3
"""tools/lint/check_texts.py finds each planted fault, mends it with --add, and finds none in web/."""

import json
import pathlib
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/lint"))

from check_texts import Catalogue  # noqa: E402 (the path is set above)

SOURCES = {"src/main.tsx": 'import { A } from "./admin/page"; word("state", name);',
           "src/admin/page.tsx": 't("admin.title");',
           "src/mail/main.tsx": 'lazy(() => import("./settings"));',
           "src/mail/settings.ts": "t(`settings.days_${kind}`);"}
ENGLISH = {"language.name": "English", "state.sent": "Sent", "admin.title": "Queue"}
DAYS = "settings.days_left"


class TextsTest(unittest.TestCase):
    def setUp(self):
        self.web = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, source in SOURCES.items():
            (self.web / name).parent.mkdir(parents=True, exist_ok=True)
            (self.web / name).write_text(source)
        (self.web / "texts/mail").mkdir(parents=True)
        self.write("texts/en.json", ENGLISH)
        self.write("texts/mail/settings.en.json", {DAYS: "{count} days"})
        for name in ("texts/de.json", "texts/zh.json", "translated.json"):
            self.write(name, {})
        self.translate_all()

    def write(self, name, texts):
        (self.web / name).write_text(json.dumps(texts))

    def translate_all(self):
        catalogue = Catalogue(self.web)
        catalogue.add({key: dict.fromkeys(its, its["en"]) for key, its in catalogue.wanted().items()})
        self.assertEqual(self.findings(), [])

    def findings(self):
        return list(Catalogue(self.web).findings())

    def test_the_project_has_no_finding(self):
        self.assertEqual(list(Catalogue(CHECKOUT / "web").findings()), [])

    def test_only_a_complete_language_needs_the_texts_of_administrators(self):
        self.write("texts/de.json", {"language.name": "Deutsch", "admin.title": "Warteschlange"})
        self.write("texts/zh.json", {"language.name": "中文", "state.sent": "已发送"})
        self.assertEqual(self.findings(), ["de.json: state.sent is missing: Sent", "de.json: admin.title is surplus",
                                           "zh.json: admin.title is missing: Queue"])
        self.translate_all()

    def test_placeholders_must_match(self):
        for text, is_right in {"{count} {count|one:Tag|Tage}": True, "Tage": False, "{count} {name}": False,
                               "{count} {count|Tag|Tage}": False, "{count} {days|one:Tag|Tage}": False}.items():
            self.write("texts/mail/settings.de.json", {DAYS: text})
            self.assertEqual(not self.findings(), is_right, text)

    def test_a_changed_text_is_stale_until_its_new_wording_is_translated(self):
        self.write("texts/en.json", ENGLISH | {"state.sent": "Gone"})
        Catalogue(self.web).add({"state.sent": {"en": "Sent", "de": "Gesendet"}})
        self.assertEqual(self.findings(), ["state.sent has changed since it was translated: Gone"])
        self.translate_all()

    def test_a_text_of_the_webmail_that_no_source_names_is_found(self):
        self.write("texts/mail/settings.en.json", {DAYS: "{count} days", "settings.old": "Old"})
        self.assertIn("settings.en.json: no source names settings.old", self.findings())


if __name__ == "__main__":
    unittest.main()
