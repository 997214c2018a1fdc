"""Calendars work in a cluster with a node of the last release, which `make upgrade-test` builds, and outlast its upgrade."""

import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_case import DavCase
from dav.dav_client import CALENDAR, event
from fixtures.cluster_case import OLDER, PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import POSTHORN, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, form, settle


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class MixedCluster(DavCase):
    node_count = 3

    def invite(self, uid: str) -> None:
        meeting = event(uid, f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE:mailto:{BOB}", start="20990301T090000Z").decode()
        text = (f"From: {ALICE}\r\nTo: {BOB}\r\nSubject: {uid}\r\nContent-Type: text/calendar; method=REQUEST\r\n\r\n"
                + meeting.replace("VERSION:2.0", "VERSION:2.0\r\nMETHOD:REQUEST"))
        self.assertEqual(self.deliver("", BOB, sender=ALICE, login=ALICE, text=text), 250)

    def test_invitations_arrive_before_and_after_the_last_node_is_upgraded(self) -> None:
        self.nodes = [self.make_node(number, program=[OLDER if number == 1 else POSTHORN],
                                     more=f'[public]\nlisten_tls = ["{self.network}.{number}:{self.https_port}"]')
                      for number in (1, 2, 3)]
        older, self.node = self.nodes[0], self.nodes[-1]
        await_fronts(self.without(self.nodes, form(self.nodes)))
        self.assertEqual(self.dav().put(CALENDAR + "early.ics", event("early")).status, 201)
        self.invite("before")
        self.await_subjects(BOB, "before")

        older.stop()
        older.program = [POSTHORN]
        older.start()
        await_fronts(self.without(self.nodes, settle(self.nodes)))
        wait_until(lambda: self.dav().put(CALENDAR + "late.ics", event("late")).status == 201, "the calendars", PATIENCE)
        self.invite("after")
        self.await_subjects(BOB, "before", "after")
        self.assertCountEqual([b"UID:after" in one for one in self.dav(BOB, node=older).objects().values()], [False, True])


if __name__ == "__main__":
    run_cluster_tests()
