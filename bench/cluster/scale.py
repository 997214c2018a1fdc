#!/usr/bin/env python3
"""How the throughput of a cluster grows with its nodes, with three replicas of each message.

All nodes share this machine's CPUs, so each node's disk is throttled to the same low rate and decides the result. The load
(scale_load.py) is messages of 4 KiB to 1,000 accounts. A message counts when it gets its 250, and after each load all must
reach their mailboxes.

  grow     1, 3, 4, 6 and 8 nodes, with the sessions spread over all of them
  archive  the same at 3, 4 and 8 nodes, with a spread archive that must get a copy of each message
  relay    3, 4 and 8 nodes send all mail on to smtp-sink; a message counts when it has left the queue
  join     a fourth node joins three, while the coordinator gets the load
  slow     two of eight disks have a tenth of the speed, while the coordinator gets the load

The machine must be idle. If eight nodes leave the CPUs less than a third idle, take a smaller --mebibytes.

Three more cases have unthrottled disks (scale_limits.py): balance (CPU time and packets of 3, 4, 8 and 16 nodes under a light load of
real mail), distance (one of three nodes is 80 ms away) and million (failovers and correspondents with 1,000,000 accounts on five nodes;
needs root).

The case logins (scale_logins.py) measures first logins a second at one node, and the latency of mail meanwhile, beside the program
OLDER_POSTHORN.

Usage: scale.py [--seconds 10] [--mebibytes N] [CASE ...]
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shutil
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import scale_limits
import scale_logins
from bench_lib import ACCOUNTS, ROOT, WORK, Results, await_zeroes, cpu_seconds
from peers import Sink
from scale_load import Answers, send_until

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
from cluster_nodes import ANY_PORTS, CHEAP_HASH, ClusterNode, await_fronts, form, settle

SESSIONS = 400  # Of all nodes together.
SESSIONS_A_MEBIBYTE = 800 / 3  # In the case grow, so that mail waits equally long at any speed of the disks.
WARM_UP = 3
SLOW_PATIENCE = 150  # For the cluster to find the slow disks, and to part them.
COUNTS = (3, 4, 6, 8)
GROWTH_BAR = 0.85
FAIR_SHARE = 0.8
JOIN_BAR = 60
SLOW_BAR = 0.85
IDLE_BAR = 33  # Percent. With less the processors decide, not the disks: take a smaller --mebibytes.
KEYS = "[filter]\nenabled = false\n[limits]\nby_load = false"  # A saturated disk is to slow the clients down, not to defer them.
RELAY_KEYS = f'\n[deliver]\nroutes = ["far.test smtp:127.0.0.1:{Sink.port}"]'
ARCHIVE = "archive@example.test"
CASES = ("grow", "archive", "relay", "join", "slow")


class Figures(NamedTuple):
    rate: float  # Mails a second that were accepted.
    queued: float  # The part of them that went into the queue.
    processor_us: float  # Of all nodes.
    idle: float  # The part of the time for which this machine's processors had nothing to do.


@contextlib.contextmanager
def cluster(speeds: Sequence[int], formed: int | None = None,
            volume_size: str = "1GiB") -> Iterator[tuple[ClusterNode, list[ClusterNode]]]:
    """The node that serves, and all: one for each of the bytes a second. Only so many have joined."""
    folder = os.path.join(WORK, "scale", f"of-{len(speeds)}")
    shutil.rmtree(folder, ignore_errors=True)
    with contextlib.ExitStack() as stack:
        stack.push(lambda failure, *_: shutil.rmtree(folder) if failure is None else None)
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(16))
        nodes = [ClusterNode(number, os.path.join(folder, str(number)), ANY_PORTS, network=f"127.77.{len(speeds)}",
                             volume_size=volume_size, volume=f"bytes_per_second = {speed}",
                             mail='relay_domains = ["far.test"]', more=KEYS + RELAY_KEYS)
                 for number, speed in enumerate(speeds, 1)]
        for node in nodes:
            stack.callback(lambda node=node: node.process is None or node.kill())
        list(pool.map(ClusterNode.start, nodes))
        home = form(nodes[:formed], seconds=600) if len(nodes) > 1 else nodes[0]
        home.run("user", "import", "-", stdin="".join(f"{number}user@example.test:{CHEAP_HASH}\n" for number in range(1, ACCOUNTS + 1)))
        yield home, nodes


def volume_size_for(speed: int, seconds: float) -> str:
    """Ample for one load, and no more: a node first fills its volume with zeroes, which takes longer than the load."""
    return f"{256 + int(3 * speed * seconds) // (1 << 20)}MiB"


def stored(home: ClusterNode) -> int:
    return sum(row["mails"] for row in home.rows("user.list", "accounts", limit=1000) if row["address"] != ARCHIVE)


def all_are_led(home: ClusterNode) -> bool:
    if not home.is_member():
        return True
    counts = home.call("cluster.status")["partitions"]
    return bool(counts["led"] == counts["all"])


def smtp_addresses(nodes: Sequence[ClusterNode]) -> list[tuple[str, int]]:
    return [(node.ip, node.ports["smtp"]) for node in nodes]


@contextlib.contextmanager
def loaded(home: ClusterNode, doors: Sequence[ClusterNode], sessions: int = SESSIONS) -> Iterator[concurrent.futures.Future[Answers]]:
    """Meanwhile `doors` get all the mail that they take. In the end the queue must be empty, and each mail in a mailbox."""
    done = threading.Event()
    before = stored(home)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        answers = pool.submit(send_until, done, smtp_addresses(doors), sessions, "example.test")
        try:
            time.sleep(WARM_UP)
            yield answers
        finally:
            done.set()
    sent, refused = answers.result()
    seconds_until(lambda: all_are_led(home) and not home.run("queue", "list", "--json").stdout, 4 * SLOW_PATIENCE)
    kept = stored(home) - before
    # A mail whose leader went away meanwhile gets 451, and may be stored.
    if not sent <= kept <= sent + refused:
        sys.exit(f"{sent} mails were acknowledged and {refused} refused, {kept} are in mailboxes")


def accepted(nodes: Sequence[ClusterNode]) -> tuple[float, float]:
    """All mails, and those that went into the queue."""
    rows: list[tuple[str, str]] = []
    for node in nodes:
        with urllib.request.urlopen(f"http://{node.ip}:{node.ports['http']}/metrics") as page:
            rows += re.findall(r"^posthorn_smtp_mails_accepted(\S*) (\S+)", page.read().decode(), re.MULTILINE)
    return sum(float(count) for _, count in rows), sum(float(count) for labels, count in rows if "queue" in labels)


def idle_seconds() -> float:
    """Of one processor, since the start."""
    with open("/proc/stat", encoding="ascii") as file:
        idle, waiting = map(int, file.readline().split()[4:6])
    return (idle + waiting) / os.sysconf("SC_CLK_TCK") / (os.cpu_count() or 1)


def measure(nodes: Sequence[ClusterNode], seconds: float) -> Figures:
    def totals() -> tuple[float, ...]:
        return *accepted(nodes), time.monotonic(), sum(cpu_seconds(node.pid) for node in nodes), idle_seconds()

    before = totals()
    time.sleep(seconds)
    mails, queued, took, processor, idle = (now - then for now, then in zip(totals(), before))
    return Figures(mails / took, queued / max(mails, 1), processor / max(mails, 1) * 1e6, idle / took)


def await_ready(home: ClusterNode, nodes: Sequence[ClusterNode]) -> None:
    await_fronts([node for node in nodes if node is not home])
    await_zeroes([node.pid for node in nodes])


def check_none_refused(answers: Answers) -> None:
    if answers.refused:
        sys.exit(f"a healthy cluster has refused {answers.refused} of {sum(answers)} mails")


def measure_at_all(home: ClusterNode, nodes: Sequence[ClusterNode], speed: int, seconds: float) -> Figures:
    await_ready(home, nodes)
    with loaded(home, nodes, round(SESSIONS_A_MEBIBYTE * speed / (1 << 20))) as answers:
        figures = measure(nodes, seconds)
    check_none_refused(answers.result())
    return figures


def votes(home: ClusterNode) -> list[int]:
    return [row.get("votes", 0) for row in home.call("cluster.status")["nodes"]]


def are_parted(home: ClusterNode, numbers: set[int]) -> bool:
    """No partition is to have all those nodes, and they vote only where they are to."""
    rows = home.call("cluster.map")["partitions"]
    named = sum((row["last"] - row["first"] + 1) * len(numbers.intersection(row["copies"])) for row in rows)
    each = votes(home)
    return not any(numbers.issubset(row["copies"]) for row in rows) and sum(each[number - 1] for number in numbers) <= named


def seconds_until(is_so: Callable[[], bool], most: float) -> float:
    began = time.monotonic()
    while not is_so() and time.monotonic() - began < most:
        time.sleep(0.5)
    return time.monotonic() - began


def add_growth(results: Results, subject: str, count: int, figures: dict[int, Figures]) -> None:
    even = figures[3].rate * count / 3
    ratio = figures[count].rate / even
    is_judged = count > 3
    results.add(subject, "mails/s", figures[count].rate, "mails/s", f"{count}/3 of three", even, ratio,
                GROWTH_BAR if is_judged else None, ratio >= GROWTH_BAR if is_judged else None, nodes=count)
    results.add(subject, "into the queue", 100 * figures[count].queued, "%")
    results.add(subject, "processor time a mail", figures[count].processor_us, "us")
    if count == COUNTS[-1]:
        idle = 100 * figures[count].idle
        results.add(subject, "processors idle", idle, "%", bar=IDLE_BAR, holds=idle >= IDLE_BAR)


def grow(results: Results, speed: int, seconds: float) -> None:
    with cluster([speed], volume_size=volume_size_for(speed, seconds)) as (home, nodes):
        results.add("1 node, 1 copy", "mails/s", measure_at_all(home, nodes, speed, seconds).rate, "mails/s")
    figures: dict[int, Figures] = {}
    for count in COUNTS:
        with cluster([speed] * count, volume_size=volume_size_for(speed, seconds)) as (home, nodes):
            figures[count] = measure_at_all(home, nodes, speed, seconds)
        add_growth(results, f"{count} nodes", count, figures)


def archive(results: Results, speed: int, seconds: float) -> None:
    figures: dict[int, Figures] = {}
    for count in (3, 4, 8):
        with cluster([speed] * count, volume_size=volume_size_for(speed, seconds)) as (home, nodes):
            home.add_accounts([ARCHIVE])
            home.call("domain.set", domain="example.test", archive=ARCHIVE)
            home.call("user.spread_archive", address=ARCHIVE)
            figures[count] = measure_at_all(home, nodes, speed, seconds)
            if (copies := home.call("user.show", address=ARCHIVE)["mails"]) != stored(home):
                sys.exit(f"{stored(home)} mails are in mailboxes, and {copies} in the archive")
        add_growth(results, f"{count} nodes, archive", count, figures)


def join(results: Results, speed: int) -> None:
    """Each partition gets as much mail as any other: a node's share of new mail is that of the votes."""
    with cluster([speed] * 4, formed=3) as (home, nodes), loaded(home, [home]) as answers:
        def has_its_share() -> bool:
            each = votes(home)
            return each[-1] * len(each) >= FAIR_SHARE * sum(each)

        nodes[-1].join(home)
        took = seconds_until(has_its_share, 2 * JOIN_BAR)
    results.add("a fourth node joins", "80 % of its share", took, "s", bar=JOIN_BAR, holds=took <= JOIN_BAR)
    results.add("a fourth node joins", "refused of all", 100 * answers.result().refused / sum(answers.result()), "%")


