"""Staff excuse a student from the meetings of a day that has not come yet."""

from collections.abc import Iterator

from peewee import fn

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.polls.lectures import excuse_as_planned
from lms_cluster.classroom.polls.registers import existing_register
from lms_cluster.classroom.times import DAY_MS, instant_ms, timestamp
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.models.polls import AdvanceExcuse, Attendance, Lecture
from storage.state.sets import among, delete_rows, insert_rows, tuples, values

AHEAD_DAYS_MAX = 366
_KEY = AdvanceExcuse.register, AdvanceExcuse.day_ms, AdvanceExcuse.student


def excuse_in_advance(data: lms.NewAttendanceList, context: ApplyContext) -> lms.PostResponse:
    """The response counts the students whose excuse is added or removed. Raises LmsError."""
    register = existing_register(data.register_id).number
    if not (day_ms := instant_ms(data.day)) or day_ms > context.now_ms + AHEAD_DAYS_MAX * DAY_MS:
        raise invalid_field("day", "NOT_A_TIME")
    wanted = {status.student: status.presence for status in data.statuses}
    if data.rest_present or set(wanted.values()) - {lms.PRESENCE_EXCUSED, lms.PRESENCE_UNSPECIFIED}:
        raise lms_error("MEETING_IN_FUTURE")
    if unknown := sorted(wanted.keys() - set(values(class_list()))):
        raise lms_error("NO_SUCH_ITEM", kind="student", id=unknown[0])
    # Colleagues in other time zones begin the same day at other times.
    same_day = AdvanceExcuse.select(*_KEY).where(
        AdvanceExcuse.past_term == 0,
        AdvanceExcuse.register == register,
        fn.ABS(AdvanceExcuse.day_ms - day_ms) <= DAY_MS // 2,
        among(AdvanceExcuse.student, wanted),
    )
    stored = tuples(same_day)
    removed = [row for row in stored if not wanted[row[-1]]]
    added = sorted({name for name, presence in wanted.items() if presence} - {row[-1] for row in stored})
    delete_rows(_KEY, removed)
    insert_rows(_KEY, [(register, day_ms, name) for name in added])
    begun = Lecture.select().where(
        Lecture.past_term == 0,
        Lecture.register == register,
        Lecture.started_ms.between(day_ms, day_ms + DAY_MS - 1),
    )
    for lecture in begun.order_by(Lecture.number):
        Attendance.update(correction=0).where(
            Attendance.lecture == lecture.number,
            Attendance.correction == lms.PRESENCE_EXCUSED,
            among(Attendance.student, [row[-1] for row in removed]),
        ).execute()
        excuse_as_planned(lecture)
    return context.accepted(changed=len(added) + len(removed))


def coming_excuses(register: int, search: Search) -> Iterator[lms.AdvanceExcuse]:
    """Those of today and later. A student gets only their own."""
    rows = AdvanceExcuse.select(AdvanceExcuse.day_ms, AdvanceExcuse.student).where(
        AdvanceExcuse.past_term == 0,
        AdvanceExcuse.register == register,
        AdvanceExcuse.day_ms > search.now_ms - DAY_MS,
        AdvanceExcuse.student.in_([search.principal.username] if search.own else class_list()),
    )
    found = sorted(tuples(rows))
    names = shown_names(student for _, student in found) if found else {}
    for day_ms, student in found:
        yield lms.AdvanceExcuse(student=student, student_name=names[student], day=timestamp(day_ms))
