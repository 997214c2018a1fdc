"""An API token expires unless its creator asks otherwise."""

import os
import sys
import unittest
from datetime import datetime

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import DefaultSite
from fixtures.posthorn_node import FAKETIME, Node, with_clock
from fixtures.run_tests import run_tests


class TokenExpiryTest(unittest.TestCase):
    def test_a_token_lasts_a_year_by_default(self):
        with DefaultSite() as site:
            for name, arguments, days in ("plain", {}, 365), ("short", {"days": 2}, 2):
                token = site.call("token.add", name=name, role="admin", **arguments)
                self.assertEqual((datetime.fromisoformat(token["expires"]) - datetime.fromisoformat(token["created"])).days, days)
            self.assertNotIn("expires", site.call("token.add", name="lasting", role="admin", never_expires=True))
            self.assertIn("not both", site.run("token", "add", "both", "admin", "--days", "2", "--never-expires", check=False).stderr)

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_status_warns_before_a_token_expires_until_it_is_revoked(self):
        with Node() as node:
            node.call("token.add", name="provisioning", role="admin")
            self.assertNotIn("warning: token", node.run("status").stdout)
            node.stop()
            node.program = with_clock("+340d")
            node.start()
            self.assertIn('warning: token: the API token "provisioning" expires on', node.run("status").stdout)
            node.call("token.revoke", name="provisioning")
            self.assertNotIn("warning: token", node.run("status").stdout)


if __name__ == "__main__":
    run_tests()
