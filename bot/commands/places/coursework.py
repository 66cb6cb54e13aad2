"""The assignments and the materials."""

from __future__ import annotations

from dataclasses import replace

from bot.arguments import spelling
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Material, SearchHit
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, own_work, urgent_badge
from bot.commands.assignments.assignments import assignment_card, by_urgency, find_assignment
from bot.commands.assignments.resits import resit_button
from bot.commands.materials.materials import material_facts
from bot.commands.materials.outline import read_outline
from bot.commands.materials.overview import material_groups
from bot.commands.materials.search import hit_rows
from bot.commands.places import router
from bot.commands.places.offline import can_be_kept
from bot.commands.places.staff_assignment import for_staff
from bot.commands.places.student_assignment import for_student
from bot.commands.places.views import PlaceRequest, PlaceView, card_view, details, has_more, name_term
from bot.commands.questions.thread_lists import threads_about
from bot.commands.routing import menu_button
from bot.core.blocks import Badge, Listing, Row
from bot.core.context import PAST_TERM
from bot.core.declarations.roles import MAY_ASSIGN, MAY_PUBLISH, SIGNED_IN
from bot.core.i18n import _
from bot.core.messages import Role
from bot.core.richtext import lines
from bot.replies import button
from protos.shared.name_search import fit

PART_HITS = 16


@router.query("assignments", SIGNED_IN, adapt=name_term)
async def assignments(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        assignment = await find_assignment(chat, request.item)
        card = await assignment_card(chat, assignment, None, with_content=False)
        view = await _with_threads(chat, card_view(card, menu_button("assignments")), assignment.id)
        copy = [button(_("Make a copy"), "copyassignment", assignment.id)] if chat.roles & MAY_ASSIGN else []
        view = replace(
            view,
            badge=urgent_badge(chat, assignment),
            buttons=[*view.buttons, *copy, *await resit_button(chat, assignment)],
            notes_look=chat.role is Role.STUDENT,
        )
        if chat.role is Role.STUDENT:
            return await for_student(chat, view, assignment)
        return await for_staff(chat, request, view, assignment) if chat.role is Role.INSTRUCTOR else view
    found, own = await chat.lms.get_all(Assignment), await own_work(chat)
    rows: dict[str, list[Row]] = {
        _("To do"): [],
        _("Current assignments"): [],
        _("Opens later"): [],
        _("Unpublished"): [],
    }
    for each in sorted(found, key=lambda each: (bool(each.withdrawn), by_urgency(each))):
        if not request.words or fit(request.words, each.title):
            row, heading = assignment_row(chat, each, own), _heading(chat, each, own)
            badge = None if row.badge == Badge(heading) else row.badge
            row = replace(row, badge=urgent_badge(chat, each) or badge)
            rows.setdefault(heading, []).append(row)
    new = ("newassignment", "newquiz") if chat.role is Role.INSTRUCTOR else ()
    return PlaceView(
        _("Assignments"),
        details(*([] if found else [_("There are no assignments yet.")])),
        [*map(menu_button, new), button(_("Due dates as a file"), "assignments", "calendar=yes")],
        search=_("Search by title") if found else "",
        groups=[Listing(each, heading) for heading, each in rows.items() if each],
        subscribes=True,
    )


async def _with_threads(chat: Chat, view: PlaceView, subject_id: str) -> PlaceView:
    groups, buttons = await threads_about(chat, subject_id)
    return replace(view, groups=groups, buttons=[*view.buttons, *buttons])


def _heading(chat: Chat, assignment: Assignment, own: OwnWork) -> str:
    if assignment.withdrawn:
        return _("Withdrawn")
    if own.is_done(assignment) and not (assignment.begun or assignment.reviews_left):
        return _("Done")
    if chat.role is Role.STUDENT and (assignment.can_hand_in or assignment.reviews_left):
        return _("To do")
    if not assignment.is_published:
        return _("Unpublished")
    if assignment.opens_later:
        return _("Opens later")
    return _("Earlier assignments") if assignment.past_due else _("Current assignments")


@router.query("materials", SIGNED_IN, adapt=name_term)
async def materials(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        material = await chat.lms.get(Material, request.item)
        card = await material_facts(chat, material)
        view = await _with_threads(chat, card_view(card, menu_button("materials")), request.item)
        return replace(view, can_be_kept=can_be_kept(material), notes_look=chat.role is Role.STUDENT)
    adding = [menu_button("upload"), button(_("Sync a folder"), "sync")]
    view = PlaceView(
        _("Materials"),
        buttons=adding if chat.role is Role.INSTRUCTOR else [],
        search=_("Search the course"),
        notes_look=chat.role is Role.STUDENT,
    )
    if request.words:
        return await _with_hits(chat, view, request)
    found = await chat.lms.get_all(Material)
    if not found:
        view = replace(view, details=details(_("There are no materials yet.")))
    view = replace(view, groups=await material_groups(chat, found, await chat.lms.get_all(Assignment)))
    if PAST_TERM.get() or not chat.roles & MAY_PUBLISH:
        return view
    hint = _("Add files, assignments and quizzes to a week. Students see them only when you publish it.")
    return replace(view, details=details(hint), outline=await read_outline(chat))


async def _with_hits(chat: Chat, view: PlaceView, request: PlaceRequest) -> PlaceView:
    part, heading = ListSlice(request.part * PART_HITS, PART_HITS), ""
    found = await chat.lms.get_part(SearchHit, part, words=request.words)
    if not found.total and (corrected := await spelling.corrected(chat.lms, request.words)).words:
        found, heading = (
            await chat.lms.get_part(SearchHit, part, words=corrected.text),
            lines(*spelling.read_as(corrected)).plain,
        )
    rows = hit_rows(chat, found.items, in_page=True)
    return replace(view, groups=[Listing(rows, heading)], has_more=has_more(part, found.total))
