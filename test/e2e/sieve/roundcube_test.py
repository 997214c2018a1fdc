"""Roundcube's filter and vacation pages in Chromium, with a node behind them. Needs root and scripts/peers/unpack-roundcube.sh."""

import datetime
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures import dovecot_server
from fixtures.browser import Browser
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests, skip
from fixtures.sieve_node import ALICE, ANN, SieveCase
from webmail.roundcube import PHP, log_in_to_roundcube, running_roundcube

CONFIG = """
  'plugins' => ['managesieve'],
  'managesieve_host' => 'tls://127.0.0.1:{managesieve}',
  'managesieve_conn_options' => ['ssl' => ['verify_peer' => false, 'verify_peer_name' => false]],
  'managesieve_vacation' => 1,
"""
NEWS = {"match": "all", "conditions": [{"field": "subject", "test": "contains", "value": "news"}], "action": "move", "target": "News"}
FORM = "iframe#filter-box >> internal:control=enter-frame >> "


class Roundcube(SieveCase):
    def start_roundcube(self):
        folder = pathlib.Path(self.node.folder, "roundcube")
        server = self.enterContext(running_roundcube(folder, self.node.ports["imap"], CONFIG.format(**self.node.ports)))
        return f"http://127.0.0.1:{server.port}/"

    def await_script(self, text):
        wait_until(lambda: text in self.node.run("sieve", "get", ALICE, check=False).stdout, f"{text} in the active script")

    def add_filter(self, browser, url):
        browser.open(url + "?_task=settings&_action=plugin.managesieve")
        browser.do("click", selector="#layout-content a.create:not(.disabled)")
        browser.do("fill", selector=FORM + "#_name", text="Invoices")
        browser.do("fill", selector=FORM + "#rule_target0_list input", text="Rechnung für")
        browser.do("choose", selector=FORM + "#action_mailbox0", value="Bills")
        browser.picture("roundcube-filter", whole=False)
        browser.do("click", selector=FORM + "button.submit")
        self.await_script("# rule:[Invoices]")

    def set_vacation(self, browser, url):
        browser.open(url + "?_task=settings&_action=plugin.managesieve-vacation")
        browser.do("fill", selector="#vacation_subject", text="Out of office")
        browser.do("fill", selector="#vacation_reason", text="Back next week.\n.\nGrüße")
        for field, days in (("#vacation_datefrom", -2), ("#vacation_dateto", 2)):
            browser.evaluate(f"document.querySelector('{field}').value = '{datetime.date.today() + datetime.timedelta(days)}'")
        browser.do("choose", selector="#vacation_status", value="on")
        browser.picture("roundcube-vacation", whole=False)
        browser.do("click", selector="button.submit")
        self.await_script("currentdate")

    def test_a_filter_and_a_vacation_reply_made_in_the_browser_work_beside_the_consoles_rules(self):
        self.start()
        saved = self.node.call("rules.set", address=ALICE, rules=[NEWS],
                               vacation={"enabled": True, "text": "A planned absence.", "first_day": "2999-01-01"})
        with self.imap() as client:
            client.create("Bills")
            client.subscribe("Bills")
        url = self.start_roundcube()
        with Browser() as browser:
            browser.window(width=1400)
            log_in_to_roundcube(browser, url, ALICE, "posthorn")
            browser.do("click", selector="#taskmenu a.settings")
            self.add_filter(browser, url)
            self.set_vacation(browser, url)
            browser.open(url + "?_task=settings&_action=plugin.managesieve")
            browser.wait_for("#filterslist", "Invoices", 20)
        self.send("=?utf-8?q?Rechnung_f=C3=BCr_Mai?=")
        self.settle()
        self.assertEqual(self.subjects("Bills"), ["Rechnung für Mai"])
        self.assertIn('rule "Invoices"', self.trace("Rechnung"))
        (reply,) = self.remote.mails
        self.assertEqual(reply.recipients, [ANN])
        self.assertRegex(reply.text, rb"(?s)Subject: Out of office\r\n.*\r\nBack next week.\r\n\.\r\nGr=C3=BC=C3=9Fe")
        self.send("Weekly news")
        self.settle()
        self.assertEqual(self.subjects("News"), ["Weekly news"])
        shown = self.node.call("rules.show", address=ALICE)
        self.assertEqual((shown["rules"], shown["vacation"], shown["included"]), (saved["rules"], saved["vacation"], True))


if __name__ == "__main__":
    if not os.path.exists(PHP) or dovecot_server.why_not():
        skip("Roundcube needs root, mount namespaces and scripts/peers/unpack-roundcube.sh")
    run_tests()
