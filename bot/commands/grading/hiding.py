"""/hidegrades: takes released grades back from the students. /release releases them anew."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import SECTION, by_section
from bot.arguments.student_lists import STUDENT_LIST, names_of
from bot.arguments.timely_work import on_grades
from bot.chat import Chat
from bot.client import Assignment, HiddenGrades, NewGradeHiding, Submission
from bot.commands.assignments.assignments import find_assignment
from bot.commands.grading import router
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from bot.replies.student_actions import all_names


class HideArgs(TypedDict):
    item: str
    students: list[str] | None
    section: str | None


async def _request(chat: Chat, values: HideArgs) -> tuple[Assignment, NewGradeHiding]:
    item, students = values["item"], values["students"] or []
    if item.startswith("S"):
        work = await chat.lms.get(Submission, item)
        item, students = work.assignment_id, students or [work.student]
    assignment = await find_assignment(chat, item)
    sections = () if students else chat.options.sections
    return assignment, NewGradeHiding(assignment_id=assignment.id, students=students, sections=sections)


async def _named(chat: Chat, request: NewGradeHiding) -> list[str]:
    names = await names_of(chat, [*request.students]) if request.students else {}
    return [_("Students: {students}", students=all_names(names))] if names else []


def _nothing_released(assignment: Assignment, request: NewGradeHiding) -> str:
    if request.students or request.sections:
        return _(
            "They have no released grade for {assignment}; nothing was hidden.", assignment=assignment.label
        )
    return _("{assignment} has no released grades; nothing was hidden.", assignment=assignment.label)


def _seen(hidden: HiddenGrades) -> str:
    """The nodes learn only later what a chat has shown, so their count can be too low."""
    if not hidden.seen:
        return _("Students may already have seen their grade.")
    return ngettext(
        "At least {count} student has already seen their grade.",
        "At least {count} students have already seen their grade.",
        hidden.seen,
    )


@by_section("hidegrades", unless=("students",))
async def preview_hiding(chat: Chat, values: HideArgs) -> Reply:
    assignment, request = await _request(chat, values)
    hidden = (await chat.lms.previewing.post(chat.request_id, request)).item
    if not hidden.students:
        raise BadValue(_nothing_released(assignment, request))
    return card(
        ngettext(
            "Hide {count} grade of {assignment}?",
            "Hide {count} grades of {assignment}?",
            hidden.students,
            assignment=assignment.label,
        ),
        *await _named(chat, request),
        _(
            "They become drafts again, and no longer count in the students' totals. Unsent "
            "notifications are cancelled."
        ),
        _seen(hidden),
    )


async def _assignment_choices(chat: Chat, values: object) -> list[Choice]:
    released = [each for each in await chat.lms.get_all(Assignment) if each.released_grades]
    if not released:
        raise BadValue(_("There are no released grades to hide."))
    return [Choice(each.id, each.label, each.due) for each in released]


@router.command(
    "hidegrades",
    N_("hide released grades from the students again"),
    "/hidegrades A1",
    MAY_RELEASE,
    Arg(
        "item",
        N_("Which assignment or submission?"),
        parse=arguments.item_id("A", "S"),
        choices=_assignment_choices,
    ),
    replace(STUDENT_LIST, required=False),
    SECTION,
    confirm=Confirmation(preview_hiding, label=N_("Hide")),
    lists=("pending",),
    title=N_("Hide grades"),
    sentence_fit=on_grades,
)
@by_section("hidegrades", unless=("students",))
async def hide_grades(chat: Chat, values: HideArgs) -> Reply:
    assignment, request = await _request(chat, values)
    named = await _named(chat, request)
    receipt = await chat.lms.post(chat.request_id, request)
    if not receipt.item.students:
        return card(_nothing_released(assignment, request))
    return saved_card(
        receipt,
        ngettext(
            "Hid {count} grade of {assignment}",
            "Hid {count} grades of {assignment}",
            receipt.item.students,
            assignment=assignment.label,
        ),
        *named,
        _seen(receipt.item),
        buttons=[button(_("Release draft grades"), "release", assignment.id), menu_button("pending")],
    )
