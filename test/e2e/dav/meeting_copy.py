"""One person's copy of a meeting: how clients read it, edit it and write it back. Their habits are imitated, and not recorded."""

import copy
import dataclasses
import datetime
import re
import zoneinfo
from typing import NamedTuple

from dav.calendar_text import BERLIN
from dav.dav_client import lines, unfolded
from dav.imitated_invitations import WINDOWS_ZONE

NEEDS_ACTION, ACCEPTED, TENTATIVE, DECLINED = "NEEDS-ACTION", "ACCEPTED", "TENTATIVE", "DECLINED"
ZONE = zoneinfo.ZoneInfo("Europe/Berlin")  # All times are in it, so adding a week keeps the time of day.
HOUR, WEEK = datetime.timedelta(hours=1), datetime.timedelta(weeks=1)
PARAMETER = r';([\w-]+)=((?:"[^"]*"|[^";:])*)'
PLAIN_PROPERTIES = ("UID", "RECURRENCE-ID", "DTSTAMP", "DTSTART", "DTEND", "DURATION", "RRULE", "SEQUENCE", "STATUS", "SUMMARY")
KNOWN_PARAMETERS = ("CN", "CUTYPE", "PARTSTAT", "ROLE", "RSVP")

Time = datetime.datetime
Parameters = dict[str, str]
Key = Time | None  # A RECURRENCE-ID.
ALL = None  # The key of a series or a single event.


class Client(NamedTuple):
    name: str
    product: str
    zone: str = "Europe/Berlin"
    rule: str = "FREQ=WEEKLY;COUNT={count}"
    keeps_unknown: bool = False  # X- properties, and the parameters of people that are not in KNOWN_PARAMETERS.
    keeps_exceptions: bool = False  # Overrides and deleted dates outlast a move of their series.
    edits_overrides: bool = True  # A title or an answer for the series is also written into them.


WEB = Client("the web page", "-//Posthorn//Webmail//EN", keeps_unknown=True, keeps_exceptions=True)
THUNDERBIRD = Client("Thunderbird", "-//Mozilla.org/NONSGML Mozilla Calendar V1.1//EN", rule="FREQ=WEEKLY;UNTIL={until}",
                     keeps_unknown=True, keeps_exceptions=True, edits_overrides=False)
DAVX5 = Client("DAVx5", "DAVx5/4.5 ical4j/3.2.19", rule="FREQ=WEEKLY;COUNT={count};WKST=MO;BYDAY={day}", edits_overrides=False)
OUTLOOK = Client("Outlook", "-//ddaysoftware.com//NONSGML DDay.iCal 1.0//EN", WINDOWS_ZONE,
                 "FREQ=WEEKLY;UNTIL={until};INTERVAL=1;BYDAY={day};WKST=SU")
GOOGLE = Client("Google", "", rule="FREQ=WEEKLY;WKST=SU;COUNT={count};BYDAY={day}")  # It only sends mail.


@dataclasses.dataclass
class Event:
    """A VEVENT. A series is weekly."""

    start: Time
    title: str
    organizer: dict[str, Parameters]  # By address, like the attendees. An answer from Outlook has none.
    attendees: dict[str, Parameters]
    count: int = 0  # Of the dates of a series.
    excluded: dict[Time, Parameters] = dataclasses.field(default_factory=dict)
    length: datetime.timedelta = HOUR
    sequence: int = 0
    stamp: str = ""
    is_cancelled: bool = False
    others: list[str] = dataclasses.field(default_factory=list)  # Whole lines.

    def answer_of(self, address: str) -> str:
        return self.attendees.get(address, {}).get("PARTSTAT", NEEDS_ACTION)

    def set_answer(self, address: str, answer: str) -> None:
        self.attendees.setdefault(address, {})["PARTSTAT"] = answer

    def move(self, start: Time) -> None:
        self.start, self.sequence = start, self.sequence + 1
        for address in self.attendees.keys() - self.organizer.keys():
            self.set_answer(address, NEEDS_ACTION)


@dataclasses.dataclass
class Copy:
    uid: str
    events: dict[Key, Event] = dataclasses.field(default_factory=dict)

    def at(self, key: Key) -> Event:
        """The event with that key, or else a new one for that date of the series."""
        if key in self.events:
            return self.events[key]
        return dataclasses.replace(copy.deepcopy(self.events[ALL]), start=key, count=0, excluded={})

    def dates(self) -> dict[Key, Event]:
        """Those that take place."""
        keys = list(self.events)
        if (series := self.events.get(ALL)) and series.count:
            keys.remove(ALL)
            keys += {series.start + number * WEEK for number in range(series.count)} - series.excluded.keys()
        return {key: event for key in keys if not (event := self.at(key)).is_cancelled}

    def override(self, key: Key) -> Event:
        return self.events.setdefault(key, self.at(key))

    def scope(self, key: Key) -> list[Event]:
        """The events of all dates, or that of one."""
        return list(self.events.values()) if key is ALL else [self.override(key)]

    def skipped_by(self, client: Client) -> set[Key]:
        """The dates that a title or an answer for the series does not reach."""
        return set() if client.edits_overrides else self.events.keys() - {ALL}

    def retitle(self, key: Key, title: str, client: Client) -> None:
        former = self.at(key).title
        for event in self.scope(key) if client.edits_overrides else [self.override(key)]:
            if event.title == former:
                event.title = title

    def answer(self, key: Key, guest: str, answer: str, client: Client) -> None:
        for event in self.scope(key) if client.edits_overrides else [self.override(key)]:
            event.set_answer(guest, answer)

    def move(self, key: Key, start: Time, client: Client) -> None:
        moved = self.override(key)
        shift = start - moved.start
        moved.move(start)
        if key is not ALL:
            return
        overrides, excluded = (self.events, moved.excluded) if client.keeps_exceptions else ({}, {})
        moved.excluded = {date + shift: parameters for date, parameters in excluded.items()}
        self.events = {ALL: moved} | {date + shift: event for date, event in overrides.items() if date}
        for date, event in self.events.items():
            if event.start + shift == date:
                event.move(date)

    def delete_date(self, key: Time, client: Client) -> None:
        if client is DAVX5:
            self.override(key).is_cancelled = True
        else:
            self.events.pop(key, None)
            self.events[ALL].excluded[key] = {}


