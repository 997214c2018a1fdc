"""The Debian package's unit under a real systemd: `systemctl start`, reload and stop, the watchdog, restarts, limits, an upgrade (`make deb-test`)."""

import contextlib
import os
import re
import shutil
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from package.booted_system import BootedSystem, why_not
from package.debian_system import CONFIG, SYSTEM, configure, inside, make_package, make_system, posthorn_user, run
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests

SEND = "import smtplib; smtplib.SMTP('127.0.0.1', 25).sendmail('you@example.org', 'alice@example.test', 'Subject: by port 25\\r\\n\\r\\nText.\\r\\n')"
# A minute is long for a test.
WATCHDOG = "[Service]\nWatchdogSec=3\n"


def limit(name, wanted):
    """What a unit gets that wants so much: less where this machine may not raise its own limit."""
    if run("prlimit", f"--{name}={wanted}:{wanted}", "true", check=False).returncode == 0:
        return wanted
    return int(run("prlimit", f"--{name}", "--output=HARD", "--noheadings", "--raw").stdout)


@contextlib.contextmanager
def bad_configuration():
    with open(CONFIG) as file:
        good = file.read()
    with open(CONFIG, "a") as file:
        file.write("nonsense\n")
    yield
    with open(CONFIG, "w") as file:
        file.write(good)


@unittest.skipIf(why_not(), why_not())
class SystemdTest(unittest.TestCase):
    def test_the_life_of_the_service(self):
        make_system()
        self.addCleanup(shutil.rmtree, SYSTEM)
        inside("apt-get", "-qq", "install", "-y", "--no-install-recommends", "systemd")
        with BootedSystem() as self.system:
            self.system.install(make_package("0.1.0"))
            configure()
            self.check_a_bad_configuration()
            self.system.run("systemctl", "enable", "--now", "posthorn")
            self.check_confinement()
            self.check_mail()
            self.check_reload()
            self.check_restarts()
            self.check_upgrade()
            self.check_removal()

    def show(self, name):
        return self.system.run("systemctl", "show", "--property", name, "--value", "posthorn").stdout.strip()

    def journal(self):
        self.system.run("journalctl", "--sync")
        return self.system.run("journalctl", "--unit", "posthorn", "--output", "cat").stdout

    def mails(self):
        return int(re.search(r'"mails":(\d+)', self.system.run("posthorn", "user", "list", "--json").stdout).group(1))

    def check_a_bad_configuration(self):
        """It is not tried again and again."""
        with bad_configuration():
            self.assertNotEqual(self.system.run("systemctl", "start", "posthorn", check=False).returncode, 0)
        self.assertEqual((self.show("ActiveState"), self.show("ExecMainStatus")), ("failed", "78"))
        self.assertIn("posthorn: /etc/posthorn/posthorn.toml:", self.journal())
        errors = self.system.run("journalctl", "--unit", "posthorn", "--priority", "err", "--output", "cat").stdout
        self.assertIn("\nposthorn: /etc/posthorn/posthorn.toml:", "\n" + errors)

    def check_confinement(self):
        self.assertEqual((self.show("ActiveState"), self.show("StatusText")), ("active", "Serving"))
        process = "/proc/" + self.show("MainPID")
        status = dict(re.findall(r"^(\w+):\t(.*)$", self.system.run("cat", process + "/status").stdout, re.MULTILINE))
        self.assertEqual(status["Uid"].split(), [str(posthorn_user().pw_uid)] * 4)
        self.assertEqual((int(status["CapEff"], 16), int(status["CapBnd"], 16)), (1 << 10, 1 << 10))  # CAP_NET_BIND_SERVICE.
        limits = self.system.run("cat", process + "/limits").stdout
        for line, expected in (("Max open files", limit("nofile", 65536)), ("Max locked memory", limit("memlock", 256 << 20))):
            self.assertRegex(limits, rf"{line} +{expected} +{expected} ")
        self.assertNotIn("io_uring_refused", self.journal())
        judged = self.system.run("systemd-analyze", "security", "--no-pager", "--threshold=25", "posthorn").stdout
        print(judged.splitlines()[-1])

    def check_mail(self):
        self.system.run("posthorn", "user", "add", "alice@example.test", "--password-stdin", stdin="seven green kettles\n")
        self.system.run("/usr/sbin/sendmail", "-t", stdin="To: alice@example.test\nSubject: by sendmail\n\nText.\n")
        run("nsenter", f"--net=/proc/{self.system.process_1()}/ns/net", sys.executable, "-c", SEND)
        self.assertEqual(self.mails(), 2)

    def check_reload(self):
        process = self.show("MainPID")
        self.system.run("systemctl", "reload", "posthorn")
        with bad_configuration():
            self.assertNotEqual(self.system.run("systemctl", "reload", "posthorn", check=False).returncode, 0)
        self.system.run("systemctl", "reload", "posthorn")
        self.assertEqual((self.show("ActiveState"), self.show("MainPID")), ("active", process))

    def check_restarts(self):
        """After a kill, and when the node is stuck; a stop is clean."""
        self.system.run("mkdir", "/etc/systemd/system/posthorn.service.d")
        self.system.run("tee", "/etc/systemd/system/posthorn.service.d/override.conf", stdin=WATCHDOG)
        self.system.run("systemctl", "daemon-reload")
        self.system.run("systemctl", "restart", "posthorn")
        for count, signal in enumerate(("KILL", "STOP"), 1):
            self.system.run("systemctl", "kill", "--signal", signal, "posthorn")
            wait_until(lambda count=count: (self.show("NRestarts"), self.show("ActiveState")) == (str(count), "active"), f"it is back after SIG{signal}", 60)
            self.assertEqual(self.mails(), 2)
        self.assertIn("Watchdog timeout", self.journal())
        self.system.run("systemctl", "stop", "posthorn")
        self.assertEqual((self.show("ActiveState"), self.show("Result"), self.show("ExecMainStatus")), ("inactive", "success", "0"))
        self.system.run("/usr/sbin/sendmail", "-i", "root", stdin="Subject: while it is down\n\nText.\n")
        self.system.run("systemctl", "start", "posthorn")
        wait_until(lambda: self.mails() == 3, "the node has taken what programs left")

    def check_upgrade(self):
        process = self.show("MainPID")
        self.package = make_package("0.1.1")
        self.system.install(self.package)
        self.assertEqual(self.show("ActiveState"), "active")
        self.assertNotEqual(self.show("MainPID"), process)
        self.assertEqual(self.mails(), 3)

    def check_removal(self):
        self.system.run("apt-get", "-qq", "remove", "-y", "posthorn")
        self.assertEqual(self.show("MainPID"), "0")
        self.assertIn("The mail server does not run. To start it:", self.system.install(self.package).stdout)
        self.system.run("apt-get", "-qq", "remove", "-y", "posthorn")
        self.assertIn("is kept: it holds everybody's mail", self.system.run("dpkg", "--purge", "posthorn").stdout)


if __name__ == "__main__":
    run_tests()
