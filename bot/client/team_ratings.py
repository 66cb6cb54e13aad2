"""Ratings of teammates."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt, from_message, to_message
from bot.client.values import RatingGrades, TeammateScore, TeamRatings
from protos import lms_pb2


class TeamRatingCalls(Calls):
    async def own_ratings(self) -> list[TeamRatings]:
        """What a student has given, for each assignment with ratings."""
        return await self._list(TeamRatings, lms_pb2.KIND_TEAM_RATINGS, lms_pb2.Filter())

    async def team_ratings(self, assignment_id: str, student: str = "") -> TeamRatings | None:
        """For staff: all teams, or the student's team with its scores and comments."""
        wanted = lms_pb2.Filter(assignment_id=assignment_id, student=student)
        return next(iter(await self._list(TeamRatings, lms_pb2.KIND_TEAM_RATINGS, wanted)), None)

    async def rate_team(
        self,
        request_id: str,
        assignment_id: str,
        scores: Sequence[TeammateScore] = (),
        comment: str | None = None,
    ) -> Receipt[None]:
        """An empty comment removes the stored one."""
        given = [to_message(lms_pb2.TeammateScore, score) for score in scores]
        new = lms_pb2.NewTeamRating(assignment_id=assignment_id, scores=given, comment=comment)
        return receipt(await self._post(post_request(request_id, new)), None)

    async def planned_rating_grades(self, request_id: str, new: lms_pb2.NewRatingGrades) -> RatingGrades:
        """Changes nothing."""
        response = await self.previewing._post(post_request(request_id, new))
        return from_message(RatingGrades, response.rating_grades)

    async def grade_ratings(self, request_id: str, new: lms_pb2.NewRatingGrades) -> Receipt[int]:
        """Returns the number of students with a new draft."""
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.changed)
