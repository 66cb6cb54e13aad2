"""A score that is held back is a draft grade, so no total, list or export has it. The cluster releases it
when the quiz has closed for everybody."""

from collections.abc import Iterable

from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quizzes.answer_times import has_closed
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.quizzes import HeldScore
from storage.state.models.submissions import Submission
from storage.state.sets import insert_rows, values


def holds_scores(assignment: Assignment, quiz: lms.NewQuiz, now_ms: int) -> bool:
    """A practice quiz shows every mark at once, so it has nothing to hold."""
    settings = quiz.settings
    is_wanted = settings.hold_scores if settings.HasField("hold_scores") else settings.limit_minutes
    if quiz.practice or not is_wanted:
        return False
    if not has_passed_ms(assignment.cutoff_ms or 0, now_ms):
        return True
    return not has_closed(assignment, Extensions([assignment.number]).of_class(assignment), now_ms)


def release_time(
    assignment: Assignment, quiz: lms.NewQuiz, submissions: Iterable[int], now_ms: int
) -> int | None:
    """Returns `released_ms` for the grades of these new attempts. If it is None, they are noted as held."""
    if not holds_scores(assignment, quiz, now_ms):
        return now_ms
    insert_rows([HeldScore.submission, HeldScore.needs_staff], [(number, False) for number in submissions])
    return None


def held_scores(assignment: Assignment) -> set[int]:
    """Returns the numbers of the submissions."""
    held = HeldScore.select(HeldScore.submission).join(Submission)
    return set(values(held.where(Submission.assignment == assignment.number)))


def quizzes_to_release(now_ms: int) -> set[int]:
    held = Submission.number.in_(HeldScore.select(HeldScore.submission))
    rows = Assignment.select().where(
        Assignment.number.in_(Submission.select(Submission.assignment).where(held)),
        Assignment.withdrawn_ms.is_null(),
        IS_PUBLISHED,
    )
    return {row.number for row in list(rows) if not holds_scores(row, quiz_of(row), now_ms)}
