"""Sends notifications: one event stream for each signed-in chat.

The stored cursor is before the first event that is still to be sent, so the classroom's event stream is the
only queue. The cursor moves after a notification was sent: none is lost, and only a bot that is killed in
between repeats one. An event that is sent out of order, because it is due within a day while a digest waits,
is stored next to the cursor.
"""

import asyncio
import math
import time
from collections import deque
from collections.abc import AsyncIterator, Coroutine
from contextlib import suppress
from contextvars import Context
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import partial
from random import uniform
from typing import Any

from bot.arguments.titles import with_titles
from bot.client import (
    Assignment,
    Event,
    LivePoll,
    LmsClient,
    LmsError,
    Material,
    RecheckSource,
    Submission,
    Thread,
    User,
)
from bot.client.events import log_index_of
from bot.commands.questions.notifications import new_threads
from bot.core.chat_state import Session, Settings, using_locale
from bot.core.context import AFTER_WAITING, using
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.errors import ignoring
from bot.core.i18n import _
from bot.core.memory.shown_answers import ShownAnswers, explanation_key
from bot.core.messages import Adapter, ChatGone, Refused, Reply, Role, TakenBack
from bot.core.richtext import plain
from bot.notifications.event_messages import (
    MATERIALS_MAX,
    SUBMISSIONS_MAX,
    as_message,
    completed,
    is_awaited,
    is_urgent,
    may_be_outdated,
    new_material,
    new_submission,
    notification,
    together,
    topic,
)
from bot.notifications.group_notices import group_notice
from bot.notifications.short_answers import add_short_answers, finished
from bot.state.store import BotStore, Notified, StoreFailed
from protos import lms_pb2
from protos.shared.logs import Logger

log = Logger(__name__)

BACKOFF_SECONDS_MIN = 0.5
BACKOFF_SECONDS_MAX = 30.0
CLOCK_CHECK_SECONDS = 60.0
"""The system clock can be changed, or stop while the machine sleeps."""
FINISH_SECONDS = 3.0
COLLECT = timedelta(seconds=5)
"""How long a new stream collects the events of the past before it sends them together."""
SUBMISSIONS_INTERVAL = timedelta(minutes=1)
"""More than SUBMISSIONS_MAX submissions within this time have one notification."""
MATERIALS_SECONDS = 3.0
"""A new material that follows another within this time waits as long for more, as from a course folder."""
NEXT_SECONDS = 0.02
"""How long a due notification waits for more events of the stream, which may be more important."""
BURST_SECONDS = 0.5
"""The longest time that a stream of events delays a notification."""
WAITING_MAX = 300
"""If more notifications wait, they are sent together at once."""


@dataclass(eq=False, repr=False)
class Notifier:
    """Runs the event streams of all chats of one adapter."""

    client: LmsClient
    adapter: Adapter
    store: BotStore
    shown_answers: ShownAnswers
    calendar: Calendar
    engine: Engine

    def __post_init__(self) -> None:
        self.engine.on_session = self.session_changed
        self._streams: dict[str, asyncio.Task[None]] = {}
        self._stopped = False

    def start(self) -> None:
        """Start the streams of all signed-in chats."""
        for chat, session in self.store.sessions():
            self.session_changed(chat, session)

    def restart(self) -> None:
        """The notifications that wait, as for a digest, are written again from the current items."""
        for chat in [chat for chat, stream in self._streams.items() if not stream.done()]:
            self.session_changed(chat, self.store.load(chat).session)

    def ensure_stream(self, chat: str) -> None:
        """Start the chat's stream if it has ended: a user who had blocked the bot gets notifications
        again."""
        stream = self._streams.get(chat)
        if (stream is None or stream.done()) and (session := self.store.load(chat).session):
            self.session_changed(chat, session)

    def session_changed(self, chat: str, session: Session | None) -> None:
        """Restarts the chat's stream with the new session, or ends it if there is none."""
        previous = self._streams.pop(chat, None)
        if previous is not None:
            previous.cancel()
        if session is not None and not self._stopped:
            # Now, so that no event is lost before the stream starts.
            if session.since and not self.store.notified(chat, session.username).cursor:
                self.store.save_notified(chat, session.username, self.store.first_position(chat, session))
            stream = self._run(chat, session, previous)
            # Without the context of the message that starts it: its notifications are no replies to that.
            self._streams[chat] = asyncio.create_task(
                stream, name=f"events of chat {chat}", context=Context()
            )

    async def stop(self) -> None:
        """Finishes the notifications that are being sent. The adapter must still be running."""
        self._stopped = True
        streams = list(self._streams.values())
        self._streams.clear()
        for stream in streams:
            stream.cancel()
        await asyncio.gather(*streams, return_exceptions=True)

    async def _run(self, chat: str, session: Session, previous: asyncio.Task[None] | None) -> None:
        if previous is not None:
            # Otherwise this stream could repeat the notification that the previous one is sending.
            await asyncio.wait([previous])
        await ChatStream(chat, session, self).run()


