"""The cases of scale.py with unthrottled disks: what would limit a cluster whose nodes each had a machine of their own."""

import concurrent.futures
import contextlib
import dataclasses
import glob
import itertools
import os
import pathlib
import random
import re
import shutil
import smtplib
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence

import real_mail
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, median, memory_bytes

sys.path[:0] = [os.path.join(ROOT, "tools/cluster"), os.path.join(ROOT, "test/e2e")]
from cluster_ledger import GONE, close, open_inbox
from cluster_nodes import ANY_PORTS, CHEAP_HASH, PASSWORD, PORTS, ClusterNode, await_fronts, form
from delayed_link import delayed_link
from fixtures.dns_server import DnsServer
from peers import Sink
from wired_nodes import ip, namespace

NETWORK = "127.78.0"
MAILS_A_SECOND = 40
BALANCE_BAR = 1.3
PACKETS_BAR = 1.2
PROCESSOR_BAR = 1.3
PROCESSOR_PAIRS = 7
FAILOVER_BAR = 5
ROUND_TRIP = 0.08
CROSSING_BAR = 2
FRIENDS = "friends.test"
FRIENDS_HOST = "198.51.100.7"  # SPF is not checked for loopback addresses.
WRITERS = 4000
FRIENDS_OF_EACH = 100  # Together half as many again as the filter keeps in memory.

NodeMaker = Callable[..., ClusterNode]


@dataclasses.dataclass(frozen=True)
class Usage:
    """In one second."""

    processor: list[float]  # Of each node.
    packets: float  # With data, between the nodes.


@contextlib.contextmanager
def site() -> Iterator[NodeMaker]:
    """Gives a function that starts the next node. No DNS question leaves the machine."""
    folder = os.path.join(WORK, "scale", "limits")
    shutil.rmtree(folder, ignore_errors=True)
    numbers = itertools.count(1)
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, folder)
        dns = stack.enter_context(DnsServer())
        dns.add(FRIENDS, "TXT", f"v=spf1 ip4:{FRIENDS_HOST} -all")

        def start_node(cluster_keys: str = "", volume_size: str = "512MiB") -> ClusterNode:
            number = next(numbers)
            node = ClusterNode(number, os.path.join(folder, str(number)), ANY_PORTS, network=NETWORK, volume_size=volume_size,
                               more=f'{cluster_keys}\n[dns]\nservers = ["{dns.server}"]\n'
                                    f'[deliver]\nroutes = ["{FRIENDS} smtp:127.0.0.1:{Sink.port}"]')
            stack.callback(lambda: node.process is None or node.kill())
            node.start()
            return node
        yield start_node


def account(number: int) -> str:
    return f"user{number}@example.test"


def import_accounts(node: ClusterNode, count: int) -> None:
    at_once = 20_000  # A command may take a minute.
    for first in range(0, count, at_once):
        numbers = range(first, min(first + at_once, count))
        node.run("user", "import", "-", stdin="".join(f"{account(number)}:{CHEAP_HASH}\n" for number in numbers))


def settle_with_fronts(nodes: Sequence[ClusterNode]) -> ClusterNode:
    home = form(nodes, seconds=1200)
    await_fronts([node for node in nodes if node is not home])
    await_zeroes([node.pid for node in nodes])
    return home


def packets_between_nodes() -> int:
    port = PORTS["cluster"]
    sockets = subprocess.run(["ss", "-tinH", f"( src {NETWORK}.0/24:{port} or dst {NETWORK}.0/24:{port} )"], capture_output=True,
                             text=True, check=True).stdout
    return sum(map(int, re.findall(r"data_segs_out:(\d+)", sockets)))


def usage_during(nodes: Sequence[ClusterNode], action: Callable[[], object]) -> Usage:
    processor, packets, began = [cpu_seconds(node.pid) for node in nodes], packets_between_nodes(), time.monotonic()
    action()
    took = time.monotonic() - began
    return Usage([(cpu_seconds(node.pid) - before) / took for node, before in zip(nodes, processor)],
                 (packets_between_nodes() - packets) / took)


