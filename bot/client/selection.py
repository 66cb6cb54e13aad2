"""Selections of students."""

from __future__ import annotations

from bot.client.connection import Calls
from bot.client.types import to_message
from bot.client.values import Selection, StudentList
from protos import lms_pb2


class SelectionCalls(Calls):
    async def select_students(self, selection: Selection) -> StudentList:
        """Selects among the sections that the chat shows. A student gets at most their own row."""
        wanted = lms_pb2.Filter(selection=to_message(lms_pb2.Selection, selection))
        return (await self._list(StudentList, lms_pb2.KIND_STUDENT_LIST, wanted, limit=1))[0]
