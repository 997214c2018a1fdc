"""A message for many is kept once on each node and crosses each link once, whichever way it takes to the mailboxes."""

import base64
import email
import imaplib
import os
import pathlib
import random
import re
import smtplib
import subprocess
import sys
import unittest
import urllib.request
from collections.abc import Sequence

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, ClusterCase, run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import Node, import_accounts, wait_until
from fixtures.sieve_node import FILTER_RULES, REQUIRE
from storage.packing import await_packed

# tools/ is on the path by posthorn_node.
from cluster_nodes import DEFAULT_PARTITIONS, PASSWORD, await_fronts, form, settle
from node_process import NodeProcess

SEED = int(os.environ.get("POSTHORN_SEED", random.randrange(1 << 32)))
STAFF = [f"user{number}@example.test" for number in range(60)]
SCRIPTED = STAFF[:6]
SCRIPT = REQUIRE + 'if body :raw :contains "About" { fileinto :create "Filed"; }'
ARCHIVE = "archive@example.test"


def with_attachment(subject: str, size: int = 1_000_000) -> bytes:
    """Its attachment does not compress, and no other subject has it."""
    data = base64.encodebytes(random.Random(f"{SEED} {subject}").randbytes(size)).decode()
    return (f'From: ann@outside.test\nSubject: {subject}\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary="b"\n\n'
            f"--b\n\nAbout {subject}.\n--b\nContent-Type: application/octet-stream\nContent-Transfer-Encoding: base64\n\n"
            f"{data}--b--\n").replace("\n", "\r\n").encode()


def address_of(node: NodeProcess, protocol: str) -> tuple[str, int]:
    return getattr(node, "ip", "127.0.0.1"), node.ports[protocol]


def add_scripts(node: NodeProcess) -> None:
    for account in SCRIPTED:
        node.run("sieve", "put", account, "main", "-", "--activate", stdin=SCRIPT)


def send(node: NodeProcess, recipients: Sequence[str], mail: bytes) -> None:
    with smtplib.SMTP(*address_of(node, "smtp"), "mail.outside.test", PATIENCE) as client:
        # Without SIZE, so that only the delivery finds out that a mailbox is too full.
        replies = [client.ehlo(), client.mail("ann@outside.test"), *map(client.rcpt, recipients), client.data(mail)]
        assert {code for code, _ in replies} == {250}, replies


def await_delivery(node: NodeProcess, mails_left: int = 0) -> None:
    def is_done() -> bool:
        queue = node.call("status")["queue"]
        return bool(queue["mails"] == mails_left and queue["recipients_claimed"] == 0)
    wait_until(is_done, "the delivery", PATIENCE)


def log_in(node: NodeProcess, account: str) -> imaplib.IMAP4:
    client = imaplib.IMAP4(*address_of(node, "imap"), timeout=PATIENCE)
    client.login(account, PASSWORD)
    return client


def copies_of(mail: bytes, node: NodeProcess, account: str, folder: str) -> list[bytes]:
    subject = mail.split(b"Subject: ")[1].split(b"\r\n")[0].decode()
    with log_in(node, account) as client:
        if client.select(folder, readonly=True)[0] != "OK":
            return []
        numbers = client.search(None, "SUBJECT", f'"{subject}"')[1][0].decode().split()
        return [row[1] for number in numbers for row in client.fetch(number, "BODY.PEEK[]")[1] if isinstance(row, tuple)]


def written_bytes(node: NodeProcess) -> float:
    with urllib.request.urlopen("http://{}:{}/metrics".format(*address_of(node, "http"))) as page:
        return float(re.findall(r"^posthorn_volume_written_bytes\S* (\S+)$", page.read().decode(), re.MULTILINE)[0])


def stored_bytes(node: NodeProcess) -> int:
    """Of mail in mailboxes."""
    streams = node.call("status")["volume"]["live_bytes_by_stream"]
    return sum(streams[name] for name in ("mailbox", "brief", "cold"))


def received_bytes(node: NodeProcess, port: int) -> int:
    """From other nodes, by the kernel's count."""
    rows = subprocess.run(["ss", "-HOtinp", f"( sport = :{port} or dport = :{port} )"], capture_output=True, text=True, check=True).stdout
    return sum(int(count) for count in re.findall(rf"pid={node.pid},.*bytes_received:(\d+)", rows))


