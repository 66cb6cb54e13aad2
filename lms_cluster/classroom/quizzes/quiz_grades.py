"""The grades of quizzes: when an attempt is finished, and when its questions change."""

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache, partial
from itertools import starmap
from typing import NamedTuple

from peewee import Expression, Field, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.quiz_content.draws import Draw, places_of
from lms_cluster.classroom.quiz_content.essays import attempt_parts, essays_max, is_not_held
from lms_cluster.classroom.quiz_content.question_groups import question_count, quiz_maximum
from lms_cluster.classroom.quiz_content.quiz_questions import (
    answer_key,
    answer_line,
    marking_rules,
    points_for,
    quiz_of,
)
from lms_cluster.classroom.quiz_content.stored_draws import draws_of_work
from lms_cluster.classroom.quizzes.answer_times import TIME_COLUMNS, Times
from lms_cluster.classroom.quizzes.held_scores import held_scores, holds_scores, release_time
from lms_cluster.classroom.rules_versions import FAIR_POINTS_VERSION, STANDING_VERSION
from lms_cluster.classroom.standing.former_releases import hidden_students
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    counting_grades,
    newest_grades,
    parts_by_version,
    stored_marks,
    write_versions,
)
from lms_cluster.classroom.submissions.stored_work import RECEIPT_COLUMNS, NewWork, add_work
from lms_cluster.classroom.submissions.submissions import submission_digest
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledStatement
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import LateAnswer
from storage.state.models.grading import FeedbackFile, GradeVersion
from storage.state.models.personal_messages import with_unmatched_answers
from storage.state.models.quizzes import HeldScore, QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.models.threads import Thread
from storage.state.sets import among, delete_rows, insert_rows, tuples, update_rows, values

DELAYED_NOTE = "[Arrived after the attempt had ended.]"
"""It follows a choice or a number in the text of the submission."""
_SEPARATOR = "\x1e"
"""No answer can contain it."""
IS_UNFINISHED = (
    (QuizAnswer.assignment == PARAMETER)
    & QuizAnswer.student.in_(LIST_PARAMETER)
    & without_index(QuizAnswer.submission).is_null()
)
NEWEST_ATTEMPT = (
    Submission.select(Submission.number)
    .where((Submission.assignment == QuizAnswer.assignment) & (Submission.student == QuizAnswer.student))
    .order_by(Submission.attempt.desc())
)
_hand_in = CompiledStatement(QuizAnswer.update(submission=NEWEST_ATTEMPT).where(IS_UNFINISHED))


class AnswerSheet(NamedTuple):
    """The answers of one student's attempt at a quiz, from which its submission and grade are made."""

    student: str
    answers: Mapping[int, str]
    """The keys are the indexes of the questions."""
    times: Times
    """The times of the last answer."""
    drafts: tuple[int, ...] = ()
    """The questions whose answers the student has not confirmed."""
    is_handed_in: bool | None = None
    """See QuizAnswer.is_handed_in."""
    delayed: tuple[int, ...] = ()
    """The questions whose lines say that their answers have arrived too late."""
    remarks: tuple[str, ...] = ()
    """Paragraphs that follow the answers."""
    draw: Draw | None = None

    def is_unfinished(self, quiz: lms.NewQuiz) -> bool:
        """Whether the close has ended the attempt."""
        return (
            len(self.answers) < question_count(quiz) if self.is_handed_in is None else not self.is_handed_in
        )

    def needs_staff(self, quiz: lms.NewQuiz) -> bool:
        return essays_max(quiz, self.answers, self.drafts) > 0


