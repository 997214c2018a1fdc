"""The SMTP load of scale.py: persistent sessions that each send the next message as soon as the last one is answered.

Postfix's smtp-source does not fit here. Its bodies compress to almost nothing, so they would not load a throttled disk. It also
sends in batches, which one late reply holds up and one 451 ends.
"""

import asyncio
import collections
import itertools
import random
import sys
import threading
from collections.abc import Sequence
from typing import NamedTuple

from bench_lib import ACCOUNTS

BODY_BYTES = 4096
LINE_BYTES = 512  # With its CRLF.
WITHOUT_SPECIAL_BYTES = bytes.maketrans(b"\0\r\n.", b"abcd")


class Answers(NamedTuple):
    accepted: int
    refused: int


def random_body() -> bytes:
    """It can be neither compressed nor shared, so each replica has to write all of it."""
    return b"".join(random.randbytes(LINE_BYTES - 2).translate(WITHOUT_SPECIAL_BYTES) + b"\r\n" for _ in range(BODY_BYTES // LINE_BYTES))


def send_until(done: threading.Event, servers: Sequence[tuple[str, int]], sessions: int, domain: str) -> Answers:
    """The sessions are spread evenly over the servers, and the messages over the accounts 1user to 1000user of the domain."""
    numbers = itertools.count()
    codes: collections.Counter[bytes] = collections.Counter()

    async def run_session(host: str, port: int) -> None:
        reader, writer = await asyncio.open_connection(host, port)

        async def ask(text: bytes, replies: int = 1) -> bytes:
            """The code of the last reply."""
            writer.write(text)
            while replies > 0:
                line = await reader.readline()
                replies -= line[3:4] != b"-"
            return line[:3]

        await ask(b"")
        await ask(b"EHLO src.test\r\n")
        while not done.is_set():
            number = next(numbers)
            envelope = f"MAIL FROM:<from@src.test> BODY=8BITMIME\r\nRCPT TO:<{number % ACCOUNTS + 1}user@{domain}>\r\n"
            code = await ask(envelope.encode(), 2)
            if code == b"250" and (code := await ask(b"DATA\r\n")) == b"354":
                code = await ask(b"From: <from@src.test>\r\nMessage-Id: <%d@src.test>\r\n\r\n%b.\r\n" % (number, random_body()))
            codes[code] += 1
            if code != b"250" and await ask(b"RSET\r\n") != b"250":
                sys.exit(f"a session ended after the answer {code!r}")
        await ask(b"QUIT\r\n")
        writer.close()

    async def run_sessions() -> None:
        await asyncio.gather(*(run_session(*server) for server in itertools.islice(itertools.cycle(servers), sessions)))

    asyncio.run(run_sessions())
    return Answers(codes[b"250"], codes.total() - codes[b"250"])
