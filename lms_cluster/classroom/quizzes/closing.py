"""The cluster ends the attempts whose time is up."""

import json
from collections.abc import Sequence
from enum import Enum, auto

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.time_limits import has_open_timed_attempt
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quiz_content.stored_draws import newest_draws
from lms_cluster.classroom.quizzes.answer_times import Times
from lms_cluster.classroom.quizzes.attempt_rows import (
    deadline_of,
    open_attempts,
    timed_attempts,
    unfinished_rows,
)
from lms_cluster.classroom.quizzes.drafts import add_empty_drafts, settle_drafts
from lms_cluster.classroom.quizzes.held_scores import held_scores, quizzes_to_release
from lms_cluster.classroom.quizzes.late_answers import end_attempts
from lms_cluster.classroom.quizzes.outages import note_uptime
from lms_cluster.classroom.quizzes.quiz_grades import (
    IS_UNFINISHED,
    NEWEST_ATTEMPT,
    AnswerSheet,
    Marker,
    finish,
    hold,
    notify_staff,
    release_scores,
    sheets_of,
)
from lms_cluster.classroom.quizzes.undecided_texts import note_undecided, take_undecided
from lms_cluster.classroom.rules_versions import QUIZ_DRAFTS_VERSION
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.former_releases import hidden_students
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    StoredGrade,
    newest_grades,
)
from lms_cluster.classroom.submissions.stored_work import load_attempts
from lms_cluster.classroom.submissions.submissions import attempt_count
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import CloseQuiz
from protos.limits import ANSWER_DELAY_MAX_MS
from storage.state.connection import CompiledStatement
from storage.state.models.assignments import IS_PUBLISHED, Assignment, is_published
from storage.state.models.attempts import Attempt
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, update_rows, values

DECISION_MS = DAY_MS
"""So long after an outage, an attempt waits for staff to give its time back."""
_newest_held = NEWEST_ATTEMPT.order_by(Submission.attempt)
HOLD_ANSWERS = CompiledStatement(QuizAnswer.update(submission=_newest_held).where(IS_UNFINISHED))

declare_event(
    lms.EVENT_KIND_QUIZ_HANDED_IN,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="Your time for a quiz is up", de="Deine Zeit für ein Quiz ist um"),
)


def quizzes_to_close(now_ms: int) -> list[str]:
    """Ids of the quizzes that have closed for students with an unfinished attempt, or with a held score."""
    unfinished = QuizAnswer.select(QuizAnswer.assignment).where(QuizAnswer.submission.is_null())
    begun = Assignment.select().where(Assignment.number.in_(unfinished) & Assignment.withdrawn_ms.is_null())
    ended = list(
        begun.where(IS_PUBLISHED, Assignment.cutoff_ms < first_ms(now_ms)).order_by(Assignment.number)
    )
    timed = timed_attempts()
    numbers = {row.assignment_id for row, end_ms in timed if _is_over(row, end_ms, now_ms)}
    writing = {(row.assignment_id, row.student_id) for row, _ in timed}
    numbers |= {
        each.number
        for each in ended
        for name in closed_for(each, now_ms)
        if (each.number, name) not in writing
    }
    numbers |= quizzes_to_release(now_ms + ANSWER_DELAY_MAX_MS)  # it allows for that delay itself
    return [ids.ASSIGNMENT.id(number) for number in sorted(numbers)]


def _is_over(attempt: Attempt, end_ms: int, now_ms: int) -> bool:
    """A finished attempt shows its result, so time can be given back only while it is open."""
    return end_ms < now_ms and not (attempt.lost_ms and now_ms < attempt.recovered_ms + DECISION_MS)


def closed_for(assignment: Assignment, now_ms: int) -> list[str]:
    """Returns the students who have an unfinished attempt and can no longer answer, sorted."""
    authors = QuizAnswer.select(QuizAnswer.student).distinct().order_by(QuizAnswer.student)
    authors = authors.where(QuizAnswer.assignment == assignment.number, QuizAnswer.submission.is_null())
    extensions = Extensions([assignment.number])
    return [student for student in values(authors) if extensions.dates(assignment, student).is_closed(now_ms)]


