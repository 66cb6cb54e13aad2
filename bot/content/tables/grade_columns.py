"""Finds out which column of a gradebook has the students, and which ones the grades for which assignment.

Systems add something to the titles of assignments: `Clocks (448213)` is from Canvas, `Assignment: Clocks
(Real)` from Moodle, and `Clocks [Total Pts: 10 Score] |574262` from Blackboard.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.arguments import YES_WORDS
from bot.arguments.titles import id_of
from bot.client import Assignment, User
from bot.content.tables import exported_scores
from bot.content.tables.column_guesses import guesses
from bot.content.tables.columns import (
    NAME_CHARACTERS_READ,
    PERSON_COLUMNS,
    UNUSED_COLUMNS,
    find_columns,
    parse_columns,
    plain,
    unknown_column,
    with_student_number,
)
from bot.content.tables.csv_files import ImportedTable
from bot.content.tables.student_rows import StudentRows
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import PartQuestion
from bot.core.i18n import N_, _
from documents.tables import Row
from protos.limits import TITLE_CHARACTERS_MAX

STUDENT = "student"
"""The meaning of the column with the students. The others are ids of assignments."""
NEW = "new"
"""Instead of those meanings: the columns that become assignments, separated by commas."""
POINTS = "points"
"""The points of the NEW columns."""
NEW_COLUMNS_MAX = 100
_ALL = "*"

_EXAMPLE = N_("Type the columns like this: student: Login, “Clocks”: Homework 1")
NO_NEW_COLUMN = N_("Only a column with grades and without an assignment can become a new assignment.")
_ID_AFTER_TITLE = re.compile(r".*\((A[1-9]\d{0,8})\)(?:\s*\(\d+\))?", re.IGNORECASE)
"""`Clocks (A1)`, or `Clocks (A1) (448213)`: Canvas appends its own id to the name."""
_ID_AT_START = re.compile(r"(A[1-9]\d{0,8})(?::.*)?", re.IGNORECASE)
_MAXIMUM_IN_NAME = re.compile(r"(?:total pts|gesamtpunktzahl|maxpoints): ?([\d.,]+)", re.IGNORECASE)
_MAXIMUM_COLUMN = re.compile(
    r"max(?:imum)?[ _]?(?:points|grade|score)|points[ _](?:max|possible)", re.IGNORECASE
)
_AFTER_TITLE = re.compile(
    r" ?(?:\(\d+\)|\((?:real|punkte)\)|\[(?:total pts|gesamtpunktzahl)[^]]*score[^]]*\])? ?(?:\| ?\d+)?$",
    re.IGNORECASE,
)
_BEFORE_TITLE = re.compile(r"^[^\W\d_]+:\s+")
_AROUND_TITLE = re.compile(
    r"^[^:]+: (?=.*\((?:real|punkte)\)$)| points grade <.*| [(\[][\d.,]+ \w+[)\]]$", re.IGNORECASE
)
"""No evidence for a guess: Moodle's kind of activity, Brightspace's details, and "(10 pts)"."""
_TOTAL = re.compile(
    r".*\b(?:current|final) (?:score|points|grade)|.*\b(?:total|gesamt)\b(?! pts).*", re.I | re.S
)
_COMPUTED = re.compile(
    rf"{_TOTAL.pattern}|.* - (?:max points|submission time|lateness.*)"
    r"|.*\((?:percentage|letter|prozentsatz|buchstabe)\)|.*\bpercentage\].*"
    r"|\d[\d.]*: .* \([\d.]+ pts\)"  # one question in Gradescope
    rf"|{_MAXIMUM_COLUMN.pattern}|view count|submission (?:id|count)|unnamed: \d+|waits_for|#|nr\.?",
    re.IGNORECASE | re.DOTALL,
)
"""Columns with numbers that are not the points for one assignment."""
_IN_ENGLISH = {
    "benutzername": "username",
    "kennung": "username",
    "aufgabe": "assignment",
    "punkte": "points",
    "rückmeldung": "feedback",
    "kommentar": "feedback",
}
"""The German names of the columns of a file with one row per grade."""
_NUMBER = re.compile(r"\d{1,5}(?:[.,]\d*)?", re.ASCII)


@dataclass(frozen=True, slots=True)
class GradeColumns:
    student: Mapping[str, int]
    """The position of each column about the student, by its meaning in PERSON_COLUMNS."""
    assignments: Sequence[tuple[str, int]]
    """The id of an assignment and the position of its column. The id may not exist, or be there twice."""
    others: Sequence[int]
    """The positions of the columns that are skipped."""


def long_columns(names: Sequence[str]) -> dict[str, int]:
    """The position of each column of a file with one row per grade, by its English name."""
    return {_IN_ENGLISH.get(name, name): place for place, name in enumerate(map(str.casefold, names))}


def has_row_per_grade(columns: Mapping[str, int]) -> bool:
    """`columns`: as `long_columns` returns them."""
    return columns.keys() >= {"username", "assignment", "points"}


def find_grade_columns(
    sheet: ImportedTable,
    assignments: Sequence[Assignment],
    students: Sequence[User],
    chosen: Mapping[str, str],
) -> GradeColumns:
    """`chosen`: the names of columns by their meaning, as the user gave them."""
    student = student_columns(sheet, chosen)
    if student.keys() == {"name"}:
        student = {_student_identifier(sheet.rows, student["name"], students) or "name": student["name"]}
    places = {name: place for place, name in enumerate(sheet.columns)}
    named = [
        (meant if meant.startswith("A") else id_of(meant, assignments) or meant, places[name])
        for meant, name in chosen.items()
        if meant not in {STUDENT, NEW, POINTS} and name in places
    ]
    places.pop(exported_scores.COLUMN, None)
    free = [place for place in places.values() if place not in student.values()]
    if not named:
        with_ids = ((_id_in(sheet.columns[place], assignments), place) for place in free)
        named = [(id_, place) for id_, place in with_ids if id_]
    grade_places = {place for _, place in named}
    others = [
        place for place in free if place not in grade_places and not is_about_students(sheet.columns[place])
    ]
    return GradeColumns(student, named, others)


def student_columns(sheet: ImportedTable, chosen: Mapping[str, str]) -> Mapping[str, int]:
    """The columns about the student, identified by their names. `chosen`: as in `find_grade_columns`."""
    if has_row_per_grade(columns := long_columns(sheet.columns)):
        return {"username": columns["username"]}
    if chosen.get(STUDENT) in sheet.columns:
        return {"name": sheet.columns.index(chosen[STUDENT])}
    return with_student_number(find_columns(sheet.columns, PERSON_COLUMNS), sheet.columns, sheet.rows)


def is_about_students(name: str) -> bool:
    return plain(name) in UNUSED_COLUMNS or bool(find_columns([name], PERSON_COLUMNS))


def parse_grade_columns(words: str) -> Mapping[str, str]:
    """Reads "student: Login, A1: HW 1", also with a title in quotes for the id. Raises BadValue."""
    found = parse_columns(words, (STUDENT, NEW, POINTS, r"A[1-9]\d{0,8}", r'["“„][^"“”]+["“”]'), _EXAMPLE)
    return {meaning.upper() if meaning[0] in "aA" else meaning: name for meaning, name in found.items()}


@dataclass(frozen=True, slots=True)
class GuessedColumns:
    """Columns that nothing identifies, with a guess for each."""

    names: Sequence[str]
    """The columns of the file."""
    student: str
    """The column that has the students. Empty if it is known, or if no column has them."""
    grades: Mapping[str, Assignment | None]
    """The columns with grades, and the likeliest assignment of each."""
    known: Mapping[str, str]
    """The other columns, as in `find_grade_columns`."""
    new: Sequence[str]
    """The columns for which the user can create assignments."""

    def question(self) -> PartQuestion:
        lines = self._guess_lines()
        if len(self.new) > 1:
            example = f"{NEW}: {', '.join(self.new[:2])}"
            lines.append(_("To create only some assignments, type for example: {example}", example=example))
        return PartQuestion("\n".join(lines), self._read_answer)

    def new_titles(self, chosen: str) -> list[str]:
        """The titles for the chosen NEW columns. Raises BadValue."""
        if chosen == _ALL:
            names = self.new
        else:
            names = [chosen] if chosen in self.new else [each.strip() for each in chosen.split(",")]
        if not names or not set(names) <= set(self.new):
            raise BadValue(str(NO_NEW_COLUMN))
        return list(dict.fromkeys(map(title_in, names)))

    def _guess_lines(self) -> list[str]:
        examples = [f"{phrases.quoted(each.title)}: {name}" for name, each in self.grades.items() if each]
        examples += [f"{phrases.quoted(_('Title'))}: {name}" for name in self.grades]
        example = examples[0] if examples else f"{STUDENT}: {self.student}"
        if not self.is_complete:
            names = ", ".join(map(phrases.shorten, self.grades))
            ask = _(
                "Which assignment has these grades: {names}? Type for example: {example}",
                names=names,
                example=example,
            )
            return [ask]
        students, skipped = _("the students"), _("not imported")
        return [
            _("Please check how the columns are matched."),
            *([f"{phrases.shorten(self.student)}: {students}"] if self.student else []),
            *(
                f"{phrases.shorten(name)}: {phrases.item_label(each.id, each.title) if each else skipped}"
                for name, each in self.grades.items()
            ),
            _("To change this, type all columns to import, for example: {example}", example=example),
        ]

    @property
    def is_complete(self) -> bool:
        """Whether the guess is enough for an import."""
        return bool(self.known) or any(self.grades.values())

    def _read_answer(self, answer: str) -> str:
        student = {STUDENT: self.student} if self.student else {}
        if self.is_complete and answer.strip().lower() in YES_WORDS:
            chosen = {**self.known} | {each.id: name for name, each in self.grades.items() if each}
        elif self.new and answer.strip().lower() == NEW:
            chosen = {NEW: _ALL}
        else:
            chosen = {**parse_grade_columns(answer)}
            for meaning, name in chosen.items():
                if meaning == NEW:
                    self.new_titles(name)
                elif meaning != POINTS and name not in self.names:
                    raise BadValue(unknown_column(name, self.names))
        return ", ".join(f"{meaning}: {name}" for meaning, name in {**student, **chosen}.items())


def guess_columns(
    sheet: ImportedTable,
    assignments: Sequence[Assignment],
    students: Sequence[User],
    *,
    may_create: bool = False,
) -> GuessedColumns | None:
    """Guesses what unknown columns contain. Returns None if there is nothing to ask the user."""
    if has_row_per_grade(long_columns(sheet.columns)):
        return None
    columns = find_grade_columns(sheet, assignments, students, {})
    known = {id_: sheet.columns[place] for id_, place in columns.assignments}
    unmatched = [each for each in assignments if each.id not in known and not each.withdrawn]
    others = [sheet.columns[place] for place in columns.others if _has_numbers(sheet.rows, place)]
    named = [name for name in others if not _COMPUTED.fullmatch(_shortened(name))]
    new = [name for name in named if may_create and 0 < len(title_in(name)) <= TITLE_CHARACTERS_MAX]
    if not named and not known:  # the export of one assignment, where the total is its points
        named = [name for name in others if _TOTAL.fullmatch(_shortened(name))]
    grades = guesses({name: title_in(_AROUND_TITLE.sub("", _shortened(name))) for name in named}, unmatched)
    student = ""
    if not columns.student:
        free = (place for place in columns.others if sheet.columns[place] not in grades)
        student = next(
            (sheet.columns[place] for place in free if _student_identifier(sheet.rows, place, students)), ""
        )
    has_question = (student or new or any(grades.values())) if known else grades
    grades |= {name: None for name, each in grades.items() if each and _is_sibling(name, each.title)}
    return (
        GuessedColumns(sheet.columns, student, grades, known, new[:NEW_COLUMNS_MAX]) if has_question else None
    )


def column_name(assignment: Assignment, assignments: Sequence[Assignment]) -> str:
    """The title, by which Canvas finds its own assignment. It gets the id if an import would not find it."""
    title = assignment.title
    is_clear = _id_in(title, assignments) == assignment.id
    return title if is_clear else f"{title} ({assignment.id})"


def stated_maxima(sheet: ImportedTable, place: int) -> list[str]:
    """For each row, the maximum of the points in this column, or an empty text. Blackboard and Brightspace
    have it in the column's name, Gradescope and Moodle in another column."""
    name = sheet.columns[place].casefold()
    for at, other in enumerate(sheet.columns):
        if _MAXIMUM_COLUMN.fullmatch(other.casefold().removeprefix(f"{name} - ")):
            return [row.cells[at] for row in sheet.rows]
    match = _MAXIMUM_IN_NAME.search(_shortened(name))
    return [match[1] if match else ""] * len(sheet.rows)


