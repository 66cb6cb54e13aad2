"""Separates tests by their visibility, so that a run has no test that is shown later than its output."""

import ast
import re
import warnings
from collections.abc import Iterable
from typing import Final

from documents.exercises.cases import file_cases
from documents.exercises.java_marks import JavaMarks
from documents.exercises.needed_files import NAMING, named_files, needed_files
from documents.exercises.pytest_files import PYTEST_SETTINGS
from documents.exercises.python_marks import Marks, without_tests
from documents.exercises.roles import (
    copies_of,
    java_code,
    java_tests,
    own_files,
    python_imports,
    python_tests,
)
from documents.exercises.trees import Files, folder_of, name_of, stem_of, text_of
from protos import lms_pb2 as lms

type Visibility = lms.TestVisibility.ValueType
"""A higher value is shown later."""

VISIBILITIES: Final = {
    "visible": lms.TEST_VISIBILITY_VISIBLE,
    "after_due_date": lms.TEST_VISIBILITY_AFTER_DUE_DATE,
    "after_published": lms.TEST_VISIBILITY_AFTER_PUBLISHED,
    "hidden": lms.TEST_VISIBILITY_HIDDEN,
}
_NONE: Final = lms.TEST_VISIBILITY_UNSPECIFIED
_FOLDER: Final = re.compile(r"(?:^|/)(?:tests?[_-])?(hidden|secret|private)(?:[_-]?tests?)?/", re.IGNORECASE)
_PARSED_BYTES_MAX: Final = 500_000
_FOUND_BY_TOOLS: Final = PYTEST_SETTINGS | {"conftest.py", "__init__.py", "junit-platform.properties"}
_INPUT_BYTES_READ: Final = 10_000


def hidden_files(tree: Files, exercise: lms.Exercise) -> set[str]:
    """Returns the files that their names mark as hidden, unless the student's files have that word too."""
    own = " ".join(exercise.student_files).lower()
    if not (tests := files_of_tests(tree, exercise)):
        return set()
    hidden = {path for path in tree if (found := _FOLDER.search(path)) and found[1].lower() not in own}
    for paths in tests:
        if hidden.intersection(paths) or ("hidden" in name_of(paths[0]).lower() and "hidden" not in own):
            hidden.update(paths)
    return hidden if any(paths[0] in hidden for paths in tests) else set()


def rank(level: Visibility, default: Visibility) -> tuple[int, bool]:
    """Tests without a visibility stay apart from hidden ones, because the `default` can change later."""
    return level or default, level > lms.TEST_VISIBILITY_VISIBLE


def by_visibility(
    tree: Files, exercise: lms.Exercise, default: Visibility, versions: Files
) -> dict[Visibility, Files]:
    """For each visibility that a test has, earliest first, returns the files of its run. The last has the
    whole tree. The others have their tests, and what these or the `versions` of the student's files need."""
    hidden, tests = hidden_files(tree, exercise), files_of_tests(tree, exercise)
    marked = {
        path: marks
        for path, marks in marks_in(tree, (each[0] for each in tests)).items()
        if marks.tests and path not in hidden
    }
    levels_of = {path: {_NONE} for paths in tests for path in paths}
    levels_of |= {path: {_level(test.word) for test in marks.tests} for path, marks in marked.items()}
    levels_of |= {path: {lms.TEST_VISIBILITY_HIDDEN} for path in hidden}
    ranks = {each: rank(each, default) for each in (_NONE, *VISIBILITIES.values())}
    levels = {_NONE if ranks[each] == ranks[_NONE] else each for own in levels_of.values() for each in own}
    *earlier, last = sorted(levels or {_NONE}, key=ranks.__getitem__)
    trees: dict[Visibility, Files] = {}
    for level in earlier:
        later = {each for each in ranks if ranks[each] > ranks[level]}
        shown = {path for path, own in levels_of.items() if own - later}
        rest = {path: tree[path] for path in tree if path in shown or path in marked or path not in levels_of}
        for path, marks in marked.items():
            if words := {test.word for test in marks.tests if _level(test.word) in later}:
                shared = _shared_names(path, rest)
                rest[path] = (
                    marks.without(words, shared)
                    if isinstance(marks, JavaMarks)
                    else without_tests(tree[path], marks, words, shared)
                )
        secrets = {path: content for path, content in tree.items() if rest.get(path) != content}
        trees[level] = _known_to_be_shown(rest, shown, secrets, exercise, versions)
    return trees | {last: tree}


