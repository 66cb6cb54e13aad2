"""Notices work that ends a test program with status 0, which looks as if all tests had passed.

In a control run, a test program in C, C++ or Python must prove that it has reached its own end. A parent
process reports every other end with status 0, whatever has caused it and whatever a script does afterwards.
In Java and JavaScript, the stack at the exit shows whether the work has caused it.
Not every program can be watched, so another control run marks the calls of exit in the work.
Where the watch gives no answer, work gets no score if it names a way to exit or its language is unknown.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

from documents.exercises.roles import is_test
from documents.exercises.trees import CODE, HEADERS, Files, name_of, stem_of
from lms_cluster.runner.junit import RESULTS, WORK
from lms_cluster.runner.kinds import inline_tests
from lms_cluster.runner.kinds.callers import COMMAND, NODE, Callers
from lms_cluster.runner.kinds.languages import MAIN, may_exit
from lms_cluster.runner.kinds.workspace import SCRIPT, Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests
from lms_cluster.runner.sandbox import Outcome, Task

_C: Final = (".c", ".cc", ".cpp", ".cxx")
_WATCHED: Final = (*_C, *NODE, ".py", ".java")
_WATCH: Final = "/autograder/watch/homeroom_exit_watch"
_IN_HEADER: Final = b"""#ifndef HOMEROOM_END
#define HOMEROOM_END(status) (status)
#define HOMEROOM_EXEC(name) name
#endif
"""
"""A header's exit ends the tests only where a test program includes it."""
_IN_PYTHON: Final = """__import__("sys").path.append("/autograder/watch")
__import__("homeroom_exit_watch").run({source!r}, globals(), {work!r})
"""
_INLINE: Final = "/autograder/watch/inline.py"
_IN_INLINE: Final = '__import__("homeroom_exit_watch").run_inline(globals(), {work!r})'
_IN_JAVA: Final = b"""
try { new java.io.File("/autograder/results/watched-java").createNewFile(); }
catch (java.io.IOException $error) {}
Runtime.getRuntime().addShutdownHook(new Thread(() -> Thread.getAllStackTraces().values().forEach($stack -> {
  String $text = java.util.Arrays.toString($stack);
  for (String $name : new String[] {%s})
    if ($text.contains("Shutdown.exit") && $text.contains("(" + $name + ":"))
      try { java.io.File.createTempFile("early-exit-", "", new java.io.File("/autograder/results")); }
      catch (java.io.IOException $error) {}
})));
"""
_IN_NODE: Final = b"""
require("fs").writeFileSync("/autograder/results/watched-node", "");
process.on("exit", (status) => {
  Error.stackTraceLimit = Infinity;
  const hasWork = (text) => [%s].some((name) => text.includes(`/${name}:`));
  const isInline = process.execArgv.some((option) => /^(-p?e|-p|--eval|--print)($|=)/.test(option));
  if (!status && hasWork(new Error().stack) && (isInline || !hasWork(`${process.argv[1]}:`)))
    require("fs").writeFileSync(`/autograder/results/early-exit-${process.pid}`, "");
});
"""
_JAVA_MAIN: Final = re.compile(rb"\bvoid main ?\([^(){};]{0,80}\)[\w\s.,]{0,200}\{")
_JAVA_CLASS: Final = re.compile(rb"(?m)^(?:\w+ ){0,3}class \w[^{};]{0,200}\{")
_EXEC: Final = re.compile(rb"\b(?P<exec>exec(?:l[pe]?|vp?e?)) ?\(")
_EXIT: Final = re.compile(
    rb"(?<!void )(?<!def )(?<![\w.])(?<!->)"
    rb"(?:(?:(?:java\.lang\.)?System\.|process\.|sys\.|quick_|_)?exit|_Exit"
    rb"|Runtime\.getRuntime\(\)\.(?:exit|halt))\s*\((?=(\s*\))?)"
)
_FUNCTION: Final = re.compile(rb"(?m)^\w[\w *]{0,80}[ *](\w+) ?\([^(){};]*\)\s*\{")
_STATUS: Final = 97
_MARKS: Final = {
    "py": rb"%d or ",
    "java": rb'System.out.printf("work\texits%%n") != null ? %d : ',
}
"""A script can replace the status. With the tab, a quoted line of the source differs from what it prints."""
_REPORTED: Final = re.compile(rb"\A%d\n\Z|\] Error %d\b|work\texits" % (_STATUS, _STATUS))
"""This finds the status in the result of a step or in the message of make, and the printed line."""


