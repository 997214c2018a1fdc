"""Distance between nodes on one machine: a TCP relay that delays all bytes. It limits neither bandwidth nor TCP's own window."""

import asyncio
import contextlib
import threading
import time
from collections.abc import Iterator


async def carry(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay: float) -> None:
    under_way: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()

    async def deliver() -> None:
        with contextlib.suppress(OSError), contextlib.closing(writer):
            while (arrived := await under_way.get())[1]:
                await asyncio.sleep(arrived[0] + delay - time.monotonic())
                writer.write(arrived[1])
                await writer.drain()

    delivering = asyncio.create_task(deliver())
    with contextlib.suppress(OSError):
        while data := await reader.read(1 << 20):
            under_way.put_nowait((time.monotonic(), data))
    under_way.put_nowait((0, b""))
    await delivering


@contextlib.contextmanager
def delayed_link(ip: str, port: int, round_trip: float) -> Iterator[str]:
    """Gives an address for `cluster.addresses`, which leads to that port."""
    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError), contextlib.closing(writer):
            far_reader, far_writer = await asyncio.open_connection(ip, port, limit=1 << 20)
            await asyncio.gather(carry(reader, far_writer, round_trip / 2), carry(far_reader, writer, round_trip / 2))

    with asyncio.Runner() as runner:
        server = runner.run(asyncio.start_server(relay, ip, 0, limit=1 << 20))
        loop = runner.get_loop()
        thread = threading.Thread(target=loop.run_forever)
        thread.start()
        try:
            yield f"{ip}:{server.sockets[0].getsockname()[1]}"
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            server.close()
