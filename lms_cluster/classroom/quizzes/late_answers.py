"""Answers that cannot count by themselves: they came after the end of their attempt, or fit no question.

Each is appended to its attempt as it was sent. What staff see follows from these rows alone: a held
submission with the attempt as it would be, for each deadline that the answers have missed.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.quiz_content.quiz_questions import fix_marking_rules, quiz_of
from lms_cluster.classroom.quizzes.answer_times import Times, with_disclosure
from lms_cluster.classroom.quizzes.attempt_rows import deadline_of, end_of, open_attempts
from lms_cluster.classroom.quizzes.drafts import ANSWER_COLUMNS, delete_answers
from lms_cluster.classroom.quizzes.merged_answers import Given, Merged
from lms_cluster.classroom.quizzes.quiz_grades import Marker, hold, notify_staff
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFTS_MAX, QUIZ_HELD_CHARACTERS_MAX
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt, LateAnswer
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, delete_rows, grouped, insert_rows, rows_by_key, update_rows

VERSIONS_MAX = 3
"""A page sends an answer as it was at the due date, at the close, and in the end."""
TIME_UP_NOTE = "[Some of this was given after the time was up.]"

_of_attempts = CompiledSelect(
    LateAnswer.select().where(LateAnswer.attempt.in_(LIST_PARAMETER)).order_by(LateAnswer.number)
)
_COPIED = (*ANSWER_COLUMNS, QuizAnswer.revision, QuizAnswer.is_handed_in, QuizAnswer.submission)


def keep_late_answer(
    assignment: Assignment, attempt: Attempt, data: lms.NewQuizAnswer, claimed_ms: int, context: ApplyContext
) -> int:
    """Returns the submission that shows it. Raises LmsError QUESTION_ANSWERED, ANSWER_FULL."""
    quiz, earlier = quiz_of(assignment), list(_of_attempts.rows([attempt.number]))
    last = next((each for each in reversed(earlier) if each.data.question == data.question), None)
    if last and last.submission_id and not data.draft and _content(last.data) == _content(data):
        update_rows([LateAnswer.revision], [LateAnswer.number], [(context.index, last.number)])
        return last.submission_id
    if len(earlier) >= QUIZ_DRAFTS_MAX + VERSIONS_MAX * len(quiz.questions):
        raise lms_error("ANSWER_FULL", question=data.question + 1)
    fix_marking_rules(assignment, context.version)
    # Claimed times vary with the network's delay, and must not put an answer before the one that it replaces.
    claimed_ms = max([claimed_ms, *(each.claimed_ms for each in earlier if each.revision == data.replaces)])
    new = LateAnswer.create(
        attempt=attempt.number,
        request=data.SerializeToString(deterministic=True),
        claimed_ms=claimed_ms,
        received_ms=context.now_ms,
        revision=context.index,
    )
    saved = _saved_answers(assignment, [attempt])[attempt.student_id]
    merged = Merged(assignment, quiz, attempt, saved, earlier)
    merged.require_change(new)
    merged.add(new)
    if merged.characters() > QUIZ_HELD_CHARACTERS_MAX:
        raise lms_error("ANSWER_FULL", question=data.question + 1)
    _list_for_staff(assignment, attempt, saved, [*earlier, new], context)
    if new.submission_id is None:
        raise lms_error(
            "QUESTION_ANSWERED", assignment=ids.ASSIGNMENT.id(assignment.number), question=data.question + 1
        )
    return int(new.submission_id)


def _content(data: lms.NewQuizAnswer) -> tuple[object, ...]:
    return data.version, data.text, data.number, list(data.choices), list(data.open_items)


def _saved_answers(assignment: Assignment, attempts: Sequence[Attempt]) -> Mapping[str, list[QuizAnswer]]:
    """By student. Only the rows of one attempt each."""
    work = {
        each.student_id: each.submission_id for each in attempts if each.submission_id or not each.ended_ms
    }
    rows = QuizAnswer.select().where(
        without_index(QuizAnswer.assignment) == assignment.number,
        among(QuizAnswer.student, work),
        QuizAnswer.undecided_sha256 == "",
    )
    found = rows.order_by(QuizAnswer.number)
    return grouped((row.student_id, row) for row in found if row.submission_id == work[row.student_id])


def _list_for_staff(
    assignment: Assignment,
    attempt: Attempt,
    saved: Sequence[QuizAnswer],
    answers: Sequence[LateAnswer],
    context: ApplyContext,
) -> None:
    """A held submission never changes. A new one replaces it, so staff accept only what they have seen."""
    quiz, student = quiz_of(assignment), attempt.student_id
    deadline, marker = deadline_of(assignment, student, attempt), Marker(assignment, quiz)
    # Work from before an earlier attempt would count as replaced by it.
    own = Submission.select().where(Submission.assignment == assignment.number, Submission.student == student)
    work = list(
        own.where(
            Submission.attempt.between(1, attempt.ordinal) | (Submission.number == attempt.submission_id)
        )
    )
    since_ms = max(
        [
            0,
            *(row.claimed_ms for row in saved),
            *(each.sent_ms or each.submitted_ms for each in work if each.attempt > 0),
        ]
    )
    before = list(rows_by_key(Submission, {each.submission_id or 0 for each in answers}).values())
    unfinished = [each for each in work if each.is_held and each.sent_ms]
    is_known = any(
        each.is_held and not (each.is_declined or each.arrived_ms) for each in (*before, *unfinished)
    )
    versions = grouped((deadline.missed(max(since_ms, each.claimed_ms)), each) for each in answers)
    merged = Merged(assignment, quiz, attempt, saved, ())
    for _, added in sorted(versions.items()):
        number = None
        if merged.add(*added):
            sent_ms = max(since_ms, *(each.claimed_ms for each in added))
            sheet = merged.sheet(student, Times(sent_ms, context.now_ms))
            if any(deadline.overtime_ms(each.claimed_ms) for each in added):
                sheet = sheet._replace(remarks=(*sheet.remarks, TIME_UP_NOTE))
            same = (each for each in before if (each.text, each.sent_ms) == (marker.text(sheet), sent_ms))
            if not (number := next((each.number for each in same), None)):
                times = with_disclosure(
                    assignment, student, sheet.times, max(each.received_ms for each in added)
                )
                (number,) = hold(assignment, quiz, [sheet._replace(times=times)], context)
                insert_rows(_COPIED, _copies(assignment, student, merged.rows(), times, number))
                if not is_known:
                    notify_staff(number, student, context)
                is_known = True
        for each in added:
            each.submission_id = number
    links = [
        (each.submission_id, each.is_unmatched, deadline.overtime_ms(each.claimed_ms), each.number)
        for each in answers
    ]
    update_rows(
        [LateAnswer.submission, LateAnswer.is_unmatched, LateAnswer.overtime_ms], [LateAnswer.number], links
    )
    _withdraw(
        {each.number for each in before if each.is_held} - {each.submission_id or 0 for each in answers}
    )
    included = [
        (0, each.number)
        for each in unfinished
        if not each.arrived_ms and any(late.submission_id for late in versions[deadline.missed(each.sent_ms)])
    ]
    update_rows([Submission.sent_ms], [Submission.number], included)


def _copies(
    assignment: Assignment, student: str, rows: Iterable[Given], times: Times, submission: int
) -> list[tuple[object, ...]]:
    return [
        (assignment.number, student, *row.content, *times, row.revision, None, submission) for row in rows
    ]


def _withdraw(held: Collection[int]) -> None:
    update_rows([Submission.sent_ms], [Submission.number], [(0, each) for each in sorted(held)])
    delete_rows([QuizAnswer.submission], [(each,) for each in sorted(held)])


def end_attempts(assignment: Assignment, work: Mapping[str, int | None], context: ApplyContext) -> set[str]:
    """Records what these students' open attempts have become. One that went on after its late answers, for
    example with an extension, is listed again. Returns the students whose late answers are listed."""
    attempts, extensions = open_attempts(assignment, work), Extensions.of([assignment.number], work)
    for each in attempts:
        each.deadline_ms = end_of(assignment, each, extensions)
        each.ended_ms, each.submission_id = context.now_ms, work[each.student_id]
    ends = [(each.deadline_ms, each.ended_ms, each.submission_id, each.number) for each in attempts]
    update_rows([Attempt.deadline_ms, Attempt.ended_ms, Attempt.submission], [Attempt.number], ends)
    late = _late_answers(attempts)
    if not (attempts := [each for each in attempts if late[each.number]]):
        return set()
    saved = _saved_answers(assignment, attempts)
    ended = rows_by_key(Submission, (each.submission_id or 0 for each in attempts))
    for each in attempts:
        rows, answers = saved[each.student_id], late[each.number]
        went_on = any(row.revision > min(answer.revision for answer in answers) for row in rows)
        if went_on or (each.submission_id and ended[each.submission_id].is_held):
            _list_for_staff(assignment, each, rows, answers, context)
    return {each.student_id for each in attempts if any(answer.submission_id for answer in late[each.number])}


def _late_answers(attempts: Sequence[Attempt]) -> Mapping[int, list[LateAnswer]]:
    return grouped((row.attempt_id, row) for row in _of_attempts.rows([each.number for each in attempts]))


def count_late_answers(assignment: Assignment, attempts: Sequence[Attempt], context: ApplyContext) -> None:
    """Staff have given these open attempts more time, so their late answers become saved ones. Those of an
    attempt stay listed if one fits no question."""
    late, quiz = _late_answers(attempts), quiz_of(assignment)
    attempts = [each for each in attempts if late[each.number]]
    saved, versions = _saved_answers(assignment, attempts), dict[int, lms.NewQuiz]()
    replaced: list[QuizAnswer] = []
    counted: list[LateAnswer] = []
    rows = []
    for each in attempts:
        student, answers = each.student_id, late[each.number]
        merged = Merged(assignment, quiz, each, saved[student], answers, versions)
        if any(answer.is_unmatched or answer.data.undecided_sha256 for answer in answers):
            continue
        counted += answers
        replaced += [row for row in saved[student] if row.question in merged.changed]
        last_ms = max(answer.received_ms for answer in answers)
        rows += [
            (assignment.number, student, *row.content, *Times(last_ms, last_ms), row.revision, False, None)
            for row in merged.rows(saved_as=context.index)
            if row.question in merged.changed
        ]
    delete_answers(replaced)
    insert_rows(_COPIED, rows)
    delete_rows([LateAnswer.number], [(each.number,) for each in counted])
    _withdraw({each.submission_id for each in counted if each.submission_id})
