"""A user's day in the webmail through haproxy, without sticky sessions, while each node in turn is killed. Needs `make peers`."""

import imaplib
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import HOST, letter
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import PEERS, free_port, wait_until
from webmail.mailbox_test import folder, row
from webmail.reading_case import ReadingCase
from webmail.webmail_case import webmail_port

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode

HAPROXY = """defaults
  mode tcp
  option redispatch 1
  timeout connect 5s
  timeout client 10m
  timeout server 10m
listen https
  bind {ip}:{port}
  balance roundrobin
"""
# As a browser does by itself if a connection breaks before the response.
REPEAT_NEXT_SAVE = """{
  const real = window.fetch;
  window.fetch = async (url, options) => {
    if (!options?.body?.includes('"create":{"draft"')) return real(url, options);
    window.fetch = real;
    await real(url, options);
    return real(url, options);
  };
}; null"""


class DayOnOneNode(ReadingCase):
    """A node alone is started again at once. In a cluster, the others have to finish each step without it."""

    def test_day(self) -> None:
        self.start_site()
        self.start_load_balancer()
        self.log_in(BOB)
        self.see("Your inbox is empty")
        self.browser.evaluate("window.isSamePage = true")
        for number, victim in enumerate(self.nodes):
            self.node = (self.without(self.nodes, victim) or self.nodes)[0]
            self.check_a_round(victim, f"Question {number}")
        self.assertTrue(self.browser.evaluate("window.isSamePage"))
        self.await_subjects(ALICE, *(f"Re: Question {number}" for number in range(self.node_count)))
        self.assertEqual(len(self.jmap(BOB).call("EmailSubmission/get")["list"]), self.node_count)
        self.assertEqual((self.subjects_of(BOB, "Drafts"), len(self.subjects_of(BOB, "Sent"))), ([], self.node_count))

    def start_load_balancer(self) -> None:
        ip, port = self.node.ip, free_port()
        servers = "".join(f"  server node{node.number} {node.ip}:{self.https_port}\n" for node in self.nodes)
        config = self.file("haproxy.cfg", HAPROXY.format(ip=ip, port=port) + servers)
        proxy = self.enterContext(subprocess.Popen([os.path.join(PEERS, "haproxy"), "-q", "-db", "-f", config]))
        self.addCleanup(proxy.kill)
        wait_until(lambda: subprocess.run(["ss", "-Hltn", f"src {ip}:{port}"], capture_output=True, check=True).stdout, "haproxy")
        self.url = f"https://{HOST}:{self.enterContext(webmail_port(ip, port))}/mail/"

    def await_row(self, subject: str, count: int = 1) -> None:
        wait_until(lambda: self.browser.count(row(subject)) == count, f"{count} rows '{subject}'", PATIENCE)

    def check_a_round(self, victim: ClusterNode, subject: str) -> None:
        """Bob reads and answers a mail. The node dies as he sends the answer, and he goes on to archive and to search."""
        self.browser.do("click", selector=folder("Inbox"))
        self.assertEqual(self.send(letter(subject, ALICE, BOB, "When does the ferry leave?"), login=ALICE), 250)
        self.await_row(subject)
        self.browser.do("click", selector=f"{row(subject)} a")
        self.see("When does the ferry leave?", ".mail-reading")
        self.browser.do("key", name="r")
        self.until("document.activeElement.closest('.write-editor')")
        self.browser.evaluate(REPEAT_NEXT_SAVE)
        self.browser.do("type", text="At noon.")
        self.see("Saved", ".write-foot")
        self.browser.do("type", text=" From the north pier.")
        self.press("Send")
        self.kill(victim, self.without(self.nodes, victim))
        self.browser.do("click", selector='.mail-pane .toolbar [aria-label="Archive"]')
        self.await_row(subject, 0)
        if victim is self.node:
            victim.start()
        wait_until(lambda: self.answers_to(subject), "the answer", PATIENCE)
        self.assertIn("At noon. From the north pier.", self.answers_to(subject)[0])
        self.await_mail(BOB, subject, "Archive")
        self.browser.do("fill", selector="[role=search] input", text=f'in:Archive "{subject}"')
        self.see(subject, ".mail-row .subject")
        if victim is not self.node:
            victim.start()
            wait_until(lambda: all(one["is_linked"] for one in victim.ask("status")["nodes"] if one["node"] != victim.number),
                       "its links", PATIENCE)

    def answers_to(self, subject: str) -> list[str]:
        try:
            return [mail.as_string() for mail in self.mails(ALICE).values() if mail["Subject"] == f"Re: {subject}"]
        except (AssertionError, OSError, imaplib.IMAP4.error):  # The partition has no leader yet.
            return []


class DayInACluster(DayOnOneNode):
    node_count = 3


if __name__ == "__main__":
    run_cluster_tests()
