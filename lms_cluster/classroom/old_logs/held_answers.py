"""An attempt can go on while answers for it are held, for example after an extension. Another device does not
show these, so they are added to the later answers, and wait for an instructor with them."""

from collections.abc import Mapping, Sequence
from typing import cast

from lms_cluster.classroom.deadlines.due_dates import DueDates
from lms_cluster.classroom.quizzes.answer_times import latest_times
from lms_cluster.classroom.quizzes.drafts import ANSWER_COLUMNS
from protos.limits import QUIZ_DRAFT_SEPARATOR
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, insert_rows

AGAIN_NOTE = "[Sent after the close. The student says that they had sent this text in time:]"
TYPED_NOTE = "[Arrived after the attempt had ended. Only the student's browser says when it was typed:]"

_waiting = CompiledSelect(
    QuizAnswer.select(QuizAnswer, Submission)
    .join(Submission)
    .where((Submission.assignment == PARAMETER) & Submission.student.in_(LIST_PARAMETER))
    .where((Submission.attempt < 0) & (Submission.sent_ms > 0) & (QuizAnswer.held_for > 0))
    .where(~Submission.is_declined)
    .order_by(Submission.sent_ms.desc(), QuizAnswer.number.desc())
)


def waiting_answers(assignment: Assignment, students: Sequence[str]) -> Mapping[str, list[QuizAnswer]]:
    """Returns the held answers of each student, the newest first."""
    return grouped((row.student_id, row) for row in _waiting.rows(assignment.number, list(students)))


def held_work(row: QuizAnswer) -> Submission:
    """Returns the submission of a row from `waiting_answers`, whose query has joined it."""
    return cast("Submission", row.submission)


def with_held_answers(
    rows: list[QuizAnswer], attempt: int, waiting: Sequence[QuizAnswer]
) -> list[QuizAnswer]:
    """Adds the answers that were held before the attempt's last answer, in rows that are not stored. Returns
    the same list if it lacks none."""
    for held in waiting if rows else ():
        times = latest_times(rows)
        if held.held_for != attempt or held_work(held).sent_ms >= times.claimed_ms:
            continue
        own = [row for row in rows if row.question == held.question]
        if held.answer:
            # A question has room for one choice or number, so the newer one stays.
            if any(row.revision >= held.revision for row in own):
                continue
            text = ""
        elif not (text := _with_held_text(QUIZ_DRAFT_SEPARATOR.join(row.text for row in own), held.text)):
            continue
        both = QuizAnswer(
            question=held.question,
            answer=held.answer,
            text=text,
            is_draft=bool(text),
            revision=held.revision,
            held_for=attempt,
            **times._asdict(),
        )
        rows = [*(row for row in rows if row.question != held.question), both]
    return rows


def _with_held_text(given: str, held: str) -> str:
    """Returns a text that has both, or an empty one if `given` lacks nothing."""
    if all(part.strip() in given for part in held.replace(AGAIN_NOTE, TYPED_NOTE).split(TYPED_NOTE)):
        return ""
    is_continued = not given or any(each.strip().startswith(given) for each in held.split(TYPED_NOTE))
    return held if is_continued else given + QUIZ_DRAFT_SEPARATOR + held


def delayed_places(rows: Sequence[QuizAnswer]) -> tuple[int, ...]:
    """Returns the questions whose choice or number has arrived too late."""
    return tuple(row.question for row in rows if row.held_for and row.answer)


def missed_deadlines(dates: DueDates, time_ms: int) -> int:
    """Counts the deadlines before this time. Held work has one version for each count."""
    return dates.is_late(time_ms) + dates.is_closed(time_ms)


def replace_versions(waiting: Sequence[Submission], dates: DueDates, sent_ms: int) -> None:
    """Ends the wait of work that a version of this time includes. Work from the other side of a deadline can
    still be accepted."""
    missed = missed_deadlines(dates, sent_ms)
    replaced = [each.number for each in waiting if missed_deadlines(dates, each.sent_ms) == missed]
    Submission.update(sent_ms=0).where(among(Submission.number, replaced)).execute()


def store_copies(
    assignment: Assignment, student: str, rows: Sequence[QuizAnswer], submission: int | None = None
) -> None:
    columns = (*ANSWER_COLUMNS, QuizAnswer.revision, QuizAnswer.held_for, QuizAnswer.submission)
    copies = [
        (row.question, row.answer, row.text, row.is_draft, *latest_times([row]), row.revision, row.held_for)
        for row in rows
    ]
    insert_rows(columns, [(assignment.number, student, *each, submission) for each in copies])
