"""Stores the scores that have changed, sends them, and records what the platform has accepted. Only the
leader does. classroom/lti/scores.py explains why no score replaces a newer one."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.lti.connection import connected_platform
from lms_cluster.classroom.lti.exchange import exchange_of
from lms_cluster.classroom.lti.scores import changed_scores
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.lti import pauses
from lms_cluster.lti.gradebook import Gradebook, Outbox, read_outbox
from lms_cluster.lti.pauses import Pauses
from lms_cluster.lti.services import GRADE_SCOPES, Failure, services_of
from lms_cluster.lti.tool_key import ToolKey
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, UpdateLtiScores
from protos.shared.logs import Logger
from storage.state.history import applied_index
from storage.state.models.lti import LtiCourse

SCORES_MAX = 2_000
"""In one command."""
SEND_SECONDS: Final = 20.0
"""After this time, the grades are compared again."""
REST_FACTOR = 20
"""The pause after a round is so many times as long as its reads, which are slow in a large class."""

_log = Logger(__name__)


def _term_of(course: LtiCourse) -> int:
    """Reads it again, because the term can end during a round. Raises LmsError."""
    if (row := LtiCourse.get_or_none(number=course.number)) is None:
        raise lms_error("LTI_NOT_CONNECTED")
    return int(row.past_term)


def _changes(course: LtiCourse, now_ms: int) -> UpdateLtiScores:
    exchange = exchange_of(_term_of(course))
    return UpdateLtiScores(
        course=course.number,
        timestamp_ms=exchange.timestamp_ms,
        problem=lms.Text.FromString(exchange.grades_problem),
        scores=changed_scores(exchange.past_term, now_ms)[:SCORES_MAX],
    )


def _courses() -> list[LtiCourse]:
    """The one before the newest is included, since a term can end before its last grades have arrived."""
    return list(LtiCourse.select().where(LtiCourse.is_connected).order_by(LtiCourse.number.desc()).limit(2))


@dataclass(eq=False, repr=False)
class GradeSender:
    reader: Reader
    proposer: Proposer
    tool_key: ToolKey
    _pauses: Pauses = field(default_factory=Pauses, init=False)
    _read_seconds: float = field(default=0.0, init=False)

    async def run(self) -> None:
        compared_index = 0
        while True:
            await asyncio.sleep(max(pauses.POLL_SECONDS, REST_FACTOR * self._read_seconds))
            self._read_seconds = 0.0
            if not self.proposer.leads:
                continue
            index = self.reader.read_now(applied_index)
            try:
                for course in self.reader.read_now(_courses):
                    if index != compared_index or self._pauses.is_due(course.number):
                        await self._work(course)
                compared_index = index
            except LmsError as error:
                _log.info("grades for the LMS wait", reason=error.reason)

    async def _work(self, course: LtiCourse) -> None:
        """New scores go at once, unless the platform fails. The columns of the current term are also checked
        from time to time, since somebody may have deleted one."""
        outbox = await self._update(course)
        is_due = self._pauses.is_due(course.number)
        waiting = [each for each in outbox.scores if not each.receipt]
        has_new = not outbox.problem.reason and any(not each.refusal for each in waiting)
        if has_new or (is_due and (waiting or (outbox.scores and not course.past_term))):
            await self._exchange(course, outbox, is_due=is_due)
        elif is_due:
            self._pauses.succeeded(course.number)

    async def _update(self, course: LtiCourse, *, needs_timestamp: bool = False) -> Outbox:
        """Stores the changes. While more of them follow, it returns no scores."""
        changes = await self._read(partial(_changes, course, self.reader.now_ms()))
        if changes.scores or needs_timestamp:
            await self.proposer.propose_own(Command(update_lti_scores=changes))
        outbox = await self._read(lambda: read_outbox(_term_of(course)))
        return outbox._replace(scores=()) if len(changes.scores) == SCORES_MAX else outbox

    async def _exchange(self, course: LtiCourse, outbox: Outbox, *, is_due: bool) -> None:
        record, is_finished = UpdateLtiScores(course=course.number), False
        try:
            platform = self.reader.read_now(connected_platform)
            if platform is None or not course.line_items_url:
                raise Failure("LTI_NO_SERVICE")
            async with services_of(platform, self.tool_key, GRADE_SCOPES) as services:
                gradebook = Gradebook(services, course.line_items_url)
                await gradebook.prepare(outbox.columns)
                if gradebook.to_send(outbox, with_refused=is_due):
                    outbox = await self._update(course, needs_timestamp=True)
                scores = gradebook.to_send(outbox, with_refused=is_due)
                deadline = Deadline.after(SEND_SECONDS)
                while scores and deadline.remaining() and len(record.scores) < SCORES_MAX:
                    record.scores.append(await gradebook.send(outbox, scores.pop()))
                is_finished = not scores
        except Failure as failure:
            record.problem.CopyFrom(failure.text)
        refused = sum(bool(each.refusal) for each in record.scores)
        if refused or record.problem.reason:
            self._pauses.failed(course.number)
            _log.warning("grades for the LMS failed", refused=refused, problem=record.problem.english)
        elif is_due and is_finished:
            self._pauses.succeeded(course.number)
        if record.scores or record.problem != outbox.problem:
            record.timestamp_ms = outbox.timestamp_ms
            await self.proposer.propose_own(Command(update_lti_scores=record))

    async def _read[T](self, view: Callable[[], T]) -> T:
        began = time.monotonic()
        try:
            return await self.reader.read(view)
        finally:
            self._read_seconds += time.monotonic() - began
