"""Divides a passage into units, the pieces that can be quoted, and groups these into windows.

A unit is a sentence, a line such as "Room: 12", a list item, a table row or a block of code. Lists and tables
can also be quoted as a whole. A window is a run of units of about 55 words: enough context to judge what it
is about. Everything has character offsets, and all scans take linear time.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from functools import cached_property
from itertools import groupby

from documents import fences
from documents.hidden.code import ANSWER_STUB, CODE_STUB
from documents.language.scripts import UNSPACED, word_count
from protos.shared.text_caches import text_cache
from tutor.text import is_anaphoric, is_code, sentence_bounds, visible
from tutor.types import Passage

UNIT_WORDS_MAX = 90
UNIT_CHARS_MAX = 900
"""Longer text without the end of a sentence is cut between words."""
SHORT_ITEM_WORDS = 40
"""A longer list item is divided into its sentences."""
SENTENCE_WORDS_MIN = 3
SENTENCE_CHARS_MIN = 30
"""A shorter one, such as "Yes." or "Late work.", stays with the next."""
BLOCK_CHARS_MAX = 3_000
"""A longer list, table or block of code is not quoted as a whole."""
WINDOW_WORDS_MIN = 15
WINDOW_WORDS = 40
"""From here on, a window ends with its paragraph."""
WINDOW_WORDS_MAX = 65
HEADING_WORDS_MAX = 40
"""The models read this many words of a heading. The heading of an instructor's answer is a whole message."""
WRAPPED_LINE_CHARS = 60
"""A line this long that stops within a sentence continues in the next."""
BORDER_CHARS_MAX = 8
"""Neighbouring passages have only a little white space between them."""
QUESTION_MARKS = ("?", "？", "؟")

_COLONS = (":", "：")
_PARAGRAPH = re.compile(r"^[^\S\n]*\S[^\n]*(?:\n[^\S\n]*\S[^\n]*)*", re.MULTILINE)
_LINE = re.compile(r"\S(?:[^\n]*\S)?")
_MARKER = re.compile(r"(?:[-*+•]|\d{1,3}[.)])\s+")
_NO_TEXT = re.compile(rf"[\s|:=*_-]+|{fences.MARKS}\w*")
"""Rules, and the fences of code."""
_PIECE = re.compile(rf"\S{{1,{UNIT_CHARS_MAX // 10}}}")
_ENDS_SENTENCE = re.compile(r"[.!?:…。！？：।؟۔][\"'”’)\]」』）]{0,3}$")
_LABEL = re.compile(r"[^.:]{1,40}: ")


class Kind(Enum):
    SENTENCE = "sentence"
    """A sentence or a line."""
    ITEM = "item"
    ROW = "row"
    CODE = "code"
    """Code or a formula."""
    WHOLE = "whole"
    """A list or a table."""
    LEAD = "lead"
    """Only introduces what follows: the header of a table, a question, or a line that ends in a colon."""


@dataclass(frozen=True)
class Unit:
    """Characters `start` to `end` of a passage's text."""

    start: int
    end: int
    text: str
    kind: Kind
    block: int
    """The number of its paragraph, list or table."""
    lead: Unit | None = None
    """Needed to understand it: an introduction, a table's header, or the sentence before a pronoun."""

    @cached_property
    def words(self) -> int:
        return word_count(self.text)

    @property
    def cells(self) -> list[tuple[str, str]]:
        """For a row under a header: pairs of column name and value."""
        if self.kind is not Kind.ROW or self.lead is None:
            return []
        names, values = _cells(self.lead.text), _cells(self.text)
        return list(zip(names, values, strict=True)) if len(names) == len(values) else []

    @cached_property
    def alone(self) -> str:
        """The text on one line, without a list marker. A row has the names of its columns: "Week: 3; Topic:
        Logs"."""
        if cells := self.cells:
            return "; ".join(f"{name}: {value}" if name else value for name, value in cells if value)
        marker = _MARKER.match(self.text) if self.kind is Kind.ITEM else None
        return " ".join(self.text[marker.end() if marker else 0 :].split())

    @property
    def in_context(self) -> str:
        """The text on one line, after its lead."""
        return self.alone if self.lead is None or self.kind is Kind.ROW else f"{self.lead.alone} {self.alone}"


@dataclass(frozen=True)
class Window:
    units: tuple[Unit, ...]
    wholes: tuple[Unit, ...]
    """The lists and tables that reach into it."""

    @cached_property
    def text(self) -> str:
        """The text on one line, after the lead of its first unit."""
        lead = self.units[0].lead
        return " ".join(" ".join(each.text for each in (lead, *self.units) if each).split())

    @property
    def answers(self) -> list[Unit]:
        """The units that can answer a question."""
        return [each for each in self.units if each.kind is not Kind.LEAD]


