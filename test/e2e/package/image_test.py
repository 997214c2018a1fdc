"""The container image (`make image-test`): built from the Containerfile by Buildah, and run as the README and the compose files run it.

No engine takes part (containers.py), and the base image is a minimal Debian 13 from this machine's mirror, so no registry does either.
IMAGE=NAME tests an image that Buildah already has.
"""

import imaplib
import json
import os
import pathlib
import re
import signal
import smtplib
import ssl
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import yaml

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures import readme
from fixtures.filter_servers import VIRUS, Clamd
from fixtures.outside_world import WORLD, WorldDns
from fixtures.posthorn_node import PEERS, ROOT, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests
from package.containers import Container, Image, Network, in_network_of
from package.debian_system import run

FILES = pathlib.Path(ROOT, "packaging/container")
SINGLE, CLUSTER = (yaml.safe_load((FILES / name).read_text()) for name in ("compose.yaml", "compose-cluster.yaml"))
ALICE, PASSWORD = "alice@example.org", "the first password"
UNVERIFIED = ssl._create_unverified_context()
PATIENCE = 120
BASE = "posthorn-test-base"


def make_base():
    run(os.path.join(ROOT, "scripts/test/in-debian.sh"), "13", "base", "true")
    base = run("buildah", "from", "scratch").stdout.strip()
    run("buildah", "add", base, os.path.join(ROOT, "build/debian/13.tar"), "/")
    run("buildah", "config", "--env", "PATH=/usr/sbin:/usr/bin", "--env", "NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt", base)
    run("buildah", "commit", "--rm", base, BASE)


def build_image():
    """The base, the layers and the compiler cache are kept, so a second attempt resumes. `buildah rmi` of the base starts afresh."""
    if run("buildah", "inspect", "--type", "image", BASE, check=False).returncode != 0:
        make_base()
    subprocess.run(["buildah", "build", "--layers", "--isolation", "chroot", "--format", "docker", "--build-arg", f"BASE={BASE}",
                    "--file", "Containerfile", "--tag", "posthorn-test", "."], cwd=ROOT, check=True)
    return "posthorn-test"


def published(service):
    """The container's ports, by the ports that the service publishes them as."""
    return dict(map(int, pair.split(":")[1:]) for pair in service["ports"])


def letter(subject, sender, recipient):
    return f"From: {sender}\r\nTo: {recipient}\r\nSubject: {subject}\r\nMessage-ID: <{subject}@far.test>\r\n\r\nSee you on Monday.\r\n"


class ClamdInTheNetwork(Clamd):
    def write(self, name, text):
        return super().write(name, text + f"TCPAddr {WORLD}\nTCPSocket 3310\n" if name == "clamd.conf" else text)


