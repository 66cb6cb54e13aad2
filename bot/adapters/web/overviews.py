"""The overviews of the open pages, in memory, and when a page has to read its overview or its place again."""

import asyncio
from collections import defaultdict, deque
from collections.abc import Callable, Iterable
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from datetime import datetime
from itertools import count

from cachetools import LRUCache

from bot.adapters.web import drawing, limits
from bot.adapters.web.place_reads import PlaceReads
from bot.adapters.web.timelines import Timelines
from bot.client import Event
from bot.core.chat_state import ChatState, Session
from bot.core.declarations.overview import TOPICS, Overview
from bot.core.messages import Role
from bot.core.registry import Registry
from bot.core.turn.conversation import ChatConversation
from bot.state.history import Json
from protos.lms_pb2 import EVENT_KIND_SUBMISSION_RECEIVED

LOOKS_MAX = 100
"""For each chat."""
WAKE_SECONDS = 0.5
"""Most changes come with a message, whose response also has the new version."""
RUSH_SUBMISSIONS = 10
RUSH_SECONDS = 10.0
RUSH_PAUSE_SECONDS = 5.0
"""After RUSH_SUBMISSIONS within RUSH_SECONDS, further ones change an overview only so often."""
TURN_SECONDS = 20.0
SECONDS_MIN = 2.0
"""A node's clock can be behind, so that a deadline has passed only here."""


@dataclass(slots=True)
class _Entry:
    session: Session
    overview: Overview
    version: int
    revisions: dict[str, int] = field(default_factory=dict)
    """For each topic, the version in which it has last changed."""
    changes_at: datetime | None = None
    is_reported: bool = True
    """A response has had the version."""
    reading: asyncio.Lock = field(default_factory=asyncio.Lock)
    submission_times: deque[float] = field(default_factory=lambda: deque(maxlen=RUSH_SUBMISSIONS))
    is_paused: bool = False
    """The change for the latest submissions is still to be reported."""
    own_change: Json | None = None
    """The versions before and after the chat's latest write."""

    def note_writes(self, writer: ChatConversation) -> bool:
        commands = writer.outcome.saved_by
        changes = [self.overview.note_write(command, writer.saved_work) for command in commands]
        return any(changes)


