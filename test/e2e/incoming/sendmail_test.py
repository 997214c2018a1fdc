"""The program as sendmail, mailq and newaliases, for programs and users of the machine."""

import email
import json
import os
import poplib
import shutil
import smtplib
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import POSTHORN, Node, free_port, message, wait_until

ALICE = "alice@example.test"


def use_known_port(node):
    """sendmail reads it from the configuration."""
    with open(node.config) as file:
        text = file.read()
    with open(node.config, "w") as file:
        file.write(text.replace('[smtp]\nlisten = ["127.0.0.1:0"]', f'[smtp]\nlisten = ["127.0.0.1:{free_port()}"]'))


class SendmailTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = Node()
        cls.folder = cls.node.folder
        use_known_port(cls.node)
        cls.aliases = f"{cls.folder}/aliases"
        cls.node.change_config("[smtp]", f'alias_files = ["{cls.aliases}"]\n[smtp]')
        with open(cls.aliases, "w") as file:
            file.write("postmaster: root\n")
        for name in ("sendmail", "send-mail", "mailq", "newaliases"):
            os.symlink(POSTHORN, f"{cls.folder}/{name}")
        cls.node.start()

    @classmethod
    def tearDownClass(cls):
        cls.node.__exit__()

    def run_as(self, name, *arguments, stdin="", **options):
        return subprocess.run([f"{self.folder}/{name}", "-C", options.pop("config", self.node.config), *arguments], input=stdin,
                              capture_output=True, text=True, timeout=60, check=False, **options)

    def last_mail(self, user=ALICE):
        client = poplib.POP3("127.0.0.1", self.node.ports["pop3"])
        client.user(user)
        client.pass_("posthorn")
        count = client.stat()[0]
        lines = client.retr(count)[1] if count else []
        client.quit()
        return email.message_from_bytes(b"\r\n".join(lines))

    def test_a_program_sends_as_with_any_sendmail(self):
        done = self.run_as("sendmail", "-t", "-oi", "-FCron Daemon", "-f", "root@example.test",
                           stdin=f"To: {ALICE}\nBcc: bob@example.test\nSubject: from cron\n\nline\n.\n..dots\n")
        self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", ""))
        # The two have their mail from the queue, a moment later.
        for user in (ALICE, "bob@example.test"):
            wait_until(lambda user=user: self.last_mail(user)["Subject"] == "from cron", f"{user} has the mail")
        mail = self.last_mail()
        self.assertEqual(mail["From"], "Cron Daemon <root@example.test>")
        self.assertEqual(mail["Return-Path"], "<root@example.test>")
        self.assertIsNone(mail["Bcc"])
        self.assertTrue(mail["Date"] and mail["Message-ID"])
        self.assertIn(f"from userid {os.getuid()}", " ".join(mail.get_all("Received")))
        self.assertEqual(mail.get_payload(), "line\r\n.\r\n..dots")

    @unittest.skipUnless(os.geteuid() == 0, "needs root to become somebody else")
    def test_a_user_who_may_read_nothing_of_the_node_sends(self):
        # The program and the configuration where everybody may look; the folder of the node is not such a place.
        with tempfile.TemporaryDirectory() as folder:
            os.chmod(folder, 0o755)
            shutil.copy(POSTHORN, folder + "/sendmail")
            shutil.copy(self.node.config, folder)
            os.chmod(folder + "/posthorn.toml", 0o644)
            done = subprocess.run([folder + "/sendmail", "-C", folder + "/posthorn.toml", ALICE], input="Subject: mine\n\n",
                                  capture_output=True, text=True, check=False, timeout=60, user="nobody", group="nogroup")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        mail = self.last_mail()
        self.assertEqual(mail["Subject"], "mine")
        self.assertIn("nobody@example.test", mail["From"])

    @unittest.skipUnless(os.geteuid() == 0, "needs root to become somebody else")
    def test_a_user_who_may_not_read_the_configuration_is_told_and_nothing_is_guessed(self):
        with tempfile.TemporaryDirectory() as folder:
            os.chmod(folder, 0o755)
            shutil.copy(POSTHORN, folder + "/sendmail")
            shutil.copy(self.node.config, folder)
            os.chmod(folder + "/posthorn.toml", 0o640)
            done = subprocess.run([folder + "/sendmail", "-C", folder + "/posthorn.toml", "alice"], input="Subject: lost\n\n",
                                  capture_output=True, text=True, check=False, timeout=60, user="nobody", group="nogroup", extra_groups=[])
        self.assertEqual(done.returncode, 75, done.stderr)
        self.assertIn("posthorn.toml: Permission denied; every user who sends mail must be able to read it", done.stderr)

    def test_the_exit_codes_are_those_of_sysexits(self):
        self.assertEqual(self.run_as("sendmail", "-Z").returncode, 64)
        self.assertEqual(self.run_as("sendmail", "-t", stdin="Subject: to nobody\n\n").returncode, 64)
        self.assertEqual(self.run_as("sendmail", "not..an@address..at", stdin="x\n").returncode, 65)
        unknown = self.run_as("sendmail", "nobody-here@example.test", stdin="Subject: not taken\n\n")
        self.assertEqual(unknown.returncode, 67)
        self.assertIn("nobody-here@example.test", unknown.stderr)
        self.assertEqual(len(unknown.stderr.strip().splitlines()), 1)
        bad = self.folder + "/bad.toml"
        with open(bad, "w") as file:
            file.write("colour = 1\n")
        self.assertEqual(self.run_as("sendmail", ALICE, stdin="x\n", config=bad).returncode, 78)
        down = self.folder + "/down.toml"
        with open(down, "w") as file:
            file.write(f'data_folder = "{self.folder}/none"\n[smtp]\nlisten = ["127.0.0.1:{free_port()}"]\n')
        self.assertEqual(self.run_as("sendmail", ALICE, stdin="x\n", config=down).returncode, 75)
        self.assertEqual(self.run_as("mailq", config=down).returncode, 75)

    def test_a_mail_saved_in_another_form_arrives_as_it_was(self):
        plain = f"From: ann@example.test\nTo: {ALICE}\nSubject: report\n\nLine one\nLine two\n"
        forms = {
            "as it is": plain.encode(),
            "lines of Windows": plain.replace("\n", "\r\n").encode(),
            "lines of old Macs": plain.replace("\n", "\r").encode(),
            "lines of Windows, written as text": plain.replace("\n", "\r\r\n").encode(),
            "UTF-8 with its mark": plain.encode("utf-8-sig"),
            "UTF-16 with its mark": plain.encode("utf-16"),
            "UTF-16 without one": plain.encode("utf-16-be"),
            "no end of the last line": plain.rstrip("\n").encode(),
            "a dot at the end": plain.encode() + b".\n",
        }
        for name, mail in forms.items():
            with self.subTest(name):
                done = subprocess.run([f"{self.folder}/sendmail", "-C", self.node.config, "-t"], input=mail, capture_output=True,
                                      timeout=60, check=False)
                self.assertEqual((done.returncode, done.stderr), (0, b""))
                arrived = self.last_mail()
                self.assertEqual((arrived["From"], arrived["To"], arrived["Subject"]), ("ann@example.test", ALICE, "report"))
                self.assertEqual(arrived.get_payload(), "Line one\r\nLine two")

    def test_a_mail_that_cannot_be_read_to_its_end_is_not_sent(self):
        unreadable = os.open(self.folder, os.O_RDONLY)  # As a file on a failing disk: read(2) gives an error.
        self.addCleanup(os.close, unreadable)
        done = subprocess.run([f"{self.folder}/sendmail", "-C", self.node.config, ALICE], stdin=unreadable, capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 74, done.stderr)

    def test_bs_speaks_smtp(self):
        done = self.run_as("sendmail", "-bs",
                           stdin=f"EHLO x\r\nMAIL FROM:<>\r\nRCPT TO:<{ALICE}>\r\nDATA\r\nSubject: by hand\r\n\r\n.\r\nQUIT\r\n")
        self.assertEqual(done.returncode, 0)
        self.assertIn("250 2.0.0 Ok", done.stdout)
        self.assertTrue(done.stdout.splitlines()[-1].startswith("221"))
        self.assertEqual(self.last_mail()["Subject"], "by hand")

    def test_as_a_subcommand_it_takes_the_same_options(self):
        done = subprocess.run([POSTHORN, "--config", self.node.config, "sendmail", "-oi", "-F", "Me", ALICE],
                              input="Subject: sub\n\n", capture_output=True, text=True, check=False, timeout=60)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(self.last_mail()["Subject"], "sub")

    def test_the_machine_has_names_that_programs_know(self):
        for address in ("root@localhost", "root@mx.example.test"):
            done = self.run_as("sendmail", address, stdin=f"Subject: to {address}\n\n")
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            self.assertEqual(self.last_mail()["Subject"], f"to {address}")

    def test_mailx_of_older_systems_calls_it_by_another_name(self):
        done = self.run_as("send-mail", "-i", ALICE, stdin="Subject: older\n\n", env={"NAME": "A. Nother"})
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        mail = self.last_mail()
        self.assertEqual(mail["Subject"], "older")
        self.assertIn("A. Nother", mail["From"])

    def test_newaliases_puts_an_alias_in_force(self):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.ehlo()
            client.mail("you@example.org")
            self.assertEqual(client.rcpt("info@example.test")[0], 550)
            with open(self.aliases, "a") as file:
                file.write("info: alice\n")
            done = self.run_as("newaliases")
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            self.assertEqual(client.rcpt("info@example.test")[0], 250)
        bypassed = self.node.run("user", "add", "info@example.test", "--password-stdin", stdin="secret\n")
        self.assertIn("warning: it gets no mail: ", bypassed.stderr)
        heard = self.node.run("user", "add", "heard@example.test", "--password-stdin", stdin="secret\n")
        self.assertEqual(heard.stderr, "")

    def test_a_circle_keeps_no_other_alias_from_being_in_force(self):
        with open(self.aliases) as file:
            before = file.read()
        with open(self.aliases, "a") as file:
            file.write("ring: ring2\nring2: ring\nsales: alice\n")
        done = self.run_as("newaliases")
        self.assertEqual(done.returncode, 0)
        self.assertIn("ring@example.test leads back to itself", done.stderr)
        self.assertTrue(done.stderr.endswith("sendmail: all other aliases are in force\n"), done.stderr)
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.ehlo()
            client.mail("you@example.org")
            self.assertEqual(client.rcpt("sales@example.test")[0], 250)
            self.assertEqual(client.rcpt("ring@example.test")[0], 451)
            with open(self.aliases, "w") as file:
                file.write(before + "no colon\n")
            refused = self.run_as("newaliases")
            self.assertEqual(refused.returncode, 78)
            self.assertIn("sendmail: nothing has changed: ", refused.stderr)
            self.assertEqual(client.rcpt("sales@example.test")[0], 250)
            with open(self.aliases, "w") as file:
                file.write(before)
            self.assertEqual(self.run_as("newaliases").returncode, 0)

    def test_mailq_and_newaliases(self):
        empty = self.run_as("mailq")
        self.assertEqual((empty.returncode, empty.stdout), (0, "Mail queue is empty\n"))
        self.assertEqual(self.run_as("newaliases").returncode, 0)
        self.assertEqual(self.run_as("newaliases", config="/nonexistent.toml").returncode, 78)
        # Each problem of the tables is told, with its file and line; the node need not run for it.
        aliases = os.path.join(self.folder, "aliases")
        config = os.path.join(self.folder, "checked.toml")
        with open(config, "w") as file:
            file.write(f'[mail]\ndomains = ["example.test"]\nalias_files = ["{aliases}"]\n')
        with open(aliases, "w") as file:
            file.write("good: alice\n\nbad alice\nround: round2\nround2: round\n")
        bad = self.run_as("newaliases", config=config)
        self.assertEqual(bad.returncode, 78)
        self.assertIn(f"sendmail: {aliases}:3: ", bad.stderr)
        with open(aliases, "w") as file:
            file.write("round: round2\nround2: round\n")
        loop = self.run_as("newaliases", config=config)
        self.assertEqual(loop.returncode, 0)
        self.assertIn("round", loop.stderr)
        with open(aliases, "w") as file:
            file.write("nobody: /var/mail/old\ngood: alice\n")
        left_out = self.run_as("newaliases", config=config)
        self.assertEqual(left_out.returncode, 0)
        self.assertIn(f"{aliases}:1: \"/var/mail/old\" is a file", left_out.stderr)
        with open(aliases, "w") as file:
            file.write("good: alice\n")
        self.assertEqual((self.run_as("newaliases", config=config).returncode, self.run_as("newaliases", config=config).stderr), (0, ""))


