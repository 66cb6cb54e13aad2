"""Work is undecided if it counts in the total, the student's own date has passed, and it has no grade. A
total with such work is no result, so it gets no letter."""

from collections.abc import Collection, Container, Mapping
from functools import cached_property

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search, without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.expectations import Expectations, Pairs
from lms_cluster.classroom.standing.missing_work import held_work
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission

_due_before = CompiledSelect(
    Assignment.select()
    .where(Assignment.past_term == PARAMETER, Assignment.due_ms < PARAMETER)
    .where(Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
    .order_by(Assignment.due_ms, Assignment.number)
)
_handed_in = CompiledSelect(
    Submission.select(Submission.assignment, Submission.student).where(
        Submission.assignment.in_(LIST_PARAMETER),
        Submission.student.in_(LIST_PARAMETER),
        without_index(Submission.attempt) > 0,
    )
)
_later = Submission.alias()
_ungraded_last_attempts = CompiledSelect(
    Submission.select(Submission.assignment, Submission.student).where(
        Submission.assignment.in_(LIST_PARAMETER),
        Submission.student.in_(LIST_PARAMETER),
        without_index(Submission.attempt) > 0,
        ~fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Submission.number)),
        ~fn.EXISTS(
            _later.select().where(
                _later.assignment == Submission.assignment,
                _later.student == Submission.student,
                without_index(_later.attempt) > Submission.attempt,
            )
        ),
    )
)


class UndecidedWork:
    """For some students of a term. Each fact is read when it is first needed."""

    def __init__(
        self, past_term: int, students: Collection[str], counted: Container[int] | None, search: Search
    ) -> None:
        """`counted` has the numbers of the assignments that count. With None, all count."""
        self._past_term, self._students, self._counted, self._search = past_term, students, counted, search

    def mark(
        self, total: lms.CourseTotal, student: str, results: Mapping[int, Result], *, so_far: bool
    ) -> None:
        """Adds the undecided work to the total of these results, and removes its letter. A total `so_far`
        keeps the letter until its term ends, if it only waits for grades of work that was handed in."""
        ungraded = [
            row
            for row in self._past_due
            if not self._has_grade(row, student, results)
            or (not so_far and self._has_ungraded_attempt(row, student, results))
        ]
        undecided = [row for row in ungraded if self._is_awaited(row, student)]
        if not undecided or total.final_grade.HasField("percent_hundredths"):
            return
        # Students learn of a scanned paper only with its grade.
        total.lacks_work = any(
            (so_far and row.on_paper) or (row.number, student) not in self._handed_in for row in undecided
        )
        if total.HasField("final_grade"):
            return
        total.undecided.extend(ids.ASSIGNMENT.id(row.number) for row in undecided)
        if total.lacks_work or not so_far or self._past_term:
            total.letter, total.failed = "", False

    def _has_grade(self, assignment: Assignment, student: str, results: Mapping[int, Result]) -> bool:
        """A zero for missing work decides nothing about held work, which would end it."""
        result, key = results.get(assignment.number), (assignment.number, student)
        if result is None:
            return False
        return bool(result.earned or result.excused) or key not in self._held or key in self._handed_in

    def _has_ungraded_attempt(
        self, assignment: Assignment, student: str, results: Mapping[int, Result]
    ) -> bool:
        """Whether the student has handed in again, so that their points may be those of replaced work."""
        return (
            not results[assignment.number].excused and (assignment.number, student) in self._handed_in_again
        )

    def _is_awaited(self, assignment: Assignment, student: str) -> bool:
        """Whether the student's time is over, and they owe the work or have done it."""
        key = assignment.number, student
        if not has_passed_ms(self._dates.due_ms(assignment, student), self._search.now_ms):
            return False
        if (
            assignment.number not in self._expectations.optional
            and key not in self._expectations.not_expected
        ):
            return True
        return key in self._handed_in or key in self._held

    @cached_property
    def _past_due(self) -> list[Assignment]:
        """The work with points that counts, and whose date for the class has passed."""
        rows = [
            row
            for row in _due_before.rows(self._past_term, self._search.now_ms)
            if row.maximum and (self._counted is None or row.number in self._counted)
        ]
        quizzes = quizzes_of([row.number for row in rows]) if rows else {}
        return [row for row in rows if not (row.number in quizzes and quizzes[row.number].practice)]

    @cached_property
    def _numbers(self) -> list[int]:
        return [row.number for row in self._past_due]

    @cached_property
    def _dates(self) -> Extensions:
        return Extensions.of(self._numbers, self._students).seen_by(self._search.principal)

    @cached_property
    def _expectations(self) -> Expectations:
        return Expectations(self._past_due, self._students, with_drafts=False)

    @cached_property
    def _handed_in(self) -> Pairs:
        return set(_handed_in.tuples(self._numbers, list(self._students)))

    @cached_property
    def _handed_in_again(self) -> Pairs:
        return set(_ungraded_last_attempts.tuples(self._numbers, list(self._students)))

    @cached_property
    def _held(self) -> Pairs:
        return held_work(self._numbers)
