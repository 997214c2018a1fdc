#!/usr/bin/python3
"""What CalDAV requests cost a node and Cyrus in CPU time, with the same calendars. docs/benchmarks.md, "Calendars".

It needs root. Cyrus takes a few minutes to store the events, so its data is kept for later runs.
"""

import argparse
import contextlib
import datetime
import hashlib
import os
import pathlib
import random
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, median
from jmap import GROWTH_BAR, ROUNDS, PublicNode, require_cyrus
from node import written_volume

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
# pylint: disable=wrong-import-position
from dav.calendar_text import busy_periods, calendar, office_event, starts
from dav.dav_client import CALENDAR, OUTBOX, DavClient
from fixtures import cyrus_server
from fixtures.jmap_client import PlainClient

EVENTS, MANY_EVENTS = 5_000, 50_000
REQUESTS = 5  # In a round.
USERS = [f"user{number}" for number in range(11)]  # The first asks about the others, and invites them.
KEYS = """
[public]
listen = ["127.0.0.1:0"]
listen_tls = ["127.0.0.1:0"]
[auth]
plaintext_on_loopback = true
[console]
suggest_colleagues = true
""" + "".join(f'[[account]]\naddress = "{user}@bench.test"\npassword = "{cyrus_server.PASSWORD}"\n' for user in USERS)
FINITE_RULES = ("FREQ=WEEKLY;COUNT=12", "FREQ=WEEKLY;INTERVAL=2;COUNT=13", "FREQ=DAILY;COUNT=5", "FREQ=MONTHLY;COUNT=12")


def made_events(user: str, count: int, first_year: int) -> list[list[str]]:
    """Spread over four years. One in twenty is a series, and from 2024 on one in 250 is a weekly one without an end."""
    chance = random.Random(f"{user} {first_year}")
    events = []
    for number in range(count):
        day = datetime.date(first_year, 1, 1) + datetime.timedelta(chance.randrange(4 * 365))
        rule = "FREQ=WEEKLY" if number % 250 == 1 and first_year >= 2024 else chance.choice(FINITE_RULES) if number % 20 == 0 else ""
        events.append(office_event(f"{user}-{first_year}-{number}", day, chance, *([f"RRULE:{rule}"] if rule else [])))
    return events


class DavServer:
    """A persistent connection without TLS for each of USERS. In the paths, {} stands for the user's address."""

    def __init__(self, port: int, domain: str, paths: tuple[str, str], pids: Callable[[], list[int]]) -> None:
        self.pids = pids
        self.addresses = [f"{user}@{domain}" for user in USERS]
        self.clients = [DavClient(PlainClient(port, address, cyrus_server.PASSWORD)) for address in self.addresses]
        self.calendars = [paths[0].format(address) for address in self.addresses]
        self.outbox = paths[1].format(self.addresses[0])
        self.milliseconds = 0.0

    def cpu_seconds(self) -> float:
        return sum(map(cpu_seconds, self.pids()))

    @contextlib.contextmanager
    def measured(self) -> Iterator[None]:
        before = self.cpu_seconds()
        yield
        self.milliseconds += (self.cpu_seconds() - before) * 1000

    def await_idle(self) -> None:
        """Until it has used next to nothing for a second."""
        before = -1.0
        while (now := self.cpu_seconds()) - before > 0.02:
            before = now
            time.sleep(1)

    def fill(self, user: int, events: list[list[str]]) -> None:
        """Both servers import a file that is posted to a calendar."""
        for first in range(0, len(events), 1000):
            file = calendar(line for event in events[first:first + 1000] for line in event)
            response = self.clients[user].http("POST", self.calendars[user], file, Content_Type="text/calendar")
            assert response.status in (200, 207), response

    def fill_all(self) -> None:
        for number, user in enumerate(USERS):
            self.fill(number, made_events(user, EVENTS, 2024))

    def month(self, number: int, expand: bool = False) -> object:
        with self.measured():
            found = self.clients[0].between(self.calendars[0], f"2027{number % 6 + 1:02}01T000000Z", f"2027{number % 6 + 2:02}01T000000Z",
                                            expand)
        return starts(found.values())

    def expanded_month(self, number: int) -> object:
        return self.month(number, expand=True)

    def free_busy(self, number: int) -> object:
        monday = datetime.date(2027, 1, 4) + datetime.timedelta(weeks=number)
        with self.measured():
            found = self.clients[0].free_busy(self.addresses[0], self.addresses[1:], f"{monday:%Y%m%d}T000000Z",
                                              f"{monday + datetime.timedelta(weeks=1):%Y%m%d}T000000Z", self.outbox)
        return [busy_periods(found[address]) for address in self.addresses[1:]]

    def token(self, user: int) -> str:
        return self.clients[user].properties(self.calendars[user], "D:sync-token").text("D:sync-token")

    def put(self, uid: str, *more: str) -> None:
        """Far in the future, because nobody is invited to a meeting that is over."""
        content = calendar(office_event(uid, datetime.date(2035, 1, 1), random.Random(uid), *more))
        self.clients[0].store(f"{self.calendars[0]}{uid}.ics", content)

    def sync(self, number: int) -> object:
        token = self.token(0)
        self.put(f"change-{number}")
        with self.measured():
            changes, _ = self.clients[0].sync(self.calendars[0], token)
        return [path.rpartition("/")[2] for path in changes]

    def invite(self, number: int) -> object:
        """It is measured until the server is idle and all attendees have the meeting. Only the last look for that is not counted."""
        tokens = {user: self.token(user) for user in range(1, len(USERS))}
        with self.measured():
            self.put(f"meeting-{number}", f"ORGANIZER:mailto:{self.addresses[0]}",
                     *(f"ATTENDEE;RSVP=TRUE;PARTSTAT=NEEDS-ACTION:mailto:{address}" for address in self.addresses[1:]))
        first_look = self.cpu_seconds()
        for _ in range(60):
            self.await_idle()
            waited = self.cpu_seconds() - first_look
            arrived = [(user, path) for user, token in tokens.items() for path in self.clients[user].sync(self.calendars[user], token)[0]]
            if len(arrived) == len(tokens):
                self.milliseconds += waited * 1000
                return starts(self.clients[user].get(path).decode() for user, path in arrived)
        sys.exit("not all attendees have got the meeting")


