"""What every call of a client has: the nodes, the session and the options."""

import copy
import hmac
import secrets
from collections.abc import Awaitable, Callable, Mapping
from random import Random
from typing import TYPE_CHECKING, Self

import grpc

from bot.client.course_details import KnownDetails
from bot.client.failover import Attempt, Nodes
from bot.core.call_options import Caller, CallOptions
from protos.shared.tls import Certificate

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import LmsServiceAsyncStub


CHAT_HEADER = "homeroom-chat"
COMPARE_HEADER = "homeroom-compare-password"


class Connection(Caller):
    """Sends requests with one session and one set of options. Its copies share the channels."""

    def __init__(self, nodes: Mapping[str, str], certificate: Certificate | None = None) -> None:
        self._nodes = Nodes(nodes, Random(), certificate)  # noqa: S311 -- load balancing and jitter, no secrets
        self.options = CallOptions()
        self._token = ""
        self._previews = False
        self._post_headers: tuple[tuple[str, str], ...] = ()
        self._chat_key = secrets.token_bytes(32)

    @property
    def course_details(self) -> KnownDetails:
        return self._nodes.course_details

    def as_user(self, token: str) -> Self:
        """The client for calls with this session. It shares the connections."""
        signed_in = copy.copy(self)
        signed_in._token = token
        return signed_in

    def with_options(self, options: CallOptions) -> Self:
        client = copy.copy(self)
        client.options = options
        return client

    @property
    def previewing(self) -> Self:
        """The client whose writes return what they would do, and change nothing. It replaces their request
        ids, so a preview and its write can be given the same one."""
        client = copy.copy(self)
        client._previews = True
        return client

    @property
    def comparing_password(self) -> Self:
        """The client whose questions a node refuses if they are the user's password."""
        client = copy.copy(self)
        client._post_headers = ((COMPARE_HEADER, "yes"),)
        return client

    @property
    def _bearer(self) -> tuple[tuple[str, str], ...]:
        return (("authorization", f"Bearer {self._token}"),)

    def _from_chat(self, chat: str) -> tuple[tuple[str, str], ...]:
        """The nodes only need to distinguish chats, so they do not get the id."""
        return ((CHAT_HEADER, hmac.digest(self._chat_key, chat.encode(), "sha256").hex()),)

    async def _call[R, T](
        self,
        method: Callable[[LmsServiceAsyncStub], grpc.aio.UnaryUnaryMultiCallable[R, T]],
        request: R,
        try_seconds: float,
        metadata: tuple[tuple[str, str], ...] = (),
        *,
        writes: bool = False,
    ) -> T:
        """Sends one request with `Nodes.call`."""

        def attempt(stub: LmsServiceAsyncStub, seconds: float) -> Awaitable[T]:
            return method(stub)(request, timeout=seconds, metadata=metadata)

        return await self._with_failover(attempt, try_seconds, writes=writes)

    async def _with_failover[T](self, attempt: Attempt[T], try_seconds: float, *, writes: bool = False) -> T:
        return await self._nodes.call(attempt, try_seconds, self.options.long_work, writes=writes)
