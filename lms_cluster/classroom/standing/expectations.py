"""Which work is expected of a student. Every feature that lists, reminds or judges students asks here.

`people/enrolments.py` says who was in the class or in a section at some time, which also decides who is
expected at a meeting.
"""

from collections.abc import Collection, Sequence
from functools import cache, cached_property, lru_cache

from peewee import JOIN, Expression, Query, fn

from lms_cluster.classroom.deadline_minutes import has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.people.accounts import class_list, is_in_class
from lms_cluster.classroom.people.enrolments import Enrolments
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.grade_versions import has_not_ended, is_newest
from lms_cluster.classroom.standing.resits import resit_takers
from lms_cluster.classroom.standing.stored_rules import voluntary_assignments
from protos import lms_pb2 as lms
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.grading import GradeVersion
from storage.state.models.peer_review import ReviewGrading
from storage.state.models.people import User
from storage.state.models.polls import AttendanceGrading
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import RatingGrading
from storage.state.sets import among, values

Pairs = set[tuple[int, str]]
"""Each has an assignment's number and a username."""


class Expectations:
    """For some assignments and some students of the class. Each fact is read when it is first needed.

    Without `with_drafts`, only released grades and excuses count, so the answers may be shown to students.
    """

    def __init__(
        self, assignments: Sequence[Assignment], students: Collection[str], *, with_drafts: bool
    ) -> None:
        self._assignments = {row.number: row for row in assignments}
        self._students, self._with_drafts = students, with_drafts

    def is_outstanding(self, assignment: int, student: str) -> bool:
        """Whether the work is expected, and the student has neither handed it in nor got points for it."""
        return (assignment, student) not in self.settled and (assignment, student) not in self.not_expected

    def duty(self, assignment: int, student: str, due_ms: int, now_ms: int) -> lms.Duty.ValueType:
        """`due_ms`: the student's own due date."""
        is_owed = assignment not in self.optional and not self._assignments[assignment].on_paper
        if not is_owed or (assignment, student) in self.settled:
            return lms.DUTY_NONE
        if not has_passed_ms(due_ms, now_ms):
            return lms.DUTY_OPEN
        return lms.DUTY_NONE if (assignment, student) in self.joined_later else lms.DUTY_MISSING

    def is_missing(self, assignment: int, student: str, due_ms: int, now_ms: int) -> bool:
        return self.duty(assignment, student, due_ms, now_ms) == lms.DUTY_MISSING

    @cached_property
    def optional(self) -> set[int]:
        """The numbers of the assignments that are never missing, such as extra credit, resits and those
        that are unpublished."""
        rows = self._assignments.values()
        optional = {number for number, quiz in quizzes_of(list(self._assignments)).items() if quiz.practice}
        optional |= {row.number for row in rows if row.withdrawn_ms is not None or not is_published(row)}
        for past_term in {row.past_term for row in rows}:
            optional.update(voluntary_assignments(past_term))
        return optional

    @cached_property
    def settled(self) -> Pairs:
        """The work that is handed in, is excused, or has points."""
        return set(_settled(self._with_drafts).tuples(list(self._assignments), sorted(self._students)))

    @cached_property
    def excused(self) -> Pairs:
        """An excuse counts unless a later attempt has a grade."""
        rows = _graded(self._with_drafts).tuples(list(self._assignments), sorted(self._students))
        newest = {(number, student): is_excuse for number, student, is_excuse in rows}
        return {key for key, is_excuse in newest.items() if is_excuse}

    @property
    def exempt(self) -> Pairs:
        return self.excused | self.not_expected

    @cached_property
    def not_expected(self) -> Pairs:
        """The work that a student need not do, although nobody has excused them."""
        return self.joined_later | self.needless_resits

    @cached_property
    def needless_resits(self) -> Pairs:
        """The student's first try is too good to be replaced."""
        takers = resit_takers(list(self._assignments.values()), self._students)
        return {
            (number, each) for number, own in takers.items() for each in self._students if each not in own
        }

    @cached_property
    def joined_later(self) -> Pairs:
        """The work that was published and due before the student joined the class, unless it is settled.
        An extension to a later time makes it expected."""
        late: Pairs = set()
        for past_term in sorted({row.past_term for row in self._assignments.values()}):
            late |= self._joined_later_in(past_term)
        return late - self.settled if late else late

    def _joined_later_in(self, past_term: int) -> Pairs:
        rows = [row for row in self._assignments.values() if row.past_term == past_term]
        enrolments = Enrolments(self._students, past_term)
        # Work that is entered afterwards, with an earlier date, is for the class of that moment.
        times = {row.number: max(last_ms(row.due_ms), row.created_ms) for row in rows}
        late = {(number, each) for number, at_ms in times.items() for each in enrolments.joined_after(at_ms)}
        if not late:
            return late
        dates = Extensions.of({number for number, _ in late}, {student for _, student in late})
        return {
            (number, student)
            for number, student in late
            if enrolments.has_joined_after(
                student, max(times[number], last_ms(dates.due_ms(self._assignments[number], student)))
            )
        }


