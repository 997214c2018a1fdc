"""Where the answers of Posthorn and Cyrus 3.12 differ, and which RFC decides it. Each case starts with empty collections."""

import dataclasses
from collections.abc import Callable

from dav.calendar_text import calendar
from dav.cyrus_scenario import Account
from dav.dav_client import card


@dataclasses.dataclass
class Known:
    reason: str
    stored: list[bytes]  # Each replaces the one before it, as "a.ics" or "a.vcf".
    ask: Callable[[Account], object]
    ours: object
    theirs: object


def events(*contents: str) -> bytes:
    """The lines of each VEVENT are separated by spaces."""
    return calendar(line for content in contents for line in f"BEGIN:VEVENT UID:a DTSTAMP:20270101T000000Z {content} END:VEVENT".split())


def finds(conditions: str) -> Callable[[Account], object]:
    return lambda account: account.find(conditions)


MORNING = 'start="20270308T090000Z" end="20270308T120000Z"'
IN_MORNING = f"<C:time-range {MORNING}/>"
PLAIN = events("DTSTART:20270308T090000Z DURATION:PT1H")
WEEKLY = "DTSTART:20270301T090000Z DURATION:PT1H RRULE:FREQ=WEEKLY LOCATION:Atrium"
FOUND, NOTHING = {"a.ics"}, set[str]()

KNOWN = [
    Known("Against RFC 4791 §5.3.2.1, Posthorn takes a known UID under a new name for the object's next version",
          [PLAIN], lambda account: account.put("b.ics", PLAIN), 201, "C:unique-scheduling-object-resource"),
    Known("RFC 6352 §6.3.2.1: the UIDs of an address book are unique",
          [card("a")], lambda account: (account.put("b.vcf", card("a")), account.dav.http("GET", account.path("a.vcf")).status),
          (201, 404), (201, 200)),
    Known("RFC 6352 §10.5.1: is-not-defined matches a card that has lost the property",
          [card("a", "NICKNAME:Al"), card("a")],
          lambda account: account.find_cards('<R:prop-filter name="NICKNAME"><R:is-not-defined/></R:prop-filter>'), {"a.vcf"}, NOTHING),
    Known("RFC 4791 §9.7.1: an empty comp-filter matches only if that component exists",
          [PLAIN], finds('<C:comp-filter name="VALARM"/>'), NOTHING, FOUND),
    Known("RFC 4791 §9.7.1: the time range and the prop-filter must match the same component",
          [events(WEEKLY, "RECURRENCE-ID:20270308T090000Z DTSTART:20270308T100000Z DURATION:PT1H")],
          finds(IN_MORNING + '<C:prop-filter name="LOCATION"/>'), NOTHING, FOUND),
    Known("RFC 4791 §9.9 and RFC 5545 §3.8.4.4: an instance that was moved is no longer at its old time",
          [events(WEEKLY, "RECURRENCE-ID:20270308T090000Z DTSTART:20270310T090000Z DURATION:PT1H")], finds(IN_MORNING), NOTHING, FOUND),
    Known("RFC 5545 §3.8.4.4: RECURRENCE-ID says which instance is replaced, so one that is moved onto another leaves both",
          [events(WEEKLY, "RECURRENCE-ID:20270315T090000Z DTSTART:20270308T090000Z DURATION:PT1H")],
          lambda account: len(account.expand(MORNING)[0]), 2, 1),
    Known("RFC 4791 §9.9: an event without a length overlaps a range that starts with it",
          [events("DTSTART:20270308T090000Z")], finds(IN_MORNING), FOUND, NOTHING),
    Known("RFC 4791 §9.9: an all-day event without an end lasts for one day",
          [events("DTSTART;VALUE=DATE:20270308")], finds(IN_MORNING), FOUND, NOTHING),
    Known("RFC 4791 §9.9: the end of a range is not part of it, also for an all-day event",
          [events("DTSTART;VALUE=DATE:20270308 DURATION:P1D")], finds('<C:time-range start="20270307T000000Z" end="20270308T000000Z"/>'),
          NOTHING, FOUND),
    Known("RFC 5545 §3.3.5: a time that the clocks skip has the offset from before the gap",
          [events("DTSTART;TZID=Europe/Berlin:20270327T230000 DTEND;TZID=Europe/Berlin:20270328T020000")],
          lambda account: account.busy('start="20270327T000000Z" end="20270329T000000Z"'),
          [("BUSY", "20270327T220000Z", "20270328T010000Z")], [("BUSY", "20270327T220000Z", "20270328T000000Z")]),
    Known("RFC 5545 §3.8.5.3: with DTEND, all instances have the same exact duration, also when the clocks change",
          [events("DTSTART;TZID=Europe/Berlin:20270321T000000 DTEND;TZID=Europe/Berlin:20270321T050000 RRULE:FREQ=WEEKLY")],
          lambda account: account.busy('start="20270327T000000Z" end="20270329T000000Z"'),
          [("BUSY", "20270327T230000Z", "20270328T040000Z")], [("BUSY", "20270327T230000Z", "20270328T030000Z")]),
]
