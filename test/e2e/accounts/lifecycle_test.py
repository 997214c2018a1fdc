#!/usr/bin/env python3
"""Removing, undeleting, purging and restoring an account, and what the next owner of its address gets."""

import contextlib
import json
import os
import smtplib
import sys
import threading
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.authenticator_app import totp
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.monitoring import complete_status
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.posthorn_node import wait_until

from cluster_nodes import CHEAP_HASH, PASSWORD, ClusterNode, settle, settled_server
from node_process import CommandFailed

MAIDEN, HR, INFO, STAFF, PAYROLL, OWN = (f"{name}@example.test" for name in ("maiden", "hr", "info", "staff", "payroll", "own"))


class LifecycleCase(OrganisationCase):
    def shown(self, address: str) -> Json:
        return self.rows("user", "show", address)[0]

    def remove(self, address: str, *options: str) -> None:
        self.posthorn("user", "remove", address, "--yes", *options)

    def is_rejected(self, address: str) -> bool:
        with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", 60) as client:
            client.ehlo()
            client.mail("you@example.org")
            return client.rcpt(address)[0] == 550

    def readers_of(self, owner: str) -> set[str]:
        return {grant["user"] for grant in self.rows("acl", "list", owner)[0]["grants"]}

    def addresses(self) -> dict[str, Json]:
        """All aliases and lists, with their members in order."""
        return {row["address"]: {name: sorted(value) if isinstance(value, list) else value for name, value in row.items()
                                 if name in ("targets", "members", "senders", "owner")}
                for kind in ("alias", "list") for row in self.rows(kind, "list")}

    def give_carol_everything(self) -> None:
        self.add(MAIDEN)
        self.posthorn("user", "rename", MAIDEN, CAROL)
        self.posthorn("role", "set", CAROL, "helpdesk")
        self.posthorn("user", "quota", CAROL, "--mails", "50")
        self.posthorn("alias", "add", PAYROLL, CAROL, BOB)
        self.posthorn("alias", "add", OWN, "carol+own@example.test")
        self.node.call("list.add", address=STAFF, members=[CAROL, BOB], owner=CAROL, members_only=True, senders=[CAROL])
        self.posthorn("team", "add", HR)
        self.posthorn("acl", "grant", HR, STAFF, "--group")
        self.posthorn("team", "add", INFO, CAROL)
        self.posthorn("acl", "grant", CAROL, BOB, "--rights", "read")
        self.node.call("senders.put", sender="pest@far.test", opinion="bad", user=CAROL)
        self.submit("private", ALICE, CAROL)
        self.await_subjects(CAROL, "private")

    def state(self) -> Json:
        shown = self.shown(CAROL)
        return {"account": [shown[name] for name in ("id", "role", "mails", "mails_max", "locked")], "addresses": self.addresses(),
                "rights": [self.readers_of(owner) for owner in (HR, INFO, CAROL)], "senders": self.node.call("senders.list")["senders"]}


