"""/outstanding and /missing: who has handed in nothing, and 0 points for them."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot.arguments.all_assignments import ALL, all_choice, or_all
from bot.arguments.assignment_rules import refusal
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades, on_open_work
from bot.chat import Chat
from bot.client import CellState, ImportedGrade, Selection, StudentList, StudentRow, User
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import (
    CHOSEN_ASSIGNMENT,
    assignment_choices,
    find_assignment,
    find_changeable,
)
from bot.commands.gradebook.grade_requests import import_zeros
from bot.commands.grading import router
from bot.commands.grading.all_assignments import ARE_DRAFTS, give_zeros, joined_later_note, preview_zeros
from bot.commands.grading.grading import release_buttons
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, facts
from bot.core.declarations.args import Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, saved_card, searched
from bot.replies.people_lists import first_rows, nobody_matches, users_in_order
from bot.replies.student_exports import list_buttons
from documents.language.name_order import by_family_name, name_list

STUDENTS_SHOWN = 50
STUDENTS_ON_PAGE = 20


class OutstandingArgs(TypedDict):
    assignment: str
    section: str | None
    page: int | None
    search: str | None


@router.command(
    "outstanding",
    N_("list who has not handed in an assignment"),
    "/outstanding A1",
    STAFF,
    CHOSEN_ASSIGNMENT,
    SECTION,
    PAGE,
    NAME_SEARCH,
    title=N_("Not handed in"),
    sentence_fit=on_open_work,
)
@by_section("outstanding")
async def list_outstanding(chat: Chat, values: OutstandingArgs) -> Reply:
    assignment = await find_assignment(chat, values["assignment"])
    if assignment.rules.on_paper:
        return card(refusal(assignment, chat.calendar), buttons=[button(_("Gradebook"), "gradebook")])
    label = assignment.label
    words = values["search"] or ""
    selection = Selection(assignment_id=assignment.id, states=(CellState.OUTSTANDING,), words=words)
    missing = (await chat.lms.get_only(StudentList, selection=selection)).rows
    submissions = menu_button("submissions", assignment.id)
    if not missing and not words:
        return card(_("Everybody has handed in {assignment}.", assignment=label), buttons=[submissions])
    is_required = not (assignment.withdrawn or assignment.extra_credit)
    is_over = is_required and assignment.past_due
    shown = paginate(
        missing, values["page"], "outstanding", assignment.id, *searched(words), size=STUDENTS_ON_PAGE
    )
    headline = ngettext(
        "{count} student has not handed in {assignment}",
        "{count} students have not handed in {assignment}",
        len(missing),
        assignment=label,
    )
    is_current = not (assignment.withdrawn or assignment.past_term)
    usernames = [student.username for student in missing]
    actions = list_buttons(chat, usernames, selection) if is_current else []
    return shown.card(
        headline if missing else nobody_matches(words),
        facts((_("Due"), chat.calendar.due(assignment.everybodys_due))),
        *shown.name_search(words, assignment.id),
        Listing([*map(_outstanding_row, shown.items)]),
        buttons=[
            *actions[:1],
            submissions,
            *([button(_("Missing work"), "missing", assignment.id)] if is_over else []),
            *actions[1:],
        ],
    )


def _outstanding_row(student: StudentRow) -> Row:
    has_more_time = student.work is not None and student.work.has_more_time
    return Row(student.name, badge=Badge(_("Extended, still has time")) if has_more_time else None)


class MissingArgs(Prepared):
    assignment: str
    section: str | None


@by_section("missing")
async def preview_missing(chat: Chat, values: MissingArgs) -> Card:
    if values["assignment"] == ALL:
        return await preview_zeros(chat)
    assignment = await find_changeable(chat, values["assignment"])
    title = assignment.label
    if not assignment.past_due:
        when = chat.calendar.deadline(assignment.everybodys_due)
        raise BadValue(_("{assignment} is not due until {when}.", assignment=title, when=when))
    missing = await chat.lms.get_all(User, enabled_role="student", without_work=assignment.id)
    waiting = await sent_earlier.waiting_students(chat, assignment.id)
    students = [
        each for each in missing if not (each.has_more_time or each.has_begun or each.username in waiting)
    ]
    left_out = _left_out(
        [each.name for each in missing if each.username in waiting],
        [each.name for each in missing if each.has_begun and not each.has_more_time],
    )
    left_out += await joined_later_note(chat, assignment.id)
    if left_out and not students:
        raise BadValue("\n".join(left_out))
    if not students:
        raise BadValue(
            _(
                "No work is missing for {assignment}.",
                assignment=title,
            )
        )
    shown = [Row(each.name) for each in users_in_order(students)]
    on_paper = _("It was on paper. Enter the grades of all who took part first.")
    reply = card(
        ngettext(
            "Give {count} student 0 points for {assignment}?",
            "Give {count} students 0 points for {assignment}?",
            len(students),
            assignment=title,
        ),
        *([on_paper] if assignment.rules.on_paper else []),
        *first_rows(
            shown,
            STUDENTS_SHOWN,
            _("Without a grade") if assignment.rules.on_paper else _("No submission"),
        ),
        *left_out,
        *_still_with_time(missing),
        *(
            [_("It is extra credit, so it never counts as missing. Nobody needs 0 points for it.")]
            if assignment.extra_credit
            else []
        ),
        _("The zero is removed if the student hands in or gets an extension."),
        ARE_DRAFTS,
    )
    return Card(reply, ",".join(each.username for each in students))


async def _choices(chat: Chat, values: object) -> list[Choice]:
    return [
        *await assignment_choices(chat, values),
        *all_choice(len(await chat.lms.assignments_lacking_zeros())),
    ]


@router.command(
    "missing",
    N_("give 0 points to everybody who has handed in nothing"),
    "/missing A1",
    STAFF,
    replace(CHOSEN_ASSIGNMENT, parse=or_all(CHOSEN_ASSIGNMENT.parse), choices=_choices),
    SECTION,
    confirm=Confirmation(preview_missing, label=N_("Give 0 points")),
    title=N_("Missing work"),
    sentence_fit=on_grades,
)
@by_section("missing")
async def grade_missing_work(chat: Chat, values: MissingArgs) -> Reply:
    assignment_id = values["assignment"]
    if assignment_id == ALL:
        return await give_zeros(chat, values[PREPARED])
    zeros = [
        ImportedGrade(assignment_id, student, version=0, earned=0, recorded=True)
        for student in values[PREPARED].split(",")
    ]
    receipt = await import_zeros(chat, zeros)
    return saved_card(
        receipt,
        ngettext(
            "Gave {count} student 0 points for {assignment}",
            "Gave {count} students 0 points for {assignment}",
            len(zeros),
            assignment=phrases.item_label(assignment_id),
        ),
        ARE_DRAFTS,
        buttons=[*await release_buttons(chat, [assignment_id]), menu_button("pending")],
    )


def _left_out(waiting: Sequence[str], begun: Sequence[str]) -> list[str]:
    def listed(names: Sequence[str]) -> str:
        return phrases.excerpt(name_list(sorted(names, key=by_family_name)), 1_000)

    sent = _(
        "Left out, because their work waits for a decision: {students}. See “To accept” in /pending.",
        students=listed(waiting),
    )
    unfinished = _(
        "Left out, because they may have begun the quiz: {students}. An answer may be missing, or be "
        "in the /inbox. Ask them before you give points.",
        students=listed(begun),
    )
    return [line for line, students in ((sent, waiting), (unfinished, begun)) if students]


def _still_with_time(missing: Sequence[User]) -> list[str]:
    students = [each.name for each in users_in_order(missing) if each.has_more_time]
    line = _(
        "Not due yet, because of an extension: {students}", students=name_list(students[:STUDENTS_SHOWN])
    )
    return [line, *phrases.and_more(len(students) - STUDENTS_SHOWN)] if students else []
