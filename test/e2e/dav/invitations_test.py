#!/usr/bin/env python3
"""Invitations between colleagues and with the outside, rooms and free/busy. The rules themselves are tested in src/vobject/itip."""

import concurrent.futures
import contextlib
import datetime
import email
import email.policy
import http.client
import os
import re
import smtplib
import sys
import typing
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_case import DavCase
from dav.dav_client import BOOKS, CALENDAR, CALENDARS, DavClient, event, precondition, unfolded
from dav.imitated_invitations import WINDOWS_ZONE, google, outlook
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.organisation import ALICE, BOB, CAROL, Json
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import RemoteServer

from cluster_nodes import PASSWORD

PAT, ROOM, TEAM = "pat@far.test", "atrium@example.test", "sales@example.test"
TODAY = datetime.date.today()
DAY, NEXT_WEEK, THIRD_WEEK = (f"{TODAY + datetime.timedelta(days):%Y%m%d}" for days in (30, 37, 44))
FAR_SERVER, OTHER_SERVER = "198.51.100.7", "198.51.100.8"
SETTINGS = """[dns]
servers = ["{dns}"]
[deliver]
routes = ["far.test smtp:127.0.0.1:{port}"]
[console]
suggest_colleagues = true
[lmtp]
socket = "{folder}/lmtp"
[filter]
rules = "{rules}"
relays_in_front = ["127.0.0.1"]
suspect_at = 30
held_at = 80
dns_wait = 30
"""


def meeting(uid: str, *guests: str, organizer: str = ALICE, hour: int = 9, more: tuple[str, ...] = ()) -> bytes:
    attendees = (f"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{guest}" for guest in guests)
    return event(uid, f"ORGANIZER:mailto:{organizer}", *attendees, *more, summary=uid, start=f"{DAY}T{hour:02}0000Z")


def from_pat(uid: str, *more: str, method: str = "REQUEST", sequence: int = 0, sender: str = PAT) -> str:
    return google(method, sender, ALICE, f"{uid} {method} {sequence}", f"UID:{uid}", f"DTSTAMP:2027010{sequence + 1}T000000Z",
                  f"SEQUENCE:{sequence}",
                  f"DTSTART:{DAY}T{9 + sequence:02}0000Z", "DURATION:PT1H", f"ORGANIZER;CN=Pat:mailto:{PAT}",
                  f"ATTENDEE;RSVP=TRUE:mailto:{ALICE}", *more)


def find(client: DavClient, uid: str, calendar: str = CALENDAR) -> tuple[str, bytes]:
    """The path and the content, which are empty if the calendar lacks the meeting."""
    return next(((path, content) for path, content in client.objects(calendar).items() if f"UID:{uid}" in unfolded(content)), ("", b""))


def answers_of(guest: str, content: bytes) -> list[str]:
    """One for each VEVENT."""
    return [re.findall(r"PARTSTAT=([\w-]+)", line)[0] for line in unfolded(content)
            if line.startswith("ATTENDEE") and line.endswith(":" + guest)]


def answer(client: DavClient, uid: str, guest: str, partstat: str) -> None:
    path, content = find(client, uid)
    changed = (re.sub(r"PARTSTAT=[\w-]+", f"PARTSTAT={partstat}", line)
               if line.startswith("ATTENDEE") and line.endswith(":" + guest) else line
               for line in unfolded(content))
    client.store(path, "".join(line + "\r\n" for line in changed).encode())


class InvitationCase(DavCase):
    def start_site(self, more: str = "") -> None:
        dns = self.enterContext(DnsServer())
        dns.add("far.test", "TXT", f"v=spf1 ip4:{FAR_SERVER} -all")
        self.far = self.enterContext(RemoteServer())
        rules = self.file("rules", "junk 50 Subject: ^junk\nheld 100 Subject: ^held\n")
        self.start(more=SETTINGS.format(dns=dns.server, port=self.far.port, rules=rules, folder=self.folder) + more)
        self.add(CAROL)
        self.alice, self.bob, self.carol = (self.dav(user) for user in (ALICE, BOB, CAROL))

    def note(self, subject: str, recipient: str, times: int = 1) -> str:
        """Waits until the recipient has got so many such mails, and returns what the last has done to the calendar."""
        found: list[str] = []

        def has_come() -> bool:
            mails = sorted(self.node.call("trace.find", subject=subject)["mails"], key=lambda mail: mail["time_us"])
            found[:] = [row["answer"] for mail in mails if mail["subject"] == subject for step in mail["events"]
                        for row in step.get("recipients", [])
                        if row["address"] == recipient and row.get("state") in ("delivered", "discarded")]
            return len(found) >= times
        wait_until(has_come, f"{subject} for {recipient}", PATIENCE)
        self.assertEqual(len(found), times)
        return str(re.findall(r"\{calendar: (.*)\}", found[-1])[0])

    def hand_in(self, text: str, server: str = FAR_SERVER, lmtp: bool = False) -> str:
        """As a gateway that has got it from that server. Returns its subject."""
        received = f"Received: from mx.far.test (mx.far.test [{server}]) by front.test with ESMTP; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
        header = email.message_from_string(text)
        client = smtplib.LMTP(f"{self.folder}/lmtp") if lmtp else smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", 60)
        with client:
            client.sendmail(PAT, [header["To"].strip("<>")], received + text)
        return str(header["Subject"])

    def receive(self, text: str, server: str = FAR_SERVER, times: int = 1) -> str:
        return self.note(self.hand_in(text, server), ALICE, times)

    def click(self, subject: str, action: str, client: DavClient | None = None, calendar: str = CALENDAR, **more: str) -> Json:
        (mail,) = (mail for mail in self.mails(ALICE).values() if mail["Subject"] == subject)
        query = urllib.parse.urlencode({"invitation": action, **more})
        response = (client or self.alice).http("POST", f"{calendar}?{query}", mail.as_bytes(), Content_Type="message/rfc822")
        return typing.cast(Json, response.json()) if response.status == 200 else {"status": response.status}

    def trust_pat(self) -> None:
        self.assertIn("stranger", self.receive(from_pat("first")))
        self.click("first REQUEST 0", "apply")


