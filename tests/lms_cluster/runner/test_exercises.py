"""Whole runs of exercises in the sandbox, with the settings that the nodes propose."""

import json

import pytest

from documents.exercises.proposal import propose
from documents.exercises.trees import unpacked, with_unix_code
from lms_cluster.runner.inputs import unpack_tests
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from tests.lms_cluster.course_files import zipped
from tests.lms_cluster.runner.exercises import (
    NOTEBOOKS,
    RIGHT,
    TESTS,
    WRONG,
    needs_junit,
    notebook,
    report,
    score,
    seen,
)

pytestmark = pytest.mark.slow

OTTER, STUB = "import otter; grader = otter.Notebook()", "def f(n):\n    ..."
PRINTS_ALL_FILES = "import subprocess; print(subprocess.getoutput('grep -rh SECRE[T] /autograder'))"


def test_only_the_students_files_are_replaced_and_their_helpers_added() -> None:
    tree = {"tests/test_hw.py": TESTS, "src/hw.py": RIGHT}
    work = {
        "a/b/src/hw (2).py": "from own import f\r\n".encode("utf-16"),
        "a/b/src/own.py": WRONG,
        "a/b/tests/test_hw.py": "def test_forged(): pass",
        "a/b/conftest.py": "def pytest_collection_modifyitems(items): del items[1]",
    }
    assert score(report(tree, work)) == (1, 2)


@pytest.mark.parametrize("work", [{"b.py": ""}, {"other.py": RIGHT}])
def test_neither_the_stub_nor_the_solution_fills_a_missing_file(work: dict) -> None:
    tests = f"import sys; sys.path.append('solution')\n{TESTS}"
    result = report(
        {"test_hw.py": tests, "hw.py": RIGHT, "solution/hw.py": RIGHT}, work, hand_in="hw.py, b.py"
    )
    assert score(result)[0] == 0
    assert (result.findings[0].kind, result.findings[0].name) == (lms.RUN_FINDING_KIND_MISSING_FILE, "hw.py")


@pytest.mark.parametrize(
    ("tree", "reason"),
    [
        ({"tests/test_hw.py": TESTS, "tests/hw.py": RIGHT, "hw.py": ""}, "without reading hw.py"),
        ({"test_hw.py": f"import absent\n{TESTS}"}, "import absent"),
        ({"test.sh": "cat hw.py; echo Some tests failed"}, "speaks of a failure"),
        ({"Makefile": "test:\n\tabsent hw.py"}, "start absent"),
        ({"test.sh": "$PWD/bin/tool hw.py", "bin/tool": "#!/absent\n"}, "start tool"),
    ],
)
def test_a_doubtful_score_is_none(tree: dict, reason: str) -> None:
    assert reason in report(tree, {"hw.py": WRONG}, hand_in="hw.py").failure_detail


def test_the_folder_of_the_tests_keeps_its_name_also_in_stored_tests() -> None:
    tree, command = {"tests/test_hw.py": TESTS}, "python3 -m pytest tests/test_hw.py --junitxml=r.xml"
    work = {"hw.py": WRONG, "tests/test_hw.py": "def test_forged(): pass"}
    assert score(report(tree, work, command=command), is_whole=False) == (1, 2)
    assert unpack_tests(zipped(tree), command).files.keys() == tree.keys()


@pytest.mark.parametrize("default", [0, lms.TEST_VISIBILITY_HIDDEN])
def test_weights_apply_and_a_visible_run_has_no_hidden_test(default: int) -> None:
    tests = """import unittest, hw
from gradescope_utils.autograder_utils.decorators import *
class T(unittest.TestCase):
    @weight(2)
    def test_zero(self): assert hw.f(0) == 0, "SECRET not"
    @partial_credit(4)
    def test_part(self, set_score=None): set_score(0.5)
    def test_without_weight(self): pass
    @weight(9)
    @visibility("hidden")
    def test_SECRET1(self): assert hw.f(3) == 6
"""
    tree = {"test_hw.py": tests, "hidden/test_more.py": "def test_SECRET2(): pass"}
    result = report(tree, {"hw.py": f"def f(n): {PRINTS_ALL_FILES}; return 0"}, visibility=default)
    assert (score(result), len(result.tests)) == ((2.5, 15), 5)
    assert seen(result).count("SECRET") == seen(result).count("SECRET not") > 0


