"""A channel that connects with the newest certificate.

gRPC fixes a channel's certificate when it is created. Certificates are checked only when a connection is
made, so a channel that is connected stays as it is, and a renewal interrupts no call.
"""

import asyncio
from collections import Counter
from collections.abc import Callable
from functools import partial
from typing import Any, Self

import grpc

from protos.shared.tls_certificate import Certificate, Issued


class RenewingChannel:
    """Has the methods of `grpc.aio.Channel` that stubs and our clients use."""

    def __init__(self, certificate: Certificate, create: Callable[[Issued], grpc.aio.Channel]) -> None:
        self._certificate = certificate
        self._create = create
        self._issued = certificate.current()
        self._channel = create(self._issued)
        self._is_closed = False
        self._users: Counter[grpc.aio.Channel] = Counter()
        """Running calls. Closing a replaced channel would cancel them, so it waits for their end."""
        self._closing: set[asyncio.Task[None]] = set()
        self.unary_unary = partial(self._method, "unary_unary")
        self.unary_stream = partial(self._method, "unary_stream")
        self.stream_unary = partial(self._method, "stream_unary")
        self.stream_stream = partial(self._method, "stream_stream")

    def get_state(self, try_to_connect: bool = False) -> grpc.ChannelConnectivity:
        return self._current().get_state(try_to_connect)

    async def wait_for_state_change(self, last_observed_state: grpc.ChannelConnectivity) -> None:
        channel = self._current()
        self._users[channel] += 1
        try:
            await channel.wait_for_state_change(last_observed_state)
        finally:
            self._release(channel)

    async def close(self, grace: float | None = None) -> None:
        self._is_closed = True
        await asyncio.gather(*(each.close(grace) for each in {self._channel, *self._users}), *self._closing)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _method(self, kind: str, *description: Any, **codec: Any) -> Callable[..., Any]:
        def call(*request: Any, **options: Any) -> Any:
            channel = self._current()
            running = getattr(channel, kind)(*description, **codec)(*request, **options)
            self._users[channel] += 1
            running.add_done_callback(lambda _: self._release(channel))
            return running

        return call

    def _current(self) -> grpc.aio.Channel:
        if self._is_closed or self._channel.get_state() is grpc.ChannelConnectivity.READY:
            return self._channel
        if (issued := self._certificate.current()) != self._issued:
            replaced = self._channel
            self._issued, self._channel = issued, self._create(issued)
            self._close_if_unused(replaced)
        return self._channel

    def _release(self, channel: grpc.aio.Channel) -> None:
        self._users[channel] -= 1
        if channel is not self._channel:
            self._close_if_unused(channel)

    def _close_if_unused(self, channel: grpc.aio.Channel) -> None:
        if not self._users[channel] and not self._is_closed:
            del self._users[channel]
            closing = asyncio.ensure_future(channel.close(None))
            self._closing.add(closing)
            closing.add_done_callback(self._closing.discard)
