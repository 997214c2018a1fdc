"""The operator's side of a migration by a master user: dry run, rounds, reports, warnings, and what each role may."""

import json
import os
import sys
import tempfile
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.authority import Authority
from fixtures.cluster_case import run_cluster_tests
from fixtures.monitoring import complete_status
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.posthorn_node import wait_until
from fixtures.providers.hosted_imap import HostedImap

DAVE, ERIN, OTTO = "dave@example.test", "erin@example.test", "otto@b.test"
UNREADABLE = {("BODY", "Work", 2): "NO unreadable"}


def start_old_server(case: OrganisationCase) -> tuple[HostedImap, str, str]:
    """Every account has five messages there. Also returns the table [migration], and the keys of its master user."""
    authority = Authority(case.enterContext(tempfile.TemporaryDirectory()))
    old = case.enterContext(HostedImap(authority.issue("localhost"), {"INBOX": [1, 2, 3], "Work": [1, 2], "Calendar": [1]}, {}))
    password = case.file("master.secret", "master secret\n")
    os.chmod(password, 0o600)
    return (old, f'[migration]\nserver = "imaps://localhost:{old.port}"\nca_file = "{authority.file}"\nexclude = ["Calendar"]\n',
            f'master_user = "master"\nmaster_separator = "*"\nmaster_password_file = "{password}"\n')


class MigrateCase(OrganisationCase):
    def migrate(self, code: int, *words: str) -> str:
        """Its output, with single spaces."""
        done = self.node.run("migrate", *words, check=False)
        self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        return " ".join((done.stdout + done.stderr).split())

    def migrations(self) -> dict[str, Json]:
        return {row["address"]: row for row in self.node.call("migrate.status")["accounts"]}

    def await_metric(self, series: str, value: int) -> None:
        wait_until(lambda: self.metric(self.node, series) == value, f"{series} {value}")


