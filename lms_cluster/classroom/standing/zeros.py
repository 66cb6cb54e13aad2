"""A zero for missing work counts only while the work is missing.

The state machine notes why such a zero was given, and ends it after any command by which the student has time
again or has handed in. Nothing is deleted: the recorded submission gets a negative attempt, so that lists
leave it out.
"""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from peewee import Expression, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.standing.stored_grades import StoredGrade, grades_of
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion, MissingWorkZero
from storage.state.models.submissions import Submission
from storage.state.sets import (
    among,
    delete_rows,
    grouped,
    insert_rows,
    tuples,
    update_rows,
    values,
)
from storage.state.touched import Touched

_FACTS = MissingWorkZero.due_ms, MissingWorkZero.attempts
_of_students = CompiledSelect(
    Submission.select(Submission.number, *_FACTS)
    .join(MissingWorkZero)
    .where(Submission.student.in_(LIST_PARAMETER))
)


class Zero(NamedTuple):
    """A grade of 0 points for work that was not handed in here. Students and staff see no other points."""

    assignment: Assignment
    grade: StoredGrade
    """The newest released version, or else the newest draft."""
    due_ms: int
    attempts: int
    lowest_attempt: int
    counts: bool
    """No attempt has a grade that replaces it, in the view of those who see it."""

    def is_missing(self, now_ms: int) -> bool:
        return not self.attempts and has_passed_ms(self.due_ms, now_ms)

    @property
    def can_end(self) -> bool:
        """The grades of a withdrawn assignment stay as they are."""
        return self.assignment.withdrawn_ms is None


def _zeros(numbers: Collection[int]) -> list[Zero]:
    """The zeros among these recorded submissions, in the current term."""
    if not numbers:
        return []
    versions = grouped((each.submission, each) for each in grades_of(numbers))
    grades = []
    for own in versions.values():
        shown = next((each for each in reversed(own) if each.released_ms is not None), own[-1])
        if not any(each.earned or each.excused for each in (shown, own[-1])):
            grades.append(shown)
    rows = Assignment.select().where(among(Assignment.number, {grade.assignment for grade in grades}))
    assignments = {row.number: row for row in rows if not row.past_term}
    students = {grade.student for grade in grades}
    of_them = among(Submission.student, students) & among(without_index(Submission.assignment), assignments)
    work = Submission.assignment, Submission.student
    counts = Submission.select(*work, fn.MAX(Submission.attempt), fn.MIN(Submission.attempt))
    attempts = {row[:2]: row[2:] for row in tuples(counts.where(of_them).group_by(*work))}
    graded = GradeVersion.select(*work, fn.COUNT(GradeVersion.released_ms)).join(Submission)
    graded = graded.where(of_them, without_index(Submission.attempt) > 0).group_by(*work)
    released = {row[:2]: row[2] for row in tuples(graded)}
    dates, zeros = Extensions.of(assignments, students), []
    for grade in grades:
        if (row := assignments.get(grade.assignment)) is not None:
            key = row.number, grade.student
            is_replaced = key in released if grade.released_ms is None else released.get(key)
            newest, lowest = attempts[key]
            zeros.append(Zero(row, grade, dates.due_ms(row, grade.student), newest, lowest, not is_replaced))
    return zeros


def _note(zeros: Sequence[Zero]) -> None:
    rows = [(each.grade.submission, each.due_ms, each.attempts) for each in zeros]
    insert_rows((MissingWorkZero.submission, *_FACTS), rows)


def note_reasons(recorded: Collection[int], *, also_on_paper: bool) -> None:
    """Notes which of these grades are zeros for missing work now. Points or an excuse remove the note. On
    paper, 0 points can be a result, so there only the request can say that work is missing."""
    if not recorded:
        return
    rows = MissingWorkZero.select(MissingWorkZero.submission)
    noted = set(values(rows.where(among(MissingWorkZero.submission, recorded))))
    zeros = {each.grade.submission: each for each in _zeros(recorded)}
    delete_rows([MissingWorkZero.submission], [(number,) for number in sorted(noted - zeros.keys())])
    new = [zeros[number] for number in sorted(zeros.keys() - noted)]
    missing = [each for each in new if each.is_missing(each.grade.graded_ms)]
    _note([each for each in missing if also_on_paper or not each.assignment.on_paper])


def note_zeros_of_earlier_rules() -> None:
    """Earlier releases stored no reason. Their zeros count as before until the facts change again."""
    noted = MissingWorkZero.select(MissingWorkZero.submission)
    is_unknown: Expression = (Submission.attempt == 0) & Submission.number.not_in(noted)
    numbers = values(
        Submission.select(Submission.number).join(Assignment).where(is_unknown, ~Assignment.on_paper)
    )
    _note(_zeros(numbers))


def outdated_zeros(now_ms: int) -> list[Zero]:
    """The zeros of earlier releases that count although the work is no longer missing."""
    zeros = _zeros(values(MissingWorkZero.select(MissingWorkZero.submission)))
    return [each for each in zeros if each.can_end and each.counts and not each.is_missing(now_ms)]


def forget_facts() -> None:
    """Makes the state machine look at every zero again."""
    MissingWorkZero.update(due_ms=0).execute()


def end_zeros(touched: Touched, now_ms: int) -> list[Zero]:
    """Ends the zeros of the touched students that are no longer for missing work. Returns those that
    counted."""
    if not (students := touched.students.get(0)):
        return []
    seen = {row[0]: row[1:] for row in _of_students.tuples(sorted(students))}
    zeros = [each for each in _zeros(seen) if each.can_end]
    changed = [each for each in zeros if (each.due_ms, each.attempts) != seen[each.grade.submission]]
    missing = [(each.due_ms, 0, each.grade.submission) for each in changed if each.is_missing(now_ms)]
    update_rows(_FACTS, [MissingWorkZero.submission], missing)
    ended = [each for each in changed if not each.is_missing(now_ms)]
    delete_rows([MissingWorkZero.submission], [(each.grade.submission,) for each in ended])
    attempts = [(each.lowest_attempt - 1, each.grade.submission) for each in ended]
    update_rows([Submission.attempt], [Submission.number], attempts)
    return [each for each in ended if each.counts]
