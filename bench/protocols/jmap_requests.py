"""The requests of jmap.py, as a webmail sends them. Each answer is checked against the messages that were stored."""

import base64
import collections
import dataclasses
import functools
import http.client
import json
import random
import select
import sys
import time
import urllib.parse
from collections.abc import Callable, Iterable
from typing import Any

from jmap_mail import Message, rare_words

Json = dict[str, Any]
Requests = list[Callable[[], object]]

PAGE = 50
REQUESTS = 10  # In a round.
PAGES = 40  # No page of the INBOX is listed twice in four rounds.
# From words that one message in 60 has, to those of one in 12,000.
WORD_RANKS = (100, 20_000)
NEWEST_FIRST = {"sort": [{"property": "receivedAt", "isAscending": False}], "collapseThreads": True}
LIST_PROPERTIES = ["threadId", "mailboxIds", "keywords", "hasAttachment", "from", "subject", "receivedAt", "size", "preview", "messageId"]


def result_of(call: int, method: str, path: str) -> Json:
    return {"resultOf": str(call), "name": method, "path": path}


class JmapServer:
    """One user's persistent connection, without TLS."""

    def __init__(self, name: str, port: int, login: tuple[str, str], cpu_seconds: Callable[[], float]) -> None:
        self.name, self.cpu_seconds = name, cpu_seconds
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=600)
        self.fields = {"Authorization": "Basic " + base64.b64encode(":".join(login).encode()).decode(), "Content-Type": "application/json"}
        session = self.request("GET", "/.well-known/jmap")
        self.path = urllib.parse.urlsplit(session["apiUrl"]).path
        self.account = session["primaryAccounts"]["urn:ietf:params:jmap:mail"]
        self.inbox = ""

    def request(self, method: str, path: str, body: Json | None = None) -> Json:
        if self.connection.sock is not None and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        self.connection.request(method, path, None if body is None else json.dumps(body).encode(), self.fields)
        response = self.connection.getresponse()
        content = response.read()
        if location := response.getheader("Location"):
            return self.request(method, urllib.parse.urlsplit(location).path, body)
        self.check(response.status == 200, f"status {response.status}: {content[:300]!r}")
        answer: Json = json.loads(content)
        return answer

    def run(self, *calls: tuple[str, Json]) -> list[Json]:
        body = {"using": ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"],
                "methodCalls": [[method, {"accountId": self.account, **arguments}, str(number)]
                                for number, (method, arguments) in enumerate(calls)]}
        while (responses := self.request("POST", self.path, body)["methodResponses"])[0][1].get("type") == "serverUnavailable":
            time.sleep(0.1)  # The node is still preparing the account for its first use.
        self.check([response[0] for response in responses] == [method for method, _ in calls], str(responses)[:500])
        return [response[1] for response in responses]

    def read_mailboxes(self) -> None:
        mailboxes = self.run(("Mailbox/get", {"properties": ["role"]}))[0]["list"]
        self.inbox = next(mailbox["id"] for mailbox in mailboxes if mailbox["role"] == "inbox")

    def check(self, holds: bool, what: str) -> None:
        if not holds:
            sys.exit(f"a wrong answer from {self.name}: {what}")


def collapsed(messages: Iterable[Message]) -> list[Message]:
    """The newest of each thread, newest first."""
    return sorted({message.thread: message for message in messages}.values(), key=lambda message: -message.date)


class Workload:
    """What is asked about an account with these messages, and what the answers must be."""

    def __init__(self, messages: list[Message]) -> None:
        self.messages = messages
        self.by_message_id = {message.message_id: message for message in messages}
        self.inbox = collapsed(message for message in messages if message.folder == "INBOX")
        self.thread_sizes = collections.Counter(message.thread for message in messages)
        self.words = rare_words()

    def list_page(self, server: JmapServer, page: int) -> None:
        query, first, threads, emails = server.run(
            ("Email/query", {"filter": {"inMailbox": server.inbox}, **NEWEST_FIRST, "position": page * PAGE, "limit": PAGE,
                             "calculateTotal": True}),
            ("Email/get", {"#ids": result_of(0, "Email/query", "/ids"), "properties": ["threadId"]}),
            ("Thread/get", {"#ids": result_of(1, "Email/get", "/list/*/threadId")}),
            ("Email/get", {"#ids": result_of(2, "Thread/get", "/list/*/emailIds"), "properties": LIST_PROPERTIES}))
        expected = self.inbox[page * PAGE:(page + 1) * PAGE]
        server.check(query["total"] == len(self.inbox) and len(first["list"]) == len(threads["list"]) == len(expected),
                     f"page {page}: the counts")
        server.check(len(emails["list"]) == sum(self.thread_sizes[message.thread] for message in expected), f"page {page}: the threads")
        self.check_listed(server, query["ids"], emails["list"], expected)

    def search(self, server: JmapServer, rank: int, with_page: bool = False) -> None:
        word = self.words[WORD_RANKS[0] + rank]
        query: Json = {"filter": {"text": word}}
        ids = result_of(0, "Email/query", "/ids")
        page: list[tuple[str, Json]] = [("Email/get", {"#ids": ids, "properties": LIST_PROPERTIES}),
                                        ("SearchSnippet/get", {"#emailIds": ids, **query})]
        found, *rest = server.run(("Email/query", {**query, **NEWEST_FIRST, "limit": PAGE, "calculateTotal": True}), *page * with_page)
        expected = collapsed(self.messages_with[word])
        server.check((found["total"], len(found["ids"])) == (len(expected), len(expected[:PAGE])), f"{word}: {found['total']} threads")
        if with_page:
            self.check_listed(server, found["ids"], rest[0]["list"], expected[:PAGE])
            server.check(all(f"<mark>{word}</mark>" in snippet["preview"] for snippet in rest[1]["list"]), f"{word}: the snippets")

    def open(self, server: JmapServer, email_id: str) -> None:
        properties = [*LIST_PROPERTIES, "to", "cc", "sentAt", "references", "textBody", "htmlBody", "attachments", "bodyValues"]
        email = server.run(("Email/get", {"ids": [email_id], "properties": properties, "fetchHTMLBodyValues": True}))[0]["list"][0]
        body = self.by_message_id[email["messageId"][0]].text.decode().partition("\r\n\r\n")[2].replace("\r\n", "\n")
        server.check([value["value"] for value in email["bodyValues"].values()] == [body], "the text of a message")

    @functools.cached_property
    def messages_with(self) -> dict[str, list[Message]]:
        messages = collections.defaultdict(list)
        for message in self.messages:
            for word in message.rare_words:
                messages[word].append(message)
        return messages

    @staticmethod
    def check_listed(server: JmapServer, ids: list[str], emails: list[Json], expected: list[Message]) -> None:
        by_id = {email["id"]: email for email in emails}
        server.check([by_id[one]["messageId"][0] for one in ids] == [message.message_id for message in expected], "the listed messages")
        server.check(all(email["preview"] and email["from"] and email["subject"] for email in emails), "their properties")


