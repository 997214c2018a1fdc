#!/usr/bin/env python3
"""Forwarding from every source, its policy, the console's rules beside a client's script, and the right to send as somebody else."""

import contextlib
import json
import os
import smtplib
import sys
from collections.abc import Iterator
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.jmap_client import JmapClient
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import free_port, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.sieve_node import ANN, REQUIRE, ManageSieve, mail_text

from cluster_nodes import PASSWORD
from mffs_read.wire import crc32c

HOME, TEAM, STAFF = "bob@home.test", "info@example.test", "staff@example.test"
NEWS = {"name": "News", "match": "all", "conditions": [{"field": "subject", "test": "contains", "value": "news"}], "action": "move",
        "target": "News"}
# What release fc27dab5 stored after the mark and the checksum, for a forwarding and a script of the user's.
LEGACY = (" " + json.dumps({"forward": {"keep": False, "to": [HOME]}, "rules": [], "include": "mine"}) + "\r\n"
          'require ["comparator-i;ascii-numeric", "copy", "include", "relational", "spamtest"];\r\n'
          'if spamtest :value "lt" :comparator "i;ascii-numeric" "6" {\r\n'
          f'  # rule:[forwarding]\r\n  redirect "{HOME}";\r\n}}\r\ninclude :personal :optional "mine";\r\n')


class ForwardingCase(OrganisationCase):
    def start_site(self, mail: str = "", more: str = "") -> None:
        dns, self.remote = self.enterContext(DnsServer()), self.enterContext(RemoteServer())
        self.sieve_port = free_port()
        self.start(mail=mail, volume_size="256MiB", more=f'[dns]\nservers = ["{dns.server}"]\n[filter]\nsuspect_at = 30\nheld_at = 80\n'
                   f'[deliver]\nroutes = ["* smtp:127.0.0.1:{self.remote.port}"]\n'
                   f'[managesieve]\nlisten = ["{self.network}.{{number}}:{self.sieve_port}"]\n{more}')
        self.add(CAROL)

    def make_node(self, number: int, *arguments: Any, **keys: Any) -> Any:
        return super().make_node(number, *arguments, **keys | {"more": keys["more"].format(number=number)})

    def log_in(self, account: str) -> ApiClient:
        return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": account, "password": PASSWORD})["token"])

    @contextlib.contextmanager
    def managesieve(self, account: str) -> Iterator[ManageSieve]:
        with ManageSieve(self.sieve_port, self.node.ip) as client:
            client.start_tls()
            self.assertIn("OK", client.log_in(account))
            yield client

    def put(self, account: str, script: str, name: str = "mine", activates: bool = True) -> None:
        self.posthorn("sieve", "put", account, name, "-", *["--activate"] * activates, stdin=REQUIRE + script)

    def leaves_to(self, subject: str, account: str = BOB) -> list[str]:
        """Delivers a mail, and returns the recipients elsewhere of all that it causes."""
        before = len(self.remote.mails)
        self.assertEqual(self.deliver("", account, sender=ANN, text=mail_text(subject, to=account)), 250)
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)
        return sorted(recipient for mail in self.remote.mails[before:] for recipient in mail.recipients)

    def await_trace(self, subject: str, text: str) -> None:
        wait_until(lambda: text in self.node.run("trace", "--subject", subject, check=False).stdout, f"'{text}' in the trace")

    def forwarding(self, account: str, *members: str) -> list[tuple[object, ...]]:
        rows: list[Json] = self.node.call("forwarding.show", address=account)["forwarding"]
        return sorted(tuple(row[member] for member in ("to", *members)) for row in rows)

    def text_of_inbox(self, account: str) -> str:
        return " ".join(" ".join(f"{mail['Subject']} {mail.get_payload(decode=True)!r}" for mail in self.mails(account).values())
                        .replace("\\r\\n", " ").split())

    def sends_as(self, user: str, sender: str, author: str = "") -> bool:
        try:
            return self.deliver("", ANN, sender=sender, login=user, text=mail_text("note", sender=author or sender)) == 250
        except smtplib.SMTPDataError as refusal:
            self.assertEqual(refusal.smtp_code, 550)
            return False


