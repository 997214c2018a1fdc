"""Posthorn in Dovecot's place: mail comes in by LMTP, from a real Postfix and from a client that the test controls."""

import contextlib
import email
import functools
import imaplib
import json
import os
import re
import select
import shutil
import smtplib
import socket
import stat
import sys
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures import postfix_server
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, require_raft_engine
from fixtures.posthorn_node import Node, await_log, free_port, message, wait_until
from fixtures.run_tests import run_tests
from incoming.gateway_test import SENDER, text

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, form

CAROL, DAVE, NOBODY = "carol@example.test", "dave@example.test", "nobody@example.test"

# The settings of docs/guide/from-postfix.md.
GUIDE = """
virtual_transport = lmtp:unix:posthorn/lmtp
virtual_mailbox_domains = example.test
virtual_mailbox_maps =
smtpd_recipient_restrictions = permit_mynetworks, permit_sasl_authenticated, reject_unauth_destination, reject_unverified_recipient
unverified_recipient_reject_code = 550
"""
# Dave's mail goes over TCP, with the header fields of a final delivery. Bounces are discarded.
MAIN_CF = GUIDE + """
transport_maps = inline:{{ dave@example.test=flagged:inet:[127.0.0.1]:{port} }}
flagged_destination_recipient_limit = 1
default_transport = discard
mynetworks = 127.0.0.1/32
address_verify_poll_delay = 1s
address_verify_poll_count = 30
"""
# In a chroot, as Debian runs it.
MASTER_CF = """
lmtp/unix = lmtp unix - - y - - lmtp
flagged/unix = flagged unix - - y - - lmtp flags=DOR
"""


def add_users(node, *addresses):
    for address in addresses:
        node.run("user", "add", address, "--password-stdin", stdin="posthorn\n")


def mails(node, account, mailbox="INBOX"):
    with imaplib.IMAP4("127.0.0.1", node.ports["imap"], timeout=60) as client:
        client.login(account, "posthorn")
        count = int(client.select(mailbox)[1][0])
        return [client.fetch(str(number), "(BODY.PEEK[])")[1][0][1] for number in range(1, count + 1)]


def begin_data(path, recipients):
    """Returns a client that has got its 354."""
    client = smtplib.LMTP(path, local_hostname="postfix.test", timeout=60)
    codes = [client.ehlo()[0], client.mail(SENDER)[0], *(client.rcpt(to)[0] for to in recipients), client.docmd("DATA")[0]]
    assert codes == [250] * (2 + len(recipients)) + [354], codes
    return client


def deliver(path, recipients, mail):
    """Returns the code of each recipient's reply."""
    with begin_data(path, recipients) as client:
        client.send(mail + ".\r\n")
        return [client.getreply()[0] for _ in recipients]


def deliver_and_lose_replies(path, recipients, mail):
    """The client closes its socket with the replies in it."""
    with contextlib.closing(begin_data(path, recipients)) as client:
        client.send(mail + ".\r\n")
        assert select.select([client.sock], [], [], 60)[0]


