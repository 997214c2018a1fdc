"""The case `index` of size.py: the time of a search beside Dovecot's, the size of the search index, and its cost in CPU time."""

import base64
import contextlib
import itertools
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

from bench_lib import ROOT, WORK, Results, cpu_seconds, load, median
from imap_client import ImapClient
from modern_mail import read_mails
from node import BenchNode, written_volume

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.dovecot_server import DovecotServer, why_not  # pylint: disable=wrong-import-position

LOGIN = "large@bench.test"
KEYS = f"""
[imap]
listen = ["127.0.0.1:0"]
[auth]
plaintext_on_loopback = true
[[account]]
address = "{LOGIN}"
password = "secret"
[search]
index = "paused"
"""
MAIL_BYTES = 4096
MAILS_PER_IMPORT = 50_000
ROUNDS = 7
DELIVERY_PAIRS = 16
RARE_WORD, RARE_MAILS = "marzipan", 10
SEARCH_BAR_MS = 50
SIZE_BAR_PERCENT = 25
DELIVERY_BAR = 1.1
# "quarterly" is in one mail of a hundred.
SEARCHES = {"a rare word": f"TEXT {RARE_WORD}", "a part of it": f"BODY {RARE_WORD[1:-1]}",
            "a Message-ID": "HEADER Message-ID 4711.8ee06837@src.test", "a word of 1 %": "BODY quarterly"}


class MboxDovecot(DovecotServer):
    """As Debian installs it: without a full-text index."""

    mail_format, mail_folder = "mbox", "mail"


