#!/usr/bin/python3
"""What listing and opening real mail by JMAP cost a node and Cyrus in CPU time. docs/benchmarks.md, "JMAP on real mail".

It needs root, and DATA=FOLDER with *.eml files, of which it takes up to 100 of each sub-folder.
"""

import contextlib
import imaplib
import os
import pathlib
import socket
import sys
import tempfile

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds
from jmap import CYRUS_BAR, KEYS, LOGIN, PASSWORD, PublicNode, await_search_index, require_cyrus
from jmap_requests import LIST_PROPERTIES, PAGE, JmapServer, Json
from node import written_volume

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures import cyrus_server  # pylint: disable=wrong-import-position

IMAP_KEYS = '[imap]\nlisten = ["127.0.0.1:0"]\n'
LIST: Json = {"properties": LIST_PROPERTIES}
OPEN: Json = {"fetchHTMLBodyValues": True}
# After a start of the node, the first list reads whole messages, the second their list fields, and the third nothing.
CASES = [("list 50, first time", PAGE, LIST), ("list 50, second time", PAGE, LIST), ("list 50, third time", PAGE, LIST), ("open", 1, OPEN)]


def append_all(port: int, login: tuple[str, str], messages: list[bytes]) -> None:
    with imaplib.IMAP4("127.0.0.1", port) as client:
        client.socket().setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # imaplib sends a literal's CRLF apart.
        client.login(*login)
        for message in messages:
            client.append("INBOX", "", '"01-Jan-2026 00:00:00 +0000"', message)


def milliseconds_of(server: JmapServer, ids: list[str], count: int, arguments: Json) -> float:
    batches = [ids[first:first + count] for first in range(0, len(ids) - count + 1, count)]
    before = server.cpu_seconds()
    for batch in batches:
        server.check(len(server.run(("Email/get", {"ids": batch, **arguments}))[0]["list"]) == count, "the number of Emails")
    return float(server.cpu_seconds() - before) * 1000 / len(batches)


def main() -> None:
    if not os.environ.get("DATA"):
        print("skipped: DATA names no folder of mail")
        return
    require_cyrus()
    messages = list(cyrus_server.real_mail(pathlib.Path(os.environ["DATA"]), 100).values())
    os.makedirs(WORK, exist_ok=True)
    with contextlib.ExitStack() as stack:
        volume = written_volume(os.path.join(WORK, "jmap.mffs"), 1 << 30)
        stack.callback(os.remove, volume)
        node = stack.enter_context(PublicNode(extra=KEYS + IMAP_KEYS, volume=volume, volume_size="1GiB"))
        # Cyrus reads from the page cache anyway, and stores the mail much faster there.
        cyrus = stack.enter_context(cyrus_server.CyrusServer(stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm"))))
        their_login = (cyrus_server.LOGIN, cyrus_server.PASSWORD)
        append_all(node.ports["imap"], (LOGIN, PASSWORD), messages)
        JmapServer("the node", node.ports["public-http"], (LOGIN, PASSWORD), lambda: 0).read_mailboxes()
        append_all(cyrus.imap_port, their_login, messages)
        await_search_index(node)
        node.stop()
        node.start()
        await_zeroes([node.pid])
        await_search_index(node)
        servers = [JmapServer("the node", node.ports["public-http"], (LOGIN, PASSWORD), lambda: cpu_seconds(node.pid)),
                   JmapServer("Cyrus", cyrus.http_port, their_login, lambda: sum(map(cpu_seconds, cyrus.pids())))]
        ids = [server.run(("Email/query", {}))[0]["ids"] for server in servers]
        results = Results("jmap_real")
        for name, count, arguments in CASES:
            ours, theirs = (milliseconds_of(server, some, count, arguments) for server, some in zip(servers, ids))
            results.add(f"{len(messages)}-messages", name, ours, "CPU ms", "Cyrus", theirs, ours / theirs, CYRUS_BAR,
                        ours / theirs <= CYRUS_BAR)


if __name__ == "__main__":
    main()
