"""Sections, their due dates, and the permissions of assistants."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime

from bot.client.connection import Calls, post_request, receipt
from bot.client.derived import User
from bot.client.types import Receipt, from_message, to_timestamp
from bot.client.values import AssignmentEffects, Section
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class MovedDue:
    changed: int
    """The number of students with another due date."""
    effects: AssignmentEffects


class SectionCalls(Calls):
    async def sections(self) -> list[Section]:
        return await self._list(Section, lms_pb2.KIND_SECTION, lms_pb2.Filter())

    async def set_sections(
        self, request_id: str, usernames: Sequence[str], sections: Sequence[str]
    ) -> Receipt[None]:
        """Replaces the sections of these users."""
        new = lms_pb2.NewSections(usernames=usernames, sections=sections)
        response = await self._post(post_request(request_id, new))
        return receipt(response, None)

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

    async def change_staff(
        self, request_id: str, username: str, allow: Iterable[str], forbid: Iterable[str], role: str = ""
    ) -> Receipt[User]:
        """An empty `role` does not change it."""
        new = lms_pb2.NewStaffChange(
            username=username,
            allow=map(_permission, allow),
            forbid=map(_permission, forbid),
            role=lms_pb2.Role.Value(f"ROLE_{role.upper()}") if role else lms_pb2.ROLE_UNSPECIFIED,
        )
        return await self._write(User, request_id, new)


def _permission(name: str) -> lms_pb2.Permission.ValueType:
    return lms_pb2.Permission.Value(f"PERMISSION_{name.upper()}")
