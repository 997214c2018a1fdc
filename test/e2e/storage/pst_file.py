"""Writes a small Outlook PST file ([MS-PST], Unicode), with as much as libpff and readpst read: no allocation maps, no
tables of folders, and no value that needs a second block."""

import struct
import zlib
from typing import Any

PAGE = 512
STORE, NAMES, ROOT_FOLDER, TOP_FOLDER, ATTACHMENT_TABLE, RECIPIENT_TABLE = 0x21, 0x61, 0x122, 0x8022, 0x671, 0x692
NAME, CLASS, SUBJECT, HEADER, BODY, FLAGS, COUNT, TOP_ENTRY = 0x3001, 0x1A, 0x37, 0x7D, 0x1000, 0xE07, 0x3602, 0x35E0
SENT, DELIVERED, MESSAGE_ID, RTF, LAST_VERB, AUTHOR_NAME, AUTHOR_ADDRESS = 0x39, 0xE06, 0x1035, 0x1009, 0x1081, 0x42, 0x65
RECIPIENT_TYPE, ADDRESS, SMTP_ADDRESS, ROW_ID = 0xC15, 0x3003, 0x39FE, 0x67F2
ATTACH_DATA, ATTACH_METHOD, ATTACH_NAME = 0x3701, 0x3705, 0x3707
CATEGORIES, START, END, GIVEN_NAME, FAMILY_NAME = 0x8001, 0x820D, 0x820E, 0x3A06, 0x3A11
RECIPIENTS, ATTACHMENTS = -1, -2  # These keys of a message have lists of properties. ATTACH_DATA may have a message.
TIMES = (SENT, DELIVERED, START, END)  # In seconds since 1970.

Properties = dict[int, Any]


def pst_mail(subject: str, is_read: bool = False) -> Properties:
    header = "From: pat@example.org\r\nDate: Tue, 14 Nov 2023 22:13:20 +0000\r\n"
    return {CLASS: "IPM.Note", SUBJECT: subject, HEADER: header, BODY: "Grüße\r\nFrom here on\r\n", FLAGS: int(is_read),
            DELIVERED: 1_700_000_005}


def pst_item(kind: str, subject: str) -> Properties:
    return {CLASS: kind, SUBJECT: subject}


def pst_appointment(subject: str, start: int) -> Properties:
    """It lasts an hour."""
    return {**pst_item("IPM.Appointment", subject), START: start, END: start + 3600}


def pst_contact(given: str, family: str) -> Properties:
    return {CLASS: "IPM.Contact", NAME: f"{given} {family}", GIVEN_NAME: given, FAMILY_NAME: family}


def checksum(data: bytes) -> int:
    """§5.3."""
    return zlib.crc32(data, 0xFFFFFFFF) ^ 0xFFFFFFFF


class Heap:
    """§2.3.1."""

    def __init__(self) -> None:
        self.allocations: list[bytes] = []

    def add(self, data: bytes) -> int:
        self.allocations.append(data)
        return len(self.allocations) << 5

    def cell(self, tag: int, value: Any) -> tuple[int, int]:
        """Returns the type of the value, and the four bytes that are or name it. A tuple points to a subnode."""
        if tag in TIMES:
            return 0x40, self.add(struct.pack("<Q", (value + 11_644_473_600) * 10**7))
        if isinstance(value, int):
            return 0x3, value
        if isinstance(value, tuple):
            return 0xD, self.add(struct.pack("<II", *value))
        if isinstance(value, list):
            texts = [text.encode("utf-16-le") for text in value]
            offsets = [4 + 4 * len(texts) + len(b"".join(texts[:i])) for i in range(len(texts))]
            return 0x101F, self.add(struct.pack(f"<{1 + len(texts)}I", len(texts), *offsets) + b"".join(texts))
        return (0x1F, self.add(value.encode("utf-16-le"))) if isinstance(value, str) else (0x102, self.add(value))

    def block(self, kind: int, root: int) -> bytes:
        offsets = [12]
        for allocation in self.allocations:
            offsets.append(offsets[-1] + len(allocation))
        page_map = struct.pack(f"<HH{len(offsets)}H", len(self.allocations), 0, *offsets)
        return struct.pack("<HBBII", offsets[-1], 0xEC, kind, root, 0) + b"".join(self.allocations) + page_map


def property_context(properties: Properties) -> bytes:
    """§2.3.3."""
    heap = Heap()
    records = b"".join(struct.pack("<HHI", tag, *heap.cell(tag, properties[tag])) for tag in sorted(properties) if tag > 0)
    return heap.block(0xBC, heap.add(struct.pack("<4BI", 0xB5, 2, 6, 0, heap.add(records))))


def table_context(rows: list[Properties]) -> bytes:
    """§2.3.4. All rows have the same properties, at most eight, and ROW_ID first."""
    heap = Heap()
    cells = [[heap.cell(tag, row[tag]) for tag in rows[0]] for row in rows]
    matrix = heap.add(b"".join(b"".join(struct.pack("<I", value) for _, value in row) + b"\xff" for row in cells))
    records = heap.add(b"".join(struct.pack("<II", row[ROW_ID], i) for i, row in enumerate(rows)))
    index = heap.add(struct.pack("<4BI", 0xB5, 4, 4, 0, records))
    columns = [struct.pack("<HHHBB", cells[0][i][0], tag, 4 * i, 4, i) for i, tag in enumerate(rows[0])]
    end = 4 * len(columns)
    description = struct.pack("<BB4H3I", 0x7C, len(columns), end, end, end, end + 1, index, matrix, 0)
    return heap.block(0x7C, heap.add(description + b"".join(columns)))


