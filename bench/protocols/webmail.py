#!/usr/bin/python3
"""The webmail beside Roundcube, in Chromium and with the same node. docs/benchmarks.md, "Webmail". It needs root."""

import argparse
import base64
import contextlib
import dataclasses
import hashlib
import http.client
import itertools
import os
import pathlib
import smtplib
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, await_zeroes, cpu_seconds, median
from jmap_mail import LAST_DATE, Message, fill_account, made_messages
from node import BenchNode, written_volume
from webmail_link import Link, link_to

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
# pylint: disable=wrong-import-position
from dav.dav_client import BOOK, CALENDAR, DavClient, card, event
from fixtures.authority import context_of
from fixtures.browser import Browser
from fixtures.jmap_client import JmapClient, unverified_tls
from fixtures.posthorn_node import free_port, message, wait_until
from fixtures.remote_server import make_certificate
from webmail.roundcube import log_in_to_roundcube, running_roundcube
from webmail.webmail_case import webmail_port

LOGIN, PASSWORD = "alice@bench.test", "secret"
KEYS = """
[imap]
listen = ["127.0.0.1:0"]
[public]
listen_tls = ["127.0.0.1:{port}"]
[auth]
plaintext_on_loopback = true
[[account]]
address = "{login}"
password = "{password}"
"""
DELAY = 0.1
READING_SECONDS = 1.0  # Between two keys.
STEPS = 10
LETTERS = 2 * STEPS + 2
EVENTS = 5000
CONTACTS = 10_000

# Milliseconds since 1970 of the next key, and of the first frame after it in which `shown` has a new value.
WATCH = """(shown) => {
  const before = shown();
  window.measured = new Promise((done) => addEventListener("keydown", (key) => {
    const look = () => shown() && shown() !== before
      ? setTimeout(() => done([performance.timeOrigin + key.timeStamp, performance.timeOrigin + performance.now()]))
      : requestAnimationFrame(look);
    requestAnimationFrame(look);
  }, { once: true, capture: true }));
}"""
OUR_MESSAGE = """() => document.querySelector('.read-open :is(.read-text, .read-frame[style*=height])')
  && document.querySelector('.read-subject h2').textContent"""
THEIR_MESSAGE = """() => {
  const page = document.querySelector('#messagecontframe').contentDocument;
  return page.querySelector('#messagebody') && page.querySelector('h2.subject').textContent;
}"""
WEEK = """() => document.querySelector('.cal-page[aria-busy=false] .cal-block')?.title"""
SUGGESTION = """() => document.querySelector('.write-recipients [role=option]')?.textContent"""
SCROLL = """async (from, to, steps) => {
  const rows = document.querySelector('.mail-rows');
  const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  for (let step = 1; step <= steps; step++) {
    rows.scrollTop = rows.scrollHeight * (from + (to - from) * step / steps);
    do await frame().then(frame); while (rows.querySelector('.placeholder'));
  }
}"""

Figures = dict[str, float]
UNITS_AND_BARS: dict[str, tuple[str, float | None]] = {
    "cold login, size": ("kB", 150), "cold login, requests": ("requests", 10), "editor, more": ("kB", 0),
    "next, text": ("ms", 50), "next, HTML": ("ms", 50), "next, awaited": ("requests", 0),
    "delete, text": ("ms", None), "delete, HTML": ("ms", None), "delete, awaited": ("requests", 0),
    "page of threads": ("CPU ms", 10), "new mail appears": ("s", 1), "draft on the server": ("s", 5), "axe-core findings": ("rules", 0),
    "heap after scrolling": ("MB", None), "heap, growth": ("times", 1.25),
    "calendar, more": ("kB", 150), "next week": ("ms", None), "next week, awaited": ("requests", 0),
    "next week by next HTML": ("times", 1), "suggestions": ("ms", None), "suggestions by next HTML": ("times", 1)}
# Times depend on the machine, so their bar is this share of Roundcube's in the same run. Those above are for --no-peer.
SHARES_OF_PEER = {"next, text": 0.15, "next, HTML": 0.15, "page of threads": 0.15}


