"""Nodes of a cluster with networks of their own, whose cables can be pulled. Needs root, and `ip` of iproute2."""

import contextlib
import ctypes
import os
import subprocess
from collections.abc import Iterator

from cluster_nodes import ClusterNode

NETWORK = "10.77.0"
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


def ip(*words: str) -> None:
    subprocess.run(["ip", *words], check=True)


@contextlib.contextmanager
def namespace(descriptor: int | None = None) -> Iterator[int]:
    """This thread, and what it starts, is in that network namespace, or in a new one. Gives the one that it left."""
    before = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
    try:
        if (LIBC.unshare(CLONE_NEWNET) if descriptor is None else LIBC.setns(descriptor, CLONE_NEWNET)) != 0:
            raise PermissionError(ctypes.get_errno(), "no network namespace can be entered")
        yield before
    finally:
        LIBC.setns(before, CLONE_NEWNET)
        os.close(before)


@contextlib.contextmanager
def bridge() -> Iterator[None]:
    """Meanwhile this thread, and those that it starts, reach wired nodes and nothing else."""
    with namespace():
        ip("link", "add", "bridge0", "address", "02:00:00:00:00:fe", "type", "bridge")
        ip("address", "add", f"{NETWORK}.254/24", "dev", "bridge0")
        ip("link", "set", "bridge0", "up")
        yield


class WiredNode(ClusterNode):
    """A node with a network of its own, and a cable to a bridge."""

    own: int | None = None

    def _wire(self) -> None:
        with namespace() as outer:
            self.own = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
            ip("link", "add", "cable", "type", "veth", "peer", "name", f"to{self.number}",
               "netns", f"/proc/{os.getpid()}/fd/{outer}")
            ip("address", "add", f"{self.ip}/24", "dev", "cable")
            for device in ("lo", "cable"):
                ip("link", "set", device, "up")
        self.plug(True)

    def plug(self, is_in: bool) -> None:
        """Neither end is told: packets just get lost."""
        ip("link", "set", f"to{self.number}", "up", *(["master", "bridge0"] if is_in else ["nomaster"]))

    def cut_link_to(self, other: ClusterNode, is_cut: bool = True) -> None:
        """Packets from here to that node get lost, and no others: they go to a hardware address that nobody has."""
        with namespace(self.own):
            ip("neighbour", *(["replace", other.ip, "lladdr", "02:00:00:00:00:00"] if is_cut else ["delete", other.ip]), "dev", "cable")

    def start(self, seconds: float = 30) -> float:
        if self.own is None:
            self._wire()
        with namespace(self.own):
            return float(super().start(seconds))
