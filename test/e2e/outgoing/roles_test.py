#!/usr/bin/env python3
"""A recipient's role is stored with the mail, so later settings do not change it, and older nodes of a cluster act on it too."""

import json
import os
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.history_test import ANN, ARCHIVE, ART, OTTO, HistoryCase
from fixtures.cluster_case import OLDER, PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.posthorn_node import POSTHORN, wait_until
from fixtures.sieve_node import REQUIRE, mail_text

from cluster_nodes import ClusterNode, await_fronts, form, settle

PAT, TEAM, VAULT = "pat@far.test", "desk@example.test", "vault@example.test"


def roles_in(mail: Json) -> dict[str, str]:
    return {row["address"]: row["role"] for row in mail["recipients"]}


class RolesTest(HistoryCase):
    def test_a_sender_sees_whom_she_has_named_and_no_archive_whatever_the_settings_are_now(self) -> None:
        self.start_with(ANN, ART, ARCHIVE, OTTO)
        self.posthorn("domain", "set", "a.test", "--archive", ARCHIVE)
        self.assertEqual([self.submit("alone", ANN, ART), self.submit("named", ANN, ARCHIVE)], [250] * 2)
        self.posthorn("policy", "set", "--account", ANN, "--sent-copy", OTTO)
        self.assertEqual(self.submit("waits", ANN, PAT), 250)
        self.await_subjects(ARCHIVE, "alone", "named", "waits")
        self.await_traced("alone", "named", "waits")
        self.posthorn("domain", "set", "a.test", "--archive", ART)

        expected = {"alone": {ART: "addressee", ARCHIVE: "archive"}, "named": {ARCHIVE: "addressed_archive"},
                    "waits": {PAT: "addressee", ARCHIVE: "archive", OTTO: "policy_copy"}}
        self.assertEqual({mail["subject"]: roles_in(mail) for mail in self.rows("trace", "--from", ANN)}, expected)
        [queued] = self.rows("queue", "show", self.queued("waits")["id"])
        self.assertEqual((queued["origin"], queued["owner"], roles_in(queued)), ("submission", ANN, expected["waits"]))
        own = self.log_in(ANN).call("GET", "/trace", {"from": ANN})["mails"]
        self.assertEqual({mail["subject"]: [row["address"] for row in mail["recipients"]] for mail in own},
                         {"alone": [ART], "named": [ARCHIVE], "waits": [PAT, "Copy of sent mail"]})
        self.assertNotIn('"role"', json.dumps(own))


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class MixedCluster(OrganisationCase):
    node_count = 3

    def upgrade(self, node: ClusterNode) -> None:
        node.stop()
        node.program = [POSTHORN]
        node.start()
        await_fronts(self.without(self.nodes, settle(self.nodes)))

    def send_and_check(self, name: str) -> None:
        """The team's copy is filed as sent, Carol's rule passes no policy's copy on, and Bob's reply waits with its owner."""
        self.sent.append(name)
        far = f"{name}@far.test"
        self.assertEqual(self.deliver(name, far, sender=TEAM, login=ALICE, text=mail_text(name, TEAM, far)), 250)
        self.await_subjects(CAROL, *self.sent)
        wait_until(lambda: len(self.subjects_of(ALICE, f"Other Users/{TEAM}/Sent")) == len(self.sent), "the team's copy", PATIENCE)
        self.assertEqual(self.deliver(name, BOB, sender=f"to-{far}", text=mail_text(f"to {name}", f"to-{far}", BOB)), 250)
        wait_until(lambda: self.rows("queue", "list", "--recipient", f"to-{far}"), "the reply", PATIENCE)
        for node in self.nodes:
            [reply] = node.call("trace.find", to=f"to-{far}")["mails"]
            self.assertEqual(reply["rule_of"], BOB, node.number)
        self.assertEqual(self.rows("queue", "list", "--recipient", PAT), [])

    def is_new_mail_typed(self) -> bool:
        probe = f"probe{time.monotonic_ns()}@far.test"
        self.assertEqual(self.submit("probe", BOB, probe), 250)
        return any("role" in mail["recipients"][0] for mail in self.node.call("trace.find", to=probe)["mails"])

    def shown(self, recipient: str) -> Json:
        [mail] = self.rows("queue", "list", "--recipient", recipient)
        return self.rows("queue", "show", mail["id"])[0]

    def test_roles_hold_whichever_program_takes_and_delivers_until_all_are_upgraded(self) -> None:
        self.nodes = self.make_nodes(3, program=[OLDER], more='[deliver]\nroutes = ["* smtp:127.0.0.1:9"]')
        await_fronts(self.without(self.nodes, form(self.nodes)))
        new, second, old = self.nodes
        self.node, self.sent = new, []
        self.add(CAROL, VAULT)
        self.posthorn("team", "add", TEAM, ALICE)
        self.posthorn("domain", "set", "example.test", "--archive", VAULT)
        self.posthorn("policy", "set", "--account", ALICE, "--sent-copy", CAROL)
        for account, script in ((CAROL, f'redirect :copy "{PAT}";'), (BOB, 'vacation "Away.";')):
            self.posthorn("sieve", "put", account, "main", "-", "--activate", stdin=REQUIRE + script)

        self.upgrade(new)
        for name, self.node, leader in (("new-to-old", new, old), ("old-to-new", old, new)):
            self.give_all_leaders_to(leader, self.nodes)
            self.send_and_check(name)
        self.upgrade(second)
        self.upgrade(old)
        wait_until(self.is_new_mail_typed, "the new version", PATIENCE)
        self.send_and_check("upgraded")

        for name in self.sent:
            self.assertEqual(roles_in(self.shown(f"{name}@far.test")),
                             {f"{name}@far.test": "addressee", TEAM: "team_sent_copy", CAROL: "policy_copy", VAULT: "archive"})
            reply = self.shown(f"to-{name}@far.test")
            self.assertEqual((reply["origin"], reply["owner"], reply["helo"]), ("rule", BOB, ""))
        self.posthorn("domain", "set", "example.test", "--archive", "none")
        self.assertEqual(roles_in(self.shown("upgraded@far.test"))[VAULT], "archive")
        self.assertEqual([line for node in self.nodes for line in node.log().splitlines() if " error " in line], [])


if __name__ == "__main__":
    run_cluster_tests()
