"""Ranking candidates in steps, and the file with their weights."""

import json
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path

import pytest

from tests.tutor.conftest import CLOCKS, LEXICAL, FixedScores, WordBackend, WordEmbedder, marks, weighted
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.ranking import (
    CLEAR_MIN,
    GLANCE,
    THOROUGH,
    CalibrationUnreadable,
    load_calibration,
    log_odds,
    save_calibration,
)
from tutor.types import Mode, Passage, Question, Study
from tutor.wording import Query

pytestmark = pytest.mark.slow

RED, BLUE = "The red box holds keys.", "The blue box holds no keys."
BOXES = (Passage("M1", "", "", "", RED, 1.0), Passage("M2", "", "", "", BLUE, 1.0))
NEVER_SURE = weighted(1.0, coverage=4.0, words=1.0)


class Counting(WordBackend):
    def __init__(self) -> None:
        super().__init__()
        self.texts = 0

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        self.texts += len(texts)
        return super().rerank(query, texts, stop)


@pytest.mark.parametrize("feature", ["window", "unit"])
@pytest.mark.parametrize("likelier", [RED, BLUE])
def test_the_reranker_decides_between_lexically_equal_sentences(feature: str, likelier: str) -> None:
    pipeline = Pipeline(FixedScores({likelier: Relevance(5.0)}), weighted(0.5, 0.1, None, **{feature: 1.0}))
    assert pipeline.answer(Question("Which box?", BOXES), Stop()).text == likelier


@pytest.mark.parametrize(("other", "quoted"), [(4.9, [BLUE, RED]), (2.0, [BLUE])])
def test_adds_a_sentence_only_if_it_is_nearly_as_likely(other: float, quoted: list[str]) -> None:
    pipeline = Pipeline(FixedScores({BLUE: Relevance(5.0), RED: Relevance(other)}), weighted(unit=1.0))
    assert [each.text for each in pipeline.answer(Question("Which box?", BOXES), Stop()).quotes] == quoted


def test_the_meaning_finds_a_sentence_that_shares_no_word_with_the_question() -> None:
    texts = ("Rain may fall at night.", "The leader sends heartbeats.")
    passages = [Passage("M1", "", "", "", text, 0.0) for text in texts]
    pipeline, query = Pipeline(None, weighted(meaning=1.0)), Query("boss", "boss")
    assert pipeline.rank(query, passages, Stop())[0].candidate.unit.text == texts[0]
    pipeline.index = Index(WordEmbedder())
    assert pipeline.rank(query, passages, Stop())[0].candidate.unit.text == texts[1]


@pytest.mark.parametrize(
    ("query", "best", "contradicts", "study", "mode"),
    [
        ("Why does the blue box hold keys?", 9.0, 3.0, Study.BELIEF, Mode.ABSTAINED),
        ("Why does the blue box hold keys?", -9.0, 3.0, Study.BELIEF, Mode.ABSTAINED),
        ("Why does the blue box hold keys?", 9.0, 1.0, None, Mode.QUOTED),
        ("Why does the blue box hold keys?", -8.0, -8.0, None, Mode.ABSTAINED),
        ("Does the blue box hold keys?", 9.0, 3.0, None, Mode.QUOTED),
    ],
)
def test_a_false_premise_gets_the_best_sentence_without_a_verdict(
    query: str, best: float, contradicts: float, study: Study | None, mode: Mode
) -> None:
    reranker = FixedScores({BLUE: Relevance(best, contradicts)})
    made = Pipeline(reranker, weighted(contradiction=2.0, unit=1.0)).answer(Question(query, BOXES), Stop())
    assert (made.short_answer, made.study, made.mode) == ("", study, mode)
    assert [quote.text for quote in made.quotes] == ([BLUE] if study or mode is Mode.QUOTED else [])


@pytest.mark.parametrize(
    "query",
    ["What is sourdough?", "Explain sourdough", "sourdough vs yeast", "example of bread", "list all breads"],
)
def test_the_reranker_reads_a_limited_number_of_texts_for_every_type_of_question(query: str) -> None:
    many = " ".join(f"The bread number {number} is a sourdough with yeast in it." for number in range(300))
    reranker = Counting()
    Pipeline(reranker, NEVER_SURE).answer(Question(query, (replace(CLOCKS, text=many),)), Stop())
    assert 0 < reranker.texts <= 2 * (THOROUGH.windows + THOROUGH.units)


