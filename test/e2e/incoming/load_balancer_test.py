"""haproxy with the configuration of docs/reference/protocols.md, unchanged, before one node and before a cluster.

The test runs in a network namespace of its own, whose loopback gets the addresses of that page."""

import contextlib
import http.client
import imaplib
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

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.full_volume import fill_volume
from fixtures.posthorn_node import PEERS, ROOT, add_test_defaults, await_log, message, wait_until
from fixtures.run_tests import run_tests, skip

# tools/ is on the path by posthorn_node.
from fixtures.cluster_case import ALICE, BOB, PATIENCE, require_raft_engine
from cluster_nodes import ClusterNode, settle

PAGE = pathlib.Path(ROOT, "docs/reference/protocols.md").read_text()
HAPROXY = shutil.which("haproxy", path=os.pathsep.join([PEERS, os.environ["PATH"], "/usr/sbin"]))
PUBLIC, PUBLIC_V6, BALANCER = "192.0.2.1", "2001:db8::1", "10.0.0.100"
OUTSIDER, OUTSIDER_V6, OWNER, OFFICE = "203.0.113.7", "2001:db8:7::7", "198.51.100.9", "10.0.0.50"
LOCAL_HEADER = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0"
ONE_PORT = f"""
listen mail
    bind {PUBLIC}:{{port}},[{PUBLIC_V6}]:{{port}}
    unique-id-format %ci
    server node1 10.0.0.1:25 source {BALANCER} {{options}}
"""
TLS = ssl._create_unverified_context()


def block(language):
    return re.search(rf"```{language}\n(.*?)```", PAGE, re.DOTALL)[1]


def connect(source, port, to=None):
    return socket.create_connection((to or (PUBLIC_V6 if ":" in source else PUBLIC), port), 30, (source, 0))


class Smtp(smtplib.SMTP):
    """Over a socket that is connected already."""

    def __init__(self, connection):
        self.connection = connection
        super().__init__("mail.example.test", local_hostname="client.test")
        self.server_name = self.ehlo()[1].split()[0].decode()

    def _get_socket(self, *_):
        return self.connection

    def relay_code(self):
        self.mail("you@sender.test")
        return self.rcpt("somebody@elsewhere.test")[0]


class Imaps(imaplib.IMAP4):
    def __init__(self, source):
        self.source = source
        super().__init__()

    def _create_socket(self, _):
        return TLS.wrap_socket(connect(self.source, 993))


def with_header(node, header, port=25):
    """A connection as the balancer would make it."""
    connection = connect(BALANCER, port, node.ip)
    connection.sendall(header)
    return connection


def status_of(node, header, path):
    with contextlib.closing(http.client.HTTPConnection(node.ip)) as client:
        client.sock = with_header(node, header, 2080)
        client.request("GET", path)
        return client.getresponse().status


def mails_with(subject):
    with Imaps(OWNER) as client:
        client.login(BOB, "posthorn")
        texts = []
        for mailbox in ("INBOX", "Junk"):
            if client.select(mailbox)[0] == "OK":
                numbers = client.search(None, "SUBJECT", f'"{subject}"')[1][0].split()
                texts += [client.fetch(number, "BODY.PEEK[]")[1][0][1].decode() for number in numbers]
        return texts


def await_mail(subject):
    found = []
    wait_until(lambda: found.extend(mails_with(subject)) or found, subject, PATIENCE)
    return found[0]


class BalancerCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory(dir=os.path.join(ROOT, "build/e2e")))
        cls.dns = cls.enterClassContext(DnsServer())
        cls.dns.add("sender.test", "TXT", f"v=spf1 ip4:{OUTSIDER} ip6:{OUTSIDER_V6} -all")
        cls.dns.add_name("example.org")

    @classmethod
    def start_node(cls, number, volume_size="512MiB"):
        """The balancer's own network is trusted, as it often is."""
        node = ClusterNode(number, os.path.join(cls.folder, str(number)), {"smtp": 25, "submission": 587}, volume_size=volume_size,
                           network="10.0.0", mail='trusted_networks = ["10.0.0.0/24"]',
                           more=f'[dns]\nservers = ["{cls.dns.server}"]\n[limits]\nconnections_per_client = 5')
        config = pathlib.Path(node.config)
        text = re.sub(r"\[http\]\n.*\n", block("toml").replace('"10.0.0.1:', f'"{node.ip}:'), config.read_text())
        text = text.replace("127.0.0.1:2080", f"127.0.0.{number}:2080")  # The nodes share one loopback here.
        for table, port in (("submission", 465), ("imap", 993), ("pop3", 995)):
            text = text.replace(f"[{table}]\n", f'[{table}]\nlisten_tls = ["{node.ip}:{port}"]\n')
        config.write_text(text)
        add_test_defaults(node)
        return cls.enterClassContext(node)

    @classmethod
    def start_haproxy(cls, text, port=25):
        config = pathlib.Path(cls.folder, f"haproxy-{port}.cfg")
        config.write_text(text)
        log = config.with_suffix(".log")
        with log.open("w") as file:
            process = subprocess.Popen([HAPROXY, "-db", "-f", config], stdout=file, stderr=file)
        cls.addClassCleanup(process.wait)
        cls.addClassCleanup(process.kill)

        def greets():
            assert process.poll() is None, log.read_text()
            with contextlib.suppress(OSError), Smtp(connect(OFFICE, port)):
                return True
            return False
        wait_until(greets, "a greeting through haproxy")
        return log


