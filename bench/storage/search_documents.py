"""The case `documents` of size.py: a search in 10,000 attached documents, and what extracting their text costs."""

import base64
import itertools
import os
import pathlib
import random
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../protocols"))
from bench_lib import ROOT, WORK, Results, cpu_seconds, load, median
from imap_client import ImapClient
from jmap import PublicNode, await_search_index
from jmap_requests import NEWEST_FIRST, PAGE, JmapServer
from node import BenchNode, written_volume
from search_index import KEYS, LOGIN, MAIL_BYTES, ROUNDS, import_mail, made_lines, search as search_by_imap

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.office_files import MAKERS, MEDIA_TYPES  # pylint: disable=wrong-import-position

DOCUMENTS = 10_000
LINES = (40, 400)  # Of twelve words and an amount: one to ten pages.
ENDINGS = ("pdf", "docx", "docx", "xlsx", "xlsx", "pptx", "odt", "odt", "ods", "odp")
# Every so many documents have the word, on their last page.
WORDS = {"a rare word": ("marzipan", 1000), "a short word": ("vcq", 100), "a number": ("20270104", 1000), "a common word": ("invoice", 1)}
BAR_MS = 100
DELIVERY_PAIRS = 8
DELIVERY_SECONDS = 3
DELIVERY_BAR = 1.03
OWN_KEYS = 'attachments = false\n[public]\nlisten = ["127.0.0.1:0"]\nlisten_tls = ["127.0.0.1:0"]\n'


def made_mails() -> Iterator[str]:
    """Entries of an mbox."""
    chance = random.Random(1)
    lines = made_lines(chance)[1]
    for number, ending in zip(range(DOCUMENTS), itertools.cycle(ENDINGS)):
        text = [f"{line[:88]} {chance.randrange(100_000)}.00" for line in chance.choices(lines, k=chance.randrange(*LINES))]
        text += [word for word, every in WORDS.values() if number % every == 0]
        yield (f"From sender@src.test Thu Jan  1 00:00:00 2026\nSubject: File {number}\nContent-Type: multipart/mixed; boundary=b\n\n"
               f"--b\n\n{chance.choice(lines)}\n--b\nContent-Type: {MEDIA_TYPES[ending]}\nContent-Transfer-Encoding: base64\n\n"
               f"{base64.encodebytes(MAKERS[ending](text)).decode()}--b--\n\n")


def turn(node: BenchNode, is_on: bool) -> None:
    config = pathlib.Path(node.config)
    config.write_text(config.read_text().replace(f"attachments = {not is_on}".lower(), f"attachments = {is_on}".lower()))
    node.run("reload")


def read_all_documents(node: BenchNode) -> dict[str, Any]:
    """Returns the status."""
    turn(node, True)
    while node.call("search.status")["attachment_search"]["size_bytes"] == 0:
        time.sleep(0.1)
    search_by_imap(node.ports["imap"], LOGIN, "TEXT marzipan", 1)  # Only a searched mailbox is scanned without pauses.
    while (status := node.call("search.status")["attachment_search"])["state"] == "reading":
        time.sleep(0.1)
    if "error" in status:
        sys.exit(status["error"])
    return dict(status)


def time_search(results: Results, node: BenchNode, name: str, search: Callable[[str], int], word: str, expected: int) -> None:
    """`search` returns how many messages it has found."""
    taken = []
    for _ in range(ROUNDS):
        before, began = cpu_seconds(node.pid), time.monotonic()
        if (found := search(word)) != expected:
            sys.exit(f"{name}: {found} messages are found, not {expected}")
        taken.append((time.monotonic() - began, cpu_seconds(node.pid) - before))
    for unit, seconds in zip(("ms", "CPU ms"), map(median, zip(*taken))):
        results.add(f"{DOCUMENTS}-documents", name, seconds * 1000, unit, bar=BAR_MS, holds=seconds * 1000 <= BAR_MS, runs=ROUNDS)


def searches(results: Results, node: BenchNode) -> None:
    imap = ImapClient(node.ports["imap"])
    imap.ask(f"LOGIN {LOGIN} secret")
    imap.ask("EXAMINE INBOX")
    jmap = JmapServer("the node", node.ports["public-http"], (LOGIN, "secret"), lambda: cpu_seconds(node.pid))

    def by_imap(word: str) -> int:
        return len(imap.read(f"SEARCH TEXT {word}").partition("* SEARCH")[2].partition("\r\n")[0].split())

    def by_jmap(word: str) -> int:
        return int(jmap.run(("Email/query", {"filter": {"text": word}, **NEWEST_FIRST, "limit": PAGE, "calculateTotal": True}))[0]["total"])
    by_jmap("invoice")  # The first search has the index of the account's mail made.
    await_search_index(node)
    for name, (word, every) in WORDS.items():
        for protocol, search in (("IMAP", by_imap), ("JMAP", by_jmap)):
            time_search(results, node, f"{name}, {protocol}", search, word, DOCUMENTS // every)
    imap.close()


def delivery(results: Results, node: BenchNode) -> None:
    """What the scan for documents takes from delivery. It catches up later."""
    def seconds_per_mail(is_on: bool) -> float:
        turn(node, is_on)
        time.sleep(0.5)  # The switch makes or removes the table.
        before = cpu_seconds(node.pid)
        mails: int = load(node.port, DELIVERY_SECONDS, MAIL_BYTES, 20, True)[0]
        return float(cpu_seconds(node.pid) - before) / mails
    pairs = [(seconds_per_mail(False), seconds_per_mail(True)) for _ in range(DELIVERY_PAIRS)]
    off, on = (median(seconds) * 1e6 for seconds in zip(*pairs))
    results.add("delivery-of-4-KiB", "CPU, search.attachments on", on, "us a mail", "off", off, on / off, bar=DELIVERY_BAR,
                holds=on / off <= DELIVERY_BAR, runs=DELIVERY_PAIRS)


def measure_document_search(results: Results) -> None:
    volume = written_volume(os.path.join(WORK, "documents.mffs"), 2 << 30)
    try:
        with PublicNode(extra=KEYS.replace('"paused"', '"on"') + OWN_KEYS, volume=volume, volume_size="2GiB") as node:
            with tempfile.NamedTemporaryFile("w", dir=WORK, encoding="ascii") as file:
                file.writelines(made_mails())
                file.flush()
                import_mail(node, "mbox", LOGIN, file.name, "--mailbox", "INBOX")
            began = time.monotonic()
            status = read_all_documents(node)
            results.add(f"{DOCUMENTS}-documents", "extraction", status["documents"] / (time.monotonic() - began), "documents/s")
            results.add(f"{DOCUMENTS}-documents", "text and index", status["size_bytes"] / DOCUMENTS / 1000, "KB a document")
            searches(results, node)
        with PublicNode(extra=KEYS + OWN_KEYS, volume=written_volume(volume, 2 << 30), volume_size="2GiB") as node:
            delivery(results, node)
    finally:
        os.remove(volume)
