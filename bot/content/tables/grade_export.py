"""The gradebook as a file: a column for each assignment, as in Canvas, or a row for each grade."""

from collections.abc import Callable, Mapping, Sequence

from bot.arguments.assignment_rules import typed_criterion
from bot.arguments.pass_or_fail import FAIL, PASS
from bot.client import Grade, User
from bot.content.tables import exported_scores
from bot.content.tables.gradebook import Gradebook
from bot.core.phrases import plain_points
from bot.replies.grade_lines import is_from_tests
from protos.rules.pass_marks import passes

CANVAS_COLUMNS = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")
POINTS_POSSIBLE = "Points Possible"
CANVAS_EXCUSED = "EX"
"""Canvas uses these names in every language. "Points Possible" marks the row with the maximum points."""
CANVAS_TOTAL = "Current Score"
"""In percent. Canvas calculates this column itself and ignores it in imports."""
CANVAS_LETTER = "Current Grade"
TOTAL_COLUMN = "course_total"
LETTER_COLUMN = "letter"
RESULT_COLUMN = "result"
_MINIMUM_COLUMNS = ("minimums", "still_needed")
UNDECIDED_COLUMN = "waits_for"
"""These four follow all others, so that no column of an earlier release moves."""
_STUDENT_COLUMNS = ("username", "name", "sis_id")
GRADE_COLUMNS: Mapping[str, Callable[[Grade], str]] = {
    "assignment": lambda grade: grade.assignment_id,
    "title": lambda grade: grade.assignment_title,
    "submission": lambda grade: grade.id,
    "points": lambda grade: "excused" if grade.excused else plain_points(grade.earned),
    "points_max": lambda grade: plain_points(grade.maximum),
    "late_percent": lambda grade: str(grade.late_percent),
    "deducted": lambda grade: plain_points(grade.deducted_hundredths),
    "score": lambda grade: "" if grade.excused else plain_points(grade.score_hundredths),
    "state": lambda grade: "released" if grade.released else "draft",
    "version": lambda grade: str(grade.version),
    "grader": lambda grade: "(tests)" if is_from_tests(grade) else grade.grader,
    "graded_at": lambda grade: grade.graded_at.strftime("%Y-%m-%dT%H:%M:%SZ"),
    "rubric": lambda grade: ", ".join(
        f"{typed_criterion(each.criterion)}:{plain_points(each.earned)}" for each in grade.rubric
    ),
    "feedback": lambda grade: grade.feedback,
    "files": lambda grade: ", ".join(file.name for file in grade.files),
}
"""The columns of a file with a row for each grade, and how each gets its cell."""
SUBMISSION_COLUMNS = ("folder", "attempt", "submitted_at", "late")
"""Columns that only the files of /download have."""
LONG_COLUMNS = (*_STUDENT_COLUMNS, *GRADE_COLUMNS)


def canvas_rows(book: Gradebook) -> list[list[str]]:
    titles = [f"{each.title} ({each.id})" for each in book.assignments]
    possible = [plain_points(each.maximum) for each in book.assignments]
    last = [*_total_columns(book, CANVAS_TOTAL, CANVAS_LETTER), *_last_columns(book)]
    rows = [
        [*CANVAS_COLUMNS, *titles, *last],
        [f"    {POINTS_POSSIBLE}", "", "", "", "", *possible, *("" for _name in last)],
    ]
    for student in book.students:
        grades = (book.grade_for(student.username, each.id) for each in book.assignments)
        scores = [_result(each) or canvas_score(each) for each in grades]
        totals = _total_cells(book, student.username)
        rows.append([*canvas_person(student), *scores, *totals, *_last_cells(book, student.username)])
    return rows


def canvas_person(student: User) -> list[str]:
    """The cells of CANVAS_COLUMNS."""
    return [student.display_name, "", student.sourced_id, student.username, ", ".join(student.sections)]


def with_exported_scores[Cell](rows: Sequence[Sequence[Cell]], book: Gradebook) -> list[list[Cell | str]]:
    """Appends the column by which an import finds the edited cells. `rows` are laid out as `canvas_rows`."""
    cells = [exported_scores.COLUMN, ""]
    for student in book.students:
        grades = {each.id: book.grade_for(student.username, each.id) for each in book.assignments}
        scores = {id_: _result(grade) or canvas_score(grade) for id_, grade in grades.items()}
        cells.append(exported_scores.exported_cell(student.username, scores))
    return [[*row, cell] for row, cell in zip(rows, cells, strict=True)]


def workbook_rows(book: Gradebook) -> list[list[str | float]]:
    """The rows of the Canvas export, with numbers that spreadsheets can calculate with."""
    head, *rows = canvas_rows(book)
    first = len(CANVAS_COLUMNS)
    end = first + len(book.assignments) + bool(book.totals)
    return [[*head], *([*row[:first], *map(_number_or_text, row[first:end]), *row[end:]] for row in rows)]


def _number_or_text(cell: str) -> str | float:
    return cell if cell in {"", CANVAS_EXCUSED, PASS, FAIL} else float(cell)


def long_rows(book: Gradebook) -> list[list[str]]:
    has_results = any(each.rules.pass_percent for each in book.assignments)
    last = [*([RESULT_COLUMN] if has_results else []), *_last_columns(book)]
    rows = [[*LONG_COLUMNS, *_total_columns(book, TOTAL_COLUMN, LETTER_COLUMN), *last]]
    for student in book.students:
        for assignment in book.assignments:
            if grade := book.grade_for(student.username, assignment.id):
                totals = _total_cells(book, student.username)
                person = (student.username, student.display_name, student.sourced_id)
                last = [*([_result(grade)] if has_results else []), *_last_cells(book, student.username)]
                rows.append([*person, *(cell(grade) for cell in GRADE_COLUMNS.values()), *totals, *last])
    return rows


def _total_columns(book: Gradebook, total: str, letter: str) -> list[str]:
    """Returns `total` if the course has a total, and `letter` if it has letter grades."""
    return [*([total] if book.totals else []), *([letter] if book.has_letters else [])]


def _total_cells(book: Gradebook, student: str) -> list[str]:
    """The total in percent and its letter. Without a grade that counts, or while work is missing or held,
    only a letter set by hand is there."""
    total = book.totals.get(student)
    if total is None or total.percent_hundredths is None or total.lacks_work:
        return _total_columns(book, "", total.letter if total else "")
    return _total_columns(book, plain_points(total.percent_hundredths), total.letter)


def _last_columns(book: Gradebook) -> list[str]:
    return [
        *(_MINIMUM_COLUMNS if book.minimums else ()),
        *([UNDECIDED_COLUMN] if book.has_undecided_work else []),
    ]


def _last_cells(book: Gradebook, student: str) -> list[str]:
    cells = [*book.minimums.get(student, ("", ""))] if book.minimums else []
    if book.has_undecided_work:
        undecided = book.totals[student].undecided if student in book.totals else ()
        cells.append(", ".join(each.title for each in book.assignments if each.id in undecided))
    return cells


def _result(grade: Grade | None) -> str:
    """Empty unless it is a pass or a fail."""
    if grade is None or grade.excused or not grade.pass_percent:
        return ""
    return PASS if passes(grade.score_hundredths, grade.maximum, grade.pass_percent) else FAIL


def canvas_score(grade: Grade | None) -> str:
    if grade is None:
        return ""
    return CANVAS_EXCUSED if grade.excused else plain_points(grade.score_hundredths)
