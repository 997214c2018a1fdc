"""Debian's Roundcube under PHP's own web server. Needs root and scripts/peers/unpack-roundcube.sh."""

import contextlib
import dataclasses
import os
import pathlib
import socket
import subprocess
from collections.abc import Iterator

from fixtures.browser import Browser
from fixtures.posthorn_node import PEERS, free_port, wait_until

PHP = os.path.join(PEERS, "roundcube-php")
CONFIG = """<?php
$config = [
  'db_dsnw' => 'sqlite:///{folder}/roundcube.sqlite?mode=0600',
  'log_dir' => '{folder}',
  'temp_dir' => '{folder}',
  'des_key' => 'the key of a test, 24 B.',
  'enable_spellcheck' => false,
  'imap_host' => '127.0.0.1:{imap}',
{more}];
"""


@dataclasses.dataclass
class RoundcubeServer:
    port: int
    pid: int


@contextlib.contextmanager
def running_roundcube(folder: pathlib.Path, imap_port: int, more: str) -> Iterator[RoundcubeServer]:
    """It creates `folder`. `more` are lines of its configuration."""
    folder.mkdir()
    (folder / "config.inc.php").write_text(CONFIG.format(folder=folder, imap=imap_port, more=more))
    (folder / "defaults.inc.php").symlink_to("/etc/roundcube/defaults.inc.php")
    port = free_port()

    def listens() -> bool:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return True
        return False
    with subprocess.Popen([PHP, "-d", "display_errors=0", "-S", f"127.0.0.1:{port}", "-t", "/var/lib/roundcube/public_html"],
                          env={**os.environ, "ROUNDCUBE_CONFIG_DIR": str(folder)}, stderr=subprocess.DEVNULL) as php:
        try:
            wait_until(listens, "PHP's web server")
            yield RoundcubeServer(port, php.pid)
        finally:
            php.terminate()


def log_in_to_roundcube(browser: Browser, url: str, user: str, password: str) -> None:
    browser.open(url)
    browser.do("fill", selector="#rcmloginuser", text=user)
    browser.do("fill", selector="#rcmloginpwd", text=password)
    browser.do("click", selector="#rcmloginsubmit")
