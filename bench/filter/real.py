#!/usr/bin/env python3
"""The work that real mail makes: a connection a mail, STARTTLS, DKIM-signed HTML of 67 KiB on average, and all steps of the filter.

Three servers get the same load in turns: a node; Postfix with Rspamd and Dovecot; and tls_sink, which does the same TLS and keeps
nothing. The load shares the cores with them, so the measure is the server's own CPU time a mail. Handshakes are full ones; resumed
ones have a row of their own. The mail comes from the folder DATA (real_messages.py), the senders are in real_site.py. It takes root.

Usage: DATA=FOLDER real.py [--seconds 5] [--rounds 3] [--certificates ecdsa,rsa] [--no-peer] [--groups P-384] [--jmap]
"""

import argparse
import collections
import contextlib
import os
import pathlib
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, Results, cpu_seconds, median, settle_disk, spread
from filter import DNS_LISTS, step_times
from filtering_peer import filtering_postfix
from peers import Postfix
from real_site import (DOMAIN_LIST, KEY_OPTIONS, KNOWN, NodeWithJmap, Server, Site, certificate, cpu_seconds_when_packed,
                       run_in_own_network, stored_mails)

TLS_SINK = os.path.join(ROOT, "build/release/bench/load/tls_sink")
NODE, RESUMED, SINK, PEER = "Posthorn", "Posthorn, resumed", "TLS sink", "Postfix + Rspamd"
JMAP = "Posthorn, JMAP"
JMAP_BAR = 1.1  # Times the CPU time a mail before the accounts have used JMAP.
PEER_BAR = 10  # Times its mails a CPU second.
SINK_AIM = 2  # Times its CPU time a mail; no bar.


@dataclass
class Sink:
    pid: int
    port: int


@dataclass
class Cost:
    mails: int
    rate: float  # Mails a second.
    cpu_ms: float  # Of the server, a mail.