class Marker:
    """Judges each answer only once: most students give the same few."""

    def __init__(self, assignment: Assignment, quiz: lms.NewQuiz) -> None:
        rules = marking_rules(assignment)
        self._quiz = quiz
        self._points = cache(lambda place, answer: points_for(quiz.questions[place], answer, rules))
        self._line = cache(lambda place, *answer: answer_line(place, quiz.questions[place], *answer))

    def total(self, sheet: AnswerSheet) -> int:
        """Returns the automatic points of the attempt, in hundredths."""
        unconfirmed = sum(self._points(place, sheet.answers[place]) for place in sheet.drafts)
        return sum(starmap(self._points, sheet.answers.items())) - unconfirmed

    def parts(self, sheet: AnswerSheet) -> lms.EssayAttempt:
        return attempt_parts(self._quiz, sheet.answers, sheet.drafts, self.total(sheet), sheet.draw)

    def text(self, sheet: AnswerSheet) -> str:
        """Returns the text of the submission, with a line for each question."""
        lines, draw = {}, sheet.draw
        for at in places_of(self._quiz, draw):
            answer = sheet.answers.get(at), at in sheet.drafts
            lines[at] = (
                draw.answer_line(at, self._quiz.questions[at], *answer) if draw else self._line(at, *answer)
            )
        for place in sheet.delayed:
            lines[place] += f" {DELAYED_NOTE}"
        return "\n\n".join(["\n".join(lines.values()), *sheet.remarks])


def sheets_of(assignment: Assignment, condition: Expression, by: Field) -> dict[int | str, AnswerSheet]:
    """Loads the answers as one sheet for each value of the column `by`, in its order. SQLite joins the
    answers."""
    given = QuizAnswer.answer.concat(QuizAnswer.text)
    rows = QuizAnswer.select(
        by,
        QuizAnswer.student,
        fn.GROUP_CONCAT(QuizAnswer.question),
        fn.GROUP_CONCAT(given, _SEPARATOR),
        fn.JSON_GROUP_ARRAY(QuizAnswer.question).filter(QuizAnswer.is_draft),
        fn.SUM(QuizAnswer.is_handed_in),
        # With MAX, SQLite takes other columns from that row.
        *TIME_COLUMNS,
        fn.MAX(QuizAnswer.number),
    )
    rows = rows.where((QuizAnswer.assignment == assignment.number) & condition).group_by(by).order_by(by)
    return {
        key: AnswerSheet(
            student,
            dict(zip(map(int, places.split(",")), answers.split(_SEPARATOR), strict=True)),
            Times(*times),
            tuple(json.loads(drafts)),
            None if handed_in is None else bool(handed_in),
        )
        for key, student, places, answers, drafts, handed_in, *times, _ in tuples(rows)
    }


def finish(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempts: Sequence[tuple[AnswerSheet, int]],
    context: ApplyContext,
) -> range:
    """Submits unfinished attempts at the time of their last answer, and releases the grades of those without
    an essay. `attempts` has at most one sheet per student, with its attempt number. Returns the numbers of
    the submissions."""
    marker = Marker(assignment, quiz)
    students = [sheet.student for sheet, _ in attempts]
    penalties = Penalties([assignment.number], students)
    work = [
        NewWork(
            assignment.number,
            sheet.student,
            attempt,
            marker.text(sheet),
            late=has_passed_ms(
                penalties.extensions.due_ms(assignment, sheet.student), sheet.times.answered_ms
            ),
            submitted_ms=sheet.times.answered_ms,
            sent_ms=sheet.times.sent_ms,
            received_ms=sheet.times.received_ms,
            disclosed_ms=sheet.times.disclosed_ms,
        )
        for sheet, attempt in attempts
    ]
    numbers = _add_with_receipts(work, context)
    grades, released_ms = [], release_time(assignment, quiz, numbers, context.now_ms)
    hidden = hidden_students(assignment.number, students)
    for number, (sheet, _) in zip(numbers, attempts, strict=True):
        needs_staff = sheet.needs_staff(quiz)
        if needs_staff or sheet.times.sent_ms:
            notify_staff(number, sheet.student, context)
        if needs_staff:
            continue
        scoring = _automatic_scoring(assignment, sheet, penalties, context, marker.total(sheet))
        grades.append(
            NewVersion(number, 1, scoring, released_ms=None if sheet.student in hidden else released_ms)
        )
    _hand_in.run(assignment.number, json.dumps(students))
    write_versions(grades)
    return numbers


