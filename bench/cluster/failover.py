#!/usr/bin/env python3
"""How long clients of a cluster wait when a node or a zone fails, and whether anything is lost.

Each round has other accounts, so that 32 rounds of 8 have one of each partition that counts. Each account has a sender and a reader,
connected to the nodes that stay. A figure is the longest time between two mails that were taken, or between two reads,
of one client in one round: it includes the client's own pause. The same is measured just before each failure: what
clients wait then is due to the load alone.

Cases, of three nodes: kill (kill -9 of the node that serves), cut (its network; needs root, for network namespaces), stop
(SIGTERM: it hands over), follower (kill -9 of another node), link (from the coordinator to that node; needs root too). Of
five: others (kill -9 of one that leads a part of the mailboxes; only users of whom it has no replica count). Of six, which have
joined three zones one zone after the other: zone-kill (kill -9 of both nodes of each zone in turn), zone-cut (they reach only
each other; needs root).

A reader whose command fails logs in anew. So that this does not measure the hashing of their passwords, those have
hashes that cost next to nothing; --real-passwords gives them those of `posthorn user add`.

Usage: failover.py [--rounds 32] [--accounts 8] [--real-passwords] [CASE ...]
"""

import argparse
import contextlib
import itertools
import os
import shutil
import signal
import sys
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results
from load_run import percentile

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
from cluster_ledger import Ledger
from cluster_nodes import ANY_PORTS, PASSWORD, ClusterNode, await_fronts, form, partition_of, settle
from wired_nodes import NETWORK, WiredNode, bridge, ip

BARS_MS = {"kill": 2000, "cut": 4000, "stop": 300, "follower": 1000, "link": 5000, "others": 1000, "zone-kill": 2000, "zone-cut": 5000}
WIRED_CASES = ("cut", "link", "zone-cut")
ZONE_CASES = ("zone-kill", "zone-cut")
ZONES = ("a", "b", "c")
PAUSE = 0.025


class Gaps(NamedTuple):
    """The longest of each client, in milliseconds."""

    deliveries: list[float]
    reads: list[float]


def zones_of(case: str) -> list[str]:
    """Returns the zone of each node, in the order in which they join."""
    return sorted(2 * ZONES) if case in ZONE_CASES else [""] * (5 if case == "others" else 3)


def make_nodes(stack: contextlib.ExitStack, zones: Sequence[str], is_wired: bool) -> list[ClusterNode]:
    folder = os.path.join(WORK, "failover")
    shutil.rmtree(folder, ignore_errors=True)
    if is_wired:
        stack.enter_context(bridge())
    nodes = []
    for number, zone in enumerate(zones, 1):
        node = (WiredNode if is_wired else ClusterNode)(
            number, os.path.join(folder, str(number)), ANY_PORTS, network=NETWORK if is_wired else "127.77.0",
            more=f'zone = "{zone}"\n[filter]\nenabled = false')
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


@contextlib.contextmanager
def zone_failed(victims: Sequence[ClusterNode]) -> Iterator[None]:
    if isinstance(victims[0], WiredNode):
        # A bridge of their own keeps them connected to each other.
        ip("link", "add", "island", "up", "type", "bridge")
        for victim in victims:
            ip("link", "set", f"to{victim.number}", "master", "island")
        yield
        for victim in victims:
            ip("link", "set", f"to{victim.number}", "master", "bridge0")
        ip("link", "delete", "island")
    else:
        # kill() waits for the process, and the second node must not run on meanwhile.
        for victim in victims:
            os.kill(victim.pid, signal.SIGKILL)
        for victim in victims:
            victim.kill()
        yield
        for victim in victims:
            victim.start()


def await_survivable(node: ClusterNode, seconds: float = 300) -> None:
    """Waits until no move is left, and `cluster check` says that each zone may be lost."""
    end = time.monotonic() + seconds
    while node.call("cluster.plan")["moves"] or not node.call("cluster.check")["survives"]:
        if time.monotonic() > end:
            raise AssertionError(f"after {seconds} s:\n{node.run('cluster', 'check').stdout}{node.run('cluster', 'plan').stdout}")
        time.sleep(0.5)


def fail_once(case: str, nodes: Sequence[ClusterNode], ledger: Ledger, zone: str) -> tuple[Gaps, Gaps]:
    """The gaps before the failure and through it. The nodes are back when this returns. Only ZONE_CASES use `zone`."""
    if case in ZONE_CASES:
        await_survivable(settle(nodes))
    home = settle(nodes)
    follower = nodes[nodes.index(home) - 1]
    victim = {"follower": follower, "link": follower, "others": nodes[-1]}.get(case, home)
    victims = [node for node, its in zip(nodes, zones_of(case)) if its == zone] if case in ZONE_CASES else [victim]
    await_fronts([node for node in nodes if node is not home])
    ledger.nodes = [node for node in nodes if node not in victims]
    ledger.start()
    ledger.await_progress(10)
    before = await_gaps(ledger, time.monotonic())
    since = time.monotonic()
    with zone_failed(victims) if case in ZONE_CASES else failed(case, victim, home):
        through = await_gaps(ledger, since)
    ledger.stop()
    return before, through


def measure(case: str, arguments: argparse.Namespace, results: Results) -> None:
    rounds = arguments.rounds
    with contextlib.ExitStack() as stack:
        nodes = make_nodes(stack, zones_of(case), is_wired=case in WIRED_CASES)
        home = form(nodes)
        names = (name for name in one_of_each_partition() if case != "others" or nodes[-1].number not in home.copies_of(name))
        ledgers = [Ledger(nodes, list(itertools.islice(names, arguments.accounts)), PAUSE) for _ in range(rounds)]
        add_accounts(home, [account for ledger in ledgers for account in ledger.accounts], arguments.real_passwords)
        gaps = []
        for ledger, zone in zip(ledgers, itertools.cycle(ZONES)):
            stack.callback(ledger.stop)
            gaps.append(fail_once(case, nodes, ledger, zone))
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
