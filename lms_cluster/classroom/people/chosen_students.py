"""Checks the students on whom one write acts."""

from collections.abc import Sequence

from lms_cluster.classroom.people.accounts import enrolled_among
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos.limits import CHOSEN_STUDENTS_MAX


def chosen_students(usernames: Sequence[str]) -> list[str]:
    """Returns each once, sorted. Raises LmsError INVALID_FIELD unless all are students of this term."""
    students, fields = sorted(set(usernames)), Fields()
    fields.between("usernames", len(students), 1, CHOSEN_STUDENTS_MAX, "COUNT_OUT_OF_RANGE")
    fields.done()
    enrolled = enrolled_among(students)
    for student in students:
        if student not in enrolled:
            raise invalid_field("usernames", "NO_SUCH_STUDENT", student=student)
    return students
