"""Finds the example, the code or the formula that belongs to the last answer of a conversation.

They are found by their form and their place. The models rank them low, because an example seldom repeats the
words of the idea that it shows.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby, islice

from tutor.conversation import Conversation
from tutor.keywords import terms
from tutor.moves import EXAMPLE, Move, content_terms, move_called
from tutor.non_answers import non_answer_starts
from tutor.paragraphs import Placed
from tutor.selection import NOTHING, Selection, joined, section_of, spans_of
from tutor.text import is_code
from tutor.types import Passage, Place, Turn
from tutor.units import Kind, Unit, units
from tutor.wording import Query

WORDS_ENOUGH = 150
"""An example that has so many words gets no further sentence or block."""
INTRODUCED_BLOCKS = 4
"""The point of a listing or a formula is often made after it."""
LABEL_WORDS_MAX = 3
"""Such a line between two blocks of code, as "Output:" is, does not end the listing."""
SECTION, LISTING, SENTENCE, GUESS = 2.3, 1.0, 0.6, 0.0
"""The weights of the forms: a section that is an example, code, a sentence with a mark, and one with a number
or a name. They are added to the closeness."""
SUBJECT_WEIGHT = 0.4
"""The weight of the share of the subject's terms, once for the heading and once for the text."""
FOLLOWING_CHARS_MAX = 800
"""An example so soon after the highlight needs no word of the subject."""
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


@dataclass(frozen=True, slots=True)
class _Example:
    parts: Sequence[Placed]
    form: float


def select_example(conversation: Conversation, move: Move) -> Selection:
    """Selects the best one on the conversation's subject that the student has not read yet, if any. It is no
    surer than the answer that it belongs to, unless its heading calls it an example of the subject."""
    found = [
        example
        for section in _sections(conversation)
        if not (move.name == EXAMPLE and _is_shown_slide(conversation, section))
        for example in _examples(conversation, section, move)
        if _is_on_subject(conversation, example) and not _was_shown(conversation, example.parts)
    ]
    if not found:
        return NOTHING
    best = max(found, key=lambda each: _value(conversation, each))
    spans = [span for number, unit in _beginning(best.parts) for span in spans_of(number, [unit])]
    is_titled = best.form == SECTION and _subject_shares(conversation, best)[0] == 1.0
    is_sure = best.form > GUESS and (conversation.is_focus_sure or is_titled)
    return Selection(joined(conversation.passages, spans), conversation.closeness(*best.parts[0]), is_sure)


def select_first_example(subject: str, passages: Sequence[Passage], about: Selection) -> Selection:
    """Selects an example beside the text `about` the subject. Without one, that text may help."""
    for span in about.spans[:1]:
        start = passages[span.passage].offset + span.start
        turn = Turn(subject, (Place(passages[span.passage].material_id, start, start + 1),), about.is_sure)
        if (example := select_example(Conversation([turn], passages), move_called(EXAMPLE))).spans:
            return example
    return replace(about, is_sure=False)


def shows(move: Move, text: str) -> bool:
    """Whether the move asks for an example, code or a formula, and the text has one."""
    return move.name in _FORMS and bool(re.search(rf"\b(?:{_FORMS[move.name]})\b", text, re.IGNORECASE))


def _is_on_subject(conversation: Conversation, example: _Example) -> bool:
    """An example belongs to the subject by its place beside the answer, or by its words."""
    number, first = example.parts[0]
    passage = conversation.passages[number]
    in_heading, in_text = _subject_shares(conversation, example)
    if section_of(passage) in conversation.sections:
        return in_text > 0 or _follows_closely(conversation, example)
    if example.form == SECTION and section_of(passage) in conversation.next_sections:
        return ":" not in passage.heading or in_text > 0  # "Example: queues" names its own subject
    if _is_near_slide(conversation, example):
        title = content_terms(EXAMPLE_HEADING.sub("", passage.heading))
        return in_text > 0 or any(each in terms(conversation.text(conversation.focus[0])) for each in title)
    is_named = in_heading == 1.0 or (in_text == 1.0 and conversation.closeness(number, first) > 0)
    return example.form >= LISTING and is_named