def notify_staff(submission: int, student: str, context: ApplyContext) -> None:
    id_ = ids.SUBMISSION.id(submission)
    context.notify(lms.EVENT_KIND_SUBMISSION_RECEIVED, id_, Audience.INSTRUCTORS, student)


def hold(
    assignment: Assignment, quiz: lms.NewQuiz, sheets: Sequence[AnswerSheet], context: ApplyContext
) -> range:
    """Stores attempts that count only if an instructor accepts them. Returns their numbers."""
    marker = Marker(assignment, quiz)
    attempts = Submission.select(Submission.student, fn.MIN(Submission.attempt)).group_by(Submission.student)
    of_them = among(Submission.student, [sheet.student for sheet in sheets])
    lowest = dict(tuples(attempts.where(Submission.assignment == assignment.number, of_them)))
    work = [
        NewWork(
            assignment.number,
            sheet.student,
            min(0, lowest.get(sheet.student, 0)) - 1,
            marker.text(sheet),
            submitted_ms=context.now_ms,
            sent_ms=sheet.times.claimed_ms,
            received_ms=sheet.times.received_ms,
            disclosed_ms=sheet.times.disclosed_ms,
        )
        for sheet in sheets
    ]
    return _add_with_receipts(work, context)


def grade_accepted(attempt: Submission, context: ApplyContext) -> None:
    """Grades work that was held, if it is an attempt at a quiz with no text to grade. The grade is a draft if
    the student has an excuse, a better grade, or an answer that fits no question."""
    assignment = attempt.assignment
    for sheet in sheets_of(assignment, QuizAnswer.submission == attempt.number, QuizAnswer.student).values():
        quiz = quiz_of(assignment)
        released_ms = release_time(assignment, quiz, [attempt.number], context.now_ms)
        if sheet.needs_staff(quiz):
            return
        dated = sheet._replace(times=Times(attempt.submitted_ms, attempt.received_ms))
        penalties, earned = (
            Penalties([assignment.number], [sheet.student]),
            Marker(assignment, quiz).total(sheet),
        )
        scoring = _automatic_scoring(assignment, dated, penalties, context, earned)
        own = (Submission.assignment == assignment.number) & (Submission.student == sheet.student)
        score = (
            earned - penalties.of(assignment, sheet.student, attempt.submitted_ms, earned).deducted_hundredths
        )
        messages = Thread.select().where(
            Thread.asker == sheet.student, with_unmatched_answers(assignment.number)
        )
        unmatched = LateAnswer.select().join(Submission).where(own, LateAnswer.is_unmatched)
        may_cost = (
            messages.exists()
            or unmatched.exists()
            or any(each.excused or each.score > score for each in newest_grades(own).values())
        )
        if may_cost:
            HeldScore.update(needs_staff=True).where(HeldScore.submission == attempt.number).execute()
        is_draft = may_cost or hidden_students(assignment.number, [sheet.student])
        write_versions(
            [NewVersion(attempt.number, 1, scoring, released_ms=None if is_draft else released_ms)]
        )


