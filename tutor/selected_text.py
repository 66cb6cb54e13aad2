"""Reads a message with a text that the student has selected in the reader. That text has all words of the
message, so it would always be its own best answer."""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import replace

from documents.language.typed_text import split_selection
from tutor.types import Passage, Question
from tutor.units import Unit, units

SELECTED_LETTERS_MIN = 20
"""A shorter selection is a term, which the same sentence may well explain, unless it is a formula."""

_RELATION = re.compile(r"[=≈≤≥∝]")


def selected_units(selection: str, passage: Passage) -> list[Unit]:
    if not _is_statement(wanted := _compared(selection)):
        return []
    return [
        unit
        for unit in units(passage.text)
        if _is_statement(own := _compared(unit.alone)) and (wanted in own or own in wanted)
    ]


def without_selected(question: Question) -> tuple[Question, list[int]] | None:
    """The question with the selected text cut out of its passages, and the former number of each passage.
    None if there is no such text."""
    words, selection = split_selection(question.query)
    if not selection:
        return None
    pieces = [
        (number, piece)
        for number, passage in enumerate(question.quotable)
        for piece in _around(passage, selected_units(selection, passage))
    ]
    rest = replace(
        question,
        query=f'{words}\n"{selection}"',
        passages=tuple(piece for at, piece in pieces if at < len(question.passages)),
        added=sum(len(question.own_passages) <= at < len(question.passages) for at, _ in pieces),
        opened=tuple(piece for at, piece in pieces if at >= len(question.passages)),
    )
    return rest, [at for at, _ in pieces]


def _around(passage: Passage, selected: Sequence[Unit]) -> Iterator[Passage]:
    if not selected:
        yield passage
        return
    yield replace(passage, text=passage.text[: selected[0].start])
    yield replace(passage, text=passage.text[selected[-1].end :], offset=passage.offset + selected[-1].end)


def _is_statement(compared: str) -> bool:
    return len(compared) >= SELECTED_LETTERS_MIN or _RELATION.search(compared[1:-1]) is not None


def _compared(text: str) -> str:
    """Only letters and relations, because the reader shows formulas and lists in another form. It can have
    an accent beside its letter, as in "xˆ"."""
    return "".join(
        each
        for each in unicodedata.normalize("NFKD", text).casefold()
        if (each.isalpha() and unicodedata.category(each) != "Lm") or _RELATION.match(each)
    )
