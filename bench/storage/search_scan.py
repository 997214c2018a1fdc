#!/usr/bin/python3
"""The CPU time of searches without the index, beside that of another program: search_scan.py OTHER_POSTHORN FOLDER_OF_MAILS"""

import contextlib
import os
import pathlib
import re
import statistics
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.posthorn_node import Node  # pylint: disable=wrong-import-position
from fixtures.raw_imap import RawImap  # pylint: disable=wrong-import-position

SEARCHES = [("BODY", "warehouse"), ("TEXT", "invoice"), ("BODY", "next week"), ("BODY", "Grüße"), ("BODY", "привет"), ("BODY", "the"),
            ("SUBJECT", "invoice")]
RUNS = 7


def cpu_ms(node: Node) -> float:
    """In finer steps than /proc/PID/stat has."""
    return sum(int(path.read_text().split()[0]) for path in pathlib.Path(f"/proc/{node.pid}/task").glob("*/schedstat")) / 1e6


def main() -> None:
    paths = sorted(path for path in pathlib.Path(sys.argv[2]).rglob("*") if path.is_file())
    with contextlib.ExitStack() as stack:
        nodes = [Node(top='search.index = "off"') for _ in range(2)]
        nodes[0].program = [sys.argv[1]]
        clients = []
        for node in nodes:
            clients.append(stack.enter_context(RawImap(stack.enter_context(node).ports["imap"], "alice@example.test", "posthorn")))
            for path in paths:
                clients[-1].append(re.sub(rb"\r\n|\r|\n", b"\r\n", path.read_bytes()))
            clients[-1].do("EXAMINE INBOX")
        for key, text in SEARCHES:
            times: list[list[float]] = [[], []]
            command = f"SEARCH RETURN (COUNT) CHARSET UTF-8 {key} {{{len(text.encode())}+}}\r\n{text}"
            found = ["", ""]
            for side in [0, 1] * RUNS:
                before = cpu_ms(nodes[side])
                found[side] = clients[side].line(command).split()[-1]
                times[side].append(cpu_ms(nodes[side]) - before)
            other, ours = statistics.median(times[0]), statistics.median(times[1])
            print(f"{key} {text}: {ours:.1f} ms for {found[1]} messages, beside {other:.1f} ms for {found[0]}: {ours / other:.2f} x")


if __name__ == "__main__":
    main()
