#!/usr/bin/env python3
"""Mailing lists: their authors, the copies that members get, moderation, unsubscribe links, and what owners may do."""

import email
import email.utils
import json
import os
import re
import smtplib
import sys
import unittest
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import OLDER, run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import PEERS, POSTHORN, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.sieve_node import mail_text
from outgoing.dkim_peers_test import Dkimpy
from outgoing.forwarding_test import FRONT

from cluster_nodes import await_fronts, form, settle, settled_server

TEAM, DAVE = "team@example.test", "dave@example.test"
PAT, SAM, STRANGER = "pat@far.test", "sam@far.test", "who@far.test"  # SPF passes for these.
NOBODY = "member@silent.test"  # Its domain has no records.


class ListCase(OrganisationCase):
    """Alice owns the list. All mail for other servers goes to `self.far`."""

    def start_site(self, *options, has_fields=True):
        dns, self.far = self.enterContext(DnsServer()), self.enterContext(RemoteServer())
        dns.add("far.test", "TXT", "v=spf1 ip4:192.0.2.7 -all")
        dns.add_mail_host("silent.test", "127.0.0.1")
        rules = self.file("rules", "held_mail 90 Subject: prize\n")
        self.start(more=f'[api]\nrequests_per_second = 1000\n[dns]\nservers = ["{dns.server}"]\n[filter]\nsuspect_at = 30\nheld_at = 80\n'
                   f'rules = "{rules}"\nrelays_in_front = ["127.0.0.1"]\n[deliver]\nroutes = ["* smtp:127.0.0.1:{self.far.port}"]\n')
        self.add(CAROL, DAVE)
        self.posthorn("list", "add", TEAM, BOB, CAROL, PAT, SAM, *["--list-fields"] * has_fields, *options)

    def post(self, subject, author, *recipients, sender=""):
        recipients = recipients or (TEAM,)
        login = author if author.endswith("@example.test") else ""
        text = ("" if login else FRONT) + mail_text(subject, author, ", ".join(recipients))
        return self.deliver("", *recipients, sender=sender or author, login=login, text=text)

    def await_posts(self, count, address=TEAM):
        """By their subjects."""
        wait_until(lambda: len(self.rows("list", "posts", address)) == count, f"{count} waiting posts", 60)
        return {row["subject"]: row for row in self.rows("list", "posts", address)}

    def outside(self):
        """All copies that have left, by subject and recipient."""
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 120)
        copies = {(email.message_from_bytes(mail.text)["Subject"], *mail.recipients): mail for mail in self.far.mails}
        self.assertEqual(len(copies), len(self.far.mails))
        return copies

    def follow(self, method, mail):
        """The status and the page of its unsubscribe link, at `self.node`."""
        url = urllib.parse.urlparse(mail["List-Unsubscribe"].strip("<>"))
        self.assertEqual((url.scheme, mail["List-Unsubscribe-Post"]), ("https", "List-Unsubscribe=One-Click"))
        response = ApiClient(self, prefix="").send(method, url.path, b"List-Unsubscribe=One-Click" if method == "POST" else None)
        return response.status, response.body.decode()


