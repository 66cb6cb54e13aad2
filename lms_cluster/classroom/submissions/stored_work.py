"""Reads and writes submissions, many at once."""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from peewee import Expression, fn

from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.grading import GradeVersion
from storage.state.models.grading_queue import ChosenComment
from storage.state.models.submissions import Submission, SubmissionFile, SubmissionReceipt
from storage.state.models.working_copies import GradedPart, WorkingCopy
from storage.state.sets import among, grouped, insert_rows, next_number, tuples


class Attempt(NamedTuple):
    """A Submission without its text, which can be large."""

    number: int
    assignment: int
    student: str
    attempt: int
    submitted_ms: int


class NewWork(NamedTuple):
    """The columns of a Submission. The defaults are for work that was not handed in here."""

    assignment: int
    student: str
    attempt: int = 0
    text: str = ""
    late: bool = False
    submitted_ms: int = 0
    team_submission: int | None = None
    sent_ms: int = 0
    arrived_ms: int = 0
    received_ms: int = 0
    disclosed_ms: int = 0
    is_declined: bool = False
    held_after: int = 0
    set_aside_attempt: int = 0
    set_aside_ms: int = 0


_FILE = SubmissionFile._meta.sorted_fields
RECEIPT_COLUMNS = SubmissionReceipt._meta.sorted_fields
_begun = CompiledSelect(
    Submission.select(Submission.number).where(
        Submission.number.in_(LIST_PARAMETER),
        fn.EXISTS(WorkingCopy.select().where(WorkingCopy.submission == Submission.number))
        | fn.EXISTS(GradedPart.select().where(GradedPart.submission == Submission.number)),
        ~fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Submission.number)),
    )
)


def load_attempts(condition: Expression) -> dict[int, Attempt]:
    """The submissions that are not held, by number and in that order."""
    rows = Submission.select(*(Submission._meta.fields[name] for name in Attempt._fields))
    attempts = tuples(rows.where(condition & (Submission.attempt >= 0)).order_by(Submission.number))
    return {row[0]: Attempt._make(row) for row in attempts}


def add_work(rows: Sequence[NewWork]) -> range:
    """Inserts the submissions, and returns their numbers."""
    first = next_number(Submission)
    insert_rows([Submission._meta.fields[name] for name in NewWork._fields], rows)
    return range(first, first + len(rows))


def add_copies(copies: Sequence[tuple[int, NewWork]]) -> range:
    """Inserts submissions, and returns their numbers. Each comes with the number of the submission whose
    files, receipt and unfinished grading it gets."""
    numbers = add_work([work for _, work in copies])
    by_original = grouped(zip((original for original, _ in copies), numbers, strict=True))
    for columns in (_FILE, RECEIPT_COLUMNS):
        _copy_rows(columns, by_original)
    if begun := [number for (number,) in _begun.tuples(sorted(by_original))]:
        for table in (WorkingCopy, GradedPart, ChosenComment):
            _copy_rows(table._meta.sorted_fields, {each: by_original[each] for each in begun})
    return numbers


def _copy_rows(columns: Sequence[Any], by_original: Mapping[int, Sequence[int]]) -> None:
    rows = tuples(columns[0].model.select(*columns).where(among(columns[0], by_original)))
    insert_rows(columns, ((number, *row) for original, *row in rows for number in by_original[original]))
