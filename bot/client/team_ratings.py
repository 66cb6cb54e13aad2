"""Ratings of teammates."""

from __future__ import annotations

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt, from_message
from bot.client.values import RatingGrades
from protos import lms_pb2


class TeamRatingCalls(Calls):
    async def planned_rating_grades(self, request_id: str, new: lms_pb2.NewRatingGrades) -> RatingGrades:
        """Changes nothing."""
        response = await self.previewing._post(post_request(request_id, new))
        return from_message(RatingGrades, response.rating_grades)

    async def grade_ratings(self, request_id: str, new: lms_pb2.NewRatingGrades) -> Receipt[int]:
        """Returns the number of students with a new draft."""
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.changed)