def test_candidates_that_a_step_does_not_read_follow_the_others_once(words: WordBackend) -> None:
    passages = [
        replace(CLOCKS, text=f"Clock {number} is a counter.") for number in range(3 * THOROUGH.windows)
    ]
    ranking = Pipeline(words, NEVER_SURE).rank(Query("a clock", "a clock"), passages, Stop())
    assert sorted(each.candidate.passage for each in ranking) == list(range(len(passages)))
    read = [len({"window", "unit"} & each.candidate.features.keys()) for each in ranking]
    assert read == sorted(read, reverse=True)
    assert (read.count(2), read.count(0)) == (THOROUGH.units, len(passages) - THOROUGH.windows)


@pytest.mark.parametrize("other", ["Yes.", "Sure."])
def test_an_equally_good_rival_leaves_no_lead(other: str) -> None:
    entries = [
        Passage("Q1", "", "", "Is the red box open?", "Yes.", 1.0),
        Passage("Q2", "", "", "Is the blue box open?", other, 1.0),
    ]
    assert Pipeline(None, LEXICAL).rank(Query("box", "box"), entries, Stop())[0].lead == 0.0


@pytest.mark.parametrize(
    ("query", "text", "mode"),
    [
        ("When is the eclipse?", "The eclipse is on Monday.", Mode.QUOTED),
        ("When is the exam?", "The exam is on Monday.", Mode.ABSTAINED),
        ("When is the review?", "The review is on Monday, after the quiz and the lecture.", Mode.ABSTAINED),
    ],
)
def test_the_rules_of_a_course_have_their_own_threshold(query: str, text: str, mode: Mode) -> None:
    strict = {name: replace(step, rules=replace(step.rules, sure=1.0)) for name, step in LEXICAL.items()}
    made = Pipeline(None, strict).answer(Question(query, (replace(CLOCKS, text=text),)), Stop())
    assert (made.mode, [quote.text for quote in made.quotes]) == (mode, [text])


def test_a_saved_calibration_is_loaded_unchanged(tmp_path: Path) -> None:
    calibration = weighted(contradiction=2.0, coverage=1.5, unit=0.5)
    save_calibration(tmp_path / "calibration.json", calibration)
    assert load_calibration(tmp_path / "calibration.json") == calibration


@pytest.mark.parametrize(
    "content",
    [
        "",
        "[]",
        '{"words": {}}',
        json.dumps({name: asdict(step) | {"order": {"rhyme": 1}} for name, step in LEXICAL.items()}),
    ],
    ids=["empty", "list", "incomplete", "unknown feature"],
)
def test_the_error_names_an_unreadable_calibration(tmp_path: Path, content: str) -> None:
    (tmp_path / "weights.json").write_text(content)
    with pytest.raises(CalibrationUnreadable, match=r"weights\.json"):
        load_calibration(tmp_path / "weights.json")


def test_ranking_imports_neither_torch_nor_transformers_nor_grpc() -> None:
    program = (
        "import sys, tutor.answer, tutor.ranking, tutor.features, tutor.pipeline\n"
        "sys.exit(any(name in sys.modules for name in ('torch', 'transformers', 'grpc')))"
    )
    assert subprocess.run([sys.executable, "-c", program], check=False, timeout=60).returncode == 0


@pytest.mark.parametrize(
    ("message", "log_odds", "mode"),
    [
        ("Which box is red?", 1.5, Mode.QUOTED),
        ("Where is it?", 1.5, Mode.ABSTAINED),
        ("Where is it?", 2.1, Mode.QUOTED),
    ],
)
def test_an_answer_without_the_words_of_the_question_must_convince_the_reranker(
    message: str, log_odds: float, mode: Mode
) -> None:
    pipeline = Pipeline(FixedScores({RED: Relevance(log_odds)}), weighted(0.3, 0.1, None, unit=1.0))
    assert pipeline.answer(Question(message, BOXES[:1]), Stop()).mode is mode


class Distracted(WordBackend):
    """Finds every text unlikely if the question comes with other words."""

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        return [Relevance(5.0 if query.startswith("Which") else 1.0) for _ in texts]


@pytest.mark.parametrize(
    ("message", "mode"),
    [
        ("I was reading all night. Which box is red?", Mode.QUOTED),
        ("I am only auditing. Which exam box is red?", Mode.ABSTAINED),
        ("I get a KeyError from paint(box). Which box is red?", Mode.ABSTAINED),
    ],
)
def test_a_question_is_also_ranked_without_its_chat_but_not_without_a_condition_or_an_error(
    message: str, mode: Mode
) -> None:
    pipeline = Pipeline(Distracted(), weighted(0.5, 0.1, None, unit=1.0))
    assert pipeline.answer(Question(message, BOXES[:1]), Stop()).mode is mode


