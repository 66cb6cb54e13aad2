"""The gradebook as CSV files for Moodle's grade import.

Moodle refuses a whole file for one cell that is neither a number nor a dash. A dash or an empty cell clears
the grade that Moodle has, so only a file without such cells leaves other grades alone.
"""

from collections.abc import Sequence

from bot.client import Assignment, Grade
from bot.content.tables import csv_files
from bot.content.tables.gaps import without_gaps
from bot.content.tables.grade_columns import column_name
from bot.content.tables.gradebook import Gradebook
from bot.core import phrases
from bot.core.i18n import _

NO_GRADE = "-"
POINTS_MAX = 100
"""The limit of Moodle's grade items, unless its administrator has allowed more."""


def tables_without_gaps(book: Gradebook) -> list[bytes]:
    return without_gaps(_rows(book), head_rows=1, scores=len(book.assignments), gap=NO_GRADE)


def whole_table(book: Gradebook) -> bytes:
    return csv_files.write(_rows(book), unescaped=NO_GRADE)


def _rows(book: Gradebook) -> list[tuple[str, ...]]:
    students, assignments, grades = book.students, book.assignments, book.grades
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
            column_name(each, assignments),
            *(_score(grades.get((student.username, each.id))) for student in students),
        ]
        for each in assignments
    ]
    return list(zip(*complete, *scores, strict=True))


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
