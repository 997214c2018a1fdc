"""ManageSieve at a real node: with Debian's sieve-connect, and command by command."""

import base64
import hashlib
import hmac
import os
import subprocess
import sys
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import PEERS, await_log
from fixtures.run_tests import run_tests
from fixtures.sieve_node import ALICE, BOB, ManageSieve, SieveCase

SCRIPT = 'require ["fileinto", "mailbox"];\r\nfileinto :create "Filed"; # Grüße\r\n'


class ManageSieveTest(SieveCase):
    def connect(self, **options):
        return self.enterContext(ManageSieve(self.node.ports["managesieve"], **options))

    def sieve_connect(self, *arguments):
        return subprocess.run([os.path.join(PEERS, "sieve-connect"), "--server", "127.0.0.1", "--nosrv", "--port",
                               str(self.node.ports["managesieve"]), "--user", ALICE, "--passwordfd", "0", "--notlsverify", *arguments],
                              input="posthorn\n", capture_output=True, text=True, timeout=60, check=False)

    def test_sieve_connect_uploads_activates_and_downloads_over_tls(self):
        self.start()
        copy = os.path.join(self.node.folder, "copy")
        for arguments in (("--upload", "--localsieve", self.write("rules", SCRIPT)), ("--activate",), ("--download", "--localsieve", copy)):
            done = self.sieve_connect(*arguments, "--remotesieve", "rules")
            self.assertEqual(done.returncode, 0, done.stderr)
        with open(copy, encoding="utf-8") as file:
            self.assertEqual(file.read().split(), SCRIPT.split())
        self.assertIn('"rules" ACTIVE', self.sieve_connect("--list").stdout)
        refused = self.sieve_connect("--checkscript", "--localsieve", self.write("bad", "keep;\nfrob;\n"))
        self.assertIn("line 2: there is no command", refused.stdout + refused.stderr)
        self.send("filed")
        self.settle()
        self.assertEqual(self.subjects("Filed"), ["filed"])
        await_log(self.node, f"login protocol=managesieve account={ALICE} client=127.0.0.1 tls=TLS")

    def test_each_command_answers_with_the_codes_of_rfc_5804(self):
        self.start()
        client = self.connect()
        self.assertIn('NO "log in first"', client.do("LISTSCRIPTS"))
        self.assertRegex(client.log_in(), "^OK")
        for command, literal, answer in (
                ('PUTSCRIPT "a"', SCRIPT, "OK"), ('PUTSCRIPT "b"', "keep;", "OK"), ('PUTSCRIPT "a"', "frob;", 'NO "line 1'),
                ('PUTSCRIPT ""', "keep;", 'NO "a script name'), ('PUTSCRIPT "c"', "#" * 200_000, "NO (QUOTA/MAXSIZE)"),
                ('HAVESPACE "c" 128000', None, "OK"), ('HAVESPACE "c" 128001', None, "NO (QUOTA"), ('SETACTIVE "a"', None, "OK"),
                ('SETACTIVE "c"', None, "NO (NONEXISTENT)"), ('DELETESCRIPT "a"', None, "NO (ACTIVE)"),
                ('RENAMESCRIPT "a" "b"', None, "NO (ALREADYEXISTS)"), ('RENAMESCRIPT "a"', 'ü "x"', "OK"),
                ("LISTSCRIPTS", None, '"b"\r\n"ü \\"x\\"" ACTIVE\r\nOK'), ('GETSCRIPT "a"', None, "NO (NONEXISTENT)"),
                ("GETSCRIPT", 'ü "x"', f"{{{len(SCRIPT.encode())}}}\r\n{SCRIPT}\r\nOK"), ('SETACTIVE ""', None, "OK"),
                ('DELETESCRIPT "b"', None, "OK"), ('NOOP "t"', None, 'OK (TAG "t")'), ("FROB", None, "NO")):
            self.assertEqual(client.do(command, literal)[:len(answer)], answer, command)
        for number in range(63):
            self.assertRegex(client.do(f'PUTSCRIPT "{number}"', "keep;"), "^OK")
        self.assertIn('NO (QUOTA) "an account may have at most 64 scripts"', client.do('PUTSCRIPT "last"', "keep;"))
        other = self.connect()
        other.log_in(BOB)
        self.assertRegex(other.do("LISTSCRIPTS"), "^OK")
        self.assertEqual((client.do("LOGOUT")[:2], client.read()), ("OK", ""))

    def test_behind_a_proxy_a_login_needs_tls_and_failures_name_the_client(self):
        self.start(top='proxy.networks = ["127.0.0.1"]')
        client = self.connect(first_bytes=b"PROXY TCP4 192.0.2.7 192.0.2.1 40000 4190\r\n")
        self.assertIn('"SASL" ""\r\n"STARTTLS"\r\n', client.greeting)
        self.assertIn("ENCRYPT-NEEDED", client.log_in())
        # What follows STARTTLS in the clear is dropped.
        self.assertNotIn("STARTTLS", client.start_tls("STARTTLS\r\nLOGOUT"))
        self.assertEqual([client.log_in(password="wrong")[:3] for _ in range(3)], ["NO ", "NO ", "BYE"])
        await_log(self.node, f'login_failed protocol=managesieve account={ALICE} client=192.0.2.7 reason="the address or', times=3)

    def test_scram_proves_the_server_and_a_kick_ends_the_session(self):
        self.start()
        client = self.connect()
        first = f"n={ALICE},r=nonce"
        client.send(f'AUTHENTICATE "SCRAM-SHA-256" "{base64.b64encode(b"n,," + first.encode()).decode()}"')
        challenge = base64.b64decode(client.file.readline()).decode()
        fields = dict(field.split("=", 1) for field in challenge.split(","))
        salted = hashlib.pbkdf2_hmac("sha256", b"posthorn", base64.b64decode(fields["s"]), int(fields["i"]))
        final = f"c=biws,r={fields['r']}"
        signed = f"{first},{challenge},{final}".encode()
        key = hmac.digest(salted, b"Client Key", "sha256")
        proof = bytes(a ^ b for a, b in zip(key, hmac.digest(hashlib.sha256(key).digest(), signed, "sha256")))
        verifier = b"v=" + base64.b64encode(hmac.digest(hmac.digest(salted, b"Server Key", "sha256"), signed, "sha256"))
        answer = client.do('"' + base64.b64encode(final.encode() + b",p=" + base64.b64encode(proof)).decode() + '"')
        self.assertIn(f'OK (SASL "{base64.b64encode(verifier).decode()}")', answer)
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/metrics") as page:
            self.assertIn('posthorn_logins_total{protocol="managesieve",result="ok"} 1', page.read().decode())
        self.assertIn("managesieve", self.node.run("user", "sessions").stdout)
        self.node.run("user", "kick", ALICE)
        self.assertEqual(client.read(), "")


if __name__ == "__main__":
    run_tests()
