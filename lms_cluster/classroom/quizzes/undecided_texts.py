"""A message that may be an answer, or something personal. Until the student decides, the nodes have only its
digest and its time. At the close, staff learn that there was such a message."""

from collections.abc import Sequence
from hashlib import sha256

from peewee import Expression, fn

from lms_cluster.classroom.quizzes.answer_times import (
    TIME_COLUMNS,
    Times,
)
from lms_cluster.classroom.quizzes.drafts import ANSWER_COLUMNS, FirstMessage
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFT_SEPARATOR
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import among, insert_rows, tuples, values

UNDECIDED_NOTE = (
    "[A message was sent before the close. By then, the student had not said whether it is an answer.]"
)


def undecided_for(data: lms.NewQuizAnswer, rows: Sequence[QuizAnswer]) -> list[QuizAnswer]:
    """The rows that stand for the text of this request."""
    digest = data.undecided_sha256 or sha256((data.salt + data.text).encode()).hexdigest()
    return [row for row in rows if row.undecided_sha256 == digest]


def take_undecided(assignment: Assignment, attempts: Expression) -> list[FirstMessage]:
    """Deletes the undecided messages of these attempts, so that they change no mark and make nobody late."""
    undecided = attempts & (QuizAnswer.assignment == assignment.number) & (QuizAnswer.undecided_sha256 != "")
    rows = QuizAnswer.select(
        QuizAnswer.student,
        # With MIN, SQLite takes other columns from that row.
        QuizAnswer.question,
        *TIME_COLUMNS,
        fn.MIN(QuizAnswer.number),
    )
    rows = rows.where(undecided).group_by(QuizAnswer.student).order_by(QuizAnswer.student)
    found = [(student, place, Times(*times)) for student, place, *times, _ in tuples(rows)]
    if found:
        QuizAnswer.delete().where(undecided).execute()
    return found


def note_undecided(assignment: Assignment, messages: Sequence[FirstMessage]) -> set[str]:
    """Adds UNDECIDED_NOTE to the settled drafts. Returns the students whose attempt has nothing else."""
    if not messages:
        return set()
    students = [student for student, *_ in messages]
    own = (QuizAnswer.assignment == assignment.number) & among(QuizAnswer.student, students)
    own &= QuizAnswer.submission.is_null()
    noted = fn.LTRIM(QuizAnswer.text.concat(QUIZ_DRAFT_SEPARATOR + UNDECIDED_NOTE), "\n")
    QuizAnswer.update(text=noted).where(own, QuizAnswer.is_draft).execute()
    not_begun = set(students) - set(values(QuizAnswer.select(QuizAnswer.student).where(own).distinct()))
    notes = [
        (assignment.number, student, place, "", UNDECIDED_NOTE, True, *times)
        for student, place, times in messages
        if student in not_begun
    ]
    insert_rows(ANSWER_COLUMNS, notes)
    return not_begun