@contextlib.contextmanager
def tls_sink(kind: str) -> Iterator[Sink]:
    with subprocess.Popen([TLS_SINK, certificate(kind), certificate(kind)], stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout
            yield Sink(process.pid, int(process.stdout.readline()))
        finally:
            process.kill()


def namespace_cpu_seconds(but: set[int]) -> float:
    """Of the processes in this network namespace, with their children that have ended: Postfix and Dovecot start and end many."""
    own, ticks = os.readlink("/proc/self/ns/net"), 0
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # It has ended meanwhile.
            if int(process.name) not in but and os.readlink(process / "ns/net") == own:
                ticks += sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def await_delivery(peer: Postfix) -> None:
    while int(subprocess.run([peer.script, "left", peer.folder], check=True, capture_output=True).stdout) > 0:
        time.sleep(0.1)


class Comparison:
    """The rounds with one kind of certificate."""

    def __init__(self, site: Site, kind: str, seconds: float) -> None:
        self.site, self.kind, self.seconds = site, kind, seconds
        self.costs: dict[str, list[Cost]] = collections.defaultdict(list)

    def measure(self, name: str, server: Server, used: Callable[[], float]) -> None:
        settle_disk()
        before = used()
        is_headline = name in (NODE, JMAP, PEER)
        sent = self.site.saturate(server, self.kind, self.seconds / (1 if is_headline else 2), *(["--resume"] if name == RESUMED else []))
        ended = time.monotonic()
        if isinstance(server, Postfix):
            await_delivery(server)
        mails = sent.accepted()
        cost = Cost(mails, mails / (sent.seconds() + time.monotonic() - ended), (used() - before) / mails * 1e3)
        self.costs[name].append(cost)
        handshake = max(sent.handshakes, key=sent.handshakes.__getitem__)
        print(f"  {self.kind:<5} {name:<17} {cost.cpu_ms:6.2f} ms a mail, {cost.rate:5,.0f} mails/s; the load "
              f"{sent.load_cpu_seconds / mails * 1e3:.2f} ms; {handshake}{sent.remark}", flush=True)
        if handshake.endswith("resumed") != (name == RESUMED):
            sys.exit(f"the handshakes were not as they should be: {sent.handshakes}")

    def run(self, peer: Postfix | None, rounds: int, has_jmap: bool) -> None:
        with self.site.node(self.kind, has_jmap) as node, tls_sink(self.kind) as sink:
            stored_before = stored_mails(node)
            for _ in range(rounds):
                self.measure(NODE, node, lambda: cpu_seconds_when_packed(node))
                self.measure(SINK, sink, lambda: cpu_seconds(sink.pid))
                if peer:
                    self.measure(PEER, peer, lambda: namespace_cpu_seconds(but={os.getpid(), node.pid, sink.pid}))
            self.measure(RESUMED, node, lambda: cpu_seconds_when_packed(node))
            if isinstance(node, NodeWithJmap):
                node.use_jmap()
                for _ in range(rounds):
                    self.measure(JMAP, node, lambda: cpu_seconds_when_packed(node))
            accepted = sum(cost.mails for name in (NODE, RESUMED, JMAP) for cost in self.costs.get(name, []))
            if (stored := stored_mails(node) - stored_before) != accepted:
                sys.exit(f"{accepted} mails were accepted, {stored} are stored")
            print("  the filter's steps, us a mail: " + ", ".join(f"{step} {us:.0f}" for step, us in step_times(node).items()), flush=True)

    def report(self, results: Results) -> None:
        cpu = {name: median([cost.cpu_ms for cost in costs]) for name, costs in self.costs.items()}
        rate = {name: median([cost.rate for cost in costs]) for name, costs in self.costs.items()}
        rounds = len(self.costs[NODE])
        ratios = [ours.cpu_ms / sink.cpu_ms for ours, sink in zip(self.costs[NODE], self.costs[SINK])]
        print(f"  against the sink: ratios {spread(ratios)}; the aim is {SINK_AIM}")
        results.add(self.kind, "CPU time a mail", cpu[NODE], "ms", SINK, cpu[SINK], median(ratios), runs=rounds)
        results.add(self.kind, "the same, resumed", cpu[RESUMED], "ms", "full handshake", cpu[NODE], cpu[RESUMED] / cpu[NODE])
        results.add(self.kind, "beside the load", rate[NODE], "mails/s", PEER if PEER in rate else None, rate.get(PEER), runs=rounds)
        if JMAP in cpu:
            ratio = cpu[JMAP] / cpu[NODE]
            results.add(self.kind, "the same, to accounts that use JMAP", cpu[JMAP], "ms", "before", cpu[NODE], ratio, JMAP_BAR,
                        ratio <= JMAP_BAR, rounds)
        if PEER in cpu:
            ratios = [peer.cpu_ms / ours.cpu_ms for ours, peer in zip(self.costs[NODE], self.costs[PEER])]
            print(f"  against {PEER}: ratios {spread(ratios)}")
            results.add(self.kind, "mails a CPU second", 1e3 / cpu[NODE], "mails/s", PEER, 1e3 / cpu[PEER], median(ratios), PEER_BAR,
                        median(ratios) >= PEER_BAR, rounds)


def start_peer(site: Site, stack: contextlib.ExitStack) -> Postfix:
    """After a mail of each sender, so that its caches are as warm as the node's."""
    peer = stack.enter_context(filtering_postfix(site.dns.port, DNS_LISTS, [DOMAIN_LIST], map(certificate, KEY_OPTIONS)))
    site.saturate(peer, "ecdsa", 600, "--mails-max", KNOWN)
    await_delivery(peer)
    checks = {("known0.test", "TXT"), ("s1._domainkey.known0.test", "TXT"), ("_dmarc.known0.test", "TXT")}
    if missing := (checks | {(f"1.0.18.198.{zone}", "A") for zone in DNS_LISTS}) - set(site.dns.asked):
        sys.exit(f"Rspamd does not check SPF, DKIM, DMARC and the lists: it has not asked for {missing}")
    return peer


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=5, help="of one measurement")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--certificates", type=lambda text: text.split(","), default=list(KEY_OPTIONS))
    parser.add_argument("--peer", action=argparse.BooleanOptionalAction, default=True)
    parser.add_argument("--groups", help="key exchanges that the senders offer, as OpenSSL lists them; by default X25519 first")
    parser.add_argument("--jmap", action="store_true", help="measure again after all accounts have used JMAP")
    arguments = parser.parse_args()
    if unknown := set(arguments.certificates) - set(KEY_OPTIONS):
        parser.error(f"no certificate {', '.join(sorted(unknown))}; there are {', '.join(KEY_OPTIONS)}")
    if (code := run_in_own_network(sys.argv)) is not None:
        sys.exit(code)
    results = Results("real")
    with Site(arguments.groups) as site, contextlib.ExitStack() as stack:
        print(f"  the mails have {site.messages.mean_bytes / 1024:.0f} KiB on average", flush=True)
        peer = start_peer(site, stack) if arguments.peer else None
        for kind in arguments.certificates:
            comparison = Comparison(site, kind, arguments.seconds)
            comparison.run(peer, arguments.rounds, arguments.jmap)
            comparison.report(results)


if __name__ == "__main__":
    main()
