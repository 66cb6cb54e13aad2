"""Selects what the course teaches for a task or a student's own result, and what it says about an exam."""

import re
from collections.abc import Sequence
from dataclasses import replace

from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING
from tutor.exercises import is_exercise_heading
from tutor.index import Index
from tutor.keywords import terms
from tutor.sections import closest_sections
from tutor.selection import Span, spans_of
from tutor.study.paragraphs import Paragraph, Read, fits, paragraphs_in, reranked
from tutor.types import Passage
from tutor.units import units

FIT_MIN = 0.55
"""A paragraph that fits less by meaning and words is not shown."""
GAP_MAX, EXAMPLE_GAP_MAX = 0.2, 0.5
"""A further section is shown if its value is at most so far behind the best."""
SECTIONS_MAX = 2
READ_WORDS_MAX = 40
CLOSENESS_WEIGHT, FORMULA_WEIGHT, ASIDE_WEIGHT = 0.3, 0.15, 0.1
EXAM_SENTENCES_MAX = 3

_NUMBER = re.compile(r"(?<![\w.])[-−]?\d[\d.,]*")
_RESULT = re.compile(r"(?<![\w.,])(?!10+\b(?![.,]\d))\d[\d.,]*\d|[=≈] ?[-−]?[2-9](?=[.,]?(?:\s|$))")
"""Formulas have single digits and powers of ten too."""
_FORMULA = re.compile(r"[\w)] ?= ?\W?\w|[\w)] [−+*/×·] [\w(]")
EXAM = re.compile(r"\b(?:exam(?:ination)?s?|mid-?terms?|quiz(?:zes)?|klausur\w*|prüfung\w*)\b", re.IGNORECASE)
_SCOPE = re.compile(
    r"\b(?:cover\w*|includ\w+|consists?|cumulative|comprehensive|based on|topics?|material|chapters?"
    r"|test(?:ed|s)"
    r"|(?:be|not) [oi]n the|no (?:\w+ )?exams?|umfasst|stoff|relevant)\b",
    re.IGNORECASE,
)


def select_method(
    text: str,
    passages: Sequence[Passage],
    index: Index | None,
    conversation: Conversation | None = None,
    read: Read | None = None,
    *,
    among: Sequence[Paragraph] | None = None,
) -> tuple[Span, ...]:
    """Returns the best paragraph of the closest sections, and the closest worked example. The numbers in the
    text are the student's own, so they only show that a formula is needed."""
    subject, numbers = _NUMBER.subn("", text)
    paragraphs = paragraphs_in(passages) if among is None else among
    of_section = {each.numbers: score for each, score in closest_sections(subject, passages, index)}
    scored = []
    for each, fit in zip(paragraphs, fits(subject, paragraphs, passages, index), strict=True):
        near = CLOSENESS_WEIGHT * conversation.closeness(*each.units[0]) if conversation else 0.0
        formula = FORMULA_WEIGHT * bool(numbers and _FORMULA.search(each.text))
        if fit + near > (FIT_MIN if index else 0.0):
            aside = ASIDE_WEIGHT * (is_exercise_heading(each.section.heading) + each.text.endswith("?"))
            scored.append((fit + of_section[each.section.numbers] + near + formula - aside, each))
    scored = reranked(_beginning(subject), scored, read)
    top = max(
        (value for value, each in scored if not EXAMPLE_HEADING.search(each.section.heading)), default=0.0
    )
    best: dict[tuple[int, ...], Paragraph] = {}
    for value, each in scored:
        is_example = EXAMPLE_HEADING.search(each.section.heading)
        if value >= top - (EXAMPLE_GAP_MAX if is_example else GAP_MAX):
            best.setdefault(each.section.numbers, each)
    examples = [each.section for each in best.values() if EXAMPLE_HEADING.search(each.section.heading)]
    shown = [each for each in best.values() if each.section not in examples][:SECTIONS_MAX]
    if shown and numbers and "=" not in shown[0].text:
        formulas = [each for each in paragraphs if each.section is shown[0].section and "=" in each.text]
        shown[:0] = [each for each in formulas[:1] if each is not shown[0]]
    # An example cannot be understood from its middle.
    shown += [each for each in paragraphs if each.section in examples[:1]][:2]
    return tuple(span for each in shown for span in each.spans(passages))


def select_without_results(
    text: str, passages: Sequence[Passage], index: Index | None, conversation: Conversation | None
) -> tuple[Span, ...]:
    """Returns only the method. Beside the student's own result, the number of an example reads as the right
    one. A paragraph that is mostly such numbers does not compete, since it would often win."""
    general = []
    for each in paragraphs_in(passages):
        kept = tuple((number, unit) for number, unit in each.units if not _RESULT.search(unit.alone))
        if 2 * len(kept) > len(each.units) and not EXAMPLE_HEADING.search(each.section.heading):
            general.append(replace(each, units=kept))
    return select_method(text, passages, index, conversation, among=general) or select_named_section(
        text, passages, general
    )


def _beginning(text: str) -> str:
    """The first words without formulas. The reranker has learnt short questions."""
    return " ".join(re.findall(r"[^\W\d_]{2,}|\ba\b", text)[:READ_WORDS_MAX])


def select_named_section(
    message: str, passages: Sequence[Passage], among: Sequence[Paragraph] | None = None
) -> tuple[Span, ...]:
    """Returns the beginning of the section whose whole heading is in the message."""
    asked = set(terms(message))
    paragraphs = paragraphs_in(passages) if among is None else among
    named = (each for each in paragraphs if set() < set(terms(each.section.heading)) <= asked)
    best = max(named, key=lambda each: len(each.section.heading), default=None)
    return best.spans(passages) if best else ()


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
