"""What a user's own device keeps for offline use. It has no grade, and no text that a student wrote."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from bot.chat import Chat
from bot.client import Assignment, Grade, Material
from bot.commands.places import router
from bot.core.declarations.roles import SIGNED_IN
from bot.core.messages import Role
from documents.addresses import recording_type


@dataclass(frozen=True, slots=True)
class KeptIds:
    material_ids: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class OfflineDeadline:
    title: str
    due: datetime
    words: str
    """The date and time. It is never "tomorrow", since it may be read days later."""
    is_handed_in: bool


@dataclass(frozen=True, slots=True)
class OfflineMaterial:
    id: str
    title: str
    version: str


@dataclass(frozen=True, slots=True)
class OfflineSummary:
    seen: str
    deadlines: Sequence[OfflineDeadline]
    materials: Sequence[OfflineMaterial]
    """Those of the request that the device may still keep. It deletes the others."""


@router.query("offline_summary", SIGNED_IN)
async def offline_summary(chat: Chat, request: KeptIds) -> OfflineSummary:
    lms = chat.lms.in_current_term()
    assignments = await lms.get_all(Assignment, without_counts=True)
    materials = await lms.get_all(Material) if request.material_ids else []
    grades = await lms.get_all(Grade) if chat.role is Role.STUDENT else []
    excused = {grade.assignment_id for grade in grades if grade.excused}
    coming = sorted(filter(_has_deadline, assignments), key=lambda assignment: assignment.due)
    return OfflineSummary(
        chat.calendar.absolute(chat.calendar.now()),
        [_deadline(chat, assignment) for assignment in coming if assignment.id not in excused],
        [
            OfflineMaterial(material.id, material.title, material.file.sha256)
            for material in materials
            if material.id in request.material_ids and material.file and can_be_kept(material)
        ],
    )


def can_be_kept(material: Material) -> bool:
    if material.withdrawn or material.file is None:
        return False
    return not recording_type(material.file.name)


def _has_deadline(assignment: Assignment) -> bool:
    if assignment.withdrawn or assignment.past_term or not assignment.is_published:
        return False
    if assignment.resit_needed is False:
        return False
    return not assignment.past_due or (assignment.is_owed and assignment.is_open)


def _deadline(chat: Chat, assignment: Assignment) -> OfflineDeadline:
    is_handed_in = chat.role is Role.STUDENT and assignment.submissions > 0 and not assignment.is_owed
    return OfflineDeadline(
        assignment.title, assignment.due, chat.calendar.deadline(assignment.due), is_handed_in
    )
