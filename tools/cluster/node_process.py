"""A posthorn process over a configuration file: started, stopped, killed; its ports and its log. For tests and benchmarks."""

import json
import os
import re
import signal
import socket
import subprocess
import time
from collections.abc import Iterator
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# ctest names the program of its build folder. The user may choose another.
POSTHORN = os.environ.get("POSTHORN", os.environ.get("BUILT_POSTHORN", os.path.join(ROOT, "build/release/src/posthorn")))


class CommandFailed(AssertionError):
    """An error from the control socket. `code` is one of those in docs/reference/cli.md."""

    def __init__(self, code: str, text: str) -> None:
        super().__init__(text)
        self.code = code


class NodeProcess:
    """Use as a context manager, or call start and stop."""

    def __init__(self, folder, config):
        """`config` is the text of the configuration; it and the log are kept in `folder`."""
        self.folder = folder
        self.config = os.path.join(folder, "posthorn.toml")
        with open(self.config, "w") as file:
            file.write(config)
        self.log_path = os.path.join(folder, "log")
        self.program = [POSTHORN]
        self.process = None
        self.ports = {}

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()

    @property
    def pid(self):
        return self.process.pid

    def start(self, seconds=30):
        """Starts the node and returns the seconds until it said that it is ready."""
        began = time.monotonic()
        log = open(self.log_path, "ab")
        self.process = subprocess.Popen([*self.program, "serve", "--config", self.config], stdout=subprocess.PIPE, stderr=log,
                                        stdin=subprocess.DEVNULL)
        log.close()
        self.await_welcome(seconds)
        return time.monotonic() - began

    def await_welcome(self, seconds=30, last="http"):
        """Learns the ports from what the node prints when it is ready, up to that of the protocol `last`."""
        self.ports = {}
        for line in iter(self.process.stdout.readline, b""):
            match = re.match(rb"  ([\w-]+)\s+[\d.]+:(\d+)$", line.rstrip())
            if match:
                self.ports[match.group(1).decode()] = int(match.group(2))
            if match and match.group(1).decode() == last:  # With some configurations a welcome follows.
                break
        if not self.ports:
            self.process.wait(seconds)
            raise AssertionError(f"the node did not start:\n{self.log()}")

    def stop(self, seconds=30):
        """SIGTERM, and the exit code."""
        if self.process is None:
            return None
        self.process.send_signal(signal.SIGTERM)
        try:
            code = self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
            raise AssertionError(f"the node did not stop within {seconds} s:\n{self.log()}") from None
        self.process.stdout.close()
        self.process = None
        return code

    def kill(self):
        """kill -9."""
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
        self.process = None

    def log(self):
        with open(self.log_path, errors="replace") as file:
            return file.read()

    def call(self, command: str, **arguments: object) -> dict[str, Any]:
        """At its control socket: without the start of a program."""
        with socket.socket(socket.AF_UNIX) as control, control.makefile() as answers:
            control.settimeout(60)
            control.connect(os.path.join(self.folder, "control.sock"))
            control.sendall(json.dumps({"command": command, **arguments}).encode() + b"\n")
            answer = json.loads(answers.readline())
        if not answer["ok"]:
            raise CommandFailed(answer["code"], f"{command} has failed in {self.folder}: {answer['error']}")
        result: dict[str, Any] = answer.get("result", {})
        return result

    def rows(self, command: str, key: str, **arguments: object) -> Iterator[dict[str, Any]]:
        """Yields the rows under `key` from all pages of a listing. It asks for a page only when its rows are needed."""
        while True:
            page = self.call(command, **arguments)
            yield from page[key]
            if not page.get("next"):
                return
            arguments["after"] = page["next"]

    def run(self, *arguments, stdin=None, check=True):
        """A subcommand of the program against this node."""
        return subprocess.run([*self.program, "--config", self.config, *arguments], input=stdin, capture_output=True, text=True,
                              check=check, timeout=60)

