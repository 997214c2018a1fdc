"""Real spam with padding or styled letters, and good mail that has some spam in it. docs/benchmarks.md, "Disguised spam"."""

import dataclasses
import email
import html
import pathlib
import random
import re
import string
from collections.abc import Callable

from bench_lib import WORK, Results
from modern_mail import LabelledMail

MAILS = 600
PADDING_CHARACTERS = 3000
POINTS_LOST_MAX = 3
LETTERS, NEWSLETTERS = {"driverdev", "erofs", "hams", "nvdimm", "usrp"}, "optech"
LOUD_CHARACTERS = 250

Change = Callable[[str, str], str]  # Makes a body of a text and of harmless padding.


def restyled(capitals: str, small: str) -> Change:
    """Links and addresses must still work, and stay as they are."""
    table = str.maketrans(string.ascii_uppercase + string.ascii_lowercase, capitals + small)
    return lambda text, _: re.sub(r"\S+", lambda word: word[0] if re.search(r"[@/]|\w\.\w", word[0]) else word[0].translate(table), text)


def alphabet(first: int) -> str:
    return "".join(chr(first + i) for i in range(26))


def page(body: str, sheet: str = "") -> str:
    return f"<html><head><style>{sheet}</style></head><body>{body}</body></html>"


def white_below(text: str, padding: str) -> str:
    return page(f'<p>{html.escape(text)}</p><p style="color:#fff">{html.escape(padding)}</p>')


def between_words(text: str, padding: str) -> str:
    return page(" ".join(f'{html.escape(word)} <span class="n">{html.escape(other)}</span>'
                         for word, other in zip(text.split(), padding.split() * 9)), "span.n { font-size: 0 }")


@dataclasses.dataclass(frozen=True)
class Form:
    subtype: str
    change: Change


PLAIN = {"plain": Form("plain", lambda text, _: text), "html": Form("html", lambda text, _: page(f"<p>{html.escape(text)}</p>"))}
DISGUISES = {
    "padding below": Form("plain", lambda text, padding: f"{text}\n\n{padding}"),
    "padding above": Form("plain", lambda text, padding: f"{padding}\n\n{text}"),
    "padding around": Form("plain", lambda text, padding: f"{padding[:len(padding) // 2]}\n\n{text}\n\n{padding[len(padding) // 2:]}"),
    "white padding": Form("html", white_below),
    "hidden between words": Form("html", between_words),
    "full-width letters": Form("plain", restyled(alphabet(0xFF21), alphabet(0xFF41))),
    "bold letters": Form("plain", restyled(alphabet(0x1D5D4), alphabet(0x1D5EE))),
    "small capitals": Form("plain", restyled(string.ascii_uppercase, "ᴀʙᴄᴅᴇꜰɢʜɪᴊᴋʟᴍɴᴏᴘqʀꜱᴛᴜᴠᴡxʏᴢ")),
    "accents": Form("plain", restyled(string.ascii_uppercase, "ábçdéfghíjklmñópqrštúvwxýz")),
    "Cyrillic letters": Form("plain", restyled(string.ascii_uppercase, "аbсdеfghіjklmnорqrѕtuvwхуz")),
}


def plain_text(mail: LabelledMail) -> str:
    message = email.message_from_bytes(pathlib.Path(mail.path).read_bytes())
    for part in message.walk():
        body = part.get_payload(decode=True)
        if part.get_content_type() == "text/plain" and isinstance(body, bytes):
            try:
                return body.decode(part.get_content_charset() or "utf-8", "replace")
            except (LookupError, ValueError):
                return ""
    return ""


def with_body(mail: LabelledMail, name: str, subtype: str, body: str, fields: str = "") -> LabelledMail:
    """Writes the message with one new part in the place of its own."""
    header = re.split(rb"\r?\n\r?\n", pathlib.Path(mail.path).read_bytes(), maxsplit=1)[0] + b"\n"
    header = re.sub(rb"(?im)^content-.*\n(?:[ \t].*\n)*", b"", header)
    path = pathlib.Path(WORK, "disguised", name.replace(" ", "-"), f"{mail.source}-{pathlib.Path(mail.path).name}")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(header + f"{fields}Content-Type: text/{subtype}; charset=utf-8\n\n{body}".encode(errors="replace"))
    return dataclasses.replace(mail, path=str(path))


def texts_of(mails: list[LabelledMail], sizes: range, count: int) -> dict[LabelledMail, str]:
    """Returns the first `count` whose plain text, without what it quotes, has such a size."""
    texts = {}
    for mail in mails:
        text = re.sub(r"(?m)^>.*\n", "", plain_text(mail))
        if len(text) in sizes:
            texts[mail] = text
        if len(texts) == count:
            break
    return texts


def make(mails: list[LabelledMail]) -> dict[str, list[LabelledMail]]:
    """Returns the changed messages by the name of their form. Each keeps its source."""
    chance = random.Random(1)
    mails = chance.sample(mails, len(mails))
    spam = texts_of([mail for mail in mails if mail.is_spam], range(200, 3000), MAILS)
    letters = texts_of([mail for mail in mails if not mail.is_spam and mail.source in LETTERS], range(600, 3000), MAILS // 2)
    newsletters = texts_of([mail for mail in mails if mail.source == NEWSLETTERS], range(1000, 60000), MAILS // 2)
    # Without addresses and links, which would be other evidence than words.
    harmless = [re.sub(r"\S*[@/]\S*", "", text) for text in letters.values()]
    paddings = {mail: "\n".join(chance.sample(harmless, 8))[:PADDING_CHARACTERS] for mail in spam}
    made = {name: [with_body(mail, name, form.subtype, form.change(text, paddings[mail])) for mail, text in spam.items()]
            for name, form in (PLAIN | DISGUISES).items()}
    made["replies that quote spam"] = [
        with_body(mail, "reply", "plain", text + "\n" + re.sub(r"(?m)^", "> ", quoted), "In-Reply-To: <1@example.test>\n")
        for (mail, text), quoted in zip(letters.items(), spam.values())]
    made["newsletters with a paragraph of spam"] = [
        with_body(mail, "newsletter", "plain", f"{text[:len(text) // 2]}\n\n{loud[:LOUD_CHARACTERS]}\n\n{text[len(text) // 2:]}")
        for (mail, text), loud in zip(newsletters.items(), spam.values())]
    return made


def report(results: Results, made: dict[str, list[LabelledMail]], in_junk: dict[LabelledMail, bool]) -> None:
    share = {name: 100 * sum(in_junk[mail] for mail in part) / max(1, len(part)) for name, part in made.items()}
    for name in made:
        if name in DISGUISES:
            bar = share[DISGUISES[name].subtype] - POINTS_LOST_MAX
            results.add(f"disguised, {name}", "spam in Junk", share[name], "%", bar=bar, holds=share[name] >= bar)
        else:
            results.add(f"disguised, {name}", f"of {len(made[name])} in Junk", share[name], "%")
