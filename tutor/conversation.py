"""Where a conversation stands: its subject, the place that was quoted last, and what the student has read."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cached_property, partial
from itertools import groupby

from documents.language.languages import is_english
from tutor.keywords import terms
from tutor.moves import content_terms, name_in, own_terms
from tutor.question_type import compared, complete_names
from tutor.selection import Span, section_of
from tutor.types import Passage, Place, Study, Turn
from tutor.units import Unit, units
from tutor.wording import as_one_query, refers_back

SUBJECT_WORDS_MAX = 5
PREFIX_LETTERS_MIN = 4
"""A word needs this many letters to stand for a longer one, as "async" does."""
SAME_PARAGRAPH, SAME_SECTION, NEXT_SECTION, SAME_MATERIAL = 1.0, 0.8, 0.55, 0.3
"""Values of `closeness`, before it falls with the distance."""
FADING_CHARS = 4_000
"""Over this distance, closeness falls to a half."""
BACKWARDS = 2.0
"""A text goes on after a quote, so the distance to what stands before it counts this many times."""

_WORD = re.compile(r"\w[\w'’-]*")
_SIDE = re.compile(
    r"\bthe (?:(former)|latter|(?:(first|1st)|second|2nd|last)(?: one\b| kind\b| type\b|(?=\W*$)))",
    re.IGNORECASE,
)


class Conversation:
    """Knows only the text of `passages`: a quote from a material that is not among them has no effect."""

    def __init__(self, turns: Sequence[Turn], passages: Sequence[Passage], side: str = "") -> None:
        """`turns`: oldest first, at least one. `side`: the one of two compared things that is meant now."""
        self.side = side
        self.turns = turns
        self.passages = passages
        self.replies = [self._spans(turn.marked or turn.quoted) for turn in turns]
        """The marked parts of each turn's quotes."""
        self._shown = self._spans(place for turn in turns for place in turn.quoted)
        quoting = [(turn, spans) for turn, spans in zip(turns, self.replies, strict=True) if spans]
        # The section before is a detour to another subject.
        quoting = [each for each in quoting if each[0].study is not Study.SECTION_BEFORE] or quoting
        self.focus = [] if not quoting else quoting[-1][1][: None if quoting[-1][0].is_sure else 1]
        """The marks of the last reply that had any; of passages that may help, only the first."""
        self.is_focus_sure = bool(quoting) and quoting[-1][0].is_sure

    def skimmed(self) -> Conversation:
        """Returns the conversation of a student who has read only the marks."""
        return Conversation(
            [replace(each, quoted=each.marked or each.quoted) for each in self.turns],
            self.passages,
            self.side,
        )

    @cached_property
    def compared(self) -> tuple[str, ...]:
        """The two things of the latest comparison, if there was one."""
        asked = (compared(turn.query) for turn in reversed(self.turns) if not refers_back(turn.query))
        sides = next(filter(None, asked), ())
        return tuple(complete_names(sides, self.passages)) if sides else ()

    def with_side_named(self, message: str) -> tuple[str, str]:
        """Replaces "the latter" or "the first one" by its name. Returns the message and that name."""
        if not ((found := _SIDE.search(message)) and self.compared):
            return message, ""
        side = self.compared[0 if any(found.groups()) else 1]
        return f"{message[: found.start()]}{side}{message[found.end() :]}", side

    def text(self, span: Span) -> str:
        return self.passages[span.passage].text[span.start : span.end]

    def transcript(self) -> list[tuple[str, str]]:
        """Each message with the quotes of its reply."""
        replies = (" ".join(map(self.text, spans)) for spans in self.replies)
        return list(zip((turn.query for turn in self.turns), replies, strict=True))

    def has_shown(self, number: int, unit: Unit) -> bool:
        """Whether a reply has quoted this unit of passage `number`."""
        return self.has_quoted(Span(number, unit.start, unit.end))

    def has_quoted(self, span: Span) -> bool:
        return any(
            each.passage == span.passage and each.start <= span.start and span.end <= each.end
            for each in self._shown
        )

    def has_highlighted(self, span: Span) -> bool:
        """Whether a part of it was a highlight."""
        marks = (each for reply in self.replies for each in reply if each.passage == span.passage)
        return any(each.start < span.end and span.start < each.end for each in marks)

    def closeness(self, number: int, unit: Unit) -> float:
        """How close a unit in passage `number` is to the focus: 1 right after it, 0 in another material."""
        return max((self._closeness(each, number, unit) for each in self.focus), default=0.0)

    def _closeness(self, quote: Span, number: int, unit: Unit) -> float:
        here, there = self.passages[quote.passage], self.passages[number]
        if here.material_id != there.material_id:
            return 0.0
        after = there.offset + unit.start - here.offset - quote.end
        before = here.offset + quote.start - there.offset - unit.end
        if number == quote.passage and unit.block in self._blocks[quote]:
            level = SAME_PARAGRAPH
        elif section_of(there) == section_of(here):
            level = SAME_SECTION
        else:
            level = NEXT_SECTION if section_of(there) == self._next_sections[quote] else SAME_MATERIAL
        return level / (1 + max(0, after, BACKWARDS * before) / FADING_CHARS)

    @cached_property
    def sections(self) -> set[tuple[str, str, str]]:
        """The sections of the focus."""
        return {section_of(self.passages[each.passage]) for each in self.focus}

    @cached_property
    def quoted_sections(self) -> set[tuple[str, str, str]]:
        """The sections of all replies."""
        return {section_of(self.passages[each.passage]) for spans in self.replies for each in spans}

    @cached_property
    def next_sections(self) -> set[tuple[str, str, str]]:
        return set(filter(None, self._next_sections.values()))

    @cached_property
    def nearby_terms(self) -> frozenset[str]:
        """The terms of the sections of the focus, and of the next ones."""
        sections = self.sections | self.next_sections
        nearby = (each for each in self.passages if section_of(each) in sections)
        return frozenset(term for each in nearby for term in terms(f"{each.heading} {each.text}"))

    @cached_property
    def subject(self) -> str:
        """What the student has named, in the words of the answers. After "synchronous replication" and "and
        the async kind", it is "Asynchronous replication"."""
        if self.compared:
            return self.side or self.with_side_named(self.turns[-1].query)[1] or " and ".join(self.compared)
        words = _WORD.findall(as_one_query(self.turns[0].query).core)
        quoted = self._quoted_words(self.replies[0])
        named = [
            at for at, word in enumerate(words) if own_terms(word) or any(_names([word], q) for q in quoted)
        ]
        # Words that the answer's passage lacks are the student's way to ask, and would mislead the models.
        answering = (self.passages[each.passage] for each in self.replies[0][:1])
        known = {term for each in answering for term in terms(f"{each.heading} {each.text}")}
        named = [
            at for at in named if any(stands_for(each, to) for each in terms(words[at]) for to in known)
        ] or named
        subject = words[named[0] : named[-1] + 1] if named else []
        if len(subject) > SUBJECT_WORDS_MAX:
            subject = [words[at] for at in named]
        for turn, spans in zip(self.turns[1:], self.replies[1:], strict=True):
            if not own_terms(turn.query):
                continue
            name = [word for word in name_in(turn.query).split() if own_terms(word)]
            subject = _phrase(self._quoted_words(spans), name, subject) or subject
        return " ".join(subject[:SUBJECT_WORDS_MAX])

    def subject_share(self, text: str) -> float:
        """The share of the subject's terms in the text. The materials may lack all words of a foreign
        question, so the heading of its answer stands for it."""
        subject = self.subject
        if self.focus and not is_english(self.turns[0].query):
            subject = self.passages[self.focus[0].passage].heading or subject
        wanted, present = set(content_terms(subject)), set(terms(text))
        return sum(any(stands_for(each, to) for to in present) for each in wanted) / max(1, len(wanted))

    def _quoted_words(self, spans: Sequence[Span]) -> list[str]:
        return _WORD.findall(self.text(spans[0])) if spans else []

    def _spans(self, places: Iterable[Place]) -> list[Span]:
        return [
            Span(number, max(0, place.start - each.offset), min(len(each.text), place.end - each.offset))
            for place in places
            for number, each in enumerate(self.passages)
            if each.material_id == place.material_id
            and each.offset < place.end
            and place.start < each.offset + len(each.text)
        ]

    @cached_property
    def _blocks(self) -> dict[Span, set[int]]:
        """The paragraphs of each quote of the focus."""
        return {
            quote: {
                unit.block
                for unit in units(self.passages[quote.passage].text)
                if unit.start < quote.end and quote.start < unit.end
            }
            for quote in self.focus
        }

    @cached_property
    def _next_sections(self) -> dict[Span, tuple[str, str, str] | None]:
        def after(here: Passage) -> tuple[str, str, str] | None:
            later = (
                section_of(each)
                for each in sorted(self.passages, key=lambda each: each.offset)
                if each.material_id == here.material_id and each.offset > here.offset
            )
            return next((each for each in later if each != section_of(here)), None)

        return {quote: after(self.passages[quote.passage]) for quote in self.focus}


def _phrase(quoted: Sequence[str], name: Sequence[str], subject: Sequence[str]) -> list[str]:
    """The first run of quoted words that has a word of the name, and otherwise only words of the subject."""
    runs = (list(run) for is_named, run in groupby(quoted, partial(_names, [*name, *subject])) if is_named)
    return next((run for run in runs if any(_names(name, word) for word in run)), [])


def _names(typed: Sequence[str], word: str) -> bool:
    return any(stands_for(each, term) for each in content_terms(" ".join(typed)) for term in terms(word))


def stands_for(typed: str, term: str) -> bool:
    """Whether a term of a message is this term of a text, or short for it."""
    return typed == term or (len(typed) >= PREFIX_LETTERS_MIN and term.startswith(typed))
