"""Training examples for the reranker: a question with texts that answer it, nearly answer it or contradict
it.

There are two sources: questions about courses, with the windows and units that a search finds for them, and
texts with near misses and false premises written for them (hard_negatives.tsv).
"""

import hashlib
import random
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from pathlib import Path
from typing import Final, NamedTuple

from training import SEED
from training.courses import Candidate, LabelledCourse, LabelledQuery, book_courses, written_courses
from training.data import ANSWERS, HARD_NEGATIVES, cached_rows, read_pairs
from tutor.index import Index
from tutor.keywords import terms
from tutor.wording import as_one_query

HARD_NEGATIVES_FILE: Final = Path(__file__).with_name("hard_negatives.tsv")
"""Lines of a text's `digest`, a near miss, a false premise, and the same premise corrected."""
EXAMPLE_TEXTS_MAX = 14
"""An example has at most this many texts that do not answer."""
SIMILAR_TEXTS = 2
COMPARED_TEXTS_MAX = 40
NEGATIVES = 3
"""Texts that do not answer, for each that does."""
RANK_JITTER = 7.0
"""Random change of a negative's rank before the first ones are taken."""
COUNTERFACTUAL_SHARE = 0.3
"""Share of the groups from books that get counterfactual pairs."""
WRITTEN_SHARE = 0.55
BOOKS_SHARE = 0.25
"""Shares of the groups. All others are from HardNegatives."""
BOOK_QUESTIONS_EVERY = 2
CHATTY_SHARE = 0.12
"""Share of the questions that get words around them."""
_BEFORE = (
    "", "", "Quick question: ", "I was sick on Monday and missed the lecture. ", "maybe I missed it but ",
    "I am going through my notes again and got stuck. ", "My lab partner and I disagree about this. ",
    "not sure where else to ask, ", "I read the chapter twice, but it is still not clear to me. ",
    "Could somebody tell me ", "just wondering ", "I am new here and English is not my first language. ",
)  # fmt: skip
_AFTER = (
    "", "", " I could not find it anywhere.", " Sorry if this was asked before.", " Any hint is appreciated!",
    " My notes say nothing about it.", " asking because the test is on friday", " Am I missing something?",
)  # fmt: skip

_LONG_WORD = re.compile(r"[^\W\d_]{4,}")
_SUFFIX = re.compile(r"(?:ing|ed|ly|ion|al|ic|ive|ous|ent|ant|s)?$")


class Pair(NamedTuple):
    """A question and a text with the expected outputs of the reranker; None if unknown."""

    question: str
    text: str
    answers: bool | None
    contradicts: bool | None = None
    """The text contradicts a presupposition of the question."""


@dataclass(frozen=True, slots=True)
class PairGroup:
    """Pairs that are trained together."""

    pairs: tuple[Pair, ...]
    listwise: int
    """So many of the first pairs have the same question, which only the first text answers; 0 if none
    does."""

    @property
    def characters(self) -> int:
        return max(len(each.question) + len(each.text) for each in self.pairs)


@dataclass(frozen=True, slots=True)
class RankingExample:
    """A question with texts, best first by a simple search; `gold` are the numbers that
    answer."""

    question: str
    texts: tuple[str, ...]
    gold: frozenset[int]


@dataclass(frozen=True, slots=True)
class HardNegatives:
    """A text with questions about it. The last three may be empty."""

    text: str
    question: str
    """Answered by the text."""
    similar_texts: tuple[str, ...]
    """They share rare words with the question, but do not answer it."""
    near_miss: str
    """Not answered by the text."""
    false_premise: str
    """Takes something for granted that the text contradicts."""
    corrected: str
    """The same question with a true premise. The text answers it."""

    def pairs(self, random_source: random.Random) -> tuple[Pair, ...]:
        """The first 1 + SIMILAR_TEXTS pairs are those of `question`."""
        pairs = [Pair(self.question, self.text, answers=True, contradicts=False)]
        pairs += [Pair(self.question, text, answers=False, contradicts=False) for text in self.similar_texts]
        if self.near_miss:
            pairs.append(Pair(self.near_miss, self.text, answers=False, contradicts=False))
        if self.false_premise:
            pairs.append(Pair(self.false_premise, self.text, answers=False, contradicts=True))
            other = random_source.choice(self.similar_texts)
            pairs.append(Pair(self.false_premise, other, answers=False, contradicts=False))
        if self.corrected:
            pairs.append(Pair(self.corrected, self.text, answers=True, contradicts=False))
        return tuple(pairs)


