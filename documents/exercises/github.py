"""Reads the tests of GitHub Classroom, from autograding.json or from the steps of a workflow."""

import json
import re
from typing import Any, Final

import yaml

from documents.exercises.cases import Case
from documents.exercises.trees import Files, text_of, unix_text

CLASSROOM_FILE: Final = ".github/classroom/autograding.json"

_INSTALLS: Final = re.compile(r"\b(?:sudo|apt|apt-get|pip3?|npm (?:install|ci))\b")
_JAVA_FILTER: Final = re.compile(r"""(?:--tests[ =]+|-Dtest=)["']?([\w.*#$,]{1,500})(?:["'\s]|$)""")
_NAMES_IN_JSON: Final = {
    "test-name": "name",
    "setup-command": "setup",
    "command": "run",
    "expected-output": "output",
    "comparison-method": "comparison",
    "max-score": "points",
}
_NOT_UNDERSTOOD: Final = (
    KeyError,
    TypeError,
    ValueError,
    AttributeError,
    OverflowError,
    RecursionError,
    yaml.YAMLError,
)
_POINTS_MAX: Final = 10_000
_SECONDS_MAX: Final = 86_400
_WORKFLOW_BYTES_MAX: Final = 100_000
_NESTING_MAX: Final = 20


def workflows(tree: Files) -> list[str]:
    return sorted(path for path in tree if path.startswith(".github/workflows/"))


def classroom_file(tree: Files) -> str:
    """Returns the path of the file with the tests, or nothing. A workflow with graders needs no JSON."""
    graded = (path for path in workflows(tree) if b"-grader@" in tree[path])
    return next(graded, CLASSROOM_FILE if CLASSROOM_FILE in tree else "")


def classroom_cases(tree: Files) -> list[Case]:
    """A file that is not wholly understood has none."""
    path = classroom_file(tree)
    try:
        text = text_of(tree[path])
        tests = json.loads(text)["tests"] if path == CLASSROOM_FILE else _workflow_tests(text)
        has_points = any(float(each.get("points") or 0) for each in tests)
        cases = [_case(each, path, has_points=has_points) for each in tests]
    except _NOT_UNDERSTOOD:
        return []
    are_valid = (
        0 <= each.weight <= _POINTS_MAX and 0 <= each.seconds <= _SECONDS_MAX and each.command
        for each in cases
    )
    return cases if all(are_valid) else []


def java_steps(tree: Files) -> list[tuple[Case, list[str]]]:
    """If there are several steps, and each lets Maven or Gradle run some tests, returns their patterns."""
    steps = [(each, ",".join(_JAVA_FILTER.findall(each.command))) for each in classroom_cases(tree)]
    if not steps[1:] or not all(patterns for _step, patterns in steps):
        return []
    return [(step, patterns.replace("#", ".").split(",")) for step, patterns in steps]


def _workflow_tests(text: str) -> list[dict[str, Any]]:
    """Returns them as autograding.json would have them. Other steps with a command prepare the next test."""
    tests, setup = [], []
    for job in _plain_yaml(text)["jobs"].values():
        for step in job["steps"]:
            if "-grader@" not in step.get("uses", ""):
                setup.append(step.get("run", ""))
                continue
            test = {_NAMES_IN_JSON.get(key, key): value.strip() for key, value in step["with"].items()}
            test["setup"], setup = "\n".join([*setup, test.get("setup", "")]), []
            if any("${{" in value for value in test.values()):
                return []
            tests.append(test)
    return tests


def _plain_yaml(text: str) -> Any:
    """All values are texts. Raises ValueError for a file that would be expensive to read, and YAMLError."""
    depth = 0
    for event in yaml.parse(text[:_WORKFLOW_BYTES_MAX], yaml.BaseLoader):
        depth += isinstance(event, yaml.CollectionStartEvent) - isinstance(event, yaml.CollectionEndEvent)
        if len(text) > _WORKFLOW_BYTES_MAX or depth > _NESTING_MAX or isinstance(event, yaml.AliasEvent):
            raise ValueError("The workflow is too complex.")
    return yaml.load(text, yaml.BaseLoader)  # noqa: S506 (this loader makes no objects)


def _case(test: dict[str, Any], path: str, *, has_points: bool) -> Case:
    lines = (test.get("setup") or "").replace("\\\n", " ").splitlines()
    setup = ("&&".join(step for step in line.split("&&") if not _INSTALLS.search(step)) for line in lines)
    return Case(
        name=str(test["name"]),
        stdin=unix_text((test.get("input") or "").encode()),
        expected=(test.get("output") or "").encode() or None,
        comparison=test["comparison"] if test.get("comparison") in ("exact", "regex") else "included",
        command=test["run"].strip(),
        before="\n".join(setup).strip(),
        status=0,
        weight=float(test.get("points") or 0) if has_points else 1,
        seconds=60 * float(test.get("timeout") or 0),
        answer_files=(path, CLASSROOM_FILE),
    )
