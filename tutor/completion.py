"""Moves the ends of quotes to where a text can be cut: not within numbered steps, a listing or a sentence
around a formula, and not after an introduction. These often cross the border between two passages."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from documents.language.scripts import word_count
from tutor.non_answers import non_answer_starts
from tutor.selection import Selection, Span, joined
from tutor.types import Passage
from tutor.units import Kind, Unit, ends_sentence, next_passage, only_announces, units
from tutor.wording import Query

WHOLE_WORDS_MAX = 100
STEPS_WORDS_MAX = 200
"""Longer runs are cut after all."""
GAP_WORDS_MAX = 45
"""Less text between two quotes is quoted too."""
PASSAGES_BESIDE = 2
WORD_CHARS_MAX = 20
"""A text with longer words on average, such as encoded data, is measured by its characters."""

_FORMULA = re.compile(r"[=≈≤≥∑∫]|\\[a-z]{2}")
_TITLE = re.compile(r"[A-Z][a-z-]*(?: [A-Za-z-]+){0,5}")
"""A heading that the file has only set in bold."""
_STEP = re.compile(r"(\d{1,2})[.)]\s")


class _Piece(NamedTuple):
    span: Span
    unit: Unit
    announces: bool


def length(text: str) -> int:
    return max(word_count(text), len(text) // WORD_CHARS_MAX)


def completed(
    query: Query, passages: Sequence[Passage], selection: Selection, quoted: Sequence[Span]
) -> tuple[Span, ...]:
    """Returns the quotes with what they need."""
    spans, steps_max = list(quoted), STEPS_WORDS_MAX if selection.is_sure else WHOLE_WORDS_MAX
    for pieces in _texts(query, passages, {each.passage for each in quoted}):
        for run in _steps(pieces):
            if _touches(run, selection.spans) and _words(run) <= steps_max:
                spans += [each.span for each in run]
        for run in _inseparable(pieces):
            if len(run) > 1 and _touches(run, spans) and _words(run) <= WHOLE_WORDS_MAX:
                has_title = _TITLE.fullmatch(run[0].unit.text) and ends_sentence(run[1].unit.text)
                spans += [each.span for each in (run[1:] if has_title else run)]
        if selection.reads_on:
            spans += _short_gaps(pieces, spans)
        spans = _without_loose_ends(pieces, joined(passages, spans), selection.spans)
    return _in_order(passages, spans)


def _short_gaps(pieces: Sequence[_Piece], spans: Sequence[Span]) -> list[Span]:
    quoted = [at for at, each in enumerate(pieces) if _touches([each], spans)]
    gaps = (pieces[before + 1 : after] for before, after in pairwise(quoted))
    return [each.span for gap in gaps if _words(gap) <= GAP_WORDS_MAX for each in gap]


def _in_order(passages: Sequence[Passage], spans: Sequence[Span]) -> tuple[Span, ...]:
    """The best quote stays first, but quotes that adjoin in their material stand together."""
    runs: list[list[int]] = []
    for number in sorted(
        {each.passage for each in spans}, key=lambda at: (passages[at].material_id, passages[at].offset)
    ):
        before = runs[-1][-1] if runs else None
        if not (
            before is not None
            and next_passage(passages, before) == number
            and any(each.passage == before and each.end == len(passages[before].text) for each in spans)
            and any(each.passage == number and each.start == 0 for each in spans)
        ):
            runs.append([])
        runs[-1].append(number)
    ranks = [each.passage for each in spans]
    runs.sort(key=lambda run: min(map(ranks.index, run)))
    return tuple(each for run in runs for number in run for each in spans if each.passage == number)


def _texts(query: Query, passages: Sequence[Passage], quoted: set[int]) -> Iterator[list[_Piece]]:
    """Yields the unbroken runs of units in and beside the quoted passages. An exercise breaks a run."""
    following = [next_passage(passages, number) for number in range(len(passages))]
    near = set(quoted)
    for _ in range(PASSAGES_BESIDE):
        near |= {
            each
            for pair in enumerate(following)
            if near.intersection(pair)
            for each in pair
            if each is not None
        }
    pieces: list[_Piece] = []
    for number in sorted(near, key=lambda at: (passages[at].material_id, passages[at].offset)):
        passage = passages[number]
        if pieces:
            last = pieces[-1].span.passage
            is_same_subject = passages[last].heading == passage.heading or pieces[-1].announces
            if following[last] != number or not is_same_subject:
                yield pieces
                pieces = []
        exercises = non_answer_starts(query, passage)
        for unit in units(passage.text):
            if unit.start in exercises:
                yield pieces
                pieces = []
            else:
                pieces.append(
                    _Piece(Span(number, unit.start, unit.end), unit, only_announces(unit, passage.heading))
                )
    yield pieces


def _inseparable(pieces: Sequence[_Piece]) -> list[list[_Piece]]:
    runs = [list(pieces[:1])]
    for before, piece in pairwise(pieces):
        if not _goes_on(before, piece):
            runs.append([])
        runs[-1].append(piece)
    return runs


def _goes_on(before: _Piece, piece: _Piece) -> bool:
    unit = piece.unit
    if unit.kind in (Kind.ITEM, Kind.ROW):
        return False
    is_formula = unit.kind is Kind.CODE or (_FORMULA.search(unit.text) and not ends_sentence(unit.text))
    if is_formula:
        return before.announces or not ends_sentence(before.unit.text)
    line = before.unit
    is_apart = (before.span.passage, line.block) != (piece.span.passage, unit.block)
    is_title = line.kind is Kind.SENTENCE and is_apart and _TITLE.fullmatch(line.text)
    return ends_sentence(unit.text) if is_title else unit.text[0].islower() and not ends_sentence(line.text)


def _steps(pieces: Sequence[_Piece]) -> Iterator[Sequence[_Piece]]:
    """Yields each numbered list, with what stands between its items."""
    first, last, expected = 0, -1, 0
    for at, piece in enumerate(pieces):
        if piece.unit.kind is not Kind.ITEM:
            continue
        if step := _STEP.match(piece.unit.text):
            if int(step[1]) != expected:
                yield pieces[first : last + 1]
                first = at
            last, expected = at, int(step[1]) + 1
        elif expected and last == at - 1:
            last = at
    yield pieces[first : last + 1]


def _without_loose_ends(
    pieces: Sequence[_Piece], quoted: Sequence[Span], marks: Sequence[Span]
) -> list[Span]:
    """Removes the unmarked introductions at the ends of quotes, unless the next quote follows them."""
    spans = list(quoted)
    for at, piece in reversed(list(enumerate(pieces))):
        if not piece.announces or _touches([piece], marks) or _touches(pieces[at + 1 : at + 2], spans):
            continue
        for place, span in enumerate(spans):
            if (span.passage, span.end) == (piece.span.passage, piece.span.end):
                if span.start == piece.span.start:
                    del spans[place]
                elif at:
                    spans[place] = Span(span.passage, span.start, pieces[at - 1].span.end)
                break
    return spans


def _touches(run: Sequence[_Piece], spans: Sequence[Span]) -> bool:
    return any(
        each.span.passage == span.passage and each.span.start < span.end and span.start < each.span.end
        for each in run
        for span in spans
    )


def _words(run: Sequence[_Piece]) -> int:
    return sum(length(each.unit.text) for each in run)
