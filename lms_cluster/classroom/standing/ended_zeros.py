"""A write that gives students time again ends their zeros for missing work. Its undoing brings them back."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.reversal import Keys, Restorable
from protos import lms_pb2 as lms
from storage.state.models.grading import GradeVersion, MissingWorkZero
from storage.state.models.submissions import Submission
from storage.state.sets import among, insert_rows, tuples, update_rows, values


def _read(submissions: Sequence[int]) -> Mapping[int, bool]:
    rows = Submission.select(Submission.number, Submission.attempt).where(
        among(Submission.number, submissions)
    )
    return {number: attempt == 0 for number, attempt in tuples(rows)}


def _still_missing(submissions: Iterable[int]) -> list[tuple[int, int, str]]:
    """(submission, assignment, student) of the zeros whose student has no other work or grade by now."""
    other = Submission.alias()
    others = other.select(other.assignment, other.student).where(other.attempt >= 0)
    zeros = Submission.select(Submission.number, Submission.assignment, Submission.student)
    rows = tuples(zeros.where(among(Submission.number, submissions)).order_by(Submission.number))
    others = others.where(among(other.assignment, {row[1] for row in rows}), other.number.not_in(submissions))
    replaced = set(tuples(others))
    return [row for row in rows if row[1:] not in replaced]


def _restore(earlier: Mapping[int, bool], context: ApplyContext) -> None:
    """The state machine ends a zero again if its student still has time."""
    students = {number: student for number, _, student in _still_missing(list(earlier))}
    update_rows([Submission.attempt], [Submission.number], [(0, number) for number in students])
    columns = MissingWorkZero.submission, MissingWorkZero.due_ms, MissingWorkZero.attempts
    insert_rows(columns, [(number, 0, 0) for number in students])
    released = GradeVersion.select(GradeVersion.submission).where(
        among(GradeVersion.submission, students), GradeVersion.released_ms.is_null(False)
    )
    events = [(ids.SUBMISSION.id(number), students[number]) for number in sorted(set(values(released)))]
    context.notify_each(lms.EVENT_KIND_GRADE_RECALCULATED, events)


def _describe(earlier: Mapping[int, bool]) -> Iterator[Effect]:
    for _, assignment, student in _still_missing(list(earlier)):
        yield Effect("RESTORES_ENDED_ZERO", student=student, assignment=ids.ASSIGNMENT.id(assignment))


ENDED_ZEROS = Restorable("ended_zero", _read, _restore, _describe)


def zeros_that_may_end(*assignments: int) -> Keys:
    zeros = Submission.select(Submission.number).join(MissingWorkZero)
    return ENDED_ZEROS.at(values(zeros.where(among(Submission.assignment, assignments))))
