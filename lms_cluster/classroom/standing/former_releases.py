"""Releases that staff have taken back. The grade is a draft again, so no read of a student has it. The rules
that depend on what students may have seen, or on the staff's wish to hide it, ask here."""

from collections.abc import Collection, Iterable, Sequence

from peewee import Function, fn

from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.standing.grade_versions import has_not_ended, is_newest, is_superseded
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.grading import IS_HIDING, FormerRelease, GradeVersion, HiddenFor
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, insert_rows, records, update_rows

Work = tuple[int, str]
"""The number of an assignment, and a username."""

_own, _version = Submission.alias(), GradeVersion.alias()


def _has_released_grade() -> Function:
    """A condition on Submission: its student sees a grade for some attempt at its assignment."""
    return fn.EXISTS(
        _own.select(_own.number)
        .join(_version, on=_version.submission == _own.number)
        .where(_own.assignment == Submission.assignment, _own.student == Submission.student)
        .where(without_index(_own.attempt) >= 0, _version.released_ms.is_null(False))
    )


def was_released() -> Function:
    """A condition on Submission: staff have taken back a release of its grade."""
    return fn.EXISTS(FormerRelease.select().where(FormerRelease.submission == Submission.number))


_hidden = CompiledSelect(
    FormerRelease.select(
        FormerRelease.assignment, Submission.student, FormerRelease.hidden_for, User.disabled
    )
    .join(Submission)
    .join(User)
    .where(FormerRelease.assignment.in_(LIST_PARAMETER), IS_HIDING)
    .where(has_not_ended(), ~_has_released_grade())
    .where(fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Submission.number)))
    .order_by(FormerRelease.number)
)
_with_released_grade = CompiledSelect(
    Submission.select(Submission.assignment, Submission.student)
    .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(LIST_PARAMETER))
    .where(_has_released_grade())
)
_hidden_replaced = CompiledSelect(
    GradeVersion.select(GradeVersion.submission, GradeVersion.version)
    .distinct()
    .join(Submission)
    .join(_own, on=(_own.assignment == Submission.assignment) & (_own.student == Submission.student))
    .where(_own.number.in_(LIST_PARAMETER), without_index(Submission.number) < _own.number)
    .where(
        fn.EXISTS(FormerRelease.select().where(FormerRelease.submission == Submission.number, IS_HIDING)),
        ~fn.EXISTS(
            _version.select().where(
                _version.submission == Submission.number, _version.released_ms.is_null(False)
            )
        ),
    )
    .where(is_newest(), is_superseded())
)
_pauses = CompiledSelect(
    FormerRelease.select(
        FormerRelease.submission,
        FormerRelease.released_ms,
        FormerRelease.hidden_ms,
        FormerRelease.restored_ms,
    ).where(FormerRelease.submission.in_(LIST_PARAMETER), FormerRelease.restored_ms.is_null(False))
)


def hidden_among(work: Collection[Work]) -> set[Work]:
    """Returns the work whose score staff hide. While they hide the grades of the whole class, that includes
    students who had no grade then. A release ends it for its students."""
    rows = _hidden.tuples(sorted({number for number, _ in work})) if work else ()
    newest = {(number, student): (scope, disabled) for number, student, scope, disabled in rows}
    # No release of the assignment includes a disabled student, so they would keep it hidden for good.
    of_class = {number for (number, _), each in newest.items() if each == (HiddenFor.CLASS, False)}
    if others := {each for each in work if each[0] in of_class} - newest.keys():
        others -= set(_with_released_grade.tuples(sorted(of_class), sorted({name for _, name in others})))
    return others | (newest.keys() & set(work))


def hidden_students(assignment: int, students: Iterable[str]) -> set[str]:
    return {student for _, student in hidden_among({(assignment, each) for each in students})}


def hidden_replaced_grades(submissions: Sequence[int]) -> list[tuple[int, int]]:
    """The submission and newest version of each hidden grade that the grades of these attempts replace."""
    return sorted(_hidden_replaced.tuples(list(submissions)))


def take_back(
    released: Sequence[StoredGrade], hidden_for: HiddenFor, seen_by: Collection[str], context: ApplyContext
) -> None:
    """Makes these versions drafts."""
    key = GradeVersion.submission, GradeVersion.version
    update_rows([GradeVersion.released_ms], key, [(None, each.submission, each.version) for each in released])
    row, hiding = FormerRelease, (context.index, context.now_ms, int(hidden_for))
    of_version = row.assignment, row.submission, row.version, row.released_ms, row.was_seen
    insert_rows(
        (*of_version, row.log_index, row.hidden_ms, row.hidden_for),
        [
            (
                each.assignment,
                each.submission,
                each.version,
                each.released_ms,
                each.student in seen_by,
                *hiding,
            )
            for each in released
        ],
    )


def restore_releases(submissions: Collection[int], now_ms: int) -> set[int]:
    """Undoes the last hiding of these grades. Returns the submissions whose students had not seen them."""
    rows = FormerRelease.select().where(among(FormerRelease.submission, submissions), IS_HIDING)
    hidden = records(rows.order_by(FormerRelease.number))
    last = {row.submission_id: row.log_index for row in hidden}
    hidden = [row for row in hidden if row.log_index == last[row.submission_id]]
    key = GradeVersion.submission, GradeVersion.version
    update_rows(
        [GradeVersion.released_ms], key, [(row.released_ms, row.submission_id, row.version) for row in hidden]
    )
    update_rows([FormerRelease.restored_ms], [FormerRelease.number], [(now_ms, row.number) for row in hidden])
    return {row.submission_id for row in hidden if not row.was_seen}


def regrade_starts(releases: Iterable[tuple[int, int | None]]) -> dict[int, int]:
    """Takes submissions with the time of their release. Returns from when each one's days for a regrade
    request count: later by the time for which that release was hidden."""
    released = {number: time_ms for number, time_ms in releases if time_ms is not None}
    starts = dict(released)
    for number, released_ms, hidden_ms, restored_ms in set(_pauses.tuples(list(released))):
        if released_ms == released[number]:
            starts[number] += restored_ms - hidden_ms
    return starts
