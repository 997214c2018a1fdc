"""The operator's own rules with the real program: they sort and refuse mail, a reload takes a new file or keeps the old rules."""

import os
import smtplib
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import GOOD, mails, rows
from fixtures.posthorn_node import Node, await_log, wait_until

ALICE = "alice@example.test"


class Rules(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.file = os.path.join(scratch.name, "rules")
        self.write("seo_offer  12  Subject:  seo services\nnever_again  refuse  sender  @spam\\.test$\n")
        self.node = self.enterContext(Node(top=f'filter.rules = "{self.file}"'))

    def write(self, text):
        with open(self.file, "w") as file:
            file.write(text)

    def send(self, subject, sender="ann@remote.test"):
        """The reply's code."""
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "client.remote.test") as client:
            try:
                client.sendmail(sender, [ALICE], GOOD.replace("Subject: good", f"Subject: {subject}"))
            except smtplib.SMTPDataError as refused:
                self.assertIn(b"never_again", refused.smtp_error)
                return refused.smtp_code
            return 250

    def test_a_rule_gives_points_and_another_refuses(self):
        self.assertEqual(self.send("SEO services"), 250)
        self.assertEqual(self.send("hello"), 250)
        self.assertEqual(self.send("never", "ann@spam.test"), 550)
        wait_until(lambda: mails(self.node, "Junk"), "the offer is in Junk")
        self.assertEqual(set(mails(self.node, "INBOX")), {"hello"})
        (junk,) = mails(self.node, "Junk").values()
        self.assertRegex(junk["X-Posthorn-Verdict"], r'suspect; score \d+\.\d; seo_offer 12\.0\s+\("SEO\s+services"\s+in\s+Subject\)')

    def test_a_reload_takes_new_rules_and_keeps_the_old_ones_if_a_line_is_wrong(self):
        self.write("greeting refuse Subject: hello\nseo_offer 8 Subject: seo(\n")
        for command in (("reload",), ("config", "check")):
            done = self.node.run(*command, check=False)
            self.assertEqual(done.returncode, 1, command)
            self.assertIn(f"{self.file}:2: the pattern cannot be read (missing ): seo()", done.stdout + done.stderr)
        self.assertEqual((self.send("hello"), self.send("never", "ann@spam.test")), (250, 550))
        self.write("never_again refuse Subject: hello\r\n")
        self.node.run("reload")
        self.assertEqual((self.send("hello"), self.send("never", "ann@spam.test")), (550, 250))

    def test_a_rule_that_cannot_match_is_a_warning_and_blocks_no_reload(self):
        self.write("never_again refuse Subject: hello\nprize 3 body win $100\n")
        for command in (("config", "check"), ("reload",), ("status",)):
            done = self.node.run(*command)
            self.assertIn(f"{self.file}:2: the rule prize, or a part of it, cannot match", done.stdout + done.stderr, command)
        self.assertEqual(self.send("hello"), 550)

    def test_a_start_leaves_out_what_is_wrong(self):
        self.node.stop()
        self.write("never_again refuse Subject: hello\nseo_offer 8 Subject seo\n")
        self.node.start()
        await_log(self.node, "filter_rule_left_out")
        self.assertEqual(self.send("hello"), 550)

    def test_files_are_checked_with_the_rules(self):
        path = os.path.join(self.node.folder, "mail.eml")
        with open(path, "w", newline="") as file:
            file.write("Return-Path: <ann@spam.test>\r\n" + GOOD.replace("Subject: good", "Subject: =?utf-8?b?U0VPIHNlcnZpY2Vz?="))
        (answer,) = rows(self.node, "filter", "check", path)
        found = {reason["name"]: reason["detail"] for reason in answer["reasons"]}
        self.assertEqual(found["seo_offer"], '"SEO services" in Subject')
        self.assertEqual(found["never_again"], 'refuses the mail: "@spam.test" in sender')


if __name__ == "__main__":
    unittest.main(verbosity=2)
