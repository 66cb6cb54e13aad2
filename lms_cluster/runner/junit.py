"""The layout with a command that writes JUnit XML."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Set
from pathlib import PurePosixPath
from typing import Final
from xml.etree.ElementTree import Element, ParseError, fromstring

from documents.exercises.pytest_files import PYTEST_SETTINGS
from documents.exercises.trees import SOURCES, Files, usable
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.reports import BrokenTests, case, plain, require_few_enough
from lms_cluster.runner.sandbox import Task
from protos import lms_pb2 as lms

WORK: Final = "/autograder/work"
RESULTS: Final = "/autograder/results"
_PYTEST_SECTION: Final = re.compile(rb"\[(?:tool[.:])?pytest")
_DEPTH_MAX: Final = 5
REPORT_PATHS: Final = (f"{RESULTS}/*.xml", *(f"{WORK}/{'*/' * depth}*.xml" for depth in range(_DEPTH_MAX)))
_IMPORT_DEPTH_MAX: Final = 10
_ELEMENTS_MAX: Final = 200_000
_TEST_CASE: Final = re.compile(rb"<testcase[\s>/]")
"""Marks a report. Configurations such as phpunit.xml also have a <testsuite>."""
_NO_SOLUTION: Final = re.compile(r"(?:conf|py)?[Tt]est.*|.*(?:[_.-]t|T)ests?\.\w+|[^.]*|.*\.(?:toml|ini|cfg)")
"""The names of tests and of their configuration."""
_DISCOVERED: Final = (
    re.compile(r"(?:^|/)(?:test_\w*|\w*_test|conftest)\.py$"),
    re.compile(r"(?:^|/)(?:Test\w*|\w*Tests?)\.(?:java|kt)$"),
    re.compile(r"\.(?:test|spec)\.[cm]?[jt]sx?$"),
    re.compile(r"_test\.go$"),
)
"""The files that the test frameworks of each language find by their names."""
_MAIN: Final = re.compile(rb"\b(?:int|void|func?|fn)\s+main\b")
_WORD: Final = re.compile(rb"(?:def )?[\w-]+(?:\.(?:test|spec)\b)?")
"""It includes "def", because the definition of a function does not name a file."""
_WHITESPACE: Final = b" \t\r\n"
_OUTPUTS: Final = ("failure", "error", "system-out", "system-err")


def task(command: str, suite: Suite, submission: Files) -> Task:
    program = {path: each for path, each in submission.items() if not _configures_pytest(path, each, suite)}
    return Task(["bash", "-c", command], WORK, working_folder(suite, program), [RESULTS], REPORT_PATHS)


def _configures_pytest(path: str, content: bytes, suite: Suite) -> bool:
    """Such a file could select the tests, unless they ask for it."""
    name = PurePosixPath(path).name
    if name not in PYTEST_SETTINGS or not suite.pytest_files or suite.mentions(name):
        return False
    return _PYTEST_SECTION.search(content) is not None


def working_folder(suite: Suite, submission: Files) -> dict[str, bytes]:
    """The tests and the submission in one folder, without results from elsewhere."""
    files = usable([*_provided(suite).items(), *submission.items()])
    return {f"{WORK}/{path}": content for path, content in files.items() if not is_report(path, content)}


def replaced(suite: Suite, submission: Files) -> list[str]:
    """The submitted files that the tests replace with other content."""
    provided = _provided(suite)
    return sorted(path for path, content in submission.items() if provided.get(path, content) != content)


def require_tested_work(
    report: lms.TestReport, used: Collection[str], suite: Suite, submission: Files
) -> None:
    """Raises BrokenTests if the result may be that of a solution or stub among the tests. `used` has the
    files that the run has read."""
    if not report.tests:
        return
    provided = _provided(suite)
    read = {path.removeprefix(f"{WORK}/") for path in used}
    work = {path: submission[path] for path in read - provided.keys() if submission.get(path)}
    suspects = {path for path in read & provided.keys() if not _NO_SOLUTION.fullmatch(path.split("/")[-1])}
    replacing = suspects & submission.keys()
    if work:
        suspects = {path for path in replacing if _is_solution(path, provided[path], submission[path], work)}
    elif replacing or any(test.status == lms.TEST_STATUS_FAILED for test in report.tests):
        suspects = replacing
    if suspects:
        raise BrokenTests(
            f"The tests have read their own {', '.join(sorted(suspects))} instead of submitted work. "
            "Remove the files that students write from the tests, or rename yours."
        )


def _is_solution(path: str, provided: bytes, submitted: bytes, work: Files) -> bool:
    """For a file that both the tests and the submission have. The tests may replace data, a main program,
    and a library that the rest of the `work` uses."""
    if not path.endswith(SOURCES) or _MAIN.search(provided):
        return False
    is_changed = provided.translate(None, _WHITESPACE) != submitted.translate(None, _WHITESPACE)
    return is_changed and not _named_in([path], work.values())


def own_tests(command: str, suite: Suite, submission: Files) -> set[str]:
    """The submitted files that a framework would find and count with the instructor's tests, although
    neither the command nor the instructor's files name them."""
    kinds = [kind for kind in _DISCOVERED if any(map(kind.search, suite.files))]
    own = {path for path in submission.keys() - suite.files if any(kind.search(path) for kind in kinds)}
    return own - _named_in(own, [command.encode(), *suite.files.values()])


def without_unused(own: set[str], submission: Files) -> Files:
    """Leaves out the student's `own` tests, because an error in them can stop all tests. A file stays if the
    program names it, directly or through other files."""
    unused, added = set(own), {path for path in submission.keys() - own if path.endswith(SOURCES)}
    for _ in range(_IMPORT_DEPTH_MAX):
        added = _named_in(unused, (submission[path] for path in added))
        unused -= added
    return {path: content for path, content in submission.items() if path not in unused}