def calculated_columns() -> set[int]:
    """The numbers of the assignments whose grades are made from attendance, reviews or ratings. They are on
    paper, but nobody sits them like an exam. A new term's copy of one is known by its title."""
    targets: list[Query] = [
        AttendanceGrading.select(AttendanceGrading.assignment),
        ReviewGrading.select(ReviewGrading.target).where(ReviewGrading.target != ReviewGrading.assignment),
        RatingGrading.select(RatingGrading.target).where(RatingGrading.target != RatingGrading.assignment),
    ]
    if not (numbers := [number for query in targets for number in values(query)]):
        return set()
    titles = values(Assignment.select(Assignment.title).where(among(Assignment.number, numbers)))
    columns = Assignment.select(Assignment.number).where(Assignment.on_paper, among(Assignment.title, titles))
    return set(values(columns))


def not_expected_to_do(assignment: Assignment) -> list[str]:
    """The usernames of the students who need not do the work, although nobody has excused them."""
    students = values(class_list(assignment.past_term))
    return sorted(name for _, name in Expectations([assignment], students, with_drafts=True).not_expected)


def exempt_from(assignment: Assignment) -> set[str]:
    """Like `not_expected_to_do`, with those who are excused, also by a draft. They owe none of its reviews
    and ratings, and are excused from the columns for these."""
    expectations = Expectations([assignment], values(class_list(assignment.past_term)), with_drafts=True)
    return {name for _, name in expectations.exempt}


def is_settled(*, with_drafts: bool) -> Expression:
    """A condition on Submission: it was handed in, is excused, or has points."""
    grades = GradeVersion.select().where(GradeVersion.submission == Submission.number)
    grades = grades.where(is_newest(released=not with_drafts))
    grades = grades.where(GradeVersion.excused | (GradeVersion.points + GradeVersion.hundredths > 0))
    condition: Expression = (Submission.attempt > 0) | fn.EXISTS(grades)
    return condition


@lru_cache(maxsize=8)
def without_submission(past_term: int) -> CachedSelect[Assignment]:
    """A grade for work that was not handed in has a submission, too."""
    return _students_without(Submission.attempt >= 0, past_term)


@lru_cache(maxsize=8)
def unsettled(past_term: int) -> CachedSelect[Assignment]:
    """Draft grades count."""
    return _students_without(is_settled(with_drafts=True), past_term)


def _students_without(condition: Expression, past_term: int) -> CachedSelect[Assignment]:
    """Selects the Pairs of the class that have no Submission which meets the condition."""
    own = Submission.select().where(
        Submission.assignment == Assignment.number, Submission.student == User.username
    )
    return CachedSelect(
        Assignment.select(Assignment.number, User.username)
        .join(User, JOIN.CROSS)
        .where(
            Assignment.number.in_(LIST_PARAMETER), is_in_class(past_term), ~fn.EXISTS(own.where(condition))
        )
    )


@cache
def _settled(with_drafts: bool) -> CompiledSelect[Submission]:
    return CompiledSelect(
        Submission.select(Submission.assignment, Submission.student)
        .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(LIST_PARAMETER))
        .where(is_settled(with_drafts=with_drafts))
    )


@cache
def _graded(with_drafts: bool) -> CompiledSelect[Submission]:
    """Selects whether each graded attempt is excused, the oldest first."""
    return CompiledSelect(
        Submission.select(Submission.assignment, Submission.student, GradeVersion.excused)
        .join(GradeVersion)
        .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(LIST_PARAMETER))
        .where(is_newest(released=not with_drafts), has_not_ended())
        .order_by(Submission.attempt)
    )
