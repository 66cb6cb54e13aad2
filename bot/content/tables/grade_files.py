"""Reads grades from a table: a column for each assignment, as in Canvas, or a row for each grade."""

import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from decimal import ROUND_HALF_UP, Decimal
from enum import Enum, auto
from types import MappingProxyType

from bot.arguments import EXCUSED_WORDS
from bot.arguments.pass_or_fail import FAIL, PASS, points_for_result, read_result
from bot.arguments.titles import id_of
from bot.client import Assignment, RubricScore, User
from bot.content.tables.columns import find_columns, plain
from bot.content.tables.csv_files import BadSheet, ImportedTable, Problem
from bot.content.tables.exported_scores import read_exported
from bot.content.tables.grade_columns import (
    find_grade_columns,
    has_row_per_grade,
    long_columns,
    stated_maxima,
)
from bot.content.tables.grade_export import (
    CANVAS_EXCUSED,
    GRADE_COLUMNS,
    LONG_COLUMNS,
    POINTS_POSSIBLE,
    SUBMISSION_COLUMNS,
)
from bot.content.tables.gradebook import Gradebook
from bot.content.tables.rubric_columns import find_rubric_columns
from bot.content.tables.spoilt_cells import repaired_id, why_lost
from bot.content.tables.student_rows import StudentRows
from bot.content.tables.summary_rows import summary_rows
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.i18n import AnyText, _, decimal
from bot.core.numbers import (
    AmbiguousNumber,
    TooManyDecimals,
    parse_decimal,
    parse_hundredths,
    split_number,
)
from documents.tables import Row
from protos.limits import FEEDBACK_CHARACTERS_MAX, POINTS_MAX
from protos.rules.pass_marks import passes
from protos.texts import search_words

_NO_GRADE = frozenset({"", "n/a", "na", "-", "–", "—", "(read only)"})
_MAXIMUM_ROWS = [search_words(name) for name in (POINTS_POSSIBLE, "points", "punkte")]
"""What Canvas and Google Classroom call the row with the maximum points."""
_STAFF_ROLES = frozenset({"staff", "instructor", "teacher", "ta"})
"""Exercise platforms also list the staff who have tried an exercise."""
_VERSION = re.compile(r"(\d{1,5})(?:[.,]0*)?", re.ASCII)
"""Spreadsheets can turn "4" into "4.0"."""
_EDITABLE = frozenset({"username", "assignment", "submission", "points", "version", "feedback"})
_SCIENTIFIC = re.compile(r"\d(?:[.,]?\d+)?E[+-]0\d", re.ASCII)
"""How spreadsheets write 17.5 in a column that is too narrow: "1.75E+01"."""
_COMPUTED = frozenset(GRADE_COLUMNS) - _EDITABLE - {"title", "graded_at"}
"""Computed columns, which cannot be edited. Dates are left out, because spreadsheets reformat them."""
_ZEROS_AFTER_POINT = re.compile(r"(?<=\d)\.0+$", re.ASCII)


class SinceExport(Enum):
    """What has happened since a cell of a table was exported."""

    UNKNOWN = auto()
    SAME_GRADE = auto()
    ONLY_GRADE_CHANGED = auto()
    BOTH_CHANGED = auto()


@dataclass(frozen=True, slots=True)
class FoundGrade:
    """A grade in the file: either `earned`, or `score_hundredths` after the late penalty, or `excused`."""

    line: int
    student: str
    """Username."""
    assignment_id: str
    earned: int | None = None
    """In hundredths of a point."""
    score_hundredths: int | None = None
    excused: bool = False
    bonus: bool = False
    """More than the maximum points."""
    version: int | None = None
    """The version of the grade when the file was exported, if the file has it."""
    submission: str = ""
    """The attempt that the exported grade belongs to."""
    feedback: str = ""
    """Empty if the file has none."""
    rubric: tuple[RubricScore, ...] = ()
    """As in ImportedGrade."""
    since_export: SinceExport = field(default=SinceExport.UNKNOWN, compare=False)
    was_exported_score: bool = field(default=False, compare=False)
    """The cell had points when Homeroom exported it, so it is a score after the late penalty."""


