#!/usr/bin/env python3
"""Takes a picture for docs/reference/cli.md: the queue page of a node of its own that holds made mail. Needs `make peers` and Debian's Chromium.

Usage: take_pictures.py      (writes docs/pictures/queue-page.png)
"""

import pathlib
import smtplib
import socketserver
import sys
import threading

ROOT = pathlib.Path(__file__).resolve().parent.parent
sys.path[:0] = [str(ROOT / "test" / "e2e"), str(ROOT / "tools")]

from fixtures.browser import Browser  # noqa: E402  pylint: disable=wrong-import-position
from fixtures.posthorn_node import Node, free_port, message  # noqa: E402  pylint: disable=wrong-import-position

PICTURE_HEIGHT = 820  # Down to the second mail: what follows looks the same.
BUSY = "421 4.7.0 too many connections from your address, try again later"
# Subject, recipients.
MAILS = [
    ("Minutes of Monday", ["carla@busy.example"]),
    ("Offer 2026-118", ["sales@dead.example", "office@busy.example"]),
    ("Holiday pictures", ["grandma@dead.example"]),
    ("Invoice 4711", ["accounts@busy.example"]),
    ("Your order", ["dario@dead.example"]),
]


class BusyServer(socketserver.ThreadingTCPServer):
    """A next hop that is too busy to take mail."""

    allow_reuse_address = True
    daemon_threads = True

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            self.request.sendall(f"{BUSY}\r\n".encode())


def main() -> None:
    with BusyServer(("127.0.0.1", 0), BusyServer.Handler) as busy:
        threading.Thread(target=busy.serve_forever, daemon=True).start()
        routes = [f"busy.example smtp:127.0.0.1:{busy.server_address[1]}", f"dead.example smtp:127.0.0.1:{free_port()}"]
        with Node(deliver=f"routes = {routes}") as node, Browser() as browser:
            for subject, recipients in MAILS:
                with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
                    client.login("alice@example.test", "posthorn")
                    client.sendmail("alice@example.test", recipients, message(subject))
            browser.window(width=1200, height=PICTURE_HEIGHT)
            browser.open(f"http://127.0.0.1:{node.ports['http']}/queue")
            for text in ("refused", "too many"):
                browser.wait_for("table.tally", text, 20)
            browser.save_picture(ROOT / "docs/pictures/queue-page.png")
        busy.shutdown()
    print("docs/pictures/queue-page.png is written")


if __name__ == "__main__":
    main()
