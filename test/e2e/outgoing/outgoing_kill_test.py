"""kill -9 during outgoing delivery, round after round: no recipient is lost, and doubled are only those whose outcome was not yet recorded.

Usage: outgoing_kill_test.py [--rounds N] [--seed S]
"""

import argparse
import json
import os
import random
import smtplib
import sys
import threading
import time
from typing import NamedTuple

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import Node, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import sample_or_whole

DOMAINS = 10
SENDERS = 4


class Kill(NamedTuple):
    """What was known of the queue when a node died."""

    listed_at: float  # Before the queue was asked for what it has.
    waiting: set  # The recipients without an outcome that it named.
    killed_at: float
    over_at: float  # The next node runs, and what the killed one had sent has arrived.

    def had_recorded(self, recipient, accepted_at):
        """Whether this outcome was on the disk for certain: the queue had let go of the recipient."""
        return accepted_at < self.listed_at and recipient not in self.waiting


class Ledger:
    """Which recipients we answered 250 for."""

    def __init__(self):
        self.lock = threading.Lock()
        self.acknowledged = set()
        self.number = 0

    def next_recipients(self, choice):
        with self.lock:
            self.number += 1
            # As many as `queue list` names of a mail.
            return [f"r{self.number}.{n}@far{choice.randrange(DOMAINS)}.test" for n in range(choice.choice((1, 1, 1, 2, 3)))]

    def acknowledge(self, recipients):
        with self.lock:
            self.acknowledged.update(recipients)


def send_until_dead(port, ledger, stop, seed):
    """Submits mail to far domains; ends when the node dies."""
    choice = random.Random(seed)
    try:
        client = smtplib.SMTP("127.0.0.1", port, timeout=20)
        client.login("alice@example.test", "posthorn")
        while not stop.is_set():
            recipients = ledger.next_recipients(choice)
            size = choice.choice((200, 4000, 4000, 60_000, 700_000) if choice.random() < 0.1 else (200, 4000))
            text = f"From: alice@example.test\r\nMessage-ID: <{recipients[0]}>\r\nSubject: x\r\n\r\n" + "0123456789 " * 6 * (size // 66) + "\r\n"
            client.sendmail("alice@example.test", recipients, text)
            ledger.acknowledge(recipients)
            time.sleep(0.002)
    except (smtplib.SMTPException, OSError):
        pass  # The node was killed: what was not acknowledged is nobody's.


def waiting_recipients(node):
    mails = [json.loads(line) for line in node.run("queue", "list", "--json").stdout.splitlines()]
    return {recipient["address"] for mail in mails for recipient in mail["first_recipients"] if recipient["state"] != "delivered"}


def round_of_load(node, ledger, choice):
    """Load for a moment, then kill -9, and the next start."""
    stop = threading.Event()
    senders = [threading.Thread(target=send_until_dead, args=(node.ports["submission"], ledger, stop, choice.randrange(1 << 32)))
               for _ in range(SENDERS)]
    for sender in senders:
        sender.start()
    time.sleep(choice.uniform(0.3, 1.5))
    listed_at = time.monotonic()
    waiting = waiting_recipients(node)
    killed_at = time.monotonic()
    node.kill()
    stop.set()
    for sender in senders:
        sender.join()
    node.start()
    return Kill(listed_at, waiting, killed_at, time.monotonic())


def check(ledger, remote, kills):
    """Every acknowledged recipient was served, and once if its outcome was recorded when the node died."""
    arrivals = {}
    for mail in remote.mails:
        for recipient in mail.recipients:
            arrivals.setdefault(recipient, []).append(mail.at)
    lost = ledger.acknowledged - arrivals.keys()
    assert not lost, f"{len(lost)} recipients lost, such as {sorted(lost)[:5]}"
    recorded = 0
    for recipient, times in arrivals.items():
        times.sort()
        for number, accepted_at in enumerate(times):
            kill = next((kill for kill in kills if accepted_at <= kill.over_at), None)
            was_recorded = kill is None or kill.had_recorded(recipient, accepted_at)
            recorded += was_recorded
            if number + 1 == len(times):
                break
            assert not was_recorded, f"{recipient} was sent again although it was recorded: accepted at {times}"
            assert kill.killed_at < times[number + 1], f"{recipient} was sent twice by a node that lived: accepted at {times}"
    doubled = sum(len(times) > 1 for times in arrivals.values())
    print(f"{len(kills)} kills, {len(ledger.acknowledged)} recipients acknowledged, {len(arrivals)} served, {doubled} of them twice or more; "
          f"{recorded} were recorded when their node was killed")
    assert recorded > len(arrivals) / 4, "the kills came too early to show anything"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=sample_or_whole(8, 30))
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(4), "little"))
    arguments = parser.parse_args()
    print(f"seed {arguments.seed}")
    choice = random.Random(arguments.seed)
    ledger = Ledger()
    kills = []
    with RemoteServer(pause=0.01) as remote:
        routes = ", ".join(f'"far{n}.test smtp:127.0.0.1:{remote.port}"' for n in range(DOMAINS))
        with Node(deliver=f"routes = [{routes}]", queue="retry_min = 1") as node:
            for _ in range(arguments.rounds):
                kills.append(round_of_load(node, ledger, choice))
            wait_until(lambda: queue_is_empty(node), "the queue is empty", seconds=120)
            check(ledger, remote, kills)


if __name__ == "__main__":
    main()
