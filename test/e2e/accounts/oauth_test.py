"""OAUTHBEARER and XOAUTH2 with access tokens of a real OpenID Connect provider."""

import base64
import contextlib
import hashlib
import hmac
import json
import os
import socket
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures import mail_clients
from fixtures.authority import openssl
from fixtures.directory_case import ACCEPTED, ALICE, ANN, BOB, LATER, SECONDS, WRONG, DirectoryCase, log_in, outcome_of, send, table
from fixtures.ldap_server import LdapServer, person
from fixtures.providers.oidc_provider import MODULES, OidcProvider
from fixtures.peer_server import unrelated_ca_file
from fixtures.posthorn_node import await_log, message, wait_until
from fixtures.run_tests import run_tests

HERE = os.path.dirname(os.path.abspath(__file__))
MECHANISMS = "OAUTHBEARER", "XOAUTH2"
PROTOCOLS = "imap", "pop3", "submission", "managesieve"


def call(*command, stdin=None):
    return subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=SECONDS, check=False)


def encode(data):
    """A part of a JWT."""
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode().rstrip("=")


class SaslClient:
    """One connection, before the login. `challenge` is what the server has explained its refusal with."""

    # The command that lists the mechanisms, the end of its response, the command that logs in, and the start of a success.
    SYNTAX = {"imap": ("a CAPABILITY", "a OK", "a AUTHENTICATE {} {}", "a OK"),
              "pop3": ("CAPA", ".", "AUTH {} {}", "+OK"),
              "submission": ("EHLO client.test", "250 ", "AUTH {} {}", "235"),
              "managesieve": (None, "OK", 'AUTHENTICATE "{}" "{}"', "OK")}

    def __init__(self, node, protocol):
        self.protocol = protocol
        self.socket = socket.create_connection(("127.0.0.1", node.ports[protocol]), SECONDS)
        self.file = self.socket.makefile(newline="\r\n")
        self.challenge = None
        listing, end, self.command, self.success = self.SYNTAX[protocol]
        if listing:
            self.read()
            self.send(listing)
        self.capabilities = ""
        while not (line := self.read()).startswith(end):
            self.capabilities += line + "\n"
        self.capabilities += line

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.protocol == "pop3":  # The next session must find the maildrop unlocked.
            with contextlib.suppress(OSError):
                self.send("QUIT")
                self.file.readline()
        self.file.close()
        self.socket.close()

    def send(self, line):
        self.socket.sendall(line.encode() + b"\r\n")

    def read(self):
        line = self.file.readline()
        assert line, "the server has closed the connection"
        return line.removesuffix("\r\n")

    def log_in(self, mechanism, user, token, in_one_line=False):
        """As directory_case.log_in()."""
        start = f"user={user}" if mechanism == "XOAUTH2" else f"n,a={user}," if user else "n,,"
        response = base64.b64encode(f"{start}\x01auth=Bearer {token}\x01\x01".encode()).decode()
        if self.protocol == "pop3" and not in_one_line:  # RFC 5034 §4: the command has at most 255 bytes.
            self.send(f"AUTH {mechanism}")
            assert self.read() == "+ "
            self.send(response)
        else:
            self.send(self.command.format(mechanism, response))
        line = self.read()
        if line.startswith(("+ ", "334 ", '"')):
            self.challenge = json.loads(base64.b64decode(line.split()[-1].strip('"')))
            answer = "AQ==" if mechanism == "OAUTHBEARER" else ""
            self.send(f'"{answer}"' if self.protocol == "managesieve" else answer)
            line = self.read()
        while line.startswith("* "):
            line = self.read()
        if line.startswith(self.success):
            return ACCEPTED
        if self.protocol == "managesieve" and line.startswith("NO"):
            return LATER if "(TRYLATER)" in line else WRONG
        return outcome_of(line)


class OauthCase(DirectoryCase):
    introspects = False

    @classmethod
    def setUpClass(cls):
        cls.provider = cls.enterClassContext(OidcProvider())

    def configure(self, more="", **keys):
        return self.make_node(table("[oidc]", self.provider.settings(self.introspects) | keys) + more,
                              top='managesieve.listen = ["127.0.0.1:0"]')

    def start(self, **keys):
        self.configure(**keys).start()

    def present(self, token, user=ALICE, protocol="imap", mechanism="OAUTHBEARER"):
        with SaslClient(self.node, protocol) as client:
            return client.log_in(mechanism, user, token)

    def assert_everywhere(self, token, outcome):
        found = {(protocol, mechanism): self.present(token, ALICE, protocol, mechanism)
                 for protocol in PROTOCOLS for mechanism in MECHANISMS}
        self.assertEqual(found, dict.fromkeys(found, outcome), self.node.log()[-2000:])

    def assert_refused(self, tokens):
        """Each is for Alice. Her good token in between shows that the node works, and keeps it from slowing down."""
        good = self.provider.opaque_token(ALICE) if self.introspects else self.provider.jwt(ALICE)
        for label, token in tokens.items():
            with self.subTest(label):
                self.assertEqual([self.present(token), self.present(good)], [WRONG, ACCEPTED])


