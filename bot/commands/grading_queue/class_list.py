"""The list beside the desk: each student or team of the assignment, with the state of their work."""

import asyncio
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.arguments import EXCUSED, number_of
from bot.arguments.pass_or_fail import score_or_result
from bot.arguments.titles import numbered_label
from bot.chat import Chat
from bot.client import GradedWork, GradedWorkPart, GradeGrid, GridCell, GridColumn, GridFilter, Submission
from bot.commands.grading_queue import router
from bot.commands.grading_queue.requests import Pile
from bot.core import phrases
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from bot.replies.grade_lines import out_of
from protos import lms_pb2 as lms
from protos.limits import FILTER_PEOPLE_MAX


@dataclass(frozen=True, slots=True)
class ListedWork:
    label: str
    submissions: Sequence[str]
    """A team has several. Without any, there is nothing to open."""
    state: str
    points: str
    is_waiting: bool
    is_late: bool


@dataclass(frozen=True, slots=True)
class DeskList:
    hides_names: bool
    entries: Sequence[ListedWork]


@dataclass(frozen=True, slots=True)
class _Student:
    name: str
    cell: GridCell


@router.query("desk_list", STAFF)
async def desk_list(chat: Chat, request: Pile) -> DeskList:
    """With a part, the states and points are those of the part."""
    (column, students), waiting, parts = await asyncio.gather(
        _column(chat, request.assignment),
        chat.lms.get_all(Submission, assignment_id=request.assignment, pending=True),
        _graded_parts(chat, request),
    )
    graders = {each.id: each.claimed_by for each in waiting if not each.own_claim}
    entries = []
    for label, members in _numbered(students) if chat.hides_names else _named(students):
        cells = sorted((each.cell for each in members), key=_urgency)
        cell = cells[0]
        is_waiting = bool(cell.states & lms.CELL_STATE_UNGRADED)
        state, points = _state(cell), "" if is_waiting else _points_of_team(cells, column)
        if request.part:
            part = parts.get(cell.submission_id)
            points = "" if not part or part.earned is None else out_of(part.earned, part.maximum)
            if part and is_waiting:
                state, is_waiting = _("Graded"), False
        if is_waiting and (grader := graders.get(cell.submission_id)):
            state = _("{grader} is grading it", grader=grader)
        ids = [each.submission_id for each in cells if each.submission_id]
        is_late = bool(cell.states & lms.CELL_STATE_LATE)
        entries.append(ListedWork(label, ids, state, points, is_waiting, is_late))
    return DeskList(chat.hides_names, entries)


async def _column(chat: Chat, assignment_id: str) -> tuple[GridColumn, dict[str, _Student]]:
    """Returns the assignment's column of the gradebook, in the order of the names."""
    first = GridFilter(row_count=FILTER_PEOPLE_MAX)
    grid = await chat.lms.get_only(GradeGrid, assignment_id=assignment_id, grid=first)
    names, rows = {each.username: each.name for each in grid.students}, list(grid.rows)
    for start in range(FILTER_PEOPLE_MAX, len(names), FILTER_PEOPLE_MAX):
        people = [*names][start : start + FILTER_PEOPLE_MAX]
        rows += (await chat.lms.get_only(GradeGrid, assignment_id=assignment_id, people=people)).rows
    cells = {row.student: cell for row in rows for cell in row.cells}
    students = {each: _Student(name, cells[each]) for each, name in names.items() if each in cells}
    return next(iter(grid.columns), GridColumn()), students


async def _graded_parts(chat: Chat, pile: Pile) -> dict[str, GradedWorkPart]:
    graded = await chat.lms.get_all(GradedWork, assignment_id=pile.assignment) if pile.part else []
    return {work.id: part for work in graded for part in work.parts if part.name == pile.part}


def _teams(students: Mapping[str, _Student]) -> list[list[_Student]]:
    """The members of a team share an entry, whatever their grades."""
    teams = defaultdict[frozenset[str], list[_Student]](list)
    for username, student in students.items():
        teams[frozenset((username, *student.cell.teammates))].append(student)
    return list(teams.values())


def _urgency(cell: GridCell) -> tuple[bool, ...]:
    """A team's entry has the state of the member who most needs a grader, and opens their grade."""
    states = cell.states
    is_waiting, is_draft = states & lms.CELL_STATE_UNGRADED, states & lms.CELL_STATE_DRAFT
    return not is_waiting, bool(states & lms.CELL_STATE_EXCUSED), not is_draft


def _points_of_team(cells: Sequence[GridCell], column: GridColumn) -> str:
    """If the members' scores differ, it returns the lowest and the highest."""
    scored = sorted((each for each in cells if each.value >= 0), key=lambda each: each.value - each.deducted)
    ends = [scored[0], scored[-1]] if scored else cells[:1]
    return " – ".join(dict.fromkeys(_points(each, column) for each in ends))


def _named(students: Mapping[str, _Student]) -> list[tuple[str, list[_Student]]]:
    return [(phrases.names_together([each.name for each in team]), team) for team in _teams(students)]


def _numbered(students: Mapping[str, _Student]) -> list[tuple[str, list[_Student]]]:
    """The order of the names, and the gaps of those without work, would tell who is who."""

    def original_id(team: Sequence[_Student]) -> str:
        everybody = [*team, *(students[each] for each in team[0].cell.teammates if each in students)]
        return min(filter(None, (each.cell.submission_id for each in everybody)), key=number_of)

    teams = [team for team in _teams(students) if team[0].cell.submission_id]
    teams.sort(key=lambda team: (number_of(original_id(team)), number_of(team[0].cell.submission_id)))
    return [(numbered_label(original_id(team)), team) for team in teams]


def _state(cell: GridCell) -> str:
    if cell.states & lms.CELL_STATE_UNGRADED:
        return _("To grade")
    if cell.states & lms.CELL_STATE_EMPTY:
        return _("Missing") if cell.states & lms.CELL_STATE_MISSING else _("Not handed in")
    return _("Draft grade") if cell.states & lms.CELL_STATE_DRAFT else _("Released")


def _points(cell: GridCell, column: GridColumn) -> str:
    if cell.states & lms.CELL_STATE_EXCUSED:
        return str(EXCUSED)
    if cell.states & lms.CELL_STATE_EMPTY:
        return ""
    return score_or_result(cell.value - cell.deducted, column.maximum, column.pass_percent)