@unittest.skipIf(postfix_server.why_not(), postfix_server.why_not())
class BehindPostfixTest(unittest.TestCase):
    def setUp(self):
        port = free_port()
        self.postfix = self.enterContext(postfix_server.PostfixServer(MAIN_CF.format(port=port), MASTER_CF))
        # As in the guide: the socket inherits Postfix's group, which is `daemon` here.
        folder = os.path.join(self.postfix.folder, "spool/posthorn")
        os.mkdir(folder)
        shutil.chown(folder, group="daemon")
        os.chmod(folder, 0o2750)
        keys = f'lmtp.socket = "{folder}/lmtp"\nlmtp.listen = ["127.0.0.1:{port}"]\nlmtp.networks = ["127.0.0.1"]'
        self.node = self.enterContext(Node(top="quota.warn_at = []\n" + keys))
        add_users(self.node, CAROL, DAVE)

    def send(self, recipients, mail, source="127.0.0.1"):
        with smtplib.SMTP("127.0.0.1", self.postfix.port, "outside.test", 60, (source, 0)) as client:
            return client.sendmail(SENDER, recipients, mail, ["BODY=8BITMIME"])

    def await_status(self, recipient, dsn, status):
        pattern = rf"to=<{re.escape(recipient)}>.* dsn={re.escape(dsn)}, status={status} "
        try:
            wait_until(lambda: re.search(pattern, self.postfix.log()), f"{pattern} in Postfix's log", 60)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{self.postfix.log()}") from None

    def assert_has(self, account, *sent, fields=("Return-Path", "Delivered-To", "Received", "Received")):
        """The last mail of the account is the last of `sent`, byte for byte, below exactly these fields."""
        wait_until(lambda: len(mails(self.node, account)) >= len(sent), f"the mail of {account}", 60)
        found = mails(self.node, account)
        self.assertEqual(len(found), len(sent))
        self.assertTrue(found[-1].endswith(sent[-1]), found[-1][:2000])
        above = email.message_from_bytes(found[-1].removesuffix(sent[-1]))
        self.assertEqual(above.keys(), list(fields))
        self.assertEqual((above["Return-Path"], above["Delivered-To"]), (f"<{SENDER}>", account))

    def test_postfix_delivers_defers_and_bounces_each_recipient_by_its_own_reply(self):
        self.node.run("user", "quota", CAROL, "--mails", "1")
        self.send([CAROL], text(1))
        self.assert_has(CAROL, text(1))

        mail = text(2, 600_000)
        self.send([ALICE, CAROL, NOBODY, BOB, DAVE], mail)
        self.await_status(CAROL, "4.2.2", "deferred")
        self.await_status(NOBODY, "5.1.1", "bounced")
        for account in ALICE, BOB:
            self.await_status(account, "2.0.0", "sent")
            self.assert_has(account, mail)
        self.assert_has(DAVE, mail, fields=("Return-Path", "Delivered-To", "Received", "X-Original-To", "Received"))
        await_log(self.node, r"mail_accepted .* recipients=2 ")
        self.assertNotIn(CAROL, self.node.run("queue", "list", "--json").stdout)

        self.node.run("user", "quota", CAROL, "--mails", "none")
        self.postfix.flush()
        self.assert_has(CAROL, text(1), mail)
        self.assert_has(ALICE, mail)

        # For a client outside mynetworks, Postfix verifies the recipients over LMTP before it accepts the mail.
        refused = self.send([NOBODY, ALICE], text(3), source="127.0.0.2")
        self.assertEqual({to: code for to, (code, _) in refused.items()}, {NOBODY: 550})
        self.assert_has(ALICE, mail, text(3))


