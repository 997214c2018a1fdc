"""A password that is typed in place of the user name is not logged."""

import imaplib
import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, TLS, DefaultSite
from fixtures.posthorn_node import await_log
from fixtures.run_tests import run_tests


class TypedPasswordTest(unittest.TestCase):
    def test_the_log_names_only_accounts(self):
        with DefaultSite() as site:
            for name in ("kettle-in-the-wrong-field", "kettle@home.again", ANN):
                with imaplib.IMAP4_SSL("127.0.0.1", site.ports["imaps"], ssl_context=TLS, timeout=60) as client:
                    self.assertRaises(imaplib.IMAP4.error, client.login, name, "wrong")
            await_log(site, f"login_failed protocol=imap account={ANN} ")
            self.assertEqual(site.log().count("login_failed protocol=imap account=unknown "), 2)
            self.assertNotRegex(site.log() + site.run("audit").stdout, "kettle[-@]")


if __name__ == "__main__":
    run_tests()
