"""docs/format/store.md: accounts, mailboxes and the mails in them."""

import collections
import dataclasses
import itertools
import struct
from collections.abc import Callable

from mffs_read import calendars, deleted, grants
from mffs_read.queue import read_aliases
from mffs_read.replog import Body, Entry, read_body_reference
from mffs_read.wire import Cursor, Damaged

(CREATE_ACCOUNT, SET_PASSWORD, REMOVE_ACCOUNT, DELIVER, CREATE_MAILBOX, DELETE_MAILBOX, RENAME_MAILBOX, SUBSCRIBE, APPEND, STORE_FLAGS, COPY,
 EXPUNGE, PURGE, IMPORT, SET_UIDS, IMPORT_FLAGS, STORE_FLAGS_IF, SPECIAL_MAILBOXES, SET_QUOTA, QUOTA_WARNING, CREDENTIALS, DELIVER_DIRECT, RAISE_IDS,
 CLOSE_ANSWERS, SITE_VALUE, CHANGE_VALUES, FILE, STORE_SHARED_FLAGS, STAGE, RESTORE, FORGET, SWAP_CREDENTIALS, RENAME_ACCOUNT,
 FORGET_ADDRESS, PUT_BLOB, REMOVE_BLOBS, EXPUNGE_COPIES, INDEX_EMAILS, EXPIRE_EMAILS, ADVANCE_LOG, CHANGE_MAILBOX,
 CHANGE_COLLECTIONS) = range(1, 43)
NEWEST_TYPE = CHANGE_COLLECTIONS
MAKES_ACCOUNT, ADDS_KEYS = 0, 2
CREATES, UPDATES, DESTROYS_WITH_MAIL, CREATES_RESTRICTED = 0, 1, 3, 4
SYSTEM_FLAGS = ("\\Seen", "\\Answered", "\\Flagged", "\\Deleted", "\\Draft")
SEEN, DELETED = 1, 8
PIECE, LAST_PIECE, REMOVE_VALUE = 0, 1, 2
LEAST_CHARGE = 16 << 10
REPLACE, ADD, REMOVE = 0, 1, 2
NO_SELECT, SUBSCRIBED = 1, 2
HAS_SPECIAL, HAS_SCRAM_KEYS = 1, 2
USES_MAX = 5
ITEMS_MAX = 1 << 20
KEYWORDS_MAX = 256
SEEN_MARK = "\\Seen-"
SEEN_MARKS_MAX = 2048
KEYWORDS_AND_MARKS_MAX = KEYWORDS_MAX + SEEN_MARKS_MAX
UID_MAX = 0xFFFFFFFF
NO_ID, QUEUED, DIRECT = 0, 1, 2
HOUR_US = 3600 * 1000000
EXCEPTIONS_MAX = 16384
UIDS_MAX = 20000
PERCENTAGES_MAX = 10
ERA = 1 << 28       # MODSEQs of one.
STEP = 1 << 20
RAISED_AT_ONCE = 1000
BATCH_CHANGES_MAX = 1000
BATCHES_REMEMBERED = 32
PURGED_AT_ONCE = 1000
WITH_KEEP = 9       # The version of an entry that keeps what it removes.
WITH_GRANTS = 10    # The version of an entry that also changes the access list.
NEWEST_VERSIONS = {CREATE_MAILBOX: WITH_GRANTS, DELIVER_DIRECT: 7, COPY: WITH_KEEP, DELETE_MAILBOX: WITH_KEEP, EXPUNGE: WITH_KEEP,
                   DELIVER: 6, APPEND: 2, CREDENTIALS: 8, FILE: 2, STAGE: 2, RESTORE: 2, EXPUNGE_COPIES: WITH_KEEP,
                   RENAME_MAILBOX: WITH_GRANTS, SET_UIDS: WITH_GRANTS, CHANGE_MAILBOX: WITH_GRANTS, CHANGE_COLLECTIONS: 2}


@dataclasses.dataclass
class Message:
    system: int
    keywords: frozenset     # Positions in the mailbox's list.
    date: int
    body: Body
    prefix: bytes
    touched: bool = False   # Its flags were changed by another than an import.
    modseq: int = 0


@dataclasses.dataclass
class Mailbox:
    account: int
    uid_validity: int
    name: str
    uid_next: int = 1
    modseq: int = 1         # The highest.
    keywords: list = dataclasses.field(default_factory=list)
    messages: dict = dataclasses.field(default_factory=dict)
    origins: dict = dataclasses.field(default_factory=dict)     # UIDs of imported mails.
    import_modseqs: dict = dataclasses.field(default_factory=dict)     # UID -> MODSEQ, from a snapshot.

    def add(self, message):
        self.modseq += 1
        message.modseq = self.modseq
        self.messages[self.uid_next] = message
        self.uid_next += 1

    def has_room_for(self, count):
        return self.uid_next + count <= UID_MAX

    def positions_of(self, names, add):
        """Positions of these keywords, whatever their case; None when there would be too many. Without `add` unknown ones are left out."""
        table, found = list(self.keywords), set()
        for name in names:
            known = [position for position, other in enumerate(table) if other.lower() == name.lower()]
            if known:
                found.add(known[0])
            elif add:
                found.add(len(table))
                table.append(name)
        marks = sum(name.startswith(SEEN_MARK) for name in table)
        if marks > SEEN_MARKS_MAX or len(table) - marks > KEYWORDS_MAX:
            return None
        self.keywords = table
        return frozenset(found)

    def flags_of(self, message):
        system = [name for bit, name in enumerate(SYSTEM_FLAGS) if message.system >> bit & 1]
        return system + sorted((name for name in self.keywords_of(message) if not name.startswith(SEEN_MARK)), key=str.lower)

    def item_of(self, kind: int, number: int, message: Message) -> deleted.Item:
        keywords = sorted(self.keywords_of(message), key=str.lower)
        return deleted.Item(kind, number, message.system, keywords, message.date, message.prefix, message.body)

    def outside_scope(self, message: Message, may_change_keywords: bool, seen_mark: str) -> frozenset[int]:
        """The message's keywords that stay when its flags are replaced."""
        return frozenset(position for position, name in enumerate(self.keywords) if position in message.keywords
                         and not (name == seen_mark if name.startswith(SEEN_MARK) else may_change_keywords))

    def keywords_of(self, message):
        return [self.keywords[position] for position in sorted(message.keywords) if position < len(self.keywords)]


@dataclasses.dataclass
class Name:
    mailbox: int = 0
    no_select: bool = False
    subscribed: bool = False
    use: int = 0

    def in_tree(self):
        return self.mailbox != 0 or self.no_select


