"""A running node with colleagues, a room, a list and a team, and Pat outside: their copies of meetings, and their mail."""

import copy
import email
import email.utils
import urllib.parse
from typing import NamedTuple

from dav.dav_client import CALENDAR, CALENDARS, DavClient
from dav.imitated_invitations import google
from dav.invitations_test import DAY, PAT, ROOM, TEAM, InvitationCase
from dav.meeting_copy import DAVX5, Client, Copy, read_copy, write_copy
from dav.meeting_model import LIST, MEMBERS
from dav.meeting_outsider import Outsider
from fixtures.cluster_case import PATIENCE
from fixtures.organisation import ALICE, BOB, CAROL, Json
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until

COLLEAGUES = (ALICE, BOB, CAROL)
KEEPER = "keeper@example.test"  # Sees the room's calendar and mail.
WORK = CALENDARS + "work/"


class Mail(NamedTuple):
    sender: str
    recipient: str
    method: str
    message: Copy
    stamp: str
    text: bytes


def read_mail(recipient: str, text: bytes) -> Mail | None:
    """None: it has no calendar."""
    mail = email.message_from_bytes(text)
    part = next((part for part in mail.walk() if part.get_content_type() == "text/calendar"), None)
    if part is None:
        return None
    message = read_copy(part.get_payload(decode=True).decode())
    stamp = max(event.stamp for event in message.events.values())
    return Mail(email.utils.parseaddr(mail["From"])[1], recipient, part.get_param("method"), message, stamp, text)


class Account:
    """The calendars and the INBOX of `owner`, as `user` reaches them."""

    def __init__(self, case: InvitationCase, owner: str, user: str) -> None:
        self.owner = owner
        self.dav: DavClient = case.dav(user)
        self.imap = case.enterContext(case.imap(user))
        self.mails_read = 0
        if owner == user:
            assert self.dav.make(WORK).status == 201
            self.calendars, self.inbox = [CALENDAR, WORK], "INBOX"
        else:
            self.calendars, self.inbox = [path for path in self.dav.collections() if "~" in path], f"Shared/{owner}/INBOX"

    def find(self, uid: str) -> tuple[str, str, str] | None:
        """The calendar, the path and the text."""
        condition = f'<C:prop-filter name="UID"><C:text-match>{uid}</C:text-match></C:prop-filter>'
        found = [(calendar, *one) for calendar in self.calendars for one in self.dav.query(calendar, condition).items()]
        assert len(found) <= 1, f"{self.owner} has several copies: {found}"
        return found[0] if found else None

    def new_mails(self) -> list[bytes]:
        status, (count,) = self.imap.select(f'"{self.inbox}"', readonly=True)
        assert status == "OK", count
        first, self.mails_read = self.mails_read + 1, int(count)
        fetched = self.imap.fetch(f"{first}:{self.mails_read}", "(BODY.PEEK[])")[1] if first <= self.mails_read else []
        return [part[1] for part in fetched if isinstance(part, tuple)]


class Site:
    def __init__(self, case: InvitationCase) -> None:
        self.case = case
        case.start_site()
        case.add(*MEMBERS, KEEPER)
        case.posthorn("list", "add", LIST, *MEMBERS)
        case.posthorn("team", "add", TEAM, ALICE)
        case.posthorn("calendar", "add-room", ROOM)
        case.posthorn("acl", "grant", ROOM, KEEPER, "--rights", "admin")
        users = {person: person for person in (*COLLEAGUES, *MEMBERS)} | {ROOM: KEEPER, TEAM: ALICE}
        self.accounts = {owner: Account(case, owner, user) for owner, user in users.items()}
        self.outsider = Outsider(self.hand_in)
        self.far_mails_read = 0
        self.mails: list[Mail] = []  # All that have arrived.
        # Whoever has taken one of Pat's invitations gets the next ones without a click.
        for person in (*COLLEAGUES, *MEMBERS):
            first = google("REQUEST", PAT, person, "Hello", "UID:hello", f"DTSTAMP:{DAY}T000000Z", f"DTSTART:{DAY}T090000Z",
                           f"ORGANIZER:mailto:{PAT}", f"ATTENDEE:mailto:{person}")
            case.assertEqual(self.click(person, "apply", first.encode())["effect"], "added")

    def read(self, owner: str, uid: str) -> Copy:
        """It has no events if the owner lacks the meeting."""
        if owner == PAT:
            return copy.deepcopy(self.outsider.copies.get(uid, Copy(uid)))
        found = self.accounts[owner].find(uid)
        return read_copy(found[2]) if found else Copy(uid)

    def write(self, owner: str, meeting: Copy, client: Client) -> bool:
        """Returns whether the node says that it has sent mail."""
        if owner == PAT:
            self.outsider.write(meeting, client)
            return False
        account = self.accounts[owner]
        path, condition = f"{CALENDAR}{meeting.uid}.ics", {"If_None_Match": "*"}
        if found := account.find(meeting.uid):
            path = found[1]
            tags = account.dav.http("GET", path).headers
            condition = {"If_Schedule_Tag_Match": tags["Schedule-Tag"]} if client is DAVX5 else {"If_Match": tags["ETag"]}
        response = account.dav.put(path, write_copy(meeting, client), **condition)
        assert response.status in (201, 204), response
        return response.headers.get("Posthorn-Mail-Sent") == "T"

    def click(self, owner: str, action: str, mail: bytes, **parameters: str) -> Json:
        account = self.accounts[owner]
        query = urllib.parse.urlencode({"invitation": action, **parameters})
        response = account.dav.http("POST", f"{account.calendars[0]}?{query}", mail, Content_Type="message/rfc822")
        assert response.status == 200, response
        receipt: Json = response.json()
        return receipt

    def hand_in(self, text: str) -> None:
        self.case.hand_in(text)
        self.await_queue()

    def await_queue(self) -> None:
        wait_until(lambda: queue_is_empty(self.case.node), "an empty queue", PATIENCE)

    def settle(self) -> list[Mail]:
        """Waits until no mail is under way, and returns what has arrived since the last call, the oldest first."""
        # The longest chain is an invitation, the room's refusal, and the notice of that to the guests.
        for _ in range(3):
            for owner in self.accounts:
                wait_until(lambda: not self.case.node.call("scheduled.list", address=owner)["mails"], f"{owner}'s outbox", PATIENCE)
            self.await_queue()
        texts = [(owner, text) for owner, account in self.accounts.items() for text in account.new_mails()]
        texts += [(recipient, taken.text) for taken in self.case.far.mails[self.far_mails_read:] for recipient in taken.recipients]
        self.far_mails_read = len(self.case.far.mails)
        mails = sorted(filter(None, (read_mail(*one) for one in texts)), key=lambda mail: mail.stamp)
        for mail in mails:
            if mail.recipient == PAT:
                self.outsider.receive(mail.method, mail.message)
        self.mails += mails
        return mails
