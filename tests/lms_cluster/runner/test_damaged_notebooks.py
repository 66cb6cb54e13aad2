"""A damaged notebook gets its points, or no score."""

import json

import pytest

from documents.exercises.placing import place
from lms_cluster.runner.kinds.notebook_repair import repaired
from protos.rules.failure_reasons import FailureReason
from tests.lms_cluster.runner.exercises import NOTEBOOKS, RIGHT, WRONG, notebook, report, score


def cell(name: str, text: str, points: int = 0) -> tuple[str, dict]:
    marks = {"grade_id": name, "schema_version": 3, "locked": False, "solution": not points}
    return text, {"nbgrader": marks | ({"grade": True, "points": points} if points else {"grade": False})}


ANSWER, MISTAKE = cell("f", RIGHT), cell("f", WRONG)
ZERO, THREE = cell("zero", "assert f(0) == 0", 1), cell("three", "assert f", 2)
HIDDEN = cell("three", "assert f\n### BEGIN HIDDEN TESTS\nassert f(3) == 6\n### END HIDDEN TESTS", 2)
LATER = ("del f", {})
SOURCE = notebook(cell("f", f"### BEGIN SOLUTION\n{RIGHT} # SECRET\n### END SOLUTION"), ZERO, HIDDEN, LATER)


@pytest.mark.parametrize(
    ("cells", "names", "doubtful"),
    [
        ([ANSWER, ZERO, THREE, LATER], "f zero three -", ""),
        ([ANSWER, ANSWER, ZERO, THREE], "- f zero three", ""),
        ([ANSWER, MISTAKE, ZERO, THREE], "- f zero three", "three zero"),
        ([ZERO, (RIGHT, {}), THREE], "zero - three", "three zero"),
        ([ANSWER, ZERO, THREE, cell("three", "print(f)", 2)], "f zero three -", "three"),
        ([ANSWER, LATER], "f zero three -", ""),
        ([(RIGHT, {}), THREE], "- zero three", "zero"),
        ([(text, {}) for text, _marks in (ANSWER, ZERO, THREE)], "- zero three", ""),
        ([cell("of_another_sheet", RIGHT), ZERO, THREE], "- zero three", ""),
    ],
)
def test_each_test_cell_is_there_once_and_after_its_answer(cells: list, names: str, doubtful: str) -> None:
    repair = repaired("hw.ipynb", SOURCE.encode(), notebook(*cells).replace("python3", "conda").encode())
    marks = (each["metadata"].get("nbgrader", {}) for each in json.loads(repair.content)["cells"])
    assert [each.get("grade_id", "-") for each in marks] == names.split()
    assert sorted(repair.doubtful) == doubtful.split()
    assert RIGHT.encode() in repair.content and not any(
        each in repair.content for each in (b"SECRET", b"conda")
    )


@pytest.mark.parametrize("name", ["Ada's work.ipynb", "hw.ipynb.json", "Copy of hw.ipynb.txt"])
def test_the_only_notebook_is_tested_under_any_name(name: str) -> None:
    assert place([(name, b"{}")], "", ["hw.ipynb"]).origins == {"hw.ipynb": name}


@pytest.mark.parametrize(
    ("work", "reason"),
    [
        ({"hw.ipynb": SOURCE[:99]}, FailureReason.DAMAGED_NOTEBOOK),
        ({"hw.ipynb": '{"cells": [1]}'}, FailureReason.DAMAGED_NOTEBOOK),
        ({"a.ipynb": SOURCE, "b.ipynb": SOURCE}, FailureReason.MISSING_NOTEBOOK),
        ({"hw.html": "<p>"}, FailureReason.MISSING_NOTEBOOK),
    ],
)
def test_work_without_a_readable_notebook_has_no_score(work: dict, reason: str) -> None:
    result = report({"source/a/hw.ipynb": SOURCE}, work)
    assert result.failure and result.output == reason


@pytest.mark.long
@pytest.mark.skipif(not NOTEBOOKS, reason="HOMEROOM_NOTEBOOK_ENVIRONMENT names no environment")
@pytest.mark.parametrize(
    ("cells", "points"),
    [
        ([ANSWER, ANSWER, ZERO, ZERO, LATER], 3),
        ([(text, {}) for text, _marks in (MISTAKE, ZERO, THREE)], 1),
        ([cell("f", "("), ZERO, THREE], 0),
        ([ANSWER, MISTAKE, ZERO, THREE], None),
        ([ZERO, THREE, (RIGHT, {})], None),
    ],
)
def test_nbgrader_scores_a_notebook_unless_its_damage_may_cost_points(
    cells: list, points: int | None
) -> None:
    result = report({"source/a/hw.ipynb": SOURCE}, {"hw.ipynb": notebook(*cells)}, folder=NOTEBOOKS)
    assert result.output == FailureReason.DAMAGED_NOTEBOOK if points is None else score(result) == (points, 3)
