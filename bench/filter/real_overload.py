"""The first table of bench-overload: the mail of bench-real, more of it than the CPU can take, and half of it spam.

The capacity is the rate of bench-real, measured anew. Then mail comes at 120 % of it in an open loop. The spam comes from 2,000
addresses that the node has never seen, and is not retried. Of the good mail four fifths come from 200 known servers, and each of the
other mails from a new one; it is retried every 10 s after a 4xx. Before that the same good mail comes without the spam.
A delay counts from when a mail was due until its 250, from the first mail of the flood on.
"""

import collections
from dataclasses import dataclass

from bench_lib import Results, median
from load_run import Mail, percentile
from node import BenchNode
from real_site import KNOWN, SPAMMERS, Sent, Site, stored_mails

CERTIFICATE = "ecdsa"
CAPACITY_RUNS, CAPACITY_SECONDS = 3, 4
LOAD = 1.2
SPAM_SHARE = 0.5
NEW_SHARE = 0.2  # Of the good mail.
RETRY_SECONDS = 10
ATTEMPTS = 13
BAR_P99 = 2
BAR_NEW_SECONDS = 60


@dataclass
class Outcome:
    known: list[Mail]
    new: list[Mail]
    spam: list[Mail]
    lost: int  # Or doubled.


def delays(mails: list[Mail]) -> list[float]:
    """Seconds; of mail that was never accepted, until its sender gave up."""
    return [(mail.answered - mail.due) / 1e6 for mail in mails]


def deferred(mails: list[Mail]) -> int:
    return sum(mail.attempts > 1 or not mail.is_accepted for mail in mails)


def find_capacity(site: Site) -> float:
    with site.node(CERTIFICATE) as node:
        runs = [site.saturate(node, CERTIFICATE, CAPACITY_SECONDS) for _ in range(CAPACITY_RUNS)]
    rates = [sent.accepted() / sent.seconds() for sent in runs]
    print(f"  capacity: {', '.join(f'{rate:,.0f}' for rate in rates)} mails/s; {', '.join(runs[0].handshakes)}", flush=True)
    return median(rates)


def offer(site: Site, seconds: float, rate: float, spam_share: float, seed: int) -> Outcome:
    """To a fresh node, so that new servers are new to it."""
    with site.node(CERTIFICATE) as node:
        stored_before = stored_mails(node)
        sent = site.send(node, CERTIFICATE, seconds, "--rate", rate, "--spam", spam_share, "--spam-clients", SPAMMERS, "--new", NEW_SHARE,
                         "--attempts", ATTEMPTS, "--retry-seconds", RETRY_SECONDS, "--seed", seed)
        outcome = Outcome(known=[mail for mail in sent.mails if mail.client < KNOWN],
                          new=[mail for mail in sent.mails if mail.client >= KNOWN and not mail.is_spam],
                          spam=[mail for mail in sent.mails if mail.is_spam],
                          lost=abs(sent.accepted() - (stored_mails(node) - stored_before)))
        print(f"  {rate:,.0f} mails/s for {seconds:g} s, {spam_share:.0%} of them spam{sent.remark}")
        describe(outcome, sent, node)
    return outcome


def describe(outcome: Outcome, sent: Sent, node: BenchNode) -> None:
    known = delays(outcome.known)
    print(f"    known servers: {len(known):,} mails, {deferred(outcome.known):,} deferred; "
          + ", ".join(f"p{percent} {percentile(known, percent) * 1e3:.1f} ms" for percent in (50, 90, 99)))
    attempts = collections.Counter(mail.attempts for mail in outcome.new if mail.is_accepted)
    print(f"    new servers: {len(outcome.new):,} mails; accepted at attempt "
          + ", ".join(f"{number}: {count:,}" for number, count in sorted(attempts.items())))
    ends = collections.Counter("accepted" if mail.is_accepted else f"{mail.code} at the {mail.phase}" for mail in outcome.spam)
    if ends:
        print(f"    spam: {len(outcome.spam):,} mails; " + ", ".join(f"{count:,} {end}" for end, count in ends.most_common()))
    print(f"    {sum(sent.handshakes.values()):,} handshakes for {sent.accepted():,} accepted mails; "
          f"{node.metric('posthorn_overload_refusals_total'):,.0f} refusals", flush=True)


def make_table(results: Results, seconds: float, seed: int) -> None:
    with Site() as site:
        rate = LOAD * (capacity := find_capacity(site))
        calm = offer(site, seconds / 2, rate * (1 - SPAM_SHARE), 0, seed)
        flood = offer(site, seconds, rate, SPAM_SHARE, seed)

    def add_none(metric: str, count: int) -> None:
        results.add("real", metric, count, "mails", bar=0, holds=count == 0)

    results.add("real", "capacity", capacity, "mails/s", runs=CAPACITY_RUNS)
    p99, calm_p99 = (percentile(delays(outcome.known), 99) * 1e3 for outcome in (flood, calm))
    results.add("real", "known: p99", p99, "ms", "without spam", calm_p99, p99 / calm_p99, BAR_P99, p99 / calm_p99 <= BAR_P99)
    add_none("known: deferred", deferred(flood.known) + deferred(calm.known))
    slowest = max(delays(flood.new + calm.new))
    results.add("real", "new: slowest", slowest, "s", bar=BAR_NEW_SECONDS, holds=slowest <= BAR_NEW_SECONDS)
    add_none("new: never accepted", sum(not mail.is_accepted for mail in flood.new + calm.new))
    add_none("lost or doubled", flood.lost + calm.lost)
    refused = [mail for mail in flood.spam if not mail.is_accepted]
    results.add("real", "spam refused", 100 * len(refused) / len(flood.spam), "%")
    results.add("real", "of it, before TLS", 100 * sum(mail.phase == "greeting" for mail in refused) / max(1, len(refused)), "%")
