"""`tutor evaluate`, from a folder of pages to the report."""

import json
import resource
import subprocess
import sys
from collections.abc import Collection
from pathlib import Path

import pytest

from tests.solo.real_tutor import PAGE
from tutor.__main__ import main
from tutor.evaluation import BASELINES, systems
from tutor.evaluation.scoring import TYPOS_PER_QUESTION
from tutor.evaluation.systems import run_server

SOILS = Path(__file__).parents[3] / "demo" / "soils"
ASKED = ("so-001", "so-015", "so-029", "so-041", "so-049", "so-062", "so-067", "so-072")


@pytest.fixture(autouse=True)
def no_time_for_gpt2(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(systems, "WRITER_SECONDS_MAX", 0.0)


def questions_named(ids: Collection[str], folder: Path) -> Path:
    """A file with these questions about the second course."""
    lines = (SOILS / "questions.jsonl").read_text(encoding="utf-8").splitlines(keepends=True)
    path = folder / "questions.jsonl"
    path.write_text("".join(line for line in lines if json.loads(line)["id"] in ids), encoding="utf-8")
    return path


def test_evaluates_a_course_and_skips_the_baselines_that_need_a_download(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    questions = questions_named(ASKED, tmp_path)
    assert main(["evaluate", "--course", str(SOILS / "materials"), "--questions", str(questions)]) == 0
    made = capsys.readouterr()
    assert "skipped the baselines untuned and free" in made.err
    *table, line = made.out.splitlines()

    report = json.loads(line)
    assert (report["course"], report["questions"], report["answerable"]) == ("soils", 8, 4)
    assert report["retrieval"] == {"document_at_1": 1.0, "paragraph_at_5": 1.0}
    assert list(report["systems"]) == [
        "tutor",
        *(name for name in BASELINES if name not in ("untuned", "free")),
    ]
    for name, figures in report["systems"].items():
        assert figures["groundedness"] == 1.0, name
        assert set(figures["by_kind"]) == {"near_miss", "false_premise", "outside", "logistics"}
        assert 0 < figures["p50_seconds"] <= figures["p95_seconds"]
    assert report["systems"]["bm25"]["wrong_unanswerable"] == 1.0, "it always answers"
    assert report["systems"]["two-stage"]["answered_answerable"] >= 0.8
    assert report["slips"]["slips"] == 4 * TYPOS_PER_QUESTION
    assert report["slips"]["changed_without_slip"] == 0.0
    assert report["slips"]["slips_put_right"] > 0.0
    assert report["messages"]["messages"] == 4
    assert report["messages"]["answered_rightly_in_message"] > 0.5
    assert report["serving"]["cold_start_seconds"] > 0
    assert report["serving"]["peak_megabytes"] > 20, "Python with gRPC alone takes more"
    assert report["gates"]["groundedness >= 1.0"] is True

    assert any(row.startswith("with one typo") for row in table)
    assert table[0] == f"soils: 8 questions, 4 of them answerable; model {report['model']}"
    assert sum(row.startswith(("passed", "FAILED")) for row in table) == len(report["gates"])


@pytest.mark.long
@pytest.mark.usefixtures("prepared_finder")
def test_a_gpt2_named_by_its_folder_writes_the_free_answers(
    tiny_model: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    question = questions_named(ASKED[:1], tmp_path)
    arguments = ["--course", str(SOILS / "materials"), "--questions", str(question)]
    assert main(["evaluate", *arguments, "--model", str(tiny_model), "--baseline", "free"]) == 0
    made = capsys.readouterr()
    report = json.loads(made.out.splitlines()[-1])
    assert {name: figures["groundedness"] for name, figures in report["systems"].items()} == {
        "tutor": 1.0,
        "free": None,
    }


def test_the_peak_memory_excludes_the_parent_process() -> None:
    held = b"1" * 500_000_000
    ours = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
    with run_server(None) as server:
        server.ask([])
    assert 0 < server.peak_megabytes < ours / 2e6, f"we held {len(held)} more"


@pytest.mark.parametrize(
    ("course", "asked", "complaint"),
    [
        ("nowhere", SOILS / "questions.jsonl", "there are no files in nowhere"),
        (SOILS / "materials", "nowhere.jsonl", "cannot read the questions"),
    ],
)
def test_a_missing_file_is_one_line_of_output(
    course: Path, asked: Path, complaint: str, capsys: pytest.CaptureFixture[str]
) -> None:
    arguments = ["evaluate", "--course", str(course), "--questions", str(asked), "--baseline", "bm25"]
    assert main(arguments) == 1
    refusal = capsys.readouterr().err
    assert complaint in refusal
    assert refusal.count("\n") == 1


def test_the_server_does_not_import_the_cluster() -> None:
    program = (
        "import sys, tutor.__main__, tutor.service.server, tutor.service.loading\n"
        "print(sorted({name.split('.')[0] for name in sys.modules} & {'raft', 'storage', 'lms_cluster'}))"
    )
    made = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)
    assert made.stdout == "[]\n"


@pytest.mark.long
@pytest.mark.slow
@pytest.mark.parametrize(("options", "later_turns"), [([], 0.5), (["--alone"], 0.0)])
def test_one_student_asks_all_questions_in_a_row(
    options: list[str], later_turns: float, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "bread.md").write_text(PAGE)
    rows = [{"question": each, "spans": ["lactic acid"]} for each in ("what is sourdough", "why?")]
    (file := tmp_path / "questions.jsonl").write_text("\n".join(map(json.dumps, rows)))
    assert (
        main(["evaluate", "--course", str(tmp_path), "--questions", str(file), "--baseline=bm25", *options])
        == 0
    )
    assert (
        json.loads(capsys.readouterr().out.splitlines()[-1])["replies"]["tutor"]["continues"] == later_turns
    )
