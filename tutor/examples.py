"""Finds the example, the code or the formula that belongs to the last answer of a conversation.

They are found by their form and their place. The models rank them low, because an example seldom repeats the
words of the idea that it shows.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby, islice

from documents.language.languages import is_english
from tutor.conversation import Conversation, stands_for
from tutor.keywords import terms
from tutor.moves import EXAMPLE, Move, content_terms, named_move
from tutor.non_answers import non_answer_starts
from tutor.selection import Selection, joined, section_of, spans_of
from tutor.text import is_code
from tutor.types import Passage
from tutor.units import Kind, Unit, units
from tutor.wording import Query

WORDS_ENOUGH = 150
"""An example that has so many words gets no further sentence or block."""
INTRODUCED_BLOCKS = 4
"""The point of a listing or a formula is often made after it."""
LABEL_WORDS_MAX = 3
"""Such a line between two blocks of code, as "Output:" is, does not end the listing."""
SECTION, LISTING, SENTENCE, GUESS = 1.5, 1.0, 0.6, 0.0
"""The weights of the forms: a section that is an example, code, a sentence with a mark, and one with a number
or a name. They are added to the closeness."""
SUBJECT_WEIGHT = 0.4
"""The weight of the share of the subject's terms, once for the heading and once for the text."""
NEAR_CHARS = 3_000
"""An example that is further from the answer does not belong to it by its place."""

EXAMPLE_HEADING = re.compile(r"\bexamples?\b|\bcase study\b|beispiel", re.IGNORECASE)
_ERROR_MESSAGE = re.compile(r"^\w+Error: \w", re.MULTILINE)
"""Code that ends in one is wrong on purpose, so other code is preferred."""
_PARTICULAR = re.compile(r"\b(?!(?:1[5-9]|20)\d\d)\d|\b[A-HJ-Z]\d? .*\s[B-HJ-Z]\d?\b|\bsuch as\b|\betwa\b")
_FORMULA = re.compile(r"[α-ωΔ∑∫·]|\\[a-z]{3}|\b\w_(?:\w\b|\()")
"""A formula states a rule, and is no example of it."""
_FORMS = {
    EXAMPLE: r"(?:for|as an) example|for instance|^(?:\w+ ){0,2}examples?|e\.g|suppose|^imagine|^consider"
    r"|let \w+ (?:have|= \w+)|beispiel\w*|z\. ?b|angenommen",
    "code": r"\w\w\((?!s\)).*\w",
    "formula": r"\w+\)? ?[=≈<>≤≥] ?\W?\w+|divided by|\w+\)? [−+*/×] \(?\w+",
}
"""How each of the three looks within prose."""
_NOTHING = Selection((), 0.0, is_sure=False)

_Placed = tuple[int, Unit]
"""A unit with the number of its passage."""


@dataclass(frozen=True, slots=True)
class _Example:
    parts: Sequence[_Placed]
    form: float


def select_example(conversation: Conversation, move: Move, *, only_new: bool = False) -> Selection:
    """Selects the best one that the student has not read yet. Failing that, a first request gets one that was
    part of an earlier answer, unless `only_new` is set. The selection is empty if there is none."""
    found = [
        (value, example)
        for section in _sections(conversation)
        if not (move.name == EXAMPLE and _is_shown_slide(conversation, section))
        for example in _examples(conversation, section, move)
        if (value := _value(conversation, example)) is not None
    ]
    unread = [each for each in found if not _was_shown(conversation, each[1].parts)]
    if (
        unread
        or only_new
        or any(named_move(turn.query, conversation.subject) is move for turn in conversation.turns)
    ):
        found = unread
    if not found:
        return _NOTHING
    _, best = max(found, key=lambda each: each[0])
    spans = joined(
        conversation.passages,
        [span for number, unit in _beginning(best.parts) for span in spans_of(number, [unit])],
    )
    if conversation.repeats(spans):
        return _NOTHING
    section = section_of(conversation.passages[best.parts[0][0]])
    is_at_answer = conversation.is_focus_sure and (
        section in conversation.sections
        or _follows_answer(conversation, best)
        or (_is_near_slide(conversation, best) and _has_title_from_answer(conversation, best))
    )
    is_subject_sure = conversation.is_focus_sure or _subject(conversation) == conversation.subject
    is_on_subject = is_at_answer or (is_subject_sure and max(_subject_shares(conversation, best)) == 1.0)
    is_sure = best.form > GUESS and is_on_subject
    return Selection(spans, conversation.closeness(*best.parts[0]), is_sure)


