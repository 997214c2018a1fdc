#!/usr/bin/env python3
"""Many accounts: the time of an import, and what a login, a delivery and a page of `user list` cost with few and with many accounts.
The same for aliases in a cluster of three, and what a cached LDAP lookup adds to a delivery. The two sides of a ratio take turns.
"names" measures the search by name among 100,000 accounts, and "lists" one mail to all staff.

Usage: accounts.py [--count 1000000] [accounts] [names] [aliases] [directory] [lists] [files]
"""

import argparse
import concurrent.futures
import contextlib
import functools
import imaplib
import os
import random
import smtplib
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ACCOUNTS, ROOT, WORK, Results, await_zeroes, cpu_seconds, load, median, memory_bytes

sys.path[:0] = [os.path.join(ROOT, "tools/cluster"), os.path.join(ROOT, "test/e2e")]
# pylint: disable=wrong-import-position
from fixtures.directory_case import table
from fixtures.ldap_server import DOMAIN, LdapServer, group, person
from node import FILTER_OFF, BenchNode

from cluster_nodes import CHEAP_HASH, PASSWORD, ClusterNode, await_fronts, form

FEW = 1000
IMPORTED, IMPORT_BAR_SECONDS = 100_000, 60
MANY_BAR, DIRECTORY_BAR = 2.0, 1.05
SAMPLES = 300
SEARCH_BAR_MS = 100
GIVEN_NAMES = ("Ann", "Jürgen", "Søren", "María José", "Łukasz", "Priya", "Chloé", "Omar", "伟", "Nguyễn")
SYLLABLES = ("an", "ber", "cö", "del", "fi", "gar", "hu", "ka", "lé", "mül", "no", "pe", "ri", "son", "ta", "vic", "张", "李")
PAIRS = 16
MAIL = "Subject: hello\r\n\r\n" + "A line of a mail, of about the usual length for one.\r\n" * 75

Action = Callable[[ClusterNode, str], object]


def address(number: int) -> str:
    return f"user{number:07}@example.test"


@contextlib.contextmanager
def site(network: str, node_count: int = 1, more: str = "") -> Iterator[ClusterNode]:
    """A node, or one of a cluster that is not its coordinator."""
    with tempfile.TemporaryDirectory(dir=WORK) as folder, contextlib.ExitStack() as running:
        nodes = [ClusterNode(number, os.path.join(folder, str(number)), volume_size="2GiB", network=network, more=FILTER_OFF + more)
                 for number in range(1, node_count + 1)]
        for node in nodes:
            node.start()
            running.callback(node.kill)
        await_zeroes([node.pid for node in nodes])
        if node_count > 1:
            nodes.remove(form(nodes))
            await_fronts(nodes)
        yield nodes[-1]


def seconds_to_import(node: ClusterNode, kind: str, numbers: range) -> float:
    path = os.path.join(node.folder, "import")
    with open(path, "w", encoding="ascii") as file:
        file.writelines(address(number) + (f":{CHEAP_HASH}\n" if kind == "user" else " bob@example.test\n") for number in numbers)
    began = time.monotonic()
    subprocess.run([*node.program, "--config", node.config, kind, "import", path], stdout=subprocess.DEVNULL, check=True)
    return time.monotonic() - began


def log_in(node: ClusterNode, account: str) -> None:
    with imaplib.IMAP4(node.ip, node.ports["imap"]) as client:
        client.login(account, PASSWORD)
        client.select()


def deliver(node: ClusterNode, recipient: str) -> None:
    with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", 600) as client:
        client.sendmail("from@src.test", [recipient], MAIL)


def compare(results: Results, case: str, sizes: dict[ClusterNode, int], actions: dict[str, Action]) -> None:
    """`sizes` has the node with few addresses first. Each action is for the same sample of addresses."""
    samples = {node: random.Random(1).sample(range(size - 100), SAMPLES) for node, size in sizes.items()}
    for name, action in actions.items():
        times: dict[ClusterNode, list[float]] = {node: [] for node in sizes}
        for turn in range(SAMPLES):
            for node, numbers in samples.items():
                began = time.perf_counter()
                action(node, address(numbers[turn]))
                times[node].append(1000 * (time.perf_counter() - began))
        few, many = map(median, times.values())
        results.add(case, name, many, "ms", f"with {FEW:,}", few, many / few, MANY_BAR, many / few <= MANY_BAR, SAMPLES)


