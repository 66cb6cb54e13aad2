"""Gradescope's layout: `run_autograder` writes results/results.json."""

import html
import json
import re
from collections.abc import Mapping
from datetime import UTC
from decimal import Decimal, InvalidOperation
from pathlib import Path
from typing import Any, Final, Literal

from documents.exercises.hidden_tests import VISIBILITIES
from documents.exercises.trees import Files, unix_text
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.reports import BrokenTests, case, plain, require_few_enough
from lms_cluster.runner.sandbox import Task
from protos import lms_pb2 as lms
from protos.limits import SCORE_MAX, SCORE_UNIT
from protos.runner_pb2 import Run

RESULTS: Final = "/autograder/results/results.json"
UNCONFINED: Final = "/autograder/results/unconfined"
"""confine.py creates it if it cannot work."""

_STATUSES: Final = {"passed": lms.TEST_STATUS_PASSED, "failed": lms.TEST_STATUS_FAILED}
_LINE_END: Final = re.compile(r"<(?:br ?/?|/(?:p|div|li|tr|pre|h[1-6]))>", re.IGNORECASE)
_TAG: Final = re.compile(r"</?[A-Za-z][^<>]*>")


def task(run: Run, suite: Suite, submission: Files) -> Task:
    """Raises BrokenTests."""
    if "run_autograder" not in suite.files:
        raise BrokenTests("The tests have no file run_autograder.")
    source = _without_subtests(suite.files) if run.settings.exercise.kind else suite.files
    files = {
        "/autograder/run_autograder": unix_text(suite.files["run_autograder"]),
        "/autograder/confine": Path(__file__).with_name("confine.py").read_bytes(),
        "/autograder/submission_metadata.json": json.dumps(_metadata(run)).encode(),
        **{f"/autograder/source/{path}": content for path, content in source.items()},
        **{f"/autograder/submission/{path}": content for path, content in submission.items()},
    }
    folders = ("/autograder/results", "/autograder/submission")
    return Task(["/autograder/run_autograder"], "/autograder", files, folders, [RESULTS, UNCONFINED])


def _without_subtests(files: Files) -> Files:
    """gradescope-utils omits a test whose subtest fails. A failure in a plain block is reported."""
    code = {path: content for path, content in files.items() if path.endswith(".py")}
    whole = b"".join(code.values())
    if b"JSONTestRunner" not in whole or b"addSubTest" in whole:
        return files
    block = b"with (lambda *_, **__: memoryview(bytes()))("  # it does nothing, and needs no import
    return {**files, **{path: each.replace(b"with self.subTest(", block) for path, each in code.items()}}


def _metadata(run: Run) -> dict[str, object]:
    """A runner does not learn whose work it tests, nor their earlier results."""

    def time(name: Literal["submitted_at", "due", "cutoff"]) -> str | None:
        moment = getattr(run, name).ToDatetime(UTC)
        return moment.isoformat(timespec="microseconds") if run.HasField(name) else None

    return {
        "id": run.attempt,
        "created_at": time("submitted_at"),
        "assignment": {
            "id": 0,
            "course_id": 0,
            "title": run.assignment_title,
            "total_points": f"{run.points}.0",
            "release_date": None,
            "due_date": time("due") or time("submitted_at"),
            "late_due_date": time("cutoff"),
            "group_size": None,
            "group_submission": False,
        },
        "submission_method": "upload",
        "users": [{"id": 0, "name": "Student", "email": "student@example.invalid"}],
        "previous_submissions": [],
    }


def read_results(content: bytes) -> lms.TestReport:
    """Raises BrokenTests."""
    try:
        results = json.loads(content.decode("utf-8-sig", errors="replace"), strict=False)
    except (ValueError, RecursionError) as error:
        raise BrokenTests(f"results.json is not valid JSON: {error}") from None
    tests = results.get("tests") or [] if isinstance(results, dict) else None
    if not isinstance(tests, list) or not all(isinstance(test, dict) for test in tests):
        raise BrokenTests('results.json must be an object, and its "tests" a list of objects.')
    require_few_enough(len(tests))
    if all(each.get("score") is None for each in (results, *tests)):
        raise BrokenTests("results.json has no score, neither at the top nor in a test.")
    return lms.TestReport(
        tests=[_test(test, position, results) for position, test in enumerate(tests, start=1)],
        score=_score(results, "score"),
        output=_text(results, "output", None),
        visibility=_visibility(results, "visibility"),
        stdout_visibility=_visibility(results, "stdout_visibility"),
    )


def _test(test: Mapping[str, Any], position: int, results: Mapping[str, Any]) -> lms.TestCase:
    score, maximum = _score(test, "score"), _score(test, "max_score")
    if maximum and maximum < 0:
        raise BrokenTests('results.json has a negative "max_score".')
    is_full = score is None or (score > 0 if maximum is None else score >= maximum)
    status = _STATUSES.get(str(test.get("status")), _STATUSES["passed" if is_full else "failed"])
    name = f"{_text(test, 'number', None)} {_text(test, 'name', results.get('test_name_format'))}"
    output = _text(test, "output", results.get("test_output_format"))
    message = _reason(output) if status == lms.TEST_STATUS_FAILED else ""
    result = case(name.strip() or f"Test {position}", status, message, output)
    result.score, result.max_score = score or 0, maximum or 0
    result.visibility = _visibility(test, "visibility")
    return result


def _reason(output: str) -> str:
    """Gradescope's library for Python puts it after what the test has printed."""
    reason = output.rpartition("Test Failed: ")[2].strip()
    return reason.rpartition("\n")[2] if "Traceback (most recent call last)" in reason else reason


def _score(values: Mapping[str, Any], key: str) -> int | None:
    if values.get(key) is None:
        return None
    try:
        number = Decimal(str(values[key])) if isinstance(values[key], int | float | str) else None
        if number is not None and number.copy_abs() <= SCORE_MAX // SCORE_UNIT:
            return round(number * SCORE_UNIT)
    except InvalidOperation:
        pass
    raise BrokenTests(f'results.json has a "{key}" that is not a number up to {SCORE_MAX // SCORE_UNIT:,}.')


def _visibility(values: Mapping[str, Any], key: str) -> lms.TestVisibility.ValueType:
    if values.get(key) is None:
        return lms.TEST_VISIBILITY_UNSPECIFIED
    if not isinstance(values[key], str) or values[key] not in VISIBILITIES:
        raise BrokenTests(f'results.json has a "{key}" that is none of {", ".join(VISIBILITIES)}.')
    return VISIBILITIES[values[key]]


def _text(values: Mapping[str, Any], key: str, default_format: object) -> str:
    text = str(values[key]) if isinstance(values.get(key), str | int | float) else ""
    if values.get(f"{key}_format", default_format) in ("html", "simple_format"):
        # Python refuses to convert a number with thousands of digits.
        text = html.unescape(re.sub(r"&#\d{9,}", "", _TAG.sub("", _LINE_END.sub("\n", text))))
    return plain(text)
