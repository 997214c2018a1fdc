#!/usr/bin/env python3
"""What a mail costs the engine's thread and the sessions' threads, with 0, 1, 2 and 4 of the latter, and how much of it is the kernel's.

Direct delivery, a connection a mail, plain and with STARTTLS. The plain load is Postfix's smtp-source with 20 sessions; with TLS it is
Python's, which is slower: there the processor time counts, not the mails a second. What 16 cores allow is arithmetic: the engine has one
core, all other threads share 15, and the kernel's own work is in the time of the thread that asks for it.

Usage: cores.py [--seconds 8] [--runs 3] [CASE ...]
"""

import argparse
import multiprocessing
import os
import re
import smtplib
import ssl
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ACCOUNTS, WORK, Results, load, median
from node import BenchNode
from peers import SESSIONS

THREADS = (0, 1, 2, 4)
CORES = 16
ENGINE_BAR_US = 50
KINDS = {"engine": "engine's thread", "sessions": "sessions' threads", "others": "other threads"}
# name -> (mail size, TLS, whether the bar is its)
CASES = {
    "4k-plain": (4096, False, True),
    "64k-plain": (65536, False, False),
    "4k-tls": (4096, True, False),
    "64k-tls": (65536, True, False),
}


def thread_seconds(pid):
    """Processor time so far of the engine's thread, of the sessions' threads, and of all others: in all, and in the kernel."""
    seconds = {(kind, part): 0.0 for kind in KINDS for part in ("all", "kernel")}
    for task in os.listdir(f"/proc/{pid}/task"):
        try:
            with open(f"/proc/{pid}/task/{task}/stat") as file:
                name, fields = re.fullmatch(r"\d+ \((.*)\) (.*)", file.read().strip(), re.DOTALL).groups()
            with open(f"/proc/{pid}/task/{task}/schedstat") as file:
                taken = int(file.read().split()[0]) / 1e9
        except FileNotFoundError:
            continue
        kind = "engine" if int(task) == pid else "sessions" if name.startswith("sessions-") else "others"
        # These two are counted in ticks, which tell a share well and a time badly.
        ours, kernels = (int(ticks) for ticks in fields.split()[11:13])
        seconds[kind, "all"] += taken
        seconds[kind, "kernel"] += taken * kernels / max(ours + kernels, 1)
    return seconds


def send_with_tls(port, seconds, size, number):
    """Mails that one client gets through, a connection each."""
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    text = "Subject: load\r\n\r\n" + ("x" * 76 + "\r\n") * (size // 78)
    mails = 0
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with smtplib.SMTP("127.0.0.1", port) as client:
            client.starttls(context=context)
            client.sendmail("from@src.test", f"{(number * 131 + mails) % ACCOUNTS + 1}user@bench.test", text)
        mails += 1
    return mails


def load_with_tls(port, seconds, size):
    clients = 2 * (os.cpu_count() or 1)
    began = time.monotonic()
    with multiprocessing.Pool(clients) as pool:
        mails = sum(pool.starmap(send_with_tls, [(port, seconds, size, number) for number in range(clients)]))
    return mails, time.monotonic() - began


def run(threads, seconds, size, tls):
    """(mails a second, microseconds a mail as thread_seconds() has them)."""
    with BenchNode(top=f"session_threads = {threads}") as node:
        before = thread_seconds(node.pid)
        if tls:
            mails, took = load_with_tls(node.port, seconds, size)
        else:
            mails, took = load(node.port, seconds, size, SESSIONS, kept=False)
        after = thread_seconds(node.pid)
        delivered = node.count_mails()
        if delivered != mails:
            sys.exit(f"{mails} mails were acknowledged, {delivered} are in mailboxes")
    return mails / took, {kind: (after[kind] - before[kind]) / mails * 1e6 for kind in after}


def measure(results, case, threads, seconds, runs):
    size, tls, has_bar = CASES[case]
    rates, costs = [], []
    for _ in range(runs):
        rate, cost = run(threads, seconds, size, tls)
        rates.append(rate)
        costs.append(cost)
    cost_of = {key: median([cost[key] for cost in costs]) for key in costs[0]}
    name = f"{case}, {threads} threads"
    results.add(name, "mails a second", median(rates), "mails/s", runs=runs)
    for kind, label in KINDS.items():
        cost = cost_of[kind, "all"]
        bar = ENGINE_BAR_US if kind == "engine" and has_bar and threads > 0 else None
        results.add(name, label, cost, "us/mail", bar=bar, holds=None if bar is None else cost <= bar, runs=runs)
        results.add(name, "  of it the kernel's", cost_of[kind, "kernel"], "us/mail", runs=runs)
    if threads > 0:
        allowed = min(1e6 / cost_of["engine", "all"], (CORES - 1) * 1e6 / (cost_of["sessions", "all"] + cost_of["others", "all"]))
        results.add(name, f"{CORES} cores, arithmetic", allowed, "mails/s", runs=runs)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=8)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("cases", nargs="*", choices=[[], *CASES])
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    results = Results("cores")
    for case in arguments.cases or CASES:
        for threads in THREADS:
            measure(results, case, threads, arguments.seconds, arguments.runs)


if __name__ == "__main__":
    main()
