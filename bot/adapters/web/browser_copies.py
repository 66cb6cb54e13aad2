"""The copy of a chat's drafts that its browser keeps, because the cluster's copy can lag.

It comes with the response to each message, so it has every acknowledged part and costs no write. It and its
files are signed with the session's token, which all processes know and the browser does not. So nobody can
give later work the time of an earlier draft.
"""

from __future__ import annotations

import hmac
import json
from dataclasses import replace

from bot.client import LmsClient
from bot.core.chat_state import ChatState
from bot.core.messages import FileRef
from bot.history import Json
from bot.standby import draft_copy
from bot.standby.draft_copy import Commands, DraftCopy, own_drafts
from bot.store import BotStore
from protos.limits import DRAFTS_BYTES_MAX
from protos.lms_pb2 import SavedDrafts

COPY_BYTES_MAX = 8 * DRAFTS_BYTES_MAX
"""Of a request with a copy, in which JSON has escaped the document twice."""


def signature(state: ChatState, *signed: str) -> str:
    return hmac.digest(state.token.encode(), json.dumps(signed).encode(), "sha256").hex()


def is_signed(claimed: str, state: ChatState, *signed: str) -> bool:
    return bool(state.token) and claimed.isascii() and hmac.compare_digest(claimed, signature(state, *signed))


def files_of(state: ChatState) -> dict[str, FileRef]:
    """The files of the user's drafts, by their handle."""
    return {file.handle: file for draft in own_drafts(state) for file in draft.files}


class BrowserCopies:
    def __init__(self, client: LmsClient, store: BotStore, commands: Commands) -> None:
        self._client = client
        self._store = store
        self._commands = commands

    def written(self, chat: str, state: ChatState) -> Json | None:
        if not (drafts := own_drafts(state)):
            return None
        copy = DraftCopy(self._store.adapter, drafts=tuple(drafts), dropped=state.dropped_parts)
        # A chat that has only just moved here has not been active yet.
        copy = draft_copy.with_open_draft(copy, chat, replace(state, active_at=drafts[-1].expires_at))
        document = draft_copy.written(self._commands, copy).document
        content = json.dumps([document, *self._store.cluster_numbers()], ensure_ascii=False)
        return {
            "process": self._store.name,
            "copy": f"{signature(state, content)} {content}",
            "files": list(files_of(state)),
        }

    async def read(self, signed: str, state: ChatState) -> DraftCopy | None:
        """None for a copy that was changed, belongs to another session, or has ids from before a restore."""
        claimed, _space, content = signed.partition(" ")
        if not is_signed(claimed, state, content):
            return None
        document, *known = json.loads(content)
        if set(known) != self._store.cluster_numbers():
            numbers, is_restored = await self._client.origin()
            if is_restored and numbers.isdisjoint(known):
                return None
        return draft_copy.read(
            self._commands, SavedDrafts(document=document), state.username, self._store.adapter
        )
