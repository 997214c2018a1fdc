"""The files of other mail servers are imported as those write them, and what comes with them works afterwards."""

import base64
import json
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, OrganisationCase
from fixtures.posthorn_node import wait_until

from cluster_nodes import CHEAP_HASH

CORPUS = pathlib.Path(__file__).resolve().parents[2] / "corpus/account_file"
OLD_PASSWORD = "Grüße"  # Of all hashes in the corpus but DES, which has "old one".


class ExportsTest(OrganisationCase):
    def test_a_site_moves_in(self) -> None:
        self.start()
        for step in (self.microsoft, self.mailu, self.mailbox_tables, self.passwd_files, self.aliases, self.wrong_files,
                     self.scripts_in_home, self.alias_of_a_team):
            with self.subTest(step.__name__):
                step()

    def accounts(self, text: str) -> dict[str, tuple[bool, int]]:
        """Whether each is locked, and its quota."""
        return {row["address"].split("@")[0]: (row["locked"], row["bytes_max"]) for row in self.rows("user", "list", text)}

    def targets(self, alias: str) -> list[str]:
        return [target.removesuffix("@example.test") for target in self.rows("alias", "show", f"{alias}@example.test")[0]["targets"]]

    def import_sample(self, name: str, *options: str) -> str:
        return self.posthorn("user", "import", str(CORPUS / name), *options)

    def microsoft(self) -> None:
        self.assertIn("aliases that would be created: 2", self.import_sample("microsoft", "--dry-run"))
        self.assertNotIn("warning", self.warnings)
        self.assertEqual(self.accounts("ms-"), {})
        self.assertEqual(self.import_sample("microsoft"), "accounts created: 3\naliases created: 2\n")
        for note in ("ignored: City", "guests are left out: g_x.test#EXT#@", "accounts at onmicrosoft.com are left out: admin@",
                     "user principal name: ms-ann@"):
            self.assertIn(note, self.warnings)
        self.assertEqual(self.accounts("ms-"), {"ms-ann": (False, 0), "ms-gone": (True, 0), "ms-plain": (False, 0)})
        self.assertEqual(self.targets("ms-a+b"), ["ms-ann"])
        self.posthorn("alias", "add", "ms-lee@example.test", BOB, "--replace")
        self.assertEqual(self.rows("user", "import", str(CORPUS / "microsoft"))[0]["aliases"], {"created": 0, "existing": 2})
        self.assertEqual(self.targets("ms-lee"), ["bob"])

    def mailu(self) -> None:
        api = client_with_role(self, "admin")
        yaml, as_json = (api.call("POST", "/account-files", {"base64": base64.b64encode((CORPUS / name).read_bytes()).decode()})
                         for name in ("mailu_yaml", "mailu_json"))
        for part in ("accounts", "notes", "ignored_columns", "errors"):
            self.assertEqual(yaml[part], as_json[part])
        self.import_sample("mailu_yaml")
        self.assertRegex(self.warnings, r"(?s)ignored: domain, .*user\.tokens.*patterns: mu-shop-%@example.test")
        self.assertEqual(self.accounts("mu-"), {"mu-new": (False, 5_000_000_000), "mu-old": (False, 0), "mu-off": (True, 0)})
        self.assertEqual(self.rows("user", "show", "mu-new@example.test")[0]["name"], "Zoë 🌻")
        self.assertFalse(self.logs_in("mu-new@example.test", yaml["accounts"][0]["password_hash"]))
        for name, is_open in (("new", True), ("old", True), ("new", True), ("off", False)):
            self.assertEqual(self.logs_in(f"mu-{name}@example.test", OLD_PASSWORD), is_open, name)
        self.assertEqual([self.targets(alias) for alias in ("mu-old", "mu-all", "")],
                         [["bob", "mu-old"], ["mu-new", "mu-old"], ["mu-new"]])
        self.posthorn("alias", "remove", "@example.test")

    def mailbox_tables(self) -> None:
        self.import_sample("postfixadmin")
        self.assertEqual(self.accounts("pa-"), {"pa-on": (False, 500 << 20), "pa-off": (True, 0)})
        self.import_sample("mailcow")
        self.assertIn("calendar resources are left out: mc-room@", self.warnings)
        self.assertEqual(self.accounts("mc-"), {"mc-on": (False, 3 << 30), "mc-nologin": (True, 0)})
        self.assertTrue(self.logs_in("mc-on@example.test", OLD_PASSWORD))
        self.fails("does not tell its scheme", "user", "import", "-", stdin="username,password,active\nx@example.test,ab0123456789X,1\n")

    def passwd_files(self) -> None:
        self.import_sample("docker_mailserver")
        self.assertEqual(self.accounts("dms-"), {"dms-one": (False, 0), "dms-two": (False, 1 << 30)})
        self.assertTrue(self.logs_in("dms-two@example.test", OLD_PASSWORD))
        self.import_sample("dovecot")
        self.assertRegex(self.warnings, r"(?s)ignored: userdb_mail.*allow_nets arrive locked.*: dc-des@")
        self.assertEqual(self.accounts("dc-"), {"dc-des": (True, 0), "dc-fail": (True, 0)})
        self.posthorn("user", "unlock", "dc-des@example.test")
        self.assertTrue(self.logs_in("dc-des@example.test", "old one"))

    def aliases(self) -> None:
        many = ", ".join(f"somebody-with-a-long-name-{n:04}@elsewhere.test" for n in range(1000))
        path = self.file("virtual", f"example.test anything\nfirst last\nmany {many}\nmore {many}\nlast bob, nobody\n"
                                    "ping pong\npong ping\n")
        self.fails("has no domain", "alias", "import", path)
        for options in (["--dry-run"], []):
            self.assertIn("created: 6", self.posthorn("alias", "import", path, "--domain", "example.test", *options))
            self.assertRegex(self.warnings, r"\Awarning: ping@example.test: .*leads back.*\nwarning: pong@.*\n"
                                            r"warning: there is no account nobody@example.test\n\Z")
        self.assertEqual(len(self.targets("many")), 1000)
        self.fails("line 2 begins with white space", "alias", "import", "-", stdin=f"a@example.test {BOB}\n b@example.test {BOB}\n")

    def wrong_files(self) -> None:
        path = self.file("wrong", "1,2,3\n" * 20_000)
        os.truncate(path, 500 << 20)  # Zeros, which would be the error if they were read.
        self.fails("the first line must name the columns", "user", "import", path)
        os.truncate(path, 3 << 30)
        for command in (("user", "import"), ("user", "check-passwords"), ("alias", "import"), ("migrate", "add", "--file")):
            self.fails("has more than 512 MiB", *command, path)
            self.fails("not a text file", *command, "/dev/zero")
        self.fails("more than 100000 lines have errors", "user", "import", "-", stdin="address\n" + "x\n" * 100_001)
        self.fails("did not find expected", "user", "import", "-", stdin=json.dumps({"user": [{"email": "cut@example.test"}]})[:-2])

    def scripts_in_home(self) -> None:
        maildir = pathlib.Path(self.folder, "maildir")
        for name in ("cur", "new", "tmp", "home/sieve"):
            (maildir / name).mkdir(parents=True)
        (maildir / "home/sieve/rules.sieve").write_text("keep; # From home.\n")
        (maildir / "home/.dovecot.sieve").symlink_to("sieve/rules.sieve")
        self.posthorn("import", "maildir", ALICE, str(maildir))
        self.assertIn("From home", self.posthorn("sieve", "get", ALICE))

    def alias_of_a_team(self) -> None:
        team, alias, colleague, staff = (f"{name}@example.test" for name in ("team", "help", "colleague", "staff"))
        tagged = "colleague+news@example.test"
        self.posthorn("user", "import", "-", stdin=f"{colleague}|{CHEAP_HASH}\n")
        self.posthorn("team", "add", team, BOB)
        self.posthorn("alias", "import", "-", stdin=f"{alias} {team}\n{colleague} {team}\n{tagged} {team}\n")
        self.posthorn("list", "add", staff, team)
        self.posthorn("policy", "set", "--from-check", "on")
        for login, sender in ((ALICE, alias), (BOB, colleague), (BOB, tagged), (BOB, staff)):
            self.assertEqual(self.deliver("refused", ALICE, sender=sender, login=login), 550, sender)
        self.assertEqual(self.deliver("", ALICE, sender=alias, login=BOB, text=f"From: {alias}\r\nSubject: as alias\r\n\r\n"), 250)
        wait_until(lambda: self.rows("team", "list")[0]["mails"] == 1, "the Sent copy")
        self.assertEqual(self.subjects_of(BOB, f"Shared/{team}/Sent"), ["as alias"])


if __name__ == "__main__":
    run_cluster_tests()
