"""`posthorn setup` and `posthorn dns` as an operator runs them: what is asked, what is written, and a node that takes and gives mail with it.

The node has the ports and folders of a real one, so it runs in a network of its own, with a /var/lib, a /run and an /etc
of its own, as a user without rights. The DNS is that of the tests, and port 25 of others a socket on loopback.
"""

import json
import os
import pathlib
import pty
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import tomllib
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.filter_servers import pinged_clamd
from fixtures.posthorn_node import POSTHORN, ROOT, free_port, wait_until
from fixtures.run_tests import run_tests

ADDRESS = "alice@example.test"
NOBODY = 65534
INSIDE = """set -e
mount --make-rprivate /
mount --bind "$1/lib" /var/lib
mkdir "$1/etc"
for name in passwd group nsswitch.conf hosts ld.so.cache ssl; do
  cp -r "/etc/$name" "$1/etc/"
done
printf 'postmaster: root\\nlists: "|/usr/lib/lists/post"\\n' >"$1/etc/aliases"
install -d -o 65534 "$1/etc/posthorn"
mount --bind "$1/etc" /etc
mkdir -p "$1/run/clamav"
mount --bind "$1/run" /run
ip link set lo up
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
exec sleep infinity"""
MAIL = f"""import imaplib, smtplib, ssl
context = ssl._create_unverified_context()
smtplib.SMTP("127.0.0.1", 25).sendmail("you@example.org", "{ADDRESS}", "Subject: in\\r\\n\\r\\nText.\\r\\n")
with smtplib.SMTP_SSL("127.0.0.1", 465, context=context) as client:
    client.login("{ADDRESS}", "seven green kettles")
    client.sendmail("{ADDRESS}", "postmaster@example.test", "Subject: out\\r\\n\\r\\nText.\\r\\n")
client = imaplib.IMAP4_SSL("127.0.0.1", 993, ssl_context=context)
client.login("{ADDRESS}", "seven green kettles")
print(client.select("INBOX")[1][0].decode())
"""
CLAMD = "/run/clamav/clamd.ctl"
WEB_SERVER = "import socket, sys; server = socket.create_server(('127.0.0.1', int(sys.argv[1]))); print(flush=True); sys.stdin.read()"
WEBMAIL = "import ssl, urllib.request; print(urllib.request.urlopen('https://127.0.0.1/mail/', context=ssl._create_unverified_context()).status)"
# At port 53 of the machine, until its input ends.
DNS = """import sys
sys.path.insert(0, sys.argv[1])
from fixtures import outside_world
outside_world.WORLD = "127.0.0.1"
with outside_world.WorldDns() as dns:
    dns.add("mx.example.test", "A", "192.0.2.1")
    dns.add("mx.example.test", "AAAA", "2001:db8::1")
    dns.add("1.2.0.192.in-addr.arpa", "PTR", "mx.example.test")
    print(flush=True)
    sys.stdin.read()
"""


def run(config, *arguments, stdin="", check=True):
    done = subprocess.run([POSTHORN, "--config", config, *arguments], input=stdin, capture_output=True, text=True, check=False, timeout=120)
    if check and done.returncode != 0:
        raise AssertionError(f"{arguments}: {done.returncode}\n{done.stdout}{done.stderr}")
    return done


