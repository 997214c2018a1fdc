"""Ten times the objects in a /set cost at most 15 times the node's CPU time."""

import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.jmap_client import Json
from fixtures.run_tests import IS_LONG_RUN, run_tests
from jmap.writing_case import Writer, WritingCase

# A scenario yields the name, the method and the arguments of each call to measure, and gets its answer.
Step = tuple[str, str, Json]
Scenario = Callable[[Writer, int, list[Json]], Iterator[Step]]
RUNS = 3 if IS_LONG_RUN else 4  # The long run has five times the folders.


def created_ids(answers: list[Json]) -> list[str]:
    return [record["id"] for _, record in sorted(answers[-1]["created"].items())]


def mailboxes(_: Writer, count: int, answers: list[Json]) -> Iterator[Step]:
    yield "create", "Mailbox/set", {"create": {f"c{n:04}": {"name": f"a{n}"} for n in range(count)}}
    ids = created_ids(answers)
    yield "rename", "Mailbox/set", {"update": {one: {"name": f"b{n}"} for n, one in enumerate(ids)}}
    yield "swap", "Mailbox/set", {"update": {one: {"name": f"b{n ^ 1}"} for n, one in enumerate(ids)}}
    yield "shift", "Mailbox/set", {"update": {ids[n ^ 1]: {"name": f"b{n + 1}"} for n in range(count)}}
    yield "move", "Mailbox/set", {"update": {one: {"parentId": ids[0]} for one in ids[1:]}}
    yield "destroy", "Mailbox/set", {"destroy": ids}


def emails(user: Writer, count: int, answers: list[Json]) -> Iterator[Step]:
    drafts, archive = user.ids("Drafts"), user.ids("Archive")
    yield "create", "Email/set", {"create": {f"c{n}": {"mailboxIds": drafts, "subject": f"draft {n}"} for n in range(count)}}
    ids = created_ids(answers)
    yield "flag", "Email/set", {"update": dict.fromkeys(ids, {"keywords/$flagged": True})}
    yield "move", "Email/set", {"update": dict.fromkeys(ids, {"mailboxIds": archive})}
    yield "destroy", "Email/set", {"destroy": ids}


def identities(user: Writer, count: int, answers: list[Json]) -> Iterator[Step]:
    yield "create", "Identity/set", {"create": {f"c{n}": {"email": user.address, "name": f"Name {n}"} for n in range(count)}}
    ids = created_ids(answers)
    yield "update", "Identity/set", {"update": dict.fromkeys(ids, {"textSignature": "Bye"})}
    yield "destroy", "Identity/set", {"destroy": ids}


def submissions(user: Writer, count: int, answers: list[Json]) -> Iterator[Step]:
    email = user.create({"mailboxIds": user.ids("Drafts"), "from": [{"email": user.address}], "subject": "later"})["id"]
    record = {"identityId": user.call("Identity/get")["list"][0]["id"], "emailId": email,
              "envelope": {"mailFrom": {"email": user.address, "parameters": {"HOLDFOR": "86400"}}, "rcptTo": [{"email": user.address}]}}
    yield "create", "EmailSubmission/set", {"create": {f"c{n}": record for n in range(count)}}
    ids = created_ids(answers)
    yield "cancel", "EmailSubmission/set", {"update": dict.fromkeys(ids, {"undoStatus": "canceled"})}
    yield "destroy", "EmailSubmission/set", {"destroy": ids}


class SetCost(WritingCase):
    def cpu_seconds(self) -> float:
        """The id is that of clock_getcpuclockid(3), whose clock also counts threads that have ended."""
        return time.clock_gettime((~self.node.process.pid << 3) | 2)

    def measure(self, scenario: Scenario, user: Writer, count: int) -> Iterator[tuple[str, float]]:
        """Makes one call at a time, and yields its name and its CPU seconds."""
        user.mailboxes()
        answers: list[Json] = []
        for name, method, arguments in scenario(user, count, answers):
            before = self.cpu_seconds()
            answers.append(user.call(method, **arguments))
            seconds = self.cpu_seconds() - before
            self.assertFalse(any(answers[-1][key] for key in ("notCreated", "notUpdated", "notDestroyed")), (name, answers[-1]))
            yield f"{method} {name}", seconds

    def measure_both(self, scenario: Scenario, count: int, new_user: Callable[[], Writer]) -> dict[str, tuple[float, float]]:
        """Returns by name the mean time of ten small calls, and the time of a large one that is made in their midst.

        On a busy machine the same call costs up to four times as much from one second to the next. A single small call
        would often fall into a quiet moment that is too short for a large one, so both sizes do the same work at the same time.
        """
        sizes = [count // 10] * 5 + [count] + [count // 10] * 5
        costs = {}
        for calls in zip(*(self.measure(scenario, new_user(), size) for size in sizes)):
            seconds = [one for _, one in calls]
            many = seconds.pop(sizes.index(count))
            costs[calls[0][0]] = (statistics.mean(seconds), many)
        return costs

    def check(self, scenario: Scenario, count: int, new_user: Callable[[], Writer]) -> None:
        """Other work on the machine only adds CPU time, so the least time of each size is the nearest to its cost."""
        runs = [self.measure_both(scenario, count, new_user) for _ in range(RUNS)]
        ratios: dict[str, float] = {}
        for name in runs[0]:
            few, many = map(min, zip(*(run[name] for run in runs)))
            print(f"{name}: {few * 1000:.1f} ms for {count // 10}, {many * 1000:.1f} ms for {count}")
            ratios[name] = many / few
        self.assertEqual({name: ratio for name, ratio in ratios.items() if ratio > 15}, {})

    def new_colleague(self) -> Writer:
        owner, colleague = self.new_user().address, self.new_user().address
        self.node.run("acl", "grant", owner, colleague, "--rights", "lrswikxte")
        return self.connect(colleague, owner)

    def test_mailboxes(self) -> None:
        self.check(mailboxes, 1000 if IS_LONG_RUN else 200, self.new_user)

    def test_mailboxes_of_a_colleague(self) -> None:
        self.check(mailboxes, 1000 if IS_LONG_RUN else 200, self.new_colleague)

    def test_emails(self) -> None:
        self.check(emails, 1000, self.new_user)

    def test_identities(self) -> None:
        self.check(identities, 90, self.new_user)

    def test_submissions(self) -> None:
        self.check(submissions, 100, self.new_user)  # An account has at most 100 unsent mails.


if __name__ == "__main__":
    run_tests()
