"""A connection that forwards nothing is noticed long before the deadline of its call."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator

import grpc
import pytest

from protos.keepalive import KEEPALIVE_OPTIONS, SERVER_KEEPALIVE_OPTIONS
from protos.tls import Options, open_channel, start_server
from tests.chaos.proxies import CUT, Direction, LinkProxy

SECONDS = 40.0
"""Less than the minute that gRPC waits for the answer to a ping by default."""


def faster(options: Options) -> Options:
    return [(name, value // 5 if name.endswith("_ms") else value) for name, value in options]


async def test_both_ends_of_a_stream_notice_that_it_is_silent() -> None:
    ended = asyncio.Event()

    async def watch(request: bytes, context: object) -> AsyncIterator[bytes]:
        try:
            yield b"first"
            await asyncio.Future()
        finally:
            ended.set()

    server = grpc.aio.server(options=faster(SERVER_KEEPALIVE_OPTIONS))
    methods = {"Watch": grpc.unary_stream_rpc_method_handler(watch)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Test", methods)])
    link = Direction()
    proxy = LinkProxy(link, link, ("127.0.0.1", (await start_server(server, "127.0.0.1:0", None)).port))
    try:
        async with open_channel(await proxy.start(), None, faster(KEEPALIVE_OPTIONS)) as channel:
            call = channel.unary_stream("/Test/Watch")(b"", wait_for_ready=True)
            assert await call.read() == b"first"
            link.impose(CUT)
            async with asyncio.timeout(SECONDS):
                with pytest.raises(grpc.aio.AioRpcError) as broken:
                    await call.read()
                await ended.wait()
            assert broken.value.code() is grpc.StatusCode.UNAVAILABLE
    finally:
        await proxy.close()
        await server.stop(None)
