#!/usr/bin/env python3
"""The disk space that mail takes on a node, beside Dovecot with zstd and single-instance storage.

Cases:
  modern  the real mail of the folder DATA (modern_mail.py), to 20 accounts
  office  an office's mail with attachments, lists, forwards and Sent copies (office_mail.py)
  many    one mail of 10 MB to 1,000 recipients, on one node and on three, beside Postfix with Dovecot
  start   start time and memory with ten times the mail, beside a node that packs nothing
It takes root. The first run of `office` downloads some Debian packages.

Usage: [DATA=FOLDER] space.py [--seed 1] [CASE ...]
"""

import argparse
import os
import pathlib
import random
import re
import smtplib
import sys
import time
from collections.abc import Sequence

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import Results, median, memory_bytes, settle_disk
from modern_mail import read_mails
from office_mail import STAFF, Message, attached, made_messages, office_mail, with_part
from peers import Postfix
from space_sites import (Dovecot, Server, await_delivery, await_packing, has_single_instance_storage, posthorn, server_of,
                         store, usage_of)
from cluster_nodes import settle
from fixtures.dovecot_server import why_not

MODERN_ACCOUNTS = 20
MODERN_BAR = 55  # Per cent of the mail's size. The aim is 35.
RECIPIENTS = 1000
LARGE_BYTES = 10_000_000
WRITTEN_BAR = 3.0
START_MAILS = 3000
STARTS = 5
GROWTH_BAR = 1.1  # Two runs of one program differ by up to a tenth.


def size_of(messages: Sequence[Message]) -> int:
    """Of all copies."""
    return sum(len(message.text) * (len(message.recipients) + (message.author is not None)) for message in messages)


def space_of_node(accounts: int, messages: Sequence[Message]) -> tuple[int, list[Message]]:
    """Bytes in use after a restart, and the messages that the node took."""
    with posthorn(accounts) as (node,):
        taken = store(server_of(node), messages)
        await_packing(node)
        copies = sum(len(message.recipients) + (message.author is not None) for message in taken)
        stored = sum(int(count) for count in re.findall(r'"mails": ?(\d+)', node.run("user", "list", "--json").stdout))
        if stored != copies:
            sys.exit(f"{copies} copies were acknowledged, {stored} are in mailboxes")
        # Only then has RocksDB written its rows to files.
        node.stop()
        parts = {f"index ({name})": usage_of(pathlib.Path(node.folder, name)).allocated for name in ("index", "chunks")}
        node.start()
        parts |= node.call("status")["volume"]["live_bytes_by_stream"]
    traces = parts.pop("history")  # They expire, like Dovecot's log, which is not counted either.
    print(f"  {len(taken):,} of {len(messages):,} messages in {copies:,} copies, {size_of(taken):,} bytes; in use: "
          + ", ".join(f"{name} {size:,}" for name, size in parts.items() if size) + f"; not counted: traces {traces:,}", flush=True)
    return sum(parts.values()), taken


def space_of_dovecot(messages: Sequence[Message], mail_formats: Sequence[str]) -> int:
    """What it has allocated in the format that takes least."""
    sizes = {}
    for mail_format in mail_formats:
        with Dovecot(mail_format, flushes=False) as dovecot:
            if len(store(dovecot.server, messages)) != len(messages):
                sys.exit(f"Dovecot refused mail:\n{dovecot.log()[-1000:]}")
            sizes[mail_format] = dovecot.usage()
    print("  Dovecot: " + "; ".join(f"{name} {size.allocated:,}, in file sizes {size.file_sizes:,}" for name, size in sizes.items()),
          flush=True)
    return min(size.allocated for size in sizes.values())


def modern(results: Results, _seed: int) -> None:
    texts = dict.fromkeys(re.sub(rb"\r*\n|\r", b"\r\n", pathlib.Path(mail.path).read_bytes()) for mail in read_mails())
    ours, taken = space_of_node(MODERN_ACCOUNTS, [Message(text, [number % MODERN_ACCOUNTS]) for number, text in enumerate(texts)])
    theirs = space_of_dovecot(taken, ["mdbox"])
    share, peer_share = 100 * ours / size_of(taken), 100 * theirs / size_of(taken)
    results.add("modern mail", "in use, of its size", share, "%", "Dovecot", peer_share, ours / theirs, MODERN_BAR, share <= MODERN_BAR)


def office(results: Results, seed: int) -> None:
    ours, taken = space_of_node(STAFF, list(office_mail(seed)))
    # Only sdbox links the copies of one delivery.
    theirs = space_of_dovecot(taken, ["mdbox", "sdbox"])
    results.add("office mail", "in use", ours / 1e6, "MB", "Dovecot", theirs / 1e6, ours / theirs, 1.0, ours < theirs,
                mail_bytes=size_of(taken))


