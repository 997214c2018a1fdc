"""Whole messages, with header and MIME structure, from the texts and layouts of bench/made_mail."""

import base64
import email.header
import email.utils
import mimetypes
import pathlib
import quopri

from bench_lib import WORK
from made_html import Page, plain
from made_senders import Dice, Sender, filled, good_sender, spam_sender, suffix_of
from made_texts import FOLDER, Layout, Text, read_layouts, read_texts
from modern_mail import LabelledMail

RECIPIENT = "ann@example.test"
FIRST_DATE, LAST_DATE = 1_640_995_200, 1_790_000_000
# Of the messages of each use: text alone, HTML alone, both.
BODY_SHARES = {"campaign": [2, 33, 65], "notice": [10, 40, 50], "letter": [25, 8, 67], "system": [45, 40, 15], "spam": [5, 55, 40]}
FILE_BEGINNINGS = {".pdf": b"%PDF-1.4\n%%EOF\n", ".jpg": b"\xff\xd8\xff\xe0\x00\x10JFIF\x00", ".png": b"\x89PNG\r\n\x1a\n",
                   ".docx": b"PK\x05\x06" + bytes(18), ".xlsx": b"PK\x05\x06" + bytes(18)}
OFFICE_TYPES = {".docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
                ".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}
LETTER_KINDS, LETTERS_OF_A_LANGUAGE = ("personal", "business", "enquiry", "community"), 20


def training_mails(folder: pathlib.Path = pathlib.Path(WORK, "made_mail")) -> list[LabelledMail]:
    """A message for each training text, written to a file below the folder."""
    layouts = read_layouts(FOLDER / "dress/layouts.tpl")
    mails = []
    for text in read_texts(FOLDER):
        dice = Dice(text.name)
        sender = spam_sender(text, dice) if text.is_spam else good_sender(text, dice, suffix_of(text.language, dice))
        path = folder / ("spam" if text.is_spam else "good") / f"{text.name}.eml"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(message_of(text, sender, layouts, dice))
        mails.append(LabelledMail(str(path), text.is_spam, "made"))
    return mails


def reference_messages() -> dict[str, bytes]:
    """The built-in reference of good mail, by name. It shares no layout with the training mail, and only the texts of `plain_letters`."""
    layouts = read_layouts(FOLDER / "reference/layouts.tpl")
    messages = {}
    for text in read_texts(FOLDER / "reference"):
        dice = Dice(text.name)
        messages[text.name] = message_of(text, good_sender(text, dice, "example"), layouts, dice, is_packed=True)
    return messages | plain_letters()


def plain_letters() -> dict[str, bytes]:
    """Some training letters of each language, personal ones first. The proof gives no letter credit from the built-in model."""
    letters = [text for kind in LETTER_KINDS for text in read_texts(FOLDER) if text.kind == kind and not text.is_spam]
    messages = {}
    for language in sorted({text.language for text in letters}):
        for text in [text for text in letters if text.language == language][:LETTERS_OF_A_LANGUAGE]:
            lines = ["Received: from mail.example by mx.example", "From: writer@mail.example", f"Subject: {text.subject}",
                     "Content-Type: text/plain; charset=utf-8", "", *map(plain, text.lines), ""]
            messages[text.name] = "\r\n".join(lines).encode()
    return messages


def message_of(text: Text, sender: Sender, layouts: list[Layout], dice: Dice, is_packed: bool = False) -> bytes:
    """`is_packed`: it is going to be compressed, so its text gets no transfer encoding."""
    page = Page(text, sender, layouts, dice)
    encoding = "8bit" if is_packed else dice.choices(["quoted-printable", "base64", "8bit"], [70, 15, 15])[0]
    subtypes = dice.choices([["plain"], ["html"], ["plain", "html"]], [1, 0, 0] if text.kind == "bounce" else BODY_SHARES[sender.use])[0]
    parts = [part(f"text/{subtype}; charset=utf-8", (page.html_part() if subtype == "html" else page.text_part()).encode(), encoding)
             for subtype in subtypes]
    if text.kind == "invite":
        parts.append(part("text/calendar; charset=utf-8; method=REQUEST", invitation(text, sender, dice).encode(), encoding))
    body = parts[0] if len(parts) == 1 else multipart("alternative", parts, dice)
    files = [line[2:] for line in text.lines if line.startswith("+ ")]
    if not text.sender and text.kind in ("billing", "business") and dice.chance(0.2):
        files.append(f"{dice.pick('words file')}{dice.randint(100, 99999)}.pdf")
    if text.kind == "bounce":
        body = multipart("report; report-type=delivery-status", [body, delivery_status(sender)], dice)
    elif files:
        body = multipart("mixed", [body, *map(attachment, files)], dice)
    return (header_of(text, sender, page, dice).encode() + body).replace(b"\n", b"\r\n")


def header_of(text: Text, sender: Sender, page: Page, dice: Dice) -> str:
    is_by_bcc = sender.use == "letter" and dice.chance(0.25 if text.is_spam else 0.05)
    subject = text.subject if text.subject.isascii() else email.header.Header(text.subject, "utf-8").encode()
    date = email.utils.formatdate(dice.randint(FIRST_DATE, LAST_DATE)).replace("-0000", "+0000")
    relay, *software = filled(dice.pick(f"fields {sender.use}"), dice).replace("DOMAIN", sender.domain).split(" ;; ")
    signature = (f"v=1; a=rsa-sha256; c=relaxed/relaxed; d={sender.domain}; s={dice.pick('fields selector')};\n"
                 f"\th=from:to:subject:date:message-id:mime-version:content-type; bh={dice.token(8)}; b={dice.token(16)}")
    fields = {
        "Received": f"from {relay} ({relay} [192.0.2.{dice.randint(1, 254)}])\n\tby mx.example.test with ESMTPS; {date}",
        "DKIM-Signature": signature * dice.chance(0.85),
        "From": email.utils.formataddr((sender.name, sender.address)),
        "Reply-To": sender.reply_to,
        "To": "undisclosed-recipients:;" if is_by_bcc else RECIPIENT,
        "Subject": subject,
        "Date": date,
        "Message-ID": f"<{dice.token(20)}@{sender.domain}>" * dice.chance(0.93 if sender.use in ("system", "spam") else 1),
    }
    if sender.use == "campaign" and dice.chance(0.4 if text.is_spam else 0.8):
        fields |= {"List-Unsubscribe": f"<{page.url()}>", "List-Unsubscribe-Post": "List-Unsubscribe=One-Click" * dice.chance(0.7)}
    if text.kind in ("autoreply", "bounce"):
        fields["Auto-Submitted"] = "auto-replied"
    if text.subject.lower().startswith(("re:", "aw:")) and not text.is_spam:
        fields["In-Reply-To"] = fields["References"] = f"<{dice.token(20)}@example.test>"
    lines = [f"{name}: {value}" for name, value in fields.items() if value] + software + ["MIME-Version: 1.0"]
    return "".join(f"{line}\n" for line in lines)


def part(content_type: str, content: bytes, encoding: str) -> bytes:
    if encoding != "8bit":
        content = base64.encodebytes(content) if encoding == "base64" else quopri.encodestring(content)
    return f"Content-Type: {content_type}\nContent-Transfer-Encoding: {encoding}\n\n".encode() + content + b"\n"


def multipart(subtype: str, parts: list[bytes], dice: Dice) -> bytes:
    boundary = dice.choice(["----=_Part_", "b1_", "000000000000", "_000_", "--==_mimepart_"]) + dice.token(12)
    line = f"--{boundary}\n".encode()
    return f'Content-Type: multipart/{subtype}; boundary="{boundary}"\n\n'.encode() + line + line.join(parts) + f"--{boundary}--\n".encode()


def attachment(name: str) -> bytes:
    """An empty file of the type that the name says."""
    suffix = pathlib.PurePath(name).suffix
    content_type = OFFICE_TYPES.get(suffix) or mimetypes.types_map[suffix]
    return f'Content-Disposition: attachment; filename="{name}"\n'.encode() + part(content_type, FILE_BEGINNINGS[suffix], "base64")


def invitation(text: Text, sender: Sender, dice: Dice) -> str:
    day = f"2026{dice.randint(1, 12):02}{dice.randint(1, 28):02}"
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", f"PRODID:-//{sender.site}//Calendar//EN", "METHOD:REQUEST", "BEGIN:VEVENT",
             f"UID:{dice.token(16)}", f"DTSTAMP:{day}T070000Z", f"DTSTART:{day}T130000Z", f"DTEND:{day}T140000Z",
             f"ORGANIZER:mailto:{sender.address}", f"ATTENDEE;RSVP=TRUE:mailto:{RECIPIENT}", f"SUMMARY:{text.subject}",
             f"DESCRIPTION:{plain(text.lines[0]).splitlines()[0]}", f"URL:{sender.link_base}{dice.token(10)}",
             "END:VEVENT", "END:VCALENDAR"]
    return "\n".join(lines)


def delivery_status(sender: Sender) -> bytes:
    status = f"Reporting-MTA: dns; {sender.domain}\n\nFinal-Recipient: rfc822; office@{sender.site}\nAction: failed\nStatus: 5.0.0\n"
    return part("message/delivery-status", status.encode(), "8bit")