def release_scores(assignment: Assignment, context: ApplyContext) -> set[int]:
    """Releases the held scores if their time has come, and returns their submissions. A grade that staff have
    written, changed or hidden stays their draft."""
    quiz = quiz_of(assignment)
    if holds_scores(assignment, quiz, context.now_ms) or not (held := sorted(held_scores(assignment))):
        return set()
    sheets = sheets_of(assignment, among(QuizAnswer.submission, held), QuizAnswer.submission)
    marker, blank = Marker(assignment, quiz), AnswerSheet("", {}, Times(0, 0))
    for_staff = set(values(HeldScore.select(HeldScore.submission).where(HeldScore.needs_staff)))
    grades, files = newest_grades(among(Submission.number, held)), parts_by_version(held, FeedbackFile.place)
    newest = {(number, each.version) for number, each in grades.items()}
    for_staff.update(number for number, _ in newest & {*files, *stored_marks(newest)})
    hidden = hidden_students(assignment.number, (each.student for each in grades.values()))
    for_staff.update(number for number, each in grades.items() if each.student in hidden)
    released, previous = [], dict[str, int]()
    for number, grade in grades.items():
        sheet = sheets.get(number, blank)
        own = marker.total(sheet)
        least = previous.get(grade.student, 0) if sheet.is_unfinished(quiz) else 0
        previous[grade.student] = max(own, least)
        is_automatic = grade.earned in (own, max(own, least)) and grade.grader == assignment.author_id
        is_staffs = grade.feedback or grade.excused or sheet.needs_staff(quiz) or number in for_staff
        if is_automatic and not is_staffs and grade.released_ms is None:
            released.append(grade)
    times = [(context.now_ms, each.submission, each.version) for each in released]
    update_rows([GradeVersion.released_ms], [GradeVersion.submission, GradeVersion.version], times)
    delete_rows([HeldScore.submission], [(number,) for number in held])
    told = counting_grades({each.submission: each for each in released}, best=assignment.best_attempt)
    events = [(ids.SUBMISSION.id(each.submission), each.student) for each in told]
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, events)
    return {each.submission for each in released}


def _add_with_receipts(work: Sequence[NewWork], context: ApplyContext) -> range:
    numbers = add_work(work)
    digests = zip(numbers, (submission_digest(each.text, ()) for each in work), strict=True)
    insert_rows(RECEIPT_COLUMNS, ((*each, context.index, context.term, "") for each in digests))
    return numbers


def regrade_quiz(
    assignment: Assignment, before: lms.NewQuiz, context: ApplyContext, rescored: Collection[int]
) -> int:
    """Grades all attempts but the `rescored` again after the questions have changed, and notifies the
    students whose points change. Returns the number of changed grades. A draft stays a draft. Points that an
    instructor has changed stay. Raises LmsError INVALID_FIELD if they exceed the new maximum."""
    quiz = quiz_of(assignment)
    points_before = quiz_maximum(before)
    has_lower_maximum = assignment.maximum < points_before
    if answer_key(quiz) == answer_key(before) and not has_lower_maximum:
        return 0
    marker, old_marker = Marker(assignment, quiz), Marker(assignment, before)
    grades = newest_grades(Submission.assignment == assignment.number)
    penalties = Penalties([assignment.number])
    released = grades
    if context.version >= STANDING_VERSION:
        released = newest_grades(Submission.assignment == assignment.number, released=True)
    previous: dict[str, tuple[int, int]] = {}
    sheets = sheets_of(
        assignment, QuizAnswer.submission.is_null(False) & is_not_held(), QuizAnswer.submission
    )
    last_attempts = {sheet.student: number for number, sheet in sheets.items()}
    with_essays = {int(key): sheets.pop(key) for key in list(sheets) if sheets[key].needs_staff(before)}
    for key, draw in draws_of_work(with_essays if quiz.groups else ()).items():
        with_essays[key] = with_essays[key]._replace(draw=draw)
    held = held_scores(assignment) - released.keys()
    hidden = hidden_students(assignment.number, (sheet.student for sheet in with_essays.values()))
    written = [
        version._replace(released_ms=None) if number in held or sheet.student in hidden else version
        for number, sheet in with_essays.items()
        if number not in rescored
        for version in _with_essays_regraded(
            number,
            grades.get(number),
            released.get(number),
            (old_marker.parts(sheet), marker.parts(sheet)),
            partial(_automatic_scoring, assignment, sheet, penalties, context),
        )
    ]
    told = [each.submission for each in written if each.released_ms]
    events = [(ids.SUBMISSION.id(number), with_essays[number].student) for number in told]
    for number, sheet in sheets.items():
        # An unfinished attempt gets at least the points of the attempt before it.
        is_unfinished = sheet.is_unfinished(quiz) and context.version >= FAIR_POINTS_VERSION
        least, least_before = previous.get(sheet.student, (0, 0)) if is_unfinished else (0, 0)
        own_before = old_marker.total(sheet)
        earned, earned_before = max(least, marker.total(sheet)), max(least_before, own_before)
        previous[sheet.student] = earned, earned_before
        # A grade with other points than the automatic ones was given by an instructor.
        automatic, newest = {earned_before, own_before}, grades.get(int(number))
        if (automatic == {earned} and not has_lower_maximum) or newest is None:
            continue
        id_, shown = ids.SUBMISSION.id(newest.submission), released.get(newest.submission)
        outdated = []
        for grade in (shown or newest, newest):
            if not grade.excused and grade.earned in automatic - {earned}:
                outdated.append(grade)
            elif assignment.maximum < grade.earned <= points_before:
                raise invalid_field("points", "POINTS_GIVEN", given=points_text(grade.earned), submission=id_)
        if not outdated:
            continue
        penalty = penalties.of(assignment, newest.student, newest.submitted_ms, earned)
        scoring, version = Scoring(earned, assignment.author_id, context.now_ms, *penalty), newest.version
        if shown and shown in outdated:
            version += 1
            written.append(_regraded(shown, version, scoring, context.now_ms))
            can_count = assignment.best_attempt or number == last_attempts[sheet.student]
            if can_count or context.version < STANDING_VERSION:
                events.append((id_, newest.student))
        if shown != newest:
            written.append(
                _regraded(newest, version + 1, scoring if newest in outdated else newest.scoring, None)
            )
    write_versions(written)
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, events)
    return len({each.submission for each in written})


