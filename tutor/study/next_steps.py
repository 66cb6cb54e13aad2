"""Finds what a student who has not understood an answer can read next. No step repeats a quote."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from tutor.asking import Asking
from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING, NEAR_CHARS, select_example
from tutor.keywords import terms
from tutor.moves import EXAMPLE, move_called
from tutor.paragraphs import PROSE_MIN, Paragraph, place_of, taught_paragraphs
from tutor.reading_on import unread_paragraphs
from tutor.selection import Span
from tutor.study.definitions import defined_term
from tutor.text import prose_share
from tutor.types import Passage, Step, Study, Turn
from tutor.wording import Query, as_one_query

READINGS = (Study.EXAMPLE, Study.OTHER_WORDS, Study.DEFINITION, Study.SECTION_BEFORE)
STEPS = (*READINGS, Study.PRACTICE, Study.PERSON)
NEW_WORDS_MIN = 15
OTHER_WORDS_ODDS_MIN = 0.0
"""Another paragraph says the same in other words only if it likely answers the question too."""


class NextSteps:
    """The steps belong to the last answer that was no step itself."""

    def __init__(self, asking: Asking, turns: Sequence[Turn], passages: Sequence[Passage]) -> None:
        answered = max((at for at, each in enumerate(turns) if each.study not in STEPS), default=0)
        self._answer, later = turns[answered], turns[answered + 1 :]
        self._taken = {each.study for each in later}
        self._asking, self._passages = asking, passages
        # The last turn is the focus of a conversation, and the first names its subject.
        self._turns = [*turns, self._answer] if later else turns

    def __iter__(self) -> Iterator[Step]:
        """Yields the steps that the student has not had. The last one is always a person."""
        if self._answer.quoted and self._conversation.focus:
            steps = [self.example(), self._other_words(), self._definition(), self._section_before()]
            places = set()
            for step in filter(None, steps):
                if step.study not in self._taken and step.place not in places:
                    places.add(step.place)
                    yield step
            if Study.PRACTICE not in self._taken:
                yield Step(Study.PRACTICE)
        yield Step(Study.PERSON)

    def is_on_subject(self, step: Step) -> bool:
        """A student gets the other steps only by their buttons."""
        if step.study is Study.DEFINITION:
            return _phrase(step.term) in _phrase(self._conversation.subject)
        return step.study not in (Study.SECTION_BEFORE, Study.PRACTICE)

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
        found = select_example(conversation, move_called(EXAMPLE))
        return Step(Study.EXAMPLE, place_of(near, found.spans)) if found.is_sure else None

    def _other_words(self) -> Step | None:
        """The best unread paragraph of prose in the answer's material. One that ends with a question explains
        nothing."""
        unread = [
            each
            for each in self._unread
            if prose_share(each.text) >= PROSE_MIN and not each.text.endswith("?")
            if not EXAMPLE_HEADING.search(each.section.heading)
        ]
        first, last = (as_one_query(each.query).core for each in (self._turns[0], self._answer))
        asked = " ".join(dict.fromkeys((first, last)))
        for best in self._asking.rank(Query(asked, asked), self._passages, among=unread)[:1]:
            if best.odds >= OTHER_WORDS_ODDS_MIN:
                return self._step(Study.OTHER_WORDS, best.paragraph)
        return None

    def _definition(self) -> Step | None:
        """Prefers the subject, then a term of the highlight, and then a longer one."""
        quoted = Conversation([replace(self._answer, marked=())], self._passages)
        in_quote, in_marks = _phrase(" ".join(map(quoted.text, quoted.focus))), _phrase(self._marked)
        found = []
        for paragraph in taught_paragraphs(self._passages):
            for at, (number, unit) in enumerate(paragraph.units):
                term = defined_term(unit.alone)
                if term and _phrase(term) in in_quote and not self._conversation.has_shown(number, unit):
                    spans = replace(paragraph, units=paragraph.units[at:]).spans(self._passages)
                    lead = [Span(number, unit.lead.start, unit.lead.end)] if unit.lead else []
                    step = Step(Study.DEFINITION, place_of(self._passages, [*lead, *spans]), term)
                    closeness = self._conversation.closeness(number, unit)
                    found.append(
                        (
                            (
                                self.is_on_subject(step),
                                _phrase(term) in in_marks,
                                len(terms(term)),
                                closeness,
                            ),
                            step,
                        )
                    )
        return max(found, key=lambda each: each[0])[1] if found else None

    def _section_before(self) -> Step | None:
        number = self._conversation.focus[0].passage
        earlier = [
            each
            for each in self._unread
            if number not in each.section.numbers
            if self._passages[each.passage].offset < self._passages[number].offset
        ]
        opening = (each for each in earlier if each.section == earlier[-1].section)
        return self._step(Study.SECTION_BEFORE, next(opening)) if earlier else None

    def _step(self, study: Study, paragraph: Paragraph) -> Step:
        return Step(study, place_of(self._passages, paragraph.spans(self._passages)))

    @cached_property
    def _conversation(self) -> Conversation:
        return Conversation(self._turns, self._passages)

    @cached_property
    def _marked(self) -> str:
        return " ".join(map(self._conversation.text, self._conversation.focus))

    @cached_property
    def _unread(self) -> list[Paragraph]:
        """The unread paragraphs of the answer's material."""
        material = self._answer.quoted[0].material_id
        unread = unread_paragraphs(self._conversation)
        return [
            each for each in unread if each.section.material_id == material and each.words >= NEW_WORDS_MIN
        ]


def _phrase(text: str) -> str:
    return f" {' '.join(terms(text))} "
