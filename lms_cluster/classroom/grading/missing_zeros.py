"""Gives the zeros for missing work that belong to a release."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.rules_versions import RELEASED_ZEROS_VERSION
from lms_cluster.classroom.section_members import SectionNames
from lms_cluster.classroom.standing.missing_work import due_zeros
from lms_cluster.classroom.standing.stored_grades import NewVersion, Scoring, write_versions
from lms_cluster.classroom.standing.zeros import note_reasons
from lms_cluster.classroom.submissions.stored_work import NewWork, add_work
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment


def zeros_of_release(
    assignment: Assignment, section_names: Sequence[str], context: ApplyContext
) -> list[str]:
    """The students whom a release for the class, or for these sections, gives a zero. Raises LmsError
    INVALID_FIELD."""
    if context.version < RELEASED_ZEROS_VERSION:
        return []
    fields = Fields()
    sections = SectionNames(assignment.past_term).existing(fields, "sections", section_names)
    fields.done()
    return due_zeros(assignment, context.now_ms, sections)


def release_zeros(
    assignment: Assignment, students: Sequence[str], grader: str, context: ApplyContext
) -> None:
    """Stores released zeros for missing work, and notifies the students."""
    if not students:
        return
    numbers = add_work([NewWork(assignment.number, student) for student in students])
    zero = Scoring(0, grader, context.now_ms, for_student=True, automatic_zero=True)
    write_versions([NewVersion(number, 1, zero, released_ms=context.now_ms) for number in numbers])
    note_reasons(numbers, also_on_paper=True)
    events = [(ids.SUBMISSION.id(number), name) for number, name in zip(numbers, students, strict=True)]
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, events)
