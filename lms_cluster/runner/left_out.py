"""Makes sure that no score depends on the files that were left out to keep later tests secret.

The last run has the whole tree and repeats all tests, so it shows what the earlier runs should have given.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from typing import Final

from documents.exercises.hidden_tests import Visibility, files_of_tests, hidden_files
from documents.exercises.trees import Files
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests
from protos import lms_pb2 as lms

_FILES_SHOWN: Final = 10
_REPEATS: Final = 3
"""Chance repeats a difference in at most one of four tries."""


def reports_of(
    runs: Mapping[Visibility, Files], space: Workspace, run: Callable[[Workspace], lms.TestReport]
) -> dict[Visibility, lms.TestReport]:
    """Raises BrokenTests, Stopped."""
    *earlier, last = runs
    whole, reports = run(space), {}
    for level in earlier:
        tree, exercise = runs[level], space.settings.exercise
        lacking = {path for path in space.used if tree.get(path) != space.provided.get(path)}
        tests = hidden_files(space.provided, exercise).union(*files_of_tests(space.provided, exercise))
        try:
            reports[level] = run(replace(space, provided=tree))
        except BrokenTests as error:
            if not lacking:
                raise
            raise BrokenTests(f"{error}\n{_advice(lacking - tests or lacking)}") from error
        lacks_data = bool(lacking - tests)
        names = _differing(reports[level], whole, lacks_data=lacks_data) if lacking else set()
        for _ in range(_REPEATS):
            if names:  # a test with random values can differ whatever the files are
                control = space.with_work(space.work)
                names &= _differing(run(replace(control, provided=tree)), run(control), lacks_data=lacks_data)
        if names:
            raise BrokenTests(
                f"{min(names)} has another result with all files. {_advice(lacking - tests or lacking)}"
            )
    return reports | {last: whole}


def _differing(part: lms.TestReport, whole: lms.TestReport, *, lacks_data: bool) -> set[str]:
    """Returns the names of such tests. A later test can crash the whole run or its build."""
    failed = {test.name: test.message for test in whole.tests if test.status == lms.TEST_STATUS_FAILED}
    has_run = any(test.status == lms.TEST_STATUS_PASSED for test in whole.tests)
    own = {test.name for test in part.tests if test.status == lms.TEST_STATUS_FAILED}
    names = own - failed.keys() if has_run else set()
    if lacks_data:  # a loop over missing files passes
        names |= {test.name for test in part.tests if failed.get(test.name)} - own
    return names


def _advice(paths: Collection[str]) -> str:
    return (
        f"The visible tests run without all or part of {', '.join(sorted(paths)[:_FILES_SHOWN])}. If they "
        "need a file that is not hidden, name it in a visible test or a starter file. A comment is enough."
    )
