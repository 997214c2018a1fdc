"""The Debian package in a Debian of its own (`make deb-test`): the first ten minutes of a newcomer, with systemd and an outside world; and made, installed,
started, upgraded, removed and purged without systemd (systemd_test.py has more of that).
"""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from package import booted_system
from package.booted_system import BootedSystem
from package.debian_system import CONFIG, SYSTEM, inside, make_package, make_system, posthorn_user, run, why_not
from fixtures.filter_servers import pinged_clamd
from fixtures.outside_world import MACHINE, WORLD, OutsideWorld
from fixtures.posthorn_node import ROOT, wait_until
from fixtures.run_tests import run_tests
from fixtures.terminal import Terminal

SENDMAIL = "/usr/sbin/sendmail"
SPOOL = SYSTEM + "/var/spool/posthorn"
# In the place of systemd, which does not run there: it writes down what the package's scripts ask of it.
SYSTEMCTL = '#!/bin/sh\necho "$*" >>/systemctl.log\n'


# Clients elsewhere: another mail server, alice's mail program.
SEND_IN = f"""import smtplib
smtplib.SMTP("{MACHINE}", 25, "mx.far.test").sendmail("you@far.test", "alice@example.test", "Subject: from far\\r\\n\\r\\nText.\\r\\n")"""
SEND_OUT = f"""import smtplib, ssl
with smtplib.SMTP_SSL("{MACHINE}", 465, context=ssl._create_unverified_context()) as client:
    client.login("alice@example.test", "seven green kettles")
    client.sendmail("alice@example.test", "you@far.test", "Subject: to far\\r\\n\\r\\nText.\\r\\n")"""
READ = f"""import imaplib, ssl
client = imaplib.IMAP4_SSL("{MACHINE}", 993, ssl_context=ssl._create_unverified_context())
client.login("alice@example.test", "seven green kettles")
if int(client.select("INBOX")[1][0]):
    print(client.fetch("1:*", "(UID BODY[HEADER.FIELDS (SUBJECT)])")[1])"""

WEBMAIL = f"""import ssl, urllib.request
print(urllib.request.urlopen("https://{MACHINE}/mail/", context=ssl._create_unverified_context()).status)"""
# The requests of the console's page "Security", with the code of an authenticator app (RFC 6238).
ADD_SECOND_FACTOR = f"""import base64, hmac, json, ssl, time, urllib.request
def call(method, path, token="", **arguments):
    headers = {{"Content-Type": "application/json"}} | ({{"Authorization": "Bearer " + token}} if token else {{}})
    request = urllib.request.Request("https://{MACHINE}/api/v1" + path, json.dumps(arguments).encode(), headers, method=method)
    return json.load(urllib.request.urlopen(request, context=ssl._create_unverified_context()))
token = call("POST", "/login", address="alice@example.test", password="seven green kettles")["token"]
path = "/accounts/alice@example.test/second-factor/totp"
secret = call("POST", path, token, current_password="seven green kettles")["secret"]
digest = hmac.digest(base64.b32decode(secret + "=" * (-len(secret) % 8), True), (int(time.time()) // 30).to_bytes(8, "big"), "sha1")
number = int.from_bytes(digest[digest[-1] & 15:][:4], "big") & 0x7fffffff
call("PUT", path, token, code="%06d" % (number % 1000000))"""


