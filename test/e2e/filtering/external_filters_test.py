"""Other filters beside Posthorn's own: Debian's Rspamd, clamd and opendkim judge real mail, and no mail is lost or held up beyond the time-out when
they are killed, hang or answer garbage under load."""

import itertools
import os
import random
import signal
import smtplib
import sys
import threading
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.filter_servers import GREYLISTED, GTUBE, SPAM, VIRUS, BadFilter, Clamd, Opendkim, Rspamd, has
from filtering.filter_test import ALICE, GOOD, mails, received_from, rows, spam
from fixtures.posthorn_node import Node, await_log, wait_until
from fixtures.run_tests import run_tests

WAIT = 2  # Seconds: filter.others_wait.
SENDERS = 8  # At once.


def send(node, text):
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"], "client.remote.test", timeout=60) as smtp:
        smtp.sendmail("ann@remote.test", [ALICE], text)


def good(subject, body="See you on Friday.\r\n"):
    return GOOD.replace("Subject: good", f"Subject: {subject}").replace("See you on Friday.\r\n", body)


def verdict(mail):
    return " ".join(mail["X-Posthorn-Verdict"].split())


def count(node, **labels):
    """Mails by the labels of posthorn_filter_others."""
    text = ",".join(f'{name}="{value}"' for name, value in labels.items())
    with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics") as page:
        lines = page.read().decode().splitlines()
    (line,) = [line for line in lines if line.startswith(f"posthorn_filter_others_total{{{text}}}")]
    return int(line.split()[-1])


def held_for(node):
    """The reasons of the one held mail: {name: reason}."""
    (held,) = [mail for mail in rows(node, "trace", ALICE) if mail["class"] == "held"]
    return {reason["name"]: reason for reason in held["verdict"]["reasons"]}


