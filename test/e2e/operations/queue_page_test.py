"""The queue's page in Debian's Chromium: what it shows and changes, that it stays up to date, and that nobody's address runs in it."""

import http.server
import json
import os
import smtplib
import socketserver
import sys
import threading
import urllib.error
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.browser import BrowserCase
from fixtures.posthorn_node import ROOT, Node, await_log, free_port, message, wait_until
from fixtures.run_tests import long_test, run_tests

ALICE = "alice@example.test"
BOB = "bob@example.test"
CAROL = "carol@example.test"
# A quoted local part may have all of this (RFC 5321 §4.1.2).
HOSTILE = '"<script>window.pwned=1</script><img src=x onerror=window.pwned=1>&amp;"@evil.test'
HOSTILE_ANSWER = "<script>window.pwned=1</script> come back later"
LIVE_SECONDS = 3
PATIENCE = 20
WINDOWS = {"light": {"width": 1366, "height": 768}, "dark": {"scheme": "dark"}, "phone": {"width": 390, "height": 844, "phone": True},
           "phone-dark": {"width": 390, "height": 844, "phone": True, "scheme": "dark"}}


def send(node, sender, recipients, body="A mail.\r\n"):
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
        client.ehlo("client.test")
        answers = [client.docmd("MAIL", f"FROM:<{sender}>")]
        answers += [client.docmd("RCPT", f"TO:<{recipient}>") for recipient in recipients]
        answers.append(client.data(message("<script>window.pwned=1</script>", body)))
        for code, text in answers:
            assert code == 250, (sender, code, text)


class HostileServer(socketserver.ThreadingTCPServer):
    """A next hop that greets with a script and closes. Use as a context manager."""

    allow_reuse_address = True
    daemon_threads = True

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            self.request.sendall(f"421 4.3.2 {HOSTILE_ANSWER}\r\n".encode())

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.port = self.server_address[1]
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        super().__exit__()


class EmptyPage(http.server.BaseHTTPRequestHandler):
    """A web site of somebody else."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class SlowPage(EmptyPage):
    """Its link and its form lead to a page whose end comes late: once the test has looked, or else after half a second."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.end_headers()
        self.wfile.write(b'<link rel="icon" href="data:,"><a href="/slow">Link</a><form action="/slow"><button>Send</button></form>')
        if self.path.startswith("/slow"):
            self.server.has_looked.wait(0.5)
            self.wfile.write(b"<footer>The end</footer>")


class PageTest(BrowserCase):
    """What the tests below have in common: a browser, a node, and that nothing may ever go wrong in the page."""

    def start(self, **sections):
        self.node = self.enterContext(Node(**sections))
        self.page = f"http://127.0.0.1:{self.node.ports['http']}/queue"
        self.use_browser()

    def tearDown(self):
        self.assertEqual(self.browser.do("complaints"), [])

    def show(self, query="", **window):
        self.browser.window(**window)
        self.assertEqual(self.browser.open(self.page + query), 200)

    def take_pictures(self, name, query=""):
        for kind, window in WINDOWS.items():
            self.show(query, **window)
            self.browser.wait_for("#live", "live", PATIENCE)
            too_wide = self.browser.evaluate("document.documentElement.scrollWidth - window.innerWidth")
            self.assertLessEqual(too_wide, 0, kind)
            self.browser.picture(f"{name}-{kind}")


class BrowserTest(PageTest):
    def test_a_click_returns_when_the_next_page_is_complete(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), SlowPage))
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        self.page = f"http://127.0.0.1:{server.server_port}/"
        self.use_browser()
        for command, target, script in (("click", {"selector": "a"}, True), ("press", {"role": "button", "name": "Send"}, False)):
            with self.subTest(command):
                server.has_looked = threading.Event()
                self.show(script=script)
                self.browser.do(command, **target)
                found = self.browser.count("footer")
                server.has_looked.set()
                self.assertEqual(found, 1)


