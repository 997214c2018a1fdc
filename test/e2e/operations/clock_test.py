"""A wrong clock deletes and bounces nothing and is reported, while what is really old still expires."""

import os
import pathlib
import re
import smtplib
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import FAKETIME, POSTHORN, await_log, preload_faketime, pretend_long_uptime, wait_until, with_clock
from fixtures.remote_server import RemoteServer

# tools/ is on the path by posthorn_node.
from cluster_nodes import form, settle

DAY = 86400


def set_clock(node, days_off):
    """Takes effect at once if the node was started after an earlier call."""
    path = os.path.join(node.folder, "faketime")
    pathlib.Path(path + ".new").write_text(f"{days_off:+}d")
    os.replace(path + ".new", path)
    node.program = ["env", preload_faketime(), f"FAKETIME_TIMESTAMP_FILE={path}", "FAKETIME_NO_CACHE=1", "DONT_FAKE_MONOTONIC=1",
                    POSTHORN]


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class ClockTest(ClusterCase):
    def setUp(self):
        super().setUp()
        remote = self.enterContext(RemoteServer("tempfail"))
        self.keys = {"mail": 'relay_domains = ["far.test"]',
                     "more": f'[undelete]\nkeep_days = 14\n[queue]\nretry_min = 1\nretry_max = 1\n'
                             f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{remote.port}"]'}
        # The end of this mail shows that an expiry has run.
        self.node = self.make_node(1, program=with_clock("-100d"), **self.keys)
        self.receive_and_delete(self.node, "mail-old")
        self.node.stop()
        pretend_long_uptime(self.node)
        self.restart(self.node, 0)

    @staticmethod
    def restart(node, days_off):
        node.stop()
        set_clock(node, days_off)
        node.start()

    def receive_and_delete(self, node, subject):
        self.send(node, ALICE, subject)
        wait_until(lambda: subject in self.subjects(node), "the delivery")
        with MailboxUser(node, ALICE) as alice:
            alice.expunge("INBOX", subject)

    def add_mail(self, node):
        self.receive_and_delete(node, "mail-new")
        self.send(node, "who@far.test", "deferred")

    def assert_still_retried(self, node):
        await_log(node, "status=deferred", node.log().count("status=deferred") + 2)
        self.assertNotIn("status=expired", node.log())

    def assert_only_old_mail_expires(self, node):
        def deleted():
            return re.findall(r"mail-\w+", node.run("undelete", "list", ALICE).stdout)
        keep_days = ["keep_days = 14", "keep_days = 15"]

        def has_expired():
            """A changed key starts an expiry, but only in the partitions that the node leads by then."""
            self.edit(node, *keep_days)
            keep_days.reverse()
            node.run("reload")
            return "mail-old" not in deleted()
        wait_until(has_expired, "the expiry", PATIENCE)
        self.assertEqual(deleted(), ["mail-new"])
        self.assert_still_retried(node)
        self.assertIn(ALICE, node.run("trace", "--subject", "mail-new").stdout)

    def warning(self):
        return "".join(row["warning"] for row in self.node.call("status")["warnings"] if row["key"] == "clock")

    def assert_reported(self, days, text):
        await_log(self.node, "clock_jumped")
        self.assertIn(text, self.warning())
        self.assertEqual(round(self.metric(self.node, "posthorn_clock_jump_seconds") / DAY), days)

    def test_starts_with_a_clock_that_is_ahead_do_not_add_up(self):
        self.add_mail(self.node)
        self.assertEqual(self.warning(), "")
        for days in (400, 800, 1200):
            self.restart(self.node, days)
            self.node.kill()
        self.node.start()
        self.assert_only_old_mail_expires(self.node)
        self.node.run("hold", "add", ALICE, "--reason", "Case 17")
        self.assertIn("mail-new", self.node.run("undelete", "list", ALICE).stdout)
        self.assert_reported(400, "or the node was stopped")
        set_clock(self.node, 0)
        self.assert_still_retried(self.node)
        self.assert_reported(-1200, "jumped back")

    def test_a_clock_in_the_past_is_corrected_while_the_node_runs(self):
        set_clock(self.node, -50)
        self.add_mail(self.node)
        set_clock(self.node, 0)
        self.assert_still_retried(self.node)
        self.restart(self.node, 0)
        self.assert_only_old_mail_expires(self.node)
        self.assert_reported(50, "jumped ahead")

    def test_an_erasure_takes_the_history_from_before_the_clock_went_back(self):
        self.receive_and_delete(self.node, "mail-private")
        set_clock(self.node, -3)
        await_log(self.node, "clock_jumped")
        self.node.run("user", "erase", ALICE, "--yes")
        self.assertFalse(b"mail-private" in pathlib.Path(self.node.folder, "volume.mffs").read_bytes())

    def test_a_node_that_cannot_check_its_clock_does_not_believe_it(self):
        self.add_mail(self.node)
        with smtplib.SMTP(self.node.ip, self.node.ports["submission"], "client.test", PATIENCE) as client:
            client.login(ALICE, "posthorn")
            client.sendmail(ALICE, "who@far.test", "Subject: own\r\n\r\n")
        self.node.stop()
        self.edit(self.node, "[queue]", f"[queue]\ndelay_notice_after = {3 * DAY}")
        pathlib.Path(self.node.folder, "clock-history").write_bytes(b"")
        self.restart(self.node, 400)
        self.assert_still_retried(self.node)
        await_log(self.node, "clock_file_failed")
        own_attempt = f"from={ALICE} to=who@far.test relay="
        await_log(self.node, own_attempt, self.node.log().count(own_attempt) + 2)
        self.assertNotIn("Your mail is delayed", self.subjects(self.node))

    def hand_over_to_new_node(self, days_off):
        heir = self.make_node(2, **self.keys)
        heir.stop()
        pretend_long_uptime(heir, days_off)
        self.restart(heir, days_off)
        nodes = [self.node, heir]
        form(nodes)
        heir.ask("drain", "1")
        wait_until(lambda: settle(nodes) is heir, "the handover", PATIENCE)
        return heir

    def test_a_node_learns_of_a_clock_that_was_corrected_before_it_came(self):
        set_clock(self.node, -50)
        self.add_mail(self.node)
        set_clock(self.node, 0)
        self.assert_only_old_mail_expires(self.hand_over_to_new_node(0))

    def test_a_node_whose_clock_was_always_ahead_joins_and_becomes_coordinator(self):
        self.add_mail(self.node)
        ahead = self.hand_over_to_new_node(400)
        self.assert_only_old_mail_expires(ahead)
        for node in (self.node, ahead):
            self.assertEqual(round(self.metric(node, "posthorn_cluster_clock_skew_seconds") / DAY), 400)


if __name__ == "__main__":
    run_cluster_tests()
