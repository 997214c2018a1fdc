"""One run of mail_load against a server, and what became of each mail: its ledger, joined with when the mail was in its mailboxes."""

import csv
import json
import os
import resource
import subprocess
import sys
import time

from bench_lib import ROOT, WORK, HostTheft

MAIL_LOAD = os.environ.get("MAIL_LOAD", os.path.join(ROOT, "build/release/bench/load/mail_load"))
LEDGER = os.path.join(WORK, "ledger.csv")
BUSY_CLIENTS = 100  # Of a run at full speed.
WARM_UP = 0.1  # So much of a run does not count for delays: caches are cold.


class Mail:
    """A line of the ledger. Times are microseconds since 1970."""

    __slots__ = ("is_spam", "looks_like_spam", "size", "client", "due", "attempts", "offered", "answered", "is_accepted", "phase", "code", "recipients", "placed", "in_junk")

    def __init__(self, row):
        self.is_spam = row["kind"] == "spam"
        self.looks_like_spam = row["verdict"] == "spam"
        self.size, self.client = int(row["size"]), int(row["client"])
        self.due, self.answered = int(row["due"]), int(row["answered"])
        self.attempts, self.offered = int(row["attempts"]), int(row["offered"])  # When the last one began.
        self.phase, self.code = row["phase"], row["code"]
        self.is_accepted = row["phase"] == "accepted"
        self.recipients = int(row["recipients"])
        self.placed = []  # When each recipient had it.
        self.in_junk = 0  # How many of them have it in Junk.

    @property
    def delay(self):
        """Seconds from when it was due until the last recipient had it."""
        return (max(self.placed) - self.due) / 1e6


def percentile(values, percent):
    """0 if there are none."""
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, len(ordered) * percent // 100)] if ordered else 0.0


class Run:
    """All mails of a run that lasted so many seconds."""

    def __init__(self, mails, seconds, load_seconds, in_mailboxes, written_bytes, stolen):
        """`in_mailboxes`: how many copies the server says it has put into mailboxes. `written_bytes`: to its disk.
        `stolen`: the part of the time for which the machine's host took the cores away."""
        self.mails = mails
        self.seconds = seconds
        self.load_us = load_seconds / max(1, len(mails)) * 1e6  # Processor time that the load took for a mail.
        self.in_mailboxes = in_mailboxes
        self.written_bytes = written_bytes
        self.stolen = stolen
        self.began = min((mail.due for mail in mails), default=0)

    def accepted(self, is_spam=None):
        return [mail for mail in self.mails if mail.is_accepted and is_spam in (None, mail.is_spam)]

    def accepted_rate(self):
        """Mails a second that were accepted while mail came; what a client was still waiting for then does not count."""
        end = self.began + self.seconds * 1e6
        return sum(mail.answered <= end for mail in self.accepted()) / self.seconds

    def delivered_rate(self):
        """Mails a second that came into all their mailboxes while mail came."""
        end = self.began + self.seconds * 1e6
        return sum(len(mail.placed) == mail.recipients and max(mail.placed) <= end for mail in self.accepted()) / self.seconds

    def full_speed(self):
        """Mails a second from the first to the last mailbox, and bytes a second written meanwhile."""
        took = (max(max(mail.placed) for mail in self.accepted() if mail.placed) - self.began) / 1e6
        return len(self.accepted()) / took, self.written_bytes / took

    def delays(self, chosen, since=lambda mail: mail.due):
        """Of accepted mails that `chosen` picks, behind the warm-up."""
        begin = self.began + self.seconds * WARM_UP * 1e6
        return [(max(mail.placed) - since(mail)) / 1e6 for mail in self.accepted() if mail.due >= begin and mail.placed and chosen(mail)]

    def lost(self):
        """Recipients for whom a mail was accepted and who do not have it; below 0: what somebody has twice, or was not told of."""
        return sum(mail.recipients for mail in self.accepted()) - self.in_mailboxes

    def untimed(self):
        """Accepted mails of which it is not known when they came: a node under load drops lines of its log."""
        return sum(len(mail.placed) < mail.recipients for mail in self.accepted())

    def faults(self):
        """What must be 0 where every mail has to come in: mails that were refused, and those that are not in each of their mailboxes once."""
        return len(self.mails) - len(self.accepted()) + max(abs(self.lost()), self.untimed())

    def by_second(self, is_spam):
        """The mean delay of the mails that were due in each second; None where none was accepted."""
        seconds = [[] for _ in range(int(self.seconds + 0.999))]
        for mail in self.accepted(is_spam):
            second = int((mail.due - self.began) / 1e6)
            if mail.placed and second < len(seconds):
                seconds[second].append(mail.delay)
        return [round(sum(values) / len(values), 4) if values else None for values in seconds]

    def spam_in_inbox(self):
        """Of the spam that was accepted."""
        spam = self.accepted(True)
        return sum(mail.in_junk == 0 for mail in spam) / max(1, len(spam))

    def refusals(self):
        """{"envelope 421": 17}: how far mails came that were not accepted, and what they were told."""
        counts = {}
        for mail in self.mails:
            if not mail.is_accepted:
                name = f"{mail.phase} {mail.code}"
                counts[name] = counts.get(name, 0) + 1
        return counts

    def summary(self):
        """What benchmarks keep of a run: numbers only, times in seconds."""
        good = [mail for mail in self.mails if not mail.is_spam]
        right = self.delays(lambda mail: not mail.is_spam and not mail.looks_like_spam)
        suspect = self.delays(lambda mail: mail.looks_like_spam, since=lambda mail: mail.offered)  # The pauses before are its sender's.
        return {"offered": len(self.mails) / self.seconds, "accepted": self.accepted_rate(), "delivered": self.delivered_rate(), "good_offered": len(good), "good_accepted": len(self.accepted(False)),
                "good_at_once": sum(mail.attempts == 1 for mail in self.accepted(False)), "attempts_max": max((mail.attempts for mail in good), default=0),
                "good_p50": percentile(right, 50), "good_p99": percentile(right, 99), "suspect_p99": percentile(suspect, 99), "suspect_max": max(suspect, default=0.0),
                "lost": self.lost(), "untimed": self.untimed(), "refusals": self.refusals(), "spam_in_inbox": self.spam_in_inbox(), "load_us": self.load_us,
                "stolen": self.stolen, "series": {"good": self.by_second(False), "spam": self.by_second(True)}}


