"""Policies, notices to users, invitations and password resets."""

import concurrent.futures
import email
import imaplib
import os
import poplib
import re
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.directory_case import ANN, PASSWORD as DIRECTORY_PASSWORD, table
from fixtures.ldap_server import LdapServer, person
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import await_log, wait_until, with_clock
from fixtures.remote_server import RemoteServer
from fixtures.user_sessions import rest_of

from cluster_nodes import PASSWORD

GOOD, BETTER = "seven green kettles", "nine purple lanterns"
HOME = "bob@home.test"
HOST = "mail.example.test"


class PolicyCase(OrganisationCase):
    """Mail for home.test goes to `self.home`."""

    def setUp(self) -> None:
        super().setUp()
        self.home = self.enterContext(RemoteServer())
        self.start(more=f'hostname = "{HOST}"\nports = ["https=8443"]\n[deliver]\nroutes = ["home.test smtp:127.0.0.1:{self.home.port}"]\n'
                   + self.more_tables())
        self.add(CAROL)
        self.stranger = ApiClient(self)

    def more_tables(self) -> str:
        return ""

    def log_in(self, account: str, password: str = PASSWORD, **more: str) -> ApiClient:
        return ApiClient(self, self.stranger.call("POST", "/login", {"address": account, "password": password} | more)["token"])

    def enrol(self, api: ApiClient, account: str) -> list[str]:
        """Returns the recovery codes."""
        route = f"/accounts/{account}/second-factor/totp"
        secret = api.call("POST", route, {"current_password": PASSWORD})["secret"]
        codes: list[str] = api.call("PUT", route, {"code": totp(secret)})["recovery_codes"]
        return codes

    def refusal(self, account: str, password: str = PASSWORD) -> str:
        with self.assertRaises(imaplib.IMAP4.error) as refused, self.imap(account, password):
            pass
        return str(refused.exception)

    def passwd(self, account: str, password: str, *options: str) -> None:
        self.posthorn("user", "passwd", account, "--password-stdin", *options, stdin=password + "\n")

    def mail_at_home(self, subject: str) -> str:
        """Waits for it, takes it out, and returns its text."""
        def find() -> list[int]:
            return [index for index, mail in enumerate(self.home.mails) if subject in email.message_from_bytes(mail.text)["Subject"]]
        wait_until(find, f"'{subject}' at the recovery address", 60)
        text: str = self.home.mails.pop(find()[0]).text.decode()
        return text

    def token_in(self, text: str) -> str:
        (token,) = re.findall(rf"https://{HOST}:8443/console/#/password/(\w+)", text)
        return str(token)

    def invite(self, account: str, *options: str) -> str:
        return self.token_in(self.posthorn("user", "invite", account, *options))

    def is_valid(self, token: str) -> bool:
        status = self.stranger.send("POST", "/password-link", {"token": token}).status
        self.assertIn(status, (200, 404))
        return status == 200