@dataclass(frozen=True, slots=True)
class FoundGrades:
    grades: Sequence[FoundGrade]
    """In the order of the file, without empty cells."""
    left_out: Sequence[str]
    """Skipped columns, and disabled students."""
    other_maxima: Mapping[str, str]
    """By assignment id: the maximum points that the file states, if the assignment has another maximum."""
    has_rounded: bool
    summaries: Mapping[int, str]
    """The labels of the skipped rows with totals or averages, by line."""


def students_by_assignment(grades: Iterable[FoundGrade]) -> dict[str, list[str]]:
    students: dict[str, list[str]] = {}
    for grade in grades:
        students.setdefault(grade.assignment_id, []).append(grade.student)
    return students


class NoGrades(BadFiles):
    """The file contains no grades."""


class GradeReader:
    """Collects the grades and the errors of one file."""

    def __init__(self, book: Gradebook, *, is_export: bool) -> None:
        self.book = book
        self._is_export = is_export
        self.found: list[FoundGrade] = []
        self.problems: list[Problem] = []
        self.disabled: list[str] = []
        self.other_maxima: dict[str, str] = {}
        self.has_rounded = False
        self.summaries: dict[int, str] = {}
        self.assignments: Mapping[str, Assignment] = {each.id: each for each in book.assignments}
        self._students = StudentRows({}, book.students)
        # The file may be older than the user name.
        self._current_usernames = {
            name: each.username for each in book.students for name in each.former_usernames
        }
        self._exported: Mapping[str, Mapping[str, str]] = {}
        self._lines: dict[tuple[str, str], int] = {}
        self._ids: dict[str, str] = {}

    def assignment_id(self, words: str) -> str:
        """The id of the assignment with this title or id, or an empty text. As for columns, a title such as
        "A2" goes before the id A2, except in Homeroom's own exports, which have ids."""
        if words not in self._ids:
            by_id = words.upper() if words.upper() in self.assignments else ""
            by_title = id_of(words, self.book.assignments)
            self._ids[words] = (by_id or by_title) if self._is_export else (by_title or by_id)
        return self._ids[words]

    def note_exported(self, cells: Mapping[str, Mapping[str, str]]) -> None:
        """`cells`: as `read_exported` returns them."""
        self._exported = {self._current_usernames.get(name, name): own for name, own in cells.items()}

    def _since_export(self, found: FoundGrade) -> SinceExport:
        if found.student not in self._exported:
            return SinceExport.UNKNOWN
        exported = self._exported[found.student].get(found.assignment_id, "")
        grade = self.book.grade_for(found.student, found.assignment_id)
        if grade is None:
            is_same_grade = not exported
        else:
            is_same_grade = self._shows(
                exported, found.assignment_id, None if grade.excused else grade.score_hundredths
            )
        if is_same_grade:
            return SinceExport.SAME_GRADE
        is_unedited = self._shows(exported, found.assignment_id, found.score_hundredths)
        return SinceExport.ONLY_GRADE_CHANGED if is_unedited else SinceExport.BOTH_CHANGED

    def _shows(self, cell: str, assignment_id: str, score: int | None) -> bool:
        """Whether the exported cell stands for this score. None is an excuse."""
        if score is None:
            return cell == CANVAS_EXCUSED
        if cell in {PASS, FAIL}:
            assignment = self.assignments[assignment_id]
            return passes(score, assignment.maximum, assignment.rules.pass_percent) == (cell == PASS)
        return cell == phrases.plain_points(score)

    def add(self, grade: FoundGrade) -> bool:
        """Returns False if the grade is skipped."""
        is_known = grade.student in self._students.usernames or grade.student in self.book.disabled
        student = grade.student if is_known else repaired_id(grade.student)
        grade = replace(grade, student=self._current_usernames.get(student, student))
        if grade.student in self.book.disabled:
            self.disabled.append(grade.student)
            return False
        if grade.student not in self._students.usernames:
            self.wrong(grade.line, "", self._students.not_found(grade.student))
            return False
        place = grade.student, grade.assignment_id
        earlier = self._lines.get(place)
        if earlier is not None:
            problem = _(
                "{student} already has a grade for {assignment} in line {line}",
                student=grade.student,
                assignment=self.assignments[grade.assignment_id].title,
                line=earlier,
            )
            self.wrong(grade.line, "", problem)
            return False
        self._lines[place] = grade.line
        exported = self._exported.get(grade.student, {}).get(grade.assignment_id, "")
        had_points = exported not in {"", "0", CANVAS_EXCUSED}
        self.found.append(
            replace(grade, since_export=self._since_export(grade), was_exported_score=had_points)
        )
        return True

    def hundredths(
        self, line: int, field: str, words: str, points_max: int, *, rounds: bool = False
    ) -> int | None:
        """The points in hundredths, or None if the number is invalid or ambiguous."""
        try:
            if _SCIENTIFIC.fullmatch(words):
                words = f"{Decimal(split_number(words, thousands_marks='')[0]):f}"
            # Spreadsheets can turn "4" into "4.".
            digits = re.sub(r"^(\d+)[.,]$", r"\1", words)
            hundredths = self._rounded(digits, points_max) if rounds else parse_hundredths(digits, points_max)
        except AmbiguousNumber as number:
            large, small = number.as_thousands, decimal(number.as_decimal.rstrip("0").rstrip("."))
            problem = _(
                "“{word}” is ambiguous: write {large} or {small}", word=words, large=large, small=small
            )
        except TooManyDecimals:
            problem = _("“{word}” has more than two decimals", word=phrases.shorten(words))
        except ValueError:
            problem = _("“{word}” is not a number", word=phrases.shorten(words))
        else:
            if hundredths <= 100 * POINTS_MAX:
                return hundredths
            problem = _("must be 0 to {points_max}, you sent {sent}", points_max=POINTS_MAX, sent=words)
        self.wrong(line, field, problem)
        return None

    def _rounded(self, digits: str, points_max: int) -> int:
        """The gradebooks of other systems have calculated scores, such as 66.66666666666667."""
        exact = 100 * parse_decimal(digits, points_max)
        hundredths = int(exact.to_integral_value(ROUND_HALF_UP))
        self.has_rounded |= hundredths != exact
        return hundredths

    def compare_maximum(self, assignment_id: str, stated: str) -> None:
        """Records a maximum that differs from the assignment's. Ignores a text that is no number."""
        with suppress(ValueError):
            # "1.000" is read as 1. If a thousand is meant, the difference is reported.
            if parse_hundredths(stated, maximum=0) != self.assignments[assignment_id].maximum:
                self.other_maxima[assignment_id] = stated

    def wrong(self, line: int, field: str, problem: AnyText) -> None:
        self.problems.append(Problem(line, (f"{field}: {problem}") if field else problem))