class InClusterTest(MigrateCase):
    node_count = 3

    def test_from_the_dry_run_to_the_final_report(self) -> None:
        self.old, table, master = start_old_server(self)
        self.start(more=table + master, volume_size="128MiB")
        for step in (self.make_a_dry_run, self.copy_with_a_message_left_out, self.look_as_each_role, self.finish_and_resume):
            step()

    def make_a_dry_run(self) -> None:
        self.assertIn("no account", self.migrate(1, "add", CAROL, "--dry-run"))
        self.posthorn("user", "quota", BOB, "--mails", "4")
        said = self.migrate(1, "add", "--all", "--dry-run")
        self.assertIn("the account needs 5 of 4 mails", said)
        self.assertIn("Calendar skipped: excluded", said)
        self.assertRegex(said, rf"{ALICE} checked \d+ B 5 5 fits {BOB} checked \d+ B 5 5 too large for its quota disk: .* room for")
        self.assertEqual({address: row["fits"] for address, row in self.migrations().items()}, {ALICE: True, BOB: False})
        self.posthorn("user", "quota", BOB, "--mails", "none")
        self.assertIn("need attention: 0 of 2", self.migrate(0, "report", "--domain", "example.test"))
        self.assertEqual((self.old.downloads, self.subjects_of(BOB)), ([], []))
        self.await_metric('posthorn_migrations{state="checked"}', 2)
        self.await_metric("posthorn_migration_missing_mails", 10)

    def copy_with_a_message_left_out(self) -> None:
        self.old.faults = UNREADABLE
        said = self.migrate(1, "run", BOB, "--wait")
        self.assertRegex(said, r"Work Work \d+ B 2 1 1 1 .* Work 2 2020-02-0\d \d+ B ann@far.test Work 2 .*unreadable")
        self.assertIn(f"{BOB}: 1 left out; 4 of 5 mails", said)
        self.assertEqual(self.migrations()[ALICE]["state"], "checked")
        self.await_metric("posthorn_migrations_stuck", 1)
        self.assertIn(f"{BOB} is stuck", " ".join(complete_status(self.node, "status", check=False).split()))

    def look_as_each_role(self) -> None:
        helpdesk, domain_admin = (client_with_role(self, role, "--domain", "example.test") for role in ("helpdesk", "domain-admin"))
        for client, subject in ((helpdesk, None), (domain_admin, "Work 2")):
            report = client.call("GET", f"/migrations/{BOB}")
            [mail] = (mail for folder in report["folders"] for mail in folder["left_out_mails"])
            self.assertEqual((mail["uid"], mail.get("subject"), "ann@far.test" in json.dumps(report)), (2, subject, bool(subject)))
        self.assertEqual(helpdesk.send("GET", f"/migrations/{BOB}", {"viewer": ["admin"]}).body.get("folders"),
                         helpdesk.call("GET", f"/migrations/{BOB}")["folders"])
        self.assertEqual(helpdesk.call("GET", "/migration-summary")["states"], {"checked": 1, "following": 1})
        self.posthorn("role", "set", ALICE, "admin")
        self.assertEqual([row["address"] for row in domain_admin.call("GET", "/migrations")["accounts"]], [BOB])
        domain_admin.call("GET", f"/migrations/{ALICE}", status=403)
        # It would get Alice's old mail into an account whose password it can set.
        domain_admin.call("POST", "/migrations", {"address": CAROL, "login": ALICE}, 403)
        self.assertEqual(domain_admin.call("POST", f"/migrations/{BOB}/run")["state"], "fetching")

    def finish_and_resume(self) -> None:
        self.assertIn("need attention: 2 of 2", self.migrate(1, "finish", "--all", "--wait"))
        self.await_metric("posthorn_migrations_stuck", 0)
        reports = map(json.loads, self.node.run("migrate", "report", "--all", "--json", check=False).stdout.splitlines())
        self.assertEqual([(report["outcome"], report["migration"]["state"]) for report in reports], [("left_out", "done")] * 2)
        self.old.faults = {}
        self.assertIn(f"{BOB}: complete; 5 of 5 mails", self.migrate(0, "run", BOB, "--wait"))
        self.assertEqual(sorted(self.subjects_of(BOB, "Work")), ["Work 1", "Work 2"])


