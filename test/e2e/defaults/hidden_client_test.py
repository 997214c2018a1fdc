"""Sent mail does not tell where its author was."""

import email
import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, PARTNER, DefaultSite, message
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests


class HiddenClientTest(unittest.TestCase):
    def received_field(self, site):
        count = len(site.far.mails)
        site.submit(message("Plans", ANN, PARTNER))
        wait_until(lambda: len(site.far.mails) > count, "the mail")
        return email.message_from_bytes(site.far.mails[-1].text)["Received"]

    def test_the_client_is_hidden_until_a_policy_shows_it(self):
        with DefaultSite() as site:
            self.assertNotRegex(self.received_field(site), r"laptop|127\.0\.0\.1")
            site.run("policy", "set", "--hide-client-ip", "off")
            self.assertIn("from laptop", self.received_field(site))


if __name__ == "__main__":
    run_tests()
