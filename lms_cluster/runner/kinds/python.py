"""Tests for pytest or unittest, and doctests."""

import ast
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Final

from documents.exercises.hidden_tests import parsed
from documents.exercises.proposal import doctest_texts
from documents.exercises.roles import is_test, python_imports, python_tests
from documents.exercises.trees import Files, folder_of, stem_of, text_of
from lms_cluster.runner import plain_pytest
from lms_cluster.runner.junit import WORK
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT, STUDENT_FILES_MAX

_DOCTESTS_FILE: Final = "test_doctests.py"
_DOCTESTS: Final = """
import doctest, importlib, re, pytest

def weighted(name):
    examples = doctest.DocTestParser().get_examples(EXAMPLES[name][1])
    count = sum(not each.options.get(doctest.SKIP) for each in examples)
    return pytest.param(name, marks=[pytest.mark.weight(count)])

@pytest.mark.parametrize("name", [weighted(name) for name in EXAMPLES])
def test_doctest(name):
    module, text = EXAMPLES[name]
    test_doctest.__score__ = 0
    names = vars(importlib.import_module(module)) if module else {"__name__": "__main__"}
    test, lines = doctest.DocTestParser().get_doctest(text, names, name, None, 0), []
    flags = sum(doctest.OPTIONFLAGS_BY_NAME[each] for each in OPTIONS)
    failed = doctest.DocTestRunner(verbose=False, optionflags=flags).run(test, out=lines.append).failed
    test_doctest.__score__ = weighted(name).marks[0].args[0] - failed
    if failed:
        failure = lines[0].partition("Failed example:")[2]
        pytest.fail(re.sub(r"(?s)Traceback .*(?=File )", "", failure), pytrace=False)
"""


def run_pytest(space: Workspace) -> lms.TestReport:
    """Raises BrokenTests, Stopped."""
    chosen = space.settings.exercise.test_files
    is_listed = 0 < len(chosen) < STUDENT_FILES_MAX
    tests = [path for path in python_tests(space.provided) if path in chosen or not is_listed]
    report = _run(space, space.files, tests)
    if report.is_whole or not any(test.score for test in report.tests):
        return report
    if space.starter:
        report = _with_unloaded_tests(report, space.with_work(space.starter), tests)
    if space.settings.full_score and any(test.name in tests and test.max_score for test in report.tests):
        # Nothing has shown that the file can load, so an error in its own lines may be the instructor's.
        control = space.with_work(space.solution or space.work)
        _run(control, control.files, tests, blames_work=False)
    return report


def _with_unloaded_tests(report: lms.TestReport, starter: Workspace, tests: Sequence[str]) -> lms.TestReport:
    """All tests of a file that does not load have failed. A run on the starter files finds their names."""
    results = {test.name: test for test in report.tests}
    if results.keys().isdisjoint(tests) or any(
        test.status == lms.TEST_STATUS_SKIPPED for test in report.tests
    ):
        return report
    try:
        control = _run(starter, starter.files, tests)
    except BrokenTests, Stopped:
        return report
    whole = lms.TestReport(
        tests=[test for test in report.tests if test.name not in tests],
        findings=report.findings,
        is_whole=True,
    )
    for test in control.tests:
        if error := results.get(test.name.partition("::")[0]):
            test.status, test.score, test.message, test.output = error.status, 0, error.message, ""
            whole.tests.append(test)
    return whole if control.is_whole and len(whole.tests) == len(control.tests) else report