class RunningImage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        cls.work = cls.enterClassContext(tempfile.TemporaryDirectory(dir=os.path.join(ROOT, "build/e2e")))
        cls.image = Image(os.environ["IMAGE"], cls.work)
        cls.network = Network(CLUSTER["networks"]["default"]["ipam"]["config"][0]["subnet"])
        cls.addresses = (cls.network.subnet[number] for number in range(128, 255))
        cls.dns = cls.enterClassContext(WorldDns(ttl=1))
        cls.dns.add_mail_host("far.test", WORLD)
        cls.dns.add("far.test", "TXT", "v=spf1 mx -all")
        cls.dns.add(".".join(reversed(WORLD.split("."))) + ".in-addr.arpa", "PTR", "mx.far.test")
        cls.far = cls.enterClassContext(RemoteServer(address=(WORLD, 25)))

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.work))
        (self.folder / "first-password.txt").write_text(PASSWORD + "\n")

    def start(self, container):
        """At a new address, under which DNS then has its name."""
        address = next(self.addresses)
        self.dns.remove(container.folder.name)
        self.dns.add(container.folder.name, "A", str(address))
        container.start(self.network, address)
        return container

    def run_container(self, name, environment, mounts=None, tmpfs=()):
        container = Container(self.image, self.folder / name, environment | {"POSTHORN_VOLUME__SIZE": "512MiB"}, mounts or {}, tmpfs)
        self.addCleanup(container.stop, signal.SIGKILL)
        return self.start(container)

    def run_service(self, compose, name, mounts=None, **more):
        service = compose["services"][name]
        self.assertEqual([volume.split(":")[1] for volume in service["volumes"]], [self.image.volume, "/backup"])
        secrets = {f"/run/secrets/{secret}": self.folder / compose["secrets"][secret]["file"] for secret in service.get("secrets", [])}
        container = self.run_container(name, service["environment"] | more, secrets | (mounts or {}), service["tmpfs"])
        self.assertTrue(container.is_healthy(), container.output("stderr"))
        return container

    def run_haproxy(self, service, resolv_conf):
        address = service["networks"]["default"]["ipv4_address"]
        holder = self.network.attach(address)
        self.addCleanup(holder.communicate)
        script = f'mount --bind "$0" /etc/resolv.conf && exec {PEERS}/haproxy -q -f "$1"'
        haproxy = subprocess.Popen([*in_network_of(holder), "unshare", "--mount", "sh", "-c", script, resolv_conf, FILES / "haproxy.cfg"])
        self.addCleanup(haproxy.wait)
        self.addCleanup(haproxy.kill)
        return address

    def exchange_mail(self, address, ports, subject):
        """One mail in from another server, and one out to it. Returns the text of the first."""
        def has_sent_in():
            try:
                with smtplib.SMTP(address, ports[25], "mx.far.test", timeout=20, source_address=(WORLD, 0)) as smtp:
                    return smtp.sendmail("you@far.test", [ALICE], letter(subject, "you@far.test", ALICE)) == {}
            except OSError:  # A server tries again later.
                return False
        wait_until(has_sent_in, "the mail is accepted", PATIENCE)
        wait_until(lambda: subject in self.inbox(address, ports), "the mail is in the INBOX", PATIENCE)
        with smtplib.SMTP_SSL(address, ports[465], context=UNVERIFIED) as submission:
            submission.login(ALICE, PASSWORD)
            submission.sendmail(ALICE, ["you@far.test"], letter(f"re-{subject}", ALICE, "you@far.test"))
        wait_until(lambda: any(f"Subject: re-{subject}".encode() in mail.text for mail in self.far.mails), "the answer arrives", PATIENCE)
        return self.inbox(address, ports)[subject]

    @staticmethod
    def inbox(address, ports):
        """The texts by their subjects. Empty while no node serves them."""
        try:
            with imaplib.IMAP4_SSL(address, ports[993], ssl_context=UNVERIFIED, timeout=20) as imap:
                imap.login(ALICE, PASSWORD)
                numbers = range(1, int(imap.select()[1][0] or 0) + 1)
                texts = [imap.fetch(str(number), "BODY.PEEK[]")[1][0][1].decode() for number in numbers]
        except (OSError, imaplib.IMAP4.error):
            return {}
        return {re.search(r"^Subject: (\S+)", text, re.MULTILINE)[1]: text for text in texts}

    def test_the_readme_gives_a_first_mail(self):
        command = readme.block_with("docker run")
        container = self.run_container("readme", dict(re.findall(r"-e (\w+)=(\S+)", command)))
        ports = re.findall(r"-p 127\.0\.0\.1:(\d+):(\d+)", command)
        readme.send_and_read_first_mail({f"127.0.0.1:{outside}": f"{container.address}:{inside}" for outside, inside in ports})

    def test_a_start_without_a_domain_says_what_is_missing(self):
        container = self.run_container("bare", {})
        self.assertEqual(container.stop(), 78)
        self.assertIn("POSTHORN_MAIL__DOMAINS", container.output("stderr"))

    def test_one_node_exchanges_mail_stops_cleanly_and_keeps_it(self):
        node = self.run_service(SINGLE, "posthorn")
        ports = published(SINGLE["services"]["posthorn"])
        self.assertEqual({f"{port}/tcp" for port in ports.values()}, set(self.image.config["ExposedPorts"]))
        self.assertNotEqual(node.exec("stat", "--format=%u", "/proc/1").stdout.strip(), "0")
        self.exchange_mail(node.address, ports, "before")
        with smtplib.SMTP(node.address, ports[25]) as smtp, self.assertRaises(smtplib.SMTPRecipientsRefused):
            smtp.sendmail("you@far.test", ["other@far.test"], "Subject: relayed\r\n\r\n")
        node.exec("posthorn", "dkim", "add", "example.org")
        self.assertIn("0 1 993 mx.example.org.", node.exec("posthorn", "dns").stdout)
        for number, code in ((signal.SIGTERM, 0), (signal.SIGKILL, 137)):
            self.assertEqual(node.stop(number), code)
            self.assertIn("before", self.inbox(self.start(node).address, ports))
        self.exchange_mail(node.address, ports, "after")
        self.assertRegex(node.output(), r"(?s) info account_created .* info stopping signal=15")
        self.assertEqual(node.output("stderr"), "")

    def test_a_backup_is_checked_and_gives_an_account_back(self):
        backups = self.folder / "backups"
        backups.mkdir()
        os.chown(backups, int(self.image.user), int(self.image.group))
        node = self.run_service(SINGLE, "posthorn", {"/backup": backups}, POSTHORN_BACKUP__TARGET="/backup",
                                POSTHORN_BACKUP__SCHEDULE="03:30")
        ports = published(SINGLE["services"]["posthorn"])
        node.exec("rm", "/var/lib/posthorn/new-volume")  # As the guide says.
        wait_until(lambda: "last_drill" in node.exec("posthorn", "backup", "status", "--json", check=False).stdout,
                   "the schedule's first backup and drill", PATIENCE)
        self.exchange_mail(node.address, ports, "saved")
        node.exec("posthorn", "backup", "start", "--wait")
        node.exec("rclone", "version")
        node.exec("readpst", "-V")
        node.exec("posthorn", "mffs", "check", "/backup")
        with imaplib.IMAP4_SSL(node.address, ports[993], ssl_context=UNVERIFIED) as imap:
            imap.login(ALICE, PASSWORD)
            imap.select()
            imap.store("1", "+FLAGS", "\\Deleted")
            self.assertEqual(imap.expunge(), ("OK", [b"1"]))
        node.exec("posthorn", "restore", "/backup", "--account", ALICE)
        self.assertIn("saved", self.inbox(node.address, ports))

    def test_the_console_is_served(self):
        node = self.run_service(SINGLE, "posthorn")
        port = published(SINGLE["services"]["posthorn"])[443]
        with urllib.request.urlopen(f"https://{node.address}:{port}/console/app.js", context=UNVERIFIED) as script:
            self.assertIn(b"Email address", script.read())

    def test_an_external_filter_is_found_by_its_name(self):
        self.enterContext(ClamdInTheNetwork())
        self.dns.add("clamav", "A", WORLD)
        node = self.run_service(SINGLE, "posthorn", POSTHORN_FILTER__CLAMD="clamav:3310")
        with smtplib.SMTP(node.address, 2525, "mx.far.test", source_address=(WORLD, 0)) as smtp:
            smtp.sendmail("you@far.test", [ALICE], letter("ill", "you@far.test", ALICE) + VIRUS + "\r\n")
        self.assertIn("virus_found", node.exec("posthorn", "queue", "list", "--json").stdout)

    def test_three_nodes_behind_haproxy_survive_the_loss_of_each_and_new_addresses(self):
        nodes = [self.run_service(CLUSTER, name) for name in ("node1", "node2", "node3")]
        balancer = self.run_haproxy(CLUSTER["services"]["haproxy"], nodes[0].resolv_conf)
        ports = published(CLUSTER["services"]["haproxy"])
        nodes[0].exec("posthorn", "cluster", "init")
        for node in nodes[1:]:
            node.exec(*re.search(r"posthorn cluster join node1:7770 .*", nodes[0].exec("posthorn", "cluster", "token").stdout)[0].split())

        def await_three_replicas():
            for node in nodes:
                wait_until(lambda: "Mail is safe on three nodes" in node.exec("posthorn", "cluster", "status", check=False).stdout,
                           "every node has all mail", PATIENCE)
        await_three_replicas()
        nodes[0].exec("posthorn", "user", "add", ALICE, "--password-stdin", stdin=PASSWORD + "\n")
        self.assertIn(f"[{WORLD}]", self.exchange_mail(balancer, ports, "formed"))
        for node in nodes:
            node.stop(signal.SIGKILL)
            self.exchange_mail(balancer, ports, f"without-{node.folder.name}")
            self.start(node)
            await_three_replicas()
        wait_until(lambda: len(self.inbox(balancer, ports)) == 4, "all mail is there")

        # A changed variable reaches the whole cluster as the guide describes.
        for node in nodes:
            node.environment["POSTHORN_MAIL__DOMAINS"] = "example.org, example.net"
            self.assertEqual(node.stop(), 0)
            self.start(node)
            await_three_replicas()
        wait_until(lambda: "example.net" in json.loads(nodes[2].exec("posthorn", "status", "--json").stdout)["serving"]["domains"],
                   "the domain is served")


if __name__ == "__main__":
    if "POSTHORN_OWN_NETWORK" not in os.environ:
        image = os.environ.get("IMAGE") or build_image()
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], os.environ | {"POSTHORN_OWN_NETWORK": "1", "IMAGE": image})
    run_tests()
