"""Relayhosts as Microsoft 365 and Google run them: XOAUTH2 and limits. Also failover between a host's addresses."""

import base64
import concurrent.futures
import json
import os
import pathlib
import re
import smtplib
import socketserver
import sys
import threading
import unittest
from collections.abc import Mapping
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, require_raft_engine
from fixtures.dns_server import DnsServer
from fixtures.filter_servers import BadFilter
from fixtures.outgoing_mail import queue_is_empty, queued_mails, submit
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.providers import dead_servers
from fixtures.providers.token_server import CLIENT_SECRET, TokenServer
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import long_test, run_tests

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, await_fronts

SENDER = "mailer@example.test"
SMALL = {"volume_size": "128MiB", "segment_size": "2MiB"}


class Relay(socketserver.ThreadingTCPServer):
    """With `tokens` it wants XOAUTH2, and closes after each mail. Beyond `places` connections it answers mail with 432."""

    daemon_threads = True

    def __init__(self, tokens: TokenServer | None = None, places: int = 100) -> None:
        super().__init__(("127.0.0.1", 0), RelayDialogue)
        self.hop = f"smtp:127.0.0.1:{self.server_address[1]}"
        self.tokens = tokens
        self.places = threading.Semaphore(places)
        self.may_answer = threading.Event()  # The end of a mail waits for it.
        self.may_answer.set()
        self.taken: list[str] = []  # For each mail, who has logged in.
        self.refusals: list[str] = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.may_answer.set()
        self.shutdown()
        self.server_close()


class RelayDialogue(socketserver.StreamRequestHandler):
    server: Relay
    user = ""

    def say(self, text: str) -> None:
        self.wfile.write(text.encode() + b"\r\n")

    def refuse(self, text: str) -> None:
        self.server.refusals.append(text)
        self.say(text)

    def handle(self) -> None:
        has_place = self.server.places.acquire(blocking=False)
        try:
            self.say("220 relay.test")
            while (line := self.rfile.readline()) and self.answer(line, has_place):
                pass
        except OSError:
            pass
        finally:
            if has_place:
                self.server.places.release()

    def answer(self, line: bytes, has_place: bool) -> bool:
        if len(line) > 512:
            self.refuse("500 5.5.2 The line is too long")
        elif line.startswith(b"EHLO"):
            self.say("250-relay.test\r\n250 AUTH XOAUTH2")
        elif line.startswith(b"AUTH XOAUTH2"):
            self.log_in()
        elif line.startswith(b"DATA"):
            self.receive(has_place)
            return self.server.tokens is None
        else:
            self.say("221 Bye" if line.startswith(b"QUIT") else "250 OK")
        return True

    def log_in(self) -> None:
        assert self.server.tokens
        self.say("334 ")
        self.user = self.server.tokens.user_of(self.rfile.readline()) or ""
        if self.user:
            self.say("235 2.7.0 Accepted")
            return
        self.say("334 " + base64.b64encode(b'{"status":"401"}').decode())
        self.refuse("535 5.7.3 Authentication unsuccessful" if self.rfile.readline() == b"\r\n" else "501 5.5.2 Not empty")

    def receive(self, has_place: bool) -> None:
        self.say("354 Go on")
        while self.rfile.readline() not in (b".\r\n", b""):
            pass
        if not has_place:
            self.refuse("432 4.3.2 Concurrent connections limit exceeded")
            return
        self.server.may_answer.wait()
        self.server.taken.append(self.user)
        self.say("250 2.0.0 OK")


def next_hop(hop: str, keys: Mapping[str, object]) -> str:
    return "[[next_hop]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in {"hop": hop, **keys}.items())


def warnings(node: Any) -> str:
    """About next hops. Those of other nodes are in the cluster's part of the status."""
    return " ".join(re.findall(r'"[^"]*(mail for smtp:[^"]*)"', node.run("status", "--json", check=False).stdout))


def queued(node: Any) -> list[dict[str, Any]]:
    """The recipients."""
    return [one for mail in queued_mails(node) for one in mail["first_recipients"]]


class RelayhostTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.tokens = cls.enterClassContext(TokenServer())
        cls.node = cls.enterClassContext(Node(**SMALL, deliver="routes = []", queue="retry_min = 3600"))
        cls.base = pathlib.Path(cls.node.config).read_text()

    def write_config(self, hop: str, **keys: object) -> None:
        pathlib.Path(self.node.config).write_text(self.base.replace("routes = []", f'routes = ["* {hop}"]') + next_hop(hop, keys))

    def use(self, relay: Relay, **keys: object) -> None:
        self.write_config(relay.hop, **keys)
        self.node.run("reload")
        self.tokens.requests.clear()

    def send(self, count: int = 1) -> None:
        for _ in range(count):
            submit(self.node, ["customer@far.test"])

    def check_is_relayed(self, relay: Relay) -> None:
        before = len(relay.taken)
        self.send()
        self.await_empty_queue()
        self.assertEqual(relay.taken[before:], [SENDER])

    def await_empty_queue(self) -> None:
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)

    def test_each_grant_logs_in_and_its_token_is_reused_until_it_is_revoked(self) -> None:
        for grant in self.tokens.microsoft, self.tokens.google, self.tokens.refreshing:
            with self.subTest(grant.__name__), Relay(self.tokens) as relay:
                self.use(relay, username=SENDER, **grant())
                self.check_is_relayed(relay)
                self.check_is_relayed(relay)
                self.assertEqual(len(self.tokens.requests), 1)
                self.tokens.revoke_all()
                self.check_is_relayed(relay)
                self.assertEqual((len(self.tokens.requests), relay.refusals), (2, ["535 5.7.3 Authentication unsuccessful"]))

    def test_an_expired_token_is_not_sent_and_a_new_refresh_token_is_kept_in_its_file(self) -> None:
        relay = self.enterContext(Relay(self.tokens))
        self.tokens.lifetime = 0
        self.addCleanup(setattr, self.tokens, "lifetime", 3599)
        self.use(relay, username=SENDER, **self.tokens.refreshing())
        for _ in range(2):
            self.check_is_relayed(relay)
            self.tokens.revoke_all()
        self.node.run("reload")
        self.check_is_relayed(relay)
        self.assertEqual((len(self.tokens.requests), relay.refusals), (3, []))

    def test_queue_and_status_say_why_there_is_no_token_and_nothing_bounces(self) -> None:
        relay = self.enterContext(Relay(self.tokens))
        self.tokens.client_secret = "another"
        self.addCleanup(setattr, self.tokens, "client_secret", CLIENT_SECRET)
        self.use(relay, username=SENDER, **self.tokens.microsoft())
        self.send()
        why = "get an OAuth token from 127.0.0.1: invalid_client: AADSTS7000215: Invalid client secret provided."
        wait_until(lambda: queued(self.node)[0]["last_answer"].endswith(why), "the reason in the queue")
        self.assertRegex(warnings(self.node), rf"mail for {relay.hop} is deferred \(1 waiting\): .*{why}")
        self.tokens.client_secret = CLIENT_SECRET
        self.node.run("queue", "flush")
        self.await_empty_queue()
        self.assertEqual((relay.taken, warnings(self.node)), ([SENDER], ""))
        self.assertNotIn(CLIENT_SECRET, self.node.log())

    def test_settings_that_cannot_work_or_would_leak_the_token_are_refused(self) -> None:
        good = {"username": SENDER, "tls": "required", **self.tokens.microsoft()}
        for change, why in [({"tls": "encrypted"}, 'OAuth needs tls = "required"'), ({"username": ""}, "needs username"),
                            ({"password": "x"}, "a password or OAuth"), ({"oauth_token_url": "http://127.0.0.1/"}, "https URL"),
                            ({"oauth_client_secret_file": self.tokens.ca_file}, "only the secret"),
                            ({"connections_max": "3"}, "must be a number")]:
            self.write_config("smtp:relay.test:587", **good | change)
            refused = self.node.run("reload", check=False)
            self.assertIn(why, " ".join((refused.stdout + refused.stderr).split()))

    def test_no_connection_beyond_connections_max_is_opened(self) -> None:
        relay = self.enterContext(Relay(places=2))
        relay.may_answer.clear()
        self.use(relay, connections_max=2)
        self.send(8)
        wait_until(lambda: sorted(one["state"] for one in queued(self.node)) == 2 * ["claimed"] + 6 * ["waiting"], "two under way")
        self.assertEqual(relay.refusals, [])
        relay.may_answer.set()
        self.await_empty_queue()

    def test_the_next_mail_follows_a_delivery_that_gave_up_its_worker_to_wait(self) -> None:
        slow = self.enterContext(RemoteServer(pause=0.8))
        self.write_config(f"smtp:127.0.0.1:{slow.port}", connections_max=1)
        self.node.run("reload")
        self.send(2)
        self.await_empty_queue()

    def test_432_lowers_the_concurrency_without_any_setting(self) -> None:
        relay = self.enterContext(Relay(places=3))
        relay.may_answer.clear()
        self.use(relay)
        self.send(12)
        wait_until(lambda: sum(one["attempts"] for one in queued(self.node)) >= 1, "a refusal")
        self.assertLessEqual(len(relay.refusals), 3)
        relay.may_answer.set()
        wait_until(lambda: self.node.run("queue", "flush") and queue_is_empty(self.node), "an empty queue", 60)
        self.assertEqual(len(relay.taken), 12)

    def test_mail_waits_for_the_rate_without_an_attempt_until_a_reload_lifts_it(self) -> None:
        relay = self.enterContext(Relay())
        self.use(relay, messages_per_minute=1)
        self.send(18)
        wait_until(lambda: re.search(r"needs (1[5-7]) minutes .*\(\1 waiting\)", warnings(self.node)), "the backlog in the status")
        self.assertEqual({(one["attempts"], one["pause_reason"]) for one in queued(self.node)},
                         {(0, "waiting for next_hop.messages_per_minute")})
        self.use(relay)
        self.await_empty_queue()
        self.assertEqual(len(relay.taken), 18)


