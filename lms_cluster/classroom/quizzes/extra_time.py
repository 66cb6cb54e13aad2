"""A student's extra time for all quizzes with a time limit. It often follows from a disability, so the audit
log names nobody, and only the student and the staff who may set it can read it."""

from collections.abc import Iterator, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF, STUDENT
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import EXTRA_TIME_PERCENT_MAX
from storage.state.models.attempts import ExtraTime
from storage.state.sets import among, tuples


@command(
    "set_extra_time",
    posted="extra_time",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="set extra time",
    label="an extension is granted",
    # Who is writing changes by the second, and more time harms none of them.
    has_effects=False,
)
def set_extra_time(data: lms.NewExtraTime, context: ApplyContext) -> lms.PostResponse:
    student, fields = existing_student(data.student), Fields()
    fields.between("percent", data.percent, 100, EXTRA_TIME_PERCENT_MAX)
    fields.done()
    ExtraTime.create(student=student, percent=data.percent, set_ms=context.now_ms)
    return context.accepted()


@collection(
    lms.KIND_EXTRA_TIME,
    noun="student",
    see_all=STAFF,
    see_own=STUDENT,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="see extra time",
)
def find_extra_time(search: Search) -> list[lms.Item]:
    newest = ExtraTime.select(fn.MAX(ExtraTime.number)).group_by(ExtraTime.student)
    query = ExtraTime.select().where(ExtraTime.number.in_(newest), ExtraTime.percent > 100)
    whose = [search.principal.username] if search.own else class_list(search.past_term)
    rows = list(search.page(query.where(ExtraTime.student.in_(whose)), ExtraTime.student))
    names = shown_names(row.student_id for row in rows)
    return [
        lms.Item(
            id=row.student_id,
            extra_time=lms.ExtraTime(student_name=names[row.student_id], percent=row.percent),
        )
        for row in rows
    ]


def _read(students: Sequence[str]) -> Mapping[str, int]:
    rows = ExtraTime.select(ExtraTime.student, ExtraTime.percent).where(among(ExtraTime.student, students))
    return dict.fromkeys(students, 100) | dict(tuples(rows.order_by(ExtraTime.number)))


def _restore(earlier: Mapping[str, int], context: ApplyContext) -> None:
    for student, percent in earlier.items():
        set_extra_time(lms.NewExtraTime(student=student, percent=percent), context)


def _describe(earlier: Mapping[str, int]) -> Iterator[Effect]:
    for student, percent in earlier.items():
        if percent > 100:
            yield Effect("RESTORES_EXTRA_TIME", student=student, percent=percent)
        else:
            yield Effect("REMOVES_EXTRA_TIME", student=student)


EXTRA_TIME = Restorable("extra_time", _read, _restore, _describe)


@reverse_of("set_extra_time")
def _set_extra_time_values(data: lms.NewExtraTime, context: ApplyContext) -> Iterator[Keys]:
    yield EXTRA_TIME.at([data.student])
