"""Deletes what has expired: sessions, chats, messages and files."""

from __future__ import annotations

import asyncio
from dataclasses import replace
from typing import NoReturn

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.client import LmsError
from bot.core.errors import ignoring
from protos.shared.logs import Logger
from protos.shared.text_caches import clear_text_caches

log = Logger(__name__)

ERASURE_SECONDS = 2.0
SWEEP_SECONDS = 300.0


async def keep_sweeping(adapter: WebAdapter) -> NoReturn:
    while True:
        try:
            await sweep(adapter)
        except Exception:
            log.exception("expired data could not be deleted")
        await asyncio.sleep(SWEEP_SECONDS)


async def follow_erasures(adapter: WebAdapter) -> NoReturn:
    """Clears the open pages after an erasure. Any bot that shares the store may have carried it out."""
    known = adapter.store.last_erasure_ms()
    while True:
        await asyncio.sleep(ERASURE_SECONDS)
        try:
            if (latest := adapter.store.last_erasure_ms()) != known:
                known = latest
                clear_text_caches()
                adapter.overviews.forget_all()
                adapter.polls.forget_all()
                adapter.recipients.forget_titles()
                adapter.timelines.reset_all()
        except OSError as error:
            log.warning("cannot check for erasures", why=str(error))


async def sweep(adapter: WebAdapter) -> None:
    store, now = adapter.store, adapter.clock()
    adapter.timelines.sweep()
    adapter.overviews.sweep()
    store.history.forget_before(now - adapter.settings.history_days * limits.DAY_SECONDS)
    store.history.forget_surplus_of_visitors()
    file_seconds = min(limits.FILE_SECONDS_MAX, adapter.settings.history_days * limits.DAY_SECONDS)
    old = store.files.kept_before(now - file_seconds)
    old |= store.files.kept_before(now - limits.LARGE_FILE_SECONDS_MAX, limits.LARGE_FILE_BYTES_MIN)
    for key in old - store.files_in_use(store.chats()) if old else ():
        store.files.remove(key)
    for chat in adapter.browsers.abandoned():
        try:
            await _close(adapter, chat)
        except LmsError as error:
            log.warning("expired sessions are not ended yet", why=str(error))
            break
        await asyncio.sleep(0)
    store.files.remove_forgotten()
    await asyncio.to_thread(store.converted.sweep)


async def _close(adapter: WebAdapter, chat: str) -> None:
    """Ends the chat's session on the nodes, unless another process serves it, and deletes the chat. Raises
    LmsError."""
    async with adapter.engine.turn(chat):
        if not adapter.browsers.is_abandoned(chat):
            return
        state = adapter.store.load(chat)
        if state.session is not None:
            with ignoring("UNAUTHENTICATED"):
                if not await adapter.records.is_used_elsewhere(chat):
                    await adapter.client.as_user(state.token).logout()
            adapter.store.save(chat, replace(state, session=None))
        adapter.engine.on_reader(chat, None)
        adapter.engine.on_session(chat, None)
        adapter.engine.passwords.forget(chat)
        adapter.store.forget_chat(chat)
