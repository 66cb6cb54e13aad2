"""Attempts at quizzes with a time limit, and more time for them."""

from __future__ import annotations

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt
from protos import lms_pb2


class TimeLimitCalls(Calls):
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
