"""Finds the chats that may have lost a press of a button while the bot was away, and has them asked again."""

from collections.abc import Awaitable, Callable
from typing import NoReturn

from bot.core.dates import Calendar
from bot.core.dispatch.lost_presses import may_have_lost_press, was_open
from bot.core.engine import Engine
from bot.core.messages import Absence, Incoming, Role
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

Absences = Callable[[Callable[[Absence], Awaitable[None]]], Awaitable[NoReturn]]
"""Calls its argument after each absence."""


async def after_absence(
    absence: Absence, *, adapter: str, store: BotStore, engine: Engine, calendar: Calendar
) -> None:
    """Idempotent. In their quiet hours, only users who were in a dialog get a message."""
    for chat, session in list(store.sessions()):
        try:
            state, now = store.load(chat), calendar.now()
            if session.role is Role.GROUP or not may_have_lost_press(state, absence):
                continue
            if was_open(state, absence) or not state.local_settings.are_quiet_hours(
                now, calendar.course_zone
            ):
                await engine.handle(Incoming(adapter, chat, f"absence {absence.since}", absence=absence))
        except Exception:
            log.exception("a chat was not asked again", chat=chat)
