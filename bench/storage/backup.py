#!/usr/bin/env python3
"""Encrypted backups and restores of a node, beside restic on a Maildir of the same mail.

For each number of messages, of 4 KiB on average:
  peer     the first backup, one after 1 % of new mail, and a full restore: time and size, beside restic
  message  the bytes that are read to restore one message
  cluster  the CPU time of a first backup of three nodes, against that of one node
Each step also has its peak memory. A million messages need 22 GB of disk space.

Usage: [DATA=FOLDER] backup.py [--messages 100000,1000000] [CASE ...]
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from typing import Any, NamedTuple

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from backup_mail import Mail
from bench_lib import WORK, Results, await_zeroes, cpu_seconds, memory_bytes, settle_disk
from space_sites import address, await_packing, server_of, usage_of
from cluster_nodes import ANY_PORTS, ClusterNode, form

CASES = ("peer", "message", "cluster")
MESSAGES_PER_ACCOUNT = 500
NEW_TIME_BAR = 0.1
NEW_BYTES_BAR = 2.0
MESSAGE_READ_BAR = 50  # MB, like the next.
MEMORY_BAR = 512
CLUSTER_CPU_BAR = 1.5


class Cost(NamedTuple):
    seconds: float  # Until all that it has written is durable.
    cpu_seconds: float  # With that of the nodes.
    memory: int  # Its peak, and the most by which a node has grown meanwhile.
    bytes_read: int
    output: str


def measure(command: Sequence[object], nodes: Sequence[ClusterNode] = ()) -> Cost:
    settle_disk()
    for node in nodes:
        pathlib.Path(f"/proc/{node.pid}/clear_refs").write_text("5", encoding="ascii")  # Resets its peak.
    resident = [memory_bytes(node.pid) for node in nodes]
    cpu_before = sum(cpu_seconds(node.pid) for node in nodes)
    began = time.monotonic()
    # A child of this process would count this one's memory as its own.
    with tempfile.TemporaryFile("w+") as output, tempfile.NamedTemporaryFile("r") as peak, \
            subprocess.Popen(["time", "--format=%M", f"--output={peak.name}", *map(str, command)], stdout=output) as process:
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        bytes_read = number_in(f"/proc/{process.pid}/io", "rchar")
        _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            sys.exit(f"failed: {command}")
        cpu = usage.ru_utime + usage.ru_stime + sum(cpu_seconds(node.pid) for node in nodes) - cpu_before
        settle_disk()
        seconds = time.monotonic() - began
        growth = [1024 * number_in(f"/proc/{node.pid}/status", "VmHWM") - before for node, before in zip(nodes, resident)]
        output.seek(0)
        return Cost(seconds, cpu, 1024 * int(peak.read()) + max([0, *growth]), bytes_read, output.read())


def number_in(path: str, name: str) -> int:
    return int(re.findall(rf"^{name}:\s+(\d+)", pathlib.Path(path).read_text(encoding="ascii"), re.MULTILINE)[0])


class Site:
    """A node with its mail, and the steps that are measured on it."""

    def __init__(self, results: Results, messages: int, stack: contextlib.ExitStack) -> None:
        self.results, self.messages, self.stack = results, messages, stack
        self.folder = pathlib.Path(WORK, "backup")
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        stack.callback(shutil.rmtree, self.folder)
        self.mail = Mail(max(messages // MESSAGES_PER_ACCOUNT, 1))
        self.maildirs, self.ours, self.theirs = (self.folder / name for name in ("maildirs", "ours", "theirs"))
        self.node = self.start_node(1)
        self.node.add_accounts([address(number) for number in range(self.mail.accounts)])
        self.key = self.folder / "key"
        self.node.run("backup", "key", str(self.key))

    def start_node(self, number: int) -> ClusterNode:
        size = f"{768 + self.messages * 3200 // 2**20}MiB"
        node = ClusterNode(number, str(self.folder / f"node{number}"), ANY_PORTS, volume_size=size, network="127.77.0",
                           more="[filter]\nenabled = false")
        self.stack.enter_context(node)
        return node

    def add_mail(self, numbers: range, has_peer: bool) -> int:
        """Returns its bytes."""
        before = self.total("bytes")
        with concurrent.futures.ProcessPoolExecutor(1) as pool:
            written = pool.submit(self.mail.write_maildirs, self.maildirs, numbers if has_peer else range(0))
            self.mail.deliver(self.node.ip, self.node.ports["smtp"], numbers)
            written.result()
        await_packing(self.node)
        await_zeroes([self.node.pid])
        return self.total("bytes") - before

    def total(self, name: str) -> int:
        return sum(json.loads(line)[name] for line in self.node.run("user", "list", "--json").stdout.splitlines())

    def posthorn(self, verb: str, *options: str, nodes: Sequence[ClusterNode]) -> Cost:
        command = [*self.node.program, "--config", self.node.config, verb, self.ours, "--key-file", self.key, "--json", "--quiet"]
        return measure([*command, *options], nodes)

    def restic(self, *arguments: object) -> Cost:
        command = ["restic", "--repo", self.theirs, "--password-file", self.key, "--cache-dir", self.folder / "cache", "--quiet"]
        return measure([*command, *arguments])

    def add(self, step: str, metric: str, value: float, unit: str, bar: float, **more: Any) -> None:
        """The bar is for the ratio if there is one."""
        self.results.add(f"{self.messages:,}: {step}", metric, value, unit, bar=bar, holds=more.get("ratio", value) <= bar, **more)

    def compare(self, step: str, metric: str, ours: float, theirs: float, bar: float = 1.0) -> None:
        self.add(step, metric, ours, "s" if metric == "time" else "MB", bar, peer="restic", peer_value=theirs, ratio=ours / theirs)

    def print_cost(self, step: str, ours: Cost, theirs: Cost | None) -> None:
        peer = f"; restic: {theirs.cpu_seconds:.2f} s" if theirs else ""
        size = usage_of(self.ours).file_sizes
        print(f"  {step}: {ours.seconds:.2f} s, {size:,} bytes in the target; CPU time: {ours.cpu_seconds:.2f} s{peer}", flush=True)

    def add_memory(self, step: str, ours: Cost, theirs: Cost | None = None) -> None:
        peer = {"peer": "restic", "peer_value": theirs.memory / 1e6} if theirs else {}
        self.add(step, "peak memory", ours.memory / 1e6, "MB", MEMORY_BAR, **peer)

    def first_backup(self, has_peer: bool) -> Cost:
        began = time.monotonic()
        size = self.add_mail(range(self.messages), has_peer)
        print(f"  {self.messages:,} messages of {size // self.messages:,} bytes in {self.mail.accounts:,} accounts, "
              f"delivered in {time.monotonic() - began:.0f} s", flush=True)
        ours = self.posthorn("backup", nodes=[self.node])
        theirs = None
        if has_peer:
            self.restic("init")
            theirs = self.restic("backup", self.maildirs)
            self.compare("first backup", "time", ours.seconds, theirs.seconds)
            self.compare("first backup", "size", usage_of(self.ours).file_sizes / 1e6, usage_of(self.theirs).file_sizes / 1e6)
        self.print_cost("first backup", ours, theirs)
        self.add_memory("first backup", ours, theirs)
        return ours

    def later_backup(self, has_peer: bool) -> None:
        size = self.add_mail(range(self.messages, self.messages * 101 // 100), has_peer)
        before = usage_of(self.ours).file_sizes
        ours = self.posthorn("backup", nodes=[self.node])
        theirs = self.restic("backup", self.maildirs) if has_peer else None
        if theirs:
            self.compare("1 % new", "time", ours.seconds, theirs.seconds, NEW_TIME_BAR)
        self.add("1 % new", "added, of the new mail", (usage_of(self.ours).file_sizes - before) / size, "x", NEW_BYTES_BAR)
        self.print_cost("1 % new", ours, theirs)
        self.add_memory("1 % new", ours, theirs)

    def restore_message(self) -> None:
        number = self.messages // 2
        account, message_id = self.mail.recipient(number), self.mail.message_id(number)
        with server_of(self.node).log_in(account) as client:
            client.select("INBOX")
            client.store(client.search(None, "HEADER", "Message-ID", message_id)[1][0], "+FLAGS", "\\Deleted")
            client.expunge()
        ours = self.posthorn("restore", "--account", account, "--mail", message_id, nodes=[self.node])
        if json.loads(ours.output)["imported"] != 1:
            sys.exit(f"the message was not restored: {ours.output}")
        self.add("one message", "read", ours.bytes_read / 1e6, "MB", MESSAGE_READ_BAR)
        self.add_memory("one message", ours)

    def restore_all(self, has_peer: bool) -> None:
        """The node's time includes its first start, which builds the indexes."""
        shutil.rmtree(self.maildirs)
        mails = self.total("mails")
        self.node.stop()
        for path in pathlib.Path(self.node.folder).iterdir():
            if path.is_dir():
                shutil.rmtree(path)
            elif str(path) != self.node.config:
                path.unlink()
        ours = self.posthorn("restore", nodes=[])
        start = self.node.start()
        if self.total("mails") != mails:
            sys.exit(f"{self.total('mails')} of {mails} messages were restored")
        await_zeroes([self.node.pid])
        theirs = self.restic("restore", "latest", "--target", self.maildirs) if has_peer else None
        if theirs:
            self.compare("full restore", "time", ours.seconds + start, theirs.seconds)
            shutil.rmtree(self.maildirs)
            shutil.rmtree(self.theirs)
        self.print_cost(f"first start: {start:.2f} s; full restore", ours, theirs)
        self.add_memory("full restore", ours, theirs)

    def back_up_cluster(self, single: Cost) -> None:
        shutil.rmtree(self.ours)
        nodes = [self.node, self.start_node(2), self.start_node(3)]
        form(nodes, 1800)
        await_zeroes([node.pid for node in nodes])
        await_idle(nodes)
        ours = self.posthorn("backup", nodes=nodes)
        self.add("three nodes", "CPU time", ours.cpu_seconds, "s", CLUSTER_CPU_BAR, peer="one node", peer_value=single.cpu_seconds,
                 ratio=ours.cpu_seconds / single.cpu_seconds)
        self.add_memory("three nodes", ours)


def await_idle(nodes: Sequence[ClusterNode]) -> None:
    """New replicas build their indexes for a while."""
    for _ in range(300):
        before = sum(cpu_seconds(node.pid) for node in nodes)
        time.sleep(1)
        if sum(cpu_seconds(node.pid) for node in nodes) - before < 0.1:
            return


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--messages", default="100000,1000000", metavar="COUNT,...")
    parser.add_argument("cases", nargs="*", metavar="CASE", help=", ".join(CASES))
    arguments = parser.parse_args()
    cases = set(arguments.cases or CASES)
    if unknown := cases - set(CASES):
        parser.error(f"no such case: {', '.join(sorted(unknown))}")
    has_peer = "peer" in cases
    if has_peer and not shutil.which("restic"):
        sys.exit("restic is missing; `make install-bench` installs it")
    results = Results("backup")
    for messages in map(int, arguments.messages.split(",")):
        with contextlib.ExitStack() as stack:
            site = Site(results, messages, stack)
            single = site.first_backup(has_peer)
            site.later_backup(has_peer)
            if "message" in cases:
                site.restore_message()
            site.restore_all(has_peer)
            if "cluster" in cases:
                site.back_up_cluster(single)


if __name__ == "__main__":
    main()
