"""The grades and states of students' work, as one reader may see them."""

from collections.abc import Sequence
from functools import cached_property, lru_cache
from typing import NamedTuple

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.cells import CellAttempt, counting, load_cells
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.standing.expectations import Expectations, calculated_columns, unsettled
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import grouped

BEYOND_GRID = (
    lms.CELL_STATE_GRADED | lms.CELL_STATE_OUTSTANDING | lms.CELL_STATE_MISSED_EXAM | lms.CELL_STATE_HANDED_IN
)
"""The states that a GridCell never has."""
ABSENT_PERCENT, ABSENT_COUNT = 10, 5
"""If more students than both have no result in an exam, its grading may still be going on."""
_shared_result = lru_cache(maxsize=4096)(Result)
"""Many students have the same result, and a look-up is faster than a new tuple."""


class Turnout(NamedTuple):
    """How many students of the whole class have done a piece of work, and how many are overdue with it."""

    done: int
    overdue: int


def _has_all_results(exam: int, turnout: Turnout) -> bool:
    """Whether the students without a result have probably missed the exam, and are not waiting for one."""
    done, overdue = turnout
    if done < overdue:
        return False
    if overdue <= max(ABSENT_COUNT, ABSENT_PERCENT * (done + overdue) // 100):
        return True
    grades = GradeVersion.select().join(Submission).where(Submission.assignment == exam)
    return bool(grades.where(GradeVersion.released_ms.is_null(False), ~GradeVersion.excused).exists())


class Cells:
    """The cells of some assignments of one term, and some students. Only staff see drafts in them."""

    def __init__(self, assignments: Sequence[Assignment], students: Sequence[str], search: Search) -> None:
        best = {row.number: row.best_attempt for row in assignments}
        self.assignments, self._search = assignments, search
        self.attempts = load_cells(best, students, with_drafts=not search.own)
        self.grades = {key: counting(own, best=best[key[0]]) for key, own in self.attempts.items()}
        self._outstanding = {number: set(students) for number in best}
        """By assignment: the students of whom it is expected, and who have neither work nor points."""
        for (number, student), own in self.attempts.items():
            # Only the first attempt can be a recorded one.
            if own[-1].is_settled:
                self._outstanding[number].discard(student)
        expectations = Expectations(assignments, students, with_drafts=not search.own)
        self._joined_later = expectations.joined_later
        for number, student in expectations.not_expected:
            self._outstanding[number].discard(student)
        self._maximums = {row.number: row.maximum for row in assignments}
        self._dates = Extensions(best, search.principal.username if search.own else None)
        self.shown_dates = self._dates.seen_by(search.principal)
        self._required = {row.number: row for row in assignments if row.number not in expectations.optional}

    def results(self, student: str) -> dict[int, Result]:
        """Returns the grades that count, by assignment number."""
        return {
            number: _shared_result(grade.earned, grade.deducted, maximum, grade.excused, grade.for_student)
            for number, maximum in self._maximums.items()
            if (grade := self.grades.get((number, student)))
        }

    def work(self, assignment: Assignment, student: str) -> CellAttempt | None:
        """Returns the handed-in attempt that waits for a grade, or else the one that counts."""
        key = assignment.number, student
        attempts = self.attempts[key]
        for attempt in reversed(attempts if assignment.best_attempt else attempts[-1:]):
            if attempt.attempt and not attempt.is_graded:
                return attempt
        grade = self.grades.get(key)
        return grade if grade and grade.attempt else None

    def grid_states(self, assignment: Assignment, student: str) -> int:
        """Returns the CellState bits that a GridCell has. They do not depend on classmates."""
        grade, work = self.grades.get((assignment.number, student)), self.work(assignment, student)
        states = 0 if grade else lms.CELL_STATE_EMPTY
        if grade and grade.released_ms is None:
            states |= lms.CELL_STATE_DRAFT
        if grade and grade.excused:
            states |= lms.CELL_STATE_EXCUSED
        if work and not work.is_graded:
            states |= lms.CELL_STATE_UNGRADED
        if work and not work.excused and self._is_late(work, assignment, student):
            states |= lms.CELL_STATE_LATE
        if not work and not assignment.on_paper and self._is_overdue(assignment, student):
            states |= lms.CELL_STATE_MISSING
        if not grade and (assignment.number, student) in self._joined_later:
            states |= lms.CELL_STATE_JOINED_LATER
        return states

    def states(self, assignment: Assignment, student: str) -> int:
        """Returns all CellState bits."""
        key = assignment.number, student
        states, attempts = self.grid_states(assignment, student), self.attempts[key]
        if not states & (lms.CELL_STATE_EMPTY | lms.CELL_STATE_EXCUSED):
            states |= lms.CELL_STATE_GRADED
        if student in self._outstanding[assignment.number]:
            states |= lms.CELL_STATE_OUTSTANDING
            if assignment.number in self._written_exams and self._is_overdue(assignment, student):
                states |= lms.CELL_STATE_MISSED_EXAM
        elif attempts and (attempts[-1].attempt or attempts[-1].earned > 0):
            states |= lms.CELL_STATE_HANDED_IN
        return states

    @cached_property
    def past_work(self) -> dict[int, Assignment]:
        """The work that a student can have missed by now, by its number."""
        return {
            number: row
            for number, row in self._required.items()
            if has_passed_ms(row.due_ms, self._search.now_ms)
            and (not row.on_paper or number in self._written_exams)
        }

    def past_work_of(self, student: str) -> set[int]:
        """The numbers of the past work that was expected of the student."""
        excused = {number for number, result in self.results(student).items() if result.excused}
        return {number for number in self.past_work if (number, student) not in self._joined_later} - excused

    def missing(self, student: str) -> list[Assignment]:
        """Returns the missing work and the missed exams."""
        return self._missing_by_student.get(student, [])

    @cached_property
    def _missing_by_student(self) -> dict[str, list[Assignment]]:
        return grouped(
            (student, row)
            for number, row in self.past_work.items()
            for student in self._outstanding[number]
            if self._has_no_time(row, student)
        )

    def turnouts(self, assignments: Sequence[Assignment]) -> dict[int, Turnout]:
        """Counts the whole class, so that what is said of a student does not depend on who else is listed."""
        if not assignments:
            return {}
        past_term = assignments[0].past_term
        class_size, turnouts = class_list(past_term).count(), {}
        lacking = grouped(unsettled(past_term).of([row.number for row in assignments]))
        expectations = Expectations(assignments, set().union(*lacking.values()), with_drafts=True)
        for row in assignments:
            number = row.number
            without_work = [
                each for each in lacking[number] if (number, each) not in expectations.not_expected
            ]
            overdue = sum(self._has_no_time(row, student) for student in without_work)
            joined_later = sum(key[0] == number for key in expectations.joined_later)
            turnouts[number] = Turnout(class_size - joined_later - len(without_work), overdue)
        return turnouts

    @cached_property
    def _written_exams(self) -> set[int]:
        """The exams on paper whose results are in. A student gets none, since that would tell of drafts."""
        if self._search.own:
            return set()
        calculated = calculated_columns()
        exams = [
            row
            for row in self._required.values()
            if row.on_paper
            and row.number not in calculated
            and has_passed_ms(row.due_ms, self._search.now_ms)
        ]
        return {
            number for number, turnout in self.turnouts(exams).items() if _has_all_results(number, turnout)
        }

    def _is_late(self, work: CellAttempt, assignment: Assignment, student: str) -> bool:
        """Nobody's date is before the assignment's, which is faster to compare."""
        if not has_passed_ms(assignment.due_ms, work.submitted_ms):
            return False
        return has_passed_ms(self._dates.due_ms(assignment, student), work.submitted_ms)

    def _is_overdue(self, assignment: Assignment, student: str) -> bool:
        number = assignment.number
        is_owed = number in self._required and student in self._outstanding[number]
        return is_owed and self._has_no_time(assignment, student)

    def _has_no_time(self, assignment: Assignment, student: str) -> bool:
        return has_passed_ms(self.shown_dates.due_ms(assignment, student), self._search.now_ms)
