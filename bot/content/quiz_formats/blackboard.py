"""Blackboard's format for uploads: a row for each question, with its type, its text and its answers, between
tabs."""

import re
from collections.abc import Sequence
from functools import partial
from itertools import groupby, zip_longest

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Imported, Line, Reading, lines_of
from bot.content.quiz_formats.imported import (
    GAP,
    choice_key,
    essay_key,
    import_question,
    lost_solution,
    number_key,
    number_of,
    opinion_key,
    other_kind,
    true_or_false,
)
from bot.content.quiz_formats.markup import moodle_text
from bot.content.quiz_formats.matching import matching_key
from bot.content.quiz_formats.typed_answers import text_key
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents.tables import Row

_ESSAYS = ("ESS", "SR")
_WITH_GAPS = ("FIB_PLUS", "JUMBLED_SENTENCE")
_UNSUPPORTED = {"ORD": "ordering", "FIL": "upload", "QUIZ_BOWL": "QUIZ_BOWL"}
_KINDS = frozenset({"MC", "MA", "TF", "MAT", "FIB", "NUM", "OP", *_ESSAYS, *_WITH_GAPS, *_UNSUPPORTED})
_QUOTED_BY_EXCEL = re.compile(r'"(?=.*[,"].*")((?:[^"]|"")*+)"')
"""Excel quotes a cell with a comma or a quotation mark. Other quotes belong to the text."""


def rows_between_tabs(text: str) -> list[Row]:
    return [Row(line.number, tuple(map(_unquoted, line.text.split("\t")))) for line in lines_of(text)]


def _unquoted(cell: str) -> str:
    quoted = _QUOTED_BY_EXCEL.fullmatch(cell.strip())
    return (quoted[1].replace('""', '"') if quoted else cell).strip()


def is_blackboard(rows: Sequence[Row]) -> bool:
    """Whether the first row is a question, or most rows are."""
    return any(map(_kind, rows[:1])) or 2 * sum(bool(_kind(row)) for row in rows) > len(rows)


def _kind(row: Row) -> str:
    kind = row.cells[0].upper()
    return kind if kind in _KINDS and len(row.cells) > 1 else ""


def read_blackboard(rows: Sequence[Row]) -> Reading:
    lines = [Line(row.line, " ".join(filter(None, row.cells))) for row in rows]
    return Reading(lines, (_imported(row, line) for row, line in zip(rows, lines, strict=True) if _kind(row)))


def _imported(row: Row, line: Line) -> Imported:
    kind, (text, *answers) = _kind(row), row.cells[1:]
    while answers and not answers[-1]:
        answers.pop()
    if kind in _WITH_GAPS and len(gaps := _gaps(kind, answers)) == 1:
        text = text.replace(f"[{gaps[0]}]", GAP)
    losses = [lost_solution([line])] if kind in _ESSAYS and answers else []
    key = _hidden if row.hidden else partial(_key, kind, answers)
    return import_question(_text(text), key, [line], losses=losses)


def _text(cell: str) -> str:
    """Blackboard shows HTML."""
    return moodle_text(cell, "moodle")


def _hidden() -> QuizQuestion:
    raise BadValue(_("Students would see cells that are hidden in the workbook. Unhide or delete them."))


def _key(kind: str, answers: Sequence[str]) -> QuizQuestion:  # noqa: PLR0911
    match kind:
        case "MC" | "MA":
            choices = [
                (_text(text), _is_first(mark, "correct", "incorrect")) for text, mark in _pairs(answers)
            ]
            return choice_key(choices, choose_all=kind == "MA")
        case "TF":
            return true_or_false(is_true=_is_first(" ".join(answers), "true", "false"))
        case "ESS" | "SR":
            return essay_key()
        case "MAT":
            return matching_key([(_text(item), _text(choice)) for item, choice in _pairs(answers)])
        case "FIB":
            return text_key(list(filter(None, answers)))
        case "NUM":
            return number_key(
                [(number_of(each), number_of(margin or "0")) for each, margin in _pairs(answers)]
            )
        case "OP":
            return opinion_key([_text(each) for each in answers if each] or _likert_scale())
        case "FIB_PLUS" | "JUMBLED_SENTENCE":
            return _gap_key(kind, _groups(answers), _gaps(kind, answers))
    raise other_kind(_UNSUPPORTED[kind])


def _pairs(cells: Sequence[str]) -> list[tuple[str, str]]:
    return [pair for pair in zip_longest(cells[::2], cells[1::2], fillvalue="") if any(pair)]


def _is_first(cell: str, first: str, second: str) -> bool:
    """Raises BadValue for a third word. After a missing tab, choices could give the answer away."""
    if cell.lower() not in (first, second):
        raise BadValue(
            _(
                "It has “{text}” where Blackboard's format needs {first} or {second}.",
                text=phrases.shorten(cell),
                first=first,
                second=second,
            )
        )
    return cell.lower() == first


def _likert_scale() -> list[str]:
    """The choices that Blackboard gives a question for an opinion."""
    agreeing = [_("Strongly agree"), _("Agree"), _("Neither agree nor disagree")]
    return [*agreeing, _("Disagree"), _("Strongly disagree"), _("Not applicable")]


def _groups(cells: Sequence[str]) -> list[list[str]]:
    """An empty cell ends a group: a gap with its answers, or a choice with the gaps that it fills."""
    return [list(group) for is_filled, group in groupby(cells, bool) if is_filled]


def _gaps(kind: str, answers: Sequence[str]) -> list[str]:
    names = slice(1) if kind == "FIB_PLUS" else slice(1, None)
    return [name for group in _groups(answers) for name in group[names]]


def _gap_key(kind: str, groups: Sequence[Sequence[str]], gaps: Sequence[str]) -> QuizQuestion:
    if len(gaps) > 1:
        raise other_kind("cloze")
    if kind == "FIB_PLUS":
        return text_key([text for group in groups for text in group[1:]])
    return choice_key([(_text(choice), bool(filled)) for choice, *filled in groups])
