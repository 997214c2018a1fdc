#!/usr/bin/env python3
"""The uses of addresses: what a domain's administrator can and cannot do in another domain through the value of a setting."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until

BOSS, BOARD = "boss@b.test", "board@b.test"
MINE = "mine@example.test"

# Arguments with free text that is not used as an address. One that is, is declared with its use in src/admin/operations.
# The entries of a batch have declarations of their own.
NO_ADDRESSES = {
    "after", "base64", "calendar", "company", "current_password", "department", "ends", "external_id", "family_name", "first_day",
    "folder", "footer_html", "footer_text", "given_name", "html", "id", "into", "key", "last_day", "login_networks", "mail_id",
    "mobile", "name", "password", "phone", "reason", "reply", "rights", "rules_version", "search", "selector", "signature_html",
    "signature_text", "starts", "subject", "text", "title", "vacation", "zone",
    "undelete.list from",  # A part of a header field.
    "user.purge account", "user.undelete account",  # A removed account, which is looked up among those of the caller's role.
    "migrate.add login", "user.set user_name",  # Login names, which have checks of their own.
    "alias.import aliases", "user.import accounts", "user.invite_many accounts", "user.lock_many accounts", "user.quota_many accounts",
}


def free_texts(schema):
    """The names of the members that can hold any text and declare no use."""
    for name, member in schema.get("properties", {}).items():
        element = member.get("items", member)
        is_text = element.get("type") == "string" and "enum" not in element
        if "x-use" not in member and (is_text or "$ref" in element):
            yield name


class UsesTest(OrganisationCase):
    """`self.own` administers example.test, and not b.test."""

    def setUp(self):
        super().setUp()
        self.start(more="[api]\nrequests_per_second = 1000\n")
        self.posthorn("domain", "add", "b.test")
        self.add(CAROL, BOSS)
        self.posthorn("list", "add", BOARD, BOSS, BOB, "--members-only")
        self.own = client_with_role(self, "domain-admin", "--domain", "example.test")

    def notes(self):
        return [row["note"] for row in self.node.call("status")["notes"] if row["key"] == "lists"]

    def test_each_text_that_a_limited_role_can_send_declares_its_use_or_is_no_address(self):
        document = ApiClient(self).call("GET", "/openapi.json")
        found = set()
        for route in (route for path in document["paths"].values() for route in path.values()):
            if route.get("x-role", "admin") == "admin":
                continue
            body = route.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
            query = {"properties": {one["name"]: one["schema"] for one in route["parameters"]}}
            found |= {(route["x-command"], name) for schema in (body, query) for name in free_texts(schema)}
        self.assertIn(("list.add", "name"), found)
        self.assertEqual({f"{command} {name}" for command, name in found if name not in NO_ADDRESSES} - NO_ADDRESSES, set())

    def test_only_a_managed_address_is_sent_as_or_gets_copies_or_rights(self):
        self.posthorn("role", "set", CAROL, "admin")
        self.posthorn("alias", "add", "chief@example.test", CAROL)
        account = f"/accounts/{ALICE}"
        for address, status in ((BOSS, 403), ("Boss <BOSS@B.test>", 403), ("pat@far.test", 403), (CAROL, 403),
                                ("carol+x@example.test", 403), ("chief@example.test", 403), (BOB, 200)):
            requests = [("POST", "/lists", {"address": MINE, "owner": address}),
                        ("POST", "/lists", {"address": MINE, "owners": [ALICE, address]}),
                        ("PATCH", f"{account}/policy", {"sent_copy": address}),
                        ("POST", f"{account}/handover", {"to": address})]
            requests += [("POST", f"{account}/offboard", {name: address, "dry_run": True})
                         for name in ("hand_over_to", "share_with", "meetings_to")]
            if " " not in address:
                requests += [("PUT", f"{account}/send-as/{address}", {}), ("PUT", f"{account}/acl/{address}", {"rights": "read"})]
            for method, path, arguments in requests:
                with self.subTest(address=address, path=path, arguments=arguments):
                    self.own.call(method, path, arguments, status)
        self.own.call("POST", "/lists", {"address": MINE, "owner": "none", "owners": ["none"], "members": [BOSS], "senders": ["@b.test"]})
        self.own.call("POST", "/aliases", {"address": "help@example.test", "targets": [BOSS, "pat@far.test"]})
        self.own.call("POST", f"{account}/forwarding", {"to": [BOSS]})
        for word in ("none", "inherit"):
            self.own.call("PATCH", f"{account}/policy", {"sent_copy": word})

    def test_a_role_with_both_domains_sets_what_the_other_can_only_keep_or_remove(self):
        token = self.posthorn("token", "add", "both", "domain-admin", "--domain", "example.test", "--domain", "b.test")
        both = ApiClient(self, token.strip())
        policy = f"/accounts/{ALICE}/policy"
        both.call("PATCH", policy, {"sent_copy": BOSS})
        both.call("POST", "/lists", {"address": MINE, "owner": BOSS, "owners": [BOSS]})
        self.own.call("PATCH", policy, self.own.call("GET", policy) | {"pop3": "forbidden"})
        self.own.call("POST", "/lists", {"address": MINE, "owner": BOSS, "owners": [BOSS, BOB]})
        self.own.call("PATCH", f"/accounts/{BOB}/policy", {"sent_copy": BOSS}, 403)
        self.own.call("POST", "/lists", {"address": "other@example.test", "owner": BOSS}, 403)
        self.assertEqual(self.submit("copied", ALICE, CAROL), 250)
        self.await_subjects(BOSS, "copied")
        self.own.call("PATCH", policy, {"sent_copy": "none"})
        self.own.call("PATCH", policy, {"sent_copy": BOSS}, 403)

    def test_a_grant_to_another_domain_can_be_revoked(self):
        self.posthorn("acl", "grant", ALICE, BOSS, "--rights", "read")
        self.posthorn("calendar", "share", ALICE, "default", BOSS, "read")
        for grants in (f"/accounts/{ALICE}/acl", f"/accounts/{ALICE}/collections/calendar/default/grants"):
            with self.subTest(grants=grants):
                self.own.call("DELETE", f"{grants}/nobody@b.test", status=403)
                self.own.call("DELETE", f"{grants}/{BOSS}")
                self.own.call("DELETE", f"{grants}/{BOSS}", status=403)

    def test_a_closed_list_of_another_domain_refuses_only_its_own_copy(self):
        self.own.call("POST", "/lists", {"address": MINE, "members": [CAROL, BOARD]})
        self.own.call("POST", "/lists", {"address": "run@example.test", "members": [CAROL, BOARD], "owners": [ALICE], "list_fields": True})
        self.own.call("POST", "/aliases", {"address": "help@example.test", "targets": [CAROL, BOARD]})
        ways = (MINE, "run@example.test", "help@example.test")
        posts = [(f"{author} to {way}", author, way) for author in (ALICE, BOB) for way in ways]
        self.assertEqual({self.submit(*post) for post in posts}, {250})
        self.await_subjects(CAROL, *(subject for subject, _, _ in posts))
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(BOSS, *(subject for subject, author, _ in posts if author == BOB))
        bounces = [mail.as_string() for mail in self.mails(ALICE).values()]
        self.assertEqual({("5.7.2" in text, BOSS in text) for text in bounces}, {(True, False)})
        # Only a list's owner learns which member has refused. An author reads the address that she wrote to.
        named = sorted(text.split("Final-Recipient: rfc822; ")[1].split()[0] for text in bounces)
        self.assertEqual(named, [BOARD, "help@example.test", MINE])

    def test_a_bounce_to_an_alias_reaches_all_but_the_closed_list_of_another_domain(self):
        self.own.call("POST", "/aliases", {"address": "help@example.test", "targets": [CAROL, BOARD]})
        self.posthorn("list", "add", MINE, BOARD, "--owner", "help@example.test", "--list-fields")
        self.assertEqual(self.submit("refused", ALICE, MINE), 250)
        wait_until(lambda: self.mails(CAROL) and queue_is_empty(self.node), "the bounce")
        self.assertFalse(self.mails(BOSS))

    def test_a_closed_list_behind_a_catch_all_refuses_only_its_own_copy(self):
        self.posthorn("alias", "add", "@b.test", BOARD)
        self.own.call("POST", "/lists", {"address": MINE, "members": [CAROL, "anybody@b.test"]})
        self.assertEqual([self.submit(f"of {one}", one, MINE) for one in (ALICE, BOB)], [250, 250])
        self.await_subjects(CAROL, f"of {ALICE}", f"of {BOB}")
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(BOSS, f"of {BOB}")

    def test_status_names_a_closed_list_within_an_open_one(self):
        self.own.call("POST", "/lists", {"address": MINE, "members": [ALICE, BOARD]})
        self.assertEqual([note.split("`")[1] for note in self.notes()], [f"posthorn list add {BOARD} --sender @example.test"])

    def test_a_closed_list_in_another_domains_list_judges_the_author(self):
        self.own.call("POST", "/lists", {"address": MINE, "members": [ALICE, BOB, BOARD], "members_only": True})
        self.assertEqual([self.submit(f"of {one}", one, MINE) for one in (ALICE, BOSS, BOB)], [250, 550, 250])
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(BOSS, f"of {BOB}")
        self.assertEqual(len(self.notes()), 2)
        for note in self.notes():
            self.posthorn(*note.split("`")[1].split()[1:])
        self.assertEqual(self.notes(), [])
        self.assertEqual([self.submit(f"later of {one}", one, MINE) for one in (ALICE, BOSS)], [250, 250])
        self.await_subjects(BOSS, f"of {BOB}", f"later of {ALICE}", f"later of {BOSS}")

    def test_an_approval_opens_no_closed_list_of_another_domain(self):
        self.own.call("POST", "/aliases", {"address": "any-*@example.test", "targets": [BOARD], "pattern": True})
        subjects = []
        for number, way in enumerate((BOARD, "any-name@example.test")):
            address = f"moderated{number}@example.test"
            self.own.call("POST", "/lists", {"address": address, "members": [CAROL], "moderation": "everybody", "owner": ALICE})
            for author in (ALICE, BOB):
                subjects.append(f"{number} of {author}")
                self.assertEqual(self.submit(subjects[-1], author, address), 250)
            wait_until(lambda: len(self.rows("list", "posts", address)) == 2, "the waiting posts")
            self.own.call("POST", "/lists", {"address": address, "members": [way]})
            for post in self.rows("list", "posts", address):
                self.own.call("POST", f"/lists/{address}/posts/{post['id']}/approve", {})
        self.await_subjects(CAROL, *subjects)
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(BOSS, *(subject for subject in subjects if BOB in subject))
        self.assertEqual(sum("5.7.2" in mail.as_string() for mail in self.mails(ALICE).values()), 2)


if __name__ == "__main__":
    run_cluster_tests()
