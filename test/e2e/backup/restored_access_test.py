"""What a purged or erased account gets back from a backup: all that was still in force, and nothing that was revoked."""

import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.access_test import DISCARD
from accounts.lifecycle_test import HR, INFO, OWN, PAYROLL, STAFF, LifecycleCase
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.jmap_client import JmapClient
from fixtures.organisation import ALICE, BOB, CAROL, Json
from fixtures.posthorn_node import message

from cluster_nodes import PASSWORD

NEW_PASSWORD = "a password of later days"


class RestoredAccessCase(LifecycleCase):
    def back_up(self) -> None:
        self.backups = os.path.join(self.folder, "backups")
        self.posthorn("backup", self.backups)

    def restore(self, account: str, *options: str) -> Json:
        return self.rows("restore", self.backups, "--account", account, *options)[0]

    def forwarding(self) -> list[str]:
        return sorted(row["to"] for row in self.node.call("forwarding.show", address=CAROL)["forwarding"])

    def folders_of_bob(self) -> list[str]:
        with self.imap(BOB) as client:
            return sorted(str(line).rpartition("/")[2].strip("\"'") for line in client.list()[1] if f"{CAROL}/" in str(line))

    def access(self) -> Json:
        state = self.state()
        del state["account"][0]
        return state | {"forwarding": self.forwarding(), "send_as": self.rows("send-as", "list"), "folders": self.folders_of_bob()}

    def add_authenticator(self) -> None:
        secret = self.node.call("second_factor.begin_totp", address=CAROL)["secret"]
        self.node.call("second_factor.confirm_totp", address=CAROL, code=totp(secret))

    def add_passkey(self, name: str) -> None:
        """The name's letter makes up its id and its Ed25519 key."""
        self.node.call("second_factor.add_passkey", address=CAROL, name=name, host="example.test", id=name * 4,
                       public_key="MCowBQYDK2VwAyEA" + name * 42 + "A")

    def start_with_carol(self) -> str:
        """Returns her id."""
        self.start()
        self.give_carol_everything()
        with self.imap(CAROL) as client:
            for name in ("Diary", "Old diary"):
                client.create(f'"{name}"')
                client.append(f'"{name}"', "", "", message(name).encode())
                self.posthorn("acl", "revoke", CAROL, BOB, "--folder", name)
        self.posthorn("acl", "grant", CAROL, BOB, "--rights", "write")
        self.posthorn("send-as", "grant", CAROL, BOB)
        self.posthorn("send-as", "grant", ALICE, CAROL)
        self.node.call("rules.set", address=CAROL, forward={"to": ["home@far.test", "thief@far.test"], "keep": True})
        self.posthorn("sieve", "put", CAROL, "own", self.file("script", 'redirect "deputy@far.test"; keep;'))
        self.posthorn("sieve", "activate", CAROL, "own")
        self.back_up()
        return str(self.shown(CAROL)["id"])


class InForceTest(RestoredAccessCase):
    node_count = 3

    def test_all_that_was_in_force_comes_back_by_the_id_at_any_node(self) -> None:
        carol = self.start_with_carol()
        with self.imap(CAROL) as client:
            client.delete('"Old diary"')
        self.assertTrue(self.rows("backup", "drill", self.backups)[0]["passed"])
        before = self.access()
        self.assertNotIn("Diary", before["folders"])
        self.remove(CAROL)
        self.posthorn("user", "undelete", CAROL)
        self.assertEqual(self.folders_of_bob(), before["folders"])
        self.remove(CAROL)
        self.posthorn("user", "purge", CAROL, "--yes")
        (listed,) = self.rows("restore", self.backups, "--list", "--accounts", "--search", "CAROL")[0]["accounts"]
        self.assertEqual([listed[name] for name in ("id", "address", "mails", "state")], [carol, CAROL, 3, "purged"])

        report = self.restore(carol)
        self.assertEqual((report["account_created"], report["warnings"]), (True, []))
        before["account"][1] += 1
        self.assertEqual(self.access(), before)
        self.assertEqual(self.subjects_of(CAROL, "Old diary"), ["Old diary"])
        self.assertIn(report["run"], str([row for row in self.rows("audit") if row["action"] == "user.finish_restore"]))

        # The backup's id leads to the restored account, and its rights come back only once.
        self.posthorn("role", "set", CAROL, "user")
        self.posthorn("forwarding", "stop", CAROL)
        self.posthorn("user", "passwd", CAROL, "--password-stdin", stdin=NEW_PASSWORD + "\n")
        self.posthorn("user", "rename", CAROL, "caro@example.test")
        self.assertEqual(self.restore(carol)["address"], "caro@example.test")
        self.assertEqual([self.shown("caro@example.test")[name] for name in ("role", "forwarding", "mails")], ["user", [], 3])


