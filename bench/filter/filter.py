#!/usr/bin/env python3
"""What the filter costs for small messages.

Mails of 4 KiB from strangers, signed with RSA of 2,048 bits, with the filter off and on, and past what most sites have (filtering_peer.py).
They alternate; the figures are medians of ratios within a round. The filter has been taught, so that all of its classifier runs, and has 1,000 rules.
SPF, DMARC, key and address records and two DNS lists come from a DNS server on this machine. All runs in a network namespace of its own,
where the client has an address that the Internet could have: of clients of a private network the filter looks at less. It takes root.

Usage: filter.py [--seconds 10] [--pairs 5]
"""

import argparse
import functools
import json
import os
import random
import re
import subprocess
import sys
import urllib.request

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, HostTheft, Results, cpu_seconds, load, median, settle_disk, spread
from filtering_peer import filtering_postfix
from node import FILTER_OFF, BenchNode
from peers import SESSIONS

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.dns_server import DnsServer  # pylint: disable=wrong-import-position

TOOL = os.path.join(ROOT, "build/release/test/dkim_tool")
HOST = "192.0.2.7"
DOMAIN = "remote.test"
SENDER = f"ann@{DOMAIN}"
MAIL = os.path.join(WORK, "signed.eml")
BAR = 0.6
PEER_BAR = 20
LESSONS = 60  # Mails of each sort that the filter is taught.
RULES = 1000
STEPS = {"header", "attachment", "rules", "reverse_dns", "dns_list", "spf", "dkim", "dmarc", "learn", "known"}
DNS_LISTS = {"bad.lists.test": 4, "good.lists.test": -2}  # Neither has the client.


def in_own_network():
    """Runs this program again where `HOST` is an address of this machine.

    Packets there are as large as on the Internet. Postfix's programs fill buffers by that size for each connection: with the 64 KiB of
    loopback that is a quarter of the load's processor time."""
    os.environ["POSTHORN_BENCH_NETWORK"] = "own"
    prepare = f'ip link set lo up mtu 1500 && ip address add {HOST}/32 dev lo && exec "$0" "$@"'
    os.execvp("unshare", ["unshare", "--net", "sh", "-c", prepare, sys.executable, *sys.argv])


def write_signed_mail(dns):
    key = os.path.join(WORK, "filter.key")
    with open(key, "wb") as file:
        subprocess.run([TOOL, "make", "rsa"], stdout=file, check=True)
    dns.add(f"s1._domainkey.{DOMAIN}", "TXT", subprocess.run([TOOL, "record", key], capture_output=True, text=True, check=True).stdout.strip())
    words = "We meet on Monday at ten to talk about the plan for the garden and the new fence behind the house.\r\n"
    mail = (f"From: Ann <{SENDER}>\r\nTo: friends@bench.test\r\nSubject: Monday\r\nDate: Tue, 3 Mar 2026 09:00:00 +0100\r\n"
            f"Message-ID: <monday@{DOMAIN}>\r\n\r\n" + words * 37)
    signed = subprocess.run([TOOL, "sign", key, DOMAIN, "s1"], input=mail.encode(), capture_output=True, check=True).stdout
    with open(MAIL, "wb") as file:
        file.write(signed.replace(b"\r\n", b"\n"))


def add_records(dns):
    dns.add(DOMAIN, "TXT", f"v=spf1 ip4:{HOST} ip4:127.0.0.1 -all")
    dns.add(f"_dmarc.{DOMAIN}", "TXT", "v=DMARC1; p=reject")
    dns.add("7.2.0.192.in-addr.arpa", "PTR", f"mx.{DOMAIN}")
    dns.add(f"mx.{DOMAIN}", "A", HOST)


def make_words(rng: random.Random) -> list[str]:
    return ["".join(rng.choices("abcdefghijklmnoprstu", k=rng.randint(3, 9))) for _ in range(3000)]


def write_rules() -> str:
    """Rules for every place of a mail, and the keys that switch them and the DNS lists on."""
    rng = random.Random(2)
    words = make_words(rng)
    kinds = ("body {} {}", "body {}.{{0,20}}{}", "Subject: {} {}", "header {}-{}", r"url //{}\.{}\.example/", r"file ^{}{}\.html$",
             "type application/{}-{}", r"sender @{}\.{}$", r"client {}\.{}$")
    path = os.path.join(WORK, "filter.rules")
    with open(path, "w", encoding="ascii") as file:
        file.writelines(f"rule_{number} 1 {kinds[number % len(kinds)].format(*rng.choices(words, k=2))}\n" for number in range(RULES))
    return f'[filter]\nrules = "{path}"\ndns_lists = {json.dumps([f"{zone} {points}" for zone, points in DNS_LISTS.items()])}\n'


