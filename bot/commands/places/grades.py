"""A student's grades, and the gradebook."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.commands.gradebook.course_total import standing, total_details
from bot.commands.gradebook.gradebook import export_buttons
from bot.commands.gradebook.open_work import not_counted, open_work
from bot.commands.grading.grades import counting_grades, grade_card, grade_row, require_grade
from bot.commands.places import router
from bot.commands.places.views import (
    PlaceRequest,
    PlaceView,
    card_view,
    details,
    has_more,
    in_sections,
    name_term,
)
from bot.commands.routing import menu_button
from bot.content.tables.gradebook import grades_table, read_scores, students_at_once
from bot.core.blocks import Listing, Table
from bot.core.command import STAFF, STUDENTS
from bot.core.i18n import _
from bot.core.richtext import bold
from bot.replies import PAGE_ITEMS, button
from protos.shared.name_search import fit


@router.query("grades", STUDENTS, adapt=name_term)
async def grades(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = counting_grades(await chat.lms.grades())
    if request.item:
        grade = await require_grade(chat, found, request.item)
        view = card_view(await grade_card(chat, grade), button(_("Grades"), "grades"))
        return replace(view, notes_look=True)
    own = next(iter(await chat.lms.progress()), None)
    if not (found or (own and own.total and own.total.final_grade)):
        return PlaceView(_("Grades"), details(_("You have no grades yet.")), [menu_button("submissions")])
    latest = sorted(found.values(), key=lambda each: each.graded_at, reverse=True)
    shown = (each for each in latest if not request.words or fit(request.words, each.assignment_title))
    return PlaceView(
        _("Grades"),
        details(*([bold(standing(own)), *total_details(own.total)] if own else [])),
        [menu_button("submissions"), menu_button("progress")],
        search=_("Search by title") if request.words or len(found) > PAGE_ITEMS else "",
        groups=[Listing([grade_row(chat, each) for each in shown])],
        notes_look=True,
    )


@router.query("gradebook", STAFF, adapt=name_term)
async def gradebook(chat: Chat, request: PlaceRequest) -> PlaceView:
    return await in_sections(chat, request, _gradebook)


async def _gradebook(chat: Chat, request: PlaceRequest) -> PlaceView:
    assignments = await chat.lms.assignments(counts=not request.part)
    part = request.rows(students_at_once(assignments))
    students = await chat.lms.progress_part(part, request.words)
    book = await read_scores(chat, assignments, students.items)
    head, *rows = grades_table(book, students.items)
    view = PlaceView(_("Gradebook"), table=Table(head, rows), has_more=has_more(part, students.total))
    if request.part:
        return view
    if not (students.total or request.words):
        return PlaceView(view.title, details(_("There are no students yet.")))
    notes, buttons = await open_work(chat)
    if any(each.drafts for each in book.assignments):
        notes.append(_("* marks drafts, which students do not see yet."))
    notes += not_counted(await chat.lms.grade_weights())
    return replace(
        view, details=details(*notes), buttons=[*export_buttons(chat), *buttons], search=_("Search by name")
    )
