"""A connection that forwards nothing is noticed long before the deadline of its call. A slow one stays."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

import grpc
import pytest

from protos.shared.keepalive import KEEPALIVE_OPTIONS, SERVER_KEEPALIVE_OPTIONS
from protos.shared.tls import Options, open_channel, start_server
from tests.chaos.proxies import CUT, Direction, Impairment, LinkProxy

pytestmark = pytest.mark.slow

SECONDS = 40.0
"""Less than the minute that gRPC waits for the answer to a ping by default."""


@asynccontextmanager
async def streaming(
    handler: Callable[[bytes, object], AsyncIterator[bytes]], link: Direction, times_faster: int = 1
) -> AsyncIterator[grpc.aio.UnaryStreamCall[bytes, bytes]]:
    """A call to a server that answers with `handler`, over `link`."""

    def scaled(options: Options) -> Options:
        return [(name, value // times_faster if name.endswith("_ms") else value) for name, value in options]

    server = grpc.aio.server(options=scaled(SERVER_KEEPALIVE_OPTIONS))
    methods = {"Stream": grpc.unary_stream_rpc_method_handler(handler)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Test", methods)])
    proxy = LinkProxy(link, link, ("127.0.0.1", (await start_server(server, "127.0.0.1:0", None)).port))
    try:
        async with open_channel(await proxy.start(), None, scaled(KEEPALIVE_OPTIONS)) as channel:
            async with asyncio.timeout(SECONDS):
                yield channel.unary_stream("/Test/Stream")(b"", wait_for_ready=True)
    finally:
        await proxy.close()
        await server.stop(None)


async def test_both_ends_of_a_stream_notice_that_it_is_silent() -> None:
    ended, link = asyncio.Event(), Direction()

    async def watch(request: bytes, context: object) -> AsyncIterator[bytes]:
        try:
            yield b"first"
            await asyncio.Future()
        finally:
            ended.set()

    async with streaming(watch, link, times_faster=3) as call:
        assert await call.read() == b"first"
        link.impose(CUT)
        with pytest.raises(grpc.aio.AioRpcError) as broken:
            await call.read()
        assert broken.value.code() is grpc.StatusCode.UNAVAILABLE
        await ended.wait()


async def test_a_download_survives_a_slow_link_that_buffers_for_longer_than_a_ping_may_take() -> None:
    chunks, link = [bytes(64 << 10)] * 24, Direction()
    link.impose(Impairment(bytes_per_second=300_000))

    async def download(request: bytes, context: object) -> AsyncIterator[bytes]:
        for chunk in chunks:
            yield chunk

    async with streaming(download, link) as call:
        assert len([chunk async for chunk in call]) == len(chunks)