class AloneTest(MigrateCase):
    def test_from_first_logins_to_a_master_user(self) -> None:
        self.old, table, master = start_old_server(self)
        self.start(more=table, volume_size="128MiB")
        self.refuse_what_needs_a_site_login()
        self.edit(self.node, table, table + master)
        self.posthorn("reload")
        for step in (self.trust_no_unproven_login, self.keep_a_team_moving, self.stop_waiting_at_a_refused_login,
                     self.report_nothing_of_a_removed_migration, self.keep_a_deleted_folder_away,
                     self.copy_nothing_of_a_corrected_login, self.copy_nothing_twice_after_a_restore,
                     self.give_a_later_owner_nothing, self.find_the_volume_too_small):
            step()
        self.edit(self.node, master, master + 'login = "local_part"\n')
        self.posthorn("reload")
        self.ask_whose_local_part_it_is()

    def refuse_what_needs_a_site_login(self) -> None:
        self.assertIn("set migration.master_user", self.migrate(1, "add", BOB, "--dry-run"))
        for words in (("add",), ("add", BOB, "--all"), ("run", "--domain", ""), ("finish", ""), ("add", "--all", "--login", "x")):
            self.assertNotEqual(self.node.run("migrate", *words, check=False).returncode, 0, words)
        self.assertEqual(self.migrations(), {})
        self.domain_admin = client_with_role(self, "domain-admin", "--domain", "example.test")
        self.domain_admin.call("POST", "/migrations", {"address": CAROL, "login": OTTO})
        self.assertIn("is left waiting", self.migrate(1, "finish", "--all"))
        self.migrate(0, "finish", CAROL)
        self.assertIn("not finished; 0 of 0 mails", self.migrate(1, "report", CAROL))

    def trust_no_unproven_login(self) -> None:
        self.domain_admin.call("POST", f"/migrations/{CAROL}/run", status=400)
        self.assertIn(f"listed with the login {OTTO}", self.migrate(1, "add", CAROL))
        self.assertEqual(self.old.logins, 0)
        self.migrate(0, "add", CAROL, "--login", "carol", "--wait")
        self.assertIn("has begun to move in from the login carol", self.migrate(1, "add", CAROL, "--login", OTTO))

    def keep_a_team_moving(self) -> None:
        self.posthorn("team", "add", CAROL, BOB, "--convert")
        self.migrate(0, "run", CAROL, "--wait")
        self.assertFalse(self.logs_in(CAROL, "any password"))

    def stop_waiting_at_a_refused_login(self) -> None:
        self.old.password = "another secret"
        self.assertIn("Invalid credentials", self.migrate(1, "add", "--file", self.file("list", f"{DAVE} dave\n"), "--wait"))
        self.old.password = None
        self.migrate(0, "run", DAVE, "--wait")

    def report_nothing_of_a_removed_migration(self) -> None:
        self.migrate(0, "remove", DAVE)
        self.old.folders["Work"].remove(1)
        self.assertIn("complete; 4 of 4 mails", self.migrate(0, "add", DAVE, "--wait"))

    def keep_a_deleted_folder_away(self) -> None:
        """But for the messages that have never been here: one is left out, and one hidden."""
        self.old.folders["Work"][:] = [2, 3]
        self.old.faults = UNREADABLE
        self.assertIn("1 left out", self.migrate(1, "add", ALICE, "--wait"))
        with self.imap(ALICE) as client:
            self.assertEqual(client.delete("Work")[0], "OK")
        self.assertIn("1 left out", self.migrate(1, "run", ALICE, "--wait"))
        self.old.faults = {}
        self.old.folders["Work"].insert(0, 1)
        self.migrate(0, "run", ALICE, "--wait")
        self.assertEqual(self.subjects_of(ALICE, "Work"), ["Work 1", "Work 2"])
        # Nothing was deleted of another login's folder, although its name and UIDVALIDITY are the same.
        self.migrate(0, "remove", ALICE)
        self.migrate(0, "add", ALICE, "--login", "alicia", "--wait")
        self.assertEqual(sorted(self.subjects_of(ALICE, "Work")), ["Work 1", "Work 2", "Work 3"])

    def copy_nothing_of_a_corrected_login(self) -> None:
        is_logging_in, is_corrected = threading.Event(), threading.Event()

        def hold_the_login() -> None:
            is_logging_in.set()
            is_corrected.wait(60)
        self.add(ERIN)
        self.old.folders["Work"].remove(2)  # It shows again after the restore.
        self.old.downloads = []
        self.old.faults = {("LOGIN", self.old.logins + 1): hold_the_login}
        self.migrate(0, "add", ERIN, "--login", "otto")
        self.assertTrue(is_logging_in.wait(60))
        self.migrate(0, "remove", ERIN)
        self.migrate(0, "add", ERIN, "--login", "erin")
        is_corrected.set()
        wait_until(lambda: self.migrations()[ERIN]["state"] == "following", "the round")
        self.migrate(0, "run", ERIN, "--wait")
        self.assertEqual((len(self.subjects_of(ERIN)), len(self.old.downloads)), (3, 5))  # Two logins would download twice.

    def copy_nothing_twice_after_a_restore(self) -> None:
        backup = os.path.join(self.folder, "backup")
        with self.imap(ERIN) as client:
            self.assertEqual(client.rename("Work", "Job")[0], "OK")
        self.posthorn("backup", backup)
        self.old.folders["Work"][:] = [1, 2, 3, 4]
        self.posthorn("user", "remove", ERIN, "--purge", "--yes")
        self.assertNotRegex(self.posthorn("restore", backup, "--account", ERIN), r"\b1 [a-z ]+s\b")
        self.assertRegex(self.migrate(0, "finish", "--all", "--wait"), f"no migration: .*{ERIN}")
        self.migrate(0, "add", ERIN, "--login", "erin")
        self.assertIn("complete; 7 of 7 mails", self.migrate(0, "finish", ERIN, "--wait"))
        self.assertEqual((len(self.subjects_of(ERIN)), sorted(self.subjects_of(ERIN, "Job"))), (3, [f"Work {uid}" for uid in (1, 2, 3, 4)]))
        # What a restore has not brought back is still to be copied, and the rest is not.
        self.posthorn("user", "remove", ERIN, "--purge", "--yes")
        self.posthorn("restore", backup, "--account", ERIN, "--mailbox", "INBOX")
        self.assertIn("4 of 7 mails", self.migrate(0, "add", ERIN, "--login", "erin", "--dry-run"))
        self.migrate(0, "remove", ERIN)
        self.migrate(0, "add", ERIN, "--login", "erin", "--wait")
        self.assertEqual((len(self.subjects_of(ERIN)), len(self.subjects_of(ERIN, "Work"))), (3, 4))

    def give_a_later_owner_nothing(self) -> None:
        heirs = [f"{name}@d.test" for name in ("erased", "lent", "moved", "purged", "removed", "renamed", "team", "nick", "pet")]
        erased, lent, moved, purged, removed, renamed, team, leavers_alias, removed_alias = heirs
        self.posthorn("domain", "add", "c.test")
        self.add("moved@c.test")
        self.posthorn("user", "remove", "moved@c.test", "--yes")
        self.posthorn("domain", "rename", "c.test", "d.test", "--yes")
        self.add(erased, purged, removed, renamed)
        self.posthorn("team", "add", team)
        for words in (("alias", "add", leavers_alias, purged), ("alias", "add", removed_alias, BOB), ("alias", "remove", removed_alias),
                      ("user", "erase", erased, "--yes"), ("user", "remove", purged, "--purge", "--yes"),
                      ("user", "remove", removed, "--yes"), ("user", "remove", team, "--yes"),
                      ("user", "rename", renamed, "robert@d.test"), ("alias", "remove", renamed),
                      ("migrate", "add", "robert@d.test", "--login", lent.upper())):
            self.posthorn(*words)
        self.assertIn("--login", self.migrate(1, "add", removed))
        self.add(*heirs)
        for words in (("--domain", "d.test", "--dry-run"), ("--file", self.file("heirs", "\n".join(heirs)))):
            said = self.migrate(1, "add", *words)
            for heir in heirs:
                self.assertIn(f"the login {heir} ", said)
        client_with_role(self, "admin").call("POST", "/migrations", {"address": moved}, 409)
        self.assertEqual(set(heirs) & set(self.migrations()), set())
        self.assertIn("complete; 7 of 7 mails", self.migrate(0, "add", removed, "--login", removed, "--wait"))

    def ask_whose_local_part_it_is(self) -> None:
        self.posthorn("domain", "add", "b.test")
        self.add("gone@d.test")
        self.posthorn("user", "remove", "gone@d.test", "--yes")
        self.assertIn("an earlier owner of gone@d.test", self.migrate(1, "add", "gone@b.test"))
        self.assertIn(f"could also be that of {BOB}", self.migrate(1, "add", "bob@b.test"))
        self.assertIn("its login at the old server is otto", self.migrate(0, "add", OTTO))

    def find_the_volume_too_small(self) -> None:
        self.assertGreater(room := self.node.call("migrate.room")["room_bytes"], 0)
        self.old.claimed_size = min(room, (1 << 32) - 1)
        self.old.folders["INBOX"] = list(range(1, 3 + room // self.old.claimed_size))
        self.assertIn("too large for the volume", self.migrate(1, "add", BOB, "--dry-run"))


if __name__ == "__main__":
    run_cluster_tests()
