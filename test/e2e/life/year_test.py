"""A site lives through a year, a day at a time. Whatever is due by the calendar happens on its day, and not before."""

import contextlib
import datetime
import http.client
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.schedule_test import PATIENCE, ScheduleCase
from fixtures.cluster_case import run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import message, wait_until
from life.moved_clock import MovedClock

DAYS = 365
LIST = "board@example.test"
KEYS = """
time_zone = "UTC"
dns.servers = ["{dns}"]
retention.trash_days = 30
audit.keep_days = 200
filter.digest = "07:00"
filter.rules = "{rules}"
filter.held_days = 60
"""


class YearTest(ScheduleCase):
    def setUp(self):
        super().setUp()
        self.clock = MovedClock(self.folder)
        self.dns = self.enterContext(DnsServer())
        self.start()
        rules = self.file("rules", "spam 100 Subject: ^spam\n")
        self.edit(self.node, 'filter.digest = "off"', KEYS.format(dns=self.dns.server, rules=rules))
        self.restart(self.clock.program)
        self.node.program = self.clock.program
        self.day = 0
        self.await_rest()
        # Each day is then seen at noon of a Monday, a Tuesday and so on.
        now = self.clock.now()
        self.advance(days=7 - now.weekday(), hours=12 - now.hour, minutes=-now.minute)

    def advance(self, **duration):
        """Until the node has seen the new time, it may drop any connection as idle. So this waits until it drops one."""
        with contextlib.closing(http.client.HTTPConnection(self.node.ip, self.node.ports["http"], timeout=PATIENCE)) as idle:
            with contextlib.suppress(ConnectionError):
                idle.request("GET", "/metrics")
                idle.getresponse().read()
            self.clock.advance(**duration)
            if idle.sock:
                self.assertEqual(idle.sock.recv(1), b"")
        self.await_rest()

    def await_rest(self):
        def is_at_rest():
            try:
                return self.metric(self.node, "posthorn_jobs_running") == 0 and "job" not in self.state()
            except ConnectionError:  # See advance().
                return False
        wait_until(is_at_rest, f"the jobs of day {self.day}", PATIENCE)

    def live_until(self, day):
        while self.day < day - 1:
            self.day += 1
            self.clock.advance(days=1)
            self.await_rest()
        if self.day < day:
            self.day = day
            self.advance(days=1)

    def expect_end(self, day, exists):
        """It is there on the eve of that day, and gone on the next."""
        self.live_until(day - 1)
        self.assertTrue(exists(), f"{exists.__name__} on day {self.day}")
        self.live_until(day + 1)
        wait_until(lambda: not exists(), f"the end of {exists.__name__} on day {self.day}")

    def count_mails(self, account, words):
        return sum(words in subject for subject in self.subjects_of(account))

    def codes(self):
        return {finding["code"] for finding in self.node.call("status")["findings"]}

    def key_states(self):
        return [key["state"] for key in self.node.call("dkim.list", domain="example.test")["keys"]]

    def publish(self, key):
        self.dns.add(key["record_name"], "TXT", key["record"])

    def removed_account(self):
        return self.node.call("user.removed")["accounts"]

    def mail_in_trash(self):
        return self.subjects_of(BOB, "Trash")

    def mail_for_undelete(self):
        return self.node.call("undelete.list", address=BOB)["items"]

    def quarantined_mail(self):
        return self.node.call("quarantine.list")["mails"]

    def trace(self):
        return self.node.call("trace.find", subject="kept")["mails"]

    def audit_entry(self):
        return self.node.call("audit.list", text="script")["entries"]

    def begin_the_year(self):
        self.add(CAROL)
        self.node.call("user.remove", address=CAROL)
        self.node.call("token.add", name="script", role="admin", days=300)
        self.deliver("kept", BOB)
        with self.imap(BOB) as client:
            self.assertEqual(client.append("Trash", None, None, message("binned").encode())[0], "OK")
        self.deliver("spam", BOB)
        self.node.call("list.add", address=LIST, members=[BOB], owners=[ALICE], moderation="everybody")
        self.deliver("a post", LIST)
        self.publish(*self.node.call("dkim.add", domain="example.test", selector="first")["keys"])
        self.configure(target=self.target, schedule="Sun 03:30", drill_schedule="", keep_weekly=4, keep_monthly=12)
        self.await_history(("run", "ok"))

    def check_reminders(self):
        self.advance(minutes=10)  # A busy node looks for waiting posts only that often.
        wait_until(lambda: self.count_mails(ALICE, LIST) == 1, "the owner's first mail")
        self.await_rest()
        for day in range(1, 5):
            self.live_until(day)
            wait_until(lambda: self.count_mails(ALICE, LIST) > self.day, f"the reminder of day {day}")
        self.assertEqual((self.count_mails(ALICE, LIST), self.count_mails(BOB, "quarantine")), (5, 1))
        self.assertIn("posts_waiting", self.codes())
        (post,) = self.node.call("list.posts", address=LIST)["posts"]
        self.posthorn("list", "approve", LIST, post["id"])

    def check_key_rotation(self):
        self.live_until(180)
        (old,) = self.node.call("dkim.list", domain="example.test")["keys"]
        (new,) = self.node.call("dkim.roll", domain="example.test")["keys"]
        self.live_until(183)
        self.assertEqual(self.key_states(), ["waiting", "signing"])
        self.publish(new)
        self.live_until(184)
        self.assertEqual(self.key_states(), ["signing", "old"])
        self.dns.remove(old["record_name"])
        self.live_until(194)
        self.assertEqual(self.key_states(), ["signing"])

    def check_backups(self):
        days = sorted(datetime.datetime.strptime(run[:10], "%Y-%m-%d").date() for run in self.runs())
        weeks = [(self.clock.now().date() - day).days // 7 for day in days[-4:]]
        self.assertEqual(weeks, [3, 2, 1, 0], days)
        self.assertEqual(len({(day.year, day.month) for day in days}), 12, days)
        self.assertLessEqual(len(days), 12 + 4, days)
        self.assertEqual({result for _, result in self.history()}, {"ok"})

    def test_a_year(self):
        began = time.monotonic()
        self.begin_the_year()
        self.check_reminders()
        self.live_until(13)
        self.assertTrue(self.trace())
        self.expect_end(14, self.removed_account)
        self.expect_end(30, self.mail_in_trash)
        self.assertFalse(self.trace())
        self.expect_end(44, self.mail_for_undelete)
        self.expect_end(60, self.quarantined_mail)
        self.check_key_rotation()
        self.expect_end(200, self.audit_entry)
        self.assertNotIn("token_expires", self.codes())
        self.live_until(299)
        self.assertIn("token_expires", self.codes())
        self.live_until(DAYS)
        self.check_backups()
        self.assertIn("kept", self.subjects_of(BOB))
        self.assertFalse(self.codes() & {"job_failing", "clock_jumped", "backup_overdue"})
        print(f"The year took {time.monotonic() - began:.0f} s.")


if __name__ == "__main__":
    run_cluster_tests()
