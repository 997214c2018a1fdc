"""Mail that addresses of ours lead to other servers: its sender there, the way back of notices, its seal, and the reports to domains that ask for them.
Two nodes in a row, a DNS and a next hop of our own; Debian's dkimpy checks the seals."""

import email
import email.utils
import gzip
import json
import os
import re
import smtplib
import sys
import unittest
import xml.etree.ElementTree as ElementTree

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from outgoing.dkim_peers_test import Dkimpy
from fixtures.dns_server import DnsServer
from fixtures.posthorn_node import PEERS, Node, await_log, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests

ANN = "ann@outside.test"
# What a server in front has written: the filter looks at who brought the mail there.
FRONT = "Received: from mail.outside.test (mail.outside.test [192.0.2.7])\r\n\tby front.test (Postfix) with ESMTP id 1; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
TEXT = FRONT + f"From: Ann <{ANN}>\r\nTo: info\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <{{0}}@outside.test>\r\nSubject: {{0}}\r\n\r\nHello  there.\r\n"


def say(node, sender, recipient, text):
    """The code of RCPT; with 250 the mail is sent."""
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"], timeout=60) as client:
        client.ehlo("front.test")
        assert client.mail(sender)[0] == 250
        code = client.rcpt(recipient)[0]
        if code == 250:
            assert client.data(text.encode())[0] == 250
        return code


