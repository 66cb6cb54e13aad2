"""Announcements."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from bot.client.connection import Calls
from bot.client.types import Page, Part, Receipt, TextEdit, Window
from protos import lms_pb2
from protos.lms_pb2 import PostRequest


@dataclass(frozen=True, slots=True)
class Announcement:
    id: str
    text: str
    author: str
    announced_at: datetime
    edits: tuple[TextEdit, ...] = ()
    """The newest last."""


class AnnouncementCalls(Calls):
    async def announcements(self, token: str, *, page: str = "") -> Page[Announcement]:
        return await self._list(token, Announcement, lms_pb2.KIND_ANNOUNCEMENT, lms_pb2.Filter(), page)

    async def announcements_part(self, token: str, part: Part) -> Window[Announcement]:
        return await self._window(token, Announcement, lms_pb2.KIND_ANNOUNCEMENT, lms_pb2.Filter(), part)

    async def announcement(self, token: str, announcement_id: str) -> Announcement:
        return await self._one(token, Announcement, lms_pb2.KIND_ANNOUNCEMENT, announcement_id)

    async def announce(self, token: str, request_id: str, text: str) -> Receipt[Announcement]:
        new = lms_pb2.NewAnnouncement(text=text)
        return await self._write(Announcement, token, PostRequest(request_id=request_id, announcement=new))

    async def edit_announcement(
        self, token: str, request_id: str, announcement_id: str, text: str, edits: int, *, silent: bool
    ) -> Receipt[Announcement]:
        """`edits`: the number of known corrections. LmsError ABORTED if there are more."""
        new = lms_pb2.NewAnnouncementEdit(
            announcement_id=announcement_id, text=text, edits=edits, silent=silent
        )
        return await self._write(
            Announcement, token, PostRequest(request_id=request_id, announcement_edit=new)
        )
