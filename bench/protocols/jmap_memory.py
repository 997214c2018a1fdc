#!/usr/bin/python3
"""The memory of a node while JMAP and IMAP users use all their limits and read nothing. docs/benchmarks.md, "JMAP memory"."""

import argparse
import base64
import http.client
import imaplib
import json
import os
import re
import resource
import smtplib
import socket
import ssl
import sys
import threading
import time
from typing import Any

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import Results, memory_bytes
from jmap_push import EVENTS, UPGRADE, node_with, read_until

# tools/ is on the path by jmap_push.
from cluster_nodes import PASSWORD

USERS, LOAD_SECONDS, MEBIBYTES_BAR = 50, 15, 1024
MAIL_BUFFERS_BYTES = 128 << 20  # The default of memory.mail_buffers.
USING = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]
LARGE_MAIL = "Subject: Large\r\n\r\n" + "A line of a long log file, which a program has sent by mail.\r\n" * 100_000
LONG_ECHO = json.dumps({"using": USING, "methodCalls": [["Core/echo", {"text": "x" * 9_999_000}, "0"]]}).encode()
WIDE_ECHO = json.dumps({"using": USING, "methodCalls": [["Core/echo", {str(n): n for n in range(199_000)}, "0"]]}).encode()
HALF_UPLOAD, HALF_MESSAGE = bytes(500_000), b"\x81\xfe\xff\xff\0\0\0\0" + b" " * 60_000
IMAP_COMMANDS = [b"a FETCH 1 BODY.PEEK[1]\r\n", b"a FETCH 1 (" + b"BODY.PEEK[]<0.60000> " * 98 + b"BODYSTRUCTURE)\r\n",
                 b"a SEARCH" + (b" BODY {60000+}\r\n" + b"x" * 60_000) * 4, b"a APPEND INBOX {10000000+}\r\n" + b"x" * 500_000] * 4
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class Sender:
    """Sends what its socket takes without waiting."""

    def __init__(self, sock: socket.socket, parts: list[bytes]) -> None:
        self.sock, self.unsent = sock, [memoryview(part) for part in parts if part]
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        sock.setblocking(False)

    def send_more(self) -> None:
        try:
            while self.unsent:
                rest = self.unsent[0][self.sock.send(self.unsent[0][:16384]):]
                self.unsent[:1] = [rest] if rest else []
        except (ssl.SSLWantReadError, ssl.SSLWantWriteError):
            pass
        except OSError:  # It was told to try again.
            self.unsent = []


class Client:
    """One JMAP connection that has logged in."""

    def __init__(self, port: int, address: str) -> None:
        self.login = "Basic " + base64.b64encode(f"{address}:{PASSWORD}".encode()).decode()
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=TLS)
        self.account = self.ask("GET", "/.well-known/jmap")["primaryAccounts"][USING[1]]
        self.planned: list[bytes] = []

    def ask(self, method: str, path: str, body: bytes | None = None) -> Any:
        self.connection.request(method, path, body, {"Authorization": self.login, "Content-Type": "application/json"})
        return json.load(self.connection.getresponse())

    def body_of(self, name: str, arguments: dict[str, Any], times: int = 1) -> bytes:
        return json.dumps({"using": USING, "methodCalls": [[name, {"accountId": self.account} | arguments, "0"]] * times}).encode()

    def call(self, name: str, arguments: dict[str, Any]) -> Any:
        return self.ask("POST", "/jmap/api", self.body_of(name, arguments))["methodResponses"][0][1]

    def plan(self, start: str, body: bytes, length: int | None) -> None:
        framing = "" if length is None else f"Content-Length: {length}\r\n"
        head = f"{start}Host: bench.test\r\nAuthorization: {self.login}\r\nContent-Type: application/json\r\n{framing}\r\n"
        self.planned = [head.encode(), body]


def bodies_of(ids: list[str]) -> dict[str, Any]:
    return {"ids": ids, "properties": ["bodyValues"], "fetchTextBodyValues": True}


def plan_all_limits(port: int, address: str) -> list[Client]:
    """8 requests, 4 uploads, 32 downloads and 64 push connections. Uploads and WebSocket messages stop halfway."""
    first = Client(port, address)
    ids = first.call("Email/query", {})["ids"]
    bodies = [first.body_of("Email/get", bodies_of(ids), 10)] * 4 + [LONG_ECHO, WIDE_ECHO] * 2
    plans: list[tuple[str, bytes, int | None]] = [("POST /jmap/api HTTP/1.1\r\n", body, len(body)) for body in bodies]
    plans += [(f"POST /jmap/upload/{first.account} HTTP/1.1\r\n", HALF_UPLOAD, 10_000_000)] * 4
    plans += [(f"GET /jmap/download/{first.account}/{ids[0]}-1/log HTTP/1.1\r\n", b"", None)] * 32
    plans += [(EVENTS, b"", None), (UPGRADE, HALF_MESSAGE, None)] * 32
    clients = [first] + [Client(port, address) for _ in plans[1:]]
    for client, plan in zip(clients, plans):
        client.plan(*plan)
    return clients


