"""The question for a text that a student has seen, and not answered. The nodes learn of it before it is
shown. So every bot knows what a message may be for, and a student whose text never arrived is not taken for
one who did nothing."""

from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.quizzes.answer_times import (
    SENT_AGO_MAX_MS,
)
from lms_cluster.classroom.rules_versions import QUIZ_DRAFTS_VERSION
from lms_cluster.classroom.standing.kept_grades import reviewed_rules
from lms_cluster.classroom.submissions.submissions import attempt_count
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import OpenQuestion, Quiz
from storage.state.sets import among

_open = CompiledSelect(
    OpenQuestion.select().where((OpenQuestion.assignment == PARAMETER) & (OpenQuestion.student == PARAMETER))
)
_unnoted = CompiledSelect(
    Quiz.select(Quiz.assignment).where(Quiz.assignment == PARAMETER, Quiz.was_open_unnoted)
)


def open_question(assignment: Assignment, student: str) -> OpenQuestion | None:
    return next(iter(_open.rows(assignment.number, student)), None)


def note_open_question(assignment: Assignment, student: str, data: lms.NewQuizAnswer, time_ms: int) -> None:
    forget_open_question(assignment, student)
    OpenQuestion.create(
        assignment=assignment.number,
        student=student,
        attempt=data.attempt,
        question=data.question,
        version=data.version,
        shown_ms=time_ms,
        is_left=data.left,
    )


def forget_open_question(assignment: Assignment, student: str) -> None:
    if row := open_question(assignment, student):
        row.delete_instance()


def question_at_close(assignment: Assignment, student: str) -> OpenQuestion | None:
    """The open question, or the one that the student may have seen during the upgrade."""
    shown = open_question(assignment, student)
    if shown or not _unnoted.first(assignment.number) or attempt_count(assignment, student):
        return shown
    opened_ms = max(assignment.created_ms, assignment.opens_ms or 0)
    return OpenQuestion(attempt=1, question=0, version=0, shown_ms=opened_ms)  # 0 means the current version


def anybody_may_have_begun(assignment: Assignment, now_ms: int) -> bool:
    if (reviewed_rules() or 0) < QUIZ_DRAFTS_VERSION:
        return assignment.number in _awaiting_first_texts(now_ms)
    return _unnoted.first(assignment.number) is not None


def mark_unnoted_quizzes(now_ms: int) -> None:
    """Runs before the first command whose rules know open questions."""
    if numbers := _awaiting_first_texts(now_ms):
        Quiz.update(was_open_unnoted=True).where(among(Quiz.assignment, numbers)).execute()


def _awaiting_first_texts(now_ms: int) -> list[int]:
    """The quizzes that begin with a question for a text, and for which one can still be accepted."""
    opened = {row.number: row for row in Assignment.select().join(Quiz) if has_opened(row, now_ms)}
    extensions = Extensions(opened)
    return [
        number
        for number, quiz in quizzes_of(list(opened)).items()
        if any(each.essay or each.short_text for each in quiz.questions[:1])
        and not all(each.is_closed(now_ms - SENT_AGO_MAX_MS) for each in extensions.of_class(opened[number]))
    ]