class LoginsTest(PolicyCase):
    def test_a_required_second_factor_protects_mail_and_the_api(self) -> None:
        self.posthorn("role", "set", ALICE, "admin")
        alice, bob = self.log_in(ALICE), self.log_in(BOB)
        self.enrol(bob, BOB)
        self.assertFalse(bob.call("GET", f"/accounts/{BOB}/second-factor")["protects_mail"])
        (preview,) = self.rows("policy", "set", "--second-factor", "administrators", "--dry-run")
        self.assertEqual({row["address"]: row["effects"] for row in preview["affected"]},
                         {ALICE: ["must_enrol", "needs_app_password"], BOB: ["needs_app_password"]})
        phone = self.posthorn("app-password", "add", ALICE, "phone").strip()
        with self.imap(ALICE) as by_password, self.imap(ALICE, phone) as by_app_password, self.imap(CAROL) as unaffected:
            self.posthorn("policy", "set", "--second-factor", "administrators")
            self.assertIn("* BYE", rest_of(by_password.file))
            self.assertEqual((by_app_password.noop()[0], unaffected.noop()[0]), ("OK", "OK"))
            self.posthorn("role", "set", CAROL, "helpdesk")
            self.assertIn("* BYE", rest_of(unaffected.file))
        self.assertEqual((self.logs_in(ALICE), self.logs_in(BOB)), (False, False))
        self.assertTrue(bob.call("GET", f"/accounts/{BOB}/second-factor")["protects_mail"])

        self.assertEqual([alice.call("GET", "/me")[name] for name in ("role", "required_step")], ["user", "add_second_factor"])
        alice.call("GET", "/accounts", status=403)
        alice.call("POST", f"/accounts/{ALICE}/app-passwords", {"name": "thief"}, 403)
        alice.call("POST", f"/accounts/{BOB}/second-factor/totp", status=403)
        ApiClient(self, alice.token, "/scim/v2").call("GET", "/Users", status=403)
        self.enrol(alice, ALICE)
        alice.call("GET", "/accounts")

    def test_password_rules_hold_at_every_entrance_and_a_temporary_password_must_be_changed(self) -> None:
        self.posthorn("policy", "set", "--password-length", "10", "--guessable-passwords", "forbidden", "--temporary-passwords", "on")
        new = "dana@example.test"
        self.fails("at least 10 characters", "user", "add", new, "--password-stdin", stdin="short\n")
        self.fails("easy to guess", "user", "add", new, "--name", "Dana Whitlock", "--password-stdin", stdin="Whitlock1990\n")
        self.fails("easy to guess", "user", "passwd", BOB, "--password-stdin", stdin="Password2027!\n")
        self.fails("at least 10 characters", "user", "import", "-", stdin=f"address,password\nok@example.test,{GOOD}\n{new},1\n")
        scim = client_with_role(self, "admin", prefix="/scim/v2")
        scim.call("POST", "/Users", {"userName": new, "password": "12345678"}, 400)
        self.assertEqual(self.rows("user", "list", "dana") + self.rows("user", "list", "ok@"), [])
        scim.call("POST", "/Users", {"userName": new, "password": GOOD}, 201)
        self.assertTrue(self.logs_in(new, GOOD), "the user has chosen it at the identity provider")
        self.posthorn("user", "import", "-", stdin=f"address,password\nok@example.test,{GOOD}\n")
        self.assertIn("must be changed", self.refusal("ok@example.test", GOOD))

        route = f"/accounts/{BOB}/password"
        desk = client_with_role(self, "helpdesk")
        desk.call("PUT", route, {"password": GOOD, "chosen_by_user": True}, 403)
        self.posthorn("role", "set", ALICE, "domain-admin", "--domain", "example.test")
        self.log_in(ALICE).call("PUT", route, {"password": GOOD, "chosen_by_user": True}, 403)
        desk.call("PUT", route, {"password": GOOD, "temporary": False})
        self.posthorn("user", "lock", BOB)
        self.posthorn("user", "unlock", BOB)
        self.assertIn("must be changed", self.refusal(BOB, GOOD))
        bob = self.log_in(BOB, GOOD)
        self.assertEqual(bob.call("GET", "/me")["required_step"], "change_password")
        bob.call("GET", f"/accounts/{BOB}/mail", status=403)
        for refused in (GOOD, "short"):
            bob.call("PUT", route, {"password": refused, "current_password": GOOD}, 400)
        bob.call("PUT", route, {"password": BETTER, "current_password": GOOD})
        self.assertTrue(self.logs_in(BOB, BETTER))
        script = ApiClient(self, self.posthorn("token", "add", "script", "user", "--account", BOB).strip())
        script.call("PUT", route, {"password": GOOD, "current_password": BETTER})
        self.assertTrue(self.logs_in(BOB, GOOD), "the user's own token sets no temporary password")

    def test_an_accounts_protocols_and_limits_follow_it_and_are_not_inherited(self) -> None:
        with self.imap(BOB) as session:
            self.posthorn("policy", "set", "--account", BOB, "--imap", "forbidden", "--pop3", "forbidden", "--mails-per-hour", "1")
            self.assertIn("* BYE", rest_of(session.file))
        pop3 = poplib.POP3(self.node.ip, self.node.ports["pop3"], 60)
        self.addCleanup(pop3.close)
        pop3.user(BOB)
        self.assertRaisesRegex(poplib.error_proto, "may not use pop3", pop3.pass_, PASSWORD)
        self.submit("first", BOB, CAROL)
        self.assertRaisesRegex(smtplib.SMTPDataError, "may send 1 mail an hour", self.submit, "second", BOB, CAROL)

        forged = f"From: {ALICE}\r\nSubject: forged\r\n\r\n"
        self.deliver("", BOB, sender=CAROL, login=CAROL, text=forged)
        self.posthorn("policy", "set", "--domain", "example.test", "--from-check", "on")
        self.assertRaisesRegex(smtplib.SMTPDataError, "From field", self.deliver, "", BOB, sender=CAROL, login=CAROL, text=forged)

        backup, renamed = os.path.join(self.folder, "backup"), "robert@example.test"
        self.posthorn("user", "rename", BOB, renamed)
        self.assertIn("may not use imap", self.refusal(renamed))
        self.posthorn("backup", backup)
        self.posthorn("user", "erase", renamed, "--yes")
        self.add(BOB)
        self.assertTrue(self.logs_in(BOB))
        self.posthorn("restore", backup, "--account", renamed, "--confirm-erased")
        self.posthorn("user", "unlock", renamed)
        self.posthorn("user", "passwd", renamed, "--password-stdin", stdin=PASSWORD + "\n")
        self.assertIn("may not use imap", self.refusal(renamed))

    def test_a_domain_administrator_may_tighten_but_not_loosen(self) -> None:
        self.posthorn("policy", "set", "--password-length", "10", "--forwarding", "reported")
        self.posthorn("role", "set", ALICE, "admin")
        deputy = client_with_role(self, "domain-admin", "--domain", "example.test")
        domain, account = "/domains/example.test/policy", f"/accounts/{BOB}/policy"
        deputy.call("PATCH", domain, {"password_length": 12, "pop3": "forbidden"})
        for route in (domain, account):
            for looser in ({"password_length": 8}, {"forwarding": "allowed"}, {"mails_per_hour": "none"}):
                deputy.call("PATCH", route, looser, 400)
                deputy.call("PATCH", route, looser | {"exception": True}, 403)
        self.assertEqual(deputy.call("PATCH", account, {"pop3": "allowed"})["effective"]["pop3"], "allowed")
        preview = deputy.call("PATCH", domain, {"second_factor": "everybody", "dry_run": True})
        self.assertEqual({ALICE, BOB} & {row["address"] for row in preview["affected"]}, {BOB})

        self.assertRegex(self.posthorn("policy", "set", "--password-length", "14"),
                         r"^SETTING +BEFORE +AFTER +SET BY\npassword-length +\d+ +14 +site\n$")
        self.assertEqual(self.posthorn("policy", "set", "--password-length", "14"), "the policy has these values already\n")
        implied = self.posthorn("policy", "set", "--account", BOB, "--imap", "forbidden", "--dry-run")
        self.assertEqual(re.findall(r"(?m)^(\w+) +allowed +forbidden", implied), ["imap", "jmap", "dav"])
        self.posthorn("policy", "set", "--account", BOB, "--mails-per-hour", "none", "--exception")
        shown = self.posthorn("policy", "show", "--account", BOB)
        for line in ("password-length +14 +site", "pop3 +allowed +account", "mails-per-hour +none +account, as an exception"):
            self.assertRegex(shown, line)
        deputy.call("PATCH", account, deputy.call("GET", account))
        self.assertEqual(self.posthorn("policy", "show", "--account", BOB), shown)
        self.fails("must be allowed, reported, forbidden or inherit", "policy", "set", "--forwarding", "never")


