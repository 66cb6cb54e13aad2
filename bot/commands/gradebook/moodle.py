"""The gradebook as a CSV file for Moodle's grade import, which refuses the whole file for one cell that is
neither a number nor a dash."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from bot.client import Assignment, Grade, User
from bot.commands.common import csv_files
from bot.core import phrases
from bot.core.i18n import _

NO_GRADE = "-"
POINTS_MAX = 100
"""Of Moodle's grade items, unless its administrator has allowed more."""


def moodle_file(
    students: Sequence[User], assignments: Sequence[Assignment], grades: Mapping[tuple[str, str], Grade]
) -> bytes:
    columns = {
        "Username": [each.username for each in students],
        "ID number": [each.sourced_id for each in students],
        "Email address": [each.email for each in students],
        "Full name": [each.display_name for each in students],
    }
    # Moodle cannot match students by a column with gaps.
    complete = [[name, *cells] for name, cells in columns.items() if all(cells)]
    scores = [
        [
            f"{each.title} ({each.id})",
            *(_score(grades.get((student.username, each.id))) for student in students),
        ]
        for each in assignments
    ]
    return csv_files.write(zip(*complete, *scores, strict=True), unescaped=NO_GRADE)


def _score(grade: Grade | None) -> str:
    return NO_GRADE if grade is None or grade.excused else phrases.plain_points(grade.score_hundredths)


def moodle_advice(assignments: Sequence[Assignment]) -> list[str]:
    advice = [
        _(
            "In Moodle, open Grades, Import, CSV file. Map a column such as Username to the same field, and "
            "each assignment to a grade item with the same maximum. Excused work has no grade."
        )
    ]
    if large := [each.title for each in assignments if each.maximum > 100 * POINTS_MAX]:
        advice.append(_("Moodle may refuse more than 100 points, as in: {titles}", titles=", ".join(large)))
    return advice
