"""/metrics of a real node, and the alert rules of docs/reference/metrics.md, as Prometheus's promtool reads them."""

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
from fixtures.posthorn_node import PEERS, ROOT, Node, message, wait_until
from fixtures.remote_server import make_certificate
from fixtures.run_tests import run_tests

PROMTOOL = shutil.which("promtool", path=os.pathsep.join([PEERS, os.environ["PATH"]]))
RULES = re.search(r"```yaml\n(.*?)```", pathlib.Path(ROOT, "docs/reference/metrics.md").read_text(), re.DOTALL)[1]
EXPIRY = "posthorn_tls_certificate_expiry_time_seconds"
BACKUP = "posthorn_backup_last_success_time_seconds"
WAITING, HELD = (f'posthorn_queue_oldest_mail_age_seconds{{state="{state}"}}' for state in ("waiting", "held"))
DAY = 86400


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
        return {name: float(value) for name, value in re.findall(r"^(posthorn_.*) (\S+)$", self.page(), re.MULTILINE)}

    def promtool(self, *arguments, stdin=None):
        if PROMTOOL is None:
            self.skipTest("promtool is not in build/peers/bin; run `make peers`")
        run = subprocess.run([PROMTOOL, *arguments], input=stdin, capture_output=True, text=True, cwd=self.folder, check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def test_promtool_finds_nothing_wrong(self):
        self.promtool("check", "metrics", stdin=self.page())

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

    def test_the_alert_rules_are_quiet_for_a_healthy_node_and_each_fires_for_its_cause(self):
        # promtool's clock begins in 1970.
        healthy = self.samples() | {EXPIRY: 60 * DAY, BACKUP: 1, 'up{job="posthorn"}': 1}
        causes = {"PosthornDown": {'up{job="posthorn"}': 0},
                  "PosthornCertificateExpires": {EXPIRY: 10 * DAY},
                  "PosthornMailIsStuck": {WAITING: DAY},
                  "PosthornBackupIsOld": {BACKUP: -2 * DAY},
                  "PosthornVolumeFillsUp": {'posthorn_volume_bytes{kind="live"}': healthy['posthorn_volume_bytes{kind="capacity"}']},
                  "PosthornDiskFails": {"posthorn_scrub_bad_sectors_total": 1},
                  "PosthornNodeIsMissing": {"posthorn_cluster_nodes_silent": 1}}
        self.assertCountEqual(causes, re.findall(r"alert: (\w+)", RULES))
        self.assertLessEqual(set(re.findall(r"posthorn_\w+", RULES)), {name.partition("{")[0] for name in healthy})

        def case(changes, alerts):
            series = [{"series": name, "values": f"{value:.0f}+0x40"} for name, value in (healthy | changes).items()
                      if name.partition("{")[0] in RULES]
            firing = {"expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "35m",
                      "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1} for alert in alerts]}
            return {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}
        cases = [case({}, []), *(case(changes, [alert]) for alert, changes in causes.items())]
        pathlib.Path(self.folder, "rules.yml").write_text(RULES)
        pathlib.Path(self.folder, "cases.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "tests": cases}))
        self.promtool("test", "rules", "cases.yml")


if __name__ == "__main__":
    run_tests()
