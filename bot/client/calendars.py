"""The subscription to the calendar of due dates."""

from dataclasses import dataclass

from bot.client.derived import Assignment
from bot.client.reading import READ_SECONDS, item_of
from bot.client.writing import Calls
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class SubscribedCalendar:
    assignments: tuple[Assignment, ...]
    """With only their titles and dates."""
    language: str


class CalendarCalls(Calls):
    async def calendar_code(self) -> str:
        """Empty if the user has none."""
        request = lms_pb2.GetCalendarCodeRequest()
        response = await self._call(lambda stub: stub.GetCalendarCode, request, READ_SECONDS, self._bearer)
        return response.code

    async def subscribed_calendar(self, code: str) -> SubscribedCalendar:
        """Needs no session."""
        request = lms_pb2.GetCalendarRequest(code=code)
        found = await self._call(lambda stub: stub.GetCalendar, request, READ_SECONDS)
        return SubscribedCalendar(tuple(item_of(Assignment, each) for each in found.items), found.language)
