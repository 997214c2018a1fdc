#!/usr/bin/env python3
"""What must not get slower with size: mailboxes, exports, snapshots, starts. Each row prints its value and its bar.

Cases:
  mailbox  1,000,000 mails in one mailbox: SELECT, STATUS, EXPUNGE and CLOSE, and how long others log in meanwhile
  delete   10,000 mails deleted one by one, of 10,000 and of 100,000, while another session has the mailbox selected
  search   100,000 mails: FETCH of all envelopes, SEARCH by subject (also first of all after a start) and by text (against large reads of
           the disk; without a bar also when the index has yet to tell where the mails lie), export; all without the search index
  index    the search index: a rare word in 1,000,000 mails beside Dovecot, its size (on modern mail with DATA=FOLDER), its CPU time
  documents  a rare and a common word in 10,000 attached documents, by IMAP and JMAP; the speed and the space of their extraction
  undelete one message that was expunged from 1,000,000 is found and brought back; and one of 1,000,000 deleted ones
  tenfold  what else takes long with much, at one size and at ten times that: import, COPY, aliases, the queue, parts of a mail
  start    a start without the index, 1,000,000 mails that were copied; with --against beside another program
  log      what the log writes for mail that is deleted young, and the reads of a start, by size; on simulated disks, for ten minutes
In all of them no thread that serves sessions may take more than 5 ms of the processor's time in one go.

Usage: size.py [--against PROGRAM] [--mails 1000000] [CASE ...]
"""

import argparse
import contextlib
import json
import math
import os
import re
import shutil
import smtplib
import subprocess
import sys
import threading
import time
from collections.abc import Callable

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, load, median, spread
from imap_client import ImapClient
from node import BenchNode
from search_documents import measure_document_search
from search_index import measure_search_index
import node_process  # In tools/, where node.py looks.  pylint: disable=wrong-import-order
from ports import free_port  # pylint: disable=wrong-import-order

CASES = ("log", "mailbox", "delete", "search", "index", "documents", "undelete", "tenfold", "start")
USERS = ("large", "small", "other")
KEYS = '[imap]\nlisten = ["127.0.0.1:0"]\n[auth]\nplaintext_on_loopback = true\n'
ACCOUNT = '[[account]]\naddress = "{user}@bench.test"\npassword = "secret"\n'
WORDS = "order invoice meeting report budget travel contract review holiday server".split()
SIZE = 2048
DISTINCT = 10_000  # Mails of a large mailbox that differ; the others are copies.
ROUNDS = 7
SNAPSHOTS_BAR = 1.2
TEXT_BAR = 0.7
TEXT_PAIRS = 41  # Each takes a fifth of a second, and a shared machine is slow for seconds at a time.
TENFOLD_BAR = 15  # Ten times the time, and what caches and noise add.
STEP_MAX_MS = 5  # Of the processor's time that a thread which serves sessions takes in one go.


@contextlib.contextmanager
def program(path):
    """Nodes that are started within are of this program."""
    ours = node_process.POSTHORN
    node_process.POSTHORN = path or ours
    try:
        yield
    finally:
        node_process.POSTHORN = ours


@contextlib.contextmanager
def bench_node(long_steps, keys="", **more):
    """Its steps of more than STEP_MAX_MS are added to `long_steps`; None: an older program, which does not tell."""
    log_keys = "" if long_steps is None else f"steps_over_ms = {STEP_MAX_MS}\n"
    with BenchNode(extra=KEYS + keys + "".join(ACCOUNT.format(user=user) for user in USERS), log_keys=log_keys, **more) as node:
        yield node
        if long_steps is not None:
            long_steps += steps_while_serving(node.log())


def steps_while_serving(log):
    """(ms, thread, where) of each `long_step`, but for those of starts and stops, when nobody waits."""
    steps, is_serving = [], False
    for line in log.splitlines():
        if " start total_ms=" in line or " stopping " in line:
            is_serving = " start " in line
        found = re.search(r' long_step thread=(\S+) ms=(\S+) where="?([^"]*)', line)
        if found and is_serving:
            steps.append((float(found.group(2)), found.group(1), found.group(3)))
    return steps


