"""Reads the files of bench/made_mail. Its README.md describes their forms."""

import dataclasses
import functools
import pathlib
import re

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "made_mail"
NAMED_SENDER = re.compile(r"(.*) <([a-z0-9-]+)>")


@dataclasses.dataclass(frozen=True)
class Text:
    name: str  # Its file and its number there.
    is_spam: bool
    kind: str
    language: str
    sender: str  # The display name. Empty: one is invented.
    domain_label: str  # Empty: it follows from the display name.
    subject: str
    lines: list[str]


@dataclasses.dataclass(frozen=True)
class Layout:
    uses: list[str]
    pieces: dict[str, str]


def entries_of(file: pathlib.Path) -> list[list[str]]:
    """The lines of each entry, from the one that begins with "@@ "."""
    return [entry.strip().split("\n") for entry in file.read_text(encoding="utf-8").split("\n@@ ")[1:]]


def read_texts(folder: pathlib.Path) -> list[Text]:
    texts = []
    for file in sorted(folder.glob("*.txt")):
        for number, (head, subject, *lines) in enumerate(entries_of(file)):
            label, kind, language, *words = head.split()
            named = NAMED_SENDER.fullmatch(" ".join(words))
            sender, domain_label = named.groups() if named else (" ".join(words), "")
            lines = [line for line in lines if line]
            texts.append(Text(f"{file.stem}-{number}", label == "spam", kind, language, sender, domain_label, subject, lines))
    return texts


def read_layouts(file: pathlib.Path) -> list[Layout]:
    layouts = []
    for head, *lines in entries_of(file):
        pieces = (piece.partition(": ") for piece in re.split(r"\n(?! )", "\n".join(lines)))
        layouts.append(Layout(head.split()[1:], {name: markup for name, _, markup in pieces}))
    return layouts


@functools.cache
def stock() -> dict[str, list[str]]:
    """The lists of dress/stock.txt, by their names."""
    lists: dict[str, list[str]] = {}
    for head, *lines in entries_of(FOLDER / "dress/stock.txt"):
        for line in filter(None, lines):
            name, _, choices = line.partition(": ")
            lists.setdefault(f"{head} {name}", []).extend(choices.split(" | "))
    return lists
