"""Divides a list of weights or letters at its punctuation, because the tagger loses its place in long ones.

A row is read from its own words if they have a plain form. Other rows keep their tags.
"""

import re
from collections.abc import Sequence

from bot.arguments.letter_scales import LETTER_ROWS
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import Span
from bot.understanding.values.number_words import NUMBER
from bot.understanding.values.probes import CHARACTERS_MAX, Probe
from bot.understanding.values.readers import meaning_of

_UNIT = r" ?(?:%|percent\b|prozent\b)"
_SHARE = rf"(?P<number>{NUMBER}(?P<unit>{_UNIT})?)"
_BETWEEN_ROWS = re.compile(rf"[;\n]|[,.!](?!\d)|(?<!\d),|(?<=%) (?:and|und) | (?:and|und) (?={NUMBER} ?%)")
_BEFORE_LIST = re.compile(r"(?::|\bis|\bare) (?=[^\W\d])", re.IGNORECASE)
_ROW = re.compile(r"\s*+(?:(?:and|und|[-•*]) )?(?P<words>.*\S)?\s*", re.IGNORECASE)

_ARTICLE = r"(?:(?:the|der|die|das) )?"
_WORDS = r'[^\d"“„:=%]*?'
_GROUP = rf"{_ARTICLE}(?P<name>[^\W\d_]{_WORDS}(?:\d\d?(?: (?:and|und|&|\+) {_WORDS}\d?\d?){{0,3}})?)"
_COUNTS = r"(?: (?:together|combined|zusammen|is|are|counts?|worth|for|at|zählt|zählen|mit))*"
_WEIGHTS = (
    re.compile(rf"{_GROUP}{_COUNTS}(?: ?[:=] ?| [-–] | ){_SHARE}", re.IGNORECASE),
    re.compile(rf"{_SHARE} (?:(?:for|für) )?{_GROUP}", re.IGNORECASE),
)
_DROP = re.compile(r"(?:(?<=\()|(?<=[,%] ))drop (?:the )?lowest(?=[),;.\n]|$)", re.IGNORECASE)

_BELOW = r"below|under|less than|unter|darunter"
_REST = rf"(?:{_BELOW})(?: that| {NUMBER} ?%?)?|otherwise|(?:everything )?else|(?:for )?the rest|sonst"
_LETTER = rf"(?!(?:{_REST})\b)(?P<name>[^\W\d_]++[+*-]?)"
_BORDER = rf"(?P<number>{NUMBER}(?:{_UNIT})?(?: ?[-–] ?{NUMBER}(?:{_UNIT})?)?)"
_LETTERS = (
    re.compile(rf"{_LETTER}(?: ?[:=] ?| from | ab | ){_BORDER}\+?", re.IGNORECASE),
    re.compile(rf"{_LETTER} (?P<rest>{_REST})", re.IGNORECASE),
    re.compile(rf"(?P<rest>{_REST}) {_LETTER}", re.IGNORECASE),
)


def with_whole_rows(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    arg = next((arg for arg in probe.command.args if _forms(arg)), None)
    own = [span for span in spans if arg and span.tag in _tags(arg)]
    if arg is None or len(own) < 2:
        return list(spans)
    text, start = probe.source.text, own[0].start
    place = probe.source.place or range(len(text))
    if own[0].part == "number":  # its name may have no tag
        start = max((lead.end() for lead in _BEFORE_LIST.finditer(text, place.start, start)), default=start)
    rows = _rows(arg, text, range(start, place.stop))
    found = list(spans)
    for row, read in rows.items() if len(rows) > 1 else ():
        tagged = [span for span in found if span.start < row.stop and row.start < span.end]
        tags = {span.tag for span in tagged}
        is_own = tags <= {*_tags(arg)} or tags == {f"{arg.name}.assignment", f"{arg.name}.number"}
        is_inside = all(span.start in row and span.end <= row.stop + 1 for span in tagged)
        if read and tagged and is_own and is_inside and not _is_whole_group(arg, text, row, tagged):
            found = [span for span in found if span not in tagged] + read
    for drop in _DROP.finditer(text, start, place.stop) if _forms(arg) is _WEIGHTS else ():
        if not any(span.start < drop.end() and drop.start() < span.end for span in found):
            found.append(Span(f"{arg.name}.drop=1", *drop.span()))
    return sorted(found, key=lambda span: span.start)


def listed_weights(asked: Arg | None, text: str) -> list[Span]:
    """The spans of an answer that has only groups with their weights. The tagger takes it for grades."""
    if asked is None or meaning_of(asked).sort is not Sort.GROUPS:
        return []
    rows = _rows(asked, text, range(len(text))).values()
    return [span for read in rows for span in read] if len(rows) > 1 and all(rows) else []


def _forms(arg: Arg) -> Sequence[re.Pattern[str]]:
    if arg.declared_input.rows is LETTER_ROWS:
        return _LETTERS
    return _WEIGHTS if arg.declared_meaning and arg.declared_meaning.sort is Sort.GROUPS else ()


def _tags(arg: Arg) -> list[str]:
    return [f"{arg.name}.name", f"{arg.name}.number"]


def _rows(arg: Arg, text: str, place: range) -> dict[range, list[Span]]:
    """A row without a plain form has no spans."""
    gaps = _BETWEEN_ROWS.finditer(text, place.start, place.stop)
    edges = [place.start, *(edge for gap in gaps for edge in gap.span()), place.stop]
    pieces = (_ROW.fullmatch(text, start, end) for start, end in zip(edges[::2], edges[1::2], strict=True))
    rows = [range(*piece.span("words")) for piece in pieces if piece and piece["words"]]
    found = {
        row: match
        for form in reversed(_forms(arg))
        for row in rows
        if len(row) <= CHARACTERS_MAX and (match := form.fullmatch(text, row.start, row.stop))
    }
    if _forms(arg) is _WEIGHTS and any(match["unit"] for match in found.values()):
        found = {row: match for row, match in found.items() if match["unit"]}  # "Homework 1" has no weight
    if sum("rest" in match.groupdict() for match in found.values()) > 1:  # "B below 90, C below 80"
        found = {}
    return {row: _spans(arg, found[row]) if row in found else [] for row in rows}


def _spans(arg: Arg, row: re.Match[str]) -> list[Span]:
    name, number = _tags(arg)
    tags = {"name": name, "number": number, "rest": f"{number}=0"}
    return [Span(tags[part], *row.span(part)) for part in row.groupdict() if part in tags]


def _is_whole_group(arg: Arg, text: str, row: range, tagged: Sequence[Span]) -> bool:
    """The tagger knows better which words are the name in "labs should now be 30%"."""
    free = (text[at] for at in row if not any(span.start <= at < span.end for span in tagged))
    is_pair = sorted(span.tag for span in tagged) == _tags(arg)
    return _forms(arg) is _WEIGHTS and is_pair and not re.search(r"\d|\w (?:and|und) ", "".join(free))
