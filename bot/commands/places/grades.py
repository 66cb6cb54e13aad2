"""A student's grades."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.client import Grade, Progress
from bot.commands.gradebook.course_total import missing_work, standing, total_details
from bot.commands.grading.grades import counting_grades, grade_card, grade_row, require_grade
from bot.commands.places import router
from bot.commands.places.views import (
    PlaceRequest,
    PlaceView,
    card_view,
    details,
    name_term,
)
from bot.commands.routing import menu_button
from bot.core.blocks import Listing
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import _
from bot.core.richtext import bold
from bot.replies import PAGE_ITEMS, button
from protos.shared.name_search import fit


@router.query("grades", STUDENTS, adapt=name_term)
async def grades(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = counting_grades(await chat.lms.get_all(Grade))
    if request.item:
        grade = await require_grade(chat, found, request.item)
        view = card_view(await grade_card(chat, grade), button(_("Grades"), "grades"))
        to_work = button(_("Your work"), "submissions", grade.id)
        if not grade.recorded and all(other.data != to_work.data for other in view.buttons):
            view = replace(view, buttons=[to_work, *view.buttons])
        return replace(view, notes_look=True)
    own = next(iter(await chat.lms.get_all(Progress)), None)
    missing = missing_work(own) if own else []
    tries_scores = bool(own and own.total and not own.total.final_grade)
    has_meetings = any(lecture.counts for lecture in await chat.lms.lectures())
    record = [menu_button("attendance")] if has_meetings else []
    if not (found or (own and own.total and own.total.final_grade)):
        return PlaceView(
            _("Grades"),
            details(_("You have no grades yet."), *missing, *(total_details(own) if own else [])),
            [menu_button("submissions"), *record],
            tries_scores=tries_scores,
        )
    latest = sorted(found.values(), key=lambda each: each.graded_at, reverse=True)
    shown = (each for each in latest if not request.words or fit(request.words, each.assignment_title))
    return PlaceView(
        _("Grades"),
        details(*([bold(standing(own)), *missing, *total_details(own)] if own else [])),
        [menu_button("submissions"), menu_button("progress"), *record],
        search=_("Search by title") if request.words or len(found) > PAGE_ITEMS else "",
        groups=[Listing([grade_row(chat, each) for each in shown])],
        notes_look=True,
        tries_scores=tries_scores,
    )
