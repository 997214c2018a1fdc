"""The webmail around its messages, in Chromium: the list, actions, folders, search, teams, a phone, outages and logins."""

import json
import os
import re
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import letter
from fixtures.authority import Authority
from fixtures.browser import FULL_CHROMIUM
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from jmap.own_network import PUBLIC, enter_own_network
from jmap.push_clients import PushService
from webmail.webmail_case import WebmailCase

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD

TEAM = "support@example.test"
SEARCH = "[role=search] input"
NOTE_COUNT = 150

END_SESSION = "fetch('/api/v1/session', {method: 'DELETE', headers: {'X-Posthorn-Console': '1'}}).then(() => null)"
LOG_IN_BOB = f"""fetch('/api/v1/session', {{method: 'POST', headers: {{'X-Posthorn-Console': '1'}},
  body: JSON.stringify({{address: '{BOB}', password: '{PASSWORD}'}})}})"""
BEFORE_NEXT_CHANGE = """{
  const real = window.fetch;
  window.fetch = async (url, options) => {
    if (options?.body?.includes('"Email/set"')) {
      window.fetch = real;
      await %s;
    }
    return real(url, options);
  };
}; null"""
# In one task, so no timer runs between the keys.
CHOOSE_AND_ESCAPE = """(async () => {
  for (const key of ['ArrowDown', 'Enter', 'Escape']) {
    document.activeElement.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true, cancelable: true}));
    await null;
  }
})()"""
REFUSE_WORKER_ONCE = """navigator.serviceWorker.register = async () => {
  delete navigator.serviceWorker.register;
  window.wasRefused = true;
  throw new TypeError('offline');
}"""
ARE_VERIFIED = """fetch('/jmap/api', {method: 'POST', headers: {'X-Posthorn-Console': '1', 'Content-Type': 'application/json'},
  body: JSON.stringify({using: ['urn:ietf:params:jmap:core'], methodCalls: [['PushSubscription/get', {}, '0']]})})
  .then((response) => response.json())
  .then(({methodResponses}) => methodResponses[0][1].list.map((one) => one.verificationCode !== null))"""
NOTIFICATIONS = """navigator.serviceWorker.getRegistration('/mail/').then((worker) => worker.getNotifications())
  .then((all) => all.map(({title, body}) => `${title}: ${body}`))"""


def row(subject: str) -> str:
    return f'.mail-row:has(.subject:text-is("{subject}"))'


def folder(name: str) -> str:
    return f'.mail-folders a:has(.name:text-is("{name}"))'


def team_folder(name: str) -> str:
    return f'ul[aria-label="{TEAM}"] a:has(.name:text-is("{name}"))'


