"""Keeps the records of an adapter's chats in the cluster up to date.

A sign-in or a setting is saved before the reply confirms it. The store has it too, so the chat also works
without a majority. Positions in the notifications follow together. The nodes merge records, so an old one
undoes nothing.
"""

import asyncio
from collections.abc import Callable
from typing import NoReturn

from bot.client import LmsClient, LmsError
from bot.core.chat_state import ChatState
from bot.core.errors import ignoring
from bot.core.waiting import wait_at_most
from bot.state.store import BotStore, Notified
from protos.limits import CHATS_AT_ONCE, CURSORS_AHEAD_MAX
from protos.lms_pb2 import ChatRecord
from protos.rules.settings_messages import settings_message
from protos.shared.logs import Logger

log = Logger(__name__)

GATHER_SECONDS = 2.0
RETRY_SECONDS = 3.0
WAIT_SECONDS_MAX = 2.0
"""For somebody who waits until the records are saved."""

Describe = Callable[[str, ChatState], ChatRecord | None]
"""Returns what only the adapter knows of the record of a chat with a token; None if it has no record."""


def position(notified: Notified) -> ChatRecord:
    """A record with only the position. Events beyond its limit are sent again by another bot."""
    return ChatRecord(cursor=notified.cursor, ahead=sorted(notified.ahead)[:CURSORS_AHEAD_MAX])


def _essence(current: tuple[ChatRecord, float] | None) -> object:
    return current and (current[0].sealed, current[0].settings)


class RecordKeeper:
    def __init__(self, client: LmsClient, store: BotStore, describe: Describe) -> None:
        self._client = client
        self._store = store
        self._describe = describe
        self._changed: set[str] = set()
        self._saved: dict[str, tuple[ChatRecord, float]] = {}
        """By chat: what the nodes have, as `_current` has returned it."""
        self._has_work, self._is_urgent = asyncio.Event(), asyncio.Event()
        self._saving = asyncio.Lock()
        self._has_failed = False
        client.unended_sessions.update(store.unended_sessions())
        store.on_change = self._note

    def note_all(self) -> None:
        """The nodes may lack any record: after a crash, an upgrade, or a restore."""
        self._changed.update(self._store.chats())
        self._has_work.set()
        self._is_urgent.set()

    def _note(self, chat: str, state: ChatState | None) -> None:
        self._changed.add(chat)
        self._has_work.set()
        if state is not None:
            if unended := self._client.unended_sessions:
                for token in unended - self._store.unended_sessions():
                    self._store.keep_unended_session(token)
            saved = self._saved[chat][0] if chat in self._saved else ChatRecord()
            is_newer = bool(state.access) and state.settings.changed_ms > saved.settings.changed_ms
            if is_newer or state.access != saved.token:
                self._is_urgent.set()

    async def run(self) -> NoReturn:
        while True:
            await self._has_work.wait()
            await wait_at_most(GATHER_SECONDS, self._is_urgent.wait())
            await self._save()
            if self._has_failed:
                await asyncio.sleep(RETRY_SECONDS)

    async def save_ahead(self, chat: str, state: ChatState) -> bool:
        """For a state that the store will get. Returns False if the nodes do not answer. After a refusal,
        no other bot could continue anyway."""
        try:
            if record := self._record(chat, state):
                await self._client.save_chats([record])
        except LmsError as error:
            return error.code not in {"UNAVAILABLE", "UNKNOWN"}
        return True

    async def save_briefly(self, chat: str = "") -> None:
        """Waits until the nodes have this chat's session and settings, or else all that has changed. Gives up
        soon if they do not answer."""
        if self._has_failed or (chat and _essence(self._current(chat)) == _essence(self._saved.get(chat))):
            return
        await wait_at_most(WAIT_SECONDS_MAX, self._save())

    async def _save(self) -> None:
        async with self._saving:
            self._has_work.clear()
            self._is_urgent.clear()
            chats, self._changed = self._changed, set()
            try:
                await self._end_sessions()
                await self._send(chats)
                self._has_failed = False
            except Exception as error:
                if not self._has_failed:
                    is_expected = isinstance(error, LmsError | OSError)
                    log.info(
                        "the chats are not saved in the cluster yet", why=str(error), exc_info=not is_expected
                    )
                self._has_failed = True
            finally:
                if chats or self._client.unended_sessions:
                    self._changed |= chats
                    self._has_work.set()

    async def _end_sessions(self) -> None:
        """Otherwise another bot would find a session that was signed out while the nodes were away."""
        for token in list(self._client.unended_sessions):
            with ignoring("UNAUTHENTICATED"):
                await self._client.as_user(token).logout()
            self._store.forget_unended_session(token)

    async def _send(self, chats: set[str]) -> None:
        """Removes the chats that it has saved from the set."""
        while chats:
            part = {chat: self._current(chat) for chat in list(chats)[:CHATS_AT_ONCE]}
            new = {chat: now for chat, now in part.items() if now and now != self._saved.get(chat)}
            if new:
                await self._client.save_chats([record for record, _at in new.values()])
            self._saved |= new
            for chat, now in part.items():
                chats.remove(chat)
                if now is None:
                    self._saved.pop(chat, None)

    def _current(self, chat: str) -> tuple[ChatRecord, float] | None:
        """The record. Without a session also the time of the last message: the nodes ignore a record until
        its request to join exists."""
        state = self._store.load(chat)
        record = self._record(chat, state)
        return None if record is None else (record, -1.0 if state.session else state.active_at)

    def _record(self, chat: str, state: ChatState) -> ChatRecord | None:
        record = self._describe(chat, state) if state.access else None
        if record is None:
            return None
        record.token, record.service, record.app_language = state.access, self._store.adapter, state.language
        record.browser_zone = state.browser_zone
        record.settings.CopyFrom(settings_message(state.settings))
        return record
