"""Copies drafts to the cluster, with the files that only this bot has.

A reply that shows a draft waits for `save`. Other changes lose no work in a crash, such as the end of a
draft. They are saved in the background, where failed copies are repeated too.
"""

from __future__ import annotations

import asyncio
import logging
import math
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from hashlib import sha256
from itertools import islice
from typing import NoReturn
from weakref import WeakValueDictionary

from bot.client import LmsClient, LmsError
from bot.core.chat_state import ChatState
from bot.core.drafts import part_keys
from bot.core.file_content import part_of
from bot.core.last_message import RecentValues
from bot.core.messages import FileRef
from bot.core.waiting import wait_at_most
from bot.state.standby import draft_copy
from bot.state.standby.draft_copy import Commands, DraftCopy
from bot.state.standby.keeper import RETRY_SECONDS
from bot.state.store import BotStore
from documents.large_files import Content
from protos.limits import DRAFT_FILE_BYTES_MAX
from protos.lms_pb2 import SavedDrafts

log = logging.getLogger(__name__)

DELAY_SECONDS_MAX = 60.0
REPLY_SECONDS = 20.0
"""A student cannot hand in before the card is there, so slower files are copied in the background."""
CHATS_AT_ONCE = 8
ATTEMPTS_MAX = 3
STOP_SECONDS = 2.0
_TEMPORARY = frozenset({"UNAVAILABLE", "UNKNOWN", "RESOURCE_EXHAUSTED"})