class Overviews:
    def __init__(
        self, registry: Registry, timelines: Timelines, place_reads: PlaceReads, clock: Callable[[], float]
    ) -> None:
        self._place_reads = place_reads
        self._registry = registry
        self._source = registry.overviews
        self._timelines = timelines
        self._clock = clock
        self._entries = LRUCache[str, _Entry](limits.REQUESTS_MAX)
        self._chats_by_group = defaultdict[str, set[str]](set)
        """By `_group_of`. Until the next sweep, it also has chats that were forgotten."""
        self._versions = count(int(1000 * clock()))
        """They differ from those of a process that the page has used before."""

    async def read(self, chat: ChatConversation, *, is_fresh: bool) -> Json:
        """`is_fresh`: nothing is taken from earlier reads. Raises LmsError and Refusal."""
        assert self._source is not None  # noqa: S101 -- the web chat has a classroom
        entry = self._entries.get(chat.incoming.chat)
        if entry is None or entry.session != chat.session:
            entry = _Entry(chat.session, self._source.begin(chat), next(self._versions))
            self._entries[chat.incoming.chat] = entry
            self._chats_by_group[_group_of(chat.session)].add(chat.incoming.chat)
        async with limits.turn(TURN_SECONDS, entry.reading):
            if is_fresh:
                entry.overview = self._source.begin(chat)
            has_expired = entry.changes_at is not None and entry.changes_at <= chat.calendar.now()
            if is_fresh or has_expired or not entry.revisions:
                entry.revisions = dict.fromkeys(TOPICS, next(self._versions))
                entry.changes_at = None
            version, revisions = entry.version, dict(entry.revisions)
            keeps_parts = chat.role is Role.STUDENT and not is_fresh
            async with (
                nullcontext(chat) if keeps_parts else self._place_reads.visit(chat, "overview") as reading
            ):
                screen = await entry.overview.screen(reading, chat.state.looked_at)
            if not keeps_parts and entry.version != version:
                entry.overview = self._source.begin(chat)  # its parts were read ahead, before that change
            # An update for another reason does not put the expiry off.
            changes_at = entry.changes_at = min(
                filter(None, (entry.changes_at, screen.changes_at)), default=None
            )
        reply = self._registry.without_forbidden(screen.reply, chat.roles)
        if self._registry.titles:
            reply = await self._registry.titles.shown(chat, reply)
        left = changes_at and (changes_at - chat.calendar.now()).total_seconds()
        return {
            "version": version,
            "spans": drawing.spans(reply.text),
            "blocks": drawing.blocks(reply.text),
            "buttons": [[*map(drawing.button, row)] for row in reply.buttons],
            "places": [
                {**drawing.button(each.button), "count": each.count, "group": each.group}
                for each in screen.places
            ],
            "hints": dict(screen.hints),
            "name": screen.name,
            "revisions": revisions,
            "term": screen.term,
            "pastTerm": chat.state.past_term_name,
            "seconds": None if left is None else max(SECONDS_MIN, left),
        }

    def has(self, chat: str) -> bool:
        return chat in self._entries

    def version(self, chat: str) -> int:
        """Changes with the chat's overview. 0 while none is kept."""
        if (entry := self._entries.get(chat)) is None:
            return 0
        entry.is_reported = True
        return entry.version

    def note_event(self, chat: str, event: Event) -> None:
        if (entry := self._entries.get(chat)) and self._source:
            topics = self._source.topics(event)
            if not (entry.overview.note_event(event) or topics):
                return
            if event.kind == EVENT_KIND_SUBMISSION_RECEIVED:
                self._note_submission(chat, entry, topics)
            else:
                self._changed(chat, entry, topics)

    def _note_submission(self, chat: str, entry: _Entry, topics: Iterable[str]) -> None:
        """Each change makes the staff's pages count the work of the class, so those of a rush are one."""
        loop, times = asyncio.get_running_loop(), entry.submission_times
        times.append(loop.time())

        def end_pause() -> None:
            entry.is_paused = False
            self._changed(chat, entry, topics)

        if len(times) < RUSH_SUBMISSIONS or times[0] + RUSH_SECONDS < times[-1]:
            self._changed(chat, entry, topics)
        elif not entry.is_paused:
            entry.is_paused = True
            loop.call_later(RUSH_PAUSE_SECONDS, end_pause)

    def note_message(self, conversation: ChatConversation, before: ChatState) -> None:
        """Notes in the chat's state what the replies have shown."""
        outcome, chat = conversation.outcome, conversation.incoming.chat
        subjects = (self._source.subject(*call) for call in outcome.calls) if self._source else ()
        if looks := dict.fromkeys(filter(None, subjects), self._clock()):
            latest = sorted((conversation.state.looked_at | looks).items(), key=lambda each: each[1])
            conversation.state = replace(conversation.state, looked_at=dict(latest[-LOOKS_MAX:]))
        if entry := self._entries.get(chat):
            version, entry.own_change = entry.version, None
            if entry.note_writes(conversation) or _shown_of(before) != _shown_of(conversation.state):
                self._changed(chat, entry)
                entry.own_change = {"before": version, "after": entry.version}
            elif looks:
                self._changed(chat, entry, ())
        if outcome.saved_by and conversation.signed_in:
            self._note_elsewhere(conversation)

    def own_change(self, chat: str) -> Json | None:
        """A screen that knows what it has written need not read everything again for this change."""
        entry = self._entries.get(chat)
        return entry.own_change if entry else None

    def _note_elsewhere(self, writer: ChatConversation) -> None:
        """No event reports a write to its author's other browsers, or a draft to colleagues."""
        group = _group_of(writer.session)
        for chat in self._chats_by_group.get(group, set()) - {writer.incoming.chat}:
            entry = self._entries.get(chat)
            if entry and _group_of(entry.session) == group and entry.note_writes(writer):
                self._changed(chat, entry)

    def note_change(self, chat: str) -> None:
        if entry := self._entries.get(chat):
            self._changed(chat, entry)

    def forget(self, chat: str) -> None:
        self._entries.pop(chat, None)

    def forget_all(self) -> None:
        self._entries.clear()
        self._chats_by_group.clear()

    def sweep(self) -> None:
        for chat in [each for each in self._entries if not self._timelines.is_read(each)]:
            self.forget(chat)
        self._chats_by_group.clear()
        for chat, entry in list(self._entries.items()):
            self._chats_by_group[_group_of(entry.session)].add(chat)

    def _changed(self, chat: str, entry: _Entry, topics: Iterable[str] = TOPICS) -> None:
        def wake() -> None:
            if not entry.is_reported:
                self._timelines.wake(chat)

        if entry.is_reported:
            asyncio.get_running_loop().call_later(WAKE_SECONDS, wake)
        entry.version, entry.is_reported = next(self._versions), False
        entry.revisions |= dict.fromkeys(topics, entry.version)


def _group_of(session: Session) -> str:
    """A write concerns the overviews of a group: those of one student, or of all staff."""
    return session.username if session.role is Role.STUDENT else ""


def _shown_of(state: ChatState) -> object:
    """What the places take from the chat's state."""
    drafts = [(each.origin, each.words.get("assignment")) for each in state.own_drafts]
    return state.session, state.settings, state.past_term, drafts