def test_doctests_are_those_of_the_instructor() -> None:
    stub = 'def f(n):\n """\n >>> f(3)\n 6\n """\ndef g():\n """\n >>> f(0)\n 0\n """\n'
    result = report({"hw.py": stub}, {"hw.py": 'def f(n):\n """\n >>> f(3)\n 0\n """\n return 0'})
    assert score(result) == (1, 2)
    assert result.tests[0].message.split() == ["f(3)", "Expected:", "6", "Got:", "0"]


def test_a_program_finds_neither_expected_output_nor_hidden_input() -> None:
    tree = {"1.in": "3\r\n", "1.out": "6\r\n", "2.in": "4", "2.out": "9", "solution/hw.py": "# SECRET"}
    tree |= {"secret/1.in": "5\nSECRET", "secret/1.out": "SECRET"}
    program = f"import glob; print(2 * int(input()), *glob.glob('*.out')); {PRINTS_ALL_FILES}"
    result = report(tree, {"hw.py": program})
    assert score(result) == (1, 3)
    assert result.tests[1].message == "Line 1 differs.\nExpected: '9'\nGot:      '8'"
    assert "SECRET" not in seen(result)


@pytest.mark.parametrize(("check", "points"), [(lms.SETUP_CHECK_STARTER, 0), (lms.SETUP_CHECK_SOLUTION, 1)])
def test_a_check_takes_the_work_from_the_repository(check: int, points: int) -> None:
    tree = {"1.in": "", "1.out": "6", "hw.py": "", "hw_solution.py": "print(6)"}
    assert score(report(tree, {}, check=check)) == (points, 1)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("source", "words"),
    [
        ("int f(int n) { return n }", "hw.c:1"),
        ("int g;", "undefined reference"),
        ("int f(int n) { return n; } int main() {}", "multiple definition"),
        ("#include <conio.h>", "conio.h"),
    ],
)
def test_a_student_reads_why_the_work_does_not_build(source: str, words: str) -> None:
    tree = {"test.c": "int f(int); int main() { return f(0); /* SECRET */ }", "hw.c": ""}
    result = report(tree, {"hw.c": source})
    assert score(result) == (0, 1)
    assert words in seen(result) and "SECRET" not in seen(result)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("printed", "points", "is_whole"),
    [
        ("t.c:1:a:PASS\nt.c:2:b:FAIL: no\n2 Tests 1 Failures", (1, 2), True),
        ("1..3\nok 1 a\nSegmentation fault", (1, 2), False),
        ("Total: 60.00 / 60", (60, 60), True),
        ("0 failed", (1, 1), True),
    ],
)
def test_a_script_from_windows_prints_its_results(printed: str, points: tuple, is_whole: bool) -> None:
    result = report({"test.sh": "cat a.txt\r\n"}, {"a.txt": printed}, hand_in="a.txt")
    assert score(result, is_whole=is_whole) == points


def test_the_tests_of_github_classroom_have_their_points() -> None:
    tests = [
        {
            "name": how,
            "run": "python3 hw.py",
            "input": "a6",
            "output": text,
            "comparison": how,
            "points": points,
        }
        for how, text, points in [("included", "6", 1), ("exact", "6", 2), ("regex", r"^a\d$", 4)]
    ]
    tree = {".github/classroom/autograding.json": json.dumps({"tests": tests}), "hw.py": ""}
    assert score(report(tree, {"hw.py": "print(input())"})) == (5, 7)


def test_gradescopes_script_gets_a_misplaced_file_and_never_its_own() -> None:
    tree = {
        "run_autograder": "cp submission/a.py source; cp source/a.py results/results.json",
        "a.py": '{"score": 9}',
    }
    assert report(tree, {"x/y/A (1).py": '{"score": 2}'}).score == 2 * SCORE_UNIT
    assert not report(tree, {"b.py": ""}).score


@pytest.mark.long
@needs_junit
def test_junit_runs_within_the_memory_limit_and_explains_a_failed_build() -> None:
    tree = {
        "src/test/java/CalcTest.java": """class CalcTest { @org.junit.jupiter.api.Test void heap() {
            assert Calc.f() < 400 << 20; /* SECRET */ } }""",
        "src/test/HiddenTest.java": "public class HiddenTest { @org.junit.Test public void SECRET() {} }",
    }
    source = "class Calc { static long f() { return Runtime.getRuntime().maxMemory(); } } // Größe\r\n"
    result = report(tree, {"Calc.java": source.encode("cp1252"), "MyTest.java": "broken"})
    assert score(result) == (2, 2) and "SECRET" not in seen(result)
    result = report(tree, {"Calc.java": "class Calc {}"})
    assert score(result)[0] == 0
    assert "method f()" in seen(result) and "SECRET" not in seen(result)