@dataclass(frozen=True, slots=True)
class RerankerData:
    written: list[RankingExample]
    books: list[RankingExample]
    hard_negatives: list[HardNegatives]


def read_reranker_data(folder: Path, work: Path, index: Index | None) -> RerankerData:
    """Reads the training data in `folder`. Examples that take long to make are cached in `work`. `index`
    finds texts that are close in meaning, but do not answer."""
    found = RerankerData(
        _cached(work / "written.jsonl", lambda: _examples(written_courses(held_out=False), index)),
        read_book_examples(folder, work),
        read_hard_negatives(folder),
    )
    counts = {each.name: len(getattr(found, each.name)) for each in fields(RerankerData)}
    print(", ".join(f"{name}: {count:,}" for name, count in counts.items()), flush=True)
    return found


def read_book_examples(folder: Path, work: Path) -> list[RankingExample]:
    """Two examples for each question: with windows, then with units."""

    def make() -> Iterator[RankingExample]:
        courses = book_courses(folder, held_out=False)
        return _examples(
            [replace(each, queries=each.queries[::BOOK_QUESTIONS_EVERY]) for each in courses], None
        )

    return _cached(work / "books.jsonl", make)


def draw_group(source: RerankerData, random_source: random.Random) -> PairGroup:
    kind = random_source.random()
    if kind < WRITTEN_SHARE:
        return make_group(random_source.choice(source.written), random_source, 0.0)
    if kind < WRITTEN_SHARE + BOOKS_SHARE:
        return make_group(random_source.choice(source.books), random_source, COUNTERFACTUAL_SHARE)
    return PairGroup(random_source.choice(source.hard_negatives).pairs(random_source), 1 + SIMILAR_TEXTS)


def make_group(example: RankingExample, random_source: random.Random, counterfactual: float) -> PairGroup:
    """One text that answers, and NEGATIVES that do not, preferably highly ranked ones. `counterfactual`: the
    probability that such pairs are added."""
    question = example.question
    if random_source.random() < CHATTY_SHARE:
        question = f"{random_source.choice(_BEFORE)}{question}{random_source.choice(_AFTER)}"
    others = [number for number in range(len(example.texts)) if number not in example.gold]
    others.sort(key=lambda number: number + random_source.random() * RANK_JITTER)
    negatives = [example.texts[number] for number in others[:NEGATIVES]]
    pairs = [Pair(question, text, answers=False, contradicts=False) for text in negatives]
    if not example.gold:
        return PairGroup(tuple(pairs), 0)
    answer = example.texts[random_source.choice(sorted(example.gold))]
    pairs.insert(0, Pair(question, answer, answers=True, contradicts=False))
    listwise = len(pairs)
    if random_source.random() < counterfactual:
        pairs += counterfactual_pairs(example.question, answer, negatives, random_source)
    return PairGroup(tuple(pairs), listwise)


def counterfactual_pairs(
    question: str, answer: str, others: Sequence[str], random_source: random.Random
) -> tuple[Pair, ...]:
    """Replaces a word that question and answer share by a similar one from `others`: in both, in the
    question, and in the answer. Then each text occurs in one pair that answers and in one that does not.

    Empty if there is no such word.
    """
    known = set(terms(f"{question} {answer}"))
    shared = [word for word in _content_words(question) if re.search(rf"\b{word}\b", answer, re.IGNORECASE)]
    if not shared:
        return ()
    word = random_source.choice(shared)
    replacements = sorted(
        {
            each
            for text in others
            for each in _content_words(text)
            if _word_shape(each) == _word_shape(word) and known.isdisjoint(terms(each))
        }
    )
    if not replacements:
        return ()
    replacement = random_source.choice(replacements)
    new_question, new_answer = (
        re.sub(rf"\b{word}(?=(?:e?s)?\b)", replacement, text, flags=re.IGNORECASE)
        for text in (question, answer)
    )
    return (
        Pair(new_question, new_answer, True),
        Pair(new_question, answer, False),
        Pair(question, new_answer, False),
    )


def _content_words(text: str) -> list[str]:
    """Skips the first word, which is always capitalized."""
    return [word for word in _LONG_WORD.findall(text)[1:] if terms(word)]


def _word_shape(word: str) -> tuple[bool, str]:
    """Whether the word is capitalized, and its suffix."""
    suffix = _SUFFIX.search(word)
    return word[0].isupper(), suffix.group() if suffix else ""


