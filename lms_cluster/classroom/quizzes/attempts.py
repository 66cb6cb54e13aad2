"""A student's unfinished attempt, and how they finish it: with the last answer, or by handing it in.

It then becomes a submission with a released grade, or waits for staff if it has an essay. A request that
replaces or hands in answers names their revisions, so it never acts on one that the student has not seen.
"""

from __future__ import annotations

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment
from lms_cluster.classroom.audit import record_action
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadlines.access import require_open
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quizzes.answer_times import Times, latest_times, times_of_answer
from lms_cluster.classroom.quizzes.drafts import confirm_drafts, delete_answers, require_unanswered
from lms_cluster.classroom.quizzes.open_questions import forget_open_question
from lms_cluster.classroom.quizzes.quiz_grades import Sheet, finish
from lms_cluster.classroom.rules_versions import CHANGED_ANSWERS_VERSION
from lms_cluster.classroom.submissions.submissions import attempt_count, submission_item
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission, SubmissionReceipt

_begun = CompiledSelect(
    QuizAnswer.select()
    .where((QuizAnswer.assignment == PARAMETER) & (QuizAnswer.student == PARAMETER))
    .where(without_index(QuizAnswer.submission).is_null())
    .order_by(QuizAnswer.number)
)
_mark_handed_in = CompiledStatement(
    QuizAnswer.update(is_handed_in=PARAMETER).where(QuizAnswer.submission == PARAMETER)
)
_receipt = CompiledSelect(
    SubmissionReceipt.select(SubmissionReceipt, Submission)
    .join(Submission)
    .where(Submission.number == PARAMETER)
)


def unfinished_rows(assignment: Assignment, student: str) -> tuple[list[QuizAnswer], list[QuizAnswer]]:
    """Returns the answers of the student's unfinished attempt and its undecided messages, oldest first."""
    rows = list(_begun.rows(assignment.number, student))
    return [row for row in rows if not row.undecided_sha256], [row for row in rows if row.undecided_sha256]


def new_revision(context: ApplyContext) -> int:
    return context.index if context.version >= CHANGED_ANSWERS_VERSION else 0


def _revision_of(place: int, rows: Sequence[QuizAnswer]) -> int:
    return max((row.revision for row in rows if row.question == place), default=0)


def require_replaceable(
    assignment: Assignment, quiz: lms.NewQuiz, place: int, revision: int, rows: Sequence[QuizAnswer]
) -> None:
    """Raises LmsError ANSWER_CHANGED; or QUESTION_ANSWERED if the student has got the right answer."""
    if quiz.practice and not quiz.questions[place].essay:
        require_unanswered(assignment, place, rows)
    if _revision_of(place, rows) != revision:
        raise lms_error("ANSWER_CHANGED", question=place + 1)


# The audit log records it as "submit".
@command(
    "hand_in_quiz",
    posted="quiz_hand_in",
    roles=STUDENT,
    action="hand in quizzes",
    label="a student hands in {assignment_id}",
    audit=AuditPolicy.NOT,
    since=12,
)
def hand_in_quiz(data: lms.NewQuizHandIn, context: ApplyContext) -> lms.PostResponse:
    """The attempt counts from its latest answer, as at the close, so the button makes nobody late."""
    assignment = changeable_assignment(data.assignment_id)
    quiz, student = quiz_of(assignment), context.author.username
    attempt = 1 + attempt_count(assignment, student)
    if data.attempt < attempt:
        raise lms_error("ATTEMPT_FINISHED", assignment=ids.ASSIGNMENT.id(assignment.number))
    (rows, undecided), dates = unfinished_rows(assignment, student), due_dates(assignment, student)
    require_open(assignment, dates, attempt, times_of_answer(assignment, dates, rows, context).answered_ms)
    if data.attempt != attempt:
        raise invalid_field("attempt", "WRONG_VALUE", expected=attempt, sent=data.attempt)
    if list(data.revisions) != [_revision_of(place, rows) for place in range(len(quiz.questions))]:
        raise lms_error("ANSWERS_CHANGED")
    if not rows:
        raise lms_error("NOTHING_ANSWERED")
    delete_answers(undecided)
    forget_open_question(assignment, student)
    answers = confirm_drafts(quiz, rows)
    return finish_attempt(assignment, quiz, attempt, answers, latest_times(answers), context)


def finish_attempt(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempt: int,
    answers: Sequence[QuizAnswer],
    times: Times,
    context: ApplyContext,
) -> lms.PostResponse:
    """Finishes the author's attempt, which has no drafts. The response has its submission."""
    sheet = Sheet(context.author.username, {row.question: row.given for row in answers}, times)
    (number,) = finish(assignment, quiz, [(sheet, attempt)], context)
    if context.version >= CHANGED_ANSWERS_VERSION:
        _mark_handed_in.run(True, number)
    (receipt,) = _receipt.rows(number)
    essays = essay_attempts({number: assignment.number}).get(number)
    item = submission_item(receipt.submission, shown_name(context.author), (), receipt, essays)
    item.submission.late, item.submission.graded = receipt.submission.late, essays is None
    record_action(context, "submit", item.id)
    return context.accepted(item)
