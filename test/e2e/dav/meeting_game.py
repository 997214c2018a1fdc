"""Random actions on meetings. Each is made at the site and in the model, and then all copies are compared with the model."""

import contextlib
import datetime
import random
from collections.abc import Iterator

from dav.invitations_test import PAT, ROOM, TEAM
from dav.meeting_copy import (ACCEPTED, ALL, DAVX5, DECLINED, GOOGLE, NEEDS_ACTION, OUTLOOK, TENTATIVE, THUNDERBIRD, WEB, WEEK, ZONE,
                              Client, Copy, Event, Key, Time, in_utc, write_copy)
from dav.meeting_model import LIST, Date, Meeting, people_of
from dav.meeting_site import COLLEAGUES, Mail, Site
from fixtures.organisation import ALICE, Json

ANSWERS = (ACCEPTED, TENTATIVE, DECLINED)
MEETINGS_MAX = 3  # Of those that are not cancelled.
# The series begin two weeks before the clocks change, and all meetings lie close enough to compete for the room.
END_OF_MARCH = Time(datetime.date.today().year + 1, 3, 31, 9, tzinfo=ZONE)
FIRST_MONDAY = END_OF_MARCH - datetime.timedelta((END_OF_MARCH.weekday() + 1) % 7 + 13)
TIMES_OF_WEEK = [datetime.timedelta(days=day, minutes=minute) for day in (0, 1) for minute in range(0, 120, 5)]


def name(address: str) -> str:
    return address.partition("@")[0]


def which(key: Key) -> str:
    return "all" if key is ALL else f"{key:%d %b}"


def invitation_for(guest: str) -> dict[str, str]:
    return {"PARTSTAT": NEEDS_ACTION, "RSVP": "TRUE"} | ({"CUTYPE": "ROOM"} if guest == ROOM else {})


