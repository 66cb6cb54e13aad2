"""The parts of the passages that a reply quotes, as character offsets."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from tutor.text import visible
from tutor.types import Passage
from tutor.units import Unit


@dataclass(frozen=True, slots=True, order=True)
class Span:
    """Characters `start` to `end` of the text of passage number `passage`."""

    passage: int
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Selection:
    spans: tuple[Span, ...]
    """The highlights, best first."""
    confidence: float
    """The estimated probability that the best one answers."""
    is_sure: bool = True
    """Otherwise the spans only may help."""
    corrects: bool = False
    """The spans contradict a presupposition of the question instead of answering it."""
    around: tuple[Span, ...] = ()
    """The text that is quoted with the highlights."""


NOTHING = Selection((), 0.0, is_sure=False)


def section_of(passage: Passage) -> tuple[str, str, str]:
    return passage.material_id, passage.place, passage.heading


def spans_of(passage: int, quoted: Iterable[Unit]) -> list[Span]:
    """The spans of the units and their leads."""
    return [Span(passage, each.start, each.end) for unit in quoted for each in (unit.lead, unit) if each]


def joined(passages: Sequence[Passage], spans: Sequence[Span]) -> tuple[Span, ...]:
    """Spans that overlap or have no word between them become one. Passages keep the order in which they first
    occur, and the spans of a passage are in reading order."""
    order = list(dict.fromkeys(span.passage for span in spans))
    result: list[Span] = []
    for span in sorted(spans, key=lambda each: (order.index(each.passage), each)):
        if result and result[-1].passage == span.passage:
            between = passages[span.passage].text[result[-1].end : span.start]
            if not any(map(str.isalnum, between)) and visible(between) == between:
                result[-1] = replace(result[-1], end=max(span.end, result[-1].end))
                continue
        result.append(span)
    return tuple(result)
