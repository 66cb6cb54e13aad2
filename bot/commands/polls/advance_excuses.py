"""Absences that staff excuse before their day."""

from collections.abc import Mapping
from datetime import date, datetime

from bot.arguments import people
from bot.arguments.days import day_of
from bot.arguments.registers import register_name
from bot.chat import Chat
from bot.client import AttendanceStatus, NewAttendanceList, Presence, Register
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Role
from bot.replies import button, card, saved_card
from documents.language.name_order import name_list

BUTTONS_MAX = 3


def _removal(label: str, register: Register, student: str, day: date) -> Button:
    return button(label, "takeattendance", f"unexcuse={register.id} {day} {student}")


async def save_excuses(
    chat: Chat, register: Register, day: datetime, statuses: Mapping[str, Presence | None]
) -> Reply:
    """The status None removes an excuse."""
    excuses = [AttendanceStatus(student=student, presence=presence) for student, presence in statuses.items()]
    new = NewAttendanceList(register_id=register.id, day=day, statuses=excuses, in_advance=True)
    receipt = await chat.lms.post(chat.request_id, new)
    names = await people.student_names(chat.lms, list(statuses))
    when, lines, buttons = f"{register_name(register)}, {chat.calendar.weekday_and_day(day)}", [], []
    if excused := [student for student, presence in statuses.items() if presence]:
        listed = name_list(phrases.first_lines([names[student] for student in excused], 30))
        lines.append(_("Excused from {meeting}: {students}", meeting=when, students=listed))
        buttons = [
            _removal(
                _("Remove the excuse")
                if len(excused) == 1
                else _("Do not excuse {name}", name=names[student]),
                register,
                student,
                day_of(day, chat.calendar),
            )
            for student in excused[:BUTTONS_MAX]
        ]
    if expected := [names[student] for student, presence in statuses.items() if not presence]:
        listed = name_list(phrases.first_lines(expected, 30))
        lines.append(_("Expected at {meeting}: {students}", meeting=when, students=listed))
    if not receipt.changed:
        return card(*lines, _("That was already so. Nothing has changed."), buttons=buttons)
    return saved_card(receipt, *lines, buttons=buttons)


async def coming_excuses(chat: Chat, student: str = "") -> list[Listing]:
    """Lists those of one student, or all that the user may see."""
    registers, rows = await chat.lms.get_all(Register), []
    excuses = [(each, register) for register in registers for each in register.advance_excuses]
    for excuse, register in sorted(excuses, key=lambda pair: pair[0].day):
        if student not in ("", excuse.student):
            continue
        is_own = chat.role is Role.STUDENT
        who, where = "" if student or is_own else excuse.student_name, register_name(register)
        title = ", ".join(
            filter(None, (who, where * (len(registers) > 1), chat.calendar.weekday_and_day(excuse.day)))
        )
        label = _("Remove the excuse") if chat.incoming.draws_blocks else f"{title}: {_('Remove the excuse')}"
        removal = _removal(label, register, excuse.student, day_of(excuse.day, chat.calendar))
        rows.append(Row(title, badge=Badge(_("excused")), actions=[] if is_own else [removal]))
    return [Listing(rows, _("Excused in advance"))] if rows else []
