"""Unpublishes an assignment or quiz and publishes it, and what that means for students' work."""

from collections.abc import Iterator

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.review_settings import reviews_end_ms
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms, has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.deadlines.time_limits import has_open_timed_attempt
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import Showing
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.questions.outdated_answers import mark_withdrawn
from lms_cluster.classroom.questions.resumed_answers import resume_answers
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.quizzes.outages import note_uptime
from lms_cluster.classroom.quizzes.timed_attempts import resume_attempts
from lms_cluster.classroom.rules_versions import RELEASED_ZEROS_VERSION, RETURNING_WORK_VERSION
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.times import DAY_MS, utc
from lms_cluster.classroom.week_members import week_of, with_its_week
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.assignments import Assignment, AssignmentVersion, is_published
from storage.state.models.attempts import Attempt
from storage.state.models.grading import GradeVersion
from storage.state.models.quizzes import Quiz
from storage.state.models.schedule import clear_publication_time
from storage.state.models.submissions import Submission
from storage.state.sets import values

CLOSE_MS = DAY_MS
"""Staff are warned if students get an assignment back with less time than this."""


def hide_assignment(assignment: Assignment, context: ApplyContext) -> None:
    """Makes it unpublished, also if it is withdrawn."""
    if is_published(assignment):
        context.take_back(*with_its_week(ids.ASSIGNMENT.id(assignment.number)))
    week = week_of(ids.ASSIGNMENT.id(assignment.number))
    assignment.awaited_week_id = "" if week is None else ids.WEEK.id(week)
    assignment.unpublished_ms = _hidden_since_ms(assignment) or context.now_ms
    assignment.withdrawn_ms = None
    assignment.save()
    mark_withdrawn(ids.ASSIGNMENT.id(assignment.number), context)


def show_assignment(assignment: Assignment, how: Showing, context: ApplyContext) -> None:
    """Publishes an unpublished or withdrawn one. Before its opening date, nobody is notified."""
    since_ms = _hidden_since_ms(assignment) or context.now_ms
    if has_open_timed_attempt(assignment):
        note_uptime(context)  # while the clocks still stand, so that the pause does not count as an outage
    if how.is_new and not (is_published(assignment) or students_with_work(assignment)):
        # For students, and for the dates of the next term, it is created now.
        assignment.created_ms = context.now_ms
    assignment.awaited_week_id, assignment.unpublished_ms, assignment.withdrawn_ms = "", None, None
    is_open = has_opened(assignment, context.now_ms)
    is_back = assignment.announced_ms is not None and context.version >= RETURNING_WORK_VERSION
    if is_open and (how.is_new or assignment.announced_ms is None):
        assignment.announced_ms = context.now_ms
    assignment.save()
    id_ = ids.ASSIGNMENT.id(assignment.number)
    clear_publication_time(id_)
    if context.version >= RELEASED_ZEROS_VERSION:
        # Nobody has skipped a quiz that closed while it was hidden.
        Quiz.update(zeros_given_ms=context.now_ms).where(Quiz.assignment == assignment.number).execute()
    resume_answers(id_, context)
    resume_attempts(assignment, since_ms, context)
    if is_open and how.notifies:
        kind = lms.EVENT_KIND_ASSIGNMENT_OPENED if is_back else lms.EVENT_KIND_ASSIGNMENT_PUBLISHED
        context.notify(kind, id_, Audience.STUDENTS, how.author)


def _hidden_since_ms(assignment: Assignment) -> int | None:
    return assignment.unpublished_ms or assignment.withdrawn_ms


def is_known_as_it_is(assignment: Assignment) -> bool:
    """For a hidden one: whether students were told of it, and it has not changed since it was hidden."""
    changes = AssignmentVersion.select().where(
        AssignmentVersion.assignment == assignment.number,
        AssignmentVersion.replaced_ms >= (_hidden_since_ms(assignment) or 0),
    )
    return assignment.announced_ms is not None and not changes.exists()


def is_due_before(assignment: Assignment, time_ms: int) -> bool:
    """Whether students would first get it when it is due already, or in that minute."""
    is_first = assignment.announced_ms is None and not is_published(assignment)
    return is_first and first_ms(assignment.due_ms) <= time_ms and not assignment.on_paper


