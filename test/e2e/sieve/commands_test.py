"""`posthorn sieve`, and scripts in imports, exports and backups."""

import json
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.run_tests import run_tests
from fixtures.sieve_node import ALICE, BOB, REQUIRE, SieveCase, mail_text

RULE = 'require "fileinto";\nif header :contains "subject" "„Grüße“" { fileinto "Work.2026"; }\n'


class Commands(SieveCase):
    def setUp(self):
        self.start()

    def scripts(self, account=ALICE):
        """Whether it is active, by name."""
        rows = map(json.loads, self.node.run("sieve", "list", account, "--json").stdout.splitlines())
        return {row["name"]: row["active"] for row in rows}

    def assert_fails(self, why, *command, stdin=None):
        done = self.node.run(*command, stdin=stdin, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(why, done.stderr)
        return done

    def test_scripts_are_stored_activated_and_removed(self):
        self.node.run("sieve", "put", ALICE, "Büro", self.write("utf16.sieve", RULE.replace("\n", "\r\n").encode("utf-16")))
        self.assert_fails("no script is active", "sieve", "get", ALICE)
        self.node.run("sieve", "activate", ALICE, "Büro")
        self.assertEqual((self.node.run("sieve", "get", ALICE).stdout, self.scripts()), (RULE, {"Büro": True}))
        self.assert_fails("deactivate it first", "sieve", "remove", ALICE, "Büro")
        self.assert_fails('there is no script "other"', "sieve", "activate", ALICE, "other")
        self.assert_fails("without /", "sieve", "put", ALICE, "../a", "-", stdin="keep;")
        self.assert_fails("line 2: expected", "sieve", "put", ALICE, "Büro", "-", stdin="keep;\nkeep")
        self.node.run("sieve", "activate", ALICE, "--none")
        self.node.run("sieve", "remove", ALICE, "Büro")
        self.assertEqual(self.scripts(), {})

    def test_check_needs_no_node(self):
        self.node.stop()
        self.assertIn("valid", self.node.run("sieve", "check", self.write("good", RULE)).stdout)
        self.assertIn("valid", self.node.run("sieve", "check", self.write("windows", RULE.encode("cp1252"))).stdout)
        self.assert_fails("at most 128000 bytes", "sieve", "check", self.write("large", "keep;\n" * 100_000))

    def test_try_shows_the_actions_and_changes_nothing(self):
        self.put('# rule:[Away]\nif envelope :domain "from" "outside.test" { vacation "away"; fileinto :create "New"; }')
        mail = self.write("mail.eml", mail_text("saved").replace("\r\n", "\n"))
        shown = self.node.run("sieve", "try", ALICE, mail).stdout
        self.assertRegex(shown, r'vacation +main:3 +Away\nfileinto "New" +main:3 +Away +creates the folder\n')
        self.assertRegex(self.node.run("sieve", "try", ALICE, mail, "--from", "<>").stdout, r"keep +\(implicit\) +in INBOX")
        other = self.write("other.sieve", REQUIRE + 'include "main"; reject "no";')
        self.assert_fails("the script fails: reject cannot be combined", "sieve", "try", ALICE, mail, "--script", other)
        with self.imap() as client:
            self.assertEqual((client.select("New")[0], self.queued(), self.remote.mails), ("NO", [], []))

    def make_dovecot_home(self):
        for folder in ("", ".Work.2026/"):
            for part in ("cur", "new", "tmp"):
                os.makedirs(os.path.join(self.node.folder, f"home/Maildir/{folder}{part}"))
        self.write("home/Maildir/cur/1.a.host:2,S", mail_text("old"))
        self.write("home/sieve/roundcube.sieve", RULE)
        self.write("home/sieve/latin.sieve", "# Grüße\nkeep;\n".encode("latin-1"))
        home = pathlib.Path(self.node.folder, "home")
        (home / ".dovecot.sieve").symlink_to("sieve/roundcube.sieve")
        return home

    def test_dovecots_scripts_come_with_the_mail_and_leave_with_it(self):
        maildir = self.make_dovecot_home() / "Maildir"
        self.node.run("import", "maildir", ALICE, maildir, "--dry-run")
        self.assertEqual(self.scripts(), {})
        self.assertIn("and 2 Sieve scripts", self.node.run("import", "maildir", ALICE, maildir).stdout)
        self.send("new", text=mail_text("=?utf-8?q?=E2=80=9EGr=C3=BC=C3=9Fe=E2=80=9C?="))
        self.settle()
        self.assertEqual(self.subjects("Work/2026"), ["„Grüße“"])
        self.put("keep;", name="roundcube")
        self.assertIn("differs here", self.node.run("import", "maildir", ALICE, maildir).stderr)
        exported = os.path.join(self.node.folder, "export")
        for _ in range(2):
            self.node.run("export", "maildir", ALICE, exported)
        self.node.run("import", "maildir", BOB, exported)
        self.assertEqual(self.scripts(BOB), {"latin": False, "roundcube": True})
        self.assertEqual(self.node.run("sieve", "get", BOB).stdout, REQUIRE + "keep;")

    def test_an_import_names_what_it_cannot_take_and_follows_no_link(self):
        home = self.make_dovecot_home()
        self.write("home/sieve/edit.sieve", 'require "virustest";')
        (home / "sieve/foreign.sieve").symlink_to(self.write("foreign", "discard;"))
        done = self.assert_fails('edit was not imported: line 1: the extension "virustest"', "import", "maildir", ALICE, home / "Maildir")
        self.assertIn("foreign.sieve", done.stderr)
        self.assertEqual(self.scripts(), {"latin": False, "roundcube": True})

    def test_a_backup_has_the_scripts_and_whom_vacation_has_answered(self):
        self.put('fileinto :create "Filed"; vacation "away";')
        self.send("before")
        self.settle()
        backups = os.path.join(self.node.folder, "backups")
        self.node.run("backup", backups)
        self.node.run("user", "remove", ALICE, "--yes", "--purge")
        self.node.run("restore", backups, "--account", ALICE)
        self.send("after")
        self.settle()
        self.assertEqual((self.subjects("Filed"), len(self.remote.mails)), (["after", "before"], 1))


if __name__ == "__main__":
    run_tests()