class ProtocolsTest(OauthCase):
    def test_the_mechanisms_are_offered_only_with_a_provider(self):
        for keys, expected in (({}, list(MECHANISMS)), ({"issuer": None, "audiences": None, "ca_file": None}, [])):
            self.start(**keys)
            for protocol in PROTOCOLS:
                with SaslClient(self.node, protocol) as client:
                    self.assertEqual([name for name in MECHANISMS if name in client.capabilities], expected, protocol)

    def test_each_protocol_takes_each_mechanism(self):
        self.start()
        fetches = self.provider.key_fetches()
        token = self.provider.jwt(ALICE)
        self.assert_everywhere(token, ACCEPTED)
        self.assertEqual(self.provider.key_fetches(), fetches + 1)
        await_log(self.node, f"login .*{ALICE}", 8)
        self.assertNotIn(token.split(".")[2], self.node.log())

    def test_a_refusal_is_explained_in_a_challenge_and_another_token_may_follow(self):
        self.start()
        expired, good = self.provider.jwt(ALICE, exp=int(time.time()) - 120), self.provider.jwt(ALICE)
        for protocol in PROTOCOLS:
            for mechanism, status in zip(MECHANISMS, ("invalid_token", "401")):
                with self.subTest(protocol=protocol, mechanism=mechanism), SaslClient(self.node, protocol) as client:
                    self.assertEqual(client.log_in(mechanism, ALICE, expired), WRONG)
                    self.assertEqual(client.challenge["status"], status)
                    self.assertEqual(client.log_in(mechanism, ALICE, good), ACCEPTED)

    def test_a_token_with_many_groups_fits(self):
        """Providers put a user's groups into it, which makes it longer than any other command."""
        self.start()
        token = self.provider.jwt(ALICE, groups=[f"{number:036}" for number in range(465)])
        self.assertGreater(len(token), 24 << 10)
        self.assert_everywhere(token, ACCEPTED)

    def test_pop3_takes_a_long_token_in_the_auth_command(self):
        """Clients that were written for Gmail send it so."""
        self.start()
        with SaslClient(self.node, "pop3") as client:
            self.assertEqual(client.log_in("XOAUTH2", ALICE, self.provider.jwt(ALICE), in_one_line=True), ACCEPTED)

    def test_curl_sends_and_reads(self):
        self.start()

        def curl(url, token, *options, stdin=None):
            return call("curl", "-q", "-sS", "--noproxy", "*", "--user", ALICE + ":", "--oauth2-bearer", token, *options, url, stdin=stdin)
        token = self.provider.jwt(ALICE)
        sent = curl(f"smtp://127.0.0.1:{self.node.ports['submission']}", token, "--mail-from", ALICE, "--mail-rcpt", ALICE, "-T", "-",
                    stdin=f"From: {ALICE}\r\nSubject: by curl\r\n\r\nA mail.\r\n")
        self.assertEqual(sent.returncode, 0, sent.stderr)
        self.await_subjects(ALICE, "by curl")
        for url in (f"imap://127.0.0.1:{self.node.ports['imap']}/INBOX;UID=1", f"pop3://127.0.0.1:{self.node.ports['pop3']}/1"):
            read = curl(url, token)
            self.assertIn("Subject: by curl", read.stdout, read.stderr)
            self.assertEqual(curl(url, self.provider.jwt(BOB)).returncode, 67)  # CURLE_LOGIN_DENIED.

    def test_msmtp_sends_and_mpop_fetches(self):
        self.start()
        # A line of their configuration has no room for an RSA signature.
        of_alice, of_bob = (self.provider.jwt(user, algorithm="ES256") for user in (ALICE, BOB))
        for mechanism in ("oauthbearer", "xoauth2"):
            with self.subTest(mechanism), tempfile.TemporaryDirectory() as folder:
                config = mail_clients.msmtp(folder, self.node.ports["submission"], ALICE, of_alice, auth=mechanism)
                sent = call("msmtp", "-C", config, BOB, stdin=message(mechanism))
                self.assertEqual(sent.returncode, 0, sent.stderr)
                self.await_subjects(BOB, mechanism)
                config = mail_clients.mpop(folder, self.node.ports["pop3"], BOB, of_bob, auth=mechanism)
                fetched = call("mpop", "-C", config, "-q")
                self.assertEqual(fetched.returncode, 0, fetched.stderr)
                self.assertEqual(len(os.listdir(os.path.join(folder, "Maildir/new"))), 1)

    def test_imapflow_reads_and_learns_of_a_bad_token(self):
        self.start()
        send(self.node, ALICE, "for imapflow")
        for token, expected in ((self.provider.jwt(ALICE), "1\n"), (self.provider.jwt(BOB), "refused: invalid_token\n")):
            done = call("node", os.path.join(HERE, "imapflow_oauth.js"), MODULES, str(self.node.ports["imap"]), ALICE, token)
            self.assertEqual(done.stdout, expected, done.stderr)


