"""CalDAV and CardDAV requests whose answers do not depend on the server, and a seeded sequence of them."""

import datetime
import random
from collections.abc import Callable, Iterable
from typing import Any

from dav.calendar_text import WORDS, busy_periods, calendar, in_berlin, starts
from dav.dav_client import DavClient, card, precondition, prop, unfolded

NAMES = 30
FIRST_DAY = datetime.datetime(2027, 3, 10)  # Berlin changes its clocks on 28 March.
# Each has its first instance at any DTSTART, since RFC 5545 §3.8.5.3 leaves the series undefined otherwise.
RULES = ("FREQ=DAILY;COUNT=9", "FREQ=DAILY;INTERVAL=3", "FREQ=WEEKLY", "FREQ=WEEKLY;INTERVAL=2;COUNT=3", "FREQ=MONTHLY", "FREQ=YEARLY",
         "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR,SA,SU;COUNT=12")
TIME_FORMS: dict[str, Callable[[str, datetime.datetime], str]] = {
    "Berlin": in_berlin,
    "UTC": lambda name, time: f"{name}:{time:%Y%m%dT%H%M%S}Z",
    "all-day": lambda name, time: f"{name};VALUE=DATE:{time:%Y%m%d}",
}
DATA = {".ics": "C:calendar-data", ".vcf": "R:address-data"}
Step = tuple[str, Any]  # A request in words, and its answer.


def titles(text: str) -> list[str]:
    """Cyrus writes an object anew, so its bytes cannot be compared."""
    return sorted(line for line in unfolded(text) if line.startswith(("SUMMARY:", "FN:")))


def name_of(path: str) -> str:
    return path.rpartition("/")[2]


class Account:
    """A calendar and an address book. An object is known by its name, whose suffix tells where it lies. `times` are XML attributes."""

    def __init__(self, dav: DavClient, calendar_path: str, book_path: str) -> None:
        self.dav, self.paths = dav, {".ics": calendar_path, ".vcf": book_path}

    def path(self, name: str) -> str:
        return self.paths[name[-4:]] + name

    def put(self, name: str, content: bytes, **fields: str) -> int | str:
        """The status, or the precondition that has failed."""
        response = self.dav.put(self.path(name), content, **fields)
        return precondition(response) if response.status in (403, 409) else response.status

    def multiget(self, names: list[str]) -> dict[str, list[str] | int]:
        suffix = names[0][-4:]
        found = self.dav.multiget(self.paths[suffix], map(self.path, names))
        return {name_of(path): titles(one.text(DATA[suffix])) if one.status == 200 else one.status for path, one in found.items()}

    def find(self, conditions: str, component: str = "VEVENT") -> set[str]:
        outer = f'<C:comp-filter name="VCALENDAR"><C:comp-filter name="{component}">{conditions}</C:comp-filter></C:comp-filter>'
        content = f'{prop("D:getetag")}<C:filter>{outer}</C:filter>'
        return set(map(name_of, self.dav.report(self.paths[".ics"], "C:calendar-query", content)))

    def find_cards(self, conditions: str, test: str = "anyof") -> set[str]:
        content = f'{prop("D:getetag")}<R:filter test="{test}">{conditions}</R:filter>'
        return set(map(name_of, self.dav.report(self.paths[".vcf"], "R:addressbook-query", content)))

    def expand(self, times: str) -> tuple[list[tuple[str, str]], list[str]]:
        """The UIDs and starts of all instances, and their titles."""
        texts = self.dav.query(self.paths[".ics"], f"<C:time-range {times}/>", f"<C:expand {times}/>").values()
        return starts(texts), titles("".join(texts))

    def busy(self, times: str) -> list[tuple[str, str, str]]:
        response = self.dav.xml("REPORT", self.paths[".ics"], "C:free-busy-query", f"<C:time-range {times}/>", Depth="1")
        assert response.status == 200, response
        return busy_periods(response.body.decode())


