#!/usr/bin/env python3
"""Delivery through a Sieve script of 20 rules, against Postfix with Dovecot's LMTP and the same script. Needs root.

Each of 1,000 accounts has the script, and only its last rule matches the 4 KiB mail, which goes into a folder. A run lasts until the
last mail is in that folder. Both sides first get one mail for each account, which creates the folders and compiles the script. Neither
filters spam. Peer and Posthorn alternate; the figure is the median of the pairwise ratios.

Usage: sieve.py [--seconds 10] [--pairs 5]
"""

import argparse
import glob
import json
import os
import pathlib
import socket
import sys
import time
from typing import Any

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ACCOUNTS, ROOT, WORK, Results, cpu_seconds, load, median, settle_disk, spread
from node import BenchNode, written_volume
from peers import SESSIONS, Postfix

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.dovecot_server import DovecotBehind, syntax

BAR = 3.0
PEER = "Postfix -> Dovecot"
FOLDER = "Lists"
WARM_UP_SECONDS = 0.2  # The batch of 1,000 that has begun by then is sent whole.
TESTS = ('header :contains "subject" ["invoice {0}", "offer {0}"]', 'address :is "from" "person{0}@example.org"',
         'header :matches "list-id" "*<team{0}.*>"', 'anyof (address :domain ["to", "cc"] "shop{0}.example", size :over 10M)',
         'header :regex "subject" "^ticket #{0}[0-9]+"')
SCRIPT = ('require ["fileinto", "mailbox", "regex"];\n'
          + "".join(f'if {TESTS[number % len(TESTS)].format(number)} {{ fileinto "Rule{number}"; stop; }}\n' for number in range(19))
          + f'if header :contains "list-id" "users.src.test" {{ fileinto :create "{FOLDER}"; }}\n')
# It has no Message-ID, by which a server could take the copies for one mail.
MAIL = ("From: Ann <ann@src.test>\nTo: users@src.test\nCc: Ben <ben@src.test>\nDate: Thu, 24 Dec 2026 06:00:00 +0000\n"
        "Subject: Re: the next release\nList-Id: Users <users.src.test>\n\n" + ("A line of the mail. " * 3 + "\n") * 64)


def call(node: BenchNode, command: str, body: bytes = b"", **arguments: object) -> Any:
    """At the node's control socket."""
    request: dict[str, object] = {"command": command}
    request.update(arguments)
    if body:
        request["body_bytes"] = len(body)
    with socket.socket(socket.AF_UNIX) as control, control.makefile() as answers:
        control.connect(os.path.join(node.folder, "control.sock"))
        control.sendall(json.dumps(request).encode() + b"\n" + body)
        return json.loads(answers.readline())["result"]


def deliver(node: BenchNode, seconds: float, mail: str) -> int:
    mails: int = load(node.port, seconds, 0, SESSIONS, False, file=mail)[0]
    while call(node, "status")["queue"]["mails"] > 0:
        time.sleep(0.02)
    return mails


def check_filed(name: str, filed: int, sent: int) -> None:
    if filed != sent:
        sys.exit(f"{name}: {sent} mails were acknowledged, {filed} are in the folder {FOLDER}")


def run_posthorn(seconds: float, mail: str) -> tuple[float, float]:
    """(mails a second, CPU microseconds a mail)."""
    with BenchNode(volume=written_volume(os.path.join(WORK, "sieve.mffs"), 4 << 30), volume_size="4GiB") as node:
        deliver(node, WARM_UP_SECONDS, mail)  # Which accounts smtp-source writes to depends on its version.
        accounts = [account["address"] for account in node.accounts() if account["mails"] > 0]
        for account in accounts:
            call(node, "sieve.put", SCRIPT.encode(), address=account, name="main", activate=True)
        first = deliver(node, WARM_UP_SECONDS, mail)
        settle_disk()
        cpu_before, began = cpu_seconds(node.pid), time.monotonic()
        mails = deliver(node, seconds, mail)
        took, cpu = time.monotonic() - began, cpu_seconds(node.pid) - cpu_before
        mailboxes = (mailbox for account in accounts for mailbox in call(node, "mailbox.list", address=account)["mailboxes"])
        check_filed("Posthorn", sum(mailbox["mails"] for mailbox in mailboxes if mailbox["name"] == FOLDER), first + mails)
    return mails / took, cpu / mails * 1e6


def run_peer(seconds: float, mail: str) -> float:
    dovecot = DovecotBehind([name.format(number) for number in range(ACCOUNTS + 1) for name in ("{}user@bench.test", "user{}@bench.test")])
    dovecot.users += syntax().sieve
    pathlib.Path(dovecot.folder, "rules.sieve").write_text(SCRIPT, encoding="ascii")
    postfix = Postfix()
    postfix.environment = {"TRANSPORT": f"lmtp:unix:{dovecot.lmtp}"}

    def deliver_there(at_least_seconds: float) -> int:
        mails: int = load(postfix.port, at_least_seconds, 0, SESSIONS, False, file=mail)[0]
        while postfix.left() > 0:
            time.sleep(0.1)
        return mails

    with dovecot, postfix:
        first = deliver_there(WARM_UP_SECONDS)
        settle_disk()
        began = time.monotonic()
        mails = deliver_there(seconds)
        took = time.monotonic() - began
        check_filed(PEER, len(glob.glob(os.path.join(dovecot.folder, f"home/*/Maildir/.{FOLDER}/new/*"))), first + mails)
    return mails / took


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    mail = os.path.join(WORK, "sieve.eml")
    pathlib.Path(mail).write_text(MAIL, encoding="ascii")
    runs = []
    for number in range(arguments.pairs):
        rate, cpu = run_posthorn(arguments.seconds, mail)
        runs.append((rate, cpu, run_peer(arguments.seconds, mail)))
        print(f"  pair {number + 1}: Posthorn {rate:,.0f}/s ({cpu:.0f} us/mail), {PEER} {runs[-1][2]:,.0f}/s", flush=True)
    ours, cpus, theirs = zip(*runs)
    ratios = [mine / peer for mine, peer in zip(ours, theirs)]
    print(f"  ratios {spread(ratios)}")
    results = Results("sieve")
    results.add("20 rules", "mails/s", median(ours), "mails/s", PEER, median(theirs), median(ratios), BAR, median(ratios) >= BAR, len(runs))
    results.add("20 rules", "CPU time a mail", median(cpus), "us", runs=len(runs))


if __name__ == "__main__":
    main()