def letters() -> Iterator[Message]:
    """The newest mail of the inbox, each a conversation of its own. Every second one is HTML."""
    for number in range(LETTERS):
        rows = "".join(f'<tr><td style="padding: 4px; color: #335">Item {row}</td><td><b>{row * number}</b></td></tr>' for row in range(60))
        table = f"<table width=600>{rows}</table>".replace("</tr>", "</tr>\r\n")
        kind, body = ("html", table) if number % 2 else ("plain", "A line.\r\n" * 60)
        date = LAST_DATE + LETTERS - number
        text = (f"From: pat@src.test\r\nTo: {LOGIN}\r\nSubject: Letter {number}\r\nMessage-ID: <letter{number}@src.test>\r\n"
                f"Date: {time.strftime('%d %b %Y %H:%M:%S +0000', time.gmtime(date))}\r\nContent-Type: text/{kind}\r\n\r\n{body}\r\n")
        yield Message("INBOX", date, "", "", number, [], text.encode())


@contextlib.contextmanager
def filled_node(count: int, https_port: int) -> Iterator[BenchNode]:
    """All mail is in the inbox, but for what is in Sent."""
    os.makedirs(WORK, exist_ok=True)
    volume = written_volume(os.path.join(WORK, "webmail.mffs"), 1 << 30)
    mail = (one if one.folder == "Sent" else dataclasses.replace(one, folder="INBOX") for one in made_messages(count))
    try:
        with BenchNode(extra=KEYS.format(port=https_port, login=LOGIN, password=PASSWORD), volume=volume, volume_size="1GiB") as node:
            fill_account(node.ports["imap"], LOGIN, PASSWORD, itertools.chain(mail, reversed(list(letters()))))
            await_zeroes([node.pid])
            with JmapClient("127.0.0.1", https_port, LOGIN, PASSWORD) as client:
                wait_until(lambda: client.request(("Mailbox/get", {}))[0][0] != "error", "the first use of JMAP", 600)
            yield node
    finally:
        os.remove(volume)


@dataclasses.dataclass
class Visit:
    """One webmail in a browser that has never seen it."""

    browser: Browser
    link: Link
    server_seconds: Callable[[], float]
    figures: Figures = dataclasses.field(default_factory=dict)

    @property
    def origin(self) -> str:
        return f"https://localhost:{self.link.server_port}"

    def until(self, condition: str) -> None:
        wait_until(lambda: self.browser.evaluate(f"Boolean({condition})"), condition, 120)

    def kilobytes_since(self, began: float) -> float:
        return sum(one.size for one in self.link.exchanges if one.began >= began) / 1000

    def note_login(self, selector: str) -> None:
        """Counts the requests that had begun when the list showed."""
        self.browser.wait_for(selector, "Letter 1", 120)
        begun = list(self.link.exchanges)
        time.sleep(READING_SECONDS)
        self.figures |= {"cold login, size": sum(one.size for one in begun) / 1000, "cold login, requests": len(begun)}

    def time_key(self, key: str, shown: str) -> tuple[list[float], list[int]]:
        """For each press, the milliseconds until `shown` has a new value, and the requests that were answered meanwhile."""
        milliseconds, awaited = [], []
        self.link.delay = DELAY
        for _ in range(STEPS):
            time.sleep(READING_SECONDS)
            self.browser.evaluate(f"({WATCH})({shown})")
            self.browser.do("key", name=key)
            began, ended = (one / 1000 for one in self.browser.evaluate("window.measured"))
            milliseconds.append((ended - began) * 1000)
            awaited.append(sum(began <= one.began and one.ended <= ended for one in self.link.exchanges))
        self.link.delay = 0
        return milliseconds, awaited

    def measure_key(self, name: str, key: str, shown: str) -> None:
        """A message of plain text is open before and afterwards."""
        milliseconds, awaited = self.time_key(key, shown)
        self.figures |= {f"{name}, HTML": median(milliseconds[::2]), f"{name}, text": median(milliseconds[1::2]),
                         f"{name}, awaited": median(awaited)}

    def measure_pages(self, turn: Callable[[int], object]) -> None:
        before = self.server_seconds()
        for page in range(STEPS):
            turn(page)
        self.figures["page of threads"] = (self.server_seconds() - before) * 1000 / STEPS

    def heap_megabytes(self) -> float:
        self.browser.do("devtools", method="HeapProfiler.collectGarbage")
        return float(self.browser.do("devtools", method="Runtime.getHeapUsage")["usedSize"]) / 1e6


