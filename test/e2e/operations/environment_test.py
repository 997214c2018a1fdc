"""What a container needs from the program: keys from the environment, a first account, and a log in JSON on standard output."""

import imaplib
import json
import os
import pathlib
import smtplib
import socket
import subprocess
import sys
import tempfile
import tomllib
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import POSTHORN, ROOT, Node, free_port, wait_until
from fixtures.readme import send_and_read_first_mail
from fixtures.run_tests import run_tests

ALICE = "alice@example.test"


class WithoutAFile(unittest.TestCase):
    def setUp(self):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=os.path.join(ROOT, "build/e2e"))))
        self.config = self.folder / "empty.toml"
        self.config.touch()
        self.output = self.folder / "output"
        self.secret = self.folder / "secret"
        self.secret.write_text("first password\r\n")
        self.smtp, self.imap = free_port(), free_port()
        self.variables = {
            "POSTHORN_DEV": "true", "POSTHORN_HOSTNAME": "mx.example.test", "POSTHORN_DATA_FOLDER": str(self.folder / "data"),
            "POSTHORN_MAIL__DOMAINS": "example.test, other.test", "POSTHORN_VOLUME__SIZE": "512MiB",
            "POSTHORN_AUTH__PLAINTEXT_ON_LOOPBACK": "yes",
            "POSTHORN_SMTP__LISTEN": f"127.0.0.1:{self.smtp}", "POSTHORN_IMAP__LISTEN": f"127.0.0.1:{self.imap}",
            "POSTHORN_LOG__FORMAT": "json", "POSTHORN_LOG__OUTPUT": "stdout",
            "POSTHORN_FIRST_ACCOUNT__ADDRESS": ALICE, "POSTHORN_FIRST_ACCOUNT__PASSWORD_FILE": str(self.secret)}

    def command(self, *arguments):
        return subprocess.run([POSTHORN, "--config", self.config, *arguments], env=self.variables, capture_output=True, text=True,
                              timeout=60)

    def start(self):
        with open(self.output, "w") as output:
            node = subprocess.Popen([POSTHORN, "--config", self.config, "serve"], env=self.variables, stdout=output, stderr=subprocess.PIPE)
        self.addCleanup(node.communicate)
        self.addCleanup(node.kill)
        wait_until(lambda: "config_from_environment" in self.output.read_text(), "the node has started")
        return node

    def stop(self, node):
        node.terminate()
        self.assertEqual((node.communicate(timeout=60)[1], node.returncode), (b"", 0))

    def count_mails(self, password):
        with imaplib.IMAP4("127.0.0.1", self.imap) as imap:
            imap.login(ALICE, password)
            return int(imap.select()[1][0])

    def test_the_first_account_is_created_once_and_every_line_of_the_log_is_json(self):
        node = self.start()
        with smtplib.SMTP("127.0.0.1", self.smtp) as smtp:
            smtp.ehlo("client.test")
            smtp.sendmail(r'"a \"b\""@far.test', ["postmaster@other.test"], "Subject: hello\r\n\r\n")
        wait_until(lambda: self.count_mails("first password") == 1, "the first account has the postmaster's mail")
        self.stop(node)
        events = [json.loads(line) for line in self.output.read_text().splitlines()]
        self.assertTrue(all({"time", "level", "event"} <= event.keys() for event in events))
        self.assertIn(r'"a \"b\""@far.test', [event.get("from") for event in events])
        self.assertEqual([event["account"] for event in events if event["event"] == "account_created"], [ALICE])

        self.secret.unlink()
        self.variables["POSTHORN_FIRST_ACCOUNT__PASSWORD"] = "another password"
        self.start()
        self.assertEqual(self.count_mails("first password"), 1)

    def test_the_first_account_is_the_administrator_of_a_safe_site_even_with_a_weak_password(self):
        self.secret.write_text("posthorn\n")
        self.start()
        self.assertEqual(self.count_mails("posthorn"), 0)
        self.assertIn("first_password_weak", self.output.read_text())
        self.assertRegex(self.command("role", "list").stdout, f"{ALICE} +admin")
        self.assertRegex(self.command("policy", "show").stdout, "password-length +10 +default")

    def test_a_start_that_ended_after_creating_the_first_account_is_finished_by_the_next(self):
        complete = self.variables
        self.variables = {name: value for name, value in complete.items() if "FIRST_ACCOUNT" not in name}
        node = self.start()
        with socket.socket(socket.AF_UNIX) as control, control.makefile() as answers:
            control.connect(str(self.folder / "data/control.sock"))
            control.sendall(json.dumps({"command": "user.restore", "address": ALICE, "password_hash": "!first-account"}).encode() + b"\n")
            self.assertTrue(json.loads(answers.readline())["ok"])
        self.stop(node)
        self.variables = complete
        self.start()
        self.assertEqual(self.count_mails("first password"), 0)
        self.assertRegex(self.command("role", "list").stdout, f"{ALICE} +admin")

    def test_a_backup_has_the_keys_but_not_the_password(self):
        del self.variables["POSTHORN_FIRST_ACCOUNT__PASSWORD_FILE"]
        self.variables["POSTHORN_FIRST_ACCOUNT__PASSWORD"] = '"quoted" password'
        node = self.start()
        self.assertEqual(self.count_mails('"quoted" password'), 0)
        self.assertIn("environment variables override these keys: auth.plaintext_on_loopback, ", self.command("config", "check").stderr)
        self.assertEqual(self.command("backup", self.folder / "backup").returncode, 0)
        self.stop(node)
        record = self.folder / "data/environment.toml"
        record.unlink()
        self.assertIn(str(record), self.command("restore", self.folder / "backup").stdout)
        keys = tomllib.loads(record.read_text())
        self.assertEqual((keys["mail"], keys["first_account"]), ({"domains": ["example.test", "other.test"]}, {"address": ALICE}))

    def test_a_mistake_is_named_before_the_volume_is_made(self):
        good = self.variables
        for change, error in [({"POSTHORN_MAIL_DOMAINS": "a.test"}, "it is POSTHORN_MAIL__DOMAINS"),
                              ({"POSTHORN_MAIL__DOMAINS": "other.test"}, "first_account.address: example.test is not a domain"),
                              ({"POSTHORN_CLUSTER__LISTEN": "127.0.0.1:0"}, "cannot be used with cluster.listen"),
                              ({"POSTHORN_FIRST_ACCOUNT__PASSWORD_FILE": ""}, "the first account has no password"),
                              ({"POSTHORN_FIRST_ACCOUNT__PASSWORD_FILE": "/no/secret"}, "/no/secret")]:
            self.variables = good | change
            refused = self.command("serve")
            self.assertEqual(refused.returncode, 78, refused.stderr)
            self.assertIn(error, refused.stderr)
        self.assertFalse((self.folder / "data/volume.mffs").exists())


class Readme(unittest.TestCase):
    def test_its_first_mail_can_be_read(self):
        with Node() as node:
            send_and_read_first_mail({":2465": f":{node.ports['submissions']}", ":2993": f":{node.ports['imaps']}"})


if __name__ == "__main__":
    run_tests()
