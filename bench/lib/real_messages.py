"""The mails of bench-real and bench-overload: HTML mail from a data folder, filled up to the size of commercial mail and DKIM-signed.

The folder has good/SOURCE/* and spam/SOURCE/*, one mail a file. Of its good mail those count as commercial that have 4 KiB of HTML
and are neither replies, list posts nor bounces. What is made of them is kept in build/bench until the folder or this file changes.
"""

import binascii
import email
import email.message
import email.utils
import json
import math
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
from dataclasses import asdict, dataclass

from bench_lib import ROOT, WORK

FOLDER = pathlib.Path(WORK, "real")
DKIM_TOOL = os.path.join(ROOT, "build/release/test/dkim_tool")
SELECTOR = "s1"
MEAN_BYTES = 67 << 10
SIZE_SIGMA = 0.5  # Sizes are log-normal.
HTML_BYTES_MIN = {"good": 4096, "spam": 1024}
DOMAINS = {"known": 200, "new": 200, "spam": 400}  # Each has one mail.
LESSONS = 50  # Of each kind; none of them is sent.
NOT_COMMERCIAL = ("In-Reply-To", "References", "List-Post", "List-Id")


@dataclass
class Messages:
    """The mail of a domain is FOLDER/DOMAIN.eml."""

    origin: str  # Changes with what they were made of.
    key_record: str
    lessons: dict[str, list[str]]  # Files, by the option of `filter learn`.
    mean_bytes: float


def domains_of(group: str) -> list[str]:
    return [f"{group}{number}.test" for number in range(DOMAINS[group])]


def data_folder() -> pathlib.Path:
    """Ends the program with a message if DATA names none."""
    folder = pathlib.Path(os.environ.get("DATA", ""))
    if not os.environ.get("DATA") or not all((folder / kind).is_dir() for kind in ("good", "spam")):
        sys.exit("This benchmark sends real mail, which is not part of the repository. Give DATA=FOLDER, where FOLDER has good/SOURCE/*\n"
                 "and spam/SOURCE/*, one mail a file. docs/benchmarks.md names public sources.")
    return folder.resolve()


def prepare() -> Messages:
    folder = data_folder()
    files = {kind: sorted(path for path in folder.glob(f"{kind}/*/*") if path.is_file()) for kind in ("good", "spam")}
    origin = f"{folder} {len(files['good'])} {len(files['spam'])} {binascii.crc32(pathlib.Path(__file__).read_bytes())}"
    index = FOLDER / "index.json"
    if index.exists() and (kept := json.loads(index.read_text()))["origin"] == origin:
        return Messages(**kept)
    print(f"  making {sum(DOMAINS.values())} signed mails of those in {folder}", flush=True)
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True)
    key = FOLDER / "dkim.key"
    key.write_bytes(dkim_tool("make", "rsa"))
    rng = random.Random(1)
    lessons, sizes = {}, []
    for kind, option, domains in (("good", "--ham", domains_of("known") + domains_of("new")), ("spam", "--spam", domains_of("spam"))):
        chosen = choose(rng.sample(files[kind], len(files[kind])), kind, LESSONS + len(domains))
        lessons[option] = [str(path) for path in chosen[:LESSONS]]
        templates = chosen[LESSONS:]
        for number, domain in enumerate(domains):
            size = rng.lognormvariate(math.log(MEAN_BYTES) - SIZE_SIGMA**2 / 2, SIZE_SIGMA)
            mail = rebuild(read(templates[number % len(templates)]), domain, int(size), keeps_author=kind == "spam")
            sizes.append((FOLDER / f"{domain}.eml").write_bytes(dkim_tool("sign", str(key), domain, SELECTOR, mail=mail)))
    messages = Messages(origin, dkim_tool("record", str(key)).decode().strip(), lessons, sum(sizes) / len(sizes))
    index.write_text(json.dumps(asdict(messages)))
    return messages


def dkim_tool(*arguments: str, mail: bytes = b"") -> bytes:
    return subprocess.run([DKIM_TOOL, *arguments], input=mail, capture_output=True, check=True).stdout


def read(path: pathlib.Path) -> email.message.Message:
    return email.message_from_bytes(path.read_bytes())


def choose(paths: list[pathlib.Path], kind: str, count: int) -> list[pathlib.Path]:
    """The first `count` that fit, or all that do."""
    chosen = []
    for path in paths:
        if b"text/html" not in path.read_bytes():
            continue
        mail = read(path)
        is_commercial = not any(name in mail for name in NOT_COMMERCIAL) and mail.get_content_type() != "multipart/report"
        if len(text_of(mail, "html")) >= HTML_BYTES_MIN[kind] and (is_commercial or kind == "spam"):
            chosen.append(path)
        if len(chosen) == count:
            break
    if len(chosen) < 2 * LESSONS:
        sys.exit(f"DATA has {len(chosen)} HTML mails that fit in {kind}/; the benchmark needs {2 * LESSONS}")
    return chosen


def text_of(mail: email.message.Message, subtype: str) -> bytes:
    """Of its first text part of that subtype, in UTF-8 with LFs; empty if there is none."""
    for part in mail.walk():
        payload = part.get_payload(decode=True) if part.get_content_type() == f"text/{subtype}" else None
        if isinstance(payload, bytes):
            try:
                text = payload.decode(part.get_content_charset("utf-8"), "replace")
            except LookupError:
                text = payload.decode("utf-8", "replace")
            return re.sub(r"\r\n?", "\n", text).encode()
    return b""


def fill_up(html: bytes, encoded_bytes: int) -> bytes:
    """Repeats the content of its body until its quoted-printable form has about that size. A larger one stays as it is."""
    body = re.search(rb"<body[^>]*>(.*)</body", html, re.DOTALL | re.IGNORECASE)
    content, end = (body.group(1), body.end(1)) if body and body.group(1) else (html, len(html))
    missing = (encoded_bytes - len(quoted_printable(html))) * len(content) // len(quoted_printable(content))
    if missing <= 0:
        return html
    filling = (content * (missing // len(content) + 1))[:missing]
    return html[:end] + filling[:filling.rfind(b">") + 1] + html[end:]


def quoted_printable(text: bytes) -> bytes:
    return binascii.b2a_qp(text).replace(b"\n", b"\r\n")


def rebuild(mail: email.message.Message, domain: str, size_bytes: int, keeps_author: bool) -> bytes:
    """With its subject, text and HTML, as a bulk sender of that domain would send it."""
    def field(name: str) -> str:
        return re.sub(r"\r?\n", "\r\n", next((value for key, value in mail.raw_items() if key.lower() == name), ""))

    def part(subtype: str, text: bytes) -> bytes:
        header = f"Content-Type: text/{subtype}; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n"
        return header.encode() + quoted_printable(text) + b"\r\n"

    author = field("from") if keeps_author else f"Customer Service <service@{domain}>"
    header = (f"From: {author}\r\nTo: customers@bench.test\r\nSubject: {field('subject')}\r\nDate: {email.utils.formatdate()}\r\n"
              f"Message-ID: <1@{domain}>\r\nMIME-Version: 1.0\r\n").encode("utf-8", "surrogateescape")
    plain = text_of(mail, "plain")
    html = part("html", fill_up(text_of(mail, "html"), size_bytes - len(header) - len(quoted_printable(plain))))
    if not plain:
        return header + html
    return (header + b'Content-Type: multipart/alternative; boundary="=_part"\r\n\r\n--=_part\r\n' + part("plain", plain)
            + b"--=_part\r\n" + html + b"--=_part--\r\n")
