"""Two words that /extend takes instead of a date: one takes an extension back, one excuses late work."""

from datetime import datetime, timedelta
from typing import TypedDict

from bot.arguments import only_choice
from bot.arguments.assignment_rules import due_question
from bot.arguments.people import student_name
from bot.chat import Chat
from bot.client import Assignment, Submission
from bot.commands.assignments.assignments import active_extensions, assignment_choices, find_assignment
from bot.commands.assignments.section_dates import section_called
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _

USUAL, HAND_IN = "usual", "handin"


class ExtendArgs(TypedDict):
    assignment: str
    student: str
    """A section, or usernames with commas."""
    due: datetime | str


def due_arg(calendar: Calendar) -> Arg:
    def parse(word: str) -> datetime | str:
        return word.lower() if word.lower() in {USUAL, HAND_IN} else calendar.parse_any(word)

    return DateArg("due", due_question(calendar), parse, calendar=calendar, label=N_("New due date"))


class GivenSoFar(TypedDict):
    student: str | None
    due: datetime | str | None


async def only_extended(chat: Chat, values: GivenSoFar) -> str | None:
    """The only assignment of the course, or the only one with an extension to take back."""
    if values["due"] != USUAL or not values["student"]:
        return await only_choice(assignment_choices)(chat, values)
    found = [
        assignment.id
        for assignment in await chat.lms.get_all(Assignment, without_counts=True)
        if not assignment.withdrawn and values["student"] in await active_extensions(chat, assignment)
    ]
    return found[0] if len(found) == 1 else None


async def new_due(chat: Chat, values: ExtendArgs) -> datetime:
    """Raises BadValue or BadArgument."""
    due, student = values["due"], values["student"]
    if isinstance(due, datetime):
        return due
    assignment = await find_assignment(chat, values["assignment"])
    if due == USUAL:
        return assignment.everybodys_due
    if "," in student or await section_called(chat, student):
        raise BadArgument("due", _("For several students, give a date after their late hand-ins."))
    times = [
        work.submitted_at
        for work in await chat.lms.get_for(Submission, [student], assignment_id=assignment.id)
    ]
    if not times or max(times) <= assignment.everybodys_due:
        raise await not_late(chat, student, assignment.label)
    return max(times).replace(second=0, microsecond=0) + timedelta(minutes=1)


async def not_late(chat: Chat, student: str, title: str) -> BadValue:
    name = await student_name(chat, student)
    return BadValue(_("{student} has not handed in {assignment} late.", student=name, assignment=title))


def extension_question(assignment: Assignment, students: str, *, takes_back: bool) -> str:
    """Returns the question on the card of an extension. `takes_back`: the user has typed USUAL."""
    subject = {"assignment": assignment.label, "student": students}
    if takes_back:
        return _("Take back the extension of {assignment} for {student}?", **subject)
    return _("Extend {assignment} for {student}?", **subject)
