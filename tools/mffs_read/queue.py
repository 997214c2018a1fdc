"""docs/format/queue.md and docs/format/envelope.md: the mails in the queue."""

import dataclasses

from mffs_read.replog import Entry, read_body_reference
from mffs_read.wire import Cursor, Damaged

ENQUEUE, OUTCOME, CONTROL, OUTCOME_WITH_NOTICE, CLOSE_ANSWERS, DIGEST, FOLLOW_UP = range(1, 8)
NEWEST_TYPE = FOLLOW_UP
NEWEST_VERSIONS = {ENQUEUE: 4, OUTCOME: 4, OUTCOME_WITH_NOTICE: 2, CONTROL: 4}
OPEN_ANSWERS = 4        # The version of a snapshot's pieces that have no mails.
WITH_TICKET = 3         # The version of enqueue entries whose mark names a ticket.
WITH_TYPED_ENVELOPE = 4  # Of those that all have a mark, which may be empty or name a ticket.
OPEN_TICKET = b"\x01"
LAST_TICKET_KIND = 3
WITH_FOLLOW_UPS = 5     # The version of those whose recipients may have follow-ups.
WITH_TYPED_ATTEMPTS = 6
WAITING, DELIVERED, HELD, BOUNCED = 0, 2, 3, 4
STATES = {WAITING: "waiting", DELIVERED: "delivered", HELD: "held", BOUNCED: "bounced"}
TOLD = 0x80
RELEASED = 0x40
HAS_FOLLOW_UPS = 0x20
CLASSES = ("normal", "known", "bulk", "suspect", "held", "unjudged")
CLASS_HELD, CLASS_UNJUDGED = 4, 5
HOLD, RELEASE, REQUEUE, RECLASS, REMOVE, JUDGE, REPLACE_ARCHIVE = range(1, 8)
BODY_TYPES = ("7BIT", "8BITMIME", "BINARYMIME")
TYPED_ENVELOPE = 6
ROLES = ("addressee", "list_post", "list_rest", "list_member", "archive", "addressed_archive", "policy_copy", "team_sent_copy",
         "forwarded", "returned")
ORIGINS = ("smtp", "submission", "lmtp", "jmap", "calendar", "rule", "rule_report", "list", "notice", "postmaster_notice",
           "dmarc_report", "tls_report")
RECIPIENTS_MAX = 1 << 20
ALIASES_MAX = 1 << 20


@dataclasses.dataclass
class Recipient:
    address: str
    state: int = WAITING
    attempts: int = 0
    next_attempt: int = 0
    answer: str = ""
    told_of_delay: bool = False
    follow_ups: int = 0     # A bit for each slot that is used.

    def is_over(self):
        return self.state in (DELIVERED, BOUNCED)


@dataclasses.dataclass
class QueuedMail:
    index: int
    queued: int
    mail_class: int
    body: object
    envelope: dict
    recipients: list


