"""A value that a form shows as rows. A dialog stores it as one would type it, and `Rows` converts it."""

import json
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any

from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.inputs import Cells, Column, Kind, Rows
from bot.core.i18n import _
from bot.core.phrases import capitalize

_BLANKS = re.compile(r"[\s\x00-\x1f\x7f-\x9f\ud800-\udfff]+")
"""Includes the characters that no line may have, which JSON hides from that check."""


@dataclass(frozen=True, slots=True)
class GridColumn:
    label: str
    kind: Kind
    preset: str
    choices: Sequence[Choice]
    people: str
    is_summed: bool
    leaves_sum: bool
    only_for: Sequence[str]
    names_from: str
    later_preset: str


@dataclass(frozen=True, slots=True)
class GridRow:
    cells: Cells
    errors: Sequence[str]
    """One for each cell."""
    error: str
    """The classroom's reason for rejecting the row."""


@dataclass(frozen=True, slots=True)
class Grid:
    """What a page needs of `Rows` and its `Column`s, with the values."""

    columns: Sequence[GridColumn]
    rows: Sequence[GridRow]
    present: Sequence[Cells]
    add: str
    hint: str
    is_ordered: bool


def sent_word(value: Any) -> str | None:
    """The word for a value that a page has sent: a text, or rows. None if it is neither."""
    if _are_rows(value):
        return as_sent(value)
    return value if isinstance(value, str) else None


def as_sent(cells: Sequence[Cells]) -> str:
    return json.dumps(cells, ensure_ascii=False, separators=(",", ":"))


def as_typed(arg: Arg, word: str) -> str:
    """Converts the word if it has sent rows. Raises BadValue."""
    rows = arg.declared_input.rows
    return word if rows is None else _typed(rows, word)


def word_for(rows: Rows, cells: Sequence[Cells]) -> str:
    """The typed value, or the rows as a page sends them if they fail a check. They then open the form."""
    word = as_sent(cells) if cells else ""
    with suppress(BadValue):
        return _typed(rows, word)
    return word


def cells_in(rows: Rows, word: str) -> Sequence[Cells]:
    """The rows of a typed or a sent value. Raises BadValue."""
    return _sent_rows(rows, word) or (rows.read(word) if word else [])


def _typed(rows: Rows, word: str) -> str:
    if (sent := _sent_rows(rows, word)) is None:
        return word
    if errors := [error for row in _errors(rows, sent) for error in row if error]:
        raise BadValue("\n".join(dict.fromkeys(errors)))
    if len(sent) > rows.most:
        raise BadValue(_("There are {count} rows; the limit is {most}.", count=len(sent), most=rows.most))
    return rows.write(sent)


def grid(rows: Rows, word: str, stored: str, rejected: Mapping[int, str]) -> Grid | None:
    """`rejected` has reasons by row. None if the user has typed something that rows cannot show."""
    sent = _sent_rows(rows, word)
    if not (sent or rows.is_for(word)):
        return None
    try:
        shown, present = cells_in(rows, word), cells_in(rows, stored)
    except BadValue:
        return None
    errors = _errors(rows, sent) if sent else [[""] * len(rows.columns)] * len(shown)
    drawn = [GridRow(cells, errors[at], rejected.get(at, "")) for at, cells in enumerate(shown)]
    empty = GridRow([column.preset for column in rows.columns], [""] * len(rows.columns), "")
    drawn += [empty] * (rows.shown_min - len(drawn))
    columns = [*map(_drawn, rows.columns)]
    return Grid(columns, drawn, present, str(rows.add), str(rows.hint), rows.is_ordered)


def _drawn(column: Column) -> GridColumn:
    choices = [
        Choice(word, label if isinstance(label, str) else capitalize(label)) for word, label in column.choices
    ]
    return GridColumn(
        str(column.label),
        column.kind,
        column.preset,
        choices,
        column.people,
        column.is_summed,
        column.leaves_sum,
        column.only_for,
        column.names_from,
        column.later_preset,
    )


def _are_rows(value: object) -> bool:
    return isinstance(value, list) and all(
        isinstance(row, list) and all(isinstance(cell, str) for cell in row) for row in value
    )


def _sent_rows(rows: Rows, word: str) -> list[Cells] | None:
    with suppress(ValueError, RecursionError):
        sent = json.loads(word) if word.startswith('[["') else []
        if sent and _are_rows(sent) and all(len(row) == len(rows.columns) for row in sent):
            return [
                [
                    _BLANKS.sub(" ", each.shown(cell, row)).strip()
                    for each, cell in zip(rows.columns, row, strict=True)
                ]
                for row in sent
            ]
    return None


def _errors(rows: Rows, sent: Sequence[Cells]) -> list[list[str]]:
    above: list[set[object]] = [set() for _column in rows.columns]
    return [[*map(partial(_error, cells), rows.columns, cells, above, strict=False)] for cells in sent]


def _error(row: Cells, column: Column, cell: str, above: set[object]) -> str:
    """Adds the cell's values to those `above` it."""
    if not cell:
        return _("This is required.") if column.required and column.is_in(row) else ""
    try:
        values = set(map(column.parse, cell.split() if column.kind is Kind.SEVERAL else [cell]))
    except BadValue as bad:
        return str(bad)
    is_repeated = column.is_unique and values & above
    above |= values
    return _("An earlier row has this too.") if is_repeated else ""
