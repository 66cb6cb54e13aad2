"""What the page of an assignment adds for staff: the next step, and how it went."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, ListSlice, Team
from bot.commands.assignments.next_step import next_step
from bot.commands.assignments.staff_tasks import regrade_tasks, task_list
from bot.commands.gradebook.assignment_report import key_figures, report
from bot.commands.gradebook.grader_statistics import graders_button
from bot.commands.places.views import PlaceRequest, PlaceView, details, in_sections
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.richtext import Content
from bot.replies.grade_lines import hide_button


async def for_staff(chat: Chat, request: PlaceRequest, view: PlaceView, assignment: Assignment) -> PlaceView:
    if assignment.past_term:  # Today's sections say nothing about its students.
        return await _with_report(chat, view, assignment)
    return await in_sections(chat, request, lambda chat, _request: _with_report(chat, view, assignment))


async def _with_report(chat: Chat, view: PlaceView, assignment: Assignment) -> PlaceView:
    stats = await chat.lms.statistics(assignment.id)
    has_teams = (
        assignment.team_max > 1
        or (await chat.lms.get_part(Team, ListSlice(0, 1), assignment_id=assignment.id)).total
    )
    teams = [menu_button("teams", assignment.id)] if has_teams else []
    hide = [hide_button(assignment.id)] if assignment.released_grades and chat.roles & MAY_RELEASE else []
    buttons = [other.quiet for other in (*view.buttons, *teams, *graders_button(stats), *hide)]
    first: list[Content] = []
    if step := await next_step(chat, assignment, stats):
        first.append(Listing([Row(step.reason, actions=[step.button.primary])]))
        buttons = [step.button.primary, *(other for other in buttons if other.data != step.button.data)]
    regrades = await regrade_tasks(chat, assignment.id)
    if regrades and not (step and step.button == regrades[0].button):
        first.append(task_list(regrades))
    if stats.students and assignment.has_opened:
        first.append(key_figures(assignment, stats))
    return replace(
        view,
        details=details(*first, view.details.content),
        buttons=buttons,
        report=details(*await report(chat, assignment, stats)),
    )
