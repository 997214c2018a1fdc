"""A site that changes no setting: the file of the installation guide, and then `posthorn setup`.

Only its surroundings differ: the folder, the ports, the volume's size, the DNS, and the server that takes all outgoing mail.
When root runs the tests, the node runs as nobody, who must be able to reach any file that a test names.
"""

import contextlib
import email
import email.message
import email.policy
import email.utils
import imaplib
import json
import pathlib
import re
import shutil
import smtplib
import socket
import ssl
import tempfile
import tomllib
from collections.abc import Iterator
from typing import Any

from fixtures.dns_server import DnsServer
from fixtures.posthorn_node import ROOT, NodeProcess, wait_until
from fixtures.remote_server import RemoteServer

ADMIN, ANN, BOB = "alice@example.org", "ann@example.org", "bob@example.org"
PARTNER = "partner@far.test"
PASSWORD = "seven green kettles"
TEXT = "Thanks for the notes. I will read them before our meeting on Monday.\r\n"
# The SPF records of far.test and example.org permit the first of these clients and not the second.
PERMITTED, STRANGER = "2001:db8:1::25", "2001:db8:2::25"
BALANCER = "127.0.0.2"  # Names the outside client by the PROXY protocol, since the site trusts loopback.
TLS = ssl._create_unverified_context()  # The certificate is self-signed.


def message(subject: str, author: str = PARTNER, to: str = ANN, fields: str = "", body: str = TEXT) -> str:
    return (f"From: {author}\r\nTo: {to}\r\nDate: {email.utils.formatdate()}\r\n"
            f"Message-ID: {email.utils.make_msgid(domain='far.test')}\r\nSubject: {subject}\r\n{fields}\r\n{body}")


def with_files(subject: str, files: dict[str, bytes]) -> str:
    # Python drops the text of a message without a Content-Type when it gets an attachment.
    mail = email.message_from_string(message(subject, fields="Content-Type: text/plain\r\n"), policy=email.policy.SMTP)
    for name, content in files.items():
        mail.add_attachment(content, "application", "octet-stream", filename=name)
    return mail.as_string()


def keys_of_the_guide() -> dict[str, Any]:
    guide = pathlib.Path(ROOT, "docs/guide/install.md").read_text()
    keys: dict[str, Any] = {}
    for name, value in tomllib.loads(re.findall(r"(?s)this complete file:\s+```toml\n(.*?)```", guide)[0]).items():
        keys |= {f"{name}.{key}": inner for key, inner in value.items()} if isinstance(value, dict) else {name: value}
    return keys


class DefaultSite(NodeProcess):
    """A context manager. ADMIN, ANN and BOB have PASSWORD. `dns` is the site's resolver, and `far` gets its outgoing mail.

    `keys` are further settings, such as {"filter.clamd": path}, and `tables` is TOML to append, such as a [[next_hop]].
    Without `setup`, the accounts are made by `user add` alone.
    """

    def __init__(self, keys: dict[str, Any] | None = None, tables: str = "", setup: bool = True) -> None:
        self.runs_setup = setup
        self.cleanup = contextlib.ExitStack()
        base = pathlib.Path(ROOT, "build/e2e")
        base.mkdir(parents=True, exist_ok=True)
        folder = tempfile.mkdtemp(dir=base)
        self.cleanup.callback(shutil.rmtree, folder)
        self.dns = self.cleanup.enter_context(DnsServer())
        self.far = self.cleanup.enter_context(RemoteServer())
        self.add_domain("example.org")
        self.add_domain("far.test")
        guide = keys_of_the_guide()
        surroundings = {key: ["127.0.0.1:0"] for key in guide if ".listen" in key} | {
            "data_folder": folder, "volume.size": "256MiB", "mail.alias_files": [], "dns.servers": [self.dns.server],
            "run_as": "nobody", "proxy.networks": [BALANCER], "deliver.routes": [f"* smtp:127.0.0.1:{self.far.port}"]}
        lines = [f"{key} = {json.dumps(value)}\n" for key, value in (guide | surroundings | (keys or {})).items()]
        super().__init__(folder, "".join(lines) + tables)

    def __enter__(self) -> "DefaultSite":
        with self.cleanup:
            self.cleanup.callback(self.stop)
            self.start()
            self.run(*(["setup"] if self.runs_setup else ["user", "add"]), ADMIN, "--password-stdin", stdin=PASSWORD + "\n")
            for address in (ANN, BOB):
                self.call("user.add", address=address, password=PASSWORD)
            self.cleanup = self.cleanup.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self.cleanup.close()

    def add_domain(self, domain: str, dmarc: str = "p=none") -> None:
        self.dns.add_mail_host(domain, "192.0.2.25")
        self.dns.add(domain, "TXT", f"v=spf1 ip6:{PERMITTED} -all")
        self.dns.add(f"_dmarc.{domain}", "TXT", f"v=DMARC1; {dmarc}")

    def receive(self, text: str, to: str | list[str] = ANN, sender: str = PARTNER, client: str = PERMITTED,
                declares_size: bool = True) -> None:
        """Mail from another server, whose address is `client`. A refusal raises an SMTPException."""
        with smtplib.SMTP(local_hostname="mx.far.test") as smtp:
            smtp.sock = socket.create_connection(("127.0.0.1", self.ports["smtp"]), 60, (BALANCER, 0))
            smtp.send(f"PROXY TCP6 {client} 2001:db8::1 40000 25\r\n")
            smtp.getreply()
            if not declares_size:
                smtp.helo()
            smtp.sendmail(sender, to, text.encode())

    def submit(self, text: str, to: str | list[str] = PARTNER, login: str = ANN, sender: str | None = None) -> None:
        """Mail from a user's client, on the port with STARTTLS."""
        with smtplib.SMTP("127.0.0.1", self.ports["submission"], "laptop", 60) as smtp:
            smtp.starttls(context=TLS)
            smtp.login(login, PASSWORD)
            smtp.sendmail(sender or login, to, text.encode())

    @contextlib.contextmanager
    def imap(self, account: str = ANN) -> Iterator[imaplib.IMAP4]:
        with imaplib.IMAP4_SSL("127.0.0.1", self.ports["imaps"], ssl_context=TLS, timeout=60) as client:
            client.login(account, PASSWORD)
            yield client

    def mails(self, folder: str = "INBOX", account: str = ANN) -> dict[str, email.message.Message]:
        """The folder's messages by their subjects."""
        with self.imap(account) as client:
            parts = client.uid("FETCH", "1:*", "(BODY.PEEK[])")[1] if client.select(folder, readonly=True)[0] == "OK" else []
        found = [email.message_from_bytes(part[1]) for part in parts if isinstance(part, tuple)]
        return {one["Subject"]: one for one in found}

    def folder_of(self, subject: str, account: str = ANN) -> str:
        """Waits for the message, and returns "INBOX" or "Junk"."""
        def folders() -> list[str]:
            return [folder for folder in ("INBOX", "Junk") if subject in self.mails(folder, account)]

        wait_until(folders, f"{account} has {subject!r}")
        return folders()[0]