def write_lessons():
    """{label of `filter learn`: files} of made-up mails, whose words differ a little by sort."""
    rng = random.Random(1)
    words = make_words(rng)
    lessons = {}
    for label, own in (("--ham", words[:2000]), ("--spam", words[1000:])):
        lessons[label] = [os.path.join(WORK, f"lesson{label}-{number}.eml") for number in range(LESSONS)]
        for path in lessons[label]:
            with open(path, "w") as file:
                file.write(f"From: {rng.choice(own)}@{rng.choice(own)}.test\nSubject: {' '.join(rng.choices(own, k=5))}\n\n{' '.join(rng.choices(own, k=500))}\n")
    return lessons


def step_times(node):
    """{step: microseconds of processor time a mail}."""
    page = urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics").read().decode()
    rows = re.findall(r'posthorn_filter_step_seconds_sum\{step="(\w+)"\} (\S+)', page)
    mails = node.metric("posthorn_filter_mails_total")
    return {step: float(seconds) / mails * 1e6 for step, seconds in rows if mails and float(seconds)}


def run(filter_keys, dns, seconds, lessons=None):
    """(mails a second, processor microseconds a mail, those of each step)."""
    with BenchNode(extra=f'[dns]\nservers = ["{dns.server}"]\n', host=HOST, filter_keys=filter_keys) as node:
        for label, files in (lessons or {}).items():
            node.run("filter", "learn", label, *files)
        send = functools.partial(load, node.port, size=4096, sessions=SESSIONS, kept=False, sender=SENDER, host=HOST, file=MAIL)
        first, _ = send(0.001)  # As the peer's: each mailbox has had a mail, and the DNS has answered.
        before = cpu_seconds(node.pid)
        mails, took = send(seconds)
        cpu = cpu_seconds(node.pid) - before
        if node.count_mails() != first + mails:
            sys.exit(f"{first + mails} mails were acknowledged, {node.count_mails()} are in mailboxes")
        return mails / took, cpu / mails * 1e6, step_times(node)


def compare_cost(results, arguments):
    lessons, all_steps = write_lessons(), write_rules()
    with DnsServer() as dns, filtering_postfix(dns.port, DNS_LISTS) as peer:
        add_records(dns)
        write_signed_mail(dns)
        peer.run(0.1, 4096, False, sender=SENDER, file=MAIL)
        checks = {(DOMAIN, "TXT"), (f"s1._domainkey.{DOMAIN}", "TXT"), (f"_dmarc.{DOMAIN}", "TXT")}
        if not checks | {(f"1.0.0.127.{zone}", "A") for zone in DNS_LISTS} <= set(dns.asked):
            sys.exit(f"Rspamd does not check SPF, DKIM, DMARC and the lists: it has asked for {set(dns.asked)}")
        on, off, peers = [], [], []
        for number in range(arguments.pairs):
            settle_disk()
            theft = HostTheft()
            off.append(run(FILTER_OFF, dns, arguments.seconds))
            on.append(run(all_steps, dns, arguments.seconds, lessons))
            peers.append(peer.run(arguments.seconds, 4096, False, sender=SENDER, file=MAIL))
            print(f"  round {number + 1}: off {off[-1][0]:,.0f}/s ({off[-1][1]:.1f} us/mail), on {on[-1][0]:,.0f}/s ({on[-1][1]:.1f} us/mail), "
                  f"{peer.name} {peers[-1]:,.0f}/s{theft.remark()}", flush=True)
    if left_out := STEPS - set(on[0][2]):
        sys.exit(f"these steps of the filter have not run: {', '.join(sorted(left_out))}")
    rate = median([rate for rate, *_ in on])
    for name, others, bar in (("without it", [rate for rate, *_ in off], BAR), (peer.name, peers, PEER_BAR)):
        ratios = [with_it[0] / other for with_it, other in zip(on, others)]
        print(f"  against {name}: ratios {spread(ratios)}")
        results.add("4k-signed", "mails/s with the filter", rate, "mails/s", name, median(others), median(ratios), bar, median(ratios) >= bar, arguments.pairs)
    for step in on[0][2]:
        results.add(step, "processor time a mail", median([times.get(step, 0) for *_, times in on]), "us", runs=arguments.pairs)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--pairs", type=int, default=5)
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    if "POSTHORN_BENCH_NETWORK" not in os.environ:
        in_own_network()
    compare_cost(Results("filter"), arguments)


if __name__ == "__main__":
    main()
