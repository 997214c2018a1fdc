"""Finds a mail's text in a volume, where it may be compressed or lie in a shared chunk.

A chunk has an attachment decoded, so give the text as it was before base64. Call await_packed() first if the mail is new:
a node moves it when it packs it.
"""

import itertools
import os
import sys
from collections.abc import Iterator

from fixtures.posthorn_node import ROOT

sys.path.insert(0, os.path.join(ROOT, "tools"))
from mffs_read import packing, replog, zstd  # pylint: disable=wrong-import-position
from mffs_read.volume import BODY_MAX, SECTOR, Image, Record, Volume  # pylint: disable=wrong-import-position
from mffs_read.wire import Damaged  # pylint: disable=wrong-import-position

Path = str | os.PathLike[str]
BLOCK = 4 << 20
ZEROES = bytes(BLOCK + BODY_MAX)


def blocks_of(path: Path) -> Iterator[bytes]:
    """They overlap by the largest record, and those of zeroes are left out. mmap's find() reads past the end in Python 3.11."""
    with open(path, "rb", buffering=0) as file:
        for at in range(0, os.fstat(file.fileno()).st_size, BLOCK):
            block = os.pread(file.fileno(), BLOCK + BODY_MAX, at)
            if not ZEROES.startswith(block):
                yield block


def frames_in(data: bytes) -> Iterator[bytes]:
    """What is left of the text of each zstd frame."""
    at = -1
    while (at := data.find(zstd.MAGIC, at + 1)) >= 0:
        yield zstd.decode_front(data[at:at + BODY_MAX], BODY_MAX)[0]


def contains(path: Path, *texts: bytes) -> bool:
    """Whether one of the texts can be recovered from this file, which may be any. Released records and free space count too."""
    return any(text in found for block in blocks_of(path) for found in itertools.chain([block], frames_in(block)) for text in texts)


def own_bytes(volume: Volume, record: Record) -> bytes:
    """What a record has of a mail without the help of another one, uncompressed."""
    if record.type == packing.CHUNK:
        return packing.read_chunk(volume, record)[1]
    body, head = volume.payload(record)[1], replog.extent_head(record)
    if head is None or head.packing is None:
        return body if head else b""
    return packing.read_extent(head.packing, body, head.size)[1]


def places_of(path: Path, text: bytes) -> list[range]:
    """Where in the file the records lie that a node reads this text from, with their headers."""
    places = []
    with open(path, "rb", buffering=0) as file:
        volume = Volume(Image(file))
        records = [record for record, live in volume.records() if live]
        log = replog.Log(volume, records)
        for record in records:
            try:
                if record.location not in log.moves and text in own_bytes(volume, record):
                    first = volume.place(record.location.segment, record.location.offset)
                    places.append(range(first, first + record.location.size))
            except Damaged:
                continue
    assert places, f"no live record of {path} has {text!r}"
    return places


def is_stored(path: Path, text: bytes) -> bool:
    """Whether a live record has the text. A replica may get it after the client has had its answer."""
    try:
        return bool(places_of(path, text))
    except AssertionError:
        return False


def overwrite(path: Path, offset: int, data: bytes) -> None:
    """As a disk does it: on the medium, without the node's knowledge."""
    with open(path, "r+b", buffering=0) as file:
        os.pwrite(file.fileno(), data, offset)
        os.fsync(file.fileno())


def flip(path: Path, offset: int) -> None:
    with open(path, "rb", buffering=0) as file:
        overwrite(path, offset, bytes([os.pread(file.fileno(), 1, offset)[0] ^ 1]))


def damage(path: Path, text: bytes) -> None:
    """Flips a bit in the middle of the first record that has the text. It must be large enough to have that sector for itself."""
    place = places_of(path, text)[0]
    assert len(place) > 2 * SECTOR + 1024, "the damage would also hit a neighbour or the record's head: add noise to the mail"
    flip(path, place[len(place) // 2 + 512])


def lose_first_sector(path: Path, text: bytes) -> None:
    """Zeroes the sector in which the first record with the text begins, and whatever else lies there."""
    overwrite(path, places_of(path, text)[0].start // SECTOR * SECTOR, bytes(SECTOR))