class ColleaguesTest(InvitationCase):
    def test_invite_answer_move_and_cancel(self) -> None:
        self.start_site()
        self.posthorn("policy", "set", "--account", ALICE, "--jmap", "forbidden")
        path = CALENDAR + "plan.ics"
        created = self.alice.put(path, meeting("plan", BOB, CAROL, "typo@example.test"))
        self.assertEqual((created.status, created.headers.get("ETag")), (201, None))
        self.assertRegex(self.alice.get(path).decode().replace("\r\n ", ""), r"SCHEDULE-STATUS=3\.7:mailto:typo")
        self.assertEqual([self.note("Invitation: plan", guest) for guest in (BOB, CAROL)], ["added", "added"])
        self.assertIn("{calendar: added}", self.posthorn("trace", BOB))

        answer(self.bob, "plan", BOB, "ACCEPTED")
        self.assertEqual(self.note("Accepted: plan", ALICE), "answered accepted")
        self.assertEqual(self.bob.transport.call("EmailSubmission/get")["list"], [])
        self.alice.store(path, meeting("plan", BOB, CAROL, more=("LOCATION:Hall",)), If_Schedule_Tag_Match=created.headers["Schedule-Tag"])
        self.assertEqual(answers_of(BOB, self.alice.get(path)), ["ACCEPTED"])
        self.assertEqual(self.note("Updated invitation: plan", BOB), "updated")

        moved = self.bob.put(find(self.bob, "plan")[0], meeting("plan", BOB, CAROL, hour=11))
        self.assertEqual((moved.status, precondition(moved)), (403, "C:allowed-attendee-scheduling-object-change"))
        self.alice.make(CALENDARS + "work/")
        self.alice.store(CALENDARS + "work/plan.ics", self.alice.get(path))
        self.assertEqual(self.alice.delete(path), 404)
        path = CALENDARS + "work/plan.ics"

        self.note("Updated invitation: plan", CAROL)
        self.assertEqual(self.carol.delete(find(self.carol, "plan")[0], Schedule_Reply="F"), 204)
        self.alice.delete(path)
        self.assertEqual(self.note("Cancelled: plan", BOB), "cancelled")
        self.assertIn("STATUS:CANCELLED", unfolded(find(self.bob, "plan")[1]))
        self.await_subjects(ALICE, "Accepted: plan")

    def test_aliases_and_lists_are_recognised_as_attendees(self) -> None:
        self.start_site()
        self.posthorn("alias", "add", "robert@example.test", BOB)
        self.posthorn("list", "add", "staff@example.test", ALICE, CAROL)
        self.alice.store(CALENDAR + "all.ics", meeting("all", "robert@example.test", "staff@example.test"))
        self.assertEqual([self.note("Invitation: all", user) for user in (ALICE, BOB, CAROL)],
                         ["unchanged, the recipient is the organizer", "added", "added"])
        answer(self.bob, "all", "robert@example.test", "TENTATIVE")
        answer(self.carol, "all", CAROL, "DECLINED")
        self.note("Tentative: all", ALICE)
        self.note("Declined: all", ALICE)
        self.assertEqual([answers_of(guest, find(self.alice, "all")[1]) for guest in ("robert@example.test", CAROL)],
                         [["TENTATIVE"], ["DECLINED"]])
        busy = self.alice.free_busy(ALICE, [BOB, CAROL], f"{DAY}T000000Z", f"{NEXT_WEEK}T000000Z")
        self.assertEqual([f"{DAY}T090000Z/" in busy[guest] for guest in (BOB, CAROL)], [True, False])

    def test_a_team_calendar_invites_its_members_whose_copies_are_their_own(self) -> None:
        self.start_site()
        self.posthorn("team", "add", TEAM)
        for member in (ALICE, BOB):
            self.posthorn("acl", "grant", TEAM, member)
        self.posthorn("calendar", "create", TEAM, "shifts")
        (shifts,) = (path for path in self.alice.collections() if path.endswith("~shifts/"))
        self.alice.store(shifts + "rota.ics", meeting("rota", BOB))
        # Bob can write the team's event too, and the invitation must not take it for his copy.
        self.assertEqual(self.note("Invitation: rota", BOB), "added")
        self.assertIn(f'ORGANIZER;SENT-BY="mailto:{ALICE}"', " ".join(unfolded(find(self.bob, "rota")[1])))
        answer(self.bob, "rota", BOB, "ACCEPTED")
        self.note("Accepted: rota", TEAM)
        self.assertEqual(answers_of(BOB, self.alice.get(shifts + "rota.ics")), ["ACCEPTED"])

        self.posthorn("policy", "set", "--account", ALICE, "--sent-copy", CAROL)
        self.alice.store(shifts + "night.ics", meeting("night", BOB))
        self.assertEqual(self.note("Invitation: night", CAROL), "not applied, a copy of sent mail")

        self.posthorn("policy", "set", "--account", ALICE, "--recipients", "colleagues", "--sent-copy", "none")
        self.posthorn("alias", "add", "out-*@example.test", PAT, "--pattern")
        for guest in (PAT, "out-1@example.test"):
            self.assertEqual(self.alice.put(shifts + "far.ics", meeting("far", BOB, guest)).status, 403)
        self.alice.store(CALENDAR + "own.ics", meeting("own", BOB, PAT))
        self.note("Invitation: own", BOB)
        (own,) = self.node.call("trace.find", subject="Invitation: own")["mails"]
        self.assertEqual([row["address"] for row in own["recipients"]], [BOB])

        # A member who may not send mail cannot make the team send it.
        self.posthorn("policy", "set", "--account", ALICE, "--dav", "allowed", "--smtp", "forbidden", "--jmap", "forbidden")
        self.assertEqual(self.alice.put(shifts + "more.ics", meeting("more", BOB)).status, 403)
        self.alice.store(shifts + "alone.ics", event("alone"))

    def test_a_meeting_that_is_moved_to_a_team_in_either_order_goes_on(self) -> None:
        self.start_site()
        self.posthorn("team", "add", TEAM, ALICE)
        (team,) = (path for path in self.alice.collections() if "~" in path)
        for uid in ("copied", "deleted"):
            self.alice.store(f"{CALENDAR}{uid}.ics", meeting(uid, BOB))
            self.note(f"Invitation: {uid}", BOB)
            content = self.alice.get(f"{CALENDAR}{uid}.ics")
            if uid == "copied":
                self.alice.store(f"{team}{uid}.ics", content)
            self.assertEqual(self.alice.delete(f"{CALENDAR}{uid}.ics"), 204)
            if uid == "deleted":
                self.alice.store(f"{team}{uid}.ics", content)
            self.assertEqual(self.note(f"Updated invitation: {uid}", BOB), "updated")
            answer(self.bob, uid, BOB, "ACCEPTED")
            self.assertEqual(self.note(f"Accepted: {uid}", TEAM), "answered accepted")
        self.assertNotIn("Cancelled: copied", self.subjects_of(BOB))

    def test_an_update_leaves_a_guests_private_meeting_private(self) -> None:
        self.start_site()
        self.alice.store(CALENDAR + "warning.ics", meeting("plan", BOB, more=("LOCATION:Personnel",)))
        self.note("Invitation: plan", BOB)
        path, content = find(self.bob, "plan")
        self.bob.store(path, content.replace(b"SUMMARY:", b"CLASS:PRIVATE\r\nSUMMARY:"))
        self.posthorn("calendar", "share", BOB, "default", CAROL, "read")
        self.alice.store(CALENDAR + "warning.ics", meeting("plan", BOB, hour=11, more=("LOCATION:Personnel",)))
        self.assertEqual(self.note("Updated invitation: plan", BOB), "updated")
        (shared,) = (one for one in self.carol.collections() if "~" in one)
        (seen,) = self.carol.objects(shared).values()
        self.assertEqual((b"T110000Z" in seen, b"Personnel" in seen), (True, False))

    def test_an_import_invites_nobody(self) -> None:
        self.start_site()
        self.posthorn("calendar", "import", ALICE, self.file("old.ics", meeting("imported", BOB)))
        path, content = find(self.alice, "imported")
        self.alice.store(path, content.replace(b"END:VEVENT", b"CATEGORIES:Old\r\nEND:VEVENT"))
        self.alice.store(CALENDAR + "new.ics", meeting("new", BOB))
        self.await_subjects(BOB, "Invitation: new")

    def test_a_colleague_cannot_pose_as_the_organizer_or_as_an_attendee(self) -> None:
        self.start_site()
        self.posthorn("policy", "set", "--account", CAROL, "--from-check", "off")
        self.alice.store(CALENDAR + "plan.ics", meeting("plan", BOB, CAROL))
        self.note("Invitation: plan", BOB)
        properties = ("UID:plan", "SEQUENCE:5", f"DTSTAMP:{DAY}T000000Z", f"ORGANIZER:mailto:{ALICE}",
                      f"ATTENDEE;PARTSTAT=DECLINED:mailto:{BOB}")
        for subject, method, author, recipient, why in (("one", "CANCEL", ALICE, BOB, "not authenticated"),
                                                        ("two", "CANCEL", CAROL, BOB, "not the organizer"),
                                                        ("three", "REPLY", BOB, ALICE, "not authenticated"),
                                                        ("four", "REPLY", CAROL, ALICE, "not the attendee")):
            self.assertEqual(self.deliver("", recipient, sender=CAROL, login=CAROL,
                                          text=outlook(method, author, recipient, subject, *properties)), 250)
            self.assertIn(f"not applied, the sender is {why}", self.note(subject, recipient))

    def test_the_next_owner_of_an_address_cannot_cancel_the_meetings_of_the_last(self) -> None:
        self.start_site()
        self.carol.store(CALENDAR + "plan.ics", meeting("plan", BOB, organizer=CAROL))
        self.note("Invitation: plan", BOB)
        self.posthorn("user", "remove", CAROL, "--yes")
        self.add(CAROL)
        cancel = outlook("CANCEL", CAROL, BOB, "Off", "UID:plan", "SEQUENCE:1", f"DTSTAMP:{DAY}T000000Z", f"ORGANIZER:mailto:{CAROL}")
        self.assertEqual(self.deliver("", BOB, sender=CAROL, login=CAROL, text=cancel), 250)
        self.assertEqual(self.note("Off", BOB), "not applied, the sender is not the organizer")

    def test_invitations_wait_for_the_rate_limit_and_do_not_fill_the_outbox(self) -> None:
        self.start_site()
        self.posthorn("policy", "set", "--account", ALICE, "--mails-per-hour", "1")
        for number in range(102):
            self.alice.store(f"{CALENDAR}{number}.ics", meeting(f"m{number}", BOB))
        wait_until(lambda: len(self.rows("scheduled", "list", ALICE)) == 101, "that one has gone")
        wait_until(lambda: any("an hour" in row["reason"] for row in self.rows("scheduled", "list", ALICE)), "the deferral")

    def test_a_refused_address_does_not_stop_the_others(self) -> None:
        self.start_site()
        self.posthorn("list", "add", "board@example.test", CAROL, "--members-only")
        self.alice.store(CALENDAR + "one.ics", meeting("one", "board@example.test", BOB))
        self.alice.store(CALENDAR + "two.ics", meeting("two", "board@example.test"))
        self.assertEqual(self.note("Invitation: one", BOB), "added")
        self.await_subjects(ALICE, "Not sent: Invitation: one", "Not sent: Invitation: two")
        wait_until(lambda: not self.rows("scheduled", "list", ALICE), "an empty outbox")