def visit_roundcube(visit: Visit) -> Figures:
    """It looks for mail and saves drafts at the intervals of its default settings, which are reported and not waited for."""
    browser = visit.browser
    log_in_to_roundcube(browser, visit.origin, LOGIN, PASSWORD)
    visit.note_login("#messagelist")
    visit.figures["new mail appears"] = browser.evaluate("rcmail.env.refresh_interval")
    browser.do("click", selector='#messagelist td.subject:has(span:text-is("Letter 0"))')
    visit.until(f"({THEIR_MESSAGE})()")
    visit.figures["axe-core findings"] = len(browser.do("audit"))
    visit.measure_key("next", "ArrowDown", THEIR_MESSAGE)
    visit.measure_key("delete", "Delete", THEIR_MESSAGE)

    def turn(page: int) -> None:
        visit.until("!rcmail.busy")
        browser.evaluate(f"void rcmail.list_page({page + 2})")
        visit.until("!rcmail.busy")
    visit.measure_pages(turn)
    browser.open(f"{visit.origin}/?_task=mail&_action=compose")
    visit.until("rcmail.env.compose_id")
    visit.figures["draft on the server"] = browser.evaluate("rcmail.env.draft_autosave")
    began = time.time()
    browser.evaluate("void rcmail.command('toggle-editor', {id: 'composebody', html: true})")
    visit.until("window.tinymce?.activeEditor?.initialized")
    visit.figures["editor, more"] = visit.kilobytes_since(began) + sum(
        one.size for one in visit.link.exchanges if one.began < began and "tinymce" in one.path) / 1000
    return visit.figures


def measure_writing(visit: Visit, client: JmapClient) -> None:
    began = time.time()
    visit.browser.do("key", name="c")
    visit.until("document.querySelector('.write-editor[contenteditable=true]')")
    loaded = [one for one in visit.link.exchanges if one.began >= began and one.path.startswith("/mail/")]
    visit.figures["editor, more"] = sum(one.size for one in loaded) / 1000
    drafts = {"inMailbox": client.mailboxes()["Drafts"]}
    visit.browser.do("enter", label="Subject", value="A draft")
    began = time.time()
    wait_until(lambda: client.call("Email/query", filter=drafts)["ids"], "the draft", 60)
    visit.figures["draft on the server"] = time.time() - began


def measure_suggestions(visit: Visit, client: JmapClient) -> None:
    """A draft is open. Each "a" that is typed after a "z" finds another of the last contacts, so all are searched."""
    names = [f"Person {number}" for number in range(CONTACTS)] + ["Z" + "a" * count for count in range(STEPS + 1)]
    cards = (card(f"c{number}", f"EMAIL:c{number}@src.test", "TEL:+1 555 0100", "ORG:Firm", name=name) for number, name in enumerate(names))
    DavClient(client).http("POST", BOOK, b"".join(cards))

    def finds_last() -> bool:
        visit.browser.do("enter", label="To", value="")
        visit.browser.do("enter", label="To", value=names[-1])
        return bool(visit.browser.evaluate(f"({SUGGESTION})()"))
    wait_until(finds_last, "the contacts", 120)
    visit.browser.do("enter", label="To", value="z")
    milliseconds, _ = visit.time_key("a", SUGGESTION)
    visit.browser.do("enter", label="To", value="")
    visit.figures |= {"suggestions": median(milliseconds), "suggestions by next HTML": median(milliseconds) / visit.figures["next, HTML"]}


