"""The time at which work counts. A student who hands in at the last moment is not late because the bot has a
queue, a file takes time, or the nodes elect a leader."""

from typing import NamedTuple

from peewee import Value, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.quiz_content.question_groups import question_count
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of, quizzes_of
from lms_cluster.classroom.rules_versions import MADE_TIME_VERSION, RIGHTS_VERSION
from lms_cluster.errors import lms_error
from protos.limits import ANSWER_DELAY_MAX_MS, CONFIRMATION_GRACE_MS, SUBMISSION_DELAY_MAX_MS
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment, AssignmentVersion, Extension
from storage.state.models.autograding import SubmissionRun
from storage.state.models.course import Announcement, TextVersion
from storage.state.models.faq import KnownAnswer
from storage.state.models.forum import Forum
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import FeedbackFile, FormerRelease, GradeVersion
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.models.quizzes import Quiz, QuizAnswer
from storage.state.models.sections import SectionDue
from storage.state.models.submissions import Submission
from storage.state.sets import tuples, values

_last_material = CompiledSelect(Material.select(fn.MAX(Material.published_ms)))
_last_announcement = CompiledSelect(Announcement.select(fn.MAX(Announcement.announced_ms)))
_last_faq_entry = CompiledSelect(KnownAnswer.select(fn.MAX(KnownAnswer.known_ms)))
_last_post = CompiledSelect(Forum.select(Forum.disclosed_ms))
_last_correction = CompiledSelect(
    TextVersion.select(fn.MAX(TextVersion.replaced_ms)).where(
        TextVersion.item_id.startswith(ids.ANNOUNCEMENT.letter)
        | TextVersion.item_id.in_(KnownAnswer.select(Value(ids.QUERY.letter).concat(KnownAnswer.thread)))
    )
)
_last_change = CompiledSelect(
    AssignmentVersion.select(fn.MAX(AssignmentVersion.replaced_ms)).where(
        AssignmentVersion.assignment == PARAMETER
    )
)
_releases = (
    GradeVersion.select(fn.MAX(GradeVersion.released_ms))
    .join(Submission)
    .where(Submission.assignment == PARAMETER)
)
_former_releases = (
    FormerRelease.select(fn.MAX(FormerRelease.released_ms))
    .join(Submission)
    .where(FormerRelease.assignment == PARAMETER)
)
"""A release that was taken back may have been read."""
_last_grades = CompiledSelect(_releases), CompiledSelect(_former_releases)
# Classmates get automatic grades until the last moment. These do not count, but the student's own marks do.
_is_telling = (
    (Submission.student == PARAMETER)
    | fn.EXISTS(GradeMark.select().where(GradeMark.submission == Submission.number))
    | fn.EXISTS(FeedbackFile.select().where(FeedbackFile.submission == Submission.number))
)
_former_text = GradeVersion.select().where(
    GradeVersion.submission == FormerRelease.submission,
    GradeVersion.version == FormerRelease.version,
    GradeVersion.feedback != "",
)
_last_quiz_feedback = (
    CompiledSelect(_releases.where(_is_telling | (GradeVersion.feedback != ""))),
    CompiledSelect(_former_releases.where(_is_telling | fn.EXISTS(_former_text))),
)
_last_test_result = CompiledSelect(
    SubmissionRun.select(fn.MAX(SubmissionRun.finished_ms))
    .join(Submission)
    .where(Submission.assignment == PARAMETER, Submission.student == PARAMETER)
)
_accepts_work = (
    Assignment.withdrawn_ms.is_null() & (Assignment.past_term == 0) & ~Assignment.on_paper & IS_PUBLISHED
)
_deadlines = (
    Assignment.select(Assignment.number, Assignment.due_ms.alias("ms"))
    .union_all(Assignment.select(Assignment.number, Assignment.cutoff_ms))
    .union_all(SectionDue.select(SectionDue.assignment, SectionDue.due_ms))
    .union_all(SectionDue.select(SectionDue.assignment, SectionDue.cutoff_ms))
    .union_all(Extension.select(Extension.assignment, Extension.due_ms))
    .alias("deadlines")
)
_quizzes_ending_between = CompiledSelect(
    Assignment.select().where(
        Assignment.number.in_(Quiz.select(Quiz.assignment)),
        Assignment.number.in_(
            _deadlines.select_from(_deadlines.c.number).where(_deadlines.c.ms.between(PARAMETER, PARAMETER))
        ),
        _accepts_work,
    )
)


class WorkTime(NamedTuple):
    counted_ms: int
    """Lateness is judged by this time."""
    claimed_ms: int
    """The time that would count if nothing had been disclosed since."""
    received_ms: int = 0
    """The arrival. Rules before 10 do not store it."""
    disclosed_ms: int = 0
    """When students last got something that can contain a solution. 0 until the due date."""