class DestinationsTest(PageTest):
    def test_why_mail_waits_is_told_by_destination(self):
        with HostileServer() as hostile:
            routes = [f"hostile.test smtp:127.0.0.1:{hostile.port}", f"dead.test smtp:127.0.0.1:{free_port()}"]
            self.start(deliver=f"routes = {routes}")
            for i in range(6):
                with smtplib.SMTP("127.0.0.1", self.node.ports["submission"]) as client:
                    client.login(ALICE, "posthorn")
                    client.sendmail(ALICE, [f"user{i}@dead.test", f"user{i}@hostile.test"][: 1 + i % 2], message("out"))
            self.show()
            self.browser.wait_for("table.tally", "refused", 20)
            self.browser.wait_for("table.tally", HOSTILE_ANSWER, 20)
            self.assertEqual(self.browser.count("main script"), 0)
            listed = json.loads(self.node.run("queue", "list", "--by", "destination", "--json").stdout)
            self.assertEqual({group["key"]: group["mails"] for group in listed["groups"]},
                             {route.split()[1]: mails for route, mails in zip(routes, (3, 6))})
            self.take_pictures("queue-destinations")
            self.assertNotIn(HOSTILE_ANSWER, self.browser.text("table.mails"), "the table above has it")
            # On a phone, as the last picture left it: the first screen has a mail, and the filter opens at a touch.
            self.assertLess(self.browser.evaluate("document.querySelector('table.mails tbody tr').getBoundingClientRect().top"), 700)
            self.browser.do("click", selector="#filter summary")
            self.browser.do("fill", selector="input[name=sender]", text=ALICE)
            self.browser.do("click", selector="table.tally tbody th a >> nth=0")
            self.assertEqual(self.browser.count("table.mails tbody tr"), 6)
            self.browser.do("click", selector="table.mails tbody th a >> nth=0")
            self.browser.wait_for("#mail", "@dead.test", PATIENCE)


