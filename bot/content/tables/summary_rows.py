"""Finds the rows of a gradebook that have totals or averages instead of a student's grades."""

import re
from collections.abc import Collection, Sequence
from decimal import Decimal
from difflib import get_close_matches

from bot.content.tables.columns import NAME_CHARACTERS_READ, PERSON_COLUMNS
from bot.content.tables.gradebook import Gradebook
from bot.content.tables.student_rows import StudentRows
from bot.core.bad_values import BadValue
from bot.core.numbers import parse_decimal
from documents.language.name_search import plain_words
from documents.tables import Row
from protos.limits import POINTS_MAX

_ROWS_MAX = 30
"""With more rows that belong to no student, the file is probably that of another class."""
_SIMILARITY_MIN = 0.65
"""One wrong letter in a name of three still counts as similar."""
_IDENTIFIER = re.compile(r"@|\d{4}")
_SUMMARY_LABEL = re.compile(
    r"\b(?:totals?|averages?|avg|mean|median|minimum|maximum|std? ?dev|deviation"
    r"|summe|gesamt|durchschnitt|mittelwert)\b"
    r"|^(?:sum|min|max)(?: score| points)?$"  # With another word, these are names.
)
"""For rows whose numbers prove nothing: a median is also a student's score, and an average is out of date
after somebody has edited an export."""


def summary_rows(
    rows: Sequence[Row], places: Collection[int], people: StudentRows, book: Gradebook
) -> dict[int, str]:
    """Returns their labels by line. `places` are the columns with points. A row that may belong to a
    student without a row is not among them, so a mistyped name remains an error."""
    known = {name for each in book.students for name in (each.username, *each.former_usernames)}
    known.update(book.disabled)
    owners = {row.line: _username(row, people) for row in rows}
    of_students = [row for row in rows if owners[row.line] in known]
    others = [row for row in rows if owners[row.line] not in known and any(row.cells[at] for at in places)]
    if not of_students or not 0 < len(others) <= _ROWS_MAX:
        return {}
    present = set(owners.values())
    absent = [each for each in book.students if each.username not in present]
    names = {word for each in absent for word in plain_words(f"{each.username} {each.display_name}")}
    labels = {}
    for row in others:
        label = _label(row, places, people)
        words = plain_words(label)
        if _IDENTIFIER.search(label) or any(word in names for word in words if word.isalpha()):
            continue
        # In a large class, each usual label resembles some name: "Average" and Avery, "Mean" and Megan.
        is_labelled = _SUMMARY_LABEL.search(" ".join(words))
        if is_labelled or (not _may_be_mistyped(words, names) and _is_calculated(row, of_students, places)):
            labels[row.line] = label
    return labels


def _may_be_mistyped(words: Sequence[str], names: Collection[str]) -> bool:
    has_digit = any(map(str.isdigit, "".join(words)))
    return has_digit or any(get_close_matches(word, names, 1, _SIMILARITY_MIN) for word in words)


def _username(row: Row, people: StudentRows) -> str:
    try:
        return people.username(row)
    except BadValue:
        return ""


def _label(row: Row, places: Collection[int], people: StudentRows) -> str:
    """Returns the text in the columns about the student, or else that of the first column."""
    label = " ".join(filter(None, (people.cell(row, meaning) for meaning in PERSON_COLUMNS)))
    if not label and 0 not in places:
        label = row.cells[0]
    return label[:NAME_CHARACTERS_READ]


def _is_calculated(row: Row, of_students: Sequence[Row], places: Collection[int]) -> bool:
    """Returns whether the row is above or below the students, and has the sum or the mean of each column.
    Scores that a student has too are no evidence."""
    if of_students[0].line < row.line < of_students[-1].line:
        return False
    shown = {place: number for place in places if (number := _number(row.cells[place])) is not None}
    if any(all(_number(each.cells[place]) == shown[place] for place in shown) for each in of_students):
        return False
    for place, result in shown.items():
        scores = [score for each in of_students if (score := _number(each.cells[place])) is not None]
        decimals = -int(result.as_tuple().exponent)
        tolerance = Decimal("0.5").scaleb(-min(decimals, 2)) if decimals > 0 else 0
        # A mean leaves out the empty cells, or counts them as 0.
        divisors = 1, len(scores) or 1, len(of_students)
        if all(abs(sum(scores, Decimal()) / divisor - result) > tolerance for divisor in divisors):
            return False
    return True


def _number(cell: str) -> Decimal | None:
    try:
        return parse_decimal(cell, POINTS_MAX)
    except ValueError:
        return None
