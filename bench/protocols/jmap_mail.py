"""The account of jmap.py: a large INBOX, Sent and 198 small folders, with threads that span them. The same size gives the same mail."""

import collections
import dataclasses
import email.utils
import imaplib
import itertools
import os
import pathlib
import random
from collections.abc import Iterable, Iterator

from imap_client import ImapClient
from made_texts import FOLDER, read_texts

FOLDERS = ["INBOX", "Sent", *(f"Project {number}" for number in range(1, 199))]
INBOX_SHARE = 0.5  # Of the threads.
REPLY_SHARE = 0.55
RARE_WORDS = 100_000
FIRST_DATE, LAST_DATE = 1_640_000_000, 1_790_000_000
MESSAGES_PER_ROUND = 10_000
MESSAGES_PER_APPEND = 200


@dataclasses.dataclass(frozen=True)
class Message:
    folder: str
    date: int
    flags: str
    message_id: str
    thread: int  # The number of its first message.
    rare_words: list[str]
    text: bytes


@dataclasses.dataclass
class Thread:
    number: int
    folder: str
    subject: str
    people: list[str]
    references: list[str]


def rare_words() -> list[str]:
    """They stand for names and terms, most frequent first. All have one length, so that none is a part of another."""
    syllables = [consonant + vowel for consonant in "bdfgkmnprtvz" for vowel in "aiou"]
    numbers = random.Random(0).sample(range(len(syllables) ** 4), RARE_WORDS)
    return ["".join(syllables[number // len(syllables) ** place % len(syllables)] for place in range(4)) + "k" for number in numbers]


def made_messages(count: int) -> Iterator[Message]:
    """Oldest first, of about 2 KB: paragraphs of bench/made_mail, and 20 rare words by Zipf's law."""
    dice = random.Random(count)
    texts = [text for text in read_texts(FOLDER) if text.language == "en" and not text.is_spam]
    paragraphs = [line for text in texts for line in text.lines if line.isascii() and 60 < len(line) < 900]
    subjects = [text.subject for text in texts if text.subject.isascii()]
    words = rare_words()
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    people = [f"{word[:4].title()} {word[4:].title()} <{word[:4]}@{word[4:]}.test>" for word in words[-2000:]]
    recent: collections.deque[Thread] = collections.deque(maxlen=100)
    for number in range(count):
        if recent and dice.random() < REPLY_SHARE:
            thread = dice.choice(recent)
        else:
            folder = "INBOX" if dice.random() < INBOX_SHARE else dice.choice(FOLDERS[2:])
            thread = Thread(number, folder, dice.choice(subjects), dice.sample(people, 3), [])
            recent.append(thread)
        is_own = bool(thread.references) and dice.random() < 0.3
        date = FIRST_DATE + (LAST_DATE - FIRST_DATE) * number // count
        message_id = f"{number}.{dice.getrandbits(48):x}@src.test"
        parties = ["Alice <alice@example.test>", dice.choice(thread.people)]
        header = [f"From: {parties[not is_own]}", f"To: {parties[is_own]}", f"Date: {email.utils.formatdate(date - 5)}",
                  f"Subject: {'Re: ' * bool(thread.references)}{thread.subject}", f"Message-ID: <{message_id}>",
                  "MIME-Version: 1.0", "Content-Type: text/plain; charset=utf-8"]
        if thread.references:
            header += [f"In-Reply-To: {thread.references[-1]}", "References: " + "\r\n ".join(thread.references[-10:])]
        thread.references.append(f"<{message_id}>")
        rare = dice.choices(words, cum_weights=weights, k=20)
        text = "\r\n\r\n".join(["\r\n".join(header), *dice.choices(paragraphs, k=dice.randint(3, 15)), " ".join(rare)]) + "\r\n"
        flags = "\\Seen" if is_own or dice.random() < 0.9 else ""
        yield Message("Sent" if is_own else thread.folder, date, flags, message_id, thread.number, rare, text.encode())


def write_maildir(maildir: str, messages: Iterable[Message]) -> None:
    places = {folder: pathlib.Path(maildir, "" if folder == "INBOX" else f".{folder}") for folder in FOLDERS}
    for place, part in itertools.product(places.values(), ("cur", "new", "tmp")):
        (place / part).mkdir(parents=True)
    for message in messages:
        file = places[message.folder] / "cur" / f"{message.date}.bench:2,{'S' if message.flags else ''}"
        file.write_bytes(message.text)
        os.utime(file, (message.date, message.date))


def fill_account(port: int, login: str, password: str, messages: Iterator[Message]) -> None:
    """Appends the messages by IMAP to an account that has none."""
    client = ImapClient(port)
    client.ask(f"LOGIN {login} {password}")
    existing = client.read('LIST "" *')
    for folder in FOLDERS:
        if folder not in existing:
            client.ask(f'CREATE "{folder}"')
    while batch := sorted(itertools.islice(messages, MESSAGES_PER_ROUND), key=lambda message: message.folder):
        for folder, group in itertools.groupby(batch, lambda message: message.folder):
            while some := list(itertools.islice(group, MESSAGES_PER_APPEND)):
                literals = (f" ({one.flags}) {imaplib.Time2Internaldate(one.date)} {{{len(one.text)}+}}\r\n{one.text.decode()}"
                            for one in some)
                client.ask(f'APPEND "{folder}"{"".join(literals)}')
    client.close()
