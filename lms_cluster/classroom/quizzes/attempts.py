"""A student's unfinished attempt, and how they finish it: with the last answer, or by handing it in.

It then becomes a submission with a released grade, or waits for staff if it has an essay. A request that
replaces or hands in answers names their revisions, so it never acts on one that the student has not seen.
"""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.audit import record_action
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.access import require_open
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.quiz_content.draws import places_of
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, stored_draw
from lms_cluster.classroom.quizzes.answer_times import Times, latest_times, times_of_answer
from lms_cluster.classroom.quizzes.attempt_rows import (
    assignment_to_answer,
    current_ordinal,
    find_attempt,
    unfinished_rows,
)
from lms_cluster.classroom.quizzes.drafts import confirm_drafts, delete_answers, require_unanswered
from lms_cluster.classroom.quizzes.held_scores import holds_scores
from lms_cluster.classroom.quizzes.late_answers import end_attempts
from lms_cluster.classroom.quizzes.open_questions import forget_open_question
from lms_cluster.classroom.quizzes.quiz_grades import AnswerSheet, finish
from lms_cluster.classroom.rules_versions import CHANGED_ANSWERS_VERSION
from lms_cluster.classroom.standing.former_releases import hidden_students
from lms_cluster.classroom.submissions.submissions import submission_item
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission, SubmissionReceipt

_mark_handed_in = CompiledStatement(
    QuizAnswer.update(is_handed_in=PARAMETER).where(QuizAnswer.submission == PARAMETER)
)
_receipt = CompiledSelect(
    SubmissionReceipt.select(SubmissionReceipt, Submission)
    .join(Submission)
    .where(Submission.number == PARAMETER)
)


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
    # The request names the revisions of the answers.
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def hand_in_quiz(data: lms.NewQuizHandIn, context: ApplyContext) -> lms.PostResponse:
    """The attempt counts from its latest answer, as at the close, so the button makes nobody late."""
    assignment = assignment_to_answer(data.assignment_id, context.author.username)
    quiz, student = quiz_of(assignment), context.author.username
    ordinal = current_ordinal(assignment, student, data.attempt)
    attempt, (rows, undecided) = (
        find_attempt(assignment, student, ordinal),
        unfinished_rows(assignment, student),
    )
    if not (attempt and attempt.deadline_ms):
        dates = due_dates(assignment, student)
        require_open(
            assignment, dates, ordinal, times_of_answer(assignment, dates, rows, context).answered_ms
        )
    response = hand_in(assignment, quiz, data, (rows, undecided), context)
    end_attempts(assignment, {student: ids.SUBMISSION.number(response.item.id)}, context)
    return response


def hand_in(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizHandIn,
    unfinished: tuple[list[QuizAnswer], list[QuizAnswer]],
    context: ApplyContext,
) -> lms.PostResponse:
    (rows, undecided), student = unfinished, context.author.username
    draw = draw_in(stored_draw(assignment, quiz, student, data.attempt))
    if list(data.revisions) != [_revision_of(place, rows) for place in places_of(quiz, draw)]:
        raise lms_error("ANSWERS_CHANGED")
    if not rows:
        raise lms_error("NOTHING_ANSWERED")
    delete_answers(undecided)
    forget_open_question(assignment, student)
    answers = confirm_drafts(quiz, rows)
    return finish_attempt(assignment, quiz, data.attempt, answers, latest_times(answers), context)


def finish_attempt(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempt: int,
    answers: Sequence[QuizAnswer],
    times: Times,
    context: ApplyContext,
) -> lms.PostResponse:
    """Finishes the author's attempt, which has no drafts. The response has its submission."""
    draw = draw_in(stored_draw(assignment, quiz, context.author.username, attempt))
    sheet = AnswerSheet(
        context.author.username, {row.question: row.given for row in answers}, times, draw=draw
    )
    (number,) = finish(assignment, quiz, [(sheet, attempt)], context)
    if context.version >= CHANGED_ANSWERS_VERSION:
        _mark_handed_in.run(True, number)
    (receipt,) = _receipt.rows(number)
    is_held = holds_scores(assignment, quiz, context.now_ms)
    waits = is_held or bool(hidden_students(assignment.number, [sheet.student]))
    essays = None if waits else essay_attempts({number: assignment.number}).get(number)
    item = submission_item(receipt.submission, shown_name(context.author), (), receipt, essays)
    item.submission.late, item.submission.graded = receipt.submission.late, essays is None and not waits
    item.submission.score_waits = is_held
    record_action(context, "submit", item.id)
    return context.accepted(item)