@dataclasses.dataclass
class Account:
    address: str
    uid_validity_next: int
    has_special: bool = False
    own: tuple = (0, 0)     # Bytes and mails: 0 is as configured, else the limit and 1.
    warned: int = 0
    names: dict = dataclasses.field(default_factory=dict)
    values: dict = dataclasses.field(default_factory=dict)      # Name (bytes) -> (revision, bytes).
    values_usage: tuple[int, int] = (0, 0)      # Their count and their bytes.
    batches: list = dataclasses.field(default_factory=list)     # (id, revision) of the last ones that changed them, the oldest first.

    def in_tree(self, name):
        return name in self.names and self.names[name].in_tree()

    def below(self, name):
        return [other for other in self.names if other.startswith(name + "/")]

    def tidy(self, name):
        if not self.names[name].in_tree() and not self.names[name].subscribed:
            del self.names[name]

    def has_room_for(self, name, names_max):
        needed = 1 + sum(parent not in self.names for parent in parents_of(name))
        return len(self.names) + needed <= names_max


def size_of(message):
    return len(message.prefix) + (message.body.size if message.body is not None else 0)


def usage_of(values: dict) -> tuple[int, int]:
    """The count and the bytes of an account's values."""
    return len(values), sum(len(name) + len(text) for name, (_, text) in values.items())


