"""Who gets which footer on a new site, and whether a reader sees it."""

import email
import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ANN, DefaultSite, message
from fixtures.posthorn_node import wait_until


class FootersTest(unittest.TestCase):
    def start(self, keys=None):
        self.site = self.enterContext(DefaultSite(keys))
        self.site.run("user", "set", ANN, "--name", "Ann Assistant")
        self.site.run("policy", "set", "--footer-text", "Sent by {name}")

    def relayed(self, subject):
        def find():
            mails = [email.message_from_bytes(mail.text) for mail in self.site.far.mails]
            return [mail for mail in mails if mail["Subject"] == subject]

        wait_until(find, f"the other server has {subject!r}")
        return find()[0]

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
        for subject, page in (("Preview", "<body><p>Hello</p><div hidden>preview</body>"), ("Blank", "<body hidden>Hello</body>")):
            self.site.submit(message(subject, ANN, fields="Content-Type: text/html\r\n", body=page + "\r\n"))
        self.assertRegex(self.relayed("Preview").get_payload(), r"Sent by Ann Assistant\s*</div>\s*<div hidden>")
        self.assertNotIn("Sent by", self.relayed("Blank").get_payload())
        wait_until(lambda: (traced("Preview"), traced("Blank")) == (["added"], ["malformed"]), "the trace has both outcomes")


if __name__ == "__main__":
    unittest.main()
