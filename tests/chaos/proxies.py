"""TCP proxies between nodes, which can delay, slow down or reset the traffic.

A network loses packets in one direction, but a connection carries data in both. So faults apply to a
`Direction`: all data from one node to another, whichever of them opened the connection."""

import asyncio
import contextlib
import socket
import struct
import time
from collections.abc import Callable
from dataclasses import dataclass, field

CHUNK_BYTES = 64 * 1024
ON_THE_WAY_CHUNKS = 8
"""About the size of socket buffers. The sender blocks after that."""
CONNECT_SECONDS = 2.0


@dataclass(frozen=True, slots=True)
class Impairment:
    """A fault of a direction."""

    cut: bool = False
    """Nothing arrives until this is removed, not even the end of the connection. Then everything arrives, as
    after a TCP retransmission."""
    delay: float = 0.0
    """In seconds."""
    bytes_per_second: float | None = None


CUT = Impairment(cut=True)


class Direction:
    """All data from one node to another. Overlapping faults add up: one cut is enough, and the longest delay
    and the lowest rate apply."""

    def __init__(self) -> None:
        self._impairments: list[Impairment] = []
        self._open = asyncio.Event()
        self._open.set()

    def impose(self, impairment: Impairment) -> None:
        self._impairments.append(impairment)
        self._update()

    def lift(self, impairment: Impairment) -> None:
        self._impairments.remove(impairment)
        self._update()

    @property
    def is_cut(self) -> bool:
        return not self._open.is_set()

    @property
    def is_whole(self) -> bool:
        return not self._impairments

    @property
    def delay(self) -> float:
        return max((each.delay for each in self._impairments), default=0.0)

    async def passable(self) -> None:
        """Wait while the direction is cut."""
        await self._open.wait()

    async def take(self, size: int) -> None:
        """Wait as long as the transfer of `size` bytes takes, and while the direction is cut."""
        rates = [each.bytes_per_second for each in self._impairments if each.bytes_per_second]
        if rates:
            await asyncio.sleep(size / min(rates))
        await self._open.wait()

    def _update(self) -> None:
        if any(each.cut for each in self._impairments):
            self._open.clear()
        else:
            self._open.set()


@dataclass(slots=True)
class LinkProxy:
    """Forwards the connections that one node opens to another. `there` is the direction from the opener,
    `back` the opposite one."""

    there: Direction
    back: Direction
    target: tuple[str, int]
    _server: asyncio.Server | None = None
    _connections: set[asyncio.Task[None]] = field(default_factory=set)

    async def start(self) -> str:
        """Returns the address that the opener must use for the target, "host:port"."""
        self._server = await asyncio.start_server(self._accepted, "127.0.0.1", 0)
        host, port = self._server.sockets[0].getsockname()
        return f"{host}:{port}"

    def reset(self) -> None:
        """Close all connections with a TCP reset to both sides."""
        for connection in self._connections:
            connection.cancel()

    async def close(self) -> None:
        if self._server is not None:
            self._server.close()
        self.reset()
        await asyncio.gather(*self._connections, return_exceptions=True)

    def _accepted(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connection = asyncio.create_task(self._carry(reader, writer))
        self._connections.add(connection)
        connection.add_done_callback(self._connections.discard)

    async def _carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Forward one connection until it ends."""
        writers = [writer]
        end: Callable[[asyncio.StreamWriter], None] = _reset
        try:
            # A connection request and its reply use the network too.
            await self.there.passable()
            await self.back.passable()
            async with asyncio.timeout(CONNECT_SECONDS):
                far_reader, far_writer = await asyncio.open_connection(*self.target)
            writers.append(far_writer)
            await _until_an_end_arrives(
                _Pump(self.there, reader, far_writer), _Pump(self.back, far_reader, writer)
            )
            end = asyncio.StreamWriter.close
        except OSError:  # nobody listens there, or not in time
            pass
        finally:
            for each in writers:
                end(each)


@dataclass(slots=True)
class _Pump:
    """Forwards the data of one connection in one direction, in order, with its delays."""

    direction: Direction
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter
    _on_the_way: asyncio.Queue[tuple[float, bytes]] = field(
        default_factory=lambda: asyncio.Queue(ON_THE_WAY_CHUNKS)
    )

    async def read(self) -> None:
        """Returns when the sender has closed the connection."""
        chunk = b"?"
        while chunk:
            try:
                chunk = await self.reader.read(CHUNK_BYTES)
            except OSError:
                chunk = b""
            await self._on_the_way.put((time.monotonic() + self.direction.delay, chunk))

    async def write(self) -> None:
        """Returns when the end of the connection has been forwarded."""
        while True:
            due, chunk = await self._on_the_way.get()
            await asyncio.sleep(max(0.0, due - time.monotonic()))
            await self.direction.take(len(chunk))
            if not chunk:
                return
            # A closed receiver accepts nothing. The sender only finds out through the other direction.
            if not self.writer.is_closing():
                with contextlib.suppress(OSError):
                    self.writer.write(chunk)
                    await self.writer.drain()


async def _until_an_end_arrives(*pumps: _Pump) -> None:
    """gRPC closes both directions together, so the first end that arrives ends the connection."""
    writing = [asyncio.create_task(pump.write()) for pump in pumps]
    reading = [asyncio.create_task(pump.read()) for pump in pumps]
    try:
        await asyncio.wait(writing, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in (*writing, *reading):
            task.cancel()
        await asyncio.gather(*writing, *reading, return_exceptions=True)


def _reset(writer: asyncio.StreamWriter) -> None:
    raw = writer.get_extra_info("socket")
    with contextlib.suppress(OSError):
        raw.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    writer.transport.abort()
