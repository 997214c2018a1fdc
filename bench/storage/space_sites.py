"""The servers of space.py: a node, and Dovecot with zstd and single-instance storage. Both take the same messages."""

import concurrent.futures
import contextlib
import imaplib
import os
import pathlib
import shutil
import smtplib
import stat
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from bench_lib import ROOT, WORK
from office_mail import Message

sys.path.insert(0, os.path.join(ROOT, "tools/cluster"))
sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from cluster_nodes import ANY_PORTS, PASSWORD, ClusterNode, form
from fixtures.dovecot_server import SYNTAX_2_3, DovecotServer, syntax
from storage.packing import await_packed

SENDER = "from@src.test"
SESSIONS = 8

DOVECOT = """
mail_home = {folder}/home/%{{user}}
service lmtp {{
  unix_listener {folder}/lmtp {{
    mode = 0666
  }}
}}
"""
# Attachments lie outside the messages, where only the file system layer can compress them. The minimum is a node's.
SINGLE_INSTANCE = """
mail_attachment_dir = {folder}/attachments
mail_attachment_min_size = 32k
mail_attachment_fs = sis compress:zstd:3:posix
"""


class Server(NamedTuple):
    connect: Callable[[], smtplib.SMTP]
    log_in: Callable[[str], imaplib.IMAP4]
    domain: str


class Usage(NamedTuple):
    allocated: int  # As du counts.
    file_sizes: int  # Without folders and the unused ends of blocks.


def address(number: int, domain: str = "example.test") -> str:
    return f"user{number}@{domain}"


def store(server: Server, messages: Sequence[Message]) -> list[Message]:
    """Delivers them and files their copies in Sent. Returns those that the server took."""
    def store_each(share: Sequence[Message]) -> list[Message]:
        with server.connect() as client:
            return [message for message in share if store_one(server, client, message)]

    with concurrent.futures.ThreadPoolExecutor(SESSIONS) as pool:
        return [message for taken in pool.map(store_each, [messages[at::SESSIONS] for at in range(SESSIONS)]) for message in taken]


def store_one(server: Server, client: smtplib.SMTP, message: Message) -> bool:
    try:
        client.sendmail(SENDER, [address(number, server.domain) for number in message.recipients], message.text)
    except smtplib.SMTPDataError as error:
        if error.smtp_code < 500:
            raise
        return False
    # LMTP answers for each recipient, and smtplib has read only the first answer.
    for _ in message.recipients[1:] if isinstance(client, smtplib.LMTP) else ():
        if (reply := client.getreply())[0] != 250:
            sys.exit(f"a delivery failed: {reply}")
    if message.author is not None:
        with server.log_in(address(message.author, server.domain)) as imap:
            imap.create("Sent")
            if (answer := imap.append("Sent", "", "", message.text))[0] != "OK":
                sys.exit(f"APPEND failed: {answer}")
    return True


def logged_in(host: str, port: int, user: str, password: str) -> imaplib.IMAP4:
    client = imaplib.IMAP4(host, port)
    client.login(user, password)
    return client


def usage_of(*folders: pathlib.Path) -> Usage:
    """Hard links count once."""
    inodes = {status.st_ino: status for folder in folders for status in map(pathlib.Path.stat, folder.rglob("*"))}.values()
    return Usage(sum(512 * inode.st_blocks for inode in inodes), sum(inode.st_size for inode in inodes if stat.S_ISREG(inode.st_mode)))


@contextlib.contextmanager
def posthorn(accounts: int, count: int = 1, packs: bool = True) -> Iterator[list[ClusterNode]]:
    """So many nodes, of which the first serves."""
    folder = os.path.join(WORK, "space")
    shutil.rmtree(folder, ignore_errors=True)
    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, folder)
        nodes = [stack.enter_context(ClusterNode(number, os.path.join(folder, str(number)), ANY_PORTS, network="127.77.0",
                                                 volume="" if packs else "pack = false", more="[filter]\nenabled = false"))
                 for number in range(1, count + 1)]
        nodes[0].add_accounts([address(number) for number in range(accounts)])
        home = form(nodes) if count > 1 else nodes[0]
        yield sorted(nodes, key=lambda node: node is not home)


def server_of(node: ClusterNode) -> Server:
    return Server(lambda: smtplib.SMTP(node.ip, node.ports["smtp"], "client.test"),
                  lambda user: logged_in(node.ip, node.ports["imap"], user, PASSWORD), "example.test")


def await_delivery(node: ClusterNode) -> None:
    while node.call("status")["queue"]["mails"] > 0:
        time.sleep(0.01)


def await_packing(node: ClusterNode) -> None:
    await_delivery(node)
    await_packed(node)


def has_single_instance_storage() -> bool:
    """Dovecot 2.4 still reads such attachments, but does not save them."""
    return bool(syntax() is SYNTAX_2_3)


class Dovecot(DovecotServer):
    protocols = "lmtp"
    login = address(0, "bench.test")

    def __init__(self, mail_format: str, packs: bool = True, flushes: bool = True) -> None:
        super().__init__("zstd" if packs else None)
        self.mail_format = self.mail_folder = mail_format
        self.users = DOVECOT + ("" if flushes else "mail_fsync = never\n")
        self.users += SINGLE_INSTANCE if packs and has_single_instance_storage() else ""
        self.lmtp = os.path.join(self.folder, "lmtp")
        self.server = Server(lambda: smtplib.LMTP(self.lmtp, local_hostname="client.test"),
                             lambda user: logged_in("127.0.0.1", self.port, user, "secret"), "bench.test")

    def usage(self) -> Usage:
        return usage_of(pathlib.Path(self.folder, "home"), pathlib.Path(self.folder, "attachments"))
