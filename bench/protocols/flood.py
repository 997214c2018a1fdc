#!/usr/bin/env python3
"""Clients that are broken or mean no mail, as many as open files allow: what known clients notice of them.

Mail of known clients comes all the time, at a fixed rate in an open loop. After a while of calm the others come, from 1,000 addresses: a quarter keeps silent,
a quarter stops in the middle of a mail, a quarter talks nonsense, a quarter hangs up at once, and each comes again. Then they go. Compared are the delays of the
known clients' mail before, beside them, and from 10 s after their end on.

Usage: flood.py [--seconds 20] [--rounds 3] [--rate 200] [--connections N]
"""

import argparse
import json
import os
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, median, spread
from load_run import WARM_UP, load, percentile
from servers import PosthornServer, oracle

ILL_CLIENTS = os.path.join(ROOT, "build/release/bench/load/ill_clients")
RECOVERY = 10  # Seconds.
BAR_BESIDE = 2.0
BAR_AFTER = 1.2


def run_round(seconds, rate, connections, seed):
    """({phase: p99 in seconds}, mails of known clients that are not in their mailboxes, what ill_clients counted)."""
    with PosthornServer(0, oracle()) as server:
        # Known are those whose mail was good so far.
        command = [ILL_CLIENTS, "--port", str(server.port), "--after", str(seconds), "--seconds", str(seconds), "--connections", str(connections)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as ill:
            run = load(server, 3 * seconds + RECOVERY, beside=[ill], rate=rate, seed=seed)
            counts = json.loads(ill.communicate()[0])
    begins = {"calm": 0, "beside": seconds, "recovering": 2 * seconds, "after": 2 * seconds + RECOVERY}
    delays = {phase: [] for phase in begins}
    for mail in run.accepted():
        at = (mail.due - run.began) / 1e6
        phase = [name for name, begin in begins.items() if at >= begin][-1]
        if mail.placed and at >= WARM_UP * seconds:
            delays[phase].append(mail.delay)
    return {phase: percentile(values, 99) for phase, values in delays.items()}, run.faults(), counts


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--rate", type=float, default=200)
    parser.add_argument("--connections", type=int, default=0, help="0: as many as open files allow")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    results = Results("flood")
    rounds = []
    for number in range(arguments.rounds):
        p99, missing, counts = run_round(arguments.seconds, arguments.rate, arguments.connections, arguments.seed + number)
        rounds.append((p99, missing, counts))
        print(f"  round {number + 1}: p99 " + ", ".join(f"{phase} {value * 1e3:.1f} ms" for phase, value in p99.items())
              + f"; {missing} mails missing; {counts['open_most']:,} connections at a time, {counts['opened']:,} in all", flush=True)
    results.add("known-clients", "connections beside them", median([counts["open_most"] for *_, counts in rounds]), "", runs=arguments.rounds)
    results.add("known-clients", "mails missing", sum(missing for _, missing, _ in rounds), "mails", bar=0, holds=not any(missing for _, missing, _ in rounds), runs=arguments.rounds)
    for phase, bar in (("beside", BAR_BESIDE), ("after", BAR_AFTER)):
        ratios = [p99[phase] / max(p99["calm"], 1e-3) for p99, *_ in rounds]
        print(f"  {phase} / calm: ratios {spread(ratios)}")
        results.add("known-clients", f"p99 {phase}", median([p99[phase] for p99, *_ in rounds]) * 1e3, "ms", "calm", median([p99["calm"] for p99, *_ in rounds]) * 1e3,
                    median(ratios), bar, median(ratios) <= bar, arguments.rounds)


if __name__ == "__main__":
    main()
