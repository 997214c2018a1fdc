#!/usr/bin/env python3
"""What the node that serves is spared when mail comes to another node of its cluster.

Three nodes with the filter on get the load of filter.py: signed mails of 4 KiB from a stranger, a connection a mail. It
comes to the node that serves and to a front in turns. Compared is the processor time a mail of the node that serves, and
that of all three. It takes root, for a network namespace of its own.

Usage: fronts.py [--seconds 5] [--pairs 5]
"""

import argparse
import contextlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence

from bench_lib import ACCOUNTS, ROOT, WORK, Results, cpu_seconds, load, median
from filter import HOST, MAIL, SENDER, DnsServer, add_records, in_own_network, write_lessons, write_signed_mail
from peers import SESSIONS

sys.path.insert(0, os.path.join(ROOT, "tools"))
from cluster_nodes import ANY_PORTS, ClusterNode, await_fronts, form

NETWORK = HOST.rpartition(".")[0]


def send(entry: ClusterNode, nodes: Sequence[ClusterNode], seconds: float) -> tuple[int, list[float]]:
    """How many mails, and the microseconds that each of the nodes has spent on one."""
    before = [cpu_seconds(node.pid) for node in nodes]
    mails, _ = load(entry.ports["smtp"], seconds, 0, SESSIONS, False, "user@example.test", SENDER, entry.ip, MAIL)
    return mails, [(cpu_seconds(node.pid) - then) / mails * 1e6 for node, then in zip(nodes, before)]


def compare(nodes: Sequence[ClusterNode], seconds: float, pairs: int) -> None:
    """The first of the nodes serves."""
    home, front, _ = nodes
    runs = [send(entry, nodes, seconds) for _ in range(pairs) for entry in (home, front)]
    sent = sum(mails for mails, _ in runs)
    stored = sum(json.loads(line)["mails"] for line in home.run("user", "list", "--json").stdout.splitlines())
    if stored != sent:
        sys.exit(f"{sent} mails were acknowledged, {stored} are in mailboxes")
    results = Results("fronts")
    for whose, count in (("of the node that serves", 1), ("of all nodes", len(nodes))):
        times = [sum(spent[:count]) for _, spent in runs]
        at_home, at_front = times[0::2], times[1::2]
        results.add("mail comes to a front", f"processor time {whose}", median(at_front), "us", "to that one",
                    median(at_home), median([a / b for a, b in zip(at_front, at_home)]), runs=pairs)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()
    if "POSTHORN_BENCH_NETWORK" not in os.environ:
        in_own_network()
    subprocess.run(["ip", "route", "add", "local", f"{NETWORK}.0/24", "dev", "lo", "src", HOST], check=True)
    folder = os.path.join(WORK, "fronts")
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder)
    with contextlib.ExitStack() as stack:
        dns = stack.enter_context(DnsServer())
        add_records(dns)
        write_signed_mail(dns)
        nodes = [stack.enter_context(ClusterNode(
            number, os.path.join(folder, str(number)), ANY_PORTS, volume_size="2GiB", network=NETWORK,
            more=f'[dns]\nservers = ["{dns.server}"]')) for number in (1, 2, 3)]
        nodes[0].add_accounts([f"{number}user@example.test" for number in range(ACCOUNTS + 1)])
        home = form(nodes)
        for label, files in write_lessons().items():
            home.run("filter", "learn", label, *files)
        fronts = [node for node in nodes if node is not home]
        await_fronts(fronts)
        compare([home, *fronts], arguments.seconds, arguments.pairs)


if __name__ == "__main__":
    main()