class ForwardingTest(ForwardingCase):
    def test_forwarding_is_listed_from_every_source_and_stopped(self) -> None:
        self.start_site(mail=f'virtual_files = ["{self.file("virtual", f"{CAROL} {CAROL}, carol@home.test")}"]')
        bob, route = self.log_in(BOB), f"/accounts/{BOB}"
        self.assertIn("alcie@", bob.call("PATCH", route + "/rules", {"forward": {"to": ["alcie@example.test"]}}, 400)["detail"])
        bob.call("PATCH", route + "/rules", {"forward": {"to": [ALICE], "keep": True},
                                             "rules": [NEWS, NEWS | {"name": "Home", "action": "forward", "target": HOME}]})
        self.put(BOB, 'notify "mailto:pager@home.test";', "more", activates=False)
        self.put(BOB, 'include "more"; if false { redirect "off@home.test"; }')
        self.posthorn("alias", "add", BOB, BOB, "alias@home.test")
        self.assertEqual(self.forwarding(BOB, "source", "name", "outside"), [
            ("alias@home.test", "alias", "", True), (ALICE, "console", "forwarding", False), (HOME, "console", "Home", True),
            ("pager@home.test", "script", "more", True)])
        self.assertEqual(sorted(row["to"] for row in self.rows("forwarding", "list", "--outside")),
                         ["alias@home.test", HOME, "carol@home.test", "pager@home.test"])
        self.assertIn("pager@home.test", self.posthorn("user", "show", BOB))
        self.posthorn("user", "passwd", BOB, "--password-stdin", stdin=PASSWORD + "\n")
        self.assertRegex(self.warnings, f"{HOME}.*posthorn forwarding stop {BOB}")

        # The help desk stops what the user has set, and cannot remove an alias.
        helpdesk = client_with_role(self, "helpdesk")
        helpdesk.call("DELETE", route + "/forwarding", status=403)
        self.assertEqual([row["source"] for row in helpdesk.call("DELETE", route + "/forwarding/rules")["forwarding"]], ["alias"])
        self.posthorn("forwarding", "stop", BOB)
        self.assertEqual((self.forwarding(BOB), self.leaves_to("news")), ([], []))
        self.assertEqual(self.subjects_of(BOB, "News"), ["news"])
        self.assertEqual([(row["name"], row["active"]) for row in self.rows("sieve", "list", BOB)], [("mine", False), ("more", False)])
        self.posthorn("forwarding", "stop", CAROL)
        self.assertIn("an alias file", self.warnings)
        self.posthorn("role", "set", CAROL, "admin")
        self.assertEqual(helpdesk.call("GET", "/forwarding")["forwarding"], [])

    def test_the_mail_of_a_rule_is_its_owners_and_no_sender_learns_its_targets(self) -> None:
        self.start_site()
        self.posthorn("list", "add", STAFF, "no-member@home.test", "member@home.test")
        self.posthorn("alias", "add", TEAM, CAROL)
        self.posthorn("alias", "add", "boss@example.test", CAROL)
        self.put(CAROL, 'if header :is "subject" "raise" { redirect "no-carol@home.test"; keep; }')
        self.assertEqual(self.deliver("raise", "boss@example.test", sender=ANN), 250)
        wait_until(lambda: self.remote.mails, "the bounce to the outside")
        self.assertIn(b"for <boss@example.test>", self.remote.mails[0].text)
        self.assertNotIn(b"carol@", self.remote.mails[0].text)
        self.put(BOB, f'redirect "bob@home.test"; redirect "no-bob@home.test"; redirect "{STAFF}"; notify "mailto:pager@home.test";')
        self.assertEqual([self.submit("lunch", ALICE, BOB), self.submit("order", ALICE, TEAM)], [250, 250])
        wait_until(lambda: self.mails(ALICE) and queue_is_empty(self.node), "the bounces")
        for bounce in self.mails(ALICE).values():
            self.assertIn(f"Final-Recipient: rfc822; {BOB}", bounce.as_string())
            self.assertNotRegex(bounce.as_string(), f"home.test|{STAFF}")
        self.await_trace("lunch", f"sent by a rule of {BOB}")

        def shown_to(account: str) -> list[str]:
            return [json.dumps(self.log_in(account).call("GET", route)) for route in ("/trace", f"/accounts/{account}/mail")]
        for page in shown_to(ALICE):
            self.assertIn("lunch", page)
            self.assertNotRegex(page, f"home.test|{STAFF}|{CAROL}")
        trace, whereabouts = shown_to(BOB)
        self.assertIn("pager@home.test", trace)
        self.assertIn('"to": "no-bob@home.test"', whereabouts)
        self.assertNotIn("member@", trace + whereabouts)

    def test_a_mail_whose_only_forwarded_copy_is_refused_stays_with_its_user(self) -> None:
        self.start_site()
        self.add(dave := "dave@example.test")
        self.posthorn("forwarding", "set", ALICE, "no-alice@home.test", "--no-copy")
        self.put(BOB, 'redirect "no-bob@home.test"; notify "mailto:pager@home.test";')
        self.posthorn("alias", "add", CAROL, "no-carol@home.test")
        self.posthorn("alias", "add", dave, dave, "no-dave@home.test")
        self.posthorn("list", "add", STAFF, CAROL)
        self.assertEqual([self.leaves_to("direct", account) for account in (ALICE, BOB, CAROL, dave)], [[], ["pager@home.test"], [], [ANN]])
        self.assertEqual(self.leaves_to("by a list", STAFF), [])
        self.assertEqual([self.subjects_of(account) for account in (ALICE, BOB, CAROL, dave)],
                         [["direct"], ["direct"], ["direct", "by a list"], ["direct"]])

    def test_a_forward_that_another_domains_list_refuses_stays_with_its_user(self) -> None:
        self.start_site()
        self.posthorn("domain", "add", "second.test")
        self.posthorn("list", "add", "board@second.test", "member@home.test", "--members-only")
        for alias in (TEAM, CAROL):
            self.posthorn("alias", "add", alias, "board@second.test")
        self.put(BOB, f'redirect "{TEAM}";')
        for account in (BOB, CAROL):
            self.assertEqual((self.leaves_to("refused", account), self.subjects_of(account)), ([], ["refused"]))

    def test_forwarding_to_a_leaver_is_named_and_status_warns_until_it_is_mended(self) -> None:
        def await_warning(is_there: bool) -> None:
            wait_until(lambda: (f"reaches nobody: {ALICE};" in self.node.run("status", check=False).stdout) == is_there, "status")
        self.start_site()
        self.posthorn("user", "offboard", ALICE, "--forward-to", BOB, "--yes")
        await_warning(False)
        named = f"(`posthorn forwarding set`): {ALICE}"
        self.assertIn(named, " ".join(self.node.call("user.offboard", address=BOB, dry_run=True)["warnings"]))
        self.posthorn("user", "lock", BOB)
        await_warning(True)
        self.posthorn("forwarding", "set", BOB, CAROL)
        await_warning(False)
        self.assertIn(named, " ".join(self.node.call("user.remove", address=BOB)["warnings"]))
        await_warning(True)
        self.posthorn("forwarding", "set", ALICE, CAROL)
        await_warning(False)

    def test_a_removal_names_the_scripts_that_file_into_the_account_or_redirect_to_it(self) -> None:
        self.start_site()
        self.posthorn("team", "add", "desk@example.test", BOB)
        self.put(BOB, 'fileinto "Shared/desk@example.test/INBOX";')
        self.put(CAROL, 'redirect "desk@example.test";')
        self.posthorn("user", "rename", "desk@example.test", TEAM)
        filing = "these accounts file mail into folders of {}, and get it in their INBOX once it is removed: " + BOB
        forwarding = f"these accounts forward mail to {TEAM}, and need another target (`posthorn forwarding set`): {CAROL}"
        self.assertLessEqual({filing.format(TEAM), forwarding}, set(self.node.call("user.remove", address=TEAM)["warnings"]))
        self.assertEqual(self.leaves_to("order"), [])
        self.assertIn("order", self.subjects_of(BOB))

        # A successor gets what is forwarded to the leaver, but has not got the leaver's folders.
        self.put(BOB, f'fileinto "Other Users/{ALICE}/INBOX"; redirect "{ALICE}";')
        preview = self.node.call("user.offboard", address=ALICE, forward_to=CAROL, remove=True, dry_run=True)["warnings"]
        self.assertEqual([warning for warning in preview if warning.startswith("these accounts")], [filing.format(ALICE)])

    def test_forwarding_does_not_pass_to_the_next_owner_of_its_target(self) -> None:
        self.start_site()
        self.posthorn("forwarding", "set", BOB, CAROL, "--no-copy")
        self.posthorn("user", "rename", CAROL, "caro@example.test")
        self.leaves_to("first")
        self.assertEqual(self.subjects_of("caro@example.test"), ["first"])
        self.posthorn("forwarding", "set", BOB, ALICE, "--no-copy")
        self.posthorn("user", "remove", ALICE, "--yes")
        self.assertEqual(self.forwarding(BOB, "state"), [(ALICE, "reassigned")])
        self.add(ALICE)
        self.leaves_to("second")
        self.assertEqual((self.subjects_of(ALICE), self.subjects_of(BOB)), ([], ["second"]))
        self.posthorn("out-of-office", "set", BOB, "Away.")
        self.posthorn("user", "rename", ALICE, "alicia@example.test")
        self.assertEqual(self.forwarding(BOB, "state"), [(ALICE, "reassigned")])
        self.posthorn("forwarding", "stop", BOB)
        self.posthorn("forwarding", "set", BOB, ALICE)
        self.assertEqual(self.forwarding(BOB, "state"), [(ALICE, "active")])

        # An edit between the removal and the newcomer's arrival does not hide it either.
        self.put(BOB, 'redirect :copy "caro@example.test";')
        self.posthorn("user", "remove", "caro@example.test", "--yes")
        self.put(BOB, 'redirect :copy "caro@example.test"; keep;')
        self.add("caro@example.test")
        self.leaves_to("third")
        self.assertEqual((self.subjects_of("caro@example.test"), self.subjects_of("alicia@example.test")), ([], ["third"]))

        # The target was a former address already when the rule named it, and a restore renews the scripts' revision.
        self.posthorn("forwarding", "stop", BOB)
        self.posthorn("forwarding", "set", BOB, ALICE)
        self.posthorn("backup", os.path.join(self.folder, "backup"))
        self.posthorn("user", "remove", "alicia@example.test", "--yes")
        self.add(ALICE)
        self.assertEqual(self.forwarding(BOB, "state"), [(ALICE, "reassigned")])
        self.posthorn("user", "remove", BOB, "--yes")
        self.posthorn("user", "purge", BOB, "--yes")
        self.posthorn("restore", os.path.join(self.folder, "backup"), "--account", BOB)
        self.leaves_to("fourth")
        self.assertEqual((self.forwarding(BOB, "state"), self.subjects_of(ALICE)), ([(ALICE, "reassigned")], []))

    def test_a_target_without_a_recorded_owner_does_not_pass_on_with_a_former_address(self) -> None:
        self.start_site()
        self.posthorn("user", "rename", CAROL, "caro@example.test")
        self.put(BOB, f'require "variables"; set "to" "{CAROL}"; redirect "${{to}}";')
        self.leaves_to("first")
        self.assertEqual(self.subjects_of("caro@example.test"), ["first"])
        self.posthorn("user", "remove", "caro@example.test", "--yes")
        self.add(CAROL)
        self.leaves_to("second")
        self.assertEqual((self.subjects_of(CAROL), self.subjects_of(BOB)), ([], ["second"]))

        # Nor does a restore hand it on. An older release has recorded the owner of no target.
        self.posthorn("backup", os.path.join(self.folder, "backup"))
        self.posthorn("user", "remove", BOB, "--purge", "--yes")
        self.posthorn("restore", os.path.join(self.folder, "backup"), "--account", BOB)
        self.leaves_to("third")
        self.assertEqual((self.subjects_of(CAROL), self.subjects_of(BOB)), ([], ["second", "third"]))

    def test_forwarding_does_not_follow_a_domains_former_name_to_the_outside(self) -> None:
        self.start_site()
        self.posthorn("domain", "add", "b.test")
        self.add("una@b.test")
        self.posthorn("alias", "add", "info@b.test", CAROL)
        self.posthorn("forwarding", "set", BOB, "una@b.test", "info@b.test", "--no-copy")
        self.posthorn("domain", "rename", "b.test", "c.test", "--yes")
        self.assertEqual(self.forwarding(BOB, "state"), [("info@b.test", "active"), ("una@b.test", "active")])
        self.posthorn("domain", "remove", "b.test")
        self.assertIn("forwarding list", self.warnings)
        self.posthorn("out-of-office", "set", BOB, "Away.")
        self.assertEqual(self.forwarding(BOB, "state"), [("info@b.test", "reassigned"), ("una@b.test", "reassigned")])
        self.assertEqual((set(self.leaves_to("kept")) - {ANN}, self.subjects_of(BOB)), (set(), ["kept"]))
        self.posthorn("domain", "add", "b.test")
        self.add("una@b.test")
        self.assertIn(("una@b.test", "reassigned"), self.forwarding(BOB, "state"))

    def test_the_rules_run_before_a_clients_script_and_only_one_reply_is_sent(self) -> None:
        self.start_site()
        bob, route = self.log_in(BOB), f"/accounts/{BOB}/rules"
        bob.call("PATCH", route, {"rules": [NEWS], "vacation": {"enabled": True, "text": "From the console."}})
        with self.managesieve(BOB) as client:
            self.assertTrue(client.do("LISTSCRIPTS").startswith("OK"))
            self.assertIn("OK", client.do('PUTSCRIPT "console"', REQUIRE + 'vacation "From the client."; fileinto :create "Rest";'))
            self.assertIn("OK", client.do('SETACTIVE "console"'))
            self.assertEqual((self.leaves_to("other"), self.leaves_to("news")), ([ANN], []))
            self.assertIn(b"From the console.", self.remote.mails[0].text)
            shown = bob.call("GET", route)
            self.assertEqual((shown["own_script"], shown["own_script_replies"], shown["suspended"]), ("console", True, False))
            self.assertIn("OK", client.do('SETACTIVE ""') + client.do('DELETESCRIPT "console"'))
        self.leaves_to("more news")
        self.assertEqual((self.subjects_of(BOB, "News"), self.subjects_of(BOB, "Rest")), (["news", "more news"], ["other"]))

        self.posthorn("backup", os.path.join(self.folder, "backup"))
        self.posthorn("user", "remove", BOB, "--yes")
        self.posthorn("restore", os.path.join(self.folder, "backup"), "--account", BOB)
        self.leaves_to("late news")
        self.assertIn("late news", self.subjects_of(BOB, "News"))

    def test_the_script_of_an_older_release_becomes_the_rules_when_its_account_is_restored(self) -> None:
        self.start_site()
        text = f"# posthorn-console 1 {crc32c(LEGACY.replace(chr(13), '').encode()):08x}{LEGACY}"
        self.put(BOB, 'fileinto :create "Mine";')
        self.posthorn("sieve", "put", BOB, "console", self.file("legacy", text))
        bob, route = self.log_in(BOB), f"/accounts/{BOB}/rules"
        # Rules that a client has switched off stay off until they are resumed.
        shown = bob.call("GET", route)
        self.assertEqual((shown["suspended"], bob.call("PATCH", route, shown)), (True, shown))
        bob.call("PATCH", route, {"rules": [NEWS]}, 409)
        self.assertEqual(self.leaves_to("suspended"), [])

        self.posthorn("user", "values", BOB, "--set", "sieve/active", stdin="\x01\x07console")
        self.posthorn("backup", os.path.join(self.folder, "backup"))
        self.posthorn("user", "remove", BOB, "--yes", "--purge")
        self.posthorn("restore", os.path.join(self.folder, "backup"), "--account", BOB)
        bob = self.log_in(BOB)
        for subject in ("before", "after"):
            self.assertEqual([(row["name"], row["active"]) for row in self.rows("sieve", "list", BOB)], [("mine", True)])
            self.assertEqual(bob.call("GET", route)["forward"]["to"], [HOME])
            self.assertEqual(self.leaves_to(subject), [HOME])
            self.put(BOB, f'fileinto :create "Mine"; # {subject}')
        self.assertEqual((self.subjects_of(BOB, "Mine"), self.subjects_of(BOB)), (["suspended", "before", "after"], []))
        self.assertNotIn("sieve/scripts/console", self.posthorn("user", "values", BOB))

    def test_rights_from_a_group_are_named_and_do_not_come_back(self) -> None:
        self.start_site()
        api, route = client_with_role(self, "admin"), f"/accounts/{TEAM}/acl"
        self.posthorn("team", "add", TEAM, ALICE, "--rights", "admin")
        self.posthorn("list", "add", STAFF, ALICE, BOB)
        self.posthorn("acl", "grant", TEAM, STAFF, "--group", "--rights", "read")
        self.assertEqual({row["user"]: row.get("groups") for row in api.call("GET", route)["grants"]}, {ALICE: None, BOB: [STAFF]})
        self.assertIn(STAFF, api.call("DELETE", f"{route}/{BOB}", status=400)["detail"])
        self.fails(STAFF, "acl", "revoke", TEAM, BOB)
        self.fails(STAFF, "acl", "grant", TEAM, BOB, "--rights", "write")

        # IMAP changes one folder. That is an exception from the group's rights, and outlasts their synchronisation.
        with self.imap(ALICE) as client:
            self.assertEqual(client.deleteacl(f'"Shared/{TEAM}/INBOX"', BOB)[0], "OK")
        self.posthorn("list", "add", STAFF, CAROL)
        with self.imap(BOB) as client:
            self.assertEqual(client.select(f'"Shared/{TEAM}/INBOX"', readonly=True)[0], "NO")
        self.assertIn(STAFF, self.posthorn("acl", "revoke", TEAM, ALICE))
        self.assertIn({"user": ALICE, "rights": "lrs", "groups": [STAFF]}, api.call("GET", route)["grants"])

        # Only who reads every folder searches the team's mail, and only who sends as the team writes its reply.
        self.posthorn("acl", "grant", TEAM, STAFF, "--group", "--rights", "write")
        self.leaves_to("order", TEAM)
        bob, carol, team = self.log_in(BOB), self.log_in(CAROL), f"/accounts/{TEAM}"
        self.assertEqual([mail["subject"] for mail in carol.call("GET", team + "/mail")["mails"]], ["order"])
        bob.call("GET", team + "/mail", status=403)
        carol.call("PUT", team + "/vacation", {"text": "Closed today."})
        self.assertEqual(self.leaves_to("question", TEAM), [ANN])
        carol.call("PATCH", team + "/rules", {"forward": {"to": [HOME]}}, 403)
        self.posthorn("acl", "grant", TEAM, STAFF, "--group", "--rights", "read")
        carol.call("PUT", team + "/vacation", {"enabled": False}, 403)
        self.posthorn("acl", "grant", BOB, CAROL, "--rights", "admin")
        for path in ("mail", "vacation"):
            carol.call("GET", f"/accounts/{BOB}/{path}", status=403)

        helpdesk = client_with_role(self, "helpdesk")
        helpdesk.call("PUT", f"/accounts/{BOB}/vacation", {"text": "Bob is ill.", "forward": {"to": [HOME]}}, 400)
        helpdesk.call("PUT", f"/accounts/{BOB}/vacation", {"text": "Bob is ill."})
        self.assertEqual(self.leaves_to("meeting"), [ANN])
        self.posthorn("out-of-office", "off", BOB)
        self.assertRegex(self.posthorn("out-of-office", "show", BOB), r"(?s)on +no.*Bob is ill")


