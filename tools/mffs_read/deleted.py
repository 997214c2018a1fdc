"""docs/format/store.md, "Deleted mail": what an account keeps for undelete."""

import dataclasses

from mffs_read.replog import Body
from mffs_read.wire import Cursor

EXPUNGED, WITH_MAILBOX, DISCARDED, EXPIRED, STAGED, MAILBOX, MOVE, COPY = range(8)
NUMBER_MAX = 0xFFFFFFFE
COUNT_MAX = 1 << 20


@dataclasses.dataclass
class Item:
    """Only a message has more than its kind."""

    kind: int
    mailbox: int = 0        # Where it was.
    system: int = 0
    keywords: list[str] = dataclasses.field(default_factory=list)
    date: int = 0
    prefix: bytes = b""
    body: Body | None = None
    body_id: int = 0        # Of an item from a snapshot, whose body has a row of its own.


class DeletedMail:
    """The items of one account, by their numbers."""

    def __init__(self) -> None:
        self.number_next = 1
        self.items: dict[int, Item] = {}

    def add(self, item: Item) -> None:
        self.items[self.number_next] = item
        self.number_next = self.number_next % NUMBER_MAX + 1

    def load_row(self, is_summary: bool, value: Cursor) -> None:
        if is_summary:
            self.number_next = value.varint()
            return
        number, kind = value.varint(), value.varint()
        _, mailbox, _, _ = value.i64(), value.varint() & 0xFFFFFFFF, value.text(), value.varint()
        item = Item(kind, mailbox, value.varint(), [value.string() for _ in range(value.count(COUNT_MAX))], value.i64())
        value.varint()      # Its size.
        for _ in range(value.count(COUNT_MAX) + 1):     # What a move has moved, and where to.
            value.varint()
        item.body_id, item.prefix = value.varint(), value.text()
        value.end()
        self.items[number] = item

    def find_restorable(self, numbers: list[int], is_staged: bool) -> list[int]:
        """Staged messages are restored all or none. The item of a mailbox may stay here: nothing else takes its number."""
        found = [number for number in numbers
                 if number in self.items and self.items[number].kind < MAILBOX and (self.items[number].kind == STAGED) == is_staged]
        return [] if is_staged and found != numbers else found
