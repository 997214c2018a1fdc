#!/usr/bin/env python3
"""What a script did with a mail, as its recipient, its sender and an administrator read it."""

import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.forwarding_test import HOME, ForwardingCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, Json
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until

FOLDERS = [f"Customers/Northern region/Framework contracts and their amendments of the year {year}" for year in range(2000, 2030)]


class OutcomesTest(ForwardingCase):
    def states(self, subject: str) -> list[tuple[str, str]]:
        mails = self.log_in(BOB).call("GET", f"/accounts/{BOB}/mail")["mails"]
        return [(mail["state"], mail.get("rule", mail.get("detail", ""))) for mail in mails if mail["subject"] == subject]

    def row_for(self, reader: str, subject: str) -> Json:
        (row,) = [row for mail in self.log_in(reader).call("GET", "/trace")["mails"] if mail.get("subject") == subject
                  for row in mail["recipients"] if row["address"] == BOB]
        return row

    def send(self, subject: str) -> None:
        self.assertEqual(self.submit(subject, ALICE, BOB), 250)
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)
        self.await_trace(subject, f"end: {BOB}")

    def test_each_reader_is_told_the_truth_about_a_redirect(self) -> None:
        self.start_site(more="[undelete]\nkeep_days = 0\n")  # Otherwise a mail without a copy is listed as deleted.
        files = "".join(f'fileinto :create "{folder}";' for folder in FOLDERS)
        self.put(BOB, f'# rule:[Order]\nif header :is "subject" "long" {{ {files} }}\nredirect "{HOME}";')
        self.send("sent")
        self.assertEqual(self.states("sent"), [("forwarded", HOME)])

        self.posthorn("policy", "set", "--forwarding", "forbidden")
        self.send("unsent")
        with self.imap(BOB) as client:
            client.select()
            client.store("1:*", "+FLAGS", "\\Deleted")
            client.expunge()
        self.assertEqual(self.states("unsent"), [("gone", "")])

        self.send("long")
        self.assertEqual(len(self.remote.mails), 1)
        trace = self.posthorn("trace", "--subject", "long")
        self.assertRegex(trace, f'{FOLDERS[-1]}" \\(rule "Order", mine:3\\); redirect {HOME} .*not sent: ')
        self.assertEqual(self.states("long").count(("filed", "Order")), len(FOLDERS))
        actions = self.row_for(BOB, "long")["outcome"]["actions"]
        self.assertEqual([(one["target"], "refused" in one) for one in actions], [*((folder, False) for folder in FOLDERS), (HOME, True)])
        self.assertEqual(self.row_for(ALICE, "long")["outcome"], {"status": "2.0.0", "text": "2.0.0 delivered"})
        self.assertNotRegex(json.dumps(self.log_in(ALICE).call("GET", "/trace")), f"Customers|Order|{HOME}")


class OutcomesInClusterTest(OutcomesTest):
    node_count = 2


if __name__ == "__main__":
    run_cluster_tests()