def settle_texts(
    assignment: Assignment, quiz: lms.NewQuiz, attempts: Expression, context: ApplyContext
) -> set[str]:
    """Returns the students who have sent only undecided messages."""
    if context.version < QUIZ_DRAFTS_VERSION:
        return set()
    undecided = take_undecided(assignment, attempts)
    # With a time limit, stopping before a text is ordinary.
    has_written = among(QuizAnswer.student, [student for student, *_ in undecided])
    add_empty_drafts(assignment, quiz, attempts & has_written if assignment.limit_minutes else attempts)
    settle_drafts(assignment, quiz, attempts, undecided, marks=True)
    return note_undecided(assignment, undecided)


class Fate(Enum):
    COUNTS = auto()
    HELD = auto()
    DISCARDED = auto()


def fate_of_repeat(
    assignment: Assignment,
    sheet: AnswerSheet,
    parts: lms.EssayAttempt,
    before: tuple[StoredGrade | None, lms.EssayAttempt | None],
    penalties: Penalties,
    context: ApplyContext,
) -> Fate:
    """Unless the best attempt counts, an unfinished one replaces the one before, and must surely be better.
    `before` has the grade and the parts of that one."""
    grade, rival = before
    earned = parts.automatic + (parts.essays_max if assignment.best_attempt else 0)
    score, if_accepted = (
        earned - penalties.of(assignment, sheet.student, time_ms, earned).deducted_hundredths
        for time_ms in (sheet.times.answered_ms, sheet.times.claimed_ms)
    )
    is_excused = grade is not None and grade.excused
    if grade is not None:
        to_beat = grade.score
    elif rival is not None and not assignment.best_attempt:
        to_beat = rival.automatic + rival.essays_max
    else:
        return Fate.COUNTS
    if score > to_beat and not is_excused:
        return Fate.COUNTS
    if parts.essays_max and context.version >= QUIZ_DRAFTS_VERSION:
        is_harmless = assignment.best_attempt or (grade is not None and score == to_beat)
        return Fate.COUNTS if is_harmless and not is_excused else Fate.HELD
    return Fate.HELD if if_accepted > to_beat and not is_excused else Fate.DISCARDED


@when_due("close_quiz", Stage.GRADE)
def _due_closings(now_ms: int) -> list[CloseQuiz]:
    """Answers that were given in time may still be on their way."""
    return [CloseQuiz(assignment_id=id_) for id_ in quizzes_to_close(now_ms - ANSWER_DELAY_MAX_MS)]


@command(
    "close_quiz",
    roles=CLUSTER,
    action="grade unfinished quizzes",
    label="{assignment_id} closes",
    once=False,
)
def close_quiz(data: CloseQuiz, context: ApplyContext) -> lms.PostResponse:
    assignment, now_ms = existing_assignment(data.assignment_id), context.now_ms
    if has_open_timed_attempt(assignment):
        note_uptime(context)
    timed = timed_attempts(assignment)
    students = set(closed_for(assignment, now_ms)) - {row.student_id for row, _ in timed}
    students |= {
        row.student_id for row, end_ms in timed if _is_over(row, end_ms, now_ms - ANSWER_DELAY_MAX_MS)
    }
    if not students and assignment.number in quizzes_to_release(now_ms):
        release_scores(assignment, context)
        return context.accepted()
    if not students or assignment.withdrawn_ms is not None or not is_published(assignment):
        raise lms_error("NO_UNFINISHED_QUIZ", assignment=data.assignment_id)
    close_attempts(assignment, sorted(students), context)
    return context.accepted()