def measure_accounts(results: Results, count: int) -> None:
    case = f"{count}-accounts"
    with site("127.0.61") as few, site("127.0.62") as many:
        seconds_to_import(few, "user", range(FEW))
        first = seconds_to_import(many, "user", range(IMPORTED))
        results.add(f"{IMPORTED}-accounts", "import", first, "s", bar=IMPORT_BAR_SECONDS, holds=first <= IMPORT_BAR_SECONDS)
        results.add(case, "import", first + seconds_to_import(many, "user", range(IMPORTED, count)), "s")
        compare(results, case, {few: FEW, many: count},
                {"delivery": deliver, "first login": log_in, "later login": log_in,
                 "page of 100": lambda node, after: node.call("user.list", after=after, limit=100)})
        results.add(case, "resident", memory_bytes(many.pid) / 1e6, "MB", f"with {FEW:,}", memory_bytes(few.pid) / 1e6)


def measure_names(results: Results, _count: int) -> None:
    """Each search asks for a page of 50 and the number of all matches, as the console does."""
    case = f"{IMPORTED}-names"
    chance = random.Random(1)
    names = [f"{chance.choice(GIVEN_NAMES)} {''.join(chance.choices(SYLLABLES, k=3)).title()}" for _ in range(IMPORTED)]
    with site("127.0.61") as node:
        rows = "".join(f"{address(number)},{name},{CHEAP_HASH}\n" for number, name in enumerate(names))
        subprocess.run([*node.program, "--config", node.config, "user", "import", "-"], input="address,name,password_hash\n" + rows,
                       encoding="utf-8", stdout=subprocess.DEVNULL, check=True)
        resident, began = memory_bytes(node.pid), time.monotonic()
        # It fails while the index is still being built.
        while node.run("user", "list", "--search", "nobody", check=False).returncode != 0:
            assert time.monotonic() - began < 600, "the index was not built"
        results.add(case, "first search", time.monotonic() - began, "s")
        results.add(case, "index", (memory_bytes(node.pid) - resident) / 1e6, "MB")
        kinds: dict[str, Callable[[str], str]] = {"whole name": str.lower, "family name": lambda name: name.split()[-1],
                                                  "given name": lambda name: name.split()[0], "one letter": lambda _: "e"}
        for kind, words_of in kinds.items():
            times = []
            for name in chance.sample(names, SAMPLES):
                began = time.perf_counter()
                assert node.call("user.search", search=words_of(name), limit=50)["total"] > 0, name
                times.append(1000 * (time.perf_counter() - began))
            slow = sorted(times)[SAMPLES * 99 // 100]
            results.add(case, f"{kind}, p99", slow, "ms", "median", median(times), bar=SEARCH_BAR_MS, holds=slow <= SEARCH_BAR_MS)


def measure_aliases(results: Results, count: int) -> None:
    case = f"{count}-aliases-cluster"
    with site("127.0.61", 3) as few, site("127.0.62", 3) as many:
        seconds_to_import(few, "alias", range(FEW))
        results.add(case, "import", seconds_to_import(many, "alias", range(count)), "s")
        compare(results, case, {few: FEW, many: count},
                {"delivery": deliver, "change": lambda node, alias: node.call("alias.add", address=alias, targets=["alice@example.test"])})


def cost_of_delivery(node: BenchNode, domain: str) -> tuple[float, float]:
    """Microseconds for each mail: of the node's CPU time, and of the clock."""
    before = cpu_seconds(node.pid)
    mails, seconds = load(node.port, 1, 4096, 20, True, recipient=f"user@{domain}")
    return 1e6 * (cpu_seconds(node.pid) - before) / mails, 1e6 * seconds / mails


def measure_directory(results: Results, _count: int) -> None:
    with LdapServer(logs_operations=False) as ldap:
        ldap.add(*(person(f"{number}user") for number in range(ACCOUNTS + 1)))
        with BenchNode(extra=table("[[directory]]", ldap.settings())) as node:
            node.run("domain", "add", DOMAIN)
            cost = functools.partial(cost_of_delivery, node)
            # The domains take turns at going first. The first pair creates the accounts and fills the cache.
            pairs = [{domain: cost(domain) for domain in ("bench.test", DOMAIN)[::1 if turn % 2 else -1]} for turn in range(PAIRS + 1)][1:]
    for at, metric in enumerate(("CPU", "time")):
        ratio = median([pair[DOMAIN][at] / pair["bench.test"][at] for pair in pairs])
        ours, local = (median([pair[domain][at] for pair in pairs]) for domain in (DOMAIN, "bench.test"))
        results.add("delivery-with-ldap", metric, ours, "us a mail", "local account", local, ratio, DIRECTORY_BAR,
                    ratio <= DIRECTORY_BAR, PAIRS)


def measure_mail_to_list(results: Results, case: str, node: ClusterNode, recipient: str) -> None:
    """Meanwhile another client sends mail to one account, 20 times a second."""
    def send_and_await() -> tuple[float, float]:
        deliver(node, recipient)
        accepted = time.monotonic()
        while node.call("queue.list", limit=1)["mails"]:
            time.sleep(0.05)
        return accepted - began, time.monotonic() - began

    resident, cpu, began = [memory_bytes(node.pid)], cpu_seconds(node.pid), time.monotonic()
    others: list[float] = []
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        sent = pool.submit(send_and_await)
        while not concurrent.futures.wait([sent], 0.05).done or not others:
            before = time.monotonic()
            deliver(node, "bob@example.test")
            others.append(1000 * (time.monotonic() - before))
            resident.append(memory_bytes(node.pid))
    for metric, value, unit in (("accepted", sent.result()[0], "s"), ("delivered", sent.result()[1], "s"),
                                ("CPU", cpu_seconds(node.pid) - cpu, "s"), ("more memory", (max(resident) - resident[0]) / 1e6, "MB")):
        results.add(case, metric, value, unit)
    results.add(case, "slowest other mail", max(others), "ms", "median", median(others))


def measure_lists(results: Results, _count: int) -> None:
    for size in (FEW, 10 * FEW):
        with LdapServer(logs_operations=False) as ldap, site("127.0.61", more=table("[[directory]]", ldap.settings())) as node:
            ldap.load_users(size)
            ldap.add(group("all", (f"user{number}" for number in range(size))))
            node.run("domain", "add", DOMAIN)
            measure_mail_to_list(results, f"group-of-{size}-first", node, f"all@{DOMAIN}")
            node.run("reload")  # It empties the cache.
            measure_mail_to_list(results, f"group-of-{size}", node, f"all@{DOMAIN}")
        with site("127.0.61") as node:
            seconds_to_import(node, "user", range(size))
            node.run("list", "add", "all@example.test", "@example.test")
            measure_mail_to_list(results, f"list-of-{size}", node, "all@example.test")


def measure_files(results: Results, count: int) -> None:
    """The CPU time and the peak memory of the command's dry run, for a hundredth of `count` entries and for a tenth."""
    forms = {"csv": ("user", "Block credential,Proxy addresses,User principal name\n", "False,SMTP:{0}+smtp:x{0},{0}\n"),
             "passwd": ("user", "", "{0}:{1}::::::userdb_quota_rule=*:storage=2G\n"),
             "yaml": ("user", "user:\n", "  - email: {0}\n    password: {1}\n    quota_bytes: 5000000000\n"),
             "virtual": ("alias", "", "{0} bob@example.test, {0}\n")}
    with site("127.0.61") as node:
        path = os.path.join(node.folder, "import")
        for form_name, (kind, header, entry) in forms.items():
            for size in (count // 100, count // 10):
                with open(path, "w", encoding="ascii") as file:
                    file.write(header + "".join(entry.format(address(number), CHEAP_HASH) for number in range(size)))
                before = cpu_seconds(node.pid)
                done = subprocess.run(["/usr/bin/time", "--format=%U %S %M", *node.program, "--config", node.config, kind, "import", path,
                                       "--dry-run"], capture_output=True, text=True, check=True)
                user, system, peak_kib = map(float, done.stderr.split()[-3:])
                results.add(f"{form_name}-{size}", "CPU of the command", user + system, "s", "node", cpu_seconds(node.pid) - before)
                results.add(f"{form_name}-{size}", "memory of the command", peak_kib / 1024, "MiB")


def main() -> None:
    cases = {"accounts": measure_accounts, "names": measure_names, "aliases": measure_aliases, "directory": measure_directory,
             "lists": measure_lists, "files": measure_files}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=1_000_000)
    parser.add_argument("cases", nargs="*", default=list(cases))
    arguments = parser.parse_args()
    os.makedirs(WORK, exist_ok=True)
    results = Results("accounts")
    for case in arguments.cases:
        cases[case](results, arguments.count)


if __name__ == "__main__":
    main()