class OutsideTest(InvitationCase):
    def test_an_outside_guest_answers_from_outlook_and_from_google(self) -> None:
        self.start_site()
        self.alice.store(CALENDAR + "visit.ics", meeting("visit", PAT, more=("RRULE:FREQ=WEEKLY",)))
        wait_until(lambda: self.far.mails, "the invitation")
        (sent,) = self.far.mails
        self.assertEqual((sent.sender, sent.recipients), (ALICE, [PAT]))
        text, calendar = email.message_from_bytes(sent.text, policy=email.policy.default).iter_parts()
        self.assertIn("invites you", text.get_content())
        self.assertEqual((calendar.get_content_type(), calendar.get_param("method")), ("text/calendar", "REQUEST"))

        accepted = ("UID:visit", "DTSTAMP:20270102T000000Z", f"ATTENDEE;PARTSTAT=ACCEPTED;CN=Pat:MAILTO:{PAT}")
        self.assertEqual(self.receive(outlook("REPLY", PAT, ALICE, "forged", *accepted), OTHER_SERVER),
                         "not applied, the sender is not authenticated")
        self.assertEqual(self.receive(outlook("REPLY", PAT, ALICE, "Accepted: visit", *accepted)), "answered accepted")
        self.assertEqual(self.receive(google("REPLY", PAT, ALICE, "Declined: visit", "UID:visit", "DTSTAMP:20270103T000000Z",
                                             f"ORGANIZER:mailto:{ALICE}",
                                             f"RECURRENCE-ID:{NEXT_WEEK}T090000Z", f"ATTENDEE;PARTSTAT=DECLINED:mailto:{PAT}")),
                         "answered declined")
        self.assertEqual(answers_of(PAT, find(self.alice, "visit")[1]), ["ACCEPTED", "DECLINED"])
        # Whom Alice has written to is no stranger.
        self.assertEqual(self.receive(from_pat("return visit")), "added")

    def test_a_strangers_first_invitation_waits_for_a_click(self) -> None:
        self.start_site()
        users = ("UID:040000008200E000", f"ORGANIZER;CN=Pat:mailto:{PAT}", f"ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:{ALICE}")
        series = outlook("REQUEST", PAT, ALICE, "Review", *users, "DTSTAMP:20270101T000000Z", "SEQUENCE:0", "RRULE:FREQ=WEEKLY;COUNT=3",
                         f"DTSTART;TZID={WINDOWS_ZONE}:{DAY}T100000", f"DTEND;TZID={WINDOWS_ZONE}:{DAY}T110000")
        self.assertEqual(self.receive(series), "not applied, the sender is a stranger, so the recipient has to add it")
        shown = self.click("Review", "show")
        self.assertEqual((shown["method"], shown["state"], shown["href"], self.alice.objects()), ("REQUEST", "pending", None, {}))
        self.posthorn("calendar", "share", ALICE, "default", BOB, "read")
        (shared,) = (path for path in self.bob.collections() if "~" in path)
        self.assertEqual(self.click("Review", "accepted", self.bob, shared), {"status": 403})
        self.assertEqual(self.alice.http("POST", CALENDAR + "?invitation=show", b"Subject: none\r\n\r\n",
                                         Content_Type="message/rfc822").status, 422)

        self.alice.make(CALENDARS + "work/")
        taken = self.click("Review", "accepted", calendar=CALENDARS + "work/")
        self.assertEqual((taken["state"], taken["answer"]), ("current", "ACCEPTED"))
        self.assertEqual(self.click("Review", "show")["href"], taken["href"])
        wait_until(lambda: self.far.mails, "the reply")
        self.assertIn(b"Subject: Accepted: Review", self.far.mails[0].text)
        self.assertEqual(self.receive(outlook("CANCEL", PAT, ALICE, "Canceled: Review", *users, "DTSTAMP:20270102T000000Z", "SEQUENCE:1",
                                              f"RECURRENCE-ID;TZID={WINDOWS_ZONE}:{NEXT_WEEK}T100000")), "cancelled")
        self.assertEqual(unfolded(self.alice.get(taken["href"])).count("STATUS:CANCELLED"), 1)

    def test_an_imported_meeting_gets_its_organizer_by_a_click(self) -> None:
        self.start_site()
        self.posthorn("calendar", "import", ALICE, self.file("published.ics", event("plan", start=f"{DAY}T090000Z")))
        self.assertIn("without an organizer", self.receive(from_pat("plan", sequence=1)))
        shown = self.click("plan REQUEST 1", "show")
        self.assertEqual((shown["state"], shown["doubt"], shown["sender"], shown["organizer"]), ("refused", "no_organizer", PAT, None))
        self.assertEqual(self.click("plan REQUEST 1", "accepted")["state"], "refused")
        self.assertEqual(self.click("plan REQUEST 1", "apply")["effect"], "updated")
        self.assertEqual(self.receive(from_pat("plan", sequence=2)), "updated")

    def test_a_service_changes_its_meeting_once_a_click_has_named_it(self) -> None:
        self.start_site()
        cloud, other = "cloud@far.test", "other@far.test"
        self.assertIn("not the organizer", self.receive(from_pat("plan", sender=cloud)))
        for _ in range(2):
            self.assertEqual(self.click("plan REQUEST 0", "accepted")["sent"], [{"method": "REPLY", "to": [PAT]}])
        self.receive(from_pat("plan", method="CANCEL", sequence=1, sender=other))
        self.assertEqual(self.click("plan CANCEL 1", "apply")["state"], "refused")
        self.assertEqual(self.click("plan CANCEL 1", "apply", sender=cloud), {"status": 400})
        self.assertIn("not the organizer", self.receive(from_pat("plan", sequence=2, sender=cloud)))
        self.assertEqual(self.click("plan REQUEST 2", "show")["doubt"], "other_sender")
        self.assertEqual(self.click("plan REQUEST 2", "apply", sender=cloud)["effect"], "updated")
        self.assertEqual(self.receive(from_pat("plan", method="CANCEL", sequence=3, sender=cloud)), "cancelled")

    def test_a_proposal_is_refused_or_taken_by_a_click(self) -> None:
        self.start_site()
        self.alice.store(CALENDAR + "plan.ics", meeting("plan", BOB, PAT))
        self.note("Invitation: plan", BOB)
        query = f"?invitation=declined&uid=plan&start={DAY}T160000Z&end={DAY}T170000Z"
        proposed = self.bob.http("POST", CALENDAR + query, b"", Content_Type="message/rfc822").json()
        self.assertEqual(proposed["sent"], [{"method": "COUNTER", "to": [ALICE]}])
        self.assertEqual(self.note("New time proposed: plan", ALICE), "proposed another time, and answered declined")
        self.assertEqual([len(self.click("New time proposed: plan", "refuse")["sent"]) for _ in range(2)], [1, 0])
        self.assertIn("refused the proposed time", self.note("New time declined: plan", BOB))
        self.assertEqual(self.click("New time proposed: plan", "take")["effect"], "no_proposal")

        self.receive(outlook("COUNTER", PAT, ALICE, "Later", "UID:plan", "DTSTAMP:20270102T000000Z", f"DTSTART:{DAY}T140000Z",
                             f"DTEND:{DAY}T150000Z", f"ATTENDEE;PARTSTAT=TENTATIVE:mailto:{PAT}"))
        stored = find(self.alice, "plan")[1]
        self.assertEqual((answers_of(PAT, stored), f"DTSTART:{DAY}T090000Z" in unfolded(stored)), (["TENTATIVE"], True))
        self.assertEqual(self.click("Later", "show")["proposal"]["start"], f"{DAY}T140000Z")
        self.assertEqual(self.click("Later", "take")["proposal"]["state"], "taken")
        self.note("Updated invitation: plan", BOB)
        self.assertIn(f"DTSTART:{DAY}T140000Z", unfolded(find(self.bob, "plan")[1]))

    def test_an_invitation_that_comes_twice_late_or_after_a_deletion_changes_nothing(self) -> None:
        self.start_site()
        self.trust_pat()
        self.assertEqual(self.receive(from_pat("plan", sequence=1)), "added")
        etags = self.alice.etags()
        self.assertIn("unchanged", self.receive(from_pat("plan", sequence=1), times=2))
        self.assertIn("unchanged", self.receive(from_pat("plan")))
        self.assertEqual(self.alice.etags(), etags)
        self.alice.delete(find(self.alice, "plan")[0])
        self.assertEqual(self.receive(from_pat("plan", sequence=1), times=3), "not applied, the meeting has been deleted or cancelled")
        self.receive(from_pat("overtaken", method="CANCEL", sequence=1))
        self.assertIn("not applied", self.receive(from_pat("overtaken")))

    def test_junk_changes_no_calendar_and_no_failure_stops_the_mail(self) -> None:
        self.start_site()
        self.trust_pat()
        self.assertEqual(self.receive(from_pat("junk")), "not applied, the mail is junk")
        self.assertIn("not applied", self.receive(from_pat("broken", "RRULE:FREQ=SOMETIMES")))
        self.assertIn("not applied", self.receive(from_pat("unclosed", "BEGIN:VALARM")))
        script = ('require "fileinto"; if header :contains "subject" "unwanted" { fileinto "Junk"; } '
                  'elsif header :contains "subject" "dropped" { discard; } else { fileinto "Archive"; }')
        self.posthorn("sieve", "put", ALICE, "main", "-", "--activate", stdin=script)
        self.assertEqual([self.receive(from_pat(uid)) for uid in ("unwanted", "dropped", "filed")],
                         ["not applied, the mail is junk", "not applied, the account keeps no copy of the mail", "added"])
        self.assertEqual(len(self.alice.objects()), 2)
        self.assertLessEqual({"broken REQUEST 0", "unclosed REQUEST 0"}, set(self.subjects_of(ALICE)))

    def test_late_filtering_quarantine_and_withdrawal(self) -> None:
        self.start_site('after_commit = "always"\n')
        self.trust_pat()
        self.hand_in(from_pat("held"))
        wait_until(lambda: any(row["class"] == "held" for row in self.rows("queue", "list")), "the quarantine")
        self.assertEqual(find(self.alice, "held")[0], "")
        self.posthorn("queue", "release", next(row["id"] for row in self.rows("queue", "list") if row["class"] == "held"))
        self.assertEqual(self.note("held REQUEST 0", ALICE), "added")
        self.posthorn("withdraw", "message", self.node.call("trace.find", subject="held REQUEST 0")["mails"][0]["mail_id"], "--yes")
        wait_until(lambda: len(self.alice.etags()) == 1, "the removal of the event")
        self.assertNotEqual(find(self.alice, "first")[0], "")
        self.assertEqual(self.far.mails, [])

    def test_an_address_with_raw_line_breaks_spoils_no_invitation(self) -> None:
        self.start_site()
        self.receive(from_pat("map", "X-APPLE-STRUCTURED-LOCATION;VALUE=URI;X-TITLE=4 Mill Lane", "Leeds LS1", "England:geo:53.8,-1.5"))
        self.assertEqual(self.click("map REQUEST 0", "accepted")["answer"], "ACCEPTED")
        self.assertIn("X-TITLE=4 Mill Lane^nLeeds LS1^nEngland:geo:", "".join(unfolded(find(self.alice, "map")[1])))

    def test_lmtp_from_a_gateway(self) -> None:
        self.start_site()
        self.trust_pat()
        self.assertEqual(self.note(self.hand_in(from_pat("relayed"), lmtp=True), ALICE), "added")


