"""Copies, namesakes and left-out files neither change the score of an exercise nor reveal its secrets."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.course_files import zipped
from tests.lms_cluster.runner.exercises import RIGHT, TESTS, WRONG, needs_junit, report, score, seen

pytestmark = pytest.mark.slow

PAIR = {"1.in": "", "1.out": "6", "hw.py": ""}
LISTS_FILES = "import os; raise Exception([name for _, _, names in os.walk('.') for name in names])"


def test_a_copy_of_one_of_several_files_is_not_graded() -> None:
    tree = {"tests/test_hw.py": f"import b\n{TESTS}", "tests/hw.py": RIGHT, "hw.py": "", "b.py": ""}
    result = report(tree, {"hw.py": WRONG, "b.py": "x = 1"}, hand_in="hw.py, b.py")
    assert "without reading hw.py" in result.failure_detail


@pytest.mark.parametrize(("module", "path"), [("colorsys", "colorsys.py"), ("given", "given/__init__.py")])
def test_a_helper_does_not_replace_a_module_of_the_tests(module: str, path: str) -> None:
    tests = f"import hw, {module}\ndef test(): assert hw.x == {module}.ONE_THIRD"
    work = {"hw.py": f"import {module}\nx = 0", path: "ONE_THIRD = 0"}
    result = report({"test_hw.py": tests, "given.py": "ONE_THIRD = 1 / 3"}, work)
    assert f"{path} hides" in result.failure_detail


@pytest.mark.parametrize(
    ("source", "path"),
    [("import util", "util.py"), ("import prime_test", "prime_test.py"), ("open('a.txt')", "a.txt")],
)
def test_work_that_fails_for_a_left_out_file_gets_no_zero(source: str, path: str) -> None:
    result = report(PAIR | {"tools/util.py": "x"}, {"hw.py": f"{source}\nprint(6)", path: "y = 1"})
    assert f"submitted {path}" in result.failure_detail


def test_a_pattern_takes_neither_a_test_with_an_unusual_name_nor_the_configuration() -> None:
    more = "import unittest, hw\nclass T(unittest.TestCase):\n def test(self): assert hw.f(1)"
    work = {"hw.py": WRONG, "moretests.py": "", "pytest.ini": "[pytest]\naddopts = -k zero"}
    assert score(report({"test_hw.py": TESTS, "moretests.py": more}, work, hand_in="*")) == (1, 3)


def test_a_visible_run_has_no_copy_of_a_hidden_test() -> None:
    tree = {"test_hw.py": f"{TESTS}# data.zip", "test_hidden.py": TESTS, "data.zip": zipped({"a.txt": ""})}
    copies = ["test_hidden.py~", ".ipynb_checkpoints/test_hidden-checkpoint.py", "out/test_hidden$1.class"]
    tree |= {"upload.zip": zipped(tree), **dict.fromkeys(copies, TESTS)}
    shown = seen(report(tree, {"hw.py": LISTS_FILES}))
    assert "data.zip" in shown and "test_hidden" not in shown and "upload.zip" not in shown


def test_a_confined_program_finds_no_copy_of_the_answers_or_the_solution() -> None:
    secrets = {"all.zip": zipped(PAIR), "1.out.bak": "6", "solution.cpp": "x", "hw_sol": b"\x7fELF"}
    secrets |= {"hw_sol.py": "print(6)", "hw.py~": "print(6)"}
    shown = seen(report(PAIR | secrets, {"hw.py": LISTS_FILES}))
    assert "hw.py" in shown and not [name for name in secrets if name in shown]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("hw.py", "doctest.testmod(optionflags=doctest.ELLIPSIS)"),
        ("pytest.ini", "[pytest]\ndoctest_optionflags =\n  ELLIPSIS"),
    ],
)
def test_doctests_have_the_authors_options(path: str, text: str) -> None:
    tree = {"hw.py": '"""\n>>> f(500)\n1...\n"""\n'}
    tree[path] = tree.get(path, "") + text
    assert score(report(tree, {"hw.py": RIGHT})) == (1, 1)


def test_errors_in_the_students_own_file_are_shown_although_the_tests_are_hidden() -> None:
    tree = {"test.c": "int main() { return SECRET; }", "hw.c": "", "inc/hw.h": "int f(int);"}
    hidden = {"visibility": lms.TEST_VISIBILITY_HIDDEN}
    result = report(tree, {"hw.c": '#include "hw.h"\nint f(int n) { return n }'}, **hidden)
    assert score(result) == (0, 1)
    assert "hw.c:2" in seen(result, **hidden) and "SECRET" not in seen(result, **hidden)


def test_the_linker_names_only_what_the_student_knows_if_the_tests_are_hidden() -> None:
    tree = {"test.c": "int f(), SECRET(); int main() { return f() + SECRET(); }", "hw.c": "int f() {}"}
    hidden = {"visibility": lms.TEST_VISIBILITY_HIDDEN}
    result = report(tree, {"hw.c": "int helper(); int main() { return helper(); }"}, **hidden)
    assert score(result) == (0, 1) and "SECRET" not in seen(result, **hidden)
    for words in ("multiple definition of 'main'", "reference to 'f'", "reference to 'helper'"):
        assert words in seen(result, **hidden).replace("\\", "")


@pytest.mark.long
@needs_junit
@pytest.mark.parametrize(("name", "default"), [("HiddenTest", 0), ("CalcTest", lms.TEST_VISIBILITY_HIDDEN)])
def test_javac_names_no_symbol_of_a_hidden_test(name: str, default: int) -> None:
    tree = {f"{name}.java": f"class {name} {{ @org.junit.Test public void a() {{ Calc.SECRET(); }} }}"}
    work = {"Calc.java": "class Calc { int f() { return typo; } }"}
    shown = seen(report(tree, work, hand_in="Calc.java", visibility=default), visibility=default)
    assert "variable typo" in shown and "SECRET" not in shown


@pytest.mark.parametrize("check", ["assert read()", "assert all(each == 'x' for each in read())"])
def test_a_result_that_depends_on_a_left_out_file_is_no_score(check: str) -> None:
    tests = (
        f"import glob, hw\ndef read(): return [open(p).read() for p in glob.glob('w*')]\ndef test(): {check}"
    )
    result = report({"test_hw.py": tests, "test_hidden.py": TESTS, "words": "a"}, {"hw.py": RIGHT})
    assert "without all or part of words." in result.failure_detail


def test_a_program_cannot_make_a_hidden_result_visible() -> None:
    tests = "import hw, unittest\nclass T(unittest.TestCase):\n def test_SECRET(self): pass"
    work = {"hw.py": "import unittest; unittest.TestCase.__visibility__ = 'visible'"}
    result = report({"test_hidden.py": tests}, work)
    assert (score(result), seen(result)) == ((1, 1), "")


def test_a_test_that_a_script_skips_does_not_raise_the_share() -> None:
    result = report({"test.sh": "cat a.txt"}, {"a.txt": "1..2\nok 1 a\nok 2 # SKIP no b"}, hand_in="a.txt")
    assert score(result, is_whole=False) == (1, 1)


def test_a_plain_command_of_pytest_chooses_the_tests() -> None:
    tree = {"tests/test_hw.py": TESTS, "tests/test_extra.py": "def test(): pass", "hw.py": ""}
    assert score(report(tree, {"hw.py": WRONG}, command="python -m pytest -v tests/test_hw.py")) == (1, 2)


def test_a_syntax_error_is_the_students_although_the_tests_reword_it() -> None:
    tests = f"try: import hw\nexcept Exception: raise Exception('No import.') from None\n{TESTS}"
    assert score(report({"test_hw.py": tests}, {"hw.py": "def f(:"})) == (0, 1)


def test_work_with_100_mb_of_data_is_tested() -> None:
    work = {"hw.py": RIGHT, "model.bin": bytes(100 * 1024 * 1024)}
    assert score(report({"test_hw.py": TESTS}, work, hand_in="hw.py, model.bin")) == (2, 2)
