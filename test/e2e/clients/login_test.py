"""Who logs in, and who waits: names without a domain, devices with an old password, and what a restart remembers."""

import imaplib
import os
import poplib
import smtplib
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.monitoring import read_metric
from fixtures.posthorn_node import Node, await_log, message


def imap(node, user, password="posthorn"):
    """Whether the login was delayed; an error when it is refused."""
    with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
        before = read_metric(node, "posthorn_logins_delayed_total")
        client.login(user, password)
        return read_metric(node, "posthorn_logins_delayed_total") > before


class LoginTest(unittest.TestCase):
    def guess(self, node, user, password):
        with self.assertRaisesRegex(imaplib.IMAP4.error, "AUTHENTICATIONFAILED"):
            imap(node, user, password)

    def test_a_name_without_a_domain_is_of_the_first_domain_in_every_protocol(self):
        with Node() as node:
            imap(node, "alice")
            client = poplib.POP3("127.0.0.1", node.ports["pop3"])
            client.user("alice")
            client.pass_("posthorn")
            client.quit()
            with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as sender:
                sender.login("alice", "posthorn")
                sender.sendmail("alice@example.test", ["bob@example.test"], message("from alice"))
            await_log(node, " login protocol=", 3)
            self.assertEqual(node.log().count(" login protocol="), 3)
            self.assertEqual(node.log().count("account=alice@example.test client=127.0.0.1 tls="), 3)

    def test_a_device_with_an_old_password_delays_nobody(self):
        with Node() as node:
            for _ in range(2):
                for _ in range(12):
                    self.guess(node, "alice@example.test", "old")
                self.assertFalse(imap(node, "bob@example.test"))
                self.assertFalse(imap(node, "alice@example.test"))
                node.stop()
                node.start()

    def test_a_guesser_delays_strangers_but_not_who_is_known_also_after_a_restart(self):
        with Node() as node:
            imap(node, "alice@example.test")
            node.stop()
            node.start()
            for i in range(5):
                self.guess(node, f"victim{i}@example.test", "guess")
            self.assertFalse(imap(node, "alice@example.test"))
            began = time.monotonic()
            self.assertTrue(imap(node, "bob@example.test"))
            self.assertGreater(time.monotonic() - began, 1.5)

    def test_the_operator_may_name_networks_that_many_share(self):
        with Node(auth='shared_networks = ["127.0.0.0/8"]') as node:
            for i in range(8):
                self.guess(node, f"victim{i}@example.test", "guess")
            self.assertFalse(imap(node, "bob@example.test"))

    def test_a_mail_whose_last_line_has_no_end_is_the_same_for_imap_and_whole_for_pop3(self):
        with Node() as node:
            text = b"Subject: s\r\n\r\n.dots\r\nno end"
            with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
                client.login("alice@example.test", "posthorn")
                client.append("INBOX", None, None, text)
                client.select()
                self.assertEqual(client.fetch("1", "(RFC822.SIZE BODY.PEEK[])")[1][0],
                                 (b"1 (RFC822.SIZE %d BODY[] {%d}" % (len(text), len(text)), text))
            client = poplib.POP3("127.0.0.1", node.ports["pop3"])
            client.user("alice@example.test")
            client.pass_("posthorn")
            self.assertEqual(client.retr(1)[1], text.split(b"\r\n"))
            client.quit()


if __name__ == "__main__":
    unittest.main(verbosity=2)
