"""Reads the gradebook's grid. Only a sort by scores and a filter by state read grades of the whole class."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.cells import CellAttempt, counting, load_cells, value_of
from lms_cluster.classroom.gradebook.statistics import results_of
from lms_cluster.classroom.gradebook.totals import Totals
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.people.accounts import class_list, is_in_class
from lms_cluster.classroom.people.name_lists import in_name_order, usernames_fitting
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.standing.missing_work import Duties
from lms_cluster.classroom.standing.stored_grades import grades_of, parts_by_version
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.limits import FILTER_PEOPLE_MAX
from protos.shared.deadlines import has_passed_ms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.grading import RubricScore
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, tuples, values

GRID_ID = "grid"
"""The id of the only item."""
BY_TOTAL = "total"
VERSIONS_MAX = 100


@collection(
    lms.KIND_GRADE_GRID,
    noun="gradebook",
    see_all=STAFF,
    action="see the gradebook",
    filters=["assignment_id", "grid", "people", "sections", "student", "words"],
)
def find_grid(search: Search) -> list[lms.Item]:
    return [lms.Item(id=GRID_ID, grade_grid=_grid(search))] if search.includes(GRID_ID) else []


def _grid(search: Search) -> lms.GradeGrid:
    wanted, term = search.filter, search.past_term
    only = ids.ASSIGNMENT.number(wanted.assignment_id)
    if wanted.student:
        return lms.GradeGrid(history=_history(only or 0, wanted.student))
    of_term = Assignment.select().where(
        Assignment.past_term == term, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED
    )
    assignments = list(of_term.order_by(Assignment.due_ms, Assignment.number))
    columns = [row for row in assignments if only in (None, row.number)]
    grid = lms.GradeGrid()
    for row in columns:
        grid.columns.add(assignment_id=ids.ASSIGNMENT.id(row.number), title=row.title, maximum=row.maximum)
    if wanted.people:
        shown = values(class_list(term).where(among(User.username, wanted.people)))
    else:
        students = _sorted(_matching(columns, search), assignments, search)
        names = shown_names(students)
        for each in students:
            grid.students.add(username=each, name=names[each])
        shown = students[: min(wanted.grid.row_count, FILTER_PEOPLE_MAX)]
    cells, totals = _Cells(assignments, shown, search), _totals(shown, term)
    teams = cells.teams(term)
    for student in shown:
        cells.fill(grid.rows.add(student=student, total=totals.get(student)), only, teams)
    return grid


def _matching(columns: Sequence[Assignment], search: Search) -> list[str]:
    """Returns the usernames, ordered by family name."""
    people = search.in_sections(User.select().where(is_in_class(search.past_term)), User.username)
    if words := search.filter.words:
        people = people.where(among(User.username, usernames_fitting(words, people)))
    students = in_name_order(people)
    if not (states := search.filter.grid.states):
        return students
    cells = _Cells(columns, students, search)
    return [each for each in students if any(cells.states(row, each) & states for row in columns)]


def _sorted(students: list[str], assignments: Sequence[Assignment], search: Search) -> list[str]:
    sort_by, sign = search.filter.grid.sort_by, -1 if search.filter.grid.descending else 1
    if not sort_by:
        return students[::sign]
    shares: dict[str, Fraction | int]
    if sort_by == BY_TOTAL and (totals := _totals(students, search.past_term)):
        shares = {
            name: each.percent_hundredths
            for name, each in totals.items()
            if each.HasField("percent_hundredths")
        }
    else:
        counted = [row for row in assignments if sort_by in (BY_TOTAL, ids.ASSIGNMENT.id(row.number))]
        cells = _Cells(counted, students, search)
        sums = {each: cells.sums(each) for each in students}
        shares = {name: Fraction(score, most or 1) for name, (score, most) in sums.items() if score or most}
    return sorted(students, key=lambda each: (each not in shares, sign * shares.get(each, 0)))


def _totals(students: Sequence[str], past_term: int) -> dict[str, lms.CourseTotal]:
    """Returns the totals with drafts, or none if the term has no course total."""
    totals = Totals(past_term)
    results = results_of(students, past_term, with_drafts=True) if totals.groups else {}
    return {name: total for name, own in results.items() if (total := totals.of(name, own)) is not None}


class _Cells:
    """The cells of some assignments and students."""

    def __init__(self, assignments: Sequence[Assignment], students: Sequence[str], search: Search) -> None:
        best = {row.number: row.best_attempt for row in assignments}
        self._assignments, self._now_ms = assignments, search.now_ms
        self._attempts = load_cells(best, students)
        self._grades = {key: counting(each, best=best[key[0]]) for key, each in self._attempts.items()}
        self._dates = Extensions.of(best, students)
        self._shown_dates = self._dates.seen_by(search.principal)
        self._duties = Duties(assignments, students, with_drafts=True)

    def sums(self, student: str) -> tuple[int, int]:
        """Returns the score and the maximum of the graded work."""
        grades = ((row, self._grades.get((row.number, student))) for row in self._assignments)
        counted = [(grade.score, row.maximum) for row, grade in grades if grade and not grade.excused]
        return sum(score for score, _ in counted), sum(most for _, most in counted)

    def states(self, assignment: Assignment, student: str) -> int:
        grade, work = self._grades.get((assignment.number, student)), self._work(assignment, student)
        states = 0 if grade else lms.CELL_STATE_EMPTY
        if grade and grade.released_ms is None:
            states |= lms.CELL_STATE_DRAFT
        if grade and grade.excused:
            states |= lms.CELL_STATE_EXCUSED
        if work and not work.is_graded:
            states |= lms.CELL_STATE_UNGRADED
        due_ms = self._dates.due_ms(assignment, student)
        if work and not work.excused and has_passed_ms(due_ms, work.submitted_ms):
            states |= lms.CELL_STATE_LATE
        if assignment.limit_minutes:
            due_ms = self._shown_dates.due_ms(assignment, student)
        if self._duties.is_missing(assignment.number, student, due_ms, self._now_ms):
            states |= lms.CELL_STATE_MISSING
        return states

    def _work(self, assignment: Assignment, student: str) -> CellAttempt | None:
        """Returns the handed-in attempt that waits for a grade, or else the one that counts."""
        attempts = self._attempts[key := (assignment.number, student)]
        for each in reversed(attempts if assignment.best_attempt else attempts[-1:]):
            if each.attempt and not each.is_graded:
                return each
        grade = self._grades.get(key)
        return grade if grade and grade.attempt else None

    def teams(self, past_term: int) -> Mapping[int, list[str]]:
        """Returns the members of the class who share work, by the number of its first submission."""
        pieces = {each.team_submission or each.number for own in self._attempts.values() for each in own}
        members = Submission.select(Submission.team_submission, Submission.student)
        rows = tuples(members.where(among(Submission.team_submission, pieces)))
        if not rows:
            return {}
        first = Submission.select(Submission.number, Submission.student)
        rows += tuples(first.where(among(Submission.number, {piece for piece, _ in rows})))
        in_class = set(values(class_list(past_term).where(among(User.username, {name for _, name in rows}))))
        return grouped(row for row in sorted(rows) if row[1] in in_class)

    def fill(self, row: lms.GridRow, only: int | None, teams: Mapping[int, list[str]]) -> None:
        """Adds the sums, and the cells of all assignments or of the one with the number `only`."""
        student = row.student
        row.score, row.maximum = self.sums(student)
        for assignment in self._assignments:
            key, states = (assignment.number, student), self.states(assignment, student)
            row.states |= states
            if only not in (None, key[0]):
                continue
            grade, attempts = self._grades.get(key), self._attempts[key]
            cell = row.cells.add(
                value=value_of(grade),
                deducted=grade.deducted if grade else 0,
                states=states,
                attempt=attempts[-1].attempt if attempts else 0,
            )
            if work := self._work(assignment, student):
                cell.submission_id = ids.SUBMISSION.id(work.number)
                if team := teams.get(work.team_submission or work.number):
                    cell.teammates.extend(each for each in team if each != student)


def _history(assignment: int, student: str) -> list[lms.CellVersion]:
    attempts = {
        each.number: each.attempt for each in load_cells([assignment], [student])[assignment, student]
    }
    grades = grades_of(attempts)[-VERSIONS_MAX:]
    names, scores = shown_names(each.grader for each in grades), parts_by_version(attempts, RubricScore.place)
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
            )
        )
        given.add(decision)
    return versions[::-1]
