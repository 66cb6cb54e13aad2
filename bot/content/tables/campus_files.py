"""The gradebook as one file for the grade import of Canvas or Moodle, or for the registrar."""

from dataclasses import replace

from bot.content.tables.grade_columns import column_name
from bot.content.tables.grade_export import CANVAS_COLUMNS, POINTS_POSSIBLE, canvas_person, canvas_score
from bot.content.tables.gradebook import Gradebook
from bot.core.i18n import _
from bot.core.phrases import plain_points

TOTAL = "Homeroom total"
"""In percent. Neither system imports a column that is named like its own total."""
MOODLE_POINTS_MAX = 100
"""The limit of Moodle's grade items, unless its administrator has allowed more."""


def only_graded(book: Gradebook) -> Gradebook:
    """Leaves out the rows and columns without a grade, because an empty cell clears a grade in the import."""
    students = [
        user for user in book.students if any(book.grade_for(user.username, a.id) for a in book.assignments)
    ]
    assignments = [a for a in book.assignments if any(book.grade_for(s.username, a.id) for s in students)]
    return replace(book, students=students, assignments=assignments)


def canvas_table(book: Gradebook) -> list[list[str]]:
    head = [*CANVAS_COLUMNS, *(column_name(each, book.assignments) for each in book.assignments), TOTAL]
    maxima = [plain_points(each.maximum) for each in book.assignments]
    rows = [head, [f"    {POINTS_POSSIBLE}", "", "", "", "", *maxima, "100"]]
    for student in book.students:
        scores = [canvas_score(book.grade_for(student.username, each.id)) for each in book.assignments]
        rows.append([*canvas_person(student), *scores, _percent(book, student.username)])
    return rows


def moodle_table(book: Gradebook) -> list[list[str]]:
    """Moodle refuses a whole file for one score that is no number, so excused work has an empty cell."""
    people = {
        "Username": [each.username for each in book.students],
        "ID number": [each.sourced_id for each in book.students],
        "Email address": [each.email for each in book.students],
        "Full name": [each.display_name for each in book.students],
    }
    # Moodle cannot match students by a column with gaps.
    columns = [[name, *cells] for name, cells in people.items() if all(cells)]
    for assignment in book.assignments:
        grades = (book.grade_for(student.username, assignment.id) for student in book.students)
        scores = ("" if each and each.excused else canvas_score(each) for each in grades)
        columns.append([column_name(assignment, book.assignments), *scores])
    columns.append([TOTAL, *(_percent(book, each.username) for each in book.students)])
    return [list(row) for row in zip(*columns, strict=True)]


def registrar_table(book: Gradebook, released: Gradebook) -> list[list[str | float | None]]:
    """A result is final, so it is left out while work is undecided, or if a release would change it."""
    rows: list[list[str | float | None]] = [
        [_("Student number"), _("Name"), _("Total (%)"), _("Final grade")]
    ]
    for student in book.students:
        coming, known = _result(book, student.username), _result(released, student.username)
        percent, grade = (new if new == old else "" for new, old in zip(coming, known, strict=True))
        rows.append([student.sourced_id, student.display_name, float(percent) if percent else None, grade])
    return rows


def _result(book: Gradebook, student: str) -> tuple[str, str]:
    total = book.totals.get(student)
    if total and total.undecided:
        return "", ""
    return _percent(book, student), total.letter if total else ""


def _percent(book: Gradebook, student: str) -> str:
    total = book.totals.get(student)
    if total is None or total.percent_hundredths is None or total.lacks_work:
        return ""
    return plain_points(total.percent_hundredths)
