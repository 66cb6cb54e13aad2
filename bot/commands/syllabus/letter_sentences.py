"""Reads a scale of letter grades from a sentence, or from the table of a syllabus."""

import re
from collections.abc import Mapping
from contextlib import suppress
from itertools import pairwise

from bot.arguments.letter_scales import EXAMPLE, LETTER_ROWS, STANDARD
from bot.core.bad_values import BadValue
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.turn import form_rows
lazy from bot.understanding.tags import EXCEPT, OLD, Span
lazy from bot.understanding.values.number_words import plain_number, read_number
lazy from bot.understanding.values.numbers import as_grade
lazy from bot.understanding.values.probes import Probe
lazy from bot.understanding.values.slot import Slot, records
lazy from bot.understanding.values.tables import row_named

_ROW_TAGS = ("scale.name", "scale.number")
_LETTER = re.compile(r"[A-F][+-]?", re.IGNORECASE)
_LETTER_BEFORE = re.compile(r"\b[A-F][+-]?\W*(?:from |ab )?$")
_BELOW = re.compile(r" (?:is )?(?:below|under|unter)$", re.IGNORECASE)
_ROW_END = re.compile(r"[;\n]|[,.](?!\d)|$")
_LEFT_OUT = re.compile(r", *(?:…|\.\.\.)")
_LOWEST_LETTER = re.compile(
    r"\b(?:(?:last|lowest|bottom|worst) (?:letter|grade)|(?:letzte|unterste|schlechteste) note)\b",
    re.IGNORECASE,
)


async def with_whole_scale(probe: Probe, spans: list[Span]) -> list[Span]:
    """The tagger loses its place in a long list. So the longest one that the command reads is one span."""
    text, own = probe.source.text, [span for span in spans if span.tag in _ROW_TAGS]
    if len(own) < 2:
        return spans
    place = probe.source.place or range(len(text))
    untagged = _LETTER_BEFORE.search(text, place.start, own[0].start) if own[0].part == "number" else None
    start = untagged.start() if untagged else own[0].start
    tagged = {probe.source.typed(span) for span in own if span.part == "name"}
    for end in reversed([found.start() for found in _ROW_END.finditer(text, own[-1].end, place.stop)]):
        others = [span for span in spans if span not in own]
        with suppress(BadValue):
            names, borders = zip(*LETTER_ROWS.read(text[start:end]), strict=True)
            is_plain = all(name in tagged or _LETTER.fullmatch(name) for name in names)
            is_alone = not any(start <= span.start < end for span in others)
            if is_plain and is_alone and len(set(borders)) == len(borders):
                return sorted([*others, Span("scale.rows", start, end)], key=lambda span: span.start)
    return spans


async def read_letters(slot: Slot) -> list[str]:
    """The other letters stay, unless the sentence has a whole scale."""
    start = slot.one() or (EXAMPLE if slot.take("plain") else await slot.current())
    before = {name: number for name, number in form_rows.cells_in(LETTER_ROWS, start)}  # noqa: C416
    table, said, text = dict(before), _said(slot, before), slot.job.source.text
    is_from_top = len(said) > 2 and next(iter(table), "") in said
    if len(said) > 1 and (is_from_top or "0" in said.values() or said.keys().isdisjoint(table)):
        table = _left_out(said) if _LEFT_OUT.search(text) else {}
    elif "0" in said.values() and ("" in table or _LOWEST_LETTER.search(text)):
        table = {name: number for name, number in table.items() if number != "0"}
    for span in (*slot.job.tagged(EXCEPT), *slot.job.tagged(OLD)):
        if table.pop(row_named(as_grade(slot.typed(span)), table), None):
            slot.job.taken.add(span)
    if not slot.spans and table == before:
        return [slot.earlier]
    table |= said
    rows = list(table.items())
    if "0" not in table.values():
        rows.append(("F" if "F" not in table and all(map(_LETTER.fullmatch, table)) else "", "0"))
    return [form_rows.word_for(LETTER_ROWS, rows)]


def _said(slot: Slot, table: Mapping[str, str]) -> dict[str, str]:
    """The last letter needs no number, because it begins at 0."""
    rows = [(name, number) for words in slot.words("rows") for name, number in LETTER_ROWS.read(words)]
    said = records(slot.take("name", "number"))
    for record in said:
        words = {part: slot.word(span) for part, (span,) in record.items()}
        ends = re.split(r"(?<=[\d%]) ?[-–] ?(?=\d)", words.get("number", "0" if record is said[-1] else ""))
        name, is_last = _BELOW.subn("", words.get("name", ""))
        rows.append((name, "0" if is_last else min(map(plain_number, ends), key=_border)))
    if len(rows) > 1 and rows[-1][1] == rows[-2][1]:  # "D from 45, and E below 45"
        rows[-1] = rows[-1][0], "0"
    if len(dict(rows)) < len(rows):  # only one number of each letter has a row
        slot.give_up(record["number"][0] for record in said if "number" in record)
    return {row_named(as_grade(name) if name[:1].isalpha() else name, table): number for name, number in rows}


def _left_out(said: Mapping[str, str]) -> dict[str, str]:
    """The usual letters for which the dots stand in "A 93, A- 90, …, D 60": those in the widest gap."""
    low, high = max(
        pairwise(sorted(map(_border, said.values()))), key=lambda pair: pair[0] and pair[1] - pair[0]
    )
    return {name: number for name, number in LETTER_ROWS.read(STANDARD) if low < _border(number) < high}


def _border(number: str) -> float:
    return float(read_number(number) or 0)


SCALE = Meaning(Sort.NAMED_NUMBERS, reader=Reader(read_letters, "name number rows plain", subtracts=True))
