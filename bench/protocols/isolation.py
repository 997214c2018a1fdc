#!/usr/bin/env python3
"""What everybody else notices of one who is ill: p99 of their mail beside it, against the same without.

  destinations  10 of 1,000 destinations hang, are slow or put all mail off; measured until the far server has the mail (test/e2e/fixtures/isolation.py)
  full          one mailbox is full, and mail for it comes all the time
  popular       one recipient gets 100,000 mails
  list          mails to 10,000 recipients, as list managers send them, since a mail has 1,000 at most: ten such mails in 5 s, again and again

The last three are measured until the mail of the others is in their mailboxes. As in overload.py that mail has the sizes and recipients of SPECmail2001, and
the disk gives half of the bytes a second that Posthorn writes when it can. With --bare it is 4 KiB to one recipient, and the disk is as fast as it is: then
a mail takes about a millisecond, and the figure shows how load and node share the processors. It has no bar.

Runs with and without alternate, each on a fresh node; the figure is the median of the pairwise ratios. Noise: the ratios of two runs without, one after the
other.

Usage: isolation.py [--pairs 7] [--seconds 30] [--rate 100] [--seed S] [--bare] [CASE ...]
"""

import argparse
import functools
import os
import subprocess
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, median, spread
from load_run import BUSY_CLIENTS, command_of, half_of, load, read_ledger
from servers import PosthornServer, oracle

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.isolation import Round, p99  # pylint: disable=wrong-import-position

BAR = 1.2
ILL_MAILBOX = 1001  # Nobody else writes there.
BURDEN = os.path.join(WORK, "burden.csv")
LIST_BYTES = 8192
LISTS_EVERY = 5  # Seconds.
POPULAR_SECONDS = 50  # At least: with more than 2,000 of its mails a second the load alone would fill a core.


def fill(server):
    """The mailbox has no room from its first mail on."""
    server.run("user", "add", f"{ILL_MAILBOX}user@bench.test", "--no-password")
    server.run("user", "quota", f"{ILL_MAILBOX}user@bench.test", "--mails", "1")


# name -> (title, what is done before, the load beside the others by the seconds that it lasts)
MAILBOXES = {
    "full": ("one-full-mailbox", fill, lambda _: {"rate": 200, "size": 4096, "recipients": 1, "accounts": 1, "first_account": ILL_MAILBOX}),
    "popular": ("one-gets-100000-mails", None,
                lambda seconds: {"rate": 100_000 / seconds, "size": 1024, "recipients": 1, "accounts": 1, "first_account": ILL_MAILBOX}),
    "list": ("mail-to-10000", None, lambda _: {"rate": 10 / LISTS_EVERY, "size": LIST_BYTES, "recipients": 1000}),
}


@functools.cache
def disk_limit():
    with PosthornServer(0, oracle()) as server:
        return half_of(load(server, 10, sessions=BUSY_CLIENTS).full_speed()[1])


def far_mail(is_ill, arguments, seed):
    """Seconds from the first byte to the far server."""
    return p99(Round(is_ill, arguments.rate, arguments.seconds, seed).run())


def tell_of_burden(process):
    if process.returncode != 0:
        sys.exit("the load of the ill one has failed")
    mails = read_ledger(BURDEN).values()
    print(f"    beside them {sum(mail.is_accepted for mail in mails):,} of {len(mails):,} mails were accepted", flush=True)


def mailbox_mail(case):
    _, prepare, burden = MAILBOXES[case]

    def measure(is_ill, arguments, seed):
        """Seconds from when it was due to the mailbox."""
        seconds = max(arguments.seconds, POPULAR_SECONDS) if case == "popular" else arguments.seconds
        limit, mails = (0, {"size": 4096, "recipients": 1}) if arguments.bare else (disk_limit(), {})
        with PosthornServer(limit, oracle()) as server:
            if prepare:
                prepare(server)
            beside = []
            if is_ill:
                command = command_of(server, seconds, ledger=BURDEN, name="burden", seed=seed, **burden(seconds))
                beside.append(subprocess.Popen(command, stdout=subprocess.DEVNULL))
                time.sleep(1)
            run = load(server, seconds, beside=beside, rate=arguments.rate, seed=seed, **mails)
        if len(run.accepted()) < len(run.mails) or run.untimed():
            sys.exit(f"mail of the others was refused ({run.refusals()}), or has not come ({run.untimed()})")
        if is_ill:
            tell_of_burden(beside[0])
        return run.summary()["good_p99"]
    return measure


CASES = {"destinations": ("10-of-1000-ill", far_mail), **{name: (row[0], mailbox_mail(name)) for name, row in MAILBOXES.items()}}


def compare(results, case, arguments):
    title, measure = CASES[case]
    figures = {False: [], True: []}
    for number in range(arguments.pairs):
        for ill in (False, True) if number % 2 == 0 else (True, False):
            figures[ill].append(measure(ill, arguments, arguments.seed + number) * 1e3)
        print(f"  {case}, pair {number + 1}: p99 {figures[True][-1]:.1f} ms beside it, {figures[False][-1]:.1f} ms without", flush=True)
    ratios = [a / b for a, b in zip(figures[True], figures[False])]
    noise = [a / b for a, b in zip(figures[False], figures[False][1:])]
    print(f"  ratios {spread(ratios)}" + (f", noise {spread(noise)}" if noise else ""))
    bar, holds = (None, None) if arguments.bare else (BAR, median(ratios) <= BAR)
    results.add(("bare-" if arguments.bare else "") + title, "p99 of the others", median(figures[True]), "ms", "all are well", median(figures[False]), median(ratios),
                bar, holds, arguments.pairs)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--pairs", type=int, default=7)
    parser.add_argument("--seconds", type=float, default=30)
    parser.add_argument("--rate", type=float, default=100)
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(4), "little"))
    parser.add_argument("--bare", action="store_true")
    parser.add_argument("cases", nargs="*", choices=[[], *CASES])
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    print(f"  seed {arguments.seed}")
    results = Results("isolation")
    for case in arguments.cases or CASES:
        compare(results, case, arguments)


if __name__ == "__main__":
    main()
