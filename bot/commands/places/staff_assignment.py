"""What the page of an assignment adds for staff: the next step, and tabs with the work and its results."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import chain

from bot.chat import Chat
from bot.client import Assignment, GradedWork, ListSlice, Statistics, Team
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import AssignmentContent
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
from bot.core.blocks import Badge, Tone, row_buttons
from bot.core.declarations.roles import MAY_ASSIGN, MAY_RELEASE
from bot.core.i18n import _
from bot.core.messages import Button, Weight
from bot.core.richtext import Content
from bot.replies import button
from bot.replies.grade_lines import hide_button
from bot.replies.publication import state_badge

SUBMISSIONS_TAB, STATISTICS_TAB = "submissions", "statistics"


async def for_staff(
    chat: Chat, request: PlaceRequest, common: PlaceView, content: AssignmentContent, assignment: Assignment
) -> PlaceView:
    """Makes the staff's page. `common` is what all roles get, and its body becomes the tab with the task."""

    async def read(chat: Chat, request: PlaceRequest) -> PlaceView:
        return await _page(chat, request, common, content, assignment)

    if assignment.past_term:  # Today's sections say nothing about its students.
        return await read(chat, request)
    page = await in_sections(chat, request, read)
    is_task = any(tab.is_chosen and tab.value == DOCUMENT_TAB for tab in page.tabs)
    return replace(page, sections=()) if is_task else page


async def _page(
    chat: Chat, request: PlaceRequest, common: PlaceView, content: AssignmentContent, assignment: Assignment
) -> PlaceView:
    stats = await chat.lms.statistics(assignment.id)
    labels = {SUBMISSIONS_TAB: _("Submissions"), DOCUMENT_TAB: _("Task"), STATISTICS_TAB: _("Statistics")}
    has_class = assignment.submissions or (assignment.has_opened and stats.students)
    tab = request.tab if request.tab in labels else SUBMISSIONS_TAB if has_class else DOCUMENT_TAB
    view = PlaceView(
        common.title,
        parent=common.parent,
        badge=state_badge(assignment.state) or _published(assignment),
        facts=[*common.facts, assignment.rules.group],
        tabs=[ViewOption(value, label, value == tab) for value, label in labels.items()],
    )
    if not request.part:
        # What the lists of the task offer is in the menu of the other tabs.
        offers = [*chain.from_iterable(row_buttons(content.details)), *common.buttons]
        view = await _with_actions(chat, view, content.frequent_actions, offers, assignment, stats)
    if tab == DOCUMENT_TAB:
        return replace(view, details=common.details, groups=common.groups, document=common.document)
    if tab == SUBMISSIONS_TAB:
        return await with_class_work(chat, request, view, assignment, stats)
    if not (stats.students and assignment.has_opened):
        return replace(view, empty=Empty(_("No results yet"), _("They appear when students hand in.")))
    charts = details(*await report(chat, assignment, stats))
    return replace(view, details=details(key_figures(assignment, stats)), report=charts)


def _published(assignment: Assignment) -> Badge:
    return Badge(_("Opens later")) if assignment.opens_later else Badge(_("Published"), Tone.GOOD)


async def _with_actions(
    chat: Chat,
    view: PlaceView,
    frequent: Sequence[Button],
    offers: Sequence[Button],
    assignment: Assignment,
    stats: Statistics,
) -> PlaceView:
    """Adds the buttons. The next step is prominent, the `frequent` ones stand beside it, and all else is in
    the menu."""
    step = await next_step(chat, assignment, stats)
    waiting, to_waiting = await sent_earlier.waiting(chat, assignment.id)
    menu = []
    if step and stats.ungraded_pieces:
        menu.append(grade_button(assignment, stats))
    menu += await closing_buttons(chat, assignment)
    menu += to_waiting
    menu += offers
    menu += await _rare_buttons(chat, assignment, stats)

    buttons = [step.button.primary] if step else []
    buttons += frequent
    for action in menu:
        buttons.append(action if action.weight is Weight.DANGEROUS else action.quiet)

    notes: list[Content] = [*waiting]
    is_regrading_next = step and step.is_regrading
    if not is_regrading_next and (regrades := await regrade_tasks(chat, assignment.id)):
        notes.append(task_list(regrades))
    return replace(
        view,
        facts=[*view.facts, step.reason if step else ""],
        details=details(*notes),
        buttons=_without_repeats(buttons),
    )


def _without_repeats(buttons: Sequence[Button]) -> list[Button]:
    """Keeps the first of the buttons that do the same, because any action can also be the next step."""
    first: dict[str, Button] = {}
    for action in buttons:
        first.setdefault(action.data, action)
    return list(first.values())


async def _rare_buttons(chat: Chat, assignment: Assignment, stats: Statistics) -> list[Button]:
    has_teams = (
        assignment.team_max > 1
        or (await chat.lms.get_part(Team, ListSlice(0, 1), assignment_id=assignment.id)).total
    )
    can_check = stats.graded and await chat.lms.get_all(GradedWork, assignment_id=assignment.id, limit=1)
    return [
        *_replace_buttons(chat, assignment),
        *([menu_button("teams", assignment.id)] if has_teams else []),
        *([button(_("Check graded work"), "gradenext", assignment.id, "check=yes")] if can_check else []),
        *graders_button(stats),
        *([hide_button(assignment.id)] if assignment.released_grades and chat.roles & MAY_RELEASE else []),
    ]


def _replace_buttons(chat: Chat, assignment: Assignment) -> list[Button]:
    files = assignment.rules.files
    if not (files and chat.roles & MAY_ASSIGN) or assignment.withdrawn or assignment.past_term:
        return []
    label = _("Replace the file") if len(files) == 1 else _("Replace a file")
    return [button(label, "changeassignment", assignment.id, "files")]