class UndeleteTest(LifecycleCase):
    def test_the_next_owner_inherits_nothing_and_the_first_one_can_come_back(self) -> None:
        self.start()
        self.give_carol_everything()
        before = self.state()
        self.remove(CAROL)
        self.assertIn(OWN, self.warnings)
        wait_until(lambda: all(map(self.is_rejected, (CAROL, MAIDEN, OWN))), "that its addresses are rejected")
        reserved = f"{before['account'][0]}@removed.posthorn.invalid"
        self.assertEqual([self.logs_in(CAROL), self.logs_in(reserved)], [False, False])
        self.fails("is removed", "user", "unlock", reserved)
        for listing in (("user", "list"), ("user", "list", "--long"), ("role", "list"), ("team", "list")):
            self.assertNotRegex(self.posthorn(*listing), "carol|invalid")

        self.add(CAROL)
        newcomer = self.state()
        self.assertNotEqual(newcomer["account"][0], before["account"][0])
        self.assertEqual(newcomer["account"][1:], ["user", 0, 0, False])
        self.assertNotIn("carol", json.dumps(newcomer["addresses"]))
        self.assertEqual((newcomer["rights"], newcomer["senders"]), ([{BOB}, set(), set()], []))
        self.assertNotEqual(self.deliver("forged", BOB, sender=PAYROLL, login=CAROL), 250)

        self.fails("--replace", "user", "undelete", CAROL)
        self.posthorn("user", "undelete", CAROL, "--replace")
        self.assertEqual(self.state(), before)
        self.assertEqual(self.submit("again", ALICE, MAIDEN), 250)
        self.await_subjects(CAROL, "private", "again")
        self.assertEqual([(row["id"], "expires" in row) for row in self.rows("user", "removed")], [(newcomer["account"][0], False)])

        # A right that came from a group is still the group's.
        self.posthorn("list", "remove", STAFF, CAROL)
        self.assertEqual(self.readers_of(HR), {BOB})

        self.remove(CAROL)
        self.fails("give the id", "user", "undelete", CAROL)
        self.after_removal()

        def is_back() -> bool:
            """After a failover the command may have to be repeated."""
            done = self.node.run("user", "undelete", before["account"][0], "--to", "back@example.test", check=False)
            return done.returncode == 0 or "no removed account" in done.stderr
        wait_until(is_back, "the undelete", PATIENCE)
        self.await_subjects("back@example.test", "private", "again")
        self.assertEqual(self.addresses()[PAYROLL], {"targets": ["back@example.test", BOB]})
        self.assertEqual(self.readers_of(INFO), {"back@example.test"})
        self.posthorn("user", "purge", CAROL, "--yes")
        self.assertEqual(self.rows("user", "removed"), [])

    def after_removal(self) -> None:
        self.node.kill()
        self.node.start()


class UndeleteInClusterTest(UndeleteTest):
    node_count = 3

    def after_removal(self) -> None:
        coordinator = settled_server(self.nodes) or next(node for node in self.nodes if node is not self.node)
        others = self.without(self.nodes, coordinator)
        self.kill(coordinator, others)
        self.node = others[-1]
        wait_until(lambda: self.node.run("user", "removed", check=False).returncode == 0, "a new coordinator", PATIENCE)


class InterruptionTest(LifecycleCase):
    """The coordinator is killed as soon as a command's first effect shows. Nobody repeats the command afterwards."""

    def interrupt(self, has_begun: Callable[[ClusterNode], bool], command: str, **arguments: object) -> None:
        coordinator = settle(self.nodes) if self.node_count > 1 else self.node
        killed = threading.Event()

        def ask() -> None:
            """A partition's leader may still be moving after the previous kill."""
            while not killed.wait(0.01):
                with contextlib.suppress(CommandFailed, OSError, ValueError):
                    coordinator.call(command, **arguments)
                    return

        def shows() -> bool:
            with contextlib.suppress(CommandFailed):
                return any(has_begun(coordinator) for _ in range(500))
            return False
        asker = threading.Thread(target=ask)
        asker.start()
        try:
            wait_until(shows, f"the start of {command}", PATIENCE)
            self.kill(coordinator, self.without(self.nodes, coordinator))
        finally:
            killed.set()
            asker.join()
        coordinator.start()

    def await_completion(self, is_complete: Callable[[], bool]) -> None:
        def holds() -> bool:
            with contextlib.suppress(AssertionError):
                return is_complete()
            return False
        wait_until(holds, "that the coordinator completes it", PATIENCE)

    def test_a_removal_and_an_undelete_complete_by_themselves(self) -> None:
        def is_listed(node: ClusterNode) -> bool:
            return any(row["address"] == CAROL for row in node.call("user.list")["accounts"])
        self.start()
        self.give_carol_everything()
        before = self.state()
        self.interrupt(lambda node: bool(node.call("user.removed")["accounts"]), "user.remove", address=CAROL)
        self.await_completion(lambda: not is_listed(self.node) and "carol" not in json.dumps(self.addresses())
                              and [self.readers_of(HR), self.readers_of(INFO)] == [{BOB}, set()])
        self.interrupt(is_listed, "user.undelete", account=CAROL)
        # Rights that come from a group follow within a minute. Any change of a list brings them at once.
        self.await_completion(lambda: not self.rows("user", "removed") and bool(self.posthorn("list", "add", STAFF, BOB))
                              and self.state() == before)


