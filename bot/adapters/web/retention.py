"""Deletes what has expired: sessions, chats, messages and files."""

import asyncio
from dataclasses import replace
from typing import NoReturn

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.adapters.web.browsers import NO_END, is_staff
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
    adapter.retractions.sweep()
    store.history.forget_before(now - adapter.settings.history_days * limits.DAY_SECONDS)
    store.history.forget_surplus_of_visitors()
    file_seconds = min(limits.FILE_SECONDS_MAX, adapter.settings.history_days * limits.DAY_SECONDS)
    old = store.files.kept_before(now - file_seconds)
    old |= store.files.kept_before(now - limits.LARGE_FILE_SECONDS_MAX, limits.LARGE_FILE_BYTES_MIN)
    for key in old - store.files_in_use(store.chats()) if old else ():
        store.files.remove(key)
    try:
        for chat in adapter.browsers.undecided():
            await _decide_end(adapter, chat)
        for chat in adapter.browsers.abandoned():
            await close(adapter, chat)
            await asyncio.sleep(0)
    except LmsError as error:
        log.warning("expired sessions are not ended yet", why=str(error))
    store.files.remove_forgotten()
    await asyncio.to_thread(store.converted.sweep)


async def _decide_end(adapter: WebAdapter, chat: str) -> None:
    """For a session of an earlier release. Staff stay signed in if they have turned on notifications in this
    browser, or could not sign in again. Raises LmsError."""
    session, stays = adapter.store.load(chat).session, False
    if session is not None and is_staff(session):
        with ignoring("UNAUTHENTICATED"):
            lms = adapter.client.as_user(session.token)
            user, push = await lms.account(), await lms.push_state()
            stays = bool(push.endpoint) or (user.without_password and not user.connected)
    if (browser := adapter.browsers.of(chat)) and browser.ends_at is None:
        adapter.browsers.set_end(chat, NO_END if stays else adapter.browsers.end_of(session))


async def close(adapter: WebAdapter, chat: str) -> None:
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