class RoomTest(InvitationCase):
    def test_a_room_answers_by_itself(self) -> None:
        self.start_site()
        self.fails("a person's account", "calendar", "add-room", CAROL)
        self.posthorn("calendar", "add-room", ROOM, "--name", "Atrium")
        self.alice.store(CALENDAR + "one.ics", meeting("one", ROOM))
        self.assertEqual(self.note("Invitation: one", ROOM), "added, and the room has accepted")
        self.note("Accepted: one", ALICE)
        self.assertIn(f"{DAY}T090000Z/", self.bob.free_busy(BOB, [ROOM], f"{DAY}T000000Z", f"{NEXT_WEEK}T000000Z")[ROOM])
        self.bob.store(CALENDAR + "two.ics", meeting("two", ROOM, organizer=BOB))
        self.assertEqual(self.note("Declined: two", BOB), "answered declined")

        self.posthorn("acl", "grant", ROOM, CAROL)
        (bookings,) = (path for path in self.carol.collections() if "~" in path)
        self.assertEqual(self.carol.put(bookings + "repair.ics", event("repair", start=f"{DAY}T093000Z")).status, 409)
        clash = event("imported", start=f"{DAY}T093000Z")
        self.assertEqual(self.carol.http("POST", bookings, clash, Content_Type="text/calendar").json()["failed"], 1)
        self.fails("already booked", "calendar", "import", ROOM, self.file("clash.ics", clash))
        self.alice.delete(CALENDAR + "one.ics")
        self.note("Cancelled: one", ROOM)
        self.carol.store(bookings + "repair.ics", event("repair", start=f"{DAY}T093000Z"))
        self.carol.delete(bookings + "repair.ics")
        self.carol.store(bookings + "paint.ics", event("paint", start=f"{DAY}T093000Z"))
        self.assertIn("undeleted events and cards: 0", self.posthorn("calendar", "undelete", ROOM, "--since", "1h"))

        self.posthorn("calendar", "remove-room", ROOM)
        self.alice.store(CALENDAR + "three.ics", meeting("three", ROOM))
        self.assertEqual(self.note("Invitation: three", ROOM), "added")

    def test_a_whole_day_lies_in_the_zone_of_the_room_which_can_be_asked_again(self) -> None:
        self.start_site()
        self.posthorn("calendar", "add-room", ROOM)
        self.edit(self.node, 'hostname = "node', 'time_zone = "Asia/Tokyo"\nhostname = "node')
        self.posthorn("reload")
        self.fails("the name of a time zone", "calendar", "time-zone", ROOM, "Berlin")
        self.posthorn("calendar", "time-zone", ROOM, "America/Los_Angeles")
        self.assertIn("America/Los_Angeles", self.posthorn("calendar", "time-zone", ROOM))
        at_nine = f"DTSTART:{DAY}T090000Z".encode()
        self.alice.store(CALENDAR + "day.ics", meeting("day", ROOM).replace(at_nine, f"DTSTART;VALUE=DATE:{DAY}".encode())
                         .replace(b"PT1H", b"P1D"))
        self.note("Accepted: day", ALICE)
        self.assertIn(f"/{DAY}T150000Z", self.bob.free_busy(BOB, [ALICE], f"{DAY}T000000Z", f"{NEXT_WEEK}T000000Z")[ALICE])
        path = CALENDAR + "late.ics"
        self.bob.store(path, meeting("late", ROOM, organizer=BOB)
                       .replace(at_nine, f"DTSTART;TZID=America/Los_Angeles:{DAY}T170000".encode()))
        self.note("Declined: late", BOB)

        def ask_again() -> None:
            text = "".join(line + "\r\n" for line in unfolded(self.bob.get(path)))
            self.bob.store(path, text.replace("PARTSTAT=DECLINED", "PARTSTAT=NEEDS-ACTION;SCHEDULE-FORCE-SEND=REQUEST").encode())
        ask_again()
        self.assertEqual(self.note("Declined: late", BOB, times=2), "answered declined")
        self.alice.delete(CALENDAR + "day.ics")
        self.note("Cancelled: day", ROOM)
        ask_again()
        self.assertEqual(self.note("Accepted: late", BOB), "answered accepted")

    def test_a_room_serves_the_domains_that_it_is_granted_to(self) -> None:
        self.start_site()
        self.posthorn("domain", "add", "sister.test")
        self.add("otto@sister.test")
        otto = self.dav("otto@sister.test")

        def sees_room() -> tuple[bool, bool]:
            busy = otto.free_busy("otto@sister.test", [ROOM], f"{DAY}T000000Z", f"{NEXT_WEEK}T000000Z")[ROOM]
            return "VFREEBUSY" in busy, ROOM in repr(otto.objects(BOOKS + "directory/"))
        self.fails("there is no domain typo.test", "calendar", "add-room", ROOM, "--domain", "typo.test")
        self.posthorn("calendar", "add-room", ROOM)
        otto.store(CALENDAR + "one.ics", meeting("one", ROOM, organizer="otto@sister.test"))
        self.assertIn("stranger", self.note("Invitation: one", ROOM))
        self.assertEqual(sees_room(), (False, False))
        self.assertIn("example.test, sister.test", self.posthorn("calendar", "add-room", ROOM, "--domain", "sister.test"))
        otto.store(CALENDAR + "two.ics", meeting("two", ROOM, organizer="otto@sister.test"))
        self.assertEqual(self.note("Accepted: two", "otto@sister.test"), "answered accepted")
        self.assertEqual(sees_room(), (True, True))
        self.posthorn("calendar", "add-room", ROOM, "--domain", "example.test")
        self.assertEqual(sees_room(), (False, False))

    def test_guests_learn_that_the_room_has_declined(self) -> None:
        self.start_site()
        self.posthorn("calendar", "add-room", ROOM)
        self.bob.store(CALENDAR + "one.ics", meeting("one", ROOM, organizer=BOB))
        self.note("Accepted: one", BOB)
        self.alice.store(CALENDAR + "two.ics", meeting("two", CAROL, ROOM))
        self.note("Updated invitation: two", CAROL)
        self.assertEqual(answers_of(ROOM, find(self.carol, "two")[1]), ["DECLINED"])

    def test_a_room_books_only_the_times_of_a_private_meeting(self) -> None:
        self.start_site()
        self.posthorn("calendar", "add-room", ROOM)
        self.posthorn("acl", "grant", ROOM, CAROL, "--rights", "admin")
        (bookings,) = (path for path in self.carol.collections() if "~" in path)
        self.alice.store(CALENDAR + "one.ics", meeting("one", BOB, ROOM, more=("CLASS:PRIVATE", "DESCRIPTION:dismissal")))
        self.assertEqual(self.note("Invitation: Private", ROOM), "added, and the room has accepted")
        self.assertEqual(self.note("Accepted: Private", ALICE), "answered accepted")
        self.note("Invitation: one", BOB)
        self.alice.delete(CALENDAR + "one.ics")
        self.assertEqual(self.note("Cancelled: Private", ROOM), "cancelled")

        by_client = outlook("REQUEST", ALICE, ROOM, "Two", "UID:two", "DTSTAMP:20270101T000000Z", f"DTSTART:{DAY}T120000Z",
                            f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE:mailto:{ROOM}", "CLASS:PRIVATE", "DESCRIPTION:dismissal")
        self.assertEqual(self.deliver("", ROOM, sender=ALICE, login=ALICE, text=by_client), 250)
        self.assertEqual(self.note("Two", ROOM), "added, and the room has accepted")
        self.assertNotRegex(repr(self.carol.objects(bookings)), "dismissal|bob|SUMMARY:one")
        self.alice.store(CALENDAR + "open.ics", meeting("open", ROOM, hour=15))
        self.note("Invitation: open", ROOM)
        self.assertCountEqual(self.subjects_of(CAROL, f"Shared/{ROOM}/INBOX"),
                              ["Invitation: Private", "Cancelled: Private", "Two", "Invitation: open"])

    def test_a_cancellation_that_moves_instances_back_is_checked(self) -> None:
        self.start_site()
        self.posthorn("calendar", "add-room", ROOM)
        self.bob.store(CALENDAR + "one.ics", event("one", f"ORGANIZER:mailto:{BOB}", f"ATTENDEE:mailto:{ROOM}", summary="one",
                                                   start=f"{THIRD_WEEK}T090000Z"))
        self.note("Accepted: one", BOB)
        common = ("UID:series", f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE:mailto:{ROOM}", "DURATION:PT1H", f"DTSTAMP:{DAY}T000000Z")
        request = outlook("REQUEST", ALICE, ROOM, "series", *common, "SUMMARY:series", f"DTSTART:{DAY}T090000Z", "RRULE:FREQ=WEEKLY",
                          "END:VEVENT", "BEGIN:VEVENT", *common, f"RECURRENCE-ID;RANGE=THISANDFUTURE:{NEXT_WEEK}T090000Z",
                          f"DTSTART:{NEXT_WEEK}T140000Z")
        cancel = outlook("CANCEL", ALICE, ROOM, "second", *common, "SEQUENCE:1", f"RECURRENCE-ID:{NEXT_WEEK}T090000Z")
        for text, answer_of_room in ((request, "Accepted"), (cancel, "Declined")):
            self.assertEqual(self.deliver("", ROOM, sender=ALICE, login=ALICE, text=text), 250)
            self.note(f"{answer_of_room}: series", ALICE)


class ClusterTest(DavCase):
    node_count = 3

    def test_a_room_is_booked_once_by_requests_at_all_nodes(self) -> None:
        self.start()
        self.posthorn("calendar", "add-room", ROOM)
        self.posthorn("acl", "grant", ROOM, BOB)
        self.posthorn("calendar", "create", ROOM, "upkeep")
        upkeep = next(path for path in self.dav(BOB).collections() if path.endswith("~upkeep/"))
        requests = [(self.dav(ALICE, node=node), f"{CALENDAR}{node.number}-{hour}.ics", meeting(f"{node.number}-{hour}", ROOM, hour=hour))
                    for hour in (9, 11, 13) for node in self.nodes]
        requests += [(self.dav(BOB, node=node), f"{upkeep}{node.number}-{hour}.ics",
                      event(f"u{node.number}-{hour}", start=f"{DAY}T{hour}0000Z"))
                     for hour in (11, 15) for node in self.nodes]
        with concurrent.futures.ThreadPoolExecutor(len(requests)) as pool:
            self.assertLessEqual(set(pool.map(lambda one: one[0].put(*one[1:]).status, requests)), {201, 409})
        alice = self.dav(ALICE)
        wait_until(lambda: all(answers_of(ROOM, one) != ["NEEDS-ACTION"] for one in alice.objects().values()), "the answers", PATIENCE)
        booked = [one for one in alice.objects().values() if answers_of(ROOM, one)
                  == ["ACCEPTED"]] + list(self.dav(BOB).objects(upkeep).values())
        self.assertEqual(sorted(re.findall(rb"DTSTART:\d+T(\d\d)", one)[0] for one in booked), [b"09", b"11", b"13", b"15"])

    def test_each_stored_meeting_is_sent_once_across_a_failover(self) -> None:
        self.start()
        victim, survivor = self.nodes[0], self.node
        self.give_all_leaders_to(victim, self.nodes)

        def invite(number: int) -> None:
            def is_stored() -> bool:
                with contextlib.suppress(OSError, http.client.HTTPException):
                    return self.dav(ALICE, PASSWORD, survivor).put(f"{CALENDAR}{number}.ics", meeting(f"m{number}", BOB)).status in (201,
                                                                                                                                     204)
                return False
            wait_until(is_stored, f"meeting {number}", PATIENCE)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            futures = [pool.submit(invite, number) for number in range(24)]
            futures[7].result()
            self.kill(victim, self.nodes[1:])
            for future in futures:
                future.result()
        bob = self.dav(BOB)

        def is_delivered() -> bool:
            with contextlib.suppress(AssertionError):  # Requests and commands can fail until the failover is complete.
                return len(bob.etags()) >= 24 and not self.rows("scheduled", "list", ALICE) and not self.rows("queue", "list")
            return False
        wait_until(is_delivered, "that all is delivered", PATIENCE)
        self.await_subjects(BOB, *(f"Invitation: m{number}" for number in range(24)))
        self.assertEqual(len(bob.etags()), 24)


if __name__ == "__main__":
    run_cluster_tests()
