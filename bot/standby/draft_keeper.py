"""Copies drafts to the cluster, after the reply: first the texts, then the files that only this bot has.

A lone user's draft is copied at once. The more users change theirs, the longer a copy waits, because most
drafts are handed in within seconds and then need none.
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from itertools import islice, takewhile
from typing import NoReturn

from bot.client import LmsClient, LmsError
from bot.core.chat_state import ChatState
from bot.core.messages import FileRef
from bot.standby import draft_copy
from bot.standby.draft_copy import Commands, DraftCopy, own_drafts
from bot.standby.keeper import RETRY_SECONDS
from bot.store import BotStore

log = logging.getLogger(__name__)

DELAY_SECONDS_PER_CHAT = 0.5
DELAY_SECONDS_MAX = 10.0
BUSY_DELAY_SECONDS = 60.0
"""While many users wait for a reply."""
CHATS_AT_ONCE = 8
ATTEMPTS_MAX = 3
STOP_SECONDS = 2.0
_TEMPORARY = frozenset({"UNAVAILABLE", "UNKNOWN", "UNIMPLEMENTED", "RESOURCE_EXHAUSTED"})


class _Backlog:
    """The chats for which `work` is still to be done. That returns False if it has to be repeated."""

    def __init__(self, work: Callable[[str], Awaitable[bool]]) -> None:
        self._work = work
        self.since: dict[str, float] = {}
        """By chat, the oldest first."""
        self.running: set[str] = set()
        self._has_work = asyncio.Event()

    def add(self, chat: str) -> None:
        self.since.setdefault(chat, time.monotonic())
        self._has_work.set()

    async def run(self, delay_seconds: Callable[[], float], at_once: int) -> NoReturn:
        while True:
            await self._has_work.wait()
            if not self.since:
                self._has_work.clear()
            elif not (due := self._due(delay_seconds(), at_once)):
                await asyncio.sleep(DELAY_SECONDS_PER_CHAT)
            elif not any(await asyncio.gather(*map(self.do, due))):
                await asyncio.sleep(RETRY_SECONDS)

    async def finish(self) -> None:
        """Does not wait for the delay, and stops when the nodes take nothing."""
        chats = iter([*self.running, *self.since])
        while any(await asyncio.gather(*map(self.do, islice(chats, CHATS_AT_ONCE)))):
            pass

    def _due(self, delay_seconds: float, count: int) -> list[str]:
        latest = time.monotonic() - delay_seconds
        return list(islice(takewhile(lambda chat: self.since[chat] <= latest, self.since), count))

    async def do(self, chat: str) -> bool:
        self.since.pop(chat, None)
        self.running.add(chat)
        is_done = False
        try:
            is_done = await self._work(chat)
        except LmsError as error:
            log.debug("the drafts of chat %s are not saved: %s %s", chat, error.code, error.reason)
            is_done = not (error.code in _TEMPORARY or error.needs_upgrade)
        except Exception:
            log.exception("the drafts of chat %s are not saved", chat)
            is_done = True
        finally:
            self.running.discard(chat)
            if not is_done:
                self.add(chat)
        return is_done


class DraftKeeper:
    """It never changes a chat's state, so it needs no turn. Without `is_busy`, no copy waits."""

    def __init__(
        self, client: LmsClient, store: BotStore, commands: Commands, is_busy: Callable[[], bool] | None
    ) -> None:
        self._client = client
        self._store = store
        self._commands = commands
        self._is_busy = is_busy
        self._texts, self._files = _Backlog(self._save), _Backlog(self._upload)
        self._changed_at: dict[str, float] = {}
        """By chat, the latest last."""
        self.copied: set[str] = set()
        """The chats whose user may have drafts in the cluster."""

    def note_all(self) -> None:
        """The cluster may lack any change after a crash or an upgrade."""
        for chat, _session in self._store.sessions():
            if (state := self._store.load(chat)).drafts or state.dropped_parts:
                self.copied.add(chat)
                self._texts.add(chat)

    def note(self, chat: str, state: ChatState) -> None:
        """The chat's drafts may have changed."""
        if state.drafts or chat in self.copied:
            self._changed_at.pop(chat, None)
            self._changed_at[chat] = time.monotonic()
            self._texts.add(chat)
        else:
            self._texts.since.pop(chat, None)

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
            with suppress(TimeoutError):
                async with asyncio.timeout(STOP_SECONDS):
                    await self.save_now()

    async def run(self) -> None:
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._texts.run(self._delay_seconds, CHATS_AT_ONCE))
            tasks.create_task(self._files.run(self._delay_seconds, 1))

    def _delay_seconds(self) -> float:
        oldest = time.monotonic() - DELAY_SECONDS_MAX
        for chat in list(takewhile(lambda chat: self._changed_at[chat] < oldest, self._changed_at)):
            del self._changed_at[chat]
        if self._is_busy is None:
            return 0.0
        seconds = min(DELAY_SECONDS_MAX, DELAY_SECONDS_PER_CHAT * max(0, len(self._changed_at) - 1))
        return BUSY_DELAY_SECONDS if self._is_busy() else seconds

    async def save_now(self, chat: str = "") -> None:
        """Saves what this chat has changed, or else all chats. The caller limits the time."""
        for backlog in (self._texts, self._files):
            if not chat:
                await backlog.finish()
            elif chat in backlog.since or chat in backlog.running:
                await backlog.do(chat)

    async def find(self, chat: str, state: ChatState) -> DraftCopy:
        """Raises LmsError."""
        saved = await self._client.as_user(state.token).saved_drafts()
        copy = draft_copy.read(self._commands, saved, state.username, self._store.adapter)
        if copy.drafts:
            self.copied.add(chat)
        return copy

    async def _save(self, chat: str, uploaded: Mapping[str, str] | None = None) -> bool:
        state = self._store.load(chat)
        if state.session is None:
            self.copied.discard(chat)
            return True
        self.copied.add(chat)
        copy = await self.find(chat, state)
        for _attempt in range(ATTEMPTS_MAX):
            new = draft_copy.merged(self._commands, copy, state)
            if not state.moved_at:  # a move closes the dialog, whatever the user was doing
                new = draft_copy.with_open_draft(new, chat, state)
            new = replace(new, digests={**new.digests, **(uploaded or {})})
            wanted = draft_copy.written(self._commands, new)
            if wanted != draft_copy.written(self._commands, copy):
                wanted.version += 1
                saved = await self._client.as_user(state.token).save_drafts(wanted)
                copy = draft_copy.read(self._commands, saved, state.username, self._store.adapter)
                if saved.document != wanted.document:
                    continue  # another process was faster
            if not (copy.drafts or own_drafts(state)):
                self.copied.discard(chat)
            elif not uploaded and self._missing_files(copy, state):
                self._files.add(chat)
            return True
        return False

    def _missing_files(self, copy: DraftCopy, state: ChatState) -> list[FileRef]:
        """Those that only this process has."""
        handles = {file.handle for file in copy.files if file.handle not in copy.digests}
        own = (file for draft in own_drafts(state) for file in draft.files)
        return [
            file
            for file in own
            if file.handle in handles and file.size and self._store.files.has(file.handle)
        ]

    async def _upload(self, chat: str) -> bool:
        state = self._store.load(chat)
        if not own_drafts(state):
            return True
        client = self._client.as_user(state.token)
        for file in self._missing_files(await self.find(chat, state), state):
            if file.handle not in self._store.files_in_use([chat]):
                continue  # it was handed in meanwhile
            async with client.room_for(file.size):
                content = await asyncio.to_thread(self._store.files.read, file.handle)
                stored = await client.upload(file.name, file.media_type, content)
            if not await self._save(chat, {file.handle: stored.sha256}):
                return False
        return True
