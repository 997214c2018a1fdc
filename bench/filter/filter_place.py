#!/usr/bin/env python3
"""Where the filter looks at a mail: before it is accepted, later from the queue, or nowhere.

  MTA       each mail is judged before its 250
  MDA       each is accepted first and judged from the queue
  MUA       no step but what users' labels have taught: the classifier, and what is known of senders

All get the same real mail, half of it spam, at 100 and 120 % of what the first one can deliver. The filter has learned from other mail of the same corpus. Here
the processor is what is short, not the disk. What is measured is what came into mailboxes.

Usage: filter_place.py [--seconds 20] [--rounds 3] [--loads 100,120] [--seed 1]
"""

import argparse
import os
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import WORK, Results, median, settle_disk
from load_run import load
from real_mail import prepare, teach_filter
from servers import PosthornServer

SESSIONS = 50
PLACES = {
    "MTA": {"filter.after_commit": "never"},
    "MDA": {"filter.after_commit": "always"},
    "MUA": {"filter.after_commit": "never", "filter.steps_off": ["header", "attachment", "reverse_dns", "spf", "dkim", "dmarc"]},
}


class Places:
    def __init__(self, seconds):
        self.seconds = seconds
        self.mails, self.teach = prepare()

    def run(self, place, **options):
        with PosthornServer(0, PLACES[place], packs=True) as server:
            teach_filter(server, self.teach)
            settle_disk()
            return load(server, self.seconds, mails=self.mails, recipients=1, spam=0.5, **options)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--loads", type=lambda text: [int(number) for number in text.split(",")], default=[100, 120])
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    results = Results("filter_place")
    places = Places(arguments.seconds)
    capacity, _ = places.run("MTA", sessions=SESSIONS, seed=arguments.seed).full_speed()
    print(f"  judging before the 250 the node delivers {capacity:,.0f} mails/s", flush=True)
    for percent in arguments.loads:
        rounds = {place: [] for place in PLACES}
        for number in range(arguments.rounds):
            for place in reversed(PLACES) if number % 2 else PLACES:
                summary = places.run(place, rate=capacity * percent / 100, seed=arguments.seed + number).summary()
                rounds[place].append(summary)
                print(f"  {percent} % load, {place:<8}: {summary['delivered']:>6,.0f} of {summary['offered']:>6,.0f} mails/s delivered, good mail's p99 {summary['good_p99'] * 1e3:>7,.0f} ms,"
                      f" spam in the INBOX {summary['spam_in_inbox']:.0%}, lost {summary['lost']},"
                      f" not accepted {sum(summary['refusals'].values()):,}", flush=True)
        report(results, percent, rounds)


def report(results, percent, rounds):
    def middle(place, name):
        return median([summary[name] for summary in rounds[place]])

    for place in PLACES:
        results.add(f"{place}-{percent}", "p99 of good mail", middle(place, "good_p99") * 1e3, "ms", runs=len(rounds[place]))
        results.add(f"{place}-{percent}", "spam in the INBOX", middle(place, "spam_in_inbox") * 100, "%", runs=len(rounds[place]))
        results.add(f"{place}-{percent}", "delivered", middle(place, "delivered"), "mails/s", runs=len(rounds[place]))


if __name__ == "__main__":
    main()