def read_envelope(data):
    cursor = Cursor(data, "an envelope")
    version = cursor.version(1, TYPED_ENVELOPE)
    flags, body, mail_class, ret, received = cursor.u8(), cursor.u8(), cursor.u8(), cursor.u8(), cursor.i64()
    if flags > 1 or body > 2 or mail_class >= len(CLASSES) or ret > 2:
        raise Damaged("an envelope has a value that cannot be")
    envelope = {"class": CLASSES[mail_class], "body": BODY_TYPES[body], "smtputf8": bool(flags), "received": received}
    for field in ("id", "sender", "envelope_id", "client", "helo", "account", "protocol"):
        envelope[field] = cursor.string()
    envelope["recipients"] = []
    for _ in range(cursor.count(RECIPIENTS_MAX, 3)):
        address, notify, original = cursor.string(), cursor.u8(), cursor.string()
        if notify > 15:
            raise Damaged("an envelope has a value that cannot be")
        envelope["recipients"].append({"address": address, "notify": notify, "original": original})
    if version >= 2:
        read_aliases(cursor)
    if version >= 3:
        cursor.text()       # Header fields: only couriers and the history ask for them.
    left = len(envelope["recipients"]) if version >= 4 else 0
    while left:
        count, _ = cursor.varint(), cursor.text()       # The address that so many were reached under.
        if not 0 < count <= left:
            raise Damaged("an envelope has a value that cannot be")
        left -= count
    for recipient in envelope["recipients"] if version >= 5 else ():
        role, note = cursor.u8(), cursor.text()
        if role >= (len(ROLES) if version == TYPED_ENVELOPE else 4) or (note and not role):
            raise Damaged("an envelope has a value that cannot be")
        if version == TYPED_ENVELOPE:
            recipient["role"] = ROLES[role]
    if version == TYPED_ENVELOPE:
        origin, owner_id, owner = cursor.u8(), cursor.varint(), cursor.string()
        if origin >= len(ORIGINS):
            raise Damaged("an envelope has a value that cannot be")
        envelope |= {"origin": ORIGINS[origin], "owner_id": owner_id, "owner": owner, "redirectors": read_aliases(cursor)}
    cursor.end()
    return envelope


def names_ticket(mark: bytes) -> bool:
    return len(mark) >= 17 and (len(mark) - 17) % 4 == 0 and 1 <= mark[0] <= LAST_TICKET_KIND


def read_aliases(cursor):
    return [cursor.string() for _ in range(cursor.count(ALIASES_MAX))]


def read_answer(cursor: Cursor) -> str:
    """The answer of an attempt. That of a typed one is without its actions."""
    data = cursor.text()
    if not data.startswith(b"\0"):
        return data.decode("utf-8", "surrogateescape")
    attempt = Cursor(data[1:], f"an attempt in {cursor.what}")
    if attempt.u8():
        attempt.varint()        # The hold.
    _, _, answer = attempt.varint(), attempt.text(), attempt.string()
    return answer


def read_state(cursor, version, byte):
    """(state, whether the sender was told)"""
    state, told = (byte & ~TOLD, bool(byte & TOLD)) if version >= 2 else (byte, False)
    if state not in STATES or (state == BOUNCED and version < 2):
        raise Damaged(f"{cursor.what} has a recipient in state {state}, which cannot be")
    return state, told


