"""Servers of others that are not well, in numbers: next hops that take connections and say nothing, DNS servers that disagree or die."""

import os
import sys
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.many_destinations import Destinations, address
from fixtures.outgoing_mail import queue_is_empty, reports, submit
from fixtures.posthorn_node import Node, wait_until
from fixtures.remote_server import RemoteServer


class ManyHangTest(unittest.TestCase):
    def test_mail_to_a_server_that_is_well_passes_fifteen_times_as_many_ill_ones_as_there_are_workers(self):
        count = 150
        with Destinations(count + 1, count) as far, DnsServer(ttl=3600) as dns:
            for number in range(count + 1):
                dns.add_mail_host(f"d{number}.test", address(number))
            with Node(top=f'dns.servers = ["{dns.server}"]', deliver=f"mx_port = {far.port}\nremote_workers = 10") as node:
                submit(node, [f"x@d{number}.test" for number in range(count)])
                began = time.monotonic()
                submit(node, [f"well@d{count}.test"])
                arrived = []
                wait_until(lambda: arrived.extend(far.ask("arrivals")) or f"well@d{count}.test" in [to for to, _ in arrived], "the mail", seconds=30)
                print(f"it took {time.monotonic() - began:.1f} s")


class DnsServersTest(unittest.TestCase):
    """An office's DNS server, which knows names that the public one behind it does not."""

    def setUp(self):
        self.office = self.enterContext(DnsServer())
        self.public = self.enterContext(DnsServer())
        self.remote = self.enterContext(RemoteServer(address=("127.0.0.2", 0)))
        servers = f'dns.servers = ["{self.office.server}", "{self.public.server}"]'
        self.node = self.enterContext(Node(top=servers, deliver=f"mx_port = {self.remote.port}", queue="retry_min = 1"))

    def waits(self, domain):
        """The last answer for a domain whose mail waits."""
        rows = self.node.call("queue.tally", by="destination")["groups"]
        return {row["key"]: row["last_answer"] for row in rows}.get(f"mx:{domain}")

    def test_the_first_server_is_asked_and_the_next_only_when_it_fails(self):
        domains = [f"d{number}.corp.internal" for number in range(20)]
        for domain in domains:
            self.office.add_mail_host(domain, "127.0.0.2")
        submit(self.node, [f"who@{domain}" for domain in domains])
        wait_until(lambda: all(self.remote.accepted(f"who@{domain}") == 1 for domain in domains), "all arrive")
        self.assertEqual(self.public.asked, [])
        self.public.add_mail_host("outside.test", "127.0.0.2")
        self.office.add_mail_host("new.corp.internal", "127.0.0.2")
        self.office.drop("*")
        submit(self.node, ["who@outside.test", "who@new.corp.internal"])
        wait_until(lambda: self.remote.accepted("who@outside.test") == 1, "the other server is asked", seconds=40)
        wait_until(lambda: "is asked before it" in (self.waits("new.corp.internal") or ""), "what only the first knows waits", seconds=40)
        self.office.mend("*")

        def has_arrived():
            self.node.run("queue", "flush")
            return self.remote.accepted("who@new.corp.internal") == 1

        wait_until(has_arrived, "the first server is back", seconds=90)
        wait_until(lambda: queue_is_empty(self.node), "nothing waits")
        self.assertEqual(reports(self.node), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
