"""Signing in at the cluster's OpenID provider."""

from __future__ import annotations

from dataclasses import dataclass

from bot.client.invitations import InvitationCalls, status_with_token
from bot.client.values import JoinStatus
from protos import lms_pb2

PROVIDER_SECONDS = 20.0
"""A node makes up to six requests to the provider."""


@dataclass(frozen=True, slots=True)
class ProviderSignIn:
    status: JoinStatus
    connected: bool
    """The account of the client's session was connected, and there is no new session."""
    ended_others: bool


class ProviderCalls(InvitationCalls):
    async def begin_provider_sign_in(self, secret: str, *, again: bool = False) -> str:
        """Returns the address to which the browser goes. With a session, it connects that account."""
        request = lms_pb2.BeginProviderSignInRequest(secret=secret, again=again)
        metadata = self._bearer if self._token else ()
        response = await self._nodes.call(
            lambda stub, seconds: stub.BeginProviderSignIn(request, timeout=seconds, metadata=metadata),
            PROVIDER_SECONDS,
        )
        return response.url

    async def finish_provider_sign_in(self, secret: str, query: str, token: str) -> ProviderSignIn:
        """`query` is that with which the browser came back. `token` is a new secret, as for `ask_to_join`."""
        request = lms_pb2.FinishProviderSignInRequest(secret=secret, response=query, token=token)
        metadata = self._bearer if self._token else ()
        response = await self._nodes.call(
            lambda stub, seconds: stub.FinishProviderSignIn(request, timeout=seconds, metadata=metadata),
            PROVIDER_SECONDS,
            writes=True,
        )
        return ProviderSignIn(
            status_with_token(response.status, token), response.connected, response.ended_others
        )