def shows(move: Move, text: str) -> bool:
    """Whether the move asks for an example, code or a formula, and the text has one."""
    return move.name in _FORMS and bool(re.search(rf"\b(?:{_FORMS[move.name]})\b", text, re.IGNORECASE))


def _value(conversation: Conversation, example: _Example) -> float | None:
    """Returns None for an example of something else."""
    number, first = example.parts[0]
    section, closeness = section_of(conversation.passages[number]), conversation.closeness(number, first)
    in_heading, in_text = (
        (1.0, 1.0) if _follows_answer(conversation, example) else _subject_shares(conversation, example)
    )
    belongs = (
        section in conversation.sections
        or (example.form > GUESS and in_text > 0 and section in conversation.quoted_sections)
        or (example.form == SECTION and section in conversation.next_sections)
        or _is_near_slide(conversation, example, or_before=in_text > 0)
        or (example.form >= LISTING and (in_heading == 1.0 or (in_text == 1.0 and closeness > 0)))
    )
    return example.form + closeness + SUBJECT_WEIGHT * (in_heading + in_text) if belongs else None


def _follows_answer(conversation: Conversation, example: _Example) -> bool:
    """Whether it is the section after the answer, unless it has its own title and nothing of the subject."""
    passage = conversation.passages[example.parts[0][0]]
    if example.form != SECTION or section_of(passage) not in conversation.next_sections:
        return False
    return ":" not in passage.heading or any(_subject_shares(conversation, example))


def _is_slide(passage: Passage) -> bool:
    """The tutor does not know the layout. A page of a PDF counts as a slide if most of it is a list."""
    if not passage.place.startswith("page"):
        return passage.place.startswith("slide")
    found = units(passage.text)
    return 2 * sum(each.kind is Kind.ITEM for each in found) > len(found)


def _is_shown_slide(conversation: Conversation, section: Sequence[_Placed]) -> bool:
    """The picture of a quote has shown all of its slide."""
    passage = conversation.passages[section[0][0]]
    return section_of(passage) in conversation.quoted_sections and _is_slide(passage)


def _is_near_slide(conversation: Conversation, example: _Example, *, or_before: bool = False) -> bool:
    """Whether it has the title of an example, and comes a few slides after the answer."""
    there = conversation.passages[example.parts[0][0]]
    return example.form == SECTION and any(
        here.material_id == there.material_id
        and (-NEAR_CHARS if or_before else 0) < there.offset - here.offset <= NEAR_CHARS
        and (_is_slide(here) or _is_slide(there))
        for here in (conversation.passages[each.passage] for each in conversation.focus)
    )


def _has_title_from_answer(conversation: Conversation, example: _Example) -> bool:
    title = EXAMPLE_HEADING.sub("", conversation.passages[example.parts[0][0]].heading)
    answer = " ".join(conversation.passages[each.passage].text for each in conversation.focus)
    return not set(content_terms(title)).isdisjoint(terms(answer))


def _subject_shares(conversation: Conversation, example: _Example) -> tuple[float, float]:
    """Returns the share of the subject's terms in the heading, and that in heading and text together."""
    subject = set(content_terms(_subject(conversation)))

    def share(text: str) -> float:
        present = set(terms(text))
        return sum(any(stands_for(each, to) for to in present) for each in subject) / max(1, len(subject))

    heading = conversation.passages[example.parts[0][0]].heading
    return share(heading), share(" ".join([heading, *(unit.in_context for _, unit in example.parts)]))


def _subject(conversation: Conversation) -> str:
    """The materials may lack all words of a foreign question, so the heading of its answer stands for it."""
    if conversation.focus and not is_english(conversation.turns[0].query):
        return conversation.passages[conversation.focus[0].passage].heading or conversation.subject
    return conversation.subject


