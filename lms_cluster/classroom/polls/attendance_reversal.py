"""Undoes the statuses that staff set, such as an excuse. A write that begins a meeting cannot be undone."""

from collections.abc import Iterator, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.polls.attendance_list import meeting_on_day
from lms_cluster.classroom.polls.lectures import LECTURE
from lms_cluster.classroom.polls.registers import existing_register
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.times import DAY_MS, instant_ms
from protos import lms_pb2 as lms
from storage.state.models.polls import AdvanceExcuse, Attendance, Lecture
from storage.state.sets import among, delete_rows, insert_rows, tuples, update_rows, values

Seat = tuple[int, str]
"""The number of a meeting, and a username."""
Status = tuple[int, int]
"""Attendance.correction and is_guest."""
Day = tuple[int, int, str]
"""The number of a register, the start of a day, and a username."""

_SEAT = Attendance.lecture, Attendance.student
_STATUS = Attendance.correction, Attendance.is_guest
_DAY = AdvanceExcuse.register, AdvanceExcuse.day_ms, AdvanceExcuse.student
_RESTORED = {
    lms.PRESENCE_PRESENT: "RESTORES_PRESENT",
    lms.PRESENCE_ABSENT: "RESTORES_ABSENT",
    lms.PRESENCE_EXCUSED: "RESTORES_EXCUSED",
}


def _read_statuses(seats: Sequence[Seat]) -> dict[Seat, Status]:
    rows = Attendance.select(*_SEAT, *_STATUS).where(
        among(Attendance.lecture, {lecture for lecture, _ in seats}),
        among(Attendance.student, {student for _, student in seats}),
    )
    return {row[:2]: row[2:] for row in tuples(rows)}


def _restore_statuses(earlier: Mapping[Seat, Status | None], context: ApplyContext) -> None:
    stored = _read_statuses(list(earlier))
    delete_rows(_SEAT, [seat for seat, status in earlier.items() if status is None])
    rows = {seat: (*status, *seat) for seat, status in earlier.items() if status}
    update_rows(_STATUS, _SEAT, [row for seat, row in rows.items() if seat in stored])
    insert_rows((*_STATUS, *_SEAT), [row for seat, row in rows.items() if seat not in stored])


def _describe_statuses(earlier: Mapping[Seat, Status | None]) -> Iterator[Effect]:
    reasons = {int(presence): reason for presence, reason in _RESTORED.items()}
    for (lecture, student), status in earlier.items():
        reason = reasons.get(status[0] if status else 0, "RESTORES_NO_STATUS")
        yield Effect(reason, student=student, meeting=LECTURE.id(lecture))


def _read_excuses(days: Sequence[Day]) -> dict[Day, bool]:
    rows = AdvanceExcuse.select(*_DAY).where(
        AdvanceExcuse.past_term == 0, among(AdvanceExcuse.student, {student for *_, student in days})
    )
    return dict.fromkeys(tuples(rows), True)


def _restore_excuses(earlier: Mapping[Day, bool | None], context: ApplyContext) -> None:
    """Meetings that have begun since have taken over the excuse, or lack it."""
    delete_rows((AdvanceExcuse.past_term, *_DAY), [(0, *day) for day, was in earlier.items() if not was])
    insert_rows(_DAY, [day for day, was_excused in earlier.items() if was_excused])
    meetings = {day: _meetings_of_day(*day) for day in {each[:2] for each in earlier}}
    rows = [
        (lms.PRESENCE_EXCUSED if was else 0, lecture, day[2], 0 if was else lms.PRESENCE_EXCUSED)
        for day, was in earlier.items()
        for lecture in meetings[day[:2]]
    ]
    update_rows([Attendance.correction], (*_SEAT, Attendance.correction), rows)


def _describe_excuses(earlier: Mapping[Day, bool | None]) -> Iterator[Effect]:
    for (*_, student), was_excused in earlier.items():
        yield Effect("RESTORES_ADVANCE_EXCUSE" if was_excused else "REMOVES_ADVANCE_EXCUSE", student=student)


STATUSES = Restorable("attendance", _read_statuses, _restore_statuses, _describe_statuses)
ADVANCE_EXCUSES = Restorable("advance_excuse", _read_excuses, _restore_excuses, _describe_excuses)


def _meetings_of_day(register: int, day_ms: int) -> list[int]:
    begun = Lecture.select(Lecture.number).where(Lecture.past_term == 0, Lecture.register == register)
    return values(begun.where(Lecture.started_ms.between(day_ms, day_ms + DAY_MS - 1)))


@reverse_of("take_attendance")
def _list_values(data: lms.NewAttendanceList, context: ApplyContext) -> Iterator[Keys]:
    students = [status.student for status in data.statuses]
    if data.in_advance:
        register, day_ms = existing_register(data.register_id).number, instant_ms(data.day) or 0
        near = AdvanceExcuse.select(AdvanceExcuse.day_ms).where(
            fn.ABS(AdvanceExcuse.day_ms - day_ms) < DAY_MS
        )
        yield ADVANCE_EXCUSES.at(
            (register, day, each) for day in {day_ms, *values(near)} for each in students
        )
        yield STATUSES.at(
            (lecture, each) for lecture in _meetings_of_day(register, day_ms) for each in students
        )
        return
    lecture = LECTURE.existing(Lecture, data.lecture_id) if data.lecture_id else meeting_on_day(data, context)
    if lecture is not None:
        if data.rest_present:
            students += values(
                Attendance.select(Attendance.student).where(Attendance.lecture == lecture.number)
            )
        yield STATUSES.at((lecture.number, student) for student in students)


@reverse_of("correct_attendance")
def _correction_values(data: lms.NewAttendance, context: ApplyContext) -> Iterator[Keys]:
    if data.student and not (data.HasField("counts") or data.register_id):
        yield STATUSES.at([(LECTURE.existing(Lecture, data.lecture_id).number, data.student)])