def names_of(where):
    """The innermost functions of a `where`."""
    found = subprocess.run(["addr2line", "-Cfsp", "-e", node_process.POSTHORN, *where.split()[:8]], capture_output=True, text=True, check=False)
    return [re.sub(r"\(.*", "", name) for name in found.stdout.splitlines()]


def tell_long_steps(results, steps):
    results.add("all of the above", f"steps over {STEP_MAX_MS} ms", len(steps), "steps", bar=0, holds=not steps)
    for milliseconds, thread, where in sorted(steps, reverse=True)[:10]:
        print(f"  {milliseconds:.1f} ms on {thread}: {' < '.join(names_of(where))}", flush=True)


def connect(node, user):
    client = ImapClient(node.ports["imap"])
    client.ask(f"LOGIN {user}@bench.test secret")
    return client


def mail(number):
    head = f"From: sender{number % 500}@src.test\nTo: user@bench.test\nSubject: {WORDS[number % 10]} {number}\nMessage-ID: <{number}@src.test>\n\n"
    line = f"{WORDS[number % 7]} {number} and the text that follows it here\n"
    return (head + line * (SIZE // len(line) + 1))[:SIZE] + "\n"


def command(node, *arguments):
    """Of the program that the node is of, for as long as it takes."""
    subprocess.run([node_process.POSTHORN, "--config", node.config, *arguments], check=True, stdout=subprocess.DEVNULL)


def write_mbox(mails: int) -> str:
    path = os.path.join(WORK, "mails.mbox")
    with open(path, "w") as file:
        for number in range(mails):
            file.write(f"From sender@src.test Thu Jan  1 00:00:00 2026\n{mail(number)}\n")
    return path


def fill(node, user, mailbox, mails, distinct=None):
    """`distinct` mails that differ, and copies of them until there are `mails`."""
    distinct = distinct or mails
    path = write_mbox(distinct)
    command(node, "import", "mbox", f"{user}@bench.test", path, "--mailbox", mailbox)
    os.remove(path)
    client = connect(node, user)
    client.ask(f"SELECT {mailbox}")
    for _ in range(mails // distinct - 1):
        client.ask(f"COPY 1:{distinct} {mailbox}")
    client.close()


def add_ms(results, case, metric, seconds, bar):
    value = median(seconds) * 1000
    results.add(case, metric, value, "ms", bar=bar, holds=value <= bar, runs=len(seconds))


class Logins:
    """Somebody else who logs in all the time."""

    def __init__(self, node):
        self.node = node
        self.seconds = []
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.thread.join()

    def run(self):
        while not self.ended.wait(0.02):
            began = time.monotonic()
            client = connect(self.node, "other")
            self.seconds.append(time.monotonic() - began)
            client.close()


def one_large_mailbox(results, arguments):
    mails = arguments.mails
    case = f"{mails}-in-one-mailbox"
    with bench_node(arguments.long_steps) as node:
        fill(node, "large", "INBOX", mails, DISTINCT)
        client = connect(node, "large")
        client.ask("SELECT INBOX")
        with Logins(node) as logins:
            times = {"SELECT": [], "STATUS": [], "EXPUNGE of one mail": [], "CLOSE": []}
            # The rounds take less than a pause between two logins.
            while len(logins.seconds) < ROUNDS and logins.thread.is_alive():
                times["SELECT"].append(client.ask("SELECT INBOX"))
                times["STATUS"].append(client.ask("STATUS INBOX (MESSAGES UNSEEN RECENT)"))
                client.ask("STORE 1000 +FLAGS.SILENT (\\Deleted)")
                times["EXPUNGE of one mail"].append(client.ask("EXPUNGE"))
                times["CLOSE"].append(client.ask("CLOSE"))
        for metric, seconds in times.items():
            add_ms(results, case, metric, seconds, 20)
        add_ms(results, case, "a login beside them", logins.seconds, 20)
        client.close()


def delete_one_by_one(node, mailbox, mails):
    """Seconds for each of 10,000 mails, deleted while another session hears of it."""
    deletes = 10_000
    fill(node, "small", mailbox, mails, DISTINCT)
    client, watcher = connect(node, "small"), connect(node, "small")
    for session in (client, watcher):
        session.ask(f"SELECT {mailbox}")
    began = time.monotonic()
    for _ in range(deletes):
        client.ask("STORE 1 +FLAGS.SILENT (\\Deleted)")
        client.ask("EXPUNGE")
        watcher.ask("NOOP")
    seconds = (time.monotonic() - began) / deletes
    client.close()
    watcher.close()
    return seconds


def deletes(results, arguments):
    with bench_node(arguments.long_steps) as node:
        small = delete_one_by_one(node, "Small", 10_000)
        large = delete_one_by_one(node, "Large", 100_000)
    ratio = large / small
    results.add("deleted-one-by-one", "of 100,000 mails", large * 1000, "ms a mail", "of 10,000 mails", small * 1000, ratio, 1.5, ratio <= 1.5)


def disk_bytes_a_second(path, size):
    """Large reads past the page cache, one after the other."""
    began = time.monotonic()
    subprocess.run(["dd", f"if={path}", "of=/dev/null", "bs=1M", f"count={size >> 20}", "iflag=direct", "status=none"], check=True)
    return size / (time.monotonic() - began)


def add_seconds(results, case, metric, value, bar):
    results.add(case, metric, value, "s", bar=bar, holds=value <= bar)


def text_search(node: BenchNode, client: ImapClient, mail_bytes: int) -> tuple[float, float]:
    """Bytes a second of a search that finds nothing, and of the disk right after it."""
    return mail_bytes / client.ask("SEARCH TEXT nowhere"), disk_bytes_a_second(node.volume, 256 << 20)


def add_text_search(results: Results, case: str, metric: str, pairs: list[tuple[float, float]], bar: float | None) -> None:
    ratios = [search / disk for search, disk in pairs]
    print(f"  {metric}: ratios {spread(ratios)}")
    results.add(case, metric, median([search for search, _ in pairs]) / 1e6, "MB/s", "1 MiB reads", median([disk for _, disk in pairs]) / 1e6,
                median(ratios), bar, None if bar is None else median(ratios) >= bar, len(pairs))


def searches(results, arguments):
    mails = 100_000
    case = f"{mails}-mails"
    mail_bytes = sum(len(text) + text.count("\n") for text in map(mail, range(mails)))  # Lines are stored with CRLF.
    with bench_node(arguments.long_steps, '[search]\nindex = "off"\n') as node:
        fill(node, "large", "INBOX", mails)
        client = connect(node, "large")
        client.ask("SELECT INBOX")
        add_seconds(results, case, "FETCH 1:* ENVELOPE", client.ask("FETCH 1:* ENVELOPE"), 3)
        add_seconds(results, case, "SEARCH SUBJECT", client.ask("SEARCH SUBJECT invoice"), 0.5)
        add_text_search(results, case, "SEARCH TEXT", [text_search(node, client, mail_bytes) for _ in range(TEXT_PAIRS)], TEXT_BAR)
        folder = os.path.join(WORK, "exported")
        shutil.rmtree(folder, ignore_errors=True)
        began = time.monotonic()
        command(node, "export", "maildir", "large@bench.test", folder)
        add_seconds(results, case, "export to a Maildir", time.monotonic() - began, 15)
        files = len(os.listdir(os.path.join(folder, "cur")))
        if files != mails:
            sys.exit(f"{files} of {mails} mails were exported")
        shutil.rmtree(folder)
        client.close()
        node.stop()
        node.start()
        client = connect(node, "large")
        client.ask("SELECT INBOX")
        add_seconds(results, case, "SEARCH SUBJECT, restarted", client.ask("SEARCH SUBJECT invoice"), 0.5)
        add_text_search(results, case, "SEARCH TEXT, restarted", [text_search(node, client, mail_bytes)], None)
        client.close()


def timed(act: Callable[[], object]) -> float:
    began = time.monotonic()
    act()
    return time.monotonic() - began


def undelete_by_subject(node: BenchNode, subject: str) -> None:
    """Both commands that an administrator needs."""
    found = node.run("undelete", "list", "large@bench.test", "--subject", subject, "--limit", "1", "--json").stdout
    command(node, "undelete", "mail", "large@bench.test", str(json.loads(found)["id"]), "--into", "INBOX")


def undeletes(results: Results, arguments: argparse.Namespace) -> None:
    case = f"{arguments.mails}-mails"
    with bench_node(arguments.long_steps, '[search]\nindex = "off"\n') as node:
        fill(node, "large", "Large", arguments.mails, DISTINCT)
        client = connect(node, "large")
        for step in ("SELECT Large", "STORE 5000 +FLAGS.SILENT (\\Deleted)", "CLOSE"):
            client.ask(step)
        add_seconds(results, case, "undelete of one of them", timed(lambda: undelete_by_subject(node, "4999")), 5)
        client.ask("DELETE Large")
        all_kept = f"has {arguments.mails - 1} deleted"
        while all_kept not in node.run("undelete", "list", "large@bench.test", "--limit", "1").stdout:
            time.sleep(0.5)
        add_seconds(results, case, "all deleted: undelete of one", timed(lambda: undelete_by_subject(node, "1234")), 5)
        add_seconds(results, case, "all deleted: undelete of an old one by its id",
                    timed(lambda: command(node, "undelete", "mail", "large@bench.test", str(arguments.mails // DISTINCT + 10))), 5)
        results.add(case, "all deleted: a search of all subjects",
                    timed(lambda: command(node, "undelete", "list", "large@bench.test", "--subject", "none has this")), "s")
        results.add(case, "all deleted: undelete of the folder",
                    timed(lambda: command(node, "undelete", "folder", "large@bench.test", "Large")), "s")
        client.close()


def time_import_and_copy(node: BenchNode, size: int) -> dict[str, float]:
    path = write_mbox(20_000 * size)
    seconds = {"import of an mbox": timed(lambda: command(node, "import", "mbox", "large@bench.test", path, "--mailbox", "INBOX"))}
    os.remove(path)
    client = connect(node, "large")
    client.ask("CREATE Copies")
    client.ask("SELECT INBOX")
    seconds["COPY of all"] = client.ask(f"COPY 1:{10_000 * size} Copies")
    client.close()
    return seconds


def time_parts(node: BenchNode, size: int) -> dict[str, float]:
    part = "--b\r\nContent-Type: text/plain\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n" + "Some words of a part=2E\r\n" * 16
    with smtplib.SMTP(node.host, node.port) as sender:
        sender.sendmail("from@src.test", ["small@bench.test"], f"Content-Type: multipart/mixed; boundary=b\r\n\r\n{part * (999 * size)}--b--\r\n")
    client = connect(node, "small")
    client.ask("SELECT INBOX")
    seconds = median([client.ask("SEARCH BODY nowhere") + client.ask("FETCH 1 BODYSTRUCTURE") for _ in range(ROUNDS)])
    client.close()
    return {"a mail of many parts": seconds}


def time_queue(node: BenchNode, size: int) -> dict[str, float]:
    for _ in range(10 * size):
        load(node.port, 1e-6, 1024, 20, True, recipient="user@far.test")
    return {"queue list": timed(lambda: command(node, "queue", "list"))}


def time_aliases(size: int) -> dict[str, float]:
    aliases, config = os.path.join(WORK, "aliases"), os.path.join(WORK, "aliases.toml")
    with open(aliases, "w") as file:
        file.writelines(f"name{number}: user{number % 1000}\n" for number in range(100_000 * size))
    with open(config, "w") as file:
        file.write(f'dev = true\nhostname = "bench.test"\n[mail]\ndomains = ["bench.test"]\nalias_files = ["{aliases}"]\n')
    check = [node_process.POSTHORN, "--config", config, "config", "check"]
    return {"config check, aliases": timed(lambda: subprocess.run(check, check=True, capture_output=True))}


def tenfold(results: Results, arguments: argparse.Namespace) -> None:
    seconds = {}
    nowhere = f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]\n'
    for size in (1, 10):
        with bench_node(arguments.long_steps, nowhere, mail='relay_domains = ["far.test"]') as node:
            seconds[size] = time_import_and_copy(node, size) | time_parts(node, size) | time_queue(node, size) | time_aliases(size)
    for metric, small in seconds[1].items():
        ratio = seconds[10][metric] / small
        results.add("ten-times-the-size", metric, seconds[10][metric], "s", "a tenth", small, ratio, TENFOLD_BAR, ratio <= TENFOLD_BAR)


def start_without_index(mails, long_steps=None):
    with bench_node(long_steps, filter_keys="") as node:  # An older program may know none of them, and judges no mail of IMAP clients.
        fill(node, "large", "INBOX", mails, DISTINCT)
        node.stop()
        shutil.rmtree(os.path.join(node.folder, "index"))
        began = time.monotonic()
        node.start(600)
        client = connect(node, "large")
        text = client.read("STATUS INBOX (MESSAGES)")
        seconds = time.monotonic() - began
        if f"MESSAGES {mails}" not in text:
            sys.exit(f"after the start: {text}")
        client.close()
        return seconds


def starts(results, arguments):
    seconds = start_without_index(arguments.mails, arguments.long_steps)
    case = f"{arguments.mails}-copied-mails"
    if not arguments.against:
        results.add(case, "start without the index", seconds, "s")
        return
    with program(arguments.against):
        before = start_without_index(arguments.mails)
    results.add(case, "start without the index", seconds, "s", os.path.basename(arguments.against), before, seconds / before, 0.5, seconds / before <= 0.5)


def told_by_test(name, test, ratio_max=math.inf):
    """The numbers of the line that a test prints: "MEASURED small large". The test may fail for a ratio over `ratio_max`, and for nothing else."""
    done = subprocess.run([os.path.join(ROOT, "build/release/src", name), f"--gtest_filter={test}"], capture_output=True, text=True, check=False, cwd=ROOT,
                          env={**os.environ, "POSTHORN_FULL_SIZE": "1"})
    found = re.search(r"^MEASURED ([\d.]+) ([\d.]+)$", done.stdout, re.MULTILINE)
    misses_only = found and float(found.group(2)) > ratio_max * float(found.group(1)) and done.stdout.count(": Failure\n") == 1
    if not found or (done.returncode != 0 and not misses_only):
        sys.exit(f"{name} {test}:\n{done.stdout[-2000:]}")
    return float(found.group(1)), float(found.group(2))


def log(results, _):
    small, large = told_by_test("store_test", "SnapshotCost.OfMailDeletedYoungDoesNotGrowWithTheAccounts", SNAPSHOTS_BAR)
    results.add("10000-accounts", "snapshots of a GB gone", large * 1000, "MB", "1,000 accounts", small * 1000, large / small, SNAPSHOTS_BAR,
                large <= SNAPSHOTS_BAR * small)
    small, large = told_by_test("mffs_test", "LargeVolume.StartsWithHardlyMoreReadsThanASmallOne")
    results.add("10-TB-volume", "reads of a start", large, "reads", "16 GiB", small, large / small, None, large <= small + 200)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", help="an older program, for the start without the index")
    parser.add_argument("--mails", type=int, default=1_000_000, help="of the large mailbox")
    parser.add_argument("cases", nargs="*", metavar="CASE", default=CASES)
    arguments = parser.parse_args()
    unknown = set(arguments.cases) - set(CASES)
    if unknown or arguments.mails % DISTINCT != 0:
        parser.error(f"the cases are {', '.join(CASES)}; --mails is a multiple of {DISTINCT}")
    os.makedirs(WORK, exist_ok=True)
    results = Results("size")
    run = {"log": log, "mailbox": one_large_mailbox, "delete": deletes, "search": searches, "tenfold": tenfold, "start": starts,
           "undelete": undeletes, "index": lambda results, arguments: measure_search_index(results, arguments.mails),
           "documents": lambda results, _: measure_document_search(results)}
    arguments.long_steps = []
    for case in arguments.cases:
        run[case](results, arguments)
    if set(arguments.cases) - {"log", "index", "documents"}:
        tell_long_steps(results, arguments.long_steps)


if __name__ == "__main__":
    main()
