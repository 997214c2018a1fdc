"""The offered DNS lists, enabled in Chromium and by the command. The site's mock DNS server stands in for all of them."""

import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, SiteCase, letter
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE
from fixtures.posthorn_node import wait_until

YOUNG = "fresh15.spameatingmonkey.net"


class ListsCase(SiteCase):
    def start_with_listed_domain(self) -> None:
        self.start_site()
        for zone, test_entry, code in (("multi.surbl.org", "test.surbl.org", "127.0.0.64"),
                                       ("multi.uribl.com", "test.uribl.com", "127.0.0.2"), (YOUNG, "_dnsbl_.test", "127.0.0.2")):
            for subject in (test_entry, "offers.org"):
                self.dns.add(f"{subject}.{zone}", "A", code)

    def points_at_each_node(self) -> list[list[float]]:
        mail = letter("offer", "pat@partner.test", ALICE, "See https://www.offers.org/now").as_string()
        verdicts = [json.loads(node.run("filter", "check", "--dns", "--json", "-", stdin=mail).stdout) for node in self.nodes]
        return [sorted(one["weight"] for one in verdict["reasons"] if one["name"] == "dns_domain_list") for verdict in verdicts]

    def notes(self) -> list[str]:
        return [row["note"] for row in self.node.call("status")["notes"] if row["key"] == "filter.dns_lists"]

    def lists_in_use(self) -> list[int]:
        return [int(self.metric(node, 'posthorn_filter_dns_lists{state="working"}')) for node in self.nodes]


class RestoreTest(ListsCase):
    def test_a_full_restore_keeps_exactly_the_accepted_lists(self) -> None:
        self.start_with_listed_domain()
        self.posthorn("filter", "dnsbl", "enable", "uribl", "sem-fresh", "--yes")
        self.posthorn("filter", "dnsbl", "disable", "uribl")
        self.assertRegex(self.posthorn("audit"), "filter.enable_dns_lists.*uribl.*sem-fresh")
        self.restore_from_backup()
        wait_until(lambda: self.lists_in_use() == [1], "the node to test the accepted list")
        self.assertEqual(self.points_at_each_node(), [[2]])
        self.assertEqual(self.notes(), [])


class CommandTest(ListsCase):
    node_count = 3

    def test_no_list_is_asked_before_consent_and_then_all_nodes_ask(self) -> None:
        self.start_with_listed_domain()
        self.assertIn("Free below 1,000 users", self.posthorn("filter", "dnsbl", "list"))
        self.fails("--yes", "filter", "dnsbl", "enable", "all")
        self.fails("or some of", "filter", "dnsbl", "enable", "surbl", "other", "--yes")
        self.assertEqual(self.points_at_each_node(), [[]] * 3)
        self.assertRegex("".join(self.notes()), "no DNSBL is queried")
        self.assertEqual([name for name, _ in self.dns.asked if any(word in name for word in ("spam", "surbl", "uribl", "dnswl"))], [])

        self.assertIn("It sees the domains of links", self.posthorn("filter", "dnsbl", "enable", "surbl", "uribl", "sem-fresh", "--yes"))
        self.assertEqual(self.points_at_each_node(), [[2, 4]] * 3)
        self.assertEqual(self.notes(), [])
        self.posthorn("reload")
        self.node.stop()
        self.node.start()
        wait_until(lambda: self.lists_in_use() == [3] * 3, "each node to test the lists")

        self.posthorn("filter", "dnsbl", "disable", "all")
        self.assertEqual(self.lists_in_use(), [0] * 3)
        self.assertEqual(self.points_at_each_node(), [[]] * 3)


class PageTest(ConsoleCase):
    def test_lists_are_enabled_with_their_terms_and_show_their_health(self) -> None:
        self.start_site('dns_lists = ["bl.spamcop.net 1", "own.test 1"]\n')
        self.dns.add(f"_dnsbl_.test.{YOUNG}", "A", "127.0.0.2")
        self.dns.add("invalid.multi.uribl.com", "A", "127.0.0.1")
        self.log_in(ALICE)
        self.open_page("filter", "set in the configuration file")
        self.press("Enable all")
        self.see("Free for non-commercial use", "dialog")
        self.assertNotIn("spamcop", self.browser.text("dialog"))
        self.judge_sizes("console-dns-lists-terms")
        self.press("Accept and enable")
        self.see("Passes its test")
        self.see("Refuses queries")
        self.see_no_more("Being tested")
        self.judge_sizes("console-dns-lists")
        self.press("Disable", within="multi.uribl.com")
        self.see_no_more("Refuses queries")
        self.posthorn("filter", "dnsbl", "disable", "spamcop")
        self.assertIn("bl.spamcop.net is still queried", self.warnings)


if __name__ == "__main__":
    run_cluster_tests()
