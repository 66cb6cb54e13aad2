"""The event stream."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from dataclasses import dataclass, field
from datetime import datetime
from enum import Enum

import grpc

from bot.client.announcements import Announcement
from bot.client.connection import Backoff, Calls, Unreachable, bearer, is_transient, item_of, lms_error
from bot.client.course_total import CorrectedTotals, GradeWeights
from bot.client.coursework import Assignment, Extension, Material, Progress, Submission
from bot.client.grading import Grade, Regrade, Statistics
from bot.client.questions import Query, Tutoring
from bot.client.quizzes import Quiz
from bot.client.teams import Team
from bot.client.terms import Term
from bot.client.types import from_message
from bot.client.users import Audit, User
from protos import lms_pb2

CourseworkItem = Assignment | Extension | Submission | Team | Progress | Quiz
GradingItem = Grade | GradeWeights | CorrectedTotals | Regrade | Statistics
Item = Material | CourseworkItem | GradingItem | Query | Announcement | User | Audit | Tutoring | Term

# A stream is reopened after this time, because a partitioned node or a dead connection looks like a quiet
# classroom.
STREAM_SECONDS = 60.0


class EventKind(Enum):
    MATERIAL_PUBLISHED = "material published"
    MATERIAL_WITHDRAWN = "material withdrawn"
    """The item has only the id and the title."""
    MATERIAL_UPDATED = "material updated"
    ASSIGNMENT_PUBLISHED = "assignment published"
    ASSIGNMENT_OPENED = "assignment opened"
    """Replaces ASSIGNMENT_PUBLISHED for an assignment that was published before it opened."""
    ASSIGNMENT_CHANGED = "assignment changed"
    ASSIGNMENT_WITHDRAWN = "assignment withdrawn"
    GRADE_RELEASED = "grade released"
    GRADE_RECALCULATED = "grade recalculated"
    """The late penalty of a released grade has changed."""
    GRADE_WEIGHTS_CHANGED = "grade weights changed"
    TOTALS_CORRECTED = "totals corrected"
    QUERY_ASKED = "query asked"
    QUERY_ANSWERED = "query answered"
    ANNOUNCEMENT = "announcement"
    ANNOUNCEMENT_EDITED = "announcement edited"
    ANSWER_EDITED = "answer edited"
    USER_RENAMED = "user renamed"
    """The item is the receiver's account."""
    SUBMISSION_RECEIVED = "submission received"
    SENT_TIME_ACCEPTED = "sent time accepted"
    """The work counts as handed in when it was sent."""
    TUTOR_DELAYED = "tutor delayed"
    REGRADE_REQUESTED = "regrade requested"
    REGRADE_REPLIED = "regrade replied"
    EXTENSION_GRANTED = "extension granted"
    ATTEMPT_ALLOWED = "attempt allowed"
    QUERY_FOLLOWED_UP = "query followed up"
    ANSWER_REVIEWED = "answer reviewed"
    """An instructor confirmed or corrected the tutor's answer."""
    ANSWER_DOUBTED = "answer doubted"
    """The student rated the tutor's answer as wrong."""
    DUE_SOON = "due soon"
    TEAM_CHANGED = "team changed"
    """Also for an invitation to a team."""
    TEAM_SIZE_CHANGED = "team size changed"
    """The size up to which students can form teams for the assignment."""
    TEAM_SUBMITTED = "team submitted"
    """Another member has handed in."""
    TUTOR_OFF = "tutor off"
    """The tutor was turned off before it answered."""
    TERM_ENDED = "term ended"
    """For the students, who are no longer in the class."""
    TERM_STARTED = "term started"


@dataclass(frozen=True, slots=True)
class Event:
    """`kind` is None in the first event of a stream, which has only a cursor."""

    cursor: str
    kind: EventKind | None
    item: Item | None
    happened_at: datetime | None = field(default=None, metadata={"message": "time"})


class EventCalls(Calls):
    async def watch(self, token: str, cursor: str) -> AsyncIterator[Event]:
        """Yields each event after `cursor` once (only new ones if it is empty), across failovers.

        Raises LmsError UNAUTHENTICATED when the session ends.
        """
        backoff = Backoff(self._nodes.random)
        while True:
            node_id = self._nodes.preferred
            received = False
            try:
                stub = await self._nodes.connected(node_id)
                request = lms_pb2.WatchRequest(cursor=cursor)
                call = stub.Watch(request, timeout=STREAM_SECONDS, metadata=bearer(token))
                try:
                    async for message in call:
                        received = True
                        backoff.reset()
                        event = _event(message)
                        if event.kind is None and event.cursor == cursor:
                            continue
                        cursor = event.cursor
                        yield event
                finally:
                    call.cancel()
            except Unreachable:
                pass
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
                if received and failure.code() is grpc.StatusCode.DEADLINE_EXCEEDED:
                    continue
                if not is_transient(error):
                    raise error from failure
            self._nodes.avoid(node_id)
            await asyncio.sleep(backoff.next_seconds())


_ITEMS: dict[str | None, type[Item]] = {
    "material": Material,
    "assignment": Assignment,
    "submission": Submission,
    "grade": Grade,
    "query": Query,
    "announcement": Announcement,
    "user": User,
    "progress": Progress,
    "extension": Extension,
    "regrade": Regrade,
    "audit": Audit,
    "statistics": Statistics,
    "tutoring": Tutoring,
    "quiz": Quiz,
    "term": Term,
    "team": Team,
    "grade_weights": GradeWeights,
    "corrected_totals": CorrectedTotals,
}


def _event(message: lms_pb2.WatchResponse) -> Event:
    kind = _ITEMS.get(message.item.WhichOneof("data"))
    event = from_message(Event, message, item=item_of(kind, message.item) if kind else None)
    return event if event.kind else Event(event.cursor, None, None, event.happened_at)
