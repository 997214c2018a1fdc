#!/usr/bin/env python3
"""What three copies cost: one node alone against a cluster of three on this machine, in turns.

The load is Postfix's smtp-source at the node that serves: mails of 4 KiB to 1,000 accounts over 64 connections that are
kept. One more client times the acknowledgement of its mails meanwhile. Processor time is that of all nodes.
Packing is off: smtp-source's bodies are one repeated letter, and compressed they would leave almost nothing to replicate.

With an older program (--against, or AGAINST=PROGRAM) a node alone is also compared with one of that.

Usage: copies.py [--seconds 6] [--pairs 10] [--against PROGRAM]
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import shutil
import smtplib
import sys
import threading
import time
from typing import NamedTuple

sys.path += [os.path.join(os.path.dirname(os.path.abspath(__file__)), folder) for folder in ("../lib", "../../tools/measure")]
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, load, median
from load_run import percentile
from node import POSTHORN

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
from cluster_nodes import ANY_PORTS, ClusterNode, form, settle
from compare_programs import compare

SIZE = 4096
SESSIONS = 64
PROCESSOR_BAR = 2.5
ALONE_BAR = 1.05
ALONE_PAIRS = 20
ALONE_SECONDS = 2
TIMED_EVERY = 0.01


class Figures(NamedTuple):
    rate: float  # Mails a second.
    processor_us: float
    p50_ms: float
    p99_ms: float


def time_answers(node: ClusterNode, done: threading.Event) -> list[float]:
    """Milliseconds from the last byte of each mail to its 250."""
    times: list[float] = []
    with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test") as client:
        client.ehlo()
        while not done.wait(TIMED_EVERY):
            client.mail("from@src.test")
            client.rcpt("alice@example.test")
            client.docmd("DATA")
            began = time.monotonic()
            client.send(f"Subject: {len(times)}\r\n\r\n" + ("x" * 62 + "\r\n") * (SIZE // 64) + ".\r\n")
            if (reply := client.getreply())[0] != 250:
                sys.exit(f"a mail was refused: {reply}")
            times.append(1000 * (time.monotonic() - began))
    return times


def send(node: ClusterNode, seconds: float) -> tuple[int, float]:
    mails, took = load(node.ports["smtp"], seconds, SIZE, SESSIONS, True, recipient="user@example.test", host=node.ip)
    return mails, took


def run(count: int, seconds: float) -> Figures:
    folder = os.path.join(WORK, "copies")
    shutil.rmtree(folder, ignore_errors=True)
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(ClusterNode(
            number, os.path.join(folder, str(number)), ANY_PORTS, volume_size=f"{512 + int(64 * seconds)}MiB", network="127.77.0",
            volume="pack = false", mail='auto_create_accounts = ["example.test"]', more="[filter]\nenabled = false"))
            for number in range(1, count + 1)]
        home = form(nodes) if count > 1 else nodes[0]
        first, _ = send(home, 0.001)  # It makes the accounts.
        await_zeroes([node.pid for node in nodes])
        before = sum(cpu_seconds(node.pid) for node in nodes)
        done = threading.Event()
        timed = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(time_answers, home, done)
        stack.callback(done.set)
        mails, took = send(home, seconds)
        done.set()
        times = timed.result()
        if count > 1:
            settle(nodes)
        processor = sum(cpu_seconds(node.pid) for node in nodes) - before
        mails += len(times)
        stored = sum(json.loads(line)["mails"] for line in home.run("user", "list", "--json").stdout.splitlines())
        if stored != first + mails:
            sys.exit(f"{first + mails} mails were acknowledged, {stored} are in mailboxes")
    return Figures(mails / took, processor / mails * 1e6, percentile(times, 50), percentile(times, 99))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=6)
    parser.add_argument("--pairs", type=int, default=10)
    parser.add_argument("--against", default=os.environ.get("AGAINST"), metavar="PROGRAM")
    arguments = parser.parse_args()
    pairs = [(run(1, arguments.seconds), run(3, arguments.seconds)) for _ in range(arguments.pairs)]
    results = Results("copies")
    rows = (("mails/s", "mails/s", None), ("processor time a mail", "us", PROCESSOR_BAR),
            ("acknowledgement, p50", "ms", None), ("acknowledgement, p99", "ms", None))
    for at, (metric, unit, bar) in enumerate(rows):
        ratio = median([three[at] / alone[at] for alone, three in pairs])
        results.add("three copies", metric, median([three[at] for _, three in pairs]), unit, "one node alone",
                    median([alone[at] for alone, _ in pairs]), ratio, bar, None if bar is None else ratio <= bar,
                    arguments.pairs)
    if arguments.against:
        ratio = compare(os.path.abspath(arguments.against), POSTHORN, "4k-kept", ALONE_PAIRS, ALONE_SECONDS)
        results.add("one node alone", "processor time, of the older", ratio, "x", bar=ALONE_BAR, holds=ratio <= ALONE_BAR, runs=ALONE_PAIRS)
    else:
        print("one node alone against an older program: left out; AGAINST=PROGRAM names one")


if __name__ == "__main__":
    main()