def under_heading(heading: str, text: str) -> str:
    """The form in which the models read a text."""
    return f"{' '.join(heading.split()[:HEADING_WORDS_MAX])}: {text}" if heading.strip() else text


def windows(text: str) -> tuple[Window, ...]:
    """All windows of a passage, in order. Units with invisible characters are left out: these could deceive,
    and cannot be removed from a verbatim quote."""
    return _cached_windows(text) if len(text) <= BLOCK_CHARS_MAX else _windows(text)


def units(text: str) -> list[Unit]:
    """The units of all windows."""
    return [unit for window in windows(text) for unit in window.units]


def only_announces(unit: Unit, heading: str) -> bool:
    """Whether the unit is an introduction, or repeats the heading of its passage."""
    is_heading = unit.start == 0 and f": {heading}".endswith(f": {unit.text}") and unit.text[-1] not in ".。"
    return (
        is_heading or unit.kind is Kind.LEAD or (unit.kind is not Kind.CODE and unit.text.endswith(_COLONS))
    )


def ends_sentence(text: str) -> bool:
    return _ENDS_SENTENCE.search(text[-4:]) is not None


def next_passage(passages: Sequence[Passage], number: int) -> int | None:
    """The number of the passage that continues the text of passage `number`, if it is among them."""
    material, end = passages[number].material_id, passages[number].offset + len(passages[number].text)
    for at, each in enumerate(passages):
        if each.material_id == material and at != number and 0 <= each.offset - end <= BORDER_CHARS_MAX:
            return at
    return None


def _windows(text: str) -> tuple[Window, ...]:
    quotable = (unit for unit in _units(text) if not _is_boilerplate(unit.text))
    found = _with_leads([unit for unit in quotable if visible(unit.text) == unit.text])
    wholes = {whole.block: whole for whole in _wholes(text, found)}
    return tuple(
        Window(tuple(run), tuple(wholes[block] for block in sorted({u.block for u in run} & wholes.keys())))
        for run in _runs(found)
    )


def _is_boilerplate(text: str) -> bool:
    return text.lstrip("#/% ") in {ANSWER_STUB, CODE_STUB} or text.startswith("knitr::opts_")


_cached_windows = text_cache(256)(_windows)


def _runs(found: Sequence[Unit]) -> list[list[Unit]]:
    runs: list[list[Unit]] = []
    words = 0
    for unit in found:
        last = runs[-1][-1] if runs else None
        is_full = words + unit.words > WINDOW_WORDS_MAX and words >= WINDOW_WORDS_MIN
        if last is None or is_full or (words >= WINDOW_WORDS and unit.block != last.block):
            lead = [runs[-1].pop()] if last and last.kind is Kind.LEAD and len(runs[-1]) > 1 else []
            runs.append(lead)
            words = sum(each.words for each in lead)
        runs[-1].append(unit)
        words += unit.words
    if len(runs) > 1 and words < WINDOW_WORDS_MIN:
        runs[-2:] = [runs[-2] + runs[-1]]
    return runs


def _units(text: str) -> Iterator[Unit]:
    """The units in order, without leads."""
    block = 0
    for is_listing, group in groupby(_PARAGRAPH.finditer(text), lambda each: is_code(each[0])):
        paragraphs = list(group)
        start, end = paragraphs[0].start(), paragraphs[-1].start() + len(paragraphs[-1][0].rstrip())
        if is_listing and end - start <= BLOCK_CHARS_MAX:
            block += 1
            yield Unit(start, end, text[start:end], Kind.CODE, block)
            continue
        for paragraph in paragraphs:
            for kind, lines in groupby(_lines(text, *paragraph.span()), lambda line: line[2]):
                block += 1
                for low, high, _ in lines:
                    for first, last in _divided(text, low, high, kind):
                        yield Unit(first, last, text[first:last], kind, block)


def _lines(text: str, start: int, end: int) -> list[tuple[int, int, Kind]]:
    """The lines of a paragraph. Those that only the layout has broken are joined."""
    found = [each for each in _LINE.finditer(text, start, end) if not _NO_TEXT.fullmatch(each[0])]
    has_cells = [len(_cells(each[0])) > 1 for each in found]
    lines: list[tuple[int, int, Kind]] = []
    for number, line in enumerate(found):
        if has_cells[number] and sum(has_cells[max(0, number - 1) : number + 2]) > 1:
            lines.append((*line.span(), Kind.ROW))
        elif _MARKER.match(line[0]):
            lines.append((*line.span(), Kind.ITEM))
        elif lines and lines[-1][2] is not Kind.ROW and _continues(found[number - 1][0], line[0]):
            lines[-1] = (lines[-1][0], line.end(), lines[-1][2])
        else:
            lines.append((*line.span(), Kind.SENTENCE))
    return lines


