"""Live polls and attendance."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls, item_of, post_request, receipt
from bot.client.types import ListSlice, Receipt, Window
from bot.client.values import Lecture, LivePoll, PreparedPoll, Presence, Register
from protos import lms_pb2


def presence_value(presence: Presence | None) -> lms_pb2.Presence.ValueType:
    return lms_pb2.Presence.Value(f"PRESENCE_{presence.name if presence else 'UNSPECIFIED'}")


class PollCalls(Calls):
    async def poll(self, poll_id: str) -> LivePoll:
        return await self._one(LivePoll, lms_pb2.KIND_LIVE_POLL, poll_id)

    async def polls_part(self, part: ListSlice, sections: Sequence[str] = ()) -> Window[LivePoll]:
        return await self._window(LivePoll, lms_pb2.KIND_LIVE_POLL, lms_pb2.Filter(sections=sections), part)

    async def latest_poll(self, sections: Sequence[str] = ()) -> LivePoll | None:
        return next(iter(await self.latest_polls(1, sections)), None)

    async def latest_polls(self, count: int, sections: Sequence[str] = ()) -> list[LivePoll]:
        """The newest first. They are of the current term, also in a chat that shows a past one."""
        wanted, newest = lms_pb2.Filter(sections=sections), lms_pb2.Window(newest_first=True)
        request = lms_pb2.GetRequest(
            kind=lms_pb2.KIND_LIVE_POLL, filter=wanted, window=newest, page_size=count
        )
        return [item_of(LivePoll, each) for each in (await self._get(request)).items]

    async def post_poll(
        self, request_id: str, new: lms_pb2.NewPoll | lms_pb2.NewPollChange | lms_pb2.NewVote
    ) -> Receipt[LivePoll]:
        """Opens a poll, changes it, or votes in it."""
        return await self._write(LivePoll, request_id, new)

    async def prepared_poll(self, prepared_id: str) -> PreparedPoll:
        return await self._one(PreparedPoll, lms_pb2.KIND_PREPARED_POLL, prepared_id)

    async def prepared_polls_part(self, part: ListSlice, sections: Sequence[str]) -> Window[PreparedPoll]:
        """Lists the polls that the sections, or else the class, have not been asked yet."""
        wanted = lms_pb2.Filter(sections=sections)
        return await self._window(PreparedPoll, lms_pb2.KIND_PREPARED_POLL, wanted, part)

    async def prepare_poll(self, request_id: str, new: lms_pb2.NewPreparedPoll) -> Receipt[PreparedPoll]:
        """Adds, changes or removes a prepared poll."""
        return await self._write(PreparedPoll, request_id, new)

    async def lecture(self, lecture_id: str) -> Lecture:
        return await self._one(Lecture, lms_pb2.KIND_LECTURE, lecture_id)

    async def lectures(self, student: str = "") -> list[Lecture]:
        """Lists the meetings in the order in which they took place."""
        found = await self._list(Lecture, lms_pb2.KIND_LECTURE, lms_pb2.Filter(student=student))
        return sorted(found, key=lambda lecture: lecture.started_at)

    async def registers(self) -> list[Register]:
        """Every course has at least one register."""
        return await self._list(Register, lms_pb2.KIND_REGISTER, lms_pb2.Filter())

    async def set_register(self, request_id: str, new: lms_pb2.NewRegister) -> Receipt[Register]:
        return await self._write(Register, request_id, new)

    async def take_attendance(self, request_id: str, new: lms_pb2.NewAttendanceList) -> Receipt[str]:
        """Returns the id of the meeting."""
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.item.id)

    async def excuse_in_advance(self, request_id: str, new: lms_pb2.NewAttendanceList) -> Receipt[int]:
        """Returns the number of excuses that were added or removed."""
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.changed)

    async def move_lecture(self, request_id: str, lecture_id: str, register_id: str) -> Receipt[None]:
        new = lms_pb2.NewAttendance(lecture_id=lecture_id, register_id=register_id)
        return receipt(await self._post(post_request(request_id, new)), None)

    async def set_presence(
        self, request_id: str, lecture_id: str, student: str, presence: Presence
    ) -> Receipt[None]:
        new = lms_pb2.NewAttendance(lecture_id=lecture_id, student=student, presence=presence_value(presence))
        return receipt(await self._post(post_request(request_id, new)), None)

    async def count_lecture(self, request_id: str, lecture_id: str, *, counts: bool) -> Receipt[None]:
        new = lms_pb2.NewAttendance(lecture_id=lecture_id, counts=counts)
        return receipt(await self._post(post_request(request_id, new)), None)

    async def grade_attendance(self, request_id: str, new: lms_pb2.NewAttendanceGrades) -> Receipt[int]:
        """Returns the number of new drafts."""
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.changed)
