"""Certificates by ACME from Pebble, as clients see them, and several certificates in one file."""

import base64
import contextlib
import json
import os
import pathlib
import re
import shutil
import smtplib
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.authority import Authority
from fixtures.cluster_case import PATIENCE, ClusterCase, require_raft_engine
from operations.pebble import PEBBLE, NewerPebble, Pebble
from fixtures.posthorn_node import POSTHORN, ROOT, Node, await_log, wait_until
from fixtures.run_tests import long_test, run_tests

from cluster_nodes import form, settle

HOST = "mx.example.test"
NOWHERE = "127.0.0.2"  # Nothing listens there.
SMALL = {"volume_size": "128MiB", "segment_size": "2MiB"}
needs_pebble = unittest.skipUnless(PEBBLE, "Pebble is missing: run scripts/peers/unpack-peers.sh")


def shown(context, port, name, ip="127.0.0.1"):
    """The certificate for that name in DER; None if the client does not accept it."""
    with contextlib.suppress(ssl.SSLCertVerificationError), socket.create_connection((ip, port), 30) as plain:
        with context.wrap_socket(plain, server_hostname=name) as secured:
            return secured.getpeercert(binary_form=True)
    return None


def shown_by_smtp(context, port, name, ip="127.0.0.1"):
    with smtplib.SMTP(ip, port, "client.test", timeout=30) as client:
        client.ehlo()
        assert client.docmd("STARTTLS")[0] == 220
        plain, client.sock = client.sock, None
        with contextlib.suppress(ssl.SSLCertVerificationError), plain, context.wrap_socket(plain, server_hostname=name) as secured:
            return secured.getpeercert(binary_form=True)
    return None


def public_key(certificate):
    command = ["openssl", "x509", "-inform", "DER", "-noout", "-pubkey"]
    return subprocess.run(command, input=certificate, capture_output=True, check=True).stdout


def renewal_id(certificate: bytes) -> str:
    """RFC 9773 §4.1."""
    command = ["openssl", "x509", "-inform", "DER", "-noout", "-serial", "-ext", "authorityKeyIdentifier"]
    text = subprocess.run(command, input=certificate, capture_output=True, check=True).stdout.decode()
    key = bytes.fromhex(re.findall(r"(?:[0-9A-F]{2}:){3,}[0-9A-F]{2}", text)[0].replace(":", ""))
    serial = int(re.findall(r"serial=(\w+)", text)[0], 16)
    parts = key, serial.to_bytes(serial.bit_length() // 8 + 1, "big")
    return ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)


def rows(node):
    """Of `acme status`, by their first names."""
    return {row["names"][0]: row for row in json.loads(node.run("acme", "status", "--json").stdout)["certificates"]}


def acme_warnings(node):
    status = json.loads(node.run("status", "--json", check=False).stdout)
    return " ".join(row["warning"] for row in status["warnings"] if row["key"].startswith("acme"))


def metric(node, name):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics") as page:
        return float(re.search(rf"^{re.escape(name)} (\S+)$", page.read().decode(), re.MULTILINE)[1])


def append(node, text):
    with open(node.config, "a") as file:
        file.write(text)


