"""The mail clients of the life test. They tell a temporary failure, which is retried, from a final one, which is a fault."""

import base64
import contextlib
import datetime
import functools
import http.client
import imaplib
import json
import random
import re
import smtplib
import socket
import ssl
import time
from typing import NamedTuple

from fixtures.filter_servers import GTUBE
from jmap.winmail import winmail
from life.model import kind_of
from storage.packing import MULTIPART, multipart_body

PATIENCE = 240  # Seconds. Only a site that hangs should reach this, however busy the machine is.
PASSWORD = "posthorn"
STRANGER = "stranger@remote.test"
PORTS = {"smtp": 2525, "submission": 2587, "lmtp": 2024, "imap": 2143, "pop3": 2110, "http": 2080, "cluster": 7770}
HTTPS_PORT = 2443
ATTACHMENT_BYTES = {"offer": 200_000, "film": 3_000_000}  # All mails of such a kind have the same file.
SYSTEM_FLAGS = {"$answered": "\\Answered", "$draft": "\\Draft", "$flagged": "\\Flagged", "$seen": "\\Seen"}
LOGIN_NOTICE = "An administrator has logged in to your account"
FINDING_NOTICE = "Posthorn at "

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE  # The nodes' certificates are self-signed.


class NotYet(Exception):
    """A temporary failure, or work that is still in progress."""


class Refused(AssertionError):
    """A final refusal."""


TEMPORARY = (NotYet, OSError, imaplib.IMAP4.abort)  # The errors of smtplib are OSErrors.


def is_invitation(mail):
    return ": meeting-" in mail


def is_left_out(mail):
    """The model has none of the mails that the site writes itself."""
    return mail == LOGIN_NOTICE or mail.startswith(FINDING_NOTICE) or is_invitation(mail)


def persist(attempt, before_retry=lambda: None):
    """Repeats `attempt` while it fails temporarily, and returns its result."""
    deadline, pause = time.monotonic() + PATIENCE, 0.02
    while True:
        is_last = time.monotonic() > deadline
        try:
            return attempt()
        except TEMPORARY as error:
            if is_last:
                raise AssertionError(f"still after {PATIENCE} s: {error!r}") from error
        before_retry()
        time.sleep(pause)
        pause = min(1.5 * pause, 1)


def attachment_of(mail):
    return random.Random(kind_of(mail)).randbytes(ATTACHMENT_BYTES[kind_of(mail)])


def wrapped_file_of(mail):
    return random.Random(mail).randbytes(2000)


@functools.lru_cache(maxsize=1000)
def body_of(mail):
    if kind_of(mail) in ATTACHMENT_BYTES:
        line_length = 76 - 4 * (int(mail.partition("-")[2]) % 4)
        return multipart_body(random.Random(mail).randbytes(30).hex(), attachment_of(mail), line_length)
    if kind_of(mail) == "outlook":
        return base64.encodebytes(winmail(f"{mail}.bin", wrapped_file_of(mail))).replace(b"\n", b"\r\n")
    if kind_of(mail) == "gtube":
        return f"{random.Random(mail).randbytes(30).hex()}\r\n{GTUBE}\r\n".encode()
    if kind_of(mail) == "report":
        return b"".join(random.Random(f"{mail} {line}").randbytes(25).hex(" ").encode() + b"\r\n" for line in range(1200))
    size = {"photo": 150_000, "scan": 1_500_000}.get(kind_of(mail), 300)
    return base64.encodebytes(random.Random(mail).randbytes(size)).replace(b"\n", b"\r\n")


def message_id_of(mail):
    """A mail such as "[19]note-17" or "AW: [19]note-17" is a reply to "note-17", and belongs to its thread."""
    return f"<{mail.rpartition(' ')[2].replace('[', '').replace(']', '.')}@remote.test>"


def text_of(mail, sender=STRANGER):
    header = f"From: {sender}\r\nDate: Mon, 01 Jan 2024 00:00:00 +0000\r\nMessage-ID: {message_id_of(mail)}\r\nSubject: {mail}\r\n"
    if original := mail.partition("]")[2]:
        header += f"In-Reply-To: {message_id_of(original)}\r\n"
    if kind_of(mail) == "outlook":
        header += "MIME-Version: 1.0\r\nContent-Type: application/ms-tnef; name=winmail.dat\r\nContent-Transfer-Encoding: base64\r\n"
    return f"{header}{MULTIPART if kind_of(mail) in ATTACHMENT_BYTES else ''}\r\n".encode() + body_of(mail)


