"""The list of a meeting that staff tick, as the page reads and writes it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated

from bot import arguments
from bot.arguments.people import students_except
from bot.chat import Chat
from bot.client import AttendanceStatus, Attendee, Lecture, NewAttendanceList, Presence, Receipt
from bot.commands.polls import router
from bot.core import phrases
from bot.core.declarations.actions import ActionRefused
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from bot.replies.people_lists import in_name_order

LECTURE_ID = arguments.item_id("D")
NAMES_SHOWN = 10


@dataclass(frozen=True, slots=True)
class Tick:
    student: Annotated[str, arguments.username]
    status: Presence | None
    """None removes the status."""
    seen: Presence | None
    """The status that the list showed. A colleague's later one is not replaced."""


def status_of(attendee: Attendee) -> Presence | None:
    return attendee.presence if attendee.corrected else None


async def save_ticks(chat: Chat, lecture_id: str, ticks: Sequence[Tick]) -> Receipt[str]:
    # Without `seen`, the nodes would replace any status. "" says that the list showed none.
    statuses = [
        AttendanceStatus(student=tick.student, presence=tick.status, seen=tick.seen or "") for tick in ticks
    ]
    return await chat.lms.post(chat.request_id, NewAttendanceList(lecture_id=lecture_id, statuses=statuses))


def conflict_note(lecture: Lecture, ticks: Sequence[Tick]) -> str:
    """Names the students whose ticks the nodes have skipped. Empty if there are none."""
    seats = {attendee.student: attendee for attendee in lecture.attendees}
    names = []
    for tick in ticks:
        seat = seats.get(tick.student)
        if seat and status_of(seat) is not tick.status:
            names.append(seat.student_name)
        elif not seat and tick.status is Presence.PRESENT:
            names.append(tick.student)
    if not names:
        return ""
    listed = ", ".join(phrases.first_lines(names, NAMES_SHOWN))
    return _(
        "Somebody else has changed {names} meanwhile, and that stays. Your other ticks are saved.",
        names=listed,
    )


@dataclass(frozen=True, slots=True)
class ChecklistRow:
    student: str
    name: str
    status: Presence | None = None
    has_voted: bool = False
    """The student has no status, and is present by a poll."""
    note: str = ""
    is_guest: bool = False


@dataclass(frozen=True, slots=True)
class Checklist:
    rows: Sequence[ChecklistRow]
    others: Sequence[ChecklistRow] = ()
    """The students who are not expected, if the request asks for them."""
    is_left_out: bool = False


def _row(seat: Attendee) -> ChecklistRow:
    has_voted, note = seat.presence is Presence.PRESENT and not seat.corrected, ""
    if has_voted:
        note = _("Polls answered: {answered} of {polls}", answered=seat.answered, polls=seat.polls)
    elif seat.counts_elsewhere:
        note = _("changed section, counts once this week")
    return ChecklistRow(seat.student, seat.student_name, status_of(seat), has_voted, note, seat.guest)


@dataclass(frozen=True, slots=True)
class ChecklistRequest:
    lecture: Annotated[str, LECTURE_ID]
    with_others: bool = False


@router.query("checklist", STAFF)
async def checklist(chat: Chat, request: ChecklistRequest) -> Checklist:
    lecture = await chat.lms.get(Lecture, request.lecture)
    rows = in_name_order(map(_row, lecture.attendees), lambda row: (row.name, row.student))
    expected = {row.student for row in rows if not row.is_guest}
    users = await students_except(chat, expected) if request.with_others else []
    others = [
        ChecklistRow(user.username, user.name, is_guest=lecture.section not in ("", *user.sections))
        for user in users
    ]
    return Checklist(rows, others, is_left_out=bool(lecture.present) and not lecture.counts)


@dataclass(frozen=True, slots=True)
class Ticks:
    lecture: Annotated[str, LECTURE_ID]
    ticks: tuple[Tick, ...]


@router.action("tick_attendance", STAFF)
async def tick_attendance(chat: Chat, request: Ticks) -> Checklist:
    """Returns only the rows of the ticked students."""
    await save_ticks(chat, request.lecture, request.ticks)
    lecture, ticked = await chat.lms.get(Lecture, request.lecture), {tick.student for tick in request.ticks}
    result = Checklist([_row(seat) for seat in lecture.attendees if seat.student in ticked])
    if note := conflict_note(lecture, request.ticks):
        raise ActionRefused(note, result)
    return result
