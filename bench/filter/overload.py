#!/usr/bin/env python3
"""More mail than a node can take, a part of it spam: how long good mail waits, and what is accepted at all.

There are two tables. Only the first is made by default, in about three minutes; the other takes an hour or more.

`real`: the mail of bench-real from the folder DATA, with the real filter; the CPU is what is short (real_overload.py). It takes root.

`oracle`: three servers in turn: one FIFO queue on MFFS (Posthorn without classes), Postfix -> Maildir, and Posthorn. First each one's capacity: the highest rate at
which it puts mail without spam into mailboxes, first with busy clients, then with 15 % more each time until it falls behind. Then mail comes at 80, 100 and 120 % of it, with 0 to 80 % spam, in an open loop: each mail when it is due
(Poisson arrivals, sizes and recipients of SPECmail2001), however late the server is. Spam and good mail come from the same clients, and an oracle gives the
verdict after DATA, wrong for a share of the mails. A mail's delay counts from when it was due until it is in the last mailbox. Good mail that gets 4xx
is offered again each second, for a minute at most; spam is not. What is judged right must be taken at its first attempt.

Load and server share the processors, so the disk is what an overload hits: it is throttled to half of the bytes a second that Posthorn writes when it can.

What was measured for this table is kept: stopped, it goes on where it was.

Usage: DATA=FOLDER overload.py [--flood-seconds 60]
       overload.py --tables oracle [--seconds 30] [--pairs 5] [--loads 80,100,120] [--spam 0,30,50,80] [--servers fifo,postfix,classes] [--fresh]
"""

import argparse
import os
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import real_overload
from bench_lib import WORK, Results, median, spread
from kept import Kept
from load_run import BUSY_CLIENTS, half_of, load
from real_site import run_in_own_network
from servers import PostfixServer, PosthornServer, oracle

TABLES = ("real", "oracle")
CAPACITY_RUNS = 3  # Usually.
CAPACITY_RUNS_MAX = 8
CAPACITY_STEP = 1.15
KEEPS_UP = 0.95  # With so much of what is offered.
ATTEMPTS = 60
SUSPECT_WITHIN = 10  # Seconds.
BAR_ACCEPTED = 0.95
BAR_P99 = 1.2
FIFO = {"limits.by_load": False}
CLASSES = {"queue.served_within": SUSPECT_WITHIN}

# name -> (title, the server behind a limit in bytes a second, shares of misjudged mail)
SERVERS = {
    "fifo": ("one FIFO queue", lambda limit: PosthornServer(limit, {**oracle(has_classes=False), **FIFO}, path="queue"), (0,)),
    "postfix": ("Postfix", PostfixServer, (0,)),
    "classes": ("Posthorn", lambda limit: PosthornServer(limit, {**oracle(), **CLASSES}), (0, 1, 5)),
}
SECONDS_AROUND = 15  # That a run takes beside its load: a fresh volume, accounts, and what is left in the queue.