class LmtpTest(unittest.TestCase):
    def start(self, top="", **sections):
        node = Node(top=f'lmtp.socket = "SOCKET"\n{top}', **sections)
        self.path = os.path.join(node.folder, "lmtp")
        node.change_config("SOCKET", self.path)
        return self.enterContext(node)

    def test_a_retry_after_a_crash_is_not_doubled_but_an_identical_mail_is(self):
        node = self.start()
        deliver_and_lose_replies(self.path, [ALICE], message("once"))
        node.kill()
        node.start()  # Over the stale socket.
        self.assertEqual(deliver(self.path, [ALICE, ALICE], message("once")), [250, 250])
        self.assertEqual(len(mails(node, ALICE)), 1)
        self.assertEqual(deliver(self.path, [ALICE], message("once")), [250])
        self.assertEqual(len(mails(node, ALICE)), 2)

    def test_only_the_socket_and_the_named_networks_get_in(self):
        group = 4711 if os.geteuid() == 0 else os.getegid()
        node = self.start(f'lmtp.socket_group = "{group}"\nlmtp.listen = ["127.0.0.1:0"]\nlmtp.networks = ["127.0.0.2"]\n'
                          'proxy.networks = ["127.0.0.3"]', mail='trusted_networks = ["127.0.0.0/8"]')
        status = os.stat(self.path)
        self.assertEqual((status.st_gid, stat.S_IMODE(status.st_mode)), (group, 0o660))

        def greeting(source, proxied=None):
            with socket.create_connection(("127.0.0.1", node.ports["lmtp"]), 60, (source, 0)) as client:
                if proxied:
                    client.sendall(f"PROXY TCP4 {proxied} 192.0.2.1 4711 24\r\n".encode())
                return client.recv(3)
        self.assertEqual([greeting("127.0.0.1"), greeting("127.0.0.2"), greeting("127.0.0.3", "192.0.2.9")], [b"421", b"220", b"421"])
        await_log(node, "connection_refused protocol=lmtp client=127.0.0.1 reason=client_not_allowed")
        with smtplib.LMTP(self.path, local_hostname="postfix.test", timeout=60) as client:
            client.ehlo()
            client.mail(ALICE)
            self.assertEqual(client.rcpt("ann@outside.test")[0], 550)

    def test_operators_see_lmtp_and_a_stop_ends_its_sessions(self):
        node = self.start()
        node.run("user", "quota", BOB, "--bytes", "1KiB")
        self.assertEqual(deliver(self.path, [ALICE, BOB], message("marked", "x" * 2000 + "\r\n", "X-Spam: Yes\r\n")), [250, 552])
        self.assertEqual(len(mails(node, ALICE, "Junk")), 1)
        wait_until(lambda: re.search("with LMTP.*upstream_spam", node.run("trace", ALICE, check=False).stdout, re.DOTALL), "the trace")
        with contextlib.closing(begin_data(self.path, [ALICE])):
            wait_until(lambda: json.loads(node.run("status", "--json").stdout)["sessions"]["lmtp"] == 1, "one session")
            with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics") as answer:
                page = answer.read().decode()
            self.assertRegex(page, r'posthorn_sessions\{protocol="lmtp"\} 1\b')
            self.assertRegex(page, r'posthorn_store_refusals\w*\{protocol="lmtp",reason="over_quota"\} 1\b')
            self.assertEqual(node.stop(), 0)

    def test_the_filter_runs_only_for_a_client_that_is_named_as_a_gateway(self):
        node = self.start()
        mail = "Received: from mx.outside.test ([10.1.2.3]) by postfix.test; Tue, 3 Mar 2026 09:00:00 +0100\r\n" + message("judged")
        rules = os.path.join(node.folder, "rules")
        with open(rules, "w") as file:
            file.write("outside_client 12 client 10.1.2.0/24\n")
        node.change_config("dev = true", f'dev = true\nfilter.rules = "{rules}"')
        node.run("reload")
        self.assertEqual(deliver(self.path, [ALICE], mail), [250])
        self.assertNotIn(b"X-Posthorn-Verdict", mails(node, ALICE)[0])
        node.change_config("dev = true", 'dev = true\nfilter.relays_in_front = ["127.0.0.1"]')
        node.run("reload")
        self.assertEqual(deliver(self.path, [ALICE], mail), [250])
        self.assertIn(b"outside_client", mails(node, ALICE, "Junk")[0])


class LmtpClusterTest(ClusterCase):
    def test_each_node_answers_for_each_recipient_and_knows_a_retry(self):
        require_raft_engine()
        paths = [os.path.join(self.folder, f"lmtp{number}") for number in (1, 2, 3)]
        nodes = [self.make_node(number, more=f'[lmtp]\nsocket = "{path}"') for number, path in enumerate(paths, 1)]
        add_users(nodes[0], CAROL)
        nodes[0].run("user", "quota", CAROL, "--bytes", "1KiB")
        coordinator = form(nodes)
        front, proxy = self.without(nodes, coordinator)
        await_fronts([front, proxy])
        coordinator.ask("drain", str(proxy.number))
        wait_until(lambda: not proxy.is_front(), "that a node proxies its clients", PATIENCE)
        subjects = []

        def retry_is_refused_for_carol(first_path, path):
            subjects.append(f"mail {len(subjects)}")
            mail = message(subjects[-1], "x" * 2000 + "\r\n")
            deliver_and_lose_replies(first_path, [ALICE, CAROL], mail)
            wait_until(lambda: not any(self.metric(node, 'posthorn_sessions{protocol="lmtp"}') for node in nodes), "the session's end")
            codes = deliver(path, [CAROL, ALICE, BOB], mail)
            # While the drain moves her partition's leader, her quota is not known, and her copy is queued.
            self.assertIn(codes, ([552, 250, 250], [250, 250, 250]))
            return codes[0] == 552

        for number, path in enumerate(paths):
            wait_until(functools.partial(retry_is_refused_for_carol, paths[number - 1], path), "the refusal of a full mailbox", PATIENCE)
        for account in ALICE, BOB:
            self.await_queue(nodes[0], account)
            self.assertEqual(sorted(self.subjects(nodes[0], account)), sorted(subjects))


if __name__ == "__main__":
    run_tests()
