"""Random queries under random changes, by an account's owner and by a colleague who may read only some of its folders.

Email/query must equal a model of RFC 8621, and applying Email/queryChanges must equal Email/query.
SEED replays a run, and ROUNDS prolongs it.
"""

import dataclasses
import imaplib
import itertools
import os
import random
import sys
import time
import unittest
from collections.abc import Callable
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.jmap_client import JmapClient, JmapNode, Json
from fixtures.run_tests import run_tests

SEED = int(os.environ.get("SEED", "1"))
ROUNDS = int(os.environ.get("ROUNDS", "25"))
FOLDERS, SHARED = ("One", "Two", "Private"), ("One", "Two")
KEYWORDS = ("$seen", "$flagged", "work")
WORDS = ("apple", "birch", "cedar")
PROPERTIES = ["threadId", "mailboxIds", "keywords", "size", "receivedAt", "subject", "preview"]
Emails = dict[str, Json]


def has_keyword(name: str, keyword: str, email: Json, emails: Emails) -> bool:
    thread = [keyword in other["keywords"] for other in emails.values() if other["threadId"] == email["threadId"]]
    own = keyword in email["keywords"]
    return {"hasKeyword": own, "notKeyword": not own, "allInThreadHaveKeyword": all(thread), "someInThreadHaveKeyword": any(thread),
            "noneInThreadHaveKeyword": not any(thread)}[name]


def matches(condition: Json, email: Json, emails: Emails) -> bool:
    if "operator" in condition:
        results = [matches(one, email, emails) for one in condition["conditions"]]
        return {"AND": all(results), "OR": any(results), "NOT": not any(results)}[condition["operator"]]
    tests: dict[str, Callable[[Any], bool]] = {
        "inMailbox": lambda value: value in email["mailboxIds"],
        "inMailboxOtherThan": lambda value: bool(email["mailboxIds"].keys() - value),
        "before": lambda value: email["receivedAt"] < value, "minSize": lambda value: email["size"] >= value,
        "text": lambda value: value in email["preview"]}
    return all(tests[name](value) if name in tests else has_keyword(name, value, email, emails) for name, value in condition.items())


def results_of(query: Json, emails: Emails) -> list[str]:
    def key(comparator: Json, email: Json) -> Any:
        name = comparator["property"]
        if "keyword" in comparator:
            return has_keyword(name, comparator["keyword"], email, emails)
        if name == "snoozedUntil":
            return email["snoozed"]["until"] if email["snoozed"] else email["receivedAt"], email["id"]
        return email[name].removeprefix("Re: ") if name == "subject" else email[name]

    found = sorted((email for email in emails.values() if matches(query["filter"], email, emails)), key=lambda email: email["receivedAt"])
    for comparator in reversed(query["sort"]):
        keys = {email["id"]: key(comparator, email) for email in found}
        found.sort(key=lambda email: keys[email["id"]], reverse=not comparator["isAscending"])
    firsts: dict[str, str] = {}
    for email in found:
        firsts.setdefault(email["threadId" if query["collapseThreads"] else "id"], email["id"])
    return list(firsts.values())


@dataclasses.dataclass
class Cached:
    """What a client keeps of a query."""

    client: JmapClient
    query: Json
    state: str
    ids: list[str]
    visible: set[str]


class QueryChangesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.dice = random.Random(SEED)
        node = self.enterContext(JmapNode(top='search.mailbox_size_min = "1KiB"'))
        self.imap = self.enterContext(imaplib.IMAP4("127.0.0.1", node.ports["imap"]))
        self.imap.login("alice@example.test", "posthorn")
        for folder in FOLDERS:
            self.imap.create(folder)
        for folder in SHARED:
            self.imap.setacl(folder, "bob@example.test", "lrs")
        self.alice, self.bob = self.enterContext(node.client()), self.enterContext(node.client("bob@example.test"))
        self.account = self.alice.account
        self.folders = [self.alice.mailboxes()[name] for name in FOLDERS]
        self.minutes = self.dice.sample(range(10 ** 6), 50 + 4 * ROUNDS)

    def append(self, folder: str, date: int = 0) -> None:
        thread, minute = self.dice.randrange(15), self.minutes.pop()
        text = (f"Message-ID: <{minute}@test>\r\nReferences: <thread{thread}@test>\r\n"
                f"Subject: {self.dice.choice(('', 'Re: '))}topic {thread}\r\n\r\n"
                f"{' '.join(self.dice.choices(WORDS, k=self.dice.randint(1, 4)))}\r\n")
        self.imap.append(folder, "()", imaplib.Time2Internaldate(date or 1_577_836_800 + 60 * minute), text.encode())

    def change(self) -> None:
        dice = self.dice
        client, kind = dice.choice((self.alice, self.alice, self.bob)), dice.randrange(6)
        ids = client.call("Email/query", accountId=self.account)["ids"]
        if kind < 2 or not ids:
            self.append(dice.choice(FOLDERS))
        elif client is self.bob:
            client.call("Email/set", accountId=self.account, update={dice.choice(ids): {"keywords/$seen": dice.choice((True, None))}})
        elif kind == 2:
            client.call("Email/set", destroy=[dice.choice(ids)])
        elif kind == 3:
            folders = dice.sample(self.folders, dice.randint(1, 2))
            client.call("Email/set", update={dice.choice(ids): {"mailboxIds": dict.fromkeys(folders, True)}})
        elif kind == 4:
            client.call("Email/set", update={one: {f"keywords/{dice.choice(KEYWORDS)}": dice.choice((True, True, None))}
                                             for one in ids[::7]})
        elif self.imap.select(dice.choice(FOLDERS))[1] != [b"0"]:
            self.imap.store("1", dice.choice(("+FLAGS", "-FLAGS")), dice.choice((r"\Deleted", r"\Flagged")))

    def random_filter(self, depth: int = 0) -> Json:
        dice = self.dice
        if depth < 2 and dice.random() < 0.3:
            return {"operator": dice.choice(("AND", "OR", "NOT")),
                    "conditions": [self.random_filter(depth + 1) for _ in range(dice.randint(1, 2))]}
        keyword_test = dice.choice(("hasKeyword", "notKeyword", "allInThreadHaveKeyword", "someInThreadHaveKeyword",
                                    "noneInThreadHaveKeyword"))
        conditions: list[Json] = [{}, {"inMailbox": dice.choice(self.folders)}, {"inMailbox": self.folders[0]},
                                  {"inMailboxOtherThan": dice.sample(self.folders, 1)}, {"before": "2021-01-01T00:00:00Z"}, {"minSize": 90},
                                  {"text": dice.choice(WORDS)}, {keyword_test: dice.choice(KEYWORDS)}]
        return dice.choice(conditions)

    def random_query(self) -> Json:
        dice = self.dice
        names = dice.choice((["receivedAt"], dice.sample(("receivedAt", "size", "subject", "hasKeyword", "someInThreadHaveKeyword"), 2)))
        sort = [{"property": name, "isAscending": dice.random() < 0.4} | ({"keyword": dice.choice(KEYWORDS)} if "Keyword" in name else {})
                for name in names]
        return {"accountId": self.account, "filter": self.random_filter(), "sort": sort, "collapseThreads": dice.random() < 0.6}

    def checked_query(self, client: JmapClient, query: Json, emails: Emails) -> Cached:
        expected = results_of(query, emails)
        first, anchor = self.dice.randint(0, len(expected)), self.dice.choice(expected or [None])
        whole, page, anchored = (response[1] for response in client.request(
            ("Email/query", query | {"calculateTotal": True}), ("Email/query", query | {"position": first, "limit": 3}),
            ("Email/query", query | {"anchor": anchor, "limit": 1})))
        self.assertEqual((whole["ids"], whole["total"], page["ids"]), (expected, len(expected), expected[first:first + 3]),
                         f"seed {SEED}: {query}")
        self.assertEqual(anchored["position"], expected.index(anchor) if anchor else 0, f"seed {SEED}: {query}")
        return Cached(client, query, whole["queryState"], expected, set(emails))

    def check_changes(self, old: Cached, new: Cached) -> None:
        """The client may have only the start of the list, up to an Email that is still there."""
        last = self.dice.choice([None, *(one for one in old.ids if one in new.ids)][:self.dice.choice((1, 99))])
        arguments = old.query | {"sinceQueryState": old.state, "upToId": last, "calculateTotal": True}
        changes = old.client.call("Email/queryChanges", **arguments)
        what = f"seed {SEED}: {arguments} gives {changes}"
        self.assertEqual((changes["newQueryState"], changes["total"]), (new.state, len(new.ids)), what)
        self.assertLessEqual(set(changes["removed"]), old.visible, what)
        known = old.ids.index(last) + 1 if last else len(old.ids)
        ids = [one for one in old.ids[:known] if one not in changes["removed"]]
        for item in changes["added"]:
            self.assertEqual(new.ids[item["index"]], item["id"], what)
            ids.insert(item["index"], item["id"])
        if last is None:
            self.assertEqual(ids, new.ids, what)
        elif last not in changes["removed"]:
            self.assertEqual(ids[:ids.index(last) + 1], new.ids[:new.ids.index(last) + 1], what)
        if count := len(changes["removed"]) + len(changes["added"]):
            self.assertEqual(old.client.error("Email/queryChanges", **arguments, maxChanges=count - 1), "tooManyChanges", what)

    def test_applying_the_changes_equals_a_new_query(self) -> None:
        for _ in range(50):
            self.append(self.dice.choice(FOLDERS))
        cached: list[Cached] = []
        for _ in range(ROUNDS):
            emails = {client: {one["id"]: one for one in client.call("Email/get", accountId=self.account, properties=PROPERTIES)["list"]}
                      for client in (self.alice, self.bob)}
            for old in cached:
                self.check_changes(old, self.checked_query(old.client, old.query, emails[old.client]))
            cached = self.dice.sample(cached, len(cached) // 2)
            cached += [self.checked_query(client, self.random_query(), emails[client]) for client in (self.alice, self.bob) * 3]
            for _ in range(self.dice.randint(1, 4)):
                self.change()

    def test_snoozed_emails_stand_at_their_time(self) -> None:
        """All times lie in the future, so that no Email returns meanwhile, and many are equal."""
        dice, alice, start = self.dice, self.alice, int(time.time()) + 86_400
        snoozed = alice.call("Mailbox/set", create={"s": {"name": "Snoozed", "role": "snoozed"}})["created"]["s"]["id"]
        for _ in range(40):
            self.append(dice.choice(SHARED), start + dice.randrange(30))
        filters = [{"inMailbox": self.folders[0]}, {"inMailbox": snoozed}, {"inMailboxOtherThan": [snoozed]}]
        queries = [{"filter": one, "sort": [{"property": "snoozedUntil", "isAscending": ascends}], "collapseThreads": collapses}
                   for one, ascends, collapses in itertools.product(filters, (False, True), (False, True))]
        cached: list[Cached] = []
        for _ in range(8):
            emails = {one["id"]: one for one in alice.call("Email/get", properties=[*PROPERTIES, "snoozed"])["list"]}
            earlier, cached = cached, [self.checked_query(alice, query, emails) for query in queries]
            for old, new in zip(earlier, cached):
                self.check_changes(old, new)
            for email in dice.sample(sorted(emails), 4):
                until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(start + dice.randrange(-5, 35)))
                patch = {"mailboxIds": {self.folders[0]: True}} if emails[email]["snoozed"] else {
                    f"mailboxIds/{snoozed}": True, "snoozed": {"until": until}}
                self.assertIsNone(alice.call("Email/set", update={email: patch})["notUpdated"])

    def test_a_change_names_only_what_the_client_must_move(self) -> None:
        def changes_after(change: Callable[[], object], client: JmapClient, query: Json, **arguments: Any) -> tuple[list[str], list[Json]]:
            state = client.call("Email/query", accountId=self.account, **query)["queryState"]
            change()
            answer = client.call("Email/queryChanges", accountId=self.account, sinceQueryState=state, **query, **arguments)
            return answer["removed"], answer["added"]

        for _ in range(30):
            self.append("One")
        folder = {"filter": {"inMailbox": self.folders[0]}, "collapseThreads": True}
        ids = self.alice.call("Email/query")["ids"]
        self.assertEqual(changes_after(lambda: self.alice.call("Email/set", update={ids[0]: {"keywords/$seen": True}}), self.alice, folder),
                         ([], []))
        self.assertEqual(changes_after(lambda: self.append("Two"), self.alice, folder), ([], []))
        self.assertEqual(changes_after(lambda: self.append("Private"), self.bob, {}), ([], []))
        self.assertEqual(changes_after(lambda: self.alice.call("Email/set", destroy=[ids[1], ids[9]]), self.alice, {}, upToId=ids[5]),
                         ([ids[1]], []))
        # The search may have run while the Email was moved.
        move = {ids[0]: {"mailboxIds": {self.folders[0]: True, self.folders[1]: True}}}
        search = {"filter": {"subject": "topic"}}
        index = self.alice.call("Email/query", **search)["ids"].index(ids[0])
        self.assertEqual(changes_after(lambda: self.alice.call("Email/set", update=move), self.alice, search),
                         ([ids[0]], [{"id": ids[0], "index": index}]))


if __name__ == "__main__":
    run_tests()
