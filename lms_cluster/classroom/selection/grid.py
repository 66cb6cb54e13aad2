"""Reads the gradebook's grid. It reads grades of the whole class only if its selection needs them."""

from collections.abc import Collection, Mapping

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.gradebook.cell_states import Cells
from lms_cluster.classroom.gradebook.cells import load_cells, value_of
from lms_cluster.classroom.gradebook.totals import Totals, score_sums
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.selection.conditions import select
from lms_cluster.classroom.selection.records import assignments_of
from lms_cluster.classroom.standing.grade_versions import has_released_points
from lms_cluster.classroom.standing.stored_grades import grades_of, parts_by_version
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.limits import FILTER_PEOPLE_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FormerRelease, RubricScore
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, tuples, values

GRID_ID = "grid"
"""The id of the only item."""
VERSIONS_MAX = 100


@collection(
    lms.KIND_GRADE_GRID,
    noun="gradebook",
    see_all=STAFF,
    action="see the gradebook",
    filters=["assignment_id", "grid", "people", "sections", "selection", "student"],
)
def find_grid(search: Search) -> list[lms.Item]:
    return [lms.Item(id=GRID_ID, grade_grid=_grid(search))] if search.includes(GRID_ID) else []


def _grid(search: Search) -> lms.GradeGrid:
    wanted, term = search.filter, search.past_term
    only = ids.ASSIGNMENT.number(wanted.assignment_id)
    if wanted.student:
        return lms.GradeGrid(history=_history(only or 0, wanted.student))
    assignments = assignments_of(term)
    grid = lms.GradeGrid(columns=[column_of(row) for row in assignments if only in (None, row.number)])
    numbers = [row.number for row in assignments if only in (None, row.number)]
    released = Submission.select().where(among(Submission.assignment, numbers), has_released_points())
    grid.has_released_grades = not wanted.people and released.exists()
    if wanted.people:
        shown = values(class_list(term).where(among(User.username, wanted.people)))
    else:
        students = select(wanted.selection, search).records.students
        names = shown_names(students)
        for student in students:
            grid.students.add(username=student, name=names[student])
        shown = students[: min(wanted.grid.row_count, FILTER_PEOPLE_MAX)]
    cells, totals = Cells(assignments, shown, search), Totals(term, shown, search)
    teams = _teams(cells, term)
    for student in shown:
        results = cells.results(student)
        row = grid.rows.add(student=student, total=totals.of(student, results))
        row.score, row.maximum = score_sums(results)
        _add_cells(row, cells, only, teams)
    return grid


def column_of(assignment: Assignment) -> lms.GridColumn:
    return lms.GridColumn(
        assignment_id=ids.ASSIGNMENT.id(assignment.number),
        title=assignment.title,
        maximum=assignment.maximum,
        pass_percent=assignment.pass_percent,
    )


def _teams(cells: Cells, past_term: int) -> Mapping[int, list[str]]:
    """Returns the members of the class who share work, by the number of its first submission."""
    pieces = {work.team_submission or work.number for own in cells.attempts.values() for work in own}
    members = Submission.select(Submission.team_submission, Submission.student)
    rows = tuples(members.where(among(Submission.team_submission, pieces)))
    if not rows:
        return {}
    first = Submission.select(Submission.number, Submission.student)
    rows += tuples(first.where(among(Submission.number, {piece for piece, _ in rows})))
    in_class = set(values(class_list(past_term).where(among(User.username, {name for _, name in rows}))))
    return grouped(row for row in sorted(rows) if row[1] in in_class)


def _add_cells(row: lms.GridRow, cells: Cells, only: int | None, teams: Mapping[int, list[str]]) -> None:
    """Adds the cells of all assignments, or of the one with the number `only`."""
    student = row.student
    for assignment in cells.assignments:
        key, states = (assignment.number, student), cells.grid_states(assignment, student)
        row.states |= states
        if only not in (None, assignment.number):
            continue
        grade, attempts = cells.grades.get(key), cells.attempts[key]
        cell = row.cells.add(
            value=value_of(grade),
            deducted=grade.deducted if grade else 0,
            states=states,
            attempt=attempts[-1].attempt if attempts else 0,
        )
        if work := cells.work(assignment, student):
            cell.submission_id = ids.SUBMISSION.id(work.number)
            if team := teams.get(work.team_submission or work.number):
                cell.teammates.extend(member for member in team if member != student)


def _hidden_releases(submissions: Collection[int]) -> Mapping[tuple[int, int], list[lms.HiddenRelease]]:
    """Returns them by submission and version. A hiding that was undone has left its release in force."""
    rows = FormerRelease.select().where(
        among(FormerRelease.submission, submissions), FormerRelease.restored_ms.is_null()
    )
    return grouped(
        (
            (row.submission_id, row.version),
            lms.HiddenRelease(released_at=timestamp(row.released_ms), hidden_at=timestamp(row.hidden_ms)),
        )
        for row in rows.order_by(FormerRelease.number)
    )


def _history(assignment: int, student: str) -> list[lms.CellVersion]:
    attempts = {
        each.number: each.attempt for each in load_cells([assignment], [student])[assignment, student]
    }
    grades = grades_of(attempts)[-VERSIONS_MAX:]
    names, scores = shown_names(each.grader for each in grades), parts_by_version(attempts, RubricScore.place)
    hidden = _hidden_releases(attempts)
    versions, given = list[lms.CellVersion](), set[object]()
    for each in grades:
        is_from_tests = each.by_tests and not scores[each.submission, each.version]
        decision = each.submission, each.graded_ms, each.score, each.excused, each.feedback, each.released_ms
        versions.append(
            lms.CellVersion(
                value=value_of(each),
                deducted=each.deducted_hundredths,
                attempt=attempts[each.submission],
                grader="" if is_from_tests else names[each.grader],
                graded_at=timestamp(each.graded_ms),
                released_at=None if each.released_ms is None else timestamp(each.released_ms),
                restored=decision in given and versions[-1].value != value_of(each),
                hidden=hidden[each.submission, each.version],
            )
        )
        given.add(decision)
    return versions[::-1]
