"""Signing in at the cluster's OpenID provider."""

import secrets
from dataclasses import dataclass

from bot.client.derived import User
from bot.client.invitations import status_with_token
from bot.client.types import from_message
from bot.client.values import JoinStatus
from bot.client.writing import Calls, post_request
from protos import lms_pb2

PROVIDER_SECONDS = 20.0
"""A node makes up to six requests to the provider."""


@dataclass(frozen=True, slots=True)
class ProviderSignIn:
    status: JoinStatus
    connected: bool
    """The account of the client's session was connected, and there is no new session."""
    ended_others: bool


@dataclass(frozen=True, slots=True)
class Reconnection:
    count: int
    left_out: int
    """The people who have to connect by themselves."""
    first_left_out: tuple[User, ...]


class ProviderCalls(Calls):
    async def reconnect(self, request_id: str) -> Reconnection:
        response = await self._post(post_request(request_id, lms_pb2.NewReconnection()))
        left_out = tuple(from_message(User, item.user) for item in response.items)
        return Reconnection(response.changed, response.unchanged, left_out)

    async def begin_provider_sign_in(self, secret: str) -> str:
        """Returns the address to which the browser goes. With a session, it connects that account."""
        return (await self._provider_addresses(secret)).url

    async def provider_sign_out_url(self) -> str:
        """Empty if the nodes know none."""
        return (await self._provider_addresses(secrets.token_urlsafe())).sign_out_url

    async def _provider_addresses(self, secret: str) -> lms_pb2.BeginProviderSignInResponse:
        request = lms_pb2.BeginProviderSignInRequest(secret=secret)
        metadata = self._bearer if self._token else ()
        return await self._call(lambda stub: stub.BeginProviderSignIn, request, PROVIDER_SECONDS, metadata)

    async def finish_provider_sign_in(self, secret: str, query: str, token: str) -> ProviderSignIn:
        """`query` is that with which the browser came back. `token` is a new secret, as for `ask_to_join`."""
        request = lms_pb2.FinishProviderSignInRequest(secret=secret, response=query, token=token)
        metadata = self._bearer if self._token else ()
        response = await self._call(
            lambda stub: stub.FinishProviderSignIn, request, PROVIDER_SECONDS, metadata, writes=True
        )
        return ProviderSignIn(
            status_with_token(response.status, token), response.connected, response.ended_others
        )