def read_wide_form(sheet: ImportedTable, reader: GradeReader, chosen: Mapping[str, str]) -> list[str]:
    """A column for each assignment, as in the gradebook of Canvas. Returns the names of skipped columns, of
    staff, and "Test Student"."""
    everyone = [*reader.book.students, *reader.book.disabled.values()]
    columns = find_grade_columns(sheet, reader.book.assignments, everyone, chosen)
    reader.note_exported(read_exported(sheet))
    places: dict[str, int] = {}
    for id_, place in columns.assignments:
        if id_ in places:
            problem = _(
                "“{first}” and “{second}” are both columns of {assignment}; remove one of them",
                first=phrases.shorten(sheet.columns[places[id_]]),
                second=phrases.shorten(sheet.columns[place]),
                assignment=reader.assignments[id_].title,
            )
            reader.wrong(sheet.header_line, "", problem)
        elif id_ in reader.assignments:
            places[id_] = place
            for stated in dict.fromkeys(stated_maxima(sheet, place)):
                reader.compare_maximum(id_, stated)
        else:
            reader.wrong(
                sheet.header_line,
                "",
                _("there is no assignment {assignment}", assignment=phrases.shorten(id_)),
            )
    left_out = [sheet.columns[place] for place in columns.others]
    if places and not columns.student:
        reader.wrong(sheet.header_line, "", _("no column has the students; add a column username"))
        return left_out
    students = _GradebookRows(
        {**columns.student, **find_columns(sheet.columns, {"role": ["role"]})}, everyone
    )
    return [*left_out, *_read_rows(sheet, places, students, reader)]


