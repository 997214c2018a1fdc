#!/usr/bin/env python3
"""How long clients of a cluster wait when one node fails, and whether anything is lost.

Each round has other accounts, so that 32 rounds of 8 have one of each partition that counts. Each account has a sender and a reader,
connected to the nodes that stay. A figure is the longest time between two mails that were taken, or between two reads,
of one client in one round: it includes the client's own pause. The same is measured just before each failure: what
clients wait then is due to the load alone.

Cases, of three nodes: kill (kill -9 of the node that serves), cut (its network; needs root, for network namespaces), stop
(SIGTERM: it hands over), follower (kill -9 of another node), link (from the coordinator to that node; needs root too). Of
five: others (kill -9 of one that leads a part of the mailboxes; only users of whom it has no replica count).

A reader whose command fails logs in anew. So that this does not measure the hashing of their passwords, those have
hashes that cost next to nothing; --real-passwords gives them those of `posthorn user add`.

Usage: failover.py [--rounds 32] [--accounts 8] [--real-passwords] [CASE ...]
"""

import argparse
import contextlib
import itertools
import os
import shutil
import sys
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from bench_lib import ROOT, WORK, Results
from load_run import percentile

sys.path.insert(0, os.path.join(ROOT, "tools"))
from cluster_ledger import Ledger
from cluster_nodes import ANY_PORTS, PASSWORD, ClusterNode, await_fronts, form, partition_of, settle
from wired_nodes import NETWORK, WiredNode, bridge

BARS_MS = {"kill": 2000, "cut": 4000, "stop": 300, "follower": 1000, "link": 5000, "others": 1000}
WIRED_CASES = ("cut", "link")
PAUSE = 0.025


class Gaps(NamedTuple):
    """The longest of each client, in milliseconds."""

    deliveries: list[float]
    reads: list[float]


def make_nodes(stack: contextlib.ExitStack, count: int, is_wired: bool) -> list[ClusterNode]:
    folder = os.path.join(WORK, "failover")
    shutil.rmtree(folder, ignore_errors=True)
    if is_wired:
        stack.enter_context(bridge())
    nodes = []
    for number in range(1, count + 1):
        node = (WiredNode if is_wired else ClusterNode)(
            number, os.path.join(folder, str(number)), ANY_PORTS, network=NETWORK if is_wired else "127.77.0",
            more="[filter]\nenabled = false")
        nodes.append(stack.enter_context(node))
    return nodes


def add_accounts(node: ClusterNode, accounts: Sequence[str], have_real_passwords: bool) -> None:
    if not have_real_passwords:
        node.add_accounts(accounts)
        return
    for account in accounts:
        node.run("user", "add", account, "--password-stdin", stdin=PASSWORD + "\n")


def one_of_each_partition() -> Iterator[str]:
    """Addresses, and behind the last partition other ones from the first on."""
    for lap in itertools.count():
        names = (f"user{lap}-{number}@example.test" for number in range(10_000))
        yield from {partition_of(name): name for name in names}.values()


def longest_gaps(clients: dict[str, list[float]], since: float) -> list[float]:
    """Of each client, in milliseconds."""
    return [1000 * max(end - begin for begin, end in zip(times, times[1:]) if end > since)
            for times in clients.values()]


def await_gaps(ledger: Ledger, since: float) -> Gaps:
    ledger.await_progress(10)
    return Gaps(longest_gaps(ledger.deliveries, since), longest_gaps(ledger.reads, since))


@contextlib.contextmanager
def failed(case: str, victim: ClusterNode, coordinator: ClusterNode) -> Iterator[None]:
    if case == "link" and isinstance(coordinator, WiredNode):
        coordinator.cut_link_to(victim)
        yield
        coordinator.cut_link_to(victim, False)
    elif isinstance(victim, WiredNode):
        victim.plug(False)
        yield
        victim.plug(True)
    else:
        if case == "stop":
            victim.stop()
        else:
            victim.kill()
        yield
        victim.start()


def fail_once(case: str, nodes: Sequence[ClusterNode], ledger: Ledger) -> tuple[Gaps, Gaps]:
    """The gaps before the failure and through it. The node is back when this returns."""
    home = settle(nodes)
    follower = nodes[nodes.index(home) - 1]
    victim = {"follower": follower, "link": follower, "others": nodes[-1]}.get(case, home)
    await_fronts([node for node in nodes if node is not home])
    ledger.nodes = [node for node in nodes if node is not victim]
    ledger.start()
    ledger.await_progress(10)
    before = await_gaps(ledger, time.monotonic())
    since = time.monotonic()
    with failed(case, victim, home):
        through = await_gaps(ledger, since)
    ledger.stop()
    return before, through


def measure(case: str, arguments: argparse.Namespace, results: Results) -> None:
    rounds = arguments.rounds
    with contextlib.ExitStack() as stack:
        nodes = make_nodes(stack, 5 if case == "others" else 3, is_wired=case in WIRED_CASES)
        home = form(nodes)
        names = (name for name in one_of_each_partition() if case != "others" or nodes[-1].number not in home.copies_of(name))
        ledgers = [Ledger(nodes, list(itertools.islice(names, arguments.accounts)), PAUSE) for _ in range(rounds)]
        add_accounts(home, [account for ledger in ledgers for account in ledger.accounts], arguments.real_passwords)
        gaps = []
        for ledger in ledgers:
            stack.callback(ledger.stop)
            gaps.append(fail_once(case, nodes, ledger))
        home = settle(nodes)
        faults = [fault for ledger in ledgers for fault in ledger.faults(home)]
    for side, metric in enumerate(("delivery", "IMAP read")):
        calm = [gap for before, _ in gaps for gap in before[side]]
        results.add(case, f"{metric} before, p99", percentile(calm, 99), "ms", runs=rounds)
        values = [gap for _, through in gaps for gap in through[side]]
        results.add(case, f"{metric}, p50", percentile(values, 50), "ms", runs=rounds)
        worst = percentile(values, 99)
        results.add(case, f"{metric}, p99", worst, "ms", bar=BARS_MS[case], holds=worst <= BARS_MS[case], runs=rounds)
    is_planned = case == "stop"
    refused = sum(len(ledger.refusals) for ledger in ledgers)
    results.add(case, "refused", refused, "mails", bar=0 if is_planned else None,
                holds=refused == 0 if is_planned else None, runs=rounds)
    results.add(case, "accepted", sum(len(ledger.accepted) for ledger in ledgers), "mails", runs=rounds)
    results.add(case, "lost or changed", len(faults), "mails", bar=0, holds=not faults, runs=rounds)
    for fault in faults[:10]:
        print(" ", fault)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=32)
    parser.add_argument("--accounts", type=int, default=8)
    parser.add_argument("--real-passwords", action="store_true")
    parser.add_argument("cases", nargs="*", metavar="CASE")
    arguments = parser.parse_args()
    if unknown := set(arguments.cases) - set(BARS_MS):
        parser.error(f"there is no case {unknown.pop()}")
    results = Results("failover")
    for case in arguments.cases or BARS_MS:
        if case in WIRED_CASES and (os.geteuid() != 0 or shutil.which("ip") is None):
            print(f"{case}: left out; it needs root and the command ip")
        else:
            measure(case, arguments, results)


if __name__ == "__main__":
    main()
