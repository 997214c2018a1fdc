"""A site that `posthorn setup` has never seen has the safe policy."""

import os
import pathlib
import smtplib
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ADMIN, ANN, BOB, DefaultSite, message
from fixtures.posthorn_node import ROOT, wait_until
from fixtures.run_tests import run_tests

from cluster_nodes import CHEAP_HASH


class BuiltInPolicyTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(DefaultSite(setup=False))

    def test_a_guessable_password_is_refused(self):
        for words in ("user", "add"), ("setup",):
            refused = self.site.run(*words, "carol@example.org", "--password-stdin", stdin="Summer2027!!\n", check=False)
            self.assertIn("easy to guess", refused.stderr)

    def test_a_policy_that_has_a_key_has_the_default_that_the_manual_gives_for_both(self) -> None:
        manual = pathlib.Path(ROOT, "docs/reference/configuration.md").read_text()
        policy = self.site.call("policy.show")["effective"]
        self.assertEqual(policy["from_check"], "on")
        self.assertIn("| `submission.check_sender` | true or false | `true` |", manual)
        self.assertIn("| `submission.check_sender` | `policy set --from-check` | on |", manual)
        self.assertIn(f"`--recipients-per-hour` | {policy['mails_per_hour']} and {policy['recipients_per_hour']} |", manual)
        for name in ("mails_per_hour", "recipients_per_hour"):
            self.assertIn(f"| `submission.{name}` | number | `{policy[name]}` |", manual)

    def test_an_existing_weak_password_keeps_working(self):
        self.site.call("user.restore", address="dave@example.org", password_hash=CHEAP_HASH)
        with smtplib.SMTP("127.0.0.1", self.site.ports["submission"]) as smtp:
            smtp.starttls()
            self.assertEqual(smtp.login("dave@example.org", "posthorn")[0], 235)

    def test_a_colleagues_address_in_from_is_refused(self):
        with self.assertRaisesRegex(smtplib.SMTPDataError, "may not send mail with this From"):
            self.site.submit(message("Pay", author=ADMIN))

    def test_forwarding_to_the_outside_is_reported(self):
        self.site.call("role.set", address=ADMIN, role="admin")
        self.site.run("forwarding", "set", BOB, "bob@far.test")
        wait_until(lambda: f"{BOB} forwards mail to the outside" in self.site.mails(account=ADMIN), "the report")

    def test_a_user_is_told_of_a_new_app_password(self):
        self.site.call("app_password.add", address=ANN, name="phone")
        wait_until(lambda: any("app password" in subject for subject in self.site.mails()), "the notice")


class FreeSendersTest(unittest.TestCase):
    def test_a_site_that_allows_any_envelope_sender_allows_any_from(self):
        with DefaultSite({"submission.check_sender": False}, setup=False) as site:
            site.submit(message("A form", author="visitor@far.test"), to=BOB)
            self.assertEqual(site.folder_of("A form", BOB), "INBOX")

    def test_check_from_is_a_lock_that_only_an_exception_opens(self) -> None:
        with DefaultSite({"submission.check_sender": False, "submission.check_from": True}, setup=False) as site:
            self.assertIn("cannot be looser", site.run("policy", "set", "--from-check", "off", check=False).stderr)
            self.assertEqual(site.call("policy.show")["effective"]["from_check"], "on")
            site.run("policy", "set", "--from-check", "off", "--exception")
            self.assertEqual(site.call("policy.show")["effective"]["from_check"], "off")


if __name__ == "__main__":
    run_tests()
