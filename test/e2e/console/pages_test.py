#!/usr/bin/env python3
"""Every page of the console, wide and narrow, light and dark, in English and Chinese."""

import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase
from console.sample_site import fill_site
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import long_test

from cluster_nodes import CHEAP_HASH, PASSWORD

WIDE, NARROW = {"width": 1280, "height": 860}, {"width": 360, "height": 740}
DIALOGS = [("mail", "Show"), ("rules", "Edit"), ("folders", "Share a folder"), ("accounts", "Import accounts"), ("lists", "Edit")]


class PagesTest(ConsoleCase):
    def judge(self, name):
        """On a wide light screen and on a narrow dark one."""
        for size, scheme, suffix in ((NARROW, "dark", "narrow"), (WIDE, "light", "wide")):
            self.browser.do("resize", scheme=scheme, **size)
            with self.subTest(page=name, size=suffix):
                self.assertEqual(self.browser.do("audit"), [])
                self.assertLessEqual(self.browser.evaluate("document.documentElement.scrollWidth"), size["width"])
                self.assertEqual(self.browser.text("[role=alert]"), "")
            self.browser.picture(f"console-{name.replace('/', '-')}-{self.node_count}-{suffix}",
                                 whole=not self.browser.count("dialog[open]"))

    def visit(self, place):
        self.browser.open(f"{self.url}#/{place}")
        self.await_effects()
        self.settle()

    def places(self):
        menu = self.browser.evaluate("[...document.querySelectorAll('#menu a[href^=\"#\"]')].map((link) => link.hash.slice(2))")
        self.assertGreater(len(menu), 25)
        return [*menu, f"accounts/{BOB}", "domains/example.test", "teams/support@example.test"]

    def test_each_page_is_accessible_and_fits_a_phone(self):
        self.start_site()
        api = fill_site(self)
        self.browser.open(self.url)
        self.see("Email address")
        self.judge("login")
        self.log_in(ALICE)
        for place in self.places():
            self.visit(place)
            self.judge(place)
        self.visit(f"trace/{api.call('GET', '/queue', {'state': 'waiting'})['mails'][0]['id']}")
        self.judge("timeline")
        for place, button in DIALOGS:
            self.visit(place)
            self.press(button)
            self.settle()
            self.judge(f"{place}-dialog")

        self.browser.do("key", name="Escape")
        self.enter({"Language": "简体中文"})
        self.see("退出登录")
        for place in self.places():
            self.visit(place)
            self.assertRegex(self.browser.text("main :is(h1, h2)"), "[\u4e00-\u9fff]")
            self.browser.picture(f"console-{place.replace('/', '-')}-{self.node_count}-chinese")
        self.assertEqual({url.split("/")[2] for url in self.browser.do("requests")}, {self.url.split("/")[2]})


@long_test
class PagesInClusterTest(PagesTest):
    node_count = 3


class UseTest(ConsoleCase):
    def setUp(self):
        super().setUp()
        self.start_site()

    def test_the_first_page_is_small_and_follows_the_browsers_language(self):
        self.browser.window(locale="zh-CN")
        self.browser.open(self.url)
        self.await_login_form()
        self.enter({"邮箱地址": ALICE, "密码": PASSWORD})
        self.press("登录")
        self.see("垃圾邮件率")
        self.settle()
        sent = self.browser.evaluate("performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)")
        print(f"login and overview, with Chinese: {sent} bytes")
        self.assertTrue(20_000 < sent < 150_000, sent)

    def test_the_keyboard_is_enough(self):
        def tab_to(text):
            for _ in range(40):
                self.browser.do("key", name="Tab")
                if self.browser.evaluate("document.activeElement.innerText") == text:
                    return self.browser.do("key", name="Enter")
            self.fail(f"Tab does not reach '{text}'")
        self.browser.open(self.url)
        wait_until(lambda: self.browser.evaluate("document.activeElement.name") == "address", "the focus")
        self.browser.do("type", text=BOB)
        self.browser.do("key", name="Tab")
        self.browser.do("type", text=PASSWORD + "\n")
        self.see("There is no mail yet")
        tab_to("Allow and block")
        self.see("Blocked senders")
        self.settle()
        tab_to("Block a sender")
        self.see("Cancel")
        self.browser.do("type", text="@pushy.test\n")
        self.see("pushy.test", "table")
        self.assertEqual(self.browser.evaluate("document.activeElement.innerText"), "Block a sender")

    def test_a_phone_has_a_menu(self):
        self.browser.window(phone=True, **NARROW)
        self.give_password(BOB)
        self.see("There is no mail yet")  # The first page closes the menu.
        self.press("Menu")
        self.press("Security", role="link")
        self.see("App passwords")
        self.assertFalse(self.browser.evaluate("document.querySelector('#menu').checkVisibility()"))

    def test_a_page_that_fails_says_what_to_do(self):
        self.log_in(BOB)
        self.browser.do("offline", is_offline=True)
        self.go("Filing rules")
        self.see("Check your connection")
        self.browser.do("offline", is_offline=False)
        self.press("Try again")
        self.see("There are no rules. Add one")
        self.browser.open(self.url + "#/accounts")
        self.see("No such page")

    def check_lists(self, count):
        self.posthorn("user", "import", "-", stdin="".join(f"user{i:06}@example.test:{CHEAP_HASH}\n" for i in range(count)))
        self.posthorn("alias", "import", "-", stdin="".join(f"alias{i:06}@example.test {BOB}\n" for i in range(count)))
        self.log_in(ALICE)
        for page, name, field in (("Accounts", "user", "Name or address"), ("Aliases", "alias", "Search by address")):
            self.go(page)
            self.assertEqual(self.browser.count("tbody tr"), 50)
            self.press("Next")
            self.see(f"{name}000060")
            self.press("Previous")
            self.see(f"{name}000001")
            self.enter({field: f"{name}{count - 1:06}"})
            self.see(f"{name}{count - 1:06}", "table")
            self.assertEqual(self.browser.count("tbody tr"), 1)

    def test_lists_are_paged_and_searched_by_the_server(self):
        self.check_lists(2500)

    @long_test
    def test_lists_of_100000_rows(self):
        self.check_lists(100_000)


if __name__ == "__main__":
    run_cluster_tests()
