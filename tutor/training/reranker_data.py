"""Training examples for the reranker: a question with texts that answer it, nearly answer it or contradict
it.

There are three sources: students' questions with what a node retrieves for them, questions of public data
sets, and texts with near misses and false premises written for them (hard_negatives.tsv). Each text also
occurs with questions that it answers, so that the wording alone reveals nothing.
"""

from __future__ import annotations

import csv
import hashlib
import json
import random
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import astuple, dataclass, fields
from pathlib import Path
from typing import Final, NamedTuple

from tutor.evaluation.dataset import matches_any, single_spaced
from tutor.pipeline import shortlist
from tutor.ranking import Calibration
from tutor.retrieval import find_candidates, terms
from tutor.training import SEED, data, student_questions
from tutor.training.data import ANSWERS, HARD_NEGATIVES, Item, read_pairs
from tutor.training.student_questions import open_as_course
from tutor.types import Passage

HARD_NEGATIVES_FILE: Final = Path(__file__).with_name("hard_negatives.tsv")
"""Lines of a text's `digest`, a near miss, a false premise, and the same premise corrected."""
ADVERSARIAL_DATASETS = ("squad2-train", "squadshifts-new-wiki")
"""Data sets with unanswerable questions that were written to look answerable."""
PASSAGES = 3
"""Passages of an example from a data set."""
NEIGHBOURS_MAX = 60
"""Passages that are compared to find the most similar ones."""
EXAMPLE_SENTENCES_MAX = 16
SIMILAR_TEXTS = 2
COMPARED_TEXTS_MAX = 40
NEGATIVES = 4
"""Texts that do not answer, for each that does."""
RANK_JITTER = 8.0
"""Random change of a negative's rank before the first ones are taken."""
COUNTERFACTUAL_SHARE = 0.4
"""Share of the groups from students and data sets that get counterfactual pairs."""
HARD_NEGATIVES_SHARE = 0.5
"""Share of the groups from HardNegatives."""
DATASET_SHARE = 0.1
"""Share of the groups from data sets. All others are from students' questions."""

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
    """A question with candidate sentences in context, best first by BM25; `gold` are the numbers that
    answer."""

    question: str
    sentences: tuple[str, ...]
    gold: frozenset[int]
    answerable: bool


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
    students: list[RankingExample]
    datasets: list[RankingExample]
    hard_negatives: list[HardNegatives]


def read_reranker_data(folder: Path, work: Path, calibration: Calibration) -> RerankerData:
    """Reads the training data in `folder`. Examples that take long to make are cached in `work`.
    `calibration` selects the candidates of students' questions."""
    found = RerankerData(
        read_student_examples(folder, work, calibration),
        _cached(work / "written.jsonl", lambda: _dataset_examples(folder)),
        read_hard_negatives(folder),
    )
    counts = {each.name: len(getattr(found, each.name)) for each in fields(RerankerData)}
    print(", ".join(f"{name}: {count:,}" for name, count in counts.items()), flush=True)
    return found


def read_student_examples(
    folder: Path, work: Path, calibration: Calibration, every: int = 1
) -> list[RankingExample]:
    """With `every` = 3, only for every third question. The other arguments are those of
    `read_reranker_data`."""
    return _cached(work / "students.jsonl", lambda: _student_examples(folder, calibration, every))


def draw_group(source: RerankerData, random_source: random.Random) -> PairGroup:
    kind = random_source.random()
    if kind < HARD_NEGATIVES_SHARE:
        pairs = random_source.choice(source.hard_negatives).pairs(random_source)
        return PairGroup(pairs, 1 + SIMILAR_TEXTS)
    from_datasets = kind < HARD_NEGATIVES_SHARE + DATASET_SHARE
    examples = source.datasets if from_datasets else source.students
    return make_group(random_source.choice(examples), random_source)


def make_group(example: RankingExample, random_source: random.Random) -> PairGroup:
    """One text that answers, and NEGATIVES that do not, preferably highly ranked ones."""
    others = [number for number in range(len(example.sentences)) if number not in example.gold]
    others.sort(key=lambda number: number + random_source.random() * RANK_JITTER)
    negatives = [example.sentences[number] for number in others[:NEGATIVES]]
    # An unanswerable question may have a premise that a text contradicts.
    contradicts = False if example.answerable else None
    pairs = [Pair(example.question, text, answers=False, contradicts=contradicts) for text in negatives]
    if not example.gold:
        return PairGroup(tuple(pairs), 0)
    answer = example.sentences[random_source.choice(sorted(example.gold))]
    pairs.insert(0, Pair(example.question, answer, answers=True, contradicts=False))
    listwise = len(pairs)
    if random_source.random() < COUNTERFACTUAL_SHARE:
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
    """Without the first word, which is always capitalized."""
    return [word for word in _LONG_WORD.findall(text)[1:] if terms(word)]


def _word_shape(word: str) -> tuple[bool, str]:
    """Whether the word is capitalized, and its suffix."""
    suffix = _SUFFIX.search(word)
    return word[0].isupper(), suffix.group() if suffix else ""


