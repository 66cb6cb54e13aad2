"""The table of assignments: by group for staff, and by what is left to do for a student."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, ListSlice, Submission, User
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, own_work, urgent_badge
from bot.commands.assignments.assignments import by_urgency, change_buttons, extension_button
from bot.commands.gradebook.course_total import group_note
from bot.commands.places.views import Empty, PlaceRequest, PlaceView
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import SEPARATOR, Badge, Cell, Column, Listing, Narrow, Row, Tone
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.i18n import _
from bot.core.messages import Button, Role
from bot.core.richtext import plain
from bot.replies import PAGE_ITEMS, button
from bot.replies.publication import publication_buttons, state_badge
from documents.language.name_search import fit


async def assignment_list(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.get_all(Assignment)
    shown = [each for each in found if not request.words or fit(request.words, each.title)]
    buttons = [button(_("Due dates as a file"), "assignments", "calendar=yes").quiet]
    empty = Empty(_("No assignments yet"), _("They will appear here with their due dates."))
    if chat.role is Role.INSTRUCTOR:
        new = menu_button("newassignment").primary
        buttons[:0] = [new, menu_button("newquiz"), button(_("Weights"), "weights")]
        if chat.roles & MAY_ASSIGN:
            empty = Empty(
                empty.title, _("Set a task with a due date, and students hand in their work here."), new
            )
    return PlaceView(
        _("Assignments"),
        buttons=buttons,
        empty=None if found else empty,
        search=_("Search by title") if request.words or len(found) > PAGE_ITEMS else "",
        groups=await (_by_group if chat.role is Role.INSTRUCTOR else _by_duty)(chat, shown),
        subscribes=True,
    )


def _picture(assignment: Assignment) -> str:
    if assignment.questions:
        return "list"
    if assignment.autograded:
        return "code"
    return "people" if assignment.team_max > 1 else "file"


def _first_columns() -> list[Column]:
    return [Column(_("Title")), Column(_("Due")), Column(_("Points"), is_number=True, narrow=Narrow.HIDDEN)]


def _first_cells(chat: Chat, assignment: Assignment) -> list[Cell]:
    return [
        Cell(when=chat.calendar.when_due(assignment.due)),
        Cell(phrases.format_points(assignment.maximum)),
    ]


async def _by_duty(chat: Chat, assignments: Sequence[Assignment]) -> list[Listing]:
    own = await own_work(chat)
    rows: dict[str, list[Row]] = {
        _("To do"): [],
        _("Current assignments"): [],
        _("Opens later"): [],
        _("Unpublished"): [],
    }
    for each in sorted(assignments, key=lambda each: (bool(each.withdrawn), by_urgency(each))):
        row, heading = assignment_row(chat, each, own), _duty(chat, each, own)
        badge = urgent_badge(chat, each) or (None if row.badge == Badge(heading) else row.badge)
        notes = [row.when.words] if each.opens_later and row.when else row.details
        row = replace(
            row,
            body=plain(SEPARATOR.join(notes)) if notes else None,
            cells=[*_first_cells(chat, each), Cell(badge=badge)],
            picture=_picture(each),
        )
        rows.setdefault(heading, []).append(row)
    columns = [*_first_columns(), Column(_("Status"), narrow=Narrow.BESIDE)]
    return [Listing(each, heading, columns) for heading, each in rows.items() if each]


def _duty(chat: Chat, assignment: Assignment, own: OwnWork) -> str:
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


async def _by_group(chat: Chat, assignments: Sequence[Assignment]) -> list[Listing]:
    if not assignments:
        return []
    weights, ungraded = await chat.lms.grade_weights(), await _ungraded(chat, assignments)
    # Today's class says nothing about that of a past term.
    students = (
        0
        if chat.options.past_term
        else (await chat.lms.get_part(User, ListSlice(0, 1), enabled_role=Role.STUDENT.value)).total
    )
    groups = {group.name: (group.name, group_note(group)) for group in weights.groups} if weights else {}
    others, withdrawn = (_("In no group") if groups else "", ""), (_("Withdrawn"), "")
    rows: dict[tuple[str, str], list[Row]] = {key: [] for key in (*groups.values(), others, withdrawn)}
    for each in sorted(assignments, key=lambda each: each.due):
        cells = [_progress(each, students), Cell(badge=_class_state(each, ungraded.get(each.id, 0)))]
        row = replace(
            assignment_row(chat, each, OwnWork()),
            cells=[*_first_cells(chat, each), *cells],
            menu=_shortcuts(chat, each, ungraded.get(each.id, 0)),
            picture=_picture(each),
        )
        rows[withdrawn if each.withdrawn else groups.get(each.rules.group, others)].append(row)
    columns = [*_first_columns(), Column(_("Handed in")), Column(_("Status"), narrow=Narrow.BESIDE)]
    return [Listing(each, heading, columns, note) for (heading, note), each in rows.items() if each]


async def _ungraded(chat: Chat, assignments: Sequence[Assignment]) -> dict[str, int]:
    """The work to grade, by assignment. It asks for the likely ones first, until all of it is found."""

    async def count(assignment_id: str) -> int:
        first = ListSlice(0, 1, one_per_team=True)
        return (await chat.lms.get_part(Submission, first, assignment_id=assignment_id, pending=True)).total

    counts: dict[str, int] = {}
    total = await count("")
    for each in sorted(assignments, key=lambda each: each.graded - each.submissions):
        if each.submissions and sum(counts.values()) < total:
            counts[each.id] = await count(each.id)
    return counts


def _progress(assignment: Assignment, students: int) -> Cell:
    """Work on paper, or shown in class, has only grades."""
    done = assignment.submissions
    if not done and (assignment.graded or assignment.rules.on_paper):
        return Cell(_("{count} graded", count=assignment.graded) if assignment.graded else "")
    if not (done or (assignment.has_opened and students)):
        return Cell()
    if not students:
        return Cell(str(done))
    return Cell(f"{done} / {max(done, students)}", share=min(1, done / students))


def _class_state(assignment: Assignment, ungraded: int) -> Badge:
    if badge := state_badge(assignment.state):
        return badge
    if ungraded:
        return Badge(_("{count} to grade", count=ungraded), Tone.WARNING)
    if assignment.drafts:
        return Badge(_("Draft grades"), Tone.DRAFT)
    if assignment.opens_later:
        return Badge(_("Opens later"))
    if not assignment.past_due:
        return Badge(_("Upcoming") if assignment.rules.on_paper else _("Open now"), Tone.NEW)
    return Badge(_("Grades released") if assignment.released_grades else _("Past due"))


def _shortcuts(chat: Chat, assignment: Assignment, ungraded: int) -> list[Button]:
    if assignment.past_term:
        return []
    publication = publication_buttons(chat, assignment.id, assignment.state)
    if assignment.withdrawn:
        return publication
    has_drafts = assignment.drafts and not assignment.scores_held
    return [
        *([button(_("Start grading"), "gradenext", assignment.id)] if ungraded else []),
        *([button(_("Release grades"), "release", assignment.id)] if has_drafts else []),
        *change_buttons(assignment),
        *([] if assignment.rules.on_paper else [extension_button(assignment)]),
        button(_("Make a copy"), "copyassignment", assignment.id),
        *publication,
    ]
