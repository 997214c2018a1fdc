#!/usr/bin/env python3
"""Moves one account in from a real Dovecot over TLS, beside mbsync, and then one with ten times the mail.

The mail is SpamAssassin's public corpus, repeated as often as needed, in five folders. `posthorn migrate` and `posthorn import imap`
each copy it into a new node. mbsync copies it into a Maildir with a flush for each message, and into a new node by IMAP. Both are
bars. Every run is checked by counting the messages that have arrived. Memory is the peak of the node's resident
memory, plus that of the command for `import imap`.

Usage: migrate.py [--mails 5000] [--runs 3] [--only migrate|import] [--no-growth]
"""

import argparse
import contextlib
import dataclasses
import imaplib
import itertools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import mail_corpus
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, median, settle_disk, spread
from node import POSTHORN, BenchNode, written_volume

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.authority import Authority
from fixtures.dovecot_server import OldDovecot, StoredMail, why_not

PASSWORD = "a password of the old server"
FOLDER_PERCENT = {"INBOX": 40, "Archive": 30, "Sent": 20, "Projects": 8, "Projects.Old": 2}
GROWTH = 10
TIME_GROWTH_MAX, MEMORY_GROWTH_MAX = 12, 2
VOLUME_MIB = 1024
SECONDS_MAX = 1800

NODE_KEYS = """
[imap]
listen = ["127.0.0.1:0"]
[auth]
plaintext_on_loopback = true
[migration]
server = "imaps://localhost:{port}"
ca_file = "{ca_file}"
"""

MBSYNC = """FSync yes

IMAPStore old
Host localhost
Port {port}
User {address}
Pass "{password}"
SSLType IMAPS
CertificateFile {ca_file}

{store}

Channel all
Far :old:
Near :new:
Patterns {folders}
Create Near
Sync Pull
CopyArrivalDate yes
SyncState {folder}/state/
"""
MAILDIR_STORE = "MaildirStore new\nPath {folder}/\nInbox {folder}/INBOX\nSubFolders Verbatim"
IMAP_STORE = 'IMAPStore new\nHost 127.0.0.1\nPort {port}\nUser {address}\nPass "{password}"\nSSLType None\nAuthMechs PLAIN'


@dataclasses.dataclass(frozen=True)
class Source:
    """An account at Dovecot. It has the same address here."""

    address: str
    mails: int
    port: int
    ca_file: str


@dataclasses.dataclass(frozen=True)
class Cost:
    seconds: float
    cpu_seconds: float  # Without Dovecot's.
    memory_bytes: int

    def beside(self, other: "Cost") -> "Cost":
        """Of two processes that have run at the same time."""
        return Cost(max(self.seconds, other.seconds), self.cpu_seconds + other.cpu_seconds, self.memory_bytes + other.memory_bytes)


def corpus_texts() -> list[bytes]:
    mail_corpus.install()
    mails = mail_corpus.shuffled(mail_corpus.read_mails(os.path.join(WORK, "corpus")), seed=1)
    texts = (pathlib.Path(mail.path).read_bytes() for mail in mails)
    return [text for text in texts if b"\n\n" in text]  # mbsync skips a message whose header does not end.