def require_same_failures(report: lms.TestReport, with_all: lms.TestReport, left_out: Iterable[str]) -> None:
    """Raises BrokenTests if a test has failed only because files were left out."""
    has_run = any(test.status == lms.TEST_STATUS_PASSED for test in with_all.tests)
    failed = {test.name for test in report.tests if test.status == lms.TEST_STATUS_FAILED}
    for test in with_all.tests:
        if test.status == lms.TEST_STATUS_FAILED:
            failed -= {test.name, test.name.partition(".")[2]}  # further tests can add a group to its name
    if has_run and failed:
        raise BrokenTests(
            f"A test fails only without {', '.join(sorted(left_out))}, left out as the student's own tests. "
            "Name such files in the command or in your tests, or grade the work yourself."
        )


def _named_in(paths: Collection[str], texts: Iterable[bytes]) -> set[str]:
    """The paths whose file name is a word in one of the texts, with or without its extension."""
    stems = {path: PurePosixPath(path).stem.encode() for path in paths}
    missing = set(stems.values())
    for text in texts:
        if not missing:
            break
        missing.difference_update(word[0] for word in _WORD.finditer(text))
    return {path for path, stem in stems.items() if stem not in missing}


def _provided(suite: Suite) -> Files:
    """A stub or solution that was left among the tests must not be tested instead of the submission."""
    subjects = {f"{name}.py" for name in suite.subjects}
    return {path: content for path, content in suite.files.items() if path.split("/")[-1] not in subjects}


def reports_among(files: Mapping[str, bytes]) -> list[bytes]:
    """Those in the folder for results, if there are any."""
    reports = {path: content for path, content in files.items() if is_report(path, content)}
    preferred = [content for path, content in reports.items() if path.startswith(f"{RESULTS}/")]
    return preferred or list(reports.values())


def is_report(path: str, content: bytes) -> bool:
    return path.endswith(".xml") and _TEST_CASE.search(content) is not None


def class_names(own: Iterable[str], suite: Suite) -> set[str]:
    """The names by which a report tells the student's `own` tests from the instructor's."""
    taken = {PurePosixPath(part).stem for path in suite.files for part in path.split("/")}
    return {PurePosixPath(path).stem for path in own} - taken


def read_results(
    reports: Iterable[bytes], ignored: Set[str] = frozenset(), separator: str = ""
) -> lms.TestReport:
    """Leaves out the tests of the `ignored` modules and classes. With a `separator`, every name has its
    class. Raises BrokenTests."""
    elements: list[Element] = []
    suite_names: dict[Element, str] = {}
    for content in reports:
        root = parsed_xml(content)
        elements += _without_teardowns(root.iter("testcase"))
        suite_names |= {child: each.get("name", "") for each in root.iter("testsuite") for child in each}
        require_few_enough(len(elements))
    elements = [each for each in elements if ignored.isdisjoint(each.get("classname", "").split("."))]
    has_classes = separator or len({element.get("classname") for element in elements}) > 1
    groups = {element: element.get("classname", "") for element in elements} if has_classes else {}
    if not has_classes and len({element.get("name") for element in elements}) < len(elements):
        groups = suite_names
    tests = [_test(element, groups.get(element, ""), separator or ".") for element in elements]
    if not any(test.max_score for test in tests):
        raise BrokenTests("The JUnit XML has no test that has run.")
    return lms.TestReport(tests=tests)


def _without_teardowns(elements: Iterable[Element]) -> Iterator[Element]:
    """pytest reports a failed test a second time if its teardown fails too."""
    previous = None
    for element in elements:
        errors = (error.get("message", "") for error in element.findall("error"))
        key = element.get("classname"), element.get("name")
        if key != previous or not any(error.startswith("failed on teardown") for error in errors):
            yield element
        previous = key


def parsed_xml(content: bytes) -> Element:
    """Raises BrokenTests."""
    # Test programs copy control characters and invalid bytes into their XML, which no parser accepts.
    text = re.sub(r"&#(?:x0*1?[0-9a-fA-F]|0*(?:[12]?\d|3[01]));", _control_character, plain(content))
    if "<!ENTITY" in text and "<!DOCTYPE" in text:
        raise BrokenTests("The JUnit XML declares entities, which are not allowed.")
    if text.count("<") > _ELEMENTS_MAX:
        raise BrokenTests("The JUnit XML has too many elements.")
    try:
        return fromstring(text.lstrip("\ufeff \n"))  # noqa: S314 (it has no entities)
    except ParseError as error:
        raise BrokenTests(f"The JUnit XML is not valid: {error}") from None


def _control_character(reference: re.Match[str]) -> str:
    digits = reference[0][2:-1]
    number = int(digits[1:][-2:], 16) if digits.startswith("x") else int(digits[-2:])
    return reference[0] if chr(number) in "\t\n\r" else "\ufffd"


def _test(element: Element, group: str, separator: str) -> lms.TestCase:
    name = element.get("name", "")
    if group:
        name = f"{group}{separator}{name}"
    output = "\n".join(child.text for child in element if child.tag in _OUTPUTS and child.text)
    for child in element:
        if child.tag in ("failure", "error"):
            return case(name, lms.TEST_STATUS_FAILED, child.get("message") or child.text or "", output)
    is_skipped = element.find("skipped") is not None or element.get("status") in ("notrun", "disabled")
    return case(name, lms.TEST_STATUS_SKIPPED if is_skipped else lms.TEST_STATUS_PASSED, output=output)
