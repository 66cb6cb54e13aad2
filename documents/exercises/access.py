"""Says which of the instructor's files a student's program can read. The runner and the card use it."""

import re
from typing import Final

from documents.exercises import roles
from documents.exercises.cases import file_cases
from documents.exercises.hidden_tests import by_visibility, files_of_tests, marks_in
from documents.exercises.needed_files import NAMING
from documents.exercises.pytest_files import PYTEST_SETTINGS
from documents.exercises.trees import CODE, OF_A_TOOL, SOURCES, Files, name_of, stem_of, suffix_of
from protos import lms_pb2 as lms

_COMPILED: Final = (b"\x7fELF", b"\xca\xfe\xba\xbe", b"\xcf\xfa\xed\xfe")
_WITH_WHOLE_TREE: Final = (lms.TEST_KIND_NBGRADER, lms.TEST_KIND_OTTER, lms.TEST_KIND_GRADESCOPE)
"""These tools can read the tests from the instructor's versions of the student's files."""
_READABLE_SHOWN: Final = 20


def describe_access(tree: Files, exercise: lms.Exercise) -> None:
    """Sets the fields that say what the run of the visible tests has."""
    provided = provided_files(tree, exercise)
    runs = by_visibility(
        provided, exercise, lms.TEST_VISIBILITY_VISIBLE, versions_of_work(tree, provided, exercise)
    )
    level, files = next(iter(runs.items()))
    if level and exercise.kind != lms.TEST_KIND_OUTPUT:  # whose failed build is always shown
        files = {}
    is_separated = all(marks.are_all_visible for marks in marks_in(files, files).values())
    exercise.has_hidden_tests = any(runs) and is_separated
    readable = {path for path in files if files[path] or name_of(path) != "__init__.py"}
    if exercise.kind == lms.TEST_KIND_OUTPUT:
        answers = [path for each in file_cases(files) for path in each.answer_files]
        readable = readable.difference(roles.copies_of(answers, files), *files_of_tests(files, exercise))
    solved = (roles.solution_paths(tree) | _solutions_of_work(tree, exercise)) & files.keys()
    doubtful = (
        path
        for path in readable.difference(exercise.student_files)
        if roles.may_be_solution(path, files[path], exercise.student_files)
    )
    # A harmless "reference" must not take the place of a solution.
    exercise.readable_solution = min(
        solved or doubtful, key=lambda path: ("reference" in path.lower(), _by_interest(path)), default=""
    )
    if not exercise.has_hidden_tests and exercise.kind != lms.TEST_KIND_OUTPUT:
        return
    exercise.has_mixed_file = any(content != provided[path] for path, content in files.items())
    exercise.readable_files.extend(sorted(readable, key=_by_interest)[:_READABLE_SHOWN])
    exercise.readable_count = len(readable)


def _by_interest(path: str) -> tuple[bool, str]:
    return bool(OF_A_TOOL.search(path)) or name_of(path).startswith((".", "__")), path


def versions_of_work(tree: Files, provided: Files, exercise: lms.Exercise) -> Files:
    """Returns the starter files and the solution, which show what a program may need."""
    starter = (
        path for path in tree.keys() - provided.keys() if roles.is_students(path, exercise.student_files)
    )
    return {path: tree[path] for path in (*starter, *exercise.solution_files) if path in tree}


def configures_tests(path: str) -> bool:
    return name_of(path) in PYTEST_SETTINGS


def provided_files(tree: Files, exercise: lms.Exercise) -> Files:
    """Leaves out every version of the student's files, also compiled ones. A solution under another name
    stays if tests in Python compare with it, and so does an answer key."""
    if exercise.kind in _WITH_WHOLE_TREE:
        return tree
    own = {path for path in tree if roles.is_students(path, exercise.student_files)}
    if own.difference(exercise.student_files):  # a pattern cannot tell every test by its name
        own -= {path for path in tree if configures_tests(path)}
        own = own.difference(*files_of_tests(tree, exercise))
    own |= set(exercise.student_files)
    names = set(map(name_of, own))
    solved = roles.solution_paths(tree) | (
        _solutions_of_work(tree, exercise) - _answer_keys(tree, own, exercise)
    )
    if solved:
        used = roles.used_by(set(roles.python_tests(tree)) - solved, tree)
        solved -= {path for path in used if name_of(path) not in names}
    stems = {"a", *map(stem_of, own)}
    built = {path for path in tree if tree[path][:4] in _COMPILED and stem_of(path).split("$")[0] in stems}
    left_out = own | solved | built | roles.same_classes(own, tree) | roles.copies_of(own | solved, tree)
    if exercise.kind == lms.TEST_KIND_OUTPUT:
        left_out |= _further_solutions(tree, exercise.command)
    return {path: content for path, content in tree.items() if path not in left_out}


def _solutions_of_work(tree: Files, exercise: lms.Exercise) -> set[str]:
    scripts = roles.solved_scripts(tree, exercise.student_files).difference(exercise.student_files)
    return scripts.union(exercise.solution_files)


def _answer_keys(tree: Files, own: set[str], exercise: lms.Exercise) -> set[str]:
    """Returns the solutions that may be data, and whose folder or name the tests use in a path."""
    solved = _solutions_of_work(tree, exercise)
    words = {
        path: re.escape(roles.solution_word(path) or stem_of(path))
        for path in solved
        if not path.endswith(CODE)
    }
    scripts = (*NAMING, ".bats", ".t", *map(suffix_of, roles.solved_scripts(tree, exercise.student_files)))
    tests = (
        tree[path]
        for path in tree.keys() - own - solved
        if roles.is_test(path) or path.endswith(scripts) or tree[path].startswith(b"#!")
    )
    texts = [exercise.command.encode(), *tests]
    used = {
        word
        for word in set(words.values())
        if any(map(re.compile(rf"""[/_.="'-]{word}\b|{word}(?:[/_-]|\.\w)""".encode()).search, texts))
    }
    return {path for path, word in words.items() if word in used}


def _further_solutions(tree: Files, command: str) -> set[str]:
    """Returns compiled solutions and those in other languages, with which a program could get the answers."""
    programs = (path for path in tree if path.endswith(SOURCES) or tree[path][:4] in _COMPILED)
    named = {path for path in programs if roles.is_named_as_solution(path) and path not in command}
    return named and named - roles.used_by(set(roles.own_files(tree, CODE)) - named, tree)
