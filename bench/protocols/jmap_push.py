#!/usr/bin/python3
"""The memory of a node while JMAP clients wait for push over TLS. docs/benchmarks.md, "JMAP push"."""

import argparse
import base64
import contextlib
import os
import resource
import smtplib
import socket
import ssl
import sys
import time
from collections.abc import Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import WORK, Results, await_zeroes, cpu_seconds, memory_bytes
from node import BenchNode, written_volume

# tools/ is on the path by node.
from cluster_nodes import CHEAP_HASH, PASSWORD

CLIENTS = 5000
MEGABYTES_BAR = 400
EVENTS = "GET /jmap/events?types=*&closeafter=no&ping=300 HTTP/1.1\r\n"
UPGRADE = ("GET /jmap/ws HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
           "Sec-WebSocket-Protocol: jmap\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n")


class PushNode(BenchNode):
    def await_welcome(self, seconds: float = 30, last: str = "public-https") -> None:
        super().await_welcome(seconds, last)


@contextlib.contextmanager
def node_with(accounts: list[str]) -> Iterator[PushNode]:
    """A new node that serves HTTPS and IMAP, for more clients than the usual limit on open files allows."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    os.makedirs(WORK, exist_ok=True)
    volume = written_volume(os.path.join(WORK, "jmap-clients.mffs"), 1 << 30)
    with contextlib.ExitStack() as stack:
        stack.callback(os.remove, volume)
        listeners = 'public.listen_tls = ["127.0.0.1:0"]\nimap.listen = ["127.0.0.1:0"]'
        node = stack.enter_context(PushNode(top=listeners, volume=volume, volume_size="1GiB"))
        node.run("user", "import", "-", stdin="".join(f"{account}:{CHEAP_HASH}\n" for account in accounts))
        yield node


def text_frame(text: bytes) -> bytes:
    """A short one, with a mask of zeroes."""
    return bytes([0x81, 0x80 | len(text), 0, 0, 0, 0]) + text


def read_until(client: ssl.SSLSocket, wanted: bytes) -> None:
    received = b""
    while wanted not in received:
        piece = client.recv(4096)
        assert piece, received
        received += piece


def connect(context: ssl.SSLContext, port: int, account: str, is_websocket: bool) -> ssl.SSLSocket:
    """Returns when every further change is pushed to it."""
    client = context.wrap_socket(socket.create_connection(("127.0.0.1", port), 60))
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    login = base64.b64encode(f"{account}:{PASSWORD}".encode()).decode()
    client.sendall(f"{UPGRADE if is_websocket else EVENTS}Host: bench.test\r\nAuthorization: Basic {login}\r\n\r\n".encode())
    read_until(client, b"HTTP/1.1 101 " if is_websocket else b"HTTP/1.1 200 ")
    if is_websocket:
        client.sendall(text_frame(b'{"@type":"WebSocketPushEnable"}') + text_frame(b'{"@type":"Request","using":[],"methodCalls":[]}'))
        read_until(client, b"methodResponses")
    return client


def answer_pings(clients: list[ssl.SSLSocket]) -> None:
    """A pong need not wait for a ping (RFC 6455 §5.5.3)."""
    for client in clients[1::2]:
        client.sendall(bytes([0x8A, 0x80, 0, 0, 0, 0]))


def measure_push(results: Results, count: int = CLIENTS) -> None:
    """Each client has an account of its own, and every second one uses WebSocket. Each gets one mail."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    accounts = [f"push{number}@bench.test" for number in range(count)]
    with node_with(accounts) as node, contextlib.ExitStack() as stack:
        await_zeroes([node.pid])
        empty = memory_bytes(node.pid)
        clients: list[ssl.SSLSocket] = []
        for number, account in enumerate(accounts):
            clients.append(stack.enter_context(connect(context, node.ports["public-https"], account, number % 2 == 1)))
            if number % 500 == 499:
                answer_pings(clients)
        waiting, cpu = memory_bytes(node.pid), cpu_seconds(node.pid)
        delays = []
        with smtplib.SMTP(node.host, node.port) as sender:
            for number, (account, client) in enumerate(zip(accounts, clients)):
                sender.sendmail("from@src.test", account, f"Subject: {number}\r\n\r\nA mail.\r\n")
                began = time.monotonic()
                read_until(client, b"EmailDelivery")
                delays.append(time.monotonic() - began)
                if number % 500 == 499:
                    answer_pings(clients)
        cpu = cpu_seconds(node.pid) - cpu
        case, megabytes = f"{count}-push-clients", max(waiting, memory_bytes(node.pid)) / 1e6
        results.add(case, "memory without them", empty / 1e6, "MB")
        results.add(case, "memory of the node", megabytes, "MB", bar=MEGABYTES_BAR, holds=megabytes <= MEGABYTES_BAR)
        results.add(case, "a mail and its push", cpu * 1000 / count, "CPU ms")
        results.add(case, "250 to push, p99", sorted(delays)[count * 99 // 100] * 1000, "ms")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clients", type=int, default=CLIENTS)
    measure_push(Results("jmap"), parser.parse_args().clients)
