"""Comparing responses with gold sentences, and the metrics, checked by manual counts."""

from dataclasses import replace
from pathlib import Path

import pytest

from tests.tutor.conftest import WordEmbedder
from tests.tutor.evaluation.tides import NEAP, NOTHING, SPRING, TIDES, gold, quoting
from tutor.evaluation.course import Course, open_course
from tutor.evaluation.dataset import LabelledQuestion
from tutor.evaluation.scoring import Gate, Outcome, measure, score
from tutor.evaluation.systems import Bm25Baseline, Response, TwoStageBaseline, abstain_below
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.types import Passage, Quote

pytestmark = pytest.mark.slow


def outcome(course: Course, asked: LabelledQuestion, response: Response) -> Outcome:
    return score(asked, response, gold(course, asked), course.texts)


def test_a_course_has_all_pages_and_retrieves_passages(sea: Course) -> None:
    assert sorted(sea.documents.values()) == ["more/waves.md", "tides.md"]
    found = sea.ask("Where does a wave break?").passages
    assert sea.documents[found[0].material_id] == "more/waves.md"
    for passage in (*found, *sea.passages):
        text = sea.texts[passage.material_id]
        assert text[passage.offset : passage.offset + len(passage.text)] == passage.text


def test_with_an_index_the_nodes_search_finds_a_passage_that_shares_no_word(tmp_path: Path) -> None:
    (tmp_path / "raft.md").write_text(
        "# Raft\n\n## Roles\n\nA leader decides.\n\n## Time\n\nA clock counts.\n"
    )
    pipeline = Pipeline(None)
    with open_course(tmp_path, pipeline) as course:
        assert course.ask("boss").passages == course.ask("ticker").passages
        pipeline.index = Index(WordEmbedder())
        found = course.ask_all(["boss", "ticker"])
    assert [each.passages[0].text for each in found] == ["A leader decides.", "A clock counts."]


def test_finds_gold_sentences_despite_markup(sea: Course) -> None:
    sentence = "The **Moon** pulls harder on the near side of the Earth than on the far side."
    found = gold(sea, replace(TIDES, gold_sentences=(sentence,)))
    (section,) = {place for _, place in found.sections}
    passages = [each for each in sea.passages if found.in_passage(each)]
    assert [each.heading for each in passages] == ["Why they come"]
    assert passages[0].place == section
    assert found.matches("The Moon pulls harder on the near side of the Earth than on the far side.")
    assert not found.matches("The difference raises bulges.")


@pytest.mark.parametrize("name", ["more/waves.md", "waves.md", "waves"])
def test_a_page_is_named_by_its_path_name_or_stem(sea: Course, name: str) -> None:
    found = gold(sea, replace(TIDES, gold_docs=(name,), gold_sentences=("Wind makes waves",)))
    assert {sea.documents[material] for material in found.materials} == {"more/waves.md"}
    assert found.passages


def test_a_quoted_gold_sentence_is_right_cited_and_grounded(sea: Course) -> None:
    made = outcome(sea, TIDES, quoting(sea, SPRING))
    assert (made.answered, made.right, made.served) == (True, True, True)
    assert (made.cited, made.cited_gold, made.cited_grounded) == (1, 1, 1)


def test_another_sentence_of_the_paragraph_is_wrong(sea: Course) -> None:
    made = outcome(sea, TIDES, quoting(sea, NEAP))
    assert (made.right, made.served, made.cited_gold) == (False, False, 1)


def test_a_quote_with_wrong_offsets_is_not_grounded(sea: Course) -> None:
    response = quoting(sea, SPRING)
    ((passage, quote),) = response.quotes
    moved = replace(quote, start=quote.start + 1, end=quote.end + 1)
    assert outcome(sea, TIDES, replace(response, quotes=((passage, moved),))).cited_grounded == 0


