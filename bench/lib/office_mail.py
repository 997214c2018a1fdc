"""The mail of an office of 50 people, for space.py: the texts of bench/made_mail, with real files from Debian packages attached.

The same seed and packages give the same mail. docs/benchmarks.md, "Disk space", states the mix.
"""

import base64
import dataclasses
import mimetypes
import pathlib
import random
import shutil
import subprocess
from collections.abc import Iterator

from bench_lib import WORK
from made_mail_writer import message_of
from made_senders import Dice, good_sender, suffix_of
from made_texts import FOLDER, read_layouts, read_texts

STAFF = 50
TEAM = 10
MESSAGES = 1500
# Manuals as PDF, LibreOffice's documents and presentations, Excel workbooks, and photographs.
PACKAGES = ("r-doc-pdf", "debian-reference-en", "libreoffice-common", "r-cran-openxlsx", "mate-backgrounds")
SUFFIXES = (".pdf", ".odt", ".ott", ".otp", ".xlsx", ".jpg", ".png")
FILE_BYTES = range(20_000, 3_000_000)
# Of the messages: from outside to one person, to one to three colleagues, to a team's list, to all staff.
AUDIENCE_SHARES = {"outside": 60, "colleagues": 35, "team": 4, "all": 1}
NEW_FILE_SHARE = 0.06
FORWARD_SHARE = 0.04
ENCLOSED = b"Content-Type: message/rfc822\r\n\r\n"
LINE_LENGTHS = (76, 76, 72, 64)  # Of base64, by the sender's mail client.


@dataclasses.dataclass(frozen=True)
class Message:
    text: bytes
    recipients: list[int]  # Numbers of accounts.
    author: int | None = None  # Who keeps a copy in Sent.


def real_files() -> list[pathlib.Path]:
    """The packages are downloaded and unpacked at the first call, and are not installed."""
    folder = pathlib.Path(WORK, "office-files")
    if not folder.exists():
        unpacking = folder.with_suffix(".new")
        shutil.rmtree(unpacking, ignore_errors=True)
        unpacking.mkdir(parents=True)
        subprocess.run(["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", *PACKAGES], cwd=unpacking, check=True)
        for package in list(unpacking.glob("*.deb")):
            subprocess.run(["dpkg", "-x", package, unpacking], check=True)
        unpacking.rename(folder)
    return [path for path in sorted(folder.rglob("*"))
            if path.suffix in SUFFIXES and not path.is_symlink() and path.stat().st_size in FILE_BYTES]


def attached(name: str, content: bytes, line_length: int = 76) -> bytes:
    digits = base64.b64encode(content)
    lines = b"\r\n".join(digits[at:at + line_length] for at in range(0, len(digits), line_length))
    kind = mimetypes.guess_type(name)[0] or "application/octet-stream"
    header = f'Content-Type: {kind}\r\nContent-Disposition: attachment; filename="{name}"\r\nContent-Transfer-Encoding: base64\r\n\r\n'
    return header.encode() + lines + b"\r\n"


def with_part(message: bytes, part: bytes, boundary: str) -> bytes:
    """`message` has its Content-Type after the other fields."""
    header, _, body = message.partition(b"\r\nContent-Type:")
    delimiter = f"\r\n--{boundary}".encode()
    return b"".join([header, f'\r\nContent-Type: multipart/mixed; boundary="{boundary}"\r\n'.encode(),
                     delimiter, b"\r\nContent-Type:", body, delimiter, b"\r\n", part, delimiter, b"--\r\n"])


def made_messages() -> Iterator[tuple[str, bytes]]:
    """A message for each good text, with its sender's use: a "letter" is one that a person wrote."""
    layouts = read_layouts(FOLDER / "dress/layouts.tpl")
    for text in read_texts(FOLDER):
        if not text.is_spam:
            dice = Dice(text.name)
            sender = good_sender(text, dice, suffix_of(text.language, dice))
            yield sender.use, message_of(text, sender, layouts, dice)


def audience_of(dice: random.Random) -> tuple[list[int], int | None]:
    """The recipients, and the author if that is one of the staff."""
    kind = dice.choices(list(AUDIENCE_SHARES), list(AUDIENCE_SHARES.values()))[0]
    count = {"outside": 1, "colleagues": dice.randint(1, 3), "team": TEAM, "all": STAFF}[kind]
    return dice.sample(range(STAFF), count), None if kind == "outside" else dice.randrange(STAFF)


def office_mail(seed: int) -> Iterator[Message]:
    dice = random.Random(seed)
    made = list(made_messages())
    letters = [text for use, text in made if use == "letter"]
    files = real_files()
    dice.shuffle(files)
    sent: list[tuple[pathlib.Path, bytes]] = []  # Each file so far, with the message that brought it.
    for number in range(MESSAGES):
        recipients, author = audience_of(dice)
        text = dice.choice(made)[1] if author is None else dice.choice(letters)
        # A node would take a second message with the same id for a retry.
        text = text.replace(b"Message-ID: <", f"Message-ID: <{number}.".encode(), 1)
        boundary, line_length, chance = f"=_{number}", dice.choice(LINE_LENGTHS), dice.random()
        if chance < NEW_FILE_SHARE and files:
            file = files.pop()
            text = with_part(text, attached(file.name, file.read_bytes(), line_length), boundary)
            sent.append((file, text))
        elif chance > 1 - FORWARD_SHARE and sent:
            file, original = dice.choice(sent)
            is_enclosed = dice.random() < 0.25
            part = ENCLOSED + original if is_enclosed else attached(file.name, file.read_bytes(), line_length)
            text = with_part(text, part, boundary)
        yield Message(text, recipients, author)
