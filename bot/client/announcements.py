"""Announcements."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls
from bot.client.types import ListSlice, Receipt, Window
from bot.client.values import Announcement
from protos import lms_pb2


class AnnouncementCalls(Calls):
    async def announcements(self) -> list[Announcement]:
        return await self._list(Announcement, lms_pb2.KIND_ANNOUNCEMENT, lms_pb2.Filter())

    async def announcements_part(self, part: ListSlice) -> Window[Announcement]:
        return await self._window(Announcement, lms_pb2.KIND_ANNOUNCEMENT, lms_pb2.Filter(), part)

    async def announcement(self, announcement_id: str) -> Announcement:
        return await self._one(Announcement, lms_pb2.KIND_ANNOUNCEMENT, announcement_id)

    async def announce(
        self, request_id: str, text: str, sections: Sequence[str] = (), without_work: str = ""
    ) -> Receipt[Announcement]:
        new = lms_pb2.NewAnnouncement(text=text, sections=sections, without_work=without_work)
        return await self._write(Announcement, request_id, new)

    async def edit_announcement(
        self, request_id: str, announcement_id: str, text: str, edits: int, *, silent: bool
    ) -> Receipt[Announcement]:
        """`edits`: the number of known corrections. LmsError ABORTED if there are more."""
        new = lms_pb2.NewAnnouncementEdit(
            announcement_id=announcement_id, text=text, edits=edits, silent=silent
        )
        return await self._write(Announcement, request_id, new)