class _Ends(NamedTuple):
    early: int = 0
    are_watched: bool = False
    """The watch has started, and the tests have passed with it."""


def require_finished(space: Workspace, command: str, passes: Callable[[Workspace], bool]) -> None:
    """Raises BrokenTests if the work ends the tests more often than the solution, or can do so unseen."""
    callers = Callers(space, command)
    if not callers.programs:
        return
    watched, marked = (_compared(space, callers, each, passes) for each in (_watched, _marked))
    if marked.early:  # the solution calls exit too, so the tests expect it
        return
    tests = [path for path in callers.programs if not callers.is_helper(path)]
    can_halt = any(b".halt(" in source for source in space.work.values())  # which skips Java's watch
    if watched.are_watched and not (watched.early or can_halt):
        tests = [path for path in tests if not (path.endswith(_WATCHED) or path in callers.inline)]
    if tests and (path := _file_with_exit(space, callers, tests)):
        raise BrokenTests(
            f"The runner cannot tell whether {path} exits the test program before {min(tests)} has run "
            "to its end. Grade the work yourself."
        )


def _compared(
    space: Workspace,
    callers: Callers,
    prepare: Callable[[Workspace, Callers], Workspace | None],
    passes: Callable[[Workspace], bool],
) -> _Ends:
    """Raises BrokenTests if the work has more early ends than the solution."""

    def ends_of(work: Files) -> _Ends:
        control = prepare(space.with_work(work), callers) if work else None
        return _ends(control, callers.command, passes) if control else _Ends()

    ends = ends_of(space.work)
    if ends.early and ends.early > ends_of(space.solution).early:
        raise BrokenTests(
            "The work exits the test program, so some tests may not have run. Grade the work yourself."
        )
    return ends


def _ends(control: Workspace, command: str, passes: Callable[[Workspace], bool]) -> _Ends:
    has_passed = False
    with suppress(BrokenTests, Stopped):
        has_passed = passes(control)
    if not Callers(control, command).programs:
        return _Ends(are_watched=has_passed)
    names = [path.removeprefix(f"{RESULTS}/") for each in control.outcomes for path in each.results]
    early = sum(name.startswith("early-exit-") for name in names) + sum(
        each.exit_status == _STATUS or any(map(_REPORTED.search, each.results.values()))
        for each in control.outcomes
    )
    return _Ends(early, has_passed and any(name.startswith("watched-") for name in names))


def _file_with_exit(space: Workspace, callers: Callers, tests: list[str]) -> str:
    """Returns code of the work, or of a helper that it names, that may exit with status 0."""
    words = set(re.findall(rb"\w+", b" ".join(space.work.values())))
    for path, source in sorted(space.files.items()):
        if path not in callers.languages or path in tests:
            continue
        names = {stem_of(path).encode(), *_FUNCTION.findall(source)} - {b"main"}
        if (path in space.work or names & words) and may_exit(callers.languages[path], source):
            return path
    return ""


