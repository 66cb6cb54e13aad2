"""What is proposed for a repository, and where the files of a hand-in go."""

import pytest

from documents.exercises.cases import file_cases
from documents.exercises.placing import place
from documents.exercises.proposal import propose
from protos import lms_pb2 as lms
from tests.lms_cluster.course_files import zipped

TEST = "import math, numpy\nfrom hw import f\ndef test_f(): pass"
JUNIT = "import org.junit.Test; class CalcTest { @Test void a() { new Calc(); Math.abs(1); } }"
MAIN = "int main() {}"
EXTRA = {"a/test_a.py": TEST, "b/test_b.py": TEST}
LABS = {"lab1/test_a.py": TEST, "lab2/test_b.py": TEST.replace("hw", "two")}
PAIR = {"1.in": "", "1.out": ""}


@pytest.mark.parametrize(
    ("tree", "given", "kind", "files", "command"),
    [
        ({"__tests__/a.js": "expect(require('../src/hw'))"}, {}, "REPORT", "src/hw.js", "jest --config {}"),
        (
            {"tests.cpp": '#include "catch.hpp"', "catch.hpp": "junit", "a.cpp": ""},
            {"command": "make"},
            "REPORT",
            "a.cpp",
            "make",
        ),
        (
            {"tests.cpp": "#include <catch2/catch_all.hpp>", "a.hpp": "int a;"},
            {},
            "REPORT",
            "a.hpp",
            "g++ -O0 -I. -o run-tests tests.cpp -lCatch2Main -lCatch2 && ./run-tests",
        ),
        ({"test_math.py": TEST}, {}, "PYTEST", "hw.py", ""),
        (
            {"r/tests/test_a.py": TEST, "r/src/hw.py": "x", "r/solution/hw.py": "y"},
            {},
            "PYTEST",
            "src/hw.py",
            "",
        ),
        ({"test_a.py": TEST, "hw.py": "import given # TODO", "given.py": "x"}, {}, "PYTEST", "hw.py", ""),
        (
            {"test_a.py": "import solution\ndef test(): 0", "solution.py": "x"},
            {},
            "PYTEST",
            "solution.py",
            "",
        ),
        ({"test_a.py": TEST, "a/b.py": "", "c/d.py": ""}, {"hand_in": "B.py, c"}, "PYTEST", "a/b.py c/*", ""),
        ({"test_a.py": TEST}, {"hand_in": "hw.py, ../x.py"}, "PYTEST", "", ""),
        ({"hw.py": "'>>> 1' # YOUR CODE HERE", "check.py": "'>>> 1'"}, {}, "DOCTEST", "hw.py", ""),
        ({"src/test/java/a/CalcTest.java": JUNIT}, {}, "JUNIT", "src/main/java/a/Calc.java", ""),
        ({"a.c": MAIN, **PAIR}, {}, "OUTPUT", "a.c", "gcc -O2 -o program a.c -lm && ./program"),
        ({"a.c": MAIN, "b.c": MAIN, **PAIR}, {}, "OUTPUT", "", ""),
        (PAIR, {"hand_in": "a.py"}, "OUTPUT", "a.py", "python3 a.py"),
        (
            {"Makefile": "test: a.c\n\tcc -o $@ test.c a.c", "test.c": MAIN},
            {},
            "REPORT",
            "a.c",
            "make test && ./test",
        ),
        ({"check.c": MAIN}, {"command": "cc a.c >r.xml"}, "XML", "a.c", "cc a.c >r.xml"),
        ({"run_autograder": "cp submission/a.py source"}, {}, "GRADESCOPE", "a.py", ""),
        (
            {"a/a.c": "x", "a/grader.py": "x", "a/drive.c": 'puts("A test failed");', "b/b.c": "// TODO"},
            {"command": "cd a && make"},
            "REPORT",
            "a/a.c",
            "cd a && make",
        ),
        ({"test_a.py": TEST}, {"command": "pytest -k f"}, "REPORT", "hw.py", "pytest -k f"),
        ({"a.py": "x"}, {}, "UNSPECIFIED", "", ""),
        ({"Makefile": "check: all", "test.c": MAIN, "a.h": "int f();"}, {}, "REPORT", "a.c", "make check"),
        (
            {**EXTRA, "test_hidden.py": TEST, "tox.ini": "testpaths = a"},
            {},
            "PYTEST",
            "hw.py",
            "pytest a test_hidden.py",
        ),
        (LABS, {"folder": "lab2/"}, "PYTEST", "two.py", ""),
        (LABS, {"folder": "."}, "PYTEST", "hw.py two.py", ""),
        ({**EXTRA, "pytest.ini": "[pytest]\ntestpaths =\n  a\nx = b"}, {}, "PYTEST", "hw.py", "pytest a"),
        ({**EXTRA, "pyproject.toml": 'testpaths = [\n"a", # b\n]'}, {}, "PYTEST", "hw.py", "pytest a"),
        (
            {**EXTRA, ".github/workflows/a.yml": " - run: pytest -v a", ".github/workflows/b.yml": " pytest"},
            {},
            "PYTEST",
            "hw.py",
            "pytest a/test_a.py",
        ),
        ({"check_a.py": TEST, "tox.ini": "python_files = check_*.py"}, {}, "PYTEST", "hw.py", ""),
        ({"test_a.py": "import hw\nassert hw.f()"}, {}, "REPORT", "hw.py", "PYTHONPATH=. python3 test_a.py"),
        (
            {"c/Makefile": "test_a: test_a.c a.c", "c/test_a.c": MAIN, "c/a.c": "", "README": ""},
            {},
            "REPORT",
            "c/a.c",
            "cd c && make test_a && ./test_a",
        ),
        (
            {"ATester.java": "void main() { assert A.f(); }", "A.java": ""},
            {},
            "REPORT",
            "A.java",
            "javac -d . $(find . -name '*.java') && java -ea ATester",
        ),
        (
            {
                "CalcTest.java": JUNIT,
                "Calc.java": "x",
                "BTest.java": "junit @Test Sum",
                "All.java": "class Sum",
            },
            {},
            "JUNIT",
            "All.java Calc.java",
            "",
        ),
    ],
)
def test_a_repository_gets_a_proposal(tree: dict, given: dict, kind: str, files: str, command: str) -> None:
    found = propose({path: text.encode() for path, text in tree.items()}, lms.AutograderSettings(**given))
    assert lms.TestKind.Name(found.kind) == f"TEST_KIND_{kind}"
    assert (list(found.student_files), found.command) == (files.split(), command)


