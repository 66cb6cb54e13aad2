"""Finds the candidates for an answer, and measures them by their words."""

import math
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass
from itertools import pairwise

from tutor.keywords import Bm25, terms
from tutor.non_answers import non_answer_starts
from tutor.question_type import definition_overlap, proper_names
from tutor.types import Passage
from tutor.units import Unit, Window, next_passage, only_announces, under_heading, windows
from tutor.wording import RULE_TERMS, Query, error_terms

FEATURES = {
    "words": "BM25 of the window with its heading, relative to the best",
    "retrieval": "the passage's score in the request, relative to the best",
    "phrases": "share of the query's pairs of terms in the window, as of a pasted error",
    "context": "share of the question's terms in the window or its heading, weighted by their rarity",
    "coverage": "the same for the unit with its lead",
    "heading": "share of the heading's terms in the query",
    "opening": "share of the question's terms at the beginning of the unit, the subject of definitions",
    "defines": "overlap of the question with what the unit defines, if it asks for a definition",
    "length": "logarithm of the unit's length in characters, relative to 100",
    "cell": "for a table row: 1 if the question names one of its cells, 2 if another column as well",
    "fragment": "1 unless the unit is a complete sentence",
    "unnamed": "1 if a proper name of the question is in no passage, not even spelled out",
    "meaning": "the window's similarity to the query minus the best one's, times 10; 0 without the index",
    "window": "the reranker's log odds that the window answers, or contradicts",
    "unit": "the same for the unit",
    "found": "the answer finder's score for the unit",
}
"""The features by their names in calibration.json. Each step of the ranking adds one of the last three.

The length of the message is left out on purpose. In the training courses a long message usually has an
answer, but in a real forum it usually has none."""
WINDOWS_MAX = 200
"""The best by their words are candidates. The passages that a node sends have fewer."""
UNKNOWN_SIMILARITY = 0.2
"""Assumed without the index. It is a little too low for a window to count as close."""
RULES_SHARE_MIN = 0.25
"""A material with a smaller share of rules counts as lecture notes."""
RULE_TERMS_MIN = 2
"""A passage with this many of RULE_TERMS is about how the course is run."""


@dataclass(frozen=True, slots=True, eq=False)
class ReadParagraph:
    """A paragraph of lecture notes. The defaults are for one that was not worth reading."""

    units: tuple[tuple[int, Unit], ...] = ()
    """Each with the number of its passage."""
    share: float = 0.0
    """The probability that it is the best of those that were read."""
    odds: float = -math.inf
    """The reranker's log odds that it answers."""


@dataclass(frozen=True, slots=True)
class Candidate:
    """A unit that may answer, in passage number `passage`."""

    passage: int
    heading: str
    window: Window
    unit: Unit
    features: Mapping[str, float]
    is_about_rules: bool = False
    """The question or the passage is about how the course is run, rather than about its subject."""
    similarity: float = UNKNOWN_SIMILARITY
    """How close its window is to the query in meaning, up to 1."""
    exercises: Set[int] = frozenset()
    """The offsets of the units in its passage that only ask, and must not be quoted with it."""
    preference: float = 0.0
    """Log odds that its paragraph or section, a conversation and a comparison add to its score."""
    paragraph: ReadParagraph | None = None
    """None unless the paragraphs were ranked, and it is in one."""

    @property
    def window_text(self) -> str:
        return under_heading(self.heading, self.window.text)

    @property
    def unit_text(self) -> str:
        return under_heading(self.heading, self.unit.in_context)


def find_candidates(
    query: Query, passages: Sequence[Passage], similarities: Mapping[tuple[int, int], float]
) -> list[Candidate]:
    """The candidates in the order of the passages, without repetitions. `similarities`: of the query and each
    window, by the numbers of passage and window; may be empty."""
    found = [
        ((number, place), window)
        for number, passage in enumerate(passages)
        for place, window in enumerate(windows(passage.text))
    ]
    window_terms = [terms(under_heading(passages[number].heading, each.text)) for (number, _), each in found]
    index, asked = Bm25(window_terms), terms(query.text)
    scores = index.scores(asked)
    core = terms(query.core) or asked
    weights = {term: index.idf(term) for term in core}
    pairs = set(pairwise(asked))
    unnamed = float(_has_unknown_name(query.core, index, passages))
    best_score, best_similarity = max(scores, default=0.0), max(similarities.values(), default=0.0)
    best_retrieval = max((passage.score for passage in passages), default=0.0)
    about_rules = are_about_rules(passages) if RULE_TERMS.isdisjoint(core) else [True] * len(passages)
    exercises = [non_answer_starts(query, each) for each in passages]
    error = error_terms(query.text)
    candidates: dict[tuple[str, str], Candidate] = {}
    for at in sorted(sorted(range(len(found)), key=lambda at: -scores[at])[:WINDOWS_MAX]):
        (number, place), window = found[at]
        passage, heading = passages[number], set(terms(passages[number].heading))
        similarity = similarities.get((number, place), UNKNOWN_SIMILARITY)
        of_window = {
            "unnamed": unnamed,
            "words": _share(scores[at], best_score),
            "retrieval": _share(passage.score, best_retrieval),
            "phrases": _share(len(pairs.intersection(pairwise(window_terms[at]))), len(pairs)),
            "context": _coverage(weights, window_terms[at]),
            "heading": _share(len(heading.intersection(asked)), len(heading)),
            "meaning": 10.0 * (similarities.get((number, place), best_similarity) - best_similarity),
        }
        for unit in window.answers:
            is_off_subject = bool(error) and error.isdisjoint([*heading, *terms(unit.in_context)])
            if is_off_subject or unit.start in exercises[number] or _leads_nowhere(passages, number, unit):
                continue
            features = of_window | _unit_features(query.core, weights, unit)
            candidate = Candidate(
                number,
                passage.heading,
                window,
                unit,
                features,
                about_rules[number],
                similarity,
                exercises[number],
            )
            candidates.setdefault((passage.heading, unit.in_context), candidate)
    return list(candidates.values())


