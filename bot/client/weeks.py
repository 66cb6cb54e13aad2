"""Weeks: their titles, their order, their items, and their publication."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls, post_request
from protos import lms_pb2


def week_id(number: int) -> str:
    return f"W{number}"


class WeekCalls(Calls):
    async def delete_week(self, request_id: str, week: int) -> None:
        await self._post(post_request(request_id, lms_pb2.NewWeekChange(week_id=week_id(week), delete=True)))

    async def order_weeks(self, request_id: str, weeks: Sequence[int]) -> None:
        await self._post(post_request(request_id, lms_pb2.NewWeekOrder(week_ids=map(week_id, weeks))))
