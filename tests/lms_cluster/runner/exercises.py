"""Sample exercises, and their reports."""

import json
import os
from pathlib import Path
from threading import Event

import pytest

from documents.exercises.proposal import propose
from documents.exercises.trees import unpacked
from lms_cluster.classroom.autograding.visibility import shown_report
from lms_cluster.runner.environments import Environment
from lms_cluster.runner.runs import report_of
from lms_cluster.runner.sandbox import Sandbox
from protos import lms_pb2 as lms
from protos.limits import RUN_LIMITS_DEFAULT, SCORE_UNIT
from protos.runner_pb2 import Run
from tests.lms_cluster.course_files import zipped
from tests.sandboxes import require_sandbox

TESTS = "from hw import f\ndef test_zero(): assert f(0) == 0\ndef test_three(): assert f(3) == 6\n"
RIGHT, WRONG = "def f(n): return 2 * n", "def f(n): return 0"
NOTEBOOKS = os.environ.get("HOMEROOM_NOTEBOOK_ENVIRONMENT", "")
needs_junit = pytest.mark.skipif(
    not Path("/usr/share/java/junit-platform-console.jar").exists(), reason="needs junit5"
)
WORKFLOW = ".github/workflows/classroom.yml"


def report(
    tree: dict, work: dict, *, check: int = 0, folder: str = "", stored: bool = False, **given: object
) -> lms.TestReport:
    require_sandbox()
    contents = {"tests": zipped(tree), "work": zipped(work)}
    limits = RUN_LIMITS_DEFAULT | {"seconds": 600}
    settings = lms.AutograderSettings(tests={"sha256": "tests"}, limits=limits, **given)
    settings.exercise.CopyFrom(propose(unpacked(contents["tests"]), settings))
    if stored:  # as 0.6.0 has proposed it
        settings.exercise.kind = lms.TEST_KIND_SCRIPT
    settings.layout = lms.TEST_LAYOUT_GRADESCOPE if "run_autograder" in tree else lms.TEST_LAYOUT_JUNIT
    run = Run(settings=settings, files=[{"name": "work.zip", "sha256": "work"}], setup_check=check)
    return report_of(
        run,
        contents,
        Sandbox(Environment([*map(Path, folder.split(":"))]) if folder else Environment.own()),
        Event(),
    )


def score(result: lms.TestReport, *, is_whole: bool = True) -> tuple[float, ...]:
    assert not result.failure and not result.exceeded and result.is_whole == is_whole, result
    return tuple(
        sum(getattr(each, name) for each in result.tests) / SCORE_UNIT for name in ("score", "max_score")
    )


def seen(result: lms.TestReport, **settings: object) -> str:
    return str(shown_report(result, lms.AutograderSettings(**settings)))


def notebook(*cells: tuple[str, dict]) -> str:
    empty = {"cell_type": "code", "outputs": [], "execution_count": None}
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    listed = [{"source": source, "metadata": metadata, **empty} for source, metadata in cells]
    return json.dumps(
        {"cells": listed, "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 4}
    )


def workflow(*steps: dict) -> str:
    graders = [{"uses": "autograding-io-grader@v1", "with": {"test-name": "step", **each}} for each in steps]
    return json.dumps({"jobs": {"tests": {"steps": graders}}})
