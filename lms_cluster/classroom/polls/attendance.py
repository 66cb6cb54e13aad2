"""Lists and corrects attendance."""

from collections import Counter

from peewee import fn

from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.polls.advance_excuses import coming_excuses
from lms_cluster.classroom.polls.attendance_grades import column_message
from lms_cluster.classroom.polls.lectures import (
    ANSWERED,
    LECTURE,
    POLLS,
    PRESENCE,
    counting_lectures,
    excuse_as_planned,
    expect,
    seat_of,
)
from lms_cluster.classroom.polls.registers import (
    REGISTER,
    all_registers,
    existing_register,
    register_item,
    require_fitting_section,
)
from lms_cluster.classroom.polls.section_moves import SectionMoves
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture
from storage.state.sets import among, grouped, tuples, update_rows


@command(
    "correct_attendance",
    posted="attendance",
    roles=STAFF,
    action="correct attendance",
    label="attendance is corrected",
    correctable=True,
    has_effects=False,
)
def correct_attendance(data: lms.NewAttendance, context: ApplyContext) -> lms.PostResponse:
    lecture = LECTURE.existing(Lecture, data.lecture_id)
    if data.HasField("counts"):
        lecture.is_left_out = not data.counts
        lecture.save()
    if data.register_id:
        register = existing_register(data.register_id)
        require_fitting_section(register, lecture.section)
        lecture.register = register.number
        lecture.save()
        excuse_as_planned(lecture)
    if data.student or not (data.HasField("counts") or data.register_id):
        student, fields = existing_student(data.student, lecture.past_term).username, Fields()
        fields.between("presence", data.presence, lms.PRESENCE_PRESENT, lms.PRESENCE_EXCUSED)
        fields.done()
        if seat_of(lecture, student) is None:
            expect(lecture, [student])
        key = Attendance.lecture, Attendance.student
        update_rows([Attendance.correction], key, [(data.presence, lecture.number, student)])
    context.object = LECTURE.id(lecture.number)
    return context.accepted()


@collection(
    lms.KIND_REGISTER, ids=REGISTER, see_all=STAFF, see_own=STUDENT, action="see registers of attendance"
)
def find_registers(search: Search) -> list[lms.Item]:
    rows = [
        row for row in all_registers().values() if not row.is_removed and row.number > int(search.after or 0)
    ]
    if search.keys is not None:
        rows = [row for row in rows if row.number in search.keys]
    has_columns = not (search.own or search.past_term)
    items = []
    for row in rows[: search.limit]:
        items.append(register_item(row, column_message(row.number) if has_columns else None))
        if not search.past_term:
            items[-1].register.advance_excuses.extend(coming_excuses(row.number, search))
    return items


def _made_up(student: str, moves: SectionMoves) -> set[int]:
    """Returns the missed lectures that visits to other sections make up for: a register's earliest ones."""
    seats = Attendance.select(Lecture.number, Lecture.register, PRESENCE, moves.is_guest).join(Lecture)
    seats = seats.where(Attendance.student == student, moves.counts)
    visits, missed = Counter[int](), []
    for number, register, presence, is_guest in tuples(seats.order_by(Lecture.started_ms, Lecture.number)):
        if is_guest:
            visits[register] += presence == lms.PRESENCE_PRESENT
        elif presence == lms.PRESENCE_ABSENT:
            missed.append((register, number))
    return {number for register, numbers in grouped(missed).items() for number in numbers[: visits[register]]}


@collection(
    lms.KIND_LECTURE,
    ids=LECTURE,
    see_all=STAFF,
    see_own=STUDENT,
    action="see attendance",
    filters=["student"],
)
def find_lectures(search: Search) -> list[lms.Item]:
    student = search.principal.username if search.own else search.filter.student
    query, seats = Lecture.select(), Attendance.select(Attendance.lecture).join(Lecture)
    if student:
        seats = seats.where(Attendance.student == student)
        query = query.where(Lecture.number.in_(seats))
    if not (rows := list(search.page(query, Lecture.number))):
        return []
    term = rows[0].past_term
    counting, registers = counting_lectures(term), all_registers()
    moves = SectionMoves(counting, term)
    used = {row.register for row in rows}
    columns = {} if search.own or term else {number: column_message(number) for number in used}
    has_several = sum(number in used or not row.is_removed for number, row in registers.items()) > 1
    lectures = {
        row.number: lms.Lecture(
            started_at=timestamp(row.started_ms),
            section=row.section,
            counts=row.number in counting,
            column=columns.get(row.register),
            register_id=REGISTER.id(row.register),
            register_name=registers[row.register].name if has_several else "",
        )
        for row in rows
    }
    seats = seats.where(among(Attendance.lecture, lectures))
    if not student:
        seats = seats.where(Attendance.student.in_(class_list(term)))
        sums = seats.select_extend(fn.SUM(PRESENCE == lms.PRESENCE_PRESENT), fn.COUNT(Attendance.student))
        for number, present, expected in tuples(sums.group_by(Attendance.lecture)):
            lectures[number].present, lectures[number].expected = present, expected
        if surplus := moves.surplus:
            elsewhere = seats.select_extend(Attendance.student).where(
                among(Attendance.student, {name for _, name in surplus}), PRESENCE != lms.PRESENCE_PRESENT
            )
            for number, _ in surplus.intersection(tuples(elsewhere)):
                lectures[number].expected -= 1
    if student or search.in_full:
        seats = seats.select_extend(
            Attendance.student, PRESENCE, Attendance.correction, POLLS, ANSWERED, moves.is_guest
        )
        found = tuples(seats.order_by(Attendance.student))
        names = shown_names(row[1] for row in found)
        made_up = _made_up(student, moves) if student else ()
        for number, username, presence, correction, polls, answered, is_guest in found:
            lectures[number].attendees.add(
                student=username,
                student_name=names[username],
                presence=presence,
                corrected=bool(correction),
                polls=polls,
                answered=answered,
                guest=bool(is_guest),
                made_up=number in made_up,
                counts_elsewhere=(number, username) in moves.surplus,
            )
    return [lms.Item(id=LECTURE.id(number), lecture=data) for number, data in lectures.items()]