def _id_in(name: str, assignments: Sequence[Assignment]) -> str:
    """The id of the assignment that a column names, or an empty text. A title such as "A2" goes before the
    id A2, which instructors rarely see."""
    name = _shortened(name)
    if match := _ID_AFTER_TITLE.fullmatch(name):
        return match[1].upper()
    leading_id = match[1].upper() if (match := _ID_AT_START.fullmatch(name)) else ""
    if _COMPUTED.fullmatch(name) or is_about_students(name):
        return leading_id
    title = _AFTER_TITLE.sub("", name)
    return id_of(title, assignments) or id_of(_BEFORE_TITLE.sub("", title), assignments) or leading_id


def _shortened(name: str) -> str:
    return " ".join(name[:NAME_CHARACTERS_READ].split())


def title_in(name: str) -> str:
    return _AFTER_TITLE.sub("", _shortened(name))


def _numbers_agree(name: str, title: str) -> bool:
    """False if the column and the title both have numbers, but share none."""
    of_name, of_title = ({*map(int, re.findall(r"\d+", each))} for each in (title_in(name), title))
    return not (of_name and of_title and of_name.isdisjoint(of_title))


def _is_sibling(name: str, title: str) -> bool:
    """Such as "Test 2" and "Test 1"."""
    of_name, of_title = ([*filter(str.isalpha, each.casefold())] for each in (title_in(name), title))
    return of_name == of_title and not _numbers_agree(name, title)


def _has_numbers(rows: Sequence[Row], place: int) -> bool:
    filled = [row.cells[place] for row in rows if row.cells[place]]
    return bool(filled) and 2 * sum(_NUMBER.fullmatch(cell) is not None for cell in filled) > len(filled)


def _student_identifier(rows: Sequence[Row], place: int, students: Sequence[User]) -> str:
    """What identifies the students in a column, by its meaning in PERSON_COLUMNS. Empty if nothing does."""
    usernames = {each.username for each in students}
    sourced_ids = {each.sourced_id.lstrip("0") for each in students if each.sourced_id}
    people = StudentRows({}, students)
    cells = [row.cells[place] for row in rows if row.cells[place]]
    matches = {
        "username": sum(cell.lower().partition("@")[0] in usernames for cell in cells),
        "sourced_id": sum(cell.lstrip("0") in sourced_ids for cell in cells),
        "name": sum(bool(people.called(cell)) for cell in cells),
    }
    best = max(matches, key=lambda meaning: matches[meaning])
    return best if 2 * matches[best] >= len(cells) > 0 else ""