class RevokedTest(RestoredAccessCase):
    def test_what_was_revoked_stays_revoked_and_is_named(self) -> None:
        self.start_with_carol()
        self.posthorn("user", "passwd", CAROL, "--password-stdin", stdin=NEW_PASSWORD + "\n")
        self.posthorn("role", "set", CAROL, "user")
        self.posthorn("alias", "remove", PAYROLL, CAROL)
        self.posthorn("acl", "revoke", CAROL, BOB)
        self.posthorn("acl", "revoke", INFO, CAROL)
        self.posthorn("send-as", "revoke", ALICE, CAROL)
        self.node.call("rules.set", address=CAROL, forward={"to": ["home@far.test"], "keep": True})
        self.posthorn("sieve", "activate", CAROL, "--none")
        self.posthorn("policy", "set", "--account", CAROL, "--pop3", "forbidden")
        policy = self.posthorn("policy", "show", "--account", CAROL)
        self.remove(CAROL, "--purge")
        # These addresses pass to others.
        self.posthorn("list", "remove", STAFF)
        self.posthorn("list", "add", STAFF, ALICE)
        self.posthorn("alias", "add", OWN, ALICE)
        self.remove(BOB, "--purge")
        self.add(BOB)

        told = "\n".join(self.restore(CAROL)["warnings"])
        for lost in ("the password", "its role", PAYROLL, STAFF, OWN, INFO, f"rights of {BOB}", "thief@far.test", "script own", "send-as"):
            self.assertIn(lost, told)
        access = self.access()
        self.assertEqual((self.logs_in(CAROL), self.logs_in(CAROL, NEW_PASSWORD)), (False, False))
        self.assertEqual([access[name] for name in ("forwarding", "send_as", "folders")], [["home@far.test"], [], []])
        self.assertEqual((access["account"][0], self.readers_of(HR) | self.readers_of(INFO)), ("user", set()))
        self.assertEqual([address for address, row in access["addresses"].items() if "carol" in str(row)], ["maiden@example.test"])
        self.assertIn("own", self.posthorn("sieve", "list", CAROL))
        self.assertEqual(self.posthorn("policy", "show", "--account", CAROL), policy)

    def test_only_the_bcc_and_reply_to_that_remained_come_back(self) -> None:
        def set_identity(password: str, **settings: object) -> Json:
            with JmapClient(self.node.ip, self.https_port, CAROL, password) as jmap:
                (own,) = jmap.call("Identity/get")["list"]
                self.assertTrue(jmap.call("Identity/set", update={own["id"]: settings})["updated"])
                return dict(own)

        self.start()
        self.add(CAROL)
        set_identity(PASSWORD, bcc=[{"email": "home@far.test"}, {"email": "thief@far.test"}], replyTo=[{"email": BOB}], name="Caro",
                     textSignature="Call 555.", htmlSignature="Regards")
        self.back_up()
        set_identity(self.rows("user", "secure", CAROL, "--yes")[0]["password"], bcc=[{"email": "home@far.test"}], htmlSignature="Regards")
        self.remove(CAROL, "--purge")
        self.assertRegex("\n".join(self.restore(CAROL)["warnings"]), f"forwarding to thief@far.test.*{BOB} is not restored")
        self.posthorn("user", "passwd", CAROL, "--password-stdin", stdin=NEW_PASSWORD + "\n")
        own = set_identity(NEW_PASSWORD, name="Carol")
        self.assertEqual((own["replyTo"], self.forwarding()), (None, ["home@far.test"]))
        self.assertEqual([own[name] for name in ("name", "textSignature", "htmlSignature")], ["", "", "Regards"])

        self.posthorn("user", "erase", CAROL, "--yes")
        self.restore(CAROL, "--confirm-erased")
        self.assertEqual(self.forwarding(), [])

    def test_rules_that_were_suspended_or_changed_stay_off(self) -> None:
        def shown(user: str) -> list[object]:
            rules = self.node.call("rules.show", address=user)
            return [[rule["name"] for rule in rules["rules"]], "vacation" in rules, bool(rules.get("own_script")),
                    len(self.node.call("senders.list", user=user)["senders"])]

        rules = [DISCARD | {"name": name} for name in "abc"]
        users = same, edited, secured, leaver, team = [f"{name}@example.test" for name in ("same", "edited", "secured", "leaver", "team")]
        self.start()
        self.add(*users)
        for user in (same, secured, leaver):  # Their restores are repeated, which fails without mail.
            with self.imap(user) as client:
                client.append("INBOX", "", "", message("order").encode())
        for user in users:
            self.node.call("rules.set", address=user, rules=rules)
            self.node.call("vacation.set", address=user, text="Write to my new address.")
            self.node.call("senders.put", user=user, sender="bank.test", opinion="bad")
            self.node.call("senders.put", user=user, sender="thief.test", opinion="good")
            with JmapClient(self.node.ip, self.https_port, user, PASSWORD) as jmap:
                jmap.call("Choices/update", changes={"images/spy@far.test": "on", "theme": "dark"})
            self.posthorn("sieve", "put", user, "part", self.file("script", "discard;"))
            self.posthorn("sieve", "put", user, "own", self.file("script", 'require "include"; include "part";'), "--activate")
        self.back_up()
        reply = self.node.call("rules.show", address=edited)["vacation"]
        self.node.call("rules.set", address=edited, rules=[rules[0], rules[2]], vacation=reply)
        self.posthorn("sieve", "put", edited, "part", self.file("script", "keep;"))
        self.posthorn("user", "secure", secured, "--yes")
        self.posthorn("user", "offboard", leaver, "--yes")
        self.posthorn("team", "add", team, "--convert")
        for user in users:
            self.remove(user, "--purge")
            told = "\n".join(self.restore(user)["warnings"])
            self.assertEqual([name in told for name in ("script own", "script console-rules-restored")], [user != same] * 2, told)
            self.assertEqual("is locked, because it was offboarded" in told, user == leaver, told)
        self.restore(leaver)
        self.assertIn("allowlist (thief.test) is not restored", "\n".join(self.restore(secured)["warnings"]))
        self.assertEqual([shown(user) for user in users], [[["a", "b", "c"], True, True, 2], [["a"], True, False, 2], [[], False, False, 1],
                                                           [[], False, False, 0], [[], False, False, 0]])
        choices = [self.posthorn("user", "values", user, "--get", "webmail/choices") for user in users]
        self.assertEqual([("spy@" in text, "dark" in text) for text in choices], [(True, True)] * 2 + [(False, True)] * 3)
        self.assertIn("my new address", self.posthorn("sieve", "get", leaver, "console-rules-restored"))
        self.assertIn(team, self.posthorn("team", "list"))
        self.posthorn("user", "secure", same, "--yes")
        self.restore(same)
        self.assertEqual([row["sender"] for row in self.node.call("senders.list", user=same)["senders"]], ["bank.test"])

    def test_a_new_second_factor_locks_and_an_erasure_needs_a_confirmation(self) -> None:
        carol = self.start_with_carol()
        self.add_authenticator()
        self.remove(CAROL, "--purge")
        told = "\n".join(self.restore(CAROL, "--mailbox", "INBOX")["warnings"])
        self.assertRegex(told, "(?s)locked, because the backup lacks its second factor.*only if the whole account")
        self.assertEqual((self.shown(CAROL)["locked"], self.readers_of(CAROL), self.readers_of(INFO)), (True, set(), {CAROL}))

        # The erased account has another id than the backup's.
        self.posthorn("user", "erase", CAROL, "--yes")
        refusal = self.node.run("restore", self.backups, "--account", carol, "--json", check=False)
        self.assertEqual((refusal.returncode, json.loads(refusal.stdout)["needs"]), (1, "confirm_erased"))
        self.restore(carol, "--confirm-erased")
        self.posthorn("user", "unlock", CAROL)
        access = self.access()
        self.assertEqual((self.logs_in(CAROL), access["account"][:2]), (False, ["user", 3]))
        self.assertEqual([access[name] for name in ("forwarding", "send_as", "folders")], [[], [], []])
        self.assertNotIn("carol", str(access["addresses"]))

        # Nor does a newcomer get the mail of an account that was erased after its purge.
        self.remove(ALICE, "--purge")
        self.posthorn("user", "erase", ALICE, "--removed", "--yes")
        self.add(ALICE)
        self.fails("--confirm-erased", "restore", self.backups, "--account", ALICE, "--force")

    def test_each_second_factor_is_judged_alone_and_no_namesake_gets_the_mail(self) -> None:
        dan, erin = "dan@tenant.test", "erin@example.test"
        self.start()
        self.posthorn("domain", "add", "tenant.test")
        self.add(CAROL, dan, erin)
        self.add_authenticator()
        for name in "AB":
            self.add_passkey(name)
        self.back_up()
        self.node.call("second_factor.reset", address=CAROL)
        self.add_authenticator()
        self.add_passkey("B")
        self.remove(CAROL, "--purge")
        self.assertIn("(authenticator app, passkey A, 10 recovery codes)", "\n".join(self.restore(CAROL)["warnings"]))
        factor = self.node.call("second_factor.show", address=CAROL)
        self.assertEqual((factor["totp"], [key["name"] for key in factor["passkeys"]], self.shown(CAROL)["locked"]), (False, ["B"], False))

        self.remove(dan, "--purge")
        self.posthorn("domain", "remove", "tenant.test")
        self.posthorn("domain", "add", "tenant.test")
        self.fails("--force", "restore", self.backups, "--account", dan)
        self.fails("no account", "user", "show", dan)
        self.posthorn("hold", "add", "tenant.test", "--reason", "Case 17")
        self.restore(dan, "--force")
        self.fails("hold", "user", "erase", dan, "--yes")

        # Both have been imported with the same password hash.
        self.remove(erin)
        self.posthorn("user", "purge", erin, "--yes")
        self.add(erin)
        self.fails("a later one with the same address", "restore", self.backups, "--account", erin)

    def test_a_folder_stays_hidden_from_a_member_of_a_group_when_both_accounts_were_gone(self) -> None:
        self.start()
        self.add(CAROL)
        self.posthorn("list", "add", STAFF, ALICE, BOB)
        self.posthorn("acl", "grant", CAROL, STAFF, "--group")
        with self.imap(CAROL) as client:
            client.create("Diary")
            client.append("Diary", "", "", message("Diary").encode())
            client.setacl("Diary", BOB, '""')
        self.submit("any", ALICE, BOB)
        self.await_subjects(BOB, "any")
        before = self.folders_of_bob()
        self.assertEqual(("INBOX" in before, "Diary" in before), (True, False))
        self.back_up()

        def await_group() -> None:
            self.posthorn("acl", "grant", CAROL, STAFF, "--group")
            self.assertIn(BOB, self.readers_of(CAROL))

        # The member is purged, and returns after the owner or before. Any folder may have got the Diary's mail meanwhile.
        for returns_first in (False, True):
            self.remove(CAROL)
            self.remove(BOB, "--purge")
            if returns_first:
                self.restore(BOB)
            self.posthorn("user", "undelete", CAROL)
            if not returns_first:
                self.restore(BOB)
            await_group()
            self.assertEqual(self.folders_of_bob(), [])
            with self.imap(CAROL) as client:
                for folder in before:
                    self.assertEqual(client.setacl(folder, BOB, "lr")[0], "OK")
            self.assertEqual(self.folders_of_bob(), before)

        # The owner is purged, and its folders get other UIDVALIDITYs.
        self.remove(BOB)
        self.remove(CAROL, "--purge")
        self.restore(CAROL)
        # Nobody can log in before the rights are back.
        self.assertRegex(self.node.run("audit", CAROL, "--json").stdout, r"\A[^\n]*user\.unlock[^\n]*\n[^\n]*restore")
        self.posthorn("user", "undelete", BOB)
        self.assertIn("are hidden from it", self.warnings)
        await_group()
        self.assertEqual(self.folders_of_bob(), [])

    def test_an_account_whose_rights_were_too_many_to_record_stays_locked(self) -> None:
        self.start()
        self.add(CAROL)
        self.back_up()
        aliases = "".join(f"{number:060}@example.test {CAROL}\n" for number in range(1000))
        self.posthorn("alias", "import", self.file("aliases", aliases))
        self.remove(CAROL, "--purge")
        self.assertIn("folders that were hidden from it", "\n".join(self.restore(CAROL)["warnings"]))
        self.assertEqual((self.shown(CAROL)["locked"], self.logs_in(CAROL)), (True, False))

    def test_withdrawn_mail_stays_away_and_a_removed_account_is_found_by_its_id(self) -> None:
        self.start()
        self.add(CAROL)
        for subject in ("kept", "withdrawn after the purge", "withdrawn after the restore"):
            self.submit(subject, ALICE, CAROL, BOB)
        self.await_subjects(CAROL, "kept", "withdrawn after the purge", "withdrawn after the restore")
        carol = self.shown(CAROL)["id"]
        self.remove(CAROL)
        self.back_up()
        self.posthorn("user", "purge", CAROL, "--yes")

        def withdraw(subject: str) -> None:
            self.posthorn("withdraw", "message", self.rows("trace", "--subject", subject)[0]["mail_id"], "--yes")
        withdraw("after the purge")
        self.assertEqual(self.restore(carol)["address"], CAROL)
        self.posthorn("user", "unlock", CAROL)
        withdraw("after the restore")
        self.await_subjects(CAROL, "kept")


if __name__ == "__main__":
    run_cluster_tests()
