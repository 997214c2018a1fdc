"""Signatures of ours pass at OpenDKIM, dkimpy and Mail::DKIM, and theirs pass here: DKIM and ARC. No DNS is asked: all read the
keys from a file."""

import base64
import contextlib
import functools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.outgoing_mail import submit
from fixtures.posthorn_node import PEERS, ROOT, Node, wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests

TOOL = os.environ.get("DKIM_TOOL", os.path.join(ROOT, "build/release/test/dkim_tool"))
HERE = os.path.dirname(os.path.abspath(__file__))
DOMAIN = "example.org"
START = "From: Joe <joe@example.org>\nTo: sue@example.net\nSubject: hello\nDate: Fri, 11 Jul 2003 21:00:37 -0700\nMessage-ID: <1@example.org>\n"
MAILS = {
    "plain": START + "\nHello,\n\nJoe\n",
    "no body": START,
    "empty lines": START + "\n\n\nHello\n\n\n\n",
    "spaces": START + "\n  a  b \t c \n\t\n \nd\n",
    "folded": START.replace("sue@example.net", "sue@example.net,\n\tann@example.net,  \n  bob@example.net") + "\nx\n",
    "8-bit": START.replace("hello", "Grüße") + "Content-Type: text/plain; charset=utf-8\n\nGrüße\n",
    "long": START + "\n" + "A line of text that is repeated.\n" * 3000,
}
FORMS = ["relaxed/relaxed", "relaxed/simple", "simple/relaxed", "simple/simple"]


def wire(text):
    """As the mail goes over the wire."""
    mail = text if "\n\n" in text else text + "\n"
    return mail.replace("\n", "\r\n").encode()


def run(*command, mail=b""):
    done = subprocess.run(command, input=mail, capture_output=True, timeout=60, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command}: exit code {done.returncode}: {done.stderr.decode(errors='replace')}")
    return done.stdout


@functools.cache
def started(interpreter, script):
    """Once: it takes longer to start than to answer."""
    stack = contextlib.ExitStack()
    unittest.addModuleCleanup(stack.close)
    return stack.enter_context(subprocess.Popen([os.path.join(PEERS, interpreter), os.path.join(HERE, script)],
                                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))


def ask(peer, words, mail):
    print(base64.b64encode(mail).decode(), *words, sep="\t", file=peer.stdin, flush=True)
    if not (answer := peer.stdout.readline()):
        raise AssertionError(f"{peer.args} has ended at {words}")
    return base64.b64decode(answer)


class OpenDkim:
    """Its test mode prints what it would add to a mail."""

    algorithms = ["rsa-sha256", "ed25519-sha256"]

    def __init__(self, folder):
        self.folder = folder

    def added(self, mail, config, value):
        path = os.path.join(self.folder, "opendkim")
        with open(path + ".eml", "wb") as file:
            file.write(mail)
        with open(path + ".conf", "w", encoding="ascii") as file:
            file.write(config + "\nRequireSafeKeys no\n")
        told = run(os.path.join(PEERS, "opendkim"), "-x", path + ".conf", "-t", path + ".eml", "-vvv").decode(errors="replace")
        found = re.search(rf"hname='{value}' hvalue='(.*?)'\n", told, re.DOTALL)
        return found.group(1) if found else ""

    def verify(self, mail, records):
        found = re.search(r"dkim=(\w+)", self.added(mail, f"Mode v\nTestPublicKeys {records}", "Authentication-Results"))
        return found.group(1) if found else "none"

    def sign(self, mail, key, selector, forms, algorithm):
        config = f"Mode s\nDomain {DOMAIN}\nSelector {selector}\nKeyFile {key}\nCanonicalization {forms}\nSignatureAlgorithm {algorithm}"
        value = self.added(mail, config, "DKIM-Signature")
        return ("DKIM-Signature: " + value.replace("\n", "\r\n") + "\r\n").encode()


class Dkimpy:
    """It reads Ed25519 keys as the 32 bytes of RFC 8032, in Base64."""

    algorithms = ["rsa-sha256", "ed25519-sha256"]

    def __init__(self, folder):
        self.folder = folder

    @staticmethod
    def call(*words, mail):
        return ask(started("python3-dkim", "dkim_peer.py"), words, mail)

    def verify(self, mail, records):
        return self.call("verify", records, mail=mail).decode().strip()

    def sign(self, mail, key, selector, forms, algorithm):
        if algorithm == "ed25519-sha256":
            with open(key, encoding="ascii") as file:
                der = base64.b64decode("".join(file.read().splitlines()[1:-1]))
            key = os.path.join(self.folder, "seed")
            with open(key, "wb") as file:
                file.write(base64.b64encode(der[-32:]))
        return self.call("sign", key, DOMAIN, selector, forms, algorithm, mail=mail)

    def verify_chain(self, mail, records):
        return self.call("arc-verify", records, mail=mail).decode().strip()

    def seal(self, mail, key, selector, _):
        return self.call("arc-seal", key, DOMAIN, selector, mail=mail)


