"""Finds and groups questions that ask the same, by the similarity of their vectors."""

import re
from collections.abc import Sequence

import numpy as np

from protos.shared.text_caches import text_cache
from protos.tutor_index import QUESTIONS_MAX, RELATED_QUESTIONS_MAX
from tutor.cancellation import Stop
from tutor.index import Index, Vectors
from tutor.wording import expand_shorthand

SIMILAR_MIN = 0.5
"""`python -m training tune-embedder` prints what this means for held-out questions."""
MULTILINGUAL_SIMILAR_MIN = 0.88
"""The same for the multilingual model, which compares two questions unless both are English. In ten
model-translated courses, 0.43 of the translations reach it, and 2 of 9,240 pairs of different questions."""
RELATED_MIN = 0.4
"""A lower one found no further duplicates in the development data of `bench.duplicates`."""

_NUMBER = re.compile(r"\d+")
_expanded = text_cache(2 * QUESTIONS_MAX)(expand_shorthand)


def find_similar(index: Index, question: str, known: Sequence[str], stop: Stop) -> list[int]:
    """Positions in `known`, the most similar first. Raises Stopped."""
    similarities = similarities_of(index, [question], known, stop)[0]
    return [int(at) for at in np.argsort(-similarities, kind="stable") if similarities[at] >= SIMILAR_MIN]


def find_related(index: Index, question: str, known: Sequence[str], stop: Stop) -> list[int]:
    """Positions in `known` for suggestions, the closest first. A wrong one costs only a glance, so they may
    be less similar. Raises Stopped."""
    similarities = similarities_of(index, [question], known, stop)[0]
    closest = np.argsort(-similarities, kind="stable")[:RELATED_QUESTIONS_MAX]
    return [int(at) for at in closest if similarities[at] >= RELATED_MIN]


def group_questions(index: Index, questions: Sequence[str], stop: Stop) -> list[int]:
    """For each question, the position of its group's centre. Raises Stopped.

    The question with the most similar ones becomes a centre and takes them, and so on. So every question is
    similar to the one that is shown for its group, and no chain of similar questions joins two subjects.
    """
    similarities = similarities_of(index, questions, questions, stop)
    weights = np.where(similarities >= SIMILAR_MIN, similarities, 0.0)
    groups, totals = np.full(len(questions), -1), weights.sum(1)
    while (groups < 0).any():
        centre = int(np.where(groups < 0, totals, -np.inf).argmax())
        members = (groups < 0) & (weights[centre] > 0)
        members[centre] = True
        groups[members] = centre
        totals -= weights[:, members].sum(1)
    return [int(each) for each in groups]


def similarities_of(index: Index, asked: Sequence[str], others: Sequence[str], stop: Stop) -> Vectors:
    """A row for each of `asked`. Questions about homework 2 and homework 3 are not similar at all.

    The index keeps the vectors, so a call that ran out of time is faster when it is repeated.
    """
    if not asked or not others:
        return np.zeros((len(asked), len(others)), np.float32)

    def products(multilingual: bool) -> Vectors:
        vectors = {}
        for question in (*asked, *others):
            stop.check()
            vectors[question] = index.question(_expanded(question), multilingual=multilingual)
        rows, columns = (np.array([vectors[each] for each in some]) for some in (asked, others))
        product: Vectors = rows @ columns.T
        return product

    is_foreign = np.logical_or.outer(*([index.is_foreign(each) for each in some] for some in (asked, others)))
    values = np.zeros(is_foreign.shape, np.float32) if is_foreign.all() else products(False)
    if is_foreign.any():
        scale = (1 - SIMILAR_MIN) / (1 - MULTILINGUAL_SIMILAR_MIN)
        values = np.where(is_foreign, 1 - (1 - products(True)) * scale, values)
    numbers = {each: _numbers(each) for each in (*asked, *others)}
    differ = [
        [
            bool(numbers[one] and numbers[other]) and numbers[one].isdisjoint(numbers[other])
            for other in others
        ]
        for one in asked
    ]
    return np.where(differ, np.float32(0), values)


@text_cache(2 * QUESTIONS_MAX)
def _numbers(question: str) -> set[tuple[int, ...]]:
    """Returns the digits of each number as values, which are the same in all scripts."""
    return {tuple(map(int, number)) for number in _NUMBER.findall(question)}
