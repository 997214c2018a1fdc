"""`posthorn dkim` and the signatures of outgoing mail: a DNS and a next hop of our own, and a verifier that shares no code with the node."""

import json
import os
import shutil
import smtplib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from outgoing.dkim_verifier import signatures
from fixtures.dns_server import DnsServer
from fixtures.outgoing_mail import queue_is_empty, submit
from fixtures.posthorn_node import POSTHORN, ROOT, Node, await_log, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests

TEXT = "From: Alice <alice@example.test>\r\nTo: who@far.test\r\nSubject: {}\r\n\r\nA  mail \r\n.with a dot\r\n\r\n"


class DkimTest(unittest.TestCase):
    def setUp(self):
        self.dns = self.enterContext(DnsServer())
        self.remote = self.enterContext(RemoteServer())
        self.node = Node(top=f'dns.servers = ["{self.dns.server}"]', deliver=f'routes = ["* smtp:127.0.0.1:{self.remote.port}"]')
        self.addCleanup(self.node.__exit__)
        self.records = {}
        self.sent = 0

    def dkim(self, *arguments, code=0):
        """The keys that the command tells of."""
        done = subprocess.run([POSTHORN, "--config", self.node.config, "--json", "dkim", *arguments], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def publish(self, key):
        self.dns.add(key["record_name"], "TXT", key["record"])
        self.records[key["record_name"]] = key["record"]

    def signers(self):
        """The selectors by which a new mail is signed, each verified."""
        self.sent += 1
        submit(self.node, ["who@far.test"], TEXT.format(self.sent))
        wait_until(lambda: len(self.remote.mails) == self.sent, "the mail")
        # A node that is killed before it has stored the outcome sends the mail again.
        wait_until(lambda: queue_is_empty(self.node), "the stored outcome")
        found = signatures(self.remote.mails[-1].text, self.records)
        for domain, selector, is_right in found:
            self.assertEqual((domain, is_right), ("example.test", True), selector)
        return [selector for _, selector, _ in found]

    def test_mail_of_a_careless_script_is_repaired_before_it_is_signed(self):
        self.node.start()
        self.publish(self.dkim("add", "example.test", "--now")[0])
        submit(self.node, ["who@far.test"], "From: Shop, Inc. <alice@example.test>\r\nTo: Roe, Ann <who@far.test>\r\nBackup done.\r\n")
        wait_until(lambda: self.remote.mails, "the mail")
        text = self.remote.mails[0].text
        self.assertIn(b'From: "Shop, Inc." <alice@example.test>\r\nTo: "Roe, Ann" <who@far.test>\r\n\r\nBackup done.\r\n', text)
        self.assertEqual([is_right for _, _, is_right in signatures(text, self.records)], [True])

    def test_a_key_is_made_published_and_rolled_without_a_gap(self):
        self.node.start()
        self.assertEqual(self.signers(), [])
        first, = self.dkim("add", "example.test", "--selector", "one")
        self.assertEqual((first["state"], first["type"]), ("waiting", "rsa"))
        self.assertEqual(self.dkim("check", code=1)[0]["dns"], "missing")
        self.assertEqual(self.signers(), [])
        self.publish(first)
        self.assertEqual(self.dkim("check")[0]["state"], "signing")
        self.assertEqual(self.signers(), ["one"])

        second, = self.dkim("roll", "example.test")
        self.assertEqual(self.dkim("roll", "example.test")[0]["selector"], second["selector"], "it waits, and no other is made")
        self.assertEqual(self.signers(), ["one"])
        self.publish(second)
        states = {key["selector"]: key for key in self.dkim("check")}
        self.assertEqual(states["one"]["state"], "old")
        self.assertIn("record_can_go", states["one"])
        self.assertEqual(self.signers(), [second["selector"]])

        self.node.kill()
        self.node.start()
        self.assertEqual(self.signers(), [second["selector"]])
        self.assertEqual(self.dkim("remove", "example.test", second["selector"], "--yes")[0]["selector"], second["selector"])

    def start_with_inner_server(self, top=""):
        """This machine may relay, and info leads elsewhere."""
        aliases = os.path.join(self.node.folder, "virtual")
        with open(aliases, "w") as file:
            file.write("info@example.test ann@other.test\n")
        self.node.change_config("dns.servers", f"{top}\ndns.servers")
        self.node.change_config("[mail]", f'[mail]\ntrusted_networks = ["127.0.0.1"]\nvirtual_files = ["{aliases}"]')
        self.node.change_config('routes = ["*', f'routes = ["other.test smtp:localhost:{self.remote.port}", "*')
        self.node.start()
        self.publish(*self.dkim("add", "example.test", "--selector", "one"))
        self.dkim("check")

    def hand_on(self, *recipients):
        """Whether each recipient gets a mail with our signature that another server had before."""
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "inner.example.test") as smtp:
            smtp.sendmail("alice@example.test", recipients, "Received: from pc by inner; now\r\n" + TEXT.format("handed on"))
        wait_until(lambda: len(self.remote.mails) == len(recipients), "the mails")
        return {mail.recipients[0]: bool(signatures(mail.text, self.records)) for mail in self.remote.mails}

    def test_mail_of_an_inner_server_is_signed_for_whom_no_alias_leads_to(self):
        self.start_with_inner_server()
        self.assertEqual(self.hand_on("info@example.test", "who@far.test"), {"ann@other.test": False, "who@far.test": True})

    def test_nothing_is_signed_that_a_server_in_front_hands_on(self):
        self.start_with_inner_server('filter.relays_in_front = ["127.0.0.1"]')
        self.assertEqual(self.hand_on("who@far.test"), {"who@far.test": False})

    def test_both_types_sign_and_are_there_after_a_backup_and_a_restore(self):
        self.node.start()
        for key in self.dkim("add", "example.test", "--ed25519", "--now"):
            self.publish(key)
        before = self.signers()
        self.assertEqual(len(before), 2)
        folder = tempfile.mkdtemp(dir=os.path.join(ROOT, "build/e2e"))
        self.addCleanup(shutil.rmtree, folder)
        self.node.run("backup", os.path.join(folder, "backups"))
        self.node.kill()
        for name in os.listdir(self.node.folder):
            path = os.path.join(self.node.folder, name)
            if path not in (self.node.config, self.node.log_path):
                shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)
        self.node.run("restore", "--allow-newer-mail", os.path.join(folder, "backups"))
        self.node.start()
        self.assertEqual(self.signers(), before)

    def test_a_new_domain_has_a_key_that_is_in_the_way_of_no_script(self) -> None:
        self.node.start()

        def keys_of(domain: str) -> list[tuple[str, str]]:
            return sorted((key["selector"], key["state"]) for key in self.node.call("dkim.list", domain=domain)["keys"])

        self.assertIn("added a.test, with a DKIM key", self.node.run("domain", "add", "a.test").stdout)
        (first,) = self.dkim()
        self.assertEqual((first["state"], self.dkim("add", "a.test")[0]["record"]), ("waiting", first["record"]))
        now = self.dkim("add", "a.test", "--now", "--ed25519")
        self.assertEqual((now[0]["record"], [key["state"] for key in now]), (first["record"], ["signing", "signing"]))

        for domain in ("b.test", "c.test", "d.test"):
            self.node.call("domain.add", domain=domain)
        self.dkim("add", "b.test", "--selector", "s1")
        self.assertEqual(keys_of("b.test"), [("s1", "waiting")])
        pem = os.path.join(self.node.folder, "own.pem")
        subprocess.run(["openssl", "genpkey", "-quiet", "-algorithm", "rsa", "-out", pem], check=True)
        self.dkim("add", "c.test", "--key", pem, "--selector", "mail", "--now")
        self.assertEqual(keys_of("c.test"), [("mail", "signing")])
        self.assertEqual(len(keys_of("d.test")), 1)
        for domain in ("c.test", "d.test"):
            self.node.run("domain", "remove", domain)
        self.assertEqual((keys_of("c.test"), keys_of("d.test")), ([("mail", "signing")], []))

    def test_what_is_printed_can_be_pasted_and_holds_no_secret(self):
        self.node.start()
        done = self.node.run("dkim", "add", "example.test", "--selector", "s1")
        key, = self.dkim()
        self.assertIn(f"\n{key['record_name']}\n{key['record']}\n", done.stdout)
        strings = "".join(line.strip().strip('"') for line in done.stdout.splitlines() if line.startswith('    "'))
        self.assertEqual(strings, key["record"])
        self.assertTrue(all(len(line) <= 80 for line in done.stdout.splitlines() if line != key["record"]), done.stdout)
        self.assertIn("waits for its record", self.node.run("dkim").stdout)
        self.assertIn(f"{key['record_name']}. TXT", self.node.run("dns").stdout)
        check = ("dns", "--check", "--mail-server", f"127.0.0.1:{self.remote.port}")
        self.assertIn(f"missing  DKIM of {key['record_name']}", self.node.run(*check, check=False).stdout)
        self.publish(key)
        self.assertIn(f"ok       DKIM of {key['record_name']}", self.node.run(*check, check=False).stdout)
        again = self.node.run("dkim", "add", "example.test", check=False)
        self.assertEqual(again.returncode, 1)
        self.assertIn("`posthorn dkim roll example.test` rotates it", again.stderr)
        with open(os.path.join(self.node.folder, "no.key"), "w") as file:
            file.write("no key\n")
        self.assertEqual(self.node.run("dkim", "add", "other.test", "--key", file.name, check=False).returncode, 1)
        await_log(self.node, r"dkim\.add")
        self.assertNotIn("warning", self.node.run("dkim").stdout)
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-outform", "DER", "-out", file.name], check=True)
        self.dkim("add", "gone.test", "--key", file.name, "--selector", "der", "--now")
        self.assertRegex(self.node.run("dkim").stdout, r"(?s)warning: gone.test is not a domain of this server.*dkim remove gone.test der")
        self.assertNotIn("PRIVATE KEY", self.node.log())


if __name__ == "__main__":
    run_tests()
