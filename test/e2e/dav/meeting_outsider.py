"""Pat's calendar at Outlook or Google, which knows of a meeting only what the mails say."""

import copy
import dataclasses
import datetime
from collections.abc import Callable

from dav.imitated_invitations import google, outlook
from dav.invitations_test import PAT
from dav.meeting_copy import ALL, NEEDS_ACTION, OUTLOOK, ZONE, Client, Copy, Event, Key, Time, write_event
from dav.meeting_model import MEMBERS


def guests_of(event: Event) -> list[str]:
    """The members of the list get their mail through it."""
    return [] if event.is_cancelled else sorted(event.attendees.keys() - {PAT, *MEMBERS})


def has_changed(old: Event, new: Event) -> bool:
    return (old.start, old.title, guests_of(old)) != (new.start, new.title, guests_of(new))


class Outsider:
    """Each of its mails has one event, so a series comes without its overrides."""

    def __init__(self, hand_in: Callable[[str], None]) -> None:
        self.hand_in = hand_in
        self.copies: dict[str, Copy] = {}  # By UID.
        self.stamp = Time.now(ZONE)

    def receive(self, method: str, message: Copy) -> None:
        stored = self.copies.setdefault(message.uid, Copy(message.uid))
        if method in ("REPLY", "COUNTER"):
            self.take_answers(message, stored)
        elif method in ("REQUEST", "CANCEL"):
            stored.events = ({} if ALL in message.events else stored.events) | copy.deepcopy(message.events)

    @staticmethod
    def take_answers(message: Copy, stored: Copy) -> None:
        """An answer to the series is also for the overrides that the guest does not name, if they had the same answer."""
        (guest,) = {address for event in message.events.values() for address in event.attendees}
        if ALL in message.events:
            former = stored.at(ALL).answer_of(guest)
            for event in stored.events.values():
                if event.answer_of(guest) == former:
                    event.set_answer(guest, message.at(ALL).answer_of(guest))
        for key, event in message.events.items():
            if key in stored.dates():
                stored.override(key).set_answer(guest, event.answer_of(guest))

    def write(self, after: Copy, service: Client) -> None:
        """Stores what Pat has edited, and sends what follows from it."""
        before, self.copies[after.uid] = self.copies.get(after.uid), after
        if PAT in next(iter(after.events.values())).organizer:
            self.tell_guests(before, after, service)
            return
        changed = {key for key, event in after.events.items() if event.answer_of(PAT) != before.at(key).answer_of(PAT)}
        for key, event in after.events.items():
            if changed & {key, ALL} and not event.is_cancelled:
                self.answer("REPLY", after.uid, key, event, service)

    def propose(self, uid: str, key: Key, answer: str, start: Time, service: Client) -> None:
        event = self.copies[uid].override(key)
        event.set_answer(PAT, answer)
        self.answer("COUNTER", uid, key, dataclasses.replace(event, start=start), service)

    def answer(self, method: str, uid: str, key: Key, event: Event, service: Client) -> None:
        (organizer,) = event.organizer
        short = Event(event.start, event.title, {} if service is OUTLOOK else event.organizer, {PAT: event.attendees[PAT]},
                      sequence=event.sequence)
        self.send(method, organizer, uid, key, short, service)

    def tell_guests(self, before: Copy | None, after: Copy, service: Client) -> None:
        """SEQUENCE is counted for the whole meeting. Outlook raises it with each change, and Google not for a text."""
        had, has = guests_of(before.at(ALL)) if before else [], guests_of(after.at(ALL))
        cancels = [(guest, ALL) for guest in had if guest not in has]
        cancels += [(guest, key) for guest in had for key in after.at(ALL).excluded if key not in before.at(ALL).excluded]
        requests = [(guest, key) for guest in has for key, event in after.events.items()
                    if guest not in had or has_changed(before.at(key), event)]
        sequence = max(event.sequence for version in (before or after, after) for event in version.events.values())
        sequence += bool(cancels or service is OUTLOOK)
        for guest, key in cancels:
            self.send("CANCEL", guest, after.uid, key, dataclasses.replace(before.at(key), sequence=sequence, is_cancelled=True), service)
        for guest, key in requests:
            after.events[key].sequence = sequence
            event = copy.deepcopy(after.events[key])
            if service is OUTLOOK:  # It tells nobody's answer.
                event.attendees = {address: {"PARTSTAT": NEEDS_ACTION, "RSVP": "TRUE"} for address in event.attendees}
            self.send("REQUEST", guest, after.uid, key, event, service)

    def send(self, method: str, recipient: str, uid: str, key: Key, event: Event, service: Client) -> None:
        self.stamp += datetime.timedelta(seconds=1)
        compose = outlook if service is OUTLOOK else google
        self.hand_in(compose(method, PAT, recipient, event.title, *write_event(uid, key, event, service, self.stamp)))
