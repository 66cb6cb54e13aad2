"""Selects what the course teaches for a task or a student's own result, and what it says about an exam."""

import math
import re
from collections.abc import Sequence, Set
from dataclasses import replace

from tutor.asking import Asking
from tutor.examples import EXAMPLE_HEADING
from tutor.keywords import terms
from tutor.paragraphs import Paragraph, Section, taught_paragraphs
from tutor.ranking import Ranked
from tutor.selection import Span, spans_of
from tutor.types import Passage
from tutor.units import Unit, units
from tutor.wording import RULE_TERMS, Query, brings_own_problem, is_full_question

SIMILARITY_MIN = 0.42
"""The reranker has learnt questions, and rejects the method for many tasks. So this similarity is enough."""
SHARED_TERMS_MIN = 2
"""The same without the index."""
GAP_MAX, EXAMPLE_GAP_MAX = 3.0, 8.0
"""A further section is shown if its score is at most so far behind the best."""
SECTIONS_MAX = 2
READ_WORDS_MAX = 60
EXAM_SENTENCES_MAX = 3

_NUMBER = re.compile(r"(?<![\w.^])\d[\d.,]*(?<![.,])")
_IN_FORMULA = re.compile(
    r"(?:[+*/×·^(] ?|[−-] |(?<=[^\s=])[−-])(?:\d|10+)\b(?![.,]\d)|\b(?:\d|10+)(?= ?[−+*/×·^-]|[(a-zα-ω])"
    r"|(?:[<>≤≥]|[−+*/×·] ?[^\W\d]+ ?=) ?[01]\b(?![.,]\d)"
)
"""A single digit or a power of ten beside an operator, which a sign is not, or the 0 or 1 of a rule such as
"p + q = 1". Other numbers are results."""
_OWN_RESULT = re.compile(
    r"(?:^|[.,;:] |\b(?:but|so|and) )(?:i (?:got|get|calculated|computed|keep getting)"
    r"|my (?:result|answer) (?:is|was))(?: [a-z]+){0,3} [-−$]?\d++\b(?![\d.,]* ?(?:points?|out of|/|error))",
    re.IGNORECASE,
)
_ASKS_FOR_CHECK = re.compile(r"\b(?:right|correct)\W*$", re.IGNORECASE)
EXAM = re.compile(r"\b(?:exam(?:ination)?s?|mid-?terms?|quiz(?:zes)?|klausur\w*|prüfung\w*)\b", re.IGNORECASE)
_SCOPE = re.compile(
    r"\b(?:cover\w*|includ\w+|consists?|cumulative|comprehensive|based on|topics?|material|chapters?"
    r"|test(?:ed|s)"
    r"|(?:be|not) [oi]n the|no (?:\w+ )?exams?|umfasst|stoff|relevant)\b",
    re.IGNORECASE,
)


def select_method(
    asking: Asking, text: str, passages: Sequence[Passage], among: Sequence[Paragraph] | None = None
) -> tuple[Span, ...]:
    """Returns the best paragraph of the closest sections, and the closest worked example. The numbers and
    formulas in the text are the student's own, so they are not searched for."""
    words = " ".join(re.findall(r"[^\W\d_]{2,}|\ba\b", text)[:READ_WORDS_MAX])
    paragraphs, asked = taught_paragraphs(passages) if among is None else among, set(terms(words))

    def fits(ranked: Ranked) -> bool:
        if ranked.is_related or _is_named(ranked.paragraph, asked):
            return True
        if ranked.found.similarity is not None:
            return ranked.found.similarity >= SIMILARITY_MIN
        return len(asked.intersection(terms(ranked.paragraph.text))) >= SHARED_TERMS_MIN

    best: dict[Section, Ranked] = {}
    for each in filter(fits, asking.rank(Query(words, words), passages, among=paragraphs)):
        best.setdefault(each.paragraph.section, each)
    examples = [each for each in best.values() if EXAMPLE_HEADING.search(each.paragraph.section.heading)]
    methods = [each for each in best.values() if each not in examples][:SECTIONS_MAX]
    top = methods[0].found.score if methods else -math.inf
    shown = [each.paragraph for each in methods if each.found.score >= top - GAP_MAX]
    if shown and _NUMBER.search(text) and "=" not in shown[0].text:  # a calculation needs the formula
        shown += [each for each in paragraphs if each.section == shown[0].section and "=" in each.text][:1]
    for example in examples[:1]:
        if example.found.score >= top - EXAMPLE_GAP_MAX:  # it cannot be understood from its middle
            shown += [each for each in paragraphs if each.section == example.paragraph.section][:2]
    return tuple(span for each in shown for span in each.spans(passages))


def states_own_result(message: str) -> bool:
    """False for a grade, for the output of a program, and if the message asks something else."""
    asks_else = is_full_question(message) and not _ASKS_FOR_CHECK.search(message)
    is_other = asks_else or brings_own_problem(message) or not RULE_TERMS.isdisjoint(terms(message))
    return not is_other and _OWN_RESULT.search(message) is not None


def select_without_results(asking: Asking, text: str, passages: Sequence[Passage]) -> tuple[Span, ...]:
    """Returns only the method. Beside the student's own result, the number of an example reads as the right
    one. A paragraph that is mostly such numbers does not compete, since it would often win."""
    general = []
    for each in taught_paragraphs(passages):
        kept = tuple((number, unit) for number, unit in each.units if not _has_result(unit))
        if 2 * len(kept) > len(each.units) and not EXAMPLE_HEADING.search(each.section.heading):
            general.append(replace(each, units=kept))
    return select_method(asking, text, passages, general)


def _has_result(unit: Unit) -> bool:
    return _NUMBER.search(_IN_FORMULA.sub("", unit.in_context)) is not None


def select_named_section(message: str, passages: Sequence[Passage]) -> tuple[Span, ...]:
    """Returns the beginning of the section whose whole heading is in the message."""
    named = (each for each in taught_paragraphs(passages) if _is_named(each, set(terms(message))))
    best = max(named, key=lambda each: len(each.section.heading), default=None)
    return best.spans(passages) if best else ()


def _is_named(paragraph: Paragraph, asked: Set[str]) -> bool:
    return set() < set(terms(paragraph.section.heading)) <= asked


def select_about_exam(message: str, passages: Sequence[Passage]) -> list[Span]:
    """Returns the sentences on what an exam covers, those with the message's words first."""
    asked = set(terms(message))
    found = [
        (len(asked.intersection(terms(f"{passage.heading} {unit.in_context}"))), number, unit)
        for number, passage in enumerate(passages)
        for unit in units(passage.text)
        if EXAM.search(unit.in_context) and _SCOPE.search(unit.text)
    ]
    found.sort(key=lambda each: -each[0])
    return [span for _, number, unit in found[:EXAM_SENTENCES_MAX] for span in spans_of(number, [unit])]
