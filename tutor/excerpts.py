"""Widens the selected sentences to what a person would quote: their paragraph, list, table or short section.

The answer often stands beside the sentence that the models like best. That sentence is marked in the quote.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cache, cached_property
from itertools import groupby, islice

from tutor.completion import completed, length
from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING
from tutor.non_answers import non_answer_starts
from tutor.question_type import asks_how_or_why
from tutor.selection import REPLY_WORDS, Selection, Span, is_entry, joined, section_passages
from tutor.text import prose_share
from tutor.types import Passage
from tutor.units import Kind, Unit, next_passage, only_announces, units
from tutor.wording import Query

ANSWER_WORDS = 120
"""A sure answer is widened up to this length."""
ENTRY_WORDS = 200
"""The same for an entry of an FAQ or a worked example, all of which answers."""
ARGUMENT_WORDS = 150
"""The answer to a how or why goes on with the next paragraphs of its section up to this length."""
PARAGRAPHS_WORDS_MAX = 300
"""A paragraph that the reranker has read can be longer, if it has a listing. It is then not quoted whole."""
SHORT_WORDS = 80
"""A longer section is not quoted as a whole. A longer paragraph is only if the other quotes leave room."""
LINE_WORDS = 20
"""A paragraph of at most so many words is quoted with those beside it."""
PROSE_MIN = 0.7
"""An unsure reply does not read on into a paragraph with a smaller share of words."""
REACH = 3
"""Of a paragraph that is too long, at most so many units are quoted on each side of the mark."""


def widened(
    query: Query, passages: Sequence[Passage], selection: Selection, conversation: Conversation | None = None
) -> tuple[Span, ...]:
    """Returns the spans to quote, which contain those of the selection. The marks take turns to grow, so that
    each gets its neighbours before any gets its section."""

    @cache
    def page(number: int) -> _Page:
        return _Page(query, passages, number, conversation)

    marks = [_Mark(page(span.passage), span) for span in selection.spans]
    # The header of a table is marked for the sake of a later row.
    marks = [each for each in marks if not any(each.leads_to(other) for other in marks)]
    chains = [list(islice(each.and_announced(page), 1 + REACH)) for each in marks]
    quoted = joined(passages, [*selection.spans, *(each.span for chain in chains for each in chain)])

    def add(spans: Sequence[Span], limit: float) -> bool:
        nonlocal quoted
        grown = joined(passages, [*quoted, *spans])
        fits = sum(length(passages[each.passage].text[each.start : each.end]) for each in grown) <= limit
        quoted = grown if fits else quoted
        return fits

    add(selection.paragraphs, PARAGRAPHS_WORDS_MAX)
    best = selection.spans[0].passage
    section = section_passages(passages, best)
    if selection.is_sure and (
        is_entry(query.text, passages[best]) or EXAMPLE_HEADING.search(passages[best].heading)
    ):
        for numbers in (section, [best]):
            if add(_entry([page(number) for number in numbers]), ENTRY_WORDS):
                return completed(query, passages, selection, quoted)
    for extents in zip(*(chain[-1].extents() for chain in chains), strict=True):
        for spans in filter(None, extents):
            add(spans, ANSWER_WORDS if selection.is_sure else selection.share * REPLY_WORDS)
    is_one_place = selection.reads_on and all(each.passage in section for each in selection.spans)
    if is_one_place or (selection.is_sure and asks_how_or_why(query.core)):
        for spans in _paragraphs_after(chains[0][-1], page, section):
            text = " ".join(passages[each.passage].text[each.start : each.end] for each in spans)
            is_listing = selection.reads_on and length(text) > LINE_WORDS and prose_share(text) < PROSE_MIN
            if is_listing or not add(spans, selection.share * ARGUMENT_WORDS):
                break
    if is_one_place:
        add(marks[0].paragraph_before(), selection.share * ANSWER_WORDS)
    return completed(query, passages, selection, quoted)


def _paragraphs_after(
    mark: _Mark, page_of: Callable[[int], _Page], section: Sequence[int]
) -> Iterator[list[Span]]:
    """Yields the rest of the mark's paragraph, then the next ones, up to one that cannot be added."""
    page, at = mark.page, mark.last
    while True:
        rest = range(at, page.paragraph(at).stop)
        if any(page.barred[each] for each in rest):
            return
        yield [Span(page.number, page.units[each].start, page.units[each].end) for each in rest]
        at = rest.stop
        if at == len(page.units):
            if page.following is None or page.following not in section or not page_of(page.following).units:
                return
            page, at = page_of(page.following), 0


def _entry(pages: Sequence[_Page]) -> list[Span]:
    """Returns all units that can be added, without an introduction at the end."""
    kept = [(page, at) for page in pages for at, is_barred in enumerate(page.barred) if not is_barred]
    while kept and kept[-1][0].announces(kept[-1][1]):
        kept.pop()
    return [Span(page.number, page.units[at].start, page.units[at].end) for page, at in kept]