class InterruptionInClusterTest(InterruptionTest):
    node_count = 3


class RemovalTest(LifecycleCase):
    def test_rights_follow_ids_while_either_side_is_removed(self) -> None:
        self.start()
        self.add(CAROL)
        self.posthorn("team", "add", INFO, BOB, CAROL)
        self.posthorn("alias", "add", OWN, BOB)
        self.posthorn("user", "lock", BOB)
        for address in (INFO, BOB):
            self.remove(address)
        self.remove(CAROL, "--purge")
        self.add(CAROL)
        self.posthorn("alias", "add", OWN, ALICE)
        self.posthorn("user", "undelete", INFO)
        self.assertEqual(self.readers_of(INFO), set())
        self.posthorn("user", "undelete", BOB)
        self.assertIn(OWN, self.warnings)
        self.assertEqual((self.readers_of(INFO), self.addresses(), self.shown(BOB)["locked"]), ({BOB}, {OWN: {"targets": [ALICE]}}, True))
        self.check_a_new_group_is_not_the_former_one()

    def check_a_new_group_is_not_the_former_one(self) -> None:
        leaver, kept = "leaver@example.test", "kept@example.test"
        self.add(leaver)
        self.posthorn("team", "add", HR)
        for address in (STAFF, kept):
            self.posthorn("list", "add", address, CAROL)
        self.posthorn("alias", "add", PAYROLL, CAROL, leaver)
        self.posthorn("acl", "grant", HR, STAFF, "--group")
        self.posthorn("acl", "grant", INFO, PAYROLL, "--group")
        for address in (HR, CAROL, leaver):  # The alias goes with its last target.
            self.remove(address)
        self.posthorn("list", "remove", STAFF)
        self.posthorn("list", "add", STAFF, ALICE)
        self.posthorn("alias", "add", PAYROLL, ALICE)
        self.posthorn("user", "undelete", CAROL)
        self.assertIn(f"{PAYROLL}, {STAFF}", self.warnings)
        self.posthorn("user", "undelete", HR)
        now = self.addresses()
        self.assertEqual([now[STAFF]["members"], now[PAYROLL]["targets"], now[kept]["members"]], [[ALICE], [ALICE], [CAROL]])
        self.assertEqual([self.readers_of(HR), self.readers_of(INFO)], [set(), {BOB}])

    def test_it_expires_or_is_purged_early_unless_it_is_held(self) -> None:
        self.start(volume_size="64MiB", more="[undelete]\nkeep_days = 7")
        self.add(CAROL, MAIDEN)
        self.node.call("hold.add", name=MAIDEN, reason="a case")
        for address in (MAIDEN, BOB):
            self.remove(address)
        self.fails("hold", "user", "purge", MAIDEN, "--yes")

        def removed() -> set[str]:
            return {row["address"] for row in self.rows("user", "removed")}
        self.posthorn("undelete", "purge", "--older-than", "0", "--yes")
        self.remove(CAROL)
        self.assertEqual(removed(), {MAIDEN, CAROL})
        self.edit(self.node, "keep_days = 7", "keep_days = 0")
        self.posthorn("reload")
        wait_until(lambda: removed() == {MAIDEN}, "the expiry", PATIENCE)

    def test_a_domain_administrator_reaches_only_what_it_could_manage_before(self) -> None:
        self.start()
        self.posthorn("domain", "add", "a.test")
        ann, boss, old = "ann@a.test", "boss@a.test", "old@a.test"
        self.add(old)
        self.remove(old)
        self.posthorn("domain", "remove", "a.test")
        self.posthorn("domain", "add", "a.test")
        self.add(ann, boss)
        self.posthorn("role", "set", boss, "admin")
        for address in (ann, boss, BOB):
            self.remove(address)
        api = client_with_role(self, "domain-admin", "--domain", "a.test")
        self.assertEqual([row["address"] for row in api.call("GET", "/removed-accounts")["accounts"]], [ann])
        for row in self.rows("user", "removed"):
            for name in (row["address"], row["id"]) if row["address"] != ann else ():
                api.call("POST", f"/removed-accounts/{name}/undelete", {"to": "mine@a.test"}, status=404)
                api.call("DELETE", f"/removed-accounts/{name}", status=404)
        for address in (boss, old):
            api.call("POST", f"/accounts/{address}/erase", {"removed": True}, status=403)
        api.call("POST", f"/removed-accounts/{ann}/undelete", {"to": CAROL}, status=403)
        api.call("POST", f"/removed-accounts/{ann}/undelete", {})

    def test_it_follows_its_domain_when_the_old_name_goes_to_another(self) -> None:
        self.start(volume_size="64MiB")
        self.posthorn("domain", "add", "a.test")
        for address in ("ann@a.test", "art@a.test"):
            self.add(address)
            self.remove(address)
        self.posthorn("domain", "rename", "a.test", "b.test", "--yes")
        self.posthorn("domain", "remove", "a.test")
        self.posthorn("domain", "add", "a.test")
        self.add("ann@a.test")
        api = client_with_role(self, "domain-admin", "--domain", "b.test")
        self.assertEqual({row["address"] for row in api.call("GET", "/removed-accounts")["accounts"]}, {"ann@b.test", "art@b.test"})
        self.posthorn("compliance", "search", "--account", "ann@b.test")
        self.assertEqual(api.call("POST", "/removed-accounts/ann@b.test/undelete", {})["address"], "ann@b.test")
        self.posthorn("user", "erase", "art@b.test", "--removed", "--yes")
        self.assertEqual(self.rows("user", "removed"), [])

    def test_an_address_that_leads_to_others_gets_no_account(self) -> None:
        self.start(more='[migration]\nserver = "imaps://localhost:1"')
        self.add(MAIDEN)
        self.posthorn("user", "rename", MAIDEN, CAROL)
        self.posthorn("alias", "add", INFO, BOB)
        self.posthorn("list", "add", STAFF, BOB)
        api = client_with_role(self, "admin")
        scim = ApiClient(self, api.token, "/scim/v2")
        for address, why in ((MAIDEN, "former address"), (INFO, "is an alias"), (STAFF, "mailing list")):
            self.fails(why, "user", "add", address, "--no-password")
            self.fails(why, "user", "import", "-", stdin=f"{address}:*\n")
            self.fails(why, "team", "add", address)
            self.fails(why, "migrate", "add", address)
            api.call("POST", "/accounts", {"address": address, "no_password": True}, status=400)
            scim.call("POST", "/Users", {"userName": address}, status=409)

        # Aliases that were prepared for an account keep working, and are named.
        self.posthorn("alias", "add", OWN, OWN, BOB)
        self.posthorn("alias", "add", PAYROLL, OWN, HR)
        self.assertIn(PAYROLL, api.call("POST", "/accounts", {"address": OWN, "no_password": True})["warnings"][0])
        self.posthorn("user", "import", "-", stdin=f"{HR}:{CHEAP_HASH}\n")
        self.assertIn(PAYROLL, self.warnings)
        self.submit("prepared", ALICE, PAYROLL)
        self.await_subjects(HR, "prepared")

    def test_the_last_administrator_and_an_archive_go_only_by_command(self) -> None:
        self.start()
        self.add(CAROL)
        api = client_with_role(self, "admin")
        for address in (ALICE, BOB):
            self.posthorn("role", "set", address, "admin")
        api.call("POST", f"/accounts/{BOB}/lock")
        for method, route, arguments in (("POST", f"/accounts/{ALICE}/lock", {}), ("PUT", f"/accounts/{ALICE}/role", {"role": "helpdesk"}),
                                         ("DELETE", f"/accounts/{ALICE}", {}), ("POST", f"/accounts/{ALICE}/erase", {}),
                                         ("POST", "/teams", {"address": ALICE, "convert": True})):
            self.assertIn("last administrator", api.call(method, route, arguments, status=400)["detail"])
        self.assertTrue(self.logs_in(ALICE))
        self.posthorn("user", "lock", ALICE)
        self.assertIn("last administrator", self.warnings)

        self.posthorn("domain", "set", "example.test", "--archive", CAROL)
        self.posthorn("user", "rename", CAROL, OWN)
        self.assertEqual(api.call("GET", "/domains/example.test")["archive"], OWN)
        self.assertIn("archive", api.call("DELETE", f"/accounts/{OWN}", status=400)["detail"])
        self.remove(OWN)
        self.assertIn("is the archive of example.test", self.warnings)

    def test_a_new_password_stops_a_waiting_migration_aloud(self) -> None:
        self.start(more='[migration]\nserver = "imaps://localhost:1"')
        self.posthorn("migrate", "add", CAROL, "--login", "carol.there")
        self.posthorn("user", "passwd", CAROL, "--password-stdin", stdin="a password for now\n")
        self.assertIn("--restart", self.warnings)
        self.posthorn("migrate", "add", CAROL)
        self.assertEqual([row["state"] for row in self.rows("migrate", "status")], ["failed"])
        self.assertIn(f"migration of {CAROL}", complete_status(self.node, "status", check=False))
        self.posthorn("migrate", "add", CAROL, "--restart")
        self.assertEqual([(row["state"], row["login"]) for row in self.rows("migrate", "status")], [("waiting", "carol.there")])
        self.assertEqual(self.shown(CAROL)["password"], "none")

    def test_an_erasure_takes_the_person_out_of_the_audit_log(self) -> None:
        self.start(volume_size="64MiB")
        private = ["Quirinus", "qhome@far.test", "qpest@far.test"]
        self.posthorn("user", "add", MAIDEN.upper(), "--no-password", "--name", private[0])
        self.posthorn("user", "rename", MAIDEN, CAROL)
        self.node.call("rules.set", address=CAROL, forward={"to": [private[1]]})
        self.node.call("senders.put", sender=private[2], opinion="bad", user=CAROL)
        self.posthorn("acl", "grant", CAROL, BOB)
        self.remove(CAROL)
        self.posthorn("user", "add", CAROL, "--no-password", "--name", "Next Owner")
        self.posthorn("user", "erase", CAROL, "--yes", "--removed")
        log = json.dumps(self.rows("audit"))
        self.assertEqual([text for text in (*private, "Next Owner", "senders.put", f"{CAROL} {BOB}") if text in log],
                         ["Next Owner", "senders.put", f"{CAROL} {BOB}"])
        self.assertEqual(self.files_with(private) + self.rows("user", "removed"), [])

    def test_a_new_account_cannot_import_the_uidvalidity_of_the_removed_one(self) -> None:
        self.start()
        for is_kept in (True, False, False):
            self.assertEqual(self.node.call("mailbox.prepare", address=BOB, mailbox="Old", uid_validity=1000)["uids_kept"], is_kept)
            self.remove(BOB)
            self.posthorn("user", "purge", BOB, "--yes")
            self.add(BOB)

    def test_a_new_account_can_import_an_export_of_the_removed_one(self) -> None:
        self.start()
        self.submit("kept", ALICE, BOB)
        self.await_subjects(BOB, "kept")
        uids, export = list(self.mails(BOB)), os.path.join(self.folder, "export")
        self.posthorn("export", "maildir", BOB, export)
        self.remove(BOB)
        self.add(BOB)
        self.posthorn("import", "maildir", BOB, export)
        self.assertEqual(list(self.mails(BOB)), uids)


