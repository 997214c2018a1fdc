#!/usr/bin/env python3
"""What the node that serves is spared when clients come to another node of its cluster.

Three nodes get a load that comes to the node that serves and to a front in turns. Compared is the processor time of the
node that serves, and that of all three. It takes root, for a network namespace of its own.

Cases:
  mail   the load of filter.py, with the filter on: signed mails of 4 KiB from a stranger, a connection a mail
  users  the load `day` of imap.py: 20 mail programs with 200 mails each, by IMAP and POP3

Usage: fronts.py [--seconds 5] [--pairs 5] [CASE ...]
"""

import argparse
import contextlib
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Sequence

sys.path += [os.path.join(os.path.dirname(os.path.abspath(__file__)), folder) for folder in ("../filter", "../lib", "../protocols")]
from bench_lib import ACCOUNTS, ROOT, WORK, Results, cpu_seconds, load, median
from filter import HOST, MAIL, SENDER, DnsServer, add_records, in_own_network, write_lessons, write_signed_mail
from imap import CLIENTS, LOAD, MAILS_EACH, told
from peers import SESSIONS

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
from cluster_nodes import ANY_PORTS, PASSWORD, ClusterNode, await_fronts, form

NETWORK = HOST.rpartition(".")[0]


def make_nodes(stack: contextlib.ExitStack, network: str, accounts: Sequence[str], more: str = "") -> list[ClusterNode]:
    """The first of them serves."""
    folder = os.path.join(WORK, "fronts")
    shutil.rmtree(folder, ignore_errors=True)
    nodes = [stack.enter_context(ClusterNode(
        number, os.path.join(folder, str(number)), ANY_PORTS, volume_size="2GiB", network=network, more=more))
        for number in (1, 2, 3)]
    nodes[0].add_accounts(accounts)
    home = form(nodes)
    fronts = [node for node in nodes if node is not home]
    await_fronts(fronts)
    return [home, *fronts]


def compare(case: str, nodes: Sequence[ClusterNode], work: Callable[[ClusterNode], int], pairs: int) -> int:
    """`work` comes to a node, and tells how many mails or commands it was. Returns how many they were in all."""
    counts: list[int] = []
    spent: list[list[float]] = []  # Microseconds of each node for one.
    for entry in [*nodes[:2]] * pairs:
        before = [cpu_seconds(node.pid) for node in nodes]
        counts.append(work(entry))
        spent.append([(cpu_seconds(node.pid) - then) / counts[-1] * 1e6 for node, then in zip(nodes, before)])
    results = Results("fronts")
    for figure, unit, values in (("processor time of the node that serves", "us", [one[0] for one in spent]),
                                 ("processor time of all nodes", "us", [sum(one) for one in spent]),
                                 ("done in a run", "", [float(count) for count in counts])):
        at_home, at_front = values[0::2], values[1::2]
        results.add(case, figure, median(at_front), unit, "to that one", median(at_home),
                    median([a / b for a, b in zip(at_front, at_home)]), runs=pairs)
    return sum(counts)


def measure_mail(stack: contextlib.ExitStack, seconds: int, pairs: int) -> None:
    def send(entry: ClusterNode) -> int:
        mails, _ = load(entry.ports["smtp"], seconds, 0, SESSIONS, False, "user@example.test", SENDER, entry.ip, MAIL)
        return int(mails)

    subprocess.run(["ip", "route", "add", "local", f"{NETWORK}.0/24", "dev", "lo", "src", HOST], check=True)
    dns = stack.enter_context(DnsServer())
    add_records(dns)
    write_signed_mail(dns)
    accounts = [f"{number}user@example.test" for number in range(ACCOUNTS + 1)]
    nodes = make_nodes(stack, NETWORK, accounts, f'[dns]\nservers = ["{dns.server}"]')
    for label, files in write_lessons().items():
        nodes[0].run("filter", "learn", label, *files)
    sent = compare("mail comes to a front", nodes, send, pairs)
    stored = sum(json.loads(line)["mails"] for line in nodes[0].run("user", "list", "--json").stdout.splitlines())
    if stored != sent:
        sys.exit(f"{sent} mails were acknowledged, {stored} are in mailboxes")


def measure_users(stack: contextlib.ExitStack, seconds: int, pairs: int) -> None:
    def ask(entry: ClusterNode, habit: str = "day", amount: int = seconds) -> int:
        words = (LOAD, entry.ports["imap"], entry.ports["pop3"], CLIENTS, amount, 1, habit, "reader%@example.test", PASSWORD, entry.ip)
        with subprocess.Popen(list(map(str, words)), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            return int(told(habit, process)["commands"])

    nodes = make_nodes(stack, "127.77.0", [f"reader{number}@example.test" for number in range(1, CLIENTS + 1)])
    ask(nodes[0], "fill", MAILS_EACH)
    compare("users come to a front", nodes, ask, pairs)


def main() -> None:
    cases = {"mail": measure_mail, "users": measure_users}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("cases", nargs="*", choices=[[], *cases], metavar="CASE")
    arguments = parser.parse_args()
    if "POSTHORN_BENCH_NETWORK" not in os.environ:
        in_own_network()
    for case in arguments.cases or cases:
        with contextlib.ExitStack() as stack:
            cases[case](stack, arguments.seconds, arguments.pairs)


if __name__ == "__main__":
    main()