def run_doctests(space: Workspace) -> lms.TestReport:
    """Each docstring of the instructor's version is a test, with a point for each example.
    Raises BrokenTests, Stopped."""
    examples = {path: ("", text_of(space.provided[path])) for path in doctest_texts(space.provided)}
    documented = {**space.starter, **{path: each for path, each in space.provided.items() if is_test(path)}}
    for path in sorted(path for path in documented if path.endswith(".py")):
        module = path.removeprefix(_import_root(path, space.files)).removesuffix(".py").replace("/", ".")
        source = parsed(documented[path])
        if not source.body and b">>> " in documented[path]:
            raise BrokenTests(f"The doctests cannot be read, because your {path} has a syntax error.")
        examples |= {name: (module, text) for name, text in _docstrings(source, module)}
    if not examples:
        raise BrokenTests("Your versions of the students' files have no doctests.")
    tests = f"EXAMPLES = {examples!r}\nOPTIONS = {_doctest_options(space)!r}\n{_DOCTESTS}".encode()
    report = _run(space, space.files | {_DOCTESTS_FILE: tests}, [_DOCTESTS_FILE])
    for test in report.tests:
        test.name = test.name.partition("[")[2].removesuffix("]") or test.name
        test.message = test.message.removeprefix("Failed:").strip()
    return report


def _doctest_options(space: Workspace) -> list[str]:
    """Returns those that the author sets for all examples: in code, in a command or for pytest."""
    given = (each for each in (*space.provided.values(), *space.starter.values()) if b"doctest" in each)
    text = re.sub(r"#.*", "", "\n".join(map(text_of, given)))
    return sorted(set(re.findall(r"\b(?:ELLIPSIS|NORMALIZE_WHITESPACE|IGNORE_EXCEPTION_DETAIL)\b", text)))


def _docstrings(
    node: ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef, name: str
) -> Iterator[tuple[str, str]]:
    if ">>> " in (text := ast.get_docstring(node, clean=False) or ""):
        yield name, text
    for child in node.body if isinstance(node, ast.Module | ast.ClassDef) else ():
        if isinstance(child, ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
            yield from _docstrings(child, f"{name}.{child.name}")


def _import_root(path: str, files: Files) -> str:
    folder = folder_of(path)
    while folder and f"{folder}__init__.py" in files:
        folder = folder_of(folder[:-1])
    return folder


def _run(space: Workspace, files: Files, tests: Sequence[str], *, blames_work: bool = True) -> lms.TestReport:
    if not tests:
        raise BrokenTests("All files of tests are among those that students hand in.")
    progress, exit_status = _progress(space, files, tests, blames_work=blames_work)
    if progress.wildcards and space.solution:
        # An exercise can ask for a value that equals everything. Then its solution has one too.
        control = space.with_work(space.solution)
        others = {path: content for path, content in files.items() if path not in space.work}
        with suppress(Stopped):
            if _progress(control, others | control.files, tests, blames_work=False)[0].wildcards:
                progress.wildcards.clear()
    return progress.weighted_report(exit_status, 0 if space.settings.exercise.has_weights else SCORE_UNIT)


def _progress(
    space: Workspace, files: Files, tests: Sequence[str], *, blames_work: bool
) -> tuple[plain_pytest.Progress, int]:
    """Runs pytest, and also returns its exit status. Raises BrokenTests, Stopped."""
    modules = [path for path in space.work if path.endswith(".py")]
    imported = {name for path in tests for name in python_imports(files[path])}
    roots = {_import_root(path, files) for path in modules}
    roots |= {path[: -len(name) - 3] for path in modules for name in imported if path.endswith(f"/{name}.py")}
    work = {
        "files": [f"{WORK}/{path}" for path in space.work],
        "folders": [f"{WORK}/{root[:-1]}" for root in sorted(roots) if root],
        "modules": [stem_of(path) for path in modules if stem_of(path) in imported],
        "answerable": [f"{WORK}/{path}" for path in modules if blames_work],
    }
    placed = {f"{WORK}/{path}": content for path, content in files.items()}
    if any(b"gradescope_utils" in files[path] for path in tests):  # it looks for submitted files there
        placed |= {f"/autograder/submission/{path}": content for path, content in space.work.items()}
    outcome = space.run(plain_pytest.task_for(placed, tests, work, goes_on=True))
    return plain_pytest.Progress.read(outcome.results.get(plain_pytest.EVENTS, b"")), outcome.exit_status