def read_copy(text: str) -> Copy:
    parts = [read_event(unfolded(part.partition("END:VEVENT")[0])[1:]) for part in text.split("BEGIN:VEVENT")[1:]]
    events = {key: event for _, key, event in parts}
    assert len(events) == len(parts), f"two events have the same RECURRENCE-ID:\n{text}"
    return Copy(parts[0][0], events)


def read_event(content: list[str]) -> tuple[str, Key, Event]:
    """Returns its UID and its key too."""
    values = dict.fromkeys(PLAIN_PROPERTIES, "")
    people: dict[str, dict[str, Parameters]] = {"ORGANIZER": {}, "ATTENDEE": {}}
    excluded, others = {}, []
    for line in content:
        parts = re.fullmatch(rf"(?P<name>[\w-]+)(?P<parameters>(?:{PARAMETER})*):(?P<value>.*)", line)
        assert parts, line
        name, value = parts["name"], parts["value"]
        parameters = {its: text for its, text in re.findall(PARAMETER, parts["parameters"]) if its != "TZID"}
        if name in people:
            people[name][value.lower().removeprefix("mailto:")] = parameters
        elif name == "EXDATE":
            excluded |= {read_time(date): parameters for date in value.split(",")}
        elif name in values:
            values[name] = value
        else:
            others.append(line)
    start = read_time(values["DTSTART"])
    length = read_time(values["DTEND"]) - start if values["DTEND"] else {"PT1H": HOUR, "PT3600S": HOUR}[values["DURATION"]]
    rule = dict(term.split("=") for term in values["RRULE"].split(";") if term)
    count = (read_time(rule["UNTIL"]) - start) // WEEK + 1 if "UNTIL" in rule else int(rule.get("COUNT", 0))
    event = Event(start, values["SUMMARY"], people["ORGANIZER"], people["ATTENDEE"], count, excluded, length,
                  int(values["SEQUENCE"] or 0), values["DTSTAMP"], values["STATUS"] == "CANCELLED", others)
    return values["UID"], read_time(values["RECURRENCE-ID"]) if values["RECURRENCE-ID"] else ALL, event


def read_time(value: str) -> Time:
    """Any TZID is a name of ZONE."""
    time = Time.fromisoformat(value)
    return time.astimezone(ZONE) if time.tzinfo else time.replace(tzinfo=ZONE)


def in_utc(time: Time) -> str:
    return f"{time.astimezone(datetime.UTC):%Y%m%dT%H%M%SZ}"


def write_copy(meeting: Copy, client: Client) -> bytes:
    content = [line.replace("Europe/Berlin", client.zone) for line in BERLIN]
    for key, event in meeting.events.items():
        content += ["BEGIN:VEVENT", *write_event(meeting.uid, key, event, client, Time.now(ZONE)), f"SUMMARY:{event.title}", "END:VEVENT"]
    return lines("BEGIN:VCALENDAR", "VERSION:2.0", f"PRODID:{client.product}", *content, "END:VCALENDAR")


def write_event(uid: str, key: Key, event: Event, client: Client, stamp: Time) -> list[str]:
    """All its lines but the title."""
    def local(name: str, *times: Time) -> str:
        return f"{name};TZID={client.zone}:" + ",".join(f"{time:%Y%m%dT%H%M%S}" for time in times)

    def with_parameters(name: str, parameters: Parameters) -> str:
        return name + "".join(f";{its}={text}" for its, text in parameters.items() if client.keeps_unknown or its in KNOWN_PARAMETERS)

    content = [f"UID:{uid}", f"DTSTAMP:{in_utc(stamp)}", f"SEQUENCE:{event.sequence}", local("DTSTART", event.start),
               "DURATION:PT3600S" if client is DAVX5 and event.count else local("DTEND", event.start + event.length)]
    if key is not ALL:
        content.append(local("RECURRENCE-ID", key))
    if event.count:
        content.append("RRULE:" + client.rule.format(count=event.count, until=in_utc(event.start + (event.count - 1) * WEEK),
                                                     day=("MO", "TU", "WE", "TH", "FR", "SA", "SU")[event.start.weekday()]))
    if client is WEB:
        content += [local(with_parameters("EXDATE", parameters), date) for date, parameters in event.excluded.items()]
    elif client is THUNDERBIRD:
        content += [f"EXDATE:{in_utc(date)}" for date in event.excluded]
    elif event.excluded:
        content.append(local("EXDATE", *event.excluded))
    if event.is_cancelled or client in (DAVX5, GOOGLE):
        content.append("STATUS:CANCELLED" if event.is_cancelled else "STATUS:CONFIRMED")
    scheme = "MAILTO" if client is OUTLOOK else "mailto"
    for name, people in ("ORGANIZER", event.organizer), ("ATTENDEE", event.attendees):
        content += [f"{with_parameters(name, parameters)}:{scheme}:{address}" for address, parameters in people.items()]
    return content + [line for line in event.others if client.keeps_unknown or not line.startswith("X-")]