def raised(following, least):
    return max(following + min(STEP, (UID_MAX - following) // 2), least)


def parents_of(name):
    return [name[:at] for at, letter in enumerate(name) if letter == "/"]


def read_flags(cursor):
    return cursor.u8(), [cursor.string() for _ in range(cursor.count(KEYWORDS_AND_MARKS_MAX))]


def read_uids(cursor):
    """[(first, last)]; a gap counts from the UID after the last range, the first one from 0."""
    ranges, after, total = [], 0, 0
    for _ in range(cursor.count(UIDS_MAX, 2)):
        first = after + cursor.varint()
        last = first + cursor.varint()
        total += last - first + 1
        if total > UIDS_MAX or last > UID_MAX:
            raise Damaged(f"{cursor.what} names UIDs that cannot be")
        ranges.append((first, last))
        after = last + 1
    return ranges


class Quota:
    """What an entry that brings mail says behind its fields, from version 2 on."""

    def __init__(self, cursor):
        self.enforced = cursor.u8()
        self.configured = cursor.varint(), cursor.varint()
        self.percentages = [cursor.u8() for _ in range(cursor.count(PERCENTAGES_MAX))]

    def limits_of(self, account):
        return [own - 1 if own else configured for own, configured in zip(account.own, self.configured)]

    def reached(self, usage, limits):
        percent = max(-(-100 * used // limit) if limit else 0 for used, limit in zip(usage, limits))
        return max((one for one in self.percentages if one <= percent), default=0)


class Watermark:
    """Which mails of a queue partition are settled: all under the index but for the exceptions."""

    def __init__(self, cursor):
        self.index = cursor.varint()
        self.exceptions, last = set(), 0
        for _ in range(cursor.count(EXCEPTIONS_MAX)):
            last += cursor.varint()
            self.exceptions.add(last)

    def settles(self, index):
        return index < self.index and index not in self.exceptions


class Batch:
    """Changes of account values: docs/format/account-values.md"""

    def __init__(self, cursor: Cursor) -> None:
        self.account, self.id, self.created, self.is_retry = cursor.varint(), cursor.u64(), cursor.varint(), cursor.u8()
        self.limits = cursor.varint(), cursor.varint()
        self.changes = [(cursor.text(), cursor.text() if cursor.u8() else None, cursor.varint() if cursor.u8() else None)
                        for _ in range(cursor.count(BATCH_CHANGES_MAX, 4))]

    def apply_to(self, owner: Account | None) -> bool:
        """False: it is refused, or was applied before."""
        if owner is None or self.id in dict(owner.batches):
            return False
        if self.is_retry and len(owner.batches) == BATCHES_REMEMBERED and self.created < owner.batches[0][1]:
            return False
        if any(expected not in (None, owner.values.get(name, (0,))[0]) for name, _, expected in self.changes):
            return False
        revision = max(owner.batches[-1][1] + 1 if owner.batches else 1, self.created)
        # Account 0 may have millions of values, so only the changed ones are looked at.
        old = {name: owner.values[name] for name, _, _ in self.changes if name in owner.values}
        new = {name: (revision, text) for name, text, _ in self.changes if text is not None}
        usage = [before - less + more for before, less, more in zip(owner.values_usage, usage_of(old), usage_of(new))]
        if any(after > max(limit, before) for after, limit, before in zip(usage, self.limits, owner.values_usage)):
            return False
        for name in old:
            del owner.values[name]
        owner.values.update(new)
        owner.values_usage, owner.batches = (usage[0], usage[1]), [*owner.batches, (self.id, revision)][-BATCHES_REMEMBERED:]
        return True


@dataclasses.dataclass
class SiteValue:
    put: int
    pieces: list

    def size(self):
        return sum(len(piece) for piece in self.pieces)


class StoreState:
    """The state machine of one mailbox partition."""

    def __init__(self, partition):
        self.partition = partition
        self.next_number = 1
        self.uid_validity_floor = 0
        self.time = self.horizon = 0
        self.applied = 0            # The last entry of which the snapshot shows the effect.
        self.accounts = {}
        self.account_zero = Account("", 0)      # It has only values: the site table, or the audit log.
        self.mailboxes = {}
        self.delivered = set()      # (queue partition, index, recipient)
        self.direct = {}            # (mailbox, id) -> time
        self.watermarks = {}
        self.warnings = {}          # Account -> percentage: due.
        self.uid_validities = {}    # Address -> [its account's first, the greatest below that was taken along, the greatest of a mailbox that is gone].
        self.site = {}              # Name -> SiteValue: what is kept for the whole site.
        self.coming = {}            # The same of values whose last piece has not come.
        self.deleted: dict[int, deleted.DeletedMail] = collections.defaultdict(deleted.DeletedMail)     # By account.
        # Deleted mailboxes whose messages are kept: the account, and the mailbox unless a snapshot has left it in `mailboxes`.
        self._purging: dict[int, tuple[int, Mailbox | None]] = {}
        self._keeps_as: int | None = None       # The kind that the entry at work keeps expunged messages as.
        self._grants_batch: tuple[int, int] | None = None       # The id and the time, if the entry at work changes grants.
        self._pieces = {}           # (put, number) -> bytes, of a snapshot.
        self._version = 1           # Of the entry at work.
        self._messages, self._bodies = [], {}

    # Snapshots

    def load(self, piece):
        cursor = Cursor(piece, "a piece of the store's snapshot")
        cursor.version(1, 4)
        while cursor.left():
            self._load_row(cursor.text(), Cursor(cursor.text(), "a row of the store's snapshot"))
        self._join_rows()

    def _load_row(self, key, value):
        kind, fields = key[:1], Cursor(key[1:], "a row's key")
        number = lambda: int.from_bytes(fields.take(4), "big")
        if kind == b"P":
            value.varint()
            self.applied, _ = value.varint(), value.varint()
            self.next_number, self.uid_validity_floor = value.varint(), value.varint()
            self.time, self.horizon = value.i64(), value.i64()
        elif kind == b"A":
            account = number()
            address, _ = value.string(), value.text()
            self._account(account).address = address
            self._account(account).uid_validity_next = value.varint()
            value.varint()
            bits = value.u8() if value.left() else 0
            self._account(account).has_special = bool(bits & HAS_SPECIAL)
            if bits & HAS_SCRAM_KEYS:
                value.string()
        elif kind == b"N":
            account, name = number(), fields.take(fields.left()).decode("utf-8", "surrogateescape")
            bits = value.u8()
            self._account(account).names[name] = Name(value.varint(), bool(bits & NO_SELECT), bool(bits & SUBSCRIBED), bits >> 2)
        elif kind == b"M":
            mailbox = number()
            self._load_mailbox_row(mailbox, fields.take(1) if fields.left() else b"", fields, value)
        elif kind == b"B":
            body = int.from_bytes(fields.take(8), "big")
            value.varint()
            self._bodies[body] = read_body_reference(value)
        elif kind == b"Q":
            self.delivered.add((number(), int.from_bytes(fields.take(8), "big"), number()))
        elif kind == b"E":
            self.deleted[number()].load_row(not fields.left(), value)
        elif kind == b"G" and value.left():
            self._purging[number()] = value.varint(), None
        elif kind == b"V":
            self.warnings[number()] = value.u8()
        elif kind == b"U":
            account = number()
            self._load_value_row(self._account(account) if account else self.account_zero, fields.take(fields.left()), value)
        elif kind == b"I":
            self.uid_validities[fields.take(fields.left()).decode("utf-8", "surrogateescape")] = [value.varint() for _ in range(3)]
        elif kind == b"W":
            self.watermarks[number()] = Watermark(value)
        elif kind == b"D":
            self._pieces[int.from_bytes(fields.take(8), "big"), number()] = value.take(value.left())
        elif kind in (b"S", b"T"):
            name, put = fields.take(fields.left()).decode("ascii"), value.u64()
            found = [self._pieces.get((put, piece), b"") for piece in range(min(value.varint(), len(self._pieces)))]
            (self.site if kind == b"S" else self.coming)[name] = SiteValue(put, found)

    @staticmethod
    def _load_value_row(account: Account, name: bytes, value: Cursor) -> None:
        if name:
            account.values[name] = value.varint(), value.take(value.left())
        else:
            account.values_usage = value.varint(), value.varint()
            account.batches = [(value.u64(), value.varint()) for _ in range(value.count(BATCHES_REMEMBERED))]

    def _load_mailbox_row(self, number, kind, fields, value):
        if kind == b"":
            account, uid_validity, uid_next = value.varint(), value.varint(), value.varint()
            _, _, modseq, _ = (value.varint() for _ in range(4))
            mailbox = self.mailboxes.setdefault(number, Mailbox(0, 0, ""))
            mailbox.modseq = modseq
            mailbox.account, mailbox.uid_validity, mailbox.uid_next, mailbox.name = account, uid_validity, uid_next, value.string()
        elif kind == b"D":
            self.direct[number, fields.take(16)] = value.i64()
        elif kind == b"K":
            self.mailboxes.setdefault(number, Mailbox(0, 0, "")).keywords = [value.string() for _ in range(value.count(KEYWORDS_AND_MARKS_MAX))]
        elif kind == b"Q":
            value.varint(), value.varint()
            account = self._account(number)
            account.own, account.warned = (value.varint(), value.varint()), value.u8()
        elif kind == b"O":
            mailbox, origin, uid = self.mailboxes.setdefault(number, Mailbox(0, 0, "")), fields.take(16), value.varint()
            mailbox.origins[origin] = uid
            if value.left():
                mailbox.import_modseqs[uid] = value.varint()
        elif kind == b"U":
            uid = int.from_bytes(fields.take(4), "big")
            made, later = value.varint(), value.varint()
            system = value.u8()
            positions = frozenset(value.varint() for _ in range(value.count(KEYWORDS_AND_MARKS_MAX)))
            date, _, body = value.i64(), value.varint(), value.varint()
            self._messages.append((number, uid, body, Message(system, positions, date, None, value.text(), self._is_touched(number, uid, made, later), made + later)))

    def _is_touched(self, number, uid, made, later):
        """A mailbox's rows of kind O stand before those of kind U."""
        mailbox = self.mailboxes.get(number)
        return later != 0 and (mailbox is None or mailbox.import_modseqs.get(uid) != made + later)

    def _account(self, number):
        return self.accounts.setdefault(number, Account("", 0))

    def _join_rows(self):
        """Messages name bodies by id; a body's row may come in another piece, before or after."""
        waiting = []
        for number, uid, body, message in self._messages:
            if body and body not in self._bodies:
                waiting.append((number, uid, body, message))
                continue
            message.body = self._bodies.get(body)
            self.mailboxes.setdefault(number, Mailbox(0, 0, "")).messages[uid] = message
        self._messages = waiting

    # Entries

    def apply(self, entry):
        if entry.type == 0 or entry.index <= self.applied:
            return
        cursor = Cursor(entry.meta(), f"entry {entry.index} of mailbox partition {self.partition:08x}")
        handler = self._HANDLERS.get(entry.type)
        if handler is None:
            raise Damaged(f"{cursor.what} has type {entry.type}, which a newer program wrote")
        self._version = cursor.version(1, NEWEST_VERSIONS.get(entry.type, 1))
        self._keeps_as = self._grants_batch = None
        if self._version == WITH_GRANTS:
            self._grants_batch = cursor.u64(), cursor.u64()
            self._version = cursor.version(1, WITH_KEEP)
        if self._version == WITH_KEEP:
            cursor.i64()
            self._keeps_as = deleted.EXPIRED if cursor.u8() else deleted.EXPUNGED
            self._version = cursor.version(1, 3)
        handler(self, cursor, entry)

    # Grants

    def _edit_grants(self, owner: Account, edit: Callable[[grants.AccessList], None]) -> bool:
        """Returns False if the list has no room, and the entry is refused."""
        if self._grants_batch is None or grants.NAME not in owner.values:
            return True
        before = owner.values[grants.NAME][1]
        access = grants.AccessList(before)
        edit(access)
        after = access.encode()
        if after is not None and after != before:
            batch, created = self._grants_batch
            revision = max(owner.batches[-1][1] + 1, created)
            owner.values[grants.NAME] = revision, after
            owner.values_usage, owner.batches = usage_of(owner.values), [*owner.batches, (batch, revision)][-BATCHES_REMEMBERED:]
        return after is not None

    def _inherit_grants(self, owner: Account, name: str, source: str = "", is_restricted: bool = False) -> bool:
        """For a name that is about to be created, or with a `source` to be moved there. Returns as _edit_grants()."""
        def uid_validities(names: list[str]) -> dict[str, int]:
            numbers = {one: owner.names.get(one, Name()).mailbox for one in names}
            return {one: self.mailboxes[number].uid_validity for one, number in numbers.items() if number in self.mailboxes}

        def parent_of(child: str) -> tuple[str, int]:
            return [("", grants.ALL_MAILBOXES), *uid_validities(parents_of(child)).items()][-1]

        def edit(access: grants.AccessList) -> None:
            nearest, parent = parent_of(name)
            moved = uid_validities(sorted([source, *owner.below(source)])) if source else {}
            for former, mailbox in moved.items():
                access.keep_exclusions(parent_of(former)[1], mailbox)
            for step in range(sum(not owner.in_tree(one) for one in parents_of(name)) + (not source)):
                if nearest:
                    access.inherit(parent, owner.uid_validity_next + step)
                if is_restricted:
                    access.apply_exclusions(owner.uid_validity_next + step)
            for mailbox in moved.values() if nearest and not source.startswith(nearest + "/") else ():
                access.hide_like(parent, mailbox)

        return self._edit_grants(owner, edit)

    # Quotas

    def _read_quota(self, cursor):
        return Quota(cursor) if self._version >= 2 else None

    def _usage(self, account):
        own = [mailbox for mailbox in self.mailboxes.values() if mailbox.account == account]
        return (sum(size_of(message) for mailbox in own for message in mailbox.messages.values()),
                sum(len(mailbox.messages) for mailbox in own if not mailbox.name.startswith(calendars.MARK)))

    def _limits(self, account, quota):
        """None where nothing depends on the usage."""
        owner = self.accounts.get(account)
        limits = quota.limits_of(owner) if quota is not None and owner is not None else None
        return limits if limits is not None and any(limits) else None

    def _takes(self, account, quota, messages, times=1, earlier=(0, 0)):
        limits = self._limits(account, quota)
        if limits is None or not quota.enforced:
            return True
        usage, more = self._usage(account), (earlier[0] + sum(size_of(message) for message in messages), earlier[1] + len(messages))
        return all(not limit or used + new <= times * limit for used, new, limit in zip(usage, more, limits))

    def _warn(self, account, quota, before):
        """`before` is the usage before the mail of this entry."""
        limits = self._limits(account, quota)
        if limits is None or not quota.percentages:
            if quota is not None and quota.percentages and account in self.accounts:
                self.accounts[account].warned = 0
            return
        owner = self.accounts[account]
        owner.warned = min(owner.warned, quota.reached(before, limits))
        reached = quota.reached(self._usage(account), limits)
        if reached > owner.warned:
            owner.warned = self.warnings[account] = reached

    def _before(self, account, quota):
        return self._usage(account) if self._limits(account, quota) is not None else (0, 0)

    def _set_quota(self, cursor, _):
        number, own = self._by_address(cursor.string()), (cursor.varint(), cursor.varint())
        if number is not None:
            self.accounts[number].own = own

    def _quota_warning(self, cursor, entry):
        account, percent, date, prefix = cursor.varint(), cursor.u8(), cursor.i64(), cursor.text()
        if self.warnings.get(account) != percent:
            return
        del self.warnings[account]
        mailbox = self.mailboxes.get(account)
        if mailbox is not None and mailbox.has_room_for(1):
            mailbox.add(Message(0, frozenset(), date, entry.mail(), prefix))

    def _by_address(self, address):
        return next((number for number, account in self.accounts.items() if account.address == address), None)

    def _take_number(self):
        self.next_number += 1
        return self.next_number - 1

    def _add_mailbox(self, account, name, number=0):
        number = number or self._take_number()
        owner = self.accounts[account]
        self.mailboxes[number] = Mailbox(account, owner.uid_validity_next, name)
        owner.uid_validity_next += 1
        row = owner.names.setdefault(name, Name())
        row.mailbox, row.no_select = number, False

    def _add_parents(self, account, name):
        for parent in parents_of(name):
            if not self.accounts[account].in_tree(parent):
                self._add_mailbox(account, parent)

    def _create_account(self, cursor, _):
        self._make_account(cursor.string(), 0)

    def _make_account(self, address, uid_validity):
        if self._by_address(address) is None:
            number, first = self._take_number(), max(self.uid_validity_floor + 1, uid_validity)
            self.accounts[number] = Account(address, first)
            if uid_validity:
                self.uid_validities.setdefault(address, [0, 0, 0])[0] = first
            self._add_mailbox(number, "INBOX", number)

    def _set_password(self, cursor, _):
        pass

    def _credentials(self, cursor, _):
        change = cursor.u8()
        if change > ADDS_KEYS:
            raise Damaged(f"{cursor.what} changes a password in a way that is not known")
        address, _, _ = cursor.string(), cursor.text(), cursor.text()
        uid_validity = cursor.varint() if self._version >= 2 else 0
        if change == MAKES_ACCOUNT:
            self._make_account(address, uid_validity)

    def _swap_credentials(self, cursor: Cursor, _: object) -> None:
        """This reader keeps no credentials."""
        for _ in range(4):
            cursor.text()
        cursor.end()

    def _rename_account(self, cursor: Cursor, _: object) -> None:
        account, address = self.accounts.get(cursor.varint()), cursor.string()
        cursor.end()
        if account is None or not address or self._by_address(address) is not None:
            return
        if account.address in self.uid_validities:
            self.uid_validities[address] = self.uid_validities.pop(account.address)
        account.address = address
        self.uid_validity_floor = max(self.uid_validity_floor, account.uid_validity_next - 1)

    def _forget_address(self, cursor: Cursor, _: object) -> None:
        address = cursor.string()
        cursor.end()
        if self._by_address(address) is None:
            self.uid_validities.pop(address, None)

    def _raise_ids(self, cursor, _):
        first, uid_validity, uid_next, modseq = (cursor.varint() for _ in range(4))
        if first == 0:
            self.next_number = raised(self.next_number, 0)
            self.uid_validity_floor = raised(self.uid_validity_floor, uid_validity)
        for number in sorted(number for number in self.mailboxes if number >= first)[:RAISED_AT_ONCE]:
            mailbox = self.mailboxes[number]
            mailbox.uid_next = raised(mailbox.uid_next, uid_next)
            mailbox.modseq = max((mailbox.modseq // ERA + 1) * ERA, modseq)
            if number in self.accounts:
                account = self.accounts[number]
                account.uid_validity_next = raised(account.uid_validity_next, uid_validity)
                if account.address in self.uid_validities:
                    self.uid_validities[account.address][2] = account.uid_validity_next - 1

    def _remove_account(self, cursor, _):
        number = self._by_address(cursor.string())
        if number is not None:
            gone = self.accounts.pop(number)
            self.warnings.pop(number, None)
            self.deleted.pop(number, None)
            self.uid_validity_floor = max(self.uid_validity_floor, gone.uid_validity_next - 1)
            for name in gone.names.values():
                self.mailboxes.pop(name.mailbox, None)

    def _begin_delivery(self, cursor: Cursor) -> tuple[int, list[tuple[int, int, bytes, bytes]], list[tuple[int, Watermark]]]:
        """Reads the fields of Deliver, and advances the time. Returns the date, the targets and what is settled."""
        date, hours = cursor.i64(), cursor.varint()
        targets = [(cursor.varint(), *self._read_delivery_id(cursor), cursor.text()) for _ in range(cursor.count(ITEMS_MAX, 3))]
        settled = [(cursor.varint(), Watermark(cursor)) for _ in range(cursor.count(ITEMS_MAX, 3))]
        self.time = max(self.time, date)
        self.horizon = max(self.horizon, self.time - hours * HOUR_US)
        return date, targets, settled

    def _settle(self, settled: list[tuple[int, Watermark]]) -> None:
        for partition, watermark in settled:
            if partition not in self.watermarks or watermark.index > self.watermarks[partition].index:
                self.watermarks[partition] = watermark

    def _number_of_delivery(self, account: int, named: int) -> int:
        """The INBOX, which has the account's number, takes the place of a mailbox that cannot take the mail."""
        mailbox = self.mailboxes.get(named)
        return named if mailbox is not None and mailbox.account == account and mailbox.has_room_for(1) else account

    def _deliver(self, cursor, entry, origin_fields=0):
        date, targets, settled = self._begin_delivery(cursor)
        for _ in range(origin_fields):
            cursor.text()
        quota = self._read_quota(cursor)
        elsewhere = [0] * len(targets)      # Mailboxes other than the INBOX.
        if self._version in (3, 5, 7):
            read_aliases(cursor)
        if self._version in (5, 7):
            cursor.text()       # The mark: only the sessions ask for it.
        if self._version in (6, 7):
            elsewhere = [cursor.varint() for _ in targets]
        cursor.end()
        for (account, form, identity, prefix), other in zip(targets, elsewhere):
            mailbox = self.mailboxes.get(self._number_of_delivery(account, other))
            message = Message(0, frozenset(), date, entry.mail(), prefix)
            # One that is refused and was delivered before is left out as well.
            if mailbox is None or not mailbox.has_room_for(1) or not self._takes(account, quota, [message]):
                continue
            if self._is_new(account, form, identity):
                before = self._before(account, quota)
                mailbox.add(message)
                self._warn(account, quota, before)
        self._settle(settled)

    def _file(self, cursor: Cursor, entry: Entry) -> None:
        date, ((account, form, identity, prefix),), settled = self._begin_delivery(cursor)
        keeps_discarded = cursor.u8()
        copies: dict[int, tuple[int, list[str]]] = {}
        for _ in range(cursor.count(ITEMS_MAX, 3)):
            copies.setdefault(self._number_of_delivery(account, cursor.varint()), read_flags(cursor))
        quota = self._read_quota(cursor)
        cursor.end()
        message = Message(0, frozenset(), date, entry.mail(), prefix)
        has_room = account in self.accounts and (not copies or self._takes(account, quota, [message] * len(copies)))
        if has_room and self._is_new(account, form, identity):
            before = self._before(account, quota)
            for number, (system, names) in copies.items():
                keywords = self.mailboxes[number].positions_of(names, True) or frozenset()
                self.mailboxes[number].add(dataclasses.replace(message, system=system & 31, keywords=keywords))
            if copies:
                self._warn(account, quota, before)
            elif keeps_discarded:
                self.deleted[account].add(self.mailboxes[account].item_of(deleted.DISCARDED, account, message))
        self._settle(settled)

    def _deliver_direct(self, cursor, entry):
        self._deliver(cursor, entry, origin_fields=5)

    @staticmethod
    def _read_delivery_id(cursor):
        form = cursor.u8()
        return form, cursor.take(16) if form != NO_ID else b""

    def _close_answers(self, cursor, _):
        pass

    def _is_new(self, mailbox, form, identity):
        """Notes a delivery id; False when it was delivered before."""
        if form == NO_ID:
            return True
        if form == QUEUED:
            partition, recipient, index = struct.unpack("<IIQ", identity)
            settled = partition in self.watermarks and self.watermarks[partition].settles(index)
            is_new = not settled and (partition, index, recipient) not in self.delivered
            self.delivered.add((partition, index, recipient))
            return is_new
        is_new = self.direct.get((mailbox, identity), self.horizon - 1) < self.horizon
        if is_new:
            self.direct[mailbox, identity] = self.time
        return is_new

    def _create_mailbox(self, cursor, _):
        account, name, names_max = cursor.varint(), cursor.string(), cursor.varint()
        self._create_name(account, name, names_max, cursor.u8() if self._version >= 4 else 0)

    def _create_name(self, account: int, name: str, names_max: int, use: int, is_restricted: bool = False) -> None:
        owner = self.accounts.get(account)
        if owner is None or (name in owner.names and owner.names[name].mailbox) or not owner.has_room_for(name, names_max):
            return
        if not self._inherit_grants(owner, name, is_restricted=is_restricted):
            return
        is_taken = any(other.use == use for other in owner.names.values())
        self._add_parents(account, name)
        self._add_mailbox(account, name)
        if use and not is_taken:
            owner.names[name].use = use

    def _delete_mailbox(self, cursor, _):
        self._delete_name(self.accounts.get(cursor.varint()), cursor.string(), self._version >= 3)

    def _delete_name(self, owner: Account | None, name: str, drops_parents: bool) -> None:
        if owner is None or name == "INBOX" or not owner.in_tree(name):
            return
        has_children = any(owner.in_tree(other) for other in owner.below(name))
        row = owner.names[name]
        if row.no_select and has_children:
            return
        gone, used = self.mailboxes.pop(row.mailbox, None), self.uid_validities.get(owner.address)
        if gone is not None and self._keeps_as is not None:
            self.deleted[gone.account].add(deleted.Item(deleted.MAILBOX))
            self._purging[row.mailbox] = gone.account, gone
        if gone is not None and used is not None and gone.uid_validity >= used[0]:
            used[2] = max(used[2], gone.uid_validity)
        row.mailbox, row.no_select, row.use = 0, has_children, 0
        owner.tidy(name)
        if drops_parents and not has_children:
            self._drop_bare_parents(owner, name)

    def _drop_bare_parents(self, owner, gone):
        """Those of a name that has left the tree; before version 3 they stayed."""
        for parent in reversed(parents_of(gone)):
            if not owner.in_tree(parent) or not owner.names[parent].no_select or any(owner.in_tree(name) for name in owner.below(parent)):
                return
            owner.names[parent].no_select = False
            owner.tidy(parent)

    def _rename_mailbox(self, cursor, _):
        account, source, target = cursor.varint(), cursor.string(), cursor.string()
        if self._rename(account, source, target, (cursor.varint(), cursor.varint())) and self._version >= 3:
            self._drop_bare_parents(self.accounts[account], source)

    def _rename(self, account: int, source: str, target: str, limits: tuple[int, int]) -> list[str]:
        """Returns the names that have moved."""
        (names_max, name_bytes_max), owner = limits, self.accounts.get(account)
        if owner is None or "INBOX" in (source, target) or not owner.in_tree(source) or owner.in_tree(target):
            return []
        below = owner.below(source)
        longest = max((len((target + name[len(source):]).encode("utf-8", "surrogateescape")) for name in below), default=0)
        if target.startswith(source + "/") or not owner.has_room_for(target, names_max) or longest > name_bytes_max:
            return []
        if not self._inherit_grants(owner, target, source):
            return []
        self._add_parents(account, target)
        moved = [source] + [name for name in below if owner.in_tree(name)]
        for name in moved:
            self._move_name(owner, name, target + name[len(source):])
        return moved

    def _change_mailbox(self, cursor: Cursor, _: object) -> None:
        account, action, name, number, target = cursor.varint(), cursor.u8(), cursor.string(), cursor.varint(), cursor.string()
        use, _sort_order, subscribed, names_max, name_bytes_max, modseq = (cursor.varint() for _ in range(6))
        if action == CREATES_RESTRICTED:
            self._create_name(account, name, names_max, max(use - 1, 0), is_restricted=True)
            return
        owner = self.accounts.get(account)
        row = owner.names.get(name, Name()) if owner else Name()
        if owner is None or (use > 1 and any(other.use == use - 1 and other is not row for other in owner.names.values())):
            return
        if action == CREATES:
            if row.mailbox or not owner.has_room_for(name, names_max) or not self._inherit_grants(owner, name):
                return
            self._add_parents(account, name)
            self._add_mailbox(account, name)
        elif not row.in_tree() or row.mailbox != number or (use > 1 and (row.no_select or name == "INBOX")):
            return
        elif action != UPDATES:
            if action == DESTROYS_WITH_MAIL or not number or self.mailboxes[number].modseq == modseq:
                self._delete_name(owner, name, True)
                if name in owner.names and not row.mailbox and (number or not row.no_select):
                    row.subscribed = False
                    owner.tidy(name)
            return
        elif target:
            moved = self._rename(account, name, target, (names_max + 1, name_bytes_max))
            if not moved:
                return
            for old in moved:
                left = owner.names.pop(old, Name())
                owner.names[target + old[len(name):]].subscribed = left.subscribed
            self._drop_bare_parents(owner, name)
        row = owner.names[target if action == UPDATES and target else name]
        row.use, row.subscribed = use - 1 if use else row.use, subscribed == 2 if subscribed else row.subscribed

    def _move_name(self, owner, source, target):
        """Subscriptions belong to names and stay."""
        row, into = owner.names[source], owner.names.setdefault(target, Name())
        into.mailbox, into.no_select, into.use = row.mailbox, row.no_select, row.use
        row.mailbox, row.no_select, row.use = 0, False, 0
        owner.tidy(source)
        if into.mailbox in self.mailboxes:
            self.mailboxes[into.mailbox].name = target

    def _subscribe(self, cursor, _):
        owner, name, subscribed, names_max = self.accounts.get(cursor.varint()), cursor.string(), cursor.u8(), cursor.varint()
        if owner is None or (name not in owner.names and subscribed and len(owner.names) >= names_max):
            return
        owner.names.setdefault(name, Name()).subscribed = bool(subscribed)
        owner.tidy(name)

    def _append(self, cursor, entry):
        mailbox = self.mailboxes.get(cursor.varint())
        (system, names), date = read_flags(cursor), cursor.i64()
        quota = self._read_quota(cursor)
        message = Message(system & 31, frozenset(), date, entry.mail(), b"")
        if mailbox is None or not mailbox.has_room_for(1) or not self._takes(mailbox.account, quota, [message]):
            return
        message.keywords = mailbox.positions_of(names, True)
        if message.keywords is not None:
            before = self._before(mailbox.account, quota)
            mailbox.add(message)
            self._warn(mailbox.account, quota, before)

    def _import(self, cursor, entry):
        mailbox, uid = self.mailboxes.get(cursor.varint()), cursor.varint()
        (system, names), date, origin, _ = read_flags(cursor), cursor.i64(), cursor.text(), cursor.text()
        if mailbox is None or origin in mailbox.origins or not mailbox.has_room_for(1) or 0 < uid < mailbox.uid_next:
            return
        keywords = mailbox.positions_of(names, True)
        if keywords is None:
            return
        mailbox.uid_next = uid or mailbox.uid_next
        mailbox.origins[origin] = mailbox.uid_next
        mailbox.add(Message(system & 31, keywords, date, entry.mail(), b""))

    def _import_flags(self, cursor, _):
        mailbox = self.mailboxes.get(cursor.varint())
        changes = [(cursor.text(), read_flags(cursor)) for _ in range(cursor.count(ITEMS_MAX, 19))]
        modseq = mailbox.modseq + 1 if mailbox is not None else 0
        for origin, (system, names) in changes if mailbox is not None else []:
            message = mailbox.messages.get(mailbox.origins.get(origin))
            if message is None or message.touched:
                continue
            keywords = mailbox.positions_of(names, True)
            if keywords is not None and (message.system, message.keywords) != (system & 31, keywords):
                message.system, message.keywords = system & 31, keywords
                message.modseq = mailbox.modseq = modseq

    def _set_uids(self, cursor, _):
        mailbox, uid_validity, uid_next = self.mailboxes.get(cursor.varint()), cursor.varint(), cursor.varint()
        if mailbox is None:
            return
        if uid_validity not in (0, mailbox.uid_validity):
            owner = self.accounts.get(mailbox.account)
            if mailbox.uid_next != 1 or owner is None:
                return
            former, fresh = mailbox.uid_validity, owner.uid_validity_next
            if not self._take_along(owner, uid_validity):
                return
            mailbox.uid_validity = uid_validity

            def renumber(access: grants.AccessList) -> None:
                if uid_validity < fresh < owner.uid_validity_next:
                    access.renumber(uid_validity, fresh)
                access.renumber(former, uid_validity)

            self._edit_grants(owner, renumber)
        mailbox.uid_next = max(mailbox.uid_next, uid_next)

    def _take_along(self, owner, uid_validity):
        if uid_validity >= owner.uid_validity_next:
            owner.uid_validity_next = uid_validity + 1
            return True
        used = self.uid_validities.get(owner.address)
        if used is None or uid_validity <= (used[1] if uid_validity < used[0] else used[2]):
            return False
        if uid_validity < used[0]:
            used[1] = uid_validity
            return True
        holder = next((mailbox for mailbox in self.mailboxes.values() if mailbox.uid_validity == uid_validity and self.accounts.get(mailbox.account) is owner), None)
        if holder is not None and (holder.uid_next != 1 or holder.name.startswith(calendars.MARK)):
            return False
        if holder is not None:
            holder.uid_validity = owner.uid_validity_next
            owner.uid_validity_next += 1
        return True

    def _messages_of(self, mailbox, uids):
        for first, last in uids:
            for uid in range(first, last + 1):
                if uid in mailbox.messages:
                    yield uid, mailbox.messages[uid]

    def _special_mailboxes(self, cursor, _):
        account, names_max = cursor.varint(), cursor.varint()
        items = [(cursor.u8(), cursor.string()) for _ in range(cursor.count(USES_MAX, 3))]
        owner = self.accounts.get(account)
        if owner is None or owner.has_special:
            return
        owner.has_special = True
        for use, name in items:
            if name not in owner.names or not owner.names[name].mailbox:
                if "/" in name or not owner.has_room_for(name, names_max):
                    continue
                self._add_mailbox(account, name)
            owner.names[name].use, owner.names[name].subscribed = use, True

    def _store_flags(self, cursor, entry):
        mailbox, change = self.mailboxes.get(cursor.varint()), cursor.u8()
        (system, names), uids = read_flags(cursor), read_uids(cursor)
        if change > REMOVE:
            raise Damaged(f"{cursor.what} changes flags in a way that is not known")
        keywords = mailbox.positions_of(names, change != REMOVE) if mailbox is not None else None
        if keywords is None:
            return
        system &= 31
        unchanged_since = cursor.varint() if entry.type != STORE_FLAGS else mailbox.modseq
        scope, *of_keywords = (cursor.u8(), cursor.u8(), cursor.string()) if entry.type == STORE_SHARED_FLAGS else (31, True, "")
        modseq, era = mailbox.modseq + 1, mailbox.modseq // ERA * ERA
        for _, message in self._messages_of(mailbox, uids):
            if max(message.modseq, era) > unchanged_since:
                continue
            before = message.system, message.keywords
            if change == REPLACE:
                message.system = system & scope | message.system & ~scope
                message.keywords = keywords | mailbox.outside_scope(message, *of_keywords)
            elif change == ADD:
                message.system, message.keywords = message.system | system, message.keywords | keywords
            else:
                message.system, message.keywords = message.system & ~system, message.keywords - keywords
            if before != (message.system, message.keywords):
                message.touched = True
                message.modseq = mailbox.modseq = modseq

    def _copy(self, cursor, _):
        source, target = self.mailboxes.get(cursor.varint()), self.mailboxes.get(cursor.varint())
        move, uids, quota = cursor.u8(), read_uids(cursor), self._read_quota(cursor)
        count = sum(last - first + 1 for first, last in uids)
        if source is None or target is None or not target.has_room_for(count):
            return
        copied = list(self._messages_of(source, uids))
        into_trash = self._version >= 3
        is_more = not move or source.account != target.account
        if is_more and not self._takes(target.account, quota, [message for _, message in copied], 2 if into_trash else 1):
            return
        used = [keyword for _, message in copied for keyword in source.keywords_of(message)]
        if target.positions_of(used, True) is None:
            return
        before = self._before(target.account, quota)
        for uid, message in copied:
            keywords = target.positions_of(source.keywords_of(message), True)
            target.add(dataclasses.replace(message, keywords=keywords))
            if move:
                del source.messages[uid]
        if not into_trash:
            self._warn(target.account, quota, before)
        if move and copied:
            source.modseq += 1
        if copied and self._keeps_as is not None and source.account == target.account:
            self.deleted[source.account].add(deleted.Item(deleted.MOVE if move else deleted.COPY))

    def _expunge(self, cursor, _):
        self._expunge_uids(cursor.varint(), bool(cursor.u8()), read_uids(cursor))

    def _expunge_copies(self, cursor: Cursor, _: object) -> None:
        number, ranges, kept = cursor.varint(), read_uids(cursor), self.mailboxes.get(cursor.varint())
        uids = [uid for first, last in ranges for uid in range(first, last + 1)]
        if kept is not None:
            copies = [kept.messages.get(cursor.varint()) for _ in uids]
            self._expunge_uids(number, False, [(uid, uid) for uid, copy in zip(uids, copies) if copy and not copy.system & DELETED])

    def _change_blobs(self, _cursor: Cursor, _: object) -> None:
        """Blobs are no mail, and change nothing else."""

    def _change_emails(self, cursor: Cursor, _: object) -> None:
        """Emails are derived from messages and names, and change neither."""
        cursor.text()
        cursor.end()

    def _expunge_uids(self, number: int, only_deleted: bool, uids: list[tuple[int, int]]) -> None:
        mailbox = self.mailboxes.get(number)
        if mailbox is None:
            return
        gone = [uid for uid, message in self._messages_of(mailbox, uids) if not only_deleted or message.system & DELETED]
        for uid in gone:
            message = mailbox.messages.pop(uid)
            if self._keeps_as is not None:
                self.deleted[mailbox.account].add(mailbox.item_of(self._keeps_as, number, message))
        mailbox.modseq += 1 if gone else 0

    def _purge(self, cursor: Cursor, _: object) -> None:
        number = cursor.varint()
        account, mailbox = self._purging.pop(number, (0, None))
        if account not in self.accounts:
            return
        mailbox = mailbox or self.mailboxes.pop(number, Mailbox(0, 0, ""))
        for uid in sorted(mailbox.messages)[:PURGED_AT_ONCE]:
            self.deleted[account].add(mailbox.item_of(deleted.WITH_MAILBOX, number, mailbox.messages.pop(uid)))
        self._purging[number] = account, mailbox

    def _stage(self, cursor: Cursor, entry: Entry) -> None:
        mailbox, (system, names), date = self.mailboxes.get(cursor.varint()), read_flags(cursor), cursor.i64()
        cursor.i64()
        earlier, quota = (cursor.varint(), cursor.varint()), self._read_quota(cursor)
        if mailbox is not None and mailbox.name.startswith(calendars.MARK):
            earlier = earlier[0], -1  # An object is not counted as a mail.
        if mailbox is not None and self._takes(mailbox.account, quota, [Message(0, frozenset(), date, entry.mail(), b"")], earlier=earlier):
            self.deleted[mailbox.account].add(deleted.Item(deleted.STAGED, 0, system, names, date, b"", entry.mail()))

    def _restore(self, cursor: Cursor, _: object) -> None:
        mailbox, is_staged, _ = self.mailboxes.get(cursor.varint()), bool(cursor.u8()), cursor.i64()
        numbers, quota = [cursor.varint() for _ in range(cursor.count(UIDS_MAX))], self._read_quota(cursor)
        if mailbox is None or not mailbox.has_room_for(len(numbers)):
            return
        kept = self.deleted[mailbox.account]
        items = {number: kept.items[number] for number in kept.find_restorable(numbers, is_staged)}
        messages = [Message(item.system & (31 if is_staged else 31 - DELETED), frozenset(), item.date,
                            self._bodies.get(item.body_id, item.body), item.prefix) for item in items.values()]
        if not items or not self._takes(mailbox.account, quota, messages):
            return
        if mailbox.positions_of(sorted({name for item in items.values() for name in item.keywords}), True) is None and is_staged:
            return
        before = self._before(mailbox.account, quota)
        for number, message in zip(items, messages):
            message.keywords = mailbox.positions_of(kept.items.pop(number).keywords, False)
            mailbox.add(message)
        for _ in itertools.groupby(item.mailbox for item in items.values() if not is_staged):
            kept.add(deleted.Item(deleted.MOVE))
        self._warn(mailbox.account, quota, before)

    def _forget(self, cursor: Cursor, _: object) -> None:
        for _ in range(cursor.count(PURGED_AT_ONCE, 2)):
            items = self.deleted[cursor.varint()].items
            for first, last in read_uids(cursor):
                for number in range(first, last + 1):
                    items.pop(number, None)

    def _site_value(self, cursor, _):
        change, name, put = cursor.u8(), cursor.string(), cursor.u64()
        piece, bytes_max, text = cursor.varint(), cursor.varint(), cursor.text()
        if change == REMOVE_VALUE:
            self.site.pop(name, None)
            self.coming.pop(name, None)
            return
        coming = SiteValue(put, []) if piece == 0 else self.coming.get(name)
        if coming is None or coming.put != put or len(coming.pieces) != piece:
            return
        coming.pieces.append(text)
        self.coming.pop(name, None)
        others = [value.size() for values in (self.site, self.coming) for other, value in values.items() if other != name]
        if sum(max(size, LEAST_CHARGE) for size in [*others, coming.size()]) <= bytes_max:
            (self.site if change == LAST_PIECE else self.coming)[name] = coming

    def _change_values(self, cursor: Cursor, _: object) -> None:
        batch = Batch(cursor)
        cursor.end()
        batch.apply_to(self.accounts.get(batch.account) if batch.account else self.account_zero)

    def _change_collections(self, cursor: Cursor, entry: Entry) -> None:
        batch, fields, quota = Batch(cursor), calendars.Fields(cursor), self._read_quota(cursor)
        cursor.end()
        account, owner = batch.account, self.accounts.get(batch.account)
        if owner is None or not all(self._allows(account, change) for change in fields.changes):
            return
        added = [[self._new_message(account, one, fields.time, entry) for one in change.added] for change in fields.changes]
        growth = self._growth(fields.changes, added)
        if (growth > 0 and not self._takes(account, quota, [], earlier=(growth, 0))) or not batch.apply_to(owner):
            return
        before = self._before(account, quota)
        for change in fields.changes:
            if change.action == calendars.CREATE:
                self._add_mailbox(account, change.name)
        for change, messages in zip(fields.changes, added):
            if change.action != calendars.CREATE:
                self._edit_collection(fields, change, messages)
        self._warn(account, quota, before)

    def _allows(self, account: int, change: calendars.Change) -> bool:
        if change.action == calendars.CREATE:
            return change.name not in self.accounts[account].names
        mailbox, kept = self.mailboxes.get(change.mailbox), self.deleted[account].items
        if mailbox is None or mailbox.account != account or not mailbox.name.startswith(calendars.MARK):
            return False
        if not mailbox.has_room_for(len(change.added)):
            return False
        numbers = [one.deleted_number for one in change.added if one.deleted_number]
        is_unchanged = change.action == calendars.DELETE or mailbox.modseq == change.modseq
        return is_unchanged and all(number in kept and kept[number].kind < deleted.MAILBOX for number in numbers)

    def _new_message(self, account: int, new: calendars.NewMessage, date: int, entry: Entry) -> Message:
        body = entry.mail() if new.has_body else None
        if new.deleted_number:
            item = self.deleted[account].items[new.deleted_number]
            body = self._bodies.get(item.body_id, item.body)
        return Message(SEEN, frozenset(), date, body, new.header)

    def _growth(self, changes: list[calendars.Change], added: list[list[Message]]) -> int:
        """In bytes. New messages without a body do not count."""
        new = [message for messages in added for message in messages if message.body is not None]
        old = [message for change in changes for uid in change.deleted + change.replaced
               if (message := self.mailboxes[change.mailbox].messages.get(uid))]
        return sum(map(size_of, new)) - sum(map(size_of, old))

    def _edit_collection(self, fields: calendars.Fields, change: calendars.Change, added: list[Message]) -> None:
        mailbox = self.mailboxes[change.mailbox]
        kept, count = self.deleted[mailbox.account], len(mailbox.messages)
        for uids, is_kept, kind in ((change.deleted, fields.keeps_deleted, deleted.EXPUNGED),
                                    (change.replaced, fields.keeps_replaced, deleted.EXPIRED)):
            for uid in uids:
                if (message := mailbox.messages.pop(uid, None)) and is_kept:
                    kept.add(mailbox.item_of(kind, change.mailbox, message))
        mailbox.modseq += len(mailbox.messages) != count
        for new, message in zip(change.added, added):
            kept.items.pop(new.deleted_number, None)
            mailbox.add(message)
        if change.action == calendars.DELETE:
            self._keeps_as = deleted.EXPUNGED if fields.keeps_deleted else None
            self._delete_name(self.accounts[mailbox.account], mailbox.name, True)

    _HANDLERS = {CREATE_ACCOUNT: _create_account, SET_PASSWORD: _set_password, REMOVE_ACCOUNT: _remove_account, DELIVER: _deliver, DELIVER_DIRECT: _deliver_direct,
                 CREATE_MAILBOX: _create_mailbox, DELETE_MAILBOX: _delete_mailbox, RENAME_MAILBOX: _rename_mailbox, SUBSCRIBE: _subscribe,
                 APPEND: _append, STORE_FLAGS: _store_flags, COPY: _copy, EXPUNGE: _expunge, PURGE: _purge,
                 IMPORT: _import, SET_UIDS: _set_uids, IMPORT_FLAGS: _import_flags, STORE_FLAGS_IF: _store_flags,
                 SPECIAL_MAILBOXES: _special_mailboxes, SET_QUOTA: _set_quota, QUOTA_WARNING: _quota_warning,
                 CREDENTIALS: _credentials, RAISE_IDS: _raise_ids, CLOSE_ANSWERS: _close_answers, SITE_VALUE: _site_value,
                 CHANGE_VALUES: _change_values, FILE: _file, STORE_SHARED_FLAGS: _store_flags, STAGE: _stage, RESTORE: _restore,
                 FORGET: _forget, SWAP_CREDENTIALS: _swap_credentials, RENAME_ACCOUNT: _rename_account, FORGET_ADDRESS: _forget_address,
                 PUT_BLOB: _change_blobs, REMOVE_BLOBS: _change_blobs, EXPUNGE_COPIES: _expunge_copies,
                 INDEX_EMAILS: _change_emails, EXPIRE_EMAILS: _change_emails, ADVANCE_LOG: _change_emails, CHANGE_MAILBOX: _change_mailbox,
                 CHANGE_COLLECTIONS: _change_collections}
