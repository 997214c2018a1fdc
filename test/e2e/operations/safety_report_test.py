#!/usr/bin/env python3
"""The report on safety: its own steps empty it, a role sees only its part, and each node gives the same report."""

import json
import os
import shlex
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.target_servers import SftpServer, needs_sshd
from console.console_case import ConsoleCase, SiteCase
from console.report_mails import dmarc_mail
from fixtures.api_client import ApiClient, client_with_role
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.filter_servers import Clamd, has
from fixtures.organisation import ALICE, Json
from fixtures.posthorn_node import wait_until

from cluster_nodes import PASSWORD

DOMAIN, ADDRESS = "example.test", "192.0.2.1"


def items_of(report: Json) -> set[tuple[str, str]]:
    return {(item["code"], item["subject"]) for item in report["open"]}


class ReportCase(SiteCase):
    def report(self, *options: str) -> Json:
        done = self.node.run("safety", "--json", *options, check=False)
        self.assertTrue(done.stdout, done.stderr)
        report: Json = json.loads(done.stdout)
        self.assertEqual(done.returncode, 1 if report["open"] else 0)
        return report

    def codes(self, *options: str) -> set[str]:
        return {code for code, _ in items_of(self.report(*options))}

    def publish(self, record: Json) -> None:
        if record["name"].startswith("_dmarc."):
            self.dns.remove(record["name"])
        value = record["value"]
        self.dns.add(record["name"], record["type"], (int(value.split()[0]), value.split()[1]) if record["type"] == "MX" else value)


class StepsTest(ReportCase):
    def add_second_factor(self, address: str) -> None:
        user = ApiClient(self, ApiClient(self).call("POST", "/login", {"address": address, "password": PASSWORD})["token"])
        secret = user.call("POST", f"/accounts/{address}/second-factor/totp", {"current_password": PASSWORD})["secret"]
        user.call("PUT", f"/accounts/{address}/second-factor/totp", {"code": totp(secret)})

    def take_step(self, item: Json, own_words: dict[str, list[str]]) -> None:
        """`own_words` replaces the words of commands that differ from site to site."""
        if "record" in item:
            self.publish(item["record"])
        elif item["code"] == "dns_record_missing":
            self.assertIn("this machine's public address", item["step"])
            self.dns.add(item["subject"], "A", ADDRESS)
        elif item["code"] == "no_second_factor":
            self.assertIn("https://mail.example.test/console/#/security", item["step"])
            self.add_second_factor(item["subject"])
        for command in item["commands"]:
            if command == "apt install clamav-daemon":
                continue
            program, *words = (own for word in shlex.split(command) for own in own_words.get(word, [word]))
            self.assertEqual(program, "posthorn")
            done = self.node.run(*words, check=False)
            # The schedule begins with a backup and a drill of its own.
            self.assertTrue(done.returncode == 0 or "is running" in done.stderr, f"{command}: {done.stdout}{done.stderr}")

    @needs_sshd
    @unittest.skipUnless(has("clamd"), "clamd is missing: run `make peers`")
    def test_the_printed_steps_empty_the_report(self) -> None:
        sftp, clamd = self.enterContext(SftpServer()), self.enterContext(Clamd())
        self.start_site()
        self.posthorn("setup", "--set", "filter.enabled=false")
        own_words = {"TARGET": [sftp.target("site"), *(option.replace("--", "--backup-", 1) for option in sftp.options())],
                     "/run/clamav/clamd.ctl": [clamd.address], "all": ["all", "--yes"]}
        seen = set()

        def is_empty() -> bool:
            items = self.report()["open"]
            for item in items:
                seen.add(item["code"])
                self.take_step(item, own_words)
            return not items

        wait_until(is_empty, "an empty report", 90)
        # The new schedule's own drill may pass before the second report, so FactsTest checks no_drill.
        self.assertLessEqual({"dns_record_missing", "no_dkim_key", "no_second_factor", "no_offsite_backup", "no_virus_scanner",
                              "filter_off", "no_dns_lists", "dmarc_none_few_reports"}, seen)
        self.assertEqual(self.posthorn("safety"), "Nothing is open.\n")