class OtherFilters(unittest.TestCase):
    @unittest.skipUnless(has("rspamd"), "no Rspamd; run scripts/peers/unpack-peers.sh")
    def test_rspamd_gives_points(self):
        with Rspamd() as rspamd, Node(top=f'filter.rspamd = "{rspamd.address}"') as node:
            send(node, good("hello"))
            send(node, good(f"{SPAM} this"))
            send(node, good("worst", GTUBE + "\r\n"))
            wait_until(lambda: mails(node, "Junk"), "the spam is in Junk")
            self.assertEqual(set(mails(node, "INBOX")), {"hello"})
            self.assertIn("rspamd 10.0 (add header, 7.5 of 15.0: TEST_SPAM 7.5)", verdict(mails(node, "Junk")[f"{SPAM} this"]))
            self.assertGreaterEqual(held_for(node)["rspamd"]["weight"], 20)
            self.assertEqual(rows(node, "filter", "replay")[0]["judged"], 0)

    @unittest.skipUnless(has("rspamd"), "no Rspamd; run scripts/peers/unpack-peers.sh")
    def test_a_replay_counts_the_points_of_rspamd(self):
        with Rspamd() as rspamd, Node(top=f'filter.rspamd = "{rspamd.address}"\nfilter.held_at = 8') as node:
            send(node, spam(f"{SPAM} this"))
            self.assertIn("rspamd", held_for(node))
            (held,) = rows(node, "queue", "list")
            node.change_config("filter.held_at = 8", f"filter.held_at = 100\nfilter.suspect_at = {int(held['verdict']['score']) - 1}")
            node.run("reload")
            self.assertEqual(rows(node, "filter", "replay")[0]["to_junk"], 1)

    @unittest.skipUnless(has("rspamd"), "no Rspamd; run scripts/peers/unpack-peers.sh")
    def test_rspamd_that_greylists_and_never_rejects(self):
        dns = self.enterContext(DnsServer())
        dns.add("7.2.0.192.in-addr.arpa", "PTR", "mx.remote.test")
        dns.add("mx.remote.test", "A", "192.0.2.7")
        dns.add_name("remote.test")
        rspamd = self.enterContext(Rspamd(reject="null"))
        by_http, as_milter = f'filter.rspamd = "inet:{rspamd.address}"', f'filter.milters = ["unix:{rspamd.milter_address}"]'
        rules = rspamd.write("posthorn.rules", "liked -5 Subject: liked\n")
        node = self.enterContext(Node(top=f'{by_http}\nfilter.relays_in_front = ["127.0.0.1"]\ndns.servers = ["{dns.server}"]\nfilter.rules = "{rules}"'))

        def filed(subject, client="192.0.2.7", fields=""):
            """The mailbox and the verdict of a mail."""
            send(node, received_from(client) + fields + good(subject))
            wait_until(lambda: subject in mails(node, "INBOX") | mails(node, "Junk"), f"{subject} is delivered")
            mailbox = "Junk" if subject in mails(node, "Junk") else "INBOX"
            return f"{mailbox}: {verdict(mails(node, mailbox)[subject])}"

        self.assertNotIn("rspamd", filed("named"))
        self.assertIn("rspamd 3.3 (no action, 2.5 of 6.0: TEST_NO_HOSTNAME", filed("nameless", client="192.0.2.66"))
        self.assertRegex(filed(f"{SPAM} what is liked"), r"^Junk: suspect; score 6\.0; rspamd \S+ \(add header")
        self.assertRegex(filed(f"{SPAM} in {GREYLISTED}"), r"^Junk: .*add header")
        self.assertRegex(filed(f"{SPAM} by the site's settings", fields="X-Wanted: yes\r\n"), "^INBOX")

        node.change_config(by_http, as_milter)
        node.run("reload")
        self.assertRegex(filed("plain", fields="X-Spam: Yes\r\n"), "^INBOX")
        self.assertRegex(filed(f"{SPAM} what is liked, too"), r"^Junk: suspect; score 6\.0; milter_spam \S+ \(.*X-Spam\)")
        with self.assertRaises(smtplib.SMTPDataError) as deferred:
            filed(GREYLISTED)
        self.assertEqual((deferred.exception.smtp_code, deferred.exception.smtp_error), (451, b"4.7.1 Try again later"))
        self.assertEqual(rspamd.log().count("TEST_NO_HOSTNAME("), 1, "as a milter it is told the client's name too")

    @unittest.skipUnless(has("clamd"), "no clamd; run scripts/peers/unpack-peers.sh")
    def test_a_virus_is_held_or_refused(self):
        with Clamd() as clamd, Node(top=f'filter.clamd = "{clamd.address}"\nfilter.others_refuse = false') as node:
            send(node, good("hello"))
            # One that lies on the disk when it is looked at, with the virus at its end.
            large = "a long line of text\r\n" * 50_000
            send(node, good("large", large))
            send(node, good("ill", large + VIRUS + "\r\n"))
            self.assertEqual(set(mails(node, "INBOX")), {"hello", "large"})
            self.assertEqual(held_for(node)["virus_found"]["detail"], "Posthorn.Test.UNOFFICIAL")
            node.change_config("filter.others_refuse = false", "filter.others_refuse = true")
            node.run("reload")
            with self.assertRaises(smtplib.SMTPDataError) as refused:
                send(node, good("ill", VIRUS + "\r\n"))
            self.assertEqual(refused.exception.smtp_code, 550)
            self.assertIn(b"Posthorn.Test", refused.exception.smtp_error)

    @unittest.skipUnless(has("opendkim"), "no opendkim; run scripts/peers/unpack-peers.sh")
    def test_a_milter_adds_a_field(self):
        with Opendkim() as opendkim, Node(top=f'filter.milters = ["{opendkim.address}"]') as node:
            body = "a long line of text\r\n" * 50_000
            send(node, good("hello"))
            send(node, good("large", body))
            found = mails(node, "INBOX")
            for subject, text in (("hello", "See you on Friday.\r\n"), ("large", body)):
                results = [value for value in found[subject].get_all("Authentication-Results") if value.startswith("opendkim.test")]
                self.assertEqual(len(results), 1, opendkim.log())
                self.assertEqual(found[subject].get_payload().replace("\r\n", "\n"), text.replace("\r\n", "\n"))