def _leads_nowhere(passages: Sequence[Passage], number: int, unit: Unit) -> bool:
    """Whether the unit introduces something that is not among the passages."""
    is_last = only_announces(unit, passages[number].heading) and unit.end == len(
        passages[number].text.rstrip()
    )
    return is_last and next_passage(passages, number) is None


def are_about_rules(passages: Sequence[Passage]) -> list[bool]:
    """Whether each passage is about the course's rules: by its own words, or because most passages of its
    material are, as in a syllabus."""
    own = [
        len(RULE_TERMS.intersection(terms(f"{each.heading} {each.text}"))) >= RULE_TERMS_MIN
        for each in passages
    ]
    votes: Counter[str] = Counter()
    for passage, is_about_rules in zip(passages, own, strict=True):
        votes[passage.material_id] += 1 if is_about_rules else -1
    return [
        is_about_rules or votes[each.material_id] >= 0
        for each, is_about_rules in zip(passages, own, strict=True)
    ]


def states_rules(candidate: Candidate, candidates: Sequence[Candidate], passages: Sequence[Passage]) -> bool:
    """False for a passage of lecture notes that only happens to mention a class and its homework."""
    material = passages[candidate.passage].material_id
    votes = [each.is_about_rules for each in candidates if passages[each.passage].material_id == material]
    return candidate.is_about_rules and sum(votes) >= RULES_SHARE_MIN * len(votes)


def _unit_features(question: str, weights: Mapping[str, float], unit: Unit) -> dict[str, float]:
    text = unit.alone
    opening = terms(text)[: len(weights) + 1]
    return {
        "coverage": _coverage(weights, terms(unit.in_context)),
        "opening": _share(len(weights.keys() & opening), len(weights)),
        "defines": definition_overlap(question, text),
        "length": math.log((1 + len(text)) / 100.0),
        "cell": float(_named_cells(weights.keys(), unit)),
        "fragment": float(not text.endswith((".", "。", "।"))),
    }


def _named_cells(asked: Set[str], unit: Unit) -> int:
    named = [bool(words := set(terms(value))) and words <= asked for _, value in unit.cells]
    others = " ".join(name for (name, _), is_named in zip(unit.cells, named, strict=True) if not is_named)
    return any(named) * (1 + (not asked.isdisjoint(terms(others))))


def _coverage(weights: Mapping[str, float], present: Collection[str]) -> float:
    return _share(math.fsum(weights[term] for term in weights.keys() & present), math.fsum(weights.values()))


def _has_unknown_name(question: str, index: Bm25, passages: Sequence[Passage]) -> bool:
    titles = {term for passage in passages for term in terms(passage.material_title)}
    return any(
        not is_abbreviation(name, (f"{each.material_title} {each.heading} {each.text}" for each in passages))
        for name in proper_names(question) - titles
        if not index.has(name) and not name.isdigit()
    )


def is_abbreviation(name: str, texts: Iterable[str]) -> bool:
    """Whether `texts` repeatedly have words with these initials, as "two-phase commit" for "2pc"."""
    phrases: Counter[str] = Counter()
    for text in texts:
        words = terms(text)
        initials = "".join(word[0] for word in words)
        found = initials.find(name)
        while found >= 0:
            phrases[" ".join(words[found : found + len(name)])] += 1
            found = initials.find(name, found + 1)
    return any(count > 1 for count in phrases.values())


def _share(value: float, whole: float) -> float:
    return min(1.0, max(0.0, value / whole)) if whole > 0.0 else 0.0