def time_of_work(context: ApplyContext, assignment: Assignment, dates: DueDates, earlier_ms: int) -> WorkTime:
    """After the due date, work counts from when the student made the request. That is only the client's word,
    so it counts within limits: not before `earlier_ms`, the time of the student's previous work, and not
    before the student could have read a solution."""
    now_ms = context.now_ms
    received_ms = now_ms if context.version >= RIGHTS_VERSION else 0
    if context.version < MADE_TIME_VERSION or not dates.is_late(now_ms):
        return WorkTime(now_ms, now_ms, received_ms)
    is_quiz = bool(quizzes_of([assignment.number]))
    if context.is_last_press and not (is_quiz or dates.is_late(context.pressed_ms)):
        # The nodes have seen this work then. With earlier presses, one could choose by a published solution.
        return WorkTime(context.pressed_ms, context.pressed_ms, received_ms)
    made_ms = time_of_press(context, is_quiz) if is_quiz else _time_of_hand_in(context, assignment)
    claimed_ms = min(now_ms, max(made_ms, assignment.opens_ms or 0, earlier_ms))
    if context.version < RIGHTS_VERSION:
        return WorkTime(claimed_ms, claimed_ms)
    claimed_ms = max(claimed_ms, assignment.created_ms)
    disclosed_ms = last_disclosure_ms(assignment, context.author.username, is_quiz)
    return WorkTime(max(claimed_ms, disclosed_ms), claimed_ms, received_ms, disclosed_ms)


def time_of_press(context: ApplyContext, is_quiz: bool) -> int:
    """When the user made the request, as far as the nodes believe it."""
    if context.pressed_ms and not is_quiz:
        return context.pressed_ms
    now_ms = context.now_ms
    return min(now_ms, max(context.made_ms or now_ms, now_ms - _delay_max_ms(is_quiz)))


def _time_of_hand_in(context: ApplyContext, assignment: Assignment) -> int:
    """Reading a card makes nobody late: a prompt confirmation counts from the arrival of the work. But the
    student must not decide by the tests of an earlier attempt."""
    pressed_ms, arrived_ms = time_of_press(context, is_quiz=False), context.work_arrived_ms
    is_prompt = pressed_ms <= context.work_shown_ms + CONFIRMATION_GRACE_MS
    if context.pressed_ms or not is_prompt or arrived_ms < context.now_ms - SUBMISSION_DELAY_MAX_MS:
        return pressed_ms
    (result_ms,) = _last_test_result.first(assignment.number, context.author.username) or (0,)
    return min(pressed_ms, max(arrived_ms, int(result_ms or 0)))


def _delay_max_ms(is_quiz: bool) -> int:
    return ANSWER_DELAY_MAX_MS if is_quiz else SUBMISSION_DELAY_MAX_MS


def last_disclosure_ms(assignment: Assignment, student: str, is_quiz: bool) -> int:
    """The nodes cannot tell which text is a solution, so everything that staff publish counts. An answer
    that only its asker reads does not: the warning on their work would show who asked."""
    number = assignment.number
    rows = (
        _last_material.first(),
        _last_announcement.first(),
        _last_faq_entry.first(),
        _last_post.first(),
        _last_correction.first(),
        _last_change.first(number),
        *(each.first(number, student) for each in _last_quiz_feedback if is_quiz),
        *(each.first(number) for each in _last_grades if not is_quiz),
    )
    return max(row[0] or 0 for row in rows if row)


def quizzes_awaiting_answers(now_ms: int) -> list[Assignment]:
    """The quizzes whose due date or cut-off has only just passed for a student who may be answering."""
    quizzes = []
    for quiz in list(_quizzes_ending_between.rows(first_ms(now_ms - ANSWER_DELAY_MAX_MS), now_ms)):
        extensions = Extensions([quiz.number])
        dates = [extensions.dates(quiz, student) for student in _answering_students(quiz)]
        ends = [last_ms(ms) for each in dates for ms in (each.due_ms, each.cutoff_ms) if ms is not None]
        if any(ms < now_ms <= ms + ANSWER_DELAY_MAX_MS for ms in ends):
            quizzes.append(quiz)
    return quizzes


def _answering_students(quiz: Assignment) -> list[str]:
    """The students with an unfinished attempt. A quiz with one question has no such attempts, so there it is
    everybody who has not answered."""
    students = QuizAnswer.select(QuizAnswer.student).where(QuizAnswer.assignment == quiz.number).distinct()
    if question_count(quiz_of(quiz)) == 1:
        return list(values(class_list().where(User.username.not_in(students))))
    return list(values(students.where(QuizAnswer.submission.is_null())))


def quiz_disclosures(now_ms: int) -> dict[int, int]:
    """For each quiz that awaits answers: when students last got something that can contain a solution."""
    quizzes = quizzes_awaiting_answers(now_ms)
    return {quiz.number: last_disclosure_ms(quiz, student="", is_quiz=True) for quiz in quizzes}


def require_no_new_disclosure(before: dict[int, int], now_ms: int) -> None:
    """Refuses a command of the staff after which answers that are on their way would be late, or miss the
    close. Extending the quiz is possible. Raises LmsError ANSWERS_AWAITED."""
    if any(ms > before.get(number, ms) for number, ms in quiz_disclosures(now_ms).items()):
        raise lms_error("ANSWERS_AWAITED")


def arrival_periods() -> list[tuple[int, int]]:
    """The due dates and cut-offs of the class and its sections, the earliest first. Each comes with the last
    moment at which timely work can arrive."""
    is_quiz = Assignment.number.in_(Quiz.select(Quiz.assignment))
    of_class = Assignment.select(is_quiz, Assignment.due_ms, Assignment.cutoff_ms)
    of_sections = SectionDue.select(is_quiz, SectionDue.due_ms, SectionDue.cutoff_ms).join(Assignment)
    periods = []
    for query in (of_class, of_sections):
        for quiz, *deadlines in tuples(query.where(_accepts_work)):
            periods += [(first_ms(ms), last_ms(ms) + _delay_max_ms(quiz)) for ms in deadlines if ms]
    return sorted(periods)
