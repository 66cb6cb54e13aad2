"""A text that was sent before a quiz closed, and reaches the nodes too late to count, for example because the
bot was down. Its time is only the client's word, and the right answers may be public by now. So it is held
with a copy of the attempt's other answers, until an instructor accepts it."""

from __future__ import annotations

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import DueDates
from lms_cluster.classroom.quiz_content.essays import is_not_held
from lms_cluster.classroom.quiz_content.quiz_questions import fix_marking_rules
from lms_cluster.classroom.quizzes.answer_times import (
    Times,
    latest_times,
    possible_made_ms,
)
from lms_cluster.classroom.quizzes.drafts import (
    ANSWER_COLUMNS,
    fitting_text,
    require_unanswered,
    settle_drafts,
)
from lms_cluster.classroom.quizzes.open_questions import question_at_close
from lms_cluster.classroom.quizzes.quiz_grades import hold, sheets_of
from lms_cluster.classroom.quizzes.undecided_texts import UNDECIDED_NOTE
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFTS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, insert_rows, next_number

AGAIN_NOTE = "[Sent after the close. The student says that they had sent this text in time:]"


def timely_ms(
    assignment: Assignment, dates: DueDates, data: lms.NewQuizAnswer, context: ApplyContext
) -> int | None:
    """When the text was sent, if that may have been before the close. Of a text that is sent again, the nodes
    know only when its question was shown."""
    if data.sent_again:
        shown = question_at_close(assignment, context.author.username)
        is_for_it = shown and (shown.attempt, shown.question) == (data.attempt, data.question)
        return shown.shown_ms if shown and is_for_it else None
    made_ms = possible_made_ms(assignment, context)
    return made_ms if made_ms and not dates.is_closed(made_ms) else None


def _before_change(data: lms.NewQuizAnswer, place: int, rows: list[QuizAnswer]) -> list[QuizAnswer]:
    """What the held work keeps of the attempt. The stored rows stay as they are."""
    if not data.draft:
        return [row for row in rows if row.question != place or (row.text == data.text and not row.is_draft)]
    for row in rows:
        row.is_draft = row.is_draft or row.question == place
    return rows


def hold_text(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    place: int,
    made_ms: int,
    context: ApplyContext,
) -> int:
    """Returns the number of the held submission. It includes and replaces an earlier one that still waits.
    Raises LmsError QUESTION_ANSWERED, ANSWER_FULL."""
    student = context.author.username
    own = (Submission.assignment == assignment.number) & (Submission.student == student)
    work = list(Submission.select().where(own).order_by(Submission.number))
    held = [each for each in work if each.is_held]
    if len(held) >= QUIZ_DRAFTS_MAX:
        raise lms_error("ANSWER_FULL", question=place + 1)
    since_then = [each for each in work if each.attempt >= data.attempt]
    earlier = max((each.number for each in work if 0 < each.attempt < data.attempt), default=0)
    waiting = [each for each in held if each.sent_ms and not each.arrived_ms and each.number > earlier]
    answers = QuizAnswer.select().where(
        QuizAnswer.assignment == assignment.number,
        QuizAnswer.student == student,
        QuizAnswer.undecided_sha256 == "",
    )
    # After an extension, the student may have given answers that the waiting work lacks.
    last_ms = max((row.claimed_ms for row in answers.where(is_not_held())), default=0)
    complete = [each for each in waiting if each.sent_ms >= last_ms]
    source = max((each.number for each in complete or since_then), default=None)
    rows = [row for row in answers.order_by(QuizAnswer.number) if row.submission_id == source]
    if data.HasField("replaces") and (quiz.questions[place].essay or not quiz.practice):
        rows = _before_change(data, place, rows)
    require_unanswered(assignment, place, rows)
    sent_ms = max([made_ms, *(row.claimed_ms for row in rows)])
    copies = [(row.question, row.answer, row.text, row.is_draft, *latest_times([row])) for row in rows]
    text = UNDECIDED_NOTE if data.undecided_sha256 else data.text
    if data.sent_again:  # a row of its own, so that the note takes no room from a short text
        copies.append((place, "", AGAIN_NOTE, True, *Times(sent_ms, context.now_ms)))
    copies.append((place, "", fitting_text(quiz, place, text, rows), True, *Times(sent_ms, context.now_ms)))
    fix_marking_rules(assignment, context.version)
    is_new = QuizAnswer.number >= next_number(QuizAnswer)
    insert_rows(ANSWER_COLUMNS, [(assignment.number, student, *each) for each in copies])
    settle_drafts(assignment, quiz, is_new, marks=False)
    (number,) = hold(assignment, quiz, [sheets_of(assignment, is_new, QuizAnswer.student)[student]], context)
    QuizAnswer.update(submission=number).where(is_new).execute()
    Submission.update(sent_ms=0).where(among(Submission.number, [each.number for each in waiting])).execute()
    return number
