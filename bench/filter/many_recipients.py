"""The load of compare_programs.py's cases `to-40` and `to-40-blocked`: filtered mail to 40 accounts."""

import smtplib
import sys
import time

from bench_lib import cpu_seconds
from node import BenchNode

RECIPIENTS = [f"{number}user@bench.test" for number in range(1, 41)]
SENDER = "from@src.test"
BODY = "We meet on Friday in the large room, and the minutes of our last meeting are in the usual folder.\r\n" * 40


def measure(seconds: float, blockers: int) -> float:
    """Processor microseconds a mail. The first `blockers` accounts have blocked the sender, so their verdict differs."""
    with BenchNode(filter_keys="") as node:
        for account in RECIPIENTS[:blockers]:
            node.run("filter", "bad", SENDER, "--user", account)
        before, end, mails = cpu_seconds(node.pid), time.monotonic() + seconds, 0
        with smtplib.SMTP(node.host, node.port) as client:
            while time.monotonic() < end:
                mails += 1
                header = f"From: {SENDER}\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <{mails}@src.test>\r\nSubject: Hi\r\n"
                client.sendmail(SENDER, RECIPIENTS, f"{header}\r\n{BODY}")
        while node.status()["queue"]["mails"] > 0:
            time.sleep(0.1)
        cpu: float = cpu_seconds(node.pid) - before
        if node.count_mails() != mails * len(RECIPIENTS):
            sys.exit(f"{mails} mails were acknowledged, and {node.count_mails()} copies are in mailboxes")
        return cpu / mails * 1e6