class LedAstray(WordBackend):
    """Finds the red box for the question alone, and only the blue one with the rest of its message."""

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        wanted, odds = (RED, 5.0) if query.startswith("Which") else (BLUE, 1.5)
        return [Relevance(odds if wanted in text else -9.0) for text in texts]


def test_a_question_without_its_chat_gets_no_answer_that_the_whole_message_rules_out() -> None:
    pipeline = Pipeline(LedAstray(), weighted(0.5, 0.1, None, unit=1.0))
    assert pipeline.answer(Question("Which box is best to take?", BOXES), Stop()).text == RED
    made = pipeline.answer(
        Question("I was painting ships all night. Which box is best to take?", BOXES), Stop()
    )
    assert (made.mode, [each.text for each in made.quotes]) == (Mode.ABSTAINED, [BLUE])


@pytest.mark.parametrize(
    ("message", "heading", "text", "quoted"),
    [
        ("list the ways to store keys", "Storing keys", "- Keys go in a box.\n- Hooks hold them.", None),
        ("show me an example of a lost key", "Worked example: a lost key", "Ada walks. She knocks.", None),
        ("write down the key formula", "Key formula", "k = d * 2\n\nThe key formula doubles.", "k = d * 2"),
    ],
)
def test_a_question_that_names_a_heading_gets_the_list_example_or_formula_below_it(
    message: str, heading: str, text: str, quoted: str | None
) -> None:
    pipeline = Pipeline(None, weighted(0.99, 0.1, None, coverage=1.0, words=1.0))
    passage = replace(BOXES[0], heading=heading, text=text)
    assert marks(pipeline.answer(Question(message, (passage,)), Stop())) == [quoted or text]


@pytest.mark.parametrize(("message", "quotes"), [("Which exam box?", [RED, BLUE]), ("Which box?", [RED])])
def test_a_second_likely_answer_is_quoted_for_a_rule(message: str, quotes: list[str]) -> None:
    scores = FixedScores({RED: Relevance(6.0), BLUE: Relevance(3.0)})
    answer = Pipeline(scores, weighted(0.5, 0.1, None, unit=1.0)).answer(Question(message, BOXES), Stop())
    assert [each.text for each in answer.quotes] == quotes


def test_a_calibration_with_a_retired_feature_still_loads(tmp_path: Path) -> None:
    stored = {name: asdict(step) for name, step in LEXICAL.items()}
    stored["unit"]["rules"]["weights"]["background"] = 1.4
    (tmp_path / "old.json").write_text(json.dumps(stored))
    assert load_calibration(tmp_path / "old.json") == LEXICAL


@pytest.mark.parametrize(
    ("subject", "probability", "is_clear"),
    [
        ("clock", CLEAR_MIN + 0.01, True),
        ("clock", CLEAR_MIN - 0.01, False),
        ("exam", 0.99, False),
    ],
)
def test_the_ranking_ends_early_only_for_a_clear_answer_and_reads_no_text_twice(
    subject: str, probability: float, is_clear: bool
) -> None:
    passages = [replace(CLOCKS, text=f"The {subject} {number} is here.") for number in range(40)]
    reranker = Counting()
    pipeline = Pipeline(reranker, weighted(0.2, coverage=2 + log_odds(probability)))
    ranking = pipeline.rank(Query(subject, subject), passages, Stop())
    assert ranking[0].probability == pytest.approx(probability)
    assert reranker.texts == (GLANCE if is_clear else THOROUGH).windows, "each window is one unit"
    assert sorted(each.candidate.passage for each in ranking) == list(range(len(passages)))


@pytest.mark.parametrize("first", [Relevance(0.0), Relevance(6.0, 6.0)], ids=["unlikely", "contradicts"])
def test_after_a_doubtful_glance_the_answer_is_found_further_down(first: Relevance) -> None:
    texts = [f"Box {number} is here." for number in range(THOROUGH.windows)]
    reranker = FixedScores({texts[0]: first, texts[-1]: Relevance(9.0)})
    pipeline = Pipeline(reranker, weighted(contradiction=2.0, window=0.5, unit=0.5))
    passages = tuple(replace(CLOCKS, text=text) for text in texts)
    assert pipeline.answer(Question("Which box?", passages), Stop()).text == texts[-1]
