"""Sections, their due dates, and the permissions of assistants."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from bot.client.connection import Calls, post_request, receipt
from bot.client.types import Receipt, from_message, to_timestamp
from bot.client.values import AssignmentEffects
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class MovedDue:
    changed: int
    """The number of students with another due date."""
    effects: AssignmentEffects


class SectionCalls(Calls):
    async def set_section_due(
        self, request_id: str, assignment_id: str, section: str, due: datetime, cutoff: datetime | None = None
    ) -> Receipt[MovedDue]:
        """Sets a section's due date. Without `cutoff`, that moves by the same time."""
        new = lms_pb2.NewSectionDue(
            assignment_id=assignment_id,
            sections=[section],
            due=to_timestamp(due),
            cutoff=to_timestamp(cutoff),
        )
        response = await self._post(post_request(request_id, new))
        return receipt(response, from_message(MovedDue, response))
