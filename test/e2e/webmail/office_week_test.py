"""An office's week in a cluster that loses a node. Bob and Carol use the webmail, Alice uses Thunderbird, and Pat is an outside guest."""

import email
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from clients.thunderbird import why_not
from clients.thunderbird_dav import DavThunderbird
from dav.dav_client import CALENDARS, DavClient, unfolded
from dav.imitated_invitations import google
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import skip
from webmail.calendar_case import ROOM, CalendarCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD

PAT = "pat@far.test"
# A reply counts only if its sender is proven. SPF does so for the address that a gateway has noted.
RECEIVED = "Received: from mx.far.test (mx.far.test [198.51.100.7]) by front.test with ESMTP; Thu, 24 Dec 2026 06:00:00 +0000\r\n"


class OfficeWeek(CalendarCase):
    node_count = 3

    def test_week(self) -> None:
        self.start_site('relays_in_front = ["127.0.0.1"]\ndns_wait = 30\n[console]\nsuggest_colleagues = true\n')
        self.dns.add("far.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        self.far = self.enterContext(RemoteServer(address=("127.0.0.1", self.far_port)))
        self.add(CAROL)
        self.posthorn("calendar", "add-room", ROOM, "--name", "Atlas")
        self.leader = self.without(self.nodes, self.node)[0]
        self.give_all_leaders_to(self.leader, self.nodes)
        self.thunderbird = self.enterContext(DavThunderbird(self.node.ip, self.https_port, ALICE, PASSWORD))
        self.thunderbird.subscribe()
        self.thunderbird.add_event("Dentist", "20350305T090000")
        for step in (self.bob_plans_while_a_node_dies, self.alice_and_pat_answer, self.carol_answers_and_wants_the_room,
                     self.bob_moves_and_cancels):
            step()

    def sit_down(self, user: str) -> None:
        self.browser.window(zone="Europe/Berlin")
        self.log_in(user)

    def await_pats_mail(self, *subjects: str) -> None:
        wait_until(lambda: len(self.far.mails) >= len(subjects), "Pat's mail", PATIENCE)
        self.assertEqual([email.message_from_bytes(mail.text)["Subject"] for mail in self.far.mails], list(subjects))

    def bob_plans_while_a_node_dies(self) -> None:
        self.sit_down(BOB)
        self.open_week()
        self.drag((0, 9.05), (0, 9.9))
        self.enter({"Title": "Planning", "Repeat": "Every week on Monday", "Add guests": f"{ALICE}, {CAROL}, {PAT}"})
        self.browser.do("key", name="Enter")
        self.see("Busy then: alice", "dialog")
        self.enter({"Add a room": "Atlas"})
        self.browser.do("click", selector=".cal-slots button")
        self.see("The others are free then", "dialog")
        self.leader.kill()
        self.save()
        self.await_event("Planning", "5 March", "10:00")
        self.await_pats_mail("Invitation: Planning")

    def alice_and_pat_answer(self) -> None:
        # Unlike the webmail, Thunderbird does not repeat a request that has failed temporarily.
        clients = [DavClient(self.jmap(user)) for user in (ALICE, CAROL)]
        wait_until(lambda: all(one.http("PROPFIND", CALENDARS, Depth="1").status == 207 for one in clients), "the failover", PATIENCE)
        wait_until(lambda: "Planning" in self.thunderbird.synchronize(), "Alice's copy", PATIENCE)
        self.thunderbird.answer("Planning", "ACCEPTED")
        parts = email.message_from_bytes(self.far.mails[0].text).walk()
        invitation = next(part for part in parts if part.get_content_type() == "text/calendar").get_payload(decode=True)
        same = (line for line in unfolded(invitation) if line.startswith(("UID", "SEQUENCE", "DTSTAMP", "ORGANIZER")))
        reply = google("REPLY", PAT, BOB, "Maybe", *same, f"ATTENDEE;PARTSTAT=TENTATIVE:mailto:{PAT}")
        self.assertEqual(self.deliver("", BOB, sender=PAT, text=RECEIVED + reply), 250)
        self.open_event("Planning")
        for text in "2 accepted · 1 maybe · 1 not answered", "room · accepted":
            self.see(text, "dialog")

    def carol_answers_and_wants_the_room(self) -> None:
        self.sit_down(CAROL)
        self.browser.do("click", selector='.mail-row a:has-text("Invitation: Planning")')
        self.see("You are free then", ".invitation-day")
        self.press("Accept")
        self.see("Accept", ".read-event [aria-pressed=true]")
        self.open_week()
        self.drag((3, 10.05), (3, 10.9))
        self.enter({"Title": "Training", "Repeat": "Every day"})
        self.enter({"Add a room": "Atlas"})
        self.see(f"12 March: {CAROL} and Atlas", "dialog")
        self.save()
        self.see("Atlas has declined “Training”, because it is already booked on Monday, 12 March", ".mail-toasts")
        self.open_event("Training", "8 March", "the room has declined")
        self.see("already booked on Monday, 12 March", "dialog")
        self.judge_sizes("calendar-room-declined")

    def bob_moves_and_cancels(self) -> None:
        self.sit_down(BOB)
        self.open_week()
        self.open_event("Planning")
        self.see("3 accepted · 1 maybe", "dialog")
        self.press("Close")
        self.drag((0, 10.5), (2, 14.5))
        self.press("This event")
        self.await_lines("DTSTART;TZID=Europe/Berlin:20350307T140000", client=DavClient(self.jmap(CAROL)))
        self.await_pats_mail("Invitation: Planning", "Updated invitation: Planning")
        self.await_subjects(ALICE, "Invitation: Planning", "Updated invitation: Planning")
        self.open_event("Planning", "7 March")
        self.press("Delete")
        self.press("All events")
        self.await_pats_mail("Invitation: Planning", "Updated invitation: Planning", "Cancelled: Planning")
        self.await_subjects(ALICE, "Invitation: Planning", "Updated invitation: Planning", "Cancelled: Planning")
        status = 'await synchronize(); return (await item("Planning")).status;'
        wait_until(lambda: self.thunderbird.run(status) == "CANCELLED", "the cancellation in Thunderbird", PATIENCE)


if __name__ == "__main__":
    if reason := why_not():
        skip(reason)
    run_cluster_tests()
