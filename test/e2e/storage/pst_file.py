"""Writes a small Outlook PST file ([MS-PST], Unicode), with as much as readpst reads: no checksums, maps or tables."""

import struct
from typing import Any

PAGE = 512
STORE, TOP_FOLDER = 0x21, 0x8022
NAME, CLASS, SUBJECT, HEADER, BODY, FLAGS, COUNT, TOP_ENTRY = 0x3001, 0x1A, 0x37, 0x7D, 0x1000, 0xE07, 0x3602, 0x35E0
START, END, GIVEN_NAME, FAMILY_NAME = 0x820D, 0x820E, 0x3A06, 0x3A11

Properties = dict[int, int | str | bytes]


def pst_mail(subject: str, is_read: bool = False) -> Properties:
    header = "From: pat@example.org\r\nDate: Tue, 14 Nov 2023 22:13:20 +0000\r\n"
    return {CLASS: "IPM.Note", SUBJECT: subject, HEADER: header, BODY: "Grüße\r\nFrom here on\r\n", FLAGS: int(is_read)}


def pst_item(kind: str, subject: str) -> Properties:
    return {CLASS: kind, SUBJECT: subject}


def pst_appointment(subject: str, start: int) -> Properties:
    """It lasts an hour. `start` is in seconds since 1970."""
    times = {tag: struct.pack("<Q", (time + 11_644_473_600) * 10**7) for tag, time in ((START, start), (END, start + 3600))}
    return {**pst_item("IPM.Appointment", subject), **times}


def pst_contact(given: str, family: str) -> Properties:
    return {CLASS: "IPM.Contact", NAME: f"{given} {family}", GIVEN_NAME: given, FAMILY_NAME: family}


def property_context(properties: Properties) -> bytes:
    """§2.3.3. An allocation of the heap is named by its number from 1, shifted by 5 bits."""
    records = b""
    values: list[bytes] = []
    for tag, value in sorted(properties.items()):
        if isinstance(value, int):
            records += struct.pack("<HHI", tag, 0x3, value)
        else:
            values.append(value.encode("utf-16-le") if isinstance(value, str) else value)
            kind = 0x1F if isinstance(value, str) else 0x40 if tag in (START, END) else 0x102
            records += struct.pack("<HHI", tag, kind, (2 + len(values)) << 5)
    allocations = [struct.pack("<4BI", 0xB5, 2, 6, 0, 2 << 5), records, *values]
    offsets = [12]
    for allocation in allocations:
        offsets.append(offsets[-1] + len(allocation))
    page_map = struct.pack(f"<HH{len(offsets)}H", len(allocations), 0, *offsets)
    return struct.pack("<HBBII", offsets[-1], 0xEC, 0xBC, 1 << 5, 0) + b"".join(allocations) + page_map


def leaf_page(entries: list[bytes], kind: int, number: int) -> bytes:
    """§2.2.2.7.7.1."""
    size = len(entries[0])
    assert len(entries) <= 488 // size, "a second page is not written"
    return b"".join(entries).ljust(488, b"\0") + struct.pack("<4B4xBB6xQ", len(entries), 488 // size, size, 0, kind, kind, number)


def pst_file(folders: dict[str, list[Any]]) -> bytes:
    """Each folder lists items, and dictionaries of its subfolders."""
    nodes: list[tuple[int, int, Properties]] = [
        (STORE, 0, {NAME: "Personal Folders", TOP_ENTRY: bytes(20) + struct.pack("<I", TOP_FOLDER)}),
        (TOP_FOLDER, 0, {NAME: "Top of Personal Folders", COUNT: 0})]

    def add(parent: int, children: dict[str, list[Any]]) -> None:
        for name, items in children.items():
            folder = TOP_FOLDER + (len(nodes) << 5)
            nodes.append((folder, parent, {NAME: name, COUNT: len(items)}))
            for item in items:
                if CLASS in item:
                    nodes.append((TOP_FOLDER + 2 + (len(nodes) << 5), folder, item))
                else:
                    add(folder, item)

    add(TOP_FOLDER, folders)
    node_entries, block_entries, blocks = [], [], b""
    for number, (node, parent, properties) in enumerate(nodes, 1):
        block = property_context(properties)
        node_entries.append(struct.pack("<QQQI4x", node, 4 * number, 0, parent))
        block_entries.append(struct.pack("<QQHH4x", 4 * number, 4 * PAGE + len(blocks), len(block), 2))
        blocks += block + bytes(-len(block) % 64 + 64)
    header = bytearray(2 * PAGE)
    struct.pack_into("<4s4x2sHH", header, 0, b"!BDN", b"SM", 23, 19)
    struct.pack_into("<Q", header, 184, 4 * PAGE + len(blocks))
    struct.pack_into("<4Q", header, 216, 1, 2 * PAGE, 2, 3 * PAGE)
    return bytes(header) + leaf_page(node_entries, 0x81, 1) + leaf_page(block_entries, 0x80, 2) + blocks
