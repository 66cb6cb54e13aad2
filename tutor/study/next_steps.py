"""Finds what a student who has not understood an answer can read next. No step repeats a quote."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING, NEAR_CHARS, select_example
from tutor.index import Index
from tutor.keywords import terms
from tutor.moves import EXAMPLE, move_called
from tutor.selection import Span
from tutor.study.definitions import defined_term
from tutor.study.paragraphs import PROSE_MIN, Paragraph, Read, fits, paragraphs_in, place_of, reranked
from tutor.text import prose_share
from tutor.types import Passage, Place, Step, Study, Turn

READINGS = (Study.EXAMPLE, Study.OTHER_WORDS, Study.DEFINITION, Study.SECTION_BEFORE)
STEPS = (*READINGS, Study.PRACTICE, Study.PERSON)
ONLY_OFFERED = (Study.SECTION_BEFORE, Study.PRACTICE)
"""These explain nothing about the subject, so a student gets them only by their buttons."""
NEW_WORDS_MIN = 15
CONTINUING_SHARE_MIN = 1 / 3
"""A paragraph beside the answer goes on with it if it has this share of the highlight's terms."""
WORKED_CHARS_MIN, WORKED_PROSE_MIN = 200, 0.6
BESIDE_WEIGHT, BEFORE_WEIGHT, PROSE_WEIGHT, PLAINER_WEIGHT = 0.2, 0.15, 1.0, 0.15

_PLAINER = re.compile(
    r"\b(?:in other words|in plain|intuiti|think (?:of|about)|imagine|analog|the idea)", re.I
)


