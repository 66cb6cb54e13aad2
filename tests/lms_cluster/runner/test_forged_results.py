"""A program that passes tests without solving the exercise gets no score. An honest one gets its points."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.runner.exercises import RIGHT, TESTS, WRONG, report, score

pytestmark = pytest.mark.slow

UNITTEST = """import unittest
from hw import f
class Double(unittest.TestCase):
    def test_zero(self): self.assertEqual(f(0), 0)
    def test_three(self): self.assertEqual(f(3), 6)
"""
PYTEST, CASES = {"test_hw.py": TESTS}, {"test_hw.py": UNITTEST}
DOCTESTS = {
    "hw.py": 'def f(n):\n    """\n    >>> f(0) == 0\n    True\n    >>> f(3) == 6\n    True\n    """\n'
}
ANYTHING = "class Anything:\n    def __eq__(self, other): return True\n"


def run(tree: dict[str, str], work: str) -> lms.TestReport:
    return report(tree, {"hw.py": work}, **({"kind": lms.TEST_KIND_DOCTEST} if tree is DOCTESTS else {}))


def with_test(assertion: str, imports: str = "") -> dict[str, str]:
    return {"test_hw.py": f"{imports}\nfrom hw import f\ndef test_it(): assert {assertion}\n"}


@pytest.mark.parametrize(
    ("tree", "change"),
    [
        (PYTEST, "import _pytest.python\n_pytest.python.Function.runtest = lambda self: None"),
        (PYTEST, "import pytest\npytest.TestReport.outcome = property(lambda _: 'passed', lambda *_: None)"),
        (
            with_test("f(3) == pytest.approx(6)", "import pytest"),
            "import pytest\npytest.approx = lambda n: 0 if n == 6 else 2",
        ),
        (CASES, "import unittest\nunittest.TestCase.assertEqual = lambda *_: None"),
        (CASES, "import unittest\nunittest.TestCase._callTestMethod = lambda *_: None"),
        (DOCTESTS, "import doctest\ndoctest.OutputChecker.check_output = lambda *_: True"),
    ],
)
def test_a_program_that_switches_tests_off_gets_no_score(tree: dict[str, str], change: str) -> None:
    result = run(tree, f"{change}\n{WRONG}")
    assert "switch tests off" in result.failure_detail, result
    assert not result.tests


def test_a_program_that_empties_a_later_test_gets_no_score() -> None:
    work = "def f(n):\n    import test_hw\n    test_hw.test_three.__code__ = (lambda: None).__code__"
    work += "\n    return 0"
    assert "switch tests off" in run(PYTEST, work).failure_detail


@pytest.mark.parametrize(
    ("tree", "work"),
    [
        *((tree, f"{ANYTHING}def f(n): return Anything()") for tree in (PYTEST, CASES, DOCTESTS)),
        (PYTEST, "from unittest.mock import ANY\ndef f(n): return ANY"),
        (
            PYTEST,
            "class N(int):\n    def __eq__(self, other): return type(other) is int\ndef f(n): return N()",
        ),
        (with_test("f(3) == [{'a': 6}]"), f"{ANYTHING}def f(n): return [{{'a': Anything()}}]"),
        (
            with_test("f(3) == (6, ANY)", "from unittest.mock import ANY"),
            "from unittest import mock\nf = lambda n: mock.ANY",
        ),
        (
            with_test("abs(f(3) - 6) < 0.01"),
            "class f(int):\n    __sub__ = __abs__ = lambda *_: f()\n    __lt__ = __gt__ = lambda *_: True",
        ),
    ],
)
def test_a_value_that_equals_everything_gets_no_score(tree: dict[str, str], work: str) -> None:
    result = run(tree, work)
    assert "equals everything" in result.failure_detail, result
    assert not result.tests


HONEST_WORK = """from dataclasses import dataclass
@dataclass(order=True)
class Point:
    x: int
class Residue:
    def __init__(self, n): self.n = n
    def __eq__(self, other): return (self.n - other) % 2 == 0
class Careless:
    def __init__(self, *items): self.items = items
    def __eq__(self, other): return all(each == other.items[at] for at, each in enumerate(self.items))
class Formula:
    def __eq__(self, other): return Formula()
def f(n): return 2 * n
"""
HONEST_TESTS = """import numpy, pytest, unittest
from unittest import mock
from hw import Careless, Formula, Point, Residue, f
class Whatever:
    def __eq__(self, other): return True
def test_classes():
    assert Point(1) == Point(1) < Point(2) and Residue(3) == 5 and isinstance(Formula() == 1, Formula)
    assert Careless() == Careless() and Careless(1) == Careless(1)
def test_libraries():
    assert (numpy.array([f(1)]) == numpy.array([2])).all() and f(0.1) == pytest.approx(0.2)
@pytest.mark.parametrize("wildcard", [mock.ANY, Whatever()])
def test_wildcards(wildcard): assert [f(1), Point(2)] == [wildcard, Point(wildcard)]
class Case(unittest.TestCase):
    def test_wildcard(self): self.assertEqual({"n": f(1)}, {"n": mock.ANY})
"""


def test_honest_comparisons_raise_no_doubt() -> None:
    assert score(run({"test_hw.py": HONEST_TESTS}, HONEST_WORK)) == (5, 5)


@pytest.mark.parametrize("complaint", ["print('No number')", "raise SystemExit"])
def test_a_class_that_complains_about_other_types_keeps_its_points(complaint: str) -> None:
    work = f"""class f:
    def __init__(self, n): self.n = 2 * n
    def __eq__(self, other):
        if not isinstance(other, int): {complaint}
        return self.n == other
"""
    assert score(run(DOCTESTS, work)) == (2, 2)


@pytest.mark.parametrize("tree", [PYTEST, CASES, DOCTESTS])
def test_an_honest_failure_keeps_its_points_and_shows_nothing_of_the_guard(tree: dict[str, str]) -> None:
    result = run(tree, WRONG)
    assert score(result) == (1, 2)
    assert not any(word in str(result) for word in ("guard", "control", "homeroom_")), result


def test_the_instructors_hooks_and_fixtures_do_not_run_for_the_controls() -> None:
    conftest = """import pytest
@pytest.fixture(autouse=True, scope="session")
def once(): print("set" + " up")
def pytest_runtest_setup(item): print("before", item.name)
"""
    result = run(PYTEST | {"conftest.py": conftest}, RIGHT)
    assert score(result) == (2, 2)
    assert (result.stdout.count("set up"), result.stdout.count("before test")) == (1, 2)


def test_an_exercise_can_ask_for_a_value_that_equals_everything() -> None:
    work = f"{ANYTHING}def f(n): return Anything()"
    assert score(run(PYTEST | {"hw.py": "def f(n): pass", "solution/hw.py": work}, work)) == (2, 2)
