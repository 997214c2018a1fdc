"""The case `sort` of imap.py: SORT and THREAD of one large mailbox, by a node and by Dovecot, which hold the same messages."""

import email.utils
import os
import random
import subprocess

from bench_lib import Results, median
from imap_client import ImapClient
from node import BenchNode

MAILS = 100_000
ROUNDS = 7
COMMANDS = {
    "SORT DATE": "UID SORT (REVERSE DATE) UTF-8 ALL",
    "SORT SUBJECT": "UID SORT (SUBJECT) UTF-8 ALL",
    "SORT FROM": "UID SORT (FROM) UTF-8 ALL",
    "THREAD REFERENCES": "UID THREAD REFERENCES UTF-8 ALL",
}


def write_maildir(maildir: str, seed: int) -> None:
    """Like a mailing list: 2,000 senders, and two messages in three answer one of the last 200."""
    chance = random.Random(seed)
    words = ["".join(chance.choices("etaoinshrdlu", k=chance.randrange(3, 9))) for _ in range(2000)]
    for folder in ("cur", "new", "tmp"):
        os.makedirs(os.path.join(maildir, folder))
    written: list[tuple[str, list[str]]] = []
    for number in range(MAILS):
        is_reply = bool(written) and chance.random() < 2 / 3
        subject, references = chance.choice(written[-200:]) if is_reply else (" ".join(chance.choices(words, k=5)), [])
        message_id = f"<{number}.{chance.getrandbits(64):x}@src.test>"
        written.append((subject, [*references, message_id]))
        sender = chance.choice(words)
        date = email.utils.formatdate(1_600_000_000 + number * 600 + chance.randrange(3600))
        with open(os.path.join(maildir, "cur", f"{1_600_000_000 + number}.M{number}.bench:2,S"), "w", encoding="ascii") as file:
            file.write(f"From: {sender.title()} <{sender}@src.test>\nTo: list@bench.test\nDate: {date}\nMessage-ID: {message_id}\n"
                       f"Subject: {'Re: ' * is_reply}{subject}\nReferences: {' '.join(references)}\n\nA message.\n")


def seconds_of(port: int, login: str, command: str) -> float:
    """On a new connection, as webmail sends it. Logging in and selecting the mailbox are not counted."""
    client = ImapClient(port)
    client.ask(f"LOGIN {login} secret")
    client.ask("SELECT INBOX")
    seconds: float = client.ask(command)
    client.ask("LOGOUT")
    client.close()
    return seconds


def compare_sorting(results: Results, node: BenchNode, maildir: str, dovecot_port: int, dovecot_login: str) -> None:
    """`maildir` is what write_maildir() has written, and what Dovecot serves."""
    login = "shared@bench.test"
    subprocess.run([*node.program, "--config", node.config, "import", "maildir", login, maildir], check=True, stdout=subprocess.DEVNULL)
    for name, command in COMMANDS.items():
        first, *warm = [(seconds_of(node.ports["imap"], login, command) * 1000, seconds_of(dovecot_port, dovecot_login, command) * 1000)
                        for _ in range(1 + ROUNDS)]
        ours, theirs = (median(times) for times in zip(*warm))
        results.add("sort", f"{name}, first", first[0], "ms", "Dovecot", first[1], first[1] / first[0])
        results.add("sort", name, ours, "ms", "Dovecot", theirs, theirs / ours, 1.0, ours <= theirs, ROUNDS)
