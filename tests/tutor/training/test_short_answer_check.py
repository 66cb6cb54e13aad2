"""Writing drafts, and fitting the check of short answers."""

import json
from pathlib import Path
from types import ModuleType

import pytest

from tests.tutor.conftest import COURSE
from tutor.cancellation import Stop
from tutor.draft_check import CHECK_FILE, MEASURES, CandidateAnswer, load_check
from tutor.drafting import Evidence
from tutor.pipeline import Pipeline
from tutor.short_answer import ShortAnswers
from tutor.training.data import DataMissing
from tutor.types import Question


class TwoDrafts(ShortAnswers):
    def __init__(self) -> None:
        pass

    def drafts(
        self, question: str, evidence: Evidence, confidence: float, lead: float, stop: Stop
    ) -> list[CandidateAnswer]:
        measures = dict.fromkeys(MEASURES, 0.5)
        return [CandidateAnswer("It is a counter.", measures), CandidateAnswer("It is a clock.", measures)]


def judged(file: Path, odds_of_right: float, odds_of_wrong: float) -> Path:
    """For each question a right and a wrong draft; for every fifth two wrong ones."""
    lines = []
    for number in range(100):
        for right, odds in ((number % 5 > 0, odds_of_right), (False, odds_of_wrong)):
            measures = dict.fromkeys(MEASURES, 0.0) | {"found": odds if right else odds_of_wrong}
            lines.append(
                json.dumps(
                    {
                        "question": f"Question {number}?",
                        "draft": "It is.",
                        "measures": measures,
                        "right": right,
                    }
                )
            )
    file.write_text("\n".join(lines))
    return file


def test_writes_drafts_with_their_features(
    tmp_path: Path, pipeline: Pipeline, draft_check: ModuleType
) -> None:
    file = tmp_path / "drafts.jsonl"
    questions = [Question("What is a Lamport clock?", COURSE), Question("Who won the cup in 1998?", COURSE)]
    draft_check.write_drafts(pipeline, TwoDrafts(), questions, 5, file)
    lines = [json.loads(line) for line in file.read_text().splitlines()]
    assert [(line["question"], line["draft"], line["right"]) for line in lines] == [
        ("What is a Lamport clock?", "It is a counter.", None),
        ("What is a Lamport clock?", "It is a clock.", None),
    ]
    assert all(line["measures"].keys() == MEASURES.keys() for line in lines)


def test_the_check_uses_the_informative_measure(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, draft_check: ModuleType
) -> None:
    monkeypatch.setattr(draft_check, "PRECISION_MIN", 1.0)
    draft_check.fit_check(judged(tmp_path / "drafts.jsonl", 2.0, -2.0), tmp_path)
    check = load_check(tmp_path / CHECK_FILE)
    right, wrong = (
        check.probability(CandidateAnswer("", dict.fromkeys(MEASURES, 0.0) | {"found": odds}))
        for odds in (2.0, -2.0)
    )
    assert wrong < check.threshold <= right


def test_uninformative_features_show_no_draft(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, draft_check: ModuleType
) -> None:
    monkeypatch.setattr(draft_check, "PRECISION_MIN", 1.0)
    draft_check.fit_check(judged(tmp_path / "drafts.jsonl", 0.0, 0.0), tmp_path)
    check = load_check(tmp_path / CHECK_FILE)
    assert check.probability(CandidateAnswer("", dict.fromkeys(MEASURES, 0.0))) < check.threshold


def test_too_few_labelled_drafts_are_an_error(tmp_path: Path, draft_check: ModuleType) -> None:
    (tmp_path / "drafts.jsonl").write_text(json.dumps({"question": "Who?", "measures": {}, "right": None}))
    with pytest.raises(DataMissing, match="judged drafts for 0 questions"):
        draft_check.fit_check(tmp_path / "drafts.jsonl", tmp_path)
