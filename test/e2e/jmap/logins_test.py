"""JMAP has the logins of the other protocols, and loses access as they do. The client is at a front, and commands run at another node."""

import contextlib
import json
import os
import socket
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import run_cluster_tests
from fixtures.directory_case import table
from fixtures.jmap_client import SESSION_PATH, JmapClient, basic, unverified_tls
from fixtures.organisation import ALICE, BOB, PASSWORD, OrganisationCase
from fixtures.posthorn_node import await_log, wait_until
from fixtures.providers.identity_provider import IdentityProvider
from fixtures.providers.oidc_provider import OidcProvider
from fixtures.run_tests import long_test
from jmap.push_clients import EventSource


class LoginsTest(OrganisationCase):
    node_count = 2

    def test_logins(self) -> None:
        self.provider = self.enterContext(IdentityProvider())
        self.provider.issuer = self.provider.url
        self.start(more=f'[oidc]\nissuer = "{self.provider.url}"\naudiences = ["mail"]\nca_file = "{self.provider.ca_file}"')
        self.client = self.enterContext(JmapClient(self.node.ip, self.https_port))
        for check in (self.check_each_request_needs_its_own_credentials, self.check_events_end_access, self.check_app_passwords,
                      self.check_policies, self.check_tokens):
            with self.subTest(check.__name__):
                check()

    def elsewhere(self, *words: str, stdin: str | None = None) -> str:
        output: str = self.without(self.nodes, self.node)[0].run(*words, stdin=stdin).stdout
        return output

    def status(self, authorization: str) -> int:
        return self.client.http("GET", SESSION_PATH, headers={"Authorization": authorization}).status

    def app_password(self, account: str, name: str, *options: str) -> str:
        return basic(account, json.loads(self.elsewhere("app-password", "add", account, name, "--json", *options))["password"])

    @contextlib.contextmanager
    def expect_end(self, authorization: str, status: int = 401) -> Iterator[None]:
        """The block must end both a connection for requests and one for push."""
        self.assertEqual(self.status(authorization), 200)
        with unverified_tls().wrap_socket(socket.create_connection((self.node.ip, self.https_port), 20)) as push:
            push.sendall(f"GET /jmap/events?types=*&closeafter=no&ping=0 HTTP/1.1\r\nHost: a\r\n"
                         f"Authorization: {authorization}\r\n\r\n".encode())
            self.assertRegex(push.recv(65536), b"^HTTP/1.1 200 ")
            yield
            for connection in push, self.client.connection.sock:
                with contextlib.suppress(ConnectionError):
                    while connection.recv(65536):
                        pass
        self.assertEqual(self.status(authorization), status)

    def check_each_request_needs_its_own_credentials(self) -> None:
        for user in ALICE, BOB:
            self.client.authorization = basic(user, PASSWORD)
            self.assertEqual(self.client.read_session()["username"], user)
        self.assertEqual([row["protocol"] for row in self.rows("user", "sessions", BOB)], ["jmap"])
        for authorization in "", "Basic ?", basic(BOB, "wrong"), "Bearer wrong":
            self.assertEqual(self.status(authorization), 401, authorization)
        await_log(self.node, rf'login_failed protocol=jmap account={BOB} client=\S+ reason="the address or the password is wrong"')
        wait_until(lambda: "jmap" in json.dumps(self.node.call("user.logins", address=BOB)), "the recent login")
        self.elsewhere("role", "set", ALICE, "admin")
        with self.expect_end(basic(f"{BOB}*{ALICE}", PASSWORD)):
            self.elsewhere("role", "set", ALICE, "user")

    def check_events_end_access(self) -> None:
        for name, event in (("ann", ["passwd", "--password-stdin"]), ("ben", ["lock"]), ("cem", ["remove", "--yes"]),
                            ("dan", ["rename", "eve@example.test"])):
            self.add(account := f"{name}@example.test")
            with self.expect_end(basic(account, PASSWORD)):
                self.elsewhere("user", event[0], account, *event[1:], stdin="another password\n")
        with self.expect_end(basic(BOB, PASSWORD), 200):
            self.elsewhere("user", "kick", BOB)

    def check_app_passwords(self) -> None:
        self.add(account := "fay@example.test")
        self.assertEqual(self.status(self.app_password(account, "old", "--scope", "imap,pop3,smtp,sieve")), 401)
        with self.expect_end(self.app_password(account, "phone")):
            self.elsewhere("app-password", "revoke", account, "phone")
        tablet = self.app_password(account, "tablet", "--scope", "jmap")
        with self.expect_end(basic(account, PASSWORD)):
            self.elsewhere("policy", "set", "--account", account, "--second-factor", "everybody")
        self.assertEqual(self.status(tablet), 200)

    def check_policies(self) -> None:
        self.add(account := "gus@example.test")
        login = basic(account, PASSWORD)
        for protocol in "jmap", "imap", "smtp":
            with self.expect_end(login, 403):
                self.elsewhere("policy", "set", "--account", account, f"--{protocol}", "forbidden")
            self.elsewhere("policy", "set", "--account", account, f"--{protocol}", "inherit")
        self.elsewhere("policy", "set", "--account", account, "--imap", "forbidden", "--jmap", "allowed")
        with self.expect_end(login, 403):
            self.elsewhere("policy", "set", "--imap", "forbidden")
        self.elsewhere("policy", "set", "--jmap", "allowed")
        self.assertEqual(self.status(login), 200)

    def check_tokens(self) -> None:
        def bearer(account: str, seconds: int) -> str:
            return "Bearer " + self.provider.jwt({"iss": self.provider.url, "aud": "mail", "scope": "mail", "email": account,
                                                  "exp": int(time.time()) + seconds})
        self.add(account := "hal@example.test")
        self.assertEqual(self.status(bearer(account, -60)), 401)
        # Clocks may differ by 30 s, so this one ends within two seconds, on a connection that has logged in with it.
        expiring = bearer(account, -28)
        wait_until(lambda: self.status(expiring) == 401, "the end of the token")
        with self.expect_end(bearer(account, 3600)):
            self.elsewhere("user", "lock", account)

    @long_test
    def test_an_open_stream_ends_when_its_token_is_revoked(self) -> None:
        provider = self.enterContext(OidcProvider())
        self.start(more=table("[oidc]", provider.settings(introspects=True)))
        tokens = [provider.opaque_token(ALICE) for _ in range(2)]
        streams = []
        for token in tokens:
            client = self.enterContext(JmapClient(self.node.ip, self.https_port))
            client.authorization = f"Bearer {token}"
            streams.append(self.enterContext(EventSource(client, ping=1)))
        provider.revoke(tokens[1])
        kept, revoked = streams
        wait_until(lambda: kept.next_event() and not revoked.next_event(), "the end of the stream", 180)
        self.assertTrue(all(kept.next_event() for _ in range(3)))


if __name__ == "__main__":
    run_cluster_tests()