class NoticesTest(PolicyCase):
    def test_users_are_told_of_changes_past_their_scripts(self) -> None:
        self.posthorn("app-password", "add", BOB, "before the policy")
        self.posthorn("policy", "set", "--notices", "on")
        self.posthorn("sieve", "put", BOB, "thief", self.file("script", "discard;"), "--activate")
        self.posthorn("user", "set-recovery", BOB, HOME)
        client_with_role(self, "helpdesk").call("PUT", f"/accounts/{BOB}/password", {"password": PASSWORD})
        self.posthorn("token", "add", "script", "user", "--account", BOB)
        with self.imap(BOB) as session:
            session.setacl("INBOX", CAROL, "lr")
        self.posthorn("user", "set-recovery", BOB, "thief@home.test")
        mails = list(self.mails(BOB).values())
        self.assertEqual([mail["Subject"] for mail in mails],
                         [f"The recovery address is now {HOME}", "The password was changed", 'The API token "script" was created',
                          f"{CAROL} was given rights on the folder INBOX", "The recovery address is now thief@home.test"])
        self.assertRegex(str(mails[1].get_payload()), r"Time: \d{4}-.*\s+By: +token helpdesk\s+From: 127\.")
        self.mail_at_home("The password was changed")
        self.assertIn(f"To: {HOME}", self.mail_at_home("thief@home.test").replace("<", ""))

        self.posthorn("acl", "grant", BOB, ALICE)
        self.posthorn("app-password", "add", BOB, "phone")
        self.assertEqual(len(self.mails(BOB)), 5, "further changes wait")
        self.node.stop()
        self.node.start()
        (summary,) = list(self.mails(BOB).values())[5:]
        self.assertRegex(str(summary.get_payload()), rf'(?s){ALICE} was given rights.*"phone" was created')

        client_with_role(self, "domain-admin", "--domain", "example.test").call(
            "PUT", f"/accounts/{CAROL}/recovery", {"recovery_address": "former@home.test"})
        wait_until(lambda: self.home.accepted("former@home.test") == 1 and queue_is_empty(self.node), "the request to confirm it")
        self.posthorn("token", "revoke", "domain-admin")
        self.passwd(CAROL, PASSWORD)
        self.assertIn("The password was changed", [mail["Subject"] for mail in self.mails(CAROL).values()])
        # In this order, because a copy leaves the queue only after it has arrived.
        self.assertEqual(self.rows("queue", "list", "--recipient", "former@home.test"), [])
        self.assertEqual(self.home.accepted("former@home.test"), 1)