Case = Callable[[DavServer, int], object]
CASES: dict[str, tuple[Case, float]] = {
    "a month": (DavServer.month, 1 / 3), "a month, expanded": (DavServer.expanded_month, 1 / 3),
    "free/busy of ten": (DavServer.free_busy, 1 / 3), "sync of one change": (DavServer.sync, 1 / 2),
    "PUT for ten attendees": (DavServer.invite, 1 / 2),
}


@contextlib.contextmanager
def running_cyrus(folder: pathlib.Path) -> Iterator[DavServer]:
    with cyrus_server.CyrusServer(str(folder), cyrus_server.DAV_SETTINGS, [f"{user}@example.test" for user in USERS]) as cyrus:
        yield DavServer(cyrus.http_port, "example.test", ("/dav/calendars/user/{}/Default/", "/dav/calendars/user/{}/Outbox/"), cyrus.pids)


@contextlib.contextmanager
def filled_cyrus(data: pathlib.Path) -> Iterator[DavServer]:
    """It runs on a copy of the kept data, because the requests add events."""
    kept, copy = data / "cyrus-calendars", data / "cyrus-calendars-copy"
    stamp, digest = kept / "filled", hashlib.sha256(repr((USERS, made_events(USERS[0], EVENTS, 2024))).encode()).hexdigest()
    if not stamp.exists() or stamp.read_text() != digest:
        print(f"  Cyrus stores {len(USERS) * EVENTS:,} events in {kept}, once", flush=True)
        shutil.rmtree(kept, ignore_errors=True)
        with running_cyrus(kept) as cyrus:
            cyrus.fill_all()
        stamp.write_text(digest)
    shutil.rmtree(copy, ignore_errors=True)
    subprocess.run(["cp", "--archive", kept, copy], check=True)
    try:
        with running_cyrus(copy) as cyrus:
            yield cyrus
    finally:
        shutil.rmtree(copy)


@contextlib.contextmanager
def filled_node() -> Iterator[DavServer]:
    os.makedirs(WORK, exist_ok=True)
    volume = written_volume(os.path.join(WORK, "dav.mffs"), 1 << 30)
    try:
        with PublicNode(extra=KEYS, volume=volume, volume_size="1GiB") as node:
            server = DavServer(node.ports["public-http"], "bench.test", (CALENDAR, OUTBOX), lambda: [node.pid])
            server.fill_all()
            await_zeroes([node.pid])
            yield server
    finally:
        os.remove(volume)


def measure(case: Case, *servers: DavServer) -> tuple[list[float], list[object]]:
    """Each server's milliseconds for a request, and the answers, in which all must agree. Round 0 fills the caches, and is not counted."""
    rounds, answers = [], []
    for first in range(0, (1 + ROUNDS) * REQUESTS, REQUESTS):
        for server in servers:
            server.milliseconds = 0
        for number in range(first, first + REQUESTS):
            answer, *others = (case(server, number) for server in servers)
            if not answer or any(other != answer for other in others):
                sys.exit(f"the answers to {case.__name__} {number} are empty or differ:\n{answer}\n{others}")
            answers.append(answer)
        rounds.append([server.milliseconds / REQUESTS for server in servers])
    return [median(times) for times in zip(*rounds[1:])], answers


def measure_growth(results: Results, ours: DavServer) -> None:
    """The added events lie in earlier years, so the months stay the same."""
    (smaller,), before = measure(DavServer.month, ours)
    ours.fill(0, made_events(USERS[0], MANY_EVENTS - EVENTS, 2020))
    ours.await_idle()
    (larger,), after = measure(DavServer.month, ours)
    if before != after:
        sys.exit("the earlier events have changed a month")
    growth = larger / smaller
    results.add(f"{MANY_EVENTS}-events", "a month, growth", larger, "CPU ms", "a tenth of it", smaller, growth, GROWTH_BAR,
                growth <= GROWTH_BAR, ROUNDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cyrus-data", type=pathlib.Path, default=os.environ.get("CYRUS_DATA", os.path.join(WORK, "dav")),
                        help="where Cyrus's data is kept (also $CYRUS_DATA)")
    arguments = parser.parse_args()
    require_cyrus()
    results = Results("dav")
    with filled_cyrus(arguments.cyrus_data.resolve()) as theirs, filled_node() as ours:
        ours.await_idle()
        for name, (case, bar) in CASES.items():
            (taken, peer), _ = measure(case, ours, theirs)
            results.add(f"{EVENTS}-events", name, taken, "CPU ms", "Cyrus", peer, taken / peer, bar, taken / peer <= bar, ROUNDS)
        measure_growth(results, ours)


if __name__ == "__main__":
    main()
