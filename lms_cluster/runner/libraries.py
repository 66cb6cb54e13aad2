"""Tells a student which of their own imports are not installed."""

import re
import shlex
from typing import Final

from documents.exercises.imports import libraries_of
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import case, plain
from protos import lms_pb2 as lms

_NAMES_MAX: Final = 50
_PROBE: Final = (
    "import sys, importlib.util as u; [print('No', n) for n in sys.argv[1:] if not u.find_spec(n)]"
)


def show_missing(report: lms.TestReport, space: Workspace) -> None:
    """Adds a visible result without points. It does not depend on the run, so it reveals no hidden test.
    Raises Stopped."""
    paths = (*space.provided, *space.work, *space.settings.exercise.student_files)
    if not (names := libraries_of(space.work, paths) - libraries_of(space.starter, ())):
        return
    command = shlex.join(["python3", "-c", _PROBE, *sorted(names)[:_NAMES_MAX]])
    printed = plain(space.with_work({}).shell(command, {"empty": b""}).output)
    if missing := re.findall(r"(?m)^No (\w+)$", printed):
        text = (
            f"Your work imports {', '.join(missing)}, which is not installed here. Tests that need it fail. "
            "Remove the import, or ask your instructor."
        )
        step = case("Imports of your files", lms.TEST_STATUS_FAILED, text, text)
        step.max_score, step.visibility = 0, lms.TEST_VISIBILITY_VISIBLE
        report.tests.insert(0, step)
