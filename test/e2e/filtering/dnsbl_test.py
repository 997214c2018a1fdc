"""DNS lists with the real program: lists of addresses and of domains give their points, lists that refuse us or have closed give none and a
warning, and no output has a list's secret key."""

import json
import os
import sys
import tempfile
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from filtering.filter_test import ALICE, GOOD, mails, received_from, rows, send
from fixtures.posthorn_node import Node, await_log, wait_until
from fixtures.run_tests import run_tests

INLINE_KEY = "k7secretk7secretk7secretk7"
FILED_KEY = "hush"  # Too short to be recognised as a key.
MAIL = received_from("192.0.2.7") + GOOD.replace("See you on Friday.", "See https://www.offers.org/now")


class DnsLists(unittest.TestCase):
    def setUp(self):
        self.dns = self.enterContext(DnsServer(ttl=0))
        self.dns.add_name("remote.test")
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.keys = self.write("keys", f"ours {FILED_KEY}\n")

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w", encoding="ascii", newline="") as file:
            file.write(text)
        return path

    def add(self, zone, code, *subjects):
        for subject in subjects:
            self.dns.add(f"{subject}.{zone}", "A", code)

    def start(self, addresses, domains):
        return self.enterContext(Node(top=f'filter.dns_lists = {json.dumps(addresses)}\nfilter.dns_domain_lists = {json.dumps(domains)}\n'
                                          f'filter.dns_list_keys = "{self.keys}"\nfilter.relays_in_front = ["127.0.0.1"]\n'
                                          f'filter.dns_wait = 30\ndns.servers = ["{self.dns.server}"]'))

    def metrics(self, node):
        with urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics") as page:
            return page.read().decode()

    def listings(self, verdict):
        return sorted((reason["weight"], reason["detail"]) for reason in verdict["reasons"] if reason["name"].endswith("_list"))

    def test_lists_give_points_and_their_keys_appear_nowhere(self):
        self.add(f"{INLINE_KEY}.zen.lists.test", "127.0.0.4", "2.0.0.127", "7.2.0.192")
        self.add(f"{FILED_KEY}.dbl.lists.test", "127.0.1.2", "test", "offers.org", "remote.test")
        self.dns.fail(f"1.0.0.127.{FILED_KEY}.broken.lists.test")
        node = self.start([f"{INLINE_KEY}.zen.lists.test=127.0.0.[2..7] 5", f"{INLINE_KEY}.zen.lists.test=127.0.0.[10;11] 1",
                           "{ours}.broken.lists.test 1"],
                          ["{ours}.dbl.lists.test=127.0.1.[2..99] 4 links", "{ours}.dbl.lists.test 3 senders"])
        send(node, MAIL)
        wait_until(lambda: mails(node, "Junk"), "the mail is in Junk")
        expected = [(3, "sender domain remote.test is in KEY.dbl.lists.test as 127.0.1.2"),
                    (4, "link domain offers.org is in KEY.dbl.lists.test as 127.0.1.2"),
                    (5, "192.0.2.7 is in KEY.zen.lists.test as 127.0.0.4")]
        self.assertEqual(self.listings(rows(node, "trace", ALICE)[0]["verdict"]), expected)
        shown = [mails(node, "Junk")["good"].as_string(), self.metrics(node)]
        check = ("filter", "check", "--dns", "--json", self.write("mail.eml", MAIL))
        for command in (check, (*check, "--alone")):
            done = node.run(*command)
            self.assertEqual(self.listings(json.loads(done.stdout)), expected, command)
            shown += [done.stdout, done.stderr]
        await_log(node, r"dns_list_failing list=KEY\.broken\.lists\.test state=no_answer")
        shown += [node.run(*command).stdout for command in (["status"], ["trace", ALICE], ["config", "check"], ["reload"])]
        node.change_config("=127.0.0.[2..7]", "=127.0.0.[7..2]")
        for command in (["config", "check"], ["reload"]):
            done = node.run(*command, check=False)
            self.assertIn("filter.dns_lists: entry 1", " ".join((done.stdout + done.stderr).split()))
            shown += [done.stdout, done.stderr]
        for text in shown + [node.log()]:
            self.assertNotRegex(text, f"{INLINE_KEY}|{FILED_KEY}")

    def test_lists_that_fail_their_test_give_no_points_and_a_warning(self):
        for zone, code in (("good.test", "127.0.0.255"), ("refusing.test", "127.255.255.254"), ("closed.test", "127.0.0.2")):
            self.add(zone, code, "1.0.0.127", "2.0.0.127", "7.2.0.192")
        self.add("dbl.test", "127.0.1.2", "offers.org")
        node = self.start(["good.test -4", "refusing.test 4", "closed.test 7"], ["dbl.test 7"])

        def warned():
            return {warning["warning"].split()[0] for warning in rows(node, "status")[0]["warnings"] if warning["key"].endswith("_lists")}

        wait_until(lambda: warned() == {"good.test", "refusing.test", "closed.test", "dbl.test"}, "status warns before any mail has come")
        await_log(node, "dns_list_failing", 4)
        for state, count in (("refused", 2), ("lists_everything", 1), ("no_test_entry", 1), ("working", 0)):
            self.assertIn(f'posthorn_filter_dns_lists{{state="{state}"}} {count}', self.metrics(node))
        send(node, MAIL)
        self.assertEqual(self.listings(rows(node, "trace", ALICE)[0]["verdict"]), [])
        self.assertEqual(self.dns.count("7.2.0.192.refusing.test", "A"), 0)

        self.add("mended.test", "127.0.1.2", "test", "offers.org")
        node.change_config('"dbl.test 7"', '"mended.test 15"')
        node.run("reload")
        send(node, MAIL)
        wait_until(lambda: mails(node, "Junk"), "the mail is in Junk")
        self.assertNotIn("mended.test", warned())


if __name__ == "__main__":
    run_tests()
