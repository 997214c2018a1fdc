"""What the browser tests of the webmail share.

With POSTHORN_WEBMAIL_FOLDER, the browser gets the webmail that `tools/build_console.py --webmail FOLDER` has written, and
not the one in the program.
"""

import os
import pathlib
import subprocess

from console.console_case import HOST, ConsoleCase
from fixtures.authority import Authority
from fixtures.jmap_client import JmapClient
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD


class WebmailCase(ConsoleCase):
    """`self.url` is the webmail's."""

    def start_site(self, more: str = "") -> None:
        super().start_site(more)
        folder = os.environ.get("POSTHORN_WEBMAIL_FOLDER")
        self.url = f"https://{HOST}:{self.start_bundle_proxy(folder) if folder else self.https_port}/mail/"

    def start_bundle_proxy(self, folder: str) -> int:
        certificates = pathlib.Path(self.folder, "proxy")
        certificates.mkdir()
        script = pathlib.Path(__file__).with_name("bundle_proxy.cjs")
        command = ["node", str(script), folder, Authority(str(certificates)).issue(HOST), self.node.ip, str(self.https_port)]
        proxy = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE))
        self.addCleanup(proxy.kill)
        assert proxy.stdout is not None
        return int(proxy.stdout.readline())

    def jmap(self, account: str) -> JmapClient:
        """Another client of the same user."""
        return self.enterContext(JmapClient(self.node.ip, self.https_port, account, PASSWORD))

    def log_in(self, account: str, password: str = PASSWORD) -> None:
        self.give_password(account, password)
        wait_until(lambda: not self.browser.count("main.login"), "the webmail", 60)