@pytest.mark.parametrize(
    "pair",
    [
        "#.in #.ans",
        "input#.txt output#.txt",
        "in/#.txt expected/#.txt",
        "t#/stdin t#/expected_output",
        "t#.txt t#.out",
    ],
)
def test_input_and_output_are_paired(pair: str) -> None:
    paths = [pair.replace("#", number).encode().split() for number in ("2", "10")]
    cases = file_cases({path.decode(): path for each in paths for path in each})
    assert [[each.stdin, each.expected] for each in cases] == paths


@pytest.mark.parametrize(
    ("sent", "wanted", "origins", "missing"),
    [
        (["a/b/Hw (2).py"], ["hw.py", "x.py"], {"hw.py": "a/b/Hw (2).py"}, ["x.py"]),
        (["hw.py.txt"], ["src/hw.py"], {"src/hw.py": "hw.py.txt"}, []),
        (["r/hw.py", "r/old/hw.py"], ["hw.py"], {"hw.py": "r/hw.py"}, []),
        (["r/b/m.c"], ["a/m.c", "b/m.c"], {"b/m.c": "r/b/m.c"}, ["a/m.c"]),
        (["m.c"], ["a/m.c", "b/m.c"], {}, ["a/m.c", "b/m.c"]),
        (["r/src/a.c", "r/src/test_a.c", "r/main.c"], ["src/*.c"], {"src/a.c": "r/src/a.c"}, []),
        (["a.c"], ["src/*.c"], {"src/a.c": "a.c"}, []),
        (["a.pdf"], ["*.c"], {}, ["*.c"]),
    ],
)
def test_files_are_put_in_their_places(sent: list, wanted: list, origins: dict, missing: list) -> None:
    work = place([("work.zip", zipped({path: path for path in sent}))], "", wanted)
    assert (work.origins, work.missing) == (origins, missing)


@pytest.mark.parametrize("folder", ["", "lab3"])
def test_the_instructor_chooses_among_several_exercises(folder: str) -> None:
    tree = {path: text.encode() for path, text in LABS.items()}
    assert propose(tree, lms.AutograderSettings(folder=folder)) == lms.Exercise(folders=["lab1", "lab2"])


def test_a_notebook_without_marks_belongs_to_the_solution_beside_it() -> None:
    found = propose(
        {"a.ipynb": b'"grade": true BEGIN SOLUTION', "b.ipynb": b'"grade": true'}, lms.AutograderSettings()
    )
    assert (found.solution_files, found.has_starter) == (["a.ipynb", "b.ipynb"], False)