def _follows_closely(conversation: Conversation, example: _Example) -> bool:
    passages, (number, first) = conversation.passages, example.parts[0]
    start = passages[number].offset + first.start
    return any(
        0 <= start - passages[each.passage].offset - each.start <= FOLLOWING_CHARS_MAX
        for each in conversation.focus
    )


def _value(conversation: Conversation, example: _Example) -> float:
    named = sum(_subject_shares(conversation, example))
    return example.form + conversation.closeness(*example.parts[0]) + SUBJECT_WEIGHT * named


def _is_slide(passage: Passage) -> bool:
    """The tutor does not know the layout. A page of a PDF counts as a slide if most of it is a list."""
    if not passage.place.startswith("page"):
        return passage.place.startswith("slide")
    found = units(passage.text)
    return 2 * sum(each.kind is Kind.ITEM for each in found) > len(found)


def _is_shown_slide(conversation: Conversation, section: Sequence[Placed]) -> bool:
    """The picture of a quote has shown all of its slide."""
    passage = conversation.passages[section[0][0]]
    return section_of(passage) in conversation.quoted_sections and _is_slide(passage)


def _is_near_slide(conversation: Conversation, example: _Example) -> bool:
    """Whether it has the title of an example, and is a few slides from the answer."""
    there = conversation.passages[example.parts[0][0]]
    return example.form == SECTION and any(
        here.material_id == there.material_id
        and abs(there.offset - here.offset) <= NEAR_CHARS
        and (_is_slide(here) or _is_slide(there))
        for here in (conversation.passages[each.passage] for each in conversation.focus)
    )


def _subject_shares(conversation: Conversation, example: _Example) -> tuple[float, float]:
    """Returns the share of the subject's terms in the heading, and that in heading and text together."""
    heading = conversation.passages[example.parts[0][0]].heading
    text = " ".join([heading, *(unit.in_context for _, unit in example.parts)])
    return conversation.subject_share(heading), conversation.subject_share(text)


def _sections(conversation: Conversation) -> Iterator[list[Placed]]:
    """Yields the units of each section in reading order, without exercises."""
    query = Query(conversation.subject, conversation.subject)
    ordered = sorted(enumerate(conversation.passages), key=lambda each: (each[1].material_id, each[1].offset))
    for _, passages in groupby(ordered, lambda each: section_of(each[1])):
        section: list[Placed] = []
        for number, passage in passages:
            exercises = non_answer_starts(query, passage)
            section += [(number, unit) for unit in units(passage.text) if unit.start not in exercises]
        if section:
            yield section


def _examples(conversation: Conversation, section: Sequence[Placed], move: Move) -> Iterator[_Example]:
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
            if not (move.name == EXAMPLE and _FORMULA.search(parts[0][1].text)):
                yield _Example(parts, SENTENCE if is_faulty else LISTING)
        else:
            for paragraph in run:
                yield from _in_prose(paragraph, section, move)


def _has_code(unit: Unit) -> bool:
    """A program of short lines, such as "try:", is not recognised as a whole."""
    return unit.kind is Kind.CODE or any(map(is_code, unit.text.split("\n")))


def _may_be_in_listing(paragraph: Sequence[Placed]) -> bool:
    """Comments, imports and output stand between blocks of code. Unlike prose, they end no sentence."""
    found = [unit for _, unit in paragraph]
    if found[-1].kind in (Kind.ITEM, Kind.ROW):
        return False
    if found[0].text.startswith(("#", "//", "def ", "class ", "'''", '"""')) or is_code(found[0].text):
        return True
    if found[-1].text.endswith(":"):
        return sum(each.words for each in found) <= LABEL_WORDS_MAX
    return found[0].kind is Kind.CODE or not any(each.text.endswith((".", "?", "!")) for each in found)


def _in_prose(paragraph: Sequence[Placed], section: Sequence[Placed], move: Move) -> Iterator[_Example]:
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


def _was_shown(conversation: Conversation, parts: Sequence[Placed]) -> bool:
    return all(conversation.has_shown(*each) for each in _beginning(parts))


def _beginning(parts: Sequence[Placed]) -> Iterator[Placed]:
    words = 0
    for number, unit in parts:
        yield number, unit
        words += unit.words
        if words >= WORDS_ENOUGH and unit.kind is not Kind.LEAD:
            return
