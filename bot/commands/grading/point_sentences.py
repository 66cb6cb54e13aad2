"""Tells a difference in points from a grade, by the words around it. A wrong tag would cost points."""

import re
from dataclasses import replace

from bot.core.parsing.grader_words import DEDUCTION
lazy from bot.understanding.tags import UNUSED, Span
lazy from bot.understanding.values.changes import NEAR_CHARACTERS, TO
lazy from bot.understanding.values.number_words import POINTS
lazy from bot.understanding.values.probes import Probe

_ELSE = re.compile(r" (?:else|anderen|übrigen)\b", re.IGNORECASE)
_HALF_POINT = re.compile(
    r"(?P<amount>half a) (?:point|mark)\b(?: (?:(?P<more>more|extra)|(?P<less>less|off)))?", re.IGNORECASE
)


async def with_differences(probe: Probe, spans: list[Span]) -> list[Span]:
    text = probe.source.text
    spans = [span for span in spans if (span.arg, probe.source.typed(span)) != ("points", "+")]
    spans = [_with_else(text, span) for span in spans]
    return [_as_difference(text, span) for span in _with_half_point(text, _without_deductions(text, spans))]


def _with_else(text: str, span: Span) -> Span:
    """Points for "everybody else" are not for everybody."""
    found = _ELSE.match(text, span.end) if span.fixed == "all" else None
    return replace(span, end=found.end()) if found else span


def _without_deductions(text: str, spans: list[Span]) -> list[Span]:
    """As in a typed command, "lost 3 points" is no grade of 3. It can begin the feedback."""
    for found in DEDUCTION.finditer(text):
        inside = [span for span in spans if found.start() <= span.start < found.end()]
        if not any(span.tag in {"points", "points.number"} for span in inside):
            continue
        lost = Span(UNUSED, found.start(), max(found.end(), inside[-1].end))
        for span in spans:
            goes_on = span.end >= lost.end and re.fullmatch(r"[\w ]*", text[found.end() : span.start])
            if span.tag in {"feedback", "text"} and goes_on:
                lost = replace(span, start=found.start())
        kept = (span for span in spans if not lost.start <= span.start < lost.end)
        spans = sorted([*kept, lost], key=lambda span: span.start)
    return spans


def _with_half_point(text: str, spans: list[Span]) -> list[Span]:
    """Joins the words of "half a point", which is never half of the points."""
    for first in spans:
        if first.arg == "points" and (found := _HALF_POINT.match(text, first.start)):
            pieces = [span for span in spans if span.arg == "points" and span.start in range(*found.span())]
            said = {found.lastgroup, *(span.part for span in pieces)}
            tag = next((f"points.{part}" for part in ("more", "less") if part in said), "points=0.5")
            amount = Span(tag, *found.span("amount"))
            return [amount if span == first else span for span in spans if span not in pieces[1:]]
    return spans


def _as_difference(text: str, span: Span) -> Span:
    """Reads "2 points back", "+2" and "2 bonus points"."""
    before = text[: span.start][-NEAR_CHARACTERS:].lower()
    if span.tag not in {"points", "points.more"} or TO.search(before):
        return span
    words = f"{before}¦{text[span.start :][:NEAR_CHARACTERS].lower()}"  # "¦" is where the amount begins
    if span.part and re.search(r"¦\S+ bonus", words):
        return replace(span, tag="points.bonus")
    if re.search(rf"¦\S+ (?:{POINTS} )?(?:back|zurück)\b(?! to \d)|\bback ¦\S+ {POINTS}", words):
        return replace(span, tag="points.less" if re.search(r"\b(?:take|nimm)\b", before) else "points.more")
    return replace(span, tag="points.more") if re.search(r"¦\+ ?\d|(?:^| )\+¦", words) else span
