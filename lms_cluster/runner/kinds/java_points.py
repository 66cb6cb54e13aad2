"""Gives tests of JUnit the points that annotations or the steps of GitHub Classroom name."""

import re
from collections.abc import Collection
from fnmatch import fnmatchcase
from typing import Final

from documents.exercises.cases import Case
from documents.exercises.github import java_steps
from documents.exercises.hidden_tests import Visibility, rank
from documents.exercises.java_annotations import HEIR, POINTS
from documents.exercises.java_marks import JavaMarks
from documents.exercises.roles import java_code, java_package, java_tests
from documents.exercises.trees import Files
from lms_cluster.runner.reports import BrokenTests, plain
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT

_POINTS: Final = re.compile(rf"(?i)\b{POINTS}\s*=([^,]*)")
_NUMBER: Final = re.compile(r"(\d{1,4}(?:\.\d*)?|\.\d+)[dDfF]?")


def give_points(report: lms.TestReport, tree: Files, default: Visibility) -> None:
    """Raises BrokenTests."""
    tests = [test for test in report.tests if "::" in test.name and test.max_score]
    if not tests:
        return
    if steps := java_steps(tree):
        results = [_step_result(step, patterns, report, default) for step, patterns in steps]
        del report.tests[:]
        report.tests.extend(results)
        return
    weights = _weights(tree)
    if weighted := {name for name, weight in weights.items() if weight is not None}:
        heirs = {name for path in java_tests(tree) for name in HEIR.findall(java_code(tree[path]))}
        reported = {name for test in report.tests for name in _declarations(test, weights, heirs)}
        if report.is_whole and (unknown := weighted - reported):
            raise BrokenTests(f"{min(unknown)} has points, but JUnit reports no test with this name.")
        for test in tests:
            possible = {weights[name] or 0 for name in _declarations(test, weights, heirs)}
            if len(possible) > 1:
                raise BrokenTests(
                    f"The points of the inherited {test.name} are unclear. Give it a unique name."
                )
            _weigh(test, max(possible, default=0))


def _declarations(test: lms.TestCase, methods: Collection[str], heirs: Collection[str]) -> list[str]:
    """A test that its class does not declare is inherited from one of the methods with its name."""
    if (own := _method(test)) in methods:
        return [own]
    if re.split("[.$]", test.name.partition("::")[0])[-1] not in heirs:
        return []
    return [each for each in methods if each.rpartition(".")[2] == own.rpartition(".")[2]]


def _weigh(test: lms.TestCase, weight: float) -> None:
    test.max_score = round(weight * SCORE_UNIT)
    test.score = test.score and test.max_score


def _method(test: lms.TestCase) -> str:
    return re.split(r"[(\[{]", test.name)[0].replace("::", ".")


def _step_result(
    step: Case, patterns: list[str], report: lms.TestReport, default: Visibility
) -> lms.TestCase:
    """A step has the result of its first failed test, and is shown as late as any of its tests. It also fails
    if hidden tests do not compile."""
    chosen = [
        test
        for test in report.tests
        if test.max_score
        if "::" not in test.name
        or any(fnmatchcase(f".{_method(test)}.", f"*.{each.removesuffix('.java')}[.$]*") for each in patterns)
    ]
    if not chosen:
        raise BrokenTests(f"No test has run for the step {step.name} of GitHub Classroom.")
    result = lms.TestCase()
    result.CopyFrom(min(chosen, key=lambda test: test.score))
    result.name = plain(step.name)
    result.visibility = max((test.visibility for test in chosen), key=lambda each: rank(each, default))
    _weigh(result, step.weight)
    return result


def _weights(tree: Files) -> dict[str, float | None]:
    """Returns the points of the tests by their whole names, and None for those without an annotation."""
    weights: dict[str, float | None] = {}
    for path in java_tests(tree):
        marks, package = JavaMarks(tree[path]), java_package(tree[path])
        for member in marks.members:
            name = ".".join([package, member.owner, *member.names[:1]]).lstrip(".")
            if member.is_test:
                weights.setdefault(name, None)
            if not (span := member.annotations.get("Weight") or member.annotations.get("GradedTest")):
                continue
            arguments = marks.code[span].strip()
            named = _POINTS.search(arguments)
            text = named[1] if named else arguments if arguments and "=" not in arguments else "1"
            if not (member.names and (number := _NUMBER.fullmatch(text.strip()))):
                raise BrokenTests(f"Write the points in {path} as a number at each test, instead of: {text}")
            weights[name] = float(number[1])
    return weights
