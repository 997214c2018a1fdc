#!/usr/bin/env python3
"""The console's cluster page: what each loss would do, maintenance, and changes that a safety check refuses."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE
from fixtures.posthorn_node import wait_until

SURVIVED, STOPPED = "Mail goes on", "Stops 2 of 2 accounts"


def tile_of(node):
    return f".node-tile:has-text('Node {node.number}')"


def row_of(node):
    return f"Node {node.number}: "


class ClusterPageTest(ConsoleCase):
    def open_cluster(self, *zones):
        self.start_zones(*zones)
        self.log_in(ALICE)
        self.go("Cluster")

    def override(self, reason):
        self.see(reason, "dialog [role=alert]")
        self.assertNotIn("--force", self.browser.text("dialog"))
        self.assertEqual(self.browser.count("dialog form:invalid"), 1)
        self.enter({"I accept that this can interrupt mail, or leave it with too few replicas": True})
        self.press("Override the check")
        wait_until(lambda: not self.browser.count("dialog[open]"), "the change", PATIENCE)

    def test_two_sites_are_drawn_with_what_each_loss_would_do(self):
        self.open_cluster("north", "north", "south")
        north, south = (f".zone-box:has-text('Zone {name}')" for name in ("north", "south"))
        self.see(STOPPED, f"{north} > header")
        self.see(SURVIVED, f"{south} > header")
        self.assertEqual(self.browser.text(f"{north} .node-tile strong"), "Node 1\nNode 2")
        self.see(SURVIVED, tile_of(self.nodes[0]))
        self.see("Rebuild needs another node", tile_of(self.nodes[0]))
        self.assertNotIn("Preferred", self.browser.text(".zone-box"))
        self.node.call("cluster.prefer", zone="north")
        self.see("Preferred", north)
        self.assertNotIn("Preferred", self.browser.text(south))
        self.judge_sizes("cluster-two-sites")

    def test_a_finding_is_shown_with_its_nodes_meaning_and_remedy(self) -> None:
        self.open_cluster("", "", "")
        self.dns.add("invalid.multi.uribl.com", "A", "127.0.0.1")  # That is how the list refuses queries.
        self.posthorn("filter", "dnsbl", "enable", "uribl", "--yes")
        row = ".records > li:has(code:text-is('dns_list_failing'))"
        for page in ("Cluster", "Overview"):
            self.go(page)
            for text in ("Node 1", "Node 2", "Node 3", "Warning", "Since ", "filter.dns_domain_lists", "multi.uribl.com",
                         "A DNSBL fails its health check", "What to do: Use your own resolver"):
                self.see(text, row)
            self.assertNotIn("`", self.browser.text(row))
        self.judge_sizes("overview-findings")
        self.posthorn("filter", "dnsbl", "disable", "uribl")
        self.go("Cluster")
        self.see_no_more("dns_list_failing")

    def test_maintenance_begins_and_ends_and_a_refusal_can_be_overridden(self):
        self.open_cluster("", "", "")
        first, second = self.without(self.nodes, self.node)
        self.see("Mail goes on after any one of these losses")
        self.assertEqual((self.browser.count(".zone-box"), self.browser.count(".node-tile")), (0, 3))
        self.do_dialog("Maintenance", {}, "Begin maintenance", row_of(first))
        self.see("In maintenance", tile_of(first))

        self.fill_dialog("Maintenance", {}, "Begin maintenance", row_of(second))
        self.override(f"Node {first.number} is in maintenance")
        self.see("In maintenance", tile_of(second))
        self.fill_dialog("Drain", {}, "Drain", row_of(self.node))
        self.see("No other node would be left", "dialog [role=alert]")
        self.assertNotIn("Override", self.browser.text("dialog"))
        self.press("Cancel")
        self.press("End maintenance", row_of(second))
        self.see_no_more(f"posthorn cluster resume {second.number}")

        first.stop()
        self.see("Unreachable", "table")
        self.see(STOPPED, tile_of(second))
        self.judge_sizes("cluster-maintenance")
        self.do_dialog("Drain", {}, "Drain", row_of(second))
        self.fill_dialog("Remove", {}, "Remove", row_of(second))
        self.override(f"Node {first.number} is down")


if __name__ == "__main__":
    run_cluster_tests()