class LinksTest(PolicyCase):
    def use(self, token: str, password: str, status: int = 200, **more: str) -> Json:
        answer: Json = self.stranger.call("POST", "/password-link/use", {"token": token, "password": password} | more, status)
        return answer

    def forget(self, account: str) -> None:
        """Returns when the node has dealt with the request."""
        seen = self.node.log().count("password_reset_requested")
        self.assertEqual(self.stranger.call("POST", "/forgot-password", {"address": account}), {})
        await_log(self.node, "password_reset_requested", seen + 1)

    def test_an_invitation_sets_the_password_once(self) -> None:
        self.posthorn("policy", "set", "--password-length", "10", "--temporary-passwords", "on")
        new = "dana@example.test"
        self.posthorn("user", "add", new, "--no-password")
        self.fails("an address of this site", "user", "invite", new, "--to", ALICE)
        token = self.invite(new, "--to", HOME)
        self.assertEqual(self.token_in(self.mail_at_home("Choose a password")), token)
        self.assertEqual(self.stranger.call("POST", "/password-link", {"token": token}),
                         {"address": new, "purpose": "invitation", "password_length": 10})
        self.use(token, "short", 400)
        self.use(token, GOOD)
        self.assertTrue(self.logs_in(new, GOOD))
        self.use(token, BETTER, 404)
        self.assertEqual(self.files_with([self.invite(CAROL)[16:]]), [], "only its digest is stored")
        self.assertNotIn(token, self.node.log() + self.posthorn("audit", "--json"))

    def test_a_link_ends_with_the_access_that_it_came_from(self) -> None:
        self.posthorn("role", "set", ALICE, "helpdesk")
        token = self.token_in(self.log_in(ALICE).call("POST", f"/accounts/{BOB}/invitation")["link"])
        self.posthorn("user", "rename", BOB, "robert@example.test")
        self.assertTrue(self.is_valid(token))
        self.posthorn("role", "set", ALICE, "user")
        self.assertFalse(self.is_valid(token))

        desk, carol, recovery = client_with_role(self, "helpdesk"), self.log_in(CAROL), f"/accounts/{CAROL}/recovery"
        carol.call("PUT", recovery, {"recovery_address": HOME, "current_password": PASSWORD})
        desk.call("PUT", recovery, {"recovery_address": HOME})
        token = self.token_in(desk.call("POST", f"/accounts/{ALICE}/invitation", {"to": "desk@home.test"})["link"])
        self.assertTrue(self.is_valid(token))
        self.posthorn("token", "revoke", "helpdesk")
        self.assertFalse(self.is_valid(token))
        self.forget(ALICE)
        self.assertNotIn("result=sent", self.node.log())
        self.assertEqual(carol.call("GET", recovery)["recovery_address"], HOME, "the user's own address stays")

        for events in ([("lock", CAROL), ("unlock", CAROL)], [("passwd", CAROL, "--password-stdin")], [("set-recovery", CAROL, "")],
                       [("remove", CAROL, "--yes"), ("undelete", CAROL)]):
            token = self.invite(CAROL)
            self.assertTrue(self.is_valid(token))
            for event in events:
                self.posthorn("user", *event, stdin=GOOD + "\n")
            self.assertFalse(self.is_valid(token), events)

    def test_the_guided_steps_end_recovery_addresses_and_invitations_for_good(self) -> None:
        for step in ("secure", "offboard"):
            self.posthorn("role", "set", ALICE, "helpdesk")
            self.posthorn("user", "set-recovery", ALICE, "alice@home.test")
            token = self.token_in(self.log_in(ALICE).call("POST", f"/accounts/{BOB}/invitation", {"to": HOME})["link"])
            self.posthorn("user", step, ALICE, "--dry-run")
            self.assertEqual((self.is_valid(token), self.rows("user", "recovery", BOB)[0]["recovery_address"]), (True, HOME), step)
            self.assertRegex(self.posthorn("user", step, ALICE, "--yes"), "(?s)set for others.*alice@home.test")
            self.posthorn("user", "unlock", ALICE)
            self.passwd(ALICE, PASSWORD)
            self.posthorn("role", "set", ALICE, "helpdesk")
            self.assertFalse(self.is_valid(token), step)
            self.assertEqual([self.rows("user", "recovery", account)[0]["recovery_address"] for account in (ALICE, BOB)], ["", ""], step)

    def test_an_invitation_ends_with_the_access_of_whoever_has_set_its_recipient(self) -> None:
        self.posthorn("role", "set", ALICE, "helpdesk")
        self.log_in(ALICE).call("PUT", f"/accounts/{BOB}/recovery", {"recovery_address": HOME})
        token = self.token_in(self.rows("user", "invite", BOB)[0]["link"])
        self.assertTrue(self.is_valid(token))
        self.posthorn("user", "secure", ALICE, "--yes")
        self.assertFalse(self.is_valid(token))
        self.assertTrue(self.is_valid(self.token_in(self.rows("user", "invite", BOB)[0]["link"])))

    def test_a_reset_tells_nothing_needs_the_second_factor_and_expires(self) -> None:
        bob = self.log_in(BOB)
        bob.call("PUT", f"/accounts/{BOB}/recovery", {"recovery_address": HOME}, 403)
        bob.call("PUT", f"/accounts/{BOB}/recovery", {"recovery_address": HOME, "current_password": PASSWORD})
        # Whoever gets the mail of a mistyped address can neither reset the password nor confirm the address.
        token = self.token_in(self.mail_at_home("Confirm the recovery address"))
        self.use(token, GOOD, 403)
        self.forget(BOB)
        self.assertEqual((self.node.log().count("result=sent"), self.logs_in(BOB)), (0, True))
        self.use(token, PASSWORD)
        self.use(token, PASSWORD, 404)
        self.assertTrue(self.rows("user", "set-recovery", BOB, HOME)[0]["confirmed"], "saving it again changes nothing")
        codes = self.enrol(bob, BOB)
        for account in ("nobody@example.test", CAROL, BOB, BOB):
            self.forget(account)
        self.assertEqual(self.node.log().count("result=sent"), 1)
        token = self.token_in(self.mail_at_home("Reset the password"))
        self.assertIn("second_factor", self.use(token, GOOD))
        self.use(token, GOOD, 403, code="not a code")
        self.assertTrue(self.logs_in(BOB))
        self.assertEqual(self.use(token, GOOD, code=codes[0]), {"address": BOB})
        self.stranger.call("POST", "/login", {"address": BOB, "password": GOOD}, 401)
        self.log_in(BOB, GOOD, code=codes[1])

        self.posthorn("policy", "set", "--password-reset", "forbidden")
        self.forget(BOB)
        self.assertEqual(self.node.log().count("result=sent"), 1)
        self.posthorn("policy", "set", "--password-reset", "inherit")
        self.forget(BOB)
        token, invitation = self.token_in(self.mail_at_home("Reset the password")), self.invite(CAROL)
        wait_until(lambda: self.stranger.send("POST", "/forgot-password", {"address": CAROL}).status == 429, "the rate limit")
        self.node.stop()
        self.node.program = with_clock("+2h")
        self.node.start()
        self.stranger = ApiClient(self)
        self.assertEqual((self.is_valid(token), self.is_valid(invitation)), (False, True))
        self.assertFalse(self.rows("user", "set-recovery", BOB, "other@home.test")[0]["confirmed"])