class OneNodeTest(ListCase):
    def test_owners_moderation_and_list_fields_are_independent(self):
        def copy_of(subject):
            self.post(subject, PAT)
            (taken,) = (mail for key, mail in self.outside().items() if key[0] == subject and SAM in key)
            mail = email.message_from_bytes(taken.text)
            return "List-Id" in mail, "List-Unsubscribe" in mail, email.utils.parseaddr(mail["From"])[1], taken.sender.startswith("SRS0=")
        self.start_site(has_fields=False)
        for options in ((), ("--run-by", ALICE), ("--moderation", "non-members")):
            self.posthorn("list", "add", TEAM, *options)
            self.assertEqual(copy_of(f"with {options}"), (False, False, PAT, True))
        self.post("waits", STRANGER)
        self.posthorn("list", "reject", TEAM, self.await_posts(1)["waits"]["id"])
        self.posthorn("list", "add", TEAM, "--run-by", "none", "--moderation", "nobody", "--list-fields")
        self.assertEqual(copy_of("with fields"), (True, True, TEAM, False))

    def test_an_automatic_reply_passes_any_unmoderated_list_under_its_own_name(self):
        self.start_site(has_fields=False)
        for option in ("--no-list-fields", "--list-fields"):
            self.posthorn("list", "add", TEAM, option)
            self.deliver("", TEAM, sender=PAT, text=FRONT + "Auto-Submitted: auto-replied\r\n" + mail_text(option, PAT, TEAM))
        self.assertEqual([email.message_from_bytes(mail.text)["From"] for key, mail in self.outside().items() if SAM in key], [PAT, PAT])

    def test_a_quarantined_post_waits_for_each_member_of_any_unmoderated_list(self):
        def held():
            mails = (self.node.call("queue.show", id=row["id"]) for row in self.rows("queue", "list"))
            return sorted((one["address"], one.get("hold")) for mail in mails for one in mail["recipients"] if one["state"] != "delivered")
        self.start_site(has_fields=False)
        for option in ("--no-list-fields", "--list-fields"):
            self.posthorn("list", "add", TEAM, option)
            self.post(f"prize {option}", STRANGER)
            wait_until(lambda: {row["address"] for row in self.rows("quarantine", "list")} >= {BOB, CAROL}, "the members' quarantine", 60)
            wait_until(lambda: sum(row["held"] for row in self.rows("queue", "list")) == 4, "four held copies", 60)
            self.assertEqual(held(), [(member, "quarantine") for member in (BOB, CAROL, PAT, SAM)])
            self.assertEqual([mail for mail in self.far.mails if f"prize {option}".encode() in mail.text], [])
            self.posthorn("queue", "release", "--hold", "quarantine")
            self.assertCountEqual([to for key in self.outside() if key[0] == f"prize {option}" for to in key[1:]], [PAT, SAM])
        self.await_subjects(BOB, "prize --no-list-fields", "prize --list-fields")

    def test_a_members_only_list_goes_by_the_verified_from_field(self):
        self.start_site(NOBODY, "--members-only", has_fields=False)
        for option in ("--no-list-fields", "--list-fields"):
            self.posthorn("list", "add", TEAM, option)
            self.assertEqual([self.post(f"tagged {option}", PAT, sender="prvs=0412ab34cd=pat@far.test"),
                              self.post(f"by a service {option}", PAT, sender="bounces-17@far.test"),
                              self.post("with a member's envelope", STRANGER, sender=PAT), self.post("unverified", NOBODY)],
                             [250, 250, 550, 550])
        self.outside()
        self.assertCountEqual(self.subjects_of(BOB), [f"{way} {option}" for way in ("tagged", "by a service")
                                                      for option in ("--no-list-fields", "--list-fields")])

    def test_a_members_blocklist_decides_her_copy_of_any_list(self):
        self.start_site(has_fields=False)
        self.posthorn("filter", "bad", STRANGER, "--user", BOB)
        for subject, options in (("plain", ()), ("fields", ("--list-fields",))):
            self.posthorn("list", "add", TEAM, *options)
            self.post(subject, STRANGER)
        self.outside()
        self.assertEqual([sorted(self.subjects_of(CAROL)), self.subjects_of(BOB), sorted(self.subjects_of(BOB, "Junk"))],
                         [["fields", "plain"], [], ["fields", "plain"]])

    def test_a_large_closed_list_in_another_domains_alias_gets_its_post(self):
        self.start_site("--members-only", has_fields=False)
        self.node.call("list.add", address="many@example.test", members=[f"m{i}@far.test" for i in range(1000)])
        self.posthorn("list", "add", TEAM, "many@example.test")
        self.posthorn("domain", "add", "second.test")
        self.posthorn("alias", "add", "all@second.test", TEAM)
        self.post("hello", BOB, "all@second.test")
        self.await_subjects(CAROL, "hello")
        self.assertEqual(sum(len(key) - 1 for key in self.outside()), 1002)

    def test_outside_members_get_copies_that_pass_dmarc(self):
        self.start_site("--run-by", ALICE)
        self.posthorn("dkim", "add", "example.test", "--now")
        key = self.node.call("dkim.list", domain="example.test")["keys"][0]
        records = self.file("records", f"{key['record_name'].rstrip('.')} {key['record']}\n")
        self.assertIn(f"{PAT}: relayed", self.posthorn("config", "resolve", TEAM))
        self.post("from outside", STRANGER, TEAM, BOB)
        self.post("from inside", DAVE)
        copies = self.outside()
        self.assertEqual(set(copies), {(subject, member) for subject in ("from outside", "from inside") for member in (PAT, SAM)})
        links = set()
        for (subject, _), taken in copies.items():
            mail = email.message_from_bytes(taken.text)
            if os.path.exists(os.path.join(PEERS, "python3-dkim")):
                self.assertEqual(Dkimpy(None).verify(taken.text, records), "pass")
            signed = re.search(r"\bh=([^;]*)", re.sub(r"\s", " ", mail["DKIM-Signature"]))[1].replace(" ", "").split(":")
            self.assertLessEqual({"List-Id", "List-Unsubscribe", "List-Unsubscribe-Post"}, set(signed))
            self.assertEqual((taken.sender, email.utils.parseaddr(mail["From"])[1], mail["Reply-To"], mail["List-Id"]),
                             (ALICE, *((TEAM, f"<{STRANGER}>") if subject == "from outside" else (DAVE, None)), "<team.example.test>"))
            links.add(mail["List-Unsubscribe"])
        self.assertEqual(len(links), 2)
        self.await_subjects(BOB, "from outside", "from inside")
        self.assertEqual({(mail["From"], mail["List-Post"]) for mail in self.mails(CAROL).values()},
                         {(STRANGER, f"<mailto:{TEAM}>"), (DAVE, f"<mailto:{TEAM}>")})
        self.assertNotRegex(json.dumps(client_with_role(self, "user", "--account", DAVE).call("GET", "/trace")), "pat@|carol@")

    def test_a_post_waits_until_an_owner_decides(self):
        self.start_site(NOBODY, "--run-by", ALICE, "--moderation", "non-members")
        owner, member = (client_with_role(self, "user", "--account", ALICE),
                         ApiClient(self, self.posthorn("token", "add", "bob", "user", "--account", BOB).strip()))
        self.post("wanted", STRANGER, TEAM, DAVE)
        self.await_subjects(DAVE, "wanted")
        self.await_subjects(ALICE, f"1 post waiting for {TEAM}")
        for subject, author in (("unwanted", STRANGER), ("forged", NOBODY), ("prize", PAT), ("of a member", PAT)):
            self.assertEqual(self.post(subject, author), 250)
        posts = self.await_posts(4)
        self.assertEqual({subject: row["reason"] for subject, row in posts.items()},
                         {"wanted": "non_member", "unwanted": "non_member", "forged": "unverified", "prize": "spam"})
        self.assertIn("waits for a moderator", self.posthorn("trace", "--subject", "unwanted"))
        wait_until(lambda: self.metric(self.node, "posthorn_list_posts_waiting") == 4, "the metric", 120)
        self.posthorn("queue", "release", "--all")
        self.assertIn("wait for a list's moderator", self.node.run("queue", "remove", "--state", "held", "--yes").stderr)
        self.fails("posthorn list approve", "queue", "release", posts["prize"]["id"])
        self.fails("posts wait", "list", "remove", TEAM)

        path = {subject: f"/lists/{TEAM}/posts/{row['id']}" for subject, row in posts.items()}
        member.call("GET", path["wanted"], status=403)
        member.call("POST", path["wanted"] + "/approve", status=403)
        self.posthorn("list", "add", "other@example.test", BOB, "--run-by", BOB)
        member.call("GET", path["wanted"].replace("team@", "other@"), status=404)
        self.assertEqual(owner.call("GET", path["wanted"])["subject"], "wanted")
        for subject, decision in (("wanted", "approve"), ("prize", "approve"), ("unwanted", "reject"), ("forged", "reject")):
            owner.call("POST", f"{path[subject]}/{decision}", {"reason": "Off topic"} if decision == "reject" else {})
            owner.call("POST", path[subject] + "/approve", status=404)
        copies = self.outside()
        self.assertIn(b"Off topic", copies.pop((f"Your post to {TEAM} was rejected", STRANGER)).text)
        self.assertEqual(set(copies), {(subject, one) for subject in ("wanted", "prize", "of a member") for one in (PAT, SAM, NOBODY)})
        self.assertEqual(sorted(self.subjects_of(BOB)), ["of a member", "prize", "wanted"])

    def test_a_release_is_for_the_other_recipients_of_a_waiting_post(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        self.post("prize", STRANGER, TEAM, DAVE)
        post = self.await_posts(1)["prize"]["id"]
        self.posthorn("queue", "release", post)
        self.await_subjects(DAVE, "prize")
        self.assertEqual(self.await_posts(1)["prize"]["id"], post)
        self.assertIn("removed 1 mail", self.posthorn("queue", "remove", "--sender", STRANGER, "--yes"))

    def test_a_trace_names_who_has_decided(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        owner = ApiClient(self, self.posthorn("token", "add", "alices", "user", "--account", ALICE).strip())
        for subject in ("yes", "no"):
            self.post(subject, DAVE)
        posts = self.await_posts(2)
        self.assertRegex(self.posthorn("trace", posts["no"]["id"]), f"now: {TEAM}[^:]*: waits for a moderator")
        owner.call("POST", f"/lists/{TEAM}/posts/{posts['yes']['id']}/approve", {})
        owner.call("POST", f"/lists/{TEAM}/posts/{posts['no']['id']}/reject", {})
        approved, rejected = (self.posthorn("trace", posts[subject]["id"]) for subject in ("yes", "no"))
        self.assertIn(f"{TEAM}: approved by token alices", approved)
        self.assertRegex(rejected, f"{TEAM}: rejected by token alices.*\n.*end: {TEAM}[^:]*: rejected by a moderator")
        self.assertNotIn("operator", approved + rejected)
        for_author = json.dumps(client_with_role(self, "user", "--account", DAVE).call("GET", "/trace"))
        self.assertEqual(('"rejected"' in for_author, "alices" in for_author), (True, False))

    def test_policies_hold_for_the_members_when_a_post_is_distributed(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        self.post("hello", DAVE)
        post = self.await_posts(1)["hello"]["id"]
        self.posthorn("policy", "set", "--account", DAVE, "--recipients", "colleagues")
        self.posthorn("policy", "set", "--account", CAROL, "--receiving", "forbidden")
        self.assertEqual(self.post("refused", DAVE), 550)
        self.posthorn("list", "approve", TEAM, post)
        self.assertEqual((self.outside(), self.subjects_of(BOB), self.subjects_of(CAROL)), ({}, ["hello"], []))

    def test_the_author_learns_that_no_member_receives_a_post(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        self.post("hello", DAVE)
        post = self.await_posts(1)["hello"]["id"]
        self.posthorn("list", "remove", TEAM, BOB, PAT, SAM)
        self.posthorn("policy", "set", "--account", CAROL, "--receiving", "forbidden")
        self.assertEqual(self.post("refused", STRANGER), 550)
        self.posthorn("list", "approve", TEAM, post)
        wait_until(lambda: any("no member of this list" in mail.as_string() for mail in self.mails(DAVE).values()), "the bounce")

    def test_members_count_for_sending_limits_and_archives(self):
        self.start_site("--run-by", ALICE)
        self.posthorn("domain", "add", "second.test")
        self.add("ann@second.test", "vault@second.test")
        self.posthorn("domain", "set", "second.test", "--archive", "vault@second.test")
        self.posthorn("list", "add", TEAM, "ann@second.test")
        self.posthorn("policy", "set", "--account", DAVE, "--recipients-per-hour", "4")
        self.post("first", DAVE)
        with self.assertRaisesRegex(smtplib.SMTPDataError, "^.45"):
            self.post("second", DAVE)
        self.assertEqual(len(self.outside()), 2)
        self.assertEqual(self.subjects_of("vault@second.test"), ["first"])

    def test_a_strangers_from_is_not_signed_behind_a_trusted_gateway(self):
        self.far = self.enterContext(RemoteServer())
        self.start(mail='trusted_networks = ["127.0.0.0/8"]', more=f'[deliver]\nroutes = ["* smtp:127.0.0.1:{self.far.port}"]\n')
        self.posthorn("list", "add", TEAM, PAT, "--list-fields")
        for subject, received in (("of a program", ""), ("handed on", FRONT)):
            self.deliver("", TEAM, sender=BOB, text=received + mail_text(subject, BOB, TEAM))
        authors = {subject: email.utils.parseaddr(email.message_from_bytes(mail.text)["From"])[1]
                   for (subject, _), mail in self.outside().items()}
        self.assertEqual(authors, {"of a program": BOB, "handed on": TEAM})

    def test_only_resubscribing_ends_an_opt_out(self):
        self.start_site("@example.test", "--run-by", ALICE)
        for member in (BOB, PAT):
            self.node.call("list.unsubscribe", address=TEAM, member=member)
        self.posthorn("list", "manage", TEAM, "--remove", BOB, "--remove", PAT)
        self.posthorn("list", "manage", TEAM, "--add", PAT)
        self.assertIn(f"have unsubscribed, and get no posts: {PAT}", self.warnings)
        self.post("first", DAVE)
        self.assertEqual((set(self.outside()), self.subjects_of(BOB)), ({("first", SAM)}, []))
        self.posthorn("list", "manage", TEAM, "--resubscribe", PAT)
        self.post("second", DAVE)
        self.assertIn(("second", PAT), self.outside())

    def test_no_other_way_passes_the_moderator(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        self.posthorn("list", "add", "outer@example.test", TEAM, "--list-fields")
        self.posthorn("alias", "add", "@example.test", TEAM)
        self.posthorn("sieve", "put", DAVE, "mine", "-", "--activate", stdin=f'redirect "{TEAM}";')
        for name in ("outer", "anybody", "dave"):
            self.post(name, STRANGER, f"{name}@example.test")
        self.post("of the owner, in private", ALICE, DAVE)
        self.posthorn("list", "approve", TEAM, self.await_posts(4)["outer"]["id"])
        self.await_subjects(BOB, "outer")
        self.assertEqual([mail.get_all("List-Id") for mail in self.mails(BOB).values()], [["<team.example.test>"]])

    def test_a_copy_that_comes_back_does_not_go_round_again(self):
        self.start_site("--run-by", ALICE)
        self.posthorn("sieve", "put", BOB, "mine", "-", "--activate", stdin=f'redirect "{TEAM}";')
        self.post("hello", DAVE)
        self.assertEqual(self.await_posts(1)["hello"]["reason"], "loop")
        self.await_subjects(CAROL, "hello")

    def test_owners_change_members_within_the_rules(self):
        self.start_site("--run-by", ALICE)
        owner = client_with_role(self, "user", "--account", ALICE)
        self.posthorn("list", "add", "all@example.test", "@example.test", "--members-only")

        def refused(why, address=TEAM, **change):
            self.assertIn(why, owner.send("POST", f"/lists/{address}/changes", change).body["detail"])
        changed = owner.call("POST", f"/lists/{TEAM}/changes", {"add": [" Dave@Example.test"], "remove": [SAM], "moderation": "everybody"})
        self.assertEqual((changed["members"], changed["moderation"]), ([BOB, CAROL, PAT, DAVE], "everybody"))
        self.assertEqual(owner.call("GET", f"/accounts/{ALICE}/lists")["lists"], [changed])
        refused("does not permit", "all@example.test", add=[PAT])
        refused("is a list", add=["all@example.test"])
        refused("check its spelling", add=["dvae@example.test"])
        self.posthorn("policy", "set", "--forwarding", "reported")
        self.posthorn("role", "set", DAVE, "admin")
        owner.call("POST", f"/lists/{TEAM}/changes", {"add": [SAM]})
        wait_until(lambda: any(SAM in mail.as_string() for mail in self.mails(DAVE).values()), "the report")
        self.posthorn("policy", "set", "--account", ALICE, "--forwarding", "forbidden")
        refused("forbids forwarding", add=[STRANGER])
        self.posthorn("list", "add", "staff@example.test", TEAM)
        self.posthorn("acl", "grant", DAVE, "staff@example.test", "--group")
        refused("rights on shared mailboxes", add=[ALICE])
        self.node.call("list.add", address=TEAM, external_id="g1")
        refused("identity provider", remove=[BOB])

    def test_posts_and_links_outlive_renames_and_the_last_owner(self):
        self.start_site()
        self.posthorn("domain", "add", "old.test")
        self.add("own@old.test", "ann@old.test")
        self.posthorn("list", "add", "all@old.test", "@old.test", "--run-by", "own@old.test", "--moderation", "non-members",
                      "--list-fields")
        self.post("first", STRANGER, "all@old.test")
        self.post("second", STRANGER, "all@old.test")
        self.posthorn("list", "approve", "all@old.test", self.await_posts(2, "all@old.test")["first"]["id"])
        self.await_subjects("ann@old.test", "first")
        self.posthorn("user", "rename", "ann@old.test", "anna@old.test")
        self.posthorn("domain", "rename", "old.test", "new.test", "--yes")
        self.assertEqual(self.follow("POST", *self.mails("anna@new.test").values())[0], 200)
        [owned] = self.rows("list", "owned", "own@new.test")
        self.assertEqual((owned["address"], owned["unsubscribed"]), ("all@new.test", ["anna@new.test"]))
        self.posthorn("user", "remove", "own@new.test", "--yes")
        wait_until(lambda: "no owner to decide on them: all@new.test" in str(self.node.call("status")), "the warning", 120)
        self.posthorn("user", "undelete", "own@new.test")
        self.posthorn("list", "approve", "all@new.test", self.await_posts(1, "all@new.test")["second"]["id"])
        wait_until(lambda: "second" in self.subjects_of("own@new.test"), "the post")
        self.await_subjects("anna@new.test", "first")
        self.posthorn("user", "offboard", "own@new.test", "--yes")
        shown = self.node.call("list.show", address="all@new.test")
        self.assertEqual((shown["owners"], shown["moderation"]), ([], "non-members"))

    def test_a_member_who_is_renamed_while_a_post_waits_gets_one_copy(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")
        self.post("once", STRANGER, TEAM, BOB)
        self.await_subjects(BOB, "once")
        self.posthorn("user", "rename", BOB, "rob@example.test")
        self.posthorn("list", "approve", TEAM, self.await_posts(1)["once"]["id"])
        self.outside()
        self.assertEqual(self.subjects_of("rob@example.test"), ["once"])

    def test_posts_and_links_outlive_a_restore(self):
        self.start_site("--run-by", ALICE, "--moderation", "non-members")
        self.post("first", BOB)
        mail = email.message_from_bytes(self.outside()["first", PAT].text)
        self.post("second", STRANGER)
        self.await_posts(1)
        self.posthorn("backup", f"{self.folder}/backups")
        self.node.stop()
        self.posthorn("restore", "--allow-newer-mail", f"{self.folder}/backups")
        self.node.start()
        self.assertEqual(self.follow("POST", mail)[0], 200)
        self.posthorn("list", "approve", TEAM, self.await_posts(1)["second"]["id"])
        self.assertEqual(set(self.outside()), {("first", PAT), ("first", SAM), ("second", SAM)})

    def test_a_post_reaches_ten_thousand_members(self):
        self.start_site("--run-by", ALICE)
        for part in range(10):
            self.node.call("list.add", address=f"part{part}@example.test", members=[f"m{part}-{i}@far.test" for i in range(1000)])
            self.posthorn("list", "add", TEAM, f"part{part}@example.test")
        self.post("hello", STRANGER)
        wait_until(lambda: len(self.far.mails) >= 10_002, "the copies", 600)
        self.assertEqual(len(self.outside()), 10_002)


class ClusterTest(ListCase):
    node_count = 3

    def test_posts_and_links_outlive_a_failover(self):
        self.start_site("--run-by", ALICE, "--moderation", "non-members")
        self.post("first", BOB)
        mail = email.message_from_bytes(self.outside()["first", PAT].text)
        self.post("second", STRANGER)
        post = self.await_posts(1)["second"]["id"]
        coordinator = settled_server(self.nodes)
        others = self.without(self.nodes, coordinator)
        self.kill(coordinator, others)
        settled_server(others)

        self.assertIn('<form method="post">', self.follow("GET", mail)[1])
        self.assertEqual(self.node.call("list.show", address=TEAM)["unsubscribed"], [])
        for self.node in others:
            self.assertIn(f"{PAT} gets no more posts", self.follow("POST", mail)[1])
        mail.replace_header("List-Unsubscribe", mail["List-Unsubscribe"].replace("unsubscribe/", "unsubscribe/AAAA"))
        self.assertEqual(self.follow("POST", mail)[0], 404)
        self.posthorn("list", "approve", TEAM, post)
        self.fails("no such post", "list", "approve", TEAM, post)
        self.assertEqual(set(self.outside()), {("first", PAT), ("first", SAM), ("second", SAM)})
        self.await_subjects(CAROL, "first", "second")

    def test_each_node_defers_outside_mail_while_a_list_is_full(self):
        self.start_site("--run-by", ALICE, "--moderation", "everybody")

        def answer():
            with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", 60) as client:
                client.ehlo()
                client.mail(STRANGER)
                return client.rcpt(TEAM)[0]
        with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", 60) as client:
            for number in range(1000):
                client.sendmail(STRANGER, [TEAM], FRONT + mail_text(f"post {number}", STRANGER, TEAM))
        for self.node in self.nodes:
            wait_until(lambda: answer() == 452, "the refusal", 600)
        self.assertEqual(self.post("of the owner", ALICE), 250)
        self.posthorn("list", "reject", TEAM, self.node.call("list.posts", address=TEAM)["posts"][0]["id"])
        wait_until(lambda: answer() == 250, "room for a post", 600)


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class MixedClusterTest(ListCase):
    node_count = 2

    def test_what_an_older_node_would_not_judge_waits_until_all_are_upgraded(self):
        older, self.node = self.nodes = [self.make_node(1, program=[OLDER]), self.make_node(2)]
        await_fronts(self.without(self.nodes, form(self.nodes)))
        self.posthorn("domain", "add", "second.test")
        self.posthorn("list", "add", TEAM, BOB, "--members-only")
        self.posthorn("list", "add", "all@second.test", ALICE, TEAM)
        # An older node moderates only a list with the fields. An older coordinator adds them, and a newer one refuses.
        self.node.run("list", "add", "news@example.test", BOB, "--moderation", "everybody", check=False)
        self.assertEqual([row for row in self.rows("list", "list") if row["moderation"] != "nobody" and not row["list_fields"]], [])
        self.assertEqual([self.post("early", ALICE, "all@second.test"), self.post("direct", BOB, TEAM)], [451, 250])
        older.stop()
        older.program = [POSTHORN]
        older.start()
        await_fronts(self.without(self.nodes, settle(self.nodes)))
        wait_until(lambda: self.post("of a stranger", ALICE, "all@second.test") == 250, "the new cluster version", 60)
        self.assertEqual(self.post("of a member", BOB, "all@second.test"), 250)
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)
        self.await_subjects(BOB, "direct", "of a member")


if __name__ == "__main__":
    run_cluster_tests()
