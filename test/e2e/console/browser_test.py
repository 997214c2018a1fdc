"""The browser fixture, on which the tests of the console and the webmail rely."""

import http.server
import os
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.browser import BrowserCase
from fixtures.run_tests import run_tests


class SlowPage(http.server.BaseHTTPRequestHandler):
    """Its link and its form lead to a page whose end comes late: once the test has looked, or else after half a second."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        self.end_headers()
        self.wfile.write(b'<link rel="icon" href="data:,"><a href="/slow">Link</a><form action="/slow"><button>Send</button></form>')
        if self.path.startswith("/slow"):
            self.server.has_looked.wait(0.5)
            self.wfile.write(b"<footer>The end</footer>")

    def log_message(self, *_):
        pass


class BrowserTest(BrowserCase):
    def test_a_click_returns_when_the_next_page_is_complete(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), SlowPage))
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        self.use_browser()
        for command, target, script in (("click", {"selector": "a"}, True), ("press", {"role": "button", "name": "Send"}, False)):
            with self.subTest(command):
                server.has_looked = threading.Event()
                self.browser.window(script=script)
                self.assertEqual(self.browser.open(f"http://127.0.0.1:{server.server_port}/"), 200)
                self.browser.do(command, **target)
                found = self.browser.count("footer")
                server.has_looked.set()
                self.assertEqual(found, 1)


if __name__ == "__main__":
    run_tests()
