"""Divides a list of weights at its punctuation, because the tagger loses its place in long ones.

A row is read from its own words if they have a plain form. Other rows keep their tags.
"""

import re
from collections.abc import Sequence

from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import Span
from bot.understanding.values.number_words import NUMBER
from bot.understanding.values.probes import CHARACTERS_MAX
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Source
from bot.understanding.wording import frequent_words
from documents.language.words import split

_NAME, _NUMBER = "groups.name", "groups.number"
_SHARE = rf"(?P<number>{NUMBER}(?P<unit> ?(?:%|percent\b|prozent\b))?)"
_MARKUP = re.compile(r"[|*•\t()]|\.{2,}|^ *\d\d?\.(?= )", re.MULTILINE)
_BETWEEN_ROWS = re.compile(rf"[;\n]|[,.!](?!\d)|(?<!\d),|(?<=%) +(?:and|und) | (?:and|und) (?={NUMBER} ?%)")
_BEFORE_LIST = re.compile(r"(?::|\bis|\bare) (?=[^\W\d])", re.IGNORECASE)
_ROW = re.compile(r"\s*+(?:(?:and|und|-) +)?(?P<words>.*\S)?\s*", re.IGNORECASE)
_FIRST_ROW = re.compile(r"^[^\n%]*\d ?%[^\n%]*\n(?=[^\n]*\d ?%)", re.MULTILINE)
_WORDS = r'[^\d"“„:=%]*?'
_GROUP = (
    r"(?:(?:the|der|die|das) )?(?!(?:total|sum|summe|gesamt)\b)"
    rf"(?P<name>[^\W\d_]{_WORDS}(?:\d\d?(?: (?:and|und|&|\+) {_WORDS}\d?\d?){{0,3}})?)"
)
_COUNTS = r"(?: (?:together|combined|zusammen|is|are|counts?|worth|for|at|zählt|zählen|mit))*"
_BETWEEN_CELLS = r"(?: *+[:=] *+| ++(?:[-–] ++)?)"
_WEIGHTS = (
    re.compile(rf"{_GROUP}{_COUNTS}{_BETWEEN_CELLS}{_SHARE}", re.IGNORECASE),
    re.compile(rf"{_SHARE}{_BETWEEN_CELLS}(?:(?:for|für) )?{_GROUP}", re.IGNORECASE),
)
_DROP = re.compile(
    r"\b(?:drop (?:the )?lowest|lowest (?:one )?(?:is )?dropped)(?=[),;.|\n]| \||$)", re.IGNORECASE
)


def with_whole_rows(source: Source, spans: Sequence[Span]) -> list[Span]:
    own, found = [span for span in spans if span.tag in {_NAME, _NUMBER}], list(spans)
    if len(own) < 2:
        return found
    text, start, place = source.text, own[0].start, source.place or range(len(source.text))
    if first := _FIRST_ROW.search(text, place.start, place.stop):  # the lines above it are a heading
        start = first.start()
        found = [span for span in found if span not in own or span.end > start]
    elif own[0].tag == _NUMBER:  # its name may have no tag
        start = max((lead.end() for lead in _BEFORE_LIST.finditer(text, place.start, start)), default=start)
    for drop in _DROP.finditer(text, start, place.stop):
        text = text[: drop.start()] + " " * len(drop[0]) + text[drop.end() :]
        found = [span for span in found if span.end <= drop.start() or drop.end() <= span.start]
        found.append(Span("groups.drop=1", *drop.span()))
    rows = _rows(text, range(start, place.stop))
    for row, read in rows.items() if len(rows) > 1 else ():
        tagged = [span for span in found if span.start < row.stop and row.start < span.end]
        tags = {span.tag for span in tagged}
        is_own = tags <= {_NAME, _NUMBER} or tags == {"groups.assignment", _NUMBER}
        is_inside = all(span.start in row and span.end <= row.stop + 1 for span in tagged)
        if read and is_own and is_inside and not _is_whole_group(text, row, tagged):
            found = [span for span in found if span not in tagged] + read
    return sorted(found, key=lambda span: span.start)


def listed_weights(asked: Arg | None, text: str) -> list[Span]:
    """The spans of an answer that has only groups with their weights. The tagger takes it for grades."""
    if asked is None or meaning_of(asked).sort is not Sort.GROUPS:
        return []
    rows = _rows(text, range(len(text))).values()
    return [span for read in rows for span in read] if len(rows) > 1 and all(rows) else []


def _rows(text: str, place: range) -> dict[range, list[Span]]:
    """A row without a plain form has no spans."""
    text = _MARKUP.sub(lambda found: " " * len(found[0]), text)
    gaps = _BETWEEN_ROWS.finditer(text, place.start, place.stop)
    edges = [place.start, *(edge for gap in gaps for edge in gap.span()), place.stop]
    pieces = (_ROW.fullmatch(text, start, end) for start, end in zip(edges[::2], edges[1::2], strict=True))
    rows = [range(*piece.span("words")) for piece in pieces if piece and piece["words"]]
    found = {
        row: match
        for form in reversed(_WEIGHTS)
        for row in rows
        if len(row) <= CHARACTERS_MAX and (match := form.fullmatch(text, row.start, row.stop))
    }
    if any(match["unit"] for match in found.values()):
        found = {row: match for row, match in found.items() if match["unit"]}  # "Homework 1" has no weight
    return {row: _spans(found[row]) if row in found else [] for row in rows}


def _spans(row: re.Match[str]) -> list[Span]:
    return [Span(f"groups.{part}", *row.span(part)) for part in row.groupdict() if part != "unit"]


def _is_whole_group(text: str, row: range, tagged: Sequence[Span]) -> bool:
    """The tagger knows better which words are the name in "make labs 30%", but can cut a rare name."""
    free = (text[at] for at in row if not any(span.start <= at < span.end for span in tagged))
    is_pair = sorted(span.tag for span in tagged) == [_NAME, _NUMBER]
    has_more = re.search(r"\d|\w (?:and|und) ", "".join(free))
    before = (
        {word.text for word in split(text[row.start : min(each.start for each in tagged)])}
        if tagged
        else set()
    )
    return is_pair and not has_more and not (before and before.isdisjoint(frequent_words()))