def half_of(written: float) -> int:
    """The limit for a disk that is to be what is short, where Posthorn writes so many bytes a second without one."""
    limit = max(1 << 20, int(written / 2))
    print(f"  Posthorn writes {written / 1e6:.0f} MB/s when it can; the disk gives {limit / 1e6:.0f} MB/s from here on", flush=True)
    return limit


def read_ledger(path=LEDGER):
    """{number: Mail}"""
    with open(path, newline="") as file:
        return {int(row["number"]): Mail(row) for row in csv.DictReader(file)}


def drain(server, seconds=120):
    """Waits until nothing is left in the server's queue; the time it took."""
    began = time.monotonic()
    while server.left() > 0:
        if time.monotonic() - began > seconds:
            print(f"  {server.left()} mails are still in the queue after {seconds} s", flush=True)
            break
        time.sleep(0.2)
    return time.monotonic() - began


def command_of(server, seconds, ledger=LEDGER, **options):
    """mail_load with its options: rate=100, spam=0.3."""
    command = [MAIL_LOAD, "--port", str(server.port), "--ledger", ledger, "--seconds", str(seconds), "--clients", "200"]
    for name, value in options.items():
        command += ["--" + name.replace("_", "-"), str(value)]
    return command


def load(server, seconds, beside=(), **options):
    """Loads a server for so many seconds, waits for the processes `beside`, and until all is delivered. `options` are those of mail_load. Ends the server."""
    os.makedirs(WORK, exist_ok=True)
    written_before = server.written_bytes()
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    theft = HostTheft()
    done = subprocess.run(command_of(server, seconds, **options), capture_output=True, text=True, check=False)
    stolen = theft.share()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 0:
        sys.exit(f"mail_load failed: {done.stderr[:500]}")
    late = json.loads(done.stdout)["late"]
    if late:
        print(f"  {late} mails waited in the load, since too many connections were open", flush=True)
    for process in beside:
        process.wait()
    drain(server)
    in_mailboxes, written = server.count_mails(), server.written_bytes() - written_before
    mails = read_ledger()
    for number, placed, is_junk in server.placed():
        if number in mails:
            mails[number].placed.append(placed)
            mails[number].in_junk += is_junk
    if "mails" in options:  # There is no oracle: they are what the filter has made of them.
        for mail in mails.values():
            mail.looks_like_spam = mail.in_junk > 0
    return Run(list(mails.values()), seconds, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, in_mailboxes, written, stolen)
