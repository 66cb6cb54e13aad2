"""Lists a selection of students, with the figures for a table.

The list is one item without pages, because its order and its averages need all rows.
"""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.gradebook.averages import mean
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.selection.conditions import select
from lms_cluster.classroom.selection.grid import column_of
from lms_cluster.classroom.selection.records import Records
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.limits import MISSING_NAMED_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.people import User

LIST_ID = "students"
"""The id of the only item."""
_STATES = lms.CellState.values()


@collection(
    lms.KIND_STUDENT_LIST,
    noun="gradebook",
    see_all=STAFF,
    see_own=STUDENT,
    action="select students",
    filters=["sections", "selection"],
)
def find_student_list(search: Search) -> list[lms.Item]:
    return [lms.Item(id=LIST_ID, student_list=_student_list(search))] if search.includes(LIST_ID) else []


def _student_list(search: Search) -> lms.StudentList:
    records, concerns = select(search.filter.selection, search)
    everybody = search.in_sections(class_list(records.past_term), User.username, records.past_term)
    result = lms.StudentList(
        class_size=1 if search.own else everybody.count(),
        assignments=map(column_of, records.assignments),
        assignment=column_of(records.named) if records.named else None,
        left_out_ids=map(ids.ASSIGNMENT.id, concerns.left_out) if concerns else (),
        behind=concerns.limits if concerns else None,
    )
    names = shown_names(records.students)
    named_max = MISSING_NAMED_MAX if len(records.students) > 1 else None
    for student in records.students:
        missing, attendance = records.cells.missing(student), records.attendance(student)
        result.rows.add(
            username=student,
            name=names[student],
            sections=records.sections[student],
            total=records.total_percent(student),
            letter=records.total(student).letter,
            failed=records.total(student).failed,
            lacks_total=bool(records.total(student).why_missing),
            undecided=records.total(student).undecided,
            lacks_work=records.total(student).lacks_work,
            minimums=records.minimums(student),
            missing=len(missing),
            missing_ids=[ids.ASSIGNMENT.id(row.number) for row in missing[:named_max]],
            present=attendance.present,
            absences=attendance.absent,
            attendance=records.attendance_percent(student),
            inactive_days=records.inactive_days(student),
            was_active=records.activity[student].was_active,
            extension=student in records.extended,
            work=_work(records, records.named, student) if records.named else None,
            concerns=concerns.of(student) if concerns else (),
        )
    if totals := [row.total for row in result.rows if row.HasField("total")]:
        result.average_total = mean(totals)
    if scores := [row.work.score for row in result.rows if row.work.HasField("score")]:
        result.average_score = mean(scores)
    return result


def _work(records: Records, assignment: Assignment, student: str) -> lms.StudentWork:
    cells = records.column(assignment)
    states, due_ms = cells.states(assignment, student), cells.shown_dates.due_ms(assignment, student)
    return lms.StudentWork(
        states=[state for state in _STATES if state & states],
        score=records.score(assignment, student),
        due=timestamp(due_ms),
        has_more_time=due_ms != assignment.due_ms and not has_passed_ms(due_ms, records.search.now_ms),
    )