class MailDkim:
    """The version of Debian 12 knows no Ed25519."""

    algorithms = ["rsa-sha256"]

    def __init__(self, _):
        pass

    @staticmethod
    def call(*words, mail):
        return ask(started("perl-mail-dkim", "dkim_peer.pl"), words, mail)

    def verify(self, mail, records):
        return self.call("verify", records, mail=mail).decode().strip()

    def sign(self, mail, key, selector, forms, _):
        return self.call("sign", key, DOMAIN, selector, forms, mail=mail)

    def verify_chain(self, mail, records):
        return self.call("arc-verify", records, mail=mail).decode().strip()

    def seal(self, mail, key, selector, chain):
        return self.call("arc-seal", key, DOMAIN, selector, chain, mail=mail)


class DkimPeersTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.mkdtemp(prefix="posthorn-dkim-")
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.records = os.path.join(cls.folder, "records")
        cls.keys = {}
        with open(cls.records, "w", encoding="ascii") as records:
            for algorithm, kind in (("rsa-sha256", "rsa"), ("ed25519-sha256", "ed25519")):
                key = cls.keys[algorithm] = os.path.join(cls.folder, kind + ".pem")
                with open(key, "wb") as file:
                    file.write(run(TOOL, "make", kind))
                os.chmod(key, 0o600)
                records.write(f"{kind}._domainkey.{DOMAIN} {run(TOOL, 'record', key).decode()}")

    @staticmethod
    def selector(algorithm):
        return algorithm.split("-", maxsplit=1)[0]

    def verified(self, mail):
        """What we say: a line for each signature, then the chain."""
        return run(TOOL, "verify", self.records, mail=mail).decode().splitlines()

    def check_signatures(self, peer):
        for algorithm in peer.algorithms:
            selector = self.selector(algorithm)
            for name, text in MAILS.items():
                mail = wire(text)
                with self.subTest(algorithm=algorithm, mail=name):
                    ours = run(TOOL, "sign", self.keys[algorithm], DOMAIN, selector, mail=mail)
                    self.assertEqual(peer.verify(ours, self.records), "pass", ours[:2000])
                    if name == "plain":
                        self.assertNotEqual(peer.verify(ours.replace(b"Subject: ", b"Subject: x"), self.records), "pass")
                    for forms in FORMS:
                        theirs = peer.sign(mail, self.keys[algorithm], selector, forms, algorithm)
                        self.assertTrue(theirs.startswith(b"DKIM-Signature:"), theirs)
                        told = self.verified(theirs + mail)[0]
                        # OpenDKIM folds some fields anew once they are signed, which breaks those in simple form for itself too.
                        if forms.startswith("relaxed") or peer.verify(theirs + mail, self.records) == "pass":
                            self.assertRegex(told, rf"^dkim pass {DOMAIN} {selector} ", theirs)
                        self.assertRegex(self.verified(theirs + mail + b"x\r\n")[0], r"^dkim fail ")

    def test_all_of_them_verify_what_a_node_sends(self):
        with RemoteServer() as remote, Node(deliver=f'routes = ["* smtp:127.0.0.1:{remote.port}"]') as node:
            key = json.loads(node.run("--json", "dkim", "add", "example.test", "--now").stdout)
            submit(node, ["who@far.test"], "From: alice@example.test\r\nSubject: out\r\n\r\nA  mail \r\n.with a dot\r\n\r\n")
            wait_until(lambda: remote.mails, "the mail")
        records = os.path.join(self.folder, "node-records")
        with open(records, "w", encoding="ascii") as file:
            file.write(f"{key['record_name']} {key['record']}\n")
        mail = remote.mails[0].text
        for peer in (OpenDkim(self.folder), Dkimpy(self.folder), MailDkim(self.folder)):
            self.assertEqual(peer.verify(mail, records), "pass", peer)
            self.assertNotEqual(peer.verify(mail + b"more\r\n", records), "pass", peer)

    def test_opendkim(self):
        self.check_signatures(OpenDkim(self.folder))

    def test_dkimpy(self):
        self.check_signatures(Dkimpy(self.folder))

    def test_mail_dkim(self):
        self.check_signatures(MailDkim(self.folder))

    def test_chains_go_on_from_handler_to_handler(self):
        key = self.keys["rsa-sha256"]
        peers = [Dkimpy(self.folder), MailDkim(self.folder)]
        # What the peers seal. They want it above the sets before, with the state of the chain.
        found = f"Authentication-Results: {DOMAIN}; spf=pass smtp.mailfrom=joe@example.com; arc=pass\r\n".encode()
        for name, text in MAILS.items():
            for peer in peers:
                with self.subTest(mail=name, peer=type(peer).__name__):
                    mail = run(TOOL, "seal", key, DOMAIN, "rsa", self.records, mail=wire(text))
                    for other in peers:
                        self.assertRegex(other.verify_chain(mail, self.records), "^pass", mail[:3000])
                    mail = found + mail
                    mail = peer.seal(mail, key, "rsa", "pass") + mail
                    self.assertEqual(self.verified(mail)[-1].strip(), "arc pass", mail[:3000])
                    mail = run(TOOL, "seal", key, DOMAIN, "rsa", self.records, mail=mail)
                    self.assertIn(b"ARC-Seal: i=3;", mail)
                    for other in peers:
                        self.assertRegex(other.verify_chain(mail, self.records), "^pass", mail[:3000])
                        self.assertNotRegex(other.verify_chain(mail + b"x\r\n", self.records), "^pass")


if __name__ == "__main__":
    run_tests()
