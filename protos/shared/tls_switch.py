"""Accepts encrypted and unencrypted connections at one address, while a cluster changes to TLS.

The first byte tells them apart: a TLS connection begins with 0x16, an unencrypted one with "P" of HTTP/2's
preface. Each connection is forwarded to one of two ports of the gRPC server that only this machine can reach.
"""

import asyncio
from contextlib import closing, suppress

TLS_HANDSHAKE = b"\x16"
FIRST_BYTE_SECONDS = 10.0
CHUNK_BYTES = 64 * 1024
LOOPBACK = "127.0.0.1"


class Forwarder:
    """Forwards connections to the ports `encrypted` and `plaintext`."""

    def __init__(self, encrypted: int, plaintext: int) -> None:
        self._encrypted = encrypted
        self._plaintext = plaintext
        self._server: asyncio.Server | None = None
        self._connections: set[asyncio.Task[None]] = set()

    async def listen(self, host: str, port: int) -> int:
        """Returns the port. Raises OSError."""
        self._server = await asyncio.start_server(self._accept, host, port)
        bound: int = self._server.sockets[0].getsockname()[1]
        return bound

    async def close(self) -> None:
        if self._server is not None:
            self._server.close()
        for connection in self._connections:
            connection.cancel()
        await asyncio.gather(*self._connections, return_exceptions=True)

    def _accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.get_running_loop().create_task(self._forward(reader, writer))
        self._connections.add(task)
        task.add_done_callback(self._connections.discard)

    async def _forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Ends when one side closes the connection."""
        with suppress(OSError, TimeoutError), closing(writer):
            async with asyncio.timeout(FIRST_BYTE_SECONDS):
                first = await reader.read(1)
            port = self._encrypted if first == TLS_HANDSHAKE else self._plaintext
            answers, requests = await asyncio.open_connection(LOOPBACK, port)
            with closing(requests):
                requests.write(first)
                copies = [
                    asyncio.create_task(_copy(*ends)) for ends in ((reader, requests), (answers, writer))
                ]
                try:
                    await asyncio.wait(copies, return_when=asyncio.FIRST_COMPLETED)
                finally:
                    for copy in copies:
                        copy.cancel()
                    await asyncio.gather(*copies, return_exceptions=True)


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Raises OSError."""
    while data := await reader.read(CHUNK_BYTES):
        writer.write(data)
        await writer.drain()
