"""What the tests of JMAP push share: a client of the event source, peers from npm, and a case with users of its own."""

import contextlib
import http.client
import imaplib
import itertools
import json
import os
import smtplib
import subprocess
import threading
import unittest
import urllib.parse
from collections.abc import Callable
from typing import Any, Self

from fixtures.browser import NPM_PEERS
from fixtures.jmap_client import JmapClient, JmapNode, Json, unverified_tls
from fixtures.posthorn_node import message, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import CHEAP_HASH, PASSWORD

PATIENCE = 60


class EventSource:
    """An open stream. When the constructor has returned, every further change is pushed."""

    def __init__(self, client: JmapClient, types: str = "*", closeafter: str = "no", ping: int = 0, last_id: str = "") -> None:
        template = client.session["eventSourceUrl"]
        url = urllib.parse.urlsplit(template.format(types=urllib.parse.quote(types), closeafter=closeafter, ping=ping))
        connection = http.client.HTTPSConnection(url.netloc, timeout=PATIENCE, context=unverified_tls())
        connection.request("GET", f"{url.path}?{url.query}",
                           headers=client.credentials() | ({"Last-Event-ID": last_id} if last_id else {}))
        self.response = connection.getresponse()
        self._connection = connection
        self.last_id = last_id

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.response.close()
        self._connection.close()

    def next_event(self) -> dict[str, str]:
        """Its fields. None of them: the server has ended the stream."""
        fields: dict[str, str] = {}
        with contextlib.suppress(ConnectionError):
            while line := self.response.readline().decode().rstrip("\n"):
                name, _, value = line.partition(": ")
                fields[name] = value
        self.last_id = fields.get("id", self.last_id)
        return fields

    def next_change(self) -> Json:
        """States by account and type."""
        event = self.next_event()
        assert event.get("event") == "state", event
        change = json.loads(event["data"])
        assert change.keys() == {"@type", "changed"} and change["@type"] == "StateChange", change
        return dict(change["changed"])

    def await_end(self) -> None:
        while self.next_event():
            pass


class NpmPeer:
    """A script of this folder, which reads and writes lines of JSON."""

    def __init__(self, script: str, *arguments: str) -> None:
        modules = os.pathsep.join([NPM_PEERS, os.environ.get("NODE_PATH", "")])
        self._process = subprocess.Popen(["node", os.path.join(os.path.dirname(os.path.abspath(__file__)), script), *arguments],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=os.environ | {"NODE_PATH": modules})
        self.events: list[Json] = []  # Those that have not been taken.
        self._reader = threading.Thread(target=self._read)
        self._reader.start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        assert self._process.stdin
        self._process.stdin.close()
        self._reader.join()
        self._process.__exit__(None, None, None)

    def tell(self, *values: Any) -> None:
        print(json.dumps(values), file=self._process.stdin, flush=True)

    def take(self, is_wanted: Callable[[Json], bool] = lambda _: True) -> Json:
        """Waits for the first such event."""
        wait_until(lambda: any(map(is_wanted, self.events)) or not self._reader.is_alive(), "an event", PATIENCE)
        event = next(filter(is_wanted, self.events), None)
        assert event is not None, "the script has ended; `make peers` installs its modules"
        self.events.remove(event)
        return event

    def _read(self) -> None:
        for line in self._process.stdout or ():
            self.events.append(json.loads(line))


class PushService(NpmPeer):
    def __init__(self, certificate_folder: str) -> None:
        super().__init__("push_service.cjs", certificate_folder)
        started = self.take()
        self.port: int = started["port"]
        self.keys: Json = started["keys"]

    def answer_next(self, path: str, status: int, headers: dict[str, str] | None = None) -> None:
        self.tell(path, status, headers or {})
        self.take(lambda event: event.get("set") == path)

    def next_request(self, path: str) -> Json:
        return self.take(lambda event: event.get("path") == path)

    def has_request(self, path: str) -> bool:
        return any(event.get("path") == path for event in self.events)


def deliver(ip: str, port: int, recipient: str) -> None:
    with smtplib.SMTP(ip, port, "client.test", PATIENCE) as client:
        client.sendmail("you@example.org", recipient, message(f"mail {os.urandom(8).hex()}"))


class SharedNodeCase(unittest.TestCase):
    """All tests of a class share `node`, and each has a user of its own, with a client."""

    node: JmapNode
    _numbers = itertools.count()

    def setUp(self) -> None:
        self.user = self.add_user()
        self.client = self.enterContext(self.node.client(self.user))

    def add_user(self) -> str:
        address = f"user{next(self._numbers)}@example.test"
        self.node.call("user.restore", address=address, password_hash=CHEAP_HASH)
        return address

    def app_client(self, name: str) -> JmapClient:
        """With a new app password."""
        return self.enterContext(self.node.client(self.user, self.node.run("app-password", "add", self.user, name).stdout.strip()))

    def imap(self, user: str = "") -> imaplib.IMAP4:
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"], PATIENCE)
        self.addCleanup(client.shutdown)
        client.login(user or self.user, PASSWORD)
        return client

    def deliver(self, recipient: str = "") -> None:
        deliver("127.0.0.1", self.node.ports["smtp"], recipient or self.user)

    def state(self, data_type: str, account: str = "") -> str:
        return str(self.client.call(f"{data_type}/get", accountId=account or self.client.account, ids=[])["state"])