def _read_rows(
    sheet: ImportedTable, places: Mapping[str, int], students: _GradebookRows, reader: GradeReader
) -> list[str]:
    """`places` has the column of each assignment. Returns the names of the skipped people."""
    left_out = []
    with_scores = [
        row
        for row in sheet.rows
        if search_words(students.name(row)) not in _MAXIMUM_ROWS and not students.is_staff(row)
    ]
    reader.summaries = summary_rows(with_scores, places.values(), students, reader.book)
    for row in sheet.rows:
        if row.line in reader.summaries:
            continue
        given = {id_: row.cells[place] for id_, place in places.items()}
        given = {id_: words for id_, words in given.items() if words.casefold() not in _NO_GRADE}
        if not given or students.is_no_person(row, given.values()):
            if search_words(students.name(row)) in _MAXIMUM_ROWS:
                for id_, words in given.items():
                    reader.compare_maximum(id_, words)
            continue
        if students.is_test_student(row) or students.is_staff(row):
            left_out.append(students.name(row) or students.cell(row, "role"))
            continue
        try:
            _read_row(row, students.username(row), given, reader)
        except BadValue as bad:
            reader.wrong(row.line, "", str(bad))
    return left_out


class _GradebookRows(StudentRows):
    """Tells the rows of students from the others that systems write."""

    def __init__(self, columns: Mapping[str, int], students: Sequence[User]) -> None:
        super().__init__(columns, students)
        self._has_met_somebody = False

    def is_no_person(self, row: Row, cells: Iterable[str]) -> bool:
        """Rows of Canvas with the maximum points and with how grades are posted, and the first rows of Google
        Classroom, with dates and points."""
        if any(self.cell(row, name) for name in ("sourced_id", "username", "email")):
            self._has_met_somebody = True
            return False
        if search_words(self.name(row)) == search_words(POINTS_POSSIBLE):
            return True
        if self.cell(row, "name"):
            return False
        if (family_name := self.cell(row, "family_name")) and not self.cell(row, "given_name"):
            return "email" in self.columns and not self._has_met_somebody and not self.called(family_name)
        return all(each.endswith("Posting") for each in cells)

    def is_staff(self, row: Row) -> bool:
        """Somebody who is a student here keeps their grades, whatever their role is in the other system."""
        if plain(self.cell(row, "role")) not in _STAFF_ROLES:
            return False
        try:
            return self.username(row) not in self.usernames
        except BadValue:
            return True

    def is_test_student(self, row: Row) -> bool:
        """Canvas has one in every course. It is no student here."""
        name = sorted(search_words(self.name(row)))
        return name == ["student", "test"] and not self.called(self.name(row))


def _read_row(row: Row, student: str, given: Mapping[str, str], reader: GradeReader) -> None:
    for id_, words in given.items():
        if _is_excused(words):
            reader.add(FoundGrade(row.line, student, id_, excused=True))
            continue
        if reader.assignments[id_].rules.pass_percent and (passed := read_result(words)) is not None:
            reader.add(_with_result(FoundGrade(row.line, student, id_), reader, passed=passed))
            continue
        points_max = reader.assignments[id_].points
        score = reader.hundredths(row.line, reader.assignments[id_].title, words, points_max, rounds=True)
        if score is not None:
            bonus = score > reader.assignments[id_].maximum
            reader.add(FoundGrade(row.line, student, id_, score_hundredths=score, bonus=bonus))


def _with_result(found: FoundGrade, reader: GradeReader, *, passed: bool) -> FoundGrade:
    """A grade that has this result already keeps its points."""
    grade = reader.book.grade_for(found.student, found.assignment_id)
    if (
        grade
        and not grade.excused
        and passes(grade.score_hundredths, grade.maximum, grade.pass_percent) == passed
    ):
        return replace(found, score_hundredths=grade.score_hundredths, bonus=grade.earned > grade.maximum)
    return replace(
        found, score_hundredths=points_for_result(reader.assignments[found.assignment_id], passed=passed)
    )


