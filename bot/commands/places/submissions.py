"""Handed-in work: one submission, all of them, those of a student, and what is left to grade."""

from dataclasses import replace

from bot.arguments.people import student_name
from bot.chat import Chat
from bot.client import Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import find_assignment
from bot.commands.assignments.staff_tasks import regrade_tasks, task_list
from bot.commands.assignments.submission_drafts import describe_drafts
from bot.commands.grading.grading import grading_state, waiting_by_assignment
from bot.commands.places import router
from bot.commands.places.assignment_page import assignment_page
from bot.commands.places.class_work import with_handed_in
from bot.commands.places.staff_assignment import SUBMISSIONS_TAB
from bot.commands.places.views import (
    Empty,
    PlaceFile,
    PlaceRequest,
    PlaceView,
    details,
    has_more,
    in_sections,
    item_view,
    name_term,
)
from bot.commands.questions.personal import comment_button
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import (
    grade_of,
    not_counting,
    own_waiting,
    own_with_title,
    submission_content,
    submission_list,
)
from bot.content.files.office_pages import convert_ahead
from bot.core import phrases
from bot.core.blocks import SEPARATOR, Badge, Cell, Column, Listing, Tone
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.files.converted_files import AHEAD_MAX
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.core.richtext import plain
from bot.replies import button


@router.query("submissions", STUDENTS | STAFF, adapt=name_term)
async def submissions(chat: Chat, request: PlaceRequest) -> PlaceView:
    """The item is a submission, an assignment or a student. User names have no capitals."""
    if request.item.startswith("S"):
        work = await chat.lms.get(Submission, request.item)
        content = await submission_content(chat, work, with_work=False)
        files = [PlaceFile(work.id, each.sha256, each.name, each.size) for each in work.files]
        back = button(phrases.item_label(work.assignment_id), "assignments", work.assignment_id)
        view = replace(item_view(content, back), files=files, badge=await _state(chat, work))
        if chat.role is not Role.STUDENT or work.recorded or chat.options.past_term:
            return view
        return replace(view, buttons=[*view.buttons, comment_button(work)])
    if chat.role is not Role.INSTRUCTOR:
        return await _own(chat, request)
    if request.item.startswith("A"):
        return await assignment_page(chat, replace(request, tab=request.tab or SUBMISSIONS_TAB))
    return await (_of_student(chat, request) if request.item else in_sections(chat, request, _of_class))


async def _state(chat: Chat, work: Submission) -> Badge | None:
    if work.set_aside or (work.held and (work.sent_declined or work.sent_at is None)):
        return Badge(_("Does not count"))
    if work.held:
        return Badge(_("Does not count yet"), Tone.WARNING)
    if grade := await grade_of(chat, work.id):
        return Badge(_("Graded"), Tone.GOOD) if grade.released else Badge(_("Draft grade"), Tone.DRAFT)
    return None if work.recorded else Badge(_("Handed in"), Tone.NEW)


async def _own(chat: Chat, request: PlaceRequest) -> PlaceView:
    view = await _heading(chat, request.item)
    found = await own_with_title(chat, request.words, request.item)
    drafts, draft_buttons = await describe_drafts(chat)
    waiting = [] if request.words else await own_waiting(chat, request.item)
    aside = [] if request.words else await not_counting(chat, request.item)
    return replace(
        view,
        facts=[_counted(len(found))] if found else [],
        details=details(*drafts),
        empty=None
        if found or aside or waiting or request.words
        else Empty(_("No submissions yet"), "", menu_button("assignments")),
        buttons=draft_buttons,
        search="" if request.item else _("Search by title"),
        groups=[*waiting, await submission_list(chat, found, of_assignment=bool(request.item)), *aside],
    )


async def _of_student(chat: Chat, request: PlaceRequest) -> PlaceView:
    name = await student_name(chat, request.item)
    part = replace(request.rows(), newest_first=True, by_family_name=False)
    found = await chat.lms.get_part(Submission, part, student=request.item)
    aside = [] if request.part else await not_counting(chat, "", request.item)
    return PlaceView(
        _("Submissions"),
        facts=[_counted(found.total)],
        parent=button(name, "progress", request.item).about(request.item),
        groups=[await submission_list(chat, found.items, of_assignment=False), *aside],
        has_more=has_more(part, found.total),
    )


async def _of_class(chat: Chat, request: PlaceRequest) -> PlaceView:
    waiting, buttons = await sent_earlier.waiting(chat, "")
    view = PlaceView(_("Submissions"), details(*waiting), buttons, menu_button("assignments"))
    return await with_handed_in(chat, request, view)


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
        groups=[*map(_as_table, waiting_by_assignment(chat, found.items, request.words))],
        has_more=has_more(part, found.total),
    )
    if request.part:
        return view
    state = await grading_state(chat, request.item, found.total)
    notes = state.notes
    if regrades := await regrade_tasks(chat, request.item):
        notes = [task_list(regrades), *notes]
    is_done = not (found.total or request.words)
    count = ngettext("{count} submission to grade", "{count} submissions to grade", found.total)
    return replace(
        view,
        title=_("To grade"),
        facts=[count] if found.total else [],
        details=details(*notes),
        empty=Empty(_("Nothing to grade"), _("New submissions will appear here."))
        if is_done and not regrades
        else None,
        buttons=state.buttons,
        search="" if is_done else _("Search by name"),
    )


def _as_table(waiting: Listing) -> Listing:
    rows = [
        replace(
            row,
            body=plain(SEPARATOR.join(row.details)) if row.details else None,
            cells=[Cell(when=row.when, badge=row.badge)],
            picture="avatar",
        )
        for row in waiting.rows
    ]
    return replace(waiting, rows=rows, columns=[Column(_("Student")), Column(_("Handed in"))])
