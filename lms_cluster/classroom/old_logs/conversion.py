"""Converts what earlier rules have stored, in the transaction of the first command of newer ones.

These steps are not in `storage/migrations/`, because they change replicated rows: all nodes must take them at
the same log entry, or their state hashes would differ during an upgrade. A released step never changes.
"""

from peewee import fn

from lms_cluster.classroom.assignments.assignment_versions import count_changes
from lms_cluster.classroom.assignments.total_groups import keep_graded_work_uncounted
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.old_logs.copied_grades import link_copied_grades
from lms_cluster.classroom.old_logs.held_answers import held_work
from lms_cluster.classroom.questions.faq_copies import remove_copies_of_earlier_rules
from lms_cluster.classroom.quiz_content.quiz_questions import answer_message, quiz_of
from lms_cluster.classroom.quizzes.attempt_rows import attempt_for_late_answer
from lms_cluster.classroom.quizzes.open_questions import mark_unnoted_quizzes
from lms_cluster.classroom.rules_versions import (
    ATTEMPTS_VERSION,
    CALCULATIONS_VERSION,
    GROUP_CHOICE_VERSION,
    QUIZ_DRAFTS_VERSION,
    RELEASED_ZEROS_VERSION,
)
from lms_cluster.classroom.standing.kept_grades import review_grades, reviewed_rules
from protos import lms_pb2 as lms
from storage.state.models.attempts import LateAnswer
from storage.state.models.quizzes import Quiz, QuizAnswer
from storage.state.models.submissions import Submission


def convert_state(context: ApplyContext) -> None:
    """Does nothing unless the version of the rules has changed since the last command."""
    reviewed = reviewed_rules() or 0
    if reviewed == context.version:
        return
    review_grades(context)
    if reviewed < QUIZ_DRAFTS_VERSION <= context.version:
        mark_unnoted_quizzes(context.now_ms)
    if reviewed < ATTEMPTS_VERSION <= context.version:
        _convert_held_answers(context)
    if reviewed < RELEASED_ZEROS_VERSION <= context.version:
        # An upgrade changes no grade, so a quiz that has closed before it gives no zeros.
        Quiz.update(zeros_given_ms=context.now_ms).execute()
    if reviewed < GROUP_CHOICE_VERSION <= context.version:
        keep_graded_work_uncounted()
    if reviewed < CALCULATIONS_VERSION <= context.version:
        link_copied_grades()
    if not reviewed:
        remove_copies_of_earlier_rules(context)


def _convert_held_answers(context: ApplyContext) -> None:
    """Makes each answer that waits a late answer of its attempt, so that further ones join it."""
    waiting = QuizAnswer.select(QuizAnswer, Submission).join(Submission)
    waiting = waiting.where(QuizAnswer.held_for > 0, Submission.attempt < 0, Submission.sent_ms > 0)
    # A command that was on its way can bring the earlier rules back for a moment.
    waiting = waiting.where(~fn.EXISTS(LateAnswer.select().where(LateAnswer.submission == Submission.number)))
    for row in list(waiting.order_by(QuizAnswer.number)):
        if not row.given:  # erased
            continue
        assignment = row.assignment
        question = quiz_of(assignment).questions[row.question]
        given = answer_message(row.question, question, row.given, 0, graded=False)
        request = lms.NewQuizAnswer(
            question=row.question,
            version=count_changes(assignment),
            choices=given.choices,
            open_items=given.open_items,
            number=given.number,
            text=given.text,
        )
        LateAnswer.create(
            attempt=attempt_for_late_answer(assignment, row.student_id, row.held_for, context),
            request=request.SerializeToString(deterministic=True),
            claimed_ms=held_work(row).sent_ms,
            received_ms=row.received_ms,
            revision=row.revision,
            submission=row.submission_id,
        )
