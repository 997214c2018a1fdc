"""The webmail's calendar in Chromium, beside a CalDAV client that stands for a phone."""

import base64
import datetime
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_client import CALENDAR, DavClient, event, unfolded
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from webmail.calendar_case import ROOM, WEEK, CalendarCase

HOSTILE = "<img src=x onerror=alert(1)>"


class CalendarTest(CalendarCase):
    def test_a_week(self) -> None:
        self.start_site("[console]\nsuggest_colleagues = true\n")
        self.posthorn("user", "set", ALICE, "--name", "Alice Adams")
        self.posthorn("calendar", "add-room", ROOM, "--name", "Atlas")
        self.phone, self.alice = DavClient(self.jmap(BOB)), DavClient(self.jmap(ALICE))
        self.log_in(BOB)
        self.open_week()
        for check in (self.check_dragging, self.check_two_edits_at_once, self.check_series, self.check_series_that_moves_meanwhile,
                      self.check_meeting, self.check_answer, self.check_sharing_and_files, self.check_search_and_views,
                      self.check_finger_in_another_zone, self.check_reminder):
            check()

    def check_dragging(self) -> None:
        """The phone's event shows without a reload, and keeps what the page does not know."""
        self.phone.store(CALENDAR + "dentist.ics", event("dentist", "X-PHONE;X-KIND=a:kept", "X-ODD;FLAG:kept",
                                                         summary="Dentist", start="20350305T090000Z"))
        self.await_event("Dentist")
        self.drag((0, 9.5), (1, 11.5))
        self.await_lines("DTSTART:20350306T110000Z", "DTEND:20350306T120000Z", "X-PHONE;X-KIND=a:kept", "X-ODD;FLAG:kept")
        self.drag((1, 11.93), (1, 13))
        self.await_lines("DTEND:20350306T130000Z")
        self.browser.evaluate(f"document.querySelector('{self.await_event('Dentist', '13:00')}').focus()")
        for key in ("Shift+ArrowRight", "Shift+ArrowDown", "Enter"):
            self.browser.do("key", name=key)
        self.await_lines("DTSTART:20350307T111500Z")
        self.await_event("Dentist", "11:15")
        self.browser.do("key", name="z")  # The button goes after some seconds.
        self.await_lines("DTSTART:20350306T110000Z", "DTEND:20350306T130000Z")

    def check_two_edits_at_once(self) -> None:
        self.open_event("Dentist", "6 March")
        self.press("Edit")
        self.enter({"Title": "Doctor"})
        self.browser.do("key", name="Escape")
        self.see("Your changes are not saved", "dialog")
        theirs = self.phone.get(CALENDAR + "dentist.ics").replace(b"SUMMARY:Dentist", f"SUMMARY:Surgeon\r\nLOCATION:{HOSTILE}".encode())
        self.phone.store(CALENDAR + "dentist.ics", theirs)
        self.press("Save")
        self.see("Title: Surgeon", "dialog [role=alert]")
        self.save()
        self.await_lines("SUMMARY:Doctor", f"LOCATION:{HOSTILE}")
        self.open_event("Doctor", "onerror")
        self.see(HOSTILE, "dialog")
        self.judge_sizes("calendar-details")
        self.press("Close")

    def check_series(self) -> None:
        self.drag((0, 9.05), (0, 9.4))
        self.enter({"Title": "Standup", "Repeat": "Every day"})
        self.enter({"End of the series": "Number of times"})
        self.enter({"Number of times": "5"})
        self.press("Time zone")
        self.enter({"Time zone": "Europe/Berlin"})
        self.save()
        self.await_lines("DTSTART;TZID=Europe/Berlin:20350305T090000", "RRULE:FREQ=DAILY;COUNT=5", "BEGIN:VTIMEZONE")
        self.await_event("Standup", "8 March", "08:00")
        self.drag((3, 8.2), (3, 9.2))
        self.press("This and following events")
        self.await_lines("DTSTART;TZID=Europe/Berlin:20350308T100000", "RRULE:FREQ=DAILY;COUNT=2")
        self.await_event("Standup", "9 March", "09:00")
        self.open_event("Standup", "6 March")
        self.press("Delete")
        self.press("This event")
        self.await_lines("EXDATE;TZID=Europe/Berlin:20350306T090000", "RRULE:FREQ=DAILY;UNTIL=20350307T080000Z")

    def check_series_that_moves_meanwhile(self) -> None:
        """Notes outlast Back, and follow their date."""
        gym = event("gym", "RRULE:FREQ=WEEKLY;UNTIL=20350320T160000Z", summary="Gym", start="20350306T160000Z")
        self.phone.store(CALENDAR + "gym.ics", gym)
        self.press("Next")
        self.open_event("Gym", "13 March")
        self.press("Edit")
        self.enter({"Description": "Bring shoes"})
        self.assertFalse(self.browser.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))"))
        self.browser.evaluate("history.back()")
        self.see("cancel to discard them", "dialog")
        self.phone.store(CALENDAR + "gym.ics", gym.replace(b"T160000Z", b"T170000Z"))
        self.press("Save")
        self.see("Save again to make your change there", "dialog .bad")
        self.save()
        self.await_lines("RECURRENCE-ID:20350313T170000Z", "DESCRIPTION:Bring shoes")
        self.open_week()
        self.open_event("Gym", "6 March", "17:00")
        self.press("Edit")
        self.enter({"Start date": "2035-03-08", "Change a recurring event": "All events"})
        last_day = "document.querySelector('[aria-label=\"Ends on\"]').value"
        wait_until(lambda: self.browser.evaluate(last_day) == "2035-03-22", "the last day")
        self.check_editor_on_a_phone()
        self.save()
        self.await_lines("RRULE:FREQ=WEEKLY;UNTIL=20350322T170000Z", "DESCRIPTION:Bring shoes")
        self.phone.delete(CALENDAR + "gym.ics")

    def check_editor_on_a_phone(self) -> None:
        """With large text, no field leaves the window, and the choice of events is in sight."""
        self.browser.do("resize", width=360, height=700, scheme="light")
        self.browser.evaluate("document.documentElement.style.fontSize = '200%'")
        boxes = "[...document.querySelectorAll('{}')].map((one) => one.getBoundingClientRect())"
        self.assertLessEqual(self.browser.evaluate(f"Math.max(...{boxes.format('.cal-times input')}.map((box) => box.right))"), 360)
        self.assertLessEqual(self.browser.evaluate(f"{boxes.format('.cal-scope')}[0].bottom"), 700)
        self.browser.evaluate("document.documentElement.style.fontSize = ''")
        self.browser.do("resize", width=1366, height=768, scheme="light")

    def check_meeting(self) -> None:
        self.alice.store(CALENDAR + "busy.ics", event("busy", start="20350305T090000Z"))
        self.drag((0, 9.55), (0, 10.4))
        self.enter({"Title": "Planning", "Add guests": "ali"})
        self.browser.do("key", name="Enter")
        self.see("Busy then: Alice Adams", "dialog")
        self.enter({"Add a room": "Atlas"})
        self.browser.do("click", selector=".cal-slots button")
        self.see("Everybody is free then", "dialog")
        self.judge_sizes("calendar-editor")
        self.save()
        self.await_lines("SUMMARY:Planning", "DTSTART:20350305T100000Z", "LOCATION:Atlas", client=self.alice)
        self.open_event("Planning")
        self.see("room · accepted", "dialog")
        path, copy = next(one for one in self.alice.objects().items() if b"Planning" in one[1])
        answered = [line.replace("NEEDS-ACTION", "DECLINED") if line.endswith(ALICE) else line for line in unfolded(copy)]
        self.alice.store(path, "\r\n".join([*answered, ""]).encode())
        self.see("1 declined", "dialog")
        self.press("Edit")
        self.see("Everybody is free then", "dialog")  # The meeting does not stand in its own way.
        self.press("Cancel")
        self.open_event("Planning")
        self.press("Delete")
        self.see("The guests get a message", "dialog")
        self.press("Cancel")

    def check_answer(self) -> None:
        people = f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{BOB}"
        self.alice.store(CALENDAR + "review.ics", event("review", *people, summary="Review", start="20350307T140000Z"))
        self.open_event("Review", "not answered")
        self.press("Accept")
        wait_until(lambda: "PARTSTAT=ACCEPTED" in "".join(unfolded(self.alice.get(CALENDAR + "review.ics"))), "the answer", 30)
        self.open_event("Review", "accepted")
        self.press("Edit")
        self.press("Add a reminder")
        self.save()
        self.await_lines("SUMMARY:Review", "TRIGGER:-PT10M")
        self.open_event("Review")
        self.press("Delete")
        self.see("The organiser gets a message that you decline", "dialog")
        self.press("Cancel")

    def choose_in_menu(self, calendar: str, item: str) -> None:
        self.press(f"Options of {calendar}")
        self.press(item, role="menuitem")

    def check_sharing_and_files(self) -> None:
        self.do_dialog("New calendar", {"Name": "Trips"}, submit="Create")
        self.choose_in_menu("Trips", "Import")
        self.enter({"Calendar file (.ics)": self.file("trip.ics", event("trip", summary="Lisbon", start="20350309T130000Z"))})
        self.press("Import")
        self.see("Added: 1", "dialog")
        self.press("Close")
        self.await_event("Lisbon")
        self.open_event("Doctor")
        self.press("Edit")
        self.enter({"Calendar": "Trips"})
        self.save()
        wait_until(lambda: CALENDAR + "dentist.ics" not in self.phone.etags(), "the move")
        self.press("Options of Trips")
        exported = self.browser.do("download", selector="[role=menuitem]:has-text('Export')")
        self.assertLessEqual({"SUMMARY:Lisbon", "SUMMARY:Doctor"}, set(unfolded(base64.b64decode(exported["content"]))))
        self.choose_in_menu("Trips", "Name and colour")
        self.browser.do("click", selector="dialog [aria-label=Teal]")
        self.save()
        colour = f"document.querySelector('{self.await_event('Lisbon')}').style.getPropertyValue('--colour')"
        wait_until(lambda: self.browser.evaluate(colour) == "#20b2aa", "the new colour", 60)
        self.browser.do("devtools", method="Emulation.setEmulatedMedia", parameters={"media": "print"})
        printed = self.browser.evaluate("['.cal-event', '.cal-side'].map((one) => document.querySelector(one).checkVisibility())")
        self.assertEqual(printed, [True, False])
        self.browser.do("devtools", method="Emulation.setEmulatedMedia", parameters={"media": ""})
        self.choose_in_menu("Trips", "Share")
        self.enter({"Colleague": ALICE})
        self.press("Share")
        self.see(ALICE, "dialog .cal-grants")
        self.press("Create a link")
        self.see("/dav", "dialog .copyable")
        self.judge_sizes("calendar-sharing")
        self.press("Close")
        self.assertIn(f"Trips ({BOB})", self.alice.collections().values())
        self.posthorn("team", "add", "desk@example.test", BOB)
        self.node.call("collection.create", address="desk@example.test", kind="calendar", name="duty", title="On duty")
        self.see("On duty", ".cal-side")
        self.drag((4, 15.1), (4, 15.9))
        self.enter({"Title": "Handover", "Calendar": "On duty (desk@example.test)", "Add guests": ALICE})
        self.browser.do("key", name="Enter")
        self.save()
        self.await_lines("SUMMARY:Handover", client=self.alice)

    def check_search_and_views(self) -> None:
        for view in ("Month", "List", "Day", "Week"):
            self.press(view)
            self.await_event("Planning")
            self.judge_sizes(f"calendar-{view}")
        self.see_no_more("cannot be shown")
        self.phone.store(CALENDAR + "pills.ics", event("pills", "RRULE:FREQ=HOURLY"))
        self.see("Some events in this period cannot be shown", ".cal-page")
        self.browser.do("resize", width=360, height=700, scheme="dark")
        self.assertEqual((self.browser.do("audit"), self.browser.evaluate("document.documentElement.scrollWidth")), ([], 360))
        self.phone.delete(CALENDAR + "pills.ics")
        self.enter({"Search events": "lisb"})
        self.see("Lisbon", ".cal-list")
        self.assertEqual(self.browser.count(".cal-event"), 1)
        self.phone.store(CALENDAR + "lunch.ics", event("lunch", "LOCATION:Zürich", summary="Lunch with José Müller"))
        self.enter({"Search events": "zurich jose"})
        self.see("Müller", ".cal-list")

    def check_finger_in_another_zone(self) -> None:
        """A whole day stays a date west of Greenwich, and a series moves across the clock change on 11 March."""
        bins = event("bins", "RRULE:FREQ=WEEKLY;BYDAY=TU", summary="Bins").replace(b":20270301T090000Z", b";VALUE=DATE:20350306")
        self.phone.store(CALENDAR + "bins.ics", bins.replace(b"PT1H", b"P1D"))
        self.browser.window(360, 720, phone=True, zone="America/Los_Angeles")
        self.log_in(BOB)
        self.browser.open(f"{self.url}#/calendar/month/{WEEK}")
        self.await_event("Lisbon", "05:00")
        start = self.browser.evaluate(f"document.querySelector('{self.await_event('Bins', '20 March')}').getBoundingClientRect().toJSON()")
        for kind, days in (("touchStart", 0), ("touchMove", 1), ("touchMove", 2), ("touchEnd", 2)):
            points = [] if kind == "touchEnd" else [{"x": start["x"] + 10 + days * 360 / 7, "y": start["y"] + 10}]
            self.browser.do("devtools", method="Input.dispatchTouchEvent", parameters={"type": kind, "touchPoints": points})
            wait_until(lambda: self.browser.count(".cal-ghost"), "the long press")
        self.press("All events")
        self.await_lines("DTSTART;VALUE=DATE:20350308", "DTEND;VALUE=DATE:20350309", "RRULE:FREQ=WEEKLY;BYDAY=TH")

    def check_reminder(self) -> None:
        """It also comes in a page that shows only mail."""
        self.press("Mail", role="link")
        with self.reloading():
            self.browser.evaluate("void setTimeout(() => location.reload())")
        start = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=10)).strftime("%Y%m%dT%H%M%SZ")
        alarm = "BEGIN:VALARM", "ACTION:DISPLAY", "DESCRIPTION:Soon", "TRIGGER:-PT10M", "END:VALARM"
        self.phone.store(CALENDAR + "tea.ics", event("tea", *alarm, summary="Tea", start=start))
        self.see("Reminder: Tea", ".mail-toasts")


if __name__ == "__main__":
    run_tests()
