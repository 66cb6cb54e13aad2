"""The lists of polls and meetings that need an order of their own."""

from collections.abc import Sequence

from bot.client.reading import item_of
from bot.client.values import Lecture, LivePoll
from bot.client.writing import Calls
from protos import lms_pb2


class PollCalls(Calls):
    async def latest_poll(self, sections: Sequence[str] = ()) -> LivePoll | None:
        return next(iter(await self.latest_polls(1, sections)), None)

    async def latest_polls(self, count: int, sections: Sequence[str] = ()) -> list[LivePoll]:
        """The newest first. They are of the current term, also in a chat that shows a past one."""
        wanted, newest = lms_pb2.Filter(sections=sections), lms_pb2.Window(newest_first=True)
        request = lms_pb2.GetRequest(
            kind=lms_pb2.KIND_LIVE_POLL, filter=wanted, window=newest, page_size=count
        )
        return [item_of(LivePoll, each) for each in (await self._get(request)).items]

    async def lectures(self, student: str = "") -> list[Lecture]:
        """Lists the meetings in the order in which they took place."""
        found = await self.get_all(Lecture, student=student)
        return sorted(found, key=lambda lecture: lecture.started_at)
