"""What the tests of changing Emails share: a user who works by JMAP and IMAP, and a node for all tests of a class."""

import contextlib
import datetime
import imaplib
import itertools
import unittest
from collections.abc import Iterator
from typing import Any

from fixtures.jmap_client import JmapClient, JmapNode, Json
from fixtures.posthorn_node import import_accounts, message, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD


def in_seconds(seconds: int) -> str:
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


class Writer(JmapClient):
    """Works in one account, whose folders it calls by their names."""

    def __init__(self, ip: str, ports: tuple[int, int], address: str, owner: str = "") -> None:
        """`ports` are those of HTTPS and IMAP."""
        super().__init__(ip, ports[0], address, PASSWORD)
        self.address, self.owner, self.imap_at = address, owner or address, (ip, ports[1])

    @property
    def account(self) -> str:
        return self.account_of(self.owner)

    @contextlib.contextmanager
    def imap(self, folder: str = "INBOX") -> Iterator[imaplib.IMAP4]:
        with imaplib.IMAP4(*self.imap_at) as client:
            client.login(self.address, PASSWORD)
            client.select(folder)
            yield client

    def flags_in(self, folder: str) -> list[set[str]]:
        """Of each message, as IMAP has them."""
        with self.imap(folder) as client:
            lines: list[Any] = client.uid("FETCH", "1:*", "FLAGS")[1]
        return [{flag.decode() for flag in imaplib.ParseFlags(line)} - {"\\Recent"} for line in lines if line]

    def mailboxes(self, account: str = "") -> dict[str, str]:
        """By the names of IMAP."""
        return {"INBOX" if name == "Inbox" else name: folder for name, folder in super().mailboxes(account).items()}

    def ids(self, *names: str) -> dict[str, bool]:
        known = self.mailboxes()
        return {known[name]: True for name in names}

    def try_import(self, text: str | bytes, *folders: str, **more: Any) -> Json:
        """What was created, or the SetError."""
        blob = self.upload(text.encode() if isinstance(text, str) else text).json()["blobId"]
        answer = self.call("Email/import", emails={"new": {"blobId": blob, "mailboxIds": self.ids(*folders or ["INBOX"]), **more}})
        return dict((answer["created"] or answer["notCreated"])["new"])

    def add(self, subject: str, *folders: str, **more: Any) -> str:
        return str(self.try_import(message(subject), *folders, **more)["id"])

    def create(self, email: Json) -> Json:
        answer = self.call("Email/set", create={"new": email})
        return dict((answer["created"] or answer["notCreated"])["new"])

    def update(self, email: str, patch: Json) -> str | None:
        """The type of the SetError."""
        refused = self.call("Email/set", update={email: patch})["notUpdated"]
        return str(refused[email]["type"]) if refused else None

    def get(self, email: str, name: str) -> Any:
        return self.call("Email/get", ids=[email], properties=[name])["list"][0][name]

    def folders_of(self, email: str) -> set[str]:
        ids = self.get(email, "mailboxIds")
        return {name for name, folder in self.mailboxes().items() if folder in ids}

    def snooze(self, email: str, seconds: int, **details: Any) -> str | None:
        folders = self.call("Mailbox/query", filter={"role": "snoozed"})["ids"]
        if not folders:
            folders = [self.call("Mailbox/set", create={"s": {"name": "Snoozed", "role": "snoozed"}})["created"]["s"]["id"]]
        return self.update(email, {"mailboxIds": {folders[0]: True}, "snoozed": {"until": in_seconds(seconds), **details}})

    def await_in(self, email: str, *folders: str) -> None:
        wait_until(lambda: self.folders_of(email) == set(folders), f"the Email in {folders}", 60)


class WritingCase(unittest.TestCase):
    """Each test has accounts of its own."""

    node: JmapNode
    numbers = itertools.count()

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = JmapNode(volume_size="256MiB", segment_size="4MiB", mail='size_max = "2MiB"')
        cls.addClassCleanup(cls.node.__exit__)
        cls.node.start()

    def setUp(self) -> None:
        self.user = self.new_user()

    def connect(self, address: str, owner: str = "") -> Writer:
        return self.enterContext(Writer("127.0.0.1", (self.node.ports["public-https"], self.node.ports["imap"]), address, owner))

    def new_user(self) -> Writer:
        address = f"user{next(self.numbers)}@example.test"
        import_accounts(self.node, [address])
        return self.connect(address)

    def guest(self, **rights: str) -> Writer:
        """A colleague in the user's account, with these rights by folder."""
        address = self.new_user().address
        with self.user.imap() as client:
            for folder, letters in rights.items():
                self.assertEqual(client.setacl(folder, address, letters)[0], "OK")
        return self.connect(address, self.user.address)