class Scenario:
    """Random requests, which avoid the cases of cyrus_differences.py. So two servers must give equal answers for the same seed."""

    def __init__(self, account: Account, seed: int) -> None:
        self.account, self.chance = account, random.Random(seed)
        self.tokens = {suffix: [""] for suffix in account.paths}
        self.stored: dict[str, bytes] = {}

    def step(self) -> Step:
        steps = [self.put] * 5 + [self.delete, self.multiget, self.sync, self.find, self.find, self.find_cards, self.expand, self.busy]
        return self.chance.choice(steps)()

    def put(self) -> Step:
        name = self.some_name(self.chance.choice((".ics", ".ics", ".vcf")))
        taken = sorted(other for other in self.stored if other[-4:] == name[-4:] == ".ics")
        uid = self.chance.choice(taken) if taken and name not in self.stored and self.chance.random() < 0.1 else name
        content = self.some_card(uid) if name.endswith(".vcf") else calendar(self.some_components(uid))
        condition, fields = self.some_condition(name)
        if uid != name:  # Without a condition on the name, only Posthorn would take it.
            condition, fields = "if it exists", {"If_Match": "*"}
        if (outcome := self.account.put(name, content, **fields)) in (201, 204):
            self.stored[name] = content
        return f"PUT {name} with the UID {uid}, {condition}", outcome if isinstance(outcome, int) else "refused"

    def delete(self) -> Step:
        name = self.some_name(self.some_suffix())
        condition, fields = self.some_condition(name) if name in self.stored else ("always", {})
        if (status := self.account.dav.delete(self.account.path(name), **fields)) == 204:
            del self.stored[name]
        return f"DELETE {name}, {condition}", status

    def multiget(self) -> Step:
        suffix = self.some_suffix()
        names = sorted({self.some_name(suffix) for _ in range(5)})
        return f"multiget {names}", self.account.multiget(names)

    def sync(self) -> Step:
        suffix = self.some_suffix()
        index = self.chance.randrange(len(self.tokens[suffix]))
        changes, token = self.account.dav.sync(self.account.paths[suffix], self.tokens[suffix][index])
        self.tokens[suffix].append(token)
        return f"sync {suffix} since token {index}", {name_of(path): "changed" if etag else "deleted" for path, etag in changes.items()}

    def find(self) -> Step:
        times = self.chance.choice((self.some_range(), self.some_range(), *self.some_range().split(), "", ""))
        tests = (f'<C:prop-filter name="SUMMARY">{self.some_match("C")}</C:prop-filter>', '<C:prop-filter name="LOCATION"/>',
                 '<C:prop-filter name="STATUS"><C:is-not-defined/></C:prop-filter>',
                 '<C:prop-filter name="DTSTART"><C:param-filter name="TZID"/></C:prop-filter>', "", "")
        conditions = (times and f"<C:time-range {times}/>") + self.chance.choice(tests)
        component = self.chance.choice(("VEVENT", "VEVENT", "VTODO"))
        # Only expand() and busy() compare the times of moved instances.
        moved = {name for name, content in self.stored.items() if times and b"RECURRENCE-ID" in content}
        return f"calendar-query for {component} {conditions}", self.account.find(conditions, component) - moved

    def find_cards(self) -> Step:
        match = self.some_match("R", f' match-type="{self.chance.choice(("contains", "equals", "starts-with", "ends-with"))}"')
        tests = (f'<R:prop-filter name="FN">{match}</R:prop-filter>', f'<R:prop-filter name="EMAIL">{match}</R:prop-filter>',
                 '<R:prop-filter name="TITLE"><R:is-not-defined/></R:prop-filter>', '<R:prop-filter name="TEL"/>',
                 '<R:prop-filter name="TEL"><R:param-filter name="TYPE"><R:text-match>work</R:text-match></R:param-filter></R:prop-filter>')
        conditions, test = "".join(self.chance.sample(tests, self.chance.randint(1, 2))), self.chance.choice(("anyof", "allof"))
        return f"addressbook-query for {test} {conditions}", self.account.find_cards(conditions, test)

    def expand(self) -> Step:
        times = self.some_range()
        return f"expand {times}", self.account.expand(times)

    def busy(self) -> Step:
        times = self.some_range()
        return f"free-busy-query {times}", self.account.busy(times)

    def some_suffix(self) -> str:
        return self.chance.choice(list(DATA))

    def some_name(self, suffix: str) -> str:
        return f"{self.chance.randrange(NAMES)}{suffix}"

    def some_time(self) -> datetime.datetime:
        return FIRST_DAY + datetime.timedelta(days=self.chance.randrange(30), hours=self.chance.choice((0, 8, 9, 10, 22, 23)))

    def some_range(self) -> str:
        start = self.some_time().replace(hour=self.chance.choice((8, 9, 10, 22)))
        end = start + datetime.timedelta(hours=self.chance.choice((1, 24, 7 * 24, 31 * 24)))
        return f'start="{start:%Y%m%dT%H%M%S}Z" end="{end:%Y%m%dT%H%M%S}Z"'

    def some_match(self, prefix: str, attributes: str = "") -> str:
        attributes += self.chance.choice(("", ' negate-condition="yes"', ' collation="i;ascii-casemap"', ' collation="i;octet"'))
        word = self.chance.choice(WORDS)
        return f"<{prefix}:text-match{attributes}>{self.chance.choice((word, word.upper(), word[1:4]))}</{prefix}:text-match>"

    def some_condition(self, name: str) -> tuple[str, dict[str, str]]:
        etag = self.account.dav.http("HEAD", self.account.path(name)).headers.get("ETag", '"none"')
        conditions = [("if it is new", {"If_None_Match": "*"}), ("if it exists", {"If_Match": "*"}),
                      ("if it is current", {"If_Match": etag}), ("with a stale ETag", {"If_Match": '"stale"'})]
        return self.chance.choice(conditions + [("always", {})] * 4)

    def some_of(self, *choices: str) -> list[str]:
        return [choice for choice in choices if self.chance.random() < 0.3]

    def some_card(self, uid: str) -> bytes:
        first, second, third = self.chance.sample(WORDS, 3)
        more = self.some_of(f"EMAIL:{second}@example.org", f"EMAIL:{third}@example.org", f"TITLE:{third}",
                            "TEL;TYPE=WORK:1", "TEL;TYPE=HOME:2")
        return card(uid, *more, name=self.chance.choice((first, f"{first.title()} {second}")))

    def some_components(self, uid: str) -> Iterable[str]:
        form = self.chance.choice(list(TIME_FORMS))
        time, start = TIME_FORMS[form], self.some_time()
        shape = self.chance.choice(("task", "event", "event", "series", "series with exceptions"))
        hours = (24, 48) if form == "all-day" else (1,) if form == "Berlin" and "series" in shape else (1, 5)
        length = datetime.timedelta(hours=self.chance.choice(hours))

        def component(kind: str, *more: str) -> list[str]:
            summary = " ".join(self.chance.sample(WORDS, 2))
            return [f"BEGIN:{kind}", f"UID:{uid}", "DTSTAMP:20270101T000000Z", f"SUMMARY:{summary}", *more, f"END:{kind}"]

        if shape == "task":
            return component("VTODO", *self.some_of(time("DTSTART", start), time("DUE", start + length), "STATUS:IN-PROCESS"))
        more = [time("DTSTART", start), self.chance.choice((time("DTEND", start + length), "DURATION:P1D")),
                *self.some_of("LOCATION:Atrium", "TRANSP:TRANSPARENT", f"STATUS:{self.chance.choice(('TENTATIVE', 'CANCELLED'))}")]
        if shape != "series with exceptions":
            return component("VEVENT", *more, *([f"RRULE:{self.chance.choice(RULES)}"] if shape == "series" else []))
        week = datetime.timedelta(weeks=1)
        moved = start + 2 * week + datetime.timedelta(days=self.chance.choice((-20, -1, 0, 3, 30)))
        return (component("VEVENT", *more, "RRULE:FREQ=WEEKLY;COUNT=5", time("EXDATE", start + week))
                + component("VEVENT", time("RECURRENCE-ID", start + 2 * week), time("DTSTART", moved), time("DTEND", moved + length)))