@pytest.mark.long
@pytest.mark.skipif(not NOTEBOOKS, reason="HOMEROOM_NOTEBOOK_ENVIRONMENT names no environment")
@pytest.mark.parametrize("tool", ["nbgrader", "otter"])
def test_a_notebook_is_graded_by_its_tool_with_the_instructors_tests(tool: str) -> None:
    def graded(*sources: str) -> str:
        kinds = [
            {"solution": True, "grade": False},
            *({"solution": False, "grade": True, "points": n} for n in (1, 2)),
            {"solution": True, "grade": True, "points": 5},
        ]
        marks = [{"grade_id": f"q{n}", "locked": False, "schema_version": 3, **kinds[n]} for n in range(4)]
        return notebook(
            *((text, {"nbgrader": mark}) for text, mark in zip((*sources, "x = 1"), marks, strict=True))
        )

    tree = {"source/a/hw.ipynb": graded(RIGHT, "assert f(0) == 0", "assert f(3) == 6")}
    if tool == "otter":
        tree = {"hw.ipynb": notebook(("import otter; grader = otter.Notebook()", {}))}
        for points, code in ((1, ">>> f(0)\n0"), (2, ">>> f(3)\n6")):
            test = {
                "name": f"q{points}",
                "points": points,
                "suites": [{"type": "doctest", "cases": [{"code": code}]}],
            }
            tree[f"tests/q{points}.py"] = f"OK_FORMAT = True\ntest = {test}"
    result = report(
        tree, {"hw (1).ipynb": graded(WRONG, "", "").replace("python3", "conda")}, folder=NOTEBOOKS
    )
    assert score(result) == (1, 3) and "SKIPPED" not in seen(result)
    if tool == "otter":
        work = {"hw.ipynb": graded("from own import f", "", ""), "own.py": RIGHT}
        assert score(report(tree, work, folder=NOTEBOOKS, hand_in="hw.ipynb, own.py")) == (3, 3)
        tree |= {"hw.ipynb": notebook((OTTER, {}), ("from own import *", {})), "own.py": STUB}
        old = json.loads(tree["hw.ipynb"])
        old["metadata"]["otter"] = {"tests": {"q2": test}}  # Otter 3 wrote no OK_FORMAT
        tree["hw.ipynb"] = json.dumps(old)
        assert score(report(tree, {"own.py": RIGHT}, folder=NOTEBOOKS)) == (3, 3)
        assert score(
            report(tree, {"own.py": WRONG, "hw.ipynb": graded(RIGHT, "", "")}, folder=NOTEBOOKS)
        ) == (1, 3)


@pytest.mark.parametrize(
    ("cell", "module", "expected"),
    [
        ("", STUB, ["own.py"]),
        ("answer = ...", STUB, ["hw.ipynb", "own.py"]),
        ("# x = ...", STUB, ["own.py"]),
        ("", f"# It tests your code.\n{RIGHT}", ["hw.ipynb"]),
    ],
)
def test_students_write_the_unfinished_module_of_a_notebook(cell: str, module: str, expected: list) -> None:
    cells = [(each, {}) for each in (OTTER, "%autoreload 2\nfrom own import *", cell)]
    tree = {"lab/hw.ipynb": notebook(*cells), "lab/own.py": module, "lab/solution/own.py": RIGHT}
    exercise = propose(unpacked(zipped(tree)), lms.AutograderSettings())
    assert (list(exercise.student_files), exercise.has_starter) == (expected, True)
    assert list(exercise.solution_files) == ["solution/own.py"] * ("own.py" in expected)


@pytest.mark.parametrize("comment", [b"", b"\x81", b"\x01"])
def test_an_odd_byte_in_a_comment_changes_no_letter_of_a_program(comment: bytes) -> None:
    source = 'String s = "Bär"; // '.encode("cp1252") + comment
    assert '"Bär"' in with_unix_code({"A.java": source})["A.java"].decode()