class Overload:
    """The measurements, each kept under a name of its own."""

    def __init__(self, arguments):
        self.seconds = arguments.seconds
        self.kept = Kept("overload", {"seconds": arguments.seconds, "seed": arguments.seed, "attempts": ATTEMPTS}, arguments.fresh)
        self.seed = arguments.seed
        self.limit = 0
        self.capacities = {}

    def load(self, name, limit, **options):
        """A run, and why the server's disk was not limited: None if it was."""
        _, behind_limit, _ = SERVERS[name]
        with behind_limit(limit) as server:
            return load(server, self.seconds, **options), server.why_unlimited

    def full_speed(self, name, limit, number):
        """(mails a second, bytes a second). Busy clients leave the queue no time while they send: mail that comes at random can go faster."""
        clients = {"rate": CAPACITY_STEP * self.capacities[name]} if number > 0 else {"sessions": BUSY_CLIENTS}

        def measure():
            return self.load(name, limit, seed=self.seed, **clients)[0].full_speed()
        return self.kept.get(f"{'full speed' if limit else 'unlimited'} {name} {number}", measure)

    def find_limits(self, names):
        """Of the disk, then each server's capacity at it."""
        self.limit = half_of(self.full_speed("classes", 0, 0)[1])
        keep_up = list(names)
        for number in range(CAPACITY_RUNS_MAX):
            for name in list(keep_up):
                before = self.capacities.get(name, 0)
                rate, _ = self.full_speed(name, self.limit, number)
                self.capacities[name] = max(rate, before)
                print(f"  {SERVERS[name][0]}: {rate:,.0f} mails/s", flush=True)
                if rate < KEEPS_UP * CAPACITY_STEP * before:
                    keep_up.remove(name)
        for name in names:
            print(f"  capacity of {SERVERS[name][0]}: {self.capacities[name]:,.0f} mails/s", flush=True)

    def run(self, name, percent, spam, misjudged, number=0):
        """A summary (load_run.Run) at so many percent of the capacity."""
        def measure():
            run, why_unlimited = self.load(name, self.limit, rate=self.capacities[name] * percent / 100, spam=spam / 100, misjudged=misjudged / 100,
                                           attempts=ATTEMPTS, seed=self.seed + number)
            right = [mail for mail in run.mails if not mail.is_spam and not mail.looks_like_spam]
            return {**run.summary(), "why_unlimited": why_unlimited, "right_offered": len(right),
                    "right_at_once": sum(mail.is_accepted and mail.attempts == 1 for mail in right)}
        result = self.kept.get(f"{name} {percent:g} {spam} {misjudged} {number}", measure)
        print(f"  {SERVERS[name][0]:<15} {percent:>4g} % load, {spam:>2} % spam, {misjudged} % misjudged: {result['accepted']:>7,.0f} of {result['offered']:>7,.0f} mails/s"
              f" accepted, good mail {share(result):.1%}, p50 {result['good_p50'] * 1e3:,.0f} ms, p99 {result['good_p99'] * 1e3:,.0f} ms;"
              f" suspect at most {result['suspect_max']:.1f} s; lost {result['lost']}; load {result['load_us']:.0f} us/mail", flush=True)
        if result["refusals"]:
            print("    not accepted: " + ", ".join(f"{count:,} at {where}" for where, count in sorted(result["refusals"].items())), flush=True)
        if result.get("stolen", 0) >= 0.02:
            print(f"    the host of this machine took {result['stolen']:.0%} of the cores' time, which makes delays much longer", flush=True)
        if result["untimed"]:
            print(f"    {result['untimed']:,} accepted mails are missing in the delays: the node's log does not tell when they came", flush=True)
        if self.limit and result["why_unlimited"]:
            print(f"    its disk was not limited: {result['why_unlimited']}", flush=True)
        return result


def share(result):
    """Of good mail that was accepted."""
    return result["good_accepted"] / max(1, result["good_offered"])


def lost(result):
    """Or doubled: by the count of the mailboxes, and mail by mail by the ledger."""
    return max(abs(result["lost"]), result["untimed"])


def report(results, overload, name, case, result):
    """The rows of one run; the bars are those of Posthorn."""
    has_bars = name == "classes"
    percent, spam, misjudged = case
    label = f"{name}-{percent}-{spam}" + (f"-{misjudged}" if misjudged else "")
    possible = min(result["offered"], overload.capacities[name])
    ratio = result["accepted"] / possible
    results.add(label, "accepted", result["accepted"], "mails/s", "possible", possible, ratio, BAR_ACCEPTED if has_bars else None, ratio >= BAR_ACCEPTED if has_bars else None)
    must_take_good = has_bars and percent * (100 - spam) < 100 * 100
    results.add(label, "good mail accepted", share(result) * 100, "%", bar=100 if must_take_good else None,
                holds=result["good_accepted"] == result["good_offered"] if must_take_good else None)
    results.add(label, "at the first attempt", result["good_at_once"] / max(1, result["good_offered"]) * 100, "%")
    results.add(label, "attempts at most", result["attempts_max"], "")
    # The rest of it the server has to take for spam, by its oracle.
    results.add(label, "judged right, at once", result["right_at_once"] / max(1, result["right_offered"]) * 100, "%", bar=100 if must_take_good else None,
                holds=result["right_at_once"] == result["right_offered"] if must_take_good else None)
    results.add(label, "p99 of good mail", result["good_p99"] * 1e3, "ms", series=result["series"], is_limited=result["why_unlimited"] is None)
    results.add(label, "slowest suspect mail", result["suspect_max"], "s", bar=SUSPECT_WITHIN if has_bars else None,
                holds=result["suspect_max"] <= SUSPECT_WITHIN if has_bars else None)
    results.add(label, "lost", lost(result), "mails", bar=0 if has_bars else None, holds=lost(result) == 0 if has_bars else None)


