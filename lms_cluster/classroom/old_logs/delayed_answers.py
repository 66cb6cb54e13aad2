"""An answer that reaches the nodes after its attempt has ended, for example because the bot was down or the
browser offline. Its time is only the client's word, and the right answers may be public by now. So it is held
with a copy of the attempt's other answers, until an instructor accepts it."""

from functools import partial

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import DueDates, due_dates
from lms_cluster.classroom.old_logs.held_answers import (
    AGAIN_NOTE,
    TYPED_NOTE,
    delayed_places,
    missed_deadlines,
    replace_versions,
    store_copies,
    waiting_answers,
    with_held_answers,
)
from lms_cluster.classroom.quiz_content.earlier_questions import stored_answer
from lms_cluster.classroom.quiz_content.essays import is_not_held
from lms_cluster.classroom.quiz_content.quiz_questions import fix_marking_rules
from lms_cluster.classroom.quizzes.answer_times import (
    Times,
    possible_made_ms,
    time_of_typing,
    with_disclosure,
)
from lms_cluster.classroom.quizzes.drafts import fitting_text, require_unanswered, settle_drafts
from lms_cluster.classroom.quizzes.open_questions import question_at_close
from lms_cluster.classroom.quizzes.quiz_grades import hold, notify_staff, sheets_of
from lms_cluster.classroom.quizzes.undecided_texts import UNDECIDED_NOTE
from lms_cluster.classroom.submissions.submissions import later_attempt
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import ANSWER_DELAY_MAX_MS, QUIZ_DRAFT_SEPARATOR, QUIZ_DRAFTS_MAX, QUIZ_HELD_CHARACTERS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import next_number

VERSIONS_MAX = 3
"""An answer is held as it was at the due date, at the close, and in the end."""


def time_if_delayed(
    assignment: Assignment, dates: DueDates, data: lms.NewQuizAnswer, times: Times, context: ApplyContext
) -> int | None:
    """Returns when an answer to the open attempt was given, if it has waited on its way or has missed a
    deadline by that. Earlier clients send neither drafts nor revisions, and expect no answer to move."""
    if not (data.draft or data.HasField("replaces")):
        return None
    made_ms = time_of_typing(assignment, data, context) or possible_made_ms(assignment, context)
    made_ms = made_ms or times.claimed_ms
    has_waited = data.was_offline or made_ms < context.now_ms - ANSWER_DELAY_MAX_MS
    has_missed = missed_deadlines(dates, made_ms) < missed_deadlines(dates, context.now_ms)
    return made_ms if has_waited or has_missed else None


def time_to_hold(
    assignment: Assignment,
    dates: DueDates,
    data: lms.NewQuizAnswer,
    open_attempt: int,
    times: Times,
    context: ApplyContext,
) -> int | None:
    """Returns the time that an instructor can accept, if the request has an answer that must be held. A
    client that names no revision would take the held submission for its finished attempt."""
    is_given = bool(data.text or data.choices or data.number) and not data.clear
    is_answer = data.draft or (data.HasField("replaces") and is_given)
    if not is_answer or data.remove_draft or not 0 < data.attempt <= open_attempt:
        return None
    is_closed = dates.is_closed(times.answered_ms)
    if not (typed_ms := time_of_typing(assignment, data, context)):
        return _timely_ms(assignment, dates, data, context) if is_closed else None
    has_ended = is_closed or data.attempt < open_attempt
    return typed_ms if has_ended and (data.was_offline or not dates.is_closed(typed_ms)) else None


def _timely_ms(
    assignment: Assignment, dates: DueDates, data: lms.NewQuizAnswer, context: ApplyContext
) -> int | None:
    """When the answer was sent, if that may have been before the close. Of a text that is sent again, the
    nodes know only when its question was shown."""
    if data.sent_again and (data.draft or data.text):
        shown = question_at_close(assignment, context.author.username)
        is_for_it = shown and (shown.attempt, shown.question) == (data.attempt, data.question)
        return shown.shown_ms if shown and is_for_it else None
    made_ms = possible_made_ms(assignment, context)
    return made_ms if made_ms and not dates.is_closed(made_ms) else None


def _before_change(
    data: lms.NewQuizAnswer, place: int, given: str, rows: list[QuizAnswer]
) -> list[QuizAnswer]:
    """What the held work keeps of the attempt. The stored rows stay as they are."""
    if not data.draft:
        return [row for row in rows if row.question != place or (row.given == given and not row.is_draft)]
    for row in rows:
        row.is_draft = row.is_draft or row.question == place
    return rows


def _unseen_text(quiz: lms.NewQuiz, data: lms.NewQuizAnswer, place: int, rows: list[QuizAnswer]) -> str:
    """Returns what the student has answered on another device, so that the grader reads both texts."""
    own = [row for row in rows if row.question == place]
    text = QUIZ_DRAFT_SEPARATOR.join(row.text for row in own)
    if any(row.revision == data.replaces for row in own[-1:]):  # the field has shown only its own part
        text = text.rpartition(QUIZ_DRAFT_SEPARATOR + TYPED_NOTE)[0]
    is_included = data.text.startswith(text) if quiz.questions[place].essay else data.text == text
    return "" if is_included else text


