"""Keeps the words between quotation marks together."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.core.declarations.meanings import Sort
from bot.understanding.tags import Span
from bot.understanding.values.probes import Probe

_QUOTATION = re.compile(r"""(?<=\s)(?:["“„][^"“„”\n]{1,300}["“”]|'(?:[^'\n]|\b'\b){1,300}')(?!\w)""")
"""Not at the beginning, since a whole request can be pasted with its quotation marks."""


def is_quoted(text: str, at: int) -> bool:
    return any(found.start() + 1 < at < found.end() for found in _QUOTATION.finditer(text))


def with_whole_quotations(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """A text that begins with a quotation does not end within it, unless another sort of value follows."""
    kept = sorted(spans, key=lambda span: span.start)
    for found in _QUOTATION.finditer(probe.source.free_text(())):
        start, end = found.start() + 1, found.end() - 1
        inside = [span for span in kept if span.start < end and start < span.end]
        if not inside or any(probe.sort(span) not in {Sort.TEXT, Sort.OFFERED} for span in inside):
            continue
        first = inside[0]
        if found.start() <= first.start <= start and first.end < end and inside[-1].end <= found.end():
            at = kept.index(first)
            kept[at : at + len(inside)] = [replace(first, start=start, end=end)]
    return kept
