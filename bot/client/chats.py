"""What a bot keeps in the cluster: the records of its chats, drafts, and its lease."""

from collections.abc import Sequence
from dataclasses import dataclass

import grpc

from bot.client.derived import User
from bot.client.errors import exhausted, lms_error
from bot.client.failover import Unreachable
from bot.client.types import from_message
from bot.client.writing import Calls
from protos import lms_pb2
from protos.rules.chat_settings import Settings
from protos.rules.settings_messages import known_zone, settings_of

CHATS_SECONDS = 3.0
LEASE_SECONDS = 2.0
LEASE_ATTEMPTS_MAX = 3


@dataclass(frozen=True, slots=True)
class FoundChat:
    """lms.v1.FoundChat and ChatRecord describe the fields."""

    user: User | None
    has_ended: bool
    sealed: bytes
    settings: Settings
    app_language: str
    browser_zone: str
    cursor: str
    ahead: frozenset[str]
    used_at: float
    """In seconds since the epoch."""


class ChatCalls(Calls):
    async def save_chats(self, records: Sequence[lms_pb2.ChatRecord]) -> None:
        request = lms_pb2.SaveChatsRequest(records=records)
        await self._call(lambda stub: stub.SaveChats, request, CHATS_SECONDS, writes=True)

    async def chats_with(self, key: bytes) -> list[FoundChat]:
        """The oldest first."""
        return await self._find_chats(lms_pb2.FindChatsRequest(key=key))

    async def ended_chats(self, service: str) -> list[FoundChat]:
        """The user's own, the oldest first."""
        return await self._find_chats(lms_pb2.FindChatsRequest(ended_in=service))

    async def _find_chats(self, request: lms_pb2.FindChatsRequest) -> list[FoundChat]:
        found: list[FoundChat] = []
        while True:
            response = await self._call(lambda stub: stub.FindChats, request, CHATS_SECONDS, self._bearer)
            found += map(_found_chat, response.chats)
            request.page_token = response.next_page_token
            if not request.page_token:
                return found

    async def storage_key(self) -> bytes:
        """Encrypts what the user has not sent yet."""
        return (await self.drafts()).storage_key

    async def drafts(self) -> lms_pb2.GetDraftsResponse:
        request = lms_pb2.GetDraftsRequest()
        return await self._call(lambda stub: stub.GetDrafts, request, CHATS_SECONDS, self._bearer)

    async def change_draft(self, change: lms_pb2.DraftChange) -> lms_pb2.OwnDrafts:
        request = lms_pb2.ChangeDraftRequest(change=change)
        response = await self._call(
            lambda stub: stub.ChangeDraft, request, CHATS_SECONDS, self._bearer, writes=True
        )
        return response.own

    async def save_drafts(self, drafts: lms_pb2.SavedDrafts) -> lms_pb2.SavedDrafts:
        """Replaces the document of 0.6.0, and returns what the nodes have afterwards."""
        request = lms_pb2.SaveDraftsRequest(drafts=drafts)
        response = await self._call(
            lambda stub: stub.SaveDrafts, request, CHATS_SECONDS, self._bearer, writes=True
        )
        return response.drafts

    async def hold_lease(self, request: lms_pb2.HoldLeaseRequest) -> lms_pb2.HoldLeaseResponse:
        """Asks a few nodes once each, because a late answer is worth nothing."""
        error = exhausted(maybe_saved=False)
        for _attempt in range(min(LEASE_ATTEMPTS_MAX, len(self._nodes.addresses))):
            node_id = self._nodes.preferred
            try:
                stub = await self._nodes.connected(node_id)
                return await stub.HoldLease(request, timeout=LEASE_SECONDS)
            except Unreachable:
                pass
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
            self._nodes.avoid(node_id)
        raise error

    @property
    def unended_sessions(self) -> set[str]:
        """The tokens for which `logout` has failed. Others may add to it."""
        return self._nodes.unended


def _found_chat(found: lms_pb2.FoundChat) -> FoundChat:
    record = found.record
    return FoundChat(
        from_message(User, found.user, id=found.user.username) if found.HasField("user") else None,
        found.has_ended,
        record.sealed,
        settings_of(record.settings),
        record.app_language,
        known_zone(record.browser_zone),
        record.cursor,
        frozenset(record.ahead),
        record.used_ms / 1000,
    )
