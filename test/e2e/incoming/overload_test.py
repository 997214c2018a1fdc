"""Places, memory, space and workers run short at a real node: whom it puts off, and where the operator sees that."""

import os
import re
import smtplib
import socket
import sys
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.run_tests import long_test, run_tests

PLACES = 40
KNOWN = ("127.0.0.2", 0)
STRANGER = ("127.0.0.4", 0)
LINES = ("x" * 998 + "\r\n") * 100


def metric(node, row):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics", timeout=10) as answer:
        return float(re.search(rf"^{re.escape(row)} (\S+)$", answer.read().decode(), re.MULTILINE)[1])


class Clients(unittest.TestCase):
    node = None

    def connect(self, source):
        return smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], source_address=source, timeout=120)

    def send_known(self, text=None):
        with self.connect(KNOWN) as client:
            client.sendmail("you@example.org", ["alice@example.test"], text or message("good"))

    def warnings(self):
        return " ".join(self.node.run("status").stdout.split())


class MemoryAndSpaceTest(Clients):
    def test_strangers_who_stop_in_large_mails_leave_buffers_to_known_clients(self):
        self.node = node = self.enterContext(Node(top='memory.mail_buffers = "8MiB"'))
        for _ in range(3):
            self.send_known()
        strangers = [self.connect(STRANGER) for _ in range(60)]
        for stranger in strangers:
            self.addCleanup(stranger.close)
            stranger.ehlo("stranger.example.org")
            stranger.mail("spam@example.org")
            stranger.rcpt("alice@example.test")
        for stranger in strangers:
            self.assertEqual(stranger.docmd("DATA")[0], 354)
            stranger.send(message("large", LINES))
        wait_until(lambda: metric(node, 'posthorn_overload_refusals_total{at="data"}') > 40, "most have lost their buffers")
        wait_until(lambda: "raise memory.mail_buffers" in self.warnings(), "the advice")
        self.send_known(message("large", 20 * LINES))
        self.assertEqual(strangers[0].docmd(".")[0], 250)
        self.assertEqual(strangers[-1].docmd(".")[0], 451)

    def test_the_last_space_is_for_known_clients(self):
        # Packing leaves dead records behind, with which the last free segment may be taken before this share is live.
        self.node = node = self.enterContext(Node(volume_size="512MiB", segment_size="1MiB", volume="pack = false"))
        large = message("large", 5 * LINES)
        while metric(node, 'posthorn_volume_bytes{kind="live"}') < 0.915 * metric(node, 'posthorn_volume_bytes{kind="capacity"}'):
            self.send_known(large)
        wait_until(lambda: metric(node, 'posthorn_overload_pressure{of="space"}') > 0.3, "the pressure")
        with self.connect(STRANGER) as stranger:
            stranger.ehlo("stranger.example.org")
            self.assertEqual(stranger.mail("you@example.org")[0], 450)
        self.send_known()
        self.assertIn("kept for known clients", self.warnings())


class BacklogTest(Clients):
    def test_a_backlog_of_mail_to_many_costs_only_such_mail(self):
        # Shared copies are so small that this disk would keep up with them.
        self.node = self.enterContext(Node(volume="bytes_per_second = 2000000\npack = false", queue="served_within = 2",
                                           mail='auto_create_accounts = ["example.test"]'))
        members = [f"member{number}@example.test" for number in range(60)]
        client = self.enterContext(self.connect(STRANGER))

        def is_put_off():
            try:
                client.sendmail("list@example.org", members, message("news", LINES[:20_000]))
            except smtplib.SMTPDataError as refusal:
                self.assertEqual(refusal.smtp_code, 451)
                return True
            return False
        self.assertFalse(is_put_off())
        wait_until(is_put_off, "the queue is too far behind")
        client.sendmail("you@example.org", members[:2], message("good"))


class PlacesTest(Clients):
    def setUp(self):
        self.node = self.enterContext(Node(top=f"limits.connections = {PLACES}"))

    def test_strangers_make_room_and_the_operator_is_told(self):
        node = self.node
        for _ in range(3):
            self.send_known()
        address = ("127.0.0.1", node.ports["smtp"])
        others = [self.enterContext(socket.create_connection(address, source_address=KNOWN)) for _ in range(PLACES - 4)]
        wait_until(lambda: metric(node, 'posthorn_overload_pressure{of="connections"}') > 0.3, "the pressure")

        with self.assertRaises(smtplib.SMTPConnectError) as refused:
            self.connect(STRANGER)
        self.assertEqual(refused.exception.smtp_code, 421)
        self.assertEqual(metric(node, 'posthorn_overload_refusals_total{at="greeting"}'), 1)
        self.send_known()
        advice = "raise limits.connections"
        self.assertIn(advice, self.warnings())
        wait_until(lambda: re.search(f" warning overload .*{advice}", node.log()), "the line of the log")

        for other in others:
            other.close()
        wait_until(lambda: advice not in self.warnings(), "the warning ends")
        self.connect(STRANGER).quit()

    @long_test
    def test_silent_strangers_are_waited_for_less_long(self):
        self.node.change_config("[smtp]", "[smtp]\ncommand_timeout = 40")
        self.node.run("reload")
        for _ in range(3):
            self.send_known()
        silent_for_longer = self.enterContext(self.connect(KNOWN))
        stranger = self.connect(("127.0.0.3", 0))
        self.addCleanup(stranger.close)
        for _ in range(PLACES - 5):
            self.enterContext(self.connect(KNOWN))
        wait_until(lambda: metric(self.node, 'posthorn_overload_pressure{of="connections"}') > 0.3, "the pressure")
        self.assertEqual(stranger.getreply()[0], 421)
        self.assertEqual(silent_for_longer.noop()[0], 250)

    def test_strangers_who_fill_another_port_leave_places_to_known_senders_and_the_operator(self):
        self.node.change_config(f"limits.connections = {PLACES}", "limits.connections = 300")
        self.node.run("reload")
        self.send_known()
        address = ("127.0.0.1", self.node.ports["pop3"])
        strangers = [self.enterContext(socket.create_connection(address, 30, STRANGER)) for _ in range(300)]
        self.assertIn(b"Too many connections", b"".join(stranger.recv(200) for stranger in strangers))
        self.send_known()
        self.assertEqual(metric(self.node, 'posthorn_overload_refusals_total{at="greeting"}'), 0)


if __name__ == "__main__":
    run_tests()
