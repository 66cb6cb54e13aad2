"""Staff take attendance from a list.

A tick can name the status that it replaces. If a colleague has changed that meanwhile, the tick is skipped
and not refused, so that the other ticks of the request are saved.
"""

from collections.abc import Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.enrolments import Enrolments
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.polls.advance_excuses import excuse_in_advance
from lms_cluster.classroom.polls.lectures import LECTURE, PRESENCE, begin_lecture, lectures_of, may_begin
from lms_cluster.classroom.polls.registers import existing_register, require_fitting_section
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from lms_cluster.classroom.section_members import SectionNames, members
from lms_cluster.classroom.times import DAY_MS, instant_ms
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture, Register
from storage.state.sets import delete_rows, insert_rows, tuples, update_rows, values

_KEY = Attendance.lecture, Attendance.student


@command(
    "take_attendance",
    posted="attendance_list",
    roles=STAFF,
    action="take attendance",
    label="attendance is taken",
    correctable=True,
    has_effects=False,
)
def take_attendance(data: lms.NewAttendanceList, context: ApplyContext) -> lms.PostResponse:
    fields = Fields(named_max=1)
    for status in data.statuses:
        fields.between("presence", status.presence, lms.PRESENCE_UNSPECIFIED, lms.PRESENCE_EXCUSED)
    fields.done()
    if data.in_advance:
        return excuse_in_advance(data, context)
    lecture = (
        LECTURE.existing(Lecture, data.lecture_id) if data.lecture_id else _lecture_on_day(data, context)
    )
    _store_statuses(lecture, data.statuses, context.version)
    if data.rest_present:
        absent = Attendance.select(Attendance.student).join(Lecture).where(PRESENCE == lms.PRESENCE_ABSENT)
        rest = values(absent.where(Attendance.lecture == lecture.number, Attendance.correction == 0))
        update_rows(
            [Attendance.correction],
            _KEY,
            [(lms.PRESENCE_PRESENT, lecture.number, student) for student in rest],
        )
    return context.accepted(lms.Item(id=LECTURE.id(lecture.number)))


def _meeting_of(data: lms.NewAttendanceList, context: ApplyContext) -> tuple[Register, str, int]:
    """Returns the register, the section and the start of the day. Raises LmsError."""
    fields, register = Fields(), existing_register(data.register_id)
    fields.at_most("sections", len(data.sections), 1)
    section = "".join(SectionNames().existing(fields, "sections", data.sections))
    fields.done()
    if not (day_ms := instant_ms(data.day)):
        raise invalid_field("day", "NOT_A_TIME")
    if day_ms > context.now_ms:
        raise lms_error("MEETING_IN_FUTURE")
    return register, section, day_ms


def meeting_on_day(data: lms.NewAttendanceList, context: ApplyContext) -> Lecture | None:
    """Two people who begin the same list get the same meeting."""
    register, section, day_ms = _meeting_of(data, context)
    is_on_day = Lecture.started_ms.between(day_ms, day_ms + DAY_MS - 1)
    found: Lecture | None = lectures_of(register.number, section, context).where(is_on_day).first()
    return found


def _lecture_on_day(data: lms.NewAttendanceList, context: ApplyContext) -> Lecture:
    if found := meeting_on_day(data, context):
        return found
    register, section, day_ms = _meeting_of(data, context)
    day_ends_ms = day_ms + DAY_MS
    require_fitting_section(register, section)
    if not may_begin(context.author, section):
        raise lms_error("NOT_OWN_MEETING")
    # A meeting of an earlier day begins at noon, so that most time zones show the same date.
    started_ms = context.now_ms if context.now_ms < day_ends_ms else day_ms + DAY_MS // 2
    return begin_lecture(register.number, section, started_ms, context, day_ends_ms)


def _own_students(lecture: Lecture, in_class: set[str], version: int) -> set[str]:
    """The students who are no guests at this meeting."""
    if not lecture.section:
        return in_class
    if version < EXPECTATIONS_VERSION:
        return set(values(members([lecture.section], lecture.past_term)))
    return Enrolments(in_class, lecture.past_term).members_at(lecture.section, lecture.started_ms)


def _store_statuses(lecture: Lecture, statuses: Sequence[lms.AttendanceStatus], version: int) -> None:
    seats = Attendance.select(Attendance.student, Attendance.correction, Attendance.is_guest)
    rows = tuples(seats.where(Attendance.lecture == lecture.number))
    stored = {student: correction for student, correction, _ in rows}
    in_class = set(values(class_list(lecture.past_term)))
    guests = {student for student, _, is_guest in rows if is_guest}
    if unlisted := in_class.intersection(status.student for status in statuses) - stored.keys():
        guests |= unlisted - _own_students(lecture, in_class, version)
    wanted: dict[str, int] = {}
    for status in statuses:
        student = status.student
        if status.HasField("seen"):
            if student not in in_class or status.seen != wanted.get(student, stored.get(student, 0)):
                continue
        elif student not in in_class:
            raise lms_error("NO_SUCH_ITEM", kind="student", id=student)
        elif student in guests and student not in stored and status.presence != lms.PRESENCE_PRESENT:
            raise lms_error("OTHER_SECTIONS_MEETING", student=student, section=lecture.section)
        wanted[student] = status.presence
    added, changed, removed = [], [], []
    for student, presence in wanted.items():
        if student in guests and presence != lms.PRESENCE_PRESENT:
            removed.append((lecture.number, student))
        elif student in stored:
            changed.append((presence, lecture.number, student))
        elif presence:
            added.append((presence, student in guests, lecture.number, student))
    delete_rows(_KEY, removed)
    update_rows([Attendance.correction], _KEY, changed)
    insert_rows((Attendance.correction, Attendance.is_guest, *_KEY), added)
