"""`posthorn setup --certbot` and the package's hook with the real certbot and Pebble, the test CA of Let's Encrypt: renewals reach a
running node, keep the key, and leave it alone when they are another site's.

It runs in network and mount namespaces of its own, with overlays on /etc, /usr/share and /var/lib.
"""

import hashlib
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.posthorn_node import POSTHORN, ROOT, wait_until
from fixtures.remote_server import make_certificate
from fixtures.run_tests import run_tests, skip

HOST = "mx.example.test"
HOOK = "/usr/share/posthorn/certbot-hook"
CONFIG = pathlib.Path("/etc/posthorn/posthorn.toml")
# Debian's package `certbot` is this script and a timer, which a test machine should not get.
CERTBOT = "#!/usr/bin/python3\nimport sys, certbot.main\nsys.exit(certbot.main.main())\n"
OWN_MACHINE = f"""ip link set lo up
mount -t tmpfs none /run
for place in etc usr/share var/lib; do
  mkdir -p /run/upper/$place /run/work/$place
  mount -t overlay -o lowerdir=/$place,upperdir=/run/upper/$place,workdir=/run/work/$place none /$place
done
rm -rf /etc/posthorn /etc/letsencrypt /etc/aliases /var/lib/posthorn
mkdir /run/bin /etc/letsencrypt /var/lib/posthorn
echo 'postmaster: root' >/etc/aliases
getent passwd posthorn >/dev/null || useradd --system --user-group --no-log-init posthorn
install -D {ROOT}/packaging/debian/certbot-hook {HOOK}
install -D -m 644 {ROOT}/packaging/posthorn.toml {CONFIG}
ln -s {os.path.abspath(POSTHORN)} /run/bin/posthorn
exec "$@"
"""


def run(*command):
    """Its output and errors, on one line."""
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert done.returncode == 0, f"{command}: {done.stdout}"
    return " ".join(done.stdout.split())


def served():
    return ssl.get_server_certificate(("127.0.0.1", 993))


def newest_of(lineage):
    return pathlib.Path(f"/etc/letsencrypt/live/{lineage}/cert.pem").read_text()


def key_digest(certificate):
    key = subprocess.run(["openssl", "x509", "-noout", "-pubkey"], input=certificate, capture_output=True, text=True, check=True).stdout
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(key.replace("PUBLIC KEY", "CERTIFICATE"))).hexdigest()