class Game:
    """An action that is not possible for its meeting returns without a step."""

    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.case = site, site.case
        self.chance = random.Random(seed)
        self.meetings: list[Meeting] = []
        self.steps: list[tuple[Meeting, str]] = []
        self.services: dict[Meeting, Client] = {}  # Where Pat has it.
        self.unused_times: dict[Meeting, list[datetime.timedelta]] = {}

    def play(self, steps: int) -> None:
        weights = {self.move: 4, self.retitle: 3, self.delete_date: 2, self.invite: 3, self.uninvite: 2, self.cancel: 0.5,
                   self.answer_by_put: 5, self.answer_by_click: 4, self.hide: 2, self.propose: 2, self.rewrite: 1, self.change_calendar: 2}
        while len(self.steps) < steps:
            coming = [meeting for meeting in self.meetings if meeting.dates]
            meeting = self.new_meeting() if not coming or (len(coming) < MEETINGS_MAX and self.chance.random() < 0.15) else None
            action = self.create if meeting else self.chance.choices(list(weights), list(weights.values()))[0]
            meeting = meeting or self.chance.choice(coming)
            with self.telling_story(meeting):
                action(meeting)
        for meeting in self.meetings:
            with self.telling_story(meeting):
                self.check(meeting)

    @contextlib.contextmanager
    def telling_story(self, meeting: Meeting) -> Iterator[None]:
        try:
            yield
        except Exception as error:
            steps = (f"{number:4}. {text}" for number, (its, text) in enumerate(self.steps, 1) if its is meeting)
            error.add_note("\n".join((f"The steps of {meeting.uid}:", *steps)))
            raise

    # ---- Choices ----

    def step(self, meeting: Meeting, person: str, what: str, client: Client | None = None) -> Client:
        """Notes the step, and returns the client that makes it."""
        client = self.services[meeting] if person == PAT else client or self.chance.choice((WEB, THUNDERBIRD, DAVX5, OUTLOOK))
        self.steps.append((meeting, f"{name(person)} {what}, in {client.name}"))
        return client

    def any_key(self, meeting: Meeting) -> Key:
        return self.chance.choice((ALL, self.chance.choice(list(meeting.dates))))

    def new_time(self, meeting: Meeting, key: Key) -> Time:
        """It is in the same week, and the meeting has never had it. So no date returns to a time that has had answers."""
        return FIRST_MONDAY + (meeting.at(key).start - FIRST_MONDAY) // WEEK * WEEK + self.unused_times[meeting].pop()

    def any_guest(self, meeting: Meeting) -> tuple[str, list[Key]]:
        """Returns a person and the dates that they see, which may be none."""
        person = self.chance.choice([person for person in meeting.people() if person != ROOM] or [""])
        return person, list(meeting.seen_by(person))

    def key_to_answer(self, meeting: Meeting, person: str, keys: list[Key]) -> Key:
        return ALL if person in meeting.series.answers and self.chance.random() < 0.5 else self.chance.choice(keys)

    @staticmethod
    def possible_guests(organizer: str, key: Key) -> list[str]:
        """The room and the list attend whole meetings, and the room serves no outsider."""
        guests = [*COLLEAGUES, PAT] + ([] if key is not ALL else [LIST] if organizer == PAT else [LIST, ROOM])
        return [guest for guest in guests if guest != organizer]

    def new_meeting(self) -> Meeting:
        organizer = self.chance.choice((ALICE, *COLLEAGUES, PAT))
        times = self.chance.sample(TIMES_OF_WEEK, len(TIMES_OF_WEEK))
        series = Date(FIRST_MONDAY + self.chance.randrange(2) * WEEK + times.pop(), "Plan", {})
        meeting = Meeting(f"meeting-{len(self.meetings) + 1:03}", organizer, series, self.chance.choice((0, 3, 4, 4)))
        for guest in self.chance.sample(self.possible_guests(organizer, ALL), self.chance.randint(2, 4)):
            meeting.invite(ALL, guest)
        self.meetings.append(meeting)
        self.services[meeting], self.unused_times[meeting] = self.chance.choice((OUTLOOK, GOOGLE)), times
        return meeting

    # ---- The organizer's actions ----

    @contextlib.contextmanager
    def editing(self, meeting: Meeting, person: str, what: str) -> Iterator[tuple[Copy, Client]]:
        """Yields the person's copy, and stores it afterwards."""
        client = self.step(meeting, person, what)
        copy, known = self.site.read(person, meeting.uid), len(self.site.mails)
        yield copy, client
        if client is OUTLOOK and person == meeting.organizer and person != PAT:  # It counts each save.
            for event in copy.events.values():
                event.sequence += 1
        claims_mail = self.site.write(person, copy, client)
        self.check(meeting)
        if person != PAT:
            self.case.assertEqual(claims_mail, any(mail.sender == person for mail in self.site.mails[known:]), "Posthorn-Mail-Sent")

    def create(self, meeting: Meeting) -> None:
        organizer, series = meeting.organizer, meeting.series
        what = f"invites {', '.join(map(name, series.guests()))} to {meeting.count or 1} dates from {series.start:%d %b %H:%M}"
        with self.editing(meeting, organizer, what) as (copy, _):
            attendees = {organizer: {"PARTSTAT": ACCEPTED}} | {guest: invitation_for(guest) for guest in series.guests()}
            copy.events[ALL] = Event(series.start, series.title, {organizer: {}}, attendees, meeting.count)

    def move(self, meeting: Meeting) -> None:
        key = self.any_key(meeting)
        start = self.new_time(meeting, key)
        with self.editing(meeting, meeting.organizer, f"moves {which(key)} to {start:%d %b %H:%M}") as (copy, client):
            copy.move(key, start, client)
            if key is ALL:
                meeting.move_all(start, client.keeps_exceptions)
            else:
                meeting.dates[key].move(start)

    def retitle(self, meeting: Meeting) -> None:
        key, title = self.any_key(meeting), f"Plan {len(self.steps) + 1}"
        with self.editing(meeting, meeting.organizer, f"calls {which(key)} '{title}'") as (copy, client):
            meeting.retitle(key, title, copy.skipped_by(client))
            copy.retitle(key, title, client)

    def delete_date(self, meeting: Meeting) -> None:
        if len(meeting.dates) < 2:
            return
        key = self.chance.choice(list(meeting.dates))
        with self.editing(meeting, meeting.organizer, f"deletes {which(key)}") as (copy, client):
            copy.delete_date(key, client)
            del meeting.dates[key]

    def invite(self, meeting: Meeting) -> None:
        key = ALL if meeting.organizer == PAT else self.any_key(meeting)
        guest = self.chance.choice(self.possible_guests(meeting.organizer, key))
        if guest in meeting.series.guests() + meeting.at(key).guests():
            return
        with self.editing(meeting, meeting.organizer, f"invites {name(guest)} to {which(key)}") as (copy, _):
            for event in copy.scope(key):
                event.attendees.setdefault(guest, invitation_for(guest))
            meeting.invite(key, guest)

    def uninvite(self, meeting: Meeting) -> None:
        key = ALL if meeting.organizer == PAT else self.any_key(meeting)
        guest = self.chance.choice(self.possible_guests(meeting.organizer, key))
        if guest not in meeting.at(key).guests() or (key is ALL and meeting.series.guests() == [guest]):
            return
        with self.editing(meeting, meeting.organizer, f"removes {name(guest)} from {which(key)}") as (copy, _):
            for event in copy.scope(key):
                for address in (guest, *people_of(guest)):
                    event.attendees.pop(address, None)
            meeting.uninvite(key, guest)

    def cancel(self, meeting: Meeting) -> None:
        meeting.dates = {}
        if meeting.organizer == PAT or self.chance.random() < 0.5:
            with self.editing(meeting, meeting.organizer, "cancels it") as (copy, _):
                for event in copy.scope(ALL):
                    event.is_cancelled = True
            return
        self.step(meeting, meeting.organizer, "deletes it")
        account = self.site.accounts[meeting.organizer]
        self.case.assertEqual(account.dav.delete(account.find(meeting.uid)[1]), 204)
        self.check(meeting)

    # ---- The guests' actions ----

    def answer_by_put(self, meeting: Meeting) -> None:
        person, keys = self.any_guest(meeting)
        if not keys:
            return
        key, answer = self.key_to_answer(meeting, person, keys), self.chance.choice(ANSWERS)
        known = len(self.site.mails)
        with self.editing(meeting, person, f"answers {which(key)} with {answer}") as (copy, client):
            meeting.answer(key, person, answer, copy.skipped_by(client))
            shown = self.chance.choice(keys) if key is ALL else key
            is_repeated = client is WEB and copy.at(shown).answer_of(person) == answer
            copy.answer(key, person, answer, client)
            for event in copy.events.values() if is_repeated else ():
                event.organizer[meeting.organizer]["SCHEDULE-FORCE-SEND"] = "REPLY"
        if client is WEB:
            self.case.assertEqual([(mail.method, mail.recipient) for mail in self.site.mails[known:]], [("REPLY", meeting.organizer)],
                                  "the calendar's page says that the answer was sent")

    def answer_by_click(self, meeting: Meeting) -> None:
        person, keys = self.any_guest(meeting)
        if keys and person != PAT:
            self.click_answer(meeting, person, self.key_to_answer(meeting, person, keys), self.chance.choice(ANSWERS))

    def click_answer(self, meeting: Meeting, person: str, key: Key, answer: str, start: Time | None = None) -> None:
        """The click is in the last invitation to the series, or names the stored meeting. With `start` it proposes that time."""
        is_in_mail = person in meeting.series.answers and self.chance.random() < 0.7
        what = f"clicks {answer} for {which(key)} in the {'mail' if is_in_mail else 'stored meeting'}"
        self.step(meeting, person, what + (f" and proposes {start:%d %b %H:%M}" if start else ""), WEB)
        parameters = ({} if is_in_mail else {"uid": meeting.uid}) | ({} if key is ALL else {"instance": in_utc(key)})
        if start:
            parameters |= {"start": in_utc(start), "end": in_utc(start + meeting.series.length)}
        invitations = [mail.text for mail in self.mails_for(person, "REQUEST", meeting) if ALL in mail.message.events]
        receipt = self.site.click(person, answer.lower(), invitations[-1] if is_in_mail else b"", **parameters)
        self.case.assertEqual(receipt["sent"], [{"method": "COUNTER" if start else "REPLY", "to": [meeting.organizer]}], receipt["reason"])
        meeting.click(key, person, answer)
        self.check_claim(person, receipt, self.check(meeting))

    def hide(self, meeting: Meeting) -> None:
        person, keys = self.any_guest(meeting)
        if len(keys) < 2 or person == PAT or person not in meeting.series.answers:
            return
        key = self.chance.choice(keys)
        with self.editing(meeting, person, f"hides {which(key)}") as (copy, client):
            copy.delete_date(key, client)
            meeting.hide(key, person)

    def propose(self, meeting: Meeting) -> None:
        person, keys = self.any_guest(meeting)
        if not keys:
            return
        key, answer = self.chance.choice(keys), self.chance.choice((TENTATIVE, DECLINED))
        start = self.new_time(meeting, key)
        if person == PAT:
            service = self.step(meeting, PAT, f"answers {which(key)} with {answer} and proposes {start:%d %b %H:%M}")
            self.site.outsider.propose(meeting.uid, key, answer, start, service)
            meeting.answer(key, PAT, answer)
            self.check(meeting)
        else:
            self.click_answer(meeting, person, key, answer, start)
        if meeting.organizer != PAT:
            self.decide(meeting, key, start)

    def decide(self, meeting: Meeting, key: Key, start: Time) -> None:
        """The organizer takes or refuses the last proposal."""
        action = self.chance.choice(("take", "refuse"))
        self.step(meeting, meeting.organizer, f"{action}s the proposal", WEB)
        proposal = self.mails_for(meeting.organizer, "COUNTER", meeting)[-1]
        receipt = self.site.click(meeting.organizer, action, proposal.text)
        told = ([("REQUEST", guest) for guest in meeting.at(key).guests()] if action == "take" else [("DECLINECOUNTER", proposal.sender)])
        self.case.assertCountEqual([(one["method"], to) for one in receipt["sent"] for to in one["to"]], told, receipt["reason"])
        if action == "take":
            for date in meeting.scope(key):
                date.move(start)
        self.check_claim(meeting.organizer, receipt, self.check(meeting))

    # ---- Everybody's actions ----

    def any_owner(self, meeting: Meeting) -> str:
        """Returns somebody here who sees the meeting, or an empty text."""
        owners = [person for person in (meeting.organizer, *meeting.people()) if person not in (PAT, ROOM) and meeting.seen_by(person)]
        return meeting.organizer if meeting.organizer in owners and self.chance.random() < 0.4 else self.chance.choice(owners or [""])

    def rewrite(self, meeting: Meeting) -> None:
        if not (owner := self.any_owner(meeting)):
            return
        known = len(self.site.mails)
        with self.editing(meeting, owner, "saves it unchanged"):
            pass
        self.case.assertEqual([(mail.method, mail.recipient) for mail in self.site.mails[known:]], [])

    def change_calendar(self, meeting: Meeting) -> None:
        """By a PUT and a DELETE. Only Thunderbird, when it undoes a move, sends the DELETE first."""
        owner = self.any_owner(meeting)
        if owner in ("", TEAM):
            return
        account, copy = self.site.accounts[owner], self.site.read(owner, meeting.uid)
        calendar, path, _ = account.find(meeting.uid)
        (target,) = set(account.calendars) - {calendar}
        # Somebody who was removed is not told of the new organizer, and would need a click to take that one's invitation.
        if to_team := owner == meeting.organizer == ALICE and not self.has_former_guests(meeting) and self.chance.random() < 0.6:
            (target,) = self.site.accounts[TEAM].calendars
        deletes_first = self.chance.random() < 0.3
        what = f"moves it to {'the team' if to_team else 'another calendar'} by {'DELETE and PUT' if deletes_first else 'PUT and DELETE'}"
        client = self.step(meeting, owner, what, THUNDERBIRD if deletes_first else None)
        if deletes_first:
            self.case.assertEqual(account.dav.delete(path), 204)
            self.site.settle()
        account.dav.store(f"{target}moved-{len(self.steps)}.ics", write_copy(copy, client), If_None_Match="*")
        if not deletes_first:
            self.case.assertEqual(account.dav.delete(path), 204 if to_team else 404)
        elif owner == meeting.organizer:  # The guests have had a cancellation.
            for date in meeting.scope(ALL):
                date.ask_again()
        if to_team:
            meeting.organizer = TEAM
        self.check(meeting)

    def has_former_guests(self, meeting: Meeting) -> bool:
        others = self.site.accounts.keys() - {meeting.organizer, *meeting.people()}
        return any(self.site.accounts[owner].find(meeting.uid) for owner in others)

    # ---- Checks ----

    def mails_for(self, recipient: str, method: str, meeting: Meeting) -> list[Mail]:
        return [mail for mail in self.site.mails if (mail.recipient, mail.method, mail.message.uid) == (recipient, method, meeting.uid)]

    def check(self, meeting: Meeting) -> list[Mail]:
        """Waits for the mail that is under way, lets the model's room answer, and compares all copies. Returns that mail."""
        mails = self.site.settle()
        is_asked = any((mail.recipient, mail.method) == (ROOM, "REQUEST") for mail in mails)
        if is_asked or any(date.answers.get(ROOM) == NEEDS_ACTION for date in meeting.dates.values()):
            meeting.ask_room(self.meetings, self.site.read(ROOM, meeting.uid).events.keys())
        differences = [line for owner in (*self.site.accounts, PAT) for line in self.compare(meeting, owner)]
        if differences:
            self.case.fail("\n".join(("copies differ from the model", *differences)))
        return mails

    def compare(self, meeting: Meeting, owner: str) -> list[str]:
        """Returns the dates that differ, and then the whole copy."""
        wanted, found = meeting.seen_by(owner), {}
        for key, event in self.site.read(owner, meeting.uid).dates().items():
            people = {person for guest in event.attendees for person in people_of(guest)} - event.organizer.keys()
            if owner != meeting.organizer:
                people &= wanted[key].answers.keys() if key in wanted else {owner}
            found[key] = Date(event.start, event.title, {person: event.answer_of(person) for person in people}, length=event.length)
        lines = [f"{name(owner)}, {which(key)}:\n    has   {found.get(key)}\n    model {wanted.get(key)}"
                 for key in sorted(wanted.keys() | found.keys(), key=str) if str(found.get(key)) != str(wanted.get(key))]
        if lines and owner != PAT and (stored := self.site.accounts[owner].find(meeting.uid)):
            lines.append(stored[2][stored[2].index("BEGIN:VEVENT"):].replace("\r\n ", "").replace("\r", ""))
        return lines

    def check_claim(self, person: str, receipt: Json, mails: list[Mail]) -> None:
        """The click's `sent` is exactly the mail that has arrived from it."""
        own = [mail for mail in mails if mail.sender == person]
        if any(mail.sender == ROOM for mail in mails):  # The room's answer may have caused later mail from the organizer.
            own = [mail for mail in own if mail.stamp == own[0].stamp]
        claimed = [(one["method"], recipient) for one in receipt["sent"] for to in one["to"] for recipient in people_of(to)]
        self.case.assertCountEqual([(mail.method, mail.recipient) for mail in own], claimed, "the mail that has arrived, and `sent`")