def close_attempts(assignment: Assignment, students: Sequence[str], context: ApplyContext) -> None:
    """Grades these students' open attempts with what was saved. One with a time limit always counts, since
    its questions were seen. Another one that might lower a grade is set aside: see `fate_of_repeat`."""
    quiz, is_begun = (
        quiz_of(assignment),
        QuizAnswer.submission.is_null() & among(QuizAnswer.student, students),
    )
    own = (Submission.assignment == assignment.number) & among(Submission.student, students)
    started = {
        row.student_id: row.started_ms for row in open_attempts(assignment, students) if row.deadline_ms
    }
    not_begun = settle_texts(assignment, quiz, is_begun, context)
    is_timed = (QuizAnswer.assignment == assignment.number) & among(QuizAnswer.student, started)
    QuizAnswer.update(is_handed_in=True).where(is_begun, is_timed).execute()
    begun = sheets_of(assignment, is_begun, QuizAnswer.student)
    newest, grades = {each.student: each for each in load_attempts(own).values()}, newest_grades(own)
    marker, penalties = Marker(assignment, quiz), Penalties([assignment.number], students)
    essays = essay_attempts({each.number: assignment.number for each in newest.values()})
    finished, aside, draws = [], [], newest_draws(assignment, students)
    for student in students:
        sheet = begun.get(student) or AnswerSheet(student, {}, Times(started[student], started[student]))
        sheet = sheet._replace(draw=draws.get(student))
        earlier, fate = newest.get(student), Fate.COUNTS
        if student in not_begun and student not in started:
            fate = Fate.HELD  # the message may ask for more time, so it must not use up an attempt
        elif earlier is not None and student not in started:
            before = grades.get(earlier.number), essays.get(earlier.number)
            fate = fate_of_repeat(assignment, sheet, marker.parts(sheet), before, penalties, context)
        if fate is Fate.COUNTS:
            finished.append((sheet, 1 if earlier is None else 1 + attempt_count(assignment, student)))
        else:
            aside.append((sheet, fate))
    numbers = [
        *finish(assignment, quiz, finished, context),
        *hold(assignment, quiz, [each for each, _ in aside], context),
    ]
    work = {sheet.student: number for (sheet, _), number in zip([*finished, *aside], numbers, strict=True)}
    HOLD_ANSWERS.run(assignment.number, json.dumps([sheet.student for sheet, _ in aside]))
    unlisted = [(0, work[sheet.student]) for sheet, fate in aside if fate is Fate.DISCARDED]
    update_rows([Submission.sent_ms], [Submission.number], unlisted)
    known = end_attempts(assignment, work, context)
    held = [sheet.student for sheet, fate in aside if fate is Fate.HELD]
    for student in held:
        if student not in known:
            notify_staff(work[student], student, context)
    released, held_back = release_scores(assignment, context), held_scores(assignment)
    hidden = hidden_students(assignment.number, work)
    waits = {
        sheet.student: sheet.needs_staff(quiz) or work[sheet.student] in held_back or sheet.student in hidden
        for sheet, _ in finished
        if work[sheet.student] not in released
    }
    graded = [student for student in waits if not waits[student]]
    waiting = [student for student in waits if waits[student]]
    waiting += [student for student in held if student not in not_begun]
    for kind, told in ((lms.EVENT_KIND_GRADE_RELEASED, graded), (lms.EVENT_KIND_QUIZ_HANDED_IN, waiting)):
        context.notify_each(kind, [(ids.SUBMISSION.id(work[student]), student) for student in told])


def end_before_acceptance(held: Submission, context: ApplyContext) -> None:
    """Accepted answers become the student's next attempt, so the open one must end first. Raises LmsError
    QUIZ_STILL_OPEN."""
    assignment, student = held.assignment, held.student_id
    attempt = next(iter(open_attempts(assignment, [student])), None)
    deadline = deadline_of(assignment, student, attempt)
    if not (deadline.end_ms or any(unfinished_rows(assignment, student))):
        end_attempts(assignment, {student: None}, context)
    elif deadline.has_passed(context.now_ms):
        close_attempts(assignment, [student], context)
    else:
        raise lms_error("QUIZ_STILL_OPEN", submission=ids.SUBMISSION.id(held.number))