def name_map() -> Properties:
    """§2.4.7."""
    keywords = "Keywords".encode("utf-16-le")
    entries = [(0, 2 << 1 | 1, CATEGORIES), (START, 3 << 1, START), (END, 3 << 1, END)]
    return {1: 251, 2: bytes.fromhex("0220060000000000c000000000000046"),
            3: b"".join(struct.pack("<IHH", name, guid, tag - 0x8000) for name, guid, tag in entries),
            4: struct.pack("<I", len(keywords)) + keywords}


class Writer:
    def __init__(self) -> None:
        self.file = bytearray(2 * PAGE)
        self.blocks: list[bytes] = []
        self.nodes: dict[int, bytes] = {}
        self.count = 0x401

    def new_id(self, kind: int) -> int:
        self.count += 1
        return self.count << 5 | kind

    def add_block(self, data: bytes, is_internal: bool = False) -> int:
        """§2.2.2.8."""
        block = 4 * (len(self.blocks) + 1) + 2 * is_internal
        self.blocks.append(struct.pack("<QQHH4x", block, len(self.file), len(data), 2))
        self.file += data + bytes(-(len(data) + 16) % 64) + struct.pack("<HHIQ", len(data), 0, checksum(data), block)
        return block

    def add_object(self, properties: Properties) -> tuple[int, int]:
        """Returns the block of its properties, and that of its subnodes or 0."""
        subnodes: dict[int, tuple[int, int]] = {}
        if isinstance(properties.get(ATTACH_DATA), dict):
            node = self.new_id(4)
            subnodes[node] = self.add_object(properties[ATTACH_DATA])
            properties = {**properties, ATTACH_DATA: (node, 0)}
        attachments = {self.new_id(5): self.add_object(attachment) for attachment in properties.get(ATTACHMENTS, [])}
        subnodes.update(attachments)
        tables = {ATTACHMENT_TABLE: [{ROW_ID: node} for node in attachments],
                  RECIPIENT_TABLE: [{ROW_ID: i, **row} for i, row in enumerate(properties.get(RECIPIENTS, []))]}
        subnodes.update({node: (self.add_block(table_context(rows)), 0) for node, rows in tables.items() if rows})
        entries = b"".join(struct.pack("<3Q", node, *blocks) for node, blocks in sorted(subnodes.items()))
        listing = self.add_block(struct.pack("<BBH4x", 2, 0, len(subnodes)) + entries, True) if subnodes else 0
        return self.add_block(property_context(properties)), listing

    def add_node(self, node: int, parent: int, properties: Properties) -> None:
        self.nodes[node] = struct.pack("<3QI4x", node, *self.add_object(properties), parent)

    def add_folders(self, parent: int, folders: dict[str, list[Any]]) -> None:
        for name, items in folders.items():
            folder = self.new_id(2)
            self.add_node(folder, parent, {NAME: name, COUNT: sum(CLASS in item for item in items)})
            for item in items:
                if CLASS in item:
                    self.add_node(self.new_id(4), folder, item)
                else:
                    self.add_folders(folder, item)

    def add_tree(self, entries: list[bytes], kind: int, level: int = 0) -> bytes:
        """§2.2.2.7.7.1. Returns the id and the offset of its top page."""
        self.file += bytes(-len(self.file) % PAGE)
        size = len(entries[0])
        pages: list[bytes] = []
        for first in range(0, len(entries), 488 // size):
            some = entries[first:first + 488 // size]
            page = b"".join(some).ljust(488, b"\0") + struct.pack("<4B4x", len(some), 488 // size, size, level)
            pages.append(some[0][:8] + struct.pack("<QQ", len(self.file), len(self.file)))
            self.file += page + struct.pack("<BBHIQ", kind, kind, 0, checksum(page), len(self.file))
        return pages[0][8:] if len(pages) == 1 else self.add_tree(pages, kind, level + 1)


def pst_file(folders: dict[str, list[Any]], writer: Writer | None = None) -> bytes:
    """Each folder lists items, and dictionaries of its subfolders. The writer may have other nodes already."""
    writer = writer or Writer()
    writer.add_node(STORE, 0, {NAME: "Personal Folders", TOP_ENTRY: bytes(20) + struct.pack("<I", TOP_FOLDER)})
    writer.add_node(NAMES, 0, name_map())
    writer.add_node(ROOT_FOLDER, ROOT_FOLDER, {COUNT: 0})
    writer.add_node(TOP_FOLDER, ROOT_FOLDER, {NAME: "Top of Personal Folders", COUNT: 0})
    writer.add_folders(TOP_FOLDER, folders)
    trees = writer.add_tree([entry for _, entry in sorted(writer.nodes.items())], 0x81) + writer.add_tree(writer.blocks, 0x80)
    file = writer.file
    struct.pack_into("<4s4x2sHH", file, 0, b"!BDN", b"SM", 23, 19)
    struct.pack_into("<Q24x32s", file, 184, len(file), trees)
    file[512] = 0x80
    struct.pack_into("<I", file, 4, checksum(bytes(file[8:479])))
    struct.pack_into("<I", file, 524, checksum(bytes(file[8:524])))
    return bytes(file)
