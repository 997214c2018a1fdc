"""A standalone node that starts without its data rejects nobody, and says why."""

import imaplib
import json
import os
import pathlib
import re
import shutil
import smtplib
import sys
import time
import unittest
import urllib.error
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import Node, await_log, pretend_long_uptime
from fixtures.run_tests import run_tests

ALICE, BOB, UNKNOWN, FAR = "alice@example.test", "bob@example.test", "nobody@example.test", "carol@far.test"
FIRST_ACCOUNT = f'first_account = {{address = "{ALICE}", password = "a-long-password"}}'


class MissingDataTest(unittest.TestCase):
    def make_node(self, **sections):
        self.node = Node("64MiB", "1MiB", **sections)
        self.addCleanup(self.node.__exit__)
        config = pathlib.Path(self.node.config)
        config.write_text(re.sub(r"\[\[account]]\n.*\n.*\n", "", config.read_text()))
        return self.node

    def lose_data(self):
        os.remove(os.path.join(self.node.folder, "volume.mffs"))
        shutil.rmtree(os.path.join(self.node.folder, "index"))

    def answers(self, *recipients):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "client.test") as client:
            client.ehlo()
            client.mail("you@example.org")
            return [client.rcpt(recipient)[0] for recipient in recipients]

    def readiness(self):
        try:
            page = urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/readyz")
        except urllib.error.HTTPError as error:
            page = error
        with page:
            return f"{page.status} {page.read().decode()}"

    def test_it_defers_until_its_first_account_also_after_a_restart(self):
        node = self.make_node(top='filter.spam_traps = ["trap@example.test"]')
        for starts in (1, 2):
            node.stop()
            node.start()
            self.assertEqual(self.answers("trap@example.test", ALICE, FAR), [250, 451, 451])
            await_log(node, "volume_empty.*found no data", starts)
        with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
            self.assertRaisesRegex(client.error, "UNAVAILABLE", client.login, ALICE, "posthorn")
        self.assertRegex(self.readiness(), "^503 .*found no data")
        status = json.loads(node.run("status", "--json").stdout)
        self.assertEqual(status["health"], "critical")
        self.assertIn("mount its disk", status["summary"])

        node.run("user", "add", ALICE, "--password-stdin", stdin="a-long-password\n")
        self.assertEqual(self.answers(ALICE, UNKNOWN, FAR), [250, 550, 550])
        self.assertEqual(self.readiness(), "200 ready\n")
        node.run("user", "remove", ALICE, "--yes")
        node.stop()
        node.start()
        self.assertEqual(self.answers(ALICE), [550])

    def test_a_backup_right_after_the_first_account_is_of_a_site_with_data(self):
        node = self.make_node()
        node.start()
        node.call("user.add", address=ALICE, password="a-long-password")
        self.assertNotIn("without its data", node.run("backup", os.path.join(node.folder, "backup")).stderr)

    def test_an_account_that_every_new_volume_gets_is_no_proof_of_a_new_site(self):
        node = self.make_node(top=FIRST_ACCOUNT)
        node.start()
        self.assertEqual((self.answers(ALICE, UNKNOWN), self.readiness()), ([250, 451], "200 ready\n"))
        with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
            self.assertEqual(client.login(ALICE, "a-long-password")[0], "OK")
        self.assertIn("found no data", node.run("status").stdout)
        node.run("user", "add", BOB, "--password-stdin", stdin="a-long-password\n")
        self.assertEqual(self.answers(UNKNOWN), [550])
        node.run("user", "remove", BOB, "--yes")
        node.run("backup", os.path.join(node.folder, "backups"))
        node.stop()
        node.run("restore", "--allow-newer-mail", os.path.join(node.folder, "backups"))
        node.start()
        self.assertEqual(self.answers(UNKNOWN), [550])

    def test_its_backup_prunes_nothing_and_is_no_new_site_when_restored(self):
        node = self.make_node()
        backups = os.path.join(node.folder, "backups")
        node.start()
        runs = [node.run("backup", backups, "--keep", "1", "--json") for _ in range(2)]
        self.assertIn("without its data", runs[1].stderr)
        self.assertIn(json.loads(runs[0].stdout)["name"], node.run("restore", backups, "--list").stdout)
        node.stop()
        os.remove(os.path.join(node.folder, "new-volume"))
        node.run("restore", "--allow-newer-mail", backups)
        node.start()
        self.assertEqual(self.answers(ALICE), [451])

    def test_one_restored_account_is_no_proof_that_there_were_no_others(self):
        node = self.make_node()
        backups = os.path.join(node.folder, "backups")
        node.start()
        for address in (ALICE, BOB):
            node.run("user", "add", address, "--password-stdin", stdin="a-long-password\n")
        node.run("backup", backups)
        node.stop()
        self.lose_data()
        node.start()
        node.run("restore", backups, "--account", ALICE)
        partial = json.loads(node.run("backup", backups, "--json").stdout)["name"]
        for is_restored in (False, True):
            if is_restored:
                node.stop()
                self.lose_data()
                os.remove(os.path.join(node.folder, "new-volume"))
                node.run("restore", "--allow-newer-mail", backups, "--run", partial)
                node.start()
            self.assertEqual((self.answers(ALICE, BOB), self.readiness()), ([250, 451], "200 ready\n"))
            with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
                self.assertEqual(client.login(ALICE, "a-long-password")[0], "OK")
            self.assertRegex(node.run("status").stdout, r"(?s)found no data.*five\s+days")
        os.remove(os.path.join(node.folder, "new-volume"))
        self.assertEqual(self.answers(BOB), [550])

    def test_a_node_with_cluster_listen_defers_for_the_accounts_that_a_restore_has_lost(self):
        node = self.make_node()
        node.start()
        node.run("user", "add", ALICE, "--password-stdin", stdin="a-long-password\n")
        node.stop()
        config, mark = pathlib.Path(node.config), pathlib.Path(node.folder, "new-volume")
        config.write_text('cluster.listen = ["127.0.0.1:0"]\n' + config.read_text())
        mark.write_text("Single accounts were restored. Others may be missing.\n")
        node.start()
        self.assertEqual(self.answers(ALICE, BOB), [250, 451])
        backups = os.path.join(node.folder, "backups")
        node.run("backup", backups)
        node.stop()
        node.run("restore", "--allow-newer-mail", backups)
        node.start()
        self.assertEqual(self.answers(ALICE, BOB), [250, 451])
        mark.unlink()
        self.assertEqual(self.answers(BOB), [550])

    def test_restores_in_quick_succession_keep_every_replaced_volume(self):
        node = self.make_node(top=FIRST_ACCOUNT)
        backups = os.path.join(node.folder, "backups")
        node.start()
        node.run("backup", backups)
        node.stop()
        # Whenever the restore runs, an earlier one seems to have run in the same second.
        for ahead in range(120):
            pathlib.Path(node.folder, time.strftime("volume.mffs.before-%Y-%m-%dT%H%M%SZ", time.gmtime(time.time() + ahead))).touch()
        kept = [json.loads(node.run("restore", "--allow-newer-mail", backups, "--json").stdout)["kept"] for _ in range(2)]
        self.assertNotEqual(*kept)
        self.assertTrue(all(os.path.getsize(path) > 0 for path in kept))

    def test_a_gateway_relays_without_accounts(self):
        node = self.make_node(mail='relay_domains = ["far.test"]')
        node.start()
        self.assertEqual((self.answers(FAR, UNKNOWN), self.readiness()), ([250, 451], "200 ready\n"))
        node.stop()
        node.change_config('domains = ["example.test"]\npostmaster = "alice@example.test"', "domains = []")
        node.start()
        # Its domains may have been in the site table.
        self.assertEqual((self.answers(FAR, "you@elsewhere.test"), self.readiness()), ([250, 451], "200 ready\n"))
        os.remove(os.path.join(node.folder, "new-volume"))
        self.assertEqual(self.answers(FAR, "you@elsewhere.test"), [250, 550])

    def test_accounts_that_mail_creates_are_no_proof_of_a_new_site(self):
        node = self.make_node(mail='auto_create_accounts = ["example.test"]')
        backups = os.path.join(node.folder, "backups")
        node.start()
        node.run("domain", "add", "other.test")
        node.run("alias", "add", "sales@other.test", ALICE)
        self.assertEqual(self.answers(ALICE, "sales@other.test"), [250, 250])
        os.remove(os.path.join(node.folder, "new-volume"))
        good = json.loads(node.run("backup", backups, "--json").stdout)["name"]
        node.stop()
        self.lose_data()
        node.start()
        self.assertEqual(self.answers(ALICE, BOB, "carol@example.test", "sales@other.test"), [250, 250, 250, 451])
        self.assertEqual(self.readiness(), "200 ready\n")
        self.assertRegex(node.run("status").stdout, r"(?s)found no data.*new-volume")
        self.assertIn("started without its data", node.run("restore", backups, "--account", ALICE, check=False).stderr)
        node.run("backup", backups)
        node.stop()
        self.assertRegex(node.run("restore", "--allow-newer-mail", backups, check=False).stderr, f"{good}.*started without its data.*--run")
        self.assertIn("mffs rescue", node.run("restore", "--allow-newer-mail", backups, "--run", good).stdout)
        node.start()
        self.assertEqual(self.answers("sales@other.test", "nobody@other.test"), [250, 550])
        node.run("backup", backups, "--keep", "1")
        node.stop()
        self.assertEqual(node.run("restore", "--allow-newer-mail", backups).stderr, "")

    def test_a_site_that_serves_counts_as_new_after_five_days(self):
        node = self.make_node(top=FIRST_ACCOUNT)
        node.start()
        for days, answer in ((4, 451), (6, 550)):
            node.stop()
            pretend_long_uptime(node)
            os.utime(os.path.join(node.folder, "new-volume"), (time.time() - days * 86400,) * 2)
            node.start()
            self.assertEqual(self.answers(UNKNOWN), [answer], days)

    def test_a_volume_that_must_exist_is_not_created(self):
        node = self.make_node(top=FIRST_ACCOUNT, volume="must_exist = true")
        refused = node.run("serve", check=False)
        self.assertEqual(refused.returncode, 1)
        self.assertIn("volume.must_exist", refused.stderr)
        for old, new in (("true", "false"), ("false", "true")):
            node.change_config(f"must_exist = {old}", f"must_exist = {new}")
            node.start()
            self.assertEqual(self.answers(ALICE), [250])
            node.stop()


if __name__ == "__main__":
    run_tests()
