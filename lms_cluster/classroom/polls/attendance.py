"""Lists and corrects attendance."""

from __future__ import annotations

from peewee import fn

from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.polls.attendance_grades import column_message
from lms_cluster.classroom.polls.lectures import (
    ANSWERED,
    LECTURE,
    POLLS,
    PRESENCE,
    counting_lectures,
    expect,
    seat_of,
)
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture
from storage.state.sets import among, tuples, update_rows


@command(
    "correct_attendance",
    posted="attendance",
    roles=STAFF,
    action="correct attendance",
    label="attendance is corrected",
    since=13,
)
def correct_attendance(data: lms.NewAttendance, context: ApplyContext) -> lms.PostResponse:
    lecture = LECTURE.existing(Lecture, data.lecture_id)
    if data.HasField("counts"):
        lecture.is_left_out = not data.counts
        lecture.save()
    if data.student or not data.HasField("counts"):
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
    counting, column = counting_lectures(term), None if search.own or term else column_message()
    lectures = {
        row.number: lms.Lecture(
            started_at=timestamp(row.started_ms),
            section=row.section,
            counts=row.number in counting,
            column=column,
        )
        for row in rows
    }
    seats = seats.where(among(Attendance.lecture, lectures))
    if not student:
        seats = seats.where(Attendance.student.in_(class_list(term)))
        sums = seats.select_extend(fn.SUM(PRESENCE == lms.PRESENCE_PRESENT), fn.COUNT(Attendance.student))
        for number, present, expected in tuples(sums.group_by(Attendance.lecture)):
            lectures[number].present, lectures[number].expected = present, expected
    if student or search.in_full:
        seats = seats.select_extend(Attendance.student, PRESENCE, Attendance.correction, POLLS, ANSWERED)
        found = tuples(seats.order_by(Attendance.student))
        names = shown_names(row[1] for row in found)
        for number, username, presence, correction, polls, answered in found:
            lectures[number].attendees.add(
                student=username,
                student_name=names[username],
                presence=presence,
                corrected=bool(correction),
                polls=polls,
                answered=answered,
            )
    return [lms.Item(id=LECTURE.id(number), lecture=data) for number, data in lectures.items()]
