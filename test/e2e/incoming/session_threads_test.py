"""The program with four threads for sessions, under all kinds of load at once: nothing is lost or doubled. `make tsan` runs it with
a program that tells of races."""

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
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests, sample_or_whole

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


class SessionThreadsTest(unittest.TestCase):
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
        exit_code = node.stop()
        log = node.log()
        self.assertNotIn("Sanitizer", log, "\n".join(line for line in log.splitlines() if not line[:4].isdigit()))
        self.assertEqual(exit_code, 0)

    def read_all(self):
        """What the filter has learned meanwhile may have put mail into Junk."""
        found = crash_test.read_all(self.node.ports["imap"])
        for account, mails in crash_test.read_all(self.node.ports["imap"], "Junk").items():
            for number, copies in mails.items():
                found[account].setdefault(number, []).extend(copies)
        return found


if __name__ == "__main__":
    run_tests()