def fill(dovecot: OldDovecot, source: Source, texts: list[bytes]) -> None:
    mails = (StoredMail(b"X-Number: %d\n%s" % (number, text), frozenset(["\\Seen"] if number % 10 else []), 1_500_000_000 + 600 * number)
             for number, text in enumerate(itertools.cycle(texts)))
    for folder, percent in FOLDER_PERCENT.items():
        dovecot.fill(source.address, folder, list(itertools.islice(mails, source.mails * percent // 100)))


def warm_up(dovecot: OldDovecot, source: Source) -> None:
    """Dovecot builds its indexes at the first access, which would be charged to whoever comes first."""
    with dovecot.imap_of(source.address) as client:
        for folder in FOLDER_PERCENT:
            client.select(folder)
            client.fetch("1:*", "(RFC822.SIZE INTERNALDATE)")


@contextlib.contextmanager
def new_node(source: Source) -> Iterator[BenchNode]:
    size_mib = max(VOLUME_MIB, source.mails // 50)
    volume = written_volume(os.path.join(WORK, "migrate.mffs"), size_mib << 20)
    with BenchNode(extra=NODE_KEYS.format(port=source.port, ca_file=source.ca_file), volume=volume, volume_size=f"{size_mib}MiB") as node:
        await_zeroes([node.pid])
        yield node
        check_count(source, node.count_mails())


def check_count(source: Source, arrived: int) -> None:
    if arrived != source.mails:
        sys.exit(f"{arrived} of {source.mails} messages have arrived")


def cost_at_node(node: BenchNode, work: Callable[[], Cost | None]) -> Cost:
    """`work` returns the cost of the command that it has run, if any."""
    pathlib.Path(f"/proc/{node.pid}/clear_refs").write_text("5")  # Resets the peak, which hashing a password has raised.
    settle_disk()
    began, cpu_before = time.monotonic(), cpu_seconds(node.pid)
    command = work()
    seconds = time.monotonic() - began
    peak_kib = int(re.findall(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{node.pid}/status").read_text())[0])
    cost = Cost(seconds, cpu_seconds(node.pid) - cpu_before, peak_kib << 10)
    return cost.beside(command) if command else cost


def cost_of_command(*command: str) -> Cost:
    """time(1) measures it, because the peak memory of a direct child would begin with that of this script."""
    began = time.monotonic()
    done = subprocess.run(["/usr/bin/time", "--format=%U %S %M", *command], input=PASSWORD + "\n", capture_output=True, text=True,
                          timeout=SECONDS_MAX, check=False)
    if done.returncode != 0:
        sys.exit(f"{command[0]} has failed: {done.stderr[-2000:]}")
    user, system, peak_kib = done.stderr.splitlines()[-1].split()
    return Cost(time.monotonic() - began, float(user) + float(system), int(peak_kib) << 10)


def by_migrate(source: Source) -> Cost:
    with new_node(source) as node:
        node.call("migrate.add", address=source.address)

        def work() -> None:
            with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
                client.login(source.address, PASSWORD)
            end = time.monotonic() + SECONDS_MAX
            while (row := node.call("migrate.status")["accounts"][0])["state"] != "following":
                if row["trouble"] or time.monotonic() > end:
                    sys.exit(f"the migration does not end: {row}")
                time.sleep(0.02)
        return cost_at_node(node, work)


def by_import(source: Source) -> Cost:
    url = f"imaps://{source.address.replace('@', '%40')}@localhost:{source.port}"
    with new_node(source) as node:
        node.call("user.add", address=source.address, password=PASSWORD)
        return cost_at_node(node, lambda: cost_of_command(POSTHORN, "--config", node.config, "import", "imap", source.address, url,
                                                          "--ca-file", source.ca_file, "--password-stdin", "--no-learn", "--quiet"))


def run_mbsync(source: Source, folder: str, store: str) -> Cost:
    config = pathlib.Path(folder, "mbsyncrc")
    folders = " ".join(name.replace(".", "/") for name in FOLDER_PERCENT)
    config.write_text(MBSYNC.format(**dataclasses.asdict(source), password=PASSWORD, store=store, folder=folder, folders=folders))
    return cost_of_command("mbsync", "--config", str(config), "--quiet", "--all")


def by_mbsync_into_maildir(source: Source) -> Cost:
    with tempfile.TemporaryDirectory(dir=WORK) as folder:
        settle_disk()
        cost = run_mbsync(source, folder, MAILDIR_STORE.format(folder=folder))
        check_count(source, sum(path.parent.name in ("cur", "new") for path in pathlib.Path(folder).rglob("*")))
        return cost


def by_mbsync_into_node(source: Source) -> Cost:
    with new_node(source) as node, tempfile.TemporaryDirectory(dir=WORK) as folder:
        node.call("user.add", address=source.address, password=PASSWORD)
        store = IMAP_STORE.format(port=node.ports["imap"], address=source.address, password=PASSWORD)
        return cost_at_node(node, lambda: run_mbsync(source, folder, store))


OURS = {"migrate": by_migrate, "import": by_import}
PEERS = {"mbsync to Maildir": by_mbsync_into_maildir, "mbsync to IMAP": by_mbsync_into_node}
Costs = dict[str, list[Cost]]


def measure(ways: dict[str, Callable[[Source], Cost]], source: Source, runs: int) -> Costs:
    """The ways take turns."""
    costs: Costs = {name: [] for name in ways}
    for _, (name, way) in itertools.product(range(runs), ways.items()):
        cost = way(source)
        print(f"  {name}, {source.mails:,} messages: {cost.seconds:.2f} s, {cost.cpu_seconds:.2f} s of CPU, "
              f"{cost.memory_bytes / 1e6:.0f} MB", flush=True)
        costs[name].append(cost)
    return costs


def report_speed(results: Results, name: str, source: Source, costs: Costs) -> None:
    def rate(way: str) -> float:
        return float(median([source.mails / cost.seconds for cost in costs[way]]))

    for peer in PEERS:
        ratios = [theirs.seconds / ours.seconds for ours, theirs in zip(costs[name], costs[peer])]
        results.add(f"{name}-{source.mails}", "speed", rate(name), "mails/s", peer=peer, peer_value=rate(peer), ratio=median(ratios),
                    bar=1, holds=median(ratios) >= 1, runs=len(ratios), spread=spread(ratios))


def report_growth(results: Results, name: str, small: list[Cost], large: list[Cost]) -> None:
    measures: list[tuple[str, str, int, Callable[[Cost], float]]] = [
        ("time", "s", TIME_GROWTH_MAX, lambda cost: cost.seconds),
        ("memory", "MB", MEMORY_GROWTH_MAX, lambda cost: cost.memory_bytes / 1e6)]
    for metric, unit, bar, value_of in measures:
        before, after = (median(list(map(value_of, costs))) for costs in (small, large))
        results.add(f"{name}-ten-times", metric, after, unit, peer="a tenth of it", peer_value=before, ratio=after / before, bar=bar,
                    holds=after <= bar * before, runs=len(large))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--mails", type=int, default=5000, help="of the smaller account; a multiple of 100")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--only", choices=list(OURS))
    parser.add_argument("--no-growth", action="store_true", help="leave out the larger account")
    arguments = parser.parse_args()
    if reason := why_not():
        sys.exit(reason)
    if arguments.mails % 100:
        parser.error("--mails must be a multiple of 100")
    os.makedirs(WORK, exist_ok=True)
    ours = {name: way for name, way in OURS.items() if arguments.only in (None, name)}
    sizes = {"small@bench.test": arguments.mails} | ({} if arguments.no_growth else {"large@bench.test": GROWTH * arguments.mails})
    results, texts = Results("migrate"), corpus_texts()
    with tempfile.TemporaryDirectory() as folder:
        authority = Authority(folder)
        dovecot = OldDovecot(dict.fromkeys(sizes, PASSWORD), certificate=authority.issue("localhost"))
        sources = [Source(address, mails, dovecot.tls_port, authority.file) for address, mails in sizes.items()]
        for source in sources:
            fill(dovecot, source, texts)
        with dovecot:
            for source in sources:
                warm_up(dovecot, source)
            costs = measure({**ours, **PEERS}, sources[0], arguments.runs)
            grown = measure({**ours}, sources[1], arguments.runs) if sources[1:] else {}
    for name in ours:
        report_speed(results, name, sources[0], costs)
    for name, large in grown.items():
        report_growth(results, name, costs[name], large)


if __name__ == "__main__":
    main()
