"""Finds a scale of number grades in a sentence."""

import re
from dataclasses import replace

from bot.core.declarations.meanings import Sort
lazy from bot.understanding.tags import Span
lazy from bot.understanding.values.probes import Probe

WORDS_ADDED_MAX = 12


async def with_one_scale(probe: Probe, spans: list[Span]) -> list[Span]:
    """Joins the pieces of a scale, and adds as many of the words around them as its parser reads."""
    pieces = [span for span in spans if probe.sort(span) is Sort.SCALE and not (span.fixed or span.part)]
    if not pieces or (arg := probe.command.arg(pieces[0].arg)) is None:
        return spans
    start, end = min(span.start for span in pieces), max(span.end for span in pieces)
    words = list(re.finditer(r"[^\s|]*[^\s|,;:.!?]", probe.source.free_text(())))
    starts = [word.start() for word in words if word.start() < start][-WORDS_ADDED_MAX:]
    ends = [word.end() for word in words if word.end() > end][:WORDS_ADDED_MAX]
    wider = [replace(pieces[0], start=one, end=other) for one in (*starts, start) for other in (end, *ends)]
    whole = max(
        (span for span in wider if arg.takes(probe.source.typed(span))),
        key=lambda span: span.end - span.start,
        default=replace(pieces[0], start=start, end=end),
    )
    others = [span for span in spans if span.end <= whole.start or whole.end <= span.start]
    return sorted([*others, whole], key=lambda span: span.start)