def commands_of_guide(page, heading):
    """Returns the lines of each block of code in that section, for the domain of the tests."""
    section = pathlib.Path(ROOT, "docs/guide", page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [block.replace("example.org", "example.test").splitlines() for block in re.findall(r"```\w*\n(.*?)```", section, re.DOTALL)]


def pretend_systemd():
    os.makedirs(SYSTEM + "/run/systemd/system")
    with open(SYSTEM + "/usr/bin/systemctl", "x") as file:
        file.write(SYSTEMCTL)
        os.fchmod(file.fileno(), 0o755)


def asked_of_systemd():
    """Since the last call."""
    log = pathlib.Path(SYSTEM, "systemctl.log")
    lines = log.read_text().splitlines() if log.exists() else []
    log.unlink(missing_ok=True)
    return lines


class InstalledNode:
    """`posthorn serve` as root starts it in the new system, in a network of its own."""

    def __enter__(self):
        self.process = subprocess.Popen(["unshare", "--net", "sh", "-c", f"ip link set lo up && exec chroot {SYSTEM} posthorn serve"],
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        for line in self.process.stdout:
            if line.startswith("  http"):
                return self
        raise AssertionError("the node did not start: " + self.process.stderr.read())

    def __exit__(self, *_):
        self.process.send_signal(signal.SIGTERM)
        output = self.process.communicate(timeout=60)
        assert self.process.returncode == 0, output

    def user_id(self):
        with open(f"/proc/{self.process.pid}/status") as file:
            return int(re.search(r"^Uid:\t(\d+)", file.read(), re.MULTILINE).group(1))

    def run(self, *command, **options):
        return run("nsenter", f"--net=/proc/{self.process.pid}/ns/net", "chroot", SYSTEM, *command, **options)


@unittest.skipIf(why_not(), why_not())
class DebTest(unittest.TestCase):
    def test_the_life_of_a_package(self):
        began = time.monotonic()
        make_system()
        pretend_systemd()
        first = make_package("0.1.0")
        self.check_lintian(first)
        inside("apt-get", "-qq", "install", "-y", "--no-install-recommends", first)
        print(f"installed after {time.monotonic() - began:.0f} s")
        self.check_installed()
        options = ("--hostname", "mx.example.test", "--volume-size", "512MiB", "--password-stdin")
        inside("posthorn", "setup", "alice@example.test", "--no-start", *options)
        with InstalledNode() as node:
            self.assertEqual(node.user_id(), posthorn_user().pw_uid)
            said = node.run("posthorn", "setup", "alice@example.test", "--password-stdin", stdin="seven green kettles\n").stdout
            self.assertIn("Created the account alice@example.test", said)
            node.run(SENDMAIL, "-t", stdin="To: alice@example.test\nSubject: first\n\nText.\n")
            node.run(SENDMAIL, "-i", "root", stdin="Subject: from cron\n\nText.\n")
            self.assertEqual(self.mails(node), 2)
            self.assertIn("Mail queue is empty", node.run("mailq").stdout)
            self.assertIn("mx.example.test, version", node.run("posthorn", "status").stdout)
            node.run("posthorn", "backup", "/var/lib/posthorn-backup")
        self.upgrade()
        self.remove()

    def send_during_an_upgrade(self):
        """It waits where every user may leave mail."""
        folder = os.stat(SPOOL)
        self.assertEqual((folder.st_uid, folder.st_mode & 0o7777), (posthorn_user().pw_uid, 0o3733))
        run("unshare", "--net", "chroot", SYSTEM, SENDMAIL, "-i", "root", stdin="Subject: RAID degraded\n\nText.\n")
        self.assertEqual(len(os.listdir(SPOOL)), 1)

    def mails(self, node):
        return int(re.search(r'"mails":(\d+)', node.run("posthorn", "user", "list", "--json").stdout).group(1))

    def check_lintian(self, package):
        if shutil.which("lintian"):
            done = run("lintian", "--fail-on", "error", SYSTEM + package, check=False)
            self.assertEqual(done.returncode, 0, done.stdout)

    def check_installed(self):
        self.assertNotRegex("\n".join(asked_of_systemd()), r"(start|enable) .*posthorn\.service")  # The operator starts it, once it is configured.
        folder = os.stat(SYSTEM + "/var/lib/posthorn")
        self.assertEqual((folder.st_uid, folder.st_mode & 0o777), (posthorn_user().pw_uid, 0o750))
        self.assertLess(posthorn_user().pw_uid, 1000)
        for link in ("usr/sbin/sendmail", "usr/lib/sendmail", "usr/bin/mailq", "usr/bin/newaliases"):
            self.assertEqual(os.path.basename(os.path.realpath(os.path.join(SYSTEM, link))), "posthorn")
        self.assertIn(f"{CONFIG[len(SYSTEM):]} ", inside("dpkg-query", "-W", "-f", "${Conffiles}", "posthorn").stdout)
        self.assertTrue(os.access(SYSTEM + "/usr/share/posthorn/certbot-hook", os.X_OK))
        self.assertTrue(os.path.exists(SYSTEM + "/usr/lib/posthorn/posthorn-raft.so"))
        self.assertCountEqual(os.listdir(SYSTEM + "/usr/share/posthorn/monitoring"), ["prometheus-alerts.yml", "grafana-dashboard.json"])
        self.assertEqual(inside("newaliases").returncode, 0)
        self.assertEqual(inside(SENDMAIL, "root", stdin="Subject: x\n\n", check=False).returncode, 75)
        self.assertTrue(inside("dpkg-query", "-W", "-f", "${Provides}", "posthorn").stdout.count("mail-transport-agent"))

    def upgrade(self):
        second = make_package("0.1.1")
        done = inside("apt-get", "-qq", "install", "-y", second)
        self.assertEqual(inside("dpkg-query", "-W", "-f", "${Version}", "posthorn").stdout, "0.1.1", done.stdout)
        asked = asked_of_systemd()
        self.assertLess(asked.index("--system daemon-reload"), asked.index("try-restart posthorn.service"), "the new unit counts")
        self.send_during_an_upgrade()
        with InstalledNode() as node:  # With the operator's configuration, and the mail.
            wait_until(lambda: self.mails(node) == 3, "the node has taken what waited")

    def remove(self):
        inside("apt-get", "-qq", "remove", "-y", "posthorn")
        self.assertIn("stop posthorn.service", asked_of_systemd())
        self.assertFalse(os.path.exists(SYSTEM + "/usr/bin/posthorn"))
        self.assertFalse(os.path.lexists(SYSTEM + "/usr/sbin/sendmail"))
        self.assertTrue(os.path.exists(CONFIG))
        done = inside("dpkg", "--purge", "posthorn")
        self.assertIn("is kept: it holds everybody's mail", done.stdout)
        self.assertFalse(os.path.exists(CONFIG))
        self.assertFalse(os.path.exists(SPOOL))
        self.assertTrue(os.path.exists(SYSTEM + "/var/lib/posthorn/volume.mffs"))
        shutil.rmtree(SYSTEM)


@unittest.skipIf(booted_system.why_not(), booted_system.why_not())
class FirstMinutesTest(unittest.TestCase):
    """Only apt, while it installs, has this machine's network. All else reaches nothing but the imitated world."""

    def setUp(self):
        make_system()
        self.addCleanup(shutil.rmtree, SYSTEM)
        inside("apt-get", "-qq", "install", "-y", "--no-install-recommends", "systemd")
        self.package = make_package("0.1.0")
        self.machine = self.enterContext(BootedSystem())
        self.world = self.enterContext(OutsideWorld())
        self.world.connect(self.machine.process_1())

    def test_from_the_package_to_mail_in_and_out(self):
        began = time.monotonic()
        self.install_and_set_up((r"Target for backups \[none\]: ?$", "/srv/scheduled backups"), (r"Time of the daily backup.*: ?$", ""),
                                (r"Have you saved the key\? \[no\]: ?$", "yes"))
        self.serve_dns_records()
        self.exchange_mail()
        print(f"from the package to mail in and out: {time.monotonic() - began:.0f} s")
        self.assertEqual(self.world.run(WEBMAIL), "200\n")
        status = self.machine.run("posthorn", "status").stdout
        self.assertIn("domains   example.test; 1 account; self-signed certificate", status)
        self.assertEqual([line.split(": ")[1] for line in status.splitlines() if line.startswith("warning: ")], ["backup.target"])
        self.restore_a_backup()

    def test_the_guide_and_the_printed_steps_empty_the_report_on_safety(self):
        self.imitate_other_servers()
        self.install_and_set_up((r"Target for backups \[none\]: ?$", ""))

        def is_empty():
            items = json.loads(self.machine.run("posthorn", "safety", "--json", check=False).stdout)["open"]
            print("open:", *(item["code"] for item in items))
            for item in items:
                self.take_step(item)
            return not items

        wait_until(is_empty, "an empty report", 180)
        self.assertEqual(self.machine.run("posthorn", "safety").stdout, "Nothing is open.\n")

    def imitate_other_servers(self):
        """The machine's own sshd stands in for backup.example.test. ClamAV would fetch signatures, so only its ping is answered."""
        self.machine.run("mkdir", "-p", "/etc/ssh/sshd_config.d", "/run/clamav")
        self.machine.run("tee", "/etc/ssh/sshd_config.d/test.conf", stdin="UsePAM no\n")
        self.machine.install("openssh-server", "openssh-client", "rclone")
        self.machine.run("useradd", "--create-home", "--password", "*", "mailbackup")
        self.world.add_record("backup.example.test", "A", MACHINE)
        self.enterContext(pinged_clamd(f"/proc/{self.machine.process_1()}/root/run/clamav"))

    def take_step(self, item):
        commands = item["commands"]
        if record := item.get("record"):
            if record["name"].startswith("_dmarc."):
                self.world.remove_records(record["name"])
            self.world.add_record(record["name"], record["type"], record["value"])
        elif item["code"] == "no_second_factor":
            self.world.run(ADD_SECOND_FACTOR)
        elif item["code"] == "no_offsite_backup":
            preparation, commands = commands_of_guide("backup.md", "Back up to another machine")
            self.type_in(preparation)
            self.machine.run("install", "-D", "-m", "644", "/etc/posthorn/sftp-key.pub", "/home/mailbackup/.ssh/authorized_keys")
        elif item["code"] == "no_dns_lists":
            commands = [commands[0] + " --yes"]
        self.type_in(commands)

    def type_in(self, commands):
        for command in commands:
            if not command.startswith("apt install "):  # imitate_other_servers() has done that.
                done = self.machine.run("sh", "-c", command, stdin="", check=False)
                # The schedule begins with a backup and a drill of its own.
                self.assertTrue(done.returncode == 0 or "is running" in done.stderr, f"{command}: {done.stdout}{done.stderr}")

    def install_and_set_up(self, *backup_answers):
        """Runs the guide's command at a terminal, as a newcomer does."""
        self.assertIn("Next: posthorn setup you@your-domain", self.machine.install(self.package).stdout)
        self.machine.run("tee", "/etc/resolv.conf", stdin=f"nameserver {WORLD}\n")
        command = self.machine.command(*commands_of_guide("install.md", "Install the package")[0][-1].split())
        with tempfile.TemporaryDirectory() as home, Terminal(command, home) as terminal:
            for question, answer in ((r"Host name .* \[mx\.example\.test\]: ?$", ""), (r"Disk space .* \[.*iB\]: ?$", "512MiB"), (r"Certificate.* \[none\]: ?$", ""),
                                     (r"Smarthost.* \[none\]: ?$", ""), (r"DNSBLs whose.* \[none\]: ?$", ""),
                                     (r"of ClamAV \[.*\]: ?$", ""), (r"Time zone of the site \[.*\]: ?$", ""),
                                     (r"free/busy times\? \[yes\]: ?$", ""), *backup_answers,
                                     (r"^Password for alice@example\.test: ?$", "seven green kettles"), (r"^Repeat the password: ?$", "seven green kettles")):
                terminal.wait_for(question)
                terminal.press(answer, "Enter")
            self.assertEqual(terminal.wait_for_end(), 0, terminal.screen())

    def serve_dns_records(self):
        """All that `posthorn dns` prints is what its check wants."""
        for line in self.machine.run("posthorn", "dns", "--json").stdout.splitlines():
            record = json.loads(line)
            self.world.add_record(record["name"], record["type"], record["value"])
        checked = self.machine.run("posthorn", "dns", "--check", "--mail-server", "mx.far.test").stdout
        # The policy is served with the self-signed certificate, so it cannot be fetched.
        self.assertEqual(set(re.findall(r"^unknown +MTA-STS|^\w+", checked, re.MULTILINE)), {"ok", "unknown  MTA-STS"}, checked)

    def exchange_mail(self):
        self.world.run(SEND_IN)
        wait_until(lambda: "Subject: from far" in self.world.run(READ), "alice has the mail")
        self.world.run(SEND_OUT)
        wait_until(self.world.mails, "mail from alice arrives")
        (sender, recipients, text), = self.world.mails()
        self.assertEqual((sender, recipients), ("alice@example.test", ["you@far.test"]))
        self.assertIn("Subject: to far", text)
        self.assertIn("DKIM-Signature:", text)

    def restore_a_backup(self):
        """On an empty machine."""
        before = self.world.run(READ)
        wait_until(lambda: "last_drill" in self.machine.run("posthorn", "backup", "status", "--json", check=False).stdout,
                   "the schedule's first backup and drill", 90)
        self.machine.run("posthorn", "backup", "start", "--wait")  # By the node, in its sandbox.
        self.machine.run("posthorn", "backup", "/root/backup")
        self.machine.run("systemctl", "stop", "posthorn")
        self.machine.run("sh", "-c", "rm -r /var/lib/posthorn/* /etc/posthorn/posthorn.toml")
        self.machine.run("posthorn", "restore", "/root/backup", "--key-file", "/etc/posthorn/backup.key")
        started = self.machine.run("systemctl", "start", "posthorn", check=False)
        self.assertEqual(started.returncode, 0, self.machine.run("journalctl", "--unit", "posthorn", "--lines", "20", "--no-pager").stdout)
        self.assertEqual(self.world.run(READ), before)
        self.world.run(SEND_IN.replace("from far", "after the restore"))
        wait_until(lambda: re.search("Subject: from far.*Subject: after the restore", self.world.run(READ)), "alice has old and new mail")


if __name__ == "__main__":
    run_tests()
