"""The question for a text that a student has seen, and not answered. The nodes learn of it before it is
shown. So every bot knows what a message may be for, and a student whose text never arrived is not taken for
one who did nothing."""

from __future__ import annotations

from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import OpenQuestion

_open = CompiledSelect(
    OpenQuestion.select().where((OpenQuestion.assignment == PARAMETER) & (OpenQuestion.student == PARAMETER))
)


def open_question(assignment: Assignment, student: str) -> OpenQuestion | None:
    return next(iter(_open.rows(assignment.number, student)), None)


def note_open_question(assignment: Assignment, student: str, data: lms.NewQuizAnswer, time_ms: int) -> None:
    forget_open_question(assignment, student)
    OpenQuestion.create(
        assignment=assignment.number,
        student=student,
        attempt=data.attempt,
        question=data.question,
        version=data.version,
        shown_ms=time_ms,
    )


def forget_open_question(assignment: Assignment, student: str) -> None:
    if row := open_question(assignment, student):
        row.delete_instance()