class QueuePageTest(PageTest):
    def setUp(self):
        # Without workers everything that is accepted waits.
        self.start(deliver="workers = 0", smtp='path = "queue"')

    def test_an_empty_queue_says_so_and_fills_while_one_looks(self):
        self.show()
        self.assertIn("The queue is empty", self.browser.text("#mails"))
        self.browser.picture("queue-empty")
        self.browser.evaluate("window.mark = 1")
        self.browser.evaluate("{ const set = setTimeout; window.setTimeout = (call, ms) => set(call, window.pause = ms); 0 }")
        for count in (1, 2, 3):
            send(self.node, "you@example.org", [ALICE])
            wait_until(lambda: self.browser.count("table.mails tbody tr") == count, f"{count} rows", PATIENCE)
            self.browser.wait_for("#summary", str(count), PATIENCE)
        self.assertLess(self.browser.evaluate("window.pause"), 1000 * LIVE_SECONDS)
        self.node.run("queue", "hold", "--all")
        self.browser.wait_for("table.mails", "held", PATIENCE)
        self.node.run("queue", "remove", "--all", "--yes")
        self.browser.wait_for("#mails", "The queue is empty", PATIENCE)
        self.assertEqual(self.browser.evaluate("window.mark"), 1, "the page was not loaded anew")

    def test_it_shows_filters_and_leads_to_each_mail(self):
        for sender in ("news@bulk.test", "friend@example.org", ""):
            send(self.node, sender, [ALICE, BOB])
        self.node.run("queue", "hold", "--sender", "news@bulk.test")
        self.show()
        self.assertEqual(self.browser.count("table.mails tbody tr"), 3)
        self.assertIn("example.test", self.browser.text("table.tally"))
        self.browser.wait_for("#live", "live", PATIENCE)
        self.assertRegex(self.browser.text("table.mails tbody tr >> nth=0"), "(?s)news@bulk.test.*held by an operator")
        self.browser.do("fill", selector="input[name=sender]", text="@bulk.test")
        self.browser.do("choose", selector="select[name=state]", value="held")
        self.browser.do("click", selector="form button")
        self.assertIn("sender=%40bulk.test", self.browser.do("url"))
        self.assertEqual(self.browser.count("table.mails tbody tr"), 1)
        # The next refresh keeps the filter, and what was typed into it.
        self.browser.wait_for("#live", "live", PATIENCE)
        self.assertEqual(self.browser.count("table.mails tbody tr"), 1)
        self.assertEqual(self.browser.evaluate("document.querySelector('input[name=sender]').value"), "@bulk.test")
        mail = self.browser.text("table.mails tbody th")
        self.browser.do("click", selector="table.mails tbody th a")
        self.assertIn(f"id={mail}", self.browser.do("url"))
        for part in (ALICE, BOB, "news@bulk.test", "client.test", "held"):
            self.assertIn(part, self.browser.text("#mail"))
        self.node.run("queue", "release", mail)
        self.browser.wait_for("#mail", "waiting", PATIENCE)
        self.node.run("queue", "remove", mail, "--yes")
        self.browser.wait_for("#mail", "not in the queue (any more)", PATIENCE)
        self.show("?by=sender")
        self.browser.do("click", selector="table.tally tbody th a:has-text('friend@example.org')")
        self.assertEqual(self.browser.count("table.mails tbody tr"), 1)

    def test_nothing_that_others_wrote_runs_or_leaves_its_place(self):
        send(self.node, HOSTILE, [ALICE])
        mail = self.node.run("queue", "list", "--json").stdout.split('"id":"')[1].split('"')[0]
        for query in ("?by=sender", f"?id={mail}"):
            self.show(query)
            self.assertIn("<script>window.pwned=1</script><img", self.browser.text("main"))
            self.browser.wait_for("#live", "live", PATIENCE)  # By the script now, not the node.
            self.assertIn("<script>window.pwned=1</script><img", self.browser.text("main"))
            self.assertEqual(self.browser.count("main script") + self.browser.count("main img"), 0)
            self.assertIsNone(self.browser.evaluate("window.pwned ?? null"))
        # What a bug in either would meet.
        self.browser.evaluate("document.body.insertAdjacentHTML('beforeend', '<img src=x onerror=\"window.pwned=2\">')")
        wait_until(lambda: self.browser.do("complaints"), "the policy stops an inline script", PATIENCE)
        self.assertIsNone(self.browser.evaluate("window.pwned ?? null"))

    def test_it_works_without_its_script(self):
        send(self.node, "you@example.org", [ALICE])
        self.show(script=False)
        for part in ("you@example.org", ALICE, "example.test", "Why mail waits"):
            self.assertIn(part, self.browser.text())
        self.browser.do("fill", selector="input[name=recipient]", text=BOB)
        self.browser.do("click", selector="form button")
        self.assertIn("No mail of the queue matches", self.browser.text("#mails"))

    def test_a_node_that_is_gone_is_told(self):
        send(self.node, "you@example.org", [ALICE])
        self.show()
        self.browser.do("offline", is_offline=True)
        self.browser.wait_for("#trouble", "No news from the node since", PATIENCE)
        self.assertIn("not live", self.browser.text("#live"))
        self.assertEqual(self.browser.count("table.mails tbody tr"), 1, "what was there stays readable")
        self.browser.picture("queue-unreachable")
        self.browser.do("offline", is_offline=False)
        wait_until(lambda: self.browser.text("#trouble") == "", "the trouble is over", PATIENCE)
        self.browser.wait_for("#live", "live, as of", PATIENCE)
        self.browser.do("complaints")  # Chromium logs each fetch that failed.

    @long_test
    def test_pictures_of_it_light_dark_and_on_a_phone(self):
        self.node.run("user", "add", CAROL, "--password-stdin", stdin="secret\n")
        for i in range(12):
            send(self.node, f"person{i % 5}@company{i % 3}.example.org", [ALICE, BOB, CAROL][: 1 + i % 3], "x" * 700 * i)
        self.node.run("queue", "hold", "--sender", "person0@*")
        self.take_pictures("queue", "?by=sender")
        mail = self.node.run("queue", "list", "--limit", "1", "--json").stdout.split('"id":"')[1].split('"')[0]
        self.take_pictures("queue-mail", f"?id={mail}")

    def test_names_that_are_not_the_nodes_are_refused(self):
        for host, status in (("127.0.0.1", 200), ("mx.example.test", 200), ("evil.example", 421)):
            request = urllib.request.Request(self.page + "/data", headers={"Host": host})
            try:
                with urllib.request.urlopen(request, timeout=10) as answer:
                    self.assertEqual(answer.status, status)
            except urllib.error.HTTPError as error:
                self.assertEqual(error.code, status)
                error.close()


