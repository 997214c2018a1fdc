#!/usr/bin/python3
"""What JMAP requests cost a node and Cyrus in CPU time, with the same account. docs/benchmarks.md, "JMAP".

It needs root. Cyrus takes a quarter of an hour to store and index the mail, so its data is kept for later runs.
"""

import argparse
import contextlib
import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path += [os.path.join(os.path.dirname(os.path.abspath(__file__)), folder) for folder in ("../lib", "../storage")]
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, median
from jmap_mail import Message, fill_account, made_messages, write_maildir
from jmap_push import measure_push
from jmap_requests import CASES, JmapServer, Workload
from node import BenchNode, written_volume
from search_index import import_mail

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures import cyrus_server  # pylint: disable=wrong-import-position

LOGIN, PASSWORD = "alice@bench.test", "secret"
KEYS = f"""
[public]
listen = ["127.0.0.1:0"]
listen_tls = ["127.0.0.1:0"]
[auth]
plaintext_on_loopback = true
[[account]]
address = "{LOGIN}"
password = "{PASSWORD}"
"""
ROUNDS = 3
CYRUS_BAR = 1 / 3
GROWTH_BAR = 2.0


class PublicNode(BenchNode):
    def await_welcome(self, seconds: int = 30, last: str = "public-https") -> None:
        super().await_welcome(seconds, last)


@contextlib.contextmanager
def filled_cyrus(messages: list[Message], data: pathlib.Path) -> Iterator[JmapServer]:
    folder = data / f"cyrus-{len(messages)}"
    stamp = folder / "filled"
    digest = hashlib.sha256(b"".join(f"{one.folder} {one.flags} {one.date}".encode() + one.text for one in messages[-1000:])).hexdigest()
    is_filled = stamp.exists() and stamp.read_text() == digest
    if not is_filled:
        shutil.rmtree(folder, ignore_errors=True)
    with cyrus_server.CyrusServer(str(folder)) as cyrus:
        if not is_filled:
            print(f"  Cyrus stores and indexes {len(messages):,} messages in {folder}, once", flush=True)
            fill_account(cyrus.imap_port, cyrus_server.LOGIN, cyrus_server.PASSWORD, iter(messages))
            cyrus.index()
            stamp.write_text(digest)
        yield JmapServer("Cyrus", cyrus.http_port, (cyrus_server.LOGIN, cyrus_server.PASSWORD),
                         lambda: sum(map(cpu_seconds, cyrus.pids())))


@contextlib.contextmanager
def filled_node(messages: list[Message]) -> Iterator[BenchNode]:
    os.makedirs(WORK, exist_ok=True)
    volume = written_volume(os.path.join(WORK, "jmap.mffs"), 1 << 30)
    try:
        with PublicNode(extra=KEYS, volume=volume, volume_size="1GiB") as node:
            with tempfile.TemporaryDirectory(dir=WORK) as maildir:
                write_maildir(maildir, messages)
                import_mail(node, "maildir", LOGIN, maildir)
            await_zeroes([node.pid])
            yield node
    finally:
        os.remove(volume)


def await_search_index(node: BenchNode) -> None:
    while (status := json.loads(node.run("search", "status", "--json").stdout))["state"] != "current":
        if status["state"] == "failing":
            sys.exit(status["error"])
        time.sleep(0.5)


def measure_first_use(results: Results, case: str, node: BenchNode, ours: JmapServer, work: Workload) -> None:
    """Cyrus has done this work while it stored and indexed the mail."""
    def report(metric: str, action: Callable[[], object]) -> None:
        before, began = ours.cpu_seconds(), time.monotonic()
        action()
        results.add(case, metric, time.monotonic() - began, "s")
        results.add(case, f"{metric}, CPU", ours.cpu_seconds() - before, "s")

    await_search_index(node)
    report("first use", ours.read_mailboxes)
    report("first search", lambda: work.search(ours, 0))
    report("index of account", lambda: await_search_index(node))


def milliseconds_of(server: JmapServer, work: Workload, name: str, number: int) -> float:
    """The mean of one round."""
    server.read_mailboxes()  # If the server has closed the idle connection, the new login is not measured.
    requests = CASES[name].prepare(work, server, number)
    before = server.cpu_seconds()
    for request in requests:
        request()
    return float(server.cpu_seconds() - before) * 1000 / len(requests)


def compare(results: Results, count: int, data: pathlib.Path) -> float:
    """Returns the node's milliseconds for a page of the list."""
    case = f"{count}-messages"
    messages = list(made_messages(count))
    work = Workload(messages)
    taken = {}
    with filled_cyrus(messages, data) as theirs, filled_node(messages) as node:
        ours = JmapServer("the node", node.ports["public-http"], (LOGIN, PASSWORD), lambda: cpu_seconds(node.pid))
        measure_first_use(results, case, node, ours, work)
        for name, kind in CASES.items():
            # Round 0 is not counted: it brings Cyrus's files into the page cache. Each round asks for other mail.
            pairs = [[milliseconds_of(server, work, name, number) for server in (ours, theirs)] for number in range(1 + ROUNDS)][1:]
            taken[name], peer = (median(times) for times in zip(*pairs))
            bar = CYRUS_BAR if kind.has_bar else None
            ratio = taken[name] / peer
            results.add(case, name, taken[name], "CPU ms", "Cyrus", peer, ratio, bar, None if bar is None else ratio <= bar, ROUNDS)
    return float(taken["list 50 threads"])


def require_cyrus() -> None:
    """Unpacks it unless CYRUS_ROOT names one, and exits if it cannot run."""
    if "CYRUS_ROOT" not in os.environ:
        subprocess.run([os.path.join(ROOT, "scripts/peers/unpack-cyrus.sh")], check=True)
    if reason := cyrus_server.why_not():
        sys.exit(reason)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, nargs="+", default=[10_000, 100_000], help="sizes of the account, from 10,000 on")
    parser.add_argument("--cyrus-data", type=pathlib.Path, default=os.environ.get("CYRUS_DATA", os.path.join(WORK, "jmap")),
                        help="where Cyrus's data is kept (also $CYRUS_DATA)")
    arguments = parser.parse_args()
    require_cyrus()
    results = Results("jmap")
    page = {count: compare(results, count, arguments.cyrus_data.resolve()) for count in arguments.messages}
    for count, milliseconds in page.items():
        if (smaller := page.get(count // 10)) is not None:
            growth = milliseconds / smaller
            results.add(f"{count}-messages", "list, growth", milliseconds, "CPU ms", "a tenth of it", smaller, growth, GROWTH_BAR,
                        growth <= GROWTH_BAR, ROUNDS)
    measure_push(results)


if __name__ == "__main__":
    main()
