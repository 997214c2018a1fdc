"""`status` says when DANE protects nothing."""

import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import DefaultSite
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests


class DaneStatusTest(unittest.TestCase):
    def test_a_resolver_that_does_not_validate_is_reported(self):
        with DefaultSite({"deliver.routes": []}) as site:
            wait_until(lambda: "deliver.dane: has no effect" in site.run("status").stdout, "the note on DANE")


if __name__ == "__main__":
    run_tests()
