"""Logins only from some networks, the period for adding a second factor, and invitations for many users."""

import base64
import os
import socket
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.policy_test import GOOD, HOME, PolicyCase
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import await_log, wait_until, with_clock
from fixtures.user_sessions import OpenSessions

from cluster_nodes import PASSWORD

OFFICE = "192.0.2.0/24,2001:db8::/32"
HERE, BALANCER, REVERSE_PROXY = "127.0.0.1", "127.0.0.8", "127.0.0.9"  # The addresses from which the test connects.
CAUSE = "from the network of"
CONSOLE = {"X-Posthorn-Console": "1"}


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def basic(password: str) -> dict[str, str]:
    return {"Authorization": "Basic " + encoded(f"{BOB}:{password}")}


class NetworksTest(PolicyCase):
    def more_tables(self) -> str:
        return (f'[proxy]\nnetworks = ["{BALANCER}"]\nhttp_networks = ["{REVERSE_PROXY}"]\n'
                f'[managesieve]\nlisten = ["{self.network}.1:0"]\n')

    def restrict(self, networks: str, *holder: str) -> None:
        self.posthorn("policy", "set", "--login-networks", networks, *holder)

    def dialogue(self, protocol: str, password: str, client: str) -> str:
        """Bob's login through the load balancer."""
        plain = encoded(f"\0{BOB}\0{password}")
        lines = {"imap": f"a AUTHENTICATE PLAIN {plain}\r\nb LOGOUT", "pop3": f"AUTH PLAIN {plain}\r\nQUIT",
                 "submission": f"AUTH PLAIN {plain}\r\nQUIT", "managesieve": f'AUTHENTICATE "PLAIN" "{plain}"\r\nLOGOUT'}[protocol]
        upgrade = {"imap": ("a STARTTLS", "a OK"), "pop3": ("STLS", "+OK"), "submission": ("STARTTLS", "220"),
                   "managesieve": ("STARTTLS", "OK")}
        with socket.create_connection((self.node.ip, self.node.ports[protocol]), 60, (BALANCER, 0)) as plaintext:
            plaintext.sendall(f"PROXY TCP{6 if ':' in client else 4} {client} {client} 4711 143\r\n".encode())
            with plaintext.makefile() as file:
                def say(line: str, answer: str) -> None:
                    plaintext.sendall(line.encode())
                    next(said for said in file if said.startswith(answer))
                say("", {"imap": "* OK", "pop3": "+OK", "submission": "220 ", "managesieve": "OK"}[protocol])
                hello = "EHLO client.test\r\n" if protocol == "submission" else ""
                if hello:
                    say(hello, "250 ")
                say(upgrade[protocol][0] + "\r\n", upgrade[protocol][1])
            with self.stranger.tls.wrap_socket(plaintext) as secure, secure.makefile() as file:
                secure.sendall(f"{hello}{lines}\r\n".encode())
                return file.read()

    def test_each_mail_protocol_goes_by_the_client_behind_the_load_balancer(self) -> None:
        phone = self.posthorn("app-password", "add", BOB, "phone").strip()
        self.restrict(OFFICE, "--domain", "example.test")
        for protocol in ("imap", "pop3", "submission", "managesieve"):
            for password, client, names_cause in ((PASSWORD, "192.0.2.7", False), (phone, "2001:db8::7", False),
                                                  (phone, "::ffff:192.0.2.8", False), (phone, "2001:db9::7", True)):
                with self.subTest(protocol=protocol, client=client):
                    self.assertEqual(CAUSE in self.dialogue(protocol, password, client), names_cause)
            self.assertEqual(self.dialogue(protocol, PASSWORD, "198.51.100.7"), self.dialogue(protocol, "a guess", "198.51.100.7"))
        await_log(self.node, rf"login protocol=\w+ account={BOB} ", 12)
        await_log(self.node, rf"login_failed protocol=\w+ account={BOB} client=2001:db9::7 reason=.*{CAUSE}", 4)
        await_log(self.node, f"login_network_refused account={BOB} client=198.51.100.7")

    def test_each_credential_of_http_stops_working_when_it_leaves_the_networks(self) -> None:
        login = {"address": BOB, "password": PASSWORD}
        cookie = {"Cookie": self.stranger.send("POST", "/session", login, CONSOLE).headers["Set-Cookie"].split(";")[0]} | CONSOLE
        tokens = (self.log_in(BOB).token, self.posthorn("token", "add", "own", "user", "--account", BOB).strip(),
                  client_with_role(self, "admin").token)
        requests = [("POST", "/api/v1/login", {}), ("GET", "/api/v1/me", cookie), ("GET", "/.well-known/jmap", cookie),
                    ("GET", "/.well-known/jmap", basic(PASSWORD)), ("PROPFIND", "/dav/", basic(PASSWORD) | {"Depth": "0"}),
                    *(("GET", "/api/v1/me", {"Authorization": f"Bearer {token}"}) for token in tokens)]
        self.restrict(OFFICE)
        proxy, direct = ApiClient(self, prefix=""), ApiClient(self, prefix="")
        proxy.connection.source_address = (REVERSE_PROXY, 0)  # type: ignore[attr-defined]
        for method, path, headers in requests:
            def status(client: ApiClient, forwarded_for: str) -> int:
                return client.send(method, path, login if method == "POST" else None, headers | {"X-Forwarded-For": forwarded_for}).status
            with self.subTest(path=path, headers=headers):
                self.assertIn(status(proxy, "192.0.2.7"), (200, 207))
                self.assertEqual(status(proxy, "192.0.2.7, 198.51.100.7"), 401)
                self.assertIn(status(proxy, "2001:db8::7"), (200, 207))
                self.assertEqual(status(direct, "192.0.2.7"), 401)
        await_log(self.node, "login_failed .* client=198.51.100.7 ", len(requests))

    def test_sessions_from_other_networks_end(self) -> None:
        with OpenSessions(self.node, BOB, PASSWORD) as sessions:
            self.restrict(HERE)
            sessions.check_open(self)
            self.assertIn("fewer networks", self.posthorn("policy", "set", "--login-networks", OFFICE, "--dry-run"))
            self.restrict(OFFICE)
            sessions.check_ended(self, "the administrator has ended this session")
        self.fails("cannot be looser", "policy", "set", "--account", BOB, "--login-networks", HERE)
        self.restrict("none", "--account", BOB, "--exception")
        self.assertTrue(self.logs_in(BOB))
        self.assertFalse(self.logs_in(CAROL))

    def test_a_move_to_another_domain_warns_of_its_policy(self) -> None:
        self.posthorn("domain", "add", "other.test")
        self.restrict(OFFICE, "--domain", "example.test")
        self.posthorn("user", "rename", BOB, "robert@example.test")
        self.assertNotIn("policy", self.warnings)
        self.posthorn("user", "remove", CAROL, "--yes")
        for move in (("rename", "robert@example.test", "bob@other.test"), ("undelete", CAROL, "--to", "carol@other.test")):
            self.posthorn("user", *move)
            self.assertIn("that of other.test differs in login_networks;", self.warnings)

    def test_a_password_link_works_only_in_the_networks(self) -> None:
        link = {"token": self.invite(BOB), "password": GOOD}
        self.restrict(OFFICE)
        self.assertIn(CAUSE, self.stranger.call("POST", "/password-link/use", link, 403)["detail"])
        self.restrict(HERE)
        self.stranger.call("POST", "/password-link/use", link)

    def test_a_domain_administrator_cannot_lock_a_higher_role_out(self) -> None:
        self.posthorn("role", "set", ALICE, "admin")
        self.posthorn("role", "set", BOB, "domain-admin", "--domain", "example.test")
        bob, route = self.log_in(BOB), "/domains/example.test/policy"
        for caller in (bob, client_with_role(self, "domain-admin", "--domain", "example.test")):
            self.assertIn("more rights", caller.call("PATCH", route, {"login_networks": HERE}, 403)["detail"])
        self.log_in(ALICE).call("PATCH", route, {"login_networks": f"{HERE},{OFFICE}"})
        bob.call("PATCH", route, {"login_networks": f"{HERE},{OFFICE},198.51.100.0/24"})
        bob.call("PATCH", route, {"login_networks": HERE}, 403)
        self.restrict(OFFICE, "--account", ALICE)
        bob.call("PATCH", route, {"login_networks": HERE})

    def test_nobody_locks_themselves_out_by_the_api(self) -> None:
        self.posthorn("role", "set", ALICE, "admin")
        alice = self.log_in(ALICE)
        created = ApiClient(self, alice.call("POST", "/tokens", {"name": "hers", "role": "admin"})["token"])
        of_site, change = client_with_role(self, "admin"), {"login_networks": OFFICE}
        for caller in (alice, created):
            for route in ("/policy", "/domains/example.test/policy", f"/accounts/{ALICE}/policy"):
                self.assertIn(f"add your address {HERE}", caller.call("PATCH", route, change, 400)["detail"])
        of_site.call("PATCH", "/policy", change, 400)
        alice.call("PATCH", f"/accounts/{BOB}/policy", change)
        alice.call("PATCH", f"/accounts/{ALICE}/policy", {"login_networks": HERE})
        of_site.call("PATCH", f"/accounts/{ALICE}/policy", change)
        created.call("GET", "/me", status=401)