def connect_all(port: int, addresses: list[str]) -> list[Sender]:
    """The node closes a connection that is silent for 30 seconds, and opening all may take longer."""
    clients: list[Client] = []
    refreshed = time.monotonic()
    for address in addresses:
        clients += plan_all_limits(port, address)
        if time.monotonic() - refreshed > 18 or address == addresses[-1]:
            refreshed = time.monotonic()
            for client in clients:
                client.connection.sock.sendall(b"OPTIONS /jmap/api HTTP/1.1\r\nHost: bench.test\r\n\r\n")
            for client in clients:
                read_until(client.connection.sock, b"\r\n\r\n")
    return [Sender(client.connection.sock, client.planned) for client in clients]


def open_inbox(port: int, address: str) -> imaplib.IMAP4:
    imap = imaplib.IMAP4("127.0.0.1", port, timeout=60)
    imap.starttls(TLS)
    imap.login(address, PASSWORD)
    imap.select()
    return imap


def keep_sending(clients: list[Sender]) -> None:
    end = time.monotonic() + LOAD_SECONDS
    while time.monotonic() < end:
        for client in clients:
            client.send_more()
        time.sleep(0.1)


def status_bytes(pid: int, name: str) -> int:
    with open(f"/proc/{pid}/status") as status:
        return int(re.findall(name + r":\s+(\d+)", status.read())[0]) << 10


def limit_memory(pid: int) -> None:
    """Allocations fail at the bar. The limit is on addresses, and the mail buffers have theirs already, so they count as full."""
    room = (MEBIBYTES_BAR << 20) - status_bytes(pid, "VmRSS") - MAIL_BUFFERS_BYTES
    resource.prlimit(pid, resource.RLIMIT_DATA, (status_bytes(pid, "VmData") + room,) * 2)


def measure_memory(results: Results, users: int = USERS) -> bool:
    """Returns whether the bar holds."""
    addresses = [f"greedy{number}@bench.test" for number in range(users)]
    with node_with(addresses + ["reader@bench.test"]) as node:
        limit_memory(node.pid)
        port = node.ports["public-https"]
        with smtplib.SMTP(node.host, node.port) as sender:
            for address in addresses:
                sender.sendmail("from@src.test", address, LARGE_MAIL.encode())
        before = memory_bytes(node.pid)
        clients = [Sender(open_inbox(node.ports["imap"], address).sock, [command]) for address in addresses for command in IMAP_COMMANDS]
        clients += connect_all(port, addresses)
        connected = memory_bytes(node.pid)
        load = threading.Thread(target=keep_sending, args=[clients])
        load.start()
        time.sleep(LOAD_SECONDS / 3)
        began = time.monotonic()
        with smtplib.SMTP(node.host, node.port) as sender:
            sender.sendmail("from@src.test", "reader@bench.test", "Subject: Meanwhile\r\n\r\nIt has arrived.\r\n")
        reader = Client(port, "reader@bench.test")
        while not (ids := reader.call("Email/query", {})["ids"]):
            time.sleep(0.1)
        assert "It has arrived." in str(reader.call("Email/get", bodies_of(ids))["list"])
        assert "It has arrived." in str(open_inbox(node.ports["imap"], "reader@bench.test").fetch("1", "BODY[]"))
        seconds = time.monotonic() - began
        load.join()
        for client in clients:
            client.sock.close()
        time.sleep(LOAD_SECONDS)
        peak = status_bytes(node.pid, "VmHWM") / 2**20
        case = f"{users}-users-at-their-limits"
        results.add(case, "memory before", before / 2**20, "MiB")
        results.add(case, "memory with idle connections", connected / 2**20, "MiB")
        results.add(case, "peak memory", peak, "MiB", bar=MEBIBYTES_BAR, holds=peak <= MEBIBYTES_BAR)
        results.add(case, "memory afterwards", memory_bytes(node.pid) / 2**20, "MiB")
        results.add(case, "another user's mail is accepted and read", seconds, "s")
    return peak <= MEBIBYTES_BAR


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--users", type=int, default=USERS)
    sys.exit(0 if measure_memory(Results("jmap"), parser.parse_args().users) else 1)
