"""An HTTP proxy on loopback. It opens tunnels only to one port on loopback, whatever host is named."""

import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing, suppress

import pytest

OUTSIDE = "outside.localhost"
"""Homeroom takes it for another machine."""


@asynccontextmanager
async def web_proxy(
    monkeypatch: pytest.MonkeyPatch, port: int | None, variable: str = "https_proxy"
) -> AsyncIterator[list[str]]:
    """Names the proxy in the variable, and yields the "host:port" of each request."""
    requests: list[str] = []
    tunnels: list[asyncio.Task[None]] = []

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            method, target = (await reader.readuntil(b"\r\n\r\n")).decode().split()[:2]
            requests.append(target)
            if method != "CONNECT" or not target.endswith(f":{port}"):
                writer.write(b"HTTP/1.1 403 Forbidden\r\n\r\n")
                return
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
            writer.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            await asyncio.gather(_copy(reader, far_writer), _copy(far_reader, writer))

    server = await asyncio.start_server(
        lambda reader, writer: tunnels.append(asyncio.create_task(serve(reader, writer))), "127.0.0.1", 0
    )
    for name in [each for each in os.environ if each.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv(variable, f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}")
    try:
        yield requests
    finally:
        server.close()
        for each in tunnels:
            each.cancel()
        await asyncio.gather(*tunnels, return_exceptions=True)


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with closing(writer), suppress(OSError):
        while part := await reader.read(1 << 16):
            writer.write(part)
            await writer.drain()