class FactsTest(ReportCase):
    def setUp(self) -> None:
        super().setUp()
        self.start_site(f'[backup]\ntarget = "{self.folder}/backups"\n')

    def test_a_backup_and_a_drill_count_but_a_local_folder_is_not_off_site(self) -> None:
        of_backups = {"no_offsite_backup", "no_current_backup", "no_drill"}
        self.assertEqual(self.codes() & of_backups, of_backups)
        for item in self.report()["open"]:
            if item["code"] in ("no_current_backup", "no_drill"):
                self.posthorn(*shlex.split(item["commands"][0])[1:])
        self.assertEqual(self.codes() & of_backups, {"no_offsite_backup"})

    def test_a_failing_dns_is_not_a_missing_record(self) -> None:
        self.assertIn('\n    example.test. TXT "v=spf1 mx -all"\n', self.node.run("safety", check=False).stdout)
        self.dns.fail("*")
        self.assertEqual({item for item in items_of(self.report()) if item[0].startswith("dns_")},
                         {("dns_unanswered", DOMAIN), ("dns_unanswered", "node1.example.test")})

    def test_received_reports_decide_on_a_stricter_dmarc_policy(self) -> None:
        self.dns.add("node1.example.test", "A", ADDRESS)
        self.posthorn("dkim", "add", DOMAIN)
        for item in self.report("--domain", DOMAIN)["open"]:
            if "record" in item:
                self.publish(item["record"])

        def await_code(code: str) -> None:
            wait_until(lambda: self.codes("--domain", DOMAIN) == {"no_second_factor", code}, code)

        await_code("dmarc_none_few_reports")
        for day in range(1, 8):
            self.send(dmarc_mail(DOMAIN, f"day{day}", [(ADDRESS, 10, DOMAIN), ("203.0.113.9", 1, "")], days_ago=day))
        await_code("dmarc_none_ready")
        self.send(dmarc_mail(DOMAIN, "news", [("198.51.100.1", 5, "news.test")]))
        await_code("dmarc_none_senders_fail")

    def test_a_domains_administrator_sees_only_what_the_role_manages(self) -> None:
        roles = {"ann@a.test": ("domain-admin", "--domain", "a.test"), "boss@a.test": ("admin",),
                 "gone@a.test": ("helpdesk", "--domain", "a.test"), "otto@b.test": ("domain-admin", "--domain", "b.test")}
        for domain in ("a.test", "b.test"):
            self.posthorn("domain", "add", domain)
        self.add(*roles)
        for address, role in roles.items():
            self.posthorn("role", "set", address, *role)
        self.posthorn("user", "lock", "gone@a.test")
        self.assertEqual({subject for code, subject in items_of(self.report()) if code == "no_second_factor"},
                         {ALICE, "ann@a.test", "boss@a.test", "otto@b.test"})
        report = client_with_role(self, "domain-admin", "--domain", "a.test").call("GET", "/safety", {"viewer": "admin"})
        self.assertEqual({subject for _, subject in items_of(report)}, {"a.test", "ann@a.test"})


class ClusterTest(ReportCase):
    node_count = 3

    def test_each_node_reports_on_all_nodes(self) -> None:
        self.start_site()
        self.edit(self.node, "[filter]\n", f'[filter]\nclamd = "{self.folder}/clamd.sock"\n')
        self.posthorn("reload")
        report = self.report()
        self.assertEqual([node.call("safety.show") for node in self.nodes], [report] * 3)
        self.assertEqual({subject for code, subject in items_of(report) if code == "no_virus_scanner"},
                         {f"node{node.number}.example.test" for node in self.without(self.nodes, self.node)})
        self.node.stop()
        silent = ("node_unanswered", f"node {self.node.number}")
        self.node = self.without(self.nodes, self.node)[0]
        wait_until(lambda: f'"{silent[1]}"' in self.node.run("safety", "--json", check=False).stdout, "the silent node", 60)
        self.assertIn(silent, items_of(self.report()))


class PageTest(ConsoleCase):
    def test_the_page_shows_each_step_until_it_is_taken(self) -> None:
        self.start_site()
        self.log_in(ALICE)
        self.go("Safety report")
        for text in ("v=spf1 mx -all", "No second factor", "posthorn filter dnsbl enable all"):
            self.see(text, "main")
        self.judge_sizes("console-safety-report")
        self.posthorn("filter", "dnsbl", "enable", "all", "--yes")
        self.press("Check again")
        self.see_no_more("No DNS lists")


if __name__ == "__main__":
    run_cluster_tests()
