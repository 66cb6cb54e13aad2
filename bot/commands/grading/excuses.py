"""/excuse: excuses students from an assignment, as "ex" in their cells of the gradebook does."""

import json
from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.exams import assignments_in
from bot.arguments.student_lists import STUDENT_LIST, names_of
from bot.chat import Chat
from bot.client import GradeGrid, NewScores, RuleKind
from bot.client.values import GridCell, ScoreEdit
from bot.commands.assignments.assignments import CHOSEN_ASSIGNMENT, find_changeable
from bot.commands.grading import router
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import bold
from bot.replies import button, card, saved_card
from bot.replies.student_actions import all_names, name_lines, name_or_count
from protos import lms_pb2 as lms
from protos.limits import FILTER_PEOPLE_MAX

_EXCUSED = -2
"""The value of an excused cell."""


class ExcuseArgs(Prepared):
    assignment: str
    students: list[str]


async def _cells(chat: Chat, assignment_id: str, students: Sequence[str]) -> dict[str, GridCell]:
    cells: dict[str, GridCell] = {}
    for first in range(0, len(students), FILTER_PEOPLE_MAX):
        grid = await chat.lms.get_only(
            GradeGrid, assignment_id=assignment_id, people=students[first : first + FILTER_PEOPLE_MAX]
        )
        cells |= {row.student: row.cells[0] for row in grid.rows if row.cells}
    return cells


async def _minimum_note(chat: Chat, assignment_id: str) -> list[str]:
    weights = await chat.lms.grade_weights()
    rules = [rule for rule in weights.rules if rule.kind is RuleKind.MINIMUM] if weights else []
    if weights and any(assignments_in(rule.work, weights) == [assignment_id] for rule in rules):
        return [_("An excuse does not meet its minimum. Give them a resit, or set their final grade.")]
    return []


async def preview_excuse(chat: Chat, values: ExcuseArgs) -> Card:
    """The write names the cells as the card has read them, so it replaces no newer grade."""
    assignment = await find_changeable(chat, values["assignment"])
    names = await names_of(chat, values["students"])
    cells = await _cells(chat, assignment.id, values["students"])
    if without_cell := {student: name for student, name in names.items() if student not in cells}:
        raise BadValue(
            _(
                "The gradebook has no cell of {assignment} for {students}.",
                assignment=assignment.label,
                students=all_names(without_cell),
            )
        )
    graded = {student: names[student] for student in names if cells[student].value >= 0}
    waiting = {
        student: names[student] for student in names if cells[student].states & lms.CELL_STATE_UNGRADED
    }
    minimum = await _minimum_note(chat, assignment.id)
    shown = card(
        _("Excuse {students} from {assignment}?", students=name_or_count(names), assignment=assignment.label),
        *name_lines(names),
        _("It will not count in their total."),
        *minimum,
        *([bold(_("This replaces the points of {students}.", students=all_names(graded)))] if graded else []),
        *(
            [bold(_("Handed in, and not graded yet: {students}", students=all_names(waiting)))]
            if waiting
            else []
        ),
    )
    seen = [(student, cells[student].value, cells[student].attempt) for student in names]
    return Card(
        shown, json.dumps([assignment.maximum, seen]), only_repeats_input=not (graded or waiting or minimum)
    )


@router.command(
    "excuse",
    N_("excuse students from an assignment"),
    "/excuse A1 ada,linus",
    STAFF,
    replace(CHOSEN_ASSIGNMENT, check=find_changeable),
    STUDENT_LIST,
    confirm=Confirmation(preview_excuse),
    submit_label=N_("Excuse"),
    title=N_("Excuse"),
)
async def excuse(chat: Chat, values: ExcuseArgs) -> Reply:
    names, assignment_id = await names_of(chat, values["students"]), values["assignment"]
    maximum, seen = json.loads(values[PREPARED])
    edit = ScoreEdit(assignment_id=assignment_id, value=_EXCUSED, seen_maximum=maximum)
    edits = [
        replace(edit, student=student, seen_value=value, seen_attempt=attempt)
        for student, value, attempt in seen
    ]
    receipt = await chat.lms.post(chat.request_id, NewScores(edits=edits))
    return saved_card(
        receipt,
        _(
            "Excused {students} from {assignment}",
            students=name_or_count(names),
            assignment=phrases.item_label(assignment_id),
        ),
        _("Like a grade, an excuse is a draft until it is released."),
        buttons=[button(_("Release draft grades"), "release", assignment_id)],
    )