class ForwardingInClusterTest(ForwardingCase):
    node_count = 2

    def test_a_lock_and_the_policy_hold_forwarding_back(self) -> None:
        self.start_site()
        bob, route = self.log_in(BOB), f"/accounts/{BOB}/rules"
        bob.call("PATCH", route, {"forward": {"to": [HOME], "keep": False}})
        self.assertEqual(self.leaves_to("at work"), [HOME])
        self.posthorn("user", "lock", BOB)
        self.assertIn(f"{HOME} is paused", self.warnings)
        self.assertEqual(self.leaves_to("locked"), [])
        self.await_trace("locked", "not sent: the account is locked")
        admin = client_with_role(self, "admin")
        admin.call("PATCH", route, admin.call("GET", route) | {"rules": [NEWS]})
        self.assertEqual(self.forwarding(BOB, "state"), [(HOME, "locked")])
        self.posthorn("forwarding", "set", BOB, "successor@home.test", "--no-copy")
        self.assertEqual(self.leaves_to("left"), ["successor@home.test"])
        self.posthorn("forwarding", "stop", BOB)
        self.posthorn("user", "unlock", BOB)
        self.assertEqual(self.subjects_of(BOB), ["locked"])

        self.posthorn("role", "set", ALICE, "admin")
        self.posthorn("policy", "set", "--forwarding", "reported", "--notices", "on")
        self.posthorn("alias", "add", "detour@example.test", HOME)
        script = REQUIRE + 'set "x" "home"; redirect "detour@example.test"; redirect "bob@${x}.test";'
        with self.managesieve(BOB) as client:
            self.assertIn("OK", client.do('PUTSCRIPT "mine"', script))
            self.assertIn("OK", client.do('SETACTIVE "mine"'))
            wait_until(lambda: "detour@example.test" in self.text_of_inbox(BOB), "the user's notice")
            wait_until(lambda: f"{BOB} forwards mail to the outside" in self.text_of_inbox(ALICE), "the administrator's notice")
            wait_until(lambda: ("forwarding.outside", BOB) in [(row["action"], row["actor"]) for row in self.rows("audit")], "the entry")

            self.posthorn("policy", "set", "--forwarding", "forbidden")
            self.assertRegex(client.do('PUTSCRIPT "mine"', script + 'redirect "new@home.test";'), "(?s)^NO.*policy forbids.*new@home.test")
            self.assertTrue(client.do('PUTSCRIPT "mine"', script + f'redirect "{CAROL}";').startswith("OK"))
        self.assertIn("policy forbids", self.log_in(BOB).call("PATCH", route, {"forward": {"to": ["new@home.test"]}}, 400)["detail"])
        self.assertEqual(self.leaves_to("secret"), [])
        self.assertEqual((self.subjects_of(BOB).count("secret"), self.subjects_of(CAROL)), (1, ["secret"]))
        self.await_trace("secret", "the policy forbids forwarding")
        self.posthorn("alias", "add", CAROL, CAROL, ALICE)
        wait_until(lambda: f"forwards your mail to {ALICE}" in self.text_of_inbox(CAROL), "the notice of the alias")
        self.check_identities_count_as_forwarding()
        self.check_replies_and_notifications_count_as_sending()

    def check_identities_count_as_forwarding(self) -> None:
        """The policy forbids forwarding, and has notices on."""
        with JmapClient(self.node.ip, self.https_port, CAROL, PASSWORD) as carol:
            def own() -> Json:
                return next(dict(one) for one in carol.call("Identity/get")["list"] if one["email"] == CAROL)

            def refusal(**settings: list[str]) -> str:
                patch = {name: [{"email": one} for one in addresses] for name, addresses in settings.items()}
                return json.dumps(carol.call("Identity/set", update={own()["id"]: patch}).get("notUpdated") or "")

            self.posthorn("alias", "remove", CAROL)
            self.posthorn("policy", "set", "--forwarding", "reported")
            self.assertEqual(refusal(bcc=[ALICE, "copy@home.test"], replyTo=[ALICE, "detour@example.test"]), '""')
            wait_until(lambda: "Replies to your mail now go to detour@example.test" in self.text_of_inbox(CAROL), "the user's notice")
            wait_until(lambda: "copy@home.test" in self.text_of_inbox(ALICE), "the administrator's notice")
            self.assertRegex(self.posthorn("forwarding", "list", "--outside"), "(?s)copy@home.test.*bcc.*detour@example.test.*reply_to")
            self.posthorn("policy", "set", "--forwarding", "forbidden")
            self.assertEqual(self.forwarding(CAROL, "state"),
                             [(ALICE, "active"), ("copy@home.test", "forbidden"), ("detour@example.test", "forbidden")])
            self.assertEqual([[one["email"] for one in own()[name]] for name in ("bcc", "replyTo")], [[ALICE], [ALICE]])
            for name in ("bcc", "replyTo"):
                self.assertIn("policy forbids", refusal(**{name: [HOME]}))
            self.posthorn("forwarding", "stop", CAROL)
            self.assertEqual((self.forwarding(CAROL), own()["bcc"], len(own()["replyTo"])), ([], None, 1))

    def check_replies_and_notifications_count_as_sending(self) -> None:
        self.posthorn("policy", "set", "--forwarding", "allowed")
        self.put(ALICE, f'require "vacation-seconds"; notify "mailto:{HOME}"; vacation :seconds 0 "Away.";')
        wait_until(lambda: "An automatic reply" in self.text_of_inbox(ALICE), "the notice of the reply")
        self.posthorn("policy", "set", "--account", ALICE, "--smtp", "forbidden")
        self.assertEqual(self.leaves_to("silenced", ALICE), [])
        self.await_trace("silenced", "the policy forbids sending")
        self.posthorn("policy", "set", "--account", ALICE, "--jmap", "allowed", "--mails-per-hour", "3")
        self.assertEqual([len(self.leaves_to(subject, ALICE)) for subject in ("first", "second")], [2, 1])
        self.await_trace("second", "over the policy's sending limit")

    def test_the_right_to_send_as_follows_both_accounts(self) -> None:
        self.start_site()
        self.posthorn("alias", "add", ALICE, ALICE, CAROL)
        self.posthorn("alias", "add", "sales@example.test", CAROL)
        self.assertEqual((self.sends_as(CAROL, ALICE), self.sends_as(BOB, ALICE)), (True, False))
        self.posthorn("policy", "set", "--from-check", "on", "--notices", "on")
        self.assertEqual([self.sends_as(CAROL, ALICE), self.sends_as(CAROL, CAROL, ALICE), self.sends_as(CAROL, "sales@example.test")],
                         [False, False, True])
        self.posthorn("alias", "add", "a.smith@example.test", ALICE)
        self.posthorn("alias", "add", "sales@example.test", ALICE)
        self.assertEqual([self.sends_as(user, f"{alias}@example.test") for user in (ALICE, CAROL) for alias in ("a.smith", "sales")],
                         [True, True, False, True])
        for alias in ("a.smith@example.test", "sales@example.test", ALICE):
            self.posthorn("alias", "remove", alias)

        self.posthorn("send-as", "grant", ALICE, BOB)
        self.assertEqual([self.sends_as(BOB, ALICE), self.sends_as(BOB, BOB, ALICE), self.sends_as(ALICE, BOB)], [True, True, False])
        wait_until(lambda: f"{BOB} may now send" in self.text_of_inbox(ALICE), "the notice")
        self.put(BOB, f'vacation :from "{ALICE}" "Away.";')
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)
        self.leaves_to("hello")
        self.assertIn(f"From: <{ALICE}>".encode(), self.remote.mails[-1].text)

        boss, helper = "boss@example.test", "helper@example.test"
        self.posthorn("user", "rename", ALICE, boss)
        self.posthorn("user", "rename", BOB, helper)
        self.assertEqual(self.rows("send-as", "list"), [{"address": boss, "user": helper}])
        self.assertEqual((self.sends_as(helper, boss), self.sends_as(helper, ALICE)), (True, True))
        self.log_in(boss).call("DELETE", f"/accounts/{boss}/send-as/{helper}")
        self.assertFalse(self.sends_as(helper, boss))
        for removed in (helper, boss):
            self.posthorn("send-as", "grant", boss, helper)
            self.posthorn("user", "remove", removed, "--yes")
            self.add(removed)
            self.assertEqual((self.sends_as(helper, boss), self.rows("send-as", "list")), (False, []))


if __name__ == "__main__":
    run_cluster_tests()