class EnrolmentTest(PolicyCase):
    def deadlines(self) -> dict[str, str]:
        return {row["address"]: row["enrol_by"] for row in self.rows("user", "list", "--long") if "enrol_by" in row}

    def test_the_password_works_until_the_deadline_which_a_rename_does_not_move(self) -> None:
        policy = ("policy", "set", "--second-factor", "everybody", "--enrolment-days", "14")
        self.assertIn("must add a second factor by 2", self.posthorn(*policy, "--dry-run"))
        self.posthorn(*policy)
        wait_until(lambda: any(subject.startswith("Add a second factor by") for subject in self.subjects_of(BOB)), "the notice", 60)
        await_log(self.node, "enrolment_started accounts=3")
        carol = self.log_in(CAROL)
        self.assertIn("enrol_by", carol.call("GET", "/me"))
        self.enrol(carol, CAROL)
        self.assertNotIn("enrol_by", carol.call("GET", "/me"))
        self.assertFalse(self.logs_in(CAROL))
        deadline, renamed = self.deadlines()[BOB], "robert@example.test"
        self.posthorn("user", "rename", BOB, renamed)

        self.node.stop()
        self.node.program = with_clock("+15d")
        self.node.start()
        self.stranger = ApiClient(self)
        self.add("dana@example.test")
        self.assertEqual((self.logs_in(renamed), self.logs_in("dana@example.test")), (False, True))
        self.assertEqual(self.log_in(renamed).call("GET", "/me")["required_step"], "add_second_factor")
        self.assertEqual(self.deadlines()[renamed], deadline)


