"""Nodes of one cluster on this machine, each with an address of its own: for `make cluster`, tests and benchmarks."""

import json
import os
import sys
import time
import urllib.request
from collections.abc import Sequence
from typing import Any

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from mffs_read.wire import crc32c
from node_process import NodeProcess

CONFIG = """
dev = true
hostname = "node{number}.example.test"
data_folder = "{folder}"
[volume]
size = "{volume_size}"
size_max = 0
{volume}
[mail]
domains = ["example.test"]
postmaster = "alice@example.test"
{mail}
[smtp]
listen = ["{ip}:{smtp}"]
[submission]
listen = ["{ip}:{submission}"]
[pop3]
listen = ["{ip}:{pop3}"]
[imap]
listen = ["{ip}:{imap}"]
[http]
listen = ["{ip}:{http}"]
[auth]
plaintext_on_loopback = true
[cluster]
listen = ["{ip}:{cluster}"]
{more}
"""

# Only the first node begins with mail: one that has some cannot join.
ACCOUNTS = """
[[account]]
address = "alice@example.test"
password = "posthorn"
[[account]]
address = "bob@example.test"
password = "posthorn"
"""

PORTS = {"smtp": 2525, "submission": 2587, "pop3": 2110, "imap": 2143, "http": 2080, "cluster": 7770}
ANY_PORTS = {name: 0 for name in PORTS if name != "cluster"}

DEFAULT_PARTITIONS = 256

PASSWORD = "posthorn"
CHEAP_HASH = "$5$rounds=1000$bench$wXSfZXKBZvtmBjnIYOy.7qkHoPhRhIWYdeJbEP4rMJ1"  # Of that.

# The arguments of policy.set for the policy that a site with [[account]] gets by itself.
UNRESTRICTED_POLICY = {"second_factor": "nobody", "password_length": "none", "guessable_passwords": "allowed", "notices": "off",
                       "forwarding": "allowed", "from_check": "off"}

Json = dict[str, Any]


def partition_of(account: str, count: int = DEFAULT_PARTITIONS) -> int:
    slot: int = crc32c(account.encode()) >> 16
    return slot * count >> 16


class ClusterNode(NodeProcess):
    """One of them, at the address `network`.`number`.

    `ports`: other ones than those of PORTS. `volume`, `mail`: more keys of those tables. `more`: of [cluster], then other
    tables.
    """

    def __init__(self, number: int, folder: str, ports: dict[str, int] | None = None, *, volume_size: str = "1GiB",
                 network: str = "127.0.0", volume: str = "", mail: str = "", more: str = "") -> None:
        os.makedirs(folder, exist_ok=True)
        self.number = number
        self.ip = f"{network}.{number}"
        chosen = {**PORTS, **(ports or {})}
        self.cluster_address = f"{self.ip}:{chosen['cluster']}"
        text = CONFIG.format(number=number, folder=folder, ip=self.ip, volume_size=volume_size, volume=volume,
                             mail=mail, more=more, **chosen)
        super().__init__(folder, text + (ACCOUNTS if number == 1 else ""))

    def ask(self, *command: str) -> Json:
        """The answer of `posthorn cluster COMMAND`. Raises CalledProcessError."""
        answer: Json = json.loads(self.run("cluster", *command, "--json").stdout)
        return answer

    def add_accounts(self, accounts: Sequence[str]) -> None:
        """With PASSWORD, under a hash that costs next to nothing."""
        for account in accounts:
            self.call("user.restore", address=account, password_hash=CHEAP_HASH)

    def copies_of(self, account: str) -> list[int]:
        """The numbers of the nodes that the user map names for its partition."""
        rows = [row for row in self.call("cluster.map")["partitions"] if row["kind"] == "mailboxes"]
        partition = partition_of(account, rows[-1]["last"] + 1)
        copies: list[int] = next(row["copies"] for row in rows if row["first"] <= partition <= row["last"])
        return copies

    def is_member(self) -> bool:
        return os.path.exists(os.path.join(self.folder, "cluster-memory"))

    def is_front(self) -> bool:
        """Whether it runs sessions of SMTP itself, though another node serves."""
        with urllib.request.urlopen(f"http://{self.ip}:{self.ports['http']}/metrics") as page:
            return b"posthorn_cluster_front 1\n" in page.read()

    def join(self, other: "ClusterNode") -> None:
        self.call("cluster.join", address=other.cluster_address, token=other.call("cluster.token")["token"])


def map_voters(status: Json) -> list[int]:
    """The numbers of the nodes that vote about the user map; none while nobody leads it, or while they change."""
    is_settled = status["map_leader"] and not status["map_changes_members"]
    return [row["node"] for row in status["nodes"] if row["map"] == "votes"] if is_settled else []


def settled_server(nodes: Sequence[ClusterNode]) -> ClusterNode | None:
    """The node that serves clients, if all of `nodes` name it, have all that they should, and those vote who should. Else None."""
    statuses = []
    for node in nodes:
        statuses.append(status := node.call("cluster.status"))
        if status["partitions"]["settled"] < status["partitions"]["all"]:
            return None
    by_number = {status["node"]: node for status, node in zip(statuses, nodes)}
    homes = {status["serves_clients"] for status in statuses}
    for status in statuses:
        every = status["partitions"]["all"]
        has_all = {row["node"] for row in status["nodes"] if row.get("copies") == row.get("should_have", every)}
        if not has_all.issuperset(by_number) or len(map_voters(status)) < (3 if len(nodes) >= 3 else 1):
            return None
    return by_number.get(homes.pop()) if len(homes) == 1 else None


def settle(nodes: Sequence[ClusterNode], seconds: float = 120) -> ClusterNode:
    """Waits for settled_server()."""
    end = time.monotonic() + seconds
    while (home := settled_server(nodes)) is None:
        if time.monotonic() > end:
            raise AssertionError(f"no cluster within {seconds} s:\n{nodes[0].run('cluster', 'status').stdout}")
        time.sleep(0.2)
    return home


def await_fronts(nodes: Sequence[ClusterNode], seconds: float = 120) -> None:
    """Waits until all of them are fronts."""
    end = time.monotonic() + seconds
    while others := [node.number for node in nodes if not node.is_front()]:
        if time.monotonic() > end:
            raise AssertionError(f"the nodes {others} are no fronts after {seconds} s")
        time.sleep(0.05)


def form(nodes: Sequence[ClusterNode], seconds: float = 120) -> ClusterNode:
    """Makes running nodes one cluster, those that are not yet in it. Returns the one that serves, as settle()."""
    first, *others = nodes
    if not first.is_member():
        first.ask("init")
    for node in others:
        if not node.is_member():
            node.join(first)
    return settle(nodes, seconds)
