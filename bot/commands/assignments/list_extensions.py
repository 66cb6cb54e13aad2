"""/extend for several students."""

from collections.abc import Sequence
from datetime import datetime

from bot.arguments.student_lists import names_of
from bot.chat import Chat
from bot.client import Assignment, Extension, NewExtensionList
from bot.commands.assignments.extension_words import extension_question
from bot.commands.assignments.section_dates import new_date_line, reopening_warnings
from bot.core import phrases
from bot.core.errors import BadArgument
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import bold
from bot.replies import button, card, saved_card
from bot.replies.early_reading import published_solutions
from bot.replies.notified import who_is_notified
from bot.replies.student_actions import all_names, name_lines, name_or_count


async def preview_for_list(
    chat: Chat, assignment: Assignment, students: list[str], due: datetime, *, takes_back: bool
) -> Reply:
    chosen = await names_of(chat, students)
    preview = await chat.lms.previewing.post(
        chat.request_id, NewExtensionList(assignment_id=assignment.id, usernames=students, due=due)
    )
    extended = {extension.student: extension.student_name for extension in preview.item}
    if not extended:
        raise BadArgument("due", _("All of them already have this date or a later one."))
    notes = []
    if partners := {student: name for student, name in extended.items() if student not in chosen}:
        notes.append(_("Included because of their teams: {students}", students=all_names(partners)))
    if unchanged := {student: name for student, name in chosen.items() if student not in extended}:
        notes.append(_("Unchanged, with this date or a later one: {students}", students=all_names(unchanged)))
    warnings = await reopening_warnings(chat, assignment, due)
    if not chat.calendar.is_past(due):
        warnings += await published_solutions(chat.lms, assignment)
    question = extension_question(assignment, name_or_count(extended), takes_back=takes_back)
    return card(
        f"{question} {new_date_line(chat, due)}",
        *name_lines(extended),
        *_later_section_dates(chat, preview.item, due),
        *notes,
        _("Due date for everyone else: {when}", when=chat.calendar.deadline(assignment.everybodys_due)),
        *map(bold, warnings),
    )


async def extend_for_list(chat: Chat, assignment_id: str, students: Sequence[str], due: datetime) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id, NewExtensionList(assignment_id=assignment_id, usernames=students, due=due)
    )
    dates = [extension.effective_due for extension in receipt.item]
    earliest, count = min(dates, default=due), len(dates)
    return saved_card(
        receipt,
        ngettext(
            "{count} student has until {when} for {assignment}",
            "{count} students have until {when} for {assignment}",
            dates.count(earliest),
            when=chat.calendar.deadline(earliest),
            assignment=phrases.item_label(assignment_id),
        ),
        *_later_section_dates(chat, receipt.item, earliest),
        who_is_notified(
            receipt, ngettext("{count} student is notified.", "{count} students are notified.", count)
        ),
        buttons=[button(phrases.open_item(assignment_id), "assignments", assignment_id)],
    )


def _later_section_dates(chat: Chat, extensions: Sequence[Extension], shown: datetime) -> list[str]:
    """Returns a line for each date of a section that counts instead of the date `shown`."""
    students_by_date: dict[datetime, dict[str, str]] = {}
    for extension in extensions:
        if extension.effective_due > shown:
            students = students_by_date.setdefault(extension.effective_due, {})
            students[extension.student] = extension.student_name
    lines = []
    for due, students in sorted(students_by_date.items()):
        names, when = all_names(students), chat.calendar.deadline(due)
        lines.append(_("A section's later date counts for {students}: {when}", students=names, when=when))
    return lines
