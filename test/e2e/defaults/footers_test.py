"""Who gets which footer on a new site, and whether a reader sees it."""

import email
import os
import smtplib
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, BOB, PARTNER, PASSWORD, TLS, DefaultSite, message
from fixtures.posthorn_node import wait_until

TEAM, TEAM_ALIAS = "sales@example.org", "offers@example.org"


class FootersTest(unittest.TestCase):
    def start(self, keys=None):
        self.site = self.enterContext(DefaultSite(keys))
        self.site.run("user", "set", ANN, "--name", "Ann Assistant")
        self.site.run("user", "set", BOB, "--name", "Bob Director")
        self.site.run("policy", "set", "--footer-text", "Sent by {name}")

    def relayed(self, subject):
        def find():
            mails = [email.message_from_bytes(mail.text) for mail in self.site.far.mails]
            return [mail for mail in mails if mail["Subject"] == subject]

        wait_until(find, f"the other server has {subject!r}")
        return find()[0]

    def footer_of(self, subject):
        return self.relayed(subject).get_payload().splitlines()[-1]

    def test_from_chooses_the_footer_on_every_port(self):
        self.start()
        self.site.run("send-as", "grant", BOB, ANN)
        self.site.submit(message("STARTTLS", BOB))
        with smtplib.SMTP_SSL("127.0.0.1", self.site.ports["submissions"], "laptop", timeout=60, context=TLS) as smtp:
            smtp.login(ANN, PASSWORD)
            smtp.sendmail(ANN, PARTNER, message("TLS", BOB))
        with smtplib.SMTP("127.0.0.1", self.site.ports["smtp"], "printer", 60) as smtp:
            smtp.sendmail(ANN, PARTNER, message("Trusted", BOB))
            smtp.sendmail(BOB, PARTNER, message("Trusted, from outside", PARTNER))
        for subject in ("STARTTLS", "TLS", "Trusted", "Trusted, from outside"):
            self.assertEqual(self.footer_of(subject), "Sent by Bob Director", subject)
        self.site.submit(message("Her own", ANN), sender=BOB)
        self.assertEqual(self.footer_of("Her own"), "Sent by Ann Assistant")

    def test_a_team_in_from_gives_its_footer_and_gets_one_copy(self):
        self.start()
        self.site.run("team", "add", TEAM, ANN)
        self.site.run("alias", "add", TEAM_ALIAS, TEAM)
        self.site.run("policy", "set", "--account", TEAM, "--footer-text", "Sales, {email}")
        cases = (("Team", TEAM, ANN), ("Alias", TEAM_ALIAS, ANN), ("Both", TEAM, TEAM))
        for subject, author, sender in cases:
            self.site.submit(message(subject, author), sender=sender)
            self.assertEqual(self.footer_of(subject), f"Sales, {author}")

        def sent_copies():
            return next(row["mails"] for row in self.site.call("mailbox.list", address=TEAM)["mailboxes"] if row["name"] == "Sent")

        wait_until(lambda: sent_copies() == len(cases), "the team has its copies")
        with self.assertRaisesRegex(smtplib.SMTPDataError, "may not send mail with this From"):
            self.site.submit(message("No member", TEAM), login=BOB)

    def test_a_forged_from_gets_the_footer_of_the_user(self):
        self.start({"submission.check_sender": False})
        self.site.run("policy", "set", "--from-check", "off")
        for number, (author, sender) in enumerate(((BOB, ANN), (BOB, BOB), (PARTNER, PARTNER), (f"{BOB}, {ANN}", ANN))):
            self.site.submit(message(f"Forged {number}", author), sender=sender)
            self.assertEqual(self.footer_of(f"Forged {number}"), "Sent by Ann Assistant", (author, sender))
        self.site.run("policy", "set", "--account", BOB, "--footer-text", "none")
        self.site.submit(message("Exempt", BOB))
        self.assertEqual(self.footer_of("Exempt"), "Sent by Ann Assistant")

    def test_an_attached_date_keeps_the_footer(self):
        self.start()
        date = "BEGIN:VCALENDAR\r\nMETHOD:PUBLISH\r\nEND:VCALENDAR"
        body = ("--b\r\n\r\nOur offer.\r\n--b\r\nContent-Type: text/calendar; method=PUBLISH; name=fair.ics\r\n\r\n"
                f"{date}\r\n--b--\r\n")
        self.site.submit(message("Fair", ANN, fields="Content-Type: multipart/mixed; boundary=b\r\n", body=body))
        self.assertEqual([part.get_payload() for part in self.relayed("Fair").get_payload()],
                         ["Our offer.\r\n\r\nSent by Ann Assistant\r\n", date])

    def test_the_trace_says_added_only_of_a_footer_that_is_shown(self):
        def traced(subject):
            return [mail.get("footer") for mail in self.site.call("trace.find", subject=subject)["mails"]]

        self.start()
        pages = {"Preview": "<body><p>Hello</p><div hidden>preview</body>", "Blank": "<body hidden>Hello</body>",
                 "White": "<body text=white>Hello</body>"}
        for subject, page in pages.items():
            self.site.submit(message(subject, ANN, fields="Content-Type: text/html\r\n", body=page + "\r\n"))
        self.assertRegex(self.relayed("Preview").get_payload(), r"Sent by Ann Assistant\s*</div>\s*<div hidden>")
        self.assertNotIn("Sent by", self.relayed("Blank").get_payload())
        wait_until(lambda: list(map(traced, pages)) == [["added"], ["malformed"], ["restyled"]], "the trace has each outcome")


if __name__ == "__main__":
    unittest.main()