class ControlsTest(PageTest):
    """The page with a key."""

    def setUp(self):
        self.start(deliver="workers = 0", smtp='path = "queue"')
        for sender in ("news@bulk.test", "news@bulk.test", "friend@example.org"):
            send(self.node, sender, [ALICE])

    def open_with_key(self, **window):
        self.browser.window(**window)
        address = self.node.run("queue", "page").stdout.strip()
        self.assertTrue(address.startswith(self.page + "#key="), address)
        self.assertEqual(self.browser.open(address), 200)
        self.browser.wait_for("#controls", "Your key is valid", PATIENCE)
        return address

    def states(self):
        """Of the mails, as the command sees them: {sender: states of the recipient}."""
        mails = [json.loads(line) for line in self.node.run("queue", "list", "--json").stdout.splitlines()]
        return sorted((mail["sender"], mail["first_recipients"][0]["state"]) for mail in mails)

    def click(self, selector):
        self.browser.do("click", selector=selector)

    def told(self, text):
        self.browser.wait_for("#told", text, PATIENCE)

    def test_one_mail_is_held_released_and_removed(self):
        self.open_with_key()
        row = "table.mails tbody tr:has-text('friend@example.org')"
        self.click(f"{row} >> text=Hold")
        self.browser.wait_for(f"{row} >> .chip", "held", PATIENCE)
        self.assertIn(("friend@example.org", "held"), self.states())
        self.assertEqual(self.browser.count(f"{row} >> text=Hold"), 0, "a held mail cannot be held")
        self.click(f"{row} >> text=Release")
        self.browser.wait_for(f"{row} >> .chip", "waiting", PATIENCE)
        self.click(f"{row} >> text=Remove")
        self.assertIn("Remove 1 mail permanently, without delivery?", self.browser.text("#ask"))
        self.assertIn("from <friend@example.org>", self.browser.text("#ask"))
        self.browser.picture("queue-ask-one")
        self.click("#ask >> text=Cancel")
        self.assertEqual(len(self.states()), 3)
        self.click(f"{row} >> text=Remove")
        self.click("#ask button[value=yes]")
        wait_until(lambda: self.browser.count(row) == 0, "the row is gone", PATIENCE)
        self.assertEqual(self.states(), [("news@bulk.test", "waiting")] * 2)
        await_log(self.node, r'mail_removed .*by="queue page, uid \d+"')
        await_log(self.node, r"command=queue.hold target=\S+ uid=\d+ pid=\d+ over=queue_page result=ok")

    def test_all_that_match_the_filter_are_changed_and_no_others(self):
        self.open_with_key()
        self.browser.do("fill", selector="input[name=sender]", text="@bulk.test")
        self.click("form button")
        self.browser.wait_for("#controls", "All that match: sender @bulk.test", PATIENCE)
        self.click("#controls >> text=Hold")
        self.browser.wait_for("#ask", "Hold 2 mails?", PATIENCE)
        self.click("#ask button[value=yes]")
        self.told("Held 2 mails.")
        self.assertEqual(self.states(), [("friend@example.org", "waiting")] + [("news@bulk.test", "held")] * 2)
        self.click("#controls >> text=Hold")
        self.told("There is no mail to hold.")
        self.click("#controls >> text=Remove")
        self.browser.wait_for("#ask", "Remove 2 mails permanently, without delivery?", PATIENCE)
        self.click("#ask button[value=yes]")
        self.browser.wait_for("#mails", "No mail of the queue matches", PATIENCE)
        self.assertEqual(self.states(), [("friend@example.org", "waiting")])

    def test_mail_that_others_wait_for_is_removed_only_if_asked(self):
        send(self.node, "both@example.org", [ALICE, BOB])
        self.open_with_key()
        self.browser.do("fill", selector="input[name=recipient]", text=ALICE)
        self.click("form button")
        self.browser.wait_for("#controls", f"recipient {ALICE}", PATIENCE)
        self.click("#controls >> text=Remove")
        self.browser.wait_for("#ask", "Remove 3 mails", PATIENCE)
        self.click("#ask input")
        self.assertIn("Remove 4 mails", self.browser.text("#ask h2"))
        self.browser.picture("queue-ask-all")
        self.click("#ask input")
        self.click("#ask button[value=yes]")
        self.told("Removed 3 mails.")
        self.assertEqual([sender for sender, _ in self.states()], ["both@example.org"])

    def test_a_key_opens_one_browser_and_leaves_the_address(self):
        address = self.open_with_key()
        self.assertEqual(self.browser.do("url"), self.page)
        self.assertEqual(self.browser.evaluate("document.cookie"), "", "no script can read it")
        self.browser.open(address)
        wait_until(lambda: self.browser.do("url") == self.page, "the key has left the address again", PATIENCE)
        self.assertIn("Your key is valid", self.browser.text("#controls"))
        self.browser.window()
        self.browser.open(address)
        self.told("This key has expired or was already used")
        self.assertIn("posthorn queue page", self.browser.text("#controls"))
        self.assertEqual(self.browser.count("[data-verb]"), 0)
        self.browser.do("complaints")  # Chromium logs the answer 403.

    def test_another_port_of_this_machine_cannot_use_the_cookie(self):
        self.open_with_key()
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), EmptyPage) as other:
            threading.Thread(target=other.serve_forever, daemon=True).start()
            self.browser.open(f"http://127.0.0.1:{other.server_address[1]}/queue")
            self.browser.evaluate(f"""fetch("{self.page}/remove",
                {{method: "POST", mode: "no-cors", credentials: "include", body: '{{"all":true}}'}}).then(() => 1)""")
            other.shutdown()
        self.assertEqual(len(self.states()), 3)
        self.browser.do("complaints")  # It logs the refusal.

    @long_test
    def test_pictures_of_the_controls(self):
        for kind, window in WINDOWS.items():
            self.open_with_key(**window)
            too_wide = self.browser.evaluate("document.documentElement.scrollWidth - window.innerWidth")
            self.assertLessEqual(too_wide, 0, kind)
            self.browser.picture(f"queue-controls-{kind}")
            self.click("#controls >> text=Remove")
            self.browser.wait_for("#ask", "Remove 3 mails", PATIENCE)
            self.browser.picture(f"queue-ask-{kind}")
            self.click("#ask >> text=Cancel")
            self.click("table.mails tbody th a >> nth=0")
            self.browser.wait_for("#controls", "Your key is valid", PATIENCE)
            self.click("#controls >> text=Try now")
            self.told("Retrying")
            self.browser.picture(f"queue-mail-controls-{kind}")


if __name__ == "__main__":
    os.makedirs(os.path.join(ROOT, "build"), exist_ok=True)
    run_tests()
