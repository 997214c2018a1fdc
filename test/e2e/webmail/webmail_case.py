"""What the browser tests of the webmail share.

With POSTHORN_WEBMAIL_FOLDER, the browser gets the webmail that `tools/build/build_console.py --webmail FOLDER` has written, and
not the one in the program.
"""

import contextlib
import os
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

from console.console_case import HOST, ConsoleCase
from fixtures.browser import BrowserError
from fixtures.jmap_client import JmapClient
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import make_certificate

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD
from node_process import NodeProcess


@contextlib.contextmanager
def webmail_port(ip: str, port: int) -> Iterator[int]:
    """That port, or with POSTHORN_WEBMAIL_FOLDER the one of a proxy before it."""
    if not (folder := os.environ.get("POSTHORN_WEBMAIL_FOLDER")):
        yield port
        return
    script = pathlib.Path(__file__).with_name("bundle_proxy.cjs")
    with tempfile.TemporaryDirectory() as certificates:
        make_certificate(certificates, HOST)
        with subprocess.Popen(["node", str(script), folder, certificates, ip, str(port)], stdout=subprocess.PIPE) as proxy:
            try:
                assert proxy.stdout is not None
                yield int(proxy.stdout.readline())
            finally:
                proxy.kill()


def give_name(node: NodeProcess, address: str, name: str, colleague: str) -> None:
    """Returns when the filter knows the name, which it learns a moment after the command."""
    node.run("user", "set", address, "--name", name)
    text = f"From: {name} <pat@far.test>\r\n\r\nHello\r\n"
    wait_until(lambda: "name_of_colleague" in node.run("filter", "check", "--to", colleague, "-", stdin=text, check=False).stdout,
               "the filter knows the name")


class WebmailCase(ConsoleCase):
    """`self.url` is the webmail's."""

    def start_site(self, more: str = "") -> None:
        super().start_site(more)
        self.url = f"https://{HOST}:{self.enterContext(webmail_port(self.node.ip, self.https_port))}/mail/"

    def jmap(self, account: str) -> JmapClient:
        """Another client of the same user."""
        return self.enterContext(JmapClient(self.node.ip, self.https_port, account, PASSWORD))

    @contextlib.contextmanager
    def reloading(self) -> Iterator[None]:
        """Waits until the page has replaced itself, which ends any script that runs at that moment."""
        def is_new() -> bool:
            with contextlib.suppress(BrowserError):
                return not self.browser.evaluate("window.isOld")
            return False
        self.browser.evaluate("window.isOld = true")
        yield
        wait_until(is_new, "a new page", 60)

    def await_writes(self) -> None:
        """The server has a change before the page has the response. Until then, the page offers no undo and asks before a reload."""
        may_leave = "dispatchEvent(new Event('beforeunload', { cancelable: true }))"
        wait_until(lambda: self.browser.evaluate(may_leave), "the page's writes", 60)

    def log_in(self, account: str, password: str = PASSWORD) -> None:
        self.give_password(account, password)
        wait_until(lambda: not self.browser.count("main.login"), "the webmail", 60)
