"""The untrained filter: everyday business mail arrives, and a fraud cannot talk its way out. A model wrote all messages."""

import email.message
import email.policy
import json
import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import ALICE, mails, send
from fixtures.posthorn_node import Node, wait_until

LOCKED = ('<p>We have suspended your access because of unusual activity. '
          'Confirm your identity within 24 hours, or your account will be closed.'
          '<p><a href="https://portal.elsewhere.test/id">Confirm now</a>')
RECEIPT = ('<table><tr><td><p>Thank you for shopping at Fern Cottage. '
           'We have charged your card, and will write again when the plants are on their way.'
           '<p><a href="https://www.ferncottage.test/orders/7">View your order</a></table>')


def message(author: str, subject: str, body: str, **fields: str) -> str:
    made = email.message.EmailMessage(email.policy.SMTP)
    usual = {"From": author, "To": ALICE, "Subject": subject, "Date": "Thu, 24 Dec 2026 06:00:00 +0000",
             "Message_ID": f"<{subject.replace(' ', '.')}@remote.test>"}
    for name, value in (usual | fields).items():
        made[name.replace("_", "-")] = value
    made.set_content(body, subtype="html" if body.startswith("<") else "plain", cte="quoted-printable")
    return made.as_string()


GOOD = {subject: message(author, subject, body, **fields) for author, subject, body, fields in (
    ("Website <website@pages.test>", "Message from a visitor",
     "Ida Roos (ida.roos@gmail.com) wrote:\nGood morning, what would twenty folding chairs cost, and could you deliver them in May?",
     {"Reply_To": "ida.roos@gmail.com"}),
    ("Olof Dahl <olof.dahl@boatyard.test>", "Tender for deck timber",
     "Dear suppliers,\nwe need four cubic metres of larch. Please quote by Monday, with your terms of payment.\nOlof Dahl",
     {"To": "undisclosed-recipients:;"}),
    ("Berg Roofing <billing@tallybook.test>", "Bill 412 for the gutter",
     "Dear customer,\nyour bill is ready. Please pay it to our bank account by the end of the month, "
     "and write to berg.roofing@gmail.com with any questions.\nMany thanks for your order", {"Reply_To": "berg.roofing@gmail.com"}),
    ('"Quayside Systems, Google reseller" <renewals@quayside.test>', "Your plan ends in June",
     "Dear customer,\nyour plan for twelve users ends in June. Please let us know whether we should renew it.", {}),
    ("noreply@scanpost-mail.test", "A letter has been scanned",
     '<p>We have scanned a new letter for you. '
     '<a href="https://app.scanpost.test/l/5">Click here to read it</a>. We keep it for 60 days.', {}),
    ("Sean McAfee <sean@boatyard.test>", "Our visit", "Dear Alice,\nmay we come on Thursday to see the workshop?\nSean", {}),
    ("Fern Cottage <orders@ferncottage.test>", "Your order", RECEIPT, {}))}
FRAUDS = {subject: message(author, subject, LOCKED, **fields) for author, subject, fields in (
    ("Netflix <desk@remote.test>", "Account on hold", {}),
    ("Netflix via Billing <desk@remote.test>", "Account suspended", {}),
    ("Netflix <desk@remote.test>", "Account locked", {"List_Post": "<mailto:desk@remote.test>"}),
    ("Netflix <mailer-daemon@remote.test>", "Account limited", {}),
    ("Ｎｅｔｆｌｉｘ <desk@remote.test>", "Account frozen", {}),
    ("Netflix <desk@netflix.remote.test>", "Account blocked", {}))}


def points_of(node: Node, text: str) -> tuple[float, dict[str, float]]:
    verdict = json.loads(node.run("filter", "check", "--json", "-", stdin=text).stdout)
    return verdict["score"], {reason["name"]: reason["weight"] for reason in verdict["reasons"]}


class FirstDay(unittest.TestCase):
    def test_business_mail_arrives_and_no_exemption_saves_a_fraud(self) -> None:
        with Node() as node:
            for text in (GOOD | FRAUDS).values():
                send(node, text)
                score, reasons = points_of(node, text)
                self.assertAlmostEqual(score, sum(reasons.values()), places=3)
                self.assertEqual(reasons.get("name_of_brand", 0) > 3, text in FRAUDS.values(), text)
            wait_until(lambda: len(mails(node, "INBOX")) + len(mails(node, "Junk")) == len(GOOD | FRAUDS), "all messages are delivered")
            self.assertEqual(set(mails(node, "INBOX")), set(GOOD))

    def test_agreement_speaks_for_a_sender_until_it_is_blocked(self) -> None:
        def credits() -> set[str]:
            return {name for name, points in points_of(node, GOOD["Your order"])[1].items() if name.startswith("sender_") and points < 0}

        with Node() as node:
            self.assertEqual(credits(), {"sender_name_matches", "sender_in_text", "sender_in_links"})
            node.run("filter", "bad", "ferncottage.test")
            self.assertEqual(credits(), set())
            send(node, GOOD["Your order"], sender="orders@ferncottage.test")
            wait_until(lambda: mails(node, "Junk"), "the blocked sender's receipt is in Junk")


if __name__ == "__main__":
    unittest.main()