def imap_flags(flags):
    """The list for APPEND and STORE."""
    return f"({' '.join(SYSTEM_FLAGS.get(flag, flag) for flag in flags)})"


def expect_positive(reply, what):
    code, text = reply
    if not 200 <= code < 400:
        raise (Refused if code >= 500 else NotYet)(f"{what} got {code} {text.decode()}")


@contextlib.contextmanager
def smtp_session(node, protocol, sender=STRANGER):
    """A session of "smtp", "lmtp" or "submission" that is ready for MAIL."""
    client = (smtplib.LMTP if protocol == "lmtp" else smtplib.SMTP)(local_hostname="mail.remote.test", timeout=PATIENCE)
    client._host = node.ip  # starttls() needs it, and connect() does not set it.
    with contextlib.closing(client):
        expect_positive(client.connect(node.ip, PORTS[protocol]), "the connection")
        client.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        expect_positive(client.ehlo(), "EHLO")
        if protocol == "submission":
            client.starttls(context=TLS)
            expect_positive(client.ehlo(), "EHLO")
            credentials = base64.b64encode(f"\0{sender}\0{PASSWORD}".encode()).decode()
            expect_positive(client.docmd("AUTH PLAIN", credentials), f"the login of {sender}")
        yield client


def call_api(node, token, method, path, /, **arguments):
    with contextlib.closing(http.client.HTTPSConnection(node.ip, HTTPS_PORT, timeout=PATIENCE, context=TLS)) as connection:
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        connection.request(method, f"/api/v1{path}", json.dumps(arguments) if arguments else None, headers)
        response = connection.getresponse()
        body = response.read()
    if response.status != 200:
        raise (NotYet if response.status >= 500 or response.status == 429 else Refused)(f"{method} {path} got {response.status} {body}")
    return json.loads(body)


class Message(NamedTuple):
    """As a client has read it."""

    path: str
    flags: tuple[str, ...]  # Sorted, and as JMAP spells them.
    date: int
    text: bytes

    @classmethod
    def parse(cls, path, items, text):
        keywords = {flag: keyword for keyword, flag in SYSTEM_FLAGS.items()}
        flags = sorted(keywords.get(flag, flag.lower()) for flag in map(bytes.decode, imaplib.ParseFlags(items)) if flag != "\\Recent")
        date = datetime.datetime.strptime(re.search(rb'INTERNALDATE " ?(.*?)"', items)[1].decode(), "%d-%b-%Y %H:%M:%S %z")
        return cls(path, tuple(flags), int(date.timestamp()), text)

    def __repr__(self):
        return f"Message({self.path!r}, {self.text[:600]})"


class Imap:
    """A session that is logged in."""

    def __init__(self, node, address):
        self.address = address
        self.client = imaplib.IMAP4(node.ip, PORTS["imap"], PATIENCE)
        try:
            self.client.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.client.starttls(TLS)
            self.do("login", f'"{address}"', PASSWORD)
        except Exception:
            self.close()
            raise

    def close(self):
        with contextlib.suppress(OSError):
            self.client.shutdown()

    def do(self, method, *arguments):
        """Calls that method of imaplib, and returns the data of its response."""
        try:
            status, data = getattr(self.client, method)(*arguments)
        except imaplib.IMAP4.abort:
            raise
        except imaplib.IMAP4.error as error:
            status, data = "NO", error
        if status != "OK":
            raise (NotYet if "[UNAVAILABLE]" in str(data) else Refused)(f"{method} {arguments[:3]} of {self.address} got {data}")
        return data

    def paths(self):
        rows = [re.fullmatch(r'\((.*?)\) "/" "?(.*?)"?', row.decode()).groups() for row in self.do("list")]
        return [path for attributes, path in rows if "\\Noselect" not in attributes]

    def read(self, path):
        """The Messages in that folder."""
        is_empty = self.do("select", f'"{path}"', True) == [b"0"]
        rows = [] if is_empty else self.do("fetch", "1:*", "(FLAGS INTERNALDATE BODY.PEEK[])")
        return [Message.parse(path, *row) for row in rows if isinstance(row, tuple)]

    def select_mail(self, path, mail):
        """Selects the folder, and returns the UIDs of that mail as a sequence set."""
        self.do("select", f'"{path}"')
        return self.do("uid", "SEARCH", "HEADER", "Message-ID", f'"{message_id_of(mail)}"')[0].decode().replace(" ", ",")
