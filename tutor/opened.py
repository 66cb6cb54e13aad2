"""Reads a message of a student who is looking at an assignment, a material or their feedback."""

import re
from collections.abc import Sequence

from documents.language.scripts import word_count
from tutor.examples import shows
from tutor.moves import Move, content_terms, own_terms
from tutor.selection import Selection, Span, joined, spans_of
from tutor.types import Passage
from tutor.units import units
from tutor.wording import brings_own_problem, refers_back

BEGINNING_WORDS = 100
"""A shorter text is shown as a whole: the student reads it more reliably than the models do."""

_NAMES_ITEM = re.compile(
    r"\b(?:the|this|these|my) (?:assignment|homework|task|instructions|feedback|comments?|grader)\b"
    r"|\bdid i (?:lose|(?:do|get) wrong)\b|\bhere\W*$"
    r"|\bwhat (?:do|should|am) (?:i|we) (?:(?:have|need|supposed) to )?(?:do|hand in|submit)\W*$",
    re.IGNORECASE,
)


def refers_to_opened(message: str, move: Move | None) -> bool:
    """Whether the message says "it", "this" or "my feedback", or names no subject. `move` is what it asks for
    without a subject, as "example please" does."""
    if brings_own_problem(message):
        return False
    return bool(move or refers_back(message) or _NAMES_ITEM.search(message) or not content_terms(message))


def select_from_opened(
    message: str, move: Move | None, passages: Sequence[Passage], ranked: Selection
) -> Selection:
    """Replaces an unsure selection by all of a short text. For a general question, a longer text is quoted
    from the first place that fits the move, such as an example, or else from its beginning."""
    is_short = sum(word_count(each.text) for each in passages) <= BEGINNING_WORDS
    is_general = not own_terms(_NAMES_ITEM.sub("", message))
    names_item = not ranked.spans and _NAMES_ITEM.search(message)
    if ranked.is_sure or not (is_short or is_general or names_item):
        return ranked
    quotable = [(number, unit) for number, passage in enumerate(passages) for unit in units(passage.text)]
    if move and not is_short:
        for at, (number, unit) in enumerate(quotable):
            if shows(move, f"{passages[number].heading} {unit.text}"):
                quotable = [each for each in quotable[at:] if each[0] == number]
                break
    spans, words = list[Span](), 0
    for number, unit in quotable:
        if words < BEGINNING_WORDS:
            spans += spans_of(number, [unit])
        words += unit.words
    return Selection(joined(passages, spans), ranked.confidence, is_sure=False)