def _work_so_far(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    place: int,
    made_ms: int,
    context: ApplyContext,
) -> tuple[list[QuizAnswer], list[Submission]]:
    """Returns the newest answers of the attempt that make an answer of this time no later, and the held
    submissions that can be replaced. Raises LmsError ANSWER_FULL."""
    student = context.author.username
    missed = partial(missed_deadlines, due_dates(assignment, student))
    own = (Submission.assignment == assignment.number) & (Submission.student == student)
    work = list(Submission.select().where(own).order_by(Submission.number))
    held = [each for each in work if each.is_held]
    without_text = sum(not (each.essay or each.short_text) for each in quiz.questions)
    if len(held) >= QUIZ_DRAFTS_MAX + VERSIONS_MAX * without_text:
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
    given = [row for row in answers.where(is_not_held()) if row.submission_id or not since_then]
    if not since_then and all(row.submission_id for row in given):
        # The close may have ended the attempt without counting it.
        since_then = [
            each for each in held if each.number > earlier and each.received_ms < each.submitted_ms
        ][-1:]
        given += [row for each in since_then for row in answers.where(QuizAnswer.submission == each.number)]
    last_ms = max((row.claimed_ms for row in given), default=0)
    complete = [each for each in waiting if each.sent_ms >= last_ms]
    timely = [each for each in complete if missed(each.sent_ms) <= missed(max(made_ms, last_ms))]
    sources = sorted(timely, key=lambda each: missed(each.sent_ms)) or since_then
    source = sources[-1].number if sources else None
    rows = [row for row in answers.order_by(QuizAnswer.number) if row.submission_id == source]
    outdated = {each.number for each in waiting if each not in complete}
    delayed = [
        row for row in waiting_answers(assignment, [student])[student] if row.submission_id in outdated
    ]
    return with_held_answers(rows, data.attempt, delayed), complete if assignment.best_attempt else waiting


def _end_of_earlier_attempts(assignment: Assignment, student: str, attempt: int) -> int:
    """Work from before this time would count as replaced by one of these attempts."""
    own = (Submission.assignment == assignment.number) & (Submission.student == student)
    earlier = Submission.select().where(own, Submission.attempt > 0, Submission.attempt < attempt)
    return max((each.sent_ms or each.submitted_ms for each in earlier), default=0)


def _is_repeated(row: QuizAnswer, answer: str, text: str, is_typed: bool) -> bool:
    if answer:
        return bool(row.held_for) and row.answer == answer
    return is_typed and row.text.endswith(TYPED_NOTE + QUIZ_DRAFT_SEPARATOR + text)


def hold_answer(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    place: int,
    made_ms: int,
    context: ApplyContext,
) -> int:
    """Returns the number of the held submission. It includes an earlier one that still waits. A version
    from after a later deadline gets the answer too. Raises LmsError QUESTION_ANSWERED, ANSWER_FULL."""
    student, is_typed = context.author.username, bool(time_of_typing(assignment, data, context))
    answer = stored_answer(data, quiz, context.version)
    made_ms = max(made_ms, _end_of_earlier_attempts(assignment, student, data.attempt))
    rows, waiting = _work_so_far(assignment, quiz, data, place, made_ms, context)
    times = Times(max([made_ms, *(row.claimed_ms for row in rows)]), context.now_ms)
    for row in rows:
        if row.question == place and row.submission_id and _is_repeated(row, answer, data.text, is_typed):
            QuizAnswer.update(revision=context.index).where(QuizAnswer.number == row.number).execute()
            return row.submission_id
    notes = [AGAIN_NOTE] if data.sent_again else []
    if is_typed:
        notes = [_unseen_text(quiz, data, place, rows), TYPED_NOTE]
    if data.HasField("replaces") and (quiz.questions[place].essay or not quiz.practice):
        rows = _before_change(data, place, answer or data.text, rows)
    require_unanswered(assignment, place, rows)
    text = UNDECIDED_NOTE if data.undecided_sha256 else data.text
    if not (is_typed or answer):  # it is too late to shorten a field, so staff decide about a long one
        text = fitting_text(quiz, place, text, rows)
    text = "" if answer else QUIZ_DRAFT_SEPARATOR.join(filter(None, [*notes, text]))
    if len(text) + sum(len(row.text) for row in rows) > QUIZ_HELD_CHARACTERS_MAX:
        raise lms_error("ANSWER_FULL", question=place + 1)
    new = QuizAnswer(
        question=place,
        answer=answer,
        text=text,
        is_draft=not answer,
        revision=context.index,
        **times._asdict(),
    )
    if not data.undecided_sha256 or any(row.held_for for row in rows if row.question == place):
        new.held_for = data.attempt
    fix_marking_rules(assignment, context.version)
    is_new = QuizAnswer.number >= next_number(QuizAnswer)
    store_copies(assignment, student, [*rows, new])
    # A field is one text with one time, so no part of it can be marked as late.
    is_message = ~QuizAnswer.text.contains(TYPED_NOTE)
    settle_drafts(assignment, quiz, is_new & is_message if is_typed or answer else is_new, marks=False)
    sheet = sheets_of(assignment, is_new, QuizAnswer.student)[student]
    sheet = sheet._replace(
        times=with_disclosure(assignment, student, sheet.times, context.now_ms),
        delayed=delayed_places([*rows, new]),
    )
    (number,) = hold(assignment, quiz, [sheet], context)
    QuizAnswer.update(submission=number).where(is_new).execute()
    if all(each.is_declined or later_attempt(each) for each in waiting):
        notify_staff(number, student, context)
    dates, sent_ms = due_dates(assignment, student), sheet.times.claimed_ms
    replace_versions(waiting, dates, sent_ms)
    missed = missed_deadlines(dates, max(made_ms, sent_ms))
    if later := [each.sent_ms for each in waiting if missed_deadlines(dates, each.sent_ms) > missed]:
        hold_answer(assignment, quiz, data, place, min(later), context)
    return number