class MailboxTest(WebmailCase):
    browser_program = FULL_CHROMIUM

    def test_mailbox(self) -> None:
        self.authority = Authority(self.enterContext(tempfile.TemporaryDirectory()))
        os.environ["SSL_CERT_FILE"] = self.authority.file
        self.start_site()
        self.fill_mailboxes()
        for check in (self.check_start, self.check_keyboard, self.check_outage, self.check_selection, self.check_folders, self.check_search,
                      self.check_snooze, self.check_two_tabs, self.check_moving_to_a_team, self.check_another_login, self.check_lost_rights,
                      self.check_phone, self.check_settings, self.check_notifications, self.check_logins, self.check_orders,
                      self.check_single_messages, self.check_pointer, self.check_columns, self.check_swipes):
            check()

    def check_complaints(self) -> None:
        expected = "Failed to load resource", "the Push API in incognito mode"
        self.assertEqual([text for text in self.browser.do("complaints") if not any(one in text for one in expected)], [])

    def fill_mailboxes(self) -> None:
        self.posthorn("team", "add", TEAM, ALICE, BOB)
        self.posthorn("user", "quota", ALICE, "--bytes", "100MiB")
        self.receive("Printer", TEAM)
        self.alice = self.jmap(ALICE)
        inbox = self.alice.mailboxes()["Inbox"]
        blobs = (self.alice.upload(letter(f"Note {number}", f"Pat {number} <pat{number}@partner.test>", ALICE,
                                          f"The harbour has {number} boats & a <b>crane</b>.").as_bytes()) for number in range(NOTE_COUNT))
        self.alice.call("Email/import", emails={
            str(number): {"blobId": blob.json()["blobId"], "mailboxIds": {inbox: True},
                          "receivedAt": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1_700_000_000 - number * 86400))}
            for number, blob in enumerate(blobs)})

    def keys(self, *names: str) -> None:
        for name in names:
            self.browser.do("key", name=name)

    def click(self, selector: str) -> None:
        self.browser.do("click", selector=selector)

    def check_rows(self, *subjects: str) -> None:
        """The list begins with these."""
        def first() -> list[str]:
            return self.browser.text(".mail-row .subject").splitlines()[:len(subjects) or 1]
        wait_until(lambda: first() == list(subjects), f"the rows {subjects}", 30)

    def check_stored(self, name: str, count: int, owner: str = ALICE) -> None:
        """The server has so many Emails in that folder."""
        def total() -> int:
            boxes = self.alice.call("Mailbox/get", accountId=self.alice.account_of(owner))["list"]
            return sum(box["totalEmails"] for box in boxes if box["name"] == name)
        wait_until(lambda: total() == count, f"{count} Emails in {name}", 30)

    def check_accessible(self, view: str) -> None:
        self.assertEqual(self.browser.do("audit"), [], view)
        self.assertTrue(self.browser.evaluate("document.documentElement.scrollWidth <= innerWidth"), view)

    def check_start(self) -> None:
        self.browser.do("resize", width=1366, height=768, scheme="light")
        self.log_in(ALICE)
        self.check_rows("Note 0", "Note 1")
        self.see("of 100\xa0MiB used", ".mail-side")
        self.receive("Fresh", ALICE)
        self.check_rows("Fresh", "Note 0")
        wait_until(lambda: self.browser.evaluate("document.title") == f"({NOTE_COUNT + 1}) Inbox · Posthorn", "the count in the title")
        self.browser.evaluate("document.querySelector('.mail-rows').scrollTop = 1e6")
        self.see(f"Note {NOTE_COUNT - 1}", ".mail-rows")
        self.assertLess(self.browser.count(".mail-row"), 30)
        self.browser.evaluate("document.querySelector('.mail-rows').scrollTop = 0")
        self.check_rows("Fresh")

    def check_keyboard(self) -> None:
        self.keys("j", "j", "o")
        self.see("0 boats", ".mail-reading")
        self.keys("e")
        self.see("1 boats", ".mail-reading")
        self.check_stored("Archive", 1)
        self.check_accessible("a conversation and a toast")
        self.keys("z")
        self.check_rows("Fresh", "Note 0", "Note 1")
        self.check_stored("Archive", 0)
        self.browser.evaluate("document.body.dispatchEvent(new KeyboardEvent('keydown', {key: 'e', isComposing: true, bubbles: true}))")
        self.keys("s", "?")
        self.see("Report junk", "dialog")
        self.check_accessible("the shortcuts")
        self.keys("Escape")
        self.assertEqual(self.browser.count(f"{row('Note 1')} [aria-pressed=true]"), 1)

    def check_outage(self) -> None:
        """The next conversation is there already, and an action waits for the server."""
        self.browser.do("offline", is_offline=True)
        self.keys("#")
        self.see("2 boats", ".mail-reading")
        self.see("your changes are saved when it is back", ".mail-connection")
        self.browser.do("offline", is_offline=False)
        self.check_stored("Trash", 1)
        self.see_no_more("No connection", ".mail-connection")
        self.keys("u")

    def check_selection(self) -> None:
        self.click(f"{row('Note 2')} input")
        self.browser.do("click_with", selector=f"{row('Note 4')} input", key="Shift")
        self.see("3 selected", ".mail-list")
        self.browser.do("drag", selector=row("Note 3"), onto=folder("Archive"))
        self.check_rows("Fresh", "Note 0", "Note 5")
        self.check_stored("Archive", 3)
        self.enter({"Select all": True})
        self.see(f"{NOTE_COUNT - 3} selected", ".mail-list")
        self.receive("Later", ALICE)
        self.check_rows("Later", "Fresh")
        self.see(f"{NOTE_COUNT - 3} selected", ".mail-list")
        self.check_accessible("a selection")
        self.click('.mail-selection button:text-is("Archive")')
        self.check_stored("Inbox", 1)
        self.check_rows("Later")
        self.keys("z")
        self.check_stored("Archive", 3)
        self.click(f"{row('Later')} input")
        self.keys("#")
        self.check_rows("Fresh", "Note 0", "Note 5")

    def choose(self, menu: str, item: str, role: str = "menuitem") -> None:
        self.press(menu)
        self.press(item, role=role)

    def check_folders(self) -> None:
        self.do_dialog("New folder", {"Name": "Plans"}, "Create")
        self.click(f"{row('Note 5')} input")
        self.keys("l")
        self.enter({"Plans": True})
        self.check_accessible("the labels")
        self.press("Save")
        self.see("Plans", row("Note 5"))
        self.click(f"{row('Note 6')} input")
        self.keys("v")
        self.enter({"Find a folder": "pla"})
        self.keys("Enter")
        self.check_stored("Plans", 2)
        self.click(folder("Plans"))
        self.check_rows("Note 5", "Note 6")
        self.choose("Folder actions", "Rename or move")
        self.see("Inside", "dialog")
        self.enter({"Name": "Boats", "Inside": "Archive"})
        self.press("Save")
        self.see("Boats", "h1")
        self.see_no_more("Inside", "dialog")
        self.choose("Folder actions", "Delete folder")
        self.see("Delete Boats?", "dialog")
        self.press("Delete folder")
        self.check_rows("Fresh", "Note 0", "Note 5", "Note 7")
        self.click(folder("Trash"))
        self.check_rows("Later", "Note 1")
        self.press("Empty Trash")
        self.see("Messages: 2", "dialog")
        self.press("Empty folder")
        self.see("This folder is empty")
        self.check_stored("Trash", 0)

    def check_search(self) -> None:
        self.keys("g", "i", "/")
        self.browser.do("type", text="from:pat14 -subject:140 before:2023-06-26 cra")
        self.check_rows("Note 142", "Note 143")
        self.see("cra", f"{row('Note 142')} mark")
        self.assertIn("& a <b>crane</b>", self.browser.text(row("Note 142")))
        self.browser.do("fill", selector=SEARCH, text="in:arc")
        self.see("There is no folder “arc”")
        self.see("in:Archive", "[role=listbox]")
        self.check_accessible("suggestions")
        self.browser.evaluate(CHOOSE_AND_ESCAPE)
        self.check_rows("Fresh")
        self.browser.do("fill", selector=SEARCH, text="in:arc")
        self.click("[role=option]")
        self.check_rows("Note 2", "Note 3", "Note 4")
        self.keys("Escape")
        self.check_rows("Fresh")

    def check_snooze(self) -> None:
        self.click(f"{row('Note 7')} input")
        self.keys("b")
        self.check_accessible("snooze")
        self.click('dialog button:has-text("Tomorrow")')
        self.check_stored("Snoozed", 1)
        self.check_rows("Fresh", "Note 0", "Note 5", "Note 8")
        query = {"filter": {"inMailbox": self.alice.mailboxes()["Snoozed"]}}
        found = self.alice.call("Email/get", ids=self.alice.call("Email/query", **query)["ids"], properties=["snoozed"])
        self.assertRegex(found["list"][0]["snoozed"]["until"], "T08:00:00Z$")
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.alice.call("Email/set", update={found["list"][0]["id"]: {"snoozed/until": now}})
        self.check_rows("Note 7", "Fresh")

    def check_two_tabs(self) -> None:
        """Each hears of the other's changes, and the first listens again when the second is closed."""
        def await_in_second(selector: str) -> None:
            wait_until(lambda: self.browser.evaluate(f"!!second.document.querySelector('{selector}')"), f"{selector} in the second tab", 60)
        self.browser.evaluate("void (window.second = open(location.href))")
        await_in_second(".mail-row a")
        self.click(f"{row('Note 7')} input")
        self.keys("s")
        await_in_second(".mail-row:first-child .flag[aria-pressed=true]")
        self.browser.evaluate("second.document.querySelector('.mail-row .flag').click()")
        wait_until(lambda: self.browser.count(f"{row('Note 7')} .flag[aria-pressed=false]"), "the flag to go", 30)
        self.browser.evaluate("second.close()")
        self.keys("Escape")

    def check_moving_to_a_team(self) -> None:
        self.click(f"{row('Note 5')} input")
        self.keys("v")
        self.check_accessible("the folders of all accounts")
        self.enter({"Find a folder": f"{TEAM} arch"})
        self.keys("Enter")
        self.assertEqual(self.browser.count("dialog[open]"), 1)  # That alone takes no folder of another account.
        self.keys("ArrowDown", "Enter")
        self.check_rows("Note 7", "Fresh", "Note 0", "Note 8")
        self.check_stored("Archive", 1, TEAM)
        self.keys("z")
        self.check_rows("Note 7", "Fresh", "Note 0", "Note 5")
        self.check_stored("Archive", 0, TEAM)
        self.receive("Toner", TEAM)
        self.click(team_folder("Inbox"))
        self.check_rows("Toner", "Printer")
        self.posthorn("user", "quota", ALICE, "--bytes", "1KiB")
        self.browser.do("drag", selector=row("Toner"), onto=folder("Archive"))
        self.see("The mailbox is full", ".mail-toasts")
        self.check_rows("Toner", "Printer")
        self.click(".mail-toast.failure button")
        self.posthorn("user", "quota", ALICE, "--bytes", "100MiB")
        self.browser.do("drag", selector=row("Toner"), onto=folder("Archive"))
        self.check_stored("Archive", 4)
        self.check_stored("Inbox", 1, TEAM)

    def check_another_login(self) -> None:
        """Bob logs in, as in another tab. He has the right to make Alice's change, but it waits for her."""
        def flagged() -> list[str]:
            return self.alice.call("Email/query", accountId=self.alice.account_of(TEAM), filter={"hasKeyword": "$flagged"})["ids"]
        self.click(f"{row('Printer')} input")
        self.browser.evaluate(BEFORE_NEXT_CHANGE % LOG_IN_BOB)
        self.keys("s")
        self.await_login_form()
        self.assertEqual(flagged(), [])
        self.log_in(ALICE)
        wait_until(flagged, "the flag", 30)

    def check_lost_rights(self) -> None:
        """A right is taken away while an action waits, so the server refuses that."""
        self.browser.do("offline", is_offline=True)
        self.keys("e")
        self.check_rows()
        self.posthorn("acl", "grant", TEAM, ALICE, "--rights", "read")
        self.browser.do("offline", is_offline=False)
        self.see("That has failed, so nothing was changed. You", ".mail-toast")
        self.check_rows("Printer")
        self.click(".mail-toast.failure button")
        self.click(f"{row('Printer')} input")
        self.see("1 selected", ".mail-list")
        wait_until(lambda: not self.browser.count(".toolbar [aria-label=Archive], .toolbar [aria-label=Delete]"), "the buttons to go")
        self.posthorn("acl", "revoke", TEAM, ALICE)
        self.browser.evaluate("document.dispatchEvent(new Event('visibilitychange'))")  # Or it takes until the next ping.
        self.see("This account is no longer shared with you", ".mail-list")
        wait_until(lambda: TEAM not in self.browser.text(), "the team to leave the sidebar")

    def check_phone(self) -> None:
        self.browser.do("resize", width=360, height=740, scheme="dark")
        # Only the test's kind of window and its certificate keep the browser from installing the webmail.
        obstacles = self.browser.do("devtools", method="Page.getInstallabilityErrors")["installabilityErrors"]
        self.assertLessEqual({one["errorId"] for one in obstacles}, {"in-incognito", "not-from-secure-origin"})
        self.press("Folders")
        self.check_accessible("the drawer")
        self.click(folder("Inbox"))
        self.click(f"{row('Note 0')} a")
        self.see("0 boats", ".mail-reading")
        self.assertEqual(self.browser.count(".mail-row:visible"), 0)
        self.check_accessible("a conversation on a phone")
        self.keys("j")
        self.see("5 boats", ".mail-reading")
        self.browser.evaluate("history.back()")
        self.check_rows("Note 7", "Fresh")
        self.check_accessible("the list on a phone")
        self.click(f"{row('Note 0')} a")
        self.press("Back to the list")
        self.check_rows("Note 7", "Fresh")
        self.browser.do("resize", width=1366, height=768, scheme="light")

    def check_settings(self) -> None:
        self.press("Settings", role="link")
        self.press("Language and look", role="link")
        self.enter({"Language": "简体中文"})
        self.see("收件箱", ".mail-folders")
        self.check_accessible("the settings")
        self.enter({"语言": "English"})
        self.see("Inbox", ".mail-folders")
        self.click(folder("Inbox"))
        self.press("New message")
        wait_until(lambda: self.browser.count(".write-dock [contenteditable=true]"), "the composer")
        self.check_accessible("the composer")
        self.keys("Escape")

    def check_notifications(self) -> None:
        """The server pushes to the test's own service, and the test hands the messages to the browser."""
        service = self.enterContext(PushService(self.authority.issue("push.partner.test")))
        self.dns.add("push.partner.test", "A", PUBLIC)
        address = json.dumps({"endpoint": f"https://push.partner.test:{service.port}/alice", "keys": service.keys})

        def hand_over() -> None:
            pushed = json.dumps(service.next_request("/alice")["json"])
            message = {"origin": self.url.removesuffix("/mail/"), "registrationId": "0", "data": pushed}
            self.browser.do("devtools", method="ServiceWorker.deliverPushMessage", parameters=message)

        # The page's first attempt to register its worker fails, as it does without a connection.
        self.browser.do("devtools", method="Page.enable")
        script = self.browser.do("devtools", method="Page.addScriptToEvaluateOnNewDocument", parameters={"source": REFUSE_WORKER_ONCE})
        self.browser.open(self.url)
        self.browser.do("devtools", method="Page.removeScriptToEvaluateOnNewDocument", parameters=script)
        wait_until(lambda: self.browser.evaluate("'wasRefused' in window"), "the first attempt", 60)

        self.browser.do("devtools", method="ServiceWorker.enable")
        self.browser.do("grant", permission="notifications")
        self.browser.evaluate(f"void (PushManager.prototype.subscribe = async () => ({{...{address}, toJSON: () => ({address})}}))")
        self.press("Settings", role="link")
        self.press("Notifications and links", role="link")
        self.press("Turn on")
        self.see("This device tells you")
        hand_over()
        wait_until(lambda: self.browser.evaluate(ARE_VERIFIED) == [True], "the verification", 30)
        self.browser.open(self.url.replace("/mail/", "/console/"))
        self.receive("While away", ALICE)
        hand_over()
        wait_until(lambda: "Pat Lee: While away" in self.browser.evaluate(NOTIFICATIONS), "the notification", 30)
        self.browser.open(self.url)
        self.check_rows("While away")

    def check_logins(self) -> None:
        self.click(f"{row('Note 8')} input")
        self.browser.evaluate(BEFORE_NEXT_CHANGE % END_SESSION)
        self.keys("s")
        self.await_login_form()
        self.assertNotIn("Note", self.browser.text())
        self.log_in(ALICE)
        self.see("1 selected", ".mail-list")
        wait_until(lambda: self.alice.call("Email/query", filter={"hasKeyword": "$flagged"})["ids"], "the flag")

        kept = """caches.keys().then((names) => Promise.all(names.map(async (name) => (await caches.open(name)).keys())))
                  .then((all) => all.flat().map(({url}) => new URL(url).pathname))"""
        wait_until(lambda: "/mail/" in self.browser.evaluate(kept), "the service worker's files", 30)
        with self.reloading():
            self.choose(ALICE, "Log out")
        self.await_login_form()
        self.assertEqual([path for path in self.browser.evaluate(kept) if not re.fullmatch(r"/mail/(.*\.(js|html|svg))?", path)], [])
        self.assertEqual(json.loads(self.browser.evaluate("JSON.stringify({...localStorage, ...sessionStorage})")), {"language": "en"})
        self.assertEqual(self.browser.evaluate(NOTIFICATIONS), [])
        self.log_in(ALICE)
        self.assertEqual(self.browser.evaluate(ARE_VERIFIED), [])
        self.browser.evaluate(END_SESSION)
        self.browser.evaluate("void (location.hash = '#/search/me/note')")
        self.await_login_form()
        with self.reloading():
            self.give_password(BOB)
        self.see("Your inbox is empty")

    def check_orders(self) -> None:
        """Bob's inbox, from here on."""
        bob, now = self.jmap(BOB), time.time()
        question = letter("Ferry", "Cy <cy@partner.test>", BOB, "When does it leave?")
        answer = letter("Re: Ferry", "Di <di@partner.test>", BOB, "At noon.")
        answer["References"] = question["Message-ID"]
        mails = [(letter("Crane", "Bea <bea@partner.test>", BOB, "A long line.\n" * 100_000), 90), (question, 80), (answer, 70),
                 (letter("Anchor", "Eve <eve@partner.test>", BOB), 10)]
        for mail, days in mails:
            bob.call("Email/import", emails={"new": {
                "blobId": bob.upload(mail.as_bytes()).json()["blobId"], "mailboxIds": {bob.mailboxes()["Inbox"]: True},
                "receivedAt": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now - days * 86400))}})
        self.check_rows("Anchor", "Re: Ferry", "Crane")
        self.assertEqual(self.browser.text(".mail-age").splitlines(), ["Last 30 days", "Older"])
        self.choose("Newest first", "By sender", "menuitemradio")
        self.check_rows("Crane", "Ferry", "Anchor")
        self.choose("By sender", "Find large mail in all folders")
        self.see("1.", f"{row('Crane')} .size")
        self.assertEqual(self.browser.count(".mail-row"), 1)
        self.click(folder("Inbox"))
        self.choose("By sender", "Newest first", "menuitemradio")
        self.press("Unread")
        self.click(f"{row('Anchor')} a")
        self.see("3 unread", ".mail-list .title")
        self.keys("j")
        self.see("At noon", ".mail-reading")
        self.see("1 unread", ".mail-list .title")
        self.check_rows("Anchor", "Re: Ferry", "Crane")
        self.keys("u")
        self.press("All")
        self.press("Unread")
        self.check_rows("Crane")
        self.click(f"{row('Crane')} input")
        self.see("1 selected", ".mail-list .title")
        self.keys("I")
        self.check_rows()
        self.assertEqual(self.browser.text(".mail-list .title strong"), "Inbox")
        self.keys("z")
        self.check_rows("Crane")
        self.press("All")

    def check_single_messages(self) -> None:
        self.choose("View", "Show each message", "menuitemradio")
        self.check_rows("Anchor", "Re: Ferry", "Ferry", "Crane")
        self.click(f"{row('Re: Ferry')} a")
        self.see("At noon", ".mail-reading")
        self.assertEqual(self.browser.count(".read-message"), 1)
        self.keys("e")
        self.see("When does it leave?", ".mail-reading")
        self.check_rows("Anchor", "Ferry", "Crane")
        self.keys("z")
        self.choose("View", "Group into conversations", "menuitemradio")
        self.check_rows("Anchor", "Re: Ferry", "Crane")

    def check_pointer(self) -> None:
        self.browser.do("hover", selector=row("Anchor"))
        self.press("Delete: Anchor")
        self.check_rows("Re: Ferry")
        self.keys("z")
        self.browser.do("right_click", selector=row("Crane"))
        self.check_accessible("the menu of a row")
        self.press("Move to", role="menuitem")
        self.enter({"Find a folder": "Harbour"})
        self.press("Create “Harbour”")
        self.see("1", f"{folder('Harbour')} .count")
        self.browser.do("right_click", selector=folder("Harbour"))
        self.press("Mark all as read", role="menuitem")
        wait_until(lambda: not self.browser.count(f"{folder('Harbour')} .count"), "the count to go")
        self.browser.do("right_click", selector=folder("Harbour"))
        self.press("Colour", role="menuitem")
        self.see("Grey", "dialog")
        self.press("Grey")
        wait_until(lambda: self.browser.count('.mail-folders li[style*="--chroma"]:has-text("Harbour")'), "the colour")

    def check_columns(self) -> None:
        def size(selector: str, side: str) -> int:
            return int(self.browser.evaluate(f"document.querySelector('{selector}').offset{side}"))
        width = size(".mail-list", "Width")
        self.browser.do("drag", selector=".mail-list .mail-divider", onto=".mail-pane")
        wait_until(lambda: size(".mail-list", "Width") > width + 100, "a wider list")
        width = size(".mail-list", "Width")
        self.keys("ArrowLeft")
        wait_until(lambda: size(".mail-list", "Width") == width - 24, "a narrower list")
        self.choose("View", "Compact", "menuitemradio")
        wait_until(lambda: size(".mail-row", "Height") < 36, "rows of one line")
        self.choose("View", "No reading pane", "menuitemradio")
        wait_until(lambda: size(".mail-list", "Width") > 1100, "a list of the whole width")
        self.check_accessible("a compact list")
        self.click(f"{row('Anchor')} a")
        self.see("Please have a look", ".mail-reading")
        self.assertEqual(self.browser.count(".mail-row:visible"), 0)
        self.press("Back to the list")

    def swipe(self, subject: str, *xs: int) -> None:
        y = self.browser.evaluate(f"[...document.querySelectorAll('.subject')].find((one) => one.innerText === '{subject}')"
                                  ".getBoundingClientRect().top")
        for kind, points in (("touchStart", xs[:1]), *(("touchMove", (x,)) for x in xs[1:]), ("touchEnd", ())):
            self.browser.do("devtools", method="Input.dispatchTouchEvent",
                            parameters={"type": kind, "touchPoints": [{"x": x, "y": y} for x in points]})

    def check_swipes(self) -> None:
        self.browser.do("resize", width=360, height=740, scheme="light")
        wait_until(lambda: self.browser.count("ul.two"), "the rows of a phone")
        self.swipe("Re: Ferry", 100, 140, 160)
        self.swipe("Anchor", 100, 160, 260)
        self.see("Archived", ".mail-toasts")
        self.check_rows("Re: Ferry")
        self.swipe("Re: Ferry", 260, 200, 100)
        self.see("Moved to Trash", ".mail-toasts")
        self.press("Undo")
        self.check_rows("Re: Ferry")
        self.swipe("Re: Ferry", 260, 200, 100)
        self.check_rows()
        self.press("Folders")
        self.click(folder("Trash"))
        self.check_rows("Re: Ferry")
        wait_until(lambda: not self.browser.count(".mail-side:visible"), "the drawer to close")
        self.swipe("Re: Ferry", 260, 200, 100)
        self.see("Cancel", "dialog")
        self.press("Cancel")
        self.check_rows("Re: Ferry")


if __name__ == "__main__":
    enter_own_network()
    run_tests()
