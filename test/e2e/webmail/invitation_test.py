"""Invitations, replies and cancellations in the webmail's messages, in Chromium."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from dav.dav_client import CALENDAR, DavClient, event, unfolded
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.reading_case import ReadingCase

PAT, TEAM = "pat@far.test", "desk@example.test"
DAY = "20350305"
ANSWERS = ".read-event [aria-pressed]"


def meeting(uid: str, organizer: str, attendee: str, *more: str, hour: int = 9) -> bytes:
    people = f"ORGANIZER:mailto:{organizer}", f"ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:{attendee}"
    return event(uid, *people, *more, summary=uid, start=f"{DAY}T{hour:02}0000Z")


class InvitationTest(ReadingCase):
    def test_invitations(self) -> None:
        self.start_reading()
        self.phone, self.alice = DavClient(self.bob), DavClient(self.jmap(ALICE))
        for check in (self.check_a_colleague, self.check_a_stranger, self.check_a_series, self.check_a_reply, self.check_clicks,
                      self.check_other_events, self.check_a_team, self.check_without_dav):
            check()

    def await_lines(self, client: DavClient, *parts: str) -> None:
        def has_them() -> bool:
            return any(all(part in "\n".join(unfolded(one)) for part in parts) for one in client.objects().values())
        wait_until(has_them, f"an event with {parts}", 30)
        self.await_writes()

    def read_from_pat(self, subject: str, method: str, calendar: bytes) -> None:
        """Delivery has not seen it, as if nothing had proven its sender."""
        mail = letter(subject, PAT, BOB)
        mail.add_alternative(calendar.decode().replace("BEGIN:VEVENT", f"METHOD:{method}\r\nBEGIN:VEVENT"), subtype="calendar")
        self.store([bytes(mail)])
        self.read(subject)

    def check_a_colleague(self) -> None:
        for name, time in ("Breakfast", "0700"), ("Dentist", "0930"), ("Lunch", "1200"):
            self.phone.store(f"{CALENDAR}{name}.ics", event(name, summary=name, start=f"{DAY}T{time}00Z"))
        self.alice.put(CALENDAR + "budget.ics", meeting("Budget", ALICE, BOB))
        self.read("Budget")
        self.see("Conflicts with 1 event", ".invitation-day")
        self.see("Dentist", ".invitation-day .conflict")
        self.press("Accept")
        self.see("Accept", f"{ANSWERS}.primary[aria-pressed=true]")
        self.await_lines(self.alice, "Budget", "PARTSTAT=ACCEPTED")
        self.browser.do("resize", width=360, height=700, scheme="dark")
        self.assertEqual(self.browser.do("audit"), [])
        self.judge_sizes("invitation")
        self.alice.put(CALENDAR + "budget.ics", meeting("Budget", ALICE, BOB, "SEQUENCE:1", hour=14))
        self.see("This message is outdated", ".read-event")
        self.assertEqual(self.browser.count(ANSWERS), 0)
        self.judge_sizes("invitation-outdated")
        self.alice.delete(CALENDAR + "budget.ics")
        self.see("has been cancelled since", ".read-event")

    def check_a_stranger(self) -> None:
        self.read_from_pat("Visit", "REQUEST", meeting("Tour", PAT, BOB, hour=16))
        self.see("You are free then", ".invitation-day")
        self.assertNotIn(b"Tour", b"".join(self.phone.objects().values()))
        self.press("Maybe")
        self.await_lines(self.phone, "Tour", "PARTSTAT=TENTATIVE")
        self.read_from_pat("Called off", "CANCEL", meeting("Tour", PAT, BOB, "SEQUENCE:1", hour=16))
        self.press("Update the calendar")
        self.see("shows it as cancelled", ".read-event")
        self.await_lines(self.phone, "Tour", "STATUS:CANCELLED")

    def check_a_series(self) -> None:
        self.phone.store(CALENDAR + "choir.ics", event("choir", start="20350319T183000Z"))
        self.alice.put(CALENDAR + "course.ics", meeting("Course", ALICE, BOB, "RRULE:FREQ=WEEKLY;COUNT=6", hour=18))
        self.read("Course")
        self.see("Conflicts on 1 later date", ".invitation-day")
        self.see("19 Mar 2035", ".invitation-later")
        self.see_no_more("You are free then", ".invitation-day")

    def check_a_reply(self) -> None:
        self.phone.put(CALENDAR + "review.ics", meeting("Review", BOB, PAT))
        self.read_from_pat("No time", "REPLY", meeting("Review", BOB, PAT).replace(b"NEEDS-ACTION", b"DECLINED"))
        self.see(f"{PAT} has declined", ".read-event")
        self.press("Update the calendar")
        self.see("The calendar has this answer", ".read-event")
        self.await_lines(self.phone, "Review", "PARTSTAT=DECLINED")

    def check_clicks(self) -> None:
        """Bob proposes a time, and then takes the one that Pat proposes in the name of a guest."""
        self.alice.put(CALENDAR + "audit.ics", meeting("Audit", ALICE, BOB))
        self.read("Audit")
        self.do_dialog("Propose another time", {"Start": "2035-03-07T10:00", "End": "2035-03-07T11:00"}, "Send the proposal")
        self.see(f"Your proposal has been sent to {ALICE}")
        self.await_lines(self.alice, "Audit", "PARTSTAT=TENTATIVE")
        self.phone.put(CALENDAR + "retro.ics", meeting("Retro", BOB, "kim@far.test"))
        self.read_from_pat("Rather later", "COUNTER", meeting("Retro", BOB, "kim@far.test", hour=15))
        self.press(f"Trust {PAT} and update the calendar")
        self.see("The proposal is open", ".read-event")
        self.see("Take the new time", ".read-event [aria-disabled=false]")
        self.press("Take the new time")
        self.await_lines(self.phone, "Retro", f"DTSTART:{DAY}T150000Z")

    def check_other_events(self) -> None:
        self.read_from_pat("Your ticket", "PUBLISH", event("train", summary="Train"))
        self.press("Add to my calendar")
        self.await_lines(self.phone, "SUMMARY:Train")
        self.browser.do("click", selector=".read-actions [aria-haspopup]")
        self.press("Create an event", role="menuitem")
        self.see("New event", "dialog")
        self.judge_sizes("invitation-new-event")
        self.press("Save")
        self.await_lines(self.phone, "SUMMARY:Your ticket", "Please have a look")

    def check_a_team(self) -> None:
        """An invitation in a team's mailbox is answered for the team."""
        self.posthorn("team", "add", TEAM, BOB)
        team = self.bob.account_of(TEAM)
        self.alice.put(CALENDAR + "fair.ics", meeting("Fair", ALICE, TEAM))
        wait_until(lambda: self.bob.call("Email/query", accountId=team)["ids"], "the team's invitation")
        (mail,) = self.bob.call("Email/get", accountId=team, properties=["threadId", "mailboxIds"])["list"]
        place = f"#/folder/{team}/{next(iter(mail['mailboxIds']))}/{mail['threadId']}"
        with self.reloading():
            self.browser.evaluate(f"location.hash = '{place}'; void setTimeout(() => location.reload())")
        self.press("Decline")
        self.await_lines(self.alice, "Fair", "PARTSTAT=DECLINED")
        self.assertNotIn(b"Fair", b"".join(self.phone.objects().values()))

    def check_without_dav(self) -> None:
        self.posthorn("policy", "set", "--account", BOB, "--dav", "forbidden")
        with self.reloading():
            self.browser.evaluate("void setTimeout(() => location.reload())")
        self.read("Visit")
        self.see("The calendar is turned off", ".read-event")
        self.see("2035", ".read-event .facts")
        self.assertEqual(self.browser.count(".mail-sections"), 0)
        self.browser.open(f"{self.url}#/contacts")
        self.see("Contacts are turned off", "main")


if __name__ == "__main__":
    run_tests()
