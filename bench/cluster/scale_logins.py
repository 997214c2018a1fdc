"""The case `logins` of scale.py: a storm of first logins at one node, as after a failover, and the mail beside it."""

import concurrent.futures
import itertools
import os
import pathlib
import smtplib
import socket
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

from bench_lib import ROOT, WORK, Results, await_zeroes, median
from scale_load import random_body

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
from cluster_nodes import ANY_PORTS, PASSWORD, ClusterNode
from node_process import POSTHORN

# PASSWORD with yescrypt at its default cost, as `user add` stores it.
DEFAULT_HASH = "$y$j9T$benchbenchbench1$BjgmPjlYW2D5D424ceq/mkYoWxyQNDTVkGN7uV7VOzA"
CORES = len(os.sched_getaffinity(0))
LOGINS = 100 * CORES
CLIENTS = min(16 * CORES, 200)
PAIRS = 3
MAIL_PAUSE = 0.02
QUIET_MAILS = 50
LOGINS_BAR = 1.6


class Storm(NamedTuple):
    """The times are milliseconds from MAIL to the 250."""

    rate: float
    quiet_p50: float
    p50: float
    p99: float


def log_in(node: ClusterNode, account: str) -> None:
    with socket.create_connection((node.ip, node.ports["imap"]), 60) as connection, connection.makefile("rb") as lines:
        lines.readline()
        connection.sendall(f"a LOGIN {account} {PASSWORD}\r\n".encode())
        answer = next((line for line in lines if line.startswith(b"a ")), b"")
    if not answer.startswith(b"a OK"):
        sys.exit(f"the login of {account} got {answer!r}")


def timed_mails(client: smtplib.SMTP) -> Iterator[float]:
    while True:
        message = b"From: <from@src.test>\r\n\r\n" + random_body()
        began = time.monotonic()
        client.sendmail("from@src.test", "alice@example.test", message)
        yield 1000 * (time.monotonic() - began)
        time.sleep(MAIL_PAUSE)


def storm_at(node: ClusterNode) -> Storm:
    """Each account logs in once, so no password is cached."""
    accounts = [f"user{number}@example.test" for number in range(LOGINS)]
    node.run("user", "import", "-", stdin="".join(f"{account}:{DEFAULT_HASH}\n" for account in accounts))
    await_zeroes([node.pid])
    with smtplib.SMTP(node.ip, node.ports["smtp"], "src.test", 60) as client, concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        mails = timed_mails(client)
        quiet = list(itertools.islice(mails, QUIET_MAILS))
        began = time.monotonic()
        attempts = [pool.submit(log_in, node, account) for account in accounts]
        times = list(itertools.takewhile(lambda _: not attempts[-1].done(), mails))
        for attempt in attempts:
            attempt.result()
        rate = LOGINS / (time.monotonic() - began)
    return Storm(rate, median(quiet), median(times), statistics.quantiles(times, n=100, method="inclusive")[-1])


def storm_with(program: str) -> Storm:
    os.makedirs(WORK, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=WORK) as folder:
        node = ClusterNode(1, folder, ANY_PORTS, network="127.79.0", volume_size="128MiB", more="[filter]\nenabled = false")
        # An imported account would get its SCRAM keys now, which happens only once in its life.
        config = pathlib.Path(node.config)
        config.write_text(config.read_text(encoding="utf-8").replace("[auth]", "[auth]\nscram_upgrade = false"), encoding="utf-8")
        node.program = [program]
        with node:
            return storm_at(node)


def logins(results: Results) -> None:
    older = os.environ.get("OLDER_POSTHORN")
    if not older:
        print("logins: the bar needs OLDER_POSTHORN=PROGRAM, a build of cc23cf4b", flush=True)
    pairs = [(storm_with(POSTHORN), storm_with(older) if older else None) for _ in range(PAIRS)]
    rows = (("first logins", "logins/s", LOGINS_BAR), ("mail before it, p50", "ms", None), ("mail during it, p50", "ms", None),
            ("mail during it, p99", "ms", None))
    for index, (metric, unit, bar) in enumerate(rows):
        value = median([own[index] for own, _ in pairs])
        if not older:
            results.add("a login storm", metric, value, unit, runs=PAIRS)
            continue
        ratio = median([own[index] / other[index] for own, other in pairs if other])
        results.add("a login storm", metric, value, unit, "the older program", median([other[index] for _, other in pairs if other]),
                    ratio, bar, ratio >= bar if bar else None, runs=PAIRS)