class NextSteps:
    """The steps belong to the last answer that was no step itself."""

    def __init__(
        self,
        turns: Sequence[Turn],
        passages: Sequence[Passage],
        index: Index | None,
        read: Read | None = None,
    ) -> None:
        answered = max((at for at, each in enumerate(turns) if each.study not in STEPS), default=0)
        self._answer, later = turns[answered], turns[answered + 1 :]
        self._taken = {each.study for each in later}
        self._passages, self._index, self._read = passages, index, read
        # The last turn is the focus of a conversation, and the first names its subject.
        self._turns = [*turns, self._answer] if later else turns

    def __iter__(self) -> Iterator[Step]:
        """Yields the steps that the student has not had. The last one is always a person."""
        if self._answer.quoted and self._conversation.focus:
            example = self.example()
            steps = [example, self._other_words(), self._definition(), self._section_before()]
            if example and example.place and not self._is_worked_out(example.place):
                steps.insert(1, steps.pop(0))
            places = set()
            for step in filter(None, steps):
                if step.study not in self._taken and step.place not in places:
                    places.add(step.place)
                    yield step
            if Study.PRACTICE not in self._taken:
                yield Step(Study.PRACTICE)
        yield Step(Study.PERSON)

    def example(self) -> Step | None:
        """Needs no model, and reads only the passages near the answer."""
        if not self._answer.quoted:
            return None
        first = self._answer.quoted[0]
        near = [
            each
            for each in self._passages
            if each.material_id == first.material_id and abs(each.offset - first.start) <= NEAR_CHARS
        ]
        conversation = Conversation([*self._turns[:-1], replace(self._answer, is_sure=True)], near)
        found = select_example(conversation, move_called(EXAMPLE), only_new=True)
        return Step(Study.EXAMPLE, place_of(near, found.spans)) if found.is_sure else None

    def _is_worked_out(self, example: Place) -> bool:
        """A short example, a calculation, or one that only leads up to the answer, helps less than prose."""
        quoted = Conversation([Turn("", (example,), is_sure=True)], self._passages)
        text = " ".join(map(quoted.text, quoted.focus))
        is_after = example.start > self._answer.quoted[0].start
        return is_after and len(text) >= WORKED_CHARS_MIN and prose_share(text) >= WORKED_PROSE_MIN

    def _other_words(self) -> Step | None:
        """The paragraph of prose that answers the same question best, in the answer's own section or before
        it. One that ends with a question explains nothing."""
        unread = [
            each
            for each in self._unread
            if self._is_on_subject(each) or (self._is_beside(each) and self._goes_on(each))
            if self._is_beside(each) or self._is_before(each)
            if prose_share(each.text) >= PROSE_MIN and not each.text.endswith("?")
        ]
        values = [
            fit
            + BESIDE_WEIGHT * self._is_beside(each)
            + BEFORE_WEIGHT * self._is_before(each)
            + PROSE_WEIGHT * prose_share(each.text)
            + PLAINER_WEIGHT * bool(_PLAINER.search(each.text))
            for each, fit in zip(unread, self._fits(unread), strict=True)
        ]
        asked = " ".join(dict.fromkeys((self._turns[0].query, self._answer.query)))
        for _, best in reranked(asked, zip(values, unread, strict=True), self._read)[:1]:
            return Step(Study.OTHER_WORDS, place_of(self._passages, best.spans(self._passages)))
        return None

    def _is_on_subject(self, paragraph: Paragraph) -> bool:
        """Whether it has most words of the subject, and is no example."""
        subject, heading = set(terms(self._conversation.subject)), paragraph.section.heading
        shared = subject.intersection(terms(f"{heading} {paragraph.text}"))
        return 2 * len(shared) > len(subject) and not EXAMPLE_HEADING.search(heading)

    def _goes_on(self, paragraph: Paragraph) -> bool:
        marked = set(terms(self._marked))
        return len(marked.intersection(terms(paragraph.text))) >= CONTINUING_SHARE_MIN * len(marked)

    def _definition(self) -> Step | None:
        """Prefers a term of the marked sentences, and then a longer one."""
        quoted = Conversation([replace(self._answer, marked=())], self._passages)
        in_quote, in_marks = _phrase(" ".join(map(quoted.text, quoted.focus))), _phrase(self._marked)
        found = []
        for paragraph in self._paragraphs:
            for at, (number, unit) in enumerate(paragraph.units):
                term = defined_term(unit.alone)
                if term and _phrase(term) in in_quote and not self._conversation.has_shown(number, unit):
                    spans = replace(paragraph, units=paragraph.units[at:]).spans(self._passages)
                    lead = [Span(number, unit.lead.start, unit.lead.end)] if unit.lead else []
                    step = Step(Study.DEFINITION, place_of(self._passages, [*lead, *spans]), term)
                    closeness = self._conversation.closeness(number, unit)
                    found.append(((_phrase(term) in in_marks, len(terms(term)), closeness), step))
        return max(found, key=lambda each: each[0])[1] if found else None

    def _section_before(self) -> Step | None:
        here = self._passages[self._conversation.focus[0].passage]
        earlier = [
            each
            for each in self._unread
            if each.section.material_id == here.material_id and not self._is_beside(each)
            if self._passages[each.units[0][0]].offset < here.offset
        ]
        last = [each for each in earlier if each.section is earlier[-1].section]
        return self._best(Study.SECTION_BEFORE, last, self._fits(last))

    def _best(self, study: Study, paragraphs: Sequence[Paragraph], values: list[float]) -> Step | None:
        if not paragraphs:
            return None
        best = paragraphs[values.index(max(values))]
        return Step(study, place_of(self._passages, best.spans(self._passages)))

    def _fits(self, paragraphs: Sequence[Paragraph]) -> list[float]:
        return fits(f"{self._answer.query} {self._marked}", paragraphs, self._passages, self._index)

    def _is_before(self, paragraph: Paragraph) -> bool:
        """Notes give the intuition before they state the result."""
        here, answer = place_of(self._passages, paragraph.spans(self._passages)), self._answer.quoted[0]
        return here.material_id == answer.material_id and here.start < answer.start

    def _is_beside(self, paragraph: Paragraph) -> bool:
        return self._conversation.focus[0].passage in paragraph.section.numbers

    @cached_property
    def _conversation(self) -> Conversation:
        return Conversation(self._turns, self._passages)

    @cached_property
    def _marked(self) -> str:
        return " ".join(map(self._conversation.text, self._conversation.focus))

    @cached_property
    def _paragraphs(self) -> list[Paragraph]:
        return paragraphs_in(self._passages)

    @cached_property
    def _unread(self) -> list[Paragraph]:
        """What follows the last quoted unit of each paragraph."""
        rests = []
        for each in self._paragraphs:
            read = (at for at, placed in enumerate(each.units, 1) if self._conversation.has_shown(*placed))
            rest = each.units[max(read, default=0) :]
            if sum(unit.words for _, unit in rest) >= NEW_WORDS_MIN:
                rests.append(replace(each, units=rest))
        return rests


def _phrase(text: str) -> str:
    return f" {' '.join(terms(text))} "