def test_an_answer_with_additional_text_is_not_grounded(sea: Course) -> None:
    response = quoting(sea, SPRING)
    assert outcome(sea, TIDES, replace(response, text=f"{SPRING} So they say.")).cited_grounded == 0


def test_a_free_answer_is_right_from_a_token_f1_of_one_half(sea: Course) -> None:
    free = Response((), 0.0, "When sun and moon pull in one line.", (), 0.1, 0.2)
    assert outcome(sea, TIDES, free).right
    assert not outcome(sea, TIDES, replace(free, text="In summer, when the sun is high.")).right


def test_only_an_abstention_serves_an_unanswerable_question(sea: Course) -> None:
    silent = Response((), 0.1, "", (), 0.1, 0.2)
    assert outcome(sea, NOTHING, silent).served
    assert not outcome(sea, NOTHING, quoting(sea, SPRING)).served
    assert not outcome(sea, TIDES, silent).served


def test_the_metrics_of_four_questions_match_a_manual_count(sea: Course) -> None:
    asked = [replace(each, id=str(number)) for number, each in enumerate([TIDES, TIDES, TIDES, NOTHING])]
    responses = [
        quoting(sea, SPRING, 0.9),
        quoting(sea, NEAP, 0.8),
        replace(quoting(sea, SPRING, 0.2), text="", quotes=()),
        quoting(sea, NEAP, 0.5),
    ]
    made = measure([outcome(sea, *pair) for pair in zip(asked, responses, strict=True)])
    assert made["answered_answerable"] == 2 / 3
    assert made["right_answerable"] == 1 / 3
    assert made["wrong_unanswerable"] == 1.0
    assert made["effective_accuracy"] == (1 - 2) / 4
    assert made["groundedness"] == 1.0
    assert made["citation_precision"] == 2 / 3
    assert made["auroc"] == 2 / 3
    assert made["by_kind"] == {"near_miss": {"auroc": 2 / 3, "wrong": 1.0}}
    assert made["sentence_at_1"] is None, "nothing was ranked"


def test_the_baselines_choose_the_best_sentence_of_the_course_and_of_the_best_passage(
    sea: Course,
) -> None:
    question = sea.ask("When do spring tides come?")
    for system in (Bm25Baseline(sea.passages), TwoStageBaseline()):
        response = system.respond(question)
        assert response.text == f"- {SPRING}"
        made = outcome(sea, TIDES, response)
        assert (made.right, made.gold_ranks[0], made.first_in_section, made.cited_grounded) == (
            True, 0, True, 1,
        )  # fmt: skip


def test_the_threshold_of_the_baseline_keeps_four_fifths_of_the_answerable_questions() -> None:
    passage = Passage("M1", "", "", "", SPRING, 1.0)
    sure = [0.9, 0.8, 0.7, 0.6, 0.5, 0.95, 0.1]
    responses = [
        Response((), each, SPRING, ((passage, Quote(0, SPRING, 0, len(SPRING))),), 0, 0) for each in sure
    ]
    kept = abstain_below(responses, [True] * 5 + [False] * 2)
    assert [bool(each.text) for each in kept] == [True, True, True, True, False, True, False]


AT_LEAST = Gate("sentence_at_1", 0.65)
AT_MOST = Gate("wrong_unanswerable", 0.2, at_most=True)


@pytest.mark.parametrize(
    ("gate", "value", "passed"),
    [
        (AT_LEAST, 0.65, True),
        (AT_LEAST, 0.649, False),
        (AT_LEAST, None, False),
        (AT_MOST, 0.2, True),
        (AT_MOST, 0.201, False),
        (AT_MOST, 0.0, True),
    ],
)
def test_a_gate_includes_its_limit_and_fails_without_a_value(
    gate: Gate, value: float | None, passed: bool
) -> None:
    assert gate.passed({gate.figure: value}) is passed


def test_the_name_of_a_gate() -> None:
    assert (str(AT_LEAST), str(AT_MOST)) == ("sentence_at_1 >= 0.65", "wrong_unanswerable <= 0.2")
