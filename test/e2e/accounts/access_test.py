"""Access ends with its holder's own: logins as another user, console logins and tokens. And the two guided steps."""

import base64
import concurrent.futures
import contextlib
import imaplib
import json
import os
import poplib
import smtplib
import socket
import sys
from collections.abc import Callable, Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_client import CALENDAR, DavClient
from dav.dav_client import event as dav_event
from fixtures.api_client import ApiClient
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.full_volume import fill_volume
from fixtures.jmap_client import JmapClient
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.posthorn_node import free_port, wait_until
from fixtures.sieve_node import ManageSieve
from fixtures.user_sessions import rest_of
from jmap.writer import Writer

from cluster_nodes import PASSWORD

DAVE = "dave@example.test"
NEW_PASSWORD = "quite another password"
SCRIPT = 'require "copy"; redirect :copy "private@far.test";'
DISCARD = {"name": "hide", "match": "all", "conditions": [{"field": "subject", "test": "contains", "value": "invoice"}],
           "action": "discard"}


class AccessCase(OrganisationCase):
    """Alice is an administrator. Mail for far.test stays in the queue."""

    def setUp(self) -> None:
        super().setUp()
        self.sieve_port = free_port()
        sieve = f'[managesieve]\nlisten = ["127.0.0.1:{self.sieve_port}"]\n' if self.node_count == 1 else ""
        self.start(more=f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{free_port()}"]\n{sieve}')
        self.add(CAROL, DAVE)
        self.posthorn("role", "set", ALICE, "admin")

    def log_in(self, account: str, password: str = PASSWORD) -> ApiClient:
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": password})["token"])

    def token_by(self, creator: ApiClient, name: str, **more: str) -> ApiClient:
        return ApiClient(self, creator.call("POST", "/tokens", {"name": name, "role": "admin"} | more)["token"])

    def works(self, client: ApiClient) -> bool:
        status = client.send("GET", "/me").status
        self.assertIn(status, (200, 401))
        return status == 200

    def add_totp(self, account: str) -> None:
        secret = self.node.call("second_factor.begin_totp", address=account)["secret"]
        self.node.call("second_factor.confirm_totp", address=account, code=totp(secret))

    def overview(self, account: str) -> Json:
        return self.rows("user", "overview", account)[0]

    @contextlib.contextmanager
    def ending(self, login: str, password: str = PASSWORD) -> Iterator[None]:
        """The body must end an IMAP session of this login before it returns."""
        with self.imap(login, password) as session:
            yield
            with self.assertRaises((imaplib.IMAP4.abort, OSError)):
                session.select()


class LoginAsUserTest(AccessCase):
    def test_the_session_ends_with_the_administrators_own_access(self) -> None:
        self.posthorn("domain", "add", "other.test")
        events = {"demoted": ("role", "set", "{}", "helpdesk"), "moved": ("role", "set", "{}", "domain-admin", "--domain", "other.test"),
                  "kicked": ("user", "kick", "{}"), "locked": ("user", "lock", "{}"), "reset": ("user", "passwd", "{}", "--password-stdin"),
                  "renamed": ("user", "rename", "{}", "new@example.test"), "removed": ("user", "remove", "{}", "--yes")}
        self.add(*(f"{name}@example.test" for name in events))
        with self.imap(CAROL) as own:
            for name, words in events.items():
                administrator = f"{name}@example.test"
                self.posthorn("role", "set", administrator, "domain-admin", "--domain", "example.test")
                with self.subTest(name), self.ending(f"{CAROL}*{administrator}"):
                    (result,) = self.rows(*(word.format(administrator) for word in words)) if name != "reset" else [
                        self.node.call("user.passwd", address=administrator, password=NEW_PASSWORD)]
                    self.assertEqual(result["sessions_ended"], 1)
            self.assertEqual(own.noop()[0], "OK")

    def test_it_is_listed_for_both_accounts_in_each_protocol(self) -> None:
        self.check_simultaneous_logins_are_told_once()
        login = f"{CAROL}*{ALICE}"
        with (self.imap(login) as imap, contextlib.closing(poplib.POP3(self.node.ip, self.node.ports["pop3"], 60)) as pop3,
              contextlib.closing(smtplib.SMTP(self.node.ip, self.node.ports["submission"], "client.test", 60)) as smtp,
              socket.create_connection(("127.0.0.1", self.sieve_port), 60) as connection, connection.makefile("rb") as sieve):
            connection.sendall(b'AUTHENTICATE "PLAIN" "%s"\r\n' % base64.b64encode(f"{CAROL}\0{ALICE}\0{PASSWORD}".encode()))
            replies = (line[:2] for line in sieve if line.startswith((b"OK", b"NO")))
            self.assertEqual([next(replies), next(replies)], [b"OK", b"OK"])  # The greeting, and the login.
            pop3.user(login)
            pop3.pass_(PASSWORD)
            smtp.login(login, PASSWORD)
            for account in ([], [ALICE], [CAROL]):
                listed = [(row["address"], row["administrator"]) for row in self.rows("user", "sessions", *account)]
                self.assertEqual(listed, [(CAROL, ALICE)] * 4)
            self.assertIn(ALICE, self.posthorn("user", "sessions", CAROL))
            self.assertEqual(self.rows("user", "kick", ALICE)[0]["sessions_ended"], 4)
            self.assertIn("BYE", rest_of(imap.file))
            self.assertEqual((rest_of(pop3.file), smtp.getreply()[0]), ("", 421))
            self.assertNotIn("OK", rest_of(sieve))

    def check_simultaneous_logins_are_told_once(self) -> None:
        user = "dana@example.test"
        self.add(user)
        self.assertTrue(self.logs_in(ALICE))  # Renews the hash, so that the logins below run side by side.
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            self.assertTrue(all(pool.map(self.logs_in, [f"{user}*{ALICE}"] * 6)))
        self.assertEqual(self.rows("queue", "list"), [])
        self.assertEqual((len(self.mails(user)), len(self.rows("user", "show", user)[0]["administrator_logins"])), (1, 1))

    def test_a_password_alone_does_not_get_past_a_second_factor(self) -> None:
        def assert_needs_app_password(user: str) -> None:
            with self.assertRaisesRegex(imaplib.IMAP4.error, "CONTACTADMIN.*app password"), self.imap(f"{user}*{ALICE}"):
                pass
        self.node.call("second_factor.set", address=DAVE, app_passwords_only=True)
        assert_needs_app_password(DAVE)
        with self.imap(f"{CAROL}*{ALICE}") as session:
            self.add_totp(ALICE)
            assert_needs_app_password(CAROL)
            self.assertIn("BYE", rest_of(session.file))
        phone = self.posthorn("app-password", "add", ALICE, "phone").strip()
        support = self.posthorn("app-password", "add", ALICE, "support", "--scope", "imap", "--other-accounts").strip()
        self.assertFalse(self.logs_in(f"{DAVE}*{ALICE}", phone))
        with self.ending(f"{DAVE}*{ALICE}", support):
            self.posthorn("app-password", "revoke", ALICE, "support")
        self.fails("no administrator", "app-password", "add", BOB, "support", "--other-accounts")
        limited = ApiClient(self, self.posthorn("token", "add", "script", "user", "--account", ALICE).strip())
        limited.call("POST", f"/accounts/{ALICE}/app-passwords", {"name": "wider", "other_accounts": True}, status=403)
        limited.call("POST", f"/accounts/{ALICE}/app-passwords", {"name": "plain"})
        self.posthorn("role", "set", CAROL, "admin")
        colleague = ApiClient(self, ApiClient(self).call("POST", "/login", {"address": CAROL, "password": PASSWORD})["token"])
        colleague.call("POST", f"/accounts/{ALICE}/app-passwords", {"name": "wider", "other_accounts": True}, status=403)


class LoginAsUserInClusterTest(AccessCase):
    node_count = 2

    test_sessions = LoginAsUserTest.test_the_session_ends_with_the_administrators_own_access

    def test_tokens_and_the_queue_at_a_node_that_is_not_the_coordinator(self) -> None:
        self.posthorn("role", "set", CAROL, "admin")
        created = self.token_by(self.log_in(CAROL), "created")
        self.assertEqual(self.rows("token", "list")[0]["creator"], CAROL)
        self.submit("offer", CAROL, "victim@far.test")
        with self.ending(f"{DAVE}*{CAROL}"):
            self.token_by(created, "child")
            (report,) = self.rows("user", "secure", CAROL, "--yes")
        self.assertFalse(report["failed"])
        self.assertNotIn("still work", str(report["warnings"]))
        self.assertFalse(self.works(created))
        wait_until(lambda: len(self.rows("queue", "list", "--account", CAROL, "--state", "held")) == 1, "the hold")


class TokenTest(AccessCase):
    def created_by(self, creator: str) -> list[Json]:
        return self.rows("token", "list", "--creator", creator)

    def test_a_token_ends_with_its_creators_access(self) -> None:
        independent = ApiClient(self, self.posthorn("token", "add", "independent", "admin").strip())
        self.token_by(independent, "rotated")
        events = {"locked": [("user", "lock", "{}"), ("user", "unlock", "{}")], "removed": [("user", "remove", "{}", "--yes")],
                  "demoted": [("role", "set", "{}", "helpdesk"), ("role", "set", "{}", "admin")]}
        for name, commands in events.items():
            creator = f"{name}@example.test"
            self.add(creator)
            self.posthorn("role", "set", creator, "admin")
            first = self.token_by(self.log_in(creator), "first")
            tokens = [first, self.token_by(first, "second"), self.token_by(first, "third", role="user", address=BOB)]
            # A slow node leaves a use unrecorded.
            wait_until(lambda: all(map(self.works, tokens)) and all("last_used" in row for row in self.created_by(creator)),
                       "the last use")
            listed = self.created_by(creator)
            self.assertEqual([(row["name"], row["creator"], row.get("parent")) for row in listed],
                             [("first", creator, None), ("second", creator, "first"), ("third", creator, "first")])
            self.posthorn(*(word.format(creator) for word in commands[0]))
            self.assertIn("first, second, third", self.warnings)
            for words in commands[1:]:
                self.posthorn(*(word.format(creator) for word in words))
            self.assertEqual([self.works(token) for token in tokens], [False] * 3, name)
        self.assertEqual([(row["name"], row["origin"]) for row in self.rows("token", "list")],
                         [("independent", "command"), ("rotated", "command")])
        self.posthorn("token", "revoke", "independent")
        self.assertIn("still work: rotated", self.warnings)

    def test_a_rename_keeps_tokens_and_a_new_password_ends_only_the_accounts_own(self) -> None:
        created = self.token_by(self.log_in(ALICE), "created")
        own = ApiClient(self, self.posthorn("token", "add", "own", "user", "--account", ALICE).strip())
        self.posthorn("user", "rename", ALICE, "alicia@example.test")
        self.assertEqual(self.rows("token", "list")[0]["creator"], "alicia@example.test")
        self.posthorn("user", "passwd", "alicia@example.test", "--password-stdin", "--keep-sessions", stdin=NEW_PASSWORD)
        self.assertTrue(self.works(own))
        self.posthorn("user", "passwd", "alicia@example.test", "--password-stdin", stdin=NEW_PASSWORD + "!")
        self.assertEqual([self.works(own), self.works(created)], [False, True])

    def test_an_unlock_revives_no_login_and_failed_logins_are_listed(self) -> None:
        def failures(account: str) -> list[str]:
            return sorted(row["protocol"] for row in self.node.call("user.logins", address=account)["failed_logins"])
        browser = self.log_in(CAROL)
        self.posthorn("user", "lock", CAROL)
        self.posthorn("user", "unlock", CAROL)
        self.assertFalse(self.works(browser))
        self.assertFalse(self.logs_in(DAVE, "guess"))
        ApiClient(self).call("POST", "/login", {"address": DAVE, "password": "guess"}, status=401)
        self.assertEqual(failures(DAVE), ["imap", "web"])
        self.posthorn("user", "remove", DAVE, "--yes")
        self.add(DAVE)
        self.assertEqual(failures(DAVE), [])


class GuidedStepCase(AccessCase):
    @staticmethod
    def actions_of(report: Json) -> dict[str, list[str]]:
        return {action["action"]: action["items"] for action in report["actions"]}


class GuidedStepTest(GuidedStepCase):
    def give_carol_everything(self) -> None:
        for words in (("role", "set", CAROL, "admin"), ("alias", "add", "c@example.test", CAROL),
                      ("alias", "add", "hr@example.test", CAROL, BOB), ("list", "add", "staff@example.test", CAROL, BOB),
                      ("app-password", "add", CAROL, "phone"), ("token", "add", "own", "user", "--account", CAROL),
                      ("sieve", "put", CAROL, "mine", self.file("script", SCRIPT), "--activate")):
            self.posthorn(*words)
        for team in ("info@example.test", "desk@example.test"):
            self.node.call("team.add", address=team)
        self.node.call("acl.grant", address="info@example.test", user=CAROL, rights="write")
        self.node.call("acl.grant_group", address="desk@example.test", group="staff@example.test", rights="read")
        self.node.call("acl.grant", address=CAROL, user=DAVE, rights="read", folder="INBOX")
        self.node.call("send_as.grant", address=BOB, user=CAROL)
        self.token_by(self.log_in(CAROL), "created")

    def test_somebody_leaves_and_the_account_stays(self) -> None:
        self.give_carol_everything()
        before = self.overview(CAROL)
        self.assertEqual([before[name] for name in ("aliases", "shared_aliases", "lists", "send_as", "console_logins")],
                         [["c@example.test"], ["hr@example.test"], ["staff@example.test"], [BOB], 1])
        self.assertRegex(self.posthorn("user", "overview", CAROL), r"forwards to:? +private@far.test \(script\)")
        command = ("user", "offboard", CAROL, "--share-with", BOB, "--forward-to", BOB, "--reply", "Please write to Bob.")
        preview = self.actions_of(self.rows(*command, "--dry-run")[0])
        self.assertEqual(preview, {
            "lock": [], "console_logins": [], "app_passwords": ["phone"], "tokens": ["own"], "created_tokens": ["created"],
            "invitations": [], "role": ["admin"], "rules": ["mine"], "forwarding": ["private@far.test"],
            "lists": ["staff@example.test"], "aliases": ["hr@example.test"],
            "rights_held": ["desk@example.test", "info@example.test"], "send_as": [BOB], "share": [BOB], "forward": [BOB], "reply": []})
        self.assertEqual(self.overview(CAROL), before)
        self.assertEqual(self.actions_of(self.rows(*command, "--yes")[0]), preview)
        after = self.overview(CAROL)
        self.assertEqual({name for name, value in after.items() if value},
                         {"address", "role", "locked", "offboarded", "aliases", "grants", "forwarding"})
        self.assertEqual((after["role"], [row["to"] for row in after["forwarding"]]), ("user", [BOB]))
        self.assertIn("lock the account", self.posthorn(*command, "--yes"))
        self.assertEqual(self.overview(CAROL), after)
        self.deliver("for the successor", "c@example.test")
        self.await_subjects(BOB, "for the successor")

    def test_somebody_leaves_and_the_account_goes(self) -> None:
        count = 300  # More than one batch.
        with self.imap(CAROL) as client:
            client.append("INBOX", "", "", b"Subject: old\r\n\r\ntext\r\n")
            client.select()
            while (have := int(client.select()[1][0] or 0)) < count:
                client.copy(f"1:{min(have, count - have)}", "INBOX")
        self.fails("cannot be shared", "user", "offboard", CAROL, "--remove", "--share-with", BOB, "--yes")
        self.fails("no account", "user", "offboard", CAROL, "--remove", "--forward-to", "typo@example.test", "--yes")
        self.assertFalse(self.overview(CAROL)["locked"])
        former, own, foreign = "maiden@example.test", "c@example.test", "c@other.test"
        self.posthorn("user", "rename", CAROL, former)
        self.posthorn("user", "rename", former, CAROL)
        self.posthorn("domain", "add", "other.test")
        for alias in (own, foreign):
            self.posthorn("alias", "add", alias, CAROL)
        command = ("user", "offboard", CAROL, "--hand-over-to", BOB, "--forward-to", DAVE, "--remove")
        self.assertEqual(self.actions_of(self.rows(*command, "--dry-run")[0])["remove"], [foreign])
        (report,) = self.rows(*command, "--yes")
        self.assertEqual(list(self.actions_of(report))[-3:], ["forward", "handover", "remove"])
        self.assertEqual(self.rows("user", "show", BOB)[0]["mails"], count)
        self.fails("no account", "user", "show", CAROL)
        self.assertEqual({row["address"]: row["targets"] for row in self.rows("alias", "list")},
                         {CAROL: [DAVE], former: [DAVE], own: [DAVE]})
        self.deliver("for the successor", CAROL)
        self.deliver("to the former address", former)
        self.await_subjects(DAVE, "for the successor", "to the former address")

    def test_the_api_keeps_the_steps_within_the_callers_role(self) -> None:
        self.posthorn("domain", "add", "other.test")
        self.add("eve@other.test")
        self.posthorn("role", "set", BOB, "domain-admin", "--domain", "example.test")
        bob, site = self.log_in(BOB), ApiClient(self, self.posthorn("token", "add", "site", "admin").strip())
        for step in ("offboard", "secure"):
            bob.call("POST", f"/accounts/{ALICE}/{step}", {}, status=403)
            self.assertIn("your own account", json.dumps(bob.send("POST", f"/accounts/{BOB}/{step}", {}).body))
        for option in ("hand_over_to", "share_with"):
            bob.call("POST", f"/accounts/{CAROL}/offboard", {option: "eve@other.test"}, status=403)
        self.assertIn("last administrator", json.dumps(site.send("POST", f"/accounts/{ALICE}/offboard", {"dry_run": True}).body))
        bob.call("POST", f"/accounts/{CAROL}/offboard", {})
        self.assertEqual([row["actor"] for row in self.rows("audit", "user.lock")], [BOB])

        self.posthorn("role", "set", DAVE, "helpdesk")
        helpdesk, unlock = self.log_in(DAVE), f"/accounts/{CAROL}/unlock"
        self.assertIn("offboarded", helpdesk.call("POST", unlock, {}, status=403)["detail"])
        marked = self.node.call("user.values.get", address=CAROL, name="profile")["base64"]
        bob.call("POST", unlock, {})
        self.assertNotEqual(self.node.call("user.values.get", address=CAROL, name="profile")["base64"], marked)
        helpdesk.call("POST", f"/accounts/{CAROL}/lock", {})
        helpdesk.call("POST", unlock, {})

        # A leaver of an older release is merely locked, until the step is repeated.
        self.posthorn("user", "lock", CAROL)
        self.posthorn("user", "offboard", CAROL, "--yes")
        helpdesk.call("POST", unlock, {}, status=403)

    def test_an_account_was_stolen(self) -> None:
        self.give_carol_everything()
        self.node.call("rules.set", address=CAROL, rules=[DISCARD])
        self.add_totp(CAROL)
        self.deliver("offer", "victim@far.test", sender="c@example.test", login=CAROL)
        self.submit("innocent", BOB, "friend@far.test")
        self.posthorn("user", "rename", CAROL, stolen := "caroline@example.test")
        with self.ending(stolen):
            before = self.overview(stolen)
            preview = self.actions_of(self.rows("user", "secure", stolen, "--dry-run")[0])
            self.assertEqual(self.overview(stolen), before)
            (report,) = self.rows("user", "secure", stolen, "--yes")
        self.assertEqual(list(self.actions_of(report)), list(preview))
        self.assertEqual(list(preview), ["password", "sessions", "console_logins", "created_tokens", "app_passwords", "tokens",
                                         "second_factors", "recovery_codes", "invitations", "rights_given", "queue", "rules", "forwarding"])
        after = self.overview(stolen)
        for name in ("second_factor", "app_passwords", "sessions", "console_logins", "tokens", "created_tokens", "forwarding", "grants"):
            self.assertFalse(after[name], name)
        self.assertEqual([self.logs_in(stolen), self.logs_in(stolen, report["password"])], [False, True])
        self.assertNotIn(report["password"], self.posthorn("audit", "--json"))
        wait_until(lambda: [row["sender"] for row in self.rows("queue", "list", "--state", "held")] == ["c@example.test"], "the hold")
        script, rules = self.actions_of(report)["rules"]
        self.assertEqual(self.posthorn("sieve", "get", stolen, script).strip(), SCRIPT)
        self.assertIn("invoice", self.posthorn("sieve", "get", stolen, rules))
        self.deliver("invoice", stolen)
        wait_until(lambda: self.rows("user", "show", stolen)[0]["mails"] == 1, "the mail that the rule would have discarded")
        self.assertEqual(list(self.actions_of(self.rows("user", "secure", stolen, "--lock", "--yes")[0]))[:2], ["password", "lock"])

    def test_a_stolen_account_without_a_password_here_is_locked(self) -> None:
        self.posthorn("user", "add", "sso@example.test", "--no-password")
        (report,) = self.rows("user", "secure", "sso@example.test", "--yes")
        self.assertEqual((list(self.actions_of(report)), "password" in report), (["lock"], False))


class TakeoverTest(GuidedStepCase):
    """Compares the four last columns of the table of account state with what the node does."""

    EVENTS = {"securing": ("user", "secure", "--yes"), "offboarding": ("user", "offboard", "--yes"),
              "conversion": ("team", "add", "--convert"), "factor reset": ("user", "reset-second-factor")}
    # These need a push service, an old server or a second administrator, and have their tests beside those.
    NOT_SET_UP = {"last administrator", "push subscriptions", "search right", "migration"}
    # What a warning must say of a row that is "named".
    NAMES = {"app passwords": "phone", "tokens": "script", "role": "admin", "rights held": BOB, "rights given": DAVE,
             "calendar rights given": "reader-of-", "meetings": "handed over or cancelled", "shared changes": "added " + DAVE}

    def change_everything(self, user: str) -> dict[str, Callable[[], object]]:
        """Returns for each row of the table whether its state is still in force."""
        def show(operation: str) -> Json:
            result: Json = self.node.call(operation, address=user)
            return result

        def takes_password() -> bool:
            response = ApiClient(self).send("POST", "/login", {"address": user, "password": PASSWORD})
            return response.status == 200 or "second_factor" in json.dumps(response.body)

        def is_valid(invitation: Json) -> bool:
            return ApiClient(self).send("POST", "/password-link", {"token": invitation["link"].rpartition("/")[2]}).status == 200

        def is_open() -> bool:
            with contextlib.suppress(imaplib.IMAP4.abort, OSError):
                return session.select()[0] == "OK"
            return False

        for words in (("role", "set", user, "admin"), ("list", "add", "of-" + user, user, BOB), ("acl", "grant", BOB, user),
                      ("token", "add", "script", "user", "--account", user), ("send-as", "grant", BOB, user)):
            self.posthorn(*words)
        self.submit("queued", user, "victim@far.test")
        with self.imap(user) as imap:
            self.assertEqual(imap.setacl("INBOX", DAVE, "lr")[0], "OK")
        with ManageSieve(self.sieve_port) as sieve:
            sieve.start_tls()
            sieve.log_in(user)
            sieve.do('PUTSCRIPT "mine"', SCRIPT)
            self.assertIn("OK", sieve.do('SETACTIVE "mine"'))
        with Writer(self.node, self.https_port, user) as jmap:
            jmap.send("scheduled", "victim@far.test", delay=3600)
            jmap.call("VacationResponse/set", update={"singleton": {"isEnabled": True, "textBody": "Write to my new address."}})
            settings = {"bcc": [{"email": "copy@far.test"}], "replyTo": [{"email": "reply@far.test"}], "textSignature": "Call 555."}
            self.assertTrue(jmap.call("Identity/set", update={jmap.identities()[user]["id"]: settings})["updated"])
            jmap.call("Choices/update", changes={"images/spy@far.test": "on", "theme": "dark"})
            meeting = dav_event(user, f"ORGANIZER:mailto:{user}", f"ATTENDEE:mailto:{BOB}", start="20990301T090000Z")
            DavClient(jmap).store(CALENDAR + "meeting.ics", meeting)
        bob = DavClient(self.enterContext(Writer(self.node, self.https_port, BOB)))

        def has_meeting() -> bool:
            return any(f"UID:{user}".encode() in one and b"CANCELLED" not in one for one in bob.objects().values())

        wait_until(has_meeting, "the invitation")
        self.add("reader-of-" + user)
        for words in (("share", user, "default", "reader-of-" + user, "read"), ("share", BOB, "default", user, "read"),
                      ("add-feed", user, "default")):
            self.posthorn("calendar", *words)
        api, route, proof = self.log_in(user), f"/accounts/{user}", {"current_password": PASSWORD}
        api.call("PATCH", route + "/rules", {"forward": {"to": ["home@far.test"], "keep": True}, "rules": [DISCARD]})
        api.call("PUT", route + "/senders", {"sender": "bank.test", "opinion": "bad"})
        api.call("PUT", route + "/senders", {"sender": "thief@far.test", "opinion": "good"})
        api.call("PUT", route + "/recovery", {"recovery_address": "rescue@far.test"} | proof)
        api.call("POST", "/lists", {"address": "by-" + user, "members": [DAVE]})
        phone = api.call("POST", route + "/app-passwords", {"name": "phone"})["password"]
        created = self.token_by(api, "by " + user)
        self.add("guest-of-" + user)
        made, own_link = api.call("POST", f"/accounts/guest-of-{user}/invitation", {}), show("user.invite")
        api.call("PUT", route + "/second-factor/totp", {"code": totp(api.call("POST", route + "/second-factor/totp", proof)["secret"])})
        api.call("PATCH", route + "/second-factor", {"app_passwords_only": True} | proof)
        session = self.enterContext(self.imap(user, phone))
        return {
            "sessions": is_open, "console logins": lambda: self.works(api), "tokens created": lambda: self.works(created),
            "password": takes_password, "app passwords": lambda: show("app_password.list")["app_passwords"],
            "tokens": lambda: show("user.overview")["tokens"], "second factor": lambda: show("second_factor.show")["totp"],
            "password links": lambda: is_valid(own_link), "invitations made": lambda: is_valid(made),
            "recovery address": lambda: "rescue@" in json.dumps(show("user.recovery")),
            "app password rule": lambda: show("second_factor.show")["app_passwords_only"],
            "role": lambda: show("user.overview")["role"] == "admin", "aliases and lists": lambda: show("user.overview")["lists"],
            "rights held": lambda: show("user.overview")["reaches"], "rights given": lambda: show("user.overview")["grants"],
            "shared changes": lambda: self.node.call("list.show", address="by-" + user)["members"] == [DAVE],
            "send-as rights": lambda: show("user.overview")["send_as"],
            "calendar feeds": lambda: show("feed.list")["feeds"], "meetings": has_meeting,
            "calendar rights held": lambda: BOB in json.dumps(show("collection.list")),
            "calendar rights given": lambda: "reader-of-" in json.dumps(show("collection.list")),
            "scheduled mail": lambda: [row["state"] for row in self.rows("scheduled", "list", user)] == ["scheduled"],
            "identities": lambda: {"bcc", "reply_to"} & {row["source"] for row in show("forwarding.show")["forwarding"]},
            "webmail choices": lambda: "spy@" in self.posthorn("user", "values", user, "--get", "webmail/choices"),
            "queued mail": lambda: user not in [row["sender"] for row in self.rows("queue", "list", "--state", "held")],
            "Sieve scripts": lambda: show("rules.show").get("own_script"),
            "rules": lambda: show("rules.show")["rules"] or show("vacation.show")["enabled"],
            "forwarding to the outside": lambda: show("forwarding.show")["forwarding"],
            "sender lists": lambda: "thief@" in json.dumps(show("senders.list"))}

    def test_each_event_does_to_all_that_a_user_has_set_up_what_the_table_says(self) -> None:
        table = self.node.call("node.account_state")
        for event, words in self.EVENTS.items():
            with self.subTest(event):
                user = event.replace(" ", "-") + "@example.test"
                self.add(user)
                outcomes = {row["name"]: row["outcomes"][table["events"].index(event)] for row in table["rows"]}
                is_in_force = self.change_everything(user)
                self.assertLessEqual({name for name in outcomes if outcomes[name] != "kept"}, is_in_force.keys() | self.NOT_SET_UP)
                if event == "securing":
                    outcomes["app password rule"] = "ended"  # With the only second factor, which is new.
                command = (*words[:2], user, *words[2:])
                if event != "factor reset":
                    preview = self.posthorn(*command, "--dry-run")
                    for target in ("private", "home", "copy", "reply", "rescue"):
                        self.assertIn(target + "@far.test", preview)
                self.assertEqual([name for name, probe in is_in_force.items() if not probe()], [])
                (report, *_) = self.rows(*command)
                self.assertEqual({name: bool(probe()) for name, probe in is_in_force.items()},
                                 {name: outcomes[name] in ("kept", "named") for name in is_in_force})
                for name in (name for name in outcomes if outcomes[name] == "named"):
                    self.assertIn(self.NAMES[name], " ".join(report["warnings"]), name)
                if event != "factor reset":
                    self.check_rules_are_suspended(user, self.actions_of(report)["rules"])
                blocked = self.node.call("senders.list", address=user)["senders"]
                self.assertEqual(bool(blocked), event in ("securing", "factor reset"))
                if event == "securing":
                    self.assertIn("bank.test", " ".join(report["warnings"]))
                    self.check_identity_is_reset(user, report["password"])

    def check_rules_are_suspended(self, user: str, scripts: list[str]) -> None:
        before = self.rows("user", "show", user)[0]["mails"]
        self.deliver("invoice", user)
        wait_until(lambda: self.rows("user", "show", user)[0]["mails"] > before, "the mail that the rule would have discarded")
        self.assertRegex(self.posthorn("sieve", "get", user, scripts[1]), "my new address")
        self.posthorn("sieve", "activate", user, scripts[1])
        self.assertEqual([row["to"] for row in self.overview(user)["forwarding"]], ["home@far.test"])

    def check_identity_is_reset(self, user: str, password: str) -> None:
        with JmapClient(self.node.ip, self.https_port, user, password) as jmap:
            own = next(one for one in jmap.call("Identity/get")["list"] if one["email"] == user)
        self.assertEqual([own[name] for name in ("bcc", "replyTo", "textSignature")], [None, None, ""])
        with self.imap(user, password) as imap:
            imap.select()
            self.assertRegex(str(imap.fetch("1:*", "BODY.PEEK[]")[1]), "Reply-To: reply@far.test.*Bcc: copy@far.test.*Call 555")
        self.node.call("second_factor.set", address=user, app_passwords_only=True)
        self.posthorn("user", "secure", user, "--dry-run")
        self.assertIn("need new app passwords", self.warnings)

    def test_an_administrators_removal_of_one_factor_ends_the_sessions(self) -> None:
        api, alice = self.log_in(CAROL), self.log_in(ALICE)
        self.add_totp(CAROL)
        self.node.call("second_factor.add_passkey", address=CAROL, name="key", host="example.test", id="AQ",
                       public_key="MCowBQYDK2VwAyEA" + "A" * 43)
        phone, remove = self.posthorn("app-password", "add", CAROL, "phone").strip(), f"/accounts/{CAROL}/second-factor/remove"
        with self.imap(CAROL, phone) as session:
            alice.call("POST", remove, {"name": "unknown"}, status=404)
            self.assertEqual((session.select()[0], self.works(api)), ("OK", True))
        with self.ending(CAROL, phone):
            self.assertIn("phone", str(alice.call("POST", remove, {"name": "key"})["warnings"]))
        self.assertEqual((self.works(api), self.node.call("second_factor.show", address=CAROL)["totp"]), (False, True))

    def test_securing_resets_identities_that_are_no_longer_listed(self) -> None:
        self.posthorn("send-as", "grant", BOB, CAROL)
        with Writer(self.node, self.https_port, CAROL) as jmap:
            jmap.call("Identity/set", update={jmap.identities()[BOB]["id"]: {"textSignature": "Call 555.", "replyTo": [{"email": DAVE}]}})
        self.posthorn("send-as", "revoke", BOB, CAROL)
        (report,) = self.rows("user", "secure", CAROL, "--yes")
        self.assertEqual(self.actions_of(report)["identities"], [f"Reply-To: {DAVE}"])
        self.posthorn("send-as", "grant", BOB, CAROL)
        with JmapClient(self.node.ip, self.https_port, CAROL, report["password"]) as client:
            self.assertEqual([(one["textSignature"], one["replyTo"]) for one in client.call("Identity/get")["list"]], [("", None)] * 2)

    def test_what_an_administrator_has_chosen_goes_on_in_a_team(self) -> None:
        self.posthorn("user", "offboard", CAROL, "--forward-to", BOB, "--reply", "Carol has left.", "--yes")
        self.posthorn("forwarding", "set", DAVE, BOB)
        self.log_in(DAVE).call("PATCH", f"/accounts/{DAVE}/rules", {"rules": [DISCARD]})
        for team in (CAROL, DAVE, CAROL):
            self.posthorn("team", "add", team, "--convert")
            rules = self.node.call("rules.show", address=team)
            self.assertEqual((rules["forward"]["to"], rules["rules"], "vacation" in rules), ([BOB], [], team == CAROL))


class SecuringOnFullVolumeTest(OrganisationCase):
    def test_the_output_names_the_settings_that_no_copy_has(self) -> None:
        self.start(volume_size="32MiB")
        settings = {"bcc": [{"email": "copy@far.test"}], "replyTo": [{"email": ALICE}], "textSignature": "Call 555."}
        report = {"password": "posthorn", "warnings": []}

        def secures_without_room() -> bool:
            """The cleaner may make room for the copy."""
            with JmapClient(self.node.ip, self.https_port, BOB, report["password"]) as jmap:
                jmap.call("Identity/set", update={jmap.call("Identity/get")["list"][0]["id"]: settings})
            fill_volume(self.node, ALICE)
            report.update(self.rows("user", "secure", BOB, "--yes")[0])
            return bool(report["warnings"])
        wait_until(secures_without_room, "a volume without room for the copy", 120)
        self.assertRegex(" ".join(report["warnings"]), f"no copy.*Reply-To: {ALICE}.*Bcc: copy@far.test.*Call 555")
        with JmapClient(self.node.ip, self.https_port, BOB, report["password"]) as client:
            (own,) = client.call("Identity/get")["list"]
        self.assertEqual([own[name] for name in settings], [None, None, ""])


if __name__ == "__main__":
    run_cluster_tests()
