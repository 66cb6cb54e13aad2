"""Sample events, and a feed that delivers them to a notifier."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from bot.client import Announcement, Answer, Assignment, Event, LmsError, Placement, Recipient, Thread
from bot.client.coursework import NO_RULES
from bot.client.private_threads import thread_of
from bot.client.values.questions import Query, QueryState
from bot.core.chat_state import Session
from bot.core.dates import Calendar
from bot.core.messages import Role
from protos import lms_pb2
from tests.waiting import eventually

NOW = datetime(2026, 11, 1, tzinfo=UTC)
CALENDAR = Calendar(lambda: NOW, ZoneInfo("UTC"))
ASSIGNMENT = Assignment(
    id="A1",
    title="Elections",
    instructions="",
    points=20,
    everybodys_due=NOW + timedelta(days=7),
    submissions=0,
    rules=NO_RULES,
    extended_due=None,
    placement=Placement(),
)
_ASKED = Query(
    id="Q1",
    text="Why?",
    recipient=Recipient.INSTRUCTOR,
    state=QueryState.PENDING,
    pseudonym="Blue Heron",
    answers=(),
    asked_at=NOW,
)
QUESTION = thread_of(_ASKED)
ANSWER = Answer(
    text="Because.", author="grace", by_tutor=False, citations=(), model="", abstained=False, generated=False
)
OF_TUTOR = Answer(
    text="Of old.", author="", by_tutor=True, citations=(), model="small", abstained=False, generated=False
)
ADA = Session("token of ada", "ada", Role.STUDENT)


def question_with(**changes: object) -> Thread:
    """The thread of an event in which the nodes' Query has these fields."""
    return thread_of(replace(_ASKED, **changes))


@dataclass
class Feed:
    """A cluster that only has news. A cursor is the number of events before it."""

    events: list[Event] = field(default_factory=list)
    cursors: list[str] = field(default_factory=list)
    """Where each watch began."""
    given: int = 0
    """How many events the newest watch was given."""
    taken: int = 0
    """How many events the newest watch has done with."""
    fault: LmsError | None = None
    """Breaks every watch where it stands, until it is taken away."""
    _changed: asyncio.Event = field(default_factory=asyncio.Event)

    def announce(self, text: str) -> None:
        item = Announcement(id=f"N{len(self.events) + 1}", text=text, author="grace", announced_at=NOW)
        self.happen(lms_pb2.EVENT_KIND_ANNOUNCEMENT, item)

    def happen(self, kind: int, item: object, at: datetime | None = None) -> None:
        self.events.append(Event(str(len(self.events) + 1), kind, item, at))
        self._changed.set()

    async def get(self, kind: type, assignment_id: str) -> Assignment:
        """The assignment of the latest event about one."""
        assert kind is Assignment
        told = (each.item for each in reversed(self.events) if isinstance(each.item, Assignment))
        return next(
            told,
            Assignment(
                id=assignment_id,
                title="Elections",
                instructions="",
                points=20,
                everybodys_due=NOW,
                submissions=0,
                rules=NO_RULES,
                extended_due=None,
                placement=Placement(),
            ),
        )

    def break_with(self, fault: LmsError | None) -> None:
        self.fault = fault
        self._changed.set()

    async def is_watched_again(self) -> None:
        watches = len(self.cursors)
        await eventually(lambda: len(self.cursors) > watches)

    def as_user(self, token: str) -> Feed:
        return self

    async def watch(self, cursor: str) -> AsyncIterator[Event]:
        self.cursors.append(cursor)
        if cursor == "foreign":
            raise LmsError("INVALID_ARGUMENT", "INVALID_FIELD", "no such cursor")
        at = int(cursor) if cursor else len(self.events)
        yield Event(str(at), 0, None)
        while True:
            if self.fault is not None:
                raise self.fault
            while at < len(self.events):
                self.given = at = at + 1
                yield self.events[at - 1]
                self.taken = at
            self._changed.clear()
            await self._changed.wait()