class QueueState:
    """The state machine of one queue partition."""

    def __init__(self, partition):
        self.partition = partition
        self.mails = {}
        self.marks: dict[int, bytes] = {}       # Of the open answers, by their index.

    def load(self, piece):
        cursor = Cursor(piece, "a piece of the queue's snapshot")
        version = cursor.version(1, WITH_TYPED_ATTEMPTS)
        if version == OPEN_ANSWERS:
            while cursor.left():
                self._read_answer(cursor)
            return
        while cursor.left():
            index, queued, mail_class = cursor.varint(), cursor.i64(), cursor.u8()
            body = read_body_reference(cursor)
            envelope = read_envelope(cursor.text())
            recipients = []
            for number in range(cursor.count(RECIPIENTS_MAX, 11)):
                byte = cursor.u8()
                has_follow_ups = byte & HAS_FOLLOW_UPS if version >= WITH_FOLLOW_UPS else 0
                follow_ups = cursor.u8() if has_follow_ups else 0
                state, told = read_state(cursor, version, byte & ~has_follow_ups & ~(RELEASED if version >= 3 else 0))
                attempts, next_attempt, answer = cursor.varint(), cursor.i64(), read_answer(cursor)
                if number >= len(envelope["recipients"]):
                    raise Damaged("a queued mail has more states than recipients")
                address = envelope["recipients"][number]["address"]
                recipients.append(Recipient(address, state, attempts, next_attempt, answer, told, follow_ups))
            self.mails[index] = QueuedMail(index, queued, mail_class, body, envelope, recipients)

    def apply(self, entry):
        if entry.type == 0:
            return
        cursor = Cursor(entry.meta(), f"entry {entry.index} of queue partition {self.partition:08x}")
        if entry.type > NEWEST_TYPE:
            raise Damaged(f"{cursor.what} has type {entry.type}, which a newer program wrote")
        version = cursor.version(1, NEWEST_VERSIONS.get(entry.type, 1))
        if entry.type == ENQUEUE:
            self._enqueue(entry, cursor, version)
        elif entry.type == OUTCOME:
            self._outcome(cursor, version)
        elif entry.type == OUTCOME_WITH_NOTICE:
            self._outcome_with_notice(entry, cursor)
        elif entry.type == CLOSE_ANSWERS:
            self._close_answers(cursor)
        elif entry.type == DIGEST:
            self._digest(entry, cursor)
        elif entry.type == FOLLOW_UP:
            self._follow_up(entry, cursor)
        else:
            self._control(cursor, version)

    def _read_answer(self, cursor: Cursor) -> None:
        index, _ = cursor.varint(), cursor.i64()
        self.marks[index] = bytes(cursor.text())

    def _close_answers(self, cursor: Cursor) -> None:
        index = 0
        for _ in range(cursor.varint()):
            index += cursor.varint()
            self.marks.pop(index, None)
        for _ in range(cursor.varint()):
            self._read_answer(cursor)

    def _is_admitted(self, mark: bytes) -> bool:
        """Its ticket is open, and the same mail has not used it before."""
        return OPEN_TICKET + mark[1:17] in self.marks.values() and mark not in self.marks.values()

    def _enqueue(self, entry, cursor, version):
        queued = cursor.i64()
        if version >= 2:
            mark = bytes(cursor.text())
            if version >= WITH_TICKET and names_ticket(mark) and not self._is_admitted(mark):
                return
            if mark:
                self.marks[entry.index] = mark
        envelope = read_envelope(cursor.take(cursor.left()))
        recipients = [Recipient(one["address"], next_attempt=queued) for one in envelope["recipients"]]
        mail_class = entry.mail_class
        mail = QueuedMail(entry.index, queued, mail_class, entry.mail(), envelope, recipients)
        self.mails[entry.index] = mail
        if mail_class == CLASS_HELD:
            self._hold(mail)

    def _outcome_with_notice(self, entry, cursor):
        outcome = Cursor(cursor.text(), cursor.what)
        takes_notice = self._outcome(outcome, outcome.version(1, NEWEST_VERSIONS[OUTCOME]))
        version = cursor.version(1, WITH_TYPED_ENVELOPE)
        if takes_notice:
            self._enqueue(entry, cursor, version)

    def _digest(self, entry, cursor):
        for _ in range(cursor.count(RECIPIENTS_MAX, 10)):
            index, number, kept_until = cursor.varint(), cursor.varint(), cursor.i64()
            mail = self.mails.get(index)
            if mail is None or number >= len(mail.recipients) or mail.recipients[number].state != HELD:
                continue
            mail.recipients[number].told_of_delay, mail.recipients[number].next_attempt = True, kept_until
        self._enqueue(entry, cursor, cursor.version(1, WITH_TYPED_ENVELOPE))

    def _follow_up(self, entry: Entry, cursor: Cursor) -> None:
        cause, number, slot = self.mails.get(cursor.varint()), cursor.varint(), 1 << cursor.u8()
        recipient = cause.recipients[number] if cause is not None and number < len(cause.recipients) else None
        if recipient is not None and not recipient.is_over() and not recipient.follow_ups & slot:
            recipient.follow_ups |= slot
            self._enqueue(entry, cursor, cursor.version(1, WITH_TYPED_ENVELOPE))

    def _outcome(self, cursor, version):
        """Whether a notice that comes with it is taken: it tells something new."""
        index = cursor.varint()
        if version >= 3:
            cursor.i64()
        changes = []
        for _ in range(cursor.count(RECIPIENTS_MAX, 11)):
            changes.append((cursor.varint(), *read_state(cursor, version, cursor.u8()), cursor.i64(), read_answer(cursor)))
            if version >= 3:
                cursor.text(), cursor.text()
        cursor.end()
        mail = self.mails.get(index)
        if mail is None:
            return False
        is_news = False
        for number, state, told, next_attempt, answer in changes:
            if number >= len(mail.recipients) or mail.recipients[number].is_over():
                continue
            recipient = mail.recipients[number]
            is_news = is_news or (told and not (state == WAITING and recipient.told_of_delay))
            if told and not (mail.mail_class == CLASS_HELD and recipient.state == HELD):
                recipient.told_of_delay = True
            recipient.attempts += 1
            recipient.answer = answer
            if recipient.state != HELD or state == DELIVERED or (state == BOUNCED and told):
                recipient.state, recipient.next_attempt = state, next_attempt
        self._drop_if_done(mail)
        return is_news

    def _control(self, cursor, version):
        index, operation, mail_class, time = cursor.varint(), cursor.u8(), cursor.u8(), cursor.i64()
        named = [cursor.varint() for _ in range(cursor.count(RECIPIENTS_MAX))] if version in (2, 4) else []
        if version == 3:
            cursor.text()       # Header fields, as in the envelope.
        archive = cursor.string() if version == 4 else ""
        cursor.end()
        mail = self.mails.get(index)
        if mail is None:
            return
        if operation == REPLACE_ARCHIVE:
            self._replace_archive(mail, time, named, archive)
        elif named:
            self._control_named(mail, operation, mail_class, time, named)
        elif operation == REMOVE:
            del self.mails[index]
        elif operation == HOLD:
            self._hold(mail)
        elif operation == RECLASS or (operation == JUDGE and mail.mail_class == CLASS_UNJUDGED):
            self._set_class(mail, mail_class)
            if mail_class == CLASS_HELD:
                self._hold(mail)
        elif operation == JUDGE:
            pass        # An operator has said meanwhile what it is.
        elif operation in (RELEASE, REQUEUE):
            for recipient in mail.recipients:
                if operation == RELEASE and recipient.state == HELD:
                    recipient.state, recipient.attempts, recipient.next_attempt = WAITING, 0, time
                elif operation == REQUEUE and recipient.state == WAITING:
                    recipient.next_attempt = time
        else:
            raise Damaged(f"{cursor.what} has operation {operation}, which is not known")

    def _control_named(self, mail, operation, mail_class, time, named):
        if operation in (RELEASE, RECLASS):
            self._set_class(mail, mail_class)
        for recipient in [mail.recipients[number] for number in named if number < len(mail.recipients)]:
            if recipient.state == HELD and operation == REMOVE:
                recipient.state = BOUNCED
            elif recipient.state == HELD and operation == RELEASE:
                recipient.state, recipient.attempts, recipient.next_attempt, recipient.told_of_delay = WAITING, 0, time, False
        self._drop_if_done(mail)

    @staticmethod
    def _replace_archive(mail, time, named, archive):
        for recipient in [mail.recipients[number] for number in named if number < len(mail.recipients)]:
            if not recipient.is_over():
                recipient.address = archive
            if recipient.state == WAITING:
                recipient.attempts, recipient.next_attempt = 0, time

    @staticmethod
    def _set_class(mail, mail_class):
        if mail_class == CLASS_HELD and mail.mail_class != CLASS_HELD:
            for recipient in mail.recipients:
                recipient.told_of_delay = False
        mail.mail_class = mail_class

    @staticmethod
    def _hold(mail):
        for recipient in mail.recipients:
            if recipient.state == WAITING:
                recipient.state = HELD

    def _drop_if_done(self, mail):
        if not any(recipient.state in (WAITING, HELD) for recipient in mail.recipients):
            del self.mails[mail.index]