class Forwarding(unittest.TestCase):
    def setUp(self):
        self.dns = self.enterContext(DnsServer())
        self.dns.add("outside.test", "TXT", "v=spf1 ip4:192.0.2.7 -all")
        self.dns.add("_dmarc.outside.test", "TXT", "v=DMARC1; p=none; rua=mailto:reports@outside.test")
        self.remote = self.enterContext(RemoteServer())
        self.taken = 0

    def node(self, domain, target, routes=(), top=""):
        """One whose address info@ leads to `target`."""
        routes = [*routes, f"* smtp:127.0.0.1:{self.remote.port}"]
        node = Node(domain=domain, top=f'dns.servers = ["{self.dns.server}"]\nfilter.relays_in_front = ["127.0.0.1"]\n{top}',
                    mail='relay_domains = ["relay.test"]\nvirtual_files = ["{}"]', deliver=f"routes = {routes}".replace("'", '"'))
        self.addCleanup(node.__exit__)
        table = os.path.join(node.folder, "virtual")
        with open(table, "w") as file:
            file.write(f"info@{domain} {target}\n")
        node.change_config('virtual_files = ["{}"]', f'virtual_files = ["{table}"]')
        node.start()
        return node

    def make_key(self, node, domain):
        """Its record, for who verifies."""
        key = json.loads(node.run("--json", "dkim", "add", domain, "--now").stdout)
        self.dns.add(key["record_name"], "TXT", key["record"])
        return f"{key['record_name']} {key['record']}\n"

    def next_mail(self):
        """The next one that reaches the world outside."""
        self.taken += 1
        wait_until(lambda: len(self.remote.mails) >= self.taken, "the mail")
        return self.remote.mails[self.taken - 1]

    def test_a_notice_finds_back_to_who_sent_the_mail_also_after_a_crash(self):
        node = self.node("example.test", "who@far.test")
        self.assertEqual(say(node, ANN, "info@example.test", TEXT.format("one")), 250)
        mail = self.next_mail()
        self.assertEqual(mail.recipients, ["who@far.test"])
        self.assertRegex(mail.sender, r"^SRS0=[a-z2-7]{8}=[a-z2-7]{2}=outside\.test=ann@example\.test$")
        wait_until(lambda: f"sent as {mail.sender}" in node.run("trace", "--from", ANN).stdout, "the trace to show the rewritten sender")
        await_log(node, "sender_rewritten")

        node.kill()
        node.start()
        bounce = "From: <mailer-daemon@far.test>\r\nSubject: failed\r\n\r\nNo such user.\r\n"
        self.assertEqual(say(node, "", mail.sender, bounce), 250)
        notice = self.next_mail()
        self.assertEqual((notice.sender, notice.recipients), ("", [ANN]))
        forged = mail.sender.replace("=ann@", "=bob@")
        self.assertEqual(say(node, "", forged, bounce), 550)
        self.assertEqual(len(self.remote.mails), 2)

    def test_a_sender_too_long_for_the_next_hop_falls_back_to_the_original(self):
        node = self.node("example.test", "who@far.test")
        sender = "b" * 41 + "@outside.test"
        self.assertEqual(say(node, sender, "info@example.test", TEXT.format("lenient")), 250)
        self.assertRegex(self.next_mail().sender, r"^SRS0=.{66}@example\.test$")
        self.remote.behaviour = "strict"
        self.remote.hang_up()
        self.assertEqual(say(node, sender, "info@example.test", TEXT.format("strict")), 250)
        self.assertEqual(self.next_mail()[:2], (sender, ["who@far.test"]))
        # Too long by itself: there is no third try.
        self.assertEqual(say(node, "b" * 30 + sender, "info@example.test", TEXT.format("bounced")), 250)
        self.assertEqual(self.next_mail()[:2], ("", ["b" * 30 + sender]))
        await_log(node, "rewritten_sender_too_long", times=2)

    def test_a_forged_sender_gets_no_bounce_and_the_mail_is_held(self):
        node = self.node("example.test", "no-one@far.test")
        self.dns.add("victim.test", "TXT", "v=spf1 -all")
        # It scores below suspect.
        harmless = TEXT.format("forged").replace(f"Ann <{ANN}>", "Vic <vic@victim.test>").replace("To: info", "To: info@example.test")
        self.assertEqual(say(node, "vic@victim.test", "info@example.test", harmless), 250)
        await_log(node, "mail_held.*its sender is forged")
        # The log line comes before the queue has stored the hold.
        held = re.compile(r"class normal(?s:.*)now: no-one@far\.test.*: held.*forged")
        wait_until(lambda: held.search(node.run("trace", "vic@victim.test").stdout), "the trace to show the hold")
        self.assertEqual(say(node, ANN, "info@example.test", TEXT.format("honest")), 250)
        bounce = self.next_mail()
        self.assertEqual(bounce.recipients, [ANN])
        self.assertIn(b"Final-Recipient: rfc822; info@example.test", bounce.text)
        self.assertNotIn(b"no-one@", bounce.text)
        wait_until(lambda: "sent as SRS0=" in node.run("trace", "--from", ANN).stdout, "the trace to show the rewritten sender")

    def test_each_way_of_passing_mail_on_survives_a_policy_that_only_spf_meets(self):
        node = self.node("example.test", "who@far.test")
        self.dns.add("bank.test", "TXT", "v=spf1 ip4:192.0.2.7 -all")
        self.dns.add("_dmarc.bank.test", "TXT", "v=DMARC1; p=reject")
        records = os.path.join(node.folder, "records")
        with open(records, "w") as file:
            file.write(self.make_key(node, "example.test"))
        node.run("user", "add", "cy@example.test", "--no-password")
        node.run("forwarding", "set", "cy@example.test", "who@far.test", "--no-copy")
        node.run("list", "add", "club@example.test", "who@far.test")
        node.run("list", "add", "talk@example.test", "who@far.test", "--list-fields")
        node.run("list", "add", "news@example.test", "who@far.test", "--moderation", "non-members", "--sender", "clerk@bank.test")
        for address in (f"{name}@example.test" for name in ("info", "cy", "club", "talk", "news")):
            self.assertEqual(say(node, "clerk@bank.test", address, TEXT.format("statement").replace(ANN, "clerk@bank.test")), 250)
            taken = self.next_mail()
            mail = email.message_from_bytes(taken.text)
            self.assertEqual([email.utils.parseaddr(field) for field in (*mail.get_all("From"), mail["Reply-To"])],
                             [(f"Ann via {address.split('@')[0]}", address), ("Ann", "clerk@bank.test")])
            self.assertEqual((mail.get_payload(), taken.sender.split("@")[1]), ("Hello  there.\r\n", "example.test"))
            self.assertIn("d=example.test", mail["DKIM-Signature"])
            if os.path.exists(os.path.join(PEERS, "python3-dkim")):
                self.assertEqual(Dkimpy(None).verify(taken.text, records), "pass")
        self.assertEqual(say(node, ANN, "info@example.test", TEXT.format("no policy")), 250)
        self.assertEqual(email.message_from_bytes(self.next_mail().text)["From"], f"Ann <{ANN}>")

    def test_other_mail_keeps_its_sender(self):
        node = self.node("example.test", "who@far.test")
        for sender, recipient in ((ANN, "who@relay.test"), ("", "info@example.test"), ("bob@example.test", "info@example.test")):
            self.assertEqual(say(node, sender, recipient, TEXT.format("as it is")), 250)
            self.assertEqual(self.next_mail().sender, sender)

    def test_two_forwarders_in_a_row_keep_the_seals_and_the_way_back(self):
        second = self.node("second.test", "who@far.test")
        first = self.node("first.test", "info@second.test", [f"second.test smtp:127.0.0.1:{second.ports['smtp']}"])
        second.change_config('routes = [', f'routes = ["first.test smtp:127.0.0.1:{first.ports["smtp"]}", ')
        second.run("reload")
        records = os.path.join(first.folder, "records")
        with open(records, "w") as file:
            file.write(self.make_key(first, "first.test") + self.make_key(second, "second.test"))

        self.assertEqual(say(first, ANN, "info@first.test", TEXT.format("two")), 250)
        mail = self.next_mail()
        self.assertTrue(mail.sender.startswith("SRS1=") and mail.sender.endswith("@second.test"), mail.sender)
        seals = email.message_from_bytes(mail.text).get_all("ARC-Seal")
        self.assertEqual([("cv=none" in seal, "cv=pass" in seal) for seal in seals], [(False, True), (True, False)], seals)
        results = email.message_from_bytes(mail.text).get_all("ARC-Authentication-Results")[-1]
        self.assertIn("spf=pass", results)
        if os.path.exists(os.path.join(PEERS, "python3-dkim")):
            self.assertRegex(Dkimpy(None).verify_chain(mail.text, records), "^pass")

        self.assertEqual(say(second, "", mail.sender, "Subject: failed\r\n\r\nNo.\r\n"), 250)
        notice = self.next_mail()
        self.assertEqual((notice.sender, notice.recipients), ("", [ANN]))

    def test_a_domain_hears_what_came_in_its_name(self):
        node = self.node("example.test", "who@far.test", top="dmarc.report_every = 4")
        self.assertEqual(say(node, ANN, "alice@example.test", TEXT.format("before it is switched on")), 250)
        node.change_config("dmarc.report_every = 4", "dmarc.send_reports = true\ndmarc.report_every = 4")
        node.run("reload")
        self.assertEqual(say(node, ANN, "alice@example.test", TEXT.format("counted")), 250)
        report = self.next_mail()
        self.assertEqual(report.recipients, ["reports@outside.test"])
        attachment = email.message_from_bytes(report.text).get_payload()[1]
        self.assertRegex(attachment.get_filename(), r"^mx\.example\.test!outside\.test!\d+!\d+!\w+\.xml\.gz$")
        names = {"d": "urn:ietf:params:xml:ns:dmarc-2.0"}
        feedback = ElementTree.fromstring(gzip.decompress(attachment.get_payload(decode=True)))
        row = feedback.find("d:record/d:row", names)
        self.assertEqual((row.find("d:source_ip", names).text, row.find("d:count", names).text), ("192.0.2.7", "1"))
        self.assertEqual(row.find("d:policy_evaluated/d:spf", names).text, "pass")


if __name__ == "__main__":
    run_tests()