class ClusterLimitsTest(ClusterCase):
    @long_test
    def test_four_nodes_share_the_credentials_and_divide_the_rate(self) -> None:
        require_raft_engine()
        tokens = self.enterContext(TokenServer())
        relay = self.enterContext(Relay(tokens))
        keys = next_hop(relay.hop, {"username": SENDER, "messages_per_minute": 1, **tokens.google()})
        nodes = self.make_small_cluster(4, volume_size="256MiB", more=f'[deliver]\nroutes = ["* {relay.hop}"]\n{keys}')
        await_fronts(nodes[1:])

        def has_a_quarter_of_the_rate() -> bool:
            with smtplib.SMTP(nodes[2].ip, nodes[2].ports["submission"], "client.test", PATIENCE) as client:
                client.login(ALICE, PASSWORD)
                client.sendmail(ALICE, "customer@far.test", f"From: {ALICE}\r\n\r\nA mail.\r\n")
            backlogs = re.findall(r"needs (\d+) minutes [^(]*\((\d+) waiting\)", warnings(nodes[0]))
            return any(int(minutes) == 4 * int(waiting) for minutes, waiting in backlogs)
        wait_until(has_a_quarter_of_the_rate, "four minutes for each mail, as any node tells", PATIENCE)
        wait_until(lambda: SENDER in relay.taken, "the first mail", PATIENCE)


class FailoverTest(unittest.TestCase):
    @unittest.skipUnless(dead_servers.has_mount_namespaces(), "needs mount namespaces")
    def test_each_kind_of_client_gets_past_an_address_that_is_switched_off(self) -> None:
        """SMTP and call-outs use the node's resolver, the scanner is an asynchronous client, and the token's is a blocking one."""
        name = dead_servers.NAME
        tokens, dns = self.enterContext(TokenServer(name)), self.enterContext(DnsServer())
        relay, remote, scanner = (self.enterContext(one) for one in (Relay(tokens), RemoteServer(), BadFilter("breaks", seed=1)))
        for port in tokens.port, remote.port, scanner.port:
            self.enterContext(dead_servers.switched_off(dead_servers.DEAD, port))
        for address in dead_servers.DEAD, "127.0.0.1":
            dns.add(name, "A", address)
        routes = json.dumps([f"far.test {relay.hop}", f"* smtp:{name}:{remote.port}"])
        node = Node(**SMALL, mail='relay_domains = ["inner.test"]', queue="retry_min = 3600",
                    top=f'dns.servers = ["{dns.server}"]\ncallout = {{relay_domains = true, deadline = 10}}\n'
                        f'filter.rspamd = "{name}:{scanner.port}"\nfilter.others_wait = 10\nfilter.milters_defer = false',
                    deliver=f"connect_timeout = 10\nroutes = {routes}\n" + next_hop(relay.hop, {"username": SENDER, **tokens.microsoft()})
                    + next_hop(f"smtp:{name}:{remote.port}", {"tls": "opportunistic"}))
        dead_servers.give_name(node, dead_servers.DEAD, "127.0.0.1")
        self.enterContext(node)

        def offer(recipient: str) -> int:
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "client.test", 60) as client:
                client.ehlo()
                client.mail("")
                code = client.rcpt(recipient)[0]
                return client.data(message("in"))[0] if code == 250 else code

        with concurrent.futures.ThreadPoolExecutor() as threads:
            codes = threads.map(offer, ["no-such-user@inner.test", "bob@example.test"])
            submit(node, ["a@far.test", "b@other.test"])
            self.assertEqual(list(codes), [550, 250])
        wait_until(lambda: relay.taken and remote.mails, "both mails at their first attempt", 60)
        self.assertGreater(scanner.visits, 0)


if __name__ == "__main__":
    run_tests()
