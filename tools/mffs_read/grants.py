"""The access list of an account, and what entries of version 10 do to it: docs/format/store.md, "Grants"."""

from mffs_read.wire import Cursor

NAME = b"acl"
ALL_MAILBOXES = 0
DELETED_MAILBOXES = (1 << 32) - 1
ANYONE = b"anyone"
READ = 2
GRANTS_MAX = 2500
VALUE_BYTES_MAX = 128 << 10


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


class AccessList:
    def __init__(self, value: bytes) -> None:
        cursor = Cursor(value, "an access list")
        cursor.version()
        self._is_team = cursor.varint()
        # The rights by user and UIDVALIDITY, in the order of the record.
        self._grants = {(cursor.text(), cursor.varint()): cursor.varint() for _ in range(cursor.count(GRANTS_MAX, 3))}
        self._rest = cursor.take(cursor.left())

    def encode(self) -> bytes | None:
        """Returns None if the list has become too long."""
        rows = (varint(len(user)) + user + varint(mailbox) + varint(rights) for (user, mailbox), rights in self._grants.items())
        value = b"".join([b"\1", varint(self._is_team), varint(len(self._grants)), *rows, self._rest])
        return value if len(self._grants) <= GRANTS_MAX and len(value) <= VALUE_BYTES_MAX else None

    def inherit(self, parent: int, child: int) -> None:
        for user, rights in self._own(parent).items():
            self._set(user, child, rights)

    def hide_like(self, parent: int, child: int) -> None:
        decided = self._own(child)
        for user, rights in self._own(parent).items():
            so_far = self._rights_of(user, child)
            if not (rights & READ or user in decided or decided.get(ANYONE)) and (rights == 0 or so_far & ~rights):
                self._put(user, child, so_far & rights)

    def keep_exclusions(self, parent: int, mailbox: int) -> None:
        for (user, which), rights in list(self._grants.items()):
            if which == ALL_MAILBOXES or which not in (parent, mailbox) or self._reads(user, mailbox):
                continue
            if rights == 0 or self._reads(user, parent) or self._reads(user, ALL_MAILBOXES):
                self._put(user, DELETED_MAILBOXES, self._rights_of(user, DELETED_MAILBOXES) & self._rights_of(user, mailbox))

    def apply_exclusions(self, mailbox: int) -> None:
        for user, rights in self._own(DELETED_MAILBOXES).items():
            if not rights & READ:
                self._set(user, mailbox, self._rights_of(user, mailbox) & rights)

    def renumber(self, old: int, new: int) -> None:
        moved = self._own(old)
        self._grants = {(user, new if mailbox == old else mailbox): rights for (user, mailbox), rights in self._grants.items()
                        if mailbox != new or user not in moved}

    def _own(self, mailbox: int) -> dict[bytes, int]:
        """Returns the grants for this one mailbox, that of anyone first."""
        own = [(user, rights) for (user, which), rights in self._grants.items() if which == mailbox]
        return dict(sorted(own, key=lambda grant: grant[0] != ANYONE))

    def _rights_of(self, user: bytes, mailbox: int) -> int:
        keys = (user, mailbox), (user, ALL_MAILBOXES), (b"@" + user.rpartition(b"@")[2], ALL_MAILBOXES)
        return next((self._grants[key] for key in keys if key in self._grants), 0)

    def _reads(self, user: bytes, mailbox: int) -> bool:
        return self._grants.get((user, mailbox)) != 0 and bool((self._rights_of(user, mailbox) | self._rights_of(ANYONE, mailbox)) & READ)

    def _put(self, user: bytes, mailbox: int, rights: int) -> None:
        if self._grants.get((user, mailbox)) != rights:
            self._grants.pop((user, mailbox), None)
            self._grants[user, mailbox] = rights

    def _set(self, user: bytes, mailbox: int, rights: int) -> None:
        self._grants.pop((user, mailbox), None)
        if rights or self._rights_of(user, ALL_MAILBOXES) or (user != ANYONE and self._rights_of(ANYONE, mailbox)):
            self._grants[user, mailbox] = rights
