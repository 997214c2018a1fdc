"""A newcomer's first steps (`make test-fresh`): `make run` in a new clone on a minimal Debian with all updates, then a mail in the webmail.

With DATA=FOLDER, the mail is the first real one below FOLDER/good. The systems (scripts/test/in-debian.sh) share this machine's
loopback, where the README's ports must be free. The browser is this machine's.
"""

import email
import email.policy
import os
import pathlib
import re
import shutil
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.browser import BrowserCase
from fixtures.dns_server import DnsServer
from fixtures.jmap_client import JmapClient
from fixtures.posthorn_node import wait_until
from fixtures.readme import send_and_read_first_mail
from fixtures.run_tests import run_tests
from package.debian_releases import SYSTEMS, in_debian, serving

ALICE, PASSWORD = "alice@example.test", "posthorn"
SENDER = "pat@partner.test"
SHOWN_TEXT = """[...document.querySelectorAll(".read-body")].map((body) => body.innerText)
  .concat([...document.querySelectorAll(".read-frame")].map((frame) => frame.contentDocument?.body?.innerText)).join(" ")"""


def mail_to_send():
    """Returns a mail, its subject and the words of its text."""
    if not os.environ.get("DATA"):
        candidates = [bytes(letter("Lunch on Friday", SENDER, ALICE))]
    else:
        candidates = (path.read_bytes() for path in sorted(pathlib.Path(os.environ["DATA"]).glob("good/*/*")))
    for text in candidates:
        mail = email.message_from_bytes(text, policy=email.policy.default)
        # With one part, it is certain which text the webmail has to show.
        if mail["Subject"] and mail.get_content_type() == "text/plain" and (words := mail.get_content().split()):
            return re.sub(rb"\r?\n", b"\r\n", text), " ".join(mail["Subject"].split()), words
    raise AssertionError("there is no mail of plain text in DATA/good/SOURCE/")


class OnARelease:
    release = None

    def make_run(self, *environment):
        shutil.rmtree(SYSTEMS / f"{self.release}-fresh", ignore_errors=True)
        return serving(in_debian(self.release, "fresh", "env", *environment, "make", "run"))

    def test_the_webmail_shows_a_mail_after_make_run(self):
        text, subject, words = mail_to_send()
        # A real mail names real domains, about which the node must ask nobody.
        dns = self.enterContext(DnsServer())
        dns.add("partner.test", "TXT", "v=spf1 ip4:127.0.0.0/8 -all")
        self.enterContext(self.make_run(f"POSTHORN_DNS__SERVERS={dns.server}"))
        send_and_read_first_mail()
        with JmapClient("127.0.0.1", 2443, ALICE, PASSWORD) as client, smtplib.SMTP("127.0.0.1", 2525, "mx.partner.test", 60) as smtp:
            earlier = client.call("Email/query")["ids"]

            def new_ids():
                return [one for one in client.call("Email/query")["ids"] if one not in earlier]
            smtp.sendmail(SENDER, [ALICE], text)
            wait_until(new_ids, "the mail", 60)
            (stored,) = client.call("Email/get", ids=new_ids(), properties=["threadId", "mailboxIds"])["list"]

        self.log_in()
        self.browser.evaluate(f"location.hash = '#/folder/me/{next(iter(stored['mailboxIds']))}/{stored['threadId']}'")
        self.browser.wait_for(".read-subject", subject, 60)
        beginning = " ".join(words[:10])
        wait_until(lambda: beginning in " ".join(self.browser.evaluate(SHOWN_TEXT).split()), f"the text '{beginning}'", 60)
        print(f"The webmail shows '{subject}': {beginning}", flush=True)

    def log_in(self):
        self.use_browser("--ignore-certificate-errors", "--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND")
        self.browser.window()
        self.browser.open("https://localhost:2443/mail/")
        wait_until(lambda: self.browser.count("main.login input:focus"), "the login form", 60)
        self.browser.do("enter", label="Email address", value=ALICE, within="")
        self.browser.do("enter", label="Password", value=PASSWORD, within="")
        self.browser.do("press", name="Log in", role="button", within="")
        wait_until(lambda: self.browser.count(".mail-folders a"), "the folders", 60)


class Debian12(OnARelease, BrowserCase):
    release = 12


class Debian13(OnARelease, BrowserCase):
    release = 13


if __name__ == "__main__":
    run_tests()