def slow_down(node: ClusterNode, speed: int) -> None:
    config = pathlib.Path(node.config)
    node.stop()
    text = re.sub(r"bytes_per_second = \d+", f"bytes_per_second = {speed}", config.read_text(encoding="utf-8"))
    config.write_text(text, encoding="utf-8")
    node.start()


def slow(results: Results, speed: int, seconds: float) -> None:
    """They become slow when they have their share. Mail for a partition with both waits in the queue until one of its copies has moved."""
    with cluster([speed] * 6) as (home, nodes), loaded(home, [home]):
        six = measure(nodes, seconds)
    with cluster([speed] * 8) as (_, nodes):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: slow_down(node, speed // 10), nodes[6:]))
        home = settle(nodes, 600)
        with loaded(home, [home]) as answers:
            at_first = measure(nodes, seconds)
            took = WARM_UP + seconds + seconds_until(lambda: are_parted(home, {7, 8}) and all_are_led(home), SLOW_PATIENCE)
            eight = measure(nodes, seconds)
            ended = time.monotonic()
        drained = time.monotonic() - ended
    results.add("six nodes", "into the queue", 100 * six.queued, "%")
    for when, figures in (("at first", at_first), ("then", eight)):
        ratio = figures.rate / six.rate
        results.add("2 of 8 disks slow", f"mails/s {when}", figures.rate, "mails/s", "six nodes", six.rate, ratio, SLOW_BAR,
                    ratio >= SLOW_BAR)
        results.add("2 of 8 disks slow", f"into the queue {when}", 100 * figures.queued, "%")
    results.add("2 of 8 disks slow", "refused of all", 100 * answers.result().refused / sum(answers.result()), "%")
    results.add("2 of 8 disks slow", "until no partition has both", took, "s", bar=SLOW_PATIENCE, holds=took < SLOW_PATIENCE)
    results.add("2 of 8 disks slow", "then until all is delivered", drained, "s")


def await_logged(nodes: Sequence[ClusterNode], mails: int) -> int:
    """The deliveries that their logs have when those have so many, or after two seconds."""
    def logged() -> int:
        return sum(node.log().count("status=delivered") for node in nodes)

    seconds_until(lambda: logged() >= mails, 2)
    return logged()


def relay(results: Results, speed: int, seconds: float) -> None:
    rates: dict[int, float] = {}
    for count in (3, 4, 8):
        with Sink(), cluster([speed] * count, volume_size=volume_size_for(speed, seconds)) as (home, nodes):
            await_ready(home, nodes)
            done = threading.Event()
            threading.Timer(seconds, done.set).start()
            began = time.monotonic()
            answers = send_until(done, smtp_addresses(nodes), SESSIONS, "far.test")
            check_none_refused(answers)
            mails = answers.accepted
            while json.loads(home.run("status", "--json").stdout)["queue"]["mails"] > 0:
                time.sleep(0.2)
            rates[count] = mails / (time.monotonic() - began)
            if (sent := await_logged(nodes, mails)) != mails:
                sys.exit(f"{mails} mails were acknowledged, {sent} were sent on")
        even = rates[3] * count / 3
        ratio = rates[count] / even
        results.add(f"{count} nodes relay", "mails/s", rates[count], "mails/s", f"{count}/3 of three", even, ratio,
                    GROWTH_BAR if count > 3 else None, ratio >= GROWTH_BAR if count > 3 else None)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--mebibytes", type=float, default=2, help="a second, of each disk")
    unthrottled: dict[str, Callable[[Results], None]] = {"balance": lambda results: scale_limits.balance(results, 2 * arguments.seconds),
                                                         "distance": scale_limits.distance, "million": scale_limits.million,
                                                         "logins": scale_logins.logins}
    parser.add_argument("cases", nargs="*", choices=[[], *unthrottled, *CASES])
    arguments = parser.parse_args()
    results = Results("scale")
    for case in arguments.cases or [*unthrottled, *CASES]:
        if case in unthrottled:
            unthrottled[case](results)
            continue
        speed = int(arguments.mebibytes * (1 << 20))
        print(f"{case}: each disk reads and writes {speed / 1e6:.1f} MB/s; mails count when they are accepted", flush=True)
        if case == "join":
            join(results, speed)
        else:
            {"grow": grow, "archive": archive, "slow": slow, "relay": relay}[case](results, speed, arguments.seconds)


if __name__ == "__main__":
    main()
