"""Bad states that operators meet: each gives one clear sentence, and nothing is lost."""

import os
import shutil
import smtplib
import socket
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.full_volume import noise
from fixtures.posthorn_node import POSTHORN, Node, await_log, message, wait_until

ALICE = "alice@example.test"


def make_expired_certificate(folder):
    """cert.pem and key.pem there. `openssl req` makes none that has expired."""
    with open(f"{folder}/ca.cnf", "w") as file:
        file.write(f"[ca]\ndefault_ca = own\n[own]\ndatabase = {folder}/index.txt\nnew_certs_dir = {folder}\nrand_serial = yes\n"
                   "default_md = sha256\npolicy = any\n[any]\ncommonName = supplied\n")
    open(f"{folder}/index.txt", "w").close()
    for command in (f"req -new -newkey rsa:2048 -nodes -subj /CN=mx.example.test -keyout {folder}/key.pem -out {folder}/request.pem",
                    f"ca -batch -selfsign -notext -config {folder}/ca.cnf -keyfile {folder}/key.pem -in {folder}/request.pem"
                    f" -out {folder}/cert.pem -startdate 20200101000000Z -enddate 20200201000000Z"):
        subprocess.run(["openssl", *command.split()], check=True, capture_output=True)


BAD_CONFIGURATION = 78  # With which the systemd unit does not start it again.