def _sections(conversation: Conversation) -> Iterator[list[_Placed]]:
    """Yields the units of each section in reading order, without exercises."""
    query = Query(conversation.subject, conversation.subject)
    ordered = sorted(enumerate(conversation.passages), key=lambda each: (each[1].material_id, each[1].offset))
    for _, passages in groupby(ordered, lambda each: section_of(each[1])):
        section: list[_Placed] = []
        for number, passage in passages:
            exercises = non_answer_starts(query, passage)
            section += [(number, unit) for unit in units(passage.text) if unit.start not in exercises]
        if section:
            yield section


def _examples(conversation: Conversation, section: Sequence[_Placed], move: Move) -> Iterator[_Example]:
    if move.name == EXAMPLE and EXAMPLE_HEADING.search(conversation.passages[section[0][0]].heading):
        # It cannot be understood from its middle, so only a long one is continued.
        rest = [each for each in section if not conversation.has_shown(*each)]
        yield _Example(rest if rest and _was_shown(conversation, section) else section, SECTION)
        return
    paragraphs = [list(each) for _, each in groupby(section, lambda each: (each[0], each[1].block))]
    for is_listing, group in groupby(paragraphs, _may_be_in_listing):
        run = list(group)
        parts = [each for paragraph in run for each in paragraph]
        if is_listing and any(_has_code(unit) for _, unit in parts):
            while not _has_code(parts[-1][1]) and parts[-1][1].text.endswith(":"):
                parts.pop()
            is_faulty = any(_ERROR_MESSAGE.search(unit.text) for _, unit in parts)
            is_rule = move.name == EXAMPLE and all(_FORMULA.search(unit.text) for _, unit in parts[:1])
            yield _Example(parts, GUESS if is_rule else SENTENCE if is_faulty else LISTING)
        else:
            for paragraph in run:
                yield from _in_prose(paragraph, section, move)


def _has_code(unit: Unit) -> bool:
    """A program of short lines, such as "try:", is not recognised as a whole."""
    return unit.kind is Kind.CODE or any(map(is_code, unit.text.split("\n")))


def _may_be_in_listing(paragraph: Sequence[_Placed]) -> bool:
    """Comments, imports and output stand between blocks of code. Unlike prose, they end no sentence."""
    found = [unit for _, unit in paragraph]
    if found[-1].kind in (Kind.ITEM, Kind.ROW):
        return False
    if found[0].text.startswith(("#", "//", "def ", "class ", "'''", '"""')) or is_code(found[0].text):
        return True
    if found[-1].text.endswith(":"):
        return sum(each.words for each in found) <= LABEL_WORDS_MAX
    return found[0].kind is Kind.CODE or not any(each.text.endswith((".", "?", "!")) for each in found)


def _in_prose(paragraph: Sequence[_Placed], section: Sequence[_Placed], move: Move) -> Iterator[_Example]:
    """An example runs from its mark to the end of the paragraph, and includes what that introduces."""
    last = paragraph[-1][1]
    following = section[section.index(paragraph[-1]) + 1 :] if last.text.endswith(":") else []
    blocks = (list(run) for _, run in groupby(following, lambda each: (each[0], each[1].block)))
    introduced = [each for block in islice(blocks, INTRODUCED_BLOCKS) for each in block]
    for at, (_, unit) in enumerate(paragraph):
        if shows(move, unit.text):
            yield _Example([*paragraph[at:], *introduced], SENTENCE)
        elif move.name == EXAMPLE and _PARTICULAR.search(unit.alone):
            yield _Example([*paragraph[at:], *introduced], GUESS)


def _was_shown(conversation: Conversation, parts: Sequence[_Placed]) -> bool:
    return all(conversation.has_shown(*each) for each in _beginning(parts))


def _beginning(parts: Sequence[_Placed]) -> Iterator[_Placed]:
    words = 0
    for number, unit in parts:
        yield number, unit
        words += unit.words
        if words >= WORDS_ENOUGH and unit.kind is not Kind.LEAD:
            return
