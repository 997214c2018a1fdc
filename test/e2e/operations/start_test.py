"""A node starts quickly, stops cleanly, and keeps everything across restarts; the subcommands work against it."""

import base64
import json
import os
import re
import shutil
import signal
import smtplib
import socket
import stat
import subprocess
import sys
import unittest
from unittest import mock
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import POSTHORN, Node, await_log, message, processor_seconds, wait_until

ALICE = "alice@example.test"


class StartTest(unittest.TestCase):
    def test_the_first_start_takes_less_than_5_s_of_cpu_time_and_later_ones_1_s(self):
        node = Node(volume_size="4GiB", segment_size="64MiB")  # As config/dev.toml.
        self.addCleanup(shutil.rmtree, node.folder)
        node.start()
        self.assertLess(processor_seconds(node), 5)
        with open(f"/proc/{node.pid}/io") as counts:
            self.assertLess(int(re.search(r"write_bytes: (\d+)", counts.read())[1]), 4 << 30, "it waited until the volume was zeroed")
        self.assertEqual(node.stop(), 0)
        node.start()
        self.assertLess(processor_seconds(node), 1)
        with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
            client.sendmail("you@example.org", [ALICE], message("kept"))
        self.assertEqual(node.stop(), 0)
        node.start()
        self.assertLess(processor_seconds(node), 1)
        self.assertEqual(node.stop(), 0)

    def test_a_start_that_takes_long_can_be_ended(self):
        node = Node()
        self.addCleanup(shutil.rmtree, node.folder)
        os.mkfifo(node.folder + "/known-clients")  # Nobody ever writes to it.
        with open(node.log_path, "ab") as log:
            process = subprocess.Popen([POSTHORN, "serve", "--config", node.config], stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        await_log(node, " volume_open ")
        process.terminate()
        self.assertEqual(process.wait(20), -signal.SIGTERM)

    def test_it_outlives_whoever_reads_its_log(self):
        node = Node()
        self.addCleanup(shutil.rmtree, node.folder)
        process = subprocess.Popen([POSTHORN, "serve", "--config", node.config], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.assertTrue(any(line.startswith(b"  http") for line in process.stdout))
        process.stderr.close()
        node.run("reload")  # Which is a line of the log.
        process.terminate()
        self.assertEqual(process.wait(30), 0)

    def test_subcommands_work_over_the_control_socket(self):
        with Node() as node:
            mode = stat.S_IMODE(os.stat(os.path.join(node.folder, "control.sock")).st_mode)
            self.assertEqual(mode, 0o660)
            node.run("user", "add", "carol@example.test", "--password-stdin", stdin="secret\n")
            listed = [json.loads(line) for line in node.run("user", "list", "--json").stdout.splitlines()]
            self.assertIn("carol@example.test", [account["address"] for account in listed])
            with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
                client.login("carol@example.test", "secret")
            node.run("user", "passwd", "carol@example.test", "--password-stdin", stdin="other\n")
            with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
                with self.assertRaises(smtplib.SMTPAuthenticationError):
                    client.login("carol@example.test", "secret")
                client.login("carol@example.test", "other")
            node.run("user", "remove", "carol@example.test", "--yes")
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
                    client.sendmail("x@src.test", ["carol@example.test"], message("x"))
            del refused
            foreign = node.run("user", "add", "x@elsewhere.test", "--password-stdin", stdin="secret\n", check=False)
            self.assertEqual(foreign.returncode, 1)
            self.assertEqual(len(foreign.stderr.strip().splitlines()), 1)
            self.assertIn("version", node.run("status", "--json").stdout)
            self.assertTrue(node.run("version").stdout.strip())
            self.assertRegex(node.run("status").stdout, r"(?m)^domains   example\.test.*; \d+ accounts?; self-signed certificate$")

    def test_the_service_manager_is_told_why_a_start_failed(self):
        node = Node()
        self.addCleanup(shutil.rmtree, node.folder)
        node.change_config("[volume]", "nonsense\n[volume]")
        name = f"posthorn-test-{os.getpid()}"
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, mock.patch.dict(os.environ, NOTIFY_SOCKET="@" + name):
            manager.bind("\0" + name)
            self.assertEqual(node.run("serve", check=False).returncode, 78)
            self.assertRegex(manager.recv(4096, socket.MSG_DONTWAIT).decode(), r"^STATUS=.*\.toml:\d+: ")

    def test_a_command_without_a_node_says_so(self):
        node = Node()
        self.addCleanup(shutil.rmtree, node.folder)
        done = node.run("status", check=False)
        self.assertEqual(done.returncode, 75)
        self.assertEqual(len(done.stderr.strip().splitlines()), 1)

    def test_each_delivery_is_one_line_of_the_log_on_both_paths(self):
        for path in ("auto", "queue"):
            with Node(smtp=f'path = "{path}"') as node:
                with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                    client.sendmail("you@example.org", [ALICE, "bob@example.test"], message("logged"))

                def lines(node=node):
                    return re.findall(r" info delivery (id=.*)", node.log())

                wait_until(lambda lines=lines: len(lines()) == 2, "two deliveries in the log")
                for line, address in zip(sorted(lines(), key=lambda line: "bob" in line), (ALICE, "bob@example.test")):
                    fields = dict(field.split("=", 1) for field in line.split(" ") if "=" in field)
                    self.assertTrue(fields["id"])
                    self.assertEqual((fields["from"], fields["to"], fields["relay"]), ("you@example.org", address, "local"))
                    self.assertLessEqual(float(fields["delay"]), json.loads(node.run("status", "--json").stdout)["uptime_seconds"] + 1)
                    self.assertEqual((fields["dsn"], fields["status"]), ("2.0.0", "delivered"))

    def test_http_tells_metrics_and_health(self):
        with Node() as node:
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                client.sendmail("you@example.org", [ALICE], message("counted"))
            with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
                client.ehlo()
                guess = base64.b64encode(f"\0{ALICE}\0guess".encode()).decode()
                self.assertEqual(client.docmd("AUTH", "PLAIN " + guess)[0], 535)
            base = f"http://127.0.0.1:{node.ports['http']}"
            for path in ("/healthz", "/readyz"):
                with urllib.request.urlopen(base + path, timeout=10) as answer:
                    self.assertEqual(answer.status, 200)
            with urllib.request.urlopen(base + "/metrics", timeout=10) as answer:
                text = answer.read().decode()
            self.assertIn('posthorn_smtp_mails_accepted_total{path="direct"} 1', text)
            self.assertIn('posthorn_logins_total{protocol="smtp",result="wrong"} 1', text)
            self.assertTrue(text.endswith("# EOF\n"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
