"""Reading evaluation questions, with errors for invalid lines."""

import json
from pathlib import Path
from typing import Any

import pytest

from tutor.evaluation.dataset import QuestionsUnreadable, questions_about, read_questions

ANSWERABLE: dict[str, Any] = {
    "id": "q1",
    "course": "sea",
    "question": "When are spring tides?",
    "answerable": True,
    "gold_docs": ["tides.md"],
    "gold_sentences": ["Spring tides come when Sun and Moon pull in one line."],
    "unanswerable_kind": None,
}
OUTSIDE = {"id": "q2", "course": "sky", "question": "Who wrote Carmen?", "answerable": False}


def written(folder: Path, *rows: object) -> Path:
    path = folder / "questions.jsonl"
    path.write_text("\n".join(json.dumps(row) for row in rows) + "\n\n", encoding="utf-8")
    return path


def test_reads_answerable_and_unanswerable_questions(tmp_path: Path) -> None:
    first, second = read_questions(written(tmp_path, ANSWERABLE, OUTSIDE | {"unanswerable_kind": "outside"}))
    assert (first.answerable, first.gold_docs, first.kind) == (True, ("tides.md",), "")
    assert (second.answerable, second.gold_sentences, second.kind) == (False, (), "outside")


def test_marked_spans_or_headings_can_be_the_answers_and_the_id_is_optional(tmp_path: Path) -> None:
    marked, unmarked, headed = read_questions(
        written(
            tmp_path,
            {"question": "When?", "file": "a.pdf", "spans": ["on Monday"]},
            {"question": "Who?", "file": "a.pdf", "spans": []},
            {"question": "How?", "answerable": True, "gold_headings": ["Setup"]},
        )
    )
    assert (marked.id, marked.answerable, marked.file, marked.spans) == (
        "line 1",
        True,
        "a.pdf",
        ("on Monday",),
    )
    assert not unmarked.answerable
    assert headed.gold_headings == ("Setup",)


def test_selects_the_questions_of_a_course_or_all_if_none_names_it(tmp_path: Path) -> None:
    asked = read_questions(written(tmp_path, ANSWERABLE, OUTSIDE))
    assert [each.id for each in questions_about(asked, "sea")] == ["q1"]
    assert questions_about(asked, "materials") == asked


@pytest.mark.parametrize(
    ("row", "reason"),
    [
        ({**ANSWERABLE, "gold_sentences": []}, "needs 'gold_sentences'"),
        ({**ANSWERABLE, "gold_docs": "tides.md"}, "'gold_docs' must be a list of texts"),
        ({**ANSWERABLE, "answerable": "yes"}, "'answerable' must be true or false"),
        ({**ANSWERABLE, "question": " "}, "'question' must be a text"),
        ({key: value for key, value in ANSWERABLE.items() if key != "question"}, "'question' is missing"),
        ({**ANSWERABLE, "spans": "Sun and Moon"}, "'spans' must be a list of texts"),
        ({**OUTSIDE, "unanswerable_kind": ["outside"]}, "'unanswerable_kind' must be a text"),
        (["q1"], "is no JSON object"),
        (OUTSIDE, "the id 'q2' is given twice"),
    ],
)
def test_the_error_names_the_invalid_line(tmp_path: Path, row: object, reason: str) -> None:
    with pytest.raises(QuestionsUnreadable, match="line 2: ") as refused:
        read_questions(written(tmp_path, OUTSIDE, row))
    assert reason in str(refused.value)


def test_a_missing_or_empty_file_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(QuestionsUnreadable, match="cannot read the questions"):
        read_questions(tmp_path / "none.jsonl")
    with pytest.raises(QuestionsUnreadable, match="no question"):
        read_questions(written(tmp_path))
