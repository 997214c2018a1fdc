"""The main path of CalDAV and CardDAV at one node. The rules are tested in src/dav."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_case import DavCase
from dav.dav_client import card, event, precondition, unfolded
from fixtures.organisation import ALICE, BOB
from fixtures.run_tests import run_tests


class ProtocolTest(DavCase):
    def test_a_client_finds_stores_queries_and_syncs(self) -> None:
        self.start()
        self.posthorn("alias", "add", "al@example.test", ALICE)
        self.posthorn("alias", "add", "both@example.test", ALICE, BOB)
        dav = self.dav()
        root = dav.http("PROPFIND", "/.well-known/caldav").headers["Location"]
        (principal,) = dav.properties(root, "D:current-user-principal").hrefs("D:current-user-principal")
        own = dav.properties(principal, "C:calendar-home-set", "R:addressbook-home-set", "C:calendar-user-address-set")
        self.assertEqual(own.hrefs("C:calendar-user-address-set"),
                         [f"mailto:{name}@example.test" for name in ("alice", "postmaster", "al")])
        (calendar,) = dav.collections(own.hrefs("C:calendar-home-set")[0])
        (book,) = dav.collections(own.hrefs("R:addressbook-home-set")[0])

        _, token = dav.sync(calendar)
        series, person = event("series", "RRULE:FREQ=WEEKLY", summary="Café & <tea>"), card("erika")
        etag = dav.store(calendar + "series.ics", series, If_None_Match="*")
        dav.store(book + "erika.vcf", person)
        self.assertEqual(dav.put(calendar + "series.ics", series, If_Match='"old"').status, 412)
        self.assertEqual(precondition(dav.put(calendar + "series.ics", event("other"))), "C:no-uid-conflict")
        self.assertEqual(self.dav(BOB).http("GET", calendar + "series.ics").status, 404)

        self.node.kill()
        self.node.start()
        self.assertEqual(dav.get(calendar + "series.ics"), series)
        self.assertEqual(dav.multiget(book, [book + "erika.vcf"])[book + "erika.vcf"].text("R:address-data"), person.decode())
        (april,) = dav.between(calendar, "20270401T000000Z", "20270501T000000Z", expand=True).values()
        self.assertEqual(unfolded(april).count("BEGIN:VEVENT"), 4)
        changes, token = dav.sync(calendar, token)
        self.assertEqual(changes, {calendar + "series.ics": etag})
        self.assertEqual(dav.delete(calendar + "series.ics", If_Match=etag), 204)
        self.assertEqual(dav.sync(calendar, token)[0], {calendar + "series.ics": None})


if __name__ == "__main__":
    run_tests()
