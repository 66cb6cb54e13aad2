"""Rows from a sentence that lack a cell, or that fail a check. The dialog keeps them in `Dialog.rejected`.

A form shows them in its fields. A chat without forms lists them, and asks for each empty cell in turn.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from urllib.parse import unquote

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.inputs import ROW_NAME, Cells, Column, Kind, Rows
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.references import plain_titles, reference
from bot.core.turn import dialog_steps as steps
from bot.core.turn import form_rows
from bot.core.turn.conversation import ChatConversation


@dataclass(frozen=True, slots=True)
class Gap:
    """The first empty cell that must have a value."""

    cells: Sequence[Cells]
    row: int
    place: int
    column: Column
    name: str
    """Of its row, if rows have names."""

    @property
    def question(self) -> str:
        return _(
            "Still missing: {label}", label=" · ".join(filter(None, [self.name, str(self.column.label)]))
        )

    @property
    def choices(self) -> list[Choice]:
        return [Choice(word, str(label)) for word, label in self.column.choices]

    def filled_with(self, answer: str) -> str:
        """Returns the rows as a word. An answer that the cell does not take may be the whole value."""
        named = (
            each.value for each in self.choices if plain_titles(each.label).casefold() == answer.casefold()
        )
        cell, cells = next(named, answer), [list(row) for row in self.cells]
        with suppress(BadValue):
            self.column.parse(cell)
            cells[self.row][self.place] = cell
            return answer if re.search("[:;\n]", cell) else form_rows.as_sent(cells)
        return answer


async def gap_in(chat: ChatConversation, command: Command, dialog: Dialog, arg: Arg) -> Gap | None:
    if (rows := arg.declared_input.rows) is None or arg.name not in steps.unfinished(command, dialog):
        return None
    if command.present:
        with suppress(BadValue, LmsError):
            present = await command.present(chat, steps.values(command, dialog, {}))
            rows = present.rows.get(arg.name, rows) if present else rows
    cells = _cells(rows, dialog.rejected[arg.name][0])
    gaps = (
        Gap(cells, at, place, column, row[0] if rows.columns[0].kind is Kind.LINE else "")
        for at, row in enumerate(cells)
        for place, column in enumerate(rows.columns)
        if column.required and column.is_in(row) and not row[place]
    )
    return next(gaps, None)


def so_far(command: Command, dialog: Dialog) -> list[str]:
    """A line for each row that the dialog has. No lines if all rows are finished."""
    unfinished = steps.unfinished(command, dialog)
    words = {**dialog.words, **unfinished} if unfinished else {}
    found = [
        " · ".join(_described(rows, row))
        for arg in command.args
        if arg.name in words and (rows := arg.declared_input.rows)
        for row in _cells(rows, words[arg.name])
    ]
    return [_("I have this so far:"), *found] if found else []


def _cells(rows: Rows, word: str) -> Sequence[Cells]:
    with suppress(BadValue):
        return form_rows.cells_in(rows, word)
    return []


def _described(rows: Rows, row: Cells) -> Iterator[str]:
    for column, cell in zip(rows.columns, row, strict=True):
        if column.is_in(row) and (cell or column.required):
            items = cell.split() if column.kind in {Kind.SEVERAL, Kind.FOR_EACH} else []
            value = ", ".join(map(_item, items)) or dict(column.choices).get(cell, cell or "?")
            yield str(column.label) if column.kind is Kind.SWITCH else f"{column.label}: {value}"


def _item(word: str) -> str:
    return unquote(word.removeprefix(ROW_NAME)) if word.startswith(ROW_NAME) else reference(word)
