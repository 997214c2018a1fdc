"""Sends the same CalDAV and CardDAV requests to Posthorn and Cyrus 3.12. They may differ only as cyrus_differences.py says.

SEED=NUMBER chooses another sequence of requests.
"""

import os
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.cyrus_differences import KNOWN
from dav.cyrus_scenario import Account, Scenario
from dav.dav_client import BOOK, CALENDAR, DavClient
from fixtures import cyrus_server
from fixtures.jmap_client import JmapNode, PlainClient
from fixtures.run_tests import run_tests

SEED, STEPS = int(os.environ.get("SEED", "1")), 1000


@unittest.skipIf(cyrus_server.why_not(), cyrus_server.why_not() or "")
class CyrusDifferentialTest(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.ours = Account(DavClient(self.enterContext(self.enterContext(JmapNode()).client())), CALENDAR, BOOK)
        # In memory, because Cyrus flushes many times for each write.
        folder = self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm"))
        cyrus = self.enterContext(cyrus_server.CyrusServer(folder, cyrus_server.DAV_SETTINGS))
        client = self.enterContext(PlainClient(cyrus.http_port, cyrus_server.LOGIN, cyrus_server.PASSWORD))
        paths = (f"/dav/{home}/user/{cyrus_server.LOGIN}/Default/" for home in ("calendars", "addressbooks"))
        self.theirs = Account(DavClient(client), *paths)

    def test_random_requests_get_equal_answers(self) -> None:
        ours, theirs = Scenario(self.ours, SEED), Scenario(self.theirs, SEED)
        for number in range(STEPS):
            (request, our_answer), (_, their_answer) = ours.step(), theirs.step()
            self.assertEqual(our_answer, their_answer, f"Posthorn and Cyrus, with SEED={SEED} at step {number}: {request}")

    def test_the_known_differences(self) -> None:
        for known in KNOWN:
            for account, expected in ((self.ours, known.ours), (self.theirs, known.theirs)):
                for content in known.stored:
                    account.dav.store(account.path("a.vcf" if b"VCARD" in content else "a.ics"), content)
                with self.subTest(known.reason, at="Posthorn" if account is self.ours else "Cyrus"):
                    self.assertEqual(known.ask(account), expected)
                for name in ("a.ics", "b.ics", "a.vcf", "b.vcf"):
                    account.dav.delete(account.path(name))


if __name__ == "__main__":
    run_tests()