def check_copies(mail: bytes, node: NodeProcess, accounts: Sequence[str], folder: str | None = None) -> None:
    for account in accounts:
        copies = copies_of(mail, node, account, folder or ("Filed" if account in SCRIPTED else "INBOX"))
        assert len(copies) == 1, f"{account} has {len(copies)} copies"
        assert copies[0].endswith(mail), f"the copy of {account} differs"


class OneNodeTest(unittest.TestCase):
    def setUp(self) -> None:
        # Each test has a node of its own, because cleaning moves what an earlier test left, and those bytes would be counted.
        dns = self.enterContext(DnsServer())
        self.node = Node(volume_size="256MiB", segment_size="4MiB", mail=f'archive = "{ARCHIVE}"',
                         top='filter.rules = "RULES"\nfilter.suspect_at = 30\nfilter.held_at = 80\nundelete.keep_days = 0\n'
                             f'dns.servers = ["{dns.server}"]\n'
                             'lmtp.listen = ["127.0.0.1:0"]\nlmtp.networks = ["127.0.0.1"]')
        self.addCleanup(self.node.__exit__)
        rules = pathlib.Path(self.node.folder, "rules")
        rules.write_text(FILTER_RULES)
        self.node.change_config("RULES", str(rules))
        self.node.start()
        import_accounts(self.node, [*STAFF, ARCHIVE])
        add_scripts(self.node)
        self.start_counting()

    def start_counting(self) -> None:
        self.written = written_bytes(self.node)
        self.stored = stored_bytes(self.node)

    def check_kept_once(self, mail: bytes, times_written: float = 3) -> None:
        self.assertLess(stored_bytes(self.node) - self.stored, 1.25 * len(mail))
        self.assertLess(written_bytes(self.node) - self.written, times_written * len(mail))

    def restart(self) -> None:
        self.node.kill()
        self.node.start()
        self.written = 0

    def test_inboxes_scripts_and_the_archive_share_it_and_each_quota_counts_all_of_it(self) -> None:
        mail = with_attachment("for all")
        used = self.node.call("user.quota", address=STAFF[-1])["bytes"]
        send(self.node, STAFF, mail)
        await_delivery(self.node)
        self.check_kept_once(mail)
        check_copies(mail, self.node, [*STAFF[::5], ARCHIVE])
        (copy,) = copies_of(mail, self.node, STAFF[-1], "INBOX")
        self.assertEqual(self.node.call("user.quota", address=STAFF[-1])["bytes"] - used, len(copy))

    def test_a_message_in_one_record_is_shared(self) -> None:
        mail = with_attachment("small", 70_000)
        send(self.node, STAFF, mail)
        await_delivery(self.node)
        self.assertLess(stored_bytes(self.node) - self.stored, 2 * len(mail))
        check_copies(mail, self.node, STAFF[::5])

    def test_lmtp(self) -> None:
        mail = with_attachment("by LMTP")
        with smtplib.LMTP(*address_of(self.node, "lmtp"), "front.example.test") as client:
            client.sendmail("ann@outside.test", STAFF, mail)
            self.assertEqual({client.getreply()[0] for _ in STAFF[1:]}, {250})
        await_delivery(self.node)
        self.check_kept_once(mail)
        check_copies(mail, self.node, STAFF[::20])

    def test_junk(self) -> None:
        mail = with_attachment("spam")
        send(self.node, STAFF[10:], mail)
        await_delivery(self.node)
        self.check_kept_once(mail)
        check_copies(mail, self.node, STAFF[10::20], "Junk")

    def test_releases_from_the_quarantine_one_by_one(self) -> None:
        mail = with_attachment("held")
        readers = STAFF[10:14]
        send(self.node, readers, mail)
        (row,) = self.node.call("quarantine.list", address=readers[0])["mails"]
        for account in readers:
            self.node.call("quarantine.release", id=row["id"], address=account)
            wait_until(lambda account=account: copies_of(mail, self.node, account, "INBOX"), "the release", PATIENCE)
        await_delivery(self.node)
        self.check_kept_once(mail)
        check_copies(mail, self.node, readers)

    def test_a_retry_after_a_restart_for_a_mailbox_that_was_full(self) -> None:
        mail = with_attachment("again")
        used = self.node.call("user.quota", address=STAFF[20])["bytes"]
        self.node.call("user.quota", address=STAFF[20], bytes_max=used + 2 * len(mail))
        with log_in(self.node, STAFF[20]) as client:
            filler = b"Subject: filler\r\n\r\n" + (b"x" * 98 + b"\r\n") * (len(mail) // 70)
            self.assertEqual(client.append("INBOX", "", "", filler)[0], "OK")
        await_packed(self.node)
        self.stored = stored_bytes(self.node)
        send(self.node, STAFF[19:22], mail)
        wait_until(lambda: "mailbox is full" in self.node.run("queue", "list", "--json").stdout, "the deferral", PATIENCE)
        self.restart()
        self.node.call("user.quota", address=STAFF[20], bytes_max="none")
        self.node.call("queue.requeue", all=True)
        await_delivery(self.node)
        self.check_kept_once(mail, times_written=0.5)
        check_copies(mail, self.node, STAFF[19:22])

    def test_a_kill_in_the_middle_and_then_expunging_all_copies_frees_the_space(self) -> None:
        mail = with_attachment("interrupted", 4_000_000)
        send(self.node, STAFF, mail)
        wait_until(lambda: stored_bytes(self.node) > self.stored + len(mail) / 2, "the first chunks", PATIENCE)
        self.restart()
        await_delivery(self.node)
        self.check_kept_once(mail)
        for account in [*STAFF, ARCHIVE]:
            with log_in(self.node, account) as client:
                client.select("Filed" if account in SCRIPTED else "INBOX")
                (number,) = client.search(None, "SUBJECT", "interrupted")[1][0].decode().split()
                if account == ARCHIVE:  # The last copy still has all chunks.
                    check_copies(mail, self.node, [account])
                client.store(number, "+FLAGS", "\\Deleted")
                self.assertEqual(client.expunge()[0], "OK")
        wait_until(lambda: stored_bytes(self.node) < self.stored + len(mail) / 10, "the room", PATIENCE)

    def test_a_list_that_is_queued_in_parts(self) -> None:
        members = [f"member{number}@example.test" for number in range(1900)]
        import_accounts(self.node, members)
        self.node.call("list.add", address="all@example.test", members=["@example.test"])
        self.start_counting()
        mail = with_attachment("for the list", 6_000_000)
        send(self.node, ["all@example.test"], mail)
        await_delivery(self.node)
        self.check_kept_once(mail)
        check_copies(mail, self.node, [SCRIPTED[0], *members[::600]])
        archived = [email.message_from_bytes(copy) for copy in copies_of(mail, self.node, ARCHIVE, "INBOX")]
        recorded = {address for copy in archived for address in re.findall("<(.*?)>", copy["X-Envelope-To"])}
        self.assertEqual((len(archived), {*members, *STAFF} - recorded), (3, set()))


class ClusterTest(ClusterCase):
    def test_each_node_gets_it_once_and_a_failover_in_the_middle_loses_and_doubles_nothing(self) -> None:
        self.partitions = DEFAULT_PARTITIONS
        # With four nodes, one lacks the queue's replica and has to pull the message.
        nodes = self.make_nodes(4, more="[filter]\nenabled = false")
        import_accounts(nodes[0], STAFF)
        add_scripts(nodes[0])
        home = form(nodes)
        fronts = self.without(nodes, home)
        await_fronts(fronts)

        mail = with_attachment("for all nodes", 4_000_000)
        port = self.ports["cluster"]
        before = [(received_bytes(node, port), written_bytes(node), stored_bytes(node)) for node in nodes]
        send(fronts[0], STAFF, mail)
        self.await_empty_queue(fronts[1])
        for node, (received, written, stored) in zip(nodes, before):
            with self.subTest(node=node.number):
                wait_until(lambda node=node, stored=stored: stored_bytes(node) > stored + len(mail) / 2, "the replicas", PATIENCE)
                self.assertLess(received_bytes(node, port) - received, 2 * len(mail))
                self.assertLess(written_bytes(node) - written, 3 * len(mail))
                self.assertLess(stored_bytes(node) - stored, 1.25 * len(mail))
        # Only now, because reading a mailbox of another node uses the links too.
        check_copies(mail, fronts[2], STAFF[::5])

        mail = with_attachment("through a failover", 400_000)
        send(home, STAFF, mail)
        self.kill(home, fronts)
        settle(fronts)
        self.await_empty_queue(fronts[0])
        check_copies(mail, fronts[1], STAFF[::2])

    @staticmethod
    def await_empty_queue(node: NodeProcess) -> None:
        wait_until(lambda: queue_is_empty(node), "the delivery", PATIENCE)


if __name__ == "__main__":
    print(f"POSTHORN_SEED={SEED}", flush=True)
    run_cluster_tests()
