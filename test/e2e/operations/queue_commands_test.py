"""Each command of `posthorn queue` with each way to say which mails, against a real node: it takes the one that is meant and leaves the other."""

import json
import math
import os
import smtplib
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.outgoing_mail import submit
from fixtures.posthorn_node import Node, message, wait_until
from fixtures.remote_server import RemoteServer

ALICE = "alice@example.test"
SECONDS_BETWEEN = 7  # A command may take so long, less two, until an age no longer tells them apart.


class Age:
    """As a word of a command: a little less than the time since then."""

    def __init__(self, since):
        self.since = since

    def __str__(self):
        return f"{math.floor(time.monotonic() - self.since) - 1}s"


class QueueCommandsTest(unittest.TestCase):
    """Two mails that differ in everything: an older one that a far server puts off for a minute or more, and one for a mailbox here."""

    def setUp(self):
        self.far = self.enterContext(RemoteServer("tempfail"))
        self.hop = f"smtp:127.0.0.1:{self.far.port}"
        self.node = self.enterContext(Node(deliver=f'workers = 0\nroutes = ["far.test {self.hop}"]', smtp='path = "queue"'))
        submit(self.node, ["you@far.test"])
        self.sent_at = time.monotonic()
        time.sleep(SECONDS_BETWEEN)
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("news@bulk.test", [ALICE], message("another"))
        mails = {mail["sender"]: mail["id"] for mail in self.queue("list")}
        self.meant, self.other = mails[ALICE], mails["news@bulk.test"]

    def queue(self, *arguments):
        return [json.loads(line) for line in self.node.run("queue", *map(str, arguments), "--json").stdout.splitlines()]

    def ids(self, *criteria):
        return [mail["id"] for mail in self.queue("list", *criteria)]

    def criteria(self):
        """Ways to name the mail that is meant."""
        yield "--sender", ALICE
        yield "--recipient", "you@far.test"
        yield "--destination", self.hop
        yield "--older-than", Age(self.sent_at)

    def attempts(self):
        return self.node.log().count(f" queue_id={self.meant} ")

    def wait_for_attempt(self, number):
        """And until it waits for the next one, which is a minute away."""
        wait_until(lambda: self.attempts() == number, f"attempt {number}")
        wait_until(lambda: self.queue("show", self.meant)[0]["recipients"][0].get("due_in_seconds", 0) > 0, "its outcome")

    def change(self, command, *which):
        [done] = self.queue(command, *which)
        self.assertEqual((done.get("changed", 1), done.get("id", self.meant)), (1, self.meant), (command, which))

    def check_changes(self, *which):
        self.change("hold", *which)
        self.assertEqual(self.ids("--state", "held"), [self.meant])
        for command in ("release", "requeue", "flush"):
            attempts = self.attempts()
            self.change(command, *which)
            self.wait_for_attempt(attempts + 1)

    def test_every_command_takes_what_is_named_in_every_way(self):
        self.wait_for_attempt(1)
        self.check_changes(self.meant)
        for which in self.criteria():
            self.assertEqual(self.ids(*which), [self.meant], which)
            self.assertEqual(self.queue("remove", *which, "--dry-run")[0]["changed"], 1, which)
            self.check_changes(*which)
        self.change("remove", *(word for which in self.criteria() for word in which), "--yes")
        self.assertEqual(self.ids(), [self.other])
        self.queue("remove", self.other, "--yes")
        self.assertEqual(self.ids(), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
