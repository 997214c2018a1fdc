"""`posthorn user`: an account's sessions end with its rights, and passwords that were not meant so are noticed."""

import base64
import imaplib
import json
import os
import pathlib
import smtplib
import socket
import ssl
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import Node, await_log, message, wait_until
from fixtures.user_sessions import OpenSessions, rest_of

CAROL = "carol@example.test"


class UserCommandsTest(unittest.TestCase):
    threads = 0

    @classmethod
    def setUpClass(cls):
        cls.node = Node(top=f"session_threads = {cls.threads}", mail="# aliases")
        aliases = pathlib.Path(cls.node.folder, "aliases")
        aliases.write_text("sales: carol, bob\nall: sales\nboss: bob\n")
        cls.node.change_config("# aliases", f'alias_files = ["{aliases}"]')
        cls.enterClassContext(cls.node)

    def setUp(self):
        self.user("add", CAROL, "--password-stdin", stdin="first\n")
        self.addCleanup(self.user, "remove", CAROL, "--yes", check=False)

    def user(self, *words, **options):
        return self.node.run("user", *words, **options)

    def listed(self, *address):
        return [json.loads(line) for line in self.user("sessions", *address, "--json").stdout.splitlines()]

    def mails_of(self, account):
        return json.loads(self.user("quota", account, "--json").stdout)["mails"]

    def send_to_carol(self, text):
        with smtplib.SMTP("127.0.0.1", self.node.ports["submission"]) as client:
            client.login("bob", "posthorn")
            client.sendmail("bob@example.test", [CAROL], text)
        wait_until(lambda: self.mails_of(CAROL) == 1, "her mail")

    def test_a_new_password_ends_all_sessions_unless_they_are_kept(self):
        self.send_to_carol(message("stays"))
        with OpenSessions(self.node, CAROL, "first") as sessions, OpenSessions(self.node, "alice@example.test", "posthorn") as others:
            sessions.pop3.dele(1)
            self.user("passwd", CAROL, "--keep-sessions", "--password-stdin", stdin="second\n")
            sessions.check_open(self)
            self.assertIn("ended 5 sessions", self.user("passwd", CAROL, "--password-stdin", stdin="third\n").stdout)
            sessions.check_ended(self, "the password was changed")
            others.check_open(self)
        self.assertEqual((self.mails_of(CAROL), self.mails_of("bob@example.test")), (1, 0))
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            self.assertRaisesRegex(imaplib.IMAP4.error, "AUTHENTICATIONFAILED", client.login, CAROL, "first")

    def test_removal_ends_all_sessions_and_names_the_aliases(self):
        with OpenSessions(self.node, CAROL, "first") as sessions:
            warning = self.user("remove", CAROL, "--yes").stderr
            self.user("add", CAROL, "--password-stdin", stdin="first\n")
            sessions.check_ended(self, "the account was removed")
        self.assertIn("still lead to it: sales@example.test, all@example.test;", warning)
        self.assertEqual(self.mails_of("bob@example.test"), 0)
        await_log(self.node, f'sessions_ended account={CAROL} sessions=5 reason="the account was removed"')

    def test_sessions_are_listed_and_kicked(self):
        with OpenSessions(self.node, CAROL, "first") as sessions:
            rows = self.listed(CAROL)
            self.assertEqual([row["protocol"] for row in rows], ["imap", "imap", "submission", "submission", "pop3"])
            self.assertEqual({(row["address"], row["client"], row["node"]) for row in rows}, {(CAROL, "127.0.0.1", "mx.example.test")})
            self.assertRegex(self.user("sessions").stdout, rf"{CAROL} +pop3 +127.0.0.1 +no ")
            self.assertEqual(self.user("kick", CAROL).stdout, "ended 5 sessions\n")
            self.assertEqual(self.listed(CAROL), [])
            sessions.check_ended(self, "the administrator has ended this session")
        with OpenSessions(self.node, CAROL, "first") as sessions:  # The password is valid, and the maildrop free.
            sessions.check_open(self)
        for command in ("kick", "sessions"):
            self.assertIn("there is no account", self.user(command, "carl@example.test", check=False).stderr)

    def test_a_download_over_tls_that_stands_still_is_cut_with_the_commands_behind_it(self):
        text = message("large", body=("x" * 998 + "\r\n") * 1000)
        self.send_to_carol(text)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        with context.wrap_socket(socket.create_connection(("127.0.0.1", self.node.ports["imaps"]), 60)) as client:
            login = base64.b64encode(f"\0{CAROL}\0first".encode())
            client.sendall(b"a AUTHENTICATE PLAIN " + login + b"\r\nb SELECT INBOX\r\n" + b"c FETCH 1 BODY.PEEK[]\r\n" * 100
                           + b"d STORE 1 +FLAGS (\\Deleted)\r\ne EXPUNGE\r\n")
            with client.makefile("rb") as file:
                while b"FETCH" not in file.readline():
                    pass
                self.user("kick", CAROL)
                self.assertLess(len(rest_of(file)), 50 * len(text))
        self.assertEqual(self.mails_of(CAROL), 1)


class UserCommandsWithThreadsTest(UserCommandsTest):
    threads = 2

    def test_values_are_set_shown_and_removed_and_secrets_are_never_shown(self):
        def refusal(*words, stdin=""):
            done = self.user("values", *words, stdin=stdin, check=False)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            return done.stderr

        text = "Grüße\0\x1b[2J\n" + "x" * 100_000
        revision = json.loads(self.user("values", CAROL, "--set", "site/note", "--json", stdin=text).stdout)["revision"]
        self.user("values", CAROL, "--set", "site/empty", "--if-revision", "0", stdin="")
        shown = self.user("values", CAROL, "--set", "secret/key", stdin="hunter2").stdout
        self.assertEqual(self.user("values", CAROL.title(), "--get", "site/note").stdout, text)
        for words in ((), ("--json",), ("--get", "secret/key", "--json")):
            shown += self.user("values", CAROL, *words).stdout
        self.assertRegex(shown, r"secret/key +7 B +\d+ +\(secret\)")
        self.assertNotRegex(shown + self.node.log(), "hunter2|aHVudGVyMg|\x1b")
        self.assertIn("never shown", refusal(CAROL, "--get", "secret/key"))
        self.assertIn("somebody else has changed it", refusal(CAROL, "--remove", "site/note", "--if-revision", str(revision - 1)))
        self.assertIn("at most 128 KiB", refusal(CAROL, "--set", "site/note", stdin="x" * 131_073))
        self.assertIn("has no value typo", refusal(CAROL, "--remove", "typo"))
        self.assertIn("there is no account", refusal("nobody@example.test"))
        self.user("values", CAROL, "--remove", "site/note", "--if-revision", str(revision))
        self.assertEqual(json.loads(self.user("values", CAROL, "--prefix", "site/", "--json").stdout)["name"], "site/empty")

    def test_a_hash_is_refused_as_a_password_and_blanks_get_a_warning(self):
        for command, address in (("add", "dave@example.test"), ("passwd", CAROL)):
            refused = self.user(command, address, "--password-stdin", stdin="{SHA512-CRYPT}$6$salt$" + "x" * 86 + "\n", check=False)
            self.assertEqual(refused.returncode, 1)
            self.assertIn("looks like a password hash", refused.stderr)
        self.assertIn("white space", self.user("passwd", CAROL, "--password-stdin", stdin="second \n").stderr)
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(CAROL, "second ")


if __name__ == "__main__":
    unittest.main(verbosity=2)