class InvitationsTest(PolicyCase):
    def test_an_import_invites_those_without_a_password_once(self) -> None:
        people = self.file("people.csv", f"Email,Password,Recovery Email\ndana@example.test,, {HOME}\nerik@example.test,,\n"
                           f"fay@example.test,,{CAROL}\ngus@example.test,seven green kettles,\n{BOB},,{HOME}\n")
        done = self.node.run("user", "import", people, "--invite", check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn(f"dana@example.test: mailed to {HOME}\nerik@example.test: https://", done.stdout)
        self.assertIn("changed: 2, skipped: 1, failed: 1", done.stdout)
        self.assertIn(f"fay@example.test: {CAROL} is an address of this site", done.stderr)
        tokens = self.token_in(done.stdout), self.token_in(self.mail_at_home("Choose a password"))
        again = self.posthorn("user", "change-many", "--all", "--invite", "--only-new", "--days", "2", "--yes")
        self.assertRegex(again, r"^fay@example.test: https://\S+\nchanged: 1, skipped: 6, failed: 0")
        self.assertTrue(all(map(self.is_valid, (*tokens, self.token_in(again)))))
        self.assertIn("user.invite ", self.posthorn("audit", "erik@example.test"))

    def test_callers_invite_neither_themselves_nor_those_with_more_rights(self) -> None:
        self.posthorn("role", "set", ALICE, "admin")
        self.posthorn("role", "set", CAROL, "helpdesk", "--domain", "example.test")
        desk = self.log_in(CAROL)
        desk.call("POST", "/account-invitations", {"accounts": [{"address": BOB}, {"address": ALICE}]}, 403)
        answer = self.log_in(ALICE).call("POST", "/account-invitations", {"accounts": [{"address": ALICE.upper()}, {"address": BOB}]})
        self.assertEqual(([row["address"] for row in answer["invitations"]], [row["error"] for row in answer["errors"]]),
                         ([BOB], ["this is your own account"]))


class ClusterTest(PolicyCase):
    node_count = 3

    def test_networks_and_the_period_hold_at_every_node(self) -> None:
        self.posthorn("policy", "set", "--second-factor", "everybody", "--enrolment-days", "14")
        self.posthorn("policy", "set", "--account", CAROL, "--login-networks", OFFICE)
        wait_until(lambda: self.subjects_of(BOB), "the notice", 60)
        for self.node in self.nodes:
            self.assertIn("AUTHENTICATIONFAILED", self.refusal(CAROL))
            self.assertEqual(len(self.subjects_of(BOB)), 1)


if __name__ == "__main__":
    run_cluster_tests()
