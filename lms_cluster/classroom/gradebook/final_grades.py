"""Final grades that an instructor sets by hand, in the place of the calculated ones."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.gradebook.letters import BORDER_MAX, check_name
from lms_cluster.classroom.gradebook.weights import WEIGHTS_ID
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.standing.stored_rules import course_rules, grade_groups
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import FINAL_REASON_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.syllabus import FinalGrade
from storage.state.sets import among, tuples


@command(
    "set_final_grade",
    posted="final_grade",
    roles=INSTRUCTOR,
    action="set final grades",
    label="a final grade is set",
)
def set_final_grade(data: lms.NewFinalGrade, context: ApplyContext) -> lms.PostResponse:
    student, grade = existing_student(data.student).username, data.grade
    percent = grade.percent_hundredths if grade.HasField("percent_hundredths") else None
    is_set = bool(grade.letter) or percent is not None
    fields = Fields()
    check_name("grade", grade.letter, course_rules(0).letters, fields, optional=not grade.letter)
    fields.line("reason", grade.reason, FINAL_REASON_CHARACTERS_MAX, optional=not is_set)
    if grade.percent_hundredths > 100 * BORDER_MAX:
        fields.wrong(
            "grade", "OUT_OF_RANGE", min=0, max=BORDER_MAX, sent=points_text(grade.percent_hundredths)
        )
    fields.done()
    if is_set and not grade_groups(0):
        raise lms_error("NO_COURSE_TOTAL")
    was_set = FinalGrade.delete().where(FinalGrade.past_term == 0, FinalGrade.student == student).execute()
    if is_set:
        FinalGrade.create(
            past_term=0, student=student, letter=grade.letter, percent_hundredths=percent, reason=grade.reason
        )
    if is_set or was_set:
        context.notify(lms.EVENT_KIND_FINAL_GRADE_SET, WEIGHTS_ID, Audience.PERSON, student)
    # The outcome is stored for retries, so it has no copy of the reason that an erasure would miss.
    return context.accepted(lms.Item(id=WEIGHTS_ID, final_grade=lms.FinalGrade()))


@effects_of("set_final_grade")
def _set_final_grade_effects(data: lms.NewFinalGrade, context: ApplyContext) -> Iterator[Effect]:
    if grade := final_grades(0).get(data.student):
        value = grade.letter or f"{points_text(grade.percent_hundredths)} %"
        yield Effect("REPLACES_FINAL_GRADE", student=data.student, text=f"{value} ({grade.reason})")


ByHand = tuple[str, int | None, str]
"""The letter, the percentage in hundredths, and the reason."""


def _read(students: Sequence[str]) -> dict[str, ByHand]:
    rows = FinalGrade.select(
        FinalGrade.student, FinalGrade.letter, FinalGrade.percent_hundredths, FinalGrade.reason
    )
    rows = rows.where(FinalGrade.past_term == 0, among(FinalGrade.student, students))
    return {row[0]: row[1:] for row in tuples(rows)}


def _restore(earlier: Mapping[str, ByHand | None], context: ApplyContext) -> None:
    for student, value in earlier.items():
        letter, percent, reason = value or ("", None, "")
        grade = lms.FinalGrade(letter=letter, percent_hundredths=percent, reason=reason)
        set_final_grade(lms.NewFinalGrade(student=student, grade=grade), context)


def _describe(earlier: Mapping[str, ByHand | None]) -> Iterator[Effect]:
    for student, value in earlier.items():
        if value is None:
            yield Effect("REMOVES_FINAL_GRADE", student=student)
        else:
            yield Effect(
                "RESTORES_FINAL_GRADE", student=student, text=value[0] or f"{points_text(value[1] or 0)} %"
            )


FINAL_GRADES = Restorable("final_grade", _read, _restore, _describe)


@reverse_of("set_final_grade")
def _final_grade_values(data: lms.NewFinalGrade, context: ApplyContext) -> Iterator[Keys]:
    yield FINAL_GRADES.at([data.student])


def final_grades(past_term: int) -> dict[str, lms.FinalGrade]:
    """The term's final grades that were set by hand, by username."""
    return {
        row.student_id: lms.FinalGrade(
            letter=row.letter, percent_hundredths=row.percent_hundredths, reason=row.reason
        )
        for row in FinalGrade.select().where(FinalGrade.past_term == past_term)
    }


def find_own_final_grade(search: Search) -> list[lms.Item]:
    """The item of the notification. Its id is not the username, which could change."""
    grade = final_grades(search.past_term).get(search.principal.username, lms.FinalGrade())
    return [lms.Item(id=WEIGHTS_ID, final_grade=grade)]


declare_event(
    lms.EVENT_KIND_FINAL_GRADE_SET,
    of=lms.KIND_GRADE_WEIGHTS,
    mail=MailText(en="Your final grade has changed", de="Deine Endnote hat sich geändert"),
    find=find_own_final_grade,
)
