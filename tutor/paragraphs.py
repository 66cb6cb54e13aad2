"""Divides passages into paragraphs: the texts that the tutor ranks and quotes."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby

from tutor.non_answers import non_answer_starts
from tutor.selection import Span, joined, section_of, spans_of
from tutor.text import prose_share
from tutor.types import Passage, Place
from tutor.units import QUESTION_MARKS, Kind, Unit, next_passage, only_announces, under_heading, units
from tutor.wording import Query

WORDS_MIN, WORDS_MAX = 30, 140
"""A shorter paragraph is joined with the next. A longer one ends with its next sentence."""
TABLE_WORDS_MAX = 60
"""The reranker reads each row with the names of its columns, so fewer rows fit."""
PROSE_MIN = 0.75
"""A text with a smaller `prose_share` counts as code or a formula."""

Placed = tuple[int, Unit]
"""A unit with the number of its passage."""
_ANY_SUBJECT = Query("", "")


@dataclass(frozen=True, slots=True)
class Section:
    """The text under one heading, or of one page, as far as it is among the passages."""

    numbers: tuple[int, ...]
    """The numbers of its passages, in reading order."""
    material_id: str
    heading: str


@dataclass(frozen=True)
class Paragraph:
    """It includes the formulas, lists and code that it introduces, even in the next passage."""

    section: Section
    units: tuple[Placed, ...]

    @property
    def passage(self) -> int:
        """The number of the passage in which it ends."""
        return self.units[-1][0]

    @cached_property
    def text(self) -> str:
        """A question that it answers comes first, although it is no unit of the paragraph."""
        first = self.units[0][1]
        asked = [first.lead.alone] if first.lead and first.lead.text.endswith(QUESTION_MARKS) else []
        return " ".join([*asked, *(unit.alone for _, unit in self.units)])

    @cached_property
    def with_heading(self) -> str:
        return under_heading(self.section.heading, self.text)

    @property
    def words(self) -> int:
        return sum(unit.words for _, unit in self.units)

    def has(self, span: Span) -> bool:
        return any(
            number == span.passage and unit.start <= span.start < unit.end for number, unit in self.units
        )

    def spans(self, passages: Sequence[Passage]) -> tuple[Span, ...]:
        """Its text, after the header of its table or the introduction of its list."""
        return joined(passages, [span for number, unit in self.units for span in spans_of(number, [unit])])


def is_of_material(passage: Passage) -> bool:
    """False for an entry of the FAQ, and for an announcement, which has neither title nor heading."""
    return bool(passage.material_title or passage.heading) and not passage.endorsed


def place_of(passages: Sequence[Passage], spans: Sequence[Span]) -> Place:
    """Returns the range that covers these spans of one material."""
    ends = [passages[each.passage].offset + at for each in spans for at in (each.start, each.end)]
    return Place(passages[spans[0].passage].material_id, min(ends), max(ends))


def paragraphs_in(passages: Sequence[Passage], query: Query = _ANY_SUBJECT) -> list[Paragraph]:
    """Returns the paragraphs of each material in reading order, without the exercises and pointers that
    only look like an answer to `query`."""
    ordered = sorted(range(len(passages)), key=lambda at: (passages[at].material_id, passages[at].offset))
    paragraphs, titles = list[Paragraph](), list[Placed]()
    for (material_id, _, heading), numbers in groupby(ordered, lambda at: section_of(passages[at])):
        section = Section(tuple(numbers), material_id, heading)
        for run in _runs(passages, section, query):
            end = max(
                (at for at, (_, unit) in enumerate(run, 1) if not only_announces(unit, heading)), default=0
            )
            if end:  # a heading without a text of its own introduces the next section
                above = [each for each in titles if next_passage(passages, each[0]) == run[0][0]]
                paragraphs.append(Paragraph(section, (*above, *run[:end])))
            titles = [] if end or passages[section.numbers[0]].place.startswith(("page", "slide")) else run
    return paragraphs


def taught_paragraphs(passages: Sequence[Passage]) -> list[Paragraph]:
    """Returns the paragraphs of materials, without those of the FAQ and of announcements."""
    return [each for each in paragraphs_in(passages) if is_of_material(passages[each.passage])]


def _runs(passages: Sequence[Passage], section: Section, query: Query) -> Iterator[list[Placed]]:
    run: list[Placed] = []
    for number in section.numbers:
        left_out = non_answer_starts(query, passages[number])
        for unit in units(passages[number].text):
            if unit.start in left_out:
                continue
            if run and _ends_before(passages, run, number, unit):
                yield run
                run = []
            run.append((number, unit))
    yield run


def _ends_before(passages: Sequence[Passage], run: Sequence[Placed], number: int, unit: Unit) -> bool:
    at, last = run[-1]
    if number != at and number != next_passage(passages, at):
        return True
    words = sum(each.words for _, each in run)
    is_announced = last.kind is Kind.LEAD or last.text.endswith((":", ","))
    if unit.kind is Kind.ROW and not is_announced:
        return words >= TABLE_WORDS_MAX
    is_formula = unit.kind is Kind.CODE or prose_share(unit.alone) < PROSE_MIN / 2
    is_step = unit.kind is Kind.ITEM and unit.text[0].isdigit() and not unit.text.startswith(("1.", "1)"))
    if is_announced or is_formula or is_step or unit.text[0].islower():
        return words >= 2 * WORDS_MAX
    is_new = (number, unit.block) != (at, last.block) or (unit.text.startswith("- ") and unit.lead is None)
    return words >= (WORDS_MIN if is_new else WORDS_MAX)