class _Page:
    """The units of a passage. Exercises and what the student has read already are not added to a quote."""

    def __init__(
        self, query: Query, passages: Sequence[Passage], number: int, conversation: Conversation | None
    ) -> None:
        self.number, self.passage = number, passages[number]
        self.following = next_passage(passages, number)
        self.units = units(self.passage.text)
        exercises = non_answer_starts(query, self.passage)
        self.barred = [
            each.start in exercises or bool(conversation and conversation.has_shown(number, each))
            for each in self.units
        ]

    def announces(self, at: int) -> bool:
        return only_announces(self.units[at], self.passage.heading)

    def paragraph(self, at: int) -> range:
        """The positions of the units in the same paragraph. A list belongs to its introduction."""
        at = min(max(at, 0), len(self.units) - 1)
        start = max(each for each in self._starts if each <= at)
        return range(start, min(each for each in self._starts if each > at))

    @cached_property
    def _starts(self) -> list[int]:
        later = (at for at in range(1, len(self.units)) if self._is_new(self.units[at - 1], self.units[at]))
        return [0, *later, len(self.units)]

    @cached_property
    def _block_words(self) -> dict[int, int]:
        blocks = groupby(self.units, lambda each: each.block)
        return {block: sum(each.words for each in run) for block, run in blocks}

    def _is_new(self, before: Unit, unit: Unit) -> bool:
        is_item = unit.kind is Kind.ITEM and (
            self._block_words[unit.block] <= LINE_WORDS or unit.lead is not None
        )
        is_listed = is_item or unit.kind is Kind.CODE or only_announces(before, self.passage.heading)
        return not is_listed and self.passage.text.count("\n", before.end, unit.start) > 1


class _Mark:
    """A selected span, with the positions of its first and its last unit."""

    def __init__(self, page: _Page, span: Span) -> None:
        self.page, self.span = page, span
        inside = [at for at, each in enumerate(page.units) if each.start < span.end and span.start < each.end]
        self.first, self.last = inside[0], inside[-1]

    def leads_to(self, other: _Mark) -> bool:
        lead = other.page.units[other.first].lead
        is_alone = self.page is other.page and self.first == self.last
        return is_alone and lead is not None and lead.start == self.span.start

    def and_announced(self, page_of: Callable[[int], _Page]) -> Iterator[_Mark]:
        """Yields itself, and after a heading or an introduction what follows, even in the next passage."""
        yield self
        page, at = self.page, self.last + 1
        if not page.announces(self.last):
            return
        if at == len(page.units) and page.following is not None:
            page, at = page_of(page.following), 0
        for unit in page.units[at : at + 1]:
            yield from _Mark(page, Span(page.number, unit.start, unit.end)).and_announced(page_of)

    def extents(self) -> Iterator[list[Span]]:
        """What to quote with it, the most important first. All marks yield as many, of which some are
        empty."""
        page, first, stop = self.page, self.first, self.last + 1
        low, high = page.paragraph(first).start, page.paragraph(self.last).stop
        is_line = self._words(low, high) <= LINE_WORDS
        short = self._spans(low, high) if self._words(low, high) <= SHORT_WORDS else []
        # A part of a list looks like all of it.
        yield short if page.units[self.last].kind in (Kind.ITEM, Kind.ROW) else []
        yield self._spans(first, min(high, stop + 1))
        yield short
        yield self._spans(max(low, first - 1), stop)
        yield self._spans(0, len(page.units)) if self._words(0, len(page.units)) <= SHORT_WORDS else []
        yield self._spans(low, high)
        yield self._spans(low, page.paragraph(high).stop) if is_line else []
        yield self._spans(page.paragraph(low - 1).start, high) if is_line else []
        for reach in range(2, REACH + 1):
            yield self._spans(first, min(high, stop + reach))
            yield self._spans(max(low, first - reach), stop)

    def paragraph_before(self) -> list[Span]:
        before = self.page.paragraph(self.page.paragraph(self.first).start - 1)
        is_prose = prose_share(" ".join(self.page.units[at].text for at in before)) >= PROSE_MIN
        return self._spans(before.start, self.last + 1) if is_prose else []

    def _words(self, low: int, high: int) -> int:
        return sum(each.words for each in self.page.units[low:high])

    def _spans(self, low: int, high: int) -> list[Span]:
        """The units from `low` up to `high`, as far as they adjoin the mark and need no later one."""
        page = self.page
        low = max((at + 1 for at in range(low, self.first) if page.barred[at]), default=low)
        high = min((at for at in range(self.last + 1, high) if page.barred[at]), default=high)
        while high > self.last + 1 and page.announces(high - 1):
            high -= 1
        return [Span(page.number, each.start, each.end) for each in page.units[low:high]]