class FiltersThatFail(unittest.TestCase):
    """Many mails at once, with Rspamd and a milter that may not defer them.

    Each that got a 250 must be there, and none waits until its client's timeout.
    """

    def deliver(self, node, meanwhile=lambda: None):
        """Ten mails of each sender, and more until `meanwhile` is over. Checks that all arrive, and returns their number."""
        sent, errors, is_over = set(), [], threading.Event()

        def work(number):
            try:
                for mail in itertools.count():
                    if mail >= 10 and is_over.is_set():
                        return
                    subject = f"mail {number}-{mail}"
                    send(node, good(subject))
                    sent.add(subject)
            except Exception as error:  # pylint: disable=broad-except
                errors.append(error)

        threads = [threading.Thread(target=work, args=(number,)) for number in range(SENDERS)]
        for thread in threads:
            thread.start()
        try:
            meanwhile()
        finally:
            is_over.set()
            for thread in threads:
                thread.join()
        self.assertEqual(errors, [])
        wait_until(lambda: sent == set(mails(node, "INBOX")), "each mail is there")
        return len(sent)

    def config(self, rspamd, milter, wait=WAIT):
        return (f'filter.rspamd = "{rspamd.address}"\nfilter.milters = ["{milter.address}"]\nfilter.others_wait = {wait}\n'
                "filter.milters_defer = false")

    def test_that_hang_hold_up_few_mails_and_not_for_long(self):
        with BadFilter("hangs", 0) as bad, Node(top=self.config(bad, bad)) as node:
            sent = self.deliver(node)
            # The first of each sender waits; the others see that nobody answers.
            for name in ("rspamd", "milter"):
                self.assertGreater(count(node, filter=name, outcome="not_asked"), sent / 2, name)
            await_log(node, "other_filter_unanswered")

    def test_that_hang_are_waited_for_side_by_side(self):
        with BadFilter("hangs", 0) as bad, Node(top=f'{self.config(bad, bad, wait=240)}\nfilter.clamd = "{bad.address}"') as node:
            sent = self.enterContext(ThreadPoolExecutor()).submit(send, node, GOOD)
            wait_until(lambda: len(bad.clients) == 3, "that all are asked before any has timed out", 50)

            def hang_up():  # Rspamd is asked again, to see whether it is down.
                for client in list(bad.clients):
                    client.close()
                return sent.done()
            wait_until(hang_up, "the answer", 50)
            with self.assertRaises(smtplib.SMTPDataError) as deferred:
                sent.result()
            self.assertEqual(deferred.exception.smtp_code, 451)

    def test_that_break_off_or_answer_garbage(self):
        seed = random.randrange(1 << 32)
        for how in ("breaks", "garbage"):
            with self.subTest(how=how, seed=seed), BadFilter(how, seed) as bad, Node(top=self.config(bad, bad)) as node:
                self.deliver(node)
                self.assertGreater(bad.visits, 0)

    @unittest.skipUnless(has("rspamd") and has("opendkim"), "no peers; run scripts/peers/unpack-peers.sh")
    def test_that_are_stopped_and_killed_under_load(self):
        with Rspamd() as rspamd, Opendkim() as opendkim, Node(top=self.config(rspamd, opendkim)) as node:

            def stop_and_kill():
                wait_until(lambda: count(node, filter="milter", outcome="answered") >= 5, "some mails are looked at", 60)
                rspamd.signal(signal.SIGSTOP)
                wait_until(lambda: count(node, filter="rspamd", outcome="not_asked") > 0, "mail does not wait for Rspamd", 60)
                opendkim.signal(signal.SIGKILL)
                wait_until(lambda: count(node, filter="milter", outcome="failed") > 0, "mail goes on without the milter", 60)

            self.deliver(node, stop_and_kill)

    @unittest.skipUnless(has("rspamd"), "no Rspamd; run scripts/peers/unpack-peers.sh")
    def test_rspamd_that_is_killed_under_load(self):
        with Rspamd() as rspamd, Node(top=f'filter.rspamd = "{rspamd.address}"\nfilter.others_wait = {WAIT}\n'
                                          "filter.milters_defer = false") as node:

            def kill():
                wait_until(lambda: count(node, filter="rspamd", outcome="answered") >= 5, "some mails are looked at", 60)
                rspamd.signal(signal.SIGKILL)
                wait_until(lambda: count(node, filter="rspamd", outcome="failed") > 0, "mail goes on without Rspamd", 60)

            self.deliver(node, kill)


if __name__ == "__main__":
    run_tests()
