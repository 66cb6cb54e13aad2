"""The run of the visible tests has no secret, or the card says that it has."""

import ast

import pytest

from documents.exercises.access import provided_files, versions_of_work
from documents.exercises.hidden_tests import by_visibility, unseparated_files
from documents.exercises.proposal import propose
from protos import lms_pb2 as lms

SHOWN = "import hw\ndef test_shown(): pass\n"
SECRET = "def test_SECRET(): pass\n"
MARK = "pytest.mark.visibility('hidden')"
BOTH = {"test_a.py": SHOWN, "test_hidden.py": SECRET}
JAVA = "class T { @org.junit.Test void a() { %s } }"
MIXED = f"""import sys, hw
from hw_solution import f as SECRET_f
sys.path.append("NEEDED")
# SECRET
CASES = ["SECRET"]
for n in range(3): CASES.append("SECRET")
SHARED = "NEEDED"
@pytest.fixture
def answer(): return open("key.txt"), "SECRET"
@pytest.fixture(autouse=True)
def always(): "NEEDED"
class TestAll:
    # SECRET
    more = "SECRET"
    def setUp(self): "NEEDED"
    def test_shown(self, n): SHARED
    @{MARK}
    def test_later(self, answer, always): SECRET_f(CASES, SHARED, self.more, self.setUp, sys)
@{MARK}
class TestAgain(TestAll):
    size = "SECRET"
"""


def visible_run(texts: dict[str, str]) -> tuple[lms.Exercise, dict[str, bytes]]:
    tree = {path: text.encode() for path, text in texts.items()}
    exercise = propose(tree, lms.AutograderSettings(hand_in="hw.py"))
    provided = provided_files(tree, exercise)
    versions = versions_of_work(tree, provided, exercise)
    return exercise, dict(by_visibility(provided, exercise, lms.TEST_VISIBILITY_VISIBLE, versions)[0])


@pytest.mark.parametrize(
    "tree",
    [
        BOTH | {"old.py": f"{SECRET}# edited", "notes.txt": SECRET, "all.tar": "SECRET"},
        BOTH
        | {"test_hidden.py": f"import hw_solution\n{SECRET}", "hw_solution.py": "# hw_solution.py SECRET"},
        BOTH | {"hw.py": "import given", "given.py": "open('NEEDED.txt')", "NEEDED.txt": "NEEDED"},
        {
            "test_a.py": f"{SHOWN}Path('data')",
            "test_hidden.py": "open('data/b')",
            "data/a": "NEEDED",
            "data/b": "SECRET",
        },
        BOTH | {"test_a.py": SHOWN + "f'case{n}.txt'", "case1.txt": "NEEDED", "case2.txt": SECRET},
        {"test_a.py": SHOWN, "test_b.py": f"pytestmark = {MARK}\nUNUSED = 'SECRET'\n{SECRET}"},
        {"test_a.py": f"{SHOWN}class TestB:\n pytestmark = [slow, {MARK}]\n x = 'SECRET'\n {SECRET}"},
        {"test_a.py": f"{SHOWN}@{MARK}\nclass TestB:\n {SECRET}class TestC(TestB):\n {SECRET}"},
        {
            "test_a.py": f"from test_b import X\n{SHOWN}",
            "test_b.py": f"X = 'NEEDED'\n@{MARK}\ndef test_SECRET(): X",
        },
        {"test_a.py": MIXED, "hw_solution.py": "SECRET", "key.txt": "SECRET"},
        {
            "ATest.java": JAVA % "Util.f();",
            "HiddenTest.java": JAVA % "Key.f();",
            "Util.java": "NEEDED",
            "Key.java": "SECRET",
        },
        {
            "1.in": "w.txt",
            "1.out": "",
            "w.txt": "NEEDED",
            "secret/1.in": "SECRET",
            "secret/1.out": "",
            "big": "SECRET",
        },
    ],
)
def test_a_visible_run_has_what_it_needs_and_no_secret(tree: dict[str, str]) -> None:
    exercise, files = visible_run(tree)
    text = b"".join(files.values()).decode()
    assert "SECRET" not in text and text.count("NEEDED") == "".join(tree.values()).count("NEEDED")
    assert all(ast.parse(files[path]) for path in files if path.endswith(".py"))
    assert exercise.has_hidden_tests and not exercise.readable_solution
    assert set(exercise.readable_files) == files.keys() - {"1.in", "1.out"}


@pytest.mark.parametrize(
    "more",
    [
        {"test_b.py": f"later = {MARK}\n@later\n{SECRET}"},
        {"test_b.py": f"from x import visibility as v\n@v('hidden')\n{SECRET}"},
        {"test_b.py": f"@parametrize('n', [1, param(2, marks={MARK})])\n{SECRET}"},
        {"conftest.py": f"def pytest_itemcollected(item): item.add_marker({MARK})"},
        {"test_b.py": f"@{MARK}\n{SECRET}syntax of a later Python"},
        {"test_b.py": "from base import TestB", "base.py": f"class TestB:\n @{MARK}\n {SECRET}"},
    ],
)
def test_nothing_is_promised_for_a_mark_that_is_not_understood(more: dict[str, str]) -> None:
    exercise, files = visible_run(BOTH | more)
    assert not exercise.has_hidden_tests and unseparated_files(files, lms.TEST_VISIBILITY_VISIBLE)
    assert not unseparated_files(files, lms.TEST_VISIBILITY_HIDDEN)


@pytest.mark.parametrize(
    "source",
    [
        MIXED,
        "def test_fog(): assert hw.visibility(3)",
        "shown = pytest.mark.visibility('visible')",
        "class visibility:\n def __call__(self, test): test.__visibility__ = self.word",
    ],
)
def test_other_uses_of_the_word_visibility_stop_no_run(source: str) -> None:
    assert not unseparated_files(visible_run(BOTH | {"test_b.py": source})[1], lms.TEST_VISIBILITY_VISIBLE)


@pytest.mark.parametrize("more", [{}, {"test_hidden.py": SECRET}, {"run_autograder": ""}])
def test_a_solution_in_the_visible_run_is_named(more: dict[str, str]) -> None:
    exercise, _ = visible_run({"test_a.py": f"import hw_solution\n{SHOWN}", "hw_solution.py": "x"} | more)
    assert exercise.readable_solution == "hw_solution.py"
