"""Groups of training pairs for the reranker."""

import random
from collections import Counter

from training.reranker_data import NEGATIVES, Pair, RankingExample, counterfactual_pairs, make_group

QUESTION = "Why does the leader send heartbeats?"
ANSWER = "The leader sends heartbeats so that no follower becomes a candidate."
OTHER = ("A Lamport clock is a counter.", "Every snapshot replaces the entries before it.")


def test_each_text_of_counterfactual_pairs_answers_once() -> None:
    for seed in range(20):
        pairs = [
            Pair(QUESTION, ANSWER, True),
            *counterfactual_pairs(QUESTION, ANSWER, OTHER, random.Random(seed)),
        ]
        assert len(pairs) == 4
        for side in (0, 1):
            assert sorted(Counter((pair[side], pair[2]) for pair in pairs).values()) == [1, 1, 1, 1]


def test_no_counterfactual_pairs_without_a_replacement() -> None:
    assert counterfactual_pairs(QUESTION, "It keeps the others quiet.", OTHER, random.Random(1)) == ()
    assert counterfactual_pairs(QUESTION, ANSWER, ("Yes.",), random.Random(1)) == ()


def test_a_group_begins_with_the_answer_and_prefers_hard_negatives() -> None:
    texts = (*(f"Text number {number}." for number in range(12)), ANSWER)
    example = RankingExample(QUESTION, texts, frozenset({12}))
    shown: Counter[str] = Counter()
    for seed in range(200):
        drawn = make_group(example, random.Random(seed), 0.5)
        asked = drawn.pairs[0].question
        assert QUESTION in asked
        assert drawn.pairs[0] == Pair(asked, ANSWER, answers=True, contradicts=False)
        assert drawn.listwise == 1 + NEGATIVES
        assert not any(pair.answers for pair in drawn.pairs[1 : drawn.listwise])
        shown.update(pair.text for pair in drawn.pairs[1 : drawn.listwise])
    assert shown[texts[0]] > 2 * shown[texts[11]]


def test_a_group_without_an_answer_is_not_listwise() -> None:
    drawn = make_group(RankingExample(QUESTION, OTHER, frozenset()), random.Random(1), 0.0)
    assert drawn.listwise == 0
    assert {pair.text for pair in drawn.pairs if not pair.answers} == set(OTHER)
