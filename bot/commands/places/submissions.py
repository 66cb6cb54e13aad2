"""Handed-in work: all of it, that of an assignment or a student, and what is left to grade."""

from __future__ import annotations

from dataclasses import replace

from bot.arguments.people import student_name
from bot.chat import Chat
from bot.client import GradedWork, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import find_assignment
from bot.commands.assignments.staff_tasks import regrade_tasks, task_list
from bot.commands.assignments.submission_drafts import describe_drafts
from bot.commands.grading.grading import grading_state, waiting_by_assignment
from bot.commands.places import router
from bot.commands.places.views import (
    PlaceFile,
    PlaceRequest,
    PlaceView,
    card_view,
    details,
    has_more,
    in_sections,
    name_term,
)
from bot.commands.questions.personal import comment_button
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import own_with_title, submission_card, submission_list
from bot.content.files.office_pages import convert_ahead
from bot.core.context import PAST_TERM
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.files.converted_files import AHEAD_MAX
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.replies import button


@router.query("submissions", STUDENTS | STAFF, adapt=name_term)
async def submissions(chat: Chat, request: PlaceRequest) -> PlaceView:
    """The item is a submission, an assignment or a student. User names have no capitals."""
    if request.item.startswith("S"):
        work = await chat.lms.get(Submission, request.item)
        card = await submission_card(chat, work, with_content=False)
        files = [PlaceFile(work.id, each.sha256, each.name, each.size) for each in work.files]
        view = replace(card_view(card, menu_button("submissions", work.assignment_id)), files=files)
        if chat.role is not Role.STUDENT or work.recorded or PAST_TERM.get():
            return view
        return replace(view, buttons=[*view.buttons, comment_button(work)])
    if chat.role is not Role.INSTRUCTOR:
        return await _own(chat, request)
    if request.item and not request.item.startswith("A"):
        return await _of_student(chat, request)
    return await in_sections(chat, request, _of_class)


async def _own(chat: Chat, request: PlaceRequest) -> PlaceView:
    view = await _heading(chat, request.item)
    found = await own_with_title(chat, request.words, request.item)
    drafts, draft_buttons = await describe_drafts(chat)
    waiting, waiting_buttons = await sent_earlier.waiting(chat, request.item)
    return replace(
        view,
        details=details(_counted(len(found)), *waiting, *drafts),
        buttons=[*waiting_buttons, *draft_buttons],
        search="" if request.item else _("Search by title"),
        groups=[await submission_list(chat, found, of_assignment=bool(request.item))],
    )


async def _of_student(chat: Chat, request: PlaceRequest) -> PlaceView:
    name = await student_name(chat, request.item)
    part = replace(request.rows(), newest_first=True, by_family_name=False)
    found = await chat.lms.get_part(Submission, part, student=request.item)
    return PlaceView(
        _("Submissions"),
        details(_counted(found.total)),
        parent=button(name, "progress", request.item),
        groups=[await submission_list(chat, found.items, of_assignment=False)],
        has_more=has_more(part, found.total),
    )


async def _of_class(chat: Chat, request: PlaceRequest) -> PlaceView:
    view, of_assignment = await _heading(chat, request.item), bool(request.item)
    part = replace(request.rows(), newest_first=True, one_per_team=True, by_family_name=of_assignment)
    found = await chat.lms.get_part(Submission, part, assignment_id=request.item, words=request.words)
    waiting, buttons = await sent_earlier.waiting(chat, request.item)
    if (
        of_assignment
        and not request.part
        and await chat.lms.get_all(GradedWork, assignment_id=request.item, limit=1)
    ):
        buttons = [button(_("Check graded work"), "gradenext", request.item, "check=yes"), *buttons]
    return replace(
        view,
        details=details(_counted(found.total), *waiting),
        buttons=buttons,
        search=_("Search by name"),
        groups=[await submission_list(chat, found.items, of_assignment=of_assignment)],
        has_more=has_more(part, found.total),
    )


async def _heading(chat: Chat, assignment_id: str) -> PlaceView:
    """The view without its list. Raises BadValue if there is no such assignment."""
    if not assignment_id:
        return PlaceView(_("Submissions"))
    return PlaceView(_("Submissions"), parent=open_button(await find_assignment(chat, assignment_id)))


def _counted(count: int) -> str:
    return ngettext("{count} submission", "{count} submissions", count)


@router.query("pending", STAFF, adapt=name_term)
async def pending(chat: Chat, request: PlaceRequest) -> PlaceView:
    return await in_sections(chat, request, _pending)


async def _pending(chat: Chat, request: PlaceRequest) -> PlaceView:
    part = replace(request.rows(), one_per_team=True, by_family_name=False)
    view = await _heading(chat, request.item)
    found = await chat.lms.get_part(
        Submission, part, assignment_id=request.item, pending=True, words=request.words
    )
    for work in found.items[:AHEAD_MAX]:
        convert_ahead(chat, work)
    view = replace(
        view,
        groups=waiting_by_assignment(chat, found.items, request.words),
        has_more=has_more(part, found.total),
    )
    if request.part:
        return view
    notes, buttons = await grading_state(chat, request.item, found.total)
    if regrades := await regrade_tasks(chat, request.item):
        notes = [task_list(regrades), *notes]
    is_done = not (found.total or request.words)
    count = ngettext("{count} submission to grade", "{count} submissions to grade", found.total)
    return replace(
        view,
        title=_("To grade"),
        details=details(_("Nothing to grade.") if is_done and not regrades else count, *notes),
        buttons=buttons,
        search="" if is_done else _("Search by name"),
    )