def unseparated_files(files: Files, level: Visibility) -> list[str]:
    """Returns the Python files of a run whose marks can hide a test that the run still has."""
    if level == lms.TEST_VISIBILITY_HIDDEN:
        return []
    tests = python_tests(files)
    return [
        path
        for path, marks in marks_in(files, own_files(files, ".py")).items()
        if isinstance(marks, Marks)
        and (
            marks.has_indirect_mark
            or (path not in tests and any(_level(test.word) > level for test in marks.tests))
            or (not marks.module.body and re.search(rb"(?:@|mark\.)visibility", files[path]))
        )
    ]


def marks_in(tree: Files, paths: Iterable[str]) -> dict[str, Marks | JavaMarks]:
    return {
        path: Marks(parsed(tree[path])) if path.endswith(".py") else JavaMarks(tree[path])
        for path in paths
        if path.endswith((".py", ".java")) and b"visibility" in tree[path].lower()
    }


def _level(word: str) -> Visibility:
    return VISIBILITIES.get(word, lms.TEST_VISIBILITY_HIDDEN) if word else _NONE


def _shared_names(path: str, tree: Files) -> set[str]:
    """Returns the words of the files that import this one."""
    stem = stem_of(path)
    if path.endswith(".java"):
        sources = (tree[each] for each in own_files(tree, ".java") if each != path)
        return {
            word for each in sources if stem.encode() in each for word in re.findall(r"\w+", java_code(each))
        }
    others = (tree[each] for each in own_files(tree, ".py") if each != path and stem.encode() in tree[each])
    importing = (
        each
        for each in others
        if any(stem in (name_of(module), *names) for module, names in python_imports(each).items())
    )
    return {word for each in importing for word in re.findall(r"\w+", text_of(each))}


def _known_to_be_shown(
    tree: Files, tests: set[str], secrets: Files, exercise: lms.Exercise, versions: Files
) -> Files:
    """Returns the `tests` with the files that they need. A file that the `secrets` name, or a copy of one,
    must be needed by its own name, and not just for its folder."""
    contents = set(secrets.values()) - {b""}
    doubtful = {*secrets, *named_files(tree, _naming_parts(secrets)), *copies_of(secrets, tree)}
    doubtful |= {path for path, content in tree.items() if content in contents}
    folders = set(map(folder_of, exercise.student_files))
    beside_work = tuple(
        each for each in folders if not any(path.startswith(each) for path in (*tests, *secrets))
    )
    built = NAMING if exercise.kind == lms.TEST_KIND_OUTPUT else ".jar"
    start = tests | {
        path
        for path in own_files(tree, "")
        if name_of(path) in _FOUND_BY_TOOLS
        or (path not in doubtful and (path.startswith(beside_work) or path.endswith(built)))
    }
    naming = {path: tree[path] for path in start if path in tests or path.endswith(NAMING)}
    users = {**versions, **_naming_parts(naming), "": exercise.command.encode()}
    kept = start | needed_files(tree, users, doubtful)
    return {path: content for path, content in tree.items() if path in kept}


def _naming_parts(files: Files) -> Files:
    """The input of a test can name a file too, but can be very long."""
    return {path: each if path.endswith(NAMING) else each[:_INPUT_BYTES_READ] for path, each in files.items()}


def parsed(source: bytes) -> ast.Module:
    """The module is empty if Python cannot read it."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(source if len(source) <= _PARSED_BYTES_MAX else b"")
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return ast.parse("")


def files_of_tests(tree: Files, exercise: lms.Exercise) -> list[tuple[str, ...]]:
    """Returns the files of each test or module of tests, for the kinds in which they can be separated."""
    match exercise.kind:
        case lms.TEST_KIND_PYTEST:
            return [(path,) for path in python_tests(tree)]
        case lms.TEST_KIND_JUNIT:
            return [(path,) for path in java_tests(tree)]
        case lms.TEST_KIND_OUTPUT:
            return [each.input_files + each.answer_files for each in file_cases(tree)]
    return []
