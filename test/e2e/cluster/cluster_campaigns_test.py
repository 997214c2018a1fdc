"""Spam traps and campaigns in a cluster: whichever nodes have accepted the copies, the trap's mail and the reports."""

import json
import os
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.campaigns_test import CAROL, KEY, NEWS, RECEIVED, TRAP, newsletter
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.dns_server import DnsServer
from filtering.filter_learning_test import LETTER, WORDS, parcel
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import await_fronts, form, settle


def offer(number):
    """A copy of a second campaign."""
    return parcel(number).replace(WORDS, LETTER).replace("Subject: parcel", "Subject: offer")


class CampaignTest(ClusterCase):
    def hand_in(self, node, recipient, text, sender="p@parcels.test"):
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE, (f"{self.network}.99", 0)) as client:
            client.sendmail(sender, [recipient], text)
        self.await_queue(node, recipient)

    def report(self, node, account):
        client, _ = open_inbox(node, account)
        self.assertEqual(client.uid("MOVE", "1:*", "Junk")[0], "OK")
        close(client)

    def await_junk(self, node, subjects):
        wait_until(lambda: sorted(self.subjects(node, CAROL, "Junk")) == sorted(subjects), f"{subjects} in Junk", PATIENCE)

    def test_copies_move_wherever_they_were_accepted(self):
        dns = self.enterContext(DnsServer())
        dns.add("orchard.test", "TXT", "v=spf1 ip4:198.51.100.7 -all")
        keys = f'{KEY}\nfilter.relays_in_front = ["{self.network}.99"]\ndns.servers = ["{dns.server}"]'
        nodes = self.make_nodes(3)
        for node in nodes:
            self.edit(node, "dev = true", f"dev = true\n{keys}")
            node.run("reload")
        home = form(nodes)
        one, other = fronts = self.without(nodes, home)
        await_fronts(fronts)
        home.add_accounts([CAROL])
        home.run("filter", "good", NEWS, "--user", CAROL)
        for number, node in enumerate(nodes):
            self.hand_in(node, CAROL, parcel(number))
            self.hand_in(node, CAROL, offer(number))
            self.hand_in(node, CAROL, RECEIVED + newsletter(number), NEWS)
        self.assertEqual(len(self.subjects(home, CAROL)), 9)

        self.hand_in(one, TRAP, newsletter(9))
        self.hand_in(one, TRAP, parcel(9))
        self.await_junk(home, junk := ["parcel 0", "parcel 1", "parcel 2"])
        self.hand_in(one, ALICE, offer(8))
        self.hand_in(other, BOB, offer(9))
        self.report(other, ALICE)
        self.report(one, BOB)
        self.await_junk(home, junk := junk + ["offer 0", "offer 1", "offer 2"])

        def moves():
            traced = map(json.loads, one.run("trace", "--to", CAROL, "--json").stdout.splitlines())
            return [event for mail in traced for event in mail["events"] if event["event"] == "moved_to_junk"]
        wait_until(lambda: len(moves()) == 6, "the moves of all nodes in one trace", PATIENCE)
        self.assertEqual(self.metric(home, 'posthorn_filter_learned_mails_total{label="spam"}'), 4)

        # The next node to serve knows the campaigns, and learns from the traps.
        self.kill(home, fronts)
        next_home = settle(fronts)
        (front,) = self.without(fronts, next_home)
        await_fronts([front])
        self.hand_in(front, CAROL, parcel(10))
        self.hand_in(front, CAROL, RECEIVED + newsletter(10), NEWS)
        third = parcel(11).replace(WORDS, WORDS[::-1].replace("\n\r", "\r\n"))
        self.hand_in(front, CAROL, third)
        self.hand_in(front, TRAP, third)
        self.await_junk(next_home, junk + ["parcel 10", "parcel 11"])
        self.assertEqual(self.subjects(next_home, CAROL), [f"orchard {number}." for number in (0, 1, 2, 10)])


if __name__ == "__main__":
    run_cluster_tests()
