"""Notices work that ends a test program with status 0, which looks as if all tests had passed.

A control run gives each exit in the work another status, and shows whether the tests end with that.
The exit also prints a line, because a script can replace the status.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from documents.exercises.roles import python_imports
from documents.exercises.trees import CODE, SOURCES, Files, stem_of
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests

_STATUS: Final = 97
_ALIASES_MAX: Final = 20
_NAMES: Final = (
    rb"(?:(?:java\.lang\.)?System\.|process\.|quick_|_)?exit|_Exit|Runtime\.getRuntime\(\)\.(?:exit|halt)"
)
_PYTHON_NAMES: Final = rb"(?:(?:sys|os|builtins|parser)\.)?(?:_?exit|quit)|raise SystemExit"
_ALIAS: Final = re.compile(
    rb"\b(?:_?exit|sys|os) as (\w+)|#define +(\w+) +_?exit\b(?! ?\()"
    rb"|\b(\w+)(?:\)\(int\))? ?= ?(?:\w+\.)?(?:_?exit|quit)\b(?! ?\()"
)
_PRINTS: Final = {
    "py": rb"__import__('os').write(1, b'work\texits')",
    "java": rb'System.out.printf("work\texits%n") != null',
    "js": rb'!console.log("work\texits")',
    **dict.fromkeys(("c", "cc", "cpp", "cxx", "h", "hpp"), rb'__builtin_puts("work\texits") >= 0'),
}
"""These conditions are true. With the tab, a quoted line of the source differs from what it prints."""
_SURVIVES: Final = re.compile(rb"\bfork ?\(|multiprocessing|(?<!raise )SystemExit|SecurityManager|longjmp")
"""With such code, the tests can go on after an exit, so only the status tells."""
_REPORTED: Final = re.compile(rb"\A%d\n\Z|\] Error %d\b|work\texits" % (_STATUS, _STATUS))
"""This finds the status in the result of a step or in the message of make, and the printed line."""


def require_finished(space: Workspace, run: Callable[[Workspace], object]) -> None:
    """Raises BrokenTests if the work ends the tests and the solution does not."""
    if _ends_tests(space, space.work, run) and not _ends_tests(space, space.solution, run):
        raise BrokenTests(
            "The work exits the test program, so some tests may not have run. Grade the work yourself."
        )


def _ends_tests(space: Workspace, work: Files, run: Callable[[Workspace], object]) -> bool:
    prints = not any(_SURVIVES.search(each) for path, each in space.files.items() if path.endswith(CODE))
    marked = {path: _marked(path, content, prints=prints) for path, content in work.items()}
    if marked == work or not _has_test_program(space):
        return False
    control = space.with_work(marked)
    with suppress(BrokenTests, Stopped):
        run(control)
    return _has_test_program(control) and any(
        each.exit_status == _STATUS or any(map(_REPORTED.search, each.results.values()))
        for each in control.outcomes
    )


def _marked(path: str, content: bytes, *, prints: bool) -> bytes:
    if not path.endswith(CODE):
        return content
    condition = _PRINTS.get(path.rpartition(".")[2] if prints else "", b"1 > 0")
    names, instead = _NAMES, b"%s ? %d : " % (condition, _STATUS)
    if path.endswith(".py"):
        names, instead = _PYTHON_NAMES, b"%s and %d or " % (condition, _STATUS)
        content = re.sub(rb"unittest\.main\((?:verbosity ?= ?\d)?\)", b"exit()", content)
        content = re.sub(rb"\braise SystemExit\b(?! ?\()", rb"\g<0>()", content)
    for alias in _ALIAS.findall(content)[:_ALIASES_MAX]:
        names += rb"|%s(?:\._?exit)?" % b"".join(alias)
    call = rb"(?<!void )(?<!def )(?<![\w.>])(?:%s)\s*\((?=(\s*\))?)" % names
    return re.sub(call, lambda each: each[0] + instead + (b"0" if each[1] else b""), content)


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
