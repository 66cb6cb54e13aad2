"""Warns students whose chat has no countdown that the time of their quiz runs out, and says when it is up.

Nothing is stored. The nodes are asked before each warning, since the attempt may have ended or got longer.
"""

import asyncio
import math
from contextvars import Context

from bot.arguments.titles import with_titles
from bot.client import LmsClient, LmsError, TimedAttempt
from bot.commands.quizzes.quiz_clock import warning
from bot.core.chat_state import using_locale
from bot.core.engine import Engine
from bot.core.messages import ChatGone, Role
from bot.notifications.event_messages import as_message
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

WARNINGS_MS = (300_000, 60_000, 0)
CHECK_SECONDS = 60.0
RETRY_SECONDS = 10.0
RESUME_SECONDS = 0.05
"""After a start of the bot, it looks for the attempts of one chat in this time."""


class TimeWarnings:
    def __init__(self, client: LmsClient, store: BotStore, engine: Engine) -> None:
        self._client = client
        self._store = store
        self._engine = engine
        self._timers: dict[str, asyncio.Task[None]] = {}
        engine.on_time_limit = self._follow

    async def run(self, *, resumes: bool) -> None:
        """`resumes`: also warns of attempts that began before this bot did."""
        try:
            students = [chat for chat, session in self._store.sessions() if session.role is Role.STUDENT]
            await asyncio.sleep(RETRY_SECONDS)  # messages that have waited go first
            for chat in students if resumes else ():
                self._follow(chat, math.inf)
                await asyncio.sleep(RESUME_SECONDS)
            await asyncio.Future()
        finally:
            for timer in self._timers.values():
                timer.cancel()
            await asyncio.gather(*self._timers.values(), return_exceptions=True)

    def _follow(self, chat: str, shown_ms: float) -> None:
        if chat not in self._timers:
            self._timers[chat] = asyncio.create_task(self._warn(chat, shown_ms), context=Context())
            self._timers[chat].add_done_callback(lambda _done: self._timers.pop(chat))

    async def _warn(self, chat: str, shown_ms: float) -> None:
        """`shown_ms`: the time left that the chat has last shown."""
        left: dict[str, int] = {}
        while True:
            try:
                if not (left := await self._check(chat, left, shown_ms)):
                    return
                waits = [(ms - mark) / 1000 for ms in left.values() for mark in WARNINGS_MS if mark < ms]
            except ChatGone:
                return
            except LmsError as error:
                if error.code not in {"UNAVAILABLE", "UNKNOWN", "RESOURCE_EXHAUSTED"}:
                    return
                waits = [RETRY_SECONDS]
            except Exception:
                log.exception("a warning in a chat failed", chat=chat)
                return
            await asyncio.sleep(min([CHECK_SECONDS, *waits]))

    async def _check(self, chat: str, before: dict[str, int], shown_ms: float) -> dict[str, int]:
        """Sends the warnings that are due. Returns the milliseconds left for each quiz."""
        state = self._store.load(chat)
        if state.session is None or state.session.role is not Role.STUDENT:
            return {}
        lms = self._client.as_user(state.token)
        attempts = await lms.get_all(TimedAttempt)
        for each in attempts:
            if any(each.left_ms <= mark < before.get(each.assignment_id, shown_ms) for mark in WARNINGS_MS):
                with using_locale(state):
                    message = await with_titles(as_message(warning(each)), lms, Role.STUDENT)
                if self._store.load(chat).token == state.token:
                    await self._engine.send(chat, message)
        return {each.assignment_id: each.left_ms for each in attempts}