class JwtTest(OauthCase):
    def test_rsa_and_ecdsa_signatures_are_accepted(self):
        self.start()
        for algorithm in ("RS256", "RS512", "PS256", "ES256"):
            self.assertEqual(self.present(self.provider.jwt(ALICE, algorithm=algorithm)), ACCEPTED, algorithm)

    def test_the_claims_are_checked(self):
        self.start(scope="mail")
        jwt, now = self.provider.jwt, int(time.time())
        self.assert_refused({"another issuer": jwt(ALICE, iss=self.provider.issuer + "/other"),
                             "another audience": jwt(ALICE, audience="calendar"),
                             "expired": jwt(ALICE, exp=now - 120),
                             "no expiry": jwt(ALICE, exp=None),
                             "not valid yet": jwt(ALICE, nbf=now + 300),
                             "another scope": jwt(ALICE, scope="email"),
                             "address not verified": jwt(ALICE, email_verified=False),
                             "no address": jwt(ALICE, email=None)})
        self.assertEqual(self.present(jwt(ALICE, scope="openid mail", aud=["calendar", "mail"], email_verified=True)), ACCEPTED)

    def test_the_log_tells_the_operator_why_a_token_was_refused(self):
        self.start()
        self.assertEqual(self.present(self.provider.jwt(ALICE, audience="calendar")), WRONG)
        await_log(self.node, "oidc.audiences")

    def test_only_the_signature_of_the_provider_counts(self):
        self.start()
        header, claims, signature = self.provider.jwt(ALICE).split(".")
        of_bob = self.provider.jwt(BOB).split(".")[2]
        with_hmac = f"{encode({'alg': 'HS256', 'kid': 'rsa-1'})}.{claims}"
        modulus = json.loads((self.provider.folder / "rsa-1.jwk").read_text())["n"]
        signed = self.provider.folder / "signed"
        signed.write_text(f"{header}.{claims}")
        self.assert_refused({"alg none": f"{encode({'alg': 'none'})}.{claims}.",
                             "alg none with a signature": f"{encode({'alg': 'none', 'kid': 'rsa-1'})}.{claims}.{signature}",
                             "no signature": f"{header}.{claims}.",
                             "signature of another token": f"{header}.{claims}.{of_bob}",
                             "another key": f"{header}.{claims}.{encode(openssl('dgst', '-sha256', '-sign', self.provider.key, signed))}",
                             "HMAC": f"{with_hmac}.{encode(hmac.digest(modulus.encode(), with_hmac.encode(), hashlib.sha256))}",
                             "opaque": self.provider.opaque_token(ALICE)})

    def test_a_token_opens_only_the_account_that_it_names(self):
        self.start()
        of_bob = self.provider.jwt(BOB)
        self.assertEqual([self.present(of_bob, mechanism=mechanism) for mechanism in MECHANISMS], [WRONG, WRONG])
        self.assertEqual(self.present(self.provider.jwt("nobody@example.test"), "nobody@example.test"), WRONG)
        send(self.node, BOB, "for Bob")
        with SaslClient(self.node, "pop3") as client:
            self.assertEqual(client.log_in("OAUTHBEARER", "", of_bob), ACCEPTED)
            client.send("STAT")
            self.assertRegex(client.read(), r"^\+OK 1 ")
        # Nor does it open that of the address's next owner.
        self.node.run("user", "remove", BOB, "--yes")
        self.node.run("user", "add", BOB, "--no-password")
        self.assertEqual(self.present(of_bob, BOB), WRONG)
        self.assertEqual(self.present(self.provider.jwt(BOB, iat=int(time.time()) + 1), BOB), ACCEPTED)

    def test_another_claim_may_have_the_address(self):
        self.start(user_claim="upn")
        token = self.provider.jwt(BOB, upn="Alice@Example.Test")
        self.assertEqual([self.present(token, ALICE), self.present(token, BOB)], [ACCEPTED, WRONG])

    def test_a_lock_ends_the_session_and_refuses_the_token(self):
        self.start()
        token = self.provider.jwt(ALICE)
        with SaslClient(self.node, "imap") as client:
            self.assertEqual(client.log_in("OAUTHBEARER", ALICE, token), ACCEPTED)
            self.node.run("user", "lock", ALICE)
            self.assertRegex(client.read(), r"^\* BYE")
        self.assertEqual(self.present(token), WRONG)
        self.node.run("user", "unlock", ALICE)
        self.assertEqual(self.present(token), ACCEPTED)

    def test_a_user_of_a_directory_logs_in_until_disabled_there(self):
        ldap = self.enterContext(LdapServer())
        ldap.add(person("ann"))
        self.start(more=table("[[directory]]", ldap.settings()))
        token = self.provider.jwt(ANN)
        self.assertEqual(self.present(token, ANN), ACCEPTED)
        ldap.replace("ann", nsAccountLock="TRUE")
        self.assertEqual(self.present(token, ANN), WRONG)

    def test_a_provider_that_is_not_trusted_is_a_temporary_failure(self):
        for keys, why in (({"ca_file": unrelated_ca_file()}, "certificate"),
                          ({"issuer": self.provider.issuer.replace("localhost", "127.0.0.1")}, "certificate"),
                          ({"issuer": self.provider.issuer + "/"}, "oidc.issuer must be exactly")):
            with self.subTest(keys):
                self.start(**keys)
                self.assertEqual(self.present(self.provider.jwt(ALICE)), LATER)
                await_log(self.node, why)

    def test_known_keys_outlast_an_outage(self):
        token = self.provider.jwt(ALICE)
        self.start()
        self.assertEqual(self.present(token), ACCEPTED)
        with self.provider.down():
            self.assertEqual(self.present(token), ACCEPTED)
            self.start()
            self.assert_everywhere(token, LATER)
            self.assertEqual(log_in(self.node, ALICE, "posthorn"), ACCEPTED)
        wait_until(lambda: self.present(token) == ACCEPTED, "the next attempt to fetch the keys")


