"""Reminds students once of work that they have collected and not handed in before it is due."""

import asyncio
from dataclasses import replace
from datetime import UTC, datetime
from typing import NoReturn

from bot.client import Assignment, LmsClient, LmsError
from bot.commands.assignments.submission_drafts import (
    deadline,
    drafts_to_remind,
    remind_at,
    reminder,
)
from bot.core.chat_state import Dialog, Session, using_locale
from bot.core.dates import Calendar
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import LIFETIME_SECONDS
from bot.core.engine import Engine
from bot.core.messages import ChatGone
from bot.replies.drafts import assignment_of
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

INTERVAL_SECONDS = 300.0


class DraftReminders:
    def __init__(self, client: LmsClient, store: BotStore, engine: Engine, calendar: Calendar) -> None:
        self._client = client
        self._store = store
        self._engine = engine
        self._calendar = calendar

    async def run(self) -> NoReturn:
        while True:
            await asyncio.sleep(INTERVAL_SECONDS)
            await self.remind()

    async def remind(self) -> None:
        for chat, session in list(self._store.sessions()):
            for draft in drafts_to_remind(self._store.load(chat).drafts, session.username):
                try:
                    await self._remind(chat, session, draft)
                except ChatGone:
                    log.info("a chat no longer receives messages", chat=chat)
                except LmsError as error:
                    log.info("no reminder in a chat yet", chat=chat, code=error.code, reason=error.reason)
                except Exception:
                    log.exception("a reminder in a chat failed", chat=chat)

    async def _remind(self, chat: str, session: Session, draft: Dialog) -> None:
        assignment = await self._client.as_user(session.token).get(Assignment, assignment_of(draft))
        now, calendar = self._calendar.now(), self._calendar
        due = deadline(assignment)
        if due is None:
            return
        changed_at = datetime.fromtimestamp(draft.expires_at - LIFETIME_SECONDS, UTC)
        async with self._engine.turn(chat):
            state = self._store.load(chat)
            if state.username != session.username or "reminders" in state.settings.muted:
                return
            if draft not in state.drafts:
                return  # it has changed meanwhile
            with using_locale(state):
                if now < remind_at(due, changed_at, calendar.zone):
                    return
                if state.local_settings.are_quiet_hours(now, calendar.course_zone):
                    return
                if await self._has_changed_elsewhere(chat, draft):
                    return
                await self._engine.send(chat, reminder(draft, assignment, due, calendar))
            state = self._store.load(chat)  # the notification may have changed it
            drafts = tuple(
                each.with_shown(reminded=True) if each.origin == draft.origin else each
                for each in state.drafts
            )
            self._store.save(chat, replace(state, drafts=drafts))

    async def _has_changed_elsewhere(self, chat: str, draft: Dialog) -> bool:
        if self._engine.attempts:
            await self._engine.attempts.refresh(chat)
        return all(version_of(each) != version_of(draft) for each in self._store.load(chat).drafts)
