"""The program with four threads for sessions, under all kinds of load at once: nothing is lost or doubled. `make tsan` runs it with
a program that tells of races."""

import functools
import imaplib
import itertools
import os
import poplib
import random
import smtplib
import ssl
import sys
import threading
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from storage import crash_test
from storage import soak_test
from fixtures.dns_server import DnsServer
from filtering.filter_learning_test import parcel
from fixtures.jmap_client import JmapNode, result_of
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests, sample_or_whole
from jmap.push_clients import EventSource

ALICE, BOB = "alice@example.test", "bob@example.test"
ROUNDS = sample_or_whole(4, 12)  # Of each kind of client, at least.
TLS = ssl.create_default_context()
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


class Client(threading.Thread):
    """Does one thing again and again."""

    def __init__(self, act, stop):
        super().__init__(daemon=True)
        self.act, self.stop, self.rounds, self.fault = act, stop, 0, None
        self.start()

    def run(self):
        try:
            while not self.stop.is_set():
                self.act()
                self.rounds += 1
        except Exception as error:  # The test's thread raises it.
            self.fault = error


class RaceCase(unittest.TestCase):
    def expect_clean_stop(self, node):
        exit_code = node.stop()
        log = node.log()
        self.assertNotIn("Sanitizer", log, "\n".join(line for line in log.splitlines() if not line[:4].isdigit()))
        self.assertEqual(exit_code, 0)


class SessionThreadsTest(RaceCase):
    def setUp(self):
        self.remote = self.enterContext(RemoteServer())
        dns = self.enterContext(DnsServer())
        self.node = self.enterContext(Node(top=f'session_threads = 4\ndns.servers = ["{dns.server}"]', volume_size="1GiB",
                                           deliver=f'routes = ["* smtp:127.0.0.1:{self.remote.port}"]'))
        self.numbers = itertools.count()

    def submit(self):
        with smtplib.SMTP_SSL("127.0.0.1", self.node.ports["submissions"], context=TLS) as client:
            client.login(ALICE, "posthorn")
            client.sendmail(ALICE, ["who@far.test"], message(f"out {next(self.numbers)}"))

    def send_signed(self):
        """Its key is asked for in the DNS."""
        signature = f"DKIM-Signature: v=1; a=rsa-sha256; d=remote.test; s=s{next(self.numbers) % 3}; h=from; bh=Zm9v; b=Zm9v\r\n"
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.starttls(context=TLS)
            client.sendmail("you@example.org", [BOB], message(f"in {next(self.numbers)}", headers=signature))

    def teach(self):
        with imaplib.IMAP4_SSL("127.0.0.1", self.node.ports["imaps"], ssl_context=TLS) as client:
            client.login(ALICE, "posthorn")
            self.assertEqual(client.append("Junk", None, None, parcel(next(self.numbers)).encode())[0], "OK")

    def fetch_by_pop3(self):
        client = poplib.POP3("127.0.0.1", self.node.ports["pop3"])
        client.user(BOB)
        client.pass_("posthorn")
        if client.stat()[0] > 0:
            client.retr(1)
            client.dele(1)
        client.quit()

    def search(self):
        """So many mails that the store's readers sift them."""
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(BOB, "posthorn")
            if client.create("Many")[0] == "OK":
                for number in range(100):
                    client.append("Many", None, None, message(f"kept {number}", body=f"word{number:03}\r\n" * 500).encode())
            client.select("Many")
            self.assertEqual(client.search(None, "TEXT", "word041"), ("OK", [b"42"]))

    def operate(self):
        self.node.run("reload")
        self.node.run("status")
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/metrics") as page:
            page.read()

    def test_all_kinds_of_clients_at_once(self):
        seed = random.SystemRandom().randrange(1 << 32)
        print(f"seed {seed}", flush=True)
        node, stop, ledger = self.node, threading.Event(), crash_test.Ledger(1500)
        crash_test.add_accounts(node)
        users = [soak_test.User(address, seed + number) for number, address in enumerate(soak_test.USERS)]
        for user in users:
            node.run("user", "add", user.address, "--password-stdin", stdin="posthorn\n")
            user.prepare(node.ports["imap"])
        workers = [threading.Thread(target=user.work, args=(node.ports["imap"], stop), daemon=True) for user in users]
        for worker in workers:
            worker.start()
        workers += crash_test.start_senders(node, ledger, stop, random.Random(seed))
        clients = [Client(act, stop) for act in (self.submit, self.send_signed, self.teach, self.fetch_by_pop3, self.search, self.operate)]
        try:
            wait_until(lambda: all(client.fault or client.rounds >= ROUNDS for client in clients), "all have had their rounds", 300)
        finally:
            stop.set()
            for thread in workers + clients:
                thread.join()
        self.assertEqual([one.fault for one in users + clients if one.fault], [])
        for user in users:
            self.assertGreater(user.commands, 0)
            user.verify()
        crash_test.drain(node)
        self.assertTrue(ledger.acknowledged)
        crash_test.check(ledger, self.read_all(), "after the load")
        self.assertEqual(len(self.remote.mails), clients[0].rounds)
        self.expect_clean_stop(node)

    def read_all(self):
        """What the filter has learned meanwhile may have put mail into Junk."""
        found = crash_test.read_all(self.node.ports["imap"])
        for account, mails in crash_test.read_all(self.node.ports["imap"], "Junk").items():
            for number, copies in mails.items():
                found[account].setdefault(number, []).extend(copies)
        return found