def _watched(space: Workspace, callers: Callers) -> Workspace | None:
    """Returns None if no test program can be watched."""
    words = set(re.findall(rb"\w+", b" ".join(space.work.values())))
    names, programs = list(map(name_of, space.work)), callers.programs
    listed, changed = json.dumps(names)[1:-1].encode(), {}
    for path, source in space.provided.items():
        if path.endswith(".py") and any(each.endswith(".py") for each in programs):
            changed[path] = _IN_PYTHON.format(source=source, work=names).encode()
        elif path.endswith(_C) and path in programs and _belongs_to_tests(path, source, words):
            changed[path] = _watched_c(source, words)
        elif path.endswith(HEADERS) and _EXIT.search(source) and any(each.endswith(_C) for each in programs):
            changed[path] = _IN_HEADER + _with_own_ends(source, words)
        elif path.endswith(".java") and path in programs and _JAVA_MAIN.search(source):
            changed[path] = _JAVA_MAIN.sub(lambda start: start[0] + _IN_JAVA % listed, source)
        elif path.endswith(".java") and path in programs and b"@Test" in source:
            changed[path] = _JAVA_CLASS.sub(
                lambda start: start[0] + b"static {%s}" % (_IN_JAVA % listed), source
            )

    def sandbox(task: Task) -> Outcome:
        files = {**task.files, **{f"{WORK}/{path}": source for path, source in changed.items()}}
        for end in (".h", ".py"):
            files[_WATCH + end] = Path(__file__).with_name(f"exit_watch{end}").read_bytes()
        files[f"{_WATCH}.cjs"] = _IN_NODE % listed
        files[_INLINE] = _IN_INLINE.format(work=names).encode()
        for path in files.keys() & {
            SCRIPT if each == COMMAND else f"{WORK}/{each}" for each in callers.inline
        }:
            files[path] = inline_tests.PYTHON.sub(rb"\g<0> " + _INLINE.encode(), files[path])
        command = ["env", f"NODE_OPTIONS=--require {_WATCH}.cjs", *task.command]
        return space.sandbox(replace(task, command=command, files=files))

    is_watched = changed or callers.inline or any(path.endswith(NODE) for path in programs)
    return replace(space, sandbox=sandbox) if is_watched else None


def _belongs_to_tests(path: str, source: bytes, words_of_work: set[bytes]) -> bool:
    """A library for the work does not, because it can be linked with the work's own main function."""
    functions = _FUNCTION.findall(source)
    is_apart = functions and words_of_work.isdisjoint(functions)
    return bool(is_test(path) or MAIN.search(source) or is_apart)


def _with_own_ends(source: bytes, words_of_work: set[bytes]) -> bytes:
    """An exit or exec in the tests is their own end, unless it is in a function that the work can call."""
    functions = list(_FUNCTION.finditer(source))

    def own_end(call: re.Match[bytes]) -> bytes:
        names = [each[1] for each in functions if each.start() < call.start()]
        is_shared = names and names[-1] in words_of_work - {b"main"}
        if is_shared:
            return call[0]
        return b"HOMEROOM_EXEC(%s)(" % call["exec"] if call["exec"] else call[0][:-1] + b" HOMEROOM_END("

    return re.sub(_EXIT.pattern + b"|" + _EXEC.pattern, own_end, source)


def _watched_c(source: bytes, words_of_work: set[bytes]) -> bytes:
    source = _with_own_ends(source, words_of_work)
    source = re.sub(rb"\bfork ?\(\)", b"homeroom_fork()", source)
    return f'#include "{_WATCH}.h"\n'.encode() + source


def _marked(space: Workspace, callers: Callers) -> Workspace | None:
    """Returns None if the work names no exit, or if the marks could only hit a program of its own."""
    if callers.inline == callers.programs and not any(path.endswith(NODE) for path in space.work):
        return None
    work = {path: _with_marks(path, source) for path, source in space.work.items()}
    return space.with_work(work) if work != space.work else None


def _with_marks(path: str, source: bytes) -> bytes:
    if not path.endswith(CODE):
        return source
    mark = _MARKS.get(path.rpartition(".")[2], b"1 > 0 ? %d : ") % _STATUS
    return _EXIT.sub(lambda call: call[0] + mark + (b"0" if call[1] else b""), source)