class TrustedTest(unittest.TestCase):
    def test_programs_of_a_trusted_machine_send_to_anywhere(self):
        """As the Debian package configures it."""
        node = Node(mail='trusted_networks = ["127.0.0.0/8", "::1"]', deliver=f'routes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        use_known_port(node)
        with node:
            done = node.run("sendmail", "-t", stdin="To: you@far.test\nSubject: from cron\n\n")
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            self.assertIn("you@far.test", node.run("sendmail", "-bp").stdout)

    def test_so_do_those_that_connect_to_its_other_addresses(self):
        """As sendmail does when smtp.listen has no loopback address: the client's address is the node's then."""
        port = free_port()
        node = Node(mail='trusted_networks = ["127.0.0.1"]', deliver=f'routes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        node.change_config('[smtp]\nlisten = ["127.0.0.1:0"]', f'[smtp]\nlisten = ["127.0.0.2:{port}"]')
        with node:
            for source, code in (("127.0.0.2", 250), ("127.0.0.3", 550)):
                with smtplib.SMTP("127.0.0.2", port, source_address=(source, 0)) as client:
                    client.ehlo()
                    client.mail("root@example.test")
                    self.assertEqual(client.rcpt("you@far.test")[0], code, source)


class LimitsTest(unittest.TestCase):
    def test_more_recipients_than_a_mail_may_have_get_it_in_several(self):
        """RFC 5321 4.5.3.1.10."""
        node = Node(mail='trusted_networks = ["127.0.0.0/8"]\nrecipients_max = 100\nsize_max = "64KiB"',
                    deliver=f'routes = ["far.test smtp:127.0.0.1:{free_port()}"]')
        use_known_port(node)
        with node:
            everybody = [f"you{i}@far.test" for i in range(250)]
            done = node.run("sendmail", *everybody, stdin="Subject: to many\n\n", check=False)
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            mails = [json.loads(node.run("queue", "show", json.loads(line)["id"], "--json").stdout)
                     for line in node.run("queue", "list", "--json").stdout.splitlines()]
            self.assertEqual(sorted(len(mail["recipients"]) for mail in mails), [50, 100, 100])
            self.assertEqual(sorted(row["address"] for mail in mails for row in mail["recipients"]), sorted(everybody))

            # One who is refused keeps the mail from nobody, wherever he stands.
            for count, at in enumerate((0, 120, 250), 2):
                done = node.run("sendmail", *everybody[:at], "nobody@example.test", *everybody[at:], stdin=f"Subject: to most {at}\n\n",
                                check=False)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn("nobody@example.test", done.stderr)
                self.assertEqual(len(node.run("queue", "list", "--json").stdout.splitlines()), 3 * count)

            done = node.run("sendmail", ALICE, stdin="Subject: large\n\n" + "x\n" * 40000, check=False)
            self.assertEqual(done.returncode, 65, done.stderr)
            self.assertIn("larger", done.stderr)

    def test_a_node_that_fails_between_two_transactions_is_told_with_who_has_the_mail(self):
        with socket.create_server(("127.0.0.1", 0)) as listener, tempfile.TemporaryDirectory() as folder:
            config = folder + "/posthorn.toml"
            with open(config, "w") as file:
                file.write(f'[smtp]\nlisten = ["127.0.0.1:{listener.getsockname()[1]}"]\n')
            node = threading.Thread(target=take_one_mail_of_two_recipients, args=(listener,))
            node.start()
            done = subprocess.run([POSTHORN, "sendmail", "-C", config, "a@far.test", "b@far.test", "c@far.test"], input="Subject: x\n\n",
                                  capture_output=True, text=True, check=False, timeout=60)
            node.join()
        self.assertEqual(done.returncode, 75, done.stderr)
        self.assertIn("2 of 3 recipients", done.stderr)


def take_one_mail_of_two_recipients(listener):
    """A server that takes two recipients a mail, and one mail."""
    connection = listener.accept()[0]
    with connection, connection.makefile("rw", newline="") as lines:
        def say(reply):
            lines.write(reply + "\r\n")
            lines.flush()

        say("220 hello")
        recipients = 0
        mails = 0
        for line in lines:
            if line.startswith("RCPT"):
                recipients += 1
                say("452 4.5.3 too many" if recipients > 2 else "250 2.1.5 Ok")
            elif line.startswith("MAIL") and mails == 1:
                say("451 4.3.0 not now")
            elif line.startswith("DATA"):
                say("354 go")
                while lines.readline() != ".\r\n":
                    pass
                mails += 1
                say("250 2.0.0 Ok")
            elif line.startswith("QUIT"):
                return
            else:
                recipients = 0
                say("250 2.0.0 Ok")


class MailqTest(unittest.TestCase):
    def test_mailq_shows_what_waits(self):
        with Node(smtp='path = "queue"', deliver="workers = 0") as node:
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                client.sendmail("you@example.org", [ALICE, "bob@example.test"], message("waits"))
            done = node.run("sendmail", "-bp")
            self.assertTrue(done.stdout.startswith("-Queue ID-  "))
            self.assertIn("you@example.org", done.stdout)
            self.assertIn(f"{' ' * 47}{ALICE}\n", done.stdout)
            self.assertRegex(done.stdout, r"-- 1 Kbytes in 1 Request\.\n$")


if __name__ == "__main__":
    unittest.main(verbosity=2)