def read_hard_negatives(folder: Path) -> list[HardNegatives]:
    """Reads the training data in `folder`, and HARD_NEGATIVES_FILE."""
    answered = {text: question for question, text, _ in read_pairs(folder / ANSWERS[0])}
    by_kind: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for question, text, kind in read_pairs(folder / HARD_NEGATIVES[0]):
        by_kind[text][kind] = question
    questions = {
        text: (kinds.get("near miss", ""), kinds.get("false premise", ""), "")
        for text, kinds in by_kind.items()
    }
    by_digest = {digest(text): text for text in answered}
    with HARD_NEGATIVES_FILE.open(encoding="utf-8") as lines:
        for line in lines:
            key, near_miss, false_premise, corrected = line.rstrip("\n").split("\t")
            if key in by_digest:
                questions[by_digest[key]] = near_miss, false_premise, corrected
    index = _SimilarTexts(list(answered))
    random_source = random.Random(SEED)  # noqa: S311
    return [
        HardNegatives(text, answered[text], similar, *of_text)
        for text, of_text in questions.items()
        if text in answered
        and len(similar := index.find(answered[text], text, random_source)) == SIMILAR_TEXTS
    ]


def digest(text: str) -> str:
    """The beginning of its SHA-256."""
    return hashlib.sha256(text.encode()).hexdigest()[:12]


class _SimilarTexts:
    """An index to find texts that share rare words with a question."""

    def __init__(self, texts: Sequence[str]) -> None:
        self._terms: Mapping[str, frozenset[str]] = {text: frozenset(terms(text)) for text in texts}
        self._by_term: defaultdict[str, list[str]] = defaultdict(list)
        for text, its_terms in self._terms.items():
            for term in sorted(its_terms):
                self._by_term[term].append(text)

    def find(self, question: str, text: str, random_source: random.Random) -> tuple[str, ...]:
        """Up to SIMILAR_TEXTS other texts than `text`."""
        frequency = {term: len(self._by_term[term]) for term in terms(question) if term in self._by_term}
        found: set[str] = set()
        for term in sorted(frequency, key=lambda each: (frequency[each], each)):
            texts = self._by_term[term]
            found.update(
                texts if len(texts) <= COMPARED_TEXTS_MAX else random_source.sample(texts, COMPARED_TEXTS_MAX)
            )
            if len(found) > COMPARED_TEXTS_MAX:
                break
        found.discard(text)
        similarity = {
            other: sum(1 / frequency[term] for term in frequency if term in self._terms[other])
            for other in found
        }
        return tuple(sorted(found, key=lambda other: (-similarity[other], other))[:SIMILAR_TEXTS])


def _cached(file: Path, make: Callable[[], Iterable[RankingExample]]) -> list[RankingExample]:
    rows = cached_rows(file, lambda: ([each.question, each.texts, sorted(each.gold)] for each in make()))
    return [RankingExample(question, tuple(texts), frozenset(gold)) for question, texts, gold in rows]


def _examples(courses: Sequence[LabelledCourse], index: Index | None) -> Iterator[RankingExample]:
    """Skips questions whose answer the search misses."""
    for number, course in enumerate(courses, start=1):
        for labelled in course.queries:
            query = as_one_query(labelled.text)
            found = list(course.candidates(query.text, index))
            if not labelled.answers or any(labelled.is_answered_by(each.unit) for each in found):
                yield from _windows_and_units(query.text, labelled, found)
        if number % 20 == 0:
            print(f"{number} of {len(courses)} courses asked", flush=True)


def _windows_and_units(
    question: str, labelled: LabelledQuery, found: Sequence[Candidate]
) -> Iterator[RankingExample]:
    ranked = sorted(found, key=lambda each: each.closeness, reverse=True)
    windows = {each.window_text: any(map(labelled.is_answered_by, each.window.units)) for each in ranked}
    yield _example(question, windows)
    # The neighbours of an answer are the hardest to tell from it.
    ranked.sort(key=lambda each: each.closeness + windows[each.window_text], reverse=True)
    yield _example(question, {each.unit_text: labelled.is_answered_by(each.unit) for each in ranked})


def _example(question: str, is_gold: Mapping[str, bool]) -> RankingExample:
    gold = [text for text in is_gold if is_gold[text]]
    others = [text for text in is_gold if not is_gold[text]][:EXAMPLE_TEXTS_MAX]
    return RankingExample(question, (*gold, *others), frozenset(range(len(gold))))
