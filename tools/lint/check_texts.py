#!/usr/bin/env python3
"""Finds missing, surplus and stale texts in web/texts, and those whose {placeholders} differ from the English ones.

Usage: check_texts.py
       check_texts.py --wanted     prints what must be translated, as {KEY: {LANGUAGE: TEXT}}, with the English
       check_texts.py --add FILE   takes such a file with its texts filled in, and removes surplus ones
"""

import json
import os
import pathlib
import re
import sys
import zlib
from collections.abc import Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../build"))
from web_texts import BUILT_IN_LANGUAGE, NOTE, WEB, keys_named, reachable, read_json, read_texts

# The other languages have only the texts of the webmail and of the users' pages.
COMPLETE_LANGUAGES = {"zh"}
ENTRIES = "src/main.tsx", "src/mail/main.tsx"
ADMINISTRATION = "src/admin/"
# For each text of users, a checksum of the English from which it was translated.
CHECKSUMS = "translated.json"
PLURAL_CATEGORIES = {"zero", "one", "two", "few", "many"}


def checksum_of(text: str) -> str:
    return f"{zlib.crc32(text.encode()):08x}"


def placeholders_of(text: str) -> set[str]:
    """A choice of plural forms, {count|one:...|...}, does not show the number, and so does not count."""
    return set(re.findall(r"\{(\w+)\}", text))


def has_sound_plurals(text: str, english: str) -> bool:
    for name, forms in re.findall(r"\{(\w+)\|([^{}]*)\}", text):
        categories = {form.partition(":")[0] for form in forms.split("|")[:-1]}
        if not categories or not categories <= PLURAL_CATEGORIES or not re.search(rf"\{{{name}[|}}]", english):
            return False
    return True


def write_json(path: pathlib.Path, texts: dict[str, str]) -> None:
    path.write_text(json.dumps(texts, ensure_ascii=False, indent=2) + "\n")


class Catalogue:
    def __init__(self, web: pathlib.Path) -> None:
        self.web = web
        self.parts = {path: read_json(path) for path in sorted((web / "texts").rglob(f"*{BUILT_IN_LANGUAGE}.json"))}
        self.english = {key: text for its in self.parts.values() for key, text in its.items()}
        self.languages = sorted(read_texts(web / "texts").keys() - {BUILT_IN_LANGUAGE})
        self.checksums = read_json(web / CHECKSUMS)
        sources = {source for entry in ENTRIES for source in reachable(entry, self.imports_of)}
        self.of_users = keys_named((web / source for source in sources), self.english) | {"language.name"}

    def imports_of(self, source: str) -> Iterator[str]:
        for name in re.findall(r'(?:from |import\(?)\s*"(\.[^"]*)"', (self.web / source).read_text()):
            stem = os.path.normpath(os.path.join(os.path.dirname(source), name))
            if not stem.startswith(ADMINISTRATION):
                yield from (stem + ending for ending in (".ts", ".tsx") if (self.web / (stem + ending)).exists())

    def files(self) -> Iterator[tuple[str, pathlib.Path, dict[str, str], dict[str, str]]]:
        """Each translation's language, path and texts, and the English ones that belong into it."""
        for language in self.languages:
            for part, english in self.parts.items():
                path = part.with_name(part.name.removesuffix(f"{BUILT_IN_LANGUAGE}.json") + f"{language}.json")
                due = {key: text for key, text in english.items() if language in COMPLETE_LANGUAGES or key in self.of_users}
                yield language, path, read_json(path) if path.exists() else {}, due

    def stale_keys(self) -> list[str]:
        return [key for key, checksum in self.checksums.items() if key in self.of_users and checksum != checksum_of(self.english[key])]

    def findings(self) -> Iterator[str]:
        for part, english in self.parts.items():
            if part.parent.name == "mail":
                yield from (f"{part.name}: no source names {key}" for key in english if key not in self.of_users)
        yield from (f"{key} has changed since it was translated: {self.english[key]}" for key in self.stale_keys())
        unrecorded = sorted(self.of_users ^ self.checksums.keys())
        if unrecorded:
            yield f"{CHECKSUMS} is out of date for {', '.join(unrecorded)}"
        for _, path, texts, due in self.files():
            yield from (f"{path.name}: {key} is missing: {text}" for key, text in due.items() if key not in texts)
            for key, text in texts.items():
                if key not in due:
                    yield f"{path.name}: {key} is surplus"
                elif placeholders_of(text) != placeholders_of(due[key]) or not has_sound_plurals(text, due[key]):
                    yield f"{path.name}: {key} has other placeholders than: {due[key]}"

    def wanted(self) -> dict[str, dict[str, str]]:
        """A stale text comes with its old translations."""
        stale = set(self.stale_keys())
        wanted: dict[str, dict[str, str]] = {}
        for language, _, texts, due in self.files():
            for key in (key for key in due if key in stale or key not in texts):
                wanted.setdefault(key, {BUILT_IN_LANGUAGE: due[key]})[language] = texts.get(key, "")
        return wanted

    def add(self, given: dict[str, dict[str, str]]) -> None:
        """A text may also have moved to another file. A translation of an older wording is passed over."""
        given = {key: its for key, its in given.items() if its.get(BUILT_IN_LANGUAGE) in (None, self.english.get(key))}
        files = list(self.files())
        for language, path, _, due in files:
            known = {key: text for its, _, texts, _ in files if its == language for key, text in texts.items()}
            known |= {key: its[language] for key, its in given.items() if its.get(language)}
            write_json(path, {NOTE: "Model-translated from the English file."} | {key: known[key] for key in due if key in known})
        still_stale = {key: self.checksums[key] for key in self.stale_keys() if key not in given}
        self.checksums = {key: checksum_of(self.english[key]) for key in sorted(self.of_users)} | still_stale
        write_json(self.web / CHECKSUMS, self.checksums)


def main() -> None:
    catalogue = Catalogue(WEB)
    match sys.argv[1:]:
        case ["--wanted"]:
            print(json.dumps(catalogue.wanted(), ensure_ascii=False, indent=2))
            return
        case ["--add", path]:
            catalogue.add(json.loads(pathlib.Path(path).read_bytes()))
        case [_, *_]:
            sys.exit(__doc__)
    if findings := list(catalogue.findings()):
        sys.exit("\n".join([*findings, "Translate what 'tools/lint/check_texts.py --wanted' prints, and give it to --add."]))
    print("texts: nothing found")


if __name__ == "__main__":
    main()