def compare_with_calm(results, overload, pairs):
    """Good mail at 120 % load with 50 % spam, 1 % misjudged, against the same good mail alone."""
    flood, calm = [], []
    for number in range(1, pairs + 1):
        for has_spam in (True, False) if number % 2 else (False, True):
            if has_spam:
                flood.append(overload.run("classes", 120, 50, 1, number))
            else:
                calm.append(overload.run("classes", 60, 0, 1, number))
    ratios = [a["good_p99"] / max(b["good_p99"], 1e-3) for a, b in zip(flood, calm)]
    print(f"  p99 of good mail with and without spam: ratios {spread(ratios)}")
    results.add("good-mail-in-a-flood", "p99", median([run["good_p99"] for run in flood]) * 1e3, "ms", "without spam", median([run["good_p99"] for run in calm]) * 1e3,
                median(ratios), BAR_P99, median(ratios) <= BAR_P99, pairs)
    faults = sum(lost(run) + run["right_offered"] - run["right_at_once"] for run in flood + calm)
    results.add("good-mail-in-a-flood", "lost or put off", faults, "mails", bar=0, holds=faults == 0, runs=pairs)


def runs_of(arguments):
    """(server, load, spam, misjudged) in percent, in the order in which they come."""
    return [(name, percent, spam, misjudged) for percent in arguments.loads for spam in arguments.spam for name in arguments.servers
            for misjudged in SERVERS[name][2]]


def tell_length(arguments, has_pairs, kept):
    """Before the first run: nobody should have to guess how long it takes."""
    runs = len(runs_of(arguments)) + CAPACITY_RUNS * len(arguments.servers) + 1 + (2 * arguments.pairs if has_pairs else 0)
    left = max(0, runs - len(kept.values))
    print(f"  {runs} runs of {arguments.seconds:g} s, of which {left} are left: about {max(1, round(left * (arguments.seconds + SECONDS_AROUND) / 60))} minutes."
          " Nothing else should run on this machine; stopped, it goes on where it was.", flush=True)


def tell_missed(results):
    """Once more at the end, where they are seen."""
    with_bar = [row for row in results.rows if row["holds"] is not None]
    missed = [row for row in with_bar if not row["holds"]]
    print(f"{len(with_bar) - len(missed)} of {len(with_bar)} bars hold" + ("; these do not:" if missed else ""))
    for row in missed:
        results.print_row(row)


def make_table(results, arguments):
    overload = Overload(arguments)
    has_pairs = arguments.pairs > 0 and "classes" in arguments.servers
    tell_length(arguments, has_pairs, overload.kept)
    overload.find_limits(arguments.servers)
    if has_pairs:
        compare_with_calm(results, overload, arguments.pairs)
    for name, percent, spam, misjudged in runs_of(arguments):
        report(results, overload, name, (percent, spam, misjudged), overload.run(name, percent, spam, misjudged))


def numbers(text):
    return [int(number) for number in text.split(",")]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=30)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--loads", type=numbers, default=[80, 100, 120])
    parser.add_argument("--spam", type=numbers, default=[0, 30, 50, 80])
    parser.add_argument("--servers", type=lambda text: text.split(","), default=list(SERVERS))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--tables", type=lambda text: text.split(","), default=["real"])
    parser.add_argument("--flood-seconds", type=float, default=60)
    parser.add_argument("--fresh", action="store_true")
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    unknown = set(arguments.servers) - set(SERVERS)
    if unknown:
        parser.error(f"no server {', '.join(sorted(unknown))}; there are {', '.join(SERVERS)}")
    if unknown := set(arguments.tables) - set(TABLES):
        parser.error(f"no table {', '.join(sorted(unknown))}; there are {', '.join(TABLES)}")
    results = Results("overload")
    for table in arguments.tables:
        if table == "oracle":
            make_table(results, arguments)
        elif (code := run_in_own_network([*sys.argv, "--tables", "real"])) is None:
            real_overload.make_table(results, arguments.flood_seconds, arguments.seed)
        elif code != 0:
            sys.exit(code)
    if results.rows:
        tell_missed(results)


if __name__ == "__main__":
    main()
