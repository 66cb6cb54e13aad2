"""What the page of an assignment adds for staff: the next step, and tabs with the work and its results."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, GradedWork, ListSlice, Statistics, Team
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import (
    change_buttons,
    column_button,
    extension_button,
    submissions_button,
)
from bot.commands.assignments.next_step import closing_buttons, grade_button, next_step
from bot.commands.assignments.staff_tasks import regrade_tasks, task_list
from bot.commands.gradebook.assignment_report import key_figures, report
from bot.commands.gradebook.grader_statistics import graders_button
from bot.commands.places.class_work import with_class_work
from bot.commands.places.views import (
    DOCUMENT_TAB,
    Empty,
    PlaceRequest,
    PlaceView,
    ViewOption,
    details,
    in_sections,
)
from bot.commands.routing import menu_button
from bot.core.blocks import Badge, Tone
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.i18n import _
from bot.core.messages import Button, Weight
from bot.replies import button
from bot.replies.grade_lines import hide_button
from bot.replies.publication import state_badge

SUBMISSIONS_TAB, STATISTICS_TAB = "submissions", "statistics"


async def for_staff(chat: Chat, request: PlaceRequest, view: PlaceView, assignment: Assignment) -> PlaceView:
    if assignment.past_term:  # Today's sections say nothing about its students.
        return await _page(chat, request, view, assignment)
    page = await in_sections(chat, request, lambda chat, request: _page(chat, request, view, assignment))
    is_task = any(tab.is_chosen and tab.value == DOCUMENT_TAB for tab in page.tabs)
    return replace(page, sections=()) if is_task else page


async def _page(chat: Chat, request: PlaceRequest, card: PlaceView, assignment: Assignment) -> PlaceView:
    stats = await chat.lms.statistics(assignment.id)
    labels = {SUBMISSIONS_TAB: _("Submissions"), DOCUMENT_TAB: _("Task"), STATISTICS_TAB: _("Statistics")}
    has_class = assignment.submissions or (assignment.has_opened and stats.students)
    tab = request.tab if request.tab in labels else SUBMISSIONS_TAB if has_class else DOCUMENT_TAB
    view = PlaceView(
        card.title,
        parent=card.parent,
        badge=state_badge(assignment.state) or _published(assignment),
        facts=[*card.facts, assignment.rules.group],
        tabs=[ViewOption(value, label, value == tab) for value, label in labels.items()],
    )
    if not request.part:
        view = await _with_actions(chat, replace(view, buttons=card.buttons), assignment, stats)
    if tab == DOCUMENT_TAB:
        return replace(view, details=card.details, groups=card.groups, document=card.document)
    if tab == SUBMISSIONS_TAB:
        return await with_class_work(chat, request, view, assignment, stats)
    if not (stats.students and assignment.has_opened):
        return replace(view, empty=Empty(_("No results yet"), _("They appear when students hand in.")))
    charts = details(*await report(chat, assignment, stats))
    return replace(view, details=details(key_figures(assignment, stats)), report=charts)


def _published(assignment: Assignment) -> Badge:
    return Badge(_("Opens later")) if assignment.opens_later else Badge(_("Published"), Tone.GOOD)


async def _with_actions(chat: Chat, view: PlaceView, assignment: Assignment, stats: Statistics) -> PlaceView:
    """The next step is prominent. Two frequent actions stand beside it, and all else is in the menu."""
    step = await next_step(chat, assignment, stats)
    wanted = change_buttons(assignment)[0], extension_button(assignment), column_button(assignment)
    frequent = [each for each in wanted if each in view.buttons]
    waiting, to_waiting = await sent_earlier.waiting(chat, assignment.id)
    others = [
        *([grade_button(assignment, stats)] if step and stats.ungraded_pieces else []),
        *await closing_buttons(chat, assignment),
        *to_waiting,
        *(each for each in view.buttons if each != submissions_button(assignment)),
        *await _rare_buttons(chat, assignment, stats),
    ]
    buttons: dict[str, Button] = {step.button.data: step.button.primary} if step else {}
    for each in (
        *frequent,
        *(other if other.weight is Weight.DANGEROUS else other.quiet for other in others),
    ):
        buttons.setdefault(each.data, each)
    regrades = [
        task for task in await regrade_tasks(chat, assignment.id) if not step or task.button != step.button
    ]
    return replace(
        view,
        facts=[*view.facts, step.reason if step else ""],
        details=details(*waiting, *([task_list(regrades)] if regrades else [])),
        buttons=[*buttons.values()],
    )


async def _rare_buttons(chat: Chat, assignment: Assignment, stats: Statistics) -> list[Button]:
    has_teams = (
        assignment.team_max > 1
        or (await chat.lms.get_part(Team, ListSlice(0, 1), assignment_id=assignment.id)).total
    )
    can_check = stats.graded and await chat.lms.get_all(GradedWork, assignment_id=assignment.id, limit=1)
    return [
        *([menu_button("teams", assignment.id)] if has_teams else []),
        *([button(_("Check graded work"), "gradenext", assignment.id, "check=yes")] if can_check else []),
        *graders_button(stats),
        *([hide_button(assignment.id)] if assignment.released_grades and chat.roles & MAY_RELEASE else []),
    ]