class DraftKeeper:
    """It never changes a chat's state, so it needs no turn. The background waits until no reply has needed a
    copy for `quiet_seconds`, so that it does not slow down a class at its deadline."""

    def __init__(
        self, client: LmsClient, store: BotStore, commands: Commands, quiet_seconds: float = 0.0
    ) -> None:
        self._client = client
        self._store = store
        self._commands = commands
        self._quiet_seconds = quiet_seconds
        self._quiet_at = -math.inf
        self._backlog: dict[str, float] = {}
        """Since when each chat has had changes to save, the oldest first."""
        self._has_backlog = asyncio.Event()
        self._locks: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self._uploaded = RecentValues[str]()
        """The digests of uploaded files by their handle, until the copy names them."""

    def note_all(self) -> None:
        """The cluster may lack changes after a crash or an upgrade."""
        for chat, _session in self._store.sessions():
            if (state := self._store.load(chat)).drafts or state.dropped_parts:
                self.note(chat)

    def note(self, chat: str) -> None:
        """The chat's drafts may have changed."""
        self._backlog.setdefault(chat, time.monotonic())
        self._has_backlog.set()

    @asynccontextmanager
    async def running(self) -> AsyncIterator[None]:
        """Runs while the block does, and then saves what is left."""
        self.note_all()
        task = asyncio.create_task(self.run())
        try:
            yield
        finally:
            task.cancel()
            await asyncio.wait([task])
            await wait_at_most(STOP_SECONDS, self.save_backlog())

    async def run(self) -> NoReturn:
        while True:
            while not self._backlog:
                self._has_backlog.clear()
                await self._has_backlog.wait()
            since = next(iter(self._backlog.values()))
            if (seconds := min(self._quiet_at, since + DELAY_SECONDS_MAX) - time.monotonic()) > 0:
                await asyncio.sleep(seconds)
                continue
            chats = list(islice(self._backlog, CHATS_AT_ONCE))  # their writes share a batch
            if not all(await asyncio.gather(*map(self.save_noted, chats))):
                await asyncio.sleep(RETRY_SECONDS)

    async def save_backlog(self) -> None:
        """Stops when the nodes take nothing. The caller limits the time."""
        chats = iter([*self._locks, *self._backlog])
        while any(await asyncio.gather(*map(self.save_noted, islice(chats, CHATS_AT_ONCE)))):
            pass

    async def save_noted(self, chat: str) -> bool:
        """Returns False if the chat stays in the backlog."""
        async with self._locks.setdefault(chat, asyncio.Lock()):
            if self._backlog.pop(chat, None) is None:
                return True
            return await self._save(chat, self._store.load(chat)) or chat not in self._backlog

    async def save(self, chat: str, state: ChatState) -> bool:
        """Returns whether the cluster has every part of the user's drafts."""
        self._quiet_at = time.monotonic() + self._quiet_seconds
        try:
            async with asyncio.timeout(REPLY_SECONDS), self._locks.setdefault(chat, asyncio.Lock()):
                return await self._save(chat, state)
        except TimeoutError:
            self.note(chat)
            return False

    async def find(self, state: ChatState) -> DraftCopy:
        """Raises LmsError."""
        return self._copy_in(await self._client.as_user(state.token).saved_drafts(), state)

    def _copy_in(self, saved: SavedDrafts, state: ChatState) -> DraftCopy:
        return draft_copy.read(self._commands, saved, state.username, self._store.adapter)

    async def _save(self, chat: str, state: ChatState) -> bool:
        try:
            return state.session is not None and await self._write(chat, state)
        except LmsError as error:
            log.debug("the drafts of chat %s are not saved: %s %s", chat, error.code, error.reason)
            if error.code in _TEMPORARY:
                self.note(chat)
        except asyncio.CancelledError:
            self.note(chat)
            raise
        except Exception:
            log.exception("the drafts of chat %s are not saved", chat)
        return False

    async def _write(self, chat: str, state: ChatState) -> bool:
        """Begins with the copy that was seen last. If that is outdated, the nodes ignore the write and return
        theirs."""
        client = self._client.as_user(state.token)
        recent = client.recent_drafts()
        is_current = recent is None
        copy = await self.find(state) if recent is None else self._copy_in(recent, state)
        own = [file for draft in state.own_drafts for file in draft.files]
        for _attempt in range(ATTEMPTS_MAX if is_current else ATTEMPTS_MAX + 1):
            new = draft_copy.merged(self._commands, copy, state)
            if not state.moved_at:  # a move closes the dialog, whatever the user was doing
                new = draft_copy.with_open_draft(new, chat, state)
            missing = [
                file
                for file in own
                if file.size and file.handle not in copy.digests and self._store.files.has(file.handle)
            ]
            async with self._uploading(client, missing) as (digests, small_file):
                wanted = draft_copy.written(self._commands, replace(new, digests={**new.digests, **digests}))
                saved = None
                if wanted != draft_copy.written(self._commands, copy):
                    wanted.version += 1
                    wanted.new_file = small_file
                    saved = await client.save_drafts(wanted)
            if saved is not None:
                copy, is_current = self._copy_in(saved, state), True
                if saved.document != wanted.document:
                    self._uploaded.update(digests)
                    continue  # another process was faster
                for handle in digests:
                    self._uploaded.pop(handle, None)
                if saved.files != wanted.files:
                    continue  # an erasure has deleted the unused uploads
            elif not is_current:
                copy, is_current = await self.find(state), True
                continue
            return set(part_keys(*state.own_drafts)) <= {*part_keys(*copy.drafts), *copy.dropped}
        self.note(chat)
        return False

    async def _content_of(self, file: FileRef) -> Content:
        return await asyncio.to_thread(self._store.files.content, file.handle)

    @asynccontextmanager
    async def _uploading(
        self, client: LmsClient, files: Sequence[FileRef]
    ) -> AsyncIterator[tuple[dict[str, str], bytes]]:
        """The files go first, so that the copy names none that the cluster lacks. The last one can be part of
        its write, if it is small. Yields the digests by handle, and what the block has to send."""
        digests = {}
        for file in files:
            if digest := self._uploaded.get(file.handle):
                digests[file.handle] = digest
                continue
            if file is files[-1] and file.size <= DRAFT_FILE_BYTES_MAX:
                async with client.room_for(file.size):
                    small = part_of(await self._content_of(file), 0, file.size)
                    yield {**digests, file.handle: sha256(small).hexdigest()}, small
                return
            uploaded = await client.upload(file.name, file.media_type, await self._content_of(file))
            digests[file.handle] = self._uploaded[file.handle] = uploaded.sha256
        yield digests, b""
