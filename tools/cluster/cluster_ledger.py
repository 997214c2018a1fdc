"""Clients that send, read, flag and append mail, and idle, at the nodes of a cluster, and a ledger of all that they were told."""

import collections
import contextlib
import imaplib
import itertools
import re
import smtplib
import threading
import time
from collections.abc import Callable, Sequence

from cluster_nodes import PASSWORD, ClusterNode

PATIENCE = 30  # Seconds for one answer.
BEFORE_ANOTHER_TRY = 0.005
READS_FOR_AN_APPEND = 10
GONE = (OSError, EOFError, imaplib.IMAP4.error)  # Those of smtplib are OSErrors.

Place = tuple[str, int, int]  # Account, UIDVALIDITY, UID.


def open_inbox(node: ClusterNode, account: str) -> tuple[imaplib.IMAP4, int]:
    """A session that has it selected, and its UIDVALIDITY."""
    client = imaplib.IMAP4(node.ip, node.ports["imap"], timeout=PATIENCE)
    try:
        if "LOGINDISABLED" in client.capabilities:
            client.starttls()
        client.login(account, PASSWORD)
        if client.select("INBOX")[0] != "OK":
            raise imaplib.IMAP4.error("INBOX cannot be opened")
        return client, int(client.response("UIDVALIDITY")[1][0] or 0)
    except GONE:
        close(client)
        raise


def close(client: imaplib.IMAP4) -> None:
    with contextlib.suppress(OSError):
        client.shutdown()


def fetch(client: imaplib.IMAP4, first: int = 1) -> dict[int, tuple[str, bool]]:
    """The subject of each mail from that UID on, and whether it is flagged."""
    outcome, rows = client.uid("FETCH", f"{first}:*", "(FLAGS BODY.PEEK[HEADER.FIELDS (SUBJECT)])")
    if outcome != "OK":
        raise imaplib.IMAP4.error("the mails cannot be read")
    mails = {}
    for row in rows:
        if isinstance(row, tuple) and (uid := re.search(rb"UID (\d+)", row[0])):
            mails[int(uid.group(1))] = (row[1].decode().split(":", 1)[1].strip(), b"\\Flagged" in row[0])
    return mails


def idle(client: imaplib.IMAP4, wait: Callable[[], object]) -> None:
    client.send(b"idle IDLE\r\n")
    for end, then in ((b"+", b"DONE\r\n"), (b"idle OK", b"")):
        while not (line := client.readline()).startswith(end):
            if not line.startswith(b"* "):
                raise imaplib.IMAP4.abort(f"IDLE has ended with {line!r}")
        if then:
            wait()
            client.send(then)