class RestoreTest(LifecycleCase):
    def test_a_restore_follows_the_id_and_revives_no_access(self) -> None:
        self.start()
        self.give_carol_everything()
        secret = self.node.call("second_factor.begin_totp", address=CAROL)["secret"]
        self.node.call("second_factor.confirm_totp", address=CAROL, code=totp(secret))
        self.node.call("second_factor.set", address=CAROL, app_passwords_only=True)
        phone = self.posthorn("app-password", "add", CAROL, "phone").strip()
        token = self.posthorn("token", "add", "script", "user", "--account", CAROL).strip()
        self.node.call("rules.set", address=CAROL, forward={"to": ["home@far.test"]})
        backup = os.path.join(self.folder, "backup")
        self.posthorn("backup", backup)
        self.posthorn("app-password", "revoke", CAROL, "phone")
        before = self.state()
        restore = ("restore", backup, "--account", CAROL)

        self.remove(CAROL)
        self.assertIn("undeleted", self.posthorn(*restore))
        self.assertEqual(self.state(), before)

        self.remove(CAROL)
        self.posthorn("user", "add", CAROL, "--no-password")
        self.assertIn("user undelete", self.fails("--force", *restore))
        self.assertEqual(self.shown(CAROL)["mails"], 0)
        self.remove(CAROL, "--purge")
        self.posthorn("user", "purge", CAROL, "--yes")

        self.assertIn("created the account", self.posthorn(*restore))
        for lost in ("its app passwords", "its tokens"):
            self.assertIn(lost, self.warnings)
        self.assertEqual(self.state() | {"account": []}, before | {"account": []})
        factor = self.node.call("second_factor.show", address=CAROL)
        self.assertEqual((factor["totp"], factor["app_passwords_only"]), (True, True))
        self.assertEqual([self.logs_in(CAROL, password) for password in (PASSWORD, phone)], [False, False])
        self.assertEqual(self.rows("token", "list", "--account", CAROL), [])
        ApiClient(self, token).call("GET", "/me", status=401)

        # The site goes back to before this account was created. Its id is not given again.
        given = {before["account"][0], self.shown(CAROL)["id"]}
        self.add("zoe@example.test")  # Its partition is empty in the backup.
        undone = self.shown("zoe@example.test")["id"]
        self.node.stop()
        self.assertRegex(self.posthorn("restore", "--allow-newer-mail", backup), "rights on folders.*repeat every later revocation")
        self.node.start()
        self.add("zoe@example.test")
        self.assertGreater(self.shown("zoe@example.test")["id"], undone)
        self.remove(CAROL, "--purge")
        for _ in range(2):
            self.add(CAROL)
            self.assertGreater(self.shown(CAROL)["id"], max(given))
            self.remove(CAROL, "--purge")
        self.check_a_second_restore_gives_no_scim_id_again(backup)

    def check_a_second_restore_gives_no_scim_id_again(self, backup: str) -> None:
        scim = client_with_role(self, "admin", prefix="/scim/v2")
        (undone,) = scim.call("GET", "/Users", {"filter": 'userName eq "zoe@example.test"'})["Resources"]
        self.assertEqual(scim.call("GET", f"/Users/{undone['id']}")["userName"], "zoe@example.test")
        self.node.stop()
        self.posthorn("restore", "--allow-newer-mail", backup)
        self.node.start()
        scim = client_with_role(self, "admin", prefix="/scim/v2")
        self.assertNotEqual(scim.call("POST", "/Users", {"userName": "zoe@example.test"}, 201)["id"], undone["id"])
        scim.call("GET", f"/Users/{undone['id']}", status=404)


if __name__ == "__main__":
    run_cluster_tests()
