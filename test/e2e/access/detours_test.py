"""What a domain's administrator learns and does through SCIM, the audit log, traces and the settings of the own domain."""

import concurrent.futures
import json
import os
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.history_test import HistoryCase, subjects_in
from console.console_case import letter
from fixtures.api_client import ApiClient, client_with_role
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import long_test, run_tests

ANN, ART, BOSS, OTTO, BOARD = "ann@a.test", "art@a.test", "boss@a.test", "otto@b.test", "board@a.test"


class DetourTest(HistoryCase):
    def setUp(self):
        super().setUp()
        self.start_with(ANN, ART, BOSS, OTTO)
        self.node.call("role.set", address=BOSS, role="admin")
        self.deputy = client_with_role(self, "domain-admin", "--domain", "a.test")

    def audit(self, text):
        return self.deputy.call("GET", "/audit", {"text": text})["entries"]

    def test_scim_shows_and_matches_no_profile_of_a_higher_role(self):
        scim = ApiClient(self, self.deputy.token, "/scim/v2")

        def found(condition):
            return [user["emails"][0]["value"] for user in scim.call("GET", "/Users", {"filter": condition})["Resources"]]
        for account, word in ((ANN, "open"), (BOSS, "secret")):
            self.node.call("user.set", address=account, user_name=f"{word}-login", external_id=f"{word}-id", mobile=f"{word}-1",
                           title=f"{word}-title")
        users = {user["emails"][0]["value"]: user for user in scim.call("GET", "/Users")["Resources"]}
        self.assertEqual((users[ANN]["title"], users[BOSS]["userName"]), ("open-title", BOSS))
        self.assertNotIn("secret", json.dumps([users, scim.call("GET", f"/Users/{users[BOSS]['id']}")]))
        for condition in ('userName eq "{}-login"', 'externalId eq "{}-id"'):
            self.assertEqual((found(condition.format("open")), found(condition.format("secret"))), ([ANN], []), condition)
        self.assertEqual(found(f'userName eq "{BOSS}"'), [BOSS])

    def test_the_audit_log_names_no_address_of_another_domain(self):
        self.node.call("user.handover", address=ANN, to=OTTO)
        self.node.call("acl.grant", address=ANN, user=OTTO, rights="read")
        self.node.call("alias.add", address="few@a.test", targets=[ART, "Otto <OTTO@B.test>", "pat@far.test"])
        self.node.call("list.add", address=BOARD, members=[OTTO] + [f"guest{number}@far.test" for number in range(200)])
        self.fails("ghost@b.test", "user", "handover", ANN, "ghost@b.test")
        self.assertNotRegex(json.dumps(self.audit("")), r"(?i)otto|ghost|b\.test")
        self.assertEqual((self.audit("otto"), self.audit("ghost")), ([], []))
        self.assertEqual([row["change"] for row in self.audit("pat@far.test")], [f"added {ART}, (hidden), pat@far.test"])
        self.assertEqual([row["target"].split() for row in self.audit("acl.grant")], [[ANN, "(hidden)", "read"]])
        self.assertEqual(["error" in row for row in self.audit("user.handover")], [True, False])

    def test_whoever_manages_an_account_sees_and_ends_what_it_gives_to_another_domain(self):
        self.node.call("list.add", address="crew@b.test", members=[OTTO])
        self.node.call("acl.grant_group", address=ART, group="crew@b.test", rights="read")
        self.node.call("send_as.grant", address=ART, user=OTTO)
        overview = self.deputy.call("GET", f"/accounts/{ART}/overview")
        self.assertEqual((overview["sent_as_by"], overview["groups"][0]["group"]), ([OTTO], "crew@b.test"))
        for right in (f"send-as/{OTTO}", "group-acl/crew@b.test"):
            self.deputy.call("DELETE", f"/accounts/{ANN}/{right}", status=403)
            self.deputy.call("PUT", f"/accounts/{ART}/{right}", {"rights": "write"} if "acl" in right else {}, 403)
            self.deputy.call("DELETE", f"/accounts/{ART}/{right}")
        self.assertNotIn("b.test", json.dumps(self.deputy.call("GET", f"/accounts/{ART}/overview")))

    def test_a_leavers_mail_is_forwarded_wherever_any_accounts_is(self):
        for successor in (OTTO, "pat@far.test"):
            self.deputy.call("POST", f"/accounts/{ANN}/offboard", {"forward_to": successor})
            self.assertEqual([row["to"] for row in self.node.call("forwarding.show", address=ANN)["forwarding"]], [successor])
        refusals = {self.deputy.call("POST", f"/accounts/{ART}/offboard", {"forward_to": successor, "remove": True}, 404)["detail"]
                    .replace(successor, "") for successor in (OTTO, "ghost@b.test")}
        self.assertEqual(len(refusals), 1)

    def test_a_kept_owner_of_another_domain_does_not_become_the_sender_of_a_list(self):
        self.node.call("list.add", address=BOARD, members=["pat@far.test"], owners=[ANN, OTTO], list_fields=True)
        for subject, owners, sender in (("Reordered", [OTTO, ANN], ANN), ("Alone", [OTTO], "postmaster@a.test")):
            self.deputy.call("POST", "/lists", {"address": BOARD, "owners": owners})
            self.send(letter(subject, ART, BOARD), login=ART)

            def senders():
                return [row["sender"] for row in self.node.call("trace.find", to="pat@far.test", subject=subject)["mails"]]
            wait_until(senders, "the member's copy")
            self.assertEqual(senders(), [sender])

    def test_a_trace_for_a_domain_finds_the_mail_from_before_its_rename(self):
        self.receive("Earlier", ANN)
        self.send(letter("Waiting", ANN, "pat@far.test"), login=ANN)
        self.await_traced("Earlier", "Waiting")
        self.posthorn("domain", "rename", "a.test", "c.test", "--yes")
        self.receive("Later", "ann@c.test")
        self.await_traced("Later")
        self.assertEqual(subjects_in(self.node.call("trace.find", to="c.test")), {"Earlier", "Later"})
        self.assertEqual(subjects_in(self.deputy.call("GET", "/trace", {"address": "@c.test"})), {"Earlier", "Waiting", "Later"})
        self.assertEqual(subjects_in(self.deputy.call("GET", "/trace/queued", {"address": "@c.test"})), {"Waiting"})

    @long_test
    def test_a_long_queue_of_hidden_mail_gives_no_cursor(self):
        connections, mails_each = 32, 640  # More than the 20,000 mails that an administrator's page of the queue examines.

        def flood(_):
            with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "mx.partner.test", 120) as client:
                for _ in range(mails_each):
                    client.send_message(letter("Urgent offer", "pat@partner.test", OTTO))
        self.node.call("list.add", address=BOARD, members=[ART], owners=[ANN], moderation="everybody")
        with concurrent.futures.ThreadPoolExecutor(connections) as pool:
            list(pool.map(flood, range(connections)))
        self.assertIn("next", self.node.call("queue.list", sender="nobody@a.test"))
        self.assertEqual(self.deputy.call("GET", "/quarantine"), {"mails": []})
        self.assertEqual(self.deputy.call("GET", f"/lists/{BOARD}/posts"), {"posts": []})
        self.assertEqual(self.deputy.call("GET", "/trace/queued", {"address": "@a.test"}), {"mails": [], "more": False})


if __name__ == "__main__":
    run_tests()
