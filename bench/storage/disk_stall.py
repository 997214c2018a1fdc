#!/usr/bin/env python3
"""How soon a node answers requests that need no disk while its disk is frozen and mail waits for it. Needs root and loop devices."""

import argparse
import os
import sys
import tempfile
import timeit

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results
from load_run import percentile

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.posthorn_node import Node
from storage.disk_stall_test import Asker, Delivery, enter_namespace, freezable_disk

BAR_MS = 50
ROUNDS = 200
WAITING_MAILS = 20


def measure(disk_folder: str) -> dict[str, list[float]]:
    """The seconds of each answer, by the kind of request."""
    with freezable_disk(disk_folder, 300 << 20) as (disk, freezer), Node("72MiB", "1MiB", volume=f'path = "{disk}/volume.mffs"') as node:
        assert Delivery(node.ports["smtp"], "before").result(30) == 250
        asker = Asker(node)
        asker.ask_all()  # The password and the mailbox are in memory now.
        with freezer.frozen():
            mails = [Delivery(node.ports["smtp"], f"mail {number}") for number in range(WAITING_MAILS)]
            seconds = {name: timeit.repeat(question, number=1, repeat=ROUNDS) for name, question in asker.questions().items()}
            assert None in [mail.code for mail in mails], "the disk was not frozen"
        assert [mail.result(30) for mail in mails] == [250] * WAITING_MAILS
    return seconds


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    enter_namespace()
    os.makedirs(WORK, exist_ok=True)
    results = Results("disk_stall")
    with tempfile.TemporaryDirectory(dir=WORK) as folder:
        for name, seconds in measure(folder).items():
            worst = 1000 * percentile(seconds, 99)
            results.add("frozen disk", f"{name}, p99", worst, "ms", bar=BAR_MS, holds=worst <= BAR_MS, runs=ROUNDS)


if __name__ == "__main__":
    main()