class OneNodeTest(BalancerCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.node = cls.start_node(1)
        cls.haproxy_log = cls.start_haproxy(block("haproxy"))
        wait_until(lambda: cls.haproxy_log.read_text().count("is DOWN") == 4, "that both proxies notice the two missing nodes")

    def tearDown(self):
        self.assertNotIn("node1 is DOWN", self.haproxy_log.read_text())

    def test_received_spf_and_the_log_have_the_client(self):
        for client, literal, spf in ((OUTSIDER, OUTSIDER, "pass"), (OUTSIDER_V6, f"IPv6:{OUTSIDER_V6}", "pass"), (OWNER, OWNER, "fail")):
            with self.subTest(client), Smtp(connect(client, 25)) as smtp:
                smtp.starttls(context=TLS)
                smtp.sendmail("you@sender.test", BOB, message(f"from {client}."))
                text = await_mail(f"from {client}.")
                self.assertIn(f"[{literal}]", text)
                self.assertIn(f"spf={spf}", text)
                self.assertNotIn(BALANCER, text)
                await_log(self.node, rf"mail_accepted .*client={re.escape(client)} ")

    def test_only_a_trusted_client_relays(self):
        for client, code in ((OUTSIDER, 550), (OUTSIDER_V6, 550), (OFFICE, 250)):
            with self.subTest(client), Smtp(connect(client, 25)) as smtp:
                self.assertEqual(smtp.relay_code(), code)

    def test_a_health_check_does_not_get_the_rights_of_the_balancer(self):
        headers = [LOCAL_HEADER, b"PROXY UNKNOWN\r\n", f"PROXY TCP4 {BALANCER} {self.node.ip} 40000 25\r\n".encode()]
        for header in headers:
            with self.subTest(header), Smtp(with_header(self.node, header)) as smtp:
                self.assertEqual(smtp.relay_code(), 550)

    def test_haproxy_may_send_version_1_or_tlvs(self):
        for port, options in ((26, "send-proxy"), (27, "send-proxy-v2 proxy-v2-options crc32c,unique-id")):
            self.start_haproxy(ONE_PORT.format(port=port, options=options), port)
            for client in (OUTSIDER, OUTSIDER_V6):
                with self.subTest(options), Smtp(connect(client, port)) as smtp:
                    smtp.sendmail("you@sender.test", BOB, message(f"{port} {client}."))
                    self.assertIn(f"{client}])", await_mail(f"{port} {client}."))

    def test_a_header_from_anybody_else_is_not_believed(self):
        with Smtp(connect(OUTSIDER, 25, self.node.ip)) as smtp:
            self.assertEqual(smtp.docmd(f"PROXY TCP4 {OFFICE} {self.node.ip} 40000 25")[0], 500)
            self.assertEqual(smtp.relay_code(), 550)

    def test_guessing_at_one_address_does_not_lock_out_the_owner(self):
        def guess():
            with Imaps(OUTSIDER) as client, self.assertRaises(imaplib.IMAP4.error) as refused:
                client.login(ALICE, "guess")
            return str(refused.exception)
        self.assertIn("AUTHENTICATIONFAILED", guess())
        await_log(self.node, rf"login_failed .*client={OUTSIDER} ")
        with contextlib.ExitStack() as guessers:
            for _ in range(4):
                client = Imaps(OUTSIDER)
                guessers.callback(client.shutdown)
                client.send(f"a LOGIN {ALICE} guess\r\n".encode() * 3)
            with Smtp(TLS.wrap_socket(connect(OWNER, 465))) as smtp:
                self.assertEqual(smtp.login(ALICE, "posthorn")[0], 235)
        self.assertNotIn(f"client={BALANCER}", self.node.log())

    def test_connections_are_limited_for_each_client(self):
        with contextlib.ExitStack() as stack:
            def greeting(client):
                return stack.enter_context(connect(client, 587)).recv(3)
            self.assertEqual([greeting("203.0.113.20") for _ in range(6)], [b"220"] * 5 + [b"421"])
            self.assertEqual(greeting("203.0.113.21"), b"220")

    def test_equal_mails_of_clients_that_leave_without_quit_are_all_stored(self):
        """A balancer that reset the connection would make the node take the second one for a retry."""
        for _ in range(2):
            with contextlib.closing(Smtp(connect(OFFICE, 25))) as smtp:
                smtp.sendmail("you@sender.test", BOB, message("the same alarm"))
        wait_until(lambda: len(mails_with("the same alarm")) == 2, "both mails")

    def test_pop3_and_http_take_the_header_too(self):
        header = f"PROXY TCP4 {OUTSIDER} {self.node.ip} 40000 1\r\n".encode()
        for connection in (with_header(self.node, header, 2110), TLS.wrap_socket(with_header(self.node, header, 995))):
            with connection:
                self.assertEqual(connection.recv(3), b"+OK")
        for sent in (LOCAL_HEADER, header):
            self.assertEqual(status_of(self.node, sent, "/readyz"), 200)

    def test_a_missing_header_is_logged_and_a_reload_ends_the_need_for_one(self):
        with with_header(self.node, b"EHLO client.test\r\n") as connection, contextlib.suppress(ConnectionResetError):
            self.assertEqual(connection.recv(3), b"")
        await_log(self.node, rf"proxy_header_failed protocol=smtp proxy={BALANCER} error=\"the PROXY header is missing\"")
        config = pathlib.Path(self.node.config)
        text = config.read_text()
        second = "10.0.0.101"
        config.write_text(text.replace(f'"{BALANCER}"', f'"{BALANCER}", "{second}"'))
        self.node.run("reload")
        connection = connect(second, 25, self.node.ip)
        connection.sendall(b"PROXY UNKNOWN\r\n")
        with Smtp(connection) as smtp:
            self.assertEqual(smtp.relay_code(), 550)
        config.write_text(text)
        self.node.run("reload")
        with Smtp(connect(second, 25, self.node.ip)) as smtp:
            self.assertEqual(smtp.relay_code(), 250)


class FullVolumeTest(BalancerCase):
    def test_readers_get_through_while_smtp_is_closed(self):
        node = self.start_node(1, "64MiB")
        log = self.start_haproxy(block("haproxy"))
        fill_volume(node, BOB)
        wait_until(lambda: all(f"{server} is DOWN" in log.read_text() for server in ("smtp/node1", "mailboxes/node2", "mailboxes/node3")),
                   "that haproxy closes SMTP", PATIENCE)
        with Imaps(OWNER) as client:
            client.login(BOB, "posthorn")
            self.assertGreater(int(client.select()[1][0]), 10)
        self.assertNotIn("mailboxes/node1 is DOWN", log.read_text())


class ClusterTest(BalancerCase):
    @classmethod
    def setUpClass(cls):
        require_raft_engine()
        super().setUpClass()

    def send_at_once(self, count, name):
        """haproxy takes the node with the fewest connections, so each of these goes to another one."""
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(Smtp(connect(OUTSIDER, 25))) for _ in range(count)]
            for i, client in enumerate(clients):
                self.assertEqual(client.relay_code(), 550)
                client.rset()
                client.sendmail("you@sender.test", BOB, message(f"{name} {i}."))
        for i in range(count):
            self.assertIn(f"[{OUTSIDER}]", await_mail(f"{name} {i}."))
        return {client.server_name for client in clients}

    def test_all_nodes_get_clients_with_their_addresses_and_a_dead_one_gets_none(self):
        nodes = [self.start_node(number) for number in (1, 2, 3)]
        nodes[0].ask("init")
        for node in nodes[1:]:
            node.join(nodes[0])
        coordinator = settle(nodes)
        passing, dying = [node for node in nodes if node is not coordinator]
        wait_until(lambda: passing.is_front() and dying.is_front(), "that all nodes run sessions", PATIENCE)
        wait_until(lambda: all(status_of(node, LOCAL_HEADER, "/readyz") == 200 for node in nodes), "that all are ready", PATIENCE)
        log = self.start_haproxy(block("haproxy"))
        self.assertEqual(self.send_at_once(3, "three"), {f"node{node.number}.example.test" for node in nodes})

        dying.kill()
        wait_until(lambda: log.read_text().count(f"node{dying.number} is DOWN") >= 2, "that haproxy misses the node", PATIENCE)
        self.assertEqual(self.send_at_once(2, "two"), {f"node{node.number}.example.test" for node in (coordinator, passing)})
        dying.start()
        wait_until(lambda: log.read_text().count(" is UP") == log.read_text().count(" is DOWN"), "that all three are up", PATIENCE)

        passing.ask("drain", str(passing.number))
        wait_until(lambda: not passing.is_front(), "that the node passes its clients on", PATIENCE)
        for header, code in ((f"PROXY TCP4 {OFFICE} {PUBLIC} 1 25\r\n".encode(), 250), (LOCAL_HEADER, 550)):
            with Smtp(with_header(passing, header)) as smtp:
                self.assertEqual(smtp.server_name, f"node{coordinator.number}.example.test")
                self.assertEqual(smtp.relay_code(), code)


def enter_own_network():
    if os.environ.get("POSTHORN_UNSHARED_PID") != str(os.getpid()):
        unshare = ["unshare", "--net"] if os.geteuid() == 0 else ["unshare", "--map-root-user", "--net"]
        if subprocess.run([*unshare, "true"], check=False).returncode != 0:
            skip("there is no network namespace to be had")
        os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], os.environ | {"POSTHORN_UNSHARED_PID": str(os.getpid())})
    addresses = ["10.0.0.1/24", PUBLIC, OWNER, "203.0.113.1/24", f"{PUBLIC_V6} nodad", f"{OUTSIDER_V6} nodad"]
    commands = "link set lo up\n" + "".join(f"address add dev lo {address}\n" for address in addresses)
    subprocess.run(["ip", "-batch", "-"], input=commands, text=True, check=True)


if __name__ == "__main__":
    if HAPROXY is None:
        skip("haproxy is not in build/peers/bin; run `make peers`")
    enter_own_network()
    run_tests()