def _is_excused(words: str) -> bool:
    return words.casefold() in EXCUSED_WORDS or words.upper() == CANVAS_EXCUSED


def read_long_form(sheet: ImportedTable, columns: Mapping[str, int], reader: GradeReader) -> list[str]:
    """Returns the names of skipped columns: unknown ones, and computed ones that were edited."""
    known = {*LONG_COLUMNS, *SUBMISSION_COLUMNS}
    others = {place: sheet.columns[place] for name, place in columns.items() if name not in known}
    rubrics = {
        id_: find_rubric_columns(others, each.rules.rubric) for id_, each in reader.assignments.items()
    }
    ids = [reader.assignment_id(row.cells[columns["assignment"]]) for row in sheet.rows]
    used = {place for id_ in ids for place in rubrics.get(id_, {}).values()}
    left_out = {name for place, name in others.items() if place not in used}
    reader.summaries = _summaries_in_long_form(sheet, columns, ids, reader.book)
    for row, id_, stated in zip(sheet.rows, ids, stated_maxima(sheet, columns["points"]), strict=True):
        if row.line in reader.summaries:
            continue
        cells = dict.fromkeys(LONG_COLUMNS, "") | {name: row.cells[place] for name, place in columns.items()}
        criteria = {} if _is_excused(cells["points"]) else rubrics.get(id_, {})
        scores = _scores(row, id_, criteria, reader)
        grade = None if scores is None else _grade(row, cells, id_, scores, reader)
        if grade is None or not reader.add(grade):
            continue
        reader.compare_maximum(grade.assignment_id, stated)
        if exported := _exported_cells(grade, reader):
            edited = {name for name in exported if _normalized(cells[name]) != exported[name]}
            left_out |= {name for name in sheet.columns if name.casefold() in edited}
    return [name for name in sheet.columns if name in left_out]


def _summaries_in_long_form(
    sheet: ImportedTable, columns: Mapping[str, int], ids: Sequence[str], book: Gradebook
) -> dict[int, str]:
    """`ids` has the assignment of each row. A row without one can only sum up the whole file."""
    people = StudentRows({"username": columns["username"]}, book.students)
    by_assignment: dict[str, list[Row]] = {}
    for row, id_ in zip(sheet.rows, ids, strict=True):
        by_assignment.setdefault(id_, []).append(row)
    summaries = {}
    for id_, rows in by_assignment.items():
        labels = summary_rows(rows if id_ else sheet.rows, [columns["points"]], people, book)
        summaries.update({row.line: labels[row.line] for row in rows if row.line in labels})
    return summaries


def _grade(
    row: Row, cells: Mapping[str, str], id_: str, scores: tuple[RubricScore, ...], reader: GradeReader
) -> FoundGrade | None:
    """Reads one row, unless it is empty or invalid. `cells` are by the English name of their column."""
    only_scores = scores and not cells["points"]
    earned = sum(each.earned for each in scores) if only_scores else _earned(row, cells, id_, reader)
    version, feedback = cells["version"], cells["feedback"].replace("\r\n", "\n")
    if earned is None:
        return None
    whole = _VERSION.fullmatch(version)
    if version and whole is None:
        problem = _("“{word}” is not a whole number.", word=phrases.shorten(version))
        reader.wrong(row.line, "version", problem)
        return None
    # An exported row can be longer by the lines for its marks, which only the nodes can tell apart.
    if len(feedback) > FEEDBACK_CHARACTERS_MAX and not (whole and int(whole[1])):
        reader.wrong(row.line, "feedback", phrases.too_long(len(feedback), FEEDBACK_CHARACTERS_MAX))
        return None
    if lost := why_lost(feedback, row):  # "- too short" is a formula for a spreadsheet
        reader.wrong(row.line, "feedback", lost)
        return None
    return FoundGrade(
        row.line,
        cells["username"].lower(),
        id_,
        earned=earned,
        excused=_is_excused(cells["points"]),
        bonus=earned > reader.assignments[id_].maximum or _has_bonus(scores, reader.assignments[id_]),
        version=int(whole[1]) if whole else None,
        submission=cells["submission"].upper(),
        feedback=feedback,
        rubric=scores,
    )


