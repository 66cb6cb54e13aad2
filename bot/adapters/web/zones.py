"""Gives each chat the time zone of its browser.

The browser's zone is no setting, so it never replaces one that the user has chosen on another device. The
chat's record has it, for another process and for the quiet hours of mail.
"""

import asyncio
from contextvars import Context
from dataclasses import replace

from bot.adapters.web.adapter import WebAdapter
from bot.state.group_commit import without_sync
from protos.rules.settings_messages import known_zone

TURN_SECONDS = 2.0


class BrowserZones:
    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._waiting: dict[str, tuple[str, asyncio.Task[None]]] = {}
        """By chat: the latest zone, and the task that stores it."""

    async def note(self, chat: str, name: str) -> None:
        """Ignores an unknown name. While the chat handles a long message, the zone changes after that."""
        waiting = self._waiting.get(chat)
        if not known_zone(name) or (not waiting and name == self._adapter.store.load(chat).browser_zone):
            return
        task = waiting[1] if waiting else asyncio.create_task(self._store(chat), context=Context())
        self._waiting[chat] = name, task
        await asyncio.wait([task], timeout=TURN_SECONDS)

    async def _store(self, chat: str) -> None:
        adapter = self._adapter
        async with adapter.engine.turn(chat):
            name, _task = self._waiting.pop(chat)
            state = replace(adapter.store.load(chat), browser_zone=name)
            with without_sync(adapter.store.database):  # each snapshot names it again
                adapter.store.save(chat, state)
            if state.session:
                adapter.engine.on_session(chat, state.session)  # the quiet hours have moved
            adapter.overviews.note_change(chat)
            adapter.timelines.wake(chat)
