"""A relayhost with a public name gets mail only over verified TLS."""

import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, PARTNER, DefaultSite, message
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import run_tests


class RelayhostTlsTest(unittest.TestCase):
    def test_mail_waits_while_the_relayhost_offers_no_tls(self):
        relay = self.enterContext(RemoteServer())
        site = DefaultSite({"deliver.routes": [f"* smtp:relay.far.test:{relay.port}"]})
        site.dns.add("relay.far.test", "A", "127.0.0.1")
        with site:
            site.submit(message("Plans", ANN, PARTNER))
            wait_until(lambda: relay.mails or "TLS" in site.run("queue", "list").stdout, "the first attempt")
            self.assertEqual(relay.mails, [])


if __name__ == "__main__":
    run_tests()