def try_to_serve(config, exit_code=1):
    """Runs a node that is expected not to start: its standard error."""
    done = subprocess.run([POSTHORN, "serve", "--config", config], capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == exit_code, (done.returncode, done.stderr)
    sentences = [line for line in done.stderr.splitlines() if line.startswith("posthorn: ")]
    assert len(sentences) == 1, done.stderr
    return sentences[0]


class BadStatesTest(unittest.TestCase):
    def setUp(self):
        self.node = Node()
        self.addCleanup(shutil.rmtree, self.node.folder)
        self.volume = os.path.join(self.node.folder, "volume.mffs")

    def send(self, subject="kept", size=0):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("you@example.org", [ALICE], message(subject).encode() + noise(size))

    def mails(self):
        """Counts the messages of send(), without the node's notices about a full volume."""
        import imaplib  # pylint: disable=import-outside-toplevel
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        client.login(ALICE, "posthorn")
        client.select("INBOX")
        count = len(client.search(None, "HEADER", "Return-Path", "you@example.org")[1][0].split())
        client.logout()
        return count

    def test_a_volume_cut_short(self):
        self.node.start()
        self.send()
        self.node.stop()
        whole = os.path.getsize(self.volume)
        shutil.copy(self.volume, self.volume + ".whole")
        os.truncate(self.volume, whole // 2)
        sentence = try_to_serve(self.node.config)
        self.assertIn("volume.mffs", sentence)
        self.assertRegex(sentence, r"short|shorter|size|bytes")
        os.replace(self.volume + ".whole", self.volume)
        self.node.start()
        self.assertEqual(self.mails(), 1)
        self.node.stop()

    def test_a_volume_whose_disk_is_not_mounted(self):
        self.node.start()
        self.send()
        self.node.stop()
        os.rename(self.volume, self.volume + ".elsewhere")
        self.assertIn("mount its disk", try_to_serve(self.node.config))
        self.assertFalse(os.path.exists(self.volume))
        os.rename(self.volume + ".elsewhere", self.volume)
        self.node.start()
        self.assertEqual(self.mails(), 1)
        self.node.stop()

    def test_another_format_version(self):
        self.node.start()
        self.node.stop()
        with open(self.volume, "r+b") as file:
            size = os.path.getsize(self.volume) // (1 << 20) * (1 << 20)
            for offset in (0, 512 << 10, size - (1 << 20), size - (512 << 10)):
                file.seek(offset + 8)  # docs/format/mffs.md, "Superblock": magic and version stay where they are in every version.
                file.write((99).to_bytes(4, "little"))
        self.assertRegex(try_to_serve(self.node.config), r"version")

    def test_two_processes_on_one_volume(self):
        self.node.start()
        other = Node()
        self.addCleanup(shutil.rmtree, other.folder)
        with open(other.config) as file:
            text = file.read()
        with open(other.config, "w") as file:
            file.write(text.replace("[volume]\n", f'[volume]\npath = "{self.volume}"\n'))
        self.assertRegex(try_to_serve(other.config), r"another process|in use|locked|already")
        self.send()
        self.assertEqual(self.mails(), 1)
        self.node.stop()

    def test_a_port_taken(self):
        with socket.socket() as taken:
            taken.bind(("127.0.0.1", 0))
            taken.listen()
            port = taken.getsockname()[1]
            with open(self.node.config) as file:
                text = file.read()
            with open(self.node.config, "w") as file:
                file.write(text.replace('[smtp]\nlisten = ["127.0.0.1:0"]', f'[smtp]\nlisten = ["127.0.0.1:{port}"]'))
            self.assertIn(f"127.0.0.1:{port}", try_to_serve(self.node.config))

    def test_an_unreadable_certificate(self):
        garbage = os.path.join(self.node.folder, "bad.pem")
        with open(garbage, "w") as file:
            file.write("no certificate")
        with open(self.node.config, "a") as file:
            file.write(f'[tls]\ncertificate = "{garbage}"\nkey = "{garbage}"\n')
        self.assertIn("bad.pem", try_to_serve(self.node.config, BAD_CONFIGURATION))
        os.unlink(garbage)  # Its disk may be mounted late.
        self.assertIn("bad.pem", try_to_serve(self.node.config))

    def test_an_expired_certificate_does_not_keep_mail_out(self):
        """It was in force until a restart, by an upgrade say, and other servers do not look at its date."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        make_expired_certificate(folder)
        with open(self.node.config, "a") as file:
            file.write(f'[tls]\ncertificate = "{folder}/cert.pem"\nkey = "{folder}/key.pem"\n')
        self.node.start()
        await_log(self.node, "certificate_out_of_date .*expired on 2020-02-01")
        self.send()
        self.assertEqual(self.mails(), 1)
        self.node.stop()

    def test_a_full_volume(self):
        self.node = Node(volume_size="64MiB", segment_size="1MiB", top="undelete.keep_days = 0")
        self.addCleanup(shutil.rmtree, self.node.folder)
        self.node.start()
        accepted = 0
        with self.assertRaises(smtplib.SMTPResponseException) as refused:
            for number in range(1000):
                self.send(f"mail {number}", 720_000)
                accepted += 1
        self.assertEqual(refused.exception.smtp_code, 452)
        self.assertGreater(accepted, 10)
        self.assertEqual(self.mails(), accepted)
        self.node.kill()
        self.node.start()
        self.assertEqual(self.mails(), accepted)
        # Space comes back when mail is deleted.
        import imaplib  # pylint: disable=import-outside-toplevel
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        client.login(ALICE, "posthorn")
        client.select("INBOX")
        client.store("1:*", "+FLAGS.SILENT", r"(\Deleted)")
        client.expunge()
        client.logout()
        wait_until(self.room_again, "room for a mail after all others were deleted", seconds=60)
        self.assertEqual(self.mails(), 1)
        self.node.stop()

    def room_again(self):
        try:
            self.send("after the flood")
        except smtplib.SMTPResponseException as refused:
            self.assertEqual(refused.smtp_code, 452)
            return False
        return True

    def test_bad_configuration(self):
        with open(self.node.config, "a") as file:
            file.write("\n[smtp2]\nx = 1\n")
        self.assertIn("smtp2.x", try_to_serve(self.node.config, BAD_CONFIGURATION))

    def test_a_configuration_whose_texts_mean_nothing(self):
        for key, section in (("deliver.routes", {"deliver": 'routes = ["example.org nowhere"]'}), ("mail.domain_aliases", {"mail": 'domain_aliases = ["x"]'}),
                             ("mail.trusted_networks", {"mail": 'trusted_networks = ["10.0.0.0/99"]'}),
                             ("dns.servers", {"auth": '[dns]\nservers = ["127.0.0.1:53"]'}), ("volume.size", {"volume_size": "10MiB"}),
                             ("control_socket", {"top": f'control_socket = "/tmp/{"x" * 110}"'})):
            node = Node(**section)
            self.addCleanup(shutil.rmtree, node.folder)
            self.assertIn(key, try_to_serve(node.config, BAD_CONFIGURATION))
            self.assertFalse(os.path.exists(os.path.join(node.folder, "volume.mffs")))

    def test_relay_domains_whose_recipients_nobody_knows_are_warned_of(self):
        with Node(mail='relay_domains = ["behind.test"]') as node:
            await_log(node, " addresses_unchecked ")
            await_log(node, r"mail\.relay_recipient_files")
        with Node(mail='relay_domains = ["behind.test"]', auth="[callout]\nrelay_domains = true") as node:
            self.assertNotIn("addresses_unchecked", node.log())

    def said_everywhere(self, event, words):
        """By the start, `status` and `config check`."""
        wait_until(lambda: any(f" warning {event} " in line and words in line for line in self.node.log().splitlines()), event)
        for command in (["status"], ["config", "check"]):
            self.assertIn(words, " ".join(self.node.run(*command, check=False).stdout.split()), command)

    def test_a_typo_in_the_domain_is_said_and_bounces_nothing(self):
        self.node.start()
        self.node.run("user", "add", "carol@example.test", "--password-stdin", stdin="posthorn\n")
        self.assertEqual(self.node.stop(), 0)
        with open(self.node.config) as file:
            text = file.read()
        with open(self.node.config, "w") as file:
            file.write(text.replace("example.test", "exmaple.test"))
        self.assertIn("were not compared with its accounts", self.node.run("config", "check").stderr)
        self.node.start()
        self.addCleanup(self.node.stop)
        self.said_everywhere("domain_not_served", "example.test is not served")
        with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
            self.send()
        self.assertEqual(refused.exception.recipients[ALICE][0], 451)

    def test_mail_that_leads_nowhere_is_said(self):
        aliases = os.path.join(self.node.folder, "aliases")
        with open(aliases, "w") as file:
            file.write("info: nobody\n")
        self.node.change_config(f'postmaster = "{ALICE}"', f'postmaster = "gone@example.test"\nalias_files = ["{aliases}"]')
        self.node.start()
        self.addCleanup(self.node.stop)
        self.said_everywhere("postmaster_missing", "gone@example.test")
        self.said_everywhere("configured_in_vain", "nobody@example.test")


if __name__ == "__main__":
    unittest.main(verbosity=2)
