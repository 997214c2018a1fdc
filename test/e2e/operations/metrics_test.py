"""/metrics of a real node, and the alert rules and dashboard of packaging/monitoring, as Prometheus's promtool reads them."""

import json
import os
import pathlib
import re
import shutil
import smtplib
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.monitoring import ALERTS, DASHBOARD, RULES_FILE, TARGETS, samples_of, unknown_names, unknown_names_in
from fixtures.posthorn_node import PEERS, ROOT, Node, message, wait_until
from fixtures.remote_server import make_certificate
from fixtures.run_tests import run_tests

PROMTOOL = shutil.which("promtool", path=os.pathsep.join([PEERS, os.environ["PATH"]]))
EXPIRY = "posthorn_tls_certificate_expiry_time_seconds"
BACKUP = "posthorn_backup_last_success_time_seconds"
FINDING = 'posthorn_findings{{code="{}",severity="{}"}}'.format
WAITING, HELD = (f'posthorn_queue_oldest_mail_age_seconds{{state="{state}"}}' for state in ("waiting", "held"))
HOUR, DAY = 3600, 86400
UP = "up"
SCRUB = "posthorn_scrub_last_pass_time_seconds"
LIVE, CAPACITY = (f'posthorn_volume_bytes{{kind="{kind}"}}' for kind in ("live", "capacity"))
BOUNCED, DELIVERED = 'posthorn_notices_total{action="failed"}', 'posthorn_deliveries_total{to="next_hop",outcome="delivered"}'
DNS_FAILED, DNS_ANSWERED = (f'posthorn_dns_questions_total{{result="{result}"}}' for result in ("failed", "answered"))
DANE_FAILED, DANE_VERIFIED = (f'posthorn_next_hop_tls_policies_total{{policy="dane",result="{r}"}}' for r in ("failed", "verified"))
MEMORY, MEMORY_MAX = "posthorn_process_resident_memory_bytes", "posthorn_process_memory_limit_bytes"
FDS, FDS_MAX = "posthorn_process_open_fds", "posthorn_process_max_fds"
UNDER_REPLICATED, NODES = "posthorn_cluster_partitions_under_replicated", "posthorn_cluster_nodes"

# promtool's clock begins in 1970. A series has a sample every five minutes, and is a number or in promtool's notation.
STEPS = 18
NOW = STEPS * 300
RISING = f"0+1x{STEPS}"
BRIEFLY = f"0+0x{STEPS - 1} 1"
LONG_AGO = f"0 1+0x{STEPS - 1}"


def per_hour(count):
    return f"0+{count / 12}x{STEPS}"


def commits(fast, slow):
    """So many an hour take less than a second, and more."""
    counts = {"1": fast, "5": fast + slow, "+Inf": fast + slow}
    return {f'posthorn_smtp_commit_seconds_bucket{{le="{limit}"}}': per_hour(count) for limit, count in counts.items()}


def lasting(series):
    """The cases of an alert for a gauge that stays above 0."""
    return [{series: 1}], [{series: BRIEFLY}]