def measure_calendar(visit: Visit, client: JmapClient) -> None:
    """The calendar has six events a day, half of them in the past."""
    def start_of(number: int) -> str:
        return time.strftime(f"%Y%m%dT{8 + 2 * (number % 6):02}0000Z", time.gmtime(time.time() + (number - EVENTS // 2) // 6 * 86400))
    file = b"".join(event(f"e{number}", "LOCATION:Room 4", f"DESCRIPTION:{'Agenda. ' * 80}", summary=f"Meeting {number}",
                          start=start_of(number)) for number in range(EVENTS))
    DavClient(client).http("POST", CALENDAR, file)
    # The service worker has fetched all scripts by now, and the page would not ask for them.
    visit.browser.do("devtools", method="Network.enable")
    visit.browser.do("devtools", method="Network.setBypassServiceWorker", parameters={"bypass": True})
    visit.browser.do("devtools", method="Network.clearBrowserCache")
    began = time.time()
    visit.browser.do("click", selector='.mail-sections [href="#/calendar"]')
    visit.until(f"({WEEK})()")
    loaded = [one for one in visit.link.exchanges if one.began >= began and one.path.startswith("/mail/")]
    milliseconds, awaited = visit.time_key("j", WEEK)
    visit.figures |= {"calendar, more": sum(one.size for one in loaded) / 1000, "next week": median(milliseconds),
                      "next week, awaited": max(awaited), "next week by next HTML": median(milliseconds) / visit.figures["next, HTML"]}


def visit_webmail(visit: Visit, node: BenchNode, client: JmapClient) -> Figures:
    browser = visit.browser
    browser.open(f"{visit.origin}/mail/")
    browser.do("enter", label="Email address", value=LOGIN)
    browser.do("enter", label="Password", value=PASSWORD)
    browser.do("key", name="Enter")
    visit.note_login(".mail-rows")
    browser.do("click", selector='.mail-row:has(.subject:text-is("Letter 0")) a')
    visit.until(f"({OUR_MESSAGE})()")
    visit.figures["axe-core findings"] = len(browser.do("audit"))
    visit.measure_key("next", "j", OUR_MESSAGE)
    visit.measure_key("delete", "#", OUR_MESSAGE)
    browser.do("key", name="u")
    visit.measure_pages(lambda page: browser.evaluate(f"({SCROLL})(0, {(page + 1) / (STEPS + 1)}, 1)"))
    visit.link.delay = DELAY
    browser.evaluate(f"({SCROLL})(0, 0.33, 60)")
    third = visit.heap_megabytes()
    browser.evaluate(f"({SCROLL})(0.33, 1, 120)")
    visit.figures |= {"heap after scrolling": visit.heap_megabytes(), "heap, growth": visit.heap_megabytes() / third}
    browser.evaluate(f"({SCROLL})(0, 0, 1)")
    with smtplib.SMTP("127.0.0.1", node.port) as sender:
        began = time.time()
        sender.sendmail("pat@src.test", LOGIN, message("Just in"))
        browser.wait_for(".mail-rows", "Just in", 60)
        visit.figures["new mail appears"] = time.time() - began
    measure_writing(visit, client)
    measure_suggestions(visit, client)
    measure_calendar(visit, client)
    return visit.figures


def trusting_browser(folder: str) -> Browser:
    """Chromium caches nothing from a server whose certificate errors it merely ignores."""
    make_certificate(folder, "localhost")
    key = subprocess.run(["openssl", "pkey", "-in", f"{folder}/key.pem", "-pubout", "-outform", "DER"],
                         capture_output=True, check=True).stdout
    # The figures are those of the browser that users have, without the options that save CPU time in tests.
    return Browser(f"--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}",
                   program=("chromium",))


def measure(count: int, has_peer: bool) -> tuple[Figures, Figures]:
    """Ours and Roundcube's."""
    port, theirs = free_port(), {}
    with filled_node(count, port) as node, trusting_browser(node.folder) as browser:
        tls = context_of(node.folder)
        with (webmail_port("127.0.0.1", port) as served, JmapClient("127.0.0.1", port, LOGIN, PASSWORD) as client,
              link_to(lambda: http.client.HTTPSConnection("127.0.0.1", served, context=unverified_tls()), tls) as link):
            browser.window(1366, 768)
            ours = visit_webmail(Visit(browser, link, lambda: cpu_seconds(node.pid)), node, client)
            browser.do("leave")
            deleted = client.call("Email/query", filter={"inMailbox": client.mailboxes()["Trash"]})["ids"]
            client.call("Email/set", update=dict.fromkeys(deleted, {"mailboxIds": {client.mailboxes()["Inbox"]: True}}))
        if has_peer:
            settings = "'default_list_mode' => 'threads', 'message_sort_col' => 'arrival',\n"
            with (running_roundcube(pathlib.Path(node.folder, "roundcube"), node.ports["imap"], settings) as php,
                  link_to(lambda: http.client.HTTPConnection("127.0.0.1", php.port), tls) as link):
                browser.window(1366, 768)
                theirs = visit_roundcube(Visit(browser, link, lambda: cpu_seconds(node.pid) + cpu_seconds(php.pid)))
    return ours, theirs


def report(results: Results, count: int, ours: Figures, theirs: Figures) -> None:
    for metric, (unit, fixed_bar) in UNITS_AND_BARS.items():
        value, peer = ours[metric], theirs.get(metric)
        bar = SHARES_OF_PEER[metric] * peer if peer and metric in SHARES_OF_PEER else fixed_bar
        results.add(f"{count}-messages", metric, value, unit, None if peer is None else "Roundcube", peer, value / peer if peer else None,
                    bar, None if bar is None else value <= bar)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, nargs="+", default=[10_000, 100_000], help="sizes; Roundcube gets the first")
    parser.add_argument("--no-peer", action="store_true", help="leave Roundcube out")
    arguments = parser.parse_args()
    results = Results("webmail")
    theirs: Figures = {}
    for index, count in enumerate(arguments.messages):
        ours, measured = measure(count, has_peer=index == 0 and not arguments.no_peer)
        theirs |= measured
        report(results, count, ours, theirs)


if __name__ == "__main__":
    main()