def _scores(
    row: Row, id_: str, criteria: Mapping[str, int], reader: GradeReader
) -> tuple[RubricScore, ...] | None:
    """The row's scores, for all criteria or for none. `criteria` has the positions of the rubric's columns.
    Returns None if they are invalid."""
    given = {name: row.cells[place] for name, place in criteria.items()}
    given = {name: words for name, words in given.items() if words.casefold() not in _NO_GRADE}
    if not given:
        return ()
    scores = []
    rubric = reader.assignments[id_].rules.rubric
    for line in rubric:
        if line.criterion not in given:
            reader.wrong(row.line, line.criterion, _("the score is missing; fill in all criteria or none"))
        elif (
            score := reader.hundredths(row.line, line.criterion, given[line.criterion], line.points)
        ) is not None:
            scores.append(RubricScore.of(line.criterion, score))
    return tuple(scores) if len(scores) == len(rubric) else None


def _has_bonus(scores: Sequence[RubricScore], assignment: Assignment) -> bool:
    return any(
        each.earned > 100 * line.points for each, line in zip(scores, assignment.rules.rubric, strict=False)
    )


def _earned(row: Row, cells: Mapping[str, str], id_: str, reader: GradeReader) -> int | None:
    """The row's points in hundredths, 0 for an excused student, or None if they are missing or invalid."""
    words, named = cells["points"], cells["assignment"]
    if not words:
        if cells["feedback"]:
            reader.wrong(row.line, "points", _("the points are missing; feedback goes with points"))
        return None
    if not id_:
        is_shared = any(id_of(named, [each]) for each in reader.book.assignments)
        reader.wrong(
            row.line,
            "assignment",
            _("several assignments have the title {title}; rename one of them", title=phrases.shorten(named))
            if is_shared
            else _("there is no assignment {assignment}", assignment=phrases.shorten(named)),
        )
        return None
    if _is_excused(words):
        return 0
    if reader.assignments[id_].rules.pass_percent and (passed := read_result(words)) is not None:
        return points_for_result(reader.assignments[id_], passed=passed)
    return reader.hundredths(row.line, "points", words, reader.assignments[id_].points)


def _exported_cells(found: FoundGrade, reader: GradeReader) -> dict[str, str] | None:
    """The exported values of the computed columns. None if the grade has changed since the export."""
    grade = reader.book.grade_for(found.student, found.assignment_id, found.submission)
    if grade is None:
        return dict.fromkeys(_COMPUTED, "")
    if found.version not in {None, grade.version}:
        return None
    return {name: _normalized(GRADE_COLUMNS[name](grade)) for name in _COMPUTED}


def _normalized(words: str) -> str:
    """Normalizes numbers, because spreadsheets reformat them: "17,5" to "17.5", "18.0" to "18"."""
    return _ZEROS_AFTER_POINT.sub("", words.replace(",", ".").strip())


def read_grades(
    sheet: ImportedTable, book: Gradebook, chosen: Mapping[str, str] = MappingProxyType({})
) -> FoundGrades:
    """`chosen`: as in `find_grade_columns`. Raises BadSheet with all errors, and NoGrades."""
    columns = long_columns(sheet.columns)
    reader = GradeReader(book, is_export="title" in columns or "submission" in columns)
    if has_row_per_grade(columns):
        left_out = read_long_form(sheet, columns, reader)
    else:
        left_out = read_wide_form(sheet, reader, chosen)
    if reader.problems:
        raise BadSheet(sorted(reader.problems, key=lambda problem: problem.line))
    if not reader.found:
        raise NoGrades(
            _(
                "The file contains no grades. It needs the columns of the gradebook, or username, assignment "
                "and points."
            )
        )
    left_out += [_("{student} (disabled)", student=username) for username in dict.fromkeys(reader.disabled)]
    return FoundGrades(reader.found, left_out, reader.other_maxima, reader.has_rounded, reader.summaries)
