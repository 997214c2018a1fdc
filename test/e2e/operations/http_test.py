"""The HTTP server of a real node, on session threads: HTTPS with curl and Python, and health checks in an SMTP flood."""

import http.client
import os
import pathlib
import smtplib
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import Node, free_port, message, wait_until
from fixtures.remote_server import make_certificate
from fixtures.run_tests import run_tests

NAME = "mx.example.test"
FLOOD_CLIENTS = 16


class HttpTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        make_certificate(cls.folder, NAME)
        tls = f'[tls]\ncertificate = "{cls.folder}/cert.pem"\nkey = "{cls.folder}/key.pem"'
        cls.port = free_port()
        cls.url = f"https://{NAME}:{cls.port}"
        cls.node = Node(deliver="workers = 0", smtp=f'path = "queue"\n{tls}')
        cls.node.change_config("[http]\n", f'[http]\nlisten_tls = ["127.0.0.1:{cls.port}"]\n')
        cls.enterClassContext(cls.node)

    def curl(self, path, *options):
        """Verifies the certificate. The headers and the body."""
        return subprocess.run(["curl", "-sS", "--include", "--noproxy", "*", "--max-time", "30", "--cacert", f"{self.folder}/cert.pem",
                               "--resolve", f"{NAME}:{self.port}:127.0.0.1", *options, self.url + path],
                              capture_output=True, text=True, check=True).stdout

    def send_mail(self):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "client.test", timeout=60) as client:
            client.sendmail("you@example.org", "alice@example.test", message("waits"))

    def test_all_pages_are_served_over_tls(self):
        for path in ("/", "/healthz", "/readyz"):
            self.assertIn("HTTP/1.1 200 OK", self.curl(path), path)
        self.assertRegex(self.curl("/metrics"), r'posthorn_sessions\{protocol="https"\} [1-9]')

    def test_the_certificate_follows_a_reload(self):
        def served():
            return ssl.get_server_certificate(("127.0.0.1", self.port))
        old = served()
        make_certificate(self.folder, NAME)
        self.assertEqual(served(), old)
        self.node.run("reload")
        self.assertEqual(served(), pathlib.Path(self.folder, "cert.pem").read_text())

    def test_health_and_metrics_answer_in_an_smtp_flood(self):
        stop, sent = threading.Event(), []

        def flood():
            while not stop.is_set():
                try:
                    self.send_mail()
                    sent.append(1)
                except OSError:
                    pass  # The node may defer a flood.
        senders = [threading.Thread(target=flood) for _ in range(FLOOD_CLIENTS)]
        for sender in senders:
            sender.start()
        try:
            wait_until(lambda: len(sent) >= FLOOD_CLIENTS, "the flood has begun")
            for path in ("/healthz", "/metrics") * 10:
                connection = http.client.HTTPConnection("127.0.0.1", self.node.ports["http"], timeout=10)
                connection.request("GET", path)
                self.assertEqual(connection.getresponse().status, 200, path)
                connection.close()
        finally:
            stop.set()
            for sender in senders:
                sender.join()


if __name__ == "__main__":
    run_tests()