def students_with_work(assignment: Assignment) -> set[str]:
    """Those in the class who have handed in something, or have begun a draft or an attempt."""
    handed_in = Submission.select(Submission.student).where(
        Submission.assignment == assignment.number, Submission.attempt != 0
    )
    return {*values(handed_in.where(Submission.student.in_(class_list()))), *values(_attempts(assignment))}


def _attempts(assignment: Assignment) -> ModelSelect[Attempt]:
    """Selects the students of the class who have an attempt or a draft."""
    students = Attempt.select(Attempt.student).distinct()
    return students.where(Attempt.assignment == assignment.number, Attempt.student.in_(class_list()))


def hiding_effects(assignment: Assignment, context: ApplyContext) -> Iterator[Effect]:
    """The warnings before a published assignment is unpublished. They have no numbers of students who are at
    work, because these change by the second."""
    if not has_opened(assignment, context.now_ms):
        return
    number, title = assignment.number, assignment.title
    if (begun := _attempts(assignment).where(Attempt.ended_ms == 0)).exists():
        if begun.where(Attempt.deadline_ms > 0).exists():
            yield Effect("HIDES_TIMED_ATTEMPTS", number, title=title)
        else:
            yield Effect("HIDES_ATTEMPTS" if quizzes_of([number]) else "HIDES_DRAFTS", number, title=title)
    if due_times := _open_due_times(assignment, context.now_ms):
        yield Effect("HIDES_BEFORE_DUE", number, title=title, when=utc(min(due_times)))
    for reason, end_ms in _later_deadlines(assignment):
        if has_passed_ms(assignment.due_ms, context.now_ms) and not has_passed_ms(end_ms, context.now_ms):
            yield Effect(f"HIDES_{reason}", number, title=title, when=utc(end_ms))
    released = GradeVersion.select().join(Submission).where(is_newest(released=True))
    if released.where(Submission.assignment == number).exists():
        yield Effect("HIDES_FROM_TOTALS", number, title=title)


def showing_effects(assignment: Assignment, at_ms: int, context: ApplyContext) -> Iterator[Effect]:
    """The warnings before students get an assignment back at this time. A published one is hidden now."""
    if assignment.announced_ms is None and (
        assignment.on_paper or not has_passed_ms(assignment.due_ms, at_ms)
    ):
        return  # students get it for the first time, and are not late
    since_ms = _hidden_since_ms(assignment) or context.now_ms
    number, title = assignment.number, assignment.title
    if _attempts(assignment).where(Attempt.ended_ms == 0, Attempt.deadline_ms > since_ms).exists():
        yield Effect("RESUMES_TIMED_ATTEMPTS", number, title=title)
    due_times = _open_due_times(assignment, since_ms)
    if passed := [each for each in due_times if has_passed_ms(each, at_ms)]:
        yield Effect("DUE_WHILE_HIDDEN", number, title=title, when=utc(min(passed)), count=len(passed))
    elif due_times and last_ms(min(due_times)) < at_ms + CLOSE_MS:
        yield Effect("DUE_SOON_AFTER_HIDING", number, title=title, when=utc(min(due_times)))
    for reason, end_ms in _later_deadlines(assignment):
        if has_passed_ms(end_ms, at_ms) and not has_passed_ms(end_ms, since_ms):
            yield Effect(f"{reason}_ENDED_WHILE_HIDDEN", number, title=title, when=utc(end_ms))


def _open_due_times(assignment: Assignment, time_ms: int) -> list[int]:
    """The due date of each student who has yet to hand in, and was not late at this time."""
    if assignment.on_paper:
        return []
    students, extensions = values(class_list()), Extensions([assignment.number])
    expectations = Expectations([assignment], students, with_drafts=True)
    owing = (each for each in students if expectations.is_outstanding(assignment.number, each))
    due_times = (extensions.due_ms(assignment, each) for each in owing)
    return [each for each in due_times if not has_passed_ms(each, time_ms)]


def _later_deadlines(assignment: Assignment) -> Iterator[tuple[str, int]]:
    if assignment.reviews:
        yield "REVIEWS", reviews_end_ms(assignment, assignment.due_ms)
    if assignment.ratings_due_ms is not None:
        yield "RATINGS", assignment.ratings_due_ms
