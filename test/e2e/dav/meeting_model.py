"""What a meeting must look like to everybody, by the rules of docs/reference/calendars.md. It knows no iCalendar."""

import dataclasses
import datetime
from collections.abc import Collection, Iterable

from dav.invitations_test import ROOM
from dav.meeting_copy import ACCEPTED, ALL, DECLINED, HOUR, NEEDS_ACTION, WEEK, Key, Time

LIST, MEMBERS = "staff@example.test", ("dave@example.test", "erin@example.test")


def people_of(guest: str) -> tuple[str, ...]:
    return MEMBERS if guest == LIST else (guest,)


@dataclasses.dataclass
class Date:
    start: Time
    title: str
    answers: dict[str, str]  # Of all who are invited to it, with the members in the place of the list.
    hidden_by: set[str] = dataclasses.field(default_factory=set)
    length: datetime.timedelta = HOUR

    def __str__(self) -> str:
        answers = (f"{person.partition('@')[0]} {answer}" for person, answer in sorted(self.answers.items()))
        return ", ".join((f"{self.start:%d %b %H:%M} to {self.start + self.length:%H:%M}", self.title, *answers))

    def guests(self) -> list[str]:
        return sorted({LIST if person in MEMBERS else person for person in self.answers})

    def ask_again(self) -> None:
        self.answers, self.hidden_by = dict.fromkeys(self.answers, NEEDS_ACTION), set()

    def move(self, start: Time) -> None:
        self.start = start
        self.ask_again()


class Meeting:
    """A change is for the date with its key, or for ALL. `skipped` are dates that the client has left out of a change for ALL."""

    def __init__(self, uid: str, organizer: str, series: Date, count: int) -> None:
        self.uid, self.organizer = uid, organizer
        self.series = series  # What holds for a date unless that differs.
        self.count = count  # It is 0 for a single event, whose one date has the key ALL.
        self.dates = self.usual_dates()  # A cancelled meeting has none.

    def usual_dates(self) -> dict[Key, Date]:
        keys = [self.series.start + number * WEEK for number in range(self.count)] or [ALL]
        return {key: Date(key or self.series.start, self.series.title, dict(self.series.answers)) for key in keys}

    def at(self, key: Key) -> Date:
        return self.series if key is ALL else self.dates[key]

    def scope(self, key: Key, skipped: Collection[Key] = ()) -> list[Date]:
        return [self.series, *(date for its, date in self.dates.items() if its not in skipped)] if key is ALL else [self.dates[key]]

    def people(self) -> list[str]:
        return sorted({person for date in self.scope(ALL) for person in date.answers})

    def seen_by(self, person: str) -> dict[Key, Date]:
        """The organizer knows all answers. Guests know their own, and that the room has declined."""
        if person == self.organizer:
            return self.dates
        return {key: Date(date.start, date.title, {who: answer for who, answer in date.answers.items()
                                                   if who == person or (who, answer) == (ROOM, DECLINED)})
                for key, date in self.dates.items() if person in date.answers and person not in date.hidden_by}

    # ---- The organizer ----

    def retitle(self, key: Key, title: str, skipped: Collection[Key]) -> None:
        former = self.at(key).title
        for date in self.scope(key, skipped):
            if date.title == former:
                date.title = title

    def move_all(self, start: Time, keeps_exceptions: bool) -> None:
        """A date that was moved alone stays where it is, and so keeps its answers."""
        shift = start - self.series.start
        for key, date in self.dates.items():
            if key in (ALL, date.start):
                date.move(date.start + shift)
        self.series.move(start)
        self.dates = {key and key + shift: date for key, date in self.dates.items()} if keeps_exceptions else self.usual_dates()

    def invite(self, key: Key, guest: str) -> None:
        for date in self.scope(key):
            date.answers = dict.fromkeys(people_of(guest), NEEDS_ACTION) | date.answers

    def uninvite(self, key: Key, guest: str) -> None:
        for date in self.scope(key):
            for person in people_of(guest):
                date.answers.pop(person, None)
                date.hidden_by.discard(person)

    # ---- The guests ----

    def answer(self, key: Key, person: str, answer: str, skipped: Collection[Key] = ()) -> None:
        for date in self.scope(key, skipped):
            if person in date.answers and person not in date.hidden_by:
                date.answers[person] = answer

    def click(self, key: Key, person: str, answer: str) -> None:
        """Unless it declines, a click for the series leaves the dates alone that have an answer of their own."""
        following = (NEEDS_ACTION, self.series.answers.get(person))
        own = [its for its, date in self.dates.items() if date.answers.get(person) not in following]
        self.answer(key, person, answer, () if answer == DECLINED else own)

    def hide(self, key: Key, person: str) -> None:
        self.answer(key, person, DECLINED)
        self.dates[key].hidden_by.add(person)

    def ask_room(self, meetings: Iterable["Meeting"], overrides: Collection[Key]) -> None:
        """One clash declines the series, but a date that is moved or otherwise overridden is answered separately."""
        booked = [date.start for other in meetings if other is not self
                  for date in other.dates.values() if date.answers.get(ROOM) == ACCEPTED]
        clashing = {key for key, date in self.dates.items() if any(abs(date.start - start) < HOUR for start in booked)}
        together = {key for key, date in self.dates.items() if key == date.start and key not in overrides}
        for key in self.dates:
            self.answer(key, ROOM, DECLINED if clashing & (together if key in together else {key}) else ACCEPTED)