def _continues(before: str, line: str) -> bool:
    if ends_sentence(before):
        return False
    is_wrapped = _fills_line(before) and not _LABEL.match(before)
    if label := _LABEL.match(line):  # "email: " is a label, but "is constant: " ends a clause
        return is_wrapped and line[0].islower() and len(label[0].split()) > 1
    return is_wrapped or line[0].islower()


def _fills_line(text: str) -> bool:
    return len(text) + sum(map(len, UNSPACED.findall(text))) >= WRAPPED_LINE_CHARS


def _cells(line: str) -> list[str]:
    return [cell.strip() for cell in line.removeprefix("|").removesuffix("|").split("|")]


def _divided(text: str, start: int, end: int, kind: Kind) -> Iterator[tuple[int, int]]:
    """The bounds of the units in a line."""
    words_max = {Kind.ITEM: SHORT_ITEM_WORDS, Kind.ROW: UNIT_WORDS_MAX}.get(kind, 0)
    if word_count(text[start:end]) <= words_max:
        yield from _pieces(text, start, end)
        return
    first = None
    for low, high in sentence_bounds(text, start, end):
        first = low if first is None else first
        is_long = high - first > SENTENCE_CHARS_MIN or word_count(text[first:high]) >= SENTENCE_WORDS_MIN
        if is_long or high == end:
            yield from _pieces(text, first, high)
            first = None


def _pieces(text: str, start: int, end: int) -> Iterator[tuple[int, int]]:
    last, words = start, 0
    for word in _PIECE.finditer(text, start, end):
        if words and (words >= UNIT_WORDS_MAX or word.end() - start > UNIT_CHARS_MAX):
            yield start, last
            start, words = word.start(), 0
        last, words = word.end(), words + word_count(word[0])
    yield start, last


def _with_leads(found: Sequence[Unit]) -> list[Unit]:
    done: list[Unit] = []
    for number, unit in enumerate(found):
        before = done[-1] if done else None
        following = found[number + 1] if number + 1 < len(found) else None
        kind = Kind.LEAD if following and _introduces(unit, before, following) else unit.kind
        done.append(replace(unit, kind=kind, lead=_lead(unit, before) if before else None))
    return done


def _introduces(unit: Unit, before: Unit | None, following: Unit) -> bool:
    if unit.kind is Kind.ROW:  # the names of columns rarely have digits
        is_first = (before is None or before.block != unit.block) and following.block == unit.block
        cells = _cells(unit.text)
        return is_first and 2 * sum(any(map(str.isdigit, cell)) for cell in cells) < len(cells)
    return unit.kind is Kind.SENTENCE and unit.text.endswith((*_COLONS, *QUESTION_MARKS))


def _lead(unit: Unit, before: Unit) -> Unit | None:
    """The unit that is needed to understand this one. Leads have none themselves, so that no chain grows."""
    if unit.kind in (Kind.ITEM, Kind.ROW) and before.block == unit.block and before.kind is not Kind.LEAD:
        return before.lead
    if unit.kind is Kind.ROW:
        needs_it = before.block == unit.block
    elif unit.kind is Kind.SENTENCE:
        needs_it = before.kind is Kind.LEAD or (before.kind is Kind.SENTENCE and is_anaphoric(unit.text))
    else:
        # Long text without a full stop is the end of the item before, which a formula has interrupted.
        ends_item = _fills_line(before.text) and not ends_sentence(before.text)
        is_directly_above = (unit.start - before.end == 1 and not ends_item) or unit.kind is Kind.CODE
        needs_it = before.kind is Kind.LEAD or (before.kind is Kind.SENTENCE and is_directly_above)
    return replace(before, lead=None) if needs_it else None


def _wholes(text: str, found: Sequence[Unit]) -> Iterator[Unit]:
    """Lists and tables, each with its introduction as its lead."""
    before: Unit | None = None
    for block, group in groupby(found, lambda unit: unit.block):
        parts = list(group)
        start, end = parts[0].start, parts[-1].end
        whole = text[start:end]
        is_list = len(parts) > 1 and parts[-1].kind in (Kind.ITEM, Kind.ROW)
        if is_list and len(whole) <= BLOCK_CHARS_MAX and visible(whole) == whole:
            leads = (Kind.LEAD,) if parts[-1].kind is Kind.ROW else (Kind.LEAD, Kind.SENTENCE)
            lead = replace(before, lead=None) if before and before.kind in leads else None
            yield Unit(start, end, whole, Kind.WHOLE, block, lead)
        before = parts[-1]
