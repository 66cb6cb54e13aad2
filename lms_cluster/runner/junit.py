"""The layout with a command that writes JUnit XML."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Final
from xml.etree.ElementTree import Element, ParseError, fromstring

from lms_cluster.runner.inputs import Files, Suite, usable
from lms_cluster.runner.reports import BrokenTests, case, plain, require_few_enough
from lms_cluster.runner.sandbox import Task
from protos import lms_pb2 as lms

WORK: Final = "/autograder/work"
RESULTS: Final = "/autograder/results"
_DEPTH_MAX: Final = 5
_ELEMENTS_MAX: Final = 200_000
_TEST_CASE: Final = re.compile(rb"<testcase[\s>/]")
"""Marks a report. Configurations such as phpunit.xml also have a <testsuite>."""
_NO_SOLUTION: Final = re.compile(r"(?:conf|py)?[Tt]est.*|.*(?:[_.-]t|T)ests?\.\w+|[^.]*|.*\.(?:toml|ini|cfg)")
"""The names of tests and of their configuration."""
_OUTPUTS: Final = ("failure", "error", "system-out", "system-err")


def task(command: str, suite: Suite, submission: Files) -> Task:
    patterns = [f"{RESULTS}/*.xml", *(f"{WORK}/{'*/' * depth}*.xml" for depth in range(_DEPTH_MAX))]
    return Task(["bash", "-c", command], WORK, working_folder(suite, submission), [RESULTS], patterns)


def working_folder(suite: Suite, submission: Files) -> dict[str, bytes]:
    """The tests and the submission in one folder, without results from elsewhere."""
    files = usable([*_provided(suite).items(), *submission.items()])
    return {f"{WORK}/{path}": content for path, content in files.items() if not _is_report(path, content)}


def replaced(suite: Suite, submission: Files) -> list[str]:
    """The submitted files that the tests replace with other content."""
    provided = _provided(suite)
    return sorted(path for path, content in submission.items() if provided.get(path, content) != content)


def require_tested_work(
    report: lms.TestReport, used: Collection[str], suite: Suite, submission: Files
) -> None:
    """Raises BrokenTests if the result is that of a solution or stub among the tests: the run has `used` no
    submitted file, but one that replaces it, or has passed without it."""
    provided = _provided(suite)
    read = {path.removeprefix(f"{WORK}/") for path in used}
    if not report.tests or any(submission[path] for path in (read & submission.keys()) - provided.keys()):
        return
    candidates = {path for path in read & provided.keys() if not _NO_SOLUTION.fullmatch(path.split("/")[-1])}
    replacing = candidates & submission.keys()
    has_passed = all(test.status != lms.TEST_STATUS_FAILED for test in report.tests)
    if replacing or (candidates and has_passed):
        names = ", ".join(sorted(replacing or candidates))
        raise BrokenTests(
            f"The tests have read no submitted file, but their own {names}. "
            "Remove the files that students write from the tests."
        )


def _provided(suite: Suite) -> Files:
    """A stub or solution that was left among the tests must not be tested instead of the submission."""
    subjects = {f"{name}.py" for name in suite.subjects}
    return {path: content for path, content in suite.files.items() if path.split("/")[-1] not in subjects}


def reports_among(files: Mapping[str, bytes]) -> list[bytes]:
    """Those in the folder for results, if there are any."""
    reports = {path: content for path, content in files.items() if _is_report(path, content)}
    preferred = [content for path, content in reports.items() if path.startswith(f"{RESULTS}/")]
    return preferred or list(reports.values())


def _is_report(path: str, content: bytes) -> bool:
    return path.endswith(".xml") and _TEST_CASE.search(content) is not None


def read_results(reports: Iterable[bytes]) -> lms.TestReport:
    """Raises BrokenTests."""
    elements: list[Element] = []
    for content in reports:
        elements += _parsed(content).iter("testcase")
        require_few_enough(len(elements))
    has_classes = len({element.get("classname") for element in elements}) > 1
    tests = [_test(element, has_classes) for element in elements]
    if not any(test.max_score for test in tests):
        raise BrokenTests("The JUnit XML has no test that has run.")
    return lms.TestReport(tests=tests)


def _parsed(content: bytes) -> Element:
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


def _test(element: Element, with_class: bool) -> lms.TestCase:
    name = element.get("name", "")
    if with_class and (group := element.get("classname")):
        name = f"{group}.{name}"
    output = "\n".join(child.text for child in element if child.tag in _OUTPUTS and child.text)
    for child in element:
        if child.tag in ("failure", "error"):
            return case(name, lms.TEST_STATUS_FAILED, child.get("message") or child.text or "", output)
    is_skipped = element.find("skipped") is not None or element.get("status") in ("notrun", "disabled")
    return case(name, lms.TEST_STATUS_SKIPPED if is_skipped else lms.TEST_STATUS_PASSED, output=output)