class JmapThreadsTest(RaceCase):
    """Alice and Bob use her account on many connections, which share its snapshot. The cache has room for only one account, so
    Bob's own keeps displacing hers, and requests wait for each other's loads."""

    def setUp(self):
        self.node = self.enterContext(JmapNode(top='session_threads = 4\nsearch.mailbox_size_min = "1KiB"\njmap.cache_size = "1KiB"'))
        self.imap = self.enterContext(imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]))
        self.imap.login(ALICE, "posthorn")
        self.imap.setacl("INBOX", BOB, "lrs")
        self.numbers = itertools.count()
        for _ in range(100):
            self.append()
        self.imap.select("INBOX")
        self.account = self.connect(ALICE).account
        self.inbox = self.connect(ALICE).mailboxes()["Inbox"]

    def connect(self, user):
        return self.enterContext(self.node.client(user))

    def ask(self, client, *calls):
        responses = client.request(*((name, {"accountId": self.account} | arguments) for name, arguments in calls))
        self.assertEqual([response for response in responses if response[0] == "error"], [])
        return [response[1] for response in responses]

    def append(self):
        number = next(self.numbers)
        text = message(f"topic {number % 30}", headers=f"References: <{number % 30}@example.test>\r\n")
        self.assertEqual(self.imap.append("INBOX", None, None, text.encode())[0], "OK")

    def change_by_imap(self):
        self.append()
        self.assertEqual(self.imap.store("1:5", "+FLAGS", "\\Flagged")[0], "OK")
        self.assertEqual(self.imap.xatom("MOVE", "1", "Archive")[0], "OK")

    def mark(self, client, values):
        [page] = self.ask(client, ("Email/query", {"filter": {"inMailbox": self.inbox}, "limit": 3}))
        self.ask(client, ("Email/set", {"update": dict.fromkeys(page["ids"], {"keywords/$seen": next(values)})}))

    def read(self, client, sort):
        """Each answer is of one moment."""
        query = {"filter": {"inMailbox": self.inbox}, "sort": [{"property": sort}], "calculateTotal": True}
        page, *_ = self.ask(
            client, ("Email/query", query), ("Mailbox/get", {}), ("Email/query", {"filter": {"text": "topic"}, "limit": 10}),
            ("Email/get", {"#ids": result_of(2, "Email/query", "/ids"), "properties": ["subject", "preview", "threadId"]}),
            ("Thread/get", {"#ids": result_of(3, "Email/get", "/list/*/threadId")}))
        self.assertEqual(len(set(page["ids"])), page["total"])
        self.assertIn(page["total"], (100, 101))

    def follow(self, client, known):
        """`known` is a state and the Emails at it."""
        [changes] = self.ask(client, ("Email/changes", {"sinceState": known[0]}))
        known[:] = changes["newState"], (known[1] | set(changes["created"])) - set(changes["destroyed"])

    def follow_push(self, client, source, known):
        source.next_change()
        self.follow(client, known)

    def read_ids(self, client):
        found, none = self.ask(client, ("Email/query", {}), ("Email/get", {"ids": []}))
        return [none["state"], set(found["ids"])]

    def test_readers_writers_and_push_share_an_account(self):
        followers = [(client, self.enterContext(EventSource(client, types="Email")), self.read_ids(client))
                     for client in map(self.connect, (ALICE, BOB))]
        acts = [self.change_by_imap, functools.partial(self.connect(BOB).call, "Email/query")]
        for user in (ALICE, BOB):
            acts.append(functools.partial(self.mark, self.connect(user), itertools.cycle((True, None))))
            acts += [functools.partial(self.read, self.connect(user), sort) for sort in ("receivedAt", "subject")]
        stop, stop_following = threading.Event(), threading.Event()
        listeners = [Client(functools.partial(self.follow_push, *follower), stop_following) for follower in followers]
        clients = [Client(act, stop) for act in acts]
        try:
            wait_until(lambda: any(client.fault for client in clients + listeners)
                       or all(client.rounds >= ROUNDS for client in clients + listeners), "all have had their rounds", 300)
        finally:
            # A listener ends at the next change, so the others must still be at work.
            for event, threads in ((stop_following, listeners), (stop, clients)):
                event.set()
                for thread in threads:
                    thread.join()
        self.assertEqual([one.fault for one in clients + listeners if one.fault], [])
        for client, _, known in followers:
            self.follow(client, known)
            self.assertEqual(known, self.read_ids(client))
        self.imap.logout()
        self.expect_clean_stop(self.node)


if __name__ == "__main__":
    run_tests()