def _with_essays_regraded(
    number: int,
    newest: StoredGrade | None,
    shown: StoredGrade | None,
    change: tuple[lms.EssayAttempt, lms.EssayAttempt],
    scoring_for: Callable[[int], Scoring],
) -> list[NewVersion]:
    """The automatic points change, and those for the essays stay. If no essay has points any more, the
    attempt is graded like any other. Raises LmsError INVALID_FIELD."""
    old, new = change
    if newest is None:
        scoring = scoring_for(new.automatic)
        return [] if new.essays_max else [NewVersion(number, 1, scoring, released_ms=scoring.graded_ms)]
    versions: list[NewVersion] = []
    for grade in dict.fromkeys([shown or newest, newest]):
        for_essays = grade.earned - old.automatic
        if 0 < new.essays_max < min(for_essays, old.essays_max):
            given = points_text(for_essays)
            raise invalid_field("points", "POINTS_GIVEN", given=given, submission=ids.SUBMISSION.id(number))
        # Staff may have made up for the corrected question. A correction creates no extra credit.
        extra = max(0, grade.earned - old.automatic_max - old.essays_max)
        most = new.automatic_max + new.essays_max + extra
        earned = min(most, new.automatic + (for_essays if new.essays_max else 0))
        # With less than the automatic points, the grade is a decision about the whole attempt.
        stays = grade.excused or earned == grade.earned or (for_essays < 0 and grade.earned <= new.automatic)
        if stays and not versions:
            continue
        scoring = (
            grade.scoring if stays else scoring_for(max(earned, new.automatic))._replace(grader=grade.grader)
        )
        released_ms = scoring.graded_ms if grade == shown else None
        versions.append(_regraded(grade, newest.version + len(versions) + 1, scoring, released_ms))
    return versions


def _automatic_scoring(
    assignment: Assignment, sheet: AnswerSheet, penalties: Penalties, context: ApplyContext, earned: int
) -> Scoring:
    penalty = penalties.of(assignment, sheet.student, sheet.times.answered_ms, earned)
    return Scoring(earned, assignment.author_id, context.now_ms, *penalty)


def _regraded(grade: StoredGrade, version: int, scoring: Scoring, released_ms: int | None) -> NewVersion:
    scoring = scoring._replace(for_student=grade.for_student)
    return NewVersion(
        grade.submission, version, scoring, grade.feedback, files_from=grade.version, released_ms=released_ms
    )
