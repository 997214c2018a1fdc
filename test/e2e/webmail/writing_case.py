"""Steps of a user who writes mail."""

import email
import email.message
import email.policy
from typing import Any

from fixtures.organisation import BOB
from fixtures.posthorn_node import wait_until
from webmail.reading_case import ReadingCase

CAROL, TEAM = "carol@example.test", "desk@example.test"
WINDOW = ".write-window.front"
EDITOR = f"document.querySelector('{WINDOW} .write-editor')"
# All that pages have stored: the keys of localStorage and sessionStorage, and a table's name for each row of IndexedDB.
KEPT = """(async () => {
  const answer = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
  const kept = Object.keys({ ...localStorage, ...sessionStorage });
  for (const { name } of await indexedDB.databases()) {
    const database = await answer(indexedDB.open(name));
    for (const table of database.objectStoreNames)
      kept.push(...Array(await answer(database.transaction(table).objectStore(table).count())).fill(table));
  }
  return kept;
})()"""
DEVICE_SETTINGS = ("language", "theme")


def shape_of(mail: email.message.Message) -> list[str]:
    return [part.get_content_type() for part in mail.walk()]


def content_of(mail: email.message.EmailMessage, media_type: str) -> Any:
    return next(part for part in mail.walk() if part.get_content_type() == media_type).get_content()


class WritingCase(ReadingCase):
    """Bob writes, and is in a team."""

    def start_writing(self, more: str = "") -> None:
        self.start_site(more)
        self.add(CAROL)
        self.posthorn("team", "add", TEAM, BOB)
        self.bob = self.jmap(BOB)

    def keys(self, *names: str) -> None:
        for name in names:
            self.browser.do("key", name=name)

    def type(self, text: str) -> None:
        self.browser.do("type", text=text)

    def compose(self, to: str = "", subject: str = "") -> None:
        self.browser.do("click", selector=".mail-side .compose")
        self.until("document.activeElement.name === 'to'")
        if to:
            self.enter({"To": to, "Subject": subject})

    def hand_over(self, event: str, name: str, media_type: str, content: str) -> None:
        """Pastes or drops a file into the editor. `content` is an expression."""
        self.browser.evaluate(f"""{{
          const files = new DataTransfer();
          files.items.add(new File([{content}], "{name}", {{ type: "{media_type}" }}));
          const options = {{ bubbles: true, cancelable: true, clipboardData: files, dataTransfer: files }};
          document.querySelector("{WINDOW} :is(.write-editor, .write-plain)")
            .dispatchEvent(new {"ClipboardEvent" if event == "paste" else "DragEvent"}("{event}", options));
        }}""")

    def compose_by_input_method(self, text: str) -> None:
        """The Enter that chooses a candidate belongs to the input method, also with Ctrl."""
        self.browser.do("devtools", method="Input.imeSetComposition", parameters={"text": "とうきょう", "selectionStart": 5, "selectionEnd": 5})
        for key, modifiers in (("Enter", 0), ("Enter", 2), ("Escape", 0)):
            self.browser.do("devtools", method="Input.dispatchKeyEvent",
                            parameters={"type": "rawKeyDown", "key": key, "windowsVirtualKeyCode": 229, "modifiers": modifiers})
        self.browser.do("devtools", method="Input.insertText", parameters={"text": text})

    def lose_session(self) -> None:
        self.browser.do("devtools", method="Network.clearBrowserCookies", parameters={})

    def change_user(self, account: str) -> None:
        """The page that finds another user's settings erases them, and is loaded again."""
        self.browser.do("leave")
        self.lose_session()
        self.browser.open(self.url)
        self.await_login_form()
        with self.reloading():
            self.give_password(account)

    def chips(self) -> list[str]:
        return list(self.browser.evaluate(f"[...document.querySelectorAll('{WINDOW} .write-chip [title]')].map((chip) => chip.title)"))

    def received(self, account: str, subject: str) -> email.message.EmailMessage:
        def found() -> list[email.message.EmailMessage]:
            mails = [email.message_from_bytes(bytes(mail), policy=email.policy.default) for mail in self.mails(account).values()]
            return [mail for mail in mails if mail["Subject"] == subject]
        wait_until(found, f"'{subject}' for {account}", 60)
        return found()[0]

    def drafts(self) -> list[str]:
        drafts = [one["id"] for one in self.bob.call("Mailbox/get")["list"] if one["role"] == "drafts"]
        emails = self.bob.call("Email/get", properties=["subject", "mailboxIds"])["list"]
        return sorted(one["subject"] for one in emails if set(one["mailboxIds"]) & set(drafts))

    def await_drafts(self, *subjects: str) -> None:
        wait_until(lambda: self.drafts() == sorted(subjects), f"the drafts {subjects}", 60)

    def submissions(self) -> list[bool]:
        """Whether each is canceled. A mail can arrive before its submission is final."""
        return sorted(one["undoStatus"] == "canceled" for one in self.bob.call("EmailSubmission/get")["list"])

    def kept(self) -> list[str]:
        return [name for name in self.browser.evaluate(KEPT) if name not in DEVICE_SETTINGS]

    def set_undo_time(self, seconds: int) -> None:
        self.browser.evaluate(f"localStorage.setItem('mail.undo_seconds', '{seconds}')")

    def open_bar(self, subject: str) -> None:
        self.browser.do("click", selector=f".write-window .name:has-text('{subject}')")

    def choose_logout(self, account: str = BOB) -> None:
        self.press(account)
        self.press("Log out", role="menuitem")

    def send_now(self) -> None:
        self.press("Send")
        self.until("!document.querySelector('.write-window')")