# For each alert, the differences from a healthy node that make it fire, and similar ones that make no alert fire.
CASES = {
    "PosthornDown": ([{UP: 0}], [{UP: f"1+0x{STEPS - 1} 0"}]),
    "PosthornCriticalFinding": lasting(FINDING("volume_full", "critical")),
    "PosthornFinding": ([{FINDING("backup_failed", "warning"): 1}],
                        [{FINDING("backup_failed", "warning"): BRIEFLY}, {FINDING("backup_pending", "note"): 1}]),
    "PosthornCommitsAreSlow": ([commits(fast=40, slow=60)], [commits(fast=60, slow=40)]),
    "PosthornCertificateExpires": ([{EXPIRY: NOW + 13 * DAY}], [{EXPIRY: NOW + 15 * DAY}]),
    "PosthornVolumeFillsUp": ([{LIVE: 81, CAPACITY: 100}], [{LIVE: 79, CAPACITY: 100}]),
    "PosthornMemoryIsShort": ([{MEMORY: 81, MEMORY_MAX: 100}], [{MEMORY: 79, MEMORY_MAX: 100}]),
    "PosthornDescriptorsAreShort": ([{FDS: 81, FDS_MAX: 100}], [{FDS: 79, FDS_MAX: 100}]),
    "PosthornPartitionsLackReplicas": ([{UNDER_REPLICATED: 1, NODES: 3}],
                                       [{UNDER_REPLICATED: 1, NODES: 2}, {UNDER_REPLICATED: BRIEFLY, NODES: 3}]),
    "PosthornDiskFails": ([{"posthorn_volume_read_only": 1}, {"posthorn_volume_corrupt_blocks_total": 1},
                           {"posthorn_scrub_bad_sectors_total": 1}, {"posthorn_log_damaged_entries": 1},
                           {"posthorn_log_mails_mended_total": 1}], [{"posthorn_scrub_read_bytes_total": RISING}]),
    "PosthornCannotStoreMail": ([{'posthorn_store_refusals_total{protocol="imap",reason="failed"}': RISING}],
                                [{'posthorn_store_refusals_total{protocol="imap",reason="failed"}': BRIEFLY},
                                 {'posthorn_store_refusals_total{protocol="imap",reason="over_quota"}': RISING}]),
    "PosthornScrubIsOld": ([{SCRUB: NOW - 22 * DAY}], [{SCRUB: NOW - 20 * DAY}]),
    "PosthornMailIsStuck": ([{WAITING: 5 * HOUR}], [{WAITING: 3 * HOUR, HELD: DAY}]),
    "PosthornMailBounces": ([{BOUNCED: per_hour(30), DELIVERED: per_hour(100)}],
                            [{BOUNCED: per_hour(30), DELIVERED: per_hour(200)}, {BOUNCED: per_hour(5)}]),
    "PosthornDnsFails": ([{DNS_FAILED: per_hour(60), DNS_ANSWERED: per_hour(40)}],
                         [{DNS_FAILED: per_hour(40), DNS_ANSWERED: per_hour(60)}]),
    "PosthornTlsPoliciesFail": ([{DANE_FAILED: per_hour(30), DANE_VERIFIED: per_hour(20)}],
                                [{DANE_FAILED: per_hour(30), DANE_VERIFIED: per_hour(40)}, {DANE_FAILED: per_hour(5)}]),
    "PosthornAccountIsCompromised": ([{"posthorn_filter_stopped_accounts_total": BRIEFLY}],
                                     [{"posthorn_filter_stopped_accounts_total": LONG_AGO}]),
    "PosthornLoginsFail": ([{'posthorn_logins_total{protocol="imap",result="wrong"}': per_hour(1200)}],
                           [{'posthorn_logins_total{protocol="imap",result="wrong"}': per_hour(800),
                             'posthorn_logins_total{protocol="imap",result="ok"}': per_hour(5000)}]),
    "PosthornExternalFilterFails": ([{'posthorn_filter_others_total{filter="clamd",outcome="silent"}': BRIEFLY}],
                                    [{'posthorn_filter_others_total{filter="clamd",outcome="answered"}': RISING}]),
    "PosthornNodeIsMissing": lasting("posthorn_cluster_nodes_silent"),
    "PosthornLeadersKeepChanging": ([{"posthorn_cluster_elections_total": RISING}], [{"posthorn_cluster_elections_total": BRIEFLY}]),
}


def input_series(instance, samples):
    """The samples as promtool takes them, with the labels that a scrape adds."""
    series = []
    for name, value in samples.items():
        metric, _, labels = name.rstrip("}").partition("{")
        series.append({"series": f'{metric}{{job="posthorn",instance="{instance}",{labels}}}',
                       "values": value if isinstance(value, str) else f"{value:.0f}+0x{STEPS}"})
    return series


class MetricsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory(dir=os.path.join(ROOT, "build/e2e")))
        make_certificate(cls.folder, "mx.example.test")
        tls = f'[tls]\ncertificate = "{cls.folder}/cert.pem"\nkey = "{cls.folder}/key.pem"'
        cls.node = cls.enterClassContext(Node(deliver="workers = 0", smtp=f'path = "queue"\n{tls}'))

    def page(self):
        request = urllib.request.Request(f"http://127.0.0.1:{self.node.ports['http']}/metrics", headers={"Accept": "text/plain"})
        with urllib.request.urlopen(request, timeout=30) as answer:
            return answer.read().decode()

    def samples(self):
        return samples_of(self.page())

    def promtool(self, *arguments, stdin=None):
        if PROMTOOL is None:
            self.skipTest("promtool is not in build/peers/bin; run `make peers`")
        run = subprocess.run([PROMTOOL, *arguments], input=stdin, capture_output=True, text=True, cwd=self.folder, check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def test_promtool_finds_nothing_wrong(self):
        self.promtool("check", "metrics", stdin=self.page())

    def test_memory_and_descriptors_are_those_that_the_kernel_counts(self):
        process = pathlib.Path(f"/proc/{self.node.pid}")
        samples = self.samples()
        resident = 1024 * int(re.search(r"VmRSS:\s+(\d+)", (process / "status").read_text())[1])
        self.assertAlmostEqual(samples[MEMORY], resident, delta=resident / 4)
        self.assertTrue(resident < samples[MEMORY_MAX] <= os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"), samples[MEMORY_MAX])
        self.assertAlmostEqual(samples[FDS], len(os.listdir(process / "fd")), delta=5)
        self.assertEqual(samples[FDS_MAX], int(re.search(r"open files +(\d+)", (process / "limits").read_text())[1]))

    def test_the_expiry_is_that_of_the_certificate_in_use(self):
        def of_file():
            text = subprocess.check_output(["openssl", "x509", "-in", f"{self.folder}/cert.pem", "-noout", "-enddate"], text=True)
            return ssl.cert_time_to_seconds(text.strip().partition("=")[2])
        old = of_file()
        subprocess.run(["openssl", "req", "-x509", "-key", "key.pem", "-out", "cert.pem", "-days", "77", "-subj", "/CN=mx.example.test"],
                       cwd=self.folder, check=True)
        self.assertNotEqual(of_file(), old)
        self.assertEqual(self.samples()[EXPIRY], old)
        self.node.run("reload")
        self.assertEqual(self.samples()[EXPIRY], of_file())

    def test_the_oldest_mail_ages_until_it_is_gone(self):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("you@example.org", "alice@example.test", message("waits"))
        wait_until(lambda: self.samples()[WAITING] >= 1, "an age")
        self.node.run("queue", "hold", "--all")
        self.assertEqual(self.samples()[WAITING], 0)
        self.assertGreaterEqual(self.samples()[HELD], 1)
        self.node.run("queue", "remove", "--all", "--yes")
        self.assertEqual(self.samples()[HELD], 0)

    def test_a_backup_counts_if_it_is_complete_also_after_a_restart(self):
        backups = f"{self.folder}/backups"
        self.assertEqual(self.node.run("backup", f"{self.folder}/cert.pem/no", check=False).returncode, 1)
        self.assertEqual(self.samples()[BACKUP], 0)
        began = int(time.time())
        self.assertEqual(self.node.run("backup", backups, "--quiet").stderr, "")
        first = self.samples()[BACKUP]
        self.assertTrue(began <= first <= time.time(), first)
        self.node.stop()
        self.node.start()
        self.assertAlmostEqual(self.samples()[BACKUP], first, delta=10)

    def evaluate(self, series, expected):
        """Runs the rules over the series. Then each query must return 1 for exactly the label sets given for it."""
        queries = [{"expr": query, "eval_time": f"{NOW}s", "exp_samples": [{"labels": labels, "value": 1} for labels in results]}
                   for query, results in expected.items()]
        test = {"interval": "5m", "input_series": series, "promql_expr_test": queries}
        cases = {"rule_files": [str(RULES_FILE)], "evaluation_interval": "5m", "tests": [test]}
        pathlib.Path(self.folder, "cases.yml").write_text(json.dumps(cases))
        self.promtool("test", "rules", "cases.yml")

    def test_rules_and_panels_name_only_what_the_node_has(self):
        page = self.page()
        self.assertEqual(unknown_names(page), [])
        wrong = 'sum by (port) (posthorn_sessions{protocol=~"imap|nntp", user!="x"}) + posthorn_queue {{ $labels.state }}'
        self.assertEqual(unknown_names_in(wrong, page),
                         ['posthorn_sessions{protocol="nntp"}', 'posthorn_sessions{user="x"}', "posthorn_queue", "port", "state"])

    def test_each_alert_says_what_to_do_and_names_a_section_of_the_guide(self):
        self.assertEqual(len(ALERTS), RULES_FILE.read_text().count("alert:"))
        for alert, rule in ALERTS.items():
            with self.subTest(alert):
                self.assertRegex(rule, r"severity: (critical|warning)\}\n +annotations:\n +summary: .+\n +description: .+")
                page, heading = re.search(r'guide: (\S+), "(.+)"', rule).groups()
                self.assertIn(f"# {heading}\n", pathlib.Path(ROOT, "docs/guide", page).read_text())
        self.promtool("check", "rules", "--lint-fatal", RULES_FILE)

    def test_the_alert_rules_are_quiet_for_a_healthy_node_and_each_fires_for_its_cause(self):
        self.assertCountEqual(CASES, ALERTS)
        healthy = {name: 0 if name.startswith("posthorn_findings") else value for name, value in self.samples().items()}
        healthy |= {EXPIRY: 60 * DAY, UP: 1}
        # Each case is an instance. To save time, it has only the metrics of its own alert.
        series, firing = input_series("healthy", healthy), []
        for alert, (causes, harmless) in CASES.items():
            self.assertTrue(causes and harmless, alert)
            words = set(re.findall(r"\w+", ALERTS[alert]))
            read = {name: value for name, value in healthy.items() if name.partition("{")[0] in words}
            for number, changes in enumerate(causes + harmless):
                samples = read | changes
                self.assertLessEqual(set(samples), set(healthy))
                series += input_series(f"{alert}-{number}", samples)
            firing += [f'{{alertname="{alert}",instance="{alert}-{number}"}}' for number in range(len(causes))]
        self.evaluate(series, {'count by (alertname, instance) (ALERTS{alertstate="firing"})': firing})

    def test_each_query_of_the_dashboard_has_a_result_for_the_selected_instance_only(self):
        self.assertEqual([variable["name"] for variable in DASHBOARD["templating"]["list"]], ["datasource", "instance"])
        self.assertEqual({panel["datasource"]["uid"] for panel in DASHBOARD["panels"] if "targets" in panel}, {"${datasource}"})
        expected = {}
        for target in TARGETS:
            query = target["expr"].replace("$__rate_interval", "20m")
            expected[f"absent(count({query.replace('$instance', '(mx1|mx2)')}))"] = []
            expected[f"absent(count({query.replace('$instance', 'mx2')}))"] = ["{}"]
        self.evaluate(input_series("mx1", dict.fromkeys([UP, *self.samples()], RISING)), expected)


if __name__ == "__main__":
    run_tests()