@dataclass(slots=True)
class _Pending:
    """An event that the cursor has not passed yet."""

    event: Event
    reply: Reply | None
    """The notification, until it is sent."""
    due: datetime
    may_be_outdated: bool
    """Its item is read again before the notification is sent."""
    is_sent: bool
    """The user has seen it before the cursor could pass it. That is stored, so that it is not repeated."""
    in_digest: bool
    """Delayed by the settings of the chat, and sent together with others."""
    is_question: bool
    """Somebody waits for an answer of the user."""
    submission: Submission | None
    new_material: Material | None
    lecture: str
    """The lecture of a poll."""
    threads: int
    """How many new threads the notification counts."""

    @property
    def is_silent(self) -> bool:
        return self.reply is None and not self.is_sent


class ChatStream:
    """Sends the notifications of one chat, until the session ends or the chat is gone."""

    def __init__(self, chat: str, session: Session, notifier: Notifier) -> None:
        self._chat = chat
        self._session = session
        self._notifier = notifier
        self._engine = notifier.engine
        self._store = notifier.store
        self._calendar = notifier.calendar
        self._lms = notifier.client.as_user(session.token)
        self._notice = group_notice if session.role is Role.GROUP else notification
        self._pending: list[_Pending] = []
        """In the order of the stream; the first one is still to be sent."""
        self._notified = Notified()
        self._collected_at = notifier.calendar.now()
        """Until then a new stream collects past events."""
        self._submissions_sent: deque[datetime] = deque(maxlen=SUBMISSIONS_MAX)
        """The times of the latest notifications about submissions."""
        self._materials_came = deque([-math.inf] * 2, maxlen=2)
        """When the last two new materials have arrived."""
        self._poll_message: tuple[str, str] | None = None
        """The lecture and the message of the last notification, if that is a poll."""
        self._read_again_at: set[str] = set()
        """The cursors of the events after which the waiting notifications were read again."""
        self._read_index = 0
        """The stream was opened after the log entry with this index, so its items include that."""

    async def run(self) -> None:
        pause = BACKOFF_SECONDS_MIN
        while True:
            before = self._notified = self._store.notified(self._chat, self._session.username)
            self._pending.clear()
            self._collected_at = self._calendar.now() + COLLECT
            try:
                await self._follow(self._lms.watch(before.cursor))
                continue
            except TakenBack:
                continue
            except ChatGone:
                log.info("a chat no longer receives messages", chat=self._chat)
                return
            except LmsError as error:
                if error.code == "UNAUTHENTICATED":
                    log.info("the session of a chat has ended", chat=self._chat)
                    if self._session.role is Role.GROUP:
                        await self._report_unlinked()
                    else:
                        await self._engine.report_ended(self._chat, self._session.token)
                    return
                if error.code == "INVALID_ARGUMENT":
                    # The cursor is from another cluster. Start with new events.
                    self._store.save_notified(self._chat, self._session.username, Notified())
                log.warning(
                    "the events of a chat were not read",
                    chat=self._chat,
                    code=error.code,
                    reason=error.reason,
                )
            except StoreFailed as failure:
                log.error("the events of a chat failed", chat=self._chat, why=str(failure))
            except Exception:
                log.exception("the events of a chat failed", chat=self._chat)
            if self._notified != before:
                pause = BACKOFF_SECONDS_MIN
            await asyncio.sleep(pause * uniform(0.5, 1.0))  # noqa: S311 -- jitter, no secret
            pause = min(pause * 2, BACKOFF_SECONDS_MAX)

    async def _report_unlinked(self) -> None:
        """A new term has started, or the instructor who linked the group has left."""
        if not await self._engine.end_session(self._chat, self._session.token):
            return
        with using_locale(self._store.load(self._chat)):
            text = _(
                "This group is no longer linked to the course. An instructor can link it again with "
                "/linkgroup."
            )
            await self._send(Reply(plain(text)))

    async def _follow(self, events: AsyncIterator[Event]) -> None:
        """Returns if the stream has to be read again."""
        coming: asyncio.Future[Event] | None = None
        collect_until = 0.0
        try:
            while True:
                coming = coming or asyncio.ensure_future(anext(events))
                await asyncio.wait({coming}, timeout=self._seconds_to_wait())
                if coming.done():
                    event, coming = coming.result(), None
                    if self._outdates_waiting(event):
                        return
                    await self._add(event)
                    if time.monotonic() < collect_until:
                        continue
                await _finish(self._send_due())
                collect_until = time.monotonic() + BURST_SECONDS
        finally:
            if coming is not None:
                coming.cancel()
                await asyncio.wait({coming})

    def _outdates_waiting(self, event: Event) -> bool:
        """Whether the nodes may have dropped an event whose notification waits here."""
        if event.kind != lms_pb2.EVENT_KIND_TAKEN_BACK or event.cursor in self._read_again_at:
            return False
        if is_waiting := any(pending.reply for pending in self._pending):
            self._read_again_at.add(event.cursor)
        return is_waiting

    async def _add(self, event: Event) -> None:
        if isinstance(event.item, User) and event.item.username != self._session.username:
            await self._rename(event.item.username)
        if isinstance(event.item, Thread) and event.kind == lms_pb2.EVENT_KIND_ANSWER_COMPLETED:
            await self._add_short_answers(event.item)
        is_sent = event.cursor in self._notified.ahead or await self._is_shown(event)
        state = self._store.load(self._chat)
        now = self._calendar.now()
        due = now if is_awaited(event, state.active_at, now) else self._due(event, state.local_settings, now)
        with using_locale(state):
            # Relative dates count from the time when the notification is read.
            calendar = replace(self._calendar, now=lambda: due)
            reply = None if topic(event) in state.settings.muted else self._notice(event, calendar)
            if reply:
                reply = await completed(reply, event, self._lms, (state.session or self._session).roles, now)
            if reply and event.kind == lms_pb2.EVENT_KIND_THREAD_STARTED:
                reply = reply if state.settings.digest_at and not self._count_thread() else None
        if isinstance(event.item, LivePoll) and (
            due > now or self._notifier.adapter.capabilities.draws_forms
        ):
            reply = None  # it would come too late, or the page shows it outside the chat
        if isinstance(event.item, User) and event.kind == lms_pb2.EVENT_KIND_ACCOUNT_CHANGED:
            await self._engine.change_roles(self._chat, event.item)
            reply = reply and replace(reply, menu=self._session.with_roles_of(event.item).roles)
        self._engine.on_event(self._chat, event)
        # A group has no list of materials to which one notification could lead.
        material = None if self._session.role is Role.GROUP else new_material(event)
        if material:
            self._materials_came.append(time.monotonic())
        pending = _Pending(
            event,
            None if is_sent else reply,
            due,
            due > now and may_be_outdated(event),
            is_sent,
            in_digest=due > now,
            is_question=topic(event) == "questions",
            submission=new_submission(event),
            new_material=material,
            lecture=event.item.lecture_id if isinstance(event.item, LivePoll) else "",
            threads=int(event.kind == lms_pb2.EVENT_KIND_THREAD_STARTED),
        )
        if pending.is_silent and self._pending and self._pending[-1].is_silent:
            # Only the last cursor of several silent events is needed.
            self._pending.pop()
        self._pending.append(pending)

    def _count_thread(self) -> bool:
        """Adds a new thread to the notification that waits for the digest. Returns whether there is one."""
        for pending in self._pending:
            if pending.threads and pending.reply:
                pending.threads += 1
                pending.reply = as_message(new_threads(pending.threads))
                return True
        return False

    async def _add_short_answers(self, thread: Thread) -> None:
        """Adds the tutor's short answer to the messages with its quotes, whether they still wait or were
        sent."""
        with using_locale(self._store.load(self._chat)):
            for pending in self._pending:
                pending.reply = pending.reply and finished(pending.reply, thread, self._calendar)
        await self._engine.until_answered(self._chat)
        await _finish(
            add_short_answers(
                self._notifier.adapter, self._engine, self._store, self._chat, thread, self._calendar
            )
        )

    async def _rename(self, username: str) -> None:
        # Before the session changes, so that a restart in between loses no notification.
        self._store.save_notified(self._chat, username, self._notified)
        await self._engine.rename_user(self._chat, username)
        self._session = replace(self._session, username=username)

    def _due(self, event: Event, settings: Settings, now: datetime) -> datetime:
        urgent = is_urgent(event, now)
        due = settings.notify_at(
            now,
            self._calendar.course_zone,
            waits_for_digest=not urgent,
            happened_at=event.happened_at or now,
        )
        # The events of a missed digest arrive one by one, and are sent together.
        return max(due, self._collected_at) if settings.digest_at and not urgent else due

    def _seconds_to_wait(self) -> float | None:
        """The time until the next notification is due; None if none waits."""
        if not self._pending:
            return None
        if self._pending[0].reply is None:
            return NEXT_SECONDS  # the cursor has to be stored
        first = min(self._due_at(pending) for pending in self._pending if pending.reply is not None)
        seconds = (first - self._calendar.now()).total_seconds()
        return min(max(NEXT_SECONDS, seconds, self._seconds_for_materials()), CLOCK_CHECK_SECONDS)

    def _seconds_for_materials(self) -> float:
        """Returns how long new materials still wait for more. They delay no other notification."""
        before, last = self._materials_came
        are_alone = all(pending.new_material for pending in self._pending if pending.reply is not None)
        is_series = last < before + MATERIALS_SECONDS
        return max(0.0, last + MATERIALS_SECONDS - time.monotonic()) if are_alone and is_series else 0.0

    def _due_at(self, pending: _Pending) -> datetime:
        """After a few notifications about submissions, the next ones are collected."""
        if pending.submission is None or len(self._submissions_sent) < SUBMISSIONS_MAX:
            return pending.due
        return max(pending.due, self._submissions_sent[0] + SUBMISSIONS_INTERVAL)

    def _next_due(self) -> list[_Pending]:
        """The events of the next message: questions first, submissions last."""
        now = self._calendar.now()
        waiting = [pending for pending in self._pending if pending.reply is not None]
        if len(waiting) > WAITING_MAX:
            return waiting
        if self._seconds_for_materials():
            return []
        due = [pending for pending in waiting if self._due_at(pending) <= now]
        if any(pending.in_digest for pending in due):
            return due
        questions = [pending for pending in due if pending.is_question]
        submissions = [pending for pending in due if pending.submission is not None]
        others = [pending for pending in due if pending.submission is None]
        if not others and len(submissions) > SUBMISSIONS_MAX:
            return submissions
        materials = [pending for pending in due if pending.new_material is not None]
        if not questions and len(materials) > MATERIALS_MAX and others[0].new_material:
            return materials
        return (questions or others or submissions)[:1]

    async def _send_due(self) -> None:
        """Sends one message, so that a question that arrives meanwhile is the next one."""
        due = self._next_due()
        for pending in due:
            if pending.may_be_outdated:
                pending.reply = await self._current(pending.event)
        if notices := [(pending.event, pending.reply) for pending in due if pending.reply is not None]:
            lists_materials = all(pending.new_material and not pending.in_digest for pending in due)
            with using_locale(self._store.load(self._chat)):
                message = together(notices, lists_materials=lists_materials)
                message = await with_titles(message, self._lms, self._session.role)
            lecture = due[0].lecture if len(due) == 1 else ""
            with using(AFTER_WAITING, partial(self._require_current, message)):
                ids = await self._replace_poll(lecture, message) or await self._send(message)
            self._poll_message = (lecture, ids[0]) if lecture and len(ids) == 1 else None
            for message_id in ids if message.on_reply else ():
                self._store.keep_on_reply(self._chat, message_id, message.on_reply)
            if ids:
                self._store.keep_unfinished(self._chat, ids, message)
        if any(pending.submission for pending in due):
            self._submissions_sent.append(self._calendar.now())
        for pending in due:
            pending.reply, pending.is_sent = None, True
        self._save()

    async def _replace_poll(self, lecture: str, message: Reply) -> tuple[str, ...]:
        """The polls of a lecture share one message, so a phone rings once."""
        adapter = self._notifier.adapter
        if adapter.capabilities.edits and self._poll_message and self._poll_message[0] == lecture:
            with suppress(Refused):
                return await adapter.edit(self._chat, self._poll_message[1], message)
        return ()

    async def _require_current(self, message: Reply) -> None:
        """Raises TakenBack, or LmsError."""
        result = await self._lms.recheck(
            RecheckSource(cursor=each, read_index=max(log_index_of(each), self._read_index))
            for each in message.delivery.events
        )
        if result.gone or result.changed:
            self._read_index = result.index
            raise TakenBack

    async def _send(self, message: Reply) -> tuple[str, ...]:
        """A message that the chat service rejects is sent without buttons, or skipped: others wait behind
        it."""
        message = message.for_reader(self._session.username)
        for reply in (message, replace(message, buttons=(), files=())):
            try:
                return await self._engine.send(self._chat, reply)
            except Refused as refusal:
                log.warning("a chat rejects a notification", chat=self._chat, why=str(refusal))
        return ()

    async def _current_thread(self, thread: Thread) -> Thread | None:
        """A group reads its questions to the tutor, but no other threads."""
        if thread.own and thread.to_tutor:
            return await self._lms.tutor_turn(thread.id)
        with ignoring("NOT_FOUND"):
            return await self._lms.get(Thread, thread.id)
        return None

    async def _current(self, event: Event) -> Reply | None:
        """The notification with the current item. Raises LmsError: the stream then restarts."""
        if isinstance(event.item, Assignment):
            event = replace(event, item=await self._lms.get(Assignment, event.item.id))
        elif isinstance(event.item, Thread):
            event = replace(event, item=await self._current_thread(event.item))
        with using_locale(self._store.load(self._chat)):
            return self._notice(event, self._calendar)

    def _save(self) -> None:
        """Move the cursor to the first pending notification, and store what was sent after it."""
        cursor, ahead = self._notified.cursor, set(self._notified.ahead)
        while self._pending and self._pending[0].reply is None:
            cursor = self._pending.pop(0).event.cursor
            ahead.discard(cursor)
            self._read_again_at.discard(cursor)
        ahead.update(pending.event.cursor for pending in self._pending if pending.is_sent)
        notified = Notified(cursor, frozenset(ahead))
        if notified != self._notified:
            # If a power cut loses a message of the history, it also loses this cursor. So an announcement
            # need not wait for the disk once for each chat.
            has_history = self._notifier.adapter.capabilities.has_history
            with self._store.transaction(syncs=not has_history):
                self._store.save_notified(self._chat, self._session.username, notified)
            self._notified = notified

    async def _is_shown(self, event: Event) -> bool:
        """Whether the reply to /ask shows this answer already."""
        if event.happened_at is None or not isinstance(event.item, Thread):
            return False
        if event.kind == lms_pb2.EVENT_KIND_EXPLANATION_ENDED:
            key = explanation_key(event.item.id)
        elif event.kind == lms_pb2.EVENT_KIND_QUERY_ANSWERED:
            key = event.item.id
        else:
            return False
        return await self._notifier.shown_answers.is_shown(self._chat, key, event.happened_at)


async def _finish(sending: Coroutine[Any, Any, None]) -> None:
    """A notification that is being sent has FINISH_SECONDS after a cancellation. Otherwise it is sent again
    later."""
    task = asyncio.ensure_future(sending)
    try:
        await asyncio.shield(task)
    except asyncio.CancelledError:
        finished, _pending = await asyncio.wait({task}, timeout=FINISH_SECONDS)
        if not finished:
            task.cancel()
            await asyncio.wait({task})
        elif not task.cancelled() and (failure := task.exception()):
            log.info("a notification is sent later", why=str(failure))
        raise
