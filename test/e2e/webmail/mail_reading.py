"""What a message says and has, as Python reads it. It shares no code with the server or the webmail."""

import dataclasses
import email
import email.message
import html.parser
import re
import unicodedata

# A browser shows nothing of what is in these, or only what the user chooses in a form.
UNSHOWN = {"iframe", "noembed", "noframes", "script", "select", "style", "svg", "template", "textarea", "title", "xml"}
# The labels that browsers, and therefore senders, take for a larger set (https://encoding.spec.whatwg.org).
WIDER = {"us-ascii": "utf-8", "iso-8859-1": "cp1252", "gb2312": "gb18030", "gbk": "gb18030", "shift_jis": "cp932", "euc-kr": "cp949",
         "ks_c_5601-1987": "cp949", "iso-2022-jp": "iso2022_jp_ext"}


@dataclasses.dataclass
class File:
    media_type: str
    content: bytes


@dataclasses.dataclass
class Reading:
    texts: list[str] = dataclasses.field(default_factory=list)
    files: list[File] = dataclasses.field(default_factory=list)


class HtmlText(html.parser.HTMLParser):
    def __init__(self, source: str) -> None:
        super().__init__()
        self.pieces: list[str] = []
        self.unshown = ""
        self.feed(source)
        finished = len(self.pieces)
        self.close()
        # Python gives a tag that never ends as text, with the names of the tags in it.
        self.pieces[finished:] = [re.sub(r"</?[A-Za-z]+\b", " ", piece) for piece in self.pieces[finished:]]

    def handle_starttag(self, tag: str, attrs: object) -> None:
        if tag in UNSHOWN and not self.unshown:
            self.unshown = tag

    def handle_startendtag(self, tag: str, attrs: object) -> None:
        if tag != "svg":  # In HTML the slash closes nothing.
            self.handle_starttag(tag, attrs)

    def handle_endtag(self, tag: str) -> None:
        if tag == self.unshown:
            self.unshown = ""

    def handle_data(self, data: str) -> None:
        if not self.unshown:
            self.pieces.append(data)


def words_of(text: str) -> set[str]:
    """Without those that Python could not decode."""
    words = re.findall(r"[\w\ufffd]+", unicodedata.normalize("NFKC", text))
    return {word for word in words if "\ufffd" not in word}


def missing_in(text: str, words: set[str]) -> set[str]:
    """Spaces do not count, since markup and flowed lines may end inside of a word."""
    rest = words - words_of(text)
    joined = "".join(unicodedata.normalize("NFKC", text).split()) if rest else ""
    return {word for word in rest if word not in joined}


def content_of(part: email.message.Message) -> bytes:
    if encoding := part["Content-Transfer-Encoding"]:  # Python does not know it with a space after it.
        part.replace_header("Content-Transfer-Encoding", str(encoding).strip())
    payload = part.get_payload() if part.is_multipart() else part.get_payload(decode=True)
    if isinstance(payload, list):  # Python has parsed an attached message or a report.
        return b"\n".join(one.as_bytes(policy=one.policy.clone(max_line_length=None)) for one in payload)
    return payload if isinstance(payload, bytes) else b""


def text_of(part: email.message.Message) -> str:
    label = part.get_content_charset() or "us-ascii"
    if label in ("ascii", "ansi_x3.4-1968"):
        label = "us-ascii"
    if label == "us-ascii" and part.get_content_subtype() == "html":
        meta = re.search(rb"""<meta[^>]*charset\s*=["'\s]*([\w-]+)""", content_of(part)[:1024], re.I)
        label = meta[1].decode().lower() if meta else label
    if content_of(part).startswith(b"\xef\xbb\xbf"):
        label = "utf-8"
    try:
        text = content_of(part).decode(WIDER.get(label, label), "replace")
    except LookupError:
        text = content_of(part).decode("utf-8", "replace")
    return " ".join(HtmlText(text).pieces) if part.get_content_subtype() == "html" else text


def read_part(part: email.message.Message) -> Reading:
    """Of alternatives it takes the text of the last one that has words or a picture, and the files of all."""
    media_type = part.get_content_type()
    if part.get_content_maintype() == "multipart" and part.is_multipart():
        readings = [read_part(one) for one in part.get_payload() if isinstance(one, email.message.Message)]
        texts = [one.texts for one in readings if one.texts]
        return Reading(sum(texts[-1:] if media_type == "multipart/alternative" else texts, []), sum((one.files for one in readings), []))
    if media_type in ("text/plain", "text/html") and part.get_content_disposition() != "attachment" and not part.get_filename():
        text = text_of(part)
        return Reading([text] if words_of(text) or (media_type == "text/html" and b"<img" in content_of(part).lower()) else [])
    content = content_of(part)
    return Reading(files=[File(media_type, content)] if content.strip() else [])


def read_message(source: bytes) -> Reading:
    return read_part(email.message_from_bytes(source))


def is_among(file: File, contents: list[bytes], text: str) -> bool:
    """Lines may end otherwise, and Python writes an attached message anew. A text file may also be shown as a part of `text`."""
    if file.content in contents:
        return True
    if not file.media_type.startswith(("text/", "message/", "multipart/")):
        return False
    source = file.content.decode(errors="replace")
    shown = " ".join(HtmlText(source).pieces) if file.media_type == "text/html" else source
    return any(not missing_in(one.decode(errors="replace"), words_of(source)) for one in contents) or not missing_in(text, words_of(shown))