def made_lines(chance: random.Random) -> tuple[list[str], list[str]]:
    """300,000 words, and lines of twelve of them by Zipf's law."""
    syllables = [first + second for first in "bdfghklmnprstw" for second in ("a", "e", "i", "o", "u", "en", "er", "is")]
    words = ["".join(chance.choices(syllables, k=1 + len(str(rank)) // 2)) for rank in range(300_000)]
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    return words, [" ".join(chance.choices(words, cum_weights=weights, k=12)) for _ in range(200_000)]


def made_mails(count: int) -> Iterator[str]:
    """Entries of an mbox. Each has a signature and an id of its own."""
    chance = random.Random(1)
    words, lines = made_lines(chance)
    for number in range(count):
        special = RARE_WORD if number % (count // RARE_MAILS) == 7 else "quarterly" if chance.randrange(100) == 0 else ""
        head = (f"DKIM-Signature: v=1; d=src.test; b={base64.b64encode(chance.randbytes(256)).decode()}\n"
                f"From: {words[chance.randrange(2000)]}@src.test\nTo: {LOGIN}\nSubject: {chance.choice(lines)[:40]}\n"
                f"Message-ID: <{number}.{number * 2654435761 % (1 << 32):08x}@src.test>\n\n{special}\n")
        text = (head + "\n".join(chance.choices(lines, k=70)))[:MAIL_BYTES - 60]  # About 60 line ends become CRLF.
        yield f"From sender@src.test Thu Jan  1 00:00:00 2026\n{text}\n\n"


@contextlib.contextmanager
def paused_node(mail_bytes: int) -> Iterator[BenchNode]:
    gib = 2 + mail_bytes * 5 // 4 // (1 << 30)
    volume = written_volume(os.path.join(WORK, "search.mffs"), gib << 30)
    try:
        with BenchNode(extra=KEYS, volume=volume, volume_size=f"{gib}GiB") as node:
            yield node
    finally:
        os.remove(volume)


def set_mode(node: BenchNode, mode: str) -> None:
    config = pathlib.Path(node.config)
    before, key, after = config.read_text().partition("[search]\nindex = ")
    config.write_text(f'{before}{key}"{mode}"\n' + after.partition("\n")[2])
    node.run("reload")


def import_mail(node: BenchNode, *arguments: str) -> None:
    subprocess.run([*node.program, "--config", node.config, "import", *arguments], check=True, stdout=subprocess.DEVNULL)


def build_index(results: Results, case: str, node: BenchNode, bar: int | None) -> float:
    """Returns the CPU seconds that a mail has taken."""
    before, began = cpu_seconds(node.pid), time.monotonic()
    set_mode(node, "on")
    while (status := json.loads(node.run("search", "status", "--json").stdout))["state"] != "current":
        if status["state"] == "failing":
            sys.exit(status["error"])
        time.sleep(0.5)
    seconds: float = (cpu_seconds(node.pid) - before) / status["messages"]
    percent = 100 * status["size_bytes"] / sum(account["bytes"] for account in node.accounts())
    results.add(case, "size of the index", percent, "% of mail", bar=bar, holds=None if bar is None else percent <= bar)
    results.add(case, "indexing, CPU", seconds * 1e6, "us a mail")
    results.add(case, "indexing", status["messages"] / (time.monotonic() - began), "mails/s")
    return seconds


def search(port: int, login: str, key: str, rounds: int) -> tuple[float, list[str]]:
    """The median of its milliseconds, and the numbers that were found."""
    client = ImapClient(port)
    client.ask(f"LOGIN {login} secret")
    client.ask("EXAMINE INBOX")
    times = []
    for _ in range(rounds):
        began = time.monotonic()
        answer = client.read(f"SEARCH {key}")
        times.append((time.monotonic() - began) * 1000)
    client.close()
    # Dovecot reports the progress of a long search first.
    return median(times), answer.partition("* SEARCH")[2].partition("\r\n")[0].split()


def search_by_dovecot(mails: int, key: str) -> tuple[float, list[str]]:
    dovecot = MboxDovecot()
    inbox = pathlib.Path(dovecot.folder, "mail", "inbox")
    inbox.parent.mkdir()
    with inbox.open("w", encoding="ascii") as file:
        file.writelines(made_mails(mails))
    inbox.chmod(0o444)  # Otherwise Dovecot rewrites it to add its own header fields.
    with dovecot:
        return search(dovecot.port, dovecot.login, key, 1)


def large_mailbox(results: Results, mails: int) -> float:
    case = f"{mails}-mails-of-4-KiB"
    with paused_node(mails * MAIL_BYTES) as node:
        entries = made_mails(mails)
        for _ in range(0, mails, MAILS_PER_IMPORT):
            with tempfile.NamedTemporaryFile("w", dir=WORK, encoding="ascii") as file:
                file.writelines(itertools.islice(entries, MAILS_PER_IMPORT))
                file.flush()
                import_mail(node, "mbox", LOGIN, file.name, "--mailbox", "INBOX")
        scanned = {name: search(node.ports["imap"], LOGIN, key, 1) for name, key in SEARCHES.items()}
        indexing_seconds = build_index(results, case, node, None)
        indexed = {name: search(node.ports["imap"], LOGIN, key, ROUNDS) for name, key in SEARCHES.items()}
    for name, (ours, found) in indexed.items():
        if not found or found != scanned[name][1]:
            sys.exit(f"{name}: the index finds {len(found)} mails, and the scan {len(scanned[name][1])}")
        results.add(case, name, ours, "ms", "without the index", scanned[name][0], scanned[name][0] / ours, runs=ROUNDS)
    (ours, found), (theirs, found_by_dovecot) = indexed["a rare word"], search_by_dovecot(mails, SEARCHES["a rare word"])
    if found != found_by_dovecot:
        sys.exit(f"the node finds {found}, and Dovecot {found_by_dovecot}")
    results.add(case, "a rare word", ours, "ms", "Dovecot", theirs, theirs / ours, SEARCH_BAR_MS, ours <= SEARCH_BAR_MS, ROUNDS)
    return indexing_seconds


def modern_mail(results: Results) -> None:
    """In one mailbox: all of it, and the good mail alone."""
    mails = read_mails()
    for case, chosen in (("modern-mail", mails), ("modern-good-mail", [mail for mail in mails if not mail.is_spam])):
        with paused_node(sum(os.path.getsize(mail.path) for mail in chosen)) as node, tempfile.TemporaryDirectory(dir=WORK) as maildir:
            for folder in ("cur", "new", "tmp"):
                os.mkdir(os.path.join(maildir, folder))
            for number, mail in enumerate(chosen):
                shutil.copy(mail.path, os.path.join(maildir, "cur", f"{1_600_000_000 + number}.M{number}.bench:2,S"))
            import_mail(node, "maildir", LOGIN, maildir)
            scanned, _ = search(node.ports["imap"], LOGIN, f"TEXT {RARE_WORD}", ROUNDS)
            build_index(results, case, node, SIZE_BAR_PERCENT)
            ours, _ = search(node.ports["imap"], LOGIN, f"TEXT {RARE_WORD}", ROUNDS)
        results.add(case, "a rare word", ours, "ms", "without the index", scanned, scanned / ours, runs=ROUNDS)


def delivery(results: Results, indexing_seconds: float) -> None:
    def seconds_per_mail(node: BenchNode, mode: str) -> float:
        set_mode(node, mode)
        before = cpu_seconds(node.pid)
        mails: int = load(node.port, 1, MAIL_BYTES, 20, True)[0]
        return float(cpu_seconds(node.pid) - before) / mails

    pairs = []
    with paused_node(4 << 30) as node:
        seconds_per_mail(node, "off")  # Warms the caches.
        for number in range(DELIVERY_PAIRS):
            # The modes take turns at going first, so that a drift of the cost favours neither.
            taken = {mode: seconds_per_mail(node, mode) for mode in (("paused", "off") if number % 2 else ("off", "paused"))}
            pairs.append((taken["off"], taken["paused"]))
    off, paused = (median(seconds) * 1e6 for seconds in zip(*pairs))
    ratio = median([with_pause / without for without, with_pause in pairs])
    results.add("delivery-of-4-KiB", "CPU, indexing paused", paused, "us a mail", "index off", off, ratio, DELIVERY_BAR,
                ratio <= DELIVERY_BAR, len(pairs))
    whole = paused + indexing_seconds * 1e6
    results.add("delivery-of-4-KiB", "CPU, with indexing", whole, "us a mail", "index off", off, whole / off)


def measure_search_index(results: Results, mails: int) -> None:
    if why_not():
        sys.exit(why_not())
    delivery(results, large_mailbox(results, mails))
    if os.environ.get("DATA"):
        modern_mail(results)
    else:
        print("  index: NO SIZE ON MODERN MAIL, which needs DATA=FOLDER (docs/benchmarks.md)", flush=True)
