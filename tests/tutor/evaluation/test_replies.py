"""`tutor evaluate` on documents in several formats, with marked spans or headings as the answers."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests.lms_cluster.course_files import pdf, word
from tutor.__main__ import main
from tutor.backends.cross_encoder import UNTUNED
from tutor.backends.embedder import embedder
from tutor.evaluation.dataset import LabelledQuestion
from tutor.evaluation.replies import Reply, has_span, measure_replies
from tutor.evaluation.systems import Excerpt, Response

EXAM = "The final exam is on December 9 in the main hall."
LATE = "Late homework loses ten percent for each day."
QUESTIONS: list[dict[str, Any]] = [
    {"question": "When is the final exam?", "file": "syllabus.pdf", "spans": ["exam is on December 9"]},
    {"question": "What happens to late homework?", "file": "syllabus.pdf", "spans": []},
    {"question": "What happens to late homework?", "file": "rules.docx", "spans": ["loses ten percent"]},
    {"question": "Can I still join the course?", "answerable": True, "gold_headings": ["Can I still join?"]},
]


@pytest.mark.long
def test_evaluates_each_named_file_alone_beside_the_baselines_and_writes_the_replies(
    tmp_path: Path,
    untrained: Path,
    tiny_embedder: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    for model, original in ((UNTUNED, untrained), (embedder(None), tiny_embedder)):
        model.folder.mkdir(parents=True)
        model.convert(original, model.folder)
    course, questions, out = (tmp_path / name for name in ("course", "questions.jsonl", "replies.jsonl"))
    course.mkdir()
    (course / "syllabus.pdf").write_bytes(pdf([EXAM]))
    (course / "rules.docx").write_bytes(word(("heading", "Homework"), ("text", LATE)))
    (course / "faq.md").write_text(
        "# FAQ\n\n## Can I still join?\n\nYes, you can join the course at any time.\n"
    )
    questions.write_text("\n".join(map(json.dumps, QUESTIONS)))

    files = ["--course", str(course), "--questions", str(questions), "--replies", str(out)]
    assert main(["evaluate", *files, "--baseline", "bm25", "--baseline", "untuned"]) == 0
    *table, line = capsys.readouterr().out.splitlines()
    report = json.loads(line)
    assert (report["questions"], report["answerable"]) == (4, 3)
    assert {name: each["in_reply"] for name, each in report["replies"].items()} == {
        "tutor": 1.0,
        "bm25": 1.0,
        "untuned": 1.0,
    }
    assert ["tutor", "bm25", "untuned"] in [row.split() for row in table]
    replies = [json.loads(each) for each in out.read_text(encoding="utf-8").splitlines()]
    assert [each["has_answer"] for each in replies] == [True, False, True, True]
    assert replies[2]["passages"] == [{"heading": "Homework", "text": LATE, "marked": LATE}]
    assert LATE not in str(replies[1]), "it is in another file"


@pytest.mark.parametrize(
    ("span", "is_found"),
    [
        ("December 9", True),
        ("FINAL EXAM is on\nDecember 9,", True),
        ("Exams The final exam", True),
        (f"{LATE} {EXAM} {LATE} {LATE}", True),
        ("The final project is due on December 2", False),
        ("December 19", False),
        ("—", False),
    ],
)
def test_a_span_need_not_match_exactly(span: str, is_found: bool) -> None:
    assert has_span(Excerpt("Exams", EXAM), span) == is_found


def reply(*shown: str, is_sure: bool = False, answerable: bool = True) -> Reply:
    question = LabelledQuestion("q", "", "When?", answerable, (), (), "", spans=(EXAM,) * answerable)
    excerpts = tuple(Excerpt("", text) for text in shown)
    return Reply(question, Response((), 0.5, shown[0] if is_sure else "", (), 0.1, 0.2, shown=excerpts))


def test_the_figures_of_seven_replies_match_a_manual_count() -> None:
    answerable = [
        reply(EXAM, is_sure=True),
        reply(LATE, is_sure=True),
        reply(LATE, EXAM),
        reply(LATE),
        reply(),
    ]
    others = [reply(LATE, is_sure=True, answerable=False), reply(answerable=False)]
    expected = {
        "in_first_passage": 1 / 5,
        "in_reply": 2 / 5,
        "sure": 2 / 5,
        "right_of_sure": 1 / 2,
        "nothing_related": 1 / 5,
        "sure_on_unanswerable": 1 / 2,
        "nothing_related_on_unanswerable": 1 / 2,
    }
    made = measure_replies([*answerable, *others])
    assert {name: made[name] for name in expected} == expected


@pytest.mark.parametrize(("marked", "in_marks"), [(EXAM, 1.0), (LATE, 0.0)])
def test_an_answer_beside_the_mark_is_only_in_the_reply(marked: str, in_marks: float) -> None:
    shown = (Excerpt("", f"{LATE} {EXAM}", marked=marked),)
    made = measure_replies([Reply(reply().question, Response((), 0.5, "", (), 0.1, 0.2, shown=shown))])
    assert (made["in_reply"], made["in_marks"]) == (1.0, in_marks)


@pytest.mark.parametrize(("span", "is_found"), [("十二月九日", True), ("五月三日", False)])
def test_a_span_is_found_in_a_script_without_spaces(span: str, is_found: bool) -> None:
    assert has_span(Excerpt("", "期末考试在十二月九日举行。"), span) == is_found