def delivery_by_nodes(count: int, message: Message) -> tuple[float, int]:
    """Seconds until all have it, and the most bytes that a node has written to its volume."""
    with posthorn(RECIPIENTS, count) as nodes:
        store(server_of(nodes[0]), [Message(b"Subject: first\r\n\r\nHello\r\n", message.recipients)])
        await_packing(nodes[0])
        before = [node.call("status")["volume"]["bytes_written"] for node in nodes]
        settle_disk()
        began = time.monotonic()
        store(server_of(nodes[0]), [message])
        await_delivery(nodes[0])
        seconds = time.monotonic() - began
        if count > 1:
            settle(nodes)
        for node in nodes:
            await_packing(node)
        return seconds, max(node.call("status")["volume"]["bytes_written"] - earlier for node, earlier in zip(nodes, before))


def delivery_by_peers(message: Message, packs: bool) -> float:
    with Dovecot("sdbox", packs) as dovecot:
        postfix = Postfix()
        postfix.environment = {"TRANSPORT": f"lmtp:unix:{dovecot.lmtp}"}
        server = Server(lambda: smtplib.SMTP("127.0.0.1", postfix.port, "client.test"), dovecot.server.log_in, "bench.test")
        with postfix:
            # The first message makes the mailboxes.
            for text in (b"Subject: first\r\n\r\nHello\r\n", message.text):
                settle_disk()
                began = time.monotonic()
                store(server, [Message(text, message.recipients)])
                while postfix.left() > 0:
                    time.sleep(0.05)
                seconds = time.monotonic() - began
        if (stored := len(list(pathlib.Path(dovecot.folder, "home").rglob("u.2")))) != RECIPIENTS:
            sys.exit(f"Dovecot has {stored} copies:\n{dovecot.log()[-1000:]}")
    print(f"  Postfix + Dovecot {'with' if packs else 'without'} compression and single-instance storage: {seconds:.2f} s", flush=True)
    return seconds


def many(results: Results, seed: int) -> None:
    file = random.Random(seed).randbytes(LARGE_BYTES * 57 // 78)  # It does not compress.
    message = Message(with_part(next(made_messages())[1], attached("report.pdf", file), "=_large"), list(range(RECIPIENTS)))
    theirs = min(delivery_by_peers(message, packs) for packs in (True, False))
    for case, count in (("10 MB to 1,000", 1), ("10 MB to 1,000, three nodes", 3)):
        seconds, written = delivery_by_nodes(count, message)
        times = written / len(message.text)
        results.add(case, "written, of its size", times, "x", bar=WRITTEN_BAR, holds=times <= WRITTEN_BAR)
        results.add(case, "until all have it", seconds, "s", "Postfix + Dovecot", theirs, seconds / theirs, 1.0, seconds <= theirs)


def starts_of(packs: bool, seed: int) -> list[tuple[float, float]]:
    """Milliseconds until it is ready after kill -9, and resident MB then: with some mail, and with ten times as much."""
    dice = random.Random(seed)
    texts = [text for _, text in made_messages()]
    figures = []
    with posthorn(STAFF, packs=packs) as (node,):
        for numbers in (range(START_MAILS), range(START_MAILS, 10 * START_MAILS)):
            messages = []
            for number in numbers:
                text = texts[number % len(texts)].replace(b"Message-ID: <", f"Message-ID: <{number}.".encode(), 1)
                if number % 10 == 0:  # A chunk of its own.
                    text = with_part(text, attached("scan.pdf", dice.randbytes(30_000)), "=_scan")
                messages.append(Message(text, [number % STAFF]))
            store(server_of(node), messages)
            await_packing(node)
            node.stop()
            node.start()
            starts = []
            for _ in range(STARTS):
                node.kill()
                starts.append((1000 * node.start(), memory_bytes(node.pid) / 1e6))
            figures.append((median([took for took, _ in starts]), median([memory for _, memory in starts])))
    print(f"  {'packed' if packs else 'plain'}: " + ", then ".join(f"{took:.0f} ms and {memory:.0f} MB" for took, memory in figures),
          flush=True)
    return figures


def start(results: Results, seed: int) -> None:
    (few, lots), (plain_few, plain_lots) = starts_of(True, seed), starts_of(False, seed)
    for at, metric in enumerate(("growth of start time", "growth of memory")):
        ours, plain = lots[at] / few[at], plain_lots[at] / plain_few[at]
        results.add("ten times the mail", metric, ours, "x", "without packing", plain, ours / plain, GROWTH_BAR,
                    ours / plain <= GROWTH_BAR, STARTS)


CASES = {"modern": modern, "office": office, "many": many, "start": start}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("cases", nargs="*", metavar="CASE", help=", ".join(CASES))
    arguments = parser.parse_args()
    if unknown := set(arguments.cases) - set(CASES):
        parser.error(f"no such case: {', '.join(sorted(unknown))}")
    if why_not():
        sys.exit(why_not())
    if not has_single_instance_storage():
        print("  This Dovecot CANNOT SAVE to single-instance storage, and only compresses. Debian 12 has one that can.", flush=True)
    results = Results("space")
    for case in arguments.cases or CASES:
        if case == "modern" and not arguments.cases and not os.environ.get("DATA"):
            print("  modern: left out; DATA=FOLDER names the mail", flush=True)
        else:
            CASES[case](results, arguments.seed)


if __name__ == "__main__":
    main()
