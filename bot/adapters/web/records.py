"""Lets a browser go on with another process: its cookie finds and opens the chat's record in the cluster."""

import asyncio
import json
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from bot.adapters.web.browsers import ADAPTER, WITH_RECORD, Browser, Browsers, access_of
from bot.adapters.web.limits import SESSION_SECONDS_MAX, UNUSED_SECONDS_MAX
from bot.adapters.web.timelines import NEWEST, Timelines
from bot.client import FoundChat, LmsClient, LmsError
from bot.core.chat_state import ChatState, using_locale
from bot.core.dispatch import moves
from bot.core.engine import Engine
from bot.core.i18n import _
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Reply
from bot.core.richtext import lines
from bot.state.attempts import NodeAttempts
from bot.state.group_commit import without_sync
from bot.state.standby.keeper import RecordKeeper, position
from bot.state.standby.restoring import note_move, with_record
from bot.state.standby.seals import Content, Seal
from bot.state.store import BotStore, Notified
from protos.lms_pb2 import ChatRecord

SETTINGS_SECONDS = 3.0
ROUNDING_SECONDS = 0.001
"""A record has its times in milliseconds."""


@dataclass(eq=False, repr=False)
class Records:
    """The position in a record is what a visible page has shown, not what is in this process's history."""

    client: LmsClient
    store: BotStore
    browsers: Browsers
    timelines: Timelines
    clock: Callable[[], float]
    engine: Engine = field(init=False)
    attempts: NodeAttempts = field(init=False)

    def __post_init__(self) -> None:
        self._database = self.store.database
        self._came_from = RecentValues[str](self.clock)
        """By chat: the queue of another process that its pages have read last."""
        self.keeper = RecordKeeper(self.client, self.store, self._describe)

    # --- saving ---

    def seal(self, chat: str, cookie: str) -> None:
        """For a new cookie, or a new end of its session. A cookie is known only while a request has it."""
        state, seal, now = self.store.load(chat), Seal(cookie), self.clock()
        browser = self.browsers.of(chat)
        content = Content(chat, state.access, issued_at=now, ends_at=browser.ends_at if browser else None)
        self._keep(chat, seal.key, seal.close(content), now)

    def _keep(self, chat: str, key: bytes, sealed: bytes, issued_at: float) -> None:
        state = self.store.load(chat)
        seen = _written(self.store.notified(chat, state.username))
        self._database.execute(
            "REPLACE INTO browser_record (adapter, chat, issued_for, issued_at, key, sealed, seen)"
            " VALUES (?, ?, ?, ?, ?, ?, ?)",
            (ADAPTER, chat, access_of(state), issued_at, key, sealed if state.access else b"", seen),
        )
        self.store.on_change(chat, state)

    def note_seen(self, chat: str) -> None:
        """A visible page shows all that is in the chat's history."""
        self._keep_seen(chat, self.store.notified(chat, self.store.username(chat)))

    def note_approval(self, chat: str, cursor: str) -> None:
        """The page may be closed, and stay so until another process serves it."""
        if self._stored(chat, "seen") == (_written(Notified()),):
            self._keep_seen(chat, Notified(cursor))

    def _keep_seen(self, chat: str, notified: Notified) -> None:
        seen = _written(notified)
        if self._stored(chat, "seen") not in {None, (seen,)}:
            with without_sync(self._database):
                change = "UPDATE browser_record SET seen = ? WHERE adapter = ? AND chat = ?"
                self._database.execute(change, (seen, ADAPTER, chat))
            self.store.on_change(chat, None)

    def _describe(self, chat: str, state: ChatState) -> ChatRecord | None:
        browser, stored = self.browsers.of(chat), self._stored(chat, "issued_for, key, sealed, seen")
        if browser is None or stored is None or stored[0] != access_of(state):
            return None
        cursor, *ahead = json.loads(stored[3])
        record = position(Notified(cursor, frozenset(ahead)))
        record.key, record.sealed, record.used_ms = stored[1], stored[2], int(1000 * browser.used_at)
        return record

    def _stored(self, chat: str, columns: str) -> Any:
        query = f"SELECT {columns} FROM browser_record WHERE adapter = ? AND chat = ?"  # noqa: S608
        return self._database.execute(query, (ADAPTER, chat)).fetchone()

    # --- continuing ---

    async def restore(self, cookie: str, page_cursor: str) -> Browser | None:
        """Takes over the chat of a cookie that this process does not know. Raises LmsError if the nodes
        cannot tell whether it has one."""
        if not cookie.startswith(WITH_RECORD):
            return None
        seal = Seal(cookie)
        found = await self._find(seal.key)
        content = seal.open(found.sealed) if found else None
        if found is None or content is None or not self._is_in_use(found, content.issued_at, content.ends_at):
            return None
        await self.engine.before_sign_in()
        chat = content.chat
        async with self.engine.turn(chat):
            if browser := self.browsers.find(cookie):  # another request was faster
                return browser
            if (stored := self._stored(chat, "issued_at")) and stored[0] > content.issued_at:
                return None  # it was replaced here, and the nodes do not know that yet
            if self._has_ended_here(chat, found):
                return None
            self._install(cookie, found, content)
            self._keep(chat, seal.key, found.sealed, content.issued_at)
            await self._report_move(chat, page_cursor, found.used_at)
        return self.browsers.of(chat)

    def _install(self, cookie: str, found: FoundChat, content: Content) -> None:
        chat = content.chat
        # If it is known from earlier, whoever was signed in then takes their history and settings along.
        self.engine.on_reader(chat, None)
        with self.store.transaction():
            before = self.store.load(chat)
            if before.access != content.token:
                self.store.history.forget_visitor(chat, NEWEST)
            state = with_record(replace(before, settings=found.settings), found, content.token)
            self.store.save(chat, state)
            self.browsers.adopt(chat, cookie, content.issued_at)
            # This can bring back the position of a browser that the user has left here long ago.
            self.engine.on_reader(chat, state.session)
            self.browsers.set_end(chat, content.ends_at)
            if state.session is not None and found.cursor:
                self.store.save_notified(chat, state.username, Notified(found.cursor, found.ahead))
        self.engine.on_session(chat, state.session)

    async def note_page(self, chat: str, page_cursor: str) -> None:
        """An open page may come back from another process."""

        def is_new() -> bool:
            return self._came_from.get(chat) != page_cursor.partition("-")[0]

        if self.timelines.is_foreign(page_cursor) and is_new() and self.store.load(chat).access:
            found = None
            with suppress(LmsError, TimeoutError):
                async with asyncio.timeout(SETTINGS_SECONDS):
                    found = await self._refresh_settings(chat)
            async with self.engine.turn(chat):
                if is_new():
                    await self._report_move(chat, page_cursor, found.used_at if found else 0.0)

    async def note_opening(self, chat: str) -> None:
        """A new page has no cursor, so only the record shows that another process has served the chat. Call
        it before this use of the browser is noted. Raises LmsError."""
        found = await self._refresh_settings(chat)

        def has_moved(used_at: float) -> bool:
            browser = self.browsers.of(chat)
            return browser is not None and used_at > browser.used_at + ROUNDING_SECONDS

        if found is not None and has_moved(found.used_at):
            async with self.engine.turn(chat):
                if has_moved(found.used_at):
                    await self._report_move(chat, "", found.used_at)

    async def _report_move(self, chat: str, page_cursor: str, used_at: float) -> None:
        """On a page that is just being opened, the user sees no question that they could answer. `used_at`
        is that of the record, by the other process's clock."""
        self.browsers.set_last_use(chat, max(self.clock(), used_at))
        self._came_from[chat] = page_cursor.partition("-")[0]
        state = self.store.load(chat)
        note_move(
            self.store, chat, replace(state, has_lost_draft=False), self.clock() if page_cursor else 0.0
        )
        with using_locale(state):
            text = lines(
                str(moves.LOST_DRAFT) if state.has_lost_draft else moves.notice(),
                _("Earlier messages of this chat may be missing."),
            )
            await self.engine.send(chat, Reply(text))
        self.timelines.reset(chat)
        await self.attempts.refresh(chat, reopens=True)

    async def _refresh_settings(self, chat: str) -> FoundChat | None:
        """They may have been changed with another process. Returns the record. Raises LmsError."""
        stored = self._stored(chat, "issued_for, key")
        if stored is None or not self.store.load(chat).access:
            return None
        found = await self._find(stored[1])
        if found is None or found.settings.changed_ms <= self.store.load(chat).settings.changed_ms:
            return found
        async with self.engine.turn(chat):
            state = self.store.load(chat)
            if access_of(state) == stored[0] and found.settings.changed_ms > state.settings.changed_ms:
                self.store.save(chat, replace(state, settings=found.settings))
                self.engine.on_session(chat, state.session)
        return found

    async def is_used_elsewhere(self, chat: str) -> bool:
        """For a chat that has expired here. Raises LmsError."""
        stored = self._stored(chat, "key, issued_at")
        found = await self._find(stored[0]) if stored else None
        return (
            found is not None and self._is_in_use(found, stored[1]) and not self._has_ended_here(chat, found)
        )

    def _has_ended_here(self, chat: str, found: FoundChat) -> bool:
        """A record is sealed anew if the user has called the device their own in another process."""
        return self.browsers.has_reached_end(chat) and self._stored(chat, "sealed") == (found.sealed,)

    async def _find(self, key: bytes) -> FoundChat | None:
        return next((each for each in await self.client.chats_with(key) if not each.has_ended), None)

    def _is_in_use(self, found: FoundChat, issued_at: float, ends_at: float | None = None) -> bool:
        ends = min(found.used_at + UNUSED_SECONDS_MAX, issued_at + SESSION_SECONDS_MAX)
        return self.clock() < min(ends, ends_at or ends)


def _written(notified: Notified) -> str:
    return json.dumps([notified.cursor, *sorted(notified.ahead)])
