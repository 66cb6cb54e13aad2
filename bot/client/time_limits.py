"""Attempts at quizzes with a time limit, and more time for them."""

from __future__ import annotations

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt
from bot.client.values import ExtraTime, TimedAttempt
from protos import lms_pb2


class TimeLimitCalls(Calls):
    async def start_quiz(self, request_id: str, assignment_id: str, attempt: int) -> Receipt[None]:
        new = lms_pb2.NewQuizStart(assignment_id=assignment_id, attempt=attempt)
        return receipt(await self._post(post_request(request_id, new)), None)

    async def timed_attempts(self, assignment_id: str = "") -> list[TimedAttempt]:
        """Returns the open ones. A student gets their own."""
        chosen = lms_pb2.Filter(assignment_id=assignment_id)
        return await self._list(TimedAttempt, lms_pb2.KIND_TIMED_ATTEMPT, chosen)

    async def attempts_with_lost_time(self, assignment_id: str) -> list[TimedAttempt]:
        chosen = lms_pb2.Filter(assignment_id=assignment_id, lost_time=True)
        return await self._list(TimedAttempt, lms_pb2.KIND_TIMED_ATTEMPT, chosen)

    async def report_outage(self, request_id: str, seconds: float, seconds_ago: float) -> None:
        new = lms_pb2.NewOutage(seconds=round(seconds), seconds_ago=round(seconds_ago))
        await self._post(post_request(request_id, new))

    async def add_time(
        self,
        request_id: str,
        assignment_id: str,
        student: str = "",
        *,
        minutes: int | None = None,
        give_back: bool = False,
    ) -> Receipt[int]:
        """Without a student, it is for all open attempts. Returns their number. Without `minutes`, it
        decides about lost time."""
        new = lms_pb2.NewAddedTime(assignment_id=assignment_id, student=student)
        if minutes:
            new.minutes = minutes
        else:
            new.give_back = give_back
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.changed)

    async def extra_times(self) -> list[ExtraTime]:
        return await self._list(ExtraTime, lms_pb2.KIND_EXTRA_TIME, lms_pb2.Filter())

    async def set_extra_time(self, request_id: str, student: str, percent: int) -> Receipt[None]:
        new = lms_pb2.NewExtraTime(student=student, percent=percent)
        return receipt(await self._post(post_request(request_id, new)), None)
