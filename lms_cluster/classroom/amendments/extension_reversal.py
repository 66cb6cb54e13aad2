"""Undoes extensions, and reopens the requests for more time that they have granted."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby

from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.assignment_changes import newest_attempts
from lms_cluster.classroom.amendments.effects import extended_students
from lms_cluster.classroom.amendments.list_extensions import students_to_extend
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.time_requests import WAITING
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.standing.ended_zeros import zeros_that_may_end
from lms_cluster.classroom.times import instant_ms, utc
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.submissions import Submission
from storage.state.models.threads import Thread
from storage.state.sets import among, delete_rows, grouped, rows_by_key, tuples

Work = tuple[int, str]
"""An assignment and a student."""
Dates = tuple[int, ...] | None
"""The dates that a student's extensions have had, the current one last."""


def _extensions(keys: Iterable[Work]) -> Mapping[Work, list[tuple[int, int]]]:
    """The number and the date of each extension."""
    assignments, students = map(set, zip(*keys, strict=True))
    rows = Extension.select(Extension.assignment, Extension.student, Extension.number, Extension.due_ms)
    rows = rows.where(among(Extension.assignment, assignments), among(Extension.student, students))
    return grouped((row[:2], row[2:]) for row in tuples(rows.order_by(Extension.number)))


def _read(keys: Sequence[Work]) -> Mapping[Work, Dates]:
    return {
        key: tuple(due_ms for due_ms, _ in groupby(due_ms for _, due_ms in rows))
        for key, rows in _extensions(keys).items()
    }


def _delete_later(earlier: Mapping[Work, Dates], context: ApplyContext) -> None:
    """A further extension until the assignment's date would remain if that date became earlier."""
    extensions, later = _extensions(earlier), []
    for key, dates in earlier.items():
        by_date = [list(rows) for _, rows in groupby(extensions[key], lambda row: row[1])]
        later += [(number,) for rows in by_date[len(dates or ()) :] for number, _ in rows]
    delete_rows([Extension.number], later)


def _restore(earlier: Mapping[Work, Dates], context: ApplyContext) -> None:
    _delete_later(earlier, context)
    events = [(ids.ASSIGNMENT.id(assignment), student) for assignment, student in earlier]
    context.notify_each(lms.EVENT_KIND_SECTION_DUE_CHANGED, events)


def _describe(earlier: Mapping[Work, Dates]) -> Iterator[Effect]:
    assignments = rows_by_key(Assignment, {number for number, _ in earlier})
    for (number, student), dates in earlier.items():
        id_ = ids.ASSIGNMENT.id(number)
        if dates and dates[-1] > assignments[number].due_ms:
            yield Effect("RESTORES_EXTENSION", student=student, assignment=id_, when=utc(dates[-1]))
        else:
            yield Effect("REMOVES_EXTENSION", student=student, assignment=id_)


def _warn(earlier: Mapping[Work, Dates], context: ApplyContext) -> Iterator[Effect]:
    for number, assignment in rows_by_key(Assignment, {number for number, _ in earlier}).items():
        now, then = Extensions([number]), Extensions([number])
        then.assume({key: dates[-1] if dates else 0 for key, dates in earlier.items()})
        attempts = newest_attempts(assignment).select(Submission.student, Submission.submitted_ms)
        for student, time_ms in sorted(tuples(attempts)):
            is_late, would_be = (
                has_passed_ms(each.due_ms(assignment, student), time_ms) for each in (now, then)
            )
            if would_be and not is_late:
                yield Effect("UNDO_MAKES_LATE", number, student=student)


EXTENSIONS = Restorable("extension", _read, _restore, _describe, _warn)
KEPT_DATES = Restorable("kept_date", _read, _delete_later, lambda _: ())
"""The extensions by which a move keeps the date of the earlier section. Their end changes no due date."""


def _read_requests(threads: Sequence[int]) -> Mapping[int, int]:
    rows = TimeRequest.select(TimeRequest.thread, TimeRequest.state)
    return dict(tuples(rows.where(among(TimeRequest.thread, threads))))


def _requests(*conditions: object) -> list[tuple[int, int, str]]:
    """(thread, assignment, student)."""
    rows = TimeRequest.select(TimeRequest.thread, TimeRequest.assignment, Thread.asker).join(Thread)
    return tuples(rows.where(*conditions).order_by(TimeRequest.thread))


def _reopen_requests(earlier: Mapping[int, int], context: ApplyContext) -> None:
    """A student has at most one waiting request for an assignment, so a newer one replaces this."""
    waiting = {row[1:] for row in _requests(TimeRequest.state == WAITING)}
    requests = _requests(among(TimeRequest.thread, earlier))
    reopened = [row[0] for row in requests if row[1:] not in waiting]
    undecided = TimeRequest.update(
        state=lms.TIME_REQUEST_STATE_REPLACED, decided_by=None, granted_due_ms=None
    )
    undecided.where(among(TimeRequest.thread, earlier)).execute()
    TimeRequest.update(state=WAITING).where(among(TimeRequest.thread, reopened)).execute()
    Thread.update(answered=False).where(among(Thread.number, reopened)).execute()


def _describe_requests(earlier: Mapping[int, int]) -> Iterator[Effect]:
    for _, _, student in _requests(among(TimeRequest.thread, earlier)):
        yield Effect("REOPENS_TIME_REQUEST", student=student)


TIME_REQUESTS = Restorable("time_request", _read_requests, _reopen_requests, _describe_requests)


def extension_values(assignment: Assignment, students: Iterable[str]) -> Iterator[Keys]:
    """All that an extension for these students can change."""
    yield EXTENSIONS.at((assignment.number, student) for student in students)
    waiting = _requests(TimeRequest.assignment == assignment.number, TimeRequest.state == WAITING)
    yield TIME_REQUESTS.at(thread for thread, _, _ in waiting)
    yield zeros_that_may_end(assignment.number)


@reverse_of("grant_extension")
def _grant_extension_values(data: lms.NewExtension, context: ApplyContext) -> Iterator[Keys]:
    assignment = existing_assignment(data.assignment_id)
    return extension_values(
        assignment, extended_students(assignment, data.student, instant_ms(data.due) or 0)
    )


@reverse_of("grant_extensions")
def _grant_extensions_values(data: lms.NewExtensionList, context: ApplyContext) -> Iterator[Keys]:
    assignment = existing_assignment(data.assignment_id)
    return extension_values(assignment, students_to_extend(assignment, data))
