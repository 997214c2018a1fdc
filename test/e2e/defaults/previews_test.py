#!/usr/bin/env python3
"""What a change would break is refused, or told, before anything has changed."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase

DAVE, SCANNER, STAFF = (f"{name}@example.test" for name in ("dave", "scanner", "staff"))
OTTO = "otto@other.test"


class PreviewsTest(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.start()
        self.posthorn("domain", "add", "other.test")
        self.add(ALICE, BOB, CAROL, DAVE, SCANNER, OTTO)
        self.posthorn("user", "lock", DAVE)

    def test_offboarding_refuses_what_its_run_could_not_do(self) -> None:
        self.posthorn("policy", "set", "--account", SCANNER, "--receiving", "forbidden")
        self.posthorn("policy", "set", "--account", CAROL, "--forwarding", "forbidden")
        self.posthorn("alias", "add", "c@example.test", CAROL)
        self.posthorn("domain", "set", "example.test", "--aliases-max", "1")
        for why, *options in (("check its spelling", "--forward-to", "bbo@example.test"),
                              ("receives no mail", "--forward-to", SCANNER),
                              ("receives no mail", "--forward-to", SCANNER, "--remove"),
                              ("nobody would read", "--forward-to", DAVE),
                              ("nobody would read", "--forward-to", DAVE, "--remove"),
                              ("nobody would read", "--forward-to", "c@example.test"),
                              ("forbids forwarding", "--forward-to", "pat@far.test"),
                              ("may have 1 aliases", "--forward-to", BOB, "--remove"),
                              ("needs a text", "--reply", " ")):
            for mode in ("--dry-run", "--yes"):
                with self.subTest(options=options, mode=mode):
                    self.fails(why, "user", "offboard", CAROL, *options, mode)
        self.assertTrue(self.logs_in(CAROL))
        self.fails("receives no mail", "forwarding", "set", BOB, SCANNER)

    def test_offboarding_takes_a_locked_successor_whose_mail_somebody_reads(self) -> None:
        self.posthorn("forwarding", "set", DAVE, BOB)
        self.posthorn("user", "offboard", CAROL, "--forward-to", DAVE, "--yes")
        self.deliver("passed on twice", CAROL)
        self.await_subjects(BOB, "passed on twice")

    def test_the_preview_of_offboarding_warns_of_what_a_colleague_cannot_use(self) -> None:
        def warnings(**arguments: str) -> str:
            return " ".join(self.node.call("user.offboard", address=CAROL, dry_run=True, **arguments)["warnings"])
        for subject in ("one", "two"):
            self.deliver(subject, CAROL)
        self.await_subjects(CAROL, "one", "two")
        self.posthorn("user", "quota", BOB, "--mails", "1")
        self.posthorn("list", "add", STAFF, ALICE, CAROL, "--members-only")
        for name in ("hand_over_to", "share_with", "meetings_to"):
            self.assertIn(f"{DAVE} is locked", warnings(**{name: DAVE}))
        self.assertIn(f"the copy puts {BOB} over quota", warnings(hand_over_to=BOB))
        self.assertNotIn(ALICE, warnings(hand_over_to=ALICE))
        self.assertIn("members-only list", warnings(forward_to=STAFF))

    def test_a_policy_names_all_who_would_get_no_more_mail(self) -> None:
        self.posthorn("policy", "set", "--account", SCANNER, "--receiving", "forbidden")
        self.posthorn("team", "add", STAFF, BOB)
        preview = self.node.call("policy.set_domain", domain="example.test", receiving="forbidden", dry_run=True)
        self.assertEqual({row["address"]: row["effects"] for row in preview["affected"]},
                         {address: ["loses_mail"] for address in (ALICE, BOB, CAROL, DAVE, STAFF)})
        self.assertEqual(self.deliver("still welcome", BOB), 250)

    def test_a_dry_run_tells_whether_an_alias_or_a_list_takes_an_accounts_mail(self) -> None:
        def diverts(command: str, address: str, **arguments: list[str]) -> bool:
            return bool(self.node.call(command, address=address, dry_run=True, **arguments)["diverts_account"])
        self.assertEqual([diverts("alias.add", BOB, targets=[CAROL]), diverts("list.add", BOB, members=[CAROL]),
                          diverts("alias.add", BOB, targets=[BOB, CAROL]), diverts("list.add", STAFF, members=[CAROL])],
                         [True, True, False, False])
        self.assertEqual(self.rows("alias", "list") + self.rows("list", "list"), [])
        self.posthorn("alias", "add", BOB, BOB, CAROL)
        self.assertTrue(diverts("alias.add", BOB, without=[BOB]))
        self.posthorn("alias", "remove", BOB, BOB)
        self.assertFalse(diverts("alias.add", BOB, targets=[ALICE]))

    def test_a_list_refuses_a_new_conflict_and_keeps_working_with_an_old_one(self) -> None:
        self.fails("needs an owner", "list", "add", STAFF, BOB, "--moderation", "everybody", "--run-by", DAVE)
        self.fails("its own only member", "list", "add", STAFF, STAFF)
        self.posthorn("list", "add", STAFF, BOB, "--members-only", "--moderation", "everybody", "--run-by", CAROL)
        self.fails("needs an owner", "list", "add", STAFF, "--run-by", "none")
        self.fails("cannot also wait", "list", "manage", STAFF, "--moderation", "non-members")
        self.posthorn("user", "offboard", CAROL, "--yes")
        self.posthorn("list", "add", STAFF, ALICE)
        shown = self.node.call("list.show", address=STAFF)
        self.assertEqual((shown["members"], shown["owners"], shown["moderation"]), ([BOB, ALICE], [], "everybody"))

    def test_a_draft_of_a_footer_is_shown_only_for_those_who_would_get_it(self) -> None:
        def footers(holder: str) -> list[str]:
            return [self.node.call("policy.preview", address=address, text="Draft", draft_of=holder)["text"]
                    for address in (BOB, CAROL, OTTO)]
        self.posthorn("policy", "set", "--account", CAROL, "--footer-text", "none")
        self.assertEqual([footers(holder) for holder in ("site", "@example.test", CAROL)],
                         [["Draft", "", "Draft"], ["Draft", "", ""], ["", "Draft", ""]])

    def test_an_import_refuses_a_recovery_address_that_no_invitation_could_go_to(self) -> None:
        people = self.file("people.csv", "address,password,recovery address\ndana@example.test,,dana@far.test\n"
                           f"erik@example.test,,erik at home\nfay@example.test,,{BOB}\ngus@example.test,seven green kettles,{BOB}\n")
        said = self.fails("nothing was imported", "user", "import", people)
        self.assertRegex(said, r"(?s)csv:3: .*is not an address.*csv:4: .*is an address of this site")
        self.assertNotIn("csv:5", said)
        entries = [{"address": "fay@example.test", "recovery_address": BOB}]
        answer = client_with_role(self, "admin").call("POST", "/account-imports", {"accounts": entries})
        self.assertEqual((answer["created"], [row["index"] for row in answer["errors"]]), (0, [0]))


if __name__ == "__main__":
    run_cluster_tests()
