"""Selects the key sentences of materials: for each main section, those that say most about its subject."""

import math
import re
from collections import Counter
from collections.abc import Sequence
from itertools import groupby

from documents.language.scripts import word_count
from documents.model import DOUBTFUL
from tutor.examples import EXAMPLE_HEADING
from tutor.exercises import is_exercise_heading
from tutor.keywords import Bm25, terms
from tutor.paragraphs import Placed, taught_paragraphs
from tutor.selection import Span
from tutor.study.definitions import defined_term, introduces
from tutor.text import is_anaphoric, prose_share
from tutor.types import Passage
from tutor.units import Kind, Unit, ends_sentence

SENTENCES_MAX = 10
SECTION_WORDS = 250
"""If there is room, a section gets a sentence for each so many words."""
SENTENCE_WORDS = range(7, 56)
SHORT_WORDS = 16
VALUE_MIN = 0.3
STATEMENTS_SHARE_MIN = 0.7
SLIDE_WORDS_MAX = 100
"""Pages with fewer words on average are slides. A few sentences cannot stand for many of them."""
SECTIONS_MAX = 12

_NO_SUBJECT = re.compile(
    r"\b(?:exams?|midterms?|announcements?|logistics|readings?|references|final projects?|homework|agenda"
    r"|course)\b",
    re.IGNORECASE,
)
_NEEDS_CONTEXT = re.compile(
    r"^(?:But|And|So|Or|Then|Now|Here|Thus|However|Also|Note|Similarly|What|For (?:example|instance))\b"
    r"|\b(?:[Ll]et['’]s|I|[Yy]our?|[Ww]e['’](?:ll|ve)|above|below|following|Figure|this|these|week)\b"
)

_CAPTION = re.compile(r"^(?:Fig|Table|Source|Image)|\((?:from|source)\b|\b[Ll]ab \d|https?:")


def key_sentences(passages: Sequence[Passage]) -> tuple[Span, ...]:
    """Returns them in the order of the passages."""
    grouped = groupby(
        taught_paragraphs(passages),
        lambda each: (each.section.material_id, each.section.heading or each.section.numbers),
    )
    every = [[unit for each in run for unit in each.units] for _, run in grouped]
    sections = [each for each in every if _teaches(passages[each[0][0]].heading)] or every
    counts = [Counter(term for _, unit in each for term in terms(unit.text)) for each in sections]
    rarity = Bm25([list(each) for each in counts])
    candidates = []
    for section, counted in zip(sections, counts, strict=True):
        weights = {term: math.log(count) * rarity.idf(term) for term, count in counted.items()}
        words = sum(unit.words for _, unit in section)
        size = math.ceil(len(section) / max(1, round(words / SECTION_WORDS)))
        for depth, start in enumerate(range(0, len(section), size)):
            placed = section[start : start + size]
            value, best = _best(passages, placed, weights)
            span = _with_explanation(placed[placed.index(best) :])
            candidates.append((value <= VALUE_MIN * (1 + depth), depth, -value - math.log1p(words), span))
    good = [each for each in candidates if not each[0]] or candidates
    return tuple(sorted(each[-1] for each in sorted(good)[:SENTENCES_MAX]))


def are_statements(passages: Sequence[Passage], spans: Sequence[Span]) -> bool:
    """Whether most key sentences can be read alone. Those of slides are often captions and keywords."""
    texts = [passages[each.passage].text[each.start : each.end] for each in spans]
    whole = [each for each in texts if ends_sentence(each) and word_count(each) >= SENTENCE_WORDS.start]
    pages = {(each.material_id, each.place) for each in passages if each.place.startswith(("page", "slide"))}
    are_slides = sum(word_count(each.text) for each in passages) < SLIDE_WORDS_MAX * len(pages)
    return len(whole) >= STATEMENTS_SHARE_MIN * len(texts) and not (are_slides and len(pages) > SENTENCES_MAX)


def main_sections(passages: Sequence[Passage]) -> tuple[Span, ...]:
    """Returns the beginning of the headings with most text, in the order of the passages."""
    taught = [
        (at, each)
        for at, each in enumerate(passages)
        if each.heading and not _NO_SUBJECT.search(each.heading) and taught_paragraphs([each])
    ]
    words, first = Counter[tuple[str, str]](), dict[tuple[str, str], int]()
    for at, each in taught:
        if each.text != each.heading:
            words[each.material_id, each.heading] += word_count(each.text) * (1 + _teaches(each.heading))
            first.setdefault((each.material_id, each.heading), at)
    numbers = sorted(first[key] for key, _ in words.most_common(SECTIONS_MAX))
    return tuple(Span(at, 0, len(passages[at].text)) for at in numbers)


def _with_explanation(placed: Sequence[Placed]) -> Span:
    """A short sentence often only names the subject. The next one of its paragraph says what it is."""
    number, first = placed[0]
    for at, unit in placed[1:2]:
        is_next = (at, unit.block) == (number, first.block) and not unit.text.startswith("- ")
        is_statement = unit.text.endswith((".", "!")) and DOUBTFUL not in unit.text
        if (
            is_next
            and is_statement
            and first.words <= SHORT_WORDS
            and first.words + unit.words in SENTENCE_WORDS
        ):
            return Span(number, first.start, unit.end)
    return Span(number, first.start, first.end)


def _teaches(heading: str) -> bool:
    return not (
        EXAMPLE_HEADING.search(heading) or is_exercise_heading(heading) or _NO_SUBJECT.search(heading)
    )


def _best(
    passages: Sequence[Passage], placed: Sequence[Placed], weights: dict[str, float]
) -> tuple[float, Placed]:
    """A key sentence has the heading's terms and the section's frequent ones, defines, comes early, and can
    be read alone."""
    heading = set(terms(passages[placed[0][0]].heading))
    most = sum(sorted(weights.values())[-5:]) or 1.0

    def value(at: int, unit: Unit) -> float:
        text, present = unit.alone, set(terms(unit.text))
        is_whole = unit.kind in (Kind.SENTENCE, Kind.ITEM) and not text[:1].islower() and DOUBTFUL not in text
        goes_on = (
            "?" in text
            or text.endswith((":", ",", " form", " as", " by"))
            or (
                text[-1:].isalnum()
                and any(not each.text.startswith("- ") for _, each in placed[at + 1 : at + 2])
            )
        )
        return (
            min(1.0, sum(weights[term] for term in present) / most)
            + len(heading & present) / max(1, len(heading))
            + 0.5 * bool(defined_term(text))
            + 1.2 * bool(heading and introduces(text, frozenset(heading)))
            + 0.8 / (1 + at / 3)
            - 1.5 * bool(_NO_SUBJECT.search(text) or _CAPTION.search(text))
            - 0.5 * bool(is_anaphoric(text) or _NEEDS_CONTEXT.search(text))
            - 2.0 * (1 - prose_share(text))
            - 1.0 * (unit.words not in SENTENCE_WORDS)
            - 2.0 * (goes_on or not is_whole)
        )

    return max(((value(at, each[1]), each) for at, each in enumerate(placed)), key=lambda each: each[0])