class Ledger:
    """A sender and a reader for each account, from start() to stop().

    They use any of `nodes`, which may be replaced meanwhile. A sender offers its mail until it is taken, as another
    server would. Every fifth mail is for two accounts, and so goes through the queue. A reader idles between its reads. Now and
    then it appends a mail, and never the same one again.
    """

    def __init__(self, nodes: Sequence[ClusterNode], accounts: Sequence[str], pause: float = 0.05) -> None:
        """`pause`: seconds of each client between two things that succeed."""
        self.nodes = list(nodes)
        self.accounts = list(accounts)
        self.pause = pause
        self.accepted: list[tuple[str, str]] = []  # Account and subject.
        self.refusals: list[int] = []  # Codes of SMTP.
        self.seen: set[tuple[Place, str]] = set()
        self.flagged: set[Place] = set()
        # When each client succeeded, by account (time.monotonic).
        self.deliveries: dict[str, list[float]] = {account: [] for account in accounts}
        self.reads: dict[str, list[float]] = {account: [] for account in accounts}
        self._offers: dict[str, list[str]] = collections.defaultdict(list)  # By subject.
        self._numbers = itertools.count()
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []

    def start(self) -> None:
        self._stopping.clear()
        clients: tuple[Callable[[str], None], ...] = (self._send, self._read)
        self._threads = [threading.Thread(target=client, args=(account,), daemon=True)
                         for client in clients for account in self.accounts]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def await_progress(self, count: int = 3, seconds: float = 120) -> None:
        """Until each client has succeeded so many times more."""
        goals = [(times, len(times) + count) for times in [*self.deliveries.values(), *self.reads.values()]]
        end = time.monotonic() + seconds
        while any(len(times) < goal for times, goal in goals):
            if time.monotonic() > end:
                raise AssertionError(f"clients were not served for {seconds} s; refusals: {self.refusals[-5:]}")
            time.sleep(0.02)

    def faults(self, node: ClusterNode, seconds: float = 60) -> list[str]:
        """What the mailboxes show otherwise than clients were told. After stop(); waits for mail in the queue."""
        end = time.monotonic() + seconds
        while True:
            try:
                faults = self._compare(node)
            except GONE as error:
                faults = [f"the mailboxes cannot be read: {error}"]
            if not faults or time.monotonic() > end:
                return faults
            node.run("queue", "flush", check=False)  # An attempt that met a dying node is repeated only a minute later.
            time.sleep(0.2)

    def _compare(self, node: ClusterNode) -> list[str]:
        mails: dict[Place, tuple[str, bool]] = {}
        for account in self.accounts:
            client, validity = open_inbox(node, account)
            try:
                mails |= {(account, validity, uid): mail for uid, mail in fetch(client).items()}
            finally:
                close(client)
        copies = collections.Counter((place[0], subject) for place, (subject, _) in mails.items())
        faults = [f"lost: {mail}" for mail in self.accepted if copies[mail] == 0]
        faults += [f"doubled: {mail}, offered {self._offers[mail[1]]}" for mail, count in copies.items() if count > 1]
        faults += [f"{place} was {subject}" for place, subject in self.seen if mails.get(place, ("",))[0] != subject]
        return faults + [f"{place} has lost its flag" for place in self.flagged if not mails.get(place, ("", False))[1]]

    def _next_node(self) -> ClusterNode:
        running = [node for node in self.nodes if node.process is not None and "http" in node.ports]
        if not running:
            raise ConnectionError("no node runs")
        return running[next(self._numbers) % len(running)]

    def _send(self, account: str) -> None:
        neighbour = self.accounts[self.accounts.index(account) - 1]
        while not self._stopping.wait(self.pause):
            number = len(self.deliveries[account])
            recipients = sorted({account, neighbour}) if number % 5 == 4 else [account]
            subject = f"mail {next(self._numbers)}"
            left = recipients
            while left := self._offer(left, subject):
                if self._stopping.wait(BEFORE_ANOTHER_TRY):
                    return
            self.accepted += [(recipient, subject) for recipient in recipients]
            self.deliveries[account].append(time.monotonic())

    def _offer(self, recipients: list[str], subject: str) -> list[str]:
        """Returns those for whom it was not taken."""
        text = f"From: you@example.org\r\nSubject: {subject}\r\n\r\n" + "A line of a mail.\r\n" * 200
        try:
            node = self._next_node()
            with contextlib.closing(smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE)) as client:
                self._offers[subject].append(f"to node {node.number} at {time.strftime('%T', time.gmtime())}")
                refused = client.sendmail("you@example.org", recipients, text)
                self.refusals += [code for code, _ in refused.values()]
                return list(refused)
        except smtplib.SMTPResponseException as error:
            self.refusals.append(error.smtp_code)
        except smtplib.SMTPRecipientsRefused as error:
            self.refusals += [code for code, _ in error.recipients.values()]
        except (OSError, KeyError):  # The second of a node that has just started anew.
            pass
        return recipients

    def _read(self, account: str) -> None:
        while not self._stopping.wait(BEFORE_ANOTHER_TRY):
            with contextlib.suppress(*GONE, KeyError):
                node = self._next_node()
                client, validity = open_inbox(node, account)
                try:
                    self._follow(node, client, account, validity)
                finally:
                    close(client)

    def _follow(self, node: ClusterNode, client: imaplib.IMAP4, account: str, validity: int) -> None:
        last = max((place[2] for place, _ in self.seen.copy() if place[0] == account), default=1)
        while node in self.nodes:
            client.noop()
            mails = fetch(client, last)
            self.reads[account].append(time.monotonic())
            self.seen.update([((account, validity, uid), subject) for uid, (subject, _) in mails.items()])
            newest = max(mails, default=last)
            if newest > last and client.uid("STORE", str(newest), "+FLAGS", r"(\Flagged)")[0] == "OK":
                self.flagged.add((account, validity, newest))
            last = newest
            if len(self.reads[account]) % READS_FOR_AN_APPEND == 0:
                self._append(client, account)
            idle(client, lambda: self._stopping.wait(self.pause))
            if self._stopping.is_set():
                return

    def _append(self, client: imaplib.IMAP4, account: str) -> None:
        subject = f"appended {next(self._numbers)}"
        if client.append("INBOX", "", "", f"Subject: {subject}\r\n\r\nA draft.\r\n".encode())[0] == "OK":
            self.accepted.append((account, subject))