class DirectoryTest(PolicyCase):
    def more_tables(self) -> str:
        self.ldap = self.enterContext(LdapServer())
        self.ldap.add(person("ann"))
        return table("[[directory]]", self.ldap.settings() | {"cache_ttl": 1})

    def test_what_a_user_of_a_directory_has_granted_pauses_while_disabled_there(self) -> None:
        ann = self.log_in(ANN, DIRECTORY_PASSWORD)
        self.posthorn("role", "set", ANN, "helpdesk")
        token = self.token_in(ann.call("POST", f"/accounts/{CAROL}/invitation")["link"])
        ann.call("PUT", f"/accounts/{BOB}/recovery", {"recovery_address": HOME})
        self.ldap.replace("ann", nsAccountLock="TRUE")
        wait_until(lambda: not self.is_valid(token), "the pause of the invitation")
        self.assertEqual(self.rows("user", "recovery", BOB)[0]["recovery_address"], "")
        self.ldap.replace("ann", nsAccountLock=[])
        wait_until(lambda: self.is_valid(token), "the return of the invitation")


class ClusterTest(PolicyCase):
    node_count = 3

    def test_a_policy_and_a_link_hold_at_every_node(self) -> None:
        with self.imap(BOB) as session:
            self.node = self.nodes[0] if self.node is not self.nodes[0] else self.nodes[1]
            self.posthorn("policy", "set", "--second-factor", "everybody", "--notices", "on")
            self.assertIn("* BYE", rest_of(session.file))
        token, clients = self.invite(BOB), []
        for self.node in self.nodes:
            self.assertFalse(self.logs_in(BOB))
            clients.append(ApiClient(self))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            statuses = pool.map(lambda api: api.send("POST", "/password-link/use", {"token": token, "password": GOOD}).status, clients)
        self.assertEqual(sorted(statuses), [200, 404, 404])
        self.posthorn("policy", "set", "--second-factor", "inherit")
        self.passwd(BOB, PASSWORD)
        wait_until(lambda: self.subjects_of(BOB).count("The password was changed") == 2, "the notices", 60)


if __name__ == "__main__":
    run_cluster_tests()