def flag(server: JmapServer, email_id: str, value: bool | None) -> None:
    answer = server.run(("Email/set", {"update": {email_id: {"keywords/$flagged": value}}}))[0]
    server.check(email_id in (answer["updated"] or {}) and answer["oldState"] != answer["newState"], f"flagging: {answer}")


def some_ids(work: Workload, server: JmapServer, seed: str) -> list[str]:
    """Of messages in any folder, the same ones at both servers. They have no flag afterwards, whatever an earlier run has left."""
    ids = server.run(("Email/query", {"sort": NEWEST_FIRST["sort"], "position": random.Random(seed).randrange(len(work.messages) - 1000),
                                      "limit": 1000}))[0]["ids"][::1000 // REQUESTS]
    server.run(("Email/set", {"update": {one: {"keywords/$flagged": None} for one in ids}}))
    return list(ids)


def lists(work: Workload, server: JmapServer, number: int) -> Requests:
    return [functools.partial(work.list_page, server, page) for page in range(number, PAGES, PAGES // REQUESTS)]


def searches(with_page: bool, work: Workload, server: JmapServer, number: int) -> Requests:
    least, most = WORD_RANKS
    ranks = [int(least * (most / least) ** (step / (REQUESTS - 1))) - least + 1 + 2 * number + with_page for step in range(REQUESTS)]
    return [functools.partial(work.search, server, rank, with_page) for rank in ranks]


def openings(work: Workload, server: JmapServer, number: int) -> Requests:
    return [functools.partial(work.open, server, one) for one in some_ids(work, server, f"open {number}")]


def flaggings(work: Workload, server: JmapServer, number: int) -> Requests:
    ids = some_ids(work, server, f"flag {number}")
    return [functools.partial(flag, server, one, value) for value in (True, None) for one in ids]


def changes(work: Workload, server: JmapServer, number: int) -> Requests:
    """Of one to ten messages."""
    def ask(state: str, expected: list[str]) -> None:
        answer = server.run(("Email/changes", {"sinceState": state}))[0]
        server.check((sorted(answer["updated"]), answer["created"], answer["destroyed"]) == (sorted(expected), [], []),
                     f"changes: {answer}")

    ids = some_ids(work, server, f"changes {number}")
    requests: Requests = []
    for first, email_id in enumerate(ids):
        requests.append(functools.partial(ask, server.run(("Email/get", {"ids": []}))[0]["state"], ids[first:]))
        flag(server, email_id, True)
    return requests


def query_changes(work: Workload, server: JmapServer, number: int) -> Requests:
    """Of the INBOX's list, after messages were flagged."""
    query: Json = {"filter": {"inMailbox": server.inbox}, **NEWEST_FIRST}

    def ask(state: str) -> None:
        answer = server.run(("Email/queryChanges", {**query, "sinceQueryState": state, "calculateTotal": True}))[0]
        server.check(answer["total"] == len(work.inbox) and {item["id"] for item in answer["added"]} <= set(answer["removed"]), str(answer))

    ids = some_ids(work, server, f"query changes {number}")
    state = server.run(("Email/query", {**query, "limit": 1}))[0]["queryState"]
    for email_id in ids:
        flag(server, email_id, True)
    return [functools.partial(ask, state)] * REQUESTS


@dataclasses.dataclass(frozen=True)
class Case:
    prepare: Callable[[Workload, JmapServer, int], Requests]  # For the round with that number. It is not measured.
    has_bar: bool = True


CASES = {
    "list 50 threads": Case(lists),
    "search 200 folders": Case(functools.partial(searches, False)),
    "search, with its page": Case(functools.partial(searches, True), has_bar=False),
    "open": Case(openings),
    "flag": Case(flaggings),
    "/changes": Case(changes),
    "/queryChanges": Case(query_changes, has_bar=False),
}
