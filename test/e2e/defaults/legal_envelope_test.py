"""Archives and copies of sent mail record the envelope, and nobody else learns of a Bcc."""

import email
import os
import re
import smtplib
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ADMIN, ANN, BOB, PARTNER, PASSWORD, DefaultSite, message
from fixtures.posthorn_node import wait_until

RIVAL, VAULT, OTTO = "rival@far.test", "vault@example.org", "otto@other.test"
FORGERY = "X-Envelope-To: <nobody@far.test>\r\n"


def copy_of(site, subject, account):
    return site.mails(site.folder_of(subject, account), account)[subject]


def recorded(mail):
    """The recipients in the first such field."""
    return re.findall(r"<(.*?)>", mail.get("X-Envelope-To", ""))


class EnvelopeTest(unittest.TestCase):
    def start(self, archive=None, accounts=()):
        site = self.enterContext(DefaultSite({"mail.archive": archive} if archive else {}))
        site.call("domain.add", domain="other.test")
        for address in accounts:
            site.call("user.add", address=address, password=PASSWORD)
        return site

    def test_the_archive_has_the_bcc_above_a_forgery_and_the_search_finds_it(self):
        site = self.start(VAULT, [VAULT])
        site.submit(message("Prices", ANN, BOB, FORGERY), [BOB, RIVAL])
        copy = copy_of(site, "Prices", VAULT)
        self.assertEqual((copy["X-Envelope-From"], recorded(copy)), (f"<{ANN}> (account <{ANN}>)", [BOB, RIVAL]))
        self.assertNotIn(RIVAL, copy_of(site, "Prices", BOB).as_string())
        self.assertEqual([row["address"] for row in site.rows("compliance.search", "mails", to=RIVAL)], [VAULT])

    def test_a_copy_that_needs_no_queue_has_it_too(self):
        site = self.start(VAULT, [VAULT])
        site.call("user.spread_archive", address=VAULT)
        for subject in ("First", "Second"):
            site.submit(message(subject, ANN, PARTNER), BOB)
        wait_until(lambda: len(list(site.rows("compliance.search", "mails", accounts=[VAULT], to=BOB))) == 2, "both copies")
        self.assertEqual(recorded(copy_of(site, "Second", BOB)), [])
        self.assertIn("path=direct", site.log())

    def test_a_mail_to_the_archive_alone_needs_no_queue_and_has_its_role(self):
        site = self.start(VAULT, [VAULT])
        site.submit(message("Named", ANN, VAULT), VAULT)
        self.assertEqual(recorded(copy_of(site, "Named", VAULT)), [VAULT])
        wait_until(lambda: site.call("trace.find", to=VAULT)["mails"], "the trace")
        [mail] = site.call("trace.find", to=VAULT)["mails"]
        self.assertEqual([row["role"] for row in mail["recipients"]], ["addressed_archive"])
        self.assertIn("path=direct", site.log())

    def test_an_archive_on_the_server_of_a_recipient_gets_a_transaction_of_its_own(self):
        site = self.start("vault@far.test")
        site.submit(message("Prices", ANN, PARTNER), [PARTNER, RIVAL])
        wait_until(lambda: site.far.accepted("vault@far.test") and site.far.accepted(RIVAL), "both transactions")
        self.assertCountEqual([(mail.recipients, recorded(email.message_from_bytes(mail.text))) for mail in site.far.mails],
                              [(["vault@far.test"], [PARTNER, RIVAL]), ([PARTNER, RIVAL], [])])

    def test_another_companys_archive_learns_only_its_own_recipients(self):
        site = self.start(accounts=[VAULT, OTTO, "vault@other.test"])
        for domain in ("example.org", "other.test"):
            site.call("domain.set", domain=domain, archive=f"vault@{domain}")
        site.submit(message("Prices", ANN, BOB), [BOB, OTTO, RIVAL])
        site.receive(message("Offer", to=BOB), [BOB, OTTO])
        self.assertEqual([[recorded(copy_of(site, subject, archive)) for subject in ("Prices", "Offer")]
                          for archive in (VAULT, "vault@other.test")], [[[BOB, OTTO, RIVAL], [BOB]], [[OTTO], [OTTO]]])

    def test_a_copy_of_sent_mail_has_it_and_a_teams_sent_folder_does_not(self):
        site, desk = self.start(), "desk@example.org"
        site.call("team.add", address=desk)
        for member in (ANN, BOB):
            site.call("acl.grant", address=desk, user=member, rights="write")
        site.call("policy.set_account", address=ANN, sent_copy=ADMIN)
        site.submit(message("Prices", desk, ADMIN), [ADMIN, RIVAL], sender=desk)
        self.assertEqual(recorded(copy_of(site, "Prices", ADMIN)), [ADMIN, RIVAL])
        wait_until(lambda: site.mails(f"Shared/{desk}/Sent", BOB), "the team's copy")
        self.assertNotIn(RIVAL, site.mails(f"Shared/{desk}/Sent", BOB)["Prices"].as_string())

    def test_the_copies_of_a_mail_in_parts_have_each_named_address(self):
        site, staff = self.start(), "staff@example.org"
        site.call("policy.set_account", address=ANN, sent_copy=BOB)
        site.call("list.add", address=staff, members=[f"member{number}@far.test" for number in range(200)])
        named = [*(f"guest{number}@far.test" for number in range(950)), staff]
        with smtplib.SMTP("127.0.0.1", site.ports["smtp"], timeout=60) as smtp:  # A trusted client has no hourly limit.
            self.assertEqual(smtp.sendmail(ANN, named, message("Party", ANN, staff)), {})
        wait_until(lambda: not site.call("queue.list")["mails"], "an empty queue", 60)
        with site.imap(BOB) as client:
            client.select()
            copies = [part[1] for part in client.fetch("1:*", "(BODY.PEEK[HEADER])")[1] if isinstance(part, tuple)]
        self.assertEqual({address for copy in copies for address in recorded(email.message_from_bytes(copy))}, set(named))


if __name__ == "__main__":
    unittest.main()