class CertbotTest(unittest.TestCase):
    def setUp(self):
        os.makedirs(f"{ROOT}/build/e2e", exist_ok=True)
        data = self.enterContext(tempfile.TemporaryDirectory(dir=f"{ROOT}/build/e2e"))  # The volume needs direct I/O.
        run("mount", "--bind", data, "/var/lib/posthorn")
        self.addCleanup(run, "umount", "--lazy", "/var/lib/posthorn")
        self.dns = self.enterContext(DnsServer())
        make_certificate("/run", "localhost")
        pathlib.Path("/run/pebble.json").write_text(
            json.dumps({"pebble": {"listenAddress": "127.0.0.1:14000", "certificate": "/run/cert.pem", "privateKey": "/run/key.pem"}}))
        pathlib.Path("/etc/letsencrypt/cli.ini").write_text(
            "server = https://127.0.0.1:14000/dir\nno-verify-ssl = True\nagree-tos = True\nregister-unsafely-without-email = True\n"
            "logs-dir = /run/certbot\n")
        pathlib.Path("/run/bin/certbot").write_text(CERTBOT)
        os.chmod("/run/bin/certbot", 0o755)
        os.environ["PATH"] = "/run/bin:" + os.environ["PATH"]
        os.environ.update(PEBBLE_VA_ALWAYS_VALID="1", PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0")
        self.start(["pebble", "-config", "/run/pebble.json"], "Listening on")

    def start(self, command, ready):
        log = pathlib.Path(f"/run/{command[0]}.log")
        with log.open("w") as output:
            process = self.enterContext(subprocess.Popen(command, stdout=output, stderr=output))
        self.addCleanup(process.terminate)
        wait_until(lambda: ready in log.read_text() or process.poll() is not None, command[0], seconds=60)
        self.assertIsNone(process.poll(), log.read_text())
        return log

    def renew(self, *options):
        run("certbot", "renew", "--no-random-sleep-on-renew", "--force-renewal", *options)

    def assert_renewed_with_the_same_key(self, lineage, before):
        self.assertNotEqual(newest_of(lineage), before)
        self.assertEqual(served(), newest_of(lineage))
        self.assertEqual(key_digest(served()), key_digest(before))

    def test_the_life_of_a_certificate(self):
        run("posthorn", "setup", "alice@example.test", "--hostname", HOST, "--volume-size", "64 MB", "--password-stdin", "--no-start")
        run("posthorn", "setup", "--certbot", "--no-start")
        CONFIG.write_text(CONFIG.read_text() + f'\n[dns]\nservers = ["{self.dns.server}"]\n')
        first = newest_of(HOST)
        self.assertIn(f"3 1 1 {key_digest(first)}", run("posthorn", "dns"))
        self.dns.add(f"_25._tcp.{HOST}", "TLSA", bytes.fromhex("030101" + key_digest(first)))
        log = self.start(["posthorn", "serve"], "Posthorn is ready")

        # certbot renews in the order of names, so these two come after the mail server's. One is valid for its name too.
        run("certbot", "certonly", "--standalone", "--cert-name", "shared", "--key-type", "rsa", "-d", f"shop.example.test,{HOST}")
        run("certbot", "certonly", "--standalone", "--cert-name", "www", "-d", "www.example.test")
        self.renew()
        self.assert_renewed_with_the_same_key(HOST, first)
        status = run("posthorn", "status")
        self.assertRegex(status, r"certificate until \d{4}-\d\d-\d\d")
        self.assertNotRegex(status, "tls.certificate|warning: deliver.dane")

        # A certificate that certbot had before the setup, without the hook and without key reuse.
        for place in (f"live/{HOST}", f"archive/{HOST}", f"renewal/{HOST}.conf", "renewal-hooks/deploy/posthorn"):
            run("rm", "-r", f"/etc/letsencrypt/{place}")
        shared = newest_of("shared")
        said = run("posthorn", "setup", "--certbot", "--no-start")
        self.assertEqual(served(), shared)
        self.renew("--cert-name", "shared")
        self.assert_renewed_with_the_same_key("shared", shared)
        for text in (said, run("posthorn", "status"), run("posthorn", "reload")):
            self.assertRegex(text, f"warning: tls.certificate: the TLSA records reject .* 3 1 1 {key_digest(shared)}")

        for text in (run(HOOK, "/etc/letsencrypt/live/www"), run("posthorn", "status")):
            self.assertRegex(text, f"warning: tls.certificate: \\S+ is not valid for {re.escape(HOST)}")
        wait_until(lambda: "certificate_name_lost" in log.read_text(), "the log")
        self.assertNotIn("is not valid", run(HOOK, "/etc/letsencrypt/live/shared"))


def enter_own_machine():
    if not shutil.which("pebble") or subprocess.run(["/usr/bin/python3", "-c", "import certbot"], capture_output=True).returncode:
        skip("needs pebble and python3-certbot")
    unshare = ["unshare", "--net", "--mount", "--propagation", "private", "sh", "-ec", OWN_MACHINE, "sh"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        skip("needs root and overlay mounts")
    os.environ["IN_OWN_MACHINE"] = "yes"
    os.execvp("unshare", [*unshare, sys.executable, *sys.argv])


if __name__ == "__main__":
    if "IN_OWN_MACHINE" not in os.environ:
        enter_own_machine()
    run_tests()