def read_hard_negatives(folder: Path) -> list[HardNegatives]:
    """From the training data in `folder` and HARD_NEGATIVES_FILE."""
    answered = {text: question for question, text, _ in read_pairs(folder / ANSWERS[0])}
    by_kind: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for question, text, kind in read_pairs(folder / HARD_NEGATIVES[0]):
        by_kind[text][kind] = question
    questions = {
        text: (kinds.get("near miss", ""), kinds.get("false premise", ""), "")
        for text, kinds in by_kind.items()
    }
    by_digest = {digest(text): text for text in answered}
    for key, near_miss, false_premise, corrected in read_tsv(HARD_NEGATIVES_FILE):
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


def read_tsv(file: Path) -> Iterator[Sequence[str]]:
    with file.open(encoding="utf-8", newline="") as lines:
        yield from csv.reader(lines, delimiter="\t", quoting=csv.QUOTE_NONE)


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
    if not file.exists():
        partial = file.with_suffix(".partial")
        with partial.open("w", encoding="utf-8") as lines:
            for example in make():
                question, sentences, gold, answerable = astuple(example)
                lines.write(json.dumps([question, sentences, sorted(gold), answerable]) + "\n")
        partial.replace(file)
    with file.open(encoding="utf-8") as lines:
        return [
            RankingExample(question, tuple(sentences), frozenset(gold), answerable)
            for question, sentences, gold, answerable in map(json.loads, lines)
        ]


def _student_examples(folder: Path, calibration: Calibration, every: int) -> Iterator[RankingExample]:
    """Only questions whose answer is retrieved."""
    courses = student_questions.courses(folder, held_out=False)
    for number, student_course in enumerate(courses, start=1):
        with open_as_course(student_course) as course:
            for question in student_course.questions[::every]:
                answers = [single_spaced(sentence) for sentence in student_course.sentences(question)]
                found = shortlist(course.ask(question.text), calibration)
                texts = [single_spaced(each.sentence.text) for each in found.candidates]
                gold = frozenset(at for at, text in enumerate(texts) if matches_any(text, answers))
                if gold:
                    yield RankingExample(question.text, found.request.texts, gold, answerable=True)
        if number % 10 == 0:
            print(f"{number} of {len(courses)} courses asked", flush=True)


def _dataset_examples(folder: Path) -> Iterator[RankingExample]:
    """As many answerable as unanswerable questions."""
    items = [item for item in data.items(folder) if origin(item) in ADVERSARIAL_DATASETS]
    examples = list(ranking_examples(items, SEED))
    unanswerable = [example for example in examples if not example.answerable]
    answerable = [example for example in examples if example.answerable]
    yield from unanswerable
    yield from random.Random(SEED).sample(answerable, len(unanswerable))  # noqa: S311


def ranking_examples(items: Sequence[Item], seed: int) -> Iterator[RankingExample]:
    """For each item, the candidates from its own passage and from the PASSAGES - 1 most similar ones of
    the same document or, failing that, source. Skips items whose answer is not among them."""
    random_source = random.Random(seed)  # noqa: S311
    by_document: dict[str, list[str]] = defaultdict(list)
    by_source: dict[str, list[str]] = defaultdict(list)
    for item in {item.context: item for item in items}.values():
        by_document[item.document].append(item.context)
        by_source[origin(item)].append(item.context)
    terms_of: dict[str, frozenset[str]] = {}

    def similarity(question: frozenset[str], text: str) -> float:
        text_terms = terms_of.get(text)
        if text_terms is None:
            text_terms = terms_of[text] = frozenset(terms(text))
        return len(question & text_terms) / (1.0 + 0.02 * len(text_terms))

    for item in items:
        question_terms = frozenset(terms(item.question))
        texts = [item.context]
        for group in (by_document[item.document], by_source[origin(item)]):
            others = [text for text in _sample(group, random_source) if text not in texts]
            others.sort(key=lambda text: (-similarity(question_terms, text), text))
            texts += others[: PASSAGES - len(texts)]
        example = _ranking_example(item, texts)
        if example is not None:
            yield example


def origin(item: Item) -> str:
    """The item's book or data set."""
    return item.source.removesuffix("-neg").split("#")[0]


def _overlaps_answer(item: Item, start: int, end: int) -> bool:
    """Whether characters `start` to `end` of the context have an answer, or part of a longer one."""
    for answer in item.answers:
        first = item.context.find(answer)
        last = first + len(answer)
        if first >= 0 and (start <= first < end or first <= start < last):
            return True
    return False


def _sample(group: Sequence[str], random_source: random.Random) -> Sequence[str]:
    return group if len(group) <= NEIGHBOURS_MAX else random_source.sample(group, NEIGHBOURS_MAX)


def _ranking_example(item: Item, texts: Sequence[str]) -> RankingExample | None:
    passages = [Passage("", "", "", "", text, 0.0) for text in texts]
    found = sorted(find_candidates(item.question, passages), key=lambda candidate: -candidate.bm25)
    gold = [
        candidate.passage == 0 and _overlaps_answer(item, candidate.sentence.start, candidate.sentence.end)
        for candidate in found
    ]
    if not found or (item.answers and not any(gold)):
        return None
    kept = list(range(min(EXAMPLE_SENTENCES_MAX, len(found))))
    kept += [number for number in range(EXAMPLE_SENTENCES_MAX, len(found)) if gold[number]]
    return RankingExample(
        item.question,
        tuple(found[number].in_context for number in kept),
        frozenset(position for position, number in enumerate(kept) if gold[number]),
        bool(item.answers),
    )
