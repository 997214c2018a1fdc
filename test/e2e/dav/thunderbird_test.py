"""Thunderbird's calendar and address book, against one node that restarts and against a cluster with a failover."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients.thunderbird import why_not
from clients.thunderbird_dav import DavThunderbird
from dav.dav_case import ClientsCase
from dav.dav_client import BOOK, CALENDAR, CALENDARS, card, event, lines, unfolded
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import skip

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD

START = "20990302T090000"  # Nobody is invited to a meeting that is over.
TEAM = "sales@example.test"


class OneNode(ClientsCase):
    def titles_at_server(self) -> set[str]:
        dav = self.dav()
        texts = [one.text(data) for path, data in ((CALENDAR, "C:calendar-data"), (BOOK, "R:address-data"))
                 for one in dav.report(path, "D:sync-collection", f"<D:sync-token/><D:prop><{data}/></D:prop>").values()]
        return {line.partition(":")[2] for text in texts for line in unfolded(text) if line.startswith(("SUMMARY:", "FN:"))}

    def test_alice_keeps_her_calendar_and_contacts_in_thunderbird(self) -> None:
        thunderbird = self.enterContext(DavThunderbird(self.node.ip, self.https_port, ALICE, PASSWORD))
        self.assertEqual(thunderbird.subscribe(), [("default", False), ("default", False), ("directory", True)])
        thunderbird.add_event("Dentist", START)
        thunderbird.add_task("Taxes")
        thunderbird.add_contact("Zoë")
        self.assertEqual(self.titles_at_server(), {"Dentist", "Taxes", "Zoë"})

        self.interrupt()
        changed = {title: f"{title} & <more>" for title in ("Dentist", "Taxes", "Zoë")}
        for title, new_title in changed.items():
            thunderbird.rename(title, new_title)
        self.assertEqual(self.titles_at_server(), set(changed.values()))
        for title in changed.values():
            thunderbird.delete(title)
        wait_until(lambda: not self.titles_at_server(), "the deletions", PATIENCE)
        self.see_another_device(thunderbird)
        self.meet_bob(thunderbird)

    def see_another_device(self, thunderbird: DavThunderbird) -> None:
        phone = self.dav()
        phone.store(CALENDAR + "first.ics", event("first", summary="Lunch"))
        phone.store(BOOK + "first.vcf", card("first", name="Erika"))
        self.assertEqual(thunderbird.synchronize(), {"Lunch", "Erika"})
        thunderbird.spoil_sync_tokens()
        self.assertEqual([phone.delete(CALENDAR + "first.ics"), phone.delete(BOOK + "first.vcf")], [204, 204])
        phone.store(CALENDAR + "second.ics", event("second", summary="Dinner"))
        phone.store(BOOK + "second.vcf", card("second", name="Max"))
        self.assertEqual(thunderbird.synchronize(), {"Dinner", "Max"})

    def meet_bob(self, thunderbird: DavThunderbird) -> None:
        bob = self.dav(BOB)
        thunderbird.add_event("Review", START, [BOB])
        wait_until(bob.etags, "Alice's invitation", PATIENCE)
        ((path, invitation),) = bob.objects().items()
        bob.store(path, lines(*unfolded(invitation)).replace(b"PARTSTAT=NEEDS-ACTION", b"PARTSTAT=ACCEPTED"))
        wait_until(lambda: thunderbird.synchronize() and thunderbird.answers("Review") == {BOB: "ACCEPTED"}, "Bob's answer", PATIENCE)

        people = (f"ORGANIZER:mailto:{BOB}", f"ATTENDEE;RSVP=TRUE:mailto:{ALICE}")
        bob.store(CALENDAR + "party.ics", event("party", *people, summary="Party", start=START + "Z"))
        wait_until(lambda: "Party" in thunderbird.synchronize(), "Bob's invitation", PATIENCE)
        thunderbird.answer("Party", "TENTATIVE")
        wait_until(lambda: "PARTSTAT=TENTATIVE" in "".join(unfolded(bob.get(CALENDAR + "party.ics"))), "Alice's answer", PATIENCE)


class Cluster(OneNode):
    node_count = 3


class Meetings(ClientsCase):
    def test_alice_accepts_a_fresh_invitation_and_moves_her_meeting(self) -> None:
        self.posthorn("team", "add", TEAM, ALICE)
        alice, bob = self.dav(), self.dav(BOB)
        alice.make(CALENDARS + "work/")
        thunderbird = self.enterContext(DavThunderbird(self.node.ip, self.https_port, ALICE, PASSWORD))
        (team,) = (name for name, _ in set(thunderbird.subscribe()) if "~" in name)

        people = (f"ORGANIZER:mailto:{BOB}", f"ATTENDEE;RSVP=TRUE:mailto:{ALICE}")
        bob.store(CALENDAR + "party.ics", event("party", *people, summary="Party", start=START + "Z"))
        self.await_subjects(ALICE, "Invitation: Party")
        (mail,) = self.mails(ALICE).values()
        (part,) = (one.get_payload(decode=True) for one in mail.walk() if one.get_content_type() == "text/calendar")
        assert isinstance(part, bytes)
        self.assertEqual(thunderbird.accept_from_mail(part.decode()), "REQUEST")
        self.await_subjects(BOB, "Accepted: Party")
        self.assertIn("PARTSTAT=ACCEPTED", "".join(unfolded(bob.get(CALENDAR + "party.ics"))))

        thunderbird.add_event("Review", START, [BOB])
        self.await_subjects(BOB, "Accepted: Party", "Invitation: Review")
        thunderbird.move("Review", "default", "work")
        thunderbird.move("Review", "work", team)
        self.await_subjects(BOB, "Accepted: Party", "Invitation: Review", "Updated invitation: Review")
        self.assertEqual([len(alice.etags(f"{CALENDARS}{name}/")) for name in ("default", "work", team)], [1, 0, 1])
        (review,) = (unfolded(content) for content in bob.objects().values() if b"SUMMARY:Review" in content)
        self.assertRegex("\n".join(review), f"(?m)^ORGANIZER.*:mailto:{TEAM}$")


if __name__ == "__main__":
    if reason := why_not():
        skip(reason)
    run_cluster_tests()
