"""The mail of backup.py: any number of different messages, delivered to a node and written to a Maildir."""

import base64
import contextlib
import os
import pathlib
import random
import re
import socket
import sys
from collections.abc import Sequence

from modern_mail import read_mails
from office_mail import made_messages
from space_sites import address

MEAN_BYTES = 4096
SESSIONS = 256
MAILS_PER_SESSION = 500
# What a node puts in front of a message that it delivers.
DELIVERY_FIELDS = ("Return-Path: <{sender}>\r\nDelivered-To: {recipient}\r\nReceived: from client.test ([127.0.0.1]) by node1.example.test "
                   "with ESMTP\r\n\tid {id:016x} for <{recipient}>;\r\n\tSat, 2 Jan 2027 13:30:29 +0000\r\n")
OWN_FIELDS = re.compile(rb"^(?:Message-ID|DKIM-Signature):.*\r\n(?:[ \t].*\r\n)*", re.IGNORECASE | re.MULTILINE)


class Mail:
    """Message N is the same at each call. It has one of the texts, with a Message-ID and a signature of its own."""

    def __init__(self, accounts: int) -> None:
        self.accounts = accounts
        if os.environ.get("DATA"):
            texts = [pathlib.Path(mail.path).read_bytes() for mail in read_mails() if not mail.is_spam]
        else:
            texts = [text for _, text in made_messages()]
        added = len(self.delivery_fields(0)) + len(self.own_fields(0))
        self.texts = smallest_with_mean([without_own_fields(text) for text in texts], MEAN_BYTES - added)

    def recipient(self, number: int) -> str:
        return address(number % self.accounts)

    @staticmethod
    def sender(number: int) -> str:
        return f"sender{number * 7919 % 5003}@firm{number * 7919 % 5003 % 701}.test"

    @staticmethod
    def message_id(number: int) -> str:
        return f"{number * 0x9E3779B97F4A7C15 % 2**64:016x}.{number}@src.test"

    def own_fields(self, number: int) -> bytes:
        digits = base64.b64encode(random.Random(number).randbytes(288))
        return (b"DKIM-Signature: v=1; a=rsa-sha256; c=relaxed/relaxed; d=src.test; s=k1; h=from:to:subject:date;\r\n\tbh=%s;\r\n\tb=%s\r\n"
                b"Message-ID: <%s>\r\n" % (digits[:44], digits[44:], self.message_id(number).encode()))

    def delivery_fields(self, number: int) -> bytes:
        mail_id = number * 0xD1B54A32D192ED03 % 2**64
        return DELIVERY_FIELDS.format(sender=self.sender(number), recipient=self.recipient(number), id=mail_id).encode()

    def text(self, number: int) -> bytes:
        return self.own_fields(number) + self.texts[number * 104_729 % len(self.texts)]

    def deliver(self, host: str, port: int, numbers: range) -> None:
        """By SMTP, with one message under way in each of many sessions."""
        for first in range(0, len(numbers), SESSIONS * MAILS_PER_SESSION):
            with contextlib.ExitStack() as stack:
                sessions = [stack.enter_context(contextlib.closing(Session(host, port))) for _ in range(SESSIONS)]
                share = numbers[first:first + SESSIONS * MAILS_PER_SESSION]
                for at, number in enumerate(share):
                    sessions[at % SESSIONS].send(self.sender(number), self.recipient(number), self.text(number))
                for session in sessions:
                    session.await_replies()

    def write_maildirs(self, folder: pathlib.Path, numbers: range) -> None:
        for account in range(self.accounts):
            for part in ("cur", "new", "tmp"):
                (folder / address(account) / part).mkdir(parents=True, exist_ok=True)
            for number in numbers[(account - numbers.start) % self.accounts::self.accounts]:
                text = self.delivery_fields(number) + self.text(number)
                name = f"{folder}/{address(account)}/cur/{1_800_000_000 + number}.M{number * 7 % 10**6}P4711.mx,S={len(text)}:2,"
                file = os.open(name, os.O_WRONLY | os.O_CREAT, 0o600)
                os.write(file, text)
                os.close(file)


class Session:
    """Sends a transaction in one piece (RFC 2920, RFC 3030), and reads its replies before the next."""

    def __init__(self, host: str, port: int) -> None:
        self.socket = socket.create_connection((host, port))
        self.replies = self.socket.makefile("rb")
        self.pending = 1
        self.await_replies()
        self.socket.sendall(b"EHLO client.test\r\n")
        self.pending = 1

    def send(self, sender: str, recipient: str, text: bytes) -> None:
        self.await_replies()
        self.socket.sendall(f"MAIL FROM:<{sender}>\r\nRCPT TO:<{recipient}>\r\nBDAT {len(text)} LAST\r\n".encode() + text)
        self.pending = 3

    def await_replies(self) -> None:
        while self.pending:
            line = self.replies.readline()
            if not line.startswith(b"2"):
                sys.exit(f"the node has refused mail: {line!r}")
            self.pending -= line[3:4] == b" "

    def close(self) -> None:
        with self.socket, self.replies:
            self.socket.sendall(b"QUIT\r\n")
            self.replies.readline()


def without_own_fields(text: bytes) -> bytes:
    header, _, body = re.sub(rb"\r*\n|\r", b"\r\n", text).partition(b"\r\n\r\n")
    return OWN_FIELDS.sub(b"", header + b"\r\n") + b"\r\n" + body.removesuffix(b"\r\n") + b"\r\n"


def smallest_with_mean(texts: Sequence[bytes], mean: int) -> list[bytes]:
    """As many as have at most that mean size, in a random order."""
    chosen: list[bytes] = []
    total = 0
    for text in sorted(set(texts), key=lambda text: (len(text), text)):
        if total + len(text) > mean * (len(chosen) + 1):
            break
        chosen.append(text)
        total += len(text)
    random.Random(1).shuffle(chosen)
    return chosen