class SeveralCertificatesTest(unittest.TestCase):
    def test_each_name_gets_its_certificate_and_a_reload_adds_one(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        authority = Authority(folder)
        trust = ssl.create_default_context(cafile=authority.file)

        def add(name, parts=("cert.pem", "key.pem")):
            issued = authority.issue(name)
            for part in parts:
                with open(folder / f"all-{part}", "a") as file:
                    file.write(pathlib.Path(issued, part).read_text())

        add(HOST)
        with Node(**SMALL, top=f'tls.certificate = "{folder}/all-cert.pem"\ntls.key = "{folder}/all-key.pem"') as node:
            self.assertIsNone(shown(trust, node.ports["imaps"], "mail.second.test"))
            add("mail.second.test")
            add("mail.third.test", ["cert.pem"])
            node.run("reload")
            for name in HOST, "mail.second.test":
                for protocol in "imaps", "pop3s", "submissions":
                    self.assertTrue(shown(trust, node.ports[protocol], name), (protocol, name))
                self.assertTrue(shown_by_smtp(trust, node.ports["smtp"], name))
            checked = node.run("config", "check", check=False)
            self.assertRegex(" ".join((checked.stdout + checked.stderr).split()), "certificate for mail.third.test in .* is not used")
            serving = json.loads(node.run("status", "--json", check=False).stdout)["serving"]
            self.assertEqual([row["names"] for row in serving["certificates"]], [[HOST], ["mail.second.test"]])
            self.assertIn("_25._tcp.mail.second.test.", node.run("dns", "--address", "192.0.2.1").stdout)


@needs_pebble
class OneNodeTest(unittest.TestCase):
    def start_ca(self, **options):
        self.ca = self.enterContext(Pebble(self.enterContext(tempfile.TemporaryDirectory()), **options))
        self.ca.dns.point(HOST, "127.0.0.1")

    def make_node(self, acme=None):
        """Not started. `acme`: more keys of [acme]; None: ACME is off."""
        node = Node(**SMALL, top=f'dns.servers = ["{self.ca.dns.server}"]\npublic.listen = ["127.0.0.1:{self.ca.http_port}"]\n'
                                 f'public.listen_tls = ["127.0.0.1:{self.ca.tls_port}"]\npublic.ports = ["imaps=993", "submissions=465"]')
        if acme is not None:
            append(node, f"[acme]\n{self.ca.keys}{acme}\n")
        return node

    def served(self, node, name=HOST):
        return shown(self.ca.trust(), node.ports["imaps"], name)

    def await_certificate(self, node, name=HOST, other_than=None):
        try:
            wait_until(lambda: self.served(node, name) not in (None, other_than), f"a certificate for {name}", 60)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{node.log()[-3000:]}\n{self.ca.log()[-3000:]}") from None
        return self.served(node, name)

    def test_a_certificate_that_the_ca_calls_overdue_is_replaced_with_the_profile(self) -> None:
        self.start_ca()
        newer = self.enterContext(NewerPebble(self.ca))
        self.ca.keys = self.ca.keys.replace(f"https://ca.test:{self.ca.port}", newer.url)
        with self.make_node('profile = "tlsserver"') as node:
            first = self.await_certificate(node)
            newer.may_advise.set()
            self.await_certificate(node, other_than=first)
            self.assertEqual(newer.asked_about[0], renewal_id(first))
            self.assertEqual([(order["profile"], order.get("replaces")) for order in newer.orders],
                             [("tlsserver", None), ("tlsserver", renewal_id(first))])
            await_log(node, "acme_renewal_scheduled.*https://ca.test/incident")

    def test_http_01_with_optional_names_renewal_failure_and_restart(self):
        self.start_ca()
        self.ca.dns.point("mail.example.test", "127.0.0.1")
        self.ca.dns.point("autoconfig.example.test", NOWHERE)
        self.ca.dns.point("mta-sts.example.test", "127.0.0.1")
        with self.make_node('names = ["mail.example.test"]\ncontact = "alice@example.test"') as node:
            first = self.await_certificate(node)
            self.assertEqual(shown_by_smtp(self.ca.trust(), node.ports["smtp"], "mail.example.test"), first)
            self.await_certificate(node, "mta-sts.example.test")
            self.assertTrue(shown(self.ca.trust(), self.ca.tls_port, "mta-sts.example.test"))
            self.assertEqual({name.split(".")[0]: row["state"] for name, row in rows(node).items()},
                             {"mail": "valid", "autoconfig": "failing", "autodiscover": "not_in_dns", "mta-sts": "valid"})
            self.assertEqual((self.ca.orders(), acme_warnings(node)), (3, ""))
            records = "".join(node.run("dns", "--address", "192.0.2.1").stdout.split())
            self.assertIn(rows(node)["mail.example.test"]["tlsa"].split()[-1], records)

            node.run("acme", "renew")
            second = self.served(node)
            self.assertNotEqual(second, first)
            self.assertEqual(public_key(second), public_key(first))

            self.ca.stop()
            self.ca.start()
            self.ca.dns.point(HOST, NOWHERE)
            failed = node.run("acme", "renew", check=False)
            self.assertEqual(failed.returncode, 1, failed.stdout)
            self.assertIn(f"{HOST} was not validated", failed.stdout)
            await_log(node, "acme_renewal_failed .*port 80 reaches public.listen")
            self.assertEqual(metric(node, "posthorn_acme_renewal_failing"), 1)

            # The volume alone has the certificate, the failure and its back-off.
            node.stop()
            for name in "acme-cert.pem", "acme-key.pem":
                os.remove(os.path.join(node.folder, name))
            node.start()
            self.assertEqual(self.await_certificate(node), second)
            self.assertRegex(acme_warnings(node), r"main certificate expires on \d{4}-.* was not validated.*`posthorn acme renew`")
            self.assertEqual(self.ca.orders(), 1)

            self.ca.dns.point(HOST, "127.0.0.1")
            node.run("acme", "renew")
            self.assertEqual((acme_warnings(node), metric(node, "posthorn_acme_renewal_failing")), ("", 0))
            self.assertEqual(public_key(self.served(node)), public_key(first))

    def test_tls_alpn_01_with_account_binding_renews_a_short_lived_certificate_by_itself(self):
        self.start_ca(lifetime=8, requires_binding=True)
        with self.make_node('challenge = "tls-alpn-01"') as node:
            first = self.await_certificate(node)
            self.assertEqual(public_key(self.await_certificate(node, other_than=first)), public_key(first))
        self.assertNotIn("Attempting to validate w/ HTTP", self.ca.log())

    def test_dns_01_for_a_wildcard_after_a_reload_and_as_confined_as_systemd_does_it(self):
        self.start_ca()
        node = self.make_node()
        node.program = [sys.executable, f"{ROOT}/test/e2e/package/confined.py", f"{ROOT}/packaging/systemd/posthorn.service", POSTHORN]
        with node:
            node.program = [POSTHORN]
            self.assertIn("ACME is off", node.run("acme", "status", check=False).stderr)
            append(node, f'[acme]\n{self.ca.keys}challenge = "dns-01"\ndns_command = {json.dumps(self.ca.dns.command)}\n'
                         'names = ["*.example.test"]\n')
            node.run("reload")
            self.assertEqual(self.await_certificate(node), self.served(node, "any.example.test"))
            self.assertEqual((list(rows(node)), self.ca.orders(), list(self.ca.dns.txt.iterdir())), (["*.example.test"], 1, []))

    @long_test
    def test_a_new_key_and_the_operators_own_certificate(self):
        self.start_ca()
        own = self.ca.authority.issue(HOST)
        with self.make_node("") as node:
            first = self.await_certificate(node)
            node.run("acme", "renew", "--new-key")
            self.assertNotEqual(public_key(self.served(node)), public_key(first))
            append(node, f'[tls]\ncertificate = "{own}/cert.pem"\nkey = "{own}/key.pem"\n')
            node.run("reload")
            self.assertIn("is used instead", node.run("acme", "renew").stdout)
            self.assertTrue(shown(ssl.create_default_context(cafile=self.ca.authority.file), node.ports["imaps"], HOST))
            self.assertEqual(node.run("dns", "--address", "192.0.2.1").stdout.count(f"_25._tcp.{HOST}."), 2)

    @long_test
    def test_an_expired_certificate_blocks_neither_a_reload_nor_a_start(self):
        self.start_ca(lifetime=6)
        with self.make_node("") as node:
            self.await_certificate(node)
            self.ca.stop()
            wait_until(lambda: self.served(node) is None, "its expiry")
            self.assertIn("cannot reach the CA", acme_warnings(node))
            node.run("reload")
            node.stop()
            node.start()
            self.ca.start()
            self.await_certificate(node)

    @long_test
    def test_a_backup_has_the_certificate_and_its_key(self):
        self.start_ca()
        backup = os.path.join(self.ca.folder, "backup")
        with self.make_node("") as node:
            first = self.await_certificate(node)
            node.run("backup", backup)
        restored = self.make_node("")
        self.addCleanup(shutil.rmtree, restored.folder, ignore_errors=True)
        restored.run("restore", backup)
        with restored:
            self.assertEqual((self.await_certificate(restored), self.ca.orders()), (first, 1))


@needs_pebble
class ClusterTest(ClusterCase):
    def setUp(self):
        super().setUp()
        require_raft_engine()
        self.ca = self.enterContext(Pebble(self.folder))

    def served(self, nodes, name):
        return {shown_by_smtp(self.ca.trust(), node.ports["smtp"], name, node.ip) for node in nodes}

    def await_everywhere(self, nodes, name):
        """The one certificate that they all have for the name."""
        def is_served():
            with contextlib.suppress(OSError):
                return None not in self.served(nodes, name)
            return False
        wait_until(is_served, f"a certificate for {name} on all nodes", PATIENCE)
        certificate, = self.served(nodes, name)
        return certificate

    def form_and_turn_acme_on(self):
        """At a node that is not the coordinator. No challenge reaches the coordinator. Returns it, and the others."""
        nodes = [self.make_node(number, volume_size="256MiB", more=f'[dns]\nservers = ["{self.ca.dns.server}"]\n'
                                f'[public]\nlisten = ["{self.network}.{number}:{self.ca.http_port}"]') for number in (1, 2, 3)]
        coordinator = form(nodes)
        others = self.without(nodes, coordinator)
        for node in nodes:
            self.ca.dns.point(f"node{node.number}.example.test", others[node.number % 2].ip)
        append(others[0], f"[acme]\n{self.ca.keys}names = []\n")
        others[0].run("reload")
        return coordinator, others

    def test_one_order_serves_all_nodes_also_after_a_failover(self):
        coordinator, others = self.form_and_turn_acme_on()
        first = self.await_everywhere([coordinator, *others], "node1.example.test")
        self.kill(coordinator, others)
        wait_until(lambda: '"is_in_charge":true' in others[0].run("acme", "status", "--json", check=False).stdout, "a failover", PATIENCE)
        self.assertEqual((self.await_everywhere(others, "node3.example.test"), self.ca.orders()), (first, 1))

    @long_test
    def test_a_failover_in_the_middle_of_an_order_is_harmless(self):
        coordinator, others = self.form_and_turn_acme_on()
        first = self.await_everywhere(others, "node1.example.test")
        self.ca.dns.point("mail.example.test", others[1].ip)
        self.edit(others[0], "names = []", 'names = ["mail.example.test"]')
        others[0].run("reload")
        wait_until(lambda: self.ca.orders() == 2, "the second order", PATIENCE)
        self.kill(coordinator, others)
        second = self.await_everywhere(others, "mail.example.test")
        self.assertEqual((public_key(second), self.ca.orders()), (public_key(first), 3))
        self.assertEqual([row["state"] for node in others for row in rows(node).values()], ["valid", "valid"])
        coordinator.start()
        self.assertEqual(self.await_everywhere([coordinator], "mail.example.test"), second)

    @long_test
    def test_a_node_that_waits_to_join_orders_nothing_and_then_adds_its_name(self):
        ca, nodes = self.ca, []
        for number in 1, 2:
            ca.dns.point(f"node{number}.example.test", f"{self.network}.{number}")
            nodes.append(self.make_node(number, more=f'[dns]\nservers = ["{ca.dns.server}"]\n[acme]\n{ca.keys}challenge = "tls-alpn-01"\n'
                                                     f'[public]\nlisten_tls = ["{self.network}.{number}:{ca.tls_port}"]'))
        wait_until(lambda: shown(ca.trust(), ca.tls_port, "node1.example.test", nodes[0].ip), "the first certificate", PATIENCE)
        self.assertEqual((ca.orders(), rows(nodes[1])["node2.example.test"]["state"]), (1, "pending"))
        form(nodes)
        wait_until(lambda: shown(ca.trust(), ca.tls_port, "node2.example.test", nodes[1].ip), "the name of the second node", PATIENCE)
        self.without(nodes, settle(nodes))[0].run("acme", "renew")


if __name__ == "__main__":
    run_tests()
