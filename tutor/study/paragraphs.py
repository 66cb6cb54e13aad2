"""Divides sections into paragraphs that can be read alone, and finds those that fit a text."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from documents.language.scripts import word_count
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.non_answers import non_answer_starts
from tutor.sections import Section, sections_in
from tutor.selection import Span, joined
from tutor.text import prose_share
from tutor.types import Passage, Place
from tutor.units import Kind, Unit, next_passage, windows
from tutor.wording import Query

WORDS_MIN, WORDS_MAX = 30, 140
"""A shorter paragraph is joined with the next. A longer one ends with its next sentence."""
WORDS_WEIGHT = 0.3
"""What the best match by words adds to a paragraph's similarity in meaning."""
PROSE_MIN = 0.75
"""A text with a smaller `prose_share` counts as code or a formula."""
READ_MAX, ODDS_WEIGHT = 8, 0.06
"""The reranker reads so many paragraphs. The weight puts its log odds on the scale of `fits`."""

Read = Callable[[str, Sequence[str]], list[float]]
"""`Pipeline.relevance`."""
_ANY_SUBJECT = Query("", "")


@dataclass(frozen=True)
class Paragraph:
    """It includes the formulas, lists and code that it introduces, even in the next passage."""

    section: Section
    units: tuple[tuple[int, Unit], ...]
    """Each with the number of its passage."""

    @cached_property
    def text(self) -> str:
        return " ".join(unit.alone for _, unit in self.units)

    def spans(self, passages: Sequence[Passage]) -> tuple[Span, ...]:
        return joined(passages, [Span(number, unit.start, unit.end) for number, unit in self.units])


def is_of_material(passage: Passage) -> bool:
    """False for an entry of the FAQ, and for an announcement, which has neither title nor heading."""
    return bool(passage.material_title or passage.heading) and not passage.endorsed


def place_of(passages: Sequence[Passage], spans: Sequence[Span]) -> Place:
    """Returns the range that covers these spans of one material."""
    ends = [passages[each.passage].offset + at for each in spans for at in (each.start, each.end)]
    return Place(passages[spans[0].passage].material_id, min(ends), max(ends))


def paragraphs_in(passages: Sequence[Passage]) -> list[Paragraph]:
    """Returns the paragraphs of each material in reading order, without exercises."""
    return [
        Paragraph(section, tuple(run))
        for section in sections_in(passages)
        if is_of_material(passages[section.numbers[0]])
        for run in _runs(passages, section)
        if run
    ]


def fits(
    text: str, paragraphs: Sequence[Paragraph], passages: Sequence[Passage], index: Index | None
) -> list[float]:
    """Returns how well each paragraph fits the text, by meaning and by words."""
    similar = index.similarities(text, passages).windows if index else {}
    by_unit = {
        (number, unit.start): similar.get((number, at), 0.0)
        for number, passage in enumerate(passages)
        for at, window in enumerate(windows(passage.text))
        for unit in window.units
    }
    by_words = Bm25([terms(f"{each.section.heading} {each.text}") for each in paragraphs]).scores(terms(text))
    best = max(by_words, default=0.0) or 1.0
    return [
        max(by_unit[number, unit.start] for number, unit in each.units) + WORDS_WEIGHT * words / best
        for each, words in zip(paragraphs, by_words, strict=True)
    ]


def reranked(
    text: str, scored: Iterable[tuple[float, Paragraph]], read: Read | None
) -> list[tuple[float, Paragraph]]:
    """Orders paragraphs by their values, after the reranker has added to those of the best."""
    ordered = sorted(scored, key=lambda each: -each[0])
    if read is None or not ordered:
        return ordered
    odds = read(text, [f"{each.section.heading}: {each.text}" for _, each in ordered[:READ_MAX]])
    for at, (value, each) in enumerate(ordered[:READ_MAX]):
        ordered[at] = value + ODDS_WEIGHT * (odds[at] - min(odds)), each
    return sorted(ordered, key=lambda each: -each[0])


def _runs(passages: Sequence[Passage], section: Section) -> Iterator[list[tuple[int, Unit]]]:
    exercises = {number: non_answer_starts(_ANY_SUBJECT, passages[number]) for number in section.numbers}
    run: list[tuple[int, Unit]] = []
    for number, unit in section.units:
        if unit.start in exercises[number]:
            continue
        if run and _ends_before(passages, run, number, unit):
            yield _without_introduction(run)
            run = []
        run.append((number, unit))
    yield _without_introduction(run)


def _ends_before(
    passages: Sequence[Passage], run: Sequence[tuple[int, Unit]], number: int, unit: Unit
) -> bool:
    at, last = run[-1]
    if number not in (at, next_passage(passages, at)):
        return True
    words = sum(word_count(each.text) for _, each in run)
    is_part = unit.kind in (Kind.CODE, Kind.ROW) or unit.text[0].islower() or unit.text[0].isdigit()
    if is_part or last.text.endswith((":", ",")) or prose_share(unit.alone) < PROSE_MIN / 2:
        return words >= 2 * WORDS_MAX
    is_new = (number, unit.block) != (at, last.block) or (unit.text.startswith("- ") and unit.lead is None)
    return words >= (WORDS_MIN if is_new else WORDS_MAX)


def _without_introduction(run: list[tuple[int, Unit]]) -> list[tuple[int, Unit]]:
    while run and run[-1][1].text.endswith(":"):
        run.pop()
    return run
