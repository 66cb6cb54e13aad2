"""A student's grades."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Grade
from bot.commands.gradebook.total_questions import explain_total
from bot.commands.grading.grades import counting_grades, grade_content, require_grade
from bot.commands.grading.own_grades import own_grades, with_title
from bot.commands.places import router
from bot.commands.places.views import (
    Empty,
    PlaceRequest,
    PlaceView,
    details,
    name_term,
    place_files,
)
from bot.commands.routing import menu_button
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import _
from bot.core.richtext import Content, bold
from bot.replies import PAGE_ITEMS, button
from bot.replies.figures import KeyFigures

CALCULATION = "total"
"""The item in the address of the calculation."""


@router.query("grades", STUDENTS, adapt=name_term)
async def grades(chat: Chat, request: PlaceRequest) -> PlaceView:
    if not request.item:
        return await _all_grades(chat, request.words)
    back = button(_("Grades"), "grades")
    if request.item == CALCULATION:
        _progress, answer = await explain_total(chat, "", await chat.lms.grade_weights())
        shown = details(bold(answer.headline), *answer.details)
        return PlaceView(_("How your total is calculated"), shown, parent=back)
    grade = await require_grade(chat, counting_grades(await chat.lms.get_all(Grade)), request.item)
    content = await grade_content(chat, grade)
    as_pdf = [pdf.quiet for pdf in content.commented_pdf]  # The panel with the work offers it too.
    buttons = [*content.links, *as_pdf, *content.actions]
    if not (grade.recorded or content.has_paper):
        buttons.append(button(_("Your work"), "submissions", grade.id))
    return PlaceView(
        content.title,
        details(*content.details),
        buttons,
        back,
        files=place_files(content.files),
        document=content.document,
        notes_look=True,
    )


async def _all_grades(chat: Chat, words: str) -> PlaceView:
    own = await own_grades(chat)
    total = own.progress.total
    has_meetings = any(lecture.counts for lecture in await chat.lms.lectures())
    graded = own.graded(chat, with_title(own.grades, words))
    groups = [replace(graded, rows=[replace(row, when=None) for row in graded.rows])]
    groups += [] if words else own.without_grade(own.coming)
    no_grades = Empty(_("No grades yet"), _("They appear here when your instructor releases them."))
    first: list[Content] = [own.headline] if any(group.rows for group in groups) else []
    if own.total:
        first = [KeyFigures([own.total], own.calculation)]
    return PlaceView(
        _("Grades"),
        details(*first, *own.notes),
        own.calculation,
        empty=None if any(group.rows for group in groups) else no_grades,
        search=_("Search by title") if words or len(own.grades) > PAGE_ITEMS else "",
        groups=groups,
        related=[
            *([menu_button("submissions")] if any(group.rows for group in groups) else []),
            *([menu_button("progress")] if own.grades or own.total else []),
            *([menu_button("attendance")] if has_meetings else []),
        ],
        notes_look=bool(own.grades),
        tries_scores=bool(total and not total.final_grade),
    )
