"""A solution is found by the name of the student's file, whatever its language."""

import pytest

from documents.exercises.access import provided_files
from documents.exercises.proposal import propose
from protos import lms_pb2 as lms

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("work", "solution", "test", "stays"),
    [
        ("lib/Hw.pm", ".meta/solutions/lib/Hw.pm", "prove -l", False),
        ("hw.awk", "solution/hw.awk", "awk -f hw.awk # Try your solution.", False),
        ("hw.sh", "hw_solution.sh", "sh hw.sh", False),
        ("hw", "solution/hw", "./hw", False),
        ("hw.txt", "solution/hw.txt", "diff hw.txt solution/hw.txt", True),
        ("hw.sql", "answers/hw.sql", "KEYS=answers", True),
        ("hw.sh", "hw_solution.sh", "diff <(sh hw.sh) <(sh ${name}_solution.sh)", True),
    ],
)
def test_a_solution_stays_only_if_the_tests_name_it_and_then_with_a_warning(
    work, solution, test, stays
) -> None:
    others = {
        "test.sh": test.encode(),
        "run_solution.sh": b"",
        "answers/1.txt": b"",
        "README.md": solution.encode(),
    }
    tree = {work: b"", solution: b"right", **others}
    exercise = propose(tree, lms.AutograderSettings(hand_in=work))
    assert (exercise.solution_files, exercise.readable_solution) == ([solution], solution if stays else "")
    assert provided_files(tree, exercise) == others | ({solution: b"right"} if stays else {})


@pytest.mark.parametrize("test", ["", "hw.bats", "t/hw.t", "check", "check.rb"])
@pytest.mark.parametrize(
    "solution", ["solution/hw.rb", "solution/reference.rb", ".meta/example.rb", "solution.rb"]
)
def test_a_solution_of_any_name_stays_only_for_a_test_that_names_it(solution, test) -> None:
    others = {"test.sh": b"ruby hw.rb", "answer.rb": b"", "tests/accepted/1.rb": b""}
    if test:
        others[test] = b"#!/bin/sh\n" * (test == "check") + b"ruby " + solution.encode()
    tree = {"hw.rb": b"", solution: b"right", **others}
    exercise = propose(tree, lms.AutograderSettings(hand_in="hw.rb"))
    assert exercise.readable_solution == (solution if test else "")
    assert provided_files(tree, exercise) == others | ({solution: b"right"} if test else {})


@pytest.mark.parametrize("suffix", ["", ".txt", ".rb", ".sh", ".py", ".pdf"])
@pytest.mark.parametrize(
    "stem", ["solution/mine", "tests/solution", "tests/Solutions/a", "reference", "hw_sol", ".meta/example"]
)
def test_no_file_that_is_named_like_a_solution_is_readable_without_a_warning(stem, suffix) -> None:
    path = stem + suffix
    tree = {"hw.rb": b"", "test.sh": b"ruby hw.rb", path: b"right"}
    exercise = propose(tree, lms.AutograderSettings(hand_in="hw.rb"))
    assert exercise.readable_solution == (path if path in provided_files(tree, exercise) else "")


def test_files_that_belong_to_work_called_solution_get_no_warning() -> None:
    tree = {"solution.c": b"", "solution.h": b"int f();", "test_solution.c": b"int main;", "test.sh": b"make"}
    assert not propose(tree, lms.AutograderSettings(hand_in="solution.c")).readable_solution


@pytest.mark.parametrize("work", ["hw.rb", "*.rb", "solution.rb"])
@pytest.mark.parametrize(
    "path",
    [
        "HW1_Solution.pdf",
        "lab_solution.rb",
        "hw-solutions/a.rb",
        "hw.rb.solution",
        "solution.tar.gz",
        "solution/mine.txt",
        "tests/solution.rb",
    ],
)
def test_the_warning_of_a_solution_does_not_depend_on_the_name_of_the_work(work, path) -> None:
    tree = {work.replace("*", "hw"): b"", "test.sh": b"rake", "resolution.txt": b"1", path: b"right"}
    exercise = propose(tree, lms.AutograderSettings(hand_in=work))
    assert exercise.readable_solution == (path if path in provided_files(tree, exercise) else "")


def test_a_reference_does_not_hide_a_solution() -> None:
    tree = {"hw.rb": b"", "test.sh": b"ruby hw.rb", "docs/reference.md": b"a", "tests/solution.pdf": b"b"}
    assert propose(tree, lms.AutograderSettings(hand_in="hw.rb")).readable_solution == "tests/solution.pdf"
