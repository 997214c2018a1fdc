"""The setting of bench-real and bench-overload: a network namespace with a DNS server, sending servers, and a node that knows some of them.

The senders have addresses of 198.18.0.0/15, which is reserved for benchmarks (RFC 2544) and which the filter treats as public. All
have reverse DNS, SPF, DKIM and DMARC in order, those of spam too, and none is in a DNS list. Nothing leaves the namespace.
"""

import contextlib
import ipaddress
import json
import os
import pathlib
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Protocol

import real_messages
from bench_lib import ACCOUNTS, ROOT, WORK, HostTheft, cpu_seconds
from filter import DNS_LISTS, STEPS, step_times, write_rules
from load_run import LEDGER, MAIL_LOAD, Mail, read_ledger
from node import BenchNode
from real_messages import FOLDER, SELECTOR, domains_of

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from cluster_nodes import CHEAP_HASH
from fixtures.dns_server import UDP_BYTES_MAX, DnsServer
from fixtures.jmap_client import JmapClient
from node_process import CommandFailed
from storage.packing import await_packed

NETWORK = ipaddress.IPv4Network("198.18.0.0/15")
# How many servers there are, and over how many /24 networks they are spread. Each group has networks of its own.
KNOWN, SPAMMERS, NEW = 200, 2000, 28_000
GROUPS = (("known", KNOWN, 200), ("spam", SPAMMERS, 200), ("new", NEW, 112))
HOSTS = FOLDER / "hosts"
ALLOWLIST = FOLDER / "allowlist"
DOMAIN_LIST = "domains.lists.test"
VOUCHED_MAILS = 5  # Of each known server, before anything is measured.
NO_ADMISSION = "by_load = false\n"  # Meanwhile, since these come at full speed from servers that are still unknown.
SESSIONS = 50  # Of a closed loop. With 20 they bunch up at one thread after the other, and no thread is always busy.
KEY_OPTIONS = {"ecdsa": ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"], "rsa": ["rsa:2048"]}


class Server(Protocol):
    @property
    def port(self) -> int: ...


@dataclass
class Sent:
    """One run of the load."""

    mails: list[Mail]
    handshakes: dict[str, int]  # By version, key exchange, cipher, and whether they were full or resumed.
    load_cpu_seconds: float
    remark: str  # About the machine, for the end of a line.

    def accepted(self) -> int:
        return sum(mail.is_accepted for mail in self.mails)

    def seconds(self) -> float:
        return (max(mail.answered for mail in self.mails) - min(mail.due for mail in self.mails)) / 1e6


class QuickDnsServer(DnsServer):
    """Answers without a thread for each query: it shares the cores with what is measured."""

    def _serve_udp(self) -> None:
        self._tcp.dns = self
        while not self._closed.is_set():
            with contextlib.suppress(TimeoutError, ConnectionError):
                query, client = self._udp.recvfrom(4096)
                self._udp.sendto(self.answer(query, UDP_BYTES_MAX), client)


def run_in_own_network(command: list[str]) -> int | None:
    """Runs `command` in a new network namespace and gives its exit code; None if this process is in that namespace already.

    Packets there are as large as on the Internet."""
    if "POSTHORN_BENCH_NETWORK" in os.environ:
        return None
    real_messages.data_folder()
    if os.geteuid() != 0:
        sys.exit("This benchmark makes a network namespace, and so needs root.")
    prepare = f'ip link set lo up mtu 1500 && ip route add local {NETWORK} dev lo && exec "$0" "$@"'
    environment = {**os.environ, "POSTHORN_BENCH_NETWORK": "own"}
    return subprocess.run(["unshare", "--net", "sh", "-c", prepare, sys.executable, *command], env=environment, check=False).returncode


def certificate(kind: str) -> str:
    """A PEM file with a key and its self-signed certificate."""
    path = FOLDER / f"{kind}.pem"
    if not path.exists():
        command = ["openssl", "req", "-x509", "-newkey", *KEY_OPTIONS[kind], "-nodes", "-subj", "/CN=bench.test", "-days", "3650"]
        path.write_bytes(subprocess.run([*command, "-keyout", "-"], capture_output=True, check=True).stdout)
    return str(path)


class NodeWithJmap(BenchNode):
    """Its accounts have passwords."""

    ADDRESSES = [f"{number}user@bench.test" for number in range(ACCOUNTS + 1)]

    def await_welcome(self, seconds: float = 30, last: str = "public-https") -> None:
        super().await_welcome(seconds, last)

    def make_accounts(self) -> None:
        self.run("user", "import", "-", stdin="".join(f"{address}:{CHEAP_HASH}\n" for address in self.ADDRESSES))

    def use_jmap(self) -> None:
        """From the first request on, the store keeps an account's Emails and change log."""
        for address in self.ADDRESSES:
            with JmapClient("127.0.0.1", self.ports["public-https"], address) as client:
                client.call("Email/get", ids=[])


class Site:
    """Use as a context manager, inside the namespace. `groups`: the key exchanges that senders offer; None: OpenSSL's own order."""

    def __init__(self, groups: str | None = None) -> None:
        os.makedirs(WORK, exist_ok=True)
        self.groups = groups
        self.messages = real_messages.prepare()
        self.dns = QuickDnsServer(ttl=3600)
        self.runs = 0
        self.add_senders()

    def __enter__(self) -> "Site":
        self.dns.__enter__()
        return self

    def __exit__(self, *error: object) -> None:
        self.dns.__exit__(*error)

    def add_senders(self) -> None:
        """Writes the file that mail_load reads, and their DNS records."""
        lines, first_network = [], 0
        for group, count, networks in GROUPS:
            domains = domains_of(group)
            for number in range(count):
                ip = NETWORK[(first_network + number % networks) * 256 + 1 + number // networks]
                domain = domains[number % len(domains)]
                name = f"mx{number}.{domain}"
                self.dns.add(ip.reverse_pointer, "PTR", name)
                self.dns.add(name, "A", str(ip))
                lines.append(f"{ip} {name} {domain} {domain}.eml\n")
            for domain in domains:
                self.dns.add(domain, "TXT", "v=spf1 include:spf.provider.test -all")
                self.dns.add(domain, "MX", (10, f"mx0.{domains[0]}"))
                self.dns.add(f"_dmarc.{domain}", "TXT", "v=DMARC1; p=reject")
                # The note makes each record another one, so that no server gains by all domains having the same key.
                self.dns.add(f"{SELECTOR}._domainkey.{domain}", "TXT", f"{self.messages.key_record}; n={domain}")
            first_network += networks
        self.dns.add("spf.provider.test", "TXT", f"v=spf1 ip4:{NETWORK} -all")
        for zone in DNS_LISTS:
            self.dns.add(f"2.0.0.127.{zone}", "A", "127.0.0.2")  # RFC 5782 §5.
        self.dns.add(f"test.{DOMAIN_LIST}", "A", "127.0.0.2")
        HOSTS.write_text("".join(lines))

    def send(self, server: Server, kind: str, seconds: float, *options: object) -> Sent:
        """One recipient and one connection a mail, by STARTTLS with a certificate of that kind. `options` are those of mail_load."""
        self.runs += 1
        command = [MAIL_LOAD, "--port", server.port, "--ledger", LEDGER, "--seconds", seconds, "--hosts", HOSTS, "--clients", KNOWN,
                   "--recipients", 1, "--tls", kind, "--name", f"r{self.runs}m", *options]
        if self.groups:
            command += ["--groups", self.groups]
        theft = HostTheft()
        done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"mail_load failed: {done.stderr[:500]}")
        said = json.loads(done.stdout)
        return Sent(list(read_ledger().values()), said["handshakes"], said["cpu_seconds"], theft.remark())

    def saturate(self, server: Server, kind: str, seconds: float, *options: object) -> Sent:
        """The known servers send as fast as it answers. Ends the program unless all is accepted."""
        sent = self.send(server, kind, seconds, "--sessions", SESSIONS, "--in-turn", *options)
        if refused := [mail for mail in sent.mails if not mail.is_accepted]:
            sys.exit(f"{len(refused)} of {len(sent.mails)} mails were not accepted, the first at {refused[0].phase} with {refused[0].code}")
        return sent

    @contextlib.contextmanager
    def node(self, kind: str, has_jmap: bool = False) -> Iterator[BenchNode]:
        """With all steps of the filter, taught a little. The known servers have earned their reputation by mail of domains that were
        on the operator's allowlist then. They are not any more: what is measured is judged like any mail."""
        ALLOWLIST.write_text("\n".join(domains_of("known")) + "\n")
        tables = f'[dns]\nservers = ["{self.dns.server}"]\n[tls]\ncertificate = "{certificate(kind)}"\nkey = "{certificate(kind)}"\n'
        filter_keys = f'{write_rules()}dns_domain_lists = ["{DOMAIN_LIST} 5"]\ngood_senders = "{ALLOWLIST}"\n'
        if has_jmap:
            tables += '[public]\nlisten_tls = ["127.0.0.1:0"]\n'
        with (NodeWithJmap if has_jmap else BenchNode)(extra=NO_ADMISSION + tables, filter_keys=filter_keys) as node:
            for option, files in self.messages.lessons.items():
                node.run("filter", "learn", option, *files)
            self.saturate(node, kind, 600, "--mails-max", KNOWN * VOUCHED_MAILS)
            ALLOWLIST.write_text("")
            config = pathlib.Path(node.config)
            config.write_text(config.read_text().replace(NO_ADMISSION, ""))
            node.run("reload")
            check_steps(node)
            yield node


def check_steps(node: BenchNode) -> None:
    if left_out := (STEPS | {"signals"}) - set(step_times(node)):
        sys.exit(f"these steps of the filter have not run: {', '.join(sorted(left_out))}")
    if (proven := node.log().count("good_sender=")) == 0 or "good_sender_unproven" in node.log():
        sys.exit(f"SPF and DKIM do not prove the senders ({proven} were): see {node.log_path}")


def cpu_seconds_when_packed(node: BenchNode) -> float:
    """Waits for the work that its mail has left for the background, which a busy node puts off."""
    # An older program has no such command, and no such work.
    with contextlib.suppress(CommandFailed):
        await_packed(node)
    return cpu_seconds(node.pid)


def stored_mails(node: BenchNode) -> int:
    """In mailboxes or held, once nothing else is left in the queue."""
    def held() -> int:
        return len(node.run("queue", "list", "--class", "held", "--json").stdout.splitlines())

    end = time.monotonic() + 60
    while node.status()["queue"]["mails"] > held() and time.monotonic() < end:
        time.sleep(0.2)
    return node.count_mails() + held()
