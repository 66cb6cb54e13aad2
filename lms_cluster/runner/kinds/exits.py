"""Notices work that ends a test program with status 0, which looks as if all tests had passed.

A control run gives each exit in the work another status, and shows whether the tests end with that.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from documents.exercises.roles import python_imports
from documents.exercises.trees import SOURCES, Files, stem_of
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests

_STATUS: Final = 97
_EXIT: Final = re.compile(rb"(?<!void )(?<![\w.>])(?:System\.|process\.|quick_|_)?exit ?\((\))?")
_PYTHON_EXIT: Final = re.compile(
    rb"(?<!def )(?<![\w.])(?:exit|quit|sys\.exit|os\._exit|raise SystemExit) ?\((\))?"
)
_REPORTED: Final = re.compile(rb"\A%d\n\Z|\] Error %d\b" % (_STATUS, _STATUS))
"""This finds the status in the result of a step, and in the message of make."""


def require_finished(space: Workspace, run: Callable[[Workspace], object]) -> None:
    """Raises BrokenTests if the work ends the tests and the solution does not."""
    if _ends_tests(space, space.work, run) and not _ends_tests(space, space.solution, run):
        raise BrokenTests(
            "The work exits the test program, so some tests may not have run. Grade the work yourself."
        )


def _ends_tests(space: Workspace, work: Files, run: Callable[[Workspace], object]) -> bool:
    marked = {path: _marked(path, content) for path, content in work.items()}
    if marked == work or not _has_test_program(space):
        return False
    control = space.with_work(marked)
    with suppress(BrokenTests, Stopped):
        run(control)
    return _has_test_program(control) and any(
        each.exit_status == _STATUS or any(map(_REPORTED.search, each.results.values()))
        for each in control.outcomes
    )


def _marked(path: str, content: bytes) -> bytes:
    if not path.endswith(SOURCES):
        return content
    call, instead = _EXIT, b"1 > 0 ? %d : "
    if path.endswith(".py"):
        call, instead = _PYTHON_EXIT, b"%d or "
        content = content.replace(b"unittest.main()", b"exit()")
        content = re.sub(rb"\braise SystemExit\b(?! ?\()", rb"\g<0>()", content)
    return call.sub(lambda each: each[0].rstrip(b")") + (b"%d)" if each[1] else instead) % _STATUS, content)


def _has_test_program(space: Workspace) -> bool:
    """Tells whether the run has read code that can call the work. A program of its own may exit."""
    modules = {stem_of(part) for path in space.work for part in path.split("/")}
    return any(
        not modules.isdisjoint("/".join(python_imports(space.provided[path])).split("/"))
        if path.endswith(".py")
        else re.search(rb"(?i)assert|test|check|expect", path.encode() + space.provided[path])
        for path in space.used & space.provided.keys()
        if path.endswith(SOURCES) and not path.endswith((".h", ".hpp"))
    )
