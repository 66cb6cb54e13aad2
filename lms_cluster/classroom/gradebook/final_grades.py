"""Final grades that an instructor sets by hand, in the place of the calculated ones."""

from __future__ import annotations

from collections.abc import Iterator

from lms_cluster.classroom.assignments.assignments import existing_student
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.gradebook.letters import BORDER_MAX, check_name
from lms_cluster.classroom.gradebook.weights import WEIGHTS_ID
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.stored_rules import course_rules, grade_groups
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import FINAL_REASON_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.syllabus import FinalGrade


@command(
    "set_final_grade",
    posted="final_grade",
    roles=INSTRUCTOR,
    action="set final grades",
    label="a final grade is set",
    correctable=True,
    since=13,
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
