"""The link between the browser and a webmail in webmail.py: an HTTPS proxy that delays requests and records them."""

import contextlib
import dataclasses
import gzip
import http.client
import http.server
import ssl
import threading
import time
from collections.abc import Callable, Iterator

FRAMING = {"connection", "content-length", "transfer-encoding"}


@dataclasses.dataclass
class Exchange:
    path: str
    began: float  # These are of time.time(), which the browser has too.
    ended: float = float("inf")
    size: int = 0  # Of the response's body.


class Link(http.server.ThreadingHTTPServer):
    """As a web server before PHP would, it compresses text and lets static files be cached, where the server has not."""

    block_on_close = False

    def __init__(self, connect: Callable[[], http.client.HTTPConnection], tls: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.connect = connect
        self.delay = 0.0
        self.exchanges: list[Exchange] = []

    def handle_error(self, *_: object) -> None:
        """The browser drops connections at will."""


class Relay(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Link

    def handle(self) -> None:
        with contextlib.closing(self.server.connect()) as self.onward:  # pylint: disable=attribute-defined-outside-init
            super().handle()

    def do_GET(self) -> None:  # pylint: disable=invalid-name
        self.server.exchanges.append(exchange := Exchange(self.path, time.time()))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        time.sleep(self.server.delay)
        self.onward.request(self.command, self.path, body or None, dict(self.headers))
        response = self.onward.getresponse()
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in FRAMING:
                self.send_header(name, value)
        if not response.getheader("Cache-Control"):
            self.send_header("Cache-Control", "max-age=86400")
        media_type = response.getheader("Content-Type", "")
        if media_type == "text/event-stream":
            self.end_headers()
            self.close_connection = True  # pylint: disable=attribute-defined-outside-init
            while piece := response.read1():
                self.wfile.write(piece)
            return
        body = response.read()
        is_text = any(kind in media_type for kind in ("text", "json", "script", "xml"))
        if is_text and len(body) > 1024 and not response.getheader("Content-Encoding"):
            body = gzip.compress(body)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(body)))
        exchange.size, exchange.ended = len(body), time.time()
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_PUT = do_DELETE = do_PROPFIND = do_REPORT = do_GET

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def link_to(connect: Callable[[], http.client.HTTPConnection], tls: ssl.SSLContext) -> Iterator[Link]:
    with Link(connect, tls) as link:
        threading.Thread(target=link.serve_forever).start()
        try:
            yield link
        finally:
            link.shutdown()