def send_real_mail(nodes: Sequence[ClusterNode], mails: Sequence[bytes]) -> None:
    """To the nodes in turn and at an even rate, each over a connection of its own, with TLS."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    began = time.monotonic()

    def send(number: int) -> None:
        time.sleep(max(0, began + number / MAILS_A_SECOND - time.monotonic()))
        node = nodes[number % len(nodes)]
        with smtplib.SMTP(node.ip, node.ports["smtp"], "mx.sender.test", 60) as client:
            client.starttls(context=tls)
            client.sendmail("from@sender.test", account(number % 1000), mails[number])

    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(send, range(len(mails))))
    if time.monotonic() - began > len(mails) / MAILS_A_SECOND + 1:
        sys.exit(f"this machine is too busy for {MAILS_A_SECOND} mails a second at {len(nodes)} nodes")


def read_real_mail(count: int) -> list[bytes]:
    folder, _ = real_mail.prepare()
    paths = random.Random(1).choices(sorted(glob.glob(f"{folder}/*/*")), k=count)
    return [re.sub(rb"\r*\n|\r", b"\r\n", pathlib.Path(path).read_bytes()) for path in paths]


def microseconds_a_mail(nodes: Sequence[ClusterNode], mails: Sequence[bytes]) -> float:
    idle = usage_during(nodes, lambda: time.sleep(3))
    busy = usage_during(nodes, lambda: send_real_mail(nodes, mails))
    return 1e6 * (sum(busy.processor) - sum(idle.processor)) / MAILS_A_SECOND


def compare_with_four(results: Results, sixteen: Sequence[ClusterNode], start_node: NodeMaker) -> None:
    """The two clusters get the same mails in turns, because the speed of a virtual machine drifts by more than the bar allows."""
    share = 6 * MAILS_A_SECOND
    mails = read_real_mail((1 + PROCESSOR_PAIRS) * share)
    four = [start_node() for _ in range(4)]
    import_accounts(settle_with_fronts(four), 1000)
    send_real_mail(four, mails[:share])
    pairs = [[microseconds_a_mail(nodes, mails[first:first + share]) for nodes in (sixteen, four)]
             for first in range(share, len(mails), share)]
    ratio = median([large / small for large, small in pairs])
    results.add("16 nodes", "us a mail", median([large for large, _ in pairs]), "", "4 nodes", median([small for _, small in pairs]),
                ratio, PROCESSOR_BAR, ratio <= PROCESSOR_BAR, runs=PROCESSOR_PAIRS)


def balance(results: Results, seconds: float) -> None:
    mails = read_real_mail(round(MAILS_A_SECOND * seconds))
    packets: dict[int, float] = {}
    with site() as start_node:
        nodes = [start_node()]
        import_accounts(nodes[0], 1000)
        for count in (3, 4, 8, 16):
            nodes += [start_node() for _ in range(count - len(nodes))]
            home = settle_with_fronts(nodes)
            send_real_mail(nodes, mails[:4 * MAILS_A_SECOND])  # Each node's first mails cost more.
            time.sleep(3)  # Until the groups sleep.
            idle = usage_during(nodes, lambda: time.sleep(seconds / 2))
            busy = usage_during(nodes, lambda: send_real_mail(nodes, mails))
            case, mean = f"{count} nodes", sum(busy.processor) / count
            ratio = max(busy.processor) / mean
            results.add(case, "busiest node", 100 * max(busy.processor), "% core", "mean node", 100 * mean, ratio, BALANCE_BAR,
                        ratio <= BALANCE_BAR)
            for_mail = [under_load - at_rest for under_load, at_rest in zip(busy.processor, idle.processor)]
            packets[count] = (busy.packets - idle.packets) / MAILS_A_SECOND
            results.add(case, "idle node", 100 * sum(idle.processor) / count, "% core")
            results.add(case, "a mail at coordinator", 1e6 * for_mail[nodes.index(home)] / MAILS_A_SECOND, "us", "mean node",
                        1e6 * sum(for_mail) / MAILS_A_SECOND / count)
            results.add(case, "packets a mail", packets[count], "")
        ratio = packets[16] / packets[8]
        results.add("16 nodes", "packets a mail", packets[16], "", "8 nodes", packets[8], ratio, PACKETS_BAR, ratio <= PACKETS_BAR)
        compare_with_four(results, nodes, start_node)


def seconds_of(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def distance(results: Results) -> None:
    """Two nodes are together, and the clients are at a third one far away."""
    large = b"Subject: large\r\n\r\n" + (b"x" * 998 + b"\r\n") * 10_000
    with delayed_link(f"{NETWORK}.3", PORTS["cluster"], ROUND_TRIP) as address, site() as start_node:
        nodes = [start_node('zone = "near"'), start_node('zone = "near"'), far := start_node(f'zone = "far"\naddresses = ["{address}"]')]
        home = settle_with_fronts(nodes)
        while home.call("cluster.status")["nodes"][2].get("leads", 0) > 0:
            time.sleep(0.2)
        with smtplib.SMTP(far.ip, far.ports["smtp"], "client.test", 60) as client:
            took = median([seconds_of(lambda: client.sendmail("from@sender.test", "bob@example.test", large)) for _ in range(5)])
        results.add("80 ms away", "10 MB until the 250", took, "s", bar=CROSSING_BAR, holds=took <= CROSSING_BAR)
        reader, _ = open_inbox(far, "bob@example.test")
        took = median([seconds_of(lambda: reader.fetch("1", "(FLAGS BODY.PEEK[HEADER])")) for _ in range(41)])
        bar = 1.9 * ROUND_TRIP  # Fewer than two round trips.
        results.add("80 ms away", "FETCH", 1000 * took, "ms", bar=1000 * bar, holds=took < bar)
        close(reader)


def deliver_by_retrying(node: ClusterNode, address: str) -> None:
    while True:
        with contextlib.suppress(*GONE), smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", 60) as client:
            client.sendmail("from@sender.test", address, b"Subject: hello\r\n\r\nHello.\r\n")
            close(open_inbox(node, address)[0])
            return
        time.sleep(0.05)


def write_to_friends(node: ClusterNode, number: int) -> None:
    with smtplib.SMTP(node.ip, node.ports["submission"], "client.test", 60) as client:
        client.login(account(number), PASSWORD)
        friends = [f"friend{number}-{one}@{FRIENDS}" for one in range(FRIENDS_OF_EACH)]
        text = f"From: {account(number)}\r\nSubject: We have moved\r\n\r\nCome and see us.\r\n"
        for first in range(0, len(friends), 25):  # A mail to more than 30 makes no correspondents.
            client.sendmail(account(number), friends[first:first + 25], text)


def reply_as_friend(node: ClusterNode, number: int) -> None:
    friend = f"friend{number}-{number % FRIENDS_OF_EACH}@{FRIENDS}"
    with smtplib.SMTP(node.ip, node.ports["smtp"], f"mx.{FRIENDS}", 60, (FRIENDS_HOST, 0)) as client:
        client.sendmail(friend, account(number), f"From: {friend}\r\nSubject: Re: We have moved\r\n\r\nGladly.\r\n")


def at_nodes_in_turn(action: Callable[[ClusterNode, int], None], nodes: Sequence[ClusterNode], numbers: Sequence[int]) -> None:
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(action, itertools.cycle(nodes), numbers))


def count_known_correspondents(nodes: Sequence[ClusterNode]) -> int:
    return sum(len(re.findall(r"mail_judged .*\bcorrespondent=", node.log())) for node in nodes)


@contextlib.contextmanager
def network_with_friends() -> Iterator[None]:
    with namespace():
        ip("link", "set", "lo", "up")
        ip("address", "add", f"{FRIENDS_HOST}/32", "dev", "lo")
        with Sink():
            yield


def million(results: Results, accounts: int = 1_000_000) -> None:
    """A failover is over when each of 32 accounts has got a mail, and has opened its INBOX.

    Before the failovers some accounts write to friends. Afterwards one friend of each replies, at another node.
    """
    with network_with_friends(), site() as start_node:
        nodes = [start_node(volume_size="2GiB") for _ in range(5)]
        home = settle_with_fronts(nodes)
        results.add("1,000,000 accounts", "import", seconds_of(lambda: import_accounts(home, accounts)), "s")
        chance = random.Random(1)
        writers = chance.sample(range(accounts), WRITERS)
        at_nodes_in_turn(write_to_friends, nodes, writers)
        time.sleep(2)  # A crash may lose the correspondents of the last second.
        for role in ("another node", "the coordinator"):
            home = settle_with_fronts(nodes)
            victim = home if role == "the coordinator" else next(node for node in nodes if node is not home)
            doors = itertools.cycle(node for node in nodes if node is not victim)
            addresses = [account(chance.randrange(accounts)) for _ in range(32)]
            with concurrent.futures.ThreadPoolExecutor(32) as pool:
                took = seconds_of(lambda: (victim.kill(), list(pool.map(deliver_by_retrying, doors, addresses))))
            results.add("1,000,000 accounts", f"kill {role}", took, "s", bar=FAILOVER_BAR, holds=took <= FAILOVER_BAR)
            victim.start(120)
        settle_with_fronts(nodes)
        at_nodes_in_turn(reply_as_friend, [*nodes[1:], nodes[0]], writers)
        results.add("1,000,000 accounts", "memory of a node", max(memory_bytes(node.pid) for node in nodes) / 1e6, "MB")
        for node in nodes:
            node.stop()  # Its log is complete then.
        forgotten = WRITERS - count_known_correspondents(nodes)
        results.add("1,000,000 accounts", "correspondents forgotten", forgotten, "", bar=0, holds=forgotten == 0)