class Folder(unittest.TestCase):
    def setUp(self):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        self.folder = tempfile.mkdtemp(dir=os.path.join(ROOT, "build/e2e"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.config = os.path.join(self.folder, "posthorn.toml")

    def read(self, name="posthorn.toml"):
        with open(os.path.join(self.folder, name)) as file:
            return file.read()

    def write(self, text):
        with open(self.config, "w") as file:
            file.write(text)


class DnsTest(Folder):
    def setUp(self):
        super().setUp()
        self.dns = self.enterContext(DnsServer())
        self.write(f'hostname = "mx.example.test"\ndns.servers = ["{self.dns.server}"]\n[mail]\ndomains = ["example.test"]\n'
                   '[imap]\nlisten_tls = ["0.0.0.0:993"]\n')

    def check(self, port, **options):
        done = run(self.config, "dns", "--check", "--json", "--address", "192.0.2.1", "--mail-server", f"127.0.0.1:{port}", check=False, **options)
        return done.returncode, {(row["record"], row.get("name")): row for row in map(json.loads, done.stdout.splitlines())}

    def test_prints_without_a_network_what_a_zone_needs(self):
        text = run(self.config, "dns", "--address", "192.0.2.1").stdout
        self.assertRegex(text, r"(?m)^  example\.test\. +MX +10 mx\.example\.test\.$")
        self.assertRegex(text, r"(?m)^  _imaps\._tcp\.example\.test\. +SRV +0 1 993 mx\.example\.test\.$")
        self.assertNotIn("_submission", text)
        self.assertEqual([line for line in text.splitlines() if len(line) > 80], [])
        self.assertEqual(self.dns.asked, [])

    def test_tells_what_is_missing_and_what_is_there(self):
        self.dns.add("mx.example.test", "A", "192.0.2.1")
        self.dns.add("example.test", "MX", (10, "mx.example.test"))
        self.dns.add("example.test", "TXT", "v=spf1 include:other.test -all")
        self.dns.add("1.2.0.192.in-addr.arpa", "PTR", "mx.example.test")
        with socket.create_server(("127.0.0.1", 0)) as others:
            code, rows = self.check(others.getsockname()[1])
        self.assertEqual(rows.pop(("SPF", "mx.example.test"))["state"], "missing")
        states = {key[0]: row["state"] for key, row in rows.items()}
        self.assertEqual(states, {"A": "ok", "MX": "ok", "SPF": "other", "DMARC": "missing", "SRV": "missing", "PTR": "ok", "port 25 out": "ok"})
        self.assertIn("permerror", rows[("SPF", "example.test")]["advice"])
        self.assertEqual(code, 1)

    def test_only_the_dns_check_notes_that_dane_lacks_a_validating_resolver(self):
        checked = run(self.config, "dns", "--check", "--mail-server", f"127.0.0.1:{free_port()}", check=False)
        self.assertIn("note: deliver.dane has no effect", checked.stderr)
        self.assertNotIn("dane", run(self.config, "config", "check", check=False).stderr)

    def test_no_answer_is_no_failure(self):
        self.dns.fail("*")
        with socket.create_server(("127.0.0.1", 0)) as others:
            code, rows = self.check(others.getsockname()[1])
        self.assertEqual({row["state"] for key, row in rows.items() if key[0] != "port 25 out"}, {"unknown"})
        self.assertEqual(code, 0)

    def test_a_closed_way_out_is_named(self):
        _, rows = self.check(free_port())
        self.assertEqual(rows[("port 25 out", None)]["state"], "other")
        self.assertIn("smarthost", rows[("port 25 out", None)]["advice"])


@unittest.skipUnless(os.geteuid() == 0 and shutil.which("setpriv"), "needs root, for a network and a /var/lib of its own")
class SetupTest(Folder):
    def setUp(self):
        super().setUp()
        os.makedirs(os.path.join(self.folder, "lib/posthorn"))
        for path in (self.folder, os.path.join(self.folder, "lib"), os.path.join(self.folder, "lib/posthorn")):
            os.chown(path, NOBODY, NOBODY)
        self.machine = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", INSIDE, "sh", self.folder])
        self.addCleanup(self.machine.wait)
        self.addCleanup(self.machine.kill)
        wait_until(lambda: self.inside("sh", "-c", "ip -br link show up; cat /proc/sys/net/ipv4/ip_unprivileged_port_start").stdout.endswith("\n0\n"), "the machine")

    def enter(self, *command):
        return ["nsenter", f"--target={self.machine.pid}", "--net", "--mount", "setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", *command]

    def inside(self, *command, stdin=""):
        return subprocess.run(self.enter(*command), input=stdin, capture_output=True, text=True, check=False, timeout=120)

    def set_up(self, *options, stdin="", address=ADDRESS):
        done = self.inside(POSTHORN, "--config", self.config, "setup", address, *options, stdin=stdin)
        done.stderr = " ".join(done.stderr.split())  # Without the line ends of 80 columns.
        return done

    def change(self, *options: str) -> subprocess.CompletedProcess[str]:
        return self.inside(POSTHORN, "--config", self.config, "setup", *options)

    def start_clamd(self) -> None:
        self.enterContext(pinged_clamd(os.path.join(self.folder, "run/clamav")))

    def test_from_nothing_to_mail_in_and_out(self):
        first = self.set_up(stdin="not a name\n\n256MiB\n\n\n")
        self.assertEqual(first.returncode, 75, first.stdout + first.stderr)
        self.assertIn("Host name of this server in the DNS [mx.example.test]: ", first.stdout)
        self.assertIn("write it as mx.example.org", first.stdout)
        self.assertIn("its addresses were not checked: the DNS does not answer", first.stdout)
        self.assertIn("posthorn serve --config", first.stderr)
        self.assertIn("warning: /etc/aliases:2", first.stdout.replace("\n", " "), "what a former mail server has left is no obstacle")
        written = self.read()
        with subprocess.Popen(self.enter(POSTHORN, "serve", "--config", self.config), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as node:
            try:
                self.assertTrue(any(line.startswith("  http") for line in node.stdout), "the node did not start")
                again = self.set_up("--password-stdin", stdin="seven green kettles\r\n")
                self.assertEqual(again.returncode, 0, again.stdout + again.stderr)
                self.assertIn(f"login            {ADDRESS}", again.stdout)
                self.assertIn("The web console", again.stdout)
                self.assertRegex(self.inside(POSTHORN, "--config", self.config, "role", "list").stdout, f"{ADDRESS} +admin")
                self.assertRegex(self.inside(POSTHORN, "--config", self.config, "policy", "show").stdout, "second-factor +enrolled +default")
                self.assertRegex(again.stdout, r'_domainkey\.example\.test\. TXT\n +"v=DKIM1; ', "a key to sign with, and its record")
                self.assertLess(again.stdout.index("v=DKIM1"), again.stdout.index("warning: mail.domains"), "the record, then the warning")
                self.assertEqual(self.read(), written)
                self.assertEqual(self.set_up().returncode, 0, "nothing is left to do, and nothing is asked")
                self.check_an_interrupted_setup_is_finished()
                self.assertEqual(self.inside(sys.executable, "-c", WEBMAIL).stdout, "200\n")

                def arrived():
                    return self.inside(sys.executable, "-c", MAIL).stdout.strip()

                wait_until(lambda: int(arrived() or 0) >= 2, "mail from outside and from alice")
            finally:
                node.send_signal(signal.SIGTERM)
                node.communicate(timeout=60)

    def check_an_interrupted_setup_is_finished(self):
        def state():
            return self.inside(POSTHORN, "--config", self.config, "role", "list").stdout
        finished, mark = state(), self.config + ".unfinished"
        self.assertFalse(os.path.exists(mark))
        self.inside(POSTHORN, "--config", self.config, "role", "set", ADDRESS, "user")
        older = state()
        self.assertEqual((self.set_up().returncode, state()), (0, older), "an older site keeps its behaviour")
        with open(mark, "w", encoding="utf-8") as file:
            file.write(ADDRESS + "\n")
        self.assertEqual((self.set_up().returncode, state(), os.path.exists(mark)), (0, finished, False))

    def test_says_what_the_dns_has_for_the_host_name(self):
        command = ["nsenter", f"--target={self.machine.pid}", "--net", sys.executable, "-c", DNS, os.path.join(ROOT, "test/e2e")]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as dns:
            dns.stdout.readline()
            for name, said in (("mx.example.test", "  its addresses: 192.0.2.1, PTR ok; 2001:db8::1, no PTR\n"),
                               ("mx.exmaple.test", "  it has no address in the DNS yet")):
                self.assertIn(said, self.set_up("--no-start", stdin=f"{name}\n256MiB\n\n\n").stdout)
                os.remove(self.config)

    def test_offers_dns_lists_with_their_terms(self):
        asked = self.set_up("--no-start", stdin="\n256MiB\n\n\nyes\nspamhaus, dnswl\n")
        self.assertEqual(asked.returncode, 0, asked.stdout + asked.stderr)
        for said in ("Free for non-commercial use", "https://www.dnswl.org/", "It sees the domains of links", 'write "all", or some of'):
            self.assertIn(said, asked.stdout)
        self.assertRegex(self.read(), r'(?s)dns_lists = .*"zen\.spamhaus\.org=.*"list\.dnswl\.org=.*dns_domain_lists = .*"dbl\.spamhaus\.org=')
        self.assertEqual(self.set_up("--no-start", "--dns-lists", "none").returncode, 0)
        self.assertEqual(tomllib.loads(self.read())["filter"], {"dns_lists": [], "dns_domain_lists": []})

    def test_offers_backups_tests_the_target_and_has_the_key_saved(self):
        target = os.path.join(self.folder, "backups")
        asked = self.set_up("--no-start", stdin=f"\n256MiB\n\n\n\n/etc\n\n{target}\n01:15\n\nyes\n")
        self.assertEqual(asked.returncode, 0, asked.stdout + asked.stderr)
        key = self.read("backup.key").splitlines()[1]
        self.assertRegex(asked.stdout, f"(?s)is not a backup.*The target for backups works.*{key}.*then answer yes")
        written = self.read()
        keys = {"target": target, "key_file": f"{self.folder}/backup.key", "schedule": "01:15", "keep_daily": 7, "keep_weekly": 4, "keep_monthly": 12}
        self.assertEqual(tomllib.loads(written)["backup"], keys)
        self.assertEqual(os.listdir(target), [])

        def change(*options):
            return self.change("--no-start", *options)

        self.assertEqual((change("--backup-target", "/proc/backups").returncode, self.read()), (1, written))
        unattended = change("--backup-target", target + "2")
        self.assertEqual(self.read(), written.replace(target, target + "2"), unattended.stderr)
        self.assertNotIn(key, unattended.stdout + unattended.stderr)
        self.assertEqual(change("--backup-target", "none").returncode, 0)
        self.assertEqual(tomllib.loads(self.read())["backup"], keys | {"target": "", "schedule": ""})
        self.assertIn(key, self.read("backup.key"))

    def test_turns_acme_on_only_with_the_agreement_and_with_free_ports(self):
        acme = ("--no-start", "--acme", "--acme-directory", "https://ca.test:14000/dir")
        self.assertIn("`posthorn setup --acme`", " ".join(self.set_up("--no-start", "--password-stdin", "--volume-size", "256MiB").stdout.split()))
        before = self.read()
        self.assertIn("add --agree-to-terms", self.set_up(*acme, stdin="\n").stderr)
        with subprocess.Popen(self.enter(sys.executable, "-c", WEB_SERVER, "80"), stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
            other.stdout.readline()
            self.assertIn("another program listens on port 80", self.set_up(*acme, "--agree-to-terms").stderr)
        self.assertEqual(self.read(), before)
        agreed = self.set_up(*acme, stdin="yes\n")
        self.assertEqual(agreed.returncode, 0, agreed.stderr)
        written = self.read()
        self.assertEqual(tomllib.loads(written)["acme"], {"directory": "https://ca.test:14000/dir", "agree_to_terms": True})
        self.assertIn("0.0.0.0:80", tomllib.loads(written)["public"]["listen"])
        self.assertEqual(self.set_up("--no-start", "--hostname", "mail.example.test").returncode, 0, "setup still knows its own file")
        self.assertEqual(self.read(), written.replace("mx.example.test", "mail.example.test"))

    def test_says_why_certbot_gave_no_certificate(self):
        def with_certbot(script):
            path = os.path.join(self.folder, "certbot")
            with open(path, "w") as file:
                file.write(script)
            os.chmod(path, 0o755)
            done = self.inside("env", f"PATH={self.folder}:/usr/bin", POSTHORN, "--config", self.config, "setup", "--certbot", "--no-start")
            return done.returncode, " ".join((done.stdout + done.stderr).split())

        self.assertEqual(self.inside(POSTHORN, "--config", self.config, "setup").returncode, 2)
        self.assertRegex(with_certbot("")[1], "^posthorn: run `posthorn setup you@your-domain` first")
        self.assertIn("`posthorn setup --certbot`", self.set_up("--no-start", "--password-stdin", "--volume-size", "256MiB").stdout)
        before = self.read()
        for script, said in (("#!/bin/sh\nexit 1\n", "port 80"), ("#!/bin/sh\n", "has no valid certificate for mx.example.test")):
            code, text = with_certbot(script)
            self.assertEqual((code, self.read()), (1, before))
            self.assertIn(said, text)

    def test_an_edited_configuration_stays_unless_forced(self):
        with open(self.config, "w") as file:
            file.write("# Mine.\n")
        refused = self.set_up("--no-start", "--password-stdin")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("does not serve example.test", refused.stderr)
        self.assertEqual(self.read(), "# Mine.\n")
        forced = self.set_up("--no-start", "--password-stdin", "--force", "--volume-size", "256MiB")
        self.assertEqual(forced.returncode, 0, forced.stdout + forced.stderr)
        self.assertEqual(self.read("posthorn.toml.old"), "# Mine.\n")
        self.assertIn('domains = ["example.test"]', self.read())

    def test_ones_own_configuration_of_the_domain_is_used(self):
        own = 'hostname = "mx.example.test"\n[mail]\ndomains = ["example.test"]\n'
        self.write(own)
        done = self.set_up("--no-start")
        self.assertEqual((done.returncode, self.read()), (0, own), done.stderr)
        self.assertIn("is left unchanged", done.stdout)
        changed = self.set_up("--no-start", "--hostname", "other.example.test", "--smarthost", "relay.test")
        self.assertIn('  hostname = "other.example.test"\n  deliver.routes = ["* smtp:relay.test:587"]\n', changed.stdout, changed.stderr)
        self.assertTrue(self.read().startswith(own.replace("mx.", "other.")))

    def test_the_password_of_a_smarthost_goes_to_no_other(self):
        own = ('hostname = "mx.example.test"\nmail.domains = ["example.test"]\ndeliver.routes = ["* smtp:old.test:587"]\n'
               '[[next_hop]]\nhop = "smtp:old.test:587"\nusername = "me"\npassword = "secret"\n')
        self.write(own)
        refused = self.set_up("--no-start", "--smarthost", "new.test")
        self.assertIn("is not sent to another server", refused.stderr)
        self.assertEqual(self.read(), own)
        for options in (["old.test:2525"], ["new.test", "--smarthost-user", "none"]):
            self.assertIn("secret", self.read())
            done = self.set_up("--no-start", "--smarthost", *options)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("secret", self.read())

    def test_a_terminal_is_asked_for_clamav_the_time_zone_and_colleagues(self) -> None:
        self.start_clamd()
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        os.write(ours, f"\n256MiB\n\n\n\n\nTokyo\nAsia/Tokyo\n\n{self.folder}/backups\n\nyes\n".encode())
        command = self.enter(POSTHORN, "--config", self.config, "setup", ADDRESS, "--no-start")
        said = subprocess.run(command, stdin=theirs, capture_output=True, text=True, check=True, timeout=120).stdout
        self.assertIn('there is no time zone "Tokyo"', said)
        keys = tomllib.loads(self.read())
        self.assertEqual((keys["filter"]["clamd"], keys["time_zone"], keys["console"]["suggest_colleagues"]), (CLAMD, "Asia/Tokyo", True))
        self.assertEqual(keys["backup"]["schedule"], "03:30")

    def test_https_is_opened_unless_it_is_refused_or_taken(self) -> None:
        own = '[mail]\ndomains = ["example.test"]\n[imap]\nlisten_tls = ["127.0.0.1:993"]\n'

        def opened(*options: str) -> list[str] | None:
            done = self.change("--no-start", *options)
            self.assertEqual(done.returncode, 0, done.stderr)
            return tomllib.loads(self.read()).get("public", {}).get("listen_tls")

        self.write(own)
        self.assertIsNone(opened("--time-zone", "UTC"), "a change of one key opens no port")
        with subprocess.Popen(self.enter(sys.executable, "-c", WEB_SERVER, "443"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as other:
            assert other.stdout
            other.stdout.readline()
            self.assertIsNone(opened(ADDRESS))
            self.assertIn("another program listens on port 443", self.change("--https", "yes").stderr)
        self.assertEqual(opened(ADDRESS), ["127.0.0.1:443"])
        self.write(own)
        self.assertEqual((opened(ADDRESS, "--https", "no"), opened(ADDRESS), opened("--https", "yes")), ([], [], ["127.0.0.1:443"]))

    def test_one_option_changes_a_running_site_and_keeps_its_file(self) -> None:
        """The postmaster is no account, and does not become one."""
        own = ('\ufeff# Für uns.\r\nhostname = "mx.example.test"\r\nvolume.size = "64MiB"\r\n'
               'mail = {domains = ["example.test"], postmaster = "it@example.test"}\r\nsmtp.listen = ["127.0.0.1:25"]\r\n'
               '[filter]\r\ndns_lists = [\r\n  "bl.test 3" # Ours.\r\n]')
        real = pathlib.Path(self.folder, "real.toml")
        real.write_bytes(own.encode())
        os.chown(real, NOBODY, NOBODY)
        real.chmod(0o640)
        os.symlink(real, self.config)
        with subprocess.Popen(self.enter(POSTHORN, "serve", "--config", self.config), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as node:
            try:
                add = (POSTHORN, "--config", self.config, "user", "add", ADDRESS, "--password-stdin")
                wait_until(lambda: self.inside(*add, stdin="seven green kettles\n").returncode == 0, "the node")
                self.assertIn("ClamAV does not answer", self.change("--clamav", CLAMD).stderr)
                self.assertEqual(real.read_bytes().decode(), own)
                self.start_clamd()
                for options in (("--clamav", CLAMD), ("--dns-lists", "spamcop")):
                    done = self.change(*options)
                    self.assertEqual(done.returncode, 0, done.stderr)
                    self.assertIn("The node has reloaded", done.stdout)
                self.assertEqual(json.loads(self.inside(POSTHORN, "--config", self.config, "reload", "--json").stdout)["changed"], [])
            finally:
                node.send_signal(signal.SIGTERM)
        expected = own.replace('3" # Ours.\r\n', '3", # Ours.\r\n  "bl.spamcop.net=127.0.0.2 2",\r\n')
        self.assertRegex(real.read_bytes().decode().removeprefix(expected), f'^\r\n# ClamAV.*\r\nclamd = "{CLAMD}"\r\n$')
        self.assertEqual((os.path.islink(self.config), real.stat().st_mode & 0o777), (True, 0o640))

    def test_addresses_are_taken_as_people_write_them(self):
        for typed, domain in (("Ada@Example.TEST", "example.test"), ("ada@b\u00fcro.test", "xn--bro-hoa.test"), ("<ada@example.test>", "example.test")):
            done = self.set_up("--no-start", "--password-stdin", "--force", "--volume-size", "256MiB", address=typed)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn(f'domains = ["{domain}"]', self.read())
        refused = self.set_up("--no-start", address="example.test")
        self.assertIn("write it as you@example.test", refused.stderr)

    def test_a_wrong_option_writes_nothing(self):
        for options in (("--volume-size", "1000TiB"), ("--hostname", "mx"), ("--certificate", "/nonexistent"), ("--time-zone", "Mars"),
                        ("--https", "perhaps"), ("--clamav", "yes")):
            done = self.set_up("--no-start", "--password-stdin", *options)
            self.assertEqual(done.returncode, 1, options)
            self.assertFalse(os.path.exists(self.config))


if __name__ == "__main__":
    run_tests()