class KeyRotationTest(OauthCase):
    def test_a_new_key_is_fetched_and_a_withdrawn_one_dropped(self):
        self.start()
        old = self.provider.jwt(ALICE)
        self.assertEqual(self.present(old), ACCEPTED)
        self.provider.use_keys("rsa-2")
        new = self.provider.jwt(ALICE)
        wait_until(lambda: self.present(new) == ACCEPTED, "that the new key is known")
        fetches = self.provider.key_fetches()
        self.assertEqual([self.present(old) for _ in range(10)], [WRONG] * 10)
        self.assertLessEqual(self.provider.key_fetches(), fetches + 1)


class IntrospectionTest(OauthCase):
    introspects = True

    def test_a_token_holds_until_it_is_revoked(self):
        self.start()
        token = self.provider.opaque_token(ALICE)
        self.assert_everywhere(token, ACCEPTED)
        self.provider.revoke(token)
        self.assertEqual(self.present(token), WRONG)

    def test_the_answer_is_checked(self):
        self.start()
        self.assert_refused({"unknown": "made-up",
                             "another audience": self.provider.opaque_token(ALICE, audience="calendar"),
                             "another user": self.provider.opaque_token(BOB),
                             "with a form's separators": "x&token=" + self.provider.opaque_token(ALICE)})

    def test_a_wrong_client_secret_is_not_blamed_on_the_user(self):
        self.start(client_id="unknown")
        self.assertEqual(self.present(self.provider.opaque_token(ALICE)), LATER)
        await_log(self.node, "status 401")

    def test_a_provider_that_is_down_is_a_temporary_failure(self):
        self.start()
        token = self.provider.opaque_token(ALICE)
        self.assertEqual(self.present(token), ACCEPTED)
        with self.provider.down():
            self.assert_everywhere(token, LATER)
        self.assertEqual(self.present(self.provider.opaque_token(ALICE)), ACCEPTED)

    def test_a_provider_that_hangs_is_a_temporary_failure(self):
        self.start()
        token = self.provider.opaque_token(ALICE)
        self.assertEqual(self.present(token), ACCEPTED)
        with self.provider.frozen():
            self.assertEqual(self.present(token), LATER)
        self.assertEqual(self.present(token), ACCEPTED)


if __name__ == "__main__":
    run_tests()
