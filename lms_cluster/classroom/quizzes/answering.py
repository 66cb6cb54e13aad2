"""The one rule for answers: the last one that reaches its open attempt in time counts. A later one is kept
for staff. Without a time limit, one that is given after the close is refused, as released clients expect."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import count_changes, earlier_version
from lms_cluster.classroom.audit import record_action
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.access import require_open
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.quiz_content.draws import Draw, places_of
from lms_cluster.classroom.quiz_content.earlier_questions import (
    as_shown,
    may_be_answer,
    moved_request,
    stored_answer,
)
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, earlier_draw, stored_draw
from lms_cluster.classroom.quizzes.answer_times import possible_made_ms, time_of_typing, times_of_answer
from lms_cluster.classroom.quizzes.attempt_rows import (
    Deadline,
    assignment_to_answer,
    attempt_for_late_answer,
    begin_attempt,
    deadline_of,
    find_attempt,
    needs_start,
    quiz_without_help,
    unfinished_rows,
)
from lms_cluster.classroom.quizzes.drafts import delete_answers
from lms_cluster.classroom.quizzes.late_answers import end_attempts, keep_late_answer
from lms_cluster.classroom.quizzes.open_questions import question_at_close
from lms_cluster.classroom.quizzes.quizzes import answer_in_attempt, earlier_quiz, place_of
from lms_cluster.classroom.quizzes.undecided_texts import undecided_for
from lms_cluster.classroom.submissions.submissions import attempt_count, submissions_with_keys
from lms_cluster.classroom.validation import require_text
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from protos.limits import ANSWER_DELAY_MAX_MS, LAST_MESSAGE_MS, TEXT_CHARACTERS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt

_NAME_A_QUESTION = ("ANSWER_CHANGED", "ANSWER_FULL", "QUESTION_ANSWERED")
ANSWER_AGAIN_MS = 15 * 60_000
"""With less time before the due date, nobody is expected to give a delayed choice or number again."""


# The audit log records the answer that finishes an attempt, as "submit".
@command(
    "answer_quiz",
    posted="quiz_answer",
    roles=STUDENT,
    action="answer quizzes",
    label="a student answers a question of {assignment_id}",
    # An answer names its question and attempt.
    has_effects=False,
    audit=AuditPolicy.NOT,
    optional="version",
)
def answer_quiz(data: lms.NewQuizAnswer, context: ApplyContext) -> lms.PostResponse:
    assignment = assignment_to_answer(data.assignment_id, context.author.username)
    quiz, student = quiz_of(assignment), context.author.username
    attempt = find_attempt(assignment, student, data.attempt)
    is_exercise = quiz.practice and not (assignment.limit_minutes or data.was_offline)
    if is_exercise and (exam := quiz_without_help(student, context.now_ms)):
        raise lms_error("TUTOR_PAUSED", assignment=exam)
    stored = attempt.draw if attempt else stored_draw(assignment, quiz, student, data.attempt)
    seen = draw = draw_in(stored)
    if stored and data.HasField("version") and (earlier := earlier_version(assignment, data.version)):
        seen = earlier_draw(assignment, stored, (student, data.attempt), data.version, earlier.quiz)
    try:
        return _answer(assignment, quiz, seen.stored_request(data) if seen else data, attempt, draw, context)
    except LmsError as error:
        if draw and error.reason in _NAME_A_QUESTION:
            raise lms_error(error.reason, assignment=data.assignment_id, question=data.question + 1) from None
        raise


def _answer(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    attempt: Attempt | None,
    draw: Draw | None,
    context: ApplyContext,
) -> lms.PostResponse:
    """`data` has the indexes of the quiz."""
    student = context.author.username
    id_, ordinal = ids.ASSIGNMENT.id(assignment.number), 1 + attempt_count(assignment, student)
    rows, undecided = unfinished_rows(assignment, student)
    deadline, is_finished = deadline_of(assignment, student, attempt), data.attempt < ordinal
    if not is_finished and needs_start(assignment, attempt, rows):
        require_open(assignment, deadline.dates, ordinal, context.now_ms)
        raise lms_error("NOT_STARTED", assignment=id_)
    times = times_of_answer(
        assignment, deadline.dates, rows, context, time_of_typing(assignment, data, context)
    )
    # A time limit never takes the client's word. A node's time also covers its wait for a new leader.
    arrived_ms = context.now_ms if is_finished else context.accepted_ms or context.now_ms
    is_over = deadline.has_passed(arrived_ms if deadline.end_ms else times.answered_ms)
    claimed_ms = _claimed_ms(assignment, data, deadline, context) if 0 < data.attempt <= ordinal else None
    is_late = is_over or (is_finished and data.HasField("typed_at"))
    if claimed_ms and is_late:
        opened_ms = min(claimed_ms, deadline.dates.cutoff_ms or claimed_ms)
        require_open(assignment, deadline.dates, data.attempt, opened_ms)
    elif is_finished:
        raise lms_error("ATTEMPT_FINISHED", assignment=id_)
    elif not deadline.end_ms:
        require_open(assignment, deadline.dates, ordinal, times.answered_ms)
    elif is_over:
        raise lms_error("TIME_UP", assignment=id_)
    fits = True
    if shown := earlier_quiz(assignment, data, context):
        data, fits = _after_change(
            assignment, data, (shown, quiz, draw), deadline, claimed_ms, is_late, context
        )
    if fits and draw and not data.shown and place_of(assignment, quiz, data) not in draw.places:
        raise lms_error("QUESTION_CHANGED", assignment=id_)
    if claimed_ms and (is_late or not fits):
        delete_answers(undecided_for(data, undecided))
        return _keep(assignment, quiz, data, claimed_ms, fits, context)
    if attempt is None or attempt.ended_ms:
        begin_attempt(assignment, student, ordinal, context)
    response = answer_in_attempt(assignment, quiz, data, ordinal, (rows, undecided), times, context)
    if response.HasField("item"):
        end_attempts(assignment, {student: ids.SUBMISSION.number(response.item.id)}, context)
    return response


def _claimed_ms(
    assignment: Assignment, data: lms.NewQuizAnswer, deadline: Deadline, context: ApplyContext
) -> int | None:
    """When the client says that the answer was given. None if the request is not to be kept: a released
    client that names no revision would take the held submission for its finished attempt."""
    is_given = bool(data.text or data.choices or data.number) and not data.clear
    if data.remove_draft or not (data.draft or (is_given and (data.HasField("replaces") or deadline.end_ms))):
        return None
    typed_ms = time_of_typing(assignment, data, context)
    if data.sent_again and not typed_ms and (data.draft or data.text):
        shown = question_at_close(assignment, context.author.username)
        return (
            shown.shown_ms
            if shown and (shown.attempt, shown.question) == (data.attempt, data.question)
            else None
        )
    made_ms = min(typed_ms or possible_made_ms(assignment, context) or context.now_ms, context.now_ms)
    if deadline.end_ms:
        return None if data.draft and made_ms > deadline.end_ms + LAST_MESSAGE_MS else made_ms
    return made_ms if (typed_ms and data.was_offline) or not deadline.has_passed(made_ms) else None


def _after_change(
    assignment: Assignment,
    data: lms.NewQuizAnswer,
    quizzes: tuple[lms.NewQuiz, lms.NewQuiz, Draw | None],
    deadline: Deadline,
    claimed_ms: int | None,
    is_late: bool,
    context: ApplyContext,
) -> tuple[lms.NewQuizAnswer, bool]:
    """Moves a delayed answer to its question. Also returns False if it fits none, and the student cannot
    simply give it again. Raises LmsError QUESTION_CHANGED."""
    (shown, quiz, draw), now_ms = quizzes, context.now_ms
    read = as_shown(data, shown, context.version)
    made_ms = claimed_ms or now_ms
    has_waited = made_ms < now_ms - ANSWER_DELAY_MAX_MS or deadline.missed(made_ms) < deadline.missed(now_ms)
    is_delayed = is_late or has_waited or data.was_offline
    # With a draw, the student sees nothing of a new order.
    moved = moved_request(read, shown, quiz, context.version) if read and (is_delayed or draw) else None
    if moved and moved.question in places_of(quiz, draw):
        return moved, True
    if is_delayed:
        must_keep = is_late or (read and read.text) or deadline.missed(now_ms + ANSWER_AGAIN_MS)
        if claimed_ms and must_keep and (read or may_be_answer(data, shown, context.version)):
            stored_answer(read or data, shown, context.version)
            return read or data, False
    if read is None:
        raise lms_error("QUESTION_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
    return read, True


def _keep(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    claimed_ms: int,
    fits: bool,
    context: ApplyContext,
) -> lms.PostResponse:
    require_text("text", data.text, TEXT_CHARACTERS_MAX, optional=not data.text)
    kept = lms.NewQuizAnswer()
    kept.CopyFrom(data)
    if fits:
        kept.question, kept.version = place_of(assignment, quiz, data), count_changes(assignment)
    attempt = attempt_for_late_answer(assignment, context.author.username, data.attempt, context)
    claimed_ms = max(claimed_ms, attempt.started_ms if attempt.deadline_ms else 0)
    held = keep_late_answer(assignment, attempt, kept, claimed_ms, context)
    (item,) = submissions_with_keys(Search(context.author, own=True, now_ms=context.now_ms, keys=(held,)))
    item.submission.unmatched = not fits
    record_action(context, "submit", item.id)
    return context.accepted(item)
